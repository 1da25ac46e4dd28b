"""Backups that lose data, hang or collide, each beside the healthy system that looks most like it."""
import os
import re
import time

from printed_steps import await_text
from rig import ROOT
from rig.postgres import Postgres
from rig.waiting import until
from scene import Scene, reports_of, setup

DAY_SECONDS = 86400
LAST_NIGHT = 9
DUMP = "pg_dump -h db1 -U postgres"
WRAPPER = "sentinel-backup-run"
TICKETS = "BackupDataMayBeLost BackupNeedsAttention BackupDiskRoom BackupPlaceUnreadable"


def fill(server: Postgres, table: str, rows: int) -> None:
    server.sql(f"create table {table} as select md5(n::text) from generate_series(1, {rows}) n")


def start_server(scene: Scene, **settings: str) -> Postgres:
    server = Postgres(scene.machine("db1", "postgres"), settings)
    fill(server, "orders", 5000)
    os.mkdir(scene.observer.path("dumps"))
    # The wrapper runs as postgres too, who may be unable to enter the source tree.
    with open(f"{ROOT}/packaging/{WRAPPER}", encoding="utf-8") as wrapper:
        server.host.write(WRAPPER, wrapper.read(), 0o755)
    server.host.run("mkdir", "reports")
    return server


def wrapped(server: Postgres, *command: str) -> list[str]:
    return ["env", "SENTINEL_REPORTS=" + server.host.path("reports"), server.host.path(WRAPPER), "shop", "--", *command]


def watch(scene: Scene, backup: dict, words: str = "The backup of shop (is good|was made)") -> None:
    config = {"backups": [{"name": "shop"} | backup], "reports": scene["db1"].path("reports")}
    scene.watch("backup-status", config, healthy=False)
    await_text(scene, words)
    # The exporter that returns after the fault must have seen the backups before it.
    if exporter := scene.restarted:
        exporter.start()
        until("the second exporter agrees", lambda: re.search(words, reports_of(exporter)[0]["now"]["title"]), 120)
        exporter.stop()


def dumps(scene: Scene) -> dict:
    return {"schedule": {"every": "1d"}, "files": {"names": "*_%s.*", "settle": "1s"},
            "places": [{"name": "disk", "directory": scene.observer.path("dumps"), "interval": "1s"}]}


def store(scene: Scene, night: int, command: str = DUMP + " | gzip", name: str = "shop_@.sql.gz") -> None:
    """Stores the output as the backup of that night. The last night has just ended."""
    start = int(time.time()) - 60 - (LAST_NIGHT - night) * DAY_SECONDS
    path = "dumps/" + name.replace("@", str(start))
    scene.observer.run("bash", "-ec", f"({command}) >new; touch -d @{start} new; mv new {path}")


def watch_three_nights(scene: Scene) -> None:
    """The job began ten nights ago, so the later nights can follow at once. Without a schedule, none is overdue."""
    for night in range(3):
        store(scene, night)
    watch(scene, dumps(scene) | {"schedule": {}})


def has_lost(server: Postgres, table: str) -> bool:
    return server.sql(f"select count(*) from {table}") == [(0,)]


@setup(pages="BackupFailed", cause="too_small", says="it has shrunk from", seconds=30)
def backup_empty_database(scene: Scene) -> None:
    """The database has been empty for seven nights, beside three full dumps."""
    server = start_server(scene)
    watch_three_nights(scene)
    server.sql("truncate orders")
    scene.data_has_vanished = lambda: has_lost(server, "orders")
    for night in range(3, LAST_NIGHT + 1):
        store(scene, night)


@setup(pages="BackupFailed BackupNoneLeft", cause="too_small", seconds=30)
def backup_rotated_away(scene: Scene) -> None:
    """The database is empty, and the rotation has deleted every full dump."""
    server = start_server(scene)
    watch_three_nights(scene)
    server.sql("truncate orders")
    scene.data_has_vanished = lambda: has_lost(server, "orders")
    for night in range(3, LAST_NIGHT + 1):
        store(scene, night)
        scene.observer.run("sh", "-ec", "ls -d dumps/* | head -n -3 | xargs -r rm")


def leave_out_log_table(scene: Scene) -> None:
    fill(start_server(scene), "events", 20000)
    watch_three_nights(scene)
    store(scene, LAST_NIGHT, DUMP + " --exclude-table-data=events | gzip")


@setup(warns="BackupDataMayBeLost", cause="shrunk", says="accept_sizes_until")
def backup_left_out_table(scene: Scene) -> None:
    """The dump leaves out a log table, and has a fifth of its size."""
    leave_out_log_table(scene)


@setup(quiet=TICKETS, seconds=70)
def backup_accepted_size(scene: Scene) -> None:
    """The operator accepts that size with the line from the status page."""
    leave_out_log_table(scene)
    await_text(scene, "accept_sizes_until: ")
    until_time = re.search("`accept_sizes_until: (.+?)`", " ".join(scene.printed()))[1]
    backup = {"name": "shop"} | dumps(scene) | {"accept_sizes_until": until_time}
    scene.exporter.reload({"backups": [backup], "reports": scene["db1"].path("reports")})
    await_text(scene, "The backup of shop is good")


@setup(quiet=TICKETS, seconds=70)
def backup_changing_size(scene: Scene) -> None:
    """An import inflates one dump, and a purge then removes a third."""
    server = start_server(scene)
    watch_three_nights(scene)
    fill(server, "import", 100000)
    store(scene, LAST_NIGHT - 1)
    server.sql("drop table import", "delete from orders where md5 < '5'")
    store(scene, LAST_NIGHT)


UPLOADS = "mkdir -p uploads; head -c 400000 /dev/urandom >uploads/photo; tar -cz uploads"
CUT = " | head -c 280000"


def pack_with_uploads(scene: Scene, uploads: str) -> None:
    start_server(scene)
    store(scene, LAST_NIGHT, f"mkdir app; {DUMP} | gzip >app/db.sql.gz; ({uploads}) >app/uploads.tar.gz; tar -c app", "shop_@.tar")
    watch(scene, dumps(scene), "is good|is damaged")


@setup(warns="BackupNeedsAttention", cause="damaged_file")
def backup_cut_uploads_inside(scene: Scene) -> None:
    """A cut archive of uploads is packed with an intact dump."""
    pack_with_uploads(scene, UPLOADS + CUT)


@setup(quiet=TICKETS, seconds=70)
def backup_whole_uploads(scene: Scene) -> None:
    """An intact archive of uploads is packed with the dump."""
    pack_with_uploads(scene, UPLOADS)


@setup(warns="BackupNeedsAttention", cause="damaged_file")
def backup_cut_uploads_beside(scene: Scene) -> None:
    """A cut archive of uploads lies beside an intact dump."""
    start_server(scene)
    store(scene, LAST_NIGHT)
    store(scene, LAST_NIGHT, UPLOADS + CUT, "uploads_@.tar.gz")
    watch(scene, dumps(scene), "is good|is damaged|failed")


@setup(pages="BackupMissed", seconds=30)
def backup_hanging_run(scene: Scene) -> None:
    """The exporter starts while a dump has waited for a lock for a day."""
    server = start_server(scene)
    store(scene, LAST_NIGHT - 2, DUMP + " -Fc", "shop_@.dump")
    server.host.add_service("lock", ["psql", "-h", "db1", "-U", "postgres", "-c", "begin; lock orders; select pg_sleep(3600)"])
    until("the table is locked", lambda: server.sql("select 1 from pg_locks where mode = 'AccessExclusiveLock' and granted"))
    start = int(time.time()) - DAY_SECONDS
    path = scene.observer.path(f"dumps/shop_{start}.dump")
    server.host.add_service("job", wrapped(server, *DUMP.split(), "-Fc", "-f", path), user="root")
    until("the dump waits", lambda: server.sql("select 1 from pg_locks where not granted"))
    os.utime(path, (start, start))
    server.host.write("reports/shop.json", re.sub(r'(?<="started_at":)\d+', str(start), server.host.read("reports/shop.json")))
    watch(scene, dumps(scene), "is good|is overdue")


def pgbackrest(server: Postgres, *words: str) -> list[str]:
    return ["pgbackrest", "--config=" + server.host.path("pgbackrest.conf"), "--stanza=shop", *words]


def configure_pgbackrest(server: Postgres, *more: str) -> None:
    home = server.host.directory
    server.host.write("pgbackrest.conf", "\n".join([
        "[global]", f"repo1-path={home}/repository", "repo1-retention-full=1", "repo1-bundle=y", f"lock-path={home}/lock",
        "log-level-file=off", "start-fast=y", "compress-type=lz4", *more,
        "[shop]", f"pg1-path={home}/data", f"pg1-socket-path={home}/data", ""]))


def start_stanza(scene: Scene) -> Postgres:
    push = "pgbackrest --config=$HOME/pgbackrest.conf --stanza=shop archive-push %p"
    server = start_server(scene, archive_mode="on", archive_command=push)
    configure_pgbackrest(server)
    server.host.run(*pgbackrest(server, "stanza-create"))
    return server


def back_up(server: Postgres, kind: str) -> None:
    server.host.run(*pgbackrest(server, "--type=" + kind, "backup"))


def stanza(server: Postgres, **keys: str) -> dict:
    command = ["setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups", *pgbackrest(server)[:2]]
    return {"schedule": {"every": "1d"}, "stored_on": "db1", "pgbackrest": {"stanza": "shop", "command": command, "interval": "5s"} | keys,
            "wal": {"directory": server.host.path("repository/archive/shop"), "interval": "2s"}}


@setup(warns="BackupDataMayBeLost", cause="shrunk")
def backup_emptied_cluster(scene: Scene) -> None:
    """The largest table is empty, and pgBackRest expires the only good backup."""
    server = start_stanza(scene)
    server.sql("create table events with (fillfactor = 10) as select generate_series(1, 120000)")
    back_up(server, "full")
    watch(scene, stanza(server))
    server.sql("truncate events")
    scene.data_has_vanished = lambda: has_lost(server, "events")
    back_up(server, "full")


@setup(quiet=TICKETS, seconds=70)
def backup_second_job(scene: Scene) -> None:
    """An incremental job of pgBackRest finds the lock held by the full one."""
    server = start_stanza(scene)
    back_up(server, "full")
    back_up(server, "incr")
    watch(scene, stanza(server))
    # A backup waits for its last segment, so it lasts for as long as the archiver is stopped.
    (archiver,), = server.sql("select pid from pg_stat_activity where backend_type = 'archiver'")
    server.host.run("sh", "-c", f"kill -STOP {archiver}")
    server.host.add_service("full", wrapped(server, *pgbackrest(server, "--type=full", "--archive-timeout=1500", "backup")))
    until("the full backup runs", lambda: server.sql("select 1 from pg_stat_activity where application_name ~ 'backup'"))
    second_job = wrapped(server, *pgbackrest(server, "--type=incr", "backup"))
    status = server.host.run("sh", "-c", '"$@" >incr.log 2>&1; echo $?', "-", *second_job)
    assert status.strip() == "50", server.host.read("incr.log")


@setup(warns="BackupDiskRoom", cause="no_space")
def backup_full_repository(scene: Scene) -> None:
    """The disk of pgBackRest's repository has no space for the next backup."""
    server = start_stanza(scene)
    back_up(server, "full")
    # Only the observer's mounts are visible to the exporter, so the repository moves there.
    disk = scene.observer.path("disk")
    scene.observer.run("sh", "-ec", f"mkdir disk; mount -t tmpfs -o size=32m disk disk; cp -a {server.host.path('repository')}/. disk")
    backup = stanza(server) | {"wal": {"directory": disk + "/archive/shop"}}
    backup["pgbackrest"]["command"].append("--repo1-path=" + disk)
    watch(scene, backup)
    scene.observer.run("sh", "-c", "cat /dev/zero >disk/filler || true")


@setup(pages="BackupMissed", warns="BackupPlaceUnreadable")
def backup_dead_second_repository(scene: Scene) -> None:
    """pgBackRest's second repository does not respond, and the first is overdue."""
    server = start_stanza(scene)
    back_up(server, "full")
    store_machine = scene.machine("store")
    store_machine.drop("ipproto tcp sport 443")
    s3 = {"type": "s3", "path": "/shop", "s3-bucket": "backups", "s3-endpoint": store_machine.address, "s3-uri-style": "path",
          "s3-region": "local", "s3-key": "key", "s3-key-secret": "secret"}
    configure_pgbackrest(server, *(f"repo2-{key}={value}" for key, value in s3.items()))
    watch(scene, stanza(server, timeout="4s") | {"schedule": {"every": "1s"}}, "is overdue|cannot read")
