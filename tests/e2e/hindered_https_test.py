"""Certificates and their renewals where the balancer's own view is wrong, or others are slow. On
machines with our packages, against pebble and Knot."""

import base64
import http.client
import http.server
import json
import pathlib
import socket
import ssl
import threading
import unittest

from harness.https_case import HERE, ISSUED, HttpsCase
from harness.installed import InstalledMachine
from harness.knot import Knot
from harness.process import run
from harness.site_case import BALANCER
from harness.wait import NotInTime, wait_until

ZONE = "example.org"
CDN, NAMED, CLOSED, DUCK = (f"{each}.{ZONE}" for each in ("cdn", "named", "closed", "duck"))
CHALLENGE = f"_acme-challenge.{DUCK}"
CALLS = "/var/lib/scrimplb/calls"


def connect(site: str) -> ssl.SSLSocket:
    return ssl._create_unverified_context().wrap_socket(
        socket.create_connection((BALANCER, 443), 60), server_hostname=site)


def get(site: str, path: str) -> tuple[int, bytes]:
    connection = http.client.HTTPConnection(site)
    with connect(site) as connection.sock:
        connection.request("GET", path)
        answer = connection.getresponse()
        return answer.status, answer.read()


def certificate_of(site: str) -> bytes | None:
    with connect(site) as connection:
        return connection.getpeercert(True)


class Edge(http.server.BaseHTTPRequestHandler):
    """A CDN that forces HTTPS, and takes any certificate from the balancer."""

    def do_GET(self) -> None:
        has_tls = isinstance(self.connection, ssl.SSLSocket)
        status, body = get(CDN, self.path) if has_tls else (301, b"")
        self.send_response_only(status)
        self.send_header("Location", f"https://{CDN}{self.path}")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


class Story(HttpsCase):
    def start_name_server(self, folder: pathlib.Path) -> None:
        self.knot = self.enterContext(Knot(HERE, folder, ZONE, port=53, records=[
            f"cdn A {HERE}", f"named A {BALANCER}", f"closed A {BALANCER}"]))

    def start_cdn(self) -> None:
        for port in (80, 443):
            server = self.enterContext(http.server.ThreadingHTTPServer((HERE, port), Edge))
            if port == 443:
                server.socket = self.front.socket.context.wrap_socket(server.socket, True)
            threading.Thread(target=server.serve_forever, daemon=True).start()
            self.addCleanup(server.shutdown)

    def wait_status(self, balancer: InstalledMachine, words: str) -> None:
        self.wait_for(words, lambda: balancer.root.try_run("scrimplb", "status").stdout)

    def begin_renewal(self, balancer: InstalledMachine, *sites: str) -> dict[str, bytes | None]:
        """Returns the present certificates."""
        before = {site: certificate_of(site) for site in sites}
        self.front.due.update(self.renewal_id(balancer, site) for site in sites)
        balancer.systemctl("restart", "scrimplb")  # It asks for the windows when it starts.
        return before

    def wait_renewed(self, before: dict[str, bytes | None]) -> None:
        wait_until(lambda: all(certificate_of(site) != old for site, old in before.items()), 120,
                   "all are renewed", every=0.2)

    def behind_a_cdn_and_named_like_its_site(self, balancer: InstalledMachine) -> None:
        self.start_cdn()
        balancer.file("/etc/hosts").write_text(f"10.0.0.77 {NAMED}\n")
        self.front.lags = True
        self.assertIn(ISSUED, self.type(
            balancer, f"scrimplb serve {CDN} 8080 --allow 192.0.2.0/24,{BALANCER},127.0.0.0/8"))
        self.type(balancer, f"scrimplb serve {NAMED} 8080 --drop-guards")
        self.wait_for("the shop", lambda: self.visit_trusting(balancer, NAMED))
        unknown = "/.well-known/acme-challenge/of-the-application"
        self.assertEqual(get(CDN, unknown)[0], 403)
        self.assertEqual(get(NAMED, unknown), (200, b"answered by the shop\n"))
        self.wait_renewed(self.begin_renewal(balancer, CDN, NAMED))
        self.assertEqual(len(self.front.orders), 4)
        self.front.lags = False

    def with_a_firewall_that_opens_late(self, balancer: InstalledMachine) -> None:
        nft = balancer.network.command("nft")
        close = ("table ip closed { chain input { type filter hook input priority 0; "
                 "iifname eth0 tcp dport 80 reject with tcp reset; }; }")
        serve = f"scrimplb serve {CLOSED} 8080 --drop-guards"
        run(*nft, close)
        self.assertIn("setup balancer --public-dns", self.type(balancer, serve, status=3))
        run(*nft, "delete table ip closed")
        self.assertIn(ISSUED, self.type(balancer, serve))
        run(*nft, close)
        before = self.begin_renewal(balancer, CLOSED)
        self.wait_status(balancer, "Open port 80")
        run(*nft, "delete table ip closed")
        self.type(balancer, serve)
        self.wait_renewed(before)

    def show_values(self, balancer: InstalledMachine, values: int) -> None:
        """As name servers that are late, of a provider with one value."""
        calls = balancer.file(CALLS)

        def writes() -> list[dict[str, str]]:
            lines = calls.read_text().split("\n")[:-1]
            return [each for each in map(json.loads, lines) if each["action"] != "list"]

        def wait_for_writes(count: int) -> None:
            try:
                wait_until(lambda: len(writes()) >= count, 120, f"{count} writes", every=0.2)
            except NotInTime as late:
                self.fail("\n".join([
                    f"{late}: {writes()}", f"TXT: {self.knot.values(CHALLENGE, 'TXT')}",
                    balancer.root.try_run("scrimplb", "status").stdout, balancer.log(),
                    self.pebble.log()[-4000:]]))

        for count in range(1, 2 * values, 2):
            wait_for_writes(count)
            self.knot.update(f"delete {CHALLENGE}. TXT",
                             f'add {CHALLENGE}. 1 TXT "{writes()[-1]["value"]}"')
        wait_for_writes(2 * values)
        self.assertEqual([each["action"] for each in writes()], ["add", "remove"] * values)
        calls.write_text("")

    def with_slow_name_servers_and_one_value(self, balancer: InstalledMachine) -> None:
        self.front.orders.clear()
        flags = "--timeout 2m --drop-guards"  # The CDN's site has the same target, and a guard.
        self.assertIn(f"0 of 1 name servers show {CHALLENGE}",
                      self.type(balancer, f"scrimplb serve '*.{DUCK}' 8080 {flags}"))
        self.assertIn("is queued behind the TXT record of another",
                      self.type(balancer, f"scrimplb serve {DUCK} 8080 {flags}"))
        self.show_values(balancer, 2)
        for site in (DUCK, f"a.{DUCK}"):
            self.wait_for("the shop", lambda site=site: self.visit_trusting(balancer, site))
        logged = len(self.pebble.log())
        before = self.begin_renewal(balancer, DUCK, f"a.{DUCK}")
        # Pebble reuses one in a hundred valid authorizations, even with PEBBLE_AUTHZREUSE=0.
        wait_until(lambda: self.pebble.log()[logged:].count("Added order") == 2, 120, "two orders")
        self.show_values(balancer, self.pebble.log()[logged:].count("authorizations in the db"))
        self.wait_renewed(before)
        self.assertEqual(len(self.front.orders), 4)

    def with_all(self, proxy: str) -> None:
        balancer = self.add_https_balancer(proxy, **{"public-dns": {
            "provider": "exec", "zone": DUCK,
            "provider-config": {"command": ["sh", "-c", f'echo "$(cat)" >>{CALLS}']}}})
        self.behind_a_cdn_and_named_like_its_site(balancer)
        self.with_a_firewall_that_opens_late(balancer)
        self.with_slow_name_servers_and_one_value(balancer)


class Nginx(Story):
    def test_behind_a_cdn_and_named_like_its_site(self) -> None:
        self.behind_a_cdn_and_named_like_its_site(self.add_https_balancer())


class Long(Story):
    def test_nginx(self) -> None:
        self.with_all("nginx")

    def test_haproxy(self) -> None:
        self.with_all("haproxy")

    def test_caddy(self) -> None:
        self.with_all("caddy")


class Binding(Story):
    KEY = base64.urlsafe_b64encode(b"\xfb\xff" * 16).decode().rstrip("=")
    pebble_settings = {"externalAccountBindingRequired": True,
                       "externalAccountMACKeys": {"kid-1": KEY}}

    def test_each_missing_setting_is_named_until_the_certificate_comes(self) -> None:
        balancer = self.add_https_balancer()

        def serve_with(settings: dict[str, str], status: int) -> str:
            self.change(balancer, lambda file: file["load-balancer-config"][
                "automatic-https"].update(settings))
            balancer.systemctl("restart", "scrimplb")
            return self.type(balancer, f"scrimplb serve {NAMED} 8080", status)

        self.assertIn("take one of default", serve_with({"profile": "long"}, 3))
        self.assertIn("set eab-key-id and eab-key-file", serve_with({"profile": "default"}, 3))
        balancer.file("/etc/eab").write_bytes(f"{self.KEY}\r\n".encode("utf-16"))
        self.assertIn(ISSUED, serve_with({"eab-key-id": "kid-1", "eab-key-file": "/etc/eab"}, 0))
        self.assertEqual([each["profile"] for each in self.front.orders], ["default"])


if __name__ == "__main__":
    unittest.main()
