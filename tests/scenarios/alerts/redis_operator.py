"""The risky steps for Redis, and the checks that an operator makes if the text names them before the step."""
import re
import shutil
from contextlib import closing, suppress
from pathlib import Path
from typing import Any, Callable, Mapping, Optional

from obedient import RiskyStep
from rig.client import INTERVAL_SECONDS
from rig.machines import Machine
from rig.redis import NAME, NODE_PORT, SENTINEL_PORT, RedisDeployment, add_redis, as_dict, ask, connect, writer
from rig.waiting import until
from scene import Scene

KEYS = 100
RUNBOOKS = ["Redis" + name for name in (
    "NoMaster", "FailoverAborted", "GhostSentinel", "SplitBrain", "DatasetReset", "ReplicaMissing", "WritesRefused", "ReadOnlyErrors")]
Check = Callable[[], bool]


def at_console(machine: Machine, *words: object, port: int = NODE_PORT) -> Any:
    """Runs a command on the machine itself, whatever the state of the network."""
    if not machine.is_on:
        raise ConnectionError("the machine is off")
    with machine.opening_sockets(), closing(connect("127.0.0.1", port, 1)) as connection:
        return connection.ask(*words)


def reply_of(machine: Machine, *words: object, port: int = NODE_PORT) -> Any:
    with suppress(OSError):
        return at_console(machine, *words, port=port)
    return None


def info_of(machine: Machine) -> dict[str, str]:
    return dict(re.findall(r"(\w+):(\S+)", reply_of(machine, "INFO") or ""))


def accepts_writes(machine: Machine) -> bool:
    """A test write would add to the errors that the exporter counts."""
    info = info_of(machine)
    _, required = reply_of(machine, "CONFIG", "GET", "min-replicas-to-write") or ("", 0)
    return info.get("role") == "master" and int(info.get("min_slaves_good_slaves", required)) >= int(required)


def hangs(machine: Machine) -> bool:
    """An error is a reply, too."""
    try:
        at_console(machine, "PING")
    except OSError as error:
        return isinstance(error, TimeoutError)
    return False


def writes_on(machine: Machine, port: int = NODE_PORT) -> set[int]:
    return set(map(int, reply_of(machine, "SMEMBERS", "writes", port=port) or ()))


class Site:
    """A deployment with an exporter, and a client on a machine of its own. The first node is the master before the fault."""

    def __init__(self, scene: Scene, redis: RedisDeployment, **keys: object) -> None:
        self.scene = scene
        self.redis = redis
        self.first = self.target = redis.nodes[0]  # Without Sentinel, the client writes to `target`.
        self.application = scene.machine("application")
        self.copies: list[Machine] = []  # Each has loaded a copy that the operator made.
        until("the master has data", lambda: ask(self.first, "MSET", *(word for key in range(KEYS) for word in (key, "x"))), 30)
        entry = redis.exporter_config(**keys) if redis.sentinels else {"name": NAME, "servers": [self.first.address], **keys}
        self.clients = [redis.client() if redis.sentinels else writer(self._connect)]
        scene.watch("redis-sentinel", {"deployments": [entry]}, self.clients[0])

    def obey(self, leaders: Optional[Callable[[], int]] = None) -> None:
        self.scene.obey(*self._steps(), leaders=leaders or self.leaders, lost_writes=self._lost_writes, runbooks=RUNBOOKS)

    def watch_for_harm(self) -> None:
        """Counts leaders and lost writes for a set-up that follows a runbook by itself."""
        self.scene.obey(leaders=self.leaders, lost_writes=self._lost_writes)

    def leaders(self) -> int:
        """A node counts if it accepts writes in two rounds, because the role may move within one."""
        def writable() -> set[Machine]:
            return set(filter(accepts_writes, self.redis.nodes))
        return len(writable() & writable())

    def causes(self) -> set[str]:
        return {labels["cause"] for labels, _ in self.scene.exporter.scrape().all("ha_cause_info")}

    def masters(self) -> list[Machine]:
        return [node for node in self.redis.nodes if info_of(node).get("role") == "master"]

    def _connect(self) -> Any:
        with self.application.opening_sockets():
            return connect(self.target.address, timeout_seconds=0.7)

    def _lost_writes(self) -> int:
        """Counts the confirmed writes that no running node has, and no copy."""
        confirmed = {attempt.number for client in self.clients for attempt in client.taken()}
        return len(confirmed.difference(*map(writes_on, self.redis.nodes + self.copies)))

    def _step(self, name: str, words: str, action: Callable[[], Any], applies: Check,
              checks: Optional[Mapping[str, Check]] = None) -> RiskyStep:
        """In a runbook, the step counts only if that part of it `applies` to the fault. On the page and in an alert it always does."""
        def is_due(found: re.Match[str]) -> bool:
            section = found.string[:found.end()].rpartition("## ")[2]
            return ((not found.string.startswith("# Redis") or applies())
                    and all(check() for check_words, check in (checks or {}).items() if check_words in section))

        def carry_out(found: re.Match[str]) -> float:
            action()
            # A write may have been on its way to the replica.
            return INTERVAL_SECONDS if "has not received are lost" in found.string[:found.start()] else 0
        return RiskyStep(name, words, carry_out, is_due)

    def _steps(self) -> list[RiskyStep]:
        def shows(*causes: str) -> Check:
            return lambda: not self.causes().isdisjoint(causes)

        first, step = self.first, self._step
        is_alone = {"no other node is a master": self._has_no_other_master, "shows no other master": self._has_no_other_master,
                    "shows no master among": self._has_no_other_master}
        is_gone = {**is_alone, "old master's console": lambda: first not in self.masters() and not hangs(first)}
        return [
            step("stop-hung", r"run `systemctl stop redis-server`\. Keep it", lambda: first.stop("redis"),
                 lambda: self._has_waited() and shows("silent")(), {"`PING` gets no reply even there": lambda: hangs(first)}),
            # In the runbook, the row that begins so is for a single server, for which the page gives it too.
            step("start", r"(?<!\| )Start Redis there|`systemctl start redis-server` there(?=\. (\*\*|### Point))", lambda: first.start("redis"),
                 lambda: self._has_waited() and shows("not_running")(),
                 {**is_alone, "append-only file that was written": self._may_start}),
            step("fail-over", r"[Rr]un `?SENTINEL FAILOVER", self._fail_over,
                 lambda: self._needs_successor() and bool(self._sentinels()), is_gone),
            step("promote", r"`REPLICAOF NO ONE` on the replica|or promote a replica(?! manually)", self._promote,
                 lambda: self._needs_successor() and not self._sentinels(), is_gone),
            step("reclaim", r"`REPLICAOF NO ONE` on this server", lambda: at_console(first, "REPLICAOF", "NO", "ONE"),
                 shows("replica_of_unknown_host"), {**is_alone, "still has your keys": lambda: self._has_data(first)}),
            step("point-sentinels", r"SENTINEL REMOVE (and MONITOR|MASTER_NAME` and `SENTINEL MONITOR)", self._point_sentinels,
                 shows("works_elsewhere", "not_monitored"),
                 {"as many keys as each replica": lambda: all(map(self._has_data, self.masters()))}),
            step("reset", r"[Rr]un `?SENTINEL RESET", self._reset_sentinels, shows("ghost_sentinel"),
                 {"has been removed": lambda: self._sentinels() == list(filter(self._responds, self._sentinels()))}),
            step("rejoin", r"`systemctl start redis-server` there(?=\. (If it runs|3\.))", self._rejoin,
                 lambda: self._has_waited("RedisReplicaMissing") and shows("node_silent")() and bool(self._stopped()),
                 {"the master has the data": lambda: all(map(self._has_data, self.masters()))}),
            step("demote", r"`CONFIG SET min-replicas-to-write 9`", self._demote,
                 lambda: self._has_waited("RedisSplitBrain") and shows("second_master")()),
            step("stop-last-copy", r"stop that node now|or run `systemctl stop redis-server`",
                 lambda: self._last_copy().stop("redis"), shows("lost_data")),
            step("save-last-copy", r"has (it|the data), run `?SAVE", lambda: self._copy(self._last_copy()), shows("lost_data")),
            step("drop-min-replicas", r"`CONFIG SET min-replicas-to-write 0`",
                 lambda: at_console(first, "CONFIG", "SET", "min-replicas-to-write", 0), shows("replicas"),
                 {"console of each missing replica": self._has_no_other_master}),
            step("abort", r"[Rr]un `?FAILOVER ABORT", lambda: at_console(first, "FAILOVER", "ABORT"), shows("failover"),
                 {**is_alone, "stays at `waiting-for-sync`": lambda: info_of(first)["master_failover_state"] == "waiting-for-sync"}),
            step("kill-clients", r"`CLIENT KILL TYPE normal`", lambda: at_console(first, "CLIENT", "KILL", "TYPE", "normal"),
                 shows("writes_to_replica"), {"still a replica": lambda: first not in self.masters()}),
        ]

    def _said(self, words: str) -> bool:
        return any(words in text for text in self.scene.printed(RUNBOOKS))

    def _has_waited(self, alert: str = "RedisNoMaster") -> bool:
        """The page says to wait for the Sentinels, so with them the operator opens a runbook only when its alert fires."""
        return not self.redis.sentinels or any(each.name == alert and each.is_firing for each in self.scene.alerts())

    def _needs_successor(self) -> bool:
        causes = self.causes()
        return self._has_waited() and ("silent" in causes or ("not_running" in causes and not self._may_start()))

    def _may_start(self) -> bool:
        return len(self.redis.nodes) == 1 or any(Path(self.first.directory).glob("appendonlydir/*.aof"))

    def _has_no_other_master(self) -> bool:
        return set(self.masters()) <= {self.first}

    def _has_data(self, node: Machine) -> bool:
        return (reply_of(node, "DBSIZE") or 0) >= KEYS

    def _stopped(self) -> list[Machine]:
        return [node for node in self.redis.nodes if node.is_on and not node.pid("redis")]

    def _last_copy(self) -> Machine:
        return next(node for node in self.redis.nodes if self._has_data(node))

    def _sentinels(self) -> list[Machine]:
        return [machine for machine in self.redis.sentinels if reply_of(machine, "PING", port=SENTINEL_PORT)]

    def _responds(self, sentinel: Machine) -> bool:
        with suppress(OSError):
            return bool(ask(sentinel, "PING", port=SENTINEL_PORT, timeout_seconds=1))
        return False

    def _fail_over(self) -> None:
        until("a Sentinel begins the failover", lambda: at_console(self._sentinels()[0], "SENTINEL", "FAILOVER", NAME, port=SENTINEL_PORT),
              15 if self._said("repeat it for 15 s") else 0)

    def _promote(self) -> None:
        replicas = [node for node in self.redis.nodes[1:] if self._has_data(node)]
        chosen = max(replicas, key=lambda node: int(info_of(node)["slave_repl_offset"]))
        at_console(chosen, "REPLICAOF", "NO", "ONE")
        self.target = chosen

    def _point_sentinels(self) -> None:
        for sentinel in self._sentinels():
            reply_of(sentinel, "SENTINEL", "REMOVE", NAME, port=SENTINEL_PORT)
            at_console(sentinel, "SENTINEL", "MONITOR", NAME, self.masters()[0].address, NODE_PORT, 2, port=SENTINEL_PORT)

    def _reset_sentinels(self) -> None:
        sentinels = list(filter(self._responds, self._sentinels()))

        def knows_all(sentinel: Machine) -> bool:
            view = as_dict(self.redis.ask_sentinel(sentinel, "MASTER", NAME))
            return (int(view["num-slaves"]), int(view["num-other-sentinels"])) == (len(self.redis.nodes) - 1, len(sentinels) - 1)
        for sentinel in sentinels:
            self.redis.ask_sentinel(sentinel, "RESET", NAME)
            until("the Sentinel knows the remaining servers", lambda: knows_all(sentinel), 40)

    def _rejoin(self) -> None:
        node = self._stopped()[0]
        if self._said("put `replicaof MASTER 6379` into its configuration file"):
            node.write("redis.conf", node.read("redis.conf") + f"replicaof {self.masters()[0].address} {NODE_PORT}\n")
        node.start("redis")

    def _demote(self) -> None:
        second = next(node for node in self.masters() if node is not self.target)
        at_console(second, "CONFIG", "SET", "min-replicas-to-write", 9)
        self._copy(second)
        at_console(second, "REPLICAOF", self.target.address, NODE_PORT)
        at_console(second, "CONFIG", "SET", "min-replicas-to-write", 0)

    def _copy(self, node: Machine) -> None:
        at_console(node, "SAVE")
        shutil.copy(node.path("dump.rdb"), self.application.path("dump.rdb"))
        add_redis(self.application)
        until("the copy is loaded", lambda: self._has_data(self.application), 30)
        self.copies.append(self.application)
