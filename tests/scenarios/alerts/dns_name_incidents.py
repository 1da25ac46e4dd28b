"""Pi-holes that are configured by a name."""
from dns_incidents import QUICK_POLLS, await_series
from rig.exporter import Exporter
from rig.machines import Machine
from rig.name_servers import add_dnsmasq
from rig.piholes import Pihole
from rig.waiting import until
from scene import Scene, setup

RESPONSES = "ipproto udp sport 53"


def serve_names(scene: Scene, addresses: dict[str, str]) -> Machine:
    """Starts the resolver of all machines. No other name exists."""
    names = scene.machine("names")
    names.write("records", "".join(f"{address} {name}\n" for name, address in addresses.items()))
    add_dnsmasq(names, ["address=/#/", "addn-hosts=" + names.path("records")])
    scene.network.use_resolvers(names.address)
    return names


@setup(up=1, quiet="PiholeDown PiholeNeedsAttention", seconds=70)
def dns_name_fails_at_boot(scene: Scene) -> None:
    """The resolver hangs when the exporter starts: beside a healthy Pi-hole, and again after its name was deleted."""
    first, second = (Pihole(machine) for machine in scene.machines("pi1 pi2"))
    names = serve_names(scene, {"pi2.shop.example": second.address})
    records = names.read("records")

    def is_in_outage_while_lookups_fail() -> bool:
        def failures() -> float:
            return sum(count for labels, count in scene.exporter.scrape().all("sentinel_exporter_collector_failures_total")
                       if "dns" in labels["collector"])
        await_series(scene, "ha_cause_info", scope="pi2", cause="lookup_failed")
        until("three polls have failed", lambda: failures() >= 3, 90, pause=1)
        return bool(scene.exporter.scrape().get("ha_open_outage_start_timestamp_seconds", scope="pi2"))

    names.drop(RESPONSES)
    by_name = {"name": "pi2", "dns": "pi2.shop.example", "api": {"url": "http://pi2.shop.example"}}
    scene.watch("pihole", {"piholes": [first.entry(), by_name], "intervals": QUICK_POLLS})
    assert not is_in_outage_while_lookups_fail()

    names.write("records", "")
    names.restart("dnsmasq")
    names.stop_dropping(RESPONSES)
    await_series(scene, "ha_cause_info", scope="pi2", cause="not_found")
    until("the outage has begun", lambda: scene.exporter.scrape().get("ha_service_up", scope="pi2") == 0, 60)
    scene.exporter.stop()
    names.drop(RESPONSES)
    scene.exporter.start()
    assert is_in_outage_while_lookups_fail()

    names.write("records", records)
    names.restart("dnsmasq")
    names.stop_dropping(RESPONSES)
    await_series(scene, "pihole_state", pihole="pi2", state="ok")


@setup(pages="PiholesDown", up=0)
def dns_name_of_two_offices(scene: Scene) -> None:
    """One name leads to each office's own Pi-hole, and the first fails. The second office has two observers."""
    first, second = (Pihole(machine) for machine in scene.machines("pi1 pi2"))
    serve_names(scene, {"pihole.lan.first.example": first.address, "pihole.lan.second.example": second.address})
    config = {"piholes": [{"name": "pihole", "dns": "pihole.lan"}], "intervals": QUICK_POLLS}
    others = [Exporter(scene.observer, f"{scene.network.build}/pihole-exporter", config, environment=["LOCALDOMAIN=second.example"])
              for _ in range(2)]
    scene.watch("pihole", config, beside=others, environment=["LOCALDOMAIN=first.example"])
    until("only the observers of one office agree",
          lambda: len(scene.prometheus.query('count by (fingerprint) (pihole_target_info{scope="pihole"}) == 2')) == 1, 60, pause=1)
    first.machine.stop("pihole")
