"""Many sites with a certificate each, as the packages run them: a daemon without root, the root
helper, and workers of www-data, which read a site's encrypted certificate at each handshake."""

import base64
import os
import pathlib
import re
import shutil
import socket
import ssl
import unittest

from activation_test import USER, HelperCase
from guards_test import PASSWORD
from harness.authority import NEW_RSA, Authority
from harness.client import Client
from harness.cluster import Cluster
from harness.echo import Echo
from harness.load import Load
from harness.many import MAP, cause_search, is_read_at_handshake
from harness.node import application, scrimplb
from harness.packaged import WORKERS, with_packaged_workers
from harness.process import try_run
from harness.wait import wait_until

SITES = [f"d{number}.many.example" for number in range(34)]
SERVER_BUDGET = 10
BUSY_REQUESTS_MIN = 100
NEW_P384 = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:secp384r1"]
"""A certificate with such a key has a server of its own."""


class CertificatesCase(HelperCase):
    SETTINGS: dict[str, object] = {}

    def make_cluster(self) -> Cluster:
        cluster = with_packaged_workers(Cluster())
        self.folder = pathlib.Path(cluster.directory, "certificates")
        self.folder.mkdir(mode=0o700)
        cluster.balancer = cluster.make_balancer(
            **{"certificate-directory": str(self.folder), **self.SETTINGS})
        return cluster

    def setUp(self) -> None:
        super().setUp()
        self.authority = Authority(self.cluster.directory, self.cluster.nginx.chain)
        self.encrypted = pathlib.Path(self.cluster.nginx.target).with_name(".scrimplb-encrypted")
        self.serials: dict[str, int] = {}
        self.issued = 0

    def issue(self, domain: str, new: list[str] | None = None) -> None:
        chain, key = self.authority.sign(domain, new=new)
        (self.folder / f"{domain.replace('*', '_')}.pem").write_text(chain + key)
        self.issued += 1
        self.serials[domain] = self.issued

    def shown(self, domain: str) -> int:
        """The serial number of its certificate; 0 if the handshake fails."""
        context = ssl.create_default_context(cafile=self.authority.path)
        try:
            with socket.create_connection(("127.0.0.1", self.cluster.nginx.https_port), 5) as raw, \
                    context.wrap_socket(raw, server_hostname=domain) as secure:
                return int(str((secure.getpeercert() or {})["serialNumber"]), 16)
        except OSError:
            return 0

    def wait_shown(self) -> None:
        wait_until(lambda: all(self.shown(domain.replace("*", "Any")) == serial
                               for domain, serial in self.serials.items()),
                   90, "each name has its certificate")

    def usable_keys(self, user: str) -> list[str]:
        """The files beside the target that the user can read, with a key that is not encrypted."""
        files = [str(path) for path in self.encrypted.parent.rglob("*") if path.is_file()]
        found = try_run("setpriv", f"--reuid={user}", "--regid=nogroup", "--clear-groups", "grep",
                        "-slzP", r"PRIVATE KEY-----\n[A-Za-z0-9+/]{64}|^[0-9a-f]{64}$", *files)
        return str(found.stdout).split()


class ManyCertificates(CertificatesCase):
    SETTINGS = {"traffic-metrics": False}
    """Otherwise the tests' requests would take their sites out of the shared servers."""

    def test_sites_share_a_server_beyond_the_budget_and_lose_no_request(self) -> None:
        self.issue(SITES[0])
        for domain in SITES[1:3]:
            self.issue(domain, NEW_P384)
        self.start_unprivileged()
        plain = self.cluster.add_backend("plain", domains=SITES[1:])
        own = self.cluster.add_backend("own", application_name="own", domains=SITES[:1])
        own.node.config["backend-config"]["applications"][0]["body-limit"] = "1m"
        for backend in (plain, own):
            backend.start()
        wait_until(lambda: len(self.cluster.nginx.routes()) == 2, 30, "both are routed")
        self.wait_shown()
        self.cluster.wait_quiet()
        self.assertNotIn(MAP, self.cluster.nginx.text())
        with Load(self.authority.path, SITES[:3], self.cluster.nginx.https_port, rate=50) as load:
            for domain in (*SITES, "*.wild.example"):
                self.issue(domain)
            self.issue("rsa.wild.example", NEW_RSA)
            self.wait_shown()
        self.assertEqual(load.failed, [])
        text = self.target()
        self.assertEqual(text.count(b"ssl_password_file"), 1)
        self.assertEqual(text.count(b"ssl_certificate "), SERVER_BUDGET,
                         "the shared server counts as three; RSA and the fallback add two")
        self.assertEqual(self.shown("unknown.example"), 0)
        self.assertIn(str(self.encrypted / "password"), self.usable_keys("root"))
        self.assertEqual(self.usable_keys(WORKERS) + self.usable_keys(USER), [])
        self.assertFalse(self.cluster.nginx.failed_reloads())

    def test_sites_with_equal_options_share_a_server_and_keep_backends_and_guards(self) -> None:
        kinds = [{"basic-auth": [f"joe:{PASSWORD}"]}, {"allow": ["127.9.0.0/16"]},
                 {"allow": ["127.0.0.0/16"]}, {"paths": ["/in"], "strip-prefix": True}]
        sites = SITES[:2 * len(kinds)]
        for domain in SITES[:SERVER_BUDGET + 1]:
            self.issue(domain, NEW_P384)
        self.start_unprivileged()
        backend, port = self.cluster.add_backend("all"), self.cluster.nginx.https_port
        announced = backend.node.config["backend-config"]["applications"] = []
        for number, domain in enumerate(sites):
            server = Echo(f"site{number}", backend.node.address)
            self.addCleanup(server.close)
            announced.append({**application(server.name, port, server.port, [domain]),
                              **kinds[number % len(kinds)]})
        backend.start()
        client = Client(self.authority.path)
        knows = {"Authorization": "Basic " + base64.b64encode(b"joe:secret").decode()}

        def answers() -> list[str]:
            """All over connections to the first site, as a browser may reuse one."""
            told = [client.get(sites[0], port, "/in/x", {"Host": domain, **headers})
                    for headers in ({}, knows) for domain in sites]
            return [each.backend or each.headers.get("www-authenticate", str(each.status))
                    for each in told]

        def has_form(is_many: bool) -> bool:
            cause_search(self.folder)
            self.assertEqual(answers(), right)
            return (MAP in self.cluster.nginx.text()) == is_many

        right = ['Basic realm="Password for site0"', "403", "site2", "site3",
                 'Basic realm="Password for site4"', "403", "site6", "site7",
                 "site0", "403", "site2", "site3", "site4", "403", "site6", "site7"]
        wait_until(lambda: answers() == right, 30, "all sites answer")
        self.cluster.wait_quiet()
        for domain in sites:
            self.issue(domain)
        wait_until(lambda: has_form(True), 90, "the form for many")
        self.wait_shown()
        self.cluster.wait_quiet()
        self.assertTrue(has_form(True))
        # The two kinds with an allow list differ only in a value, and share a server too.
        self.assertEqual(self.target().count(b"ssl_password_file"), len(kinds) - 1)
        with client.open(sites[6], port) as nameless:
            nameless.sendall(b"GET / HTTP/1.0\r\n\r\n")
            self.assertIn(b" 421 ", nameless.recv(100))
        for domain in sites:
            self.issue(domain, NEW_P384)
        wait_until(lambda: has_form(False), 90, "the form for few")
        self.cluster.wait_quiet()
        self.assertTrue(has_form(False))

    def test_server_blocks_do_not_grow_or_shrink_beyond_the_budget(self) -> None:
        self.issue(SITES[0])
        self.start_unprivileged()
        self.cluster.add_backend("plain", domains=SITES[:1]).start()
        wait_until(self.cluster.nginx.routes, 30, "the backend is routed")
        blocks = []
        for count in (SERVER_BUDGET + 1, SERVER_BUDGET + 2, 20, len(SITES)):
            for domain in set(SITES[:count]) - set(self.serials):
                self.issue(domain)
            self.wait_shown()
            blocks.append(self.target().count(b"\nserver {"))
        self.assertEqual(blocks, blocks[:1] * 4)

    def test_lost_copies_are_written_anew_and_unreadable_ones_given_up(self) -> None:
        for domain in SITES:
            self.issue(domain)
        self.start_unprivileged()
        self.cluster.add_backend("plain", domains=SITES).start()
        wait_until(self.cluster.nginx.routes, 30, "the backend is routed")
        self.wait_shown()
        self.cluster.wait_quiet()  # A rollout would write into the folder while it is removed.
        shutil.rmtree(self.encrypted)
        self.issue(SITES[0])
        self.wait_shown()
        self.assertIn(MAP, self.cluster.nginx.text())
        os.chmod(self.encrypted, 0o700)
        self.issue(SITES[0])
        self.wait_shown()
        self.assertNotIn(MAP, self.cluster.nginx.text())
        status = scrimplb("status", "--config-file", self.balancer.config_path)
        self.assertIn("The proxy cannot read the certificates", " ".join(status.stdout.split()))
        self.assertIn("certificate-unusable", self.balancer.codes())


class BusyCertificates(CertificatesCase):
    def test_a_busy_certificate_gets_its_server_at_the_next_change_and_keeps_it(self) -> None:
        nginx, sites = self.cluster.nginx, sorted(SITES[:SERVER_BUDGET + 2])
        busy = sites[-1]
        for domain in sites:
            self.issue(domain)
        daemon = self.start_unprivileged()
        self.cluster.add_backend("quiet", domains=sites[:-1]).start()
        self.cluster.add_backend("busy", application_name="busy", domains=[busy]).start()
        wait_until(lambda: len(nginx.routes()) == 2, 30, "both are routed")
        self.wait_shown()
        self.cluster.wait_quiet()
        self.assertTrue(is_read_at_handshake(nginx.text(), busy))
        before, reloads = self.target(), nginx.reloads()

        def command(*words: str) -> str:
            done = scrimplb(*words, "--config-file", self.balancer.config_path)
            self.assertEqual(done.returncode, 0, done.stderr)
            return str(done.stdout)

        def generation() -> str:
            return str(re.findall(r"# Generation (\w+)", nginx.text())[0])

        client = Client(self.authority.path)
        for _ in range(2 * BUSY_REQUESTS_MIN):
            self.assertEqual(client.get(busy, nginx.https_port).backend, "busy")
        command("reload")
        self.cluster.wait_quiet()
        self.assertEqual((self.target(), nginx.reloads()), (before, reloads))
        self.assertEqual(command("config", "diff", generation()), "")

        self.issue(sites[0])
        self.wait_shown()
        self.cluster.wait_quiet()
        self.assertFalse(is_read_at_handshake(nginx.text(), busy))
        self.assertEqual(self.target().count(b"\nserver {"), before.count(b"\nserver {"))

        before, reloads = self.target(), nginx.reloads()
        daemon.stop()
        self.start_unprivileged()
        wait_until(self.balancer.is_rolled_out, 30, "the node has rendered its table")
        self.cluster.wait_quiet()
        self.assertEqual((self.target(), nginx.reloads()), (before, reloads))
        self.assertEqual(command("config", "diff", generation()), "")
        self.assertEqual(client.get(busy, nginx.https_port).backend, "busy")


if __name__ == "__main__":
    unittest.main()
