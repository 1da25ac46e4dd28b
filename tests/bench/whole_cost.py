"""The whole cost of monitoring: polls and scrapes together, in the exporter and in the server."""
import time
import urllib.request
from typing import Callable, Mapping, Sequence

import processes
from rig.waiting import without_proxy

SCRAPE_INTERVAL_SECONDS = 15
EXPORTER_CPU = "exporter CPU ms"

Counts = Mapping[str, float]


def download(url: str) -> None:
    """Asks for a compressed page, as Prometheus does, and does not parse it."""
    with without_proxy().open(urllib.request.Request(url, headers={"Accept-Encoding": "gzip"}), timeout=60) as response:
        response.read()


def cost_per_minute(pids: Sequence[int], urls: Sequence[str], server_counters: Callable[[], Counts], minutes: int = 1) -> Counts:
    """Scrapes the URLs every 15 s. Returns the CPU time of the exporter's processes, and the growth of each counter.

    The counters are the server's totals so far, such as its CPU time, logins and log lines. Without processes and URLs,
    the result is what the server uses by itself.
    """
    def read() -> Counts:
        return {EXPORTER_CPU: 1000 * sum(map(processes.cpu_seconds, pids)), **server_counters()}

    for url in urls:  # The first scrape opens connections and fills caches.
        download(url)
    before, begin = read(), time.monotonic()
    for scrape in range(1, 60 * minutes // SCRAPE_INTERVAL_SECONDS + 1):
        time.sleep(max(0.0, begin + scrape * SCRAPE_INTERVAL_SECONDS - time.monotonic()))
        for url in urls:
            download(url)
    elapsed_minutes = (time.monotonic() - begin) / 60
    return {name: (total - before[name]) / elapsed_minutes for name, total in read().items()}


def print_table(columns: Mapping[str, Counts]) -> None:
    """Prints results of cost_per_minute() side by side, in Markdown."""
    print("| each minute |", " | ".join(columns), "|")
    print("|---" * (len(columns) + 1) + "|")
    for name in next(iter(columns.values())):
        print("|", name, "|", " | ".join(f"{counts[name]:,.0f}" for counts in columns.values()), "|", flush=True)
