"""Ordinary work that comes close to the condition of a page."""
import json
import time

import postgres_incidents
import redis_incidents
from rig.patroni import Cluster
from rig.postgres import postgres_config, sql, sql_in_background
from rig.redis import NAME, NODE_PORT, add_redis, ask, ask_sentinel
from rig.sites import RECORD, add_site
from rig.waiting import http, repeat, until
from scene import Scene, setup
from site_incidents import FAILS, TwoSites


def patroni_pair(scene: Scene, **parameters: object) -> Cluster:
    store = scene.machine("store")
    cluster = Cluster(scene.machines("db1 db2", "postgres"), store=[store], proxies=[store],
                      settings={"ttl": 20, "loop_wait": 3, "retry_timeout": 8, "postgresql": {"parameters": parameters}})
    cluster.start()
    scene.watch("postgres-ha", postgres_config(cluster.exporter_entry()), cluster.client())
    return cluster


@setup(up=1, seconds=30)
def pg_routine_reboot(scene: Scene) -> None:
    """A busy leader without automatic failover is shut down for 40 s."""
    leader, _ = postgres_incidents.pair(scene)
    leader.host.stop("postgres")
    time.sleep(40)
    leader.start()


@setup(up=1, seconds=40, quiet="PostgresFailover")
def pg_routine_switchover_and_back(scene: Scene) -> None:
    """Patroni switches a busy cluster over and back, and etcd is compacted and defragmented."""
    cluster = patroni_pair(scene)
    for old, new in (("db1", "db2"), ("db2", "db1")):
        until(f"{new} leads", lambda: cluster.request("POST", "/switchover", {"leader": old, "candidate": new}), 60)
        until(f"{old} follows", cluster.is_complete)
    etcd = f"http://{scene['store'].address}:2379/v3"
    revision = json.loads(http(etcd + "/maintenance/status", "POST", {}))["header"]["revision"]
    http(etcd + "/kv/compaction", "POST", {"revision": revision})
    http(etcd + "/maintenance/defragment", "POST", {})


@setup(up=1, seconds=20)
def pg_routine_bulk_load(scene: Scene) -> None:
    """Batches exceed maximum_lag_on_failover for longer than an alert waits, and the archiver falls behind."""
    cluster = patroni_pair(scene, archive_mode="on", archive_command="sleep 0.7")
    repeat(lambda: sql(cluster.members[0].address, "select pg_logical_emit_message(true, 'load', repeat('x', 2000000))"),
           pause=1, seconds=135)
    time.sleep(135)


@setup(up=1, seconds=60)
def pg_routine_slow_logins(scene: Scene) -> None:
    """Each login takes a second, as with a distant directory server, and a pool of readers reconnects at once."""
    leader, standby = postgres_incidents.pair(scene)
    scene.client = leader.writer(connect_timeout=10)
    for server in (leader, standby):
        server.set("pre_auth_delay", 1)
    for _ in range(60):
        sql_in_background(standby.address, "select pg_sleep(10)", user="visitor")


@setup(up=1, seconds=60)
def redis_routine_rewrites(scene: Scene) -> None:
    """The master keeps rewriting its append-only file. A replica's replica for reports saves nothing."""
    master, replica, reports = scene.machines("host1 host2 host3")
    add_redis(master, "appendonly yes", "appendfsync always")
    add_redis(replica, "appendonly yes", f"replicaof {master.address} {NODE_PORT}")
    add_redis(reports, 'save ""', "replica-priority 0", f"replicaof {replica.address} {NODE_PORT}")
    servers = [machine.address for machine in (master, replica, reports)]
    redis_incidents.watch(scene, {"name": NAME, "servers": servers, "persistence": "aof", "canary": {"enabled": True}})
    repeat(lambda: ask(master, "BGREWRITEAOF"), pause=2)


@setup(up=1, seconds=20, quiet="RedisReplicaMissing RedisReplicaListWrong")
def redis_routine_remote_dump(scene: Scene) -> None:
    """redis-cli --rdb takes so long that the Sentinels list it as a replica."""
    redis = redis_incidents.three(scene, password=False)
    redis_incidents.watch(scene, redis.exporter_config(), redis.client())
    master = redis.nodes[0]
    ask(master, "CONFIG", "SET", "repl-diskless-sync", "yes")
    ask(master, "CONFIG", "SET", "repl-diskless-sync-delay", 15)
    scene.observer.run("redis-cli", "-h", master.address, "--rdb", "dump.rdb")
    assert len(ask_sentinel(master, "REPLICAS", NAME)) == 3


@setup(up=1, seconds=40)
def site_routine_deployment(scene: Scene) -> None:
    """A deployment makes each of a site's two servers fail for ten seconds, and then all servers of both sites."""
    sites = TwoSites(scene)
    second = scene.machine("second")
    add_site(second)
    sites.config["sites"][0]["addresses"].append(second.address)
    scene.exporter.reload(sites.config)
    for zone in sites.zones:
        zone.point(RECORD, sites.home.address, second.address)
    for servers in ([sites.home], [second], [sites.home, second, sites.cloud]):
        for rules in ([FAILS], []):
            for server in servers:
                add_site(server, *rules)
            time.sleep(10)


@setup(up=1, seconds=70)
def site_routine_rare_errors(scene: Scene) -> None:
    """One request in 100 fails, and the exporter is stopped for half a minute to be upgraded."""
    TwoSites(scene, FAILS + " if { rand(100) eq 0 }", "http-request return status 200")
    scene.exporter.stop()
    time.sleep(30)
    scene.exporter.start()
