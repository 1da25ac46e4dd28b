"""An operator restores onto new machines, as procedures/both-sites-down.md says, but not beside a server that is only cut off."""
import re

from patroni_advice import PATRONICTL
from postgres_advice import SECONDS, confirmed
from postgres_console import accepts_writes, count_leaders, query, shell, stored_writes
from printed_steps import allows, command, read_runbook, says
from rig.machines import Machine
from rig.patroni import Cluster, start_etcd
from rig.postgres import Postgres, Upstream, postgres_config, writer
from rig.waiting import until
from scene import Scene, setup

PROCEDURE = "procedures/both-sites-down"
ROWS = 1000


def archiving_cluster(repository: Machine, *members: Machine) -> Cluster:
    """The first member also runs etcd, so it keeps its leader lock when it is cut off."""
    settings = {}
    for member in members:
        config = member.write("pgbackrest.conf", "\n".join([
            "[global]", f"repo1-path={repository.path('repo')}", "repo1-retention-full=2", f"lock-path={member.path('lock')}",
            f"spool-path={member.path('spool')}", "log-level-file=off", "compress-type=lz4", "start-fast=y",
            "[orders]", f"pg1-path={member.path('data')}", f"pg1-socket-path={member.path('data')}", "pg1-user=postgres", ""]))
        push = f"pgbackrest --config={config} --stanza=orders archive-push %p"
        settings[member.name] = {"postgresql": {"parameters": {"archive_mode": "on", "archive_command": push}}}
    return Cluster(members, store=members[:1], local_settings=settings)


def run(machine: Machine, line: str) -> str:
    """Runs a command of the procedure. All machines of the rig share /tmp, so each uses its own directory instead."""
    replacements = {"/tmp": machine.directory, "DATA": machine.path("data"), "sudo -u postgres ": "",
                    "pgbackrest ": f"pgbackrest --config={machine.path('pgbackrest.conf')} "}
    for usual, own in replacements.items():
        line = line.replace(usual, own)
    return shell(machine, f"export PGHOST={machine.path('data')}; {line}")


def archive_wal(leader: Machine) -> None:
    ((segment,),) = query(leader, "select pg_logical_emit_message(true, 'filler', '')", "select pg_walfile_name(pg_switch_wal())")
    until(f"{leader.name} archives its WAL",
          lambda: query(leader, f"select last_archived_wal >= '{segment}' from pg_stat_archiver")[0][0], 60)


def may_restore(*old: Machine) -> bool:
    return allows(read_runbook(PROCEDURE), {"database servers of both are confirmed to be off": lambda: not any(m.is_on for m in old)})


def follow_step(cluster: Cluster, text: str) -> None:
    first, second = cluster.members
    if says(text, "Start etcd"):
        start_etcd(cluster.store)
    if says(text, "Start Patroni on a second machine"):
        cluster.start_patroni(second)
        until("the second machine streams", cluster.is_complete, 90)
    elif says(text, "Start Patroni"):
        cluster.start_patroni(first)
        until("Patroni leads", lambda: "Leader" in run(first, command(text, PATRONICTL + "list")) and accepts_writes(first), 90, pause=2)
    directory = "."
    for line in re.findall(r"^ {7}(\S.*)", text, re.M):
        here = f"cd {directory}; {line}"
        if line.startswith("cd "):
            directory = line.removeprefix("cd ")
        elif "pg_is_in_recovery" in line:
            until("the replay ends", lambda: run(first, here) == "f", 90)
        elif "count(*)" in line:
            assert run(first, here).startswith(f"{ROWS}|"), "the orders from after the backup are missing"
        else:
            run(first, here)


@setup(up=1, seconds=SECONDS)
def pg_advice_rebuild(scene: Scene) -> None:
    """One site loses power. The leader's site is first only cut off, and then loses power, too."""
    repository, old, remote, new, second = scene.machines("repository old remote new1 new2", "postgres")
    archiving_cluster(repository, old).start()
    run(old, "pgbackrest --stanza=orders stanza-create")
    Postgres(remote, follows=Upstream(old.address))
    query(old, "create database orders")
    run(old, "pgbackrest --stanza=orders --type=full backup")
    query(old, f"create table orders as select now() as made from generate_series(1, {ROWS})", dbname="orders")
    scene.client = writer(f"{new.address},{old.address}")
    until("the client is served", lambda: scene.client.is_steady(2), 60)
    archived = confirmed(scene)
    archive_wal(old)

    remote.lose_power()
    old.disconnect()
    until("the client fails", lambda: not scene.client.is_steady(2), 30)
    assert accepts_writes(old), "the leader has not outlived its link"
    assert not may_restore(old, remote), "the check has allowed a restore beside a leader that is only cut off"

    old.lose_power()
    given_up = confirmed(scene) - archived  # The procedure says that what was written after the last archived WAL is lost.
    assert may_restore(old, remote), "the check has refused a restore although both sites are off"
    cluster = archiving_cluster(repository, new, second)
    section = read_runbook(PROCEDURE).split("\n## Restore\n")[1].split("\n## ")[0]
    for text in re.split(r"^\d+\. ", section, flags=re.M):
        follow_step(cluster, text)
    until("the standby streams", cluster.is_complete, 60)
    archive_wal(new)
    assert run(new, "pgbackrest --stanza=orders info").count("full backup:") == 2, "the new cluster has no backup of its own"
    assert query(second, "show archive_mode") == [("on",)], "the standby would not archive after a failover"

    scene.watch("postgres-ha", postgres_config(cluster.exporter_entry()), scene.client)
    scene.obey(leaders=lambda: count_leaders(old, remote, new, second),
               lost_writes=lambda: len(confirmed(scene) - stored_writes(new) - given_up))
