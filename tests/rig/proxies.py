"""HAProxy, keepalived for an address that several machines share, and a slow link."""
import csv
import os
import socket
import subprocess
from typing import Sequence

from . import ROOT
from .host import Host
from .waiting import happens, until

VIRTUAL_ADDRESS = "10.77.2.1"
TCP_PROXY = ROOT + "/tests/lab/tcp-proxy"


def add_haproxy(machine: Host, sections: str, small: bool = True) -> None:
    """Starts the service "haproxy", or restarts it with these sections. A small one has one thread and 300 connections."""
    limits = "  maxconn 300\n  nbthread 1" if small else ""
    machine.write("haproxy.conf", f"""global
{limits}
  stats socket {machine.path("haproxy.sock")} level admin
{sections}
""")
    machine.add_service("haproxy", ["haproxy", "-db", "-f", "haproxy.conf"])


def tell_haproxy(machine: Host, command: str) -> str:
    with socket.socket(socket.AF_UNIX) as admin:
        admin.settimeout(10)
        admin.connect(machine.path("haproxy.sock"))
        admin.sendall(command.encode() + b"\n")
        return admin.makefile().read()


def reload_haproxy(machine: Host, seconds: float) -> bool:
    """Lets a new process take over from the service "haproxy". Returns whether the old one loses its last session in time."""
    old = tell_haproxy(machine, "show info").partition("\nPid: ")[2].split()[0]  # Its ID within the machine.
    machine.add_service("new-haproxy", [*machine.services["haproxy"].command, "-sf", old])
    return happens(lambda: not machine.pid("haproxy"), seconds)


def add_tcp_route(proxy: Host, port: int, server: str) -> str:
    """Starts HAProxy with the listener "primary", whose server "only" is HOST:PORT. Returns the listener's address."""
    timeouts = "  timeout connect 4s\n  timeout client 30m\n  timeout server 30m"
    add_haproxy(proxy, f"listen primary\n  bind {proxy.listen_on(port)}\n{timeouts}\n  server only {server}")
    until("HAProxy has started", lambda: tell_haproxy(proxy, "show info"), 60, pause=0.1)
    return proxy.endpoint(port)


def drain_tcp_route(proxy: Host, seconds: float) -> bool:
    """Returns whether the server of `add_tcp_route` loses its last session in time, once it gets no new ones."""
    def has_sessions() -> bool:
        rows = csv.DictReader(tell_haproxy(proxy, "show stat").splitlines())
        return any(row["svname"] == "only" and row["scur"] != "0" for row in rows)

    tell_haproxy(proxy, "set server primary/only state drain")
    return happens(lambda: not has_sessions(), seconds)


def share_address(machines: Sequence[Host], address: str = VIRTUAL_ADDRESS) -> str:
    """Starts the service "keepalived" on each machine. The first one that is up holds the address, which is returned."""
    for rank, machine in enumerate(machines):
        machine.write("keepalived.conf", f"""
vrrp_instance shared {{
  interface eth0
  virtual_router_id {address.split(".")[-1]}
  priority {200 - rank * 10}
  virtual_ipaddress {{
    {address}/16
  }}
}}
""")
        keepalived = ("rm -f *.pid; exec keepalived --dont-fork --log-console --vrrp --use-file=$PWD/keepalived.conf"
                      " --pid=$PWD/keepalived.pid --vrrp_pid=$PWD/vrrp.pid")
        machine.add_service("keepalived", ["sh", "-c", keepalived], user="root")
    return address


class Link:
    """A proxy for a local port, on which a round trip takes longer. The options are those of TCP_PROXY."""

    def __init__(self, port: int, delay_ms: float, *options: str) -> None:
        self.process = subprocess.Popen([TCP_PROXY, "0", str(port), "--delay-ms", str(delay_ms), *options], stdout=subprocess.PIPE,
                                        text=True, env=os.environ | {"LAB_PARENT": str(os.getpid())})
        self.port = int(self.process.stdout.readline())

    def close(self) -> None:
        self.process.kill()
        self.process.communicate()
