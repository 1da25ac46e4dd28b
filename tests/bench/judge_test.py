#!/usr/bin/python3 -B
"""Checks which ratios fail a benchmark, that tests/bench/run passes a failure on, and what its programs inherit."""
import contextlib
import importlib
import io
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

from judge import Judge

HERE = pathlib.Path(__file__).resolve().parent


def judged(*ratios):
    """Returns the exit status and the output for ratios with the target 0.25."""
    judge = Judge()
    with contextlib.redirect_stdout(io.StringIO()) as output:
        for ours, reference in ratios:
            judge.ratio("CPU", ours, reference, 0.25)
        return judge.exit_status(), output.getvalue()


class Ratios(unittest.TestCase):
    def test_a_ratio_at_its_target_is_met(self):
        self.assertEqual(judged((1, 4)), (0, "  ratio: CPU: 0.250, target 0.25: met\n"))

    def test_half_above_the_target_is_tolerated(self):
        self.assertEqual(judged((3, 8)), (0, "  ratio: CPU: 0.375, target 0.25: missed, within the tolerance\n"))

    def test_more_than_half_above_fails_whatever_follows(self):
        status, output = judged((3.01, 8), (1, 8))
        self.assertEqual(status, 1)
        self.assertIn("more than half above its target: CPU", output)

    def test_a_reference_that_was_not_measured_fails(self):
        for reference in (0, -1, float("nan")):
            self.assertEqual(judged((0, reference))[0], 1)


class Run(unittest.TestCase):
    def run_with(self, *statuses):
        with tempfile.TemporaryDirectory() as scratch:
            folder = pathlib.Path(scratch, "bench")
            folder.mkdir()
            pathlib.Path(scratch, "tools").symlink_to(HERE.parent / "tools")
            for number, status in enumerate(statuses):
                bench = pathlib.Path(folder, f"{number}_bench")
                bench.write_text(f"#!/bin/sh\necho {number}\nexit {status}\n")
                bench.chmod(0o755)
            done = subprocess.run([shutil.copy(HERE / "run", folder)], capture_output=True, text=True, timeout=60)
        return done.returncode, done.stdout.split()

    def test_one_failure_fails_the_run_and_the_others_still_run(self):
        self.assertEqual(self.run_with(0, 0), (0, ["0", "1"]))
        self.assertEqual(self.run_with(1, 0), (1, ["0", "1"]))


class Environment(unittest.TestCase):
    def setUp(self):
        sys.path.append(str(HERE.parent))
        importlib.import_module("measuring")

    def test_no_program_loads_the_hosts_openssl_configuration(self):
        from rig.host import loopback
        from rig.lab import Lab
        with Lab.temporary() as lab:
            for host in lab.server("db"), loopback(lab.files):
                self.assertEqual(host.run("printenv", "OPENSSL_CONF").strip(), "/dev/null")

    def test_certificates_pass_a_strict_check_without_that_configuration(self):
        from rig.certificates import Authority
        from rig.host import loopback
        with tempfile.TemporaryDirectory() as folder:
            host = loopback(folder)
            root = Authority(host)
            issued = Authority(host, "intermediate", root).issue(host, ["web.test"])
            result = host.run("openssl", "verify", "-x509_strict", "-CAfile", root.file, "-untrusted", issued.ca, issued.file)
            self.assertEqual(result.strip(), issued.file + ": OK")

    def test_the_fake_piholes_certificate_passes_that_check(self):
        from lab.fake_pihole.certificates import make
        with tempfile.TemporaryDirectory() as folder:
            make(folder)
            done = subprocess.run(["openssl", "verify", "-x509_strict", "-CAfile", "ca.pem", "leaf.pem"], cwd=folder, timeout=10)
            self.assertEqual(done.returncode, 0)


if __name__ == "__main__":
    unittest.main()
