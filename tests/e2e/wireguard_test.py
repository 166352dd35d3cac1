"""The recipe for a backend at home in docs/recipes.md, to the letter: a VPS, and two homes behind
routers with NAT. Where the kernel has no WireGuard, wg-quick starts wireguard-go."""

import os
import stat
import unittest

from harness.pages import blocks_of, command_of, files_of, section_of
from harness.root import run
from harness.setup_case import SetupCase, at_terminal
from harness.site_case import DOMAIN
from harness.systemd import Unit

VPS = "203.0.113.5"
RECIPE = section_of("recipes.md", "Over WireGuard")
NAT = """table ip nat {
    chain out { type nat hook postrouting priority srcnat; oifname eth0 masquerade random; }
}"""


class BackendAtHome(SetupCase):
    networks = ("203.0.113",)

    def add_home(self, number):
        """A machine whose only way out is a router of its own."""
        home = self.add_machine(f"192.168.1.{10 + number}")
        router = self.add_bare_machine(f"203.0.113.{100 + number}")
        run("ip", "-n", self.switch, "link", "set", f"m{10 + number}", "netns", router.name)
        run("ip", "-n", router.name, "addr", "add", "192.168.1.1/24", "dev", f"m{10 + number}")
        run("ip", "-n", router.name, "link", "set", f"m{10 + number}", "up")
        run("ip", "-n", home.name, "route", "add", "default", "via", "192.168.1.1")
        router.root.run("sysctl", "net.ipv4.ip_forward=1")
        router.root.run("nft", NAT)
        return home

    def start_tunnel(self, machine, command):
        """The stand-in for systemd knows no templates, so the unit's commands are run here."""
        name, interface = command.split()[-1].split("@")
        unit = Unit(machine.root, f"{name}@.service")
        machine.root.file("/dev/net").mkdir()
        os.mknod(machine.root.file("/dev/net/tun"), 0o600 | stat.S_IFCHR, os.makedev(10, 200))
        (start,), (stop,) = unit.all("ExecStart"), unit.all("ExecStop")
        self.type(machine, start.replace("%i", interface))
        self.addCleanup(self.type, machine, stop.replace("%i", interface))

    def test_homes_behind_nat_are_served_and_show_the_vps_no_other_port(self):
        (make_key,), (start, set_up), (_, join, serve) = blocks_of("recipes.md", "Over WireGuard")
        on_vps, at_home = files_of(RECIPE, "ini")
        rules, = files_of(RECIPE, "nft")
        vps = self.add_machine(VPS, with_nginx=True)
        homes = {f"10.88.0.{number}": self.add_home(number) for number in (2, 3)}
        vps_key = self.type(vps, make_key).strip()
        configuration, peer = on_vps.split("\n\n")
        for address, home in homes.items():
            key = self.type(home, make_key).strip()
            configuration += "\n" + peer.replace("HOME_KEY", key).replace("10.88.0.2", address)
            for name, text in (("conf", at_home.replace("VPS_KEY", vps_key)), ("nft", rules)):
                home.root.file(f"/etc/wireguard/wg0.{name}").write_text(
                    text.replace("10.88.0.2", address))
        vps.root.file("/etc/wireguard/wg0.conf").write_text(configuration)

        self.start_tunnel(vps, start)
        self.assertIn("10.88.0.1 (wg0)", self.type(vps, set_up))
        # The second home finds its address by itself.
        for home, command in zip(homes.values(), (join, join.partition(" --address")[0])):
            self.start_tunnel(home, start)
            invitation = self.type(vps, command_of("recipes.md", "scrimplb invite --print"))
            at_terminal(home, command, invitation.strip())
            self.run_application(home, f"the shop of {home.name}")
            self.run_application(home, "private", port=8081, name="private")
            self.assertIn(f"https://{DOMAIN}/ answers 200", self.type(home, serve))

        for address, home in homes.items():
            self.wait_for(f"{address}:9999", lambda: self.type(vps, "scrimplb members"))
            self.wait_for(home.name, lambda: "".join(self.visit(VPS) for _ in range(8)))
            ask = f"curl --max-time 1 http://{address}"
            self.assertIn("private", self.print_of(f"{ask}:8081/", home))
            self.assertIn("timed out", self.print_of(f"{ask}:8081/", vps))
            self.assertIn("the shop", self.print_of(f"{ask}:8080/", vps))
        self.assertIn("203.0.113.102:", self.type(vps, "wg show wg0 endpoints"))
        for machine in (vps, *homes.values()):
            self.assertIn("1 of 1 site up", self.type(machine, "scrimplb status"))
            self.assertNotIn("member failed", machine.log())


if __name__ == "__main__":
    unittest.main()
