"""Checks what 0.3.0 did with two lists of machines: a partial one passes, and addresses with a prefix length do not."""
import os
import pathlib
import subprocess
import tempfile
import time

DUMP = "--\n-- PostgreSQL database dump\n--\nselect 1;\n--\n-- PostgreSQL database dump complete\n--\n\n"


def check(build, folder, machines, flag):
    config = folder / "c.yml"
    config.write_text(f"machines: {machines}\nreports: {folder}\n"
                      f"backups: [{{name: a, places: [{{name: disk, directory: {folder}/dumps, machine: 10.0.0.11}}]}}]\n")
    return subprocess.run([build / "backup-status-exporter", f"--config.file={config}", flag], capture_output=True, text=True, timeout=120)


def faults(build):
    with tempfile.TemporaryDirectory() as scratch:
        folder = pathlib.Path(scratch)
        dump = folder / "dumps/a.sql"
        dump.parent.mkdir()
        dump.write_text(DUMP)
        os.utime(dump, (time.time() - 3600,) * 2)
        ran = check(build, folder, "[{name: db2, addresses: [10.0.0.12, 10.0.1.12]}]", "--check-config=connect")
        if ran.returncode != 0 or "Warning: The server at 10.0.0.11 is on no declared machine" not in ran.stdout:
            yield f"a partial list is not just a warning: {ran.stdout}{ran.stderr}"
        ran = check(build, folder, "[{name: db1, addresses: [10.0.0.11/24]}, {name: db2, addresses: [10.0.0.12/24]}]", "--check-config")
        if ran.returncode != 1 or "c.yml:1:" not in ran.stderr:
            yield f"addresses with a prefix length are not refused: {ran.stdout}{ran.stderr}"
