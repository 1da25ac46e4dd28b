"""Writes the nftables rules that keep other machines from the ports that the example opens.

An address of a tunnel protects nothing by itself, because Linux accepts a packet for it on any device. The rules have a table of their
own, which can only drop packets, so the user's firewall still decides on all others."""
import re
from collections.abc import Iterable

from env import SITE_ADDRESSES, Env, Refusal
from host import on_host
from override import Port
from project import Json

INSTALLED = "/etc/sentinel-compose.nft"
TABLE = "table inet sentinel_compose"
GOSSIP_PORT = 9094
# Alertmanager accepts alerts and silences without a login.
ALERTMANAGER_PORTS = (9093, GOSSIP_PORT)
# Prometheus, the exporters and node_exporter change nothing. Each host's port maps to that of its container, or to 0 without one.
READ_ONLY_PORTS = {10060: 9090, **{port: port for port in range(10061, 10066)}, 9100: 0}
DOCKERS_BRIDGE = re.compile("br-[0-9a-f]{12}")


def _heading(env: Env) -> str:
    names = ("LISTEN_ADDRESS", *SITE_ADDRESSES.values(), "ADMITTED_ADDRESSES")
    return f"# packaging/compose/prepare wrote this file for {' '.join(f'{name}={env[name]}' for name in names)}\n"


def require_installed(env: Env) -> None:
    path = on_host(INSTALLED)
    if not path.is_file() or not path.read_text(errors="replace").startswith(_heading(env)):
        raise Refusal("No firewall rules protect the ports at the addresses of .env. Run: sudo ./prepare")


def _set(items: Iterable[object]) -> str:
    return "{ " + ", ".join(sorted(set(map(str, items)))) + " }"


def _devices(names: Iterable[str]) -> str:
    return _set(f'"{name}"' for name in names)


def _other_hosts(env: Env) -> list[str]:
    return [env[name] for site, name in SITE_ADDRESSES.items() if site != env["SITE"] and env[name]]


def _bridges(key: str, devices: list[Json], networks: list[Json]) -> list[str]:
    """Matches Docker's bridges, whose names change when a project goes down and up. A bridge such as br-lan is none of them."""
    named = {"docker0", *filter(None, ((network["Options"] or {}).get("com.docker.network.bridge.name") for network in networks))}
    foreign = [name for device in devices if (name := device["ifname"]).startswith("br-") and not DOCKERS_BRIDGE.fullmatch(name)]
    return [f"{key} {_devices(named)}", f'{key} "br-*"' + (f" {key} != {_devices(foreign)}" if foreign else "")]


def _link(env: Env, devices: list[Json]) -> list[str]:
    """Matches all packets of a tunnel. If the host's address is on a shared network instead, it matches only those of the other host."""
    carriers = [device for device in devices
                if device["ifname"] != "lo" and any(one.get("local") == env["LISTEN_ADDRESS"] for one in device["addr_info"])]
    others = _other_hosts(env)
    if others and not carriers:
        raise Refusal(env.message(SITE_ADDRESSES[env["SITE"]], "is on no device that leads to the other host; start the tunnel")
                      + "\nNothing was changed.")
    # The devices of WireGuard, Tailscale and OpenVPN have no link layer.
    tunnels = [device["ifname"] for device in carriers if device["link_type"] == "none"]
    shared = [device["ifname"] for device in carriers if device["link_type"] != "none"]
    return [*(f'iifname "{name}"' for name in tunnels), *(f'iifname "{name}" ip saddr {other}' for name in shared for other in others)]


def _chain(name: str, rules: list[str]) -> str:
    return "".join([f"  chain {name} {{\n", *(f"    {rule}\n" for rule in rules), "  }\n"])


def firewall_text(env: Env, project_ports: set[Port], devices: list[Json], networks: list[Json]) -> str:
    """`devices` is from `ip -json address`, and `networks` from `docker network inspect`."""
    address, others = env["LISTEN_ADDRESS"], _other_hosts(env)
    # A single host has no tunnel, and the links in notifications must still open.
    own_ports = dict.fromkeys(ALERTMANAGER_PORTS, 0) | (READ_ONLY_PORTS if others else {})
    ports = project_ports | {Port(address, published, target) for published, target in own_ports.items()}
    admitted = ["ct direction reply", 'iifname "lo"', *_bridges("iifname", devices, networks), *_link(env, devices),
                *(f"ip saddr {source}" for source in re.findall("[^, ]+", env["ADMITTED_ADDRESSES"]))]
    # A neighbour could also use this host as its router to the other one.
    endpoints = [f"{host} . {port.published}" for port in ports for host in (port.address, *others)]
    chains = [
        _chain("admit", [*(f"{match} accept" for match in admitted), "counter drop"]),
        # This priority comes before Docker's DNAT, which replaces the address and the port.
        _chain("published", ["type filter hook prerouting priority mangle",
                             f"ip daddr . tcp dport {_set(endpoints)} goto admit",
                             f"ip daddr {_set([address, *others])} udp dport {GOSSIP_PORT} goto admit"])]
    # Before version 28, Docker also opens a published port at the container's own address. DNAT leads to a port that the user publishes.
    if targets := {port.target for port in ports if port.target}:
        chains.append(_chain("routed", ["type filter hook forward priority filter", "ct status dnat accept", *(
            f"{match} tcp dport {_set(targets)} goto admit" for match in _bridges("oifname", devices, networks))]))
    # nft applies a file as one transaction, so the ports are never open between the old rules and the new ones.
    return f"{_heading(env)}{TABLE}\ndelete {TABLE}\n{TABLE} {{\n{''.join(chains)}}}\n"
