"""Runs one trial: it queries `whatif`, causes the failure, and records what the client experiences."""
import importlib
import json
import random
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from typing import Callable, Optional, Sequence

import whatif
from rig.client import INTERVAL_SECONDS, Client
from rig.exporter import Exporter
from rig.machines import Machine, Network
from rig.waiting import until

FAILURES = ("power-loss", "clean-shutdown", "quick-reboot")
# A shorter pause looks the same as a slow request on a busy machine, so it does not count as downtime.
RESOLUTION_SECONDS = 2.0


@dataclass
class Setup:
    """What a generator returns: running servers in their final state, with a client that works."""
    description: str
    target: str  # The name that `whatif` is given.
    victims: Sequence[Machine]  # The machines that this name stands for.
    exporters: Sequence[Exporter]
    client: Client
    watch_seconds: float  # By then every timeout that the failure starts has expired.
    rto_seconds: float  # The objectives, as in the exporters' configuration.
    rpo_seconds: float = 0
    fully_configured: bool = True  # Whether the exporters have every key and right that their manuals ask for.
    wait_seconds: int = 0  # For `whatif --wait`.
    reboot_seconds: Sequence[float] = (1, 3, 8, 15)  # A quick reboot keeps the victims off for one of these.
    before_failure: Callable[[], None] = lambda: None  # Runs after `whatif`, and makes chance take its worst course.


@dataclass
class Outcome:
    description: str
    target: str
    failure: str
    fully_configured: bool
    exit_status: int
    forecast_seconds: Optional[float]
    why: str
    downtime_seconds: float
    lost_seconds: float
    harm: str  # Empty if the service recovered by itself within its objectives.


def on_all(machines: Sequence[Machine], action: Callable[[Machine], None]) -> None:
    with ThreadPoolExecutor(len(machines)) as pool:
        list(pool.map(action, machines))


def cause(failure: str, setup: Setup, rng: random.Random) -> str:
    """Causes the failure, and returns its description."""
    victims = setup.victims
    is_clean = failure == "clean-shutdown" or (failure == "quick-reboot" and rng.random() < 0.5)
    on_all(victims, Machine.shut_down if is_clean else Machine.lose_power)
    if failure != "quick-reboot":
        return failure
    off_seconds = rng.choice(setup.reboot_seconds)
    time.sleep(off_seconds)
    on_all(victims, Machine.boot)
    return f"{failure} ({'clean' if is_clean else 'crash'}, {off_seconds} s)"


def downtime(client: Client, since: float) -> float:
    return sum(gap for gap in client.gaps(since) if gap > RESOLUTION_SECONDS)


def watch(setup: Setup, began: float) -> tuple[float, float, str]:
    """Returns the downtime, the loss, and the harm. A service that never settles or cannot be read has come to harm."""
    client = setup.client
    watch_until = time.monotonic() + setup.watch_seconds
    is_steady = False
    while not is_steady and downtime(client, began) <= setup.rto_seconds:
        if time.monotonic() > watch_until + 2 * setup.rto_seconds:
            break
        time.sleep(0.5)
        is_steady = time.monotonic() > watch_until and client.is_steady()
    seconds = downtime(client, began)
    client.stop(wait_seconds=0)
    if seconds > setup.rto_seconds:
        return seconds, 0, f"down for more than {setup.rto_seconds:.0f} s"
    if not is_steady:
        return seconds, 0, f"requests keep failing: {client.last_error}"
    try:
        (lost_writes,) = until("the client reads its writes", lambda: (client.lost_writes(),), 30)
    except TimeoutError as error:
        return seconds, 0, str(error)
    lost_seconds = lost_writes * INTERVAL_SECONDS
    return seconds, lost_seconds, f"{lost_writes} writes lost" if lost_seconds > setup.rpo_seconds else ""


def conduct(network: Network, kind: str, seed: int, failure: str) -> Outcome:
    """KIND_generator.py has the function build(rng, network), which returns a Setup."""
    setup = importlib.import_module(kind + "_generator").build(random.Random(f"{kind} {seed}"), network)
    answer = whatif.ask(network, setup.exporters, setup.target, setup.wait_seconds)
    setup.before_failure()
    began = time.monotonic()
    failure = cause(failure, setup, random.Random(f"reboot {kind} {seed}"))
    seconds, lost_seconds, harm = watch(setup, began)
    network.observer.write("whatif.log", json.dumps(answer.document, indent=1))
    return Outcome(setup.description, setup.target, failure, setup.fully_configured, answer.exit_status, answer.seconds,
                   answer.why, seconds, lost_seconds, harm)
