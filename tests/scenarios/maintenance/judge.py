"""Compares the alerts of a run with what its client experienced."""
import dataclasses
from typing import NamedTuple

# A page may come this much after its rule's own limit: one scrape, one evaluation, and the exporter's polls.
DETECTION_S = 40


class Gap(NamedTuple):
    begin: float
    end: float

    @property
    def seconds(self) -> float:
        return self.end - self.begin


class Alert(NamedTuple):
    name: str
    priority: str
    firing_at: list[float]  # The evaluations at which it fired.

    @property
    def pages(self) -> bool:
        return self.priority in ("P0", "P1")


@dataclasses.dataclass(frozen=True)
class Observation:
    gap: Gap  # The client's longest gap.
    lost_writes: int
    fired: list[Alert]
    lasting: set[str]  # Alerts that did not end.


def expectation(seen: Observation, objective_s: float, margin_s: float) -> str:
    """Returns "quiet", "page", or "either" if writes were lost or the gap ended before a rule could fire."""
    if seen.gap.seconds > objective_s + margin_s + DETECTION_S:
        return "page"
    return "quiet" if seen.gap.seconds <= objective_s and not seen.lost_writes else "either"


def faults(seen: Observation, expected: str) -> list[str]:
    pages = [alert for alert in seen.fired if alert.pages]
    found = [f"{name} does not end" for name in sorted(seen.lasting)]
    if expected == "quiet":
        found += sorted({f"{alert.name} paged" for alert in pages})
    if expected == "page" and not any(seen.gap.begin <= at <= seen.gap.end for alert in pages for at in alert.firing_at):
        found.append("no page during the outage")
    return found
