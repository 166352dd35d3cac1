"""The table `What applications can rely on` in docs/requests.md, through the real proxy.
SCRIMP_ENGINE names it. With --full, clients pause for longer than any proxy's own default."""

import base64
import concurrent.futures
import contextlib
import http.client
import itertools
import json
import threading
import time
import unittest
import urllib.parse
import zlib

from harness import caddy, haproxy
from harness.contract import probe_rows
from harness.echo import Deaf, Echo
from harness.network import free_port
from harness.node import application, scrimplb
from harness.request_case import ENGINE, RequestCase
from harness.size import size
from harness.stand_in import FILM_MEGABYTES, TEXT, StandIn
from harness.wait import wait_until

PAUSE = size("PAUSE", small=2, whole=70)
"""Seconds, above the read-timeout of `hasty`."""

KEPT = 12
"""Connections of a browser that loads the pictures of a page."""

GZIP = {"Accept-Encoding": "gzip"}
UPGRADE = {"Connection": "Upgrade", "Upgrade": "websocket", "Sec-WebSocket-Version": "13",
           "Sec-WebSocket-Key": "dGhlIHNhbXBsZSBub25jZQ=="}
PUBLIC_PORT = 9443
ONE_IN_TWO_SECONDS = {"rate-limit": {"rate": "30/m", "burst": 1}}
USER = {"basic-auth": ["joe:$2y$05$scrimpscrimpscrimpscruo9c32aOEXmY48BIn3LELRYCXYOUl8Ja"]}
PASSWORD = {"Authorization": "Basic " + base64.b64encode(b"joe:secret").decode()}
REDIRECTS = [{"from": "/sale", "to": "/offers"},
             {"from": "/mail", "to": "https://shop.example/offers?from=mail"}]


class ApplicationsContract(RequestCase):
    SETTINGS = {"public-https-port": PUBLIC_PORT, "outlier-detection": False}

    @classmethod
    def further_applications(cls, address):
        cls.workers = [StandIn(address) for _ in range(4)]
        cls.app = cls.workers[0]
        secure = Echo("secure", address, (cls.cluster.nginx.chain, cls.cluster.nginx.key))
        deaf = Deaf(address)
        for server in (*cls.workers, secure, deaf):
            cls.addClassCleanup(server.close)

        def app(name, port=cls.app.server_port, domains=None, listen=None, **options):
            domains = [f"{each}.scrimp.test" for each in domains or [name]]
            return {**application(name, listen or cls.cluster.nginx.https_port, port, domains),
                    "health-check": False, **options}

        ports = [worker.server_port for worker in cls.workers]
        return [
            app("one"), *(app("four", port) for port in ports),
            *(app("sticky", port, **{"sticky-cookie": "at"}) for port in ports),
            *(app(name, port, balance=balance)
              for name, balance in (("last", "round-robin"), ("hashed", "ip-hash"))
              for port in (free_port(), free_port(), free_port(), ports[0])),
            *(app("left", port) for port in (*(free_port() for _ in range(20)), ports[0])),
            app("deaf", deaf.port, **{"connect-timeout": "200ms"}),
            app("hasty", **{"read-timeout": "1s"}), app("small", **{"body-limit": "2m"}),
            app("locked", **USER, **{"body-limit": "2m"}, redirects=REDIRECTS),
            app("moved", redirects=REDIRECTS), app("raw", compression=False),
            app("prefixed", paths=["/d.ns"], **{"strip-prefix": True}),
            app("secure", secure.port, protocol="https"),
            app("secure-too", secure.port, protocol="https", compression=False),
            app("named", domains=["named", "www.named"], www="add"),
            app("both", domains=["both", "only", "a.wild"]),
            app("own", domains=["b.wild"], **{"security-headers": False}),
            app("both-plain", domains=["both", "*.wild"], listen=cls.cluster.nginx.http_port),
            *([] if ENGINE == "caddy" else [app("rated", **ONE_IN_TWO_SECONDS)])]

    def ask(self, name, path="/", headers=None, **options):
        return self.get(path, headers, host=f"{name}.scrimp.test", **options)

    def connect(self, name):
        connection = http.client.HTTPConnection(f"{name}.scrimp.test")
        connection.sock = self.cluster.client.open(connection.host, self.cluster.nginx.https_port,
                                                   20)
        self.addCleanup(connection.close)
        return connection

    def runs_of(self, name, method, headers=None, body=None):
        """How often a request that kills its worker is run."""
        path = f"/crash/{time.monotonic_ns()}"
        answer = self.ask(name, path, headers, method=method, body=body)
        self.assertIn(answer.status, (502, 503))
        wait_until(lambda: self.ask(name).status == 200, 10, f"{name} answers again")
        return sum(worker.runs[path] for worker in self.workers)

    def open_connections(self):
        """Leaves the proxy with idle connections to the application `one`."""
        self.app.crowd = threading.Barrier(KEPT)
        with concurrent.futures.ThreadPoolExecutor(KEPT) as pool:
            answers = pool.map(lambda _: self.ask("one", "/together", seconds=30), range(KEPT))
            self.assertEqual({answer.status for answer in answers}, {200})

    def probe_delivered(self):
        self.open_connections()
        most = {"nginx": 2, "haproxy": 4, "caddy": 2 + KEPT}[ENGINE]
        self.assertIn(self.runs_of("one", "GET"), range(2, most + 1))
        closing, events = {"Connection": "close"}, {"Accept": "text/event-stream"}
        for name in ("one", "four", "sticky"):
            for method, headers in (("DELETE", closing), ("DELETE", events), ("POST", closing),
                                    ("PATCH", closing), ("MOVE", closing)):
                with self.subTest(application=name, method=method, headers=headers):
                    repeated = 4 if ENGINE == "haproxy" else 2
                    self.assertIn(self.runs_of(name, method, headers),
                                  range(1, repeated + 1) if method == "DELETE" else [1])
        self.assertIn(self.runs_of("four", "PUT", body=b"text"),
                      {"nginx": [2], "haproxy": [1], "caddy": [1]}[ENGINE])

    def probe_server_error(self):
        for name, method, status, is_retried in (
                ("four", "GET", 500, True), ("four", "POST", 500, False),
                ("four", "MOVE", 500, False), ("four", "GET", 503, False),
                ("four", "PUT", 500, False), ("four", "DELETE", 500, False),
                ("one", "GET", 500, False), ("sticky", "GET", 500, False)):
            path = f"/error/{status}/{name}/{method}"
            for _ in range(8):
                answer = self.ask(name, path, method=method)
                self.assertEqual((answer.status, answer.body), (status, "ours"), path)
            self.assertEqual(sum(worker.runs[path] for worker in self.workers),
                             16 if is_retried and ENGINE == "nginx" else 8, path)
        for method in ("DELETE", "PUT"):
            path = f"/broken/{method}"
            self.assertIn(self.ask("four", path, method=method).status, (502, 503))
            self.assertEqual(sum(worker.runs[path] for worker in self.workers), 1, path)

    def probe_never_delivered(self):
        for method, body in 3 * (("GET", None), ("POST", b"text")) if ENGINE == "nginx" else ():
            self.assertEqual(self.ask("left", method=method, body=body).status, 200)
        upload = None if ENGINE == "caddy" and caddy.version() < (2, 11) else bytes(100_000)
        for name in ("last",) if ENGINE == "haproxy" else ("last", "hashed"):
            for method, headers, body in 2 * (("GET", {}, None), ("POST", {}, upload),
                                              ("GET", {"Accept": "text/event-stream"}, None)):
                answer = self.ask(name, "/", headers, method=method, body=body)
                self.assertEqual(answer.status, 200, (name, method, headers))
                self.assertEqual(json.loads(answer.body)["bytes"], len(body or ""))
        answer = self.ask("deaf", seconds=20)
        self.assertEqual((answer.status, answer.headers.get("retry-after")), (503, "10"))

    def probe_late(self):
        for method in ("GET", "POST"):
            answer = self.ask("hasty", f"/never/{method}", method=method, seconds=20)
            self.assertEqual((answer.status, answer.headers.get("retry-after")), (504, None))
            self.assertIn("It may still finish the work", answer.body)
            self.assertEqual(self.app.runs[f"/never/{method}"], 1)
        said = scrimplb("explain", "https://hasty.scrimp.test/never", "--config-file",
                        self.cluster.balancer.config_path)
        self.assertRegex(said.stdout, "status 504 .*read-timeout")

    def upload_with_pauses(self, name, piece):
        def pieces():
            for _ in range(2):
                yield bytes(piece)
                time.sleep(PAUSE)
            yield bytes(piece)
        connection = self.connect(name)
        connection.request("POST", "/", pieces(), {"Content-Length": str(3 * piece)})
        answer = connection.getresponse()
        self.assertEqual(answer.status, 200, (name, piece))
        self.assertEqual(json.load(answer)["bytes"], 3 * piece)

    def watch_with_a_pause(self, name):
        connection = self.connect(name)
        connection.request("GET", "/film")
        answer = connection.getresponse()
        time.sleep(PAUSE)
        self.assertEqual(len(answer.read()), FILM_MEGABYTES << 20, name)

    def listen_to_a_quiet_stream(self, method, accept):
        answer = self.ask("one", f"/quiet/{PAUSE}", {"Accept": accept}, method=method,
                          seconds=PAUSE + 30)
        self.assertEqual(answer.body, "data: late\n\n", (method, accept))

    def probe_pauses(self):
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            uploads = itertools.product(("one", "hasty"), (1000, 1_000_000))
            jobs = [pool.submit(self.upload_with_pauses, *upload) for upload in uploads
                    if ENGINE != "haproxy" or upload == ("one", 1_000_000)]
            jobs += [pool.submit(self.watch_with_a_pause, name) for name in ("one", "hasty")]
            jobs += [pool.submit(self.listen_to_a_quiet_stream, *request)
                     for request in (("GET", "*/*"), ("POST", "application/json"))]
            for job in jobs:
                job.result()

    def probe_silent_websocket(self):
        connection = self.connect("hasty")
        connection.request("GET", "/socket", headers=UPGRADE)
        self.assertTrue(connection.sock.recv(4096).startswith(b"HTTP/1.1 101"))
        self.assertEqual(connection.sock.recv(4096), b"", "closed, and no timeout of ours")

    def probe_kept_connections(self):
        self.open_connections()
        browser = self.connect("one")
        for pause in (0, 0, 2.2):
            time.sleep(pause)
            self.app.idle_longest = 0
            browser.request("POST", "/", b"text")
            self.assertEqual(json.load(browser.getresponse())["bytes"], 4)
        self.assertEqual(self.app.idle_longest, 0, "the last request came on a new connection")

    def probe_compression(self):
        for name in ("one", "hasty"):
            self.assertEqual(self.ask(name, "/text", GZIP).headers.get("content-encoding"), "gzip")
            part = self.ask(name, "/text", {**GZIP, "Range": "bytes=10000-29999"})
            self.assertEqual((part.status, part.body), (206, TEXT[10000:30000].decode()))
            head = self.ask(name, "/text", GZIP, method="HEAD")
            self.assertEqual(head.headers.get("content-length"), str(len(TEXT)))
            exact = self.ask(name, "/text/exact", GZIP)
            self.assertEqual(exact.headers.get("content-encoding"),
                             "gzip" if ENGINE == "nginx" else None)
            self.assertEqual(exact.headers["cache-control"], "private, no-transform")
            self.assertFalse([header for header in exact.headers if "scrimp" in header])
        connection = self.connect("one")
        holds_back = ENGINE == "haproxy" and haproxy.version() < (3, 0)
        connection.request("GET", "/pieces", headers={} if holds_back else GZIP)
        answer = connection.getresponse()
        is_compressed = answer.getheader("Content-Encoding")
        decode = zlib.decompressobj(31).decompress if is_compressed else bytes
        page = b""
        for number in range(3):
            while not page.endswith(b"<%d>" % number):
                page += decode(answer.read1() or self.fail("the page has ended"))
            self.app.seen.release()

    def probe_etag(self):
        for name, tag, length, marked in (
                ("one", '"7"', 5000, 'W/"7-scrimp"'), ("hasty", '"7"', 5000, 'W/"7-scrimp"'),
                ("one", '"7-gzip"', 5000, 'W/"7-gzip-scrimp"'), ("raw", '"7"', 5000, None),
                ("one", 'W/"7"', 5000, None),
                ("one", '"7"', 1023, 'W/"7-scrimp"' if ENGINE == "haproxy" else None),
                ("one", "7", 5000, 'W/"7-scrimp-bare"' if ENGINE == "nginx" else None)):
            with self.subTest(application=name, tag=tag, length=length):
                path = f"/document/{urllib.parse.quote(tag, safe='')}/{length}"
                self.assertEqual(self.ask(name, path).headers["etag"], tag)
                seen = self.ask(name, path, GZIP).headers["etag"]
                self.assertEqual(seen, tag if ENGINE == "caddy" else marked or tag)
                for sent, status in ((seen, 200), (seen.replace("7", "6"), 412)):
                    saved = self.ask(name, path, {"If-Match": sent}, method="PUT", body=b"{}")
                    self.assertEqual(saved.status, status)
                if ENGINE == "caddy" and "gzip" in tag:
                    continue  # Since 2.8, Caddy takes that suffix for its own.
                again = self.ask(name, path, {**GZIP, "If-None-Match": seen})
                self.assertEqual((again.status, again.headers["etag"]), (304, seen))

    def probe_body_limit(self):
        def status(size, has_length, name="small"):
            connection = self.connect(name)
            pieces = (bytes(min(1 << 20, size - sent)) for sent in range(0, size, 1 << 20))
            length = {"Content-Length": str(size)} if has_length else {}
            with contextlib.suppress(OSError):  # The rejection has come.
                connection.request("POST", "/", pieces, {**PASSWORD, **length})
            return connection.getresponse().status

        limit = 2 << 20
        for has_length in (True, False):
            self.assertEqual([status(size, has_length) for size in (limit, limit + 1, 3 << 20)],
                             [200, 413, 413], has_length)
        cannot_count = ENGINE == "haproxy" and haproxy.version() < (3, 0)
        self.assertEqual(
            [status(1, True, "locked"), status(1, False, "locked"),
             status(limit + 1, False, "locked"), self.ask("locked", "/", PASSWORD).status],
            [200, 411, 411, 200] if cannot_count else [200, 200, 413, 200])
        self.assertEqual(self.ask("small", "/text", GZIP).headers.get("content-encoding"), "gzip")

    def probe_redirects(self):
        for name in ("moved", "locked"):
            for path, target in (("/sale", "/offers"), ("/sale?a=%2F&b=?", "/offers?a=%2F&b=?"),
                                 ("/mail", "https://shop.example/offers?from=mail"),
                                 ("/mail?a=1", "https://shop.example/offers?from=mail&a=1")):
                answer = self.ask(name, path, PASSWORD)
                self.assertEqual((answer.status, answer.headers["location"]), (301, target), name)

    def probe_cookie_paths(self):
        for sent, received in (
                ("a=1; Path=/control; HttpOnly", "a=1; Path=/d.ns/control; HttpOnly"),
                ("a=/b; path=/d.nsx", "a=/b; path=/d.ns/d.nsx"),
                ("a=1; Path=/dxns/b", "a=1; Path=/d.ns/dxns/b"),
                *((each, each) for each in ("__Host-a=1; Path=/; Secure", "a=1; Path=/d.ns",
                                            "a=1; Path=/d.ns/b; Secure", "path=/b; Secure"))):
            path = f"/cookie/?{urllib.parse.quote(sent, safe='')}"
            self.assertEqual(self.ask("prefixed", f"/d.ns{path}").headers["set-cookie"], received)
            self.assertEqual(self.ask("one", path).headers["set-cookie"], sent)

    def probe_frames(self):
        for name in ("one", "hasty"):
            self.assertNotIn("x-frame-options", self.ask(name).headers)

    def probe_early_answer(self):
        """The client goes on sending until the answer comes, as curl and browsers do."""
        connection = self.connect("one")
        connection.request("PUT", "/login", headers={"Content-Length": str(1 << 30)})
        connection.sock.settimeout(0.05)

        def answer():
            with contextlib.suppress(OSError):
                connection.sock.sendall(bytes(50_000))
            with contextlib.suppress(TimeoutError):
                return connection.sock.recv(4096)

        said = wait_until(answer, 20, "an answer")
        self.assertTrue(said.startswith(b"HTTP/1.1 401"), said)

    def probe_urls(self):
        for name, scheme in (("one", "http"), ("hasty", "http"), ("secure", "https"),
                             ("secure-too", "https")):
            site = f"{name}.scrimp.test"
            for host, sent, told in (
                    (site, f"https://{site}/a%20b?c", f"{scheme}://{site}/a%20b?c"),
                    (f"{site}:81", f"https://{site}:81/a", f"{scheme}://{site}:81/a"),
                    (site, f"https://{site}.example/a", f"https://{site}.example/a"),
                    (site, "/a", "/a")):
                got = self.told({"Destination": sent}, host=host, method="MOVE")
                self.assertEqual(got["destination"], told)
        got = self.told({"Destination": "https://one.scrimp.test:443/a"}, host="one.scrimp.test",
                        method="COPY")
        self.assertEqual(got["destination"], "http://one.scrimp.test/a")
        answer = self.get("/a?b", host=f"named.scrimp.test:{PUBLIC_PORT}")
        self.assertEqual(answer.headers["location"],
                         f"https://www.named.scrimp.test:{PUBLIC_PORT}/a?b")

    def probe_hsts(self):
        for name, has in (("both", False), ("only", True), ("a.wild", False), ("b.wild", False),
                          ("one", True)):
            for path in ("/", "/login"):
                headers = self.ask(name, path).headers
                self.assertEqual("strict-transport-security" in headers, has, (name, path))

    def probe_rate_limit(self):
        """Once every two seconds: a refusal uses up nothing, and its advice is true."""
        if ENGINE == "caddy":
            return
        wait = 0
        for _ in range(2):
            time.sleep(wait)
            self.assertEqual(self.ask("rated").status, 200)
            refusal = wait_until(lambda: (answer := self.ask("rated")).status == 429 and answer, 10,
                                 "a refusal")
            wait = int(refusal.headers["retry-after"])
            self.assertIn(wait, (1, 2))

    PROBES = {
        "a request receives no response": probe_delivered,
        "a backend responds with 500": probe_server_error,
        "a backend rejects the connection": probe_never_delivered,
        "a response is late": probe_late,
        "a client pauses": probe_pauses,
        "a WebSocket is idle": probe_silent_websocket,
        "a server closes idle connections": probe_kept_connections,
        "compression": probe_compression,
        "a compressed response has an `ETag`": probe_etag,
        "`body-limit`": probe_body_limit,
        "an upload is rejected early": probe_early_answer,
        "absolute URLs": probe_urls,
        "`redirects`": probe_redirects,
        "a cookie has a `Path`": probe_cookie_paths,
        "a page is shown in a frame": probe_frames,
        "HSTS": probe_hsts,
        "`rate-limit`": probe_rate_limit,
    }

    def test_every_row_of_the_manual_holds(self):
        probe_rows(self, "What applications can rely on", self.PROBES)


if __name__ == "__main__":
    unittest.main()
