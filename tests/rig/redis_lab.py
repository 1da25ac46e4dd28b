"""The lab of tests/lab/redis: three Redis nodes and three Sentinels, all of which require a user and a password."""
import functools
import itertools
import ssl
import time
from contextlib import closing, suppress
from typing import Any, Optional

from . import ROOT
from .certificates import Authority, Certificate
from .lab import Lab, Server, wait
from .redis import add_redis, add_sentinel, are_seen_as_replicas, as_dict, listening_lines, monitor_lines
from .redis_client import Connection

MASTER_NAME = "mymaster"
# The rights of each user. The exporter has exactly those that its manual lists. PSUBSCRIBE takes the patterns of the ACL
# literally, so one * would not cover +* and -*.
USERS = {
    "redis": {
        "admin": "~* &* +@all",
        "exporter": "-@all +info +client|list +acl|dryrun +pfcount ~sentinel-exporter:absent",
        "app": "~* resetchannels -@all +@read +@write +@connection -@dangerous +role +wait",
        "sentinel": "allchannels -@all +multi +slaveof +ping +exec +subscribe +config|rewrite +role +publish +info"
                    " +client|setname +client|kill +script|kill",
        "replica": "-@all +psync +replconf +ping"},
    "sentinel": {
        "admin": "~* &* +@all",
        "exporter": "-@all +ping +info +sentinel|masters +sentinel|replicas +sentinel|sentinels +sentinel|ckquorum"
                    " +sentinel|get-master-addr-by-name +client|list +acl|dryrun +psubscribe resetchannels &+* &-*",
        "app": "resetchannels &+switch-master -@all +ping +subscribe +sentinel|get-master-addr-by-name +sentinel|replicas"
               " +sentinel|sentinels",
        "peer": "allchannels -@all +ping +publish +client|setname +sentinel|is-master-down-by-addr"}}


class RedisLab(Lab):
    """Each node shares a machine with the Sentinel of its number. r1 is the first master."""

    nodes = ("r1", "r2", "r3")
    sentinels = ("s1", "s2", "s3")

    def up(self) -> None:
        with self.creating():
            self.reserve(*map(str.upper, self.nodes + self.sentinels))
            if self.option("MACHINES"):
                self.start_machines()
            self._publish_settings()
            certificate = self._issue_certificates() if self["TLS"] else None
            for name in self.nodes:
                self._add_node(name, certificate)
            # Sentinels look for replicas at their start, and then only every 10 s.
            wait("r2 and r3 are replicas", lambda: self._has_replicas("r1"), 20)
            for name in self.sentinels:
                self._add_sentinel(name, certificate)
            self.await_health(20)

    def host(self, name: str) -> Server:
        return self.server(name, int(name[1]))

    def address(self, name: str) -> tuple[str, int]:
        return self["HOST" + name[1]], self.port(name)

    def name(self, name: str) -> str:
        """Returns the exporter's name for the server."""
        return "{}:{}".format(*self.address(name))

    def kind(self, name: str) -> str:
        return "redis" if name in self.nodes else "sentinel"

    def connect(self, name: str, machine: int = 0, timeout_seconds: float = 0.15, user: str = "app") -> Connection:
        password = self.secret(f"{self.kind(name)}_{user}")
        with self.machine(machine):
            return Connection(self.address(name), user, password, timeout_seconds, self._tls)

    def ask(self, name: str, *words: object) -> Any:
        """Sends a command as admin, from the server's own machine."""
        with closing(self.connect(name, int(name[1]), 3, "admin")) as connection:
            return connection.ask(*words)

    def master_according_to(self, sentinel: str, machine: int = 0, timeout_seconds: float = 0.15) -> str:
        with closing(self.connect(sentinel, machine, timeout_seconds)) as connection:
            host, port = connection.ask("SENTINEL", "GET-MASTER-ADDR-BY-NAME", MASTER_NAME)
        return {self.address(node): node for node in self.nodes}[host, int(port)]

    def master(self) -> str:
        """Returns the node to which the Sentinels send the observer."""
        for sentinel in self.sentinels:
            with suppress(OSError):
                return self.master_according_to(sentinel, timeout_seconds=3)
        raise ConnectionError("no Sentinel names a master")

    def state(self, name: str) -> str:
        """Returns "master", "replica", "sentinel", "unhealthy", "frozen" or "dead"."""
        state = self.host(name).state()
        if state != "alive":
            return state
        try:
            self.ask(name, "PING")  # A node that is loading its data responds with an error.
            return self.ask(name, "ROLE")[0].replace("slave", "replica")
        except OSError:
            return "unhealthy"

    def await_health(self, seconds: float = 60) -> None:
        wait("the master has its replicas, and every Sentinel could fail over",
             lambda: self._has_replicas(self.master()) and all(map(self._could_fail_over, self.sentinels)), seconds)

    def start(self, name: str) -> None:
        self.host(name).start()
        wait(name + " responds", lambda: self.ask(name, "PING"), 20)

    def fail_over(self) -> None:
        """Returns when the failover has begun."""
        sentinel = next((name for name in self.sentinels if self.state(name) == "sentinel"), None)
        if not sentinel:
            raise ConnectionError("no Sentinel responds")
        self.ask(sentinel, "SENTINEL", "FAILOVER", MASTER_NAME)

    def start_writer(self) -> None:
        # It runs as the caller, because it reads passwords that the servers may not.
        self.server("writer").add_service("writer", [ROOT + "/tests/lab/redis", "count", self.directory], user="root")

    def count(self) -> None:
        """Increments a counter 50 times a second, and prints the first and the last value that each connection received.

        If a connection begins below the end of the previous one, writes were lost.
        """
        while True:
            value = None
            with suppress(OSError), closing(self.connect(self.master(), timeout_seconds=60)) as connection:
                for writes in itertools.count():
                    value = connection.ask("INCR", "written")
                    if writes == 0:
                        print("first", value, flush=True)
                    time.sleep(0.02)
            if value:
                print("last", value, flush=True)
            time.sleep(0.1)

    def user_lines(self, kind: str) -> list[str]:
        return ["user default reset",
                *(f"user {user} reset on >{self.secret(f'{kind}_{user}')} {rights}" for user, rights in USERS[kind].items())]

    def _publish_settings(self) -> None:
        self.publish(**{f"HOST{number}": self.address_of(number) for number in (1, 2, 3)}, MASTER_NAME=MASTER_NAME,
                     MACHINES=self.option("MACHINES"), TLS=self.option("TLS"), DOWN_AFTER_MS=self.option("DOWN_AFTER_MS", "1500"),
                     FAILOVER_TIMEOUT_MS=self.option("FAILOVER_TIMEOUT_MS", "6000"))
        for user in "exporter", "app", "admin":
            self.publish(**{f"{user}_user".upper(): user},
                         **{f"{kind}_{user}_password_file".upper(): self.secret_file(f"{kind}_{user}") for kind in USERS})

    def _issue_certificates(self) -> Certificate:
        """Publishes a client's certificate, and returns the one that all servers share."""
        authority = Authority(self.server("tls"))
        client = authority.issue(self.server("client"))
        self.publish(TLS_CA_FILE=authority.file, TLS_CERT_FILE=client.file, TLS_KEY_FILE=client.key)
        return authority.issue(self.server("tls"), [self.address(node)[0] for node in self.nodes])

    @functools.cached_property
    def _tls(self) -> Optional[ssl.SSLContext]:
        if not self["TLS"]:
            return None
        context = ssl.create_default_context(cafile=self["TLS_CA_FILE"])
        context.load_cert_chain(self["TLS_CERT_FILE"], self["TLS_KEY_FILE"])
        return context

    def _common_lines(self, name: str, certificate: Optional[Certificate]) -> list[str]:
        address, port = self.address(name)
        # A title would overwrite the environment, by which the lab finds its processes.
        return [f"bind {address}", *listening_lines(port, certificate, verifies_clients=True), "set-proc-title no",
                *self.user_lines(self.kind(name))]

    def _add_node(self, name: str, certificate: Optional[Certificate]) -> None:
        host = self.host(name)
        lines = ["masteruser replica", "masterauth " + self.secret("redis_replica"), "appendonly yes", "appendfsync everysec",
                 'save ""', "repl-diskless-sync-delay 0"]
        if name != "r1":
            lines.append("replicaof {} {}".format(*self.address("r1")))
        if self["SPREAD"]:
            lines.append("replica-announce-ip " + host.address)
        if "v=6" not in host.run("redis-server", "--version"):  # Redis 6 always allows DEBUG, and lacks the setting.
            lines.append("enable-debug-command local")
        add_redis(host, *self._common_lines(name, certificate), *lines)

    def _add_sentinel(self, name: str, certificate: Optional[Certificate]) -> None:
        host = self.host(name)
        lines = ["sentinel sentinel-user peer", "sentinel sentinel-pass " + self.secret("sentinel_peer"),
                 *monitor_lines(MASTER_NAME, *self.address("r1"), auth_user="sentinel", auth_pass=self.secret("redis_sentinel"),
                                down_after_milliseconds=self["DOWN_AFTER_MS"], failover_timeout=self["FAILOVER_TIMEOUT_MS"],
                                parallel_syncs=1)]
        if self["SPREAD"]:
            lines.append("sentinel announce-ip " + host.address)
        add_sentinel(host, *self._common_lines(name, certificate), *lines)

    def _has_replicas(self, node: str) -> bool:
        info = self.ask(node, "INFO", "replication")
        return "role:master" in info and info.count("state=online") == 2

    def _could_fail_over(self, sentinel: str) -> bool:
        view = as_dict(self.ask(sentinel, "SENTINEL", "MASTER", MASTER_NAME))
        return (view["flags"] == "master" and view["num-slaves"] == "2"
                and are_seen_as_replicas(self.ask(sentinel, "SENTINEL", "REPLICAS", MASTER_NAME))
                and self.ask(sentinel, "SENTINEL", "CKQUORUM", MASTER_NAME).startswith("OK 3 usable"))
