"""What a client sends, and what the application gets: the first table of docs/requests.md, through
the real proxy. SCRIMP_ENGINE names it.
"""

import json
import re
import unittest
from pathlib import Path

from harness.caddy import CADDY
from harness.node import scrimplb
from harness.request_case import CLIENT, ENGINE, FRONT, OPEN, PLAIN, SITE, STRANGER, RequestCase
from harness.wait import wait_until

LIE = "6.6.6.6"
HASH = "$2y$05$scrimpscrimpscrimpscruo9c32aOEXmY48BIn3LELRYCXYOUl8Ja"

REPLACED = {"X-Forwarded-For": CLIENT, "X-Real-IP": CLIENT, "X-Forwarded-Proto": "https",
            "X-Forwarded-Host": SITE, "X-Forwarded-Port": "443"}
"""Headers that say something of the client, and what the application gets instead."""

REMOVED = [
    "Forwarded", "Proxy", "X-Forwarded", "X-Forwarded-By", "X-Forwarded-Email",
    "X-Forwarded-Groups", "X-Forwarded-Prefix", "X-Forwarded-Protocol",
    "X-Forwarded-Scheme", "X-Forwarded-Server", "X-Forwarded-Ssl", "X-Forwarded-Uri",
    "X-Forwarded-User", "Client-IP", "True-Client-IP", "X-Client-IP", "X-Cluster-Client-IP",
    "Front-End-Https", "X-Url-Scheme", "X-Original-Host", "X-Original-URL", "X-Rewrite-URL",
    "X_Real_IP", "X_Forwarded_For", "X-Forwarded_Proto", "X_FORWARDED-HOST", "Client_IP",
    "X.Real.IP", "X-Forwarded.For", "X_Forwarded_Port"]

FOR_ONE_CONNECTION = {"Keep-Alive": "timeout=9", "Proxy-Connection": "keep-alive", "TE": "gzip",
                      "Upgrade": "h2c", "HTTP2-Settings": "AAMAAABkAAQAAP__"}

PASSED = {"User-Agent": "me", "Accept-Language": "fr", "Cookie": "a=b; c=d", "X-Mine": "1",
          "Authorization": "Bearer x", "Origin": "https://a.test", "Referer": "https://a.test/",
          "Traceparent": "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"}


class Headers(RequestCase):
    def test_the_balancer_tells_who_the_client_is(self):
        for lies in ({}, dict.fromkeys(REPLACED, LIE)):
            told = self.told(lies)
            self.assertEqual({name: told.get(name.lower()) for name in REPLACED}, REPLACED)
        self.assertNotEqual(self.told({"X-Request-ID": LIE})["x-request-id"], LIE)

    def test_the_port_is_the_one_that_the_client_named(self):
        for method in ("GET", "POST"):
            for port in ("81", str(self.cluster.nginx.https_port)):
                told = self.told({}, host=f"{SITE}:{port}", method=method)
                self.assertEqual(told["x-forwarded-port"], port)
        self.assertEqual(json.loads(self.get_plain(PLAIN)[2])["headers"]["x-forwarded-port"], "80")

    def test_nothing_else_that_a_client_says_of_itself_arrives(self):
        told = self.told(dict.fromkeys(REMOVED, LIE))
        self.assertEqual({name for name, value in told.items() if LIE in value}, set())
        _, _, body = self.get_plain(PLAIN, headers=dict.fromkeys(REMOVED, LIE))
        self.assertNotIn(LIE, body)

    def test_headers_for_one_connection_end_here(self):
        told = self.told({**FOR_ONE_CONNECTION, "Connection": "Upgrade, HTTP2-Settings, TE"})
        kept = {name for name in FOR_ONE_CONNECTION if told.get(name.lower())}
        self.assertEqual(kept, set())

    def test_no_client_has_the_next_proxy_remove_what_the_balancer_tells(self):
        told = self.told({"Connection": ", ".join(["close", *REPLACED])})
        self.assertEqual({name: told.get(name.lower()) for name in REPLACED}, REPLACED)
        self.assertNotIn("x-real-ip", told.get("connection", "").lower())

    def test_all_others_arrive_as_they_were_sent(self):
        told = self.told(PASSED)
        self.assertEqual({name: told.get(name.lower()) for name in PASSED}, PASSED)

    def test_guarded_paths_are_guarded_however_they_are_written(self):
        for path in ("/admin", "/Admin", "/ADMIN/x", "/admin/", "/%41dmin", "/aDmIn?x"):
            self.assertEqual(self.get(path).status, 403, path)
        for path in ("//admin", "//Admin//x", "/admin//"):
            self.assertEqual(self.get(path).status, 403, path)
        for path in ("/administration", "/BELOW", "/below/x", "/img/https://a.test/b", "/a%2Fb"):
            told = self.get(path)
            self.assertEqual((told.status, json.loads(told.body)["path"]), (200, path))


class Underscores(RequestCase):
    API = "api.scrimp.test"
    APPLICATIONS = {"api": {"underscore-headers": True, "request-headers": {"X-Own-Name": "ours"}},
                    "locked": {"basic-auth": [f"joe:{HASH}"], "skip-auth-preflight": True}}
    LOOK_ALIKES = [*REMOVED, "X_Request_ID", "X_Forwarded_Client-Subject", "Remote_User",
                   "X-Auth_Request-User", "CF_Connecting_IP"]

    def test_they_arrive_but_their_look_alikes_do_not(self):
        sent = {"api_key": "k", "x-amz-meta-file_name": "a"}
        # Debian has backported the removal, so only Caddy's log message identifies those builds.
        removes = ENGINE == "caddy" and b"header containing underscore" in Path(CADDY).read_bytes()
        headers = sent | dict.fromkeys(self.LOOK_ALIKES, LIE)
        own = {"X_Own-Name": LIE} if ENGINE == "nginx" else {}
        for told in (self.told(headers | own, host=self.API), self.told(headers),
                     self.told(headers, host=OPEN),
                     json.loads(self.get_plain(PLAIN, headers=headers)[2])["headers"]):
            self.assertEqual({name: told.get(name) for name in sent},
                             dict.fromkeys(sent) if removes else sent)
            self.assertEqual({name for name, value in told.items() if LIE in value}, set())

    def test_status_says_that_only_caddy_may_remove_them(self):
        status = scrimplb("status", "--config-file", self.cluster.balancer.config_path).stdout
        self.assertEqual("underscore-headers: Caddy removes" in " ".join(status.split()),
                         ENGINE == "caddy", status)

    def test_the_handshake_with_that_site_brings_no_look_alike_to_another(self):
        lies = "".join(f"{name}: {LIE}\r\n" for name in self.LOOK_ALIKES)
        for host in (SITE, OPEN):
            with self.cluster.client.open(self.API, self.cluster.nginx.https_port) as connection:
                connection.sendall(
                    f"GET / HTTP/1.1\r\n{lies}Host: {host}\r\nConnection: close\r\n\r\n".encode())
                response = connection.makefile("rb").read().decode()
            self.assertIn("x-real-ip", response)
            self.assertNotIn(LIE, response)

    def test_a_look_alike_does_not_make_an_ordinary_request_skip_the_password(self):
        answer = self.get(host="locked.scrimp.test", method="OPTIONS", headers={
            "Origin": "https://a.test", "Access_Control_Request_Method": "PUT"})
        if answer.status != 401:
            self.assertIn("access-control-request-method", json.loads(answer.body)["headers"])


@unittest.skipUnless(ENGINE == "nginx", "these mechanisms exist only in nginx")
class UnderscoresBesideOwnSites(RequestCase):
    def test_no_look_alike_reaches_a_site_that_the_operator_adds(self):
        nginx, config = self.cluster.nginx, self.cluster.balancer.config_path
        self.assertIn("api_key", self.told({"api_key": "k"}))
        self.assertNotIn("underscore", scrimplb("doctor", "--config-file", config).stdout)
        Path(nginx.target).with_name("own.conf").write_text(f"""server {{
            listen {nginx.https_port} ssl; server_name own.example;
            ssl_certificate {nginx.chain}; ssl_certificate_key {nginx.key};
            return 200 "own site, user: $http_remote_user."; }}""")

        def own_page():
            with self.cluster.client.open(SITE, nginx.https_port) as connection:
                connection.sendall(f"GET / HTTP/1.1\r\nRemote_User: {LIE}\r\n"
                                   "Host: own.example\r\nConnection: close\r\n\r\n".encode())
                return re.search("own site.*", connection.makefile("rb").read().decode())

        # The balancer's reload is the first to load that site.
        self.assertEqual(wait_until(own_page, 120, "the operator's site")[0], "own site, user: .")
        self.assertIn(f"your own nginx sites also use port {nginx.https_port}",
                      " ".join(scrimplb("doctor", "--config-file", config).stdout.split()))
        plain = json.loads(self.get_plain(PLAIN, headers={"api_key": "k"})[2])
        self.assertIn("api_key", plain["headers"])


class BehindProxies(RequestCase):
    """What the one trusted proxy says is believed, and nobody else."""

    SETTINGS = {"trusted-proxies": [f"{FRONT}/32", "10.9.0.0/16"], "public-https-port": 443}
    APPLICATIONS = {"limited": {"rate-limit": "1/m"},
                    "internal": {"allow": [f"{FRONT}/32", "10.0.0.0/8"]},
                    "blocking": {"deny": ["203.0.113.0/24"]},
                    "api": {"underscore-headers": True}}
    REFUSED = {"caddy": {"limited"}, "nginx": {"api"}}.get(ENGINE, set())

    def test_a_look_alike_of_the_proxys_header_is_not_believed(self):
        answer = self.get(headers={"X_Forwarded_Host": LIE}, source=FRONT, host="api.scrimp.test")
        self.assertEqual(answer.status, 503 if "api" in self.REFUSED else 200)
        self.assertNotIn(LIE, answer.body)
        told = self.told({"X_Forwarded_Host": LIE, "CF_Connecting_IP": LIE}, source=FRONT)
        self.assertNotIn(LIE, told.values())

    def test_the_client_is_the_last_address_that_is_no_trusted_proxy(self):
        for chain, client in ((f"{LIE}, 203.0.113.9", "203.0.113.9"),
                              (f"{LIE}, 203.0.113.9, 10.9.0.1,10.9.3.4", "203.0.113.9"),
                              ("2001:db8::7", "2001:db8::7"), ("203.0.113.9", "203.0.113.9")):
            told = self.told({"X-Forwarded-For": chain}, source=FRONT)
            self.assertEqual((told["x-forwarded-for"], told["x-real-ip"]), (client, client), chain)
        self.assertEqual(self.told({}, source=FRONT)["x-forwarded-for"], FRONT)
        told = self.told({"X-Forwarded-For": "203.0.113.9", "X-Forwarded-Host": LIE},
                         source=STRANGER)
        self.assertEqual((told["x-forwarded-for"], told["x-real-ip"]), (STRANGER, STRANGER))
        self.assertEqual(told["x-forwarded-host"], SITE)

    def test_an_entry_with_a_port_is_read(self):
        for last, client in (("203.0.113.9:4711", "203.0.113.9"),
                             ("[2001:db8::9]:4711", "2001:db8::9"),
                             ("[2001:db8::9]:4711, 10.9.0.1:65535", "2001:db8::9"),
                             ("10.9.0.1:80", LIE)):
            told = self.told({"X-Forwarded-For": f"unknown, {LIE}, {last}"}, source=FRONT)
            self.assertEqual((told["x-forwarded-for"], told["x-real-ip"]), (client, client), last)

    def test_an_entry_that_cannot_be_read_is_neither_the_claim_before_it_nor_the_proxy(self):
        def internal(chain):
            return self.get(headers={"X-Forwarded-For": chain}, source=FRONT,
                            host="internal.scrimp.test").status

        for chain in ("10.0.0.1", "10.9.0.1", "10.9.0.1:80,10.9.0.2", "unknown, 10.0.0.1"):
            self.assertEqual(internal(chain), 200, chain)
        for last in ("unknown", "_hidden", "unix:", "", "300.0.0.1", "10.0.0.1:99999", "10.0.0.1x",
                     "2001:db8:1:2:3:4:5:6:4711", '"10.0.0.1"', "unknown, 10.9.0.1"):
            for chain in (f"10.0.0.1, {last}", f"10.9.0.1, {last}"):
                self.assertEqual(internal(chain), 403, chain)
                told = self.told({"X-Forwarded-For": chain}, source=FRONT)
                self.assertEqual((told["x-forwarded-for"], told["x-real-ip"]),
                                 ("0.0.0.0", "0.0.0.0"), chain)

    def test_no_claim_of_a_client_hides_the_entry_behind_it(self):
        for claim in ('"', '10.0.0.1, "', '"\\', "[", "{", "unknown", ",", "10.0.0.1," * 500):
            chain = {"X-Forwarded-For": f"{claim}, 203.0.113.9"}
            self.assertEqual(self.told(chain, source=FRONT)["x-real-ip"], "203.0.113.9", claim)
            answer = self.get(headers=chain, source=FRONT, host="blocking.scrimp.test")
            self.assertEqual(answer.status, 403, claim)

    def test_scheme_and_host_are_those_that_the_proxy_names(self):
        told = self.told({"X-Forwarded-Host": "www.public.test", "X-Forwarded-Proto": "https",
                          "X-Forwarded-Port": "1", "Forwarded": "for=6.6.6.6"}, source=FRONT)
        self.assertEqual(told["x-forwarded-host"], "www.public.test")
        self.assertEqual(told["x-forwarded-proto"], "https")
        self.assertEqual((told["x-forwarded-port"], told.get("forwarded")), ("443", None))
        for said, port in (({"X-Forwarded-Host": "www.public.test:81"}, "81"),
                           ({"X-Forwarded-Proto": "http"}, "80")):
            self.assertEqual(self.told(said, source=FRONT)["x-forwarded-port"], port)

    def test_guards_judge_the_client(self):
        for source, chain, status in ((FRONT, "203.0.113.9", 200),
                                      (FRONT, "203.0.113.9, 198.51.100.1", 403),
                                      (FRONT, "198.51.100.1", 403), (FRONT, "", 403),
                                      (STRANGER, "203.0.113.9", 403)):
            answer = self.get("/Admin", {"X-Forwarded-For": chain}, source)
            self.assertEqual(answer.status, status, (source, chain))

    def test_rates_are_those_of_the_client(self):
        if self.REFUSED:
            self.skipTest("caddy counts no requests")
        for client, status in (("203.0.113.9", 200), ("203.0.113.10", 200), ("203.0.113.9", 429)):
            answer = self.get(headers={"X-Forwarded-For": client}, source=FRONT,
                              host="limited.scrimp.test")
            self.assertEqual(answer.status, status, client)

    def test_who_ended_tls_in_front_is_not_sent_back(self):
        secured = {"X-Forwarded-Proto": "https", "X-Forwarded-For": "198.51.100.1"}
        status, _, body = self.get_plain(SITE, "/x", secured, FRONT)
        self.assertEqual(status, 200)
        self.assertEqual(json.loads(body)["headers"]["x-forwarded-proto"], "https")
        self.assertEqual(self.get_plain(SITE, "/admin", secured, FRONT)[0], 403)
        secured["X-Forwarded-For"] = "203.0.113.9"
        self.assertEqual(self.get_plain(SITE, "/admin", secured, FRONT)[0], 200)
        self.assertEqual(self.get_plain("nobody.scrimp.test", "/", secured, FRONT)[0], 503)
        self.assertEqual(self.get_plain(PLAIN, "/")[0], 200)
        for source, proto in ((STRANGER, "https"), (FRONT, "http")):
            status, where, _ = self.get_plain(SITE, "/x", {"X-Forwarded-Proto": proto}, source)
            self.assertEqual((status, where), (301, f"https://{SITE}/x"), (source, proto))


if __name__ == "__main__":
    unittest.main()
