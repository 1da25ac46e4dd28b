"""Checks that an installation of a release's packaging/compose survives `git pull`.

The user keeps .env. The files in config/ are today's, or those of the release if they were edited."""
import itertools
import pathlib
import re
import shutil
import tempfile

from rig.compose_example import FOLDER, Example

VALUES = dict.fromkeys(("POSTGRES_EXPORTER_PASSWORD", "PIHOLE_PASSWORD", "S3_ACCESS_KEY", "S3_SECRET_KEY"), "not-a-real-one") | {
    "HAPROXY_STATS_PORT": "7000"}


def started(example):
    return {name: service for name in example.service_names() if (service := example.service(name))["scale"]}


def interface_of(example):
    """Yields what the user's commands, firewall and data rely on."""
    yield re.search("(?m)^name: .*", (example.folder / "compose.yml").read_text())[0]
    for name, service in started(example).items():
        yield f"the service {name}, as user {service.get('user', '961:961')}"
        yield from (f"the port {port} of {name}" for port in service.get("ports", []))
        yield from (f"the volume {volume} of {name}" for volume in service.get("volumes", []))
    settings = [path for pattern in ("*.yml", "config/*") for path in example.folder.glob(pattern)]
    yield from (f"the file {path.relative_to(example.folder)}" for path in settings)


def unread_variables(release):
    readers = [FOLDER / "services.yml", *FOLDER.glob("setup/*.py"), *FOLDER.glob("config/*")]
    read = set(re.findall(r'(?:\$\{?\??|env\[")(\w+)', "".join(path.read_text() for path in readers)))
    return set(re.findall(r"(?m)^(?:# )?([A-Z]\w+)=", (release / "example.env").read_text())) - read


def upgrade_faults(release, site, keeps_config, build, scratch):
    before = Example(scratch / "before", site, source=release, **VALUES)
    pulled = shutil.copytree(FOLDER, scratch / "pulled")
    if keeps_config:
        shutil.copytree(release / "config", pulled / "config", dirs_exist_ok=True)
    shutil.copy(release / "example.env", pulled)
    after = Example(scratch / "after", site, source=pulled, **VALUES)
    try:
        after.run_setup(scratch)
    except RuntimeError as error:
        yield f"setup fails: {error}"
    yield from (f"{lost} is gone" for lost in sorted(set(interface_of(before)) - set(interface_of(after))))
    services = started(after)
    yield from (f"{name} now starts, too" for name in services.keys() - started(before).keys())
    for name, service in services.items():
        if name.startswith("sentinel-") and name != "sentinel-prometheus" and (checked := after.check_config(service, build)).returncode:
            yield f"{name} refuses its configuration: {checked.stderr.strip()}"
        elif name == "sentinel-postgres-ha" and "HAProxy 10.0.0.2:7000" not in checked.stdout:
            yield f"{name} no longer reads HAProxy's statistics"


def faults(release, build):
    yield from (f"nothing reads the variable {name}" for name in sorted(unread_variables(release)))
    for site, keeps_config in itertools.product(("on-premise", "cloud"), (True, False)):
        with tempfile.TemporaryDirectory() as scratch:
            yield from (f"{site}: {text}" for text in upgrade_faults(release, site, keeps_config, build, pathlib.Path(scratch)))
