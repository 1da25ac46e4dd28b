"""The process supervisor: a directory, and the services that run in it."""
import os
import pwd
import resource
import shutil
import signal
import subprocess
from dataclasses import dataclass
from typing import Any, Optional, Sequence, Union

from lab import lab_tool

from . import processes
from .waiting import execute

SHUTDOWN_LIMIT_SECONDS = 90  # systemd's default for one service.


@dataclass
class Service:
    command: Sequence[str]  # It may change between starts.
    stop_signal: signal.Signals
    user: str
    process: Union[subprocess.Popen, processes.Adopted, None] = None


class Host:
    """Runs services in the caller's own namespaces. `user` owns the directory and runs the services, if the caller is root."""

    def __init__(self, name: str, address: str, directory: str, user: str = "root") -> None:
        self.name = name
        self.address = address
        self.directory = directory
        self.user = user
        self.services: dict[str, Service] = {}
        self.ports: dict[int, int] = {}  # Hosts that share an address replace each usual port with a reserved one.
        self.environment: Optional[dict[str, str]] = None  # By default, commands get that of the caller.
        os.makedirs(directory, exist_ok=True)
        self._give_away(directory)

    def path(self, name: str) -> str:
        return f"{self.directory}/{name}"

    def log_path(self, name: str) -> str:
        return self.path(name + ".log")

    def read(self, name: str) -> str:
        with open(self.path(name), encoding="utf-8", errors="replace") as file:
            return file.read()

    def write(self, name: str, text: str, mode: int = 0o644) -> str:
        """Replaces a file in the directory at once, and returns its path."""
        path = self.path(name)
        with open(path + ".new", "w", encoding="utf-8") as file:
            file.write(text)
        os.chmod(file.name, mode)
        self._give_away(file.name)
        os.replace(file.name, path)
        return path

    def port(self, usual: int) -> int:
        return self.ports.get(usual, usual)

    def endpoint(self, usual_port: int) -> str:
        return f"{self.address}:{self.port(usual_port)}"

    def listen_on(self, usual_port: int) -> str:
        return self.endpoint(usual_port)

    def reserve_port(self) -> int:
        """Returns a free TCP port, which stays reserved while its server is down."""
        holder = lab_tool.bind_anywhere()
        port = holder.getsockname()[1]
        holder.detach()  # It stays bound until this process ends.
        return port

    def run(self, *command: str, user: Optional[str] = None, stdin: str = "") -> str:
        """Runs a command in the directory, and returns its output. It raises if the command fails."""
        return execute(self._inside(command, user or self.user), stdin, self.environment)

    def add_service(self, name: str, command: Sequence[str], stop_signal: signal.Signals = signal.SIGTERM,
                    user: Optional[str] = None) -> None:
        """Starts a foreground process, in place of any service of that name. Its output goes to NAME.log."""
        if name in self.services:
            self.stop(name)
        self.services[name] = Service(command, stop_signal, user or self.user)
        self.start(name)

    def start(self, name: str) -> None:
        service = self.services[name]
        service.process = self._spawn(name, self._inside(service.command, service.user), env=self.environment)

    def pid(self, name: str) -> Optional[int]:
        """Returns the ID of the service's main process, if it runs."""
        process = self.services[name].process
        return self._main_process(process) if process and process.poll() is None else None

    def send_signal(self, name: str, number: signal.Signals) -> None:
        """Signals only the main process."""
        self._signal(name, [self.pid(name)], number)

    def stop(self, name: str) -> Optional[int]:
        """Stops a service as systemd would, and returns its exit status."""
        service = self.services[name]
        if service.process is None:
            return None
        self.send_signal(name, service.stop_signal)
        self.send_signal(name, signal.SIGCONT)
        try:
            status = service.process.wait(SHUTDOWN_LIMIT_SECONDS)
        except (subprocess.TimeoutExpired, TimeoutError):
            self.send_signal(name, signal.SIGKILL)
            status = -signal.SIGKILL
        service.process = None
        return status

    def restart(self, name: str) -> None:
        self.stop(name)
        self.start(name)

    def kill(self, name: str) -> None:
        """Kills all processes of the service, such as Patroni together with its PostgreSQL."""
        self._signal(name, self._all_processes(name), signal.SIGKILL)
        self.stop(name)

    def freeze(self, name: str) -> None:
        self._signal(name, self._all_processes(name), signal.SIGSTOP)

    def thaw(self, name: str) -> None:
        self._signal(name, self._all_processes(name), signal.SIGCONT)

    def fill_disk(self, name: str) -> None:
        """Imitates a full disk: the files of the service's main process can no longer grow."""
        resource.prlimit(self.pid(name), resource.RLIMIT_FSIZE, (1, resource.RLIM_INFINITY))

    def shut_down(self) -> None:
        """Stops the services in the reverse order of their start."""
        for name in reversed(self.services):
            self.stop(name)

    def _spawn(self, name: str, command: Sequence[str], stdin: int = subprocess.DEVNULL, **options: Any) -> subprocess.Popen:
        with open(self.log_path(name), "a", encoding="utf-8") as log:
            return subprocess.Popen(command, stdin=stdin, stdout=log, stderr=log, **options)

    def _all_processes(self, name: str) -> list[Optional[int]]:
        """A process belongs to the service whose log is its standard error. That also finds those that detached."""
        process = self.services[name].process
        found = processes.find(lambda pid: os.path.samefile(f"/proc/{pid}/fd/2", self.log_path(name)))
        return [self.pid(name), *(pid for pid in found if not (process and pid == process.pid))]

    def _signal(self, name: str, pids: Sequence[Optional[int]], number: signal.Signals) -> None:
        processes.send(pids, number)
        process = self.services[name].process
        if process and number == signal.SIGCONT:  # nsenter stops itself when its child is stopped.
            process.send_signal(number)

    def _give_away(self, path: str) -> None:
        if os.geteuid() == 0:
            shutil.chown(path, self.user)

    def _main_process(self, process: subprocess.Popen) -> Optional[int]:
        return process.pid

    def _launcher(self) -> list[str]:
        """Returns the start of a command line. It ends with setpriv, so that more of its options can follow."""
        return ["setpriv", "--pdeathsig", "KILL"]  # A service ends at the latest with the thread that started it.

    def _inside(self, command: Sequence[str], user: str) -> list[str]:
        changes_user = user != "root" and os.geteuid() == 0
        identity = ["--reuid", user, "--regid", str(pwd.getpwnam(user).pw_gid), "--init-groups"] if changes_user else []
        return [*self._launcher(), *identity, "env", "--chdir", self.directory,
                "--ignore-signal=XFSZ",  # A full disk must cause an error, not a signal.
                f"HOME={self.directory}", *command]


def loopback(directory: object) -> Host:
    """Returns a host for programs beside a lab of tests/lab, or for those that need no servers."""
    return Host("localhost", "127.0.0.1", str(directory))
