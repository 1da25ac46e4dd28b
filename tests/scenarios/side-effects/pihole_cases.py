"""Operations on Pi-holes. Debian has none, so they are imitations."""
import json
import urllib.error
from typing import Any

from rig.name_servers import add_dnsmasq, resolve
from rig.piholes import PORTS, Pihole, counts
from rig.proxies import add_tcp_route, drain_tcp_route, reload_haproxy
from rig.waiting import execute, http
from trial import RENEWAL_SECONDS, Trial, case

PASSWORD = "secret"
SEATS = 16
OFTEN = {"intervals": {"dns": "2s", "fast": "2s"}}


def start(trial: Trial, name: str = "pi1", **switches: Any) -> Pihole:
    return Pihole(trial.network.machine(name), password=PASSWORD, login_seconds=0.01, **switches)


def watch_first(trial: Trial, pihole: Pihole) -> None:
    trial.watch("pihole", {"piholes": [pihole.entry(password=PASSWORD)]})


def watch_all_keys(trial: Trial, pihole: Pihole) -> None:
    entries = [each.entry(password=PASSWORD, top_lists=True) for each in (pihole, start(trial, "pi2"))]
    balancer = trial.network.machine("balancer")
    add_dnsmasq(balancer, [f"server={pihole.address}", "cache-size=0"])
    keys = {"routes": {"vip": balancer.address}, "routers": ["10.77.0.254"], "drift": {"reference": "pi2"}}
    trial.watch("pihole", {"piholes": entries} | keys | OFTEN)


def watch_as_drop_in(trial: Trial, pihole: Pihole) -> None:
    trial.watch("pihole", None, environment=[f"PIHOLE_HOSTNAME={pihole.address}", f"PIHOLE_PASSWORD={PASSWORD}"])


def confirm_login(trial: Trial, pihole: Pihole) -> None:
    expected = {"GET /api/stats/summary", "GET /api/auth/sessions"}
    trial.confirm("the exporter reads the API", lambda: expected <= counts(pihole.machine)["requests"].keys())


def crash_exporter(trial: Trial, pihole: Pihole) -> None:
    if trial.is_watched:
        trial.host.kill(trial.exporter.service)
        http(f"http://{pihole.machine.endpoint(PORTS['CONTROL'])}/reset", "POST", {})
        trial.exporter.start()
        confirm_login(trial, pihole)


def owner_can_log_in(pihole: Pihole) -> bool:
    try:
        return json.loads(http(f"http://{pihole.address}/api/auth", "POST", {"password": PASSWORD}))["session"]["valid"]
    except urllib.error.HTTPError:
        return False


@case({"first": watch_first, "all-keys": watch_all_keys, "drop-in": watch_as_drop_in}, quick=["first", "all-keys"])
def owner(trial: Trial, watch) -> None:
    def seats() -> int:
        return counts(pihole.machine)["seats"]

    def changes() -> set[str]:
        return {request for request in counts(pihole.machine)["requests"] if not request.startswith("GET ") and "/api/auth" not in request}

    pihole = start(trial)
    switches = pihole.tell()
    watch(trial, pihole)
    confirm_login(trial, pihole)
    trial.compare("queries in the log", lambda: bool(counts(pihole.machine)["queries"]["udp"]), unavoidable=True)
    trial.compare("a client's queries", lambda: [resolve(pihole.address, name) for name in ("google.com", "pi.hole")])
    trial.compare("requests that change something", changes)
    trial.compare("settings", lambda: pihole.tell() == switches)
    trial.compare("API sessions", seats, unavoidable=1)
    for _ in range(3):
        crash_exporter(trial, pihole)
    trial.compare("API sessions after crashes of the exporter", seats, unavoidable=1)
    trial.compare("the owner logs in", lambda: owner_can_log_in(pihole))


@case(quick=True)
def check_and_stop(trial: Trial) -> None:
    pihole = start(trial)
    watch_first(trial, pihole)
    confirm_login(trial, pihole)
    if trial.is_watched:
        config = trial.exporter.write_config({"piholes": [pihole.entry(password=PASSWORD)]})
        execute([f"{trial.network.build}/pihole-exporter", f"--config.file={config}", "--check-config=connect"])
        trial.exporter.stop()
    trial.compare("API sessions after a connection check and a stop", lambda: counts(pihole.machine)["seats"])
    if trial.is_watched:
        trial.exporter.start()


@case()
def crashes_without_state(trial: Trial) -> None:
    """Each crash could leave one of the Pi-hole's API sessions behind."""
    pihole = start(trial)
    trial.watch("pihole", {"piholes": [pihole.entry(password=PASSWORD)]}, keeps_state=False)
    confirm_login(trial, pihole)
    for _ in range(SEATS + 1):
        crash_exporter(trial, pihole)
    trial.compare("the owner logs in", lambda: owner_can_log_in(pihole))


@case()
def reverse_proxy(trial: Trial) -> None:
    """The API keeps idle connections, as a proxy does."""
    pihole = start(trial, keep_alive_seconds=1800)
    proxy = trial.network.machine("proxy")
    url = "http://" + add_tcp_route(proxy, 80, pihole.machine.endpoint(80))
    trial.watch("pihole", {"piholes": [pihole.entry(password=PASSWORD, url=url)], **OFTEN})
    confirm_login(trial, pihole)
    trial.compare("the old process ends after a reload", lambda: reload_haproxy(proxy, RENEWAL_SECONDS))
    trial.confirm_healthy()
    trial.compare("a drained server loses its last session", lambda: drain_tcp_route(proxy, RENEWAL_SECONDS))
