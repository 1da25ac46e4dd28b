"""From scrapes to pages in simulated time: promtool evaluates the rules, and a model of Alertmanager sends the pages."""
import argparse
import functools
import json
import pathlib
import re
import subprocess
import sys
import tempfile
from typing import Callable, Iterable, NamedTuple, Optional

import yaml

from installations import Target

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path += [str(ROOT / "tests/alerts"), str(ROOT / "tests")]
from changes import differs, selected  # noqa: E402
from rig import suite  # noqa: E402
from rules import FAST_GO, groups_in, records_in  # noqa: E402

STEP_S = 15
LABEL = re.compile(r'(\w+)="((?:\\.|[^"\\])*)"')
EXAMPLE_FILE = ROOT / "packaging/examples/alertmanager.yml"
EXAMPLE = yaml.safe_load(EXAMPLE_FILE.read_text(encoding="utf-8"))


class Alert(NamedTuple):
    labels: dict[str, str]
    summary: str


class Notification(NamedTuple):
    at: int
    alerts: list[Alert]
    new: list[Alert]


def command_line(manual: Optional[str]) -> argparse.ArgumentParser:
    """Returns a parser with the options of `select`."""
    parser = suite.command_line(manual)
    parser.add_argument("--changed", action="store_true", help="only the cases that the change can affect (see tests/alerts/changes.py)")
    return parser


def select(options: argparse.Namespace, cases: Iterable[str], rules_for: Callable[[str, pathlib.Path], object],
           inputs: Iterable[pathlib.Path]) -> list[str]:
    """Returns the chosen cases. If --changed leaves none, it ends the program.

    `rules_for` returns the rules that a case takes from a folder. `inputs` are the other files that the cases read."""
    if options.changed:
        cases = selected("cases", list(cases), [lambda case: differs(functools.partial(rules_for, case))], [EXAMPLE_FILE, *inputs])
        if not cases:
            sys.exit(0)
    return suite.select(options, cases)


def seconds(duration: str) -> int:
    return sum(int(number) * {"s": 1, "m": 60, "h": 3600}[unit] for number, unit in re.findall(r"(\d+)([smh])", duration))


def scraped(series: str, target: dict[str, str], honor_labels: bool) -> str:
    """Returns the series with the target's labels, as Prometheus stores it."""
    own = dict(LABEL.findall(series))
    labels = target | own if honor_labels else {f"exported_{name}" if name in target else name: value
                                                for name, value in own.items()} | target
    return series.partition("{")[0] + "{" + ",".join(f'{name}="{value}"' for name, value in labels.items()) + "}"


def scrapes(pages: list[dict[str, float]], times: range, target: Target, exporter: str, read: set[str]) -> list[dict[str, str]]:
    """Returns promtool's input series for the pages that the target served at these times, with only the metrics in `read`."""
    pages = [{"up": 0} if "up" in page else page | {"up": 1, "sentinel_exporter_time_seconds": at}
             for at, page in zip(times, pages)]
    return [{"series": scraped(series, target.labels_of(exporter), target.honor_labels),
             "values": " ".join(f"{page[series]:f}" if series in page else "stale" for page in pages)}
            for series in set().union(*pages) if series.partition("{")[0] in read]


def groups_of(path: pathlib.Path) -> list[dict]:
    return groups_in(path.read_text(encoding="utf-8"))


def needed(rules: list[dict], alerts: set[str], is_renamed: bool) -> list[dict]:
    """Returns the rules of these alerts, and the earlier recording rules that they read."""
    kept, read = [], set()
    for rule in reversed(rules):
        if rule.get("alert") in alerts or rule.get("record") in read or is_renamed and rule.get("record", "").startswith("ha_"):
            kept.insert(0, rule)
            read |= records_in(str(rule))
    return kept


def evaluated(groups: list[dict], names: set[str], series: list[dict[str, str]], times: range,
              promtool: str) -> dict[int, list[Alert]]:
    """Returns the named alerts at each evaluation. The generated test expects none, so that promtool prints all of them."""
    test = {"rule_files": ["rules.yml"], "evaluation_interval": f"{STEP_S}s",
            "group_eval_order": [group["name"] for group in groups],  # The corrected copies come last, which is the worst case.
            "tests": [{"interval": f"{STEP_S}s", "input_series": series,
                       "alert_rule_test": [{"eval_time": f"{at}s", "alertname": name} for at in times for name in names]}]}
    with tempfile.TemporaryDirectory() as folder:
        for name, content in (("rules.yml", {"groups": groups}), ("test.yml", test)):
            pathlib.Path(folder, name).write_text(json.dumps(content, ensure_ascii=False), encoding="utf-8")
        run = subprocess.run([promtool, "test", "rules", f"{folder}/test.yml"],
                             capture_output=True, text=True, check=False, env=FAST_GO)
    before, *reports = re.split(r"^ +alertname: \w+, time: (\w+), *$", run.stdout + run.stderr, flags=re.M)
    if run.returncode and not reports or re.search(r"rule: .*, err: |error expanding template", before + "".join(reports)):
        raise RuntimeError((run.stdout + run.stderr)[-2000:])
    alerts: dict[int, list[Alert]] = {at: [] for at in times}
    for at, report in zip(reports[::2], reports[1::2]):
        for labels, annotations in re.findall(r"Labels:(.*)\n *Annotations:(.*)", report):
            alerts[seconds(at)].append(Alert(dict(LABEL.findall(labels)), dict(LABEL.findall(annotations))["summary"]))
    return alerts


def matches(alert: Alert, matchers: list[str]) -> bool:
    def holds(label: str, operator: str, value: str) -> bool:
        return bool(re.fullmatch(value if "~" in operator else re.escape(value), alert.labels.get(label, ""))) != ("!" in operator)

    return all(holds(*re.fullmatch(r'(\w+)([=!~]+)"(.*)"', matcher).groups()) for matcher in matchers)


def is_inhibited(alert: Alert, others: list[Alert], config: dict) -> bool:
    return any(matches(alert, rule["target_matchers"]) and matches(other, rule["source_matchers"])
               and not (matches(alert, rule["source_matchers"]) and matches(other, rule["target_matchers"]))
               and all(alert.labels.get(label) == other.labels.get(label) for label in rule.get("equal", []))
               for rule in config["inhibit_rules"] for other in others)


def notifications_of(alerts: dict[int, list[Alert]], config: dict, receiver: str) -> list[Notification]:
    """A group notifies after its group_wait, and again whenever it has an alert that it has not sent. Alertmanager would wait for
    the next group_interval, which may come at any time."""
    notifications, since, sent = [], {}, {}
    for at, now in alerts.items():
        groups = {}
        for alert in now:
            route = config["route"] | next((one for one in config["route"]["routes"] if matches(alert, one["matchers"])), {})
            if route["receiver"] == receiver:
                key = (route["group_wait"], *(alert.labels.get(label) for label in route["group_by"]))
                groups.setdefault(key, []).append(alert)
        since = {key: since.get(key, at) for key in groups}
        sent = {key: sent.get(key, []) for key in groups}
        for key, group in groups.items():
            due = [alert for alert in group if not is_inhibited(alert, now, config)]
            new = [alert for alert in due if alert.labels not in sent[key]]
            if at - since[key] >= seconds(key[0]) and new:
                sent[key] += [alert.labels for alert in new]
                notifications.append(Notification(at, due, new))
    return notifications


def pages_of(alerts: dict[int, list[Alert]], config: dict) -> list[tuple[str, str]]:
    """Returns the name and the text of each page."""
    def page(due: list[Alert]) -> tuple[str, str]:
        names = {alert.labels["alertname"] for alert in due}
        return names.pop() if len(names) == 1 else "", ". ".join(sorted(alert.summary for alert in due))

    return [page(one.alerts) for one in notifications_of(alerts, config, "page")]
