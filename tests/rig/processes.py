"""Finds and signals processes that need not be children of this one."""
import os
import signal
from contextlib import suppress
from dataclasses import dataclass
from typing import Callable, Optional, Sequence

from .waiting import until


def find(test: Callable[[int], object], among: Optional[Sequence[int]] = None) -> list[int]:
    """Returns the other processes that pass the test. An OSError means that one has ended or belongs to another user."""
    found = []
    for pid in map(int, filter(str.isdigit, os.listdir("/proc"))) if among is None else among:
        with suppress(OSError):
            if pid != os.getpid() and test(pid):
                found.append(pid)
    return found


def read(pid: int, name: str) -> str:
    """Returns a file of /proc/PID, which is empty once the process has ended."""
    with suppress(OSError), open(f"/proc/{pid}/{name}", "rb") as file:
        return file.read().decode(errors="replace")
    return ""


def status(pid: int) -> list[str]:
    """Returns the fields of /proc/PID/stat from the state on, or none if the process has ended.

    The main thread can be a zombie while other threads still hold the sockets and locks.
    """
    fields = read(pid, "stat").rpartition(") ")[2].split()
    has_ended = not fields or (fields[0] in "ZX" and int(fields[17]) <= 1)
    return [] if has_ended else fields


def start_time(pid: int) -> Optional[str]:
    fields = status(pid)
    return fields[19] if fields else None


def state(pids: Sequence[int]) -> str:
    """Returns "dead", "frozen" or "alive"."""
    states = {fields[0] for fields in map(status, pids) if fields}
    return "dead" if not states else "frozen" if states == {"T"} else "alive"


def send(pids: Sequence[Optional[int]], number: signal.Signals) -> None:
    for pid in filter(None, pids):
        with suppress(ProcessLookupError):
            os.kill(pid, number)


def kill(pids: Sequence[int]) -> None:
    """Kills them at once, as a power failure would, and waits until they have ended."""
    send(pids, signal.SIGKILL)
    until(f"the processes {pids} end", lambda: state(pids) == "dead", 15, pause=0.02)


def kill_all(search: Callable[[], Sequence[int]]) -> None:
    """Also kills those that were forked during the search."""
    for _ in range(100):
        if not (pids := search()):
            return
        kill(pids)
    raise RuntimeError(f"cannot end the processes {pids}")


def freeze(pids: Sequence[int]) -> None:
    if not pids:
        raise RuntimeError("nothing to freeze")
    send(pids, signal.SIGSTOP)
    until(f"the processes {pids} freeze", lambda: state(pids) != "alive", 5, pause=0.02)


def freeze_all(search: Callable[[], Sequence[int]]) -> None:
    """The second search finds those that were forked during the first."""
    freeze(search())
    freeze(search())


@dataclass
class Adopted:
    """Takes the place of a Popen that an earlier command made. Its exit status is unknown, and is given as 0."""
    pid: int
    started: Optional[str]  # The start time distinguishes the process from a later one with the same ID.

    def poll(self) -> Optional[int]:
        return None if self.started and start_time(self.pid) == self.started else 0

    def wait(self, seconds: float) -> int:
        until(f"process {self.pid} ends", lambda: self.poll() is not None, seconds, pause=0.05)
        return 0

    def send_signal(self, number: signal.Signals) -> None:
        if self.poll() is None:
            send([self.pid], number)
