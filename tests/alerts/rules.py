"""What these scripts share: the rules, their tests, the programs' causes, and what a PromQL expression names."""
import functools
import json
import os
import pathlib
import re
import subprocess
from typing import Any, Callable, NamedTuple

import yaml

from judged_tests import generated_files

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parent.parent
ALERTS = ROOT / "alerts"
ADDRESSES = HERE / "addresses.rules"
DESCRIPTIONS = HERE / "descriptions.yml"
BUILD = pathlib.Path(os.environ.get("BUILD_DIR", ROOT / "build-test")).resolve()
EXPORTERS = ("postgres-ha", "redis-sentinel", "pihole", "site-probe", "backup-status")

# For promtool, whose small heap is otherwise collected so often that it takes a quarter of the time.
# It evaluates one rule at a time, so further threads would only spin.
FAST_GO = os.environ | {"GOGC": "500", "GOMAXPROCS": "1"}

KEYWORDS = set("and or unless by without on ignoring group_left group_right bool offset".split())


def rule_files():
    return sorted(ALERTS.glob("**/*.yml"))


@functools.cache
def groups_in(text):
    return yaml.load(text, getattr(yaml, "CSafeLoader", yaml.SafeLoader))["groups"]


def name_of(rule):
    return rule.get("alert") or rule["record"]


def rules_of(path):
    """The rules of a file, in order, with the name of their group."""
    return [(group["name"], rule) for group in groups_in(path.read_text()) for rule in group["rules"]]


@functools.cache
def causes_of(exporter: str) -> list[dict[str, str]]:
    """What the built program prints for --list-causes."""
    program = BUILD / f"{exporter}-exporter"
    if not program.exists():
        raise SystemExit(f"{program} is missing: build it, or set BUILD_DIR to the folder that has it")
    listed = subprocess.run([program, "--list-causes"], check=True, stdout=subprocess.PIPE, timeout=60)
    return list(json.loads(listed.stdout))


def bare(expression):
    """The expression without strings, label matchers and ranges: they name no metric."""
    expression = re.sub(r'"(\\.|[^"\\])*"', '""', expression)
    return re.sub(r"\{[^}]*\}|\[[^\]]*\]", "", expression)


def metrics_of(expression):
    """The names of the metrics and records that an expression reads."""
    text = re.sub(r"\b(by|without|on|ignoring|group_left|group_right)\s*\([^)]*\)", " ",
                  bare(expression))
    names = re.findall(r"[A-Za-z_:][A-Za-z0-9_:]*(?!\s*\()\b", re.sub(r"\b\d\w*", " ", text))
    called = set(re.findall(r"([A-Za-z_]\w*)\s*\(", text))
    return {name for name in names if name not in KEYWORDS | called}


def test_files():
    return [*sorted(HERE.glob("*_test.yml")), *generated_files()]


def rules_read_by(path):
    """The rule files of a file of tests."""
    names = re.search(r"^rule_files: \[(.*)\]", path.read_text(), re.M)[1].split(", ")
    return [HERE / name for name in names if name != ADDRESSES.name]


def tests_in(text):
    """A file of tests: its head, for a rule file of that name, and the text of each test. (Read as YAML, 0x40 is 64.)"""
    head, *tests = re.split(r"^(?=  - name:)", text, flags=re.M)
    addresses = f", {ADDRESSES}" if f"{ADDRESSES.name}]" in head else ""
    return lambda rules: re.sub(r"(?<=^rule_files: \[).*(?=\])", rules + addresses, head, flags=re.M), tests


class RuleTest(NamedTuple):
    """tests_in() explains the head and the text."""
    path: pathlib.Path
    name: str
    head: Callable[[str], str]
    text: str


def rule_tests() -> list[RuleTest]:
    files = {path: tests_in(path.read_text()) for path in test_files()}
    return [RuleTest(path, f"{path.stem}-{number}", head, text) for path, (head, texts) in files.items() for number, text in enumerate(texts)]


def as_strings(text: str) -> Any:
    """Reads YAML without converting its scalars, so that the samples 0x40 do not become 64."""
    return yaml.load(text, getattr(yaml, "CBaseLoader", yaml.BaseLoader))


@functools.cache
def usual_descriptions() -> dict[str, str]:
    return dict(as_strings(DESCRIPTIONS.read_text()))


@functools.cache
def committed_annotations() -> dict[tuple[str, str], dict[str, str]]:
    """By alert and component, because several exporters have an alert of the same name."""
    return {(rule["alert"], rule["labels"]["component"]): rule["annotations"]
            for path in rule_files() for _, rule in rules_of(path) if "alert" in rule}


def without_link(description: str) -> str:
    return description.partition('{{ with query "sentinel:links')[0]


def annotations_of(alert: str, labels: dict[str, str]) -> dict[str, str]:
    """The annotations that a test need not state, with the addresses of addresses.rules."""
    committed = committed_annotations().get((alert, labels.get("component", "")))
    if committed is None:
        raise SystemExit(f"{alert}: there is no such alert with the component {labels.get('component')}")
    description = without_link(committed["description"])
    dashboard = committed["dashboard_url"].partition("/d/")[2].removesuffix("{{ end }}")
    dashboard = re.sub(r'{{ if match "(.*)" \$labels\.service }}(.*){{ end }}',
                       lambda choice: choice[2] if re.search(choice[1], labels.get("service", "")) else "", dashboard)
    # A link that selects by a label which the alert lacks keeps its template here, so the test fails.
    dashboard = re.sub(r"{{ \$labels\.(\w+) }}", lambda label: labels.get(label[1], label[0]), dashboard)
    return {"description": usual_descriptions().get(alert, "") if "{{" in description else description,
            "runbook_url": f"http://exporter/runbooks/{alert}.md",
            "dashboard_url": f"http://grafana/d/{dashboard}",
            "status_url": "http://exporter/"}


def with_annotations(text: str) -> str:
    """Completes a file of tests for promtool, which compares all annotations of an alert."""
    file = json.loads(json.dumps(as_strings(text)))  # An alias becomes a copy, so that no alert is completed twice.
    for test in file["tests"]:
        for moment in test.get("alert_rule_test", []):
            for alert in moment.get("exp_alerts", []):
                notes = annotations_of(moment["alertname"], alert["exp_labels"]) | alert["exp_annotations"]
                if alert["exp_labels"]["severity"] == "critical" and notes["runbook_url"]:
                    notes["description"] += " " + notes["runbook_url"]
                alert["exp_annotations"] = notes
        for query in test.get("promql_expr_test", []):
            for sample in query.get("exp_samples", []):
                sample["value"] = float(sample["value"])
    return json.dumps(file, ensure_ascii=False)


def alerts_in(test):
    """The alerts that the text of a test says something on: by name, or the tests would run without their rules."""
    named = re.findall(r'alertname(?:: |=~?")([^"\n},]+)', test)
    if vague := [names for names in named if not re.fullmatch(r"[\w|]+", names)]:
        raise SystemExit(f"{vague[0]}: a test has to name its alerts")
    return set("|".join(named).split("|")) - {""}


def reduced(rules, test):
    """Only the rules that the text of a test names, and the records behind them, but for those that it tells itself as
    series: it saves most of the time."""
    by_name = {rule.get("alert") or rule["record"]: rule for group in groups_in(rules) for rule in group["rules"]}
    needed, names, told = set(), alerts_in(test) | records_in(test), set(re.findall(r"series: '([a-z]+:\w+)\{", test))
    if "exported_service" in test:
        names |= {name for name in by_name if name.startswith("ha_")}
    while names := (names & by_name.keys()) - needed - told:
        needed |= names
        names = set().union(*(records_in(str(by_name[name])) for name in names))
    copies_first = sorted(by_name, key=lambda name: not name.startswith("ha_"))
    return json.dumps({"groups": [{"name": "needed", "rules": [by_name[name] for name in copies_first if name in needed]}]})


def records_in(text):
    return set(re.findall(r"\b[a-z]+:[a-z_][\w:]+", text))
