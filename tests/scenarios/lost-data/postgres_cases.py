"""PostgreSQL with a drop-in, which shares the application's role without privileges, and with the manual's first set-up."""
import glob
import json
import os
import pathlib
import re
from contextlib import closing
from typing import Any, Sequence

from rig.client import Client
from rig.patroni import Cluster
from rig.postgres import PASSWORD, Postgres, add_postgres, connect, hold_sessions, members_entry, postgres_config, sql
from rig.waiting import until
from table import ANY_TIME, Store, Table
from trial import Trial

PAGE, TICKET = "PostgresDataLost", "PostgresDataMayBeLost"
SCRAM = ("local all all trust", "host all all all scram-sha-256", "local replication all trust")
ROWS = 8000  # A thousand take a megabyte.


# What a framework's migrations create. The empty tables and indexes take 2 MB.
MIGRATIONS = "create table writes (number bigint);" + "".join(
    f"create table t{number} (id serial primary key, name text unique, at timestamptz); create index on t{number} (at);"
    for number in range(60))
APPLICATION = {"user": "app", "password": PASSWORD, "database": "shop", "statement": "select id from t0 limit 1"}


def table(name: str, rows: int) -> str:
    return f"create table {name} as select n, repeat(md5(n::text), 30) from generate_series(1, {rows}) n"


def state_file(trial: Trial) -> str:
    (path,) = glob.glob(trial.exporter.host.path(trial.exporter.service + "/*.json"))
    return pathlib.Path(path).read_text()


def usual_size(trial: Trial, database: str) -> dict[str, Any]:
    histories = json.loads(state_file(trial))["data"]["databases"]["histories"]
    return next((history["usual"] for history in histories if history["name"] == database), {})


class Shop(Store):
    """The database `shop` has 80 % of the data, and `wiki` the rest."""
    PAGE, TICKET, OBSERVATION = PAGE, "PostgresNeedsAttention", "database shop: has lost all its tables"

    def __init__(self, trial: Trial, *statements: str, named: str = "shop", rows: int = ROWS, wiki_rows: int = ROWS // 4) -> None:
        super().__init__(trial)
        self.rows = rows
        self.host = trial.machine("db", "postgres")
        self.server = Postgres(self.host, hba=SCRAM)
        self.create("wiki", table("pages", wiki_rows))
        self.create("shop", table("orders", rows), *statements)
        self.shell("pg_dump -Fc -f nightly.dump shop")
        trial.watch(None, [f"DATA_SOURCE_NAME=postgresql://app:{PASSWORD}@{self.server.address}/{named}?sslmode=disable"])
        until("the first measurement", lambda: self.measured_bytes() is not None)

    def state_file(self) -> str:
        return state_file(self.trial)

    def measured_bytes(self) -> float:
        size = json.loads(self.state_file())["data"]["present"]["size"]
        assert size["complete"]
        return size["bytes"]

    def create(self, database: str, *statements: str) -> None:
        self.server.sql(f"create database {database} owner app")
        self.server.sql("select", *statements, dbname=database, user="app")

    def sql(self, *statements: str) -> list[tuple]:
        return self.server.sql(*statements, dbname="shop", user="app")

    def shell(self, script: str) -> None:
        self.host.run("PGHOST=" + self.host.path("data"), "PGUSER=postgres", "bash", "-ec", script)

    def follow(self, heading: str, dump: str = "nightly.dump") -> None:
        """Runs the commands under this heading of the runbook's procedure."""
        assert "recover-database.md" in self.trial.runbook(PAGE), "the runbook has no step that recovers a database"
        section = self.trial.runbook("procedures/recover-database").split("## " + heading)[1].split("\n## ")[0]
        words = {"DATABASE": "shop", "OWNER": "app", "DUMP": dump, "COPY": self.host.path("previous"),
                 "/usr/lib/postgresql/VERSION/bin": self.server.programs}
        self.shell(re.sub("|".join(words), lambda word: words[word[0]], "\n".join(re.findall(r"(?m)^ {4,}(.+)", section))))

    def start_empty(self) -> None:
        self.host.stop("postgres")
        self.host.run("mv", "data", "previous")
        self.server = Postgres(self.host, hba=SCRAM)

    def mount(self, volume: str) -> None:
        self.host.stop("postgres")
        self.shell(f"mv data beside-{volume}; mv {volume} data")
        self.server.start()

    def lose(self) -> None:
        self.sql("drop schema public cascade", "create schema public")

    def do_routine_work(self) -> None:
        self.sql("delete from orders where n % 10 > 0", "vacuum full orders")

    def repair(self, dump: str = "nightly.dump") -> None:
        self.follow("Restore a dump", dump)
        assert self.sql("select count(*) from orders") == [(self.rows,)]

    def accept(self) -> None:
        self.trial.set_variable(self.trial.advice(f"{self.ACCEPTANCE}={ANY_TIME}"))

    def check_usual_series(self) -> None:
        assert self.trial.exporter.scrape().get("pg_up") == 1


class BusyShop:
    """The manual's role and file, with `keys` in the cluster's entry. Only `shop` has data, and a client keeps writing to it."""

    def __init__(self, trial: Trial, rows: int = 30000, hba: Sequence[str] = SCRAM, first: Sequence[str] = (), **keys: Any) -> None:
        self.trial, self.rows = trial, rows
        self.server = Postgres(trial.machine("db", "postgres"), hba=hba)
        self.server.sql("drop table writes", "alter role exporter connection limit 22", "create database shop owner app")
        self.server.sql(*first, dbname="shop")
        self.sql(MIGRATIONS)
        self.fill()
        self.server.writer(dbname="shop", interval_seconds=0.5)
        if trial.transient:
            keys["transient"] = trial.transient
        trial.watch(postgres_config(members_entry(self.server, **keys)))
        if "table_statistics" in keys:
            Client(lambda _: trial.exporter.get(f"/probe?target=shop/{self.server.name}"), interval_seconds=15)
        if not trial.transient:
            until("the first measurement", lambda: usual_size(trial, "shop"))

    def sql(self, *statements: str) -> list[tuple]:
        return self.server.sql(*statements, dbname="shop", user="app")

    def fill(self) -> None:
        self.sql(f"insert into t0 (name) select repeat(md5(n::text), 6) from generate_series(1, {self.rows}) n")

    def await_count(self) -> None:
        until("the rows are counted", lambda: usual_size(self.trial, "shop")["rows"])

    def reset(self) -> None:
        self.sql("drop schema public cascade; create schema public;" + MIGRATIONS)

    def drop(self) -> None:
        self.server.sql("drop database shop with (force)")

    def create_again(self) -> None:
        self.server.sql("create database shop owner app")
        self.sql(MIGRATIONS)

    def connection_check(self) -> str:
        """It fails unless the check succeeds."""
        exporter = self.trial.exporter
        program = next(word for word in exporter.host.services[exporter.service].command if word.endswith("-exporter"))
        return exporter.host.run(program, "--config.file=" + exporter.host.path(exporter.service + ".yml"), "--check-config=connect")


TABLE = Table("postgres-ha", "postgres", Shop)


@TABLE.add
def named_database_dropped(trial: Trial) -> None:
    shop = Shop(trial)
    shop.server.sql("drop database shop with (force)")
    trial.expect_page(PAGE, "database shop: no longer exists")
    trial.expect_lasting(PAGE, 120)  # PostgresNobodyLooking would have notified by then.
    shop.repair()
    trial.expect_end()


@TABLE.add
def other_database_dropped(trial: Trial) -> None:
    shop = Shop(trial, named="postgres")
    shop.server.sql("drop database shop")
    trial.expect_ticket(TICKET, "database shop: no longer exists")
    shop.accept()
    trial.expect_end()


@TABLE.add
def only_database_emptied(trial: Trial) -> None:
    Shop(trial, named="postgres", wiki_rows=0).lose()
    trial.expect_ticket(TICKET, "database shop: has lost nearly all of its data")


def reset_and_fill_again(shop: BusyShop) -> None:
    shop.await_count()
    shop.reset()
    shop.trial.expect_page(PAGE, "database shop: has lost nearly all of its data")
    shop.trial.expect_lasting(PAGE, 45)
    shop.fill()
    shop.trial.expect_end()


@TABLE.add
def first_set_up_reset(trial: Trial) -> None:
    shop = BusyShop(trial, database="shop")
    assert not re.search(r"database: shop|rows of database", shop.connection_check())
    reset_and_fill_again(shop)


@TABLE.add
def small_database_reset(trial: Trial) -> None:
    """The client soon writes more than 2 % of the rows."""
    shop = BusyShop(trial, rows=1000, database="shop")
    shop.await_count()
    with trial.exporter_stopped():
        shop.reset()
        shop.sql("insert into writes select generate_series(1, 50)")
    trial.expect_page(PAGE, "database shop: has less than half of its data")


@TABLE.add
def reset_spares_other_tables(trial: Trial) -> None:
    """The history of the migrations remains, and so does an extension's table with more rows than the application had."""
    spared = ("create schema kept", "create extension cube schema kept", "create table kept.migrations as select generate_series(1, 100)",
              "create table kept.coordinate_systems as select generate_series(1, 8500)", "alter extension cube add table kept.coordinate_systems")
    shop = BusyShop(trial, rows=3000, first=spared, database="shop")
    shop.await_count()
    shop.reset()
    trial.expect_page(PAGE, "database shop: has less than half of its data")


@TABLE.add
def applications_database_reset(trial: Trial) -> None:
    shop = BusyShop(trial, application=APPLICATION)
    assert "rows of database" not in shop.connection_check()
    reset_and_fill_again(shop)


@TABLE.add
def database_with_table_statistics_reset(trial: Trial) -> None:
    shop = BusyShop(trial, table_statistics=["shop"])
    assert "counted only while Prometheus scrapes" in shop.connection_check()
    reset_and_fill_again(shop)


@TABLE.add
def first_set_up_dropped(trial: Trial) -> None:
    BusyShop(trial, database="shop").drop()
    trial.expect_page(PAGE, "database shop: no longer exists")


@TABLE.add
def role_confined_to_postgres(trial: Trial) -> None:
    shop = BusyShop(trial, hba=("host shop exporter all reject", *SCRAM), database="shop")
    check = shop.connection_check()
    assert "connects to postgres instead" in check and "GRANT CONNECT" in check, check
    shop.drop()
    trial.expect_page(PAGE, "database shop: no longer exists")


@TABLE.add
def last_database_dropped(trial: Trial) -> None:
    shop = BusyShop(trial)
    assert "    database: shop\n" in shop.connection_check()
    shop.drop()
    trial.expect_page(PAGE, "database shop: no longer exists")
    shop.create_again()
    trial.expect_lasting(PAGE, 45)
    shop.fill()
    trial.expect_end()


@TABLE.add
def last_database_created_again(trial: Trial) -> None:
    shop = BusyShop(trial)
    with trial.exporter_stopped():
        shop.drop()
        shop.create_again()
    trial.expect_page(PAGE, "database shop: has less than half of its data")


@TABLE.add
def last_databases_dropped_together(trial: Trial) -> None:
    Shop(trial, named="postgres", rows=20, wiki_rows=20).server.sql("drop database wiki", "drop database shop")
    trial.expect_page(PAGE, "database shop: no longer exists")


@TABLE.add
def database_postgres_dropped(trial: Trial) -> None:
    server = Postgres(trial.machine("db", "postgres"), hba=SCRAM)
    server.sql("insert into writes select generate_series(1, 500)")
    server.writer(interval_seconds=0.5)
    trial.watch(None, [f"DATA_SOURCE_NAME=postgresql://app:{PASSWORD}@{server.address}/postgres?sslmode=disable"])
    until("the rows are counted", lambda: usual_size(trial, "postgres")["rows"])
    server.sql("drop database postgres with (force)", dbname="template1")
    trial.expect_page(PAGE, "database postgres: no longer exists")
    trial.expect_lasting(PAGE, 90)  # PostgresNobodyLooking would have notified by then.


@TABLE.add
def last_database_renamed(trial: Trial) -> None:
    shop = Shop(trial, named="postgres", wiki_rows=0)
    shop.server.sql("drop database wiki", "alter database shop rename to store")
    trial.expect_quiet()


@TABLE.add
def last_database_reloaded(trial: Trial) -> None:
    shop = BusyShop(trial)
    shop.drop()
    trial.tolerate(20)
    shop.create_again()
    shop.fill()
    trial.expect_quiet()


@TABLE.add
def counted_database_vacuumed(trial: Trial) -> None:
    shop = BusyShop(trial, table_statistics=["shop"])
    shop.await_count()
    shop.sql("delete from t0 where id % 10 > 0", "vacuum full t0")
    trial.expect_quiet()


@TABLE.add
def small_database_emptied(trial: Trial) -> None:
    shop = Shop(trial, rows=20)
    shop.lose()
    trial.expect_page(PAGE, shop.OBSERVATION)
    shop.repair()
    trial.expect_end()


@TABLE.add
def many_tables_truncated(trial: Trial) -> None:
    names = [f"t{number}" for number in range(150)]
    shop = Shop(trial, *(f"{table(name, 20)}; alter table {name} add primary key (n)" for name in names), rows=20)
    shop.sql("truncate " + ", ".join(names))
    trial.expect_page(PAGE, "database shop: has lost nearly all of its data")


@TABLE.add
def two_steps(trial: Trial) -> None:
    shop = Shop(trial, table("users", 800), table("settings", 80))
    shop.sql("drop table orders")
    trial.expect_quiet(45)
    shop.sql("drop table users")
    trial.expect_page(PAGE, "database shop: has lost nearly all of its data")


@TABLE.add
def hundredfold_bloat_vacuumed(trial: Trial) -> None:
    Shop(trial, "update orders set n = n;" * 99, rows=100).sql("vacuum full orders")
    trial.expect_quiet()


@TABLE.add
def tests_and_partitions_come_and_go(trial: Trial) -> None:
    def day(number: int) -> str:
        return f"{table(f'day{number}', 3000)}; alter table days attach partition day{number} for values in ({number})".replace(
            "select n,", f"select {number} as n,")

    shop = Shop(trial, "create table days (n int, repeat text) partition by list (n)", day(0), day(1), rows=1)
    for number in range(3):
        shop.create("tests", table("fixtures", 10000))
        shop.sql(f"drop table day{number}")
        trial.expect_quiet(35)
        shop.server.sql("drop database tests")
        shop.sql(day(number + 2))
        trial.expect_quiet(35)


@TABLE.add
def restored_into_new_cluster(trial: Trial) -> None:
    shop = Shop(trial)
    shop.shell("pg_dump -C shop >all.sql; pg_dump -C wiki >>all.sql")
    shop.start_empty()
    trial.tolerate(25)  # The operator takes a moment.
    shop.shell("psql -v ON_ERROR_STOP=1 -f all.sql")
    trial.expect_ticket(TICKET, "may come from an old dump")
    trial.expect_lasting(TICKET, 60)
    shop.accept()
    trial.expect_end()


@TABLE.add
def wrong_volume(trial: Trial) -> None:
    shop = Shop(trial)
    shop.start_empty()
    shop.create("shop", table("orders", 0))
    trial.expect_page(PAGE, "new system identifier")
    shop.mount("previous")
    trial.expect_end()


@TABLE.add
def recovered_from_saved_directory(trial: Trial) -> None:
    shop = Shop(trial, wiki_rows=0)
    shop.start_empty()
    shop.shell("mv previous/*.conf .; touch previous/standby.signal")  # So it is like the copy of a standby on Debian.
    trial.expect_page(PAGE, "database shop: no longer exists")
    shop.follow("Dump a saved data directory")
    shop.repair("saved.dump")
    trial.expect_ticket(TICKET, "may come from an old dump")
    until("the page has ended", lambda: trial.alerts() == {TICKET}, pause=2)


@TABLE.add
def older_copy(trial: Trial) -> None:
    shop = Shop(trial)
    shop.shell("pg_basebackup --no-sync --checkpoint=fast -D copy")
    before = shop.measured_bytes()
    shop.sql(table("later", ROWS))
    until("the exporter has seen the writes", lambda: shop.measured_bytes() > before + 7e6)
    shop.mount("copy")
    trial.expect_page(PAGE, "older data")
    shop.accept()
    trial.expect_end()


@TABLE.add
def password_changed(trial: Trial) -> None:
    shop = Shop(trial)
    shop.server.sql("alter role app password 'new'")
    shop.host.stop("postgres")
    until("the exporter sees the server down", lambda: trial.exporter.scrape().get("ha_open_outage_seconds") > 2)
    shop.server.start()
    trial.expect_page("PostgresNobodyLooking", "its password or rights have changed", seconds=300)


@TABLE.add
def declared_transient_afterwards(trial: Trial) -> None:
    Shop(trial).lose()
    trial.expect_page(PAGE, "transient")
    trial.set_variable(trial.advice("SENTINEL_TRANSIENT=shop"))
    trial.expect_end()


@TABLE.add
def empty_server_with_transient_queue(trial: Trial) -> None:
    trial.transient = "shop"
    shop = Shop(trial, wiki_rows=0)
    shop.start_empty()
    shop.create("shop", table("orders", 0))
    trial.expect_page(PAGE, "new system identifier")


@TABLE.add
def split_brain_cured(trial: Trial) -> None:
    """Both members are started by hand after a failover. The operator then fences the one with the newer timeline."""
    old, new = members = [trial.machine(name, "postgres") for name in "ab"]
    cluster = Cluster(members, [trial.machine("etcd")])
    cluster.start()
    trial.watch(postgres_config(cluster.exporter_entry()))
    old.stop("patroni")
    until("the standby is promoted", lambda: sql(new.address, "insert into writes values (1) returning 1"), 90)
    until("the exporter has seen that", lambda: trial.exporter.scrape().all("ha_last_failover_info", to=new.name))
    new.stop("patroni")
    for member in members:
        add_postgres(member, cluster.programs)
    trial.allowed |= {PAGE, "PostgresFailover", "PostgresSplitBrainOver", "PostgresStandbyMissing", "PostgresNoFailoverCandidate"}
    trial.expect_once("PostgresSplitBrain")
    new.stop("postgres")
    trial.expect_once(PAGE, 150)


@TABLE.add
def stale_standby_promoted(trial: Trial) -> None:
    """The standby is stopped, the primary fails, and the standby is started and promoted. Only the failover has lost data."""
    primary = Postgres(trial.machine("a", "postgres"))
    standby = Postgres(trial.machine("b", "postgres"), follows=primary)
    trial.watch(postgres_config(members_entry(primary, standby)))
    trial.allowed |= {PAGE, "PostgresFailover", "PostgresStandbyMissing", "PostgresNoFailoverCandidate", "PostgresNoLeader"}
    standby.host.stop("postgres")
    primary.sql(table("later", ROWS))
    trial.tolerate(15)
    primary.host.kill("postgres")
    standby.start()
    until("the exporter has seen the standby",
          lambda: trial.exporter.scrape().get("postgres_ha_member_state", member=standby.name, state="standby") == 1)
    standby.sql("select pg_promote()")
    trial.expect_once(PAGE)
    causes = {labels["cause"] for labels, _ in trial.exporter.scrape().all("ha_cause_info")}
    assert "writes_lost" in causes and "older_data" not in causes, causes


@TABLE.add
def rows_forgotten_in_crash(trial: Trial) -> None:
    """No table was ever analysed, and a clean-up has halved the size."""
    shop = Shop(trial, table("users", ROWS // 4))
    until("the rows are counted", lambda: usual_size(trial, "shop")["rows"] >= ROWS)
    shop.sql("drop table orders")
    await_survey(shop, tables=1)
    shop.host.kill("postgres")
    shop.server.start()
    await_survey(shop, rows=0)
    trial.expect_quiet(75)
    shop.lose()
    trial.expect_page(PAGE, shop.OBSERVATION)


@TABLE.add
def staging_table_dropped_after_crash(trial: Trial) -> None:
    """Only the staging table was analysed. The others have rows that the server has forgotten, until they are truncated."""
    shop = Shop(trial, table("staging", 2 * ROWS), "analyze staging")
    shop.host.kill("postgres")
    shop.server.start()
    await_survey(shop, rows=2 * ROWS)
    shop.sql("insert into orders values (0, 'after the crash')")
    with closing(connect(shop.server.address, dbname="shop")) as migration:
        migration.cursor().execute("begin; lock table orders")
        shop.sql("drop table staging")
        until("the status asks for ANALYZE", lambda: "run ANALYZE" in trial.status(), 90, pause=1)
    await_survey(shop, tables=1)
    assert "danger" not in trial.levels() and PAGE not in trial.alerts("pending") | trial.alerts()
    shop.sql("analyze")
    until("the status is good", trial.is_good, 60, pause=1)
    shop.sql("truncate orders")
    trial.expect_page(PAGE, "has lost nearly all of its data")


def await_unwatched(trial: Trial, words: str) -> None:
    """The ticket itself waits for ten minutes."""
    until(f"the status says {words}", lambda: words in trial.status(), 240, pause=2)
    until("the ticket is on its way", lambda: Shop.TICKET in trial.alerts("pending"), 90, pause=2)


@TABLE.add
def full_pool_keeps_the_count_out(trial: Trial) -> None:
    shop = BusyShop(trial, database="shop")
    shop.await_count()
    hold_sessions(shop.server.address, 1, user="app", dbname="shop")
    shop.server.sql("alter database shop connection limit 1")
    await_unwatched(trial, "cannot count its rows")
    shop.server.sql("alter database shop connection limit -1")
    trial.expect_end()


@TABLE.add
def scrape_cannot_count(trial: Trial) -> None:
    shop = BusyShop(trial, table_statistics=["shop"])
    shop.await_count()
    hold_sessions(shop.server.address, 1, user="app", dbname="shop")
    shop.server.sql("alter database shop connection limit 1")
    await_unwatched(trial, "cannot count its rows")


@TABLE.add
def unmeasured_database_hides_no_drop(trial: Trial) -> None:
    """A link that leads to itself fails each measurement of `archive`, as too many tables do."""
    shop = BusyShop(trial, database="shop")
    with trial.exporter_stopped():
        for name in "archive", "crm":
            shop.server.sql(f"create database {name}")
            shop.server.sql(table("people", ROWS), dbname=name)
        (oid,), = shop.server.sql("select oid from pg_database where datname = 'archive'")
        os.symlink("loop", shop.server.host.path(f"data/base/{oid}/loop"))
        os.remove(*glob.glob(trial.exporter.host.path(trial.exporter.service + "/*.json")))
    await_unwatched(trial, "cannot measure the size")
    shop.server.sql("drop database crm")
    trial.expect_ticket(TICKET, "database crm: no longer exists")


@TABLE.add
def query_keeps_failing(trial: Trial) -> None:
    shop = BusyShop(trial)
    shop.server.sql("revoke execute on function pg_blocking_pids from public")
    await_unwatched(trial, "locks and connections")


# The rest of the manual's table.

def add_tables(count: int) -> str:
    return "".join(f"create table new{number} (n int);" for number in range(count))


def await_survey(shop: Shop, **size: int) -> None:
    def is_seen() -> bool:
        histories = json.loads(shop.state_file())["data"]["databases"]["histories"]
        return any(each["name"] == "shop" and size.items() <= each["present"].items() for each in histories)

    until(f"the exporter has seen {size}", is_seen, 90, pause=1)


@TABLE.add
def manual_partitions_added_after_clean_up(trial: Trial) -> None:
    shop = Shop(trial, table("customers", 100))
    shop.sql("delete from orders where n > 2000", "vacuum analyze")
    shop.sql("create table visits (month int) partition by list (month);" + "".join(
        f"create table visits{month} partition of visits for values in ({month});" for month in range(12)))
    await_survey(shop, tables=14)
    trial.expect_quiet()


@TABLE.add
def manual_reset_adds_many_tables(trial: Trial) -> None:
    """Its seed has a tenth of the rows."""
    shop = Shop(trial, table("users", 10), table("migrations", 10))
    shop.sql(f"drop table orders, users; {table('orders', ROWS // 10)};" + add_tables(20))
    trial.expect_page(PAGE, "database shop: has less than half")


@TABLE.add
def manual_partitions_rotated_slowly(trial: Trial) -> None:
    shop = Shop(trial, *(table(f"day{number}", 1000) for number in range(4)), rows=1000)
    shop.sql("drop table day0, day1, day2, day3")
    await_survey(shop, tables=1)
    shop.sql(add_tables(4))
    trial.expect_ticket(TICKET, "database shop: has less than half")


@TABLE.add
def manual_main_table_dropped(trial: Trial) -> None:
    shop = Shop(trial, table("users", ROWS // 10))
    shop.sql("drop table orders")
    await_survey(shop, tables=1)
    trial.expect_quiet()


@TABLE.add
def manual_rows_deleted(trial: Trial) -> None:
    """A client's new row at the end of the file keeps VACUUM from shrinking it."""
    shop = Shop(trial)
    shop.sql("delete from orders; insert into orders values (0, repeat('x', 1000))", "vacuum analyze orders")
    trial.expect_quiet()


@TABLE.add
def manual_few_rows_truncated(trial: Trial) -> None:
    Shop(trial, rows=100).sql("truncate orders")
    trial.expect_quiet()


@TABLE.add
def manual_second_loss(trial: Trial) -> None:
    shop = Shop(trial)
    shop.lose()
    trial.expect_page(PAGE, shop.OBSERVATION)
    shop.server.sql("drop database shop with (force)")
    trial.expect_once(PAGE, 130)


@TABLE.ordinary("", expects=PAGE)
def manual_restored_slowly(trial: Trial) -> None:
    """The restore begins at once, with the schema."""
    Shop(trial).shell("dropdb -f shop; createdb -O app shop; pg_restore --schema-only -d shop nightly.dump")
    trial.tolerate(100)


@TABLE.ordinary("shop", expects=PAGE)
def queue_drains(trial: Trial) -> None:
    """The backlog is the exporter's first measurement."""
    Shop(trial).sql("truncate orders")


@TABLE.ordinary("shop")
def queue_backlog(trial: Trial) -> None:
    shop = Shop(trial, rows=0)
    shop.sql(table("jobs", ROWS))
    trial.tolerate(270)
    shop.sql("truncate jobs")


@TABLE.ordinary("shop", expects=PAGE)
def nightly_import(trial: Trial) -> None:
    shop = Shop(trial)
    shop.sql("truncate orders")
    trial.tolerate(90)
    shop.sql("drop table orders", table("orders", ROWS))


@TABLE.ordinary("shop")
def reload_within_40s(trial: Trial) -> None:
    shop = Shop(trial)
    shop.shell("dropdb -f shop; sleep 15; createdb -O app shop; sleep 22; pg_restore -d shop nightly.dump")


@TABLE.ordinary("shop", expects=TICKET)
def migration_drops_a_column(trial: Trial) -> None:
    shop = Shop(trial, table("files", ROWS // 2).replace("30", "60"), named="postgres", rows=0, wiki_rows=0)
    shop.sql("alter table files drop repeat", "vacuum full files")


@TABLE.ordinary("preview*", expects=TICKET)
def preview_dropped(trial: Trial) -> None:
    shop = Shop(trial)
    shop.server.sql("alter database wiki rename to preview17")
    until("the exporter has seen the name", lambda: "wiki" not in shop.state_file())
    shop.server.sql("drop database preview17")


@TABLE.ordinary("shop", expects=TICKET)
def cache_emptied_by_crash(trial: Trial) -> None:
    shop = Shop(trial, table("cache", ROWS).replace("table", "unlogged table"), named="postgres", rows=0, wiki_rows=0)
    shop.host.kill("postgres")
    shop.server.start()


@TABLE.ordinary("*", expects=PAGE)
def staging_deployed_anew(trial: Trial) -> None:
    shop = Shop(trial)
    shop.start_empty()
    shop.create("shop", table("orders", 0))
