"""What a set-up expects, and how the observations differ from that."""
from dataclasses import dataclass, field
from typing import Optional, Union

ANY = "any"
# The worst comes last.
GRADES = ("good", "warn", "unknown", "down")
LEVELS = ("note", "defect", "danger", "outage")


@dataclass(frozen=True)
class Expected:
    """Names are separated by spaces. Without `pages`, the set-up must be quiet."""
    pages: str = ""  # The P0 and P1 alerts that must be active at the end.
    warns: str = ""  # Alerts of lower priority that must be active at the end.
    may_page: str = ""  # Further P0 and P1 alerts that are tolerated. If `up` is 0, all of them are.
    paged_once: str = ""  # The only page that was sent, for an outage that has ended.
    quiet: str = ""  # Alerts of lower priority that must not be active at the end.
    cause: str = ""  # Values of the label `cause` that ha_cause_info must have.
    says: str = ""  # Text that the annotations of an expected alert must contain.
    up: Union[int, None, str] = ANY  # ha_service_up at the end: 1, 0, or None for unknown.
    served: Union[bool, str] = True  # Whether the client, if there is one, is served at the end, or ANY.
    is_cache: bool = False  # Its data is not meant to last, so it may vanish without an alert.
    follows: str = ""  # The steps that the operator of Scene.obey must have carried out. Any other step is wrong.
    # Every exporter passes --check-config=connect, and its status stays good from start to end, without any outage.
    is_steady: bool = False


@dataclass(frozen=True)
class Alert:
    name: str
    priority: str
    is_firing: bool
    text: str = ""
    is_ending: bool = False  # Its condition has ended, and only keep_firing_for holds it.

    @property
    def pages(self) -> bool:
        return self.priority in ("P0", "P1")


@dataclass(frozen=True)
class Status:
    """An exporter's judgement: the worst grade on its status page, and the worst level of its causes."""
    grade: str = "good"
    level: str = "note"

    @property
    def needs_page(self) -> bool:
        return self.grade == "down" or self.level in ("danger", "outage")

    def __str__(self) -> str:
        return self.grade if self.level == "note" else f"{self.grade} ({self.level})"


@dataclass
class Obedience:
    """What an operator did who followed the advice, and what came of it."""
    given: dict[str, str] = field(default_factory=dict)  # The words that gave each step.
    done: set[str] = field(default_factory=set)
    errors: set[str] = field(default_factory=set)
    most_leaders: int = 0
    stated_loss_seconds: float = 0
    lost_seconds: float = 0  # Of confirmed writes.


@dataclass(frozen=True)
class Downtime:
    """The client's outages in the last ten minutes."""
    ratio: float = 0
    outages: int = 0
    longest_ratio: float = 0  # That of the longest outage.


@dataclass
class Seen:
    alerts: list[Alert] = field(default_factory=list)  # Those that are pending or firing.
    paged: set[str] = field(default_factory=set)  # The P0 and P1 alerts that have fired at any time.
    causes: set[str] = field(default_factory=set)
    up: Optional[float] = None
    served: Optional[bool] = None  # It is None without a client.
    client_error: str = ""
    status: Status = Status()
    would_survive: bool = True  # The status page has no doubt about the next failure.
    restarted: Optional[Status] = None  # Of an exporter that was killed before the fault, and has returned with its state.
    newcomer: Optional[Status] = None  # Of an exporter that started during the fault, without state.
    obedience: Obedience = field(default_factory=Obedience)
    declared: set[str] = field(default_factory=set)  # The alerts of the causes above a note.
    declared_lately: set[str] = field(default_factory=set)  # The same for the last eight minutes.
    status_text: str = ""
    reported_downtime_ratio: float = 0  # The exporter's highest share.
    downtime: Optional[Downtime] = None  # It is None without a client.
    data_has_vanished: bool = False
    disturbances: set[str] = field(default_factory=set)  # What contradicts Expected.is_steady.
    failed_polls: int = 0
    page_count: int = 0  # How often one of `paged` began to fire.
    own_faults: set[str] = field(default_factory=set)  # What the set-up itself has found.
    notes: list[str] = field(default_factory=list)
    report_without_patroni: str = ""  # The whole report, if it is on PostgreSQL without Patroni.


def may_end_early(expected: Expected) -> bool:
    """Only waiting shows that an alert stays quiet, so a set-up that must not page is watched to its end."""
    return bool(expected.pages) and not expected.quiet


def harm_of_advice(steps: set[str], obedience: Obedience) -> list[str]:
    found = [f'WRONG STEP: {name} ("{words}")' for name, words in obedience.given.items() if name not in steps]
    found += ["STEP NOT DONE: " + name for name in sorted(steps - obedience.done)]
    found += ["STEP FAILED: " + error for error in sorted(obedience.errors)]
    if obedience.most_leaders > 1:
        found.append("SECOND LEADER")
    if obedience.lost_seconds > obedience.stated_loss_seconds:
        found.append(f"LOST {obedience.lost_seconds:g} s OF WRITES, NOT {obedience.stated_loss_seconds:g}")
    return found


def faults(expected: Expected, seen: Seen, must_fire: bool = False) -> list[str]:
    """A pending alert counts as one that fires, unless `must_fire`. So a run need not last as long as a rule's `for`."""
    needed = set(expected.pages.split())
    counted = [alert for alert in seen.alerts if alert.is_firing or not must_fire]
    silent = needed - {alert.name for alert in counted if alert.pages}
    silent |= set(expected.warns.split()) - {alert.name for alert in counted}
    found = ["SILENT: " + name for name in sorted(silent)]
    if expected.up not in (ANY, seen.up):
        found.append(f"UP IS {seen.up}")
    if expected.up != 0:
        urgent = seen.paged | {alert.name for alert in seen.alerts if alert.pages}
        found += ["FALSE: " + name for name in sorted(urgent - needed - {*expected.may_page.split(), expected.paged_once})]
    if expected.paged_once and (seen.paged, seen.page_count) != ({expected.paged_once}, 1):
        found.append(f"{seen.page_count} PAGES: {' '.join(sorted(seen.paged))}")
    found += ["FALSE: " + name for name in sorted(set(expected.quiet.split()) & {alert.name for alert in seen.alerts})]
    found += ["NO CAUSE: " + cause for cause in sorted(set(expected.cause.split()) - seen.causes)]
    names = needed | set(expected.warns.split())
    if expected.says and not any(expected.says in alert.text for alert in counted if alert.name in names):
        found.append("NOT SAID: " + expected.says)
    if expected.served != ANY and seen.served not in (None, expected.served):
        found.append("THE CLIENT IS SERVED" if seen.served else "THE CLIENT FAILS: " + seen.client_error)
    if expected.is_steady:
        found += sorted(seen.disturbances)
    return found + sorted(seen.own_faults) + harm_of_advice(set(expected.follows.split()), seen.obedience)
