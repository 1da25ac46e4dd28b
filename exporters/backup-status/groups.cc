#include "exporters/backup-status/groups.h"

#include "common/config/transient.h"
#include "common/endpoint/url.h"
#include "common/scrape/wiring.h"
#include "exporters/backup-status/config.h"
#include "exporters/backup-status/eyes/contents_eye.h"
#include "exporters/backup-status/eyes/pgbackrest_eye.h"
#include "exporters/backup-status/eyes/place_eye.h"
#include "exporters/backup-status/eyes/report_eye.h"
#include "exporters/backup-status/eyes/wal_eye.h"
#include "exporters/backup-status/page/page.h"
#include "exporters/backup-status/verdict/drills.h"
#include "exporters/backup-status/verdict/verdict.h"

using namespace std::chrono_literals;

namespace {

constexpr char kDrills[] = "all drills";
constexpr Duration kListAtMost = 2min, kReadAtMost = 10s;
// `pgbackrest info` may time out for all repositories together, and then for two single ones.
constexpr int kInfoAttempts = 3;

constexpr TargetKind kPlaceTarget{"backup_place"};
constexpr TargetKind kWalTarget{"backup_wal"};
constexpr TargetKind kPgbackrestTarget{"backup_pgbackrest"};
constexpr TargetKind kReportTarget{"backup_report"};
constexpr TargetKind kContentsTarget{"backup_contents"};

struct Reports {
  std::string folder;
  bool expected;
};

void AddReportTarget(std::vector<Target>& targets, const std::string& name, const Reports& reports,
                     ReportEye::Post post, ReportEye::PostStatus post_status) {
  Target& target = AddTarget(targets, kReportTarget, name, kReadAtMost);
  const std::string file = reports.folder + "/" + name;
  target.collector = std::make_unique<ReportEye>(file, reports.expected, std::move(post), std::move(post_status));
  target.made_from = MadeFrom(std::tuple(file, reports.expected));
}

std::vector<Target> TargetsOf(const std::shared_ptr<BackupBoard>& board, const Reports& reports) {
  const BackupOptions backup = board->With([](const Backup& b) { return b.options(); });
  std::vector<Target> targets;
  for (auto& place : backup.places) {
    const bool is_read = &place == &backup.places.front() && backup.files.contents != Contents::kUnread;
    AddTarget(targets, kPlaceTarget, backup.name + " " + place.name, kListAtMost)
        .Make<PlaceEye>(board, place.name, place.source, backup.files.names, place.interval,
                        is_read ? backup.access_advice : "", place.may_poll_sooner);
  }
  if (backup.wal) {
    Target& target = AddTarget(targets, kWalTarget, backup.name, kListAtMost);
    target.collector = std::make_unique<WalEye>(
        board, *backup.wal, [board] { return board->With([](const Backup& b) { return b.checked_wal_groups(); }); });
    target.made_from = MadeFrom(std::tuple(*backup.wal));
  }
  if (backup.pgbackrest)
    AddTarget(targets, kPgbackrestTarget, backup.name, kInfoAttempts * backup.pgbackrest->timeout + kListAtMost)
        .Make<PgbackrestEye>(board, *backup.pgbackrest);
  AddReportTarget(
      targets, backup.name, reports,
      [board](const RunReport& report, Instant begin) {
        board->Post({{"report", begin, Clock::now()}, report});
      },
      [board](const absl::Status& status, Instant begin) {
        board->Post({{"report", begin, Clock::now()}, ReportLook{status}});
      });
  return targets;
}

// All backups share one reader, because parallel reads would only compete for the disk.
std::vector<Target> Reader(const std::vector<std::shared_ptr<BackupBoard>>& boards, double max_rate) {
  std::vector<ContentsEye::Client> clients;
  for (auto& board : boards) {
    auto next_task = [](Backup& backup) -> std::optional<ContentsEye::Task> {
      const auto file = backup.NextToRead(Now::Read());
      if (!file) return std::nullopt;
      return ContentsEye::Task{*file, backup.options()};
    };
    clients.push_back({[board, next_task] { return board->With(next_task); }, board});
  }
  std::vector<Target> targets;
  AddTarget(targets, kContentsTarget, "all", ContentsEye::kLookAtMost);
  targets.back().collector = std::make_unique<ContentsEye>(clients, max_rate);
  targets.back().made_from = MadeFrom(std::tuple(boards, max_rate));
  return targets;
}

std::vector<Target> DrillTargets(const std::shared_ptr<DrillsBoard>& board, const Reports& reports) {
  std::vector<Target> targets;
  for (auto& drill : board->With([](const Drills& d) { return d.options(); }))
    AddReportTarget(
        targets, drill.name, reports,
        [board, name = drill.name](const RunReport& report, Instant begin) {
          board->Post({{"report " + name, begin, Clock::now()}, name, report});
        },
        [board, name = drill.name](const absl::Status& status, Instant begin) {
          if (status.ok()) board->Post({{"report " + name, begin, Clock::now()}, name});
        });
  return targets;
}

std::vector<CoverageGap> CoverageGapsOf(const BackupOptions& backup, bool has_drills) {
  const CoverageGap::Entry entry{"backups", backup.name};
  std::vector<CoverageGap> gaps;
  if (!backup.schedule.given())
    gaps.push_back({"Without its schedule, no backup ever counts as missed.", {"schedule: {every: 1d}"}, entry});
  if (!backup.has_retention && !backup.HasOnlyReports())
    gaps.push_back({"No alert fires if the backups do not reach back far enough.", {"retention: 7d"}, entry});
  if (backup.pgbackrest && !backup.wal)
    gaps.push_back(
        {"These backups restore only with the WAL archive, which is not checked.",
         {"wal: {directory: /REPOSITORY/archive/STANZA, server: host=HOST dbname=postgres user=ROLE passfile=FILE}"},
         entry});
  if (!has_drills)
    gaps.push_back({"If you run sentinelctl restore-drill regularly, an alert fires when it fails or is overdue.",
                    {"max_age: 35d"},
                    {"drills", "DRILL-NAME"}});
  return gaps;
}

std::string SourceInWords(const SourceOptions& source) {
  if (!source.s3) return source.directory;
  const S3Options& s3 = *source.s3;
  return "bucket " + s3.bucket + (s3.prefix.empty() ? "" : "/" + s3.prefix) + " at " + HostPortOf(s3.url);
}

std::string SummaryOf(const BackupOptions& backup) {
  std::vector<std::string> phrases = TextsOf(backup.places, [](const PlaceOptions& place) {
    return "place " + place.name + " in " + SourceInWords(place.source) +
           (place.machine.empty() ? "" : " on " + place.machine) +
           (place.target_site.empty() ? "" : ", site " + place.target_site);
  });
  if (backup.pgbackrest) phrases.push_back("pgBackRest stanza " + backup.pgbackrest->stanza);
  if (backup.wal) phrases.push_back("WAL in " + SourceInWords(backup.wal->source));
  return "backup " + backup.name + ": " + (phrases.empty() ? "only the reports of its runs" : Join(phrases, "; "));
}

}  // namespace

absl::StatusOr<std::vector<Group>> LoadBackups(Fields& config, const std::vector<Group>& running) {
  auto options = ReadBackups(config);
  if (!options.ok()) return options.status();
  const Reports reports{options->reports, options->reports_expected};
  std::vector<Group> groups;
  std::vector<std::shared_ptr<BackupBoard>> boards;
  for (auto& backup : options->backups) {
    const auto board = BoardFor(running, backup.name, backup, [](auto& o) { return MakeBoard(Backup(o)); });
    boards.push_back(board);
    groups.push_back({backup.name, board, [board, reports] { return TargetsOf(board, reports); }});
    groups.back().gaps = [backup, has_drills = !options->drills.empty()] { return CoverageGapsOf(backup, has_drills); };
    groups.back().summary = {SummaryOf(backup)};
    if (!backup.HasOnlyReports())
      groups.back().summary.push_back(DataSummary({"every database that is being backed up"}, backup.files.transient));
  }
  std::shared_ptr<DrillsBoard> drills;
  if (!options->drills.empty()) {
    drills = BoardFor(running, kDrills, options->drills, [](auto& o) { return MakeBoard(Drills(o)); });
    groups.push_back({kDrills, drills, [drills, reports] { return DrillTargets(drills, reports); }});
    groups.back().summary = {"drills: " + Join(TextsOf(options->drills, &DrillOptions::name), ", ")};
  }
  groups.push_back(
      {"the status page", std::make_shared<BackupsPage>(boards, drills), [] { return std::vector<Target>(); }});
  groups.push_back(
      {"contents of all backups", nullptr, [boards, rate = options->max_read_rate] { return Reader(boards, rate); }});
  return groups;
}
