"""Two sites with one machine each: a web server, etcd and Patroni. The cloud has the standby cluster, and the observer is there.

The sites reach each other at their private addresses, and users reach them at their public ones.
"""
from contextlib import suppress

import psycopg2

from .client import Client
from .machines import OBSERVER_ADDRESS, Machine, Network
from .name_servers import Zone
from .patroni import SHORT_TIMEOUTS, Cluster, start_etcd
from .postgres import Settings, postgres_config, sql, writer
from .sites import RECORD, add_site
from .waiting import until

PUBLIC_ADDRESSES = {"on-premise": "203.0.113.10", "cloud": "198.51.100.20"}


class TwoSites:
    def __init__(self, network: Network) -> None:
        self.home = network.machine("pg1", "postgres", "10.0.0.1")
        self.cloud = network.machine("pgc1", "postgres", "10.0.0.2")
        self.machines = dict(zip(PUBLIC_ADDRESSES, (self.home, self.cloud)))
        for site, machine in self.machines.items():
            machine.add_address(PUBLIC_ADDRESSES[site])
            machine.user = "root"  # Port 80 needs it.
            add_site(machine)
            machine.user = "postgres"
        self.zone = Zone(network.machine("names"), ttl_seconds=2)
        self.zone.point(RECORD, PUBLIC_ADDRESSES["on-premise"])
        follows = {"host": self.home.address, "port": 5432, "primary_slot_name": "cloud"}
        settings = {"on-premise": {"slots": {"cloud": {"type": "physical"}}}, "cloud": {"standby_cluster": follows}}
        # pg_rewind would copy the lock file of a socket in the data directory.
        local = {"postgresql": {"basebackup": {"checkpoint": "fast"}, "parameters": {"unix_socket_directories": ""}}}
        self.clusters = {site: Cluster([machine], [machine], settings=SHORT_TIMEOUTS | settings[site], local_settings={machine.name: local})
                         for site, machine in self.machines.items()}
        self.clusters["on-premise"].start()
        start_etcd([self.cloud])
        self.clusters["cloud"].start_patroni(self.cloud)
        until("the cloud's standby streams", lambda: self.streams(self.cloud))

    def postgres_config(self) -> Settings:
        return postgres_config(*(cluster.exporter_entry() | {"site": site} for site, cluster in self.clusters.items()))

    def site_probe_config(self, has_own_checks: bool = True) -> Settings:
        def checks(machine: Machine) -> Settings:
            return {"checks": [{"name": "backend", "url": f"http://{machine.address}/health"}]} if has_own_checks else {}

        names = self.zone.machine.address
        return {"observer_site": "cloud", "public": {"url": f"http://{RECORD}/health"},
                "sites": [{"name": site, "addresses": [PUBLIC_ADDRESSES[site]], **checks(machine)}
                          for site, machine in self.machines.items()],
                "resolvers": [{"name": "public", "address": names}], "anchors": [{"name": "names", "tcp": names + ":53"}]}

    def client(self) -> Client:
        """Returns a writer that does not use the link."""
        return writer(",".join(PUBLIC_ADDRESSES.values()))

    def streams(self, machine: Machine) -> bool:
        return bool(sql(machine.address, "select pid from pg_stat_wal_receiver where status = 'streaming'"))

    def leaders(self) -> int:
        count = 0
        for address in PUBLIC_ADDRESSES.values():
            with suppress(psycopg2.Error):
                count += sql(address, "select not pg_is_in_recovery()", connect_timeout=2, tcp_user_timeout=2000)[0][0]
        return count

    def cut_link(self) -> None:
        for selector in self._link():
            self.home.drop(selector)

    def repair_link(self) -> None:
        for selector in self._link():
            self.home.stop_dropping(selector)

    def _link(self) -> list[str]:
        return [f"from {self.home.address} to {address}" for address in (self.cloud.address, OBSERVER_ADDRESS)]
