"""What an operator does on the machine of a PostgreSQL server. It also works while the machine's network is cut."""
import contextlib
import glob
import re
from typing import Any

import psycopg2

from printed_steps import command
from rig.machines import Machine
from rig.patroni import SCOPE
from rig.postgres import postgres_bin, sql

ACCEPTS_WRITES = """select not pg_is_in_recovery() and current_setting('transaction_read_only') = 'off'
    and (current_setting('synchronous_standby_names') = '' or exists (select from pg_stat_replication where sync_state = 'sync'))"""
COPY_PORT = 5499


def query(machine: Machine, *statements: str, **options: Any) -> list[tuple]:
    with machine.opening_sockets():
        return sql("127.0.0.1", *statements, **{"connect_timeout": 3} | options)


def rows_if_up(machine: Machine, statement: str) -> list[tuple]:
    with contextlib.suppress(psycopg2.OperationalError):
        return query(machine, statement) if machine.is_on else []
    return []


def accepts_writes(machine: Machine) -> bool:
    return rows_if_up(machine, ACCEPTS_WRITES) == [(True,)]


def count_leaders(*machines: Machine) -> int:
    """Two leaders must be seen twice, because a single round of queries can span a switchover."""
    leaders = [machine for machine in machines if accepts_writes(machine)]
    return len(leaders) if len(leaders) < 2 else sum(map(accepts_writes, leaders))


def shell(machine: Machine, line: str, member: str = "") -> str:
    """Runs a command of a runbook, with the paths of the rig. It confirms the questions of patronictl."""
    replacements = {"/etc/patroni/config.yml": "patroni.yml", "/var/lib/postgresql/VERSION/main": "data",
                    "/usr/lib/postgresql/VERSION/bin": postgres_bin(), "/srv/": "saved/", "SCOPE": SCOPE, "MEMBER": member,
                    "pg_ctlcluster VERSION main": postgres_bin() + "/pg_ctl -D data"}
    for usual, own in replacements.items():
        line = line.replace(usual, own)
    if re.search(r"patronictl .* (restart|reinit|switchover)\b", line):
        line += " --force"
    return machine.run("timeout", "90", "bash", "-c", line)


def save_data(machine: Machine, text: str) -> None:
    """Stops the member, and copies its data with the command in the text."""
    if "patroni" in machine.services:
        machine.stop("patroni")
    if rows_if_up(machine, "select 1"):
        shell(machine, command(text, "pg_ctlcluster VERSION main stop -m fast"))
    machine.run("mkdir", "-p", "saved")
    shell(machine, command(text, r"(copy=\S+mktemp|mkdir /srv)"))


def saved_writes(machine: Machine) -> set[int]:
    """Returns the client's writes in the copies that save_data has made."""
    numbers = set()
    for copy in glob.glob(machine.path("saved/*")):
        machine.run("rm", "-f", copy + "/standby.signal", copy + "/postmaster.pid")
        pg_ctl = (postgres_bin() + "/pg_ctl", "-D", copy)
        machine.run(*pg_ctl, "-l", "copy.log", "-o", f"-p {COPY_PORT}", "start")
        numbers.update(number for number, in query(machine, "select number from writes", port=COPY_PORT))
        machine.run(*pg_ctl, "stop")
    return numbers


def stored_writes(*machines: Machine) -> set[int]:
    """Returns the client's writes that any of these servers has, if it runs."""
    return {number for machine in machines for number, in rows_if_up(machine, "select number from writes")}
