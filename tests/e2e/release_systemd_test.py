"""install.sh, a trusted HTTPS response and an upgrade with apt, on bare Debian under systemd.
scripts/fresh_release.sh has the steps. The test downloads Debian's packages."""

import os
import pathlib
import platform
import subprocess
import tempfile
import unittest

from harness.node import SCRIMPLB
from harness.process import ROOT


@unittest.skipUnless(os.geteuid() == 0, "needs root, or sudo without a password")
class ReleaseUnderSystemd(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        programs, image = os.path.dirname(SCRIMPLB), cls.folder / "image.tar"
        packages = cls.folder / "packages"
        subprocess.run([f"{ROOT}/packaging/image", programs, image], check=True)
        for name, version in (("old", ""), ("new", "99")):
            environment = {**os.environ, "SCRIMP_PACKAGE_VERSION": version,
                           "SCRIMP_REPOSITORY_KEY": "", "XDG_CONFIG_HOME": str(cls.folder)}
            subprocess.run([f"{ROOT}/packaging/build", programs, packages],
                           env=environment, check=True)
            subprocess.run([f"{ROOT}/packaging/release", cls.folder / name,
                            "https://packages.example.com", packages, image],
                           env=environment, check=True)

    def install_on(self, debian: str) -> None:
        done = subprocess.run([f"{ROOT}/scripts/fresh.sh", debian, "--release", self.folder],
                              check=False)
        self.assertEqual(done.returncode, 0)

    @unittest.skipUnless(platform.freedesktop_os_release().get("VERSION_ID") == "12",
                         "only a build on Debian 12 starts with an older glibc")
    def test_debian_12(self) -> None:
        self.install_on("12")

    def test_debian_13(self) -> None:
        self.install_on("13")


if __name__ == "__main__":
    unittest.main()
