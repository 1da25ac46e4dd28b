"""Pi-holes. Debian has no package of Pi-hole, so these are tests/lab/fake-pihole, which replays recorded responses."""
import json
from typing import Any

from . import ROOT
from .host import Host
from .waiting import http, until

PORTS = {"DNS": 53, "HTTP": 80, "HTTPS": 443, "CONTROL": 8099}


def tell(machine: Host, **switches: Any) -> dict[str, Any]:
    """Changes switches of the machine's Pi-hole now, and returns all of them."""
    return json.loads(http(f"http://{machine.endpoint(PORTS['CONTROL'])}/state", "POST", switches))


def counts(machine: Host) -> dict[str, Any]:
    """Returns what the clients of the machine's Pi-hole did."""
    return json.loads(http(f"http://{machine.endpoint(PORTS['CONTROL'])}/counts"))


def await_start(machine: Host) -> None:
    until(machine.name + " responds", lambda: tell(machine), 60, pause=0.1)


class Pihole:
    """The service "pihole". The switches are those of tests/lab/fake_pihole/switches.py."""

    def __init__(self, machine: Host, tls: bool = False, **switches: Any) -> None:
        self.machine = machine
        self.name = machine.name
        self.address = machine.address
        self.ca_file = machine.path("ca.pem")
        self.save(**switches)
        ports = [f"--{kind.lower()}={machine.port(usual)}" for kind, usual in PORTS.items() if tls or kind != "HTTPS"]
        machine.add_service("pihole", ["LAB_ADDRESS=" + machine.address, ROOT + "/tests/lab/fake-pihole", "--directory=.",
                                       "--config=switches.json", *ports])
        await_start(machine)

    def save(self, **switches: Any) -> None:
        """Replaces the switches of the next start."""
        self.machine.write("switches.json", json.dumps({"address": self.address} | switches))

    def tell(self, **switches: Any) -> dict[str, Any]:
        return tell(self.machine, **switches)

    def entry(self, **api: Any) -> dict[str, Any]:
        """Returns an entry in the exporter's list `piholes`, with further keys for its `api`."""
        return {"name": self.name, "dns": self.address, "api": {"url": "http://" + self.address, **api}}
