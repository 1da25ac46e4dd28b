"""Parses PromQL into a tree, and prints a tree as PromQL.

The parser also accepts Grafana's variables (`$__from`) where a number or an offset may stand, and `%q` as the value of a matcher.
"""
from __future__ import annotations

import functools
import re
from dataclasses import dataclass
from typing import NamedTuple, Union

AGGREGATIONS = {"sum", "min", "max", "avg", "stddev", "group", "count", "topk", "bottomk"}
SET_OPERATORS = {"and", "or", "unless"}
PRECEDENCE = {"or": 1, "and": 2, "unless": 2, **dict.fromkeys(("==", "!=", "<", "<=", ">", ">="), 3),
              "+": 4, "-": 4, "*": 5, "/": 5, "%": 5}
TOKEN = re.compile(r"""\s*("(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|\[[^\]]*\]|%q|=~|!~|[=!<>]=|[\w:.$]+|\S)""")


class Matcher(NamedTuple):
    label: str
    operator: str
    value: str  # With its quotes.

    def __str__(self) -> str:
        return "".join(self)


@dataclass(frozen=True)
class Literal:
    """A number, a string or a variable."""
    text: str


@dataclass(frozen=True)
class Selector:
    name: str
    matchers: tuple[Matcher, ...] = ()


@dataclass(frozen=True)
class Shifted:
    """An expression that is read at other times: with a range, a subquery, an offset or `@`."""
    inner: Node
    suffix: str


@dataclass(frozen=True)
class Call:
    function: str
    arguments: tuple[Node, ...]


@dataclass(frozen=True)
class Aggregation:
    operator: str
    arguments: tuple[Node, ...]
    labels: tuple[str, ...] = ()
    without: bool = False


@dataclass(frozen=True)
class Binary:
    operator: str
    left: Node
    right: Node
    returns_bool: bool = False
    matching: str = ""  # "on", "ignoring" or none.
    labels: tuple[str, ...] = ()
    group: str = ""  # "group_left", "group_right" or none.
    copied: tuple[str, ...] = ()


Node = Union[Literal, Selector, Shifted, Call, Aggregation, Binary]


class _Parser:
    def __init__(self, text: str) -> None:
        self.tokens = TOKEN.findall(text)[::-1]

    def peek(self) -> str:
        return self.tokens[-1] if self.tokens else ""

    def take(self, pattern: str, what: str) -> str:
        if not re.fullmatch(pattern, self.peek(), re.S):
            raise ValueError(f"expected {what}, found {self.peek() or 'the end'}")
        return self.tokens.pop()

    def expect(self, token: str) -> None:
        self.take(re.escape(token), token)

    def accept(self, *tokens: str) -> str:
        return self.tokens.pop() if self.peek() in tokens else ""

    def more(self, end: str, first: bool) -> bool:
        """Whether a comma-separated list has another item. Consumes the comma or the end of the list."""
        if self.accept(end):
            return False
        if not first:
            self.expect(",")
        return True

    def labels(self) -> tuple[str, ...]:
        self.expect("(")
        found: list[str] = []
        while self.more(")", not found):
            found.append(self.take(r"\w+", "a label"))
        return tuple(found)

    def arguments(self) -> tuple[Node, ...]:
        self.expect("(")
        found: list[Node] = []
        while self.more(")", not found):
            found.append(self.expression())
        return tuple(found)

    def matchers(self) -> tuple[Matcher, ...]:
        found: list[Matcher] = []
        while self.more("}", not found):
            found.append(Matcher(self.take(r"[a-zA-Z_]\w*", "a label"), self.take("=|!=|=~|!~", "=, !=, =~ or !~"),
                                 self.take(r"""(["']).*\1|%q""", "a value in quotes")))
        return tuple(found)

    def expression(self, lowest: int = 1) -> Node:
        left = self.operand()
        while PRECEDENCE.get(self.peek(), 0) >= lowest:
            operator = self.tokens.pop()
            returns_bool = bool(self.accept("bool"))
            matching = self.accept("on", "ignoring")
            labels = self.labels() if matching else ()
            group = self.accept("group_left", "group_right")
            copied = self.labels() if group else ()
            right = self.expression(PRECEDENCE[operator] + 1)
            left = Binary(operator, left, right, returns_bool, matching, labels, group, copied)
        return left

    def operand(self) -> Node:
        node = self.primary()
        suffix = self.tokens.pop() if self.peek().startswith("[") else ""
        if self.accept("offset"):
            suffix += " offset " + self.accept("-") + self.take(r"\$?\w+", "a duration")
        if self.accept("@"):
            suffix += " @ " + one_line(self.primary())
        return Shifted(node, suffix) if suffix else node

    def primary(self) -> Node:
        if self.accept("("):
            node = self.expression()
            self.expect(")")
            return node
        if self.accept("-"):
            return Literal("-" + self.take(r"\d[\w.]*", "a number"))
        word = self.take(r"""[\w:.$]+|["'].+""", "an expression")
        if not re.match("[a-zA-Z_]", word):
            return Literal(word)
        if word in AGGREGATIONS:
            clause = self.accept("by", "without")
            labels = self.labels() if clause else ()
            return Aggregation(word, self.arguments(), labels, clause == "without")
        if self.peek() == "(":
            return Call(word, self.arguments())
        return Selector(word, self.matchers() if self.accept("{") else ())


@functools.cache
def parse(text: str) -> Node:
    """Raises ValueError if the text is not an expression."""
    parser = _Parser(text)
    node = parser.expression()
    if parser.tokens:
        raise ValueError(f"unexpected {parser.peek()}")
    return node


def parse_matchers(text: str) -> tuple[Matcher, ...]:
    """Parses what stands between the braces of a selector."""
    node = parse(f"series{{{text}}}")
    if not isinstance(node, Selector):
        raise ValueError("expected only label matchers")
    return node.matchers


def children(node: Node) -> tuple[Node, ...]:
    if isinstance(node, Binary):
        return node.left, node.right
    if isinstance(node, Shifted):
        return (node.inner,)
    return node.arguments if isinstance(node, (Call, Aggregation)) else ()


def walk(node: Node) -> list[Node]:
    """Returns the node and all nodes below it."""
    return [node, *(below for child in children(node) for below in walk(child))]


def names_in(node: Node) -> set[str]:
    """Returns the names of the series that the expression reads."""
    return {one.name for one in walk(node) if isinstance(one, Selector)}


def _head(node: Call | Aggregation) -> str:
    if isinstance(node, Call):
        return node.function
    if not node.labels and not node.without:
        return node.operator
    return f"{node.operator} {'without' if node.without else 'by'} ({', '.join(node.labels)}) "


def _operator(node: Binary) -> str:
    words = [node.operator, "bool" if node.returns_bool else ""]
    words += [f"{word} ({', '.join(labels)})" for word, labels in ((node.matching, node.labels), (node.group, node.copied)) if word]
    return " ".join(filter(None, words))


def _needs_parentheses(operand: Node, parent: Binary, is_right: bool) -> bool:
    """Also adds parentheses that only help the reader."""
    if not isinstance(operand, Binary):
        return False
    inner, outer = PRECEDENCE[operand.operator], PRECEDENCE[parent.operator]
    if inner <= outer:
        return inner < outer or is_right
    return operand.operator in SET_OPERATORS or (bool(parent.group) and is_right)


def one_line(node: Node) -> str:
    if isinstance(node, Literal):
        return node.text
    if isinstance(node, Selector):
        return node.name + (f"{{{','.join(map(str, node.matchers))}}}" if node.matchers else "")
    if isinstance(node, Shifted):
        inner = one_line(node.inner)
        return (f"({inner})" if isinstance(node.inner, (Binary, Shifted)) else inner) + node.suffix
    if isinstance(node, Binary):
        left, right = (f"({one_line(side)})" if _needs_parentheses(side, node, is_right) else one_line(side)
                       for side, is_right in ((node.left, False), (node.right, True)))
        return f"{left} {_operator(node)} {right}"
    return f"{_head(node)}({', '.join(map(one_line, node.arguments))})"


def _indented(lines: list[str]) -> list[str]:
    return ["  " + line for line in lines]


def _operand_lines(prefix: str, operand: Node, parent: Binary, width: int) -> list[str]:
    parenthesized = _needs_parentheses(operand, parent, is_right=bool(prefix))
    text = f"({one_line(operand)})" if parenthesized else one_line(operand)
    if len(prefix + text) <= width:
        return [prefix + text]
    continues_chain = not prefix and isinstance(operand, Binary) and PRECEDENCE[operand.operator] == PRECEDENCE[parent.operator]
    if isinstance(operand, Binary) and not continues_chain:
        return [prefix + "(", *_indented(lines_of(operand, width - 2)), ")"]
    first, *rest = lines_of(operand, width)
    if prefix and len(prefix + first) > width:
        return [prefix.rstrip(), *_indented(lines_of(operand, width - 2))]
    return [prefix + first, *rest]


def _relabellings(node: Node) -> list[Call]:
    """The calls of label_join and label_replace that directly enclose each other, from the outermost."""
    return [node, *_relabellings(node.arguments[0])] if isinstance(node, Call) and node.function.startswith("label_") else []


def _relabelling_lines(calls: list[Call], width: int) -> list[str]:
    """They are steps of one operation, so they share a level of indentation."""
    *series, last = lines_of(calls[-1].arguments[0], width - 2)
    body = [*series, last + ","]
    for call in reversed(calls):
        step = ", ".join(map(one_line, call.arguments[1:])) + ("" if call is calls[0] else "),")
        if len(body[-1]) + len(step) < width - 2:
            body[-1] += " " + step
        else:
            body.append(step)
    return ["".join(f"{call.function}(" for call in calls), *_indented(body), ")"]


def lines_of(node: Node, width: int) -> list[str]:
    """Prints the expression on as many lines as it needs."""
    text = one_line(node)
    if len(text) <= width or isinstance(node, (Literal, Selector, Shifted)):
        return [text]
    if isinstance(node, Binary):
        left = _operand_lines("", node.left, node, width)
        right = _operand_lines(_operator(node) + " ", node.right, node, width)
        if isinstance(node.right, Literal) and len(left[-1]) + len(right[0]) < width:
            return [*left[:-1], f"{left[-1]} {right[0]}"]
        return left + right
    if len(calls := _relabellings(node)) > 2:
        return _relabelling_lines(calls, width)
    body: list[str] = []
    for before, argument in zip((None, *node.arguments), node.arguments):
        if isinstance(before, Literal) and isinstance(argument, Literal):
            body[-1] += ", " + argument.text
            continue
        if body:
            body[-1] += ","
        body += lines_of(argument, width - 2)
    return [_head(node) + "(", *_indented(body), ")"]
