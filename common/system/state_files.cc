#include "common/system/state_files.h"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <cstring>
#include <map>
#include <thread>
#include <utility>

#include "common/guarded.h"
#include "common/log.h"
#include "common/system/threads.h"
#include "common/system/descriptor.h"
#include "common/system/internal_error.h"

namespace {

absl::Status Errno(const std::string& what, const std::string& path) {
  return absl::UnavailableError(what + " " + path + ": " + std::strerror(errno));
}

absl::Status TooLarge(const std::string& path) {
  return absl::InvalidArgumentError(path + ": larger than 1 MiB");
}

absl::Status WriteAll(int fd, std::string_view s, const std::string& path) {
  while (!s.empty()) {
    ssize_t n = write(fd, s.data(), s.size());
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) return Errno("write", path);
    s.remove_prefix(static_cast<std::size_t>(n));
  }
  if (fsync(fd) != 0) return Errno("fsync", path);
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<std::string> ReadFileToString(const std::string& path) {
  Descriptor file(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.open() && (errno == ENOENT || errno == ENOTDIR))
    return absl::NotFoundError(path + ": no such file");
  if (!file.open()) return Errno("open", path);
  std::string contents(kMaxStateBytes + 1, '\0');
  std::size_t size = 0;
  while (size < contents.size()) {
    ssize_t n = read(file.fd(), contents.data() + size, contents.size() - size);
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) return Errno("read", path);
    if (n == 0) break;
    size += static_cast<std::size_t>(n);
  }
  if (size > kMaxStateBytes) return TooLarge(path);
  contents.resize(size);
  return contents;
}

absl::StatusOr<Json> ParseState(const std::string& contents) {
  auto json = Json::Parse(contents);
  if (json.ok() && json->view()["version"].Integer() != 1)
    return absl::InvalidArgumentError("it is of an unknown version");
  return json;
}

absl::Status WriteFileAtomically(const std::string& path, const std::string& contents) {
  if (contents.size() > kMaxStateBytes) return TooLarge(path);
  std::string temporary = path + ".new";
  Descriptor file(open(temporary.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  if (!file.open()) return Errno("open", temporary);
  absl::Status status = WriteAll(file.fd(), contents, temporary);
  file.Close();
  if (status.ok() && rename(temporary.c_str(), path.c_str()) != 0) status = Errno("rename", temporary);
  if (!status.ok()) {
    unlink(temporary.c_str());
    return status;
  }
  Descriptor directory(open(path.substr(0, path.rfind('/') + 1).c_str(), O_RDONLY | O_CLOEXEC));
  if (directory.open()) fsync(directory.fd());
  return absl::OkStatus();
}

struct StateWriter::State {
  static constexpr Duration kRetryInterval = std::chrono::seconds(5);
  using Files = std::map<std::string, std::string>;  // Contents by path.
  struct Inbox {
    Files files;
    std::string unwritable_directory;  // Where Try() has failed.
    bool stop = false, flush = false, failing = false, writing = false;
  };
  struct FileLock {
    std::string path;  // Empty if none is needed.
    Descriptor file;
  };
  Guarded<Inbox> inbox;
  Guarded<FileLock> lock;
  std::atomic<bool> locked_out = false;
  Files unsaved;  // Only the thread uses it.
  std::thread thread;

  void Run() {
    while (true) {
      Inbox work = inbox.Await(
          Clock::now() + kRetryInterval, [](Inbox& i) { return i.stop || i.flush || !i.files.empty(); },
          [](Inbox& i) {
            i.writing = true;
            return Inbox{std::exchange(i.files, {}), i.unwritable_directory, i.stop, std::exchange(i.flush, false),
                         i.failing};
          });
      absl::Status status;
      if (auto bug = Contain("saving the state", [&] { status = Save(work); }); !bug.ok()) status = bug;
      if (!status.ok() && !work.failing)
        Log(Level::kWarn, "cannot save the state: retrying every 5 s", {{"error", std::string(status.message())}});
      if (status.ok() && work.failing) Log(Level::kInfo, "the state can be saved again");
      inbox.Change([&](Inbox& i) {
        if (status.ok() && !work.unwritable_directory.empty()) i.unwritable_directory.clear();
        i.failing = !status.ok() || !i.unwritable_directory.empty();
        i.writing = false;
      });
      if (work.stop) return;
    }
  }

  absl::Status Save(Inbox& work) {
    for (auto& [path, contents] : work.files) unsaved[path] = std::move(contents);
    if (!TryLock()) return absl::UnavailableError("another process has locked the state directory");
    const absl::Status status = WriteUnsaved();
    return status.ok() && !work.unwritable_directory.empty() ? Probe(work.unwritable_directory) : status;
  }

  // A lock that cannot be opened or is not supported keeps no process out.
  bool TryLock() {
    return lock.With([&](FileLock& l) {
      if (l.path.empty()) return true;
      if (!l.file.open()) l.file = Descriptor(open(l.path.c_str(), O_CREAT | O_RDWR | O_CLOEXEC, 0600));
      locked_out = l.file.open() && flock(l.file.fd(), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK;
      return !locked_out;
    });
  }

  // Keeps the files that cannot be written, and returns the first error.
  absl::Status WriteUnsaved() {
    absl::Status first;
    std::erase_if(unsaved, [&](auto& file) {
      const absl::Status status = WriteFileAtomically(file.first, file.second);
      first.Update(status);
      return status.ok();
    });
    return first;
  }

  static absl::Status Probe(const std::string& directory) {
    const std::string path = directory + "/.writable";
    auto status = WriteFileAtomically(path, "");
    if (status.ok()) unlink(path.c_str());
    return status;
  }
};

StateWriter::StateWriter() : state_(std::make_shared<State>()) {
  state_->thread = NewThread("saving the state", [state = state_.get()] { state->Run(); });
}

StateWriter::~StateWriter() {
  state_->inbox.Change([](State::Inbox& i) { i.stop = true; });
  state_->thread.join();
}

void StateWriter::Write(const std::string& path, std::string contents) {
  state_->inbox.Change([&](State::Inbox& i) { i.files[path] = std::move(contents); });
}

bool StateWriter::Lock(const std::string& path) {
  state_->lock.With([&](State::FileLock& lock) { lock.path = path; });
  return state_->TryLock();
}

absl::Status StateWriter::Try(const std::string& directory) {
  auto status = State::Probe(directory);
  if (status.ok()) return status;
  state_->inbox.With([&](State::Inbox& i) {
    i.unwritable_directory = directory;
    i.failing = true;
  });
  return status;
}

bool StateWriter::Flush(const Deadline& deadline) {
  state_->inbox.Change([](State::Inbox& i) { i.flush = true; });
  auto idle = [](State::Inbox& i) { return i.files.empty() && !i.flush && !i.writing; };
  return state_->inbox.Await(deadline.at(), idle, idle);
}

bool StateWriter::failing() const {
  return locked_out() || state_->inbox.With([](State::Inbox& i) { return i.failing; });
}

bool StateWriter::locked_out() const { return state_->locked_out; }
