"""A cluster with one cached site, whose application responds as each request's query says."""

import contextlib
import http.server
import itertools
import json
import pathlib
import socket
import threading
import time
import urllib.parse

from .case import ClusterCase
from .node import Node, application, scrimplb
from .wait import wait_until

BLOG = "blog.scrimp.test"
HOUR, SECOND = "Cache-Control: max-age=3600", "Cache-Control: max-age=1"
ALICE, BOB = {"Cookie": "session=alice"}, {"Cookie": "session=bob"}
BROWSER = {"Accept": "text/html", "Sec-Fetch-Dest": "document"}
_NUMBERS = itertools.count()


def outlast_a_second():
    time.sleep(2.1)  # nginx counts whole seconds, and includes the last one.


def page(*headers, path="/page", **query):
    """Returns a new URL whose response has these headers. `query` may have status, delay, size,
    chunked, hangs and endless."""
    words = urllib.parse.urlencode({"n": next(_NUMBERS), "h": headers, **query}, doseq=True)
    return f"{path}?{words}"


class _Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def respond(self):
        site = self.server.site
        site.connections.append(self.connection)
        query = urllib.parse.parse_qs(urllib.parse.urlsplit(self.path).query)
        site.requests.append((self.path, self.headers))
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        site.is_running.wait()
        if "hangs" in query:
            return site.ends_streams.wait()
        if site.sends_hints(self.path):
            self.wfile.write(b"HTTP/1.1 103 Early Hints\r\nLink: </a.css>; rel=preload\r\n\r\n")
        time.sleep(float(query.get("delay", [0])[0]))
        status = site.status or int(query.get("status", [200])[0])
        if status == 200 and self.headers.get("If-None-Match") == f'"{site.version}"':
            status = 304
        self.send_response_only(status)  # The query may have a Server header.
        self.send_header("Date", self.date_time_string())
        for header in query.get("h", []) if not site.status else site.headers:
            self.send_header(*header.split(": ", 1))
        if "Content-Type" not in "".join(query.get("h", [])):
            self.send_header("Content-Type", "text/html")
        visitor = self.headers.get("Cookie") or self.headers.get("Authorization") or "anybody"
        body = f"{site.version} for {visitor}".ljust(int(query.get("size", [0])[0])).encode()
        if "chunked" in query:
            self.send_header("Transfer-Encoding", "chunked")
            self.end_headers()
            self.wfile.write(b"%x\r\n%s\r\n" % (len(body), body))
            while "endless" in query:
                self.wfile.write(b"%x\r\n%s\r\n" % (len(body), body))
            site.ends_streams.wait()
            return self.wfile.write(b"0\r\n\r\n")
        if status != 304:
            self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        if status != 304 and self.command != "HEAD":
            self.wfile.write(body)

    do_GET = do_HEAD = do_POST = respond

    def log_message(self, *_):
        pass


class _Server(http.server.ThreadingHTTPServer):
    request_queue_size = 256

    def handle_error(self, *_):
        """The proxy closes connections whenever it likes."""


class Blog:
    def __init__(self, address, version):
        self.address, self.port, self.version, self.status = address, 0, version, 0
        self.requests, self.connections = [], []
        self.sends_hints = lambda path: "hints" in path
        self.headers = []  # With `status`, they replace those of the query.
        self.is_running, self.ends_streams = threading.Event(), threading.Event()
        self.is_running.set()
        self.start()

    def start(self):
        self._server = _Server((self.address, self.port), _Handler)
        self._server.site, self.port = self, self._server.server_port
        threading.Thread(target=self._server.serve_forever, args=(0.02,), daemon=True).start()

    def stop(self):
        self._server.shutdown()
        self._server.server_close()
        while self.connections:
            with contextlib.suppress(OSError):
                self.connections.pop().shutdown(socket.SHUT_RDWR)
        self.is_running.set()
        self.ends_streams.set()

    def received(self, url):
        """Returns the headers of each request for this URL."""
        return [headers for path, headers in self.requests if path == url]


class CachedSiteCase(ClusterCase):
    def serve(self, **options):
        self.cluster.start_balancer()
        self.add_blog(**options)
        wait_until(lambda: self.get("/").status == 200, 20, "the blog is served")
        self.cluster.wait_quiet(0.5)

    def add_blog(self, **options):
        cluster = self.cluster
        self.backend = Node("b1", cluster.directory, cluster.node_config("b1"))
        self.site_file = pathlib.Path(cluster.directory, "applications.d", "blog.json")
        self.site_file.parent.mkdir()
        self.backend.config["backend-config"] = {
            "application-config-dir": str(self.site_file.parent)}
        self.blog = self.start_blog("v1")
        self.announce(**options)
        self.backend.start()
        self.addCleanup(lambda: self.backend.alive and self.backend.kill())

    def start_blog(self, version):
        blog = Blog(self.backend.address, version)
        self.addCleanup(blog.stop)
        return blog

    def announce(self, name="blog", **options):
        site = application(name, self.cluster.nginx.https_port, self.blog.port, [BLOG])
        self.site_file.write_text(json.dumps({**site, **options}))

    def run_on(self, node, verb, *words, status=0):
        done = scrimplb(*verb.split(), "--config-file", node.config_path, *words, seconds=90)
        if status is not None:
            self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def get(self, url, headers=None, **request):
        return self.cluster.get(BLOG, url, headers=headers, **{"seconds": 30, **request})

    def origin(self, url, headers=None, **request):
        """Returns the response's X-Cache-Status."""
        return self.get(url, headers, **request).headers.get("x-cache-status")

    def stored(self, *headers, **query):
        """Returns a new URL that has a copy."""
        url = page(*headers, **query)
        self.assertEqual(self.origin(url), "MISS")
        return url

    def cache_folder(self, slot=0):
        target = pathlib.Path(self.cluster.nginx.target)
        return target.with_name(f".{target.name}.cache" + (f"-{slot}" if slot else ""))

    def send(self, url, *headers):
        """Returns a connection on which the request is under way."""
        port = self.cluster.nginx.https_port
        connection = self.cluster.client.open(BLOG, port)
        connection.sendall("\r\n".join(
            (f"GET {url} HTTP/1.1", f"Host: {BLOG}:{port}", *headers, "", "")).encode())
        return connection

    def wait_status(self, *parts, visited=None):
        def has_all():
            if visited:
                self.get(visited)
            text = " ".join(self.run_on(self.cluster.balancer, "status", status=None).split())
            return all(part in text for part in parts)
        wait_until(has_all, 60, f"status says {parts}", 0.2)
