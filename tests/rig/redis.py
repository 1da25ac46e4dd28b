"""Redis nodes and Sentinels on given machines, and clients that write."""
import ssl
import time
from contextlib import closing
from dataclasses import dataclass, field
from typing import Any, Callable, Optional, Sequence

from .certificates import Authority, Certificate
from .client import INTERVAL_SECONDS, Client
from .host import Host
from .machines import Machine
from .redis_client import Connection
from .waiting import until

NAME = "sessions"
PASSWORD = "secret"  # A server without a password accepts it, too.
NODE_PORT = 6379
SENTINEL_PORT = 26379


@dataclass
class Settings:
    """Lines for the servers' configuration files."""
    nodes: list[str] = field(default_factory=lambda: ["appendonly yes"])
    by_node: dict[str, list[str]] = field(default_factory=dict)  # Further lines, by the name of the machine.
    sentinels: list[str] = field(default_factory=list)
    by_sentinel: dict[str, list[str]] = field(default_factory=dict)
    quorum: int = 2
    down_after_seconds: float = 3
    hostnames: bool = False  # The servers announce their names instead of their addresses.
    config_files: bool = True  # Otherwise the nodes get their settings as arguments, as is usual in containers.
    password: bool = True  # Whether the nodes and the Sentinels require PASSWORD.
    authority: Optional[Authority] = None  # With it, the servers accept only TLS.
    program: str = "redis-server"


def connect(host: str, port: int = NODE_PORT, timeout_seconds: float = 3, tls: Optional[ssl.SSLContext] = None,
            user: str = "default") -> Connection:
    """Every failure of a connection is an OSError, and an error response is its subclass redis_client.Refused."""
    return Connection((host, port), user, PASSWORD, timeout_seconds, tls)


def ask(machine: Machine, *words: object, **options: Any) -> Any:
    """Sends one command on a new connection. The options are those of `connect`."""
    with closing(connect(machine.address, **options)) as connection:
        return connection.ask(*words)


def ask_sentinel(machine: Machine, *words: object, **options: Any) -> Any:
    return ask(machine, "SENTINEL", *words, **{"port": SENTINEL_PORT} | options)


def as_dict(reply: Sequence[str]) -> dict[str, str]:
    return dict(zip(reply[::2], reply[1::2]))


def are_seen_as_replicas(replicas: Sequence[Any]) -> bool:
    """Takes the reply to SENTINEL REPLICAS. A Sentinel notices a demotion up to 10 s late, and until then reverts a promotion."""
    return all(as_dict(replica)["role-reported"] == "slave" for replica in replicas)


def add_redis(machine: Host, *lines: str, program: str = "redis-server", config_file: bool = True, service: str = "redis") -> None:
    """Starts a node, or restarts it with these lines."""
    lines = ("protected-mode no", *lines)
    if config_file:
        arguments = [machine.write(service + ".conf", "\n".join(lines) + "\n")]
    else:
        arguments = [word.strip('"') for line in lines for word in f"--{line}".split()]
    machine.add_service(service, [program, *arguments])


def add_sentinel(machine: Host, *lines: str, program: str = "redis-server", service: str = "sentinel") -> None:
    """Starts a Sentinel, or restarts it with these lines."""
    path = machine.write(service + ".conf", "\n".join(["protected-mode no", *lines]) + "\n")
    # In a session of its own it is scheduled promptly, as on a real machine. Delays of 100 ms cause split votes.
    own_session = ["setsid"] if isinstance(machine, Machine) else []
    machine.add_service(service, [*own_session, program, path, "--sentinel"])


def listening_lines(port: int, certificate: Optional[Certificate], verifies_clients: bool = False) -> list[str]:
    """With a certificate, the server accepts only TLS."""
    if not certificate:
        return [f"port {port}"]
    return ["port 0", f"tls-port {port}", f"tls-cert-file {certificate.file}", f"tls-key-file {certificate.key}",
            f"tls-ca-cert-file {certificate.ca}", f"tls-auth-clients {'yes' if verifies_clients else 'no'}", "tls-replication yes"]


def monitor_lines(name: str, host: str, port: int, quorum: int = 2, **settings: object) -> list[str]:
    """Returns a Sentinel's lines for one master. The names of `settings` have underscores in place of hyphens."""
    return [f"sentinel monitor {name} {host} {port} {quorum}",
            *(f"sentinel {key.replace('_', '-')} {name} {value}" for key, value in settings.items())]


def writer(open_connection: Callable[[], Connection], persistent: bool = True, needs_data: bool = True,
           interval_seconds: float = INTERVAL_SECONDS) -> Client:
    """Returns a client that adds to the set "writes". A persistent one keeps its connection until a write fails."""
    kept: list[Connection] = []

    def write(number: int) -> None:
        connection = kept.pop() if kept else open_connection()
        connection.ask("SADD", "writes", number)
        if persistent:
            kept.append(connection)

    def stored() -> set[int]:
        return set(map(int, open_connection().ask("SMEMBERS", "writes")))

    return Client(write, stored if needs_data else None, interval_seconds)


class RedisDeployment:
    """The services "redis" and "sentinel". The first node begins as the master."""

    def __init__(self, nodes: Sequence[Machine], sentinels: Sequence[Machine], settings: Optional[Settings] = None,
                 settle: bool = True) -> None:
        """Without `settle`, the Sentinels may not know all servers yet. Some faulty settings never allow that."""
        self.nodes = list(nodes)
        self.sentinels = list(sentinels)
        self.settings = settings or Settings()
        authority = self.settings.authority
        self.tls = ssl.create_default_context(cafile=authority.file) if authority else None
        self._sentinel_order = list(sentinels)
        self._certificates: dict[str, Certificate] = {}
        for machine in nodes:
            self.add_node(machine, self.nodes[0])
        # Sentinels look for replicas at their start, and then only every 10 s.
        until("the replicas are connected", lambda: all(map(self._is_replicating, self.nodes[1:])), 60)
        for machine in sentinels:
            self.add_sentinel(machine, self.nodes[0])
        if sentinels and settle:
            self.wait_until_settled()

    def host(self, machine: Machine) -> str:
        return machine.name if self.settings.hostnames else machine.address

    def ask(self, machine: Machine, *words: object, **options: Any) -> Any:
        return ask(machine, *words, tls=self.tls, **options)

    def ask_sentinel(self, machine: Machine, *words: object) -> Any:
        return ask_sentinel(machine, *words, tls=self.tls)

    def add_node(self, machine: Machine, master: Machine) -> None:
        """Starts or restarts a node with the current settings."""
        lines = self._access_lines(machine, NODE_PORT, f"masterauth {PASSWORD}")
        lines += [*self.settings.nodes, *self.settings.by_node.get(machine.name, [])]
        if self.settings.hostnames:
            lines.append(f"replica-announce-ip {machine.name}")
        if machine is not master:
            lines.append(f"replicaof {self.host(master)} {NODE_PORT}")
        add_redis(machine, *lines, program=self.settings.program, config_file=self.settings.config_files)

    def add_sentinel(self, machine: Machine, master: Machine, port: int = SENTINEL_PORT, master_host: str = "") -> None:
        """Starts or restarts a Sentinel with the current settings. On another port, the service is "sentinel-PORT"."""
        lines = []
        if self.settings.hostnames or master_host[:1].isalpha():
            lines += ["sentinel resolve-hostnames yes", "sentinel announce-hostnames yes"]
        if self.settings.hostnames:
            lines.append(f"sentinel announce-ip {machine.name}")
        lines += [*monitor_lines(NAME, master_host or self.host(master), NODE_PORT, self.settings.quorum,
                                 down_after_milliseconds=round(1000 * self.settings.down_after_seconds)),
                  *self._access_lines(machine, port, f"sentinel auth-pass {NAME} {PASSWORD}"),
                  *self.settings.sentinels, *self.settings.by_sentinel.get(machine.name, [])]
        service = "sentinel" if port == SENTINEL_PORT else f"sentinel-{port}"
        add_sentinel(machine, *lines, program=self.settings.program, service=service)

    def master(self) -> Machine:
        host = self._discover()
        return next(machine for machine in self.nodes if host in (machine.name, machine.address))

    def wait_until_settled(self) -> None:
        """Waits until all replicas follow one master, and every Sentinel knows all servers."""
        def is_informed(sentinel: Machine) -> bool:
            view = as_dict(self.ask_sentinel(sentinel, "MASTER", NAME))
            replicas = map(as_dict, self.ask_sentinel(sentinel, "REPLICAS", NAME))
            return (view["flags"] == "master" and view["ip"] == self.host(self.master())
                    and int(view["num-slaves"]) == len(self.nodes) - 1
                    and int(view["num-other-sentinels"]) == len(self.sentinels) - 1
                    and all(replica["flags"] == "slave" and replica["runid"] for replica in replicas))

        until("the replicas follow the master", lambda: self.ask(self.master(), "INFO", "replication").count(
            "state=online") == len(self.nodes) - 1, 90, pause=1)
        until("the Sentinels know all servers", lambda: all(map(is_informed, self.sentinels)), 60, pause=1)

    def fail_over(self) -> None:
        """Stops the master until the Sentinels have replaced it."""
        old = self.master()
        old.stop("redis")
        until("the Sentinels fail over", lambda: self.master() is not old, 45)
        time.sleep(2)
        old.start("redis")
        self.wait_until_settled()

    def client(self, **options: Any) -> Client:
        """Returns a writer that finds the master as client libraries do. The options are those of `writer`."""
        return writer(self._connect_to_master, **options)

    def exporter_config(self, **keys: object) -> dict[str, Any]:
        """Returns an entry for the exporter's list `deployments`."""
        entry: dict[str, Any] = {"name": NAME, "sentinels": [f"{self.host(each)}:{SENTINEL_PORT}" for each in self.sentinels]}
        if self.settings.password:
            entry["sentinel_auth"] = entry["redis_auth"] = {"password": PASSWORD}
        if self.settings.authority:
            entry["sentinel_tls"] = entry["redis_tls"] = {"ca_file": self.settings.authority.file}
        return entry | keys

    def _access_lines(self, machine: Machine, port: int, login_at_master: str) -> list[str]:
        lines = [f"requirepass {PASSWORD}", login_at_master] if self.settings.password else []
        # A second certificate could replace the key while the machine's first server is loading it.
        if self.settings.authority and machine.name not in self._certificates:
            self._certificates[machine.name] = self.settings.authority.issue(machine)
        return [*listening_lines(port, self._certificates.get(machine.name)), *lines]

    def _is_replicating(self, machine: Machine) -> bool:
        return "connected" in self.ask(machine, "ROLE")  # INFO may have been renamed.

    def _discover(self) -> str:
        for machine in list(self._sentinel_order):
            try:
                with closing(connect(machine.address, SENTINEL_PORT, 0.4, self.tls)) as connection:
                    return connection.ask("SENTINEL", "GET-MASTER-ADDR-BY-NAME", NAME)[0]
            except OSError:
                self._sentinel_order = [other for other in self._sentinel_order if other is not machine] + [machine]
        raise ConnectionError("no Sentinel responds")

    def _connect_to_master(self) -> Connection:
        connection = connect(self._discover(), NODE_PORT, 0.7, self.tls)
        if connection.ask("ROLE")[0] != "master":
            raise ConnectionError("the announced node is a replica")
        return connection
