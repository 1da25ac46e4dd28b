"""What the tests of this folder share."""
import fnmatch
import os
import pathlib
import re
import shutil
import subprocess
import unittest

from rig import ROOT
from rig.waiting import http, until

MANUAL = "exporters/REPLACING.md"
SECTION = "Series and flags that do not carry over"


def usual_program(name):
    """Prefers the version in LAB_PROGRAMS."""
    return shutil.which(name, path=os.environ.get("LAB_PROGRAMS", "")) or name


def on_loopback(machine, port, path="/metrics"):
    """Returns the response of a port that only its own machine reaches, such as a drop-in's own."""
    with machine.opening_sockets():
        return http(f"http://127.0.0.1:{port}{path}", seconds=30)


def flags_of(program):
    """Maps each flag in the --help of a Go program, without its dashes, to whether it takes a value."""
    done = subprocess.run([program, "--help"], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=60)
    # The first form is that of the library kingpin, and the second that of Go's own package.
    found = re.findall(r"(?m)^  (?:-\w, | {4})--(?:\[no-\])?([\w.-]+)(=?)", done.stdout) or re.findall(r"(?m)^  -([\w.-]+)( \w+$)?", done.stdout)
    return {name: bool(value) for name, value in found}


def named_as_lost(peer):
    """Returns the names and patterns in the manual's rows for that usual exporter, and for all."""
    section = pathlib.Path(ROOT, MANUAL).read_text().split(f"# {SECTION}\n")[1].split("\n#")[0]
    rows = re.findall(rf"(?m)^\| (?:{peer}|all) \|.*", section)
    return re.findall(r"`([^`]+)`", "".join(rows))


class Case(unittest.TestCase):
    maxDiff = None

    def await_equal(self, observe, expected):
        try:
            until("it is as expected", lambda: observe() == expected, 90)
        except TimeoutError:
            self.assertEqual(observe(), expected)

    def assert_manual_names(self, peer, lost, kept):
        """The manual must name all that is lost. It must name nothing that is kept, or else a later loss would pass."""
        named = {name for pattern in named_as_lost(peer) for name in fnmatch.filter(lost | kept, pattern)}
        with self.subTest(f'"{SECTION}" in {MANUAL} lacks these'):
            self.assertEqual(sorted(lost - named), [])
        with self.subTest(f'"{SECTION}" in {MANUAL} names these, although they carry over'):
            self.assertEqual(sorted(kept & named), [])
