"""Redis loses data in restarts, flushes, evictions and failovers. Unless it has Sentinels, the exporter is a drop-in."""
import itertools
import re
import time
from typing import Optional

from rig.machines import Machine
from rig.redis import NAME, NODE_PORT, PASSWORD, SENTINEL_PORT, RedisDeployment, Settings, add_redis, ask, connect
from rig.waiting import in_background, repeat, until
from table import ANY_TIME, Store, Table
from trial import Trial

PAGE, TICKET = "RedisDatasetReset", "RedisDataMayBeLost"
KEYS = 5000
ALL_GONE = f"of {KEYS} keys were left"
AOF = "appendonly yes"
EVICTING = ("maxmemory 50mb", "maxmemory-policy allkeys-lru")
NO_DELAY = "repl-diskless-sync-delay 0"
# The sections of the procedure that load a copy.
SNAPSHOT, APPENDED, CUT = "Load a snapshot", "Load an append-only file", "Cut off a flush"


def ask_in(machine: Machine, database: int, *words: object) -> object:
    connection = connect(machine.address)
    connection.ask("SELECT", database)
    return connection.ask(*words)


def fill(machine: Machine, database: int = 0, keys: int = KEYS, expires: bool = False) -> None:
    expiry = ", 'EX', 86400" if expires else ""
    script = f"for i = 1, {keys} do redis.call('SET', 'key ' .. i, string.rep('x', 1000){expiry}) end"
    until("the keys are written", lambda: ask_in(machine, database, "EVAL", script, 0) is None, 30)


def start(machine: Machine, *lines: str, volume: str = "data") -> Machine:
    machine.run("mkdir", "-p", volume)
    add_redis(machine, f"dir {volume}", *lines)
    until("the server responds", lambda: ask(machine, "PING"), 30)
    return machine


def watch(trial: Trial, machine: Machine, persistence: str = "") -> None:
    trial.watch(None, [f"REDIS_ADDR={machine.address}", f"SENTINEL_PERSISTENCE={persistence}"])


def single(trial: Trial, *lines: str, persistence: str = "") -> Machine:
    machine = start(trial.machine("a"), *lines)
    fill(machine)
    watch(trial, machine, persistence)
    return machine


def with_sentinel(trial: Trial, persistence: str) -> RedisDeployment:
    nodes = [trial.machine(name) for name in "ab"]
    redis = RedisDeployment(nodes, [trial.machine("s")], Settings(nodes=[AOF, NO_DELAY], quorum=1, down_after_seconds=10))
    fill(nodes[0])
    trial.watch(None, [f"REDIS_SENTINELS={redis.sentinels[0].address}:{SENTINEL_PORT}", f"REDIS_PASSWORD={PASSWORD}",
                       f"SENTINEL_PASSWORD={PASSWORD}", f"SENTINEL_PERSISTENCE={persistence}"])
    return redis


def restore(trial: Trial, source: Machine, *sections: str, master: Optional[Machine] = None, database: int = 0) -> None:
    """Follows the runbook with the files of `source`."""
    master = master or source
    procedure = trial.runbook("procedures/redis-restore")
    words = {"DATA": "data", "COPY": source.directory + "-copy", "WORK": source.path("work"), "HOST": master.address,
             "PORT": str(NODE_PORT), "USER": "default", "PASSWORD": PASSWORD}

    def filled(command: str) -> str:
        return re.sub(r"\b[A-Z]+\b", lambda word: words.get(word[0], word[0]), command)

    def block(section: str, language: str = "sh") -> str:
        return filled(re.search(rf"# {section}\n.*?```{language}\n(.*?)```", procedure, re.S)[1])

    def in_session(command: str) -> str:
        return source.run("sh", "-ec", "cd work\n" + block("Move the keys"), stdin=f"\n{command}\n")

    source.run("sh", "-ec", filled(re.search(r"`(cp .*?)`", trial.runbook(PAGE))[1]))
    source.run("sh", "-ec", "".join(map(block, ("Load the copy", *sections))))
    until("the copy is loaded", lambda: "loading:0" in in_session("INFO persistence").split(), 30)
    reply = in_session(block("Move the keys", "redis"))
    in_session("SHUTDOWN NOSAVE")
    restored = ask_in(master, database, "EXISTS", *(f"key {number + 1}" for number in range(KEYS)))
    assert restored == KEYS, f"{restored} of {KEYS} keys are back: {reply}"


class Sessions(Store):
    """They expire, and are in database 1, as in the reference design. Database 2 is a transient cache."""
    PAGE, TICKET, OBSERVATION = PAGE, "RedisNeedsAttention", "keys were left after FLUSHDB or FLUSHALL"

    def __init__(self, trial: Trial) -> None:
        super().__init__(trial)
        trial.transient = "2"
        self.server = start(trial.machine("a"), AOF)
        fill(self.server, database=1, expires=True)
        fill(self.server, database=2, keys=20)
        watch(trial, self.server, "aof")

    def lose(self) -> None:
        ask(self.server, "flushall", "async")
        ask(self.server, "SET", "later", 1)

    def do_routine_work(self) -> None:
        ask_in(self.server, 2, "FLUSHDB")
        self.trial.exporter.scrape()  # It polls the server before the restart.
        self.server.restart("redis")

    def repair(self) -> None:
        restore(self.trial, self.server, CUT, APPENDED, database=1)
        assert ask(self.server, "GET", "later") and ask_in(self.server, 1, "TTL", "key 1") > 0

    def check_usual_series(self) -> None:
        assert self.trial.exporter.scrape().get("redis_up") == 1


TABLE = Table("redis-sentinel", "redis", Sessions)


@TABLE.add
def flush_with_snapshots(trial: Trial) -> None:
    server = single(trial, persistence="rdb")
    ask(server, "SAVE")
    ask(server, "FLUSHDB")
    trial.expect_page(PAGE, ALL_GONE)
    restore(trial, server, SNAPSHOT)
    trial.expect_end()


@TABLE.add
def restart_with_appendonly_switched_on(trial: Trial) -> None:
    server = start(single(trial), AOF)
    trial.expect_ticket(TICKET, ALL_GONE)
    restore(trial, server, SNAPSHOT)
    trial.expect_end()


@TABLE.add
def flush_undeclared(trial: Trial) -> None:
    server = single(trial, AOF)
    ask(server, "EVAL", "redis.call('FLUSHALL') redis.call('SET', 'later', 1)", 0)
    trial.expect_ticket(TICKET, ALL_GONE)
    restore(trial, server, CUT, APPENDED)
    trial.expect_end()


@TABLE.add
def restart_without_volume_under_canary(trial: Trial) -> None:
    server = single(trial, AOF)
    trial.set_variable("SENTINEL_CANARY_ENABLED=true")
    until("the canary writes", lambda: trial.exporter.scrape().get("redis_sentinel_canary_writes_total") > 3, 30)
    start(server, AOF, volume="new")
    trial.expect_page(PAGE, "after a restart")
    start(server, AOF)
    trial.expect_end()


@TABLE.add
def declared_a_cache_afterwards(trial: Trial) -> None:
    start(single(trial, AOF, *EVICTING), AOF, *EVICTING, volume="new")
    trial.expect_page(PAGE, ALL_GONE)
    trial.set_variable(trial.advice("SENTINEL_PERSISTENCE=none"))
    trial.expect_end()


@TABLE.add
def evicted(trial: Trial) -> None:
    server = single(trial, *EVICTING, persistence="rdb")
    ask(server, "SAVE")
    ask(server, "CONFIG", "SET", "maxmemory", "2mb")
    trial.expect_page(PAGE, "after evictions")
    ask(server, "CONFIG", "SET", "maxmemory", "50mb")
    # That connection may evict keys too. If one poll saw this and the repair, they might have been evicted afterwards.
    until("a poll of the raised limit", lambda: trial.exporter.scrape().get("redis_sentinel_node_memory_max_bytes") == 50 << 20)
    restore(trial, server, SNAPSHOT)
    trial.expect_end()


@TABLE.add
def cache_with_replica(trial: Trial) -> None:
    lines = ('save ""', NO_DELAY, *EVICTING)
    master = start(trial.machine("a"), *lines)
    start(trial.machine("b"), *lines, f"replicaof {master.address} {NODE_PORT}")
    fill(master, expires=True)
    watch(trial, master)
    start(master, *lines, volume="new")
    trial.expect_quiet()


@TABLE.add
def flush_and_switchover(trial: Trial) -> None:
    redis = with_sentinel(trial, "aof")
    old, new = redis.nodes
    ask(old, "FLUSHALL")
    trial.expect_page(PAGE, ALL_GONE)
    old.run("sh", "-c", "mkdir data && cp -a appendonlydir data")  # The former master may rewrite its file.
    redis.ask_sentinel(redis.sentinels[0], "FAILOVER", NAME)
    trial.expect_lasting(PAGE, 60)
    restore(trial, old, CUT, APPENDED, master=new)
    until("the replica has the keys", lambda: ask(old, "DBSIZE") == KEYS, 60)
    trial.expect_end()


def lose_writes(trial: Trial, redis: RedisDeployment) -> None:
    """A client stays with the former master after a switchover."""
    redis.ask_sentinel(redis.sentinels[0], "FAILOVER", NAME)
    until("writes are lost", lambda: ask(redis.nodes[0], "INCR", "visits")
          and trial.exporter.scrape().get("redis_sentinel_last_failover_lost_low_writes"), 30, pause=0.2)


@TABLE.add
def switchover_loses_writes(trial: Trial) -> None:
    lose_writes(trial, with_sentinel(trial, ""))
    trial.expect_page("RedisWritesLost", "writes were lost")
    trial.expect_lasting("RedisWritesLost", 30)
    trial.set_variable("SENTINEL_PERSISTENCE=none")
    trial.expect_end()


@TABLE.add
def switchover_of_cache(trial: Trial) -> None:
    lose_writes(trial, with_sentinel(trial, "none"))
    trial.expect_quiet()


def accept_loss(trial: Trial, alert: str) -> None:
    trial.set_variable(f"{Store.ACCEPTANCE}={time.strftime('%FT%TZ', time.gmtime(time.time() + 1))}")
    until(f"{alert} ends", lambda: alert not in trial.alerts(), pause=2)


def write_on_successor(trial: Trial, successor: Machine) -> None:
    until("the exporter follows the failover", lambda: trial.exporter.scrape().get("ha_active", holder=successor.endpoint(NODE_PORT)), 60)
    for number in range(10):
        ask(successor, "SET", f"order {number}", 1)
        trial.exporter.scrape()  # It polls the server.


def fail_over_by_hand(trial: Trial, *lines: str) -> tuple[Machine, Machine]:
    """Returns the former master, which is stopped, and its successor, which has accepted writes."""
    old = start(trial.machine("a"), NO_DELAY, *lines)
    new = start(trial.machine("b"), NO_DELAY, *lines, f"replicaof {old.address} {NODE_PORT}")
    fill(old)
    until("the replica has the keys", lambda: ask(new, "DBSIZE") == KEYS)
    trial.watch({"deployments": [{"name": "shop", "servers": [old.address, new.address], "persistence": "any"}]})
    trial.allowed |= {"RedisFailover", "RedisReplicaMissing", "RedisNoMaster"}
    old.stop("redis")
    ask(new, "REPLICAOF", "NO", "ONE")
    write_on_successor(trial, new)
    return old, new


def return_as_master(trial: Trial, old: Machine, new: Machine, *lines: str) -> None:
    new.stop("redis")
    start(old, NO_DELAY, *lines)
    until("the exporter follows", lambda: trial.exporter.scrape().get("ha_active", holder=old.endpoint(NODE_PORT)), 60)
    start(new, *lines, f"replicaof {old.address} {NODE_PORT}")


@TABLE.add
def former_master_returns_from_snapshot(trial: Trial) -> None:
    return_as_master(trial, *fail_over_by_hand(trial))
    trial.expect_page("RedisWritesLost", "writes were lost when")


@TABLE.add
def former_master_returns_while_exporter_is_stopped(trial: Trial) -> None:
    old, new = fail_over_by_hand(trial, AOF)
    with trial.exporter_stopped():
        new.stop("redis")
        start(old, AOF)
    trial.expect_page("RedisWritesLost", "writes were lost")


@TABLE.add
def former_master_returns_after_catching_up(trial: Trial) -> None:
    old, new = fail_over_by_hand(trial, AOF)
    start(old, AOF, f"replicaof {new.address} {NODE_PORT}")
    until("it has the orders", lambda: ask(old, "DBSIZE") == KEYS + 10 and "aof_rewrite_in_progress:0" in ask(old, "INFO"))
    trial.exporter.scrape()
    return_as_master(trial, old, new, AOF)
    trial.tolerate(60)
    assert not trial.levels() and ask(old, "DBSIZE") == KEYS + 10, trial.status()


@TABLE.add
def former_master_returns_under_sentinel(trial: Trial) -> None:
    """An operator program makes the first pod the master again."""
    redis = with_sentinel(trial, "aof")
    (old, new), sentinel = redis.nodes, redis.sentinels[0]
    trial.allowed |= {"RedisFailover", "RedisReplicaMissing", "RedisFailoverNotPossible", "RedisRtoMissed"}
    old.stop("redis")
    write_on_successor(trial, new)
    old.start("redis")
    until("it has loaded its file", lambda: ask(old, "DBSIZE") == KEYS, 30, pause=0.1)
    redis.ask_sentinel(sentinel, "REMOVE", NAME)
    ask(new, "REPLICAOF", old.address, NODE_PORT)
    redis.add_sentinel(sentinel, old)
    trial.expect_page("RedisWritesLost", "writes were lost")
    accept_loss(trial, "RedisWritesLost")


@TABLE.add
def failover_behind_a_name(trial: Trial) -> None:
    old = start(trial.machine("a"), AOF, NO_DELAY)
    new = start(trial.machine("b"), AOF, f"replicaof {old.address} {NODE_PORT}")
    fill(old)
    until("the replica has the keys", lambda: ask(new, "DBSIZE") == KEYS)
    trial.watch({"deployments": [{"name": "shop", "servers": [f"{trial.point_name('redis', old)}:{NODE_PORT}"], "persistence": "aof"}]})
    ask(old, "FAILOVER")
    until("the replica is the master", lambda: ask(new, "INCR", "visits") == 1)
    trial.point_name("redis", new)
    for _ in range(40):
        ask(new, "INCR", "visits")
        trial.tolerate(3)
    assert not trial.alerts() & {"RedisWritesLost", PAGE}


@TABLE.add
def flush_of_two_million_keys(trial: Trial) -> None:
    """Since 7.4, Redis counts it only once the keys are freed."""
    server = start(trial.machine("a"), "enable-debug-command yes", "save 3600 1000000000")
    for batch in range(20):
        ask(server, "DEBUG", "POPULATE", 100_000, batch, timeout_seconds=60)
    watch(trial, server, "any")
    in_background(lambda: ask(server, "FLUSHALL", timeout_seconds=60))
    until("a poll finds no keys", lambda: trial.exporter.scrape().get("redis_up") and ask(server, "DBSIZE") == 0, pause=0.1)
    trial.expect_page(PAGE, "of 2000000 keys were left")


@TABLE.add
def flush_of_sessions_beside_cache(trial: Trial) -> None:
    server = single(trial, AOF, persistence="any")
    fill(server, database=2, expires=True)
    trial.exporter.scrape()
    ask_in(server, 2, "FLUSHDB")
    trial.expect_ticket(TICKET, ALL_GONE)
    trial.set_variable(trial.advice("SENTINEL_TRANSIENT=2"))
    trial.expect_end()


def return_empty_after_outage(trial: Trial, server: Machine) -> None:
    server.kill("redis")
    trial.expect_once("RedisNoMaster")
    trial.allowed.add("RedisRtoMissed")
    start(server, AOF, volume="new")


@TABLE.add
def restart_loses_queue_after_outage(trial: Trial) -> None:
    """The workers recreate all keys at once, but not the jobs."""
    trial.transient = "0"
    server = start(trial.machine("a"), AOF)
    ask(server, "RPUSH", "key 0", *range(50_000))
    fill(server, keys=11)
    watch(trial, server, "aof")
    return_empty_after_outage(trial, server)
    fill(server, keys=12)
    trial.expect_page(PAGE, "after a restart")


@TABLE.add
def restart_loses_sessions_after_outage(trial: Trial) -> None:
    server = start(trial.machine("a"), AOF)
    fill(server, expires=True)
    watch(trial, server, "aof")
    return_empty_after_outage(trial, server)
    fill(server, keys=KEYS * 3 // 4, expires=True)
    trial.expect_page(PAGE, "after a restart")


# A job queue in few large keys, beside a cache. The exporter is set up as the manual shows first.

JOBS = 20_000
JOB = "x" * 200
QUEUE, CACHE = 0, 1
# Workers write such keys again at once.
ENQUEUE = f"redis.call('RPUSH', 'queue:default', '{JOB}') redis.call('SADD', 'queues', 'default') redis.call('INCR', 'stat')"


def keep_sending(machine: Machine, database: int, *words: object) -> None:
    repeat(lambda: ask_in(machine, database, *words), pause=0.2)


def keep_caching(machine: Machine, database: int, pages: int, at_once: int) -> None:
    script = (f"for i = 1, {at_once} do redis.call('SET', 'page ' .. (ARGV[1] + i) % {pages}, string.rep('x', 500), 'EX', 86400) end")
    numbers = itertools.count(step=at_once)
    repeat(lambda: ask_in(machine, database, "EVAL", script, 0, next(numbers)), pause=0.2)


def busy_queue(trial: Trial, *lines: str, cache: int = CACHE, pages_at_once: int = 5) -> Machine:
    """With 300 pages at once, the cache is full again before the next poll."""
    server = start(trial.machine("a"), *lines)
    ask(server, "EVAL", f"for i = 1, {JOBS} do {ENQUEUE} end", 0)
    keep_sending(server, QUEUE, "EVAL", ENQUEUE, 0)
    keep_caching(server, cache, 300, pages_at_once)
    until("the cache is full", lambda: ask_in(server, cache, "DBSIZE") >= 300)
    trial.transient = str(CACHE) if cache == CACHE else ""
    watch(trial, server, "any")
    return server


def flush_and_enqueue(server: Machine, *command: str) -> None:
    """No poll can find the queue without its keys."""
    connection = connect(server.address)
    for words in (["MULTI"], command, ["EVAL", ENQUEUE, "0"], ["EXEC"]):
        connection.ask(*words)


def expect_lasting_page(trial: Trial, says: str) -> None:
    trial.expect_page(PAGE, says)
    trial.expect_lasting(PAGE, 150)


@TABLE.add
def busy_queue_flushed_and_accepted(trial: Trial) -> None:
    server = busy_queue(trial, AOF)
    flush_and_enqueue(server, "FLUSHALL")
    trial.expect_page(PAGE, "FLUSHALL")
    with trial.exporter_stopped():
        server.restart("redis")
    trial.expect_lasting(PAGE, 120)
    trial.set_variable(trial.advice(f"{Store.ACCEPTANCE}={ANY_TIME}"))
    trial.expect_end()


@TABLE.add
def busy_queue_flushed_beside_hot_cache(trial: Trial) -> None:
    server = busy_queue(trial, AOF, 'save ""', pages_at_once=300)
    ask(server, "EVAL", f"redis.call('FLUSHDB') {ENQUEUE}", 0)
    trial.expect_ticket(TICKET, "3 before, and 3")


@TABLE.add
def busy_queue_flushed_with_its_cache(trial: Trial) -> None:
    ask(busy_queue(trial, cache=QUEUE, pages_at_once=300), "FLUSHDB")
    expect_lasting_page(trial, "FLUSHDB")


@TABLE.add
def busy_queue_flushed_and_restarted(trial: Trial) -> None:
    """The snapshot that the restart loads has all keys, but not the jobs."""
    server = busy_queue(trial)
    flush_and_enqueue(server, "FLUSHALL", "ASYNC")
    trial.expect_page(PAGE, "FLUSHALL")
    server.restart("redis")
    trial.expect_lasting(PAGE, 150)


@TABLE.add
def busy_queue_restarts_without_snapshot(trial: Trial) -> None:
    start(busy_queue(trial, pages_at_once=300), volume="new")
    expect_lasting_page(trial, "after a restart")


@TABLE.add
def busy_queue_restarts_without_volume(trial: Trial) -> None:
    server = busy_queue(trial, AOF)
    with trial.exporter_stopped():
        start(server, AOF, volume="new")
        until("the keys are back", lambda: ask(server, "DBSIZE") == 3 and ask_in(server, CACHE, "DBSIZE") == 300)
    expect_lasting_page(trial, "after a restart")
    start(server, AOF)
    trial.expect_end()
    assert ask(server, "LLEN", "queue:default") >= JOBS


@TABLE.add
def restart_with_older_but_larger_file(trial: Trial) -> None:
    server = start(trial.machine("a"), AOF, "appendfsync always")
    ask(server, "EVAL", "for i = 1, 20000 do redis.call('SET', 'counter' .. i % 10, i) end", 0)
    server.run("cp", "-a", "data", "old")
    ask(server, "EVAL", f"for i = 1, {KEYS} do redis.call('SET', 'order' .. i, i) end", 0)
    ask(server, "BGREWRITEAOF")
    until("the file is rewritten", lambda: {"aof_rewrites:1", "aof_rewrite_in_progress:0"} <= set(ask(server, "INFO").split()))
    keep_sending(server, QUEUE, "INCR", "counter1")
    watch(trial, server, "any")
    start(server, AOF, volume="old")
    trial.expect_page(PAGE, "after a restart")


@TABLE.add
def busy_queue_beside_flushed_cache(trial: Trial) -> None:
    server = busy_queue(trial, AOF, 'save ""', pages_at_once=300)
    trial.allowed.add(TICKET)
    for mode in ("SYNC", "ASYNC") * 5:
        ask_in(server, CACHE, "FLUSHDB", mode)
        ask_in(server, CACHE, "FLUSHDB", mode)
        trial.tolerate(3)
    server.restart("redis")
    trial.expect_once(TICKET, 60)


@TABLE.add
def draining_queue_beside_flushed_cache(trial: Trial) -> None:
    trial.transient = str(CACHE)
    server = start(trial.machine("a"), AOF)
    keep_sending(server, QUEUE, "RPUSH", "queue:default", JOB)
    keep_caching(server, CACHE, 300, 20)
    watch(trial, server, "any")
    trial.allowed.add(TICKET)
    for deployment in range(10):
        ask(server, "EVAL", f"redis.call('LPOP', 'queue:default', {JOBS}) redis.call('SELECT', {CACHE}) redis.call('FLUSHDB')", 0)
        trial.exporter.scrape()
        if deployment == 5:
            start(server, AOF)
        trial.tolerate(3)
    trial.expect_once(TICKET, 60)


@TABLE.add
def busy_queue_beside_full_cache(trial: Trial) -> None:
    server = busy_queue(trial, AOF, "maxmemory 12mb", "maxmemory-policy volatile-lru")
    keep_caching(server, CACHE, 1_000_000, 200)
    until("the cache is evicted", lambda: "evicted_keys:0" not in ask(server, "INFO", "stats").split())
    trial.expect_quiet(90)
    assert "RedisMemoryNearLimit" not in trial.alerts("pending")


# The rest of the manual's table.

def enqueue(server: Machine, jobs: int) -> None:
    ask(server, "EVAL", f"for i = 1, {jobs} do redis.call('RPUSH', 'jobs', '{JOB}') end", 0)


def queue_beside_cache(trial: Trial, jobs: int, cached_keys: int, transient: str = str(CACHE)) -> Machine:
    trial.transient = transient
    server = start(trial.machine("a"), AOF, 'save ""')
    enqueue(server, jobs)
    fill(server, CACHE, cached_keys, expires=True)
    watch(trial, server, "aof")
    return server


def in_one_moment(server: Machine, *commands: str) -> None:
    """No poll comes between them."""
    connection = connect(server.address)
    for command in ("MULTI", *commands, "EXEC"):
        connection.ask(*command.split())


def expect_inference(trial: Trial) -> None:
    trial.advice(f"database {QUEUE} is inferred")
    assert "SENTINEL_TRANSIENT" not in trial.status()


@TABLE.add
def manual_queue_flushed_beside_unused_cache(trial: Trial) -> None:
    """The queue has less than a quarter of the memory, and its key stays away."""
    ask(queue_beside_cache(trial, 5000, KEYS, transient="1,2"), "FLUSHDB")
    trial.expect_ticket(TICKET, "0 of 1 keys")


@TABLE.add
def manual_long_queue_flushed_beside_cache(trial: Trial) -> None:
    ask(queue_beside_cache(trial, JOBS, 2000), "FLUSHDB")
    trial.expect_page(PAGE, "0 of 1 keys")


@TABLE.add
def manual_many_keys_flushed_beside_cache(trial: Trial) -> None:
    server = queue_beside_cache(trial, 1, KEYS)
    fill(server, keys=200)
    trial.exporter.scrape()
    ask(server, "FLUSHDB")
    trial.expect_page(PAGE, "0 of 201 keys")


@TABLE.add
def manual_busy_queue_flushed_without_cache(trial: Trial) -> None:
    in_one_moment(queue_beside_cache(trial, JOBS, 0, transient=""), "FLUSHDB", "RPUSH jobs new")
    trial.expect_page(PAGE, "1 before, and 1")


@TABLE.add
def manual_flush_after_stray_key(trial: Trial) -> None:
    server = single(trial, AOF, persistence="aof")
    for command in (("SET", "test", 1), ("DEL", "test")):
        ask_in(server, 5, *command)
        trial.exporter.scrape()
    ask(server, "FLUSHDB")
    trial.expect_page(PAGE, ALL_GONE)


@TABLE.add
def manual_cache_cleared_beside_untouched_queue(trial: Trial) -> None:
    server = queue_beside_cache(trial, JOBS, KEYS)
    in_one_moment(server, f"SELECT {CACHE}", "FLUSHDB", "FLUSHDB", "SET page 1")
    trial.exporter.scrape()
    ask_in(server, 15, "FLUSHDB")
    trial.expect_quiet()


@TABLE.add
def manual_busy_queue_flushed_beside_unused_cache(trial: Trial) -> None:
    in_one_moment(queue_beside_cache(trial, 5000, KEYS, transient="1,2"), "FLUSHDB", "RPUSH jobs new")
    trial.expect_ticket(TICKET, "1 before, and 1")
    expect_inference(trial)


@TABLE.add
def manual_queue_flushed_with_cache(trial: Trial) -> None:
    in_one_moment(queue_beside_cache(trial, JOBS, KEYS), "FLUSHDB", f"SELECT {CACHE}", "FLUSHDB")
    trial.expect_ticket(TICKET, "0 of 1 keys")


@TABLE.add
def manual_cache_cleared_twice_while_queue_drains(trial: Trial) -> None:
    in_one_moment(queue_beside_cache(trial, 3, KEYS), "LPOP jobs 3", f"SELECT {CACHE}", "FLUSHDB", "FLUSHDB")
    trial.expect_ticket(TICKET, "0 of 1 keys")
    expect_inference(trial)
    trial.tolerate(30)


@TABLE.add
def manual_long_queue_flushed_as_busy_cache_shrinks(trial: Trial) -> None:
    script = (f"redis.call('FLUSHDB') redis.call('SELECT', {CACHE}) redis.call('DEL', 'key 8') "
              "for i = 1, 20 do redis.call('APPEND', 'key 1', 'x') end")
    ask(queue_beside_cache(trial, JOBS, 8), "EVAL", script, 0)
    trial.expect_page(PAGE, "0 of 1 keys")


@TABLE.add
def manual_queue_flushed_beside_cache_while_exporter_is_stopped(trial: Trial) -> None:
    server = queue_beside_cache(trial, 5000, KEYS)
    with trial.exporter_stopped():
        ask(server, "FLUSHDB")
    trial.expect_ticket(TICKET, "0 of 1 keys")


def refill_cache_as_queue_drains(trial: Trial, value_bytes: int) -> None:
    """The former values had 1000 bytes."""
    script = (f"redis.call('LPOP', 'jobs', 3) redis.call('SELECT', {CACHE}) redis.call('FLUSHDB') "
              f"for i = 1, {KEYS} do redis.call('SET', 'key ' .. i, string.rep('x', {value_bytes}), 'EX', 86400) end")
    ask(queue_beside_cache(trial, 3, KEYS), "EVAL", script, 0)


@TABLE.add
def manual_cache_refilled_with_smaller_values(trial: Trial) -> None:
    refill_cache_as_queue_drains(trial, 850)
    trial.expect_ticket(TICKET, "0 of 1 keys")


@TABLE.add
def manual_cache_refilled_with_tiny_values(trial: Trial) -> None:
    refill_cache_as_queue_drains(trial, 10)
    trial.expect_ticket(TICKET, "0 of 1 keys")


@TABLE.add
def manual_short_queue_flushed_beside_empty_cache(trial: Trial) -> None:
    in_one_moment(queue_beside_cache(trial, 100, 0), "FLUSHDB", "RPUSH jobs new")
    trial.expect_ticket(TICKET, "1 before, and 1")


@TABLE.add
def manual_keys_deleted(trial: Trial) -> None:
    ask(single(trial, AOF, persistence="aof"), "DEL", *(f"key {number + 1}" for number in range(KEYS)))
    trial.expect_quiet()


@TABLE.add
def manual_some_keys_evicted(trial: Trial) -> None:
    server = single(trial, AOF, *EVICTING, persistence="aof")
    ask(server, "CONFIG", "SET", "maxmemory", "5mb")
    trial.expect_ticket(TICKET, "evicted keys")


@TABLE.add
def manual_evicted_keys_replaced(trial: Trial) -> None:
    server = single(trial, AOF, "maxmemory 8mb", "maxmemory-policy allkeys-lru", persistence="aof")
    for batch in range(20):
        ask(server, "EVAL", f"for i = 1, 500 do redis.call('SET', 'junk {batch} ' .. i, string.rep('x', 1000)) end", 0)
    trial.expect_ticket(TICKET, "evicted keys")
    ask(server, "CONFIG", "SET", "maxmemory", "64mb")  # A full server evicts again for each further connection.
    trial.exporter.scrape()  # It polls the server.
    accept_loss(trial, TICKET)


@TABLE.add
def manual_only_key_with_expiry_flushed(trial: Trial) -> None:
    server = start(trial.machine("a"), AOF)
    enqueue(server, JOBS)
    ask(server, "EXPIRE", "jobs", 86400)
    watch(trial, server, "aof")
    ask(server, "FLUSHALL")
    trial.expect_page(PAGE, "0 of 1 keys")


def beside_full_cache(trial: Trial, policy: str) -> Machine:
    trial.transient = str(CACHE)
    server = start(trial.machine("a"), AOF, "maxmemory 6mb", f"maxmemory-policy {policy}")
    fill(server, CACHE, expires=True)
    return server


def await_aged_cache(server: Machine) -> None:
    """Redis counts idle time in seconds, and would evict a new key if the cache were as young as it is."""
    idle_seconds = "return redis.call('OBJECT', 'IDLETIME', redis.call('RANDOMKEY'))"
    until("the cache has aged", lambda: ask_in(server, CACHE, "EVAL", idle_seconds, 0) >= 3, 30)


@TABLE.add
def manual_jobs_evicted_beside_cache(trial: Trial) -> None:
    server = beside_full_cache(trial, "allkeys-lru")
    fill(server, keys=1000)
    watch(trial, server, "aof")
    keep_caching(server, CACHE, 1_000_000, 300)
    until("the jobs are evicted", lambda: ask(server, "DBSIZE") < 200, 120, pause=1)
    trial.expect_ticket(TICKET, "after evictions")
    trial.tolerate(30)


@TABLE.add
def manual_queue_drains_beside_full_cache(trial: Trial) -> None:
    server = beside_full_cache(trial, "allkeys-lru")
    await_aged_cache(server)
    keep_caching(server, CACHE, 1_000_000, 50)
    keep_sending(server, QUEUE, "LLEN", "jobs")  # Redis evicts no key that is in use.
    enqueue(server, 1)
    watch(trial, server, "aof")
    script = (f"local job = redis.call('LPOP', 'jobs') redis.call('SELECT', {CACHE}) "
              "for i = 1, 100 do redis.call('SET', 'new ' .. i, string.rep('x', 1000)) end return job")
    assert ask(server, "EVAL", script, 0), "the job was evicted too early"
    trial.expect_ticket(TICKET, "0 of 1 keys")
    expect_inference(trial)


@TABLE.add
def manual_sessions_expire_beside_full_cache(trial: Trial) -> None:
    server = beside_full_cache(trial, "volatile-lru")
    await_aged_cache(server)
    fill(server, keys=1000, expires=True)
    repeat(lambda: ask(server, "TOUCH", *(f"key {number + 1}" for number in range(1000))), pause=1)
    keep_caching(server, CACHE, 1_000_000, 50)
    watch(trial, server, "aof")
    ask(server, "EVAL", "for i = 1, 900 do redis.call('PEXPIRE', 'key ' .. i, i * 20) end", 0)
    trial.allowed.add(TICKET)  # It comes only if Redis has evicted as many keys in the same polls.
    trial.tolerate(120)
    assert ask(server, "DBSIZE") == 100, "Redis has evicted the sessions"
    assert PAGE not in trial.alerts()


@TABLE.add
def manual_crash_loses_latest_jobs(trial: Trial) -> None:
    server = start(trial.machine("a"))
    enqueue(server, 1)
    ask(server, "SAVE")
    enqueue(server, 5000)
    watch(trial, server, "rdb")
    server.kill("redis")
    assert ask(start(server), "LLEN", "jobs") == 1
    trial.expect_quiet()


def cut_file(trial: Trial, kept_jobs: int) -> None:
    server = start(trial.machine("a"), AOF)
    for _ in range(JOBS // 1000):
        ask(server, "RPUSH", "jobs", *[JOB] * 1000)
    watch(trial, server, "aof")
    server.stop("redis")
    server.run("sh", "-c", f"truncate -s {(kept_jobs + 500) * 208} data/appendonlydir/*.incr.aof")
    assert ask(start(server, AOF), "LLEN", "jobs") == kept_jobs


@TABLE.add
def manual_file_cut_off(trial: Trial) -> None:
    cut_file(trial, JOBS - 1000)
    trial.expect_quiet()


@TABLE.add
def manual_most_of_file_cut_off(trial: Trial) -> None:
    cut_file(trial, 1000)
    trial.expect_page(PAGE, "1 before, and 1")


@TABLE.add
def manual_empty_server_restarted_unseen(trial: Trial) -> None:
    """The volume is lost, and the new server is restarted once before the exporter reaches it."""
    server = queue_beside_cache(trial, JOBS, 0)
    with trial.exporter_stopped():
        enqueue(start(server, AOF, volume="new"), 1)
        start(server, AOF, volume="new")
    trial.expect_page(PAGE, "after a restart")


@TABLE.add
def manual_second_loss(trial: Trial) -> None:
    server = single(trial, AOF, persistence="aof")
    ask(server, "FLUSHALL")
    trial.expect_page(PAGE, ALL_GONE)
    fill(server)
    trial.exporter.scrape()
    start(server, AOF, volume="new")
    trial.expect_once(PAGE, 130)


def watch_behind_name(trial: Trial, server: Machine) -> None:
    address = f"{trial.point_name('redis', server)}:{NODE_PORT}"
    transient = [trial.transient] if trial.transient else []
    trial.watch({"deployments": [{"name": "shop", "servers": [address], "persistence": "aof", "transient": transient}]})


def roll_over(trial: Trial, jobs: int, jobs_on_new_server: int, cached_keys: int = 0, copied_keys: int = 0) -> None:
    trial.transient = str(CACHE) if cached_keys else ""
    old, new = (start(trial.machine(name), AOF) for name in "ab")
    for server in (old, new):
        fill(server, keys=copied_keys)
    enqueue(old, jobs)
    fill(old, CACHE, cached_keys, expires=True)
    enqueue(new, jobs_on_new_server)
    switch(trial, old, new)


def switch(trial: Trial, old: Machine, new: Machine) -> None:
    """The new server has been running since before the exporter's first poll."""
    watch_behind_name(trial, old)
    until("the new server is older than a poll", lambda: int(re.search(r"uptime_in_seconds:(\d+)", ask(new, "INFO"))[1]) > 20)
    trial.point_name("redis", new)
    old.stop("redis")


@TABLE.add
def manual_switch_to_empty_server(trial: Trial) -> None:
    roll_over(trial, JOBS, 1)
    trial.expect_page(PAGE, "1 before, and 1")


@TABLE.add
def manual_switch_to_promoted_empty_server(trial: Trial) -> None:
    """It has been the replica of an empty server."""
    old, empty = (start(trial.machine(name), AOF, NO_DELAY) for name in "ac")
    new = start(trial.machine("b"), f"replicaof {empty.address} {NODE_PORT}")
    until("the replica is connected", lambda: "connected" in ask(new, "ROLE"), 30)
    ask(new, "REPLICAOF", "NO", "ONE")
    enqueue(old, JOBS)
    enqueue(new, 1)
    switch(trial, old, new)
    trial.allowed.add("RedisPersistenceOff")
    trial.expect_page(PAGE, "1 before, and 1")


@TABLE.add
def manual_switch_to_copy_that_needs_less_memory(trial: Trial) -> None:
    old, new = (start(trial.machine(name), AOF) for name in "ab")
    for server, value_bytes in ((old, 300), (new, 170)):
        ask(server, "EVAL", f"for i = 1, 30000 do redis.call('SET', i, string.rep('x', {value_bytes})) end", 0)
    switch(trial, old, new)
    trial.expect_ticket(TICKET, "30000 before, and 30000")


@TABLE.add
def manual_switch_to_stale_server(trial: Trial) -> None:
    old, new = (start(trial.machine(name), AOF) for name in "ab")
    fill(old)
    fill(new, keys=KEYS * 6 // 10)
    switch(trial, old, start(new, AOF))
    trial.expect_ticket(TICKET, "after a change of server")


@TABLE.add
def manual_switch_to_migrated_part(trial: Trial) -> None:
    old, new = (start(trial.machine(name), AOF) for name in "ab")
    fill(old)
    ask(old, "MIGRATE", new.address, NODE_PORT, "", 0, 5000, "COPY", "KEYS", *(f"key {number + 1}" for number in range(500)))
    switch(trial, old, new)
    trial.expect_ticket(TICKET, f"500 of {KEYS} keys")


@TABLE.add
def manual_switch_to_smaller_queue(trial: Trial) -> None:
    roll_over(trial, JOBS, JOBS // 2)
    trial.expect_ticket(TICKET, "1 before, and 1")


@TABLE.add
def manual_switch_to_copy(trial: Trial) -> None:
    roll_over(trial, JOBS, JOBS)
    trial.expect_quiet()


@TABLE.add
def manual_switch_to_copy_without_cache(trial: Trial) -> None:
    roll_over(trial, JOBS, JOBS, cached_keys=KEYS, copied_keys=1000)
    trial.expect_ticket(TICKET, "after a change of server")


@TABLE.add
def manual_switch_to_copy_of_few_keys_without_cache(trial: Trial) -> None:
    """It looks the same as the next case."""
    roll_over(trial, JOBS, JOBS, cached_keys=KEYS)
    trial.expect_ticket(TICKET, "1 before, and 1")


@TABLE.add
def manual_switch_to_empty_server_without_cache(trial: Trial) -> None:
    roll_over(trial, JOBS, 1, cached_keys=KEYS)
    trial.expect_ticket(TICKET, "1 before, and 1")


@TABLE.add
def manual_switch_loses_short_queue(trial: Trial) -> None:
    roll_over(trial, 100, 1)
    trial.expect_quiet()


def change_master_unseen(trial: Trial, jobs: int, *command: object) -> None:
    """The two servers have counted different numbers of flushes. The new master runs the command before its first poll."""
    old = start(trial.machine("a"), AOF, NO_DELAY)
    for _ in range(2):
        ask(old, "FLUSHDB")
    new = start(trial.machine("b"), AOF, f"replicaof {old.address} {NODE_PORT}")
    until("the replica is connected", lambda: "state=online" in ask(old, "INFO", "replication"))
    ask(old, "FLUSHDB")
    enqueue(old, jobs)
    watch_behind_name(trial, old)
    with trial.exporter_stopped():
        ask(old, "FAILOVER")
        until("the replica is the master", lambda: ask(new, "ROLE")[0] == "master")
        ask(new, *command)
        trial.point_name("redis", new)


@TABLE.add
def manual_queue_drains_on_new_master(trial: Trial) -> None:
    change_master_unseen(trial, 20, "LPOP", "jobs", 20)
    trial.expect_ticket(TICKET, "0 of 1 keys")


@TABLE.add
def manual_queue_flushed_on_new_master(trial: Trial) -> None:
    change_master_unseen(trial, 20, "FLUSHALL")
    trial.expect_ticket(TICKET, "0 of 1 keys")


@TABLE.add
def manual_queue_drains_as_first_replica_connects(trial: Trial) -> None:
    server = start(trial.machine("a"), AOF, NO_DELAY)
    enqueue(server, 20)
    watch_behind_name(trial, server)
    with trial.exporter_stopped():
        start(trial.machine("b"), AOF, f"replicaof {server.address} {NODE_PORT}")
        until("the replica is connected", lambda: "state=online" in ask(server, "INFO", "replication"))
        ask(server, "LPOP", "jobs", 20)
    trial.expect_quiet()


@TABLE.ordinary("", expects=TICKET)
def manual_unused_database_flushed(trial: Trial) -> None:
    server = queue_beside_cache(trial, JOBS, 0, transient=trial.transient)
    in_one_moment(server, "RPUSH jobs new new", "LPOP jobs", "SELECT 15", "FLUSHDB")


@TABLE.ordinary("", expects=TICKET)
def manual_backlog_drains_as_empty_cache_is_flushed(trial: Trial) -> None:
    in_one_moment(queue_beside_cache(trial, 800, 0), "LPOP jobs 800", f"SELECT {CACHE}", "FLUSHDB")


@TABLE.ordinary("", expects=PAGE)
def manual_most_data_removed_at_the_moment_of_a_flush(trial: Trial) -> None:
    in_one_moment(queue_beside_cache(trial, JOBS, 0), f"LPOP jobs {JOBS}", f"SELECT {CACHE}", "FLUSHDB")


@TABLE.ordinary("", expects=TICKET)
def manual_queue_drains_around_flush_while_exporter_is_stopped(trial: Trial) -> None:
    server = queue_beside_cache(trial, JOBS, 0)
    with trial.exporter_stopped():
        ask_in(server, CACHE, "FLUSHDB")
        ask(server, "LPOP", "jobs", JOBS)


@TABLE.ordinary("", expects=PAGE)
def manual_restart_just_after_last_job(trial: Trial) -> None:
    server = start(trial.machine("a"))
    enqueue(server, 1)
    watch(trial, server, "rdb")
    with trial.exporter_stopped():
        ask(server, "LPOP", "jobs")
        start(server)


@TABLE.ordinary("0")
def restart_while_queue_drains(trial: Trial) -> None:
    server = single(trial, AOF, persistence="aof")
    with trial.exporter_stopped():
        start(server, AOF)
        ask(server, "DEL", *(f"key {number + 1}" for number in range(KEYS)))


@TABLE.ordinary("0")
def restart_after_fields_expired(trial: Trial) -> None:
    """Redis 7.0 has no HEXPIRE, so the whole hashes expire there."""
    server = start(trial.machine("a"))
    watch(trial, server, "rdb")
    ask(server, "EVAL", "for i = 1, 3000 do redis.call('HSET', i, 'a', 1) "
        "if redis.pcall('HEXPIRE', i, 12, 'FIELDS', 1, 'a').err then redis.call('EXPIRE', i, 12) end end", 0)
    trial.tolerate(6)
    server.stop("redis")
    trial.tolerate(6)
    start(server)


@TABLE.ordinary("0", expects=PAGE)
def flush_and_quick_import(trial: Trial) -> None:
    """The keys that a client writes do not show that declared data is back."""
    server = single(trial, AOF, persistence="aof")
    ask(server, "FLUSHALL")
    fill(server)


@TABLE.ordinary("0")
def flush_and_reload_within_40s(trial: Trial) -> None:
    server = single(trial, AOF)
    ask(server, "FLUSHALL")
    trial.tolerate(36)
    fill(server)


@TABLE.ordinary("0", expects=PAGE)
def flush_and_slow_import(trial: Trial) -> None:
    server = single(trial, AOF, persistence="aof")
    ask(server, "FLUSHDB")
    trial.tolerate(90)
    fill(server)


@TABLE.ordinary("1", expects=TICKET)
def flush_of_cache_at_deployment(trial: Trial) -> None:
    server = single(trial, AOF, persistence="any")
    fill(server, database=1, expires=True)
    trial.exporter.scrape()
    ask_in(server, 1, "FLUSHDB")


@TABLE.ordinary("1", expects=TICKET)
def flush_of_old_copy_after_migration(trial: Trial) -> None:
    server = single(trial, persistence="rdb")
    fill(server, database=1)
    trial.exporter.scrape()
    ask(server, "SWAPDB", 0, 1)
    ask_in(server, 1, "FLUSHDB", "ASYNC")


@TABLE.ordinary("0")
def flush_of_evicting_cache(trial: Trial) -> None:
    ask(single(trial, *EVICTING), "FLUSHALL")


@TABLE.ordinary("*", expects=PAGE)
def restart_of_preview_without_volume(trial: Trial) -> None:
    start(single(trial, AOF), AOF, volume="new")
