"""A user's first week under systemd, from the last release to these programs: scripts/fresh_week.sh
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
from harness.released import build_released_packages


@unittest.skipUnless(os.geteuid() == 0, "needs root, or sudo without a password")
class Week(unittest.TestCase):
    def test_the_owners_blog_answers_throughout(self) -> None:
        packages = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        build_released_packages(packages / "old")
        build_packages(os.path.dirname(SCRIMPLB), packages / "new")
        release = platform.freedesktop_os_release()["VERSION_ID"]
        week = subprocess.run([f"{ROOT}/scripts/fresh.sh", release, "--week", str(packages)],
                              check=False)
        self.assertEqual(week.returncode, 0)


if __name__ == "__main__":
    unittest.main()
