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
from harness.process import ROOT, run
from harness.released import LATEST_RELEASE, PROGRAMS, released_program


@unittest.skipUnless(os.geteuid() == 0, "needs root, or sudo without a password")
class Week(unittest.TestCase):
    def test_the_owners_blog_answers_throughout(self) -> None:
        packages = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        programs = (*PROGRAMS, "scrimplb-containers", "scrimplb-tunnel")
        old = pathlib.Path(released_program(LATEST_RELEASE, programs)).parent
        # The script takes its version from git, and the release's tree may be outside the clone.
        git = {"GIT_DIR": f"{ROOT}/.git", "GIT_INDEX_FILE": str(packages / "empty-index")}
        run(old.parents[1] / "packaging/build", old, packages / "old", env={**os.environ, **git})
        build_packages(os.path.dirname(SCRIMPLB), packages / "new")
        release = platform.freedesktop_os_release()["VERSION_ID"]
        week = subprocess.run([f"{ROOT}/scripts/fresh.sh", release, "--week", str(packages)],
                              check=False)
        self.assertEqual(week.returncode, 0)


if __name__ == "__main__":
    unittest.main()
