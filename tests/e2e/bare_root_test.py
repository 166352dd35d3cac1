"""The demo on a machine with nothing but what `./dev setup demo` installs there, and the programs
that were built here. A developer's machine hides what the list of packages lacks."""

import json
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
ANY_TIME = 100
"""Goals of time are not this test's: the machine may be busy."""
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
    built = root.file(f"{PLACE}/build/release")
    built.mkdir(parents=True)
    shutil.copy(SCRIMPLB, built)


class Demo(unittest.TestCase):
    def test_plays_the_whole_story_without_a_failed_request(self):
        folder = tempfile.mkdtemp(prefix="scrimp-bare-")
        enter_namespace(folder)
        root = Root(folder, MADE)
        bring_in(root)
        done = subprocess.run(
            root.command("python3", f"{PLACE}/demo/demo.py", "--once", "--repeat=1",
                         "--format=json", f"--allowance={ANY_TIME}"),
            env={"PATH": "/usr/sbin:/usr/bin:/sbin:/bin"}, stdin=subprocess.DEVNULL,
            capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stderr + done.stdout)
        rows = json.loads(done.stdout)
        self.assertEqual([row["step"] for row in rows if not row["samples"]], [])
        self.assertIn("nodes that did not exit with 0", rows[-1]["step"], "the story's end")
        under_load = [row for row in rows if "requests failed" in row["step"]]
        self.assertTrue(all(row["of"] > 0 for row in under_load), under_load)
        self.assertEqual([row for row in under_load if row["max"] > 0], [])


if __name__ == "__main__":
    unittest.main()
