"""The PostgreSQL lab: three etcd members, Patroni on two sites, and HAProxy.

pg1 and pg2 are on premises, and pgc1 is the standby cluster of the cloud site. The programs postgres-ha, etcd, patroni and
haproxy of tests/lab are its command line.
"""
import csv
import json
import os
import signal
from contextlib import closing, suppress
from typing import Any, Optional
from urllib.error import HTTPError

import psycopg2

from . import processes
from .lab import Lab, Server, is_postgres, wait
from .patroni import WRITE_PORT, Cluster, is_etcd_healthy, merged, request, start_etcd
from .postgres import Settings, connect
from .postgres_lab_settings import CLOUD_SCOPE, SCOPE, USERS, create_roles, dynamic_settings, local_settings, publish_settings
from .waiting import http

SCOPES = {"pg1": SCOPE, "pg2": SCOPE, "pgc1": CLOUD_SCOPE}
MEMBERS = tuple(SCOPES)
ETCD_MEMBERS = ("1", "2", "3")
PARTS = ("all", "patroni", "postgres", "postmaster", "walreceiver", "walsender", "startup")
READ_PORT = 5001
# For each server, the names in lab.env of the ports that replace the usual ones.
PORTS = {**{f"etcd{number}": {2379: f"ETCD{number}", 2380: f"ETCD{number}_PEER"} for number in ETCD_MEMBERS},
         **{member: {5432: member.upper(), 8008: member.upper() + "_PATRONI"} for member in MEMBERS},
         "haproxy": {WRITE_PORT: "HAPROXY_RW", READ_PORT: "HAPROXY_RO", 7000: "HAPROXY_STATS"}}


class PostgresLab(Lab):
    members = MEMBERS

    def up(self) -> None:
        with self.creating():
            self.up_etcd()
            self.up_patroni()
            self.up_haproxy()
            self.start("pgc1")
            self.await_standbys()
            self.await_routes()

    def open(self) -> None:
        super().open()
        self.reserve(*(name for ports in PORTS.values() for name in ports.values()))

    def cluster(self, scope: str = SCOPE) -> Cluster:
        members = [self.member(name) for name in MEMBERS if SCOPES[name] == scope]
        routes = {"primary": (WRITE_PORT, "OPTIONS /primary"), "replicas": (READ_PORT, "OPTIONS " + self._read_check)}
        return Cluster(members, [self.etcd(number) for number in ETCD_MEMBERS], scope, routes=routes)

    @property
    def _read_check(self) -> str:
        return self.option("READ_CHECK") or "/replica"

    def _with_ports(self, server: Server, like: str = "") -> Server:
        server.ports = {usual: self.port(name) for usual, name in PORTS[like or server.name].items()}
        return server

    # etcd

    def etcd(self, number: str) -> Server:
        return self._with_ports(self.server("etcd" + number, int(number)))

    def up_etcd(self) -> None:
        self.open()
        servers = [self.etcd(number) for number in ETCD_MEMBERS]
        urls = {f"{server.name.upper()}_URL": "http://" + server.endpoint(2379) for server in servers}
        self.publish(**urls, ETCD_URLS=",".join(urls.values()))
        start_etcd(servers, flags=["--initial-cluster-token=" + self.directory, "--heartbeat-interval=100"], seconds=60)

    def start_etcd(self, number: str) -> None:
        server = self.etcd(number)
        server.start()
        wait(server.name + " is healthy", lambda: is_etcd_healthy(server), 20)

    def etcd_status(self) -> str:
        def describe(server: Server) -> str:
            if (state := server.state()) != "alive":
                return state
            return "healthy" if is_etcd_healthy(server) else "unhealthy"
        return "\n".join(f"etcd{number} {describe(self.etcd(number))}" for number in ETCD_MEMBERS)

    # Starting Patroni

    def member(self, name: str) -> Server:
        return self._with_ports(self.server(name, MEMBERS.index(name) + 1))

    def up_patroni(self) -> None:
        """Starts the members on premises."""
        self.open()
        publish_settings(self)
        self.publish(**{f"{name.upper()}_PATRONI_URL": "http://" + self.member(name).endpoint(8008) for name in MEMBERS})
        self.start("pg1")
        wait("pg1 leads", lambda: request(self.member("pg1"), "/primary"))
        self.start("pg2")
        create_roles(self)
        # HAProxy must find the replica with its first check, because later it would take six seconds to rise.
        wait("pg2 is a replica", lambda: request(self.member("pg2"), "/replica"))

    def start(self, member: str) -> None:
        """Starts its Patroni, unless that runs."""
        server = self.member(member)
        if server.services:
            server.start()
            return
        cluster = self.cluster(SCOPES[member])
        cluster.settings = dynamic_settings(self, cluster.scope)
        cluster.local_settings[member] = local_settings(self, server)
        cluster.start_patroni(server)

    def await_standbys(self) -> None:
        wait("pg2 is a member", lambda: len(self.cluster().roles()) == 2)
        # The leader creates the slot of a new member in its next loop, which a change starts at once.
        self.patch(SCOPE, {"ttl": int(self["TTL"])})
        wait("the standbys stream", lambda: len(self.standbys("pg1")) == 2 and request(self.member("pg2"), "/replica")
             and request(self.member("pgc1"), "/standby-leader"))

    # Querying the members

    def session(self, port: int, role: str, database: str, **options: Any) -> Any:
        """Returns a new session with the server or proxy at that port."""
        return connect("127.0.0.1", port=port, user=USERS[role], password=self.secret(role), dbname=database, connect_timeout=2,
                       **options)

    def connect(self, member: str, role: str = "superuser", database: str = "postgres") -> Any:
        return self.session(self.port(member), role, database, application_name="drill", tcp_user_timeout=2000)

    def ask(self, member: str, statement: str, database: str = "postgres") -> Any:
        """Returns the first row."""
        with closing(self.connect(member, database=database)) as connection:
            cursor = connection.cursor()
            cursor.execute(statement)
            return cursor.fetchone() if cursor.description else None

    def is_primary(self, member: str) -> bool:
        with suppress(psycopg2.Error):
            return not self.ask(member, "select pg_is_in_recovery()")[0]
        return False

    def leader(self) -> Optional[str]:
        """Returns the member on premises that accepts writes."""
        return next(filter(self.is_primary, ("pg1", "pg2")), None)

    def replica(self) -> str:
        return "pg2" if self.leader() == "pg1" else "pg1"

    def standbys(self, leader: str) -> set[str]:
        """Returns the members that stream from it."""
        with suppress(psycopg2.Error):
            names = self.ask(leader, "select array_agg(application_name) from pg_stat_replication where state = 'streaming'")[0]
            return set(names or ())
        return set()

    def healthy(self) -> bool:
        """Whether there is a leader, and both other members stream from it."""
        leader = self.leader()
        return leader is not None and self.standbys(leader) == set(MEMBERS) - {leader}

    def elected(self, scope: str = SCOPE) -> str:
        """Returns the leader according to Patroni, which may be frozen or dead."""
        for name, role in self.cluster(scope).roles().items():
            if "leader" in role:
                return name
        raise RuntimeError(f"{scope}: no leader")

    def patroni_status(self) -> str:
        rows = [("member", "patroni", "postgres", "role", "state", "timeline")]
        for member in MEMBERS:
            report = {}
            with suppress(OSError):
                report = json.loads(request(self.member(member), "/patroni", seconds=1))
            rows.append((member, *(processes.state(self.processes(member, part)) for part in ("patroni", "postgres")),
                         *(str(report.get(key, "-")).replace(" ", "-") for key in ("role", "state", "timeline"))))
        return "\n".join("{:7} {:9} {:9} {:15} {:10} {}".format(*row) for row in rows)

    # Faults of the members' processes

    def processes(self, member: str, part: str = "all") -> list[int]:
        server = self.member(member)
        if part == "postmaster":
            return server.postmaster()
        tests = {"all": lambda pid: True, "patroni": lambda pid: not is_postgres(pid), "postgres": is_postgres}
        test = tests.get(part, lambda pid: f": {part} " in processes.read(pid, "cmdline"))  # PostgreSQL's title.
        return processes.find(test, server.processes())

    def kill(self, member: str, part: str = "all") -> None:
        if part == "all":
            self.member(member).kill()
        else:
            processes.kill(self.processes(member, part))

    def kill_leader(self) -> None:
        self.kill(self.elected())

    def freeze(self, member: str, part: str = "all") -> None:
        processes.freeze_all(lambda: self.processes(member, part))

    def thaw(self, member: str, part: str = "all") -> None:
        processes.send(self.processes(member, part), signal.SIGCONT)

    def shut_down(self, member: str) -> None:
        """Stops Patroni as systemd would, so that PostgreSQL stops cleanly."""
        self.member(member).shut_down()
        wait(member + " has shut down", lambda: not self.processes(member))

    def reconfigure(self, member: str, changes: Settings) -> None:
        """Restarts Patroni with these changes of its patroni.yml. PostgreSQL keeps running."""
        self.kill(member, "patroni")
        server = self.member(member)
        server.write("patroni.yml", json.dumps(merged(json.loads(server.read("patroni.yml")), changes), indent=1))
        server.start()

    # Requests to Patroni

    def patch(self, scope: str, changes: Settings) -> None:
        """Changes the dynamic configuration."""
        for member in self.cluster(scope).members:
            with suppress(OSError):
                request(member, "/config", "PATCH", changes, 10)
                return
        raise RuntimeError(f"{scope}: no member accepted the change")

    def switch_over(self, to: str = "") -> None:
        """Returns when the old leader follows the new one."""
        old = self.elected()
        to = to or ("pg2" if old == "pg1" else "pg1")
        try:
            request(self.member(old), "/switchover", "POST", {"leader": old, "candidate": to})
        except HTTPError as error:
            raise RuntimeError(f"the switchover was refused: {error.read().decode()}") from None
        wait(f"{old} follows {to}", lambda: self.is_primary(to) and old in self.standbys(to))

    def promote_cloud(self) -> None:
        self.patch(CLOUD_SCOPE, {"standby_cluster": None})
        wait("pgc1 is promoted", lambda: self.is_primary("pgc1"))

    def restart_postgres(self, member: str) -> None:
        query = "select pg_postmaster_start_time()"
        before = self.ask(member, query)
        request(self.member(member), "/restart", "POST", {})
        wait(member + " has restarted", lambda: self.ask(member, query) != before)

    def pause_replay(self, member: str) -> None:
        """Unless it is in maintenance mode, Patroni resumes the replay in its next loop."""
        self._set_maintenance_mode(member, True)
        self._change_replay(member, "pause", "paused")

    def resume_replay(self, member: str) -> None:
        self._change_replay(member, "resume", "not paused")
        self._set_maintenance_mode(member, False)

    def _change_replay(self, member: str, verb: str, state: str) -> None:
        wait(f"the replay is {state}", lambda: self.ask(
            member, f"select pg_wal_replay_{verb}(); select pg_get_wal_replay_pause_state()")[0] == state, 10)

    def _set_maintenance_mode(self, member: str, on: bool) -> None:
        """The member that receives the request starts its loop at once."""
        server = self.member(member)
        request(server, "/config", "PATCH", {"pause": on}, 10)
        wait("the maintenance mode changes", lambda: json.loads(request(server, "/patroni")).get("pause", False) == on, 20)

    # HAProxy

    def haproxy(self, name: str = "haproxy") -> Server:
        return self._with_ports(self.server(name), like="haproxy")

    def up_haproxy(self) -> None:
        self.open()
        proxy = self.haproxy()
        os.chmod(proxy.directory, 0o755)
        self.publish(HAPROXY_SOCKET=proxy.path("stats.sock"), HAPROXY_STATS_URL=f"http://{proxy.endpoint(7000)}/")
        if self.option("READ_CHECK"):
            self.publish(READ_CHECK=self._read_check)
        socket = f"stats socket {self['HAPROXY_SOCKET']} mode 666 level operator"
        self._add_haproxy(proxy, {proxy.address, self.address_of(1)}, socket, "stats timeout 30s")
        wait("the route to the primary works", lambda: self._is_routed("primary"), 30)

    def pair_haproxy(self) -> None:
        """The kernel spreads new connections over the processes that listen on a port, so either one can fail."""
        self._add_haproxy(self.haproxy("haproxy2"), {self.address_of(2)})
        self.await_routes(self.address_of(2))

    def start_haproxy(self) -> None:
        self.haproxy().start()
        wait("HAProxy responds", self._statistics, 10)

    def kill_haproxy(self) -> None:
        for name in "haproxy", "haproxy2":
            self.haproxy(name).kill()

    def await_routes(self, address: str = "127.0.0.1") -> None:
        """Waits until the checks have found one primary and one replica."""
        wait("the routes work", lambda: self._is_routed("primary", address) and self._is_routed("replicas", address), 30)

    def haproxy_status(self) -> str:
        if (state := self.haproxy().state()) != "alive":
            return "haproxy " + state
        return "\n".join(f"haproxy {row['# pxname']} {row['svname']} {row['status']}"
                         for row in self._statistics() if row["# pxname"] != "stats")

    def _add_haproxy(self, proxy: Server, stats_addresses: set[str], *global_lines: str) -> None:
        stats = [*(f"bind {address}:{proxy.port(7000)}" for address in sorted(stats_addresses)), "timeout client 10s",
                 "http-request use-service prometheus-exporter if { path /metrics }"]
        # With retries, HAProxy 3.0 forgets a session whose server is marked down between two tries, and PostgreSQL's WAL
        # receiver would wait for ever.
        self.cluster().start_proxy(proxy, global_lines, ["maxconn 200", "retries 0"], stats, self._twin_listener())

    def _twin_listener(self) -> list[str]:
        """With LAB_TWIN=1, a second write port has the same servers and checks as the first, but takes its own turns among them."""
        if not self.option("TWIN"):
            return []
        self.reserve("HAPROXY_TWIN")
        servers = [f"server {member.name} {member.endpoint(5432)} track primary/{member.name} on-marked-down shutdown-sessions"
                   for member in self.cluster().members]
        return ["listen twin", f"bind 127.0.0.1:{self.port('HAPROXY_TWIN')}", *servers]

    def _statistics(self, address: str = "127.0.0.1") -> list[dict[str, str]]:
        return list(csv.DictReader(http(f"http://{address}:{self.port('HAPROXY_STATS')}/;csv", seconds=1).splitlines()))

    def _is_routed(self, listener: str, address: str = "127.0.0.1") -> bool:
        """A server is up until its first check, so that check must have succeeded, too."""
        checks = [row["check_status"].lstrip("* ") for row in self._statistics(address)
                  if row["# pxname"] == listener and row["svname"] in MEMBERS and row["status"].startswith("UP")]
        has_both_members = listener == "replicas" and self._read_check == "/read-only"
        return checks == ["L7OK"] * (2 if has_both_members else 1)
