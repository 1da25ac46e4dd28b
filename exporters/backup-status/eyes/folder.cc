#include "exporters/backup-status/eyes/folder.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <deque>
#include <filesystem>

#include "absl/strings/str_format.h"

#include "exporters/backup-status/listed_file.h"

namespace {

constexpr std::int64_t kDropAfter = 8 << 20;

absl::Status Failed(const std::string& path, int error) {
  const std::string what = path + ": " + std::strerror(error);
  switch (error) {
    case ENOENT:
      return absl::NotFoundError(what);
    case EACCES:
    case EPERM:
      return absl::PermissionDeniedError(what);
    case ENOTDIR:
    case ELOOP:
      return absl::InvalidArgumentError(what);
    default:
      return absl::UnknownError(what);
  }
}

absl::StatusOr<Descriptor> OpenToRead(const std::string& path) {
  constexpr int kFlags = O_RDONLY | O_NOFOLLOW | O_CLOEXEC | O_NONBLOCK;
  // The access time stays unchanged where permitted, so that a clean-up job does not consider the file in use.
  int fd = open(path.c_str(), kFlags | O_NOATIME);
  if (fd < 0 && errno == EPERM) fd = open(path.c_str(), kFlags);
  if (fd < 0) return Failed(path, errno);
  return Descriptor(fd);
}

double UnixSeconds(const timespec& t) { return static_cast<double>(t.tv_sec) + 1e-9 * static_cast<double>(t.tv_nsec); }

// Identifies the contents. The device is left out, because its number may change at each boot.
std::string Version(const struct stat& s) {
  return absl::StrFormat("%x-%x.%x", s.st_ino, s.st_mtim.tv_sec, s.st_mtim.tv_nsec);
}

std::optional<Listing::Space> SpaceOf(int folder) {
  struct statvfs s {};
  if (fstatvfs(folder, &s) != 0 || s.f_blocks == 0) return std::nullopt;
  const auto unit = static_cast<double>(s.f_frsize);
  return Listing::Space{unit * static_cast<double>(s.f_bavail), unit * static_cast<double>(s.f_blocks)};
}

// Returns the highest folder above `path` that the exporter may not enter, or "".
std::string ClosedParentOf(const std::string& path) {
  const std::size_t last = path.find_last_not_of('/');
  for (std::size_t slash = path.find('/', 1); slash < last; slash = path.find('/', slash + 1))
    if (faccessat(AT_FDCWD, path.substr(0, slash).c_str(), X_OK, AT_EACCESS) != 0) return path.substr(0, slash);
  return "";
}

// Returns a subfolder of `path` with a file that would match there, or "". The nearest folders are searched first,
// because the search is bounded.
std::string FindSubfolderWithBackup(const std::string& path, const FileNames& names) {
  constexpr int kMaxEntries = 10'000;
  int entries = 0;
  for (std::deque<std::string> folders = {""}; !folders.empty(); folders.pop_front()) {
    std::error_code error;
    for (std::filesystem::directory_iterator entry(path + "/" + folders.front(), error), end; !error && entry != end;
         entry.increment(error)) {
      if (++entries > kMaxEntries) return "";
      const std::string last = entry->path().filename();
      const std::string name = folders.front() + last;
      std::error_code ignored;
      if (last.starts_with('.') || last == "lost+found" || entry->is_symlink(ignored)) continue;
      if (entry->is_directory(ignored))
        folders.push_back(name + "/");
      else if (std::string subfolder = SubfolderOfBackup(names, name); !subfolder.empty())
        return subfolder;
    }
  }
  return "";
}

}  // namespace

std::optional<Listing::Space> SpaceOfFolder(const std::string& path) {
  const Descriptor folder(open(path.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  return folder.open() ? SpaceOf(folder.fd()) : std::nullopt;
}

absl::Status Folder::ForEach(const Visit& visit, const Deadline& deadline) {
  Descriptor top(open(path_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!top.open()) {
    const int error = errno;
    const std::string parent = error == EACCES ? ClosedParentOf(path_) : "";
    return Failed(parent.empty() ? path_ : path_ + ": its parent folder " + parent, error);
  }
  space_ = SpaceOf(top.fd());
  links_ = others_ = folders_ = 0;
  has_named_folder_ = false;
  unlisted_.clear();
  return ListBelow(std::move(top), "", names_.depth(), deadline, visit);
}

absl::Status Folder::ListBelow(Descriptor folder, const std::string& below, int depth, const Deadline& deadline,
                               const Visit& visit) {
  const int fd = folder.fd();
  std::unique_ptr<DIR, int (*)(DIR*)> entries(fdopendir(fd), closedir);
  if (!entries) return Failed(path_ + "/" + below, errno);
  folder.Release();
  for (int seen = 0;;) {
    errno = 0;
    const dirent* entry = readdir(entries.get());
    if (entry == nullptr && errno != 0 && !(errno == ENOENT && !below.empty()))
      return Failed(path_ + "/" + below, errno);
    if (entry == nullptr) return absl::OkStatus();
    if (++seen % 1000 == 0 && deadline.Over())
      return absl::DeadlineExceededError(path_ + ": could not be listed in time");
    const std::string name = below + entry->d_name;
    if (std::strcmp(entry->d_name, ".") == 0 || std::strcmp(entry->d_name, "..") == 0 || name == "lost+found" ||
        (entry->d_name[0] == '.' && !names_.takes_hidden()))
      continue;
    auto match = MatchBackup(names_, name);
    if (!match && entry->d_type == DT_REG) {
      ++others_;
      visit(nullptr);
      continue;
    }
    struct stat s {};
    if (fstatat(fd, entry->d_name, &s, AT_SYMLINK_NOFOLLOW) != 0) {
      if (errno == ENOENT) continue;  // deleted meanwhile
      return Failed(path_ + "/" + name, errno);
    }
    if (S_ISDIR(s.st_mode) && IsSubfolderOfCluster(entry->d_name) &&
        faccessat(fd, "backup_label", F_OK, AT_EACCESS) == 0)
      continue;
    // A folder with the name of a backup may come from `pg_dump -Fd` or pg_basebackup. Other files in it are not
    // counted.
    const bool only_dump = S_ISDIR(s.st_mode) && depth == 0 && match;
    if (S_ISDIR(s.st_mode) && (depth > 0 || only_dump)) {
      Descriptor inner(openat(fd, entry->d_name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
      const absl::Status opened = inner.open() ? absl::OkStatus() : Failed(path_ + "/" + name, errno);
      if (absl::IsNotFound(opened)) continue;
      bool found = false;
      const Visit named = [&](BackupFile* file) {
        if (file == nullptr) return;
        found = true;
        visit(file);
      };
      const absl::Status listed =
          opened.ok() ? ListBelow(std::move(inner), name + "/", depth - 1, deadline, only_dump ? named : visit)
                      : opened;
      if (absl::IsDeadlineExceeded(listed)) return listed;
      if (!listed.ok()) unlisted_.push_back({name, UnixSeconds(s.st_mtim), listed});
      const bool lacks_backup = listed.ok() && only_dump && !found;
      folders_ += lacks_backup;
      has_named_folder_ |= lacks_backup && !names_.takes_any();
    } else if (S_ISREG(s.st_mode) && match) {
      BackupFile file = ListedFile(name, s.st_size, UnixSeconds(s.st_mtim), Version(s), *match);
      visit(&file);
    } else if (S_ISREG(s.st_mode)) {
      ++others_;
      visit(nullptr);
    } else {
      links_ += S_ISLNK(s.st_mode);
      folders_ += S_ISDIR(s.st_mode);
    }
  }
}

std::string Folder::Hint() const {
  if (has_named_folder_ && too_deep() == 0)
    return "`names` matches only folders without a base backup or a dump in directory format; to find the files in "
           "them, append a pattern such as '/*.dump'";
  if (const std::string subfolder = FindSubfolderWithBackup(path_, names_); !subfolder.empty())
    return "files that match `names` are in the subfolder '" + subfolder +
           "'; append it to `directory`, or begin `names` with '**/'";
  if (folders_ == 0 || others_ + links_ > 0 || too_deep() > 0) return "";
  return "there are only folders, and `names` does not search them; use a pattern such as '**.sql.gz'";
}

absl::Status Folder::Walk(const std::string& folder, Reach reach, const VisitFile& visit, const Deadline& deadline) {
  return WalkBelow(folder, folder.size(), reach, visit, deadline);
}

absl::Status Folder::WalkBelow(const std::string& folder, std::size_t top, Reach reach, const VisitFile& visit,
                               const Deadline& deadline) {
  const std::string path = path_ + "/" + folder;
  const std::unique_ptr<DIR, int (*)(DIR*)> entries(opendir(path.c_str()), closedir);
  if (!entries) return errno == ENOENT ? absl::OkStatus() : Failed(path, errno);
  while (!deadline.Over()) {
    errno = 0;
    const dirent* entry = readdir(entries.get());
    if (entry == nullptr) return errno == 0 || errno == ENOENT ? absl::OkStatus() : Failed(path, errno);
    const std::string_view last = entry->d_name;
    if (last == "." || last == ".." || last == "lost+found") continue;
    const std::string name = folder + entry->d_name;
    const bool follows =
        reach == Reach::kCluster && (folder.substr(top) == "pg_tblspc/" || name.substr(top) == "pg_wal");
    struct stat s {};
    if (fstatat(dirfd(entries.get()), entry->d_name, &s, follows ? 0 : AT_SYMLINK_NOFOLLOW) != 0) {
      if (errno == ENOENT) continue;  // It was deleted meanwhile, or is a link to nothing.
      return Failed(path_ + "/" + name, errno);
    }
    if (S_ISREG(s.st_mode)) visit({name, s.st_size, UnixSeconds(s.st_mtim), UnixSeconds(s.st_mtim), Version(s)});
    if (!S_ISDIR(s.st_mode) || reach == Reach::kFolder) continue;
    if (absl::Status walked = WalkBelow(name + "/", top, reach, visit, deadline); !walked.ok()) return walked;
  }
  return absl::DeadlineExceededError(path + ": could not be listed in time");
}

absl::Status Folder::TryToRead(const BackupFile& file, const Deadline&) {
  return OpenToRead(path_ + "/" + file.name).status();
}

absl::StatusOr<std::size_t> Folder::Read(const BackupFile& file, std::int64_t offset, char* to, std::size_t size,
                                         const Deadline&) {
  const auto opened = OpenToRead(path_ + "/" + file.name);
  if (!opened.ok()) return opened.status();
  std::size_t got = 0;
  while (got < size) {
    const ssize_t n = pread(opened->fd(), to + got, size - got, offset + static_cast<std::int64_t>(got));
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) return Failed(path_ + "/" + file.name, errno);
    if (n == 0) break;
    got += static_cast<std::size_t>(n);
  }
  // The file is read only once, and should not displace more useful pages from the cache.
  const std::int64_t end = offset + static_cast<std::int64_t>(got);
  if (end / kDropAfter != offset / kDropAfter || got < size) posix_fadvise(opened->fd(), 0, end, POSIX_FADV_DONTNEED);
  struct stat s {};
  if (fstat(opened->fd(), &s) != 0) return Failed(path_ + "/" + file.name, errno);
  if (s.st_size != file.bytes || Version(s) != file.version)
    return absl::AbortedError(path_ + "/" + file.name + ": was changed while it was read");
  return got;
}

absl::StatusOr<std::string> Folder::ReadStart(const std::string& name, std::size_t bytes, const Deadline&) {
  const std::string path = path_ + "/" + name;
  struct stat s {};
  if (lstat(path.c_str(), &s) != 0) return Failed(path, errno);
  if (!S_ISREG(s.st_mode)) return absl::InvalidArgumentError(path + ": is not a file");
  const auto opened = OpenToRead(path);
  if (!opened.ok()) return opened.status();
  std::string text(std::min(bytes, static_cast<std::size_t>(s.st_size)), '\0');
  const ssize_t got = pread(opened->fd(), text.data(), text.size(), 0);
  if (got < 0) return Failed(path, errno);
  text.resize(static_cast<std::size_t>(got));
  return text;
}
