"""Twelve backends that reach only the balancer, as at home behind NAT.

    ./dev e2e star --full     ten minutes; SCRIMP_SECONDS sets another time
"""

import socket
import time
import unittest

from harness.case import WEB, ClusterCase
from harness.network import network_for_module
from harness.size import load_text, size

BACKENDS = 12
SECONDS = size("SECONDS", small=20, whole=600)


def setUpModule():
    global NETWORK
    NETWORK = network_for_module()


class Star(ClusterCase):
    def start_star(self):
        """Packets between backends are dropped from the start."""
        cluster = self.cluster
        cluster.start_balancer()
        backends = [cluster.add_backend(f"home-{i:02}") for i in range(BACKENDS)]
        addresses = [backend.node.address for backend in backends]
        self.addCleanup(NETWORK.mend)
        for i, address in enumerate(addresses[:-1]):
            NETWORK.split([address], addresses[i + 1:])
        for backend in backends:
            backend.start()
        cluster.wait_routed(*backends, seconds=120)
        cluster.wait_answered_by(WEB, cluster.backends)
        cluster.wait_quiet()
        with self.assertRaises(TimeoutError):
            socket.create_connection((addresses[1], backends[1].node.port), 0.5, (addresses[0], 0))
        return backends

    def test_none_is_declared_dead_or_leaves_the_rotation(self):
        cluster = self.cluster
        backends = self.start_star()
        nodes = [cluster.balancer, *(backend.node for backend in backends)]
        reloads = cluster.nginx.reloads()
        with cluster.load(WEB, rate=10) as load:
            time.sleep(SECONDS)
        reloads = cluster.nginx.reloads() - reloads

        def logged(words):
            return [line for node in nodes for line in node.log_lines(words)]

        print(f"\n{BACKENDS} backends, {SECONDS} s: "
              f"{len(cluster.balancer.log_lines('member failed'))} deaths in the balancer's log, "
              f"{len(logged('member failed'))} in all logs, {len(logged('member suspected'))} "
              f"suspicions, {reloads} reloads, failed requests {load.summary()}; {load_text()}")
        self.assertEqual(logged("member failed"), [])
        self.assertEqual(logged("UDP seems to be blocked"), [])
        self.assertEqual(reloads, 0)
        self.assert_none_failed(load)
        self.assertEqual(load.report["backends"].keys(), cluster.backends.keys())

        backends[0].kill()
        cluster.wait_out(backends[0])
        cluster.balancer.wait_log("member failed", backends[0].name, seconds=60)


if __name__ == "__main__":
    unittest.main()
