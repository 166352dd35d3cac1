"""What happens to a client's kept connection when nginx reloads."""

import contextlib
import http.client
import select
import socket
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor

from harness import nginx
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

    def test_busy_clients_are_asked_to_close_their_connections_before_a_reload(self):
        self.serve()
        connection = http.client.HTTPConnection(BLOG)
        self.addCleanup(connection.close)
        responses, is_done = [], threading.Event()

        def post():
            while not is_done.wait(0.02):
                if not connection.sock or select.select([connection.sock], [], [], 0)[0]:
                    connection.close()
                    connection.sock = self.cluster.client.open(BLOG, self.cluster.nginx.https_port)
                connection.request("POST", "/a%2Fb//c?d", b"21.5")
                response = connection.getresponse()
                response.read()
                responses.append((response.status, response.will_close))

        with ThreadPoolExecutor(1) as threads:
            posting = threads.submit(post)
            try:
                wait_until(lambda: len(responses) > 20, 20, "the client is busy")
                self.assertEqual(set(responses), {(200, False)})
                for limit in ("1m", "2m", "1m"):
                    self.run_on(self.backend, "set", BLOG, "body-limit", limit)
                    wait_until(lambda: not responses[-1][1], 20, "connections are kept again")
            finally:
                is_done.set()
            posting.result()
        self.assertEqual({status for status, _ in responses}, {200})
        self.assertEqual(len(self.blog.received("/a%2Fb//c?d")), len(responses))
        if nginx.version() < (1, 27):
            self.assertIn((200, True), responses)


if __name__ == "__main__":
    unittest.main()
