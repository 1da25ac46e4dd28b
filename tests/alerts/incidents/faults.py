"""Injects the faults of the incidents into real servers, for tests/alerts/record."""
import concurrent.futures
import contextlib
import os
import pathlib
import subprocess
import time
from typing import Callable, Iterator, NamedTuple

import loss
import measured
import redis_faults
from recorder import Recorder, save, scraping, timeline
from rig import ROOT, lab_exporters as exporters
from rig.client import Client
from rig.exporter import Exporter
from rig.isolation import enter_network
from rig.lab import Lab
from rig.pihole_lab import PiholeLab
from rig.postgres_lab import PostgresLab
from rig.redis import add_redis, ask
from rig.redis_lab import RedisLab
from rig.site_lab import SiteLab
from rig.sites import RECORD
from rig.two_sites import PUBLIC_ADDRESSES, TwoSites
from rig.waiting import http, until, wait_for

CALM_S, STEP_S = 30, 5


class Step(NamedTuple):
    at: float
    what: Callable[[], object]


def record(recorder: Recorder, incident: str, job: str, exporter: exporters.Program, seconds: float, *steps: Step) -> None:
    """Records the exporter until `seconds` after the fault, and runs `steps` in order. Their times count from the fault."""
    def sleep_until(at: float) -> None:
        time.sleep(max(0, fault + at - time.time()))

    fault = time.time() + CALM_S
    with scraping(exporter, STEP_S) as scrapes:
        for step in steps:
            sleep_until(step.at)
            print(f"{incident}: {time.time() - fault:.1f} s", flush=True)
            step.what()
        sleep_until(seconds)
    save(recorder.folder / incident / f"{job}.txt.gz", timeline(scrapes, fault))


@contextlib.contextmanager
def postgres(recorder: Recorder) -> Iterator[tuple[PostgresLab, exporters.Program]]:
    with PostgresLab.temporary() as lab:
        on_premise, cloud = exporters.sites(lab)
        cloud = f"{cloud[:-1]}, routes: {{rw: '127.0.0.1:{lab.port('pgc1')}'}}}}"
        exporter = exporters.PostgresExporter(lab, recorder.program("postgres-ha"), [on_premise, cloud],
                                              more="objectives: {rpo: 60s}\n")
        try:
            measured.ready(lab, exporter)
            writer = loss.write_for(lab, 5)
            yield lab, exporter
            writer.stop()
        finally:
            exporter.close()


def leader_killed(recorder: Recorder) -> None:
    with postgres(recorder) as (lab, exporter):
        record(recorder, "leader-killed", "postgres-ha", exporter, 300, Step(0, lab.kill_leader))


def etcd_majority_lost(recorder: Recorder) -> None:
    with postgres(recorder) as (lab, exporter):
        record(recorder, "etcd-majority-lost", "postgres-ha", exporter, 300,
               Step(0, lambda: [lab.etcd(member).kill() for member in "12"]))


def standby_frozen(recorder: Recorder) -> None:
    with postgres(recorder) as (lab, exporter):
        record(recorder, "standby-frozen", "postgres-ha", exporter, 300,
               Step(0, lambda: lab.freeze("pgc1", "walreceiver")))


def password_rotated(recorder: Recorder) -> None:
    with postgres(recorder) as (lab, exporter):
        user = lab["EXPORTER_USER"]

        def rotate() -> None:
            lab.ask(lab.leader(), f"alter role {user} password 'another'")
            for member in lab.members:
                lab.ask(member, "select count(pg_terminate_backend(pid)) from pg_stat_activity"
                                f" where usename = '{user}'")
        record(recorder, "password-rotated", "postgres-ha", exporter, 240, Step(0, rotate))


def lost_site_postgres(recorder: Recorder) -> None:
    """Records the loss of the on-premise site. The cloud site is promoted manually after two minutes."""
    with postgres(recorder) as (lab, exporter):
        def lose() -> None:
            lab.kill_haproxy()
            for member in ("pg1", "pg2"):
                lab.kill(member)
        record(recorder, "lost-site", "postgres-ha", exporter, 480, Step(0, lose),
               Step(120, lab.promote_cloud))


@contextlib.contextmanager
def redis(recorder: Recorder) -> Iterator[tuple[RedisLab, exporters.Program]]:
    with RedisLab.temporary() as lab:
        exporter = exporters.RedisExporter(lab, recorder.program("redis-sentinel"))
        try:
            redis_faults.ready(lab, exporter)
            lab.start_writer()
            yield lab, exporter
        finally:
            exporter.close()


def redis_master_killed(recorder: Recorder) -> None:
    with redis(recorder) as (lab, exporter):
        record(recorder, "redis-master-killed", "redis-sentinel", exporter, 240,
               Step(0, lambda: lab.do("redis", "kill", lab.master())))


def redis_disk_full(recorder: Recorder) -> None:
    with redis(recorder) as (lab, exporter):
        record(recorder, "redis-disk-full", "redis-sentinel", exporter, 420,
               Step(0, lambda: lab.do("redis", "full", lab.master())))


def redis_full(recorder: Recorder) -> None:
    """Records a queue that fills maxmemory, until the operator raises that limit after seven minutes."""
    network = enter_network(recorder.build)
    server = network.machine("redis")
    add_redis(server, "maxmemory 4mb")
    until("Redis responds", lambda: ask(server, "PING"))
    Client(lambda _: ask(server, "LPUSH", "jobs", "x"))
    exporter = Exporter(network.observer, recorder.program("redis-sentinel"),
                        {"deployments": [{"name": "jobs", "servers": [f"{server.address}:6379"]}]})
    until("it sees Redis", lambda: exporter.scrape().get("ha_service_up", service="redis") == 1)
    record(recorder, "redis-full", "redis-sentinel", exporter, 600, Step(0, lambda: ask(server, "SETRANGE", "large", 4_000_000, "x")),
           Step(420, lambda: ask(server, "CONFIG", "SET", "maxmemory", "200mb")))


def two_sites(recorder: Recorder, incident: str, steps_of: Callable[[TwoSites], list[Step]]) -> None:
    """Records two sites that each have an etcd of their own, as the exporters in the cloud see them."""
    network = enter_network(recorder.build)
    sites = TwoSites(network)
    sites.client()
    config = sites.postgres_config()
    for cluster in config["clusters"]:
        cluster["etcd"]["watch"] = True
    database = Exporter(network.observer, recorder.program("postgres-ha"), config)
    probe = Exporter(network.observer, recorder.program("site-probe"), sites.site_probe_config())
    until("they see all", lambda: database.scrape().get("ha_service_up", service="postgres")
          and probe.scrape().get("ha_service_up", service="site", scope="all"))
    with concurrent.futures.ThreadPoolExecutor() as pool:
        beside = pool.submit(record, recorder, incident, "site-probe", probe, 180)
        record(recorder, incident, "postgres-ha", database, 180, *steps_of(sites))
        beside.result()


def takeover(sites: TwoSites) -> list[Step]:
    return [Step(0, sites.home.lose_power),
            Step(60, lambda: http(f"http://{sites.cloud.address}:8008/config", "PATCH", {"standby_cluster": None})),
            Step(90, lambda: sites.zone.point(RECORD, PUBLIC_ADDRESSES["cloud"]))]


def lost_site_redis(recorder: Recorder) -> None:
    """Records the loss of the master and two Sentinels. After two minutes, one Sentinel is started manually
    elsewhere."""
    with redis(recorder) as (lab, exporter):
        record(recorder, "lost-site", "redis-sentinel", exporter, 480,
               Step(0, lambda: [lab.do("redis", "kill", server) for server in ("s1", "s3", lab.master())]),
               Step(120, lambda: lab.do("redis", "start", "s3")))


def piholes(recorder: Recorder, incident: str, **faults: str) -> None:
    """Records faults of Pi-holes. Without `faults`, the exporter is stopped instead."""
    with PiholeLab.temporary() as lab:
        config = "piholes:\n" + "".join(
            f"  - {{name: {name}, dns: '127.0.0.1:{lab.of(name, 'DNS_PORT')}', api: {{url: '{lab.of(name, 'URL')}',"
            f" password_file: {lab.of(name, 'APP_PASSWORD_FILE')}}}}}\n" for name in lab.piholes)
        exporter = exporters.Program(lab, recorder.program("pihole"), config)
        try:
            wait_for(60, "it sees all", lambda: exporter.scrape().get("pihole_filtering") == 3)
            record(recorder, incident, "pihole", exporter, 240, Step(0, lambda: [
                lab.fault(name, state) for name, state in faults.items()
            ] or exporter.stop()))
        finally:
            exporter.close()


def site(recorder: Recorder, incident: str, seconds: float, *faults: tuple[float, str, str]) -> None:
    """Records faults of sites, with a DNS provider that checks them every 30 s. Each fault is (time, site, state).
    Without `faults`, the exporter is stopped instead."""
    with SiteLab.temporary(INTERVAL=30) as lab:
        config = lab.config()
        exporter = exporters.Program(lab, recorder.program("site-probe"), config)
        try:
            wait_for(120, "it sees all", lambda: exporter.scrape().get(
                "ha_service_up", service="site", scope="all") == 1)
            steps = [Step(at, lambda name=name, state=state: lab.fault(name, state))
                     for at, name, state in faults]
            record(recorder, incident, "site-probe", exporter, seconds, *(steps or [Step(0, exporter.stop)]))
        finally:
            exporter.close()


def backup_failed(recorder: Recorder) -> None:
    """Records a backup run that ends with an error."""
    with Lab.temporary() as lab:
        def run(*command: str) -> None:
            subprocess.run([ROOT + "/packaging/sentinel-backup-run", "orders", "--", *command], check=False,
                           env=os.environ | {"SENTINEL_REPORTS": lab.files})
        pathlib.Path(lab.directory, "orders.sql").write_text("-- a backup\n" * 1000, encoding="utf-8")
        run("true")
        exporter = exporters.Program(lab, recorder.program("backup-status"), f"""
backups:
  - name: orders
    schedule: {{every: 6h}}
    files: {{names: "orders*", contents: unread, settle: 1s}}
    places: [{{name: disk, target_site: on-premise, directory: {lab.directory}, interval: 5s}}]
reports: {lab.files}
""")
        try:
            wait_for(60, "it knows of a good run", lambda: exporter.scrape().get("backup_last_run_success") == 1)
            record(recorder, "backup-failed", "backup-status", exporter, 180,
                   Step(0, lambda: run("sh", "-c", "echo no space left on device >&2; exit 1")))
        finally:
            exporter.close()


INCIDENTS: dict[str, Callable[[Recorder], None]] = {
    "leader-killed": leader_killed,
    "etcd-majority-lost": etcd_majority_lost,
    "standby-frozen": standby_frozen,
    "password-rotated": password_rotated,
    "redis-master-killed": redis_master_killed,
    "redis-disk-full": redis_disk_full,
    "redis-full": redis_full,
    "takeover": lambda recorder: two_sites(recorder, "takeover", takeover),
    "link-down": lambda recorder: two_sites(recorder, "link-down", lambda sites: [Step(0, sites.cut_link)]),
    "standby-site-lost": lambda recorder: two_sites(recorder, "standby-site-lost", lambda sites: [Step(0, sites.cloud.lose_power)]),
    "pihole-down": lambda recorder: piholes(recorder, "pihole-down", pihole2="stopped"),
    "piholes-down": lambda recorder: piholes(recorder, "piholes-down", pihole2="stopped", pihole3="upstream-dead"),
    "exporters-stopped-pihole": lambda recorder: piholes(recorder, "exporters-stopped"),
    "exporters-stopped-site": lambda recorder: site(recorder, "exporters-stopped", 240),
    "backup-failed": backup_failed,
    "lost-site-postgres": lost_site_postgres,
    "lost-site-redis": lost_site_redis,
    "lost-site-site": lambda recorder: site(recorder, "lost-site", 480, (0, "on-premise", "killed")),
    # The site stops being ready at the time when the PostgreSQL leader steps down.
    "site-not-ready": lambda recorder: site(recorder, "etcd-majority-lost", 300, (11, "on-premise", "unready")),
    "site-back": lambda recorder: site(recorder, "site-back", 560, (0, "on-premise", "killed"), (200, "on-premise", "normal")),
    "site-twice": lambda recorder: site(recorder, "site-twice", 840, (0, "on-premise", "killed"), (90, "on-premise", "normal"),
                                        (480, "on-premise", "killed"), (570, "on-premise", "normal")),
    "site-back-unready": lambda recorder: site(recorder, "site-back-unready", 560, (0, "on-premise", "killed"),
                                               (120, "on-premise", "unready"), (360, "on-premise", "normal")),
    "both-sites-one-back": lambda recorder: site(recorder, "both-sites-one-back", 840, (0, "on-premise", "killed"), (1, "cloud", "killed"),
                                                 (150, "cloud", "normal"), (600, "on-premise", "normal")),
    "second-site-lost": lambda recorder: site(recorder, "second-site-lost", 840, (0, "on-premise", "killed"), (240, "cloud", "killed"),
                                              (400, "cloud", "normal"), (600, "on-premise", "normal")),
}
