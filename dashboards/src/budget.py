"""Panels that show each service's availability in this month, from the totals that alerts/month.yml records."""
from grafana import BELOW_A_SECOND, CLOCK, ORANGE, RED, Column, Json, Query, duration, limits, measured, table, tiles, time_left
from layout import OF_SERVICES, Exporters, needing
from queries import SCOPE, overall, what
from shared import TO_FAILOVER, WIDE_SERVICE

KINDS = (("Users", 'service="site"'), ("DNS", 'service="dns"'),
         ("PostgreSQL", f'service=~"postgres|postgres_clients", {SCOPE}'), ("Redis", f'service="redis", {SCOPE}'))
NO_SUMS = "needs the rules of month.yml"


def _observed(series: str) -> str:
    """A service whose state was never known has no downtime, which is no good news."""
    return f'({series} and on (service, scope) month:seconds{{is="watched"}} > 0)'


def _size_of_tiles(exporters: Exporters) -> tuple[int, int]:
    return max(8, 4 * len(exporters & OF_SERVICES)), 4


def down_in_month(exporters: Exporters) -> list[Json]:
    def worst(match: str) -> str:
        return overall("max", _observed(f'month:seconds{{is="down", {match}}}'))

    return needing(OF_SERVICES, tiles(
        "Downtime this month", """The downtime of the worst service of each kind while it was monitored. Switchovers do not
        count. See Failover for the outages, and for the time that was not monitored.""", _size_of_tiles(exporters),
        [Query(worst(match), name) for name, match in KINDS], NO_SUMS, letters=20, unit=CLOCK,
        mappings=BELOW_A_SECOND, thresholds=limits("text"), solid=False, links=[TO_FAILOVER]))


def left_of_month() -> list[Json]:
    def worst(match: str) -> str:
        """Returns the remaining share of the budget: 1 without an outage, negative once the budget is exceeded."""
        allowed = f"days_in_month() * 86400 * (1 - {overall('max', 'month:target_ratio')})"
        return f"{overall('min', _observed(f'month:budget_seconds{{{match}}}'))} / ({allowed})"

    return needing(OF_SERVICES, tiles(
        "Downtime budget left this month", """The remaining share of this month's allowed downtime, for the worst
        service of each kind. Only monitored time counts, and switchovers do not. Red: the target was missed. Postpone risky
        changes, and see Failover for the outages.""", (8, 4),
        [Query(worst(match), name) for name, match in KINDS], NO_SUMS, letters=28, unit="percentunit", decimals=0,
        thresholds=limits(RED, (0, ORANGE), (0.25, "text")), solid=False, links=[TO_FAILOVER]))


def this_month() -> list[Json]:
    # Clients count as blocked only while their database is up, so they have a row only if they were, and no availability.
    clients = 'service="postgres_clients"'
    never_blocked = f'max by (service, scope) (month:seconds{{is="down", {clients}}}) == 0'

    def of_services(name: str, *matchers: str) -> str:
        chosen, public = (f"{name}{{{', '.join((*matchers, scope))}}}" for scope in (SCOPE, 'scope="all"'))
        return f"(({chosen} or {public}) unless on (service, scope) {never_blocked})"

    def seconds(kind: str) -> str:
        return of_services("month:seconds", f'is="{kind}"')

    # In a store, the last samples of a lost site remain for minutes. They have the lower sums, and the higher budget.
    watched = what(seconds("watched"))
    down = what(of_services("month:seconds", 'is="down"', 'service!="postgres_clients"'))
    elapsed = "scalar((day_of_month() - 1) * 86400 + time() % 86400)"
    return needing(OF_SERVICES, table(
        "Availability this month", """Since the first day of the month. Availability refers to the monitored time and
        excludes switchovers. Blocked clients: they waited or failed while their database was up. If the budget is red, postpone
        risky changes. Run `sentinelctl month` for a list of the outages.""", (24, 6),
        [Query(f"clamp_min(1 - {down} / ({watched} > 0), 0)"), Query(what(_observed(seconds("down")))),
         Query(what(_observed(of_services("month:budget_seconds")), operator="min")), Query(what(_observed(seconds("planned")))),
         Query(f"clamp_min({elapsed} - {watched}, 0)")],
        [WIDE_SERVICE, Column("Value #A", "Availability", 110, unit="percentunit", decimals=3),
         measured("Value #B", "Downtime"), time_left("Value #C", "Budget left", "used up"), duration("Value #D", "Switchovers"),
         duration("Value #E", "Not monitored")],
        NO_SUMS, sort="Budget left, Service"))
