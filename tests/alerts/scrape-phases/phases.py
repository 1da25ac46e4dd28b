"""Evaluates the rules over the recordings of a transition, for several phases of the scrapes."""
import functools
import itertools
import pathlib
import re
from typing import NamedTuple

from incidents import Recording
from installations import Target
from paging import EXAMPLE, STEP_S, evaluated, groups_of, needed, notifications_of, scrapes
from states import OPEN_OUTAGE, state_of

BEFORE_S = 2 * STEP_S
AFTER_S = 120  # A P1 may still wait in its rule when a recording ends, and then for a minute in Alertmanager.
RESOLUTION_S = 0.01  # Recorded times have two decimals.
PHASES_AT_ONCE = 32  # promtool allows a query only 10,000 samples.
SKEWS_S = (0, STEP_S - 1, 1 - STEP_S)  # The latest scrapes of two exporters are simultaneous, or nearly an interval apart.

Period = tuple[float, float]
Phase = tuple[float, ...]  # For each exporter, the time from the fault to one of its scrapes. One evaluation reads them all.


class Rules(NamedTuple):
    """The rules that can page or hold back a page."""
    groups: list[dict]
    alerts: set[str]
    words: set[str]  # These include the metrics that the rules read.


@functools.cache
def rules_in(folder: pathlib.Path, exporters: tuple[str, ...]) -> Rules:
    groups = [group for exporter in exporters for group in groups_of(folder / f"{exporter}.yml")]
    rules = [rule for group in groups for rule in group["rules"]]
    alerts = {rule["alert"] for rule in rules if "alert" in rule and rule["labels"]["severity"] in ("critical", "none")}
    kept = needed(2 * rules, alerts, is_renamed=False)  # A rule may read what a later group records.
    groups = [group | {"rules": [rule for rule in group["rules"] if rule in kept]} for group in groups]
    return Rules(groups, alerts, set(re.findall(r"\w+", str(groups))))


def periods_by_state(recording: Recording, metrics: set[str]) -> list[list[Period]]:
    """Returns the periods in which each distinct state of these metrics was shown."""
    found: dict[frozenset, list[Period]] = {}
    for page, begin, end in zip(recording.pages, recording.times, [*recording.times[1:], recording.end_s + STEP_S]):
        state = state_of({series: value for series, value in page.items() if series.partition("{")[0] in metrics})
        if begin < end:
            found.setdefault(state, []).append((begin, end))
    return list(found.values())


def ends_of_outages(recording: Recording) -> list[list[Period]]:
    """Returns the last moment of each outage as a state of its own, because only then has it reached its full length."""
    return [[(at - RESOLUTION_S, at)] for before, page, at in zip(recording.pages, recording.pages[1:], recording.times[1:])
            if any(series.startswith(OPEN_OUTAGE) and series not in page for series in before)]


def offsets_for(states: list[list[Period]]) -> list[float]:
    """Returns few offsets whose scrapes together hit every state. They aim at its end, where durations are longest."""
    offsets = [RESOLUTION_S / 2, (STEP_S + RESOLUTION_S) / 2]
    for periods in sorted(states, key=lambda periods: sum(end - begin for begin, end in periods)):
        if not any((offset - begin) % STEP_S < end - begin for offset in offsets for begin, end in periods):
            offsets.append(round((periods[-1][1] - RESOLUTION_S / 2) % STEP_S, 3))
    return sorted(offsets)


def phases_of(recordings: dict[str, Recording], rules: Rules, every_tenth: bool) -> list[Phase]:
    """Two exporters take the skews in turn, unless `every_tenth` asks for all combinations."""
    skews = SKEWS_S if len(recordings) > 1 else (0,)
    if every_tenth:
        return [(tenths / 10, tenths / 10 + skew)[:len(recordings)] for tenths in range(10 * STEP_S) for skew in skews]
    phases = set()
    for exporter, recording in recordings.items():
        offsets = offsets_for(periods_by_state(recording, rules.words) + ends_of_outages(recording))
        phases |= {tuple(offset if other == exporter else offset + skew for other in recordings)
                   for offset, skew in zip(offsets, itertools.cycle(skews))}
    return sorted(phases)


class Outcome(NamedTuple):
    pages: tuple[str, ...]  # The alerts that each page begins, in alphabetical order.
    fired: dict[str, float]  # The seconds from the fault until each alert fired first.


def outcomes_of(recordings: dict[str, Recording], rules: Rules, phases: list[Phase], promtool: str) -> list[Outcome]:
    return [outcome for first in range(0, len(phases), PHASES_AT_ONCE)
            for outcome in evaluate_together(recordings, rules, phases[first:first + PHASES_AT_ONCE], promtool)]


def evaluate_together(recordings: dict[str, Recording], rules: Rules, phases: list[Phase], promtool: str) -> list[Outcome]:
    """The phases share one run of promtool, in which each is an environment of its own."""
    times = range(0, BEFORE_S + int(max(recording.end_s for recording in recordings.values())) + AFTER_S + STEP_S, STEP_S)
    series = []
    for number, phase in enumerate(phases):
        target = Target({"namespace": str(number), "instance": str(number)})
        for (exporter, recording), offset in zip(recordings.items(), phase):
            pages = [recording.at(at - BEFORE_S + offset, BEFORE_S - max(phase)) for at in times]
            series += scrapes(pages, times, target, exporter, rules.words)
    alerts = evaluated(rules.groups, rules.alerts, series, times, promtool)

    def outcome(number: int, phase: Phase) -> Outcome:
        # An alert that has lost its environment counts for every phase.
        own = {at: [alert for alert in now if alert.labels.get("namespace") in (str(number), None)] for at, now in alerts.items()}
        fired = {alert.labels["alertname"]: at - BEFORE_S + max(phase) for at in reversed(own) for alert in own[at]}
        sent = [{alert.labels["alertname"] for alert in one.new} for one in notifications_of(own, EXAMPLE, "page")]
        return Outcome(tuple(sorted(name for names in sent for name in names)), fired)

    return list(itertools.starmap(outcome, enumerate(phases)))
