"""Machines at home, each behind a router with NAT, and servers with public addresses."""

from .installed import InstalledMachine
from .process import try_run
from .setup_case import SetupCase

VPS = "203.0.113.5"
NAT = """table ip nat {
    chain out { type nat hook postrouting priority srcnat; oifname eth0 masquerade random; }
}"""


class HomesCase(SetupCase):
    networks = ("203.0.113", "10.0.0")

    def add_bare_machine(self, *addresses: str, packages: tuple[str, ...] = ()) -> InstalledMachine:
        """wireguard-go outlives its starter, and ends with its interface."""
        machine = super().add_bare_machine(*addresses, packages=packages)
        self.addCleanup(try_run, *machine.network.command("ip", "link", "delete", "scrimplb0"))
        return machine

    def add_home(self, number: int, lan: str = "192.168.1") -> InstalledMachine:
        """Its router is `lan`.1 inside, and 203.0.113.(100 + number) outside."""
        home: InstalledMachine = self.add_machine(f"{lan}.{10 + number}")
        router = self.add_bare_machine(f"203.0.113.{100 + number}")
        port = home.network.port
        self.switch.run("ip", "link", "set", port, "netns", router.network.path)
        router.network.add_address(f"{lan}.1", port)
        router.network.run("ip", "link", "set", port, "up")
        home.network.run("ip", "route", "add", "default", "via", f"{lan}.1")
        router.root.run("sysctl", "net.ipv4.ip_forward=1")
        router.root.run("nft", NAT)
        self.machines[f"router of {home.name}"] = router
        return home
