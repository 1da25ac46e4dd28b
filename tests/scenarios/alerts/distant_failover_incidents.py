"""The main failovers of PostgreSQL and Redis, watched from afar. The writer that knows the truth is beside the servers."""
import functools
import itertools
import time
from contextlib import closing
from typing import Any, Sequence

from distant_database_setups import SCRAM, postgres_with_tls, start_patroni
from measured_outage import await_end, compare_outage
from rig.certificates import Authority
from rig.client import Attempt, Client
from rig.distance import FAR
from rig.machines import Machine
from rig.patroni import WRITE_PORT
from rig.postgres import Postgres, members_entry, postgres_config, sql, tls_settings
from rig.redis import NAME, SENTINEL_PORT, RedisDeployment, Settings, connect
from rig.waiting import until
from scene import Scene, setup

# Attempts overlap, so that those that hang at a dead machine do not blur the end of the outage.
OFTEN = {"interval_seconds": 0.1, "at_once": 30}


def writers(machine: Machine, addresses: Sequence[str], **options: Any) -> list[Client]:
    """Starts one for each address. Each write has a session of its own."""
    def write(address: str, number: int) -> None:
        sql(address, f"insert into writes values ({number})", user="app", sslmode="disable", connect_timeout=2,
            tcp_user_timeout=300, **options)

    numbers = itertools.count(1)
    with machine.opening_sockets():
        return [Client(functools.partial(write, address), numbers=numbers, member=address, **OFTEN) for address in addresses]


def attempts_of(clients: Sequence[Client]) -> list[Attempt]:
    for client in clients:
        client.stop()
    return [attempt for client in clients for attempt in client.attempts]


def await_page(scene: Scene, name: str) -> None:
    until(name + " fires", lambda: any(alert.name == name and alert.is_firing for alert in scene.alerts()), 150, pause=1)


@setup(seconds=75, distance=FAR, warns="PostgresFailover", up=1)
def distant_failover_patroni(scene: Scene) -> None:
    """The leader loses power. Patroni replaces it in time, so there is a ticket and no page."""
    cluster, entry = start_patroni(scene)
    leader, proxy = cluster.members[0], cluster.proxies[0]
    scene.watch("postgres-ha", postgres_config(entry))
    direct = writers(proxy, [member.address for member in cluster.members])
    routed = writers(proxy, [proxy.address], port=WRITE_PORT)
    scene.await_scrapes(3)
    since = time.monotonic()
    leader.lose_power()
    await_end(scene, service="postgres_rw")
    compare_outage(scene, attempts_of(direct), since, service="postgres")
    compare_outage(scene, attempts_of(routed), since, service="postgres_rw")
    leader.boot()
    until("the former leader streams", cluster.is_complete)


@setup(seconds=45, distance=FAR, paged_once="PostgresNoLeader", up=1)
def distant_failover_manual_postgres(scene: Scene) -> None:
    """The leader loses power, and the operator promotes its standby after the page, and clones a new one."""
    leader = postgres_with_tls(scene, "db1")
    standby = postgres_with_tls(scene, "db2", follows=leader)
    scene.watch("postgres-ha", postgres_config(members_entry(leader, standby)))
    direct = writers(scene["db2"], [leader.address, standby.address])
    scene.await_scrapes(3)
    since = time.monotonic()
    scene["db1"].lose_power()
    await_page(scene, "PostgresNoLeader")
    standby.sql("select pg_promote()")
    await_end(scene, service="postgres")
    compare_outage(scene, attempts_of(direct), since, service="postgres")
    scene["db1"].services.clear()
    scene["db1"].boot()
    scene["db1"].run("rm", "-r", "data")
    Postgres(scene["db1"], tls_settings(Authority(scene.observer, "db1").issue(scene["db1"])), standby, SCRAM)


def fail_redis_over(scene: Scene, down_after_seconds: float) -> None:
    machines = scene.machines("host1 host2 host3")
    for machine in machines:
        machine.use_cubic()
    redis = RedisDeployment(machines, machines, Settings(authority=Authority(scene.observer), down_after_seconds=down_after_seconds))
    scene.watch("redis-sentinel", {"deployments": [redis.exporter_config()], "objectives": {"rto": "10s"}})

    def write(number: int) -> None:
        with closing(connect(machines[1].address, SENTINEL_PORT, 0.3, redis.tls)) as sentinel:
            master = sentinel.ask("SENTINEL", "GET-MASTER-ADDR-BY-NAME", NAME)[0]
        with closing(connect(master, timeout_seconds=0.3, tls=redis.tls)) as node:
            node.ask("SADD", "writes", number)

    with machines[1].opening_sockets():
        writer = Client(write, **OFTEN)
    scene.await_scrapes(3)
    since = time.monotonic()
    machines[0].lose_power()
    await_end(scene, service="redis")
    compare_outage(scene, attempts_of([writer]), since, service="redis")
    machines[0].boot()


@setup(seconds=75, distance=FAR, warns="RedisFailover", up=1)
def distant_failover_redis(scene: Scene) -> None:
    """The master loses power. The Sentinels replace it in time, so there is a ticket and no page."""
    fail_redis_over(scene, down_after_seconds=3)


@setup(seconds=75, distance=FAR, paged_once="RedisNoMaster", warns="RedisFailover", up=1)
def distant_failover_slow_redis(scene: Scene) -> None:
    """The master loses power, and the Sentinels take 50 s to replace it."""
    fail_redis_over(scene, down_after_seconds=50)
