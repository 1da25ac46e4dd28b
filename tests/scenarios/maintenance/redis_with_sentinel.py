"""Three machines, each with a Redis node and a Sentinel. All connections use TLS."""
import contextlib
from typing import Any, Iterator

from rig.certificates import Authority
from rig.client import Client
from rig.machines import Machine
from rig.redis import NAME, NODE_PORT, SENTINEL_PORT, RedisDeployment, Settings, are_seen_as_replicas
from service import CLIENT_INTERVAL_S, Outage, Service, frozen, killed, on, stopped, switched_off, wait

SENTINEL_RIGHTS = ("+ping +info +sentinel|masters +sentinel|replicas +sentinel|sentinels +sentinel|ckquorum "
                   "+sentinel|get-master-addr-by-name +client|list +acl|dryrun +psubscribe resetchannels &+* &-*")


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
        self.authority = Authority(self.network.observer)
        self.machines = [self.network.machine(f"host{number}") for number in (1, 2, 3)]
        self.redis = RedisDeployment(self.machines, self.machines, Settings(
            nodes=self._node_lines(), down_after_seconds=self.chance.choice((2, 3, 5)), password=False, authority=self.authority,
            sentinels=[f"user exporter on >{self.password} -@all {SENTINEL_RIGHTS}", f"sentinel failover-timeout {NAME} 15000"],
            program=self.programs.before + "/redis-server" if self.programs else "redis-server"))

    def config(self) -> dict[str, Any]:
        login = {"user": "exporter", "password_file": self.password_file}
        return {"deployments": [self.redis.exporter_config(sentinel_auth=login, redis_auth=login)]}

    def client(self) -> Client:
        return self.redis.client(interval_seconds=CLIENT_INTERVAL_S)

    def _node_lines(self) -> list[str]:
        return [f"user exporter on >{self.password} -@all +info", "appendonly yes"]

    def _master(self) -> Machine:
        return wait("a Sentinel names the master", self.redis.master)

    def _replicas(self) -> list[Machine]:
        master = self._master()
        return [machine for machine in self.redis.nodes if machine is not master]

    def _one_by_one(self, machines: list[Machine], most_s: float, reboot: bool = False, program: str = "") -> None:
        old_program = self.redis.settings.program
        self.redis.settings.program = program or old_program
        for machine in machines:
            with switched_off(machine) if reboot else stopped([(machine, name) for name in machine.services]):
                for service in machine.services.values():
                    service.command = [self.redis.settings.program if word == old_program else word for word in service.command]
                self.pause(0, most_s)
            self.redis.wait_until_settled()
            self.pause(1, 20)

    def rolling_restart(self) -> None:
        self._one_by_one(self.shuffled(self.redis.nodes), 12)

    def rolling_reboot(self) -> None:
        self._one_by_one(self.shuffled([machine for machine in self.machines if machine.services]), 60, reboot=True)

    def minor_upgrade(self) -> None:
        assert self.programs
        self._one_by_one(self.shuffled(self.redis.nodes), 20, program=self.programs.after + "/redis-server")

    def major_upgrade(self) -> None:
        """The master comes last, because an older replica cannot load a newer snapshot."""
        assert self.programs
        self._one_by_one([*self.shuffled(self._replicas()), self._master()], 20, program=self.programs.after + "/redis-server")

    def switchovers(self) -> None:
        """Follows the runbook's procedure for a planned change without loss."""
        for _ in range(self.chance.randint(2, 4)):
            master = self._master()
            sentinel = self.chance.choice(self.redis.sentinels)
            wait("the Sentinels know the roles", lambda: all(
                are_seen_as_replicas(self.redis.ask_sentinel(each, "REPLICAS", NAME)) for each in self.redis.sentinels))
            self.redis.ask(master, "CONFIG", "SET", "min-replicas-to-write", len(self.redis.nodes) - 1)
            wait("the switchover begins", lambda: self.redis.ask_sentinel(sentinel, "FAILOVER", NAME))
            wait("the old master follows", lambda: self.redis.ask(master, "ROLE")[0] == "slave")
            self.redis.ask(master, "CONFIG", "SET", "min-replicas-to-write", 0)
            self.redis.ask(master, "CONFIG", "REWRITE")
            self.redis.wait_until_settled()
            self.pause(1, 20)

    def add_and_remove_replica(self) -> None:
        """Sentinel's manual asks for a reset of each Sentinel afterwards, 30 s apart."""
        added = self.network.machine("host4")
        self.machines.append(added)
        self.redis.nodes.append(added)
        self.redis.settings.nodes = self._node_lines()
        self.redis.add_node(added, self._master())
        self.redis.wait_until_settled()
        self.pause(20, 60)
        removed = self.chance.choice(self._replicas())
        self.redis.nodes.remove(removed)
        removed.stop("redis")
        del removed.services["redis"]
        for machine in self.shuffled(self.redis.sentinels):
            self.pause(20, 35)
            self.redis.ask_sentinel(machine, "RESET", NAME)
        self.redis.wait_until_settled()

    def certificate_rotation(self) -> None:
        """A node reloads its certificate, and a Sentinel needs a restart."""
        for machine in self.machines:
            certificate = self.authority.issue(machine)
            if machine in self.redis.nodes:
                self.redis.ask(machine, "CONFIG", "SET", "tls-cert-file", certificate.file)
        for machine in self.shuffled(self.redis.sentinels):
            with stopped([(machine, "sentinel")]):
                self.pause(0, 3)
            self.pause(1, 20)
        self.redis.wait_until_settled()

    def set_password(self) -> None:
        for machines, port, save in ((self.redis.nodes, NODE_PORT, "CONFIG REWRITE"),
                                     (self.redis.sentinels, SENTINEL_PORT, "SENTINEL FLUSHCONFIG")):
            for machine in machines:
                for command in (f"ACL SETUSER exporter resetpass >{self.password}", save, "CLIENT KILL USER exporter"):
                    self.redis.ask(machine, *command.split(), port=port)

    def all_frozen(self) -> Outage:
        return frozen(on(self.redis.nodes, "redis"))

    def all_left_stopped(self) -> Outage:
        return stopped(on(self.redis.sentinels, "sentinel") + on(self.redis.nodes, "redis"))

    def master_and_sentinels_killed(self) -> Outage:
        return killed([*on(self.shuffled(self.redis.sentinels)[:2], "sentinel"), (self._master(), "redis")])

    def out_of_memory(self) -> Outage:
        return self._master_with("maxmemory", 1)

    def too_few_replicas(self) -> Outage:
        return self._master_with("min-replicas-to-write", 5)

    @contextlib.contextmanager
    def _master_with(self, setting: str, value: int) -> Iterator[None]:
        master = self._master()
        self.redis.ask(master, "CONFIG", "SET", setting, value)
        yield
        self.redis.ask(master, "CONFIG", "SET", setting, 0)
