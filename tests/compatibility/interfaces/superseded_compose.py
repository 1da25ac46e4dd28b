"""Checks that an installation of packaging/examples/compose.yml survives `git pull`. It needs no Docker."""
import hashlib
import os
import pathlib
import re
import subprocess
import tempfile
from typing import Any, Iterator

import yaml

from rig import ROOT
from rules import records_in, rules_of

FILE = pathlib.Path(ROOT, "packaging/examples/compose.yml")
USERS_OWN = FILE.parent / "secrets"  # Docker creates it if it is missing.


def changed_files(checksums: pathlib.Path) -> Iterator[str]:
    """A change below the mark could conflict with the user's edits."""
    for checksum, name in map(str.split, checksums.read_text().splitlines()):
        path = pathlib.Path(ROOT, name)
        if not path.exists() or hashlib.sha256(re.sub(rb"^# Superseded .*\n", b"", path.read_bytes())).hexdigest() != checksum:
            yield f"{name} is gone or has changed"


def project_with(variables: dict[str, str]) -> Any:
    return yaml.safe_load(re.sub(r"\$\{(\w+):-([^}]*)\}", lambda found: variables.get(found[1], found[2]), FILE.read_text()))


def files_of(service: Any) -> dict[str, pathlib.Path]:
    """Maps each path in the container to the file or folder of the clone that is mounted there."""
    mounts = (volume.split(":") for volume in service["volumes"] if volume.startswith("."))
    return {target: (FILE.parent / source).resolve() for source, target, *_ in mounts}


def volume_faults(name: str, service: Any, project: Any) -> Iterator[str]:
    """Compose names a volume after the project, and the project after its folder."""
    state = re.findall(r"(?m)^ENV STATE_DIRECTORY=(\S+)", pathlib.Path(ROOT, "packaging/Containerfile").read_text())
    volumes = [f"{project.get('name', FILE.parent.name)}_{volume}" for volume in service["volumes"]]
    if not state or f"examples_state:{state[0]}" not in volumes:
        yield f"the image keeps the state of {name} outside the volume examples_state"


def checking_command(service: Any, container: pathlib.Path) -> list[str]:
    words = service["command"].split() if isinstance(service["command"], str) else service["command"]
    words = [word.replace("--config.file=", f"--config.file={container}") for word in words]
    if service["image"] == "sentinel-exporters":
        return [f"{ROOT}/packaging/sentinel-exporters", *words, "--check-config"]
    tool = ["promtool", "check", "config"] if "/prometheus:" in service["image"] else ["amtool", "check-config"]
    return [*tool, words[0].removeprefix("--config.file=")]


def start_faults(name: str, service: Any, build: pathlib.Path) -> Iterator[str]:
    with tempfile.TemporaryDirectory() as scratch:
        for target, source in files_of(service).items():
            if not source.exists() and source != USERS_OWN:
                yield f"{name} mounts {source}, which is missing"
            link = pathlib.Path(scratch + target)
            link.parent.mkdir(parents=True, exist_ok=True)
            link.symlink_to(source)
        variables = {key: value or "" for key, value in service.get("environment", {}).items()}
        variables["PATH"] = f"{build}:{os.environ['PATH']}"
        ran = subprocess.run(checking_command(service, pathlib.Path(scratch)), env=variables, capture_output=True, text=True,
                             timeout=120)
        if ran.returncode:
            yield f"{name} refuses its configuration: {ran.stdout}{ran.stderr}"


def rule_faults() -> Iterator[str]:
    """Its Prometheus loads a fixed list of files, so their rules must not need another one."""
    names = yaml.safe_load((FILE.parent / "compose/prometheus.yml").read_text())["rule_files"]
    rules = [rule for name in names for _, rule in rules_of(pathlib.Path(ROOT, name))]
    read = {record for rule in rules for record in records_in(rule["expr"])}
    for record in sorted(read - {rule.get("record") for rule in rules}):
        yield f"its Prometheus does not record {record}"


def faults(checksums: pathlib.Path, build: pathlib.Path) -> Iterator[str]:
    if changed := list(changed_files(checksums)):
        yield from changed
        return
    project = project_with({})
    for name, service in project["services"].items():
        yield from start_faults(name, service, build)
        if service["image"] == "sentinel-exporters":
            yield from volume_faults(name, service, project)
        if "build" in service and not (FILE.parent / service["build"]["context"] / service["build"]["dockerfile"]).exists():
            yield f"{name} cannot build the image"
    yield from start_faults("prometheus", project_with({"TARGETS": "names"})["services"]["prometheus"], build)
    yield from rule_faults()
