"""Upgrades a running installation of 0.9.0, whose ports a neighbour on the LAN could use."""
import re
import shutil
import time

from installation import blocks_of, prepare_projects, test_notifications
from neighbour import ALL_PORTS, PROJECT_PORTS, READ_ONLY_PORTS, open_ports
from phases import await_quiet, eventually, notified, pages, replicates_within_host
from rig import ROOT
from rig.compose_example import FOLDER
from rig.waiting import execute, until
from world import VALUES, Site, log, replace_in

RELEASE = "267dabd6"
MEMBERS = ("postgres-primary", "postgres-replica")


class ReleasedSite(Site):
    values = VALUES | {"ADMITTED_ADDRESSES": None}

    def example_source(self):
        folder = self.home / "release"
        folder.mkdir()
        execute(["bash", "-o", "pipefail", "-c", f"git -C '{ROOT}' archive {RELEASE}:packaging/compose | tar -x -C '{folder}'"])
        # The released example runs beside today's alerts/src, where this module is in a package.
        replace_in(folder / "setup/monitoring.py", "from insertion import", "from rule_installer.insertion import")
        return folder

    def pull(self, **values):
        shutil.copytree(FOLDER, self.example.folder, ignore=shutil.ignore_patterns("dashboards", ".env"), dirs_exist_ok=True)
        self.example.edit(**values)


class SingleSite(ReleasedSite):
    """Its address is on the LAN. The project publishes no port of a member, and its application is in another network than Redis."""
    names = ["on-premise"]
    values = ReleasedSite.values | {"CLOUD_ADDRESS": None, "CLOUD_PUBLIC_ADDRESS": None}
    own_ports = {5432, 5433}

    def copy_project(self):
        super().copy_project()
        self.machine.add_address(self.address)
        file = self.home / "project/compose.yml"
        file.write_text(re.sub(r".*:544[12]:5432.*\n", "", file.read_text()))
        replace_in(file, "/project/backend.cfg\n", "/project/backend.cfg\n    networks: [front]\n")
        replace_in(file, "\nnetworks:\n", "\nnetworks:\n  front: {ipam: {config: [{subnet: 172.20.0.0/16}]}}\n")


def check_and_start(site, start):
    print(until("the check passes", lambda: site.type(*blocks_of("3. Check")), 300, pause=10))
    site.type(start)


def install_release(world):
    prepare_projects(world)
    for site in world.sites:
        check_and_start(site, "true")
    for site in world.sites:
        site.type(blocks_of("4. Start")[0])
    test_notifications(world)
    assert (ports := world.neighbour.open_ports()) == ALL_PORTS, ports
    assert (services := world.neighbour.open_containers()) == {"etcd", "postgres-haproxy", *MEMBERS}, services
    assert (servers := world.neighbour.changes()) == {"etcd", "Patroni", "Alertmanager"}, servers
    log("with 0.9.0, the neighbour has reached every port, and has changed etcd, Patroni and Alertmanager")


def longest_pause(site, since):
    """Returns the seconds for which the test's client could not write."""
    until("a client has written", lambda: site.sql("select 1 from beats where at > now() - interval '3s'"))
    (pause,), = site.sql(f"""select max(pause) from (select at, at - lag(at) over (order by at) as pause from beats) as pauses
                             where at > to_timestamp({since})""")
    return pause.total_seconds()


def refuses_without_nft(site):
    override = site.home / "project/compose.override.yml"
    before = override.read_text()
    assert re.search(r"(?s)sudo \./prepare.*status 2$", site.type("./check || echo status $?"))
    printed = site.type("mv /usr/sbin/nft /root; sudo ./prepare || echo status $?; mv /root/nft /usr/sbin")
    assert re.search("(?s)cannot be protected.*nftables.*status 2$", printed), printed
    assert override.read_text() == before


def stays_protected(world):
    site = world.on_premise
    containers = site.host.running_containers()

    def check(event):
        log(event)
        eventually("all containers run", lambda: site.host.running_containers() == containers, 300)
        eventually("the standbys stream", world.standbys_stream, 300)
        eventually("the other host reaches all but etcd", lambda: open_ports(world.cloud.machine, site.address) == ALL_PORTS - {2379}, 120)
        world.neighbour.assert_kept_out(site.own_ports)

    site.host.run("systemctl", "restart", "wg-quick@wg0")
    check("the tunnel has restarted")
    # Debian's file for this service deletes all rules, including Docker's. Docker's proxy then serves the ports.
    for verb in ("start", "reload", "stop"):
        site.host.run("systemctl", verb, "nftables")
        assert (ports := world.neighbour.open_ports()) <= site.own_ports, (verb, ports)
    site.host.run("sh", "-c", "systemctl stop docker.socket docker && nft flush ruleset && mv /usr/sbin/nft /root && ! systemctl start docker")
    assert not (ports := world.neighbour.open_ports()), ports
    site.host.run("sh", "-c", "mv /root/nft /usr/sbin && systemctl reset-failed && systemctl restart docker")
    check("Docker has refused to start without the rules, and has then started with them")
    site.host.reboot()
    check("the host has rebooted")


def upgrade_two_hosts(world):
    """The upgrade restarts no member and pages nobody. The neighbour stays out after each kind of restart."""
    await_quiet(world)
    members = world.on_premise.project("ps", "--quiet", *MEMBERS)
    began = log("the upgrade begins")
    for site in world.sites:
        site.pull(ADMITTED_ADDRESSES=VALUES["ADMITTED_ADDRESSES"])
        refuses_without_nft(site)
        print(site.type("sudo ./prepare"))
        world.neighbour.assert_kept_out(world.on_premise.own_ports)
        site.type("(cd /opt/sentinel && docker compose up -d --no-deps etcd)")
        check_and_start(site, "docker compose up -d --force-recreate")
        eventually("the suite has run for a minute", lambda: site.query(
            f'time() - min(sentinel_exporter_start_time_seconds{{instance=~"{site.address}:.*"}} > {began}) > 60'))
    world.on_premise.project("up", "-d")
    assert world.on_premise.project("ps", "--quiet", *MEMBERS) == members
    print(f"  the longest pause between two writes was {longest_pause(world.on_premise, began):.0f} s")
    assert replicates_within_host(world.on_premise) and world.standbys_stream()
    await_quiet(world)
    assert not world.notifications, world.notifications
    stays_protected(world)


def upgrade_one_host(world):
    """The members return to their containers' addresses, lose no row, and still fail over and page. The project's ports close."""
    site = world.on_premise
    prepare, only_on_premise, _, apply = blocks_of("2. Prepare your project")
    (rows, last), = site.sql("select count(*), max(at) from beats")
    began = log("the upgrade begins")
    site.pull()
    site.suite("down")
    print(site.type(prepare))
    site.type(only_on_premise)
    until("the replica streams", lambda: re.search(r"postgres-replica +\| postgres-replica\b.*streaming", site.members()), 120, pause=2)
    site.project("exec", "postgres-primary", "pg_isready", "-h", "postgres-replica")
    site.type(apply)
    eventually("the standby streams", world.standbys_stream, 300)
    print(f"  the longest pause between two writes was {longest_pause(site, began):.0f} s")
    assert site.sql(f"select count(*) from beats where at <= '{last}'") == [(rows,)]
    assert site.address not in site.members(), site.members()
    check_and_start(site, blocks_of("4. Start")[0])
    eventually("both members are monitored", lambda: site.query(f"count(timestamp(postgres_ha_member_up == 1) > {time.time() - 30}) == 2"))
    assert open_ports(site.machine, site.address, PROJECT_PORTS) == site.own_ports
    world.neighbour.assert_kept_out(site.own_ports | READ_ONLY_PORTS)
    await_quiet(world)

    leader = re.search(r"(postgres-\w+).*Leader", site.members())[1]
    stopped = log(f"{leader} stops")
    site.project("stop", leader)
    eventually("the exporter reports the failover", lambda: site.query(
        f'ha_last_failover_info{{service="postgres",from="{leader}"}} and on () ha_service_up{{service="postgres_rw"}} == 1'), 180)
    print(f"  the longest pause between two writes was {longest_pause(site, stopped):.0f} s")
    site.project("start", leader)
    eventually("the standby streams", world.standbys_stream, 300)
    await_quiet(world)
    assert not pages(world), pages(world)

    # The name of a stopped container no longer resolves, which must count as its failure.
    for services, alert in ((["postgres-haproxy"], "PostgresWriteRouteDown"), (MEMBERS, "PostgresNoLeader")):
        log(f"{' and '.join(services)}: stop")
        site.project("stop", *services)
        eventually(f"{alert} pages", lambda: notified(world, alert), 300)


UPGRADES = {upgrade_one_host: SingleSite, upgrade_two_hosts: ReleasedSite}
