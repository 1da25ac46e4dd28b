"""Checks that targets may have every label that sentinel-rules accepts, whatever the exporters now use.

refused-labels.json lists the labels that it may refuse with each exporter. The exporters' golden pages are scraped
from targets with all other labels of today's exporters and rules, and must raise the same alerts as without them."""
import contextlib
import io
import json
import pathlib
import re
import subprocess
import sys
import tempfile

from rules import FAST_GO, ROOT

sys.path.append(str(ROOT / "alerts/src"))
from rule_compiler.settings import EXPORTERS, SettingsError, read_settings  # noqa: E402
from rule_installer import suite  # noqa: E402

LABEL = re.compile(r'(\w+)=("(?:\\.|[^"\\])*")')


def scraped(exporter, target_labels, honor_labels):
    """Yields the series of the golden page as Prometheus stores them."""
    page = (ROOT / f"tests/exporters/{exporter}/golden.prom").read_text()
    for name, text, value in re.findall(r"^(\w+)(\{.*\})? ([-\d.e+]+)$", page, re.MULTILINE):
        labels = {label: quoted for label, quoted in LABEL.findall(text) if quoted != '""'}
        for label, wanted in (target_labels | {"job": exporter, "instance": "a"}).items():
            if label in labels and not honor_labels:
                labels[f"exported_{label}"] = labels.pop(label)
            labels.setdefault(label, f'"{wanted}"')
        yield {"series": name + "{" + ",".join(map("=".join, labels.items())) + "}", "values": f"{float(value):f}"}


def write_rules(folder, exporter, labels, kept):
    """Writes the exporter's rules for the targets with these labels. Raises SettingsError."""
    path = folder / f"{labels['env']}.yml"
    selector = ",".join(f'{label}="{value}"' for label, value in labels.items())
    path.write_text(json.dumps({"exporters": [exporter], "keep_labels": kept, "selector": selector}))
    with contextlib.redirect_stderr(io.StringIO()):
        settings = read_settings(path, suite.known())
    path.write_text(suite.rule_files(settings)[f"{exporter}.yml"])
    return path.name


def promtool_test(folder, exporter, refused):
    page = (ROOT / f"tests/exporters/{exporter}/golden.prom").read_text()
    used = {label for label, _ in LABEL.findall(page)} | set(suite.known().labels[exporter])
    # A label that begins with exported_ would itself clash with the labels that Prometheus renames.
    accepted = sorted(label for label in used - set(refused[exporter]) if not label.startswith("exported_"))
    kept = [label for label in accepted if all(label not in labels for labels in refused.values())]
    plain, clashing = {"env": "plain"}, {"env": "clashing"} | dict.fromkeys(accepted, "mine")

    def same(matchers, honor_labels):
        first, second = (f'count by (alertname) (ALERTS{{env="{env}",{matchers}}})' for env in ("plain", "clashing"))
        return {"name": f"honor_labels: {honor_labels}",
                "input_series": [*scraped(exporter, plain, False), *scraped(exporter, clashing, honor_labels)],
                "promql_expr_test": [
                    {"expr": f"{first} != {second} or ({first} unless {second}) or ({second} unless {first})", "eval_time": "1m"},
                    {"expr": 'group(ALERTS{env="plain"})', "eval_time": "1m", "exp_samples": [{"labels": "{}", "value": 1}]}]}

    return {"rule_files": [write_rules(folder, exporter, plain, []), write_rules(folder, exporter, clashing, kept)],
            "evaluation_interval": "1m",
            "tests": [same('priority!=""', honor_labels=False), same('priority=~"P0|P1"', honor_labels=True)]}


def faults(path):
    refused = json.loads(path.read_text())
    for exporter in EXPORTERS:
        with tempfile.TemporaryDirectory() as scratch:
            test = pathlib.Path(scratch) / "test.yml"
            try:
                test.write_text(json.dumps(promtool_test(test.parent, exporter, refused)))
            except SettingsError as error:
                yield f"a label that was accepted with {exporter} is refused: {error}"
                continue
            ran = subprocess.run(["promtool", "test", "rules", test], capture_output=True, text=True, env=FAST_GO, timeout=300)
            if ran.returncode:
                yield f"labels of the targets change the alerts of {exporter}: {ran.stdout}{ran.stderr}"
