"""The contract: each row of the table `What a client gets` in docs/requests.md, through the real
proxy. SCRIMP_ENGINE names it.
"""

import concurrent.futures
import os
import re
import socket
import ssl
import tempfile
import unittest
import urllib.parse

from harness import nginx
from harness.contract import probe_rows, rows_of
from harness.node import scrimplb
from harness.process import run
from harness.request_case import CLIENT, ENGINE, OPEN, SITE, RequestCase
from harness.wait import wait_until

TABLE = "What a client gets"

NAMES = {"nginx": "nginx", "haproxy": "HAProxy", "caddy": "Caddy"}

POLICY = ("default-src 'self'; img-src https://images.example; " * 100)[:4000]


HASH = "$2y$05$scrimpscrimpscrimpscruo9c32aOEXmY48BIn3LELRYCXYOUl8Ja"
"""Of `secret`."""


PAGE = ("<style>p{color:red}</style>\n<p title='a' class=\"b\">Wir sind gleich zurück: $host "
        "${host} {http.request.host} {env.HOME} %[src] %% \\n \\{ `c`; </p>\n" * 80)
"""Text that means something to each engine."""


class Contract(RequestCase):
    APPLICATIONS = {
        "policy": {"response-headers": {"Content-Security-Policy": POLICY}},
        "api": {"basic-auth": [f"joe:{HASH}"], "skip-auth-preflight": True},
        "strict": {"basic-auth": [f"joe:{HASH}"]},
        "limited": {"rate-limit": {"rate": "1/m", "burst": 3}}, "paged": {"read-timeout": "1s"},
        "planned": {}, "usual": {}}
    REFUSED = {"limited"} if ENGINE == "caddy" else set()

    @classmethod
    def setUpClass(cls):
        directory = cls.enterClassContext(tempfile.TemporaryDirectory())
        pages = {name: os.path.join(directory, name)
                 for name in ("ours", "all", "planned", "works")}
        for name, path in pages.items():
            with open(path, "w", encoding="utf-8") as file:
                file.write(f"{name} {PAGE}")
        cls.APPLICATIONS["paged"]["error-page"] = pages["ours"]
        cls.APPLICATIONS["planned"]["maintenance-page"] = pages["planned"]
        cls.SETTINGS = {"error-page": pages["all"], "maintenance-page": pages["works"],
                        "http3": True}
        super().setUpClass()

    def exchange(self, connection, text, enough=b"\r\n\r\n"):
        """What comes back until it has `enough`, or the other side closes."""
        connection.sendall(text.encode())
        said = b""
        while enough not in said and (more := connection.recv(65536)):
            said += more
        return said

    def secure(self, host=OPEN):
        return self.cluster.client.open(host, self.cluster.nginx.https_port, 10)

    def plain(self, port=None):
        return socket.create_connection(("127.0.0.1", port or self.cluster.nginx.http_port), 10)

    def redirected(self, method, status):
        port = self.cluster.nginx.https_port
        for host in (SITE, "nobody.scrimp.test"):
            said, where, _ = self.get_plain(host, "/a?b", method=method)
            self.assertEqual((said, where), (status, f"https://{host}:{port}/a?b"))

    def probe_get_without_tls(self):
        self.redirected("GET", 301)
        self.redirected("HEAD", 301)

    def probe_post_without_tls(self):
        self.redirected("POST", 308)
        self.redirected("PUT", 308)

    def probe_http_at_a_tls_port(self):
        port = self.cluster.nginx.https_port
        with self.plain(port) as connection:
            said = self.exchange(connection, f"GET /a HTTP/1.1\r\nHost: {SITE}:{port}\r\n\r\n")
        if ENGINE == "haproxy":
            return self.assertEqual(said, b"")
        self.assertIn(said.split()[1], (b"301", b"308"))
        self.assertIn(f"location: https://{SITE}:{port}/a\r\n".encode(), said.lower())

    def probe_no_host(self):
        for version, connection, statuses in (
                ("1.1", self.plain(), [b"400"]), ("1.1", self.secure(), [b"400"]),
                ("1.0", self.plain(), [b"400"]), ("1.0", self.secure(), [b"400", b"421", b"503"])):
            with connection:
                said = self.exchange(connection, f"GET / HTTP/{version}\r\n\r\n")
                self.assertIn(said.split()[1], statuses)

    def probe_host_in_other_words(self):
        for host in (f"{OPEN}.", f"{OPEN}:1", f"{OPEN}.:1", OPEN.upper()):
            self.assertEqual(self.get(host=host).status, 200, host)

    def probe_unknown_host(self):
        answer = self.get(host="nobody.scrimp.test")
        self.assertEqual((answer.status, answer.headers.get("retry-after")), (503, "10"))

    def probe_odd_paths(self):
        for path in ("/img/https://a.test/b", "//a//b", "/a%2Fb", "/a?b=/../c", "/%7Ea+b"):
            with self.secure() as connection:
                said = self.exchange(
                    connection, f"GET {path} HTTP/1.1\r\nHost: {OPEN}\r\nConnection: close\r\n\r\n",
                    b"}")
            self.assertIn(f'"path": "{path}"'.encode(), said)

    def probe_large_body(self):
        """The application sees the request before the client has sent half of it."""
        size, half = 5_000_000, b"x" * 2_500_000
        with self.secure() as connection:
            connection.sendall(f"POST /large HTTP/1.1\r\nHost: {OPEN}\r\nConnection: close\r\n"
                               f"Content-Length: {size}\r\n\r\n".encode() + half)
            wait_until(lambda: self.server.asked["/large"] == 1, 10, "the upload has begun")
            said = self.exchange(connection, half.decode(), b"}")
        self.assertIn(f'"bytes": {size}'.encode(), said)

    def probe_large_headers(self):
        cookies = "".join(f"Set-Cookie: c{i}={'x' * 1000}\r\n" for i in range(14))
        self.server.answers["/login"] = (f"HTTP/1.1 302 Found\r\n{cookies}Location: /home\r\n"
                                         "Content-Length: 0\r\n\r\n").encode()
        with self.secure() as connection:
            said = self.exchange(connection, f"GET /login HTTP/1.1\r\nHost: {OPEN}\r\n\r\n")
        self.assertTrue(said.startswith(b"HTTP/1.1 302"), said[:100])
        self.assertEqual(said.lower().count(b"set-cookie: c"), 14)
        for cookie in (f"sso={'x' * 14_000}", "; ".join(f"c{i}={'x' * 1000}" for i in range(14))):
            self.assertEqual(self.told({"Cookie": cookie})["cookie"], cookie)
            self.assertEqual(self.get_plain(OPEN, headers={"Cookie": cookie})[0], 301)
        # HTTP/2 compresses headers, and its limits are separate in older versions of nginx.
        token, port = os.urandom(7000).hex(), self.cluster.nginx.https_port
        for path, value in (("/", token), (f"/?state={token[:6000]}", "a")):
            said = run("curl", "-sk", "--http2", "-w", " %{http_version} %{http_code}",
                       "-H", f"Authorization: {value}", "--resolve", f"{OPEN}:{port}:127.0.0.1",
                       f"https://{OPEN}:{port}{path}")
            self.assertEqual(said.split()[-2:], ["2", "200"])

    def probe_long_header(self):
        """The answer's head comes with the beginning of a large body."""
        self.server.answers["/page"] = (b"HTTP/1.1 200 OK\r\nContent-Length: 100000\r\n\r\n" +
                                        b"x" * 100000)
        for path in ("/", "/page"):
            answer = self.get(path, host="policy.scrimp.test")
            self.assertEqual(answer.status, 200, path)
            self.assertEqual(answer.headers.get("content-security-policy"), POLICY)

    def probe_offer_of_http2(self):
        self.server.answers["/apache"] = (b"HTTP/1.1 200 OK\r\nUpgrade: h2,h2c\r\n"
                                          b"Connection: Upgrade, Keep-Alive\r\n"
                                          b"Content-Length: 0\r\n\r\n")
        answer = self.get("/apache", host=OPEN)
        self.assertEqual(answer.status, 200)
        self.assertNotIn("upgrade", answer.headers)

    def probe_redirect_to_own_port(self):
        own, other = self.server.port, self.server.port - 1
        host = f"{OPEN}:{self.cluster.nginx.https_port}"
        site = f"https://{host}"
        for said, told in ((f"http://{OPEN}:{own}/b?c", f"{site}/b?c"),
                           (f"https://{OPEN}:{own}/", f"{site}/"), ("/b", f"{site}/b"),
                           (f"http://{OPEN}:{other}/b", f"http://{OPEN}:{other}/b"),
                           (f"http://b.example:{own}/b", f"http://b.example:{own}/b")):
            self.server.answers["/moved"] = (f"HTTP/1.1 302 Found\r\nLocation: {said}\r\n"
                                             "Content-Length: 0\r\n\r\n").encode()
            where = self.get("/moved", host=host).headers["location"]
            self.assertEqual(urllib.parse.urljoin(site, where), told)

    def probe_answer_in_pieces(self):
        """The application sends the second piece only when the first has arrived."""
        with self.secure() as connection:
            said = self.exchange(connection, f"POST /events HTTP/1.1\r\nHost: {OPEN}\r\n"
                                 "Content-Length: 2\r\n\r\n{}", b"data: 0")
            self.assertNotIn(b"data: 1", said)
            for number in (1, 2):
                self.server.go_on()
                self.exchange(connection, "", f"data: {number}".encode())
            self.server.go_on()

    def probe_early_hints(self):
        """The first answer is no end of the second, nor of the connection."""
        if ENGINE == "nginx" and nginx.version() < (1, 29):
            return  # See early_hints_test.py.
        self.server.answers["/hints"] = (b"HTTP/1.1 103 Early Hints\r\nLink: </a.css>\r\n\r\n"
                                         b"HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\ndone")
        with self.secure() as connection:
            said = self.exchange(connection, f"GET /hints HTTP/1.1\r\nHost: {OPEN}\r\n\r\n",
                                 b"done")
            self.assertTrue(said.startswith(b"HTTP/1.1 103"), said)
            self.assertIn(b"HTTP/1.1 200", said)
            self.assertIn(b'"path": "/"', self.exchange(
                connection, f"GET / HTTP/1.1\r\nHost: {OPEN}\r\n\r\n", b"}"))

    def probe_websocket(self):
        self.server.answers["/socket"] = (b"HTTP/1.1 101 Switching Protocols\r\n"
                                          b"Upgrade: websocket\r\nConnection: Upgrade\r\n"
                                          b"Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n"
                                          b"\r\nhello")
        with self.secure() as connection:
            said = self.exchange(connection, f"GET /socket HTTP/1.1\r\nHost: {OPEN}\r\n"
                                 "Connection: keep-alive, Upgrade\r\nUpgrade: websocket\r\n"
                                 "Sec-WebSocket-Version: 13\r\n"
                                 "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n",
                                 b"hello")
        self.assertTrue(said.startswith(b"HTTP/1.1 101"), said)
        self.assertIn(b"upgrade: websocket", said.lower())

    def probe_http3(self):
        """A server of QUIC answers a version that it does not know with those that it knows."""
        port = self.cluster.nginx.https_port
        warned = self.cluster.balancer.log_lines("lacks HTTP/3")
        offer = self.get("/", host=OPEN).headers.get("alt-svc")
        if warned:
            self.assertNotEqual(ENGINE, "caddy")
            return self.assertIsNone(offer)
        self.assertNotEqual(ENGINE, "nginx")
        self.assertTrue(offer.startswith(f'h3=":{port}"; ma='), offer)
        packet = b"\xc0\x1a\x2a\x3a\x4a" + 2 * (b"\x08" + b"scrimplb")
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as asking:
            asking.settimeout(5)
            asking.sendto(packet.ljust(1200, b"\0"), ("127.0.0.1", port))
            answer = asking.recv(1500)
        self.assertTrue(answer[0] & 0x80 and answer[1:5] == bytes(4), answer)

    def probe_guarded(self):
        self.assertEqual(self.get("/admin", source=CLIENT).status, 403)

    def probe_preflight(self):
        asked = {"Origin": "https://a.test", "Access-Control-Request-Method": "PUT"}
        part = {"Origin": "https://a.test"}
        for application, method, headers, status in (
                ("api", "OPTIONS", asked, 200), ("api", "OPTIONS", part, 401),
                ("api", "OPTIONS", {**part, "Access-Control-Request-Method": ""}, 401),
                ("api", "OPTIONS", {"Access-Control-Request-Method": "a:b c"}, 401),
                ("api", "GET", asked, 401), ("api", "POST", asked, 401),
                ("strict", "OPTIONS", asked, 401)):
            with self.subTest(application=application, method=method, headers=headers):
                answer = self.get(host=f"{application}.scrimp.test", method=method, headers=headers)
                self.assertEqual(answer.status, status)

    def probe_rate_limit(self):
        if ENGINE == "caddy":
            refused = self.cluster.balancer.log_lines("refused: backend, application 'limited'")
            return self.assertIn("rate-limit", refused[0])
        host = "limited.scrimp.test"
        answers = [self.get(host=host, method=method) for method in ("GET", "POST", "GET", "GET")]
        self.assertEqual([answer.status for answer in answers], [200, 200, 200, 429])
        self.assertIn(int(answers[-1].headers["retry-after"]),
                      [63] if ENGINE == "nginx" else range(1, 61))
        self.assertEqual(self.get(host=host, source="127.90.0.2").status, 200)

    def probe_error_page(self):
        host = "paged.scrimp.test"
        answer = self.get("/never", host=host, seconds=20)
        self.assertEqual(answer.status, 504)
        self.assertEqual(answer.body, f"ours {PAGE}")
        self.assertEqual(answer.headers["content-type"], "text/html; charset=utf-8")
        self.server.answers["/own"] = (b"HTTP/1.1 503 Service Unavailable\r\n"
                                       b"Content-Length: 4\r\n\r\nmine")
        self.assertEqual(self.get("/own", host=host).body, "mine")
        self.assertEqual(self.get(host="nobody.scrimp.test").body, f"all {PAGE}")
        self.assertEqual(self.page_after("paged", ["drain"], ["undrain"]), f"ours {PAGE}")

    def probe_maintenance_page(self):
        on, off = ["maintenance", "on"], ["maintenance", "off"]
        self.assertEqual(self.page_after("planned", on, off), f"planned {PAGE}")
        self.assertEqual(self.page_after("usual", on, off), f"works {PAGE}")

    def page_after(self, name, take_out, put_back):
        """The page that clients get between these two commands for an application."""
        host = f"{name}.scrimp.test"
        self.command(*take_out, name)

        def refusal():
            """Old workers take requests for a moment beside the new ones."""
            answer = self.get(host=host, method="POST")
            return answer if answer.status == 503 else None

        answer = wait_until(refusal, 20, f"{name} is out")
        self.assertEqual(answer.headers.get("retry-after"), "10")
        self.command(*put_back, name)
        wait_until(lambda: self.get(host=host).status == 200, 20, f"{name} is back")
        return answer.body

    def command(self, *words):
        said = scrimplb(*words, "--config-file", self.node.config_path)
        self.assertEqual(said.returncode, 0, said)

    def status_by_tls(self, host, name):
        """The status and Retry-After of an answer, whatever certificate is shown. `name` is said in
        the handshake."""
        context = ssl.create_default_context()
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        with context.wrap_socket(self.plain(self.cluster.nginx.https_port),
                                 server_hostname=name) as connection:
            said = self.exchange(connection, f"GET / HTTP/1.1\r\nHost: {host}\r\n\r\n")
        return said.split()[1], b"retry-after: 10" in said.lower()

    def wait_for(self, host, name, wanted):
        """No certificate of this cluster names the host."""
        def is_so():
            try:
                return self.status_by_tls(host, name) == wanted
            except ssl.SSLError:
                return False
        wait_until(is_so, 20, f"{host} gets {wanted}")

    def probe_backends_away(self):
        host = "away.example"
        backend = self.cluster.add_backend("away", "away", [host]).start()
        self.wait_for(host, host, (b"200", False))
        backend.stop()
        self.cluster.wait_out(backend)
        self.cluster.wait_quiet(0.5)
        self.assertEqual(self.status_by_tls(host, host), (b"503", True))

    def probe_address(self):
        """A client names no address in the handshake."""
        host = "127.0.0.1"
        self.cluster.add_backend("address", "address", [host]).start()
        self.addCleanup(self.cluster.backends["address"].stop)
        self.wait_for(host, None, (b"200", False))

    PROBES = {
        "`http://`, GET or HEAD": probe_get_without_tls,
        "`http://`, another method": probe_post_without_tls,
        "`http://` at a TLS port": probe_http_at_a_tls_port,
        "no `Host` header": probe_no_host,
        "a host with capitals, a final dot or any port": probe_host_in_other_words,
        "an unknown host": probe_unknown_host,
        "`/img/https://a.test`, `//a`, `/a%2Fb`": probe_odd_paths,
        "a large body": probe_large_body,
        "14 kB of request or response headers": probe_large_headers,
        "`response-headers` of 4,000 characters":
            probe_long_header,
        "a response with `Upgrade: h2c`": probe_offer_of_http2,
        "a redirect to the application's own port or IP address":
            probe_redirect_to_own_port,
        "a streamed response": probe_answer_in_pieces,
        "`103 Early Hints`": probe_early_hints,
        "a WebSocket": probe_websocket,
        "HTTP/3": probe_http3,
        "a client that `allow` or `deny` rejects": probe_guarded,
        "no password for `basic-auth`": probe_preflight,
        "more requests than `rate-limit` allows": probe_rate_limit,
        "no backend responds": probe_error_page,
        "an application in maintenance": probe_maintenance_page,
        "a host whose backends are all offline": probe_backends_away,
        "an IP address as the host": probe_address,
    }

    def test_every_row_of_the_manual_holds(self):
        probe_rows(self, TABLE, self.PROBES)

    def test_a_fast_response_to_a_post_is_complete(self):
        """The response races with the proxy's last read of the request body, so this takes many
        concurrent requests."""
        body = b"x" * 100_000 + b"the end"
        self.server.answers["/report"] = (
            f"HTTP/1.1 200 OK\r\nContent-Length: {len(body)}\r\n\r\n".encode() + body)

        def post_repeatedly():
            with self.secure() as connection:
                for _ in range(250):
                    response = self.exchange(
                        connection, f"POST /report HTTP/1.1\r\nHost: {OPEN}\r\n"
                        "Content-Length: 2\r\n\r\n{}", b"the end")
                    self.assertTrue(response.endswith(body), response[:200])

        with concurrent.futures.ThreadPoolExecutor(12) as pool:
            for client in [pool.submit(post_repeatedly) for _ in range(12)]:
                client.result()

    def test_exceptions_are_named(self):
        named = {name for words in rows_of(TABLE).values()
                 for name in re.findall("|".join(NAMES.values()), words)}
        self.assertEqual(named, {"nginx"})
        rows = {*rows_of(TABLE), *rows_of("What applications can rely on"),
                *rows_of("In front of an application")}
        for page in ("haproxy.md", "caddy.md"):
            exceptions = set(rows_of("Differences from nginx", page))
            self.assertTrue(exceptions & set(rows_of(TABLE)), page)
            self.assertLessEqual(exceptions, rows, page)


if __name__ == "__main__":
    unittest.main()
