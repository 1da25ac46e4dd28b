"""Degraded states of a Patroni cluster. Each function brings one about, and returns its description."""
import random
import signal
from typing import Callable

from rig.machines import Machine
from rig.patroni import Cluster
from rig.postgres import sql
from rig.proxies import tell_haproxy
from rig.waiting import until


def any_standby(cluster: Cluster, rng: random.Random) -> Machine:
    leader = cluster.leader()
    return rng.choice([member for member in cluster.members if member is not leader])


def standby_off(cluster: Cluster, rng: random.Random) -> str:
    standby = any_standby(cluster, rng)
    standby.lose_power()
    return f"{standby.name} is off"


def standby_rebooted(cluster: Cluster, rng: random.Random) -> str:
    standby = any_standby(cluster, rng)
    standby.shut_down()
    standby.boot()
    return f"{standby.name} was rebooted"


def store_server_stopped(cluster: Cluster, rng: random.Random) -> str:
    server = rng.choice(cluster.store)
    service = "consul" if cluster.uses_consul else "etcd"
    if rng.random() < 0.6:
        server.stop(service)
        return f"{service} on {server.name} is stopped"
    server.send_signal(service, signal.SIGSTOP)
    return f"{service} on {server.name} is frozen"


def patroni_stopped(cluster: Cluster, rng: random.Random) -> str:
    standby = any_standby(cluster, rng)
    how, number = rng.choice((("stopped", signal.SIGTERM), ("killed", signal.SIGKILL), ("frozen", signal.SIGSTOP)))
    standby.send_signal("patroni", number)
    return f"Patroni on {standby.name} is {how}"


def replay_paused(cluster: Cluster, rng: random.Random) -> str:
    standby = any_standby(cluster, rng)
    sql(standby.address, "select pg_wal_replay_pause()")
    return f"replay on {standby.name} is paused"


def receiver_frozen(cluster: Cluster, rng: random.Random) -> str:
    standby = any_standby(cluster, rng)
    for (pid,) in sql(standby.address, "select pid from pg_stat_wal_receiver"):
        standby.run("kill", "-STOP", str(pid))
    if rng.random() < 0.5:
        return f"the WAL receiver of {standby.name} is frozen"
    sql(cluster.leader().address, "select pg_logical_emit_message(true, '', repeat('x', 3000000))",
        options="-c synchronous_commit=local")
    return f"the WAL receiver of {standby.name} is frozen and 3 MB behind"


def cluster_paused(cluster: Cluster, rng: random.Random) -> str:
    cluster.request("PATCH", "/config", {"pause": True})
    return "Patroni is paused"


def switched_over(cluster: Cluster, rng: random.Random) -> str:
    old_leader = cluster.leader()
    cluster.request("POST", "/switchover", {"leader": old_leader.name})
    until("another member leads", lambda: cluster.leader() is not old_leader, 60)
    return f"switched over to {cluster.leader().name}"


def timeouts_raised(cluster: Cluster, rng: random.Random) -> str:
    cluster.settings["ttl"] += 20
    cluster.request("PATCH", "/config", {"ttl": cluster.settings["ttl"]})
    return f"ttl was raised to {cluster.settings['ttl']}"


def restart_pending(cluster: Cluster, rng: random.Random) -> str:
    connections = rng.choice((50, 150))
    cluster.request("PATCH", "/config", {"postgresql": {"parameters": {"max_connections": connections}}})
    return f"max_connections {connections} awaits a restart"


def server_disabled(cluster: Cluster, rng: random.Random) -> str:
    standby = any_standby(cluster, rng)
    for proxy in cluster.proxies:
        tell_haproxy(proxy, f"disable server primary/{standby.name}")
    return f"{standby.name} is disabled in HAProxy"


def applies(fault: Callable[[Cluster, random.Random], str], cluster: Cluster) -> bool:
    """Whether the cluster has the part that the fault needs, and its store keeps a majority."""
    if fault is server_disabled:
        return bool(cluster.proxies)
    if fault is store_server_stopped:
        return len(cluster.store) >= 3
    return fault is not standby_off or len(cluster.store) != 2
