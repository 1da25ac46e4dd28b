"""Decides how often each rule is evaluated, and which rules must share a group.

A page is in the same group as all recording rules behind it, so it never waits for another group. A ticket shares that group only
if a recorded value that is one evaluation old could raise it falsely. Otherwise it is evaluated less often, because every
evaluation costs Prometheus the same whether or not anything has changed.

The P0 alerts make up a third of the evaluated selectors. At the interval of the P1 alerts, they would page up to 10 s later.
tests/alerts/schedule_test checks the intervals.
"""
from __future__ import annotations

import re
from typing import NamedTuple

from rule_compiler.holds import SINCE
from rule_compiler.promql import Node, Selector, Shifted, children, names_in
from rule_compiler.rule import FOR_ALERTMANAGER, P0, P1, Compiled

MOST_RULES = 20  # In one group. This is Mimir's default limit.
NORMAL_INTERVAL = "15s"  # Of P1 alerts, and of tickets on events, which a single scrape may show.
TICKET_INTERVAL = "30s"  # Of tickets that wait a minute or more. A longer interval would stretch a wait of 90 s to three minutes.
SLOW_INTERVAL = "1m"  # Of tickets that wait five minutes or more.
# These pages report a lasting mistake in the installation and no outage, so they are evaluated as seldom as the slow tickets.
ON_INSTALLATION = ("ExporterLabelsRenamed", "ServiceNameConflict")


class Part(NamedTuple):
    """Rules that have to be evaluated together, in this order."""
    interval: str
    rules: list[Compiled]


def seconds(duration: str) -> int:
    return sum(int(number) * {"s": 1, "m": 60, "h": 3600, "d": 86400}[unit] for number, unit in re.findall(r"(\d+)(\w)", duration))


def _is_ticket(rule: Compiled) -> bool:
    return rule.kind == "alert" and rule.labels["priority"] not in (P0, P1, FOR_ALERTMANAGER)


def _waits(rule: Compiled) -> int:
    return seconds(rule.durations.get("for", ""))


def _read(rule: Compiled) -> set[str]:
    return names_in(rule.expr) | rule.queried


def _read_now(node: Node) -> set[str]:
    if isinstance(node, Shifted):
        return set()
    return {node.name} if isinstance(node, Selector) else set().union(*map(_read_now, children(node)))


def _behind(alert: Compiled, records: dict[str, Compiled]) -> list[Compiled]:
    """The alert, and all recording rules on which it depends."""
    found = {alert.name: alert}
    while further := {name for rule in found.values() for name in _read(rule) & records.keys()} - found.keys():
        found |= {name: records[name] for name in further}
    return list(found.values())


def _longest_interval(alert: Compiled, shortest: str) -> str:
    if alert.name in ON_INSTALLATION and _waits(alert):
        return SLOW_INTERVAL
    if not _is_ticket(alert):
        return NORMAL_INTERVAL if alert.labels["priority"] == P1 and not alert.is_urgent else shortest
    if _waits(alert) >= seconds("5m"):
        return SLOW_INTERVAL
    return TICKET_INTERVAL if _waits(alert) >= seconds("1m") else NORMAL_INTERVAL


def _connected(rules: list[Compiled], links: set[tuple[str, str]]) -> list[list[Compiled]]:
    """Splits the rules into the smallest sets that have no link to another set."""
    sets: list[set[str]] = []
    for rule in rules:
        names = {rule.name} | {record for reader, record in links if reader == rule.name}
        sets = [one for one in sets if not one & names] + [names.union(*(one for one in sets if one & names))]
    parts = [[rule for rule in rules if rule.name in names] for names in sets]
    for part in parts:
        if len(part) > MOST_RULES:
            raise ValueError(f"more than {MOST_RULES} rules depend on each other: {', '.join(rule.name for rule in part)}")
    return sorted(parts, key=lambda part: rules.index(part[0]))


def parts_of(rules: list[Compiled], shortest: str) -> list[Part]:
    """shortest: the interval of the file's most urgent rules. Raises ValueError if a part does not fit into a group."""
    records = {rule.name: rule for rule in rules if rule.kind == "record"}
    alerts = [rule for rule in rules if rule.kind == "alert"]
    needed: dict[str, str] = {}
    for alert in alerts:
        interval = _longest_interval(alert, shortest)
        needed |= {rule.name: min(needed.get(rule.name, interval), interval, key=seconds) for rule in _behind(alert, records)}
    intervals = {rule.name: max(needed.get(rule.name, NORMAL_INTERVAL), shortest, key=seconds) for rule in rules}
    for_pages = {rule.name for alert in alerts if not _is_ticket(alert) for rule in _behind(alert, records)}

    def may_lag(record: Compiled, reader: Compiled) -> bool:
        outlasts_lag = _waits(reader) >= seconds(intervals[reader.name])
        reads_only_past = record.name not in _read_now(reader.expr) | reader.queried
        only_dates_a_fault = SINCE in reader.name
        return reader.name not in for_pages and (record.stays_true or outlasts_lag or reads_only_past or only_dates_a_fault)

    reads = [(rule, records[name]) for rule in rules for name in _read(rule) & records.keys()]
    links = {(reader.name, record.name) for reader, record in reads if not may_lag(record, reader)}
    # Another group will only do if it is more frequent. Each link can shorten an interval, and so call for further links.
    while True:
        parts = [Part(min((intervals[rule.name] for rule in part), key=seconds), part) for part in _connected(rules, links)]
        actual = {rule.name: seconds(part.interval) for part in parts for rule in part.rules}
        further = {(reader.name, record.name) for reader, record in reads if actual[record.name] >= actual[reader.name]} - links
        if not further:
            return parts
        links |= further
