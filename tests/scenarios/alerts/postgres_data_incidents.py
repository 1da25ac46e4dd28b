"""Set-ups in which PostgreSQL's data vanishes or is damaged, and the routine work that looks most like that."""
import contextlib
import glob
import json
import pathlib
from typing import Any, Iterator

from rig.postgres import PASSWORD, Postgres, initdb, members_entry, postgres_config
from rig.waiting import repeat, until
from scene import Scene, setup

LOST, TICKET = "PostgresDataLost", "PostgresNeedsAttention"
ANY_TICKET = TICKET + " PostgresDataMayBeLost"
SCRAM = ("local all all trust", "host all all all scram-sha-256", "host replication all all scram-sha-256")
ORDERS = "create table orders as select generate_series(1, 200000) as number"  # It takes 7 MB.
EMPTY_SECONDS = 90  # An empty server is given 45 s for a restore to begin.


def shop(scene: Scene) -> Postgres:
    server = Postgres(scene.machine("db1", "postgres"), hba=SCRAM)
    server.sql(ORDERS)
    return server


def state_files(scene: Scene) -> list[pathlib.Path]:
    exporters = filter(None, (scene.exporter, scene.restarted))
    return [pathlib.Path(path) for each in exporters for path in glob.glob(each.host.path(each.service + "/*.json"))]


def watch(scene: Scene, *servers: Postgres, role: str = "exporter", **keys: Any) -> None:
    """Returns once the exporter has saved how much data the leader has."""
    config = postgres_config(members_entry(*servers, query_timeout="2s", **keys), login={"user": role})
    scene.watch("postgres-ha", config, servers[0].writer(persistent=False))
    until("the size is saved", lambda: json.loads(state_files(scene)[0].read_text())["data"]["expected"]["size"])


@contextlib.contextmanager
def exporter_stopped(scene: Scene) -> Iterator[None]:
    scene.exporter.stop()
    yield
    scene.exporter.start()


def start_empty(server: Postgres) -> None:
    """The new server has the roles and the empty table of an init script."""
    server.host.stop("postgres")
    server.host.run("mv", "data", "previous")
    Postgres(server.host, hba=SCRAM)


def start_empty_with_new_version(scene: Scene, server: Postgres) -> None:
    """Only one version may be installed, so the exporters are made to remember a lower one."""
    with exporter_stopped(scene):
        start_empty(server)
        for path in state_files(scene):
            state = json.loads(path.read_text())
            state["data"]["expected"]["major_version"] -= 1
            path.write_text(json.dumps(state))


def causes(scene: Scene) -> set[str]:
    return {labels["cause"] for labels, _ in scene.exporter.scrape().all("ha_cause_info")}


@setup(pages=LOST, cause="new_cluster", says="new system identifier", up=1, seconds=EMPTY_SECONDS)
def pg_data_empty_volume(scene: Scene) -> None:
    """The container is recreated with a wrong volume, and its init script creates the roles again."""
    server = shop(scene)
    watch(scene, server)
    start_empty(server)


@setup(pages=LOST, cause="new_cluster foreign", up=1, seconds=EMPTY_SECONDS)
def pg_data_empty_beside_standby(scene: Scene) -> None:
    """The primary comes back empty while the exporter is stopped, and its standby has the last copy."""
    leader = shop(scene)
    watch(scene, leader, Postgres(scene.machine("db2", "postgres"), follows=leader, hba=SCRAM))
    with exporter_stopped(scene):
        start_empty(leader)


@setup(pages="PostgresNobodyLooking", cause="denied", says="gone with the data", up=None, served=False, seconds=60)
def pg_data_role_gone(scene: Scene) -> None:
    """The server comes back empty, without the roles that were made by hand."""
    server = shop(scene)
    watch(scene, server)
    scene.data_has_vanished = lambda: True
    server.host.stop("postgres")
    server.host.run("mv", "data", "previous")
    until("the exporter sees the server down", lambda: scene.exporter.scrape().get("ha_open_outage_seconds") > 2)
    initdb(server.host, server.programs, options=["--pwfile=" + server.host.write("password", PASSWORD)])
    server.configure({}, SCRAM)
    server.start()


@setup(pages=LOST, cause="older_data", up=1, seconds=30)
def pg_data_older_copy(scene: Scene) -> None:
    """The volume is restored from a copy while the exporter is stopped."""
    server = Postgres(scene.machine("db1", "postgres"))
    server.host.stop("postgres")
    server.host.run("cp", "-a", "data", "copy")
    server.start()
    server.sql(ORDERS)
    watch(scene, server)
    with exporter_stopped(scene):
        server.host.stop("postgres")
        server.host.run("sh", "-c", "mv data previous && mv copy data")
        server.start()


@setup(pages=LOST, cause="empty_upgrade", up=1, seconds=EMPTY_SECONDS)
def pg_data_empty_upgrade(scene: Scene) -> None:
    """The image of a new major version starts with an empty directory. The exporter's role has no privileges."""
    server = shop(scene)
    watch(scene, server, role="visitor")
    start_empty_with_new_version(scene, server)


@setup(up=1, quiet=ANY_TICKET, seconds=30)
def pg_data_dump_and_restore(scene: Scene) -> None:
    """A new major version starts empty, and the dump is restored a little later."""
    server = shop(scene)
    watch(scene, server)
    scene.data_has_vanished = lambda: "upgrade_running" in causes(scene)
    start_empty_with_new_version(scene, server)
    until("the exporter waits for the data", scene.data_has_vanished)
    server.sql(ORDERS)
    until("the exporter sees the data", lambda: not scene.data_has_vanished())


@setup(pages=LOST, cause="size_collapsed", up=1, seconds=110)
def pg_data_dropped(scene: Scene) -> None:
    """A script drops the application's only large table."""
    server = shop(scene)
    watch(scene, server, database="postgres")
    server.sql("drop table orders")


@setup(up=1, quiet=ANY_TICKET, seconds=110)
def pg_data_clean_up(scene: Scene) -> None:
    """Four fifths of the rows are deleted, the table is rewritten, and the server is restarted."""
    server = shop(scene)
    watch(scene, server)
    server.sql("delete from orders where number % 5 > 0", "vacuum full orders")
    server.host.restart("postgres")


def with_damaged_page(scene: Scene) -> Postgres:
    server = shop(scene)
    ((path,),) = server.sql("select pg_relation_filepath('orders')")
    server.host.stop("postgres")
    # Checksums are already on from version 18 on.
    server.host.run("sh", "-c", f"{server.programs}/pg_checksums --no-sync --enable data || true")
    with open(server.host.path("data/" + path), "r+b") as table:
        table.seek(5000)
        table.write(b"damaged")
    server.start()
    return server


@setup(warns=TICKET, cause="checksum_failures", up=1, seconds=100)
def pg_data_damaged_page(scene: Scene) -> None:
    """The application keeps reading a page whose checksum is wrong."""
    server = with_damaged_page(scene)
    watch(scene, server)
    repeat(lambda: server.sql("select count(*) from orders"), pause=2)


@setup(up=1, quiet=TICKET, seconds=30)
def pg_data_repaired_page(scene: Scene) -> None:
    """A damaged page was repaired before the exporter was installed, and the server still counts it."""
    server = with_damaged_page(scene)
    server.sql("set zero_damaged_pages = on", "vacuum full orders")
    until("the failure is counted", lambda: server.sql("select sum(checksum_failures) from pg_stat_database")[0][0])
    watch(scene, server)
