// Checks the backups of pg_basebackup, Barman and WAL-G. A record of a backup is not the backup, so each is compared
// with the files that exist. Which other backups and which WAL it needs is only noted here, and judged in verdict/.
#include <map>
#include <set>

#include "common/dumps/wal_names.h"
#include "common/json.h"
#include "common/text/strings.h"
#include "exporters/backup-status/eyes/manifests.h"
#include "exporters/backup-status/eyes/read_whole.h"

using namespace std::chrono_literals;

namespace {

constexpr std::size_t kMaxMetadataBytes = 16 << 20;
constexpr std::int64_t kControlBytes = 8192;

Finding Lacking(std::string note) { return {FileState::kIncomplete, 0, {}, std::move(note)}; }
Finding Unverifiable(std::string note) { return {FileState::kNotCheckable, 0, {}, std::move(note)}; }

// The files of a physical backup. Names are relative to its folder.
struct StoredData {
  std::int64_t bytes = 0;
  FileSizes sizes;
  std::map<std::string, BackupFile> others;  // All that are not the files of tables, which are too many.
  std::map<std::string, std::int64_t> wal;   // The sizes of the segments in pg_wal.
};

// A data directory, as a folder or as the members of archives.
struct DataDirectory {
  BaseManifestCheck::SizeOf size_of;
  std::string label;
  std::string control;
  std::map<std::string, std::int64_t> wal;
  std::set<std::string> tablespaces;  // Those that need an archive of their own.
};

bool IsOwnWal(std::string_view name) {
  const bool is_in_wal_folder = FolderOf(name) == "pg_wal/" || FolderOf(name) == "pg_xlog/";
  return is_in_wal_folder && IsSegmentName(BaseName(name));
}

absl::StatusOr<StoredData> ListData(const BackupFile& backup, const Layout& layout, FileReader& reader) {
  if (!backup.data->status.ok()) return backup.data->status;
  StoredData data;
  auto add = [&](const BackupFile& file) {
    const std::string name = file.name.substr(layout.folder.size());
    data.sizes.Add(name, file.bytes);
    if (IsOwnWal(name)) data.wal.emplace(BaseName(name), file.bytes);
    for (std::string_view word : {"backup_", "pg_control", ".tar", ".json"})
      if (BaseName(name).find(word) != name.npos) data.others.emplace(name, file);
    reader.options().on_progress();
  };
  const Survey survey = reader.source().SurveyData(layout, add, Deadline::In(2min));
  if (!survey.status.ok()) return survey.status;
  // The finding is remembered for the listed version, so it must describe that one.
  if (survey.fingerprint != backup.data->fingerprint) return absl::AbortedError("");
  data.bytes = survey.bytes;
  data.sizes.Sort();
  return data;
}

absl::StatusOr<std::string> ReadMetadata(const BackupFile& file, FileReader& reader) {
  std::string text;
  auto keep = [&](std::string_view piece) { return text.append(piece).size() <= kMaxMetadataBytes; };
  if (absl::Status read = reader.Read(file, keep); !read.ok()) return read;
  if (text.size() > kMaxMetadataBytes) return absl::UnimplementedError("described by a file of more than 16 MiB");
  return text;
}

// Returns "" for a file that is missing.
absl::StatusOr<std::string> ReadMetadata(const StoredData& data, const std::string& name, FileReader& reader) {
  const auto file = data.others.find(name);
  return file == data.others.end() ? std::string() : ReadMetadata(file->second, reader);
}

// A copy in S3 is compared by the ETag of the file that stands for the backup.
std::map<std::int64_t, std::string> EtagsOf(std::string_view text, const FileReader& reader) {
  if (reader.options().part_sizes.empty()) return {};
  Etags etags(reader.options().part_sizes);
  etags.Add(text);
  return etags.Finish();
}

// `top` is the folder of the data directory within the backup. Barman keeps each tablespace beside that.
absl::StatusOr<DataDirectory> OpenFolder(const StoredData& data, const std::string& top, FileReader& reader) {
  const auto label = ReadMetadata(data, top + "backup_label", reader);
  if (!label.ok()) return label.status();
  const auto control = ReadMetadata(data, top + "global/pg_control", reader);
  if (!control.ok()) return control.status();
  auto size_of = [&data, top](std::string_view path) {
    constexpr std::string_view kTablespaces = "pg_tblspc/";
    if (!top.empty() && path.starts_with(kTablespaces)) return data.sizes.Of(path.substr(kTablespaces.size()));
    return data.sizes.Of(top + std::string(path));
  };
  return DataDirectory{size_of, *label, *control, data.wal, {}};
}

using Archives = std::map<std::pair<std::string, int>, const BackupFile*>;  // By stem and part.

Archives ArchivesIn(const StoredData& data, const std::string& top) {
  Archives archives;
  for (auto& [name, file] : data.others)
    if (const auto archive = ClusterArchiveOf(BaseName(name)); archive && FolderOf(name) == top)
      archives.try_emplace({archive->stem, archive->part}, &file);
  return archives;
}

std::optional<Finding> MissingArchive(const Archives& archives, const std::set<std::string>& tablespaces) {
  if (!archives.contains({"base", 0}) && !archives.contains({"data", 0}))
    return Lacking("the archive of the data directory is missing");
  for (const std::string& oid : tablespaces)
    if (!archives.contains({oid, 0})) return Lacking("the archive of the tablespace " + oid + " is missing");
  for (auto& [key, file] : archives) {
    const std::string name(BaseName(file->name));
    if (file->bytes == 0) return Finding{FileState::kEmpty, 0, {}, name + " is empty"};
    if (key.second > 0 && !archives.contains({key.first, key.second - 1}))
      return Lacking("the archive before " + name + " is missing");
  }
  return std::nullopt;
}

// Reads all archives to their ends, and adds their members to `members`. The finding is that of the main archive,
// unless another is not valid.
absl::StatusOr<Finding> ReadArchives(const Archives& archives, FileReader& reader, FileSizes& members,
                                     DataDirectory& directory) {
  Finding main{FileState::kValid};
  std::int64_t data_bytes = 0;
  for (auto& [key, file] : archives) {
    const std::string folder = ClusterArchiveOf(BaseName(file->name))->folder;
    auto add = [&](const std::string& member, std::int64_t bytes, const std::string& text) {
      const std::string name = folder + member;
      members.Add(name, bytes);
      if (!IsOwnWal(name)) data_bytes += bytes;
      if (IsOwnWal(name)) directory.wal.emplace(BaseName(name), bytes);
      if (name == "backup_label") directory.label = text;
      if (name == "global/pg_control") directory.control = text;
      if (name != "tablespace_map") return;
      for (std::string_view line : SplitWords(text, "\n"))
        if (const auto oid = line.substr(0, line.find(' ')); ParseExact<unsigned>(oid))
          directory.tablespaces.emplace(oid);
    };
    auto found = reader.Check(file->name, {*file}, add);
    if (!found.ok()) return found;
    if (found->state != FileState::kValid) {
      found->note =
          std::string(BaseName(file->name)) + ": " + (found->note.empty() ? FileStateWords(found->state) : found->note);
      return found;
    }
    if (key.first == "base") main = *found;
  }
  main.data_bytes = data_bytes;
  members.Sort();
  directory.size_of = [&members](std::string_view path) { return members.Of(path); };
  return main;
}

// A base backup without any WAL needs the archive. One with only a part of it is damaged.
Finding WithOwnWal(Finding finding, const DataDirectory& directory) {
  finding.needs_archive = directory.wal.empty();
  const std::uint64_t inferred_bytes = SegmentBytesOf(*ParseLsn(finding.id), finding.first_wal);
  if (finding.needs_archive || inferred_bytes == 0) return finding;
  // Without a manifest, the backup's own WAL shows where it ends.
  const bool has_recorded_end = !finding.last_wal.empty();
  if (!has_recorded_end) finding.last_wal = std::max(finding.first_wal, directory.wal.rbegin()->first);
  const WalFile first = *ParseWalName(finding.first_wal);
  // The first segment of a log does not reveal the size.
  const auto own = static_cast<std::uint64_t>(directory.wal.begin()->second);
  const bool own_fits = first.segment == 0 && IsSegmentSize(own);
  const std::uint64_t bytes = own_fits ? own : inferred_bytes;
  const std::uint64_t last =
      own_fits && has_recorded_end ? first.Number(bytes) : ParseWalName(finding.last_wal)->Number(bytes);
  for (std::uint64_t number = first.Number(bytes); number <= last; ++number) {
    const std::string name = WalName(first.timeline, number, bytes);
    const auto segment = directory.wal.find(name);
    if (segment == directory.wal.end()) return Lacking("the WAL segment " + name + " is missing");
    if (static_cast<std::uint64_t>(segment->second) != bytes) return Lacking("the WAL segment " + name + " is cut off");
  }
  return finding;
}

// Checks the files without which no server starts, and all others too if there is a manifest.
absl::StatusOr<Finding> CheckDirectory(const DataDirectory& directory, const StoredData& data, const std::string& top,
                                       FileReader& reader) {
  Finding finding{FileState::kValid, data.bytes};
  DescribeBaseBackup(directory.label, directory.control, finding);
  if (finding.first_wal.empty() || LineAfter(directory.label, "START TIME: ").empty() ||
      !directory.label.ends_with('\n'))
    return Lacking("backup_label is missing or cut off");
  if (directory.size_of("global/pg_control") != kControlBytes)
    return Lacking("global/pg_control, which is copied last, is missing or cut off");
  if (directory.size_of("PG_VERSION") < 2) return Lacking("PG_VERSION is missing or empty");
  const auto manifest = data.others.find(top + "backup_manifest");
  if (manifest == data.others.end() && data.others.contains(top + "backup_manifest.tmp"))
    return Lacking("pg_basebackup did not finish");
  if (manifest != data.others.end()) {
    BaseManifestCheck check(directory.size_of);
    auto add = [&](std::string_view piece) {
      check.Add(piece);
      return true;
    };
    if (absl::Status read = reader.Read(manifest->second, add); !read.ok()) return read;
    if (const Finding compared = check.Finish(); compared.state != FileState::kValid) return compared;
    finding.last_wal = LastSegment(finding.first_wal, *ParseLsn(finding.id), check.end_lsn());
  }
  return WithOwnWal(finding, directory);
}

absl::StatusOr<Finding> CheckPlainFormat(const StoredData& data, FileReader& reader) {
  const auto directory = OpenFolder(data, "", reader);
  if (!directory.ok()) return directory.status();
  auto finding = CheckDirectory(*directory, data, "", reader);
  if (!finding.ok() || finding->state != FileState::kValid) return finding;
  finding->etags = EtagsOf(directory->label, reader);
  if (data.others.contains("backup_manifest")) return finding;
  finding->state = FileState::kNotCheckable;
  finding->note = "a base backup without a backup_manifest, so a missing file would go unnoticed";
  return finding;
}

absl::StatusOr<Finding> CheckTarFormat(const StoredData& data, const std::string& top,
                                       std::set<std::string> tablespaces, FileReader& reader) {
  const Archives archives = ArchivesIn(data, top);
  if (const auto missing = MissingArchive(archives, tablespaces)) return *missing;
  FileSizes members;
  DataDirectory directory;
  const auto main = ReadArchives(archives, reader, members, directory);
  if (!main.ok() || main->state != FileState::kValid) return main;
  // It may be the dump of a database that is named "base".
  const auto base = archives.find({"base", 0});
  if (base != archives.end() && directory.label.empty() && !members.Of("PG_VERSION"))
    return reader.Check(base->second->name, {*base->second});
  if (const auto missing = MissingArchive(archives, directory.tablespaces)) return *missing;
  auto finding = CheckDirectory(directory, data, top, reader);
  if (!finding.ok() || finding->state != FileState::kValid) return finding;
  finding->etags = main->etags;
  finding->data_bytes = main->data_bytes;
  return finding;
}

// Returns "" for a field that is absent or None.
std::string BarmanField(std::string_view info, const std::string& key) {
  const std::string_view value = LineAfter(info, key + "=");
  return std::string(value == "None" ? "" : value);
}

absl::StatusOr<Finding> CheckBarmanData(const std::string& info, bool is_in_data_folder, const StoredData& data,
                                        FileReader& reader) {
  if (data.bytes == 0) return Lacking("the backup that it describes has been deleted");
  // barman-cloud-backup puts its archives at the top, and a Barman server puts those of pg_basebackup into data/.
  const std::string top = ArchivesIn(data, "").empty() ? "data/" : "";
  const Archives archives = ArchivesIn(data, top);
  const bool has_manifest = data.others.contains(top + "backup_manifest");
  const bool reads_archives = reader.options().wanted != Contents::kMetadata;
  // The total is all that a Barman server records about a copy by rsync. It includes an earlier state of backup.info.
  const std::int64_t recorded = ParseExact<std::int64_t>(BarmanField(info, "size")).value_or(0);
  const std::int64_t found = data.bytes + (is_in_data_folder ? static_cast<std::int64_t>(info.size()) : 0);
  if (archives.empty() && !has_manifest && found < recorded)
    return Lacking("it has " + std::to_string(found) + " bytes, and Barman recorded " + std::to_string(recorded));
  if (archives.empty()) {
    const auto directory = OpenFolder(data, top, reader);
    auto finding = directory.ok() ? CheckDirectory(*directory, data, top, reader) : directory.status();
    if (!finding.ok() || finding->state != FileState::kValid || has_manifest || recorded > 0) return finding;
    return Unverifiable("a Barman backup that records neither its files nor its size");
  }
  // [('fast', 16384, '/srv/fast')]
  std::set<std::string> tablespaces;
  const std::string listed = BarmanField(info, "tablespaces");
  for (std::string_view word : SplitWords(listed, ","))
    if (ParseExact<unsigned>(Trim(word))) tablespaces.emplace(Trim(word));
  if (reads_archives) return CheckTarFormat(data, top, tablespaces, reader);
  return MissingArchive(archives, tablespaces)
      .value_or(Unverifiable("a backup whose archives exist, but are not read"));
}

absl::StatusOr<Finding> CheckBarman(const BackupFile& backup, const Layout& layout, const std::string& info,
                                    FileReader& reader) {
  const std::string status = BarmanField(info, "status");
  if (status == "STARTED" || status == "EMPTY" || status == "SYNCING") return Finding{FileState::kWriting};
  if (status == "WAITING_FOR_WALS") return Finding{.state = FileState::kWriting, .kind = FindingKind::kAwaitsWal};
  if (status == "FAILED") return Lacking("Barman reports that it failed");
  // The fields are in alphabetical order, and a recovery needs this late one.
  if (!info.starts_with('[') && (!info.ends_with('\n') || BarmanField(info, "version").empty()))
    return Lacking("backup.info is cut off");
  if (status != "DONE") return Unverifiable("a Barman backup in an unknown state");
  if (!BarmanField(info, "snapshots_info").empty())
    return Unverifiable("a backup by disk snapshots, which the exporter cannot see");
  const auto data = ListData(backup, layout, reader);
  if (!data.ok()) return data.status();
  auto finding = CheckBarmanData(info, backup.name.starts_with(layout.folder), *data, reader);
  if (!finding.ok()) return finding;
  finding->first_wal = BarmanField(info, "begin_wal");
  finding->last_wal = BarmanField(info, "end_wal");
  finding->system_id = ParseExact<std::uint64_t>(BarmanField(info, "systemid")).value_or(finding->system_id);
  finding->parent = BarmanField(info, "parent_backup_id");
  finding->data_time = LatestTimeOf(BarmanField(info, "begin_time"));
  return finding;
}

// Returns whether a JSON file, which may be too large to parse, has its closing brace.
absl::StatusOr<bool> EndsAsJsonObject(const BackupFile& file, FileReader& reader) {
  constexpr std::int64_t kTailBytes = 8;
  std::string tail;
  auto keep = [&](std::string_view piece) {
    tail += piece;
    return true;
  };
  if (auto read = reader.Read(file, keep, file.bytes - std::min(file.bytes, kTailBytes)); !read.ok()) return read;
  return Trim(tail).ends_with('}');
}

// WAL-G records only the total size of its archives. They may be encrypted, and are not read.
absl::StatusOr<Finding> CheckWalg(const BackupFile& backup, const Layout& layout, const std::string& text,
                                  FileReader& reader) {
  const auto json = Json::Parse(text);
  if (!json.ok() || !json->view().IsObject()) return Lacking("it is cut off or damaged");
  const JsonView sentinel = json->view();
  const auto data = ListData(backup, layout, reader);
  if (!data.ok()) return data.status();
  std::int64_t bytes = data->bytes;
  bool has_control = false;
  for (auto& [name, file] : data->others) {
    if (name.ends_with(".json") && FolderOf(name).empty()) bytes -= file.bytes;
    has_control |= name.starts_with("tar_partitions/pg_control.tar") && file.bytes > 0;
  }
  if (bytes == 0) return Lacking("the backup that it describes has been deleted");
  const std::int64_t recorded = sentinel["CompressedSize"].Integer().value_or(0);
  if (bytes < recorded)
    return Lacking("its archives have " + std::to_string(bytes) + " bytes, and WAL-G recorded " +
                   std::to_string(recorded));
  const std::optional<long long> begin = sentinel["LSN"].Integer();  // WAL-G also backs up other databases.
  if (begin && recorded > 0 && !has_control) return Lacking("pg_control.tar is missing");
  if (begin && sentinel["Version"].Integer() >= 2 && sentinel["FilesMetadataDisabled"].Bool() != true) {
    const auto list = data->others.find("files_metadata.json");
    const absl::StatusOr<bool> is_whole =
        list == data->others.end() ? absl::StatusOr<bool>(false) : EndsAsJsonObject(list->second, reader);
    if (!is_whole.ok()) return is_whole.status();
    if (!*is_whole) return Lacking("files_metadata.json is missing or cut off");
  }
  Finding finding =
      recorded > 0 ? Finding{FileState::kValid, bytes} : Unverifiable("a WAL-G backup that does not record its size");
  // The name is base_000000010000000000000006, with _D_ and the parent's segment for a delta.
  if (layout.id.starts_with("base_")) finding.first_wal = layout.id.substr(5, 24);
  finding.last_wal = LastSegment(finding.first_wal, static_cast<std::uint64_t>(begin.value_or(0)),
                                 static_cast<std::uint64_t>(sentinel["FinishLSN"].Integer().value_or(0)));
  finding.system_id = static_cast<std::uint64_t>(sentinel["SystemIdentifier"].Integer().value_or(0));
  finding.parent = sentinel["DeltaFrom"].String().value_or("");
  finding.data_time = LatestTimeOf(sentinel["StartTime"].String().value_or(""));
  return finding;
}

}  // namespace

absl::StatusOr<Finding> CheckPhysicalBackup(const BackupFile& file, FileReader& reader) {
  const Layout layout = LayoutOf(file.name).value();
  if (layout.kind == Layout::kPlain || layout.kind == Layout::kTar) {
    const auto data = ListData(file, layout, reader);
    if (!data.ok()) return data.status();
    return layout.kind == Layout::kPlain ? CheckPlainFormat(*data, reader) : CheckTarFormat(*data, "", {}, reader);
  }
  const auto text = ReadMetadata({file.name, file.own_bytes, 0, 0, std::string(file.own_version())}, reader);
  if (!text.ok()) return text.status();
  auto finding = (layout.kind == Layout::kBarman ? CheckBarman : CheckWalg)(file, layout, *text, reader);
  if (!finding.ok()) return finding;
  finding->id = layout.id;
  finding->needs_archive = true;
  finding->etags = EtagsOf(*text, reader);
  return finding;
}
