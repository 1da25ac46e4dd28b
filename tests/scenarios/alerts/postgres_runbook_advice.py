"""An operator follows steps that only the runbooks for PostgreSQL and its backups give, where they help and where they would harm.

Each function that follows a runbook returns whether the printed check has allowed the step.
"""
import glob
import os

from postgres_advice import BRIEF_PAGES, SECONDS, await_replay, obey, pair, queue_behind_lock, watch, write_wal
from postgres_console import query, shell
from printed_steps import allows, await_text, command, read_runbook, statement
from rig.postgres import Postgres, connect, sql_in_background
from rig.waiting import until
from scene import Scene, setup

ROWS = 5000


def await_client(scene: Scene) -> None:
    until("the client is served", lambda: scene.client.is_steady(2), 60)


# Sessions and limits

def cancel_migration(server: Postgres, pid: int) -> bool:
    printed = statement(read_runbook("PostgresClientsBlocked"), "select pg_cancel_backend")
    return query(server.host, printed.replace("PID", str(pid))) == [(True,)]


def end_oldest_query(standby: Postgres) -> bool:
    text = read_runbook("PostgresReplicationLag")
    pid = query(standby.host, statement(text, "select pid, application_name"))[0][0]
    return query(standby.host, statement(text, "select pg_terminate_backend").replace("PID", str(pid))) == [(True,)]


def restart_standby(standby: Postgres, leader: Postgres) -> bool:
    text = read_runbook("PostgresReplicationLag")
    own, needed = (dict(query(server.host, statement(text, "select name, coalesce"))) for server in (standby, leader))
    if not allows(text, {"Only when none is lower": lambda: all(int(own[name]) >= int(needed[name]) for name in needed)}):
        return False
    standby.start()
    return True


def migrate_behind_report(scene: Scene, leader: Postgres) -> None:
    """The first migration gets its lock when the report ends, and the second is still waiting."""
    report = connect(leader.address).cursor()

    def begin_migration() -> int:
        report.execute("begin; select from writes")
        sql_in_background(leader.address, "alter table writes add note text; select pg_sleep(900)", application_name="migration")
        ((pid,),) = until("the migration waits", lambda: leader.sql(
            "select pid from pg_stat_activity where application_name = 'migration' and wait_event_type = 'Lock'"), 30)
        queue_behind_lock(leader)
        return pid

    working = begin_migration()
    report.execute("commit")
    until("the migration works", lambda: leader.sql("select pid from pg_stat_activity where wait_event = 'PgSleep'"), 30)
    assert not cancel_migration(leader, working), "the command has cancelled a migration that was at work"
    leader.sql(f"select pg_terminate_backend({working})")
    await_client(scene)
    waiting = begin_migration()
    await_text(scene, "queue behind a lock")
    assert cancel_migration(leader, waiting), "the command has spared a migration that was waiting"
    await_client(scene)
    report.execute("commit")  # This raises if the session has been ended.


def read_on_standby(scene: Scene, leader: Postgres, standby: Postgres) -> None:
    """A report is beside a replay that is paused, and then blocks it."""
    leader.sql("create table orders ()")
    await_replay(leader, standby)
    report = connect(standby.address).cursor()
    report.execute("begin; select from orders")
    standby.sql("select pg_wal_replay_pause()")
    await_text(scene, "replay is paused")
    leader.sql("truncate orders")
    assert not end_oldest_query(standby), "the command has ended a query that replay was not waiting for"
    report.execute("select from orders")
    standby.sql("select pg_wal_replay_resume()")
    await_text(scene, "a query on it blocks replay")
    assert end_oldest_query(standby), "the command has spared the query that blocks replay"
    await_replay(leader, standby)


def raise_limits(scene: Scene, leader: Postgres, standby: Postgres) -> None:
    """Two limits rise on the leader. On the standby, the second is at first forgotten, and then raised too little."""
    leader.set("max_connections", 200)
    leader.set("max_locks_per_transaction", 128)
    leader.start()
    await_text(scene, "max_connections is lower than on the leader")
    for name, value in (("max_connections", 200), ("max_locks_per_transaction", 100)):
        standby.set(name, value)
        assert not restart_standby(standby, leader), "the check has allowed a restart after which the standby stays down"
    standby.set("max_locks_per_transaction", 128)
    assert restart_standby(standby, leader), "the check has refused a standby with the leader's limits"
    await_replay(leader, standby)
    await_client(scene)


@setup(up=1, may_page=BRIEF_PAGES + " PostgresNoFailoverCandidate", seconds=SECONDS)
def pg_advice_blocked_in_turn(scene: Scene) -> None:
    """In turn: a migration blocks the clients, a query blocks replay, and lower limits stop it."""
    leader, standby = pair(scene, {"max_standby_streaming_delay": -1})
    watch(scene, leader, standby, client=leader.writer())
    obey(scene, [], leader, standby)
    migrate_behind_report(scene, leader)
    read_on_standby(scene, leader, standby)
    raise_limits(scene, leader, standby)


# Full backups

def start_with_pgbackrest(scene: Scene) -> Postgres:
    """The repository keeps one full backup, so each new one expires the last."""
    machine = scene.machine("db1", "postgres")
    config = machine.write("pgbackrest.conf", "\n".join([
        "[global]", f"repo1-path={machine.path('repo')}", "repo1-retention-full=1", f"lock-path={machine.path('lock')}",
        "log-level-file=off", "compress-type=lz4", "start-fast=y",
        "[shop]", f"pg1-path={machine.path('data')}", f"pg1-socket-path={machine.path('data')}", "pg1-user=postgres", ""]))
    server = Postgres(machine, {"archive_mode": "on", "archive_command": f"pgbackrest --config={config} --stanza=shop archive-push %p"})
    run_pgbackrest(server, "pgbackrest --stanza=NAME stanza-create")
    server.sql(f"create table orders as select generate_series(1, {ROWS})")
    run_pgbackrest(server, "pgbackrest --stanza=NAME --type=full backup")
    backup = {"name": "shop", "wal": {"directory": machine.path("repo/archive/shop"), "interval": "1s", "grace": "1s"},
              "pgbackrest": {"stanza": "shop", "command": ["pgbackrest", "--config=" + config], "interval": "2s"}}
    scene.watch("backup-status", {"backups": [backup]}, server.writer(), healthy=False)
    await_text(scene, "The backup of shop is good")
    return server


def run_pgbackrest(server: Postgres, line: str) -> None:
    options = f"--config={server.host.path('pgbackrest.conf')} --stanza=shop"
    shell(server.host, line.replace("--stanza=NAME", options).replace("--repo=N", "--repo=1"))


def full_backups(server: Postgres) -> set[str]:
    return set(glob.glob(server.host.path("repo/backup/shop/*F")))


def has_gap(scene: Scene) -> bool:
    return bool(scene.exporter.scrape().all("ha_cause_info", cause="wal_gap"))


def lose_segment(scene: Scene, server: Postgres) -> None:
    write_wal(server, 2)
    ((segment,),) = server.sql("select pg_walfile_name(pg_current_wal_insert_lsn())")
    write_wal(server, 2)
    until("the segment is archived", lambda: server.sql(f"select last_archived_wal > '{segment}' from pg_stat_archiver")[0][0], 90)
    (path,) = glob.glob(server.host.path(f"repo/archive/shop/*/*/{segment}-*"))
    os.remove(path)
    until("the exporter reports the gap", lambda: has_gap(scene), 60)


def may_back_up(server: Postgres, runbook: str) -> bool:
    return allows(read_runbook(runbook), {"the database has its data": lambda: server.sql("select count(*) from orders") == [(ROWS,)]})


@setup(pages="BackupWalGap", cause="wal_gap", seconds=40)
def pg_advice_full_backup(scene: Scene) -> None:
    """A full backup closes a gap in the archive, but must not expire the last one that has the rows."""
    server = start_with_pgbackrest(scene)
    for runbook in ("BackupWalGap", "BackupCopiesLate"):
        older = full_backups(server)
        lose_segment(scene, server)
        assert may_back_up(server, runbook), f"{runbook} has refused a database with its data"
        run_pgbackrest(server, command(read_runbook(runbook), "pgbackrest --stanza"))
        until("the gap no longer matters", lambda: not has_gap(scene), 60)
        assert older and older.isdisjoint(full_backups(server)), "the older backup has not expired, so the step risks nothing here"
    server.sql("truncate orders")
    lose_segment(scene, server)
    for runbook in ("BackupWalGap", "BackupCopiesLate", "BackupNoneLeft", "BackupMissed"):
        assert not may_back_up(server, runbook), f"{runbook} has allowed a backup that expires the last copy of the rows"
