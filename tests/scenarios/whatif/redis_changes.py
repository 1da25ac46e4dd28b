"""A Redis master, its replica, and three Sentinels. The exporter is the default user, and has the application's login."""
import os
import random
import re
from contextlib import closing, suppress
from functools import partial
from typing import Optional, Sequence

import whatif
from changes import INTERVAL_SECONDS, OBJECTIVES, Change
from rig.client import Client
from rig.machines import OBSERVER_ADDRESS, Machine, Network
from rig.redis import NAME, NODE_PORT, PASSWORD, RedisDeployment, Settings, as_dict, ask, connect
from rig.redis_client import Connection, Refused
from rig.waiting import until

ITEMS = 4000
ITEM = "x" * 1000
POOL_SIZE = 20
DATABASE = 1
RIGHTS = f"on >{PASSWORD} ~* &* +@all -@admin"
NODES = ["appendonly yes", "maxmemory 256mb", "maxmemory-policy allkeys-lru", "repl-diskless-sync-delay 0", "user shop " + RIGHTS]
FILL = "for n = 1, ARGV[1] do redis.call('SET', 'item:' .. n, ARGV[2]) end"
# The server reports no types. Values that are no number, flag or enumeration get these in random order until it accepts one.
TEXTS = ("", "other", "KEA", "127.0.0.1", "60 1", "normal 1kb 1kb 0", "50 99", "nosave", "TLSv1.3", "0")
LEAVES_THE_MACHINE = ("syslog-enabled", "daemonize")
USUAL_DIFFERENCES = (
    ("replica-priority 50",),
    ("dbfilename replica.rdb", "logfile replica.log", "pidfile replica.pid"),
    ("loglevel verbose", "slowlog-log-slower-than 5000", "latency-monitor-threshold 100"),
    ("save 900 1",),
    ("io-threads 2", "tcp-backlog 128"),
    ("repl-backlog-size 4mb",),
)
SIZES = ((), ("maxmemory 128mb",), ("maxmemory 64mb", "maxclients 1000"), ("maxmemory 512mb",))


def refusal(server: Connection, name: str, value: str) -> str:
    try:
        server.ask("CONFIG", "SET", name, value)
    except Refused as error:
        return str(error)
    return ""


def other_values(rng: random.Random, server: Connection, name: str, value: str) -> list[str]:
    values: Sequence[str] = TEXTS
    if re.fullmatch(r"-?\d+", value):
        values = [str(each) for each in (0, 1, int(value) // 16, int(value) * 8 or 1000)]
    elif value in ("yes", "no"):
        values = ("yes", "no")
    if value.replace("-", "").isalpha():
        # The error lists the values of an enumeration. A free text accepts the word, and gets its own value back.
        if listed := re.search("one of the following: (.*)", refusal(server, name, value + "-other")):
            values = listed[1].split(", ")
        refusal(server, name, value)
    values = sorted(set(values) - {value})
    return rng.sample(values, len(values))


class Application:
    """A shop that finds the master through the Sentinels, keeps a pool, and also opens a connection for each request."""

    def __init__(self, redis: RedisDeployment) -> None:
        self.redis = redis
        self.pool: list[Connection] = []
        self.connect().ask("EVAL", FILL, 0, ITEMS, ITEM)

    def connect(self) -> Connection:
        connection = connect(self.redis.master().address, timeout_seconds=1.5, user="shop")
        connection.ask("SELECT", DATABASE)
        return connection

    def request(self, number: int) -> None:
        pool, self.pool = self.pool, []  # After an error, all connections are new.
        pool = pool or [self.connect() for _ in range(POOL_SIZE)]
        for offset, connection in enumerate(pool):
            if connection.ask("GET", f"item:{1 + (number * POOL_SIZE + offset) % ITEMS}") != ITEM:
                raise ValueError("an item is missing")
        with closing(self.connect()) as connection:
            for command in (("SET", "page", ITEM * 100, "EX", 60), ("LPUSH", "jobs", number), ("RPOP", "jobs"),
                            ("EVAL", "return redis.call('INCR', KEYS[1])", 1, "visits"), ("PUBLISH", "orders", number),
                            ("MULTI",), ("HSET", "cart", "item", number), ("SADD", "writes", number), ("EXEC",)):
                connection.ask(*command)
        self.pool = pool

    def stored(self) -> set[int]:
        with closing(self.connect()) as connection:
            if connection.ask("DBSIZE") < ITEMS:
                raise ValueError("items are missing")
            return set(map(int, connection.ask("SMEMBERS", "writes")))


class Pair:
    poll_seconds = 6.0

    def __init__(self, network: Network) -> None:
        self.active, self.successor = network.machine("cache1"), network.machine("cache2")
        sentinels = [network.machine(f"sentinel{number}") for number in (1, 2, 3)]
        settings = Settings(NODES, sentinels=[f"sentinel failover-timeout {NAME} 3000"], down_after_seconds=2)
        self.redis = RedisDeployment([self.active, self.successor], sentinels, settings)
        application = Application(self.redis)
        login = {"user": "shop", "password": PASSWORD, "database": DATABASE, "command": ["EXISTS", "item:1"]}
        self.exporter = whatif.start_exporter(network, "redis-sentinel", {
            "deployments": [self.redis.exporter_config(persistence="aof", application=login)], "objectives": OBJECTIVES})
        self.client = Client(application.request, application.stored, INTERVAL_SECONDS)
        self.paths = (
            partial(self.limit_memory, 0.5),
            partial(self.change_user, "off"),
            partial(self.block, "clients", OBSERVER_ADDRESS),
            partial(self.limit_clients, POOL_SIZE // 2),
            partial(self.change_user, "-@write"),
            partial(self.restart_with, ['rename-command EVAL ""']),
            partial(self.block, "the Sentinels", *(each.address for each in sentinels)),
            partial(self.limit_memory, 0.98),
            partial(self.change_user, "resetpass", ">outdated"),
            self.prevent_snapshots,
            partial(self.change_user, "resetkeys", "~item:*"),
            partial(self.limit_clients, POOL_SIZE - 1),
            partial(self.block, "two Sentinels", *(each.address for each in sentinels[:2])),
            partial(self.change_user, "resetchannels"),
            partial(self.restart_with, ['rename-command GET ""']),
            partial(self.limit_memory, 1.05),
            partial(self.change_user, "-@scripting"),
            partial(self.block, "one Sentinel", sentinels[0].address),
            partial(self.change_user, "-slaveof", "-replicaof", user="default"),
            partial(self.restart_with, ['rename-command PUBLISH ""']),
            self.fill_disk,
            partial(self.change_user, "-select"),
        )

    def setting_names(self) -> list[str]:
        return [name for name in as_dict(ask(self.active, "CONFIG", "GET", "*")) if name not in LEAVES_THE_MACHINE]

    def change_setting(self, name: str, rng: random.Random) -> Optional[Change]:
        server = self.successor
        with closing(connect(server.address)) as connection:  # It outlasts a change of the password.
            before = connection.ask("CONFIG", "GET", name)[1]
            values = other_values(rng, connection, name, before)
            for value in values:
                error = refusal(connection, name, value)
                if not error:
                    return Change(f'{name} "{value}"', partial(self.reset, server, "CONFIG", "SET", name, before), name)
                if re.search("immutable|protected", error):
                    break
            else:
                return None
        for value in values:
            with suppress(ChildProcessError):
                return self.restart_with([f'{name} "{value}"'], name)
        return None

    def change_harmlessly(self, rng: random.Random) -> Change:
        return self.restart_with(sum(rng.sample(USUAL_DIFFERENCES, rng.choice((0, 1, 2))), rng.choice(SIZES)))

    def fail(self) -> None:
        self.active.lose_power()

    def swap(self) -> None:
        self.active, self.successor = self.successor, self.active
        del self.successor.services["redis"]  # It returns as a replica, which saves waiting for the Sentinels to demote it.
        self.successor.boot()
        self.restart(self.successor)
        self.redis.wait_until_settled()

    def restart(self, server: Machine, lines: Sequence[str] = ()) -> None:
        """Replaces the configuration file. It raises ChildProcessError if the server rejects that."""
        self.redis.settings.by_node[server.name] = list(lines)
        self.redis.add_node(server, self.redis.master())
        with suppress(TimeoutError):  # A server that clients cannot reach is a change like any other.
            until("Redis starts", lambda: not server.pid("redis") or ask(server, "PING"), 10, pause=0.2)
        if not server.pid("redis"):
            raise ChildProcessError(f"Redis does not start with {lines}")

    def restart_with(self, lines: Sequence[str], subject: str = "") -> Change:
        undo = partial(self.restart, self.successor)
        try:
            self.restart(self.successor, lines)
        except ChildProcessError:
            undo()
            raise
        return Change(", ".join(lines) or "no difference", undo, subject)

    def reset(self, server: Machine, *command: object) -> None:
        try:
            ask(server, *command)
        except OSError:  # The change has locked the administrator out.
            self.restart(server)

    def limit(self, name: str, value: int, description: str) -> Change:
        before = ask(self.successor, "CONFIG", "GET", name)[1]
        ask(self.successor, "CONFIG", "SET", name, value)
        return Change(f"{name} {description}", partial(self.reset, self.successor, "CONFIG", "SET", name, before), name)

    def info(self, server: Machine, field: str) -> int:
        return int(re.findall(rf"^{field}:(\d+)", ask(server, "INFO"), re.MULTILINE)[0])

    def limit_memory(self, share: float) -> Change:
        return self.limit("maxmemory", int(share * self.info(self.active, "used_memory")), f"is {share:.0%} of the master's use")

    def limit_clients(self, room: int) -> Change:
        return self.limit("maxclients", self.info(self.successor, "connected_clients") + room, f"leaves room for {room} clients")

    def change_user(self, *rules: str, user: str = "shop") -> Change:
        ask(self.successor, "ACL", "SETUSER", user, *rules)
        original = ["reset", *RIGHTS.split()] if user == "shop" else ["+@all"]
        return Change(f"ACL SETUSER {user} {' '.join(rules)}", partial(self.reset, self.successor, "ACL", "SETUSER", user, *original))

    def block(self, whom: str, *addresses: str) -> Change:
        server = self.successor
        selectors = [f"to {address} ipproto tcp sport {NODE_PORT}" for address in addresses]
        for selector in selectors:
            server.drop(selector)
        return Change("a firewall blocks " + whom, lambda: list(map(server.stop_dropping, selectors)), shows_after_seconds=3)

    def prevent_snapshots(self) -> Change:
        server = self.successor

        def undo() -> None:
            os.rmdir(server.path("dump.rdb"))
            self.restart(server)

        server.run("sh", "-c", "rm -f dump.rdb; mkdir dump.rdb")
        ask(server, "BGSAVE", "SCHEDULE")
        return Change("snapshots fail", undo)

    def fill_disk(self) -> Change:
        server = self.successor

        def undo() -> None:
            server.kill("redis")
            self.restart(server)

        server.fill_disk("redis")
        return Change("the disk is full", undo)
