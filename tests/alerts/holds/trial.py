"""Evaluates the rules over many small installations at once, each in an environment of its own."""
import concurrent.futures
import functools
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import NamedTuple, Optional

from faults import HEALTHY, Fault, Value, age

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1]))
from changes import differs  # noqa: E402
from rules import FAST_GO, groups_in, name_of, records_in  # noqa: E402

STEP_S = 30
AT_ONCE = 25  # With many more trials, a rule would exceed the samples that promtool allows.


class Event(NamedTuple):
    fault: Fault
    service: str
    site: str
    began: int


class Trial(NamedTuple):
    events: Sequence[Event]
    queries: Mapping[str, str]  # By a name for the results.
    exporters_restart: bool = False  # At the end of the pause, they date the open outages anew.


# When each query first had a result, by the query's name and the result's label `alertname`.
Results = dict[tuple[str, str], int]


def _value(value: Value, began: int, now: int) -> Optional[float]:
    return value(began, now) if callable(value) else value


def _samples(trial: Trial, times: range, pause: range) -> dict[str, list[Optional[float]]]:
    """A later fault replaces the values of an earlier one, but an outage that is already open keeps its age."""
    samples: dict[str, list[Optional[float]]] = {}
    for fault, service, site, began in (Event(HEALTHY, "", "", 0), *trial.events):
        for series, healthy, failed in fault:
            series = series.replace("$", service).replace("@", site)
            values = samples.setdefault(series, [_value(healthy, began, now) for now in times])
            for index, now in enumerate(times):
                if now >= began:
                    values[index] = max(age(began, now), values[index] or 0) if failed is age else _value(failed, began, now)
    for series, values in samples.items():
        if trial.exporters_restart and series.startswith("ha_open_outage_seconds"):
            values[:] = [min(value, now - pause.stop) if value and now >= pause.stop else value for now, value in zip(times, values)]
    return {series: [None if now in pause else value for now, value in zip(times, values)] for series, values in samples.items()}


def _notation(values: Sequence[Optional[float]]) -> str:
    return " ".join(f"{value:g}" if value is not None else "_" if before is None else "stale" for before, value in zip([None, *values], values))


def _input_series(trials: Sequence[Trial], times: range, pause: range) -> list[dict[str, str]]:
    return [{"series": f'{series[:-1]},env="{number}"}}' if "{" in series else f'{series}{{env="{number}"}}',
             "values": _notation(values)}
            for number, trial in enumerate(trials) for series, values in _samples(trial, times, pause).items()]


@functools.cache
def _names_in(expression: str, alerts: frozenset[str]) -> set[str]:
    """The records that the expression reads, and those of these alerts."""
    patterns = set(re.findall(r'alertname=~?"([^"]+)"', expression))
    return records_in(expression) | {name for name in alerts for pattern in patterns if re.fullmatch(pattern, name)}


def _needed(files: Iterable[str], queries: Iterable[str]) -> list[dict]:
    """Leaves out the rules that these queries do not depend on, and the tickets and corrected copies that no rule reads."""
    rules = [rule for text in files for group in groups_in(text) for rule in group["rules"] if ":" in rule.get("record", ":")]
    alerts = frozenset(rule["alert"] for rule in rules if "alert" in rule)
    names: set[str] = set()
    expressions = list(queries)
    while further := set().union(*(_names_in(expression, alerts) for expression in expressions)) - names:
        names |= further
        expressions = [rule["expr"] for rule in rules if name_of(rule) in further]
    return [{key: value for key, value in rule.items() if key != "annotations"} for rule in rules if name_of(rule) in names]


@functools.cache
def files_in(folder: pathlib.Path) -> list[str]:
    return [path.read_text() for path in sorted(folder.glob("**/*.yml"))]


def is_affected(queries: Collection[str]) -> bool:
    """Whether a rule that these queries depend on has changed."""
    return differs(lambda folder: _needed(files_in(folder), queries))


def _paused(rule: dict, pause: range) -> dict:
    return rule | {"expr": f"({rule['expr']}) unless on () vector(time()) >= {pause.start} < {pause.stop}"} if pause else rule


def _evaluated(files: Sequence[str], trials: Sequence[Trial], end: int, pause: range) -> list[Results]:
    queries = {name: query for trial in trials for name, query in trial.queries.items()}
    rules = [_paused(rule, pause) for rule in _needed(files, queries.values())] + [
        {"record": "trial:first", "labels": {"query": name}, "expr": f"time() * group by (env, alertname) ({query})"}
        for name, query in queries.items()]
    times = range(0, end + 1, STEP_S)
    # The test expects no result, so that promtool prints all.
    test = {"rule_files": ["rules.yml"], "evaluation_interval": f"{STEP_S}s", "tests": [{
        "interval": f"{STEP_S}s", "input_series": _input_series(trials, times, pause),
        "promql_expr_test": [{"eval_time": f"{times[-1]}s", "expr": f"min_over_time(trial:first[{end}s])"}]}]}
    with tempfile.TemporaryDirectory() as folder:
        for name, content in (("rules.yml", {"groups": [{"name": "all", "rules": rules}]}), ("test.yml", test)):
            pathlib.Path(folder, name).write_text(json.dumps(content))
        run = subprocess.run(["promtool", "test", "rules", f"{folder}/test.yml"], capture_output=True, text=True, env=FAST_GO, timeout=7200)
    before, found, got = (run.stdout + run.stderr).partition("got: ")
    if run.returncode and not found or "err: " in before:
        raise RuntimeError(before[-2000:])
    results: list[Results] = [{} for _ in trials]
    for text, value in re.findall(r"\{([^}]*)\} (\S+?)(?:,|$)", got, re.M):
        labels = dict(re.findall(r'(\w+)="([^"]*)"', text))
        if "env" in labels:
            results[int(labels["env"])][labels["query"], labels.get("alertname", "")] = round(float(value))
    return results


def first_results(files: Sequence[str], trials: Sequence[Trial], end: int, pause: range = range(0)) -> list[Results]:
    """Neighbouring trials should need the same rules, because only those are evaluated. During the pause, nothing is scraped or recorded."""
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        parts = pool.map(lambda first: _evaluated(files, trials[first:first + AT_ONCE], end, pause), range(0, len(trials), AT_ONCE))
        return [results for part in parts for results in part]
