// Finds a backup of pg_basebackup, in plain or tar format, and copies it to the workspace. A link in a backup is never
// copied, so nothing that is written here can land outside.
#include <archive.h>
#include <archive_entry.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <memory>

#include "common/deadline.h"
#include "common/dumps/names.h"
#include "common/dumps/wal_names.h"
#include "common/system/descriptor.h"
#include "common/system/errors.h"
#include "common/text/strings.h"
#include "exporters/sentinelctl/restore/decode.h"
#include "exporters/sentinelctl/restore/messages.h"
#include "exporters/sentinelctl/restore/physical_backup.h"
#include "exporters/sentinelctl/restore/unpack.h"
#include "exporters/sentinelctl/restore/workspace.h"

namespace sentinelctl::restore {
namespace {

namespace fs = std::filesystem;

constexpr int kMaxBaseBackupDepth = 8;
constexpr double kStillWritingSeconds = 60;
constexpr std::size_t kManifestHeadBytes = 1 << 20;

struct BaseBackup {
  enum class Layout { kPlain, kTarFolder, kSingleTar };
  fs::path path;
  Layout layout = Layout::kPlain;
  double finished_at = 0;
};

absl::Status ExtractMember(archive* reader, archive_entry* entry, const std::filesystem::path& folder) {
  const bool is_folder = archive_entry_filetype(entry) == AE_IFDIR;
  const bool is_file = archive_entry_filetype(entry) == AE_IFREG && archive_entry_hardlink(entry) == nullptr;
  // libarchive has no name for a member if the C locale cannot represent it. PostgreSQL has no such file.
  const char* stored_name = archive_entry_pathname(entry);
  if ((!is_folder && !is_file) || stored_name == nullptr) return absl::OkStatus();
  const std::filesystem::path name = stored_name;
  if (name.is_absolute() || std::ranges::any_of(name, [](const auto& part) { return part == ".."; }))
    return absl::PermissionDeniedError("its member " + name.string() + " leads out of the scratch folder");

  const std::filesystem::path path = folder / name;
  std::error_code error;
  std::filesystem::create_directories(is_folder ? path : path.parent_path(), error);
  if (error) return absl::UnavailableError("cannot create " + path.string() + ": " + error.message());
  if (is_folder) return absl::OkStatus();
  const Descriptor file(open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600));
  if (!file.open()) return FileError("write", path);
  if (archive_read_data_into_fd(reader, file.fd()) == ARCHIVE_OK) return absl::OkStatus();
  errno = archive_errno(reader);
  return errno == ENOSPC || errno == EDQUOT ? FileError("write", path) : ArchiveError(reader);
}

// Extracts the folders and regular files of a tar archive into `folder`, which must contain no link. It creates none
// either, and fails for a name that leads outside.
absl::Status ExtractTar(std::FILE* input, const std::string& folder) {
  const std::unique_ptr<archive, decltype(&archive_read_free)> reader(archive_read_new(), archive_read_free);
  archive_read_support_format_tar(reader.get());
  if (archive_read_open_FILE(reader.get(), input) != ARCHIVE_OK) return ArchiveError(reader.get());
  while (true) {
    const auto entry = NextMember(reader.get());
    if (!entry.ok() || *entry == nullptr) return entry.status();
    if (absl::Status extracted = ExtractMember(reader.get(), *entry, folder); !extracted.ok()) return extracted;
  }
}

// A folder that cannot be read is an error, because it may hold what the drill is meant to test.
absl::StatusOr<std::vector<fs::directory_entry>> EntriesOf(const fs::path& folder) {
  std::vector<fs::directory_entry> entries;
  std::error_code error;
  for (fs::directory_iterator entry(folder, error); !error && entry != end(entry); entry.increment(error))
    entries.push_back(*entry);
  if (error) return absl::UnavailableError("cannot read " + folder.string() + ": " + error.message());
  return entries;
}

fs::file_type TypeOf(const fs::path& path) {
  std::error_code ignored;
  return fs::symlink_status(path, ignored).type();
}

double ModifiedAt(const fs::path& path) {
  struct stat status {};
  if (lstat(path.c_str(), &status) != 0) return 0;
  return static_cast<double>(status.st_mtim.tv_sec) + static_cast<double>(status.st_mtim.tv_nsec) / 1e9;
}

// Returns "base" for base.tar.gz, and nothing for a file that is no tar archive.
std::optional<std::string> TarStem(const fs::path& path) {
  const std::string name = path.filename();
  const std::optional<std::string_view> stem = TarStemOf(name);
  return stem && TypeOf(path) == fs::file_type::regular ? std::optional<std::string>(*stem) : std::nullopt;
}

// pg_basebackup writes the manifest last. Without one, the newest file shows when it stopped writing.
double FinishedAt(const fs::path& folder) {
  double newest = ModifiedAt(folder / "backup_manifest");
  if (newest > 0) return newest;
  std::error_code error;
  for (fs::recursive_directory_iterator entry(folder, error); !error && entry != end(entry); entry.increment(error))
    newest = std::max(newest, ModifiedAt(entry->path()));
  return newest;
}

absl::Status FindBaseBackups(const fs::path& path, int depth, std::vector<BaseBackup>& found) {
  if (TarStem(path)) found.push_back({path, BaseBackup::Layout::kSingleTar, ModifiedAt(path)});
  const bool is_folder = depth == 0 ? !TarStem(path) : TypeOf(path) == fs::file_type::directory;
  if (!is_folder || depth > kMaxBaseBackupDepth) return absl::OkStatus();
  const auto entries = EntriesOf(path);
  if (!entries.ok()) return entries.status();
  const auto is_base_tar = [](const fs::directory_entry& entry) { return TarStem(entry.path()) == "base"; };
  const auto is_of_backup = [](const fs::directory_entry& entry) {
    return entry.path().filename() == "backup_label" || entry.path().filename() == "backup_manifest";
  };
  const bool is_tar = std::ranges::any_of(*entries, is_base_tar);
  if (is_tar || std::ranges::any_of(*entries, is_of_backup)) {
    found.push_back({path, is_tar ? BaseBackup::Layout::kTarFolder : BaseBackup::Layout::kPlain, FinishedAt(path)});
    return absl::OkStatus();
  }
  for (const fs::directory_entry& entry : *entries) {
    const std::string name = entry.path().filename();
    if (name.starts_with('.') || name == "lost+found") continue;
    if (absl::Status searched = FindBaseBackups(entry.path(), depth + 1, found); !searched.ok()) return searched;
  }
  return absl::OkStatus();
}

bool IsIncremental(const BaseBackup& backup) {
  std::string head(kManifestHeadBytes, '\0');
  std::ifstream(backup.path / "backup_manifest").read(head.data(), std::ssize(head));
  return head.find("/INCREMENTAL.") != head.npos;
}

// The WAL leads from any base backup to the target, so an earlier one serves as well.
std::optional<std::string> WhyPassedOver(const BaseBackup& backup, const std::optional<RecoveryTarget>& target,
                                         bool has_archive) {
  const bool has_manifest = TypeOf(backup.path / "backup_manifest") == fs::file_type::regular;
  if (target && backup.finished_at > target->unix_seconds) return "it is newer than the target";
  if (!has_manifest && Now::Read().unix_seconds - backup.finished_at < kStillWritingSeconds)
    return "it may still be being written";
  if (has_archive && IsIncremental(backup)) return "it is incremental, and is not tested";
  return std::nullopt;
}

absl::StatusOr<BaseBackup> ChooseBaseBackup(const Options& options, const std::optional<RecoveryTarget>& target) {
  std::vector<BaseBackup> backups;
  if (absl::Status searched = FindBaseBackups(options.base_backups, 0, backups); !searched.ok()) return searched;
  std::erase_if(backups, [&](const BaseBackup& backup) {
    const auto matches = [&](const fs::path& text) { return fnmatch(options.names.c_str(), text.c_str(), 0) == 0; };
    return !matches(backup.path.filename()) && !matches(backup.path.lexically_relative(options.base_backups));
  });
  if (backups.empty()) return absl::NotFoundError("there is no base backup in " + options.base_backups);
  std::ranges::sort(backups, std::greater(), &BaseBackup::finished_at);
  const bool has_archive = !options.wal.empty() || !options.restore_command.empty();
  // A copy may have reset all times, so the oldest backup is tried in any case.
  for (std::size_t i = 0; i + 1 < backups.size(); ++i) {
    const auto reason = WhyPassedOver(backups[i], target, has_archive);
    if (!reason) return backups[i];
    PrintProgress("passing over " + backups[i].path.string() + ": " + *reason);
  }
  return backups.back();
}

absl::Status CreateEmptyFolder(const fs::path& path) {
  return mkdir(path.c_str(), 0700) == 0 || errno == EEXIST ? absl::OkStatus() : FileError("create", path);
}

// Copies those entries of the folder `from` that `wanted` accepts, with all their folders and regular files.
absl::Status CopyTree(const fs::path& from, const fs::path& to, bool (*wanted)(std::string_view name) = nullptr) {
  const auto entries = EntriesOf(from);
  absl::Status copied = entries.ok() ? CreateEmptyFolder(to) : entries.status();
  for (std::size_t i = 0; copied.ok() && i < entries->size(); ++i) {
    const fs::path& path = (*entries)[i].path();
    if (wanted != nullptr && !wanted(path.filename().string())) continue;
    if (TypeOf(path) == fs::file_type::directory) copied = CopyTree(path, to / path.filename());
    if (TypeOf(path) == fs::file_type::regular) copied = CopyContents({path}, to / path.filename());
  }
  return copied;
}

// The links of --waldir and --tablespace-mapping lead to further folders of the backup. A link could name any folder
// that root can read, so only what PostgreSQL would have put there is copied.
absl::Status CopyPlainBackup(const fs::path& from, const Workspace& workspace) {
  if (absl::Status copied = CopyTree(from, workspace.data); !copied.ok()) return copied;
  if (TypeOf(from / "pg_wal") == fs::file_type::symlink)
    if (absl::Status copied = CopyTree(from / "pg_wal", workspace.data + "/pg_wal", IsSegmentName); !copied.ok())
      return copied;
  if (TypeOf(from / "pg_tblspc") == fs::file_type::not_found) return absl::OkStatus();
  const auto tablespaces = EntriesOf(from / "pg_tblspc");
  if (!tablespaces.ok()) return tablespaces.status();
  for (const fs::directory_entry& link : *tablespaces) {
    if (TypeOf(link.path()) != fs::file_type::symlink) continue;
    const auto is_of_version = [](std::string_view name) { return name.starts_with("PG_"); };
    const absl::Status copied = CopyTree(link.path(), workspace.tablespaces / link.path().filename(), is_of_version);
    if (!copied.ok()) return copied;
  }
  return absl::OkStatus();
}

absl::Status ExtractBackupTar(const Workspace& workspace, const std::optional<Command>& decrypt, const fs::path& file,
                              const std::string& folder) {
  const auto decoded = Decode(workspace, decrypt, file);
  if (decoded.ok() && decoded->format == FileFormat::kEncrypted)
    return absl::FailedPreconditionError(file.string() + " is encrypted, and needs --decrypt");
  auto stream = decoded.ok() ? DumpStream::Open(decoded->contents) : decoded.status();
  absl::Status extracted = stream.ok() ? CreateEmptyFolder(folder) : stream.status();
  if (extracted.ok()) extracted = ExtractTar(stream->file(), folder);
  if (extracted.ok()) extracted = stream->Finish();
  return extracted.ok() ? extracted : Named(file, extracted);
}

// Each tablespace has an archive that is named after its OID.
absl::Status ExtractTarFolder(const fs::path& from, const Workspace& workspace, const std::optional<Command>& decrypt) {
  const auto entries = EntriesOf(from);
  if (!entries.ok()) return entries.status();
  for (const fs::directory_entry& entry : *entries) {
    const std::string stem = TarStem(entry.path()).value_or("");
    absl::Status copied;
    if (stem == "base") {
      copied = ExtractBackupTar(workspace, decrypt, entry.path(), workspace.data);
    } else if (stem == "pg_wal") {
      copied = ExtractBackupTar(workspace, decrypt, entry.path(), workspace.data + "/pg_wal");
    } else if (ParseExact<unsigned>(stem)) {
      copied = ExtractBackupTar(workspace, decrypt, entry.path(), workspace.tablespaces + "/" + stem);
    } else if (entry.path().filename() == "backup_manifest") {
      copied = CopyContents({entry.path()}, workspace.data + "/backup_manifest");
    }
    if (!copied.ok()) return copied;
  }
  return absl::OkStatus();
}

// Object stores and some copying tools drop empty folders. PostgreSQL needs these, although they usually hold no data.
absl::Status SupplyEmptyFolders(const Workspace& workspace) {
  std::string supplied;
  for (const std::string name : {"pg_commit_ts", "pg_dynshmem", "pg_logical", "pg_logical/mappings",
                                 "pg_logical/snapshots", "pg_notify", "pg_replslot", "pg_serial", "pg_snapshots",
                                 "pg_stat", "pg_stat_tmp", "pg_subtrans", "pg_tblspc", "pg_twophase"}) {
    const fs::path folder = fs::path(workspace.data) / name;
    if (TypeOf(folder) != fs::file_type::not_found) continue;
    if (absl::Status created = CreateEmptyFolder(folder); !created.ok()) return created;
    supplied += " " + name;
  }
  if (!supplied.empty())
    PrintProgress("the backup has lost empty folders, which a real restore must create too:" + supplied);
  return absl::OkStatus();
}

absl::Status LinkTablespaces(const Workspace& workspace) {
  const auto tablespaces = EntriesOf(workspace.tablespaces);
  if (!tablespaces.ok()) return tablespaces.status();
  for (const fs::directory_entry& entry : *tablespaces) {
    const fs::path link = fs::path(workspace.data) / "pg_tblspc" / entry.path().filename();
    if (symlink(entry.path().c_str(), link.c_str()) != 0) return FileError("create", link);
  }
  return absl::OkStatus();
}

}  // namespace

absl::Status CopyBaseBackup(const Options& options, const Workspace& workspace,
                            const std::optional<RecoveryTarget>& target) {
  const auto backup = ChooseBaseBackup(options, target);
  if (!backup.ok()) return backup.status();
  if (IsIncremental(*backup))
    return absl::FailedPreconditionError(
        backup->path.string() +
        " is incremental. The drill reaches its data only from a full backup with --wal or --restore-command");
  PrintProgress("restoring " + backup->path.string());
  for (const std::string& folder : {workspace.data, workspace.tablespaces})
    if (absl::Status created = workspace.CreateFolder(folder, std::nullopt); !created.ok()) return created;
  const std::optional<Command> decrypt = DecryptCommand(options);
  absl::Status copied;
  switch (backup->layout) {
    case BaseBackup::Layout::kPlain:
      copied = CopyPlainBackup(backup->path, workspace);
      break;
    case BaseBackup::Layout::kTarFolder:
      copied = ExtractTarFolder(backup->path, workspace, decrypt);
      break;
    case BaseBackup::Layout::kSingleTar:
      copied = ExtractBackupTar(workspace, decrypt, backup->path, workspace.data);
      break;
  }
  if (copied.ok() && TypeOf(workspace.data + "/backup_label") != fs::file_type::regular)
    return absl::DataLossError(backup->path.string() + " has no backup_label, so it is not a whole base backup");
  // A linked WAL folder leaves no folder behind in a copy.
  if (copied.ok()) copied = CreateEmptyFolder(workspace.data + "/pg_wal");
  if (copied.ok()) copied = SupplyEmptyFolders(workspace);
  return copied.ok() ? LinkTablespaces(workspace) : copied;
}

}  // namespace sentinelctl::restore
