"""The pages on a database that has failed with the active site, and needs an operator. They make one message with SiteDown.

Each is a second form of the database's own alert, with the further label `target_site`, by which the route groups them. They follow
SiteDown in its group, so that they begin and end in the same evaluation. If one ended a moment later, Alertmanager could send it as
firing once more, after the site has returned.

A form begins only if it sees the SiteDown of the same evaluation. vmalert sees results seconds later, so the two forms could not
exclude each other there, and the database's own alert pages alone.
"""
from collections.abc import Collection, Sequence
from dataclasses import replace

from rule_compiler.rule import Alert, Rule
from rule_sources import postgres_ha, redis_sentinel
from rule_sources.between_sites import SITES_WITHOUT_MEMBER
from rule_sources.common import causes, one_cause

SITE_DOWN = 'ALERTS{alertname="SiteDown"}'


def _with_site_down(rules: Sequence[Rule], name: str, service: str, margin: str, begins: str, summary: str = "") -> list[Rule]:
    """margin: a threshold of these rules that `begins` needs. begins: the `scope` and `target_site` of the services that qualify."""
    own, threshold = (next(rule for rule in rules if rule.name == wanted) for wanted in (name, margin))
    assert isinstance(own, Alert)
    firing = f'ALERTS{{alertname="{name}"}}'  # The join with SiteDown leaves only this form.
    return [threshold, replace(
        own, summary=summary or own.summary, keep="", covered_by={}, labels=own.labels | {"component": service, "service": service},
        why="""
            If the active site is lost, this second expression raises the alert together with SiteDown, so that you get one message.
            It ends with SiteDown, or 150 s after the service is up again on another site. Under vmalert, only the first expression
            raises the alert, in a message of its own. To try the second one in a query, leave out `> time() - 1`.""",
        expr=f"""
            group by (scope, target_site) (
              {begins}
              unless on (scope) (ha_service_up{{service="{service}"}} == 1 or ALERTS{{alertname="{name}",target_site=""}})
              and on (target_site) timestamp({SITE_DOWN}) > time() - 1
              or {firing} unless (
                {firing} and on (target_site) site:active_down:fresh
                unless on (scope) last_over_time(ha_open_outage_seconds{{service="{service}"}}[150s]))
              and on (target_site) {SITE_DOWN})""")]


FORMS = {
    "postgres-ha": _with_site_down(
        postgres_ha.RULES, "PostgresPromoteByHand", "postgres", "postgres:promotion_margin_seconds", f"""
            {SITES_WITHOUT_MEMBER}
            and on (scope) ha_cause_info{{cause="only_by_hand"}}
            unless on (scope) ha_cause_info{{cause=~"about_to_take_over|not_taken_over"}}
            and on () ha_open_outage_seconds{{service="site"}} > scalar(postgres:promotion_margin_seconds)"""),
    # A master that has failed over a minute after the site was on another one.
    "redis-sentinel": _with_site_down(
        redis_sentinel.RULES, "RedisNoMaster", "redis", "redis:failover_margin_seconds", """
            group by (scope, target_site) (ha_holder_info{service="redis"})
            and on (scope) count by (scope) (group by (scope, target_site) (ha_holder_info{service="redis"})) > 1
            and on (scope) ha_open_outage_seconds{service="redis"} > ha_rto_objective_seconds + scalar(redis:failover_margin_seconds)
              > on () group_left () max(ha_open_outage_seconds{service="site"}) - 60""",
        summary="{{ $labels.scope }}: no writable master since its site was lost" + one_cause(causes("redis")))}


def after_site_down(rules: Sequence[Rule], exporters: Collection[str]) -> list[Rule]:
    """Adds the forms for these exporters to the rules of site-probe."""
    end = next(index for index, rule in enumerate(rules) if rule.name == "SiteDown") + 1
    return [*rules[:end], *(rule for exporter, forms in FORMS.items() if exporter in exporters for rule in forms), *rules[end:]]
