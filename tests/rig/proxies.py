"""HAProxy, keepalived for an address that several machines share, and a slow link."""
import os
import socket
import subprocess
from typing import Sequence

from . import ROOT
from .host import Host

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
