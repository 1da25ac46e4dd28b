"""Checks that the recorded series of a release are still recorded, with the same labels.

recorded.json of a release lists those that its manuals, dashboards, sentinelctl or stored months use. The labels are those that the
rules produce from its `inputs`, so a series keeps them only if its rule really yields them.
"""
import json
import pathlib
import re
import subprocess
import sys
import tempfile

import manifests

HERE = pathlib.Path(__file__).resolve().parent


def labels_by_name(alerts, names, inputs):
    """Evaluates the rule files below `alerts` for eight minutes. promtool prints the series because the test expects none."""
    test = {"rule_files": [str(path) for path in sorted(alerts.glob("**/*.yml"))], "evaluation_interval": "1m", "tests": [{
        "interval": "1m", "input_series": [{"series": series, "values": f"{value}x8"} for series, value in inputs.items()],
        "promql_expr_test": [{"eval_time": "8m", "expr": name} for name in names]}]}
    with tempfile.NamedTemporaryFile("w", suffix=".yml") as file:
        json.dump(test, file)
        file.flush()
        run = subprocess.run(["promtool", "test", "rules", file.name], capture_output=True, text=True, check=False)
    found = {}
    for name, labels in re.findall(r'\{__name__="([\w:]+)"([^}]*)\}', run.stdout + run.stderr):
        found.setdefault(name, set()).update(re.findall(r'(\w+)="', labels))
    return {name: sorted(labels) for name, labels in found.items()}


def faults(release, alerts):
    """Yields the name of each series that has changed, and how."""
    if not (release / "recorded.json").exists():
        return
    released = json.loads((release / "recorded.json").read_text())
    today = labels_by_name(alerts, released["labels"], released["inputs"])
    for name, labels in released["labels"].items():
        if today.get(name) != labels:
            yield name, f"had the labels {labels}, has {today[name]}" if name in today else "is no longer recorded"


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as assembled:
        releases = manifests.assemble(pathlib.Path(assembled))
        found = [f"{name}: {fault}" for release in releases for name, fault in faults(release, HERE.parents[2] / "alerts")]
    print("\n".join(found) or "all released recorded series are still there")
    sys.exit(bool(found))
