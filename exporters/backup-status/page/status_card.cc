#include <algorithm>
#include <cctype>
#include <cmath>
#include <set>

#include "common/system/internal_error.h"
#include "common/text/strings.h"
#include "common/text/utc_text.h"
#include "common/utf8.h"
#include "common/verdict/lost_data.h"
#include "common/verdict/words.h"
#include "exporters/backup-status/page/page.h"

namespace {

// The backups do not show whether a database was upgraded or has shrunk on purpose, or has come back empty.
constexpr char kCheckDataFirst[] =
    "Check that the database has its data. If it does not, stop the backup job, because new backups would expire the "
    "good ones.";

std::string AgoAt(double unix_seconds, const Now& now) {
  return AgoText(unix_seconds, now) + " (at " + ClockText(unix_seconds, now) + ")";
}

// Returns a pattern for this name that needs no escaping in a file or a shell.
std::string AsConfiguredPattern(std::string name) {
  const bool is_text = IsUtf8(name);
  auto is_special = [&](char c) {
    return (c & 0x80) != 0 ? !is_text : std::isalnum(c) == 0 && std::string_view("-_./").find(c) == std::string::npos;
  };
  std::ranges::replace_if(name, is_special, '?');
  return name;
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

std::string SizesOf(const FileRecord& file) {
  constexpr std::array<const char*, kMeasureCount> kUnits = {"", " unpacked", " of data"};
  const Shrink& shrink = file.shrink.value();
  return "from " + BytesInWords(shrink.usual_bytes) + " to " + BytesInWords(shrink.bytes) + kUnits.at(shrink.measure);
}

constexpr std::size_t kMaxNamed = 10;

bool IsDeleted(const BackupSnapshot& backup, const std::string& name) {
  return !backup.options.pgbackrest && std::ranges::all_of(backup.places, [&](const PlaceSnapshot& place) {
    return place.listing && std::ranges::count(place.listing->files, name, &BackupFile::name) == 0;
  });
}

// The key accepts all backups of the run, so the text names each that has shrunk, or at least counts it.
void AddShrunkFiles(const BackupSnapshot& backup, const std::string& already_named, Problem& problem) {
  for (std::size_t i = 0; i < std::min(kMaxNamed, backup.shrunk.size()); ++i) {
    const FileRecord& file = backup.shrunk.at(i);
    if (file.file.name != already_named)
      problem.rows.emplace_back("Shrunk", file.file.name + ", " + SizesOf(file) + ".");
    if (const std::string& last = file.shrink.value().last_normal; !last.empty())
      problem.rows.emplace_back("Last of the usual size",
                                last + (IsDeleted(backup, last) ? ", which has been deleted" : ""));
  }
  if (backup.shrunk.size() > kMaxNamed)
    problem.rows.emplace_back("Shrunk", std::to_string(backup.shrunk.size() - kMaxNamed) + " more.");
}

void AddMissingDatabases(const std::vector<MissingDatabase>& missing, Problem& problem) {
  for (std::size_t i = 0; i < std::min(kMaxNamed, missing.size()); ++i) {
    const std::string& left = missing.at(i).newest_left;
    const std::string backups = left.empty() ? "None of its backups is left." : "Its last backup is " + left + ".";
    problem.rows.emplace_back("No longer dumped", missing.at(i).last.database + ". " + backups);
  }
  if (missing.size() > kMaxNamed)
    problem.rows.emplace_back("No longer dumped", std::to_string(missing.size() - kMaxNamed) + " more.");
}

std::string MissingInWords(const BackupSnapshot& backup) {
  std::vector<std::string> names;
  for (const MissingDatabase& database : backup.missing) names.push_back(database.last.database);
  return Joined(names) + (names.size() == 1 ? " is" : " are") + " no longer dumped";
}

// Both keys cover all that has shrunk, and the databases in `missing`.
void AddHowToAccept(const BackupSnapshot& backup, const std::vector<MissingDatabase>& missing, Problem& problem) {
  double until = 0;
  std::set<std::string> names;
  for (const FileRecord& file : backup.shrunk) {
    // The start is corrected if the names turn out to be in another time zone, but not beyond the end.
    until = std::max({until, file.file.start, file.file.modified});
    names.insert(AsConfiguredPattern(file.database));
  }
  for (const MissingDatabase& database : missing) {
    until = std::max(until, database.since);
    names.insert(AsConfiguredPattern(database.last.database));
  }
  const std::string time = UtcText(std::ceil(until), "%FT%TZ");
  problem.rows.emplace_back(
      missing.empty() ? "If the size is intended" : "If that is intended",
      "Add `accept_sizes_until: " + time +
          "` to the entry of this backup, and reload the exporter. Without a file, set SENTINEL_ACCEPT_SIZES_UNTIL=" +
          time + " and restart it.");
  problem.rows.emplace_back(
      "For good", "Or, " + TransientAdvice(backup.options.files.transient, {names.begin(), names.end()}) + ".");
}

// The job still runs, but writes only files without lasting data.
void AddAbandonedDatabases(const BackupSnapshot& backup, const Now& now, Problem& problem) {
  AddMissingDatabases(backup.abandoned, problem);
  problem.rows.emplace_back(kAdviceHeading, kCheckDataFirst);
  problem.rows.emplace_back("If it does", "Check why the job leaves it out or deletes it, and start the backup again.");
  // An acceptance cannot be given in advance.
  auto is_overdue = [&](const MissingDatabase& database) { return database.since <= now.unix_seconds; };
  if (!std::ranges::all_of(backup.abandoned, is_overdue)) return;
  std::vector<MissingDatabase> all = backup.missing;
  all.insert(all.end(), backup.abandoned.begin(), backup.abandoned.end());
  AddHowToAccept(backup, all, problem);
}

Problem NoDataProblem(const BackupSnapshot& backup) {
  std::vector<std::string> names = backup.options.files.transient;
  for (const FileRecord& file : backup.without_data) names.push_back(AsConfiguredPattern(file.database));
  return {"No dump of " + backup.options.name + " has any data",
          "The files hold only roles or empty databases.",
          {{"Newest", LastOf(backup.without_data).file.name},
           {kAdviceHeading, "Check that the database has its data, and that the job dumps it."},
           {"If that is intended", "Add `transient: \"" + Join(names, ",") +
                                       "\"` to the entry of this backup, or set SENTINEL_TRANSIENT without a file."}}};
}

Problem NoBackupProblem(const BackupSnapshot& backup, const Now& now) {
  const std::string& name = backup.options.name;
  if (backup.has_earlier_cluster)
    return {"The present cluster of " + name + " has no backup",
            "The backups are of a cluster with another system identifier, from before an initdb or pg_upgrade.",
            {{kAdviceHeading, kCheckDataFirst}, {"If it does", "Make a full backup."}}};
  if (const auto& wal = backup.lacked_wal)
    return {
        "No backup of " + name + " has the WAL that it needs",
        wal->backup + " is intact, but no server starts from it without the WAL that was written while it ran.",
        {{"Not all archived", wal->first + (wal->last > wal->first ? " to " + wal->last : "")},
         {kAdviceHeading, "Check pg_stat_archiver, and whether a clean-up job deletes WAL. Then make a new backup."}}};
  if (!backup.abandoned.empty()) {
    Problem problem{
        "No backup of " + name + " with data is left",
        "The remaining files hold only roles, other files, or databases that are empty, transient or retired."};
    AddLastGood(backup, now, problem);
    AddAbandonedDatabases(backup, now, problem);
    return problem;
  }
  if (const std::optional<double> last = backup.last_success_at ? backup.last_success_at : backup.last_file_at)
    return {"No backup of " + name + " is left",
            "Backups existed, but they have disappeared, or so has the WAL that they need.",
            {{"Last backup", AgoAt(*last, now)},
             {kAdviceHeading,
              "Check that the backup disk is mounted, and find what deleted the files. Then make a new backup."}}};
  Problem problem{"There is no backup of " + name};
  const absl::Status& source =
      (backup.places.empty() ? backup.pgbackrest_health : backup.places.at(0).health).value().status;
  if (!source.ok())
    problem.rows.emplace_back("Why", source.message());
  else if (!backup.places.empty())
    problem.rows.emplace_back("Why", WhyNoBackup(backup));
  problem.rows.emplace_back(kAdviceHeading, "Check that the configuration names the right place. Then make a backup.");
  return problem;
}

Problem LostDataProblem(const BackupSnapshot& backup, const BackupFault& fault) {
  const bool has_shrunk = fault.cause == &cause::kShrunk;
  Problem problem{has_shrunk ? "The backup of " + backup.options.name + " has shrunk"
                             : "In the backup of " + backup.options.name + ", " + MissingInWords(backup)};
  AddShrunkFiles(backup, "", problem);
  AddMissingDatabases(backup.missing, problem);
  problem.rows.emplace_back(kAdviceHeading, kCheckDataFirst);
  problem.rows.emplace_back("If it does", has_shrunk ? "Check whether the job leaves out tables."
                                                     : "Check why the job leaves it out, and start the backup again.");
  AddHowToAccept(backup, backup.missing, problem);
  return problem;
}

Problem DamageProblem(const BackupSnapshot& backup) {
  const FileRecord& file = backup.damaged.value();
  return {"A file beside the dump of " + backup.options.name + " is damaged",
          "",
          {{"Why", file.file.name + ": " + file.damage + "."},
           {kAdviceHeading, "Read the log of the run, and check the free space where the job creates that file."}}};
}

Problem FailedRunProblem(const BackupSnapshot& backup, const Now& now) {
  const LastRun& run = backup.last_run.value();
  Problem problem{"The backup of " + backup.options.name + " failed",
                  "The last run ended " + AgoAt(run.end, now) + ".",
                  {{"Why", FailureReasonOf(backup)}}};
  AddShrunkFiles(backup, run.file.shrink ? run.file.file.name : "", problem);
  if (!backup.shrunk.empty()) AddMissingDatabases(backup.missing, problem);
  AddLastGood(backup, now, problem);
  if (const auto& due = backup.punctuality)
    problem.rows.emplace_back(IsPastDeadline(backup, now) ? "Overdue since" : "Needed by",
                              ClockText(due->deadline, now));
  const bool has_shrunk = run.file.state == FileState::kTooSmall || !backup.shrunk.empty();
  if (has_shrunk) problem.rows.emplace_back(kAdviceHeading, kCheckDataFirst);
  const std::string first = run.has_failed_job ? std::string(kReadTheLog) + " " : "";
  problem.rows.emplace_back(has_shrunk ? "If it does" : kAdviceHeading,
                            first + "Fix the cause, then start the backup again.");
  if (!backup.shrunk.empty()) AddHowToAccept(backup, backup.missing, problem);
  if (run.file.state == FileState::kWrongFormat && run.file.kind != FindingKind::kErrorOutput)
    problem.rows.emplace_back("If that file is not a backup",
                              "Let files.names match only the backups, such as with the ending '*.dump'.");
  return problem;
}

Problem OverdueProblem(const BackupSnapshot& backup, const Now& now) {
  const std::string& name = backup.options.name;
  if (const auto& old = backup.old_data; old && old->judgement == OldData::kTooOld && old->is_of_standby)
    return {"The data in the backup of " + name + " is old",
            StandbyLead(*old, now),
            {{kAdviceHeading, "Check why that standby has stopped replaying. Until then, back up the primary."}}};
  if (const auto& old = backup.old_data; old && old->judgement == OldData::kTooOld)
    return {"The data in the backup of " + name + " is old",
            old->file + " is new, but the data in it is from " + AgoAt(old->data_at, now) + ".",
            {{kAdviceHeading, "Check why the snapshot or dump that is copied is no longer renewed."},
             {"If nothing has changed since", "Save a new snapshot before each copy, or raise files.max_data_age."}}};
  Problem problem{"The backup of " + name + " is overdue",
                  "It should have been complete " + AgoAt(backup.punctuality.value().deadline, now) + "."};
  AddLastGood(backup, now, problem);
  // A run that was killed leaves its report behind, so the text names the source.
  const bool holds_lock = backup.pgbackrest && backup.pgbackrest->running;
  if (holds_lock || backup.running == true) {
    problem.lead +=
        holds_lock ? " pgBackRest reports that it is still running." : " Its report says that it is still running.";
    problem.rows.emplace_back(kAdviceHeading,
                              "Check that the run makes progress. If it only needs more time, raise schedule.grace.");
  } else if (!backup.abandoned.empty()) {
    problem.lead += " The job still runs, but no longer dumps a database with data that must last.";
    AddAbandonedDatabases(backup, now, problem);
  } else {
    problem.rows.emplace_back(
        kAdviceHeading,
        "Check whether the job is still running. If not, check that the database has its data, and start the job.");
  }
  return problem;
}

std::string StrayTimelineAdvice(const std::string& timeline) {
  return "A test restore or a second leader has archived " + timeline +
         ". Find that server, as the runbook describes. Meanwhile, recover with recovery_target_timeline = 'current'.";
}

Problem EarlierWalGapProblem(const BackupSnapshot& backup, const Now& now) {
  const WalGap& gap = backup.wal_gap.value();
  Problem problem{"A recovery of " + backup.options.name + " would not reach the newest WAL",
                  "The WAL archive had a gap " + AgoAt(gap.seen_at, now) + ", and no repair has been seen since."};
  if (!gap.first_missing.empty()) problem.rows.emplace_back("First missing", gap.first_missing);
  problem.rows.emplace_back(kAdviceHeading, "Check that the exporter can read the archive and the backups.");
  return problem;
}

Problem WalGapProblem(const BackupSnapshot& backup, const Now& now) {
  if (!backup.wal || backup.wal->missing == 0) return EarlierWalGapProblem(backup, now);
  const std::string& name = backup.options.name;
  const WalChain& chain = backup.wal.value();
  if (const auto& base = chain.stranded; base && !base->is_foreign && base->timeline < chain.timeline) {
    const std::string highest = "timeline " + std::to_string(chain.timeline);
    return {"The newest backup of " + name + " does not lead to the newest timeline",
            "It is on timeline " + std::to_string(base->timeline) + ", and " + highest +
                " branched off before it. A recovery follows the highest timeline by default, and then fails.",
            {{"If the primary is on " + highest, "Make a new base backup."},
             {"If it is not", StrayTimelineAdvice(highest)}}};
  }
  if (chain.stranded && chain.stranded->is_foreign)
    return {name + " cannot be recovered to a point in time",
            "The WAL archive and the base backups are of clusters with different system identifiers.",
            {{kAdviceHeading, kCheckDataFirst},
             {"If it does", "Check pg_stat_archiver on the primary. Then make a new base backup."}}};
  if (chain.dead_end) {
    const std::string highest = "timeline " + std::to_string(*chain.dead_end);
    return {"A recovery of " + name + " would not reach the newest WAL",
            "It follows " + highest + " by default, but a server has gone on archiving on an earlier timeline.",
            {{"If the primary is on " + highest,
              "Another server may still accept writes: see PostgresSplitBrain. Then make a new base backup."},
             {"If it is not", StrayTimelineAdvice(highest)}}};
  }
  const std::vector<RestorePeriod>& periods = backup.restorable.periods;
  const bool ends_in_hole = !periods.empty() && LastOf(periods).kind == RestorePeriod::kHole;
  const std::string limit = ends_in_hole ? " after " + ExactClockText(LastOf(periods).from, now) : "";
  Problem problem{
      name + " cannot be recovered to a point in time" + limit,
      std::to_string(chain.missing) + (chain.missing == 1 ? " segment is" : " segments are") +
          " missing from the WAL archive.",
      {{"First missing", chain.first_missing},
       {kAdviceHeading, "Look for the first missing file in pg_wal of each server, and in other repositories."},
       {"If it is gone", "Check that the database has its data, and make a new base backup."}}};
  if (chain.is_first_missing_broken) problem.lead += " The first has a file, but that is empty, cut off or corrupt.";
  if (chain.lacks_history) problem.lead = "A history file is missing, so a recovery stays on an earlier timeline.";
  if (backup.last_valid && backup.recovery.has_valid_backup.IsUnknown())
    problem.rows.emplace_back("Unknown", "No server may start from the base backup itself without them.");
  return problem;
}

Problem OldWalProblem(const BackupSnapshot& backup, const Now& now) {
  const WalChain& chain = backup.wal.value();
  Problem problem{"The newest archived WAL of " + backup.options.name + " is too old",
                  "The newest segment was archived " + AgoAt(chain.newest, now) + ".",
                  {{kAdviceHeading, "Check pg_stat_archiver and archive_timeout on the primary."}}};
  if (chain.unarchived.value_or(0) == 0)
    problem.rows.emplace_back("If it is only idle", "Set wal.server, and an archive_timeout below wal.max_age.");
  return problem;
}

Problem SourceProblem(const BackupSnapshot& backup, const BackupFault& fault, const Now& now) {
  const SourceHealth& health = fault.health;
  const bool is_empty = absl::IsNotFound(health.status);
  const std::string source = (fault.is_of_place ? "backup location " : "") + fault.source;
  const std::string why = health.hung_since ? "No poll has returned since " + ClockText(*health.hung_since, now) +
                                                  ". A network mount may be hanging."
                                            : std::string(health.status.message());
  Problem problem{(is_empty ? "The exporter finds nothing in " : "The exporter cannot read ") + source + " of " +
                      backup.options.name,
                  "",
                  {{"Why", why}}};
  if (source == kWalArchiveName && is_empty) {
    problem.lead = "No recovery can go beyond a base backup.";
    problem.rows.emplace_back(kAdviceHeading,
                              "Check archive_mode and pg_stat_archiver on the primary, and that "
                              "archive_command writes to the place that `wal` names.");
  }
  AddLastGood(backup, now, problem);
  return problem;
}

Problem UnreadableProblem(const BackupSnapshot& backup) {
  const FileRecord& file = backup.unreadable.value();
  Problem problem{"It is unknown whether " + backup.options.name + " could be restored",
                  "The exporter could not verify " + file.file.name + ", and will try again.",
                  {{"Why", NoteOf(file)}}};
  if (file.kind == FindingKind::kNeedsArchive) {
    problem.lead = "No server starts from " + file.file.name + " without the WAL that was written during the backup.";
    problem.rows.emplace_back(kAdviceHeading, "Configure the archive as `wal`, or run pg_basebackup with -X stream.");
  }
  if (file.kind == FindingKind::kDenied && !backup.options.access_advice.empty())
    problem.rows.emplace_back(kAdviceHeading, backup.options.access_advice);
  if (file.kind == FindingKind::kBadChecksumFile)
    problem.rows.emplace_back(kAdviceHeading, "Write the checksum file again, or delete it.");
  return problem;
}

Problem CopiesProblem(const BackupSnapshot& backup, const BackupFault& fault) {
  if (fault.is_of_place)
    return {"The copies of " + backup.options.name + " in " + fault.source + " are incomplete",
            "",
            {{"Late", std::to_string(fault.copies.late)},
             {"Different", std::to_string(fault.copies.different)},
             {kAdviceHeading,
              "Check the job that copies the backups. If copies differ, overwrite neither, because the original may be "
              "the damaged one."}}};
  return {fault.source + " has no current backup of " + backup.options.name,
          fault.copies.late > 0 ? "It has none within pgbackrest.max_lag of the stanza's newest backup."
                                : "Its newest backup would not restore the present cluster.",
          {{kAdviceHeading, "Check the job that backs up to that repository."}}};
}

Problem RetentionProblem(const BackupSnapshot& backup) {
  const BackupOptions& options = backup.options;
  return {"The backups of " + options.name + " reach back only " + RoundedInWords(backup.retained_seconds.value()),
          "The configured retention is " + RoundedInWords(Seconds(options.retention)) + ".",
          {{kAdviceHeading, "Check whether a clean-up job deletes them too early."}}};
}

Problem SpaceProblem(const BackupSnapshot& backup, const BackupFault& fault) {
  return {"The next backup of " + backup.options.name + " will not fit into " + fault.source,
          "It may need " + BytesInWords(backup.next_run_bytes.value()) + ", and " + BytesInWords(fault.free_bytes) +
              " are free.",
          {{kAdviceHeading,
            "Enlarge the file system, or free space. Keep the newest valid backup, and all that it needs."}}};
}

Problem UncheckedProblem(const BackupSnapshot& backup, const BackupFault& fault) {
  if (!fault.hides_backups)
    return {"No backup of " + backup.options.name + " has been verified for a day",
            "The newest file is still being written, or is waiting to be read."};
  Problem problem{"There is no verified backup of " + backup.options.name + " yet"};
  if (!backup.places.empty() && backup.places.at(0).listing) problem.rows.emplace_back("Why", WhyNoBackup(backup));
  return problem;
}

Problem EmptyPlaceProblem(const BackupSnapshot& backup) {
  return {"No backup of " + backup.options.name + " is in " + backup.options.places.at(0).name,
          "The exporter verifies backups only there. Copies may be left in other places.",
          {{"Why", WhyNoBackup(backup)},
           {kAdviceHeading, "Check that the backup disk is mounted, and find what deleted the files."},
           {"If the job moves them", "Name the place that keeps them first under `places`."}}};
}

Problem Advised(const std::string& title, const Cause& cause) {
  return {title, "", {{kAdviceHeading, std::string(cause.do_now)}}};
}

Problem ProblemOf(const BackupSnapshot& backup, const BackupFault& fault, const Now& now) {
  using namespace cause;
  const Cause* found = fault.cause;
  if (found == &kRunFailed || found == &kTooSmall) return FailedRunProblem(backup, now);
  if (found == &kShrunk || found == &kNotDumped) return LostDataProblem(backup, fault);
  if (found == &kNoData) return NoDataProblem(backup);
  if (found == &kDamagedFile) return DamageProblem(backup);
  if (found == &kNoValidBackup) return NoBackupProblem(backup, now);
  if (found == &kRunOverdue || found == &kFirstRunOverdue) return OverdueProblem(backup, now);
  if (found == &kWalGap) return WalGapProblem(backup, now);
  if (found == &kWalOld) return OldWalProblem(backup, now);
  if (found == &kSourceUnreadable) return SourceProblem(backup, fault, now);
  if (found == &kBackupUnreadable) return UnreadableProblem(backup);
  if (found == &kBackupUnchecked) return UncheckedProblem(backup, fault);
  if (found == &kFirstPlaceEmpty) return EmptyPlaceProblem(backup);
  if (found == &kCopiesLate) return CopiesProblem(backup, fault);
  if (found == &kShortRetention) return RetentionProblem(backup);
  if (found == &kNoSpace) return SpaceProblem(backup, fault);

  // The remaining causes have no details, and their advice is always the same.
  const std::string& name = backup.options.name;
  if (found == &kAcceptanceAhead) return Advised(name + ": " + std::string(found->is), *found);
  if (found == &kNothingToCheck) return Advised("No run of " + name + " has reported yet", *found);
  if (found == &kOlderBackupBroken) return Advised("An older backup of " + name + " would not restore", *found);
  return {name + ": " + std::string(found->is)};
}

ReportCard CardOfFaults(const BackupSnapshot& backup, const std::vector<BackupFault>& faults, const Now& now) {
  const BackupFault& worst = faults.at(0);
  const Tri is_protected = backup.recovery.has_valid_backup.IsNo() ? Tri(false)
                           : worst.hides_backups                   ? Tri()
                                                                   : Tri(true);
  ReportCard card = ProblemOf(backup, worst, now).Card(*worst.cause, is_protected);
  for (std::size_t i = 1; i < faults.size(); ++i)
    card.rows.emplace_back("Also", ProblemOf(backup, faults.at(i), now).title + ".");
  return card;
}

ReportCard UncheckedCard(const std::string& title, const std::string& what) {
  return {Grade::kGood, title, "", {{"Not checked", what}}, ""};
}

ReportCard CardWithoutAlert(const BackupSnapshot& backup, const Now& now) {
  const std::string& name = backup.options.name;
  const bool has_only_wal = backup.options.HasOnlyReports() && !backup.options.schedule.given() && backup.wal;
  if (!backup.last_run && has_only_wal)
    return UncheckedCard("The WAL archive of " + name + (HasUncheckedWal(backup) ? " has every segment" : " is good"),
                         "The base backups are neither configured nor reported.");
  // A first poll or a first run is still to come, and each has its deadline.
  if (!backup.last_run) return {Grade::kUnknown, "There is no verified backup of " + name + " yet", "", {}, ""};
  const FileRecord& file = backup.last_run->file;
  const std::string was_made = "The backup of " + name + " was made";
  // An opaque format is intended, so there is nothing to attend to. Whether it would restore remains unknown.
  if (backup.last_run->outcome == LastRun::kUnverified)
    return UncheckedCard(was_made, file.file.name + " is " +
                                       (file.note.empty() ? "in an unknown format" : NoteOf(file)) +
                                       ". Only a restore can show that its contents are intact.");
  const std::optional<OldData>& old_data = backup.old_data;
  if (old_data && old_data->judgement == OldData::kUndecided)
    return UncheckedCard(was_made,
                         "It is unknown whether the data is current. " + StandbyLead(*old_data, now) +
                             " Either the primary has been quiet, or the standby has stopped replaying. To tell them "
                             "apart, configure the archive as `wal`, or else set files.max_data_age for an alert.");
  ReportCard card{Grade::kGood, HasUncheckedWal(backup) ? was_made : "The backup of " + name + " is good", "", {}, ""};
  if (backup.newest_state == FileState::kUnchecked)
    card.rows.emplace_back("Not checked", "The newest file has yet to be read. This is the result of the run before.");
  if (old_data && old_data->is_of_standby) card.rows.emplace_back("Note", StandbyLead(*old_data, now));
  if (auto& old = backup.not_renewed; !old.empty())
    card.rows.emplace_back("Note", Joined(old) + (old.size() == 1 ? " is" : " are") +
                                       " older than the last run. Check whether every run should write " +
                                       (old.size() == 1 ? "it." : "them."));
  return card;
}

}  // namespace

std::string WordingOf(const BackupSnapshot& backup, const BackupFault& fault) {
  if (fault.cause == &cause::kShrunk) return "a backup has shrunk " + SizesOf(backup.shrunk.at(0));
  if (fault.cause == &cause::kNotDumped) return MissingInWords(backup);
  if (fault.cause == &cause::kBackupUnchecked && fault.hides_backups) return "no backup has been verified yet";
  if (fault.cause != &cause::kTooSmall && fault.cause != &cause::kRunFailed) return "";
  const LastRun& run = backup.last_run.value();
  std::vector<std::string> parts;
  if (fault.cause == &cause::kTooSmall) parts.push_back(NoteOf(run.file));
  if (run.has_failed_job) parts.push_back(FailureInWords(backup.finished_report.value()));
  return Join(parts, "; ");
}

std::vector<Found> EmptiedDatabasesOf(const BackupSnapshot& backup) {
  if (!backup.last_run || !backup.last_run->failed()) return {};
  std::vector<Found> causes;
  for (const FileRecord& file : backup.too_small) {
    const std::string who = "database " + file.database;
    if (causes.size() < kMaxNamed && std::ranges::count(causes, who, &Found::who) == 0)
      causes.push_back({.cause = &cause::kTooSmall, .who = who, .wording = NoteOf(file)});
  }
  return causes.size() > 1 ? causes : std::vector<Found>();
}

std::string NoteOf(const FileRecord& file) {
  if (file.state == FileState::kTooSmall && file.shrink) return "it has shrunk " + SizesOf(file);
  if (file.state == FileState::kTooSmall)
    return "it has " + BytesInWords(static_cast<double>(file.file.bytes)) + ", which is below files.min_size";
  if (file.kind == FindingKind::kNeedsArchive) return "it contains no WAL, and no WAL archive is configured";
  if (file.kind == FindingKind::kAwaitsWal)
    return "Barman has waited for the WAL of this backup for longer than wal.grace";
  if (file.kind != FindingKind::kNeedsParent) return file.note;
  return "an incremental backup that needs the backup " + file.note +
         (IsBroken(file.state) ? ", which is missing or broken" : ", which has not been verified");
}

std::string FailureReasonOf(const BackupSnapshot& backup) {
  const LastRun& run = backup.last_run.value();
  const FileRecord& file = run.file;
  std::vector<std::string> sentences;
  if (run.has_failed_job) sentences.push_back(Capitalised(FailureInWords(backup.finished_report.value())) + ".");
  if (run.outcome == LastRun::kBrokenFile)
    sentences.push_back(file.file.name + " is " + FileStateWords(file.state) +
                        (NoteOf(file).empty() ? "" : ": " + NoteOf(file)) + ".");
  if (run.outcome == LastRun::kDamagedPages) sentences.push_back("pgBackRest found data pages with wrong checksums.");
  return Join(sentences, " ");
}

ReportCard Problem::Card(const Cause& cause, Tri is_protected) const {
  return {GradeOf(is_protected, cause.level), title, lead, rows, std::string(cause.runbook)};
}

ReportCard StatusCardOf(const BackupSnapshot& backup, const Now& now) {
  const std::vector<BackupFault> faults = FaultsOf(backup, now);
  ReportCard card = faults.empty() ? CardWithoutAlert(backup, now) : CardOfFaults(backup, faults, now);
  for (const Caveat& caveat : CaveatsOf(backup)) card.rows.emplace_back(caveat.heading, caveat.text);
  return card;
}
