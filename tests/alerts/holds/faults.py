"""The series of each fault that raises a page with holds, and of each state that holds one back.

In a series, $ is the name of the service, and @ that of its site. Three sites are up at first, and `main` has the users.
"""
from collections.abc import Callable
from typing import NamedTuple, Optional, Union

# A number, None for an absent series, or a function of the time at which the fault began and of the present time.
Value = Union[float, None, Callable[[int, int], Optional[float]]]


class Change(NamedTuple):
    series: str
    healthy: Value
    failed: Value


Fault = list[Change]


def age(began: int, now: int) -> float:
    return now - began


def beginning(began: int, _: int) -> float:
    return began


def clock(_: int, now: int) -> float:
    return now


def counted(began: int, now: int) -> float:
    return 10 * (now - began)


def at_first(first: float, later: float) -> Value:
    return lambda began, now: first if now - began < 240 else later


def always(series: str, value: Value = 1) -> Fault:
    return [Change(series, value, value)]


def becomes(series: str, healthy: Value, failed: Value) -> Fault:
    return [Change(series, healthy, failed)]


def appears(series: str, value: Value = 1) -> Fault:
    return [Change(series, None, value)]


def outage(service: str, scope: str = "$", seconds: Value = age) -> Fault:
    labels = f'{{service="{service}",scope="{scope}"}}'
    return becomes("ha_service_up" + labels, 1, 0) + appears("ha_open_outage_seconds" + labels, seconds)


def short_outage(site: str) -> Fault:
    labels = f'{{service="site",scope="{site}"}}'
    return (becomes("ha_service_up" + labels, 1, at_first(0, 1))
            + appears("ha_open_outage_seconds" + labels, lambda began, now: now - began if now - began < 240 else None))


def cause(service: str, name: str, who: str = "") -> Fault:
    return appears(f'ha_cause_info{{service="{service}",scope="$",cause="{name}",who="{who}"}}')


def declared(service: str, alert: str, scope: str = "$", who: str = "", name: str = "fails") -> Fault:
    return appears(f'ha_cause_level_info{{service="{service}",scope="{scope}",cause="{name}",who="{who}",cause_alert="{alert}"}}')


def often_down(service: str, alert: str, scope: str = "$") -> Fault:
    labels = f'{{service="{service}",scope="{scope}"}}'
    return (becomes("ha_downtime_ratio" + labels, 0, 0.4) + appears("ha_since_last_failure_seconds" + labels, 10)
            + appears("ha_last_outage_seconds" + labels, age) + declared(service, alert, scope))


def unknown(service: str, scope: str = "$") -> Fault:
    labels = f'{{service="{service}",scope="{scope}"}}'
    return always("ha_look_interval_seconds" + labels) + becomes("ha_service_up" + labels, 1, None)


def exporter_down(job: str) -> Fault:
    return becomes(f'up{{job="{job}",instance="@:1"}}', 1, 0)


HEALTHY: Fault = [
    *always("site_down_objective_seconds", 15),
    *always('ha_rto_objective_seconds{service="site",scope="all"}', 300),
    *always('ha_active{service="site",scope="all",holder="main"}'),
    *(change for site in ("old", "new", "main") for change in always(f'ha_service_up{{service="site",scope="{site}"}}')),
    *always('ha_service_up{service="site_path",scope="main"}')]

CLUSTER = 'pg_cluster="$"'
ON_SITE = f'{CLUSTER},target_site="@"'
MEMBER = f'{{{ON_SITE},member="@-1"}}'
SECOND_MEMBER = f'{{{ON_SITE},member="@-2"}}'
ETCD = f'{{{ON_SITE},endpoint="@"}}'
LEADER_UP = always('ha_service_up{service="postgres",scope="$"}')
POSTGRES_RTO = always('ha_rto_objective_seconds{service="postgres",scope="$"}', 120)
NO_LEADER = outage("postgres") + POSTGRES_RTO + becomes("postgres_ha_member_up" + MEMBER, 1, 0)
WRITE_ROUTE_DOWN = LEADER_UP + outage("postgres_rw")
NO_STANDBY = LEADER_UP + always(f"postgres_ha_expected_members{{{ON_SITE}}}") + becomes("postgres_ha_member_up" + MEMBER, 1, 0)
DIVERGED = becomes("postgres_ha_member_diverged" + SECOND_MEMBER, 0, 1) + appears("postgres_ha_member_ahead_bytes" + SECOND_MEMBER)
NO_SESSIONS = always("postgres_ha_member_up" + MEMBER) + becomes("postgres_ha_canary_up" + MEMBER, 1, 0)

MASTER = '{master_name="$"}'
NODE = '{master_name="$",node="$-@"}'
MASTER_UP = always('ha_service_up{service="redis",scope="$"}')
MASTER_ON_SITE = (always('ha_holder_info{service="redis",scope="$",holder="$-@",target_site="@"}')
                  + always('ha_active{service="redis",scope="$",holder="$-@"}')
                  + always('redis_sentinel_deployment_info{master_name="$",deployment="$"}'))
NO_MASTER = outage("redis") + always('ha_rto_objective_seconds{service="redis",scope="$"}', 10) + MASTER_ON_SITE
SENTINELS_DISAGREE = becomes("redis_sentinel_master_addresses" + MASTER, 1, 2)


def errors(error: str, total: Value = counted) -> Fault:
    return (always("redis_sentinel_node_up" + NODE) + MASTER_ON_SITE
            + appears('redis_sentinel_rejections_harmful{master_name="$",node="$-@",kind="clients"}')
            + becomes(f'redis_sentinel_node_errors_total{{node="$-@",error="{error}"}}', 0, total))


def burst(error: str) -> Fault:
    """It is long enough for its alert to begin waiting."""
    return errors(error, lambda began, now: min(counted(began, now), 600))


def pihole_down(number: int) -> Fault:
    return (becomes(f'pihole_dns_up{{pihole="$-{number}"}}', 1, 0) + outage("dns", f"$-{number}")
            + appears(f'pihole_condition{{condition="PiholeDown",pihole="$-{number}"}}'))


PIHOLES_DOWN = pihole_down(1) + pihole_down(2)

SITE_FAILS = outage("site", "@")
RESPONDS_WITH_ERRORS = becomes('site_http_status_code{target_site="@",check="public"}', 200, 503)
USERS_STAY = (becomes('ha_active{service="site",scope="all",holder="@"}', 0, 1)
              + becomes('ha_active{service="site",scope="all",holder="main"}', 1, 0))
USERS_MOVE = (becomes('ha_active{service="site",scope="all",holder="@"}', 0, at_first(1, 0))
              + becomes('ha_active{service="site",scope="all",holder="main"}', 1, at_first(0, 1)))
SERVERS_SILENT = (becomes("postgres_ha_member_up" + MEMBER, 1, 0)
                  + appears(f'postgres_ha_member_state{{{ON_SITE},member="@-1",state="timeout"}}')
                  + always('redis_sentinel_node_site_info{master_name="$",node="$-@",target_site="@"}')
                  + always('redis_sentinel_deployment_info{master_name="$",deployment="$"}')
                  + becomes('site_observer_info{target_site="@",instance="@:5"}', 1, None))
TAKEOVER = SITE_FAILS + USERS_MOVE + SERVERS_SILENT
# SiteDown comes so late that a page which does not wait for it has time to begin.
SLOW_TAKEOVER = TAKEOVER + always("site_down_objective_seconds", 150)
LINK_DOWN = (SERVERS_SILENT + always('site_check_last_success_timestamp_seconds{target_site="@",check="public"}', clock)
             + appears('site_check_failure_info{target_site="@",check="backend",reason="connect_timeout"}'))
LEADER_BEHIND_LINK = LINK_DOWN + cause("postgres", "site_silent", "@")
ALL_SITES_FAIL = [change for site in ("old", "new", "main") for change in outage("site", site)]
NO_CLIENT_SERVED = outage("site_path", "main")
# The exporter and its Prometheus are on `main`.
OWN_NETWORK_DOWN = (becomes('ha_service_up{service="site",scope="@"}', 1, None) + always('site_info{target_site="@"}')
                    + appears('ha_cause_info{service="site",scope="@",cause="own_network_fails"}')
                    + becomes("site_anchor_up", 1, 0))
STANDBY_SILENT = (SITE_FAILS + appears('site_check_failure_info{target_site="@",check="public",reason="unreachable"}')
                  + becomes('site_check_up{target_site="@",check="public"}', 1, 0))

# By the name of the alert or expression.
FAULTS: dict[str, Fault] = {
    "PostgresNoLeader": NO_LEADER,
    "PostgresPromoteByHand": NO_LEADER + cause("postgres", "only_by_hand"),
    "PostgresWriteRouteDown": WRITE_ROUTE_DOWN,
    "PostgresWriteRouteReadOnly": WRITE_ROUTE_DOWN + becomes(
        f'postgres_ha_route_state_seconds_total{{{ON_SITE},route="rw",session="fresh",state="wrong_role"}}', 0, age),
    "PostgresSplitBrain": becomes('ha_split_brain{service="postgres",scope="$"}', 0, 1),
    "PostgresOftenDown": often_down("postgres", "PostgresOftenDown"),
    "PostgresClientsBlocked": becomes(f"postgres_ha_clients_blocked_seconds{{{CLUSTER}}}", 0, age),
    "PostgresReplicationLag": (always("postgres_ha_member_up" + SECOND_MEMBER)
                               + becomes("postgres_ha_replication_lag_seconds" + SECOND_MEMBER, 0, age)
                               + always(f"postgres_ha_replication_lag_objective_seconds{{{CLUSTER}}}", 10)),
    "PostgresNoFailoverCandidate": (always(f"postgres_ha_expected_members{{{ON_SITE}}}", 2) + always("postgres_ha_member_writable" + MEMBER)
                                    + becomes(f"postgres_ha_patroni_failover_candidates{{{ON_SITE}}}", 1, 0)),
    "PostgresSiteWithoutStandby": NO_STANDBY,
    "PostgresRpoAtRisk": (becomes("postgres_ha_prospective_loss_seconds" + MEMBER, 0, age)
                          + always('ha_rpo_objective_seconds{service="postgres",scope="$"}', 30)),
    "PostgresMemberDiverged": DIVERGED,
    "PostgresSessionsRefused": NO_SESSIONS + declared("postgres", "PostgresSessionsRefused", who="@-1"),
    "PostgresHungPostmaster": NO_SESSIONS + always("postgres_ha_canary_session_duration_seconds" + MEMBER),
    "PostgresDcsWithoutQuorum": becomes("postgres_ha_etcd_up" + ETCD, 1, 0),
    "PostgresDcsAlarm": (always("postgres_ha_etcd_up" + ETCD) + becomes("postgres_ha_etcd_healthy" + ETCD, 1, 0)
                         + becomes("postgres_ha_etcd_alarms" + ETCD, 0, 1)),
    "PostgresArchiverFailing": (always("postgres_ha_member_writable" + MEMBER) + always("postgres_ha_archiver_enabled" + MEMBER)
                                + appears("postgres_ha_archiver_last_failure_timestamp_seconds" + MEMBER, clock)
                                + becomes("postgres_ha_archiver_last_success_timestamp_seconds" + MEMBER, clock, beginning)),
    "PostgresNobodyLooking": unknown("postgres"),
    "PostgresSiteNotMonitored": cause("postgres", "site_not_monitored", "site @"),
    "PostgresDataLost": declared("postgres", "PostgresDataLost", name="database_gone"),
    "PostgresNoExporter": exporter_down("postgres-ha"),
    "postgres:behind_link": LEADER_BEHIND_LINK + NO_LEADER,
    "postgres:leader_behind_link": LEADER_BEHIND_LINK,
    "postgres:page_awaited": SLOW_TAKEOVER + NO_LEADER + cause("postgres", "only_by_hand"),
    "postgres:lag_explained": TAKEOVER,
    "postgres:standby_page_pending": NO_STANDBY,
    "postgres:divergence_page_pending": DIVERGED,
    "postgres:member_lost_timestamp_seconds": DIVERGED,
    "postgres:loss_reported": declared("postgres", "PostgresDataLost", name="database_gone"),
    "postgres:outage_page_pending": NO_LEADER + cause("postgres", "shut_down"),

    "RedisNoMaster": NO_MASTER,
    "RedisWriteRouteDown": MASTER_UP + outage("redis_rw"),
    "RedisSplitBrain": becomes('ha_split_brain_seconds_total{service="redis",scope="$"}', 0, age),
    "RedisSentinelsDisagree": SENTINELS_DISAGREE,
    "RedisFailoverNotPossible": becomes("redis_sentinel_failover_possible" + MASTER, 1, 0),
    "RedisReplicationLoop": becomes("redis_sentinel_replication_loop" + MASTER, 0, 1),
    "RedisAofWriteFailing": always("redis_sentinel_node_up" + NODE) + becomes('redis_sentinel_persistence_aof_write_ok{node="$-@"}', 1, 0),
    "RedisWritesRefused": errors("OOM"),
    "RedisReadOnlyErrors": errors("READONLY"),
    "RedisClientsRefused": errors("WRONGPASS"),
    "RedisCanaryFailing": MASTER_UP + becomes("redis_sentinel_canary_unavailable_seconds_total" + MASTER, 0, age),
    "RedisNobodyLooking": unknown("redis"),
    "RedisNoSentinelAnswers": becomes('redis_sentinel_answering_sentinels{deployment="$"}', 3, 0),
    "RedisOftenDown": often_down("redis", "RedisOftenDown"),
    "RedisNoExporter": exporter_down("redis-sentinel"),
    "RedisLostWithSite": TAKEOVER + NO_MASTER,
    "RedisBehindLink": LINK_DOWN,
    "redis:behind_link": LINK_DOWN + NO_MASTER,
    "redis:lost_with_its_site": TAKEOVER + NO_MASTER,
    "redis:page_awaited": SLOW_TAKEOVER + NO_MASTER + always('ha_holder_info{service="redis",scope="$",holder="$-main",target_site="main"}'),
    "redis:site_just_returned": NO_MASTER + short_outage("@"),
    "redis:disagreement_page_pending": SENTINELS_DISAGREE,
    "redis:refusals_have_ended": burst("OOM"),
    "redis:readonly_errors_have_ended": burst("READONLY"),
    "redis:rejections_have_ended": burst("WRONGPASS"),

    "PiholesDown": PIHOLES_DOWN,
    "PiholesOftenDown": often_down("dns", "PiholesOftenDown", "all"),
    "PiholeNobodyLooking": unknown("dns", "$-3"),
    "PiholeNoExporter": exporter_down("pihole"),

    "SiteDown": TAKEOVER,
    "SiteLost": TAKEOVER,
    "SiteFailoverAwaited": TAKEOVER,
    "SiteLinkDown": LINK_DOWN,
    # Only one site is lost, and the others have lost their application.
    "SitesDown": ALL_SITES_FAIL + SERVERS_SILENT + always('postgres_ha_etcd_up{pg_cluster="other",target_site="new"}'),
    "SiteStandbyNotReady": STANDBY_SILENT,
    "SiteUnreachable": NO_CLIENT_SERVED,
    "SiteClientsNotServed": outage("site_path", "$"),
    "SiteAddressDown": becomes('site_address_up{target_site="@",address="@-1"}', 1, 0),
    "SiteRequestsFail": often_down("site", "SiteRequestsFail", "@"),
    "SiteOftenDown": often_down("site", "SiteOftenDown", "all"),
    "SiteFailoverOverdue": (SITE_FAILS + always("site_failover_overdue_objective_seconds", 30)
                            + appears('site_failover_expected_timestamp_seconds{target_site="@"}', beginning)),
    "SiteCheckDown": always('site_check_pages{target_site="@",check="$"}') + becomes('site_check_up{target_site="@",check="$"}', 1, 0),
    "SiteNobodyLooking": unknown("site", "main"),
    "SiteNoExporter": exporter_down("site-probe") + becomes("site_down_objective_seconds", 15, None),
    "site:database_awaited": SITE_FAILS + RESPONDS_WITH_ERRORS + NO_LEADER,
    "site:database_reported": NO_LEADER,
    "site:down_with_all": ALL_SITES_FAIL,
    "site:users_wait_since_timestamp_seconds": SITE_FAILS + USERS_MOVE + NO_LEADER,
    "site:cached_site_down_timestamp_seconds": TAKEOVER + always('site_dns_active{resolver="$",target_site="@"}'),
    "site:returning": (outage("site", "@", lambda began, now: 600 + age(began, now))
                       + appears('site_failover_expected_timestamp_seconds{target_site="@"}', -300)),
    "site:not_serving": SITE_FAILS,
    "site:active_paged": USERS_STAY + appears('ALERTS{alertname="SiteRequestsFail",alertstate="firing",target_site="@"}'),
    "site:database_may_return": NO_LEADER,

    "BackupWalOld": (becomes('backup_wal_newest_timestamp_seconds{backup="$"}', clock, beginning)
                     + always('backup_wal_age_objective_seconds{backup="$"}', 300)),

    "SitesDisagreeOnLeader": [
        *always('ha_active{service="postgres",scope="$",holder="main-1",site="main"}'),
        *always('ha_service_up{service="postgres",scope="$",site="main"}'),
        *becomes('ha_active{service="postgres",scope="$",holder="@-1",site="@"}', 0, 1),
        *always('ha_service_up{service="postgres",scope="$",site="@"}')],
    "SiteMetricsStale": becomes('sentinel_exporter_build_info{site="@"}', 1, None),
    "global:reported_sites": TAKEOVER,

    **{f"{prefix}:cut_off": OWN_NETWORK_DOWN for prefix in ("postgres", "pihole", "site", "backup")},
    **{f"{prefix}:failover_awaited": TAKEOVER + always('ha_rto_objective_seconds{service="site",scope="@"}', 300)
       for prefix in ("postgres", "redis")},
    **{f"{prefix}:all_exporters_out_of_reach": TAKEOVER + exporter_down(job)
       for prefix, job in (("postgres", "postgres-ha"), ("redis", "redis-sentinel"), ("pihole", "pihole"), ("site", "site-probe"))}}

# The faults as `pairs` gives them to a page. A database can hold back only the form of SitesDown in which the sites respond.
OWN_FAULTS = FAULTS | {"SitesDown": ALL_SITES_FAIL + [
    change for site in ("old", "new", "main") for change in appears(f'site_http_status_code{{target_site="{site}",check="public"}}', 503)]}
# A site that lost its users before Prometheus saw it fail is the standby. This one still has them.
SEEN_LATE = OWN_FAULTS | {"SiteDown": SITE_FAILS + USERS_STAY + RESPONDS_WITH_ERRORS}
# A holder that ends by itself must not become a lasting one if it keeps coming back.
RECURRING: dict[str, Fault] = {
    "site:database_may_return": outage("postgres", seconds=lambda began, now: age(began, now) % 120) + POSTGRES_RTO}


def weakness(service: str) -> Fault:
    """The active server has no successor that could replace it."""
    scope = f'service="{service}",scope="$"'
    return (always(f"ha_service_up{{{scope}}}") + always(f'ha_active{{{scope},holder="1"}}')
            + appears(f'ha_without{{{scope},by="part",gone="1",after="down"}}') + appears(f'ha_difference_info{{{scope},effect="breaking"}}'))


PLACE = 'backup="$",place="nas",target_site="@"'
CHECK = '{target_site="@",check="$"}'
# The faults of the tickets with holds. An alert that several exporters have is listed for each.
TICKET_FAULTS: dict[str, Fault] = {
    **{f"ServiceFailsOften ({exporter})": often_down(service, "ServiceFailsOften")
       for exporter, service in (("postgres-ha", "postgres"), ("redis-sentinel", "redis"), ("pihole", "dns"), ("site-probe", "site"))},
    "PostgresWeakened": weakness("postgres"),
    "PostgresStandbyMissing": (LEADER_UP + always(f"postgres_ha_expected_members{{{ON_SITE}}}", 2) + always("postgres_ha_member_up" + MEMBER)
                               + becomes("postgres_ha_member_up" + SECOND_MEMBER, 1, 0)),
    "PostgresLagUnknown": (LEADER_UP + always("postgres_ha_member_up" + MEMBER)
                           + appears(f'postgres_ha_member_state{{{ON_SITE},member="@-1",state="standby"}}')),
    "PostgresRtoMissed": NO_LEADER,
    "RedisWeakened": weakness("redis"),
    "RedisSentinelMissing": always("redis_sentinel_known_sentinels" + MASTER, 3) + becomes("redis_sentinel_reachable_sentinels" + MASTER, 3, 2),
    "RedisReplicaMissing": (MASTER_UP + always("redis_sentinel_known_replicas" + MASTER) + always("redis_sentinel_node_up" + NODE)
                            + becomes("redis_sentinel_replication_link_up" + NODE, 1, 0)),
    **{name: appears(f'redis_sentinel_condition{{condition="{name}",master_name="$",node="$-@"}}')
       for name in ("RedisRdbFailing", "RedisMemoryNearLimit", "RedisClientsNearLimit")},
    "PiholeUpstreamDead": appears('pihole_condition{condition="PiholeUpstreamDead",pihole="$",state="upstream_dead"}'),
    "PiholeFilteringBroken": appears('pihole_condition{condition="PiholeFilteringBroken",pihole="$"}'),
    "PiholeDnsEngineFailed": appears('pihole_blocking_state{pihole="$",state="failure"}'),
    "SiteDependencyDown": becomes("site_check_up" + CHECK, 1, 0),
    "SiteCheckFailsOften": becomes("site_check_failure_low_ratio" + CHECK, 0, 0.2) + often_down("site_check", "SiteCheckFailsOften", "@/$"),
    "SiteVpnDown": becomes('site_wireguard_up{peer="@"}', 1, 0) + becomes('site_wireguard_handshake_timestamp_seconds{peer="@"}', clock, beginning),
    "SiteAnchorDown": appears('site_condition{condition="SiteAnchorDown",anchor="@"}'),
    "BackupCopiesLate": appears(f'backup_condition{{{PLACE},condition="BackupCopiesLate"}}'),
    "BackupPlaceUnreadable": appears(f'backup_condition{{{PLACE},condition="BackupPlaceUnreadable"}}'),
    "BackupNoExporter": exporter_down("backup-status"),
    "backup:all_exporters_out_of_reach": TAKEOVER + exporter_down("backup-status"),
    "MonthBudgetBurning": outage("redis") + becomes(
        'ha_unavailable_seconds_total{service="redis",scope="$"}', 0, lambda began, now: 100 * age(began, now)),
    "month:redis_lost_with_site": TAKEOVER + NO_MASTER}
