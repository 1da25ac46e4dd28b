"""The last section of a paging alert's runbook: its condition as the source has it, before the settings lengthen it."""
import re
import textwrap
from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

from rule_compiler import holds
from rule_compiler.groups import Compiler
from rule_compiler.promql import Selector, one_line, parse, walk
from rule_compiler.rule import Alert, Named, Reason, Rule, RuleFile, Threshold, Together
from rule_compiler.settings import Settings
from rule_compiler.simplify import simplified

HEADING = "## Condition\n"
WIDTH = 125
SHARED_PAGE = "procedures/conditions.md"


class Form(NamedTuple):
    """An alert as one rule file has it. Several files may have an alert of the same name."""
    alert: Alert
    file: RuleFile
    rules: Sequence[Rule]


class Term(NamedTuple):
    name: str
    meaning: str  # All that follows the name in a list.


def _paragraph(text: str, indent: str = "") -> str:
    return textwrap.fill(" ".join(text.split()), WIDTH, subsequent_indent=indent, break_long_words=False, break_on_hyphens=False)


def _broken(line: str) -> list[str]:
    """A long line gets a line for each alternative."""
    return re.split(" (?=or )", line) if len(line) > WIDTH else [line]


def _source_lines(expr: str) -> Iterator[str]:
    """Keeps the line breaks, but indents anew, because shared parts bring the indentation of their own files."""
    opened_on: list[int] = []  # The line of each open parenthesis.
    lines = [part for line in expr.splitlines() for part in _broken(line.strip()) if part]
    for number, line in enumerate(lines):
        yield "  " * (len(set(opened_on)) - line.startswith(")")) + line
        for sign in line:
            if sign == "(":
                opened_on.append(number)
            elif sign == ")":
                opened_on.pop()


def _terms(expr: str, rules: Sequence[Rule]) -> Iterator[Term]:
    """Explains each name that is not an exporter's metric. A definition without a reason is its own explanation."""
    by_name = {rule.name: rule for rule in rules}
    for name in dict.fromkeys(node.name for node in walk(parse(expr)) if isinstance(node, Selector)):
        rule = by_name.get(name)
        if isinstance(rule, Threshold):
            yield Term(name, f" ({rule.value:.12g} by default): {rule.why}")
        elif isinstance(rule, Named):
            meaning = " ".join(rule.why.split()) or f"`{one_line(parse(rule.expr))}`"
            yield Term(name, f"{' (recorded)' if rule.recorded else ''}: {meaning}")


def _terms_of(form: Form) -> list[Term]:
    states = [name for name in holds.holders_of(form.alert) if ":" in name]
    return [term for expr in (form.alert.expr, *states) for term in _terms(expr, form.rules)]


def _list_of(terms: Iterable[Term]) -> str:
    """Terms with one meaning, such as those that each exporter's file repeats, share an item."""
    names: dict[str, list[str]] = {}
    for term in dict.fromkeys(terms):
        names.setdefault(term.meaning, []).append(f"`{term.name}`")
    items = (f"- {', '.join(alike)}{meaning}" for meaning, alike in names.items())
    return "\n".join(item if item.endswith("`") else _paragraph(item, "  ") for item in items)  # A query stays on one line.


def _in_words(reason: Reason) -> str:
    same = reason.same if isinstance(reason, Together) else reason
    labels = same and "with the same " + " and ".join(f"`{label}`" for label in same.split(", "))
    return ", ".join(filter(None, (labels, "if both faults began within four minutes" if isinstance(reason, Together) else "")))


def holder_queries(forms: Sequence[Form]) -> list[str]:
    """One of these has a result while anything holds the alert back. To stay readable, they compare no labels and no dates."""
    alerts, records, definitions = [], [], []
    for alert, file, rules in forms:
        rewriter = Compiler(file, rules, Settings(), has_own_jobs=False).rewriter
        for holder in holds.holders_of(alert):
            if ":" not in holder:
                alerts.append(holder)
            elif rewriter.named[holder].recorded:
                records.append(holder)
            elif behind := holds.alerts_behind(holder, rewriter.named):
                alerts += behind
            else:
                definitions.append(one_line(simplified(rewriter.rewrite(holder))))
    names = "|".join(dict.fromkeys("|".join(alerts).split("|")))
    series = [f'ALERTS{{alertname=~"{names}"}}'] if alerts else []
    return list(filter(None, dict.fromkeys([" or ".join(dict.fromkeys(series + records)), *definitions])))


def _holders(alert: Alert) -> str:
    return "\n".join(_paragraph(f"- {', '.join(f'`{name}`' if ':' in name else name for name in names)} ({_in_words(reason)})", "  ")
                     for reason, names in holds.by_reason(alert).items())


def _section(forms: Sequence[Form], shared: Collection[str]) -> str:
    parts = [_paragraph(f"The alert fires when {forms[0].alert.when}.")]
    for alert, _, _ in forms:
        if not alert.why:
            raise SystemExit(f"{alert.name}: an alert that pages needs `why`, for its runbook")
        waiting = [f"for: {alert.for_}"] if alert.for_ else []
        parts += [_paragraph(alert.why), "\n".join(["```text", *_source_lines(alert.expr), *waiting, "```"])]
    parts.append(_list_of(term for form in forms for term in _terms_of(form) if term.meaning not in shared))
    if queries := holder_queries(forms):
        parts += ["These can hold the alert back:", *(_holders(form.alert) for form in forms), "\n".join(["```promql", *queries, "```"])]
    else:
        parts.append("No other alert holds it back.")
    parts.append(f"See [the notation and the shared terms]({SHARED_PAGE}).")
    return HEADING + "".join(f"\n{part}\n" for part in dict.fromkeys(parts) if part)


def texts(pages: Mapping[str, Sequence[Form]]) -> tuple[dict[str, str], str]:
    """Returns the section of each page, and the list of the terms that several of them use."""
    terms = [{term for form in forms for term in _terms_of(form)} for forms in pages.values()]
    users = Counter(meaning for used in terms for meaning in {term.meaning for term in used})
    shared = {meaning for meaning, count in users.items() if count > 1}
    shared_terms = sorted(term for used in terms for term in used if term.meaning in shared)
    return {name: _section(forms, shared) for name, forms in pages.items()}, _list_of(shared_terms) + "\n"
