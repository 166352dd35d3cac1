"""Caddy instead of nginx: it is configured as a whole over its admin API, and the load of a new
configuration costs hardly a request.

    ./dev e2e caddy

It runs in a network of its own, where the kernel hands waiting connections on from one listener to the
next, as docs/caddy.md advises.
"""

import http.client
import os
import threading
import time
import unittest

from harness.caddy import Caddy
from harness.case import WEB, ClusterCase
from harness.cluster import Cluster
from harness.network import network_for_module
from harness.wait import wait_until


def setUpModule():
    network_for_module().hand_connections_on()


class CaddyCase(ClusterCase):
    def make_cluster(self):
        return Cluster(engine=Caddy)


class Changes(CaddyCase):
    def test_a_day_in_the_life_ends_no_request_under_way(self):
        one, two = self.start("one", "two")
        three = self.cluster.add_backend("three")
        with self.cluster.load(WEB) as load:
            slow = self.cluster.slow_request(WEB, 2)
            three.start()
            self.cluster.wait_routed(one, two, three)
            self.cluster.nginx.reload()
            self.assertEqual(two.stop(), 0)
            self.cluster.wait_out(two)
            self.assertEqual(slow.response().status, 200)
            time.sleep(0.5)
        self.assert_none_failed(load)
        self.assertIn("three", load.report["backends"])
        self.assert_nginx_whole()

    def test_a_drain_waits_for_connections_from_before_the_load(self):
        _, two = self.start("one", "two")
        early = [http.client.HTTPConnection(WEB) for _ in range(4)]
        for connection in early:
            connection.sock = self.cluster.client.open(WEB, self.cluster.nginx.https_port)
            self.addCleanup(connection.close)
        two.node.terminate()
        stop = threading.Thread(target=two.end)
        stop.start()
        self.addCleanup(stop.join)
        wait_until(lambda: f"-{two.upstream}" in self.cluster.balancer.log(), 20, "the load")
        time.sleep(0.3)  # A handshake over a slow network.
        for connection in early:
            connection.request("GET", "/")
        self.assertEqual([each.getresponse().status for each in early], [200] * len(early))

    def test_a_get_from_before_the_load_is_retried_if_its_application_is_dead(self):
        _, two = self.start("one", "two")
        self.cluster.wait_quiet()
        self.cluster.balancer.kill()  # The dead application stays in the configuration.
        two.kill()
        early = [http.client.HTTPConnection(WEB) for _ in range(4)]
        for connection in early:
            connection.sock = self.cluster.client.open(WEB, self.cluster.nginx.https_port)
            self.addCleanup(connection.close)
        self.cluster.nginx.reload()
        for connection in early:
            connection.request("GET", "/")
        self.assertEqual([each.getresponse().status for each in early], [200] * len(early))

    def test_a_death_costs_only_requests_that_were_open_at_the_load(self):
        """The previous configuration does not retry every failure (docs/caddy.md)."""
        *_, three = self.start("one", "two", "three")
        with self.cluster.load(WEB) as load:
            three.kill()
            self.cluster.wait_out(three)
            self.cluster.wait_quiet(0.5)
        self.assertGreater(load.report["good"], 0)
        written = os.path.getmtime(self.cluster.nginx.target) - load.report["began"]
        loaded = self.cluster.nginx.end_of_last_load() - load.report["began"]
        for began, reason in load.failed:
            self.assertIn("status 503", reason)
            self.assertLess(began, loaded, load.summary())
            self.assertGreater(began + load.report["slowest_ms"] / 1000, written, load.summary())
        self.assert_nginx_whole()


if __name__ == "__main__":
    unittest.main()
