"""Writes the recordings that incidents.Recording reads.

Each line "at SECONDS" gives the time since the fault, and is followed by the series that have changed or disappeared. Only
series that the alert rules read are recorded. Timestamps in values are also seconds since the fault.
"""
import gzip
import pathlib
import re

from rig.exporter import Exporter

ROOT = pathlib.Path(__file__).resolve().parents[3]
TIME = re.compile(r"_(timestamp|start_time)_seconds(\{|$)")
READ = set(re.findall(r"\b[a-z_]+\b", "".join(path.read_text() for path in ROOT.glob("alerts/**/*.yml"))))
READ -= {"ha_open_outage_seconds", "sentinel_exporter_time_seconds",  # These only track the passage of time.
         "sentinel_exporter_start_time_seconds"}  # The replay derives this from process_start_time_seconds.
READ |= {"ha_open_outage_start_timestamp_seconds"}


def shown(exporter: Exporter) -> str:
    try:
        return exporter.scrape().text
    except OSError:
        return "up 0"


def series_of(page: str, fault: float) -> dict[str, str]:
    found = {}
    for line in re.sub(r"/[\w./-]*/lab/", "/lab/", page).splitlines():
        series, _, value = line.rpartition(" ")
        if not line.startswith("#") and series.partition("{")[0] in READ:
            found[series] = f"{float(value) - fault * bool(TIME.search(series)):.2f}".removesuffix(".00")
    return found


def save(path: pathlib.Path, pages: list[tuple[float, dict[str, str]]]) -> None:
    """Each page is the time since the fault, and a result of `series_of`."""
    path.parent.mkdir(parents=True, exist_ok=True)
    with gzip.open(path, "wt", encoding="utf-8") as file:
        before: dict[str, str] = {}
        for at, now in pages:
            changes = [f"{series} {value}" for series, value in now.items() if before.get(series) != value]
            changes += [f"{series} gone" for series in before if series not in now]
            print(f"at {at:.2f}", *changes, sep="\n", file=file)
            before = now
