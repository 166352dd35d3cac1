"""The dashboard of two balancers that get their certificates from Pebble, in Chromium."""

import base64
import os
import pathlib
import re
import unittest

from harness.browser import DRIVER, Browser
from harness.forward import Forward
from harness.https_case import ISSUED, SERVE, SITE, HttpsCase
from harness.site_case import BACKEND, BALANCER
from harness.wait import wait_until

OWN = "own.scrimp.test"
DAYS = """return Object.fromEntries([...document.querySelectorAll(".site")].map(
    (site) => [site.querySelector("a").href, site.querySelector(".certificate")?.innerText]))"""


@unittest.skipIf(DRIVER is None, "chromium-driver is not installed")
class TwoBalancers(HttpsCase):
    def open(self, machine):
        forward = self.enterContext(Forward(str(machine.file("/run/scrimplb/admin.sock"))))
        self.browser.open(forward.url)

    def save_pictures(self, name):
        if folder := os.environ.get("SCRIMP_SCREENSHOTS"):
            for width in (375, 1280):
                self.browser.resize(width, 1300)
                picture = base64.b64decode(self.browser.picture())
                pathlib.Path(folder, f"{name}-{width}.png").write_bytes(picture)

    def test_each_page_shows_its_own_certificates_and_the_other_balancer(self):
        self.browser = self.enterContext(Browser())
        first = self.add_https_balancer(**{"certificate-directory": "/etc/own"})
        self.point(BALANCER)
        self.assertIn(ISSUED, self.type(first, SERVE))
        first.file("/etc/own").mkdir()
        leaf, key = self.own_authority.sign(OWN, days=41)
        issuer = pathlib.Path(self.own_authority.certificate).read_text()
        first.file("/etc/own/own.pem").write_text(leaf + issuer + key)
        self.type(first, f"scrimplb serve {OWN} 8080")
        second = self.add_https_balancer(address=BACKEND, joins=first)
        self.point(BALANCER, BACKEND)
        self.wait_for("the shop", lambda: self.visit_trusting(second, OWN))

        for balancer, has_own_certificate in ((second, False), (first, True)):
            self.open(balancer)
            self.browser.wait_text("2 of 2 sites up", "h1:not(.warn)", 120)
            for each in (first, second):
                self.browser.wait_text(each.name, "#members")
            for site in (SITE, OWN):
                self.browser.click(f"Backends of {site}")
            wait_until(lambda: all(self.browser.run(DAYS).values()), 120,
                       "both sites show a certificate")
            days = {url: int(re.sub(r"\D", "", text))
                    for url, text in self.browser.run(DAYS).items()}
            self.assertGreater(days[f"https://{SITE}/"], 41)
            self.assertEqual(days[f"https://{OWN}/"] == 40, has_own_certificate)
        self.browser.wait_text(f"until that of {OWN} expires", "#traffic")
        self.save_pictures("two-balancers")

        self.type(second, "ip link set eth0 down")
        self.browser.wait_text(second.name, ".problems", 120)
        self.browser.wait_text("2 of 2 sites up", "h1")
        self.save_pictures("one-balancer-offline")


if __name__ == "__main__":
    unittest.main()
