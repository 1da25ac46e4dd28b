"""Tells Docker's containers from other machines. The name of a bridge cannot, because any bridge may have a port to the LAN."""
import re
from collections.abc import Iterable

from env import Env, Refusal
from project import Json

DOCKERS_BRIDGE = re.compile("br-[0-9a-f]{12}")
DOCKERS_PORT = re.compile("veth[0-9a-f]{7}")
DRIVERS_WITHOUT_BRIDGE = ("macvlan", "ipvlan")


def quoted(names: Iterable[str]) -> str:
    return "{ " + ", ".join(f'"{name}"' for name in sorted(set(names))) + " }"


def _given_name(network: Json) -> str:
    return str((network["Options"] or {}).get("com.docker.network.bridge.name", ""))


def _generated(key: str, prefix: str, pattern: re.Pattern[str], devices: list[Json]) -> str:
    """Matches the names that Docker generates, which change at each `up`. nft can only compare their beginning."""
    foreign = [name for device in devices if (name := device["ifname"]).startswith(prefix) and not pattern.fullmatch(name)]
    return f'{key} "{prefix}*"' + (f" {key} != {quoted(foreign)}" if foreign else "")


def dockers_bridges(key: str, devices: list[Json], networks: list[Json]) -> list[str]:
    named = ["docker0", *filter(None, map(_given_name, networks))]
    return [f"{key} {quoted(named)}", _generated(key, "br-", DOCKERS_BRIDGE, devices)]


def container_ports(devices: list[Json]) -> str:
    """Matches the port of a bridge by which a container's frame enters. A network card, VLAN, bond or virtual machine has another kind."""
    return f'meta iifkind "veth" {_generated("iifname", "veth", DOCKERS_PORT, devices)}'


def _way_in(network: Json, devices: list[Json]) -> str:
    if network["Driver"] in DRIVERS_WITHOUT_BRIDGE:
        return f"its driver is {network['Driver']}"
    bridge = _given_name(network) or f"br-{network['Id'][:12]}"
    ports = [device["ifname"] for device in devices if device.get("master") == bridge and not DOCKERS_PORT.fullmatch(device["ifname"])]
    return f"its bridge {bridge} has the port {ports[0]}" if ports else ""


def require_private_network(env: Env, devices: list[Json], networks: list[Json]) -> None:
    """A machine in the containers' own network reaches them without passing this host's rules."""
    for network in networks:
        if network["Name"] == env["NETWORK"] and (way_in := _way_in(network, devices)):
            text = (f"other machines would reach the containers that join this network, because {way_in}; "
                    "connect your Redis to an ordinary bridge network, too, and name that one")
            raise Refusal(env.message("NETWORK", text) + "\nNothing was changed.")
