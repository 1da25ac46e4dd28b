// Judges an incident twice, and withholds one kind of evidence from the second exporter, which may also restart. Its
// status, its forecasts and its recovery point must not be better, and a page that it has begun must not end.
#include <gtest/gtest.h>

#include <random>

#include "tests/exporters/backup-status/replay.h"
#include "tests/support/less_evidence.h"
#include "tests/support/simulation_stride.h"

namespace less_evidence_property_test {

enum Tool { kDumps, kBaseBackups, kPgbackrest, kTools };
enum Fault {
  kNoFault,
  kCorrupt,
  kJobFails,
  kNoRun,
  kDeleted,
  kNoCopy,
  kShrunk,
  kHole,
  kOldWalDeleted,
  kArchiverStops,
  kNewCluster,
  kFaults
};
constexpr const char* kFaultNames[] = {"no fault",        "corrupt",        "job fails",  "no run",
                                       "deleted",         "no copy",        "shrunk",     "hole",
                                       "old WAL deleted", "archiver stops", "new cluster"};
enum Withheld { kNothing, kBackups, kCopies, kContents, kReport, kArchive, kHeaders, kServer, kKinds };
constexpr const char* kWithheldNames[] = {"nothing",    "the list of backups", "the list of copies",    "the contents",
                                          "the report", "the archive",         "the segments' headers", "the server"};

// Time passes in polls of five minutes, and each archives the segment of its number. A run begins every six hours.
constexpr int kPollsPerHour = 12, kPollsPerRun = 72;
constexpr int kLastRun = 2 * kPollsPerRun, kFaultBegins = kLastRun + 8, kLastPoll = kLastRun + 32;
constexpr int kExpiryPolls = 4;  // Until then, an earlier result is still fresh, or the first one is awaited.

double HourOf(int poll) { return static_cast<double>(poll) / kPollsPerHour; }
double TimeOf(int poll) { return kMidnight + 300.0 * poll; }
std::string SegmentOf(int poll) { return WalName(1, static_cast<std::uint64_t>(poll) + 1, 16 << 20); }

struct Incident {
  Tool tool;
  Fault fault;
  Withheld withheld;
  bool hangs;  // Otherwise the poll fails.
  int from_poll;
  std::optional<int> restart_poll;

  std::string Config() const {
    std::string text = "backups:\n- name: orders\n  time_zone: UTC\n  schedule: {cron: '0 */6 * * *', grace: 1h}\n";
    if (tool != kDumps) text += "  wal: {directory: /wal, interval: 5m, server: host=db}\n";
    if (tool == kPgbackrest) return text + "  pgbackrest: {stanza: orders}\n  stored_on: nas\n";
    return text +
           "  files: {names: 'orders_%Y%m%d_%H%M.sql.gz'}\n"
           "  places: [{name: disk, directory: /a, interval: 5m}, {name: vault, directory: /b, interval: 5m, max_lag: "
           "1h}]\n";
  }
  std::string Words() const {
    return absl::StrFormat("tool %d, %s; without %s from poll %d; hangs %d; restart at %d", tool, kFaultNames[fault],
                           kWithheldNames[withheld], from_poll, hangs, restart_poll.value_or(0));
  }
};

Incident Generate(unsigned seed) {
  std::mt19937 random(seed);
  const auto any = [&](int count) { return static_cast<int>(random() % static_cast<unsigned>(count)); };
  const auto tool = static_cast<Tool>(any(kTools));
  return {.tool = tool,
          .fault = static_cast<Fault>(any(tool == kDumps ? kHole : kFaults)),
          .withheld = static_cast<Withheld>(any(tool == kDumps ? kArchive : kKinds)),
          .hangs = any(2) == 0,
          .from_poll = any(3) == 0 ? 0 : kLastRun + any(24),
          .restart_poll = any(2) == 0 ? std::optional(kLastRun + any(28)) : std::nullopt};
}

class Observer {
 public:
  Observer(const Incident& incident, Withheld withheld)
      : incident_(incident), withheld_(withheld), watched_(incident.Config()) {}

  void Restart() {
    const std::string saved = watched_.backup.Save(now());
    watched_ = Watched(incident_.Config());
    is_new_ = true;
    EXPECT_TRUE(watched_.backup.Restore(saved, now()).ok());
  }

  void Poll(int poll) {
    poll_ = poll;
    if (std::exchange(is_new_, false)) watched_.Post(HourOf(poll), ReportLook{});  // ReportEye begins with this.
    if (incident_.tool != kDumps) PollArchive();
    if (incident_.tool == kPgbackrest)
      PollPgbackrest();
    else
      PollPlaces();
    PollReport();
  }

  Report Describe() const { return BackupsPage({MakeBoard(watched_.backup)}, nullptr).Describe(now()); }
  Loss LossOfRestore() const {
    const BackupSnapshot snapshot = watched_.backup.Snapshot(now());
    Loss loss;
    if (const auto point = std::max(snapshot.recovery.point, snapshot.wal_recovery_point))
      loss.high_seconds = now().unix_seconds - *point;
    return loss;
  }
  // The faults that were proven, as opposed to something that has not arrived yet.
  std::set<std::string> ProvenFaults() const {
    std::set<std::string> names;
    for (const BackupFault& fault : FaultsOf(watched_.backup.Snapshot(now()), now()))
      if (fault.cause == &cause::kWalGap || fault.cause == &cause::kRunFailed) names.emplace(fault.cause->name);
    return names;
  }

 private:
  Now now() const { return HourNow(HourOf(poll_)); }
  bool Has(Fault fault) const { return incident_.fault == fault && poll_ >= kFaultBegins; }
  bool Spoils(Fault fault, int run) const { return incident_.fault == fault && run == kLastRun; }
  bool Lacks(Withheld kind) const { return kind == withheld_ && poll_ >= incident_.from_poll; }
  static absl::Status Failure() { return absl::UnavailableError("no response"); }

  template <class Observation>
  void Post(Withheld kind, Observation seen, Observation failure) {
    if (!Lacks(kind) || !incident_.hangs) watched_.Post(HourOf(poll_), Lacks(kind) ? failure : seen);
  }

  // The polls at which the runs began whose backups exist.
  std::vector<int> Runs() const {
    std::vector<int> runs;
    for (int run = 0; run + 3 <= poll_ && !Has(kDeleted); run += kPollsPerRun)
      if (!Spoils(kJobFails, run) && !Spoils(kNoRun, run)) runs.push_back(run);
    return runs;
  }
  std::int64_t BytesOf(int run) const { return Spoils(kShrunk, run) ? 300'000 : 1'000'000; }
  FileState StateOf(int run) const { return Spoils(kCorrupt, run) ? FileState::kCorrupt : FileState::kValid; }

  void PollPlaces() {
    Listing listing;
    for (const int run : Runs()) listing.files.push_back(FileOf(HourOf(run), BytesOf(run)));
    const auto post = [&](Withheld kind, const std::string& place, const Listing& files) {
      Post(kind, PlaceLook{place, {}, std::make_shared<Listing>(files)}, PlaceLook{place, Failure(), nullptr});
    };
    post(kBackups, "disk", listing);
    post(kCopies, "vault", Has(kNoCopy) ? Listing() : listing);
    while (const auto file = watched_.backup.NextToRead(now())) {
      const int run = static_cast<int>((file->start - kMidnight) / 300);
      Finding finding{StateOf(run), 5 * file->bytes};
      if (incident_.tool == kBaseBackups) {
        finding.first_wal = finding.last_wal = SegmentOf(run);
        finding.needs_archive = true;
        finding.system_id = 1;
      }
      Post(kContents, ContentsLook{*file, finding}, ContentsLook{*file, {FileState::kUnreadable}});
      if (Lacks(kContents) && incident_.hangs) break;
    }
  }

  void PollPgbackrest() {
    auto info = std::make_shared<PgbackrestInfo>();
    info->is_readable = {{1, true}};
    const FileState unread = incident_.hangs ? FileState::kUnchecked : FileState::kUnreadable;
    for (const int run : Runs())
      info->backups.push_back({.type = "full",
                               .start = TimeOf(run),
                               .stop = TimeOf(run + 2),
                               .first_wal = SegmentOf(run),
                               .last_wal = SegmentOf(run),
                               .label = std::to_string(run),
                               .system_id = 1,
                               .data = {Lacks(kContents) && run + 3 >= incident_.from_poll ? unread : StateOf(run)},
                               .database_bytes = static_cast<double>(BytesOf(run))});
    Post(kBackups, PgbackrestLook{{}, info}, PgbackrestLook{Failure(), nullptr});
  }

  void PollArchive() {
    auto archive = std::make_shared<WalArchive>();
    const int first = Has(kOldWalDeleted) ? kLastRun + 4 : 0, last = Has(kArchiverStops) ? kFaultBegins : poll_;
    for (int poll = first; poll <= last; ++poll)
      if (!Has(kHole) || poll != kLastRun + 5)
        archive->segments[1][static_cast<std::uint64_t>(poll) + 1] = TimeOf(poll);
    archive->newest = TimeOf(last);
    const std::uint64_t system_id = Has(kNewCluster) ? 2 : 1;
    archive->is_only_listed = Lacks(kHeaders);
    if (!Lacks(kHeaders)) archive->system_id = system_id;
    if (!Lacks(kServer)) {
      // A quiet server completes only one more segment.
      archive->written = std::min(poll_, last + 1) + 2;
      archive->server_system_id = system_id;
      archive->switches_in_time = true;
    }
    Post(kArchive, WalLook{{}, archive, Lacks(kServer) ? Failure() : absl::OkStatus()}, WalLook{Failure(), nullptr});
  }

  void PollReport() {
    const int run = poll_ >= kLastRun + 3 && incident_.fault != kNoRun ? kLastRun : kLastRun - kPollsPerRun;
    const RunReport report{.started = TimeOf(run), .finished = TimeOf(run + 2), .exit_code = Spoils(kJobFails, run)};
    if (!Lacks(kReport)) watched_.Run(HourOf(poll_), report);
    Post(kReport, ReportLook{}, ReportLook{Failure()});
  }

  const Incident& incident_;
  const Withheld withheld_;
  Watched watched_;
  int poll_ = 0;
  bool is_new_ = true;
};

// Only its contents show that a file is corrupt, and reading them may take hours. The status must then say so.
bool AdmitsUnreadFile(const Incident& incident, const Report& report) {
  const bool says_so = std::ranges::any_of(report.now.rows, [](auto& row) { return row.first == "Not checked"; });
  return incident.withheld == kContents && incident.hangs && says_so;
}

Improvements FirstImprovements(const Incident& incident) {
  Observer all(incident, kNothing), less(incident, incident.withheld);
  std::set<std::string> proven;
  const auto is_soon_after = [](std::optional<int> event, int poll) {
    return event && poll >= *event && poll < *event + kExpiryPolls;
  };
  for (int poll = kLastRun - kExpiryPolls; poll <= kLastPoll; ++poll) {
    if (poll == incident.restart_poll) less.Restart();
    all.Poll(poll);
    less.Poll(poll);
    Improvements found;
    const std::set<std::string> remaining = all.ProvenFaults(), before = std::exchange(proven, less.ProvenFaults());
    for (const std::string& fault : before)
      if (remaining.contains(fault) && !proven.contains(fault)) found.push_back(fault + " ended without a repair");
    const bool awaits_first =
        incident.hangs && incident.withheld != kNothing && is_soon_after(incident.restart_poll, poll);
    if (poll >= kLastRun && !awaits_first && !is_soon_after(incident.from_poll, poll)) {
      Report better = less.Describe();
      if (AdmitsUnreadFile(incident, better)) {
        better.now.grade = Grade::kUnknown;
        better.next.survival = Survival::kUnknown;
      }
      std::ranges::move(ImprovementsOf(all.Describe(), better), std::back_inserter(found));
      std::ranges::move(ImprovementsOf(all.LossOfRestore(), less.LossOfRestore()), std::back_inserter(found));
    }
    for (std::string& line : found) line += " (at poll " + std::to_string(poll) + ")";
    if (!found.empty()) return found;
  }
  return {};
}

TEST(BackupLessEvidence, NeverGivesABetterAnswer) {
  for (unsigned seed = 0; seed < 2000; seed += SimulationStride()) {
    const Incident incident = Generate(seed);
    EXPECT_EQ(FirstImprovements(incident), Improvements()) << "seed " << seed << ": " << incident.Words();
  }
}

}  // namespace less_evidence_property_test
