"""Real dumps of PostgreSQL in a folder. The exporter has its default settings, and no run reports its end."""
import datetime
import functools
import glob
import os
import re
import threading
import time
import uuid
from typing import Any, Sequence

import yaml

from rig.postgres import Postgres
from rig.waiting import repeat, until
from table import ANY_TIME, Store, Table
from trial import Trial

DAY_SECONDS = 86400
SETTLED = 0.005  # So many days ago, a file is old enough to be read whatever its size.
GRACE_SECONDS = 3600
ROWS = 5000
TICKET = "BackupDataMayBeLost"
GZIP, ZSTD, CUSTOM = ("| gzip", ".sql.gz"), ("| zstd -q", ".sql.zst"), ("-Fc", ".dump")
FORMATS = [("-Ft", ".tar"), ("--column-inserts", ".sql"), ("-Fc -Z0", ".dump"), CUSTOM,
           (">$PGDATABASE.sql; python3 -m zipfile -c $PGDATABASE.zip $PGDATABASE.sql; cat $PGDATABASE.zip", ".zip"), ZSTD]
SERVERS: list[Postgres] = []  # The cases share one, and each has a database in it.
SERVER_LOCK = threading.Lock()


def shared_server(trial: Trial) -> Postgres:
    with SERVER_LOCK:
        if not SERVERS:
            SERVERS.append(Postgres(trial.machine("db", "postgres")))
        return SERVERS[0]


class Dumps(Store):
    """A nightly job, whose next run is due now."""
    PAGE = "BackupFailed"
    TICKET = "BackupNeedsAttention"
    OBSERVATION = "it has shrunk from"
    ACCEPTANCE = "SENTINEL_ACCEPT_SIZES_UNTIL"

    def __init__(self, trial: Trial, form: tuple[str, str] = GZIP, names: Sequence[str] = ("orders_{time}",), tables: int = 0,
                 import_nights: int = 0) -> None:
        super().__init__(trial)
        self.form, self.names, self.database = form, names, trial.name
        self.server = shared_server(trial)
        with SERVER_LOCK:
            self.server.sql(f'create database "{self.database}"')
        self.folder = self.server.host.path(self.database)
        self.sql = functools.partial(self.server.sql, dbname=self.database)
        self.fill("orders", ROWS)
        for number in range(tables):
            self.sql(f"create table t{number} (id serial primary key, name text unique)")
        for days_ago in range(4 + import_nights, 0, -1):
            if days_ago == import_nights:
                self.fill("import", 20 * ROWS)
            self.back_up(days_ago)
        trial.watch(None, [f"BACKUP_DIRECTORY={self.folder}", "BACKUP_FILES=**"])

    def shell(self, script: str) -> None:
        self.server.host.run("env", f"PGHOST={self.server.address}", "PGUSER=postgres", f"PGDATABASE={self.database}",
                             "bash", "-eo", "pipefail", "-c", script)

    def fill(self, table: str, rows: int) -> None:
        self.sql(f"create table {table} as select n, md5(n::text) from generate_series(1, {rows}) n")

    def back_up(self, days_ago: float = 0) -> None:
        start = int(time.time() - days_ago * DAY_SECONDS)
        options, ending = self.form
        for name in self.names:
            path = f"{self.folder}/{name.format(time=start, uuid=uuid.uuid4())}{ending}"
            self.shell(f"mkdir -p {os.path.dirname(path)}; (pg_dump {options}) >{path}")
            if days_ago:
                os.utime(path, (start, start))

    def lose(self, rows: int = ROWS) -> None:
        self.sql(f"delete from orders where n <= {rows}")
        self.back_up()

    def do_routine_work(self) -> None:
        self.form = ZSTD
        self.lose(ROWS // 3)

    def repair(self) -> None:
        file = max(name for name in os.listdir(self.folder) if os.path.getmtime(f"{self.folder}/{name}") < time.time() - DAY_SECONDS / 2)
        if self.trial.exporter.pid:
            self.trial.advice(re.escape(file))
        copy, create, from_sql, from_custom, exchange = re.findall(r"^ {7}(\S.*)", self.trial.runbook("procedures/restore-dump"), re.M)
        script = "\n".join([copy, create, from_custom if file.endswith(".dump") else from_sql, exchange])
        for word, value in {"FOLDER": self.folder, "FILE": file, "OWNER": "postgres", "DATABASE": self.database}.items():
            script = script.replace(word, value)
        with SERVER_LOCK:
            self.shell('unset PGDATABASE; sudo() { "${@:3}"; }\n' + script)  # The shell already runs as postgres.
            self.server.sql("drop database damaged")
        assert self.sql("select count(*) from orders") == [(ROWS,)], "the data is not back"
        self.back_up()

    def expect_page_until_repair(self) -> None:
        self.lose()
        self.trial.expect_page(self.PAGE, self.OBSERVATION)
        self.repair()
        self.trial.expect_end()


class ServerDumps:
    """A nightly job that dumps each database of its case. It has run on three nights."""

    def __init__(self, trial: Trial, *databases: str) -> None:
        self.trial, self.server = trial, shared_server(trial)
        self.folder = self.server.host.path(trial.name)
        self.server.host.run("mkdir", "-p", self.folder + "/daily")
        for database in databases:
            self.create(database)
        # The grace period of tonight's run ends two minutes from now.
        self.tonight = int(time.time()) - GRACE_SECONDS + 120
        for days_ago in (3, 2, 1):
            self.run(self.tonight - days_ago * DAY_SECONDS)

    def quoted(self, database: str) -> str:
        return f'"{self.trial.name}:{database}"'

    def create(self, database: str, rows: int = ROWS) -> None:
        with SERVER_LOCK:
            self.server.sql(f"create database {self.quoted(database)}")
        self.sql(database, f"create table data as select n, md5(n::text) from generate_series(1, {rows}) n")

    def drop(self, database: str) -> None:
        self.server.sql(f"drop database {self.quoted(database)}")

    def sql(self, database: str, statement: str) -> None:
        self.server.sql(statement, dbname=f"{self.trial.name}:{database}")

    def run(self, start: int, without: str = "") -> None:
        for full_name, in self.server.sql("select datname from pg_database order by 1"):
            case, _, database = full_name.partition(":")
            if case != self.trial.name or database == without:
                continue
            path = f"{self.folder}/daily/db_{database}_{start}.sql.gz"
            self.server.host.run("bash", "-eo", "pipefail", "-c", f"pg_dump -h {self.server.address} -U postgres {full_name} | gzip >{path}")
            os.utime(path, (start, start))

    def watch(self) -> None:
        self.trial.watch(None, [f"BACKUP_DIRECTORY={self.folder}", "BACKUP_FILES=**"])

    def run_tonight(self, without: str = "") -> None:
        """Returns once a database that the run lacks is overdue."""
        self.run(self.tonight, without)
        self.watch()
        self.trial.tolerate(self.tonight + GRACE_SECONDS - time.time() - 3)


class ManualsJob(ServerDumps):
    """The set-up that the manual shows first, with a star for the database. The job has run three times, and clients keep writing."""
    INTERVAL_SECONDS = 6 * 3600
    ROLES = "globals"

    def __init__(self, trial: Trial, rows: dict[str, int], dump: str = "pg_dump $1 | gzip", ending: str = ".sql.gz",
                 layout: str = "{}_%Y%m%d_%H%M%S") -> None:
        """`rows` has the databases. It may also have ROLES."""
        self.trial, self.server, self.databases = trial, shared_server(trial), list(rows)
        self.folder, self.dump, self.layout = self.server.host.path(trial.name), dump, layout + ending
        self.entry: dict[str, Any] = {"name": "orders", "files": {"names": self.layout.format("*")},
                                      "places": [{"name": "disk", "directory": self.folder + "/"}]}
        for database in set(rows) - {self.ROLES}:
            self.create(database, rows[database])
            if rows[database]:
                repeat(functools.partial(self.sql, database, "insert into data values (0)"), pause=3)
        self.tonight = (int(time.time()) - GRACE_SECONDS + 180) // 60 * 60
        due = time.localtime(self.tonight)
        self.entry["schedule"] = {"cron": f"{due.tm_min} {due.tm_hour % 6}-23/6 * * *"}
        for runs_ago in (3, 2, 1):
            self.run(self.tonight - runs_ago * self.INTERVAL_SECONDS)

    def run(self, start: int, without: str = "") -> None:
        for database in self.databases:
            if database != without:
                self.write(database, start, time.strftime(self.layout.format(database), time.localtime(start)))

    def write(self, database: str, start: int, name: str) -> None:
        dump = self.dump.replace("pg_dump $1", "pg_dumpall -g") if database == self.ROLES else self.dump
        script = f"mkdir -p $(dirname $2); {dump}{'' if '$2' in dump else ' >$2'}; find $2 -exec touch -d @{start + 5} {{}} +"
        self.server.host.run("env", f"PGHOST={self.server.address}", "PGUSER=postgres", "bash", "-eo", "pipefail", "-c", script,
                             "dump", f"{self.trial.name}:{database}", f"{self.folder}/{name}")

    def watch(self) -> None:
        self.trial.watch({"backups": [self.entry]})

    def add_line(self, line: str) -> None:
        self.entry |= yaml.load(line, yaml.BaseLoader)
        self.trial.exporter.reload({"backups": [self.entry]})

    def metric(self, name: str) -> Any:
        return self.trial.exporter.scrape().get(name)

    def stop_dumping_orders(self) -> None:
        self.run_tonight(without="orders")
        self.trial.allowed.add(TICKET)
        self.trial.expect_page("BackupMissed", "overdue")
        self.trial.advice(r"orders(/toc.dat)?\. Its last backup is")
        for name in ("backup_last_success_timestamp_seconds", "backup_recovery_point_timestamp_seconds"):
            assert (self.metric(name) or 0) < self.tonight - self.INTERVAL_SECONDS + 60, f"{name} counts a run without orders"

    def rotate_orders_away(self) -> None:
        self.server.host.run("rm", "-r", *glob.glob(f"{self.folder}/**/orders*", recursive=True))
        self.trial.expect_page("BackupNoneLeft")
        self.trial.advice(r"orders(/toc.dat)?\. None of its backups is left")
        assert self.metric("backup_restorable") == 0 and not self.metric("backup_recovery_point_timestamp_seconds")

    def dump_all_again(self) -> None:
        self.run(int(time.time() - SETTLED * DAY_SECONDS))
        self.trial.expect_end()


TABLE = Table("backup-status", "backup", Dumps)


@TABLE.add
def lost_with_new_compression(trial: Trial) -> None:
    dumps = Dumps(trial)
    dumps.form = ZSTD
    dumps.expect_page_until_repair()


@TABLE.add
def lost_with_new_format(trial: Trial) -> None:
    dumps = Dumps(trial)
    dumps.form = CUSTOM
    dumps.expect_page_until_repair()


@TABLE.add
def lost_with_uuid(trial: Trial) -> None:
    dumps = Dumps(trial, names=["orders_{time}-{uuid}"])
    dumps.names = ["orders_{time}-1b9d6bcd-cdfa-4b2d-9b5d-ab8dfbbd4bed"]
    dumps.lose()
    trial.expect_page(dumps.PAGE, dumps.OBSERVATION)


@TABLE.add
def lost_with_new_name(trial: Trial) -> None:
    job = ServerDumps(trial, "orders")
    job.drop("orders")
    job.create("shop", rows=0)
    job.run_tonight()
    trial.expect_page("BackupMissed", "overdue")
    trial.expect_once(TICKET)
    trial.advice(r"db_orders\. Its last backup is")


@TABLE.add
def tenant_not_dumped(trial: Trial) -> None:
    """A new tenant begins in the same night."""
    job = ServerDumps(trial, "tenant1", "tenant2")
    job.create("tenant3")
    job.run_tonight(without="tenant2")
    trial.expect_ticket(TICKET, "db_tenant2 is no longer dumped")
    job.run(int(time.time() - SETTLED * DAY_SECONDS))
    trial.expect_end()


WITH_ROLES = {"orders": ROWS, ManualsJob.ROLES: 0}
WITH_EMPTY = {"empty": 0, "orders": ROWS}
LAST_DATABASE_JOBS = {
    "roles": (WITH_ROLES,),
    "roles_in_folders": ({"orders": 3, ManualsJob.ROLES: 0}, "pg_dump $1 | zstd -q", ".sql.zst", "%Y%m%d_%H%M%S/{}"),
    "encrypted_roles": (WITH_ROLES, "pg_dump $1 | gzip | openssl enc -aes-256-cbc -pbkdf2 -pass pass:key", ".sql.gz.enc"),
    "empty_custom_dump": (WITH_EMPTY, "pg_dump -Fc $1", ".dump"),
    "empty_directory_dump": (WITH_EMPTY, "pg_dump -Fd -f $2 $1", ""),
    "empty_tar_dump": (WITH_EMPTY, "pg_dump -Ft --inserts $1 | xz -0", ".tar.xz"),
}


def lose_last_database(job: ManualsJob) -> None:
    job.stop_dumping_orders()
    job.rotate_orders_away()
    job.dump_all_again()


for rest, arguments in LAST_DATABASE_JOBS.items():
    TABLE.add(lambda trial, arguments=arguments: lose_last_database(ManualsJob(trial, *arguments)), f"only_{rest}_left")


@TABLE.add
def only_queue_left(trial: Trial) -> None:
    job = ManualsJob(trial, {"orders": ROWS, "jobs": ROWS})
    job.entry["transient"] = ["jobs"]
    lose_last_database(job)


@TABLE.add
def only_roles_left_accepted(trial: Trial) -> None:
    job = ManualsJob(trial, WITH_ROLES)
    job.stop_dumping_orders()
    job.rotate_orders_away()
    job.add_line(trial.advice(f"accept_sizes_until: {ANY_TIME}"))
    trial.expect_end()


@TABLE.add
def only_roles_left_without_state(trial: Trial) -> None:
    job = ManualsJob(trial, WITH_ROLES)
    job.run(job.tonight)
    job.watch()
    with trial.exporter_stopped():
        job.server.host.run("rm", *glob.glob(f"{job.folder}/orders*"))
        job.entry["name"] = "shop"  # The state of a backup goes by its name.
        trial.exporter.write_config({"backups": [job.entry]})
    trial.advice("No dump of shop has any data")
    trial.allowed.add("BackupNeedsAttention")
    trial.tolerate(120)
    job.dump_all_again()


@TABLE.add
def backup_of_only_roles(trial: Trial) -> None:
    job = ManualsJob(trial, {ManualsJob.ROLES: 0})
    job.entry["files"] = {"names": job.layout.format(job.ROLES)}
    job.run_tonight()
    trial.expect_quiet()


@TABLE.add
def small_tenant_goes_on(trial: Trial) -> None:
    job = ManualsJob(trial, WITH_ROLES | {"wiki": 1})
    job.run_tonight(without="orders")
    trial.expect_ticket(TICKET, "orders is no longer dumped")
    trial.tolerate(90)
    job.dump_all_again()


@TABLE.add
def end_of_summer_time(trial: Trial) -> None:
    job = ManualsJob(trial, {"orders": ROWS})
    job.entry["files"] = {"names": "orders_%FT%T*.sql.gz"}
    for runs_ago, offset_hours in ((4, 2), (3, 2), (2, 2), (1, 1), (0, 1)):
        start = job.tonight - runs_ago * job.INTERVAL_SECONDS
        written = datetime.datetime.fromtimestamp(start, datetime.timezone(datetime.timedelta(hours=offset_hours)))
        job.write("orders", start, f"orders_{written.isoformat()}.sql.gz")
    job.watch()
    trial.expect_quiet()


def end_with_advice(trial: Trial, advice: str) -> None:
    job = ServerDumps(trial, "orders", "my-app")
    job.drop("my-app")
    job.run_tonight()
    trial.expect_ticket(TICKET, "db_my-app is no longer dumped")
    trial.set_variable(trial.advice(advice))
    trial.expect_end()


TABLE.add(lambda trial: end_with_advice(trial, f"{Dumps.ACCEPTANCE}={ANY_TIME}"), "drop_accepted")
TABLE.add(lambda trial: end_with_advice(trial, r"SENTINEL_TRANSIENT=\S+"), "drop_made_transient")


@TABLE.ordinary(transient="jobs", expects=Dumps.PAGE)
def empty_queue(trial: Trial) -> None:
    job = ServerDumps(trial, "orders", "jobs")
    job.watch()
    job.sql("jobs", "delete from data")
    job.run(int(time.time()))


@TABLE.ordinary(transient="preview*", expects=TICKET)
def dropped_preview(trial: Trial) -> None:
    job = ServerDumps(trial, "orders", "preview17")
    job.drop("preview17")
    job.create("preview18", rows=0)
    job.run_tonight()


@TABLE.ordinary(transient="my-app", expects=TICKET)
def renamed(trial: Trial) -> None:
    job = ServerDumps(trial, "orders", "my-app")
    job.server.sql(f"alter database {job.quoted('my-app')} rename to {job.quoted('shop')}")
    job.run_tonight()


@TABLE.ordinary(transient="orders")
def migration(trial: Trial) -> None:
    """The rows move to a new table."""
    job = ServerDumps(trial, "orders")
    job.watch()
    job.sql("orders", "create table data_v2 as select *, false as paid from data; drop table data")
    job.run(int(time.time() - SETTLED * DAY_SECONDS))


@TABLE.add
def lost_among_many_tables(trial: Trial) -> None:
    Dumps(trial, CUSTOM, tables=150).expect_page_until_repair()


@TABLE.add
def mostly_lost(trial: Trial) -> None:
    dumps = Dumps(trial)
    dumps.lose(ROWS * 3 // 4)
    trial.expect_ticket(TICKET, "has shrunk from")
    dumps.repair()
    trial.expect_end()


@TABLE.add
def same_data_in_each_format(trial: Trial) -> None:
    """Each database changes from one format to the next."""
    dumps = Dumps(trial, tables=50)
    for days_ago, forms in ((1, FORMATS[:-1]), (SETTLED, FORMATS[1:])):
        for letter, dumps.form in zip("vwxyz", forms):
            dumps.names = [letter + "_{time}"]
            dumps.back_up(days_ago)
    trial.expect_quiet()


@TABLE.ordinary(transient="orders", expects=TICKET)
def import_dropped(trial: Trial) -> None:
    dumps = Dumps(trial, import_nights=3)
    dumps.sql("drop table import")
    dumps.back_up(SETTLED)


@TABLE.add
def accepted_for_all_folders(trial: Trial) -> None:
    names = [folder + "/orders_{time}" for folder in ("daily", "weekly", "monthly")]
    dumps = Dumps(trial, names=names)
    dumps.names = names[:1]
    dumps.lose()
    trial.expect_page(dumps.PAGE, dumps.OBSERVATION)
    trial.set_variable(trial.advice(f"{dumps.ACCEPTANCE}={ANY_TIME}"))
    trial.expect_end()
    dumps.names = names[1:]
    dumps.back_up()
    trial.expect_quiet(60)


# The rest of the manual's table.

@TABLE.add
def manual_smaller_part_lost(trial: Trial) -> None:
    dumps = Dumps(trial)
    dumps.sql(f"delete from orders where n <= {ROWS * 2 // 5}")
    dumps.back_up(SETTLED)
    trial.expect_quiet()


@TABLE.add
def manual_standby_has_stopped_replaying(trial: Trial) -> None:
    """It has its own servers, because it dumps from a standby."""
    primary = Postgres(trial.machine("primary", "postgres"))
    primary.sql(f"insert into writes select generate_series(1, {ROWS})")
    standby = Postgres(trial.machine("standby", "postgres"), follows=primary)
    standby.sql("select pg_wal_replay_pause()")
    until("the replay has paused", lambda: standby.sql("select pg_get_wal_replay_pause_state()") == [("paused",)])
    folder = standby.host.path("dumps")
    for days_ago in (3, 2, 1, SETTLED):
        primary.sql(f"insert into writes select max(number) + generate_series(1, {ROWS}) from writes")
        start = int(time.time() - days_ago * DAY_SECONDS)
        path = f"{folder}/orders_{start}.sql"
        standby.host.run("sh", "-ec", f"mkdir -p {folder}; pg_dump -h {standby.address} -U postgres -f {path}; touch -d @{start} {path}")
    assert standby.sql("select count(*) from writes") == [(ROWS,)]
    trial.watch(None, [f"BACKUP_DIRECTORY={folder}", "BACKUP_FILES=**"])
    trial.expect_quiet()


@TABLE.add
def manual_second_loss(trial: Trial) -> None:
    job = ServerDumps(trial, "orders", "wiki")
    job.watch()
    job.sql("orders", "delete from data")
    job.run(int(time.time()) - 10)
    trial.expect_page(Dumps.PAGE, Dumps.OBSERVATION)
    job.sql("wiki", "delete from data")
    job.run(int(time.time()))
    trial.expect_page(Dumps.PAGE)
    assert any(each.alert == Dumps.PAGE and "wiki" in each.text for each in trial.notifications()), "no page names the second database"
