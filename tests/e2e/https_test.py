"""`automatic-https` and `certificate-directory` on machines with our packages, against pebble."""

import json
import time
import unittest
from datetime import datetime

from harness.https_case import HERE, ISSUED, SERVE, SITE, HttpsCase
from harness.installed import InstalledMachine
from harness.load import Load
from harness.network import PrivateNetwork
from harness.pages import command_of
from harness.site_case import BACKEND, BALANCER, OTHER
from harness.wait import wait_until


class Story(HttpsCase):
    def first_certificate_renewal_and_an_own_one(self, proxy: str) -> None:
        balancer = self.add_https_balancer(proxy, **{"certificate-directory": "/etc/own"})
        balancer.root.run("mkdir", "-m", "700", "/etc/own")
        if proxy == "caddy":
            with balancer.network.enter():
                PrivateNetwork.hand_connections_on()
        self.point(BALANCER)
        began = time.monotonic()
        self.assertIn(ISSUED, self.type(balancer, SERVE))
        print(f"{proxy}: {time.monotonic() - began:.1f} s from `serve` to the certificate")
        self.assertEqual(self.visit_trusting(balancer), "answered by the shop\n")
        keys = balancer.root.try_run("grep", "-rl", "PRIVATE KEY", "/var/lib", "/run", "/etc/own",
                                     "--no-messages", user="scrimplb").stdout
        self.assertEqual(keys, "/var/lib/scrimplb/acme-account.key\n")

        first = self.renewal_id(balancer)
        self.front.due.add(first)
        with Load(str(self.root), SITE, 443, address=BALANCER) as load:
            balancer.systemctl("kill", "scrimplb")  # It asks for the window when it starts.
            balancer.systemctl("start", "scrimplb")
            wait_until(lambda: self.renewal_id(balancer) != first, 60, "it is renewed")
            wait_until(lambda: self.renewal_id(balancer) in self.front.asked, 60, "it is known")
            time.sleep(1)
        print(f"{proxy}: {load.summary()} requests failed during a renewal")
        self.assertEqual(load.failed, [])
        self.assertNotIn("was edited", balancer.log())
        self.assertEqual([each.get("replaces") for each in self.front.orders], [None, first])

        chain, key = self.own_authority.sign(SITE, days=6)
        balancer.file("/etc/own/shop.pem").write_text(chain + key)
        balancer.file("/etc/own/broken.crt").write_text("")
        balancer.file("/etc/own/broken.key").write_text(key)
        self.wait_for("broken.crt contains no PEM certificate", lambda: self.status_of(balancer))
        self.wait_for("shop: 5 days left", lambda: self.status_of(balancer))
        self.assertNotIn("expires", self.status_of(balancer))
        self.wait_for("issuer: CN=tests", lambda: self.curl(
            f"curl --verbose --insecure --connect-to ::{BALANCER} https://{SITE}"))

    def join(self, proxy: str) -> None:
        first = self.add_https_balancer(proxy)
        self.point(BALANCER)
        self.assertIn(ISSUED, self.type(first, SERVE))
        second = self.add_https_balancer(proxy, BACKEND, joins=first, challenges=[])
        self.wait_for("the shop", lambda: self.visit_trusting(second))

        self.point(BACKEND)
        third = self.add_https_balancer(proxy, OTHER, joins=first)
        self.wait_for(f"{second.name} refuses challenges from this node",
                      lambda: self.status_of(third))
        self.change(second, lambda file: file["load-balancer-config"].pop("challenges"))
        second.systemctl("restart", "scrimplb")
        self.wait_for("the shop", lambda: self.visit_trusting(third))
        self.assertEqual(self.pebble.log().count("Issued certificate"), 3)

        self.point(BALANCER, BACKEND, OTHER)
        began = time.monotonic()
        self.assertIn(ISSUED, self.type(first, "scrimplb serve blog.scrimp.test 8080"))
        print(f"{proxy}: {time.monotonic() - began:.1f} s to certificates on three balancers")
        for balancer in (first, second, third):
            self.assertIn("the shop", self.visit_trusting(balancer, "blog.scrimp.test"))

    @staticmethod
    def status_of(machine: InstalledMachine) -> str:
        return str(machine.root.try_run("scrimplb", "status").stdout)


class Nginx(Story):
    def test_first_certificate_renewal_and_an_own_one(self) -> None:
        self.first_certificate_renewal_and_an_own_one("nginx")

    def test_a_domain_waits_for_its_record_a_limit_and_a_killed_balancer(self) -> None:
        balancer = self.add_https_balancer(challenges=[])
        self.assertIn(f"no address for {SITE}: add an A record", self.type(balancer, SERVE))
        self.assertIn("the shop", self.visit(site=SITE))
        self.assertEqual(self.front.orders, [])
        self.point(HERE)
        for verb in ("status", f"explain {SITE}", "apps"):
            self.wait_for(f"the A record of {SITE}, {HERE}, does not accept connections on port 80",
                          lambda: " ".join(self.type(balancer, f"scrimplb {verb}").split()))
        self.assertIn("next try in", self.status_of(balancer))
        self.assertIn("A wildcard cannot be validated",
                      self.type(balancer, "scrimplb serve '*.any.scrimp.test' 8080"))

        self.front.may_answer_finalize.clear()
        self.point(BALANCER)
        self.assertTrue(self.front.finalizing.wait(120))
        del self.front.orders[:-1]  # Those that were refused.
        balancer.systemctl("kill", "scrimplb")
        self.front.may_answer_finalize.set()
        balancer.systemctl("start", "scrimplb")
        self.wait_for("the shop", lambda: self.visit_trusting(balancer))
        self.assertEqual(len(self.front.orders), 1)

        self.front.is_limited = True
        began = time.time()
        words = 'the authority says "too many" (rateLimited)'
        self.assertIn(words, self.type(balancer, "scrimplb serve blog.scrimp.test 8080", status=3))
        balancer.systemctl("restart", "scrimplb")
        self.wait_for(words, lambda: self.status_of(balancer))
        waiting, = json.loads(self.type(balancer, "scrimplb status --format json"))[
            "waiting_certificates"]
        self.assertEqual(waiting["domain"], "blog.scrimp.test")
        self.assertGreater(datetime.fromisoformat(waiting["next_try"]).timestamp(), began + 7199)
        self.assertEqual(len(self.front.orders), 2)

    def test_names_that_no_public_authority_certifies_say_so_once(self) -> None:
        balancer = self.set_up_balancer()
        self.run_application(balancer)
        balancer.file("/etc/hosts").write_text(f"{BALANCER} nas.example.org\n")
        for name, words in (("nas.home.arpa", "do not issue certificates for nas.home.arpa"),
                            (BALANCER, "does not support IP addresses"),
                            ("nas.example.org", f"resolves to the private address {BALANCER}")):
            said = self.type(balancer, f"scrimplb serve {name} 8080")
            self.assertIn(words, said)
            self.assertIn("certificate-directory", said)
            self.type(balancer, f"scrimplb serve {name} 8080")
        for name in ("nas.home.arpa", BALANCER):
            self.assertEqual(balancer.log().count(f"no certificate for {name}"), 1)

    def test_balancers_that_join_have_certificates_before_the_dns_leads_to_them(self) -> None:
        self.join("nginx")


class Long(Story):
    def test_haproxy(self) -> None:
        self.first_certificate_renewal_and_an_own_one("haproxy")

    def test_caddy(self) -> None:
        self.first_certificate_renewal_and_an_own_one("caddy")

    def test_three_haproxies(self) -> None:
        self.join("haproxy")

    def test_a_revoked_certificate_is_replaced_as_the_manual_says(self) -> None:
        self.point(BALANCER)
        balancer = self.add_https_balancer()
        self.type(balancer, SERVE)
        first = self.renewal_id(balancer)
        folder = "/var/lib/scrimplb-nginx"
        revoke = command_of("tls.md", "certbot revoke").replace(
            "FILE", f"{folder}/.scrimplb-obtained/{SITE}.acme.pem")
        self.assertIn("successfully revoked", self.type(
            balancer, f"REQUESTS_CA_BUNDLE=/etc/pebble.pem {revoke} "
                      f"--server https://{HERE}:{self.front.server_port}/dir"))
        self.type(balancer, f"rm {folder}/.scrimplb-*/{SITE}.acme*")
        balancer.systemctl("restart", "scrimplb")
        wait_until(lambda: len(self.front.orders) == 2, 60, "it is ordered again")
        self.assertIn(ISSUED, self.type(balancer, SERVE))
        self.assertNotEqual(self.renewal_id(balancer), first)

    def test_a_hundred_domains_need_few_reloads(self) -> None:
        self.point(BALANCER)
        balancer = self.add_https_balancer("nginx")
        domains = [f"s{number}.scrimp.test" for number in range(100)]
        balancer.file("/etc/scrimplb/applications.d/many.json").write_text(json.dumps(
            [{"domains": [domain], "application-port": 8080} for domain in domains]))
        began = time.monotonic()
        self.wait_for("100; the first to expire", lambda: self.status_of(balancer), 300)
        seconds = time.monotonic() - began
        for domain in domains:
            self.wait_for("the shop", lambda: self.visit_trusting(balancer, domain))
        reloads = json.loads(self.type(balancer, "scrimplb status --format json"))[
            "rollout"]["reloads"]
        print(f"100 certificates in {seconds:.0f} s, with {reloads} reloads")
        self.assertLess(reloads, 4 + seconds / 4)
        self.assertEqual(len(self.front.orders), 100)


if __name__ == "__main__":
    unittest.main()
