"""A single server or a pair without Patroni raises no alert while it is healthy. A pair pages when it loses its standby."""
import subprocess

from postgres_incidents import watch
from postgres_setups import PAIR, Node, servers
from rig.postgres import Postgres, postgres_bin, sql
from rig.waiting import until
from scene import Scene, setup

NO_CANDIDATE = "PostgresNoFailoverCandidate"
TICKETS = " ".join("Postgres" + name for name in ("DetailsHidden", "NeedsAttention", "StandbyMissing", "Weakened", "LagUnknown"))


def sentinelctl(scene: Scene, *arguments: str) -> subprocess.CompletedProcess:
    command = [f"{scene.network.build}/sentinelctl", *arguments, "--exporter", scene.exporter.address]
    return subprocess.run(command, capture_output=True, text=True, timeout=60)


def expect_complete(scene: Scene, indispensable: str) -> None:
    """The status and the connection check succeed, and whatif does not permit switching off that member."""
    until("the status is ok", lambda: sentinelctl(scene, "status").returncode == 0, 60, pause=1)
    check = scene.observer.run(f"{scene.network.build}/postgres-ha-exporter", f"--config.file={scene.exporter.service}.yml",
                               "--check-config=connect", user="root")
    whatif = sentinelctl(scene, "whatif", indispensable, "--explain")
    assert whatif.returncode in (1, 2), whatif.stdout + whatif.stderr
    assert "patroni" not in (check + whatif.stdout).lower(), check + whatif.stdout


@setup(up=1, cause="details_hidden", quiet=TICKETS, seconds=20)
def pg_plain_managed(scene: Scene) -> None:
    """A provider's only server has one given role, without pg_monitor."""
    scene.watch("postgres-ha", servers(Node(), role="visitor")(scene))
    expect_complete(scene, "a")


@setup(up=1, quiet=TICKETS, seconds=20)
def pg_plain_synchronous_pair(scene: Scene) -> None:
    """A synchronous pair has a failover manager, and PgBouncer as its route."""
    config = servers(*PAIR, pooler="session", failover_time="60s")(scene)
    for name in "ba":
        sql(name, "alter system set synchronous_standby_names = '*'", "select pg_reload_conf()")
    scene.watch("postgres-ha", config)
    expect_complete(scene, "a")


@setup(up=None, quiet=TICKETS, seconds=20)
def pg_plain_lone_standby(scene: Scene) -> None:
    """The only member is a standby, and the exporter's role lacks pg_monitor."""
    scene.watch("postgres-ha", servers(*PAIR, role="visitor", watched="b")(scene), healthy=False)
    expect_complete(scene, "b")


@setup(pages=NO_CANDIDATE, cause="standby_gone", says="no longer streams", up=1, seconds=30)
def pg_plain_unlisted_standby_lost(scene: Scene) -> None:
    """Only the primary is listed, and its standby is stopped. expected_members spares the wait of ten minutes."""
    primary = Postgres(scene.machine("db1", "postgres"))
    standby = Postgres(scene.machine("db2", "postgres"), follows=primary)
    watch(scene, primary, expected_members=2)
    expect_complete(scene, "db1")
    until("the standby is counted", lambda: scene.exporter.scrape().get("postgres_ha_patroni_failover_candidates") == 1)
    standby.host.stop("postgres")


@setup(up=1, quiet=TICKETS, seconds=20)
def pg_plain_other_readers_of_wal(scene: Scene) -> None:
    """A single server serves pg_basebackup, pg_receivewal and a logical reader for a while."""
    server = Postgres(scene.machine("db1", "postgres"), {"wal_level": "logical"})
    server.sql("select pg_create_logical_replication_slot('changes', 'test_decoding')")
    watch(scene, server)
    backup = scene.machine("backup", "postgres")
    backup.run("mkdir", "wal")
    readers = {"pg_basebackup": ["--pgdata=base", "--checkpoint=fast", "--max-rate=32k"],
               "pg_receivewal": ["--directory=wal", "--status-interval=1", "--synchronous"],
               "pg_recvlogical": ["--dbname=postgres", "--slot=changes", "--start", "--file=changes", "--status-interval=1"]}
    for name, flags in readers.items():
        backup.add_service(name, [f"{postgres_bin()}/{name}", "--host=" + server.address, "--username=postgres", *flags])
    streams = "select count(*) from pg_stat_replication where state = 'streaming'"
    until("all readers stream", lambda: server.sql(streams) == [(len(readers),)], 60)
    scene.await_scrapes(int(scene.prometheus.query("count_over_time(up[1h])")[0]["value"][1]) + 2)
    for name in readers:
        backup.kill(name)
