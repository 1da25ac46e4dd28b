#pragma once
#include <cstdio>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "exporters/sentinelctl/restore/child.h"

namespace sentinelctl::restore {

// A file, and the programs through which its contents pass, such as a decompressor and pg_restore.
struct FilteredFile {
  std::string path;
  std::vector<Command> filters{};
};

// The running filters of a file.
class DumpStream {
 public:
  static absl::StatusOr<DumpStream> Open(const FilteredFile& source);

  std::FILE* file() const { return output_.get(); }
  // Reads fewer bytes only at the end of the stream, and fails if a filter caused that end. Even then, `text` receives
  // the bytes before it.
  absl::Status ReadInto(std::string& text, std::size_t bytes);
  // Reads the rest, and reports whether a filter failed. Compressed formats have their checksum at the end.
  absl::Status Finish();

 private:
  struct Closer {
    void operator()(std::FILE* stream) const { std::fclose(stream); }
  };

  std::vector<Child> filters_;
  std::unique_ptr<std::FILE, Closer> output_;
};

}  // namespace sentinelctl::restore
