"""Checks sentinelctl against a release: its options, its exit codes, its JSON, and the CSV report of a month.

exit-codes.txt has one command a line, after its exit code. json-keys.txt has commands, each followed by the keys of its
output, indented. The names in braces stand for the servers and times below."""
import contextlib
import csv
import http.server
import json
import pathlib
import re
import socket
import subprocess
import sys
import tempfile
import threading
import time

from json_keys import keys_of
from programs import lost_names

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "dashboards"))
import server  # noqa: E402

HOUR = 3600
TARGET = 'job="redis-sentinel",instance="192.0.2.9:10062"'
SERVICE = f'{TARGET},service="redis",scope="main"'
FORECASTS = [
    {"by": "part", "gone": "192.0.2.1:6379", "after": "works", "seconds": 0, "within_objectives": True,
     "machine": "192.0.2.1"},
    {"by": "machine", "gone": "192.0.2.1", "after": "works", "seconds": 0, "within_objectives": True},
    {"by": "machine", "gone": "192.0.2.2", "after": "takes_over", "seconds": 5, "lost_seconds": 0, "within_objectives": True},
    {"by": "machine", "gone": "192.0.2.3", "after": "down", "remedy": "Add a replica."},
    {"by": "machine", "gone": "192.0.2.4", "after": "takes_over", "seconds": 500, "within_objectives": False,
     "measured": 1.7e9},
    {"by": "machine", "gone": "192.0.2.5", "after": "takes_over"},
    {"by": "site", "gone": "north", "after": "by_hand"}]
# It has each key that the manual describes.
FULL_FORECAST = FORECASTS[2] | {
    "by": "part", "gone": "192.0.2.2:6379", "remedy": "Wait.", "measured": 1.7e9, "assumptions": ["A sentence."],
    "general_assumptions": ["A sentence."], "successors": [{"name": "192.0.2.1:6379", "took_over": 1.7e9}],
    "active_part": "192.0.2.2:6379", "switchover": "A command", "machine": "192.0.2.2", "site": "north", "role": "master", "healthy": True}

# Without `machines`, this service on another host might run on 192.0.2.1, too.
TWO_SERVICES = [FORECASTS[1], FORECASTS[1] | {"scope": "other", "gone": "192.0.2.6"}]
MACHINES = [{"name": address, "addresses": []} for address in ("192.0.2.1", "192.0.2.6")]


@contextlib.contextmanager
def exporter(grade, forecasts=FORECASTS, **more):
    """Serves /report with the further keys of `more`, and yields its address."""
    common = {"service": "redis", "scope": "main", "why": "A reason.", "preconditions": [
        {"name": "quorum", "state": "met", "evidence": "Three respond.", "age_seconds": 1, "remedy": "Start one."}]}
    card = {"lead": "Since noon.", "rows": [["Why", "A reason."]], "runbook": "RedisNoMaster"}
    facts = {"row_facts": [{"kind": "fault", "subject": "192.0.2.2:6379"}]}
    body = json.dumps({"program": "redis-sentinel-exporter", "host": "192.0.2.9", "reports": [{
        "name": "main", "now": card | facts | {"grade": grade, "title": "Redis main"},
        "next": card | {"grade": "good", "title": "It would survive", "survival": "yes"},
        "plugs": [common | forecast for forecast in forecasts]}]} | more).encode()

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            self.send_response(200)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_):
            pass

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as running:
        threading.Thread(target=running.serve_forever, args=(0.05,), daemon=True).start()
        yield f"127.0.0.1:{running.server_port}"
        running.shutdown()


def samples(begin, outage):
    """Three hours with one outage and one drill. They reach into the future, so they stay fresh during the test."""
    def since_outage(value):
        return lambda t: value if t > outage + 30 else None
    return server.written([
        ("up", TARGET, 1), ("ha_service_up", SERVICE, 1), ("ha_rto_objective_seconds", SERVICE, 60),
        ("ha_without", f'{SERVICE},by="machine",gone="192.0.2.1",after="works"', 1),
        ("ha_without_seconds", f'{SERVICE},by="machine",gone="192.0.2.1"', 0),
        ("ha_without", f'{SERVICE},by="machine",gone="192.0.2.3",after="down"', 1),
        *((f"ha_last_outage_{name}", SERVICE, since_outage(value)) for name, value in (
            ("start_timestamp_seconds", outage), ("end_timestamp_seconds", outage + 20),
            ("low_seconds", 19), ("seconds", 20), ("high_seconds", 21))),
        *((f"backup_drill_{name}", 'drill="restore"', since_outage(value)) for name, value in (
            ("timestamp_seconds", outage), ("success", 1), ("restore_seconds", 42), ("lost_seconds", 7)))],
        range(begin, begin + 4 * HOUR, 30), 0)


@contextlib.contextmanager
def placeholders():
    begin = int(time.time()) - 3 * HOUR
    with tempfile.TemporaryDirectory() as name, socket.socket() as closed:
        folder = pathlib.Path(name)
        closed.bind(("127.0.0.1", 0))
        (folder / "login").touch(0o600)
        (folder / "login").write_text("user:password\n")
        server.store(samples(begin, begin + HOUR), folder / "data")
        with (server.serving(folder / "data") as prometheus, exporter("good") as healthy, exporter("down") as down,
              exporter("good", TWO_SERVICES) as no_machines, exporter("good", [FULL_FORECAST]) as full,
              exporter("good", TWO_SERVICES, declared_machines=MACHINES) as machines):
            yield {"prometheus": prometheus.url, "healthy": healthy, "down": down, "login": folder / "login",
                   "no_machines": no_machines, "machines": machines, "full": full,
                   "closed": f"127.0.0.1:{closed.getsockname()[1]}", "folder": folder / "recorded",
                   "begin": begin, "outage": begin + HOUR, "after_outage": begin + 2 * HOUR}


def run(program, command, names):
    return subprocess.run([program, *command.format(**names).split()], capture_output=True, text=True, timeout=60)


def month_csv(program, names):
    """The report, without the times that depend on when the test runs."""
    text = run(program, "month --from {begin} --to {after_outage} --csv --prometheus {prometheus}", names).stdout
    return re.sub(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ", "TIME", text)


def released_keys(release):
    """Maps each command to the keys of its output."""
    commands = {}
    for line in (release / "json-keys.txt").read_text().splitlines():
        if line.startswith(" "):
            commands[next(reversed(commands))].add(line.strip())
        else:
            commands[line] = set()
    return commands


def json_keys(program, command, names):
    return set(keys_of(json.loads(run(program, command, names).stdout)))


def faults(release, program):
    for command in ([], ["drill"], ["restore-drill"]):
        yield from lost_names(release / f"{'-'.join(['sentinelctl', *command])}.help", program, *command)
    with placeholders() as names:
        for command, keys in released_keys(release).items():
            yield from (f"'{command}' has lost the key {key}" for key in keys - json_keys(program, command, names))
        for line in (release / "exit-codes.txt").read_text().splitlines():
            code, _, command = line.partition(" ")
            if (ran := run(program, command, names)).returncode != int(code):
                yield f"'{command}' exited with {code}, and now with {ran.returncode}: {ran.stderr.strip()}"
        released = list(csv.reader((release / "month.csv").read_text().splitlines()))
        today = list(csv.reader(month_csv(program, names).splitlines()))
        if [row[:len(released[0])] for row in today] != released:
            yield f"month --csv has changed: {today}"
