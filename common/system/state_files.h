#pragma once
#include <functional>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "common/deadline.h"
#include "common/json.h"

// The small files under --state.dir in which what is known survives a restart.

// Whoever writes more writes what cannot be read again.
constexpr std::size_t kMaxStateBytes = 1 << 20;

// The contents of `path`; NotFound when there is no such file; InvalidArgument when it is larger
// than kMaxStateBytes.
absl::StatusOr<std::string> ReadFileToString(const std::string& path);

// The document that such a file contains; InvalidArgument if it is damaged, or of another version.
absl::StatusOr<Json> ParseState(const std::string& contents);

// Writes `contents` so that a crash at any moment leaves the old file or the new one: temporary
// file (mode 0600), fsync, rename, fsync of the directory. InvalidArgument beyond kMaxStateBytes.
absl::Status WriteFileAtomically(const std::string& path, const std::string& contents);

// Writes files in a thread of its own: a slow or full disk delays no verdict. Of several writes to
// one path only the newest matters. A failed write is repeated every 5 s, by Flush() and at the end.
// The first failure is logged, and failing() is exported.
class StateWriter {
 public:
  StateWriter();
  ~StateWriter();  // writes what is still to be written
  void Write(const std::string& path, std::string contents);
  // Writes nothing from now on while another process has locked `path`, and keeps that lock once it has got it. Returns
  // whether it has it now.
  bool Lock(const std::string& path);
  // Whether files can be written in `directory` now; if not, failing() says so until they can.
  absl::Status Try(const std::string& directory);
  // Tries to write all that is unsaved, and waits for that until `deadline`; returns whether it ended.
  bool Flush(const Deadline& deadline);
  bool failing() const;  // something is unsaved
  bool locked_out() const;  // Another process had the lock at the last attempt. That counts as failing.

 private:
  struct State;
  std::shared_ptr<State> state_;
};
