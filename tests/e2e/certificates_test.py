"""Certificates by name from a watched directory, and what of TLS is spoken at all.

`./dev e2e certificates --full` renews a hundred under 1,000 requests a second and measures nginx.
"""

import contextlib
import json
import os
import re
import shutil
import socket
import ssl
import subprocess
import time
import unittest

from harness import loss
from harness.authority import NEW_RSA, Authority
from harness.case import WEB, ClusterCase
from harness.cluster import Cluster
from harness.load import Load
from harness.network import network_for_module
from harness.node import scrimplb
from harness.size import WHOLE, load_text, percentile, size
from harness.traffic import Hosts, Traffic
from harness.wait import wait_until

MOMENT = 20

INTERMEDIATE = {f"ECDHE-{key}-{cipher}" for key in ("ECDSA", "RSA")
                for cipher in ("AES128-GCM-SHA256", "AES256-GCM-SHA384", "CHACHA20-POLY1305")}
"""Of TLS 1.2, by Mozilla's guideline 6.0."""

TLS13 = {"TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256"}


def setUpModule():
    network_for_module().hand_connections_on()


def write(path, text):
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, "w", encoding="ascii") as file:
        file.write(text)


class CertificatesCase(ClusterCase):
    settings = {}

    def setUp(self):
        super().setUp()
        cluster = self.cluster
        self.authority = Authority(cluster.directory, cluster.nginx.chain)
        self.directory = os.path.join(cluster.directory, "certificates")
        os.makedirs(self.directory)
        cluster.balancer = cluster.make_balancer(
            **{"certificate-directory": self.directory, **self.settings})

    def shown(self, domain):
        """The certificate that the proxy shows for a name: its serial number. ssl.SSLError if it
        rejects the handshake."""
        context = ssl.create_default_context(cafile=self.authority.path)
        port = self.cluster.nginx.https_port
        with socket.create_connection(("127.0.0.1", port), timeout=5) as raw, \
                context.wrap_socket(raw, server_hostname=domain) as secure:
            return int(secure.getpeercert()["serialNumber"], 16)

    def is_shown(self, domain):
        try:
            return bool(self.shown(domain))
        except OSError:
            return False

    def put(self, name, chain, key):
        """As lego does it: one file after the other, both in place."""
        write(os.path.join(self.directory, "certificates", f"{name}.crt"), chain)
        write(os.path.join(self.directory, "certificates", f"{name}.key"), key)

    def status(self):
        return json.loads(scrimplb("status", "--format", "json", "--config-file",
                                   self.cluster.balancer.config_path).stdout)


class Certificates(CertificatesCase):
    def put_certbot(self, name, chain, key, number):
        """As certbot does it: new files in archive/, then one link after the other."""
        for stem, text in (("fullchain", chain), ("privkey", key)):
            archived = os.path.join(self.directory, "archive", name, f"{stem}{number}.pem")
            write(archived, text)
            link = os.path.join(self.directory, "live", name, f"{stem}.pem")
            os.makedirs(os.path.dirname(link), exist_ok=True)
            os.symlink(archived, link + ".new")
            os.replace(link + ".new", link)

    def test_each_name_is_shown_its_own_and_renewals_lose_nothing(self):
        domains = ["a.certs.example", "b.certs.example", "x.wild.example"]
        self.put("a", *self.authority.sign(domains[0]))
        self.put_certbot("b", *self.authority.sign(domains[1], "idle.example"), 1)
        self.put("wild", *self.authority.sign("*.wild.example", new=NEW_RSA))
        self.cluster.start_balancer()
        one = self.cluster.add_backend("one", domains=[WEB, *domains]).start()
        self.cluster.wait_routed(one)
        self.cluster.wait_answered_by(WEB, ["one"], MOMENT)
        self.assertEqual([self.shown(domain) for domain in domains], [1, 2, 3])
        self.assertEqual(self.shown("idle.example"), 2)
        with self.assertRaisesRegex(ssl.SSLError, "UNRECOGNIZED_NAME|INTERNAL_ERROR"):
            self.shown("unknown.example")
        with Load(self.authority.path, domains, self.cluster.nginx.https_port, rate=100) as load:
            chain, key = self.authority.sign(domains[0])
            write(os.path.join(self.directory, "certificates", "a.crt"), chain)
            self.cluster.balancer.wait_log("key that does not match it; the previous one stays")
            self.assertEqual(self.shown(domains[0]), 1)
            # What is rolled out meanwhile does not stumble over the half of a renewal.
            two = self.cluster.add_backend("two", domains=[WEB, *domains]).start()
            self.cluster.wait_routed(two)
            write(os.path.join(self.directory, "certificates", "a.key"), key)
            wait_until(lambda: self.shown(domains[0]) == 4, MOMENT, "a is renewed")
            self.put_certbot("b", *self.authority.sign(domains[1], days=5, age=85), 2)
            wait_until(lambda: self.shown(domains[1]) == 5, MOMENT, "b is renewed")
        self.assert_none_failed(load)
        self.assert_nginx_whole()
        rows = {row["name"]: row for row in self.status()["certificates"]}
        self.assertEqual(set(rows), {"", "a", "b", "wild"})
        self.assertIn(rows["b"]["days_left"], (4, 5))
        self.assertIn(("certificate-expiring", domains[1]),
                      [(each["code"], each["subject"]) for each in self.status()["problems"]])
        for secret in (self.cluster.balancer.log(), self.cluster.nginx.text()):
            self.assertNotIn("PRIVATE", secret)


class Refused(CertificatesCase):
    """What only the proxy finds fault with: its library has limits of its own."""

    new = (["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:brainpoolP256r1"]
           if os.environ.get("SCRIMP_ENGINE") == "caddy" else ["-newkey", "rsa:1024"])

    def warnings(self):
        return [each["cause"] for each in self.status()["problems"]
                if each["code"].startswith("certificate-") and each["severity"] != "note"]

    def start_with(self, domains):
        self.cluster.start_balancer()
        self.cluster.wait_routed(self.cluster.add_backend("one", domains=[WEB, *domains]).start())
        # The route may still be on its way into the proxy, which would read the next files.
        self.cluster.wait_answered_by(WEB, ["one"], MOMENT)

    def assert_changes_go_on(self, name):
        backend = self.cluster.add_backend(name, application_name=name,
                                           domains=[f"{name}.certs.example"]).start()
        self.cluster.wait_routed(backend, seconds=60)

    def test_a_refused_certificate_is_left_out_by_name_until_it_is_mended(self):
        domains = ["a.certs.example", "b.certs.example", "c.certs.example"]
        for domain in domains[:2]:
            self.put(domain[0], *self.authority.sign(domain))
        self.start_with(domains)
        wait_until(lambda: self.is_shown(domains[1]), MOMENT, "the proxy has the certificates")
        self.put("a", *self.authority.sign(domains[0], new=self.new))
        self.put("c", *self.authority.sign(domains[2], new=self.new))
        wait_until(lambda: len(self.warnings()) == 2, MOMENT, "both are left out")
        self.assertRegex(self.warnings()[0],
                         "/a.crt is refused by the proxy .*; the previous one stays in use")
        self.assertRegex(self.warnings()[1], "/c.crt is refused by the proxy .*; it is not used")
        self.assert_changes_go_on("two")
        self.assertEqual([self.shown(domain) for domain in domains[:2]], [1, 2])
        for domain in (domains[0], domains[2]):
            self.put(domain[0], *self.authority.sign(domain))
        wait_until(lambda: self.is_shown(domains[2]), MOMENT, "the mended one is shown")
        wait_until(lambda: self.shown(domains[0]) == 5, MOMENT, "the renewed one is shown")
        self.assertEqual(self.warnings(), [])
        self.assert_nginx_whole()

    def test_a_chain_joined_without_a_line_end_is_served(self):
        domain = "a.certs.example"
        chain, key = self.authority.sign(domain)
        with open(self.authority.path, encoding="ascii") as more:
            self.put("a", chain.rstrip("\n") + more.read(), key)
        self.start_with([domain])
        wait_until(lambda: self.is_shown(domain), MOMENT, "the proxy has the certificate")
        self.assertEqual(self.warnings(), [])

    def test_a_helper_that_cannot_make_the_handshakes_is_logged(self):
        balancer, folder = self.cluster.balancer, self.cluster.directory
        balancer.program = shutil.copy(balancer.program, folder)
        helper = os.path.join(folder, "scrimplb-fetch")
        write(helper, "#!/bin/sh\nexit 127\n")
        self.start_with([])
        balancer.wait_log("the proxy serves: cannot run 'scrimplb-fetch'", seconds=MOMENT)
        os.chmod(helper, 0o755)
        balancer.wait_log("the proxy serves: scrimplb-fetch failed with status 127", seconds=MOMENT)

    def test_the_only_certificate_may_break_while_the_balancer_runs(self):
        chain = self.cluster.nginx.chain
        with open(chain, encoding="ascii") as file:
            good = file.read()
        self.start_with([])
        write(chain, "nonsense")
        self.assert_changes_go_on("two")
        self.assertTrue(self.is_shown(WEB))
        self.assertRegex(self.warnings()[0], "tls-chain-location.*; the previous one stays in use")
        write(chain, good)
        wait_until(lambda: not self.warnings(), MOMENT, "the mended one is seen")
        self.assert_changes_go_on("three")
        self.assert_nginx_whole()


class Crowd(CertificatesCase):
    def test_more_than_a_line_of_configuration_holds_are_each_shown(self):
        domains = [f"d{i}.many.example" for i in range(40)]
        for domain in domains:
            self.put(domain, *self.authority.sign(domain))
        self.cluster.start_balancer()
        wait_until(lambda: self.is_shown(domains[-1]), MOMENT, "the proxy has the certificates")
        self.assertEqual([self.shown(domain) for domain in domains], list(range(1, 41)))
        self.put(domains[7], *self.authority.sign(domains[7]))
        wait_until(lambda: self.shown(domains[7]) == 41, MOMENT, "one is renewed")
        self.assert_nginx_whole()


class ProfileCase(CertificatesCase):
    def accepted(self, domain, version, suites):
        """Those of `suites` that the proxy takes: offered all, it chooses one, which is not offered
        again."""
        left, taken = set(suites), set()
        while left:
            flag = "-ciphersuites" if version == "-tls1_3" else "-cipher"
            security = "" if version == "-tls1_3" else ":@SECLEVEL=0"
            said = subprocess.run(
                ["openssl", "s_client", version, flag, ":".join(sorted(left)) + security,
                 "-connect", f"127.0.0.1:{self.cluster.nginx.https_port}", "-servername", domain],
                input="", capture_output=True, text=True, check=False).stdout
            chosen = {word for line in said.splitlines() if "Cipher is" in line
                      for word in line.split()} & left
            if not chosen:
                return taken
            taken |= chosen
            left -= chosen
        return taken

    def assert_spoken(self, old_suites):
        """Of a proxy with an RSA and an ECDSA certificate."""
        known = subprocess.run(["openssl", "ciphers", "-s", "-tls1_2", "ALL:COMPLEMENTOFALL:"
                                "!PSK:!SRP:@SECLEVEL=0"], capture_output=True, text=True,
                               check=True).stdout.strip().split(":")
        spoken = set()
        for domain in ("rsa.example", "ec.example"):
            for version in ("-tls1", "-tls1_1"):
                self.assertEqual(self.accepted(domain, version, known), set(), version)
            spoken |= self.accepted(domain, "-tls1_2", known)
            self.assertEqual(self.accepted(domain, "-tls1_3", TLS13 | {"TLS_AES_128_CCM_SHA256"}),
                             TLS13)
        self.assertEqual(spoken, old_suites)

    def probed(self, domain):
        """{protocol: its suites}, as nmap's ssl-enum-ciphers finds them. With a `+` it asks also
        where no name gets no handshake, which it takes for no TLS."""
        said = subprocess.run(
            ["nmap", "-n", "-Pn", "-sT", "-p", str(self.cluster.nginx.https_port), "--script",
             "+ssl-enum-ciphers", "--script-args", f"tls.servername={domain}", "127.0.0.1"],
            capture_output=True, text=True, check=True, timeout=MOMENT * 3).stdout
        found = {}
        for word in re.findall(r"(?m)^\| +(SSLv\d|TLSv1\.\d):|^\| +(TLS_\w+) \(", said):
            if word[0]:
                suites = found[word[0]] = set()
            else:
                suites.add(word[1])
        return found

    def assert_probe_agrees(self, old_suites):
        """A second opinion, which makes its handshakes by itself."""
        names = dict(line.split()[2::-2] for line in subprocess.run(
            ["openssl", "ciphers", "-stdname", ":".join(INTERMEDIATE)], capture_output=True,
            text=True, check=True).stdout.splitlines())
        new = {suite.replace("TLS_", "TLS_AKE_WITH_", 1) for suite in TLS13}
        for domain, key in (("rsa.example", "ECDHE-RSA"), ("ec.example", "ECDHE-ECDSA")):
            old = {names[suite] for suite in old_suites if suite.startswith(key)}
            self.assertEqual(self.probed(domain),
                             {"TLSv1.3": new, **({"TLSv1.2": old} if old else {})})

    def start_with_both(self):
        self.put("rsa", *self.authority.sign("rsa.example", new=NEW_RSA))
        self.put("ec", *self.authority.sign("ec.example"))
        self.cluster.start_balancer()
        wait_until(lambda: self.is_shown("ec.example"), MOMENT, "the proxy has the certificates")


class IntermediateProfile(ProfileCase):
    def test_intermediate_is_spoken_exactly(self):
        self.start_with_both()
        self.assert_spoken(INTERMEDIATE)
        self.assert_probe_agrees(INTERMEDIATE)


class ModernProfile(ProfileCase):
    settings = {"tls-profile": "modern"}

    def test_modern_is_spoken_exactly(self):
        self.start_with_both()
        self.assert_spoken(set())
        self.assert_probe_agrees(set())


@unittest.skipUnless(WHOLE, "a measurement, for ./dev e2e certificates --full")
class Many(CertificatesCase):
    settings = {"old-workers-max": 0}
    """Not to wait for them, who live a minute for a connection that was opened and never used."""

    def make_cluster(self):
        """Each of the clients keeps connections to each domain."""
        self.hosts = self.enterContext(Hosts())
        return Cluster(make_application=self.hosts.application, connections=16384,
                       shutdown_seconds=600)

    def resident_megabytes(self):
        """Of the proxy's master, and of the largest worker."""
        def of(pid):
            with open(f"/proc/{pid}/status", encoding="ascii") as status:
                return next(int(line.split()[1]) / 1024 for line in status
                            if line.startswith("VmRSS"))
        nginx = self.cluster.nginx
        workers = []
        for worker in nginx.workers():
            with contextlib.suppress(FileNotFoundError, StopIteration):
                workers.append(of(worker))
        return of(nginx.pid), max(workers)

    def test_a_hundred_are_renewed_one_after_another_under_a_thousand_requests_a_second(self):
        count, rate = size("CERTIFICATES", 100, 100), size("RATE", 1000, 1000)
        domains = [f"d{i}.many.example" for i in range(count)]
        renewals = [self.authority.sign(domain) for domain in domains]
        before = [self.authority.sign(domain) for domain in domains]
        self.cluster.start_balancer()
        none = self.resident_megabytes()
        backend = self.cluster.add_backend("one", domains=[WEB, *domains[:99]]).start()
        more = self.cluster.add_backend("two", application_name="more", domains=domains[99:])
        if count > 99:
            more.start()
        for i, pair in enumerate(before):
            self.put(f"d{i}", *pair)
        self.cluster.wait_routed(backend)
        wait_until(lambda: self.shown(domains[-1]) == 2 * count, MOMENT, "the last is shown")
        self.cluster.wait_quiet()
        reloads = self.cluster.nginx.reloads()
        took = []
        with Traffic(self.authority.path, domains, self.cluster.nginx.https_port, rate) as traffic:
            begun = time.monotonic()
            for i, pair in enumerate(renewals):
                put = time.monotonic()
                self.put(f"d{i}", *pair)
                wait_until(lambda i=i: self.shown(domains[i]) == i + 1, 60, f"{i} is renewed",
                           every=0.02)
                took.append(time.monotonic() - put)
            lasted = time.monotonic() - begun
        idempotent, accounted, unaccounted = loss.account(traffic.failures, [], self.cluster.nginx,
                                                          0, self.hosts.saw)
        self.assertEqual([failure.text for failure in idempotent + unaccounted], [])
        self.assert_nginx_whole()
        many = self.resident_megabytes()
        print(f"\n{load_text()}: {count} certificates renewed in {lasted:.0f} s under "
              f"{traffic.sent / lasted:.0f} requests/s: 0 of {traffic.sent} failed, "
              f"but for {accounted or 'none'}; "
              f"{self.cluster.nginx.reloads() - reloads} reloads; until shown: median "
              f"{percentile(took, 50):.2f} s, most {max(took):.2f} s; nginx's master and a worker: "
              f"{none[0]:.0f} and {none[1]:.0f} MB without, {many[0]:.0f} and {many[1]:.0f} MB with",
              flush=True)


if __name__ == "__main__":
    unittest.main()
