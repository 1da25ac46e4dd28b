"""Fits config/override.yml to the user's project. A wrong override would keep that project's containers from starting."""
import errno
import pathlib
import re
import socket
import sys
from typing import Any, NamedTuple

import yaml  # type: ignore[import]

from env import Env, Refusal, read_template
from host import on_host

# A later run finds its own file by this line, so its wording must not change.
MARK = "# packaging/compose/prepare of the Sentinel exporters wrote this file, and replaces it at its next run.\n"
# Compose loads only one file of each list, and prefers the first.
BASE_NAMES = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"]
AUTOMATIC_NAMES = ["compose.override.yml", "compose.override.yaml", "docker-compose.override.yml", "docker-compose.override.yaml"]
LISTED_NAME = "compose.sentinel.yml"

Json = dict[str, Any]


class Port(NamedTuple):
    address: str
    published: int
    target: int


def _note(text: str) -> None:
    print(f"Note: {text}", file=sys.stderr)


def _is_ours(path: pathlib.Path) -> bool:
    return path.is_file() and path.read_text(errors="replace").startswith(MARK)


def _files_in_use(folder: pathlib.Path) -> tuple[list[str], bool]:
    """Returns the project's Compose files, and whether its own .env lists them."""
    settings = (folder / ".env").read_text(errors="replace") if (folder / ".env").is_file() else ""
    if listed := re.findall(r"""(?m)^\s*(?:export\s+)?COMPOSE_FILE\s*=\s*['"]?([^'"#\r\n]+)""", settings):
        return listed[-1].strip().split(":"), True
    present = [[name for name in names if (folder / name).exists()] for names in (BASE_NAMES, AUTOMATIC_NAMES)]
    return [names[0] for names in present if names], False


def override_name(env: Env) -> str:
    """The name that Compose loads by itself, unless that would replace or hide a file of the user's."""
    folder = on_host(env["PROJECT_DIRECTORY"])
    is_taken = any((folder / name).exists() and not _is_ours(folder / name) for name in AUTOMATIC_NAMES)
    files, is_listed = _files_in_use(folder)
    if not is_taken and (not is_listed or AUTOMATIC_NAMES[0] in files):
        return AUTOMATIC_NAMES[0]
    if (folder / LISTED_NAME).exists() and not _is_ours(folder / LISTED_NAME):
        raise Refusal(f"{env['PROJECT_DIRECTORY']}/{LISTED_NAME} is in the way; give it another name")
    return LISTED_NAME


def note_how_to_load(env: Env, name: str) -> None:
    files, _ = _files_in_use(on_host(env["PROJECT_DIRECTORY"]))
    if name == LISTED_NAME and not any(pathlib.PurePath(file).name == name for file in files):
        _note(f"Your project has an override or a list of files already. Before its next `up`, write this line into "
              f"{env['PROJECT_DIRECTORY']}/.env:\n    COMPOSE_FILE={':'.join([*files, name])}")


def _port(text: str) -> Port:
    if not (found := re.fullmatch(r"([\d.]+):(\d+):(\d+)", str(text))):
        raise Refusal(f"config/override.yml: write the port {text} as ADDRESS:PORT:PORT")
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
        raise Refusal(f"config/override.yml: {name} cannot publish {port.address}:{port.published}, because {user} uses that port. "
                      "Choose another one there, and in the exporter's file beside it.")
    return True


def _mounts_in_the_way(name: str, service: Json, volumes: list[str]) -> list[str]:
    """Docker cannot create a mount point within a read-only folder, so the override makes that folder writable."""
    targets = [pathlib.PurePath(volume.split(":")[1]) for volume in volumes]
    folders = [mount for mount in service.get("volumes", []) if mount.get("type") == "bind" and mount.get("read_only") and any(
        target.is_relative_to(mount["target"]) and not on_host(f"{mount['source']}/{target.relative_to(mount['target'])}").exists()
        for target in targets if str(target) != mount["target"])]
    for mount in folders:
        _note(f"{name} gets {mount['source']} writable, so that Docker can create empty files there as mount points.")
    return [f"{mount['source']}:{mount['target']}" for mount in folders]


def _earlier_ports(env: Env) -> dict[str, set[Port]]:
    path = on_host(env["PROJECT_DIRECTORY"]) / override_name(env)
    services = yaml.safe_load(path.read_text())["services"] if _is_ours(path) else {}
    return {name: set(map(_port, service.get("ports", []))) for name, service in services.items()}


def override_text(env: Env, project: Json) -> str:
    """`project` is the user's project as Compose has read it, which includes the override of an earlier run."""
    services = project["services"]
    earlier = _earlier_ports(env)
    own = {name: _published(service) - earlier.get(name, set()) for name, service in services.items()}
    fitted = {}
    for name, wanted in read_template("override.yml", env)["services"].items():
        if name not in services:
            _note(f"Your project has no service {name}. If it has another name, correct config/override.yml, and run this again.")
            continue
        ports = [text for text in wanted.get("ports", []) if _is_needed(name, _port(text), own, set().union(*earlier.values()))]
        volumes = wanted.get("volumes", [])
        changes = wanted | {"ports": ports, "volumes": _mounts_in_the_way(name, services[name], volumes) + volumes}
        if changes := {key: value for key, value in changes.items() if value}:
            fitted[name] = changes
    # Compose would read a $ in a path as a variable.
    return MARK + yaml.safe_dump({"services": fitted}, sort_keys=False, width=1000).replace("$", "$$")
