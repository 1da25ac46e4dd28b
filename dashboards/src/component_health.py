"""The Component Health dashboard shows each component in detail, including the monitoring itself."""
from collections.abc import Callable

from grafana import (BROKEN, CALM, DURATION, EVENT, GRAPH_STEPS, LEADS, ORANGE, RED, TINY, UNKNOWN, WORKS, YELLOW, Column, Json, Query,
                     dashboard, days, duration, graph, limits, row, table, timeline, with_steps, words)
from layout import BACKUP_STATUS, OF_DATABASES, PIHOLE_EXPORTER, POSTGRES_HA, REDIS_SENTINEL, SITE_PROBE, Exporters, needing
from queries import (CLUSTER, MASTER, SCOPE, ago, firing, fresh, last_backup_run, last_seen, least, now_or_unknown, objectives,
                     of_worst_namesake, once, pace, pihole_states, rate_in_graph, watched, what)
from rule_compiler.rule import with_own
from server_load import by_redis_node, dns_load, redis_load, sessions, usual_series
from shared import ANNOTATIONS, LINKS, PIHOLE, STATE, VARIABLES, WIDE_SERVICE

NOBODY_KNOWS = {"-1": ("UNKNOWN", UNKNOWN)}
STATES = {
    "primary": ("primary", CALM), "standby": ("standby", CALM), "read_only": ("read only", ORANGE),
    "starting": ("starting", YELLOW), "refused": ("refused", RED), "timeout": ("timeout", RED),
    "unreachable": ("unreachable", RED), "full": ("no free session", RED), "broken": ("broken", RED),
    "denied": ("login denied", UNKNOWN), "unknown": ("UNKNOWN", UNKNOWN)}
SHARE = limits("text", (0.8, ORANGE), (1, BROKEN))
SEVERAL = limits("text", (0, BROKEN), (1, "text"), (2, BROKEN))  # Only the value 1 is healthy.


def postgres() -> list[Json]:
    member = "pg_cluster, target_site, member"
    state = fresh(f"postgres_ha_member_state{{{CLUSTER}}}")
    known = watched(f"postgres_ha_member_up{{{CLUSTER}}}", member)
    lag = f"max by ({member}) ({fresh(f'postgres_ha_replication_lag_seconds{{{CLUSTER}}}')})"
    allowed = "max by (pg_cluster) (postgres_ha_replication_lag_objective_seconds)"

    def by_member(expr: str) -> Query:
        return Query(f'max by (id) (label_join({expr}, "id", " ", "pg_cluster", "member"))')

    def of_standby(name: str) -> Query:
        return by_member(f"max by ({member}) ({fresh(f'{name}{{{CLUSTER}}}')})")

    writable = f"postgres_ha_writable_members{{{CLUSTER}}}"
    unknown = words(NOBODY_KNOWS)
    room = f"max by ({member}) (postgres_ha_max_connections - postgres_ha_reserved_connections)"
    return [
        row("PostgreSQL"),
        table("PostgreSQL cluster", """Writable: the number of members that accept writes. 0 is an outage, and 2 a split
              brain: see its runbook. Without an etcd quorum, Patroni demotes the leader. Elections: those of etcd within a
              day; if there are many, check its disks and links.""", (15, 6),
              [Query(now_or_unknown(writable, "pg_cluster")),
               Query(f"""min by (pg_cluster) (max by (pg_cluster, target_site)
                     ({fresh(f'postgres_ha_etcd_quorum{{{CLUSTER}}}')}))
                     or {watched(f'postgres_ha_etcd_quorum{{{CLUSTER}}}', 'pg_cluster')}"""),
               Query(f"""ceil(sum by (pg_cluster) (max by (pg_cluster, target_site, endpoint)
                     (changes(postgres_ha_etcd_leader{{{CLUSTER}}}[1d]))) / 2)""")],
              [Column("pg_cluster", "Cluster"),
               Column("Value #A", "Writable members", 160, mappings=unknown, thresholds=SEVERAL, solid=False),
               Column("Value #B", "etcd", 130, mappings=words({"0": ("NO QUORUM", BROKEN), "1": ("quorum", CALM), **NOBODY_KNOWS})),
               Column("Value #C", "etcd elections, 24 h", 170, decimals=0)],
              "no clusters", sort="Cluster"),
        graph("PostgreSQL sessions", """Client sessions as a share of each member's limit. At 100 % new sessions are
              rejected. Find the application that opens them.""", (9, 6),
              [Query(f"sum by ({member}) ({sessions()}) / on ({member}) {room}", "{{pg_cluster}} {{member}}"),
               Query(objectives(f"postgres_ha_connections_objective_ratio{{{CLUSTER}}}"), "objective{{of}}", RED)],
              "percentunit", "no server responds", steps=180),
        table("PostgreSQL members", """The state of each member according to SQL, whatever Patroni reports. Red: check the
              logs of PostgreSQL and Patroni on that machine. Diverged: it has writes that no other member has; save them
              before it is rebuilt.""", (24, 5),
              [Query(f"""label_join(max by ({member}, state) ({state}) == 1 or label_replace(
                     {known} unless on ({member}) {state}, "state", "unknown", "", ""),
                     "id", " ", "pg_cluster", "member")"""),
               by_member(lag), by_member(f"{lag} / on (pg_cluster) group_left () {allowed}"),
               of_standby("postgres_ha_member_diverged"),
               of_standby("postgres_ha_patroni_pending_restart")],
              [Column("id", "Member"), Column("target_site", "Site"),
               Column("state", "State", 125, mappings=words(STATES)),
               duration("Value #B", "Lag"),
               Column("Value #C", "Lag, % of limit", 125, unit="percentunit", decimals=0, thresholds=SHARE, solid=False),
               Column("Value #D", "Diverged", 85, mappings=words({"0": ("no", CALM), "1": ("DIVERGED", RED)})),
               Column("Value #E", "Restart", 80, mappings=words({"0": ("no", CALM), "1": ("pending", ORANGE)}))],
              "no clusters", sort="Member", equal_shares=False),
    ]


def waiting_clients() -> list[Json]:
    member, pool = "pg_cluster, member", "pg_cluster, pgbouncer, database, user"

    def current(name: str, by: str) -> str:
        return once(fresh(f"postgres_ha_{name}{{{CLUSTER}}}"), by)

    def of_blocker(name: str) -> str:
        return current(name, f"{member}, application, state")

    def of_pool(name: str) -> str:
        return once(with_own(fresh(f"postgres_ha_pgbouncer_{name}{{{CLUSTER}}}"), "pgbouncer", "database", "user"), pool)

    def by_queue(of_locks: str, of_pools: str) -> Query:
        locks = f'''label_replace(label_join({of_locks}, "detail", ", ", "application", "state"),
          "queue", "lock on $1", "member", "(.+)")'''
        pools = f'''label_replace(label_join({of_pools}, "detail", ", ", "database", "user"),
          "queue", "PgBouncer $1", "pgbouncer", "(.+)")'''
        return Query(once(f"{locks} or {pools}", "pg_cluster, queue, detail"))

    lock_wait, pool_wait = of_blocker("lock_queue_seconds"), of_pool("longest_wait_seconds")
    # The length of a queue lacks the labels that describe its blocker.
    queued = f"{lock_wait} * 0 + on ({member}) group_left () {current('lock_queue_sessions', member)}"
    return [
        table("PostgreSQL waiting clients", """Clients that have stopped behind a lock, with the blocker's application, state
              and pid. Clients that wait in PgBouncer, with the pool's database and user. See the runbook of
              PostgresClientsBlocked.""", (18, 5),
              [by_queue(queued, of_pool("waiting_clients")), by_queue(lock_wait, pool_wait),
               by_queue(of_blocker("lock_blocker_pid"), f"{pool_wait} * 0 - 1")],
              [Column("pg_cluster", "Cluster"), Column("queue", "Queue"), Column("detail", "Blocker or pool"),
               Column("Value #C", "PID", 75, unit="none", decimals=0, mappings=words({"-1": ("-", CALM)})),
               Column("Value #A", "Clients", 70, decimals=0), duration("Value #B", "Waiting for")],
              "no waiting clients reported", sort="Cluster, Queue"),
        graph("PostgreSQL blocked time", """For how much of the last three minutes clients were blocked, or the application's
              check failed. If it rises, open the exporter's status page for the cause.""", (6, 5),
              [Query(current("clients_blocked_seconds", "pg_cluster"), "{{pg_cluster}}")], "suffix:s", "no clusters"),
    ]


def redis() -> list[Json]:
    up, sentinels = (f"redis_sentinel_{name}{{{MASTER}}}" for name in ("node_up", "reachable_sentinels"))

    def of_node(series: str) -> str:
        return by_redis_node(fresh(series))

    aof, aof_wanted, rdb = (of_node(f"redis_sentinel_persistence_{name}") for name in ("aof_write_ok", "aof_enabled", "rdb_ok"))

    return [
        row("Redis"),
        table("Redis nodes", """The state that each node reports. DOWN or link down: check the Redis log on that machine.
              Two masters: see the runbook of RedisSplitBrain. Persistence FAILED: free space on its disk. Evictions: keys
              removed because the memory is full.""", (24, 5),
              [Query(now_or_unknown(up, "master_name, node")),
               Query(f"({of_node('redis_sentinel_replication_link_up')} == 0) - 1 or {of_node('redis_sentinel_node_is_master')}"),
               *(Query(of_node(f"redis_sentinel_{name}")) for name in (
                   "replication_lag_bytes", "node_memory_used_bytes", "node_ops_per_second")),
               Query(f"{rdb} * ({aof} >= bool {aof_wanted})"),
               Query(by_redis_node(pace("redis_sentinel_node_evicted_keys_total")))],
              [Column("master_name", "Master"), Column("node", "Node"), Column("Value #A", "Status", 90, mappings=STATE),
               Column("Value #B", "Role", 85, solid=False, mappings=words(
                   {"-1": ("link down", ORANGE), "0": ("replica", "text"), "1": ("master", LEADS)})),
               Column("Value #F", "Persistence", 100, solid=False,
                      mappings=words({"0": ("FAILED", BROKEN), "1": ("ok", "text")})),
               Column("Value #C", "Lag", 75, unit="bytes", decimals=0),
               Column("Value #D", "Memory", 75, unit="bytes", decimals=0),
               Column("Value #E", "Commands", 95, unit="ops", decimals=0),
               Column("Value #G", "Evictions", 85, unit="ops", decimals=0)],
              "no masters", sort="Status, Master, Node", equal_shares=False),
        *redis_load(),
        table("Redis Sentinel", """Sentinels that respond, replicas that they could promote, and masters that they announce.
              Without a replica there is no failover: repair one today. With two masters, clients write to both; see the
              runbook of RedisSentinelsDisagree.""", (15, 6),
              [Query(f"{now_or_unknown(sentinels, 'master_name')} or {once(fresh(up), 'master_name')} * 0 - 2"),
               Query(now_or_unknown(f"redis_sentinel_eligible_replicas{{{MASTER}}}", "master_name")),
               Query(now_or_unknown(f"redis_sentinel_master_addresses{{{MASTER}}}", "master_name"))],
              [Column("master_name", "Master"),
               Column("Value #A", "Sentinels up", 130, mappings=words(NOBODY_KNOWS | {"-2": ("no Sentinel", "text")}),
                      thresholds=limits("text", (0, BROKEN), (1, "text")), solid=False),
               Column("Value #B", "Eligible replicas", 150, mappings=words(NOBODY_KNOWS), thresholds=limits("text", (0, BROKEN), (1, "text")), solid=False),
               Column("Value #C", "Announced masters", 170, mappings=words(NOBODY_KNOWS), thresholds=SEVERAL, solid=False)],
              "no masters", sort="Master"),
        graph("Redis replication lag", """How much of the replication stream each replica lacks. A failover to it would lose
              that much. If it keeps growing, check the replica and its link.""", (9, 6),
              [Query(of_node("redis_sentinel_replication_lag_bytes"), "{{master_name}} {{node}}")], "bytes", "needs a replica"),
    ]


def successors() -> list[Json]:
    def having(effect: str) -> str:
        # The variable Database does not apply to the Pi-holes.
        chosen, piholes = (fresh(f'ha_difference_info{{{match}, effect="{effect}"}}') for match in (SCOPE, 'service="dns"'))
        return f"({chosen} or {piholes})"

    by_effect = f"{having('breaking')} * 2 or {having('unknown')} or {having('accepted')} * 0"
    return [row("Successors")] + needing(
        OF_DATABASES | PIHOLE_EXPORTER,
        table("Differences from the active server", """Each setting in which a possible successor differs, with both values and
              the worst first. BREAKING: the failover would fail, so make them equal. UNKNOWN: check whether it matters, then
              make them equal or list it under accept_differences. The rows of an exporter that is down disappear.""", (24, 5),
              [Query(what(by_effect, "what, successor, setting, active_value, successor_value"))],
              [WIDE_SERVICE, Column("successor", "Successor"), Column("setting", "Setting"),
               Column("active_value", "Active server"), Column("successor_value", "Successor's value"),
               Column("Value", "Effect", mappings=words({"2": ("BREAKING", RED), "1": ("UNKNOWN", UNKNOWN), "0": ("accepted", CALM)}))],
              "no differences reported; a single server has none", sort="-Effect, Service, Setting"))


def dns() -> list[Json]:
    def asked(rate: Callable[[str], str]) -> str:
        """The exporter's own probes are subtracted, because in a home network they may outnumber all other queries."""
        return f"""clamp_min(sum by (pihole) (max by (pihole, result) {rate('pihole_queries_observed_total')})
                   - max by (pihole) {rate('pihole_probes_counted_total')}, 0)"""

    blocked = f"""(max by (pihole) {rate_in_graph('pihole_queries_observed_total{result="blocked"}')}
                  - max by (pihole) {rate_in_graph('pihole_probes_blocked_total')})"""
    # The Pi-hole counts a probe later than the exporter does, so up to 15 queries within $__rate_interval may all be probes.
    fewest = "15 / ($__interval_ms / 1000 + 45)"
    latency = " or ".join(fresh(f'pihole_probe_duration_seconds{{{label}="resolve", transport="udp"}}')
                          for label in ("probe", "exported_probe"))
    age = f"(time() - {of_worst_namesake('pihole_gravity_last_update_timestamp_seconds', 'pihole', 'pihole')})"
    return [
        row("DNS"),
        table("Pi-holes", """The state of each Pi-hole, determined primarily by DNS queries. Red: see the runbook under
              Active alerts on HA Overview. If the lists are too old, run pihole -g.""", (24, 5),
              [Query(pihole_states()),
               Query(f"max by (pihole) ({latency})"),
               Query(asked(pace)), Query(f"{age} / on () group_left () max(pihole_gravity_age_objective_seconds)")],
              [Column("pihole", "Pi-hole"), Column("state", "State", 140, mappings=PIHOLE),
               Column("Value #B", "Latency", 100, unit="s", decimals=1),
               Column("Value #C", "Queries", 100, unit="reqps", decimals=1),
               Column("Value #D", "List age, % of limit", 160, unit="percentunit", decimals=0, thresholds=SHARE,
                      solid=False)],
              "no Pi-holes", sort="Pi-hole"),
        *dns_load(),
        graph("Blocked queries", """The blocked share of the clients' queries. If it falls to 0 on only one Pi-hole, that
              one does not filter: check its state.""", (8, 7),
              [Query(f"clamp({blocked} / ({asked(rate_in_graph)} > {fewest}), 0, 1)", "{{pihole}}")], "percentunit",
              "too few queries from clients", largest=1, steps=180),
    ]


def sites() -> list[Json]:
    return [
        row("Sites"),
        graph("Response time by phase", """The slowest check of each site. Resolve: check its DNS. Connect and tls: check
              the network and the load balancer. Wait: check the application.""", (12, 6),
              [Query(once(with_own(fresh("site_check_phase_seconds"), "phase"), "target_site, phase"), "{{target_site}} {{phase}}")],
              "s", "no check has a response"),
    ]


def certificates() -> list[Json]:
    def by_name(of_checks: str, of_servers: str) -> str:
        return f"""max by (id) (label_join({of_checks}, "id", " ", "target_site", "check")
          or label_join({of_servers}, "id", " ", "tls_server"))"""

    checks = "(min by (target_site, check) (site_certificate_expiry_timestamp_seconds) - time())"
    check_is_due = "min by (target_site, check) (site_certificate_warning_timestamp_seconds) < bool time()"
    servers = "min by (tls_server) (sentinel_exporter_certificate_remaining_seconds)"
    # The limit for servers is a threshold of the alert rules, and not a series.
    expiring = firing('alertname="ServerCertificateExpiring"')
    server_is_due = f"{once(expiring, 'tls_server')} or {servers} <= bool 0"
    return [
        table("Certificates", """How long the certificate of each check, and of each server that an exporter connects to, is
              still valid. Orange: find out why it was not renewed, and renew it this week.""", (12, 6),
              [Query(f"{by_name(checks, servers)} / 86400"), Query(by_name(check_is_due, server_is_due))],
              [Column("id", "Check"), days("Value #A", "Valid for", "expired"),
               Column("Value #B", "Renew", 90, mappings=words({"0": ("no", CALM), "1": ("now", ORANGE)}))],
              "needs a connection with TLS", sort="Valid for, Check"),
    ]


def backups() -> list[Json]:
    def point(source: str) -> str:
        """Has no result if an exporter knows that its backup of this name cannot be restored in this way."""
        points = f'backup_recovery_point_timestamp_seconds{{from="{source}"}}'
        return f"({least(points, 'backup')} unless on (backup) (backup_restorable unless on (job, instance, backup) {points}))"

    return [
        row("Backups"),
        table("Backup success rate", """The runs that were due within the retention period, and how many of them were missed
              or late. Size and duration are those of the newest backup. Red: check the logs of the missed runs.""", (24, 4),
              [Query("max by (backup) (backup_runs_expected)"), Query("max by (backup) (backup_runs_missed)"),
               Query("max by (backup) (backup_runs_late)"), Query("max by (backup) (backup_newest_file_bytes)"),
               Query("max by (backup) (backup_last_run_duration_seconds)"),
               Query("1 - max by (backup) (backup_runs_missed / (backup_runs_expected > 0))")],
              [Column("backup", "Backup"), Column("Value #F", "Success", 80, unit="percentunit", decimals=0),
               Column("Value #A", "Runs", 60, decimals=0),
               Column("Value #B", "Missed", 70, decimals=0, thresholds=limits("text", (1, BROKEN)), solid=False),
               Column("Value #C", "Late", 60, decimals=0, thresholds=limits("text", (1, ORANGE)), solid=False),
               Column("Value #D", "Size", 80, unit="bytes", decimals=0), duration("Value #E", "Duration")],
              "no backups", sort="Backup"),
        table("Recovery points", """The age of the data that a restore would recover: from the backup alone, with the WAL
              archive, and from another site. A dash means that this kind of restore is impossible. If copies are
              late, run the copy again.""",
              (24, 4),
              [Query(f"time() - {point('backup')}"), Query(f"time() - {point('wal')}"), Query(f"time() - {point('other_site')}"),
               Query("""max by (backup) (sum by (backup, job, instance) (backup_copies{state=~"late|different"}))
                     or max by (backup) (backup_deadline_timestamp_seconds or backup_retention_objective_seconds) * 0 - 1""")],
              [Column("backup", "Backup"), duration("Value #A", "Backup only"), duration("Value #B", "With WAL"),
               duration("Value #C", "Off-site"),
               Column("Value #D", "Late copies", 95, mappings=words({"-1": ("-", "text")}), thresholds=limits("text", (1, BROKEN)),
                      solid=False)],
              "no backups", sort="Backup"),
        with_steps(GRAPH_STEPS, timeline(
                 "Backup history", """The result of the latest run at each moment. Red: check the log of that run, then run
                 it again.""",
                 (24, 5), [Query(last_backup_run(), "{{backup}}")],
                 words({"0": ("FAILED", BROKEN), "1": ("OK", WORKS)}), "no verified run in this time range")),
    ]


def machines() -> list[Json]:
    disk = 'node_filesystem_avail_bytes{fstype!~"tmpfs|ramfs|squashfs|overlay"} / node_filesystem_size_bytes'
    memory = "node_memory_MemAvailable_bytes / node_memory_MemTotal_bytes"
    machine = "node_memory_MemTotal_bytes"

    def in_use(free: str) -> Query:
        return Query(f"""1 - min by (instance) ({free} and on (instance) {fresh(machine)})
                     or {watched(machine, "instance")}""")

    unknown = words(NOBODY_KNOWS)
    return [
        table("Machines", """The fullest disk and the memory in use, from node_exporter. Orange: free space today, because
              PostgreSQL stops when its disk is full.""", (8, 5),
              [in_use(disk), in_use(memory)],
              [Column("instance", "Machine"),
               Column("Value #A", "Disk used", 100, unit="percentunit", decimals=0, mappings=unknown,
                      thresholds=limits("text", (0.85, EVENT), (0.95, BROKEN)), solid=False),
               Column("Value #B", "Memory used", 120, unit="percentunit", decimals=0, mappings=unknown,
                      thresholds=limits("text", (0.9, EVENT), (0.95, BROKEN)), solid=False)],
              "needs node_exporter", sort="Machine"),
    ]


def monitoring(exporters: Exporters) -> list[Json]:
    def of_exporter(series: str, ours: str = "sentinel_exporter_build_info") -> Query:
        return Query(f'max by (id) (label_join({fresh(series)} and on (job, instance) ({ours}), "id", " ", "job", "instance"))')

    # An exporter that is down has no series of its own.
    seen_today = "max_over_time(sentinel_exporter_build_info[1d:5m]) or sentinel_exporter_build_info"
    height = min(8, 3 + 2 * len(exporters))
    polled = fresh("sentinel_exporter_collector_success")
    all_respond = f'''label_replace(label_replace(min by (job) ({polled}) == 1, "target", "all respond", "", ""),
      "collector", "-", "", "") * -2'''
    failing = f"({polled} == 0)"
    succeeded = words({"0": ("FAILED", BROKEN), "1": ("OK", CALM)})
    return [
        row("Monitoring"),
        table("Exporters", """Whether Prometheus can scrape each exporter. DOWN: check systemctl status on its host. Config:
              whether the last reload succeeded; the log names file and line. State dir: whether the state directory is
              writable; check its owner.""", (24, height),
              [of_exporter("up", seen_today), of_exporter("sentinel_exporter_config_last_reload_successful"),
               of_exporter("sentinel_exporter_state_directory_writable"), of_exporter("process_resident_memory_bytes")],
              [Column("id", "Exporter", 420, keeps_width=True), Column("Value #A", "Status", 75, mappings=STATE),
               Column("Value #B", "Config", 70, mappings=succeeded), Column("Value #C", "State dir", 85, mappings=succeeded),
               Column("Value #D", "Memory", 75, unit="bytes", decimals=0)],
              "no exporters", sort="Status, Exporter"),
        table("Unreachable targets", """Targets that did not respond at the last scrape. If the target itself is up, check
              the firewall, the password and the host name. An exporter that is down has no row.""", (24, max(5, height - 1)),
              [Query(once(with_own(f"""{ago("sentinel_exporter_collector_last_success_timestamp_seconds")} and {failing}
                                       or {failing} - 1""", "target"), "job, collector, target") + f" or {all_respond}")],
              [Column("job", "Exporter", 130), Column("collector", "Collector", 110), Column("target", "Target"),
               duration("Value", "Unreachable for", {"-1": ("since the start", CALM), "-2": ("-", CALM)})],
              "no exporter reports", sort="-Unreachable for, Exporter"),
        *certificates(),
        table("Prometheus federation", """The age of the newest sample from each Prometheus server. Red: that site or the
              link to it is down, and its data here are outdated. Open the dashboards of that site instead.""", (12, 4),
              [Query(f"time() - {last_seen('prometheus_build_info', 'instance')}")],
              [Column("instance", "Prometheus"),
               Column("Value", "Last sample age", 140, DURATION, 0, TINY, limits("text", (90, BROKEN)), solid=False)],
              "needs a job that scrapes Prometheus", sort="Prometheus"),
    ]


def component_health(exporters: Exporters) -> Json:
    """The panels that a single server leaves empty come last."""
    return dashboard(
        "sentinel-component-health", "Sentinel / Component Health",
        "Each part in detail: PostgreSQL, Redis, DNS, backups, and the monitoring itself.", "now-6h",
        [*needing(POSTGRES_HA, *postgres(), *waiting_clients()), *needing(REDIS_SENTINEL, *redis()), *needing(PIHOLE_EXPORTER, *dns()),
         *needing(SITE_PROBE, *sites()), *needing(BACKUP_STATUS, *backups()), *monitoring(exporters),
         row("Server load"), *usual_series(), *machines(), *successors()],
        exporters, variables=VARIABLES, annotations=ANNOTATIONS, links=LINKS)
