"""Healthy, busy clusters with the layouts and the distinctive settings of popular installers, which do not run here."""
from typing import Any, Optional

from rig.certificates import Authority
from rig.patroni import Cluster
from rig.postgres import PASSWORD, POOLER_PORT, Settings, add_pgbouncer, postgres_config, sql, tls_settings
from rig.waiting import repeat
from scene import Scene, setup

TICKETS = " ".join("Postgres" + name for name in (
    "NeedsAttention", "Weakened", "StandbyMissing", "ReadRouteDown", "HaproxyMismatch", "ConnectionsNearLimit", "PoolNearLimit",
    "OldTransaction", "SlotRetention", "DetailsHidden", "TargetSilent", "LagUnknown", "DcsMemberDown"))
ARCHIVING = {"archive_mode": "on", "archive_command": "/bin/true"}
TUNED = ARCHIVING | {"wal_level": "logical", "hot_standby_feedback": "on", "log_lock_waits": "on", "track_io_timing": "on",
                     "shared_preload_libraries": "pg_stat_statements,auto_explain", "idle_in_transaction_session_timeout": "10min"}
APPLICATION = {"user": "app", "password": PASSWORD, "database": "postgres", "statement": "select * from jobs limit 1"}


def install(scene: Scene, parameters: Settings, patroni: Settings, pooler: Optional[Settings] = None,
            checks: Optional[dict[str, str]] = None, **route_keys: Any) -> None:
    """`checks` maps HAProxy's listeners to Patroni's paths. The first one serves writes, and the second one reads."""
    members, store = scene.machines("db1 db2", "postgres"), scene.machine("store")
    authority = Authority(scene.observer)
    cluster = Cluster(
        members, store=[store], proxies=[store] if checks else [], backend_port=POOLER_PORT,
        settings={"ttl": 30, "loop_wait": 10, "retry_timeout": 10, "postgresql": {"parameters": parameters}} | patroni,
        local_settings={each.name: {"postgresql": {"parameters": tls_settings(authority.issue(each))}} for each in members},
        routes={name: (port, "GET " + path) for port, (name, path) in enumerate((checks or {}).items(), 5000)})
    cluster.start()
    sql(members[0].address, "create table jobs as select 0 as done", "grant all on jobs to app")

    entry = cluster.exporter_entry() | {"application": APPLICATION}
    if pooler:
        entry["pgbouncer"] = {"addresses": [add_pgbouncer(each, stats_users="exporter", **pooler) for each in members]}
        entry["routes"] |= {"ro": f"{store.address}:5001", **route_keys}
        del entry["haproxy"][0]["rw_proxy"]
    scene.watch("postgres-ha", postgres_config(entry), cluster.client())

    host, port = (store.address, 5000) if pooler else (members[0].address, 5432)
    for _ in range(6):
        repeat(lambda: sql(host, "update jobs set done = done + 1; select pg_sleep(2)", port=port, user="app"))
    repeat(lambda: sql(members[1].address, "select count(*), pg_sleep(5) from writes", user="app"))


@setup(up=1, quiet=TICKETS)
def pg_healthy_autobase(scene: Scene) -> None:
    """Autobase: PgBouncer in session mode behind HAProxy, with a listener for synchronous standbys that is empty."""
    install(scene, TUNED | {"log_temp_files": 0}, {"master_start_timeout": 300, "synchronous_node_count": 1, "failsafe_mode": True},
            pooler={"pool_mode": "session", "default_pool_size": 100},
            checks={"master": "/primary", "replicas": "/replica?lag=100MB", "replicas_sync": "/sync", "replicas_async": "/async"})


@setup(up=1, quiet=TICKETS)
def pg_healthy_pigsty(scene: Scene) -> None:
    """Pigsty: notes in Patroni's configuration, two listeners for the leader, and reads that may reach it."""
    install(scene, TUNED | {"log_temp_files": 1024, "log_connections": "on"},
            {"loop_wait": 5, "primary_start_timeout": 25, "failsafe_mode": True, "pg_cluster": "shop", "pg_shard": "shop"},
            pooler={"default_pool_size": 50, "reserve_pool_size": 30, "reserve_pool_timeout": 1, "max_db_connections": 100},
            checks={"shop-primary": "/primary", "shop-replica": "/read-only", "shop-default": "/primary"}, ro_accepts_primary=True)


@setup(up=1, quiet=TICKETS)
def pg_healthy_spilo(scene: Scene) -> None:
    """Spilo: no proxy, and a log of every connection and temporary file."""
    install(scene, ARCHIVING | {"log_temp_files": 0, "log_connections": "on", "log_disconnections": "on"},
            {"maximum_lag_on_failover": 33554432})
