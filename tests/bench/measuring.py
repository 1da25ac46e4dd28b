"""How a bench scrapes, and how it tells what it measured."""
import argparse
import http.client
import os
import shutil
import time

from judge import Judge
from rig import suite
from rig.exporter import Page
from rig.lab_exporters import exporter_program

JUDGE = Judge()

# The host's OpenSSL configuration may prefer curves that double the cost of a TLS login. All programs of a benchmark inherit this.
os.environ["OPENSSL_CONF"] = os.devnull


def parse_options(parser: argparse.ArgumentParser, kind: str) -> argparse.Namespace:
    """Adds the options of all benchmarks. `exporter` is then the path of KIND-exporter."""
    parser.add_argument("--exporter")
    suite.add_build_option(parser)
    options = parser.parse_known_args()[0]
    options.exporter = exporter_program(options.exporter, kind + "-exporter", options.build)
    return options


def peer_program(name: str) -> str:
    """Prefers the version in LAB_PROGRAMS, where tests/tools/unpack-unstable can put a current one."""
    return shutil.which(name, path=os.environ.get("LAB_PROGRAMS", "")) or name


def scrape(port, times, pause=lambda: 0, path="/metrics"):
    """Milliseconds that each scrape took, over one kept connection, and the last page."""
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=30)
    took, body = [], b""
    for _ in range(times):
        time.sleep(pause())
        begin = time.perf_counter()
        connection.request("GET", path)
        answer = connection.getresponse()
        body = answer.read()
        took.append(1000 * (time.perf_counter() - begin))
        if answer.status != 200:
            raise RuntimeError(f"HTTP status {answer.status}")
    connection.close()
    return took, Page(body.decode())


def figure(what, value, unit):
    """Prints an absolute figure, which depends on the machine and so has no verdict."""
    print(f"  {what}: {value:.2f} {unit}".rstrip(), flush=True)


def calmest(name, measure):
    """Measures until the host leaves the cores to us, five times at most; all are shown."""
    costs = []
    while len(costs) < 5 and not any(cost.stolen < 1 for cost in costs):
        costs.append(measure())
        costs[-1].show(name)
    return min(costs, key=lambda cost: cost.stolen)
