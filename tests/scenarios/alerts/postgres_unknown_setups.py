"""What the exporter cannot see of PostgreSQL is neither an outage nor good news."""
import json
import os
import re
import time
from typing import Any

from postgres_successor_incidents import expect
from rig.exporter import Exporter
from rig.machines import Machine
from rig.name_servers import add_dnsmasq
from rig.patroni import SHORT_TIMEOUTS, Cluster
from rig.postgres import PASSWORD, Postgres, add_pgbouncer, members_entry, postgres_config, sql
from rig.waiting import until
from scene import Scene, reports_of, setup, status_of

TICKETS = "PostgresDetailsHidden PostgresNeedsAttention PostgresStandbyMissing PostgresLagUnknown"
DENIED = ("pg_walfile_name(pg_lsn)", "pg_stat_get_wal_receiver()", "pg_stat_get_wal_senders()", "pg_is_wal_replay_paused()",
          "pg_control_checkpoint()", "pg_current_wal_insert_lsn()")
MISSING = ("pg_last_wal_replay_lsn", "pg_current_wal_flush_lsn")
UNSUPPORTED = {"pg_last_xact_replay_timestamp": ("timestamptz", "0A000"), "pg_last_wal_receive_lsn": ("pg_lsn", "0A000"),
               "pg_current_wal_lsn": ("pg_lsn", "55000"), "pg_ls_waldir": ("table (name text, size bigint)", "0A000"),
               "pg_ls_archive_statusdir": ("table (name text, modification timestamptz)", "0A000")}


def causes_of(exporter: Exporter) -> set[str]:
    return {labels["cause"] for labels, _ in exporter.scrape().all("ha_cause_info")}


def value_of(exporter: Exporter, name: str, **labels: str) -> Any:
    return exporter.scrape().get(name, **{"service": "postgres"} if name.startswith("ha_") else {}, **labels)


def imitate_aurora(writer: Postgres) -> None:
    statements = [f"revoke execute on function {name} from public" for name in DENIED]
    statements += [f"alter function {name}() rename to former_{name}" for name in (*MISSING, *UNSUPPORTED)]
    statements += [f"create function pg_catalog.{name}() returns {result} language plpgsql as"
                   f" $$ begin raise sqlstate '{state}' using message = 'not supported'; end $$"
                   for name, (result, state) in UNSUPPORTED.items()]
    for database in "postgres", "shop":
        writer.sql(";".join(statements), dbname=database)


def end_imitation(writer: Postgres) -> None:
    statements = [f"grant execute on function {name} to public" for name in DENIED]
    statements += [f"drop function {name}()" for name in UNSUPPORTED]
    statements += [f"alter function former_{name}() rename to {name}" for name in (*MISSING, *UNSUPPORTED)]
    for database in "postgres", "shop":
        writer.sql(";".join(statements), dbname=database)


@setup(up=1, quiet=TICKETS, seconds=15)
def pg_unknown_aurora(scene: Scene) -> None:
    """A writer and a reader reject the functions that show the WAL, and the writer is read-only for a while."""
    writer = Postgres(scene.machine("writer", "postgres"))
    writer.sql("create database shop")
    imitate_aurora(writer)
    reader = Postgres(scene.machine("reader", "postgres"), follows=writer)
    scene.watch("postgres-ha", postgres_config(members_entry(writer, reader, database="shop", failover_time="120s", query_timeout="2s")))
    program = f"{scene.network.build}/postgres-ha-exporter"
    managed = Exporter(scene.observer, program, postgres_config(members_entry(writer, database="shop"), login={"user": "visitor"}))
    drop_ins = [Exporter(scene.machine("beside-" + server.name), program, None,
                         environment=[f"DATA_SOURCE_NAME=postgresql://app:{PASSWORD}@{server.address}/shop?sslmode=disable"])
                for server in (writer, reader)]

    def are_well() -> bool:
        pages = [scene.exporter.scrape("/probe?target=shop/" + name) for name in ("writer", "reader")]
        pages += [managed.scrape("/probe?target=shop/writer"), *(exporter.scrape() for exporter in drop_ins)]
        assert [(page.get("pg_up"), page.get("pg_exporter_last_scrape_error")) for page in pages] == [(1, 0)] * 5
        assert [page.get("pg_replication_is_replica") for page in pages] == [0, 1, 0, 0, 1]
        assert not any(page.all("pg_replication_lag_seconds") for page in pages)
        return all(status_of(one).grade == "good" and "wal_hidden" in causes_of(one) for one in (scene.exporter, managed, *drop_ins))

    def logged_errors() -> int:
        return sum(server.host.read("postgres.log").count("ERROR:") for server in (writer, reader))

    until("all exporters are content", are_well, 60, pause=1)
    assert not scene.exporter.scrape().all("postgres_ha_prospective_loss_seconds")
    errors = logged_errors()
    writer.set("default_transaction_read_only", "on")
    until("all notice it", lambda: all("read_only" in causes_of(one) for one in (scene.exporter, managed, drop_ins[0])), 30, pause=1)
    writer.set("default_transaction_read_only", "off")
    scene.await_scrapes(15)
    until("all exporters are content again", are_well, 60, pause=1)
    assert logged_errors() == errors, "the servers keep logging errors"
    scene.notes.append(f"{errors} errors in the logs")
    end_imitation(writer)
    until("the lag is known", lambda: value_of(scene.exporter, "postgres_ha_prospective_loss_seconds") == 0
          and not causes_of(scene.exporter), 90, pause=1)


def start_resolver(scene: Scene) -> Machine:
    """It has NAME.lan.test for each machine, which only the exporter uses."""
    records = [f"host-record={name}.lan.test,{machine.address}" for name, machine in scene.network.machines.items()]
    resolver = scene.machine("dns")
    add_dnsmasq(resolver, ["local=/test/", *records])
    scene.network.use_resolvers(resolver.address)
    return resolver


def by_name(scene: Scene, config: dict[str, Any]) -> dict[str, Any]:
    names = {machine.address: name + ".lan.test" for name, machine in scene.network.machines.items()}
    return json.loads(re.sub(r"10\.77\.1\.\d+", lambda address: names[address[0]], json.dumps(config)))


def expect_blindness(scene: Scene) -> None:
    until("the page on blindness is the only one, and names the lookup",
          lambda: [(one.name, "lookup" in one.text) for one in scene.alerts() if one.pages] == [("PostgresNobodyLooking", True)],
          90, pause=1)
    assert not scene.exporter.scrape().all("ha_service_up")


@setup(up=1, seconds=20)
def pg_unknown_resolver_hangs_at_boot(scene: Scene) -> None:
    """The exporter has only names for Patroni, etcd, HAProxy and the write port."""
    members, proxy = scene.machines("db1 db2", "postgres"), scene.machine("proxy")
    cluster = Cluster(members, store=[proxy], proxies=[proxy])
    cluster.start()
    resolver = start_resolver(scene)
    resolver.freeze("dnsmasq")
    scene.watch("postgres-ha", by_name(scene, postgres_config(cluster.exporter_entry())), cluster.client(), healthy=False)
    expect_blindness(scene)
    assert causes_of(scene.exporter) == {"lookup_fails"}
    resolver.thaw("dnsmasq")
    until("the status is good", lambda: status_of(scene.exporter).grade == "good", 90, pause=1)
    assert not any(count for _, count in scene.exporter.scrape().all("ha_outages_total"))


@setup(up=0, pages="PostgresNoLeader", cause="unreachable", seconds=60)
def pg_unknown_resolver_or_name(scene: Scene) -> None:
    """A resolver that is down begins no outage, and ends none. One that denies the name begins one."""
    server = Postgres(scene.machine("db1", "postgres"))
    pooler = add_pgbouncer(server.host, stats_users="exporter")
    resolver = start_resolver(scene)
    resolver.stop("dnsmasq")
    entry = members_entry(server, routes={"rw": pooler}, pgbouncer={"addresses": [pooler]}, query_timeout="2s",
                          application={"user": "app", "password": PASSWORD, "database": "postgres"})
    scene.watch("postgres-ha", by_name(scene, postgres_config(entry)), healthy=False)
    exporter = scene.exporter
    expect_blindness(scene)
    resolver.start("dnsmasq")
    until("the status is good", lambda: status_of(exporter).grade == "good", 60, pause=1)
    assert not any(count for _, count in exporter.scrape().all("ha_outages_total"))

    server.host.stop("postgres")
    began = until("the outage begins", lambda: value_of(exporter, "ha_open_outage_start_timestamp_seconds"))
    exporter.stop()
    resolver.stop("dnsmasq")
    exporter.start()
    until("the lookup fails", lambda: "lookup_fails" in causes_of(exporter))
    assert abs(value_of(exporter, "ha_open_outage_start_timestamp_seconds") - began) < 2
    server.start()
    resolver.start("dnsmasq")
    until("the outage ends", lambda: value_of(exporter, "ha_service_up") == 1, 60)

    exporter.stop()
    add_dnsmasq(resolver, ["local=/test/"])
    exporter.start()


def expect_never_ready(scene: Scene, leader: str) -> None:
    """Follows the forecast until the exporter has found the divergence, and for some of the standby's attempts to stream."""
    found = None

    def has_lasted() -> bool:
        nonlocal found
        forecasts = [each for report in reports_of(scene.exporter) for each in report["plugs"] if each["gone"] == leader]
        if any(each["after"] == "takes_over" for each in forecasts):
            scene.faults.add("THE DIVERGED STANDBY IS CALLED READY")
        found = (found or time.monotonic()) if "diverged" in causes_of(scene.exporter) else None
        return found is not None and time.monotonic() - found > 10
    until("the divergence is found, and stays", has_lasted, 120, pause=0.3)


@setup(up=1, seconds=0, may_page="PostgresMemberDiverged PostgresNoFailoverCandidate")
def pg_unknown_timeline_without_patroni(scene: Scene) -> None:
    """The old leader returns as a standby without a rewind, and is then cloned. Another standby reads the archive."""
    machines = scene.machines("db1 db2 db3", "postgres")
    archive = machines[0].path("archive")
    machines[0].run("mkdir", archive)
    settings = {"archive_mode": "on", "archive_command": f"cp %p {archive}/%f"}
    old = Postgres(machines[0], settings)
    new = Postgres(machines[1], settings, follows=old)
    fed = Postgres(machines[2], {"restore_command": f"cp {archive}/%f %p"}, follows=old)
    fed.set("primary_conninfo", "")
    new.sql("select pg_promote()")
    old.set("archive_command", "")
    old.sql("insert into writes select generate_series(1, 200000)")
    old.set("primary_conninfo", f"host={new.address} user=postgres")
    old.host.stop("postgres")
    old.host.write("data/standby.signal", "")
    old.start()
    entry = members_entry(old, new, fed, failover_time="30s", demotes_old_leader=True, store_servers=[], query_timeout="2s")
    scene.watch("postgres-ha", postgres_config(entry, watch={"canary_interval": "0s"}))
    expect_never_ready(scene, "db2")

    def is_known() -> bool:
        new.sql("checkpoint", "select pg_switch_wal()")
        fed.sql("checkpoint")
        return value_of(scene.exporter, "postgres_ha_member_diverged", member="db3") == 0
    until("the timeline of the archive's reader is known", is_known, 60, pause=2)
    old.host.stop("postgres")
    old.host.run("rm", "-r", "data")
    Postgres(old.host, settings, follows=new)
    expect(scene, "takes_over", gone="db2")
    until("the alerts have ended", lambda: all(alert.is_firing for alert in scene.alerts() if alert.pages), 60, pause=1)


@setup(up=1, pages="PostgresMemberDiverged", cause="diverged", quiet="PostgresLagUnknown", may_page="PostgresNoFailoverCandidate",
       seconds=45)
def pg_unknown_timeline_after_failed_rewind(scene: Scene) -> None:
    """Patroni's leader crashes with WAL that its standby lacks, and pg_rewind misses a file."""
    old, new = members = scene.machines("db1 db2", "postgres")
    cluster = Cluster(members, store=[scene.machine("etcd")], settings=SHORT_TIMEOUTS | {"maximum_lag_on_failover": 10**9})
    cluster.start()
    old.drop(f"to {new.address}")
    (first,), = sql(old.address, "select pg_walfile_name(pg_current_wal_insert_lsn())")
    sql(old.address, *["insert into writes select generate_series(1, 100000)", "checkpoint"] * 2)
    old.lose_power()
    os.remove(old.path("data/pg_wal/" + first))
    until("the standby is promoted", lambda: sql(new.address, "select not pg_is_in_recovery()")[0][0], 90, pause=1)
    scene.watch("postgres-ha", postgres_config(cluster.exporter_entry(), watch={"canary_interval": "3s"}))
    old.boot()
    expect_never_ready(scene, "db2")
