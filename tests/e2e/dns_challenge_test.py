"""Certificates by DNS-01, on machines with our packages, against pebble and Knot."""

import json
import pathlib
import shutil
import unittest
from typing import Any

from harness.https_case import HERE, ISSUED, HttpsCase
from harness.installed import InstalledMachine
from harness.knot import Knot
from harness.site_case import BACKEND, BALANCER
from harness.wait import wait_until

ZONE = "example.org"
WILDCARD = f"*.apps.{ZONE}"
SERVE = f"scrimplb serve '{WILDCARD}' 8080 --timeout 2m"
CHALLENGE = f"_acme-challenge.apps.{ZONE}"
ALIAS = f"*.alias.{ZONE}"
TARGET = f"_acme-challenge.lab.{ZONE}"
KEY = "/etc/scrimplb/dns.key"


class Story(HttpsCase):
    def start_name_server(self, folder: pathlib.Path) -> None:
        self.knot = self.enterContext(Knot(HERE, folder, ZONE, port=53, records=[
            f"ca A {HERE}", f"lb A {BALANCER}", "*.apps CNAME lb",
            "_acme-challenge.alias CNAME _acme-challenge.lab"]))

    def add_dns_balancer(self, proxy: str = "nginx", address: str = BALANCER,
                         joins: InstalledMachine | None = None, zone: str = ZONE,
                         is_public: bool = False) -> InstalledMachine:
        """`is_public`: it takes pebble for an authority in the Internet."""
        balancer = self.add_https_balancer(proxy, address, joins)
        shutil.copy(self.knot.key_file, balancer.file(KEY))
        balancer.root.run("chown", "scrimplb", KEY)
        balancer.root.run("chmod", "600", KEY)

        def use_knot(file: dict[str, Any]) -> None:
            file["load-balancer-config"]["public-dns"] = {
                "provider": "rfc2136", "zone": zone,
                "provider-config": {"server": self.knot.server, "key-file": KEY}}
            if is_public:
                file["load-balancer-config"]["automatic-https"] = {
                    "directory": f"https://ca.{ZONE}:{self.front.server_port}/dir"}

        if is_public:
            balancer.root.run("install", "-D", "-m", "644", "/etc/pebble.pem",
                              "/etc/ssl/certs/ca-certificates.crt")
        self.change(balancer, use_knot)
        balancer.systemctl("restart", "scrimplb")
        return balancer

    def ordered(self) -> list[str]:
        return [each["identifiers"][0]["value"] for each in self.front.orders]

    def wait_for_values(self, count: int, name: str = CHALLENGE) -> None:
        wait_until(lambda: len(self.knot.values(name, "TXT")) == count, 120,
                   f"{name} has {count} TXT values")

    @staticmethod
    def status_of(machine: InstalledMachine) -> str:
        return str(machine.root.try_run("scrimplb", "status").stdout)

    def two_balancers_order_a_wildcard_at_once(self, proxy: str) -> None:
        first = self.add_dns_balancer(proxy)
        second = self.add_dns_balancer(proxy, BACKEND, joins=first)
        self.knot.update(f'add {CHALLENGE}. 60 TXT "of another client"')
        self.front.may_validate.clear()
        first.root.try_run("scrimplb", "serve", WILDCARD, "8080", "--timeout", "1s")
        self.wait_for_values(3)
        self.front.may_validate.set()
        self.assertIn(ISSUED, self.type(first, SERVE))
        self.assertIn(ISSUED, self.type(first, f"scrimplb serve blog.apps.{ZONE} 8080"))
        for balancer in (first, second):
            for name in ("any", "blog"):
                self.assertEqual(self.visit_trusting(balancer, f"{name}.apps.{ZONE}"),
                                 "answered by the shop\n")
        self.assertEqual(self.ordered(), [WILDCARD, WILDCARD])
        self.wait_for_values(1)
        self.assertEqual(self.knot.values(CHALLENGE, "TXT"), {"of another client"})
        status = json.loads(self.type(first, "scrimplb status --format json"))
        self.assertEqual([each["domains"] for each in status["certificates"]], [[WILDCARD]])


class Nginx(Story):
    def test_two_balancers_order_a_wildcard_at_once(self) -> None:
        self.two_balancers_order_a_wildcard_at_once("nginx")


class Long(Story):
    def test_haproxy(self) -> None:
        self.two_balancers_order_a_wildcard_at_once("haproxy")

    def test_caddy(self) -> None:
        self.two_balancers_order_a_wildcard_at_once("caddy")

    def test_a_private_address_is_certified_and_a_missing_one_is_reported(self) -> None:
        balancer = self.add_dns_balancer(is_public=True)
        self.assertIn(ISSUED, self.type(balancer, f"scrimplb serve lb.{ZONE} 8080 --timeout 2m"))
        self.assertIn("the shop", self.visit_trusting(balancer, f"lb.{ZONE}"))
        self.assertNotIn("Attempting to validate w/ HTTP", self.pebble.log())

        words = f"is issued, but the DNS gives no address for nas.{ZONE}"
        said = self.type(balancer, f"scrimplb serve nas.{ZONE} 8080 --timeout 2m")
        self.assertIn(words, said)
        self.assertNotIn(ISSUED, said)
        self.assertIn("the shop", self.visit_trusting(balancer, f"nas.{ZONE}"))
        balancer.systemctl("restart", "scrimplb")
        self.wait_for(words, lambda: self.status_of(balancer))
        self.knot.update(f"add nas.{ZONE}. 60 A {BALANCER}")
        wait_until(lambda: words not in self.status_of(balancer), 120, "the address is found")
        for name in ("lb", "nas"):
            self.wait_for_values(0, f"_acme-challenge.{name}.{ZONE}")

    def test_a_provider_that_refuses_is_quoted_and_costs_no_certificate_by_http(self) -> None:
        balancer = self.add_dns_balancer()
        key = balancer.file(KEY)
        key.write_text(key.read_text().replace("scrimplb", "stranger"))
        words = f"the TXT record at {CHALLENGE} cannot be added: "
        self.assertRegex(self.type(balancer, SERVE, status=3), words + ".*(BADKEY|NOTAUTH)")
        self.wait_for("and the key 'stranger'", lambda: self.status_of(balancer))
        name = f"blog.apps.{ZONE}"
        self.assertIn(ISSUED, self.type(balancer, f"scrimplb serve {name} 8080"))

        shutil.copyfile(self.knot.key_file, key)
        self.wait_for("the shop", lambda: self.visit_trusting(balancer, f"any.apps.{ZONE}"))
        self.assertEqual(self.ordered(), [WILDCARD, name])
        self.wait_for_values(0)
        self.wait_for("1; the first to expire", lambda: self.status_of(balancer))
        self.assertIn("the shop", self.visit_trusting(balancer, name))

    def test_a_killed_balancer_removes_its_value_and_finishes_its_order(self) -> None:
        balancer = self.add_dns_balancer()
        self.front.may_answer_finalize.clear()
        balancer.root.try_run("scrimplb", "serve", WILDCARD, "8080", "--timeout", "1s")
        self.assertTrue(self.front.finalizing.wait(120))
        balancer.systemctl("kill", "scrimplb")
        self.front.may_answer_finalize.set()
        self.assertEqual(len(self.knot.values(CHALLENGE, "TXT")), 1)
        balancer.systemctl("start", "scrimplb")
        self.wait_for("the shop", lambda: self.visit_trusting(balancer, f"any.apps.{ZONE}"))
        self.wait_for_values(0)
        self.assertEqual(self.ordered(), [WILDCARD])

    def test_a_cname_is_followed_to_a_challenge_name_and_to_no_other(self) -> None:
        balancer = self.add_dns_balancer()
        self.front.may_validate.clear()
        balancer.root.try_run("scrimplb", "serve", ALIAS, "8080", "--timeout", "1s")
        self.wait_for_values(1, TARGET)
        # The wildcard record makes its _acme-challenge a CNAME to lb.
        deeper = f"deep.apps.{ZONE}"
        balancer.root.try_run("scrimplb", "serve", f"*.{deeper}", "8080", "--timeout", "1s")
        self.wait_for_values(1, f"_acme-challenge.{deeper}")
        self.assertEqual(self.knot.values(f"lb.{ZONE}", "TXT"), set())
        self.front.may_validate.set()
        for name in (f"any.alias.{ZONE}", f"any.{deeper}"):
            self.wait_for("the shop", lambda name=name: self.visit_trusting(balancer, name))
        self.wait_for_values(0, TARGET)

    def test_a_wildcard_outside_the_zone_needs_a_cname_into_it(self) -> None:
        balancer = self.add_dns_balancer(zone=f"lab.{ZONE}")
        said = self.type(balancer, SERVE)
        self.assertIn(f"add a CNAME record from {CHALLENGE} to {TARGET}", said)
        self.assertIn("once the DNS has that record", said)
        self.assertEqual(self.ordered(), [])
        # Knot has no such zone, so its refusal tells where the balancer writes.
        self.assertIn(f"the TXT record at {TARGET} cannot be added",
                      self.type(balancer, f"scrimplb serve '{ALIAS}' 8080", status=3))


if __name__ == "__main__":
    unittest.main()
