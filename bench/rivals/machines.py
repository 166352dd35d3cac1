"""Gives each product a machine of its own, as the installation tests do: an overlay of this
machine's Debian, in a network namespace that has no route to the outside."""

import contextlib
import hashlib
import os
import pathlib
import shutil
import tempfile
import unittest
from typing import Any

from harness import NO_CLOUD  # type: ignore
from harness.installed import InstalledMachine  # type: ignore
from harness.machines import network  # type: ignore
from harness.packages import PackageCase  # type: ignore
from harness.process import run  # type: ignore
from harness.root import Root, base, enter_namespace  # type: ignore

from . import ROOT

ENVIRONMENT = {**NO_CLOUD, "OPENSSL_CONF": os.devnull}
PACKAGES = ("scrimplb_*.deb", "scrimplb-nginx_*.deb")
PROGRAMS = ("scrimplb", "scrimplb-activate", "scrimplb-fetch")
DISK_FOLDERS = ("/var/log/nginx", "/var/lib/scrimplb", "/var/lib/scrimplb-nginx", "/var/lib/caddy")
"""Logs and state are written to a real disk. The rest of an overlay is kept in memory."""


def build_packages(program: pathlib.Path) -> list[pathlib.Path]:
    """Packages `program` and the helpers beside it. The packaging files are those of the source
    tree that contains `program`, or else those of this tree. Unchanged packages are reused."""
    tree = next((each for each in program.parents if (each / "packaging/build").exists()), ROOT)
    digest = hashlib.sha256()
    for path in [*(program.with_name(name) for name in PROGRAMS),
                 *sorted(filter(pathlib.Path.is_file, (tree / "packaging").rglob("*")))]:
        digest.update(path.read_bytes())
    kept = ROOT / "build" / "bench-packages" / digest.hexdigest()[:16]
    if not all(any(kept.glob(pattern)) for pattern in PACKAGES):
        kept.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=kept) as built:
            run(tree / "packaging/build", program.parent, built,
                env={**os.environ, "DPKG_DEB_COMPRESSOR_TYPE": "none"})
            for pattern in PACKAGES:
                package = next(pathlib.Path(built).glob(pattern))
                package.rename(kept / package.name)
    return [next(kept.glob(pattern)) for pattern in PACKAGES]


class Images:
    """Prepares the file systems that machines start from. An image is a list of overlay layers.
    Create this object before any thread, because it moves the process to a new mount namespace."""

    def __init__(self) -> None:
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="scrimp-bench-"))
        enter_namespace(self.folder)
        PackageCase.folder, PackageCase.lower = self.folder, base(self.folder)

    @staticmethod
    def create(packages: list[pathlib.Path], programs: list[pathlib.Path]) -> str:
        """Returns an image of Debian with these packages, and these programs in /usr/local/bin."""
        root = PackageCase.new_root()
        for path, text in (("/etc/resolv.conf", "nameserver 127.0.0.1\n"),
                           ("/etc/hosts", "127.0.0.1 localhost\n")):
            root.file(path).unlink(missing_ok=True)
            root.file(path).write_text(text)
        if packages:
            PackageCase.install(root, *packages)
        for program in programs:
            shutil.copy(program, root.file("/usr/local/bin"))
        return str(root.freeze())


class Network(unittest.TestCase):
    """A switch with machines. It is a TestCase because the harness's InstalledMachine registers its
    cleanups with one. `stack` stops the machines and removes the network."""

    def __init__(self, images: Images, stack: contextlib.ExitStack) -> None:
        super().__init__()
        self.folder = pathlib.Path(tempfile.mkdtemp(dir=images.folder))
        self._machines = 0
        self._disk = stack.enter_context(tempfile.TemporaryDirectory(dir="/var/tmp"))
        stack.callback(self.doCleanups)
        self.switch = network.Network.create()
        self.addCleanup(self.switch.close)
        with self.switch.enter():
            network.make_switch()

    def add_machine(self, image: str) -> Any:
        self._machines += 1
        machine = InstalledMachine(self, [f"10.0.0.{self._machines}"], image)
        machine.environment.update(ENVIRONMENT)
        return machine

    def installed_root(self, machine: Any, image: str) -> Any:
        root = Root(tempfile.mkdtemp(dir=self.folder), image, machine)
        for folder in filter(pathlib.Path.exists, map(root.file, DISK_FOLDERS)):
            on_disk, status = tempfile.mkdtemp(dir=self._disk), folder.stat()
            os.chown(on_disk, status.st_uid, status.st_gid)
            shutil.copymode(folder, on_disk)
            run("mount", "--bind", on_disk, folder)
        return root
