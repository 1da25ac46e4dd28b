"""Set-ups of Pi-holes and sites from public incident reports."""
import json
from typing import Any, Sequence

from rig import ROOT
from rig.certificates import Authority
from rig.host import Host
from rig.name_servers import Zone, add_dnsmasq, resolving_client
from rig.piholes import Pihole
from rig.proxies import VIRTUAL_ADDRESS, share_address
from rig.sites import RECORD, add_site, visitor
from rig.waiting import http, until
from scene import Scene, setup

QUICK_POLLS = {"dns": "5s", "fast": "5s", "slow": "10s", "drift": "10s"}
DNSMASQ_PROBES = [{"name": "resolve", "query": "example.com", "mandatory": True},
                  {"name": "blocked", "query": "ads.example", "expect": "blocked", "mandatory": True}]
# This is Pi-hole's default. The client and up to three exporters share one address, and must stay below it together.
RATE_LIMIT = [1000, 60]


@setup(pages="PiholesDown", up=0, served=False)
def dns_incident_upstream_dead(scene: Scene) -> None:
    """The only upstream of both Pi-holes stops responding."""
    piholes = [Pihole(machine) for machine in scene.machines("pi1 pi2")]
    client = resolving_client([pihole.address for pihole in piholes])
    scene.watch("pihole", {"piholes": [pihole.entry() for pihole in piholes]}, client)
    for pihole in piholes:
        pihole.tell(state="upstream-dead")


@setup(warns="SiteDependencyDown", served=False)
def site_incident_certificate_expired(scene: Scene) -> None:
    """A deployment installs a certificate that has expired."""
    web, names = scene.machines("web names")
    authority = Authority(scene.observer)
    add_site(web, certificate=authority.issue(web, [RECORD]))
    Zone(names).point(RECORD, web.address)
    scene.network.use_resolvers(names.address)
    check = {"name": "shop", "url": f"https://{RECORD}/health", "tls": {"ca_file": authority.file}}
    scene.watch("site-probe", {"checks": [check]}, visitor([names.address], ca_file=authority.file))
    add_site(web, certificate=authority.issue(web, [RECORD], expires_in_seconds=-60))


def add_blocker(machine: Host, *lines: str) -> dict[str, Any]:
    """Starts dnsmasq, on which FTL is built, and returns its entry. Unlike the fake Pi-hole, it serves a shared address."""
    add_dnsmasq(machine, ["address=/ads.example/0.0.0.0", "address=/com/192.0.2.10", *lines])
    return {"name": machine.name, "dns": machine.address, "upstreams": ["192.0.2.53"]}


def await_series(scene: Scene, name: str, **labels: str) -> None:
    until(f"{name} {labels} is 1", lambda: scene.exporter.scrape().get(name, **labels) == 1, 90, pause=1)


def watch_shared_address(scene: Scene) -> Sequence[Host]:
    machines = scene.machines("pi1 pi2")
    config = {"piholes": [add_blocker(machine) for machine in machines], "routes": {"vip": share_address(machines)},
              "probes": DNSMASQ_PROBES, "intervals": QUICK_POLLS}
    scene.watch("pihole", config, resolving_client([VIRTUAL_ADDRESS]))
    await_series(scene, "ha_active", service="dns_route", holder="pi1")
    return machines


@setup(pages="PiholesDown", up=0, served=False, cause="route_astray", says="no name resolves at vip")
def dns_incident_address_stays_on_dead_pihole(scene: Scene) -> None:
    """FTL dies on the holder of the shared address, and keepalived does not track it."""
    watch_shared_address(scene)[0].stop("dnsmasq")


@setup(pages="PiholesDown", up=0, served=False, cause="route_astray")
def dns_incident_nobody_holds_address(scene: Scene) -> None:
    """keepalived stops on both machines, while both Pi-holes are healthy."""
    for machine in reversed(watch_shared_address(scene)):
        machine.stop("keepalived")


@setup(pages="PiholesDown", up=0, served=False, cause="route_astray")
def dns_incident_successor_ignores_address(scene: Scene) -> None:
    """The address moves to a Pi-hole that listens only on its own."""
    first, second = watch_shared_address(scene)
    add_blocker(second, "bind-interfaces", "listen-address=" + second.address)
    first.stop("keepalived")


@setup(warns="PiholeFilteringBroken", up=0)
def dns_incident_holder_does_not_block(scene: Scene) -> None:
    """The holder of the shared address has lost its lists, while the idle Pi-hole still blocks."""
    add_dnsmasq(watch_shared_address(scene)[0], ["address=/#/192.0.2.10"])


@setup(up=1, warns="PiholeDown", seconds=60)
def dns_healthy_address_moves(scene: Scene) -> None:
    """The holder of the shared address is shut down, and the other Pi-hole takes over."""
    first, _ = watch_shared_address(scene)
    first.stop("keepalived")
    first.stop("dnsmasq")
    await_series(scene, "ha_active", service="dns_route", holder="pi2")


@setup(up=1, seconds=30)
def dns_healthy_address_listed_as_pihole(scene: Scene) -> None:
    """The shared address is listed as a third Pi-hole, so no machine is said to be dispensable."""
    machines = scene.machines("pi1 pi2")
    entries = [add_blocker(machine) for machine in machines]
    entries.append(entries[0] | {"name": "vip", "dns": share_address(machines)})
    client = resolving_client([VIRTUAL_ADDRESS])
    until("keepalived has taken the address", lambda: client.is_steady(1), 60)
    scene.watch("pihole", {"piholes": entries, "probes": DNSMASQ_PROBES, "intervals": QUICK_POLLS}, client)
    until("the duplicate is named", lambda: "pi1 and vip have led to the same server" in scene.exporter.get("/"), 60, pause=1)


def send_queries(machine: Host, server: str, pause_seconds: float) -> None:
    machine.write("queries.py", f"""
import socket, sys, time
sys.path.insert(0, "{ROOT}/tests")
from lab import dns_client
stub = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
while True:
    stub.sendto(dns_client.question(1, "example.com"), ("{server}", 53))
    time.sleep({pause_seconds})
""")
    machine.add_service("queries", ["python3", "-B", machine.path("queries.py")])


@setup(pages="PiholesDown", up=0, served=False, cause="router_rate_limited", says="dns.rateLimit")
def dns_incident_router_rate_limited(scene: Scene) -> None:
    """The router forwards for the whole network, and one of its clients makes it exceed the rate limit."""
    machine, router, noisy = scene.machines("pi1 router noisy")
    pihole = Pihole(machine, rate_limit=RATE_LIMIT)
    add_dnsmasq(router, ["server=" + pihole.address, "cache-size=0"])
    scene.watch("pihole", {"piholes": [pihole.entry()], "intervals": QUICK_POLLS},
                resolving_client([router.address], interval_seconds=0.5))
    send_queries(noisy, router.address, 0.004)


@setup(quiet="PiholeDegraded", up=1, cause="client_rate_limited")
def dns_healthy_noisy_client(scene: Scene) -> None:
    """One of the clients that query the Pi-hole directly exceeds the rate limit."""
    machine, quiet, noisy = scene.machines("pi1 quiet noisy")
    pihole = Pihole(machine, rate_limit=RATE_LIMIT)
    send_queries(quiet, pihole.address, 2)
    scene.watch("pihole", {"piholes": [pihole.entry()], "intervals": QUICK_POLLS},
                resolving_client([pihole.address], interval_seconds=1))
    send_queries(noisy, pihole.address, 0.004)


@setup(warns="PiholeNeedsAttention", up=1, cause="never_responded")
def dns_healthy_replica_ignores_exporter(scene: Scene) -> None:
    """One of two Pi-holes has never responded to the exporter. Even its failure would be only a ticket."""
    piholes = [Pihole(scene.machine("pi1")), Pihole(scene.machine("pi2"), dns="silent")]
    scene.watch("pihole", {"piholes": [pihole.entry() for pihole in piholes], "intervals": QUICK_POLLS}, healthy=False)


@setup(warns="PiholeDegraded", up=1, cause="lists_not_loaded")
def dns_incident_gravity_never_ran(scene: Scene) -> None:
    """A sync has copied a list to the replica, where gravity has never run."""
    piholes = [Pihole(machine) for machine in scene.machines("pi1 pi2")]
    config = {"piholes": [pihole.entry() for pihole in piholes], "intervals": QUICK_POLLS, "objectives": {"drift": "20s"}}
    scene.watch("pihole", config)
    entry = {"address": "https://lists.example/ads", "enabled": True, "type": "block", "groups": [0], "id": 1}
    for pihole, status in zip(piholes, (1, 0)):
        pihole.tell(bodies={"/api/lists": {"lists": [entry | {"status": status}]}})


@setup(up=1, warns="PiholeConfigDrift")
def dns_incident_replica_has_other_setting(scene: Scene) -> None:
    """Only the replica's blocking mode has changed, so the other Pi-hole is not said to be dispensable."""
    piholes = [Pihole(machine) for machine in scene.machines("pi1 pi2")]
    scene.watch("pihole", {"piholes": [pihole.entry() | {"upstreams": ["192.0.2.53"]} for pihole in piholes],
                           "intervals": QUICK_POLLS, "objectives": {"drift": "10s"}})
    await_series(scene, "ha_without", gone="pi1", after="works")
    piholes[1].tell(drift={"dns": "mode-NX"})
    await_series(scene, "ha_difference_info", setting="dns.blocking.mode", successor_value="NX")
    await_series(scene, "ha_without", gone="pi1", after="unknown")


def change_settings(pihole: Pihole, section: str, **values: Any) -> None:
    body = json.loads(http(f"http://{pihole.address}/api/config"))
    body["config"][section] |= values
    pihole.tell(bodies={"/api/config": body})


def watch_replica(scene: Scene) -> Pihole:
    """Returns the reference, once the other Pi-hole could replace it. Drift leaves the settings out, as in the manual."""
    piholes = [Pihole(machine) for machine in scene.machines("pi1 pi2")]
    scene.watch("pihole", {"piholes": [pihole.entry() | {"upstreams": ["192.0.2.53"]} for pihole in piholes],
                           "intervals": QUICK_POLLS, "objectives": {"drift": "10s"}, "drift": {"components": ["groups", "lists"]}})
    await_series(scene, "ha_without", gone="pi1", after="works")
    return piholes[0]


@setup(up=1, warns="PiholeConfigDrift", says="dns.revServers")
def dns_incident_only_one_has_local_names(scene: Scene) -> None:
    """Only the reference gets a wildcard record, and then only conditional forwarding."""
    reference = watch_replica(scene)
    change_settings(reference, "misc", dnsmasq_lines=["address=/apps.lan/10.77.1.9"])
    await_series(scene, "ha_without", gone="pi1", after="by_hand")
    change_settings(reference, "misc", dnsmasq_lines=[])
    change_settings(reference, "dns", revServers=["true,10.77.0.0/16,10.77.0.1,lan"])
    await_series(scene, "ha_difference_info", setting="dns.revServers", effect="breaking")
    await_series(scene, "ha_without", gone="pi1", after="by_hand")


@setup(up=1, quiet="PiholeConfigDrift", seconds=40)
def dns_incident_only_one_serves_other_networks(scene: Scene) -> None:
    """The reference stops serving other networks, so it can no longer replace the replica."""
    change_settings(watch_replica(scene), "dns", listeningMode="LOCAL")
    await_series(scene, "ha_without", gone="pi2", after="by_hand")
    await_series(scene, "ha_without", gone="pi1", after="works")


@setup(warns="PiholeApiDenied", up=1, says="session_rejected")
def dns_incident_api_behind_load_balancer(scene: Scene) -> None:
    """A new session is unknown at the next request, as if another Pi-hole had received it."""
    pihole = Pihole(scene.machine("pi1"), password="secret", forgets_sessions=True)
    scene.watch("pihole", {"piholes": [pihole.entry(password="secret")]}, resolving_client([pihole.address]))


@setup(up=1, seconds=30)
def dns_healthy_api_behind_proxy(scene: Scene) -> None:
    """A reverse proxy requires a login and a token."""
    pihole = Pihole(scene.machine("pi1"), required_headers={"x-token": "t", "authorization": "Basic bWU6cHc="})
    entry = pihole.entry(basic_auth={"user": "me", "password": "pw"}, headers={"X-Token": "t"})
    scene.watch("pihole", {"piholes": [entry]}, resolving_client([pihole.address]))
    await_series(scene, "pihole_api_state", state="ok")


@setup(warns="PiholeListFailing", up=1, cause="list_fails")
def dns_incident_list_is_gone(scene: Scene) -> None:
    """One of the lists no longer exists, and the status page names it."""
    pihole = Pihole(scene.machine("pi1"))
    scene.watch("pihole", {"piholes": [pihole.entry()], "intervals": QUICK_POLLS})
    entry = {"address": "https://lists.example/gone.txt", "enabled": True, "type": "block", "groups": [0], "id": 1, "status": 4}
    pihole.tell(bodies={"/api/lists": {"lists": [entry]}})
    until("the list is named", lambda: "lists.example/gone.txt" in scene.exporter.get("/"), 60, pause=1)


@setup(warns="PiholeBlockingOff", up=0, cause="blocking_off")
def dns_incident_blocking_stays_off(scene: Scene) -> None:
    """Blocking is disabled without a timer, and stays so for longer than its objective."""
    pihole = Pihole(scene.machine("pi1"))
    scene.watch("pihole", {"piholes": [pihole.entry()], "intervals": QUICK_POLLS, "objectives": {"blocking_off": "15s"}})
    pihole.tell(state="blocking-off")


@setup(warns="PiholeBlockingOff", up=0, cause="blocking_off", seconds=60)
def dns_incident_blocking_off_behind_filter(scene: Scene) -> None:
    """Blocking stays disabled, and the Pi-hole's upstream blocks the ads that the exporter queries."""
    pihole = Pihole(scene.machine("pi1"), upstream_filters=True, ads=["ads.google.com", "ad.doubleclick.net", "ib.adnxs.com"])
    scene.watch("pihole", {"piholes": [pihole.entry()], "intervals": QUICK_POLLS, "objectives": {"blocking_off": "15s"}})
    pihole.tell(state="blocking-off")
    await_series(scene, "ha_cause_level_info", cause_alert="PiholeBlockingOff")
    await_series(scene, "pihole_probe_success", probe="blocked")
