"""The alerts that need no diagnosis. alerts/METHOD.md explains them under that heading.

- A lasting fault on the status page raises an alert.
- What is often down is down.
"""
from collections.abc import Callable, Mapping
from typing import Optional

from rule_compiler.dates import firing
from rule_compiler.holds import since
from rule_compiler.rewrite import CHECK_LABELS
from rule_compiler.rule import (FAILOVER, OVERVIEW, P2, TUNED_ALERTS, Alert, Reason, Rule, RuleFile, Together, alert, define, record,
                                threshold)
from rule_sources.common import IS, cause_query, declared, one_cause
from rule_sources.inhibitions import EVENTS

LOST_SITE_OR_LINK = "SiteDown|SitesDown|SiteLost|SiteLinkDown"


def _unreported_faults(file: RuleFile, name: str, label: str, services: str, by_name: bool, excused: str, held_by: str,
                       with_check_labels: Optional[Callable[[str], str]]) -> list[Rule]:
    ours = f'component="{file.component}",alertname!="{name}"'
    active = record(
        f"{file.prefix}:active_alerts",
        why="An alert that begins to wait again and again may never fire, so it does not count.",
        expr=f"""
            group by (scope, cause_alert, alertstate, severity) (label_join(label_replace(
              ALERTS{{{ours}}} unless ignoring (alertstate) changes(ALERTS_FOR_STATE{{{ours}}}[8m]) > 0
              or ALERTS{{{ours},alertstate="firing"}},
              "scope", "$1", "{label}", "(.+)"), "cause_alert", "", "alertname"))""")
    exempt = f"{name}|{TUNED_ALERTS}"
    blind = f'ha_cause_level_info{{service=~"{services}",cause_alert=~".+(NobodyLooking|NotMonitored)"}}'
    beginnings = since(f"{file.prefix}:cause_since_timestamp_seconds",
                       f'group by (scope, cause_alert) (ha_cause_level_info{{service=~"{services}",cause_level!="note"}})')
    incidents = f"""
        began({firing("|".join(filter(None, (LOST_SITE_OR_LINK, held_by))))}[30m])
        or began(ALERTS{{component="{file.component}",severity="critical",{label}="",alertstate="firing"}}[30m])"""
    faults = f"""
        fresh(ha_cause_level_info{{service=~"{services}",cause_level!="note",cause_alert!~"{exempt}"}})
        {f"unless ({excused})" if excused else ""}
        unless on (cause_alert) {active.name}{"" if by_name else '{scope=""}'}
        unless on (scope, cause_alert) ({active.name} or together({beginnings.name}, {incidents}, ""))
        unless on (scope, cause_alert) (
          {blind} and on (scope) (ha_service_up{{service=~"{services}"}} unless on (job, instance, scope) {blind}))"""
    by_scope = f"group by (scope, {CHECK_LABELS}) ({with_check_labels(faults)})" if with_check_labels else f"group by (scope) ({faults})"
    unreported = define(
        f"{file.prefix}:unreported_faults",
        why="""
            Any other fault counts if neither its own alert is on its way, nor another one of its service fires. An outage
            within its objective is no fault yet, nor is a blind exporter beside one that sees the service. A fault that began
            together with a page on a whole site or exporter belongs to that page.""",
        expr=f"""
            {by_scope}
            unless on (scope) ha_open_outage_seconds{{service=~"{services}"}} < ha_rto_objective_seconds
            unless on (scope) (
              {active.name}{{alertstate="firing",severity!="info",cause_alert!~"{EVENTS}"}}
              unless on (scope) label_replace(ALERTS{{alertname="{name}",alertstate="firing"}}, "scope", "$1", "{label}", "(.+)"))""")
    return [active, beginnings, unreported]


def needs_attention(file: RuleFile, begin: str, label: str, covered_by: str = "", never_covered: str = "", *,
                    more_services: str = "", by_name: bool = False, excused: str = "", held_by: str = "",
                    with_check_labels: Optional[Callable[[str], str]] = None) -> list[Rule]:
    """The exporter's one ticket for the faults that no other alert reports.

    label: what its other alerts call the scope. covered_by: alerts with that label that may report the same fault.
    never_covered: a pattern for the causes that have nothing to do with those alerts. more_services: further values of the
    causes' label `service`.
    by_name: the label of a cause's own alert need not be the cause's scope. excused: the causes that need no alert now.
    held_by: further alerts that report a fault which began together with them.
    with_check_labels: it adds those to the causes of checks."""
    name = f"{begin}NeedsAttention"
    services = "|".join(filter(None, (file.services, more_services)))
    faults = "ha_cause_level_info{service=~'%s',cause_level!='note'%s}"
    of_any_scope = (faults % (file.services, "")).replace("'", '"')
    window = "8m"  # It is shorter than `for`, so that a single change of the fault is no alternation.
    current = f"group by (scope, cause_alert) (fresh({of_any_scope}))"

    def of_component(matcher: str) -> str:
        alerts = f'ALERTS{{component="{file.component}",alertstate="firing",{matcher}}}'
        return f'label_replace({alerts}, "scope", "$1", "{label}", "(.+)")'

    reported = f"""label_join({of_component(f'alertname!="{name}"')}, "cause_alert", "", "alertname")"""
    alternating = define(
        f"{file.prefix}:alternating_faults",
        why="A service that alternates between faults always has one, but each ends before its own alert fires.",
        expr=f"""
            group by (scope) (last_over_time({of_any_scope}[{window}]) unless on (scope, cause_alert) ({current} or {reported}))
            and on (scope) ({current} unless on (scope, cause_alert) {reported})
            unless on (scope) {of_component('severity="critical"')}""")
    condition = f"{declared(name)} or {alternating.name}"
    if covered_by:
        condition = f"""({condition}) unless on (scope) (
            {of_component(f'alertname=~"{covered_by}"')}
            unless on (scope) ALERTS{{alertname="{name}",alertstate="firing"}}
            unless on (scope) ha_cause_level_info{{cause_alert="{name}",cause=~"{never_covered}"}})"""
    quoted = cause_query(f"last_over_time({faults % (services, ',scope=%q')}[{window}])", arguments="$labels.scope")
    return [alternating, *_unreported_faults(file, name, label, services, by_name, excused, held_by, with_check_labels), alert(
        name, P2, for_="10m", is_on_check=bool(with_check_labels),
        expr=f'label_replace(({condition}) or {file.prefix}:unreported_faults, "{label}", "$1", "scope", "(.+)")',
        summary="{{ $labels.scope }}: needs attention" + one_cause(quoted),
        description="""
            A fault that no other alert reports persists, or several faults alternate. The status page lists them, and says what
            to do.""",
        dashboard=OVERVIEW, of="scope")]


def counted_downtime(services: str, inside: str, apart_by: str = "") -> str:
    """The share that each exporter reports. inside: the exporters and scopes that count only if no other exporter has one.

    apart_by: the labels by which the shares get their `fingerprint`, if the exporter has one."""
    share = f'fresh(ha_downtime_ratio{{service=~"{services}"}})'
    share, same = (f'apart({share}, "{apart_by}")', "service, scope, fingerprint") if apart_by else (share, "service, scope")
    return f"({share} unless on (job, instance, scope) ({inside}) or on ({same}) {share})" if inside else f"({share})"


def lowest(shares: str, is_apart: bool) -> str:
    """The lowest share among the observers of a target. Of several targets with one name, the worst counts."""
    return f"max by (service, scope) (min by (service, scope, fingerprint) ({shares}))" if is_apart else f"min by (service, scope) ({shares})"


def share_after_failure(file: RuleFile, name: str, services: str, inside: str, apart_by: str = "", only: str = "") -> Rule:
    """only: a further condition, with the labels `service` and `scope`."""
    has_just_failed = f"ha_since_last_failure_seconds < bool scalar({file.prefix}:recent_failure_seconds) or 0 * ha_downtime_ratio"
    times = "* ignoring (fingerprint) group_left ()" if apart_by else "*"
    return record(
        name, stays_true=True,
        why="The lowest share of downtime if all exporters have just seen a failure, or else 0. One exporter may have a broken network.",
        expr=lowest(f"{counted_downtime(services, inside, apart_by)} {times} ({has_just_failed})", bool(apart_by))
        + (only and f" and {only}"))


def failing_again(file: RuleFile, more_services: str = "", inside: str = "", apart_by: str = "") -> list[Rule]:
    """What `repeated_outages` needs, once in a file."""
    services = "|".join(filter(None, (file.services, more_services)))
    return [
        threshold(f"{file.prefix}:recent_failure_seconds", 75, """
            How long after a failure an alert on repeated outages may begin. It spans a scrape, and ends before the alert on the
            outage itself has resolved."""),
        threshold(f"{file.prefix}:often_down_ratio", 0.12, """
            The share of downtime that every exporter must see for such a page, once one has seen about a quarter. A lower value
            does not change that quarter."""),
        threshold(f"{file.prefix}:fails_often_ratio", 0.025, "The same for such a ticket, once one exporter has seen a twentieth."),
        share_after_failure(file, f"{file.prefix}:failing_again", services, inside, apart_by)]


def declared_share(services: str, name: str, by: str = "scope") -> str:
    """The share of downtime where the exporters report a cause for the alert `name`. by: it may include CHECK_LABELS."""
    shares = f'fresh(ha_downtime_ratio{{service=~"{services}"}})'
    return f"""min by (service, {by}) (
            {f'apart({shares}, "scope", {CHECK_LABELS})' if CHECK_LABELS in by else shares}
            and on (job, instance, service, scope) ha_cause_level_info{{cause_alert="{name}"}})"""


def repeated_outages(file: RuleFile, name: str, pages: bool, more_services: str = "", begins: str = "",
                     with_scope: Optional[Callable[[str], str]] = None, again: str = "", by: str = "scope") -> str:
    """The `declared_share` of each scope in which the alert `name` begins or continues.

    begins: a further condition for the beginning of the alert, with the labels `service` and `scope`.
    with_scope: it gives the label `scope` to an alert that lacks it, and that a single outage may raise, too.
    again: another record of `share_after_failure` than the file's."""
    services = "|".join(filter(None, (file.services, more_services)))
    least = f"{file.prefix}:{'often_down' if pages else 'fails_often'}_ratio"
    beginning = f"{again or file.prefix + ':failing_again'} > scalar({least})"
    if with_scope:
        # An alert that is pending for a single outage must not get past the thresholds.
        pending, begun = (with_scope(f'ALERTS{{alertname="{name}",alertstate="{state}"}}') for state in ("pending", "firing"))
        beginning = f"({beginning} or {pending}) and on (scope) ({begins})"
    else:
        begun = f'ALERTS{{alertname="{name}",component="{file.component}"}}'
        beginning += begins and f" and on (service, scope) ({begins})"
    return f"""
        max by ({by}) (
          {declared_share(services, name, by)}
          and on (scope) (
            {beginning}
            or {begun}))"""


def share_and_cause(file: RuleFile, name: str) -> str:
    """The end of a summary."""
    selector = f"ha_cause_level_info{{service=~'{file.services}',scope=%q,cause_alert='{name}'}}"
    return "down for {{ $value | humanizePercentage }} of the time" + one_cause(cause_query(selector, arguments="$labels.scope"), IS)


def with_latest_outage(services: str, by: str = "") -> Together:
    """For an alert on repeated outages, which another one holds back while it reports the latest of them."""
    match = f'{{service=~"{services}"}}'
    return Together(age_by=by, age=f"""
        min by ({by}) (
          ha_open_outage_seconds{match}
          or ha_since_last_failure_seconds{match} + (ha_last_outage_seconds or 0 * ha_since_last_failure_seconds))""")


def often_down(file: RuleFile, name: str, priority: str, covered_by: Mapping[str, Reason], label: str = "", subject: str = "",
               *, outages_of: str, again: str = "") -> Alert:
    """covered_by: the alerts on a single outage. label: what they call the scope. subject: it replaces the scope in the text.
    outages_of: what fails, in words."""
    share = repeated_outages(file, name, pages=True, again=again)
    return alert(
        name, priority,
        when=f"several outages of {outages_of} fill about a quarter of ten minutes",
        why="Each outage may be too short for its own alert, but together they do as much harm as a long one.",
        expr=f'label_join({share}, "{label}", "", "scope")' if label else share,
        summary=f"{subject or '{{ $labels.scope }}'}: {share_and_cause(file, name)}",
        description="""
            Outages keep recurring. Each may be short, but together they take about a quarter of the time or more. The status
            page lists them, with their causes where they are known.""",
        dashboard=FAILOVER, of="scope" if label else "", covered_by=covered_by)


def fails_often(file: RuleFile, label: str, covered_by: Mapping[str, Reason], subject: str = "", begins: str = "") -> Alert:
    """covered_by: the pages on the same outages."""
    name = "ServiceFailsOften"
    return alert(
        name, P2,
        expr=f'label_join({repeated_outages(file, name, pages=False, begins=begins)}, "{label}", "", "scope")',
        summary=f"{subject or '{{ $labels.scope }}'}: {share_and_cause(file, name)}",
        description="""
            Outages keep recurring, and have taken more than a twentieth of the time. The status page lists them, with their
            causes where they are known.""",
        dashboard=FAILOVER, of="scope", covered_by=covered_by)
