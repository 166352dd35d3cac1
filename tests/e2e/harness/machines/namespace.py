"""A machine with its own network, host name and /etc, so that several nodes can use the same ports
and configuration files."""

import functools
import pathlib
import shutil
from typing import Any

from .network import Network
from .process import ProcessMachine

_COPIED = ("passwd", "group", "nsswitch.conf", "ld.so.cache", "ssl", "nginx")
"""The parts of the test's /etc that programs need."""


class NamespaceMachine(ProcessMachine):
    """The machine is connected to the switch in the network `switch`, by default the caller's."""

    def __init__(self, name: str, folder: str | pathlib.Path, *addresses: str,
                 switch: Network | None = None) -> None:
        super().__init__(name, folder, addresses[0] if addresses else "", Network.create())
        self.host_name = name
        self.network.connect(name, *addresses, switch=switch)

    @functools.cached_property
    def _etc(self) -> pathlib.Path:
        etc = self.log_path.with_suffix(".etc")
        etc.mkdir()
        for source in (pathlib.Path("/etc", entry) for entry in _COPIED):
            if source.is_dir():
                shutil.copytree(source, etc / source.name, symlinks=True)
            elif source.exists():
                shutil.copy(source, etc)
        (etc / "hosts").write_text("127.0.0.1 localhost\n")
        return etc

    def enter_namespaces(self) -> list[str]:
        """Returns the words that give a command the machine's network and host name."""
        return self.network.command("unshare", "--mount", "--uts", "sh", "-ec",
                                    'hostname "$0"; exec "$@"', self.host_name)

    def command(self, *words: Any) -> list[str]:
        script = 'mount -t sysfs -o ro sysfs /sys; mount --bind "$0" /etc; exec "$@"'
        return [*self.enter_namespaces(), "sh", "-ec", script, str(self._etc), *map(str, words)]

    def file(self, path: str) -> pathlib.Path:
        file = super().file(path)
        return self._etc / file.relative_to("/etc") if file.is_relative_to("/etc") else file
