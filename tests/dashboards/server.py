"""Runs a Prometheus with given samples on the loopback interface, and queries it."""
import contextlib
import json
import pathlib
import subprocess
import sys
import urllib.error
import urllib.parse

sys.path.append(str(pathlib.Path(__file__).resolve().parent.parent))

from rig import prometheus  # noqa: E402
from rig.host import loopback  # noqa: E402
from rig.waiting import without_proxy  # noqa: E402


def written(samples, moments, shift):
    """Yields an OpenMetrics line for each (name, labels, value) at each moment, with `shift` seconds added to its time."""
    for name, labels, value in samples:
        head = f"{name}{{{labels}}}" if isinstance(labels, str) else "%s{%s}" % (
            name, ",".join(f'{key}="{text}"' for key, text in labels.items()))
        for t in moments:
            now = value(t) if callable(value) else value
            if now is not None:
                yield f"{head} {now} {t + shift}\n"


def store(lines, folder):
    """Adds the lines to the blocks in `folder`."""
    text = folder.parent / "samples"
    with text.open("w") as file:
        file.writelines(lines)
        file.write("# EOF\n")
    # All samples go into one block, because promtool rereads the whole input for each block.
    subprocess.run(["promtool", "tsdb", "create-blocks-from", "openmetrics", "--max-block-duration=486h", text, folder],
                   check=True, stdout=subprocess.DEVNULL)
    text.unlink()


class Prometheus:
    def __init__(self, url, pid=None):
        self.url, self.pid = url, pid
        self.samples_read = 0

    def get(self, path, **parameters):
        query = urllib.parse.urlencode(parameters).encode()
        try:
            with without_proxy().open(f"{self.url}/api/v1/{path}", query, timeout=1200) as answer:
                return json.load(answer)["data"]
        except urllib.error.HTTPError as error:
            raise ValueError(json.load(error).get("error", str(error))) from None

    def version(self):
        with without_proxy().open(f"{self.url}/api/v1/status/buildinfo", timeout=60) as answer:
            return json.load(answer)["data"]["version"].partition("+")[0]

    def series(self, expr, at, start=None, step=None):
        """Returns the series as (labels, [(time, value)]), from an instant query or, with `start`, from a range query."""
        if start is None:
            data = self.get("query", query=expr, time=at, stats="all")
        else:
            data = self.get("query_range", query=expr, start=start, end=at, step=step, stats="all")
        self.samples_read += data.get("stats", {}).get("samples", {}).get("totalQueryableSamples", 0)
        if data["resultType"] == "scalar":
            return [({}, [data["result"]])]
        return [(one["metric"], one.get("values") or [one["value"]]) for one in data["result"]]


@contextlib.contextmanager
def serving(folder, lookback="5m", program="prometheus"):
    """Runs Prometheus with the blocks in `folder` until the context exits.

    Imported blocks have no staleness markers. With the default `lookback`, the last sample of a series remains for 5
    minutes, as it does for a lost federated site. With a `lookback` of one scrape interval it disappears at once, as it
    does when Prometheus scrapes the target directly.
    """
    flags = ["--log.level=warn", "--storage.tsdb.retention.time=100y", f"--query.lookback-delta={lookback}", "--query.timeout=20m",
             "--storage.tsdb.max-block-duration=2h"]  # It must not spend its time on merging the blocks.
    with contextlib.closing(prometheus.Prometheus(loopback(folder.parent), {}, flags, program, storage=folder)) as started:
        yield Prometheus("http://" + started.address, started.pid)


@contextlib.contextmanager
def victoria_metrics(program, folder, lines):
    """Runs VictoriaMetrics with these samples. Except for the retention, it has its default settings."""
    flags = [f"-storageDataPath={folder}/storage", "-retentionPeriod=100y"]
    with contextlib.closing(prometheus.VictoriaMetrics(loopback(folder), program, flags)) as started:
        url = "http://" + started.address
        without_proxy().open(f"{url}/api/v1/import/prometheus", "".join(lines).encode(), timeout=300).close()
        started.get("/internal/force_flush")
        yield Prometheus(url)
