"""The load of each server.

The series of postgres_exporter and redis_exporter come from /probe or from those exporters themselves. The latter have no label
for the cluster or master, so the matchers also accept series without one. The other graphs need only the suite's own job.
"""
from __future__ import annotations

from grafana import Json, Query, graph
from layout import PIHOLE_EXPORTER, POSTGRES_HA, REDIS_SENTINEL, needing
from queries import CLUSTER, MASTER, fresh, once, rate_in_graph
from shared import TO_COMPONENTS

POSTGRES = 'pg_cluster=~"$scope|", datname!~"template0|template1"'
REDIS = 'master_name=~"$scope|", server_type!="sentinel"'
NEEDS_JOB = "needs a scrape job for /discovery"
MEMBER = "pg_cluster, target_site, member"
STEPS = 180


def _postgres_total(series: str) -> str:
    """The sum over the databases of each server. Two exporters that report the same server count once."""
    return f"sum by (instance) (max by (instance, datname) ({series}))"


def _postgres_rate(counter: str) -> str:
    return _postgres_total(rate_in_graph(f"pg_stat_database_{counter}{{{POSTGRES}}}"))


def _redis_rate(counter: str) -> str:
    return f"max by (instance) ({rate_in_graph(f'redis_{counter}_total{{{REDIS}}}')})"


def _hit_ratio(hits: str, misses: str) -> str:
    """An idle server has no ratio."""
    return f"{hits} / ({hits} + {misses} > 0)"


def _graph(title: str, about: str, expr: str, unit: str, largest: float | None = None, nothing: str = NEEDS_JOB) -> Json:
    return graph(title, about, (8, 7), [Query(expr, "{{instance}}")], unit, nothing, largest=largest, steps=STEPS)


def sessions() -> str:
    """Returns the client sessions of each member by their state. A member that is down has none, whatever it last reported."""
    current = f"{fresh(f'postgres_ha_connections{{{CLUSTER}}}')} and ignoring (state) postgres_ha_member_up == 1"
    return f"max by ({MEMBER}, state) ({current})"


def by_redis_node(values: str) -> str:
    """Nodes of two sites may have the same private address. Each gets the master's name that its own exporter reports."""
    return f"max by (master_name, node) ((redis_sentinel_node_up{{{MASTER}}} * 0) + on (job, instance, node) group_left () {values})"


def dns_load(links: list[Json] | None = None) -> list[Json]:
    return needing(PIHOLE_EXPORTER, graph(
        "DNS load", """The queries per second that each Pi-hole reports, including the exporter's probes. If one gets far fewer
        than the others, check which DNS servers your router announces.""", (8, 7),
        [Query(once(fresh("pihole_query_frequency"), "pihole"), "{{pihole}}")], "reqps", "needs the Pi-hole's API", links=links, steps=STEPS))


def load_of_services() -> list[Json]:
    """These are gauges, because a rate reads every sample of the range, and HA Overview must stay cheap."""
    commands = by_redis_node(fresh("redis_sentinel_node_ops_per_second"))
    return [
        *needing(POSTGRES_HA, graph(
            "PostgreSQL load", """The client sessions of each cluster. If the number keeps growing, find the application that
            opens them, and see Component Health for the limit.""", (8, 7),
            [Query(f"sum by (pg_cluster) ({sessions()})", "{{pg_cluster}} sessions")], "none", "no server responds",
            links=[TO_COMPONENTS], steps=STEPS)),
        *needing(REDIS_SENTINEL, graph(
            "Redis load", """The commands per second on the busiest node of each master, at the moment of each poll. See
            Component Health for the average of each node.""", (8, 7), [Query(f"max by (master_name) ({commands})", "{{master_name}}")], "ops",
            "no server responds", links=[TO_COMPONENTS], steps=STEPS)),
        *dns_load([TO_COMPONENTS]),
    ]


def redis_load() -> list[Json]:
    def or_own(usual: str, own: str) -> str:
        """Without a job for the usual series, the exporter's own take their place."""
        named = f'label_join({by_redis_node(own)}, "instance", " ", "master_name", "node")'
        return f"{usual} or on () {named}"

    clients = f"max by (instance) ({fresh(f'redis_connected_clients{{{REDIS}}}')})"
    return [
        _graph("Redis commands", """Commands per second. After a failover, check that the load has moved to the new
               master.""", or_own(_redis_rate("commands_processed"), rate_in_graph("redis_sentinel_node_commands_total")), "ops",
               nothing="no server responds"),
        _graph("Redis clients", """Connected clients. If the number keeps growing, find the application that leaks
               connections.""", or_own(clients, fresh("redis_sentinel_node_connected_clients")), "none", nothing="no server responds"),
    ]


def usual_series() -> list[Json]:
    size = fresh(f"pg_database_size_bytes{{{POSTGRES}}}")
    return [
        *needing(
            POSTGRES_HA,
            _graph("PostgreSQL transactions", """Commits and rollbacks per second, including the exporter's polls. After a
                   failover, check that the load has moved to the new leader.""",
                   f"{_postgres_rate('xact_commit')} + {_postgres_rate('xact_rollback')}", "ops"),
            _graph("PostgreSQL cache hit ratio", """The share of blocks that were found in shared buffers. It drops for a while
                   after a restart or failover. If it stays low, check for large scans, and the size of shared_buffers.""",
                   _hit_ratio(_postgres_rate("blks_hit"), _postgres_rate("blks_read")), "percentunit", largest=1),
            _graph("PostgreSQL database size", """The size of all databases of each server, without WAL. If it grows
                   unexpectedly, look for old transactions that block VACUUM.""", _postgres_total(size), "bytes")),
        *needing(
            REDIS_SENTINEL,
            _graph("Redis cache hit ratio", """The share of lookups that found their key; a node without lookups has no line. If
                   it drops, check for evictions or a node that lost its data.""",
                   _hit_ratio(_redis_rate("keyspace_hits"), _redis_rate("keyspace_misses")), "percentunit", largest=1,
                   nothing="needs lookups, and a scrape job for /discovery")),
    ]
