"""A balancer whose disk stands still: fsync does not return. It stays a member and answers, and
nginx loads nothing that is not on disk."""

import concurrent.futures
import contextlib
import os
import shutil
import subprocess
import threading
import time
import unittest
from unittest import mock

from harness.activator import Activator
from harness.case import ClusterCase
from harness.cluster import Cluster
from harness.history import History, accusations
from harness.hung_file import HungFile
from harness.network import free_port
from harness.node import scrimplb
from harness.packaged import DAEMON, Packaged, add_helper, with_packaged_workers
from harness.socket_client import ask
from harness.wait import wait_until

SOURCE = os.path.join(os.path.dirname(os.path.abspath(__file__)), "harness", "hung_disk.c")
COMPILER = shutil.which("cc") or shutil.which("gcc") or shutil.which("clang-19")
HANG = 10
"""Seconds: longer than it takes to declare a node dead that does not answer."""


class HungFiles(ClusterCase):
    """Files that cannot be opened: the node is a member and answers all the time."""

    def hold(self, path, node, act):
        """Nobody can open `path` for a while, and `act` makes the node try."""
        observer = self.cluster.add_backend("observer").start()
        self.cluster.wait_members(["balancer", "one", "observer"], observer.node)
        history, began = History(observer.node), time.time()
        with HungFile(path):
            act()
            while time.time() < began + HANG:
                self.assertEqual(ask(node, "/v1/status").status, 200)
                time.sleep(0.1)
        self.assertEqual(accusations([history], {node.name}, began), [])

    def test_a_configuration_is_read_when_the_disk_answers(self):
        one, = self.start("one")
        path = one.node.config_path
        read = len(one.node.log_lines(path, "was read again"))
        self.hold(path, one.node, one.node.reload)
        wait_until(lambda: len(one.node.log_lines(path, "was read again")) > read, 20,
                   "the configuration is read")

    def test_a_token_is_read_when_the_disk_answers(self):
        one = self.cluster.add_backend("one")
        address = one.node.address
        one.node.config["admin-listen"] = f"{address}:{free_port(address)}"
        self.cluster.start_balancer()
        one.start()
        self.cluster.wait_routed(one)
        token = os.path.join(one.node.config["state-dir"], "admin-token")
        self.hold(token, one.node, one.node.reload)

    def test_a_check_whose_program_does_not_start_is_a_failed_one(self):
        program = os.path.join(self.cluster.directory, "check")
        with open(program, "w", encoding="ascii") as file:
            file.write("#!/bin/sh\nexit 0\n")
        os.chmod(program, 0o700)
        one = self.cluster.add_backend("one")
        one.node.config["backend-config"]["applications"][0]["health-check"] = {
            "type": "exec", "command": [program], "interval": "1s", "fall": 1, "rise": 1}
        self.cluster.start_balancer()
        one.start()
        self.cluster.wait_routed(one)

        def found():
            return ask(one.node, "/v1/applications").json["applications"][0]["check"].get("found")
        self.hold(program, one.node, lambda: wait_until(
            lambda: "does not start" in found(), 10, "the check tells why"))
        wait_until(lambda: found() == "well", 20, "the check is made again")

    def test_an_earlier_configuration_is_shown_when_the_disk_answers(self):
        self.start("one")
        balancer = self.cluster.balancer
        generation = ask(balancer, "/v1/config/history").json["generations"][0]["generation"]
        kept = os.path.join(balancer.config["state-dir"], "history", generation + ".conf")
        diff = "/v1/config/diff?from=" + generation
        self.hold(kept, balancer, lambda: threading.Thread(
            target=ask, args=(balancer, diff), daemon=True).start())
        self.assertEqual(ask(balancer, diff).status, 200)


@unittest.skipUnless(COMPILER, "no C compiler")
class HungDiskCase(ClusterCase):
    def setUp(self):
        super().setUp()
        self.switch = os.path.join(self.cluster.directory, "disk-hangs")
        self.addCleanup(self.mend)
        library = os.path.join(self.cluster.directory, "hung_disk.so")
        subprocess.run([COMPILER, "-shared", "-fPIC", "-o", library, SOURCE], check=True)
        self.preload = {"LD_PRELOAD": library, "SCRIMP_DISK_HANGS": self.switch}
        start = self.cluster.balancer.start
        self.cluster.balancer.start = lambda: start(**self.preload)

    def hang(self):
        with open(self.switch, "wb"):
            pass

    def mend(self):
        if os.path.exists(self.switch):
            os.remove(self.switch)


class HungDisk(HungDiskCase):
    def complains(self):
        """Whether the balancer's status, which it tells at any time, has a word on the disk."""
        answer = ask(self.cluster.balancer, "/v1/status")
        self.assertEqual(answer.status, 200)
        return any(problem["code"] == "disk-failing" for problem in answer.json["problems"])

    def test_it_is_a_member_and_answers_and_follows_when_the_disk_does(self):
        first, second = self.start("b1", "b2")
        history = History(first.node)
        reloads, began = self.cluster.nginx.reloads(), time.time()
        self.hang()
        second.kill()
        wait_until(self.complains, 30, "status tells of the disk")
        while time.time() < began + HANG:
            self.assertTrue(self.complains())
            time.sleep(0.1)
        self.assertEqual(accusations([history], {"balancer"}, began), [])
        self.assertEqual(self.cluster.nginx.reloads(), reloads)
        self.mend()
        self.cluster.wait_out(second)
        wait_until(lambda: not self.complains(), 10, "the disk answers")

    def test_it_ends_when_what_it_knows_is_on_disk(self):
        self.start("b1")
        balancer = self.cluster.balancer
        self.hang()
        self.cluster.add_backend("b2").start()
        self.cluster.wait_members(["b1", "b2", "balancer"])
        balancer.terminate()
        balancer.wait_log("this node has left the cluster")
        self.assertTrue(balancer.alive)
        self.mend()
        self.assertEqual(balancer.wait(), 0)
        with open(os.path.join(balancer.config["state-dir"], "balancer.members.json"),
                  encoding="utf-8") as members:
            self.assertIn('"b2"', members.read())


@unittest.skipUnless(os.geteuid() == 0, "takes another user's rights, and the helper has root's")
class Rollback(HungDiskCase):
    def make_cluster(self):
        return with_packaged_workers(Cluster())

    def generations(self):
        """Maps each generation, newest first, to whether it is pinned."""
        rows = ask(self.cluster.balancer, "/v1/config/history").json["generations"]
        return {row["generation"]: row["pinned"] for row in rows}

    def newest(self):
        return next(iter(self.generations()))

    def config(self, *words):
        return scrimplb("config", *words, "--socket", self.cluster.balancer.admin_socket,
                        seconds=60)

    def test_a_rollback_that_waits_for_the_disk_does_not_undo_an_unpin(self):
        cluster, balancer = self.cluster, self.cluster.balancer
        helper = add_helper(cluster)
        with contextlib.ExitStack() as first_run:
            first_run.callback(Packaged(cluster, helper).stop)
            one = cluster.add_backend("one").start()
            cluster.wait_routed(one)
            cluster.wait_quiet()
            outdated = self.newest()
        os.unlink(helper.path)

        # With this setting, a rollback must render and write the first generation again.
        balancer.config["load-balancer-config"]["trusted-proxies"] = ["192.0.2.0/24"]
        balancer.write_config()
        helper = Activator(cluster.directory, balancer.config_path, DAEMON)
        with mock.patch.dict(os.environ, self.preload):
            self.addCleanup(Packaged(cluster, helper).stop)
        self.addCleanup(self.mend)
        cluster.wait_routed(one, cluster.add_backend("two").start())
        cluster.wait_quiet()
        current = self.newest()
        self.assertEqual(self.config("rollback", current).returncode, 0)

        self.hang()
        with concurrent.futures.ThreadPoolExecutor() as commands:
            rollback = commands.submit(self.config, "rollback", outdated)
            wait_until(lambda: self.newest() != current, 10, "the rollback is being written")
            unpin = commands.submit(self.config, "unpin")
            wait_until(lambda: not self.generations()[current], 10, "the unpin is being written")
            self.mend()
        self.assertNotIn(True, self.generations().values())
        self.assertEqual(unpin.result().returncode, 0, unpin.result().stderr)
        self.assertIn("was not restored", rollback.result().stderr)


if __name__ == "__main__":
    unittest.main()
