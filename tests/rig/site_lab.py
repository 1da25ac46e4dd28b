"""The lab of tests/lab/site: two sites behind one public name, its DNS server and provider, and the clients' resolvers."""
import json

from lab import dns_client

from .certificates import Authority, Certificate
from .lab import Lab, Server, wait
from .name_servers import PUBLIC_NAME, PUBLIC_ZONE, add_dns_provider, add_dnsmasq, add_knot, add_unbound
from .proxies import tell_haproxy
from .sites import add_site, serves

# The DNS servers, their provider and the clients are elsewhere.
MACHINES = {"observer": 0, "on-premise": 1, "cloud": 2, "elsewhere": 3}


def key_of(name: str) -> str:
    return name.upper().replace("-", "_")


class SiteLab(Lab):
    sites = ("on-premise", "cloud")
    resolvers = ("cache1", "cache2", "pinned")
    name_servers = ("authoritative", *resolvers)
    servers = (*sites, *name_servers, "provider")

    def up(self) -> None:
        interval = self.option("INTERVAL", "30")
        if not interval.isdigit() or not 1 <= int(interval) <= 999:
            raise RuntimeError("LAB_INTERVAL must be a number from 1 to 999")
        with self.creating():
            self.reserve("HTTP", "HTTPS", *map(key_of, self.name_servers))
            if self.option("MACHINES"):
                self.start_machines()
            self._publish_settings(int(interval))
            authority = Authority(self.server("tls"))
            certificate = authority.issue(self.server("tls"), [PUBLIC_NAME])
            self.publish(CA_FILE=authority.file, CERTIFICATE_FILE=certificate.with_key)
            for name in self.sites:
                self._add_site(name, certificate)
            self._add_name_servers()
            for name in self.sites:
                wait(name + " responds", lambda: self.serves(self.host(name).address), 10)
            for name in self.name_servers:
                wait(name + " responds", lambda: self.leads(name), 10)
            add_dns_provider(self.host("provider"), self.host("authoritative"), list(map(self.host, self.sites)),
                             int(interval), int(self["TTL"]))

    def host(self, name: str) -> Server:
        number = MACHINES.get(name, MACHINES["elsewhere"])
        if name == "cloud" and self["SPREAD"]:
            number = 3  # The other labs have their second machine on-premise.
        on_loopback = f"127.0.0.1{number}" if name in self.sites else "127.0.0.1"
        host = self.server(name, number, "" if self["MACHINES"] else on_loopback)
        host.ports = {53: self.port(name)} if name in self.name_servers else {80: self.port("http"), 443: self.port("https")}
        return host

    def address(self, name: str, kind: str = "") -> tuple[str, int]:
        """Returns where the server listens. A site has the kinds HTTP and HTTPS."""
        return self[key_of(name) + "_HOST"], self.port(kind or name)

    def resolve(self, name_server: str, timeout_seconds: float = 1) -> str:
        """Returns the address of the public name, as a client would find it."""
        with self.machine(MACHINES["elsewhere"]):
            found = dns_client.ask(self.address(name_server), PUBLIC_NAME, timeout_seconds)
        if not found:
            raise OSError(f"{PUBLIC_NAME} has no address")
        return found[0]

    def serves(self, address: str, path: str = "/health", timeout_seconds: float = 1) -> bool:
        with self.machine(MACHINES["elsewhere"]):
            return serves(address, path, timeout_seconds, PUBLIC_NAME, port=self.port("http"))

    def leads(self, name_server: str) -> str:
        """Returns the site to which the server sends clients."""
        return {self.address(site, "HTTP")[0]: site for site in self.sites}[self.resolve(name_server)]

    def changes(self) -> list[tuple[str, float, float]]:
        """Returns each change of the record: the site, the monotonic time and the Unix time."""
        with open(self["CHANGES_FILE"], encoding="utf-8") as file:
            rows = [line.split() for line in file if line.startswith("changed ")]
        return [(site, float(monotonic), float(unix)) for _, site, monotonic, unix in rows]

    def fault(self, name: str, state: str) -> None:
        """The state is "killed", "hung" or "normal". A site can also be "unready"."""
        host = self.host(name)
        if state == "killed":
            host.kill()
        elif state == "hung":
            host.freeze()
        elif state == "unready" and name not in self.sites:
            raise RuntimeError(f"{name} is no site")
        else:
            host.thaw()
            host.start()
            if name in self.sites:
                wait(name + " responds", lambda: self.serves(host.address), 10)
                if error := tell_haproxy(host, f"experimental-mode on; set var proc.state str({state})").strip():
                    raise RuntimeError(f"{name}: {error}")

    def config(self) -> str:
        """Returns a configuration for site-probe-exporter."""
        lines = ["defaults: {interval: 1s, timeout: 1s}", "public:", f"  url: {self['URL']}", "  json: /status=healthy",
                 f"  tls: {{ca_file: {self['CA_FILE']}}}", "sites:"]
        for name in self.sites:
            host = self.host(name)
            url = f'"http://{host.endpoint(80)}/health"'
            lines += [f"  - name: {name}", f"    addresses: {host.address}", f"    provider_url: {url}", "    checks:",
                      f"      - {{name: backend, url: {url}, dependencies: [/database, /redis]}}"]
        lines.append("resolvers:")
        for name in self.name_servers:
            role = "clients" if name in self.resolvers else name
            lines.append(f"  - {{name: {name}, address: '{self.host(name).endpoint(53)}', role: {role}}}")
        authoritative = self.host("authoritative").endpoint(53)
        lines += [f'anchors: [{{name: dns, dns: "{authoritative}", query: {PUBLIC_NAME}, interval: 1s}}]',
                  f"provider: {{interval: {self['INTERVAL']}s, timeout: {self['TIMEOUT_MS']}ms, ttl: {self['TTL']}s}}"]
        return "\n".join(lines)

    def _publish_settings(self, interval_seconds: int) -> None:
        self.publish(MACHINES=self.option("MACHINES"), INTERVAL=interval_seconds, TIMEOUT_MS=200 * interval_seconds,
                     TTL=2 * interval_seconds, PINNED_TTL=10 * interval_seconds, RECORD=PUBLIC_NAME,
                     URL=f"https://{PUBLIC_NAME}:{self.port('https')}/health/ready", CHANGES_FILE=self.path("log/provider.log"))
        self.publish(**{key_of(name) + "_HOST": self.host(name).address for name in self.sites + self.name_servers})

    def _add_site(self, name: str, certificate: Certificate) -> None:
        def body(has_database: bool) -> str:
            health = {"status": "healthy", "site": name, "database": has_database, "redis": {"status": "ok"}}
            return f"content-type application/json string '{json.dumps(health)}'"

        add_site(self.host(name), "timeout client 10s",
                 f"http-request return status 503 {body(False)} if {{ path /health/ready }} {{ var(proc.state) -m str unready }}",
                 f"http-request return status 200 {body(True)} hdr X-Sentinel-Site {name}", certificate=certificate, small=False)

    def _add_name_servers(self) -> None:
        address, port = self.address("authoritative")
        add_knot(self.host("authoritative"), self.host("on-premise"), int(self["TTL"]), keeps_changes=False)
        for host in map(self.host, ("cache1", "cache2")):
            add_dnsmasq(host, ["bind-interfaces", f"listen-address={host.address}", f"port={host.port(53)}",
                               f"server={address}#{port}"])
        # Unbound resolves the lab's zone only with these settings of do-not-query-localhost and the local zone "test.".
        add_unbound(self.host("pinned"), 53, [
            f"cache-min-ttl: {self['PINNED_TTL']}", "do-not-query-localhost: no", 'local-zone: "test." nodefault',
            "remote-control:", "control-enable: no", "stub-zone:", f"name: {PUBLIC_ZONE}", f"stub-addr: {address}@{port}"])
