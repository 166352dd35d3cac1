"""What `scrimplb status` says at a glance of a real cluster: which sites are up, which machines are
offline, and what to do; and how the verbs help those who mistype."""

import os
import subprocess
import unittest

from harness.case import WEB, ClusterCase
from harness.node import SCRIMPLB, scrimplb
from harness.wait import wait_until

LINES = 10
"""So many lines of a status are read at a glance."""
MACHINE_GONE = 60
WELL, FAILED, MISUSED, DEGRADED = 0, 1, 2, 3


class Glance(ClusterCase):
    def ask(self, *words, node=None):
        node = node or self.cluster.balancer
        return scrimplb(*words, "--config-file", node.config_path)

    def wait_told(self, status, *words, node=None):
        """Until the first lines of the status have all of the words."""
        said = None

        def is_told():
            nonlocal said
            said = self.ask("status", node=node)
            first = "\n".join(said.stdout.splitlines()[:LINES])
            return said.returncode == status and all(word in first for word in words)
        try:
            wait_until(is_told, MACHINE_GONE, f"status {status} with {words}")
        except AssertionError:
            self.fail(f"not {status} with {words}: {said.returncode}\n{said.stdout}{said.stderr}")

    def test_a_machine_that_dies_stays_until_it_is_back_or_given_up(self):
        b1, b2 = self.start("b1", "b2")
        lone = self.cluster.add_backend("b3", "blog", ["xn--mnchen-3ya.scrimp.test"]).start()
        self.cluster.wait_routed(b1, b2, lone)
        self.wait_told(WELL, "2 of 2 sites up\n\n", "münchen.scrimp.test")

        lone.kill()
        b2.kill()
        self.wait_told(DEGRADED, "1 of 2 sites up; 2 machines offline",
                       "offline       b3 ", "scrimplb force-leave b3",
                       "down          münchen.scrimp.test  [machine-offline]", "offline       b2 ",
                       f"up            {WEB}")
        self.assertIn("offline", self.ask("members").stdout)
        self.assertIn("b3 is offline", self.ask("explain", "münchen.scrimp.test").stdout)

        balancer = self.cluster.balancer
        balancer.stop()
        balancer.start()
        self.wait_told(DEGRADED, "1 of 2 sites up; 2 machines offline", "b3 is offline")

        b2.start()
        self.wait_told(DEGRADED, "1 of 2 sites up; 1 machine offline")
        given_up = self.ask("force-leave", "b3")
        self.assertEqual(given_up.returncode, WELL, given_up.stderr)
        self.wait_told(WELL, "1 of 1 site up\n")
        b2.stop()
        self.cluster.wait_out(b2)
        self.wait_told(WELL, "1 of 1 site up\n")

    def test_planned_is_not_broken_and_broken_is_not_well(self):
        b1, b2 = self.start("b1", "b2")
        self.ask("maintenance", "on", "--reason", "new disk", node=b2.node)
        self.wait_told(WELL, "1 of 1 site up", "web on b2 is in maintenance: new disk")
        self.ask("maint", "on", "--reason", "new rack", node=b1.node)
        self.wait_told(WELL, "0 of 1 site up, 1 in maintenance", f"maintenance   {WEB}", "new rack")
        self.ask("maintenance", "off", node=b1.node)
        self.ask("maint", "off", node=b2.node)
        self.cluster.wait_routed(b1, b2)

        b2.server.kill()
        b2.node.config["backend-config"]["applications"][0]["health-check"] = {
            "type": "tcp", "interval": "500ms"}
        b2.node.write_config()
        b2.node.reload()
        self.wait_told(DEGRADED, "1 of 1 site up, 1 of them degraded",
                       "[app-not-listening]", "web on b2", "port " + b2.upstream.rpartition(":")[2],
                       "Start the application")
        self.wait_told(DEGRADED, "0 of 1 site up", "[app-not-listening]", "web on this machine",
                       "Start the application", node=b2.node)

    def test_verbs_help_those_who_ask(self):
        b1, = self.start("b1")
        self.assertEqual(self.ask("weight", "web", node=b1.node).stdout, "100\n")
        self.ask("weight", "web", "30", node=b1.node)
        self.assertEqual(self.ask("weight", "web", node=b1.node).stdout,
                         "30 (by hand; the configuration says 100)\n")
        self.assertIn("starts as", self.ask("events", "--since", "1h").stdout)
        self.assertIn("such as 10m", self.ask("events", "--since", "soon").stderr)
        self.assertEqual(self.ask("drain", "web", "--wait", node=b1.node).returncode, WELL)
        self.assertEqual(self.ask("undrain", "web", node=b1.node).returncode, WELL)
        self.wait_told(WELL, "1 of 1 site up\n")

        for words, meant in ((["statsu"], "status"), (["config", "histroy"], "history")):
            said = scrimplb(*words)
            self.assertEqual(said.returncode, MISUSED)
            self.assertIn(f"Did you mean '{meant}'?", said.stderr)
        alone = subprocess.run([SCRIMPLB], cwd=self.cluster.directory, capture_output=True,
                               text=True, check=False, env={"PATH": os.environ["PATH"]})
        self.assertEqual(alone.returncode, MISUSED)
        self.assertIn("there is no ./scrimp.json: ", alone.stderr)

        with subprocess.Popen([SCRIMPLB, "status", "--watch", "--config-file",
                               self.cluster.balancer.config_path],
                              stdout=subprocess.PIPE, text=True) as watching:
            self.assertEqual(watching.stdout.readline(), "1 of 1 site up\n")
            b1.kill()
            wait_until(lambda: watching.stdout.readline().startswith("0 of 1 site up"),
                       MACHINE_GONE, "the change is shown")
            watching.terminate()


if __name__ == "__main__":
    unittest.main()
