"""Tests on machines that boot a minimal Debian under real systemd.

A machine has one CPU, a small disk in memory, and a network that leads only to the test and the
other machines. The first run downloads the Debian image to build/systemd-roots. SCRIMP_DEBIAN
selects another release than this machine's, by its code name.
"""

import contextlib
import fcntl
import os
import pathlib
import platform
import sys
import tempfile
import unittest
import zlib
from collections.abc import Iterator, Sequence

from .fleet import ENGINE, OFFICE, VISITOR
from .machines.network import make_switch, new_network
from .machines.systemd import SystemdMachine
from .node import SCRIMPLB
from .packages import build_packages
from .process import ROOT, run
from .root import enter_namespace

PROXIES = ("nginx", "haproxy", "caddy")
PACKAGES = ("systemd-sysv", "dbus", "iproute2", "procps", "python3", "curl", "ca-certificates",
            "libnginx-mod-stream", "ssl-cert", "nftables", *PROXIES)


def debian_image(packages: Sequence[str] = PACKAGES, disabled: Sequence[str] = PROXIES,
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


@unittest.skipUnless(os.geteuid() == 0, "needs root, or sudo without a password")
class BootedCase(unittest.TestCase):
    """Each test runs in a new network, in which it has the addresses VISITOR and OFFICE.
    `packages` is the folder with our packages, which are built unless SCRIMP_PACKAGES names one."""

    folder: pathlib.Path
    image: pathlib.Path
    packages: pathlib.Path
    disk_megabytes = 256

    @classmethod
    def make_image(cls) -> pathlib.Path:
        return debian_image()

    @classmethod
    def setUpClass(cls) -> None:
        cls.image = cls.make_image()
        cls.folder = pathlib.Path(tempfile.mkdtemp(prefix="scrimp-booted-"))
        enter_namespace(cls.folder)
        cls.packages = cls.folder / "packages"
        build_packages(os.path.dirname(SCRIMPLB), cls.packages)

    def setUp(self) -> None:
        self.enterContext(new_network())
        make_switch(VISITOR, OFFICE)
        self.machines: list[SystemdMachine] = []

    def boot(self, name: str) -> SystemdMachine:
        machine = SystemdMachine(name, pathlib.Path(tempfile.mkdtemp(dir=self.folder)),
                                 f"10.0.0.{len(self.machines) + 1}", self.image,
                                 megabytes=self.disk_megabytes)
        self.machines.append(machine)
        self.addCleanup(machine.close)
        machine.boot()
        return machine

    def boot_balancer(self, packages: pathlib.Path) -> SystemdMachine:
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
