"""The module of nginx-module/ in a real nginx, without a node. Each kind of connection is opened
before a reload, and used while the old worker is leaving or once it is done."""

import contextlib
import glob
import http.client
import http.server
import os
import pathlib
import signal
import socket
import ssl
import tempfile
import threading
import unittest
import unittest.mock

from harness.http2 import Steps
from harness.network import free_port
from harness.nginx import Nginx
from harness.proxy import DOMAIN, read
from harness.wait import holds_for, wait_until

SERVING = "nginx: worker process (handover)"
LEAVING = "nginx: worker process is shutting down (leaving)"
DONE = "nginx: worker process is shutting down (done)"
OVERDUE = "nginx: worker process is shutting down (overdue)"
EVERY_STREAM = 2 ** 31 - 1
PATIENCE = 60

SITE = """\
upstream application {{ server 127.0.0.1:{application}; keepalive 4; }}
server {{
    listen 127.0.0.1:{nginx.http_port};
    listen 127.0.0.1:{nginx.https_port} ssl http2;
    ssl_certificate {nginx.chain};
    ssl_certificate_key {nginx.key};
    location / {{
        proxy_pass http://application;
        proxy_http_version 1.1;
        proxy_buffering off;
        proxy_read_timeout 10d;
        proxy_set_header Upgrade $http_upgrade;
        proxy_set_header Connection $http_upgrade;
    }}
}}
"""
STREAMS = """\
stream {{
    server {{ listen 127.0.0.1:{port}; proxy_pass 127.0.0.1:{application}; }}
    server {{ listen 127.0.0.1:{port} udp; proxy_pass 127.0.0.1:{datagrams}; }}
}}
"""


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        self.server.paths.append(self.path)
        if self.path == "/socket":
            self.wfile.write(b"HTTP/1.1 101 OK\r\nConnection: upgrade\r\nUpgrade: echo\r\n\r\n")
            while data := self.rfile.read1():
                self.wfile.write(data)
            return
        self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\nfirst")
        if self.path == "/slow":
            self.server.may_finish.wait()
        self.wfile.write(b" last")

    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))


def title_of(pid):
    return read(f"/proc/{pid}/cmdline").rstrip("\0")


def request_text(path):
    return f"GET {path} HTTP/1.1\r\nHost: {DOMAIN}\r\n\r\n".encode()


def rest_of(connection):
    """Reads until nginx closes the connection."""
    data = b""
    with contextlib.suppress(ConnectionResetError):
        while part := connection.recv(4096):
            data += part
    return data


class HandoverCase(unittest.TestCase):
    def start(self, workers=1, events="", environment={}, **limits):
        self.application = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.application.paths, self.application.may_finish = [], threading.Event()
        threading.Thread(target=self.application.serve_forever, daemon=True).start()
        self.addCleanup(self.application.server_close)
        self.addCleanup(self.application.shutdown)
        self.addCleanup(self.application.may_finish.set)
        self.datagrams = self.enterContext(socket.socket(type=socket.SOCK_DGRAM))
        self.datagrams.bind(("127.0.0.1", 0))
        self.datagrams.settimeout(PATIENCE)

        folder = self.enterContext(tempfile.TemporaryDirectory())
        self.nginx = nginx = Nginx(folder, workers, handover=True, **limits)
        self.stream_port = free_port(udp=True)
        port = self.application.server_port
        pathlib.Path(nginx.target).write_text(SITE.format(nginx=nginx, application=port))
        file = pathlib.Path(nginx.main)
        file.write_text(file.read_text().replace("events {", f"events {{ {events}")
                        + "".join(f"env {name};\n" for name in environment)
                        + STREAMS.format(port=self.stream_port, application=port,
                                         datagrams=self.datagrams.getsockname()[1]))
        with unittest.mock.patch.dict(os.environ, environment):
            nginx.start()
        self.addCleanup(lambda: self.assertNotRegex(nginx.log(), r"\[(alert|crit|emerg)\]"))
        self.addCleanup(nginx.stop)
        wait_until(lambda: list(map(title_of, nginx.workers())) == [SERVING] * workers, PATIENCE,
                   "the workers name the module")
        self.old_workers = nginx.workers()

    def wait_for_old_workers(self, *titles):
        """A worker that has exited has an empty title."""
        wait_until(lambda: all(title_of(pid) in titles for pid in self.old_workers), PATIENCE,
                   f"the old workers' titles are among {titles}")

    def connect(self, sent=b"", port=None):
        connection = self.enterContext(
            socket.create_connection(("127.0.0.1", port or self.nginx.http_port), PATIENCE))
        connection.sendall(sent)
        return connection

    def http1(self, is_tls=False):
        """The connection has served a request, and does not reconnect."""
        if is_tls:
            connection = http.client.HTTPSConnection(
                "127.0.0.1", self.nginx.https_port, timeout=PATIENCE,
                context=ssl.create_default_context(cafile=self.nginx.chain))
        else:
            connection = http.client.HTTPConnection("127.0.0.1", self.nginx.http_port, PATIENCE)
        self.addCleanup(connection.close)
        connection.request("GET", "/")
        self.assertEqual(connection.getresponse().read(), b"first last")
        connection.auto_open = False
        return connection

    def http2(self):
        """The connection has served a request on stream 1."""
        connection = Steps(self.nginx.chain, DOMAIN, self.nginx.https_port)
        self.addCleanup(connection.close)
        self.assertEqual(connection.body(connection.finish(connection.start("POST", "/"), b"one")),
                         b"one")
        return connection

    def tunnel(self, port=None):
        connection = self.connect(f"GET /socket HTTP/1.1\r\nHost: {DOMAIN}\r\nConnection: upgrade"
                                  "\r\nUpgrade: echo\r\n\r\n".encode(), port)
        self.assertIn(b" 101 ", connection.recv(4096))
        return connection


class Leaving(HandoverCase):
    def check_last_requests(self):
        unused = self.connect()
        kept, downloading, http2 = [self.http1(), self.http1(True)], self.http1(), self.http2()
        downloading.request("GET", "/slow")
        download = downloading.getresponse()
        self.assertEqual(download.headers["Connection"], "keep-alive")
        self.nginx.reload()
        self.wait_for_old_workers(LEAVING, "")

        self.application.may_finish.set()
        self.assertEqual(download.read(), b"first last")
        for connection in (*kept, downloading):
            connection.request("POST", "/", b"an order")
            response = connection.getresponse()
            self.assertEqual((response.read(), response.headers["Connection"]),
                             (b"an order", "close"))
        unused.sendall(request_text("/"))
        self.assertIn(b"first last", rest_of(unused))
        self.assertEqual(http2.next_goaway(), EVERY_STREAM)
        for stream in [http2.start("POST", "/") for _ in range(3)]:
            self.assertEqual(http2.body(http2.finish(stream, b"a photo")), b"a photo")
        http2.close()
        self.wait_for_old_workers("")
        self.assertIn("with a handover of 5000 ms", self.nginx.log())

    def test_a_stop_has_a_short_handover(self):
        self.start()
        idle = self.http1()
        os.kill(self.nginx.pid, signal.SIGQUIT)
        self.assertEqual(rest_of(idle.sock), b"")
        wait_until(lambda: not self.nginx.alive, PATIENCE, "nginx stops")
        self.assertIn("with a handover of 500 ms", self.nginx.log())

    def test_requests_that_are_on_their_way_are_served(self):
        self.start()
        self.check_last_requests()

    def test_they_are_also_served_with_the_accept_mutex(self):
        self.start(workers=2, events="accept_mutex on;")
        self.check_last_requests()

    def test_a_udp_session_does_not_outlive_its_socket(self):
        self.start()
        kept = self.http1()
        client = self.enterContext(socket.socket(type=socket.SOCK_DGRAM))
        client.sendto(b"ping", ("127.0.0.1", self.stream_port))
        session = self.datagrams.recvfrom(100)[1]
        self.nginx.reload()
        self.wait_for_old_workers(LEAVING)
        self.datagrams.sendto(b"pong", session)
        kept.close()
        self.wait_for_old_workers("")


class Done(HandoverCase):
    def test_no_connection_brings_a_request_and_running_ones_continue(self):
        self.start()
        late = request_text("/late")
        rests = {self.connect(): late, self.connect(late[:7]): late[7:],
                 self.connect(late[:-2]): late[-2:], self.http1().sock: late}
        second_request = self.http1().sock
        second_request.sendall(late[:-2])
        rests[second_request] = late[-2:]
        handshakes = [self.connect(start, self.nginx.https_port) for start in (b"", b"\x16\x03")]
        pipelined = self.connect(request_text("/slow") + late)
        upload = self.connect(b"POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 7\r\n\r\nup")
        tunnels = [self.tunnel(), self.tunnel(self.stream_port)]
        idle, busy, unfinished = self.http2(), self.http2(), self.http2()
        download, http2_upload = busy.finish(busy.start("GET", "/slow")), busy.start("POST", "/")
        neighbour = unfinished.start("POST", "/")
        open_headers = unfinished.start_headers("/late")
        wait_until(lambda: self.application.paths.count("/slow") == 2, PATIENCE, "both downloads")
        self.nginx.reload()
        self.wait_for_old_workers(DONE)

        for connection, rest in rests.items():
            connection.sendall(rest)
            self.assertEqual(rest_of(connection), b"")
        self.assertEqual(list(map(rest_of, handshakes)), [b"", b""])
        self.assertEqual([idle.next_goaway(), idle.next_goaway()], [EVERY_STREAM, 1])
        self.assertEqual([busy.next_goaway(), busy.next_goaway()], [EVERY_STREAM, http2_upload])
        busy.finish(busy.start("GET", "/late"))
        unfinished.finish_headers(open_headers)
        self.assertEqual(unfinished.body(open_headers), b"")

        self.assertEqual(unfinished.body(unfinished.finish(neighbour, b"a film")), b"a film")
        self.assertEqual(busy.body(busy.finish(http2_upload, b"a photo")), b"a photo")
        self.application.may_finish.set()
        self.assertEqual(busy.body(download), b"first last")
        self.assertEqual(rest_of(pipelined).count(b"first last"), 1)
        upload.sendall(b"loads")
        self.assertTrue(rest_of(upload).endswith(b"uploads"))
        os.kill(self.old_workers[0], signal.SIGQUIT)  # A second request to quit changes nothing.
        for tunnel in tunnels:
            tunnel.sendall(b"ping")
            self.assertEqual(tunnel.recv(100), b"ping")
        self.assertEqual(title_of(self.old_workers[0]), DONE)
        for connection in (*tunnels, pipelined, upload, idle, busy, unfinished):
            connection.close()
        self.wait_for_old_workers("")
        self.assertNotIn("/late", self.application.paths)


class ShutdownTimeout(HandoverCase):
    def test_the_owners_timeout_still_ends_a_websocket(self):
        self.start(shutdown_seconds=1)
        tunnel = self.tunnel()
        self.nginx.reload()
        self.assertEqual(rest_of(tunnel), b"")
        self.wait_for_old_workers("")

    def start_old_tunnel(self, hours):
        """libfaketime lets the test move nginx's clock."""
        self.clock = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()), "clock")
        self.clock.write_text("+0")
        library, = glob.glob("/usr/lib/*/faketime/libfaketime.so.1")
        settings = {"LD_PRELOAD": library, "FAKETIME_NO_CACHE": "1",
                    "FAKETIME_TIMESTAMP_FILE": str(self.clock)}
        self.start(shutdown_seconds=hours * 3600, environment=settings)
        self.old_tunnel = self.tunnel()
        self.nginx.reload()
        self.wait_for_old_workers(DONE)

    def echoes_at(self, hours):
        """Traffic wakes the worker, which then runs its timers."""
        later = self.clock.with_name("later")
        later.write_text(f"+{hours}h")
        later.rename(self.clock)
        with contextlib.suppress(ConnectionError):
            self.old_tunnel.sendall(b"ping")
            return self.old_tunnel.recv(100) == b"ping"
        return False

    def check_survives(self, hours):
        holds_for(lambda: self.echoes_at(hours), 0.5, f"the WebSocket works after {hours} hours")

    def check_ends(self, hours):
        wait_until(lambda: not self.echoes_at(hours), PATIENCE, f"the end after {hours} hours")
        self.wait_for_old_workers("")

    def test_the_four_hours_of_setup_become_a_week(self):
        self.start_old_tunnel(hours=4)
        self.check_survives(5)
        self.wait_for_old_workers(OVERDUE)
        self.check_survives(7 * 24 - 1)
        self.check_ends(7 * 24 + 1)

    def test_they_remain_four_hours_after_an_update_of_nginx(self):
        self.start_old_tunnel(hours=4)
        pathlib.Path(self.nginx.prefix, "nginx.pid.oldbin").touch()
        self.check_survives(3)
        self.check_ends(5)

    def test_five_hours_remain_five_hours(self):
        self.start_old_tunnel(hours=5)
        self.check_survives(4)
        self.check_ends(6)


if __name__ == "__main__":
    unittest.main()
