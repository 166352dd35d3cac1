"""Machines that boot a minimal Debian under real systemd, each in its own namespaces.

A machine has one CPU, a small disk in memory, and a network that leads only to the test and the
other machines. The first run downloads the Debian image to build/systemd-roots. SCRIMP_DEBIAN
selects another release than this machine's, by its code name.
"""

import contextlib
import fcntl
import ipaddress
import os
import pathlib
import platform
import shutil
import subprocess
import sys
import tempfile
import unittest
import zlib
from collections.abc import Iterator, Sequence

from .fleet import ENGINE, OFFICE, VISITOR, in_network
from .machine import make_network
from .node import SCRIMPLB
from .packages import build_packages
from .process import ROOT, Process, children_of, run, try_run
from .root import enter_namespace
from .systemd import PATH
from .wait import wait_until

PROXIES = ("nginx", "haproxy", "caddy")
_PACKAGES = ("systemd-sysv", "dbus", "iproute2", "procps", "python3", "curl", "ca-certificates",
             "libnginx-mod-stream", "ssl-cert", "nftables", *PROXIES)
_DISK_MEGABYTES = 256
_BOOT_SECONDS = 180
_JOURNAL_LINES_SHOWN = 80

# This script is the first process of the new namespaces. Of the kernel's settings, only those of
# the machine's own network are writable.
_BOOT = """
name=$0 disk=$1 image=$2 address=$3
hostname "$name"
until grep -q eth0 /proc/net/dev; do sleep 0.05; done
ip address add "$address/24" dev eth0
ip link set eth0 up
cd "$disk"
mount -t overlay overlay -o "lowerdir=$image,upperdir=changes,workdir=work" root
cd root
mount -t proc proc proc
mount --bind proc/sys proc/sys
mount --bind proc/sys/net proc/sys/net
mount -o remount,bind,ro proc/sys
mount -t sysfs -o ro sysfs sys
mount -t cgroup2 cgroup2 sys/fs/cgroup
mount -t tmpfs -o mode=755 tmpfs run
mount -t tmpfs -o mode=755 tmpfs dev
cat /proc/sys/kernel/random/uuid >run/boot_id
mount --bind run/boot_id proc/sys/kernel/random/boot_id
echo 0 >run/online_cpus
mount --bind run/online_cpus sys/devices/system/cpu/online
for device in null:3 zero:5 full:7 random:8 urandom:9; do
    mknod -m 666 "dev/${device%:*}" c 1 "${device#*:}"
done
mkdir dev/pts dev/shm dev/net
mknod -m 666 dev/net/tun c 10 200
mount -t devpts -o newinstance,ptmxmode=0666 devpts dev/pts
ln -s pts/ptmx dev/ptmx
ln -s /proc/self/fd dev/fd
ln -s fd/0 dev/stdin; ln -s fd/1 dev/stdout; ln -s fd/2 dev/stderr
pivot_root . mnt
exec env -i container=lxc PATH=/usr/sbin:/usr/bin chroot . \\
    setpriv --bounding-set=-sys_boot,-sys_time,-sys_module \\
    sh -c 'umount -l /mnt; exec /lib/systemd/systemd --system'
"""


def debian_image(packages: Sequence[str] = _PACKAGES, disabled: Sequence[str] = PROXIES,
                 release: str = "") -> pathlib.Path:
    """Returns the image's folder. By default, all proxies are installed, and none is enabled."""
    release = (release or os.environ.get("SCRIMP_DEBIAN")
               or platform.freedesktop_os_release()["VERSION_CODENAME"])
    options = [f"--include={','.join(packages)}",
               f'--customize-hook=chroot "$1" systemctl --quiet disable {" ".join(disabled)}']
    folder = pathlib.Path(ROOT, "build", "systemd-roots",
                          f"{release}-{zlib.crc32(' '.join(options).encode()):x}")
    folder.parent.mkdir(parents=True, exist_ok=True)
    # Suites that run in parallel share the image.
    with open(f"{folder}.lock", "w", encoding="ascii") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not folder.exists():
            run(f"{ROOT}/scripts/bare_root.sh", *options, folder, release, seconds=1800)
    return folder


class BootedMachine:
    """A machine with a new disk in the folder `disk`. It is off until power_on() is called."""

    def __init__(self, name: str, address: str, disk: pathlib.Path, image: pathlib.Path,
                 megabytes: int = _DISK_MEGABYTES) -> None:
        self.name, self.address = name, address
        self._disk, self._image, self._megabytes = disk, image, megabytes
        self._console = disk.with_suffix(".console")
        self._starter: Process | None = None
        self._pid = 0
        hierarchy = run("findmnt", "-n", "-l", "-t", "cgroup2", "-o", "TARGET").split()[0]
        self._group = pathlib.Path(hierarchy, f"scrimp-booted-{os.getpid()}-{name}")
        run("mount", "-t", "tmpfs", "-o", f"size={megabytes}m", "tmpfs", disk)
        for part in ("changes/etc", "work", "root"):
            (disk / part).mkdir(parents=True)
        for file, text in {"hostname": name, "machine-id": os.urandom(16).hex(),
                           "hosts": f"127.0.0.1 localhost\n127.0.1.1 {name}",
                           "resolv.conf": f"nameserver {VISITOR}"}.items():
            (disk / "changes/etc" / file).write_text(f"{text}\n")

    @property
    def is_on(self) -> bool:
        return self._starter is not None and self._starter.alive

    def power_on(self) -> None:
        """Returns when systemd has started. See wait_booted()."""
        self._group.mkdir()
        self._starter = starter = Process(
            ["sh", "-c", 'echo $$ >"$0/cgroup.procs"; exec "$@"', self._group,
             "setpriv", "--pdeathsig=KILL",  # unshare ignores SIGTERM.
             "unshare", "--mount", "--pid", "--net", "--uts", "--ipc", "--cgroup", "--kill-child",
             "bash", "-ec", _BOOT, self.name, self._disk, self._image, self.address], self._console)

        def first_process(program: str) -> int:
            if not starter.alive:
                raise AssertionError(f"{self.name} cannot boot:\n{self._console.read_text()}")
            return next((pid for pid in children_of(starter.pid)
                         if pathlib.Path(f"/proc/{pid}/comm").read_text().strip() == program), 0)

        self._pid = wait_until(lambda: first_process("bash"), _BOOT_SECONDS, f"{self.name} starts")
        mac = "02:00:" + ipaddress.IPv4Address(self.address).packed.hex(":")
        run("ip", "link", "add", f"card{self._pid}", "master", "machines", "up", "type", "veth",
            "peer", "name", "eth0", "address", mac, "netns", str(self._pid))
        wait_until(lambda: first_process("systemd"), _BOOT_SECONDS, f"{self.name} runs systemd")

    def wait_booted(self) -> None:
        wait_until(lambda: self.try_run("systemctl is-system-running").stdout.strip() in
                   ("running", "degraded"), _BOOT_SECONDS, f"{self.name} has booted", 0.3)

    def cut_power(self) -> None:
        """The network is disconnected first, so that no peer sees its connections close. Unlike a
        real power cut, this does not lose writes that were not synced."""
        if self.is_on:
            run("ip", "link", "delete", f"card{self._pid}")
        if self._starter:
            (self._group / "cgroup.kill").write_text("1")
            self._starter.wait(_BOOT_SECONDS)
            self._starter = None
            wait_until(lambda: "populated 0" in (self._group / "cgroup.events").read_text(),
                       _BOOT_SECONDS, f"{self.name} is off")
            run("find", self._group, "-depth", "-type", "d", "-delete")

    def shut_down(self) -> None:
        # The open namespace keeps the network card, which the kernel would remove at some later
        # time, until it is deleted here.
        with open(f"/proc/{self._pid}/ns/net", "rb"):
            self.run("systemctl --no-block start poweroff.target")
            wait_until(lambda: not self.is_on, _BOOT_SECONDS, f"{self.name} shuts down", 0.1)
            run("ip", "link", "delete", f"card{self._pid}")
        self.cut_power()

    def fill_disk(self) -> None:
        """Shrinks the disk to the space that is in use."""
        def shrink() -> bool:
            used = shutil.disk_usage(self._disk).used
            # This fails if a file has grown since the measurement.
            return try_run("mount", "-o", f"remount,size={used}", self._disk).returncode == 0
        wait_until(shrink, 60, f"the disk of {self.name} is full")

    def free_disk(self) -> None:
        run("mount", "-o", f"remount,size={self._megabytes}m", self._disk)

    def try_run(self, script: str) -> subprocess.CompletedProcess[str]:
        """Runs a shell script as root. The result's `stdout` includes the standard error."""
        assert self.is_on, f"{self.name} is off"
        return try_run("nsenter", "--target", str(self._pid), "--all", "--root", "--wd",
                       "bash", "-ec", script, env={**PATH, "DEBIAN_FRONTEND": "noninteractive"},
                       stderr=subprocess.STDOUT)

    def run(self, script: str) -> str:
        done = self.try_run(script)
        if done.returncode != 0:
            raise AssertionError(f"{self.name}: {script}: status {done.returncode}\n{done.stdout}")
        return done.stdout.strip()

    def file(self, path: str) -> pathlib.Path:
        """Returns the name under which the test can open a file of the running machine."""
        return pathlib.Path(f"/proc/{self._pid}/root{path}")

    def enter_network(self) -> list[str]:
        """Returns the words that run one of the test's own programs in the machine's network."""
        return ["nsenter", f"--net=/proc/{self._pid}/ns/net"]

    def install(self, folder: pathlib.Path, *packages: str) -> None:
        """Installs or upgrades the named packages from the .deb files in `folder`."""
        for package in packages:
            deb, = folder.glob(f"{package}_*.deb")
            shutil.copy(deb, self.file("/srv"))
        self.run("dpkg --force-confold --install /srv/*.deb; rm /srv/*.deb")

    def show(self, unit: str, name: str) -> str:
        """Returns a property of a unit, such as MainPID."""
        return self.run(f"systemctl show --value --property={name} {unit}")

    def kill(self, unit: str, signal: str = "KILL") -> None:
        """Sends a signal to the unit's main process."""
        self.run(f"systemctl kill --kill-who=main --signal={signal} {unit}")

    def kill_workers(self, unit: str) -> None:
        """Kills the children of the unit's main process, or that process if it has none."""
        main = self.show(unit, "MainPID")
        assert main != "0", f"{unit} is not running on {self.name}"
        self.run(f"kill -KILL {self.run(f'cat /proc/{main}/task/{main}/children') or main}")

    def diagnosis(self) -> str:
        if not self.is_on:
            return f"--- {self.name} is off"
        return f"--- status and journal of {self.name}\n" + self.try_run(
            "set +e; scrimplb status; tail --lines=15 /var/log/nginx/error.log;"
            "journalctl --no-hostname --output=short-precise | grep -v 'haproxy.*\"request\"' |"
            f"tail --lines={_JOURNAL_LINES_SHOWN} | cut --characters=8-400").stdout


@unittest.skipUnless(os.geteuid() == 0, "needs root, or sudo without a password")
class BootedCase(unittest.TestCase):
    """Each test runs in a new network, in which it has the addresses VISITOR and OFFICE.
    `packages` is the folder with our packages, which are built unless SCRIMP_PACKAGES names one."""

    folder: pathlib.Path
    image: pathlib.Path
    packages: pathlib.Path

    @classmethod
    def setUpClass(cls) -> None:
        cls.image = debian_image()
        cls.folder = pathlib.Path(tempfile.mkdtemp(prefix="scrimp-booted-"))
        enter_namespace(cls.folder)
        cls.packages = cls.folder / "packages"
        build_packages(os.path.dirname(SCRIMPLB), cls.packages)

    def setUp(self) -> None:
        self.enterContext(in_network())
        run("ip", "link", "set", "lo", "up")
        make_network()
        # Without a fixed MAC address, a bridge changes its address when ports come and go.
        run("ip", "link", "set", "machines", "address", "02:00:00:00:00:01")
        run("ip", "address", "add", f"{OFFICE}/24", "dev", "machines")
        self.machines: list[BootedMachine] = []

    def boot(self, name: str) -> BootedMachine:
        machine = BootedMachine(name, f"10.0.0.{len(self.machines) + 1}",
                                pathlib.Path(tempfile.mkdtemp(dir=self.folder)), self.image)
        self.machines.append(machine)
        self.addCleanup(machine.cut_power)
        machine.power_on()
        machine.wait_booted()
        return machine

    def boot_balancer(self, packages: pathlib.Path) -> BootedMachine:
        """Returns a machine with the proxy that SCRIMP_ENGINE selects, after `setup`."""
        machine = self.boot("lb")
        machine.run(f"systemctl enable --now {ENGINE}")  # The proxy's package does this.
        machine.install(packages, "scrimplb", f"scrimplb-{ENGINE}")
        machine.run("scrimplb setup balancer")
        return machine

    @contextlib.contextmanager
    def diagnosis_on_failure(self) -> Iterator[None]:
        try:
            yield
        except AssertionError as error:
            print(error, *(each.diagnosis() for each in self.machines), sep="\n", file=sys.stderr)
            raise
