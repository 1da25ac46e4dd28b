"""The properties that hold in every set-up, and all exceptions to them.

Agreement: the status and the alerts have the same level.
Memory: an exporter that restarts with its state reaches the judgement of one that kept running. One without state may know
less, but does not call a faulty service healthy.
Alerts that need no diagnosis: a fault on the status page raises an alert, what is often down is down, and vanished data is reported.
Words: PostgreSQL without Patroni has no text on Patroni.
"""
import re

from judge import Seen, Status

# Alerts that may be more urgent than the status.
ALERTS_BEYOND_THE_STATUS = {
    r".+(Failover|FailoverAborted|RtoMissed|SplitBrainOver|LeaderCrashing|NodeRestarting)":
        "It reports an event that is over.",
    r".+ReloadFailed|Exporter.+|ServiceNameConflict|ConfigurationUnmatched": "It is about the installation, not the service.",
    r"ServerCertificateExpiring": "Its threshold is a setting of the rules.",
}
# P0 alerts that need a status other than good, but not a red one.
P0_WITHOUT_OUTAGE = {"SiteDown": "It lasts until the failed site is back, although another site serves the clients."}
# Set-ups in which a property does not hold.
AGREEMENT_EXCEPTIONS: dict[str, str] = {
    "redis-retired": "The status warns that no master is left, which was intended.",
}
_ONLY_EVENTS_SHOW_IT = {"redis-advice-master-outlives-aborted-failover": "Only the Sentinels' events show their pause after an attempt."}
_RESTARTS_ARE_OVER = dict.fromkeys(("pg-incident-restart-loop", "pg-incident-standby-crash-loop"),
                                   "The restarts are over when that exporter starts, and PostgreSQL does not count them.")
RESTART_EXCEPTIONS: dict[str, str] = {
    **_ONLY_EVENTS_SHOW_IT,
    **_RESTARTS_ARE_OVER,
    **dict.fromkeys(("pg-healthy-new-authority", "pg-incident-exporter-locked-out", "pg-expired",
                     "pg-incident-certificate-of-other-host", "pg-incident-certificate-of-other-authority",
                     "pg-advice-hung-last-member", "pg-incident-monitoring-database-limit"),
                    "Only a session from before the fault still works. Without it, the exporter pages that it is blind."),
    "pg-empty-successor": "Without the order of events, the new primary may be a standby that was wiped before the leader failed.",
    "kubernetes-pods-come-and-go": "The leader has moved and DNS fails, so that exporter finds no server, as any new client.",
    "redis-often-down": "The outages are over when that exporter returns.",
    **dict.fromkeys(("redis-older-snapshot", "redis-data-killed-between-snapshots", "pg-advice-paused-for-lost-commits",
                     "kubernetes-redis-ha"),
                    "The lost writes were made while that exporter was stopped."),
    "redis-data-cache-database-flushed": "That exporter finds two empty databases, and Redis does not say which one was flushed.",
}
ONLY_ONE_EXPORTER = {"pg-pool-of-one": "Further exporters would compete for their role's only session."}
FIRST_START_EXCEPTIONS: dict[str, str] = {
    **_ONLY_EVENTS_SHOW_IT,
    **_RESTARTS_ARE_OVER,
    "kubernetes-zalando": "Neither Patroni nor DNS lists the failed member any more, and no number of members is configured.",
    **dict.fromkeys(("redis-older-snapshot", "pg-advice-paused-for-lost-commits"), "The servers keep no sign of the lost writes."),
    **dict.fromkeys(("redis-data-undeclared-volume-lost", "redis-data-store-loses-configuration", "redis-data-queue-flushed",
                     "redis-data-killed-between-snapshots", "pg-data-empty-volume", "pg-data-older-copy", "pg-data-empty-upgrade", "pg-data-dropped"),
                    "The server keeps no sign of the data that it had."),
    **dict.fromkeys(("redis-advice-replica-has-last-copy", "redis-advice-stopped-replica-has-last-copy"),
                    "Only the master is configured, and it keeps no sign of its lost data or its former replica."),
    "redis-often-down": "The outages are over when that exporter starts.",
    "backup-rotated-away": "No file of the usual size is left.",
    "backup-emptied-cluster": "pgBackRest has expired the only backup of the usual size.",
}


# Set-ups in which a cause is reported only by its exporter's ticket, because its own alert stays quiet.
FALLBACK_EXCEPTIONS: dict[str, str] = {}
# The client's measurements differ a little from the exporter's, so neither verdict is demanded near a limit.
SURELY_OFTEN_RATIO, SURELY_SEVERAL_OUTAGES, SURELY_FEW_OUTAGES = 0.3, 5, 2


def disagreements(seen: Seen) -> list[str]:
    """A pending alert counts as one that fires. One that only keeps firing after its condition has ended is ignored."""
    status = seen.status
    alerts = [alert for alert in seen.alerts if (alert.pages or alert.priority == "P2") and not alert.is_ending]
    found = set()
    if status.level == "outage" and status.grade != "down":
        found.add("not red")
    if status.needs_page and not any(alert.pages for alert in alerts):
        found.add("no page")
    elif status.grade != "good" and not alerts:
        found.add("no alert")
    for alert in alerts:
        if any(re.fullmatch(pattern, alert.name) for pattern in ALERTS_BEYOND_THE_STATUS):
            continue
        if alert.priority == "P0" and alert.name not in P0_WITHOUT_OUTAGE:
            agrees = status.grade == "down"
        elif alert.pages:
            agrees = status.grade != "good" and (status.needs_page or status.grade == "unknown")
        else:
            agrees = status.grade != "good" or not seen.would_survive
        if not agrees:
            found.add(f"{alert.priority} {alert.name}")
    return [f"DISAGREES: {status}, but {what}" for what in sorted(found)]


def overlooks_fault(newcomer: Status, status: Status) -> bool:
    return newcomer.grade == "good" and status.grade in ("warn", "down")


def unreported_faults(setup: str, seen: Seen) -> list[str]:
    """The ticket for silent causes is for faults that no set-up has. Here it would hide a broken rule, or be a false alarm."""
    active = {alert.name for alert in seen.alerts if not alert.is_ending}
    tickets = {name for name in active if name.endswith("NeedsAttention")}
    if setup in AGREEMENT_EXCEPTIONS or not seen.declared:
        return []
    if not active:
        return ["SILENT CAUSE: " + " ".join(sorted(seen.declared))]
    may_alternate = bool(seen.declared_lately - seen.declared)
    if tickets - seen.declared and not may_alternate and setup not in FALLBACK_EXCEPTIONS:
        return ["ONLY THE TICKET REPORTS: " + " ".join(sorted(seen.declared - active))]
    return []


def misjudged_downtime(seen: Seen) -> list[str]:
    found = []
    if seen.reported_downtime_ratio > 0.05 and seen.status.grade != "good" and "not affected" in seen.status_text:
        found.append("NOT AFFECTED, BESIDE OUTAGES")
    if client := seen.downtime:
        is_often = client.outages >= SURELY_SEVERAL_OUTAGES and client.ratio - client.longest_ratio >= SURELY_OFTEN_RATIO
        if is_often and not any(alert.pages for alert in seen.alerts):
            found.append(f"OFTEN DOWN: {client.ratio:.0%}, but no page")
        if is_often and abs(seen.reported_downtime_ratio - client.ratio) > 0.15:
            found.append(f"WRONG SHARE: {seen.reported_downtime_ratio:.0%}, not {client.ratio:.0%}")
        if client.outages <= SURELY_FEW_OUTAGES:
            found += [f"NOT OFTEN DOWN: {alert.name}" for alert in seen.alerts if re.fullmatch(r".+OftenDown", alert.name)]
    return found


def unreported_loss(seen: Seen, is_cache: bool) -> list[str]:
    is_reported = seen.status.grade != "good" and any(alert.pages or alert.priority == "P2" for alert in seen.alerts)
    return ["VANISHED DATA IS NOT REPORTED"] if seen.data_has_vanished and not is_cache and not is_reported else []


def words_on_patroni(seen: Seen) -> list[str]:
    texts = [seen.report_without_patroni, *(alert.text for alert in seen.alerts)] if seen.report_without_patroni else []
    found = (re.search(r".{0,40}(patroni|etcd|\bttl\b|\bnofailover).{0,40}", text, re.I) for text in texts)
    return ["SPEAKS OF PATRONI: " + words[0] for words in found if words]


def violations(setup: str, seen: Seen, is_cache: bool = False) -> list[str]:
    found = [] if setup in AGREEMENT_EXCEPTIONS else disagreements(seen)
    found += unreported_faults(setup, seen) + misjudged_downtime(seen) + unreported_loss(seen, is_cache) + words_on_patroni(seen)
    if seen.restarted and seen.restarted != seen.status and setup not in RESTART_EXCEPTIONS:
        found.append(f"FORGETS: {seen.status}, but {seen.restarted} after a restart")
    if seen.newcomer and overlooks_fault(seen.newcomer, seen.status) and setup not in FIRST_START_EXCEPTIONS:
        found.append(f"OVERLOOKS: {seen.status}, but good after a first start")
    return found
