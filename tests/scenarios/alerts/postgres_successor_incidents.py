"""Standbys that would not work after a failover, and one that would. Each set-up checks the forecast for the leader."""
import json
from typing import Any, Optional

from rig.patroni import SHORT_TIMEOUTS, Cluster
from rig.postgres import PASSWORD, POOLER_PORT, Settings, add_pgbouncer, alter_system, postgres_config, sql
from rig.proxies import tell_haproxy
from rig.waiting import until
from scene import Scene, setup


def expect(scene: Scene, after: str, says: str = "", assumes: str = "", gone: str = "db1") -> None:
    """`gone` is a part, or a machine's address."""
    def matches() -> bool:
        (forecast,) = [each for report in json.loads(scene.exporter.get("/report"))["reports"] for each in report["plugs"]
                       if each["gone"] == gone]
        assert forecast["after"] == after and says in forecast["why"], forecast["why"]
        assert assumes in " ".join(forecast["assumptions"]), forecast["assumptions"]
        return True
    until(f"the forecast without {gone} is {after}", matches, 60, pause=2)


def watch(scene: Scene, cluster: Cluster, entry: Settings) -> None:
    scene.watch("postgres-ha", postgres_config(entry, watch={"canary_interval": "3s", "route_interval": "2s"}), cluster.client())
    # These set-ups end at once, and an evaluation before the first scrape leaves an alert pending.
    until("the rules have seen the exporter", lambda: scene.prometheus.query("postgres:promotion_patience_seconds") and not any(
        alert["labels"]["alertname"] == "PostgresNoExporter" for alert in scene.prometheus.alerts()), 90, pause=2)


def start(scene: Scene, pooled: bool = False, entry: Optional[Settings] = None, **keys: Any) -> Cluster:
    """Starts two members behind HAProxy, and waits until a failover is forecast to work."""
    members, proxy = scene.machines("db1 db2", "postgres"), scene.machine("proxy")
    cluster = Cluster(members, store=[proxy], proxies=[proxy], backend_port=POOLER_PORT if pooled else 5432, **keys)
    cluster.start()
    entry = cluster.exporter_entry() | (entry or {})
    if pooled:
        entry["pgbouncer"] = {"addresses": [add_pgbouncer(member, stats_users="exporter") for member in members]}
    watch(scene, cluster, entry)
    expect(scene, "takes_over")
    return cluster


@setup(up=1, seconds=0)
def pg_successor_read_only(scene: Scene) -> None:
    """A smaller standby is fine, until it has default_transaction_read_only in its own configuration."""
    smaller = {"postgresql": {"parameters": {"shared_buffers": "2MB", "work_mem": "1MB", "log_connections": "on"}}}
    cluster = start(scene, local_settings={"db2": smaller})
    alter_system(cluster.members[1].address, "default_transaction_read_only", "on")
    expect(scene, "by_hand")


@setup(up=1, seconds=0)
def pg_successor_session_defaults(scene: Scene) -> None:
    """The standby has other defaults for settings that the exporter overrides in its own sessions."""
    standby = start(scene).members[1]
    changed = {"statement_timeout": "500", "search_path": "other", "default_transaction_isolation": "serializable"}
    sql(standby.address, *(f"alter system set {name} = '{value}'" for name, value in changed.items()), "select pg_reload_conf()")
    until("all are shown", lambda: {labels["setting"] for labels, _ in scene.exporter.scrape().all("ha_difference_info")} == set(changed), 45)
    expect(scene, "unknown")


@setup(up=1, seconds=0)
def pg_successor_check_blocked(scene: Scene) -> None:
    """A firewall blocks HAProxy's health check of the standby."""
    cluster = start(scene)
    cluster.proxies[0].drop(f"to {cluster.members[1].address} ipproto tcp dport 8008")
    expect(scene, "by_hand")


@setup(up=1, seconds=0)
def pg_successor_pooler_stopped(scene: Scene) -> None:
    """PgBouncer is stopped on the standby, and HAProxy checks only Patroni."""
    start(scene, pooled=True).members[1].kill("pgbouncer")
    expect(scene, "by_hand")


@setup(up=1, seconds=0)
def pg_successor_pooler_differs(scene: Scene) -> None:
    """The standby's PgBouncer runs, but clients would not get through it, for one reason after the other."""
    application = {"user": "app", "password": PASSWORD, "database": "postgres"}
    cluster = start(scene, pooled=True, entry={"application": application})
    leader, standby = cluster.members
    add_pgbouncer(standby, leader.address, stats_users="exporter")
    expect(scene, "unknown", says="which leads to db1")
    add_pgbouncer(standby, stats_users="exporter", max_client_conn=20)
    expect(scene, "unknown", says="pgbouncer max_client_conn is 100 on db1 and 20 on db2")
    add_pgbouncer(standby, stats_users="exporter")
    standby.write("users", standby.read("users").replace('"app"', '"other"'))
    standby.restart("pgbouncer")
    expect(scene, "unknown", says="The application would reach db2")
    tell_haproxy(cluster.proxies[0], f"set server primary/db2 addr {standby.address} port 6433")
    expect(scene, "by_hand", says=":6433, where a new session fails")


@setup(up=1, seconds=0)
def pg_successor_is_the_only_reader(scene: Scene) -> None:
    """The read port leads to the only standby. The write proxy has an unusual name, and Patroni has keys that it ignores."""
    members, proxy = scene.machines("db1 db2", "postgres"), scene.machine("proxy")
    cluster = Cluster(members, store=[proxy], proxies=[proxy])
    cluster.settings |= {"initdb": ["data-checksums"], "pg_hba": ["host all all all md5"]}
    cluster.start()
    servers = "".join(f"  server {m.name} {m.address}:5432 check port 8008 inter 1s fall 1\n" for m in members)
    proxy.write("haproxy.conf", proxy.read("haproxy.conf").replace("listen primary", "listen postgres")
                + f"\nlisten standbys\n  bind :5001\n  option httpchk GET /replica\n{servers}")
    proxy.restart("haproxy")
    entry = cluster.exporter_entry() | {"haproxy": [{"url": f"http://{proxy.address}:7000/;csv"}]}
    watch(scene, cluster, entry)
    expect(scene, "takes_over")
    entry["routes"]["ro"] = f"{proxy.address}:5001"
    scene.exporter.reload(postgres_config(entry))
    expect(scene, "unknown", says="No standby remains for the read port", gone="db2")
    expect(scene, "unknown", says="once db2 is promoted")


@setup(up=1, seconds=0)
def pg_successor_second_addresses(scene: Scene) -> None:
    """HAProxy is on a second address of the leader's machine, and the only etcd on one of the standby's."""
    leader, standby = scene.machines("db1 db2", "postgres")
    front, back = "10.77.100.1", "10.77.100.2"
    leader.add_address(front)
    standby.add_address(back)
    cluster = Cluster([leader, standby], store=[standby], proxies=[leader])
    cluster.start()
    entry = cluster.exporter_entry() | {"routes": {"rw": f"{front}:5000"}, "haproxy": [{"url": f"http://{front}:7000/;csv"}],
                                        "etcd": {"endpoints": [f"http://{back}:2379"]}}
    watch(scene, cluster, entry)
    expect(scene, "unknown", says="so HAProxy may run there", gone=leader.address)
    expect(scene, "unknown", says="known to remain: only 0 of 1", gone=standby.address)


@setup(up=1, seconds=0)
def pg_successor_assumptions(scene: Scene) -> None:
    """No route is configured and the store has one server, so the answers rest on files that the exporter cannot read."""
    store = scene.machine("store")
    cluster = Cluster(scene.machines("db1 db2 db3", "postgres"), store=[store])
    cluster.settings |= {"failsafe_mode": True}
    cluster.start()
    watch(scene, cluster, cluster.exporter_entry())
    expect(scene, "takes_over", assumes="routes is not configured")
    expect(scene, "takes_over", assumes="The standbys may replicate from each other")
    expect(scene, "works", assumes="restapi.allowlist", gone=store.address)


@setup(up=1, seconds=0)
def pg_successor_lacks_logical_slot(scene: Scene) -> None:
    """A logical slot is in use on the leader, and Patroni does not copy it."""
    parameters = {"postgresql": {"use_slots": False, "parameters": {"wal_level": "logical"}}}
    cluster = start(scene, settings=SHORT_TIMEOUTS | parameters)
    leader = cluster.members[0]
    sql(leader.address, "create publication everything for all tables", "select pg_create_logical_replication_slot('cdc', 'pgoutput')")
    leader.add_service("reader", [cluster.programs + "/pg_recvlogical", "--host=127.0.0.1", "--dbname=postgres", "--username=postgres",
                                  "--slot=cdc", "--start", "--file=/dev/null", "-o", "proto_version=1", "-o", "publication_names=everything"])
    expect(scene, "unknown", says="logical slot cdc")


@setup(up=1, seconds=0)
def pg_successor_access_rules(scene: Scene) -> None:
    """The standby's pg_hba.conf rejects the application, and the exporter may read it."""
    leader, standby = start(scene).members
    sql(leader.address, "grant select on pg_hba_file_rules to exporter",
        "grant execute on function pg_hba_file_rules() to exporter")
    standby.write("data/pg_hba.conf", "host all app all reject\n" + standby.read("data/pg_hba.conf"))
    until("the rule is shown", lambda: scene.exporter.scrape().all("ha_difference_info", setting="pg_hba.conf host all app all reject"), 45)
    expect(scene, "unknown")
