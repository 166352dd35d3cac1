"""Network namespaces, and the switch that connects them."""

import contextlib
import ctypes
import os
import unittest
from collections.abc import Iterator
from typing import Any

from ..process import run, try_run

SWITCH = "machines"
"""The name of the bridge."""
SWITCH_ADDRESS = "10.0.0.254"
"""The test's own address on the switch."""
_CLONE_NEWNET = 0x40000000
_CURRENT = "/proc/thread-self/ns/net"
_libc = ctypes.CDLL(None, use_errno=True)


def _set_current(descriptor: int) -> None:
    if _libc.setns(descriptor, _CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), "setns")


@contextlib.contextmanager
def new_network() -> Iterator[None]:
    """Moves this thread to a new network namespace, or skips the test if that is not allowed."""
    with open(_CURRENT, "rb") as before, contextlib.ExitStack() as stack:
        if _libc.unshare(_CLONE_NEWNET) != 0:
            raise unittest.SkipTest(f"a network of our own: {os.strerror(ctypes.get_errno())}")
        stack.callback(_set_current, before.fileno())
        run("ip", "link", "set", "lo", "up")
        yield


def make_switch(*addresses: str) -> None:
    """Creates the switch in this thread's network, which must be a private one."""
    # Without a fixed MAC address, a bridge changes its address when ports come and go.
    run("ip", "link", "add", SWITCH, "address", "02:00:00:00:00:01", "up", "type", "bridge")
    for address in addresses:
        run("ip", "address", "add", f"{address}/24", "dev", SWITCH)


class Network:
    """Refers to this thread's present network namespace until close() is called. The namespace has
    no name, so the kernel removes it even if the test is killed."""

    def __init__(self) -> None:
        self._descriptor = os.open(_CURRENT, os.O_RDONLY)
        self._switch, self.port = self, ""
        """After connect(), these are the switch's network and its end of the cable."""

    @classmethod
    def create(cls) -> "Network":
        """Returns a new namespace that has only a loopback interface."""
        with new_network():
            return cls()

    @property
    def path(self) -> str:
        """Identifies the namespace to nsenter and to `ip link … netns`."""
        return f"/proc/{os.getpid()}/fd/{self._descriptor}"

    @contextlib.contextmanager
    def enter(self) -> Iterator[None]:
        """The sockets and processes that this thread creates in the block stay in this network."""
        with open(_CURRENT, "rb") as before, contextlib.ExitStack() as stack:
            _set_current(self._descriptor)
            stack.callback(_set_current, before.fileno())
            yield

    def command(self, *words: Any) -> list[str]:
        """Returns a command line that runs one of the test's own programs in this network."""
        return ["nsenter", f"--net={self.path}", *map(str, words)]

    def run(self, *words: Any) -> str:
        return run(*self.command(*words))

    def connect(self, name: str, *addresses: str, switch: "Network | None" = None,
                bridge: str = SWITCH, mac: str = "") -> None:
        """Adds the interface eth0, whose cable leads to a port called `name`. The bridge is in the
        network `switch`, which is this thread's by default."""
        with switch.enter() if switch else contextlib.nullcontext():
            self._switch, self.port = Network(), name[-15:]
            run("ip", "link", "add", "name", self.port, "master", bridge, "up", "type", "veth",
                "peer", "name", "eth0", *(("address", mac) if mac else ()), "netns", self.path)
        for address in addresses:
            self.add_address(address)
        self.run("ip", "link", "set", "eth0", "up")

    def add_address(self, address: str, device: str = "eth0") -> None:
        self.run("ip", "address", "add", _with_prefix(address), "dev", device,
                 *(["nodad"] if ":" in address else []))

    def remove_address(self, address: str, device: str = "eth0") -> None:
        self.run("ip", "address", "delete", _with_prefix(address), "dev", device)

    def unplug(self) -> None:
        """Drops all packets, without closing any connection."""
        self._switch.run("ip", "link", "set", "dev", self.port, "down")

    def plug_in(self) -> None:
        self._switch.run("ip", "link", "set", "dev", self.port, "up")

    def close(self) -> None:
        if self.port:
            # The kernel would remove the port only later, and the next machine may need its name.
            try_run(*self.command("ip", "link", "delete", "eth0"))
            self._switch.close()
        os.close(self._descriptor)
        self._descriptor = -1


def _with_prefix(address: str) -> str:
    if "/" in address:
        return address
    return f"{address}/64" if ":" in address else f"{address}/24"
