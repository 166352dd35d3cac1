"""A page with Early Hints opens over HTTP/2, also behind an nginx that does not know them."""

import contextlib
import os
import pathlib
import resource
import socket
import unittest

from harness.cached_site import BLOG, CachedSiteCase, page
from harness.fleet import PATIENCE, VISITOR, FleetCase, Server
from harness.http2 import Visits
from harness.wait import wait_until

PAGE = b"v1 for anybody"


class EarlyHints(CachedSiteCase):
    has_hints_in_front = False

    def start_blog(self, version):
        blog = super().start_blog(version)
        if self.has_hints_in_front:
            blog.sends_hints = lambda _: True
        return blog

    def opens(self, url):
        tcp = socket.create_connection(("127.0.0.1", self.cluster.nginx.https_port), 2)
        with contextlib.closing(Visits(self.cluster.nginx.chain, BLOG, tcp)) as visits:
            return visits.get(url) == PAGE

    def test_hints_on_the_front_page_are_noticed_without_a_visitor(self):
        self.has_hints_in_front = True
        self.cluster.start_balancer()
        self.add_blog()
        self.cluster.balancer.wait_log("sends Early Hints")
        wait_until(lambda: self.opens("/"), 20, "the page opens")

    def test_a_site_with_hints_on_another_page_keeps_working(self):
        self.serve()
        url = page(hints=1, delay=0.05)
        wait_until(lambda: self.opens(url), 30, "the page opens")
        for _ in range(4):
            answer = self.get(page(hints=1, size=3_000_000), method="POST", body=bytes(2_000_000))
            self.assertEqual((answer.status, len(answer.body)), (200, 3_000_000))
            self.assertTrue(self.opens(url))

        self.cluster.balancer.stop()
        for method in ("GET", "POST"):
            self.assertEqual(self.get(page(), method=method).status, 200, "without the node")
        self.cluster.balancer.start()
        wait_until(lambda: self.opens(url), 30, "the page opens again")


class HungBackends(FleetCase):
    def test_they_leave_descriptors_for_commands_and_slots_for_other_sites(self):
        _, files_max = resource.getrlimit(resource.RLIMIT_NOFILE)
        resource.setrlimit(resource.RLIMIT_NOFILE, (min(files_max, 8192), files_max))
        lb = self.balancer()
        lb.node.stop()
        # A node resumes the sockets of the backends that have sent hints.
        servers = [Server(f"app{port}", VISITOR, port) for port in (3000, 3001, 3002)]
        folder = pathlib.Path(lb.config["state-dir"], "hold.sock.hints")
        folder.mkdir()
        for server in servers:
            server.start()
            self.addCleanup(server.stop)
            self.addCleanup(server.thaw)
            (folder / f"{VISITOR}:{server.port}").touch()
        lb.start()
        resource.prlimit(lb.node.pid, resource.RLIMIT_NOFILE, (1100, 1100))

        def request(server, path):
            connection = self.enterContext(socket.socket(socket.AF_UNIX))
            connection.connect(f"{folder}/{VISITOR}:{server.port}")
            connection.settimeout(PATIENCE)
            connection.sendall(f"GET {path} HTTP/1.1\r\n\r\n".encode())
            return connection

        waiting = [request(server, "/hold") for server in servers[:2] for _ in range(300)]
        wait_until(lambda: sum(each.count("/hold") for each in servers) >= 340, PATIENCE,
                   "the hung backends have their share of the requests")
        self.assertIn(b" 200 ", request(servers[2], "/").recv(100))
        self.assertLess(len(os.listdir(f"/proc/{lb.node.pid}/fd")), 800)
        lb.must("members")
        for server in servers:
            server.thaw()
        for connection in waiting:
            self.assertIn(b" 200 ", connection.recv(100))
            connection.close()


if __name__ == "__main__":
    unittest.main()
