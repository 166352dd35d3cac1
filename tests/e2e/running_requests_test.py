"""`drain --wait` and `deploy` wait for running requests, but not for streams. SCRIMP_ENGINE names
the proxy."""

import contextlib
import http.server
import os
import socket
import socketserver
import threading
import unittest

from harness.case import WEB
from harness.fleet import APPLICATION_PORT, ENGINE, FAILED, PATIENCE, WELL, FleetCase, site
from harness.wait import wait_until

BLOG = "blog.scrimp.test"
UPLOAD_PART = b"x" * 100_000
WEBSOCKET = ("Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
             "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n")
WEBSOCKET_OPENED = (b"HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\n"
                    b"Upgrade: websocket\r\n"
                    b"Sec-WebSocket-Accept: ICX+Yqv66kxgM0FcWaLWlFLwTAI=\r\n\r\n")
TIMEOUT = ("--timeout", "6s")


class Shop(http.server.BaseHTTPRequestHandler):
    """/order responds when the test allows it. /events and /socket never end."""

    protocol_version = "HTTP/1.1"

    def do_GET(self):
        self.server.paths.append(self.path)
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.path == "/socket":
            self.close_connection = True
            self.wfile.write(WEBSOCKET_OPENED)
            while data := self.connection.recv(100):
                self.wfile.write(data)
        elif self.path == "/events":
            self.close_connection = True
            self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\n")
            while not self.server.has_ended.wait(0.3):
                self.wfile.write(b"data: tick\n\n")
        else:
            if self.path == "/order":
                self.server.may_respond.wait()
            self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")

    do_POST = do_GET

    def log_message(self, *_):
        pass


class ShopCase(FleetCase):
    def start_shop(self, host, address):
        class Server(socketserver.ThreadingTCPServer):
            address_family = socket.AF_UNIX if isinstance(address, str) else socket.AF_INET
            allow_reuse_address = daemon_threads = True
            paths, may_respond, has_ended = [], threading.Event(), threading.Event()

            def handle_error(self, *_):
                pass  # Proxies and health checks close connections at any time.

        with host.network.enter():
            self.shop = Server(address, Shop)
        threading.Thread(target=self.shop.serve_forever, args=(0.02,), daemon=True).start()
        for step in (self.shop.server_close, self.shop.shutdown, self.shop.may_respond.set,
                     self.shop.has_ended.set):
            self.addCleanup(step)
        self.restarted = os.path.join(self.directory, "restarted")

    def wait_served(self, *balancers):
        for balancer in balancers:
            wait_until(lambda: balancer.upstreams() and all(
                row["state"] == "healthy" for row in balancer.upstreams().values()),
                PATIENCE, "the shop is healthy")
            wait_until(balancer.node.is_rolled_out, PATIENCE, "the proxy serves the shop")
            balancer.wait_answer(200)

    def two_machines(self, *others, balancers=1):
        """Returns the balancers and then the backend."""
        fronts = [self.balancer(f"lb{n + 1}", reload_burst=1000) for n in range(balancers)]
        port = {"application-port": APPLICATION_PORT + 1}
        backend = self.backend("b1", *({**each, **port} for each in (site(), *others)))
        self.start_shop(backend, (backend.address, APPLICATION_PORT + 1))
        self.wait_served(*fronts)
        self.wait_together()
        return *fronts, backend

    def one_machine(self, path=""):
        web = {**site(application_host="127.0.0.1"), "application-port": APPLICATION_PORT + 1}
        if path:
            web = {"name": "web", "domains": [WEB], "application-socket": path}
        balancer = self.balancer(config={"backend-config": {"applications": [web]}},
                                 capabilities=("CAP_SYS_PTRACE",) if path else (),
                                 reload_burst=1000)
        self.start_shop(balancer, path or ("127.0.0.1", APPLICATION_PORT + 1))
        self.wait_served(balancer)
        return balancer

    def send(self, balancer, request_line, headers="", body=b""):
        """Returns the connection once the request has reached the shop."""
        path = request_line.split()[1]
        before = self.shop.paths.count(path)
        connection = self.enterContext(balancer.connect())
        connection.settimeout(PATIENCE)
        connection.sendall(
            f"{request_line} HTTP/1.1\r\nHost: {WEB}\r\n{headers}\r\n".encode() + body)
        wait_until(lambda: self.shop.paths.count(path) > before, PATIENCE, f"{path} has arrived")
        return connection

    def order(self, balancer):
        return self.send(balancer, "POST /order", "Content-Length: 4\r\n", b"item")

    def open_streams(self, balancer):
        self.send(balancer, "GET /events", "Accept: text/event-stream\r\n")
        chat = self.send(balancer, "GET /socket", WEBSOCKET)
        self.assertIn(b" 101 ", chat.recv(4096))
        return chat

    def deploy(self, host, *options):
        return self.command(host, "deploy", "web", *options, "--", "touch", self.restarted)

    def assert_confirmed(self, connection):
        self.assertEqual(connection.recv(12), b"HTTP/1.1 200")


class Short(ShopCase):
    def test_a_drain_waits_for_an_order_and_an_upload_but_not_for_streams(self):
        balancer, backend = self.two_machines()
        self.open_streams(balancer)
        order = self.order(balancer)
        upload = self.send(balancer, "POST /upload",
                           f"Content-Length: {2 * len(UPLOAD_PART)}\r\n", UPLOAD_PART)
        drain = self.command(backend, "drain", "web", "--wait", "--timeout", "5m")
        drain.wait_output("waiting: 2 requests under way")
        self.shop.may_respond.set()
        self.assert_confirmed(order)
        drain.wait_output("waiting: 1 request under way")
        upload.sendall(UPLOAD_PART)
        self.assert_confirmed(upload)
        self.assert_ends(drain, WELL, "long-lived connection", "safe to stop")

    def test_a_drain_outlasts_a_restart_of_the_node_until_it_is_ended(self):
        balancer, backend = self.two_machines()
        backend.must("drain", "web")
        backend.node.stop(PATIENCE)
        backend.start()
        wait_until(lambda: "draining" in backend.verb("apps").stdout, PATIENCE, "it is drained")
        self.assertEqual(balancer.get().status, 503)
        backend.must("undrain", "web")
        backend.node.stop(PATIENCE)
        backend.start()
        balancer.wait_answer(200)


class Long(ShopCase):
    def test_a_deployment_that_times_out_runs_nothing_and_releases_its_visitors(self):
        balancer = self.one_machine()
        order = self.order(balancer)
        deploy = self.deploy(balancer, *TIMEOUT)
        deploy.wait_output("waiting: 1 request under way")
        self.assertEqual(balancer.get(method="POST", body=b"item", seconds=PATIENCE).status, 200)
        self.assert_ends(deploy, FAILED, "1 request under way", "nothing was run", "--force")
        self.assertFalse(os.path.exists(self.restarted))

        self.assert_ends(self.deploy(balancer, *TIMEOUT, "--force"), WELL, "warning: going on")
        self.assertTrue(os.path.exists(self.restarted))
        self.shop.may_respond.set()
        self.assert_confirmed(order)

    def test_a_drain_that_times_out_ends_unless_it_is_forced(self):
        first, second, backend = self.two_machines(balancers=2)
        self.order(second)
        said = backend.must("drain", "--wait", *TIMEOUT, status=FAILED)
        self.assertIn("1 request under way", said)
        self.assertIn("the drain has ended", said)
        first.wait_answer(200)
        said = backend.must("drain", "--wait", *TIMEOUT, "--force")
        self.assertIn("warning: going on", said)
        self.assertNotIn("safe to stop", said)
        self.assertEqual(first.upstreams()["b1"]["state"], "draining")

    def test_a_websocket_in_use_does_not_count(self):
        balancer, backend = self.two_machines()
        chat = self.open_streams(balancer)

        def talk():
            with contextlib.suppress(OSError):
                while not self.shop.has_ended.wait(0.1):
                    chat.sendall(b"hello")
                    chat.recv(100)

        threading.Thread(target=talk, daemon=True).start()
        self.assert_ends(self.deploy(backend), WELL, "long-lived connection")

    def test_a_drain_waits_for_its_order_while_another_site_uses_the_target(self):
        balancer, backend = self.two_machines(site("blog", BLOG))
        balancer.wait_answer(200, BLOG)
        order = self.order(balancer)
        drain = self.command(backend, "drain", "web", "--wait")
        drain.wait_output("waiting: 1 request under way")
        self.shop.may_respond.set()
        self.assert_confirmed(order)
        wait_until(lambda: balancer.get(BLOG).status == 200 and not drain.process.alive, PATIENCE,
                   "the drain ends while the blog has visitors")
        self.assert_ends(drain, WELL, "also serves blog", "safe to stop")

    @unittest.skipIf(ENGINE == "haproxy", "HAProxy serves no sockets")
    def test_a_drain_waits_for_an_order_at_a_socket(self):
        balancer = self.one_machine(os.path.join(self.directory, "app.sock"))
        if ENGINE == "nginx":  # Only nginx marks the streams of a Unix socket.
            self.open_streams(balancer)
        order = self.order(balancer)
        drain = self.command(balancer, "drain", "web", "--wait")
        drain.wait_output("waiting: 1 request under way")
        self.shop.may_respond.set()
        self.assert_confirmed(order)
        self.assert_ends(drain, WELL, "safe to stop")


if __name__ == "__main__":
    unittest.main()
