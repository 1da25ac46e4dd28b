"""Three machines, each with a Redis node and a Sentinel. All connections use TLS."""
import contextlib
import ssl
from typing import Any, Iterator

import redis_client
import rig
from rig import host
from service import Service

SENTINEL_RIGHTS = ("+ping +info +sentinel|masters +sentinel|replicas +sentinel|sentinels +sentinel|ckquorum "
                   "+sentinel|get-master-addr-by-name +psubscribe resetchannels &+* &-*")


class RedisWithSentinel(Service):
    EXPORTER = "redis-sentinel"
    ROUTINE = ("rolling_restart", "rolling_reboot", "switchovers", "minor_upgrade", "major_upgrade", "add_and_remove_replica",
               "certificate_rotation", "password_rotation")
    OUTAGES = ("all_frozen", "all_left_stopped", "master_and_sentinels_killed", "out_of_memory", "too_few_replicas")
    VERSIONS = {"minor_upgrade": ("redis-server=7.2.4", "redis-server=7.2.11"),
                "major_upgrade": ("redis-server=7.2.4", "redis-server=8.8.0")}
    OBJECTIVE_S = 10  # The default of objectives.rto.
    MARGIN_S = 15

    def start(self) -> None:
        self.certificates = rig.Certificates(self.place)
        self._tls = ssl.create_default_context(cafile=self.certificates.ca)
        self._connection: redis_client.Connection | None = None
        self.nodes: dict[int, rig.Server] = {}
        self.sentinels: dict[int, rig.Server] = {}
        for machine in (1, 2, 3):
            self._add_node(machine, master=1)
        rig.wait("the replicas follow", lambda: self._online_replicas(1) == 2)
        down_after_ms = self.chance.choice((2000, 3000, 5000))
        for machine in (1, 2, 3):
            self.sentinels[machine] = self._start_server("sentinel", machine, f"""
                user exporter on >{self.password} -@all {SENTINEL_RIGHTS}
                sentinel announce-ip {host(machine)}
                sentinel monitor shop {host(1)} {self.place.port("node")} 2
                sentinel down-after-milliseconds shop {down_after_ms}
                sentinel failover-timeout shop 15000""", "--sentinel")
        self._await_health()

    def config(self) -> dict[str, Any]:
        login = {"user": "exporter", "password_file": self.password_file}
        tls = {"ca_file": self.certificates.ca}
        return {"deployments": [{
            "name": "shop", "sentinels": [f"{host(machine)}:{self.place.port('sentinel')}" for machine in self.sentinels],
            "sentinel_auth": login, "redis_auth": login, "sentinel_tls": tls, "redis_tls": tls}]}

    def request(self, number: int) -> None:
        connection, self._connection = self._connection, None
        connection = connection or self._connect("node", self._master(timeout_s=1), timeout_s=1)
        connection.ask("SADD", "numbers", number)
        self._connection = connection

    def missing(self, acknowledged: set[int]) -> set[int]:
        return acknowledged - set(map(int, self._ask("node", self._master(), "SMEMBERS", "numbers")))

    def _start_server(self, kind: str, machine: int, settings: str, *options: str) -> rig.Server:
        # A process title would overwrite the environment, by which the lab finds its processes.
        path = self.place.write(f"{kind}{machine}", "redis.conf", f"""
            set-proc-title no
            bind {host(machine)}
            protected-mode no
            port 0
            tls-port {self.place.port(kind)}
            tls-cert-file {self.certificates.certificate}
            tls-key-file {self.certificates.key}
            tls-ca-cert-file {self.certificates.ca}
            tls-auth-clients no
            tls-replication yes
            {settings}\n""")
        program = self.programs.before + "/redis-server" if self.programs else "redis-server"
        if kind == "node" and self.nodes:
            program = self.nodes[min(self.nodes)].command[0]
        server = rig.Server(self.place, f"{kind}{machine}", program, path, *options)
        server.start()
        return server

    def _add_node(self, machine: int, master: int) -> None:
        follows = "" if machine == master else f"replicaof {host(master)} {self.place.port('node')}"
        self.nodes[machine] = self._start_server("node", machine, f"""
            user exporter on >{self.password} -@all +info
            appendonly yes
            replica-announce-ip {host(machine)}
            {follows}""")

    def _connect(self, kind: str, machine: int, timeout_s: float) -> redis_client.Connection:
        return redis_client.Connection((host(machine), self.place.port(kind)), "default", "any", timeout_s, self._tls)

    def _ask(self, kind: str, machine: int, *words: object, timeout_s: float = 10) -> Any:
        with contextlib.closing(self._connect(kind, machine, timeout_s)) as connection:
            return connection.ask(*words)

    def _master(self, timeout_s: float = 10) -> int:
        """Queries the Sentinels in turn, as client libraries do."""
        for machine in self.sentinels:
            with contextlib.suppress(OSError):
                return int(self._ask("sentinel", machine, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "shop", timeout_s=timeout_s)[0][-1])
        raise OSError("no Sentinel responds")

    def _online_replicas(self, machine: int) -> int:
        return self._ask("node", machine, "INFO", "replication").count("state=online")

    def _await_health(self) -> None:
        def is_ready(sentinel: int, master: int) -> bool:
            words = self._ask("sentinel", sentinel, "SENTINEL", "MASTER", "shop")
            view = dict(zip(words[::2], words[1::2]))
            knows_all = view["num-other-sentinels"] == "2" and int(view["num-slaves"]) >= len(self.nodes) - 1
            return view["ip"] == host(master) and view["flags"] == "master" and knows_all

        def is_healthy() -> bool:
            master = self._master()
            return self._online_replicas(master) == len(self.nodes) - 1 and all(is_ready(one, master) for one in self.sentinels)
        rig.wait("all replicas follow the master that the Sentinels announce", is_healthy)

    def _one_by_one(self, machines: list[int], most_s: float, reboot: bool = False, program: str = "") -> None:
        for machine in machines:
            servers = [group[machine] for group in (self.nodes, self.sentinels) if machine in group]
            silent = [(host(machine), self.place.port(kind)) for kind in ("node", "sentinel") if reboot]
            with rig.stopped(servers, silent):
                for server in servers:
                    server.command = (program or server.command[0], *server.command[1:])
                self.pause(0, most_s)
            self._await_health()
            self.pause(1, 20)

    def rolling_restart(self) -> None:
        self._one_by_one(self.shuffled(self.nodes), 12)

    def rolling_reboot(self) -> None:
        self._one_by_one(self.shuffled(self.nodes.keys() | self.sentinels.keys()), 60, reboot=True)

    def minor_upgrade(self) -> None:
        assert self.programs
        self._one_by_one(self.shuffled(self.nodes), 20, program=self.programs.after + "/redis-server")

    def major_upgrade(self) -> None:
        """The master comes last, because an older replica cannot load a newer snapshot."""
        assert self.programs
        master = self._master()
        self._one_by_one([*self.shuffled(sorted(self.nodes.keys() - {master})), master], 20,
                         program=self.programs.after + "/redis-server")

    def switchovers(self) -> None:
        """Follows the runbook's procedure for a planned change without loss."""
        for _ in range(self.chance.randint(2, 4)):
            master = self._master()
            sentinel = self.chance.choice(list(self.sentinels))
            self._ask("node", master, "CONFIG", "SET", "min-replicas-to-write", len(self.nodes) - 1)
            rig.wait("the switchover begins", lambda: self._ask("sentinel", sentinel, "SENTINEL", "FAILOVER", "shop"))
            rig.wait("the old master follows", lambda: self._ask("node", master, "ROLE")[0] == "slave")
            self._ask("node", master, "CONFIG", "SET", "min-replicas-to-write", 0)
            self._ask("node", master, "CONFIG", "REWRITE")
            self._await_health()
            self.pause(1, 20)

    def add_and_remove_replica(self) -> None:
        """Sentinel's manual asks for a reset of each Sentinel afterwards, 30 s apart."""
        master = self._master()
        self._add_node(4, master)
        self._await_health()
        self.pause(20, 60)
        self.nodes.pop(self.chance.choice(sorted(self.nodes.keys() - {master}))).stop()
        for machine in self.shuffled(self.sentinels):
            self.pause(20, 35)
            self._ask("sentinel", machine, "SENTINEL", "RESET", "shop")
        self._await_health()

    def certificate_rotation(self) -> None:
        """A node reloads its certificate, and a Sentinel needs a restart."""
        self.certificates.renew()
        for machine in self.nodes:
            self._ask("node", machine, "CONFIG", "SET", "tls-cert-file", self.certificates.certificate)
        for sentinel in self.shuffled(self.sentinels.values()):
            with rig.stopped([sentinel]):
                self.pause(0, 3)
            self.pause(1, 20)
        self._await_health()

    def set_password(self) -> None:
        for kind, servers, save in (("node", self.nodes, "CONFIG REWRITE"), ("sentinel", self.sentinels, "SENTINEL FLUSHCONFIG")):
            for machine in servers:
                self._ask(kind, machine, "ACL", "SETUSER", "exporter", "resetpass", ">" + self.password)
                self._ask(kind, machine, *save.split())
                self._ask(kind, machine, "CLIENT", "KILL", "USER", "exporter")

    def all_frozen(self) -> contextlib.AbstractContextManager[None]:
        return rig.frozen(self.place, list(self.nodes.values()))

    def all_left_stopped(self) -> contextlib.AbstractContextManager[None]:
        return rig.stopped([*self.sentinels.values(), *self.nodes.values()])

    def master_and_sentinels_killed(self) -> contextlib.AbstractContextManager[None]:
        return rig.killed(self.place, [*self.shuffled(self.sentinels.values())[:2], self.nodes[self._master()]])

    def out_of_memory(self) -> contextlib.AbstractContextManager[None]:
        return self._master_with("maxmemory", 1)

    def too_few_replicas(self) -> contextlib.AbstractContextManager[None]:
        return self._master_with("min-replicas-to-write", 5)

    @contextlib.contextmanager
    def _master_with(self, setting: str, value: int) -> Iterator[None]:
        master = self._master()
        self._ask("node", master, "CONFIG", "SET", setting, value)
        yield
        self._ask("node", master, "CONFIG", "SET", setting, 0)
