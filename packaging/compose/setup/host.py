"""Finds the values of .env that do not fit this host. compose.yml mounts the host's files at /host, and shares its network."""
import os
import pathlib
import re
import socket
import stat

from env import SITE_ADDRESSES, Env, Mistakes
from values import ADDRESS, HOST_ADDRESSES, PIHOLES, host_of

ROOT = pathlib.Path(os.environ.get("SETUP_HOST", "/host"))
DUMPS = "*.sql.gz"
MOST_LINKS = 40


def on_host(path: str) -> pathlib.Path:
    """Follows symbolic links as the host would. An absolute one would otherwise lead into this container."""
    done, left, links = pathlib.PurePath("/"), list(pathlib.PurePath(path).parts), 0
    while left:
        part = left.pop(0)
        step = done.parent if part == ".." else done / part
        if links < MOST_LINKS and (ROOT / step.relative_to("/")).is_symlink():
            left[:0] = (ROOT / step.relative_to("/")).readlink().parts
            links += 1
        else:
            done = step
    return ROOT / done.relative_to("/")


def is_own_address(address: str) -> bool:
    """Nothing is sent. With ip_nonlocal_bind the first call accepts any address, but the second does not."""
    try:
        with socket.socket(type=socket.SOCK_DGRAM) as probe:
            probe.bind((address, 0))
            probe.connect(probe.getsockname())
    except OSError:
        return False
    return True


def _addresses(env: Env) -> Mistakes:
    # With the other host's address on its loopback device, this host would no longer reach the other one.
    own = SITE_ADDRESSES[env["SITE"]]
    others = [site for site, name in SITE_ADDRESSES.items() if name != own and env[name] and is_own_address(env[name])]
    if others:
        yield "SITE", f"is {env['SITE']}, but this host has the address in {SITE_ADDRESSES[others[0]]}"
    elif not is_own_address(env[own]):
        yield own, "is not an address of this host; correct it, or start the tunnel"
    declared = [env[name] for name in HOST_ADDRESSES[env["SITE"]]]
    for name in PIHOLES:
        host = host_of(env[name])
        if env["SITE"] == "on-premise" and re.fullmatch(ADDRESS, host) and host not in declared and is_own_address(host):
            yield name, f"is on this host, and so fails with it; say so with ON_PREMISE_LAN_ADDRESS={host}"


def _may_read(path: pathlib.Path, user: int) -> bool:
    status = path.stat()
    return user == status.st_uid or bool(status.st_mode & stat.S_IROTH)


def _backups(env: Env) -> Mistakes:
    folder = on_host(env["BACKUP_DIRECTORY"])
    dumps = sorted(path for path in folder.glob(DUMPS) if path.is_file())
    below = [] if dumps else sorted([*folder.glob(f"*/{DUMPS}"), *folder.glob(f"*/*/{DUMPS}")])
    if below:
        subfolder = pathlib.PurePath(env["BACKUP_DIRECTORY"], below[-1].parent.relative_to(folder))
        yield "BACKUP_DIRECTORY", f"has no dumps, but its subfolder has; write BACKUP_DIRECTORY={subfolder}"
    # Without this variable the exporter runs as user 961, whom an ACL may admit.
    if not env["BACKUP_USER"].isdecimal():
        return
    user = int(env["BACKUP_USER"])
    for dump in dumps[-1:]:
        # On-premise, that user's backup job also has to write its reports.
        if user != dump.stat().st_uid and (env["SITE"] == "on-premise" or not _may_read(dump, user)):
            yield "BACKUP_USER", f"does not own {dump.name}; write BACKUP_USER={dump.stat().st_uid}"
            return
    if not _may_read(folder, user):
        yield "BACKUP_USER", f"may not list the folder of the dumps; run: sudo chown {user} {env['BACKUP_DIRECTORY']}"


def _folders(env: Env) -> Mistakes:
    for name in [name for name in ("PROJECT_DIRECTORY", "BACKUP_DIRECTORY", "PROMETHEUS_DIRECTORY") if env[name]]:
        if not on_host(env[name]).is_dir():
            yield name, f"this host has no folder {env[name]}"
        elif name == "BACKUP_DIRECTORY":
            yield from _backups(env)
        elif name == "PROMETHEUS_DIRECTORY":
            yield from missing_prometheus_file(on_host(env[name]), env)


def missing_prometheus_file(folder: pathlib.Path, env: Env) -> Mistakes:
    if not (folder / env["PROMETHEUS_FILE"]).is_file():
        present = ", ".join(sorted(path.name for path in folder.glob("*.y*ml"))) or "no YAML file"
        name = "PROMETHEUS_FILE" if env.has_line("PROMETHEUS_FILE") else "PROMETHEUS_DIRECTORY"
        yield name, f"the folder has no {env['PROMETHEUS_FILE']}, but {present}; PROMETHEUS_FILE names the configuration"


def misfits(env: Env) -> Mistakes:
    yield from _addresses(env)
    yield from _folders(env)
    networks = sorted(set(env["NETWORKS"].split()) - {"bridge", "host", "none"})
    if env["NETWORK"] not in networks:
        yield "NETWORK", f"Docker has no such network, but {', '.join(networks) or 'none at all'}; your project must be up"
