"""A machine that boots Debian under real systemd, in its own namespaces. It uses
scripts/systemd_machine.sh, as the machines of `./dev fresh` do."""

import ipaddress
import os
import pathlib
import shutil
from collections.abc import Mapping
from typing import Any

from ..process import ROOT, Process, children_of, run, try_run
from ..wait import wait_until
from .network import SWITCH, SWITCH_ADDRESS, Network
from .process import ProcessMachine

_BOOT_SECONDS = 180
_JOURNAL_LINES_SHOWN = 80


class SystemdMachine(ProcessMachine):
    """A machine that is off until boot() is called. Its disk is the folder `image` with `files`
    added, and keeps its changes in the empty folder `disk`. Unless `megabytes` is None, the disk is
    kept in memory, which requires a private mount namespace.

    `address` may have a prefix length. `bridge` is in the caller's network."""

    def __init__(self, name: str, disk: pathlib.Path, address: str, image: pathlib.Path, *,
                 files: Mapping[str, str] = {}, megabytes: int | None = 256, cpus: int = 1,
                 bridge: str = SWITCH, gateway: str = "") -> None:
        if megabytes:
            run("mount", "-t", "tmpfs", "-o", f"size={megabytes}m", "tmpfs", disk)
        # The log is outside the disk, which tests fill.
        super().__init__(name, disk.parent, address.partition("/")[0], Network.create())
        self._switch = Network()
        self._disk, self._image, self._megabytes, self._cpus = disk, image, megabytes, cpus
        self._interface, self._bridge, self._gateway = address, bridge, gateway
        self._starter: Process | None = None
        self._pid = 0
        hierarchy = run("findmnt", "-n", "-l", "-t", "cgroup2", "-o", "TARGET").split()[0]
        self._group = pathlib.Path(hierarchy, f"scrimp-booted-{os.getpid()}-{name}")
        identity = {"etc/hostname": f"{name}\n", "etc/machine-id": f"{os.urandom(16).hex()}\n",
                    "etc/hosts": f"127.0.0.1 localhost\n127.0.1.1 {name}\n",
                    "etc/resolv.conf": f"nameserver {SWITCH_ADDRESS}\n"}
        for path, text in {**identity, **files}.items():
            (disk / "changes" / path).parent.mkdir(parents=True, exist_ok=True)
            (disk / "changes" / path).write_text(text)

    def command(self, *words: Any) -> list[str]:
        assert self.is_on, f"{self.name} is off"
        return ["nsenter", "--target", str(self._pid), "--all", "--root", "--wd", *map(str, words)]

    def file(self, path: str) -> pathlib.Path:
        return pathlib.Path(f"/proc/{self._pid}/root{path}")

    def close(self) -> None:
        self.cut_power()
        self._switch.close()
        super().close()

    @property
    def is_on(self) -> bool:
        return self._starter is not None and self._starter.alive

    def boot(self) -> None:
        """Powers the machine on, and waits until its services have started."""
        self.power_on()
        wait_until(lambda: self.try_run("systemctl is-system-running").stdout.strip() in
                   ("running", "degraded"), _BOOT_SECONDS, f"{self.name} has booted", 0.3)

    def power_on(self) -> None:
        """Returns as soon as systemd runs."""
        self.network.connect(self.name, self._interface, switch=self._switch, bridge=self._bridge,
                             mac="02:00:" + ipaddress.IPv4Address(self.address).packed.hex(":"))
        if self._gateway:
            self.network.run("ip", "route", "add", "default", "via", self._gateway)
        self._group.mkdir()
        self._starter = starter = Process(self.network.command(
            "setpriv", "--pdeathsig=KILL",  # unshare ignores SIGTERM.
            f"{ROOT}/scripts/systemd_machine.sh", "boot", self._disk, self._group, self._image,
            self._cpus), self.log_path)

        def find_systemd() -> int:
            if not starter.alive:
                raise AssertionError(f"{self.name} cannot boot:\n{self.log()}")
            return next((pid for pid in children_of(starter.pid)
                         if pathlib.Path(f"/proc/{pid}/comm").read_text() == "systemd\n"), 0)

        self._pid = wait_until(find_systemd, _BOOT_SECONDS, f"{self.name} runs systemd")

    def cut_power(self) -> None:
        """The network is disconnected first, so that no peer sees its connections close. Unlike a
        real power cut, this does not lose writes that were not synced."""
        starter, self._starter = self._starter, None
        if not starter:
            return
        self.network.close()
        self.network = Network.create()
        (self._group / "cgroup.kill").write_text("1")
        starter.wait(_BOOT_SECONDS)
        wait_until(lambda: "populated 0" in (self._group / "cgroup.events").read_text(),
                   _BOOT_SECONDS, f"{self.name} is off")
        run("find", self._group, "-depth", "-type", "d", "-delete")

    def shut_down(self) -> None:
        self.run("systemctl --no-block start poweroff.target")
        wait_until(lambda: not self.is_on, _BOOT_SECONDS, f"{self.name} shuts down", 0.1)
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

    def install(self, folder: pathlib.Path, *packages: str) -> str:
        """Installs or upgrades the named packages from `folder`, and returns dpkg's output."""
        for package in packages:
            deb, = folder.glob(f"{package}_*.deb")
            shutil.copy(deb, self.file("/srv"))
        return self.run("dpkg --force-confold --install /srv/*.deb 2>&1; rm /srv/*.deb")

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

    def journal(self, units: str) -> str:
        return self.run(f"journalctl --no-pager --output=cat --unit='{units}'")

    def diagnosis(self) -> str:
        if not self.is_on:
            return f"--- {self.name} is off"
        return f"--- status and journal of {self.name}\n" + self.try_run(
            "set +e; scrimplb status; tail --lines=15 /var/log/nginx/error.log;"
            "journalctl --no-hostname --output=short-precise | grep -v 'haproxy.*\"request\"' |"
            f"tail --lines={_JOURNAL_LINES_SHOWN} | cut --characters=8-400").stdout
