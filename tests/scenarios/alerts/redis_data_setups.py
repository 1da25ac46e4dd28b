"""Redis set-ups in which data vanishes or outages recur, and the most ordinary healthy ones that come near them."""
import itertools
import socket
import time

from redis_incidents import loss_of_master, plain, three, watch
from rig.machines import Machine
from rig.redis import NAME, NODE_PORT, PASSWORD, add_redis, ask, connect, writer
from rig.waiting import repeat, until
from scene import Scene, reports_of, setup

TICKET = "RedisNeedsAttention"
AOF = "appendonly yes"
KEYS = 2000
LOSS_SECONDS = 75  # The keys are given 45 s to come back.


def fill(machine: Machine, prefix: str, database: int = 0, expires: bool = False) -> None:
    expiry = ", 'EX', 3600" if expires else ""
    ask(machine, "EVAL", f"redis.call('SELECT', {database}) for i = 1, {KEYS} do redis.call('SET', '{prefix}' .. i, 1{expiry}) end", 0)


def single(scene: Scene, *lines: str, **keys: object) -> Machine:
    """Watches one server with keys that do not expire."""
    machine = scene.machine("host1")
    add_redis(machine, *lines)
    until("the server responds", lambda: ask(machine, "PING"), 30)
    fill(machine, "job")
    watch(scene, {"name": NAME, "servers": [machine.address], **keys}, writer(lambda: connect(machine.address)))
    return machine


def await_keys(scene: Scene, count: int) -> None:
    until("the exporter counts the keys", lambda: sum(keys for _, keys in scene.exporter.scrape().all("redis_sentinel_node_keys")) >= count)


def recreate(machine: Machine, *lines: str) -> None:
    """Restarts the server without its files, as a container without a named volume."""
    add_redis(machine, *lines, "dbfilename new.rdb", "appendfilename new.aof")


def stop_for(machine: Machine, seconds: float) -> None:
    machine.stop("redis")
    time.sleep(seconds)
    machine.start("redis")


def expect_no_cause(scene: Scene) -> None:
    """The ticket's rule runs only once a minute, but its cause would be there at once."""
    began = time.monotonic()
    until("the client is served", lambda: scene.client.successes(began) >= 40, 60)
    assert not scene.see().causes, scene.see().causes


# Restarts.

@setup(up=1, is_cache=True, quiet="RedisDataMayBeLost", seconds=LOSS_SECONDS)
def redis_data_cache_updated(scene: Scene) -> None:
    """A server that saves nothing is restarted under the canary, and nothing is declared."""
    recreate(single(scene, 'save ""', canary={"enabled": True}), 'save ""')
    expect_no_cause(scene)


@setup(up=1, warns="RedisDataMayBeLost", cause="undeclared_loss", says="persistence: none", seconds=LOSS_SECONDS)
def redis_data_undeclared_volume_lost(scene: Scene) -> None:
    """A server with the default snapshots returns empty under the canary, and nothing is declared."""
    recreate(single(scene, canary={"enabled": True}))


@setup(up=1, pages="RedisDatasetReset", cause="lost_data", seconds=LOSS_SECONDS)
def redis_data_store_loses_configuration(scene: Scene) -> None:
    """A server with an append-only file returns empty, and as one that saves nothing."""
    recreate(single(scene, AOF), 'save ""')


def add_unsaved_keys(scene: Scene) -> Machine:
    machine = single(scene)
    fill(machine, "order")
    ask(machine, "SAVE")
    fill(machine, "invoice")
    await_keys(scene, 3 * KEYS)
    filled = time.monotonic()
    until("the burst is some seconds old", lambda: scene.client.successes(filled) >= 20, 60)
    return machine


@setup(up=1, warns="RedisDataMayBeLost", cause="undeclared_loss", seconds=LOSS_SECONDS)
def redis_data_killed_between_snapshots(scene: Scene) -> None:
    """A server with the default snapshots is killed, and loses the third of its keys that it had not saved."""
    machine = add_unsaved_keys(scene)
    machine.kill("redis")
    machine.start("redis")


@setup(up=1, quiet="RedisDataMayBeLost", seconds=LOSS_SECONDS)
def redis_data_restarted_between_snapshots(scene: Scene) -> None:
    """A server with the default snapshots is restarted, and saves its keys first."""
    stop_for(add_unsaved_keys(scene), 1)
    expect_no_cause(scene)


# Flushes and evictions.

@setup(up=1, pages="RedisDatasetReset", cause="flushed", says="FLUSHDB", seconds=LOSS_SECONDS)
def redis_data_queue_flushed(scene: Scene) -> None:
    """A deployment flushes the database of the job queue, which is declared to last."""
    ask(single(scene, AOF, persistence="aof"), "FLUSHDB")


@setup(up=1, quiet="RedisDataMayBeLost", seconds=LOSS_SECONDS)
def redis_data_cache_database_flushed(scene: Scene) -> None:
    """A deployment flushes the transient cache beside a declared job queue, and workers then drain that queue at once."""
    machine = single(scene, AOF, persistence="aof", transient=[1])
    fill(machine, "page", database=1, expires=True)
    await_keys(scene, 2 * KEYS)
    connection = connect(machine.address)
    connection.ask("SELECT", 1)
    connection.ask("FLUSHDB")
    scene.exporter.scrape()  # It polls the server, so the flush and the deletion fall into different polls.
    ask(machine, "DEL", *(f"job{number}" for number in range(1, KEYS + 1)))
    expect_no_cause(scene)


@setup(up=1, warns="RedisDataMayBeLost", cause="evicted", says="evicted keys", seconds=100)
def redis_data_sessions_evicted(scene: Scene) -> None:
    """A session store that is declared to last evicts sessions."""
    machine = single(scene, AOF, "maxmemory 4mb", "maxmemory-policy volatile-lru", persistence="aof")
    connection, numbers = connect(machine.address), itertools.count()
    repeat(lambda: connection.ask("SET", f"session{next(numbers)}", "x" * 50_000, "EX", 3600), pause=0.05)


@setup(up=1, pages="RedisReadOnlyErrors", cause="writes_stay_on_replica", says="reach no other node", seconds=120)
def redis_data_replica_swallows_writes(scene: Scene) -> None:
    """The application writes to a writable replica, and no write reaches the master."""
    master, replica = scene.machines("host1 host2")
    add_redis(master, "repl-diskless-sync-delay 0")
    add_redis(replica, f"replicaof {master.address} {NODE_PORT}", "replica-read-only no")
    until("the replica is connected", lambda: "connected" in ask(replica, "ROLE"), 30)
    watch(scene, {"name": NAME, "servers": [master.address]}, writer(lambda: connect(replica.address)))


# Clients that are refused, or only seem to be.

@setup(pages="RedisNoMaster", cause="protected_mode", says="protected mode", up=0, served=False, seconds=60)
def redis_protected_after_update(scene: Scene) -> None:
    """A new image has protected mode switched on."""
    add_redis(plain(scene), "protected-mode yes")


@setup(pages="RedisNoMaster", cause="protected_mode", says="protected mode", up=0, served=False, seconds=60)
def redis_protected_while_running(scene: Scene) -> None:
    """A hardening script switches protected mode on, and old sessions continue."""
    ask(plain(scene), "CONFIG", "SET", "protected-mode", "yes")


@setup(up=1, quiet=TICKET, seconds=75)
def redis_hello_before_auth(scene: Scene) -> None:
    """The only client sends HELLO before its password on every connection, and all its requests succeed."""
    machine = scene.machine("host1")
    add_redis(machine, f"requirepass {PASSWORD}")
    watch(scene, {"name": NAME, "servers": [machine.address], "redis_auth": {"password": PASSWORD}})

    def request() -> None:
        with socket.create_connection((machine.address, NODE_PORT), 3) as connection:
            connection.sendall(f"HELLO 2\r\nAUTH {PASSWORD}\r\nINCR requests\r\nQUIT\r\n".encode())
            connection.makefile("rb").read()
    repeat(request, pause=0.2)
    until("the greetings fail", lambda: "errorstat_NOAUTH" in ask(machine, "INFO", "errorstats"), 30)


@setup(up=1, quiet="RedisReplicaListWrong " + TICKET, seconds=10)
def redis_hidden_replica_never_promoted(scene: Scene) -> None:
    """A replica for reports has replica-announced no and the priority 0."""
    redis = three(scene, settle=False, by_node={"host3": ["replica-announced no", "replica-priority 0"]})
    watch(scene, redis.exporter_config(), redis.client())
    until("the forecast is known", lambda: loss_of_master(scene, redis) == "takes_over", 60)


# Outages that recur.

@setup(pages="RedisOftenDown", cause="often_down", up=1, seconds=20)
def redis_often_down(scene: Scene) -> None:
    """A server is down for 20 s in every 35 s, each time too briefly for RedisNoMaster."""
    machine = single(scene, AOF)
    for _ in range(8):
        time.sleep(15)
        stop_for(machine, 20)


@setup(up=1, quiet="ServiceFailsOften " + TICKET, seconds=15)
def redis_restarted_three_times(scene: Scene) -> None:
    """An operator restarts a server three times, until its new settings are right."""
    machine = single(scene, AOF)
    for _ in range(3):
        stop_for(machine, 8)
        until("the client is served again", lambda: scene.client.is_steady(10), 60)


@setup(up=1, warns="RedisMemoryNearLimit", cause="memory_near_limit", says="reports")
def redis_own_objectives(scene: Scene) -> None:
    """Two servers are equally full, and only one of them exceeds its objective. A reload reverses that."""
    machines = dict(zip(("shop", "reports"), scene.machines("host1 host2")))
    for machine in machines.values():
        add_redis(machine, 'save ""', "maxmemory 4mb")

    def config(lenient: str) -> dict[str, object]:
        return {"objectives": {"memory": 0.1, "rto": "20s"}, "deployments": [
            {"name": name, "servers": [machine.address], "objectives": {"memory": 0.9} if name == lenient else {}}
            for name, machine in machines.items()]}

    def is_only_fault(name: str) -> bool:
        tickets = [alert["labels"] for alert in scene.prometheus.alerts() if alert["labels"]["alertname"] == "RedisMemoryNearLimit"]
        faulty = [report["name"] for report in reports_of(scene.exporter) if report["now"]["grade"] != "good"]
        return [ticket["master_name"] for ticket in tickets] == faulty == [name]

    scene.watch("redis-sentinel", config(lenient="reports"), healthy=False)
    until("only the shop has a ticket", lambda: is_only_fault("shop"), 150, pause=1)
    assert [value for _, value in scene.exporter.scrape().all("ha_rto_objective_seconds")] == [20, 20]
    scene.exporter.reload(config(lenient="shop"))
    until("only the reports have a ticket", lambda: is_only_fault("reports"), 150, pause=1)
