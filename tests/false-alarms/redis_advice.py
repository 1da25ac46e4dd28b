"""An operator follows the advice for Redis. Each fault that needs a risky step is followed by one in which that step would be wrong."""
import itertools
import subprocess
from typing import Any

from redis_operator import Site, at_console, info_of
from rig.client import Client
from rig.machines import OBSERVER_ADDRESS, Machine
from rig.redis import NAME, NODE_PORT, PASSWORD, RedisDeployment, Settings, add_redis, ask, connect
from rig.waiting import until
from scene import Scene, reports_of, setup

DURABLE, VOLATILE = "appendonly yes", 'save ""'


def site_of(scene: Scene, nodes: int, sentinels: int, *lines: str, **keys: Any) -> Site:
    machines = [scene.machine(f"host{number}") for number in range(1, max(nodes, sentinels) + 1)]
    settings = Settings(nodes=["repl-diskless-sync-delay 0", *lines], password=False)
    return Site(scene, RedisDeployment(machines[:nodes], machines[:sentinels], settings), **keys)


def cut(machine: Machine, *addresses: str) -> None:
    for address in addresses:
        machine.drop("to " + address)


# Starting the master, and promoting a replica.

@setup(follows="start", may_page="RedisNoMaster", up=1, seconds=20)
def redis_advice_only_server_stopped(scene: Scene) -> None:
    """A server without replicas is stopped, and the page says to start it."""
    site = site_of(scene, 1, 0, DURABLE)
    site.obey()
    site.first.stop("redis")


@setup(follows="start", may_page="RedisNoMaster", up=1, seconds=20)
def redis_advice_durable_master_stopped(scene: Scene) -> None:
    """A master with an append-only file and a replica is started again."""
    site = site_of(scene, 2, 0, DURABLE)
    site.obey()
    site.first.stop("redis")


@setup(follows="promote rejoin", may_page="RedisNoMaster", up=1, seconds=25)
def redis_advice_volatile_master_stopped(scene: Scene) -> None:
    """A master without persistence is replaced, and returns as a replica."""
    site = site_of(scene, 2, 0, VOLATILE)
    site.obey()
    site.first.stop("redis")


@setup(warns="RedisReplicaMissing", cause="node_silent", up=1, seconds=40)
def redis_advice_stopped_replica_has_last_copy(scene: Scene) -> None:
    """The master has lost its keys, so the stopped replica must not be started."""
    site = site_of(scene, 2, 0, DURABLE)
    scene["host2"].stop("redis")
    ask(site.first, "DEL", *range(90))
    site.obey()


@setup(follows="promote", may_page="RedisNoMaster", up=1, seconds=25)
def redis_advice_master_loses_power(scene: Scene) -> None:
    """Without Sentinel, the master's machine is off, and its replica is promoted."""
    site = site_of(scene, 2, 0, DURABLE)
    site.obey()
    site.first.lose_power()


@setup(pages="RedisNoMaster", cause="silent", up=0, seconds=40)
def redis_advice_master_behind_broken_link(scene: Scene) -> None:
    """The master serves its client, but is cut off from its replica and the exporter."""
    site = site_of(scene, 2, 0, DURABLE)
    site.obey()
    cut(site.first, scene["host2"].address, OBSERVER_ADDRESS)


# SENTINEL FAILOVER.

@setup(follows="fail-over", may_page="RedisNoMaster RedisFailoverNotPossible", up=1, seconds=25)
def redis_advice_quorum_lost(scene: Scene) -> None:
    """The master's machine and two of three Sentinels are off, so the failover is forced."""
    site = site_of(scene, 3, 3, DURABLE)
    site.obey()
    scene["host3"].stop("sentinel")
    site.first.lose_power()
    until("the failover is forced", lambda: scene.operator.result.done, 90)
    scene["host3"].start("sentinel")


@setup(warns="RedisFailoverAborted", cause="pause", may_page="RedisNoMaster", up=1, seconds=30)
def redis_advice_master_outlives_aborted_failover(scene: Scene) -> None:
    """The master recovers after an aborted failover, and must not be replaced."""
    site = site_of(scene, 2, 3, DURABLE, "replica-priority 0")
    site.first.freeze("redis")
    until("a failover is aborted", lambda: "-failover-abort" in "".join(each.read("sentinel.log") for each in site.redis.sentinels), 30)
    site.first.thaw("redis")
    ask(scene["host2"], "CONFIG", "SET", "replica-priority", 100)
    site.obey()


@setup(up=1, seconds=30)
def redis_advice_ordinary_failover(scene: Scene) -> None:
    """The Sentinels replace the master and later demote it, and need no help."""
    site = site_of(scene, 3, 3, DURABLE)
    site.obey(leaders=lambda: 1)  # A returning master accepts writes until the Sentinels demote it.
    site.redis.fail_over()


@setup(up=1, seconds=12)
def redis_advice_switchover(scene: Scene) -> None:
    """The forecast's switchover does nothing without the nodes' password, and loses nothing with it."""
    machines = scene.machines("host1 host2 host3")
    settings = Settings(nodes=[DURABLE, "repl-diskless-sync-delay 0", f"requirepass {PASSWORD}", f"masterauth {PASSWORD}"],
                        sentinels=[f"sentinel auth-pass {NAME} {PASSWORD}"], password=False)
    site = Site(scene, RedisDeployment(machines, machines, settings), redis_auth={"password": PASSWORD})
    site.obey()
    command = until("the forecast has a command", lambda: next(filter(None, (
        plug.get("switchover") for plug in reports_of(scene.exporter)[0]["plugs"])), None), 30)
    if subprocess.run(command, shell=True, capture_output=True, timeout=30).returncode != 0:
        scene.observer.run("env", "REDISCLI_AUTH=" + PASSWORD, "sh", "-c", command)
    until("the old master follows", lambda: info_of(site.first)["role"] == "slave", 40)
    at_console(site.first, "CONFIG", "SET", "min-replicas-to-write", 0)
    site.redis.wait_until_settled()


# A replica of an unknown host.

def hand_over(scene: Scene, site: Site) -> Machine:
    """Makes the master a replica of a server that rejects it, and restarts the exporter."""
    other = scene.machine("other")
    add_redis(other, f"requirepass {PASSWORD}")
    until("the other server responds", lambda: at_console(other, "PING"), 30)
    ask(site.first, "REPLICAOF", other.address, NODE_PORT)
    until("the page names the host", lambda: "replica of " + other.address in scene.printed()[0], 30)
    scene.exporter.stop()
    scene.exporter.start()
    until("the page names the host again", lambda: "replica of " + other.address in scene.printed()[0], 30)
    assert OBSERVER_ADDRESS not in at_console(other, "CLIENT", "LIST")
    return other


@setup(follows="reclaim", may_page="RedisNoMaster", quiet="RedisReplicaMissing", up=1, seconds=20)
def redis_advice_taken_over(scene: Scene) -> None:
    """A client makes the only server a replica of a stranger, and it is made a master again."""
    site = site_of(scene, 1, 0, DURABLE)
    hand_over(scene, site)
    site.obey()


@setup(pages="RedisNoMaster", cause="replica_of_unknown_host", says="it has become a replica of 10.77.", up=0, served=False, seconds=40)
def redis_advice_moved_on_purpose(scene: Scene) -> None:
    """The unknown host is the operator's new master, so the server must remain a replica."""
    site = site_of(scene, 1, 0, DURABLE)
    site.redis.nodes.append(hand_over(scene, site))
    site.obey()


# SENTINEL REMOVE, MONITOR and RESET.

@setup(follows="point-sentinels", may_page="RedisNoMaster", up=1, seconds=30)
def redis_advice_master_forgotten(scene: Scene) -> None:
    """The Sentinels have forgotten the master, and it is added again."""
    site = site_of(scene, 2, 3, DURABLE)
    for sentinel in site.redis.sentinels:
        site.redis.ask_sentinel(sentinel, "REMOVE", NAME)
    site.obey()


@setup(pages="RedisNoMaster", cause="works_elsewhere", up=0, served=False, seconds=40)
def redis_advice_only_master_is_empty(scene: Scene) -> None:
    """The master is off, and a replica returns as an empty master, to which clients must not be sent."""
    site = site_of(scene, 3, 2, VOLATILE)
    site.first.stop("redis")
    site.first.lose_power()
    add_redis(scene["host3"], "dbfilename other.rdb")
    site.obey()


@setup(follows="reset", may_page="RedisFailoverNotPossible", up=1, seconds=40)
def redis_advice_sentinel_removed(scene: Scene) -> None:
    """A fourth Sentinel is gone for good, and the others are reset."""
    site = site_of(scene, 2, 4, DURABLE, expected={"sentinels": 3})
    site.obey()
    scene["host4"].lose_power()


@setup(warns="RedisGhostSentinel", cause="ghost_sentinel", up=1, seconds=45)
def redis_advice_sentinel_cut_off(scene: Scene) -> None:
    """A fourth Sentinel is only cut off, and must still count."""
    site = site_of(scene, 2, 4, DURABLE, expected={"sentinels": 3})
    site.obey()
    scene["host4"].disconnect()


# Nodes that hold the only copy of some writes.

@setup(follows="demote", may_page="RedisSplitBrain", up=1, seconds=15)
def redis_advice_two_masters(scene: Scene) -> None:
    """A replica was promoted by mistake. Its writes are saved before it is demoted."""
    site = site_of(scene, 2, 0, VOLATILE)
    ask(scene["host2"], "REPLICAOF", "NO", "ONE")
    stray = Client(lambda number: ask(scene["host2"], "SADD", "writes", number), numbers=itertools.count(1_000_000))
    site.clients.append(stray)
    until("the second master has writes of its own", lambda: len(stray.taken()) > 8, 30)
    site.obey(leaders=lambda: site.leaders() if scene.operator.result.done else 1)
    until("the second master is demoted", lambda: scene.operator.result.done, 30)
    stray.stop()


@setup(follows="save-last-copy", pages="RedisDatasetReset", may_page="RedisNoMaster", up=1, seconds=25)
def redis_advice_replica_has_last_copy(scene: Scene) -> None:
    """The master returns empty, and only the memory of a replica that is cut off has the data."""
    site = site_of(scene, 2, 0, VOLATILE)
    site.first.stop("redis")
    cut(scene["host2"], site.first.address)
    site.first.start("redis")
    until("the loss is noticed", lambda: "lost_data" in site.causes(), 30)
    site.obey()


# A master that refuses writes.

NEEDS_REPLICA = (DURABLE, "min-replicas-to-write 1", "min-replicas-max-lag 2")


@setup(follows="drop-min-replicas", may_page="RedisNoMaster", up=1, seconds=25)
def redis_advice_required_replica_is_off(scene: Scene) -> None:
    """The only replica is off, so the master may do without it."""
    site = site_of(scene, 2, 0, *NEEDS_REPLICA)
    site.obey()
    scene["host2"].lose_power()


@setup(pages="RedisNoMaster", cause="replicas", up=0, served=False, seconds=35)
def redis_advice_required_replica_was_promoted(scene: Scene) -> None:
    """The only replica was promoted behind a broken link, so the master must keep refusing writes."""
    site = site_of(scene, 2, 0, *NEEDS_REPLICA)
    scene["host2"].disconnect()
    until("the master refuses writes", lambda: "replicas" in site.causes(), 30)
    at_console(scene["host2"], "REPLICAOF", "NO", "ONE")
    at_console(scene["host2"], "CONFIG", "SET", "min-replicas-to-write", 0)
    site.obey()


def begin_stuck_failover(scene: Scene, *options: object) -> Site:
    site = site_of(scene, 2, 0, DURABLE)
    scene["host2"].freeze("redis")
    ask(site.first, "SET", "unacknowledged", 1)
    ask(site.first, "FAILOVER", "TO", scene["host2"].address, NODE_PORT, *options)
    return site


@setup(follows="abort", may_page="RedisNoMaster", up=1, seconds=25)
def redis_advice_failover_command_waits(scene: Scene) -> None:
    """FAILOVER waits for a frozen replica, and is aborted."""
    begin_stuck_failover(scene).obey()


@setup(pages="RedisNoMaster", up=0, served=False, seconds=35)
def redis_advice_failover_command_under_way(scene: Scene) -> None:
    """FAILOVER has told a frozen replica to take over, so an abort would leave two masters."""
    site = begin_stuck_failover(scene, "FORCE", "TIMEOUT", 100)
    until("the command is under way", lambda: info_of(site.first)["master_failover_state"] == "failover-in-progress", 30)
    site.obey()


@setup(follows="kill-clients", may_page="RedisReadOnlyErrors", up=1, seconds=15)
def redis_advice_clients_stay_on_replica(scene: Scene) -> None:
    """A client keeps its connection to a demoted master, until that is closed."""
    site = site_of(scene, 2, 0, DURABLE)
    scene.client.stop()
    ask(site.first, "FAILOVER")
    until("the roles have changed", lambda: site.masters() == [scene["host2"]], 30)
    connections = [connect(site.first.address)]

    def write(number: int) -> None:
        try:
            connections[-1].ask("SADD", "writes", number)
        except ConnectionError:
            connections.append(connect(scene["host2"].address))
            raise
    scene.client = Client(write, numbers=itertools.count(1_000_000))
    site.clients.append(scene.client)
    site.obey()
    until("the client is served again", lambda: scene.client.is_steady(1), 150)
