"""Checks that an installation of a release's packaging/compose survives `git pull`.

The user keeps .env, and a user of version 0.4.0 also keeps the Prometheus of their project.
The files in config/ are today's, or those of the release if they were edited."""
import pathlib
import re
import shutil
import tempfile

from rig import ROOT
from rig.compose_example import ADDRESSES, FOLDER, Example

SECRETS = dict.fromkeys(("POSTGRES_EXPORTER_PASSWORD", "PIHOLE_PASSWORD", "S3_ACCESS_KEY", "S3_SECRET_KEY"), "not-a-real-one")
# Version 0.4.0 started with these, although today's example would refuse them in a new file.
SLOPPY = {"S3_URL": None, "REDIS_PASSWORD": "a$b", "PIHOLE3": "192.168.1.12", "PIHOLE_3": None}


def is_first_version(release):
    return not (release / "services.yml").exists()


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


def upgrade_faults(release, site, values, keeps_config, build, scratch):
    # Version 0.4.0 needed the host's address, and always read HAProxy's statistics.
    needed = {"LISTEN_ADDRESS": ADDRESSES[site]} if is_first_version(release) else {"HAPROXY_STATS_PORT": "7000"}
    values = SECRETS | needed | values
    before = Example(scratch / "before", site, source=release, **values)
    pulled = shutil.copytree(FOLDER, scratch / "pulled")
    if keeps_config:
        shutil.copytree(release / "config", pulled / "config", dirs_exist_ok=True)
    shutil.copy(release / "example.env", pulled)
    after = Example(scratch / "after", site, source=pulled, **values)
    if is_first_version(release):
        shutil.copytree(f"{ROOT}/tests/packaging/compose/reference-design/project/prometheus", scratch / "prometheus")
    try:
        after.run_setup(scratch, *(["prometheus"] if is_first_version(release) else []))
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
    sloppy = SLOPPY if is_first_version(release) else {}
    for site, values, keeps_config in (("on-premise", {}, True), ("cloud", {}, True), ("on-premise", sloppy, False), ("cloud", {}, False)):
        with tempfile.TemporaryDirectory() as scratch:
            yield from (f"{site}: {text}" for text in upgrade_faults(release, site, values, keeps_config, build, pathlib.Path(scratch)))
