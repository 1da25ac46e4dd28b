"""One to three Pi-holes."""
import contextlib
from typing import Any, Iterator

from rig.client import Client
from rig.name_servers import resolving_client
from rig.piholes import Pihole, await_start
from service import CLIENT_INTERVAL_S, Outage, Server, Service, frozen, on, stopped


class Piholes(Service):
    EXPORTER = "pihole"
    ROUTINE = ("rolling_restart", "rolling_reboot", "gravity_update", "restart_all", "certificate_rotation", "password_rotation")
    OUTAGES = ("all_frozen", "all_left_stopped", "upstream_down")
    OBJECTIVE_S = 90  # PiholesDown waits this long, whatever objectives.rto is.
    MARGIN_S = 30  # The exporter polls every 15 s, and then tries other names.

    def start(self) -> None:
        machines = [self.network.machine(f"pihole{number + 1}") for number in range(self.chance.randint(1, 3))]
        self.piholes = [Pihole(machine, tls=True, **self._passwords()) for machine in machines]
        self._copy_authorities()

    def config(self) -> dict[str, Any]:
        entries = [pihole.entry(url="https://" + pihole.address, password_file=self.password_file,
                                tls={"ca_file": self.network.observer.path(pihole.name + ".pem"), "server_name": "pi.hole"})
                   for pihole in self.piholes]
        return {"objectives": {"rto": f"{self.OBJECTIVE_S}s"}, "piholes": entries}

    def client(self) -> Client:
        return resolving_client([pihole.address for pihole in self.piholes], interval_seconds=CLIENT_INTERVAL_S)

    def _servers(self) -> list[Server]:
        return on((pihole.machine for pihole in self.piholes), "pihole")

    def _tell_all(self, **switches: object) -> None:
        for pihole in self.piholes:
            pihole.tell(**switches)

    def _passwords(self) -> dict[str, str]:
        return {"password": "of the administrator", "app_password": self.password}

    def _copy_authorities(self) -> None:
        for pihole in self.piholes:
            self.network.observer.write(pihole.name + ".pem", pihole.machine.read("ca.pem"))

    def rolling_restart(self) -> None:
        for pihole in self.shuffled(self.piholes):
            with stopped([(pihole.machine, "pihole")]):
                self.pause(0, 15)
            await_start(pihole.machine)
            self.pause(1, 20)

    def rolling_reboot(self) -> None:
        for pihole in self.shuffled(self.piholes):
            pihole.machine.lose_power()
            self.pause(20, 65)
            self.pause(0, 3)
            pihole.machine.boot()
            await_start(pihole.machine)
            self.pause(1, 20)

    def restart_all(self) -> None:
        """A tool that synchronises the settings restarts all of them, perhaps repeatedly."""
        for _ in range(self.chance.randint(1, 3)):
            with self.all_left_stopped():
                self.pause(2, 30)
            for pihole in self.piholes:
                await_start(pihole.machine)
            self.pause(5, 30)

    def gravity_update(self) -> None:
        """The lists cannot be read while the database is replaced, and are then loaded again."""
        self._tell_all(state="gravity-locked")
        self.pause(2, 45)
        self._tell_all(state="normal", gravity_age_seconds=0, load_lists=True)

    def certificate_rotation(self) -> None:
        self._tell_all(renew_certificates=True)
        self.pause(0, 40)
        self._copy_authorities()

    def set_password(self) -> None:
        for pihole in self.piholes:
            pihole.save(**self._passwords())
        self._tell_all(app_password=self.password)

    def all_frozen(self) -> Outage:
        return frozen(self._servers())

    def all_left_stopped(self) -> Outage:
        return stopped(self._servers())

    @contextlib.contextmanager
    def upstream_down(self) -> Iterator[None]:
        self._tell_all(state="upstream-dead")
        yield
        self._tell_all(state="normal")
