"""Shortens a query in which every selector names the chosen environments.

A join that matches the kept labels restricts both of its sides, so one side can do without them.
"""
from __future__ import annotations

from dataclasses import replace

from rule_compiler.promql import Aggregation, Binary, Literal, Matcher, Node, Selector, Shifted, walk
from rule_compiler.rewrite import map_children

NOT_RENAMED = Matcher("exported_service", "=", '""')


def chosen_environments(kept: tuple[str, ...]) -> tuple[Matcher, ...]:
    return tuple(Matcher(label, "=~", f'"${label}"') for label in kept)


def _count(node: Node, matchers: tuple[Matcher, ...]) -> int:
    """Returns how many selectors have these matchers."""
    return sum(isinstance(one, Selector) and set(matchers) <= set(one.matchers) for one in walk(node))


def _passes_on(node: Node, matchers: tuple[Matcher, ...]) -> bool:
    """Whether an aggregation or a join keeps apart the series that differ in the labels of these matchers."""
    labels = {one.label for one in matchers}
    if isinstance(node, Aggregation) or isinstance(node, Binary) and node.matching == "on":
        return labels <= set(node.labels)
    return True


def _restricts(node: Node, matchers: tuple[Matcher, ...]) -> bool:
    """Whether all results of an expression satisfy the matchers."""
    if isinstance(node, Selector):
        return set(matchers) <= set(node.matchers)
    if isinstance(node, Binary):
        left, right = _restricts(node.left, matchers), _restricts(node.right, matchers)
        if node.operator == "or":
            return left and right
        return left or right and node.operator != "unless" and _passes_on(node, matchers)
    if isinstance(node, Shifted):
        return _restricts(node.inner, matchers)
    return not isinstance(node, Literal) and _passes_on(node, matchers) and any(_restricts(one, matchers) for one in node.arguments)


def _without(node: Node, matchers: tuple[Matcher, ...], is_implied: bool = False) -> Node:
    """Removes the matchers wherever the other side of a join implies them."""
    if isinstance(node, Selector):
        return replace(node, matchers=tuple(one for one in node.matchers if one not in matchers)) if is_implied else node
    if not _passes_on(node, matchers):
        if isinstance(node, Binary) and node.operator in ("and", "unless"):  # The result has the labels of the left side.
            return replace(node, left=_without(node.left, matchers, is_implied), right=_without(node.right, matchers))
        return map_children(node, lambda child: _without(child, matchers))
    if not isinstance(node, Binary) or node.operator == "or" or is_implied:
        return map_children(node, lambda child: _without(child, matchers, is_implied))
    choices = [replace(node, left=_without(node.left, matchers), right=_without(node.right, matchers, _restricts(node.left, matchers)))]
    if node.operator != "unless" and _restricts(node.right, matchers):
        choices.append(replace(node, left=_without(node.left, matchers, True), right=_without(node.right, matchers)))
    return min(choices, key=lambda choice: _count(choice, matchers))


def shortened(query: Node, kept: tuple[str, ...]) -> Node:
    """The same applies to the matcher that leaves out the series whose label `service` Prometheus has renamed."""
    query = _without(query, (NOT_RENAMED,))
    return _without(query, chosen_environments(kept)) if kept else query
