"""Outages that keep recurring, as samples for a real Prometheus. Each report is made between two of them, while all
services are up, and must agree with the alert that fires."""
import pathlib
import subprocess
from typing import Iterator, NamedTuple

from quiet import HOUR, MINUTE, line

SCRAPE = 15
LAST_ENDED = 45  # Seconds ago.


class Series(NamedTuple):
    """The outages of one service, which is alone in its environment."""
    env: str
    period: int
    seconds: int  # Of each outage. With 0, the failures are too short to count as outages.
    lasts: int
    alert: str
    priority: str
    words: tuple[str, ...]  # The report of the incident has them.
    wrong: tuple[str, ...]  # It lacks these.
    service: str = "postgres"


STILL_FIRES = "PostgresOftenDown (orders) still fires. Follow the runbook PostgresOftenDown"
ALL_CLEAR = ("nothing that needs action", "no record of an alert", "fail again and again", "is a note")
ALL = (
    Series("apart", 300, 100, 2 * HOUR, "PostgresOftenDown", "P0",
           ("**The incident is not resolved.** All services are up at the moment.", STILL_FIRES, "Cause: pg1: it crashed."),
           ("The incident ended", *ALL_CLEAR)),
    Series("ticket", 600, 45, 2 * HOUR, "ServiceFailsOften", "P2", ("ServiceFailsOften (orders) still fires",), ALL_CLEAR),
    Series("brief", 300, 0, HOUR, "PostgresOftenDown", "P0", ("**The incident is not resolved.**", "None of these failures"),
           ("No service was down", "Unaffected")),
    Series("site", 300, 100, 2 * HOUR, "SiteRequestsFail", "P1", ("**The incident is not resolved.**",), ALL_CLEAR, "site"),
    Series("crowded", 75, 30, 13 * HOUR, "PostgresOftenDown", "P0", ("**The incident is not resolved.**", STILL_FIRES), ALL_CLEAR),
)


def page(one: Series, ago: int, now: int) -> Iterator[tuple[str, str, float]]:
    """Yields the samples of a scrape `ago` seconds before `now`."""
    of = f'service="{one.service}",scope="orders"'
    since_end = (LAST_ENDED - ago) % one.period
    is_failing = ago < one.lasts
    is_down = is_failing and ago > LAST_ENDED and since_end >= one.period - one.seconds
    yield "ha_service_up", of, not is_down
    if not is_failing:
        return
    yield "ha_recent_outages", of, 600 // one.period
    if one.seconds:
        end = now - ago - (since_end if ago > LAST_ENDED else LAST_ENDED - ago)
        for name, value in (("start_timestamp_seconds", end - one.seconds), ("end_timestamp_seconds", end),
                            ("low_seconds", one.seconds - 1), ("seconds", one.seconds), ("high_seconds", one.seconds + 1)):
            yield f"ha_last_outage_{name}", of, value
    causes = [('cause="often_down",is="writes fail again and again"', "outage", one.alert), ('who="pg1",is="this is a note"', "note", "")]
    if is_down:
        causes.append(('who="pg1",is="it crashed"', "outage", "PostgresNoLeader"))
    for cause, level, alert in causes:
        yield "ha_cause_info", f"{of},{cause}", 1
        yield "ha_cause_level_info", f'{of},{cause},cause_level="{level}",cause_alert="{alert}"', 1
    yield "ALERTS", f'alertstate="firing",alertname="{one.alert}",priority="{one.priority}",component="{one.service}",scope="orders"', 1


def samples(now: int) -> Iterator[str]:
    for one in ALL:
        series: dict[tuple[str, str], list[str]] = {}
        for ago in range(one.lasts + HOUR, -1, -SCRAPE):
            for name, labels, value in page(one, ago, now):
                series.setdefault((name, labels), []).append(line(name, f'{labels},env="{one.env}"', value, now - ago))
        for lines in series.values():
            yield from lines


def faults(program: pathlib.Path, url: str, now: int) -> Iterator[str]:
    def report(env: str, *words: str) -> str:
        command = [str(program), *words, "--prometheus", url, "--select", f"env={env}"]
        return subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=5 * MINUTE).stdout

    for one in ALL:
        text = report(one.env, "incident")
        if mistakes := [word for word in one.words if word not in text] + [word for word in one.wrong if word in text]:
            yield f"incident, {one.env}: it is wrong about {mistakes}:\n{text[:2000]}"
    text = report("brief", "month", "--from", str(now - 2 * HOUR))
    if "alert PostgresOftenDown (orders) fired for about" not in text:
        yield f"month does not say that outages kept recurring:\n{text}"
