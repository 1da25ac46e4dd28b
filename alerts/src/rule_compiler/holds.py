"""What keeps an alert from beginning, because another alert reports its cause. alerts/METHOD.md gives the two reasons for such a hold.

An alert's `covered_by` lists its holders. This file turns them into PromQL, and refuses a hold that has neither reason.
"""
from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence

from rule_compiler.dates import REPORTED, beginning, firing, older_than_data
from rule_compiler.promql import Binary, Call, Node, Selector, Shifted, children, one_line, parse
from rule_compiler.rule import FOR_ALERTMANAGER, P0, P1, Alert, Named, Reason, Rule, Together, record

# It stands in the name of each record that dates a fault for its holds.
SINCE = ":since_timestamp_seconds:"
# A host may boot before its router. These holders end by themselves, or when its connection is back.
ALSO_AT_START = re.compile(r"\w+:cut_off|\w+:failover_awaited|SiteFailoverAwaited")


def holders_of(alert: Alert) -> dict[str, Reason]:
    """Each alert or expression that can hold it back."""
    return {name: reason for names, reason in alert.covered_by.items() for name in names.split("|")}


def _already_firing(alert: Alert) -> str:
    """A database's P0 may have a second form with the label target_site, which is another alert: see lost_site.py."""
    may_have_form = alert.priority == P0 and alert.site == "all" and alert.of
    return firing(alert.name).replace("}", ',target_site=""}') if may_have_form else firing(alert.name)


def since(name: str, fault: str) -> Named:
    """Records when each series of `fault` began. The range bridges a failed scrape.

    A fault may be a long expression, so it stands here only once: it adds a mark, which exceeds any age, to its age so far."""
    mark = "1e9"
    marked_age = f"""
        sum without (is_mark) (label_replace(0 * ({fault}) + {mark}, "is_mark", "yes", "", "") or time() - last_over_time({name}[2m]))"""
    return record(name, f"time() + {mark} - ({marked_age} >= {mark})", why="When the fault began, also if its alert is held back.")


def _since_name(alert: Alert, prefix: str) -> str:
    return prefix + SINCE + re.sub("(?<=.)(?=[A-Z])", "_", alert.name).lower()


def with_beginnings(rules: Sequence[Rule], prefix: str) -> Iterator[Rule]:
    """Adds a record before each alert whose holds need to know when its fault began."""
    for rule in rules:
        if isinstance(rule, Alert) and any(isinstance(reason, Together) and not reason.age for reason in rule.covered_by.values()):
            yield since(_since_name(rule, prefix), rule.expr)
        yield rule


def by_reason(alert: Alert) -> dict[Reason, list[str]]:
    holders = holders_of(alert)
    return {reason: [name for name in holders if holders[name] == reason] for reason in holders.values()}


def _causes(alert: Alert, reason: Reason, holders: Sequence[str]) -> tuple[str, str]:
    """Returns the holders' series, and the labels that they must share with the alert."""
    alerts = "|".join(name for name in holders if ":" not in name)
    parts = [name for name in holders if ":" in name]
    if alerts:
        parts.insert(0, beginning(alerts) if isinstance(reason, Together) else firing(alerts))
    causes, same = " or ".join(parts), reason.same if isinstance(reason, Together) else reason
    if alert.labels.get(same) == "{{ $labels.scope }}":  # The expression has this label under its shared name.
        return f'label_join({causes}, "scope", "", "{same}")', "scope"
    return causes, same


def _together(alert: Alert, prefix: str, reason: Together, causes: str, same: str, named: Mapping[str, Named]) -> str:
    """A page is not held back on a date that may be only the start of Prometheus."""
    own = f"time() - ({reason.age})" if reason.age else _since_name(alert, prefix)
    together = f'together({own}, {causes}, "{same}")'
    lasting = [holder for holder in by_reason(alert)[reason] if not ALSO_AT_START.fullmatch(holder)]
    alerts = list(dict.fromkeys(name for holder in lasting for name in (alerts_behind(holder, named) if ":" in holder else [holder])))
    if alert.priority not in (P0, P1) or all(any(re.fullmatch(pattern, name) for name in REPORTED) for pattern in alerts):
        return together
    return f'({together} unless on () {older_than_data(alerts, "" if reason.age else own)})'


def source_of(alert: Alert, prefix: str, named: Mapping[str, Named]) -> str:
    """An alert that already fires continues, so that it is not reported as resolved while its fault lasts."""
    source = alert.expr
    for reason, holders in by_reason(alert).items():
        held, same = _causes(alert, reason, holders)
        matching = f"on ({same})"
        if isinstance(reason, Together):
            held, matching = _together(alert, prefix, reason, held, same, named), f"on ({reason.age_by})" if reason.age else ""
            same = reason.age_by or same
        source = f"({source}) unless {matching} (({held}) unless on ({same}) {_already_firing(alert)})"
    return source


def _excluded_alerts(node: Node, named: Mapping[str, Named], excludes: bool, labelled: bool = True) -> Iterator[tuple[Selector, bool]]:
    """Yields each selector of present alerts whose result takes away from that of `node`, and whether its join has labels."""
    if isinstance(node, Selector) and node.name in named:
        others = {name: one for name, one in named.items() if name != node.name}
        yield from _excluded_alerts(parse(named[node.name].expr), others, excludes, labelled)
    elif isinstance(node, Selector) and node.name.startswith("ALERTS") and excludes:
        yield node, labelled
    elif isinstance(node, Binary) and node.operator != "or":
        yield from _excluded_alerts(node.left, named, excludes, labelled)
        yield from _excluded_alerts(node.right, named, excludes != (node.operator == "unless"), node.matching != "on" or bool(node.labels))
    elif isinstance(node, Call) and node.function == "began":
        yield from _excluded_alerts(children(node.arguments[0])[0], named, excludes, labelled)
    elif isinstance(node, Call) and node.function == "together":
        yield from ((one, True) for child in children(node) for one, _ in _excluded_alerts(child, named, excludes))
    elif not (isinstance(node, Shifted) and "[" in node.suffix):
        for child in children(node):
            yield from _excluded_alerts(child, named, excludes, labelled)


def alerts_behind(holder: str, named: Mapping[str, Named]) -> list[str]:
    """Returns the patterns for the names of the alerts because of which an expression holds an alert back."""
    return [matcher.value[1:-1] for selector, _ in _excluded_alerts(Selector(holder), named, excludes=True)
            for matcher in selector.matchers if matcher.label == "alertname"]


def check(alert: Alert, named: Mapping[str, Named]) -> None:
    """Raises ValueError for a hold without a reason, and for one on a page that is not in `covered_by`."""
    def of_others(expr: str, excludes: bool) -> list[tuple[str, bool]]:
        found = ((one_line(selector), labelled) for selector, labelled in _excluded_alerts(parse(expr), named, excludes))
        return [(selector, labelled) for selector, labelled in found if f'alertname="{alert.name}"' not in selector]

    inner = of_others(alert.expr, excludes=False) if alert.priority != FOR_ALERTMANAGER else []
    if inner and alert.priority in (P0, P1):
        raise ValueError(f"{inner[0][0]} holds this page back, and belongs in covered_by")
    without_reason = [selector for selector, labelled in inner if not labelled]
    for holder, reason in holders_of(alert).items():
        if not reason:
            without_reason.append(holder)
        elif holder in named and not isinstance(reason, Together):
            without_reason += [selector for selector, labelled in of_others(holder, excludes=True) if not labelled]
    if without_reason:
        raise ValueError(f"{without_reason[0]} may hold it back only with equal labels, or if both faults began together")
