"""The last section of a paging alert's runbook: its condition as the source has it, before the settings lengthen it."""
import re
import textwrap
from collections.abc import Iterator, Sequence

import holds
from groups import Compiler
from promql import Selector, one_line, parse, walk
from rule import Alert, Named, Reason, Rule, RuleFile, Threshold, Together
from settings import Settings
from simplify import simplified

HEADING = "## Condition\n"
WIDTH = 125
# What rewrite.py accepts beyond PromQL.
MACROS = {"fresh": "ignores old samples", "true_time": "corrects a timestamp for the exporter's clock",
          "in_other_jobs": "is left out with the setting `only_generated_jobs`",
          "ANY_ENVIRONMENT": "matches across environments", "KEPT": "stands for the labels of the environment"}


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


def _terms(expr: str, rules: Sequence[Rule]) -> Iterator[str]:
    """Explains each name that is not an exporter's metric. A definition without a reason is its own explanation."""
    by_name = {rule.name: rule for rule in rules}
    for name in dict.fromkeys(node.name for node in walk(parse(expr)) if isinstance(node, Selector)):
        term = by_name.get(name)
        if isinstance(term, Threshold):
            yield _paragraph(f"- `{name}` ({term.value:.12g} by default): {term.why}", "  ")
        elif isinstance(term, Named):
            item = f"- `{name}`{' (recorded)' if term.recorded else ''}:"
            yield _paragraph(f"{item} {term.why}", "  ") if term.why else f"{item} `{one_line(parse(term.expr))}`"
    yield from (f"- `{macro}` {meaning}." for macro, meaning in MACROS.items() if re.search(rf"(?<!:)\b{macro}\b", expr))


def _in_words(reason: Reason) -> str:
    same = reason.same if isinstance(reason, Together) else reason
    labels = same and "with the same " + " and ".join(f"`{label}`" for label in same.split(", "))
    return ", ".join(filter(None, (labels, "if both faults began within four minutes" if isinstance(reason, Together) else "")))


def _holds(alert: Alert, file: RuleFile, rules: Sequence[Rule]) -> list[str]:
    """Lists the holders, and gives the query for those that hold the alert back now."""
    holders = holds.holders_of(alert)
    items = [_paragraph(f"- {', '.join(f'`{name}`' if ':' in name else name for name in names)} ({_in_words(reason)})", "  ")
             for reason, names in holds.by_reason(alert).items()]
    expressions = " or ".join(name for name in holders if ":" in name)
    compiler = Compiler(file, list(holds.with_beginnings(rules, file.prefix)), Settings(), has_own_jobs=False)
    query = one_line(simplified(compiler.rewriter.rewrite(holds.query_of(alert, file.prefix, compiler.rewriter.named))))
    return ["These hold the alert back, so that it does not begin while they last:", "\n".join(items),
            *(["The recorded or shared conditions among them are:", "\n".join(_terms(expressions, rules))] if expressions else []),
            _paragraph("""This query shows what holds it back right now, in the label `alertname`. Without a result, no other
                       alert does, and only the expression and the waiting time decide."""), f"```promql\n{query}\n```"]


def _without_holds(alert: Alert) -> list[str]:
    return ["No other alert holds it back. This query has a result while it only waits for its own time:",
            f'```promql\nALERTS{{alertname="{alert.name}",alertstate="pending"}}\n```']


def _last_paragraph(alert: Alert) -> str:
    sentences = (alert.for_ and f"The rule has `for: {alert.for_}`.",
                 "This section is generated from the rule's source. To run the expression, copy its longer form from Prometheus.")
    return " ".join(filter(None, sentences))


def section(forms: Sequence[tuple[Alert, RuleFile, Sequence[Rule]]]) -> str:
    """forms: the alert of each file that has this name, with that file and its rules."""
    first = forms[0][0]
    parts = [_paragraph(f"The alert fires when {first.when}.")]
    for alert, file, rules in forms:
        if not alert.why:
            raise SystemExit(f"{alert.name}: an alert that pages needs `why`, for its runbook")
        parts += [_paragraph(alert.why), "\n".join(["```text", *_source_lines(alert.expr), "```"]), "\n".join(_terms(alert.expr, rules))]
        parts += _holds(alert, file, rules) if alert.covered_by else []
    parts += [] if any(alert.covered_by for alert, _, _ in forms) else _without_holds(first)
    parts.append(_paragraph(_last_paragraph(first)))
    return HEADING + "".join(f"\n{part}\n" for part in dict.fromkeys(parts) if part)
