"""What is open for long survives reloads: WebSockets, gRPC calls of two streams, and uploads and
downloads, whose content is compared. SCRIMP_ENGINE names the proxy; what it does not promise is
counted, and printed in a table.

    ./dev e2e survival --full      200 MB each through 20 reloads; in ctest 2 MB through 3

Every reload is the balancer's own, because an application with a domain of its own comes or goes.
SCRIMP_RELOADS says how many, SCRIMP_MEGABYTES how large.
"""

import os
import time
import unittest

from harness import caddy
from harness.case import WEB, ClusterCase
from harness.cluster import Cluster
from harness.loss import SLACK
from harness.network import network_for_module
from harness.node import application
from harness.size import load_text, size
from harness.streams import Streams
from harness.traffic import Hosts
from harness.wait import wait_until

ENGINE = os.environ.get("SCRIMP_ENGINE", "nginx")

RELOADS = size("RELOADS", small=3, whole=20)
MEGABYTES = size("MEGABYTES", small=2, whole=200)
COUNT = size("COUNT", small=2, whole=5)
SPREAD = size("SPREAD", small=2, whole=25)
"""Seconds over which uploads and downloads are spread, but for their last piece."""

CALLS = "calls.scrimp.test"

MORTAL = {"WebSocket"} if ENGINE == "caddy" and caddy.version() < (2, 7) else set()
"""What each reload may end (docs/caddy.md)."""


def setUpModule():
    network_for_module().hand_connections_on()


class Survival(ClusterCase):
    def make_cluster(self):
        self.hosts = self.enterContext(Hosts())
        return Cluster(make_application=self.hosts.application)

    def setUp(self):
        super().setUp()
        self.proxy = self.cluster.nginx
        self.cluster.start_balancer()
        self.backend = self.cluster.add_backend("one")
        self.listed = self.backend.node.config["backend-config"]["applications"]
        self.listed[0]["body-limit"] = "0"
        self.listed.append(application("calls", self.proxy.https_port, self.backend.server.port,
                                       [CALLS], "grpc"))
        self.backend.start()
        wait_until(lambda: set(self.proxy.routes()) == {"web", "calls"}, 20, "both are routed")
        self.cluster.wait_answered_by(WEB, {"one"})
        self.cluster.wait_quiet()

    def test_what_is_open_for_long_survives_every_reload(self):
        reloads, began = self.proxy.reloads(), time.monotonic()
        streams = Streams(self.proxy.chain, self.backend.server, self.proxy.https_port, WEB, CALLS,
                          COUNT, MEGABYTES * 1_000_000, SPREAD)
        with streams:
            old = set(self.proxy.workers())
            for number in range(RELOADS):
                self.reload(number)
            # Whoever had them when they were opened has them still.
            self.assertTrue(old & set(self.proxy.workers()))
            time.sleep(1)  # Words on what is open now.
            seconds = time.monotonic() - began
            reloads = self.proxy.reloads() - reloads
        self.print_table(streams.report, reloads, seconds)
        self.assertGreaterEqual(reloads, RELOADS)
        self.assert_survived(streams.report, reloads)
        self.assert_nginx_whole()

    def reload(self, number):
        """Something else is served as well, or no longer."""
        before = self.proxy.reloads()
        if number % 2:
            self.listed.pop()
        else:
            self.listed.append(application(f"more{number}", self.proxy.https_port,
                                           self.backend.server.port))
        self.backend.node.write_config()
        self.backend.node.reload()
        wanted = {each["name"] for each in self.listed}
        wait_until(lambda: set(self.proxy.routes()) == wanted and self.proxy.reloads() > before, 30,
                   f"reload {number + 1}, for routes {wanted}")

    def assert_survived(self, report, reloads):
        moments = self.proxy.reload_moments()
        for stream in report:
            with self.subTest(stream.name):
                if stream.kind not in MORTAL:
                    self.assertEqual(stream.endings, [])
                self.assertLessEqual(len(stream.endings), reloads)
                for ending in stream.endings:
                    self.assertTrue(any(0 <= ending.moment - moment <= SLACK for moment in moments),
                                    f"ended by no reload: {ending}")
                if stream.kind in ("upload", "download"):
                    self.assertEqual(stream.bytes, MEGABYTES * 1_000_000)
                else:
                    self.assertGreater(stream.words, RELOADS)

    def print_table(self, report, reloads, seconds):
        print(f"\n{ENGINE}: {reloads} reloads in {seconds:.0f} s, {MEGABYTES} MB each; "
              f"{time.strftime('%F %H:%M')}, {load_text()}")
        for name in dict.fromkeys(stream.name for stream in report):
            same = [stream for stream in report if stream.name == name]
            whole = sum(not stream.endings for stream in same)
            endings = sum(len(stream.endings) for stream in same)
            words = sum(stream.words for stream in same)
            print(f"  {name:18} {whole} of {len(same)} survived all, {endings} ended early"
                  + (f", {words} words came back" if words else ""))


if __name__ == "__main__":
    unittest.main()
