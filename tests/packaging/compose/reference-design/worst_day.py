"""The day on which the on-premise site is lost, from the first page to the failback, with the procedure's own commands."""
import csv
import re
import time
from contextlib import suppress

import psycopg2

from phases import DNS_TICKETS, EVENTS, await_quiet, check_page_on_lost_site, eventually, has_reported_dns_move, notified, pages, refusal_of
from rig.client import Client
from rig.name_servers import PUBLIC_NAME, resolve
from rig.site_procedure import commands_of_step
from rig.waiting import until
from user import User
from world import PUBLIC_ADDRESSES, RESOLVER, SECONDS_OF_DOUBT, TUNNEL_PACKETS, log

MEMBERS = ("postgres-primary", "postgres-replica")
WORDS = {"MEMBERS": " ".join(MEMBERS), "APPLICATION": "backend", "DATA": "/data/postgres", "REPLICATOR": "replicator",
         "BIN": "/usr/local/postgres", "SETTINGS": "/data/postgres",
         "CLOUD_MEMBER": "10.0.0.2", "CLOUD_PORT": "5441", "HOST": "10.0.0.1", "PORT": "5432", "SLOT": "cloud"}


def type_step(site, number, containing="docker compose", part=slice(None), member=MEMBERS[0], stdin=""):
    words = WORDS | {"MEMBER": member, "CONFIG": site.patroni_file}
    commands = commands_of_step(number, containing, **words)[part]
    assert commands, (number, containing)
    script = "\n".join([*commands_of_step(0, **words), *commands])
    script = script.replace("sudo -u postgres psql", f"docker compose exec -u postgres {member} psql")
    return site.host.run("bash", "-e", "-o", "pipefail", "-c", script, folder="project", stdin=stdin)


class Day:
    """A user writes through the public name, and a second client counts the leaders that it can reach."""

    def __init__(self, world):
        self.world, self.home, self.cloud = world, *world.sites
        await_quiet(world)
        world.open_pages.clear()  # The power fails before the test notifications have ended.
        self.user = User(self.home)
        self.leader_count = Client(self._refuse_two_leaders, interval_seconds=2)
        self.await_service()
        self.began = log("the day begins")

    def _refuse_two_leaders(self, _):
        def leads(site):
            for port in (5441, 5442):
                with suppress(psycopg2.Error):
                    if site.sql("select 1 where not pg_is_in_recovery()", port):
                        return True
            return False

        assert not (leads(self.cloud) and leads(self.home) and leads(self.cloud))

    def await_service(self, site=None):
        until("users are sent there", lambda: not site or resolve(RESOLVER, PUBLIC_NAME) == PUBLIC_ADDRESSES[site.name], 300)
        since = time.monotonic()
        until("the user writes", lambda: self.user.successes(since) > 5, 60)

    def let_alerts_ripen(self, seconds):
        """Waits until the cloud's Prometheus has seen the present state for so long."""
        due = time.time() + seconds
        eventually("the waiting times have passed", lambda: self.cloud.query(f"timestamp(up) > {due}"), seconds + 60)

    def lose_power(self):
        self.home.machine.lose_power()
        self.lost = log("the power fails")
        until("the operator is asked to promote", lambda: notified(self.world, "PostgresPromoteByHand"), 180)

    def promote(self):
        hours, minutes, seconds = map(float, type_step(self.cloud, 2, "psql").split(":"))
        self.announced_loss_seconds = 3600 * hours + 60 * minutes + seconds
        type_step(self.cloud, 3, "patronictl")
        until("the cloud has the leader", lambda: self.cloud.sql("select 1 where not pg_is_in_recovery()", 5441))
        self.promoted = log("the cloud is promoted")

    def boot_unplugged(self):
        self.home.machine.at_boot.append(self.home.machine.disconnect)
        self.home.host.boot()
        self.home.machine.at_boot.pop()
        log("the old host has booted, unplugged")

    def reconnect(self):
        type_step(self.home, 5)
        self.home.suite("stop")
        self.home.machine.reconnect()
        log("the old host is reconnected")

    def start_monitoring(self):
        until("the link works", lambda: self.home.host.run("timeout", "5", "bash", "-c", ": </dev/tcp/10.0.0.2/5441") == "")
        self.home.suite("up", "-d")
        log("its monitoring runs")

    def rejoin(self):
        for member in MEMBERS:
            assert "saved in" in type_step(self.home, 6, member=member)
        type_step(self.cloud, 7, "slots.onprem")
        type_step(self.home, 7, "standby_cluster")
        type_step(self.home, 8, part=slice(3), stdin="replication-secret\n")
        eventually("the old leader is a standby", lambda: "Standby Leader" in self.home.members(), 180)
        type_step(self.home, 8, part=slice(3, None))
        eventually("both members stream", lambda: self.home.members().count("streaming") == 2, 300)
        log("the old site has rejoined")

    def fail_back(self):
        def is_in_step():
            there = type_step(self.cloud, 11, "psql")
            return there and there == type_step(self.home, 11, "psql")

        eventually("it has caught up", lambda: re.search(r"streaming\|\d{1,4}$", type_step(self.cloud, 9, "psql")))
        type_step(self.home, 9)
        until("the record returns", lambda: resolve(self.world.provider.address, PUBLIC_NAME) == PUBLIC_ADDRESSES["on-premise"])
        self.failback = log("the failback begins")
        type_step(self.cloud, 10, "patronictl")
        until("both sites have the same position", is_in_step)
        until("the cloud has no leader", lambda: not re.search(r"\| Leader", self.cloud.members()))
        type_step(self.home, 12, "patronictl")
        self.await_service(self.home)
        log("the first site serves the users")
        eventually("the cloud streams again", self.world.standbys_stream)
        eventually("the exporters agree", lambda: self.cloud.query('site_mode{mode="normal"} == 1'))

    def end(self):
        await_quiet(self.world)
        # Only the old host knew of its page on the link, and its Alertmanager forgot that when the power failed.
        eventually("all other pages are resolved", lambda: all(
            (one["alertname"], one["site"]) == ("SiteLinkDown", "cloud") for one in self.world.open_pages.values()), 200)
        for client in (self.user, self.leader_count):
            client.stop()
        log("the day ends")
        assert self.leader_count.taken() == self.leader_count.attempts, "there were two leaders"
        tickets = {one["alertname"] for one in self.world.notifications if one["receiver"] == "ticket"}
        assert tickets <= EVENTS | DNS_TICKETS, tickets
        assert has_reported_dns_move(self.world.notifications), tickets

    def lost_seconds(self):
        lost = [attempt.wall for attempt in self.user.missing_writes()]
        seconds = max(lost) - min(lost) if lost else 0
        print(f"  {len(lost)} writes of {seconds:.0f} s are lost; step 2 had announced {self.announced_loss_seconds:.0f} s")
        assert all(at < self.promoted for at in lost), "writes were lost after the promotion"
        assert seconds <= self.announced_loss_seconds
        return seconds

    def report(self, *words):
        since = time.strftime("%F %T", time.gmtime(self.began))
        text = self.cloud.suite("exec", "sentinel-postgres-ha", "sentinelctl", *words, "--from", since, "--prometheus", self.cloud.url)
        self.cloud.machine.write(f"{words[0]}-{self.began:.0f}.log", text)
        return text

    def check_reports(self):
        lost_seconds, outages = self.lost_seconds(), self.user.outages()
        print("  the user could not write for", [round(end - begin) for begin, end in outages], "s")
        rows = list(csv.DictReader(self.report("month", "--csv").splitlines()))
        down = {row["name"]: float(row["seconds"]) for row in rows if row["kind"] == "down"}
        print("  the month has this downtime:", down)
        assert abs(down["site all"] - sum(end - begin for begin, end in outages)) <= SECONDS_OF_DOUBT * len(outages)
        takeover = next(row for row in rows if (row["kind"], row["name"]) == ("outage", "postgres sentinel-cluster"))
        assert abs(float(takeover["seconds"]) - (self.promoted - self.lost)) <= SECONDS_OF_DOUBT, takeover
        assert not takeover["lost_seconds"] or float(takeover["lost_seconds"]) >= lost_seconds - 1, takeover
        incident = self.report("incident", "--at", time.strftime("%F %T", time.gmtime(self.promoted)))
        assert "Site on-premise was lost" in incident and f"from {takeover['start'][11:19]} to" in incident, incident


def own_status(world):
    """In a container of either host, `sentinelctl status` finds all services healthy. It exits with 1 because of the single etcd."""
    await_quiet(world)
    for site in world.sites:
        printed = refusal_of(site, ["exec", "sentinel-postgres-ha", "sentinelctl", "status"])
        assert set(re.findall(r"(?m)^\S+", printed)) == {"ok"} and ".lock" not in printed, printed
        assert all(name in printed for name in ("PostgreSQL", "on-premise/mymaster", "cloud/mymaster", "DNS", "backup", PUBLIC_NAME)), printed


def worst_day(world):
    """The tunnel breaks, and then the power fails. The old host is back right after the promotion."""
    day = Day(world)
    with world.tunnel_cut([day.cloud]):
        day.home.machine.drop(TUNNEL_PACKETS)  # This direction returns with the next boot.
        log("the tunnel breaks")
        eventually("each site reports the link", lambda: len(notified(world, "SiteLinkDown")) == 2, 240)
        day.lose_power()
        day.promote()
        day.boot_unplugged()
        day.reconnect()
        day.await_service(day.cloud)
    day.start_monitoring()
    day.let_alerts_ripen(210)
    day.rejoin()
    day.let_alerts_ripen(180)
    day.fail_back()
    day.end()
    assert pages(world) == ["PostgresPromoteByHand", "SiteDown", "SiteLinkDown", "SiteLinkDown"], pages(world)
    check_page_on_lost_site(world, day.lost)
    assert not re.search(r"loses\D*\d", notified(world, "PostgresPromoteByHand")[0]["summary"])
    outages = day.user.outages()
    assert not [begin for begin, _ in outages if day.promoted < begin < day.failback - SECONDS_OF_DOUBT], outages
    day.check_reports()


def slow_day(world):
    """DNS moves before the promotion. The old leader begins a timeline while it is unplugged, and its application is started too early."""
    day = Day(world)
    day.lose_power()
    check_page_on_lost_site(world, day.lost)
    until("DNS has moved", lambda: resolve(RESOLVER, PUBLIC_NAME) == PUBLIC_ADDRESSES["cloud"], 300)
    day.let_alerts_ripen(60)
    day.promote()
    day.await_service(day.cloud)
    day.boot_unplugged()
    eventually("Patroni has elected a leader there", lambda: re.search(r"\| Leader +\| running", day.home.members()), 180)
    day.reconnect()
    day.start_monitoring()
    day.home.project("up", "-d", "--no-deps", "backend")
    log("its application is started by mistake")
    page, = eventually("that pages", lambda: notified(world, "SiteUnreachable"), 360)
    assert re.search("on-premise.*database is down", page["summary"]), page
    day.home.project("stop", "backend")
    day.rejoin()
    day.await_service(day.cloud)
    day.fail_back()
    day.end()
    # The old host's Prometheus has not seen the loss, so it reports the second outage as a SiteDown of its own.
    assert set(pages(world)) == {"PostgresPromoteByHand", "SiteDown", "SiteUnreachable"}, pages(world)
    day.check_reports()


DAYS = [own_status, worst_day, slow_day]
