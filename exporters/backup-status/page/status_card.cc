#include "common/system/internal_error.h"
#include "common/verdict/words.h"
#include "exporters/backup-status/page/page.h"

namespace {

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
void AddLastGood(const BackupSnapshot& backup, const Now& now, ReportCard& card) {
  if (backup.last_success_at)
    card.rows.emplace_back("Last good", AgoAt(*backup.last_success_at, now));
  else if (backup.recovery.has_valid_backup.IsNo() || backup.options.HasOnlyReports())
    card.rows.emplace_back("Last good", "never");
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

std::optional<ReportCard> RunCard(const BackupSnapshot& backup, const Now& now) {
  const std::string& name = backup.options.name;
  const bool failed = backup.last_run && backup.last_run->failed();
  const bool none_left = backup.recovery.has_valid_backup.IsNo();
  const std::optional<double> last = backup.last_success_at ? backup.last_success_at : backup.last_file_at;
  if (none_left && backup.has_earlier_cluster && !failed)
    return ReportCard{
        Grade::kDown,
        "The present cluster of " + name + " has no backup",
        "The backups are of a cluster with another system identifier, from before an initdb or pg_upgrade.",
        {{"Do now", "Make a full backup."}},
        "BackupNoneLeft"};
  if (const auto& wal = backup.lacked_wal; wal && none_left && !failed)
    return ReportCard{
        Grade::kDown,
        "No backup of " + name + " has the WAL that it needs",
        wal->backup + " is intact, but no server starts from it without the WAL that was written while it ran.",
        {{"Not all archived", wal->first + (wal->last > wal->first ? " to " + wal->last : "")},
         {"Do now", "Check pg_stat_archiver, and whether a clean-up job deletes WAL. Then make a new backup."}},
        "BackupNoneLeft"};
  if (none_left && last && !failed)
    return ReportCard{
        Grade::kDown,
        "No backup of " + name + " is left",
        "Backups existed, but they have disappeared, or so has the WAL that they need.",
        {{"Last backup", AgoAt(*last, now)},
         {"Do now", "Check that the backup disk is mounted, and find what deleted the files. Then make a new backup."}},
        "BackupNoneLeft"};

  const auto& due = backup.punctuality;
  const bool overdue = due && now.unix_seconds > due->deadline;
  if (failed) {
    // While an earlier backup can be restored, a failed run is only a warning until the next one is overdue.
    const bool is_covered = !none_left && backup.last_success_at && !overdue;
    const std::string reason = FailureReasonOf(backup);
    ReportCard card{is_covered ? Grade::kWarn : Grade::kDown,
                    "The backup of " + name + " failed",
                    "The last run ended " + AgoAt(backup.last_run->end, now) + ".",
                    {{"Why", reason.empty() ? "Unknown. See the log of the run." : reason}},
                    "BackupFailed"};
    AddLastGood(backup, now, card);
    if (due) card.rows.emplace_back(overdue ? "Overdue since" : "Needed by", ClockText(due->deadline, now));
    card.rows.emplace_back("Do now", "Fix the cause, then start the backup again.");
    if (backup.last_run->outcome == LastRun::kMissingDatabase)
      card.rows.emplace_back("If it is gone for good", "Add " + AsConfiguredPattern(backup.last_run->file.file.name) +
                                                           " to files.retired, and reload the exporter.");
    return card;
  }
  if (none_left && !overdue) {
    ReportCard card{Grade::kDown, "There is no backup of " + name, "", {}, "BackupNoneLeft"};
    const absl::Status& source =
        (backup.places.empty() ? backup.pgbackrest_health : backup.places.at(0).health).value().status;
    if (!source.ok())
      card.rows.emplace_back("Why", source.message());
    else if (!backup.places.empty())
      card.rows.emplace_back("Why", WhyNoBackup(backup));
    card.rows.emplace_back("Do now", "Check that the configuration names the right place. Then make a backup.");
    return card;
  }
  if (!overdue) return std::nullopt;
  if (const auto& old = backup.old_data; old && old->judgement == OldData::kTooOld && old->is_of_standby)
    return ReportCard{Grade::kDown,
                      "The data in the backup of " + name + " is old",
                      StandbyLead(*old, now),
                      {{"Do now", "Check why that standby has stopped replaying. Until then, back up the primary."}},
                      "BackupMissed"};
  if (const auto& old = backup.old_data; old && old->judgement == OldData::kTooOld)
    return ReportCard{
        Grade::kDown,
        "The data in the backup of " + name + " is old",
        old->file + " is new, but the data in it is from " + AgoAt(old->data_at, now) + ".",
        {{"Do now", "Check why the snapshot or dump that is copied is no longer renewed."},
         {"If nothing has changed since", "Save a new snapshot before each copy, or raise files.max_data_age."}},
        "BackupMissed"};
  ReportCard card{Grade::kDown,
                  "The backup of " + name + " is overdue",
                  "It should have been complete " + AgoAt(due->deadline, now) + ".",
                  {},
                  last ? "BackupMissed" : "BackupNeverSucceeded"};
  AddLastGood(backup, now, card);
  card.rows.emplace_back("Do now", "Check whether it is still running. If not, start it.");
  return card;
}

std::string StrayTimelineAdvice(const std::string& timeline) {
  return "A test restore has probably archived " + timeline +
         ". Move its history file and segments out of the archive. Until then, recover with recovery_target_timeline = "
         "'current'.";
}

std::optional<ReportCard> WalCard(const BackupSnapshot& backup, const Now& now) {
  if (!backup.wal) return std::nullopt;
  const std::string& name = backup.options.name;
  const WalChain& chain = *backup.wal;
  if (const auto& base = chain.stranded; base && !base->is_foreign && base->timeline < chain.timeline) {
    const std::string highest = "timeline " + std::to_string(chain.timeline);
    return ReportCard{
        Grade::kDown,
        "The newest backup of " + name + " does not lead to the newest timeline",
        "It is on timeline " + std::to_string(base->timeline) + ", and " + highest +
            " branched off before it. A recovery follows the highest timeline by default, and then fails.",
        {{"If the primary is on " + highest, "Make a new base backup."},
         {"If it is not", StrayTimelineAdvice(highest)}},
        "BackupWalGap"};
  }
  if (chain.stranded && chain.stranded->is_foreign)
    return ReportCard{Grade::kDown,
                      name + " cannot be recovered to a point in time",
                      "The WAL archive and the base backups are of clusters with different system identifiers.",
                      {{"Do now", "Check pg_stat_archiver on the primary. Then make a new base backup."}},
                      "BackupWalGap"};
  if (chain.dead_end) {
    const std::string highest = "timeline " + std::to_string(*chain.dead_end);
    return ReportCard{
        Grade::kDown,
        "A recovery of " + name + " would not reach the newest WAL",
        "It follows " + highest + " by default, but a server has gone on archiving on an earlier timeline.",
        {{"If the primary is on " + highest, "Stop the former primary, and make a new base backup."},
         {"If it is not", StrayTimelineAdvice(highest)}},
        "BackupWalGap"};
  }
  if (chain.missing > 0) {
    const auto& limit = backup.wal_recovery_point;
    ReportCard card{
        Grade::kDown,
        name + " cannot be recovered to a point in time" + (limit ? " after " + ClockText(*limit, now) : ""),
        std::to_string(chain.missing) + (chain.missing == 1 ? " segment is" : " segments are") +
            " missing from the WAL archive.",
        {{"First missing", chain.first_missing}, {"Do now", "Make a new base backup."}},
        "BackupWalGap"};
    if (chain.lacks_history) card.lead = "A history file is missing, so a recovery stays on an earlier timeline.";
    if (backup.last_valid && backup.recovery.has_valid_backup.IsUnknown())
      card.rows.emplace_back("Unknown", "No server may start from the base backup itself without them.");
    return card;
  }
  if (now.unix_seconds - chain.newest <= Seconds(backup.options.wal.value().max_age)) return std::nullopt;
  return ReportCard{Grade::kDown,
                    "WAL archiving of " + name + " has stopped",
                    "The newest segment was archived " + AgoAt(chain.newest, now) + ".",
                    {{"Do now", "Check pg_stat_archiver and archive_timeout on the primary."}},
                    "BackupWalOld"};
}

std::optional<ReportCard> SourceCard(const BackupSnapshot& backup, const Now& now) {
  std::vector<std::pair<std::string, const std::optional<SourceHealth>*>> sources;
  for (std::size_t i = 0; i < backup.places.size(); ++i)
    sources.emplace_back("place " + backup.options.places.at(i).name, &backup.places.at(i).health);
  if (backup.options.pgbackrest) sources.emplace_back("pgBackRest", &backup.pgbackrest_health);
  sources.emplace_back(kRunReportName, &backup.report_health);
  sources.emplace_back("the WAL archive", &backup.wal_health);
  sources.emplace_back(kWalServerName, &backup.wal_server_health);
  for (auto& [source, field] : sources) {
    const std::optional<SourceHealth>& health = *field;
    if (!health || health->status.ok()) continue;
    const bool is_main_source = field == sources.at(0).second;
    const std::string why = health->hung_since ? "No poll has returned since " + ClockText(*health->hung_since, now) +
                                                     ". A network mount may be hanging."
                                               : std::string(health->status.message());
    ReportCard card{
        is_main_source ? Grade::kUnknown : Grade::kWarn,
        (absl::IsNotFound(health->status) ? "The exporter finds nothing in " : "The exporter cannot read ") + source +
            " of " + backup.options.name,
        "",
        {{"Why", why}},
        "BackupPlaceUnreadable"};
    if (field == &backup.wal_health && absl::IsNotFound(health->status)) {
      card.lead = "No recovery can go beyond a base backup.";
      card.rows.emplace_back("Do now",
                             "Check archive_mode and pg_stat_archiver on the primary, and that "
                             "archive_command writes to the place that `wal` names.");
    }
    AddLastGood(backup, now, card);
    return card;
  }
  return std::nullopt;
}

std::optional<ReportCard> UnreadableCard(const BackupSnapshot& backup, const Now&) {
  if (!backup.last_run || backup.last_run->file.state != FileState::kUnreadable) return std::nullopt;
  const FileRecord& file = backup.last_run->file;
  ReportCard card{Grade::kUnknown,
                  "It is unknown whether " + backup.options.name + " could be restored",
                  "The exporter could not verify " + file.file.name + ", and will try again.",
                  {{"Why", NoteOf(file)}},
                  "BackupUnreadable"};
  if (file.kind == FindingKind::kNeedsArchive) {
    card.lead = "No server starts from " + file.file.name + " without the WAL that was written during the backup.";
    card.rows.emplace_back("Do now", "Configure the archive as `wal`, or run pg_basebackup with -X stream.");
  }
  if (file.kind == FindingKind::kDenied && !backup.options.access_advice.empty())
    card.rows.emplace_back("Do now", backup.options.access_advice);
  if (file.kind == FindingKind::kBadChecksumFile)
    card.rows.emplace_back("Do now", "Write the checksum file again, or delete it.");
  return card;
}

std::optional<ReportCard> RedundancyCard(const BackupSnapshot& backup, const Now&) {
  const BackupOptions& options = backup.options;
  for (std::size_t i = 0; i < backup.places.size(); ++i) {
    const auto& copies = backup.places.at(i).copies;
    if (!copies || copies->late + copies->different == 0) continue;
    return ReportCard{Grade::kWarn,
                      "The copies of " + options.name + " in " + options.places.at(i).name + " are incomplete",
                      "",
                      {{"Late", std::to_string(copies->late)},
                       {"Different", std::to_string(copies->different)},
                       {"Do now", "Check the job that copies the backups."}},
                      "BackupCopiesLate"};
  }
  for (auto& [repository, copies] : backup.repositories)
    if (copies.late + copies.different > 0)
      return ReportCard{Grade::kWarn,
                        repository + " has no current backup of " + options.name,
                        copies.late > 0 ? "It has none within pgbackrest.max_lag of the stanza's newest backup."
                                        : "Its newest backup would not restore the present cluster.",
                        {{"Do now", "Check the job that backs up to that repository, and make a full backup there."}},
                        "BackupCopiesLate"};
  if (!backup.retained_seconds || *backup.retained_seconds >= Seconds(options.retention)) return std::nullopt;
  return ReportCard{Grade::kWarn,
                    "The backups of " + options.name + " reach back only " + RoundedInWords(*backup.retained_seconds),
                    "The configured retention is " + RoundedInWords(Seconds(options.retention)) + ".",
                    {{"Do now", "Check whether a clean-up job deletes them too early."}},
                    "BackupRetention"};
}

ReportCard CardWithoutAlert(const BackupSnapshot& backup, const Now& now) {
  const std::string& name = backup.options.name;
  if (!backup.last_run) {
    ReportCard card{Grade::kUnknown, "There is no verified backup of " + name + " yet", "", {}, ""};
    if (!backup.places.empty() && backup.places.at(0).listing) card.rows.emplace_back("Why", WhyNoBackup(backup));
    return card;
  }
  const FileRecord& file = backup.last_run->file;
  // Encryption is intended, so there is nothing to attend to. Whether it would restore remains unknown.
  if (backup.last_run->outcome == LastRun::kUnverified && file.kind == FindingKind::kEncrypted)
    return {Grade::kGood,
            "The backup of " + name + " was made",
            "",
            {{"Not checked",
              file.file.name + " is " + file.note + ". Only a restore can show that its contents are intact."}},
            ""};
  if (backup.last_run->outcome == LastRun::kUnverified)
    return {Grade::kUnknown,
            "The backup of " + name + " was made, but cannot be verified",
            "Its schedule, size, copies and retention are checked. Only a restore drill can show that it restores.",
            {{"Why", file.file.name + " is " + (file.note.empty() ? "in an unknown format" : NoteOf(file)) + "."}},
            ""};
  const std::optional<OldData>& old_data = backup.old_data;
  if (old_data && old_data->judgement == OldData::kUndecided)
    return {Grade::kUnknown,
            "It is unknown whether the data in the backup of " + name + " is current",
            StandbyLead(*old_data, now) + " Either the primary has been quiet, or the standby has stopped replaying.",
            {{"Do now", "Compare pg_last_wal_replay_lsn() on the standby with pg_current_wal_lsn() on the primary."},
             {"To tell them apart", "Configure the archive as `wal`, or else set files.max_data_age for an alert."}},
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

ReportCard StatusCardOf(const BackupSnapshot& backup, const Now& now) {
  std::optional<ReportCard> card;
  for (auto describe : {RunCard, WalCard, SourceCard, UnreadableCard, RedundancyCard})
    if (!card) card = describe(backup, now);
  if (!card) card = CardWithoutAlert(backup, now);
  for (const Caveat& caveat : CaveatsOf(backup)) card->rows.emplace_back(caveat.heading, caveat.text);
  return *card;
}
