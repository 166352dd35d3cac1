"""The machines that tests run programs on. Every kind implements Machine.

    module     class             a machine has its own
    process    ProcessMachine    address
    namespace  NamespaceMachine  network, host name and /etc
    systemd    SystemdMachine    disk, processes and systemd, too
    qemu       QemuMachine       kernel, too

The first three kinds share the test's kernel, so a test can also start a Process on them, open
their files, and enter their Network.
"""

import abc
import pathlib
import subprocess

from ..root import CommandFailed

PATH = {"PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"}


class Machine(abc.ABC):
    """The machine keeps its own files in the existing `folder`."""

    def __init__(self, name: str, folder: str | pathlib.Path, address: str) -> None:
        self.name, self.address = name, address
        self.log_path = pathlib.Path(folder, f"{name}.log")
        self.log_path.touch()

    @abc.abstractmethod
    def try_run(self, script: str) -> subprocess.CompletedProcess[str]:
        """Runs a shell script as root. The result's `stdout` includes the standard error."""

    def run(self, script: str) -> str:
        """Runs a shell script that must succeed, and returns its stripped output."""
        done = self.try_run(script)
        if done.returncode != 0:
            raise CommandFailed(f"{self.name}: {script}: status {done.returncode}\n{done.stdout}")
        return done.stdout.strip()

    def log(self) -> str:
        """Returns the output of the machine's console, or of the processes started on it."""
        return self.log_path.read_text(encoding="utf-8", errors="replace")

    @abc.abstractmethod
    def close(self) -> None:
        """Removes the machine. The caller first stops the processes that it started there."""
