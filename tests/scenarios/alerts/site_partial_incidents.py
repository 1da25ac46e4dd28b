"""Set-ups in which only some requests, one address or one of two namesakes fails, each beside the most similar ordinary work."""
import time
from typing import Any

from rig.exporter import Exporter
from rig.machines import Machine
from rig.sites import RECORD, add_site
from rig.waiting import until
from scene import Scene, setup
from site_incidents import CHECK, FAILS, TwoSites, restart
from site_repeated_incidents import in_turn, watch_paging_check

PASSES = "http-request return status 200"
HALF = "{ rand(100) lt 50 }"


def checks_with_page(scene: Scene, state: str = "firing") -> set[str]:
    return {alert["labels"]["check"] for alert in scene.prometheus.alerts()
            if alert["labels"]["alertname"] == "SiteCheckDown" and alert["state"] == state}


@setup(seconds=5, pages="SiteCheckDown", says="shop fails")
def site_incident_check_fails_half(scene: Scene) -> None:
    """Two paging checks fail half of their requests at random, and then one of them is repaired."""
    web = scene.machine("web")
    add_site(web)
    scene.watch("site-probe", {"checks": [{"name": "shop", "url": f"http://{web.address}/shop", "page": True},
                                          {"name": "api", "url": f"http://{web.address}/api", "page": True, "interval": "1s"}]},
                scrape_seconds=15)
    add_site(web, f"{FAILS} if {HALF}", PASSES)
    broken = time.monotonic()
    # The first polls may miss the fault by chance, so the unit tests hold the three minutes.
    until("both checks page", lambda: checks_with_page(scene) == {"shop", "api"}, 400, pause=2)
    scene.notes.append(f"paged after {time.monotonic() - broken:.0f} s")
    add_site(web, f"{FAILS} if {{ path /shop }} {HALF}", PASSES)
    until("only the repaired check's page has ended", lambda: checks_with_page(scene) == {"shop"}, 300, pause=2)


@setup(seconds=170, quiet="SiteCheckFailsOften SiteNeedsAttention")
def site_healthy_check_rolling_deployment(scene: Scene) -> None:
    """Each of three steps of a deployment fails a paging check for eight seconds."""
    in_turn(watch_paging_check(scene), 8, 24, times=3)


@setup(seconds=5, paged_once="SiteCheckDown")
def site_incident_one_address_wrong(scene: Scene) -> None:
    """One address of a paging check returns errors until its repair, while their order changes and the exporter restarts."""
    broken, healthy = scene.machines("web1 web2")
    for web in (broken, healthy):
        add_site(web)
        scene.network.add_name(RECORD, web.address)
    scene.watch("site-probe", {"checks": [CHECK | {"page": True, "interval": "5s"}]})
    add_site(broken, FAILS)
    until("the page names the address", lambda: f"(503) ({broken.address})" in " ".join(scene.printed()), 240, pause=2)
    scene.network.remove_name(RECORD)
    for web in (healthy, broken):
        scene.network.add_name(RECORD, web.address)
    restart(scene)
    until("the check keeps failing", lambda: (scene.exporter.scrape().get("site_check_failures_total") or 0) >= 3, 60, pause=1)
    add_site(broken)
    until("the page has ended", lambda: not checks_with_page(scene), 180, pause=2)


def office(scene: Scene, name: str, web: Machine, public_address: str, other_address: str) -> tuple[dict[str, Any], list[str]]:
    """Returns the configuration of one office's exporter, and a command that gives it that office's names."""
    hosts = scene.observer.write(name + ".hosts", f"{web.address} app.example\n{public_address} cdn.example\n{other_address} both.example\n")
    checks = [{"name": one, "url": f"http://{one}.example/"} for one in ("app", "cdn", "both")]
    checks.append({"name": "tenant", "url": f"http://{scene['shared'].address}/", "headers": {"X-Tenant": name}})
    config = {"checks": [check | {"page": True, "interval": "2s"} for check in checks],
              "machines": [{"name": "shared", "addresses": [scene["shared"].address, "10.1.0.3", "203.0.113.3"]}]}
    return config, ["unshare", "--mount", "sh", "-c", 'mount --bind "$0" /etc/hosts && exec "$@"', hosts]


@setup(seconds=5, pages="SiteCheckDown", says="app fails")
def site_incident_split_dns(scene: Scene) -> None:
    """Two offices have one configuration. The first loses its own server, its tenant, and its ways to a CDN and to a shared machine."""
    first, second, shared = scene.machines("first second shared")
    for web, addresses in ((first, ["203.0.113.1"]), (second, ["203.0.113.2"]), (shared, ["10.1.0.3", "203.0.113.3"])):
        for address in addresses:
            web.add_address(address)
        add_site(web)
    config, within = office(scene, "second", second, "203.0.113.2", "203.0.113.3")
    other = Exporter(scene.observer, f"{scene.network.build}/site-probe-exporter", config, within=within)
    config, within = office(scene, "first", first, "203.0.113.1", "10.1.0.3")
    scene.watch("site-probe", config, beside=[other], within=within)
    until("all checks pass", lambda: len(scene.prometheus.query("site_check_up == 1")) == 8, 60, pause=1)
    add_site(first, FAILS)
    add_site(shared, f"{FAILS} if {{ dst 10.1.0.3 }} || {{ hdr(X-Tenant) first }}", PASSES)
    until("the first office's checks fail", lambda: len(scene.prometheus.query("site_check_up == 0")) == 4, 60, pause=1)
    until("only its own targets will page", lambda: checks_with_page(scene, "pending") == {"app", "tenant"}, 90, pause=1)
    add_site(shared, f"{FAILS} if {{ dst 10.1.0.3 }}", PASSES)
    until("the tenant is repaired", lambda: checks_with_page(scene, "pending") | checks_with_page(scene) == {"app"}, 150, pause=1)


@setup(seconds=150, pages="SiteDown", may_page="SiteRequestsFail", warns="SiteProviderCheckMisleads", up=0, served=False)
def site_incident_fails_half_then_misleads(scene: Scene) -> None:
    """The active site fails half of all requests. Later it serves no user, and always passes the provider's check."""
    sites = TwoSites(scene)
    sites.config["sites"][0]["provider_url"] = f"http://{sites.home.address}/alive"
    scene.exporter.reload(sites.config)
    add_site(sites.home, f"{FAILS} if {HALF}", PASSES)
    history = "count_over_time((ha_service_up{scope='home'} == 0)[1h:5s]) > 30"
    until("the site has seemed down for long", lambda: scene.prometheus.query(history), 400, pause=2)
    assert not scene.prometheus.query("last_over_time(ALERTS{alertname='SiteProviderCheckMisleads'}[1h])")
    add_site(sites.home, f"{FAILS} if {{ path /health }}", PASSES)
