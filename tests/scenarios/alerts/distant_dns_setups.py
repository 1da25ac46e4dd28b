"""Healthy Pi-holes behind a distant link, with the default timeouts."""
from dns_incidents import DNSMASQ_PROBES, add_blocker
from rig.distance import FAR
from rig.exporter import Exporter
from rig.name_servers import add_dnsmasq, resolve
from rig.piholes import Pihole
from rig.proxies import share_address
from rig.waiting import until
from scene import Scene, setup

PASSWORD = "secret"


@setup(distance=FAR, is_steady=True, up=1)
def distant_piholes(scene: Scene) -> None:
    """Versions 5 and 6, with and without TLS, also for the drop-in."""
    plain, secure, old = scene.machines("plain secure old")
    encrypted = Pihole(secure, tls=True, password=PASSWORD)
    entries = [Pihole(plain, password=PASSWORD).entry(password=PASSWORD), Pihole(old, v5=True).entry(),
               encrypted.entry(url="https://pi.hole", password=PASSWORD, top_lists=True, tls={"ca_file": encrypted.ca_file})]
    scene.network.add_name("pi.hole", secure.address)
    scene.network.link.set(scene.distance)
    variables = ["PIHOLE_HOSTNAME=pi.hole", "PIHOLE_PROTOCOL=https", "SKIP_TLS_VERIFICATION=true", "PIHOLE_PASSWORD=" + PASSWORD]
    drop_in = Exporter(scene.observer, scene.network.build + "/pihole-exporter", None, environment=variables)
    scene.watch("pihole", {"piholes": entries})
    scene.exporters.append(drop_in)  # Prometheus would take its Pi-hole for the only one.
    until("the settings are compared", lambda: scene.exporter.scrape().all("pihole_config_drift_items", pihole="secure"), 90, pause=1)


@setup(distance=FAR, is_steady=True, up=1)
def distant_pihole_route(scene: Scene) -> None:
    """Two dnsmasq with a shared address, two upstreams and probes over TCP."""
    machines, upstreams = scene.machines("pi1 pi2"), scene.machines("upstream1 upstream2")
    for upstream in upstreams:
        add_dnsmasq(upstream, ["address=/#/192.0.2.10"])
    addresses = [upstream.address for upstream in upstreams]
    piholes = [add_blocker(machine, *("server=" + address for address in addresses)) | {"upstreams": addresses} for machine in machines]
    over_tcp = [{"name": name, "query": name + ".org", "transport": "tcp", "mandatory": True} for name in ("a", "b", "c", "d")]
    shared = share_address(machines)
    until("the shared address responds", lambda: resolve(shared, "example.com"), 60)
    scene.watch("pihole", {"piholes": piholes, "routes": {"vip": shared}, "probes": DNSMASQ_PROBES + over_tcp}, healthy=False)
    until("the holder is known", lambda: scene.exporter.scrape().get("ha_active", service="dns_route", holder="pi1"), 90, pause=1)
