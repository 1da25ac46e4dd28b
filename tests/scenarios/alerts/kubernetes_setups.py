"""The Helm chart's examples, against servers with the defaults of their operators and charts.

Each set-up is healthy at first, and then goes through a crashed standby, a switchover and a failover. The servers are
real. The operators and Kubernetes are not: rig/kubernetes.py and these functions do what their documentation describes.
"""
import subprocess
from typing import Any, Callable, Sequence

from rig import patroni, postgres, redis
from rig.certificates import Authority
from rig.client import Client
from rig.kubernetes import DOMAIN, Namespace
from rig.machines import Machine
from rig.postgres import Postgres, tls_settings
from rig.waiting import http, repeat, until
from scene import Scene, setup

CREATE_ROLE = f"create role sentinel_exporter login password '{postgres.PASSWORD}' in role pg_monitor"
CLOUDNATIVE_PG = {"cluster_name": "main", "wal_level": "logical", "wal_log_hints": "on", "wal_sender_timeout": "5s",
                  "wal_receiver_timeout": "5s", "archive_mode": "on", "archive_command": "true", "restart_after_crash": "off"}
SPILO = {"ttl": 30, "loop_wait": 10, "retry_timeout": 10, "maximum_lag_on_failover": 33554432, "failsafe_mode": False}
DISABLED_COMMANDS = ['rename-command FLUSHDB ""', 'rename-command FLUSHALL ""']


def install(scene: Scene, namespace: Namespace, example: str, client: Client) -> None:
    scene.watch(*namespace.install(example, postgres.PASSWORD), client)


def labels_of(scene: Scene, series: str, label: str, value: float = 1) -> set[str]:
    return {labels[label] for labels, found in scene.exporter.scrape().all(series) if found == value}


def whatif(scene: Scene, name: str) -> bool:
    """Raises with the answer, unless it is yes."""
    done = subprocess.run([f"{scene.network.build}/sentinelctl", "whatif", name, "--exporter", scene.exporter.address],
                          capture_output=True, text=True, timeout=60)
    assert done.returncode == 0, done.stdout + done.stderr
    return True


def await_rules(scene: Scene) -> None:
    """Waits until every rule has been evaluated on a scrape from after this call."""
    def times() -> list[str]:
        return [group["lastEvaluation"] for group in scene.prometheus.api("rules")["groups"] if group["interval"] <= 30]

    scrapes = scene.prometheus.query("count_over_time(up[1h])")[0]["value"][1]
    scene.await_scrapes(int(scrapes) + 1)
    before = times()
    until("the rules are evaluated", lambda: all(old != new for old, new in zip(before, times())), 90, pause=1)


def expect_healthy(scene: Scene, names: Sequence[str]) -> None:
    """No alert of any priority is even pending, and each pod may be lost."""
    for name in names:
        until(f"whatif permits {name}", lambda: whatif(scene, name), 60, pause=2)
    await_rules(scene)
    assert not scene.see().alerts, f"the healthy service has alerts: {scene.see().alerts}"


def expect_alert(scene: Scene, name: str) -> None:
    until(name, lambda: name in {alert.name for alert in scene.see().alerts}, 120, pause=2)


def expect(what: str, found: Callable[[], object], wanted: Callable[[], object], seconds: float = 120) -> None:
    def are_equal() -> bool:
        last = found()
        assert last == wanted(), f"{last} instead of {wanted()}"
        return True

    until(what, are_equal, seconds, pause=1)


def expect_change(scene: Scene, kind: str, old: str, new: Callable[[], str]) -> None:
    def changes() -> list[tuple[str, ...]]:
        return [(each["kind"], each["from"], each["to"]) for each, _ in scene.exporter.scrape().all("ha_last_failover_info")]

    expect("the last change", changes, lambda: [(kind, old, new())])
    until("the client is served again", lambda: scene.client and scene.client.is_steady(2), 60)


def expect_members(scene: Scene, *names: str) -> None:
    def members() -> dict[str, float]:
        return {labels["member"]: value for labels, value in scene.exporter.scrape().all("postgres_ha_member_up")}

    expect("the members", members, lambda: dict.fromkeys(names, 1), 60)


def await_replication(primary: Machine, standby: Machine) -> None:
    """Does not rely on pg_stat_replication, which still lists a standby after its machine has failed."""
    ((position,),) = postgres.sql(primary.address, "select pg_current_wal_flush_lsn() + 1")
    query = f"select pg_last_wal_replay_lsn() >= '{position}'"
    until(f"{standby.name} follows {primary.name}", lambda: postgres.sql(standby.address, query)[0][0], 90)


@setup(seconds=30, warns="PostgresFailover PostgresStandbyMissing", says="main-2 took over from main-3", up=1)
def kubernetes_cloudnative_pg(scene: Scene) -> None:
    """The example for CloudNativePG, with three instances."""
    namespace = Namespace(scene.network)
    role = "cnpg.io/instanceRole"
    namespace.service("main-rw", {role: "primary"}, 5432)
    namespace.service("main-ro", {role: "replica"}, 5432)
    authority = Authority(scene.observer)
    servers: list[Postgres] = []
    for name in ("main-1", "main-2", "main-3"):
        labels = {"cnpg.io/cluster": "main", "cnpg.io/podRole": "instance", role: "replica" if servers else "primary"}
        pod = namespace.pod(name, labels, "postgres")
        server = Postgres(pod, CLOUDNATIVE_PG | tls_settings(authority.issue(pod)), servers[0] if servers else None)
        server.set("primary_conninfo", f"host=main-rw user=postgres application_name={name} sslmode=require")
        servers.append(server)
    first, second, _ = servers
    first.sql(CREATE_ROLE)
    first.sql("create database app")
    names = [server.name for server in servers]

    def promote(pod: Machine) -> None:
        postgres.sql(pod.address, "select pg_promote()")
        namespace.label(pod, {role: "primary"})

    install(scene, namespace, "cloudnative-pg", postgres.writer("main-rw"))
    expect_members(scene, *names)
    expect_healthy(scene, names)

    namespace.label(scene["main-2"], {role: "not ready"})
    second.host.kill("postgres")
    expect_alert(scene, "PostgresStandbyMissing")
    assert labels_of(scene, "postgres_ha_member_up", "member", 0) == {"main-2"}
    namespace.recreate(scene["main-2"])
    expect_members(scene, *names)
    namespace.label(scene["main-2"], {role: "replica"})
    await_replication(scene["main-1"], scene["main-2"])

    first.host.stop("postgres")
    namespace.label(scene["main-1"], {role: "not ready"})
    promote(scene["main-3"])
    first.host.write("data/standby.signal", "")
    first.start()
    namespace.label(scene["main-1"], {role: "replica"})
    expect_change(scene, "switchover", "main-1", lambda: "main-3")
    assert scene.exporter.scrape().get("ha_last_failover_lost_low_seconds", service="postgres") == 0
    assert scene.client and scene.client.lost_writes() == 0
    await_replication(scene["main-3"], scene["main-2"])

    scene["main-3"].lose_power()
    namespace.label(scene["main-3"], {role: "not ready"})
    until("the outage is seen", lambda: scene.see().up == 0, 60)
    promote(scene["main-2"])
    expect_change(scene, "failover", "main-3", lambda: "main-2")


@setup(seconds=30, pages="PostgresNoFailoverCandidate", warns="PostgresFailover", says="acid-main-0 took over from acid-main-1", up=1)
def kubernetes_zalando(scene: Scene) -> None:
    """The example for Zalando's operator, with two instances. etcd stands in for the Kubernetes API."""
    namespace = Namespace(scene.network)
    namespace.service("acid-main", {"spilo-role": "master"}, 5432)
    names = ["acid-main-0", "acid-main-1"]
    pods = [namespace.pod(name, {"application": "spilo", "cluster-name": "acid-main"}, "postgres") for name in names]
    first, second = pods
    authority = Authority(scene.observer)
    tls = {pod.name: {"postgresql": {"parameters": tls_settings(authority.issue(pod))}} for pod in pods}
    cluster = patroni.Cluster(pods, [scene.machine("api", "postgres")], settings=SPILO, local_settings=tls)
    cluster.start()
    postgres.sql(first.address, CREATE_ROLE)
    postgres.sql(first.address, "create database shop")

    def label_roles() -> None:
        roles = cluster.roles()
        for pod in pods:
            namespace.label(pod, {"spilo-role": "master" if roles.get(pod.name) == "leader" else "replica"})

    repeat(label_roles, pause=1)
    install(scene, namespace, "zalando", postgres.writer("acid-main"))
    expect_healthy(scene, names)

    second.kill("patroni")
    expect_alert(scene, "PostgresNoFailoverCandidate")
    del second.services["patroni"]  # Its configuration has the old address.
    namespace.recreate(second)
    cluster.start_patroni(second)
    await_replication(first, second)
    expect_members(scene, *names)

    until("Patroni switches over", lambda: http(f"http://{first.address}:8008/switchover", "POST", {"leader": first.name}), pause=2)
    expect_change(scene, "switchover", first.name, lambda: second.name)
    await_replication(second, first)
    until("the old leader is a candidate", lambda: whatif(scene, second.name), 60, pause=2)

    second.lose_power()
    expect_change(scene, "failover", second.name, lambda: first.name)


def play_redis(scene: Scene, deployment: redis.RedisDeployment, names: Sequence[str], before_failover: Callable[[Machine], Any]) -> None:
    """`before_failover` is what the chart's preStop hook does on the master before SENTINEL FAILOVER."""
    def address_of(pod: Machine) -> str:
        return f"{deployment.host(pod)}:{redis.NODE_PORT}"

    expect_healthy(scene, names)

    master, replica, _ = deployment.nodes
    replica.kill("redis")
    expect_alert(scene, "RedisReplicaMissing")
    assert labels_of(scene, "redis_sentinel_node_up", "node", 0) == {address_of(replica)}
    replica.start("redis")
    deployment.wait_until_settled()

    before_failover(master)
    until("the Sentinel accepts the failover", lambda: deployment.ask_sentinel(master, "FAILOVER", redis.NAME), 30, pause=1)
    until("the Sentinels agree", lambda: all(deployment.ask_sentinel(pod, "GET-MASTER-ADDR-BY-NAME", redis.NAME)[0]
                                             != deployment.host(master) for pod in deployment.sentinels), 60, pause=0.2)
    master.stop("redis")
    deployment.add_node(master, deployment.master())
    expect_change(scene, "switchover", address_of(master), lambda: address_of(deployment.master()))
    deployment.wait_until_settled()

    master = deployment.master()
    master.lose_power()
    expect_change(scene, "failover", address_of(master), lambda: address_of(deployment.master()))


@setup(seconds=30, warns="RedisFailover RedisReplicaMissing", up=1)
def kubernetes_redis_bitnami(scene: Scene) -> None:
    """The example for Bitnami's Redis chart, whose servers announce their names."""
    namespace = Namespace(scene.network)
    namespace.service("redis-headless", {"app": "redis"})
    names = [f"redis-node-{number}" for number in range(3)]
    pods = [namespace.pod(name, {"app": "redis"}) for name in names]
    for pod in pods:
        pod.name = f"{pod.name}.redis-headless.{DOMAIN}"
    settings = redis.Settings(nodes=["appendonly yes", 'save ""', *DISABLED_COMMANDS], down_after_seconds=60, hostnames=True)
    deployment = redis.RedisDeployment(pods, pods, settings)
    install(scene, namespace, "redis-bitnami", deployment.client())
    play_redis(scene, deployment, names, lambda master: deployment.ask(master, "CLIENT", "PAUSE", 22000, "WRITE"))


# Each new master refuses writes until a replica has attached, which keeps RedisWritesRefused pending for three minutes.
@setup(seconds=210, warns="RedisFailover RedisReplicaMissing", may_page="RedisWritesLost", up=1)
def kubernetes_redis_ha(scene: Scene) -> None:
    """The example for the chart redis-ha, whose servers announce the address of a Service for each pod."""
    namespace = Namespace(scene.network)
    pods = [namespace.pod(f"redis-ha-server-{number}", {}) for number in range(3)]
    names = [f"redis-ha-announce-{number}" for number in range(3)]
    for name, pod in zip(names, pods):
        namespace.point(name, pod.address)  # Such a Service is a permanent address of one pod.
    nodes = ["min-replicas-to-write 1", "min-replicas-max-lag 5", "maxmemory-policy volatile-lru", "save 900 1",
             "repl-diskless-sync yes", *DISABLED_COMMANDS]
    sentinels = ['requirepass ""', f"sentinel parallel-syncs {redis.NAME} 5"]
    deployment = redis.RedisDeployment(pods, pods, redis.Settings(nodes=nodes, sentinels=sentinels, down_after_seconds=10))
    client = deployment.client()
    install(scene, namespace, "redis-ha", client)
    play_redis(scene, deployment, names, lambda master: None)
    assert "RedisWritesLost" not in {alert.name for alert in scene.see().alerts} or client.lost_writes() > 0


@setup(seconds=30, up=1)
def kubernetes_pods_come_and_go(scene: Scene) -> None:
    """Nameless servers and etcd behind headless Services, with verify-full. Pods move and leave, and then DNS fails."""
    namespace = Namespace(scene.network)
    namespace.service("db", {"app": "db"})
    namespace.service("etcd", {"app": "etcd"})
    patroni.start_etcd([namespace.pod(f"etcd-{number}", {"app": "etcd"}) for number in range(3)])
    authority = Authority(scene.observer)
    pods = [namespace.pod(f"db-{number}", {"app": "db"}, "postgres") for number in range(3)]
    settings = [tls_settings(authority.issue(pod, ["db"])) for pod in pods]
    primary = Postgres(pods[0], settings[0])
    for pod, tls in zip(pods[1:], settings[1:]):
        Postgres(pod, tls, primary).set("primary_conninfo", "host=db-0.db user=postgres")
    entry = {"name": "shop", "members": [{"host": "db"}], "etcd": {"endpoints": ["http://etcd:2379"]},
             "application": {"user": "app", "database": "postgres"}}
    login = {"sslmode": "verify-full", "sslrootcert": authority.file}
    scene.watch("postgres-ha", postgres.postgres_config(entry, login=login))
    expect_members(scene, *(f"{pod.address}:5432" for pod in pods))
    until("all members of etcd are polled", lambda: len(labels_of(scene, "postgres_ha_etcd_up", "endpoint")) == 3, 60)

    namespace.recreate(pods[0])
    namespace.delete(pods[2])
    expect_members(scene, *(f"{pod.address}:5432" for pod in pods[:2]))
    until("the application is served", lambda: labels_of(scene, "postgres_ha_application_up", "pg_cluster"), 60)
    assert not scene.exporter.scrape().all("ha_last_failover_info")
    namespace.dns.machine.stop("authoritative")


@setup(seconds=30, up=1)
def kubernetes_redis_without_sentinel(scene: Scene) -> None:
    """Redis nodes with TLS behind a headless Service. The replica's pod moves."""
    namespace = Namespace(scene.network)
    namespace.service("cache", {"app": "redis"})
    authority = Authority(scene.observer)
    pods = [namespace.pod(f"cache-{number}", {"app": "redis"}) for number in range(2)]
    for pod in pods:
        certificate = authority.issue(pod, ["cache"])
        follows = [] if pod is pods[0] else ["replicaof cache-0.cache 6379"]
        redis.add_redis(pod, "tls-port 6380", f"tls-cert-file {certificate.file}", f"tls-key-file {certificate.key}",
                        "tls-auth-clients no", "repl-diskless-sync-delay 0", *follows)
    entry = {"name": "cache", "servers": ["cache:6380"], "redis_tls": {"ca_file": authority.file}, "canary": {"enabled": True}}
    scene.watch("redis-sentinel", {"deployments": [entry]})
    namespace.recreate(pods[1])
    until("the exporter follows the pod", lambda: not labels_of(scene, "redis_sentinel_node_up", "node", 0)
          and labels_of(scene, "redis_sentinel_node_up", "node") == {f"{pod.address}:6380" for pod in pods}, 60)
