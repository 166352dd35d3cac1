"""The cache with a second balancer, with a standby, a rollback, and after restarts or a restore."""

import pathlib
import shutil
import time
import unittest

from harness.case import WEB
from harness.fleet import FAILED, PATIENCE, FleetCase, site
from harness.node import scrimplb
from harness.proxy import read
from harness.wait import wait_until


def source_of(balancer):
    return balancer.get(path="/page").headers.get("x-cache-status")


class CachedCluster(FleetCase):
    def serve(self, *balancers):
        backend = self.backend("b1", site(cache_lifetime="1h"))
        self.wait_together()
        for each in balancers:
            each.wait_answered_by(backend)
            self.assertEqual([source_of(each), source_of(each)], ["MISS", "HIT"])
        return backend

    def test_purge_empties_every_balancer_or_fails(self):
        first, second = self.balancer(), self.balancer("lb2")
        backend = self.serve(first, second)
        for node in (backend, first):
            node.must("purge", WEB)
            self.assertEqual([source_of(first), source_of(second)], ["MISS", "MISS"])
        second.stop()
        wait_until(lambda: "lb2" not in backend.members(), PATIENCE, "lb2 has left")
        self.assertIn("lb2 does not respond", backend.must("purge", WEB, status=FAILED))
        self.assertEqual([source_of(first), source_of(second)], ["MISS", "HIT"])
        second.start()
        self.wait_together()
        backend.must("purge", WEB)
        self.assertEqual(source_of(second), "MISS")
        second.crash()
        backend.wait_offline("lb2")
        self.assertIn("scrimplb force-leave lb2", backend.must("purge", WEB, status=FAILED))
        backend.must("force-leave", "lb2")
        backend.must("purge", WEB)

    def test_a_balancer_that_missed_a_deployment_loses_its_copies(self):
        first, second = self.balancer(), self.balancer("lb2")
        backend = self.serve(first, second)

        def deploy():
            return scrimplb("deploy", WEB, "--socket", backend.node.admin_socket, "--", "true",
                            seconds=2 * PATIENCE)

        quiet = deploy()
        self.assertEqual((quiet.returncode, "warning" in quiet.stderr), (0, False), quiet.stderr)
        wait_until(lambda: source_of(second) == "HIT", PATIENCE, "lb2 has a copy")
        second.stop()
        second.proxy.stop()
        time.sleep(31)  # A drain waits this long for a balancer that has left.
        warned = deploy()
        self.assertEqual(warned.returncode, 0, warned.stderr)
        self.assertIn("lb2 is offline, and may have cached copies of web.", warned.stderr)
        second.start_proxy()
        second.start()
        self.wait_together()
        wait_until(lambda: source_of(second) == "MISS", PATIENCE, "lb2 has emptied its cache")
        second.wait_for_old_workers()
        source_of(second)
        time.sleep(3)  # A repeated purge would follow within a second.
        self.assertEqual(source_of(second), "HIT")

    def test_a_standby_and_its_primary_do_not_share_their_copies(self):
        balancer = self.balancer(failback_delay="0s")
        primary = self.serve(balancer)
        standby = self.backend("b2", site(cache_lifetime="1h", standby=True, shared_data=True))
        wait_until(lambda: balancer.upstreams().get("b2", {}).get("state") == "healthy", PATIENCE,
                   "the standby is ready")
        self.assertEqual(source_of(balancer), "HIT")
        for change, serving in ((primary.server.stop, standby), (primary.server.start, primary)):
            change()
            wait_until(lambda name=serving.name: balancer.get(path="/page").backend == name,
                       PATIENCE, f"{serving.name} serves the page")
            balancer.wait_for_old_workers()
            self.assertEqual(balancer.get(path="/page").backend, serving.name)
            self.assertEqual(source_of(balancer), "HIT")

    def test_a_rollback_does_not_bring_back_purged_copies(self):
        balancer = self.balancer()
        backend = self.serve(balancer)
        generation = balancer.status()["rollout"]["generation"]
        balancer.must("config", "rollback", generation)
        self.assertEqual(source_of(balancer), "HIT")
        self.assertIn("scrimplb config unpin", backend.must("purge", WEB, status=FAILED))
        balancer.must("config", "unpin")
        backend.must("purge", WEB)
        self.assertEqual([source_of(balancer), source_of(balancer)], ["MISS", "HIT"])
        for words in (("rollback", generation), ("unpin",)):
            balancer.must("config", *words)
            self.assertEqual([source_of(balancer), source_of(balancer)], ["MISS", "HIT"], words)

    def test_a_long_lifetime_ends_with_a_restart_of_the_application_but_not_of_a_node(self):
        balancer = self.balancer()
        backend = self.serve(balancer)

        def wait_state(state):
            wait_until(lambda: balancer.upstreams().get("b1", {}).get("state") == state, PATIENCE,
                       f"b1 is {state}")

        backend.node.stop(PATIENCE)
        wait_state(None)
        backend.start()
        wait_state("healthy")
        backend.must("reload")
        self.assertEqual(source_of(balancer), "HIT")
        backend.server.stop()
        wait_state("unhealthy")
        self.assertEqual(source_of(balancer), "HIT")
        backend.start_server()
        wait_until(lambda: source_of(balancer) == "MISS", PATIENCE, "the cache is emptied")

    def test_a_restored_state_does_not_bring_back_purged_copies(self):
        balancer = self.balancer()
        backend = self.serve(balancer)
        state, backup = balancer.config["state-dir"], pathlib.Path(self.directory, "backup")
        balancer.stop()
        shutil.copytree(state, backup)
        time.sleep(7)  # A file counts as restored if it is over five seconds newer than its text.
        for is_restored in (False, True):
            if is_restored:
                shutil.copytree(backup, state, dirs_exist_ok=True)
            balancer.start()
            self.wait_together()
            balancer.wait_answered_by(backend)
            backend.must("reload")
            self.assertEqual(source_of(balancer), "MISS" if is_restored else "HIT")
            backend.must("purge", WEB)
            balancer.stop()


class HungApplication(FleetCase):
    def test_visitors_get_copies_until_it_recovers(self):
        balancer = self.balancer()
        application = site(cache_lifetime="1s")
        del application["health-check"]
        backend = self.backend("b1", application)
        balancer.wait_answered_by(backend)
        self.assertEqual(source_of(balancer), "MISS")

        def is_failing():
            """Only a failing site has an origin with short timeouts."""
            return "x.*;" in read(balancer.proxy.target)

        wait_until(lambda: backend.server.visits, 2 * PATIENCE, "the balancer has visited the site")
        backend.server.is_frozen = True
        wait_until(is_failing, 4 * PATIENCE, "the site is failing", every=0.2)
        wait_until(lambda: balancer.status()["rollout"]["phase"] == "idle", PATIENCE, "no rollout")
        balancer.wait_for_old_workers()
        self.assertEqual(source_of(balancer), "STALE")
        backend.server.thaw()
        wait_until(lambda: not is_failing(), PATIENCE, "the site has recovered")
        self.assertEqual(source_of(balancer), "EXPIRED")


if __name__ == "__main__":
    unittest.main()
