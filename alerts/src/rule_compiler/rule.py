"""The parts of a rule file: thresholds, definitions, recording rules and alerts.

Write expressions as if Prometheus held one environment and nothing but the suite's series. rewrite.py adapts them to the
user's settings, and lists what they may use beyond PromQL. Texts may be broken and indented as it suits the source. `why`
becomes a comment in the generated file. A page needs one, and its runbook quotes it with those of the names in its expression.
"""
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import NamedTuple, Union

from rule_compiler.promql import Node

# The priority decides who is notified, and when. Alerts FOR_ALERTMANAGER only inhibit other alerts or serve as a heartbeat.
P0, P1, P2, P3, FOR_ALERTMANAGER = "P0", "P1", "P2", "P3", "none"
SEVERITIES = {P0: "critical", P1: "critical", P2: "warning", P3: "info", FOR_ALERTMANAGER: "none"}
# The site of what is broken. Most alerts are on something that all sites share.
TARGET_SITE = "{{ $labels.target_site }}"
# A configuration without sites has one named "local", which texts leave out.
ON_SITE = '{{ if ne $labels.target_site "local" }} on site {{ $labels.target_site }}{{ end }}'
# groups.py replaces it with the names of the alerts that the settings leave out or change.
TUNED_ALERTS = "TUNED_ALERTS"
# The default of keep_firing_for.
USUAL_KEEP = "2m"
# The dashboards that an alert can open.
FAILOVER, OVERVIEW, HEALTH = "sentinel-failover", "sentinel-ha-overview", "sentinel-component-health"


def in_words(label: str, words: dict[str, str]) -> str:
    """A part of a text for each value of a label that is a code."""
    return "".join(f'{{{{ if eq $labels.{label} "{value}" }}}}{text}{{{{ end }}}}' for value, text in words.items())


def with_own(series: str, *labels: str) -> str:
    """Restores labels of the exporter that Prometheus has renamed to exported_LABEL, because the target has them, too."""
    for label in labels:
        series = f'label_replace({series}, "{label}", "$1", "exported_{label}", "(.+)")'
    return series


class RuleFile(NamedTuple):
    path: str  # Below alerts/.
    group: str  # The beginning of the names of its groups.
    interval: str  # How often its most urgent rules are evaluated.
    prefix: str  # The beginning of the names of its thresholds and recorded series.
    component: str  # A label of all its alerts.
    about: str  # The comment at its top.
    services: str = ""  # A regular expression for the label `service` of its exporter's shared series.


@dataclass(frozen=True)
class Threshold:
    name: str
    value: float
    why: str
    most: float
    recorded: bool


@dataclass(frozen=True)
class Named:
    """An expression with a name."""
    name: str
    expr: str
    why: str
    recorded: bool
    inlined: bool
    stays_true: bool = False


@dataclass(frozen=True)
class Together:
    """The reason for a hold: both faults began within a few minutes, so they are probably one event, and the operator is awake."""
    same: str = ""  # Labels that must be equal, too.
    age: str = ""  # How long the held fault has lasted. Without it, the fault began when its condition did.
    age_by: str = ""  # The labels that join `age` to the alert.


# A string is the other reason: these labels are equal, so the fault is part of what has failed.
Reason = Union[str, Together]


@dataclass(frozen=True)
class Alert:
    name: str
    priority: str
    expr: str
    summary: str
    description: str
    dashboard: str
    of: str = ""  # The label with the name that the dashboard shall show.
    for_: str = ""
    # How long it keeps firing afterwards, which bridges a failed scrape. inhibitions.py shortens the default where it must.
    keep: str = USUAL_KEEP
    site: str = "all"
    labels: dict[str, str] = field(default_factory=dict)
    why: str = ""
    when: str = ""  # Completes "fires when" in the table of PAGES.md. Each P0 and P1 needs it.
    is_urgent: bool = False  # A P1 that is evaluated as often as a P0.
    is_on_check: bool = False  # Its expression passes CHECK_LABELS on, which then override the kept labels: see check_labels.py.
    inhibits_checks: bool = False  # Alertmanager must be able to compare its environment with that of such an alert's exporter.
    # Alerts that already report the same incident, each with its reason. This one does not begin meanwhile: see holds.py.
    # A key may also be the name of an expression. With `Together`, its value is the time at which its fault began.
    covered_by: Mapping[str, Reason] = field(default_factory=dict)


@dataclass(frozen=True)
class Compiled:
    """A rule as Prometheus loads it."""
    kind: str  # "record" or "alert".
    name: str
    expr: Node
    comment: str = ""
    durations: dict[str, str] = field(default_factory=dict)
    labels: dict[str, str] = field(default_factory=dict)
    annotations: dict[str, str] = field(default_factory=dict)
    queried: frozenset[str] = frozenset()  # The series that its templates read.
    stays_true: bool = False
    is_urgent: bool = False


Rule = Union[Threshold, Named, Alert]
alert = Alert


def threshold(name: str, value: float, why: str, most: float = float("inf"), recorded: bool = False) -> Threshold:
    """A number that the settings can change. Expressions name it as `scalar(NAME)`, and get the number itself."""
    return Threshold(name, value, " ".join(why.split()), 1 if name.endswith("_ratio") else most, recorded)


def define(name: str, expr: str, why: str = "", recorded: bool = False) -> Named:
    """An expression that is written out wherever its name is used. `recorded` also records it: for runbooks and dashboards,
    and for rules that read its past."""
    return Named(name, expr, why, recorded, inlined=True)


def record(name: str, expr: str, why: str = "", stays_true: bool = False) -> Named:
    """A recording rule. schedule.py places it before the pages that read it, in the same group.

    stays_true: it shows that something has happened, so any ticket may act on a value that is one evaluation old."""
    return Named(name, expr, why, recorded=True, inlined=False, stays_true=stays_true)
