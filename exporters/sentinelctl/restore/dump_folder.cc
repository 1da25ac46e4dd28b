#include "exporters/sentinelctl/restore/dump_reader.h"

#include <fnmatch.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <span>

#include "common/dumps/names.h"
#include "common/dumps/wal_names.h"
#include "common/system/errors.h"
#include "exporters/sentinelctl/restore/messages.h"

namespace sentinelctl::restore {
namespace {

namespace fs = std::filesystem;

constexpr int kMaxFolderDepth = 8;

struct PassedFile {
  BackupFile file;
  absl::Status reason;
};

std::string NameOf(const BackupFile& file) { return fs::path(file.path).filename(); }
std::string ParentOf(const BackupFile& file) { return fs::path(file.path).parent_path(); }

bool IsWalName(std::string_view name) {
  const std::string_view digits = name.substr(0, name.find_first_not_of("0123456789ABCDEF"));
  return IsSegmentName(digits) && digits.starts_with("0000");
}

// The names of two runs of a backup differ like this.
bool DifferOnlyInNumbers(std::string a, std::string b) {
  for (std::string* name : {&a, &b}) std::erase_if(*name, [](char c) { return c >= '0' && c <= '9'; });
  return a == b;
}

// Data files without toc.dat are a damaged dump and not an ordinary folder.
bool IsDirectoryDump(const fs::path& folder) {
  std::error_code ignored;
  if (fs::exists(folder / "toc.dat", ignored)) return true;
  bool has_files = false;
  for (const auto& entry : fs::directory_iterator(folder, ignored)) {
    if (!IsPartOfDirectoryDump(entry.path().filename().string())) return false;
    has_files = true;
  }
  return has_files;
}

// Lists without following links. A subfolder that cannot be read counts as a file, since it may hold the newest dump.
std::error_code ListBackups(const fs::path& folder, int depth, std::vector<BackupFile>& files) {
  std::error_code error;
  for (fs::directory_iterator entry(folder, error); !error && entry != fs::directory_iterator();
       entry.increment(error)) {
    const fs::path& path = entry->path();
    const bool is_hidden = path.filename().string().starts_with('.') || path.filename() == "lost+found";
    struct stat status {};
    if (is_hidden || IsWalName(path.filename().string()) || lstat(path.c_str(), &status) != 0) continue;
    const bool is_directory = S_ISDIR(status.st_mode);
    if (!is_directory && !S_ISREG(status.st_mode)) continue;
    const bool is_subfolder = is_directory && !IsDirectoryDump(path);
    if (is_subfolder && depth == kMaxFolderDepth) {
      PrintProgress("ignoring " + path.string() + ": it is nested too deeply");
      continue;
    }
    if (is_subfolder && !ListBackups(path, depth + 1, files)) continue;
    const double modified_at =
        static_cast<double>(status.st_mtim.tv_sec) + 1e-9 * static_cast<double>(status.st_mtim.tv_nsec);
    files.push_back({path, path, modified_at, is_directory});
  }
  return error;
}

// Sees only the processes that the caller may inspect. The mode of a link in /proc/PID/fd is that of the descriptor.
std::vector<std::string> FilesOpenForWriting() {
  std::vector<std::string> paths;
  std::error_code error;
  for (const auto& process : fs::directory_iterator("/proc", error)) {
    for (fs::directory_iterator link(process.path() / "fd", error); !error && link != fs::directory_iterator();
         link.increment(error)) {
      std::error_code closed;
      const bool writes = (link->symlink_status(closed).permissions() & fs::perms::owner_write) != fs::perms::none;
      if (writes && !closed) paths.push_back(fs::read_symlink(link->path(), closed));
    }
  }
  return paths;
}

bool IsBeingWritten(const BackupFile& file, const std::vector<std::string>& open_files) {
  std::error_code ignored;
  const std::string path = fs::weakly_canonical(file.path, ignored);
  return std::any_of(open_files.begin(), open_files.end(),
                     [&](const std::string& open) { return open == path || open.starts_with(path + "/"); });
}

bool HasOnlyGlobals(const std::vector<Dump>& dumps) {
  return std::all_of(dumps.begin(), dumps.end(), [](const Dump& dump) { return dump.scope == Dump::Scope::kGlobals; });
}

// Whether a newer file that holds no dump means that a later backup failed.
bool IsFailedBackup(const PassedFile& newer, const BackupFile& chosen) {
  const std::string name = NameOf(newer.file);
  if (DifferOnlyInNumbers(name, NameOf(chosen))) return true;
  // An encrypted copy is made after the dump, and named after it.
  const bool is_derived = absl::IsNotFound(newer.reason) && newer.file.path.starts_with(chosen.path + ".");
  if (is_derived || IsNamedLikeSideFile(name)) return false;
  if (IsNamedLikeDump(name)) return true;
  // A broken file with another name counts only beside the dump, or in a folder with another date.
  const std::string folder = ParentOf(chosen);
  const bool is_nearby =
      DifferOnlyInNumbers(ParentOf(newer.file), folder) || DifferOnlyInNumbers(newer.file.path, folder);
  return is_nearby && !absl::IsNotFound(newer.reason);
}

absl::Status Unusable(const PassedFile& passed) { return Named("cannot restore " + passed.file.name, passed.reason); }

// Globals that were written before the dump are recognised by name, so that not every old file has to be opened.
std::vector<Dump> OlderGlobals(const BackupFile& chosen, std::span<const BackupFile> older, DumpReader& reader) {
  for (const BackupFile& file : older) {
    const bool is_beside = ParentOf(file) == ParentOf(chosen);
    const std::string name = NameOf(file);
    const bool is_named_so = name.find("globals") != name.npos || name.find("roles") != name.npos;
    if (!is_beside || !is_named_so || IsNamedLikeSideFile(name)) continue;
    const auto dumps = reader.DumpsIn(file);
    if (dumps.ok() && HasOnlyGlobals(*dumps)) return *dumps;
    if (!dumps.ok()) PrintProgress("ignoring " + file.name + ": " + std::string(dumps.status().message()));
    break;
  }
  return {};
}

absl::StatusOr<std::vector<BackupFile>> NewestFirst(const std::string& folder, const std::string& pattern) {
  std::vector<BackupFile> files;
  if (const std::error_code error = ListBackups(folder, 0, files))
    return SystemError("cannot read " + folder, error.value());
  std::erase_if(files, [&](const BackupFile& file) {
    const bool matches_path = pattern.find('/') != pattern.npos;
    const std::string name = matches_path ? fs::path(file.path).lexically_relative(folder).string() : NameOf(file);
    if (fnmatch(pattern.c_str(), name.c_str(), 0) == 0) return false;
    if (file.is_directory && access(file.path.c_str(), R_OK | X_OK) != 0)
      PrintProgress("ignoring " + file.name + ": the folder cannot be read");
    return true;
  });
  std::sort(files.begin(), files.end(), [](const BackupFile& a, const BackupFile& b) {
    return std::tie(a.modified_at, a.path) > std::tie(b.modified_at, b.path);
  });
  return files;
}

}  // namespace

absl::StatusOr<std::vector<Dump>> NewestDumps(const std::string& folder, const std::string& pattern,
                                              DumpReader& reader) {
  const auto files = NewestFirst(folder, pattern);
  if (!files.ok()) return files.status();
  const std::vector<std::string> open_files = FilesOpenForWriting();
  std::vector<PassedFile> passed;
  std::vector<Dump> globals;
  for (auto file = files->begin(); file != files->end(); ++file) {
    if (IsTemporaryName(file->path) || IsBeingWritten(*file, open_files)) {
      PrintProgress("ignoring " + file->name + ": it is still being written");
      continue;
    }
    auto dumps = reader.DumpsIn(*file);
    if (!dumps.ok()) {
      passed.push_back({*file, dumps.status()});
      continue;
    }
    if (HasOnlyGlobals(*dumps)) {
      if (globals.empty()) globals = *dumps;
      continue;
    }
    for (const PassedFile& newer : passed) {
      if (IsFailedBackup(newer, *file)) return Unusable(newer);
      PrintProgress("ignoring " + newer.file.name + ": " + std::string(newer.reason.message()));
    }
    const bool has_own_globals = std::any_of(dumps->begin(), dumps->end(),
                                             [](const Dump& dump) { return dump.scope != Dump::Scope::kDatabase; });
    if (globals.empty() && !has_own_globals) globals = OlderGlobals(*file, {file + 1, files->end()}, reader);
    if (!has_own_globals) dumps->insert(dumps->begin(), globals.begin(), globals.end());
    std::stable_partition(dumps->begin(), dumps->end(),
                          [](const Dump& dump) { return dump.scope == Dump::Scope::kGlobals; });
    return dumps;
  }
  for (const PassedFile& newest : passed)
    if (!IsNamedLikeSideFile(newest.file.path)) return Unusable(newest);
  return absl::NotFoundError("no dump in " + folder + (globals.empty() ? "" : ", except for roles and tablespaces"));
}

}  // namespace sentinelctl::restore
