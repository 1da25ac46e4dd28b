"""HA Overview is the first dashboard that the on-call operator opens."""
from collections.abc import Callable

from grafana import (BROKEN, CALM, ORANGE, RED, UNKNOWN, WORKS, YELLOW, Column, Json, Query,
                     dashboard, graph, link, table, tiles, timeline, words)
from budget import left_of_month
from queries import (CLUSTER, DNS_ROUTES, SCOPE, active, ago, called, condition, dns_routes, down_for, faults, firing,
                     first_of, fresh, history, last_backup_run, leads, lost_without_leader, newest, no_successor, nothing_to_say,
                     overall, pihole_states, soon, split_brain, watched, without_leader, works, worst_history)
from shared import (ANNOTATIONS, HISTORY, LINKS, PIHOLE, PRIORITY, RUNBOOKS, STATE, TIME_LEFT, TO_COMPONENTS, TO_FAILOVER,
                    VARIABLES)

SITES = 'service="site", scope!="all"'
POSTGRES, WRITE_PORT, REDIS, REDIS_PORT = (f'service="{name}", {SCOPE}' for name in ("postgres", "postgres_rw", "redis", "redis_rw"))
# A service that is up is degraded if it has two leaders or no automatic failover.
POSTGRES_AT_RISK = f"{split_brain(POSTGRES)} or {no_successor(POSTGRES, elsewhere=True)}"
REDIS_AT_RISK = f"{split_brain(REDIS)} or {no_successor(REDIS, elsewhere=False)}"
WAKES = 'priority=~"P0|P1"'
# The causes of these alerts last between two outages, while ha_service_up is 1.
OFTEN_DOWN, FAILS_OFTEN = ".+OftenDown", "ServiceFailsOften"
# These alerts of component "site" mean that users are not served. A lost site that other sites replace does not count.
USERS_SUFFER = 'alertname=~"SitesDown|SiteClientsNotServed|SiteRequestsFail|SiteFailoverOverdue"'
CONDITION = words({"0": ("DOWN", BROKEN), "1": ("DEGRADED", ORANGE), "3": ("ATTENTION", YELLOW), "2": ("UP", WORKS),
                   "-1": ("UNKNOWN", UNKNOWN)})


def answer() -> list[Json]:
    """Returns the panels that show the most urgent problems, their duration and their runbooks."""
    about = ("pg_cluster", "master_name", "pihole", "backup", "drill", "member", "node", "target_site", "resolver",
             "check", "place", "tls_server", "job", "instance", "mountpoint")
    labels = ", ".join(f'"{label}"' for label in about)
    # An outage whose alert has not fired yet links to that alert's runbook. The label `about` names what is affected.
    early = " or ".join(
        f"""label_replace(label_replace(label_replace({down}, "alertname", "{runbook}", "", ""),
            "component", "{component}", "", ""), "about", "{name}", "scope", "(.+)")"""
        for runbook, component, name, down in (
            ("PostgresNoLeader", "postgres", "$1", down_for(POSTGRES)),
            ("PostgresWriteRouteDown", "postgres", "$1", f"({down_for(WRITE_PORT)} unless on (scope) {down_for(POSTGRES)})"),
            ("RedisNoMaster", "redis", "$1", down_for(REDIS)),
            ("RedisWriteRouteDown", "redis", "$1", f"({down_for(REDIS_PORT)} unless on (scope) {down_for(REDIS)})"),
            ("SiteDown", "site", "users", down_for('service="site", scope="all"')),
            ("PiholesDown", "dns", "dns", down_for('service="dns", scope="all"')),
            ("PiholesDown", "dns", "$1", f"({down_for(DNS_ROUTES)} and on (scope) {dns_routes()} == 0)")))

    def since(alerts: str) -> str:
        """Returns each alert's age, or -1 where ALERTS was copied without ALERTS_FOR_STATE. If an alert names no target,
        `about` is its scope, or else its component."""
        age = f"time() - ALERTS_FOR_STATE and ignoring (alertstate) {alerts} or ignoring (alertstate) {alerts} * -1"
        return f"""label_replace(label_replace(label_join(label_join({age}, "about", " ", {labels}),
            "names", "|", "about", "scope", "component"), "about", "$1", "names", " *[|](.+)[|].*"),
            "about", "$1", "names", " *(?:all)? *[|](?:all)?[|](.+)")"""

    state = works('service!~"site_path|postgres_clients"', "service, scope")
    whole = " or ".join(works(match, "service, scope") for match in (
        'service=~"postgres|postgres_rw|redis|redis_rw"', 'service=~"site|dns", scope="all"'))
    everything = 'service!=""'
    by_urgency = ((firing('priority="P0"'), 0), (f"({whole} or {dns_routes()}) == 0", -2),
                  (faults(everything, "outage", f"(Postgres|Redis).+|{OFTEN_DOWN}"), -2),
                  (firing('priority="P1"'), 1), (f"({state}) == -1", -1),
                  (f"({state}) == 0 or {POSTGRES_AT_RISK} or {REDIS_AT_RISK} or {soon(WAKES)}", -3),
                  (faults(everything, "danger|outage"), -3), (firing('priority="P2"'), 2), (faults(everything, "defect"), -4),
                  ("sentinel:links", 3))
    return [
        tiles("Overall status", """The most urgent alert. P0 or P1: an operator has been paged; open the runbook under
              Active alerts. DOWN, DEGRADED or ATTENTION: the fault is too recent for an alert. UNKNOWN: an exporter is down,
              so an outage would go unnoticed; see Component Health.""", (6, 5),
              [Query(first_of(by_urgency), "worst alert")],
              "NO RULES", name=False, letters=40, mappings=words({
                  "0": ("P0", BROKEN), "1": ("P1", ORANGE), "2": ("P2", YELLOW), "3": ("OK", WORKS),
                  "-1": ("UNKNOWN", UNKNOWN), "-2": ("DOWN", BROKEN), "-3": ("DEGRADED", ORANGE),
                  "-4": ("ATTENTION", YELLOW)}), links=[TO_COMPONENTS]),
        table("Active alerts", """Alerts by urgency. Open the runbook by clicking the name. DOWN: the outage has not raised
              an alert yet. Soon: the alert is pending.""", (18, 5),
              [Query(f"""max by (priority, alertname, about) ({since(firing('priority=~"P[0-2]"'))}
                     or label_replace({since(soon(WAKES))}, "priority", "$1 soon", "priority", "(.+)")
                     or label_replace(({early}) unless on (component) {firing('priority="P0"')}, "priority", "DOWN", "", ""))""")],
              [Column("priority", "Priority", 80, mappings=PRIORITY),
               Column("alertname", "Alert", 260, links=[link("Runbook", f"{RUNBOOKS}/${{__value.raw}}.md", True)]),
               Column("about", "Affects"), Column("Value", "Duration", 100, unit="s", decimals=0, mappings=words({"-1": ("-", CALM)}))],
              "no alerts", sort="Priority, Duration"),
    ]


def services() -> list[Json]:
    dns, dns_parts = 'service="dns", scope="all"', 'service=~"dns|dns_route"'
    runs = f"""{last_backup_run()}
        or {watched("backup_deadline_timestamp_seconds", "backup")} unless on (backup)
        {fresh("backup_deadline_timestamp_seconds")}"""

    def never_down(state: str) -> str:
        """Reports down as degraded, because users do not notice a failed backup or the loss of one site of two."""
        return f"clamp_max(({state}) * 2 + 1, 1)"

    def chosen(component: str, label: str) -> str:
        """Matches the alerts about the chosen databases, and those that name none."""
        return f'component="{component}", {label}=~"$scope|", scope=~"$scope|"'

    # Clients reach a service through its route, so the service is down for them if the route is.
    postgres, redis = (works(f'service=~"{name}|{name}_rw", {SCOPE}', "service, scope") for name in ("postgres", "redis"))
    all_postgres, all_redis = (f'service=~"{name}(_.+)?", {SCOPE}' for name in ("postgres", "redis"))
    users = 'service="site", scope="all"'
    lookups = f"{works(dns, 'service')} or {dns_routes()}"
    return [
        tiles("Service status", """The worst service of each kind. DOWN: writes, lookups or the public page fail now, or again
              and again. DEGRADED: a part is down, or the next failure would cause an outage; see the tables below and Active alerts.
              ATTENTION: a defect can wait for the next working day. UNKNOWN: its exporter is down; see Component Health.""", (24, 4),
              [Query(condition(works(users, "service"), USERS_SUFFER, outages=faults(users, "outage", OFTEN_DOWN),
                               defects=faults(users, "defect", FAILS_OFTEN)), "Users"),
               Query(condition(never_down(works(SITES, "scope")), 'component="site"',
                               f"max by (scope) ({fresh(f'ha_service_up{{{SITES}}}')}) == 0", 'service=~"site.*"'), "Sites"),
               Query(condition(lookups, 'component="dns"',
                               f"max by (scope) ({fresh(f'ha_service_up{{{dns_parts}}}')}) == 0", dns_parts,
                               faults(dns_parts, "outage", OFTEN_DOWN)), "DNS"),
               Query(condition(postgres, chosen("postgres", "pg_cluster"), POSTGRES_AT_RISK, all_postgres,
                               faults(all_postgres, "outage")), "PostgreSQL"),
               Query(condition(redis, chosen("redis", "master_name"), REDIS_AT_RISK, all_redis,
                               faults(all_redis, "outage")), "Redis"),
               Query(condition(never_down(runs), 'component="backup"', f"({runs}) == 0", 'service="backup"'), "Backups")],
              "none", letters=28, mappings=CONDITION, links=[TO_COMPONENTS]),
    ]


def sites() -> list[Json]:
    state = works(SITES, "scope")
    receives = f"""max by (scope) (label_replace({active('service="site"')}, "scope", "$1", "holder", "(.+)"))"""
    return [
        table("Site status", """Whether each site serves the public name, and whether DNS sends users to it. If the active site is DOWN,
              open the runbook of SiteDown.""", (9, 5),
              [Query(state), Query(f"{receives} or ({state}) * 0 - 1"),
               Query(f"max by (scope) ({down_for(SITES)}) or ({state}) * 0")],
              [Column("scope", "Site"), Column("Value #A", "Status", 95, mappings=STATE),
               Column("Value #B", "Traffic", 95, mappings=words({"0": ("standby", CALM), "1": ("active", CALM), "-1": ("UNKNOWN", UNKNOWN)})),
               Column("Value #C", "Down for", 90, unit="s", decimals=0, mappings=words({"0": ("-", CALM)}))],
              "no sites", sort="Status, Site", links=[TO_FAILOVER]),
    ]


def prospects() -> list[Json]:
    """Returns the panels that show the leader of each service, and the impact if it failed now."""
    users = 'service="site", scope="all"'

    def of_databases(query: Callable[[str], str]) -> str:
        return f"{called(query(POSTGRES), 'PostgreSQL', 'scope')} or {called(query(REDIS), 'Redis', 'scope')}"

    def of_all(query: Callable[[str], str]) -> str:
        return f'{of_databases(query)} or label_replace({query(users)}, "what", "Users", "", "")'

    def scenarios(query: Callable[[str], str]) -> str:
        return f'label_join({of_all(query)}, "what", " without ", "what", "gone")'

    state, leaders, down = of_databases(lambda match: works(match, "scope")), of_databases(leads), of_databases(down_for)
    ports = f"{called(works(WRITE_PORT, 'scope'), 'PostgreSQL', 'scope')} or {called(works(REDIS_PORT, 'scope'), 'Redis', 'scope')}"
    return [
        table("Active database primary", """The server that accepts writes. Two rows for one service mean a split brain:
              see its runbook. NONE: writes fail; see the runbook under Active alerts.""", (15, 5),
              [Query(f"max by (what, leader) ({leaders})"),
               Query(f"max by (what) ({of_databases(split_brain)}) * 0 - 2 or max by (what) ({state})"),
               Query(f"max by (what) ({ports})"),
               Query(f"max by (what) ({down}) or max by (what) ({state}) * 0")],
              [Column("what", "Service"),
               Column("Value #B", "Status", 115, mappings=STATE + words({"-2": ("SPLIT BRAIN", BROKEN)})),
               Column("leader", "Leader", mappings=words({"NONE": ("NONE", BROKEN), "UNKNOWN": ("UNKNOWN", UNKNOWN)})),
               Column("Value #C", "Write port", 100, mappings=STATE),
               Column("Value #D", "Down for", 100, unit="s", decimals=0, mappings=words({"0": ("-", CALM)}))],
              "no databases", sort="-Down for, Status, Service", links=[TO_FAILOVER]),
        table("Failover readiness", """What would follow if the leader or its whole site failed now, as `sentinelctl whatif`
              reports it. NO: no standby could be promoted; repair one today. MANUAL: an operator would have to promote one.
              Data loss: the seconds of writes that the successor lacks.""", (12, 7),
              [Query(f"max by (what) ({scenarios(without_leader)} or {of_all(nothing_to_say)})"),
               Query(f"max by (what) ({scenarios(lost_without_leader)})")],
              [Column("what", "Scenario"),
               Column("Value #A", "Failover", 115, mappings=words({
                   "0": ("DOWN", BROKEN), "1": ("NO", BROKEN), "2": ("MANUAL", CALM), "3": ("AUTOMATIC", CALM), "-1": ("UNKNOWN", UNKNOWN)})),
               Column("Value #B", "Data loss", 95, unit="s", decimals=1, mappings=words({"-2": ("UNKNOWN", UNKNOWN)}))],
              "no service with a standby", sort="Failover, Scenario", links=[TO_COMPONENTS]),
    ]


def events() -> list[Json]:
    return [
        timeline("Availability history", """Red: at least one service of this kind was down. Orange: an outage was too
                 short for this resolution. A gap: the service was not monitored. Open Failover for the details.""", (12, 7),
                 [Query(worst_history('service="site", scope="all"'), "Users"), Query(worst_history('service="dns", scope="all"'), "DNS"),
                  Query(worst_history(SITES, "scope"), "Site {{scope}}"),
                  Query(overall("max", history(f'service=~"postgres|postgres_clients", {SCOPE}')), "PostgreSQL"),
                  Query(worst_history(REDIS), "Redis")], HISTORY, links=[TO_FAILOVER]),
    ]


def parts() -> list[Json]:
    deadline = newest("backup_deadline_timestamp_seconds", "backup")
    success = newest("backup_last_success_timestamp_seconds", "backup")
    return [
        table("DNS health", """The state of each Pi-hole, and how long it has lasted. Red: its clients cannot resolve names,
              or see ads. Open its runbook under Active alerts.""", (12, 5),
              [Query(pihole_states()),
               # For an unknown state, the duration is the time since the last sample.
               Query(f"""min by (pihole) ({ago(fresh('pihole_state_since_timestamp_seconds'))})
                     or time() - max by (pihole) (max_over_time(timestamp(pihole_state{{state="ok"}})[1d:1m]))""")],
              [Column("pihole", "Pi-hole"), Column("state", "State", mappings=PIHOLE),
               Column("Value #B", "Duration", 90, unit="s", decimals=0)],
              "no Pi-holes", sort="Pi-hole", links=[TO_COMPONENTS]),
        graph("Replication lag", """How far each standby is behind. Above the dashed line, check the standby, its disk and
              the link. The lag of a standby that is down keeps growing.""", (12, 9),
              [Query(f"max by (pg_cluster, member) ({fresh(f'postgres_ha_replication_lag_seconds{{{CLUSTER}}}')})", "{{pg_cluster}} {{member}}"),
               Query(f"max(postgres_ha_replication_lag_objective_seconds{{{CLUSTER}}})", "objective", RED)],
              "suffix:s", logarithmic=True, links=[TO_COMPONENTS]),
        table("Backup status", """Red: the last run failed, or the next backup is overdue. Run it manually today. The age is
              that of the newest restorable backup.""", (12, 4),
              [Query(f"""{last_backup_run()}
                     or {watched("backup_deadline_timestamp_seconds", "backup")} unless on (backup)
                     {fresh("backup_deadline_timestamp_seconds")}"""),
               Query(f"time() - {success}"), Query(f"{deadline} - time()")],
              [Column("backup", "Backup"),
               Column("Value #A", "Last run", 85, mappings=words(
                   {"0": ("FAILED", BROKEN), "1": ("OK", CALM), "-1": ("UNKNOWN", UNKNOWN)})),
               Column("Value #B", "Age", 85, unit="s", decimals=1),
               Column("Value #C", "Due in", 85, unit="s", decimals=1, thresholds=TIME_LEFT, solid=False)],
              "no backups", sort="Last run, Due in", links=[TO_COMPONENTS]),
    ]


def overview() -> Json:
    return dashboard(
        "sentinel-ha-overview", "Sentinel / HA Overview",
        "The state of all services, their leaders, and whether they would survive the next failure. Start here.", "now-3h",
        [*answer(), *services(), *sites(), *prospects(), *events(), *parts(), *left_of_month()],
        variables=VARIABLES, annotations=ANNOTATIONS, links=LINKS)
