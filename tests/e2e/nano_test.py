"""A thousand sites with a certificate each, in 400 MB for nginx, the daemon and the root helper
together. Fifty WebSockets keep old workers alive through twenty changes and a renewal."""

import collections
import os
import pathlib
import ssl
import unittest

from harness.authority import Authority
from harness.case import ClusterCase
from harness.client import Client
from harness.cluster import Cluster
from harness.load import Load
from harness.memory_group import MemoryGroup
from harness.node import Node, application, scrimplb
from harness.packaged import Packaged, add_helper, with_packaged_workers
from harness.traffic import Hosts
from harness.wait import wait_until

SITES = [f"site{number}.example" for number in range(1000)]
LIMIT_MB = 400
WEBSOCKETS = 50
CHANGES = 20
RECONNECTED = 2
"""WebSockets after each change, so that each generation of workers keeps some."""


@unittest.skipUnless(os.geteuid() == 0, "takes another user's rights, and the helper has root's")
class Nano(ClusterCase):
    def make_cluster(self) -> Cluster:
        return with_packaged_workers(Cluster())

    def setUp(self) -> None:
        self.group = MemoryGroup(LIMIT_MB)
        if not self.group.path:
            self.skipTest(f"no limit on memory can be set: {self.group.why_none}")
        self.addCleanup(self.group.remove)  # After the cluster has ended.
        super().setUp()
        cluster, self.port = self.cluster, self.cluster.nginx.https_port
        self.authority = Authority(cluster.directory, cluster.nginx.chain)
        self.client = Client(self.authority.path)
        self.folder = pathlib.Path(cluster.directory, "certificates")
        self.folder.mkdir()
        for domain in SITES:
            self.issue(domain)
        # Without the waits that come earlier, changes go on until the memory is used up.
        cluster.balancer.config["load-balancer-config"].update(
            {"certificate-directory": str(self.folder), "old-workers-wait": "0s"})
        self.group.take(cluster.nginx.pid, *cluster.nginx.workers())
        self.packaged = Packaged(cluster, add_helper(cluster), self.group.take)
        self.addCleanup(self.packaged.stop)
        self.backend = Node("backend", cluster.directory, cluster.node_config("backend"))
        self.server = self.enterContext(Hosts()).application("backend", self.backend.address, "")
        self.announce(len(SITES) - CHANGES)
        self.backend.start()
        self.addCleanup(self.backend.kill)
        self.websockets: collections.deque[ssl.SSLSocket] = collections.deque()
        self.addCleanup(lambda: [each.close() for each in self.websockets])

    def issue(self, domain: str) -> None:
        (self.folder / f"{domain}.pem").write_text("".join(self.authority.sign(domain)))

    def announce(self, sites: int) -> None:
        self.backend.config["backend-config"] = {"applications": [
            application(domain.split(".")[0], self.port, self.server.port, [domain])
            for domain in SITES[:sites]]}
        self.backend.write_config()

    def connect(self) -> None:
        """Opens a WebSocket, and closes the oldest if there are enough."""
        connection = self.client.open(SITES[0], self.port)
        self.websockets.append(connection)
        connection.sendall(f"GET /talk HTTP/1.1\r\nHost: {SITES[0]}\r\nConnection: Upgrade\r\n"
                           "Upgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
                           "Sec-WebSocket-Key: c2NyaW1wIHNjcmltcCBsYg==\r\n\r\n".encode())
        self.assertIn(b" 101 ", connection.recv(4096))
        if len(self.websockets) > WEBSOCKETS:
            self.websockets.popleft().close()

    def is_held_back(self) -> bool:
        told = scrimplb("status", "--config-file", self.cluster.balancer.config_path).stdout
        return "MB are free" in " ".join(told.split())

    def certificate_of(self, domain: str) -> bytes | None:
        with self.client.open(domain, self.port) as connection:
            return connection.getpeercert(True)  # type: ignore[no-any-return]

    def test_nothing_is_killed_and_no_get_is_lost(self) -> None:
        held_back = 0

        def is_served(domain: str) -> bool:
            """Clients leave the oldest workers only when a change waits for that."""
            nonlocal held_back
            if self.is_held_back():
                held_back += 1
                self.connect()
            return bool(self.client.get(domain, self.port).status == 200)

        wait_until(lambda: is_served(SITES[-CHANGES - 1]), 120, "the sites answer", every=0.2)
        self.cluster.wait_quiet()
        for _ in range(WEBSOCKETS):
            self.connect()
        with Load(self.authority.path, SITES[:100], self.port, rate=100) as load:
            before = self.certificate_of(SITES[1])
            self.issue(SITES[1])
            wait_until(lambda: self.certificate_of(SITES[1]) != before, 90, "the renewal is served")
            for number in range(len(SITES) - CHANGES, len(SITES)):
                self.cluster.wait_quiet(0.3)
                for _ in range(RECONNECTED):
                    self.connect()
                self.announce(number + 1)
                self.backend.reload()
                wait_until(lambda: is_served(SITES[number]), 120, "the new site answers", every=0.2)
                print(f"{number + 1} sites: {len(self.cluster.nginx.workers())} workers, "
                      f"{self.group.used_text()} MB, held back {held_back} times", flush=True)
        print(f"lost: {load.summary()}")
        self.assert_none_failed(load)
        self.assertEqual(self.group.killed(), 0)
        self.assertGreater(held_back, 0)
        self.assert_nginx_whole()


if __name__ == "__main__":
    unittest.main()
