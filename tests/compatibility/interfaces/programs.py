"""Checks an exporter against a release: its flags, variables, metrics, configurations, HTTP paths and the keys of /report."""
import contextlib
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import urllib.error
import urllib.request

import yaml

from json_keys import keys_of
from rig import ROOT
from rig.exporter import Exporter
from rig.host import loopback
from rig.waiting import until

WRAPPER = pathlib.Path(ROOT, "packaging/sentinel-backup-run")
# The exporters start with this state, so that /report has more to say although no server runs.
STATE = pathlib.Path(ROOT, "tests/compatibility/releases/0.10.0-f03fdceb/state")
# The allowed statuses of each path, for POST to /-/reload and GET to the others. /-/ready returns 503 until the first
# polls have finished.
PATHS = {"/": {200}, "/?pause": {200}, "/service": {200}, "/report?brief": {200}, "/runbooks/": {200}, "/runbooks/SiteDown": {200},
         "/metrics": {200}, "/-/healthy": {200}, "/-/ready": {200, 503}, "/-/reload": {200},
         "/health": {200, 503}, "/health/live": {200}, "/health/ready": {200, 503}}


def output(*command, **options):
    run = subprocess.run(command, capture_output=True, text=True, timeout=30, **options)
    return run.returncode, run.stdout + run.stderr


def flags_of(text):  # Maps each flag to whether it needs a value. --list-metrics[=json] does not.
    return {line.split()[0].split("=")[0].split("[")[0]: "=" in line.split()[0].split("[")[0]
            for line in text.splitlines() if line.startswith("  --")}


def names_in(text):
    """Returns the flags and variables that a help text mentions."""
    return set(re.findall(r"--[a-z](?:[\w.-]*\w)?|\b[A-Z]+(?:_[A-Z0-9]+)+\b", text))


def lost_names(released_help, *command):
    lost = names_in(released_help.read_text()) - names_in(output(*command, "--help")[1])
    return [f"{' '.join([*command[1:], '--help'])} no longer lists {name}" for name in lost]


def flag_faults(released_help, program):
    released = flags_of(released_help.read_text())
    today = flags_of(output(program, "--help")[1])
    for flag, takes_value in released.items():
        if today.get(flag) != takes_value:
            yield f"the flag {flag} is gone, or takes its value in another way"
    if len(released) < 10:
        yield "its released flags cannot be read"


def metric_faults(released_metrics, program):
    today = {metric["name"]: metric for metric in json.loads(output(program, "--list-metrics=json")[1])}
    for metric in json.loads(released_metrics.read_text()):
        if metric["name"] not in today:
            yield f"the metric {metric['name']} is gone"
            continue
        for key in ("type", "labels"):
            if today[metric["name"]][key] != metric[key]:
                yield f"{metric['name']}: {key} was {metric[key]}, is {today[metric['name']][key]}"


def refusal_of(program, text):
    """Returns why the program refuses this configuration, if it does. Its variables and the files of its secrets are made up."""
    with tempfile.TemporaryDirectory() as folder:
        config, secret = pathlib.Path(folder, "config.yml"), pathlib.Path(folder, "secret")
        secret.write_text("not-a-real-one\n")
        secret.chmod(0o600)
        pathlib.Path(folder, "shared.yml").write_text("machines: [{name: db1, addresses: [10.0.0.11]}]\n")
        config.write_text(re.sub(r"((?:password|secret_key|access_key|token)_file: )/[\w./-]+", rf"\1{secret}", text))
        given = {variable: str(secret) if variable.endswith("_FILE") else "not-a-real-one"
                 for variable in re.findall(r"\$\{(\w+)\}", re.sub(r"#.*", "", text))}
        status, said = output(program, f"--config.file={config}", "--check-config", env=os.environ | given)
        return said.replace(folder + "/", "").strip() if status else None


def configuration_faults(folder, name, program):
    texts = {kind: (folder / f"{name}.{kind}.yml").read_text() for kind in ("example", "everything", "commented")}
    for place, config in json.loads((folder / f"{name}.manuals.json").read_text()).items():
        texts[place] = yaml.safe_dump(config, sort_keys=False)
    for place, text in texts.items():
        if refusal := refusal_of(program, text):
            # Each error is a fault of its own, so that the exception for one does not hide another.
            errors = [line for line in refusal.splitlines() if ": warning: " not in line]
            yield from (f"the configuration '{place}' is refused: {error}" for error in errors or [refusal])


def status_of(url, method):
    try:
        with urllib.request.urlopen(urllib.request.Request(url, method=method), timeout=10) as reply:
            return reply.status
    except urllib.error.HTTPError as error:
        return error.code


@contextlib.contextmanager
def running(name, program):
    with tempfile.TemporaryDirectory() as scratch:
        state = shutil.copytree(STATE / name, f"{scratch}/state")
        flags = [f"--state.dir={state}", "--web.enable-lifecycle"]
        config = (STATE / f"{name}.yml").read_text()
        with contextlib.closing(Exporter(loopback(pathlib.Path(scratch)), str(program), config, flags, keeps_state=False)) as exporter:
            yield exporter


def report_keys(exporter):
    return set(keys_of(json.loads(exporter.get("/report"))))


def http_faults(released_keys, exporter):
    """Checks the keys that appear while no server responds. ReportJson.KeepsTheReleasedKeys and sentinelctl.py check further ones."""
    missing = set(released_keys.read_text().splitlines())

    def has_all_keys():
        missing.difference_update(report_keys(exporter))
        return not missing

    with contextlib.suppress(TimeoutError):
        until("/report has had each released key", has_all_keys, 60)
    yield from (f"/report has lost the key {key}" for key in missing)
    for path, codes in PATHS.items():
        if (code := status_of(f"http://{exporter.address}{path}", "POST" if path == "/-/reload" else "GET")) not in codes:
            yield f"{path} responds with {code}"


def exporter_faults(release, name, build):
    program = build / f"{name}-exporter"
    yield from flag_faults(release / f"{name}.help", program)
    yield from lost_names(release / f"{name}.help", program)
    yield from metric_faults(release / f"{name}.metrics.json", program)
    yield from configuration_faults(release / "config", name, program)
    with running(name, program) as exporter:
        yield from http_faults(release / f"{name}.report-keys", exporter)
