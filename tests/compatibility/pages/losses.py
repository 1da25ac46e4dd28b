"""The record of a release's pages, and how a later tree falls short of it."""
import collections
import math
import pathlib
from typing import Iterator, NamedTuple, Optional

import yaml

from expectations import ANY_PAGE, read_suites
from statements import Expectation

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[2]
PAGING = ("P0", "P1")
HEADER = "# The faults that paged in this release: SUITE/FAULT, alert, priority, and the suite's deadline in seconds. Do not edit.\n"


class Page(NamedTuple):
    fault: str
    alert: str
    priority: str
    seconds: Optional[float]


class Tree(NamedTuple):
    """What one checkout expects and defines."""
    faults: dict[str, list[Expectation]]
    priorities: dict[str, str]


def read_tree(root: pathlib.Path) -> Tree:
    priorities = {ANY_PAGE: PAGING[-1]}
    for path in (root / "alerts").glob("**/*.yml"):
        for group in yaml.load(path.read_text(encoding="utf-8"), getattr(yaml, "CSafeLoader", yaml.SafeLoader))["groups"]:
            for rule in group["rules"]:
                if "alert" in rule:  # If several rules share a name, the least urgent one counts.
                    priorities[rule["alert"]] = max(rule["labels"]["priority"], priorities.get(rule["alert"], ""))
    return Tree(read_suites(root), priorities)


def record_of(tree: Tree) -> str:
    lines = [f"{fault} {alert} {tree.priorities[alert]} {'-' if seconds is None else f'{seconds:g}'}\n"
             for fault, expectations in tree.faults.items() for alert, seconds in expectations if tree.priorities[alert] in PAGING]
    return HEADER + "".join(sorted(lines))


def pages_in(record: str) -> list[Page]:
    rows = (line.split() for line in record.splitlines() if not line.startswith("#"))
    return [Page(fault, alert, priority, None if seconds == "-" else float(seconds)) for fault, alert, priority, seconds in rows]


def limit(seconds: Optional[float]) -> float:
    return math.inf if seconds is None else seconds


def shortfalls(recorded: list[Page], tree: Tree) -> Iterator[str]:
    """Judges the pages of one alert in one fault. There are several if the alert had to page more than once."""
    fault, alert, priority, _ = recorded[0]
    if fault not in tree.faults:
        yield "has lost its fault"
        return

    def is_same(other: str) -> bool:
        return other == alert or alert == ANY_PAGE and tree.priorities.get(other) in PAGING

    deadlines = sorted(limit(each.seconds) for each in tree.faults[fault] if is_same(each.alert))
    if len(deadlines) < len(recorded):
        yield f"is expected only {len(deadlines)} of {len(recorded)} times" if deadlines else "is no longer expected"
    if alert not in tree.priorities:
        yield "is no longer an alert"
    elif tree.priorities[alert] > priority:
        yield f"has the priority {tree.priorities[alert]}"
    for now, then in zip(deadlines, sorted(limit(page.seconds) for page in recorded)):
        if now > then:
            yield "has no deadline" if now == math.inf else f"may take {now:g} s"


def losses(record: str, tree: Tree) -> set[str]:
    """Each text says how much is left, so that its exception does not excuse a further loss."""
    groups = collections.defaultdict(list)
    for page in pages_in(record):
        groups[page.fault, page.alert].append(page)
    return {f"{fault} {alert} {text}" for (fault, alert), pages in groups.items() for text in shortfalls(pages, tree)}
