"""The labs in which transitions are recorded. Each yields a Stage, whose transitions run one after another.

A transition returns when the servers have completed it, and leaves them fit for the next one. Its pauses are part of the
event, such as the time that a server needs to restart.
"""
import contextlib
import gzip
import os
import pathlib
import signal
import time
from typing import Callable, Iterator, NamedTuple

from rig import ROOT, postgres, redis
from rig.backup_lab import Database
from rig.exporter import Config, Exporter
from rig.host import Host, loopback
from rig.isolation import enter_network
from rig.lab import Lab, wait
from rig.lab_exporters import sites
from rig.name_servers import PUBLIC_NAME, PUBLIC_ZONE
from rig.pihole_lab import PiholeLab
from rig.piholes import tell
from rig.postgres_lab import PostgresLab
from rig.redis_lab import MASTER_NAME, RedisLab
from rig.site_lab import SiteLab
from rig.two_sites import TwoSites
from rig.waiting import execute, until

RESTART_S = 3
SLOW_PROMOTION_S = 5


class Stage(NamedTuple):
    host: Host  # The exporters run here.
    configs: dict[str, Config]  # By exporter. A transition receives the first one.
    transitions: dict[str, Callable[[Exporter], object]]


def restart_exporter(exporter: Exporter) -> None:
    exporter.stop()
    time.sleep(RESTART_S)
    exporter.start()


def restart(lab: Lab, server: str, seconds: float = RESTART_S) -> None:
    lab.server(server).shut_down()
    time.sleep(seconds)
    lab.server(server).start()


@contextlib.contextmanager
def patroni() -> Iterator[Stage]:
    def await_health() -> None:
        wait("both standbys stream", lab.healthy, 180)
        lab.await_routes()

    def fail_over(meanwhile: Callable[[], object] = lambda: None) -> None:
        old = lab.elected()
        lab.kill(old)
        meanwhile()
        wait("the standby is promoted", lab.leader, 120)
        time.sleep(RESTART_S)
        lab.start(old)
        await_health()

    def fail_over_slowly(_: Exporter) -> None:
        delay.write_text(str(SLOW_PROMOTION_S), encoding="ascii")
        fail_over()
        delay.write_text("0", encoding="ascii")

    def fail_over_unobserved(exporter: Exporter) -> None:
        """The exporter starts while there is no leader."""
        exporter.stop()
        fail_over(exporter.start)

    def restart_member(member: str) -> None:
        lab.shut_down(member)
        time.sleep(RESTART_S)
        lab.start(member)
        await_health()

    def restart_etcd(_: Exporter) -> None:
        """Restarts one member after another, and then all at once."""
        for number in "123":
            restart(lab, "etcd" + number)
            lab.start_etcd(number)
        for number in "123":
            lab.etcd(number).kill()
        for number in "123":
            lab.etcd(number).start()
        await_health()

    with PostgresLab.temporary() as lab:
        delay = pathlib.Path(loopback(lab.files).write("promotion-delay", "0"))
        for member in "pg2", "pg1":
            lab.reconfigure(member, {"postgresql": {"pre_promote": f"xargs --arg-file={delay} sleep"}})
        await_health()
        writer = postgres.writer("127.0.0.1", statement="insert into app.rows values (%s, now())", port=lab.port("HAPROXY_RW"),
                                 password=lab.secret("app"), dbname=lab["APP_DATABASE"])
        config = (f"defaults: {{user: {lab['EXPORTER_USER']}, password_file: {lab['EXPORTER_PASSWORD_FILE']}}}\n"
                  f"objectives: {{rpo: 60s}}\nclusters: [{', '.join(sites(lab))}]\n")
        yield Stage(loopback(lab.files), {"postgres-ha": config}, {
            "leader-killed": lambda _: fail_over(),
            "slow-promotion": fail_over_slowly,
            "switchover": lambda _: (lab.switch_over(), await_health()),
            "leader-restarted": lambda _: (lab.restart_postgres(lab.elected()), await_health()),
            "leader-rebooted": lambda _: restart_member(lab.elected()),
            "standbys-restarted": lambda _: (restart_member(lab.replica()), restart_member("pgc1")),
            "etcd-restarted": restart_etcd,
            "exporter-restarted": restart_exporter,
            "exporter-started-in-failover": fail_over_unobserved})
        writer.stop()


@contextlib.contextmanager
def single_postgres() -> Iterator[Stage]:
    def restart_after(end: Callable[[str], object]) -> None:
        end("postgres")
        time.sleep(RESTART_S)
        server.start()

    with Lab.temporary() as lab:
        lab.reserve("POSTGRES")
        server = postgres.Postgres(lab.server("db"), port=lab.port("postgres"))
        writer = server.writer()
        yield Stage(loopback(lab.files), {"postgres-ha": postgres.postgres_config(postgres.members_entry(server))}, {
            "restarted": lambda _: restart_after(server.host.stop),
            "crashed": lambda _: restart_after(server.host.kill)})
        writer.stop()


@contextlib.contextmanager
def sentinel() -> Iterator[Stage]:
    def replicas() -> list[str]:
        return [node for node in lab.nodes if node != lab.master()]

    def fail_over(meanwhile: Callable[[], object] = lambda: None) -> None:
        old = lab.master()
        lab.host(old).kill()
        meanwhile()
        wait("a replica is promoted",
             lambda: all(lab.master_according_to(name, timeout_seconds=3) != old for name in lab.sentinels))
        time.sleep(RESTART_S)
        lab.start(old)
        lab.await_health()

    def chosen() -> list[str]:
        """Returns the replica that a Sentinel is about to promote."""
        seen = [redis.as_dict(replica) for name in lab.sentinels for replica in lab.ask(name, "SENTINEL", "REPLICAS", MASTER_NAME)]
        names = [replica["name"] for replica in seen if "promoted" in replica["flags"]]
        return [node for node in lab.nodes if lab.name(node) in names]

    def stall_successor() -> None:
        """A slow disk has this effect, because the successor rewrites its configuration."""
        successor = until("a Sentinel has chosen the successor", chosen, 60, pause=0.01)[0]
        lab.host(successor).send_signal("redis", signal.SIGSTOP)
        time.sleep(RESTART_S)
        if lab.master() == successor:
            raise RuntimeError("the promotion was over before the stall; record it again")
        lab.host(successor).thaw()

    def fail_over_unobserved(exporter: Exporter) -> None:
        """The exporter starts while there is no master."""
        exporter.stop()
        fail_over(exporter.start)

    def switch_over(_: Exporter) -> None:
        old = lab.master()
        lab.fail_over()
        wait("the old master is a replica", lambda: lab.state(old) == "replica")
        lab.await_health()

    def restart_each(*servers: str) -> None:
        for server in servers:
            restart(lab, server, 2)
            lab.await_health()

    with RedisLab.temporary(DOWN_AFTER_MS=5000, FAILOVER_TIMEOUT_MS=10000) as lab:
        lab.start_writer()
        logins = {kind + "_auth": {"user": lab["EXPORTER_USER"], "password_file": lab[kind.upper() + "_EXPORTER_PASSWORD_FILE"]}
                  for kind in ("sentinel", "redis")}
        config = {"deployments": [{"name": "sessions", "sentinels": [lab.name(name) for name in lab.sentinels], **logins}]}
        yield Stage(loopback(lab.files), {"redis-sentinel": config}, {
            "master-killed": lambda _: fail_over(),
            "slow-promotion": lambda _: fail_over(stall_successor),
            "switchover": switch_over,
            "master-restarted": lambda _: restart_each(lab.master()),
            "replicas-restarted": lambda _: restart_each(*replicas()),
            "sentinels-restarted": lambda _: restart_each(*lab.sentinels),
            "exporter-restarted": restart_exporter,
            "exporter-started-in-failover": fail_over_unobserved})


@contextlib.contextmanager
def single_redis() -> Iterator[Stage]:
    def restart_server(_: Exporter) -> None:
        restart(lab, "redis")
        wait("Redis has loaded its keys", lambda: redis.connect("127.0.0.1", port).ask("PING"))

    with Lab.temporary() as lab:
        lab.reserve("REDIS")
        port = lab.port("redis")
        # The delay makes the server load its keys for some seconds, as it does with a large data set.
        redis.add_redis(lab.server("redis"), "bind 127.0.0.1", f"port {port}", "set-proc-title no", "save 3600 1",
                        "key-load-delay 1000", "loading-process-events-interval-bytes 1024")
        wait("Redis has keys", lambda: redis.connect("127.0.0.1", port).ask("MSET", *range(6000)))
        writer = redis.writer(lambda: redis.connect("127.0.0.1", port))
        config = {"deployments": [{"name": "cache", "servers": [f"127.0.0.1:{port}"]}]}
        yield Stage(loopback(lab.files), {"redis-sentinel": config}, {"restarted": restart_server})
        writer.stop()


@contextlib.contextmanager
def pihole() -> Iterator[Stage]:
    def pass_through(state: str, *names: str) -> None:
        for name in names:
            lab.fault(name, state)
            time.sleep(2 * RESTART_S)
            lab.fault(name, "normal")

    def update_gravity(_: Exporter) -> None:
        """Each Pi-hole loads its lists anew, and cannot read them for some seconds."""
        for name in lab.piholes:
            tell(lab.host(name), state="gravity-locked", load_lists=True)
            time.sleep(2 * RESTART_S)
            tell(lab.host(name), state="normal", load_lists=True)

    def restart_all(_: Exporter) -> None:
        """A synchronisation of the settings restarts all Pi-holes at once."""
        for name in lab.piholes:
            lab.fault(name, "stopped")
        time.sleep(RESTART_S)
        for name in lab.piholes:
            lab.fault(name, "normal")

    with PiholeLab.temporary() as lab:
        entries = [{"name": name, "dns": f"127.0.0.1:{lab.of(name, 'DNS_PORT')}",
                    "api": {"url": lab.of(name, "URL"), "password_file": lab.of(name, "APP_PASSWORD_FILE")}}
                   for name in lab.piholes]
        yield Stage(loopback(lab.files), {"pihole": {"piholes": entries}}, {
            "one-restarted": lambda _: pass_through("stopped", "pihole2"),
            "rolling-restart": lambda _: pass_through("stopped", *lab.piholes),
            "all-restarted": restart_all,
            "one-stalled": lambda _: pass_through("hung", "pihole2"),
            "gravity-updated": update_gravity,
            "exporter-restarted": restart_exporter})


@contextlib.contextmanager
def site() -> Iterator[Stage]:
    def await_clients(name: str) -> None:
        wait("all resolvers name " + name, lambda: all(lab.leads(server) == name for server in lab.name_servers), 300)

    def restart_web_server(name: str, seconds: float) -> None:
        lab.fault(name, "killed")
        time.sleep(seconds)
        lab.fault(name, "normal")

    def lose_site(_: Exporter) -> None:
        lab.fault("on-premise", "killed")
        await_clients("cloud")
        time.sleep(20)
        lab.fault("on-premise", "normal")
        await_clients("on-premise")

    def move_dns(_: Exporter) -> None:
        """The provider changes the record only when a site's health changes, so it does not undo this."""
        server, owner = lab.host("authoritative"), PUBLIC_NAME + "."
        for command in (["zone-begin", PUBLIC_ZONE], ["zone-unset", PUBLIC_ZONE, owner, "A"],
                        ["zone-set", PUBLIC_ZONE, owner, lab["TTL"], "A", lab.host("cloud").address], ["zone-commit", PUBLIC_ZONE]):
            server.run("knotc", "-s", server.path("knot.sock"), *command)
        await_clients("cloud")

    with SiteLab.temporary(INTERVAL=10) as lab:
        yield Stage(loopback(lab.files), {"site-probe": lab.config()}, {
            "web-server-restarted": lambda _: restart_web_server("on-premise", RESTART_S),
            "web-server-restarted-slowly": lambda _: restart_web_server("on-premise", 19),
            "standby-restarted": lambda _: restart_web_server("cloud", RESTART_S),
            "exporter-restarted": restart_exporter,
            "site-lost": lose_site,
            "dns-moved": move_dns})


@contextlib.contextmanager
def two_sites() -> Iterator[Stage]:
    def interrupt(begin: Callable[[], None], seconds: float, end: Callable[[], None]) -> None:
        begin()
        time.sleep(seconds)
        end()
        wait("the cloud's standby streams", lambda: both.streams(both.cloud), 180)

    network = enter_network(build="")
    both = TwoSites(network)
    writer = both.client()
    yield Stage(network.observer, {"postgres-ha": both.postgres_config(), "site-probe": both.site_probe_config()}, {
        "link-restarted": lambda _: interrupt(both.cut_link, 12, both.repair_link),
        "link-cut": lambda _: interrupt(both.cut_link, 150, both.repair_link),
        "site-without-power": lambda _: interrupt(both.home.lose_power, 90, both.home.boot)})
    writer.stop()


@contextlib.contextmanager
def backup() -> Iterator[Stage]:
    def write_slowly(path: pathlib.Path, content: bytes) -> None:
        with open(path, "wb", buffering=0) as file:
            for quarter in range(4):
                time.sleep(1)
                file.write(content[len(content) * quarter // 4:len(content) * (quarter + 1) // 4])

    def store(folder: pathlib.Path, name: str, suffix: str) -> None:
        """Writes the backup under a temporary name if there is a suffix, and then deletes the older ones."""
        older = list(folder.iterdir())
        write_slowly(folder / (name + suffix), dump)
        (folder / (name + suffix)).rename(folder / name)
        for path in older:
            path.unlink()

    def back_up(suffix: str) -> None:
        name = time.strftime("orders_%Y%m%d_%H%M%S.sql.gz", time.gmtime())
        store(disk, name, suffix)
        execute([ROOT + "/packaging/sentinel-backup-run", "orders", "--", "true"],
                environment=os.environ | {"SENTINEL_REPORTS": str(reports)})
        store(vault, name, suffix)

    with Lab.temporary() as lab:
        database = Database(lab, "db")
        database.create()
        database.start()
        database.sql("create table orders as select md5(n::text) from generate_series(1, 5000) n")
        dump = gzip.compress(database.shell("pg_dump postgres").encode() + b"\n")
        disk, vault, reports = folders = [pathlib.Path(lab.files, name) for name in ("disk", "vault", "reports")]
        for folder in folders:
            folder.mkdir()
        back_up("")
        places = [{"name": folder.name, "target_site": name, "directory": str(folder), "interval": "1s"}
                  for folder, name in ((disk, "on-premise"), (vault, "cloud"))]
        entry = {"name": "orders", "schedule": {"every": "6h"}, "time_zone": "UTC", "places": places,
                 "files": {"names": "orders_%Y%m%d_%H%M%S.sql.gz", "contents": "pg_dump", "settle": "5s"}}
        yield Stage(loopback(lab.files), {"backup-status": {"backups": [entry], "reports": str(reports)}}, {
            "written-in-place": lambda _: back_up(""),
            "written-and-renamed": lambda _: back_up(".part"),
            "exporter-restarted": restart_exporter})


LABS = {"patroni": patroni, "single-postgres": single_postgres, "sentinel": sentinel, "single-redis": single_redis,
        "pihole": pihole, "site": site, "two-sites": two_sites, "backup": backup}
