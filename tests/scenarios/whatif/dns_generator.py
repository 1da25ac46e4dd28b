"""Random networks with several Pi-holes. dnsmasq, which is the resolver inside Pi-hole, stands in for them.

The settings come from the manual of dnsmasq, and the arrangements from Pi-hole's guides to Unbound and to conditional
forwarding. The service is up while one Pi-hole resolves new names, blocks listed ones, and knows the local ones.
Every query is for a new name, because a cache would hide a failure for longer than a trial lasts.
"""
import random
import signal
import time
from typing import Any, Sequence

import whatif
from lab.fake_pihole.lists import HOSTS
from rig.client import Client
from rig.machines import Machine, Network
from rig.name_servers import add_dnsmasq, add_unbound, resolve
from rig.waiting import until
from trial import Setup

PUBLIC_ADDRESS = "198.18.1.1"
LOCAL_NAME = "nas.lan"
LOCAL_ADDRESS = "10.77.9.9"
UNUSED_ADDRESSES = ("10.77.8.1", "10.77.8.2")
# An Unbound with this data stands in for a recursive resolver.
INTERNET = ['local-zone: "." static', 'local-zone: "example.org." redirect',
            *(f'local-data: "{name}. 300 A {PUBLIC_ADDRESS}"' for name in ("example.org", "google.com")),
            *(f'local-data: "{name}. 300 A 198.18.2.{number}"' for number, name in enumerate(HOSTS, 1))]
BLOCKLIST = [f"address=/{name}/#" for name in HOSTS]

UPSTREAMS = ("own Unbound",) * 3 + ("public",) * 3 + (
    "router", "first Unbound", "all Unbounds", "first Pi-hole", "first Unbound and public",
    "first Unbound and dead ones")
LOCAL_NAMES = ("none",) * 3 + ("on each",) * 3 + ("on the first", "forwarded to the first", "forwarded to the router")
OPTIONS = ("strict-order", "all-servers", "cache-size=0", "use-stale-cache=3600", "no-negcache", "domain-needed",
           "bogus-priv", "min-cache-ttl=600", "fast-dns-retry")
DEGRADED_STATES = ("stopped", "frozen", "off", "rebooted", "without blocklists", "without its Unbound")


def upstreams_of(pihole: Machine, kind: str, piholes: Sequence[Machine], network: Network) -> list[str]:
    """Returns the upstreams for public names, as dnsmasq writes them."""
    first = piholes[0]
    public = [network.machines["provider"].address + "#53", network.machines["provider"].address + "#5353"]
    first_unbound = f"{first.address}#5335"
    return {
        "own Unbound": ["127.0.0.1#5335"],
        "public": public,
        "router": [network.machines["router"].address + "#53"],
        "first Unbound": [first_unbound],
        "all Unbounds": [f"{machine.address}#5335" for machine in piholes],
        "first Pi-hole": public if pihole is first else [f"{first.address}#53"],
        "first Unbound and public": [first_unbound, public[0]],
        "first Unbound and dead ones": [first_unbound, *(address + "#53" for address in UNUSED_ADDRESSES)],
    }[kind]


def local_name_lines(pihole: Machine, kind: str, first: Machine, router: Machine) -> list[str]:
    if kind == "on each" or (pihole is first and "first" in kind):
        return [f"address=/{LOCAL_NAME}/{LOCAL_ADDRESS}"]
    if kind.startswith("forwarded"):
        return [f"server=/lan/{(first if 'first' in kind else router).address}"]
    return []


def degrade(pihole: Machine, state: str, lines: Sequence[str]) -> None:
    if state == "stopped":
        pihole.stop("dnsmasq")
    elif state == "frozen":
        pihole.send_signal("dnsmasq", signal.SIGSTOP)
    elif state == "off":
        pihole.lose_power()
    elif state == "rebooted":
        pihole.shut_down()
        time.sleep(3)
        pihole.boot()
    elif state == "without blocklists":
        add_dnsmasq(pihole, lines)
    elif state == "without its Unbound" and "unbound" in pihole.services:
        pihole.stop("unbound")


def start_client(piholes: Sequence[Machine], has_local_names: bool) -> Client:
    order = list(piholes)

    def serves(pihole: Machine, number: int) -> bool:
        try:
            return (resolve(pihole.address, f"host{number}.example.org") == PUBLIC_ADDRESS
                    and resolve(pihole.address, HOSTS[0]) == "0.0.0.0"
                    and (not has_local_names or resolve(pihole.address, f"host{number}.{LOCAL_NAME}") == LOCAL_ADDRESS))
        except OSError:
            return False

    def request(number: int) -> None:
        for _ in piholes:
            if serves(order[0], number):
                return
            order.append(order.pop(0))
        raise OSError("no Pi-hole serves the client")

    return Client(request)


def probes(has_local_names: bool) -> list[dict[str, Any]]:
    local = {"query": LOCAL_NAME, "address": LOCAL_ADDRESS} if has_local_names else {"query": "pi.hole"}
    return [{"name": "resolve", "query": "google.com", "mandatory": True},
            {"name": "blocked", "query": "{listed}", "expect": "blocked", "mandatory": True},
            {"name": "uncached", "query": "{random}.com", "expect": "answer", "mandatory": True},
            {"name": "local", **local}]


def build(rng: random.Random, network: Network) -> Setup:
    piholes = [network.machine(f"pi{number}") for number in range(1, rng.choice((2, 2, 2, 3)) + 1)]
    provider, router = network.machine("provider"), network.machine("router")
    add_unbound(provider, 53, ["interface: 0.0.0.0@5353", *INTERNET])
    add_dnsmasq(router, [f"server={provider.address}", f"address=/{LOCAL_NAME}/{LOCAL_ADDRESS}"])
    common_kind = rng.choice(UPSTREAMS)
    kinds = [common_kind if rng.random() < 0.8 else rng.choice(UPSTREAMS) for _ in piholes]
    local_names = rng.choice(LOCAL_NAMES)
    options = [option for option in OPTIONS if rng.random() < 0.15]
    lists_upstreams = rng.random() < 0.7
    entries: list[dict[str, Any]] = []
    lines = {}
    for pihole, kind in zip(piholes, kinds):
        if any("Unbound" in each for each in kinds):
            add_unbound(pihole, 5335, INTERNET)
        upstreams = upstreams_of(pihole, kind, piholes, network)
        lines[pihole] = [*options, f"host-record=pi.hole,{pihole.address}", *(f"server={each}" for each in upstreams),
                         *local_name_lines(pihole, local_names, piholes[0], router)]
        add_dnsmasq(pihole, lines[pihole] + BLOCKLIST)
        entries.append({"name": pihole.name + "-dns", "dns": pihole.address})
        if lists_upstreams:
            entries[-1]["upstreams"] = [each.replace("#", ":") for each in upstreams]

    has_local_names = local_names != "none"
    client = start_client(rng.sample(piholes, len(piholes)), has_local_names)
    until("the client resolves", client.is_steady, 30)
    poll_seconds = rng.choice((2, 2, 15))  # The default is 15 s.
    rto = 10
    exporter = whatif.start_exporter(network, "pihole", {
        "piholes": entries, "probes": probes(has_local_names), "objectives": {"rto": f"{rto}s"},
        "intervals": {"dns": f"{poll_seconds}s", "chaos": f"{max(poll_seconds, 5)}s"}})
    time.sleep(max(poll_seconds, 5) + 7)  # The traffic to each upstream is the difference of two polls.

    target = rng.choice([piholes[0]] * 3 + piholes + [router] * ("router" in str([kinds, local_names])))
    other = rng.choice([pihole for pihole in piholes if pihole is not target])
    state = "healthy" if rng.random() < 0.6 else rng.choice(DEGRADED_STATES)
    age_seconds = 0 if state == "healthy" else rng.choice((2, 6, 20))
    degrade(other, state, lines[other])
    time.sleep(age_seconds)
    words = [*(f"{pihole.name}: {kind}" for pihole, kind in zip(piholes, kinds)), f"local names: {local_names}",
             *options, *["upstreams listed"] * lists_upstreams, f"polls every {poll_seconds} s",
             f"{other.name} {state}" + f" for {age_seconds} s" * bool(age_seconds)]
    return Setup(", ".join(words), rng.choice((target.name, target.address)), [target], [exporter], client,
                 watch_seconds=5, rto_seconds=rto, fully_configured=lists_upstreams)
