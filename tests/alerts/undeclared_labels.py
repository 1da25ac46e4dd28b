"""Checks the committed rules and dashboards on targets with labels that no settings name.

If a target has a label of the exporter, Prometheus renames the exporter's to exported_LABEL, unless it honours labels. Either
ExporterLabelsRenamed reports that, or nothing may change."""
import collections
import json
import pathlib
import re
import subprocess
import tempfile
from typing import Any, Iterator

from rules import ALERTS, EXPORTERS, FAST_GO, ROOT, metrics_of, rule_files, rules_of
from target_labels import scraped

# These describe no machine, team or application, so targets are not expected to have them.
NO_TARGET_HAS = set("""active_value after by cause cause_alert cause_level collector effect fingerprint from gone holder is result run_id
    seq server_version setting successor successor_value system_identifier target_site tls_server to transport who""".split())
USUAL_ON_TARGETS = set("app cluster host hostname level location machine name node region role stage tier type version zone".split())
Catalogue = dict[str, dict[str, list[str]]]  # The labels of each metric of each exporter.


def catalogue_of(build: pathlib.Path) -> Catalogue:
    def listed(exporter: str) -> Any:
        return json.loads(subprocess.check_output([build / f"{exporter}-exporter", "--list-metrics=json"], timeout=60))
    return {exporter: {metric["name"]: metric["labels"] for metric in listed(exporter)} for exporter in EXPORTERS}


def reported_labels(exporter: str) -> set[str]:
    alert = next(rule for _, rule in rules_of(ALERTS / f"{exporter}.yml") if rule.get("alert") == "ExporterLabelsRenamed")
    return set(re.findall(r'exported_(\w+)(?:!=|=~)"', alert["expr"]))


def queries() -> Iterator[tuple[str, str, str, list[str]]]:
    """Yields the name, the expression and the texts of each rule and panel, and the exporters whose series it may read."""
    for path in rule_files():
        for _, rule in rules_of(path):
            yield (rule.get("alert") or rule["record"], rule["expr"], " ".join(rule.get("annotations", {}).values()),
                   [path.stem] if path.stem in EXPORTERS else list(EXPORTERS))
    for path in sorted(ROOT.glob("dashboards/*.json")):
        rows = json.loads(path.read_text())["panels"]
        for panel in (one for row in rows for one in (row, *row.get("panels", []))):
            for target in panel.get("targets", []):
                yield f"the panel {panel['title']}", target.get("expr", ""), target.get("legendFormat", ""), list(EXPORTERS)


def unguarded_labels(catalogue: Catalogue) -> Iterator[str]:
    """Finds each query that reads a label of an exporter which is neither reported nor also read as exported_LABEL."""
    reported = {exporter: reported_labels(exporter) for exporter in EXPORTERS}
    readers = collections.defaultdict(set)
    for name, expression, texts, exporters in queries():
        read = set(re.findall(r'(\w+)(?:=|!=|!~|[,)"])', expression)) | set(re.findall(r"(?:\$labels\.|\{\{)(\w+)", texts))
        for exporter in exporters:
            own = {label for metric in metrics_of(expression) for label in catalogue[exporter].get(metric, [])}
            for label in own & read - reported[exporter] - NO_TARGET_HAS:
                if f"exported_{label}" not in re.findall(r"\w+", expression):
                    readers[label].add(name)
    for label, names in sorted(readers.items()):
        yield f"a target label {label} would change {', '.join(sorted(names))}: read it with with_own() of alerts/src/rule_compiler/rule.py"


def promtool_test(catalogue: Catalogue) -> dict[str, Any]:
    """The golden pages must raise the same alerts, with the same labels, from plain targets and from labelled ones."""
    own = {label for metrics in catalogue.values() for labels in metrics.values() for label in labels}
    reported = {exporter: reported_labels(exporter) for exporter in EXPORTERS}
    harmless = own - NO_TARGET_HAS - set().union(*reported.values()) | USUAL_ON_TARGETS | {"kind"}
    labelled = 'ALERTS{env="labelled"}'
    for label in sorted(harmless):  # An alert may pass a label of its target on.
        labelled = f'label_replace({labelled}, "{label}", "", "{label}", "mine")'
    plain = 'ALERTS{env="plain"}'
    lacks = "unless ignoring (env, exporter_env)"

    def same(honor_labels: bool) -> dict[str, Any]:
        series = []
        for exporter in EXPORTERS:
            labels = harmless if honor_labels else harmless - reported[exporter]
            series += scraped(exporter, {"env": "plain"}, False)
            series += scraped(exporter, {"env": "labelled"} | dict.fromkeys(sorted(labels), "mine"), honor_labels)
        return {"name": f"honor_labels: {honor_labels}", "input_series": series, "promql_expr_test": [
            {"expr": f"({plain} {lacks} {labelled}) or ({labelled} {lacks} {plain})", "eval_time": "1m"},
            {"expr": 'group by (name) (ALERTS{env="labelled",alertname="ConfigurationUnmatched"})', "eval_time": "1m",
             "exp_samples": [{"labels": '{name="db1"}', "value": 1}]}]}

    return {"rule_files": [str(path) for path in ALERTS.glob("*.yml")], "evaluation_interval": "1m",
            "tests": [same(honor_labels=False), same(honor_labels=True)]}


def faults(build: pathlib.Path) -> Iterator[str]:
    catalogue = catalogue_of(build)
    yield from unguarded_labels(catalogue)
    with tempfile.TemporaryDirectory() as scratch:
        test = pathlib.Path(scratch) / "test.yml"
        test.write_text(json.dumps(promtool_test(catalogue)))
        ran = subprocess.run(["promtool", "test", "rules", test], capture_output=True, text=True, env=FAST_GO, timeout=300)
    if ran.returncode:
        yield f"labels of the targets change the alerts: {ran.stdout}{ran.stderr}"
