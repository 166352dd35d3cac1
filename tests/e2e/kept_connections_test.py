"""A client cannot keep an old configuration of nginx by keeping its connection."""

import contextlib
import socket
import unittest
from concurrent.futures import ThreadPoolExecutor

from harness.cached_site import BLOG, CachedSiteCase
from harness.cluster import Cluster
from harness.http2 import Visits
from harness.wait import wait_until


class KeptConnections(CachedSiteCase):
    def make_cluster(self):
        return Cluster(shutdown_seconds=3600)

    def connect(self):
        return socket.create_connection(("127.0.0.1", self.cluster.nginx.https_port), 120)

    def visits(self, tcp):
        return self.enterContext(contextlib.closing(Visits(self.cluster.nginx.chain, BLOG, tcp)))

    def test_a_handshake_during_a_reload_does_not_keep_the_former_guards(self):
        self.serve()
        slow = self.visits(self.connect())
        with ThreadPoolExecutor(1) as threads:
            response = threads.submit(slow.get, "/?delay=15")
            early = self.connect()
            wait_until(lambda: self.blog.received("/?delay=15"), 20, "the slow request has begun")
            self.run_on(self.backend, "set", BLOG, "allow", "10.0.0.0/8")
            self.assertEqual(self.get("/").status, 403)
            kept = self.visits(early)

            def has_ended():
                kept.get("/")
                return kept.has_ended

            wait_until(has_ended, 40, "nginx asks for a new connection", 1)
            self.assertEqual(response.result(), b"v1 for anybody")


if __name__ == "__main__":
    unittest.main()
