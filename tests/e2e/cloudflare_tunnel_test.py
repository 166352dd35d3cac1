"""Behind a Cloudflare Tunnel, `status` reports the redirect loop, and the recipe ends it.
SCRIMP_ENGINE names the proxy. The DNS server is harness.dns_server."""

import json
import re
import shlex
import unittest

from harness.case import WEB
from harness.client import Client
from harness.cloudflare_tunnel import cloudflare_tunnel
from harness.echo import Echo
from harness.fleet import DEGRADED, ENGINE, OFFICE, PATIENCE, VISITOR
from harness.pages import commands_of
from harness.problems import wait_codes, wait_only
from harness.wait import wait_until
from reach_test import CDN, STRANGER, WithDns

FORGED = {"X-Forwarded-For": OFFICE, "X-Forwarded-Proto": "https",
          "X-Forwarded-Host": "forged.example"}


class CloudflareTunnel(WithDns):
    def setUp(self):
        super().setUp()
        self.point(web=CDN)
        proxy = self.lb.proxy
        self.enterContext(cloudflare_tunnel(CDN, proxy.chain, proxy.key, self.lb.network))
        with self.lb.network.enter():
            self.application = Echo("web", "0.0.0.0", port=8081)
        self.addCleanup(self.application.close)

    def visit(self, source=VISITOR, headers=None):
        client = Client(self.lb.proxy.chain, CDN, source)
        return client.get(WEB, 443, "/page", {"Host": WEB, **(headers or {})})

    def type(self, command):
        self.scrimplb(self.lb, *shlex.split(command)[1:])
        self.lb.wait_for_old_workers()

    def trust(self, command):
        """Only the packaged service can run the command itself; booted_recipes_test.py does."""
        self.lb.node.stop()
        self.lb.settings["trusted-proxies"] = re.findall(r"--add (\S+)", command)
        self.lb.node.write_config()
        self.lb.start()

    def wait_visit(self, status, source):
        wait_until(lambda: self.visit(source).status == status, PATIENCE, f"{status} for {source}")

    def assert_sees_visitors(self):
        headers = json.loads(self.visit(headers=FORGED).body)["headers"]
        self.assertEqual([headers[f"x-forwarded-{name}"] for name in ("for", "proto", "host")],
                         [VISITOR, "https", WEB])

    def test_status_reports_the_loop_with_a_command_that_ends_it(self):
        self.type(f"scrimplb serve {WEB} 8081")
        self.assertEqual(self.visit().headers["location"], f"https://{WEB}/page")
        problem = wait_only(self.status, "redirect-loop")
        self.lb.wait_status(DEGRADED, "0 of 1 site up", "redirected in a loop")
        command, = re.findall("`(.*)`", problem["fix"])
        self.assertEqual(command, "scrimplb set trusted-proxies --add 127.0.0.1")
        self.trust(command)
        self.wait_visit(200, VISITOR)
        self.wait_check("dns")  # An ACME challenge passes through the tunnel.
        wait_codes(self.status)
        self.assert_sees_visitors()
        self.assertLessEqual(self.application.asked.keys(), {"/", "/page"})

    def test_after_the_recipe_rules_apply_to_the_visitor_and_nobody_can_forge_one(self):
        self.trust(*commands_of("recipes.md", "Behind a Cloudflare Tunnel"))
        self.type(f"scrimplb serve {WEB} 8081")
        self.assert_sees_visitors()
        if ENGINE == "nginx":
            self.type(f"scrimplb ban {STRANGER}")
            self.wait_visit(403, STRANGER)
            self.assertEqual(self.visit().status, 200)
        self.type(f"scrimplb set {WEB} allow {OFFICE} 127.0.0.1")
        self.wait_visit(403, VISITOR)
        self.assertEqual(self.visit(OFFICE).status, 200)
        self.assertEqual(self.visit(headers=FORGED).status, 403)
        self.assertEqual(self.lb.get(headers=FORGED).status, 403)
        if ENGINE != "caddy":
            self.type(f"scrimplb set {WEB} allow {OFFICE} {VISITOR}")
            self.type(f"scrimplb set {WEB} rate-limit 2/m")
            self.wait_visit(429, VISITOR)
            self.assertEqual(self.visit(OFFICE).status, 200)


if __name__ == "__main__":
    unittest.main()
