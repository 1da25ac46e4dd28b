"""PostgreSQL without a failover manager, and what it has in common with a Patroni cluster."""
import abc
import contextlib
import threading
from concurrent.futures import ThreadPoolExecutor
from typing import Any, ClassVar, Iterator

import psycopg2

from rig import postgres
from rig.certificates import Authority
from rig.client import Client
from rig.machines import Machine
from service import CLIENT_INTERVAL_S, Outage, Service, frozen, killed, on, stopped, switched_off, wait

# The exporter logs in with md5, because SCRAM for dozens of runs takes too much CPU time.
PG_HBA = ["local all all trust", "hostssl all exporter all md5", "host all postgres,app all trust",
          "host replication postgres all trust"]


class Postgres(Service):
    SERVICE: ClassVar[str]  # The one that runs a member.
    EXPORTER = "postgres-ha"
    VERSIONS = {"minor_upgrade": ("postgresql=15.4", "postgresql=15.18"), "major_upgrade": ("postgresql=15.4", "postgresql=16.14")}
    OBJECTIVE_S = 120  # The default of objectives.rto.
    MARGIN_S = 15
    LOAD = ("schema_migrations", "busy_pool", "connection_storms")

    def start(self) -> None:
        self.bin = self.programs.before if self.programs else postgres.postgres_bin()
        self.authority = Authority(self.network.observer)
        self.members: list[Machine] = []
        self.pooler: postgres.Settings = {}  # The exporter's key for a PgBouncer, while one runs.
        self.route_addresses: list[str] = []  # Every certificate names them, too.
        self.start_servers()
        self.sql(self.leader(), "ALTER ROLE exporter CONNECTION LIMIT 12")
        self.set_password()

    @abc.abstractmethod
    def start_servers(self) -> None:
        """Fills `members`."""

    def machine(self, number: int) -> Machine:
        return self.network.machine(f"pg{number}", "postgres")

    def issue_certificate(self, machine: Machine) -> postgres.Settings:
        """Replaces the machine's certificate, and returns the settings that use it."""
        return postgres.tls_settings(self.authority.issue(machine, [machine.address, *self.route_addresses]))

    def config_of(self, cluster: postgres.Settings) -> dict[str, Any]:
        login = {"user": "exporter", "password_file": self.password_file, "sslmode": "verify-full", "sslrootcert": self.authority.file}
        return {"defaults": login, "clusters": [{"name": "shop", **cluster, **self.pooler}]}

    def writer(self, machine: Machine, port: int = 5432) -> Client:
        return postgres.writer(machine.address, interval_seconds=CLIENT_INTERVAL_S, port=port, sslmode="disable")

    def sql(self, machine: Machine, *statements: str) -> list[tuple]:
        return postgres.sql(machine.address, *statements, sslmode="disable")

    def leader(self) -> Machine:
        for machine in self.members:
            with contextlib.suppress(psycopg2.Error):
                if self.sql(machine, "SELECT pg_is_in_recovery()") == [(False,)]:
                    return machine
        raise OSError("no member is the leader")

    def standbys(self) -> list[Machine]:
        leader = self.leader()
        return [machine for machine in self.members if machine is not leader]

    def remove_standby(self) -> None:
        standby = self.chance.choice(self.standbys())
        self.members.remove(standby)
        standby.stop(self.SERVICE)

    def is_healthy(self) -> bool:
        streaming = self.sql(self.leader(), "SELECT 1 FROM pg_stat_replication WHERE state = 'streaming'")
        return len(streaming) == len(self.members) - 1

    def await_health(self) -> None:
        wait("every standby streams from the leader", self.is_healthy)

    def set_password(self) -> None:
        self.sql(self.leader(), f"SET password_encryption = md5; ALTER ROLE exporter PASSWORD '{self.password}'")
        for machine in self.members:
            self.sql(machine, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'exporter'")

    def certificate_rotation(self) -> None:
        for machine in self.shuffled(self.members):
            self.issue_certificate(machine)
            self.sql(machine, "SELECT pg_reload_conf()")
            self.pause(0, 15)

    @contextlib.contextmanager
    def clients(self, count: int, statement: str, port: int = 5432) -> Iterator[None]:
        """Each further client connects for each statement. A client that fails ends the run."""
        address, stop = self.leader().address, threading.Event()

        def work() -> None:
            while not stop.wait(0.5):
                postgres.sql(address, statement, user="app", port=port, sslmode="disable", connect_timeout=60)
        with ThreadPoolExecutor(count) as pool:
            running = [pool.submit(work) for _ in range(count)]
            try:
                yield
            finally:
                stop.set()
        for client in running:
            client.result()

    def schema_migrations(self) -> None:
        """Eight sessions queue behind each of two migrations, and then an index is built."""
        leader = self.leader()
        with self.clients(8, "SELECT count(*) FROM writes"):
            for column in ("first", "second"):
                self.sql(leader, "BEGIN", f"ALTER TABLE writes ADD {column} int",
                         f"SELECT pg_sleep({self.chance.uniform(5, 22)})", "COMMIT")
                self.pause(5, 30)
            self.sql(leader, "CREATE INDEX CONCURRENTLY ON writes (number)", "ALTER TABLE writes DROP first, DROP second")

    def busy_pool(self) -> None:
        """Clients always wait in PgBouncer, but each only for about a second."""
        leader = self.leader()
        address = postgres.add_pgbouncer(leader, default_pool_size=3, stats_users="exporter")
        self.pooler = {"pgbouncer": {"addresses": [address], "sslmode": "disable"}}
        self.reload_exporter()
        wait("PgBouncer accepts clients", lambda: postgres.sql(leader.address, "SELECT 1", port=postgres.POOLER_PORT))
        with self.clients(14, "SELECT pg_sleep(0.3)", postgres.POOLER_PORT):
            self.pause(80, 110)
        self.pooler = {}
        self.reload_exporter()
        leader.stop("pgbouncer")

    def connection_storms(self) -> None:
        """Seventy clients connect at once, and stay below max_connections."""
        for _ in range(3):
            with self.clients(70, "SELECT pg_sleep(3)"):
                self.pause(1, 6)
            self.pause(5, 20)

    def prepare_upgrade(self, leader: Machine) -> None:
        assert self.programs
        self.bin = self.programs.after
        postgres.initdb(leader, self.bin, "upgraded")

    def upgrade_data(self, leader: Machine) -> None:
        """Runs pg_upgrade on the stopped leader, and discards the data of the others."""
        assert self.programs
        leader.run(self.bin + "/pg_upgrade", "--link", "--no-sync", "--username=postgres", "--old-bindir", self.programs.before,
                   "--old-datadir=data", "--new-datadir=upgraded")
        for member in self.members:
            member.run("rm", "-r", "data")
        leader.run("mv", "upgraded", "data")
        self.pause(0, 30)

    @contextlib.contextmanager
    def read_only(self) -> Iterator[None]:
        self._set_everywhere("SET default_transaction_read_only = on")
        yield
        self._set_everywhere("RESET default_transaction_read_only")

    def _set_everywhere(self, change: str) -> None:
        for machine in self.members:
            self.sql(machine, "ALTER SYSTEM " + change, "SELECT pg_reload_conf()")

    def all_frozen(self) -> Outage:
        return frozen(on(self.members, self.SERVICE))

    def all_killed(self) -> Outage:
        return killed(on(self.members, self.SERVICE))

    def all_left_stopped(self) -> Outage:
        return stopped(on([*self.standbys(), self.leader()], self.SERVICE))


class PlainPostgres(Postgres):
    """A primary, to which the client connects, and perhaps a standby."""

    SERVICE = "postgres"
    ROUTINE = ("rolling_restart", "rolling_reboot", "minor_upgrade", "major_upgrade", "add_and_remove_replica",
               "certificate_rotation", "password_rotation", *Postgres.LOAD)
    OUTAGES = ("all_frozen", "all_killed", "all_left_stopped", "read_only")

    def start_servers(self) -> None:
        self.servers: dict[Machine, postgres.Postgres] = {}
        self._add(self.machine(1))
        if self.chance.random() < 0.7:
            self._add(self.machine(2))

    def config(self) -> dict[str, Any]:
        return self.config_of(postgres.members_entry(*(self.servers[machine] for machine in self.members)))

    def client(self) -> Client:
        return self.writer(self.members[0])

    def _add(self, machine: Machine) -> None:
        primary = self.servers[self.members[0]] if self.members else None
        self.servers[machine] = postgres.Postgres(machine, self.issue_certificate(machine), primary, PG_HBA, programs=self.bin)
        self.members.append(machine)
        self.await_health()

    def _start(self, machine: Machine) -> None:
        self.servers[machine].programs = self.bin
        self.servers[machine].start()

    def _one_by_one(self, most_s: float, reboot: bool) -> None:
        for machine in self.shuffled(self.members):
            if reboot:
                with switched_off(machine):
                    self.pause(0, most_s)
            else:
                machine.stop("postgres")
                self.pause(0, most_s)
                self._start(machine)
            self.await_health()
            self.pause(1, 20)

    def rolling_restart(self) -> None:
        self._one_by_one(5, reboot=False)

    def rolling_reboot(self) -> None:
        self._one_by_one(75, reboot=True)

    def minor_upgrade(self) -> None:
        assert self.programs
        self.bin = self.programs.after
        self._one_by_one(30, reboot=False)

    def major_upgrade(self) -> None:
        primary, *standbys = self.members
        self.prepare_upgrade(primary)
        for machine in self.members:
            machine.stop("postgres")
        self.upgrade_data(primary)
        self.members = [primary]
        self.servers[primary].configure(self.issue_certificate(primary), PG_HBA)
        self._start(primary)
        for machine in standbys:
            self._add(machine)

    def add_and_remove_replica(self) -> None:
        self._add(self.machine(3))
        self.reload_exporter()
        self.pause(20, 60)
        self.remove_standby()
        self.pause(0, 30)
        self.reload_exporter()
