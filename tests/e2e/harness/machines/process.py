"""A machine that is only an address. Its programs share the test's network and files."""

import os
import pathlib
import subprocess
from typing import Any

from ..process import Process, try_run
from . import PATH, Machine
from .network import Network


class ProcessMachine(Machine):
    """The other kinds on the test's kernel override command() and file()."""

    def __init__(self, name: str, folder: str | pathlib.Path, address: str,
                 network: Network | None = None) -> None:
        super().__init__(name, folder, address)
        self.network = network or Network()

    def command(self, *words: Any) -> list[str]:
        """Returns a command line that runs `words` on the machine."""
        return self.network.command(*words)

    def file(self, path: str) -> pathlib.Path:
        """Returns the name under which the test can open a file of the machine."""
        return pathlib.Path(path)

    def try_run(self, script: str) -> subprocess.CompletedProcess[str]:
        return try_run(*self.command("bash", "-ec", script), stderr=subprocess.STDOUT,
                       env={**PATH, "DEBIAN_FRONTEND": "noninteractive"})

    def start(self, *words: Any, cwd: str | None = None, **environment: str) -> Process:
        """Starts a program, whose output goes to the machine's log."""
        return Process(self.command(*words), self.log_path, {**os.environ, **environment}, cwd=cwd)

    def close(self) -> None:
        self.network.close()
