"""PromQL expressions that the dashboards share: current state, unknown state, leaders and outage durations.

A value of -1 means unknown. A target that was monitored within the last day is never omitted: if its exporter is gone,
its state is unknown. Two exporters that monitor the same target count once: `max by (labels of the legend)`.

Write each expression for one environment. boards.py adds the user's selector and the chosen environments to each selector,
and the kept labels to each aggregation and join that does not list ANY_ENVIRONMENT.
"""
from collections.abc import Iterable

from rule import with_own

SCOPE = 'scope=~"$scope"'
CLUSTER = 'pg_cluster=~"$scope"'
MASTER = 'master_name=~"$scope"'
DNS_ROUTES = 'service="dns_route"'
# An installation's own alerts may have the suite's labels, or one of its names.
OURS = 'alertname=~"$alerts", component=~"postgres|redis|dns|backup|site|node"'
ROWS = 4  # A panel that shows several kinds of service has this many rows for each kind.


def _is_fresh(series: str) -> str:
    return f"time() - timestamp({series}) < 90"


def fresh(series: str) -> str:
    """Drops samples older than 90 s, as the alert rules do. When a federated site is lost, its last samples would
    otherwise remain for 5 minutes."""
    return f"({series} and {_is_fresh(series)})"


def ago(series: str) -> str:
    """Returns the age of an exporter's timestamp by that exporter's own clock. Old exporters do not export their clock,
    so Prometheus' clock is used for them."""
    clock = "max by (job, instance) (sentinel_exporter_time_seconds)"
    return f"({clock} - on (job, instance) group_right () {series} or time() - {series})"


def watched(series: str, by: str, value: int = -1) -> str:
    """Returns `value` for every series that existed within the last day."""
    return f"max by ({by}) (max_over_time({series}[1d:1m])) * 0 + {value}".replace("+ -", "- ")


def now_or_unknown(series: str, by: str) -> str:
    """Returns the current value, or -1 if there is none."""
    return f"{once(fresh(series), by)} or {watched(series, by)}"


def newest(series: str, by: str) -> str:
    """Returns the current value, or else the last one within a day."""
    return f"({once(fresh(series), by)} or {once(f'last_over_time({series}[1d:1m])', by)})"


def pace(counter: str) -> str:
    """Returns the rate per second. Without the freshness check, the rate would persist for minutes after its exporter stops."""
    return f"(rate({counter}[5m]) and {fresh(counter)})"


def once(series: str, by: str) -> str:
    """Returns the highest value among the exporters that monitor a target."""
    return f"max by ({by}) ({series})"


def overall(operator: str, series: str) -> str:
    """Aggregates the series of all chosen environments into one."""
    return f"{operator} by (ANY_ENVIRONMENT) ({series})"


def last_backup_run() -> str:
    """Returns whether the last run of each backup succeeded. Scripts often write a series of the same name, which is left out."""
    own = "backup_retention_objective_seconds or backup_deadline_timestamp_seconds"
    return once(f"{fresh('backup_last_run_success')} and on (job, instance) ({own})", "backup")


def _up(match: str, by: str) -> str:
    """A service is up if one of its exporters sees it up."""
    return once(fresh(f"ha_service_up{{{match}}}"), by)


def works(match: str, by: str) -> str:
    """Returns 1 if the service is up, 0 if it is down, and -1 if its state is unknown."""
    return f"{_up(match, by)} or {watched(f'ha_look_interval_seconds{{{match}}}', by)}"


def dns_routes() -> str:
    """Returns `works` for the addresses at which clients query DNS. A route that resolves names without blocking is down for
    its exporter, but counts as up here."""
    resolves = f'label_replace({once(fresh("pihole_route_dns_up"), "route")} == 1, "scope", "$1", "route", "(.+)")'
    return f"({once(resolves, 'scope')} or {works(DNS_ROUTES, 'scope')})"


def active(match: str) -> str:
    """Returns whether each server leads. A sample from before the last change of leader counts only if there is no later
    one. Otherwise two exporters that are scraped at different times would show a failover as two leaders."""
    series = f"ha_active{{{match}}}"
    changed = once(f"true_time(ha_last_failover_timestamp_seconds{{{match}}})", "service, scope")
    later = f"{series} and timestamp({series}) >= on (service, scope) group_left () {changed}"
    return f"({later} or on (service, scope) {series}) and {_is_fresh(series)}"


def split_brain(match: str) -> str:
    """Has a result for each service with several leaders."""
    return f"count by (service, scope) (max by (service, scope, holder) ({active(match)}) == 1) > 1"


def leads(match: str) -> str:
    """Returns a series for each leader, with its name and site in the label `leader`. The label is NONE only if fresh
    samples show that there is no leader, and UNKNOWN if there are no fresh samples."""
    by = "service, scope"
    servers = fresh(f"ha_active{{{match}}}")
    leader = f"max by ({by}, holder) ({active(match)}) == 1"
    sites = f"max by ({by}, holder, target_site) (ha_holder_info{{{match}}})"
    return f"""label_join(({leader}) * on ({by}, holder) group_left (where)
      label_replace({sites}, "where", " ($1)", "target_site", "(.+)")
      or on ({by}, holder) {leader}, "leader", "", "holder", "where")
      or label_replace(max by ({by}) ({servers}) == 0, "leader", "NONE", "", "")
      or label_replace({watched(f'ha_active{{{match}}}', by)} unless on ({by}) {servers}, "leader", "UNKNOWN", "", "")"""


def down_for(match: str) -> str:
    """Returns the duration in seconds of each open outage that all exporters agree on. An exporter behind a broken link
    sees outages that do not affect users.

    The duration runs until the last scrape. The exporter measures it, because its clock may differ from Prometheus'.
    Old exporters report only the start time.
    """
    by = "service, scope"
    start = f"ha_open_outage_start_timestamp_seconds{{{match}}}"
    seconds = f"{fresh(f'ha_open_outage_seconds{{{match}}}')} or timestamp({start}) - {fresh(start)}"
    return f"(min by ({by}) ({seconds}) and on ({by}) {_up(match, by)} == 0)"


def history(match: str) -> str:
    """Returns 0 (up) or 2 (down) at each step, or 1 if an outage fell between the previous step and this one.

    An outage is new if it began after the end of the last one that was known a step ago, so that a second exporter's report
    does not show it again. A long outage that no step shows was that of one exporter's link.
    """
    by, step = "service, scope", "$__interval_ms / 1000"
    up, earlier = _up(match, by), f"ha_service_up{{{match}}} offset $__interval"
    was_up = f"{once(f'{earlier} and time() - {step} - timestamp({earlier}) < 90', by)} == 1"
    end, seconds = f"ha_last_outage_end_timestamp_seconds{{{match}}}", f"ha_last_outage_seconds{{{match}}}"
    start = once(f"{end} - ({seconds} < {step} + 90)", by)
    is_new = f"{start} unless {start} <= {once(f'{end} offset $__interval', by)}"
    return once(f'2 - 2 * {up} or label_replace({was_up} and ({is_new}), "outage", "brief", "", "")', by)


def notable(series: str, match: str) -> str:
    """Keeps the few services of each kind that have two leaders or were down most recently, and those that are no longer
    monitored. More names would overlap."""
    def at_end(name: str) -> str:
        return f"ha_{name}{{{match}}} @ end()"

    by, monitored = "service, scope", at_end("look_interval_seconds")
    away = f"""{at_end('split_brain')} * 1e10 > 0
      or {at_end('open_outage_start_timestamp_seconds')} or {at_end('last_outage_end_timestamp_seconds')}"""
    chosen = f"topk by (service) ({ROWS}, max by ({by}) ({away} or {monitored}))"
    return f"({series}) unless on ({by}) ({monitored} unless on ({by}) {chosen})"


def worst_history(match: str, by: str = "service") -> str:
    """Returns the worst state of all services of a kind, in all environments."""
    return f"max by (ANY_ENVIRONMENT, {by}) ({history(match)})"


def pihole_states() -> str:
    """Returns a series for each Pi-hole with its state as a label. The state is "unknown" without fresh samples."""
    state = fresh("pihole_state")
    return f"""max by (pihole, state) ({state}) == 1 or label_replace(
      {watched('pihole_state{state="ok"}', "pihole")} unless on (pihole) {state}, "state", "unknown", "", "")"""


def _takes_leader(match: str) -> str:
    """Returns the failures that would remove the leader: that of the server itself, and that of its site. Each is
    included only if another server or site exists."""
    by = "service, scope"
    servers = f"max by ({by}, holder) ({fresh(f'ha_active{{{match}}}')})"
    places = f"max by ({by}, holder, target_site) (ha_holder_info{{{match}}})"
    return f"""(label_replace({servers} == 1 and on ({by}) count by ({by}) ({servers}) > 1, "gone", "$1", "holder", "(.+)")
      or label_replace({places} and on ({by}, holder) {servers} == 1
        and on ({by}) count by ({by}) (count by ({by}, target_site) ({places})) > 1, "gone", "$1", "target_site", "(.+)"))"""


def without_leader(match: str) -> str:
    """Returns the impact that the exporters predict if the leader or its whole site fails. 1: no failover is possible,
    2: manual failover, 3: automatic failover, -1: unknown. There is no result while the service is down."""
    by = "service, scope"

    def then(after: str) -> str:
        return f'ha_without{{{match}, by!="machine", after=~"{after}"}}'

    outcomes = f'{then("takes_over|works")} * 3 or {then("by_hand")} * 2 or {then("down")} or {then("unknown")} * -1'
    is_fresh = _is_fresh(f"ha_without{{{match}}}")
    return f"""({once(f"({outcomes}) and {is_fresh}", f"{by}, gone")}
      and on ({by}, gone) {_takes_leader(match)} and on ({by}) {_up(match, by)} == 1)"""


def lost_without_leader(match: str) -> str:
    """Returns the seconds of writes that such a failure would lose, or -2 if a failover is possible but its loss is unknown."""
    by = "service, scope, gone"
    lost = fresh(f'ha_without_lost_seconds{{{match}, by!="machine"}}')
    unknown = f"{once(f'ha_without{{{match}}}', by)} * 0 - 2"
    return f"(({once(lost, by)} or {unknown}) and on ({by}) {without_leader(match)} > 1)"


def nothing_to_say(match: str) -> str:
    """Returns the services for which `without_leader` has no result. 0: the service is already down, -1: unknown."""
    by = "service, scope"
    state = works(match, by)
    return f"(({state}) == 0 or ({state}) * 0 - 1 unless on ({by}) {fresh(f'ha_without{{{match}}}')})"


def no_successor(match: str, elsewhere: bool) -> str:
    """Has a result if a leader is up but has no automatic failover. The alerts for this condition fire later.

    With `elsewhere`, a manual failover to another site is accepted as intended if the leader is the only server on its
    site.
    """
    by = "service, scope"
    places = f"max by ({by}, holder, target_site) (ha_holder_info{{{match}}})"
    itself = f"""({without_leader(match)} and on ({by}, gone)
      label_replace(ha_active{{{match}}}, "gone", "$1", "holder", "(.+)"))"""
    if not elsewhere:
        return f"({itself} > 0 < 3)"
    alone = f"{places} and on ({by}, target_site) count by ({by}, target_site) ({places}) == 1"
    return f"""({itself} == 1 or {itself} == 2 unless on ({by}, gone) label_replace({alone}, "gone", "$1", "holder", "(.+)"))"""


def _reported_up(match: str) -> str:
    """Returns each exporter's fresh state of a service. In a subquery, this reads fewer samples than `fresh`."""
    return f"last_over_time(ha_service_up{{{match}}}[90s])"


def _just_ended(match: str) -> str:
    """Returns the seconds of an outage that was first reported in the last three minutes and ended within the range.

    An exporter behind a broken link sees too much, so the shortest complete measurement counts, as in month.yml. An exporter
    that was reporting and saw no outage measures 0. One that missed the beginning has no upper bound, and counts only as a
    last resort. Three minutes outlast the samples of an exporter that failed together with the service.
    """
    by = "service, scope"
    start, end, seconds, upper_bound = (f"ha_last_outage_{name}{{{match}}}" for name in (
        "start_timestamp_seconds", "end_timestamp_seconds", "seconds", "high_seconds"))
    began = f"min by ({by}) ({start} unless {start} == {start} offset 3m)"
    overlaps = f"({end} >= $__from / 1000 > on ({by}) group_left () {began})"
    saw_none = f"({_reported_up(match)} == 1 and ha_service_up{{{match}}} offset 3m unless {overlaps})"
    return f"""((min by ({by}) ({seconds} and {upper_bound} and {overlaps} or {saw_none} * 0)
      or {once(f"{seconds} and {overlaps}", by)}) > 0)"""


def without_broken_link(seconds: str) -> str:
    """An exporter beyond a broken link counts too much. If there was one in the range, this limits the seconds of each database to
    the downtime that month.yml has counted."""
    by, total = "service, scope", f'month:down_seconds{{service=~"postgres|redis", {SCOPE}}}'
    return f"""min by ({by}) ({seconds} or label_replace({total} - min_over_time({total}[$__range:1m]), "as_of", "month", "", "")
      and on () last_over_time(ALERTS{{alertname="SiteLinkDown"}}[$__range]))"""


def longest_outage(match: str) -> str:
    """Returns the seconds of the longest outage that ended within the range or is still open. If the next outage ends
    less than a minute later, only that one may be counted."""
    ended = _just_ended(match)
    # The subquery is evaluated only at whole minutes, so the current value is added separately.
    return f"""max by (service, scope) (max_over_time({ended}[$__range:1m]) or label_replace({ended}, "as_of", "now", "", "")
      or label_replace({down_for(match)}, "as_of", "open", "", ""))"""


def downtime(match: str) -> str:
    """Returns the seconds of downtime within the range: the lowest count of the exporters that missed none of the monitored
    time, or else the highest count."""
    by = "service, scope"
    counted = f"increase(ha_unavailable_seconds_total{{{match}}}[$__range])"
    own, together = (f"count_over_time({one}[$__range:1m])" for one in (_reported_up(match), once(_reported_up(match), by)))
    return f"(min by ({by}) ({counted} and {own} >= on ({by}) group_left () {together}) or {once(counted, by)})"


def changes(series: str, labels: str = "") -> str:
    """Returns a series for each of the ten newest leader changes of each service that lies within the time range. The
    label `change` identifies it.

    Each exporter numbers the changes independently, so only the exporter that knows the most changes is used. If no
    exporter is left, the last samples of the last one are used. A change renumbers the earlier ones, and federation keeps
    their old series for minutes, so only the samples of the latest scrape count.
    """
    exporter, times = "service, scope, job, instance", "ha_change_timestamp_seconds"

    def ring(name: str) -> str:
        now, alive = f"{name}{{{SCOPE}}}", "ha_look_interval_seconds"
        scraped = f"max by ({exporter}) (timestamp({times}{{{SCOPE}}}))"
        last_seen = f"max by (job, instance) (max_over_time(timestamp({alive})[1d:5m]))"
        return f"""({fresh(now)} and timestamp({now}) + 1 > on ({exporter}) group_left () {scraped}
          or last_over_time({now}[1d:5m])
          and max_over_time(timestamp({now})[1d:5m]) == on (job, instance) group_left () {last_seen}
          unless on (service, scope) {fresh(alive)})"""

    one = f"topk by (service, scope) (1, count by ({exporter}) ({ring(times)}))"
    mine = f"{ring(series)} and on ({exporter}) {one} and on ({exporter}, seq) {ring(times)} * 1000 >= $__from"
    restored = with_own(mine, "kind") if "kind" in labels else mine
    return f'max by (change{labels}) (label_join({restored}, "change", " ", "service", "scope", "seq"))'


def change_times() -> str:
    """Returns the time in ms of each change of leader within the time range. Each step reads the samples up to the next
    one, because Grafana 10 and 11 use only 100 steps for an annotation, and the last may be long before now."""
    times = f"last_over_time(ha_change_timestamp_seconds{{{SCOPE}}}[$__interval] offset -$__interval)"
    return f"max by (service, scope, from, to, kind) ({with_own(times, 'kind')}) * 1000 >= $__from"


def called(series: str, word: str, label: str) -> str:
    """Adds the label `what` with the display name of the service, such as "PostgreSQL orders"."""
    return f'label_replace({series}, "what", "{word} $1", "{label}", "(.+)")'


def named(series: str) -> str:
    """Adds the label `what` with the display name that follows from the labels `service` and `scope`."""
    series = f'label_join({series}, "what", " ", "service", "scope")'
    for label, name in (("postgres (.+)", "PostgreSQL $1"), ("postgres_clients (.+)", "Application of PostgreSQL $1"),
                        ("redis (.+)", "Redis $1"), ("site all", "Users"), ("dns all", "DNS"), ("dns_route (.+)", "DNS route $1")):
        series = f'label_replace({series}, "what", "{name}", "what", "{label}")'
    return series


def firing(match: str) -> str:
    return fresh(f'ALERTS{{alertstate="firing", {OURS}, {match}}}')


def soon(match: str) -> str:
    """Returns the pending alerts, which fire unless their condition ends within their `for` duration."""
    return fresh(f'ALERTS{{alertstate="pending", {OURS}, {match}}}')


def faults(match: str, level: str, alerts: str = "") -> str:
    """Returns the causes of that level, unless another exporter knows the state of the service and reports none. An exporter
    behind a broken link sees faults that do not affect users. `alerts` is a pattern for the alerts that the causes name. The values have no meaning."""
    of_alerts = f', cause_alert=~"{alerts}"' if alerts else ""
    found = _is_fresh(f'ha_cause_level_info{{{match}, cause_level=~"{level}"{of_alerts}}}')
    dissenting = f"{_is_fresh(f'ha_service_up{{{match}}}')} unless on (job, instance, service, scope) {found}"
    return f"({found} unless on (service, scope) ({dissenting}))"


def condition(state: str, alarms: str, partly: str = "", parts: str = "", outages: str = "", defects: str = "") -> str:
    """Returns one value for all services of a kind, of which the first that applies wins.

    0: one is down, or `outages` has a result. -1: one is unknown. 1: one of `alarms` fires as P0 or P1, `partly` has a result,
    or one of `parts` is in danger. 3: one of `parts` has a defect, or `defects` has a result. 2: all are healthy. `state` has
    the values that `works` returns."""
    cases = ((f"({state}) == 0", 0), (outages, 0), (f"({state}) == -1", -1),
             (partly, 1), (firing(f'priority=~"P0|P1", {alarms}'), 1), (parts and faults(parts, "danger|outage"), 1),
             (parts and faults(parts, "defect"), 3), (defects, 3), (state, 2))
    return first_of(case for case in cases if case[0])


def first_of(cases: Iterable[tuple[str, int]]) -> str:
    """Returns the value of the first query that has a result."""
    return " or ".join(f"{overall('count', found)} * 0 + {value}" for found, value in cases)
