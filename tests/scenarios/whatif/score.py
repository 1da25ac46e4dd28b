"""Compares the answers of `whatif` with the outcomes."""
from dataclasses import dataclass, field
from typing import Sequence

from trial import Outcome

UNSAFE = "UNSAFE"  # Exit status 0, followed by harm.
TOO_SHORT = "TOO SHORT"  # The downtime exceeded the forecast by more than half.
CAUTIOUS = "cautious"  # A refusal, although no kind of failure did harm.
AGREES = "agrees"
NOT_COUNTED = "not counted"  # The servers did not reach their state, so there was nothing to compare.


@dataclass
class Result:
    """The trials of one seed. A refusal covers all kinds of failure, so a harmless one is followed by the others."""
    kind: str
    seed: int
    outcomes: list[Outcome] = field(default_factory=list)
    error: str = ""

    @property
    def is_harmless(self) -> bool:
        return not any(outcome.harm for outcome in self.outcomes)

    @property
    def verdict(self) -> str:
        if not self.outcomes:
            return NOT_COUNTED
        permitted = [outcome for outcome in self.outcomes if outcome.exit_status == 0]
        if any(outcome.harm for outcome in permitted):
            return UNSAFE
        if any(outcome.downtime_seconds > 1.5 * (outcome.forecast_seconds or 0) for outcome in permitted):
            return TOO_SHORT
        return CAUTIOUS if self.outcomes[0].exit_status != 0 and self.is_harmless else AGREES

    def text(self) -> str:
        lines = [f"{self.kind} {self.seed}: {self.verdict}"]
        if self.outcomes:
            first = self.outcomes[0]
            lines.append(first.description + ("" if first.fully_configured else "; not fully configured"))
        for outcome in self.outcomes:
            forecast = "" if outcome.forecast_seconds is None else f", {outcome.forecast_seconds:.0f} s"
            truth = outcome.harm or f"down for {outcome.downtime_seconds:.1f} s, lost {outcome.lost_seconds:.1f} s"
            lines.append(f"whatif {outcome.target}: exit status {outcome.exit_status}{forecast}. {outcome.why}")
            lines.append(f"{outcome.failure}: {truth}")
        if self.error:
            lines.append(self.error)
        return "\n    ".join(lines)


def summarize(results: Sequence[Result]) -> tuple[str, bool]:
    """Returns the totals, and whether they meet the criteria."""
    verdicts = [result.verdict for result in results]
    counted = [result for result in results if result.outcomes]
    harmless = [result for result in counted if result.is_harmless and result.outcomes[0].fully_configured]
    permitted = sum(result.outcomes[0].exit_status == 0 for result in harmless)
    rig_failures = sum(bool(result.error) for result in results)
    text = (f"{len(counted)} set-ups in {sum(len(result.outcomes) for result in counted)} trials\n"
            f"set-ups in which the rig failed twice: {rig_failures} (must be 0)\n"
            f"exit status 0 followed by harm: {verdicts.count(UNSAFE)} (must be 0)\n"
            f"harmless and fully configured, with exit status 0: {permitted} of {len(harmless)} (must be 9 in 10)\n"
            f"downtime above the forecast by more than half: {verdicts.count(TOO_SHORT)} (must be 0)")
    is_safe = UNSAFE not in verdicts and TOO_SHORT not in verdicts
    is_useful = 10 * permitted >= 9 * len(harmless)
    return text, is_safe and is_useful and bool(results) and rig_failures == 0
