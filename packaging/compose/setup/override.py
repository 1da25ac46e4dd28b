"""Fits config/override.yml to the user's project. A wrong override would keep that project's containers from starting."""
import errno
import pathlib
import re
import socket
import sys
from typing import NamedTuple

import yaml  # type: ignore[import]

from env import Env, Refusal, read_template
from host import on_host
from project import MARK, Json, file_of, is_ours, label, override_name, own_containers


class Port(NamedTuple):
    address: str
    published: int
    target: int


def _warn(text: str) -> None:
    print(f"Warning: {text}", file=sys.stderr)


def _refusal(text: str) -> Refusal:
    return Refusal(f"config/override.yml: {text}\nNothing was changed.")


def _port(text: str) -> Port:
    if not (found := re.fullmatch(r"([\d.]+):(\d+):(\d+)", str(text))):
        raise _refusal(f"write the port {text} as ADDRESS:PORT:PORT")
    return Port(found[1], int(found[2]), int(found[3]))


def _published(service: Json) -> set[Port]:
    """The TCP ports of a service, as `docker compose config` prints it."""
    return {Port(port.get("host_ip", "0.0.0.0"), int(port["published"]), port["target"]) for port in service.get("ports", [])
            if port.get("protocol", "tcp") == "tcp" and str(port.get("published", "")).isdigit()}


def _is_in_use(port: Port) -> bool:
    with socket.socket() as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind((port.address, port.published))
        except OSError as error:
            return error.errno == errno.EADDRINUSE
    return False


def _is_needed(name: str, port: Port, own: dict[str, set[Port]], earlier: set[Port]) -> bool:
    """`own` has the ports that each service publishes without the override, and `earlier` those of the last override."""
    clashes = [(other, one.target) for other, ports in own.items() for one in ports
               if one.published == port.published and one.address in (port.address, "0.0.0.0")]
    if (name, port.target) in clashes:
        return False
    was_ours = any(one[:2] == port[:2] for one in earlier)
    if clashes or (not was_ours and _is_in_use(port)):
        user = f"your service {clashes[0][0]}" if clashes else "another program"
        raise _refusal(f"{name} cannot publish {port.address}:{port.published}, because {user} uses that port. "
                       "Choose another one there, and in the exporter's file beside it.")
    return True


def _is_internal(networks: set[str], project: Json) -> bool:
    return bool(networks) and all(project.get("networks", {}).get(name, {}).get("internal") for name in networks)


def _why_no_ports(service: Json, project: Json) -> str:
    if "network_mode" in service and service["network_mode"] != "bridge":
        return "it has a network_mode"
    if max(service.get("scale", 1), service.get("deploy", {}).get("replicas", 1)) > 1:
        return "it has several replicas"
    return "all its networks are internal" if _is_internal(set(service.get("networks", [])), project) else ""


def _networks_to_join(name: str, env: Env, project: Json, earlier: Json) -> list[str]:
    """Returns nothing if the project itself puts the service into the exporters' network."""
    service = project["services"][name]
    own = set(service.get("networks", [])) - set(earlier.get("networks", [])[-1:])
    wanted = [key for key, network in project.get("networks", {}).items() if network.get("name") == env["NETWORK"]]
    if own & set(wanted):
        return []
    if not wanted or "network_mode" in service or _is_internal(own, project):
        raise _refusal(f"the exporters cannot reach {name}, because it is not in the network {env['NETWORK']}. Add it to that network "
                       "in your project, or delete the service here and give the exporter another address for it.")
    _warn(f"{name} joins the network {env['NETWORK']}, in which the exporters run.")
    # A service without a list is in the network `default`, which it would leave unless the list names it.
    return [*sorted(own & {"default"}), wanted[0]]


def _mounts_in_the_way(name: str, service: Json, volumes: list[str], earlier: list[str]) -> list[str]:
    """Docker cannot create a mount point within a read-only mount, so the override makes that one writable."""
    targets = [pathlib.PurePath(volume.split(":")[1]) for volume in volumes]
    writable = []
    for mount in service.get("volumes", []):
        text = f"{mount.get('source')}:{mount['target']}"
        inside = [target.relative_to(mount["target"]) for target in targets if pathlib.PurePath(mount["target"]) in target.parents]
        has_points = mount["type"] == "bind" and all(on_host(f"{mount['source']}/{path}").exists() for path in inside)
        if inside and (text in earlier or (mount.get("read_only") and not has_points)):
            _warn(f"{name} gets {mount['source']} writable, so that Docker can create empty files there as mount points.")
            writable.append(text)
    return writable


def _check_data(name: str, volume: str, containers: list[Json]) -> None:
    """A recreated container keeps its volumes, including those that its image declares, and loses all other files."""
    if any(label(one, "service") == name and not any(mount["RW"] for mount in one["Mounts"]) for one in containers):
        text = f"{name} has no writable volume, so it loses its data when the next `up` recreates it."
        if volume == "required":
            raise _refusal(text + " Move its data to a volume first.")
        _warn(text)


def _earlier_override(env: Env) -> dict[str, Json]:
    path = file_of(env, override_name(env))
    return dict(yaml.safe_load(path.read_text().replace("$$", "$"))["services"]) if is_ours(path) else {}


def _ports_by_service(override: dict[str, Json]) -> dict[str, set[Port]]:
    return {name: set(map(_port, service.get("ports", []))) for name, service in override.items()}


def _own_ports(project: Json, earlier: dict[str, Json]) -> dict[str, set[Port]]:
    """The ports that each service publishes without the override."""
    earlier_ports = _ports_by_service(earlier)
    return {name: _published(service) - earlier_ports.get(name, set()) for name, service in project["services"].items()}


def override_text(env: Env, project: Json, running: list[Json]) -> str:
    """`project` is as Compose has read it, with the override of an earlier run. `running` is from `docker inspect`."""
    containers = own_containers(env, project, running)
    services = project["services"]
    earlier = _earlier_override(env)
    earlier_ports: set[Port] = set().union(*_ports_by_service(earlier).values())
    own_ports = _own_ports(project, earlier)
    fitted = {}
    for name, wanted in read_template("override.yml", env)["services"].items():
        if name not in services:
            print(f"Your project has no service {name}. If it has another name, correct config/override.yml, and run this again.",
                  file=sys.stderr)
            continue
        volume, is_watched = wanted.pop("volume", ""), wanted.pop("watched", False)
        ports = [text for text in wanted.get("ports", []) if _is_needed(name, _port(text), own_ports, earlier_ports)]
        if ports and (reason := _why_no_ports(services[name], project)):
            raise _refusal(f"{name} cannot publish a port, because {reason}. Change that in your project, or delete the service "
                           "here and give the exporter another address for it.")
        if is_watched and not wanted.get("ports"):
            wanted["networks"] = _networks_to_join(name, env, project, earlier.get(name, {}))
        volumes = wanted.get("volumes", [])
        volumes = _mounts_in_the_way(name, services[name], volumes, earlier.get(name, {}).get("volumes", [])) + volumes
        if changes := {key: value for key, value in (wanted | {"ports": ports, "volumes": volumes}).items() if value}:
            fitted[name] = changes
        if volume and (changes or name in earlier):
            _check_data(name, volume, containers)
    # Compose would read a $ in a path as a variable.
    return MARK + yaml.safe_dump({"services": fitted}, sort_keys=False, width=1000).replace("$", "$$")


def _bound(container: Json) -> set[Port]:
    """The TCP ports that a container has at one IPv4 address, as the override publishes them."""
    return {Port(binding["HostIp"], int(binding["HostPort"]), int(target.removesuffix("/tcp")))
            for target, bindings in (container["HostConfig"]["PortBindings"] or {}).items() if target.endswith("/tcp")
            for binding in bindings or [] if re.fullmatch(r"[1-9][\d.]+", binding["HostIp"]) and binding["HostPort"].isdigit()}


def joins_network(override: str) -> bool:
    """Whether the override adds one of the project's services to the exporters' network."""
    return any("networks" in service for service in yaml.safe_load(override)["services"].values())


def opened_ports(env: Env, project: Json, running: list[Json], override: str) -> set[Port]:
    """The ports of the new override, and those of an earlier one, which stay open until the next `up`."""
    ports: set[Port] = set().union(*_ports_by_service(yaml.safe_load(override)["services"]).values())
    own_ports = _own_ports(project, _earlier_override(env))
    for container in own_containers(env, project, running):
        files = label(container, "project.config_files").split(",")
        if any(is_ours(file_of(env, name)) for name in files):
            ports |= _bound(container) - own_ports.get(label(container, "service"), set())
    return ports
