"""Writes the nftables rules that keep other machines from the ports that the example opens.

An address of a tunnel protects nothing by itself, because Linux accepts a packet for it on any device. The rules have tables of their
own, which admit nothing that the user's firewall refuses."""
import re
from collections.abc import Iterable

from bridges import container_ports, dockers_bridges
from env import SITE_ADDRESSES, Env, Refusal
from host import on_host
from link import link_matches, other_address
from override import Port
from project import Json

INSTALLED = "/etc/sentinel-compose.nft"
TABLE = "sentinel_compose"
GOSSIP_PORT = 9094
# Alertmanager accepts alerts and silences without a login.
ALERTMANAGER_PORTS = (9093, GOSSIP_PORT)
# Prometheus, the exporters and node_exporter change nothing. Each host's port maps to that of its container, or to 0 without one.
READ_ONLY_PORTS = {10060: 9090, **{port: port for port in range(10061, 10066)}, 9100: 0}
# Only the bridge sees by which port a frame has entered. It sets this bit of the packet's mark, and the first rule for IP clears it.
FROM_CONTAINER = 0x00001000


def _beginning(env: Env) -> str:
    """nft applies a file as one transaction, so the ports are never open between the old rules and the new ones."""
    names = ("LISTEN_ADDRESS", *SITE_ADDRESSES.values(), "ADMITTED_ADDRESSES")
    heading = f"# packaging/compose/prepare wrote this file for {' '.join(f'{name}={env[name]}' for name in names)}\n"
    return heading + "".join(f"table {family} {TABLE}\ndelete table {family} {TABLE}\n" for family in ("bridge", "inet"))


def require_installed(env: Env) -> None:
    path = on_host(INSTALLED)
    if not path.is_file() or not path.read_text(errors="replace").startswith(_beginning(env)):
        raise Refusal("The firewall rules are missing, outdated, or for other addresses than those of .env. Run: sudo ./prepare")


def _set(items: Iterable[object]) -> str:
    return "{ " + ", ".join(sorted(set(map(str, items)))) + " }"


def _table(family: str, chains: dict[str, list[str]]) -> str:
    lines = [line for name, rules in chains.items() for line in (f"  chain {name} {{", *(f"    {rule}" for rule in rules), "  }")]
    return "\n".join([f"table {family} {TABLE} {{", *lines, "}\n"])


def firewall_text(env: Env, project_ports: set[Port], devices: list[Json], networks: list[Json], routes: list[Json]) -> str:
    """`devices` is from `ip -json address`, `networks` from `docker network inspect`, and `routes` from `ip -json route get fibmatch`."""
    address, others = env["LISTEN_ADDRESS"], list(filter(None, [other_address(env)]))
    # A single host has no tunnel, and the links in notifications must still open.
    own_ports = dict.fromkeys(ALERTMANAGER_PORTS, 0) | (READ_ONLY_PORTS if others else {})
    ports = project_ports | {Port(address, published, target) for published, target in own_ports.items()}
    targets = {port.target for port in ports if port.target}
    marking = ["type filter hook prerouting priority filter",
               f"{container_ports(devices)} meta l4proto {{ tcp, udp }} th dport {_set({port.published for port in ports} | targets)} "
               f"meta mark set meta mark | {FROM_CONTAINER:#x}"]
    # A container that is also on the LAN, as with macvlan, would forward a neighbour's packets. Their route back is another one.
    container = [f"meta mark set meta mark & {~FROM_CONTAINER & 0xffffffff:#x}",
                 *(f"{match} fib saddr . iif oif exists accept" for match in dockers_bridges("iifname", devices, networks))]
    admitted = ["ct direction reply", 'iifname "lo"', *link_matches(env, devices, routes),
                *(f"ip saddr {source}" for source in re.findall("[^, ]+", env["ADMITTED_ADDRESSES"]))]
    # A neighbour could also use this host as its router to the other one.
    endpoints = [f"{host} . {port.published}" for port in ports for host in (port.address, *others)]
    # This priority comes before other rules that use the mark, and before Docker's DNAT, which replaces the address and the port.
    protected = ["type filter hook prerouting priority mangle - 10",
                 f'meta iifkind "bridge" meta mark & {FROM_CONTAINER:#x} != 0 jump container',
                 f"ip daddr . tcp dport {_set(endpoints)} goto admit",
                 f"ip daddr {_set([address, *others])} udp dport {GOSSIP_PORT} goto admit"]
    # Before version 28, Docker also opens a published port at the container's own address. What stays within one bridge is left alone.
    if targets:
        protected += [f"tcp dport {_set(targets)} {match} fib daddr . iif oif missing goto admit"
                      for match in dockers_bridges("fib daddr oifname", devices, networks)]
    chains = {"container": container, "admit": [*(f"{match} accept" for match in admitted), "counter drop"], "protected": protected}
    return _beginning(env) + _table("bridge", {"containers": marking}) + _table("inet", chains)
