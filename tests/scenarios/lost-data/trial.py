"""Plays the cases of one exporter side by side. They share a Prometheus and an Alertmanager, and differ in the label `env`."""
import contextlib
import importlib
import json
import pathlib
import re
import threading
import time
import traceback
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from typing import Any, Callable, Iterator, Optional, Sequence

import yaml

from rig import receiver
from rig.exporter import Config, Exporter
from rig.machines import Machine, Network
from rig.prometheus import Alertmanager, Prometheus
from rig.waiting import until

# The promise is two minutes. Labs share their cores, so the times are printed, and the wait is longer.
WAIT_SECONDS = 170
APART_SECONDS = 2  # Servers need most of their CPU time at their start.
LEVELS = {"P0": "outage", "P1": "danger", "P2": "defect"}


@dataclass(frozen=True)
class Notification:
    at: float
    case: str
    alert: str
    priority: str
    text: str


@dataclass
class Result:
    case: str
    fault: str = ""
    notes: list[str] = field(default_factory=list)


class Monitoring:
    """Prometheus and Alertmanager, with the rules and the routes of the source tree `source`."""

    def __init__(self, network: Network, kind: str, source: pathlib.Path) -> None:
        self.network, self.kind, self.source = network, kind, source
        self.notifications: list[Notification] = []
        self.lock = threading.Lock()
        hook = {"url": f"http://127.0.0.1:{receiver.serve(self._receive).server_port}/", "send_resolved": False}
        routes = yaml.safe_load((source / "packaging/examples/alertmanager.yml").read_text())
        routes["receivers"] = [{"name": each["name"], "webhook_configs": [hook] if each["name"] in ("page", "mail") else []}
                               for each in routes["receivers"]]
        targets = {"files": [network.observer.path("target-*.json")], "refresh_interval": "5s"}
        self.prometheus = Prometheus(network.observer, {
            "global": {"scrape_interval": "15s"}, "rule_files": [f"{source}/alerts/{kind}.yml"],
            "alerting": Alertmanager(network.observer, routes).alerting(),
            "scrape_configs": [{"job_name": kind, "file_sd_configs": [targets]}]})

    def _receive(self, _path: str, body: bytes) -> tuple[int, str]:
        now = time.monotonic()
        for alert in json.loads(body)["alerts"]:
            labels, texts = alert["labels"], alert["annotations"]
            self.notifications.append(Notification(now, labels.get("env", ""), labels["alertname"], labels["priority"],
                                                   f"{texts['summary']}. {texts['description']}"))
        return 200, ""


class Trial:
    """One case. Each `expect_` method measures from its call, so call it right after the step that it judges."""

    def __init__(self, monitoring: Monitoring, name: str) -> None:
        self.name = name
        self.notes: list[str] = []
        self.allowed: set[str] = set()  # A notification of any other alert makes the case wrong.
        self.transient = ""  # The value of SENTINEL_TRANSIENT.
        self._monitoring = monitoring

    def machine(self, name: str, user: str = "root") -> Machine:
        with self._monitoring.lock:
            return self._monitoring.network.machine(f"{self.name}-{name}", user)

    def point_name(self, name: str, machine: Machine) -> str:
        """Lets a host name of this case lead to the machine, and returns that name."""
        name = f"{self.name}-{name}"
        with self._monitoring.lock:
            self._monitoring.network.remove_name(name)
            self._monitoring.network.add_name(name, machine.address)
        return name

    def watch(self, config: Optional[Config], environment: Sequence[str] = ()) -> None:
        """Starts the exporter on a machine of its own, and returns once Prometheus has scraped it with a good status."""
        network = self._monitoring.network
        self.exporter = Exporter(self.machine("exporter"), f"{network.build}/{self._monitoring.kind}-exporter", config,
                                 environment=[*environment, f"SENTINEL_TRANSIENT={self.transient}"])
        until("the status is good before the fault", self.is_good, 90, pause=1)
        target = {"targets": [self.exporter.address], "labels": {"env": self.name}}
        network.observer.write(f"target-{self.name}.json", json.dumps([target]))
        until("a scrape", lambda: self._monitoring.prometheus.query(f'up{{env="{self.name}"}} == 1'), 90, pause=2)

    @contextlib.contextmanager
    def exporter_stopped(self) -> Iterator[None]:
        self.exporter.stop()
        yield
        self.exporter.start()

    def set_variable(self, assignment: str) -> None:
        """Restarts the exporter with NAME=VALUE."""
        service = self.exporter.host.services[self.exporter.service]
        prefix = assignment.partition("=")[0] + "="
        with self.exporter_stopped():
            service.command = [assignment, *(word for word in service.command if not word.startswith(prefix))]

    def runbook(self, name: str) -> str:
        return (self._monitoring.source / f"alerts/runbooks/{name}.md").read_text()

    def cards(self) -> list[dict[str, Any]]:
        return [report["now"] for report in json.loads(self.exporter.get("/report"))["reports"]]

    def status(self) -> str:
        return " ".join(text for card in self.cards() for text in (card["title"], *(row[1] for row in card["rows"])))

    def advice(self, pattern: str) -> str:
        """Returns the words of the status page that match."""
        return until(f"the status page says {pattern}", lambda: re.search(pattern, self.status()), 30)[0]

    def is_good(self) -> bool:
        return {card["grade"] for card in self.cards()} == {"good"}

    def levels(self) -> set[str]:
        return {labels["cause_level"] for labels, _ in self.exporter.scrape().all("ha_cause_level_info")} - {"note"}

    def alerts(self, state: str = "firing") -> set[str]:
        return {each["labels"]["alertname"] for each in self._monitoring.prometheus.alerts()
                if each["labels"].get("env") == self.name and each["labels"]["priority"] in LEVELS and each["state"] == state}

    def notifications(self) -> list[Notification]:
        return [each for each in self._monitoring.notifications if each.case == self.name]

    def expect_page(self, alert: str, says: str = "", seconds: float = WAIT_SECONDS) -> None:
        self._expect_notification("P1", alert, says, seconds)

    def expect_ticket(self, alert: str, says: str = "", seconds: float = WAIT_SECONDS) -> None:
        self._expect_notification("P2", alert, says, seconds)

    def expect_once(self, alert: str, seconds: float = 0) -> None:
        """The alert has notified, or does so soon. No further message on it may follow within `seconds`."""
        def messages() -> set[float]:
            return {each.at for each in self.notifications() if each.alert == alert}

        self.allowed.add(alert)
        until(f"{alert} notifies", messages, WAIT_SECONDS)
        self.tolerate(seconds)
        assert len(messages()) == 1, f"{alert} has notified {len(messages())} times"
        self.notes.append(alert)

    def expect_lasting(self, alert: str, seconds: float) -> None:
        for _ in self._watching(seconds):
            assert not self.is_good() and alert in self.alerts(), f"{alert} or its cause has ended by itself"

    def expect_end(self) -> None:
        began = time.monotonic()
        until("the status is good, and no alert fires", lambda: self.is_good() and not self.alerts(), WAIT_SECONDS, pause=2)
        self.notes.append(f"ends after {time.monotonic() - began:.0f} s")

    def expect_quiet(self, seconds: float = 120) -> None:
        """Nothing may notify meanwhile, and at the end the status must be good, without a firing alert."""
        self.tolerate(seconds)
        assert self.is_good() and not self.alerts(), f"it is not quiet: {self.alerts() or ''} {self.status()}"

    def tolerate(self, seconds: float) -> None:
        """Nothing may notify meanwhile, whatever the status is."""
        for _ in self._watching(seconds):
            self.check_notifications()

    def check_notifications(self) -> None:
        for each in self.notifications():
            assert each.alert in self.allowed, f"{each.alert} has notified: {each.text}"

    def _expect_notification(self, priority: str, alert: str, says: str, seconds: float) -> None:
        began = time.monotonic()
        self.allowed.add(alert)
        first, *_ = until(f"{alert} notifies", lambda: [each for each in self.notifications()
                                                        if each.alert == alert and each.at > began], seconds)
        self.notes.append(f"{alert} after {first.at - began:.0f} s")
        assert first.priority == priority, f"{alert} is a {first.priority}"
        assert says in first.text, f'"{says}" is not in: {first.text}'
        assert LEVELS[priority] in self.levels() and not self.is_good(), f"the status disagrees with {alert}: {self.status()}"

    @staticmethod
    def _watching(seconds: float) -> Iterator[None]:
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            yield
            time.sleep(3)


Case = Callable[[Trial], None]


def play(network: Network, module: str, names: Sequence[str], source: pathlib.Path) -> list[Result]:
    table = importlib.import_module(module).TABLE
    monitoring = Monitoring(network, table.kind, source)

    def play_case(number: int, name: str) -> Result:
        time.sleep(number * APART_SECONDS)
        trial = Trial(monitoring, name)
        result = Result(name, notes=trial.notes)
        try:
            table.cases[name](trial)
            trial.check_notifications()
        except Exception as error:
            traceback.print_exc()
            result.fault = " ".join(f"{type(error).__name__}: {error}".split())
        with contextlib.suppress(AttributeError, OSError):  # The exporter may not be running.
            trial.exporter.host.write("status.log", "\n".join([trial.status(), *map(str, trial.notifications()), trial.exporter.get()]))
        print(result)
        return result

    with ThreadPoolExecutor(len(names)) as pool:
        return list(pool.map(play_case, range(len(names)), names))
