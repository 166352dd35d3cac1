"""What the scripts of ./dev decide before they install or build anything."""

import os
import pathlib
import re
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]


def shell(script):
    """With the functions of ./dev, which print the packages that they would install."""
    prelude = """set -euo pipefail; . scripts/setup.sh; . scripts/build.sh; unset SCRIMP_ENGINE
        install_missing() { echo "$@"; }; nproc() { echo 8; }"""
    return subprocess.run(["bash", "-c", f"{prelude}\n{script}"], cwd=ROOT, capture_output=True,
                          text=True, check=True)


class Jobs(unittest.TestCase):
    def setUp(self):
        self.checkout = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def with_memory(self, megabytes, preset="release", command="build_jobs"):
        return shell(f"cd {self.checkout}; available_megabytes() {{ echo {megabytes}; }}\n"
                     f"{command} {preset}")

    def test_batches_are_large_only_with_enough_memory_and_never_in_the_quick_build(self):
        configure = 'cmake() { echo "$@" >&3; }; clang++-19() { :; }; 3>&1 configure'
        for ci, megabytes, preset, factors in (
                ("", 24_000, "release", ["4"]), ("", 64_000, "dev", ["4"]),
                ("", 23_000, "release", ["1"]), ("true", 64_000, "quick", []),
                ("true", 48_000, "dev", ["20"]), ("true", 47_000, "dev", ["4"])):
            options = self.with_memory(megabytes, preset, f"CI={ci}; {configure}").stdout
            self.assertEqual(re.findall(r"-DSCRIMP_BATCH_FACTOR=(\d+)", options), factors, options)

    def test_are_fewer_in_a_build_with_large_batches(self):
        folder = self.checkout / "build/release"
        folder.mkdir(parents=True)
        for factor, jobs in ((4, 4), (20, 2)):
            (folder / "CMakeCache.txt").write_text(f"SCRIMP_BATCH_FACTOR:STRING={factor}\n")
            self.assertEqual(self.with_memory(13_000).stdout, f"{jobs}\n")

    def test_are_limited_by_processors_and_by_memory(self):
        for megabytes, preset, jobs in ((64_000, "dev", 8), (3_900, "dev", 2), (1_900, "dev", 1),
                                        (1_900, "quick", 2), (750, "release", 1)):
            done = self.with_memory(megabytes, preset)
            self.assertEqual((done.stdout, done.stderr), (f"{jobs}\n", ""))

    def test_too_little_memory_is_reported_with_a_remedy(self):
        done = self.with_memory(400)
        self.assertEqual(done.stdout, "1\n")
        self.assertRegex(done.stderr, r"400 MB are available.*\./dev package --arch")

    def test_the_available_memory_is_no_more_than_the_machine_has(self):
        total = int(re.search(r"MemTotal: +(\d+)", pathlib.Path("/proc/meminfo").read_text())[1])
        self.assertIn(int(shell("available_megabytes").stdout), range(1, total // 1024 + 1))


class PrecompiledHeaders(unittest.TestCase):
    def test_are_removed_only_after_a_package_has_replaced_one_of_their_files(self):
        checkout = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        system_header = checkout / "errno.h"
        precompiled = checkout / "build/quick/CMakeFiles/headers.dir/all.pch"
        precompiled.parent.mkdir(parents=True)
        system_header.touch()
        precompiled.touch()
        installed = system_header.stat().st_ctime
        for built, is_kept in ((installed + 10, True), (installed - 10, False)):
            os.utime(precompiled, (built, built))
            os.utime(system_header, (1, 1))
            shell(f"cd {checkout}; ninja() {{ echo all.pch:; echo '    {system_header}'; }}\n"
                  "remove_stale_headers quick")
            self.assertEqual(precompiled.exists(), is_kept)


class Packages(unittest.TestCase):
    def test_a_suite_gets_only_what_it_uses(self):
        for script, needed, unneeded in (
                ("setup unit", "libgtest-dev", "nginx"),
                ("setup demo", "clang-19", "g++"),
                ("setup image", "clang-19", "g++"),
                ("setup main-test", "nginx", "caddy"),
                ("setup test", "chromium", "radosgw"),
                ("setup_suite tests/e2e/headers_test.py", "nginx", "haproxy"),
                ("SCRIMP_ENGINE=caddy; setup_suite tests/e2e/headers_test.py", "caddy", "chromium"),
                ("setup_suite tests/e2e/s3_test.py", "radosgw", "chromium")):
            packages = shell(script).stdout.split()
            self.assertIn(needed, packages, script)
            self.assertNotIn(unneeded, packages, script)


class Fresh(unittest.TestCase):
    def test_the_manual_contains_every_command_that_the_scripts_look_up(self):
        scripts = "".join(path.read_text() for path in ROOT.glob("scripts/fresh*.sh"))
        functions = "".join(re.findall(r"^(?:manual_command|of_page)\(\) \{\n.*?^\}\n", scripts,
                                       re.M | re.S))
        lookups = re.findall(r"(?:\$\(manual_command|type_on \S+) ('[^']+'(?: \S+\.md)?)", scripts)
        self.assertGreater(len(lookups), 5)
        for call in (*(f"manual_command {each}" for each in lookups),
                     *(f"of_page {proxy} 'apt install'" for proxy in ("haproxy", "caddy"))):
            with self.subTest(call):
                self.assertTrue(shell(f"{functions}here=scripts; {call}").stdout.strip())


if __name__ == "__main__":
    unittest.main()
