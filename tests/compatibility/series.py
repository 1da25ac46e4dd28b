"""Checks that the series which a release's rules recorded are still recorded, with the same labels.

The file lists the labels that the rules produce from its `inputs`, so a series keeps them only if its rule really yields them.
A series that these inputs do not produce has null, and must only keep its name.
"""
import json
import pathlib
import re
import subprocess
import tempfile

ALERTS = pathlib.Path(__file__).resolve().parents[2] / "alerts"


def recorded_names():
    return {name for path in ALERTS.glob("**/*.yml") for name in re.findall(r'- record: "?([\w:]+)', path.read_text())}


def labels_by_name(names, inputs):
    """Evaluates the rule files for eight minutes. promtool prints the series because the test expects none."""
    test = {"rule_files": [str(path) for path in sorted(ALERTS.glob("**/*.yml"))], "evaluation_interval": "1m", "tests": [{
        "interval": "1m", "input_series": [{"series": series, "values": f"{value}x8"} for series, value in inputs.items()],
        "promql_expr_test": [{"eval_time": "8m", "expr": name} for name in names]}]}
    with tempfile.NamedTemporaryFile("w", suffix=".yml") as file:
        json.dump(test, file)
        file.flush()
        run = subprocess.run(["promtool", "test", "rules", file.name], capture_output=True, text=True, timeout=600)
    found = {}
    for name, labels in re.findall(r'\{__name__="([\w:]+)"([^}]*)\}', run.stdout + run.stderr):
        found.setdefault(name, set()).update(re.findall(r'(\w+)="', labels))
    return {name: sorted(labels) for name, labels in found.items()}


def record(path, names):
    inputs = json.loads(path.read_text())["inputs"]
    labels = labels_by_name(names, inputs)

    def lines(entries):
        return "{\n" + ",\n".join(f"  {json.dumps(key)}: {json.dumps(value)}" for key, value in sorted(entries.items())) + "\n }"

    path.write_text(f'{{\n "labels": {lines({name: labels.get(name) for name in names})},\n "inputs": {lines(inputs)}\n}}\n')


def faults(path):
    released = json.loads(path.read_text())
    names, today = recorded_names(), labels_by_name(released["labels"], released["inputs"])
    for name, labels in released["labels"].items():
        if name not in names:
            yield f"{name} is no longer recorded"
        elif labels is not None and today.get(name) != labels:
            yield f"{name} had the labels {labels}, has {today.get(name, 'no samples')}"
