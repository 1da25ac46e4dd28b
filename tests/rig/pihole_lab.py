"""The lab of tests/lab/pihole: fake Pi-holes, each with a password of its own."""
import getopt
import json
from typing import Any

from .lab import Lab, Server
from .piholes import PORTS, Pihole, await_start, counts, tell


class PiholeLab(Lab):
    piholes = ("pihole1", "pihole2", "pihole3")  # Unless --count gives another number.

    def up(self, *words: str) -> None:
        """The words are the options of tests/lab/pihole."""
        try:
            pairs, rest = getopt.getopt(words, "", ["count=", "tls", "v5=", "set="])
            options = {"--count": "3", "--set": "{}"} | dict(pairs)
            count, switches = int(options["--count"]), json.loads(options["--set"])
        except (getopt.GetoptError, ValueError) as error:
            raise RuntimeError(f"bad option: {error}") from None
        if rest or not 1 <= count <= 9:
            raise RuntimeError("up takes only options, and a count from 1 to 9")
        with self.creating():
            self.publish(PIHOLE_COUNT=count, PIHOLE_SCHEME="https" if "--tls" in options else "http")
            self.reserve(*(f"{name.upper()}_{kind}" for name in self.names() for kind in PORTS))
            for name in self.names():
                self._add(name, {"v5": name == options.get("--v5")} | switches)

    def names(self) -> list[str]:
        return [f"pihole{number}" for number in range(1, int(self["PIHOLE_COUNT"]) + 1)]

    def of(self, name: str, key: str) -> str:
        return self[f"{name.upper()}_{key}"]

    def host(self, name: str) -> Server:
        if name not in self.names():
            raise RuntimeError(f"{name}: no such Pi-hole")
        host = self.server(name, address=f"127.0.0.2{name[-1]}" if self["SPREAD"] else "")
        host.ports = {usual: self.port(f"{name}_{kind}") for kind, usual in PORTS.items()}
        return host

    def counts(self, name: str) -> dict[str, Any]:
        return counts(self.host(name))

    def state(self, name: str) -> str:
        host = self.host(name)
        return {"dead": "stopped", "frozen": "hung"}.get(host.state()) or tell(host)["state"]

    def fault(self, name: str, state: str) -> None:
        """The state is "stopped", "killed", "hung", or one of tests/lab/fake-pihole, such as "normal"."""
        host = self.host(name)
        if send_signal := {"stopped": host.stop, "killed": host.kill, "hung": host.freeze}.get(state):
            send_signal("pihole")
            return
        host.thaw()
        host.start()
        await_start(host)
        tell(host, state=state)

    def _add(self, name: str, switches: dict[str, Any]) -> None:
        host, scheme = self.host(name), self["PIHOLE_SCHEME"]
        passwords = {"password": self.secret(name), "app_password": self.secret(name + "_app")}
        pihole = Pihole(host, scheme == "https", **passwords | switches)
        values = {"HOST": host.address, "URL": f"{scheme}://{host.endpoint(PORTS[scheme.upper()])}", "CA_FILE": pihole.ca_file,
                  "PASSWORD_FILE": self.secret_file(name), "APP_PASSWORD_FILE": self.secret_file(name + "_app")}
        self.publish(**{f"{name.upper()}_{key}": value for key, value in values.items()})
