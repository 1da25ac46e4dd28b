"""Checks the settings of a release's tools: the commands and keys of sentinel-rules, and the values of the Helm chart."""
import json
import pathlib
import re
import subprocess
import tempfile

import yaml

from alert_rules import described_alerts

ROOT = pathlib.Path(__file__).resolve().parents[3]


def sentinel_rules(*words):
    return subprocess.run([ROOT / "alerts/src/sentinel-rules", *words], capture_output=True, text=True, timeout=120)


def commands_of(usage):
    return set(re.findall(r"^  ([a-z][a-z-]+)  ", usage, re.MULTILINE))


def rules_faults(release):
    folder = release / "sentinel-rules"
    for command in sorted(commands_of((folder / "help.txt").read_text()) - commands_of(sentinel_rules("--help").stdout)):
        yield f"the command {command} is gone"
    for path in folder.glob("*.yml"):
        if (ran := sentinel_rules("check", "--settings", path)).returncode:
            yield f"{path.name} is refused: {ran.stderr.strip()}"
    yield from refused_alerts(release)


def refused_alerts(release):
    """Settings may name any alert of the release. One that is gone is a break already, and would hide the others here."""
    names = sorted({alert["alert"] for alert in json.loads((release / "alerts.json").read_text())}
                   & {alert["alert"] for alert in described_alerts()})
    for settings in {"leave_out": names}, {"for": dict.fromkeys(names, "7m")}:
        with tempfile.NamedTemporaryFile("w", suffix=".yml") as file:
            print(yaml.safe_dump(settings), file=file, flush=True)
            if (ran := sentinel_rules("check", "--settings", file.name)).returncode:
                yield f"an alert is refused: {ran.stderr.strip()}"


def lost_values(released, today, path):
    for key, value in released.items():
        if type(today.get(key)) is not type(value):
            yield f"{path}{key} is gone, or has another type"
        elif isinstance(value, dict):
            yield from lost_values(value, today[key], f"{path}{key}.")


def chart_faults(path):
    today = yaml.safe_load((ROOT / "packaging/helm/sentinel-exporters/values.yaml").read_text())
    return lost_values(yaml.safe_load(path.read_text()), today, "")
