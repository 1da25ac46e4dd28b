"""Removes the repetition that arises when definitions and covers are written out. The result of an expression stays the same."""
from __future__ import annotations

from dataclasses import replace

from rule_compiler.promql import Aggregation, Binary, Call, Node
from rule_compiler.rewrite import map_children


def _groups_by(node: Aggregation, labels: set[str]) -> bool:
    return not node.without and len(node.arguments) == 1 and labels <= set(node.labels)


def _for_presence(node: Node, labels: set[str]) -> Node:
    """For a reader that only asks which values of these labels are present. An aggregation that keeps them changes nothing."""
    if isinstance(node, Aggregation) and _groups_by(node, labels):
        return _for_presence(node.arguments[0], labels)
    if isinstance(node, Binary) and node.operator == "or" and not node.matching:
        return replace(node, left=_for_presence(node.left, labels), right=_for_presence(node.right, labels))
    if isinstance(node, Binary) and _filters(node):
        return replace(node, left=_for_presence(node.left, labels | set(node.labels)))
    return node


def _filters(node: Binary) -> bool:
    return node.operator in ("and", "unless") and node.matching == "on"


def _either(first: Node, second: Node) -> Node:
    """Continues a chain of `or`, which then needs no parentheses."""
    if isinstance(second, Binary) and second.operator == "or" and not second.matching:
        return Binary("or", _either(first, second.left), second.right)
    return Binary("or", first, second)


def _with_joined_exceptions(node: Binary) -> Binary:
    """`a unless on (x) b unless on (x) c` is `a unless on (x) (b or c)`, whichever filters lie between the two."""
    def joined(left: Node) -> Binary | None:
        if not isinstance(left, Binary) or not _filters(left):
            return None
        if left.operator == "unless" and left.labels == node.labels:
            return replace(left, right=_either(left.right, node.right))
        further = joined(left.left)
        return further and replace(left, left=further)

    return (joined(node.left) if node.operator == "unless" else None) or node


def _apart_from_guard(node: Node) -> tuple[Node, Node | None]:
    """Splits off the `and present_over_time(...)` of `fresh`, whichever filters follow it."""
    if not isinstance(node, Binary) or node.operator not in ("and", "unless"):
        return node, None
    if node.operator == "and" and not node.matching and isinstance(node.right, Call) and node.right.function == "present_over_time":
        return node.left, node.right
    left, guard = _apart_from_guard(node.left)
    return replace(node, left=left), guard


def _with_joined_guards(node: Binary) -> Binary:
    """`a and guard or b and guard` is `(a or b) and guard`."""
    (left, guard), (right, other_guard) = _apart_from_guard(node.left), _apart_from_guard(node.right)
    return Binary("and", _either(left, right), guard) if guard and guard == other_guard else node


def simplified(node: Node) -> Node:
    node = map_children(node, simplified)
    if isinstance(node, Binary) and node.operator == "or" and not node.matching:
        return _with_joined_guards(node)
    if isinstance(node, Binary) and _filters(node):
        return _with_joined_exceptions(replace(node, right=_for_presence(node.right, set(node.labels))))
    if isinstance(node, Aggregation) and not node.without:
        inner = node.arguments[0]
        if node.operator == "group":
            return replace(node, arguments=(_for_presence(inner, set(node.labels)),))
        if isinstance(inner, Aggregation) and inner.operator == node.operator in ("min", "max") and _groups_by(inner, set(node.labels)):
            return replace(node, arguments=inner.arguments)
    return node
