"""Compares what a transition has shown and sent with what expected.py allows. Each function returns the faults."""
import itertools
import re

from expected import CONTRADICTIONS, SAFE_ADVICE, Expected, Threshold
from incidents import Recording
from paging import STEP_S
from phases import Outcome, Phase
from states import ADVICE, OPEN_OUTAGE, labels_in

RISKY = re.compile(r"\b(promote|clone|rewind|restore|resume|restart|start|stop|kill|drop|delete|remove|end|flush|reset|"
                   r"switch over|point|replicaof)\b", re.IGNORECASE)


def longest_outage(recordings: dict[str, Recording], service: str) -> float:
    """Returns the largest value that a scrape could have found in ha_open_outage_seconds."""
    prefix = f'{OPEN_OUTAGE}{{service="{service}"'
    return max((end - start for recording in recordings.values() for page, end in zip(recording.pages, recording.times[1:])
                for series, start in page.items() if series.startswith(prefix)), default=0)


def wrong_pages(expected: Expected, recordings: dict[str, Recording], phases: list[Phase], outcomes: list[Outcome]) -> list[str]:
    def choices(threshold: Threshold) -> list[tuple[str, ...]]:
        """Only if an outage ends within one interval after the threshold, some scrapes see it beyond and others do not."""
        beyond = longest_outage(recordings, threshold.service) - threshold.seconds
        return [()] * (beyond < STEP_S) + [(threshold.alert,)] * (beyond > 0)

    allowed = {tuple(sorted(sum(chosen, expected.pages))) for chosen in itertools.product(*map(choices, expected.thresholds))}
    wrong: dict[tuple[str, ...], list[Phase]] = {}
    for phase, outcome in zip(phases, outcomes):
        if outcome.pages not in allowed:
            wrong.setdefault(outcome.pages, []).append(phase)
    return [f"pages {' and '.join(pages) or 'nothing'} in {len(found)} of {len(phases)} phases, such as with a scrape at "
            + " and ".join(f"{offset:.3f} s" for offset in found[0]) for pages, found in wrong.items()]


def wrong_states(expected: Expected, recording: Recording) -> list[str]:
    first_seen: dict[str, float] = {}
    for at, page in zip(recording.times, recording.pages):
        causes = {labels["cause"] for labels in labels_in(page, "ha_cause_info")}
        advice = [labels["text"] for labels in labels_in(page, ADVICE)]
        faults = [f"shows the cause {cause}" for cause in sorted(causes - expected.causes)]
        faults += [f"shows {' together with '.join(pair)}" for pair in CONTRADICTIONS if causes.issuperset(pair)]
        faults += [f'advises "{text}"' for text in advice if RISKY.search(text) and not is_safe(text, expected)]
        for fault in faults:
            first_seen.setdefault(fault, at)
    return [f"{fault} at {at:.2f} s" for fault, at in first_seen.items()]


def is_safe(advice: str, expected: Expected) -> bool:
    return any(re.match(beginning, advice) for beginning in SAFE_ADVICE + expected.advice)
