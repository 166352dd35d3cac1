"""Two balancers and three homes under systemd, which join by the tunnel: scripts/fresh_tunnel.sh
has the steps. It installs Debian's packages, so it needs the network."""

import os
import pathlib
import platform
import subprocess
import tempfile
import unittest

from harness.node import SCRIMPLB
from harness.packages import build_packages
from harness.process import ROOT


@unittest.skipUnless(os.geteuid() == 0, "needs root, or sudo without a password")
class Tunnel(unittest.TestCase):
    def test_homes_are_served_and_show_no_other_port(self) -> None:
        packages = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        build_packages(os.path.dirname(SCRIMPLB), packages)
        release = platform.freedesktop_os_release()["VERSION_ID"]
        story = subprocess.run([f"{ROOT}/scripts/fresh.sh", release, "--tunnel", str(packages)],
                               check=False)
        self.assertEqual(story.returncode, 0)


if __name__ == "__main__":
    unittest.main()
