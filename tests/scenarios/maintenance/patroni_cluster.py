"""Two or three Patroni members with its default timing. Machines 1 to 3 also run etcd, and clients connect through HAProxy."""
import base64
import json
from typing import Any

from postgres import PG_HBA, Postgres
from rig.client import Client
from rig.machines import Machine
from rig.patroni import WRITE_PORT, Cluster
from rig.waiting import http
from service import Outage, killed, on, stopped, switched_off, wait


def patroni_url(machine: Machine) -> str:
    return f"http://{machine.address}:8008"


class PatroniCluster(Postgres):
    SERVICE = "patroni"
    ROUTINE = ("rolling_restart", "rolling_reboot", "switchovers", "minor_upgrade", "major_upgrade", "add_and_remove_replica",
               "haproxy_restart", "certificate_rotation", "password_rotation", *Postgres.LOAD)
    OUTAGES = ("all_frozen", "all_left_stopped", "read_only", "haproxy_killed", "etcd_majority_killed")

    def start_servers(self) -> None:
        self.synchronous = self.chance.random() < 0.4
        self.store = [self.machine(number) for number in (1, 2, 3)]
        self.members += self.store[:self.chance.choice((2, 3))]
        self.proxy = self.network.machine("proxy")
        self.route_addresses.append(self.proxy.address)
        self.cluster = Cluster(self.members, self.store, settings={"synchronous_mode": self.synchronous},
                               local_settings={member.name: self._local_settings(member) for member in self.members},
                               election_timeout_seconds=2, proxies=[self.proxy], programs=self.bin)
        self.cluster.start()
        self.await_health()

    def config(self) -> dict[str, Any]:
        return self.config_of({
            "patroni": [patroni_url(machine) for machine in self.members],
            "routes": {"rw": f"{self.proxy.address}:{WRITE_PORT}"}, "haproxy": [{"url": f"http://{self.proxy.address}:7000/;csv"}],
            "etcd": {"endpoints": [f"http://{machine.address}:2379" for machine in self.store], "watch": True}})

    def client(self) -> Client:
        return self.writer(self.proxy, WRITE_PORT)

    def is_healthy(self) -> bool:
        listed = json.loads(http(patroni_url(self.leader()) + "/cluster", seconds=10))["members"]
        running = [member["role"] for member in listed if member["state"] in ("running", "streaming")]
        protected = "sync_standby" in running or not self.synchronous
        return len(running) == len(self.members) and protected and super().is_healthy()

    def _local_settings(self, machine: Machine) -> dict[str, Any]:
        return {"postgresql": {"pg_hba": PG_HBA, "parameters": self.issue_certificate(machine),
                               "authentication": {role: {"sslmode": "disable"} for role in ("superuser", "replication")},
                               "basebackup": ["no-sync", {"checkpoint": "fast"}]}}

    def _start(self, machine: Machine) -> None:
        self.cluster.programs = self.bin
        self.cluster.start_patroni(machine)

    def _switch_over(self) -> None:
        leader = self.leader()
        wait("the switchover", lambda: self.leader() is not leader
             or http(patroni_url(leader) + "/switchover", "POST", {"leader": leader.name}))
        self.await_health()

    def _one_by_one(self, most_s: float, reboot: bool) -> None:
        """A careful operator switches over before stopping the leader. Otherwise Patroni releases the lock when it stops."""
        careful = self.chance.random() < 0.5
        for machine in self.shuffled(self.members):
            if careful and machine is self.leader():
                self._switch_over()
            if reboot:
                with switched_off(machine):
                    self.pause(0, most_s)
            else:
                machine.stop("patroni")
                self.pause(0, most_s)
                self._start(machine)
            self.await_health()
            self.pause(1, 20)

    def rolling_restart(self) -> None:
        for machine in self.shuffled(self.members):
            http(patroni_url(machine) + "/restart", "POST", {})
            self.await_health()
            self.pause(1, 15)

    def rolling_reboot(self) -> None:
        self._one_by_one(60, reboot=True)

    def switchovers(self) -> None:
        for _ in range(self.chance.randint(2, 4)):
            self._switch_over()
            self.pause(0, 20)

    def minor_upgrade(self) -> None:
        assert self.programs
        self.bin = self.programs.after
        self._one_by_one(20, reboot=False)

    def major_upgrade(self) -> None:
        """Follows Patroni's manual: stop all members, upgrade the leader, remove the cluster from etcd, and clone the others."""
        leader, standbys = self.leader(), self.standbys()
        self.prepare_upgrade(leader)
        for machine in (*standbys, leader):
            machine.stop("patroni")
        self.upgrade_data(leader)
        keys = {"key": b"/service/shop/", "range_end": b"/service/shop0"}
        http(f"http://{self.store[0].address}:2379/v3/kv/deleterange", "POST",
             {name: base64.b64encode(key).decode() for name, key in keys.items()})
        self._start(leader)
        wait("the upgraded leader is up", self.leader)
        for machine in standbys:
            self._start(machine)
        self.await_health()

    def add_and_remove_replica(self) -> None:
        machine = self.machine(4)
        self.members.append(machine)
        self.cluster.local_settings[machine.name] = self._local_settings(machine)
        self._start(machine)
        self.await_health()
        self.cluster.start_proxy(self.proxy)
        self.reload_exporter()
        self.pause(20, 60)
        self.remove_standby()
        self.pause(0, 30)
        self.cluster.start_proxy(self.proxy)
        self.reload_exporter()
        self.await_health()

    def haproxy_restart(self) -> None:
        with stopped([(self.proxy, "haproxy")]):
            self.pause(0, 20)

    def haproxy_killed(self) -> Outage:
        return killed([(self.proxy, "haproxy")])

    def etcd_majority_killed(self) -> Outage:
        return killed(on(self.shuffled(self.store)[:2], "etcd"))
