"""What the owner of the reference design does, and what the suite must then report."""
import json
import re
import time
from contextlib import suppress

import viewer
from installation import MANUAL, blocks_of
from rig.name_servers import PUBLIC_NAME, resolve
from rig.waiting import http, until
from world import PUBLIC_ADDRESSES, RESOLVER, SECONDS_OF_DOUBT

# These tickets report a past event, and stay open for an hour or more.
EVENTS = {"PostgresFailover", "PostgresRtoMissed", "RedisRtoMissed", "SiteRtoMissed", "MonthBudgetBurning"}
# These report that DNS has moved the users. The first is for a standby that has not been promoted.
DNS_TICKETS = {"SiteProviderCheckMisleads", "SiteFailoverUnexpected"}
DOWN_SECONDS = 90  # objectives.down in the example's site-probe.yml
LATEST_PAGE_SECONDS = DOWN_SECONDS + 30 + SECONDS_OF_DOUBT


def eventually(what, condition, seconds=600):
    return until(what, condition, seconds, pause=5)


def notified(world, name):
    return [one for one in world.notifications if one["alertname"] == name]


def pages(world):
    return sorted(one["alertname"] for one in world.notifications if one["receiver"] == "page")


def arrived_once(world, name, priority, text):
    found = notified(world, name)
    assert [(one["priority"], one["receiver"]) for one in found] == [(priority, "ticket" if priority == "P2" else "page")], found
    assert text in found[0]["summary"], found
    assert name in http(found[0]["runbook_url"])
    assert "<title>" in http(found[0]["status_url"], seconds=10)
    board = re.match(r"http://10.0.0.2:3000/d/([\w-]+)", found[0]["dashboard_url"])[1]
    assert (world.cloud.example.folder / f"dashboards/{board}.json").exists()


def check_page_on_lost_site(world, began, ended=None):
    """The loss and the promotion are one message, which waits for three failed checks. The site went down between those times."""
    lost_site = {"SiteDown", "PostgresPromoteByHand"}
    found = [message for message in world.messages
             if message.at > began and not message.only_reports_an_end and lost_site & {one["alertname"] for one in message.firing}]
    assert [sorted(one["alertname"] for one in message.firing) for message in found] == [sorted(lost_site)], "\n".join(map(str, found))
    at = found[0].at
    assert began + DOWN_SECONDS <= at <= (ended or began) + LATEST_PAGE_SECONDS, f"the lost site paged after {at - began:.0f} s"


def has_reported_dns_move(alerts, tickets=DNS_TICKETS):
    return any(one["alertname"] in tickets and re.search("DNS has moved", one["summary"]) for one in alerts)


def await_quiet(world):
    def is_quiet():
        active = {one["alertname"] for site in world.sites for one in site.query('ALERTS{priority=~"P0|P1|P2"}')}
        assert active <= EVENTS, active - EVENTS
        return all(site.query(f"count(sentinel_exporter_build_info) == {9 if world.cloud else 5}") for site in world.sites)

    eventually("all exporters are up, and no alert is active", is_quiet, 420)


def refusal_of(site, command):
    """Returns the output of a Compose command that must exit with 1."""
    return site.host.run("sh", "-c", 'docker compose "$@" 2>&1; test $? = 1', "sh", *command, folder=site.example.folder)


def checks(world):
    """The check also passes beside the running suite. On either host, whatif allows the standby's reboot, and refuses the active host's."""
    command = re.search("docker compose (exec .* whatif .*) cloud-host", MANUAL)[1].split()
    for site in world.sites:
        print(eventually("whatif allows the standby", lambda: re.fullmatch(
            "(?s).*cloud/mymaster +stops.*Yes: .*", site.suite(*command, "cloud-host")), 120)[0])
        printed = refusal_of(site, [*command, "on-premise-host"])
        assert re.search("(?s)on-premise/mymaster +DOWN.*No: ", printed), printed
        assert "All checks passed" in site.type("./check")


def neighbour(world):
    """A machine on the LAN reaches only the ports that the owner's project publishes itself."""
    world.neighbour.assert_kept_out(world.on_premise.own_ports)


def healthy(world):
    """No alert fires in the first 15 minutes."""
    for site in world.sites:
        eventually("15 minutes have passed", lambda: site.query("count(sentinel_exporter_build_info offset 15m) == 9"), 20 * 60)
    for site in world.sites:
        fired = site.query('max_over_time(ALERTS{alertstate="firing"}[1h]) or ALERTS and ALERTS offset 5m')
        assert not fired, fired
    assert not world.notifications, world.notifications


def existing_prometheus(world):
    """The on-premise host changes to the owner's Prometheus, without a notification. The later phases thus have one of each kind."""
    site = world.on_premise
    site.example.edit(PROMETHEUS_DIRECTORY="${PROJECT_DIRECTORY}/prometheus", PROMETHEUS_FILE="prometheus-${SITE}.yml")
    before = site.project("ps", "--quiet", "etcd", "postgres-primary", "postgres-replica", "postgres-haproxy")
    site.type(*blocks_of("Use your own Prometheus"))
    site.url = f"http://{site.address}:9090"
    site.project("up", "-d")
    assert site.project("ps", "--quiet", "etcd", "postgres-primary", "postgres-replica", "postgres-haproxy") == before
    assert "sentinel-prometheus" not in site.suite("ps", "--services")
    assert site.project("exec", "grafana", "printenv", "SENTINEL_PROMETHEUS_URL") == "http://prometheus:9090"
    await_quiet(world)
    assert not world.notifications, world.notifications
    assert "TestNotification" in world.cloud.type(blocks_of("4. Start")[1])


def signal_replay(site, name):
    """Patroni would undo pg_wal_replay_pause()."""
    (pid,), = site.sql("select pid from pg_stat_activity where backend_type = 'startup'", port=5441)
    site.project("exec", "postgres-primary", "sh", "-c", f"kill -{name} {pid}")


def alerts(world):
    """Five of the owner's six alerts arrive once. The sixth is part of site_lost."""
    expected = {"PostgresReplicationLag": ("P1", "cloud"), "BackupFailed": ("P1", "postgres"), "PiholesDown": ("P1", "pihole2"),
                "NodeDiskNearLimit": ("P2", "10.0.0.1"), "NodeMemoryNearLimit": ("P2", "10.0.0.2")}
    signal_replay(world.cloud, "STOP")
    with suppress(RuntimeError):
        world.back_up(database="missing")
    for pihole in world.piholes[1:]:
        pihole.machine.stop("pihole")
    world.on_premise.host.run("sh", "-c", "fallocate -l $(($(df -B1 --output=avail . | tail -n 1) * 9 / 10)) full", folder="/var/lib/disk")
    world.cloud.host.use_memory(percent=92)
    try:
        eventually("the pages arrive", lambda: all(notified(world, name) for name in expected if expected[name][0] == "P1"), 300)
    finally:
        signal_replay(world.cloud, "CONT")
        world.back_up()
        for pihole in world.piholes[1:]:
            pihole.machine.start("pihole")
        with suppress(TimeoutError):  # arrived_once() reports it, after the faults have ended.
            eventually("the tickets arrive", lambda: all(notified(world, name) for name in expected), 420)
        world.on_premise.host.run("rm", "/var/lib/disk/full")
        world.cloud.host.use_memory(percent=30)
    await_quiet(world)
    for name, (priority, text) in expected.items():
        arrived_once(world, name, priority, text)
    assert pages(world) == ["BackupFailed", "PiholesDown", "PostgresReplicationLag"], pages(world)


def leader(world):
    """The owner's test 1: the leader's container stops, the replica is promoted, and the old leader returns as a replica."""
    site = world.on_premise
    stopped = time.monotonic()
    site.project("stop", "postgres-primary")
    try:
        until("clients can write", lambda: site.sql("insert into beats values (now())"), 120)
        downtime = time.monotonic() - stopped
    finally:
        site.project("start", "postgres-primary")
    eventually("the old leader and the cloud follow the new one", world.standbys_stream)
    eventually("both exporters report the failover", lambda: site.query(
        'count(ha_last_failover_info{service="postgres",from=~".*postgres-primary.*",to=~".*postgres-replica.*"}) == 2'), 120)
    measured = [one["value"] for one in site.query('ha_last_outage_low_seconds{service="postgres"}')]
    print(f"  a client wrote again after {downtime:.1f} s; the exporters saw no leader for at least {measured} s")
    assert len(measured) == 2 and max(measured) <= downtime
    assert not site.query("ha_last_failover_lost_low_bytes > 0")
    await_quiet(world)
    assert not pages(world), pages(world)


def etcd_lost(world):
    """Only the exporter of its own site watches an etcd. The loss of either pages, and asks for no promotion."""
    for site, alert in ((world.cloud, "PostgresDcsWithoutQuorum"), (world.on_premise, "PostgresNoLeader")):
        site.project("stop", "etcd")
        try:
            page, = eventually(f"{alert} pages", lambda: notified(world, alert), 300)
        finally:
            site.project("start", "etcd")
        assert "etcd" in page["summary"], page
        eventually("clients can write", lambda: world.on_premise.sql("insert into beats values (now())"), 180)
        eventually("the standbys stream", world.standbys_stream)
        await_quiet(world)
    assert pages(world) == ["PostgresDcsWithoutQuorum", "PostgresNoLeader"], pages(world)


def restore(world):
    """The owner's test 3: a dropped table is restored from a backup that the suite reports as the newest valid one."""
    site = world.on_premise
    site.sql("create table orders as select 42 as id")
    eventually("the member that is dumped has the row", lambda: site.sql("select id from orders", port=5441))
    began = int(time.time())
    dump = world.back_up()
    eventually("both sites have a valid backup of that time",
               lambda: site.query(f"count(backup_recovery_point_timestamp_seconds >= {began}) == 2"))
    site.sql("drop table orders")
    site.host.run("bash", "-o", "pipefail", "-c", f"zcat {dump} | docker exec -i -e PGPASSWORD=owner-secret "
                  "sentinel-postgres-primary-1 psql -1 -v ON_ERROR_STOP=1 -h postgres-haproxy")
    assert site.sql("select id from orders") == [(42,)]
    await_quiet(world)
    assert not pages(world), pages(world)


def tunnel_cut(world):
    """The tunnel fails for five minutes. Each side pages once, about the link, and clients keep writing."""
    def has_lasted():
        world.on_premise.sql("insert into beats values (now())")
        return world.cloud.query('max_over_time(up{instance="10.0.0.1:10061"}[5m]) == 0')

    await_quiet(world)
    began = time.time()
    with world.tunnel_cut(world.sites):
        until("five minutes have passed", has_lasted, 600, pause=5, tolerated=())
    eventually("the cloud's standby streams again", world.standbys_stream)
    await_quiet(world)
    link_pages = notified(world, "SiteLinkDown")
    assert sorted((one["sender"], one["site"]) for one in link_pages) == [("10.0.0.1", "cloud"), ("10.0.0.2", "on-premise")], link_pages
    assert all(re.search("link.*do not promote", one["summary"]) for one in link_pages), link_pages
    assert [one["alertname"] for one in world.notifications if one["alertname"] not in EVENTS] == ["SiteLinkDown"] * 2, world.notifications
    # These must not even fire unnoticed, and an alert that is only pending now would fire later.
    for site in world.sites:
        untrue = site.query('max_over_time(ALERTS{alertname=~"PostgresPromoteByHand|PostgresNoLeader|PostgresRtoMissed",'
                            f'alertstate="firing"}}[{time.time() - began:.0f}s]) or ALERTS{{alertname="PostgresRtoMissed"}}')
        assert not untrue, (site.name, untrue)


def replicates_within_host(site):
    """Returns whether a new row reaches both members."""
    (row,), = site.sql("insert into beats values (now()) returning at")
    return until("both members have the row", lambda: all(
        site.sql(f"select 1 from beats where at = '{row}'", port) for port in (5441, 5442)), 10)


def boot_without_tunnel(world):
    """The tunnel is stopped, and the host reboots without it. All containers run, and its members replicate, all the while."""
    site = world.on_premise
    containers = site.host.running_containers()
    site.host.run("systemctl", "disable", "--now", "wg-quick@wg0")
    try:
        eventually("the members replicate after wg-quick down", lambda: replicates_within_host(site), 60)
        site.host.reboot()
        rebooted = time.time()
        assert "wg0" not in site.host.run("ip", "link")
        eventually("the members replicate after the reboot", lambda: replicates_within_host(site), 300)
        eventually("all containers run", lambda: site.host.running_containers() == containers, 120)
        # Prometheus still shows the samples from before the reboot.
        for series, count in (('up{job=~"sentinel-.*"}', 6), ("postgres_ha_member_up", 2), ("redis_sentinel_node_up", 3)):
            expression = f"count({series} == 1 and timestamp({series}) > {rebooted}) == {count}"
            eventually(expression, lambda: site.query(expression), 120)
        assert "ready" in http(f"http://{site.address}:9093/api/v2/status")
        neighbour(world)
        # The cloud has rightly reported a lost site if the reboot was slow.
        eventually("the cloud reports the link, and no longer asks for a promotion", lambda: (
            world.cloud.firing() & {"SiteLinkDown", "PostgresPromoteByHand"} == {"SiteLinkDown"}), 420)
    finally:
        site.host.run("systemctl", "enable", "--now", "wg-quick@wg0")
    eventually("the cloud's standby streams again", world.standbys_stream)
    await_quiet(world)


def down_and_up(world):
    """The owner's test 4: the Pi-holes work without the project. It returns with new addresses, and leaves no untrue alert."""
    def redis_nodes():
        return {(one["master_name"], one["node"]) for one in world.cloud.query("redis_sentinel_node_up == 1")}

    # In the cloud, the exporters keep running and see the containers move.
    world.cloud.stop_project()
    world.cloud.project("up", "-d")
    site = world.on_premise
    site.suite("down")
    site.project("down")
    for pihole in world.piholes:
        assert (resolve(pihole.address, "google.com"), resolve(pihole.address, "ads.google.com")) == ("192.0.2.10", "0.0.0.0")
    site.use_subnet("172.19.0.0/16")
    site.project("up", "-d")
    site.suite("up", "-d")
    eventually("the standbys stream again", world.standbys_stream)
    eventually("the Pi-holes are monitored again", lambda: world.cloud.query("pihole_filtering == 3"))
    # The cloud keeps its network, where Docker may give a freed address to a Redis again.
    eventually("all Redis nodes are up, those on-premise in the new network", lambda: len(nodes := redis_nodes()) == 6 and all(
        node.startswith("172.19.") for master, node in nodes if master.startswith("on-premise/")))
    eventually("the waiting times of the pages have passed", lambda: site.query(
        'time() - max(sentinel_exporter_start_time_seconds) > 180'))
    await_quiet(world)
    assert not world.cloud.query('ha_last_failover_info{service="redis"}')
    untrue = [one for one in world.notifications
              if re.search("Lost|SplitBrain|WithoutStandby|Conflict|Piholes?Down|NobodyLooking|Failover$", one["alertname"])]
    assert not untrue, untrue


def panels_of(site):
    """Maps the title of each panel to its rows, as Grafana shows them from this site's Prometheus."""
    boards = [json.loads(path.read_text()) for path in site.example.folder.glob("dashboards/*.json")]
    assert len(boards) == 3
    panels = {}
    with viewer.running([viewer.NEWEST]) as grafana:
        for board in boards:
            for title, part in viewer.parts_of(board).items():
                shown = grafana.show(site, board, part, int(time.time()), span=3600)[viewer.NEWEST]
                assert "error" not in shown, (title, shown)
                panels[title] = [re.sub(r"<\w+>", "", " | ".join(row)) for row in shown["rows"]]
    site.machine.write("panels.log", json.dumps(panels, indent=1))
    return panels


def leads_with_takeover(site):
    page = http(f"http://{site.address}:10061/service", seconds=30)
    site.machine.write("service.log", page)
    headline, rest = (re.sub("<.*?>", "", part) for part in re.search("(?s)(<h1.*?</h1>)(.*?)</section>", page).groups())
    assert headline.startswith("Site cloud serves the users") and "must stay stopped" in headline, headline
    assert "On site on-premise: PostgreSQL and any failover manager" in rest, rest
    return True


def site_lost(world):
    """The owner's test 2: the project goes down on-premise, DNS moves, and the standby is promoted. The cloud's dashboards show it."""
    cloud = world.cloud
    # Alertmanager does not repeat a page whose end it has not sent.
    with suppress(TimeoutError):
        eventually("earlier pages are resolved", lambda: not world.open_pages, 200)
    lost = time.time()
    world.on_premise.stop_project()
    stopped = time.time()
    eventually("the operator is asked to promote the standby", lambda: notified(world, "PostgresPromoteByHand"), 300)
    http(f"http://{cloud.address}:8008/config", "PATCH", {"standby_cluster": None})
    until("the cloud accepts writes", lambda: cloud.sql("insert into beats values (now())"))
    print(f"  the cloud accepted writes after {time.time() - lost:.0f} s")
    until("DNS leads to the cloud", lambda: resolve(RESOLVER, PUBLIC_NAME) == PUBLIC_ADDRESSES["cloud"])
    downtime = time.time() - lost
    for expression in ('site_mode{mode="takeover"} == 1', 'ha_service_up{service="postgres_rw"} == 1',
                       f'0 < ha_last_outage_low_seconds{{service="site",scope="all"}} <= {downtime}',
                       'ha_last_failover_lost_high_seconds{service="postgres"} < 300'):
        eventually(expression, lambda: cloud.query(expression), 120)
    print(f"  the cloud served users and writes after {downtime:.0f} s")
    eventually("the page on the database resolves", lambda: "PostgresPromoteByHand" not in cloud.firing())
    for site in world.sites:
        eventually(f"/service in {site.name} leads with the takeover", lambda: leads_with_takeover(site), 120)
    panels = panels_of(cloud)
    print(f"  {sum(map(bool, panels.values()))} of {len(panels)} panels and annotations have data")
    wrong = {title: panels[title] for title, rows in AFTER_THE_LOSS.items()
             if not all(any(re.search(row, shown) for shown in panels[title]) for row in rows)}
    assert not wrong, wrong
    assert cloud.query('ha_last_outage_low_seconds{service="site",scope="all"} < scalar(max(ha_rto_objective_seconds{service="site"}))'), \
        "the page left no time to promote"
    arrived_once(world, "SiteDown", "P0", "on-premise")
    arrived_once(world, "PostgresPromoteByHand", "P0", "postgres-primary")
    eventually("the waiting times of the pages have passed", lambda: cloud.query(
        'min_over_time(ALERTS{alertname="SiteDown",alertstate="firing"}[1m] offset 6m)'))
    assert pages(world) == ["PostgresPromoteByHand", "SiteDown"], pages(world)
    check_page_on_lost_site(world, lost, stopped)
    assert has_reported_dns_move(world.notifications), world.notifications


# Rows that each panel must have on the surviving site.
AFTER_THE_LOSS = {
    "Overall status": ["P0"],
    "Active alerts": ["SiteDown"],
    "Service status": ["Users . UP", "Sites . DEGRADED", "DNS . UP"],
    "Site status": ["on-premise . DOWN . standby", "cloud . UP . active"],
    "Active database primary": ["PostgreSQL sentinel . UP .*cloud", "cloud/mymaster . UP", "on-premise/mymaster . DOWN"],
    "Backup status": ["postgres-copy"],
    "RTO and RPO": ["PostgreSQL sentinel . UP", "Users . UP"],
    "Failover events": ["cloud/postgres-primary"],
    "PostgreSQL cluster": ["sentinel . 1"],
    "PostgreSQL members": ["cloud/postgres-primary . cloud . primary"],
    "Redis Sentinel": ["cloud/mymaster . 3"],
    "Redis nodes": ["cloud/mymaster.*UP . master"],
    "PostgreSQL transactions": ["sentinel"],
    "Redis commands": ["cloud"],
    "Exporters": ["10.0.0.1:10061 . UP", "10.0.0.2:10061 . UP"],
    "Traffic routing": ["cloud .*active"],
    "Leader history": ["cloud/postgres-primary .*leader"],
    "Prometheus federation": ["10.0.0.2:10060"],
    "Machines": ["10.0.0.2:9100.*30"],
}
PHASES = [checks, neighbour, healthy, existing_prometheus, alerts, leader, etcd_lost, restore, tunnel_cut, boot_without_tunnel, down_and_up, site_lost]
