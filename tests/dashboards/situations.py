"""Short situations that the scenario's day lacks. Each is the healthy noon of that day with some series changed.

Times and timestamps are in seconds relative to the moment at which the dashboards are opened, which is 12:10:00.
"""
import re

import scenario
from scenario import DAY, HOUR, NORTH, R1, R2, R3, SOUTH

NOON = scenario.NOON + 18 * scenario.MINUTE
MOMENTS = range(-1200, 1, 15)
BILLING = {"service": "postgres", "scope": "billing"}
SESSIONS = {"service": "redis", "scope": "sessions"}
USERS, ALL_DNS = {"service": "site", "scope": "all"}, {"service": "dns", "scope": "all"}
WRITE_PORT = {"service": "postgres_rw", "scope": "billing"}
REDIS_ROUTE, DNS_ROUTE = {"service": "redis_rw", "scope": "sessions"}, {"service": "dns_route", "scope": "vip"}


def is_timestamp(name):
    return "_timestamp_" in name or name == "ALERTS_FOR_STATE"


def at(value, t):
    return value(t) if callable(value) else value


class Situation:
    """The series of one set of exporters, which are scraped when `scraped(t)` is true."""

    def __init__(self, site=SOUTH, scraped=lambda t: t % 60 == 0, **labels):
        self.site, self.scraped, self.labels = site, scraped, labels
        self.series = [(name, own, self._healthy(name, value)) for name, own, value in scenario.told((site,))]

    @staticmethod
    def _healthy(name, value):
        origin = scenario.BASE + NOON if is_timestamp(name) else 0
        return lambda t: None if (now := at(value, NOON + t)) is None else now - origin

    def set(self, name, value, **labels):
        """Changes the series of that name that have these labels. None removes them."""
        found = [index for index, (other, own, _) in enumerate(self.series) if other == name and labels.items() <= own.items()]
        assert found, (name, labels)
        for index in found:
            self.series[index] = (*self.series[index][:2], value)

    def add(self, name, value, **labels):
        job = labels.get("job") or scenario.job_of(name, labels)
        self.series.append((name, {"job": job, "instance": f"{self.site}-mon:{scenario.PORTS.get(job, 1)}"} | labels, value))

    def alert(self, name, priority, component, since=None, **labels):
        labels |= {"alertname": name, "priority": priority, "component": component}
        self.series.append(("ALERTS", labels | {"alertstate": "firing"}, 1))
        if since is not None:
            self.series.append(("ALERTS_FOR_STATE", labels, since))

    def cause(self, name, level, alert, **service):
        self.add("ha_cause_level_info", 1, cause=name, cause_level=level, cause_alert=alert, **service)

    def down(self, seconds, **service):
        """The service has been down for so long."""
        self.set("ha_service_up", lambda t: int(t < -seconds), **service)
        for name in ("ha_open_outage_seconds", "ha_unavailable_seconds_total"):
            self.set(name, lambda t, name=name: t + seconds if t >= -seconds else None if "open" in name else 0, **service)

    def state(self, name, state, **labels):
        self.set(name, 0, **labels)
        self.set(name, 1, state=state, **labels)

    def outage(self, start, seconds, **service):
        end = start + seconds
        self.set("ha_service_up", lambda t: int(not start <= t < end), **service)
        self.set("ha_unavailable_seconds_total", lambda t: min(max(t - start, 0), seconds), **service)
        for name, value in (("start_timestamp_seconds", start), ("end_timestamp_seconds", end), ("seconds", seconds),
                            ("high_seconds", seconds + 1)):
            self.set(f"ha_last_outage_{name}", lambda t, value=value: value if t >= end else None, **service)

    def change(self, seq, time, old, new, outage, kind="failover", since=-DAY, until=DAY):
        """Adds a change of PostgreSQL's leader, which has the number `seq` from `since` to `until`."""
        for name, value, labels in (("ha_change_timestamp_seconds", time, {"from": old, "to": new, "kind": kind}),
                                    ("ha_change_outage_seconds", outage, {}), ("ha_change_lost_seconds", outage / 10, {})):
            self.add(name, lambda t, value=value: value if since <= t < until else None, **BILLING, seq=str(seq), **labels)

    def stop(self, job, time):
        self.series = [(name, labels, (lambda t, value=value: at(value, t) if t < time else None) if labels.get("job") == job else value)
                       for name, labels, value in self.series]

    def keep(self, condition):
        self.series = [(name, labels, value) for name, labels, value in self.series if condition(name, labels)]

    def samples(self, wanted, now):
        for name, labels, value in self.series:
            def sample(t, value=value, origin=now if is_timestamp(name) else 0):
                return None if not self.scraped(t) or (found := at(value, t)) is None else found + origin
            is_shared = name in ("sentinel:links", "month:target_ratio") or name.startswith(("node_", "prometheus_"))
            if name in wanted:
                yield name, labels if is_shared else labels | self.labels, sample


def split_brain():
    one = Situation()
    one.set("ha_active", 1, holder="bob")
    one.state("postgres_ha_member_state", "primary", member="bob")
    one.set("postgres_ha_member_diverged", 1, member="bob")
    one.set("postgres_ha_writable_members", 2)
    one.set("ha_active", 1, holder=R2)
    one.set("redis_sentinel_node_is_master", 1, node=R2)
    one.set("redis_sentinel_master_addresses", 2)
    one.cause("two_leaders", "outage", "PostgresSplitBrain", **BILLING)
    one.cause("second_master", "outage", "RedisSplitBrain", **SESSIONS)
    return [one]


def old_failovers():
    one = Situation()
    one.change(0, -2 * HOUR, "bob", "ada", 20, "switchover")
    one.change(1, -3 * DAY, "cleo", "bob", 41)
    one.change(2, -9 * DAY, "ada", "cleo", 95)
    return [one]


def fresh_failover():
    """bob took over 20 s ago. The north exporter was last scraped before that, and the south one has renumbered a change."""
    south, north = Situation(), Situation(NORTH, lambda t: t % 60 == 15)
    south.set("ha_active", lambda t: int(t < -20), holder="ada")
    south.set("ha_active", lambda t: int(t >= -20), holder="bob")
    south.set("ha_last_failover_timestamp_seconds", lambda t: -20 if t >= -20 else -HOUR, **BILLING)
    south.change(0, -HOUR, "cleo", "ada", 9, until=-20)
    south.change(1, -HOUR, "cleo", "ada", 9, since=-20)
    south.change(0, -20, "ada", "bob", 2, since=-20)
    return [south, north]


def phases_of_two_failovers():
    one = Situation()
    one.set("ha_last_failover_timestamp_seconds", lambda t: -600 if t >= -600 else -HOUR, **BILLING)
    one.set("postgres_ha_last_failover_phase_seconds", lambda t: 5 if t >= -600 else 50)
    one.set("postgres_ha_last_failover_phase_seconds", lambda t: None if t >= -600 else 50, phase="route")
    return [one]


def brief_outages(*exporters):
    """PostgreSQL is down for 2 s between two scrapes, and Redis for 45 s."""
    for error, one in enumerate(exporters):
        one.outage(-607 + error / 4, 2, **BILLING)
        one.outage(-430 + error / 4, 45, **SESSIONS)
    return list(exporters)


def broken_link():
    """For five minutes, the north exporter reaches neither database. PostgreSQL is unaffected, and Redis fails over in 8 s."""
    south, north = Situation(), Situation(NORTH)
    north.outage(-700, 300, **BILLING)
    north.outage(-700, 300, **SESSIONS)
    south.outage(-700, 8, **SESSIONS)
    return [south, north]


def lost_after_link():
    """Both databases are out of reach for five minutes. PostgreSQL's site is lost for the last 45 s, and its standby promoted."""
    one = Situation()
    one.alert("SiteLinkDown", "P1", "site", target_site=NORTH)
    for service, seconds in ((BILLING, 45), (SESSIONS, 0)):
        one.outage(-700, 300, **service)
        one.series.append(("month:down_seconds", service, lambda t, seconds=seconds: seconds * (t >= -400)))
    one.set("ha_last_failover_timestamp_seconds", -400, **BILLING)
    one.add("ha_last_failover_lost_high_seconds", 300, **BILLING)
    return [one]


def absent_witness():
    """The north exporters fail together with both databases. That of PostgreSQL returns only after the outage, and that of
    Redis in time to see its last four minutes."""
    south, north = Situation(), Situation(NORTH, lambda t: t % 60 == 0 and not -900 <= t < -540)
    south.outage(-900, 350, **BILLING)
    south.outage(-900, 600, **SESSIONS)
    north.outage(-540, 240, **SESSIONS)
    north.set("ha_last_outage_high_seconds", None, **SESSIONS)
    return [south, north]


def failed_routes(*routes, resolves=0):
    """All servers are up, but these addresses that clients use have failed for two minutes."""
    one = Situation()
    one.add("pihole_route_dns_up", resolves, route="vip")
    for route in routes:
        one.add("ha_look_interval_seconds", 1, **route)
        one.add("ha_service_up", lambda t: int(t < -120), **route)
        one.add("ha_open_outage_seconds", lambda t: t + 120 if t >= -120 else None, **route)
    one.add("ha_change_timestamp_seconds", -HOUR, **DNS_ROUTE, seq="0", kind="failover", to="ns2", **{"from": "ns1"})
    return [one]


def early_outages():
    """Four services have been down for a minute, and no alert has fired yet."""
    one = Situation()
    for service in (WRITE_PORT, SESSIONS, USERS, ALL_DNS):
        one.down(60, **service)
    return [one]


def sent_to_standby():
    """Every site is up, but DNS has just sent the users to the one whose database awaits its promotion."""
    one = Situation()
    one.cause("awaits_promotion", "note", "", service="site", scope=SOUTH)
    one.cause("sent_to_standby", "outage", "SiteUnreachable", **USERS)
    return [one]


def blind_peer():
    """The north exporter may not log in to PostgreSQL. Only the south one sees that clients are blocked."""
    south, north = Situation(), Situation(NORTH)
    south.cause("application", "outage", "PostgresClientsBlocked", **BILLING)
    north.set("ha_service_up", None, **BILLING)
    north.cause("denied", "danger", "PostgresNobodyLooking", **BILLING)
    return [south, north]


def rebooted_witness():
    """The north exporter reboots together with the leader of PostgreSQL, and sees nothing of its outage of a minute."""
    south, north = Situation(scraped=lambda t: True), Situation(NORTH, lambda t: not -615 <= t < -525)
    south.outage(-610, 60, **BILLING)
    return [south, north]


def two_outages_in_a_step():
    """PostgreSQL is down for 40 s, and half a minute later for 5 s."""
    one = Situation(scraped=lambda t: True)
    one.outage(-590, 40, **BILLING)
    one.set("ha_unavailable_seconds_total", lambda t: min(max(t + 590, 0), 40) + min(max(t + 520, 0), 5), **BILLING)
    for name, first, second in (("end_timestamp_seconds", -550, -515), ("seconds", 40, 5)):
        one.set(f"ha_last_outage_{name}", lambda t, a=first, b=second: b if t >= -515 else a if t >= -550 else None, **BILLING)
    return [one]


def change_without_outage():
    """bob took over without any downtime. The series of the previous change's downtime ends with that."""
    one = Situation()
    one.change(0, -HOUR, "cleo", "ada", 9, until=-600)
    one.change(1, -HOUR, "cleo", "ada", 9, since=-600)
    one.add("ha_change_timestamp_seconds", lambda t: -600 if t >= -600 else None, **BILLING, seq="0", kind="unseen", to="bob", **{"from": "ada"})
    return [one]


def no_rules():
    one = Situation()
    one.set("sentinel:links", None)
    return [one]


def expiring_certificate():
    one = Situation()
    for server, days in (("ada:5432", 3), ("bob:5432", 80), ("cleo:5432", 1.2), ("dan:5432", -2)):
        one.add("sentinel_exporter_certificate_remaining_seconds", days * DAY, job="postgres-ha", tls_server=server)
    one.alert("ServerCertificateExpiring", "P2", "postgres", -300, tls_server="ada:5432")
    return [one]


def with_levels(*others, **levels):
    """One exporter reports a cause of that level for each named service, and no alert has fired yet."""
    one = Situation()
    for service in (BILLING, SESSIONS):
        level = levels[service["service"]]
        one.add("ha_cause_level_info", 1, cause_level=level, cause_alert=service["service"].title() + "Any", **service)
    return [one, *others]


def between_outages(level, *others, **services_by_alert):
    """All services are up at the moment, but one exporter reports that some keep failing."""
    one = Situation()
    one.add("ha_service_up", 1, **REDIS_ROUTE)
    for alert, services in services_by_alert.items():
        for service in services:
            one.add("ha_cause_level_info", 1, cause_level=level, cause_alert=alert, **service)
    return [one, *others]


def often_down(*others):
    return between_outages("outage", *others, SiteOftenDown=[USERS], PiholesOftenDown=[ALL_DNS], PostgresOftenDown=[WRITE_PORT])


def failing_often():
    situations = between_outages("defect", ServiceFailsOften=[USERS, ALL_DNS, WRITE_PORT, REDIS_ROUTE])
    situations[0].alert("ServiceFailsOften", "P2", "dns", -300, scope="all", pihole="all")
    return situations


def same_addresses():
    """A dead Redis node of another site has the private address of this site's master."""
    one = Situation()
    one.add("redis_sentinel_node_up", 0, instance="other:1", master_name="jobs", node=R1)
    return [one]


def dead_exporter():
    """Only production's exporter is gone, and no alert has fired yet."""
    production = Situation(namespace="production")
    production.stop("postgres-ha", -100)
    return [production, Situation(namespace="staging")]


def environments():
    production, staging, unlabelled = Situation(namespace="production"), Situation(namespace="staging", team="qa"), Situation()
    production.stop("postgres-ha", -400)
    production.set("ha_service_up", 0, **SESSIONS)
    production.set("ha_active", 0, **SESSIONS)
    production.state("pihole_state", "stopped", pihole="ns1")
    production.set("backup_last_run_success", 0, backup="ledger")
    production.set("backup_drill_success", 0, drill="ledger-restore")
    production.set("site_certificate_expiry_timestamp_seconds", 2 * DAY, target_site=NORTH, check="api")
    production.set("site_certificate_warning_timestamp_seconds", -12 * DAY, target_site=NORTH, check="api")
    staging.add("backup_last_run_success", 0, job="node", backup="of-a-script")
    unlabelled.set("ha_active", 0, holder="ada")
    unlabelled.set("ha_active", 1, holder="bob")
    return [production, staging, unlabelled]


def same_names():
    """The Redis master is called like the PostgreSQL cluster, and would not survive the loss of its site."""
    one = Situation()
    for after in ("by_hand", "down"):
        one.set("ha_without", 1 if after == "down" else None, **SESSIONS, gone=NORTH, after=after)
    one.series = [(name, labels | {"scope": "billing"} if SESSIONS.items() <= labels.items() else labels, value)
                  for name, labels, value in one.series]
    return [one]


def namesakes(fingerprint):
    """Everything has failed for the north exporters. Their targets are those of the south ones if the fingerprint is SOUTH."""
    south, north = Situation(), Situation(NORTH)
    for one, own in ((south, SOUTH), (north, fingerprint)):
        for scope, pihole in (("all", ""), ("ns1", "ns1")):
            one.add("pihole_target_info", 1, scope=scope, pihole=pihole, fingerprint=own)
        one.add("site_target_info", 1, scope="north/api", target_site=NORTH, check="api", fingerprint=own)
    north.outage(-900, 300, **ALL_DNS)
    north.down(120, service="dns", scope="ns1")
    north.set("pihole_gravity_last_update_timestamp_seconds", -10 * DAY, pihole="ns1")
    north.set("site_check_up", 0, target_site=NORTH, check="api")
    north.set("backup_last_run_success", 0, backup="ledger")
    north.set("backup_drill_success", 0, drill="ledger-restore")
    north.set("backup_drill_last_success_timestamp_seconds", None, drill="ledger-restore")
    for name in ("last_success", "deadline", "recovery_point"):
        north.set(f"backup_{name}_timestamp_seconds", -2 * DAY, backup="ledger")
    north.set("backup_restorable", 0, backup="photos")
    north.set("backup_recovery_point_timestamp_seconds", None, backup="photos")
    return [south, north]


def dns_down_beside(fingerprint):
    south, north = namesakes(fingerprint)
    north.down(120, **ALL_DNS)
    return [south, north]


def unequal_namesakes():
    """The DNS of both has failed, at different times. The north exporter's ledger has neither WAL nor a copy."""
    south, north = dns_down_beside(NORTH)
    south.down(600, **ALL_DNS)
    for source in ("wal", "other_site"):
        north.set("backup_recovery_point_timestamp_seconds", None, backup="ledger", **{"from": source})
    return [south, north]


def replaced_exporter():
    """The new exporter has stopped, too, long after the old one."""
    old, new = Situation(NORTH), Situation()
    old.set("backup_deadline_timestamp_seconds", -HOUR)
    old.stop("backup-status", -1100)
    new.stop("backup-status", -400)
    return [old, new]


def own_settings():
    """A second cluster has objectives of its own, and a check has its own objective and labels."""
    one = Situation(namespace="production")
    for name, value in (("replication_lag_seconds", 60), ("replication_lag_objective_seconds", 300), ("connections_objective_ratio", 1)):
        one.add(f"postgres_ha_{name}", value, pg_cluster="reports")
    one.set("site_certificate_warning_timestamp_seconds", -DAY, target_site=NORTH, check="api")
    labelled = Situation(namespace="staging", exporter_namespace="production", labels_from="check")
    labelled.keep(lambda name, labels: False)
    labelled.alert("SiteCheckDown", "P1", "site", -300, check="api")
    labelled.series.append(("ALERTS", labelled.series[0][1] | {"alertstate": "pending", "check": "wiki"}, 1))
    return [one, labelled]


def many_clusters():
    """Cluster c1 failed first, but has two leaders. c6 failed last, and the exporter of c7 has stopped."""
    one = Situation()
    for number in range(1, 7):
        cluster = {"service": "postgres", "scope": f"c{number}"}
        for name, value in (("ha_look_interval_seconds", 1), ("ha_service_up", 1), ("ha_split_brain", int(number == 1)),
                            ("ha_last_outage_end_timestamp_seconds", -DAY + number)):
            one.add(name, value, **cluster)
        one.add("ha_active", 1, **cluster, holder="a")
        one.add("ha_active", int(number == 1), **cluster, holder="b")
    for name in ("ha_look_interval_seconds", "ha_service_up"):
        one.add(name, lambda t: 1 if t < -600 else None, service="postgres", scope="c7")
    return [one]


def small_faults():
    one = Situation()
    one.alert("BackupCopiesLate", "P2", "backup", -300, backup="photos")
    one.alert("RedisRtoMissed", "P2", "redis", **SESSIONS)
    one.alert("CheckoutErrorRateHigh", "P1", "shop", -300)
    one.alert("RedisCacheMissRateHigh", "P0", "redis", -300, severity="critical")
    one.alert("SiteDown", "P0", "shop", -300)
    one.set("postgres_ha_etcd_quorum", 0, target_site=NORTH)
    one.set("postgres_ha_etcd_leader", lambda t: int(t // 300 % 2))
    one.set("postgres_ha_connections", 97, member="ada")
    one.set("postgres_ha_member_state", 0, member="cleo")
    one.add("postgres_ha_member_state", 1, pg_cluster="billing", target_site=SOUTH, member="cleo", state="full")
    one.set("redis_sentinel_eligible_replicas", 0)
    one.set("redis_sentinel_replication_link_up", 0, node=R2)
    one.set("redis_sentinel_replication_lag_bytes", 2048, node=R3)
    one.set("redis_sentinel_persistence_rdb_ok", 0, node=R1)
    one.set("redis_keyspace_hits_total", 0, instance=R3)
    one.set("redis_keyspace_misses_total", 0, instance=R3)
    one.set("pihole_gravity_last_update_timestamp_seconds", -10 * DAY, pihole="ns3")
    one.set("site_check_up", 0, target_site=NORTH, check="api")
    one.set("site_check_phase_seconds", 2, target_site=NORTH, check="api", phase="wait")
    one.set("site_certificate_expiry_timestamp_seconds", 2 * DAY, target_site=NORTH, check="api")
    one.set("site_certificate_warning_timestamp_seconds", -12 * DAY, target_site=NORTH, check="api")
    one.set("backup_deadline_timestamp_seconds", -HOUR, backup="photos")
    one.set("backup_recovery_point_timestamp_seconds", None, backup="photos")
    one.set("backup_copies", None, backup="photos")
    one.set("backup_recovery_point_timestamp_seconds", -60, backup="ledger", **{"from": "wal"})
    one.set("backup_copies", 1, backup="ledger")
    one.set("month:budget_seconds", -60, **BILLING)
    one.set("sentinel_exporter_config_last_reload_successful", 0, job="pihole")
    one.set("sentinel_exporter_state_directory_writable", 0, job="site-probe")
    one.add("sentinel_exporter_collector_success", 0, job="pihole", collector="api", target="never")
    one.set("node_filesystem_avail_bytes", 1e10, instance="north-db:9100")
    return [one]


def hidden_faults():
    """Every server is up, but clients wait and successors differ. Two exporters report that, and a third has died."""
    exporters = [Situation(), Situation(NORTH), Situation(namespace="dead")]
    leader = {"pg_cluster": "billing", "target_site": NORTH, "member": "ada"}
    blocker = leader | {"application": "psql", "state": "idle in transaction"}
    pool = {"pg_cluster": "billing", "pgbouncer": "ada:6432", "database": "ledger", "user": "shop"}
    differences = [(BILLING, "bob", "work_mem", "accepted", "4096", "01024"), (BILLING, "cleo", "ssl", "breaking", "on", "off"),
                   (SESSIONS, R2, "version", "unknown", "7.10", "7.0"),
                   ({"service": "dns", "scope": "all"}, "ns2", "dns.listeningMode", "unknown", "ALL", "LOCAL")]
    for one in exporters:
        one.set("postgres_ha_clients_blocked_seconds", 40)
        one.add("ha_service_up", 1, job="postgres-ha", service="postgres_clients", scope="billing")
        one.add("postgres_ha_lock_queue_sessions", 30, **leader)
        one.add("postgres_ha_lock_queue_seconds", 40, **blocker)
        one.add("postgres_ha_lock_blocker_pid", 1234567, **blocker)
        one.add("postgres_ha_pgbouncer_waiting_clients", 12, **pool)
        one.add("postgres_ha_pgbouncer_longest_wait_seconds", 17, **pool)
        for service, successor, setting, effect, active, other in differences:
            one.add("ha_difference_info", 1, **service, successor=successor, setting=setting, effect=effect, active_value=active,
                    successor_value=other)
    for job in ("postgres-ha", "redis-sentinel", "pihole"):
        exporters[-1].stop(job, -100)
    return exporters


def alone(job, service):
    """The quick start: one exporter with its rules, and one server without a standby. All Pi-holes remain."""
    def remains(name, labels):
        needs_more = re.search("etcd|patroni|replication|eligible|reachable|addresses|phase|failover|diverged", name)
        needs_more = needs_more and "objective" not in name
        is_first = all(labels.get(label, first) in (first, R1) for label, first in (("member", "ada"), ("holder", "ada"), ("node", R1)))
        return labels.get("job", job) == job and labels.get("service", service) == service and is_first and not needs_more

    one = Situation(scraped=lambda t: True)
    one.keep(remains)
    if service == "redis":
        one.set("redis_sentinel_has_rto", 0)
    return one


def with_clients(one, blocked_seconds=0):
    """The exporter reports the clients as served while their database is down."""
    clients = {"service": "postgres_clients", "scope": "billing"}
    one.add("ha_look_interval_seconds", 1, job="postgres-ha", **clients)
    one.add("ha_service_up", lambda t: int(not -900 <= t < -900 + blocked_seconds), job="postgres-ha", **clients)
    for kind, seconds in (("down", blocked_seconds), ("planned", 0), ("watched", 1200)):
        one.series.append(("month:seconds", clients | {"is": kind}, seconds))
    one.series.append(("month:budget_seconds", clients, 2678 - blocked_seconds))
    return one


def postgres_restarted(blocked_seconds):
    one = with_clients(alone("postgres-ha", "postgres"), blocked_seconds)
    one.outage(-600, 100, **BILLING)
    one.set("month:seconds", 100, **BILLING, **{"is": "down"})
    return [one]


def redis_restarted():
    one = alone("redis-sentinel", "redis")
    one.outage(-600, 27.314, **SESSIONS)
    return [one]


def dead_servers():
    """Both servers stopped two minutes ago. The exporter of PostgreSQL still has its last count of the sessions."""
    postgres, redis = alone("postgres-ha", "postgres"), alone("redis-sentinel", "redis")
    postgres.set("postgres_ha_member_up", lambda t: int(t < -120))
    for name in ("commands_total", "connected_clients", "ops_per_second"):
        redis.set(f"redis_sentinel_node_{name}", lambda t: 9000 + t if t < -120 else None)
    return [postgres, redis]


def lost_site_in_a_store():
    """The north site's sums ended two minutes ago, and lack a long outage of Redis. DNS has sums, although its state was never known."""
    south, north = Situation(), Situation(NORTH, lambda t: t % 60 == 0 and t <= -120, origin=NORTH)
    north.keep(lambda name, labels: name.startswith("month:"))
    south.set("month:seconds", 2738, **SESSIONS, **{"is": "down"})
    south.set("month:budget_seconds", -60, **SESSIONS)
    for one in (south, north):
        one.set("month:seconds", 0, **ALL_DNS)
    return [south, north]


def unseen_parts():
    """Each of these has nothing to report, which is no good news."""
    one = Situation()
    for name in ("ha_look_interval_seconds", "ha_service_up"):
        one.add(name, lambda t: 1 if t < -600 else None, service="postgres", scope="orders")
    for name in ("backup_drill_success", "backup_drill_age_objective_seconds"):
        one.set(name, lambda t: 1 if t < -120 else None, drill="ledger-restore")
    one.set("backup_drill_last_success_timestamp_seconds", -HOUR, drill="ledger-restore")
    one.set("backup_runs_expected", 0, backup="photos")
    one.set("backup_copies", None, backup="photos")
    one.set("site_failover_propagation_seconds", lambda t: 30 if t >= -60 else 20, resolver="office")
    one.set("site_failover_propagation_seconds", lambda t: 5 if t < -600 else None, resolver="phones")
    return [one]


def late_probes():
    """No client sends a query. The Pi-holes count eight probes one scrape later than their exporter."""
    one = alone("pihole", "dns")
    one.set("pihole_probes_counted_total", lambda t: 8 * (t >= -120))
    one.set("pihole_probes_blocked_total", lambda t: 2 * (t >= -120))
    one.set("pihole_queries_observed_total", lambda t: 6 * (t >= -105), result="forwarded")
    one.set("pihole_queries_observed_total", lambda t: 2 * (t >= -105), result="blocked")
    return [one]


def fractions_of_a_second() -> list[Situation]:
    """PostgreSQL is down for 0.3 s, and Redis for 27.314 s. A backup has just ended."""
    one = Situation()
    for service, seconds in ((BILLING, 0.3), (SESSIONS, 27.314)):
        one.outage(-600, seconds, **service)
        one.set("month:seconds", seconds, **service, **{"is": "down"})
    one.change(0, -600, "ada", "bob", 0.3)
    one.change(1, -2 * DAY, "bob", "ada", 3)
    one.set("backup_last_success_timestamp_seconds", -27.314, backup="ledger")
    return [one]


def rate_limited():
    one = Situation()
    one.set("pihole_state", 0, pihole="ns1")
    one.add("pihole_state", 1, pihole="ns1", state="rate_limited")
    return [one]


SITUATIONS = {
    "no data": list, "split brain": split_brain, "old failovers": old_failovers, "fresh failover": fresh_failover,
    "phases of two failovers": phases_of_two_failovers, "broken link": broken_link, "environments": environments,
    "same names": same_names, "many clusters": many_clusters, "small faults": small_faults, "dead exporter": dead_exporter,
    "absent witness": absent_witness, "expiring certificate": expiring_certificate, "hidden faults": hidden_faults,
    "dead routes": lambda: failed_routes(REDIS_ROUTE, DNS_ROUTE), "dead DNS route": lambda: failed_routes(DNS_ROUTE),
    "route without blocking": lambda: failed_routes(DNS_ROUTE, resolves=1),
    "brief outages": lambda: brief_outages(Situation(scraped=lambda t: True)),
    "brief outages, a scrape a minute": lambda: brief_outages(Situation()),
    "brief outages, two exporters": lambda: brief_outages(Situation(scraped=lambda t: True), Situation(NORTH, lambda t: t % 30 == 0)),
    "outage and danger": lambda: with_levels(postgres="outage", redis="danger"),
    "defect and note": lambda: with_levels(postgres="defect", redis="note"),
    "disputed outage": lambda: with_levels(Situation(NORTH), postgres="outage", redis="danger"),
    "same addresses": same_addresses, "lost after its link": lost_after_link,
    "often down": often_down, "often down, disputed": lambda: often_down(Situation(NORTH)), "failing often": failing_often,
    "routes often down": lambda: between_outages("outage", RedisOftenDown=[REDIS_ROUTE], PiholesOftenDown=[DNS_ROUTE]),
    "early outages": early_outages, "sent to the standby": sent_to_standby, "blind peer": blind_peer, "rebooted witness": rebooted_witness,
    "two outages in a step": two_outages_in_a_step, "change without outage": change_without_outage, "no rules": no_rules,
    "one PostgreSQL": lambda: [with_clients(alone("postgres-ha", "postgres"))], "one Redis": lambda: [alone("redis-sentinel", "redis")],
    "only Pi-holes": lambda: [alone("pihole", "dns")], "one PostgreSQL restarted": lambda: postgres_restarted(0),
    "clients were blocked": lambda: postgres_restarted(150), "one Redis restarted": redis_restarted, "dead servers": dead_servers,
    "lost site in a store": lost_site_in_a_store, "unseen parts": unseen_parts, "rate-limited": rate_limited, "late probes": late_probes,
    "fractions of a second": fractions_of_a_second,
    "namesakes": lambda: namesakes(NORTH), "two observers": lambda: namesakes(SOUTH),
    "DNS of a namesake": lambda: dns_down_beside(NORTH), "DNS for one observer": lambda: dns_down_beside(SOUTH),
    "unequal namesakes": unequal_namesakes, "replaced exporter": replaced_exporter, "own settings": own_settings,
}
# The queries look back one day, so the situations lie two days apart.
TIMES = {name: scenario.BASE + (4 + 2 * index) * DAY + 12 * HOUR + 600 for index, name in enumerate(SITUATIONS)}


def samples(name, wanted):
    """Returns the series of a situation. Parts with the same labels become one series, of which the first part wins."""
    parts = {}
    for situation in SITUATIONS[name]():
        for metric, labels, value in situation.samples(wanted, TIMES[name]):
            parts.setdefault((metric, frozenset(labels.items())), []).append(value)
    return [(metric, dict(labels), lambda t, values=values: next((found for value in values if (found := value(t)) is not None), None))
            for (metric, labels), values in parts.items()]
