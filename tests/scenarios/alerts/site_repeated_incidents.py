"""Set-ups of sites and checks that fail again and again, each beside a healthy one that comes near it."""
import itertools
import socket
import threading
import time
from typing import Any, Callable

from rig.machines import Machine
from rig.name_servers import Zone
from rig.sites import RECORD, add_site, visitor
from rig.waiting import until
from scene import Scene, setup
from site_incidents import CHECK, FAILS

ECHO_REQUEST = 8


def in_turn(web: Machine, down_seconds: int, up_seconds: int, times: int = 100) -> None:
    def flap() -> None:
        for rules, seconds in [([FAILS], down_seconds), ([], up_seconds)] * times:
            add_site(web, *rules)
            time.sleep(seconds)

    threading.Thread(target=flap, daemon=True).start()


def watch_paging_check(scene: Scene) -> Machine:
    web, names = scene.machines("web names")
    add_site(web)
    Zone(names).point(RECORD, web.address)
    scene.network.use_resolvers(names.address)
    scene.watch("site-probe", {"checks": [CHECK | {"page": True}]})
    return web


@setup(seconds=300, pages="SiteCheckDown", cause="often_down", says="% of the time")
def site_incident_check_crash_loop(scene: Scene) -> None:
    """The application behind a check with `page: true` is down for 40 s in every minute."""
    in_turn(watch_paging_check(scene), 40, 20)


@setup(seconds=270, quiet="SiteCheckFailsOften SiteNeedsAttention")
def site_healthy_check_three_restarts(scene: Scene) -> None:
    """The application behind a check with `page: true` is restarted three times, for 50 s each."""
    in_turn(watch_paging_check(scene), 50, 20, times=3)


@setup(seconds=300, pages="SiteRequestsFail", cause="often_down")
def site_incident_one_address_crash_loop(scene: Scene) -> None:
    """One of the two addresses of the only site fails for 50 s in every 70."""
    first, second, names = scene.machines("web1 web2 names")
    for web in (first, second):
        add_site(web)
    Zone(names).point(RECORD, first.address)
    scene.watch("site-probe", {"public": {"url": CHECK["url"]}, "resolvers": [{"name": "dns", "address": names.address}],
                               "sites": [{"name": "home", "addresses": [first.address, second.address]}]},
                visitor([names.address]))
    in_turn(second, 50, 20)


def reply_to_pings(host: Machine, replies: Callable[[bytes], bool]) -> None:
    """From now on, the host replies only to the echo requests that `replies` accepts."""
    with host.opening_sockets():
        raw = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ICMP)
    host.run("sh", "-c", "echo 1 >/proc/sys/net/ipv4/icmp_echo_ignore_all")

    def serve() -> None:
        for _ in range(100_000):
            packet, sender = raw.recvfrom(65536)
            request = packet[4 * (packet[0] & 15):]
            if request[0] == ECHO_REQUEST and replies(request):
                checksum = int.from_bytes(request[2:4], "big") + (ECHO_REQUEST << 8)
                raw.sendto(b"\0\0" + ((checksum & 0xFFFF) + (checksum >> 16)).to_bytes(2, "big") + request[4:], sender)

    threading.Thread(target=serve, daemon=True).start()


def allow_pings(scene: Scene) -> None:
    scene.observer.run("sh", "-c", "echo 0 0 >/proc/sys/net/ipv4/ping_group_range")


def watch_router(scene: Scene, **check: Any) -> Machine:
    router = scene.machine("router")
    allow_pings(scene)
    scene.watch("site-probe", {"checks": [{"name": "router", "ping": router.address, **check}]})
    return router


@setup(seconds=300, warns="SiteCheckFailsOften", says="% of the time: it loses packets")
def site_incident_packet_loss(scene: Scene) -> None:
    """A router loses three packets in seven, but never two in a row, so each poll passes."""
    # The pattern lasts four polls, so that each of three exporters meets all of it.
    replies = itertools.cycle([False, True, False, True, False, True, True])
    reply_to_pings(watch_router(scene), lambda _: next(replies))


@setup(seconds=30, quiet="SiteCheckFailsOften SiteNeedsAttention")
def site_healthy_pings_limited(scene: Scene) -> None:
    """A router loses a single packet, and its firewall admits one ping a second."""
    arrivals: list[float] = []

    def replies(_: bytes) -> bool:
        arrivals.append(time.monotonic())
        return len(arrivals) > 1 and arrivals[-1] - arrivals[-2] > 0.5

    reply_to_pings(watch_router(scene, page=True), replies)
    until("several polls have followed the loss", lambda: len(arrivals) > 12, 150)
    assert scene.exporter.scrape().get("ha_recent_outages", scope="none/router") == 1, "the firewall's limit counts as loss"


def watch_tunnel(scene: Scene) -> Machine:
    """The check decides the state of a tunnel, so a plain link stands for it."""
    web, names = scene.machines("web names")
    add_site(web)
    Zone(names).point(RECORD, web.address)
    allow_pings(scene)
    peers = scene.observer.write("peers", "latest-handshakes\nwg0 KEY= 0\ntransfer\nwg0 KEY= 0 0\n")
    scene.watch("site-probe", {
        "public": {"url": CHECK["url"]}, "resolvers": [{"name": "dns", "address": names.address}],
        "sites": [{"name": "home", "addresses": [web.address], "checks": [{"name": "vpn", "ping": web.address, "bytes": 1392}]}],
        "wireguard": {"file": peers, "peers": [{"name": "far", "public_key": "KEY=", "target_site": "home", "check": "vpn"}]}})
    return web


@setup(seconds=60, warns="SiteVpnDown", cause="tunnel_mtu", says="check its MTU", quiet="SiteDependencyDown", up=1)
def site_incident_tunnel_drops_large_packets(scene: Scene) -> None:
    """The link under a tunnel silently drops large packets."""
    reply_to_pings(watch_tunnel(scene), lambda request: len(request) < 1300)


@setup(seconds=60, warns="SiteVpnDown", cause="tunnel_mtu", says="check its MTU", quiet="SiteDependencyDown", up=1)
def site_incident_tunnel_mtu_below_check(scene: Scene) -> None:
    """The MTU of the exporter's own interface is smaller than the packets of the check."""
    watch_tunnel(scene)
    scene.observer.run("ip", "link", "set", "hub", "mtu", "1380")
