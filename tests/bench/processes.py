"""What processes cost, as the kernel counts it."""
import contextlib
import os
import socket
import time

TICK = os.sysconf("SC_CLK_TCK")


def stat(pid):
    """The fields of /proc/PID/stat after the name; proc(5) counts them from 3."""
    with open(f"/proc/{pid}/stat", encoding="utf-8") as file:
        return file.read().rsplit(") ", 1)[1].split()


def cpu_seconds(pid):
    """Reads the CPU clock of a process; see clock_getcpuclockid(3). One scrape is shorter than a tick of /proc."""
    return time.clock_gettime(~pid << 3 | 2)


def thread_seconds(pid, thread):
    """Returns the CPU time of one thread."""
    fields = stat(f"{pid}/task/{thread}")
    return (int(fields[11]) + int(fields[12])) / TICK


def busy_seconds(pids):
    """Returns how long the main thread of each process has run, or has waited for a core."""
    busy = {}
    for pid in pids:
        with contextlib.suppress(OSError), open(f"/proc/{pid}/schedstat", encoding="utf-8") as file:
            running_ns, waiting_ns, _ = map(int, file.read().split())
            busy[pid] = (running_ns + waiting_ns) / 1e9
    return busy


def postgres_pids(directory):
    """Returns the processes of the server in DIRECTORY/data, the postmaster first."""
    with open(f"{directory}/data/postmaster.pid", encoding="utf-8") as file:
        postmaster = int(file.readline())
    with open(f"/proc/{postmaster}/task/{postmaster}/children", encoding="utf-8") as file:
        return [postmaster, *map(int, file.read().split())]


def postgres_seconds(directory):
    """Returns the CPU time of all processes of a server so far, including those that have ended."""
    pids = postgres_pids(directory)
    fields = stat(pids[0])
    seconds = (int(fields[13]) + int(fields[14])) / TICK
    for pid in pids:
        with contextlib.suppress(OSError):
            seconds += cpu_seconds(pid)
    return seconds


def cpu_ticks():
    """Ticks of all cores since boot: those that the host gave to others, and all; proc(5)."""
    with open("/proc/stat", encoding="utf-8") as file:
        ticks = [int(field) for field in file.readline().split()[1:9]]
    return ticks[7], sum(ticks)


def stolen_percent(before):
    """What share of the cores' time since then the host of this virtual machine gave to others."""
    stolen, ticks = (now - then for now, then in zip(cpu_ticks(), before))
    return 100 * stolen / max(ticks, 1)


def background(lab, seconds):
    """CPU seconds a second that each server uses while no exporter asks it anything."""
    before = {member: postgres_seconds(f"{lab.directory}/{member}") for member in lab.members}
    time.sleep(seconds)
    return {member: (postgres_seconds(f"{lab.directory}/{member}") - before[member]) / seconds
            for member in lab.members}


def memory_mb(pid):
    """RSS and PSS."""
    with open(f"/proc/{pid}/smaps_rollup", encoding="utf-8") as file:
        sizes = {line.split(":")[0]: line.split()[1] for line in file if line.endswith("kB\n")}
    return int(sizes["Rss"]) / 1024, int(sizes["Pss"]) / 1024


def listens(port):
    with socket.socket() as one:
        return one.connect_ex(("127.0.0.1", port)) == 0
