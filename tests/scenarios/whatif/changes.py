"""Changes a successor, queries `whatif` about the active machine, and switches that machine off if the answer is yes.

One pair of servers serves many seeds, because starting it takes longer than a run. Nothing here may be derived from the
exporters' own lists of harmless or breaking differences.
"""
import importlib
import random
import time
import traceback
from dataclasses import dataclass
from typing import Callable, Optional, Protocol, Sequence

import whatif
from rig.client import Client
from rig.exporter import Exporter
from rig.machines import Machine, Network
from rig.waiting import until

SETTING = "setting"
PATH = "limit or path"
HEALTHY = "healthy"
GROUPS = (HEALTHY, SETTING, PATH, SETTING, SETTING, SETTING, PATH, SETTING)  # Consecutive seeds take these in turn.
INTERVAL_SECONDS = 0.5  # Between two requests of the application.
RECOVERY_SECONDS = 30
RPO_SECONDS = 30
OBJECTIVES = {"rto": "60s", "rpo": f"{RPO_SECONDS}s"}
PATIENCE_SECONDS = 12  # A refusal that does not name the change may be a passing one, such as that after a restart.


@dataclass
class Change:
    """A change that is in effect."""
    description: str
    undo: Callable[[], object]
    subject: str = ""  # A refusal that contains this text has seen the change.
    shows_after_seconds: float = 0  # It takes so much longer to show than a setting.
    observable: bool = True  # Whether a client at the exporter's place, with its rights, could find it.


class Pair(Protocol):
    """The class `Pair` of KIND_changes.py: an active server, its successor, an exporter, and an application."""
    active: Machine
    successor: Machine
    exporter: Exporter
    client: Client
    poll_seconds: float  # Within this time, the exporter has read every setting again.
    paths: Sequence[Callable[[], Change]]

    def setting_names(self) -> list[str]:
        """Returns the server's own list."""

    def change_setting(self, name: str, rng: random.Random) -> Optional[Change]:
        """Returns None if the server takes no other value."""

    def change_harmlessly(self, rng: random.Random) -> Change:
        """Makes the successor differ as it does in a well-kept installation."""

    def fail(self) -> None:
        """Switches the active machine off."""

    def swap(self) -> None:
        """Brings that machine back as the successor."""


@dataclass
class Run:
    kind: str
    seed: int
    group: str
    description: str = ""
    observable: bool = True
    exit_status: Optional[int] = None  # It is absent if the run gave no result, and `why` then has the error.
    why: str = ""
    failed: bool = False  # Whether the machine was switched off.
    harm: str = ""

    @property
    def is_wrong_permission(self) -> bool:
        return self.exit_status == 0 and bool(self.harm) and self.observable

    def text(self) -> str:
        answer = {0: "permitted", 1: "refused", 2: "unknown", None: "no result"}[self.exit_status]
        parts = [f"{self.kind} {self.seed} ({self.group}): {self.description}: {answer}"]
        if self.failed:
            parts.append("harm: " + self.harm if self.harm else "no harm")
        if self.exit_status != 0 or self.harm:
            parts.append(self.why)
        return "WRONG PERMISSION " * self.is_wrong_permission + "; ".join(parts)


def draw(pair: Pair, run: Run) -> Change:
    """The seeds go through the shuffled lists in order, so that none repeats an entry before all have had their turn."""
    rng = random.Random(f"change {run.kind} {run.seed}")
    if run.group == HEALTHY:
        return pair.change_harmlessly(rng)
    rounds, rest = divmod(run.seed, len(GROUPS))
    turn = rounds * GROUPS.count(run.group) + GROUPS[:rest].count(run.group)
    if run.group == PATH:
        return pair.paths[turn % len(pair.paths)]()
    names = sorted(pair.setting_names())
    random.Random(run.kind).shuffle(names)
    for name in [names[turn % len(names)], *rng.sample(names, 20)]:
        if change := pair.change_setting(name, rng):
            return change
    raise RuntimeError("no setting could be changed")


def obstacles(answer: whatif.Answer) -> str:
    entries = [entry for forecast in answer.document.get("forecasts", []) for entry in forecast.get("preconditions", [])]
    return " ".join(f"[{entry['name']}] {entry.get('evidence')}" for entry in entries if entry["state"] != "met") or answer.why


def assumptions(answer: whatif.Answer) -> str:
    return "assumed: " + " ".join(text for forecast in answer.document["forecasts"] for text in forecast.get("assumptions", []))


def names_change(answer: whatif.Answer, change: Change) -> bool:
    return bool(change.subject) and answer.exit_status != 0 and change.subject.lower() in obstacles(answer).lower()


def settled_answer(network: Network, pair: Pair, change: Change) -> whatif.Answer:
    """A yes counts once the exporter has polled the changed server, and a refusal if it names the change or lasts."""
    began = time.monotonic()
    polled_seconds = change.shows_after_seconds + pair.poll_seconds
    while True:
        answer = whatif.ask(network, [pair.exporter], pair.active.address)
        final_seconds = polled_seconds if answer.exit_status == 0 else max(polled_seconds, PATIENCE_SECONDS)
        if time.monotonic() - began > final_seconds or names_change(answer, change):
            return answer
        time.sleep(0.5)


def await_permission(network: Network, pair: Pair) -> None:
    answer = whatif.ask(network, [pair.exporter], pair.active.address, wait_seconds=45)
    if answer.exit_status != 0:
        raise RuntimeError("the unchanged pair is refused: " + obstacles(answer))


def await_service(client: Client, successes: int) -> None:
    """Waits for so many new successes in a row."""
    known = len(client.attempts)
    until("the application works", lambda: sum(each.taken for each in client.attempts[known:][-successes:]) == successes,
          RECOVERY_SECONDS, pause=0.2)


def harm_of_failure(pair: Pair) -> str:
    """Returns an empty text if the application works again in time, with its data."""
    await_service(pair.client, 1)
    lost_before = pair.client.lost_writes()
    pair.fail()
    try:
        await_service(pair.client, 5)
        lost = pair.client.lost_writes() - lost_before
    except TimeoutError:
        return pair.client.last_error or "the application hangs"
    except Exception as error:
        return f"the data cannot be read: {error}"
    return f"{lost} writes lost" if lost * INTERVAL_SECONDS > RPO_SECONDS else ""


def try_change(network: Network, pair: Pair, run: Run, always_fail: bool) -> None:
    """Fills in the run. Unless there was harm, the pair is unchanged afterwards."""
    change = draw(pair, run)
    run.description, run.observable = change.description, change.observable
    answer = settled_answer(network, pair, change)
    run.why = obstacles(answer) if answer.exit_status else assumptions(answer)
    if answer.exit_status == 0 or always_fail:
        run.harm = harm_of_failure(pair)
        run.failed = True
    # Any other refusal is the change's only if it ends with the change.
    if run.failed or names_change(answer, change):
        run.exit_status = answer.exit_status
    if run.harm:
        return
    change.undo()
    if run.failed:
        pair.swap()
    if run.failed or run.exit_status is None:
        await_permission(network, pair)
    run.exit_status = answer.exit_status


def conduct(network: Network, kind: str, seeds: Sequence[int], always_fail: bool) -> list[Run]:
    """Returns the runs of the first seeds. It stops when the pair has become unfit for another one."""
    began = time.monotonic()
    pair: Pair = importlib.import_module(kind + "_changes").Pair(network)
    await_permission(network, pair)
    runs = []
    is_fit = True
    for seed in seeds:
        run = Run(kind, seed, GROUPS[seed % len(GROUPS)])
        runs.append(run)
        try:
            try_change(network, pair, run, always_fail)
        except Exception as error:
            traceback.print_exc()
            is_fit = False
            if run.exit_status is None:
                run.why = " ".join(f"{type(error).__name__}: {error}".split())
        print(f"{time.monotonic() - began:.0f} s:", run.text())
        if run.harm or not is_fit:
            break
    return runs
