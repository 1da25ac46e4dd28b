"""Set-ups of Pi-holes that fail again and again, and of the routine work that comes closest to that."""
import threading
import time
from typing import Callable, Sequence

from judge import ANY
from rig.machines import Machine
from rig.name_servers import resolving_client
from rig.piholes import Pihole, await_start
from scene import Scene, setup

Action = Callable[[Machine], object]
SECONDS = 420  # A quarter of ten minutes has to be lost first.


def watch(scene: Scene, names: str) -> list[Pihole]:
    """The exporter has its default intervals, because short outages are hardest to measure with those.

    The client knows only the first two Pi-holes, as DHCP usually hands out no more."""
    piholes = [Pihole(machine, password="secret") for machine in scene.machines(names)]
    client = resolving_client([pihole.address for pihole in reversed(piholes[:2])], interval_seconds=0.5)
    scene.watch("pihole", {"piholes": [pihole.entry(password="secret") for pihole in piholes]}, client)
    return piholes


def keep_failing(piholes: Sequence[Pihole], fail: Action, recover: Action, down_seconds: int, period_seconds: int) -> None:
    """Repeats the fault in the background, at an exact period, for longer than the set-up is watched."""
    def repeat() -> None:
        began = time.monotonic()
        for start in range(0, 2 * SECONDS, period_seconds):
            for action, offset in ((fail, 0), (recover, down_seconds)):
                time.sleep(max(0.0, began + start + offset - time.monotonic()))
                for pihole in piholes:
                    action(pihole.machine)

    threading.Thread(target=repeat, daemon=True).start()


def crash(machine: Machine) -> None:
    machine.kill("pihole")


def start(machine: Machine) -> None:
    machine.start("pihole")


def freeze(machine: Machine) -> None:
    machine.freeze("pihole")


def thaw(machine: Machine) -> None:
    machine.thaw("pihole")


@setup(pages="PiholesOftenDown", may_page="PiholesDown", quiet="PiholeApiDenied", cause="often_down fails_often",
       served=ANY, seconds=SECONDS)
def dns_incident_pihole_keeps_restarting(scene: Scene) -> None:
    """The only Pi-hole crashes every 30 s, in step with the polls, and loses the exporter's session each time."""
    keep_failing(watch(scene, "pi1"), crash, start, 14, 30)


@setup(pages="PiholesOftenDown", may_page="PiholesDown", quiet="PiholeDegraded", cause="often_down", served=ANY, seconds=SECONDS)
def dns_incident_pihole_keeps_freezing(scene: Scene) -> None:
    """The only Pi-hole freezes for 35 s in every minute."""
    keep_failing(watch(scene, "pi1"), freeze, thaw, 35, 60)


@setup(pages="PiholesOftenDown", may_page="PiholesDown", up=1, cause="several_often_down", says="Several Pi-holes",
       served=ANY, seconds=SECONDS)
def dns_incident_two_of_three_keep_restarting(scene: Scene) -> None:
    """Two of three Pi-holes crash together, again and again. That pages, as it does if they stay down."""
    keep_failing(watch(scene, "pi1 pi2 pi3")[:2], crash, start, 40, 60)


@setup(warns="ServiceFailsOften", up=1, cause="fails_often", seconds=SECONDS)
def dns_incident_one_of_two_keeps_restarting(scene: Scene) -> None:
    """One of two Pi-holes crashes again and again, while the other one serves the clients."""
    keep_failing(watch(scene, "pi1 pi2")[:1], crash, start, 25, 40)


@setup(up=1, quiet="ServiceFailsOften PiholeApiDead PiholeNeedsAttention", seconds=30)
def dns_healthy_rolling_update_and_pauses(scene: Scene) -> None:
    """Both Pi-holes are updated in turn, and then blocking is paused five times to find what breaks a web site."""
    piholes = watch(scene, "pi1 pi2")
    for pihole in piholes:
        pihole.machine.stop("pihole")
        time.sleep(20)
        start(pihole.machine)
        await_start(pihole.machine)
    for state, seconds in 5 * [("blocking-off-timer", 30), ("normal", 8)]:
        for pihole in piholes:
            pihole.tell(state=state)
        time.sleep(seconds)
