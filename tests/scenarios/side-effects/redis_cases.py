"""Operations on Redis and Sentinel, and on HAProxy in front of them."""
import re
import resource
import signal
from contextlib import ExitStack, closing, suppress
from typing import Any

from rig.machines import Machine
from rig.proxies import add_tcp_route, drain_tcp_route, reload_haproxy
from rig.redis import NAME, NODE_PORT, PASSWORD, RedisDeployment, Settings, ask, connect
from rig.waiting import happens, until
from trial import RENEWAL_SECONDS, SAME, Trial, case

CANARY = {"canary": {"enabled": True}}
KEYS = {"keys": ["queue", "que*"]}
APPLICATION = {"application": {"password": PASSWORD, "command": ["EXISTS", "config"]}}
ROUTES = {"routes": {"rw": f"node1:{NODE_PORT}"}}
SETUPS = {"first": {}, "all-keys": CANARY | KEYS | APPLICATION | ROUTES, "canary": CANARY, "keys": KEYS, "application": APPLICATION,
          "routes": ROUTES}
DROP_IN = [f"REDIS_PASSWORD={PASSWORD}", "SENTINEL_PERSISTENCE=any"]


def start(trial: Trial, nodes: int, sentinels: int = 0) -> RedisDeployment:
    machines = [trial.network.machine(f"node{number + 1}") for number in range(max(nodes, sentinels))]
    deployment = RedisDeployment(machines[:nodes], machines[:sentinels], Settings(nodes=["appendonly yes", "repl-diskless-sync-delay 0"]))
    until("the master accepts a write", lambda: ask(machines[0], "RPUSH", "queue", "job"), 60, pause=0.1)
    ask(machines[0], "SET", "config", 1)
    return deployment


def watch_servers(trial: Trial, servers: list[str], keys: dict[str, Any]) -> None:
    entry = {"name": "shop", "servers": servers, "persistence": "any", "redis_auth": {"password": PASSWORD}}
    trial.watch("redis-sentinel", {"deployments": [entry | keys]})


def info(node: Machine, field: str) -> str:
    return re.search(rf"^{field}:(\S*)", ask(node, "INFO", "all"), re.MULTILINE)[1]


def count_slots(node: Machine) -> int:
    opened = 0
    with ExitStack() as clients, suppress(OSError):
        for opened in range(100):
            clients.enter_context(closing(connect(node.address)))
    until("those clients have gone", lambda: int(info(node, "connected_clients")) < 6, pause=0.1)
    return opened


def await_polls(trial: Trial, node: Machine, count: int = 3) -> None:
    """Waits until the server has run so many further commands. Only the exporter sends any, beside these queries."""
    def others() -> int:
        queries.append(int(re.search(r"cmdstat_info:calls=(\d+)", ask(node, "INFO", "commandstats"))[1]))
        return queries[-1] - queries[0] - len(queries) + 1

    queries: list[int] = []
    trial.confirm("the exporter polls", lambda: others() >= 2 * count)


def follow(node: Machine, master: Machine) -> None:
    ask(node, "REPLICAOF", master.address, NODE_PORT)
    until("it replicates", lambda: info(node, "master_link_status") == "up", 60, pause=0.1)


@case(SETUPS, quick=["first", "all-keys"])
def servers(trial: Trial, keys: dict[str, Any]) -> None:
    def with_key(key: str, result: object) -> object:
        return result if key in keys else SAME

    master, replica = start(trial, nodes=2).nodes
    settings = ask(master, "CONFIG", "GET", "*")
    watch_servers(trial, [node.endpoint(NODE_PORT) for node in (master, replica)], keys)
    await_polls(trial, master)
    trial.compare("KEYS", lambda: {key.partition(":")[0] for key in ask(master, "KEYS", "*")},
                  unavoidable=with_key("canary", {"queue", "config", "ha-canary"}))
    trial.compare("CONFIG GET", lambda: ask(master, "CONFIG", "GET", "*") == settings)
    trial.compare("errors and ACL LOG", lambda: (ask(master, "INFO", "errorstats"), ask(master, "ACL", "LOG")))
    ask(master, "SAVE")
    await_polls(trial, master)
    trial.compare("an idle server has nothing to save", lambda: info(master, "rdb_changes_since_last_save") == "0",
                  unavoidable=with_key("canary", False))

    ask(master, "CONFIG", "SET", "maxmemory-policy", "volatile-lfu", "lfu-log-factor", 0, "lfu-decay-time", 0)
    ask(master, "DEL", "queue")  # Only a new key has a valid count.
    ask(master, "RPUSH", "queue", "job")
    uses = ask(master, "OBJECT", "FREQ", "queue")
    trial.confirm("a scrape", trial.scrape)
    has_no_touch = ask(master, "COMMAND", "INFO", "client|no-touch")[0]
    trial.compare("the queue counts as used", lambda: ask(master, "OBJECT", "FREQ", "queue") > uses,
                  unavoidable=SAME if has_no_touch else with_key("keys", True))
    ask(master, "CONFIG", "SET", "maxmemory-policy", "noeviction")

    with closing(connect(master.address)) as client:
        client.ask("WATCH", "queue", "config")
        await_polls(trial, master)
        trial.compare("a transaction after WATCH", lambda: [client.ask(*words) for words in (["MULTI"], ["INCR", "config"], ["EXEC"])])
        trial.compare("WAIT", lambda: client.ask("WAIT", 1, 2500))
    trial.compare("CLIENT PAUSE", lambda: (ask(master, "CLIENT", "PAUSE", 1000), ask(master, "SET", "config", 1, timeout_seconds=30)))
    ask(master, "SWAPDB", 0, 1)
    await_polls(trial, master)
    trial.compare("SWAPDB there and back", lambda: (ask(master, "SWAPDB", 0, 1), ask(master, "LRANGE", "queue", 0, -1)))
    ask(master, "CONFIG", "SET", "maxclients", 12)
    trial.compare("the application gets all of maxclients", lambda: count_slots(master) == 11, unavoidable=False)
    ask(master, "CONFIG", "SET", "maxclients", 10000)

    ask(master, "CONFIG", "SET", "repl-ping-replica-period", 3600)  # Each ping would also cause a full copy.
    until("the replica has everything", lambda: info(master, "master_repl_offset") == info(replica, "master_repl_offset"), pause=0.01)
    # The replica leaves first, because a canary that sees two masters may no longer write to the former one.
    ask(replica, "REPLICAOF", "127.0.0.1", 1)
    await_polls(trial, master)
    if trial.is_watched and "canary" in keys:
        until("the canary has written", lambda: info(master, "master_repl_offset") != info(replica, "master_repl_offset"))
    ask(replica, "REPLICAOF", "NO", "ONE")
    follow(master, replica)
    trial.compare("full copies after a manual switchover", lambda: info(replica, "sync_full"), unavoidable=with_key("canary", "1"))
    ask(master, "REPLICAOF", "NO", "ONE")
    ask(master, "FLUSHALL")
    await_polls(trial, master)
    trial.compare("REPLICAOF after FLUSHALL", lambda: follow(master, replica) or ask(master, "LRANGE", "queue", 0, -1))
    # After a full copy, Redis refuses to stop until it has written its append-only file anew.
    until("the file is written", lambda: info(master, "aof_rewrite_scheduled") == info(master, "aof_rewrite_in_progress") == "0", pause=0.1)
    master.send_signal("redis", signal.SIGTERM)
    trial.compare("shutdown", lambda: happens(lambda: not master.pid("redis"), 30))


@case()
def slow_log(trial: Trial) -> None:
    """CLIENT LIST would be slow with so many clients."""
    deployment = start(trial, nodes=2, sentinels=3)
    master = deployment.nodes[0]
    resource.setrlimit(resource.RLIMIT_NOFILE, (8192, 8192))
    with ExitStack() as clients:
        for _ in range(5000):
            clients.enter_context(closing(connect(master.address)))
        ask(master, "SLOWLOG", "RESET")
        trial.watch("redis-sentinel", {"deployments": [deployment.exporter_config(persistence="any")]})
        await_polls(trial, master, 15)
        # A busy machine can make any command slow, but not each time.
        trial.compare("a command is slow again and again", lambda: ask(master, "SLOWLOG", "LEN") > 2)


@case({"first": {}, "all-keys": CANARY | KEYS | APPLICATION})
def sentinel(trial: Trial, keys: dict[str, Any]) -> None:
    deployment = start(trial, nodes=2, sentinels=3)
    first = deployment.sentinels[0]
    trial.watch("redis-sentinel", {"deployments": [deployment.exporter_config(persistence="any", **keys)]})
    trial.compare("SENTINEL RESET", lambda: (deployment.ask_sentinel(first, "RESET", NAME), deployment.wait_until_settled()))
    trial.confirm_healthy()
    trial.compare("SENTINEL FAILOVER", lambda: deployment.ask_sentinel(first, "FAILOVER", NAME))
    trial.compare("the new master", lambda: until("it changes", lambda: deployment.master() is not first and deployment.master().name))
    trial.compare("the former master follows", deployment.wait_until_settled)
    trial.compare("the queue", lambda: ask(deployment.master(), "LRANGE", "queue", 0, -1))
    trial.compare("a failover after a stop", lambda: deployment.fail_over() or deployment.master().name)


@case({"route": "route", "server": "server", "drop-in": "drop-in"}, quick=["route"])
def haproxy(trial: Trial, role: str) -> None:
    """HAProxy is the write route, or the only address that the exporter has for the server."""
    [node] = start(trial, nodes=1).nodes
    proxy = trial.network.machine("proxy")
    address = add_tcp_route(proxy, NODE_PORT, node.endpoint(NODE_PORT))
    if role == "route":
        watch_servers(trial, [node.endpoint(NODE_PORT)], SETUPS["all-keys"] | {"routes": {"rw": address}})
    elif role == "server":
        watch_servers(trial, [address], CANARY | KEYS)
    else:
        trial.watch("redis-sentinel", None, environment=[f"REDIS_ADDR=redis://{address}", *DROP_IN])
    trial.compare("the old process ends after a reload", lambda: reload_haproxy(proxy, RENEWAL_SECONDS))
    trial.confirm_healthy()
    trial.compare("outages of the reload", lambda: trial.is_watched and bool(trial.exporter.scrape().all("ha_last_outage_seconds")))
    trial.compare("the only server loses its last session in a drain", lambda: drain_tcp_route(proxy, 20),
                  unavoidable=SAME if role == "route" else False)
