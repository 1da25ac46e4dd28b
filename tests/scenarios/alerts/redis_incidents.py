"""Set-ups of Redis from public incident reports, and the healthy ones that look like them."""
import socket
import time
from contextlib import suppress
from typing import Any, Sequence

from rig.certificates import Authority
from rig.machines import Machine
from rig.name_servers import Zone
from rig.prometheus import Prometheus
from rig.proxies import add_haproxy
from rig.redis import (NAME, NODE_PORT, PASSWORD, SENTINEL_PORT, RedisDeployment, Settings, add_redis, ask, connect, writer)
from rig.waiting import http, repeat, until
from scene import Scene, setup

ROLE_CHECK = [r"tcp-check send info\ replication\r\n", "tcp-check expect string role:master"]
LOGIN_CHECK = [rf"tcp-check send AUTH\ {PASSWORD}\r\n", "tcp-check expect string +OK"]
SHOP = f"user shop on >{PASSWORD} ~* +@all"
APPLICATION = {"user": "shop", "password": PASSWORD, "database": 1, "command": ["EXISTS", "config"]}
held: list[socket.socket] = []


def watch(scene: Scene, entry: dict[str, Any], client: Any = None, **options: Any) -> None:
    scene.watch("redis-sentinel", {"deployments": [entry]}, client, **options)


def plain(scene: Scene, *lines: str, user: str = "default", persistent: bool = False, **keys: object) -> Machine:
    """Watches one server without Sentinel, whose client connects for each write."""
    machine = scene.machine("host1")
    add_redis(machine, 'save ""', *lines)
    client = writer(lambda: connect(machine.address, user=user), persistent)
    watch(scene, {"name": NAME, "servers": [machine.address], **keys}, client)
    return machine


def three(scene: Scene, settle: bool = True, **settings: Any) -> RedisDeployment:
    machines = scene.machines("host1 host2 host3")
    return RedisDeployment(machines, machines, Settings(**settings), settle)


def leak(machine: Machine, port: int = NODE_PORT, count: int = 110) -> None:
    held.extend(socket.create_connection((machine.address, port)) for _ in range(count))


def behind_proxy(scene: Scene, redis: RedisDeployment, check: Sequence[str], healthy: bool = True) -> Machine:
    proxy = scene.machine("proxy")
    lines = [f"bind :{NODE_PORT}", "timeout connect 1s", "timeout client 1m", "timeout server 1m"]
    lines += ["option tcp-check", *check] if check else []
    lines += [f"server {node.name} {node.address}:{NODE_PORT} check inter 1s" for node in redis.nodes]
    add_haproxy(proxy, "listen redis\n" + "".join(f"  {line}\n" for line in lines))
    client = writer(lambda: connect(proxy.address), persistent=False)
    watch(scene, redis.exporter_config(masters=[NAME], routes={"rw": proxy.address}), client, healthy=healthy)
    return proxy


@setup(pages="RedisNoMaster", up=0, served=False)
def redis_incident_quorum_lost(scene: Scene) -> None:
    """The master's machine also runs one of only two Sentinels, and loses power."""
    machines = scene.machines("host1 host2")
    redis = RedisDeployment(machines, machines, Settings(authority=Authority(scene.observer)))
    scene.watch("redis-sentinel", {"deployments": [redis.exporter_config()]}, redis.client(persistent=False))
    machines[0].lose_power()


@setup(up=1, paged_once="RedisNoMaster", seconds=30)
def redis_incident_writes_paused(scene: Scene) -> None:
    """A script pauses the writes and dies. An idle worker and a short pause are harmless, and a restart of the exporter ends nothing."""
    def outages() -> list[float]:
        page = scene.exporter.scrape()
        return [value for name in ("ha_open_outage_seconds", "ha_last_outage_seconds") for _, value in page.all(name)]

    machine = plain(scene)
    held.append(socket.create_connection((machine.address, NODE_PORT)))
    held[-1].sendall(b"BLPOP jobs 0\r\n")
    ask(machine, "CLIENT", "PAUSE", 300, "WRITE")
    scene.await_scrapes(4)
    assert not outages()
    ask(machine, "CLIENT", "PAUSE", 900_000, "WRITE")
    until("the page names the pause", lambda: any(alert.is_firing and "paused" in alert.text for alert in scene.alerts()), 90, pause=2)
    scene.exporter.stop()
    scene.exporter.start()
    until("the outage continues", lambda: scene.exporter.scrape().get("ha_service_up") == 0, 30)
    assert len(outages()) == 1
    ask(machine, "CLIENT", "UNPAUSE")
    until("the page ends", lambda: not any(alert.pages for alert in scene.alerts()), pause=2)


@setup(up=1, seconds=20)
def redis_incident_resolver_fails_at_boot(scene: Scene) -> None:
    """The exporter starts before the resolver. The server is healthy throughout."""
    machine, resolver = scene.machines("host1 resolver")
    add_redis(machine, 'save ""')
    scene.network.use_resolvers(resolver.address)
    watch(scene, {"name": NAME, "servers": ["redis.example.test"]}, writer(lambda: connect(machine.address)), healthy=False)
    until("blind monitoring is about to page", lambda: "RedisNobodyLooking" in {alert.name for alert in scene.alerts()}, 90, pause=2)
    assert "lookup_fails" in scene.see().causes
    assert scene.exporter.scrape().get("ha_outages_total") == 0
    Zone(resolver).point("redis.example.test", machine.address)
    until("the server is found", lambda: scene.exporter.scrape().get("ha_service_up") == 1, 60)


@setup(up=1, seconds=20)
def redis_incident_name_of_sentinels_deleted(scene: Scene) -> None:
    """The name through which clients find the Sentinels is deleted, and restored."""
    def causes() -> str:
        return str(scene.exporter.scrape().all("ha_cause_level_info", cause_alert="RedisNeedsAttention"))

    redis, resolver = three(scene), scene.machine("resolver")
    zone, name, addresses = Zone(resolver), "sentinels.example.test", [each.address for each in redis.sentinels]
    zone.point(name, *addresses)
    scene.network.use_resolvers(resolver.address)
    watch(scene, redis.exporter_config(sentinels=[f"{name}:{SENTINEL_PORT}"]))
    zone.point(name)
    until("the ticket's cause names it", lambda: name in causes() and "no longer resolves" in causes(), 120, pause=2)
    zone.point(name, *addresses)
    until("the cause ends", lambda: name not in causes(), 60)


# New clients.

@setup(pages="RedisNoMaster", cause="no_room", says="maxclients", up=0, served=False)
def redis_incident_clients_leak(scene: Scene) -> None:
    """Leaked connections fill maxclients on a plain Redis."""
    leak(plain(scene, "maxclients 100"))


@setup(pages="RedisNoMaster", cause="no_room", says="maxclients", up=0, served=False)
def redis_incident_sentinels_full(scene: Scene) -> None:
    """Leaked connections fill maxclients on all Sentinels."""
    redis = three(scene, sentinels=["maxclients 100"])
    watch(scene, redis.exporter_config(), redis.client(persistent=False))
    for machine in redis.sentinels:
        leak(machine, SENTINEL_PORT)


@setup(warns="RedisClientsNearLimit", cause="no_room", up=1)
def redis_healthy_one_sentinel_full(scene: Scene) -> None:
    """One Sentinel of three is full, and clients ask another."""
    redis = three(scene, sentinels=["maxclients 100"])
    watch(scene, redis.exporter_config(), redis.client(persistent=False))
    leak(redis.sentinels[0], SENTINEL_PORT)


@setup(seconds=75)
def redis_healthy_connection_storm(scene: Scene) -> None:
    """Bursts of connections fill maxclients for two seconds in ten, and the application's pool is unaffected."""
    machine = plain(scene, "maxclients 100", persistent=True)

    def burst() -> None:
        leak(machine, count=150)
        time.sleep(2)
        while held:
            held.pop().close()
    repeat(burst, pause=8)


@setup(pages="RedisNoMaster", cause="certificate_expired", says="expired", up=0, served=False)
def redis_incident_certificate_expires(scene: Scene) -> None:
    """The master's certificate expires, and all old sessions continue."""
    authority = Authority(scene.observer)
    redis = three(scene, authority=authority)
    watch(scene, redis.exporter_config(), redis.client(persistent=False))
    certificate = authority.issue(redis.nodes[0], expires_in_seconds=-60)
    redis.ask(redis.nodes[0], "CONFIG", "SET", "tls-cert-file", certificate.file)


@setup(pages="RedisNoMaster", cause="not_accepting", up=0, served=False)
def redis_incident_bind_changed(scene: Scene) -> None:
    """A hardening script binds the running server to loopback, and old sessions continue."""
    ask(plain(scene), "CONFIG", "SET", "bind", "127.0.0.1")


@setup(pages="RedisNoMaster", cause="application_rejected", up=0, served=False)
def redis_incident_user_missing_after_failover(scene: Scene) -> None:
    """The application's user exists only on the first master."""
    redis = three(scene, by_node={"host1": [SHOP]})
    client = writer(lambda: connect(redis.master().address, user="shop"), persistent=False)
    watch(scene, redis.exporter_config(application=APPLICATION), client)
    assert loss_of_master(scene, redis) == "by_hand"
    redis.nodes[0].stop("redis")


@setup(pages="RedisNoMaster", cause="application_fails", up=0, served=False)
def redis_incident_permission_revoked(scene: Scene) -> None:
    """The application's user loses its keys."""
    ask(plain(scene, SHOP, user="shop", application=APPLICATION), "ACL", "SETUSER", "shop", "resetkeys")


# The address that clients use.

@setup(pages="RedisWriteRouteDown", cause="route_silent", served=False)
def redis_incident_proxy_check_fails(scene: Scene) -> None:
    """HAProxy's check lacks the password, so it marks all servers down."""
    behind_proxy(scene, three(scene), ROLE_CHECK, healthy=False)


@setup(pages="RedisWriteRouteDown", cause="route_to_replica", may_page="RedisReadOnlyErrors", served=False)
def redis_incident_service_spreads(scene: Scene) -> None:
    """The application's Service spreads its connections over the master and the replicas."""
    behind_proxy(scene, three(scene), [], healthy=False)


@setup(up=1, seconds=70)
def redis_healthy_failover_behind_proxy(scene: Scene) -> None:
    """HAProxy follows a failover."""
    redis = three(scene)
    behind_proxy(scene, redis, LOGIN_CHECK + ROLE_CHECK)
    redis.nodes[0].stop("redis")


# Memory.

@setup(pages="RedisNoMaster", cause="memory", says="maxmemory", up=0)
def redis_incident_job_queue_full(scene: Scene) -> None:
    """Producers outpace the consumer of a queue under noeviction, so most jobs are rejected."""
    machine = plain(scene, "maxmemory 8mb")
    scene.client.stop()  # Its small writes still fit most of the time.
    scene.client = None
    connection = connect(machine.address)

    def one_second() -> None:
        connection.ask("LPOP", "queue")
        for _ in range(20):
            with suppress(OSError):
                connection.ask("LPUSH", "queue", "x" * 10000)
            time.sleep(0.05)
    with suppress(OSError):
        for _ in range(1000):
            connection.ask("LPUSH", "queue", "x" * 10000)
    repeat(one_second, pause=0)


@setup(up=1, is_cache=True, seconds=60)
def redis_healthy_full_cache(scene: Scene) -> None:
    """A cache with allkeys-lru is full and evicts."""
    connection = connect(plain(scene, "maxmemory 4mb", "maxmemory-policy allkeys-lru").address)
    repeat(lambda: connection.ask("SET", time.monotonic(), "x" * 100000), pause=0.05)
    time.sleep(30)
    assert scene.exporter.scrape().get("redis_sentinel_node_evicted_keys_total") > 0
    assert not scene.see().alerts


@setup(up=1, seconds=60)
def redis_healthy_noisy_client(scene: Scene) -> None:
    """One client keeps sending commands that fail."""
    connection = connect(plain(scene, "maxmemory 8mb").address)
    repeat(lambda: connection.ask("LPUSH", "writes", "wrong type"), pause=0.02)


@setup(up=1, seconds=20)
def redis_healthy_queue_lengths(scene: Scene) -> None:
    """The lengths of named keys are those of redis_exporter."""
    keys = ["db0=queue", "db0=absent", "db0=text", "db0=workers", "db0=options", "db2=retries", "db2=events"]
    machine = plain(scene, keys=keys)
    connection = connect(machine.address)
    for command in ("RPUSH queue a b c", "SET text hello", "SADD workers a b", "HSET options a 1", "SELECT 2",
                    "ZADD retries 1 a 2 b", "XADD events * a 1"):
        connection.ask(*command.split())
    machine.add_service("peer", ["prometheus-redis-exporter", "--check-single-keys", ",".join(keys),
                                 "--check-single-streams", "db2=events"])

    def lengths(page: str) -> set[str]:
        return {line for line in page.splitlines() if line.startswith(("redis_key_size", "redis_stream_length"))}
    theirs = until("redis_exporter responds", lambda: lengths(http(f"http://{machine.address}:9121/metrics")), 60)
    ours = lengths(scene.exporter.get(f"/probe?target={NAME}/{machine.address}:{NODE_PORT}"))
    assert len(ours) == 8 and ours == theirs, (ours, theirs)


@setup(warns="RedisReplicaMissing", up=1, seconds=40)
def redis_healthy_rules_of_bitnami(scene: Scene) -> None:
    """Rules that select the chart's Service see the nodes and no Sentinel, also once a replica has stopped."""
    redis = three(scene)
    watch(scene, redis.exporter_config(labels={"service": "shop-metrics"}), redis.client())
    job = {"job_name": "redis", "scrape_interval": "2s",
           "http_sd_configs": [{"url": f"http://{scene.exporter.address}/discovery", "refresh_interval": "2s"}],
           "relabel_configs": [{"source_labels": ["server_type"], "regex": "sentinel", "action": "drop"}]}
    prometheus = Prometheus(scene.observer, {"scrape_configs": [job]})
    for name in ("up", "memory_used_bytes", "memory_max_bytes", "evicted_keys_total"):
        until(name + " is scraped", lambda: len(prometheus.query(f'redis_{name}{{service="shop-metrics"}}')) == 3, 60)
    redis.nodes[2].stop("redis")
    down = until("RedisDown would fire", lambda: prometheus.query('redis_up{service="shop-metrics"} == 0'), 60)
    assert [series["metric"]["instance"] for series in down] == [f"{NAME}/{redis.nodes[2].address}:{NODE_PORT}"]
    assert len(prometheus.query("up")) == 3


# Several masters.

@setup(pages="RedisSplitBrain", may_page="RedisSentinelsDisagree", cause="rival_master", says="unrelated")
def redis_incident_three_masters(scene: Scene) -> None:
    """Three pods start at once. Each is a master, and each Sentinel follows its own."""
    pods = [RedisDeployment([machine], [machine], settle=False) for machine in scene.machines("host1 host2 host3")]
    watch(scene, pods[0].exporter_config(sentinels=[pod.nodes[0].address for pod in pods]))


@setup(pages="RedisSplitBrain", may_page="RedisSentinelsDisagree", cause="rival_master")
def redis_incident_master_returns_elsewhere(scene: Scene) -> None:
    """A pod returns at a new address as a master of its own, and only the headless Service knows it."""
    redis = three(scene)
    for machine in redis.sentinels:
        scene.network.add_name("headless", machine.address)
    watch(scene, redis.exporter_config(sentinels=["headless"]), redis.client())
    returned = scene.machine("host4")
    RedisDeployment([returned], [returned], settle=False)
    scene.network.add_name("headless", returned.address)


@setup(pages="RedisSplitBrain", may_page="RedisWritesLost", cause="second_master", seconds=1)
def redis_incident_split_brain_outlasts_exporter(scene: Scene) -> None:
    """The Sentinels cannot demote the old master, which keeps accepting writes while the exporter restarts."""
    redis = three(scene)
    watch(scene, redis.exporter_config(), redis.client())
    redis.ask(redis.nodes[0], "ACL", "SETUSER", "default", "-slaveof", "-replicaof")
    redis.ask_sentinel(redis.sentinels[1], "FAILOVER", NAME)
    repeat(lambda: redis.ask(redis.nodes[0], "INCR", "orders"), pause=0.2)

    def pages() -> bool:
        return any(alert.name == "RedisSplitBrain" and alert.is_firing and not alert.is_ending for alert in scene.alerts())
    until("the split brain pages", pages, 90)
    lost_seconds = scene.exporter.scrape().get("ha_last_failover_lost_low_seconds")
    scene.exporter.stop()
    scene.exporter.start()
    until("the loss grows", lambda: scene.exporter.scrape().get("ha_last_failover_lost_low_seconds") > lost_seconds + 25, 90)
    until("the page's condition holds again", pages, 30)


@setup(pages="RedisNoMaster", up=0)
def redis_incident_machine_of_many(scene: Scene) -> None:
    """A machine with the masters of three services loses power, and every alert names it."""
    machine = scene.machine("host1")
    ports = (7001, 7002, 7003)
    for port in ports:
        add_redis(machine, f"port {port}", 'save ""', config_file=False, service=f"redis-{port}")
    deployments = [{"name": f"cache{port}", "servers": [f"{machine.address}:{port}"]} for port in ports]
    scene.watch("redis-sentinel", {"deployments": deployments}, healthy=False)
    until("all are up", lambda: len(scene.prometheus.query("ha_service_up == 1")) == len(ports))
    machine.lose_power()
    until("all page", lambda: len(scene.prometheus.query('ALERTS{alertname="RedisNoMaster"}')) == len(ports))
    assert {alert["labels"].get("failed_machine") for alert in scene.prometheus.alerts()} == {machine.address}
    assert f"Machine {machine.address} has failed for 3 of 3" in scene.exporter.get("/")


# Causes.

@setup(pages="RedisFailoverNotPossible", cause="sentinels_unacquainted", says="myid")
def redis_incident_copied_myid(scene: Scene) -> None:
    """The Sentinels' file was copied with its myid, so they ignore each other."""
    redis = three(scene, settle=False, sentinels=["sentinel myid " + "a1" * 20])
    watch(scene, redis.exporter_config(), redis.client())


@setup(pages="RedisFailoverNotPossible", cause="sentinels_rejected", says="auth-pass", up=1)
def redis_incident_sentinels_lack_password(scene: Scene) -> None:
    """The master is added to the Sentinels again without auth-pass."""
    redis = three(scene)
    watch(scene, redis.exporter_config(), redis.client())
    for machine in redis.sentinels:
        redis.ask_sentinel(machine, "REMOVE", NAME)
        redis.ask_sentinel(machine, "MONITOR", NAME, redis.nodes[0].address, NODE_PORT, 2)


@setup(pages="RedisNoMaster", cause="not_monitored", says="monitors it", up=0, served=False)
def redis_incident_master_forgotten(scene: Scene) -> None:
    """The master is removed from every Sentinel by mistake, and its servers keep running."""
    redis = three(scene)
    watch(scene, redis.exporter_config(), redis.client(persistent=False))
    for machine in redis.sentinels:
        redis.ask_sentinel(machine, "REMOVE", NAME)


@setup(pages="RedisNoMaster", cause="commands_renamed", says="renamed", up=0, served=False)
def redis_incident_config_renamed(scene: Scene) -> None:
    """CONFIG is renamed on the nodes but not on the Sentinels, and the master dies."""
    redis = three(scene, nodes=["appendonly yes", "rename-command CONFIG hidden"])
    watch(scene, redis.exporter_config(), redis.client())
    assert loss_of_master(scene, redis) == "unknown"
    redis.nodes[0].kill("redis")


@setup(up=1, seconds=20, may_page="RedisWritesLost")
def redis_incident_long_script(scene: Scene) -> None:
    """A script blocks the master for longer than the Sentinels wait."""
    redis = three(scene, nodes=["appendonly yes", "busy-reply-threshold 15000"])
    watch(scene, redis.exporter_config(), redis.client())
    with suppress(OSError):
        redis.ask(redis.nodes[0], "EVAL", "while true do end", 0)
    until("the outage names its cause", lambda: f"cause: {redis.nodes[0].address}:{NODE_PORT}: a script" in scene.exporter.log)
    until("the client is served again", lambda: scene.client.is_steady(12))


# That Sentinel also announces itself at a loopback address, so four Sentinels are counted, and three needed.
@setup(pages="RedisSentinelsDisagree", may_page="RedisFailoverNotPossible", cause="loopback_announced",
       says="sends clients to a loopback", up=1)
def redis_incident_loopback_announced(scene: Scene) -> None:
    """The Sentinel on the master's machine knows it as 127.0.1.1, which Debian's /etc/hosts has for the own name."""
    machines = scene.machines("host1 host2 host3")
    redis = RedisDeployment(machines, [])
    redis.sentinels = machines
    for machine in machines:
        redis.add_sentinel(machine, machines[0], master_host="127.0.1.1" if machine is machines[0] else "")
    watch(scene, redis.exporter_config())


@setup(warns="RedisReplicaMissing", cause="replica_rejected", says="masterauth", up=1)
def redis_incident_masterauth_missing(scene: Scene) -> None:
    """A replica reconnects without masterauth."""
    redis = three(scene)
    watch(scene, redis.exporter_config(), redis.client())
    redis.ask(redis.nodes[2], "CONFIG", "SET", "masterauth", "")
    redis.ask(redis.nodes[2], "CLIENT", "KILL", "TYPE", "master")


@setup(pages="RedisNoMaster", cause="emptied", says="half of its keys", up=0, served=False)
def redis_incident_master_returns_empty(scene: Scene) -> None:
    """Without Sentinel, the master restarts empty and as a replica of itself."""
    machines = scene.machines("host1 host2")
    redis = RedisDeployment(machines, [], Settings(nodes=['save ""'], password=False))
    watch(scene, {"name": NAME, "servers": [machines[0].address]}, writer(lambda: connect(machines[0].address)))
    until("the replica has the data", lambda: ask(machines[1], "DBSIZE"))
    redis.settings.by_node["host1"] = ["dbfilename other.rdb", f"replicaof {machines[0].address} {NODE_PORT}"]
    redis.add_node(machines[0], machines[0])


@setup(up=1, seconds=1)
def redis_healthy_managed(scene: Scene) -> None:
    """A provider hides the administrative commands, and its replica cannot be reached."""
    machine = plain(scene, "repl-diskless-sync-delay 0", *(f'rename-command {name} ""' for name in ("CONFIG", "SLAVEOF")))
    add_redis(scene.machine("host2"), f"replicaof {machine.address} {NODE_PORT}", "replica-announce-ip 10.77.9.9")
    until("the replica counts", lambda: scene.exporter.scrape().all("redis_sentinel_replication_link_up"))
    time.sleep(30)
    seen = scene.see()
    assert not seen.alerts and not seen.causes, seen


@setup(up=1, seconds=70)
def redis_healthy_default_failover(scene: Scene) -> None:
    """A failover takes as long as the default down-after-milliseconds implies."""
    redis = three(scene, down_after_seconds=30)
    watch(scene, redis.exporter_config(), redis.client())
    redis.nodes[0].kill("redis")


# Successors.

def loss_of_master(scene: Scene, redis: RedisDeployment) -> str:
    """The forecast once it has settled."""
    time.sleep(12)
    forecasts = scene.exporter.scrape().all("ha_without", by="machine", gone=redis.nodes[0].address)
    return forecasts[0][0]["after"]


@setup(up=1, seconds=1)
def redis_successor_smaller(scene: Scene) -> None:
    """Smaller replicas can take over, until the master's data or clients exceed their limits."""
    smaller = ["maxclients 60", "maxmemory 8mb", "io-threads 2", "loglevel warning", 'save ""']
    redis = three(scene, by_node={"host2": smaller, "host3": smaller})
    watch(scene, redis.exporter_config(), redis.client())
    assert loss_of_master(scene, redis) == "takes_over"
    redis.ask(redis.nodes[0], "SETRANGE", "large", 10_000_000, "x")
    assert loss_of_master(scene, redis) != "takes_over"
    redis.ask(redis.nodes[0], "DEL", "large")
    connections = [connect(redis.nodes[0].address) for _ in range(70)]
    assert loss_of_master(scene, redis) == "by_hand", len(connections)
    assert scene.exporter.scrape().all("ha_difference_info", setting="maxclients", effect="breaking")


@setup(up=1, seconds=1)
def redis_successor_stale_masterauth(scene: Scene) -> None:
    """The replicas' links outlive a change of masterauth, and the next master will need one of them."""
    redis = three(scene, nodes=["appendonly yes", "min-replicas-to-write 1"])
    watch(scene, redis.exporter_config(), redis.client())
    assert loss_of_master(scene, redis) == "takes_over"
    for machine in redis.nodes[1:]:
        redis.ask(machine, "CONFIG", "SET", "masterauth", "former")
    assert loss_of_master(scene, redis) == "unknown"


@setup(up=1, seconds=1)
def redis_successor_with_acl_users(scene: Scene) -> None:
    """The exporter has the manual's rights, and the Sentinels those of Redis' manual until a replica withdraws one."""
    users = [f"user exporter on >{PASSWORD} -@all +info +client|list +acl|dryrun",
             f"user sentinel on >{PASSWORD} allchannels +multi +slaveof +ping +exec +subscribe +config|rewrite +role "
             "+publish +info +client|setname +client|kill +script|kill"]
    redis = three(scene, nodes=["appendonly yes", *users], sentinels=[f"sentinel auth-user {NAME} sentinel"])
    watch(scene, redis.exporter_config(redis_auth={"user": "exporter", "password": PASSWORD}), redis.client())
    assert loss_of_master(scene, redis) == "takes_over"
    assert scene.exporter.scrape().all("ha_without_seconds", by="machine", gone=redis.nodes[0].address)
    assert not redis.ask(redis.nodes[1], "ACL", "LOG")
    redis.ask(redis.nodes[1], "ACL", "SETUSER", "sentinel", "-client|kill")
    assert loss_of_master(scene, redis) == "by_hand"


@setup(up=1, seconds=1)
def redis_successor_without_votes(scene: Scene) -> None:
    """The user with which the Sentinels log in to each other loses the right to ask for a vote."""
    redis = three(scene, sentinels=[f"user peer on >{PASSWORD} allchannels +@all", "sentinel sentinel-user peer",
                                    f"sentinel sentinel-pass {PASSWORD}"])
    watch(scene, redis.exporter_config(), redis.client())
    assert loss_of_master(scene, redis) == "takes_over"
    for machine in redis.sentinels:
        redis.ask(machine, "ACL", "SETUSER", "peer", "-sentinel|is-master-down-by-addr", port=SENTINEL_PORT)
    assert loss_of_master(scene, redis) == "by_hand"
