"""When the fault behind an alert began. Prometheus dates its alerts anew at each start, so the exporters' dates come first."""
import re
from typing import NamedTuple


class Date(NamedTuple):
    seconds: str
    by: str  # The labels that join it to the alert.


def _outage(matcher: str) -> str:
    """The range covers the time for which the alert keeps firing."""
    return f"time() - last_over_time(ha_open_outage_seconds{{service{matcher}}}[3m])"


REPORTED = {
    **dict.fromkeys(("PostgresNoLeader", "PostgresPromoteByHand", "PostgresWriteRouteDown", "PostgresWriteRouteReadOnly"),
                    Date(_outage('=~"postgres|postgres_rw"'), "scope")),
    **dict.fromkeys(("RedisNoMaster", "RedisWriteRouteDown"), Date(_outage('=~"redis|redis_rw"'), "scope")),
    "PostgresArchiverFailing": Date("postgres_ha_archiver_last_success_timestamp_seconds", "pg_cluster, member"),
    "SitesDown": Date(_outage('="site"'), "")}
# These alerts begin about a minute after their fault, also if that is older than the start of Prometheus.
_LATE = re.compile(r"Site(Down|Lost|LinkDown)|Redis(LostWithSite|BehindLink)")


def _named(names: str) -> str:
    """Names of one database that follow each other share their beginning: Redis(NoMaster|SplitBrain)."""
    names = re.sub(r"\b(Postgres|Redis)\w+(\|\1\w+)+", lambda run: f"{run[1]}({run[0].replace(run[1], '')})", names)
    return f'alertname{"=~" if "|" in names else "="}"{names}"'


def firing(names: str) -> str:
    return f'ALERTS{{{_named(names)},alertstate="firing"}}'


def beginning(names: str) -> str:
    """When the faults of the firing alerts of these names began."""
    def reported(date: Date) -> str:
        present = firing("|".join(name for name in alerts if REPORTED[name] == date))
        return f"{date.seconds} and on ({date.by}) {present}"

    alerts = names.split("|")
    if REPORTED.keys() >= set(alerts):
        return " or ".join(map(reported, dict.fromkeys(REPORTED[name] for name in alerts)))
    return f"began({firing(names)}[10m])" + (" - 60" if any(map(_LATE.fullmatch, alerts)) else "")


def older_than_data(names: list[str], own: str) -> str:
    """Has a result for ten minutes after a start of Prometheus at which one of these alerts' faults, or `own`, was already there.

    The inner range spans a scrape, and is shorter than the time for which `own` outlasts a pause."""
    faults = [f"ALERTS_FOR_STATE{{{_named('|'.join(names))}}}", own]
    if any(map(_LATE.fullmatch, names)):
        faults.append("ha_open_outage_seconds or site_check_failure_info")
    return f"""present_over_time(
        (({" or ".join(filter(None, faults))}) unless on () present_over_time(ha_service_up[90s] offset 30s))[10m:15s])"""
