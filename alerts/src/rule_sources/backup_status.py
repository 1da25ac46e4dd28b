"""The rules of alerts/backup-status.yml."""
import dataclasses
import functools

from rule_compiler.rule import HEALTH, OVERVIEW, P1, P2, TARGET_SITE, Rule, RuleFile, Together, alert, define, record, threshold
from rule_sources.between_sites import SILENT_SITES, cut_off
from rule_sources.common import (WHO_IS, causes, certificate_expiring, declared, exporter_faults, freshness, labels_renamed,
                                 name_conflict, no_exporter, one_cause, same_event)
from rule_sources.judged import Example, Judged, judged
from rule_sources.namesakes import seen_by
from rule_sources.undiagnosed import needs_attention

FILE = RuleFile(
    "backup-status.yml", group="backup-status", interval="15s", prefix="backup", component="backup", services="backup",
    about="""
Alerts on backups and drills. Load this file only if you run backup-status-exporter: without it, BackupNoExporter fires.
README.md explains the conventions, and runbooks/ALERT.md what to do.

- The worst result among the exporters counts, because one name may stand for different storage. An exporter that cannot reach
  the storage has no result.
""")
# This exporter always has one of these series, and no other exporter has them.
MARKER = "backup_retention_objective_seconds or backup_drill_age_objective_seconds"
# A place is listed and filled again only some minutes after its site has returned.
OUT_OF_REACH = {"SiteLost|SiteLinkDown": "target_site"}
SEEN_BY = seen_by("ha_cause_level_info{service='backup',scope=%q,cause_level=~'danger|outage'}",
                  "count(backup_retention_objective_seconds{backup=%q}) > 1", "$labels.backup")
IF_ARCHIVE_IS_EMPTY = """{{ if and (eq $labels.place "the WAL archive")
    (printf "backup_wal_state{backup='%s',state='not_found'} == 1" $labels.backup | query) }}"""


def failure_of(label: str, matchers: str) -> str:
    """The end of a summary, in the words of the status page."""
    return f"""{{{{ range printf "topk(1, ha_cause_level_info{{scope=%q,who=%q,{matchers}}})" $labels.{label} $labels.who | query
        }}}}{WHO_IS}{{{{ end }}}}"""


def unless_site_is_silent(of_place: Judged) -> Judged:
    return dataclasses.replace(of_place, expr=f"{of_place.expr} unless on (target_site) backup:silent_sites")


ticket = functools.partial(judged, "backup_condition", dashboard=HEALTH)
BACKUP, DRILL = {"backup": "a"}, {"drill": "a"}
PLACE = {"backup": "a", "place": "disk", "target_site": "cloud"}
EMPTY_ARCHIVE = """No recovery can go beyond a base backup. The primary does not archive, or writes to another place than the \
exporter reads. Check pg_stat_archiver."""
UNREADABLE_PLACE = "It is unknown which backups exist there. They may be intact."
JUDGED = [
    unless_site_is_silent(ticket(
        "BackupCopiesLate", for_="5m", site=TARGET_SITE, covered_by=OUT_OF_REACH,
        summary="""
            {{ $labels.backup }}: {{ $value }} {{ if eq $value 1.0 }}backup is{{ else }}backups are{{ end }}
            missing or different in {{ $labels.place }}""",
        description="""
            Backups have not been copied for longer than max_lag, or the copy has another size. If the original is lost,
            no backup of that time is left.""",
        examples=[Example(PLACE, 1, "a: 1 backup is missing or different in disk"),
                  Example(PLACE, 3, "a: 3 backups are missing or different in disk")])),
    ticket(
        "BackupUnreadable", for_="15m",
        summary="{{ $labels.backup }}: the exporter cannot read the newest backup",
        description="The file exists but has not been verified. The exporter's status page shows the cause.",
        examples=[Example(BACKUP, 1, "a: the exporter cannot read the newest backup")]),
    ticket(
        "BackupUnchecked", for_="1d",
        summary="{{ $labels.backup }}: no backup has been verified for a day",
        description="""
            The newest file is still being written, or is waiting to be read. Possible causes are a read that hangs, a
            `max_read_rate` that is too low, and a file that is written continuously.""",
        examples=[Example(BACKUP, 1, "a: no backup has been verified for a day")]),
    ticket(
        "BackupRetention", for_="1h",
        summary="{{ $labels.backup }}: the backups reach back only {{ $value | humanizeDuration }}",
        description="""
            They should reach back as far as `retention` specifies. A clean-up deletes them too early, or older backups
            were broken.""",
        examples=[Example(BACKUP, 86400, "a: the backups reach back only 1d 0h 0m 0s")]),
    unless_site_is_silent(ticket(
        "BackupPlaceUnreadable", for_="15m", site=TARGET_SITE, covered_by=OUT_OF_REACH,
        why="BackupCopiesLate reports an empty repository of pgBackRest beside others.",
        summary="""
            {{ $labels.backup }}: """ + IF_ARCHIVE_IS_EMPTY + """the WAL archive is empty or does not exist{{ else
            }}cannot read {{$labels.place}}{{ range printf "max
            by(state)(backup_place_state{state!='ok',backup='%s',place='%s'})==1" $labels.backup $labels.place | query }}, {{
            .Labels.state }}{{ end }}{{ end }}""",
        description=IF_ARCHIVE_IS_EMPTY + EMPTY_ARCHIVE + "{{ else }}" + UNREADABLE_PLACE + "{{ end }}",
        examples=[Example(PLACE, 0, "a: cannot read disk, denied", description=UNREADABLE_PLACE, quoted=[
                      'backup_place_state{backup="a",place="disk",state="denied"}', 'backup_wal_state{backup="a",state="not_found"}']),
                  Example(PLACE | {"place": "the WAL archive"}, 0, "a: cannot read the WAL archive", description=UNREADABLE_PLACE),
                  Example(PLACE | {"place": "the WAL archive"}, 0, "a: the WAL archive is empty or does not exist",
                          ['backup_wal_state{backup="a",state="not_found"}'], EMPTY_ARCHIVE)])),
    ticket(
        "BackupDiskRoom", for_="15m", site=TARGET_SITE,
        summary="""
            {{ $labels.backup }}: only {{ $value | humanize1024 }}B free in {{ $labels.place }}, the next backup
            needs more""",
        description="The next run will probably fail for lack of space.",
        examples=[Example(PLACE, 1024, "a: only 1kiB free in disk, the next backup needs more")]),
    ticket(
        "BackupDrillFailed", for_="1m",
        summary="{{ $labels.drill }}: the last drill failed" + failure_of("drill", "cause='drill_failed'"),
        description="""
            The restore or failover that it tests would not have worked in an emergency, either. The exporter's
            status page shows the drill's reason.""",
        examples=[Example(DRILL, 0, "a: the last drill failed; the job was killed",
                          ['ha_cause_level_info{scope="a",cause="drill_failed",is="the job was killed"}'])]),
    ticket(
        "BackupDrillObjective", for_="1m",
        summary="{{ $labels.drill }}: the last drill exceeded its RTO or RPO, with {{ $value | humanizeDuration }}",
        description="""
            The drill succeeded, but in an emergency the data might be restored too late, or be too old. See `rto`
            and `rpo` of the drill.""",
        examples=[Example(DRILL, 3600, "a: the last drill exceeded its RTO or RPO, with 1h 0m 0s")]),
    ticket(
        "BackupDrillOverdue", for_="1h",
        summary="{{ $labels.drill }}: no successful drill for {{ $value | humanizeDuration }}",
        description="The last successful drill is older than the objective allows. Run the drill.",
        examples=[Example(DRILL, 7500, "a: no successful drill for 2h 5m 0s")]),
]

RULES: list[Rule] = [
    threshold("backup:wal_wait_seconds", 900, """
        How old the newest archived WAL may be while more than backup:wal_waiting_segments wait for the archive. While fewer wait, the
        exporter's `wal.max_age` decides."""),
    threshold("backup:wal_waiting_segments", 2, "How many completed WAL segments may wait for longer than backup:wal_wait_seconds."),
    same_event("backup"),
    cut_off("backup"),

    record(
        "backup:last_run_success",
        why="""
            Whether the last run succeeded. Backup scripts often write a series of this name for node_exporter or a Pushgateway.
            Those are left out.""",
        expr="""
            min by (backup) (
              backup_last_run_success{backup!=""}
              unless on (job, instance) (
                (up == 1 or push_time_seconds)
                unless on (job, instance) (backup_retention_objective_seconds or backup_deadline_timestamp_seconds)
              )
            )"""),
    alert(
        "BackupFailed", P1, keep="1m",
        when="the last backup failed, or has less than a tenth of its usual size",
        why="The newest good backup grows older with each such run, and the rotation may delete it.",
        expr="""
            backup:last_run_success == 0
            or group by (backup, who) (label_replace(
              ha_cause_level_info{cause_alert="BackupFailed",who!=""}, "backup", "$1", "scope", "(.+)"))""",
        summary="""
            {{ $labels.backup }}: the last backup failed{{ range printf "max by (state)
            (backup_newest_file_state{backup='%s',state!='valid'}) == 1" $labels.backup | query
            }}, the newest file is {{ .Labels.state }}{{ end }}""" + failure_of(
                "backup", "cause_alert='BackupFailed',is!='the last run failed'") + SEEN_BY,
        description="""
            The last run ended with an error, was killed, or left a file that is broken or nearly empty. Older backups may
            be good. The exporter's status page says what to do. If a database was emptied on purpose, it has
            the values for accept_sizes_until (this time) and transient (for good).""",
        dashboard=OVERVIEW),

    alert(
        "BackupDataMayBeLost", P2, keep="1m",
        why="It does not wait, because the next rotation may delete the last full backup.",
        expr=f'label_replace({declared("BackupDataMayBeLost")}, "backup", "$1", "scope", "(.+)")',
        summary="{{ $labels.scope }}: data may be lost" + one_cause(causes("backup", only="not_dumped|shrunk")),
        description="""
            Check that the database has its data. If it does not, stop the backup job and its clean-up. If it was emptied, dropped or
            renamed on purpose, the status page has the values for accept_sizes_until or SENTINEL_ACCEPT_SIZES_UNTIL (this time),
            and for transient or SENTINEL_TRANSIENT (for good).""",
        dashboard=OVERVIEW),

    define("backup:first_overdue_seconds", """
        time() - min by (backup) (
          backup_deadline_timestamp_seconds unless (backup_last_success_timestamp_seconds or backup_last_run_timestamp_seconds)) > 0"""),
    alert(
        "BackupNoneLeft", P1, for_="1m",
        when="no restorable backup is left",
        why="There is nothing to restore, so it pages beside BackupFailed. BackupNeverSucceeded takes precedence.",
        expr="min by (backup) (backup_restorable) == 0 unless on (backup) backup:first_overdue_seconds",
        summary="{{ $labels.backup }}: no valid backup is left in any place" + SEEN_BY,
        description="""
            No storage location has a backup that would restore. None was made yet, the disk is not mounted, or the backups
            or the WAL that they need were deleted. If the database is lost now, its data cannot be restored.
            Check the mount, and that the database has its data. Only then make a full backup, which may expire older ones.""",
        dashboard=OVERVIEW),

    alert(
        "BackupMissed", P1, for_="1m",
        when="no valid backup with new data has arrived by its scheduled time plus `schedule.grace`",
        why="""
            A restore would lose more than planned. BackupFailed and BackupNoneLeft take precedence, so that one backup pages once.""",
        expr="""
            time() - min by (backup) (
              backup_deadline_timestamp_seconds and (backup_last_success_timestamp_seconds or backup_last_run_timestamp_seconds)) > 0
            unless on (backup) backup:last_run_success == 0
            unless on (backup) backup_restorable == 0""",
        summary="{{ $labels.backup }}: the backup is overdue by {{ $value | humanizeDuration }}" + SEEN_BY,
        description="""
            A backup was due, and its grace period is over. The run did not start, is still running, writes its file to another
            place, has copied old data, or dumps no database with data. Check that the database has its data. If it does not, stop
            the backup job, because new backups would expire the good ones. Otherwise start the job, unless it is running.""",
        dashboard=OVERVIEW),

    alert(
        "BackupNeverSucceeded", P1, for_="1m",
        when="the first backup is overdue",
        why="There is nothing to restore. BackupFailed takes precedence if a run has reported its failure.",
        expr="backup:first_overdue_seconds unless on (backup) backup:last_run_success == 0",
        summary="{{ $labels.backup }}: no valid backup yet, the first is overdue by {{ $value | humanizeDuration }}" + SEEN_BY,
        description="""
            The exporter has not found a single file that would restore. Often its configuration names the wrong
            folder or the wrong pattern for file names. Compare the folder with files.names.""",
        dashboard=OVERVIEW),

    alert(
        "BackupWalGap", P1, for_="5m",
        when="segments are missing from the WAL archive",
        why="A restore cannot get past the gap. BackupNoneLeft takes precedence if no backup has the WAL that it needs.",
        expr="""
            max by (backup) (backup_wal_missing_segments) > 0
            unless on (backup) backup_restorable == 0""",
        summary="""
            {{ $labels.backup }}: {{ $value }} {{ if eq $value 1.0 }}segment is{{ else }}segments are{{ end }}
            missing from the WAL archive""" + SEEN_BY,
        description="""
            Point-in-time recovery ends at the first gap, without an error. A timeline that recovery would not
            follow counts as a gap. The exporter's status page shows what is missing.""",
        dashboard=OVERVIEW),

    alert(
        "BackupWalOld", P1, for_="2m", keep="1m",
        when="the newest archived WAL is too old",
        why="""
            A restore would end at that segment. An idle server archives nothing, even with archive_timeout. An exporter that cannot ask
            the server takes the word of one that sees the same newest segment.""",
        expr="""
            max by (backup) (
              time() - backup_wal_newest_timestamp_seconds > backup_wal_age_objective_seconds
              unless backup_wal_caught_up == 1
              unless backup_wal_newest_timestamp_seconds
                == on (backup) group_left () max by (backup) (backup_wal_newest_timestamp_seconds and backup_wal_caught_up == 1)
              or time() - backup_wal_newest_timestamp_seconds > scalar(backup:wal_wait_seconds)
                and backup_wal_unarchived_segments > scalar(backup:wal_waiting_segments))""",
        summary="{{ $labels.backup }}: the newest archived WAL is {{ $value | humanizeDuration }} old" + SEEN_BY,
        description="""
            Whatever was written since then would be lost with the server. The archive command fails or hangs, or
            archive_timeout is not set. Look at pg_stat_archiver and the log of the primary.""",
        dashboard=OVERVIEW,
        covered_by={"PostgresNoLeader|PostgresPromoteByHand|PostgresArchiverFailing|backup:cut_off":
                    Together(age="time() - min by (backup) (backup_wal_newest_timestamp_seconds)", age_by="backup")}),

    record("backup:silent_sites", f"group by (target_site) {SILENT_SITES}"),
    *JUDGED,

    *no_exporter("Backup", "backup-status", MARKER, "The backups are", P2, for_="15m"),

    freshness("backup"),
    *needs_attention(FILE, "Backup", "backup", excused="""
        ha_cause_level_info{cause_alert=~"BackupCopiesLate|BackupPlaceUnreadable"} and on (scope) label_join(
          backup_place_state{state="ok"} and on (target_site) (backup:silent_sites or ALERTS{alertname=~"SiteLost|SiteLinkDown"}),
          "scope", "", "backup")"""),

    *exporter_faults("Backup", MARKER),
    *certificate_expiring("backup", MARKER),

    labels_renamed(FILE, {
        **dict.fromkeys(("place", "target_site", "state"), "backup_place_state"),
        "scope": 'ha_cause_level_info{service="backup"}', "condition": "backup_condition",
        "backup": "backup_retention_objective_seconds", "drill": "backup_drill_age_objective_seconds"}),

    define("backup:watched_for_a_day", "backup_place_bytes and backup_place_bytes offset 1d"),
    name_conflict(
        """
        group by (backup) (
          max by (backup, place, target_site) (min_over_time(backup_place_bytes[1d]) and backup:watched_for_a_day)
          > min by (backup, place, target_site) (max_over_time(backup_place_bytes[1d]) and backup:watched_for_a_day)
        )""",
        "{{ $labels.backup }}",
        why="Exporters of one backup location find the same size at some time of a day, even if one of them sees a delayed copy."),
]
