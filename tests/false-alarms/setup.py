"""Defines a set-up, and the lab in which its servers run."""
import dataclasses
import os
import subprocess
import sys
from typing import Any, Callable, Optional

sys.path.insert(0, os.path.join(os.path.dirname(os.path.dirname(os.path.realpath(__file__))), "lab"))

import labs  # noqa: E402


class OwnLab(labs.Lab):
    """A lab that has only the servers that set-ups add."""

    script = "servers"


class Place:
    """A lab and the servers that set-ups add to it. Each server has a name, a directory and its own ports."""

    def __init__(self, lab: Any) -> None:
        self.lab = lab
        names = [f"FREE{number}" for number in range(100)]
        lab.do("servers", "reserve", *names)
        with open(lab.directory + "/lab.env", encoding="utf-8") as lines:
            values = dict(line.rstrip("\n").split("=", 1) for line in lines)
        self.free = [int(values[f"LAB_{name}_PORT"]) for name in names]
        self.ports: dict[str, int] = {}

    def port(self, of: str) -> int:
        """Returns a reserved port, which is always the same for the same name."""
        return self.ports.setdefault(of, self.free[len(self.ports)])

    def file(self, server: str, name: str) -> str:
        return f"{self.lab.directory}/{server}/{name}"

    def run(self, server: str, *command: str, text: str = "", quiet: bool = False) -> str:
        """Runs a command in the server's directory, as the servers' user, with `text` as input. Returns its
        output."""
        return subprocess.run([labs.LAB + "/servers", "run", self.lab.directory, server, *command],
                              input=text, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL if quiet else None,
                              text=True, check=True).stdout

    def write(self, server: str, name: str, text: str) -> str:
        self.run(server, "sh", "-c", 'umask 077 && cat >"$1"', "sh", name, text=text)
        return self.file(server, name)

    def start(self, server: str, *command: str) -> None:
        self.lab.do("servers", "start", server, *command)

    def signal(self, server: str, name: str) -> None:
        self.lab.do("servers", "signal", server, name)


Step = Callable[[Place, str], None]


@dataclasses.dataclass(frozen=True)
class Setup:
    name: str
    what: str                            # Describes what is unusual or broken.
    # Starts servers named after the set-up. Returns the exporter's configuration.
    start: Callable[[Place, str], str]
    event: Optional[Step] = None         # Runs once the exporter has reported the service as up.
    up: Optional[int] = 1                # ha_service_up at the end, or None if the state is unknown.
    alerts: str = ""                     # The P0 and P1 alerts that must be active at the end.
    scrape_s: int = 15
