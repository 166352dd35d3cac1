"""A visitor who is locked out of a site loses their long-lived connections to it, and nobody else
does. SCRIMP_ENGINE names the proxy."""

import contextlib
import http.server
import json
import os
import pathlib
import re
import select
import socket
import socketserver
import threading
import unittest

from harness import caddy, socket_client
from harness.case import ClusterCase
from harness.cluster import Cluster
from harness.fleet import ENGINE, PATIENCE
from harness.network import free_port
from harness.node import Node, application, scrimplb
from harness.packaged import Packaged, add_helper
from harness.wait import wait_until

OFFICE = "10.0.0.0/8"
UPGRADE = ("Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
           "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n")
# Caddy 2.6 closes all WebSockets at each reload.
KEEPS_WEBSOCKETS = ENGINE != "caddy" or caddy.version() >= (2, 7)


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        if self.path == "/socket" and "Upgrade" in self.headers:
            self.wfile.write(b"HTTP/1.1 101 Switching Protocols\r\n"
                             b"Connection: Upgrade\r\nUpgrade: websocket\r\n"
                             b"Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n\r\n")
        elif self.path == "/events":
            self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n"
                             b"Transfer-Encoding: chunked\r\n\r\n")
        else:
            if self.path == "/slow":
                self.server.has_slow_request.set()
                self.server.responds.wait()
            self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
            return
        self.close_connection = True
        self.server.streams.add(self.connection)
        with contextlib.suppress(OSError):
            while data := self.connection.recv(100):
                self.connection.sendall(data)
        self.server.streams.discard(self.connection)

    def log_message(self, *_):
        pass


class Server(socketserver.ThreadingTCPServer):
    """Echoes on WebSockets. `streams` contains the open WebSockets and event streams."""

    daemon_threads = True

    def __init__(self, address):
        self.address_family = socket.AF_UNIX if isinstance(address, str) else socket.AF_INET
        super().__init__(address, Handler)
        self.streams = set()
        self.has_slow_request, self.responds = threading.Event(), threading.Event()
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def __exit__(self, *_):
        self.responds.set()
        self.shutdown()
        self.server_close()

    def handle_error(self, *_):
        """The balancer resets connections."""


def echoes(connection):
    try:
        connection.sendall(b"ls")
        return connection.recv(100) == b"ls"
    except OSError:
        return False


def accepts(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


@unittest.skipUnless(os.geteuid() == 0, "the helper needs root")
class LockoutCase(ClusterCase):
    def make_cluster(self):
        return Cluster(shutdown_seconds=3600)

    def start_packaged(self):
        packaged = Packaged(self.cluster, add_helper(self.cluster))
        self.addCleanup(packaged.stop)
        self.wait_status("nobody", 503)
        return packaged

    def start_backend(self, *names):
        """Returns a server for each site."""
        self.backend = Node("b1", self.cluster.directory, self.cluster.node_config("b1"))
        self.folder = pathlib.Path(self.cluster.directory, "applications.d")
        self.folder.mkdir()
        self.backend.config["backend-config"] = {"application-config-dir": str(self.folder)}
        servers = [self.add_server(name) for name in names]
        self.backend.start()
        self.addCleanup(self.backend.kill)
        for name in names:
            self.wait_status(name, 200)
        self.cluster.wait_quiet(0.5)
        return servers

    def add_server(self, name, **options):
        server = self.enterContext(Server((self.backend.address, 0)))
        site = application(name, self.cluster.nginx.https_port, server.server_address[1])
        (self.folder / f"{name}.json").write_text(json.dumps({**site, **options}))
        return server

    def wait_status(self, name, status):
        wait_until(lambda: self.cluster.get(f"{name}.scrimp.test").status == status, PATIENCE,
                   f"{name} responds with {status}", 0.1)

    def command(self, *words, node=None):
        done = scrimplb(*words, "--config-file", (node or self.backend).config_path, seconds=90)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def request(self, name, path, headers=""):
        host, port = f"{name}.scrimp.test", self.cluster.nginx.https_port
        connection = self.enterContext(self.cluster.client.open(host, port))
        connection.sendall(f"GET {path} HTTP/1.1\r\nHost: {host}\r\n{headers}\r\n".encode())
        return connection

    def websocket(self, name, headers=""):
        connection = self.request(name, "/socket", UPGRADE + headers)
        self.assertIn(b" 101 ", connection.recv(4096))
        self.assertTrue(echoes(connection))
        return connection

    def event_stream(self, name, server):
        before = len(server.streams)
        self.request(name, "/events", "Accept: text/event-stream\r\n")
        wait_until(lambda: len(server.streams) > before, PATIENCE, "the event stream has begun")

    def wait_closed(self, *servers):
        wait_until(lambda: not any(each.streams for each in servers), PATIENCE,
                   "the streams are closed", 0.1)

    def codes(self):
        return {each["code"] for each in
                socket_client.ask(self.cluster.balancer, "/v1/status").json["problems"]}


class WithHelper(LockoutCase):
    def test_a_guard_and_unserve_close_the_streams_of_their_sites_only(self):
        self.start_packaged()
        old_terminal, gone, chat = self.start_backend("terminal", "gone", "chat")
        sockets = [self.websocket(name) for name in ("terminal", "gone", "chat")]
        for name, server in (("terminal", old_terminal), ("gone", gone), ("chat", chat)):
            self.event_stream(name, server)
        # After these deployments, the connections above belong to an old worker and former targets.
        terminal = self.add_server("terminal")
        new_chat = self.add_server("chat")
        self.command("reload")
        for server in (terminal, new_chat):
            target = "%s:%d" % server.server_address
            wait_until(lambda: target in self.cluster.nginx.servers(), PATIENCE, "a deployment")
        self.cluster.wait_quiet(0.5)
        self.cluster.nginx.wait_for_old_workers(PATIENCE)
        self.assertEqual([echoes(each) for each in sockets], [KEEPS_WEBSOCKETS] * 3)
        busy = self.websocket("terminal")
        slow = self.request("terminal", "/slow")
        self.assertTrue(terminal.has_slow_request.wait(PATIENCE))

        self.command("set", "terminal.scrimp.test", "allow", OFFICE)
        self.command("unserve", "gone.scrimp.test")
        wait_until(lambda: not echoes(busy), PATIENCE, "the busy WebSocket is closed", 0.2)
        self.wait_closed(old_terminal, terminal, gone)
        self.assertEqual([echoes(each) for each in sockets], [False, False, KEEPS_WEBSOCKETS])
        self.assertEqual(len(chat.streams), 1 + KEEPS_WEBSOCKETS)
        terminal.responds.set()
        self.assertIn(b" 200 ", slow.recv(4096))
        self.assertNotIn("connections-not-closed", self.codes())


@unittest.skipUnless(ENGINE == "nginx", "the other proxies need up to a minute for each")
class OtherLockouts(LockoutCase):
    def test_a_rollback_that_removes_a_site_closes_its_streams(self):
        self.start_packaged()
        self.cluster.balancer.wait_log("rollout activated")
        generation = re.search(r"generation (\w+)", self.cluster.balancer.log())[1]
        server, = self.start_backend("terminal")
        self.event_stream("terminal", server)
        self.command("config", "rollback", generation, node=self.cluster.balancer)
        self.wait_closed(server)

    def test_the_end_of_a_link_closes_streams_but_a_new_link_or_a_ban_does_not(self):
        self.start_packaged()
        server, = self.start_backend("terminal")

        def socket_with_link(*words):
            printed = self.command("share", "terminal.scrimp.test", *words, "--make-private")
            return self.websocket("terminal", re.search(r"Scrimplb-Key: \w+", printed)[0] + "\r\n")

        first, second = socket_with_link("gran"), socket_with_link("bob")
        self.command("ban", "203.0.113.7")
        self.cluster.wait_quiet(2)
        self.assertEqual([echoes(first), echoes(second)], [True, True])
        self.command("unshare", "terminal.scrimp.test", "gran")
        self.wait_closed(server)
        socket_with_link("guest", "--for=6s")
        self.wait_closed(server)

    def test_a_new_guard_closes_the_streams_of_a_drained_site(self):
        self.start_packaged()
        server, = self.start_backend("terminal")
        connection = self.websocket("terminal")
        self.command("drain")
        self.wait_status("terminal", 503)
        self.cluster.wait_quiet()
        self.assertTrue(echoes(connection))
        self.command("set", "terminal.scrimp.test", "allow", OFFICE)
        self.wait_closed(server)

    def test_deny_closes_tcp_connections_even_if_the_node_was_stopped(self):
        packaged = self.start_packaged()
        self.start_backend("web")
        port = free_port()
        self.add_server("database", **{"protocol": "tcp", "listen-port": port})
        self.command("reload")
        wait_until(lambda: accepts(port), PATIENCE, "the TCP site is served", 0.1)
        self.cluster.wait_quiet(0.5)
        connection = self.enterContext(socket.create_connection(("127.0.0.1", port), PATIENCE))
        connection.sendall(b"GET /socket HTTP/1.1\r\nUpgrade: websocket\r\n\r\n")
        self.assertIn(b" 101 ", connection.recv(4096))
        with packaged.daemon_stopped():
            file = self.folder / "database.json"
            file.write_text(json.dumps({**json.loads(file.read_text()), "deny": ["127.0.0.0/8"]}))
            self.backend.reload()
            self.assertTrue(echoes(connection))
        self.assertTrue(select.select([connection], [], [], PATIENCE)[0])
        self.assertFalse(echoes(connection))

    def test_a_guard_closes_websockets_to_a_unix_socket(self):
        path = os.path.join(self.cluster.directory, "terminal.sock")
        server = self.enterContext(Server(path))
        os.chmod(path, 0o666)
        site = {"name": "terminal", "domains": ["terminal.scrimp.test"], "application-socket": path,
                "listen-port": self.cluster.nginx.https_port}
        balancer = self.cluster.balancer
        balancer.config["backend-config"] = {"applications": [site]}
        self.start_packaged()
        self.wait_status("terminal", 200)
        self.cluster.wait_quiet(0.5)
        self.websocket("terminal")
        slow = self.request("terminal", "/slow")
        self.assertTrue(server.has_slow_request.wait(PATIENCE))
        site["allow"] = [OFFICE]
        balancer.write_config()
        self.command("reload", node=balancer)
        self.wait_closed(server)
        server.responds.set()
        self.assertIn(b" 200 ", slow.recv(4096))


class WithoutPrivileges(LockoutCase):
    def test_status_reports_open_connections_until_the_application_closes_them(self):
        self.cluster.start_balancer()
        server, = self.start_backend("terminal")
        self.event_stream("terminal", server)
        self.command("set", "terminal.scrimp.test", "allow", OFFICE)
        wait_until(lambda: "connections-not-closed" in self.codes(), PATIENCE, "a warning", 0.2)
        server.streams.pop().shutdown(socket.SHUT_RDWR)
        wait_until(lambda: "connections-not-closed" not in self.codes(), PATIENCE, "its end", 0.2)


if __name__ == "__main__":
    unittest.main()
