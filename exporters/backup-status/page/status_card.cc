#include <algorithm>

#include "common/system/internal_error.h"
#include "common/verdict/words.h"
#include "exporters/backup-status/page/page.h"

namespace {

// These repeat the defaults of BackupWalOld and BackupUnchecked.
constexpr double kWalWaitSeconds = 900;
constexpr std::uint64_t kWalWaitingSegments = 2;
constexpr double kUncheckedSeconds = 86'400;

// The backups do not show whether a database was upgraded or has shrunk on purpose, or has come back empty.
constexpr char kCheckDataFirst[] =
    "Check that the database has its data. If it does not, stop the backup job, because new backups would expire the "
    "good ones.";

std::string AgoAt(double unix_seconds, const Now& now) {
  return AgoText(unix_seconds, now) + " (at " + ClockText(unix_seconds, now) + ")";
}

// Returns the YAML for a pattern that matches this name. Quotes, variables and fields of date(1) are escaped by
// doubling.
std::string AsConfiguredPattern(const std::string& name) {
  std::string pattern = "'";
  for (char c : name) pattern.append(c == '\'' || c == '$' || c == '%' ? 2 : 1, c == '*' ? '?' : c);
  return pattern + "'";
}

// Files that are unread or opaque may be good, so "never" would be a guess then.
void AddLastGood(const BackupSnapshot& backup, const Now& now, Problem& problem) {
  if (backup.last_success_at)
    problem.rows.emplace_back("Last good", AgoAt(*backup.last_success_at, now));
  else if (backup.recovery.has_valid_backup.IsNo() || backup.options.HasOnlyReports())
    problem.rows.emplace_back("Last good", "never");
}

std::string StandbyLead(const OldData& old, const Now& now) {
  return old.file + " is new, but was taken from a standby whose last checkpoint is from " + AgoAt(old.data_at, now) +
         ".";
}

std::string WhyNoBackup(const BackupSnapshot& backup) {
  const Listing& listing = *backup.places.at(0).listing;
  const PlaceOptions& place = backup.options.places.at(0);
  if (backup.newest_state == FileState::kWriting)
    return LastOf(listing.files).name + " may still be written. It is checked once it has been unchanged for " +
           InWords(Seconds(backup.options.files.settle)) + ".";
  if (!listing.files.empty()) return LastOf(listing.files).name + " exists and is being checked.";
  if (!listing.hint.empty()) return "No backup is in " + place.name + ": " + listing.hint + ".";
  std::vector<std::string> instead;
  if (listing.others > 0)
    instead.push_back("files with other names than configured (" + std::to_string(listing.others) + ")");
  if (listing.links > 0)
    instead.push_back("symbolic links, which are not followed (" + std::to_string(listing.links) + ")");
  if (!instead.empty()) return place.name + " has only " + Joined(instead) + ".";
  const auto& s3 = place.source.s3;
  return place.name + " is empty" + (s3 && !s3->prefix.empty() ? " below " + s3->prefix : "") + ".";
}

bool IsPastDeadline(const BackupSnapshot& backup, const Now& now) {
  return backup.punctuality && now.unix_seconds > backup.punctuality->deadline;
}

std::optional<Problem> RunProblem(const BackupSnapshot& backup, const Now& now) {
  const std::string& name = backup.options.name;
  const bool failed = backup.last_run && backup.last_run->failed();
  const bool none_left = backup.recovery.has_valid_backup.IsNo();
  const std::optional<double> last = backup.last_success_at ? backup.last_success_at : backup.last_file_at;
  if (none_left && backup.has_earlier_cluster && !failed)
    return Problem{&cause::kNoValidBackup,
                   "The present cluster of " + name + " has no backup",
                   "The backups are of a cluster with another system identifier, from before an initdb or pg_upgrade.",
                   {{"Do now", kCheckDataFirst}, {"If it does", "Make a full backup."}}};
  if (const auto& wal = backup.lacked_wal; wal && none_left && !failed)
    return Problem{
        &cause::kNoValidBackup,
        "No backup of " + name + " has the WAL that it needs",
        wal->backup + " is intact, but no server starts from it without the WAL that was written while it ran.",
        {{"Not all archived", wal->first + (wal->last > wal->first ? " to " + wal->last : "")},
         {"Do now", "Check pg_stat_archiver, and whether a clean-up job deletes WAL. Then make a new backup."}}};
  if (none_left && last && !failed)
    return Problem{
        &cause::kNoValidBackup,
        "No backup of " + name + " is left",
        "Backups existed, but they have disappeared, or so has the WAL that they need.",
        {{"Last backup", AgoAt(*last, now)},
         {"Do now",
          "Check that the backup disk is mounted, and find what deleted the files. Then make a new backup."}}};

  const auto& due = backup.punctuality;
  const bool overdue = IsPastDeadline(backup, now);
  if (failed) {
    const std::string reason = FailureReasonOf(backup);
    Problem problem{&cause::kRunFailed,
                    "The backup of " + name + " failed",
                    "The last run ended " + AgoAt(backup.last_run->end, now) + ".",
                    {{"Why", reason.empty() ? "Unknown. See the log of the run." : reason}}};
    AddLastGood(backup, now, problem);
    if (due) problem.rows.emplace_back(overdue ? "Overdue since" : "Needed by", ClockText(due->deadline, now));
    const bool has_shrunk =
        backup.last_run->outcome == LastRun::kMissingDatabase || backup.last_run->file.state == FileState::kTooSmall;
    if (has_shrunk) problem.rows.emplace_back("Do now", kCheckDataFirst);
    problem.rows.emplace_back(has_shrunk ? "If it does" : "Do now", "Fix the cause, then start the backup again.");
    if (backup.last_run->outcome == LastRun::kMissingDatabase)
      problem.rows.emplace_back("If it is gone for good", "Add " +
                                                              AsConfiguredPattern(backup.last_run->file.file.name) +
                                                              " to files.retired, and reload the exporter.");
    return problem;
  }
  if (none_left && !overdue) {
    Problem problem{&cause::kNoValidBackup, "There is no backup of " + name, "", {}};
    const absl::Status& source =
        (backup.places.empty() ? backup.pgbackrest_health : backup.places.at(0).health).value().status;
    if (!source.ok())
      problem.rows.emplace_back("Why", source.message());
    else if (!backup.places.empty())
      problem.rows.emplace_back("Why", WhyNoBackup(backup));
    problem.rows.emplace_back("Do now", "Check that the configuration names the right place. Then make a backup.");
    return problem;
  }
  if (!overdue) return std::nullopt;
  if (const auto& old = backup.old_data; old && old->judgement == OldData::kTooOld && old->is_of_standby)
    return Problem{&cause::kRunOverdue,
                   "The data in the backup of " + name + " is old",
                   StandbyLead(*old, now),
                   {{"Do now", "Check why that standby has stopped replaying. Until then, back up the primary."}}};
  if (const auto& old = backup.old_data; old && old->judgement == OldData::kTooOld)
    return Problem{
        &cause::kRunOverdue,
        "The data in the backup of " + name + " is old",
        old->file + " is new, but the data in it is from " + AgoAt(old->data_at, now) + ".",
        {{"Do now", "Check why the snapshot or dump that is copied is no longer renewed."},
         {"If nothing has changed since", "Save a new snapshot before each copy, or raise files.max_data_age."}}};
  Problem problem{last ? &cause::kRunOverdue : &cause::kFirstRunOverdue,
                  "The backup of " + name + " is overdue",
                  "It should have been complete " + AgoAt(due->deadline, now) + ".",
                  {}};
  AddLastGood(backup, now, problem);
  problem.rows.emplace_back("Do now", "Check whether it is still running. If not, start it.");
  return problem;
}

std::string StrayTimelineAdvice(const std::string& timeline) {
  return "A test restore or a second leader has archived " + timeline +
         ". Find that server, as the runbook describes. Meanwhile, recover with recovery_target_timeline = 'current'.";
}

std::optional<Problem> WalProblem(const BackupSnapshot& backup, const Now& now) {
  if (!backup.wal) return std::nullopt;
  const std::string& name = backup.options.name;
  const WalChain& chain = *backup.wal;
  if (const auto& base = chain.stranded; base && !base->is_foreign && base->timeline < chain.timeline) {
    const std::string highest = "timeline " + std::to_string(chain.timeline);
    return Problem{&cause::kWalGap,
                   "The newest backup of " + name + " does not lead to the newest timeline",
                   "It is on timeline " + std::to_string(base->timeline) + ", and " + highest +
                       " branched off before it. A recovery follows the highest timeline by default, and then fails.",
                   {{"If the primary is on " + highest, "Make a new base backup."},
                    {"If it is not", StrayTimelineAdvice(highest)}}};
  }
  if (chain.stranded && chain.stranded->is_foreign)
    return Problem{&cause::kWalGap,
                   name + " cannot be recovered to a point in time",
                   "The WAL archive and the base backups are of clusters with different system identifiers.",
                   {{"Do now", kCheckDataFirst},
                    {"If it does", "Check pg_stat_archiver on the primary. Then make a new base backup."}}};
  if (chain.dead_end) {
    const std::string highest = "timeline " + std::to_string(*chain.dead_end);
    return Problem{&cause::kWalGap,
                   "A recovery of " + name + " would not reach the newest WAL",
                   "It follows " + highest + " by default, but a server has gone on archiving on an earlier timeline.",
                   {{"If the primary is on " + highest,
                     "Another server may still accept writes: see PostgresSplitBrain. Then make a new base backup."},
                    {"If it is not", StrayTimelineAdvice(highest)}}};
  }
  if (chain.missing > 0) {
    const auto& limit = backup.wal_recovery_point;
    Problem problem{
        &cause::kWalGap,
        name + " cannot be recovered to a point in time" + (limit ? " after " + ClockText(*limit, now) : ""),
        std::to_string(chain.missing) + (chain.missing == 1 ? " segment is" : " segments are") +
            " missing from the WAL archive.",
        {{"First missing", chain.first_missing}, {"Do now", "Make a new base backup."}}};
    if (chain.lacks_history) problem.lead = "A history file is missing, so a recovery stays on an earlier timeline.";
    if (backup.last_valid && backup.recovery.has_valid_backup.IsUnknown())
      problem.rows.emplace_back("Unknown", "No server may start from the base backup itself without them.");
    return problem;
  }
  if (chain.caught_up == true) return std::nullopt;
  const double age = now.unix_seconds - chain.newest;
  const bool segments_wait = age > kWalWaitSeconds && chain.unarchived > kWalWaitingSegments;
  if (age <= Seconds(backup.options.wal.value().max_age) && !segments_wait) return std::nullopt;
  return Problem{&cause::kWalOld,
                 "WAL archiving of " + name + " has stopped",
                 "The newest segment was archived " + AgoAt(chain.newest, now) + ".",
                 {{"Do now", "Check pg_stat_archiver and archive_timeout on the primary."},
                  {"If it is only idle", "Set wal.server, and an archive_timeout below wal.max_age."}}};
}

std::optional<Problem> SourceProblem(const BackupSnapshot& backup, const Now& now) {
  std::vector<std::pair<std::string, const std::optional<SourceHealth>*>> sources;
  for (std::size_t i = 0; i < backup.places.size(); ++i)
    sources.emplace_back("backup location " + backup.options.places.at(i).name, &backup.places.at(i).health);
  if (backup.options.pgbackrest) sources.emplace_back("pgBackRest", &backup.pgbackrest_health);
  sources.emplace_back(kRunReportName, &backup.report_health);
  sources.emplace_back("the WAL archive", &backup.wal_health);
  sources.emplace_back(kWalServerName, &backup.wal_server_health);
  for (auto& [source, field] : sources) {
    const std::optional<SourceHealth>& health = *field;
    if (!health || health->status.ok()) continue;
    // CopiesProblem() reports an empty repository beside others.
    if (field == &backup.pgbackrest_health && absl::IsNotFound(health->status) && !backup.repositories.empty())
      continue;
    const std::string why = health->hung_since ? "No poll has returned since " + ClockText(*health->hung_since, now) +
                                                     ". A network mount may be hanging."
                                               : std::string(health->status.message());
    Problem problem{
        &cause::kSourceUnreadable,
        (absl::IsNotFound(health->status) ? "The exporter finds nothing in " : "The exporter cannot read ") + source +
            " of " + backup.options.name,
        "",
        {{"Why", why}}};
    problem.hides_backups = field == sources.at(0).second;
    if (field == &backup.wal_health && absl::IsNotFound(health->status)) {
      problem.lead = "No recovery can go beyond a base backup.";
      problem.rows.emplace_back("Do now",
                                "Check archive_mode and pg_stat_archiver on the primary, and that "
                                "archive_command writes to the place that `wal` names.");
    }
    AddLastGood(backup, now, problem);
    return problem;
  }
  return std::nullopt;
}

std::optional<Problem> UnreadableProblem(const BackupSnapshot& backup, const Now&) {
  if (!backup.last_run || backup.last_run->file.state != FileState::kUnreadable) return std::nullopt;
  const FileRecord& file = backup.last_run->file;
  Problem problem{&cause::kBackupUnreadable,
                  "It is unknown whether " + backup.options.name + " could be restored",
                  "The exporter could not verify " + file.file.name + ", and will try again.",
                  {{"Why", NoteOf(file)}}};
  problem.hides_backups = true;
  if (file.kind == FindingKind::kNeedsArchive) {
    problem.lead = "No server starts from " + file.file.name + " without the WAL that was written during the backup.";
    problem.rows.emplace_back("Do now", "Configure the archive as `wal`, or run pg_basebackup with -X stream.");
  }
  if (file.kind == FindingKind::kDenied && !backup.options.access_advice.empty())
    problem.rows.emplace_back("Do now", backup.options.access_advice);
  if (file.kind == FindingKind::kBadChecksumFile)
    problem.rows.emplace_back("Do now", "Write the checksum file again, or delete it.");
  return problem;
}

std::optional<Problem> CopiesProblem(const BackupSnapshot& backup, const Now&) {
  const BackupOptions& options = backup.options;
  for (std::size_t i = 0; i < backup.places.size(); ++i) {
    const auto& copies = backup.places.at(i).copies;
    if (!copies || copies->late + copies->different == 0) continue;
    return Problem{&cause::kCopiesLate,
                   "The copies of " + options.name + " in " + options.places.at(i).name + " are incomplete",
                   "",
                   {{"Late", std::to_string(copies->late)},
                    {"Different", std::to_string(copies->different)},
                    {"Do now", "Check the job that copies the backups."}}};
  }
  for (auto& [repository, copies] : backup.repositories)
    if (copies.late + copies.different > 0)
      return Problem{&cause::kCopiesLate,
                     repository + " has no current backup of " + options.name,
                     copies.late > 0 ? "It has none within pgbackrest.max_lag of the stanza's newest backup."
                                     : "Its newest backup would not restore the present cluster.",
                     {{"Do now", "Check the job that backs up to that repository."}}};
  return std::nullopt;
}

std::optional<Problem> RetentionProblem(const BackupSnapshot& backup, const Now&) {
  const BackupOptions& options = backup.options;
  if (!backup.retained_seconds || *backup.retained_seconds >= Seconds(options.retention)) return std::nullopt;
  return Problem{&cause::kShortRetention,
                 "The backups of " + options.name + " reach back only " + RoundedInWords(*backup.retained_seconds),
                 "The configured retention is " + RoundedInWords(Seconds(options.retention)) + ".",
                 {{"Do now", "Check whether a clean-up job deletes them too early."}}};
}

std::optional<Problem> SpaceProblem(const BackupSnapshot& backup, const Now&) {
  for (std::size_t i = 0; i < backup.places.size(); ++i) {
    const auto& listing = backup.places.at(i).listing;
    if (!listing || !listing->space || listing->space->free_bytes >= backup.next_run_bytes.value_or(0)) continue;
    return Problem{
        &cause::kNoSpace,
        "The next backup of " + backup.options.name + " will not fit into " + backup.options.places.at(i).name,
        "It may need " + BytesInWords(backup.next_run_bytes.value()) + ", and " +
            BytesInWords(listing->space->free_bytes) + " are free.",
        {{"Do now", "Enlarge the file system, or free space. Keep the newest valid backup, and all that it needs."}}};
  }
  return std::nullopt;
}

std::optional<Problem> UncheckedProblem(const BackupSnapshot& backup, const Now& now) {
  const BackupOptions& options = backup.options;
  if (backup.unchecked_since && now.unix_seconds - *backup.unchecked_since > kUncheckedSeconds)
    return Problem{&cause::kBackupUnchecked,
                   "No backup of " + options.name + " has been verified for a day",
                   "The newest file is still being written, or is waiting to be read.",
                   {}};
  const bool has_no_report = backup.report_health && backup.report_health->status.ok() && !backup.running.has_value();
  if (!options.HasOnlyReports() || options.wal || options.schedule.given() || backup.last_run || !has_no_report)
    return std::nullopt;
  return Problem{.cause = &cause::kNothingToCheck,
                 .title = "No run of " + options.name + " has reported yet",
                 .lead = "",
                 .rows = {{"Do now", "Run the backup through sentinel-backup-run, and configure its schedule."}},
                 .hides_backups = true};
}

ReportCard CardWithoutAlert(const BackupSnapshot& backup, const Now& now) {
  const std::string& name = backup.options.name;
  if (!backup.last_run) {
    ReportCard card{Grade::kUnknown, "There is no verified backup of " + name + " yet", "", {}, ""};
    if (!backup.places.empty() && backup.places.at(0).listing) card.rows.emplace_back("Why", WhyNoBackup(backup));
    return card;
  }
  const FileRecord& file = backup.last_run->file;
  // An opaque format is intended, so there is nothing to attend to. Whether it would restore remains unknown.
  if (backup.last_run->outcome == LastRun::kUnverified)
    return {Grade::kGood,
            "The backup of " + name + " was made",
            "",
            {{"Not checked", file.file.name + " is " + (file.note.empty() ? "in an unknown format" : NoteOf(file)) +
                                 ". Only a restore can show that its contents are intact."}},
            ""};
  const std::optional<OldData>& old_data = backup.old_data;
  if (old_data && old_data->judgement == OldData::kUndecided)
    return {
        Grade::kGood,
        "The backup of " + name + " was made",
        "",
        {{"Not checked", "It is unknown whether the data is current. " + StandbyLead(*old_data, now) +
                             " Either the primary has been quiet, or the standby has stopped replaying. To tell them "
                             "apart, configure the archive as `wal`, or else set files.max_data_age for an alert."}},
        ""};
  ReportCard card{Grade::kGood, "The backup of " + name + " is good", "", {}, ""};
  if (old_data && old_data->is_of_standby) card.rows.emplace_back("Note", StandbyLead(*old_data, now));
  if (auto& old = backup.not_renewed; !old.empty())
    card.rows.emplace_back("Note", Joined(old) + (old.size() == 1 ? " is" : " are") +
                                       " older than the last run. Check whether every run should write " +
                                       (old.size() == 1 ? "it." : "them."));
  return card;
}

}  // namespace

std::string NoteOf(const FileRecord& file) {
  if (file.kind == FindingKind::kNeedsArchive) return "it contains no WAL, and no WAL archive is configured";
  if (file.kind == FindingKind::kAwaitsWal)
    return "Barman has waited for the WAL of this backup for longer than wal.grace";
  if (file.kind != FindingKind::kNeedsParent) return file.note;
  return "an incremental backup that needs the backup " + file.note +
         (IsBroken(file.state) ? ", which is missing or broken" : ", which has not been verified");
}

std::string FailureReasonOf(const BackupSnapshot& backup) {
  const FileRecord& file = backup.last_run.value().file;
  switch (backup.last_run->outcome) {
    case LastRun::kBrokenFile:
      return file.file.name + " is " + FileStateWords(file.state) + (NoteOf(file).empty() ? "" : ": " + NoteOf(file)) +
             ".";
    case LastRun::kMissingDatabase:
      return "There is nothing newer than " + file.file.name + ", which used to be part of every run.";
    case LastRun::kDamagedPages:
      return "pgBackRest found pages with wrong checksums.";
    case LastRun::kReportedFailure:
      return backup.finished_report.value().died && backup.finished_report->message.empty()
                 ? "The run was killed."
                 : backup.finished_report->message;
    default:
      return "";
  }
}

std::vector<Problem> ProblemsOf(const BackupSnapshot& backup, const Now& now) {
  std::vector<Problem> problems;
  for (auto find : {RunProblem, WalProblem, SourceProblem, UnreadableProblem, UncheckedProblem, CopiesProblem,
                    RetentionProblem, SpaceProblem})
    if (auto problem = find(backup, now)) problems.push_back(*std::move(problem));
  // Any other problem may be due to the same damage. A caveat names the backups.
  auto is_broken = [](const PgbackrestBackup& set) { return IsBroken(set.data.state); };
  if (problems.empty() && backup.pgbackrest && std::ranges::any_of(backup.pgbackrest->backups, is_broken))
    problems.push_back({&cause::kOlderBackupBroken,
                        "An older backup of " + backup.options.name + " would not restore",
                        "",
                        {{"Do now",
                          "Find what damaged it, and make a full backup. Do not expire it before that, because the "
                          "backups that build on it would be removed too."}}});
  return problems;
}

ReportCard Problem::Card(bool has_no_backup) const {
  const Tri is_protected = has_no_backup ? Tri(false) : hides_backups ? Tri() : Tri(true);
  return {GradeOf(is_protected, cause->level), title, lead, rows, std::string(cause->runbook)};
}

bool IsUnprotected(const BackupSnapshot& backup, const Problem& worst, const Now& now) {
  if (worst.cause != &cause::kRunFailed) return worst.cause->level == FaultLevel::kDanger;
  return backup.recovery.has_valid_backup.IsNo() || !backup.last_success_at || IsPastDeadline(backup, now);
}

ReportCard StatusCardOf(const BackupSnapshot& backup, const Now& now) {
  const std::vector<Problem> problems = ProblemsOf(backup, now);
  ReportCard card =
      problems.empty() ? CardWithoutAlert(backup, now) : problems.at(0).Card(backup.recovery.has_valid_backup.IsNo());
  for (std::size_t i = 1; i < problems.size(); ++i) card.rows.emplace_back("Also", problems.at(i).title + ".");
  for (const Caveat& caveat : CaveatsOf(backup)) card.rows.emplace_back(caveat.heading, caveat.text);
  return card;
}
