"""dnsmasq, Unbound and Knot on given machines, a DNS provider, and clients that resolve names."""
import os
import signal
import socket
from contextlib import suppress
from typing import Optional, Sequence

from lab import dns_client

from . import ROOT
from .client import INTERVAL_SECONDS, Client
from .host import Host
from .waiting import until

NOERROR = 0
NXDOMAIN = 3
TIMEOUT_SECONDS = 0.35
PUBLIC_ZONE = "site.test"
PUBLIC_NAME = "www." + PUBLIC_ZONE


def add_dnsmasq(machine: Host, lines: Sequence[str], service: str = "dnsmasq") -> None:
    common = ["no-resolv", "no-hosts", "user=root", "pid-file=", "log-facility=-"]
    path = machine.write(service + ".conf", "\n".join([*common, *lines]) + "\n")
    machine.add_service(service, ["dnsmasq", "--keep-in-foreground", "--conf-file=" + path])


def add_unbound(machine: Host, port: int, lines: Sequence[str]) -> None:
    common = ["server:", "interface: " + machine.listen_on(port).replace(":", "@"), "access-control: 0.0.0.0/0 allow",
              'username: ""', 'chroot: ""', 'pidfile: ""', "use-syslog: no", 'module-config: "iterator"']
    path = machine.write("unbound.conf", "\n".join([*common, *lines]) + "\n")
    machine.add_service("unbound", ["unbound", "-d", "-c", path])


def add_knot(machine: Host, site: Host, ttl_seconds: int, keeps_changes: bool = True) -> None:
    """Starts the service "dns", which is authoritative for PUBLIC_NAME and points it at the site.

    Without `keeps_changes`, it does so again after each restart.
    """
    zone = machine.write("zone", f"$TTL {ttl_seconds}\n@ SOA ns hostmaster 1 3600 600 86400 {ttl_seconds}\n@ NS ns\n"
                                 f"ns A {machine.address}\nwww A {site.address}\n")
    forgets = "" if keeps_changes else "    zonefile-sync: -1\n    zonefile-load: whole\n    journal-content: none\n"
    machine.write("knot.conf", f"""server:
  rundir: {machine.directory}
  listen: {machine.listen_on(53).replace(":", "@")}
  udp-workers: 1
  tcp-workers: 1
  background-workers: 1
database:
  storage: {machine.directory}
zone:
  - domain: {PUBLIC_ZONE}
    file: {zone}
{forgets}""")
    machine.add_service("dns", ["knotd", "-c", "knot.conf"])


def add_dns_provider(machine: Host, knot: Host, sites: Sequence[Host], interval_seconds: int, ttl_seconds: int) -> None:
    """Starts the service "provider", which checks the sites and points PUBLIC_NAME at the first healthy one."""
    machine.add_service("provider", [
        ROOT + "/tests/lab/dns-provider", f"--interval={interval_seconds}", f"--ttl={ttl_seconds}", "--record=" + PUBLIC_NAME,
        "--zone=" + PUBLIC_ZONE, "--control=" + knot.path("knot.sock"), *(f"{site.name}={site.endpoint(80)}" for site in sites)])


class Zone:
    """An authoritative name server, as the service "authoritative". Names without a record do not exist."""

    def __init__(self, machine: Host, ttl_seconds: int = 10, port: int = 53) -> None:
        self.machine = machine
        self.port = port
        self._records: dict[str, Sequence[str]] = {}
        self._starts = 0
        self._write()
        self.set_ttl(ttl_seconds)

    def set_ttl(self, seconds: int) -> None:
        lines = [f"port={self.port}", "addn-hosts=" + self.machine.path("records"), "local=/#/", f"local-ttl={seconds}"]
        add_dnsmasq(self.machine, lines, "authoritative")
        self._starts += 1
        # Until dnsmasq has started, the signal that reloads the records would end it.
        until("dnsmasq starts", lambda: self.machine.read("authoritative.log").count("started, version") >= self._starts, 60, 0.05)

    def point(self, name: str, *addresses: str) -> None:
        self._records[name] = addresses
        self._write()
        self.machine.send_signal("authoritative", signal.SIGHUP)

    def _write(self) -> None:
        lines = [f"{address} {name}\n" for name, addresses in self._records.items() for address in addresses]
        self.machine.write("records", "".join(lines))


def resolve(server: str, name: str) -> Optional[str]:
    """Returns the first address of the name, or None if it has none. It raises OSError if two attempts fail."""
    number = int.from_bytes(os.urandom(2), "big")
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as stub:
        stub.settimeout(TIMEOUT_SECONDS)
        stub.connect((server, 53))
        for _ in range(2):  # dnsmasq tries another upstream only when a client repeats its query.
            stub.send(dns_client.question(number, name))
            try:
                response = stub.recv(4096)
            except TimeoutError:
                continue
            if response[3] & 0x0F in (NOERROR, NXDOMAIN):
                found = dns_client.first_address(response)
                return found[0] if found else None
    raise OSError(f"{server} did not resolve {name}")


def resolving_client(servers: Sequence[str], name: str = "client-{}.com", expected: Optional[str] = None,
                     interval_seconds: float = INTERVAL_SECONDS) -> Client:
    """Returns a client that queries the servers in turn. With "{}" the name is new each time, so that no cache has it.

    "No such name" counts as a response, unless an address is expected.
    """
    def request(number: int) -> None:
        for server in servers:
            with suppress(OSError):
                address = resolve(server, name.format(number))
                if expected in (None, address):
                    return
        raise OSError(f"no server resolves {name.format(number)}")

    return Client(request, interval_seconds=interval_seconds)
