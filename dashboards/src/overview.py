"""HA Overview is the first dashboard that the on-call operator opens."""
from grafana import (BROKEN, CALM, GRAPH_STEPS, ORANGE, RED, UNKNOWN, WORKS, YELLOW, Column, Json, Query, age, all_of, dashboard,
                     duration, graph, highest_of, link, table, tiles, time_left, timeline, with_steps, words, worst_of_each)
from budget import down_in_month, left_of_month
from layout import BACKUP_STATUS, OF_DATABASES, OF_SERVICES, PIHOLE_EXPORTER, POSTGRES_HA, SITE_PROBE, Exporters, is_small, needing
from queries import (CLUSTER, DATABASES, DNS_ROUTES, OF_LABELLED_CHECKS, OURS, PUBLIC, SCOPE, SERVICE, active, ago, awaiting_promotion,
                     down_for, earliest, firing, fresh, judged, last_backup_run, last_seen, leader_failures, leaderless, leaders, lost_in,
                     objectives, of_ours, of_worst_namesake, once, outcome, overall, pihole_states, rules_run, split_brain, up, watched,
                     what, without_forecast, without_standby, works, worst_history)
from server_load import load_of_services
from shared import (ANNOTATIONS, HISTORY, LINKS, NOT_DOWN, PIHOLE, PRIORITY, RUNBOOKS, SERVICE_NAMES, STATE, TO_COMPONENTS, TO_FAILOVER,
                    VARIABLES)

USERS, DNS, SITES = 'service="site", scope="all"', 'service="dns", scope="all"', 'service="site", scope!="all"'
POSTGRES, WRITE_PORT, REDIS, REDIS_PORT = (f'service="{name}", {SCOPE}' for name in ("postgres", "postgres_rw", "redis", "redis_rw"))
WRITE_PORTS = f'service=~"postgres_rw|redis_rw", {SCOPE}'
WAKES = 'priority=~"P0|P1"'
# These alerts of component "site" mean that users are not served. A lost site that other sites replace does not count.
USERS_SUFFER = 'alertname=~"SitesDown|SiteUnreachable|SiteClientsNotServed|SiteRequestsFail|SiteFailoverOverdue"'
# A tile shows the highest rank that one of its queries returns.
OK, ATTENTION, P2, DEGRADED, UNSEEN, P1, UNSTABLE, DOWN, P0 = range(9)
RANKS = {OK: ("OK", WORKS), ATTENTION: ("ATTENTION", YELLOW), P2: ("P2", YELLOW), DEGRADED: ("DEGRADED", ORANGE),
         UNSEEN: ("UNKNOWN", UNKNOWN), P1: ("P1", ORANGE), UNSTABLE: ("UNSTABLE", BROKEN), DOWN: ("DOWN", BROKEN), P0: ("P0", BROKEN)}


def tile(name: str, *ranks: str) -> list[Query]:
    return [Query(overall("max", rank), name) for rank in ranks]


def state_rank(match: str, down: int) -> str:
    """Returns `down` for each service that is down, UNSEEN for one whose state is unknown, and else OK."""
    return f"(1 - {up(match, SERVICE)}) * {down} or {watched(f'ha_look_interval_seconds{{{match}}}', SERVICE, UNSEEN)}"


def cause_rank(match: str, outage: int) -> str:
    return judged(match, outage=outage, recurring=min(outage, UNSTABLE), danger=DEGRADED, defect=ATTENTION)


def resolving_routes() -> str:
    """Returns the DNS routes that resolve names. One that does so without blocking is down for its exporter, but not for clients."""
    return f'''label_replace({of_worst_namesake("pihole_route_dns_up", "route", "pihole")} == 1, "scope", "$1", "route", "(.+)")'''


def dns_route_rank() -> str:
    return f"({state_rank(DNS_ROUTES, DOWN)}) unless on (scope) {resolving_routes()}"


def unseen_backups(value: int) -> str:
    """Returns `value` for each backup whose exporter is gone."""
    deadline = "backup_deadline_timestamp_seconds"
    return f"{watched(deadline, 'backup', value)} unless on (backup) {fresh(deadline)}"


def overall_status() -> list[Json]:
    priorities = (('alertstate="firing", priority="P0"', P0), ('alertstate="firing", priority="P1"', P1),
                  ('alertstate="firing", priority="P2"', P2), (f'alertstate="pending", {WAKES}', DEGRADED))
    alerts = of_ours(" or ".join(f"ALERTS{{{match}}} * {rank}" for match, rank in priorities))
    of_checks = " or ".join(f"ALERTS{{{match}, {OF_LABELLED_CHECKS}}} * {rank}" for match, rank in priorities if rank != P0)
    states = " or ".join((state_rank('service=~"postgres|postgres_rw|redis|redis_rw"', DOWN), state_rank(PUBLIC, DOWN)))
    # Only the rules can give OK, because no operator would be paged without them.
    faults = (states, dns_route_rank(), state_rank('service!~"site_path|postgres_clients"', ATTENTION),
              cause_rank('service=~"(postgres|redis|dns).*"', DOWN), cause_rank(USERS, DOWN), cause_rank('service!=""', DEGRADED))
    return [
        worst_of_each(tiles(
            "Overall status", """The most urgent alert. P0 or P1: an operator has been paged; open the runbook under
            Active alerts. DOWN, UNSTABLE, DEGRADED or ATTENTION: the fault is too recent for an alert. UNKNOWN: an exporter is down,
            so an outage would go unnoticed; see Component Health.""", (6, 5),
            tile("worst alert", f"{alerts} or {rules_run()} * {OK}", *(f"({one}) > {OK}" for one in faults),
                 of_ours(of_checks, OF_LABELLED_CHECKS)),
            "NO RULES", name=False, letters=40, mappings=words({str(rank): shown for rank, shown in RANKS.items()}), links=[TO_COMPONENTS])),
    ]


def active_alerts() -> list[Json]:
    by = "priority, alertname, about"
    targets = ("pg_cluster", "master_name", "pihole", "backup", "drill", "member", "node", "target_site", "resolver",
               "check", "place", "tls_server", "job", "instance", "mountpoint")
    labels = ", ".join(f'"{label}"' for label in targets)

    def labelled(series: str, **texts: str) -> str:
        for label, text in texts.items():
            series = f'label_replace({series}, "{label}", "{text}", "", "")'
        return series

    def since(match: str, only: str = "") -> str:
        """Returns each alert's age, or -1 where ALERTS was copied without ALERTS_FOR_STATE. If an alert names no target,
        `about` is its scope, or else its component."""
        alerts = f"ALERTS{{{', '.join(filter(None, (match, only)))}}}"
        age = f"""(time() - ALERTS_FOR_STATE{only and f"{{{only}}}"} or ignoring (alertstate) {alerts} * -1)
            and ignoring (alertstate) {of_ours(alerts, only or OURS)}"""
        return f"""label_replace(label_replace(label_join(label_join({age}, "about", " ", {labels}),
            "names", "|", "about", "scope", "component"), "about", "$1", "names", " *[|](.+)[|].*"),
            "about", "$1", "names", " *(?:all)? *[|](?:all)?[|](.+)")"""

    def early(runbook: str, component: str, down: str, about: str = "$1") -> str:
        """An outage whose alert has not fired yet links to that alert's runbook."""
        paged = firing(f'priority="P0", component="{component}"')
        row = labelled(f"{down} unless on () {paged}", priority="DOWN", alertname=runbook)
        return f'label_replace({row}, "about", "{about}", "scope", "(.+)")'

    def open_alerts(only: str = "") -> tuple[str, str]:
        pending = since(f'alertstate="pending", {WAKES}', only)
        return since('alertstate="firing", priority=~"P[0-2]"', only), f'label_replace({pending}, "priority", "$1 soon", "priority", "(.+)")'

    rows = (*open_alerts(), *open_alerts(OF_LABELLED_CHECKS),
            early("PostgresNoLeader", "postgres", down_for(POSTGRES)),
            early("PostgresWriteRouteDown", "postgres", f"{down_for(WRITE_PORT)} unless on (scope) {up(POSTGRES, 'scope')} == 0"),
            early("RedisNoMaster", "redis", down_for(REDIS)),
            early("RedisWriteRouteDown", "redis", f"{down_for(REDIS_PORT)} unless on (scope) {up(REDIS, 'scope')} == 0"),
            early("SiteDown", "site", down_for(USERS), "users"), early("PiholesDown", "dns", down_for(DNS), "dns"),
            early("PiholesDown", "dns", f"{down_for(DNS_ROUTES)} unless on (scope) {resolving_routes()}"),
            labelled(f"absent({rules_run()} or on (ANY_ENVIRONMENT) {of_ours('ALERTS')}) * -1", priority="UNKNOWN",
                     about="The rules are not loaded, or the time range ends in the future."))
    ages = {"Age": [Query(once(one, by)) for one in rows]}
    return [
        table("Active alerts", """Alerts by urgency. Open the runbook by clicking the name. DOWN: the outage has not raised
              an alert yet. Soon: the alert is pending.""", (18, 5), all_of(ages),
              [Column("priority", "Priority", 95, mappings=PRIORITY),
               Column("alertname", "Alert", 260, links=[link("Runbook", f"{RUNBOOKS}/${{__value.raw}}.md", True)]),
               Column("about", "Affects"), duration("Age", "Duration", {"-1": ("-", CALM)})],
              "no alerts", sort="Priority, Duration", computed=highest_of(ages)),
    ]


def services(exporters: Exporters) -> list[Json]:
    def paged(match: str) -> str:
        return f"{firing(f'{WAKES}, {match}')} * {DEGRADED}"

    def database(name: str, service: str, label: str) -> list[Query]:
        """Clients reach a database through its route, so it is down for them if the route is. An alert counts if it is about a
        chosen database, or names none."""
        state = state_rank(f'service=~"{service}|{service}_rw", {SCOPE}', DOWN)
        alerts = paged(f'component="{service}", {label}=~"$scope|", scope=~"$scope|"')
        return tile(name, f"{state} or {alerts}", cause_rank(f'service=~"{service}(_.+)?", {SCOPE}', DOWN))

    # Users do not notice a failed backup, or the loss of one site or Pi-hole of several.
    dns_parts = 'service=~"dns|dns_route"'
    queries = [
        *tile("Users", f"{state_rank(USERS, DOWN)} or {paged(USERS_SUFFER)}", cause_rank(USERS, DOWN)),
        *tile("Sites", " or ".join((state_rank(SITES, DEGRADED), paged('component="site"'))), cause_rank('service=~"site.*"', DEGRADED)),
        *tile("DNS", " or ".join((state_rank(DNS, DOWN), f"(1 - {up(dns_parts, SERVICE)}) * {ATTENTION}", paged('component="dns"'))),
              dns_route_rank(), cause_rank(dns_parts, DOWN)),
        *database("PostgreSQL", "postgres", "pg_cluster"), *database("Redis", "redis", "master_name"),
        *tile("Backups", " or ".join((f"(1 - {last_backup_run()}) * {DEGRADED}", unseen_backups(UNSEEN), paged('component="backup"'))),
              cause_rank('service="backup"', DEGRADED))]
    shown = {str(rank): RANKS[rank] for rank in (ATTENTION, DEGRADED, UNSEEN, UNSTABLE, DOWN)} | {str(OK): ("UP", WORKS)}
    count = len(exporters) + bool(exporters & SITE_PROBE)  # site-probe has the tiles Users and Sites.
    return needing(
        OF_SERVICES | BACKUP_STATUS,
        worst_of_each(tiles(
            "Service status", """The worst service of each kind. DOWN: writes, lookups or the public page fail now. UNSTABLE: they
            fail again and again. DEGRADED: a site is down, data are at risk, or the next failure would cause an outage;
            see the tables below and Active alerts. ATTENTION: a defect can wait for the next working day. UNKNOWN: its exporter
            is down; see Component Health.""", (max(8, 4 * count) if is_small(exporters) else 24, 4),
            queries, "no exporter reports", letters=28, mappings=words(shown), links=[TO_COMPONENTS])))


def sites() -> list[Json]:
    state = works(SITES, "scope")
    receives = f"""max by (scope) (label_replace({active('service="site"')}, "scope", "$1", "holder", "(.+)"))"""
    return needing(
        SITE_PROBE,
        table("Site status", """Whether each site serves the public name, and whether DNS sends users to it. If the active site is DOWN,
              open the runbook of SiteDown.""", (9, 5),
              [Query(state), Query(f"{receives} or ({state}) * 0 - 1"),
               Query(f"max by (scope) ({down_for(SITES)}) or ({state}) * 0")],
              [Column("scope", "Site"), Column("Value #A", "Status", 95, mappings=STATE),
               Column("Value #B", "Traffic", 95, mappings=words({"0": ("standby", CALM), "1": ("active", CALM), "-1": ("UNKNOWN", UNKNOWN)})),
               duration("Value #C", "Down for", NOT_DOWN)],
              "no sites", sort="Status, Site", links=[TO_FAILOVER]))


def prospects() -> list[Json]:
    """Returns the panels that show the leader of each service, and the impact if it failed now."""
    def scenarios(series: str) -> Query:
        return Query(once(f'label_join(label_join({series}, "what", " ", "service", "scope"), "what", " without ", "what", "gone")', "what"))

    state = works(DATABASES, SERVICE)
    ports = f'label_replace({works(WRITE_PORTS, SERVICE)}, "service", "$1", "service", "(.+)_rw")'
    failures = leader_failures('service=~"postgres|redis|site", scope=~"$scope|all"')
    forecasts = {"Outcome": [*(scenarios(outcome(one)) for one in failures), *(Query(what(without_forecast(one))) for one in (DATABASES, USERS)),
                             Query(what(f"{awaiting_promotion()} * 0.5 or {without_standby()} * 4"))],
                 "Loss": [scenarios(lost_in(one)) for one in failures]}
    return needing(
        OF_DATABASES,
        table("Active database primary", """The server that accepts writes. Two rows for one service mean a split brain:
              see its runbook. NONE: writes fail; see the runbook under Active alerts.""", (15, 5),
              [Query(what(leaders(DATABASES), "what, leader")), Query(what(leaderless(DATABASES), "what, leader")),
               Query(what(f"({split_brain(DATABASES)}) * 0 - 2 or {state}")), Query(what(ports)),
               Query(what(f"{down_for(DATABASES)} or ({state}) * 0"))],
              [Column("what", "Service", mappings=SERVICE_NAMES),
               Column("Value #C", "Status", 115, mappings=STATE + words({"-2": ("SPLIT BRAIN", BROKEN)})),
               Column("leader", "Leader", mappings=words({"NONE": ("NONE", BROKEN), "UNKNOWN": ("UNKNOWN", UNKNOWN)})),
               Column("Value #D", "Write port", 100, mappings=STATE),
               duration("Value #E", "Down for", NOT_DOWN)],
              "no databases", sort="-Down for, Status, Service", links=[TO_FAILOVER]),
    ) + needing(
        OF_DATABASES | SITE_PROBE,
        table("Failover readiness", """What would follow if the leader or its whole site failed now, as `sentinelctl whatif`
              reports it. NO: no standby could be promoted; repair one today. MANUAL: an operator would have to promote one;
              if it is red, the leader has failed, so open the runbook of PostgresPromoteByHand now.
              Data loss: the seconds of writes that the successor lacks.""", (12, 7),
              all_of(forecasts),
              [Column("what", "Scenario", mappings=SERVICE_NAMES),
               Column("Outcome", "Failover", 115, mappings=words({
                   "0": ("DOWN", BROKEN), "0.5": ("MANUAL", BROKEN), "1": ("NO", BROKEN), "2": ("MANUAL", CALM), "3": ("AUTOMATIC", CALM),
                   "4": ("no standby", CALM), "-1": ("UNKNOWN", UNKNOWN)})),
               duration("Loss", "Data loss", {"-2": ("UNKNOWN", UNKNOWN)})],
              "needs a standby or a second site", sort="Failover, Scenario", links=[TO_COMPONENTS], computed=highest_of(forecasts)))


def events() -> list[Json]:
    return needing(OF_SERVICES, with_steps(GRAPH_STEPS, timeline(
        "Availability history", """Red: at least one service of this kind was down. Orange: an outage was too short for this
        resolution. A gap: one of them was not monitored. Open Failover for the details.""", (12, 7),
        [Query(worst_history(USERS), "Users"), Query(worst_history(DNS), "DNS"),
         Query(worst_history(SITES, "ANY_ENVIRONMENT, scope"), "Site {{scope}}"),
         Query(worst_history(f'service=~"postgres|postgres_clients", {SCOPE}'), "PostgreSQL"),
         Query(worst_history(REDIS), "Redis")], HISTORY, "nothing was monitored in this time range", links=[TO_FAILOVER])))


def parts() -> list[Json]:
    deadline = earliest("backup_deadline_timestamp_seconds", "backup")
    success = earliest("backup_last_success_timestamp_seconds", "backup")
    return needing(
        PIHOLE_EXPORTER,
        table("DNS health", """The state of each Pi-hole, and how long it has lasted. Red: its clients cannot resolve names,
              or see ads. Open its runbook under Active alerts.""", (12, 5),
              [Query(pihole_states()),
               # For an unknown state, the duration is the time since the last sample.
               Query(f"""min by (pihole) ({ago(fresh('pihole_state_since_timestamp_seconds'))})
                     or time() - {last_seen('pihole_state{state="ok"}', "pihole")}""")],
              [Column("pihole", "Pi-hole"), Column("state", "State", mappings=PIHOLE),
               duration("Value #B", "Duration")],
              "no Pi-holes", sort="Pi-hole", links=[TO_COMPONENTS]),
    ) + needing(
        BACKUP_STATUS,
        table("Backup status", """Red: the last run failed, or the next backup is overdue. Run it manually today. The age is
              that of the newest restorable backup.""", (12, 4),
              [Query(f"{last_backup_run()} or {unseen_backups(-1)}"),
               Query(f"time() - {success}"), Query(f"{deadline} - time()")],
              [Column("backup", "Backup"),
               Column("Value #A", "Last run", 85, mappings=words(
                   {"0": ("FAILED", BROKEN), "1": ("OK", CALM), "-1": ("UNKNOWN", UNKNOWN)})),
               age("Value #B"), time_left("Value #C", "Due in", "overdue")],
              "no backups", sort="Last run, Due in", links=[TO_COMPONENTS]))


def replication() -> list[Json]:
    lag = f"postgres_ha_replication_lag_seconds{{{CLUSTER}}}"
    return needing(POSTGRES_HA, graph(
        "Replication lag", """How far each standby is behind. Above the dashed line, check the standby, its disk and
        the link. The lag of a standby that is down keeps growing.""", (12, 7),
        [Query(f"max by (pg_cluster, member) ({fresh(lag)})", "{{pg_cluster}} {{member}}"),
         Query(objectives(f"postgres_ha_replication_lag_objective_seconds{{{CLUSTER}}} and on (pg_cluster) {lag}"), "objective{{of}}", RED)],
        "suffix:s", "needs a standby", logarithmic=True, links=[TO_COMPONENTS]))


def overview(exporters: Exporters) -> Json:
    state = [*overall_status(), *active_alerts(), *services(exporters)]
    leading, down, load = [*sites(), *prospects()], down_in_month(exporters), load_of_services()
    if is_small(exporters):
        details = [*down, *events(), *load, *leading, *parts(), *left_of_month(), *replication()]
    else:
        details = [*leading, *events(), *parts(), *replication(), *down, *left_of_month(), *load]
    return dashboard(
        "sentinel-ha-overview", "Sentinel / HA Overview",
        "The state of all services, their leaders, and whether they would survive the next failure. Start here.", "now-3h",
        state + details, exporters, variables=VARIABLES, annotations=ANNOTATIONS, links=LINKS)
