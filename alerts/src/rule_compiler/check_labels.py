"""Lets the kept labels of a check override its exporter's, on the finished alert only.

All series stay in their exporter's environment, so holds and merges compare what they always do. An expression passes the check's `env`
on as `check_env`: see CHECK_LABELS in rewrite.py. The alert then has

    env             the check's value, or else the exporter's
    exporter_env    the exporter's value
    labels_from     "check", if the check has any kept label

It keeps `check_env`, so two results of a rule never become one alert, which would fail the whole rule. The key `labels` of the rule
cannot do this work: where a template gives an empty value, Prometheus writes the template itself into ALERTS.
"""
from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace

from rule_compiler.promql import Binary, Call, Literal, Matcher, Node, Selector, Shifted
from rule_compiler.rewrite import map_children
from rule_compiler.rule import Alert
from rule_compiler.settings import accepts

FROM_CHECK, FROM_EXPORTER = Matcher("labels_from", "=", '"check"'), Matcher("labels_from", "=", '""')


def of_check(label: str) -> str:
    return f"check_{label}"


def of_exporter(label: str) -> str:
    return f"exporter_{label}"


def on_exporter(matchers: Sequence[Matcher], kept: Sequence[str]) -> tuple[Matcher, ...]:
    """Makes the matchers of kept labels apply to the exporter of an alert on a check."""
    return tuple(one._replace(label=of_exporter(one.label)) if one.label in kept else one for one in matchers)


def _relabelled(function: str, node: Node, *arguments: str) -> Node:
    return Call(function, (node, *(Literal(f'"{one}"') for one in arguments)))


def labelled(alert: Alert, node: Node, kept: Sequence[str]) -> Node:
    """Completes the expression of an alert."""
    for label in kept if alert.is_on_check or alert.inhibits_checks else ():
        node = _relabelled("label_join", node, of_exporter(label), "", label)
    if not alert.is_on_check or not kept:
        return node
    for label in kept:
        node = _relabelled("label_replace", node, label, "$1", of_check(label), "(.+)")
    node = _relabelled("label_join", node, FROM_CHECK.label, "", *map(of_check, kept))
    return _relabelled("label_replace", node, FROM_CHECK.label, FROM_CHECK.value[1:-1], FROM_CHECK.label, ".+")


def querying_exporter(template: str, kept: Sequence[str]) -> str:
    """The texts of an alert on a check must query the environment of its exporter."""
    return re.sub(r"(?<=\$labels\.)\w+", lambda label: of_exporter(label[0]) if label[0] in kept else label[0], template)


def _alerts_in(node: Node) -> Selector | None:
    """Returns the selector if this is one of alerts, or a function of their range."""
    if isinstance(node, Call) and len(node.arguments) == 1 and isinstance(node.arguments[0], Shifted):
        node = node.arguments[0]
    inner = node.inner if isinstance(node, Shifted) else node
    return inner if isinstance(inner, Selector) and inner.name.startswith("ALERTS") else None


def _with_matchers(node: Node, *matchers: Matcher) -> Node:
    if isinstance(node, Selector):
        return replace(node, matchers=matchers)
    return map_children(node, lambda child: _with_matchers(child, *matchers))


def in_exporters_environment(node: Node, kept: Sequence[str], alerts: Sequence[dict[str, str]]) -> Node:
    """Makes an expression read the alerts on checks with their exporter's labels. alerts: the fixed labels of each."""
    selector = _alerts_in(node)
    if selector is None:
        return map_children(node, lambda child: in_exporters_environment(child, kept, alerts))
    matchers = selector.matchers
    selected = [labels for labels in alerts if all(accepts(one, labels[one.label]) for one in matchers if one.label in labels)]
    if not selected or not kept:
        return node
    of_checks = _with_matchers(node, *on_exporter(matchers, kept), FROM_CHECK)
    for label in kept:
        of_checks = _relabelled("label_join", of_checks, label, "", of_exporter(label))
    return Binary("or", _with_matchers(node, *matchers, FROM_EXPORTER), of_checks)
