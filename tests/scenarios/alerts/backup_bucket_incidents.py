"""A WAL archive in a bucket of a real S3 server."""
import pathlib
import signal
import subprocess

from backup_incidents import fill
from distant_backup_setups import SECRET, add_s3
from printed_steps import await_text
from rig.certificates import Authority
from rig.postgres import Postgres
from rig.s3_lab import ACCESS_KEY
from rig.waiting import until
from scene import Scene, setup

COMPRESSORS = {".gz": "gzip -1", ".zst": "zstd", ".lz4": "lz4", ".xz": "xz -0", ".bz2": "bzip2 -1", "": "cat"}


def archive_segments(scene: Scene, count: int) -> list[pathlib.Path]:
    """Makes a base backup, and returns that many later segments."""
    server = Postgres(scene.machine("db1", "postgres"), {"archive_mode": "on", "archive_command": "cp %p $HOME/%f"})
    scene.observer.run("sh", "-ec", "mkdir base; pg_basebackup -h db1 -U postgres -N -c fast -Ft -D base/$(date +%F)")
    for number in range(count):
        fill(server, f"orders{number}", 5000)
        (last,), = server.sql("select pg_walfile_name(pg_switch_wal())")
    until("the last segment is archived", lambda: server.sql(f"select 1 from pg_stat_archiver where last_archived_wal = '{last}'"))
    return sorted(pathlib.Path(server.host.directory).glob("?" * 24))[-count - 1:]


@setup(pages="BackupWalGap", cause="wal_gap", seconds=30)
def backup_wal_cut_in_bucket(scene: Scene) -> None:
    """A segment of each compression is cut off and repaired. The last cut outlasts a restart while the bucket is down."""
    store = scene.machine("s3")
    client = add_s3(store, Authority(scene.observer))
    first, *segments = archive_segments(scene, len(COMPRESSORS))
    client.must("PUT", f"/backups/wal/{first.name}", body=first.read_bytes())
    objects = {}
    for segment, (ending, command) in zip(segments, COMPRESSORS.items()):
        objects[segment.name + ending] = subprocess.run(command.split(), input=segment.read_bytes(), capture_output=True, check=True).stdout

    def put(name: str, is_cut: bool = False) -> None:
        client.must("PUT", "/backups/wal/" + name, body=objects[name][:len(objects[name]) // 2 | 1 if is_cut else None])

    for name in objects:
        put(name)
    s3 = {"url": "http://" + store.address, "bucket": "backups", "prefix": "wal/", "access_key": ACCESS_KEY, "secret_key": SECRET}
    backup = {"name": "shop", "schedule": {"every": "7d"}, "files": {"names": "%F", "settle": "1s"},
              "places": [{"name": "disk", "directory": scene.observer.path("base"), "interval": "1s"}],
              "wal": {"s3": s3, "interval": "1s", "grace": "0s"}}
    scene.watch("backup-status", {"backups": [backup]}, healthy=False)
    for name in objects:
        await_text(scene, "The backup of shop is good")
        put(name, is_cut=True)
        await_text(scene, "cut off or corrupt. " + name[:24])
        put(name)
    await_text(scene, "The backup of shop is good")

    put(next(iter(objects)), is_cut=True)
    state = pathlib.Path(scene.observer.path(scene.exporter.service))
    until("the gap is saved", lambda: any('"gap"' in file.read_text() for file in state.glob("*.json")))
    scene.observer.send_signal(scene.exporter.service, signal.SIGKILL)
    scene.exporter.stop()
    store.stop("haproxy")
    scene.exporter.start()
    await_text(scene, "no repair has been seen since.*cannot read the WAL archive")
    store.start("haproxy")
    await_text(scene, "cut off or corrupt")
