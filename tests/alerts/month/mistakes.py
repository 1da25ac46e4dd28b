"""Plausible mistakes in the rules of alerts/month.yml. Each has the recorded series, a description, and the text
replacement that causes it. The generated months must detect every one."""
import dataclasses
import re
from typing import NamedTuple


class Mistake(NamedTuple):
    record: str
    what: str
    old: str
    new: str


MISTAKES = (
    Mistake("watching", "an exporter that does not know counts as one that watches", "ha_service_up", "ha_unavailable_seconds_total"),
    Mistake("growth_seconds", "a counter that begins anew takes away what it had", ">= 0)", "> -1e9)"),
    Mistake("growth_seconds", "all that an exporter counted before is new",
            "or 0 * month:reported_seconds",
            "or month:reported_seconds"),
    Mistake("calm_seconds", "a sum is settled at once", "offset 6m", "offset 1m"),
    Mistake("unsettled_seconds", "who was blind meanwhile is believed", ") and month:watching unless", ") unless"),
    Mistake("unsettled_seconds", "who began to watch in the outage is believed",
            "and last_over_time(month:watching[1m] offset 30s) and month:watching offset 2m and month:watching offset 3m",
            ""),
    Mistake("unsettled_seconds", "who was restarted in the outage is believed",
            "changes(sentinel_exporter_start_time_seconds[4m]) > 0",
            "changes(sentinel_exporter_start_time_seconds[4m]) < 0"),
    Mistake("unsettled_seconds", "what one saw before the others is forgotten",
            "sum_over_time(month:growth_seconds[270s])",
            "month:growth_seconds"),
    Mistake("unsettled_seconds", "only the last minute counts",
            "last_over_time(month:unsettled_seconds[1m] offset 30s) + month:growth_seconds",
            "month:growth_seconds"),
    Mistake("final_seconds", "the sum is lost while an outage lasts",
            "or last_over_time(month:settled_seconds[1d] offset 1s)",
            "or 0 * month:calm_seconds"),
    Mistake("down_seconds", "who saw it work least is right", "min by", "max by"),
    Mistake("down_seconds", "the exporters are added up", "min by", "sum by"),
    Mistake("planned_seconds", "no change was asked for", 'kind="switchover"', 'kind="unseen"'),
    Mistake("planned_seconds", "a failover near a planned change counts as planned", 'kind="failover"', 'kind="none"'),
    Mistake("planned_seconds", "the sum of planned outages begins anew",
            "(last_over_time(month:planned_seconds[1d] offset 1s) or 0 * month:down_seconds)",
            "0 * month:down_seconds"),
    Mistake("watched_seconds", "each exporter's time is added",
            "max by (service, scope) (month:watching) * 0 + scalar(month:step_seconds)",
            "sum by (service, scope) (month:watching * 0 + scalar(month:step_seconds))"),
    Mistake("total_seconds", "planned outages count twice", "month:down_seconds - month:planned_seconds", "month:down_seconds"),
    Mistake("start_seconds", "a new month goes on where the old one ended",
            "(last_over_time(month:total_seconds[1d] offset 1s) unless on () month:number == last_over_time(month:number[1d] offset 1s)) or",
            ""),
    Mistake("own_seconds", "all that there ever was", "month:total_seconds - month:start_seconds", "month:total_seconds"),
)


def with_mistake(rules: list, mistake: Mistake) -> list:
    """Returns the rules of alerts/src/rule_sources/month.py with the mistake applied. Line breaks in the rules do not affect the
    match."""
    old = r"\s*".join(re.escape(word) for word in re.findall(r"\w+|[^\w\s]", mistake.old))
    changed = [dataclasses.replace(rule, expr=re.sub(old, lambda _: mistake.new, rule.expr))
               if rule.name == f"month:{mistake.record}" else rule for rule in rules]
    if changed == rules:
        raise ValueError(f"month:{mistake.record} has no {mistake.old}")
    return changed
