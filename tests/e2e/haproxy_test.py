"""HAProxy instead of nginx: what changes only who serves an application costs no reload, and nothing
that happens to a cluster costs a request.

    ./dev e2e haproxy --full     with 100 joins and 100 leaves
"""

import os
import time
import unittest

from harness.case import WEB, ClusterCase
from harness.cluster import Cluster
from harness.haproxy import Haproxy
from harness.size import size
from harness.wait import wait_until

CROWD = size("CROWD", small=6, whole=100)


class HaproxyCase(ClusterCase):
    def make_cluster(self):
        return Cluster(engine=Haproxy)

    def setUp(self):
        super().setUp()
        self.haproxy = self.cluster.nginx

    def wait_running(self, *backends, name="web"):
        wanted = sorted(backend.upstream for backend in backends)
        wait_until(lambda: self.haproxy.running(name) == wanted, 20,
                   f"haproxy serves {wanted}", every=0.01)


class Changes(HaproxyCase):
    def test_a_day_in_the_life_costs_no_request_and_no_reload_without_need(self):
        one, two = self.start("one", "two")
        self.cluster.wait_quiet()
        before = self.haproxy.reloads()
        three = self.cluster.add_backend("three")
        with self.cluster.load(WEB) as load:
            slow = self.cluster.slow_request(WEB, 2)
            three.start()
            self.wait_running(one, two, three)
            self.assertEqual(two.stop(), 0)
            self.wait_running(one, three)
            self.assertEqual(slow.response().status, 200)
            three.kill()
            self.wait_running(one)
            two.start()
            self.wait_running(one, two)
            self.assertEqual(self.haproxy.reloads(), before)
            for backend in (one, two):  # Another domain: another map, and a reload.
                config = backend.node.config["backend-config"]
                config["applications"][0]["domains"].append("www.scrimp.test")
                backend.node.stop()
                backend.node.start()
                wait_until(lambda name=backend.name: self.cluster.is_answered_by(
                    "www.scrimp.test", {name}), 20, "it answers for the new domain")
            self.wait_running(one, two)
            time.sleep(0.5)
        self.assert_none_failed(load)
        self.assertIn("three", load.report["backends"])
        self.assertGreater(self.haproxy.reloads(), before)
        self.assert_nginx_whole()

    def test_joins_and_leaves_cost_no_reload_and_a_later_reload_has_them_all(self):
        one, = self.start("one")
        self.cluster.wait_quiet()
        before = self.haproxy.reloads()
        crowd = [self.cluster.add_backend(f"crowd{i}") for i in range(CROWD)]
        with self.cluster.load(WEB) as load:
            for backend in crowd:
                backend.start()
                self.cluster.wait_routed(backend)
            self.wait_running(one, *crowd)
            for backend in crowd[CROWD // 2:]:
                self.assertEqual(backend.stop(), 0)
            self.wait_running(one, *crowd[:CROWD // 2])
            self.assertEqual(self.haproxy.reloads(), before)
            process = self.haproxy.process()
            self.haproxy.reload()
            wait_until(lambda: self.haproxy.process() != process, 10, "the operator's reload")
            self.wait_running(one, *crowd[:CROWD // 2])
            # The process before it has connections to end, and hears of no change of servers any more.
            wait_until(lambda: not os.path.exists(f"/proc/{process}"), 20, "the old process ends")
            for backend in crowd[:CROWD // 2]:  # All at once, as a host is shut down.
                backend.node.terminate()
            self.assertEqual({backend.end() for backend in crowd[:CROWD // 2]}, {0})
            self.wait_running(one)
        self.assert_none_failed(load)
        self.assertEqual(self.haproxy.reloads(), before + 1)

    def test_a_reload_that_had_read_the_text_before_a_change_does_not_undo_it(self):
        one, two = self.start("one", "two")
        with open(self.haproxy.target, encoding="utf-8") as file:
            before = file.read()
        two.stop()
        self.wait_running(one)
        after = self.haproxy.text()
        reloads = self.haproxy.reloads()
        for text in (before, after):  # What HAProxy reads, and what stands there when it has begun.
            with open(self.haproxy.target, "w", encoding="utf-8") as file:
                file.write(text)
            if text == before:
                self.haproxy.reload()
                self.wait_running(one, two)
        self.wait_running(one)
        self.assertEqual(self.haproxy.reloads(), reloads + 2)

    def test_a_socket_that_is_gone_costs_a_reload_and_no_request(self):
        one, = self.start("one")
        self.cluster.balancer.config["load-balancer-config"]["runtime-socket"] += ".gone"
        self.cluster.balancer.stop()
        self.cluster.balancer.start()
        self.cluster.balancer.wait_log("rollout unchanged")
        before = self.haproxy.reloads()
        two = self.cluster.add_backend("two")
        with self.cluster.load(WEB) as load:
            two.start()
            self.wait_running(one, two)
            time.sleep(0.5)
        self.assert_none_failed(load)
        self.assertEqual(self.haproxy.reloads(), before + 1)
        self.assertTrue(self.cluster.balancer.log_lines("could not be changed without a reload"))


class Refusals(HaproxyCase):
    def test_an_application_that_haproxy_refuses_is_left_out_by_name_and_the_rest_is_served(self):
        with open(self.haproxy.main, "a", encoding="utf-8") as main:
            main.write("\nbackend scrimp_api\n    mode http\n")  # A name that is ours.
        self.start("one")
        self.cluster.add_backend("two", "api").start()
        said = self.cluster.balancer.wait_log("left out application 'api'", ") of two: ")
        self.assertRegex(said[0], r"scrimplb\.cfg\.candidate:\d+\]: backend 'scrimp_api'")
        self.assertTrue(self.cluster.is_answered_by(WEB, {"one"}))
        self.assert_nginx_whole()


if __name__ == "__main__":
    unittest.main()
