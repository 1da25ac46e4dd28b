"""The Compose files of the user's project, and whether a plain `docker compose` in its folder is what has started it."""
import pathlib
import re
import shlex
from typing import Any

from env import Env, Refusal
from host import on_host

# A later run finds its own file by this line, so its wording must not change.
MARK = "# packaging/compose/prepare of the Sentinel exporters wrote this file, and replaces it at its next run.\n"
# Compose loads only one file of each list, and prefers the first.
BASE_NAMES = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"]
AUTOMATIC_NAMES = ["compose.override.yml", "compose.override.yaml", "docker-compose.override.yml", "docker-compose.override.yaml"]
LISTED_NAME = "compose.sentinel.yml"
# Compose refuses a listed file that is missing, so the user creates ours with this text.
PLACEHOLDER = "services: {}"
LABEL = "com.docker.compose."

Json = dict[str, Any]


def file_of(env: Env, name: str) -> pathlib.Path:
    return on_host(str(pathlib.PurePath(env["PROJECT_DIRECTORY"], name)))


def is_ours(path: pathlib.Path) -> bool:
    text = path.read_text(errors="replace") if path.is_file() else ""
    return text.startswith(MARK) or (path.name, text.strip()) == (LISTED_NAME, PLACEHOLDER)


def _listed_files(env: Env) -> list[str]:
    """COMPOSE_FILE in the project's own .env."""
    path = file_of(env, ".env")
    settings = path.read_text(errors="replace") if path.is_file() else ""
    listed = re.findall(r"""(?m)^\s*(?:export\s+)?COMPOSE_FILE\s*=\s*['"]?([^'"#\r\n]+)""", settings)
    return listed[-1].strip().split(":") if listed else []


def _users_files(env: Env) -> list[str]:
    """The files that Compose would load without ours."""
    present = [[name for name in names if file_of(env, name).exists() and not is_ours(file_of(env, name))]
               for names in (BASE_NAMES, AUTOMATIC_NAMES)]
    return [name for name in _listed_files(env) if not is_ours(file_of(env, name))] or [names[0] for names in present if names]


def _loads_only_ours(env: Env) -> bool:
    """Whether Compose would find our override by its name, without overlooking one of the user's."""
    return not _listed_files(env) and all(is_ours(path) or not path.exists() for path in (file_of(env, name) for name in AUTOMATIC_NAMES))


def override_name(env: Env) -> str:
    for name in (AUTOMATIC_NAMES[0], LISTED_NAME):
        if is_ours(file_of(env, name)):
            return name
    if _loads_only_ours(env):
        return AUTOMATIC_NAMES[0]
    if file_of(env, LISTED_NAME).exists():
        raise Refusal(f"{env['PROJECT_DIRECTORY']}/{LISTED_NAME} is in the way; give it another name")
    return LISTED_NAME


def how_to_load(env: Env) -> str:
    """Returns nothing if Compose loads the override by itself."""
    name = override_name(env)
    is_listed = file_of(env, name) in [file_of(env, listed) for listed in _listed_files(env)]
    if is_listed or (name != LISTED_NAME and _loads_only_ours(env)):
        return ""
    return (f"Your project has an override or a list of files already. Before its next `up`, write this line into "
            f"{env['PROJECT_DIRECTORY']}/.env:\n    COMPOSE_FILE={':'.join([*_users_files(env), name])}")


def _how_to_list(env: Env, files: list[str]) -> str:
    """The list includes our override, so that the user edits it only once."""
    folder, name, first_step = env["PROJECT_DIRECTORY"], override_name(env), ""
    if not file_of(env, name).exists():
        name = LISTED_NAME
        first_step = f"Create the file for the override:\n    echo '{PLACEHOLDER}' >>{shlex.quote(f'{folder}/{name}')}\n"
    return f"{first_step}Write this line into {folder}/.env:\n    COMPOSE_FILE={':'.join([*files, name])}"


def label(container: Json, name: str) -> str:
    return str((container["Config"]["Labels"] or {}).get(LABEL + name, ""))


def own_containers(env: Env, project: Json, running: list[Json]) -> list[Json]:
    """Refuses a project that was started with -p, -f or --env-file, because a plain `up` would recreate it from other settings."""
    def refusal(text: str) -> Refusal:
        return Refusal(env.message("PROJECT_DIRECTORY", text) + "\nNothing was changed.")

    settings = f"{env['PROJECT_DIRECTORY']}/.env"
    containers = [one for one in running if label(one, "project") == project["name"] and label(one, "oneoff") != "True"]
    if not containers:
        raise refusal(f"its project {project['name']} does not run. If you start it with -p NAME, write COMPOSE_PROJECT_NAME=NAME "
                      f"into {settings}")
    loaded = {file_of(env, name) for name in _users_files(env)}
    for container in containers:
        files = [name for name in label(container, "project.config_files").split(",") if name and not is_ours(file_of(env, name))]
        if any(file_of(env, name).exists() and file_of(env, name) not in loaded for name in files):
            raise refusal(f"{label(container, 'service')} was started with -f. From now on leave that out. {_how_to_list(env, files)}")
        for name in filter(None, label(container, "project.environment_file").split(",")):
            if file_of(env, name).is_file() and not _is_part_of(file_of(env, name), file_of(env, ".env")):
                raise refusal(f"{label(container, 'service')} was started with --env-file. From now on leave that out, and put "
                              f"the lines of {name} into {settings}")
    for container in containers:
        networks = container["NetworkSettings"]["Networks"]
        if label(container, "service") == f"{env['REDIS_SENTINEL']}-1" and env["NETWORK"] not in networks:
            raise Refusal(env.message("NETWORK", f"the Sentinels are in {' and '.join(networks)}") + "\nNothing was changed.")
    return containers


def _is_part_of(part: pathlib.Path, whole: pathlib.Path) -> bool:
    return whole.is_file() and set(part.read_bytes().splitlines()) <= set(whole.read_bytes().splitlines())
