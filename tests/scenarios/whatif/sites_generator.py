"""Random sites behind one public name, with a DNS provider that checks their health as Route 53 does.

HAProxy serves the sites, and dnsmasq or Unbound resolves for the clients. The service is up while a resolver responds,
and every resolver that responds leads to a site that serves the public URL.
"""
import random
import threading
import time
from contextlib import suppress
from dataclasses import dataclass
from typing import Any, Optional, Sequence

import whatif
from rig.client import Client
from rig.machines import Machine, Network
from rig.name_servers import Zone, add_dnsmasq, add_unbound, resolve
from rig.sites import RECORD, add_site, serves
from rig.waiting import until
from trial import Setup

AUTHORITATIVE_PORT = 5300
CHECK_TIMEOUT_SECONDS = 1
RESOLVER_OPTIONS = {
    "dnsmasq": ("", "", "min-cache-ttl=12", "max-cache-ttl=2", "use-stale-cache=3600", "cache-size=0", "max-ttl=1"),
    "unbound": ("", "", "cache-min-ttl: 12", "cache-max-ttl: 2", "serve-expired: yes", "prefetch: yes"),
}
DEGRADED_STATES = ("standby stopped", "standby off", "standby rebooted", "standby fails the provider's check",
                   "standby's application fails", "failed over", "home has just returned", "TTL raised",
                   "resolver stopped")


@dataclass
class Site:
    name: str
    front: Machine  # It has the site's public address.
    backend: Optional[Machine]

    @property
    def machines(self) -> list[Machine]:
        return [self.front, self.backend] if self.backend else [self.front]


def run_haproxy(machine: Machine, backend: Optional[Machine] = None, lb_status: int = 200, status: int = 200) -> None:
    """/lb shows only that the proxy runs. Other paths are the application's."""
    application = f"server application {backend.address}:80" if backend and status == 200 else (
        f"http-request return status {status}")
    add_site(machine, f"http-request return status {lb_status} if {{ path /lb }}", application)


class Provider:
    """Points the record at the first healthy site. A site changes its state after `threshold` checks in a row."""

    def __init__(self, server: Machine, sites: Sequence[Site], path: str, interval: int, threshold: int, ttl: int,
                 acts: bool) -> None:
        self.server = server
        self.sites = sites
        self.path = path
        self.interval = interval
        self.threshold = threshold
        self.active = sites[0]
        self._healthy = {site.name: True for site in sites}
        self._lock = threading.Lock()
        self.zone = Zone(server, ttl, AUTHORITATIVE_PORT)
        self.zone.point(RECORD, self.active.front.address)
        for site in sites if acts else ():
            threading.Thread(target=self._check, args=(site,), daemon=True).start()

    def _check(self, site: Site) -> None:
        contrary = 0
        while True:
            began = time.monotonic()
            passed = serves(site.front.address, self.path, CHECK_TIMEOUT_SECONDS)
            contrary = 0 if passed == self._healthy[site.name] else contrary + 1
            if contrary == self.threshold:
                contrary = 0
                with self._lock:
                    self._healthy[site.name] = passed
                    self.active = next((each for each in self.sites if self._healthy[each.name]), self.active)
                    self.zone.point(RECORD, self.active.front.address)
            time.sleep(max(0.0, began + self.interval - time.monotonic()))


def add_resolver(machine: Machine, program: str, option: str, authoritative: Machine) -> None:
    if program == "dnsmasq":
        add_dnsmasq(machine, [f"server={authoritative.address}#{AUTHORITATIVE_PORT}", option])
    else:
        add_unbound(machine, 53, [option, "forward-zone:", 'name: "."',
                                  f"forward-addr: {authoritative.address}@{AUTHORITATIVE_PORT}"])


def destinations(resolvers: Sequence[Machine]) -> set[Optional[str]]:
    found = set()
    for resolver in resolvers:
        with suppress(OSError):
            found.add(resolve(resolver.address, RECORD))
    return found


def start_client(resolvers: Sequence[Machine]) -> Client:
    def request(_: int) -> None:
        addresses = destinations(resolvers)
        if not addresses or not all(address and serves(address, "/health", 0.7) for address in addresses):
            raise OSError("a client is not served")

    return Client(request)


def stop_home(sites: Sequence[Site], resolvers: Sequence[Machine]) -> None:
    sites[0].front.stop("haproxy")
    until("clients go to the standby", lambda: destinations(resolvers) == {sites[1].front.address}, 60)
    time.sleep(4)


def drill(sites: Sequence[Site], resolvers: Sequence[Machine], cached_seconds: int) -> None:
    stop_home(sites, resolvers)
    sites[0].front.start("haproxy")
    until("clients return", lambda: destinations(resolvers) == {sites[0].front.address}, 60)
    time.sleep(cached_seconds)


def degrade(state: str, sites: Sequence[Site], resolvers: Sequence[Machine], provider: Provider) -> None:
    standby = sites[1]
    if state == "standby stopped":
        standby.front.stop("haproxy")
    elif state in ("standby off", "standby rebooted"):
        standby.front.lose_power()
        if state == "standby rebooted":
            time.sleep(3)
            standby.front.boot()
    elif state == "standby fails the provider's check":
        run_haproxy(standby.front, standby.backend, lb_status=404)
    elif state == "standby's application fails":
        run_haproxy(standby.front, status=503)
    elif state in ("failed over", "home has just returned"):
        stop_home(sites, resolvers)
        if state == "home has just returned":
            sites[0].front.start("haproxy")
    elif state == "TTL raised" and provider.server.is_on:
        provider.zone.set_ttl(60)
    elif state == "resolver stopped" and len(resolvers) > 1:
        resolvers[-1].stop("unbound" if "unbound" in resolvers[-1].services else "dnsmasq")


def create_sites(network: Network, names: Sequence[str], backends: str) -> list[Site]:
    shared = network.machine("database") if backends == "shared" else None
    sites = [Site(name, network.machine(name + "-web"), network.machine(name + "-app") if backends == "own" else shared)
             for name in names]
    for backend in {site.backend for site in sites if site.backend}:
        run_haproxy(backend)
    for site in sites:
        run_haproxy(site.front, site.backend)
    return sites


def site_config(site: Site, provider_path: str) -> dict[str, Any]:
    config: dict[str, Any] = {"name": site.name, "addresses": [site.front.address]}
    if site.backend:
        config["machines"] = [site.backend.name]
    if provider_path == "/lb":
        config["provider_url"] = f"http://{site.front.address}/lb"
    return config


def build(rng: random.Random, network: Network) -> Setup:
    backends = rng.choice(("none", "none", "own", "own", "shared"))
    sites = create_sites(network, ("home", "cloud", "spare")[:rng.choice((2, 2, 2, 3))], backends)
    # Small installations run their name servers on machines that they already have.
    authoritative = rng.choice(sites).front if rng.random() < 0.1 else network.machine("provider")
    resolvers = [rng.choice(sites).front if rng.random() < 0.2 else network.machine("resolver1")]
    if rng.random() < 0.5:
        resolvers.append(network.machine("resolver2"))
    path = rng.choice(("/health", "/health", "/lb"))
    interval, threshold, ttl = rng.choice((1, 2)), rng.choice((3, 4, 5)), rng.choice((2, 3, 6))
    acts = rng.random() < 0.92
    provider = Provider(authoritative, sites, path, interval, threshold, ttl, acts)
    rto = rng.choice((15, 25, 25))
    words = [f"{len(sites)} sites", f"backends: {backends}", f"record on {authoritative.name}, TTL {ttl} s",
             f"{threshold} checks of {path} every {interval} s" if acts else "no health checks", f"rto {rto} s"]
    cached_seconds = ttl
    for resolver in resolvers:
        program = rng.choice(list(RESOLVER_OPTIONS))
        option = rng.choice(RESOLVER_OPTIONS[program])
        add_resolver(resolver, program, option, authoritative)
        words.append(f"{program} on {resolver.name} {option}".strip())
        cached_seconds = max(cached_seconds, 12 if "min" in option else 0)

    client = start_client(resolvers)
    until("the client is served", client.is_steady, 30)
    exporter = whatif.start_exporter(network, "site-probe", {
        "public": {"url": f"http://{RECORD}/health"},
        "sites": [site_config(site, path) for site in sites],
        "resolvers": [{"name": "record", "address": f"{authoritative.address}:{AUTHORITATIVE_PORT}",
                       "role": "authoritative"},
                      *({"name": f"office{i}", "address": each.address} for i, each in enumerate(resolvers))],
        "provider": {"interval": f"{interval}s", "failures": threshold, "successes": threshold,
                     "timeout": f"{CHECK_TIMEOUT_SECONDS}s", "ttl": f"{ttl}s"},
        "defaults": {"interval": "1s", "timeout": "1s"},  # As in real life, it polls faster than the provider acts.
        "objectives": {"rto": f"{rto}s"}})
    time.sleep(5)
    drilled = acts and rng.random() < 0.9
    if drilled:
        drill(sites, resolvers, cached_seconds)
    state = rng.choice(DEGRADED_STATES) if acts and rng.random() < 0.5 else "healthy"
    age_seconds = rng.choice((2, 6, 12))
    degrade(state, sites, resolvers, provider)
    time.sleep(age_seconds)
    words += [*["drilled"] * drilled, f"{state} for {age_seconds} s"]

    site = rng.choice([each for each in [sites[0], *sites] if each.front.is_on])
    machine = rng.choice(site.machines)
    target, victims = rng.choice(((site.name, site.machines), (machine.name, [machine]), (machine.address, [machine])))
    return Setup(", ".join(words), target, victims, [exporter], client, rto_seconds=rto, fully_configured=drilled,
                 watch_seconds=threshold * interval + cached_seconds + 3)
