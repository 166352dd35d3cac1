"""The part of tunnel_kernel_test.py that runs inside the guest. Emulation is slow, so our packages
are installed outside it. SCRIMP_LAYERS lists each set of packages with its overlay layers."""

import json
import os
import pathlib
import tempfile

from .homes import VPS, HomesCase
from .installed import InstalledMachine
from .process import run
from .root import enter_namespace

SITE = "photos.example.com"
TIMEOUT = "--timeout 120s"
"""The default is too short for emulation on a busy machine."""


class KernelTunnel(HomesCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.folder = pathlib.Path(tempfile.mkdtemp())
        enter_namespace(cls.folder)
        cls._installed = {tuple(packages): layers
                          for packages, layers in json.loads(os.environ["SCRIMP_LAYERS"])}

    def tearDown(self) -> None:
        """The guest's files are lost when it ends, so copy the logs to the console."""
        for machine in self.machines.values():
            print(f"Log of {machine.address}:\n{machine.log()}"
                  f"{machine.root.try_run('wg', 'show').stdout}", flush=True)

    def type(self, machine: InstalledMachine, command: str, status: int = 0) -> str:
        """Also logs the command, so that the console shows how far a hung guest got."""
        print(f"{machine.address}# {command[:60]}", flush=True)
        return super().type(machine, command, status)

    def test_a_backend_behind_nat_serves_through_the_kernels_wireguard(self) -> None:
        vps = self.set_up_balancer(VPS, flags=f"--tunnel {TIMEOUT}")
        home = self.add_home(1)
        self.assertIn("is up; this machine is 10.71.",
                      self.type(home, f"scrimplb setup backend {self.invite(vps)} {TIMEOUT}"))
        self.run_application(home, "the photos", "127.0.0.1", 2283, "photos")
        self.run_application(home, "the secrets", "0.0.0.0", 8081, "private")
        self.assertIn(f"https://{SITE}/ answers 200",
                      self.type(home, f"scrimplb serve {SITE} 2283 {TIMEOUT}"))
        self.check_tunnel(vps, home)

        for machine in (home, vps):
            before = self.interface(machine)["ifindex"]
            print(f"Restarting the tunnel helper on {machine.address}", flush=True)
            machine.systemctl("restart", "scrimplb-tunnel")
            self.check_tunnel(vps, home)
            self.assertNotEqual(self.interface(machine)["ifindex"], before)

    def check_tunnel(self, vps: InstalledMachine, home: InstalledMachine) -> None:
        """The site is served through the kernel's WireGuard, and the private port is closed."""
        self.wait_for("the photos", lambda: self.visit(VPS, SITE), 240)
        for machine in (vps, home):
            self.assertEqual(self.interface(machine)["linkinfo"]["info_kind"], "wireguard")
        self.assertNotIn("wireguard-go", run("ps", "-e", "-o", "comm"))
        self.assertIn("203.0.113.101:", self.type(vps, "wg show scrimplb0 endpoints"),
                      "the balancer must see the address of the NAT router")

        private = f"curl -sS http://{self.interface(home)['addr_info'][0]['local']}:8081/"
        self.wait_for("the secrets", lambda: self.print_of(private, home))
        # curl words a timeout in several ways, but always exits with 28.
        self.assertIn("curl: (28)", self.print_of(f"{private} --connect-timeout 5", vps))

    @staticmethod
    def interface(machine: InstalledMachine) -> dict:
        return json.loads(machine.run("ip -json -details address show scrimplb0"))[0]
