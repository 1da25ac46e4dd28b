"""PromQL expressions that the dashboards share: current state, unknown state, leaders and outage durations.

A value of -1 means unknown. A target that was monitored within the last day is never omitted: if its exporter is gone,
its state is unknown. Two exporters that monitor the same target count once: `max by (labels of the legend)`.
As in the alerts, a healthy target hides no other of its name: see `merged`, and take the worst result for a backup or drill.

Write each expression for one environment. boards.py adds the user's selector and the chosen environments, and adds the kept
labels to each aggregation and join that does not list ANY_ENVIRONMENT.

Use timestamp() only at a single moment. In a subquery or a graph, Prometheus 2 reads the series anew for each step.
"""
import re

SCOPE = 'scope=~"$scope"'
CLUSTER = 'pg_cluster=~"$scope"'
MASTER = 'master_name=~"$scope"'
DATABASES = f'service=~"postgres|redis", {SCOPE}'
PUBLIC = 'service=~"site|dns", scope="all"'  # The public name and DNS as a whole, not a single site or Pi-hole.
DNS_ROUTES = 'service="dns_route"'
# An installation's own alerts may have the suite's labels, or one of its names.
OURS = 'alertname=~"$alerts", component=~"postgres|redis|dns|backup|site|node"'
# These alerts have a check's own environment. They also appear in that of its exporter, which has the check's panels.
OF_LABELLED_CHECKS = 'labels_from="check"'
SERVICE, EXPORTER = "service, scope", "service, scope, job, instance"
# The services of which two exporters watch the same target only if their fingerprints are equal.
FINGERPRINTS = {"dns": "pihole_target_info", "dns_route": "pihole_target_info", "site_path": 'site_target_info{check="", scope!="all"}'}
ROWS = 4  # A panel that shows several kinds of service has this many rows for each kind.


def _reported(series: str) -> str:
    """Has a result for each series with a sample from the last 90 s."""
    return f"present_over_time({series}[89s])"


def fresh(series: str) -> str:
    """Drops samples older than 90 s, as the alert rules do. When a federated site is lost, its last samples would
    otherwise remain for 5 minutes."""
    return f"({series} and {_reported(series)})"


def rules_run() -> str:
    """Has a result unless the rules are missing, or the time range ends in the future."""
    return _reported("sentinel:links")


def last_seen(series: str, by: str) -> str:
    """Returns the time of the newest sample within a day. It is exact while the series exists, and else to a minute."""
    earlier = f"max_over_time((present_over_time({series}[1m]) * time())[1d:1m])"
    return f"({once(f'timestamp({series})', by)} or {once(earlier, by)})"


def ago(series: str) -> str:
    """Returns the age of an exporter's timestamp by that exporter's own clock."""
    clock = "max by (job, instance) (sentinel_exporter_time_seconds)"
    return f"({clock} - on (job, instance) group_right () {series})"


def watched(series: str, by: str, value: int = -1) -> str:
    """Returns `value` for every series that existed within the last day."""
    return f"max by ({by}) (max_over_time({series}[1d:1m])) * 0 + {value}".replace("+ -", "- ")


def now_or_unknown(series: str, by: str) -> str:
    """Returns the current value, or -1 if there is none."""
    return f"{once(fresh(series), by)} or {watched(series, by)}"


def earliest(series: str, by: str) -> str:
    """Returns the lowest current value, or else the last such value within a day. An exporter that had gone by then does not count."""
    return f"({least(fresh(series), by)} or last_over_time({least(series, by)}[1d:1m]))"


def pace(counter: str) -> str:
    """Returns the current rate per second. Without the freshness check, it would persist for minutes after its exporter stops."""
    return f"(rate({counter}[5m]) and {fresh(counter)})"


def rate_in_graph(counter: str) -> str:
    """Returns the rate per second since the previous point. Five minutes apply where that period has too few scrapes."""
    return f"((rate({counter}[$__rate_interval]) or rate({counter}[5m])) and {fresh(counter)})"


def once(series: str, by: str) -> str:
    """Returns the highest value among the exporters that monitor a target."""
    return f"max by ({by}) ({series})"


def least(series: str, by: str) -> str:
    return f"min by ({by}) ({series})"


def _apart(series: str, name: str, infos: list[str], all_targets: str) -> str:
    """Gives a series that is not negative the fingerprint of the target which the labels `name` identify in its exporter. The comparison
    is always true, and only copies that label. A target without one is found in `all_targets`, whose values rank lower."""
    ranked = " or ".join((*(f"0 * {info}" for info in infos), f"-1 - {all_targets}"))
    return f"({series}) >= on (job, instance, {name}) group_left (fingerprint) ({ranked})"


def of_worst_namesake(series: str, by: str, exporter: str) -> str:
    """For a series of checks or Pi-holes whose lower values are worse: the best value for each target, and the worst of those."""
    return least(once(_apart(fresh(series), by, [f"{exporter}_target_info"], series), f"{by}, fingerprint"), by)


def _fingerprints(match: str) -> list[str]:
    (operator, pattern), = re.findall(r'service(=~|!~|!=|=)"(.*?)"', match)
    return sorted({info for service, info in FINGERPRINTS.items() if bool(re.fullmatch(pattern, service)) != operator.startswith("!")})


def _of_each_target(series: str, by: str, match: str, mildest: str, window: str = "") -> str:
    if not _fingerprints(match):
        return f"{mildest} by ({by}) ({series})"
    *infos, monitored = (f"last_over_time({one}[{window}])" if window else one for one in (*_fingerprints(match), "ha_look_interval_seconds"))
    return f"{mildest} by ({by}, fingerprint) ({_apart(series, 'scope', infos, monitored)})"


def merged(series: str, by: str, match: str, mildest: str, window: str = "") -> str:
    """Merges what the exporters report on the services that `match` selects. An exporter behind a broken link sees faults that do
    not affect users, so the mildest report on each target counts, and the worst target. `window` includes exporters that have gone."""
    targets = _of_each_target(series, by, match, mildest, window)
    return f"{'min' if mildest == 'max' else 'max'} by ({by}) ({targets})" if _fingerprints(match) else targets


def objectives(series: str) -> str:
    """Returns the lowest objective of the clusters, and each other one with its cluster's name in the label `of`."""
    others = f"{once(series, 'pg_cluster')} > on () group_left () min({series})"
    return f'min({series}) or label_replace({others}, "of", " of $1", "pg_cluster", "(.+)")'


def overall(operator: str, series: str) -> str:
    """Aggregates the series of all chosen environments into one."""
    return f"{operator} by (ANY_ENVIRONMENT) ({series})"


def last_backup_run() -> str:
    """Returns whether the last run of each backup succeeded. Scripts often write a series of the same name, which is left out."""
    own = "backup_retention_objective_seconds or backup_deadline_timestamp_seconds"
    return least(f"{fresh('backup_last_run_success')} and on (job, instance) ({own})", "backup")


def up(match: str, by: str) -> str:
    """A service is up if one of its exporters sees it up."""
    return merged(fresh(f"ha_service_up{{{match}}}"), by, match, "max")


def works(match: str, by: str) -> str:
    """Returns 1 if the service is up, 0 if it is down, and -1 if its state is unknown."""
    return f"{up(match, by)} or {watched(f'ha_look_interval_seconds{{{match}}}', by)}"


def active(match: str) -> str:
    """Returns whether each server leads. For 90 s after a change of leader, only the exporters that report the change count.
    Otherwise two exporters that are scraped at different times would show a failover as two leaders."""
    series, changed = f"ha_active{{{match}}}", f"ha_last_failover_timestamp_seconds{{{match}}}"
    informed = f"{series} and on ({EXPORTER}) ({changed} unless {changed} == {changed} offset 90s)"
    return f"(({informed} or on ({SERVICE}) {series}) and {_reported(series)})"


def split_brain(match: str) -> str:
    """Has a result for each service with several leaders."""
    return f"count by (service, scope) (max by (service, scope, holder) ({active(match)}) == 1) > 1"


def leaders(match: str) -> str:
    """Returns a series for each leader, with its name and site in the label `leader`."""
    by = f"{SERVICE}, holder"
    places = once(f"ha_holder_info{{{match}}} or on ({by}) ha_active{{{match}}}", f"{by}, target_site")
    placed = f'label_replace({places} and on ({by}) {active(match)} == 1, "where", " ($1)", "target_site", "(.+)")'
    return f'label_join({placed}, "leader", "", "holder", "where")'


def leaderless(match: str) -> str:
    """Returns each service without a leader. The label `leader` is NONE if fresh samples show that, and else UNKNOWN."""
    servers = f"ha_active{{{match}}}"
    return f"""label_replace({once(active(match), SERVICE)} == 0, "leader", "NONE", "", "")
      or label_replace({watched(servers, SERVICE)} unless on ({SERVICE}) {fresh(servers)}, "leader", "UNKNOWN", "", "")"""


def down_for(match: str) -> str:
    """Returns the duration in seconds of each open outage that all exporters agree on. An exporter behind a broken link
    sees outages that do not affect users. Of several targets with one name, the longest outage counts.

    The duration runs until the last scrape. The exporter measures it, because its clock may differ from Prometheus'.
    """
    seconds, state = f"ha_open_outage_seconds{{{match}}}", f"ha_service_up{{{match}}}"
    of_exporters = f"(({state} - 1 == 0 or {fresh(seconds)}) and {_reported(state)})"
    return f"({merged(of_exporters, SERVICE, match, 'min')} > 0)"


def history(match: str) -> str:
    """Returns 0 (up) or 2 (down) at each step, or 1 if an outage fell between the previous step and this one.

    An outage is new if it began after the end of the last one that was known a step ago, so that a second exporter's report
    does not show it again. A long outage that no step shows was that of one exporter's link.
    """
    state, end = (f"ha_{name}{{{match}}}" for name in ("service_up", "last_outage_end_timestamp_seconds"))
    was_up = f"{once(f'last_over_time({state}[89s] offset $__interval)', SERVICE)} == 1"
    start = once(f"{end} - (ha_last_outage_seconds < $__interval_ms / 1000 + 90)", SERVICE)
    is_new = f"{start} > {once(f'{end} offset $__interval or {state}', SERVICE)}"
    is_up = _of_each_target(fresh(state), SERVICE, match, "max")
    return once(f'2 - 2 * {is_up} or label_replace({was_up} and {is_new}, "outage", "brief", "", "")', SERVICE)


def notable(series: str, match: str) -> str:
    """Keeps the few services of each kind that have two leaders or were down most recently, and those that are no longer
    monitored. More names would overlap."""
    def at_end(name: str) -> str:
        return f"ha_{name}{{{match}}} @ end()"

    by, monitored = "service, scope", at_end("look_interval_seconds")
    away = f"{at_end('open_outage_start_timestamp_seconds')} or {at_end('last_outage_end_timestamp_seconds')}"
    if not match.startswith('service="dns",'):  # Pi-holes have no leader.
        away = f"{at_end('split_brain')} * 1e10 > 0 or {away}"
    chosen = f"topk by (service) ({ROWS}, max by ({by}) ({away} or {monitored}))"
    return f"({series}) unless on ({by}) ({monitored} unless on ({by}) {chosen})"


def worst_history(match: str, by: str = "ANY_ENVIRONMENT") -> str:
    """Returns the worst state of all services of a kind, in all environments. They are not up while the state of one is unknown,
    including one whose exporter has stopped since the start of the range."""
    monitored = f"ha_look_interval_seconds{{{match}}}"
    unknown = f"{once(f'{monitored} or {monitored} @ start()', SERVICE)} * 0 + 0.5"
    return f"max by ({by}) ({history(match)} or {unknown}) != 0.5"


def pihole_states() -> str:
    """Returns a series for each Pi-hole with its state as a label. The state is "unknown" without fresh samples."""
    state = fresh("pihole_state")
    return f"""max by (pihole, state) ({state}) == 1 or label_replace(
      {watched('pihole_state{state="ok"}', "pihole")} unless on (pihole) {state}, "state", "unknown", "", "")"""


def leader_failures(match: str) -> list[str]:
    """Returns the failures that would remove the leader of a service that is up: that of the server itself, and that of its
    site. Each has a result only if another server or site exists."""
    leader = f"{fresh(f'ha_active{{{match}}}')} == 1"

    def failure(series: str, label: str, peers: str) -> str:
        several = f"count by ({SERVICE}) ({once(peers, f'{SERVICE}, {label}')}) > 1"
        is_possible = f"{several} and {once(fresh('ha_service_up'), SERVICE)} == 1"
        return f'label_replace({series} and on ({SERVICE}) ({is_possible}), "gone", "$1", "{label}", "(.+)")'

    return [failure(leader, "holder", "ha_active"),
            failure(f"ha_holder_info and on ({SERVICE}, holder) {leader}", "target_site", "ha_holder_info")]


def outcome(failure: str) -> str:
    """Returns what the exporters predict for a failure. 1: no failover is possible, 2: manual failover, 3: automatic failover,
    -1: unknown."""
    ranks = (("takes_over|works", 3), ("by_hand", 2), ("down", 1), ("unknown", -1))
    ranked = " or ".join(f'ha_without{{after=~"{after}"}} * {rank}' for after, rank in ranks)
    current = _reported('ha_without{by!="machine"}')
    return f"({ranked}) and {current} and on ({SERVICE}, gone) {failure}"


def lost_in(failure: str) -> str:
    """Returns the seconds of writes that a failure would lose, or -2 if a failover is possible but its loss is unknown."""
    possible = fresh('ha_without{by!="machine", after=~"takes_over|works|by_hand"}')
    lost = f"ha_without_lost_seconds and ignoring (after) {possible} or {possible} * -2"
    return f"({lost}) and on ({SERVICE}, gone) {failure}"


def without_forecast(match: str) -> str:
    """Returns the services that have no `outcome`. 0: the service is already down, -1: unknown."""
    known = watched(f"ha_look_interval_seconds{{{match}}}", SERVICE)
    return f"{up(match, SERVICE)} == 0 or {known} unless on ({SERVICE}) {fresh(f'ha_without{{{match}}}')}"


def awaiting_promotion() -> str:
    """Has a result for each database that stays down until an operator promotes a standby, as in PostgresPromoteByHand."""
    def having(causes: str) -> str:
        return once(fresh(f'ha_cause_level_info{{{DATABASES}, cause=~"{causes}"}}'), SERVICE)

    return f"({having('only_by_hand')} and {up(DATABASES, SERVICE)} == 0 unless {having('about_to_take_over|not_taken_over')})"


def without_standby() -> str:
    """Has a result for each database that is up on its only server."""
    servers = once(fresh(f"ha_active{{{DATABASES}}}"), f"{SERVICE}, holder")
    return f"(count by ({SERVICE}) ({servers}) == 1 and {up(DATABASES, SERVICE)} == 1)"


def what(series: str, by: str = "what", operator: str = "max") -> str:
    """Adds the label `what`, by which the rows of a table merge. shared.SERVICE_NAMES gives it a display name."""
    return f'{operator} by ({by}) (label_join({series}, "what", " ", "service", "scope"))'


def of_ours(alerts: str, ours: str = OURS) -> str:
    """Keeps the current samples of the suite's own alerts. A query does this once, because $alerts is long."""
    return f"(({alerts}) and {_reported(f'ALERTS{{{ours}}}')})"


def firing(match: str) -> str:
    return of_ours(f'ALERTS{{alertstate="firing", {match}}}')


def judged(match: str, *, outage: int, recurring: int, danger: int, defect: int) -> str:
    """Returns the rank of each service's worst cause, or 0 if it has none. `recurring` is for outages that keep coming back,
    between which the service is up.

    An exporter that does not know the state of the service counts only if no other does."""
    ranked = " or ".join(f'ha_cause_level_info{{cause_level="{level}"}} * {rank}'
                         for level, rank in (("outage", outage), ("danger", danger), ("defect", defect)))
    if recurring != outage:
        ranked = f'ha_cause_level_info{{cause_level="outage", cause_alert=~".+OftenDown"}} * {recurring} or {ranked}'
    causes = f"({ranked}) and {_reported(f'ha_cause_level_info{{{match}}}')}"
    of_exporters = f"{once(f'{causes} or ha_service_up * 0', EXPORTER)} and on ({EXPORTER}) {fresh(f'ha_service_up{{{match}}}')}"
    return f"{merged(of_exporters, SERVICE, match, 'min')} or {once(causes, SERVICE)}"
