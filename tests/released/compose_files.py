"""Checks that an installation of a release's packaging/compose survives `git pull`.

The user keeps .env and may have edited config/, so both are taken from the release, and everything else from today."""
import pathlib
import re
import shutil
import socket
import subprocess
import tempfile

import yaml

from rig import ROOT
from rig.compose_example import ADDRESSES, FOLDER, Example

SECRETS = dict.fromkeys(("POSTGRES_EXPORTER_PASSWORD", "PIHOLE_PASSWORD", "S3_ACCESS_KEY", "S3_SECRET_KEY"), "not-a-real-one")


def interface_of(folder):
    """Yields what the user's commands, firewall, data and .env rely on."""
    project = yaml.safe_load((folder / "compose.yml").read_text())
    yield f"the project {project['name']}"
    for name, service in project["services"].items():
        yield f"the service {name}"
        yield from (f"the port {port.partition('}')[2]} of {name}" for port in service.get("ports", []))
        yield from (f"the volume {volume} of {name}" for volume in service.get("volumes", []))
    settings = [path for pattern in ("*.yml", "config/*") for path in folder.glob(pattern)]
    yield from (f"the file {path.relative_to(folder)}" for path in settings)


def unread_variables(release):
    readers = [FOLDER / "compose.yml", FOLDER / "setup/run", *FOLDER.glob("config/*")]
    read = set(re.findall(r"\$\{?\??(\w+)", "".join(path.read_text() for path in readers)))
    return set(re.findall(r"(?m)^(?:# )?([A-Z]\w+)=", (release / "example.env").read_text())) - read


def started(example):
    names = yaml.safe_load((example.folder / "compose.yml").read_text())["services"]
    return {name: service for name in names if (service := example.service(name))["scale"]}


def upgrade_faults(release, site, build, scratch):
    before = Example(scratch / "before", site, source=release, **SECRETS)
    pulled = shutil.copytree(FOLDER, scratch / "pulled")
    shutil.copytree(release / "config", pulled / "config", dirs_exist_ok=True)
    shutil.copy(release / "example.env", pulled)
    # An exporter finds its own machine by the name of its host.
    shared = pulled / "config/shared.yml"
    shared.write_text(shared.read_text().replace(f"{site}-host", socket.gethostname()))
    after = Example(scratch / "after", site, source=pulled, **SECRETS)
    shutil.copytree(f"{ROOT}/tests/reference-design/project/prometheus", scratch / "prometheus")
    try:
        after.run_setup(scratch, "prometheus")
    except RuntimeError as error:
        yield f"setup fails: {error}"
    services = started(after)
    yield from (f"{name} no longer starts" for name in started(before).keys() - services.keys())
    for name, service in services.items():
        if name.startswith("sentinel-"):
            program, *flags = (word.replace("/etc/sentinel", "config") for word in service["entrypoint"])
            ran = subprocess.run([build / program, *flags, "--check-config"], cwd=after.folder, env=service["environment"],
                                 capture_output=True, text=True, timeout=60)
            if ran.returncode:
                yield f"{name} refuses its configuration: {ran.stderr.strip()}"


def faults(release, build):
    yield from (f"{lost} is gone" for lost in sorted(set(interface_of(release)) - set(interface_of(FOLDER))))
    yield from (f"nothing reads the variable {name}" for name in sorted(unread_variables(release)))
    for site in ADDRESSES:
        with tempfile.TemporaryDirectory() as scratch:
            yield from (f"{site}: {text}" for text in upgrade_faults(release, site, build, pathlib.Path(scratch)))
