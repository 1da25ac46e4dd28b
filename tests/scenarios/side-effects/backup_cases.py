"""Backup jobs, clean-ups and disks beside backup-status. Each disk is a small file system of its own."""
import os
import re
import subprocess
import textwrap
import time
from dataclasses import dataclass, field
from typing import Any, Mapping, Sequence

import yaml

from lab.s3_client import S3
from rig import ROOT
from rig.postgres import Postgres, postgres_bin
from rig.prometheus import Prometheus, watching
from rig.s3_lab import ACCESS_KEY, S3Lab
from rig.waiting import happens
from trial import SAME, Trial, case

IS_ROOT = os.geteuid() == 0
AS_POSTGRES = ["setpriv", "--reuid=postgres", "--regid=postgres", "--init-groups"] if IS_ROOT else []
# Like the package's service, the exporter does not own the backups, and so cannot keep their access times.
NOT_AS_OWNER = ["setpriv", "--bounding-set=-fowner"] if IS_ROOT else []
NAMES = "orders_%Y%m%d_%H%M%S.sql.gz"
NEW_DUMP = f"pg_dump orders | gzip -1 >disk/$(date +{NAMES})"
ONE_DUMP_FITS = "6m"


@dataclass(frozen=True)
class Setup:
    """What is added to the manual's first set-up: keys of the backup, of its `files` and of the whole configuration."""
    keys: Mapping[str, Any] = field(default_factory=dict)
    files: Mapping[str, Any] = field(default_factory=dict)
    top: Mapping[str, Any] = field(default_factory=dict)
    has_copy: bool = False
    within: Sequence[str] = ()


FIRST = Setup()
OPTIONAL = {"retention": "1h", "transient": ["jobs"], "time_zone": "UTC", "accept_sizes_until": "2020-01-01T00:00:00Z"}
SIZES = {"min_size": "1kB", "min_ratio": 0.2, "settle": "1s", "max_data_age": "7h", "retired": ["legacy_*"]}
SETUPS = {
    "first": FIRST,
    "all-keys": Setup(OPTIONAL, SIZES | {"contents": "pg_dump"}, {"max_read_rate": "10MB"}, has_copy=True),
    "copy": Setup(has_copy=True),
    "contents-pg-dump": Setup(files={"contents": "pg_dump"}),
    "contents-metadata": Setup(files={"contents": "metadata"}),
    "contents-unread": Setup(files={"contents": "unread"}),
    "container": Setup(within=["unshare", "--mount"]),
}


class BackupHost:
    """The server has the database `orders`, whose dump takes 4 MB. Jobs run as postgres, in the folder that has the disks."""

    def __init__(self, trial: Trial, settings: Mapping[str, Any] = {}, **disks: str) -> None:
        """`disks` has the size of each."""
        self.trial, self.path = trial, trial.host.path
        self.disks = {"reports": "1m"} | disks
        trial.host.run("chmod", "777", ".")
        for name, size in self.disks.items():
            trial.host.run("sh", "-ec", f"mkdir {name}; mount -t tmpfs -o size={size},mode=777 none {name}")
        self.server = Postgres(trial.network.machine("db1", "postgres"), dict(settings))
        self.server.sql("create database orders")
        self.server.sql("create table orders as select n, md5(n::text) from generate_series(1, 150000) n", dbname="orders")
        self.environment = os.environ | {"PATH": f"{postgres_bin()}:{os.environ['PATH']}", "PGHOST": self.server.address, "PGUSER": "postgres",
                                         "TZ": "UTC", "SENTINEL_REPORTS": self.path("reports"), "HOME": trial.host.directory}
        self.wrapper = ""
        if trial.is_watched:  # The user postgres may have no access to the build.
            trial.host.run("cp", trial.network.build + "/sentinel-backup-run", ".")
            self.wrapper = "./sentinel-backup-run orders -- "

    def attempt(self, script: str, user: Sequence[str] = ()) -> subprocess.CompletedProcess:
        return subprocess.run([*user, "bash", "-eo", "pipefail", "-c", script], env=self.environment, cwd=self.trial.host.directory,
                              capture_output=True, text=True, timeout=300)

    def job(self, script: str, user: Sequence[str] = AS_POSTGRES) -> str:
        done = self.attempt(script, user)
        assert done.returncode == 0, done.stderr or done.stdout
        return done.stdout

    def between_polls(self, script: str) -> bool:
        """A poll has a folder or file open for a moment, so root repeats the script for a while."""
        assert happens(lambda: self.attempt(script).returncode == 0, 8), self.attempt(script).stderr or "it fails"
        return True

    def add_old_dumps(self, *hours_ago: float, options: str = "") -> None:
        for hours in hours_ago:
            at = int(time.time() - hours * 3600)
            file = "disk/" + time.strftime(NAMES, time.gmtime(at))
            self.job(f"pg_dump {options} orders | gzip -1 >{file}; touch -d @{at + 5} {file}")

    def place(self, name: str) -> dict[str, str]:
        return {"name": name, "directory": self.path(name)}

    def watch(self, setup: Setup = FIRST, healthy: bool = True, **keys: Any) -> None:
        """`keys` replace those of the backup, and None removes one."""
        backup = {"name": "orders", "schedule": {"every": "6h"}, "files": {"names": NAMES, **setup.files},
                  "places": [self.place("disk"), *[self.place("copy")] * setup.has_copy], **setup.keys, **keys}
        config = {"reports": self.path("reports"), "backups": [{key: value for key, value in backup.items() if value is not None}], **setup.top}
        self.trial.watch("backup-status", config, False, within=[*setup.within, *NOT_AS_OWNER], environment=["TZ=UTC"])
        if healthy:
            self.trial.confirm("the backup has succeeded", lambda: self.metric("backup_last_success_timestamp_seconds"))

    def metric(self, name: str, **labels: str) -> Any:
        return self.trial.exporter.scrape().get(name, **labels)

    def confirm_listing(self) -> None:
        now = time.time()
        self.trial.confirm("the folder is listed again", lambda: self.metric("backup_place_read_timestamp_seconds", place="disk") > now + 1)

    def compare_use_of_disks(self) -> None:
        """This ends with all disks unmounted."""
        compare = self.trial.compare
        for disk in self.disks:
            compare(f"fuser finds {disk} unused", lambda: self.between_polls(f"type fuser; ! fuser -sm {disk}"))
            compare(f"lsof finds {disk} unused", lambda: self.between_polls(f"type lsof; test -z \"$(lsof -wt +D {disk})\""))
            compare(f"flock on {disk}", lambda: self.between_polls(f"find {disk} -maxdepth 1 | xargs -I% flock -n % true"))
            compare(f"remount of {disk}", lambda: self.between_polls(f"mount -o remount,ro {disk}"))
            compare(f"umount of {disk}", lambda: self.between_polls(f"umount {disk}"))


@case(SETUPS, quick=["first", "all-keys"])
def dumps(trial: Trial, setup: Setup) -> None:
    host = BackupHost(trial, disk=ONE_DUMP_FITS, copy=ONE_DUMP_FITS)
    host.add_old_dumps(2)
    host.job(f"cd disk; sha256sum * >../sums; mv ../sums SHA256SUMS; cp -p * ../copy; cd ..; {host.wrapper}true")
    before = host.job("stat -c '%n %s %a %U %y %z' disk disk/* copy copy/*")
    host.watch(setup)
    trial.confirm("the dump is read", lambda: host.metric("backup_newest_file_state", state="unchecked") == 0)
    trial.compare("the files are unchanged", lambda: host.job("stat -c '%n %s %a %U %y %z' disk disk/* copy copy/*") == before)
    trial.compare("a restore", lambda: host.job("createdb new; zcat disk/*.gz | psql -q new >/dev/null; psql -Atc 'select count(*) from orders' new"))
    trial.compare("a job that makes room first", lambda: host.job(f"rm disk/*; {host.wrapper}bash -o pipefail -c '{NEW_DUMP}'; gzip -t disk/*"))
    trial.compare("a copy that makes room first", lambda: host.job("rm copy/*; cp -p disk/* copy"))
    host.confirm_listing()
    host.compare_use_of_disks()


@case(quick=True)
def slow_read(trial: Trial) -> None:
    """The exporter needs minutes for the dump, as for a large one at the default rate."""
    def bytes_read() -> int:
        with open(f"/proc/{trial.exporter.pid}/io", encoding="ascii") as file:
            return int(file.readline().split()[1])

    def confirm_read() -> None:
        before = bytes_read() if trial.is_watched else 0
        trial.confirm("the dump is being read", lambda: bytes_read() > before + 200_000 and host.metric("backup_newest_file_state", state="unchecked"))

    host = BackupHost(trial, disk=ONE_DUMP_FITS)
    host.add_old_dumps(3)
    host.watch(Setup(top={"max_read_rate": "100kB"}), healthy=False)
    confirm_read()
    trial.compare("a job that makes room first", lambda: host.job("rm disk/*") or host.add_old_dumps(2))
    host.confirm_listing()
    confirm_read()
    trial.compare("a rotation", lambda: host.job(f"mv disk/* disk/$(date -d '1 hour ago' +{NAMES})"))
    host.confirm_listing()
    confirm_read()
    trial.compare("failures from the rotation", lambda: trial.is_watched and host.metric("backup_last_run_success") == 0)
    host.compare_use_of_disks()


LAYOUTS = {
    "custom-dump": ("pg_dump -Fc -f $new orders", "%F"),
    "directory-dump": ("pg_dump -Fd -f $new orders", "%F"),
    "split-dump": ("pg_dump orders | gzip -1 | split -b 1M - $new.sql.gz.", "*"),
    "base-tar": ("pg_basebackup -c fast -N -Ft -Z1 -D $new", "%F"),
    "base-plain": ("pg_basebackup -c fast -N -D $new", "%F"),
}


@case(LAYOUTS, quick=["base-tar"])
def layout(trial: Trial, job: tuple[str, str]) -> None:
    """A base backup has an archive of WAL beside it, and the exporter asks the server how far that should be."""
    command, names = job
    is_physical = "pg_basebackup" in command
    host = BackupHost(trial, {"archive_mode": "on", "archive_command": f"cp %p {trial.host.path('wal')}/%f"}, disk="200m", wal="200m")
    host.job(f"new=disk/$(date +%F); {command}")
    wal = {"directory": host.path("wal"), "interval": "2s", "server": f"host={host.server.address} dbname=postgres user=visitor"}
    host.watch(files={"names": names, "settle": "0s"}, wal=wal if is_physical else None)
    if is_physical:
        trial.confirm("the archive is read", lambda: host.metric("backup_recovery_point_timestamp_seconds", **{"from": "wal"}))
        trial.confirm("the server is asked", lambda: host.metric("backup_wal_unarchived_segments") is not None)
        trial.compare("pg_archivecleanup", lambda: host.job("pg_archivecleanup wal $(basename wal/*.backup)"))
        trial.compare("a copy of the database postgres", lambda: host.job("createdb --maintenance-db=orders --template=postgres new"))
    trial.compare("a second backup", lambda: host.job(f"mkdir disk/.new; new=disk/.new/next; {command}; rm -r disk/.new"))
    trial.compare("the server stops", lambda: host.server.host.stop("postgres"))
    host.compare_use_of_disks()


@case({"command": False, "repository": True})
def pgbackrest(trial: Trial, reads_repository: bool) -> None:
    """The exporter runs pgbackrest every second. With `wal` it also reads the repository itself."""
    program = f"pgbackrest --config={trial.host.path('pgbackrest.conf')} --stanza=orders"
    host = BackupHost(trial, {"archive_mode": "on", "archive_command": program + " archive-push %p"}, repository="300m")
    data = host.server.host.path("data")
    trial.host.write("pgbackrest.conf", f"[global]\nrepo1-path={host.path('repository')}\nrepo1-retention-full=1\nrepo1-bundle=y\ncompress-type=lz4\n"
                     f"lock-path={host.path('locks')}\nlog-level-file=off\nstart-fast=y\n[orders]\npg1-path={data}\npg1-socket-path={data}\npg1-user=postgres\n")
    del host.environment["PGHOST"]
    host.job(f"{program} stanza-create; {program} backup")
    host.watch(files=None, places=None, wal={"directory": host.path("repository/archive/orders"), "interval": "1s"} if reads_repository else None,
               pgbackrest={"stanza": "orders", "interval": "1s", "command": [*AS_POSTGRES, *program.split()[:2]]})
    trial.confirm("the data is checked", lambda: host.metric("backup_restorable"))
    for command in "--type=incr backup", "--type=diff backup", "--type=full backup", "expire", "stanza-upgrade", "check", "verify", "stop", "start":
        trial.compare(command, lambda: host.job(f"{host.wrapper}{program} {command} >&2"))
    trial.compare("commands that take the lock, in a row", lambda: host.job(f"for run in $(seq 300); do {program} expire; done"))
    trial.compare("restore", lambda: host.job(f"{program} --pg1-path={host.path('restored')} restore"))
    trial.confirm("the last backup is checked", lambda: host.metric("backup_restorable") and host.metric("backup_pgbackrest_sets", type="incr") == 0)
    host.server.host.stop("postgres")
    host.compare_use_of_disks()


@case({"first": FIRST, "contents-unread": SETUPS["contents-unread"]})
def clean_up(trial: Trial, setup: Setup) -> None:
    """tmpreaper goes by access times, like `find -atime`, unless it has --mtime."""
    def older_than_a_week(test: str) -> int:
        return len(host.job(f"find disk -type f -{test} +6").split())

    host = BackupHost(trial, disk="20m")
    host.add_old_dumps(*(24 * days + 1 for days in range(10)), options="--schema-only")
    host.watch(setup)
    is_read = IS_ROOT and setup is FIRST
    if is_read:
        trial.confirm("all dumps are read", lambda: older_than_a_week("atime") == 0)
    trial.compare("a clean-up by access time", lambda: older_than_a_week("atime"), unavoidable=0 if is_read else SAME)
    trial.compare("a clean-up by modification time", lambda: older_than_a_week("mtime"))
    host.confirm_listing()
    trial.host.run("sh", "-c", "touch -a -d '8 days ago' disk/*")
    host.confirm_listing()
    host.confirm_listing()
    trial.compare("dumps that an idle disk has not had to read", lambda: older_than_a_week("atime"))


def recipe_for_unmounted_disk() -> tuple[str, str, str]:
    """Returns the manual's script, command and configuration."""
    with open(ROOT + "/exporters/backup-status/RECIPES.md", encoding="utf-8") as file:
        section = file.read().split("## A disk that is mounted only during the job")[1].split("\n## ")[0]
    script, crontab, config = map(textwrap.dedent, re.findall(r"(?:^    .*\n)+", section, re.M))
    return script, crontab.split("  root  ")[1].strip(), config


@case({"recipe": False, "with-places": True})
def disk_mounted_for_job(trial: Trial, has_places: bool) -> None:
    """With `places`, the disk stays mounted until the exporter has read the dump."""
    def alerts() -> set[str]:
        return {alert["labels"]["alertname"] for alert in prometheus.alerts() if alert["labels"].get("priority") in ("P0", "P1", "P2", "P3")}

    host = BackupHost(trial, device="20m")
    script, command, config = recipe_for_unmounted_disk()
    os.mkdir(host.path("disk"))
    host.environment["LIBMOUNT_FSTAB"] = trial.host.write("fstab", f"{host.path('device')} {host.path('disk')} none bind,noauto\n")
    script = script.replace("/mnt/backup", host.path("disk"))
    trial.host.write("backup-orders", script if IS_ROOT else script.replace("runuser -u postgres --", ""), 0o755)
    command = command.replace("/usr/bin/sentinel-backup-run orders -- ", host.wrapper).replace("/usr/local/bin", ".")
    trial.compare("the first night", lambda: host.job(command, user=()))
    if has_places:
        host.job("mount disk", user=())
        host.watch(files={"names": "*", "settle": "0s"})
        trial.compare("umount", lambda: host.between_polls("umount disk"))
    else:
        host.watch(**{"files": None, "places": None} | yaml.safe_load(config)["backups"][0])
    trial.compare("the second night", lambda: host.job(f"rm device/*; {command}; gzip -t device/*; ls disk", user=()))
    if trial.is_watched and not has_places:
        prometheus = Prometheus(trial.host, watching([trial.exporter], ROOT + "/alerts", scrape_seconds=5))
        trial.confirm("Prometheus has the backup", lambda: prometheus.query("backup_last_run_success == 1"))
        # An evaluation before the first scrape leaves this alert pending until the next one.
        trial.confirm("the rules have seen the exporter", lambda: "BackupNoExporter" not in alerts())
        assert not happens(alerts, 45), f"{alerts()} while the disk is away"
    trial.host.write("fstab", f"{host.path('absent')} {host.path('disk')} none bind,noauto\n")
    trial.compare("a night without the disk", lambda: (host.attempt(command).returncode, os.listdir(host.path("disk"))))
    if not has_places:
        trial.confirm("the failure pages", lambda: "BackupFailed" in alerts())


@case()
def bucket(trial: Trial) -> None:
    host = BackupHost(trial, disk="20m")
    host.add_old_dumps(2, 1)
    older, newer = sorted(os.listdir(host.path("disk")))
    with S3Lab.temporary() as lab, open(host.path("disk/" + older), "rb") as file:
        s3, dump = S3(lab.port("s3"), ACCESS_KEY, lab.secret("s3")), file.read()
        s3.must("PUT", "/backups/" + older, body=dump)
        before = s3.must("GET", "/backups")
        keys = {"url": lab["S3_URL"], "bucket": "backups", "access_key": ACCESS_KEY, "secret_key_file": lab["S3_SECRET_FILE"]}
        host.watch(files={"names": NAMES, "settle": "0s"}, places=[{"name": "disk", "interval": "2s", "s3": keys}])
        trial.compare("the objects are unchanged", lambda: s3.must("GET", "/backups") == before)
        trial.compare("an upload", lambda: s3.must("PUT", "/backups/" + newer, body=dump))
        host.confirm_listing()
        trial.compare("a download", lambda: s3.must("GET", "/backups/" + newer) == dump)
        for number, path in enumerate(["/" + older, "/" + newer, ""]):
            trial.compare(f"deletion {number}", lambda: s3.must("DELETE", "/backups" + path))
