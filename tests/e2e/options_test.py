"""What applications ask of the proxy: each option is proven by requests. SCRIMP_ENGINE names it; what
it lacks is refused in words, and nothing else is.
"""

import http.client
import http.cookies
import json
import os
import socket
import subprocess
import time
import unittest

from harness.client import Client, SlowRequest
from harness.cluster import Cluster
from harness.echo import Deaf, Echo
from harness.many import with_twins
from harness.network import free_port
from harness.node import Node, application, scrimplb
from harness.proxy import make_certificate
from harness.wait import wait_until

ENGINE = os.environ.get("SCRIMP_ENGINE", "nginx")

LACKS = {"nginx": {"proxied"},
         "haproxy": {"hasty", "datagrams"},
         "caddy": {"proxied", "stream", "datagrams"}}
"""By engine, the applications below that it must refuse (docs/applications.md)."""

HASH = "$2y$05$scrimpscrimpscrimpscruo9c32aOEXmY48BIn3LELRYCXYOUl8Ja"
"""Of `secret`, by bcrypt at its least cost: what every engine that asks for passwords knows."""


IN_FRONT, STRANGER = "127.77.0.1", "127.78.0.1"
"""A balancer that tells by the PROXY protocol who its clients are, and somebody who says so too."""


def host_of(name):
    return f"{name}.scrimp.test"


class Options(unittest.TestCase):
    """One cluster for all: a backend announces an application for each option, another one of them
    as well."""

    @classmethod
    def setUpClass(cls):
        cls.cluster = cluster = cls.enterClassContext(Cluster())
        cls.stream_port = free_port()
        cls.lacking = LACKS[ENGINE]
        cls.here = here = cluster.addresses.take()
        there = cluster.addresses.take()
        cls.servers = cls.start_servers(here)
        twin = Echo("twin", there, port=cls.servers["one"].port)
        cls.addClassCleanup(twin.close)
        settings = cluster.balancer.config["load-balancer-config"]
        settings["backend-ca-location"] = cluster.nginx.chain
        settings["applications"] = {"freed": {"allow": None}, "mistaken": {"protocol": "https"}}
        if ENGINE != "caddy":
            settings["proxy-protocol-from"] = [f"{IN_FRONT}/32"]
        announced = with_twins(cls.announced(), cls.lacking)
        cluster.start_balancer()
        cls.start_node("here", here, announced)
        cls.start_node("there", there, [app for app in announced if app["name"] == "sticky"])
        wanted = {app["name"] for app in announced} - cls.lacking
        wait_until(lambda: set(cluster.nginx.routes()) >= wanted, 20,
                   f"{sorted(wanted)} in the configuration")
        # The file comes before the reload, which HAProxy may miss once.
        wait_until(lambda: cluster.balancer.log_lines("rollout activated", f" {len(wanted)} appl"),
                   20, "all applications are served")
        wait_until(lambda: cluster.get(host_of("plain")).status == 200, 20, "a first answer")
        cluster.wait_quiet(0.5)

    @classmethod
    def start_servers(cls, address):
        other = os.path.join(cls.cluster.directory, "other")
        os.makedirs(other)
        ours, others = (cls.cluster.nginx.chain, cls.cluster.nginx.key), make_certificate(other)
        servers = [Echo("one", address), Echo("two", address),
                   Echo("trusted", address, ours), Echo("stranger", address, others),
                   Echo("calls", address, ours, ["h2"])]
        for server in servers:
            cls.addClassCleanup(server.close)
        deaf = Deaf(address)
        cls.addClassCleanup(deaf.close)
        return {"deaf": deaf, **{server.name: server for server in servers}}

    @classmethod
    def start_node(cls, name, address, announced):
        config = cls.cluster.node_config(name, address)
        config["backend-config"] = {"applications": announced}
        node = Node(name, cls.cluster.directory, config)
        node.start()
        cls.addClassCleanup(node.kill)

    @classmethod
    def announced(cls):
        port = cls.cluster.nginx.https_port

        def app(name, server="one", domains=None, protocol="http", listen=port, **options):
            return {**application(name, listen, cls.servers[server].port,
                                  domains or [host_of(name)], protocol),
                    **{key.replace("_", "-"): value for key, value in options.items()}}

        divided = [host_of("divided")]
        return [
            app("plain"), app("root", domains=divided, paths=["/"]),
            app("api", "two", domains=divided, paths=["/api", "/below/"]),
            app("part", paths=["/only"]),
            app("small", body_limit="10"),
            app("slow", read_timeout="1s"), app("hasty", send_timeout="5s"),
            app("away", "deaf", connect_timeout="1s"), app("far", "deaf", connect_timeout="1m"),
            app("plaintext", listen=cls.cluster.nginx.http_port),
            app("closed", allow=["203.0.113.0/24"]),
            app("open", allow=["127.0.0.0/8", "::1/128"]),
            app("freed", allow=["203.0.113.0/24"]),
            app("denied", allow=["127.0.0.0/8"], deny=["127.0.0.1/32"]),
            app("auth", basic_auth=[f"joe:{HASH}"]),
            app("www", domains=["w.localhost", "www.w.localhost"], www="remove"),
            app("full", domains=["f.localhost", "www.f.localhost"], www="add"),
            app("moved", redirects=[{"from": "/old", "to": "/new", "status": 308}]),
            app("headers", request_headers={"X-Asked": "by; us=1", "User-Agent": None},
                response_headers={"X-Told": "so", "X-Secret": None}),
            app("bare", compression=False, hsts=False, security_headers=False),
            app("trusted", "trusted", protocol="https", verify_backend=True),
            app("stranger", "stranger", protocol="https", verify_backend=True),
            app("named", "trusted", [host_of("named"), "named.other.test"], "https",
                verify_backend=True),
            app("wild", "trusted", ["*.wild.test"], "https"),
            app("pair", "trusted", ["a.pair.test", "b.pair.test"], "https", sticky_cookie="stick"),
            app("mistaken", "trusted", protocol="http"),
            app("sticky", sticky_cookie="stick", balance="random-two"),
            app("calls", "calls", protocol="grpcs"),
            app("proxied", proxy_protocol=True),
            app("stream", protocol="tcp", listen=cls.stream_port),
            app("datagrams", protocol="udp", listen=cls.stream_port),
        ]

    def get(self, name, path="/", host=None, **options):
        """One request to the application; skipped if the proxy lacks it."""
        if name in self.lacking:
            self.skipTest(f"{ENGINE} lacks {name}, as the first test here proves")
        headers = options.pop("headers", {})
        return self.cluster.get(host_of("plain"), path,
                                headers={"Host": host or host_of(name), **headers}, **options)

    def told(self, *arguments, **options):
        """What the application tells of the request that reached it."""
        answer = self.get(*arguments, **options)
        self.assertEqual(answer.status, 200, answer)
        return json.loads(answer.body)

    def test_what_the_proxy_lacks_is_refused_in_words_and_nothing_else(self):
        refused = self.cluster.balancer.log_lines("refused: here, application ")
        named = {line.split("application '")[1].split("'")[0] for line in refused}
        self.assertEqual(named, self.lacking, refused)
        accepted, said = self.cluster.nginx.test()
        self.assertTrue(accepted, said)
        self.assertNotIn("deprecated", said.lower())

    def test_backends_hear_the_name_that_the_client_asked_for(self):
        for name in ("plain", "trusted"):
            self.assertEqual(self.told(name)["headers"]["host"], host_of(name))

    def test_paths_lead_to_who_claims_them_by_whole_names(self):
        for path, name in (("/", "one"), ("/api", "two"), ("/api/x?y", "two"), ("/apix", "one"),
                           ("/below", "one"), ("/below/", "two"), ("/below/x", "two")):
            self.assertEqual(self.get("root", path, host_of("divided")).backend, name, path)
        self.assertEqual(self.get("part", "/only/this").status, 200)
        self.assertEqual(self.get("part", "/else").status, 503)

    def test_no_path_leads_past_who_claims_it(self):
        """The backend is told the path as it came, and may tidy it up otherwise than the proxy."""
        host = host_of("divided")
        for path in ("/api/x/../..", "/api/x/%2e%2e/..?y", "/api/%2E/x", "/api%2f..", "/api/%zz"):
            self.assertEqual(self.get("root", path, host).status, 400, path)
        self.assertEqual(self.get("root", "/a..b/.c/...?../", host).backend, "one")
        self.assertEqual(self.get("plain", "/a/../b").status, 200)

    def test_no_upgrade_to_http_2_leads_past_the_rules(self):
        asked = {"Connection": "Upgrade, HTTP2-Settings", "HTTP2-Settings": "AAMAAABkAAQAAP__",
                 "Upgrade": "h2c"}
        self.assertFalse(self.told("plain", headers=asked)["headers"].get("upgrade"))

    def test_no_client_takes_off_what_the_backend_is_told(self):
        """Headers that Connection names end at the proxy: the client's, not the proxy's own."""
        names = ["x-real-ip", "x-forwarded-for", "x-forwarded-proto", "x-request-id"]
        told = self.told("plain", headers={"Connection": ", ".join(["close", *names])})["headers"]
        self.assertEqual([name for name in names if not told.get(name)], [], told)

    def test_a_body_has_its_limit(self):
        self.assertEqual(self.told("small", method="POST", body=b"0123456789")["bytes"], 10)
        self.assertEqual(self.get("small", method="POST", body=b"0123456789a").status, 413)
        self.assertEqual(self.told("plain", method="POST", body=b"0123456789a")["bytes"], 11)

    def test_an_upload_may_take_longer_than_an_answer_may_pause(self):
        def pieces():
            for _ in range(4):
                time.sleep(0.5)  # The application's read-timeout is 1 s.
                yield b"12345"

        told = self.told("slow", method="POST", body=pieces(), headers={"Content-Length": "20"})
        self.assertEqual(told["bytes"], 20)

    def test_who_does_not_begin_to_answer_is_given_up(self):
        self.assertGreaterEqual(self.get("slow", "/never", seconds=20).status, 500)
        self.assertEqual(self.servers["one"].asked["/never"], 1, "nothing is done twice")

    def test_who_does_not_connect_is_given_up(self):
        waits = SlowRequest(self.cluster.client, host_of("far"), self.cluster.nginx.https_port, 50)
        self.assertGreaterEqual(self.get("away", seconds=20).status, 500)
        self.assertTrue(waits.is_alive(), "a minute is not over")

    def test_events_arrive_as_they_are_sent(self):
        connection = self.cluster.client.open(host_of("plain"), self.cluster.nginx.https_port)
        with connection, connection.makefile("rb") as stream:
            connection.sendall(f"GET /events HTTP/1.1\r\nHost: {host_of('plain')}\r\n"
                               "Accept: text/event-stream\r\n\r\n".encode())
            for number in range(3):  # The next is sent when somebody has read this one.
                while (line := stream.readline()) and not line.startswith(b"data: "):
                    pass
                self.assertEqual(line, f"data: {number}\n".encode())
                self.servers["one"].go_on()

    def test_plain_http_is_served_where_an_application_asks_for_it(self):
        for name, status in (("plaintext", 200), ("plain", 301)):
            connection = http.client.HTTPConnection("127.0.0.1", self.cluster.nginx.http_port, 5)
            connection.request("GET", "/", headers={"Host": host_of(name)})
            self.assertEqual(connection.getresponse().status, status)
            connection.close()

    def test_addresses_are_let_in_or_not(self):
        self.assertEqual(self.get("open").status, 200)
        self.assertEqual(self.get("closed").status, 403)
        self.assertEqual(self.get("denied").status, 403)
        self.assertEqual(self.get("freed").status, 200)  # As the balancer's operator wants it.

    def test_a_password_is_asked_for(self):
        asked = self.get("auth")
        self.assertEqual(asked.status, 401)
        self.assertIn("basic", asked.headers["www-authenticate"].lower())
        right, wrong = "am9lOnNlY3JldA==", "am9lOndyb25n"  # joe:secret, joe:wrong
        for given, status in ((right, 200), (wrong, 401)):
            answer = self.get("auth", headers={"Authorization": f"Basic {given}"})
            self.assertEqual(answer.status, status)

    def test_requests_are_sent_elsewhere(self):
        moved = self.get("moved", "/old?x")
        self.assertEqual(moved.status, 308)
        self.assertTrue(moved.headers["location"].endswith("/new?x"), moved.headers)
        self.assertEqual(self.get("moved", "/older").status, 200)
        port = self.cluster.nginx.https_port
        full = self.get("www", "/a?b", f"www.w.localhost:{port}")
        self.assertEqual(full.status, 301)
        self.assertEqual(full.headers["location"], f"https://w.localhost:{port}/a?b")
        self.assertEqual(self.get("www", "/", "w.localhost").status, 200)
        short = self.get("full", "/a?b", f"f.localhost:{port}")
        self.assertEqual((short.status, short.headers["location"]),
                         (301, f"https://www.f.localhost:{port}/a?b"))
        self.assertEqual(self.get("full", "/", "www.f.localhost").status, 200)

    def test_headers_are_set_and_removed_on_their_way(self):
        answer = self.get("headers", headers={"User-Agent": "me"})
        told = json.loads(answer.body)["headers"]
        self.assertEqual(told["x-asked"], "by; us=1")
        self.assertNotIn("user-agent", told)
        self.assertEqual(answer.headers["x-told"], "so")
        self.assertNotIn("x-secret", answer.headers)

    def test_what_the_proxy_adds_by_itself_can_be_switched_off(self):
        ours = {"strict-transport-security", "x-content-type-options", "referrer-policy",
                "content-encoding"}
        zipped = {"Accept-Encoding": "gzip"}
        self.assertEqual(ours & set(self.get("plain", headers=zipped).headers), ours)
        self.assertEqual(ours & set(self.get("bare", headers=zipped).headers), set())

    def test_the_certificate_of_a_backend_is_held_against_the_authority(self):
        self.assertEqual(self.get("trusted").status, 200)
        # HAProxy tries six times, a second apart.
        self.assertGreaterEqual(self.get("stranger", seconds=20).status, 500)

    def test_a_connection_that_was_verified_for_one_domain_serves_no_other(self):
        for _ in range(4):  # Each worker of the proxy has its own connections.
            self.assertEqual(self.get("named").status, 200)
        self.assertGreaterEqual(self.get("named", host="named.other.test", seconds=20).status, 500)

    def test_the_handshake_with_a_backend_names_the_domain_of_the_request(self):
        for name in ("wild", "pair"):
            cookie = self.get(name, host=f"a.{name}.test").headers.get("set-cookie", "")
            for host in [f"a.{name}.test", f"b.{name}.test"] * 4:
                told = self.told(name, host=host, headers={"Cookie": cookie.partition(";")[0]})
                self.assertEqual(told["tls_name"], host)
                if ENGINE != "haproxy":  # It resumes only a session of the same name.
                    self.assertFalse(told["resumed"])

    def test_the_operator_of_the_balancer_knows_better_how_a_backend_is_spoken_to(self):
        self.assertEqual(self.get("mistaken").backend, "trusted")
        told = scrimplb("routes", "--format", "json", "--config-file",
                        self.cluster.balancer.config_path)
        (route,) = [each for each in json.loads(told.stdout)["routes"]
                    if each["application"] == "mistaken"]
        self.assertEqual(route["protocol"], "https")
        self.assertTrue(route["upstreams"][0]["in_rotation"], route)

    def test_a_cookie_leads_back(self):
        self.assertEqual({self.get("sticky").backend for _ in range(20)}, {"one", "twin"})
        first = self.get("sticky")
        cookie = http.cookies.SimpleCookie(first.headers["set-cookie"])["stick"]
        self.assertTrue(cookie["httponly"] and cookie["secure"])
        self.assertEqual(cookie["samesite"], "Lax")
        headers = {"Cookie": f"stick={cookie.value}"}
        again = {self.get("sticky", headers=headers).backend for _ in range(10)}
        self.assertEqual(again, {first.backend})

    def test_grpc_reaches_the_backend_as_http_2(self):
        host, port = host_of("calls"), self.cluster.nginx.https_port
        said = subprocess.run(
            ["curl", "-sk", "--http2", "-m", "5", "-o", "/dev/null", "-w", "%{http_code}",
             "-H", "Content-Type: application/grpc", "-H", "TE: trailers", "-d", "x",
             "--resolve", f"{host}:{port}:127.0.0.1", f"https://{host}:{port}/pkg.Service/Call"],
            capture_output=True, text=True, check=False)
        self.assertEqual(said.stdout, "200")

    def test_the_backend_is_told_who_asks_by_a_proxy_line(self):
        self.assertIsNotNone(self.told("proxied")["proxied"])
        self.assertIsNone(self.told("plain")["proxied"])

    def test_a_balancer_in_front_tells_who_asks(self):
        if ENGINE == "caddy":
            self.skipTest("caddy reads no PROXY protocol")

        def ask(source):
            client = Client(self.cluster.nginx.chain, "127.0.0.2", source,
                            b"PROXY TCP4 203.0.113.9 203.0.113.1 4711 443\r\n")
            return client.get(host_of("closed"), self.cluster.nginx.https_port)
        answer = ask(IN_FRONT)
        self.assertEqual(answer.status, 200, answer)
        self.assertEqual(json.loads(answer.body)["headers"]["x-real-ip"], "203.0.113.9")
        try:
            self.assertEqual(ask(STRANGER).status, 403)
        except OSError:
            self.assertEqual(ENGINE, "haproxy")  # There a stranger has to begin with TLS.

    def test_tcp_is_passed_on(self):
        if "stream" in self.lacking:
            self.skipTest(f"{ENGINE} lacks tcp")
        with socket.create_connection(("127.0.0.1", self.stream_port), 5) as connection:
            connection.sendall(b"GET /bytes HTTP/1.1\r\n\r\n")
            self.assertIn(b'"/bytes"', connection.recv(4000))

    def test_a_tcp_client_that_has_stopped_sending_gets_its_response(self):
        if "stream" in self.lacking:
            self.skipTest(f"{ENGINE} lacks tcp")
        with socket.create_connection(("127.0.0.1", self.stream_port), 5) as connection:
            # The application responds only when the body has ended.
            connection.sendall(b"PUT /half HTTP/1.1\r\nContent-Length: 100\r\n\r\npage")
            connection.shutdown(socket.SHUT_WR)
            self.assertIn(b'"bytes": 4', connection.makefile("rb").read())

    def test_udp_is_passed_on(self):
        if "datagrams" in self.lacking:
            self.skipTest(f"{ENGINE} lacks udp")
        backend = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        client = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        with backend, client:
            backend.bind((self.here, self.servers["one"].port))
            for end in (backend, client):
                end.settimeout(5)
            client.sendto(b"who?", ("127.0.0.1", self.stream_port))
            asked, proxy = backend.recvfrom(100)
            backend.sendto(asked + b" me", proxy)
            self.assertEqual(client.recv(100), b"who? me")


if __name__ == "__main__":
    unittest.main()
