"""Labs: servers that outlive the command that started them, so that later commands can break, repair and remove them.

Everything of a lab is in its directory:
  lab.env    LAB_KEY=value lines with ports, URLs, users and password files, for tests in any language
  SERVER/    the files of one server, and its working directory
  log/       SERVER.log
  run/       SERVER.json with its services and their process IDs
  secrets/   passwords, which only the user who started the lab can read

A process belongs to a server if it is recorded with its start time, or if its environment has LAB_SERVER=DIR/SERVER.
PostgreSQL overwrites its environment, and is recognised by its working directory. So orphans are found, and no process ID is
trusted that may have been used again.
If the caller is root, the servers run as the user postgres, or else as nobody. Only separate machines need root.
"""
import glob
import json
import os
import pwd
import re
import shutil
import signal
import subprocess
import sys
import tempfile
from contextlib import AbstractContextManager, contextmanager, nullcontext, suppress
from typing import Any, Callable, Iterator, NoReturn, Optional, Self, Sequence

from lab import lab_tool

from . import ROOT, processes
from .host import Host, Service
from .machines import Switch, opening_sockets_in
from .waiting import execute, until

MACHINES = range(4)  # Machine 0 is the observer.
# Its standard input is a pidfd, which becomes readable when that process ends. Then it runs its arguments.
WATCHDOG = "import os, select, sys; select.select([0], [], []); os.execv(sys.argv[1], sys.argv[1:])"

_detached: list[subprocess.Popen] = []  # Python would warn if they were dropped while they run.


class SlowServer(TimeoutError):
    """A server of the lab was too slow to start or respond, which says nothing about an exporter."""


def wait(what: str, condition: Callable[[], Any], seconds: float = 60) -> Any:
    """Waits for the lab's servers. The condition must not depend on the exporter under test."""
    try:
        return until(what, condition, seconds, pause=0.1)
    except TimeoutError as error:
        raise SlowServer(*error.args) from None


def server_user() -> str:
    """A demo without PostgreSQL does not install the package that creates the user postgres."""
    with suppress(KeyError):
        return pwd.getpwnam("postgres").pw_name
    return "nobody"


def is_postgres(pid: int) -> bool:
    return os.readlink(f"/proc/{pid}/exe").removesuffix(" (deleted)").endswith("/postgres")


def read_record(path: str) -> dict[str, list]:
    """Returns the command, the stop signal, the user and the main process of each service."""
    with suppress(FileNotFoundError), open(path, encoding="utf-8") as file:
        return json.load(file)
    return {}


def processes_in(directory: str, records: str) -> list[int]:
    """Returns the processes of a server, or of all servers of a lab. `records` is a pattern for their files in run/."""
    def belongs(pid: int) -> object:
        if is_postgres(pid) and os.readlink(f"/proc/{pid}/cwd").startswith(directory + "/"):
            return True
        return re.search(f"(^|\0)LAB_SERVER={re.escape(directory)}[/\0]", processes.read(pid, "environ"))

    # A process has no environment during an exec, and a service begins with several of those.
    recorded = [processes.Adopted(*process) for path in glob.glob(records) for *_, process in read_record(path).values()]
    return sorted({*processes.find(belongs), *(process.pid for process in recorded if process.poll() is None)})


def remove_shared_memory(data_directories: str) -> None:
    """A killed PostgreSQL leaves a System V segment behind. Its key and ID are in the seventh line of the lock file."""
    for path in glob.glob(data_directories + "/postmaster.pid"):
        with suppress(OSError, IndexError), open(path, "rb") as lock, open("/proc/sysvipc/shm", "rb") as segments:
            segment = lock.readlines()[6].split()
            if segment in (line.split()[:2] for line in segments):
                subprocess.run(["ipcrm", "-m", segment[1]], stderr=subprocess.DEVNULL, timeout=60)


class Server(Host):
    """A host whose services are recorded in the lab. They share one log, and a fault of one is a fault of all."""

    def __init__(self, lab: "Lab", name: str, address: str, network: Optional[str]) -> None:
        os.makedirs(lab.path(name), 0o700, exist_ok=True)
        super().__init__(name, address, lab.path(name), server_user())
        self.lab = lab
        self.environment = lab.environment
        self._network = network
        self._record = lab.path(f"run/{name}.json")
        self._recorded = read_record(self._record)
        for service, (command, stop_signal, user, process) in self._recorded.items():
            self.services[service] = Service(command, signal.Signals(stop_signal), user, processes.Adopted(*process))

    def log_path(self, name: str = "") -> str:
        return self.lab.path(f"log/{self.name}.log")

    def processes(self) -> list[int]:
        return processes_in(self.directory, self._record)

    def postmaster(self) -> list[int]:
        """Returns the main process of the PostgreSQL in the directory "data", if it runs."""
        with suppress(OSError):
            recorded = self.read("data/postmaster.pid").partition("\n")[0]
            return [pid for pid in self.processes() if str(pid) == recorded]
        return []

    def state(self) -> str:
        """Returns "dead", "frozen" or "alive"."""
        return processes.state(self.processes())

    def exec(self, *command: str, user: Optional[str] = None) -> NoReturn:
        """Is like `run`, but the command replaces this process, and so gets its input, output and exit status."""
        signal.signal(signal.SIGPIPE, signal.SIG_DFL)
        words = self._inside(command, user or self.user)
        os.execvpe(words[0], words, self.environment)

    def start(self, name: str = "") -> None:
        """Starts that service, or all of them, unless it runs."""
        for each in [name] if name else self.services:
            if not self.pid(each):
                self._start_detached(each)

    def kill(self, name: str = "") -> None:
        processes.kill_all(self.processes)
        remove_shared_memory(self.path("*"))

    def freeze(self, name: str = "") -> None:
        processes.freeze_all(self.processes)

    def thaw(self, name: str = "") -> None:
        processes.send(self.processes(), signal.SIGCONT)

    def limit_files(self, size: str) -> None:
        """Imitates a full disk with the size "1", and ends that with "unlimited"."""
        for pid in self.processes():
            try:
                self.run("prlimit", f"--pid={pid}", f"--fsize={size}:")  # Root may lack the right to limit another user.
            except RuntimeError:
                if processes.status(pid):  # A child, such as that of BGSAVE, may have ended meanwhile.
                    raise

    def detach(self, command: Sequence[str], **options: Any) -> subprocess.Popen:
        """Starts a process of this server that outlives the caller's terminal, and holds none of its descriptors."""
        marked = self.environment | {"LAB_SERVER": self.directory, "TMPDIR": self.directory}
        _detached.append(self._spawn("", command, cwd="/", env=marked, start_new_session=True, **options))
        return _detached[-1]

    def _start_detached(self, name: str) -> None:
        service = self.services[name]
        service.process = self.detach(self._inside(service.command, service.user))
        pid = service.process.pid
        self._recorded[name] = [service.command, service.stop_signal, service.user, [pid, processes.start_time(pid)]]
        with open(self._record + ".new", "w", encoding="utf-8") as file:
            json.dump(self._recorded, file)
        os.replace(file.name, self._record)

    def _launcher(self) -> list[str]:
        return ["nsenter", "--net=" + self._network, "setpriv"] if self._network else ["setpriv"]


class Lab:
    """The lab in a directory, which need not exist yet. `lab["KEY"]` is the value of LAB_KEY in lab.env.

    The option KEY=value takes the place of LAB_KEY in the environment.
    """

    def __init__(self, directory: str, **options: object) -> None:
        self.directory = os.path.realpath(directory)
        self.files = ""  # A temporary lab has a directory for the files of tests.
        self._options = os.environ | {"LAB_" + key: str(value) for key, value in options.items()}
        self.values: dict[str, str] = {}
        with suppress(FileNotFoundError, NotADirectoryError), open(self.path("lab.env"), encoding="utf-8") as lines:
            self.values = dict(line.rstrip("\n").split("=", 1) for line in lines)

    @classmethod
    def temporary(cls, *words: Any, **options: object) -> Self:
        """Calls `up` with the words in a new directory. The lab ends with a `with` block, or else with this process."""
        files = tempfile.mkdtemp(prefix="lab-")
        os.chmod(files, 0o755)
        lab = cls(files + "/lab", PARENT=os.getpid(), **options)
        lab.files = files
        lab.up(*words)
        return lab

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.down()
        shutil.rmtree(self.files, ignore_errors=True)

    def __getitem__(self, key: str) -> str:
        return self.values["LAB_" + key]

    def path(self, name: str) -> str:
        return f"{self.directory}/{name}"

    def exists(self) -> bool:
        return os.path.exists(self.path("lab.env"))

    def option(self, key: str, default: str = "") -> str:
        """Returns LAB_KEY as the lab has published it, or else as the caller has given it."""
        return self.values.get("LAB_" + key, self._options.get("LAB_" + key, default))

    @property
    def environment(self) -> dict[str, str]:
        """Servers get only OPENSSL_CONF from the caller's environment. LAB_PROGRAMS is a directory with other versions of them."""
        path = [self.option("PROGRAMS"), "/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin"]
        inherited = {name: value for name, value in os.environ.items() if name == "OPENSSL_CONF"}
        return {"PATH": ":".join(filter(None, path)), "LANG": "C.UTF-8"} | inherited

    def open(self) -> None:
        """Makes the directory a lab, unless it is one. With LAB_PARENT=PID, the lab is removed when that process ends."""
        if self.exists():
            return
        # Plain characters need no quotes in lab.env, and the path of a socket must fit into 107 bytes.
        if not re.fullmatch(r"/[A-Za-z0-9_./+-]{1,70}", self.directory):
            raise RuntimeError(f"{self.directory}: odd characters, or too long")
        if os.path.exists(self.directory) and os.listdir(self.directory):
            raise RuntimeError(f"{self.directory}: neither empty nor a lab")
        parent = os.pidfd_open(int(self.option("PARENT"))) if self.option("PARENT") else None
        for name, mode in ("", 0o755), ("run", 0o755), ("secrets", 0o700):
            os.makedirs(self.path(name), exist_ok=True)
            os.chmod(self.path(name), mode)
        self.publish(DIR=self.directory, LOGS=self.path("log"), PROGRAMS=self.option("PROGRAMS"), SPREAD=self.option("SPREAD"))
        try:
            Host("log", "", self.path("log"), server_user()).run("true")
        except RuntimeError:
            self.down()
            raise RuntimeError(f"{self.directory}: the user {server_user()} cannot reach it") from None
        if parent is not None:
            down = [ROOT + "/tests/lab/servers", "down", self.directory]
            self.server("watchdog").detach([sys.executable, "-ISc", WATCHDOG, *down], stdin=parent)
            os.close(parent)

    def up(self) -> None:
        """Starts the lab's servers. This one has none."""
        self.open()

    @contextmanager
    def creating(self) -> Iterator[None]:
        """Opens a new lab. If the block fails, it prints the ends of the logs and removes the lab."""
        if self.exists():
            raise RuntimeError(f"{self.directory}: a lab is there already")
        try:
            self.open()
            yield
        except BaseException:
            subprocess.run(["tail", "-n", "15", "/dev/null", *sorted(glob.glob(self.path("log/*.log")))], stdout=2, timeout=60)
            self.down()
            raise

    def down(self) -> None:
        """Ends every process of the lab, also frozen ones, and removes its directory."""
        if self.exists():
            processes.kill_all(lambda: processes_in(self.directory, self.path("run/*.json")))
            remove_shared_memory(self.path("*/*"))
            execute(["rm", "-rf", self.directory])

    def do(self, program: str, verb: str, *words: str) -> str:
        """Runs a program of tests/lab on this lab, and returns its output."""
        command = [f"{ROOT}/tests/lab/{program}", verb, self.directory, *words]
        return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True, timeout=600).stdout.strip()

    def publish(self, **values: object) -> None:
        """Adds LAB_KEY=value to lab.env."""
        added = {"LAB_" + key: str(value) for key, value in values.items()}
        self.values |= added
        with open(self.path("lab.env"), "a", encoding="utf-8") as file:
            file.writelines(f"{key}={value}\n" for key, value in added.items())

    def reserve(self, *names: str) -> None:
        """Publishes a free port as LAB_NAME_PORT for each name that has none. It stays reserved while its server is down."""
        holders = {f"{name}_PORT": lab_tool.bind_anywhere() for name in names if f"LAB_{name}_PORT" not in self.values}
        if holders:
            self.server("ports").detach(["sleep", "infinity"], pass_fds=[holder.fileno() for holder in holders.values()])
        self.publish(**{key: holder.getsockname()[1] for key, holder in holders.items()})
        for holder in holders.values():
            holder.close()

    def port(self, name: str) -> int:
        return int(self[name.upper().replace("-", "_") + "_PORT"])

    def secret_file(self, name: str) -> str:
        """Returns the path of a random password, which is made at the first call."""
        path = self.path("secrets/" + name)
        with suppress(FileExistsError), open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "w") as file:
            file.write(os.urandom(16).hex())
        return path

    def secret(self, name: str) -> str:
        with open(self.secret_file(name), encoding="ascii") as file:
            return file.read()

    def address_of(self, number: int) -> str:
        """Returns the address of that machine. LAB_SPREAD imitates machines with addresses of the loopback interface."""
        if "LAB_MACHINE0" in self.values:
            return f"10.88.0.1{number}"
        return f"127.0.0.1{number}" if self["SPREAD"] else "127.0.0.1"

    def server(self, name: str, machine: Optional[int] = None, address: str = "") -> Server:
        """Opens or creates a server. It is on that machine if the lab has machines."""
        address = address or ("127.0.0.1" if machine is None else self.address_of(machine))
        return Server(self, name, address, self.values.get(f"LAB_MACHINE{machine}"))

    def start_machines(self) -> None:
        """Creates the MACHINES as network namespaces on a switch. Each lasts as long as a process of the lab holds it."""
        if os.geteuid() != 0:
            raise RuntimeError("network namespaces need root")
        holders = {key: self.server(f"machine{key}").detach(["unshare", "--net", "sleep", "infinity"]).pid
                   for key in ("switch", *MACHINES)}
        for key, pid in holders.items():
            network = f"/proc/{pid}/ns/net"
            until(f"machine {key}", lambda: os.readlink(network) != os.readlink("/proc/self/ns/net"), 5, pause=0.01)
            self.publish(**{f"MACHINE{key}".upper(): network})
        self.switch.create()
        for number in MACHINES:
            self.switch.plug(number, holders[number], self.address_of(number))

    @property
    def switch(self) -> Switch:
        if "LAB_MACHINESWITCH" not in self.values:
            raise RuntimeError("the lab was started without LAB_MACHINES")
        return Switch(self["MACHINESWITCH"])

    def machine(self, number: int) -> AbstractContextManager:
        """Within the block, this thread opens its sockets on that machine, if the lab has machines."""
        network = self.values.get(f"LAB_MACHINE{number}")
        return opening_sockets_in(network) if network else nullcontext()
