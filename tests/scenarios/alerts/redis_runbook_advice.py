"""An operator follows steps that only the runbooks for Redis give, where they help and where they would harm.

Each function that follows a runbook returns whether the printed check has allowed the step.
"""
import re
import shutil
from contextlib import suppress
from typing import Optional

from printed_steps import allows, await_text, command, read_runbook, says
from redis_advice import DURABLE, await_client, cut, site_of
from redis_operator import KEYS, Site, at_console, info_of, reply_of, writes_on
from rig.machines import Machine
from rig.redis import NAME, NODE_PORT, SENTINEL_PORT, RedisDeployment, Settings, add_redis, as_dict, ask
from rig.redis_client import Refused
from rig.waiting import until
from scene import Scene, setup


def words_of(text: str, start: str, **values: object) -> list[object]:
    """Returns the first command in the text that begins with this pattern, with values for its placeholders."""
    return [values.get(word, word) for word in command(text, start).split()]


def await_cause(site: Site, *causes: str) -> None:
    until("the exporter reports " + " or ".join(causes), lambda: not site.causes().isdisjoint(causes), 90)


# Scripts, and a node that follows no master.

def block(scene: Scene, master: Machine, *call: object) -> None:
    with suppress(TimeoutError):
        ask(master, *call, timeout_seconds=1)
    await_text(scene, "a script or a module command blocks it")


def kill_script(master: Machine) -> bool:
    """Redis makes the check."""
    row = re.search("a script or a module command blocks it.*", read_runbook("RedisNoMaster"))[0]
    for line in re.findall("`([^`]+)`", row):
        with suppress(Refused):
            return at_console(master, *line.split()) == "OK"
    return False


def follow_master(node: Machine, master: Machine, elsewhere: Machine) -> bool:
    text = read_runbook("RedisReplicaMissing").partition("## Fix")[2]
    if not allows(text, {"`DBSIZE` that the master has the data": lambda: at_console(master, "DBSIZE") >= KEYS}):
        return False
    if says(text, "run `SAVE` there, and copy its `dump.rdb` elsewhere"):
        at_console(node, "SAVE")
        shutil.copy(node.path("dump.rdb"), elsewhere.path("dump.rdb"))
    at_console(node, *words_of(text, "REPLICAOF", MASTER=master.address))
    return True


@setup(may_page="RedisNoMaster", up=1, seconds=20)
def redis_advice_scripts(scene: Scene) -> None:
    """A script and a function that only read are killed, but not a script that has written half of its changes."""
    site = site_of(scene, 1, 0, DURABLE, "busy-reply-threshold 100")
    site.watch_for_harm()
    master = site.first
    ask(master, "FUNCTION", "LOAD", "#!lua name=shop\nredis.register_function('spin', function() while true do end end)")
    for call in (("EVAL", "while true do end", 0), ("FCALL", "spin", 0)):
        block(scene, master, *call)
        assert kill_script(master), f"{call[0]} was not ended, although it had not written"
        await_client(scene)
    block(scene, master, "EVAL", "redis.call('SET', 'half', 1) while true do end", 0)
    assert not kill_script(master), "a script was ended between its writes"
    master.kill("redis")
    master.start("redis")
    await_client(scene)
    assert not ask(master, "EXISTS", "half"), "half of the script's changes have remained"


@setup(may_page="RedisDatasetReset", quiet="RedisReplicaMissing", up=1, seconds=20)
def redis_advice_replica_astray(scene: Scene) -> None:
    """A node with a write of its own follows a wrong port. It may follow the master only while that has the data."""
    site = site_of(scene, 2, 0, DURABLE)
    site.watch_for_harm()
    master, node = site.first, scene["host2"]
    until("the replica has the data", lambda: at_console(node, "DBSIZE") >= KEYS, 30)
    at_console(node, "REPLICAOF", master.address, NODE_PORT + 1)
    for words in (("CONFIG", "SET", "replica-read-only", "no"), ("SADD", "writes", -1), ("CONFIG", "SET", "replica-read-only", "yes")):
        at_console(node, *words)
    await_cause(site, "not_following", "replica_of_unknown_host")
    ask(master, "DEL", *range(KEYS))
    assert not follow_master(node, master, site.application), "the check has allowed the last copy of the keys to be replaced"
    ask(master, "MSET", *(word for key in range(KEYS) for word in (key, "x")))
    assert follow_master(node, master, site.application), "the check has refused a master with the data"
    until("the node follows the master", lambda: info_of(node)["master_link_status"] == "up", 60)
    add_redis(site.application)
    until("the copy has the node's own write", lambda: -1 in writes_on(site.application), 30)


# Obstacles to a failover.

def renew_id(sentinel: Machine, redis: RedisDeployment) -> bool:
    text = read_runbook("RedisFailoverNotPossible")
    ids = [redis.ask_sentinel(each, "MYID") for each in redis.sentinels]
    if not allows(text, {"the same reply to `SENTINEL MYID`": lambda: ids.count(redis.ask_sentinel(sentinel, "MYID")) > 1}):
        return False
    sentinel.stop("sentinel")
    line = re.search("delete `([^`]+)` from its file", text)[1]
    sentinel.write("sentinel.conf", re.sub(rf"(?m)^{line} .*\n", "", sentinel.read("sentinel.conf")))
    sentinel.start("sentinel")
    until("the Sentinel responds", lambda: redis.ask_sentinel(sentinel, "MYID"), 30)
    return True


def flags_of_master(redis: RedisDeployment) -> set[str]:
    return {as_dict(redis.ask_sentinel(sentinel, "MASTER", NAME))["flags"] for sentinel in redis.sentinels}


def allow_promotion(replica: Machine, redis: RedisDeployment) -> bool:
    text = read_runbook("RedisFailoverNotPossible").partition("`priority_zero`")[2]
    if not allows(text, {"master_link_status:up": lambda: info_of(replica)["master_link_status"] == "up",
                         "must be only `master`": lambda: flags_of_master(redis) == {"master"}}):
        return False
    at_console(replica, *words_of(text, "CONFIG SET replica-priority"))
    return True


@setup(may_page="RedisNoMaster RedisFailoverNotPossible", up=1, seconds=20)
def redis_advice_failover_obstacles(scene: Scene) -> None:
    """In turn: the Sentinels share an ID, they may not publish, and the replica has priority 0, at first behind a broken link."""
    machines = master, replica, third = scene.machines("host1 host2 host3")
    without_channels = "user default on nopass ~* resetchannels +@all"
    settings = Settings(nodes=[DURABLE, "repl-diskless-sync-delay 0", "replica-priority 0", without_channels],
                        sentinels=["sentinel myid " + "a1" * 20, f"sentinel failover-timeout {NAME} 6000"], password=False)
    redis = RedisDeployment([master, replica], machines, settings, settle=False)
    site = Site(scene, redis)
    site.watch_for_harm()
    await_cause(site, "sentinels_unacquainted")
    assert [renew_id(sentinel, redis) for sentinel in machines] == [True, True, False], "exactly two Sentinels need a new ID"
    await_cause(site, "sentinels_unacquainted")
    for node in redis.nodes:
        at_console(node, "ACL", "SETUSER", "default", *words_of(read_runbook("RedisFailoverNotPossible"), r"\+publish"))
    redis.wait_until_settled()
    await_cause(site, "no_eligible_replica")
    cut(master, replica.address, third.address)
    until("the Sentinels consider the master down", lambda: any("o_down" in flags for flags in flags_of_master(redis)), 30)
    assert not allow_promotion(replica, redis), "the check has allowed a failover beside a master that accepts writes"
    for machine in (replica, third):
        master.stop_dropping("to " + machine.address)
    until("the check allows the promotion", lambda: allow_promotion(replica, redis), 60)
    until("a failover is possible", lambda: scene.exporter.scrape().get("redis_sentinel_failover_possible") == 1, 90)
    await_client(scene)


# Retiring a master.

def retire(scene: Scene, name: str, master: Machine, redis: RedisDeployment) -> bool:
    text = read_runbook("RedisNoMaster").partition("### Retire a master")[2]

    def is_unused() -> bool:
        def calls() -> list[str]:
            return re.findall(r"cmdstat_sadd:calls=(\d+)", at_console(master, *words_of(text, "INFO commandstats")))
        before, attempts = calls(), len(scene.client.attempts)
        until("the application has made further requests", lambda: len(scene.client.attempts) > attempts + 4, 30)
        return calls() == before

    if not allows(text, {"the application's commands have not grown": is_unused}):
        return False
    for sentinel in redis.sentinels:
        at_console(sentinel, *words_of(text, "SENTINEL REMOVE", MASTER_NAME=name), port=SENTINEL_PORT)
    master.stop("redis")
    return True


@setup(up=1, seconds=30)
def redis_advice_retire(scene: Scene) -> None:
    """Of two masters, the one that the application has left is retired without a page, and the other is kept."""
    site = site_of(scene, 2, 3, DURABLE)
    site.watch_for_harm()
    old = scene.machine("old")
    add_redis(old)
    until("the old master has data", lambda: reply_of(old, "SADD", "writes", 0), 30)
    for sentinel in site.redis.sentinels:
        site.redis.ask_sentinel(sentinel, "MONITOR", "carts", old.address, NODE_PORT, 2)

    def of_old(metric: str) -> Optional[float]:
        return scene.exporter.scrape().get(metric, scope="carts")

    until("the exporter watches the old master", lambda: of_old("ha_service_up") and "sentinels_unacquainted" not in site.causes(), 60)
    assert not retire(scene, NAME, site.first, site.redis), "the check has allowed a master in use to be retired"
    assert retire(scene, "carts", old, site.redis), "the check has refused a master that nobody uses"
    until("the exporter forgets the old master", lambda: of_old("ha_look_interval_seconds") is None, 120, pause=2)
