"""A case is a function that is played twice, each time in a new network: first without the suite, and then watched by it."""
import importlib
import json
import traceback
import urllib.parse
from dataclasses import dataclass
from typing import Any, Callable, Collection, Iterator, Mapping, Optional, Union

from rig.exporter import Config, Exporter
from rig.machines import Network
from rig.waiting import repeat, until

SCRAPE_SECONDS = 5
RENEWAL_SECONDS = 90  # The exporters renew a session through a proxy every minute.
SAME = object()


@dataclass(frozen=True)
class Outcome:
    result: Any
    is_unavoidable: bool = False  # The watched operation differs, but as the case has announced.


class Trial:
    """One side of a case. `host` is the machine of the case's code and of the exporter, so they see the same mounts."""

    def __init__(self, network: Network, is_watched: bool) -> None:
        self.network = network
        self.host = network.observer
        self.is_watched = is_watched
        self.outcomes: dict[str, Outcome] = {}
        self.is_confirmed = False
        self.exporter: Optional[Exporter] = None

    def watch(self, kind: str, config: Optional[Config], healthy: bool = True, **options: Any) -> None:
        """On the watched side, starts KIND-exporter with the options of Exporter, and scrapes it and its probes as Prometheus would.

        It returns once the status is good. With `healthy=False` it does not wait, and the case must call `confirm`.
        """
        if not self.is_watched:
            return
        self.exporter = Exporter(self.host, f"{self.network.build}/{kind}-exporter", config, **options)
        if healthy:
            self.confirm_healthy()
            self.confirm("a scrape", self.scrape)
        repeat(self.scrape, SCRAPE_SECONDS)

    def confirm(self, what: str, condition: Callable[[], object], seconds: float = 120) -> None:
        """On the watched side, waits for evidence that the suite is at work. A case without such evidence is wrong."""
        if self.is_watched:
            until(what, condition, seconds, pause=0.2)
            self.is_confirmed = True

    def confirm_healthy(self) -> None:
        def is_good() -> bool:
            cards = [report["now"] for report in json.loads(self.exporter.get("/report"))["reports"]]
            assert {card["grade"] for card in cards} == {"good"}, [(card["title"], card["rows"]) for card in cards]
            return True

        self.confirm("the status is good", is_good)

    def scrape(self) -> bool:
        self.exporter.get()
        for group in json.loads(self.exporter.get("/discovery")):
            parameters = {name.removeprefix("__param_"): value for name, value in group["labels"].items() if name.startswith("__param_")}
            self.exporter.get("/probe?" + urllib.parse.urlencode(parameters))
        return True

    def compare(self, name: str, operation: Callable[[], Any], unavoidable: Any = SAME) -> None:
        """Runs an operation, whose result must be equal on both sides. It must not raise, so that two failures cannot agree.

        `unavoidable` is another result that the watched side must have. exporters/README.md has to list that difference.
        """
        assert name not in self.outcomes, f"two operations are named {name}"
        try:
            result = operation()
        except Exception as error:
            if not self.is_watched:
                raise
            traceback.print_exc()
            result = f"{type(error).__name__}: {' '.join(str(error).split())[-300:]}"
        is_unavoidable = self.is_watched and unavoidable is not SAME
        assert not is_unavoidable or result == unavoidable, f"{name}: {result!r} instead of the unavoidable {unavoidable!r}"
        self.outcomes[name] = Outcome(result, is_unavoidable)


@dataclass(frozen=True)
class Case:
    play: Callable[..., None]
    arguments: tuple
    is_quick: bool


CASES: dict[str, Case] = {}


def case(setups: Optional[Mapping[str, Any]] = None, quick: Union[bool, Collection[str]] = False) -> Callable[[Callable], Callable]:
    """Adds the function of FILE_cases.py as the case FILE-FUNCTION. With `setups`, it adds FILE-FUNCTION-NAME for each of them,
    and the function gets the set-up as its second argument. CI runs the `quick` ones, which may be the names of some set-ups.
    """
    def add(play: Callable[..., None]) -> Callable[..., None]:
        prefix = f"{play.__module__.removesuffix('_cases')}-{play.__name__}".replace("_", "-")
        if setups is None:
            CASES[prefix] = Case(play, (), bool(quick))
        for name, setup in (setups or {}).items():
            CASES[f"{prefix}-{name}"] = Case(play, (setup,), quick if isinstance(quick, bool) else name in quick)
        return play
    return add


def play(network: Network, module: str, name: str, is_watched: bool) -> dict[str, Outcome]:
    importlib.import_module(module)
    trial = Trial(network, is_watched)
    CASES[name].play(trial, *CASES[name].arguments)
    assert trial.outcomes, "the case compares nothing"
    assert trial.is_confirmed or not is_watched, "nothing shows that the suite was watching"
    assert not trial.exporter or trial.exporter.pid, "the exporter has ended"
    return trial.outcomes


def differences(alone: Mapping[str, Outcome], watched: Mapping[str, Outcome]) -> Iterator[str]:
    for name in {**alone, **watched}:
        if name not in alone or name not in watched:
            yield f"{name}: only one side has run it"
        elif watched[name].is_unavoidable:
            if alone[name].result == watched[name].result:
                yield f"{name}: the unavoidable result also occurs without the suite"
        elif alone[name].result != watched[name].result:
            yield f"{name}: {alone[name].result!r} alone, but {watched[name].result!r} when watched"
