"""Two sites behind one public name, with Knot DNS, a provider that checks their health, and two caching resolvers."""
import contextlib
from typing import Any, Iterator

from rig.certificates import Authority
from rig.client import Client
from rig.machines import Machine
from rig.name_servers import PUBLIC_NAME as NAME
from rig.name_servers import add_dns_provider, add_dnsmasq, add_knot, resolve
from rig.sites import add_site, visitor
from service import CLIENT_INTERVAL_S, Outage, Service, frozen, killed, on, stopped, switched_off, wait

RESOLVERS = ("cache1", "cache2")
PROVIDER_INTERVAL_S = 10
TTL_S = 20


class Sites(Service):
    EXPORTER = "site-probe"
    ROUTINE = ("deployments_by_restart", "deployments_with_errors", "standby_reboot", "move_and_reboot", "dns_restarts",
               "certificate_rotation")
    OUTAGES = ("all_frozen", "all_killed", "errors_on_active_site", "record_removed", "wrong_certificate")
    OBJECTIVE_S = 15  # The default of objectives.down.
    MARGIN_S = 75  # For a site that still responds.

    def start(self) -> None:
        self.authority = Authority(self.network.observer)
        self.sites = [self.network.machine(name) for name in ("on-premise", "cloud")]
        self.home, self.standby = self.sites
        self.certificates = {site: self.authority.issue(site, [NAME]) for site in self.sites}
        for site in self.sites:
            self._restart(site)
        self._start_dns()

    def _start_dns(self) -> None:
        self.authoritative = server = self.network.machine("authoritative")
        add_knot(server, self.home, TTL_S)
        self.resolvers = [self.network.machine(name) for name in RESOLVERS]
        for resolver in self.resolvers:
            add_dnsmasq(resolver, ["server=" + server.address], "dns")
        for machine in (server, *self.resolvers):
            wait(machine.name + " responds", lambda: resolve(machine.address, NAME))
        add_dns_provider(server, server, self.sites, PROVIDER_INTERVAL_S, TTL_S)

    def config(self) -> dict[str, Any]:
        return {
            "public": {"url": f"https://{NAME}/health/ready", "tls": {"ca_file": self.authority.file}},
            "sites": [{"name": site.name, "addresses": site.address, "provider_url": f"http://{site.address}/health"}
                      for site in self.sites],
            "resolvers": [{"name": each.name, "address": each.address, "role": "clients" if each in self.resolvers else each.name}
                          for each in (self.authoritative, *self.resolvers)],
            "anchors": [{"name": "outside", "tcp": self.authoritative.address + ":53"}],
            "provider": {"interval": f"{PROVIDER_INTERVAL_S}s", "timeout": "2s", "ttl": f"{TTL_S}s"}}

    def client(self) -> Client:
        return visitor([each.address for each in self.resolvers], "/health/ready", NAME, self.authority.file, CLIENT_INTERVAL_S)

    def _restart(self, site: Machine, status: int = 200) -> None:
        add_site(site, f"http-request return status {status} if {{ path /health/ready }}", "http-request return status 200",
                 certificate=self.certificates[site])

    @contextlib.contextmanager
    def _unready(self, site: Machine) -> Iterator[None]:
        self._restart(site, 503)
        yield
        self._restart(site)

    def _reboot(self, site: Machine) -> None:
        with switched_off(site):
            self.pause(20, 100)

    def _change_record(self, *changes: str) -> None:
        for command in ("zone-begin site.test", *changes, "zone-commit site.test"):
            self.authoritative.run("knotc", "-s", "knot.sock", *command.split())

    def _point_record_at(self, site: Machine) -> None:
        self._change_record("zone-unset site.test www", f"zone-set site.test www {TTL_S} A {site.address}")

    def _install_certificate(self, name: str) -> None:
        for site in self.shuffled(self.sites):
            self.authority.issue(site, [name])
            self._restart(site)
            self.pause(0, 10)

    def deployments_by_restart(self) -> None:
        for site in self.shuffled(self.sites) * self.chance.randint(1, 4):
            with stopped([(site, "haproxy")]):
                self.pause(1, 11)
            self.pause(2, 20)

    def deployments_with_errors(self) -> None:
        for site in self.shuffled(self.sites) * self.chance.randint(1, 4):
            with self._unready(site):
                self.pause(1, 11)
            self.pause(2, 20)

    def standby_reboot(self) -> None:
        self._reboot(self.standby)

    def move_and_reboot(self) -> None:
        """The operator sends users to the standby, reboots the preferred site, and sends them back."""
        self._point_record_at(self.standby)
        self.pause(TTL_S + 2, TTL_S + 30)
        self._reboot(self.home)
        self.pause(40, 60)
        self._point_record_at(self.home)
        self.pause(TTL_S + 2, TTL_S + 10)

    def dns_restarts(self) -> None:
        for machine in self.shuffled([self.authoritative, *self.resolvers]):
            with stopped([(machine, "dns")]):
                self.pause(0, 60 if machine in self.resolvers else 8)
            self.pause(2, 20)

    def certificate_rotation(self) -> None:
        self._install_certificate(NAME)

    def all_frozen(self) -> Outage:
        return frozen(on(self.sites, "haproxy"))

    def all_killed(self) -> Outage:
        return killed(on(self.sites, "haproxy"))

    def errors_on_active_site(self) -> Outage:
        return self._unready(self.home)

    @contextlib.contextmanager
    def record_removed(self) -> Iterator[None]:
        self._change_record("zone-unset site.test www")
        yield
        self._change_record(f"zone-set site.test www {TTL_S} A {self.home.address}")

    @contextlib.contextmanager
    def wrong_certificate(self) -> Iterator[None]:
        self._install_certificate("other.test")
        yield
        self._install_certificate(NAME)
