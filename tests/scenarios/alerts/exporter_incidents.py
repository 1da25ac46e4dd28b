"""Set-ups in which an exporter is replaced during a fault, or has a namesake."""
import signal
from typing import Any, Callable

from rig.exporter import Config, Exporter
from rig.machines import Machine
from rig.postgres import Postgres, connect, members_entry, postgres_config
from rig.redis import add_redis, ask
from rig.waiting import until
from scene import Scene, setup, status_of

CONFLICT = "ServiceNameConflict"


def last_cause(exporter: Exporter) -> str:
    return " ".join(labels["is"] for labels, _ in exporter.scrape().all("ha_last_outage_cause_info"))


def await_outage(exporter: Exporter, seconds: float) -> None:
    until(f"the outage has lasted {seconds} s",
          lambda: any(value > seconds for _, value in exporter.scrape().all("ha_open_outage_seconds")), 60 + seconds, pause=0.5)


@setup(seconds=0, may_page="PostgresNoLeader")
def pg_cause_of_planned_stop(scene: Scene) -> None:
    """A clean stop takes seconds and lasts longer; the exporter is killed."""
    server = Postgres(scene.machine("db1", "postgres"))
    scene.watch("postgres-ha", postgres_config(members_entry(server)))
    exporter = scene.exporter

    def causes() -> set[str]:
        return {labels["is"] for labels, _ in exporter.scrape().all("ha_cause_info", who=server.name)}

    session = connect(server.address)
    server.host.send_signal("postgres", signal.SIGTERM)  # A smart shutdown waits for the sessions.
    session.cursor().execute("select pg_terminate_backend(pid) from pg_stat_activity "
                             "where backend_type = 'client backend' and pid <> pg_backend_pid()")
    await_outage(exporter, 2)
    stopping = causes()
    session.close()
    server.host.stop("postgres")
    stopped = until("the cause changes", lambda: causes() - stopping)
    await_outage(exporter, 30)
    exporter.host.kill(exporter.service)
    exporter.start()
    server.host.start("postgres")
    recorded = until("the outage has ended", lambda: last_cause(exporter))
    scene.notes.append(recorded)
    if not any(cause in recorded for cause in stopped) or recorded not in exporter.get("/"):
        scene.faults.add("WRONG CAUSE")


@setup(seconds=30, pages="RedisDatasetReset", may_page="RedisNoMaster")
def redis_exporters_overlap(scene: Scene) -> None:
    """An exporter starts beside its predecessor, which has seen a flush."""
    server = scene.machine("redis1")
    add_redis(server, "appendonly yes")
    until("it has keys", lambda: ask(server, "EVAL", "for i = 1, 5000 do redis.call('SET', i, i) end return 1", 0))
    config = {"deployments": [{"name": "shop", "servers": [server.address], "persistence": "aof"}]}
    scene.watch("redis-sentinel", config)
    first = scene.exporter
    ask(server, "FLUSHALL")
    until("the loss is reported", lambda: status_of(first).needs_page, 120, pause=1)
    second = Exporter(scene.observer, f"{scene.network.build}/redis-sentinel-exporter", config,
                      ["--state.dir=" + first.host.path(first.service)], keeps_state=False)
    until("the successor reports the loss, too", lambda: status_of(second).level == status_of(first).level, pause=1)

    def saves() -> bool:
        return second.scrape().get("sentinel_exporter_state_directory_writable") == 1

    if saves():
        scene.faults.add("BOTH SAVE")
    first.stop()
    until("the successor saves", saves, pause=1)
    server.stop("redis")
    await_outage(second, 2)
    server.start("redis")
    cause = until("the outage has ended", lambda: last_cause(second))
    second.close()
    first.start()
    if last_cause(first) != cause:
        scene.faults.add("THE OUTAGE IS FORGOTTEN")


def play_namesakes(scene: Scene, kind: str, label: str, config_of: Callable[[dict[str, str]], Config], server: Machine,
                   dead: dict[str, str]) -> None:
    """A second exporter has the `dead` hosts under the names of healthy services, until its addresses are corrected."""
    scene.network.add_name("db", scene.machine("empty").address)
    dead = {"loopback": "127.0.0.1", "ipv6": "::1", "container": "db", "removed-container": "gone", **dead}
    # An exporter refuses to watch one address twice.
    healthy = {name: f"10.77.2.{number}" for number, name in enumerate([*dead, "broken-path", "same"], start=1)}
    for address in healthy.values():
        server.add_address(address)
    corrected = config_of(healthy)
    machine = scene.machine("other")
    machine.drop("to " + healthy["broken-path"])
    other = Exporter(machine, f"{scene.network.build}/{kind}-exporter", config_of(healthy | dead))
    scene.watch(kind, corrected, healthy=False, beside=[other])

    def conflicts() -> set[str]:
        return {each["labels"][label] for each in scene.prometheus.alerts() if each["labels"]["alertname"] == CONFLICT}

    until("each namesake is noticed", lambda: conflicts() >= dead.keys(), 200, pause=3)
    scene.faults.update(f"FALSE CONFLICT: {name}" for name in conflicts() - dead.keys())
    machine.stop_dropping("to " + healthy["broken-path"])
    other.reload(corrected)
    until("the conflicts end", lambda: not conflicts(), 200, pause=3)


@setup(seconds=0)
def pg_dead_namesakes(scene: Scene) -> None:
    """Dead local servers have the names of healthy clusters, for a time."""
    server = Postgres(scene.machine("db1", "postgres"))

    def config_of(hosts: dict[str, str]) -> Config:
        clusters = ({"name": name, "members": [{"name": "pg1", "host": host}]} for name, host in hosts.items())
        return postgres_config(*clusters, login={"user": "postgres"})

    play_namesakes(scene, "postgres-ha", "pg_cluster", config_of, server.host, {"socket": "/run/nothing"})


@setup(seconds=0)
def redis_dead_namesakes(scene: Scene) -> None:
    """Dead local servers have the names of healthy masters, for a time."""
    server = scene.machine("redis1")
    add_redis(server)

    def deployment(name: str, host: str) -> dict[str, Any]:
        return {"name": name, "servers": [f"[{host}]:6379" if ":" in host else host]}

    play_namesakes(scene, "redis-sentinel", "master_name",
                   lambda hosts: {"deployments": [deployment(*each) for each in hosts.items()]}, server, {})
