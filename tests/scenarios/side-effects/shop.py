"""A PostgreSQL server with an application's database, and the set-ups in which postgres-ha watches it."""
import re
from contextlib import ExitStack, closing, suppress
from dataclasses import dataclass, field
from typing import Any, Callable, Optional, Sequence

import psycopg2

from rig.postgres import PASSWORD, Postgres, Settings, add_pgbouncer, connect, members_entry, postgres_config, sql
from rig.proxies import add_tcp_route
from rig.waiting import until
from trial import Trial

ROUTE_PORT = 5000
LOGGING = {"log_connections": "on", "log_line_prefix": "%m %u "}
SHOP_LOGIN = "user=(exporter|app) database=shop"
APPLICATION = {"user": "app", "password": PASSWORD, "database": "shop", "statement": "select id from orders limit 1"}
TABLES = ("create table customers (id serial primary key, name text)",
          "create table invoices (id serial primary key)",
          "create table orders (id serial primary key, note text)",
          "insert into customers (name) select md5(n::text) from generate_series(1, 100) n",
          "insert into invoices default values",
          "insert into orders (note) select md5(n::text) from generate_series(1, 10000) n",
          "create table events as select generate_series(1, 1000) n")


@dataclass(frozen=True)
class Setup:
    """`keys` are those of the cluster, and `top` those of the file. The series in `shows` prove that they are at work."""
    keys: Settings = field(default_factory=lambda: {"database": "shop"})
    top: Settings = field(default_factory=dict)
    has_route: bool = False
    shows: Sequence[str] = ()
    environment: Sequence[str] = ()
    has_file: bool = True


ROUTE_OK, APPLICATION_UP, HEARTBEAT = "postgres_ha_route_ok", "postgres_ha_application_up", "postgres_ha_heartbeat_commit_timestamp_seconds"
FIRST = Setup()
ALL_KEYS = Setup({"database": "shop", "application": APPLICATION, "table_statistics": ["shop"]}, {"heartbeat": {"enabled": True}},
                 has_route=True, shows=[ROUTE_OK, APPLICATION_UP, HEARTBEAT])
DROP_IN = Setup(environment=[f"DATA_SOURCE_NAME=postgresql://exporter:{PASSWORD}@db1/shop?sslmode=disable"], has_file=False)
SETUPS = {
    "first": FIRST,
    "all-keys": ALL_KEYS,
    "routes": Setup(has_route=True, shows=[ROUTE_OK]),
    "application": Setup({"application": APPLICATION}, shows=[APPLICATION_UP]),
    "table-statistics": Setup({"table_statistics": ["*"]}),
    "heartbeat": Setup(top={"heartbeat": {"enabled": True}}, shows=[HEARTBEAT]),
    "no-test-login": Setup(top={"watch": {"canary_interval": "0s"}}),
}


class Shop:
    """The role `app` owns the database `shop`. The exporter's role is that of the manual."""

    def __init__(self, trial: Trial, settings: Optional[Settings] = None) -> None:
        self.trial = trial
        self.machine = trial.network.machine("db1", "postgres")
        self.server = Postgres(self.machine, LOGGING | {"unix_socket_directories": self.machine.directory} | (settings or {}))
        self.address = self.server.address
        create_shop(self.address)

    def watch(self, setup: Setup, standbys: Sequence[Postgres] = (), healthy: bool = True, **keys: Any) -> None:
        """`keys` are further ones of the cluster."""
        if setup.has_route and "routes" not in keys:
            keys["routes"] = {"rw": add_tcp_route(self.trial.network.machine("proxy"), ROUTE_PORT, f"{self.address}:5432")}
        config = postgres_config(members_entry(self.server, *standbys, **setup.keys | keys), **setup.top)
        self._logins_before = self.logged(SHOP_LOGIN)
        self.trial.watch("postgres-ha", config if setup.has_file else None, healthy, environment=setup.environment)
        for name in setup.shows if healthy else ():
            self.trial.confirm(f"{name} shows", lambda: any(value for _, value in self.trial.exporter.scrape().all(name)))

    def add_pooler(self, **settings: Any) -> str:
        address = add_pgbouncer(self.machine, **settings)
        until("PgBouncer listens", lambda: "process up" in self.machine.read("pgbouncer.log"), 60, pause=0.1)
        return address

    def confirm_login(self) -> None:
        self.trial.confirm("the exporter has logged in to shop", lambda: self.logged(SHOP_LOGIN) > self._logins_before)

    def sql(self, *statements: str, **options: Any) -> list[tuple]:
        return self.server.sql(*statements, **{"dbname": "shop"} | options)

    def tool(self, name: str, *arguments: str) -> str:
        """Runs one of PostgreSQL's programs on the server's machine."""
        return self.machine.run("PGHOST=127.0.0.1", "PGUSER=postgres", f"{self.server.programs}/{name}", *arguments)

    def logged(self, pattern: str) -> int:
        return len(re.findall(pattern, self.machine.read("postgres.log")))

    def count_slots(self) -> int:
        """Returns how many sessions the application can open."""
        opened = 0
        with ExitStack() as sessions, suppress(psycopg2.OperationalError):
            for opened in range(100):
                sessions.enter_context(closing(connect(self.address, user="app", dbname="shop")))
        until("those sessions have ended", lambda: not self.server.sql("select 1 from pg_stat_activity where usename = 'app'"), pause=0.1)
        return opened


def create_shop(address: str) -> None:
    sql(address, "alter role exporter connection limit 22", "alter role app createdb", "create database shop owner app")
    sql(address, *TABLES, user="app", dbname="shop")
    sql(address, "analyze", dbname="shop")


def succeeds(operation: Callable[[], object], tries: int = 1) -> bool:
    """Several tries are for an operation that fails at once if it meets one of the exporter's short logins."""
    for _ in range(tries):
        with suppress(psycopg2.Error, RuntimeError):
            operation()
            return True
    return False
