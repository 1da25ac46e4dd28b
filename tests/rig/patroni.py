"""PostgreSQL under Patroni, with etcd or Consul as its store, and HAProxy and keepalived as its route.

The hosts are machines, or the servers of a lab. They must belong to the user postgres. The programs come from PATH.
"""
import contextlib
import json
import signal
from dataclasses import dataclass, field
from typing import Any, Optional, Sequence

from .client import Client
from .host import Host
from .machines import Machine
from .postgres import SMALL_SERVER, TRUST, Settings, create_data, postgres_bin, remove_lock_files, sql, writer
from .proxies import VIRTUAL_ADDRESS, add_haproxy, share_address
from .waiting import execute, http, until

SCOPE = "shop"
WRITE_PORT = 5000
SHORT_TIMEOUTS = {"ttl": 20, "loop_wait": 3, "retry_timeout": 8}  # Patroni allows no shorter ttl.


def merged(base: Settings, changes: Settings) -> Settings:
    result = dict(base)
    for key, value in changes.items():
        result[key] = merged(base[key], value) if isinstance(base.get(key), dict) else value
    return result


def request(member: Host, path: str, method: str = "GET", body: Any = None, seconds: Optional[float] = None) -> str:
    """Sends a request to the member's Patroni."""
    return http(f"http://{member.endpoint(8008)}{path}", method, body, seconds)


def is_etcd_healthy(host: Host) -> bool:
    with contextlib.suppress(OSError):
        return "true" in http(f"http://{host.endpoint(2379)}/health")
    return False


def start_etcd(hosts: Sequence[Host], election_timeout_seconds: float = 1, flags: Sequence[str] = (),
               seconds: float = 180) -> None:
    peers = ",".join(f"{host.name}=http://{host.endpoint(2380)}" for host in hosts)
    for host in hosts:
        host.add_service("etcd", [
            "etcd", "--name", host.name, "--data-dir=etcd", "--logger=zap", "--log-level=warn",
            f"--listen-client-urls=http://{host.listen_on(2379)}", f"--advertise-client-urls=http://{host.endpoint(2379)}",
            f"--listen-peer-urls=http://{host.listen_on(2380)}", f"--initial-advertise-peer-urls=http://{host.endpoint(2380)}",
            f"--initial-cluster={peers}", f"--election-timeout={1000 * election_timeout_seconds:.0f}",
            f"--heartbeat-interval={200 * election_timeout_seconds:.0f}", *flags])
    until("etcd is healthy", lambda: all(map(is_etcd_healthy, hosts)), seconds, pause=0.2)


def start_consul(servers: Sequence[Machine], members: Sequence[Machine], election_timeout_seconds: float) -> None:
    """Patroni connects to an agent on its own machine, so members that are not Consul servers get a client agent."""
    for machine in dict.fromkeys([*servers, *members]):
        config = {"data_dir": "consul", "bind_addr": machine.address, "client_addr": "0.0.0.0", "log_level": "warn",
                  "retry_join": [server.address for server in servers], "retry_interval": "1s",
                  "disable_update_check": True, "disable_host_node_id": True,
                  "performance": {"raft_multiplier": int(election_timeout_seconds)}}
        if machine in servers:
            config |= {"server": True, "bootstrap_expect": len(servers)}
        machine.write("consul.json", json.dumps(config))
        machine.add_service("consul", ["consul", "agent", "-config-file=consul.json"], signal.SIGINT)
    until("Consul has a leader", lambda: all("8300" in http(f"http://{m.address}:8500/v1/status/leader") for m in members))


@dataclass
class Cluster:
    """Each member is named as its machine, and the first one begins as the leader."""
    members: Sequence[Machine]
    store: Sequence[Machine]
    scope: str = SCOPE
    uses_consul: bool = False
    uses_host_names: bool = False
    settings: Settings = field(default_factory=lambda: dict(SHORT_TIMEOUTS))  # Patroni's dynamic configuration.
    local_settings: dict[str, Settings] = field(default_factory=dict)  # Additions to patroni.yml, by member.
    election_timeout_seconds: float = 1  # The store's timeout. This is etcd's default, and what Consul recommends.
    proxies: Sequence[Machine] = ()  # These run HAProxy. If there are several, they share VIRTUAL_ADDRESS.
    # HAProxy's listeners, each with its port and the request that checks a member.
    routes: dict[str, tuple[int, str]] = field(default_factory=lambda: {"primary": (WRITE_PORT, "GET /primary")})
    check_interval_seconds: int = 3  # As in Patroni's example for HAProxy.
    backend_port: int = 5432  # Where HAProxy sends clients, which may be a pooler on each member.
    etcd_flags: Sequence[str] = ()
    programs: str = field(default_factory=postgres_bin)

    def host(self, machine: Host) -> str:
        return machine.name if self.uses_host_names else machine.address

    def endpoint(self, machine: Host, usual_port: int) -> str:
        return f"{self.host(machine)}:{machine.port(usual_port)}"

    @property
    def route_host(self) -> str:
        return VIRTUAL_ADDRESS if len(self.proxies) > 1 else self.host(self.proxies[0])

    def start(self) -> None:
        """Returns when the standbys stream."""
        self._create_data()
        if self.uses_consul:
            start_consul(self.store, self.members, self.election_timeout_seconds)
        else:
            start_etcd(self.store, self.election_timeout_seconds, self.etcd_flags)
        self.start_patroni(self.members[0])
        until("the first member leads", lambda: request(self.members[0], "/leader"))
        for member in self.members[1:]:
            self.start_patroni(member)
        for proxy in self.proxies:
            self.start_proxy(proxy)
        if len(self.proxies) > 1:
            share_address(self.proxies)
        until("the standbys stream", self.is_complete)

    def is_complete(self) -> bool:
        query = "select count(*) from pg_stat_replication where state = 'streaming'"
        return sum(sql(member.address, query)[0][0] for member in self.members) == len(self.members) - 1

    def roles(self) -> dict[str, str]:
        """Returns each member's role according to Patroni."""
        for member in self.members:
            with contextlib.suppress(OSError):
                listed = json.loads(request(member, "/cluster"))["members"]
                return {entry["name"]: entry["role"] for entry in listed}
        return {}

    def leader(self) -> Machine:
        def find() -> Optional[Machine]:
            roles = self.roles()
            return next((member for member in self.members if roles.get(member.name) == "leader"), None)
        return until("Patroni names a leader", find)

    def request(self, method: str, path: str, body: Settings) -> str:
        """Sends a request to the leader's Patroni."""
        return request(self.leader(), path, method, body)

    def exporter_entry(self) -> Settings:
        """Returns the entry in `clusters` that the manual of postgres-ha-exporter asks for."""
        entry: Settings = {"name": self.scope, "patroni": ["http://" + self.endpoint(m, 8008) for m in self.members],
                           "query_timeout": "2s"}  # All servers share a few cores.
        if self.uses_consul:
            entry["store_servers"] = [f"{self.host(server)}:8300" for server in self.store]
        else:
            entry["etcd"] = {"endpoints": ["http://" + self.endpoint(server, 2379) for server in self.store]}
        if self.uses_consul or self.election_timeout_seconds != 1:
            entry["store_election_timeout"] = f"{self.election_timeout_seconds}s"
        if self.proxies:
            entry["routes"] = {"rw": f"{self.route_host}:{WRITE_PORT}"}
            if self.check_interval_seconds != 3:
                entry["routes"]["switch_time"] = f"{2 * self.check_interval_seconds}s"
            entry["haproxy"] = [{"url": f"http://{self.host(proxy)}:7000/;csv", "rw_proxy": "primary"}
                                for proxy in self.proxies]
        return entry

    def client(self, **options: Any) -> Client:
        """Returns a writer that connects through the route, or else through libpq's list of hosts."""
        if self.proxies:
            return writer(self.route_host, port=WRITE_PORT, **options)
        return writer(",".join(member.address for member in self.members), **options)

    def start_patroni(self, member: Host) -> None:
        """Starts or restarts the service "patroni" with the current settings."""
        store = {"etcd3": {"hosts": [self.endpoint(server, 2379) for server in self.store]}}
        config = {
            "scope": self.scope,
            "name": member.name,
            "restapi": {"listen": member.listen_on(8008), "connect_address": self.endpoint(member, 8008)},
            **({"consul": {"host": "127.0.0.1:8500"}} if self.uses_consul else store),
            "watchdog": {"mode": "off"},
            "bootstrap": {"dcs": merged({"postgresql": {"use_pg_rewind": True}}, self.settings)},
            "postgresql": {
                "listen": member.listen_on(5432),
                "connect_address": self.endpoint(member, 5432),
                "data_dir": f"{member.directory}/data",
                "bin_dir": self.programs,
                "authentication": {"superuser": {"username": "postgres"}, "replication": {"username": "postgres"}},
                "pg_hba": TRUST,
                "parameters": SMALL_SERVER}}
        member.write("patroni.yml", json.dumps(merged(config, self.local_settings.get(member.name, {})), indent=1))
        if isinstance(member, Machine):
            member.at_boot.append(lambda: remove_lock_files(member))
        member.add_service("patroni", ["patroni", "patroni.yml"])

    def start_proxy(self, proxy: Host, global_lines: Sequence[str] = (), defaults: Sequence[str] = ("retries 2",),
                    stats: Sequence[str] = ("bind :7000", "stats show-legends"), last_section: Sequence[str] = ()) -> None:
        """Starts or restarts HAProxy for the current members, with these further lines in its sections."""
        servers = [f"server {m.name} {m.endpoint(self.backend_port)} check port {m.port(8008)}" for m in self.members]
        checks = f"default-server inter {self.check_interval_seconds}s fall 3 rise 2 on-marked-down shutdown-sessions"
        sections = [["", *global_lines],
                    ["defaults", "mode tcp", "timeout client 30m", "timeout server 30m", "timeout connect 4s", "timeout check 5s",
                     *defaults],
                    ["listen stats", "mode http", "stats enable", "stats uri /", *stats]]
        for name, (port, request) in self.routes.items():
            sections.append(["listen " + name, "bind " + proxy.listen_on(port), "option httpchk " + request,
                             "http-check expect status 200", checks, *servers])
        add_haproxy(proxy, "".join("\n  ".join(lines) + "\n" for lines in (*sections, last_section)))

    def _create_data(self) -> None:
        """A copy of the stopped first member is much cheaper than a base backup."""
        first = self.members[0]
        create_data(first, self.programs)
        for member in self.members[1:]:
            execute(["cp", "-a", f"{first.directory}/data", member.directory])
            member.write("data/standby.signal", "")
