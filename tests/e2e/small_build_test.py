"""The packages build from a clone on a machine with 1 GB of memory and no swap. The rest of such a
machine's system uses about 200 MB."""

import os
import pathlib
import tempfile
import unittest

from harness.memory_group import MemoryGroup
from harness.process import ROOT, run

MEGABYTES = 800
BUILD_SECONDS = 3600


@unittest.skipUnless(os.geteuid() == 0, "needs root, or sudo without a password")
class SmallMachine(unittest.TestCase):
    def test_builds_the_packages(self):
        group = MemoryGroup(MEGABYTES)
        self.assertTrue(group.path, group.why_none)
        self.addCleanup(group.remove)
        for name, value in (("memory.swap.max", "0"), ("memory.swappiness", "0")):
            if (group.path / name).exists():
                (group.path / name).write_text(value)
        # /tmp may be in memory, where the build's files would count against the limit.
        clone = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(dir="/var/tmp")))
        run("git", "clone", "--quiet", ROOT, clone)
        run("sh", "-c", 'echo $$ >"$0/cgroup.procs" && exec ./dev package', group.path, cwd=clone,
            seconds=BUILD_SECONDS, env={**os.environ, "CCACHE_DISABLE": "1", "HOME": str(clone)})
        self.assertEqual(group.killed(), 0)
        self.assertEqual(len(list(clone.glob("build/package/scrimplb_*.deb"))), 1)
