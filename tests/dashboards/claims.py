"""What each panel shows in a situation. Each claim first says which promises of the panel it tests, for the failure message.

A row is written as its cells, such as "billing | DOWN<red>". `*` stands for any text within a cell or a bar, and `...` for any
text. A timeline's row lists its bars and gaps with their seconds. A graph's row has the last value of a line.
"""
import dataclasses
import re

from scenario import R1, R2, R3


@dataclasses.dataclass
class Claim:
    about: str
    moment: str  # A key of truth.TILES or of situations.SITUATIONS.
    rows: tuple
    only: bool  # The panel has no other rows, and has these in this order.
    span: int = None
    chosen: dict = None
    ahead: int = 0  # The range ends so many seconds in the future.
    is_absolute: bool = False  # The range is given by two dates, as after zooming.

    def view(self):
        return {"span": self.span, "chosen": self.chosen, "ahead": self.ahead, "is_absolute": self.is_absolute}

    def holds(self, rows):
        any_text = r"(?:[^,|]|, (?=\d))*"  # A comma separates bars, unless it is part of "12 hours, 7 minutes".
        patterns = [re.escape(row).replace(r"\.\.\.", ".*").replace(r"\*", any_text) for row in self.rows]
        if self.only:
            return len(rows) == len(patterns) and all(map(re.fullmatch, patterns, rows))
        return all(any(re.fullmatch(pattern, row) for row in rows) for pattern in patterns)


def has(about, moment, *rows, **view):
    return Claim(about, moment, rows, False, **view)


def only(about, moment, *rows, **view):
    return dataclasses.replace(has(about, moment, *rows, **view), only=True)


WELL, DEAD_LEADER, LOST_SITE = "all is well", "the leader of PostgreSQL is dead", "a site is lost"
FAILED_OVER, REDIS_FAILED_OVER = "two minutes after a failover of PostgreSQL", "two minutes after a failover of Redis"
MOVED, BLIND, FAULTS = "two minutes after the other site took over", "exporters are dead", "small faults"
NO_FILTER, NO_BACKUP, LAG = "a Pi-hole does not filter", "a backup has failed", "a standby falls behind"
HIDDEN = "hidden faults"
UP = "UP<green> *"
TODAY = {"span": 86400, "ahead": 86400 - 43800}  # A situation's moment is 12:10.
LONG_RANGES = [{"span": days * 86400, "ahead": 2 * 86400} for days in (7, 31, 365)]  # Like This week, month and year.


def outages_appear_once(postgres, redis):
    """An outage is either red, or orange for one step."""
    quote = "Orange: an outage was too short for this resolution"
    return [
        *(has(quote, moment, f"{postgres} | {UP}, brief outage<orange> 15s, {UP}", f"{redis} | {UP}, DOWN<red> {red}s, {UP}", span=900)
          for moment, red in (("brief outages", 45), ("brief outages, a scrape a minute", 60), ("brief outages, two exporters", 45))),
        has("", "broken link", f"{postgres} | {UP}", span=900),
        # Over a week, a step is longer than the outage of 80 s.
        has("", NO_BACKUP, f"{postgres} | {UP}, brief outage<orange> *, {UP}", span=7 * 86400)]


DNS_LOAD = [has("The queries per second that each Pi-hole reports", WELL, "ns1 | 2.40 req/s")]

OVERVIEW = {
    "Overall status": [
        only("The most urgent alert / P0 or P1", LOST_SITE, "* | P0<red>"), only("", NO_FILTER, "* | P1<orange>"),
        only("", FAULTS, "* | P2<yellow>"), only("", WELL, "* | OK<green>"),
        only("", "outage and danger", "* | DOWN<red>"), only("", "defect and note", "* | ATTENTION<yellow>"),
        only("DOWN, UNSTABLE, DEGRADED or ATTENTION", DEAD_LEADER, "* | DOWN<red>"), only("", FAILED_OVER, "* | DEGRADED<orange>"),
        only("", "split brain", "* | DOWN<red>"), only("", "dead routes", "* | DOWN<red>"),
        only("", "dead DNS route", "* | DOWN<red>"), only("", "route without blocking", "* | ATTENTION<yellow>"),
        only("", "often down", "* | UNSTABLE<red>"), only("", "routes often down", "* | UNSTABLE<red>"),
        only("", "often down, disputed", "* | OK<green>"), only("", "failing often", "* | P2<yellow>"),
        only("", "sent to the standby", "* | DOWN<red>"), only("", "blind peer", "* | DOWN<red>"),
        only("", FAULTS, "* | P2<yellow>", **TODAY), only("", "no rules"),
        only("", "DNS of a namesake", "* | DOWN<red>"), only("", "DNS for one observer", "* | OK<green>"),
        only("", "own settings", "* | P1<orange>", chosen={"namespace": ["production"]}),
        only("UNKNOWN: an exporter is down", "dead exporter", "* | UNKNOWN<purple>"),
        only("", "environments", "* | DOWN<red>"), only("", "environments", "* | OK<green>", chosen={"namespace": ["staging"]})],
    "Active alerts": [
        only("Alerts by urgency", LOST_SITE, "P0<red> | PostgresNoLeader | billing | *", "P0<red> | SiteDown | north | *",
             "P1<orange> | BackupFailed | ledger | *"),
        only("DOWN: the outage has not raised", DEAD_LEADER, "DOWN<red> | PostgresNoLeader | billing | 1 minute"),
        only("Soon: the alert is pending", FAILED_OVER, "P1 soon<orange> | PostgresNoFailoverCandidate | billing north | *"),
        has("", "dead routes", "DOWN<red> | RedisWriteRouteDown | sessions | 2 minutes", "DOWN<red> | PiholesDown | vip | 2 minutes"),
        only("", "route without blocking"),
        only("", "DNS of a namesake", "DOWN<red> | PiholesDown | dns | 2 minutes"), only("", "DNS for one observer"),
        only("", "unequal namesakes", "DOWN<red> | PiholesDown | dns | 10 minutes"),
        only("", "own settings", "P1<orange> | SiteCheckDown | api | 5 minutes | staging", "P1 soon<orange> | SiteCheckDown | wiki | ...",
             chosen={"namespace": ["production"]}),
        has("", "early outages", *(f"DOWN<red> | {alert} | {about} | 1 minute" for alert, about in (
            ("PostgresWriteRouteDown", "billing"), ("RedisNoMaster", "sessions"), ("SiteDown", "users"), ("PiholesDown", "dns")))),
        only("", "no data", "UNKNOWN<purple> | The rules are not loaded..."),
        only("", FAULTS, "UNKNOWN<purple> | ...the time range ends in the future. | -", span=7200, ahead=3600, is_absolute=True),
        only("", "expiring certificate", "P2<yellow> | ServerCertificateExpiring | ada:5432 | 5 minutes"),
        only("", "failing often", "P2<yellow> | ServiceFailsOften | dns | 5 minutes"),
        has("", BLIND, "P1<orange> | PiholeNoExporter | dns | *"),
        only("", FAULTS, "P2<yellow> | RedisRtoMissed | sessions | -", "P2<yellow> | BackupCopiesLate | photos | 5 minutes")],
    "Service status": [
        has("The worst service of each kind", "environments", "PostgreSQL | UNKNOWN<purple>", "Redis | DOWN<red>", "Backups | DEGRADED<orange>"),
        has("", "environments", "Redis | DOWN<red>", "Backups | DEGRADED<orange>", chosen={"namespace": ["production"]}),
        has("", "environments", "PostgreSQL | UP<green>", "Redis | UP<green>", "Backups | UP<green>", chosen={"namespace": ["staging"]}),
        has("DOWN: writes / DEGRADED: a site is down", LOST_SITE, "Users | DOWN<red>", "PostgreSQL | DOWN<red>", "Sites | DEGRADED<orange>"),
        has("", "split brain", "PostgreSQL | DOWN<red>", "Redis | DOWN<red>"),
        has("", "sent to the standby", "Users | DOWN<red>", "Sites | DEGRADED<orange>"), has("", "blind peer", "PostgreSQL | DOWN<red>"),
        has("", FAULTS, "Users | UP<green>", "Sites | UP<green>", "Redis | UP<green>"),
        has("", "dead routes", "DNS | DOWN<red>", "Redis | DOWN<red>", "PostgreSQL | UP<green>"),
        has("", "route without blocking", "DNS | ATTENTION<yellow>"),
        has("", "outage and danger", "PostgreSQL | DOWN<red>", "Redis | DEGRADED<orange>"),
        has("ATTENTION: a defect", "defect and note", "PostgreSQL | ATTENTION<yellow>", "Redis | UP<green>"),
        has("", "disputed outage", "PostgreSQL | UP<green>", "Redis | UP<green>"),
        has("UNSTABLE: they fail again", "often down", "Users | UNSTABLE<red>", "DNS | UNSTABLE<red>", "PostgreSQL | UNSTABLE<red>", "Redis | UP<green>"),
        has("", "routes often down", "Users | UP<green>", "DNS | UNSTABLE<red>", "PostgreSQL | UP<green>", "Redis | UNSTABLE<red>"),
        has("", "often down, disputed", "Users | UP<green>", "DNS | UP<green>", "PostgreSQL | UP<green>"),
        has("", "failing often", *(f"{name} | ATTENTION<yellow>" for name in ("Users", "DNS", "PostgreSQL", "Redis"))),
        has("", "namesakes", "DNS | ATTENTION<yellow>", "Backups | DEGRADED<orange>"),
        has("", "DNS of a namesake", "DNS | DOWN<red>"), has("", "DNS for one observer", "DNS | UP<green>"),
        has("UNKNOWN: its exporter is down", BLIND, "DNS | UNKNOWN<purple>"),
        only("", LAG, "Users | *", "Sites | *", "DNS | *", "Redis | UP<green>", "Backups | *", chosen={"scope": ["sessions"]})],
    "Site status": [only("Whether each site serves", LOST_SITE, "north | DOWN<red> | active | 2 minutes", "south | UP | standby | -")],
    "Active database primary": [
        only("The server that accepts writes", WELL, "PostgreSQL billing | UP | ada (north) | UP | -", f"Redis sessions | UP | {R1} (north) | - | -"),
        only("Two rows for one service", "split brain", *(f"{service} | SPLIT BRAIN<red> | {leader} (north) | ..." for service, leader in (
            ("PostgreSQL billing", "ada"), ("PostgreSQL billing", "bob"), ("Redis sessions", R1), ("Redis sessions", R2)))),
        only("", "fresh failover", "PostgreSQL billing | UP | bob (north) | UP | -", "Redis ..."),
        has("", "environments", "PostgreSQL billing | UNKNOWN<purple> | UNKNOWN<purple> | UNKNOWN<purple> | - | production",
            "PostgreSQL billing | UP | ada (north) | UP | - | staging qa", "PostgreSQL billing | UP | bob (north) | UP | - | -"),
        has("", "dead routes", f"Redis sessions | UP | {R1} (north) | DOWN<red> | -"),
        only("NONE: writes fail", DEAD_LEADER, "PostgreSQL billing | DOWN<red> | NONE<red> | DOWN<red> | 1 minute", "Redis ...")],
    "Failover readiness": [
        has("What would follow / MANUAL / Data loss", WELL, "PostgreSQL billing without ada | AUTOMATIC | 20 milliseconds",
            "PostgreSQL billing without north | MANUAL | 600 milliseconds"),
        has("NO: no standby", "same names", "Redis billing without north | NO<red> | -", "PostgreSQL billing without north | MANUAL | *"),
        has("if it is red, the leader has failed", LOST_SITE, "PostgreSQL billing | MANUAL<red> | -"),
        has("", DEAD_LEADER, "PostgreSQL billing | DOWN<red> | -"),
        only("", "one PostgreSQL", "PostgreSQL billing | no standby | -"), only("", "one Redis", "Redis sessions | no standby | -")],
    "Availability history": [
        has("Red: at least one service", FAILED_OVER, f"PostgreSQL | {UP}, DOWN<red> 120s, {UP}", f"Redis | {UP}"),
        has("", "environments", "Redis | DOWN<red> *"),
        has("", "namesakes", f"DNS | {UP}, DOWN<red> *, {UP}", span=1200), has("", "two observers", f"DNS | {UP}", span=1200),
        has("one of them was not monitored", "unseen parts", f"PostgreSQL | {UP}, gap *", f"Redis | {UP}", span=900),
        has("A gap", LOST_SITE, f"DNS | {UP}, gap *, {UP}"), *outages_appear_once("PostgreSQL", "Redis")],
    "DNS health": [
        has("The state of each Pi-hole / Red:", NO_FILTER, "ns1 | up | *", "ns2 | blocking broken<red> | 5 minutes"),
        has("", "rate-limited", "ns1 | router rate-limited<red> | *"),
        has("", "environments", "ns1 | stopped<red> | * | production", "ns1 | up | * | staging qa")],
    "Replication lag": [
        has("How far each standby / Above the dashed line", LAG, "billing bob | 240*", "objective | 10* dashed"),
        has("", "own settings", "objective (production) | 10* dashed", "objective of reports (production) | 300* dashed"),
        has("keeps growing", LOST_SITE, "billing ada | 120*"), only("", "one PostgreSQL"),
        has("", "environments", "billing bob (production) | *", "billing bob (staging qa) | *", "billing bob | *")],
    "Backup status": [
        only("Red: the last run failed / The age", NO_BACKUP, "ledger | FAILED<red> | 12 hours, 7 minutes | *", "photos | OK | 11 hours, 7 minutes | *"),
        has("", "fractions of a second", "ledger | OK | less than a minute | *"),
        has("", "namesakes", "ledger | FAILED<red> | 2 days* | overdue<red>"),
        has("", "replaced exporter", "ledger | UNKNOWN<purple> | * | *hours*"),
        has("overdue", FAULTS, "photos | OK | * | overdue<red>"),
        has("", "environments", "ledger | FAILED<red> | * | * | production", "ledger | OK | * | * | staging qa"),
        only("", "environments", "ledger | OK ...", "photos | OK ...", chosen={"namespace": ["staging"]})],
    "Downtime budget left this month": [
        has("The remaining share", FAILED_OVER, "PostgreSQL | 97%", "Redis | 100%"),
        has("Switchovers do not count", "after the failback", "PostgreSQL | 88%"),
        has("Red: the target was missed", FAULTS, "PostgreSQL | -2%<red>"),
        only("Only monitored time counts", "lost site in a store", "Users | *", "PostgreSQL | *", "Redis | -2%<red>")],
    "Downtime this month": [
        has("The downtime of the worst service", FAILED_OVER, "PostgreSQL | 00:01:20", "Redis | 00:00:00"),
        has("", "fractions of a second", "PostgreSQL | less than a second", "Redis | 00:00:27"),
        only("while it was monitored", "lost site in a store", "Users | 00:00:00", "PostgreSQL | 00:00:00", "Redis | 00:45:38")],
    "PostgreSQL load": [
        only("The client sessions", WELL, "billing sessions | 34"), only("", "one PostgreSQL", "billing sessions | 30"),
        only("", "dead servers", span=15)],
    "Redis load": [
        only("The commands per second", WELL, "sessions | 400 ops/s"), only("", "one Redis", "sessions | 400 ops/s"),
        only("", "dead servers", span=15)],
    "DNS load": DNS_LOAD,
}

FAILOVER = {
    "RTO and RPO": [
        has("The longest outage / Red:", MOVED, "PostgreSQL billing | UP | 00:04:00 | 200%<red> | 2.10 s | 1% | * | *"),
        has("Monitored", MOVED, "PostgreSQL billing | ... | 92%", span=3900),
        has("", MOVED, "Users | UP | 00:02:50 | 57% | ...", chosen={"scope": ["billing"]}),
        has("", "broken link", "PostgreSQL billing | UP | - | - | - | - | 100.000% | *", "Redis sessions | UP | 00:00:08 | 80% | - | - | 99.* | *"),
        has("", "lost after its link", "PostgreSQL billing | UP | 00:00:45 | * | 300 s | * | 9*% | *",
            "Redis sessions | UP | - | - | - | - | 100.000% | *"),
        has("", "absent witness", "PostgreSQL billing | UP | 00:05:50 | * | - | - | 7*% | *", "Redis sessions | UP | 00:10:00 | ..."),
        has("", "brief outages, two exporters", "PostgreSQL billing | UP | 00:00:02 | ...", "Redis sessions | UP | 00:00:45 | ..."),
        has("", "brief outages", "PostgreSQL billing | UP | - | ...", "Redis sessions | UP | 00:00:45 | ...", span=540),
        only("", "one Redis restarted", "Redis sessions | UP | 00:00:27 | no objective | - | - | 9*% | *"),
        only("", "one Redis restarted", "Redis sessions | - | 00:00:27 | no objective | ...", **TODAY),
        only("", "one Redis", "Redis sessions | UP | - | - | - | - | 100.000% | *"),
        only("", "one PostgreSQL restarted", "PostgreSQL billing | UP | 00:01:40 | 83% | ..."),
        has("", "fractions of a second", "PostgreSQL billing | UP | less than a second | 0% | 0.0300 s | ...", "Redis sessions | UP | 00:00:27 | ..."),
        has("", "namesakes", "DNS | UP | 00:05:00 | * | - | - | 7*% | *"), has("", "two observers", "DNS | UP | - | - | - | - | 100.000% | *"),
        has("", "DNS of a namesake", "DNS | DOWN<red> | ..."),
        has("", "rebooted witness", "PostgreSQL billing | UP | 00:01:00 | 50% | ..."),
        has("", "two outages in a step", "PostgreSQL billing | UP | 00:00:40 | 33% | ..."),
        has("", "early outages", "Redis sessions | DOWN<red> | 00:01:00 | 600%<red> | ...", "Users | DOWN<red> | 00:01:00 | 20% | ..."),
        has("", "early outages", "Redis sessions | - | 00:01:00 | 600%<red> | ...", **TODAY),
        has("", "brief outages", "Redis sessions | - | 00:00:45 | 450%<red> | - | - | 9*% | 100%", span=4200, ahead=3600),
        *(has("", "late in the evening", "PostgreSQL billing | - | 00:04:00 | 200%<red> | 2.10 s | ...", "Users | - | 00:02:50 | ...", **view)
          for view in LONG_RANGES),
        has("in the time range", "old failovers", "PostgreSQL billing | UP | - | - | 2 s | ..."),
        has("", "old failovers", "PostgreSQL billing | UP | - | - | - | - | ...", span=3600)],
    "Failover events": [
        only("within the time range / Switchover", "old failovers", "* 10:10:00 | PostgreSQL | billing | bob | ada | switchover<blue> | 00:00:20 | 2 s"),
        only("", "old failovers", span=3600),
        only("", "fractions of a second", "* 12:00:00 | ... | less than a second | 0.0300 s", "* | ... | 00:00:03 | 0.300 s", span=3 * 86400),
        *(only("", "late in the evening", "* 21:00:00 | Redis | ... | - | 400 s", *["..."] * 6, "* 12:21:20 | ... | 00:01:20 | 0.400 s", **view)
          for view in LONG_RANGES),
        only("", "change without outage", "* 12:00:00 | * | * | ada | bob | unobserved<purple> | - | -", "* 11:10:00 | ... | 00:00:09 | 0.900 s"),
        only("Failover: the old leader failed", "fresh failover", "* 12:09:40 | PostgreSQL | billing | ada | bob | failover<orange> | 00:00:02 | *",
             "* 11:10:00 | PostgreSQL | billing | cleo | ada | failover<orange> | 00:00:09 | *"),
        has("", "dead routes", "* 11:10:00 | DNS route | vip | ns1 | ns2 | failover<orange> | ..."),
        has("Unobserved", "late in the evening", f"* | Redis | sessions | {R3} | {R1} | unobserved<purple> | - | *")],
    "Failovers": [
        only("", REDIS_FAILED_OVER, "12:21:20 | PostgreSQL billing | failover from ada to bob", f"12:40:04 | Redis sessions | failover from {R1} to {R2}"),
        only("", "fresh failover", "11:10:00 | * | failover from cleo to ada", "12:09:40 | * | failover from ada to bob"),
        has("", MOVED, "* | Users | failover from north to south"),
        has("", "dead routes", "11:10:00 | DNS route vip | failover from ns1 to ns2"),
        only("", "old failovers", "10:10:00 | * | switchover from bob to ada")],
    "PostgreSQL: phases of the last failover": [
        only("Detect: / Elect: / Promote: / Route:", FAILED_OVER, "detect: billing | 73.0 s*", "elect: billing | 0.5 s*",
             "promote: billing | 2.9 s*", "route: billing | 3.2 s*"),
        only("", "phases of two failovers", "detect: billing | 5.0 s*", "elect: billing | 5.0 s*", "promote: billing | 5.0 s*")],
    "Redis: phases of the last failover": [
        only("Detect: / Agree: / Elect: / Promote: / Announce:", REDIS_FAILED_OVER, "detect: sessions | 3.0 s*", "agree: sessions | 0.1 s*",
             "elect: sessions | 0.3 s*", "promote: sessions | 0.6 s*", "announce: sessions | 0.2 s*")],
    "Leader history": [
        has("The leader of each service / A gap", FAILED_OVER, "billing ada | leader<blue> *, gap 200s", "billing bob | leader<blue> 80s"),
        has("Two bars", "split brain", "billing ada | leader<blue> 900s", "billing bob | leader<blue> 900s", span=900),
        only("the four of each kind", "many clusters", "c1 a | ...", "c1 b | ...", "c4 a | ...", "c5 a | ...", "c6 a | ...", "sessions ...")],
    "Traffic routing": [
        only("The site to which / A gap", MOVED, "north | active<blue> *, gap *", "south | active<blue> *")],
    "Availability history": [
        has("", MOVED, f"Site north | {UP}, DOWN<red> *", f"Clients of phones | {UP}, DOWN<red> 240s, {UP}"),
        has("the four of each kind", "many clusters", "PostgreSQL c1 | ...", "PostgreSQL c6 | ...", f"PostgreSQL c7 | {UP}, gap *"),
        has("", "dead routes", f"Redis write port sessions | {UP}, DOWN<red> *", f"DNS route vip | {UP}, DOWN<red> *", f"Pi-hole ns1 | {UP}"),
        only("Blocked clients have a bar only", "one PostgreSQL restarted", f"PostgreSQL billing | {UP}, DOWN<red> *, {UP}", span=1200),
        has("", "clients were blocked", "Blocked clients of billing | DOWN<red> 150s, gap *", span=1200),
        has("", "namesakes", f"Pi-hole ns1 | {UP}, DOWN<red> *"), has("", "two observers", f"Pi-hole ns1 | {UP}"),
        has("A gap", BLIND, f"DNS | {UP}, gap *"),
        has("", "environments", "Redis sessions (production) | DOWN<red> *", f"Redis sessions (staging qa) | {UP}"),
        *outages_appear_once("PostgreSQL billing", "Redis sessions")],
    "Availability this month": [
        has("Since the first day / excludes switchovers", "after the failback",
            "PostgreSQL billing | 99.483% | 00:05:20 | 39 minutes | 1 second | 1 hour", span=300),
        only("Blocked clients", "one PostgreSQL restarted", "PostgreSQL billing | 99.* | 00:01:40 | ..."),
        has("", "clients were blocked", "Blocked clients of billing | - | 00:02:30 | 42 minutes | ..."),
        has("", "lost site in a store", "Redis sessions | 9* | 00:45:38 | used up<red> | ...", "DNS | - | - | - | - | *"),
        has("budget is red", FAULTS, "PostgreSQL billing | * | * | used up<red> | ..."),
        has("", WELL, "Users | ...", "Redis sessions | ...", chosen={"scope": ["sessions"]})],
    "Health check history": [
        has("Each check of each site / If only one check", FAULTS, "north api | DOWN<red> *", f"north public | {UP}"),
        has("", "namesakes", "north api | DOWN<red> *"), has("", "two observers", f"north api | {UP}")],
    "DNS propagation": [only("How long each resolver / A late resolver", MOVED, "office | 20 s", "phones | 95 s"),
                        only("the last change", "unseen parts", "office | 30 s")],
    "Drills": [
        only("Tests of failover / FAILED / Overdue", WELL, "database-failover | FAILED<red> | 10* | no", "ledger-restore | passed | 10* | no",
             "site-failover | never | - | yes<orange>"),
        has("", "namesakes", "ledger-restore | FAILED<red> | * | yes<orange>"),
        has("", "unseen parts", "ledger-restore | UNKNOWN<purple> | less than a day | *"),
        has("", "environments", "ledger-restore | FAILED<red> | * | no | production", "ledger-restore | passed | * | no | staging qa")],
}

COMPONENT_HEALTH = {
    "PostgreSQL cluster": [
        only("Writable: the number / 2 a split brain", "split brain", "billing | 2<red> | quorum | 0"),
        only("0 is an outage", DEAD_LEADER, "billing | 0<red> | quorum | 0"),
        only("etcd quorum / Elections", FAULTS, "billing | 1 | NO QUORUM<red> | 4")],
    "PostgreSQL sessions": [has("Client sessions as a share / At 100 %", FAULTS, "billing ada | 100%", "objective | 90% dashed"),
                            has("", "own settings", "objective (production) | 90% dashed", "objective of reports * | 100% dashed"),
                            only("", "dead servers", "objective | ...", span=15)],
    "PostgreSQL members": [
        only("The state of each member / Red:", DEAD_LEADER, "billing ada | north | refused<red> | - | - | - | -",
             "billing bob | north | standby | 20 milliseconds | 0% | no | no", "billing cleo | south | standby | ..."),
        has("", FAULTS, "billing cleo | south | no free session<red> | ..."),
        has("Diverged", "split brain", "billing bob | north | primary | * | * | DIVERGED<red> | no")],
    "PostgreSQL waiting clients": [
        only("behind a lock, with the blocker's / wait in PgBouncer, with the pool's", HIDDEN,
             "billing | lock on ada | psql, idle in transaction | 1234567 | 30 | 40 seconds",
             "billing | PgBouncer ada:6432 | ledger, shop | - | 12 | 17 seconds"),
        only("", HIDDEN, chosen={"scope": ["sessions"]}), only("", WELL)],
    "PostgreSQL blocked time": [has("For how much of the last three minutes", HIDDEN, "billing | 40 s"), has("", WELL, "billing | 0 s")],
    "Differences from the active server": [
        only("with both values and the worst first / BREAKING / UNKNOWN", HIDDEN,
             "PostgreSQL billing | cleo | ssl | on | off | BREAKING<red>",
             "DNS | ns2 | dns.listeningMode | ALL | LOCAL | UNKNOWN<purple>",
             f"Redis sessions | {R2} | version | 7.10 | 7.0 | UNKNOWN<purple>",
             "PostgreSQL billing | bob | work_mem | 4096 | 01024 | accepted"),
        only("", HIDDEN, "DNS | ...", "Redis sessions | ...", chosen={"scope": ["sessions"]}),
        only("an exporter that is down", HIDDEN, chosen={"namespace": ["dead"]})],
    "Redis Sentinel": [
        only("Sentinels that respond / Without a replica", FAULTS, "sessions | 3 | 0<red> | 1"),
        only("", "one Redis", "sessions | no Sentinel | - | -"),
        only("With two masters", "split brain", "sessions | 3 | 2 | 2<red>")],
    "Redis replication lag": [has("How much of the replication stream / would lose", FAULTS, f"sessions {R3} | 2 KiB")],
    "Redis nodes": [
        has("The state that each node / link down / Persistence FAILED / Evictions", FAULTS,
            f"sessions | {R1} | UP | master<blue> | FAILED<red> | - | * | 400 ops/s | 1 ops/s",
            f"sessions | {R2} | UP | link down<orange> | ok | ..."),
        has("DOWN", LOST_SITE, f"sessions | {R1} | DOWN<red> | - | - | - | - | - | -"),
        has("", "same addresses", f"jobs | {R1} | DOWN<red> | - | - | - | - | - | -", f"sessions | {R1} | UP | master<blue> | ..."),
        has("Two masters", "split brain", f"sessions | {R1} | UP | master<blue> | ...", f"sessions | {R2} | UP | master<blue> | ...")],
    "PostgreSQL transactions": [has("Commits and rollbacks", WELL, "billing/ada | 51 ops/s")],
    "PostgreSQL cache hit ratio": [has("The share of blocks / It drops", WELL, "billing/ada | 99%")],
    "PostgreSQL database size": [has("The size of all databases", WELL, "billing/ada | 8.38 GiB")],
    "Redis commands": [has("Commands per second", WELL, f"{R1} | 400 ops/s"), only("", "one Redis", f"sessions {R1} | 400 ops/s"),
                       only("", "dead servers", span=15)],
    "Redis cache hit ratio": [only("a node without lookups has no line", FAULTS, f"{R1} | 90*%", f"{R2} | 90*%")],
    "Redis clients": [has("Connected clients", WELL, f"{R1} | 30"), only("", "one Redis", f"sessions {R1} | 30")],
    "Pi-holes": [
        has("The state of each Pi-hole / Red:", NO_FILTER, "ns2 | blocking broken<red> | 2.0 ms | ..."),
        has("", "namesakes", "ns1 | up | * | * | 125%<red>"), has("", "two observers", "ns1 | up | * | * | 3*%"),
        has("too old", FAULTS, "ns3 | up | * | * | 125%<red>")],
    "DNS load": DNS_LOAD,
    "Blocked queries": [has("The blocked share / If it falls to 0", NO_BACKUP, "ns1 | 14.3%", "ns2 | 0%"),
                        only("The blocked share of the clients' queries", "late probes", span=900)],
    "Response time by phase": [
        has("The slowest check / Resolve: / Connect and tls: / Wait:", FAULTS, "north wait | 2 s", "south wait | 30 ms",
            "north resolve | 1 ms", "north connect | 4 ms", "north tls | 11 ms")],
    "Certificates": [
        has("each server", "expiring certificate", "ada:5432 | 3 days | now<orange>", "bob:5432 | 80 days | no",
            "cleo:5432 | 1 day | *", "dan:5432 | expired | now<orange>"),
        has("How long the certificate / Orange", FAULTS, "north api | 2* | now<orange>", "north public | 39* | no"),
        has("", "own settings", "north api | 39* | now<orange> | *", "north public | 39* | no | *"),
        has("", "environments", "north api | 2* | now<orange> | production")],
    "Backup success rate": [
        only("The runs that were due / Size and duration / Red:", NO_BACKUP, "ledger | 93% | 14 | 1<red> | 0 | 381 MiB | 14 minutes",
             "photos | 100% | 14 | 0 | 0 | 8 GiB | 14 minutes"),
        has("", "unseen parts", "photos | - | 0 | ...")],
    "Recovery points": [
        only("The age of the data / A dash", FAULTS, "ledger | 11 hours | 1 minute | 11 hours | 1<red>", "photos | - | - | - | -"),
        has("", "namesakes", "ledger | 2 days | 2 days | 2 days | 0", "photos | - | - | - | *"),
        has("", "unequal namesakes", "ledger | 2 days | - | - | 0"),
        has("", "unseen parts", "ledger | * | * | * | 0", "photos | * | * | * | -")],
    "Backup history": [only("The result of the latest run / Red:", NO_BACKUP, "ledger | OK<green> *, FAILED<red> 120s", "photos | OK<green> *"),
                       has("", "namesakes", "ledger | FAILED<red> *")],
    "Exporters": [
        has("Whether Prometheus can scrape / DOWN", BLIND, "pihole south-mon:10063 | DOWN<red> | - | - | -"),
        has("Config: / State dir:", FAULTS, "pihole * | UP | FAILED<red> | OK | 9 MiB", "site-probe * | UP | OK | FAILED<red> | *")],
    "Prometheus federation": [
        only("The age of the newest sample / Red:", LOST_SITE, "north-mon:9090 | 3 minutes<red>", "south-mon:9090 | 10 seconds")],
    "Machines": [only("The fullest disk / Orange", FAULTS, "north-db:9100 | 90%<orange> | 63%", "south-db:9100 | 60% | 63%")],
    "Unreachable targets": [
        has("Targets that did not respond", LOST_SITE, "pihole | server | north-1 | 2 minutes"),
        has("", FAULTS, "pihole | api | never | since the start", "postgres-ha | - | all respond | -"),
        only("An exporter that is down", BLIND, *(f"{job} | - | all respond | -" for job in ("backup-status", "redis-sentinel", "site-probe")))],
}

CLAIMS = {"sentinel-ha-overview": OVERVIEW, "sentinel-failover": FAILOVER, "sentinel-component-health": COMPONENT_HEALTH}
