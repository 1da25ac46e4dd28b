#include "exporters/sentinelctl/restore/dump_reader.h"

#include <algorithm>
#include <filesystem>
#include <map>

#include "common/dumps/names.h"
#include "common/system/errors.h"
#include "exporters/sentinelctl/restore/messages.h"
#include "exporters/sentinelctl/restore/unpack.h"

namespace sentinelctl::restore {
namespace {

constexpr int kMaxNestedArchives = 2;
constexpr std::size_t kMaxGlobalsBytes = 16 << 20;

// The output of pg_dumpall --globals-only ends without having connected to a database.
absl::StatusOr<Dump::Scope> ScopeOfClusterDump(const FilteredFile& sql) {
  const auto head = ReadHead(sql, kMaxGlobalsBytes);
  if (!head.ok()) return head.status();
  if (head->size() == kMaxGlobalsBytes || head->find("\n\\connect ") != head->npos) return Dump::Scope::kCluster;
  if (FindLine(*head, kDatabaseDumpLine) != head->npos) return Dump::Scope::kCluster;
  if (head->find("\n" + std::string(kClusterDumpLine) + " complete") != head->npos) return Dump::Scope::kGlobals;
  return absl::DataLossError("it has no end: it was cut off");
}

}  // namespace

absl::StatusOr<Dump> DumpReader::SingleDump(const BackupFile& file, Decoded decoded) const {
  Dump dump{file.name, std::move(decoded.contents), Dump::Scope::kDatabase, file.modified_at};
  switch (decoded.format) {
    case FileFormat::kDatabaseSql:
      return dump;
    case FileFormat::kCustom:
      dump.sql.filters.push_back(workspace_.sandbox.Confined({programs_ + "/pg_restore", "--file=-"}, {}));
      return dump;
    case FileFormat::kClusterSql: {
      const auto scope = ScopeOfClusterDump(dump.sql);
      if (!scope.ok()) return scope.status();
      dump.scope = *scope;
      return dump;
    }
    case FileFormat::kEmpty: {
      // An empty file without an extension is usually a marker, such as SUCCESS.
      const bool is_marker = dump.sql.filters.empty() && !std::filesystem::path(file.path).has_extension();
      return is_marker ? absl::NotFoundError("it is empty") : absl::DataLossError("it is empty");
    }
    case FileFormat::kEncrypted:
      return absl::NotFoundError("it is encrypted, and needs --decrypt");
    default:
      return absl::NotFoundError("it is not a dump");
  }
}

absl::StatusOr<std::string> DumpReader::CreateInputFolder() {
  const std::string folder = workspace_.input + "/" + std::to_string(++input_folders_);
  std::error_code error;
  std::filesystem::create_directory(folder, error);
  if (error) return absl::UnavailableError("cannot create " + folder + ": " + error.message());
  return folder;
}

Dump DumpReader::DirectoryDump(const BackupFile& copy) const {
  const Command pg_restore = workspace_.sandbox.Confined(
      {programs_ + "/pg_restore", "--file=-", "--format=directory", copy.path}, {.readable = {copy.path}});
  return {copy.name, {"/dev/null", {pg_restore}}, Dump::Scope::kDatabase, copy.modified_at};
}

// pg_restore gets a copy, because it runs under an account that cannot read the original.
absl::StatusOr<Dump> DumpReader::CopyDirectoryDump(const BackupFile& file) {
  const auto folder = CreateInputFolder();
  if (!folder.ok()) return folder.status();
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(file.path, error)) {
    if (!std::filesystem::is_regular_file(entry.symlink_status(error))) continue;
    const std::string target = *folder / entry.path().filename();
    if (absl::Status copied = CopyContents({entry.path()}, target); !copied.ok()) return copied;
  }
  if (error) return absl::UnavailableError("cannot read " + file.path + ": " + error.message());
  return DirectoryDump({file.name, *folder, file.modified_at, true});
}

absl::StatusOr<std::vector<Dump>> DumpReader::DumpsInArchive(const BackupFile& file, const FilteredFile& contents,
                                                             int depth) {
  const auto folder = CreateInputFolder();
  if (!folder.ok()) return folder.status();
  auto stream = DumpStream::Open(contents);
  if (!stream.ok()) return stream.status();
  auto unpacked = UnpackDumps(stream->file(), *folder);
  if (absl::Status finished = stream->Finish(); !finished.ok()) return finished;
  if (!unpacked.ok()) return unpacked.status();
  ArchiveLayout& layout = unpacked->layout;

  std::vector<Dump> dumps;
  // These fail the backup if they lie among the dumps. Deeper ones belong to an application.
  std::map<std::string, absl::Status> suspects;
  for (const UnpackedMember& member : unpacked->members) {
    const std::filesystem::path path = member.path;
    const double modified_at =
        member.modified_at > 0 ? std::min(member.modified_at, file.modified_at) : file.modified_at;
    const BackupFile copy{file.name + " (" + member.name + ")", path, modified_at};
    if (path.filename() == "toc.dat") {
      dumps.push_back(DirectoryDump({copy.name, path.parent_path(), modified_at, true}));
      layout.AddDump(member.name);
    }
    // The tar format has a script restore.sql, which only refers to the data files.
    std::error_code ignored;
    const bool is_beside_toc = std::filesystem::exists(path.parent_path() / "toc.dat", ignored);
    if (IsPartOfDirectoryDump(path.filename().string()) || (is_beside_toc && path.filename() == "restore.sql"))
      continue;

    const Decoded decoded = DecodePartly(workspace_, decrypt_, copy.path);
    const FileFormat format = decoded.error.ok() ? decoded.format : FileFormat::kUnknown;
    if (format == FileFormat::kErrorOutput && IsNamedLikeDump(member.name))
      return absl::DataLossError(member.name + ": it is the output of a failed command, not a dump");
    const auto found = decoded.error.ok() ? DumpsInFile(copy, decoded, depth + 1) : decoded.error;
    const bool is_broken = !found.ok() && !absl::IsNotFound(found.status());
    if (found.ok()) {
      dumps.insert(dumps.end(), found->begin(), found->end());
      if (found->back().scope != Dump::Scope::kGlobals) layout.AddDump(member.name);
    } else if (format == FileFormat::kEmpty && IsNamedLikeDump(member.name)) {
      suspects[member.name] = absl::DataLossError("it is empty");
    } else if (is_broken && (IsNamedLikeDump(member.name) || path.extension() == ".tar")) {
      return Named(member.name, found.status());
    } else if (is_broken && IsDumpFormat(decoded.format)) {
      suspects[member.name] = found.status();
    } else if (IsNamedLikeDump(member.name) || (is_broken && format != FileFormat::kEmpty)) {
      PrintProgress("ignoring " + copy.name + ": " + std::string(found.status().message()));
    }
  }
  // An archive without any dump may be one of an application's files, which must not fail the dump beside it.
  if (!dumps.empty())
    for (const std::string& name : layout.FoldersWithoutToc())
      suspects[name] = absl::DataLossError("toc.dat is missing");
  for (const auto& [name, error] : suspects) {
    if (layout.IsAmongDumps(name)) return Named(name, error);
    PrintProgress("ignoring " + file.name + " (" + name + "): " + std::string(error.message()));
  }
  for (const std::string& name : unpacked->unopened)
    if (layout.IsAmongDumps(name))
      PrintProgress("ignoring " + file.name + " (" + name + "): the drill does not open nested archives");
  if (!dumps.empty()) return dumps;
  return absl::NotFoundError(unpacked->unopened.empty() ? "the archive contains no dump"
                                                        : "the archive contains no dump outside its nested archives");
}

absl::StatusOr<std::vector<Dump>> DumpReader::DumpsInFile(const BackupFile& file, const Decoded& decoded, int depth) {
  if (decoded.format == FileFormat::kArchive && depth < kMaxNestedArchives)
    return DumpsInArchive(file, decoded.contents, depth);
  const auto dump = SingleDump(file, decoded);
  if (!dump.ok()) return dump.status();
  return std::vector<Dump>{*dump};
}

absl::StatusOr<std::vector<Dump>> DumpReader::DumpsIn(const BackupFile& file) {
  if (!file.is_directory) {
    const auto decoded = Decode(workspace_, decrypt_, file.path);
    return decoded.ok() ? DumpsInFile(file, *decoded, 0) : decoded.status();
  }
  const auto dump = CopyDirectoryDump(file);
  if (!dump.ok()) return dump.status();
  return std::vector<Dump>{*dump};
}

}  // namespace sentinelctl::restore
