"""The labs of real servers (tests/lab/SCRIPT), for drills and benches."""
import os
import shutil
import subprocess
import tempfile
import time

from . import ROOT

LAB = ROOT + "/tests/lab"


def wait(seconds, what, condition, every_s=0.1):
    """Asks until it is so, and returns what it said."""
    deadline = time.monotonic() + seconds
    while True:
        answer = condition()
        if answer:
            return answer
        if time.monotonic() > deadline:
            raise TimeoutError(f"not within {seconds} s: {what}")
        time.sleep(every_s)


class Lab:
    """A lab of its own, which ends with this process whatever happens (tests/lab/SCRIPT)."""

    script = None

    def __init__(self, *options):
        os.environ["LAB_PARENT"] = str(os.getpid())
        self.files = tempfile.mkdtemp(prefix=self.script + "-")
        os.chmod(self.files, 0o755)
        self.directory = os.path.join(self.files, "lab")
        self.do(self.script, "up", *options)
        with open(self.directory + "/lab.env", encoding="utf-8") as lines:
            self.values = dict(line.rstrip("\n").split("=", 1) for line in lines)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.do(self.script, "down")
        shutil.rmtree(self.files, ignore_errors=True)

    def __getitem__(self, key):
        return self.values["LAB_" + key]

    def do(self, script, verb, *words):
        command = [os.path.join(LAB, script), verb, self.directory, *words]
        return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout.strip()

    def port(self, member):
        return int(self[member.upper() + "_PORT"])

    def secret(self, role):
        with open(self[role.upper() + "_PASSWORD_FILE"], encoding="utf-8") as file:
            return file.read()


class Link:
    """A way to a port on which a round trip takes longer."""

    def __init__(self, port, delay_ms, *options):
        self.process = subprocess.Popen(
            [os.path.join(LAB, "tcp-proxy"), "0", str(port), "--delay-ms", str(delay_ms), *options],
            stdout=subprocess.PIPE, text=True, env=os.environ | {"LAB_PARENT": str(os.getpid())})
        self.port = int(self.process.stdout.readline())

    def close(self):
        self.process.kill()
        self.process.wait()
        self.process.stdout.close()
