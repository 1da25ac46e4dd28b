"""Busy Redis set-ups that work: the defaults of popular installers, and clients of which a few fail."""
import itertools
import time
from contextlib import closing

from redis_incidents import ROLE_CHECK, SHOP, behind_proxy, plain, three, watch
from rig.machines import Machine
from rig.redis import NAME, NODE_PORT, PASSWORD, RedisDeployment, add_redis, ask, connect
from rig.waiting import repeat, until
from scene import Scene, setup

WITHOUT_FLUSH = ['rename-command FLUSHDB ""', 'rename-command FLUSHALL ""']
TICKET = "RedisNeedsAttention"


def expect_no_alert_under_load(scene: Scene, redis: RedisDeployment) -> None:
    """Writes 200 kB a second, and saves meanwhile."""
    connection, keys = connect(redis.nodes[0].address), itertools.cycle(range(500))
    repeat(lambda: connection.ask("SET", next(keys), "x" * 20_000, "EX", 30))
    repeat(lambda: ask(redis.nodes[0], "BGSAVE"), pause=20)
    time.sleep(70)
    seen = scene.see()
    assert not seen.alerts and seen.causes == {"short_backlog"}, seen
    for node in redis.nodes[1:]:  # On the master, each replica begins without a password.
        assert "errorstat_" not in ask(node, "INFO", "errorstats")


@setup(up=1, seconds=1)
def redis_busy_bitnami(scene: Scene) -> None:
    """Bitnami's chart: host names, an append-only file, and a minute until a failover."""
    redis = three(scene, nodes=["appendonly yes", 'save ""', *WITHOUT_FLUSH], hostnames=True, down_after_seconds=60)
    watch(scene, redis.exporter_config(persistence="aof"), redis.client())
    expect_no_alert_under_load(scene, redis)


@setup(up=1, seconds=1)
def redis_busy_redis_ha(scene: Scene) -> None:
    """The chart redis-ha: HAProxy, rare snapshots, and one required replica."""
    nodes = ["save 900 1", "min-replicas-to-write 1", "min-replicas-max-lag 5", "maxmemory-policy volatile-lru", *WITHOUT_FLUSH]
    redis = three(scene, nodes=nodes, sentinels=[f"sentinel parallel-syncs {NAME} 5"], password=False, down_after_seconds=10)
    behind_proxy(scene, redis, ROLE_CHECK)
    for node in redis.nodes:  # Until its first checks, HAProxy also sends writes to the replicas.
        ask(node, "CONFIG", "RESETSTAT")
    expect_no_alert_under_load(scene, redis)


@setup(up=1, seconds=1)
def redis_busy_gitlab(scene: Scene) -> None:
    """GitLab's package: snapshots, an idle timeout, and workers that wait for jobs."""
    redis = three(scene, nodes=["save 900 1 300 10 60 10000", "timeout 60", 'rename-command KEYS ""'],
                  sentinels=[f"sentinel failover-timeout {NAME} 60000"], down_after_seconds=10)
    watch(scene, redis.exporter_config(persistence="rdb"), redis.client())
    repeat(lambda: ask(redis.nodes[0], "BRPOP", "queue:default", 2))
    expect_no_alert_under_load(scene, redis)


def ping_without_password(machine: Machine) -> None:
    with closing(connect(machine.address)) as connection:
        connection.ask("RESET")
        connection.ask("PING")


@setup(up=1, quiet=TICKET, seconds=90)
def redis_busy_harmless_rejections(scene: Scene) -> None:
    """An idle server rejects a health check without a password, and a library's greeting."""
    machine = scene.machine("host1")
    add_redis(machine, f"requirepass {PASSWORD}", f"user shop on >{PASSWORD} ~* +@read +@write")
    watch(scene, {"name": NAME, "servers": [machine.address], "redis_auth": {"password": PASSWORD}})
    repeat(lambda: ping_without_password(machine), pause=1)
    repeat(lambda: ask(machine, "CLIENT", "SETNAME", "library", user="shop"))


@setup(up=1, warns=TICKET, cause="some_clients_rejected some_writes_to_replica some_writes_rejected", seconds=150)
def redis_busy_stray_clients(scene: Scene) -> None:
    """Beside a healthy client, one has an old login, one writes to a replica, and one sends too much."""
    redis = three(scene, nodes=["appendonly yes", "maxmemory 8mb"])
    watch(scene, redis.exporter_config(), redis.client())
    repeat(lambda: connect(redis.nodes[0].address, user="former"), pause=2)
    repeat(lambda: ask(redis.nodes[1], "SET", "report", 1), pause=30)
    repeat(lambda: ask(redis.nodes[0], "SET", "export", "x" * 9_000_000), pause=30)


@setup(up=1, pages="RedisClientsRefused", cause="many_clients_rejected")
def redis_busy_locked_out_before_the_start(scene: Scene) -> None:
    """Every login of the application fails already when the exporter first starts."""
    machine = scene.machine("host1")
    add_redis(machine)
    repeat(lambda: connect(machine.address, user="shop"), pause=0.5)
    watch(scene, {"name": NAME, "servers": [machine.address]})


@setup(up=1, pages="RedisClientsRefused", cause="many_clients_rejected", served=False)
def redis_busy_writes_denied(scene: Scene) -> None:
    """An application that mostly reads loses its right to write."""
    machine = plain(scene, SHOP, user="shop")
    reader = connect(machine.address, user="shop")
    repeat(lambda: [reader.ask("GET", key) for key in range(20)])
    ask(machine, "ACL", "SETUSER", "shop", "-@write")


@setup(up=1, warns=TICKET, cause="writable_replica")
def redis_busy_writable_replica(scene: Scene) -> None:
    """A replica without Sentinel accepts writes."""
    master, replica = plain(scene), scene.machine("host2")
    add_redis(replica, f"replicaof {master.address} {NODE_PORT}", "replica-read-only no")
    repeat(lambda: ask(replica, "INCR", "orders"), pause=1)


@setup(up=1, warns=TICKET, cause="promotion_renamed successor_lacks_user")
def redis_busy_known_obstacles(scene: Scene) -> None:
    """CONFIG is renamed, and the application's user exists only on the master."""
    redis = three(scene, nodes=["appendonly yes", "rename-command CONFIG hidden"], by_node={"host1": [SHOP]})
    watch(scene, redis.exporter_config(), redis.client())


@setup(up=1, seconds=30)
def redis_busy_keys_expire_in_a_restart(scene: Scene) -> None:
    """Nearly all keys are those of a rate limiter, and expire while the server restarts."""
    machine = plain(scene, "save 3600 1")
    ask(machine, "EVAL", "for i = 1, 1000 do redis.call('SET', i, 1, 'EX', 6) end", 0)
    until("the exporter counts them", lambda: scene.exporter.scrape().get("redis_sentinel_node_keys") > 1000)
    machine.stop("redis")
    time.sleep(6)
    machine.start("redis")
