"""Set-ups of PostgreSQL from public incident reports."""
import contextlib
import time
from typing import Any, Optional

import psycopg2
from rig.certificates import Authority
from rig.exporter import Exporter
from rig.patroni import SHORT_TIMEOUTS, WRITE_PORT, Cluster
from rig.postgres import (PASSWORD, POOLER_PORT, TRUST, Postgres, Settings, add_pgbouncer, hold_sessions, members_entry,
                          postgres_config, sql, sql_in_background, tls_settings)
from rig.proxies import add_haproxy
from rig.waiting import http, repeat, until
from scene import Scene, setup

BLOCKED = "PostgresClientsBlocked"
APPLICATION = {"user": "app", "password": PASSWORD, "database": "postgres", "statement": "select * from writes limit 1"}
INSERT = "insert into writes values (0)"


def watch(scene: Scene, *servers: Postgres, client: Optional[Settings] = None, **keys: Any) -> None:
    """Watches the servers, with a client that connects for each write. `keys` go into the cluster's entry."""
    config = postgres_config(members_entry(*servers, query_timeout="2s", **keys))
    scene.watch("postgres-ha", config, servers[0].writer(persistent=False, **client or {}))
    if "application" in keys:
        until("the application's check succeeds", lambda: scene.exporter.scrape().get("postgres_ha_application_up") == 1)


def single(scene: Scene, settings: Optional[Settings] = None, **keys: Any) -> Postgres:
    server = Postgres(scene.machine("db1", "postgres"), settings)
    watch(scene, server, **keys)
    return server


def pooled(scene: Scene, pool_size: int, **keys: Any) -> Postgres:
    server = Postgres(scene.machine("db1", "postgres"))
    address = add_pgbouncer(server.host, default_pool_size=pool_size, stats_users="exporter")
    watch(scene, server, routes={"rw": address}, pgbouncer={"addresses": [address]}, client={"port": POOLER_PORT}, **keys)
    return server


def pair(scene: Scene, settings: Optional[Settings] = None) -> tuple[Postgres, Postgres]:
    leader = Postgres(scene.machine("db1", "postgres"), settings)
    standby = Postgres(scene.machine("db2", "postgres"), settings, follows=leader)
    watch(scene, leader, standby)
    return leader, standby


def clients(server: Postgres, count: int, *statements: str, **options: Any) -> None:
    """Each client connects, runs the statements, and starts again."""
    for _ in range(count):
        repeat(lambda: server.sql(*statements, **{"user": "app"} | options), pause=0.5)


def block_migration(server: Postgres) -> None:
    hold_sessions(server.address, 1, "begin; select count(*) from writes", user="app", application_name="report")
    sql_in_background(server.address, "alter table writes add check (number >= 0)")
    until("the migration waits", lambda: server.sql("select pid from pg_locks where not granted"))


@setup(pages="PostgresWriteRouteDown", cause="write_port_astray", served=False)
def pg_incident_pooler_dies(scene: Scene) -> None:
    """PgBouncer dies in front of a healthy server that offers TLS."""
    machine = scene.machine("db1", "postgres")
    server = Postgres(machine, tls_settings(Authority(scene.observer).issue(machine)))
    config = postgres_config(members_entry(server, routes={"rw": add_pgbouncer(machine)}))
    scene.watch("postgres-ha", config, server.writer(port=POOLER_PORT, persistent=False))
    machine.kill("pgbouncer")


@setup(up=1)
def pg_incident_proxy_off(scene: Scene) -> None:
    """One of two HAProxy machines loses power, and keepalived moves the address."""
    members, proxies = scene.machines("db1 db2", "postgres"), scene.machines("proxy1 proxy2")
    cluster = Cluster(members, store=[scene.machine("store")], proxies=proxies)
    cluster.start()
    scene.watch("postgres-ha", postgres_config(cluster.exporter_entry()), cluster.client())
    proxies[0].lose_power()


# Locks

@setup(pages=BLOCKED, cause="lock_queue", says="of report, idle in transaction", up=1, served=False)
def pg_incident_lock_queue(scene: Scene) -> None:
    """A migration waits for an idle transaction, and a pool of 30 sessions queues behind it."""
    server = single(scene)
    block_migration(server)
    clients(server, 30, INSERT)


@setup(pages="PostgresNoLeader", cause="lock_queue new_sessions", says="of report", up=0, served=False)
def pg_incident_lock_uses_up_connections(scene: Scene) -> None:
    """Sessions queue behind a migration until no connection is left."""
    server = single(scene, {"max_connections": 20})
    block_migration(server)
    clients(server, 25, INSERT)


@setup(pages=BLOCKED, cause="lock_queue", says="a prepared transaction", served=False)
def pg_incident_lock_with_timeouts(scene: Scene) -> None:
    """A prepared transaction holds a table, and the clients give up after three seconds each."""
    server = single(scene, {"max_prepared_transactions": 1})
    server.sql("begin", "lock writes", "prepare transaction 'forgotten'")
    clients(server, 12, "set lock_timeout = '3s'", INSERT)


@setup(up=1, seconds=100)
def pg_healthy_locks(scene: Scene) -> None:
    """Workers wait for an advisory lock and a hot row, an index is built, and a migration blocks for 25 s."""
    server = single(scene)
    server.sql("create table counter as select 0 as n", "create table other (n int)", "grant all on counter to app")
    hold_sessions(server.address, 1, "select pg_advisory_lock(1)")
    hold_sessions(server.address, 1, "begin; insert into other values (1)")
    sql_in_background(server.address, "create index concurrently on other (n)")
    clients(server, 8, "select pg_advisory_lock(1)")
    clients(server, 10, "update counter set n = n + 1; select pg_sleep(0.5)")
    clients(server, 8, INSERT, "select pg_sleep(2)")
    server.sql("begin", "lock writes", "select pg_sleep(25)", "commit")


@setup(pages=BLOCKED, cause="application", says="of migration, idle in transaction", up=1, served=False)
def pg_incident_application_locked_out(scene: Scene) -> None:
    """A migration holds the application's table, and fewer sessions wait than make a queue."""
    server = single(scene, application=APPLICATION)
    hold_sessions(server.address, 1, "begin; lock writes", application_name="migration")


@setup(up=1, quiet="PostgresNeedsAttention PostgresOldTransaction")
def pg_healthy_batch_workers(scene: Scene) -> None:
    """Jobs take 20 s each. Eight workers queue for a row, and four share a pool of two."""
    server = pooled(scene, 2, application=APPLICATION)
    server.sql("create table jobs as select 0 as done", "grant all on jobs to app")
    clients(server, 8, "update jobs set done = done + 1; select pg_sleep(20)")
    clients(server, 4, "select pg_sleep(20)", user="visitor", port=POOLER_PORT)


# Pools and connections

@setup(pages=BLOCKED, cause="pool_exhausted", says="postgres/app", up=1, served=False)
def pg_incident_pool_exhausted(scene: Scene) -> None:
    """Slow queries hold the application's whole pool in PgBouncer."""
    clients(pooled(scene, 5), 5, "select pg_sleep(900)", port=POOLER_PORT)


@setup(pages=BLOCKED, cause="pool_exhausted", up=1, served=False, seconds=150)
def pg_incident_pool_drops_clients(scene: Scene) -> None:
    """Queries still complete, but so slowly that most clients fail at query_wait_timeout."""
    server = pooled(scene, 1)
    server.sql("set query_wait_timeout = 20", port=POOLER_PORT, dbname="pgbouncer")
    repeat(lambda: sql_in_background(server.address, "select pg_sleep(3)", user="app", port=POOLER_PORT), pause=0.5)


# The clients also wait in the pool. That alert does not begin once the first one fires.
@setup(pages="PostgresWriteRouteDown", may_page="PostgresClientsBlocked", cause="behind_proxy",
       says="PgBouncer cannot connect to its server, or log in", served=False)
def pg_incident_pooler_cannot_log_in(scene: Scene) -> None:
    """The server begins to demand SCRAM, and PgBouncer has only md5 hashes."""
    server = pooled(scene, 5)
    server.host.write("users", "".join(f'"{role}" "md5{"0" * 32}"\n' for role in ("exporter", "app")))
    server.configure({}, ["host all all 127.0.0.1/32 scram-sha-256", *TRUST])
    server.sql("select pg_reload_conf()")
    server.host.restart("pgbouncer")


@setup(up=1, seconds=90)
def pg_healthy_busy_pool(scene: Scene) -> None:
    """Clients always wait in PgBouncer, but each only for about a second."""
    server = pooled(scene, 3, application=APPLICATION)
    clients(server, 12, "select pg_sleep(0.3)", port=POOLER_PORT)


@setup(up=1, seconds=70)
def pg_healthy_connection_storm(scene: Scene) -> None:
    """Eighty clients connect at once, three times, and stay below max_connections."""
    server = single(scene)
    for _ in range(3):
        for _ in range(80):
            sql_in_background(server.address, "select pg_sleep(3)", user="visitor")
        time.sleep(10)


@setup(pages="PostgresNoLeader", cause="new_sessions", up=0, served=False, seconds=150)
def pg_incident_connections_flap(scene: Scene) -> None:
    """The server is at max_connections for four seconds out of six."""
    server = single(scene, {"max_connections": 15})
    for _ in range(14):
        repeat(lambda: (time.sleep(6 - time.time() % 6), server.sql("select pg_sleep(4)", user="visitor")), pause=0)


@setup(warns="PostgresConnectionsNearLimit", cause="logins_refused", says="role app", up=1, served=False)
def pg_incident_role_limit(scene: Scene) -> None:
    """The application's role reaches its connection limit, and the exporter does not have its identity."""
    server = single(scene)
    hold_sessions(server.address, 3, user="app")
    server.sql("alter role app connection limit 3")


@setup(warns="PostgresConnectionsNearLimit", cause="logins_refused", says="database monitoring", up=1, seconds=75)
def pg_incident_monitoring_database_limit(scene: Scene) -> None:
    """A database that only the exporter uses reaches its connection limit."""
    server = Postgres(scene.machine("db1", "postgres"))
    server.sql("create database monitoring")
    watch(scene, server, database="monitoring")
    server.sql("alter database monitoring connection limit 1")


@setup(pages="PostgresNoLeader", quiet="PostgresHungPostmaster", cause="new_sessions", up=0, served=False)
def pg_incident_library_missing(scene: Scene) -> None:
    """Every new session fails to load a library, while the old ones continue. That pages once."""
    server = single(scene)
    server.sql("alter system set session_preload_libraries = absent_library", "select pg_reload_conf()")


@setup(pages="PostgresNoLeader", cause="new_sessions", says="error of its own (out of shared memory)", up=0, served=False)
def pg_incident_lock_table_full(scene: Scene) -> None:
    """A client leaks advisory locks until every login and statement fails."""
    with contextlib.suppress(psycopg2.errors.OutOfMemory):
        hold_sessions(single(scene).address, 1, "select count(pg_advisory_lock(n)) from generate_series(1, 1000000) n")


@setup(warns="PostgresNeedsAttention", cause="restarting", says="keeps restarting", up=1, seconds=100)
def pg_incident_restart_loop(scene: Scene) -> None:
    """A wrong liveness probe restarts the server every 45 s, and each restart takes about a second."""
    server = single(scene)
    for _ in range(4):
        time.sleep(45)
        server.host.restart("postgres")


@setup(warns="PostgresNeedsAttention", cause="restarting", says="keeps restarting", up=1, seconds=100)
def pg_incident_standby_crash_loop(scene: Scene) -> None:
    """A session of the standby is killed every 45 s. The postmaster recovers each time, and keeps its start time."""
    _, standby = pair(scene)
    for _ in range(4):
        time.sleep(45)
        with contextlib.suppress(psycopg2.OperationalError):
            standby.sql("copy (select 1) to program 'kill -9 $PPID'")


@setup(warns="PostgresNeedsAttention", cause="denied", says="rejects the exporter's login", up=1)
def pg_incident_exporter_locked_out(scene: Scene) -> None:
    """The exporter's role is removed from pg_hba.conf, and its old session survives."""
    server = single(scene)
    server.configure({}, ["host all app,postgres all trust"])
    server.sql("select pg_reload_conf()")


# The application's identity

@setup(pages=BLOCKED, cause="application", says="statement fails", up=1, served=False)
def pg_incident_grant_lost(scene: Scene) -> None:
    """A migration takes the application's table away from it."""
    single(scene, application=APPLICATION).sql("alter table writes owner to postgres")


@setup(pages=BLOCKED, cause="application", says="read-only", up=1, served=False)
def pg_incident_role_read_only(scene: Scene) -> None:
    """Only the application's role is made read-only."""
    single(scene, application=APPLICATION).sql("alter role app set default_transaction_read_only = on")


@setup(pages=BLOCKED, cause="application read_only_database", says="read-only", up=1, served=False)
def pg_incident_other_role_exempt(scene: Scene) -> None:
    """The database is made read-only, and the role that is exempt is not the application's."""
    server = Postgres(scene.machine("db1", "postgres"))
    server.sql("create database shop template postgres", dbname="template1")
    watch(scene, server, client={"dbname": "shop"}, database="shop", application=APPLICATION | {"database": "shop"})
    server.sql("alter role visitor set default_transaction_read_only = off", "alter database shop set default_transaction_read_only = on")


@setup(pages=BLOCKED, cause="application", says="login is rejected", up=1, served=False)
def pg_incident_password_expires(scene: Scene) -> None:
    """The application's password reaches its VALID UNTIL."""
    server = Postgres(scene.machine("db1", "postgres"), hba=["host all app all scram-sha-256", *TRUST])
    watch(scene, server, application=APPLICATION)
    server.sql("alter role app valid until 'yesterday'")


@setup(pages=BLOCKED, warns="PostgresSequenceRunningOut", says="a sequence has no value left", served=False, seconds=150)
def pg_incident_sequence_exhausted(scene: Scene) -> None:
    """An integer key reaches 2^31, although its sequence is a bigint."""
    single(scene, application=APPLICATION).sql(
        "grant create on schema public to app", "set role app", "alter table writes add id int",
        "create sequence ids start 2147483640 owned by writes.id", "alter table writes alter id set default nextval('ids')")


# Causes

@setup(pages="PostgresWriteRouteDown", cause="proxy_check", says="health check of it fails", served=False)
def pg_incident_health_check_blocked(scene: Scene) -> None:
    """The leader's Patroni stops responding to HAProxy."""
    member, proxy = scene.machine("db1", "postgres"), scene.machine("proxy")
    cluster = Cluster([member], store=[proxy], proxies=[proxy])
    cluster.start()
    scene.watch("postgres-ha", postgres_config(cluster.exporter_entry()), cluster.client(persistent=False))
    member.drop("ipproto tcp sport 8008")


@setup(pages="PostgresWriteRouteDown", cause="behind_proxy", says="PgBouncer", served=False)
def pg_incident_pooler_behind_proxy_dies(scene: Scene) -> None:
    """PgBouncer dies on the leader, and HAProxy checks only Patroni."""
    member, proxy = scene.machine("db1", "postgres"), scene.machine("proxy")
    cluster = Cluster([member], store=[proxy], proxies=[proxy], backend_port=POOLER_PORT)
    cluster.start()
    add_pgbouncer(member)
    scene.watch("postgres-ha", postgres_config(cluster.exporter_entry()), cluster.client(persistent=False))
    member.kill("pgbouncer")


@setup(pages="PostgresDcsAlarm", cause="etcd_stuck", says="NOSPACE", up=1)
def pg_incident_etcd_full(scene: Scene) -> None:
    """etcd reaches its quota."""
    store = scene.machine("store")
    cluster = Cluster([scene.machine("db1", "postgres")], store=[store], etcd_flags=["--quota-backend-bytes=2000000"])
    cluster.start()
    scene.watch("postgres-ha", postgres_config(cluster.exporter_entry()), cluster.client())
    repeat(lambda: http(f"http://{store.address}:2379/v3/kv/put", "POST", {"key": "a2V5", "value": "QUFB" * 30000}), seconds=20)


@setup(warns="PostgresFailover", cause="demoted", says="store was failing", up=1, seconds=90)
def pg_incident_leader_loses_store(scene: Scene) -> None:
    """The leader cannot reach etcd, so Patroni shuts it down cleanly."""
    leader, standby = scene.machines("db1 db2", "postgres")
    store = scene.machine("store")
    cluster = Cluster([leader, standby], store=[store])
    cluster.start()
    scene.watch("postgres-ha", postgres_config(cluster.exporter_entry()), cluster.client())
    leader.drop(f"to {store.address}")
    until("the standby leads", lambda: sql(standby.address, "select not pg_is_in_recovery()")[0][0])
    leader.stop_dropping(f"to {store.address}")


@setup(pages="PostgresNoLeader", cause="too_far_behind", says="it is too far behind", up=0, served=False, seconds=150)
def pg_incident_only_standby_too_far_behind(scene: Scene) -> None:
    """The only standby lacks more than maximum_lag_on_failover when the leader dies."""
    leader, standby = scene.machines("db1 db2", "postgres")
    cluster = Cluster([leader, standby], store=[scene.machine("store")])
    cluster.start()
    scene.watch("postgres-ha", postgres_config(cluster.exporter_entry()), cluster.client())
    leader.drop(f"to {standby.address} ipproto tcp sport 5432")
    sql(leader.address, "select pg_logical_emit_message(true, 'x', repeat('x', 9000000))")
    until("no candidate is left", lambda: scene.exporter.scrape().get("postgres_ha_patroni_failover_candidates") == 0)
    time.sleep(2 * cluster.settings["loop_wait"])  # Patroni publishes the leader's position once in each loop.
    leader.lose_power()


@setup(pages="PostgresArchiverFailing", cause="archiving_fails", up=1)
def pg_incident_archiving_fails(scene: Scene) -> None:
    """archive_command has never succeeded."""
    single(scene, {"archive_mode": "on", "archive_command": "false"}).sql("select pg_switch_wal()")


@setup(pages="PostgresReplicationLag", says="a query on it blocks replay", up=1)
def pg_incident_replay_blocked(scene: Scene) -> None:
    """A dump on a standby holds up replay without a limit."""
    leader, standby = pair(scene, {"max_standby_streaming_delay": -1})
    hold_sessions(standby.address, 1, "begin; select from writes")
    leader.sql("truncate writes")


@setup(warns="PostgresNeedsAttention", cause="replay_paused", up=1)
def pg_healthy_replay_paused(scene: Scene) -> None:
    """A nightly dump pauses replay on the standby."""
    _, standby = pair(scene)
    standby.sql("select pg_wal_replay_pause()")


@setup(pages="PostgresNoFailoverCandidate", cause="data_old", says="max_connections is lower than on the leader",
       quiet="PostgresNeedsAttention", up=1)
def pg_incident_limit_raised_on_leader(scene: Scene) -> None:
    """max_connections is raised on the leader only, so the standby pauses its replay."""
    leader, _ = pair(scene)
    leader.set("max_connections", 200)
    leader.start()


@setup(up=1, quiet="PostgresNeedsAttention", seconds=60)
def pg_healthy_limit_raised_in_order(scene: Scene) -> None:
    """max_connections is raised on the standby first, and then on the leader."""
    for server in reversed(pair(scene)):
        server.set("max_connections", 200)
        server.start()


@setup(pages="PostgresMemberDiverged", cause="diverged", up=1)
def pg_incident_old_leader_diverged(scene: Scene) -> None:
    """Patroni's old leader returns with commits that the new one never had, and is not rewound."""
    members = scene.machines("db1 db2 db3", "postgres")
    cluster = Cluster(members, store=[scene.machine("store")], settings=SHORT_TIMEOUTS | {"postgresql": {"use_pg_rewind": False}})
    cluster.start()
    scene.watch("postgres-ha", postgres_config(cluster.exporter_entry()), cluster.client(persistent=False))
    old, *others = members
    for other in others:
        old.drop(f"to {other.address} ipproto tcp sport 5432")
    sql(old.address, "select pg_logical_emit_message(true, 'x', repeat('x', 50000))")
    old.lose_power()
    until("a standby leads", lambda: any(sql(other.address, "select not pg_is_in_recovery()")[0][0] for other in others), 90)
    old.boot()


@setup(pages="PostgresNoFailoverCandidate", says="not connected to its upstream", up=1)
def pg_incident_replication_rejected(scene: Scene) -> None:
    """The leader no longer admits its standby."""
    leader, _ = pair(scene)
    leader.configure({}, ["host all all all trust"])
    leader.sql("select pg_reload_conf(), pg_sleep(1)", "select pg_terminate_backend(pid) from pg_stat_replication")


@setup(warns="PostgresStandbyMissing", cause="data_old", up=1, seconds=60)
def pg_incident_spare_standby_broken(scene: Scene) -> None:
    """One of two standbys cannot stream, and has no readers."""
    leader = Postgres(scene.machine("db1", "postgres"))
    standbys = [Postgres(machine, follows=leader) for machine in scene.machines("db2 db3", "postgres")]
    watch(scene, leader, *standbys)
    scene.await_scrapes(3)
    standbys[1].set("primary_conninfo", f"host={leader.address} port=1")


# Certificates

def verified(scene: Scene, **keys: Any) -> tuple[Postgres, Authority]:
    """Both the exporter and the client verify the server's certificate."""
    machine, authority = scene.machine("db1", "postgres"), Authority(scene.observer)
    server = Postgres(machine, tls_settings(authority.issue(machine)))
    login = {"sslmode": "verify-full", "sslrootcert": authority.file}
    config = postgres_config(members_entry(server, query_timeout="2s", **keys), login=login)
    scene.watch("postgres-ha", config, server.writer(persistent=False, **login))
    return server, authority


@setup(pages="PostgresNoLeader", warns="ServerCertificateExpiring", says="its TLS certificate has expired", up=0, served=False)
def pg_incident_certificate_expires(scene: Scene) -> None:
    """The server's certificate expires, and the exporter's old session survives."""
    server, authority = verified(scene)
    authority.issue(server.host, expires_in_seconds=25)
    server.sql("select pg_reload_conf()")


@setup(pages="PostgresWriteRouteDown", cause="certificate_invalid", served=False)
def pg_incident_certificate_of_other_host(scene: Scene) -> None:
    """A renewed certificate lacks the name that clients use."""
    server, authority = verified(scene, routes={"rw": "db1:5432"})
    authority.issue(server.host, names=["other"])
    server.sql("select pg_reload_conf()")


@setup(pages=BLOCKED, cause="new_sessions", says="no longer trusted", up=1, served=False, seconds=150)
def pg_incident_certificate_of_other_authority(scene: Scene) -> None:
    """A renewed certificate comes from a new CA, which no client trusts."""
    server, _ = verified(scene)
    Authority(scene.observer, "new").issue(server.host)
    server.sql("select pg_reload_conf()")


@setup(warns="PostgresNeedsAttention", cause="denied", up=1, seconds=100)
def pg_healthy_new_authority(scene: Scene) -> None:
    """The clients have been given the server's new CA, and the exporter has not."""
    server, _ = verified(scene)
    authority = Authority(scene.observer, "new")
    authority.issue(server.host)
    server.sql("select pg_reload_conf()")
    scene.client = server.writer(persistent=False, sslmode="verify-full", sslrootcert=authority.file)


@setup(warns="PostgresTargetSilent", cause="target_silent", up=1, seconds=100)
def pg_incident_haproxy_denies_exporter(scene: Scene) -> None:
    """HAProxy's statistics get a password that the exporter does not have."""
    def serve_statistics(login: str) -> None:
        add_haproxy(proxy, f"""defaults
  timeout client 1m
  timeout server 1m
  timeout connect 5s
listen stats
  mode http
  bind *:7000
  stats uri /
  {login}
listen primary
  bind *:5000
  server db1 {server.address}:5432 check""")

    server, proxy = Postgres(scene.machine("db1", "postgres")), scene.machine("proxy")
    serve_statistics("")
    watch(scene, server, haproxy=[{"url": f"http://{proxy.address}:7000/;csv"}])
    serve_statistics("stats auth admin:secret")


@setup(pages="PostgresArchiverFailing", cause="archiving_fails", up=1, seconds=100)
def pg_incident_archiving_fails_unscraped(scene: Scene) -> None:
    """Archiving fails, and an exporter that nothing scrapes shows it on its status page too."""
    server = single(scene, {"archive_mode": "on", "archive_command": "false"})
    unscraped = Exporter(scene.observer, f"{scene.network.build}/postgres-ha-exporter", postgres_config(members_entry(server)))
    server.sql("select pg_switch_wal()")
    until("its status page shows the fault", lambda: "archiving of WAL fails" in unscraped.get("/report"), 70, pause=2)


# Standbys that only the exporter cannot reach

def watch_with_short_rpo(scene: Scene, *servers: Postgres, login: Optional[Settings] = None) -> None:
    """A loss that grew would exceed the objective early in the set-up."""
    config = postgres_config(members_entry(*servers, query_timeout="2s"), login=login, objectives={"rpo": "10s"})
    scene.watch("postgres-ha", config, servers[0].writer(persistent=False))
    until("the lag is known", lambda: len(scene.exporter.scrape().all("postgres_ha_prospective_loss_seconds")) == len(servers) - 1)


@setup(warns="PostgresStandbyMissing", cause="new_sessions", up=1, seconds=70)
def pg_incident_standby_certificate_expires(scene: Scene) -> None:
    """Only the standby's certificate expires, and the standby restarts."""
    authority = Authority(scene.observer)
    first, second = scene.machines("db1 db2", "postgres")
    leader = Postgres(first, tls_settings(authority.issue(first)))
    standby = Postgres(second, tls_settings(authority.issue(second)), follows=leader)
    watch_with_short_rpo(scene, leader, standby, login={"sslmode": "verify-full", "sslrootcert": authority.file})
    authority.issue(second, expires_in_seconds=-60)
    standby.start()


@setup(warns="PostgresStandbyMissing", cause="silent", up=1, seconds=60)
def pg_incident_standby_behind_firewall(scene: Scene) -> None:
    """A firewall hides a standby and its cascading standby, neither of which streams under its member's name."""
    leader = Postgres(scene.machine("db1", "postgres"))
    relay = Postgres(scene.machine("db2", "postgres"), {"cluster_name": "main"}, follows=leader)
    last = Postgres(scene.machine("db3", "postgres"), {"cluster_name": "main"}, follows=relay)
    watch_with_short_rpo(scene, leader, relay, last)
    for standby in relay, last:
        standby.host.drop(f"to {scene.observer.address}")


@setup(pages="PostgresRpoAtRisk PostgresNoFailoverCandidate", cause="rpo_at_risk", up=1, seconds=45)
def pg_incident_standby_loses_power(scene: Scene) -> None:
    """The only standby loses power, and the leader still lists it as streaming."""
    leader = Postgres(scene.machine("db1", "postgres"))
    standby = Postgres(scene.machine("db2", "postgres"), follows=leader)
    watch_with_short_rpo(scene, leader, standby)
    standby.host.lose_power()


# Standby clusters

def watch_standby_cluster(scene: Scene, names: str, check: str) -> None:
    """The write proxy of the second site, whose members have these names, sends `check` to their Patroni."""
    store = scene.machine("store")
    home = Cluster([scene.machine("db1", "postgres")], store=[store], proxies=[store], routes={"primary": (WRITE_PORT, "GET /leader")})
    home.start()
    members, proxy = scene.machines(names, "postgres"), scene.machine("proxy")
    upstream = {"host": home.members[0].address, "port": 5432, "create_replica_methods": ["basebackup"]}
    away = Cluster(members, store=[store], scope="away", settings=SHORT_TIMEOUTS | {"standby_cluster": upstream},
                   local_settings={member.name: {"postgresql": {"basebackup": {"checkpoint": "fast"}}} for member in members},
                   proxies=[proxy], routes={"primary": (WRITE_PORT, check)})
    for member in members:
        away.start_patroni(member)
        until(member.name + " streams", lambda: sql(member.address, "select pid from pg_stat_wal_receiver where status = 'streaming'"))
    away.start_proxy(proxy)
    entries = [cluster.exporter_entry() | {"name": "shop", "site": site} for site, cluster in (("home", home), ("away", away))]
    scene.watch("postgres-ha", postgres_config(*entries), home.client())


@setup(up=1, quiet="PostgresHaproxyMismatch PostgresNeedsAttention", seconds=45)
def pg_healthy_standby_leader_in_write_proxy(scene: Scene) -> None:
    """Each site's HAProxy checks /leader, which the leader of a standby cluster passes too."""
    watch_standby_cluster(scene, "db2", "GET /leader")


@setup(warns="PostgresHaproxyMismatch", cause="proxy_mismatch", up=1, seconds=45)
def pg_incident_replica_in_write_proxy(scene: Scene) -> None:
    """The write proxy of a standby cluster leads to a plain replica."""
    watch_standby_cluster(scene, "db2 db3", "GET /replica")
