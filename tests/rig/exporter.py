"""An exporter under test, and its metrics page."""
import functools
import json
import os
import re
import signal
import time
from typing import Any, Mapping, Optional, Sequence, Union

import yaml

from .host import Host
from .waiting import http, until

Config = Union[str, Mapping[str, Any]]
SHUTDOWN_SECONDS = 25  # An exporter waits at most 20 s for polls that hang.


def as_yaml(config: Config) -> str:
    if isinstance(config, str):
        return config
    return yaml.safe_dump(json.loads(json.dumps(config)), sort_keys=False)  # The copy shares no objects, so it has no aliases.


class Page:
    """A metrics page."""

    SAMPLE = re.compile(r"(\w+)(?:\{(.*)\})? (\S+)$")
    LABEL = re.compile(r'(\w+)="((?:[^"\\]|\\.)*)"')

    def __init__(self, text: str) -> None:
        self.text = text

    @functools.cached_property
    def samples(self) -> list[tuple[str, dict[str, str], float]]:
        matches = filter(None, map(self.SAMPLE.match, self.text.splitlines()))
        return [(found[1], dict(self.LABEL.findall(found[2] or "")), float(found[3])) for found in matches]

    def all(self, name: str, /, **labels: str) -> list[tuple[dict[str, str], float]]:
        return [(found, value) for sample, found, value in self.samples if sample == name and labels.items() <= found.items()]

    def get(self, name: str, /, **labels: str) -> Optional[float]:
        """Returns the value of the only matching sample."""
        found = self.all(name, **labels)
        return found[0][1] if len(found) == 1 else None


class WebService:
    """A service that takes the usual flags --config.file and --web.listen-address, and keeps its port over restarts."""

    LISTEN_FLAG = "--web.listen-address="

    def __init__(self, host: Host, name: str, port: Optional[int] = None) -> None:
        self.host = host
        self.port = port or host.reserve_port()
        self.service = f"{name}-{self.port}"
        self.address = f"{host.address}:{self.port}"

    @property
    def pid(self) -> Optional[int]:
        return self.host.pid(self.service)

    @property
    def log(self) -> str:
        return self.host.read(self.service + ".log")

    def get(self, path: str = "/metrics", seconds: float = 60) -> str:
        return http(f"http://{self.address}{path}", seconds=seconds)

    def scrape(self, path: str = "/metrics") -> Page:
        return Page(self.get(path))

    def start(self) -> None:
        self.host.start(self.service)
        self._await_start()

    def stop(self) -> Optional[int]:
        return self.host.stop(self.service)

    def close(self) -> None:
        self.stop()

    def reload(self, config: Config) -> None:
        self.write_config(config)
        self.host.send_signal(self.service, signal.SIGHUP)

    def write_config(self, config: Config) -> str:
        return self.host.write(self.service + ".yml", as_yaml(config))

    def _launch(self, command: Sequence[str], config: Optional[Config], ready_path: str = "/-/ready") -> None:
        flags = [] if config is None else ["--config.file=" + self.write_config(config)]
        self._ready_path = ready_path
        self.host.add_service(self.service, [*command, *flags, self.LISTEN_FLAG + self.address], user="root")
        self._await_start()

    def _await_start(self) -> None:
        until(self.service + " is ready", lambda: not self.pid or self.get(self._ready_path) is not None, 120, pause=0.1)
        if not self.pid:
            raise RuntimeError(f"{self.service} ended: {self.log[-1000:]}")


class Exporter(WebService):
    """`program` is a path. There is no configuration file if `config` is None.

    `environment` has NAME=VALUE words, and `within` is a command that runs the program, such as chroot.
    """

    def __init__(self, host: Host, program: str, config: Optional[Config], flags: Sequence[str] = (),
                 environment: Sequence[str] = (), port: Optional[int] = None, within: Sequence[str] = (),
                 keeps_state: bool = True) -> None:
        self.kind = os.path.basename(program).removesuffix("-exporter")  # Also the name of its rules and its job.
        super().__init__(host, self.kind, port)
        if keeps_state:
            os.makedirs(host.path(self.service), exist_ok=True)
            flags = ["--state.dir=" + host.path(self.service), *flags]
        self._launch([*environment, *within, program, *flags], config, "/-/healthy")

    def close(self) -> None:
        """Stops it, and raises unless it ends in time, with status 0, and without a sanitizer's report."""
        begin = time.monotonic()
        status = self.stop()
        seconds = time.monotonic() - begin
        if "Sanitizer" in self.log:
            raise RuntimeError(f"{self.service} has a sanitizer's report: {self.log}")
        if status or seconds > SHUTDOWN_SECONDS:
            raise RuntimeError(f"{self.service} did not end cleanly (status {status} after {seconds:.0f} s): {self.log[-1000:]}")
