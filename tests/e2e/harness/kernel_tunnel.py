"""The part of tunnel_kernel_test.py that runs inside the guest. SCRIMP_PACKAGES names the folder
with our packages, which were built outside because emulation is slow."""

import json
import os
import pathlib
import shutil

from .homes import VPS, HomesCase
from .installed import Machine
from .process import run

SITE = "photos.example.com"


class KernelTunnel(HomesCase):
    @classmethod
    def provide_packages(cls, folder: pathlib.Path) -> None:
        folder.mkdir()
        for package in pathlib.Path(os.environ["SCRIMP_PACKAGES"]).glob("*.deb"):
            shutil.copy(package, folder)

    def test_a_backend_behind_nat_serves_through_the_kernels_wireguard(self) -> None:
        vps = self.set_up_balancer(VPS, flags="--tunnel")
        home = self.add_home(1)
        self.assertIn("is up; this machine is 10.71.",
                      self.type(home, f"scrimplb setup backend {self.invite(vps)}"))
        self.run_application(home, "the photos", "127.0.0.1", 2283, "photos")
        self.run_application(home, "the secrets", "0.0.0.0", 8081, "private")
        self.assertIn(f"https://{SITE}/ answers 200",
                      self.type(home, f"scrimplb serve {SITE} 2283"))
        self.check_tunnel(vps, home)

        for machine in (home, vps):
            before = self.interface(machine)["ifindex"]
            machine.systemctl("restart", "scrimplb-tunnel")
            self.check_tunnel(vps, home)
            self.assertNotEqual(self.interface(machine)["ifindex"], before)

    def check_tunnel(self, vps: Machine, home: Machine) -> None:
        """The site is served through the kernel's WireGuard, and the private port is closed."""
        self.wait_for("the photos", lambda: self.visit(VPS, SITE), 240)
        for machine in (vps, home):
            self.assertEqual(self.interface(machine)["linkinfo"]["info_kind"], "wireguard")
        self.assertNotIn("wireguard-go", run("ps", "-e", "-o", "comm"))
        self.assertIn("203.0.113.101:", self.type(vps, "wg show scrimplb0 endpoints"),
                      "the balancer must see the address of the NAT router")

        private = f"curl -sS http://{self.interface(home)['addr_info'][0]['local']}:8081/"
        self.wait_for("the secrets", lambda: self.print_of(private, home))
        self.assertIn("timed out", self.print_of(f"{private} --connect-timeout 5", vps))

    @staticmethod
    def interface(machine: Machine) -> dict:
        return json.loads(run("ip", "-n", machine.name, "-json", "-details", "address", "show",
                              "scrimplb0"))[0]
