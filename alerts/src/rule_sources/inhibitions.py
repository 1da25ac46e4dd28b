"""Alertmanager's inhibit rules: the alert that names the cause holds back the tickets on its consequences.

They never hold back a page, because an Alertmanager that has just started may receive the consequence first. A page names its causes in
`covered_by` instead. Nor do they hold back a ticket on lost data, which no other alert reports.

Alertmanager sends a consequence as soon as the alert on its cause has ended, even if only keep_firing_for still holds it. So each
ticket either ends first, or does not begin meanwhile (`covered_by`). tests/alerts/inhibitions_test checks that for every pair.

A ticket must not begin meanwhile if it counts the errors of an outage, if its fault usually outlasts the cause, or if it reports a
part of a lost site. The others end first, because keep_firing_for is three minutes for a lost site or link, two for an outage, and
one for a P1 or P2 that can be held back, or up to 105 s if that holds back others.

tests/alerts/incidents/returns replays the incidents of two sites in the worst order in which Alertmanager may receive the alerts.
"""
import json
import re
import textwrap
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from rule_compiler.check_labels import FROM_CHECK, FROM_EXPORTER, of_exporter
from rule_compiler.output import comment, kubernetes_head
from rule_compiler.promql import Matcher, parse_matchers
from rule_compiler.rule import USUAL_KEEP, Alert, Rule
from rule_compiler.settings import Settings, accepts


class Inhibition(NamedTuple):
    source: str
    target: str
    equal: tuple[str, ...]  # They show that the ticket is on a part of what has failed. The kept labels are added.
    why: str = ""
    covers_checks: bool = False  # Its source needs `inhibits_checks`.


NO_LEADER = "PostgresNoLeader|PostgresPromoteByHand"
POSTGRES_DOWN = f"{NO_LEADER}|PostgresWriteRouteDown|PostgresWriteRouteReadOnly"
REDIS_DOWN = "RedisNoMaster|RedisWriteRouteDown"
SERVICE_DOWN = f"{POSTGRES_DOWN}|{REDIS_DOWN}"
DATABASE_FAILS = f"{SERVICE_DOWN}|PostgresOftenDown|RedisOftenDown"
POSTGRES_PARTS = ("PostgresNoFailoverCandidate|PostgresStandbyMissing|PostgresSiteWithoutStandby"
                  "|PostgresDcsWithoutQuorum|PostgresDcsAlarm|PostgresDcsMemberDown")
REDIS_PARTS = "RedisFailoverNotPossible|RedisSentinelMissing|RedisReplicaMissing"
# They say where DNS sends the users, which the operator needs to know during the outage.
ON_DNS = "SiteProviderCheckMisleads|SiteFailoverUnexpected"
# They report what is over, so they explain no present fault, and are meant to arrive after it.
EVENTS = ".+(Failover|FailoverAborted|FailoverUnexpected|RtoMissed|SplitBrainOver|LeaderCrashing|NodeRestarting)"
# This is the shortest time that bridges a failed scrape at one scrape a minute.
CONSEQUENCE_KEEP = "1m"
# A target always names the suite's alerts, because an installation may use the labels `priority` and `component`, too.
# A pattern for the name is narrowed by the component, because the installation may have similar names.
TICKETS = 'priority="P2", component=~"postgres|redis|dns|backup|site"'
NO_LOSS = 'alertname!~".+DataMayBeLost", '
INHIBITIONS = [
    Inhibition('alertname="SiteLost"', 'alertname=~"(Postgres|Redis|Backup|SiteCheck).+", ' + NO_LOSS + TICKETS,
               ("site",), "A lost site takes all its servers with it.", covers_checks=True),
    Inhibition('alertname="SiteLost", pg_cluster!=""', 'alertname="PostgresWeakened"', ("pg_cluster",),
               "The Prometheus on a site that returns in parts does not know that the site was lost."),
    Inhibition('alertname="SiteLost", master_name!=""', 'alertname=~"RedisWeakened|RedisSentinelMissing|RedisReplicaMissing"',
               ("master_name",)),
    Inhibition('alertname="SiteLost", others="fail", pg_cluster!=""',
               f'alertname=~"Postgres.+", {NO_LOSS}priority="P2", component="postgres"', ("pg_cluster",)),
    Inhibition('alertname="SiteLost", others="fail", master_name!=""',
               f'alertname=~"Redis.+", {NO_LOSS}priority="P2", component="redis"', ("master_name",)),
    Inhibition('alertname="RedisLostWithSite"', f'alertname=~"Redis.+", {NO_LOSS}priority="P2", component="redis"', ("master_name",),
               "A Redis that was lost with its whole site has nothing left to repair."),
    Inhibition('alertname="SiteLinkDown"', 'alertname=~"(Postgres|Backup|SiteCheck|SiteDependency).+", ' + NO_LOSS + TICKETS, ("site",),
               "A broken link hides all servers of the other site. What is measured at its public address still counts.", covers_checks=True),
    Inhibition('alertname="RedisBehindLink"', 'alertname=~"RedisRtoMissed|RedisReplicationLag"', ("master_name",)),
    Inhibition('alertname="SiteDown"', f'alertname=~"Site.+", alertname!~"SiteCertificateExpiring|{ON_DNS}", ' + TICKETS, ("site",),
               covers_checks=True),
    Inhibition('alertname="PiholesOftenDown"', 'alertname=~"PiholeNeedsAttention|PiholeDegraded"', ("component",)),
    Inhibition('alertname="PiholesDown"', 'alertname=~"PiholeDown|PiholeUpstreamDead|PiholeDnsEngineFailed|PiholeRtoMissed"', ("component",),
               "Each Pi-hole that does not resolve is a part of that page."),
    Inhibition(f'alertname=~"{SERVICE_DOWN}|PostgresSplitBrain|RedisSplitBrain"',
               f'alertname=~"(Postgres|Redis).+", {NO_LOSS}priority="P2"', ("component", "pg_cluster", "master_name"),
               "An outage or a split brain covers the tickets of the same service."),
    Inhibition('alertname="PostgresClientsBlocked"',
               'alertname=~"PostgresOldTransaction|PostgresConnectionsNearLimit|PostgresPoolNearLimit|PostgresSequenceRunningOut"',
               ("pg_cluster",)),
    Inhibition('alertname="PostgresSiteNotMonitored"', 'alertname="PostgresLagUnknown"', ("pg_cluster",)),
    Inhibition('alertname="PostgresMemberDiverged"', 'alertname="PostgresStandbyMissing"', ("pg_cluster", "site"),
               "A diverged member no longer counts as a standby."),
    Inhibition(f'alertname=~"{POSTGRES_PARTS}"',
               'alertname="PostgresWeakened"', ("pg_cluster",), "The alert on a failed part already explains the lost redundancy."),
    Inhibition(f'alertname=~"{REDIS_PARTS}"', 'alertname="RedisWeakened"', ("master_name",)),
]


def fixed_labels(alert: Alert, component: str) -> dict[str, str]:
    return {"alertname": alert.name, "priority": alert.priority, "component": alert.labels.get("component", component)}


def may_match(matchers: str, labels: dict[str, str]) -> bool:
    """Any label that is not given may have any value."""
    return all(accepts(one, labels[one.label]) for one in parse_matchers(matchers) if one.label in labels)


def may_hold_back(inhibition: Inhibition, alert: Alert, component: str) -> bool:
    labels = fixed_labels(alert, component)
    lacks_site = "site" in inhibition.equal and alert.site == "all"
    is_for_one_database = component in ("postgres", "redis") and not {"pg_cluster", "master_name"}.isdisjoint(inhibition.equal)
    lacks_database = is_for_one_database and not alert.of
    return may_match(inhibition.target, labels) and not (may_match(inhibition.source, labels) or lacks_site or lacks_database)


def ending_before_its_cause(rule: Rule, component: str) -> Rule:
    if not isinstance(rule, Alert) or rule.keep != USUAL_KEEP or re.fullmatch(EVENTS, rule.name):
        return rule
    return replace(rule, keep=CONSEQUENCE_KEEP) if any(may_hold_back(one, rule, component) for one in INHIBITIONS) else rule


def _narrowed(text: str, alerts: Sequence[dict[str, str]]) -> list[Matcher]:
    """The matchers without the names that none of these alerts has. It is empty if they match no alert."""
    names = [alert["alertname"] for alert in alerts if may_match(text, alert)]

    def narrowed(matcher: Matcher) -> Matcher:
        if (matcher.label, matcher.operator) != ("alertname", "=~"):
            return matcher
        grouped = re.fullmatch(r'"\((.*)\)(.*)"', matcher.value)
        choices, rest = grouped.groups() if grouped else (matcher.value[1:-1], "")
        used = "|".join(choice for choice in choices.split("|") if any(re.fullmatch(choice + rest, name) for name in names))
        return matcher._replace(value=f'"({used}){rest}"' if grouped else f'"{used}"')

    return [narrowed(one) for one in parse_matchers(text)] if names else []


def _chosen(settings: Settings, alerts: Sequence[dict[str, str]]) -> Iterator[tuple[str, list[Matcher], list[Matcher], str]]:
    """Yields the reason, source, target and equal labels of each rule that can apply to these alerts."""
    for rule in INHIBITIONS:
        if not rule.equal:
            raise ValueError(f"{rule.source} may inhibit {rule.target} only with equal labels")
        source, target = _narrowed(rule.source, alerts), _narrowed(rule.target, alerts)
        if not source or not target:
            continue
        on_checks = _narrowed(rule.target, [one for one in alerts if one["component"] == "site"]) if rule.covers_checks else []
        yield rule.why, source, [*target, FROM_EXPORTER] if on_checks else target, json.dumps([*settings.keep_labels, *rule.equal])
        if on_checks:
            yield ("The same for a check with labels of its own.", source, [*on_checks, FROM_CHECK],
                   json.dumps([*map(of_exporter, settings.keep_labels), *rule.equal]))


def inhibit_entries(settings: Settings, alerts: Sequence[dict[str, str]]) -> str:
    """The entries of `inhibit_rules` in alertmanager.yml."""
    def listed(matchers: list[Matcher]) -> str:
        return ", ".join(f"'{one}'" for one in matchers)

    return "".join(f"{textwrap.dedent(comment(why, 2))}- source_matchers: [{listed(source)}]\n"
                   f"  target_matchers: [{listed(target)}]\n  equal: {equal}\n"
                   for why, source, target, equal in _chosen(settings, alerts))


def alertmanager_config(settings: Settings, alerts: Sequence[dict[str, str]]) -> str:
    """The same rules as an object of the Prometheus Operator."""
    def listed(matchers: list[Matcher]) -> str:
        return "".join(f'        - {{name: {one.label}, matchType: "{one.operator}", value: {one.value}}}\n' for one in matchers)

    entries = "".join(f"{comment(why, 4)}    - sourceMatch:\n{listed(source)}      targetMatch:\n{listed(target)}"
                      f"      equal: {equal}\n" for why, source, target, equal in _chosen(settings, alerts))
    head = kubernetes_head("v1alpha1", "AlertmanagerConfig", "inhibit-rules", settings)
    return head + (f"  inhibitRules:\n{entries}" if entries else "  inhibitRules: []\n")
