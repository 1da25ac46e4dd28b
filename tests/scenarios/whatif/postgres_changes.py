"""Two members of Patroni, each with PgBouncer, behind HAProxy. The exporter has every key and right of its manual."""
import base64
import json
import random
import shutil
from contextlib import closing, suppress
from functools import partial
from typing import Any, Optional, Sequence

import psycopg2

import whatif
from changes import INTERVAL_SECONDS, OBJECTIVES, Change
from rig.client import Client
from rig.machines import OBSERVER_ADDRESS, Machine, Network
from rig.patroni import SCOPE, WRITE_PORT, Cluster
from rig.postgres import PASSWORD, POOLER_PORT, Settings, add_pgbouncer, connect, postgres_config, sql
from rig.proxies import tell_haproxy
from rig.waiting import http, until

TTL_SECONDS = 20
LOGIN_SECONDS = 10  # The exporter logs in at a pooler of the successor only so often.
ITEMS = 20_000
ADMINISTRATION = ["local all all trust", "host all postgres all trust", "host replication all all trust"]
EVERY_ROLE = "host all all all scram-sha-256"
HBA = [*ADMINISTRATION, EVERY_ROLE]
POOLER = {"auth_type": "scram-sha-256", "stats_users": "exporter"}
SCHEMA = ("grant select on pg_hba_file_rules to exporter",
          "grant execute on function pg_hba_file_rules() to exporter",
          "grant create on schema public to app",
          "set role app",
          "create table items (id int primary key, name text, stock int)",
          f"insert into items select n, 'Größe ' || md5(n::text), 0 from generate_series(1, {ITEMS}) n",
          "create table orders (id bigserial primary key, item int references items, placed timestamptz default now())",
          "analyze")
# Its result depends on the data set, and on how the server reads and writes values.
REPORT = r"""select count(*), max(name), extract(epoch from timestamptz '2026-03-04 12:00'), date '03/04/2026'::text,
                    interval '1 day 2 hours'::text, (1 / 3::float8)::text, length('a\tb'), to_tsvector('running shoes')::text
             from (select name from items where id <= 2000 order by name) sorted"""
# pg_settings has no range for a text, so the server gets these in random order until it accepts one.
TEXTS = ("", "*", "other", "false", "pg_stat_statements", "Asia/Tokyo", "SQL, DMY", "LATIN1", "C.UTF-8", "pg_catalog.german",
         "csvlog", "Australia", "all", "127.0.0.1")
# Patroni overrides the former on the command line, and reverts the latter within one loop.
SETTINGS = """select name from pg_settings where context <> 'internal' and source not in ('command line', 'override')
              and category not like '%Recovery Target' and category not like '%Archive Recovery'"""


def tuning(memory_megabytes: int, cores: int) -> Settings:
    """Returns what the usual guides derive from the size of a machine."""
    return {"shared_buffers": f"{memory_megabytes // 4}MB", "effective_cache_size": f"{memory_megabytes * 3 // 4}MB",
            "maintenance_work_mem": f"{memory_megabytes // 16}MB", "work_mem": f"{memory_megabytes * 16}kB",
            "wal_buffers": f"{memory_megabytes * 8}kB", "max_parallel_workers": cores,
            "max_parallel_workers_per_gather": cores // 2, "max_parallel_maintenance_workers": cores // 2}


USUAL_DIFFERENCES = (
    {"random_page_cost": 1.1, "effective_io_concurrency": 200},
    {"max_wal_size": "512MB", "min_wal_size": "40MB"},
    {"log_min_duration_statement": "250ms", "log_checkpoints": "off", "log_line_prefix": "%m standby "},
    {"log_directory": "logs", "log_filename": "standby-%a.log"},
    {"hot_standby_feedback": "on", "max_standby_streaming_delay": "5min"},
    {"autovacuum_max_workers": 2, "huge_pages": "off"},
)


def other_values(rng: random.Random, kind: str, value: str, low: str, high: str, choices: Sequence[str],
                 needs_restart: bool) -> list[str]:
    if kind in ("integer", "real"):
        number = int if kind == "integer" else float
        now = number(value)
        # A setting that needs a restart often reserves memory, which its maximum would take from the test's machine.
        wanted = [number(low), 1, now / 16, max(now, 2) * 8, *[number(high)] * (not needs_restart)]
        values = [str(each) for each in {number(min(max(each, number(low)), number(high))) for each in wanted} - {now}]
    else:
        values = [each for each in {"bool": ("on", "off"), "enum": choices, "string": TEXTS}[kind] if each != value]
    return rng.sample(sorted(values), len(values))


class Application:
    """A shop with a pool at the write port, and a worker that connects to the members directly."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.members = list(cluster.members)
        self.pool: list[Any] = []
        with closing(self.connect_directly()) as connection:
            self.expected = self.query(connection, REPORT)

    def connect(self, host: str, **options: Any) -> Any:
        return connect(host, user="app", connect_timeout=2, tcp_user_timeout=2000, keepalives_idle=1, keepalives_interval=1,
                       **options)

    def connect_to_route(self) -> Any:
        return self.connect(self.cluster.route_host, port=WRITE_PORT)

    def connect_directly(self) -> Any:
        errors = []
        for _ in self.members:
            try:
                return self.connect(self.members[0].address, target_session_attrs="read-write")
            except psycopg2.OperationalError as error:
                errors.append(str(error))
                self.members.reverse()
        raise ConnectionError(" ".join(errors))

    @staticmethod
    def query(connection: Any, statement: str) -> list[tuple]:
        cursor = connection.cursor()
        cursor.execute(statement)
        return cursor.fetchall() if cursor.description else []

    def request(self, number: int) -> None:
        pool, self.pool = self.pool, []  # After an error, all connections are new.
        pool = pool or [self.connect_to_route() for _ in range(4)]
        with closing(self.connect_directly()) as worker, closing(self.connect_to_route()) as visitor:
            for connection in pool:
                self.query(connection, "begin")
            for offset, connection in enumerate(pool):
                item = 1 + (number * len(pool) + offset) % ITEMS
                self.query(connection, f"update items set stock = stock - 1 where id = {item}")
                self.query(connection, f"insert into orders (item) values ({item}) returning id")
            for connection in pool:
                self.query(connection, "commit")
            if (report := self.query(worker, REPORT)) != self.expected:
                raise ValueError(f"the report is {report}, and was {self.expected}")
            self.query(worker, "create temporary table recent as select * from orders order by id desc limit 10")
            self.query(visitor, f"insert into writes values ({number}); notify orders")
        self.pool = pool

    def stored(self) -> list[int]:
        with closing(self.connect_directly()) as connection:
            if self.query(connection, "select count(*) from items") != [(ITEMS,)]:
                raise ValueError("items are missing")
            return [number for (number,) in self.query(connection, "select number from writes")]


class Pair:
    poll_seconds = 3.0

    def __init__(self, network: Network) -> None:
        self.active, self.successor, self.proxy = (network.machine(name, "postgres") for name in ("db1", "db2", "proxy"))
        members = [self.active, self.successor]
        local = {"postgresql": {"pg_hba": HBA, "parameters": tuning(256, 4), "basebackup": ["no-sync", {"checkpoint": "fast"}]}}
        self.cluster = Cluster(members, store=[self.proxy], proxies=[self.proxy], check_interval_seconds=1,
                               settings={"ttl": TTL_SECONDS, "loop_wait": 1, "retry_timeout": 9},
                               local_settings={member.name: local for member in members}, backend_port=POOLER_PORT)
        poolers = [add_pgbouncer(member, **POOLER) for member in members]
        self.cluster.start()
        sql(self.active.address, *SCHEMA)
        entry = self.cluster.exporter_entry() | {
            "pgbouncer": {"addresses": poolers},
            "application": {"user": "app", "password": PASSWORD, "database": "postgres", "statement": "select id from items limit 1"}}
        self.exporter = whatif.start_exporter(network, "postgres-ha", postgres_config(
            entry, objectives=OBJECTIVES, watch={"canary_interval": "1s", "route_interval": "1s"}))
        application = Application(self.cluster)
        self.client = Client(application.request, application.stored, INTERVAL_SECONDS)
        self.paths = (
            partial(self.change_hba, "host all app all reject", EVERY_ROLE),
            partial(self.block, "HAProxy's check", f"to {self.proxy.address} ipproto tcp sport 8008", shows_after_seconds=4),
            self.stop_pooler,
            partial(self.change_proxy, "disable server {}", "enable server {}"),
            partial(self.change_pooler, max_client_conn=4),
            partial(self.change_hba, "host all exporter all scram-sha-256"),
            partial(self.block, "PgBouncer", f"ipproto tcp sport {POOLER_PORT}", shows_after_seconds=LOGIN_SECONDS),
            partial(self.change_proxy, "set server {} weight 0", "set server {} weight 1"),
            self.misdirect_pooler,
            partial(self.change_hba, EVERY_ROLE, "host all app all reject"),
            partial(self.change_proxy, "set maxconn server {} 2", "set maxconn server {} 0"),
            partial(self.change_pooler, pool_mode="statement"),
            partial(self.block, "PostgreSQL, for clients", f"to {OBSERVER_ADDRESS} ipproto tcp sport 5432"),
            self.remove_pooler_user,
            partial(self.change_proxy, "set server {} addr {address} port 6433", f"set server {{}} addr {{address}} port {POOLER_PORT}"),
            partial(self.change_pooler, default_pool_size=2),
            partial(self.block, "etcd", "ipproto tcp dport 2379", shows_after_seconds=TTL_SECONDS),
            partial(self.change_hba, "hostssl all app all scram-sha-256", "host all exporter all scram-sha-256"),
            self.pause_pooler,
            partial(self.block, "PgBouncer, for HAProxy alone", f"to {self.proxy.address} ipproto tcp sport {POOLER_PORT}",
                    observable=False),
            partial(self.change_proxy, "disable health {}", "enable health {}"),
            partial(self.change_pooler, max_db_connections=2),
        )

    def setting_names(self) -> list[str]:
        return [name for (name,) in sql(self.active.address, SETTINGS)]

    def change_setting(self, name: str, rng: random.Random) -> Optional[Change]:
        (row,) = sql(self.active.address, "select vartype, reset_val, min_val, max_val, enumvals, context = 'postmaster'"
                                          f" from pg_settings where name = '{name}'")
        for value in other_values(rng, *row):
            with suppress(psycopg2.Error):
                return self.alter({name: value}, subject=name)
        return None

    def change_harmlessly(self, rng: random.Random) -> Change:
        settings = rng.choice(({}, tuning(128, 2), tuning(64, 2), tuning(512, 8)))
        for more in rng.sample(USUAL_DIFFERENCES, rng.choice((0, 1, 2))):
            settings = settings | more
        return self.alter(settings)

    def fail(self) -> None:
        """The lease ends at once, because waiting for its ttl would show nothing about the successor."""
        etcd = f"http://{self.proxy.address}:2379/v3"
        key = base64.b64encode(f"/service/{SCOPE}/leader".encode()).decode()
        (lock,) = json.loads(http(etcd + "/kv/range", "POST", {"key": key}))["kvs"]
        self.active.lose_power()
        http(etcd + "/kv/lease/revoke", "POST", {"ID": lock["lease"]})

    def swap(self) -> None:
        self.active, self.successor = self.successor, self.active
        shutil.rmtree(self.successor.path("data"))  # A new copy is quicker and surer than pg_rewind.
        self.successor.boot()
        until("the former leader streams", self.cluster.is_complete, 60)

    def alter(self, settings: Settings, subject: str = "") -> Change:
        server = self.successor
        before = server.read("data/postgresql.auto.conf")
        statements = [f"alter system set \"{name}\" = '{value}'" for name, value in settings.items()]
        rows = sql(server.address, *statements, "select name from pg_settings where context = 'postmaster'")
        needs_restart = any(name in settings for (name,) in rows)

        def activate() -> None:
            self.reload(server)
            if needs_restart:
                with suppress(OSError):  # A server that does not start again is a change like any other.
                    http(f"http://{server.address}:8008/restart", "POST", {"timeout": 10})
                server.restart("pgbouncer")  # It would wait for 15 s after a login that the restart has cut off.

        def undo() -> None:
            server.write("data/postgresql.auto.conf", before)
            activate()
            until("the server accepts connections", lambda: sql(server.address, "select 1"), 30)

        activate()
        return Change(", ".join(f"{name} = '{value}'" for name, value in settings.items()) or "no difference", undo, subject)

    def reload(self, server: Machine) -> None:
        with suppress(RuntimeError):  # A server that is down reads its files at the next start.
            server.run(self.cluster.programs + "/pg_ctl", "reload", "--pgdata=data")

    def change_hba(self, *lines: str) -> Change:
        def write(server: Machine, rules: Sequence[str]) -> None:
            server.write("data/pg_hba.conf", "\n".join(rules) + "\n")
            self.reload(server)

        write(self.successor, [*ADMINISTRATION, *lines])
        return Change("pg_hba.conf ends with " + " / ".join(lines), partial(write, self.successor, HBA))

    def block(self, what: str, selector: str, **keys: Any) -> Change:
        self.successor.drop(selector)
        return Change("a firewall blocks " + what, partial(self.successor.stop_dropping, selector), **keys)

    def change_proxy(self, command: str, undo: str) -> Change:
        command, undo = (text.format("primary/" + self.successor.name, address=self.successor.address) for text in (command, undo))
        tell_haproxy(self.proxy, command)
        return Change("HAProxy: " + command, partial(tell_haproxy, self.proxy, undo), shows_after_seconds=LOGIN_SECONDS)

    def pooler_change(self, description: str) -> Change:
        return Change("PgBouncer " + description, partial(add_pgbouncer, self.successor, **POOLER), shows_after_seconds=LOGIN_SECONDS)

    def change_pooler(self, **settings: object) -> Change:
        add_pgbouncer(self.successor, **POOLER | settings)
        return self.pooler_change(f"has {settings}")

    def stop_pooler(self) -> Change:
        self.successor.stop("pgbouncer")
        return self.pooler_change("is stopped")

    def misdirect_pooler(self) -> Change:
        add_pgbouncer(self.successor, self.active.address, **POOLER)
        return self.pooler_change("connects to the present leader")

    def remove_pooler_user(self) -> Change:
        self.successor.write("users", self.successor.read("users").replace('"app"', '"former_app"'))
        self.successor.restart("pgbouncer")
        return self.pooler_change("lacks the application's user")

    def pause_pooler(self) -> Change:
        sql(self.successor.address, "pause", port=POOLER_PORT, dbname="pgbouncer")
        return self.pooler_change("is paused")
