"""The routine work and the small faults of a month, within an hour. Only three of them may page the owner."""
import html
import pathlib
import re
import shutil
import time
import traceback
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from typing import Callable

from phases import EVENTS, await_quiet, check_page_on_lost_site, eventually, has_reported_dns_move
from recording import SECONDS_BEFORE, record
from rig.client import Client
from rig.distance import Distance
from rig.waiting import http, until
from silences import end_silence, set_silence
from user import User
from world import LOGS, SECONDS_OF_DOUBT, log

RTO_SECONDS = 300
# Alertmanager waits a minute before it sends a ticket, so a scenario lasts until its alerts have not changed for longer.
SECONDS_OF_QUIET = 70
# Some rules begin only when an outage has ended, or when an exporter has run for a while.
SECONDS_AFTER_FAULT = 120
# A page keeps firing for a few minutes after its fault. The end of a ticket waits up to five more in Alertmanager.
SECONDS_TO_RESOLVE = {"page": 240, "ticket": 540}
DNS_TICKET = "SiteProviderCheckMisleads"
BLAME_OF_STANDBY = re.compile(r"(?i)(?<!link to )site cloud is down|repair (site )?cloud|because cloud still passes")


@dataclass
class Scenario:
    act: Callable[["Episode"], None]
    page: str = ""  # A pattern for the names and summaries in its only page.
    events: tuple[str, ...] = ()  # The tickets on past events that are true of it.
    may_move_users: bool = False
    stops_standby: bool = False

    @property
    def name(self):
        return self.act.__name__


def open_alerts(messages, receiver):
    """Returns the names of the alerts whose end this receiver has not received."""
    last = {alert["fingerprint"]: alert for message in messages if message.receiver == receiver for alert in message.alerts}
    return {alert["alertname"] for alert in last.values() if alert["status"] == "firing"}


class Episode:
    """One scenario, from its fault to its last resolution. `failures` lists what the suite did wrong."""

    def __init__(self, world, user, scenario):
        self.world, self.user, self.scenario = world, user, scenario
        self.home, self.cloud = world.sites
        self.failures = []
        self._started = self.began = self.ended = time.time()
        self.folder = pathlib.Path(LOGS, scenario.name)
        self._first_message = len(world.messages)
        self._first_leader = self._leader()
        self._service_pages = []

    @property
    def messages(self):
        return self.world.messages[self._first_message:]

    def pages(self):
        return [message for message in self.messages if message.receiver == "page" and message.firing]

    def outages(self):
        """Returns the length of each, as the user saw it."""
        return [round(end - begin) for begin, end in self.user.outages() if end > self.began]

    def expect(self, condition, failure):
        if not condition:
            log("FAILED: " + failure)
            self.failures.append(failure)

    @contextmanager
    def fault(self, beginning, end):
        self.began = log(beginning)
        try:
            yield
        finally:
            self.ended = log(end)

    def live(self):
        shutil.rmtree(self.folder, ignore_errors=True)
        self.folder.mkdir(parents=True)
        readers = [Client(lambda _, site=site: self._read_service_page(site), interval_seconds=10) for site in self.world.sites]
        self._attempt(lambda: self.scenario.act(self))
        for step in (self._await_recovery, self._await_resolutions, self._await_quiet, self._await_event_tickets):
            self._attempt(step)
        for reader in readers:
            reader.stop()
        for site in self.world.sites:
            self._attempt(lambda: record(site, self.folder, self.began, self.ended))
        for step in (self._check_pages, self._check_truth, self._check_service_pages, self._check_writes):
            self._attempt(step)

    def _attempt(self, step):
        try:
            step()
        except Exception as error:
            traceback.print_exc()
            self.expect(False, repr(error))

    def _leader(self):
        return eventually("there is a leader", lambda: re.search(r"(postgres-\w+).*Leader", self.home.members()), 60)[1]

    def _read_service_page(self, site):
        page = http(f"http://{site.address}:10061/service", seconds=8)
        text = " ".join(html.unescape(re.sub(r"(?s)<(style|script).*?</\1>|<.*?>", " ", page)).split())
        self._service_pages.append((site.name, text))
        with open(self.folder / f"service-{site.name}.log", "a") as file:
            print(time.strftime("%X"), text, file=file)

    def _await_recovery(self):
        until("users write to the active site", lambda: not self.world.sends_users_to(self.cloud) and self.user.is_steady(5), 300, pause=2)
        eventually("the standbys stream", self.world.standbys_stream, 180)
        log("the system has recovered")

    def _unresolved(self, receiver):
        return open_alerts(self.messages, receiver) - EVENTS

    def _await_resolutions(self):
        recovered = time.time()
        for receiver, seconds in SECONDS_TO_RESOLVE.items():
            with suppress(TimeoutError):
                eventually("all are resolved", lambda: not self._unresolved(receiver), recovered + seconds - time.time())
            self.expect(not self._unresolved(receiver), f"a {receiver} has outlasted its fault: {self._unresolved(receiver)}")

    def _await_event_tickets(self):
        """A page holds them back at first, even a silenced one, and Alertmanager tries again only five minutes later."""
        events = f'ALERTS{{alertname=~"{"|".join(EVENTS - {"MonthBudgetBurning"})}",alertstate="firing",priority="P2"}}'

        def have_arrived():
            firing = {alert["alertname"] for site in self.world.sites for alert in site.query(events)}
            missing = firing - open_alerts(self.world.messages, "ticket")
            assert not missing, missing
            return True

        eventually("each event has its ticket", have_arrived, 360)
        if max(self.outages(), default=0) > RTO_SECONDS + SECONDS_OF_DOUBT:
            eventually("a ticket reports the missed objective", lambda: any(
                alert["alertname"] == "SiteRtoMissed" for message in self.messages for alert in message.firing), 360)

    def _await_quiet(self):
        """An alert that is pending now, or waits in Alertmanager, also belongs to this scenario."""
        recent = f"[{SECONDS_OF_QUIET}s]"
        alerts = 'ALERTS{priority=~"P0|P1|P2",alertname!="MonthBudgetBurning"}'
        old_events = f'ALERTS{{alertname=~"{"|".join(EVENTS)}",alertstate="firing"}} offset {SECONDS_OF_QUIET}s'
        left_over = f'ALERTS{{alertstate="firing"}} @ {self._started:.0f}'  # An earlier scenario has failed for these.

        def is_quiet(site):
            active = site.query(f"last_over_time({alerts}{recent}) unless {old_events} unless {left_over}")
            assert not active, (site.name, {one["alertname"] for one in active})
            return site.query(f'count(min_over_time(up{{job=~"sentinel-.*",job!="sentinel-node"}}{recent}) == 1) == 9')

        eventually("all exporters are up, and no alert is active", lambda: (
            time.time() > self.ended + SECONDS_AFTER_FAULT and all(map(is_quiet, self.world.sites))), 300)

    def _check_pages(self):
        texts = [" | ".join(f"{alert['alertname']}: {alert['summary']}" for alert in page.firing) for page in self.pages()]
        if self.scenario.page:
            self.expect(len(texts) == 1 and re.fullmatch(self.scenario.page, texts[0]), f"expected one page, and received {texts}")
        else:
            self.expect(not texts, f"expected no page, and received {texts}")

    def _true_events(self):
        events = {"MonthBudgetBurning", *self.scenario.events}  # The month's outages are within one hour.
        if max(self.outages(), default=0) > RTO_SECONDS - SECONDS_OF_DOUBT:
            events.add("SiteRtoMissed")
        if self._leader() != self._first_leader:
            events.add("PostgresFailover")
        return events

    def _repeats_event(self, alert):
        """An event is an alert for an hour, so a host that returns within the month may send an earlier scenario's ticket again.
        If the first one came during its outage, the repeat has the final duration."""
        def event(one):
            return re.sub(r"at least [^,]+", "", one["summary"])

        earlier = {event(one) for message in self.world.messages[:self._first_message] for one in message.firing}
        return alert["alertname"] in EVENTS and event(alert) in earlier

    def _check_truth(self):
        events = self._true_events()
        for message in self.messages:
            for alert in message.firing:
                name = alert["alertname"]
                what = f"the {message.receiver} {name} of {time.strftime('%X', time.localtime(message.at))}"
                if message.receiver == "page":
                    self.expect(self.began < message.at < self.ended, f"{what} arrived without its fault")
                elif name == DNS_TICKET and self.scenario.may_move_users:
                    # DNS lags behind the host, so this fault may begin and end after the host's return.
                    self.expect(message.were_users_moved, f"{what} arrived while DNS led to the active site")
                else:
                    self.expect(name in events or self._repeats_event(alert), f"{what} is not needed")

    def _check_service_pages(self):
        for site in self.world.sites:
            texts = [text for name, text in self._service_pages if name == site.name]
            self.expect(texts, f"/service in {site.name} never responded")
            blame = {found[0] for text in texts for found in BLAME_OF_STANDBY.finditer(text)}
            self.expect(self.scenario.stops_standby or not blame, f"/service in {site.name} blamed the standby: {blame}")

    def _check_writes(self):
        print(f"  the user's outages in seconds: {self.outages()}")
        missing = [attempt.number for attempt in self.user.missing_writes() if attempt.wall > self.began]
        self.expect(not missing, f"confirmed writes are lost: {missing}")


def replace_image(site, name):
    """The hosts reach no registry, so a new label stands for a pulled or rebuilt image."""
    site.host.run("sh", "-ec", f"id=$(docker create {name} true); docker commit -c 'LABEL release={time.time():.0f}' $id {name}; docker rm -v $id")


def switch_off(episode, site, seconds):
    with episode.fault(f"{site.name} shuts down", f"{site.name} boots"):
        site.host.shut_down()
        time.sleep(seconds)
    site.host.boot()


def disconnect_home(episode, seconds):
    """The host keeps its LAN, with the Pi-holes."""
    lan = [episode.home.machine, *(pihole.machine for pihole in episode.world.piholes)]
    with episode.fault("the connection drops", "the connection is back"), episode.world.network.cut_off(lan):
        time.sleep(seconds)


def stack_update(episode):
    """A new image recreates the whole project on-premise."""
    replace_image(episode.home, "reference-servers")
    with episode.fault("the update begins", "the update has ended"):
        episode.home.project("up", "-d")


def cloud_reboot(episode):
    """The cloud host reboots as the manual says, and is off for 45 s."""
    silence = set_silence(episode.world, "SiteStandbyNotReady")
    switch_off(episode, episode.cloud, 45)
    end_silence(episode.world, silence)


def internet_drop(episode):
    """The active site loses its Internet connection for four minutes, and DNS moves the users to the unpromoted standby."""
    disconnect_home(episode, 240)

    def has_reported_dns():
        return has_reported_dns_move([alert for message in episode.messages for alert in message.firing], {DNS_TICKET})

    until("the ticket arrives, or DNS returns", lambda: has_reported_dns() or not episode.world.sends_users_to(episode.cloud), 300, pause=2)
    episode.expect(has_reported_dns(), "no ticket said that DNS had moved the users")
    check_page_on_lost_site(episode.world, episode.began)


def home_reboot(episode):
    """The on-premise host reboots as the manual says, and is off for two minutes."""
    silence = set_silence(episode.world, "SiteDown")
    switch_off(episode, episode.home, 120)
    end_silence(episode.world, silence)


def monitoring_upgrade(episode):
    """The suite is upgraded as the manual says, on one host after the other."""
    with episode.fault("the upgrade begins", "the upgrade has ended"):
        for site in episode.world.sites:
            replace_image(site, "sentinel-exporters")
            site.type("./check\ndocker compose up -d --force-recreate")


def cloud_off(episode):
    """The cloud host is off for ten minutes, without a silence."""
    switch_off(episode, episode.cloud, 600)


def backup_fails_once(episode):
    """The backup job fails because the bucket's container is being restarted. The owner runs it again after the page."""
    with episode.fault("the backup fails", "the backup has succeeded"):
        episode.home.project("stop", "minio")
        with suppress(RuntimeError):
            episode.world.back_up()
        episode.home.project("start", "minio")
        with suppress(TimeoutError):  # The missing page is reported with the others.
            until("it pages", episode.pages, 180)
        eventually("the backup succeeds", episode.world.back_up, 60)


def router_restart(episode):
    """The router of the active site restarts, which takes 50 s."""
    disconnect_home(episode, 50)


# Four of these interrupt the users, and outages within an hour add up (alerts/METHOD.md), which those of a real month would not.
# This order keeps the four within 40 minutes, and the last one ten minutes behind the long ones.
SCENARIOS = [
    Scenario(cloud_off, page=r"SiteStandbyNotReady: cloud: [^|]*does not respond[^|]*", stops_standby=True),
    Scenario(stack_update, events=("RedisRtoMissed",)),
    Scenario(internet_drop, page=r".*SiteDown: on-premise.*", may_move_users=True),
    # Only here the leader itself is off for longer than its objective.
    Scenario(home_reboot, events=("PostgresRtoMissed", "RedisRtoMissed"), may_move_users=True),
    Scenario(monitoring_upgrade),
    Scenario(cloud_reboot, stops_standby=True),
    Scenario(backup_fails_once, page=r"BackupFailed: postgres: [^|]*"),
    Scenario(router_restart),
]


def ordinary_month(world, scenarios=SCENARIOS):
    """Each notification is needed, is true when it arrives, and ends with its fault."""
    world.network.link.set(Distance(round_trip_ms=30))
    world.on_premise.disable_proxy_retries()
    user = User(world.on_premise)
    await_quiet(world)
    eventually("the recordings have their beginning", lambda: world.cloud.query(
        f"count(sentinel_exporter_build_info offset {SECONDS_BEFORE}s) == 9"))
    episodes = []
    for scenario in scenarios:
        log(f"{scenario.name}: {scenario.act.__doc__}")
        episodes.append(Episode(world, user, scenario))
        episodes[-1].live()
    user.stop()
    pages = len(episodes[0].pages())  # An episode has all messages since its beginning.
    print(f"  {pages} pages; {len(user.missing_writes())} of {len(user.taken())} confirmed writes are lost")
    failures = [f"{episode.scenario.name}: {failure}" for episode in episodes for failure in episode.failures]
    assert not failures, "\n".join(["", *failures])
    assert pages == sum(bool(scenario.page) for scenario in scenarios)
    assert not user.missing_writes()
