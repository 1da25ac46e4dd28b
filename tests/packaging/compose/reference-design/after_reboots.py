"""The outages that follow a reboot. Neither its silence nor the restart of Alertmanager may hide them."""
import re
import time

from days_after import DaysAfter, pages_in
from phases import eventually
from silences import end_silence, set_silence
from worst_day import MEMBERS

SECONDS_OFF = 80


class AfterReboots(DaysAfter):
    def lose_database_after_planned_reboot(self):
        self.home.disable_proxy_retries()
        silence = set_silence(self.world, "SiteDown")
        with self.fault("the active host reboots as the manual says"):
            self.home.host.reboot()
            end_silence(self.world, silence)
            self.await_service(self.home)
            eventually("the standbys stream", self.world.standbys_stream, 180)
        pages = list(map(str, pages_in(self.messages())))
        self.expect(not pages, f"the reboot has paged: {pages}")
        with self.fault("both members die"):
            leader = re.search(r"(postgres-\w+).*Leader", self.home.members())[1]
            self.home.project("kill", *MEMBERS)
            self.expect_page("PostgresPromoteByHand")
            self.home.project("start", leader)  # The standby could win the race without the last commits.
            eventually("it accepts writes", lambda: self.home.sql("select 1 where not pg_is_in_recovery()"), 180)
            self.home.project("start", *MEMBERS)
            # Even without retries, HAProxy can leave the cloud's WAL receiver hanging while it connects to a member that has vanished.
            self.home.project("restart", "postgres-haproxy")
            eventually("the standbys stream", self.world.standbys_stream, 300)
            self.await_service(self.home)
        self.expect_end("PostgresPromoteByHand")
        self.world.notifications.clear()

    def freeze_proxy(self):
        self.cloud.project("exec", "postgres-haproxy", "sh", "-c", "kill -STOP $(pidof haproxy)")
        self.expect_page("PostgresWriteRouteDown")

    def lose_proxy_twice(self):
        with self.fault("the cloud's HAProxy hangs, and the owner reboots the only host"):
            self.freeze_proxy()
            self.cloud.host.shut_down()
            time.sleep(SECONDS_OFF)
            self.cloud.host.boot()
            eventually("users are served again", lambda: self.await_service(self.cloud) is None, 300)
        self.let_alerts_ripen(60)
        eventually("the first alert is over", lambda: "PostgresWriteRouteDown" not in self.cloud.firing(), 300)
        with self.fault("it hangs again"):
            self.freeze_proxy()


def after_reboots(world):
    """The database dies after a planned reboot. After a takeover, a reboot cures a fault, which then returns."""
    days = AfterReboots(world)
    days.lose_database_after_planned_reboot()
    days.take_over()
    days.lose_proxy_twice()
    for client in (days.user, days.leader_count):
        client.stop()
    assert not days.failures, "\n".join(["", *days.failures])
