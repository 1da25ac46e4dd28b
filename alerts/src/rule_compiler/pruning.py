"""Removes the parts of rules that need site-probe-exporter, for an installation that does not run it.

They tell a lost site from a broken link, and are about half of what the rules on PostgreSQL and Redis evaluate every 5 s. Prometheus
evaluates all of an expression, even if a part of it has no series.
"""
from __future__ import annotations

import re
from dataclasses import replace

from rule_compiler.promql import Aggregation, Binary, Call, Node, Selector, Shifted, names_in
from rule_compiler.rule import Compiled

OF_SITE_PROBE = re.compile(r'service="site"|alertname=~?"Site\w+(\|Site\w+)*"')


def _needs_site_probe(series: Selector) -> bool:
    return series.name.startswith("site_") or any(OF_SITE_PROBE.fullmatch(str(matcher)) for matcher in series.matchers)


def _pruned(node: Node, empty: set[str]) -> Node | None:
    """Returns None if the result is always empty. empty: the recorded series for which that holds."""
    if isinstance(node, Selector):
        return None if node.name in empty or _needs_site_probe(node) else node
    if isinstance(node, Shifted):
        inner = _pruned(node.inner, empty)
        return inner and replace(node, inner=inner)
    if isinstance(node, Binary):
        left, right = _pruned(node.left, empty), _pruned(node.right, empty)
        if left and right:
            return replace(node, left=left, right=right)
        return {"or": left or right, "unless": left}.get(node.operator)
    if isinstance(node, Aggregation) or isinstance(node, Call) and node.function not in ("absent", "scalar"):
        arguments = tuple(filter(None, (_pruned(argument, empty) for argument in node.arguments)))
        return replace(node, arguments=arguments) if len(arguments) == len(node.arguments) else None
    return node


def _read_by_others(rules: list[Compiled]) -> set[str]:
    return {name for rule in rules for name in (names_in(rule.expr) | rule.queried) - {rule.name}}


def without_site_probe(rules: list[Compiled]) -> list[Compiled]:
    """Also leaves out the rules that can then have no result, and the recording rules that only the removed parts read."""
    empty: set[str] = set()
    kept = []
    for rule in rules:
        # A rule that has nothing but its own past never begins to record.
        if _pruned(rule.expr, empty | {rule.name}) and (expr := _pruned(rule.expr, empty)):
            kept.append(replace(rule, expr=expr))
        else:
            empty.add(rule.name)
    unread = _read_by_others(rules) - _read_by_others(kept)
    return [rule for rule in kept if rule.name not in unread]
