"""Healthy PostgreSQL and Redis behind a distant link, watched with the default timeouts."""
import json
from typing import Any, Optional, Sequence

from rig.certificates import Authority
from rig.distance import FAR, Distance
from rig.exporter import Exporter
from rig.machines import Machine
from rig.patroni import SCOPE, WRITE_PORT, Cluster
from rig.postgres import PASSWORD, POOLER_PORT, Postgres, add_pgbouncer, members_entry, postgres_config, sql, tls_settings
from rig.proxies import add_haproxy
from rig.redis import NAME, NODE_PORT, RedisDeployment, Settings, add_redis, listening_lines
from rig.waiting import repeat, until
from scene import Scene, setup

SCRAM = ("local all all trust", "host all,replication all all scram-sha-256")
APPLICATION = {"user": "app", "password": PASSWORD, "database": "postgres"}
READ_PORT = 5001


def further(scene: Scene, kind: str, config: Any = None, **variables: str) -> Exporter:
    """Starts an exporter beside the watched one. Without a configuration it is a drop-in."""
    scene.network.link.set(scene.distance)
    return Exporter(scene.observer, f"{scene.network.build}/{kind}-exporter", config,
                    environment=[f"{name}={value}" for name, value in variables.items()])


def watch(scene: Scene, kind: str, config: Any, beside: Sequence[Exporter] = ()) -> None:
    """Also requests every page of /probe again and again, each of which must say that its server is up."""
    def probe() -> None:
        for exporter in scene.exporters:
            for group in json.loads(exporter.get("/discovery")):
                target = group["labels"]["__param_target"]
                page = exporter.scrape("/probe?target=" + target)
                if 1 not in (page.get("pg_up"), page.get("redis_up")) or page.get("pg_exporter_last_scrape_error"):
                    scene.disturbances.add("PROBE FAILS: " + target)

    scene.watch(kind, config, beside=beside, scrape_seconds=15)
    repeat(probe, pause=5)


def relay_on(machine: Machine, port: int, server: str) -> None:
    """A proxy beside the exporter accepts at once, which hides the distance from TCP."""
    add_haproxy(machine, f"listen relay\n  bind :{port}\n  timeout connect 5s\n  timeout client 1h\n  timeout server 1h\n"
                         f"  server far {server}")


def postgres_with_tls(scene: Scene, name: str, follows: Optional[Postgres] = None, **settings: str) -> Postgres:
    machine = scene.machine(name, "postgres")
    return Postgres(machine, tls_settings(Authority(scene.observer, name).issue(machine)) | settings, follows, SCRAM)


@setup(distance=FAR, is_steady=True)
def distant_postgres_alone(scene: Scene) -> None:
    """One PostgreSQL with TLS 1.2 and SCRAM, also watched by a drop-in."""
    server = postgres_with_tls(scene, "db1", ssl_max_protocol_version="TLSv1.2")
    drop_in = further(scene, "postgres-ha", DATA_SOURCE_NAME=f"postgres://exporter:{PASSWORD}@db1/postgres")
    watch(scene, "postgres-ha", postgres_config(members_entry(server), login={"sslmode": "require"}), [drop_in])


@setup(distance=FAR, is_steady=True)
def distant_postgres_pooler(scene: Scene) -> None:
    """A busy leader behind PgBouncer, with a standby, heartbeats and the application's login."""
    leader = postgres_with_tls(scene, "db1")
    standby = postgres_with_tls(scene, "db2", follows=leader)
    pooler = add_pgbouncer(leader.host, auth_type="scram-sha-256", stats_users="exporter")
    with leader.host.opening_sockets():
        leader.writer(interval_seconds=0.02)
    entry = members_entry(leader, standby, routes={"rw": pooler}, pgbouncer={"addresses": [pooler]}, application=APPLICATION)
    watch(scene, "postgres-ha", postgres_config(entry, heartbeat={"enabled": True}))


@setup(distance=FAR, is_steady=True)
def distant_postgres_near_proxies(scene: Scene) -> None:
    """HAProxy and PgBouncer run beside the exporters, and only PostgreSQL is distant."""
    server = postgres_with_tls(scene, "db1")
    proxies = scene.network.machine("proxies", "postgres", is_near=True)
    relay_on(proxies, 5432, server.address + ":5432")
    add_pgbouncer(proxies, server.address)
    pooled = further(scene, "postgres-ha", postgres_config({"name": "pooled", "members": [{"host": "proxies", "port": POOLER_PORT}]}))
    watch(scene, "postgres-ha", postgres_config({"name": "relayed", "members": [{"host": "proxies"}]}), [pooled])


def start_patroni(scene: Scene) -> tuple[Cluster, dict[str, Any]]:
    """Returns a cluster of two with its entry, in which etcd and HAProxy's statistics are behind TLS."""
    members, proxy = scene.machines("pg1 pg2", "postgres"), scene.machine("proxy", "postgres")
    authority = Authority(scene.observer)
    # pg_rewind would copy the lock file of a socket in the data directory.
    with_tls = {member.name: {"postgresql": {"parameters": tls_settings(authority.issue(member)) | {"unix_socket_directories": ""}}}
                for member in members}
    cluster = Cluster(members, [proxy], proxies=[proxy], local_settings=with_tls,
                      routes={"primary": (WRITE_PORT, "GET /primary"), "replicas": (READ_PORT, "GET /read-only")})
    cluster.start()
    tls = "ssl crt " + authority.issue(proxy).with_key
    cluster.start_proxy(proxy, stats=("bind :7000 " + tls, "stats show-legends"),
                        last_section=("listen etcd", "bind :2389 " + tls, "server etcd 127.0.0.1:2379"))
    until("HAProxy leads to the leader", lambda: sql(proxy.address, "select 1", port=WRITE_PORT))
    entry = cluster.exporter_entry()
    del entry["query_timeout"]
    entry["routes"] |= {"ro": f"{proxy.address}:{READ_PORT}", "ro_accepts_primary": True}
    entry["haproxy"][0] |= {"url": f"https://{proxy.address}:7000/;csv", "ca_file": authority.file}
    entry["etcd"] = {"endpoints": [f"https://{proxy.address}:2389"], "ca_file": authority.file, "watch": True, "scope": SCOPE}
    return cluster, entry


@setup(distance=FAR, is_steady=True)
def distant_patroni_cluster(scene: Scene) -> None:
    """Patroni with etcd, HAProxy, both ports and an anchor, mostly with TLS."""
    cluster, entry = start_patroni(scene)
    with cluster.proxies[0].opening_sockets():
        cluster.client(interval_seconds=0.05)
    watch(scene, "postgres-ha", postgres_config(entry, anchors=[cluster.proxies[0].address + ":7000"]))


def start_cache(scene: Scene) -> Authority:
    """Starts a Redis with TLS on the machine "cache", and a near "proxy" for it."""
    authority, machine = Authority(scene.observer), scene.machine("cache")
    add_redis(machine, *listening_lines(NODE_PORT, authority.issue(machine, ["cache", "proxy"])), f"requirepass {PASSWORD}",
              "maxmemory 100mb", "maxmemory-policy allkeys-lru", 'save ""')
    relay_on(scene.network.machine("proxy", is_near=True), NODE_PORT, f"cache:{NODE_PORT}")
    return authority


def cache_config(host: str, authority: Authority, **keys: str) -> dict[str, Any]:
    return {"deployments": [{"name": host, "servers": ["rediss://" + host], "persistence": "none",
                             "redis_auth": {"password": PASSWORD}, "redis_tls": {"ca_file": authority.file}, **keys}]}


@setup(distance=FAR, is_steady=True)
def distant_redis_alone(scene: Scene) -> None:
    """One Redis with TLS, watched directly, through a proxy beside the exporter, and by a drop-in."""
    authority = start_cache(scene)
    drop_in = further(scene, "redis-sentinel", REDIS_ADDR="rediss://cache:6379", REDIS_PASSWORD=PASSWORD,
                      REDIS_EXPORTER_TLS_CA_CERT_FILE=authority.file)
    relayed = further(scene, "redis-sentinel", cache_config("proxy", authority))
    watch(scene, "redis-sentinel", cache_config("cache", authority), [relayed, drop_in])


@setup(distance=FAR, pages="RedisNoMaster", says="query_timeout", up=0)
def distant_redis_beyond_its_timeout(scene: Scene) -> None:
    """The configured query_timeout is shorter than the round trip, and the page names that key."""
    scene.watch("redis-sentinel", cache_config("cache", start_cache(scene), query_timeout="200ms"), healthy=False)


@setup(distance=Distance(), up=1)
def distant_after_a_reroute(scene: Scene) -> None:
    """Redis and PostgreSQL were on the LAN, and lose their sessions when they become distant."""
    authority, server = start_cache(scene), postgres_with_tls(scene, "db1")
    postgres = further(scene, "postgres-ha", postgres_config(members_entry(server)))
    direct = further(scene, "redis-sentinel", cache_config("cache", authority))
    scene.watch("redis-sentinel", cache_config("proxy", authority), beside=[postgres, direct])
    scene.network.link.set(FAR)
    scene["cache"].restart("redis")
    server.host.restart("postgres")


def watch_sentinels(scene: Scene, settings: Settings) -> None:
    machines = scene.machines("host1 host2 host3")
    for machine in machines:
        machine.use_cubic()
    redis = RedisDeployment(machines, machines, settings)
    with machines[1].opening_sockets():
        redis.client(interval_seconds=0.02)
    entry = redis.exporter_config(canary={"enabled": True}, masters=[NAME], routes={"rw": machines[0].address},
                                  application={"password": PASSWORD, "command": ["EXISTS", "writes"]})
    watch(scene, "redis-sentinel", {"deployments": [entry]})


@setup(distance=FAR, is_steady=True)
def distant_sentinels_plain(scene: Scene) -> None:
    """Three busy nodes with Sentinels, the canary, the clients' address and the application's login."""
    watch_sentinels(scene, Settings())


@setup(distance=FAR, is_steady=True)
def distant_sentinels_with_tls(scene: Scene) -> None:
    """The same with TLS."""
    watch_sentinels(scene, Settings(authority=Authority(scene.observer)))
