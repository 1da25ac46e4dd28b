"""An outage of PostgreSQL, during which the samples of other services are missing in different ways. The report may call
a service unaffected only if none is missing."""
import pathlib
import subprocess
from typing import Iterator

from quiet import HOUR, MINUTE, line

SCRAPE = 15
BEGIN, END = -20 * MINUTE, -15 * MINUTE  # Of the outage, relative to now.
# When each Redis has no sample. The last one is configured, but its state was never known.
GAPS = {"whole": (0, 0), "start": (BEGIN - MINUTE, BEGIN + MINUTE), "middle": (BEGIN + MINUTE, BEGIN + 80),
        "end": (END - 20, HOUR), "before": (BEGIN - 10 * MINUTE, HOUR), "never": (-HOUR, HOUR)}
WORDS = ("- Unaffected: Redis whole.\n",
         "not monitored throughout: Redis before, Redis end, Redis middle, Redis never and Redis start.\n",
         "The current state of Redis before, Redis end and Redis never is unknown.",
         "More outages were counted than this report lists: PostgreSQL orders.")


def samples(now: int) -> Iterator[str]:
    times = range(-HOUR, 1, SCRAPE)

    def lines(name: str, service: str, scope: str, values: dict[int, float]) -> Iterator[str]:
        return (line(name, f'env="unwatched",service="{service}",scope="{scope}"', value, now + t) for t, value in values.items())

    for scope, (off, on) in GAPS.items():
        yield from lines("ha_service_up", "redis", scope, {t: 1 for t in times if not off <= t < on})
    for name in ("ha_look_interval_seconds", "ha_unavailable_seconds_total"):
        yield from lines(name, "redis", "never", dict.fromkeys(times, 0))
    # This one fails between two scrapes.
    yield from lines("ha_service_up", "redis", "brief", dict.fromkeys(times, 1))
    yield from lines("ha_unavailable_seconds_total", "redis", "brief", {t: 3 * (t > BEGIN + MINUTE) for t in times})
    yield from lines("ha_service_up", "postgres", "orders", {t: not BEGIN <= t < END for t in times})
    yield from lines("ha_outages_total", "postgres", "orders", {t: 2 * (t > BEGIN) for t in times})
    for name, value in (("start_timestamp_seconds", now + BEGIN), ("end_timestamp_seconds", now + END),
                        ("low_seconds", 299), ("seconds", 300), ("high_seconds", 301)):
        yield from lines(f"ha_last_outage_{name}", "postgres", "orders", {t: value for t in times if t >= END})
    for scope in ("checked", "unchecked"):
        yield from lines("ha_service_up", "postgres_clients", scope, dict.fromkeys(times, 1))
    yield from (line("postgres_ha_application_up", 'env="unwatched",pg_cluster="checked"', 1, now + t) for t in times)


def faults(program: pathlib.Path, url: str, now: int) -> Iterator[str]:
    def report(*words: str) -> str:
        command = [str(program), *words, "--prometheus", url, "--select", "env=unwatched"]
        return subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=5 * MINUTE).stdout

    text = report("incident")
    if missing := [words for words in WORDS if words not in text]:
        yield f"incident does not say {missing}:\n{text}"
    text = report("month", "--from", str(now - HOUR))
    if "| Redis never | unknown | unknown |" not in text or "PostgreSQL unchecked" in text or "PostgreSQL checked" not in text:
        yield f"month is wrong about what was not watched:\n{text}"
