"""Set-ups of sites and checks from public incident reports, each beside a healthy one that looks like it."""
import itertools
import subprocess
import threading
import time
from typing import Any

from rig.certificates import Authority
from rig.machines import Machine
from rig.name_servers import Zone, add_dnsmasq, add_unbound
from rig.sites import RECORD, add_mail_server, add_site, visitor
from rig.waiting import until
from scene import Scene, setup

CHECK = {"name": "shop", "url": f"http://{RECORD}/health"}
FAILS = "http-request return status 503"


def watch_through_unbound(scene: Scene, has_internet: bool = True) -> tuple[Machine, Machine]:
    """Checks two names of different zones. Returns the machines of the shop's zone and of the exporter's resolver."""
    web, shop_zone, internet, resolver = scene.machines("web zone internet resolver")
    add_site(web)
    Zone(shop_zone, ttl_seconds=2).point(RECORD, web.address)
    Zone(internet).point("wiki.example", web.address)
    forwarded = {RECORD: shop_zone, "." if has_internet else "wiki.example": internet}
    add_unbound(resolver, 53, [f"forward-zone:\n name: {name}\n forward-addr: {server.address}" for name, server in forwarded.items()])
    scene.network.use_resolvers(resolver.address)
    checks = [CHECK, {"name": "wiki", "url": "http://wiki.example/"}]
    scene.watch("site-probe", {"checks": checks}, visitor([resolver.address]))
    return shop_zone, resolver


@setup(warns="SiteDependencyDown", says="shop fails: its name does not resolve while others do", served=False)
def site_incident_zone_fails(scene: Scene) -> None:
    """The name server of a checked zone refuses all queries, while other names resolve."""
    zone, _ = watch_through_unbound(scene)
    add_dnsmasq(zone, [], "authoritative")


@setup(seconds=200, warns="SiteDependencyDown", says="shop fails: its name does not resolve while others do", served=False)
def site_incident_zone_silent_offline(scene: Scene) -> None:
    """The name server of a checked zone loses power, in a network without the Internet."""
    zone, _ = watch_through_unbound(scene, has_internet=False)
    zone.lose_power()


@setup(seconds=200, warns="SiteCheckUnknown", says="the resolver of this host cannot resolve its name")
def site_incident_own_resolver_fails(scene: Scene) -> None:
    """Only the exporter's own resolver stops."""
    zone, resolver = watch_through_unbound(scene)
    scene.client = visitor([zone.address])
    resolver.stop("unbound")


@setup(seconds=150, warns="SiteDependencyDown", says="one address of its name fails")
def site_incident_one_address_dead(scene: Scene) -> None:
    """One of the two servers behind a checked name is dead."""
    first, second, names = scene.machines("web1 web2 names")
    add_site(first)
    Zone(names).point(RECORD, first.address, second.address)
    scene.network.use_resolvers(names.address)
    scene.watch("site-probe", {"checks": [CHECK]})


@setup(warns="SiteDependencyDown", says="denies access", served=False)
def site_incident_page_forbidden(scene: Scene) -> None:
    """A deployment turns a checked page from 200 to 403."""
    web, names = scene.machines("web names")
    add_site(web)
    Zone(names).point(RECORD, web.address)
    scene.network.use_resolvers(names.address)
    scene.watch("site-probe", {"checks": [CHECK]}, visitor([names.address]))
    add_site(web, "http-request return status 403")


@setup(seconds=10)
def site_incident_ping_without_ipv6(scene: Scene) -> None:
    """The IPv6 address of a pinged name drops packets, and the check passes over IPv4."""
    web = scene.machine("web")
    scene.observer.run("sh", "-c", "echo 0 0 >/proc/sys/net/ipv4/ping_group_range; ip address add 2a00:77::1/64 dev hub nodad")
    for address in ("2a00:77::2", web.address):
        scene.network.add_name(RECORD, address)
    scene.watch("site-probe", {"checks": [{"name": "both", "ping": RECORD}, {"name": "six", "ping": RECORD, "ip_version": 6}]})
    until("only the ping over IPv6 fails", lambda: [
        scene.exporter.scrape().get("site_check_up", check=check) for check in ("both", "six")] == [1, 0], 30)


class TwoSites:
    """Two sites and two authoritative name servers. The resolver of the office uses only the first of those."""

    def __init__(self, scene: Scene, *rules: str, **public: Any) -> None:
        self.home, self.cloud, first, second, self.office = scene.machines("home cloud ns1 ns2 office")
        self.zones = [Zone(first, ttl_seconds=2), Zone(second, ttl_seconds=2)]
        for site in (self.home, self.cloud):
            add_site(site, *rules)
        for zone in self.zones:
            zone.point(RECORD, self.home.address)
        add_dnsmasq(self.office, ["server=" + first.address])
        resolvers = [{"name": server.name, "address": server.address, "role": "authoritative"} for server in (first, second)]
        config: dict[str, Any] = {
            "public": {"url": f"http://{RECORD}/health", **public},
            "sites": [{"name": site.name, "addresses": [site.address]} for site in (self.home, self.cloud)],
            "resolvers": [*resolvers, {"name": "office", "address": self.office.address}],
            "anchors": [{"name": "outside", "tcp": self.office.address + ":53"}],
            "defaults": {"interval": "2s"}}
        self.config = config
        scene.watch("site-probe", config, None if rules else visitor([second.address]))


@setup(pages="SiteClientsNotServed", cause="name_server_keeps_failed_site", says="ns2", up=0, served=False)
def site_incident_secondary_stale(scene: Scene) -> None:
    """After a failover, a secondary name server keeps the address of the dead site."""
    sites = TwoSites(scene)
    sites.home.stop("haproxy")
    sites.zones[0].point(RECORD, sites.cloud.address)


@setup(seconds=10, up=1)
def site_incident_secondary_missed_change(scene: Scene) -> None:
    """A secondary name server misses a switchover and the way back, so the active site is not said to be dispensable."""
    sites = TwoSites(scene)
    for site in (sites.cloud, sites.home):
        sites.zones[0].point(RECORD, site.address)
        until("ns1 has changed", lambda: scene.exporter.scrape().get("site_dns_active", resolver="ns1", target_site=site.name), 60)
    until("the forecast names ns2", lambda: "did not reach ns2 in time" in scene.exporter.get("/report"), 60)


@setup(seconds=40, up=1)
def site_incident_secondary_late(scene: Scene) -> None:
    """In a planned switchover, a secondary name server follows eight seconds late."""
    sites = TwoSites(scene)
    sites.zones[0].point(RECORD, sites.cloud.address)
    threading.Timer(8, sites.zones[1].point, (RECORD, sites.cloud.address)).start()


@setup(pages="SiteClientsNotServed", cause="name_server_lacks_name", up=0, served=False)
def site_incident_secondary_empty(scene: Scene) -> None:
    """A secondary name server has lost the record."""
    TwoSites(scene).zones[1].point(RECORD)


@setup(warns="SiteResolverDown", cause="name_server_fails", up=1)
def site_incident_secondary_down(scene: Scene) -> None:
    """A secondary name server stops, and resolvers use the other one."""
    sites = TwoSites(scene)
    scene.client = visitor([zone.machine.address for zone in reversed(sites.zones)])
    sites.zones[1].machine.stop("authoritative")


@setup(seconds=200, pages="SiteDown", quiet="ServiceFailsOften", up=0, served=False)
def site_incident_flapping(scene: Scene) -> None:
    """The active site fails for eight seconds, works for seven, and so on."""
    sites = TwoSites(scene)

    def flap() -> None:
        for rules, seconds in itertools.islice(itertools.cycle([([FAILS], 8), ([], 7)]), 100):
            add_site(sites.home, *rules)
            time.sleep(seconds)

    threading.Thread(target=flap, daemon=True).start()


@setup(pages="SiteUnreachable", may_page="SiteDown", up=0, served=False)
def site_incident_origin_behind_proxy(scene: Scene) -> None:
    """The record holds the address of a proxy, whose only origin stops."""
    home, cloud, proxy, names = scene.machines("home cloud proxy names")
    add_site(home)
    add_site(cloud)
    add_site(proxy, f"server origin {cloud.address}:80")
    Zone(names).point(RECORD, proxy.address)
    sites = [{"name": site.name, "addresses": [site.address]} for site in (home, cloud)]
    config = {"public": {"url": f"http://{RECORD}/health"}, "sites": sites, "resolvers": [{"name": "dns", "address": names.address}]}
    scene.watch("site-probe", config, visitor([names.address]))
    cloud.stop("haproxy")
    until("the page suspects the proxy", lambda: "to which site the proxy at that address" in scene.exporter.get("/"), 60)


@setup(seconds=10, up=1)
def site_incident_standby_needs_database(scene: Scene) -> None:
    """The standby checks a database that stands at the active site, so that site is not said to be dispensable."""
    sites = TwoSites(scene)
    database = scene.machine("database")
    add_site(database)
    until("the standby may go", lambda: scene.exporter.scrape().get("ha_without", by="site", gone="cloud", after="works"), 60)
    sites.config["sites"][1]["checks"] = [{"name": "database", "tcp": database.address + ":80"}]
    scene.exporter.reload(sites.config | {"machines": [{"name": "db1", "site": "home", "addresses": [database.address]}]})
    until("the forecast names the database", lambda: "Site cloud may need " + database.address in scene.exporter.get("/report"), 60)


@setup(pages="SiteUnreachable", says="a private address from the public record", up=0, served=False)
def site_incident_private_address_published(scene: Scene) -> None:
    """A DNS updater publishes a private address instead of the site's public one."""
    web, names, office = scene.machines("web names office")
    web.add_address("203.0.113.10")
    add_site(web)
    zone = Zone(names, ttl_seconds=2)
    zone.point(RECORD, "203.0.113.10")
    add_dnsmasq(office, ["server=" + names.address])
    resolvers = [{"name": "ns", "address": names.address, "role": "authoritative"}, {"name": "office", "address": office.address}]
    config = {"public": {"url": f"http://{RECORD}/health"}, "sites": [{"name": "home", "addresses": ["203.0.113.10"]}],
              "resolvers": resolvers, "defaults": {"interval": "2s"}}
    scene.watch("site-probe", config, visitor([office.address]))
    zone.point(RECORD, "10.0.0.10")


def watch_one_site(scene: Scene, web: Machine, **public: Any) -> None:
    names = scene.machine("names")
    Zone(names).point(RECORD, web.address)
    config = {"public": {"url": f"https://{RECORD}/health", **public}, "sites": [{"name": "home", "addresses": [web.address]}],
              "resolvers": [{"name": "dns", "address": names.address}], "defaults": {"interval": "2s"}}
    scene.watch("site-probe", config)


@setup(pages="SitesDown", says="home (the certificate has expired)", up=0, quiet="SiteLost SiteFailoverAwaited SiteProviderCheckMisleads")
def site_incident_only_site_expired(scene: Scene) -> None:
    """The certificate of the only site expires. The site is down, but not lost."""
    web = scene.machine("web")
    authority = Authority(scene.observer)
    add_site(web, certificate=authority.issue(web, [RECORD]))
    watch_one_site(scene, web, tls={"ca_file": authority.file})
    add_site(web, certificate=authority.issue(web, [RECORD], expires_in_seconds=-3600))


@setup(up=1, warns="SiteNeedsAttention", cause="provider_check_fails")
def site_healthy_provider_url_closed(scene: Scene) -> None:
    """The active site opens its health port only to the DNS provider, so the record rightly stays."""
    sites = TwoSites(scene)
    sites.config["sites"][0]["provider_url"] = f"http://{sites.home.address}:81/"
    quick = {"provider": {"interval": "1s", "timeout": "1s"}, "objectives": {"failover_overdue": "1s"}}
    scene.exporter.reload(sites.config | quick)


@setup(seconds=90, quiet="SiteCheckDown SiteDependencyDown SiteSlow")
def site_healthy_slow_page(scene: Scene) -> None:
    """A page with a paging check takes three seconds."""
    web = scene.machine("web")
    add_site(web, *takes(3))
    scene.watch("site-probe", {"checks": [{"name": "shop", "url": f"http://{web.address}/", "page": True}]})


def takes(seconds: float) -> tuple[str, str]:
    return f"timeout tarpit {seconds * 1000:.0f}ms", "http-request tarpit deny_status 200"


@setup(warns="SiteSlow", cause="slow", says="shop is slow: keeps taking at least half", quiet="SiteNeedsAttention")
def site_incident_check_slow(scene: Scene) -> None:
    """A page with a paging check slows down to eight seconds."""
    web = scene.machine("web")
    add_site(web)
    scene.watch("site-probe", {"checks": [{"name": "shop", "url": f"http://{web.address}/", "page": True}]})
    add_site(web, *takes(8))


@setup(seconds=10, quiet="SiteSlow")
def site_healthy_check_fast_again(scene: Scene) -> None:
    """A page has been slow, and is repaired."""
    web = scene.machine("web")
    add_site(web, *takes(1.2))
    scene.watch("site-probe", {"checks": [{"name": "shop", "url": f"http://{web.address}/", "interval": "3s", "timeout": "2s"}]})

    def is_active() -> bool:
        return any(alert.name == "SiteSlow" for alert in scene.alerts())

    until("the ticket is on its way", is_active, 150, pause=2)
    add_site(web)
    until("the ticket has ended", lambda: not is_active(), 150, pause=2)


def restart(scene: Scene) -> None:
    scene.exporter.stop()
    scene.exporter.start()


@setup(seconds=10, may_page="SiteCheckDown", quiet="SiteRtoMissed ServiceFailsOften SiteCheckFailsOften SiteNeedsAttention")
def site_incident_check_history(scene: Scene) -> None:
    """A paging check returns 502 until it pages. Its outage is reported afterwards, although the exporter has restarted twice."""
    web = scene.machine("web")
    add_site(web)
    scene.watch("site-probe", {"checks": [{"name": "shop", "url": f"http://{web.address}/", "page": True}]})
    began = time.time()
    add_site(web, "http-request return status 502")
    until("the outage is open", lambda: scene.exporter.scrape().all("ha_open_outage_seconds"), 90, pause=1)
    restart(scene)
    until("the check pages", lambda: any(alert.is_firing for alert in scene.alerts() if alert.name == "SiteCheckDown"), 300, pause=2)
    add_site(web)
    seconds = time.time() - began
    until("the outage has ended", lambda: scene.exporter.scrape().all("ha_last_outage_seconds"), 90, pause=1)
    restart(scene)
    page = scene.exporter.scrape()
    assert page.get("ha_last_outage_low_seconds") <= seconds <= page.get("ha_last_outage_high_seconds") + 1, seconds
    until("Prometheus has the outage", lambda: scene.prometheus.query("ha_last_outage_seconds and on () site_check_up"), 90, pause=1)
    texts = [scene.exporter.get("/")]
    for command in ("incident", "month"):
        words = [f"{scene.network.build}/sentinelctl", command, "--prometheus", scene.prometheus.address]
        texts.append(subprocess.run(words, check=True, capture_output=True, text=True).stdout)
        scene.observer.write(command + ".log", texts[-1])
    start = time.strftime("%T", time.gmtime(page.get("ha_last_outage_start_timestamp_seconds")))
    for text in texts:
        assert all(part in text for part in ("Check shop", start, "unexpected HTTP status (502)")), text
    assert "The incident ended" in texts[1], texts[1]


@setup(seconds=30, quiet="SiteCheckUnknown SiteDependencyDown SiteSlow")
def site_healthy_home_page_moved(scene: Scene) -> None:
    """A home page with a paging check leads to a login on another host."""
    front, login = scene.machines("front login")
    add_site(login)
    add_site(front, f"http-request redirect location http://{login.address}/in")
    scene.watch("site-probe", {"checks": [{"name": "shop", "url": f"http://{front.address}/", "page": True}]})
    assert f"http://{login.address}/in" in scene.exporter.get("/")


@setup(pages="SiteCheckDown", says="shop fails: responds with a redirect")
def site_incident_maintenance_page(scene: Scene) -> None:
    """A health URL that is checked as in the manual begins to redirect to a maintenance page."""
    web = scene.machine("web")
    add_site(web)
    scene.watch("site-probe", {"checks": [{"name": "shop", "url": f"http://{web.address}/health", "status": [200], "page": True}]})
    add_site(web, "http-request redirect location /maintenance.html if { path /health }", "http-request return status 200")


@setup(seconds=30, up=1, quiet="SiteCheckUnknown")
def site_healthy_login_required(scene: Scene) -> None:
    """Both sites respond with 401 by design."""
    TwoSites(scene, "http-request return status 401", status=[401])


@setup(warns="SiteResolverDown", says="nor does any other", up=1, served=False)
def site_incident_all_name_servers_down(scene: Scene) -> None:
    """Both name servers stop. The office's resolver still has the record, and a new visitor does not get it."""
    sites = TwoSites(scene)
    add_dnsmasq(sites.office, [f"address=/{RECORD}/{sites.home.address}"])
    for zone in sites.zones:
        zone.machine.stop("authoritative")


@setup(pages="SiteCheckDown", says="shop fails: the server denies")
def site_incident_paging_check_denied(scene: Scene) -> None:
    """The server behind a check with `page: true` begins to deny all requests."""
    web = scene.machine("web")
    add_site(web)
    scene.watch("site-probe", {"checks": [{"name": "shop", "url": f"http://{web.address}/", "page": True}]})
    add_site(web, "http-request return status 403")


@setup(pages="SiteNobodyLooking", says="own network may be down", up=None)
def site_incident_own_link_fails(scene: Scene) -> None:
    """The exporter's own link fails, while the sites are healthy."""
    TwoSites(scene)
    scene.client = None
    for machine in scene.network.machines.values():
        machine.drop("to " + scene.observer.address)


@setup(warns="SiteDependencyDown", says="expired")
def site_incident_starttls_expired(scene: Scene) -> None:
    """A mail server still greets, but its certificate for STARTTLS has expired."""
    mail, names = scene.machines("mail names")
    authority = Authority(scene.observer)
    add_mail_server(mail, authority.issue(mail, [RECORD]).with_key)
    Zone(names).point(RECORD, mail.address)
    scene.network.use_resolvers(names.address)
    dialogue = [{"expect": "220 "}, {"send": "EHLO monitor"}, {"expect": "250 "}, {"send": "STARTTLS"}, {"expect": "220 "},
                {"starttls": True}, {"send": "QUIT"}, {"expect": "221 "}]
    check = {"name": "mail", "tcp": RECORD + ":25", "dialogue": dialogue, "tls": {"ca_file": authority.file}}
    scene.watch("site-probe", {"checks": [check]})
    assert scene.exporter.scrape().all("site_certificate_warning_timestamp_seconds")
    add_mail_server(mail, authority.issue(mail, [RECORD], expires_in_seconds=-60).with_key)


@setup(warns="SiteDependencyDown")
def site_incident_redirect_target_fails(scene: Scene) -> None:
    """A page redirects to another host, which fails. A redirect to a host that `network` denies never passes."""
    front, shop, denied = scene.machines("front shop denied")
    for machine in shop, denied:
        add_site(machine)
    add_site(front, f"http-request redirect location http://{denied.address}/ if {{ path /denied }}",
             f"http-request redirect location http://{shop.address}/ if {{ path /shop }}")
    checks = [{"name": name, "url": f"http://{front.address}/{name}", "follow_other_hosts": True} for name in ("shop", "denied")]
    scene.watch("site-probe", {"checks": checks, "network": {"deny": [denied.address + "/32"]}})
    until("the redirect is refused", lambda: scene.exporter.scrape().all("site_check_failure_info", check="denied"), 30)
    assert scene.exporter.scrape().get("site_check_up", check="denied") != 1
    add_site(shop, FAILS)
    until("the check fails", lambda: scene.exporter.scrape().get("site_check_up", check="shop") == 0, 30)


@setup(warns="SiteNeedsAttention", cause="targets_skipped")
def site_incident_target_file_broken(scene: Scene) -> None:
    """A generator fills an empty target file, and later writes a broken one. The check goes on."""
    web = scene.machine("web")
    add_site(web)
    file = scene.observer.write("targets.yml", "[]")
    scene.watch("site-probe", {"target_files": [{"files": [file]}]}, healthy=False)
    scene.observer.write("targets.yml", f"- {{targets: [{web.address}], labels: {{team: shop}}}}")
    until("the new target passes", lambda: scene.exporter.scrape().get("site_check_up", check=web.address) == 1, 30)
    assert '"shop"' in scene.exporter.get("/discovery")
    scene.observer.write("targets.yml", "- {targets: [")
    until("the file is rejected", lambda: "targets.yml" in scene.exporter.log, 30)
    assert scene.exporter.scrape().get("site_check_up", check=web.address) == 1


@setup(pages="SiteCheckDown", says="shop fails: responds with an unexpected HTTP status", served=False)
def site_incident_paging_check_fails(scene: Scene) -> None:
    """The server behind a check with `page: true` returns errors."""
    web, names = scene.machines("web names")
    add_site(web)
    Zone(names).point(RECORD, web.address)
    scene.network.use_resolvers(names.address)
    scene.watch("site-probe", {"checks": [CHECK | {"page": True}]}, visitor([names.address]))
    add_site(web, FAILS)
