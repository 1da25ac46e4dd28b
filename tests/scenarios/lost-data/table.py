"""The rule on lost data as cases that PostgreSQL, Redis and backups all pass. Each adds its own forms of them."""
import abc
import time
from typing import Callable

from rig.waiting import until
from trial import Case, Trial

ANY_TIME = r"\d{4}-[\dT:-]+Z"


class Store(abc.ABC):
    """Data that must last. Its constructor starts the servers, and an exporter that has only variables."""
    PAGE: str
    TICKET: str  # The exporter's general one.
    OBSERVATION: str  # The words in which the page reports the loss.
    ACCEPTANCE = "SENTINEL_ACCEPT_DATA_LOSS"

    def __init__(self, trial: Trial) -> None:
        self.trial = trial

    @abc.abstractmethod
    def lose(self) -> None:
        """Loses the data in the most ordinary way."""

    @abc.abstractmethod
    def do_routine_work(self) -> None:
        """Does the harmless work that looks most like that."""

    @abc.abstractmethod
    def repair(self) -> None:
        """Runs the commands of the runbook, and asserts that the data is back."""

    def check_usual_series(self) -> None:
        """Asserts that a drop-in still serves them."""


def repaired(trial: Trial, store: Store) -> None:
    store.lose()
    trial.expect_page(store.PAGE, store.OBSERVATION)
    store.repair()
    trial.expect_end()


def unrepaired(trial: Trial, store: Store) -> None:
    store.lose()
    trial.expect_page(store.PAGE, store.OBSERVATION)
    trial.expect_lasting(store.PAGE, 270)  # That outlasts the five minutes for which Prometheus keeps a sample.


def harmless_twin(trial: Trial, store: Store) -> None:
    store.do_routine_work()
    trial.expect_quiet()


def accepted(trial: Trial, store: Store) -> None:
    store.lose()
    trial.expect_page(store.PAGE, store.OBSERVATION)
    trial.set_variable(trial.advice(f"{store.ACCEPTANCE}={ANY_TIME}"))
    trial.expect_end()
    store.check_usual_series()
    trial.expect_quiet(45)


def accepted_in_advance(trial: Trial, store: Store) -> None:
    trial.set_variable(f"{store.ACCEPTANCE}={time.gmtime().tm_year + 2}-01-01T00:00:00Z")
    trial.advice("in the future")
    until("the ticket is on its way", lambda: store.TICKET in trial.alerts("pending"), pause=2)
    store.lose()
    trial.expect_page(store.PAGE, store.OBSERVATION)


def exporter_stopped(trial: Trial, store: Store) -> None:
    with trial.exporter_stopped():
        store.lose()
    trial.expect_page(store.PAGE, store.OBSERVATION)
    with trial.exporter_stopped():
        store.repair()
    trial.expect_end()


class Table:
    """The cases of KIND-exporter. Their names begin with `prefix`."""

    def __init__(self, kind: str, prefix: str, store: type[Store]) -> None:
        self.kind, self.prefix = kind, prefix
        self.cases: dict[str, Case] = {}
        for row in (unrepaired, repaired, harmless_twin, accepted, accepted_in_advance, exporter_stopped):
            self.add(lambda trial, row=row: row(trial, store(trial)), row.__name__)

    def add(self, case: Case, name: str = "") -> None:
        """It is also a decorator."""
        self.cases[f"{self.prefix}-{name or case.__name__}".replace("_", "-")] = case

    def ordinary(self, transient: str, expects: str = "") -> Callable[[Case], None]:
        """Adds two cases for ordinary work. Without the key `transient` it raises the alert `expects`, if any, and with it nothing.

        If `transient` is empty, the key is no way out, and there is only the first case."""
        def add_both(work: Case) -> None:
            def play(trial: Trial, transient: str, expects: str) -> None:
                trial.transient = transient
                trial.allowed.add(expects)
                work(trial)
                if expects:
                    trial.expect_once(expects)
                else:
                    trial.expect_quiet()

            self.add(lambda trial: play(trial, "", expects), work.__name__)
            if transient:
                self.add(lambda trial: play(trial, transient, ""), work.__name__ + "_transient")
        return add_both
