"""A machine on the on-premise host's LAN, which has routes to the tunnel's addresses and to the containers' networks."""
import json
import socket
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from urllib.request import Request

from rig.compose_example import ADDRESSES
from rig.waiting import without_proxy

PROJECT_PORTS = {2379, 5432, 5433, 5441, 5442, 7000, 8000, 8008, 8009}
ALERTMANAGER_PORTS = {9093, 9094}
READ_ONLY_PORTS = {9100, *range(10060, 10066)}
ALL_PORTS = PROJECT_PORTS | ALERTMANAGER_PORTS | READ_ONLY_PORTS


def open_ports(machine, address, ports=ALL_PORTS):
    def is_open(port):
        with machine.opening_sockets(), socket.socket() as client:
            client.settimeout(2)
            return client.connect_ex((address, port)) == 0

    with ThreadPoolExecutor(len(ports)) as pool:
        return {port for port, result in zip(ports, pool.map(is_open, ports)) if result}


class Neighbour:
    def __init__(self, network, site):
        self.site = site
        self.machine = network.machine("neighbour", address="10.1.0.50", is_near=True)
        for destination in (*ADDRESSES.values(), "172.16.0.0/12"):
            self.machine.run("ip", "route", "add", destination, "via", site.machine.address)

    def open_ports(self):
        return open_ports(self.machine, self.site.address)

    def open_containers(self):
        """Returns the services of the project that it reaches at their containers' own addresses."""
        def address_of(service):
            return self.site.project("exec", service, "hostname", "-i").split()[0]

        ports = {"etcd": 2379, "postgres-primary": 8008, "postgres-replica": 8008, "postgres-haproxy": 7000}
        return {service for service, port in ports.items() if open_ports(self.machine, address_of(service), [port])}

    def changes(self):
        """Tries a harmless change without a login on each server, and returns those that have accepted it."""
        silence = {"matchers": [{"name": "alertname", "value": "None", "isRegex": False}], "createdBy": "neighbour", "comment": "test",
                   "startsAt": "2020-01-01T00:00:00Z", "endsAt": "2099-01-01T00:00:00Z"}
        accepted = set()
        with self.machine.opening_sockets():
            for server, path, method, body in (("etcd", "2379/v3/kv/put", "POST", {"key": "bmVpZ2hib3Vy", "value": "MQ=="}),
                                               ("Patroni", "8009/config", "PATCH", {"neighbour": 1}),
                                               ("Alertmanager", "9093/api/v2/silences", "POST", silence)):
                request = Request(f"http://{self.site.address}:{path}", json.dumps(body).encode(), {"Content-Type": "application/json"},
                                  method=method)
                with suppress(OSError), without_proxy().open(request, timeout=5):
                    accepted.add(server)
        return accepted

    def assert_kept_out(self, allowed):
        """`allowed` has the ports that must stay open, such as those that the owner's project publishes itself."""
        assert (ports := self.open_ports()) == allowed, ports
        assert not (services := self.open_containers()), services
        assert not (servers := self.changes()), servers
