"""Keeps what a host's Prometheus has scraped, so that changed rules can be tried on it without the hosts."""
import gzip
import json
import pathlib
import re
import time
import urllib.parse

from rig import ROOT
from rig.waiting import http

ALSO_KEPT = {"up", "ha_open_outage_start_timestamp_seconds", "process_start_time_seconds"}
SECONDS_BEFORE = 120


def names_in_rules():
    return {word for path in pathlib.Path(ROOT, "alerts").glob("*.yml") for word in re.findall(r"\w+", path.read_text())}


def record(site, folder, fault_began, fault_ended):
    """Writes SITE.json.gz. Its "scraped" and "alerts" are matrices of the query API, and its times are Unix times."""
    def api(path, **parameters):
        return json.loads(http(f"{site.url}/api/v1/{path}?{urllib.parse.urlencode(parameters)}", seconds=60))["data"]

    def samples(selector):
        return api("query", query=f"{selector}[{end - start}s]", time=end)["result"]

    start, end = int(fault_began) - SECONDS_BEFORE, int(time.time())
    names = "|".join((names_in_rules() | ALSO_KEPT).intersection(api("label/__name__/values")))
    content = {"start": start, "fault": fault_began, "return": fault_ended, "end": end,
               "scraped": samples(f'{{__name__=~"{names}",job=~"sentinel-.*"}}'), "alerts": samples("ALERTS")}
    (folder / f"{site.name}.json.gz").write_bytes(gzip.compress(json.dumps(content).encode()))
