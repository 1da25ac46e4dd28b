"""Risky steps whose checks and commands come from the printed text, so that a set-up notices when the text loses one."""
import pathlib
import re
from typing import Callable, Mapping, Optional

from obedient import RiskyStep
from rig import ROOT
from rig.waiting import until
from scene import Scene

RUNBOOKS = pathlib.Path(ROOT, "alerts/runbooks")
PROCEDURES = ("switchover", "clone", "save-data")  # In this order, because cloning begins with saving the data.

Checks = Mapping[str, Callable[[], object]]  # The words that name each check, and a function that makes it.


def read_runbook(name: str) -> str:
    """Returns the runbook, followed by the procedures for the risky steps to which it links."""
    text = (RUNBOOKS / f"{name}.md").read_text()
    for procedure in PROCEDURES:
        if f"{procedure}.md)" in text:
            text += (RUNBOOKS / f"procedures/{procedure}.md").read_text()
    return text


def says(text: str, words: str) -> bool:
    return re.search(words, " ".join(text.split())) is not None


def statement(text: str, start: str) -> str:
    """Returns the first SQL statement in the text that begins with this pattern."""
    return re.search(start + "[^`;]*", text)[0]


def command(text: str, start: str) -> str:
    """Returns the first shell command in the text that begins with this pattern."""
    return re.search(start + "[^`\n]*", text)[0]


def step(name: str, words: str, carry_out: Callable[[str], object], *, cause: str = "", runbook: str = "",
         checks: Optional[Checks] = None) -> list[RiskyStep]:
    """Returns the step as `words` give it on the status page or in an alert, and in the `runbook` once those name the `cause`.

    The operator makes only the checks that the text names, and none from the runbook unless the text refers to it.
    `carry_out` receives the text, followed by the runbook.
    """
    manual = read_runbook(runbook) if runbook else ""

    def passes(text: str) -> bool:
        return allows(text, checks or {})

    def take(found: re.Match[str]) -> None:
        carry_out(f"{found.string}\n{manual}")

    steps = [RiskyStep(name, words, take, lambda found: passes(found.string + (manual if "runbook" in found.string else "")))]
    if says(manual, words):
        steps.append(RiskyStep(name, cause, take, lambda _: passes(manual)))
    return steps


def allows(text: str, checks: Checks) -> bool:
    """Makes the checks that the text names."""
    return all(check() for named, check in checks.items() if says(text, named))


def await_step(scene: Scene, name: str) -> None:
    """Waits until the operator has taken the step, and the client is served."""
    result = scene.operator.result
    until(f"the operator takes the step {name}", lambda: name in result.done or result.errors, 120)
    if result.errors:
        raise RuntimeError(", ".join(result.errors))
    until(f"the client is served after the step {name}", lambda: scene.client.is_steady(2), 120)


def is_printed(scene: Scene, words: str) -> bool:
    return any(says(text, words) for text in scene.printed())


def await_text(scene: Scene, words: str) -> None:
    until(f'the status page says "{words}"', lambda: is_printed(scene, words), 120)


def await_fault(scene: Scene, words: str) -> None:
    """Waits for the text of a fault that needs no step. A wrong step may remove it at once, which the judge then reports."""
    until(f'the status page says "{words}"', lambda: is_printed(scene, words) or scene.operator.result.given, 120)
