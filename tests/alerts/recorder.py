"""Scrapes exporters, and writes the recordings that incidents.Recording reads.

Each line "at SECONDS" gives the time since the fault, and is followed by the series that have changed or disappeared. Only
series that the alert rules read are recorded. Timestamps in values are also seconds since the fault.
"""
import contextlib
import gzip
import pathlib
import re
import time
from typing import Callable, Iterator, NamedTuple

from rig import ROOT
from rig.client import Client
from rig.exporter import Exporter
from rig.lab_exporters import exporter_program

TIME = re.compile(r"_(timestamp|start_time)_seconds(\{|$)")
READ = set(re.findall(r"\b[a-z_]+\b", "".join(path.read_text() for path in pathlib.Path(ROOT).glob("alerts/**/*.yml"))))
READ -= {"ha_open_outage_seconds", "sentinel_exporter_time_seconds",  # These only track the passage of time.
         "sentinel_exporter_start_time_seconds"}  # The replay derives this from process_start_time_seconds.
READ |= {"ha_open_outage_start_timestamp_seconds", "process_start_time_seconds"}


class Recorder(NamedTuple):
    build: str  # The folder with the programs.
    folder: pathlib.Path  # It receives the recordings.

    def program(self, kind: str) -> str:
        return exporter_program(None, kind + "-exporter", self.build)


class Scrape(NamedTuple):
    at: float  # Unix time.
    text: str
    further_series: dict[str, str]


@contextlib.contextmanager
def scraping(exporter: Exporter, interval_s: float,
             further_series: Callable[[Exporter], dict[str, str]] = lambda _: {}) -> Iterator[list[Scrape]]:
    """Yields the list to which a thread adds the scrapes."""
    def scrape(_: int) -> None:
        try:
            text = exporter.scrape().text
        except OSError:
            text = "up 0"
        scrapes.append(Scrape(time.time(), text, further_series(exporter)))

    scrapes: list[Scrape] = []
    scrape(0)
    scraper = Client(scrape, interval_seconds=interval_s, at_once=4)
    try:
        yield scrapes
    finally:
        scraper.stop()


def series_of(text: str, fault: float) -> dict[str, str]:
    found = {}
    for line in re.sub(r"/[\w./-]*/lab/", "/lab/", text).splitlines():
        series, _, value = line.rpartition(" ")
        if not line.startswith("#") and series.partition("{")[0] in READ:
            found[series] = f"{float(value) - fault * bool(TIME.search(series)):.2f}".removesuffix(".00")
    return found


def timeline(scrapes: list[Scrape], fault: float) -> list[tuple[float, dict[str, str]]]:
    """Returns the time since the fault and the series of each scrape, in their order."""
    return [(scrape.at - fault, series_of(scrape.text, fault) | scrape.further_series)
            for scrape in sorted(scrapes, key=lambda scrape: scrape.at)]


def save(path: pathlib.Path, moments: list[tuple[float, dict[str, str]]]) -> None:
    """Each moment is the time since the fault, and a result of `series_of`."""
    path.parent.mkdir(parents=True, exist_ok=True)
    with gzip.open(path, "wt", encoding="utf-8") as file:
        before: dict[str, str] = {}
        for at, now in moments:
            changes = [f"{series} {value}" for series, value in now.items() if before.get(series) != value]
            changes += [f"{series} gone" for series in before if series not in now]
            print(f"at {at:.2f}", *changes, sep="\n", file=file)
            before = now
