"""One site's trouble stays with that site, and one page's trouble stays with that page.
SCRIMP_ENGINE selects the proxy."""

import contextlib
import os
import pathlib
import signal
import socket
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

from harness.case import ClusterCase
from harness.cluster import Cluster
from harness.http2 import StalledDownloads, Uploads
from harness.memory_group import MemoryGroup
from harness.network import free_port
from harness.node import Node, application, scrimplb
from harness.request_case import ENGINE
from harness.size import slow
from harness.wait import wait_until

SHOP, CHAT = "shop.scrimp.test", "chat.scrimp.test"
CAPACITY, TOTAL_SHARE, ORDINARY_SHARE, DYNAMIC_SHARE = 256, 200, 125, 75
QUEUE_MAX = 250
WEBSOCKET = ("Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
             "Sec-WebSocket-Key: c2NyaW1wIHNjcmltcCBsYg==\r\n")


class Server:
    """Never responds to /hang, and drops the connection for /crash. Other responses contain the
    server's address. /brief takes a moment."""

    def __init__(self, address):
        self.listener = socket.create_server((address, 0), backlog=1024)
        self.address, self.port = self.listener.getsockname()
        self.waiting = []
        self.is_dying = False
        self.running, self.most_running = set(), 0
        threading.Thread(target=self._accept, daemon=True).start()

    def _accept(self):
        with contextlib.suppress(OSError):
            while True:
                connection = self.listener.accept()[0]
                threading.Thread(target=self._respond, args=(connection,), daemon=True).start()

    def _respond(self, connection):
        with connection, contextlib.suppress(OSError):
            request = connection.recv(65536)
            if b"/brief" in request:
                self.running.add(connection)
                self.most_running = max(self.most_running, len(self.running))
                while request.startswith(b"POST") and not request.endswith(b"end"):
                    request += connection.recv(65536) or b"end"
                time.sleep(0.2)
                self.running.remove(connection)
            if b"/hang" in request:
                self.waiting.append(connection.dup())
            elif b"/crash" not in request and not self.is_dying:
                while request.startswith(b"PUT") and not request.endswith(b"end"):
                    request += connection.recv(1 << 20) or b"end"
                connection.sendall(b"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: %d"
                                   b"\r\n\r\n%s" % (len(self.address), self.address.encode()))

    def release(self):
        while self.waiting:
            with self.waiting.pop() as connection, contextlib.suppress(OSError):
                connection.sendall(b"HTTP/1.1 204 OK\r\nConnection: close\r\n\r\n")

    def close(self):
        self.listener.close()
        self.release()


class IsolationCase(ClusterCase):
    def make_cluster(self):
        if ENGINE == "nginx":
            return Cluster(workers=1, connections=2 * CAPACITY)
        cluster = Cluster(workers=1)
        if ENGINE == "haproxy":
            main = pathlib.Path(cluster.nginx.main)
            main.write_text(
                main.read_text().replace("global\n", f"global\n maxconn {CAPACITY}\n", 1))
        return cluster

    def serve(self, backends=1, others=(), **options):
        """Each backend serves the shop with these options, and the chat without any. `others` are
        the domains of further applications on the shop's server."""
        cluster, self.servers = self.cluster, []
        cluster.start_balancer()
        for number in range(backends):
            config = cluster.node_config(f"b{number}")
            shop, chat = (self.enterContext(contextlib.closing(Server(config["bind-address"])))
                          for _ in range(2))
            config["backend-config"] = {"applications": [
                {**application("shop", cluster.nginx.https_port, shop.port, [SHOP]), **options},
                application("chat", cluster.nginx.https_port, chat.port, [CHAT]),
                *(application(domain.partition(".")[0], cluster.nginx.https_port, shop.port,
                              [domain]) for domain in others)]}
            node = Node(f"b{number}", cluster.directory, config)
            node.start()
            self.addCleanup(node.kill)
            self.servers.append(shop)
        wait_until(lambda: len({cluster.get(CHAT).body for _ in range(8)}
                               & {each.address for each in self.servers}) == backends,
                   30, "all backends receive requests")
        cluster.wait_quiet(0.5)

    def waiting(self):
        return sum(len(server.waiting) for server in self.servers)

    def start_requests(self, count, headers="", method="GET", path="/hang", host=SHOP):
        for _ in range(count):
            client = self.enterContext(
                self.cluster.client.open(host, self.cluster.nginx.https_port))
            client.sendall(f"{method} {path} HTTP/1.1\r\nHost: {host}\r\n{headers}\r\n".encode())

    def fill(self, count, headers=""):
        expected = self.waiting() + count
        self.start_requests(count, headers)
        wait_until(lambda: self.waiting() == expected, 30, f"{expected} requests reach the shop")

    def assert_only_the_shop_is_rejected(self):
        self.assertEqual([self.cluster.get(host).status for host in (SHOP, CHAT)], [503, 200])

    def wait_shop(self):
        wait_until(lambda: self.cluster.get(SHOP).status == 200, 40, "the shop responds")

    def status(self):
        return scrimplb("status", "--config-file", self.cluster.balancer.config_path).stdout


@unittest.skipIf(ENGINE == "caddy", "Caddy has no limit on connections to share")
class DefaultShare(IsolationCase):
    def test_a_hung_site_is_rejected_only_above_its_share(self):
        self.serve(hsts=False)
        self.fill(ORDINARY_SHARE - 1)
        self.assertEqual(self.cluster.get(SHOP).status, 200)
        self.fill(1)
        self.start_requests(CAPACITY)
        self.assert_only_the_shop_is_rejected()
        self.assertEqual(self.waiting(), ORDINARY_SHARE)
        self.servers[0].release()
        self.wait_shop()

    def test_three_hung_sites_leave_room(self):
        hung = [f"hung{number}.scrimp.test" for number in range(3)]
        self.serve(others=hung)
        for count, host in enumerate(hung, 1):
            self.start_requests(ORDINARY_SHARE, path="/hang.js", host=host)
            wait_until(lambda: self.waiting() == count * DYNAMIC_SHARE, 30, f"{host} has its share")
            self.assertEqual(self.cluster.get(host).status, 503)
        self.assertEqual([self.cluster.get(host).status for host in (SHOP, CHAT)], [200, 200])

    def test_assets_over_http2_keep_the_whole_share_among_several_sites(self):
        self.serve(others=["third.scrimp.test"])
        for path, share in (("/hang", DYNAMIC_SHARE), ("/hang.js?v=1", ORDINARY_SHARE)):
            browser = StalledDownloads(self.cluster.nginx.chain, SHOP,
                                       ("127.0.0.1", self.cluster.nginx.https_port))
            self.addCleanup(browser.close)
            excess = self.waiting() + 90 - share
            browser.start(path, 90)
            self.assertEqual(browser.count_successes(excess), 0)
            wait_until(lambda: self.waiting() == share, 30, f"{share} requests reach the shop")

    def test_websockets_have_a_larger_share(self):
        self.serve()
        self.fill(TOTAL_SHARE - 1, WEBSOCKET)
        self.assertEqual(self.cluster.get(SHOP).status, 200)
        self.fill(1, WEBSOCKET)
        self.assert_only_the_shop_is_rejected()

    def test_abandoned_uploads_count(self):
        self.serve()
        for length in (1000, 10_000_000):
            self.start_requests(ORDINARY_SHARE * 2 // 3, f"Content-Length: {length}\r\n", "POST")
        self.assert_only_the_shop_is_rejected()

    def test_a_tcp_site_has_a_share(self):
        port = free_port()
        if ENGINE == "nginx":
            self.cluster.balancer.config["load-balancer-config"]["stream-target"] = (
                self.cluster.nginx.target + ".stream")
        self.serve(**{"protocol": "tcp", "listen-port": port})
        for _ in range(CAPACITY + 10):
            self.enterContext(socket.create_connection(("127.0.0.1", port))).sendall(b"/hang")
        wait_until(lambda: self.waiting() == TOTAL_SHARE, 30, "the site has its share")
        self.assertEqual(self.cluster.get(CHAT).status, 200)


@unittest.skipUnless(ENGINE == "nginx", "these mechanisms exist only in nginx")
class Nginx(IsolationCase):
    def test_the_paths_of_an_application_have_one_share(self):
        self.serve(**{"path-options": [{"path": "/api", "body-limit": "1m"},
                                       {"path": "/media", "read-timeout": "5m"}]})
        self.fill(DYNAMIC_SHARE)
        self.assertEqual([self.cluster.get(SHOP, path).status for path in ("/", "/api", "/media")],
                         [503] * 3)

    def abandon_http2_uploads(self, overflow):
        for _ in range(6):
            uploads = Uploads(self.cluster.nginx.chain, SHOP, self.cluster.nginx.https_port)
            self.addCleanup(uploads.close)
            for _ in range(100):
                uploads.start("/hang", 100 << 20)
        # 32 uploads have a large buffer, and the upstream for retries takes the others.
        wait_until(lambda: self.waiting() >= 32 + overflow, 30, "the uploads begin")
        self.assertEqual(self.cluster.get(CHAT).status, 200)
        self.assertEqual(self.waiting(), 32 + overflow)

    def test_http2_uploads_without_a_large_buffer_are_limited(self):
        self.serve()
        self.abandon_http2_uploads(32)

    def test_http2_uploads_to_a_sticky_site_are_limited(self):
        self.serve(2, **{"sticky-cookie": "backend"})
        self.abandon_http2_uploads(ORDINARY_SHARE // 4 * 4)

    def test_the_requests_of_a_killed_worker_no_longer_count(self):
        self.serve()
        self.fill(ORDINARY_SHARE)
        for worker in self.cluster.nginx.workers():
            os.kill(worker, signal.SIGKILL)
        self.wait_shop()

    def test_status_names_the_site_and_its_fix_raises_the_share(self):
        self.serve()
        self.fill(ORDINARY_SHARE)
        self.assertNotIn("[site-overloaded]", self.status())
        wait_until(lambda: self.cluster.get(SHOP).status == 503
                   and "[site-overloaded]" in self.status(), 40, "status reports it", 0.5)
        self.assertIn(f"The site {SHOP} uses", " ".join(self.status().split()))
        main = pathlib.Path(self.cluster.nginx.main)
        main.write_text(main.read_text().replace("connections 512", "connections 4096"))
        self.wait_shop()
        self.cluster.wait_quiet(0.5)
        self.fill(ORDINARY_SHARE + 10)

    def test_the_operators_own_limit_still_applies(self):
        main = pathlib.Path(self.cluster.nginx.main)
        main.write_text(main.read_text().replace(
            "http {", "http { limit_conn_zone $http_x_user zone=own:1m; limit_conn own 1;"))
        self.serve()
        self.fill(1, "X-User: a\r\n")
        self.assertEqual(self.cluster.get(SHOP, headers={"X-User": "a"}).status, 503)
        self.fill(TOTAL_SHARE - 1)
        self.assert_only_the_shop_is_rejected()

    def test_rejections_are_not_logged_as_errors_but_failures_are(self):
        self.serve(**{"rate-limit": "2/m", "path-options": [
            {"path": "/denied", "deny": ["127.0.0.0/8"], "allow": ["127.0.0.1"]},
            {"path": "/office", "allow": ["192.0.2.0/24"]}]})
        self.assertEqual([self.cluster.get(SHOP, path).status
                          for path in ("/denied", "/office", "/", "/", "/")],
                         [403, 403, 200, 200, 429])
        self.cluster.get(CHAT, "/crash")
        wait_until(lambda: "prematurely closed" in self.cluster.nginx.log(), 10, "a logged error")
        self.assertEqual([line for line in self.cluster.nginx.log().splitlines()
                          if "[error]" in line and "/crash" not in line], [])


@unittest.skipUnless(ENGINE == "nginx", "HAProxy's process is found only by the package's pid file")
class SmallMemory(IsolationCase):
    def make_cluster(self):
        return Cluster(workers=1, connections=4096)

    def setUp(self):
        group = MemoryGroup(140)
        if not group.path:
            self.skipTest(f"no limit on memory can be set: {group.why_none}")
        self.addCleanup(group.remove)  # After the cluster has ended.
        super().setUp()
        group.take(self.cluster.nginx.pid, *self.cluster.nginx.workers())

    def test_the_share_follows_the_limit_of_nginxs_control_group(self):
        self.serve()
        self.fill(311)
        self.assertEqual(self.cluster.get(SHOP).status, 200)
        self.fill(1)
        self.assert_only_the_shop_is_rejected()


class ConcurrencyLimit(IsolationCase):
    def make_cluster(self):
        return Cluster(workers=2)

    def visit_at_once(self, count, **request):
        with ThreadPoolExecutor(count) as threads:
            return [each.status for each in threads.map(
                lambda _: self.cluster.get(SHOP, "/brief", **request), range(count))]

    def assert_a_burst_waits(self):
        for request in ({}, {"method": "POST", "body": b"end"}):
            self.assertEqual(self.visit_at_once(20, **request), 20 * [200], request)
        self.assertEqual(self.servers[0].most_running, 4)

    def test_a_burst_waits_for_its_turn(self):
        self.serve(**{"concurrency-limit": 4})
        self.assert_a_burst_waits()

    def test_a_burst_waits_after_a_restart_of_the_node(self):
        self.serve(**{"concurrency-limit": 4})
        self.visit_at_once(20)
        self.cluster.balancer.kill()
        self.assertEqual(self.cluster.get(SHOP).status, 200)
        self.cluster.start_balancer()
        self.cluster.wait_quiet(0.5)
        self.assert_a_burst_waits()

    @unittest.skipUnless(ENGINE == "nginx", "these mechanisms exist only in nginx")
    def test_the_requests_of_a_killed_worker_no_longer_count(self):
        self.serve(**{"concurrency-limit": 4})
        self.fill(4)
        for worker in self.cluster.nginx.workers():
            os.kill(worker, signal.SIGKILL)
        self.wait_shop()
        self.assert_a_burst_waits()

    @unittest.skipUnless(ENGINE == "nginx", "these mechanisms exist only in nginx")
    def test_status_blames_the_limit_for_its_rejections(self):
        self.serve(**{"concurrency-limit": 4})
        self.fill(4)
        self.start_requests(QUEUE_MAX + 20)
        wait_until(lambda: "concurrency-limit 8" in self.status(), 30, "status names the limit")
        self.assertNotIn("application's log", self.status())

    @slow
    def test_requests_wait_behind_slow_ones(self):
        self.serve(**{"concurrency-limit": 1})
        with ThreadPoolExecutor(3) as threads:
            jobs = [threads.submit(self.cluster.get, SHOP, "/hang", seconds=120) for _ in range(3)]
            for _ in jobs:
                wait_until(self.waiting, 30, "the next job runs")
                time.sleep(12)
                self.assertEqual(self.waiting(), 1)
                with self.servers[0].waiting.pop() as job:
                    job.sendall(b"HTTP/1.1 204 OK\r\nConnection: close\r\n\r\n")
        self.assertEqual([each.result().status for each in jobs], 3 * [204])

    def test_it_applies_to_all_backends_and_paths_together(self):
        self.serve(2, **{"concurrency-limit": 4, "path-options": [{"path": "/a", "hsts": False}]})
        wait_until(lambda: time.localtime()[4:6] < (59, 40), 30, "nginx's hour is not ending")
        for _ in range(4):
            self.fill(1)
        for path in ("/", "/a"):  # They wait, or HAProxy rejects them.
            with contextlib.suppress(TimeoutError):
                self.assertEqual(self.cluster.get(SHOP, path, seconds=2).status, 503)
        self.assertEqual(self.cluster.get(CHAT).status, 200)
        for server in self.servers:
            server.release()
        self.wait_shop()


class CrashingPage(IsolationCase):
    def visit_between_crashes(self):
        """Returns the backends that responded."""
        backends = set()
        for _ in range(5):
            for request in ({}, {"method": "POST"},
                            {"method": "PUT", "body": bytes(1_000_000) + b"end"}):
                for _ in range(6):
                    self.assertIn(self.cluster.get(SHOP, "/crash").status, (502, 503))
                response = self.cluster.get(SHOP, **request)
                self.assertEqual(response.status, 200, request.get("method"))
                backends.add(response.body)
        return backends

    @unittest.skipIf(ENGINE != "nginx", "these mechanisms exist only in nginx")
    def test_a_get_survives_a_retry_on_the_same_dying_backend(self):
        self.serve(2)
        self.servers[0].is_dying = True
        self.assertEqual([self.cluster.get(SHOP).status for _ in range(20)], 20 * [200])

    def test_other_pages_keep_working(self):
        if ENGINE == "caddy":  # It logs the causes of errors only beside a log with such a name.
            self.cluster.balancer.config["load-balancer-config"]["access-log"] = (
                f"{self.cluster.directory}/caddy-requests.log")
        self.serve(2)
        self.visit_between_crashes()
        if ENGINE == "caddy":
            log = scrimplb("logs", SHOP, "--config-file",
                           self.cluster.balancer.config_path).stdout
            self.assertIn("EOF", log)
            self.assertNotIn("strconv", log)

    def test_ip_hash_keeps_its_backend(self):
        self.serve(2, balance="ip-hash")
        backends = self.visit_between_crashes()
        if ENGINE != "caddy":  # Caddy skips a backend for 0.25 s while another one is available.
            self.assertEqual(len(backends), 1)


if __name__ == "__main__":
    unittest.main()
