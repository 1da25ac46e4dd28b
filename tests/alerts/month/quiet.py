"""Incidents without an observed outage, as samples for a real Prometheus. sentinelctl must find each one, by its time
or as the last incident, and report what happened, how long it lasted and what was lost."""
import pathlib
import subprocess
from typing import Iterator, NamedTuple

HOUR, MINUTE = 3600, 60
SERVICES = (("postgres", "orders"), ("postgres_clients", "orders"), ("redis", "main"), ("dns", "all"))


class Quiet(NamedTuple):
    """One incident: how many hours ago it began, the texts that its report must contain, and what its samples show."""
    hours_ago: int
    words: tuple[str, ...]
    alert: str = ""  # The labels of its alert.
    lasts: int = 5 * MINUTE  # How long the alert fires.
    change: str = ""  # The labels of a change of the active server that lost writes.
    outage: int = 0  # The seconds of an outage of `service`.
    service: str = "dns"


CHANGED = "ha_last_failover"
INCIDENTS = (
    Quiet(60, ("# Redis main: 10.6 s of writes was lost (10.4 s to 11.1 s) on", "r2 took over from r1. No outage was observed.",
               "Some writes may exist only on r1"),
          change='service="redis",scope="main",from="r1",to="r2",kind="failover"'),
    Quiet(52, ("# PostgreSQL orders: 10.6 s of writes was lost", "pg2 took over from pg1. No outage was observed."),
          'alertname="PostgresDataLost",priority="P1",component="postgres",pg_cluster="orders"',
          change='service="postgres",scope="orders",from="pg1",to="pg2",kind="failover"'),
    Quiet(44, ("BackupNoneLeft (orders)", "fired from", ", 2 h.", "No service was down"),
          'alertname="BackupNoneLeft",priority="P1",component="backup",backup="orders"', 2 * HOUR),
    Quiet(36, ("PostgresNoFailoverCandidate (orders)", ", 5 h.", "No service was down"),
          'alertname="PostgresNoFailoverCandidate",priority="P1",component="postgres",pg_cluster="orders"', 5 * HOUR),
    Quiet(26, ("RedisWeakened (main)", ", 3 h."), 'alertname="RedisWeakened",priority="P2",component="redis",scope="main"', 3 * HOUR),
    Quiet(18, ("RedisSplitBrain (main)", ", 5 min."), 'alertname="RedisSplitBrain",priority="P0",component="redis",scope="main"'),
    Quiet(14, ("# PostgreSQL orders: clients waited or failed for 5 min", "Cause: pg1: a lock.", "Unaffected: DNS and Redis main."),
          outage=5 * MINUTE, service="postgres_clients"),
    Quiet(10, ("# DNS: names were resolved but not blocked for 20 min on", "at most 5 min: **missed**"), outage=20 * MINUTE),
)


def line(name: str, labels: str, value: float, at: float) -> str:
    of = ",".join(filter(None, ('job="any",instance="a:1"', labels)))
    return f"{name}{{{of}}} {value:f} {at:.0f}\n"


def samples(now: int) -> Iterator[str]:
    """Yields the samples of one exporter that is scraped once a minute."""
    begin = now - 72 * HOUR
    for service, scope in SERVICES:
        of = f'service="{service}",scope="{scope}"'
        down = [(now - one.hours_ago * HOUR, one.outage) for one in INCIDENTS if one.outage and service == one.service]
        for name, value in (("ha_rpo_objective_seconds", 5), ("ha_rto_objective_seconds", 300)):
            yield from (line(name, of, value, at) for at in range(begin, now + 1, MINUTE))
        for at in range(begin, now + 1, MINUTE):
            yield line("ha_service_up", of, not any(since <= at < since + seconds for since, seconds in down), at)
        for since, seconds in down:
            for name, value in (("start_timestamp_seconds", since), ("end_timestamp_seconds", since + seconds),
                                ("low_seconds", seconds - 1), ("seconds", seconds), ("high_seconds", seconds + 1)):
                yield from (line(f"ha_last_outage_{name}", of, value, at) for at in range(since + seconds + MINUTE, now + 1, MINUTE))
    for name, value in (("pihole_resolving", 3), ("up", 1)):
        yield from (line(name, "", value, at) for at in range(begin, now + 1, MINUTE))
    for one in INCIDENTS:
        since = now - one.hours_ago * HOUR
        if one.change:
            of = ",".join(one.change.split(",")[:2])
            yield from (line(f"{CHANGED}_info", one.change, 1, at) for at in range(since + MINUTE, now + 1, MINUTE))
            for name, value in (("timestamp_seconds", since), ("lost_low_seconds", 10.4), ("lost_seconds", 10.6), ("lost_high_seconds", 11.1)):
                yield from (line(f"{CHANGED}_{name}", of, value, at) for at in range(since + MINUTE, now + 1, MINUTE))
        if one.service == "postgres_clients":
            for cause in ('is="a lock",cause_alert="PostgresClientsBlocked"', 'is="a slot",cause_alert="PostgresSlotRetention"'):
                yield line("ha_cause_level_info", f'service="postgres",scope="orders",who="pg1",{cause}', 1, since + MINUTE)
        if one.alert:
            yield from (line("ALERTS", f'alertstate="firing",{one.alert}', 1, at) for at in range(since + MINUTE, since + MINUTE + one.lasts, 15))
            yield line("ALERTS", f'alertstate="firing",{one.alert}', float("nan"), since + MINUTE + one.lasts)


def faults(program: pathlib.Path, url: str, now: int, folder: pathlib.Path) -> Iterator[str]:
    for one in INCIDENTS:
        since = now - one.hours_ago * HOUR
        # An operator gives the time of the page, or a time shortly before it.
        questions = [["--at", str(since - 5 * MINUTE)], ["--at", str(since + 2 * MINUTE)]]
        if one == INCIDENTS[0]:
            questions[0] += ["--record", str(folder)]
        if one == INCIDENTS[-1]:
            questions += [["--last"], []]
        for words in questions:
            run = subprocess.run([program, "incident", *words, "--prometheus", url], capture_output=True, text=True)
            missing = [text for text in one.words if text not in run.stdout]
            if run.returncode or missing:
                yield f"incident {' '.join(words)} does not say {missing}:\n{run.stdout}{run.stderr}"
    recorded = folder / "redis-sentinel.txt"
    if not recorded.exists() or "ha_last_failover_lost_low_seconds" not in recorded.read_text(encoding="utf-8"):
        yield "the recording of a quiet loss does not have it"
