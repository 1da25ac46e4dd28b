"""Healthy sites, checks and peers behind a distant link, with the default timeouts, and the failover of a site."""
import time
from typing import Any

from scenarios.outages import measured
from rig.certificates import Authority
from rig.client import Client, longest_pause
from rig.distance import FAR
from rig.exporter import Exporter
from rig.machines import Machine, opening_sockets_in
from rig.name_servers import PUBLIC_NAME, Zone, add_dns_provider, add_dnsmasq, add_knot, resolve
from rig.sites import RECORD, add_mail_server, add_site, serves
from rig.waiting import until
from scene import Scene, setup

CLIENT_INTERVAL_SECONDS = 0.1
PROVIDER_INTERVAL_SECONDS, TTL_SECONDS = 5, 5


def add_shop(machine: Machine, authority: Authority) -> None:
    """/shop leads to HTTPS, and then to a page of 60 kB."""
    machine.use_cubic()
    machine.write("pages.py", """
import http.server
class Pages(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        body = b"." * (300_000 if self.path == "/large" else 60_000) + b"Welcome"
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)
http.server.ThreadingHTTPServer(("127.0.0.1", 8080), Pages).serve_forever()
""")
    machine.add_service("pages", ["python3", "-B", "pages.py"])
    add_site(machine, "timeout client 30s", "timeout server 30s", "http-request return status 200 if { path /health }",
             "http-request redirect scheme https unless { ssl_fc }", "http-request redirect location /shop/ if { path /shop }",
             "server pages 127.0.0.1:8080", certificate=authority.issue(machine, [RECORD, "www." + RECORD, machine.address]))
    until("the pages are served", lambda: serves(machine.address, "/health", 2), 60)


def allow_pings(scene: Scene) -> None:
    scene.observer.run("sh", "-c", "echo 0 0 >/proc/sys/net/ipv4/ping_group_range")


@setup(distance=FAR, is_steady=True, up=1, quiet="SiteSlow")
def distant_sites(scene: Scene) -> None:
    """Two sites whose URL redirects twice, resolvers, and anchors of each kind."""
    home, cloud, outside, names, office = scene.machines("home cloud outside names office")
    authority = Authority(scene.observer)
    for machine in (home, cloud, outside):
        add_shop(machine, authority)
    Zone(names).point(RECORD, home.address)
    add_dnsmasq(office, ["server=" + names.address])
    allow_pings(scene)
    tls = {"ca_file": authority.file}
    scene.watch("site-probe", {
        "public": {"url": f"http://{RECORD}/shop", "text": "Welcome", "tls": tls, "http2": False},
        "sites": [{"name": site.name, "addresses": [site.address]} for site in (home, cloud)],
        "resolvers": [{"name": "names", "address": names.address, "role": "authoritative"},
                      {"name": "office", "address": office.address}],
        "anchors": [{"name": "port", "tcp": outside.endpoint(80)}, {"name": "ping", "ping": outside.address},
                    {"name": "page", "url": f"https://{outside.address}/health", "tls": tls},
                    {"name": "dns", "dns": names.address, "query": RECORD}]})


@setup(distance=FAR, is_steady=True, quiet="SiteSlow")
def distant_checks(scene: Scene) -> None:
    """A check of each kind, whose name a distant resolver knows, and a peer."""
    web, names = scene.machines("web names")
    authority = Authority(scene.observer)
    add_shop(web, authority)
    add_mail_server(web, web.path("server.pem"))
    Zone(names).point(RECORD, web.address)
    scene.network.use_resolvers(names.address)
    allow_pings(scene)
    peer = Exporter(web, scene.network.build + "/site-probe-exporter", {"checks": [{"name": "local", "tcp": "127.0.0.1:8080"}]})
    secure: dict[str, Any] = {"tls": {"ca_file": authority.file}}
    dialogue = [{"expect": "220"}, {"send": "EHLO probe"}, {"expect": "250 "}, {"send": "STARTTLS"}, {"expect": "220"},
                {"starttls": True}, {"send": "QUIT"}, {"expect": "221"}]
    checks = {"plain": {"url": f"http://{RECORD}/health"},
              "kept": {"url": f"https://{RECORD}/health", "keep_connection": True, **secure},
              "redirected": {"url": f"http://{RECORD}/shop", "text": "Welcome", **secure},
              "large": {"url": f"https://{RECORD}/large", "text": "Welcome", **secure},
              "port": {"tcp": RECORD + ":80"},
              "handshake": {"tcp": RECORD + ":443", "greeting": "tls", **secure},
              "mail": {"tcp": RECORD + ":25", "dialogue": dialogue, **secure},
              "ping": {"ping": RECORD},
              "large-ping": {"ping": web.address, "bytes": 1400},
              "dns": {"dns": names.address, "query": RECORD}}
    scene.watch("site-probe", {"checks": [{"name": name, "page": True, **check} for name, check in checks.items()],
                               "peers": {"urls": [peer.address]}})
    until("/probe passes", lambda: all(scene.exporter.scrape("/probe?target=" + name).get("probe_success") for name in checks), 60)


def visitor_beside(resolver: Machine) -> Client:
    """Its requests do not cross the link, and one that hangs delays no other. So it measures the outage precisely."""
    def request(_: int) -> None:
        with opening_sockets_in(f"/proc/{resolver.pid('dnsmasq')}/ns/net"):
            address = resolve(resolver.address, PUBLIC_NAME)
            if not address or not serves(address, "/health", 0.5, PUBLIC_NAME):
                raise OSError(f"{address} does not serve {PUBLIC_NAME}")

    return Client(request, interval_seconds=CLIENT_INTERVAL_SECONDS, at_once=10)


@setup(seconds=45, distance=FAR, pages="SiteDown", paged_once="SiteDown", up=1)
def distant_site_failover(scene: Scene) -> None:
    """The active site loses power, and the DNS provider switches the record."""
    home, cloud, names, office = scene.machines("home cloud names office")
    authority = Authority(scene.observer)
    for site in (home, cloud):
        add_site(site, certificate=authority.issue(site, [PUBLIC_NAME]))
    add_knot(names, home, TTL_SECONDS)
    add_dns_provider(names, names, [home, cloud], PROVIDER_INTERVAL_SECONDS, TTL_SECONDS)
    add_dnsmasq(office, ["server=" + names.address])
    client = visitor_beside(office)
    scene.watch("site-probe", {
        "public": {"url": f"https://{PUBLIC_NAME}/health", "tls": {"ca_file": authority.file}},
        "sites": [{"name": site.name, "addresses": [site.address]} for site in (home, cloud)],
        "resolvers": [{"name": "names", "address": names.address, "role": "authoritative"},
                      {"name": "office", "address": office.address}],
        "anchors": [{"name": "outside", "tcp": office.endpoint(53)}],
        "provider": {"interval": f"{PROVIDER_INTERVAL_SECONDS}s", "timeout": "2s", "ttl": f"{TTL_SECONDS}s"}}, client)
    service = {"service": "site", "scope": "all"}
    before, since = scene.exporter.scrape(), time.monotonic()
    home.lose_power()
    low, estimate, high = measured.bounds(measured.closed(scene.exporter, service, before), "ha_last_outage_seconds", **service)
    last, first = longest_pause(list(client.attempts), since)
    truth = first.end - last.end
    scene.notes.append(f"outage {truth:.1f} s, measured as {estimate:.1f} s ({low:.1f} to {high:.1f})")
    if not low <= truth <= high + 2 * CLIENT_INTERVAL_SECONDS:
        scene.faults.add("THE BOUNDS MISS THE OUTAGE")
    until("the page fires", lambda: any(alert.pages and alert.is_firing for alert in scene.alerts()), 120, pause=1)
