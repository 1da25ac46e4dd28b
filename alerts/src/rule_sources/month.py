"""The rules of alerts/month.yml."""
from rule_compiler.rule import FAILOVER, P2, Rule, RuleFile, alert, define, record, threshold
from rule_sources.between_sites import LINK_DOWN
from rule_sources.common import freshness

FILE = RuleFile(
    "month.yml", group="month", interval="1m", prefix="month", component="site", about="""
The downtime of each service in this month (UTC), and an alert if its budget will not last. Load this file beside those of the
exporters. It records about 60 samples a minute, and one or two for each check.
README.md explains the conventions, and runbooks/ALERT.md what to do.

- Each sum is carried from one evaluation to the next. A month therefore needs no month of stored samples. Prometheus may be
  down for up to a day without loss, because the exporters keep counting.
- Exporters see an outage at different moments, and one may be cut off. Each outage counts with the shortest duration reported
  by an exporter that observed all of it, or else with the longest. That duration is final five minutes after the outage.
""")


BY = "by (service, scope)"
SAME = "on (service, scope)"
# The services as users meet them: neither a single Pi-hole nor a single site. A blocked application has a sum of its
# own, so that the sum of `postgres` remains the time without a leader.
WHOLE = ('{service=~"postgres|postgres_clients|redis"}', '{service=~"site|dns",scope="all"}')
OWN_CHECKS = 'check!="public",check!="provider"'
OF_CHECKS = '{exported_service=~"|site_check"}'  # Only some of these series have corrected copies.
OPEN_START, LAST_START, LAST_END = (
    f"ha_{name}_timestamp_seconds{OF_CHECKS}" for name in ("open_outage_start", "last_outage_start", "last_outage_end"))
LAST_CHECKED = "last_over_time(month:check_timestamp_seconds[1d] offset 1s)"
COUNTED_UNTIL = "max_over_time(month:check_counted_timestamp_seconds[1d] offset 1s)"
SITE_OUTAGE = 'ha_open_outage_start_timestamp_seconds{service="site"}'


def before(series: str) -> str:
    """Its value at the previous evaluation, up to a day ago. Compare it only with a definition: under vmalert, a recorded
    series also has the value of the previous evaluation."""
    return f"last_over_time({series}[1d] offset 1s)"


def just_before(series: str) -> str:
    """Its value a minute ago, if it was recorded then. A Prometheus that restarts marks no series as stale, so a plain
    offset would find an older value for five minutes."""
    return f"last_over_time({series}[1m] offset 30s)"


def changed(kind: str) -> str:
    """Services that changed their leader so lately that the outage of it was not settled yet."""
    counters = (f'ha_failovers_total{{{label}="{kind}"}}' for label in ("kind", "exported_kind"))  # A target may have a `kind`.
    return f"max {BY} ({' or '.join(f'{one} - min_over_time({one}[20m])' for one in counters)}) > 0"


def of_site(series: str, label: str = "scope") -> str:
    return f'label_join({series}, "target_site", "", "{label}")'


def called(name: str, series: str) -> str:
    return f'label_replace({series}, "is", "{name}", "", "")'


def burnt(window: str, seconds: int) -> str:
    """How long it would be down until the month ends, if it went on as within the window."""
    down = 'month:total_seconds{is="down"}'
    then = f"(last_over_time({down}[1d] offset {window}) or 0 * {down})"
    return f"(\n  sum {BY} (\n    {down}\n    - {then} > 0\n  ) / {seconds} * scalar(month:rest_seconds)\n)"


def of_piholes(series: str) -> str:
    return f"({series}) * on (job, instance, scope) group_left (fingerprint) pihole_target_info"


def of_observers(timestamps: str) -> str:
    """Gives the timestamps of each exporter the fingerprint of their check."""
    return f'site_target_info{{check!=""}} * on (job, instance, scope) group_left () ({timestamps})'


RULES: list[Rule] = [
    freshness("month", recorded=True),
    threshold("month:step_seconds", 60, "How often month.yml is evaluated. Change it only with that interval.", recorded=True),
    threshold("month:target_ratio", 0.999, "The share of a month in which each service has to be up.", recorded=True),
    threshold("month:link_check_seconds", 45, "How long site-probe's checks of a site may need to notice a broken link."),
    threshold("month:exporter_start_seconds", 120, "An outage that begins this soon after an exporter's start has preceded it."),
    define("month:number", "month()", recorded=True),

    # What each exporter counted.

    define("month:watching", "\nor ".join(f"fresh(ha_service_up{match})" for match in WHOLE), recorded=True),
    define("month:reported_seconds", "\nor ".join(f"ha_unavailable_seconds_total{match}" for match in WHOLE)),
    define(
        "month:undecided",
        why="The outages that are too young to tell from a broken link. They are counted at the next evaluation.",
        expr="""
            ha_open_outage_seconds{service=~"postgres|redis"} < scalar(month:link_check_seconds)
            and on () ha_service_up{service="site"}"""),
    define(
        "month:counted_seconds", f"{before('month:counted_seconds')} and month:undecided or month:reported_seconds", recorded=True),
    record("month:counted_timestamp_seconds", "time() + 0 * month:watching"),
    define(
        "month:absent_seconds",
        why="How much longer another exporter knew the state. It has already counted the downtime of that period.",
        expr=f"""
            max {BY} ({before("month:counted_timestamp_seconds")})
            - {SAME} group_right () {before("month:counted_timestamp_seconds")}"""),
    record(
        "month:master_site",
        expr=f"""
            group by (service, scope, target_site) (
              ha_holder_info{{service="redis"}} and on (job, instance, service, scope, holder) ha_active == 1)
            or {SAME} {before("month:master_site")} and {SAME} ha_look_interval_seconds"""),
    define(
        "month:cut_off",
        why="""
            The databases whose active server was on a site from which nothing arrived, at some time since the last evaluation. For an
            exporter that has seen no leader since its start, it may be on any site.""",
        expr=f"""
            group by (service, scope, target_site) (
              {of_site('last_over_time(ha_cause_info{cause="site_silent"}[90s])', "who")}
              or month:master_site unless on (scope, target_site) label_join(
                redis_sentinel_node_site_info and on (master_name, node) min_over_time(redis_sentinel_node_up[90s]) == 1,
                "scope", "", "master_name")
              or label_join(postgres_ha_member_up, "scope", "", "pg_cluster") * on (job, instance, scope) group_left (service) (
                last_over_time(ha_open_outage_seconds{{service="postgres"}}[75s]) + scalar(month:exporter_start_seconds)
                >= on (job, instance) group_left () sentinel_exporter_time_seconds - sentinel_exporter_start_time_seconds))
            and on (target_site) (
              last_over_time(site_check_failure_info{{{OWN_CHECKS},reason=~"connect_timeout|unreachable"}}[90s]) or {LINK_DOWN})
            unless on (target_site) (
              min_over_time(site_check_up{{{OWN_CHECKS}}}[90s]) == 1 and site_check_up and site_check_up offset 1m)""",
        recorded=True),
    record(
        "month:growth_seconds",
        why="""
            The downtime since the last evaluation. A counter that fell was reset. A database behind a broken link is down only
            from the loss of its site, unless it has failed over.""",
        expr=f"""
            (
              (true_time(ha_open_outage_start_timestamp_seconds) + ha_open_outage_seconds
                or true_time(ha_last_outage_end_timestamp_seconds))
              - {SAME} group_left () max {BY} (
                last_over_time(month:cut_off[90s]) * on (target_site) group_left ()
                max by (target_site) ({of_site(f"true_time({SITE_OUTAGE}) unless {SITE_OUTAGE} offset 1m")})) > 0
              and month:growth_seconds offset 1m == 0
              unless month:undecided
            )
            or (
              0 * month:reported_seconds and {SAME} (
                month:cut_off unless on (target_site) {of_site('min_over_time(ha_service_up{service="site"}[2m]) == 0')})
              unless {SAME} ha_failovers_total{{kind!="unseen",exported_kind!="unseen"}} > ha_failovers_total offset 1m
            )
            or clamp_min(month:reported_seconds - {before("month:counted_seconds")} - (month:absent_seconds > scalar(month:freshness_seconds)), 0)
            or (month:counted_seconds - {before("month:counted_seconds")} >= 0)
            or (month:reported_seconds and {before("month:counted_seconds")})
            or 0 * month:reported_seconds"""),
    define(
        "month:calm_seconds",
        why="The sum, if it has not changed for five minutes. It is then final.",
        expr="month:down_seconds offset 1m == month:down_seconds offset 6m",
        recorded=True),
    record(
        "month:unsettled_seconds",
        why="""
            The downtime since the last final sum, for each exporter that has reported without a gap. Exporters may
            report the same outage up to two minutes apart, and under vmalert the sum follows two minutes later.""",
        expr=f"""
            (
              (
                sum_over_time(month:growth_seconds[270s])
                and {SAME} month:calm_seconds
                and {just_before("month:watching")}
                and month:watching offset 2m
                and month:watching offset 3m
              )
              or (
                {just_before("month:unsettled_seconds")} + month:growth_seconds
                unless {SAME} month:calm_seconds
              )
            )
            and month:watching
            unless count_over_time(ha_service_up[90s]) < count_over_time(ha_service_up[90s] offset 90s) - 1
            unless on (job, instance) changes(sentinel_exporter_start_time_seconds[4m]) > 0"""),

    record(
        "month:candidate_seconds",
        why="The sum according to each exporter, also if it was blind or out of reach. A new exporter continues the merged sum.",
        expr=f"""
            sum_over_time(month:growth_seconds[270s]) + {SAME} group_left () month:calm_seconds
            or month:growth_seconds + {before("month:candidate_seconds")}
            or month:growth_seconds + {SAME} group_left () {before("month:down_seconds")}"""),

    # The merged sums.

    define("month:final_seconds", f"month:calm_seconds or {before('month:settled_seconds')}"),
    record("month:settled_seconds", "month:final_seconds"),
    record(
        "month:down_seconds",
        why="""
            All downtime since these rules were loaded. The lowest count applies. If every exporter missed a part of an
            outage, the highest count applies. A service that is no longer exported remains until the end of the month.
            An unsettled count from before a restart of Prometheus is ignored, because the settled sum may include it by now.
            If exporters watch different Pi-holes, the lowest count for each set applies, and the worst set.""",
        expr=f"""
            max {BY} (
              min by (service, scope, fingerprint) ({of_piholes("month:candidate_seconds and month:unsettled_seconds")})
              or max by (service, scope, fingerprint) ({of_piholes("month:candidate_seconds")})
              or {before('month:down_seconds{service="dns"}')}
            ) and on () count(group by (fingerprint) (last_over_time(pihole_target_info{{scope="all"}}[10m]))) > 1
            or (month:settled_seconds + min {BY} (
              month:unsettled_seconds
              and timestamp(month:unsettled_seconds) >= {SAME} group_left () timestamp(month:settled_seconds)))
            or max {BY} (month:candidate_seconds or {before("month:down_seconds")} and {SAME} month:candidate_seconds)
            or (
              {before("month:down_seconds")}
              and on () month:number == {before("month:number")}
            )
            or 0 * max {BY} (month:reported_seconds)"""),
    record(
        "month:planned_seconds",
        why="The downtime caused by switchovers, once it is final.",
        expr=f"""
            ({before("month:planned_seconds")} or 0 * month:down_seconds)
            + (
              (
                month:final_seconds - {before("month:settled_seconds")}
                and {SAME} (
                  {changed("switchover")}
                )
                unless {SAME} (
                  {changed("failover")}
                )
              )
              or 0 * month:down_seconds
            )"""),
    record(
        "month:watched_seconds",
        expr=f"""
            ({before("month:watched_seconds")} or 0 * month:down_seconds)
            + (max {BY} (month:watching) * 0 + scalar(month:step_seconds) or 0 * month:down_seconds)"""),
    record(
        "month:total_seconds",
        expr="\nor ".join((called("down", "month:down_seconds - month:planned_seconds"),
                           called("planned", "month:planned_seconds"), called("watched", "month:watched_seconds")))),
    record(
        "month:start_seconds",
        why="The totals at the beginning of this month.",
        expr=f"""
            (
              {before("month:total_seconds")}
              unless on () month:number == {before("month:number")}
            )
            or {before("month:start_seconds")}
            or 0 * month:total_seconds"""),
    define("month:own_seconds", "clamp_min(month:total_seconds - month:start_seconds, 0)"),
    define(
        "month:unlabelled_seconds",
        why="""
            Earlier versions of these rules recorded sums without the kept labels. For the rest of that month, such a sum is added
            to the labelled sums of the same service.""",
        expr="""
            month:own_seconds{KEPT=""}
            unless on (ANY_ENVIRONMENT, service, scope) last_over_time(month:counted_seconds{KEPT=""}[1d])"""),
    define("month:labelled_seconds", 'month:own_seconds unless month:total_seconds{KEPT=""}'),
    record(
        "month:seconds",
        why="What dashboards and sentinelctl show.",
        expr="""
            month:labelled_seconds + on (ANY_ENVIRONMENT, service, scope, is) group_left () month:unlabelled_seconds
            or month:own_seconds
              unless (month:unlabelled_seconds and on (ANY_ENVIRONMENT, service, scope) month:labelled_seconds)"""),

    # The checks have no counter and no budget, and may be thousands. Their sums serve only `sentinelctl month`.

    define("month:check_uncounted_since", f"{LAST_CHECKED} - 600",
           why="An exporter shows downtime within ten minutes. Anything older has been counted, or another exporter has overruled it."),
    define(
        "month:check_down_until",
        why="A target is down only while every exporter that knows its result says so.",
        expr=f"""
            min by (scope, fingerprint) (
              {of_observers(f"true_time({OPEN_START} + ha_open_outage_seconds{OF_CHECKS} or {LAST_END}) or 0 * site_target_info")}
              and on (job, instance, target_site, check) fresh(site_check_up))"""),
    record(
        "month:check_counted_timestamp_seconds", "max by (scope) (month:check_down_until) > on () group_left () month:check_uncounted_since",
        why="Until when the recent downtime of each check has been counted."),
    define(
        "month:check_growth_seconds",
        why="Time in which several targets of one name were down counts once.",
        expr=f"""
            max by (scope) (
              month:check_down_until - max by (scope, fingerprint) (
                {of_observers(f"true_time({OPEN_START} or {LAST_START})")}
                or {called("counted", f"site_target_info * on (scope) group_left () {COUNTED_UNTIL}")}
                or {called("old", "site_target_info * on () group_left () month:check_uncounted_since")})) > 0"""),
    record(
        "month:check_seconds",
        why="The downtime and the monitored time of each check in this month. An old month's sum ends with a 0, so that it is not read again.",
        expr=f"""
            sum by (scope, is) (
              ({before("month:check_seconds")} > 0) * on () group_left () (month({LAST_CHECKED}) == bool scalar(month()))
              or label_replace(
                {called("down", "month:check_growth_seconds")}
                or {called("watched", "scalar(month:step_seconds) * month:known_checks")}, "part", "new", "", ""))"""),
    define("month:known_checks", """
        group by (scope) (label_join(fresh(site_check_up{check!~"public|provider"}), "scope", "/", "target_site", "check"))"""),
    record("month:check_timestamp_seconds", "time() + 0 * group(month:check_seconds)"),

    # The budget.

    record(
        "month:budget_seconds",
        why="How long each service may still be down in this month.",
        expr=f"""
            scalar(days_in_month() * 86400 * (1 - month:target_ratio))
            - max {BY} (month:seconds{{is="down"}})"""),
    record("month:rest_seconds", "(days_in_month() - day_of_month() + 1) * 86400 - time() % 86400", "The time until the end of the month."),
    define("month:redis_lost_with_site", """
        label_replace(label_join(ALERTS{alertname="RedisLostWithSite"}, "scope", "", "master_name"), "service", "redis", "", "")"""),
    alert(
        "MonthBudgetBurning", P2, for_="15m",
        why="""
            Both the last three days and the last six hours must be too bad. A single short outage then raises no alert,
            and the alert ends soon after recovery.""",
        expr="\n".join((
            "clamp_min(month:budget_seconds, 0)",
            f"and {burnt('3d', 3 * 86400)} > month:budget_seconds",
            f"and {burnt('6h', 6 * 3600)} > month:budget_seconds")),
        summary="""
            {{ if ne $labels.scope "all" }}{{ $labels.service }} {{ $labels.scope }}{{ else if eq $labels.service "dns" }}DNS{{ else
            }}The public name{{ end }}: this month's remaining downtime budget of {{ $value | humanizeDuration }} will not last""",
        description="""
            At the rate of the last three days, the service will miss its availability target for this month. The
            dashboard and `sentinelctl month` list the outages. Fix the recurring failure before you make other risky
            changes.""",
        dashboard=FAILOVER, of="scope", covered_by={"month:redis_lost_with_site": "service, scope"}),
]
