"""Generates the rule tests of the tickets that fire on an exporter's judgement, from their tables in alerts/src/rule_sources.

Each example begins, waits, fires and ends. Whether the exporter judges rightly is for the tests of its verdict.
"""
import functools
import json
import pathlib
import re
import sys
from collections.abc import Iterator, Mapping
from typing import Any

HERE = pathlib.Path(__file__).resolve().parent
sys.path.append(str(HERE.parents[1] / "alerts/src"))
from rule_compiler.rule import SEVERITIES, RuleFile  # noqa: E402
from rule_compiler.schedule import seconds  # noqa: E402
from rule_compiler.settings import Settings  # noqa: E402
from rule_installer.suite import sources  # noqa: E402
from rule_sources.judged import Example, Judged  # noqa: E402

VETO = -1
EVALUATION_S = 15


def _series(ticket: Judged, labels: Mapping[str, str], values: str) -> dict[str, str]:
    more = "".join(f",{label}={json.dumps(value)}" for label, value in labels.items())
    return {"series": ticket.series.replace("}", more + "}"), "values": values}


def _expected(file: RuleFile, ticket: Judged, example: Example) -> dict[str, Any]:
    fixed = {"severity": SEVERITIES[ticket.priority], "priority": ticket.priority, "component": file.component, "site": ticket.site}
    added = {label: re.sub(r"{{ \$labels\.(\w+) }}", lambda found: example.labels.get(found[1], ""), text)
             for label, text in (fixed | ticket.labels).items()}
    texts = {"summary": example.summary, "description": example.description}
    return {"exp_labels": {label: value for label, value in {**example.labels, **added}.items() if value},
            "exp_annotations": {name: text for name, text in texts.items() if text}}


def _test(file: RuleFile, ticket: Judged, example: Example) -> dict[str, Any]:
    """A ticket with a veto has the condition from the start, and a second exporter overrules it at first."""
    wait_s = seconds(ticket.for_)
    interval_s = 15 if wait_s < 3600 else 300
    begin_s = 4 * interval_s
    fires_s = begin_s + wait_s
    ends_s = fires_s + begin_s
    before, during = begin_s // interval_s, (ends_s - begin_s) // interval_s
    value = f"{example.value:f}"

    def of(instance: str, values: str, target: str = "1") -> dict[str, str]:
        return _series(ticket, {**example.labels, "instance": instance, **({"fingerprint": target} if ticket.is_apart else {})}, values)

    if ticket.has_veto:
        series = [of("a", f"{value}x{before + during - 1} {VETO}x40"), of("b", f"{VETO}x{before - 1} stale")]
    else:
        series = [of("a", f"_x{before} {value}x{during - 1} stale"), of("b", f"_x{before} 0x{during - 1} stale")]
    if ticket.is_apart:
        series.append(of("namesake", f"{VETO}x{before + during + 40}", target="2"))
    series += [{"series": quoted, "values": f"1x{before + during}"} for quoted in example.quoted]
    moments = ((fires_s - EVALUATION_S, []), (fires_s, [_expected(file, ticket, example)]),
               (ends_s + seconds(ticket.keep) + EVALUATION_S, []))
    return {"name": f"{ticket.name}: {example.summary}", "interval": f"{interval_s}s", "input_series": series,
            "alert_rule_test": [{"eval_time": f"{at_s}s", "alertname": ticket.name, "exp_alerts": alerts} for at_s, alerts in moments]}


def _as_yaml(test: dict[str, Any]) -> str:
    """rules.py finds the name of a test, and those of its alerts, in the text."""
    lines = "\n    ".join(f"{key}: {json.dumps(value, ensure_ascii=False)}" for key, value in test.items())
    return "  - " + re.sub(r'"alertname": "(\w+)"', r"alertname: \1", lines) + "\n"


@functools.cache
def _texts() -> dict[str, str]:
    texts = {}
    for file, rules in sources(Settings()):
        if tests := [_test(file, rule, example) for rule in rules if isinstance(rule, Judged) for example in rule.examples]:
            head = f"rule_files: [../../alerts/{file.path}, addresses.rules]\nevaluation_interval: {EVALUATION_S}s\ntests:\n"
            texts[f"{file.prefix}_judged"] = head + "".join(map(_as_yaml, tests))
    return texts


class GeneratedFile(pathlib.PosixPath):
    """A file of tests that exists only in memory."""

    def read_text(self, *_: Any, **__: Any) -> str:
        return _texts()[self.name]


def generated_files() -> Iterator[pathlib.Path]:
    return (GeneratedFile(HERE / name) for name in _texts())
