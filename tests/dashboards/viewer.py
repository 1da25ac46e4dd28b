"""Shows panels as Grafana does: versions/ runs their queries through its data source, transformations and formats."""
import contextlib
import fcntl
import json
import pathlib
import shutil
import subprocess
import sys

import looks

HERE = pathlib.Path(__file__).resolve().parent
ALL_VERSIONS = ("10", "11", "12", "13")
OLDEST, NEWEST = ALL_VERSIONS[0], ALL_VERSIONS[-1]


def install(folder):
    """Installs the packages of the folder's lock file, unless they are installed already."""
    if not shutil.which("npm"):
        sys.exit("npm is missing: apt-get install nodejs npm")
    with open(folder / "package-lock.json", encoding="utf-8") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)  # Tests run side by side, and a second installation would replace the files of the first.
        wanted, done = lock.read(), folder / "node_modules/installed.json"
        if not done.exists() or done.read_text() != wanted:
            print(f"Installing Grafana's packages into {folder} with npm", file=sys.stderr)
            subprocess.run(["npm", "ci", "--no-progress", "--no-audit", "--no-fund", "--loglevel=error"], cwd=folder, check=True)
            done.write_text(wanted)


def parts_of(board):
    """Maps the title of each panel, and the name of each annotation, to its JSON."""
    panels = {panel["title"]: panel for panel in board["panels"] if panel["type"] != "row"}
    return panels | {annotation["name"]: annotation for annotation in board["annotations"]["list"]}


class Viewer:
    def __init__(self, process):
        self.process = process

    def show(self, prometheus, board, part, at, span=None, chosen=None, width=looks.WIDTH, with_frames=False, ahead=0, is_absolute=False):
        """Maps each version to what it shows of a panel or annotation: `rows` of texts such as "DOWN<red>", the `columns`
        of a table, and `nothing` without data or `error` after a failure. `chosen` has the variables that are not All.
        The range ends `ahead` seconds after the moment `at`."""
        is_panel = "gridPos" in part
        request = {"url": prometheus.url, "from": at + ahead - (span or looks.span_of(board)), "to": at + ahead,
                   "now": at, "isAbsolute": is_absolute,
                   "variables": board["templating"]["list"], "chosen": chosen or {}, "withFrames": with_frames,
                   "pixels": width * part["gridPos"]["w"] // 24 if is_panel else width,
                   "panel" if is_panel else "annotation": part}
        print(json.dumps(request), file=self.process.stdin, flush=True)
        line = self.process.stdout.readline()
        if not line:
            raise RuntimeError("versions/main.mjs has ended")
        return {version: {"rows": []} | shown for version, shown in json.loads(line).items()}


@contextlib.contextmanager
def running(versions):
    install(HERE / "versions")
    with subprocess.Popen(["node", HERE / "versions/main.mjs", *versions], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                          text=True) as process:
        yield Viewer(process)
