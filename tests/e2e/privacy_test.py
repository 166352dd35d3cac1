"""With default settings, no URL, header, CDN or log gives away a guarded page or a visitor.
SCRIMP_ENGINE names the proxy."""

import pathlib
import unittest

from harness.node import application
from harness.request_case import CLIENT, FRONT, SITE, STRANGER, RequestCase
from harness.wait import wait_until

GUARDED, STATIC = "guarded.scrimp.test", "static.scrimp.test"
IDENTITY = ("Remote-User", "Remote-Groups", "X-Auth-Request-Email", "X-Authentik-Username",
            "X-WebAuth-User", "Cf-Access-Authenticated-User-Email")


class Guards(RequestCase):
    APPLICATIONS = {
        "guarded": {"allow": [CLIENT]},
        "static": {"allow": [CLIENT], "response-headers": {"Cache-Control": "public, max-age=9"}}}

    @classmethod
    def further_applications(cls, address):
        site = application("dotted", cls.cluster.nginx.https_port, cls.server.port, [SITE])
        return [{**site, "paths": ["/admin.css"]}]

    def test_a_guard_covers_the_formats_and_parameters_of_its_path(self):
        for path in ("/admin.json", "/Admin.CSV?x=1", "/admin;x", "/admin;x/users",
                     "/admin%2ejson", "/admin%3bx", "/admin\\users"):
            self.assertEqual(self.get(path).status, 403, path)
        for path in ("/below/..;/admin", "/below/%2e%2e;x/admin", "/;x/admin", "/.;/admin",
                     "/below/..\\admin"):
            self.assertEqual(self.get(path).status, 400, path)

    def test_other_paths_stay_open(self):
        for path in ("/administration", "/admin-guide.html", "/below/admin.json", "/admin.css",
                     "/shop;jsessionid=1", "/shop;v=1/cart", "/;jsessionid=1", "/a..b/c",
                     "/?a=/../"):
            self.assertEqual(self.get(path).status, 200, path)

    def response_headers(self, host, *headers):
        lines = "".join(f"{each}\r\n" for each in headers)
        head = f"HTTP/1.1 200 OK\r\n{lines}Content-Length: 0\r\n\r\n"
        self.server.answers["/file"] = head.encode()
        response = self.get("/file", host=host)
        self.assertEqual(response.status, 200)
        return response.headers

    def test_a_guarded_response_is_private_to_shared_caches(self):
        for sent, expected in (("", "private"), ("max-age=60", "private, max-age=60"),
                               ("public, max-age=60", "private, max-age=60"),
                               ("max-age=60, Public", "max-age=60, private"),
                               ('private="Set-Cookie"', 'private, private="Set-Cookie"'),
                               ("private, max-age=60", "private, max-age=60"),
                               ("no-store", "no-store")):
            own = [f"Cache-Control: {sent}"] if sent else []
            headers = self.response_headers(GUARDED, "CDN-Cache-Control: max-age=60", *own)
            self.assertEqual(headers["cache-control"], expected)
            self.assertNotIn("cdn-cache-control", headers)
        self.assertEqual(self.response_headers(STATIC)["cache-control"], "private, max-age=9")

    def test_a_public_response_keeps_its_headers(self):
        headers = self.response_headers(SITE, "CDN-Cache-Control: max-age=60",
                                        "Cache-Control: public")
        self.assertEqual((headers["cache-control"], headers["cdn-cache-control"]),
                         ("public", "max-age=60"))

    def test_no_client_can_state_its_identity_or_address(self):
        forged = dict.fromkeys((*IDENTITY, "Remote_User", "CF-Connecting-IP"), "forged")
        self.assertNotIn("forged", self.told(forged).values())


class BehindProxies(RequestCase):
    SETTINGS = {"trusted-proxies": [FRONT], "identity-proxies": [STRANGER]}

    def received(self, source):
        sent = dict.fromkeys((*IDENTITY, "Remote_User", "CF-Connecting-IP"), "stated")
        told = self.told({**sent, "X-Forwarded-For": STRANGER}, source=source)
        return {name for name, value in told.items() if "stated" in value}

    def test_a_cdn_states_only_the_address(self):
        self.assertEqual(self.received(FRONT), {"cf-connecting-ip"})

    def test_an_identity_proxy_states_only_the_identity(self):
        self.assertEqual(self.received(STRANGER), {name.lower() for name in IDENTITY})

    def test_a_visitor_states_nothing(self):
        self.assertEqual(self.received(CLIENT), set())


class Logs(RequestCase):
    def logs_with(self, text):
        proxy = self.cluster.nginx
        logs = {path.name: path.read_text() for path in pathlib.Path(proxy.prefix).glob("*.log")}
        if proxy.generator == "haproxy":
            logs["requests.log"] = b"".join(proxy.journal.copy()).decode()
        return [name for name, log in logs.items() if text in log]

    def test_a_site_writes_one_log_or_none(self):
        self.get("/?token=first")
        wait_until(lambda: self.logs_with("token=first"), 10, "a line in the request log")
        self.assertEqual(self.logs_with("token=first"), ["requests.log"])
        balancer = self.cluster.balancer
        balancer.stop()
        with_log = self.cluster.nginx.text()
        del balancer.config["load-balancer-config"]["access-log"]
        self.cluster.start_balancer()
        wait_until(lambda: self.cluster.nginx.text() != with_log, 30, "the log is off")
        self.cluster.wait_quiet(0.5)
        wait_until(lambda: self.get().status == 200, 30, "the site is served")
        self.server.answers["/broken?token=second"] = (
            b"HTTP/1.1 200 OK\r\n:\r\nContent-Length: x\r\n\r\n")
        self.assertEqual([self.get(f"/{each}?token=second").status for each in ("", "admin")],
                         [200, 403])
        self.assertIn(self.get("/broken?token=second").status, (502, 503))
        self.get("/?token=second", host="unknown.scrimp.test")
        self.get_plain(SITE, "/?token=second")
        self.cluster.nginx.reload()  # Workers flush their logs when they exit.
        self.cluster.wait_quiet(0.5)
        self.assertEqual(self.logs_with("token=second"), [])


if __name__ == "__main__":
    unittest.main()
