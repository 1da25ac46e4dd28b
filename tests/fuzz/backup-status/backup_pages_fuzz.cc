#include "exporters/backup-status/groups.h"
#include "tests/exporters/backup-status/replay.h"
#include "tests/fuzz/pages.h"

namespace {

// Every backup receives all evidence, also that of sources which it does not have, as after a reload.
constexpr char kMoreBackups[] = R"(
    retention: 7d
    wal: {directory: /var/backups/wal, max_age: 10m, server: host=db}
  - {name: stanza, schedule: {every: 6h}, retention: 7d, pgbackrest: {stanza: s}, wal: {directory: /wal}}
  - {name: both, pgbackrest: {stanza: s}, files: {max_data_age: 1h}, places: [{name: disk, directory: /both}]}
  - {name: reported, schedule: {every: 6h}}
drills: [{name: restore, max_age: 1d, rto: 1m, rpo: 1h}]
)";

const std::initializer_list<absl::Status> kStatuses = {absl::OkStatus(), absl::NotFoundError("gone"),
                                                       absl::PermissionDeniedError("denied")};
const std::initializer_list<std::string> kSegmentNames = {
    "",        "000000010000000000000002", "000000010000000000000009", "000000020000000000000003", "00000002.history",
    "nonsense"};
constexpr double kEvening = kMidnight + 18 * 3600;

// A place with the files of the last three runs. Hours count from kMidnight, and the evidence begins at 22:13.
struct Folder {
  std::string name;
  bool is_polled = true;
  absl::Status status = {};
  Listing listing = {.files = {FileOf(6), FileOf(12), FileOf(18)},
                     .oldest_omitted_start = {},
                     .hint = {},
                     .space = {},
                     .unlisted = {}};
  std::string inside = {};  // The file that stands for a physical backup, whose folder then has the name.
  std::optional<Survey> survey = {};

  void Change(Changes& changes) {
    changes.Vary(is_polled);
    changes.Vary(status, kStatuses);
    changes.Vary(listing.files, {{}, {FileOf(-500)}, {FileOf(12), FileOf(18, 0)}, {FileOf(18), FileOf(500)}});
    changes.Vary(listing.omitted, {0, 1});
    changes.Vary(listing.space, {std::nullopt, Listing::Space()});
    changes.Vary(listing.unlisted, kStatuses);
    changes.Vary(inside, {"", "/backup_label", "/base.tar.gz", "/backup.info", "_backup_stop_sentinel.json"});
    changes.Vary(survey, {std::nullopt, Survey{.is_pending = true}, Survey{absl::PermissionDeniedError("denied")},
                          Survey{.files = 9, .bytes = 1000, .modified = kEvening}});
  }
  std::shared_ptr<const Listing> Listed() const {
    auto listed = std::make_shared<Listing>(listing);
    for (BackupFile& file : listed->files) {
      file.name += inside;
      file.data = survey;
    }
    listed->Sort();
    return listed;
  }
};

void Change(Finding& finding, Changes& changes) {
  changes.VaryUpTo(finding.state, FileState::kNotCheckable);
  changes.VaryUpTo(finding.kind, FindingKind::kNeedsArchive);
  changes.Vary(finding.first_wal, kSegmentNames);
  changes.Vary(finding.last_wal, kSegmentNames);
  changes.Vary(finding.needs_archive);
  changes.Vary(finding.system_id, {0, 1, 2});
  for (std::string* id : {&finding.id, &finding.parent}) changes.Vary(*id, {"", "a", "b"});
  for (std::optional<double>* time : {&finding.data_time, &finding.standby_checkpoint_at})
    changes.Vary(*time, {std::nullopt, 0, kMidnight - 1e6, kEvening, 2 * kOrigin});
}

void Change(RunReport& run, Changes& changes) {
  for (double* time : {&run.started, &run.finished, &run.last_success}) changes.Vary(*time, {0, kOrigin, 2 * kOrigin});
  changes.Vary(run.exit_code, {0, 1});
  changes.Vary(run.died);
  for (std::optional<double>* measured : {&run.restore_seconds, &run.newest_data, &run.rows})
    changes.Vary(*measured, {std::nullopt, 0, kOrigin});
}

void Change(PgbackrestInfo& info, const Finding& finding, Changes& changes) {
  const PgbackrestBackup full{.type = "full", .start = kEvening, .stop = kEvening + 600, .label = "F"};
  const PgbackrestBackup incremental{
      .type = "incr", .start = kOrigin, .stop = kOrigin, .label = "I", .references = {"F"}};
  changes.Vary(info.status, kStatuses);
  changes.Vary(info.backups, {{}, {full}, {incremental}, {full, incremental}});
  PgbackrestBackup none;
  PgbackrestBackup& oldest = info.backups.empty() ? none : info.backups.front();
  changes.Vary(oldest.damaged);
  changes.Vary(oldest.is_of_earlier_cluster);
  for (PgbackrestBackup& backup : info.backups) {
    backup.data = finding;
    backup.first_wal = finding.first_wal;
    backup.last_wal = finding.last_wal;
    backup.system_id = finding.system_id;
  }
}

void Change(WalArchive& archive, Changes& changes) {
  using Segments = std::map<std::uint64_t, double>;
  const Segments whole = {{1, kEvening}, {2, kEvening}, {3, kOrigin}};
  const Segments with_gap = {{0, kEvening}, {1ULL << 40, kEvening}};
  changes.Vary(archive.segments,
               {{{1, whole}}, {{1, with_gap}}, {{1, whole}, {2, {{3, kOrigin}}}}, {{1, with_gap}, {3, whole}}});
  changes.Vary(archive.branches,
               {{}, {{2, {1, 3 << 24}}}, {{3, {2, 0}}}, {{2, {2, 1ULL << 60}}, {3, {2, 1ULL << 60}}}});
  changes.Vary(archive.backups, {{}, {{1, 2, kEvening}}, {{9, 0, kOrigin}}});
  changes.Vary(archive.written, {std::nullopt, 0, 9});
  for (std::uint64_t* id : {&archive.system_id, &archive.server_system_id}) changes.Vary(*id, {0, 1, 2});
  changes.Vary(archive.newest, {0, kOrigin});
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, std::size_t size) {
  FuzzedExporter<BackupBoard> exporter(LoadBackups, std::string(kOrders) + kMoreBackups);
  std::vector<Folder> folders = {{"disk"}, {"vault"}};
  Finding finding{FileState::kValid, 5'000'000};
  RunReport run{.started = kEvening, .finished = kEvening + 3600};
  PgbackrestInfo stanza{{}, {{.type = "full", .start = kEvening, .stop = kEvening + 600}}};
  WalArchive archive;
  archive.segments[1] = {{1, kOrigin}, {2, kOrigin}, {3, kOrigin}};
  absl::Status of_report, of_pgbackrest, of_wal, of_wal_server;
  bool others_are_polled = true;
  double at = 0;
  for (Changes changes(data, size); changes.Next(); exporter.EndStep(changes)) {
    for (Folder& folder : folders) folder.Change(changes);
    Change(finding, changes);
    Change(run, changes);
    Change(stanza, finding, changes);
    Change(archive, changes);
    for (absl::Status* status : {&of_report, &of_pgbackrest, &of_wal, &of_wal_server}) changes.Vary(*status, kStatuses);
    changes.Vary(others_are_polled);
    at += 100 * changes.interval_seconds();

    const Look look{"eye", At(at), At(at)};
    const auto post = [&](auto seen) { exporter.Post({look, std::move(seen)}); };
    for (const Folder& folder : folders)
      if (folder.is_polled) post(PlaceLook{folder.name, folder.status, folder.status.ok() ? folder.Listed() : nullptr});
    const std::shared_ptr<const Listing> originals = folders.front().Listed();
    for (const BackupFile& file : originals->files) post(ContentsLook{file, finding});
    if (!others_are_polled) continue;
    post(ReportLook{of_report});
    if (of_report.ok()) post(run);
    if (of_report.ok()) exporter.Post<DrillsBoard>({look, "restore", run});
    post(of_pgbackrest.ok() ? PgbackrestLook{stanza.status, std::make_shared<PgbackrestInfo>(stanza)}
                            : PgbackrestLook{of_pgbackrest, nullptr});
    post(WalLook{of_wal, of_wal.ok() ? std::make_shared<WalArchive>(archive) : nullptr, of_wal_server});
  }
  return 0;
}
