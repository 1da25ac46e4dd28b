"""Samples with gaps, one environment for each case. No report may fill a gap with good news."""
import math
import pathlib
import re
import subprocess
from typing import Callable, Iterable, Iterator, Optional, Sequence

from quiet import HOUR, MINUTE, line

DAY = 24 * HOUR
SCRAPE = 15
# A full hour in the middle of a month. Prometheus runs for ten minutes, and again after 24 h 10 min.
LONG_AGO = 1_765_756_800
Outages = Sequence[tuple[int, int]]
Values = Callable[[int], Optional[float]]


def scrapes(off: int = 0, on: int = 0) -> list[int]:
    """The times are relative to now. They reach into the future, so that the samples stay current."""
    return [t for t in range(-3 * HOUR, HOUR, SCRAPE) if not off <= t < on]


def series(name: str, labels: str, values: Values, times: Iterable[int], now: int) -> Iterator[str]:
    return (line(name, labels, value, now + t) for t in times if (value := values(t)) is not None)


def service(env: str, scope: str, outages: Outages, times: list[int], now: int, kind: str = "redis") -> Iterator[str]:
    def last(value: Callable[[int, int], float]) -> Values:
        return lambda t: next((value(start, end) for start, end in reversed(outages) if end <= t), None)

    def ongoing(value: Callable[[int, int], float]) -> Values:
        return lambda t: next((value(start, t) for start, end in outages if start <= t < end), None)

    def is_up(t: int) -> bool:
        return not any(start <= t < end for start, end in outages)

    metrics: dict[str, Values] = {
        "ha_open_outage_start_timestamp_seconds": ongoing(lambda start, _: now + start),
        "ha_open_outage_seconds": ongoing(lambda start, t: t - start),
        "ha_last_outage_start_timestamp_seconds": last(lambda start, _: now + start),
        "ha_last_outage_end_timestamp_seconds": last(lambda _, end: now + end),
        **{f"ha_last_outage_{name}": last(lambda start, end: end - start) for name in ("low_seconds", "seconds", "high_seconds")}}
    if kind == "site_check":
        yield from series("site_check_up", f'env="{env}",target_site="none",check="web"', is_up, times, now)
        yield from series("site_down_objective_seconds", f'env="{env}"', lambda _: 60, times, now)
    else:
        metrics |= {"ha_service_up": is_up, "ha_outages_total": lambda t: sum(start <= t for start, _ in outages),
                    "ha_unavailable_seconds_total": lambda t: sum(max(0, min(t, end) - start) for start, end in outages)}
    for name, values in metrics.items():
        yield from series(name, f'env="{env}",service="{kind}",scope="{scope}"', values, times, now)


def samples(now: int) -> Iterator[str]:
    always = scrapes()
    for env in ("page", "removed", "lost", "drills"):
        yield from service(env, "other", [], always, now)
    yield from service("page", "main", [(-80 * MINUTE, -70 * MINUTE)], always, now)
    page = 'env="page",alertname="BackupFailed",alertstate="firing",priority="P1",component="backup",backup="orders"'
    yield from series("ALERTS", page, lambda _: 1, range(-150 * MINUTE, -30 * MINUTE, SCRAPE), now)
    # The exporter is removed after an outage, or lost during one.
    yield from service("removed", "main", [(-HOUR, -HOUR + 60)], scrapes(-30 * MINUTE, HOUR), now)
    yield from service("lost", "main", [(-HOUR, HOUR)], scrapes(-HOUR + 40, HOUR), now)
    # The last scrape of `other` has failed, but its last sample is recent. NaN stands for the staleness marker.
    yield from service("stale", "main", [(-120, -30)], always, now)
    yield from series("ha_service_up", 'env="stale",service="redis",scope="other"', lambda t: 1 if t < 0 else math.nan,
                      [*range(-60 - 10 * 180, 0, 180), 0], now)
    # Only the last of three outages is ever scraped.
    paused, three = scrapes(-HOUR, -HOUR + 300), [(-HOUR + start, -HOUR + start + 10) for start in (60, 90, 120)]
    yield from service("paused", "main", three, paused, now)
    for env, times in (("paused_check", paused), ("check", always)):
        yield from service(env, "none/web", three[-1:], times, now, "site_check")
    yield from service("off", "main", [], scrapes(-HOUR + 15, -HOUR + 14 * MINUTE + 30), now)

    def last_drill(t: int) -> Optional[int]:
        return max((run for run in (-HOUR + 30, -HOUR + 200, -10) if run <= t), default=None)

    for name, value in (("timestamp_seconds", lambda run: now + run), ("success", lambda run: run == -HOUR + 200)):
        yield from series(f"backup_drill_{name}", 'env="drills",drill="restore"',
                          lambda t, value=value: last_drill(t) and value(last_drill(t)), always, now)
    yield from service("application", "orders", [], always, now, "postgres_clients")
    yield from series("postgres_ha_application_up", 'env="application",pg_cluster="orders"', lambda _: 1,
                      scrapes(-3 * HOUR, -30 * MINUTE), now)


def restarted_sums() -> Iterator[str]:
    """The second sums are higher than the first ones, as if they had been carried through the pause."""
    again = DAY + 20 * MINUTE
    runs = ((range(0, 10 * MINUTE, SCRAPE), (180, 207)), (range(again, again + 25 * MINUTE, SCRAPE), (again + 180, again + 220)))
    yield from service("restarted", "main", [outage for _, outage in runs], [t for times, _ in runs for t in times], LONG_AGO)
    for kind in ("down", "watched"):
        for times, (start, end) in runs:
            for t in times[4::4]:
                seconds = t - times.start if kind == "watched" else max(0, min(t, end) - start)
                yield f'month:seconds{{env="restarted",service="redis",scope="main",is="{kind}"}} {seconds} {LONG_AGO + t}\n'


def faults(program: pathlib.Path, url: str, now: int) -> Iterator[str]:
    def month(begin: int, end: int) -> list[str]:
        return ["month", "--from", str(begin), "--to", str(end)]

    two_hours = month(now - 2 * HOUR, now)
    for env, words, expected in (
            ("page", ["incident", "--at", str(now - 150 * MINUTE)], "one exporter: Redis main.\n- Unaffected: Redis other.\n"),
            ("removed", ["incident"], "# Redis main: writes were unavailable for 60.0 s"),
            ("lost", ["incident"], "Redis main was down when it was last seen"),
            ("lost", two_hours, "at most .* at least 30.0 s"),
            ("stale", ["incident"], "not monitored throughout: Redis other."),
            ("paused", ["incident"], "unavailable for at least 10.0 s"),
            ("paused_check", two_hours, "at most .* at least 10.0 s"),
            ("check", two_hours, r"%[* ]+. 10.0 s"),
            ("off", two_hours, "none . 1[34] min"),
            ("drills", month(now - 2 * HOUR, now - 5), "failed.*passed.*failed"),
            ("application", month(now - 3 * HOUR, now - HOUR), "^(?!.*Application).*Outages"),
            ("application", two_hours, "none . 1 h (29|30) min"),
            ("restarted", month(LONG_AGO - HOUR, LONG_AGO + DAY + 45 * MINUTE), r"%[* ]+. 67.0 s")):
        command = [str(program), *words, "--prometheus", url, "--select", f"env={env}"]
        text = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=5 * MINUTE).stdout
        if not re.search(expected, text, re.DOTALL):
            yield f"{env}: {words[0]} does not match {expected!r}:\n{text}"
