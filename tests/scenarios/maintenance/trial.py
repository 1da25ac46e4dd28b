"""Runs one plan in a network of its own, and records what the client and Prometheus see."""
import concurrent.futures
import contextlib
import random
import shutil
import time

from judge import DETECTION_S, Alert, Gap, Observation
from plan import SERVICES, Plan
from rig.client import Client, longest_pause
from rig.machines import Network
from rig.prometheus import Prometheus, watching
from rig.waiting import until
from service import Programs, Service, wait

LEAST_AFTERMATH_S = 100  # Some rules look 90 s back before they become pending.
MOST_AFTERMATH_S = 480  # Some rules report an event for five minutes.


def restart_monitoring(plan: Plan, service: Service, prometheus: Prometheus) -> None:
    if not plan.restart:
        return
    chance = random.Random(f"restart {plan.seed}")
    time.sleep(chance.uniform(0, 60))
    program, start = (service.exporter, service.restart_exporter) if plan.restart == "exporter" else (prometheus, prometheus.start)
    program.stop()
    time.sleep(chance.uniform(0, 45))
    start()


def maintain(plan: Plan, service: Service, prometheus: Prometheus) -> None:
    with concurrent.futures.ThreadPoolExecutor() as background:
        restart = background.submit(restart_monitoring, plan, service, prometheus)
        for step in plan.routine:
            getattr(service, step)()
            service.pause(2, 20)
        restart.result()
    if plan.outage:
        with getattr(service, plan.outage)():
            # Clients may go on for 30 s, until a lock or a cached record expires.
            least_s = service.OBJECTIVE_S + service.MARGIN_S + DETECTION_S + 30
            service.pause(least_s, least_s + 20)


def await_service(client: Client, what: str) -> None:
    wait(what, lambda: client.successes(time.monotonic() - 10))


def longest_gap(client: Client) -> Gap:
    """Returns it in Unix time, which Prometheus uses."""
    before, after = longest_pause(client.attempts, 0)
    return Gap(before.wall, after.wall)


def active(prometheus: Prometheus) -> set[str]:
    return {series["metric"]["alertname"] for series in prometheus.query("ALERTS")}


def fired(prometheus: Prometheus, since: float) -> list[Alert]:
    return [Alert(series["metric"]["alertname"], series["metric"].get("priority", ""), [at for at, _ in series["values"]])
            for series in prometheus.query(f'ALERTS{{alertstate="firing"}}[{time.time() - since:.0f}s]')]


def observe(network: Network, plan: Plan, programs: Programs | None, rules: str, logs: str) -> Observation:
    service = SERVICES[plan.service](network, random.Random(plan.seed), programs)
    service.start()
    client = service.client()
    await_service(client, "the client is served")
    service.start_exporter()
    prometheus = Prometheus(network.observer, watching([service.exporter], rules))
    wait("Prometheus scrapes the exporter", lambda: prometheus.query("up == 1"))
    service.pause(20, 35)
    begin = time.time()
    maintain(plan, service, prometheus)
    await_service(client, "the client is served again")
    time.sleep(LEAST_AFTERMATH_S)
    with contextlib.suppress(TimeoutError):
        until("all alerts end", lambda: not active(prometheus), MOST_AFTERMATH_S - LEAST_AFTERMATH_S, pause=10)
    alerts = fired(prometheus, begin), active(prometheus)
    await_service(client, "the client is still served")
    client.stop()
    prometheus.stop()
    shutil.copytree(network.observer.path(prometheus.service), logs + "/prometheus")
    return Observation(longest_gap(client), client.lost_writes(), *alerts)
