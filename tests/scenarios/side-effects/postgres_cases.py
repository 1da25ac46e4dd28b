"""Operations on PostgreSQL, and on Patroni, HAProxy and PgBouncer in front of it. The application is stopped."""
import dataclasses
import re
import signal
from contextlib import closing

from rig import patroni
from rig.certificates import NEW_CERTIFICATE
from rig.postgres import PASSWORD, POOLER_PORT, Postgres, connect, initdb, postgres_config, sql
from rig.proxies import add_tcp_route, drain_tcp_route, reload_haproxy
from rig.waiting import happens, until
from shop import ALL_KEYS, APPLICATION, DROP_IN, FIRST, HEARTBEAT, LOGGING, ROUTE_OK, ROUTE_PORT, SETUPS, Setup, Shop, create_shop, succeeds
from trial import RENEWAL_SECONDS, SAME, Trial, case

ROWS = "select (select count(*) from orders), (select count(*) from events)"
END_SESSIONS = "select pg_terminate_backend(pid) from pg_stat_activity where datname = 'shop'"
FEEDBACK = {"hot_standby_feedback": "on", "wal_receiver_status_interval": 1}


def dead_rows_kept(shop_sql) -> bool:
    """Whether a snapshot still keeps VACUUM from removing the old rows of an update, after longer than any poll."""
    shop_sql("update orders set note = note")
    return not happens(lambda: shop_sql("vacuum orders", "select pg_stat_get_dead_tuples('orders'::regclass)") == [(0,)], 20)


@case(SETUPS | {"libpq-variable": Setup({}, environment=["PGDATABASE=shop"])}, quick=["first", "all-keys"])
def whole_database(trial: Trial, setup: Setup) -> None:
    """These commands need the database for themselves."""
    shop = Shop(trial)
    shop.tool("pg_dump", "--format=custom", "--file=shop.dump", "shop")
    shop.machine.run("mkdir", "fast")
    shop.server.sql(f"create tablespace fast location '{shop.machine.path('fast')}'")
    shop.watch(setup)
    if setup.keys:
        shop.confirm_login()
    shop.sql("delete from orders where id <= 1000")
    trial.compare("pg_restore --clean --create", lambda: shop.tool("pg_restore", "--clean", "--create", "--dbname=postgres", "shop.dump"))
    trial.compare("rows after the restore", lambda: shop.sql(ROWS))
    trial.confirm_healthy()
    trial.compare("createdb --template", lambda: shop.tool("createdb", "--template=shop", "copy"))
    trial.compare("createdb --template after ending all sessions",
                  lambda: shop.server.sql(END_SESSIONS, "select pg_sleep(1.5)", "create database second_copy template shop"))
    trial.compare("createdb from template1", lambda: shop.tool("createdb", "new"))
    trial.compare("SET TABLESPACE", lambda: shop.server.sql("alter database shop set tablespace fast"))
    trial.compare("RENAME", lambda: shop.server.sql("alter database shop rename to old", "alter database old rename to shop"))
    trial.confirm_healthy()
    shop.server.sql("alter database shop connection limit 5")
    trial.compare("the application gets its CONNECTION LIMIT", lambda: happens(lambda: shop.count_slots() == 5, 5))
    trial.compare("dropdb --force as the owner",
                  lambda: succeeds(lambda: shop.tool("dropdb", "--force", "--username=app", "shop"), tries=3))
    trial.compare("dropdb of a copy", lambda: shop.tool("dropdb", "copy"))
    trial.compare("logins to template1", lambda: shop.logged("user=exporter database=template"))


@case(SETUPS, quick=["all-keys"])
def routine(trial: Trial, setup: Setup) -> None:
    shop = Shop(trial, {"wal_level": "logical", "max_connections": 25})
    for database in ("shop", "postgres"):
        shop.sql("select pg_create_logical_replication_slot(current_database(), 'test_decoding')", dbname=database)
    shop.sql("create publication everything for all tables")
    shop.watch(setup)
    messages = "select count(*) > 0 from pg_logical_slot_get_changes(current_database(), null, null) where data ~ '^message'"
    trial.compare("logical decoding of shop", lambda: shop.sql(messages))
    trial.compare("logical decoding of postgres", lambda: shop.server.sql(messages),
                  unavoidable=[(True,)] if "heartbeat" in setup.top else SAME)
    trial.compare("published tables", lambda: shop.sql("select tablename from pg_publication_tables order by 1"))
    trial.compare("DROP of a slot", lambda: shop.sql("select pg_drop_replication_slot('shop')"))
    for name, arguments in ("pg_dump", ["shop"]), ("pg_dumpall", ["--no-role-passwords"]):
        trial.compare(name, lambda: re.sub(r"\\(un)?restrict .*|LOCATION .*", "", shop.tool(name, "--schema-only", *arguments)))
    trial.compare("pg_basebackup", lambda: shop.tool("pg_basebackup", "--checkpoint=fast", "--no-sync", "--pgdata=copy"))
    trial.compare("pg_verifybackup", lambda: shop.tool("pg_verifybackup", "copy"))
    initdb(shop.machine, shop.server.programs, "new")
    trial.compare("pg_upgrade --check", lambda: shop.machine.run(
        f"{shop.server.programs}/pg_upgrade", "--check", f"--old-bindir={shop.server.programs}", "--old-datadir=data", "--new-datadir=new",
        "--old-port=5432").splitlines()[-1])
    alterations = ["alter table orders add extra int", "alter table orders drop extra", "select pg_sleep(0.1)"] * 60
    trial.compare("ALTER TABLE with a lock_timeout", lambda: shop.sql("set lock_timeout = '1s'", *alterations))
    trial.compare("CREATE INDEX CONCURRENTLY", lambda: shop.sql("create index concurrently on orders (note)"))
    trial.compare("REINDEX CONCURRENTLY", lambda: shop.sql("reindex table concurrently orders"))
    trial.compare("dead rows after VACUUM", lambda: dead_rows_kept(shop.sql))
    trial.compare("VACUUM FULL", lambda: shop.sql("vacuum full"))
    trial.compare("the application gets all of max_connections", lambda: shop.count_slots() == 22, unavoidable=False)
    trial.confirm_healthy()
    trial.compare("DROP SCHEMA", lambda: shop.sql("drop schema public cascade"))
    trial.compare("DROP ROLE", lambda: shop.sql("reassign owned by app to postgres", "drop owned by app")
                  + shop.server.sql("drop owned by app", "drop role app"))
    trial.compare("smart shutdown", lambda: smart_shutdown(shop))


def smart_shutdown(shop: Shop) -> bool:
    shop.machine.send_signal("postgres", signal.SIGTERM)
    return happens(lambda: not shop.machine.pid("postgres"), 60)


def has_outage(trial: Trial) -> bool:
    return trial.is_watched and bool(trial.exporter.scrape().all("ha_last_outage_seconds"))


IN_POSTGRES = Setup({}, ALL_KEYS.top, has_route=True, shows=[ROUTE_OK, HEARTBEAT])


@case({"first": FIRST, "all-keys": ALL_KEYS, "no-database": IN_POSTGRES}, quick=["no-database"])
def dumpall_restore(trial: Trial, setup: Setup) -> None:
    """The data is in the database postgres, as in many containers."""
    shop = Shop(trial)
    shop.server.sql("create table events as select generate_series(1, 1000) n")
    shop.tool("pg_dumpall", "--clean", "--file=all.sql")
    shop.watch(setup)
    shop.tool("psql", "--quiet", "--file=all.sql", "template1")
    trial.compare("rows in shop", lambda: shop.sql(ROWS))
    trial.compare("rows in postgres", lambda: shop.server.sql("select count(*) from events"))
    trial.confirm_healthy()
    trial.compare("an outage is on record", lambda: has_outage(trial))


JOIN = APPLICATION | {"statement": "select 1 from customers, invoices, orders limit 1"}
# The application's check, a first step that locks something in the middle of what the exporter reads, and the steps after it.
MIGRATIONS = {
    "sequences": (APPLICATION, "alter sequence invoices_id_seq as bigint",
                  "alter sequence customers_id_seq as bigint; alter sequence orders_id_seq as bigint"),
    "tables": (JOIN, "alter table invoices add paid bool", "alter table customers add city text; alter table orders add city text"),
    "index": (APPLICATION, "reindex index orders_pkey", "alter table orders add city text"),
}


@case(MIGRATIONS, quick=True)
def migration(trial: Trial, steps: tuple) -> None:
    """A transaction takes a lock, works for longer than deadlock_timeout after the exporter has met that lock, and takes others."""
    application, first, rest = steps
    shop = Shop(trial)
    with closing(connect(shop.address, user="app", dbname="shop")) as session:
        cursor = session.cursor()
        cursor.execute("begin; " + first)
        shop.watch(Setup({"database": "shop", "table_statistics": ["shop"], "application": application}), healthy=False)
        waiting = "select 1 from pg_locks join pg_stat_activity using (pid) where not granted and usename = 'app'"
        trial.confirm("the application's check meets the lock", lambda: shop.server.sql(waiting) or shop.logged("app ERROR: .*lock timeout"))
        trial.compare("the migration", lambda: cursor.execute(f"select pg_sleep(1.2); {rest}; commit"))
    trial.confirm_healthy()


@case({"table": ("shop", "orders"), "catalog": ("shop", "pg_class"), "catalog-of-postgres": ("postgres", "pg_class")})
def long_lock(trial: Trial, locked: tuple[str, str]) -> None:
    """A lock on a catalog, as VACUUM FULL takes it, holds up the logins to its database. The role has no limit, as on a managed server."""
    database, table = locked
    shop = Shop(trial)
    shop.server.sql("alter role exporter connection limit -1")
    shop.watch(ALL_KEYS)
    with closing(connect(shop.address, dbname=database)) as session:
        cursor = session.cursor()

        def waiting() -> int:
            cursor.execute("select count(*) from pg_locks where not granted")
            return cursor.fetchone()[0]

        cursor.execute(f"begin; lock {table}")
        trial.confirm("the exporter meets the lock", lambda: waiting() or shop.logged("lock timeout"))
        # The manual allows 11 sessions for one exporter.
        trial.compare("sessions pile up", lambda: happens(lambda: waiting() > 11, 100 if trial.is_watched else 0))
    trial.confirm_healthy()


def admit_by_privilege(shop: Shop) -> dict:
    shop.server.sql("revoke connect on database postgres, template1 from public")
    return {}


def admit_by_hba(shop: Shop) -> dict:
    shop.server.configure(LOGGING, ["host all postgres all trust", "host shop all all trust"])
    shop.server.sql("select pg_reload_conf()")
    return {}


def admit_by_pooler(shop: Shop) -> dict:
    shop.add_pooler(databases="shop")
    return {"members": [{"host": shop.address, "port": POOLER_PORT}], "routes": {"rw": f"{shop.address}:{POOLER_PORT}"}}


def admit_by_route(shop: Shop) -> dict:
    return {"routes": {"rw": shop.add_pooler(databases="shop")}}


@case({"privilege": admit_by_privilege, "hba": admit_by_hba, "pooler": admit_by_pooler, "route": admit_by_route})
def only_shop_admitted(trial: Trial, admit) -> None:
    def refusals() -> int:
        pooler_log = shop.machine.read("pgbouncer.log") if "pgbouncer" in shop.machine.services else ""
        return shop.logged("FATAL") + pooler_log.count("WARNING")

    shop = Shop(trial)
    shop.watch(ALL_KEYS, **admit(shop))
    at_start = refusals()
    trial.compare("logins keep being refused",
                  lambda: happens(lambda: refusals() > at_start + 1, RENEWAL_SECONDS if trial.is_watched else 0))
    trial.confirm_healthy()
    has_pooler = "pgbouncer" in shop.machine.services
    if not has_pooler:
        trial.compare("createdb --template", lambda: shop.tool("createdb", "--template=shop", "copy"))
        trial.confirm_healthy()
        trial.compare("RENAME", lambda: shop.server.sql("alter database shop rename to old", "alter database old rename to shop"))
        trial.confirm_healthy()
        trial.compare("an outage is on record", lambda: has_outage(trial))
    trial.compare("dropdb", lambda: succeeds(lambda: shop.tool("dropdb", "shop")), unavoidable=False if has_pooler else SAME)
    trial.compare("dropdb --force as a superuser", lambda: shop.tool("dropdb", "--force", "--if-exists", "shop"))


@case({"variables": DROP_IN, "direct-probe": Setup({"database": "shop", "probe": {"direct": True}})}, quick=["variables"])
def drop_in(trial: Trial, setup: Setup) -> None:
    """If the database cannot be dropped, psql goes on, and loads the rows a second time."""
    shop = Shop(trial)
    shop.tool("pg_dump", "--clean", "--create", "--file=shop.sql", "shop")
    shop.watch(setup)
    shop.tool("psql", "--quiet", "--file=shop.sql", "postgres")
    trial.compare("rows after the restore", lambda: shop.sql(ROWS))
    trial.confirm_healthy()
    trial.compare("createdb --template", lambda: shop.tool("createdb", "--template=shop", "copy"))
    trial.compare("RENAME", lambda: shop.server.sql("alter database shop rename to old", "alter database old rename to shop"))
    trial.confirm_healthy()
    trial.compare("dropdb", lambda: shop.tool("dropdb", "shop"))


@case({"route": False, "member": True})
def haproxy(trial: Trial, is_member: bool) -> None:
    """HAProxy is the write route, or the only address that the exporter has for the server."""
    shop = Shop(trial)
    proxy = trial.network.machine("proxy")
    keys = {"routes": {"rw": add_tcp_route(proxy, ROUTE_PORT, f"{shop.address}:5432")}, "haproxy": [{"url": "unix:" + proxy.path("haproxy.sock")}]}
    if is_member:
        shop.watch(FIRST, members=[{"host": proxy.address, "port": ROUTE_PORT}])
    else:
        shop.watch(ALL_KEYS, **keys)
    trial.compare("the old process ends after a reload", lambda: reload_haproxy(proxy, RENEWAL_SECONDS))
    trial.confirm_healthy()
    trial.compare("outages of the reload", lambda: has_outage(trial))
    trial.compare("a drained server loses its last session", lambda: drain_tcp_route(proxy, RENEWAL_SECONDS))


@case({"transaction": "transaction", "session": "session"}, quick=["transaction"])
def pgbouncer(trial: Trial, mode: str) -> None:
    """The exporter has the application's role and pool, as with a managed server."""
    def console(*commands: str) -> bool:
        """Each command waits until the pool's clients have let go."""
        arguments = [f"--command={command}" for command in commands]
        return succeeds(lambda: shop.machine.run("timeout", str(RENEWAL_SECONDS), f"{shop.server.programs}/psql", *arguments,
                                                 f"host=127.0.0.1 port={POOLER_PORT} user=postgres dbname=pgbouncer"))

    shop = Shop(trial)
    shop.server.sql("grant pg_monitor to app")
    pooler = shop.add_pooler(databases="shop", pool_mode=mode, default_pool_size=1 if mode == "transaction" else 10, stats_users="app")
    shop.watch(ALL_KEYS, user="app", members=[{"host": shop.address, "port": POOLER_PORT}], routes={"rw": pooler},
               pgbouncer={"addresses": [pooler]})
    leftovers = """select current_setting('statement_timeout'), current_setting('lock_timeout'), current_setting('search_path'),
        current_setting('work_mem'), current_setting('transaction_read_only'), current_setting('synchronous_commit'),
        (select count(*) from pg_prepared_statements), (select count(*) from pg_listening_channels()), (select count(*) from pg_cursors)"""
    trial.compare("what a client finds in its session",
                  lambda: {shop.sql("select pg_sleep(0.1)", leftovers, user="app", port=POOLER_PORT)[0] for _ in range(50)})
    trial.compare("PAUSE", lambda: console("pause", "resume"))
    trial.confirm_healthy()
    trial.compare("RECONNECT and WAIT_CLOSE", lambda: console("reconnect", "wait_close"))


@case({"plain": "disable", "tls": "require"})
def pooler_as_route(trial: Trial, sslmode: str) -> None:
    """PgBouncer keeps a server connection long after the login that has caused it. At each start, three logins race for them."""
    shop = Shop(trial)
    shop.machine.run(*NEW_CERTIFICATE, "-subj", "/CN=db1", "-keyout", "key", "-out", "certificate")
    pooler = shop.add_pooler(stats_users="exporter", client_tls_sslmode=sslmode, client_tls_key_file="key",
                             client_tls_cert_file="certificate")
    shop.watch(SETUPS["routes"], routes={"rw": pooler}, pgbouncer={"addresses": [pooler]})
    shop.confirm_login()
    for start in range(10):
        trial.compare(f"createdb --template after start {start}", lambda: shop.tool("createdb", "--template", "shop", "copy"))
        shop.tool("dropdb", "--if-exists", "copy")
        if trial.exporter:
            trial.exporter.stop()
            trial.exporter.start()
            trial.confirm_healthy()
    trial.compare("dropdb", lambda: shop.tool("dropdb", "shop"))


@case({"first": FIRST, "all-keys": ALL_KEYS})
def standby(trial: Trial, setup: Setup) -> None:
    shop = Shop(trial)
    standby = Postgres(trial.network.machine("db2", "postgres"), FEEDBACK, follows=shop.server)
    routes = {"routes": {"rw": f"{shop.address}:5432", "ro": f"{standby.address}:5432"}} if setup.has_route else {}
    shop.watch(setup, [standby], **routes)
    trial.compare("dead rows after VACUUM with the standby's feedback", lambda: dead_rows_kept(shop.sql))
    shop.sql("alter table orders add city text", "truncate events")
    position = shop.sql("select pg_current_wal_lsn()")[0][0]
    trial.compare("the standby replays a migration", lambda: happens(
        lambda: standby.sql(f"select pg_last_wal_replay_lsn() >= '{position}'") == [(True,)], 20))
    trial.compare("promotion", lambda: standby.sql("select pg_promote()"))
    trial.compare("createdb --template on the promoted standby", lambda: standby.sql("create database copy template shop"))
    trial.compare("dropdb on the promoted standby", lambda: standby.sql("drop database shop"))


@case({"first": FIRST, "all-keys": ALL_KEYS, "variables": dataclasses.replace(FIRST, has_file=False)})
def patroni_cluster(trial: Trial, setup: Setup) -> None:
    members = [trial.network.machine(name, "postgres") for name in ("db1", "db2")]
    store = trial.network.machine("store", "postgres")
    feedback = {"postgresql": {"parameters": FEEDBACK}}
    cluster = patroni.Cluster(members, [store], proxies=[store] if setup.has_route else [], settings=patroni.SHORT_TIMEOUTS | feedback)
    cluster.start()
    first, second = members
    create_shop(first.address)
    entry = cluster.exporter_entry() if setup.has_route else {"name": "shop", "patroni": "http://db1:8008", "query_timeout": "2s"}
    entry.get("etcd", {})["watch"] = True
    variables = ["PATRONI_URL=http://db1:8008", "PGUSER=exporter", f"PGPASSWORD={PASSWORD}", "SENTINEL_POSTGRES_DATABASE=shop"]
    if setup.has_file:
        trial.watch("postgres-ha", postgres_config(entry | setup.keys, **setup.top))
    else:
        trial.watch("postgres-ha", None, environment=variables)
    trial.compare("dead rows after VACUUM", lambda: dead_rows_kept(lambda *statements: sql(first.address, *statements, dbname="shop")))
    trial.compare("switchover", lambda: cluster.request("POST", "/switchover", {"leader": first.name, "candidate": second.name}))
    trial.compare("the former leader streams", lambda: until("it streams", cluster.is_complete))
    # Patroni refuses a restart until it has finished the demotion, which may be seconds later.
    until("its Patroni follows", lambda: f"following a leader ({second.name})" in first.read("patroni.log"))
    trial.compare("restart of the standby", lambda: patroni.request(first, "/restart", "POST", {}))
    trial.confirm_healthy()
    trial.compare("rows", lambda: sql(second.address, ROWS, dbname="shop"))
    trial.compare("dropdb on the new leader", lambda: sql(second.address, "drop database shop"))
