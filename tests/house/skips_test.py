"""scripts/skips.py finds each way in which a test can be skipped."""

import pathlib
import subprocess
import sys
import tempfile
import unittest

SCRIPT = pathlib.Path(__file__).resolve().parents[2] / "scripts" / "skips.py"

SUITE = '''
import unittest

class Parts(unittest.TestCase):
    @unittest.skip("caddy lacks udp")
    def test_decorated(self):
        """With a description."""

    def test_noisy(self):
        print("some output", flush=True)
        self.skipTest("the browser's driver is missing")

    def test_in_part(self):
        with self.subTest():
            self.skipTest("one part")

class Whole(Parts):
    @classmethod
    def setUpClass(cls):
        raise unittest.SkipTest("no container runs")
'''


class Skips(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def python(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([sys.executable, *arguments], cwd=self.folder, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)

    def report(self, output: str, *options: str) -> subprocess.CompletedProcess[str]:
        (self.folder / "log").write_text(f"1/1 Test: some\n{output}")
        return self.python(str(SCRIPT), *options, "log")

    def test_lists_every_skip_of_a_python_suite(self) -> None:
        (self.folder / "suite.py").write_text(SUITE)
        done = self.report(self.python("-m", "unittest", "-v", "suite").stdout)
        self.assertEqual((done.returncode, done.stdout.splitlines()), (0, [
            "Skipped:",
            "  caddy lacks udp (1 in some)",
            "  NOT EXPECTED: no container runs (1 in some)",
            "  NOT EXPECTED: one part (1 in some)",
            "  NOT EXPECTED: the browser's driver is missing (1 in some)"]))

    def test_only_an_unexpected_reason_fails_a_strict_run(self) -> None:
        for reason, status in (("root may read everything", 0), ("no ::1", 1), ("", 1)):
            done = self.report(f"a_test.cc:71: Skipped\n{reason}\n", "--strict")
            self.assertEqual(done.returncode, status, done.stdout)
