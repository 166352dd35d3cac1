"""The tunnel on the WireGuard of Debian's own kernel, in a qemu guest. The other tunnel suites fall
back to wireguard-go if this machine's kernel has no WireGuard. harness/kernel_tunnel.py contains
the checks that run in the guest."""

import json
import os
import pathlib
import shlex
import tempfile
import unittest

from harness.installed import InstalledCase
from harness.machines.qemu import KernelGuest, find_kernel


class Tunnel(unittest.TestCase):
    def test_it_serves_filters_and_restarts_on_the_kernels_wireguard(self) -> None:
        self.assertEqual(os.geteuid(), 0, "run this test as root, or with sudo without a password")
        kernel = find_kernel()
        InstalledCase.setUpClass()
        layers = []
        for packages in ((), ("scrimplb",), ("scrimplb", "scrimplb-nginx")):
            root = InstalledCase.installed_root(None, packages)
            if "scrimplb-nginx" in packages:
                root.run("make-ssl-cert", "generate-default-snakeoil")
            layers.append((packages, root.freeze()))
        guest = KernelGuest(kernel, InstalledCase.folder, 1200)
        self.addCleanup(guest.close)
        # The console shows how far a hung guest got.
        output = guest.run(f"set -o pipefail; SCRIMP_LAYERS={shlex.quote(json.dumps(layers))} "
                           "python3 -m unittest -v harness.kernel_tunnel.KernelTunnel 2>&1 |"
                           "tee /dev/console")
        print(kernel.name, guest.log(), sep="\n")
        # unittest also exits with 0 if it skipped the test.
        self.assertRegex(output, r"\nRan 1 test in .*\n\nOK$")


class GuestFailures(unittest.TestCase):
    def setUp(self) -> None:
        self.kernel = find_kernel()
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def test_a_kernel_that_does_not_boot_fails_the_test(self) -> None:
        damaged = self.folder / self.kernel.name
        damaged.write_text("not a kernel")
        with self.assertRaisesRegex(AssertionError, r"(?s)before the guest reported.*qemu"):
            KernelGuest(damaged, self.folder, 120)

    def test_a_guest_that_does_not_report_fails_the_test(self) -> None:
        with self.assertRaisesRegex(AssertionError, "did not report within 1 s"):
            KernelGuest(self.kernel, self.folder, 1)

    def test_a_failed_command_fails_the_test_with_its_output(self) -> None:
        guest = KernelGuest(self.kernel, self.folder, 240)
        self.addCleanup(guest.close)
        with self.assertRaisesRegex(AssertionError, r"status 3\ndevices: lo\n"):
            guest.run("echo devices: $(ls /sys/class/net); exit 3")


if __name__ == "__main__":
    unittest.main()
