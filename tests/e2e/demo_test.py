"""README's first command, after its build."""

import os
import re
import signal
import subprocess
import sys
import tempfile
import unittest
import urllib.request

from harness.process import ROOT, Process, run
from harness.proxy import read
from harness.wait import wait_until

DEMO = [sys.executable, "-B", "-m", "demo"]


class Demo(unittest.TestCase):
    def test_one_round_shows_backends_that_come_and_go_and_loses_no_request(self):
        output = run(*DEMO, "--once", cwd=ROOT, stderr=subprocess.STDOUT)
        self.assertEqual(re.findall(r"Responses from ([a-z, ]+)\. +0 of [1-9]", output), [
            "one, two", "one, two, three", "one, three", "one, two, three", "one, two"])

    def test_the_printed_addresses_work_and_ctrl_c_leaves_nothing_behind(self):
        log = self.enterContext(tempfile.NamedTemporaryFile()).name
        # A shell's background job inherits an ignored SIGINT, unlike a command at a terminal.
        demo = Process(["env", "--default-signal=INT", *DEMO], log, cwd=ROOT)
        self.addCleanup(demo.stop)
        wait_until(lambda: "Responses from" in read(log), 60, "the demo runs")
        curl = re.search(r"curl .*", read(log))[0].split()
        self.assertRegex(run(*curl, "--noproxy", "*", "--include"), r"(?i)x-backend: (one|two)")
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with direct.open(re.search(r"Dashboard: +(\S+)", read(log))[1]) as dashboard:
            self.assertIn(b"<title>", dashboard.read())
        demo.signal(signal.SIGINT)
        self.assertEqual(demo.wait(60), 0, read(log))
        self.assertFalse(os.path.exists(os.path.dirname(curl[2])))
