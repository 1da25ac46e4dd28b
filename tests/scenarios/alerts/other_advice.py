"""An operator follows the advice on backups: in the fault that it is for, and in the most similar one."""
import glob
import gzip
import zlib
from contextlib import suppress

from printed_steps import await_fault, await_text, step
from rig.postgres import Postgres
from rig.waiting import until
from scene import Scene, setup

ROWS = 5000
# The job keeps the two newest dumps.
BACK_UP = "pg_dump -h db1 -U postgres | gzip >dumps/$(date +%s%N).sql.gz; ls -d dumps/* | head -n -2 | xargs -r rm"


def shell(scene: Scene, line: str) -> None:
    scene.observer.run("sh", "-ec", line)


def rows_in(dump: str) -> int:
    with suppress(OSError, EOFError, zlib.error), gzip.open(dump, "rt") as file:
        return sum(line.startswith("order ") for line in file)
    return 0


def start(scene: Scene) -> Postgres:
    server = Postgres(scene.machine("db1", "postgres"))
    server.sql(f"create table orders as select 'order ' || md5(n::text) from generate_series(1, {ROWS}) n")
    shell(scene, "mkdir dumps; " + BACK_UP)
    backup = {"name": "shop", "files": {"names": "*.sql.gz", "min_size": "20kB", "settle": "2s"},
              "places": [{"name": "disk", "directory": scene.observer.path("dumps"), "interval": "1s"}]}
    scene.watch("backup-status", {"backups": [backup]}, healthy=False)
    await_text(scene, "The backup of shop is good")
    return server


def obey(scene: Scene, server: Postgres) -> None:
    """Rows are lost once no dump has them."""
    def lost_rows() -> int:
        return ROWS - max(map(rows_in, glob.glob(scene.observer.path("dumps/*"))), default=0)

    def has_its_data() -> bool:
        return server.sql("select count(*) from orders") == [(ROWS,)]

    scene.obey(*step("back-up", "start the backup again", lambda _: shell(scene, BACK_UP),
                     checks={"that the database has its data": has_its_data}), lost_writes=lost_rows)


@setup(follows="back-up", may_page="BackupFailed", seconds=20)
def backup_advice_interrupted_run(scene: Scene) -> None:
    """A run was interrupted, and has left half a dump."""
    server = start(scene)
    obey(scene, server)
    shell(scene, "head -c 30000 dumps/* >part; mv part dumps/$(date +%s%N).sql.gz")
    until("the operator runs the job", lambda: scene.operator.result.done)
    await_text(scene, "The backup of shop is good")


@setup(pages="BackupFailed", seconds=40)
def backup_advice_empty_database(scene: Scene) -> None:
    """The last run dumped a database that had lost its rows. One more run would delete the last good dump."""
    server = start(scene)
    obey(scene, server)
    server.sql("truncate orders")
    shell(scene, BACK_UP)
    await_fault(scene, "The backup of shop failed")
