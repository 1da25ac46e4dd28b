"""Finds the clauses of the holds and of the logic for two sites in alerts/src, and compiles the rules without one of them.

A clause is the right operand of `and` or `unless`, or either operand of `or`. The source writes some clauses once for several
rules, such as those for PostgreSQL and Redis. Such a clause counts once, and is deleted from all of them.
"""
import collections
import dataclasses
import functools
import re
import sys
from typing import NamedTuple

from rules import ALERTS

sys.path.append(str(ALERTS / "src"))
from rule_compiler import holds  # noqa: E402
from rule_compiler.groups import Compiler  # noqa: E402
from rule_compiler.promql import SET_OPERATORS, Binary, children, names_in, one_line, parse  # noqa: E402
from rule_compiler.rewrite import map_children  # noqa: E402
from rule_compiler.rule import Alert, Named, Threshold, Together  # noqa: E402
from rule_compiler.settings import Settings  # noqa: E402
from rule_installer import suite  # noqa: E402
from rule_sources import site_probe  # noqa: E402
from rule_sources.between_sites import behind_link, site_loss  # noqa: E402

# These alerts judge the state of two sites. Everything else is derived from the source: see selected().
ON_TWO_SITES = {"SiteLost", "SiteFailoverAwaited", "SiteLinkDown", "SitesDown", "SiteDown", "SiteStandbyNotReady", "SiteUnreachable",
                "SiteClientsNotServed"}
SOURCES = dict(suite.sources(Settings()))


class Place(NamedTuple):
    """Where a clause stands."""
    file: object
    rule: str
    text: str  # The rule's expression, or the `age` of one of its holds.
    path: tuple  # The numbers of the children that lead to the clause.


@dataclasses.dataclass
class Clause:
    name: str
    places: list
    alerts: set  # Those that read it.


def reads(rule):
    """The names in a rule's source, with those in its holds."""
    if isinstance(rule, Threshold):
        return set()
    return names_in(parse(holds.source_of(rule, "any", {}) if isinstance(rule, Alert) else rule.expr))


@functools.cache
def readers(file, name):
    """The rule of that name, and all rules that read it, also through others."""
    found = {name}
    while further := {rule.name for rule in SOURCES[file] if reads(rule) & found} - found:
        found |= further
    return found


def is_second_form(file, rule):
    """See lost_site.py."""
    return isinstance(rule, Alert) and file == site_probe.FILE and rule.labels.get("component", "site") != "site"


def selected(file):
    """Yields each rule with its expression that holds an alert back or judges two sites, and all named expressions behind those."""
    named = {rule.name: rule for rule in SOURCES[file] if isinstance(rule, Named)}
    on_link = {rule.name for rule in (*behind_link(file.prefix, "", ""), *site_loss(file.prefix))} & named.keys()
    names = set(on_link)
    for alert in (rule for rule in SOURCES[file] if isinstance(rule, Alert)):
        holders = holds.holders_of(alert)
        names |= holders.keys()
        texts = [reason.age for reason in dict.fromkeys(holders.values()) if isinstance(reason, Together) and reason.age]
        if alert.name in ON_TWO_SITES or is_second_form(file, alert):
            texts.append(alert.expr)
        for text in texts:
            names |= names_in(parse(text))
            yield alert, text
    for name, rule in named.items():
        # The readers of the records on a link contain the remaining parts of between_sites.py.
        if readers(file, name) & names & named.keys() or reads(rule) & on_link:
            yield rule, rule.expr


def clauses_in(node, path=(), position=()):
    """Yields the path of each clause, the operation whose operand it is, and its position.

    A position stays the same if the expression of one database has a further condition."""
    is_set_operation = isinstance(node, Binary) and node.operator in SET_OPERATORS
    for number, child in enumerate(children(node)):
        is_filtered = is_set_operation and node.operator != "or" and number == 0
        step = (node.operator, node.labels, number) if is_set_operation else number
        if is_set_operation and not is_filtered:
            yield (*path, number), node, (*position, step)
        yield from clauses_in(child, (*path, number), position if is_filtered else (*position, step))


def for_any_exporter(text):
    return re.sub(r'\b[a-z]+:|"(postgres|redis)"|service=~"[\w|]+"|alertname="(?!Site(Lost|Down|LinkDown)")\w+"', "", text)


def described(operation, side):
    """The clause with its operator. The middle of a long one is left out."""
    text = one_line(children(operation)[side])
    text = text if len(text) < 160 else f"{text[:85]} ... {text[-70:]}"
    operator = operation.operator + (f" on ({', '.join(operation.labels)})" if operation.matching == "on" else "")
    return f"{operator} {text}" if side else f"{text} {operator}"


def all_clauses():
    if missing := ON_TWO_SITES - {rule.name for rule in SOURCES[site_probe.FILE]}:
        raise SystemExit(f"{min(missing)} is no alert: correct ON_TWO_SITES in clauses.py")
    found, known = [], {}
    for file in SOURCES:
        for rule, text in selected(file):
            seen = collections.Counter()
            for path, operation, position in clauses_in(parse(text)):
                seen[position] += 1
                # Two clauses have one source if their operations read alike, or if they stand alike in two exporters' rules.
                keys = [(for_any_exporter(one_line(operation)), path[-1])]
                if isinstance(rule, Named):
                    keys.append((for_any_exporter(rule.name), position, seen[position]))
                elif is_second_form(file, rule):
                    keys.append((position, for_any_exporter(described(operation, path[-1]))))
                clause = next((known[key] for key in keys if key in known), None)
                if clause is None:
                    clause = Clause(f"{rule.name} without `{described(operation, path[-1])}`", [], set())
                    found.append(clause)
                known |= dict.fromkeys(keys, clause)
                clause.places.append(Place(file, rule.name, text, path))
                clause.alerts |= {name for name in readers(file, rule.name) if ":" not in name}
    return found


def without(node, paths):
    """The expression without the clauses at these paths."""
    if not paths:
        return node
    below = [without(child, [path[1:] for path in paths if path[0] == number and path[1:]])
             for number, child in enumerate(children(node))]
    for side in (0, 1):
        if (side,) in paths:
            return below[1 - side]
    return map_children(node, lambda _: below.pop(0))


def _shortened(rule, places):
    def text_of(text):
        paths = [place.path for place in places if (place.rule, place.text) == (rule.name, text)]
        return one_line(without(parse(text), paths)) if paths else text

    if isinstance(rule, Alert):
        rule = dataclasses.replace(rule, covered_by={
            names: dataclasses.replace(reason, age=text_of(reason.age)) if isinstance(reason, Together) else reason
            for names, reason in rule.covered_by.items()})
    return rule if isinstance(rule, Threshold) else dataclasses.replace(rule, expr=text_of(rule.expr))


def compiled_without(clause, file, settings):
    """The expressions of the file's rules that read the clause, by name. Only these are compiled, which saves most of the time."""
    places = [place for place in clause.places if place.file == file]
    names = set().union(*(readers(file, place.rule) for place in places))
    rules = [_shortened(rule, places) for rule in SOURCES[file]]
    compiler = Compiler(file, list(holds.with_beginnings(rules, file.prefix)), settings, has_own_jobs=False)
    affected = holds.with_beginnings([rule for rule in rules if rule.name in names], file.prefix)
    return {rule.name: compiler.compile(rule).expr for rule in affected if isinstance(rule, Alert) or rule.recorded}
