"""A tunnel of the operator's own, by wg-quick: a VPS, and two homes behind routers with NAT. It
goes on beside ours. Where the kernel has no WireGuard, wg-quick starts wireguard-go."""

import unittest

from harness.homes import VPS, HomesCase
from harness.installed import InstalledMachine
from harness.setup_case import at_terminal
from harness.site_case import DOMAIN

MAKE_KEY = "(umask 077; wg genkey | tee /etc/wireguard/wg0.key | wg pubkey)"
INTERFACE = """[Interface]
Address = {address}/24
ListenPort = 51820
MTU = 1280
PostUp = wg set %i private-key /etc/wireguard/%i.key
"""
PEER = """[Peer]
PublicKey = {key}
AllowedIPs = {address}/32
"""


class TunnelByHand(HomesCase):
    def start_tunnel(self, machine: InstalledMachine, configuration: str) -> None:
        machine.file("/etc/wireguard/wg0.conf").write_text(configuration)
        self.type(machine, "wg-quick up wg0")
        self.addCleanup(self.type, machine, "wg-quick down wg0")

    def test_homes_are_served_through_it_also_after_ours_is_added(self) -> None:
        vps = self.add_machine(VPS, with_nginx=True)
        homes = {f"10.88.0.{number}": self.add_home(number) for number in (2, 3)}
        to_vps = PEER.format(key=self.type(vps, MAKE_KEY).strip(), address="10.88.0.1")
        to_vps += f"Endpoint = {VPS}:51820\nPersistentKeepalive = 25\n"
        self.start_tunnel(vps, INTERFACE.format(address="10.88.0.1") + "".join(
            PEER.format(key=self.type(home, MAKE_KEY).strip(), address=address)
            for address, home in homes.items()))
        self.assertIn("10.88.0.1 (wg0)", self.type(vps, "scrimplb setup balancer --address wg0"))
        # The second home finds its address by itself.
        for (address, home), flags in zip(homes.items(), ("--address wg0", "")):
            self.start_tunnel(home, INTERFACE.format(address=address) + to_vps)
            at_terminal(home, f"scrimplb setup backend {flags}", self.invite(vps))
            self.run_application(home, f"the shop of {home.name}")
            self.assertIn(f"https://{DOMAIN}/ answers 200",
                          self.type(home, f"scrimplb serve {DOMAIN} 8080"))

        self.assertIn(f"is up at {VPS}:51821", self.type(vps, "scrimplb setup balancer --tunnel"))
        third = self.add_home(4)
        self.type(third, f"scrimplb setup backend {self.invite(vps)}")
        self.run_application(third, f"the shop of {third.name}")
        self.type(third, f"scrimplb serve {DOMAIN} 8080")
        for home in (*homes.values(), third):
            self.wait_for(home.name, lambda: "".join(self.visit(VPS) for _ in range(9)))
            self.wait_for("1 of 1 site up", lambda: self.type(home, "scrimplb status"))
        for address in homes:
            self.assertIn(f"{address}:9999", self.type(vps, "scrimplb members"))


if __name__ == "__main__":
    unittest.main()
