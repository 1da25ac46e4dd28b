"""Random deployments of Redis with Sentinel. The settings come from redis.conf, sentinel.conf and Sentinel's manual."""
import os
import random
import signal
import time
from dataclasses import dataclass
from functools import partial
from typing import Any, Callable, Sequence

import whatif
from rig.client import Attempt, Client
from rig.machines import Machine, Network
from rig.redis import NAME, NODE_PORT, PASSWORD, RedisDeployment, Settings, ask, ask_sentinel
from rig.waiting import until
from trial import Setup

OLD_WRITES = range(-2000, 0)  # They stand for 500 s of earlier work, so that an emptied data set exceeds every RPO.
# The numbers of the machines that run a node, and of those that run a Sentinel.
TOPOLOGIES = {
    "three hosts": ((1, 2, 3), (1, 2, 3)),
    "two nodes and a witness": ((1, 2), (1, 2, 3)),
    "separate Sentinels": ((1, 2, 3), (4, 5, 6)),
    "four nodes and five Sentinels": ((1, 2, 3, 4), (1, 2, 3, 4, 5)),
    "two hosts": ((1, 2), (1, 2)),
}
TOPOLOGY_WEIGHTS = (10, 3, 3, 2, 1)

# The lines of each kind of persistence, and the value of the exporter's key for it.
PERSISTENCE = (
    (["appendonly yes"], "aof"),
    (["appendonly yes"], "aof"),
    (["appendonly yes", "appendfsync always", 'save ""'], "aof"),
    (["appendonly yes", "appendfsync no"], "aof"),
    ([], "rdb"),
    (["save 10 1"], "rdb"),
    (['save ""'], "none"),
    (['save ""'], "any"),  # The operator wrongly believes that the data is saved.
)
# Each entry is a probability, and the lines of which one is then chosen.
NODE_SETTINGS = (
    (0.45, ("min-replicas-to-write 1",) * 4 + ("min-replicas-to-write 2",)),
    (0.2, ("min-replicas-max-lag 3", "min-replicas-max-lag 0")),
    (0.5, ("repl-diskless-sync no", "repl-diskless-sync-delay 0", "repl-diskless-sync-delay 10")),
    (0.1, ("repl-diskless-sync-max-replicas 1",)),
    (0.15, ("repl-diskless-load swapdb", "repl-diskless-load on-empty-db")),
    (0.15, ("replica-serve-stale-data no", "replica-read-only no")),
    (0.15, ("repl-backlog-size 16kb", "repl-timeout 15", "tcp-keepalive 5", "timeout 5")),
    (0.15, ("shutdown-on-sigterm nosave", "shutdown-on-sigterm now", "shutdown-timeout 3")),
    (0.15, ("maxmemory-policy allkeys-lru", "maxmemory 64mb", "stop-writes-on-bgsave-error no")),
    (0.06, ('rename-command CONFIG ""', 'rename-command SLAVEOF ""', 'rename-command FLUSHALL ""')),
)
ONE_NODE_SETTINGS = (
    (0.3, ("replica-priority 0", "replica-priority 10", "replica-priority 10", "replica-priority 200")),
    (0.1, ("replica-announced no", "maxmemory 100kb", "min-replicas-to-write 2", "appendonly no")),
)
SENTINEL_SETTINGS = (
    (0.5, (f"sentinel failover-timeout {NAME} 10000", f"sentinel failover-timeout {NAME} 60000")),
    (0.3, (f"sentinel parallel-syncs {NAME} 3",)),
    (0.15, (f"sentinel master-reboot-down-after-period {NAME} 2000",)),
    (0.08, (f"sentinel client-reconfig-script {NAME} /bin/true", f"sentinel notification-script {NAME} /bin/true")),
)


@dataclass
class Scene:
    """What a degraded state acts on. Each function below creates one, and its name describes it."""
    network: Network
    redis: RedisDeployment
    master: Machine
    replicas: Sequence[Machine]  # Both lists are in random order.
    sentinels: Sequence[Machine]


def healthy(scene: Scene) -> None:
    pass


def replica_stopped(scene: Scene) -> None:
    scene.replicas[0].stop("redis")


def replica_frozen(scene: Scene) -> None:
    scene.replicas[0].send_signal("redis", signal.SIGSTOP)


def replica_host_off(scene: Scene) -> None:
    scene.replicas[0].lose_power()


def replica_host_rebooted(scene: Scene) -> None:
    scene.replicas[0].shut_down()
    time.sleep(3)
    scene.replicas[0].boot()


def replica_cannot_log_in(scene: Scene) -> None:
    ask(scene.replicas[0], "CONFIG", "SET", "masterauth", "outdated")
    ask(scene.replicas[0], "CLIENT", "KILL", "TYPE", "master")


def replica_waits_for_full_copy(scene: Scene) -> None:
    ask(scene.master, "CONFIG", "SET", "repl-diskless-sync", "yes", "repl-diskless-sync-delay", 40)
    scene.replicas[0].stop("redis")
    scene.replicas[0].run("rm", "-rf", "dump.rdb", "appendonlydir")
    scene.replicas[0].start("redis")


def replica_cannot_save(scene: Scene) -> None:
    scene.replicas[0].run("rm", "-f", "dump.rdb")
    os.mkdir(scene.replicas[0].directory + "/dump.rdb")
    ask(scene.replicas[0], "BGSAVE", "SCHEDULE")


def replica_follows_replica(scene: Scene) -> None:
    if len(scene.replicas) > 1:
        ask(scene.replicas[0], "REPLICAOF", scene.redis.host(scene.replicas[1]), NODE_PORT)


def sentinel_stopped(scene: Scene) -> None:
    scene.sentinels[0].stop("sentinel")


def sentinel_host_off(scene: Scene) -> None:
    next(machine for machine in scene.sentinels if machine is not scene.master).lose_power()


def sentinel_in_tilt(scene: Scene) -> None:
    scene.sentinels[0].send_signal("sentinel", signal.SIGSTOP)
    time.sleep(2.5)
    scene.sentinels[0].send_signal("sentinel", signal.SIGCONT)


def sentinel_reset(scene: Scene) -> None:
    ask_sentinel(scene.sentinels[0], "RESET", NAME)


def sentinel_has_old_password(scene: Scene) -> None:
    ask_sentinel(scene.sentinels[0], "SET", NAME, "auth-pass", "outdated")


def sentinel_waits_longer(scene: Scene) -> None:
    ask_sentinel(scene.sentinels[0], "SET", NAME, "down-after-milliseconds", 15000)


def removed_sentinels_still_listed(scene: Scene) -> None:
    removed = [scene.network.machine(name) for name in ("old1", "old2")]
    for machine in removed:
        scene.redis.add_sentinel(machine, scene.master)
    known = len(scene.sentinels) + len(removed) - 1
    until("the new Sentinels are known",
          lambda: all(len(ask_sentinel(each, "SENTINELS", NAME)) == known for each in scene.sentinels), 30)
    for machine in removed:
        machine.lose_power()


def two_hosts_separated(scene: Scene) -> None:
    others = [machine for machine in scene.sentinels if machine is not scene.replicas[0]]
    others[0].run("ip", "route", "add", "blackhole", scene.replicas[0].address)


DEGRADED_STATES: Sequence[Callable[[Scene], None]] = (
    replica_stopped, replica_frozen, replica_host_off, replica_host_rebooted, replica_cannot_log_in,
    replica_waits_for_full_copy, replica_cannot_save, replica_follows_replica, sentinel_stopped, sentinel_host_off,
    sentinel_in_tilt, sentinel_reset, sentinel_has_old_password, sentinel_waits_longer, removed_sentinels_still_listed,
    two_hosts_separated)


def draw_lines(rng: random.Random, table: Sequence[tuple[float, Sequence[str]]]) -> list[str]:
    return [rng.choice(lines) for probability, lines in table if rng.random() < probability]


def required_replicas(lines: Sequence[str]) -> int:
    return max((int(line.split()[1]) for line in lines if line.startswith("min-replicas-to-write")), default=0)


def draw_settings(rng: random.Random, nodes: Sequence[Machine], sentinels: int, persistence: list[str]) -> Settings:
    lines = persistence + draw_lines(rng, NODE_SETTINGS)
    if required_replicas(lines) >= len(nodes):  # No write would ever succeed.
        lines = [line for line in lines if not line.startswith("min-replicas-to-write")]
    majority = sentinels // 2 + 1
    return Settings(lines, {rng.choice(nodes[1:]).name: draw_lines(rng, ONE_NODE_SETTINGS)},
                    draw_lines(rng, SENTINEL_SETTINGS), quorum=rng.choice((majority,) * 8 + (1, sentinels)),
                    down_after_seconds=rng.choice((3, 3, 5, 5, 8)), hostnames=rng.random() < 0.2,
                    config_files=rng.random() < 0.85)


def can_fail_over(settings: Settings) -> bool:
    """Whether a drill would succeed, and leave a master that accepts writes."""
    (own_lines,) = settings.by_node.values()
    blocks_promotion = any(line.startswith(("rename-command CONFIG", "rename-command SLAVEOF"))
                           for line in settings.nodes)
    has_unfit_replica = any(line.startswith(("maxmemory", "min-replicas", "replica-priority 0")) for line in own_lines)
    return not blocks_promotion and not has_unfit_replica


def exporter_keys(access: str, settings: Settings, persistence: str) -> dict[str, Any]:
    """Creates the exporter's user if it has one, and returns the keys that the manual asks for in that case."""
    keys: dict[str, Any] = {"persistence": persistence}
    if access == "default user":
        return keys
    rights = "+info +config|get" if access == "config|get" else "+info"
    settings.nodes.append(f"user exporter on >{PASSWORD} -@all {rights}")
    keys["redis_auth"] = {"user": "exporter", "password": PASSWORD}
    if access == "config|get":
        keys["read_settings"] = True
    elif access == "no keys":
        del keys["persistence"]
    elif required := required_replicas(settings.nodes + [line for own in settings.by_node.values() for line in own]):
        delays = [line.split()[1] for line in settings.nodes if line.startswith("repl-diskless-sync-delay")]
        delay = "0" if "repl-diskless-sync no" in settings.nodes else [*delays, "5"][0]
        keys["expected"] = {"min_replicas_to_write": required, "repl_diskless_sync_delay": delay + "s"}
    return keys


def add_old_writes(redis: RedisDeployment) -> None:
    ask(redis.nodes[0], "SADD", "writes", *OLD_WRITES)


def client_with_old_writes(redis: RedisDeployment, **options: bool) -> Client:
    client = redis.client(**options)
    client.attempts[:0] = [Attempt(number, "", 0, 0, 0, None) for number in OLD_WRITES]
    return client


def favour_sentinel_without_replicas(sentinels: Sequence[Machine], down_after_seconds: float) -> None:
    """Lets a Sentinel that was just reset win the election. It then aborts the failover, which otherwise happens by chance."""
    listed = {machine: ask_sentinel(machine, "REPLICAS", NAME) for machine in sentinels}
    if all(listed.values()):
        return
    for machine, replicas in listed.items():
        option = ("down-after-milliseconds", round(1000 * (down_after_seconds + 2))) if replicas else ("quorum", 1)
        ask_sentinel(machine, "SET", NAME, *option)


def build(rng: random.Random, network: Network) -> Setup:
    (topology,) = rng.choices(list(TOPOLOGIES), TOPOLOGY_WEIGHTS)
    machines = {number: network.machine(f"host{number}") for number in sorted(set(sum(TOPOLOGIES[topology], ())))}
    nodes, sentinels = ([machines[number] for number in numbers] for numbers in TOPOLOGIES[topology])
    persistence_lines, persistence = rng.choice(PERSISTENCE)
    settings = draw_settings(rng, nodes, len(sentinels), persistence_lines)
    (own_lines,) = settings.by_node.values()
    # A wrong statement about persistence cannot be noticed by an exporter that may not read the settings.
    is_statement_wrong = persistence == "any" or "appendonly no" in own_lines
    access = rng.choice(["default user", "default user", "config|get", "no keys", *["keys"] * (not is_statement_wrong)])
    drilled = rng.random() < (0.3 if access == "default user" else 0.85) and can_fail_over(settings)
    rto = rng.choice((10, 20, 20, 30)) if settings.down_after_seconds < 8 else 25
    rpo = rng.choice((300, 300, 300, 60, 5))
    if "appendfsync no" in settings.nodes:  # These machines keep unsynced writes, so that loss could not be shown.
        rpo = max(rpo, 60)
    words = [topology, *settings.nodes, *(f"{name}: {line}" for name, own in settings.by_node.items() for line in own),
             *(line.replace(f" {NAME}", "") for line in settings.sentinels), f"quorum {settings.quorum}",
             f"down-after {settings.down_after_seconds} s", *["host names"] * settings.hostnames,
             *["no configuration files"] * (not settings.config_files), f"access: {access}",
             f"persistence: {persistence}", f"rto {rto} s", f"rpo {rpo} s", *["drilled"] * drilled]

    keys = exporter_keys(access, settings, persistence)
    redis = RedisDeployment(nodes, sentinels, settings)
    add_old_writes(redis)
    exporter = whatif.start_exporter(network, "redis-sentinel", {"deployments": [redis.exporter_config(**keys)],
                                                                 "objectives": {"rto": f"{rto}s", "rpo": f"{rpo}s"}})
    if persistence == "rdb":
        ask(nodes[0], "SAVE")  # The old writes would have been saved long ago.
    client = client_with_old_writes(redis, persistent=rng.random() < 0.7, needs_data=persistence != "none")
    until("the client writes", client.is_steady, 30)
    if drilled:
        redis.fail_over()
        until("the client writes after the drill", client.is_steady, 30)

    master = redis.master()
    replicas = [machine for machine in nodes if machine is not master]
    state = healthy if rng.random() < 0.4 else rng.choice(DEGRADED_STATES)
    age_seconds = rng.choice((2, 6, 12))
    state(Scene(network, redis, master, rng.sample(replicas, len(replicas)), rng.sample(sentinels, len(sentinels))))
    time.sleep(age_seconds)
    others = [machine for machine in machines.values() if machine.is_on and machine is not master]
    target = rng.choice(others) if others and rng.random() < 0.35 else master
    words += [f"{state.__name__.replace('_', ' ')} for {age_seconds} s", f"master {master.name}"]

    # The manual asks for a drill if the nodes have further users or renamed commands, or the Sentinels a script.
    needs_drill = access != "default user" or any(
        "reconfig" in line or line.startswith("rename-command") for line in settings.nodes + settings.sentinels)
    # The dangerous reboots end before the failover, or at about the time when it begins.
    down_after = settings.down_after_seconds
    early = (1, down_after - 1.5)
    forgets = 'save ""' in settings.nodes or not settings.config_files
    reboot_seconds = early if forgets else (*early, down_after - 0.5, down_after, down_after + 0.5, down_after + 4)
    # An operator who has just done something like this uses --wait.
    waits = state in (replica_host_rebooted, sentinel_reset) and rng.random() < 0.7
    words += ["with --wait"] * waits
    # A former master is demoted about 11 s after its return, and min-replicas-max-lag is at most 10 s.
    setup = Setup(", ".join(words), rng.choice((target.name, target.address)), [target], [exporter], client,
                  watch_seconds=15, rto_seconds=rto, rpo_seconds=rpo, wait_seconds=20 * waits,
                  reboot_seconds=reboot_seconds,
                  fully_configured=access != "no keys" and (drilled or not needs_drill or target is not master))
    if state is sentinel_reset:
        survivors = [machine for machine in sentinels if machine is not target]
        setup.before_failure = partial(favour_sentinel_without_replicas, survivors, down_after)
    return setup
