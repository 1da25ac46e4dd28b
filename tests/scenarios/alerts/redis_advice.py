"""An operator follows the advice for Redis. Each fault that needs a risky step is followed by one in which that step would be wrong."""
import itertools
import os
import subprocess
from typing import Any

from printed_steps import allows, command, read_runbook, says
from redis_operator import Site, at_console, info_of, reply_of
from rig.client import Client
from rig.machines import OBSERVER_ADDRESS, Machine
from rig.redis import NAME, NODE_PORT, PASSWORD, SENTINEL_PORT, RedisDeployment, Settings, add_redis, ask, connect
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


@setup(follows="stop-hung promote rejoin", may_page="RedisNoMaster", up=1, seconds=20)
def redis_advice_master_hangs(scene: Scene) -> None:
    """Without Sentinel, the master's process hangs. It is stopped before its replica is promoted."""
    site = site_of(scene, 2, 0, VOLATILE)
    site.obey()
    site.first.freeze("redis")
    until("the replica is promoted", lambda: "promote" in scene.operator.result.done, 90)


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
    line = until("the forecast has a command", lambda: next(filter(None, (
        plug.get("switchover") for plug in reports_of(scene.exporter)[0]["plugs"])), None), 30)
    if subprocess.run(line, shell=True, capture_output=True, timeout=30).returncode != 0:
        scene.observer.run("env", "REDISCLI_AUTH=" + PASSWORD, "sh", "-c", line)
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
    until("the loss is noticed", lambda: "lost_data" in site.causes(), 75)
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
    # The exporter counts rejections for 90 s, in which their share falls and their cause changes.
    until("the rejections are past", lambda: "_to_replica" not in scene.exporter.get("/metrics"), 120, pause=2)


# Repairs that are tried first while their check must refuse them, or the other way round.

def await_client(scene: Scene) -> None:
    until("the client is served", lambda: scene.client.is_steady(2), 60)


def ignore_failed_snapshots(node: Machine) -> bool:
    """Follows the runbook, and returns whether its check has allowed the step. So do the next functions."""
    text, info = read_runbook("RedisRdbFailing"), info_of(node)
    if not allows(text, {"aof_enabled:1": lambda: info["aof_enabled"] == "1",
                         "aof_last_write_status:ok": lambda: info["aof_last_write_status"] == "ok"}):
        return False
    at_console(node, *command(text, "CONFIG SET stop-writes-on-bgsave-error").split())
    return True


def monitor_again(sentinel: Machine, redis: RedisDeployment) -> bool:
    text = read_runbook("RedisSentinelsDisagree")
    announced = {redis.ask_sentinel(other, "GET-MASTER-ADDR-BY-NAME", NAME)[0] for other in redis.sentinels if other is not sentinel}
    if not allows(text, {"that the master is up": lambda: reply_of(redis.nodes[0], "PING"),
                         "the other Sentinels agree on it": lambda: len(announced) == 1}):
        return False
    values = {"MASTER_NAME": NAME, "ADDRESS": min(announced), "QUORUM": redis.settings.quorum}
    for start in ("SENTINEL REMOVE", "SENTINEL MONITOR"):
        at_console(sentinel, *(values.get(word, word) for word in command(text, start).split()), port=SENTINEL_PORT)
    if says(text, "Restore its `auth-pass` and timeouts"):
        redis.ask_sentinel(sentinel, "SET", NAME, "down-after-milliseconds", round(1000 * redis.settings.down_after_seconds))
    return True


def restart_replica(replica: Machine, master: Machine) -> bool:
    if not allows(command(read_runbook("RedisFailoverNotPossible").replace("`", ""), "For a disabled command.*restart redis-server"),
                  {"the master responds": lambda: reply_of(master, "PING"),
                   "master_link_status:up": lambda: info_of(replica)["master_link_status"] == "up"}):
        return False
    replica.restart("redis")
    return True


def restart_sentinel(sentinel: Machine, redis: RedisDeployment) -> bool:
    others = [other for other in redis.sentinels if other is not sentinel]
    if not allows(command(read_runbook("RedisNoMaster").replace("`", ""), "systemctl restart redis-sentinel"),
                  {"all other Sentinels reply": lambda: all(reply_of(other, "PING", port=SENTINEL_PORT) for other in others)}):
        return False
    sentinel.restart("sentinel")
    return True


@setup(may_page="RedisNoMaster", up=1, seconds=15)
def redis_advice_snapshot_fails(scene: Scene) -> None:
    """A master cannot save a snapshot. It may go on writing with an append-only file, which survives a crash, but not without one."""
    site = site_of(scene, 1, 0, DURABLE)
    site.watch_for_harm()
    master = site.first

    def fail_to_save() -> None:
        at_console(master, "BGSAVE", "SCHEDULE")
        until("the master refuses writes",
              lambda: not scene.client.is_steady(1) and info_of(master)["rdb_last_bgsave_status"] == "err", 30)

    os.mkdir(master.path("dump.rdb"))
    fail_to_save()
    assert ignore_failed_snapshots(master), "the check has refused a master with an append-only file"
    await_client(scene)
    master.kill("redis")
    master.start("redis")
    until("the master has loaded its data", lambda: at_console(master, "PING"), 30)
    at_console(master, "CONFIG", "SET", "appendonly", "no")
    fail_to_save()
    assert not ignore_failed_snapshots(master), "the check has allowed writes that no file would have"
    os.rmdir(master.path("dump.rdb"))
    at_console(master, "CONFIG", "SET", "appendonly", "yes")
    at_console(master, "BGSAVE", "SCHEDULE")
    await_client(scene)


@setup(may_page="RedisNoMaster RedisSentinelsDisagree RedisFailoverNotPossible", quiet="RedisConfigMismatch", up=1, seconds=20)
def redis_advice_repairs(scene: Scene) -> None:
    """A Sentinel's loopback address is corrected, and the replica and the Sentinels are restarted, but not while a server is down."""
    site = site_of(scene, 2, 3, DURABLE)
    site.watch_for_harm()
    redis, master, replica = site.redis, site.first, scene["host2"]
    at_console(replica, "CONFIG", "SET", "replica-priority", 0)  # As with a disabled command, it cannot be promoted until its restart.
    redis.add_sentinel(master, master, master_host="127.0.1.1")
    until("the page names the loopback address", lambda: "loopback_announced" in site.causes(), 60)
    master.stop("redis")
    assert not monitor_again(master, redis), "the check has allowed a Sentinel to forget a master that is down"
    assert not restart_replica(replica, master), "the check has allowed a restart of the last running node"
    master.start("redis")
    until("the Sentinel is corrected", lambda: monitor_again(master, redis), 30)
    until("the replica is restarted", lambda: restart_replica(replica, master), 30)
    replica.stop("sentinel")
    assert not restart_sentinel(master, redis), "the check has allowed a restart that leaves no quorum"
    replica.start("sentinel")
    for sentinel in redis.sentinels:
        until("the Sentinel is restarted", lambda: restart_sentinel(sentinel, redis), 30)
    redis.wait_until_settled()
    until("the page no longer names the loopback address", lambda: "loopback_announced" not in site.causes(), 30)
    await_client(scene)
