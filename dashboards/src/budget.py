"""Panels that show each service's availability in this month, from the totals that alerts/month.yml records."""
from grafana import ORANGE, RED, Column, Json, Query, limits, table, tiles
from queries import SCOPE, overall, what
from shared import SERVICE_NAMES, TIME_LEFT, TO_FAILOVER


def left_of_month() -> list[Json]:
    def worst(match: str) -> str:
        """Returns the remaining share of the budget: 1 without an outage, negative once the budget is exceeded."""
        allowed = f"days_in_month() * 86400 * (1 - {overall('max', 'month:target_ratio')})"
        return f"{overall('min', f'month:budget_seconds{{{match}}}')} / ({allowed})"

    kinds = (("Users", 'service="site"'), ("DNS", 'service="dns"'),
             ("PostgreSQL", f'service=~"postgres|postgres_clients", {SCOPE}'), ("Redis", f'service="redis", {SCOPE}'))
    return [
        tiles("Downtime budget left this month", """The remaining share of this month's allowed downtime, for the worst
              service of each kind. Switchovers do not count. Red: the target was missed. Postpone risky changes, and see
              Failover for the outages.""", (24, 4),
              [Query(worst(match), name) for name, match in kinds], "not recorded: load alerts/month.yml", letters=28, unit="percentunit", decimals=0,
              thresholds=limits(RED, (0, ORANGE), (0.25, "text")), solid=False, links=[TO_FAILOVER]),
    ]


def this_month() -> list[Json]:
    def of_services(name: str, match: str = "") -> str:
        return what(f'{name}{{{match}{SCOPE}}} or {name}{{{match}scope="all"}}')

    def seconds(kind: str) -> str:
        return of_services("month:seconds", f'is="{kind}", ')

    elapsed = "scalar((day_of_month() - 1) * 86400 + time() % 86400)"
    return [
        table("Availability this month", """Since the first day of the month. Availability refers to the monitored time and
              excludes switchovers. If the budget is red, postpone risky changes. Run `sentinelctl month` for a list of the
              outages.""", (24, 6),
              [Query(f"1 - {seconds('down')} / ({seconds('watched')} > 0)"), Query(seconds("down")),
               Query(of_services("month:budget_seconds")), Query(seconds("planned")),
               Query(f"clamp_min({elapsed} - {seconds('watched')}, 0)")],
              [Column("what", "Service", mappings=SERVICE_NAMES),
               Column("Value #A", "Availability", 110, unit="percentunit", decimals=3),
               Column("Value #B", "Downtime", 110, unit="s", decimals=1),
               Column("Value #C", "Budget left", 110, unit="s", decimals=1, thresholds=TIME_LEFT, solid=False),
               Column("Value #D", "Planned", 110, unit="s", decimals=1), Column("Value #E", "Not monitored", 125, unit="s", decimals=1)],
              "not recorded: load alerts/month.yml", sort="Budget left, Service"),
    ]
