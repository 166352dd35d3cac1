"""docs/acme-clients.md to the letter: certbot gets a certificate from Debian's test server, pebble,
through a balancer with our packages, which then serves it. certbot's own configuration file answers
what it would ask."""

import json
import unittest

from harness.acme import Pebble
from harness.dns_server import DnsServer
from harness.pages import command_of, commands_of, files_of, section_of
from harness.proxy import make_certificate
from harness.site_case import BACKEND, BALANCER, SiteCase

CERTBOT = """\
server = {url}
no-verify-ssl = true
non-interactive = true
agree-tos = true
register-unsafely-without-email = true
"""
TOKEN = "t" * 22
ANSWER = f"{TOKEN}.{'k' * 43}"
CERTIFICATE = "/etc/letsencrypt/live/shop.example"


class TlsPage(SiteCase):
    def setUp(self):
        super().setUp()
        self.balancer = self.start_balancer(BALANCER)
        self.balancer.root.run("rm", "/etc/nginx/sites-enabled/default")
        self.change(self.balancer, lambda each: each["load-balancer-config"].pop("http-port"))
        self.balancer.systemctl("restart", "scrimplb")
        self.add_backend(self.balancer, BACKEND, change=lambda each: each["backend-config"][
            "applications"][0].update(domains=["shop.example", "www.shop.example"]))
        self.wait_for("301 Moved", lambda: self.ask("http://shop.example/"))

    def ask(self, url, options="--silent"):
        return self.curl(f"curl {options} --max-time 10 --connect-to ::{BALANCER} {url}")

    def test_certbot_gets_a_certificate_that_the_balancer_serves(self):
        folder = str(self.balancer.file("/tmp"))
        with self.balancer.network.enter():
            names = self.enterContext(DnsServer("127.0.0.1", folder))
            names.start("address=/shop.example/127.0.0.1")
            pebble = self.enterContext(Pebble(folder, *make_certificate(folder), 80, names.name))
        self.balancer.file("/etc/letsencrypt").mkdir(exist_ok=True)
        self.balancer.file("/etc/letsencrypt/cli.ini").write_text(
            CERTBOT.format(url=pebble.url))
        self.carry_out(command_of("certificates.md", "certbot certonly"), self.balancer)

        self.assertEqual(self.balancer.root.try_run(
            "test", "-r", f"{CERTIFICATE}/fullchain.pem", user="scrimplb").returncode, 1)
        for settings in ({"certificate-directory": "/etc/letsencrypt"},
                         {"certificate-directory": None,
                          "tls-chain-location": f"{CERTIFICATE}/fullchain.pem",
                          "tls-key-location": f"{CERTIFICATE}/privkey.pem"}):
            self.change(self.balancer, lambda each: each["load-balancer-config"].update(settings))
            self.balancer.systemctl("restart", "scrimplb")
            self.wait_for("['shop.example', 'www.shop.example']", lambda: str(json.loads(
                self.balancer.root.run("scrimplb", "status", "--format", "json")
            ).get("certificates")))
            self.wait_for("Pebble", lambda: self.ask("https://www.shop.example/",
                                                     "--insecure --verbose"))

    def test_any_other_client_has_its_challenges_answered(self):
        add, remove = commands_of("certificates.md", "Other ACME clients")[1:]
        place = "http://shop.example/.well-known/acme-challenge"
        self.carry_out(add.replace("TOKEN", TOKEN).replace("KEY-AUTHORIZATION", ANSWER),
                       self.balancer)
        self.assertEqual(self.ask(f"{place}/{TOKEN}"), ANSWER)
        self.carry_out(remove.replace("TOKEN", TOKEN), self.balancer)
        self.wait_for("301 Moved", lambda: self.ask(f"{place}/{TOKEN}"))

        hook = self.balancer.file("/srv/hook")
        hook.write_text(files_of(section_of("certificates.md", "Other ACME clients"), "sh")[0])
        hook.chmod(0o755)
        self.carry_out(f"/srv/hook deploy_challenge shop.example {TOKEN} {ANSWER}", self.balancer)
        self.assertEqual(self.ask(f"{place}/{TOKEN}"), ANSWER)


if __name__ == "__main__":
    unittest.main()
