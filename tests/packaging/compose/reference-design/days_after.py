"""The days after a takeover, on which a page is open all the time. It must not hide a new outage."""
import time
from contextlib import contextmanager, suppress
from dataclasses import dataclass

from ordinary_month import SECONDS_TO_RESOLVE
from phases import DOWN_SECONDS
from rig.name_servers import PUBLIC_NAME, resolve
from rig.waiting import until
from world import PUBLIC_ADDRESSES, RESOLVER, SECONDS_OF_DOUBT, log, replace_in
from worst_day import Day

# The waiting times of alerts/PAGES.md, with the example's objectives and Patroni's ttl and loop_wait.
# That of SiteDown is for a site that still responds. That of SiteUnreachable begins only when three requests to the silent address
# have timed out, whereas the others count from the beginning of the outage.
USUAL_SECONDS = {"SiteUnreachable": 3 * 6 + 45, "SitesDown": DOWN_SECONDS, "SiteDown": DOWN_SECONDS + 75,
                 "PostgresNoLeader": 30 + 10 + 15, "RedisNoMaster": 10 + 15, "PostgresPromoteByHand": 30 + 10 + 15,
                 "PostgresWriteRouteDown": 30}
DELIVERY_SECONDS = 30
# Faults that begin within about five minutes may count as one event, which sends one page.
SECONDS_BETWEEN_EVENTS = 330
# A failback waits for a quiet hour, by which the returned host's Prometheus has found its own site down.
SECONDS_TO_JUDGE_OWN_SITE = 210
# The outages of several days are within one hour here, so they add up from the fourth on (alerts/METHOD.md).
REPEATED_OUTAGES = {"SiteOftenDown", "SiteRequestsFail"}
OUTAGES_IF_REPEATED = 4
MISTYPED_ADDRESS = "198.51.100.2"
REDIS_NODES = ("redis-master", "redis-replica-1", "redis-replica-2")


@dataclass
class Page:
    at: float
    name: str

    def __str__(self):
        return f"{self.name} of {time.strftime('%X', time.localtime(self.at))}"


def pages_in(messages):
    """Alertmanager lists an open alert again whenever another one of its group begins or ends. That is no new page."""
    pages, open_alerts = [], set()
    for message in messages:
        if message.receiver != "page":
            continue
        new = [alert for alert in message.firing if alert["fingerprint"] not in open_alerts]
        ended = {alert["fingerprint"] for alert in message.alerts if alert["status"] == "resolved"}
        is_repeat = not new and not ended
        pages += [Page(at=message.at, name=alert["alertname"]) for alert in (message.firing if is_repeat else new)]
        open_alerts = (open_alerts | {alert["fingerprint"] for alert in new}) - ended
    return pages


class DaysAfter(Day):
    """`failures` lists what the suite did wrong, so that one missing page does not keep the other outages from being tried."""

    def __init__(self, world):
        super().__init__(world)
        self.failures = []
        self._faults = []  # The beginning and the cure of each.

    def expect(self, condition, failure):
        if not condition:
            log("FAILED: " + failure)
            self.failures.append(failure)

    def messages(self):
        return [message for message in self.world.messages if message.at > self.began]

    def pages(self, name, since):
        return [page for page in pages_in(self.messages()) if page.name == name and page.at > since]

    def open_pages(self):
        return {alert["alertname"] for alert in list(self.world.open_pages.values())}

    @contextmanager
    def fault(self, event):
        """The block causes the fault and cures it."""
        began = log(event)
        yield
        self._faults.append((began, log("the fault is over")))

    def expect_page(self, name):
        """The fault has just begun."""
        began = time.time()
        seconds = USUAL_SECONDS[name] + DELIVERY_SECONDS + SECONDS_OF_DOUBT
        try:
            until("it pages", lambda: self.pages(name, since=began), seconds)
            log(f"{name} has paged after {time.time() - began:.0f} s")
        except TimeoutError:
            active = {f"{one['alertname']} {one['alertstate']}" for one in self.cloud.query('ALERTS{priority=~"P0|P1"}')}
            self.expect(False, f"{name} has not paged within {seconds} s, and the cloud's Prometheus has {sorted(active)}")

    def expect_end(self, *names):
        with suppress(TimeoutError):
            until("they are resolved", lambda: self.open_pages().isdisjoint(names), SECONDS_TO_RESOLVE["page"])
        left = self.open_pages().intersection(names)
        self.expect(not left, f"a page has outlasted its fault: {left}")

    def take_over(self):
        with self.fault("the first site is lost for days"):
            self.lose_power()
            paged = time.time()
            self.promote()
            self.await_service(self.cloud)
        self.expect_end("PostgresPromoteByHand")
        self.let_alerts_ripen(max(0, paged + SECONDS_BETWEEN_EVENTS - time.time()))

    def mistype_record(self):
        with self.fault("the owner mistypes the record"):
            self.world.set_record(MISTYPED_ADDRESS)
            until("the resolver's cache has expired", lambda: resolve(RESOLVER, PUBLIC_NAME) == MISTYPED_ADDRESS, 90)
            self.expect_page("SiteUnreachable")
            self.world.set_record(PUBLIC_ADDRESSES["cloud"])
            self.await_service(self.cloud)
        self.expect_end("SiteUnreachable")

    def stop_backend(self):
        with self.fault("the cloud's backend stops"):
            self.cloud.project("stop", "backend")
            self.expect_page("SitesDown")
            self.cloud.project("start", "backend")
            self.await_service()
        self.expect_end("SitesDown")

    def kill_database(self):
        with self.fault("the only PostgreSQL dies"):
            self.cloud.project("kill", "postgres-primary")
            self.expect_page("PostgresNoLeader")
            self.cloud.project("start", "postgres-primary")
            self.await_service()
        self.expect_end("PostgresNoLeader")

    def return_to_first_site(self):
        self.returned = time.time()
        self.boot_unplugged()
        self.reconnect()
        self.start_monitoring()
        started = time.time()
        self.rejoin()
        self.let_alerts_ripen(max(0, started + SECONDS_TO_JUDGE_OWN_SITE - time.time()))
        has_ended = any((alert["alertname"], alert["status"]) == ("SiteDown", "resolved")
                        for message in self.messages() for alert in message.alerts)
        self.expect(not has_ended, "SiteDown was resolved while its site was lost")
        self.fail_back()
        self.expect_end("SiteDown", "SitesDown")

    def deploy_password(self, old, new):
        replace_in(self.home.home / "project/conf/backend.py", f"password={old}", f"password={new}")
        self.home.project("restart", "backend")

    def break_backend_beside_stopped_cache(self):
        with self.fault("the standby's Redis stops"):
            self.cloud.project("stop", *REDIS_NODES)
            self.expect_page("RedisNoMaster")
            priorities = {one["priority"] for one in list(self.world.open_pages.values()) if one["alertname"] == "RedisNoMaster"}
            self.expect(priorities == {"P0"}, f"RedisNoMaster has the priorities {priorities}")
            self.check_pages_on_lost_site()  # A late page on the failback has arrived by now.
            with self.fault("the active site's backend gets a wrong database password"):
                self.deploy_password("owner-secret", "mistyped")
                self.expect_page("SiteDown")
                self.deploy_password("mistyped", "owner-secret")
                self.await_service(self.home)
            self.cloud.project("start", *REDIS_NODES)
        self.expect_end("RedisNoMaster", "SiteDown")

    def check_pages_on_lost_site(self):
        site_down = self.pages("SiteDown", since=self.lost)
        self.expect(len(site_down) == 1, f"expected one page on the lost site, and received {list(map(str, site_down))}")
        self.expect(not self.pages("SitesDown", since=self.returned), "SitesDown paged during the failback")

    def check_pages(self):
        """A fault may send a second page, but none after its cure. The failback is no fault."""
        pages = pages_in(self.messages())
        print("  the pages:", ", ".join(map(str, pages)))
        for page in pages:
            outages = sum(begin < page.at for begin, _ in self.user.outages())
            adds_up = page.name in REPEATED_OUTAGES and outages >= OUTAGES_IF_REPEATED
            has_fault = any(began < page.at < cured for began, cured in self._faults)
            self.expect(has_fault or adds_up, f"the page {page} arrived without its fault")
        left = self.open_pages() - REPEATED_OUTAGES
        self.expect(not left, f"these pages are still open: {left}")


def days_after(world):
    """While the first site is lost, the DNS record, the backend and the database fail. Later the backend fails beside a stopped cache."""
    days = DaysAfter(world)
    days.take_over()
    days.mistype_record()
    days.stop_backend()
    days.kill_database()
    days.return_to_first_site()
    days.break_backend_beside_stopped_cache()
    for client in (days.user, days.leader_count):
        client.stop()
    days.check_pages()
    assert not days.failures, "\n".join(["", *days.failures])
