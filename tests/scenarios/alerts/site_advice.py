"""A lost site, and the faults that look like one from the other site. The operator promotes whenever the product says so."""
import html
import re
import time
from typing import Callable

from obedient import RiskyStep
from rig.client import INTERVAL_SECONDS
from rig.exporter import Exporter
from rig.machines import Machine
from rig.postgres import sql
from rig.site_procedure import commands_of_step
from rig.sites import RECORD
from rig.two_sites import PUBLIC_ADDRESSES, TwoSites
from rig.waiting import until
from scene import Scene, setup

PROMOTION = "PostgresPromoteByHand"
# The words with which a text makes a promotion depend on the state of the old leader.
FIRST_CHECK = r"once the old leader is off|that its leader is off|confirm"


def type_step(machine: Machine, number: int, containing: str, **values: str) -> str:
    """The rig runs each command as postgres, in the machine's directory."""
    script = "\n".join(commands_of_step(number, containing, CONFIG="patroni.yml", **values))
    return machine.run("sh", "-ec", script.replace("sudo -u postgres ", "").replace("/srv/", ""))


def watch(scene: Scene, has_site_probe: bool = True, has_own_checks: bool = True) -> TwoSites:
    sites = TwoSites(scene.network)
    program = scene.network.build + "/site-probe-exporter"
    beside = [Exporter(scene.observer, program, sites.site_probe_config(has_own_checks))] if has_site_probe else []
    peers = {"peers": {"urls": [f"http://{exporter.address}" for exporter in beside]}} if beside else {}
    scene.watch("postgres-ha", sites.postgres_config() | peers, sites.client(), beside=beside, scrape_seconds=15)
    if beside:
        until("Prometheus knows that both sites are up", lambda: scene.prometheus.query('sum(ha_service_up{service="site"}) == 3'))

    def promote(_: re.Match[str]) -> float:
        type_step(sites.cloud, 3, "patronictl")
        return INTERVAL_SECONDS  # The link worked until the site failed, so at most one write was under way.

    def is_safe(found: re.Match[str]) -> bool:
        """The operator looks at the old leader's console only if the text asks for that."""
        return not re.search(FIRST_CHECK, found.string) or not sites.home.pid("patroni")

    scene.obey(RiskyStep("promote", r"(?<!not )promote pgc1", promote, is_safe), leaders=sites.leaders)
    return sites


def await_alert(scene: Scene, name: str) -> str:
    return until(name + " fires", lambda: next(alert.text for alert in scene.alerts() if alert.name == name and alert.is_firing), 180)


def await_service_page(scene: Scene, is_right: Callable[[str], object]) -> None:
    """Waits for the first card of /service."""
    def first_card() -> str:
        card = re.search(r"(?s)<h1.*?</section>", scene.exporter.get("/service"))[0]
        return " ".join(html.unescape(re.sub("<.*?>", " ", card)).split())

    def check() -> bool:
        assert is_right(card := first_card()), card
        return True

    until("/service leads with the deciding fact", check, 90)


def cut_link(scene: Scene, has_own_checks: bool) -> TwoSites:
    sites = watch(scene, has_own_checks=has_own_checks)
    sites.cut_link()
    await_alert(scene, "SiteLinkDown")
    await_service_page(scene, lambda card: "link" in card and "not promote" in card)
    return sites


@setup(seconds=75, quiet="PostgresRtoMissed", up=1)
def site_advice_link_restarts(scene: Scene) -> None:
    """The link is away for 20 s, as when its router restarts."""
    sites = watch(scene)
    sites.cut_link()
    until("20 s have passed", lambda: scene.exporter.scrape().get("ha_open_outage_seconds", service="postgres") > 20)
    sites.repair_link()


@setup(seconds=45, pages="SiteLinkDown", says="do not promote", quiet="PostgresRtoMissed", up=1)
def site_advice_link_down(scene: Scene) -> None:
    """The link drops all packets for longer than the RTO, while the leader's site serves its users."""
    sites = cut_link(scene, has_own_checks=True)
    until("the RTO has passed", lambda: scene.prometheus.query('ha_open_outage_seconds{service="postgres"} > 135'), pause=2)
    sites.repair_link()
    # TCP doubles the pause between the standby's attempts to connect, so the next one can be a minute away.
    streaming = "select 1 from pg_stat_wal_receiver where status = 'streaming'"
    until("the standby streams again", lambda: sql(sites.cloud.address, streaming), 90)


@setup(seconds=20, pages="SiteLinkDown", says="do not promote")
def site_advice_link_down_without_own_checks(scene: Scene) -> None:
    """The link drops all packets, and site-probe requests only the public URL."""
    cut_link(scene, has_own_checks=False)


@setup(seconds=20, pages=PROMOTION, says="or the link to it is down; check by another path", up=0)
def site_advice_link_down_without_site_probe(scene: Scene) -> None:
    """The link drops all packets, and nothing can tell that from a lost site."""
    watch(scene, has_site_probe=False).cut_link()
    await_alert(scene, PROMOTION)


@setup(seconds=60, pages=PROMOTION, may_page="PostgresNoLeader PostgresDataLost PostgresSiteWithoutStandby PostgresDcsWithoutQuorum",
       follows="promote", up=1)
def site_advice_only_database_lost(scene: Scene) -> None:
    """Patroni and etcd die, while the link works and the site's health check needs no database."""
    sites = watch(scene)
    for service in ("patroni", "etcd"):
        sites.home.kill(service)
    await_alert(scene, PROMOTION)


def lose_site(scene: Scene) -> TwoSites:
    sites = watch(scene)
    sites.home.lose_power()
    await_alert(scene, "SiteDown")
    sites.zone.point(RECORD, PUBLIC_ADDRESSES["cloud"])
    since = time.monotonic()
    until("the client writes again", lambda: scene.client.successes(since), 120)
    return sites


def position(machine: Machine) -> str:
    return sql(machine.address, "select pg_last_wal_replay_lsn() where pg_is_in_recovery()")[0][0]


def lose_site_and_fail_back(scene: Scene, copies: bool) -> None:
    sites = lose_site(scene)
    home, cloud = sites.home, sites.cloud
    await_service_page(scene, lambda card: "Site cloud serves the users" in card and "stopped" in card)

    del home.services["patroni"]  # Step 5.
    application = home.services.pop("haproxy")
    home.boot()
    words = {"CLOUD_MEMBER": cloud.address, "CLOUD_PORT": "5432", "DATA": "data", "REPLICATOR": "postgres"}
    if copies:
        assert "saved in" in type_step(home, 6, "pgrep", **words)
    type_step(cloud, 7, "slots.onprem")
    until("the returned site's etcd takes the change", lambda: type_step(home, 7, "standby_cluster", **words), 60)
    if copies:
        type_step(home, 8, "sudo", BIN=sites.clusters["on-premise"].programs, SETTINGS="data", **words)
    sites.clusters["on-premise"].start_patroni(home)
    until("the old leader follows the new one", lambda: sites.streams(home))

    home.services["haproxy"] = application
    home.start("haproxy")
    type_step(cloud, 10, "patronictl", HOST=home.address, PORT="5432", SLOT="cloud")
    until("both sites are standbys with the same position", lambda: position(home) == position(cloud))
    type_step(home, 12, "patronictl")
    sites.zone.point(RECORD, PUBLIC_ADDRESSES["on-premise"])
    until("the first site leads again", lambda: scene.client.is_steady(10) and sites.streams(cloud))


@setup(seconds=20, follows="promote", up=1, may_page=f"SiteDown {PROMOTION} PostgresNoLeader PostgresDataLost")
def site_advice_site_lost_and_back(scene: Scene) -> None:
    """The leader's site loses power. The operator promotes the other one, and follows the procedure to its end."""
    lose_site_and_fail_back(scene, copies=True)


@setup(seconds=20, follows="promote", up=1, may_page=f"SiteDown {PROMOTION} PostgresNoLeader PostgresDataLost")
def site_advice_site_lost_and_rewound(scene: Scene) -> None:
    """The same, with the procedure's way for a large database."""
    lose_site_and_fail_back(scene, copies=False)
