"""Synthetic exporter metrics for one day of two sites, with failovers, a lost site and a Pi-hole that does not filter.

Only the metric names and label names come from the golden pages. The names of servers and sites differ from those of
the demo and of the golden pages. The scenario is a list of series. Each has a constant value, or a function that
returns the value for any second of the day. None means that there is no sample.
"""
import functools
import re

from structure import ROOT, known_metrics

MINUTE, HOUR, DAY = 60, 3600, 86400
NORTH, SOUTH = "north", "south"

# These are the times of the events. The period from NOON to EVENING is also tested at the other scrape interval.
NOON, EVENING = 12 * HOUR, 15 * HOUR + 20 * MINUTE
DATABASE_FAILS = NOON + 20 * MINUTE         # ada fails, and bob is promoted after 80 s.
REDIS_FAILS = NOON + 40 * MINUTE            # The replica is promoted after 4 s.
FILTER_BREAKS = NOON + 55 * MINUTE          # ns2 responds but blocks nothing for 20 minutes.
BACKUP_FAILS = NOON + 65 * MINUTE           # The dump of the ledger stops half-way.
EXPORTERS_DIE = NOON + 80 * MINUTE          # The PostgreSQL and Pi-hole exporters are down for 10 minutes.
SITE_FAILS = NOON + 110 * MINUTE            # The whole north site is down for 50 minutes.
USERS_MOVE, LEADER_MOVES = SITE_FAILS + 150, SITE_FAILS + 240
SITE_RETURNS = SITE_FAILS + 50 * MINUTE
PIHOLES_DIE = SITE_RETURNS + 10 * MINUTE    # ns2 and ns3 are down for 10 minutes.
STANDBY_FREEZES = PIHOLES_DIE + 15 * MINUTE  # bob receives no WAL for 10 minutes.
FAILBACK = 18 * HOUR
BAD_EVENING = 21 * HOUR                     # All remaining faults last from then until the end of the day.

MEMBERS = {"ada": NORTH, "bob": NORTH, "cleo": SOUTH}
NODES = {"10.20.0.1:6379": NORTH, "10.20.0.2:6379": NORTH, "10.30.0.1:6379": SOUTH}
R1, R2, R3 = NODES
RESOLVERS = {"office": 20, "phones": 95}    # Each follows a change of the DNS record this many seconds late.
PIHOLES = ("ns1", "ns2", "ns3")


def within(t, start, seconds):
    return start <= t < start + seconds


def site_down(t, site):
    return site == NORTH and SITE_FAILS <= t < SITE_RETURNS


# (service, scope): its outages (start, seconds), and its changes (time, from, to, kind, seconds lost).
OUTAGES = {
    ("site", "all"): [(SITE_FAILS, 170)], ("site", NORTH): [(SITE_FAILS, 50 * MINUTE)], ("site", SOUTH): [],
    ("site_path", "office"): [(SITE_FAILS, 170)], ("site_path", "phones"): [(SITE_FAILS, 245)],
    ("postgres", "billing"): [(DATABASE_FAILS, 80), (SITE_FAILS, 240), (FAILBACK, 1.4)],
    ("postgres_rw", "billing"): [(DATABASE_FAILS, 84), (SITE_FAILS, 255), (FAILBACK, 4)],
    ("postgres_ro", "billing"): [(SITE_FAILS, 20)],
    ("redis", "sessions"): [(REDIS_FAILS, 4.2), (SITE_FAILS, 8)],
    ("dns", "all"): [], ("dns", "ns1"): [], ("dns", "ns2"): [(FILTER_BREAKS, 20 * MINUTE), (PIHOLES_DIE, 10 * MINUTE)],
    ("dns", "ns3"): [(PIHOLES_DIE, 10 * MINUTE)],
}
CHANGES = {
    ("site", "all"): [(USERS_MOVE, NORTH, SOUTH, "failover", None), (FAILBACK, SOUTH, NORTH, "switchover", None)],
    ("postgres", "billing"): [(DATABASE_FAILS + 80, "ada", "bob", "failover", 0.4),
                              (LEADER_MOVES, "bob", "cleo", "failover", 2.1),
                              (FAILBACK + 1, "cleo", "ada", "switchover", 0)],
    ("redis", "sessions"): [(REDIS_FAILS + 4, R1, R2, "failover", 0.2), (SITE_FAILS + 8, R2, R3, "failover", 0.3),
                             (BAD_EVENING, R3, R1, "unseen", 400)],
}
HOLDERS = {("site", "all"): {NORTH: NORTH, SOUTH: SOUTH}, ("postgres", "billing"): MEMBERS, ("redis", "sessions"): NODES}
OBJECTIVES = {"site": (300, None), "postgres": (120, 300), "redis": (10, 300), "dns": (300, None)}
JOB_OF = {"postgres_ha_": "postgres-ha", "redis_sentinel_": "redis-sentinel", "pihole_": "pihole",
          "backup_": "backup-status", "site_": "site-probe"}
JOB_OF_SERVICE = {"site": "site-probe", "site_path": "site-probe", "postgres": "postgres-ha",
                  "postgres_rw": "postgres-ha", "postgres_ro": "postgres-ha", "redis": "redis-sentinel",
                  "redis_rw": "redis-sentinel", "dns": "pihole", "dns_route": "pihole", "backup": "backup-status"}
PORTS = {"postgres-ha": 10061, "redis-sentinel": 10062, "pihole": 10063, "backup-status": 10064, "site-probe": 10065}


def holder(key, t):
    """Returns the active member at time `t`, or "" during an outage."""
    if any(within(t, start, seconds) for start, seconds in OUTAGES[key]) and key[0] != "site":
        return ""
    now = CHANGES[key][0][1]
    for at, _, to, _, _ in CHANGES[key]:
        now = to if at <= t else now
    return now


def held(key, name, t):
    """Returns the seconds for which `name` has been the active member up to time `t`."""
    turns = [(0, CHANGES[key][0][1])] + [(at, to) for at, _, to, _, _ in CHANGES[key]]
    ends = [at for at, _ in turns[1:]] + [DAY]
    return sum(min(t, end) - start for (start, who), end in zip(turns, ends) if who == name and start < t)


def services():
    """Yields the ha_* series."""
    for (service, scope), outages in OUTAGES.items():
        labels = {"service": service, "scope": scope}

        def last(field, outages=outages):
            def value(t):
                over = [outage for outage in outages if sum(outage) <= t]
                return field(*over[-1]) if over else None
            return value

        def opened(t, outages=outages):
            return next((start for start, seconds in outages if within(t, start, seconds)), None)

        yield "ha_look_interval_seconds", labels, 5
        yield "ha_service_up", labels, lambda t, opened=opened: int(opened(t) is None)
        yield "ha_open_outage_start_timestamp_seconds", labels, lambda t, opened=opened: stamp(opened(t))
        yield "ha_open_outage_seconds", labels, lambda t, opened=opened: None if opened(t) is None else t - opened(t)
        yield "ha_last_outage_start_timestamp_seconds", labels, last(lambda start, _: stamp(start))
        yield "ha_last_outage_high_seconds", labels, last(lambda _, seconds: seconds + 1)
        yield "ha_last_outage_end_timestamp_seconds", labels, last(lambda start, seconds: stamp(start + seconds))
        yield "ha_last_outage_seconds", labels, last(lambda _, seconds: seconds)
        yield "ha_unavailable_seconds_total", labels, lambda t, outages=outages: sum(
            min(max(t - start, 0), seconds) for start, seconds in outages)
        rto, rpo = OBJECTIVES[service.split("_")[0]]
        yield "ha_rto_objective_seconds", labels, rto
        if rpo and (service, scope) in CHANGES:
            yield "ha_rpo_objective_seconds", labels, rpo
    for key, all_changes in CHANGES.items():
        labels = {"service": key[0], "scope": key[1]}
        for name, site in HOLDERS[key].items():
            yield "ha_active", {**labels, "holder": name}, lambda t, key=key, name=name: int(holder(key, t) == name)
            yield "ha_holder_info", {**labels, "holder": name, "target_site": site}, 1
        yield "ha_last_failover_timestamp_seconds", labels, lambda t, c=all_changes: stamp(
            max((change[0] for change in c if change[0] <= t), default=None))
        for index, (at, old, new, kind, lost) in enumerate(all_changes):
            # Each later change increases this change's `seq` by one.
            for seq, start in enumerate(change[0] for change in all_changes[index:]):
                end = ([change[0] for change in all_changes[index:]] + [DAY])[seq + 1]

                def during(value, start=start, end=end):
                    return lambda t: value if start <= t < end else None

                place = {**labels, "seq": str(seq)}
                yield "ha_change_timestamp_seconds", {**place, "from": old, "to": new, "kind": kind}, during(stamp(at))
                outage = next((s for begin, s in OUTAGES[key] if begin <= at <= begin + s), None)
                if outage is not None:
                    yield "ha_change_outage_seconds", place, during(outage)
                if lost is not None:
                    yield "ha_change_lost_seconds", place, during(lost)


def plugs():
    """Yields the predicted impact of losing a server or a site. A server counts as alive if it responds at that time."""
    def alive(key, name, t):
        if key[0] == "postgres":
            return member_state(name, t) in ("primary", "standby")
        return redis_up(name, t) if key[0] == "redis" else not site_down(t, name)

    def after(key, gone, t):
        where, leader = HOLDERS[key], holder(key, t)
        if any(within(t, start, seconds) for start, seconds in OUTAGES[key]):
            return "down"
        if leader not in gone:
            return "works"
        left = [name for name in where if name not in gone and alive(key, name, t)]
        at_home = [name for name in left if where[name] == where[leader]]
        # Patroni fails over only within its own site, and Sentinels need a majority.
        return "down" if not left else "takes_over" if at_home or key[0] == "site" or (
            key[0] == "redis" and len(gone) == 1) else "by_hand"

    def lost(key, gone, t):
        then = after(key, gone, t)
        if then in ("works", "takes_over") and key[0] == "site" or then == "works":
            return 0
        if then == "down":
            return None
        late = 400 if t >= BAD_EVENING else 0.6 if key[0] == "postgres" else 0.01
        return 0.02 if then == "takes_over" and key[0] == "postgres" else late

    for key, where in HOLDERS.items():
        parts = [] if key[0] == "site" else [("part", name, {name}) for name in where]
        sites = [("site", site, {name for name in where if where[name] == site}) for site in (NORTH, SOUTH)]
        for by, name, gone in parts + sites:
            labels = {"service": key[0], "scope": key[1], "by": by, "gone": name}
            for word in ("works", "takes_over", "by_hand", "down"):
                yield "ha_without", {**labels, "after": word}, lambda t, k=key, g=gone, w=word: 1 if after(k, g, t) == w else None
            yield "ha_without_lost_seconds", labels, lambda t, k=key, g=gone: lost(k, g, t)


def causes():
    """Yields the causes that the exporters report, with the levels and alerts that `--list-causes` gives them."""
    def down(*key):
        return lambda t: any(within(t, start, seconds) for start, seconds in OUTAGES[key])

    def during(start, seconds):
        return lambda t: within(t, start, seconds)

    def has_no_candidate(t):
        return holder(("postgres", "billing"), t) == "bob" and member_state("ada", t) != "standby"

    def has_no_replica(t):
        return bool(holder(("redis", "sessions"), t)) and sum(redis_up(node, t) for node in NODES) == 1

    for service, scope, cause, level, alert, applies in (
            ("postgres", "billing", "no_leader", "outage", "PostgresNoLeader", down("postgres", "billing")),
            ("postgres", "billing", "only_by_hand", "outage", "PostgresPromoteByHand", during(SITE_FAILS, LEADER_MOVES - SITE_FAILS)),
            ("postgres", "billing", "no_candidate", "danger", "PostgresNoFailoverCandidate", has_no_candidate),
            ("postgres", "billing", "data_old", "danger", "PostgresReplicationLag", during(STANDBY_FREEZES + 10, 590)),
            ("postgres", "billing", "former_leader_site", "defect", "PostgresStandbyMissing", lambda t: LEADER_MOVES <= t < SITE_RETURNS),
            ("redis", "sessions", "not_running", "outage", "RedisNoMaster", down("redis", "sessions")),
            ("redis", "sessions", "no_eligible_replica", "danger", "RedisFailoverNotPossible", has_no_replica),
            ("dns", "ns2", "not_blocking", "defect", "PiholeFilteringBroken", during(FILTER_BREAKS, 20 * MINUTE)),
            *(("dns", name, "stopped", "defect", "PiholeDown", during(PIHOLES_DIE, 10 * MINUTE)) for name in ("ns2", "ns3")),
            ("dns", "all", "several_down", "danger", "PiholesDown", during(PIHOLES_DIE, 10 * MINUTE)),
            ("site", "all", "site_fails", "outage", "SiteUnreachable", down("site", "all")),
            ("site", NORTH, "site_down", "outage", "SiteDown", lambda t: SITE_FAILS <= t < USERS_MOVE),
            ("site", NORTH, "former_site_down", "danger", "SiteDown", lambda t: USERS_MOVE <= t < SITE_RETURNS),
            ("backup", "ledger", "run_failed", "danger", "BackupFailed", during(BACKUP_FAILS, 8 * HOUR))):
        labels = {"service": service, "scope": scope, "who": "", "cause": cause, "is": cause, "cause_level": level, "cause_alert": alert}
        yield "ha_cause_level_info", labels, lambda t, applies=applies: 1 if applies(t) else None


def member_state(member, t):
    if site_down(t, MEMBERS[member]):
        return "unreachable"
    if member == "ada" and within(t, DATABASE_FAILS, 6 * MINUTE):
        return "refused"
    return "primary" if holder(("postgres", "billing"), t) == member else "standby"


def postgres():
    cluster = {"pg_cluster": "billing"}
    for member, site in MEMBERS.items():
        labels = {**cluster, "target_site": site, "member": member}

        def state(t, member=member):
            return member_state(member, t)

        def standby(value, state=state):
            return lambda t: value if state(t) == "standby" else None

        def lag(t, state=state, site=site, member=member):
            if state(t) == "unreachable":
                return t - SITE_FAILS
            if member == "bob" and within(t, STANDBY_FREEZES, 10 * MINUTE):
                return t - STANDBY_FREEZES
            return None if state(t) in ("primary", "refused") else 0.02 if site == NORTH else 0.6

        for name in ("primary", "read_only", "standby", "refused", "timeout", "unreachable", "starting"):
            yield "postgres_ha_member_state", {**labels, "state": name}, lambda t, s=state, n=name: int(s(t) == n)
        yield "postgres_ha_member_up", labels, lambda t, s=state: int(s(t) in ("primary", "standby"))
        yield "postgres_ha_member_writable", labels, lambda t, s=state: (
            None if s(t) == "unreachable" else int(s(t) == "primary"))
        yield "postgres_ha_replication_lag_seconds", labels, lag
        yield "postgres_ha_prospective_loss_seconds", labels, (
            lambda t, s=state, site=site: None if s(t) != "standby" or within(t, DATABASE_FAILS, 80) else
            0.02 if site == NORTH else 0.6 if t < BAD_EVENING else 400)
        yield "postgres_ha_member_diverged", labels, standby(0)
        yield "postgres_ha_patroni_pending_restart", labels, standby(0)
        yield "postgres_ha_max_connections", labels, 100
        yield "postgres_ha_reserved_connections", labels, 3
        yield "postgres_ha_connections", {**labels, "state": "active"}, lambda t, s=state: 30 if s(t) == "primary" else 2
        yield ("postgres_ha_route_sessions_total", {**cluster, "target_site": site, "route": "rw", "member": member},
               lambda t, member=member: held(("postgres", "billing"), member, t) / 5)
    for site, members in ((NORTH, 2), (SOUTH, 1)):
        labels = {**cluster, "target_site": site}
        yield "postgres_ha_expected_members", labels, members
        yield "postgres_ha_patroni_paused", labels, 0
        yield "postgres_ha_patroni_standby_cluster", labels, lambda t, site=site: (
            None if site_down(t, site) else int((site == SOUTH) != (LEADER_MOVES <= t < FAILBACK)))
        yield "postgres_ha_etcd_quorum", labels, 1
        yield "postgres_ha_etcd_leader", {**labels, "endpoint": f"http://{site}-1:2379"}, lambda t, site=site: int(
            not site_down(t, site))
        yield "postgres_ha_patroni_failover_candidates", labels, lambda t, site=site: sum(
            member_state(m, t) == "standby" for m, where in MEMBERS.items() if where == site)
    yield "postgres_ha_writable_members", cluster, lambda t: sum(member_state(m, t) == "primary" for m in MEMBERS)
    yield "postgres_ha_clients_blocked_seconds", cluster, 0
    yield "postgres_ha_replication_lag_objective_seconds", cluster, 10
    yield "postgres_ha_connections_objective_ratio", cluster, 0.9
    for phase, seconds in (("detect", 73), ("elect", 0.5), ("promote", 2.9), ("route", 3.2)):
        yield ("postgres_ha_last_failover_phase_seconds", {**cluster, "phase": phase},
               lambda t, s=seconds: s if t > DATABASE_FAILS + 85 else None)


def redis_up(node, t):
    return not site_down(t, NODES[node]) and not (node == R1 and within(t, REDIS_FAILS, 4 * MINUTE))


def redis():
    name = {"master_name": "sessions"}

    for node in NODES:
        def alive(value, node=node):
            return lambda t: value if redis_up(node, t) else None

        def replica(t, node=node):
            return 0.01 if redis_up(node, t) and holder(("redis", "sessions"), t) != node else None

        yield "redis_sentinel_node_up", {**name, "node": node}, lambda t, node=node: int(redis_up(node, t))
        yield "redis_sentinel_node_is_master", {**name, "node": node}, lambda t, node=node: (
            int(holder(("redis", "sessions"), t) == node) if redis_up(node, t) else None)
        yield "redis_sentinel_replication_lag_seconds", {**name, "node": node}, lambda t, replica=replica: (
            400 if replica(t) and t >= BAD_EVENING else replica(t))
        yield "redis_sentinel_replication_lag_bytes", {**name, "node": node}, replica
        yield "redis_sentinel_replication_link_up", {**name, "node": node}, lambda t, replica=replica: (
            None if replica(t) is None else 1)
        for series in ("aof_write_ok", "aof_enabled", "rdb_ok"):
            yield f"redis_sentinel_persistence_{series}", {"node": node}, alive(1)
        yield "redis_sentinel_node_memory_used_bytes", {"node": node}, alive(2e8)
        yield "redis_sentinel_node_ops_per_second", {"node": node}, alive(400)
        yield "redis_sentinel_node_evicted_keys_total", {"node": node}, lambda t, node=node: t if redis_up(node, t) else None
        yield "redis_sentinel_node_commands_total", {"node": node}, lambda t, node=node: 400 * t if redis_up(node, t) else None
        yield "redis_sentinel_node_connected_clients", {"node": node}, alive(30)
    yield "redis_sentinel_has_rto", name, 1
    yield "redis_sentinel_known_replicas", name, 2
    yield "redis_sentinel_failover_possible", name, lambda t: int(sum(redis_up(node, t) for node in NODES) > 1)
    yield "redis_sentinel_reachable_sentinels", name, lambda t: 2 if site_down(t, NORTH) else 3
    yield "redis_sentinel_eligible_replicas", name, lambda t: sum(redis_up(node, t) for node in NODES) - 1
    yield "redis_sentinel_master_addresses", name, lambda t: 1 if t < BAD_EVENING else 2
    for phase, seconds in (("detect", 3), ("agree", 0.1), ("elect", 0.3), ("promote", 0.6), ("announce", 0.2)):
        yield ("redis_sentinel_last_failover_phase_seconds", {**name, "phase": phase},
               lambda t, s=seconds: s if t > REDIS_FAILS + 9 else None)


def dns():
    def state(pihole, t):
        if pihole != "ns1" and within(t, PIHOLES_DIE, 10 * MINUTE):
            return "stopped"
        return "filtering_broken" if pihole == "ns2" and within(t, FILTER_BREAKS, 20 * MINUTE) else "ok"

    for pihole in PIHOLES:
        labels = {"pihole": pihole}
        for name in ("ok", "filtering_broken", "blocking_off", "upstream_dead", "hung", "stopped"):
            yield "pihole_state", {**labels, "state": name}, lambda t, p=pihole, n=name: int(state(p, t) == n)
        yield "pihole_state_since_timestamp_seconds", labels, lambda t, p=pihole: stamp(max(
            [0] + [at for start, seconds in OUTAGES["dns", p] for at in (start, start + seconds) if at <= t]))
        yield "pihole_probe_duration_seconds", {**labels, "probe": "resolve", "transport": "udp"}, 0.002
        yield "pihole_gravity_last_update_timestamp_seconds", labels, stamp(-2 * DAY)
        yield "pihole_query_frequency", labels, lambda t, p=pihole: None if state(p, t) == "stopped" else 2.4
        yield "pihole_probes_counted_total", labels, lambda t: 0.3 * t
        yield "pihole_probes_blocked_total", labels, lambda t: 0.1 * t
        yield "pihole_queries_observed_total", {**labels, "result": "forwarded"}, lambda t: 2 * t
        yield "pihole_queries_observed_total", {**labels, "result": "blocked"}, lambda t, p=pihole: 0.4 * (
            t - (min(max(t - FILTER_BREAKS, 0), 20 * MINUTE) if p == "ns2" else 0))
    yield "pihole_gravity_age_objective_seconds", {}, 8 * DAY


def backups():
    for backup, hour in (("ledger", 1), ("photos", 2)):
        labels = {"backup": backup}

        def failed(t, backup=backup):
            return backup == "ledger" and BACKUP_FAILS <= t < BACKUP_FAILS + 8 * HOUR

        yield "backup_last_run_success", labels, lambda t, failed=failed: int(not failed(t))
        yield "backup_last_success_timestamp_seconds", labels, stamp(hour * HOUR)
        yield "backup_deadline_timestamp_seconds", labels, stamp((hour + 25) * HOUR)
        yield "backup_retention_objective_seconds", labels, 14 * DAY
        yield "backup_restorable", labels, 1
        yield "backup_runs_expected", labels, 14
        yield "backup_runs_missed", labels, lambda t, failed=failed: int(failed(t))
        yield "backup_runs_late", labels, 0
        yield "backup_newest_file_bytes", labels, lambda t, failed=failed: 4e8 if failed(t) else 9e9
        yield "backup_last_run_duration_seconds", labels, 840
        for source in ("backup", "wal", "other_site"):
            yield "backup_recovery_point_timestamp_seconds", {**labels, "from": source}, stamp(hour * HOUR)
        yield "backup_copies", {**labels, "place": "vault", "target_site": SOUTH, "state": "late"}, 0
    for drill, rows in (("ledger-restore", 4), ("database-failover", 0), ("site-failover", None)):
        labels = {"drill": drill}
        yield "backup_drill_age_objective_seconds", labels, 35 * DAY
        if rows is None:  # This drill has never run.
            continue
        yield "backup_drill_successes_in_row", labels, rows
        yield "backup_drill_success", labels, int(rows > 0)
        yield "backup_drill_last_success_timestamp_seconds", labels, stamp(-9 * DAY)


def sites():
    for site in (NORTH, SOUTH):
        for check in ("public", "api"):
            labels = {"target_site": site, "check": check}
            yield "site_check_up", labels, lambda t, site=site: int(not site_down(t, site))
            yield "site_check_duration_seconds", labels, lambda t, site=site: 10 if site_down(t, site) else 0.05
            for phase, seconds in (("resolve", 0.001), ("connect", 0.004), ("tls", 0.011), ("wait", 0.03)):
                yield "site_check_phase_seconds", {**labels, "phase": phase}, lambda t, site=site, s=seconds: (
                    None if site_down(t, site) else s)
            yield "site_certificate_expiry_timestamp_seconds", labels, stamp(40 * DAY)
            yield "site_certificate_warning_timestamp_seconds", labels, stamp(26 * DAY)
    for resolver, late in RESOLVERS.items():
        yield ("site_failover_propagation_seconds", {"resolver": resolver},
               lambda t, late=late: late if t > USERS_MOVE + late else None)
        for site in (NORTH, SOUTH):
            yield ("site_dns_active", {"record": "shop.example", "resolver": resolver, "target_site": site},
                   lambda t, site=site, late=late: int(holder(("site", "all"), t - late) == site))


def exporters():
    """Yields the metrics that each exporter reports about itself."""
    yield "sentinel_exporter_collector_success", {"collector": "server", "target": "south-1"}, 1
    yield "sentinel_exporter_collector_success", {"collector": "server", "target": "north-1"}, lambda t: int(not site_down(t, NORTH))
    yield "sentinel_exporter_collector_last_success_timestamp_seconds", {"collector": "server", "target": "north-1"}, stamp(SITE_FAILS)
    yield "sentinel_exporter_time_seconds", {}, stamp
    yield "sentinel_exporter_config_last_reload_successful", {}, 1
    yield "sentinel_exporter_state_directory_writable", {}, 1
    yield "process_resident_memory_bytes", {}, 9e6
    yield "sentinel_exporter_build_info", {"version": "1"}, 1


def month():
    """Yields the series that alerts/month.yml records. The day is the first of its month."""
    yield "month:target_ratio", {}, 0.999
    for service, scope in (("site", "all"), ("dns", "all"), ("postgres", "billing"), ("redis", "sessions")):
        def down(t, key=(service, scope), planned=False):
            return sum(min(max(t - start, 0), seconds) for start, seconds in OUTAGES[key] if (start == FAILBACK) == planned)

        labels = {"service": service, "scope": scope}
        yield "month:seconds", {**labels, "is": "down"}, down
        yield "month:seconds", {**labels, "is": "planned"}, lambda t, down=down: down(t, planned=True)
        yield "month:seconds", {**labels, "is": "watched"}, lambda t: t - HOUR
        yield "month:budget_seconds", labels, lambda t, down=down: 31 * 86.4 - down(t)


def standard_series():
    """Yields PostgreSQL series as /probe serves them, and Redis series as redis_exporter does, without a master label."""
    for member, site in MEMBERS.items():
        labels = {"job": "postgres", "instance": f"billing/{member}", "pg_cluster": "billing", "datname": "app"}
        for name, rate in (("xact_commit", 50), ("xact_rollback", 1), ("blks_hit", 9900), ("blks_read", 100)):
            yield f"pg_stat_database_{name}", labels, lambda t, site=site, rate=rate: None if site_down(t, site) else rate * t
        yield "pg_database_size_bytes", labels, lambda t, site=site: None if site_down(t, site) else 9e9
    for node, site in NODES.items():
        labels = {"job": "redis", "instance": node}
        for name, rate in (("commands_processed", 400), ("keyspace_hits", 180), ("keyspace_misses", 20)):
            yield f"redis_{name}_total", labels, lambda t, site=site, rate=rate: None if site_down(t, site) else rate * t
        yield "redis_connected_clients", labels, lambda t, site=site: None if site_down(t, site) else 30


def machines():
    """Yields the series of Prometheus, its alerts and node_exporter, which need no further job or instance label."""
    for site in (NORTH, SOUTH):
        def alive(value, site=site):
            return lambda t: None if site_down(t, site) else value
        instance = {"instance": f"{site}-db:9100", "job": "node"}
        disk = {**instance, "device": "/dev/vda1", "fstype": "ext4", "mountpoint": "/"}
        yield "node_filesystem_avail_bytes", disk, alive(4e10)
        yield "node_filesystem_size_bytes", disk, alive(1e11)
        yield "node_memory_MemAvailable_bytes", instance, alive(3e9)
        yield "node_memory_MemTotal_bytes", instance, alive(8e9)
        yield "prometheus_build_info", {"instance": f"{site}-mon:9090", "job": "prometheus", "version": "2.42.0"}, alive(1)
    yield from standard_series()
    yield "sentinel:links", {"runbooks": "http://docs.example/", "dashboards": "http://grafana.example"}, 1
    yield from month()
    billing = {"pg_cluster": "billing", "component": "postgres"}
    for alert, priority, start, seconds, about in (
            ("PostgresNoFailoverCandidate", "P1 pending", DATABASE_FAILS + 95, 120, {**billing, "target_site": NORTH}),
            ("PostgresNoFailoverCandidate", "P1", DATABASE_FAILS + 215, 145, {**billing, "target_site": NORTH}),
            ("PostgresNoExporter", "P1", EXPORTERS_DIE + 90, 510, {"component": "postgres"}),
            ("PiholeNoExporter", "P1", EXPORTERS_DIE + 90, 510, {"component": "dns"}),
            ("SiteDown", "P0", SITE_FAILS + 30, 49 * MINUTE, {"target_site": NORTH, "component": "site"}),
            ("PostgresNoLeader", "P0", SITE_FAILS + 60, 190, billing),
            ("PiholeFilteringBroken", "P1", FILTER_BREAKS + 90, 19 * MINUTE, {"pihole": "ns2", "component": "dns"}),
            ("PiholesDown", "P1", PIHOLES_DIE + 90, 9 * MINUTE, {"component": "dns"}),
            ("PostgresReplicationLag", "P1", STANDBY_FREEZES + 100, 9 * MINUTE,
             {"pg_cluster": "billing", "member": "bob", "target_site": NORTH, "component": "postgres"}),
            ("BackupFailed", "P1", BACKUP_FAILS, 8 * HOUR, {"backup": "ledger", "component": "backup"})):
        priority, _, state = priority.partition(" ")
        labels = {"alertname": alert, "priority": priority, "severity": "critical", **about}
        yield "ALERTS", {**labels, "alertstate": state or "firing"}, lambda t, s=start, d=seconds: 1 if within(t, s, d) else None
        yield "ALERTS_FOR_STATE", labels, lambda t, s=start, d=seconds: stamp(s) if within(t, s, d) else None


BASE = 1_767_225_600  # The scenario's day begins at this Unix time, which is a multiple of a day.


def stamp(t):
    return None if t is None else BASE + t


def job_of(name, labels):
    if "service" in labels:
        return JOB_OF_SERVICE[labels["service"]]
    return next(job for prefix, job in JOB_OF.items() if name.startswith(prefix))


def golden_pages():
    """Yields every sample of the golden pages as (job, name, labels as text, value)."""
    for page in sorted(ROOT.glob("tests/exporters/*/golden.prom")):
        for name, labels, value in re.findall(r"^([a-z]\w*)(?:\{(.*)\})? (\S+)$", page.read_text(), re.M):
            yield page.parent.name, name, labels, value


@functools.cache
def label_names():
    """Returns the label names of each metric according to the golden pages."""
    names = {}
    for _, name, labels, _ in golden_pages():
        names.setdefault(name, set(re.findall(r'(\w+)="', labels)))
    return names


def told(watchers):
    """Yields all series as (name, labels, value), as reported by the exporters of each site in `watchers`."""
    known, allowed = known_metrics(), label_names()
    for source in (services, plugs, causes, postgres, redis, dns, backups, sites):
        for name, labels, value in source():
            if name not in known or allowed.get(name, set(labels)) != set(labels):
                raise ValueError(f"the story tells {name}{sorted(labels)}; on the real page: {sorted(allowed.get(name, []))}")
            yield from seen_by(watchers, job_of(name, labels), name, labels, value)
    for job in PORTS:
        for name, labels, value in exporters():
            yield from seen_by(watchers, job, name, labels, value)
        for site in watchers:
            yield "up", {"job": job, "instance": f"{site}-mon:{PORTS[job]}"}, lambda t, site=site, job=job: (
                int(alive(site, job, t)))
    yield from machines()


def alive(site, job, t):
    return not site_down(t, site) and not (
        job in ("pihole", "postgres-ha") and within(t, EXPORTERS_DIE, 10 * MINUTE))


def seen_by(watchers, job, name, labels, value):
    for site in watchers:
        own = {**labels, "job": job, "instance": f"{site}-mon:{PORTS[job]}"}

        def seen(t, site=site):
            return (value(t) if callable(value) else value) if alive(site, job, t) else None
        yield name, own, seen
