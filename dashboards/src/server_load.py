"""Basic load and health of each server, from the series of postgres_exporter and redis_exporter.

They come from /probe or from those exporters themselves. The latter have no label for the cluster or master, so the
matchers also accept series without one.
"""
from __future__ import annotations

from grafana import Json, Query, graph, row
from queries import fresh, rate_in_graph

POSTGRES = 'pg_cluster=~"$scope|", datname!~"template0|template1"'
REDIS = 'master_name=~"$scope|", server_type!="sentinel"'
NOT_SCRAPED = "not scraped: see Replacing your exporters in the manual"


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


def _graph(title: str, about: str, expr: str, unit: str, largest: float | None = None, nothing: str = NOT_SCRAPED) -> Json:
    return graph(title, about, (8, 7), [Query(expr, "{{instance}}")], unit, largest=largest, nothing=nothing)


def server_load() -> list[Json]:
    size = fresh(f"pg_database_size_bytes{{{POSTGRES}}}")
    clients = fresh(f"redis_connected_clients{{{REDIS}}}")
    return [
        row("Server load"),
        _graph("PostgreSQL transactions", """Commits and rollbacks per second, including the exporter's polls. After a
               failover, check that the load has moved to the new leader.""",
               f"{_postgres_rate('xact_commit')} + {_postgres_rate('xact_rollback')}", "ops"),
        _graph("PostgreSQL cache hit ratio", """The share of blocks that were found in shared buffers. It drops for a while
               after a restart or failover. If it stays low, check for large scans, and the size of shared_buffers.""",
               _hit_ratio(_postgres_rate("blks_hit"), _postgres_rate("blks_read")), "percentunit", largest=1),
        _graph("PostgreSQL database size", """The size of all databases of each server, without WAL. If it grows
               unexpectedly, look for old transactions that block VACUUM.""", _postgres_total(size), "bytes"),
        _graph("Redis commands", """Commands per second. After a failover, check that the load has moved to the new
               master.""", _redis_rate("commands_processed"), "ops"),
        _graph("Redis cache hit ratio", """The share of lookups that found their key; a node without lookups has no line. If
               it drops, check for evictions or a node that lost its data.""",
               _hit_ratio(_redis_rate("keyspace_hits"), _redis_rate("keyspace_misses")), "percentunit", largest=1,
               nothing="no lookups, or not scraped"),
        _graph("Redis clients", """Connected clients. If the number keeps growing, find the application that leaks
               connections.""", f"max by (instance) ({clients})", "none"),
    ]
