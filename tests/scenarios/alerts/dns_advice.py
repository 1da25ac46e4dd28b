"""An operator follows the runbooks on DNS records, resolvers and a shared address, and tries the most similar faults."""
import re
import socket
from contextlib import closing, suppress
from http.client import HTTPConnection
from typing import Optional

from dns_incidents import DNSMASQ_PROBES, QUICK_POLLS, await_series
from lab import dns_client
from printed_steps import allows, command, read_runbook, says
from rig.machines import Machine
from rig.name_servers import PUBLIC_NAME, PUBLIC_ZONE, add_dnsmasq, add_knot, add_unbound, resolve, resolving_client
from rig.proxies import VIRTUAL_ADDRESS, share_address
from rig.sites import add_site, serves, visitor
from rig.waiting import until
from scene import Scene, setup

SECONDS = 20
UNBOUND_PORT = 5335
SERVES = "http-request return status 200"
REFUSES_WRITES = "http-request return status 503 if METH_POST"
OUTAGE_RUNBOOKS = ("SiteDown", "SiteFailoverOverdue", "SiteProviderCheckMisleads")


def await_client(scene: Scene) -> None:
    until("the client is served", lambda: scene.client.is_steady(2), 60)


def await_failure(scene: Scene) -> None:
    until("the client fails", lambda: not scene.client.is_steady(2), 30)


def address_of(server: str, name: str) -> Optional[str]:
    with suppress(OSError):
        return resolve(server, name)
    return None


def serve_internet(machine: Machine, works: bool = True) -> None:
    """Its answers have a TTL of 0, so no cache hides a fault."""
    add_dnsmasq(machine, ["address=/com/192.0.2.10"] if works else [])


def forward(zone: str, server: Machine) -> str:
    return f"forward-zone:\n name: {zone}\n forward-addr: {server.address}"


# Sites

def failed_share(site: Machine, origin: Machine, requests: int = 1) -> float:
    with origin.opening_sockets():
        return sum(not serves(site.address, "/health", 2) for _ in range(requests)) / requests


def accepts_writes(site: Machine) -> bool:
    with suppress(OSError), closing(HTTPConnection(site.address, timeout=2)) as connection:
        connection.request("POST", "/orders")
        return connection.getresponse().status == 200
    return False


def may_move(scene: Scene, runbook: str, site: Machine, other: Machine) -> bool:
    elsewhere = scene["elsewhere"]
    return allows(read_runbook(runbook), {"from another network": lambda: failed_share(site, elsewhere) == 1,
                                          "more than half of the requests fail": lambda: failed_share(site, elsewhere, 100) > 0.5,
                                          "site is (up|healthy) and accepts writes": lambda: accepts_writes(other)})


def move_record(scene: Scene, site: Machine) -> None:
    """Only this procedure prints commands for it."""
    for line in re.findall(r"^ +knotc (.*)", read_runbook("procedures/both-sites-down"), re.M):
        scene["ns"].run("knotc", "-c", "knot.conf", *line.replace("ZONE", PUBLIC_ZONE).replace("ADDRESS", site.address).split())
    assert address_of(scene["ns"].address, PUBLIC_NAME) == site.address, "the commands have not changed the record"


def restart_resolver(resolver: Machine) -> bool:
    """Follows the runbook, and returns whether its check has allowed the step. So do the functions for the Pi-holes."""
    text = read_runbook("SiteResolverDown")
    checks = {"If both fail": lambda: not any(address_of(resolver.address, name) for name in (PUBLIC_NAME, "example.com"))}
    if not (says(text, "restart the resolver") and allows(text, checks)):
        return False
    resolver.restart("unbound")
    return True


def fail_resolver(scene: Scene, resolver: Machine) -> None:
    scene["ns"].stop("dns")
    until("the name expires", lambda: not address_of(resolver.address, PUBLIC_NAME), 30)
    assert not restart_resolver(resolver), "the check has allowed restarting a resolver that serves other names"
    resolver.freeze("unbound")
    scene["ns"].start("dns")
    until("the name server is back", lambda: address_of(scene["ns"].address, PUBLIC_NAME), 30)
    assert restart_resolver(resolver), "the check has refused to restart a hung resolver"
    await_client(scene)


def fail_site(scene: Scene, home: Machine, cloud: Machine) -> None:
    def allowing() -> tuple[str, ...]:
        return tuple(runbook for runbook in OUTAGE_RUNBOOKS if may_move(scene, runbook, home, cloud))

    home.drop("to " + scene.observer.address)
    await_failure(scene)
    assert not allowing(), "a runbook has allowed leaving a site that fails only from here"
    home.stop_dropping("to " + scene.observer.address)

    add_site(cloud, REFUSES_WRITES, SERVES)
    until("the other site serves reads", lambda: serves(cloud.address, "/health", 2), 30)
    home.stop("haproxy")
    assert not allowing(), "a runbook has allowed moving to a site that refuses writes"
    add_site(cloud)
    until("the other site accepts writes", lambda: accepts_writes(cloud), 30)
    assert allowing() == OUTAGE_RUNBOOKS, "a runbook has refused to leave a dead site"
    move_record(scene, cloud)
    await_client(scene)


def fail_requests(scene: Scene, site: Machine, other: Machine) -> None:
    for percent, is_right in ((10, False), (90, True)):
        add_site(site, f"http-request return status 503 if {{ rand(100) lt {percent} }}", SERVES)
        until("both sites respond", lambda: serves(site.address, "/health", 2) and accepts_writes(other), 60, pause=0.05)
        assert may_move(scene, "SiteRequestsFail", site, other) == is_right, f"the check is wrong when {percent} % of requests fail"
    move_record(scene, other)
    # The printed commands have raised the TTL to 60 s.
    until("the resolver follows", lambda: address_of(scene["office"].address, PUBLIC_NAME) == other.address, 90)
    await_client(scene)


@setup(up=1, seconds=SECONDS)
def dns_advice_sites(scene: Scene) -> None:
    """In turn: the name server stops, the resolver hangs, a site is cut off and dies, and the other fails in part."""
    home, cloud, name_server, office, internet, _ = scene.machines("home cloud ns office internet elsewhere")
    for site in (home, cloud):
        add_site(site)
    add_knot(name_server, home, ttl_seconds=2)
    serve_internet(internet)
    add_unbound(office, 53, ['local-zone: "test." nodefault', forward(PUBLIC_ZONE, name_server), forward(".", internet)])
    scene.client = visitor([office.address], name=PUBLIC_NAME)
    await_client(scene)
    fail_resolver(scene, office)
    fail_site(scene, home, cloud)
    add_site(home)
    fail_requests(scene, cloud, home)
    add_site(cloud)
    until("the site is repaired", lambda: accepts_writes(cloud), 30)

    # The exporter judges only the result, because it would report the failed requests for another five minutes.
    config = {"public": {"url": f"http://{PUBLIC_NAME}/health"},
              "sites": [{"name": site.name, "addresses": [site.address]} for site in (home, cloud)],
              "resolvers": [{"name": "ns", "address": name_server.address, "role": "authoritative"},
                            {"name": "office", "address": office.address}],
              "anchors": [{"name": "outside", "tcp": internet.address + ":53"}], "defaults": {"interval": "2s"}}
    scene.watch("site-probe", config, scene.client)


# Pi-holes

def resolves_locally(machine: Machine) -> bool:
    with machine.opening_sockets():
        return bool(address_of("127.0.0.1", "google.com"))


def unbound_responds(machine: Machine, name: str) -> bool:
    with machine.opening_sockets(), socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as stub, suppress(OSError):
        stub.settimeout(2)
        stub.sendto(dns_client.question(1, name), ("127.0.0.1", UNBOUND_PORT))
        return bool(stub.recv(4096))
    return False


def restart_unbound(machine: Machine) -> bool:
    text = read_runbook("PiholeUpstreamDead")
    if not allows(text, {"localhost` gets no response": lambda: not unbound_responds(machine, "localhost")}):
        return False
    machine.restart(command(text, "systemctl restart").split()[-1])
    return True


def stop_keepalived(holder: Machine, other: Machine) -> bool:
    text = read_runbook("PiholesDown")
    if not allows(text, {"google.com` fails there": lambda: not resolves_locally(holder),
                         "works on another Pi-hole": lambda: resolves_locally(other)}):
        return False
    holder.stop(command(text, "systemctl stop").split()[-1])
    return True


@setup(may_page="PiholesDown", up=1, seconds=SECONDS)
def dns_advice_piholes(scene: Scene) -> None:
    """In turn: the Internet fails for both Pi-holes, and unbound hangs on the holder of the shared address."""
    holder, other, internet = scene.machines("pi1 pi2 internet")
    serve_internet(internet)
    for machine in (holder, other):
        add_unbound(machine, UNBOUND_PORT, [forward(".", internet)])
        add_dnsmasq(machine, ["address=/ads.example/0.0.0.0", f"server=127.0.0.1#{UNBOUND_PORT}"])
    config = {"piholes": [{"name": machine.name, "dns": machine.address} for machine in (holder, other)],
              "routes": {"vip": share_address([holder, other])}, "probes": DNSMASQ_PROBES, "intervals": QUICK_POLLS}
    scene.watch("pihole", config, resolving_client([VIRTUAL_ADDRESS]))
    await_series(scene, "ha_active", service="dns_route", holder="pi1")
    assert not stop_keepalived(holder, other), "the check has allowed stopping keepalived on a holder that resolves"

    serve_internet(internet, works=False)
    await_failure(scene)
    assert not stop_keepalived(holder, other), "the check has allowed moving the address to a Pi-hole that fails, too"
    assert not restart_unbound(holder), "the check has allowed restarting an unbound that only lacks the Internet"
    serve_internet(internet)
    until("both resolve again", lambda: resolves_locally(holder) and resolves_locally(other), 60)
    await_client(scene)

    holder.freeze("unbound")
    await_failure(scene)
    assert stop_keepalived(holder, other), "the check has refused to move the address to a Pi-hole that resolves"
    await_client(scene)
    assert restart_unbound(holder), "the check has refused to restart a hung unbound"
    until("the repaired Pi-hole resolves", lambda: resolves_locally(holder), 30)
    holder.start("keepalived")
    until("the address returns", lambda: VIRTUAL_ADDRESS in holder.run("ip", "address"), 30)
    await_client(scene)
