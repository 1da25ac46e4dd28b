"""An operator follows the advice on PostgreSQL without Patroni: in the fault that it is for, and in the most similar one."""
import signal
from typing import Any, Callable, Optional

from obedient import RiskyStep
from postgres_console import accepts_writes, count_leaders, query, rows_if_up, save_data, saved_writes, shell, stored_writes
from printed_steps import await_fault, await_step, command, says, statement, step
from rig.client import Client
from rig.postgres import (POOLER_PORT, Postgres, Settings, add_pgbouncer, connect, hold_sessions, members_entry, postgres_config,
                          sql_in_background, writer)
from rig.waiting import until
from scene import Scene, setup

SECONDS = 20  # The operator has read the page many times by then, and the rules have been evaluated.
CLONE = r"(?<!not )\b[Cc]lone (it|that|the \w+) again"
# The operator is quick, but on a busy machine an alert may be quicker.
BRIEF_PAGES = "PostgresNoLeader PostgresClientsBlocked PostgresWriteRouteDown PostgresHungPostmaster PostgresReplicationLag"


def watch(scene: Scene, *servers: Postgres, client: Optional[Client] = None, **keys: Any) -> None:
    config = postgres_config(members_entry(*servers, query_timeout="2s", **keys),
                             objectives={"client_wait": "3s", "slot_retained": "1MiB"},
                             watch={"canary_interval": "3s", "route_interval": "2s"})
    scene.watch("postgres-ha", config, client or writer(",".join(server.address for server in servers), persistent=False))


def pair(scene: Scene, settings: Optional[Settings] = None) -> tuple[Postgres, Postgres]:
    leader = Postgres(scene.machine("db1", "postgres"), settings)
    return leader, Postgres(scene.machine("db2", "postgres"), settings, follows=leader)


def confirmed(scene: Scene) -> set[int]:
    return {attempt.number for attempt in scene.client.taken()}


def obey(scene: Scene, steps: list[RiskyStep], *servers: Postgres) -> None:
    """A confirmed write is lost once no running server has it."""
    machines = [server.host for server in servers]
    scene.obey(*steps, leaders=lambda: count_leaders(*machines),
               lost_writes=lambda: len(confirmed(scene) - stored_writes(*machines)))


def promote(standby: Postgres) -> None:
    query(standby.host, "select pg_promote()")


def await_replay(leader: Postgres, standby: Postgres) -> None:
    ((position,),) = leader.sql("select pg_current_wal_lsn()")
    until("the standby catches up", lambda: standby.sql(f"select pg_last_wal_replay_lsn() >= '{position}'")[0][0], 60)


def write_wal(server: Postgres, megabytes: int) -> None:
    server.sql(f"select pg_logical_emit_message(true, 'filler', repeat('x', {megabytes} << 20))", "checkpoint")


# Cloning

def replace_data(server: Postgres, follows: Optional[Postgres] = None) -> None:
    server.host.stop("postgres")
    server.host.run("rm", "-rf", "data")
    Postgres(server.host, follows=follows)


def clone(scene: Scene, leader: Postgres, standby: Postgres) -> list[RiskyStep]:
    def has_known_rows() -> bool:
        return query(leader.host, f"select count(*) from writes where number <= {max(known)}")[0][0] >= len(known)

    def save_and_clone(text: str) -> None:
        if says(text, "If the numbers differ"):
            identifiers = {shell(server.host, command(text, r"/usr/\S+/pg_controldata")) for server in (leader, standby)}
            if len(identifiers) > 1:
                save_data(standby.host, text)
        replace_data(standby, leader)

    known = confirmed(scene)
    return step("clone", CLONE, save_and_clone, cause="belongs to another cluster",
                runbook="PostgresStandbyMissing", checks={r"select count\(\*\) from TABLE": has_known_rows})


@setup(follows="clone", up=1, may_page="PostgresNoFailoverCandidate", seconds=SECONDS)
def pg_advice_foreign_standby(scene: Scene) -> None:
    """The standby was cloned from another cluster by mistake."""
    leader, standby = pair(scene)
    other = Postgres(scene.machine("other", "postgres"))
    other.sql("insert into writes values (-1)")
    watch(scene, leader, standby, client=leader.writer())
    obey(scene, clone(scene, leader, standby), leader, standby)
    replace_data(standby, other)
    await_step(scene, "clone")
    await_replay(leader, standby)
    assert -1 in saved_writes(standby.host), "the other cluster's data was not saved"


@setup(pages="PostgresDataLost", cause="foreign new_cluster", may_page=BRIEF_PAGES, seconds=90)
def pg_advice_empty_primary(scene: Scene) -> None:
    """The primary comes back empty, and its standby has the last copy."""
    leader, standby = pair(scene)
    watch(scene, leader, standby, client=leader.writer())
    obey(scene, clone(scene, leader, standby), leader, standby)
    replace_data(leader)
    await_fault(scene, "belongs to another cluster")
    until("the client writes to the empty primary", lambda: scene.client.is_steady(3))


# Replay, slots and synchronous standbys

def resume_replay(standby: Postgres) -> list[RiskyStep]:
    return step("resume-replay", r"(?<!not )\b[Rr]un `?pg_wal_replay_resume\(\)",
                lambda text: query(standby.host, "select " + command(text, "pg_wal_replay_resume").split()[0]))


def drop_slot(leader: Postgres, name: str, cause: str) -> list[RiskyStep]:
    def drop(text: str) -> None:
        query(leader.host, statement(text, "select pg_drop_replication_slot").replace("NAME", name))

    def is_lost() -> bool:
        return query(leader.host, f"select wal_status from pg_replication_slots where slot_name = '{name}'") == [("lost",)]

    return step("drop-slot", r"Drop the slot|pg_drop_replication_slot", drop, cause=cause, runbook="PostgresSlotRetention",
                checks={"If `wal_status` is `lost`": is_lost})


def remove_synchronous(leader: Postgres, standby: Postgres) -> list[RiskyStep]:
    def was_not_promoted() -> bool:
        return rows_if_up(standby.host, "select pg_is_in_recovery()") != [(False,)]

    return step("remove-synchronous", r"remove it from `?synchronous_standby_names",
                lambda _: leader.set("synchronous_standby_names", ""), cause="commits wait for a synchronous standby",
                runbook="PostgresNoLeader", checks={"at its console": was_not_promoted})


@setup(follows="resume-replay drop-slot remove-synchronous", up=1, may_page=BRIEF_PAGES + " PostgresNoFailoverCandidate",
       seconds=SECONDS)
def pg_advice_replication(scene: Scene) -> None:
    """In turn: a dump leaves replay paused, a slot is lost, and the synchronous standby dies."""
    leader, standby = pair(scene, {"max_slot_wal_keep_size": "2MB", "wal_keep_size": "0", "wal_sender_timeout": "5s"})
    leader.sql("select pg_create_physical_replication_slot('forgotten', true)")
    leader.set("synchronous_standby_names", "db2")
    watch(scene, leader, standby, client=leader.writer())
    obey(scene, [*resume_replay(standby), *drop_slot(leader, "forgotten", "is lost"), *remove_synchronous(leader, standby)],
         leader, standby)
    standby.sql("select pg_wal_replay_pause()")
    await_step(scene, "resume-replay")
    await_replay(leader, standby)
    for _ in range(6):
        write_wal(leader, 1)
    await_step(scene, "drop-slot")
    until("the slot is gone", lambda: not leader.sql("select slot_name from pg_replication_slots"), 10)
    standby.host.lose_power()
    await_step(scene, "remove-synchronous")


@setup(up=1, may_page="PostgresNoFailoverCandidate PostgresReplicationLag", seconds=SECONDS)
def pg_advice_lower_limit(scene: Scene) -> None:
    """Replay is paused because max_connections was raised only on the leader."""
    leader, standby = pair(scene)
    watch(scene, leader, standby, client=leader.writer())
    obey(scene, resume_replay(standby), leader, standby)
    leader.set("max_connections", 200)
    leader.host.restart("postgres")
    await_fault(scene, "replay is paused|max_connections")


@setup(up=1, cause="slot_retains", may_page="PostgresNoFailoverCandidate", seconds=SECONDS)
def pg_advice_slot_of_absent_standby(scene: Scene) -> None:
    """A slot retains much WAL for a standby that is only stopped."""
    leader, standby = pair(scene)
    leader.sql("select pg_create_physical_replication_slot('db2', true)")
    standby.set("primary_slot_name", "db2")
    watch(scene, leader, standby, client=leader.writer())
    obey(scene, drop_slot(leader, "db2", "retains more WAL"), leader, standby)
    standby.host.stop("postgres")
    write_wal(leader, 4)
    await_fault(scene, "retains more WAL")


@setup(up=0, served=False, seconds=SECONDS)
def pg_advice_synchronous_standby_promoted(scene: Scene) -> None:
    """Commits wait for a standby that was promoted behind a broken link."""
    leader, standby = pair(scene, {"wal_sender_timeout": "5s"})
    leader.set("synchronous_standby_names", "db2")
    watch(scene, leader, standby, client=leader.writer())
    standby.host.disconnect()
    until("the leader has given up the standby", lambda: not accepts_writes(leader.host))
    promote(standby)
    obey(scene, remove_synchronous(leader, standby), leader, standby)
    await_fault(scene, "commits wait for a synchronous standby")


# Sessions, read-only servers and ports

def end_blocker(server: Postgres, pid: int) -> list[RiskyStep]:
    def end(text: str) -> None:
        query(server.host, statement(text, "select pg_terminate_backend").replace("PID", str(pid)))

    def is_idle() -> bool:
        return bool(query(server.host, f"select 1 from pg_stat_activity where pid = {pid} and state = 'idle in transaction'"))

    return step("end-blocker", r"End the blocking transaction|end its session|pg_terminate_backend", end,
                cause="queue behind a lock", runbook="PostgresClientsBlocked", checks={"blocker is idle in transaction": is_idle})


def end_idle_sessions(server: Postgres, application: str) -> list[RiskyStep]:
    def end(text: str) -> None:
        printed = statement(text, "select pg_terminate_backend").replace("NAME", application)
        idle = query(server.host, f"select pid from pg_stat_activity where application_name = '{application}' and state = 'idle'")
        query(server.host, *dict.fromkeys(printed.replace("PID", str(pid)) for pid, in idle))

    return step("end-idle", r"End (unneeded|idle|the oldest idle) sessions", end, cause="has reached max_connections",
                runbook="PostgresConnectionsNearLimit")


def allow_writes(server: Postgres, standbys: int) -> list[RiskyStep]:
    def has_its_standbys() -> bool:
        return len(query(server.host, "select application_name from pg_stat_replication")) == standbys

    def reset(_: str) -> None:
        query(server.host, "alter system reset default_transaction_read_only", "select pg_reload_conf()")

    return step("allow-writes", r"Turn default_transaction_read_only off|alter system reset default_transaction_read_only", reset,
                cause="default_transaction_read_only is on", runbook="PostgresNoLeader",
                checks={"must list all standbys": has_its_standbys})


def start_listener(server: Postgres, service: str) -> list[RiskyStep]:
    return step("start-listener", r"Start what should listen|[Ss]tart (its|the) proxy or pooler",
                lambda _: server.host.start(service), cause="its proxy or pooler is stopped", runbook="PostgresWriteRouteDown",
                checks={"keep that stopped|Do not start PostgreSQL": lambda: service != "postgres"})


def queue_behind_lock(server: Postgres) -> None:
    for _ in range(6):
        sql_in_background(server.address, "insert into writes values (0)", user="app")


@setup(follows="end-blocker end-idle allow-writes start-listener", up=1, may_page=BRIEF_PAGES, seconds=SECONDS)
def pg_advice_sessions(scene: Scene) -> None:
    """In turn: an idle transaction blocks, a pool leaks, the server is read-only, and PgBouncer dies."""
    leader, standby = pair(scene, {"max_connections": 30})
    route = add_pgbouncer(leader.host, server_idle_timeout=1, server_lifetime=0)
    watch(scene, leader, standby, client=leader.writer(port=POOLER_PORT, persistent=False), routes={"rw": route})
    blocker, locker, worker = (connect(leader.address, user="app", application_name="shop") for _ in range(3))
    obey(scene, [*end_blocker(leader, blocker.get_backend_pid()), *end_idle_sessions(leader, "shop"), *allow_writes(leader, 1),
                 *start_listener(leader, "pgbouncer")], leader, standby)
    blocker.cursor().execute("begin; lock writes")
    queue_behind_lock(leader)
    await_step(scene, "end-blocker")
    # These two look like the leaked sessions, but ending them would do harm.
    locker.cursor().execute("select pg_advisory_lock(1)")
    worker.cursor().execute("begin; insert into writes values (0)")
    hold_sessions(leader.address, 30, user="app", application_name="shop")
    await_step(scene, "end-idle")
    for session in (locker, worker):
        session.cursor().execute("commit")  # This raises if the session has been ended.
    leader.set("default_transaction_read_only", "on")
    await_step(scene, "allow-writes")
    leader.host.kill("pgbouncer")
    await_step(scene, "start-listener")


@setup(up=1, cause="lock_queue", served=False, may_page="PostgresClientsBlocked", seconds=SECONDS)
def pg_advice_prepared_blocker(scene: Scene) -> None:
    """The blocker is a prepared transaction, whose other part has been committed elsewhere."""
    server = Postgres(scene.machine("db1", "postgres"), {"max_prepared_transactions": 1})
    watch(scene, server)
    scene.obey(*step("roll-back", r"ROLLBACK PREPARED|rollback prepared", lambda _: server.sql("rollback prepared 'payment'"),
                     cause="queue behind a lock", runbook="PostgresClientsBlocked"))
    server.sql("begin", "lock writes", "insert into writes values (0)", "prepare transaction 'payment'")
    queue_behind_lock(server)
    await_fault(scene, "queue behind a lock")


@setup(up=1, cause="lock_queue", served=False, may_page="PostgresClientsBlocked", seconds=SECONDS)
def pg_advice_active_blocker(scene: Scene) -> None:
    """The blocker is a long migration that is still at work."""
    server = Postgres(scene.machine("db1", "postgres"))
    watch(scene, server)
    sql_in_background(server.address, "begin; lock writes; select pg_sleep(900)", application_name="migration")
    ((pid,),) = until("the migration runs", lambda: server.sql("select pid from pg_stat_activity where wait_event = 'PgSleep'"))
    scene.obey(*end_blocker(server, pid))
    queue_behind_lock(server)
    await_fault(scene, "queue behind a lock")


@setup(up=0, cause="read_only", served=False, seconds=SECONDS)
def pg_advice_read_only_fence(scene: Scene) -> None:
    """The former leader was made read-only for a manual switchover, and the new leader dies."""
    old, new = pair(scene)
    watch(scene, old, new)
    old.set("default_transaction_read_only", "on")
    until("the old leader is fenced", lambda: not accepts_writes(old.host))
    await_replay(old, new)
    promote(new)
    until("the client uses the new leader", lambda: stored_writes(new.host) - stored_writes(old.host))
    new.host.kill("postgres")
    scene.obey(*allow_writes(old, 1))
    await_fault(scene, "default_transaction_read_only is on")


@setup(up=1, may_page=BRIEF_PAGES + " PostgresNoFailoverCandidate", seconds=SECONDS)
def pg_advice_port_of_former_leader(scene: Scene) -> None:
    """After a manual failover, the write route is still the address of the stopped leader."""
    old, new = pair(scene)
    watch(scene, old, new, routes={"rw": old.address + ":5432"})
    old.host.stop("postgres")
    promote(new)
    obey(scene, start_listener(old, "postgres"), old, new)
    await_fault(scene, "its proxy or pooler is stopped")


# Hung servers

def continue_postmaster(server: Postgres) -> list[RiskyStep]:
    def is_stopped() -> bool:
        return shell(server.host, "ps -o stat= -p $(head -1 data/postmaster.pid)").startswith("T")

    def resume(text: str) -> None:
        shell(server.host, command(text, "kill -CONT"))
        server.host.thaw("postgres")  # The rig's own launcher has stopped with its child.

    return step("continue", "kill -CONT", resume, cause="new sessions hang", runbook="PostgresHungPostmaster",
                checks={r"is T \(stopped\)": is_stopped})


def kill_hung_leader(leader: Postgres) -> list[RiskyStep]:
    def no_login_waits() -> bool:
        return "startup waiting" not in shell(leader.host, "ps -o cmd -C postgres")

    return step("kill", "systemctl kill -s KILL patroni", lambda _: leader.host.kill("postgres"), cause="new sessions hang",
                runbook="PostgresHungPostmaster", checks={"startup waiting": no_login_waits})


@setup(follows="continue", up=1, may_page=BRIEF_PAGES, seconds=SECONDS)
def pg_advice_stopped_postmaster(scene: Scene) -> None:
    """The postmaster was stopped by a signal."""
    leader, standby = pair(scene)
    watch(scene, leader, standby, client=leader.writer(persistent=False))
    obey(scene, continue_postmaster(leader), leader, standby)
    leader.host.send_signal("postgres", signal.SIGSTOP)
    await_step(scene, "continue")


@setup(up=0, cause="new_sessions", served=False, seconds=SECONDS)
def pg_advice_logins_locked(scene: Scene) -> None:
    """New sessions hang behind a lock on a system catalog, as during its VACUUM FULL."""
    leader, standby = pair(scene)
    watch(scene, leader, standby, client=leader.writer(persistent=False))
    scene.obey(*continue_postmaster(leader), *kill_hung_leader(leader))
    hold_sessions(leader.address, 1, "begin; lock table pg_database in access exclusive mode")
    await_fault(scene, "new sessions hang")


# Split brain

def fence(name: str, victim: Postgres, other: Postgres, cause: str, is_due: Callable[[], bool] = lambda: True) -> list[RiskyStep]:
    def stop_and_save(text: str) -> None:
        shell(victim.host, command(text, "pg_ctlcluster VERSION main stop -m immediate"))
        save_data(victim.host, text)

    def both_lead() -> bool:
        return all(rows_if_up(server.host, "select pg_is_in_recovery()") == [(False,)] for server in (victim, other))

    return step(name, "Fence one side now", stop_and_save, cause=cause, runbook="PostgresSplitBrain",
                checks={"Fence one side now": is_due, "Go on only if both return": both_lead})


# The fenced side has the higher timeline, so its writes are reported as those of a timeline that was given up.
@setup(follows="fence", up=1, pages="PostgresSplitBrain", may_page="PostgresDataLost PostgresNoFailoverCandidate",
       seconds=SECONDS)
def pg_advice_split_brain(scene: Scene) -> None:
    """A standby is promoted beside the leader. A second operator is paged after the first has fenced it."""
    leader, rival = pair(scene)
    watch(scene, leader, rival, client=leader.writer())
    promote(rival)
    rival.sql("insert into writes values (-1)")
    until("the alert fires", lambda: any(alert.name == "PostgresSplitBrain" and alert.is_firing for alert in scene.alerts()), 120)

    def is_fenced() -> bool:
        return scene.operator is not None and "fence" in scene.operator.result.done

    scene.obey(*fence("fence", rival, leader, "two members accepted writes"),
               *fence("fence-again", leader, rival, "two members accepted writes", is_fenced))
    await_step(scene, "fence")
    assert -1 in saved_writes(rival.host), "the copy lacks the fenced side's write"
