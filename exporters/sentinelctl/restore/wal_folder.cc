// A WAL archive in a folder, as archive_command, pg_receivewal and Barman write it.
#include <algorithm>
#include <filesystem>
#include <map>
#include <memory>

#include "common/dumps/wal_names.h"
#include "common/system/errors.h"
#include "exporters/sentinelctl/restore/decode.h"
#include "exporters/sentinelctl/restore/physical_backup.h"

namespace sentinelctl::restore {
namespace {

// Maps the name that PostgreSQL requests to the file, which may have endings for compression and encryption.
using WalPaths = std::map<std::string, std::string>;

std::optional<std::string> RequestedName(const std::string& file) {
  // pg_receivewal pads the segment that it is writing to its full size, unless it compresses.
  const std::string stem = file.substr(0, file.find_first_of(".-"));
  if (IsSegmentName(stem) && file == stem + ".partial") return stem;
  const std::optional<WalFile> wal = ParseWalName(file);
  if (!wal || wal->kind == WalFile::kBackup) return std::nullopt;
  return wal->kind == WalFile::kHistory ? HistoryName(wal->timeline) : stem;
}

absl::StatusOr<WalPaths> ListWalFolder(const std::string& folder) {
  WalPaths paths;
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator entry(folder, error); !error && entry != end(entry);
       entry.increment(error)) {
    std::error_code vanished;
    const std::string file = entry->path().filename();
    if (file.starts_with('.') || file == "lost+found") entry.disable_recursion_pending();
    const auto name = RequestedName(file);
    if (!name || entry->is_symlink(vanished) || !entry->is_regular_file(vanished)) continue;
    std::string& path = paths[*name];
    if (path.empty() || path.ends_with(".partial")) path = entry->path();
  }
  if (error) return absl::UnavailableError("cannot read " + folder + ": " + error.message());
  return paths;
}

bool HasPlainEnding(const std::filesystem::path& path) {
  constexpr std::string_view kEndings[] = {"", ".history", ".partial", ".gz", ".bz2", ".xz", ".zst", ".lz4"};
  return std::ranges::count(kEndings, path.extension().string()) > 0;
}

absl::Status CopyDecoded(const Workspace& workspace, const std::optional<Command>& decrypt, const std::string& from,
                         const std::string& to) {
  // A segment has no format that the decoder knows, so it would try to decrypt a plain one.
  auto decoded = Decode(workspace, std::nullopt, from);
  const bool is_encrypted = decoded.ok() && decoded->format == FileFormat::kEncrypted;
  if (decrypt && (is_encrypted || !HasPlainEnding(from))) decoded = Decode(workspace, decrypt, from);
  if (!decoded.ok()) return decoded.status();
  if (decoded->format == FileFormat::kEncrypted)
    return absl::FailedPreconditionError("it is encrypted, and needs --decrypt");
  return CopyContents(decoded->contents, to);
}

}  // namespace

absl::StatusOr<WalArchive> OpenWalFolder(const Options& options, const Workspace& workspace) {
  if (absl::Status created = workspace.CreateFolder(workspace.input, std::nullopt); !created.ok()) return created;
  auto listed = ListWalFolder(options.wal);
  if (!listed.ok()) return listed.status();
  const auto paths = std::make_shared<const WalPaths>(*std::move(listed));
  const auto fetch = [&workspace, paths, folder = options.wal,
                      decrypt = DecryptCommand(options)](const std::string& name) -> absl::StatusOr<bool> {
    const auto found = paths->find(name);
    if (found == paths->end()) return false;
    std::string path = found->second;
    absl::Status copied = CopyDecoded(workspace, decrypt, path, workspace.input + "/" + name);
    // Since the listing, pg_receivewal may have completed the segment, or a job may have compressed or moved it.
    if (!copied.ok())
      if (const auto current = ListWalFolder(folder);
          current.ok() && current->contains(name) && current->at(name) != path) {
        path = current->at(name);
        copied = CopyDecoded(workspace, decrypt, path, workspace.input + "/" + name);
      }
    if (!copied.ok()) return Named(path, copied);
    return true;
  };
  const auto newest_segments = [paths] {
    std::vector<std::string> names;
    for (const auto& [name, path] : *paths) names.push_back(name);
    return names;
  };
  const auto is_finished = [paths](const std::string& name) {
    return paths->contains(name) && !paths->at(name).ends_with(".partial");
  };
  return WalArchive{fetch, newest_segments, is_finished};
}

}  // namespace sentinelctl::restore
