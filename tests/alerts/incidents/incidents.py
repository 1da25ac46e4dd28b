"""The recorded incidents, and the pages that each of them must send."""
import bisect
import gzip
import pathlib
import time
from typing import NamedTuple, Optional

HERE = pathlib.Path(__file__).resolve().parent


class Page(NamedTuple):
    """An expected page: its alert, which is empty if it has several, and a pattern that its text contains.

    For a P0, `patience` is the seconds that the rule waits before it fires, and `fault` is the time of the failure.
    `may_follow` is one of its alerts that may have been sent alone just before. The patience then applies to that page.
    """
    alert: str
    words: str
    patience: Optional[float] = None
    fault: float = 0
    may_follow: Optional[str] = None


class Part(NamedTuple):
    """One recording of an incident, from `folder`.

    It starts `later` seconds into the incident and is replayed up to `until`. After that, all values stay constant.
    Series that start with `without` are omitted. `more` is an additional series whose value is always 1.
    """
    folder: str
    later: float = 0
    until: float = float("inf")
    without: str = "none"
    more: str = "none"


# The lab's two sites share one etcd, which survives the failure. The Redis exporter was not configured with sites.
LOST = Part("lost-site", without="postgres_ha_etcd_", more=(
    'redis_sentinel_node_site_info{master_name="mymaster",node="127.0.0.1:29905",target_site="on-premise"}'))
SITE_DOWN = Page("SiteDown", "on-premise: down", 15)
# With the default objective of 15 s, SiteDown can be due before a scrape has brought the database's verdict, and does not wait for it.
LOSS_AND_PROMOTION = Page("", "(?=.*on-premise: down)(?=.*no automatic failover; promote pgc1)", 15, may_follow="SiteDown")
PROMOTION = Page("PostgresPromoteByHand", "no automatic failover; promote pgc1")
WRITES_LOST = Page("PostgresDataLost", "of WAL was lost")
NO_MASTER = Page("RedisNoMaster", "no writable master")
BACKUP_FAILED = Page("BackupFailed", "orders: the last backup failed")
EXPECTED = {
    "leader-killed": [Page("PostgresNoFailoverCandidate", "no standby on site on-premise can be promoted")],
    "etcd-majority-lost": [Page("PostgresNoLeader", "etcd has lost its majority", 55, 11)],
    "standby-frozen": [Page("PostgresReplicationLag", "pgc1")],
    "password-rotated": [Page("PostgresNobodyLooking", "denied")],
    "redis-master-killed": [],
    "redis-disk-full": [Page("RedisAofWriteFailing", "cannot write its append-only file")],
    "pihole-down": [],
    "piholes-down": [Page("PiholesDown", "pihole2 pihole3")],
    "exporters-stopped": [Page("", "pihole: no exporter responds[.] site-probe: no exporter responds")],
    "backup-failed": [BACKUP_FAILED],
    # The Redis exporter does not know the sites, so its page is a separate one. The promotion proves that writes were lost.
    "lost-site": [LOSS_AND_PROMOTION, NO_MASTER, WRITES_LOST],
    # One resolver never leaves the lost site, so its clients are still not served after the site's RTO.
    "lost-site-for-good": [LOSS_AND_PROMOTION, NO_MASTER, Page("SiteClientsNotServed", "pinned: clients of this resolver")],
    # Failures that are unrelated to the site still page.
    "lost-site-and-more": [LOSS_AND_PROMOTION, NO_MASTER, WRITES_LOST, BACKUP_FAILED, Page("PiholesDown", "pihole2 pihole3")],
    # The database on that site stays up, but loses its standby.
    "site-and-standby": [SITE_DOWN, Page("PostgresNoFailoverCandidate", "no standby on site on-premise can be promoted")],
    "site-and-redis": [SITE_DOWN],
    "site-back": [SITE_DOWN],
    # The provider sends the users back to the site before it can serve them, which is a second outage.
    "site-back-unready": [SITE_DOWN, Page("SiteUnreachable", "Users are sent to on-premise")],
    "site-twice": [SITE_DOWN, SITE_DOWN._replace(fault=480)],
    # SitesDown ends when one site returns, and SiteDown then reports the other.
    "both-sites-one-back": [Page("SitesDown", "No site serves the public name", 15), SITE_DOWN._replace(patience=None)],
    "second-site-lost": [SITE_DOWN, Page("SitesDown", "No site serves the public name", 15, 240)],
}
# All the tickets that these incidents open. A new alert must not add one to an ordinary failover unnoticed.
TICKETS = {
    "leader-killed": {"PostgresFailover", "PostgresReadRouteDown"},
    "etcd-majority-lost": {"PostgresRtoMissed"},
    "redis-master-killed": {"RedisFailover", "RedisReplicaMissing"},
}
# Without the suite's route, each critical alert is a page of its own. Incidents that PLAIN_ROUTE omits send the same pages as above.
SITE_LOST = ["SiteDown", "PostgresPromoteByHand", "RedisNoMaster"]
PLAIN_ROUTE = {
    "exporters-stopped": ["PiholeNoExporter", "SiteNoExporter"],
    "lost-site": [*SITE_LOST, "PostgresDataLost"],
    "lost-site-for-good": [*SITE_LOST, "SiteClientsNotServed"],
    "lost-site-and-more": [*SITE_LOST, "PostgresDataLost", "BackupFailed", "PiholesDown"],
}
# These incidents combine several recordings, or use only a part of one.
PARTS = {
    "lost-site": [LOST],
    "lost-site-for-good": [LOST._replace(until=110)],
    "lost-site-and-more": [LOST, Part("backup-failed", 100), Part("piholes-down", 100)],
    "site-and-standby": [Part("site-back-unready", until=110), Part("leader-killed", 100)],
    "site-back-unready": [Part("site-back-unready", until=540)],
    # The exporter has survived, so it is not on the lost site, which its configuration names.
    "standby-site-lost": [Part("standby-site-lost", without="site_observer_info")],
    "site-and-redis": [Part("site-back"), Part("redis-master-killed")],
}
SEQUENCES = {"lost-site-for-good", "lost-site-and-more", "site-and-standby", "site-and-redis", "site-back",
             "site-back-unready", "site-twice", "both-sites-one-back", "second-site-lost"}


def exporter_of(recording: pathlib.Path) -> str:
    return recording.name.partition(".")[0]


class Recording:
    """The metrics that an exporter served during an incident, indexed by seconds since the fault."""

    def __init__(self, path: pathlib.Path, part: Part = Part("")) -> None:
        self.later, self.end_s, self.times = part.later, 0.0, list[float]()
        self.pages: list[dict[str, float]] = []
        content = gzip.decompress(path.read_bytes()) if path.suffix == ".gz" else path.read_bytes()
        for line in content.decode().splitlines():
            series, _, value = line.rpartition(" ")
            if series == "at":
                self.end_s = float(value)
            if self.end_s > part.until or series.startswith(part.without):
                continue
            if series == "at":
                self.times.append(float(value))
                self.pages.append(dict(self.pages[-1]) if self.pages else {})
            elif value == "gone":
                del self.pages[-1][series]
            else:
                self.pages[-1][series] = float(value)
        if part.more.startswith(exporter_of(path).replace("-", "_")):
            for page in self.pages:
                page[part.more] = 1

    def at(self, since_fault: float, fault: float, pace: float = 1, until: float = float("inf")) -> dict[str, float]:
        """Returns the series at `since_fault`, on a clock that reads `fault` at the fault and runs `pace` times slower
        than the incident. Series that only track the passage of time are not recorded, and are added here. All others stay as they
        were at `until`."""
        fault, since_fault = fault + self.later / pace, since_fault - self.later
        now, shown = fault + since_fault / pace, {}
        for series, value in self.pages[max(0, bisect.bisect(self.times, min(since_fault, until)) - 1)].items():
            name = series.partition("{")[0]
            if name.endswith(("_timestamp_seconds", "_start_time_seconds")):
                value = fault + value / pace
            elif name.endswith(("_seconds", "_seconds_total")):
                value /= pace
            if name == "ha_open_outage_start_timestamp_seconds":
                shown[series.replace("start_timestamp_", "")] = now - value
            if name == "process_start_time_seconds":
                shown |= {"sentinel_exporter_start_time_seconds": value, "sentinel_exporter_time_seconds": now}
            shown[series] = value
        return shown

    def show(self, fault: float, pace: float) -> str:
        """Returns the exporter's current metrics page, for a replay that runs `pace` times as fast as the incident."""
        return "".join(f"{series} {value!r}\n" for series, value in self.at((time.time() - fault) * pace, fault, pace).items())


def paths_of(incident: str) -> dict[str, tuple[pathlib.Path, Part]]:
    """Returns the file of each exporter's recording, and the part of it that the incident has."""
    return {exporter_of(path): (path, part) for part in PARTS.get(incident, [Part(incident)])
            for path in sorted((HERE / "recorded" / part.folder).glob("*.txt.gz"))}


def recordings_of(incident: str) -> dict[str, Recording]:
    """Returns the recordings of the incident by exporter."""
    return {exporter: Recording(path, part) for exporter, (path, part) in paths_of(incident).items()}
