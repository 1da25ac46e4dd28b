"""One to three Pi-holes. Debian has no package of Pi-hole, so these are the lab's, which replay recorded responses."""
import contextlib
import json
import shutil
import signal
from typing import Any, Iterator

import dns_client
import labs
import rig
from fake_pihole.control import tell
from service import Service


class Piholes(Service):
    EXPORTER = "pihole"
    ROUTINE = ("rolling_restart", "rolling_reboot", "gravity_update", "restart_all", "certificate_rotation", "password_rotation")
    OUTAGES = ("all_frozen", "all_left_stopped", "upstream_down")
    OBJECTIVE_S = 90  # PiholesDown waits this long, whatever objectives.rto is.
    MARGIN_S = 30  # The exporter polls every 15 s, and then tries other names.

    def start(self) -> None:
        self.piholes: dict[str, rig.Server] = {}
        for name in labs.PiholeLab.piholes[:self.chance.randint(1, 3)]:
            ports = (f"--{kind}={self.place.port(name + kind)}" for kind in ("https", "dns", "control"))
            self.piholes[name] = rig.Server(self.place, name, labs.LAB + "/fake-pihole", "--directory=.", "--config=config.json", *ports)
            self._save_password(name)
            self.piholes[name].start()
        self._await(*self.piholes)
        self._copy_authorities()

    def config(self) -> dict[str, Any]:
        return {"objectives": {"rto": f"{self.OBJECTIVE_S}s"}, "piholes": [
            {"name": name, "dns": f"127.0.0.1:{self.place.port(name + 'dns')}",
             "api": {"url": f"https://127.0.0.1:{self.place.port(name + 'https')}", "password_file": self.password_file,
                     "tls": {"ca_file": self.place.file("exporter", name + ".pem"), "server_name": "pi.hole"}}}
            for name in self.piholes]}

    def request(self, number: int) -> None:
        """Queries each resolver in turn for a name that no cache has. "No such name" counts as a response."""
        for name in self.piholes:
            with contextlib.suppress(OSError):
                dns_client.ask(("127.0.0.1", self.place.port(name + "dns")), f"client-{number}.com")
                return
        raise OSError("no Pi-hole responds")

    def _tell(self, name: str, **switches: object) -> dict[str, object]:
        return tell(self.place.port(name + "control"), switches)

    def _tell_all(self, **switches: object) -> None:
        for name in self.piholes:
            self._tell(name, **switches)

    def _await(self, *names: str) -> None:
        rig.wait("the Pi-holes respond", lambda: all(self._tell(name) for name in names))

    def _save_password(self, name: str) -> None:
        self.place.write(name, "config.json", json.dumps({"password": "of the administrator", "app_password": self.password}))

    def _copy_authorities(self) -> None:
        for name in self.piholes:
            shutil.copyfile(self.place.file(name, "ca.pem"), self.place.file("exporter", name + ".pem"))

    def rolling_restart(self) -> None:
        for name in self.shuffled(self.piholes):
            with rig.stopped([self.piholes[name]]):
                self.pause(0, 15)
            self._await(name)
            self.pause(1, 20)

    def rolling_reboot(self) -> None:
        """A frozen process is as silent as a machine without power."""
        for name in self.shuffled(self.piholes):
            self.piholes[name].send(signal.SIGSTOP)
            self.pause(20, 65)
            self.piholes[name].send(signal.SIGKILL)
            with rig.stopped([self.piholes[name]]):
                self.pause(0, 3)
            self._await(name)
            self.pause(1, 20)

    def restart_all(self) -> None:
        """A tool that synchronises the settings restarts all of them, perhaps repeatedly."""
        for _ in range(self.chance.randint(1, 3)):
            with self.all_left_stopped():
                self.pause(2, 30)
            self._await(*self.piholes)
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
        for name in self.piholes:
            self._save_password(name)
        self._tell_all(app_password=self.password)

    def all_frozen(self) -> contextlib.AbstractContextManager[None]:
        return rig.frozen(self.place, list(self.piholes.values()))

    def all_left_stopped(self) -> contextlib.AbstractContextManager[None]:
        return rig.stopped(list(self.piholes.values()))

    @contextlib.contextmanager
    def upstream_down(self) -> Iterator[None]:
        self._tell_all(state="upstream-dead")
        yield
        self._tell_all(state="normal")
