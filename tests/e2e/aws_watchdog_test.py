"""Runs the AWS module's watchdog on a virtual clock, with a real node and the real jq. Scripts
stand in for the AWS CLI, curl and systemctl."""

import os
import pathlib
import shutil
import socket
import unittest

from harness import socket_client
from harness.node import SCRIMPLB, application, scrimplb
from harness.process import ROOT, try_run
from harness.swarm import Swarm
from harness.wait import wait_until

BOOT = pathlib.Path(ROOT, "deploy/aws/boot")
# Each of the 15 rounds takes two minutes, so a run lasts three times replace_after_seconds.
VIRTUAL_CLOCK = """
export MINUTE=0
sleep() { ((MINUTE += 2, MINUTE <= 30)); }
cut() { echo $((MINUTE * 60)); }
. ./watchdog.sh
"""


class Watchdog(unittest.TestCase):
    def setUp(self) -> None:
        swarm = self.enterContext(Swarm(0, 1))
        self.node, = swarm.backends
        self.listener = self.enterContext(socket.create_server((self.node.address, 0)))
        self.node.config["backend-config"]["applications"] = [
            application("web", 443, self.listener.getsockname()[1])]
        self.folder = pathlib.Path(shutil.copytree(BOOT, f"{swarm.directory}/boot"))
        (self.folder / "settings").write_text(
            "region=test release_url=test replace_after_seconds=600")
        self.real_command = f'"{SCRIMPLB}" "$@" --socket {self.node.admin_socket}'

    def start_node(self, is_healthy: bool) -> None:
        if not is_healthy:
            self.listener.close()
        self.node.start()
        wait_until(lambda: is_healthy == ("healthy" == socket_client.ask(
            self.node, "/v1/applications").json["applications"][0]["state"]), 60, "the node runs")

    def replaced_at(self, **scripts: str) -> int | None:
        """Returns the minute of the first replacement request. `scripts` replace programs."""
        stand_ins = {"scrimplb": self.real_command, "systemctl": "echo active", "curl": "",
                     "cat": "echo i-1", "aws": '[ $1 != autoscaling ] || echo "request $MINUTE"'}
        for name, script in (stand_ins | scripts).items():
            (self.folder / name).write_text(f"#!/bin/sh\n{script}\n")
            (self.folder / name).chmod(0o755)
        done = try_run("bash", "-c", VIRTUAL_CLOCK, cwd=self.folder,
                       env={"PATH": f"{self.folder}:{os.environ['PATH']}"})
        self.assertEqual(done.returncode, 0, done.stderr)
        self.output = done.stdout + done.stderr
        requests = done.stdout.partition("\nrequest ")[2]
        return int(requests.split()[0]) if requests else None

    def test_it_is_silent_about_health_drains_and_maintenance(self) -> None:
        self.start_node(is_healthy=True)
        for words in (["members"], ["drain"], ["maintenance", "on"]):
            scrimplb(*words, "--socket", self.node.admin_socket).check_returncode()
            self.assertIsNone(self.replaced_at())
            self.assertEqual(self.output, "")

    def test_a_broken_application_is_replaced_if_a_successor_can_be_installed(self) -> None:
        self.start_node(is_healthy=False)
        self.assertEqual(self.replaced_at(), 10)
        self.assertIsNone(self.replaced_at(curl="exit 7"))

    def test_an_installation_that_never_finishes_is_replaced(self) -> None:
        self.node.config["backend-config"]["applications"] = []
        self.node.start()
        wait_until(lambda: socket_client.ask(self.node, "/v1/status"), 60, "the node runs")
        self.assertEqual(self.replaced_at(), 10)

    def test_a_check_that_cannot_run_is_logged_and_does_not_count(self) -> None:
        self.start_node(is_healthy=True)
        for scripts, error in (({"scrimplb": f"{self.real_command} --json"}, "--json"),
                               ({"scrimplb": "echo '{}'"}, "jq: error"),
                               ({"scrimplb": ""}, "could not run"),
                               ({"scrimplb": "exit 124", "systemctl": "exit 1"}, "could not run"),
                               ({"jq": "missing-jq"}, "not found")):
            self.assertIsNone(self.replaced_at(**scripts), scripts)
            self.assertIn(error, self.output)

    def test_a_check_that_sometimes_cannot_run_only_pauses_the_timer(self) -> None:
        self.start_node(is_healthy=False)
        self.assertEqual(
            self.replaced_at(scrimplb=f"[ $((MINUTE % 4)) = 0 ] && {self.real_command}"), 20)

    def test_a_node_that_cannot_start_is_replaced_and_a_stopped_node_is_kept(self) -> None:
        for state, minute in (("failed", 10), ("activating", 10), ("inactive", None)):
            self.assertEqual(self.replaced_at(systemctl=f"echo {state}"), minute, state)

    def test_no_boot_script_discards_error_output(self) -> None:
        for script in BOOT.iterdir():
            self.assertNotRegex(script.read_text(), r"(2>|&>|>&) */dev/null|/dev/null +2>&1|2>&-")


if __name__ == "__main__":
    unittest.main()
