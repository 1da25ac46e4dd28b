"""Installs the example with the commands of its manual, as they are printed."""
import json
import re
import time

from rig.compose_example import FOLDER
from rig.waiting import http, until

MANUAL = (FOLDER / "README.md").read_text()
# The manual allows "a few minutes" between the starts of the hosts.
SECONDS_BETWEEN_STARTS = 180


def blocks_of(heading):
    section = re.search(rf"(?ms)^## {re.escape(heading)}\n.*?^## ", MANUAL)[0]
    return re.findall(r"(?s)```sh\n(.*?)```", section)


def refuses_wrong_values(site):
    """The owner has copied .env to the cloud, and has forgotten to change SITE."""
    def traces():
        return site.host.run("sh", "-c", "ip -o address show lo; ls project /etc/systemd/system /usr/local/bin; docker ps -aq")

    before = traces()
    for values, name in (({"SITE": "on-premise"}, "SITE"), ({"CLOUD_ADDRESS": "10.0.0.2/24"}, "CLOUD_ADDRESS"),
                         ({"BACKUP_DIRECTORY": "/var/backups/sentinel"}, "BACKUP_DIRECTORY"), ({"NETWORK": "sentinel"}, "NETWORK"),
                         ({"REDIS_PASSWORD": '"open'}, "REDIS_PASSWORD")):
        right = (site.example.folder / ".env").read_text()
        site.example.edit(**values)
        for command in ("sudo ./prepare", "./check"):
            printed = site.type(f"{command} || echo status $?")
            assert re.search(rf"(?s)\.env:\d+: {name}: .*status 2$", printed), printed
        (site.example.folder / ".env").write_text(right)
    assert traces() == before


def refuses_other_files(site):
    """The owner has started a service with -f, whose settings a plain `up` would drop."""
    site.host.write(str(site.home / "project/extra.yml"), "services: {backend: {environment: {EXTRA: kept}}}")
    site.project("-f", "compose.yml", "-f", "extra.yml", "up", "-d", "backend")
    assert re.search("(?s)PROJECT_DIRECTORY.*COMPOSE_FILE=.*extra.yml.*status 2$", site.type("sudo ./prepare || echo status $?"))
    site.project("up", "-d", "backend")


def prepare_projects(world):
    prepare, only_on_premise, reach_replica, apply = blocks_of("2. Prepare your project")
    leader = world.on_premise
    for site in world.sites:
        site.type(prepare)
        print(site.type(prepare))  # The manual allows a second run.
        assert site.host.run("systemctl", "is-enabled", f"sentinel-address@{site.address}") == "enabled"
    leader.type(only_on_premise)
    until("the replica streams", lambda: re.search("postgres-replica.*:5442.*streaming", leader.members()), 120, pause=2)
    leader.type(reach_replica)
    (rows_before,), = leader.sql("select count(*) from beats")
    leader.type(apply)
    until("the local standby streams", lambda: "streaming" in leader.members(), 300, pause=2)
    until("a client has written", lambda: leader.sql("select 1 from beats where at > now() - interval '3s'"))
    (rows, gap), = leader.sql("select count(*), max(gap) from (select at - lag(at) over (order by at) as gap from beats) as gaps")
    print(f"  the override interrupted writes for at most {gap.total_seconds():.0f} s")
    assert rows >= rows_before
    if world.cloud:
        world.cloud.type(apply)
    until("the standbys stream", world.standbys_stream, 300, pause=2)
    # The phases expect this leader.
    if re.search("postgres-replica.*Leader", leader.members()):
        http(f"http://{leader.address}:8009/switchover", "POST", {"leader": "postgres-replica", "candidate": "postgres-primary"}, seconds=60)
        until("the standbys stream", world.standbys_stream, 300, pause=2)


def compare_with_rig(site):
    """The tests that run without Compose rely on the rig's reading of the files."""
    for name, real in json.loads(site.suite("config", "--format=json").replace("$$", "$"))["services"].items():
        for key in ("environment", "command", "entrypoint", "scale", "user"):
            assert real.get(key) in (None, site.example.service(name).get(key)), (name, key, real[key])


def check_grafana(site):
    """Its stand-in has the files, and reaches the data source."""
    def in_grafana(script):
        return site.project("exec", "grafana", "sh", "-ec", script)

    assert "sentinel-prometheus" in in_grafana("cat /etc/grafana/provisioning/datasources/*")
    folder = re.search("path: ([^}]*)", in_grafana("cat /etc/grafana/provisioning/dashboards/*"))[1]
    assert len(in_grafana(f"ls {folder}/*.json").split()) == 3
    assert "=> 2 " in in_grafana('promtool query instant "$SENTINEL_PROMETHEUS_URL" "count(prometheus_build_info)"')


def start(world):
    up = blocks_of("4. Start")[0]
    world.on_premise.type(up)
    until("the owner turns to the cloud", lambda: world.on_premise.query(
        f"time() - min(sentinel_exporter_start_time_seconds) > {SECONDS_BETWEEN_STARTS}"), 600, pause=5)
    world.cloud.type(up)


def test_notifications(world):
    for site in world.sites:
        print(site.type(blocks_of("4. Start")[1]))
    received = sorted((one["alertname"], one["site"], one["receiver"]) for one in world.notifications)
    assert received == sorted(("TestNotification", site.name, receiver) for site in world.sites for receiver in ("page", "ticket")), received
    world.notifications.clear()


def install(world):
    began = time.monotonic()
    refuses_wrong_values(world.cloud)
    refuses_other_files(world.on_premise)
    prepare_projects(world)
    for site in world.sites:
        # As the manual says, the owner repeats the check. HAProxy may still be finding the members.
        print(until("the check passes", lambda: site.type(*blocks_of("3. Check")), 300, pause=10))
    start(world)
    test_notifications(world)
    for site in world.sites:
        compare_with_rig(site)
        check_grafana(site)
    print(f"  the installation took {time.monotonic() - began:.0f} s")
