"""The Failover dashboard shows outages and leader changes, with their duration and data loss."""
from grafana import (BLUE, BROKEN, CALM, EVENT, LEADS, ORANGE, UNKNOWN, Column, Json, Query, all_of, bars, dashboard, data_loss, days,
                     highest_of, limits, measured, only_with, quotient, reduced, table, timeline, with_steps, words)
from budget import this_month
from layout import BACKUP_STATUS, OF_DATABASES, OF_SERVICES, POSTGRES_HA, REDIS_SENTINEL, SITE_PROBE, Exporters, is_small, needing
from past import (changes, counted_despite_broken_link, downtime, elapsed, highest, just_ended, lost_in_failovers, monitored,
                  of_changes, open_before_future)
from queries import (DATABASES, DNS_ROUTES, PUBLIC, SCOPE, active, down_for, fresh, history, least, notable, of_worst_namesake, once,
                     rules_run, up, watched, what)
from rule_compiler.rule import with_own
from shared import ANNOTATIONS, HISTORY, LINKS, NOT_DOWN, SERVICE_NAMES, STATE, TO_COMPONENTS, UP_DOWN, VARIABLES

KIND = words({"failover": ("failover", ORANGE), "switchover": ("switchover", BLUE), "unseen": ("unobserved", UNKNOWN)})
SERVICE = words({"postgres": ("PostgreSQL", CALM), "redis": ("Redis", CALM), "site": ("Users", CALM),
                 "dns_route": ("DNS route", CALM)})
LED = words({"1": ("leader", LEADS)})
# A quotient without a dividend is 0 or no number.
NO_SHARE = [*words({"0": ("-", "text")}), {"type": "special", "options": {"match": "null+nan", "result": {"text": "-", "index": 1}}}]
NO_OBJECTIVE = words({"Infinity": ("no objective", "text")})
NOT_MONITORED = "nothing was monitored in this time range"


def costs() -> list[Json]:
    by, wholes = "service, scope", (DATABASES, PUBLIC)

    def objective(kind: str) -> str:
        return " or ".join(once(f"last_over_time(ha_{kind}_objective_seconds{{{match}}}[$__range])", by) for match in wholes)

    def availability(down: str, match: str) -> str:
        return f"clamp_min(1 - {down} / {monitored(match)}, 0)"

    def state(match: str) -> str:
        return f"{up(match, by)} or {watched(f'ha_look_interval_seconds{{{match}}}', by)} and on (ANY_ENVIRONMENT) {rules_run()}"

    def of_services(min_step: str, *expressions: str) -> list[Query]:
        return [Query(what(one), min_step=min_step) for one in expressions]

    known = " or ".join(monitored(match) for match in wholes)
    # A Redis without Sentinel has no RTO unless its owner sets one. RedisRtoMissed leaves it out, too.
    has_rto = f"(redis_sentinel_has_rto or {highest('redis_sentinel_has_rto')})"
    without_rto = f'label_replace(label_join({has_rto} == 0, "scope", "", "master_name"), "service", "redis", "", "")'
    limit = counted_despite_broken_link()
    # The queries that fill each field. A step of two minutes has a sample even if they are federated once a minute.
    queries = {
        "Measured": of_services("2m", *(one for match in wholes for one in (
            highest(just_ended(match)), just_ended(match), f"{down_for(match)} or {open_before_future(match)}"))),
        "Limit": of_services("", limit), "RTO": of_services("5m", f"({objective('rto')}) unless on ({by}) {without_rto}"),
        "Lost": of_services("5m", lost_in_failovers()), "RPO": of_services("", objective("rpo")),
        "Available": of_services("1m", *(availability(downtime(match), match) for match in wholes), availability(limit, DATABASES)),
        "Known": of_services("1m", f"clamp_max(({known}) / {elapsed()}, 1)"),
        "State": of_services("", " or ".join(map(state, wholes)))}
    computed = [*highest_of(queries), reduced("Longest", "min", ["Measured", "Limit"]),
                quotient("Of RTO", "Longest", "RTO"), quotient("Of RPO", "Lost", "RPO")]
    beyond = limits("text", (1, BROKEN))
    return needing(
        OF_SERVICES,
        with_steps(2000, table("RTO and RPO", """The longest outage and the largest data loss of each service in the time range, with their
              share of the objective. Red: see the phases below, or find the lost writes on the old leader before it
              is rebuilt. If Monitored is well below 100 %, find out why the exporter was down. A range that ends in the
              future has no status.""", (24, 6),
              all_of(queries),
              [Column("what", "Service", mappings=SERVICE_NAMES), Column("State", "Status", 100, mappings=STATE),
               measured("Longest", "Longest outage", NOT_DOWN),
               Column("Of RTO", "% of RTO", 110, unit="percentunit", decimals=0, mappings=NO_SHARE + NO_OBJECTIVE, thresholds=beyond,
                      solid=False),
               data_loss("Lost"),
               Column("Of RPO", "% of RPO", 110, unit="percentunit", decimals=0, mappings=NO_SHARE, thresholds=beyond, solid=False),
               Column("Available", "Availability", 110, unit="percentunit", decimals=3),
               Column("Known", "Monitored", 100, unit="percentunit", decimals=0)],
              "no services", sort="-Longest outage, Service", computed=computed, equal_shares=False)))


def events() -> list[Json]:
    def by_change(series: str, labels: str = "") -> Query:
        return Query(once(f'label_join({series}, "change", " ", "service", "scope", "job", "instance", "seq")', "change" + labels),
                     min_step="5m")

    def phases(title: str, about: str, series: str, service: str, label: str, names: tuple[str, ...]) -> Json:
        """A bar for each phase, in the order of time. Of several services, the one that failed over last is shown."""
        def last(selector: str, by: str, of_same_failover: str) -> str:
            """Earlier samples count only if none is current. Otherwise a phase of an earlier failover could appear."""
            earlier = f"last_over_time({selector}[1d:5m]) unless on ({by}) {of_same_failover}"
            return f"({once(selector, by)} or {once(earlier, by)})"

        times = f'ha_last_failover_timestamp_seconds{{service="{service}", {SCOPE}}}'
        latest = f'label_replace(topk by (ANY_ENVIRONMENT) (1, {last(times, "scope", times)}), "{label}", "$1", "scope", "(.+)")'
        durations = {name: " or ".join(last(f'{series}{{{phase}="{name}"}}', label, series) for phase in ("phase", "exported_phase"))
                     for name in names}
        return bars(title, about, (12, 7), [Query(f"({seconds}) and on ({label}) {latest}", f"{name}: {{{{{label}}}}}")
                                            for name, seconds in durations.items()], "suffix:s", "no failover observed")

    return needing(
        OF_SERVICES,
        with_steps(500, table("Failover events", """The latest ten changes of leader of each service within the time range. Failover: the
              old leader failed; find out why. Switchover: it stepped down first. Unobserved: no exporter observed the change.
              The downtime includes any time in which the old leader was behind a broken link. A dash: it was not measured.""", (24, 7),
              [by_change(with_own(f"{changes()} * 1000", "kind"), ", service, scope, from, to, kind"),
               by_change(of_changes("ha_change_outage_seconds")), by_change(of_changes("ha_change_lost_seconds"))],
              [Column("Value #A", "Time", 170, unit="dateTimeAsIso"), Column("service", "Service", 100, mappings=SERVICE),
               Column("scope", "Name"), Column("from", "From"), Column("to", "To"),
               Column("kind", "Type", 100, mappings=KIND, solid=False),
               measured("Value #B", "Downtime"), data_loss("Value #C")],
              "no failover observed", sort="-Time", computed=[only_with("Value #A")], equal_shares=False)),
    ) + needing(
        POSTGRES_HA,
        phases("PostgreSQL: phases of the last failover", """Detect: until the failed leader's lock was released. Elect: until
               another member took it. Promote: until writes succeeded. Route: until new sessions reached it, after the outage. See the runbook of
               PostgresRtoMissed for what shortens each phase.""",
               "postgres_ha_last_failover_phase_seconds", "postgres", "pg_cluster", ("detect", "elect", "promote", "route")),
    ) + needing(
        REDIS_SENTINEL,
        phases("Redis: phases of the last failover", """Detect: until a Sentinel found the master down. Agree: until a quorum did. Elect: until
               they chose a replica. Promote: until it was a master. Announce: until clients were sent to it. If detect is
               longest, check down-after-milliseconds.""",
               "redis_sentinel_last_failover_phase_seconds", "redis", "master_name",
               ("detect", "agree", "elect", "promote", "announce")))


def leaders_over_time() -> list[Json]:
    def led(match: str) -> str:
        """Prometheus sorts by labels in alphabetical order, so `database` keeps the leaders of a service together."""
        leaders = notable(f"max by (service, scope, holder) ({active(match)}) == 1", match)
        return f'label_replace({leaders}, "database", "$1", "scope", "(.+)")'

    return needing(
        OF_DATABASES,
        timeline("Leader history", """The leader of each service; with many services, the four of each kind that failed last.
                 Two bars of one service at the same time mean two leaders: look for writes on both. A gap means no leader
                 or no monitoring.""", (24, 6),
                 [Query(led(f'service="postgres", {SCOPE}'), "{{scope}} {{holder}}"),
                  Query(led(f'service="redis", {SCOPE}'), "{{scope}} {{holder}}")], LED, NOT_MONITORED, legend=False, value="never"),
    ) + needing(
        SITE_PROBE,
        with_steps(720, timeline(
                 "Traffic routing", """The site to which most resolvers send users. A gap means that DNS pointed to no single site, or
                 that site-probe was down. See DNS propagation for resolvers that followed late.""", (24, 4),
                 [Query(led('service="site"'), "{{holder}}")], words({"1": ("active", LEADS)}), "needs a DNS record that leads to a site",
                 legend=False, value="never")))


def availability_history(exporters: Exporters) -> list[Json]:
    def rows(match: str, legend: str) -> Query:
        return Query(notable(history(match), match), legend)

    # Clients count as blocked only while their database is up, so the rest of their row would be green during its outages.
    clients = f'service="postgres_clients", {SCOPE}'
    return needing(OF_SERVICES, with_steps(720, timeline(
        "Availability history", """With many services, the four of each kind that failed last. Orange: an outage was too short for
        this resolution. A gap: the service was not monitored; see the exporters in Component Health. Blocked clients have a bar
        only while they waited or failed.""", (24, min(12, 4 + 3 * len(exporters & OF_SERVICES))),
        [rows('service="site", scope="all"', "Users"), rows('service="site", scope!="all"', "Site {{scope}}"),
         rows('service="site_path"', "Clients of {{scope}}"), rows(f'service="postgres", {SCOPE}', "PostgreSQL {{scope}}"),
         Query(notable(f"{history(clients)} > 0", clients), "Blocked clients of {{scope}}"),
         rows(f'service="postgres_rw", {SCOPE}', "Write port {{scope}}"), rows(f'service="postgres_ro", {SCOPE}', "Read port {{scope}}"),
         rows(f'service="redis", {SCOPE}', "Redis {{scope}}"), rows(f'service="redis_rw", {SCOPE}', "Redis write port {{scope}}"),
         rows('service="dns", scope="all"', "DNS"), rows(DNS_ROUTES, "DNS route {{scope}}"),
         rows('service="dns", scope!="all"', "Pi-hole {{scope}}")],
        HISTORY, NOT_MONITORED, value="never", links=[TO_COMPONENTS])))


def details() -> list[Json]:
    drill = least(fresh("backup_drill_success"), "drill")
    configured = once(fresh("backup_drill_age_objective_seconds"), "drill")
    # A resolver that has not followed the last change must not keep its delay from an earlier one.
    delay = "site_failover_propagation_seconds"
    return needing(
        SITE_PROBE,
        with_steps(540, timeline(
                 "Health check history", """Each check of each site. If only one check of a site fails, the server responds
                 and something behind it is down. See that check on the status page of site-probe.""", (24, 6),
                 [Query(of_worst_namesake("site_check_up", "target_site, check", "site"), "{{target_site}} {{check}}")],
                 UP_DOWN, NOT_MONITORED, legend=False)),
        table("DNS propagation", """How long each resolver took to follow the last change of the record. A late resolver
              caches for longer than the TTL allows. Ask its operator, or lower the TTL.""", (6, 6),
              [Query(once(f"{delay} or last_over_time({delay}[$__range]) unless on (job, instance) {delay}", "resolver"))],
              [Column("resolver", "Resolver"), Column("Value", "Delay", 80, unit="suffix:s", decimals=0)], "no DNS failover observed",
              sort="Resolver"),
    ) + needing(
        BACKUP_STATUS,
        table("Drills", """Tests of failover and restore. FAILED: fix the cause, then run the drill again. Overdue: run it
              this week.""", (10, 6),
              [Query(f"{drill} or {configured} * 0 - 1 or {watched('backup_drill_age_objective_seconds', 'drill', -2)}"),
               Query(f"(time() - {least('backup_drill_last_success_timestamp_seconds', 'drill')}) / 86400"),
               Query(f"({overdue()}) * 0 + 1 or max by (drill) (backup_drill_age_objective_seconds) * 0")],
              [Column("drill", "Drill"),
               Column("Value #A", "Last result", 100, mappings=words(
                   {"0": ("FAILED", BROKEN), "1": ("passed", CALM), "-1": ("never", CALM), "-2": ("UNKNOWN", UNKNOWN)})),
               days("Value #B", "Last success"),
               Column("Value #C", "Overdue", 85, mappings=words({"0": ("no", "text"), "1": ("yes", EVENT)}), solid=False)],
              "needs the key drills", sort="Drill"))


def overdue() -> str:
    """Returns the drills whose last success is too old, or that never succeeded."""
    allowed, last = "backup_drill_age_objective_seconds", "backup_drill_last_success_timestamp_seconds"
    return once(f"{allowed} < time() - {last} or {allowed} unless {last}", "drill")


def failover(exporters: Exporters) -> Json:
    outages = [*availability_history(exporters), *this_month()]
    changes_of_leader = [*events(), *leaders_over_time()]
    ordered = outages + changes_of_leader if is_small(exporters) else changes_of_leader + outages
    return dashboard(
        "sentinel-failover", "Sentinel / Failover",
        "The outages and failovers in the time range, with their recovery time and data loss.", "now-24h",
        [*costs(), *ordered, *details()], exporters,
        variables=VARIABLES, annotations=ANNOTATIONS, links=LINKS, refresh="1m")
