#include "exporters/backup-status/page/page.h"

#include <algorithm>
#include <tuple>

#include "common/forecast/next_failure.h"
#include "common/forecast/without.h"
#include "common/system/internal_error.h"
#include "common/verdict/words.h"
#include "exporters/backup-status/forecast/forecast.h"

namespace {

// With more than kMany backups, the page summarises those that are healthy.
constexpr std::size_t kFew = 3;
constexpr std::size_t kMany = 12;

struct Summary {
  BackupSnapshot snapshot;
  ReportCard card;
  bool is_in_danger;

  const std::string& name() const { return snapshot.options.name; }
  std::optional<double> point() const { return std::max(snapshot.recovery.point, snapshot.wal_recovery_point); }
  bool IsUnverified() const {
    const bool has_unverified_file = snapshot.last_run && snapshot.last_run->outcome == LastRun::kUnverified;
    return snapshot.recovery.has_valid_backup.IsUnknown() || has_unverified_file;
  }
  // Whether a fault in the newest run or in the WAL would not show. A copy of an older backup proves nothing about
  // them.
  bool IsPartlyUnseen() const {
    const auto fails = [](const std::optional<SourceHealth>& health) { return health && !health->status.ok(); };
    const bool has_unseen_wal = snapshot.options.wal && (!snapshot.wal || snapshot.wal->pending > 0);
    const bool has_unseen_files = !snapshot.places.empty() && !snapshot.places.at(0).listing;
    return has_unseen_wal || has_unseen_files || snapshot.unreadable || fails(snapshot.wal_server_health) ||
           fails(snapshot.report_health);
  }
  bool IsListed() const {
    if (!snapshot.places.empty()) return snapshot.places.at(0).listing != nullptr;
    if (snapshot.options.pgbackrest) return snapshot.pgbackrest != nullptr;
    return snapshot.report_health && snapshot.report_health->status.ok();
  }
  bool AwaitsFirstRead() const { return !snapshot.last_run && snapshot.unchecked_since; }
  bool MayLackData() const { return is_in_danger || !snapshot.shrunk.empty() || snapshot.damaged; }
  bool HasOffsitePlace() const {
    const auto& places = snapshot.options.places;
    return std::ranges::any_of(places, [&](auto& p) { return p.target_site != places.at(0).target_site; });
  }
  bool HasUnlistedOffsitePlace() const {
    const auto& places = snapshot.options.places;
    for (std::size_t i = 0; i < places.size(); ++i)
      if (places.at(i).target_site != places.at(0).target_site && !snapshot.places.at(i).listing) return true;
    return false;
  }
};
using Ordered = std::vector<const Summary*>;

template <class Rank>
Ordered OrderedBy(const std::vector<Summary>& backups, Rank rank) {
  Ordered ordered;
  for (auto& backup : backups) ordered.push_back(&backup);
  std::stable_sort(ordered.begin(), ordered.end(), [&](auto* a, auto* b) { return rank(*a) < rank(*b); });
  return ordered;
}

ReportCard NowCardOf(const std::vector<Summary>& all) {
  const Ordered backups = OrderedBy(all, [](const Summary& backup) {
    const Grade grade = backup.card.grade;
    return std::tuple(grade != Grade::kDown, !backup.is_in_danger, grade != Grade::kUnknown, grade != Grade::kWarn,
                      backup.point());
  });
  if (backups.size() == 1) return backups.at(0)->card;
  if (backups.empty() || backups.at(0)->card.grade == Grade::kGood) {
    const auto is_unverified = [](auto& backup) { return backup.IsUnverified() || HasUncheckedWal(backup.snapshot); };
    const bool any_unverified = std::ranges::any_of(all, is_unverified);
    ReportCard card{Grade::kGood, any_unverified ? "All backups were made" : "All backups are good", "", {}, ""};
    for (auto* backup : backups)
      for (auto& [heading, remark] : backup->card.rows) card.rows.emplace_back(backup->name(), remark);
    return card;
  }
  Ordered others;
  for (auto* backup : backups)
    if (backup != backups.at(0) && backup->card.grade != Grade::kGood) others.push_back(backup);
  ReportCard card = backups.at(0)->card;
  if (others.size() >= kFew) {
    card.lead = card.title + ". " + card.lead;
    card.title =
        std::to_string(others.size() + 1) + " of " + std::to_string(backups.size()) + " backups need attention";
  }
  for (auto* backup : others) {
    const ReportCard& other = backup->card;
    card.rows.emplace_back("Also", other.title + "." + (other.lead.empty() ? "" : " " + other.lead));
    for (auto& [heading, text] : other.rows) card.rows.emplace_back(backup->name(), heading + ": " + text);
  }
  for (auto* backup : backups)
    if (backup->card.grade == Grade::kGood)
      for (const Caveat& caveat : CaveatsOf(backup->snapshot)) card.rows.emplace_back(backup->name(), caveat.text);
  return card;
}

bool HasFailed(const DrillSnapshot& drill) { return drill.report && drill.report->failed(); }

// A problem with a backup keeps the title. Otherwise a drill takes it, and a failed one comes first.
ReportCard WithDrills(ReportCard card, std::vector<DrillSnapshot> drills, const Now& now) {
  std::stable_partition(drills.begin(), drills.end(), HasFailed);
  for (const DrillSnapshot& drill : drills) {
    const std::vector<DrillFault> faults = FaultsOf(drill, now);
    if (faults.empty()) continue;
    Problem problem = ProblemOf(drill, faults.at(0), now);
    if (card.grade == Grade::kGood) {
      problem.rows.insert(problem.rows.end(), card.rows.begin(), card.rows.end());
      card = problem.Card(*faults.at(0).cause);
    } else {
      card.rows.emplace_back("Drill", problem.title + ".");
    }
  }
  return card;
}

std::string RecoveryText(const Summary& backup, const Now& now) {
  if (!backup.point() && backup.IsUnverified()) return "Unknown: the backups have not been verified.";
  if (!backup.point())
    return backup.snapshot.recovery.has_valid_backup.IsYes() ? "Partly: one of the databases has no valid backup."
                                                             : "Not possible: there is no valid backup.";
  const bool is_beyond_wal = backup.snapshot.wal_gap && backup.point() > backup.snapshot.wal_recovery_point;
  const std::string text = "As of " + AgoText(*backup.point(), now) + (is_beyond_wal ? ", without WAL." : ".");
  if (!backup.HasOffsitePlace()) return text;
  const auto& offsite = backup.snapshot.offsite_recovery_point;
  if (offsite) return text + " If its site is lost, as of " + AgoText(*offsite, now) + ".";
  return text + (backup.HasUnlistedOffsitePlace() ? " The copy on another site is not being checked."
                                                  : " The only copy is on this site.");
}

// `others` all have a recovery point, and are ordered by it.
std::string RecoveryTextOfOthers(const Ordered& others, const Now& now) {
  const std::string text = "As of " + AgoText(others.at(0)->point().value(), now) + " or later.";
  std::optional<double> offsite = others.at(0)->snapshot.offsite_recovery_point;
  for (auto* backup : others) offsite = std::min(offsite, backup->snapshot.offsite_recovery_point);
  return offsite ? text + " If their site is lost, as of " + AgoText(*offsite, now) + " or later." : text;
}

SurvivalCard NextCardOf(const std::vector<Summary>& backups, const std::vector<DrillSnapshot>& drills, const Now& now) {
  std::vector<std::string> lost;
  std::vector<std::string> unknown;
  std::vector<std::string> lacking;
  std::vector<std::string> unseen;
  std::vector<std::string> cut_short;
  for (auto& backup : backups) {
    if (!backup.point()) (backup.IsUnverified() ? unknown : lost).push_back(backup.name());
    if (backup.MayLackData()) lacking.push_back(backup.name());
    if (backup.IsPartlyUnseen()) unseen.push_back(backup.name());
    if (backup.snapshot.wal_gap) cut_short.push_back(backup.name());
  }
  SurvivalCard card = CardTitled(Survival::kYes, "All data could be restored");
  if (!unseen.empty())
    card = {{Grade::kUnknown,
             "It is unknown whether the newest data of these could be restored: " + Joined(unseen),
             "",
             {},
             ""},
            Survival::kUnknown};
  if (!lacking.empty()) card = CardTitled(Survival::kUnknown, "A restore of these may lack data: " + Joined(lacking));
  // A drill tests more than the exporter can, and its report does not say which backup it has used.
  const auto failed = std::ranges::find_if(drills, HasFailed);
  if (failed != drills.end())
    card = {{Grade::kUnknown, "Valid backups exist, but the drill " + failed->options.name + " failed", "", {}, ""},
            Survival::kUnknown};
  if (!unknown.empty())
    card = {{Grade::kUnknown, "It is unknown whether these could be restored: " + Joined(unknown), "", {}, ""},
            Survival::kUnknown};
  if (!cut_short.empty())
    card = CardTitled(Survival::kNo, "The newest data of these could not be restored: " + Joined(cut_short));
  if (!lost.empty()) card = CardTitled(Survival::kNo, "These could not be restored: " + Joined(lost));

  const Ordered ordered = OrderedBy(backups, [](const Summary& backup) { return backup.point(); });
  std::size_t own_rows = lost.size() + unknown.size() + kFew;
  if (ordered.size() <= kMany || ordered.size() < own_rows + 2) own_rows = ordered.size();
  for (std::size_t i = 0; i < own_rows; ++i)
    card.rows.emplace_back(ordered.at(i)->name(), RecoveryText(*ordered.at(i), now));
  const Ordered others(ordered.begin() + static_cast<std::ptrdiff_t>(own_rows), ordered.end());
  if (!others.empty())
    card.rows.emplace_back("the " + std::to_string(others.size()) + " others", RecoveryTextOfOthers(others, now));
  return card;
}

ReportCell OffsiteCell(const Summary& backup, const Now& now) {
  if (!backup.HasOffsitePlace()) return {"none configured"};
  if (auto& point = backup.snapshot.offsite_recovery_point) return {"yes, as of " + AgoText(*point, now)};
  if (backup.HasUnlistedOffsitePlace()) return {"not being checked", true};
  return {backup.IsUnverified() ? "not verified" : "no", true};
}

ReportTable TableOf(const std::vector<Summary>& backups, const Now& now) {
  ReportTable table{"Backups", {"Name", "State", "Last good"}, {}, ""};
  const bool any_offsite = std::any_of(backups.begin(), backups.end(), [](auto& b) { return b.HasOffsitePlace(); });
  if (any_offsite) table.columns.push_back("Copy on another site");
  if (!any_offsite && !backups.empty()) table.note = "No copy on another site is configured.";
  for (const Summary& backup : backups) {
    const BackupSnapshot& snapshot = backup.snapshot;
    const bool bad = backup.card.grade != Grade::kGood;
    const bool failed = snapshot.last_run && snapshot.last_run->failed();
    const char* const good = backup.IsUnverified() || HasUncheckedWal(snapshot) ? "Made, but not verified" : "Good";
    const std::string state = !bad ? good : failed ? "Failed: " + FailureReasonOf(snapshot) : backup.card.title;
    ReportCell last_good{backup.IsUnverified() ? "unknown" : "never", bad};
    if (snapshot.last_success_at) last_good.text = AgoText(*snapshot.last_success_at, now);
    if (snapshot.last_valid && !snapshot.last_valid->file.name.empty())
      last_good.small = BytesInWords(static_cast<double>(snapshot.last_valid->file.bytes));
    table.rows.push_back({{backup.name()}, {state, bad}, last_good});
    if (any_offsite) LastOf(table.rows).push_back(OffsiteCell(backup, now));
  }
  return table;
}

// A backup with a single place is obviously lost with it. Many such forecasts for one name become one row, so that they
// do not bury the others.
void AddSinglePlaceForecasts(std::vector<Forecast> forecasts, Report& report) {
  std::map<std::tuple<std::string_view, std::string, std::string, std::string, After>, std::vector<Forecast>> groups;
  for (Forecast& forecast : forecasts)
    groups[{forecast.by, forecast.gone, forecast.machine, forecast.site, forecast.after}].push_back(forecast);
  for (auto& [key, group] : groups) {
    if (group.size() > kFew) {
      const std::string others = std::to_string(group.size() - 1) + " more backups";
      group.resize(1);
      group.at(0).scope += " and " + others;
      group.at(0).why += " The same holds for " + others + " that have no other place.";
    }
    report.forecasts.insert(report.forecasts.end(), group.begin(), group.end());
  }
}

}  // namespace

Report BackupsPage::Describe(const Now& now) {
  const bool only_problems = boards_.size() > kMany;
  std::vector<Summary> backups;
  std::vector<Forecast> of_single_places;
  Report report;
  bool has_other_doubt = false;
  for (auto& board : boards_) {
    const auto [snapshot, history] =
        board->With([&](const Backup& backup) { return std::pair(backup.Snapshot(now), backup.History()); });
    const std::vector<BackupFault> faults = FaultsOf(snapshot, now);
    const bool is_in_danger = !faults.empty() && faults.at(0).cause->level == FaultLevel::kDanger;
    backups.push_back({snapshot, StatusCardOf(snapshot, now), is_in_danger});
    const Grade grade = LastOf(backups).card.grade;
    const bool only_awaits_read = LastOf(backups).AwaitsFirstRead() && faults.size() == 1;
    has_other_doubt |= grade == Grade::kUnknown && !only_awaits_read;
    report.is_unprotected |= is_in_danger && IsUnprotected(snapshot, *faults.at(0).cause, now);
    for (const std::string& notice : {ArchivingNoticeOf(snapshot), DownloadNoticeOf(snapshot, now)})
      if (!notice.empty()) report.unmet_objectives.push_back(notice);
    report.restore_ranges.push_back(RestoreRangeOf(snapshot, now));
    LastOf(report.restore_ranges).needs_attention = grade != Grade::kGood;
    std::vector<Story> events;
    const auto& failures = report.strips.emplace_back(LastDayOf(history, LastOf(backups).IsListed(), now)).outages;
    for (Story& event : EventsOf(history)) {
      const bool is_failure =
          std::any_of(failures.begin(), failures.end(), [&](auto& run) { return run.second == event.unix_seconds; });
      if (is_failure || !only_problems) events.push_back(std::move(event));
    }
    for (Story& event : board->WithCauses(std::move(events), now)) report.events.push_back(std::move(event));
    std::vector<Forecast>& forecasts = snapshot.places.size() <= 1 ? of_single_places : report.forecasts;
    for (Forecast& forecast : ForecastsOf(snapshot, now)) forecasts.push_back(std::move(forecast));
  }
  AddSinglePlaceForecasts(std::move(of_single_places), report);
  if (drills_)
    for (Story& event : drills_->With([](const Drills& all) { return EventsOf(all.reports()); }))
      report.events.push_back(std::move(event));
  report.events = NewestFirst(std::move(report.events));
  std::vector<DrillSnapshot> drills;
  if (drills_) drills = drills_->With([&](const Drills& all) { return all.Snapshot(now); });
  report.now = WithDrills(NowCardOf(backups), drills, now);
  report.awaits_first_read = report.now.grade == Grade::kUnknown && !has_other_doubt;
  report.next = NextCardOf(backups, drills, now);
  report.tables.push_back(TableOf(backups, now));
  return report;
}
