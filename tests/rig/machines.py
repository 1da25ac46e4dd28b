"""Machines that can lose power, shut down and reboot, on a network that has no way out.

A machine is a set of namespaces that is created at each boot, so no process or socket survives a reboot. Its directory
does, including writes that were never synced.
"""
import ctypes
import os
import shutil
import signal
import subprocess
from contextlib import contextmanager, suppress
from typing import Callable, ContextManager, Iterator, Optional, Sequence

from .distance import Distance, DistantLink
from .host import SHUTDOWN_LIMIT_SECONDS, Host
from .waiting import execute, until

OBSERVER_ADDRESS = "10.77.0.1"
# The switch also carries these networks, for addresses that a set-up chooses.
OTHER_NETWORKS = ("10.0.0.0/14", "192.0.2.0/24", "198.51.100.0/24", "203.0.113.0/24")
UNSHARE = ["unshare", "--net", "--pid", "--ipc", "--uts", "--mount-proc", "--fork", "--kill-child"]
LIBC = ctypes.CDLL(None, use_errno=True)


def child_of(process: subprocess.Popen) -> Optional[int]:
    try:
        with open(f"/proc/{process.pid}/task/{process.pid}/children", encoding="ascii") as file:
            children = file.read().split()
    except FileNotFoundError:
        return None
    return int(children[0]) if children else None


@contextmanager
def opening_sockets_in(namespace: str) -> Iterator[None]:
    """Within the block, the sockets that this thread opens belong to the network namespace at that path."""
    def enter(descriptor: int) -> None:
        if LIBC.setns(descriptor, 0) != 0:
            raise OSError(ctypes.get_errno(), "cannot enter " + namespace)

    with open("/proc/thread-self/ns/net", "rb") as home, open(namespace, "rb") as other:
        enter(other.fileno())
        try:
            yield
        finally:
            enter(home.fileno())


def is_isolated() -> bool:
    """Whether this process was started by the functions of isolation.py."""
    return os.environ.get("RIG_ISOLATED") == "1" and os.getppid() == 1


def link_commands(device: str, address: str) -> str:
    routes = "".join(f"route append {network} dev {device}\n" for network in ("10.77.0.0/16", *OTHER_NETWORKS))
    return f"link set lo up\naddress add {address}/16 dev {device}\nlink set {device} up\n{routes}"


class Switch:
    """A bridge with numbered ports, in the network namespace at that path, or else in that of the caller."""

    def __init__(self, namespace: str = "", bridge: str = "hub") -> None:
        self._enter = ["nsenter", "--net=" + namespace] if namespace else []
        self._bridge = bridge

    def create(self, address: str = "") -> None:
        """With an address, the switch's own namespace is on the network, too."""
        self._configure("link add hub address 02:00:00:00:00:01 type bridge\n"
                        + (link_commands("hub", address) if address else "link set hub up"))

    def extend(self, distance: Distance) -> tuple["Switch", DistantLink]:
        """Returns a second switch of the same network, and the distant link to it."""
        link = DistantLink("near_end", "far_end", distance)
        # Without an address and ARP, the new bridge gives the caller no short cut to its machines.
        self._configure("link add far_hub type bridge\nlink set far_hub arp off addrgenmode none\nlink set far_hub up\n"
                        f"link set near_end txqueuelen 9999 master {self._bridge} up\n"
                        "link set far_end txqueuelen 9999 master far_hub up")
        return Switch(bridge="far_hub"), link

    def plug(self, number: int, pid: int, address: str) -> None:
        """Gives the network namespace of that process the device eth0."""
        self._configure(f"link add port{number} type veth peer name eth0 address 02:00:00:00:01:{number:02x} netns {pid}\n"
                        f"link set port{number} master {self._bridge} up")
        execute(["nsenter", f"--target={pid}", "--net", "ip", "-batch", "-"], link_commands("eth0", address))

    def unplug(self, number: int) -> None:
        self._configure(f"link delete port{number}")

    def disconnect(self, number: int) -> None:
        """Drops all packets of the machine. It does not see its link go down."""
        self._configure(f"link set port{number} nomaster")

    def reconnect(self, number: int) -> None:
        self._configure(f"link set port{number} master {self._bridge}")

    @contextmanager
    def cut_off(self, numbers: Sequence[int]) -> Iterator[None]:
        """Within the block, these ports reach only each other."""
        self._configure("link add island type bridge\nlink set island arp off up\n"
                        + "\n".join(f"link set port{number} master island" for number in numbers))
        try:
            yield
        finally:
            for number in numbers:
                self.reconnect(number)
            self._configure("link delete island")

    def _configure(self, commands: str) -> None:
        execute([*self._enter, "ip", "-batch", "-"], commands + "\n")


class Observer(Host):
    """The caller's own machine, where clients, exporters and Prometheus run."""

    def _launcher(self) -> list[str]:
        return ["setpriv"]  # Its services end with the network, so any thread may start them.


class Network:
    """A switch, 10.77.0.0/16, with the observer on it. `build` is the directory of the programs under test."""

    def __init__(self, build: str) -> None:
        if not is_isolated():
            raise RuntimeError("a Network must be created by the functions of rig.isolation")
        self.build = build
        self.directory = "/run"  # A private tmpfs covers it, so the files vanish with the network.
        self.machines: dict[str, Machine] = {}
        for key in [key for key in os.environ if key.lower().endswith("_proxy")]:
            del os.environ[key]
        execute(["mount", "-t", "tmpfs", "-o", "mode=755", "none", self.directory])
        execute(["mount", "-t", "tmpfs", "none", "/dev/shm"])  # Some names there are process IDs, which networks share.
        execute(["hostname", "observer"])
        self.observer = Observer("observer", OBSERVER_ADDRESS, f"{self.directory}/observer")
        for name in ("hosts", "resolv.conf"):
            self._cover(name)
        self.add_name("localhost", "127.0.0.1")
        self.add_name("observer", OBSERVER_ADDRESS)
        self._switch = Switch()
        self._switch.create(OBSERVER_ADDRESS)

    def add_link(self, distance: Distance) -> None:
        """Puts the machines that are created from now on behind `self.link`. They are close to each other."""
        self._switch, self.link = Switch().extend(distance)

    def add_name(self, name: str, address: str) -> None:
        """Adds a line to the /etc/hosts of all machines."""
        with open(f"{self.directory}/hosts", "a", encoding="ascii") as file:
            file.write(f"{address} {name}\n")

    def remove_name(self, name: str) -> None:
        with open(f"{self.directory}/hosts", "r+", encoding="ascii") as file:  # A new file would not be the mounted one.
            kept = [line for line in file if line.split()[1] != name]
            file.seek(0)
            file.writelines(kept)
            file.truncate()

    def use_resolvers(self, *addresses: str, search: str = "") -> None:
        """Replaces the /etc/resolv.conf of all machines, which is empty at first."""
        with open(f"{self.directory}/resolv.conf", "w", encoding="ascii") as file:
            file.writelines(f"nameserver {address}\n" for address in addresses)
            if search:
                file.write(f"search {search}\noptions ndots:5\n")

    def machine(self, name: str, user: str = "root", address: str = "", is_near: bool = False) -> "Machine":
        """Boots a new machine. `user` owns its directory and runs its services. A near one is never behind the link."""
        number = len(self.machines) + 1
        machine = Machine(name, number, address or f"10.77.1.{number}", f"{self.directory}/{name}", user,
                          Switch() if is_near else self._switch)
        self.machines[name] = machine
        self.add_name(name, machine.address)
        machine.boot()
        return machine

    def cut_off(self, machines: Sequence["Machine"]) -> ContextManager[None]:
        """Within the block, these machines of one switch reach only each other, like a LAN without its router."""
        return machines[0]._switch.cut_off([machine._number for machine in machines])

    def save_logs(self, destination: str) -> None:
        """Copies the logs and configurations, which would otherwise vanish with the network."""
        for host in (self.observer, *self.machines.values()):
            os.makedirs(f"{destination}/{host.name}", exist_ok=True)
            for entry in os.scandir(host.directory):
                if entry.name.endswith((".log", ".yml", ".conf")):
                    shutil.copy(entry.path, f"{destination}/{host.name}")

    def _cover(self, name: str) -> None:
        """Puts an empty file in place of /etc/NAME, which may be a link into the directory that is covered by now."""
        target = os.path.realpath("/etc/" + name)
        if target.startswith(self.directory + "/"):
            os.makedirs(os.path.dirname(target), exist_ok=True)
            execute(["touch", target])
        execute(["touch", f"{self.directory}/{name}"])
        execute(["mount", "--bind", f"{self.directory}/{name}", target])


class Machine(Host):
    """Its services start again at every boot."""

    def __init__(self, name: str, number: int, address: str, directory: str, user: str, switch: Switch) -> None:
        super().__init__(name, address, directory, user)
        self.at_boot: list[Callable[[], object]] = []  # These run before the services start.
        self._number = number
        self._switch = switch
        self._power: Optional[subprocess.Popen] = None
        self._init = 0

    @property
    def is_on(self) -> bool:
        return self._power is not None

    def boot(self) -> None:
        # The shell is process 1 of the machine, where it reaps orphans.
        init = f"hostname {self.name}; echo ready; while :; do sleep infinity & wait; done"
        self._power = subprocess.Popen([*UNSHARE, "bash", "-c", init], stdout=subprocess.PIPE,
                                       stderr=subprocess.DEVNULL)
        assert self._power.stdout
        with self._power.stdout as output:
            if not output.readline():
                raise RuntimeError(f"{self.name} did not boot")
        self._init = child_of(self._power) or 0
        self._switch.plug(self._number, self._init, self.address)
        for step in self.at_boot:
            step()
        for name in self.services:
            self.start(name)

    def listen_on(self, usual_port: int) -> str:
        return f"0.0.0.0:{usual_port}"

    def use_cubic(self) -> None:
        """Sends with the default congestion control of Linux until the next boot, whatever the host has chosen.

        On a distant link, that decides how long a large response takes.
        """
        self.run("ip", "route", "replace", "10.77.0.0/16", "dev", "eth0", "congctl", "cubic")

    def add_address(self, address: str) -> None:
        """Adds an address of the switch's network or of OTHER_NETWORKS, now and at every boot."""
        self.at_boot.append(lambda: self.run("ip", "address", "add", address + "/32", "dev", "eth0", user="root"))
        self.at_boot[-1]()

    def opening_sockets(self) -> ContextManager[None]:
        """Lets a client or a server in this process run on the machine."""
        return opening_sockets_in(f"/proc/{self._init}/ns/net")

    def drop(self, selector: str) -> None:
        """Drops the outgoing packets that match a selector of `ip rule`, such as "to 10.77.0.1 ipproto tcp sport 5432"."""
        self.run("ip", "rule", "add", *selector.split(), "blackhole", user="root")

    def stop_dropping(self, selector: str) -> None:
        self.run("ip", "rule", "delete", *selector.split(), "blackhole", user="root")

    def disconnect(self) -> None:
        self._switch.disconnect(self._number)

    def reconnect(self) -> None:
        self._switch.reconnect(self._number)

    def lose_power(self) -> None:
        """The link goes first, so that peers do not even receive a reset."""
        if self._power is None:
            return
        self._switch.unplug(self._number)
        os.kill(self._init, signal.SIGKILL)
        for service in self.services.values():
            if service.process:
                service.process.send_signal(signal.SIGCONT)
                service.process.wait(SHUTDOWN_LIMIT_SECONDS)
                service.process = None
        self._power.wait(SHUTDOWN_LIMIT_SECONDS)
        self._power = None

    def shut_down(self) -> None:
        """Stops the services, and then switches the machine off."""
        super().shut_down()
        self.lose_power()

    def _main_process(self, process: subprocess.Popen) -> Optional[int]:
        """The process that was started is nsenter, and the server is its child, which a new nsenter has yet to fork."""
        with suppress(TimeoutError):
            until("nsenter forks", lambda: child_of(process) or process.poll() is not None, 10, pause=0.01)
        return child_of(process)

    def _launcher(self) -> list[str]:
        return ["nsenter", "--target", str(self._init), "--net", "--mount", "--pid", "--ipc", "--uts", "setpriv"]
