"""Plays one set-up in a network of its own: servers, an exporter, a Prometheus with the rules, a client, and a fault."""
import collections
import functools
import importlib
import itertools
import json
import pathlib
import re
import signal
import tempfile
import time
from dataclasses import dataclass, replace
from typing import Any, Callable, Mapping, Optional, Sequence

import judge
import properties
from obedient import Operator, RiskyStep
from rig import ROOT
from rig.client import INTERVAL_SECONDS, Client
from rig.distance import Distance
from rig.exporter import Config, Exporter
from rig.host import Host
from rig.machines import Machine, Network
from rig.prometheus import Prometheus, watching, write_rules
from rig.waiting import until

# The labels of ha_service_up for an exporter's whole service.
SERVICES = {"postgres-ha": {"service": "postgres"}, "redis-sentinel": {"service": "redis"},
            "pihole": {"service": "dns", "scope": "all"}, "site-probe": {"service": "site", "scope": "all"},
            "backup-status": {"service": "backup"}}
CLIENT_WINDOW_SECONDS = 10
DOWNTIME_WINDOW_SECONDS = 600
SHORTEST_OUTAGE_SECONDS = 1  # A shorter pause of the client may be its own.
EVALUATION_SECONDS = 15
QUICK_HOLD_SECONDS = 20  # It spans an evaluation of the rules.
# With the label target_site, these are held by the keep_firing_for of SiteDown (alerts/src/rule_sources/lost_site.py).
ALERTS_WITH_SITE_DOWN = ("PostgresPromoteByHand", "RedisNoMaster")
LONGEST_FOR_SECONDS = 1800
TICKET_DELAY_SECONDS = 45  # Tickets are evaluated up to so much later than pages.
SLOWEST_RULES_SECONDS = 65  # It spans an evaluation of every group.
# A new Prometheus writes the series ALERTS only from a group's third evaluation, and another group may read it a minute later.
FIRST_ALERTS_SERIES_SECONDS = 250


def reports_of(exporter: Exporter) -> list[dict[str, Any]]:
    return json.loads(exporter.get("/report"))["reports"]


def status_of(exporter: Exporter) -> judge.Status:
    levels = [labels["cause_level"] for labels, _ in exporter.scrape().all("ha_cause_level_info")]
    grades = [report["now"]["grade"] for report in reports_of(exporter)]
    return judge.Status(max(grades, key=judge.GRADES.index, default="unknown"), max(levels, key=judge.LEVELS.index, default="note"))


def sees_service_up(exporter: Exporter) -> bool:
    page = exporter.scrape()
    if exporter.kind == "site-probe" and not page.all("ha_service_up", service="site"):  # It has only checks.
        return any(value for _, value in page.all("site_check_up"))
    return page.get("ha_service_up", **SERVICES[exporter.kind]) == 1


def disturbances_of(exporter: Exporter) -> set[str]:
    cards = [report["now"] for report in reports_of(exporter) if report["now"]["grade"] != "good"]
    return {*(f"STATUS {card['grade']}: {card['title']}" for card in cards),
            *(f"OUTAGE OF {labels['service']}" for labels, count in exporter.scrape().all("ha_outages_total") if count)}


def failed_polls_of(exporter: Exporter) -> int:
    return round(sum(count for _, count in exporter.scrape().all("sentinel_exporter_collector_failures_total")))


def downtime_of(client: Client) -> judge.Downtime:
    taken = client.taken()
    since = max(time.monotonic() - DOWNTIME_WINDOW_SECONDS, taken[0].end if taken else time.monotonic())
    ratios = [gap / DOWNTIME_WINDOW_SECONDS for gap in client.gaps(since) if gap >= SHORTEST_OUTAGE_SECONDS]
    return judge.Downtime(sum(ratios), len(ratios), max(ratios, default=0))


class Scene:
    def __init__(self, network: Network, checks_memory: bool = False, distance: Optional[Distance] = None) -> None:
        """With a `distance`, the machines are that far from the observer once the exporter starts."""
        self.checks_memory = checks_memory
        self.distance = distance
        if distance:
            network.add_link(Distance())
        self.disturbances: set[str] = set()
        self.faults: set[str] = set()  # The set-up itself may find what is wrong, and add figures to its row.
        self.notes: list[str] = []
        self.restarted: Optional[Exporter] = None  # Prometheus scrapes neither this exporter nor the newcomer.
        self.newcomer: Optional[Exporter] = None
        self.network = network
        self.observer = network.observer
        self.client: Optional[Client] = None  # A set-up may also set it after the fault.
        self.operator: Optional[Operator] = None
        # By default, data has vanished if a client that is served no longer finds its first write.
        self.data_has_vanished: Optional[Callable[[], bool]] = None

    def __getitem__(self, name: str) -> Machine:
        return self.network.machines[name]

    def machine(self, name: str, user: str = "root") -> Machine:
        return self.network.machine(name, user)

    def machines(self, names: str, user: str = "root") -> list[Machine]:
        return [self.machine(name, user) for name in names.split()]

    def watch(self, kind: str, config: Optional[Config], client: Optional[Client] = None, *, healthy: bool = True,
              on: Optional[Host] = None, scrape_seconds: int = 5, thresholds: Optional[Mapping[str, float]] = None,
              beside: Sequence[Exporter] = (), **options: Any) -> None:
        """Starts KIND-exporter and Prometheus. If the service is `healthy`, it waits until both and the client see that.

        The exporter runs `on` the observer by default, with the `options` of Exporter. `thresholds` are those of
        sentinel-rules. Prometheus also scrapes the exporters `beside` it.
        """
        if self.distance and not self.network.machines:
            raise RuntimeError("servers on loopback cannot be behind the link")
        if self.distance:
            self.network.link.set(self.distance)
        self.client = client
        self._start_exporter = functools.partial(Exporter, on or self.observer, f"{self.network.build}/{kind}-exporter", **options)
        self._has_config = config is not None
        self.exporter = self._start_exporter(config)
        self.exporters = [self.exporter, *beside]
        if self.checks_memory:
            self.restarted = self._start_exporter(config, port=None)
        rules = write_rules(self.observer, thresholds or {})
        self.prometheus = Prometheus(self.observer, watching(self.exporters, rules, scrape_seconds))
        self.prometheus_started = time.monotonic()
        if healthy:
            until("the exporters report the service as up",
                  lambda: all(map(sees_service_up, filter(None, (self.exporter, self.restarted)))), 60)
            until("Prometheus scrapes the exporter", lambda: self.prometheus.query("up == 1"), 60 + scrape_seconds, pause=1)
        if healthy and client:
            until("the client is served before the fault", lambda: client.is_steady(2), 60)
        if self.restarted:
            self.restarted.host.send_signal(self.restarted.service, signal.SIGKILL)
            self.restarted.stop()

    def obey(self, *steps: RiskyStep, leaders: Callable[[], int] = lambda: 1, lost_writes: Optional[Callable[[], int]] = None,
             runbooks: Sequence[str] = ()) -> None:
        """From now on, an operator takes each of these steps that the status page or a firing alert gives.

        The operator also reads these `runbooks`, while one of those leads to them. `leaders` counts the servers that accept
        writes. `lost_writes` counts the confirmed writes that are gone, by default on the server that the client uses."""
        self._lost_writes = lost_writes
        self.operator = Operator(steps, lambda: self.printed(runbooks), leaders)

    def printed(self, runbooks: Sequence[str] = ()) -> list[str]:
        """Returns each text that tells the operator what is wrong now, as one line."""
        cards = [report["now"] for report in reports_of(self.exporter)]
        alerts = [alert for alert in self.alerts() if alert.is_firing and alert.priority != "none"]
        texts = [" ".join([card["title"] + ".", card.get("lead") or "", *(text for _, text in card["rows"])]) for card in cards]
        linked = {card.get("runbook") for card in cards} | {alert.name for alert in alerts}
        pages = [pathlib.Path(ROOT, "alerts/runbooks", name + ".md").read_text() for name in runbooks if name in linked]
        return [" ".join(text.split()) for text in (*texts, *(alert.text for alert in alerts), *pages)]

    def start_further_exporters(self) -> None:
        """They get the present configuration, which the set-up may have changed."""
        config = self.exporter.host.read(self.exporter.service + ".yml") if self._has_config else None
        if config:
            self.restarted.write_config(config)
        self.restarted.start()
        self.newcomer = self._start_exporter(config, port=None)

    def check_configurations(self) -> None:
        for exporter in self.exporters:
            try:
                exporter.host.run(*exporter.host.services[exporter.service].command, "--check-config=connect")
            except RuntimeError as error:
                exporter.host.write(exporter.service + "-check.log", str(error))
                self.disturbances.add(f"{exporter.kind} FAILS ITS CHECK")

    def await_scrapes(self, count: int) -> None:
        """Waits for the history that some rules need from before a fault."""
        until(f"{count} scrapes", lambda: self.prometheus.query(f"count_over_time(up[1h]) >= {count}"), 60 * count + 60, pause=2)

    def alerts(self) -> list[judge.Alert]:
        active = self.prometheus.alerts()
        returned_sites = {each["labels"]["target_site"] for each in active
                          if each["labels"]["alertname"] == "SiteDown" and "keepFiringSince" in each}

        def ends_with_site_down(labels: dict[str, str]) -> bool:
            return labels["alertname"] in ALERTS_WITH_SITE_DOWN and labels.get("target_site") in returned_sites

        return [judge.Alert(each["labels"]["alertname"], each["labels"]["priority"], each["state"] == "firing",
                            " ".join(each["annotations"].get(key, "") for key in ("summary", "description")),
                            is_ending="keepFiringSince" in each or ends_with_site_down(each["labels"]))
                for each in active]

    def pages_so_far(self) -> collections.Counter[str]:
        """Counts how often each P0 and P1 alert has begun to fire."""
        counts: collections.Counter[str] = collections.Counter()
        for series in self.prometheus.query('ALERTS{alertstate="firing",priority=~"P0|P1"}[2h]'):
            pauses = (later - earlier for (earlier, _), (later, _) in itertools.pairwise(series["values"]))
            counts[series["metric"]["alertname"]] += 1 + sum(pause > 1.5 * EVALUATION_SECONDS for pause in pauses)
        return counts

    def see(self, counts_lost_writes: bool = False) -> judge.Seen:
        """Lost writes are for the final observation. Right after a fault, a service that cannot be read still counts as served."""
        page = self.exporter.scrape()
        states = [value for _, value in page.all("ha_service_up", **SERVICES[self.exporter.kind])]
        pages = self.pages_so_far()
        seen = judge.Seen(self.alerts(), set(pages), {labels["cause"] for labels, _ in page.all("ha_cause_info")},
                          min(states, default=None), page_count=pages.total(), own_faults=self.faults, notes=self.notes)
        seen.status = status_of(self.exporter)
        reports = reports_of(self.exporter)
        seen.would_survive = all(report["next"]["survival"] in ("yes", "not_judged") for report in reports)
        seen.status_text = json.dumps([report["now"] for report in reports])
        seen.declared = {labels["cause_alert"] for labels, _ in page.all("ha_cause_level_info") if labels["cause_level"] != "note"}
        lately = self.prometheus.query('last_over_time(ha_cause_level_info{cause_level!="note"}[8m])')
        seen.declared_lately = {series["metric"]["cause_alert"] for series in lately}
        seen.reported_downtime_ratio = max((value for _, value in page.all("ha_downtime_ratio")), default=0)
        if self.exporter.kind == "postgres-ha" and not any(
                re.match("patroni|etcd", labels["collector"]) for labels, _ in page.all("sentinel_exporter_collector_success")):
            seen.report_without_patroni = json.dumps(reports)
        self.disturbances.update(*map(disturbances_of, self.exporters))
        seen.disturbances, seen.failed_polls = self.disturbances, sum(map(failed_polls_of, self.exporters))
        if self.newcomer:
            seen.restarted, seen.newcomer = status_of(self.restarted), status_of(self.newcomer)
        if self.client:
            # A client that hangs, or fails in a tenth of its requests, is not served.
            since = time.monotonic() - CLIENT_WINDOW_SECONDS
            hangs = self.client.gaps(since)[-1] > CLIENT_WINDOW_SECONDS / 2
            seen.served = not hangs and self.client.successes(since) > 9 * self.client.failures(since)
            seen.client_error = self.client.last_error or "it hangs"
            seen.downtime = downtime_of(self.client)
        if self.data_has_vanished:
            seen.data_has_vanished = self.data_has_vanished()
        elif seen.served:
            seen.data_has_vanished = self.client.has_lost_first_write()
        if self.operator:
            seen.obedience = self.operator.result
            if counts_lost_writes and (count_lost := self._lost_writes or seen.served and self.client.lost_writes):
                seen.obedience.lost_seconds = count_lost() * INTERVAL_SECONDS
        return seen


@dataclass(frozen=True)
class Setup:
    name: str
    what: str  # It describes what is unusual or broken.
    play: Callable[[Scene], None]  # It starts the servers, calls Scene.watch, and causes the fault.
    expected: judge.Expected
    seconds: int = 120  # How long the set-up is watched after the fault.
    distance: Optional[Distance] = None  # Of the machines from the observer, unless the command line gives one.


SETUPS: dict[str, Setup] = {}


def add(*setups: Setup) -> None:
    for each in setups:
        if SETUPS.setdefault(each.name, each) is not each:
            raise ValueError("two set-ups are named " + each.name)


def setup(seconds: int = 120, distance: Optional[Distance] = None, **expected: Any) -> Callable[[Callable[[Scene], None]], None]:
    """Adds the function as a set-up, with its name and the first line of its docstring. See judge.Expected for the keys."""
    def register(play: Callable[[Scene], None]) -> None:
        what = play.__doc__.splitlines()[0]
        add(Setup(play.__name__.replace("_", "-"), what, play, judge.Expected(**expected), seconds, distance))
    return register


Start = Callable[[Scene], Config]
Step = Callable[[Scene], object]


def staged(kind: str, name: str, what: str, start: Start, event: Optional[Step] = None, up: Optional[int] = 1,
           alerts: str = "", scrape_seconds: int = 15) -> Setup:
    """Returns a row of a table of set-ups. `start` starts the servers and returns the configuration of KIND-exporter.
    `event` runs once the service is up. `up` and `alerts` are the keys `up` and `pages` of judge.Expected."""
    def play(scene: Scene) -> None:
        scene.watch(kind, start(scene), healthy=event is not None, scrape_seconds=scrape_seconds)
        if event:
            event(scene)
    return Setup(name, what, play, judge.Expected(alerts, up=up))


@dataclass(frozen=True)
class Timing:
    seconds: Optional[int]  # It replaces that of the set-up, as `distance` does.
    quick: bool
    must_fire: bool
    distance: Optional[Distance] = None


def play(network: Network, module: str, name: str, timing: Timing, checks_memory: bool) -> tuple[judge.Seen, float]:
    """Returns the last observation, and its time since the fault."""
    importlib.import_module(module)
    chosen = SETUPS[name]
    tempfile.tempdir = network.observer.directory  # The files of a lab then vanish with the network.
    scene = Scene(network, checks_memory, timing.distance or chosen.distance)
    chosen.play(scene)
    if chosen.expected.is_steady:
        scene.check_configurations()
    if checks_memory:
        scene.start_further_exporters()
    began = right_since = time.monotonic()
    end = began + (chosen.seconds if timing.seconds is None else timing.seconds)
    ends_early = timing.quick and not scene.operator and judge.may_end_early(chosen.expected)
    while True:
        now = time.monotonic()  # An observation can take minutes, if the client's read waits in a full pool.
        seen = scene.see(counts_lost_writes=now >= end)
        is_right = not judge.faults(chosen.expected, seen)
        violations = properties.violations(name, seen, chosen.expected.is_cache)
        if violations or not is_right:
            right_since = now
        awaits_firing = is_right and judge.faults(chosen.expected, seen, timing.must_fire) and now < end + LONGEST_FOR_SECONDS
        without_tickets = replace(chosen.expected, warns="", quiet="", says="")
        awaits_tickets = not is_right and not judge.faults(without_tickets, seen) and now < end + TICKET_DELAY_SECONDS
        # Rules that ran before the first scrape have missed the exporter, until their next evaluation.
        predates_scrape = now < began + SLOWEST_RULES_SECONDS and any(each.name.endswith("NoExporter") for each in seen.alerts)
        due = min(end, right_since + QUICK_HOLD_SECONDS) if ends_early else end
        # The rules and the further exporters follow the status with a delay.
        is_settling = is_right and violations and now < due + SLOWEST_RULES_SECONDS
        # Until then, an exporter's ticket cannot see that a cause's own alert is pending.
        has_early_ticket = now < scene.prometheus_started + FIRST_ALERTS_SERIES_SECONDS and any(
            each.name.endswith("NeedsAttention") and each.name not in seen.declared for each in seen.alerts)
        awaits_rules = awaits_firing or awaits_tickets or predates_scrape
        if now >= due and not (awaits_rules or is_settling or has_early_ticket and (violations or not is_right)):
            break
        time.sleep(1 if chosen.expected.is_steady else 4 if ends_early or now >= end else max(0, end - time.monotonic()))
    if scene.operator:
        scene.operator.stop()
    network.observer.write("metrics.log", scene.exporter.get())
    network.observer.write("report.log", scene.exporter.get("/report"))
    if checks_memory:
        network.observer.write("restarted-report.log", scene.restarted.get("/report"))
        network.observer.write("newcomer-report.log", scene.newcomer.get("/report"))
    network.observer.write("alerts.log", "".join(f"{alert}\n" for alert in seen.alerts))
    return seen, now - began
