"""PromQL expressions for the outages and changes of leader within the time range.

The range may end in the future, where Prometheus has no samples. It may also be years long, so subqueries take steps of
$__interval, which grows with the range, and each step reads all samples since the previous one.
"""
from queries import EXPORTER, PUBLIC, SCOPE, SERVICE, fresh, merged, once, rules_run
from rule_compiler.rule import with_own

STEPS = "[$__range:$__interval]"
IN_RANGE = ">= $__from / 1000"


def _latest(series: str) -> str:
    """Returns the last sample of a step."""
    return f"last_over_time({series}[$__interval])"


def highest(series: str) -> str:
    """Returns the highest value at the steps of the range. The last step may lie before the end of the range."""
    return f"max_over_time(({series}){STEPS})"


def in_future(series: str) -> str:
    """Has a result only if the range ends in the future."""
    return f"({series} unless on (ANY_ENVIRONMENT) {rules_run()})"


def just_ended(match: str) -> str:
    """Returns the seconds of the longest outage that has ended since the previous step.

    An exporter behind a broken link sees too much, so the shortest complete measurement counts, as in month.yml. One that has
    counted no downtime for two steps measures 0. One that was absent in that time, or missed the beginning and has no upper
    bound, counts only as a last resort.
    """
    short = 'scope="all"' if match == PUBLIC else match  # It selects hardly more, and keeps the query short.
    state, upper_bound = f"ha_service_up{{{match}}}", "ha_last_outage_high_seconds"
    counter, seconds, end = (f"ha_{name}{{{short}}}" for name in (
        "unavailable_seconds_total", "last_outage_seconds", "last_outage_end_timestamp_seconds"))
    saw_none = f"0 * ({counter} == min_over_time({counter}[$__interval] offset $__interval))"
    # The first samples of a step still have the outage that ended before it.
    longest = f"max_over_time({seconds}[$__interval]) != ({seconds} offset $__interval or 0 * {state}) or {seconds}"
    complete = f"({longest}) and {end} {IN_RANGE} and {upper_bound} and {state} == 1"
    has_no_gap = f"abs(count_over_time({state}[$__interval]) - count_over_time({state}[$__interval] offset $__interval)) <= 1"
    is_new = f"{_latest(end)} {IN_RANGE} unless {_latest(end)} == {end} offset $__interval"
    last = _latest(f"ha_last_outage_seconds{{{match}}}")
    measured = merged(f"({saw_none} or {complete}) and {has_no_gap}", SERVICE, match, "min")
    return f"{measured} or {once(f'{last} and ({is_new})', SERVICE)}"


def open_before_future(match: str) -> str:
    """Takes the place of `down_for` if the range ends in the future."""
    seconds, state = (_latest(f"ha_{name}{{{match}}}") for name in ("open_outage_seconds", "service_up"))
    return in_future(highest(f"min by ({SERVICE}) ({seconds}) and {merged(state, SERVICE, match, 'max', '$__interval')} == 0"))


def counted_despite_broken_link() -> str:
    """An exporter beyond a broken link counts too much. If there was one in the range, this returns the downtime of each database
    that month.yml has counted."""
    total = f'month:down_seconds{{service=~"postgres|redis", {SCOPE}}}[$__range]'
    return f"""(min by ({SERVICE}) (last_over_time({total}) - min_over_time({total}))
      and on () present_over_time(ALERTS{{alertname="SiteLinkDown"}}[$__range]))"""


def downtime(match: str) -> str:
    """Returns the seconds of downtime: the lowest count of the exporters that missed none of the monitored time, or else the
    highest count."""
    counted, reported = f"increase(ha_unavailable_seconds_total{{{match}}}[$__range])", f"present_over_time(ha_service_up{{{match}}}[89s])"
    own, together = (f"count_over_time({one}{STEPS})" for one in (reported, once(reported, SERVICE)))
    complete = merged(f"{counted} and {own} >= on ({SERVICE}) group_left () {together}", SERVICE, match, "min", "$__range")
    return f"({complete} or {once(counted, SERVICE)})"


def _seconds_with(series: str) -> str:
    return f"count_over_time({series}{STEPS}) * $__interval_ms / 1000"


def monitored(match: str) -> str:
    """Returns the seconds in which the state of each service was known."""
    return once(_seconds_with(f"ha_service_up{{{match}}}"), SERVICE)


def elapsed() -> str:
    """Returns the seconds of the range, without a part that lies in the future."""
    last_step = f"max by (ANY_ENVIRONMENT) ({highest('sentinel:links * time()')})"
    return f"scalar({in_future(last_step)} - $__from / 1000 or vector($__range_s))"


def lost_in_failovers() -> str:
    """Returns the largest data loss in seconds. The loss of a leader that was out of reach has no estimate, but an upper bound."""
    def of_last(estimate: str, bound: str, time: str) -> str:
        return f"({estimate} or {bound}) and {time} {IN_RANGE}"

    last = [f"ha_last_failover_{name}_seconds{{{SCOPE}}}" for name in ("lost", "lost_high", "timestamp")]
    listed = f"""ha_change_lost_seconds{{{SCOPE}}} and ignoring (from, to, kind, exported_kind)
      ha_change_timestamp_seconds {IN_RANGE}"""
    now = f'label_replace({of_last(*last)}, "as_of", "now", "", "")'
    return once(f"{highest(of_last(*map(_latest, last)))} or {now} or {listed} or {in_future(highest(listed))}", SERVICE)


_TIMES = f"ha_change_timestamp_seconds{{{SCOPE}}}"


def changes() -> str:
    """Returns the time of each service's ten newest changes of leader that lie within the range.

    A change renumbers the earlier ones, so only the newest time of each number counts. Each exporter numbers them
    independently. Of the exporters that reported last, the one that knows the most changes is used.
    """
    times = f"topk by ({EXPORTER}, seq) (1, last_over_time({_TIMES}[$__range]))"
    newest = f'ha_change_timestamp_seconds{{{SCOPE}, seq="0"}}'
    seen = once(f"present_over_time({newest}[89s]) * time() or {highest(f'{newest} * 0 + time()')}", EXPORTER)
    # The sum of ten times has at most the weight of 20 s.
    chosen = f"topk by ({SERVICE}) (1, {seen} + sum by ({EXPORTER}) ({times}) / 1e9)"
    return f"({times} {IN_RANGE} and on ({EXPORTER}) {chosen})"


def of_changes(name: str) -> str:
    """Returns the value that each exporter last reported for each number of a change. A number without one must not keep that
    of an earlier change, whose series remains for minutes after federation. If the range ends in the future or the exporter is
    gone, a value therefore counts only if it existed throughout the last step."""
    series, by = f"{name}{{{SCOPE}}}", f"{EXPORTER}, seq"
    in_last_scrape = f"{series} and timestamp({series}) + 1 > on ({EXPORTER}) group_left () {once(f'timestamp({_TIMES})', EXPORTER)}"
    scrapes = f"sum by ({by}) (count_over_time({_TIMES}[$__interval]))"
    throughout = f"count_over_time({series}[$__interval]) + 1 >= on ({by}) group_left () {scrapes}"
    at_step = once(f"{_latest(series)} and {throughout} or {_latest(_TIMES)} * -1", by)
    return f"({once(f'{in_last_scrape} or {fresh(_TIMES)} * -1', by)} or last_over_time({at_step}{STEPS})) >= 0"


def change_times() -> str:
    """Returns the time in ms of each change of leader within the time range. Each step reads the samples up to the next
    one, because Grafana 10 and 11 use only 100 steps for an annotation, and the last may be long before now."""
    times = f"last_over_time({_TIMES}[$__interval] offset -$__interval)"
    return f"max by (service, scope, from, to, kind) ({with_own(times, 'kind')}) * 1000 >= $__from"
