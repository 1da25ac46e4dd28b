"""Builds the dashboard files, adapted to the settings of sentinel-rules."""
import itertools
import json
import re
from dataclasses import replace
from typing import Any

from component_health import component_health
from failover import failover
from grafana import ENVIRONMENT, Json, constant, variable
from layout import OF_DATABASES, Exporters
from overview import overview
from rule_compiler.check_labels import FROM_CHECK, on_exporter
from rule_compiler.promql import Node, Selector, one_line
from rule_compiler.rewrite import Rewriter, map_children
from rule_compiler.settings import EXPORTERS, Settings
from rule_installer.suite import known
from shorten import chosen_environments, shortened

# By the query and the fields of its rewriter. The dashboards for different sets of exporters have the same queries.
_adapted_queries: dict[tuple[str, str], str] = {}


def _with_checks_by_exporter(node: Node, kept: tuple[str, ...]) -> Node:
    """A selector of the alerts that have a check's labels finds them in the environment of the check's series."""
    if isinstance(node, Selector) and FROM_CHECK in node.matchers:
        return replace(node, matchers=on_exporter(node.matchers, kept))
    return map_children(node, lambda child: _with_checks_by_exporter(child, kept))


def _adapted_query(query: str, rewriter: Rewriter) -> str:
    key = (query, repr(rewriter))
    if key not in _adapted_queries:
        node = shortened(rewriter.rewrite(query), rewriter.kept_labels)
        _adapted_queries[key] = one_line(_with_checks_by_exporter(node, rewriter.kept_labels))
    return _adapted_queries[key]


def _adapted(value: Any, rewriter: Rewriter) -> Any:
    """Adds the user's selector and the chosen environments to every query, and keeps the environments apart."""
    if isinstance(value, list):
        return [_adapted(item, rewriter) for item in value]
    if not isinstance(value, dict):
        return value
    return {key: _adapted_query(item, rewriter) if key == "expr" else _adapted(item, rewriter) for key, item in value.items()}


def _name_environments(panel: Json) -> None:
    """Adds the name of the environment to the rows or legends of a panel.

    The joined label has a separator even without an environment, so that no such row merges with that of an environment.
    """
    for target in panel["targets"]:
        name = "$1"
        if "legendFormat" in target:
            name = " ($1)"
            target["legendFormat"] += f"{{{{{ENVIRONMENT}}}}}"
        joined = f'label_join({target["expr"]}, "environment_key", " ", "KEPT", "{ENVIRONMENT}")'
        target["expr"] = f'label_replace({joined}, "{ENVIRONMENT}", "{name}", "environment_key", " *([^ ].*?) *")'


def _with_renamed_fields(transformations: list[Json], renamed_labels: dict[str, str]) -> Any:
    """The columns of a table are chosen by the names of labels."""
    text = json.dumps(transformations)
    for label, name in renamed_labels.items():
        text = text.replace(f'"{label}"', f'"{name}"')
    return json.loads(text)


def _environment_variable(label: str, rewriter: Rewriter) -> Json:
    """Returns the variable for a kept label. Its choice All also matches series without the label."""
    series = one_line(rewriter.restrict("sentinel_exporter_build_info"))
    return variable(label, label.capitalize(), f"label_values({series}, {label})") | {"allValue": ".*"}


def _finished(board: Json, settings: Settings) -> Json:
    chosen = chosen_environments(settings.keep_labels)
    every_environment = Rewriter(settings.keep_labels, settings.selector, jobs=settings.jobs)
    recorded = tuple(one for one in settings.selector if one.label in settings.keep_labels)
    rewriter = Rewriter(settings.keep_labels, settings.selector + chosen, settings.node_selector, recorded + chosen, settings.jobs,
                        renamed_labels=settings.renamed_labels)
    services = one_line(rewriter.restrict('ha_look_interval_seconds{service=~"postgres|redis"}'))
    has_databases = bool(OF_DATABASES.intersection(settings.exporters))
    databases = [variable("scope", "Database", f"label_values({services}, scope)")] if has_databases else []
    source, *others = board["templating"]["list"]
    board["templating"]["list"] = [
        source, *(_environment_variable(label, every_environment) for label in settings.keep_labels), *databases, *others]
    if "$alerts" in json.dumps(board):
        board["templating"]["list"].append(constant("alerts", "|".join(sorted(known().alerts))))
    for panel in board["panels"]:
        if panel["type"] not in ("row", "stat"):  # A tile shows the worst of all environments.
            _name_environments(panel)
        if "transformations" in panel:
            panel["transformations"] = _with_renamed_fields(panel["transformations"], settings.renamed_labels)
    for annotation in board["annotations"]["list"]:
        annotation["tagKeys"] = ",".join((annotation["tagKeys"], *settings.keep_labels))
    # Links between the dashboards keep the chosen environment.
    parameters = "".join(f"&${{{label}:queryparam}}" for label in settings.keep_labels)
    text = json.dumps(_adapted(board, rewriter)).replace("&${scope:queryparam}", "&${scope:queryparam}" + parameters)
    if not has_databases:
        text = re.sub(r"\$scope\b", ".+", text.replace("&${scope:queryparam}", ""))
    finished: Json = json.loads(text)
    return finished


def _boards(exporters: Exporters) -> list[Json]:
    return [overview(exporters), failover(exporters), component_health(exporters)]


def dashboard_files(settings: Settings) -> dict[str, str]:
    return {f"{board['uid']}.json": json.dumps(_finished(board, settings), indent=1, ensure_ascii=False) + "\n"
            for board in _boards(frozenset(settings.exporters))}


def chart_layouts() -> str:
    """Helm cannot run this generator. For each set of exporters, this tells it which parts of the shipped files remain, and where.
    Nothing but the place of a panel may therefore depend on the exporters."""
    def layout(board: Json, exporters: Exporters) -> Json:
        return {"hasDatabases": bool(exporters & OF_DATABASES), "hasAnnotations": bool(board["annotations"]["list"]),
                "panels": [[panel["title"], *(panel["gridPos"][key] for key in "xywh")] for panel in board["panels"]]}

    subsets = [names for count in range(1, len(EXPORTERS) + 1) for names in itertools.combinations(sorted(EXPORTERS), count)]
    entries = [f'"{board["uid"]} {",".join(names)}": {json.dumps(layout(board, frozenset(names)), separators=(",", ":"))}'
               for names in subsets for board in _boards(frozenset(names))]
    return "{\n" + ",\n".join(entries) + "\n}\n"
