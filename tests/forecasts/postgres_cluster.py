"""PostgreSQL under Patroni on machines, with etcd or Consul as its store, and HAProxy and keepalived as its route.

The machines must belong to the user postgres. The programs come from PATH.
"""
import contextlib
import glob
import json
import os
import signal
import urllib.request
from dataclasses import dataclass, field
from typing import Any, Optional, Sequence

import psycopg2

from client import Client
from machines import Machine, execute, until

SCOPE = "shop"
VIRTUAL_ADDRESS = "10.77.2.1"
WRITE_PORT = 5000
SHORT_TIMEOUTS = {"ttl": 20, "loop_wait": 3, "retry_timeout": 8}  # Patroni allows no shorter ttl.
SMALL_SERVER = {"shared_buffers": "4MB", "fsync": "off", "autovacuum": "off", "dynamic_shared_memory_type": "mmap",
                "unix_socket_directories": ".", "jit": "off"}

Settings = dict[str, Any]


def merged(base: Settings, changes: Settings) -> Settings:
    result = dict(base)
    for key, value in changes.items():
        result[key] = merged(base[key], value) if isinstance(base.get(key), dict) else value
    return result


def postgres_bin() -> str:
    return max(glob.glob("/usr/lib/postgresql/*/bin"), key=lambda path: float(path.split("/")[-2]))


def sql(host: str, statement: str, **options: Any) -> list[tuple]:
    with contextlib.closing(psycopg2.connect(host=host, user="postgres", connect_timeout=3, **options)) as connection:
        connection.autocommit = True
        cursor = connection.cursor()
        cursor.execute(statement)
        return cursor.fetchall() if cursor.description else []


def http(url: str, method: str = "GET", body: Optional[Settings] = None) -> str:
    request = urllib.request.Request(url, json.dumps(body).encode() if body else None, method=method)
    with urllib.request.urlopen(request, timeout=60 if body else 3) as response:
        return response.read().decode()


def start_etcd(machines: Sequence[Machine], election_timeout_seconds: float = 1) -> None:
    peers = ",".join(f"{machine.name}=http://{machine.address}:2380" for machine in machines)
    for machine in machines:
        machine.add_service("etcd", [
            "etcd", "--name", machine.name, "--data-dir=etcd", "--logger=zap", "--log-level=warn",
            "--listen-client-urls=http://0.0.0.0:2379", f"--advertise-client-urls=http://{machine.address}:2379",
            "--listen-peer-urls=http://0.0.0.0:2380", f"--initial-advertise-peer-urls=http://{machine.address}:2380",
            f"--initial-cluster={peers}", f"--election-timeout={1000 * election_timeout_seconds:.0f}",
            f"--heartbeat-interval={200 * election_timeout_seconds:.0f}"])
    until("etcd is healthy", lambda: all("true" in http(f"http://{m.address}:2379/health") for m in machines))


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
    uses_consul: bool = False
    uses_host_names: bool = False
    settings: Settings = field(default_factory=lambda: dict(SHORT_TIMEOUTS))  # Patroni's dynamic configuration.
    local_settings: dict[str, Settings] = field(default_factory=dict)  # Additions to patroni.yml, by member.
    election_timeout_seconds: float = 1  # The store's timeout. This is etcd's default, and what Consul recommends.
    proxies: Sequence[Machine] = ()  # These run HAProxy. If there are several, they share VIRTUAL_ADDRESS.
    check_interval_seconds: int = 3  # As in Patroni's example for HAProxy.

    def host(self, machine: Machine) -> str:
        return machine.name if self.uses_host_names else machine.address

    @property
    def route_host(self) -> str:
        return VIRTUAL_ADDRESS if len(self.proxies) > 1 else self.host(self.proxies[0])

    def start(self) -> None:
        """Returns when the standbys stream."""
        self._create_data()
        if self.uses_consul:
            start_consul(self.store, self.members, self.election_timeout_seconds)
        else:
            start_etcd(self.store, self.election_timeout_seconds)
        self._start_patroni(self.members[0])
        until("the first member leads", lambda: http(f"http://{self.members[0].address}:8008/leader"))
        for member in self.members[1:]:
            self._start_patroni(member)
        for proxy in self.proxies:
            self._start_proxy(proxy)
        until("the standbys stream", self.is_complete)

    def is_complete(self) -> bool:
        query = "select count(*) from pg_stat_replication where state = 'streaming'"
        return sum(sql(member.address, query)[0][0] for member in self.members) == len(self.members) - 1

    def roles(self) -> dict[str, str]:
        """Returns each member's role according to Patroni."""
        for member in self.members:
            with contextlib.suppress(OSError):
                listed = json.loads(http(f"http://{member.address}:8008/cluster"))["members"]
                return {entry["name"]: entry["role"] for entry in listed}
        return {}

    def leader(self) -> Machine:
        def find() -> Optional[Machine]:
            roles = self.roles()
            return next((member for member in self.members if roles.get(member.name) == "leader"), None)
        return until("Patroni names a leader", find)

    def request(self, method: str, path: str, body: Settings) -> str:
        """Sends a request to the leader's Patroni."""
        return http(f"http://{self.leader().address}:8008{path}", method, body)

    def exporter_entry(self) -> Settings:
        """Returns the entry in `clusters` that the manual of postgres-ha-exporter asks for."""
        entry: Settings = {"name": SCOPE, "patroni": [f"http://{self.host(m)}:8008" for m in self.members],
                           "query_timeout": "2s"}  # All servers share a few cores.
        if self.uses_consul:
            entry["store_servers"] = [f"{self.host(server)}:8300" for server in self.store]
        else:
            entry["etcd"] = {"endpoints": [f"http://{self.host(server)}:2379" for server in self.store]}
        if self.uses_consul or self.election_timeout_seconds != 1:
            entry["store_election_timeout"] = f"{self.election_timeout_seconds}s"
        if self.proxies:
            entry["routes"] = {"rw": f"{self.route_host}:{WRITE_PORT}"}
            if self.check_interval_seconds != 3:
                entry["routes"]["switch_time"] = f"{2 * self.check_interval_seconds}s"
            entry["haproxy"] = [{"url": f"http://{self.host(proxy)}:7000/;csv", "rw_proxy": "primary"}
                                for proxy in self.proxies]
        return entry

    def client(self) -> Client:
        """Returns a client that inserts rows, through the route or else through libpq's list of hosts."""
        where: Settings = {"host": ",".join(m.address for m in self.members), "target_session_attrs": "read-write"}
        if self.proxies:
            where = {"host": self.route_host, "port": WRITE_PORT}
        connection = None

        def insert(number: int) -> None:
            nonlocal connection
            try:
                if connection is None:
                    connection = psycopg2.connect(**where, user="postgres", connect_timeout=2, tcp_user_timeout=2000,
                                                  keepalives_idle=1, keepalives_interval=1)
                    connection.autocommit = True
                connection.cursor().execute("insert into writes values (%s)", (number,))
            except psycopg2.Error:
                connection = None
                raise

        return Client(insert, lambda: [row[0] for row in sql(statement="select number from writes", **where)])

    def _create_data(self) -> None:
        """A copy of the stopped first member is much cheaper than a base backup."""
        first = self.members[0]
        first.run(f"{postgres_bin()}/initdb", "--no-sync", "--wal-segsize=1", "--locale=C", "--encoding=UTF8", "data")
        first.run(f"{postgres_bin()}/postgres", "--single", "-F", "-D", "data", "postgres",
                  stdin="create role exporter login in role pg_monitor\ncreate role visitor login\n"
                        "create table writes (number bigint)\n")
        for member in self.members[1:]:
            execute(["cp", "-a", f"{first.directory}/data", member.directory])
            member.write("data/standby.signal", "")

    def _start_patroni(self, member: Machine) -> None:
        store = {"etcd3": {"hosts": [f"{self.host(server)}:2379" for server in self.store]}}
        config = {
            "scope": SCOPE,
            "name": member.name,
            "restapi": {"listen": "0.0.0.0:8008", "connect_address": f"{self.host(member)}:8008"},
            **({"consul": {"host": "127.0.0.1:8500"}} if self.uses_consul else store),
            "watchdog": {"mode": "off"},
            "bootstrap": {"dcs": merged({"postgresql": {"use_pg_rewind": True}}, self.settings)},
            "postgresql": {
                "listen": "0.0.0.0:5432",
                "connect_address": f"{self.host(member)}:5432",
                "data_dir": f"{member.directory}/data",
                "bin_dir": postgres_bin(),
                "authentication": {"superuser": {"username": "postgres"}, "replication": {"username": "postgres"}},
                "pg_hba": ["local all all trust", "host all all all trust", "host replication all all trust"],
                "parameters": SMALL_SERVER}}
        member.write("patroni.yml", json.dumps(merged(config, self.local_settings.get(member.name, {})), indent=1))
        member.at_boot.append(lambda: self._remove_lock_files(member))
        member.add_service("patroni", ["patroni", "patroni.yml"])

    @staticmethod
    def _remove_lock_files(member: Machine) -> None:
        """Process IDs repeat at each boot of a namespace, so PostgreSQL would take an old lock file for a live one."""
        for name in ("postmaster.pid", ".s.PGSQL.5432.lock"):
            with contextlib.suppress(FileNotFoundError):
                os.remove(f"{member.directory}/data/{name}")

    def _start_proxy(self, proxy: Machine) -> None:
        servers = "".join(f"  server {m.name} {m.address}:5432 check port 8008\n" for m in self.members)
        proxy.write("haproxy.conf", f"""
global
  maxconn 100
  nbthread 1
  stats socket {proxy.directory}/haproxy.sock level admin
defaults
  mode tcp
  retries 2
  timeout client 30m
  timeout server 30m
  timeout connect 4s
  timeout check 5s
listen stats
  mode http
  bind :7000
  stats enable
  stats uri /
listen primary
  bind :{WRITE_PORT}
  option httpchk GET /primary
  default-server inter {self.check_interval_seconds}s fall 3 rise 2 on-marked-down shutdown-sessions
{servers}""")
        proxy.add_service("haproxy", ["haproxy", "-db", "-f", "haproxy.conf"])
        if len(self.proxies) == 1:
            return
        proxy.write("keepalived.conf", f"""
vrrp_instance route {{
  interface eth0
  virtual_router_id 1
  priority {200 - self.proxies.index(proxy) * 10}
  virtual_ipaddress {{
    {VIRTUAL_ADDRESS}/16
  }}
}}
""")
        keepalived = (f"rm -f *.pid; exec keepalived --dont-fork --log-console --vrrp --use-file=$PWD/keepalived.conf"
                      f" --pid=$PWD/keepalived.pid --vrrp_pid={proxy.directory}/vrrp.pid")
        proxy.add_service("keepalived", ["sh", "-c", keepalived], user="root")
