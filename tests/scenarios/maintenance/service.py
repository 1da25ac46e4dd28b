"""What a service must provide for a maintenance run."""
import abc
import contextlib
import dataclasses
import random
import threading
import time
from typing import Any, Callable, ClassVar, Iterable, Iterator

from rig.client import Client
from rig.exporter import Exporter
from rig.machines import Machine, Network
from rig.waiting import until

CLIENT_INTERVAL_S = 0.5
PATIENCE_S = 150  # How long a run waits for a server before it gives up.

Server = tuple[Machine, str]  # A machine and one of its services.
Outage = contextlib.AbstractContextManager[None]


def wait(what: str, condition: Callable[[], Any]) -> Any:
    """Polls slowly, because dozens of runs share the machine."""
    return until(what, condition, PATIENCE_S, pause=1)


def on(machines: Iterable[Machine], service: str) -> list[Server]:
    return [(machine, service) for machine in machines]


@contextlib.contextmanager
def interrupted(servers: list[Server], begin: Callable[[Machine, str], object], end: Callable[[Machine, str], object]) -> Iterator[None]:
    """Interrupts the servers in this order, and resumes them in reverse."""
    for server in servers:
        begin(*server)
    yield
    for server in reversed(servers):
        end(*server)


def stopped(servers: list[Server]) -> Outage:
    return interrupted(servers, Machine.stop, Machine.start)


def killed(servers: list[Server]) -> Outage:
    return interrupted(servers, Machine.kill, Machine.start)


def frozen(servers: list[Server]) -> Outage:
    return interrupted(servers, Machine.freeze, Machine.thaw)


@contextlib.contextmanager
def switched_off(machine: Machine) -> Iterator[None]:
    machine.shut_down()
    yield
    machine.boot()


@dataclasses.dataclass(frozen=True)
class Programs:
    """The directories with a server's programs, before and after an upgrade."""

    before: str
    after: str


class Service(abc.ABC):
    """Real servers, their exporter, a client, and what an operator does to them."""

    EXPORTER: ClassVar[str]
    ROUTINE: ClassVar[tuple[str, ...]]  # Methods that do routine work.
    OUTAGES: ClassVar[tuple[str, ...]]  # Context managers within which clients fail.
    VERSIONS: ClassVar[dict[str, tuple[str, str]]] = {}  # The conda-forge packages before and after each upgrade.
    OBJECTIVE_S: ClassVar[int]
    MARGIN_S: ClassVar[int]  # How long the rules wait beyond the objective.

    def __init__(self, network: Network, chance: random.Random, programs: Programs | None) -> None:
        self.network = network
        self.chance = chance
        self.programs = programs
        self._exporter_lock = threading.Lock()
        self.password_file = network.observer.path("password")
        self.password = "first"
        self.publish_password()

    @abc.abstractmethod
    def start(self) -> None:
        """Starts the servers, and returns when they are healthy."""

    @abc.abstractmethod
    def config(self) -> dict[str, Any]:
        """The exporter's configuration for the current servers."""

    @abc.abstractmethod
    def client(self) -> Client:
        """Starts a client that makes a request every CLIENT_INTERVAL_S."""

    def pause(self, least_s: float, most_s: float) -> None:
        time.sleep(self.chance.uniform(least_s, most_s))

    def shuffled(self, items: Any) -> list[Any]:
        return self.chance.sample(list(items), len(items))

    def start_exporter(self) -> None:
        self.exporter = Exporter(self.network.observer, f"{self.network.build}/{self.EXPORTER}-exporter", self.config())

    def restart_exporter(self) -> None:
        with self._exporter_lock:  # A reload would end an exporter that is still starting.
            self.exporter.start()

    def reload_exporter(self) -> None:
        with self._exporter_lock:
            self.exporter.reload(self.config())

    def publish_password(self) -> None:
        self.network.observer.write("password", self.password)

    def password_rotation(self) -> None:
        """The servers get the new password first, and the exporter a while later."""
        self.password += "-next"
        self.set_password()
        self.pause(0, 40)
        self.publish_password()

    def set_password(self) -> None:
        """Gives the servers the exporter's password, and ends its sessions."""
        raise NotImplementedError
