"""The package and the image for arm64, whose programs run under qemu-user."""

import json
import os
import pathlib
import shlex
import subprocess
import tempfile
import unittest

from harness.case import WEB, ClusterCase
from harness.node import scrimplb
from harness.process import ROOT
from harness.root import run
from harness.wait import wait_until

BUILD = os.path.join(ROOT, "build", "arm64")


class Package(ClusterCase):
    @classmethod
    def setUpClass(cls):
        folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        run(f"{ROOT}/packaging/build", BUILD, folder, "arm64")
        (cls.package,) = folder.glob("scrimplb_*.deb")
        run("dpkg-deb", "--extract", cls.package, folder / "root")
        cls.program = str(folder / "emulated")
        with open(cls.program, "w", encoding="utf-8") as script:
            packaged = shlex.quote(f"{folder}/root/usr/bin/scrimplb")
            script.write(f'#!/bin/sh\nexec qemu-aarch64 {packaged} "$@"\n')
        os.chmod(cls.program, 0o755)

    def serve_and_leave(self, balancer_is_arm):
        """An ARM backend beside one of this machine, in an encrypted cluster."""
        cluster = self.cluster
        arm, native = cluster.add_backend("arm"), cluster.add_backend("native")
        arm.node.program = self.program
        if balancer_is_arm:
            cluster.balancer.program = self.program
            # The kernel cannot start an ARM program by itself.
            cluster.balancer.config["load-balancer-config"]["check-command"][0] = self.program
        keyring = os.path.join(cluster.directory, "keyring.json")
        self.assertEqual(scrimplb("keygen", "--output", keyring).returncode, 0)
        for node in (cluster.balancer, arm.node, native.node):
            node.config["gossip-config"] = {"keyring-file": keyring}
        cluster.start_balancer()
        for backend in (arm, native):
            backend.start()
            wait_until(lambda name=backend.name: cluster.is_answered_by(WEB, [name]), 60,
                       f"{backend.name} gets traffic")
        cluster.wait_quiet()
        with cluster.load(WEB, rate=50) as load:
            self.assertEqual(arm.stop(), 0)
            cluster.wait_out(arm)
            cluster.wait_quiet()
        self.assert_none_failed(load)
        self.assert_nginx_whole()

    def test_is_for_arm64_and_depends_on_its_libraries(self):
        fields = run("dpkg-deb", "--field", self.package, "Architecture", "Depends")
        self.assertRegex(fields, r"Architecture: arm64\nDepends: .*libc6.*libcurl")

    def test_a_backend_joins_a_balancer_of_this_machine_and_gets_traffic(self):
        self.serve_and_leave(balancer_is_arm=False)

    def test_a_balancer_serves_backends_of_both_architectures(self):
        self.serve_and_leave(balancer_is_arm=True)


class Image(unittest.TestCase):
    def test_is_for_arm64_and_has_the_libraries_of_its_programs(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        run(f"{ROOT}/packaging/image", BUILD, folder / "image.tar", "arm64")
        run("tar", "-x", "-C", folder, "-f", folder / "image.tar")
        (manifest,) = json.loads((folder / "manifest.json").read_text())
        self.assertEqual(json.loads((folder / manifest["Config"]).read_text())["architecture"],
                         "arm64")
        root = folder / "root"
        root.mkdir()
        run("tar", "-x", "-C", root, "-f", folder / manifest["Layers"][0])
        for program in ("usr/bin/scrimplb", "usr/lib/scrimplb/scrimplb-fetch"):
            loaded = run("qemu-aarch64", "-E", "LD_TRACE_LOADED_OBJECTS=1", root / program).split()
            libraries = [word[1:] for word in loaded if word.startswith("/")]
            self.assertTrue(libraries)
            self.assertEqual([path for path in libraries if not (root / path).exists()], [])
        version = subprocess.check_output(
            ["qemu-aarch64", "-L", root, root / "usr/bin/scrimplb", "--version"], text=True)
        self.assertEqual(version, scrimplb("--version").stdout)


if __name__ == "__main__":
    unittest.main()
