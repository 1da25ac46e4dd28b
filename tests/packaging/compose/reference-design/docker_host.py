"""A machine of the rig that boots Debian with systemd and Docker, and keeps its files over a reboot."""
import os
import pathlib
import re
import shutil
import tempfile

from rig.waiting import execute, until

# Each boot gets an empty control group.
IN_CONTROL_GROUP = """
mountpoint -q cgroup || mount -t cgroup2 none cgroup
group=$(mktemp -d -p "$0")
echo $$ >"$group/cgroup.procs"
exec "$@"
"""
# It runs in the machine's directory. Only the network's part of the kernel's settings is writable, because the rest is shared.
START_SYSTEMD = """
mount -t overlay overlay -o "lowerdir=$0,upperdir=changes,workdir=overlay" root
mount --bind docker root/var/lib/docker
mount -o loop disk.image root/var/lib/disk
mount -t proc none root/proc
mount --bind meminfo root/proc/meminfo
mount --bind root/proc/sys/net root/proc/sys/net
mount --rbind root/proc/sys root/proc/sys
mount -o remount,bind,ro root/proc/sys
mount -t sysfs -o ro none root/sys
mount -t cgroup2 none root/sys/fs/cgroup
mount -t tmpfs -o mode=755 none root/dev
tar -C /dev -c null zero full random urandom tty net/tun | tar -C root/dev -x
mount -t tmpfs -o mode=755 none root/run
mkdir "root$PWD"
mount --bind . "root$PWD"
cd root
pivot_root . mnt
umount --lazy mnt
mount --make-rshared /
exec env -i container=rig /sbin/init
"""


def new_control_group(scratch):
    """Returns a new group below the caller's own. systemd takes the group in which it starts for itself."""
    scratch.mkdir()
    execute(["mount", "-t", "cgroup2", "none", str(scratch)])
    own = re.search("(?m)^0::/(.*)", pathlib.Path("/proc/self/cgroup").read_text())[1]
    return tempfile.mkdtemp(prefix="reference-design-", dir=scratch / own)


class DockerHost:
    """`root` is a folder with the system of host.Containerfile. The machine's directory has the same path inside.

    The host also has a small disk at /var/lib/disk, and a /proc/meminfo that the test can change."""

    def __init__(self, machine, root, resolver):
        self.machine = machine
        self.home = pathlib.Path(machine.directory)
        self._control_group = new_control_group(self.home / "cgroup")
        self.use_memory(percent=30)
        machine.run("sh", "-ec", "mkdir -p root changes/etc overlay docker; truncate -s 32M disk.image; mkfs.ext4 -q disk.image")
        machine.write("changes/etc/hostname", machine.name + "\n")
        machine.write("changes/etc/hosts", f"127.0.0.1 localhost {machine.name}\n")
        machine.write("changes/etc/resolv.conf", f"nameserver {resolver}\n")
        machine.add_service("systemd", [
            "sh", "-ec", IN_CONTROL_GROUP, self._control_group,
            "unshare", "--mount", "--pid", "--cgroup", "--fork", "--kill-child", "bash", "-ec", START_SYSTEMD, root])
        self._await_docker()

    def run(self, *command, folder="", stdin=""):
        """Runs a command as root, in that folder of the machine's directory."""
        return self.machine.run("sh", "-c", 'exec nsenter --all --target "$(pgrep --oldest --exact systemd)" "$@"', "sh", "env", "-i",
                                f"--chdir={self.home / folder}", "PATH=/usr/local/bin:/usr/sbin:/usr/bin", "HOME=/root", *command,
                                stdin=stdin)

    def write(self, path, text):
        self.run("tee", path, stdin=text)

    def use_memory(self, percent):
        (self.home / "meminfo").write_text(f"MemTotal: 10000000 kB\nMemFree: 100000 kB\nMemAvailable: {100 - percent}00000 kB\n"
                                           "SwapTotal: 0 kB\nSwapFree: 0 kB\n")

    def load_images(self, archive):
        shutil.copy(archive, self.home / "images.tar")
        self.run("sh", "-c", "docker load --input images.tar && rm images.tar")

    def running_containers(self):
        return set(self.run("docker", "ps", "--filter=status=running", "--format={{.Names}}").split())

    def shut_down(self):
        self.run("systemctl", "--no-block", "poweroff")
        until("the host is off", lambda: not self.machine.pid("systemd"))
        self.machine.lose_power()

    def reboot(self):
        """The machine gets a new network namespace, so it loses every address that is not set at boot."""
        self.shut_down()
        self.boot()

    def boot(self):
        self.machine.boot()
        self._await_docker()

    def close(self):
        """Removes the control groups, which would outlast the test."""
        def remove_groups():
            for path, _, _ in os.walk(self._control_group, topdown=False):
                os.rmdir(path)
            return True

        self.machine.lose_power()
        until("the control groups are empty", remove_groups, 60)

    def _await_docker(self):
        until("Docker runs", lambda: self.run("systemctl", "is-active", "docker"), 300, pause=2)
