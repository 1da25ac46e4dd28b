"""Checks the settings of a release's tools: the commands and keys of sentinel-rules, and the values of the Helm chart."""
import json
import pathlib
import re
import subprocess
import tempfile

import yaml

import target_labels

ROOT = pathlib.Path(__file__).resolve().parents[3]


def sentinel_rules(*words):
    return subprocess.run([ROOT / "alerts/src/sentinel-rules", *words], capture_output=True, text=True, timeout=120)


def commands_of(usage):
    return set(re.findall(r"^  ([a-z][a-z-]+)  ", usage, re.MULTILINE))


def rules_faults(folder):
    for command in sorted(commands_of((folder / "help.txt").read_text()) - commands_of(sentinel_rules("--help").stdout)):
        yield f"the command {command} is gone"
    for path in folder.glob("*.yml"):
        if (ran := sentinel_rules("check", "--settings", path)).returncode:
            yield f"{path.name} is refused: {ran.stderr.strip()}"
    if (folder / "refused-labels.json").exists():
        yield from target_labels.faults(folder / "refused-labels.json")


def refused_alerts(release):
    """Settings may name any alert of the release, also one that has since been merged into another."""
    names = [alert["alert"] for alert in json.loads((release / "alerts.json").read_text())]
    for settings in {"leave_out": names}, {"for": dict.fromkeys(names, "7m")}:
        with tempfile.NamedTemporaryFile("w", suffix=".yml") as file:
            print(yaml.safe_dump(settings), file=file, flush=True)
            if (ran := sentinel_rules("check", "--settings", file.name)).returncode:
                yield f"an alert of {release.name} is refused: {ran.stderr.strip()}"


def lost_values(released, today, path):
    for key, value in released.items():
        if type(today.get(key)) is not type(value):
            yield f"{path}{key} is gone, or has another type"
        elif isinstance(value, dict):
            yield from lost_values(value, today[key], f"{path}{key}.")


def faults(release):
    """Yields the name of a tool, and what it has lost."""
    if (release / "sentinel-rules").exists():
        yield from (("sentinel-rules", text) for text in (*rules_faults(release / "sentinel-rules"), *refused_alerts(release)))
    if (release / "chart-values.yaml").exists():
        released = yaml.safe_load((release / "chart-values.yaml").read_text())
        today = yaml.safe_load((ROOT / "packaging/helm/sentinel-exporters/values.yaml").read_text())
        yield from (("chart", text) for text in lost_values(released, today, ""))
