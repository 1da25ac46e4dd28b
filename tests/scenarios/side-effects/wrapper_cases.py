"""Jobs without and with sentinel-backup-run. In a script, WRAP stands for the wrapper and its arguments, or for nothing."""
import json
import os
import shlex
import signal
import subprocess
import sys
from contextlib import suppress
from typing import Any, Iterator, Mapping, Optional

from rig.waiting import happens, until
from trial import Trial, case

LIMIT_SECONDS = 60
DETAILS = "SENTINEL_REPORT_DETAILS"
AS_ANOTHER_USER = "setpriv --reuid=nobody" if os.geteuid() == 0 else ""
# It prints the number of each signal that it gets, whatever it has inherited.
SIGNAL_PRINTER = """import signal
wanted = signal.valid_signals() - {signal.SIGCHLD}
signal.pthread_sigmask(signal.SIG_BLOCK, wanted)
print(0, flush=True)
while received := signal.sigtimedwait(wanted, 20):
    print(received.si_signo, flush=True)"""
SIGNALS = [signal.SIGHUP, signal.SIGINT, signal.SIGQUIT, signal.SIGUSR1, signal.SIGUSR2, signal.SIGALRM, signal.SIGTERM, signal.SIGRTMIN + 1]


class Jobs:
    def __init__(self, trial: Trial) -> None:
        self.trial = trial
        self.reports = trial.host.path("reports")
        self.environment = {"PATH": os.environ["PATH"], "SENTINEL_REPORTS": self.reports}
        self.wrapper = [trial.network.build + "/sentinel-backup-run", "orders", "--"] if trial.is_watched else []
        for number in SIGNALS:  # The suite itself may run in the background, or under nohup.
            signal.signal(number, signal.SIG_DFL)
        os.mkdir(self.reports)
        self.run("WRAP true")
        self.confirm_report(0)

    def start(self, *command: str, **options: Any) -> subprocess.Popen:
        """The job leads a process group, as under cron."""
        defaults = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "env": self.environment}
        return subprocess.Popen([*self.wrapper, *command], cwd=self.trial.host.directory, start_new_session=True, **defaults | options)

    def run(self, script: str) -> tuple[int, str]:
        """Returns the exit status and the standard output of a script."""
        done = subprocess.run(["bash", "-c", script.replace("WRAP", shlex.join(self.wrapper))], stdin=subprocess.DEVNULL, text=True,
                              stdout=subprocess.PIPE, env=self.environment, cwd=self.trial.host.directory, timeout=LIMIT_SECONDS)
        return done.returncode, done.stdout

    def compare(self, scripts: Mapping[str, str]) -> None:
        """Each script must succeed, so that two failures cannot agree."""
        def output_of(script: str) -> str:
            status, output = self.run(script)
            assert status == 0, f"exit status {status} after {output!r}"
            return output

        for name, script in scripts.items():
            self.trial.compare(name, lambda: output_of(script))

    def confirm_report(self, exit_code: Optional[int]) -> None:
        self.trial.confirm(f"the report has the exit code {exit_code}",
                           lambda: json.loads(self.trial.host.read("reports/orders.json"))["exit_code"] == exit_code, 10)


def descendants(pid: int) -> Iterator[int]:
    with suppress(FileNotFoundError), open(f"/proc/{pid}/task/{pid}/children", encoding="ascii") as file:
        for child in map(int, file.read().split()):
            yield child
            yield from descendants(child)


def signal_service(pid: int, number: int) -> None:
    """systemd signals each process of a unit."""
    for each in [*descendants(pid), pid]:
        with suppress(ProcessLookupError):
            os.kill(each, number)


def ignore_signals() -> None:
    for number in [*SIGNALS, signal.SIGPIPE, signal.SIGTSTP]:
        signal.signal(number, signal.SIG_IGN)


SENDERS = {"group": os.killpg, "process": os.kill, "service": signal_service}
INHERITANCES = {
    "default": lambda: None,
    "ignored": ignore_signals,
    "blocked": lambda: signal.pthread_sigmask(signal.SIG_BLOCK, SIGNALS),
}


def signals_received(job: subprocess.Popen, send: Any, number: int) -> list[int]:
    """A last signal follows on the same way, so a duplicate would arrive before it."""
    send(job.pid, number)
    received = [int(job.stdout.readline())]
    os.kill(job.pid, signal.SIGRTMAX)
    while received[-1] != signal.SIGRTMAX:
        received.append(int(job.stdout.readline()))
    return received


@case(INHERITANCES, quick=True)
def signals(trial: Trial, inherit: Any) -> None:
    jobs = Jobs(trial)
    settings = jobs.start("grep", "^Sig[IB]", "/proc/self/status", preexec_fn=inherit)
    trial.compare("dispositions and mask", lambda: settings.communicate(timeout=LIMIT_SECONDS)[0])
    job = jobs.start(sys.executable, "-c", SIGNAL_PRINTER, preexec_fn=inherit)
    job.stdout.readline()
    for number in SIGNALS:
        for target, send in SENDERS.items():
            trial.compare(f"signal {number} to the {target}", lambda: signals_received(job, send, number))
    os.killpg(job.pid, signal.SIGKILL)


@case(quick=True)
def killed(trial: Trial) -> None:
    """A negative status is a death by that signal, which a shell's loop and systemd tell from an exit."""
    def kill(send: Any, number: int) -> tuple[int, bool]:
        job = jobs.start("sh", "-c", "ulimit -c 0; echo $$; exec sleep 100")
        pid = int(job.stdout.readline())
        send(job.pid, number)
        try:
            status = job.wait(10)
            jobs.confirm_report(None if number == signal.SIGKILL else 128 + number)
            return status, happens(lambda: not os.path.exists(f"/proc/{pid}"), 10)
        finally:
            with suppress(ProcessLookupError):
                os.killpg(job.pid, signal.SIGKILL)

    jobs = Jobs(trial)
    for number in signal.SIGHUP, signal.SIGINT, signal.SIGQUIT, signal.SIGTERM, signal.SIGKILL:
        for target in ("process", "group"):
            trial.compare(f"{number.name} to the {target}", lambda: kill(SENDERS[target], number))
    # Nothing could finish the last report, so the exporter must see that the lock is free.
    trial.watch("backup-status", {"reports": jobs.reports, "backups": [{"name": "orders"}]}, healthy=False)
    trial.confirm("the run has failed", lambda: trial.exporter.scrape().get("backup_last_run_success") == 0)
    for ending in "exit 0", "exit 7", "exit 130", "exit 143", "exit 255", "kill -KILL $$", "kill -PIPE $$", "kill -TERM 0", "trap 'exit 143' TERM; kill -TERM 0":
        trial.compare(ending, lambda: jobs.start("sh", "-c", ending).wait(LIMIT_SECONDS))


@case(quick=True)
def shell_tools(trial: Trial) -> None:
    Jobs(trial).compare({
        "kill": "mkfifo ready; WRAP sh -c 'echo >ready; exec sleep 20' & read <ready; kill $!; wait $!; echo $?",
        "a job that cleans up": "WRAP sh -c 'trap \"echo clean; kill \\$!; exit 3\" TERM; sleep 20 & echo >ready; wait' & read <ready; kill $!; wait $!; echo $?",
        "TERM and CONT at once": "for run in {1..10}; do WRAP sh -c 'echo >ready; exec sleep 5' & read <ready; kill $!; kill -CONT $!; wait $!; echo $?; done",
        "timeout": "timeout 1 WRAP sh -c 'sleep 9; echo went on'; echo $?",
        "timeout --foreground": "timeout --foreground --preserve-status 1 WRAP sleep 9; echo $?",
        "nohup": "nohup WRAP grep SigIgn /proc/self/status",
        "in the background": "WRAP grep SigIgn /proc/self/status & wait",
        "ignored SIGCHLD": "env --ignore-signal=CHLD WRAP grep SigIgn /proc/self/status",
        "umask, limits and priority": "umask 077; ulimit -n 64; nice -n 3 WRAP sh -c 'umask; ulimit -a; nice; pwd'",
        "process group": "test $(WRAP cut -d ' ' -f 5 /proc/self/stat) = $(cut -d ' ' -f 5 /proc/self/stat)",
        "a terminal as input": "echo typed | script -qec \"WRAP sh -c 'read a </dev/tty; test -t 1 && echo got \\$a'\" /dev/null | grep got",
    })


@case(quick=True)
def commands(trial: Trial) -> None:
    Jobs(trial).compare({
        "arguments": "WRAP printf '<%s>' '' 'a b' '$x' '*' -- -i A=1 $'\\n'",
        "no such command": "WRAP absent; echo $?",
        "no right to execute": "touch plain; WRAP ./plain; echo $?",
        "a script without #!": "echo '[[ $1 ]] && echo \"${1^^}\"' >bare; chmod +x bare; WRAP ./bare word",
        "a name with =": "cp /bin/echo a=b; WRAP ./a=b word",
        "an exported function": "report() { echo own; }; date() { echo never; }; export -f report date; WRAP report; WRAP date",
        "a builtin": "(WRAP exit 5); echo $?",
    })


@case(quick=True)
def descriptors(trial: Trial) -> None:
    jobs = Jobs(trial)
    # The job has closed something, and waits while the script tries to use it.
    waiting = "echo >ready; read line <done' {} & read <ready; for try in {{1..100}}; do {} && break; sleep 0.1; done; echo $((try < 100)); echo >done; wait"
    jobs.run("mkfifo ready done; echo secret >key")
    jobs.compare({
        "open descriptors": "WRAP ls /proc/self/fd",
        **{f"descriptor {fd}": f"WRAP cat /dev/fd/{fd} {fd}<key" for fd in (3, 8, 9, 10, 11, 63, 255)},
        **{f"closed descriptor {fd}": f"WRAP sh -c 'test -e /proc/$$/fd/{fd}' {fd}>&-; echo $?" for fd in (0, 1, 2)},
        "a lock on 9, then exec": "(exec 9>job.lock; flock 9; exec WRAP sh -c 'echo >ready; read line <done') & "
                                  "read <ready; flock -n job.lock echo second run; echo >done; wait",
        "a lock that the job releases": "(exec 9>job.lock; flock 9; exec WRAP sh -c 'exec 9>&-; " + waiting.format(")", "flock -n job.lock true"),
        "a disk that the job leaves": "mkdir disk; mount -t tmpfs none disk; (cd disk; exec WRAP sh -c 'cd ..; " + waiting.format(")", "umount disk"),
        "an output that the job closes": "WRAP sh -c 'exec >&-; timeout 10 cat done >&2; echo $? >status' | (cat; timeout 10 tee done <key); cat status",
        "standard input": "head -c 3000000 /dev/zero | WRAP wc -c",
        "the rest of standard input": "seq 3 | (WRAP sh -c 'read line'; cat)",
        "standard output": "WRAP seq 200000 | md5sum",
        "error output": "WRAP sh -c 'exec >&2; seq 200000; cat /bin/sh' 2>&1 | md5sum",
        "a reader of the errors that leaves": "WRAP sh -c 'exec yes >&2' 2>&1 | head -n 1; echo ${PIPESTATUS[0]}",
        "a child that stays": "WRAP sh -c '(read line <done; echo late >ready) >/dev/null 2>&1 &'; echo >done; cat ready",
        "a child that stays with the error output": "{ WRAP sh -c '(read line <done; echo late >&2) &'; echo early; echo >done; } 2>&1 | cat",
        "the lines in one log": "WRAP sh -c 'for n in 1 2 3; do echo out$n; echo error$n >&2; done' >one.log 2>&1; cat one.log",
        "the error output is the caller's file": "WRAP test /dev/stderr -ef one.log 2>one.log",
        "another user opens /dev/stderr": "install -m 666 /dev/null open.log; "
                                          f"WRAP {AS_ANOTHER_USER} sh -ec 'echo starting >>/dev/stderr; echo dump' >>open.log 2>&1; cat open.log",
    })


ENVIRONMENTS = {
    "minimal": {},
    "names of the wrapper": dict.fromkeys(
        "name usage reports status errors details started success list lock signals environment entry1 fd pid line LC_ALL".split(), "C"),
    "variables of the shell": {"PWD": "/stale", "OLDPWD": "/absent", "SHLVL": "7", "_": "caller", "IFS": ":", "PS1": "$ ", "PS4": "+", "OPTIND": "5",
                               "RANDOM": "4", "UID": "77", "BASH": "mine", "HOSTNAME": "other", "TMOUT": "1", "POSIXLY_CORRECT": "1"},
    "options of the shell": {"SHELLOPTS": "errexit:noclobber:noglob", "BASHOPTS": "failglob", "BASH_ENV": "startup", "CDPATH": "/"},
    "odd entries": {"a.b-c": "1", "-i": "", "TEXT": "two\nlines ${HOME} \\c 'a' #b", "BYTES": "\udcc3", "LANG": "C.UTF-8",
                    "BASH_FUNC_report%%": "() { true\n}", "LONG": "x" * 100_000},
}


@case(quick=True)
def environment(trial: Trial) -> None:
    def seen_by_job(variables: Mapping[str, str]) -> list[bytes]:
        output = jobs.start("cat", "/proc/self/environ", env={"SENTINEL_REPORTS": jobs.reports, **variables}).communicate(timeout=LIMIT_SECONDS)[0]
        return [entry[:100] + b" %d" % len(entry) for entry in output.split(b"\0") if not entry.startswith(DETAILS.encode())]

    jobs = Jobs(trial)
    trial.host.write("startup", "export STARTED=1; echo started\n")
    for name, variables in ENVIRONMENTS.items():
        jobs.run("WRAP false")
        trial.compare(name, lambda: seen_by_job(variables))
        jobs.confirm_report(0)
    jobs.compare({"from a shell": f"WRAP env | grep -v {DETAILS}", "after nohup": f"nohup WRAP env | grep -v {DETAILS}"})
    trial.compare("the documented variable", lambda: jobs.run(f"WRAP printenv {DETAILS}")[0] == 0, unavoidable=True)


@case(quick=True)
def old_coreutils(trial: Trial) -> None:
    """Before version 8.31, env could not set signals."""
    jobs = Jobs(trial)
    os.mkdir(trial.host.path("old"))
    trial.host.write("old/env", "#!/bin/sh\nexit 125\n", 0o755)
    jobs.environment["PATH"] = f"{trial.host.path('old')}:{os.environ['PATH']}"
    jobs.compare({
        "variables": "name=a status=b LC_ALL=C.UTF-8 WRAP printenv name status LC_ALL; WRAP printenv LC_ALL SHELLOPTS; echo $?",
        "dispositions": "WRAP grep SigIgn /proc/self/status; nohup WRAP grep SigIgn /proc/self/status",
        "descriptors": "echo input | WRAP sh -c 'cat; ls /proc/self/fd'",
        "kill": "mkfifo ready; WRAP sh -c 'echo >ready; exec sleep 20' & read <ready; kill $!; wait $!; echo $?",
    })
    jobs.confirm_report(128 + signal.SIGTERM)


@case(quick=True)
def full_disks(trial: Trial) -> None:
    jobs = Jobs(trial)
    jobs.run("for disk in small full; do mkdir $disk; mount -t tmpfs -o size=1m none $disk; done; cat /dev/zero >full/all")
    jobs.compare({
        "much error output": "TMPDIR=small WRAP sh -c 'seq 400000 >&2; seq 9000 >small/work' 2>/dev/null",
        "one endless line": "ulimit -v 100000; TMPDIR=small WRAP sh -c 'head -c 150M /dev/zero >&2; seq 9000 >small/more' 2>&1 | wc -c",
        "a full TMPDIR": "TMPDIR=full WRAP sh -c 'echo note >&2; echo done' 2>&1 | sort",
        "a missing TMPDIR": "TMPDIR=absent WRAP echo done 2>&1",
        "a full folder for reports": "SENTINEL_REPORTS=full WRAP echo done",
        "a missing folder for reports": "SENTINEL_REPORTS=absent WRAP echo done",
        "what is left": "ls small",
    })
    trial.compare("processes that are left", lambda: until("all have ended", lambda: list(descendants(1)) == [os.getpid()], 10))
