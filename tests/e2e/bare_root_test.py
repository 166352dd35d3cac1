"""The demo on a machine with nothing but what `./dev setup demo` installs there, and the programs
that were built here. A developer's machine hides what the list of packages lacks."""

import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

from harness.node import SCRIMPLB
from harness.process import ROOT
from harness.root import Root, enter_namespace, run

MADE = pathlib.Path(ROOT, "build", "bare-root")
PLACE = "/scrimplb"


def setUpModule():
    if os.geteuid() != 0:
        raise unittest.SkipTest("needs root, or sudo without a password")
    if not MADE.exists():
        unittest.addModuleCleanup(shutil.rmtree, MADE, ignore_errors=True)
        run(f"{ROOT}/scripts/bare_root.sh", "--setup=demo", MADE)


def bring_in(root):
    """What a clone has after its build, as far as the demo may need it."""
    for folder in ("demo", "packaging/systemd", "tests/e2e"):
        shutil.copytree(f"{ROOT}/{folder}", root.file(f"{PLACE}/{folder}"))
    built = root.file(f"{PLACE}/build/quick")
    built.mkdir(parents=True)
    for program in (SCRIMPLB, f"{SCRIMPLB}-fetch"):
        shutil.copy(program, built)


class Demo(unittest.TestCase):
    def test_shows_backends_that_come_and_go_without_a_failed_request(self):
        folder = tempfile.mkdtemp(prefix="scrimp-bare-")
        enter_namespace(folder)
        root = Root(folder, MADE)
        bring_in(root)
        done = subprocess.run(
            root.command("env", f"--chdir={PLACE}", "python3", "-m", "demo", "--once"),
            env={"PATH": "/usr/sbin:/usr/bin:/sbin:/bin",
                 "SCRIMPLB": f"{PLACE}/build/quick/scrimplb"},
            stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stderr + done.stdout)
        self.assertRegex(done.stdout, r"shuts down.* 0 of [1-9]\d+ requests failed")


if __name__ == "__main__":
    unittest.main()
