"""Set-ups of Redis with Sentinel: unusual deployments that work, and each way in which writes can fail."""
import contextlib
import functools
import time
from dataclasses import replace
from typing import Any, Sequence

from judge import Expected
from rig.redis import NAME, NODE_PORT, RedisDeployment, Settings, add_redis, ask, ask_sentinel, connect
from rig.redis_client import Refused
from rig.waiting import repeat, until
from scene import Scene, Start, Step, add, staged

setup = functools.partial(staged, "redis-sentinel")

CANARY = {"enabled": True}


def start_servers(scene: Scene, by_node: Sequence[str], master_hosts: Sequence[str], all_nodes: str = "", all_sentinels: str = "",
                  prefix: str = "") -> RedisDeployment:
    """Starts the nodes on the machines r1 to r3, and the Sentinels on s1 to s3."""
    nodes = [scene.machine(f"{prefix}r{number}") for number, _ in enumerate(by_node, 1)]
    redis = RedisDeployment(nodes, [], Settings(
        nodes=[all_nodes], by_node={node.name: [lines] for node, lines in zip(nodes, by_node)}, password=False,
        sentinels=[f"sentinel failover-timeout {NAME} 6000", all_sentinels], quorum=len(master_hosts) // 2 + 1,
        down_after_seconds=1.5))
    for number, host in enumerate(master_hosts, 1):
        redis.sentinels.append(nodes[0] if host else scene.machine(f"{prefix}s{number}"))
        if host:  # After its failover-timeout, it would direct the replicas to an address that is theirs, too.
            redis.settings.by_sentinel[nodes[0].name] = [f"sentinel announce-ip {nodes[0].address}",
                                                         f"sentinel failover-timeout {NAME} 3600000"]
        redis.add_sentinel(redis.sentinels[-1], nodes[0], master_host=host)
    return redis


def deployment(master: str = "", replicas: Sequence[str] = ("", ""), sentinels: Sequence[str] = ("", "", ""), all_nodes: str = "",
               all_sentinels: str = "", **keys: Any) -> Start:
    """Starts servers with these settings. `sentinels` has a loopback host for one that runs on the master's machine and
    knows it only by that. `keys` are further ones for the exporter's configuration."""
    def start(scene: Scene) -> dict[str, Any]:
        redis = start_servers(scene, (master, *replicas), sentinels, all_nodes, all_sentinels)
        return {"deployments": [redis.exporter_config(**keys)]}
    return start


def beside_another(scene: Scene) -> dict[str, Any]:
    """Starts two deployments with the same master name, and gives the exporter their Sentinels in one list."""
    first, second = (start_servers(scene, ("",) * 3, ("",) * 3, prefix=prefix).exporter_config() for prefix in ("", "other-"))
    return {"deployments": [first | {"sentinels": first["sentinels"] + second["sentinels"]}]}


def unmapped(scene: Scene) -> dict[str, Any]:
    config = deployment()(scene)
    config["deployments"][0]["address_map"] = [{"announced": f"{scene[name].address}:{NODE_PORT}", "dialled": "127.0.0.1:1"}
                                               for name in ("r1", "r2", "r3")]
    return config


def killed_before(scene: Scene) -> dict[str, Any]:
    config = deployment(replicas=NOBODY)(scene)
    scene["r1"].kill("redis")
    return config


def tell(*words: object) -> Step:
    """Returns a step that sends a command to the master."""
    return lambda scene: ask(scene["r1"], *words)


def kill(*names: str) -> Step:
    return lambda scene: [scene[name].kill("redis" if name.startswith("r") else "sentinel") for name in names]


def fail_to_save(scene: Scene) -> None:
    scene["r1"].fill_disk("redis")
    ask(scene["r1"], "SET", "something", "to save")
    ask(scene["r1"], "BGSAVE")


def fill_disk(scene: Scene) -> None:
    scene["r1"].fill_disk("redis")
    with contextlib.suppress(OSError):
        ask(scene["r1"], "SET", "something", "to write")


def switch_over(scene: Scene) -> None:
    """Starts a switchover as soon as the Sentinel has discovered the replicas."""
    until("a switchover begins", lambda: ask_sentinel(scene["s1"], "FAILOVER", NAME), 30)


def slow_down(scene: Scene) -> None:
    """Delays each command by about the exporter's timeout."""
    repeat(lambda: ask(scene["r1"], "DEBUG", "SLEEP", "0.7"), pause=0)


def retire(scene: Scene) -> None:
    """Retires the deployment in order: first the Sentinels stop monitoring it, then its nodes stop."""
    for name in ("s1", "s2", "s3"):
        ask_sentinel(scene[name], "REMOVE", NAME)
    time.sleep(6)
    for name in ("r1", "r2", "r3"):
        scene[name].stop("redis")


def give_address_away(name: str) -> Step:
    """Returns a step that kills a node and, once there is a master, starts an unrelated Redis at its address."""
    def step(scene: Scene) -> None:
        machine = scene[name]
        machine.kill("redis")
        others = [scene[other] for other in ("r1", "r2", "r3") if other != name]
        until("a master has a replica", lambda: any("state=online" in ask(other, "INFO", "replication") for other in others), 60)
        add_redis(machine, "port 6380", "dbfilename other.rdb")
        until("the other Redis has data", lambda: ask(machine, "SET", "some", "data", port=6380), 10)
        ask(machine, "SAVE", port=6380)
        add_redis(machine, "dbfilename other.rdb", 'rename-command SLAVEOF ""', 'rename-command REPLICAOF ""')
    return step


def steal_replica(scene: Scene) -> None:
    """Kills one replica and restarts the other under a foreign master, as when two deployments list one address."""
    other = scene.machine("other")
    add_redis(other)
    until("the other Redis responds", lambda: ask(other, "PING"), 10)
    kill("r2", "r3")(scene)
    add_redis(scene["r2"], f"replicaof {other.address} {NODE_PORT}", "user default on nopass ~* &* +@all -slaveof -replicaof")


def restart(scene: Scene) -> None:
    """Kills the master and restarts it with the data in its files."""
    ask(scene["r1"], "SET", "something", "to lose")
    scene["r1"].kill("redis")
    scene["r1"].start("redis")


def restart_older(scene: Scene) -> None:
    """Restarts the master from a snapshot that is a few seconds old, before a failover can begin."""
    ask(scene["r1"], "SAVE")
    for number in range(50):
        ask(scene["r1"], "SET", f"key{number}", "to lose")
        time.sleep(0.1)
    scene["r1"].kill("redis")
    scene["r1"].start("redis")


def promote_two(scene: Scene) -> None:
    """Promotes both replicas manually, after the master and most Sentinels have failed."""
    kill("r1", "s1", "s2")(scene)
    for name in ("r2", "r3"):
        ask(scene[name], "REPLICAOF", "NO", "ONE")


def lose_user(scene: Scene) -> None:
    """Causes a failover after which logins fail, because the application's user exists only on the old master."""
    scene["r1"].kill("redis")
    time.sleep(10)
    for name in ("r2", "r3"):
        repeat(functools.partial(connect, name, user="app"))


def fail_scripts(scene: Scene) -> None:
    for number in range(20):
        with contextlib.suppress(Refused):
            ask(scene["r1"], "EVAL", f"return redis.error_reply('Größe{number} falsch')", "0")


def loop(scene: Scene) -> None:
    """Starts a script that never ends. Its client does not wait for the result."""
    with contextlib.suppress(OSError):
        ask(scene["r1"], "EVAL", "redis.call('SET', 'a', 1) while true do end", "0")


NOBODY = ("replica-priority 0", "replica-priority 0")  # Neither replica can be promoted.
add(
    setup("redis-plain", "no passwords, and settings as they are by default", deployment()),
    setup("redis-slow-scrapes", "scraped once a minute", deployment(), scrape_seconds=60),
    setup("redis-idle-timeout", "idle clients are sent away after a second",
          deployment(all_nodes="timeout 1", all_sentinels="timeout 1")),
    setup("redis-save-failed", "a save to RDB failed, which stops no writes",
          deployment("stop-writes-on-bgsave-error no"), fail_to_save),
    setup("redis-other-address", "one Sentinel knows the master by another address",
          deployment(sentinels=("", "", "127.0.0.2")), alerts="RedisSentinelsDisagree"),
    setup("redis-name", "one Sentinel knows the master as localhost",
          deployment(sentinels=("", "", "localhost")), alerts="RedisSentinelsDisagree"),
    setup("redis-no-config", "CONFIG is switched off", deployment(all_nodes='rename-command CONFIG ""')),
    setup("redis-cache", "a cache that is full and keeps nothing on disk",
          deployment(all_nodes='save ""\nmaxmemory 1mb\nmaxmemory-policy allkeys-lru', persistence="none")),
    setup("redis-unannounced", "one replica is on no Sentinel's list",
          deployment(replicas=("", "replica-announced no"))),
    setup("redis-script-errors", "an application's scripts fail with words of their own",
          deployment(), fail_scripts),
    setup("redis-min-replicas", "min-replicas-to-write is met", deployment("min-replicas-to-write 1")),
    setup("redis-canary", "the canary writes", deployment(canary=CANARY)),
    setup("redis-sentinels-only", "we do not ask the nodes", deployment(redis_nodes=False)),
    # RedisSplitBrain holds back RedisSentinelsDisagree.
    setup("redis-two-in-one-list", "Sentinels of two deployments in one list", beside_another, alerts="RedisSplitBrain"),
    setup("redis-alone", "one master, no replica, one Sentinel",
          deployment(replicas=(), sentinels=("",))),
    setup("redis-switchover", "a planned switchover while nobody writes", deployment(), switch_over),
    setup("redis-replica-killed", "one of two replicas is gone", deployment(), kill("r2")),
    setup("redis-sentinel-killed", "one of three Sentinels is gone", deployment(), kill("s2")),
    setup("redis-slow", "the master takes 0.7 s for each command, and every write",
          deployment(all_nodes="enable-debug-command yes"), slow_down),
    replace(setup("redis-retired", "the Sentinels were told to forget it, then its servers end", deployment(), retire),
            expected=Expected(up=None, quiet="RedisNeedsAttention")),
    setup("redis-foreign", "a dead replica's address belongs to somebody else's Redis", deployment(),
          give_address_away("r2")),
    setup("redis-foreign-master", "a dead master's address belongs to somebody else's Redis", deployment(),
          give_address_away("r1")),
    setup("redis-older-snapshot", "SICK: the master restarts with an older snapshot", deployment(), restart_older,
          alerts="RedisDatasetReset"),
    setup("redis-flushed", "a cache is emptied under the canary",
          deployment(persistence="none", canary=CANARY), tell("FLUSHALL")),
    setup("redis-cache-restarted", "a cache that keeps nothing restarts",
          deployment('save ""', persistence="none"), restart),
    # An exporter that cannot poll must raise only the alert for that.
    setup("redis-renamed-info", "INFO has another name",
          deployment(all_nodes="rename-command INFO HIDDEN", all_sentinels=f"sentinel rename-command {NAME} INFO HIDDEN"),
          up=None, alerts="RedisNobodyLooking"),
    setup("redis-tls-here-alone", "we speak TLS to nodes that do not", deployment(redis_tls={}),
          up=None, alerts="RedisNobodyLooking"),
    setup("redis-unmapped", "addresses of containers that we cannot reach", unmapped,
          up=None, alerts="RedisNobodyLooking"),
    setup("redis-wrong-name", "no Sentinel monitors a master of that name", deployment(masters=["mymster"]),
          up=None, alerts="RedisNobodyLooking"),
    setup("redis-user-lost", "SICK: the application's user did not come along in a failover", deployment(),
          lose_user, alerts="RedisClientsRefused"),
    setup("redis-stolen", "SICK: the last replica follows another team's master", deployment(), steal_replica,
          alerts="RedisFailoverNotPossible"),
    setup("redis-two-promoted", "SICK: two replicas were promoted by hand", deployment(), promote_two, 0,
          "RedisNoMaster"),
    setup("redis-killed-before", "SICK: the exporter starts amid an outage", killed_before, up=0,
          alerts="RedisNoMaster"),
    *(setup("redis-" + name, "SICK: " + what, start, event, 0, "RedisNoMaster")
      for name, what, start, event in (
          ("no-save", "a failed save stops writes", deployment(replicas=NOBODY), fail_to_save),
          ("no-aof", "the AOF cannot be written", deployment("appendonly yes", NOBODY), fill_disk),
          ("no-replicas", "min-replicas-to-write is not met",
           deployment("min-replicas-to-write 1\nmin-replicas-max-lag 2"), kill("r2", "r3")),
          ("no-memory", "memory is full, and no key may go", deployment(replicas=NOBODY),
           tell("CONFIG", "SET", "maxmemory", 1)),
          ("paused", "CLIENT PAUSE, which the canary meets",
           deployment(replicas=NOBODY, canary=CANARY), tell("CLIENT", "PAUSE", 900000, "WRITE")),
          ("demoted", "somebody made the master a replica", deployment(replicas=NOBODY),
           tell("REPLICAOF", "127.0.0.1", 1)),
          ("busy", "a script does not end", deployment(replicas=NOBODY), loop),
          ("killed", "the master is killed, and nobody may take over", deployment(replicas=NOBODY), kill("r1")),
          ("frozen", "the master is frozen, and nobody may take over", deployment(replicas=NOBODY),
           lambda scene: scene["r1"].freeze("redis")))),
)
