"""The recipes that involve another program, followed on a Debian with real systemd, fail2ban, sudo
and cron. Pebble issues the certificates."""

import json
import re
import unittest

from harness.authority import Authority
from harness.booted import PACKAGES, PROXIES, BootedCase, debian_image
from harness.client import Client
from harness.cloudflare_tunnel import cloudflare_tunnel
from harness.fleet import OFFICE, PATIENCE, VISITOR
from harness.pages import command_of, commands_of, files_of, section_of
from harness.unattended.world import Site, start_application, start_authority
from harness.wait import holds_for, wait_until

SHOP, BLOG = "shop.example.com", "blog.example.com"
QUIET_SECONDS = 75
"""The balancer visits each site once a minute."""


class Recipes(BootedCase):
    @classmethod
    def make_image(cls):
        # apt installs python3-systemd with fail2ban, which recommends it.
        return debian_image((*PACKAGES, "cron", "fail2ban", "python3-systemd", "jq", "sudo"),
                            (*PROXIES, "fail2ban"))

    def setUp(self):
        super().setUp()
        self.lb = self.boot_balancer(self.packages)
        self.names, pebble = start_authority(self, self.lb)
        self.point()
        self.root = self.folder / "root.pem"
        self.root.write_text(pebble.root())
        start_application(self.lb, Site("shop", 8080, ()))
        self.lb.run(f"scrimplb serve {SHOP} 8080")

    def point(self, *records):
        self.names.start("local=/example/", f"address=/example.com/{self.lb.address}",
                         f"host-record={SHOP},{self.lb.address}", *records)

    def get(self, domain=SHOP, path="/", source=VISITOR, **options):
        return Client(self.root, self.lb.address, source).get(domain, 443, path, **options)

    def wait_for(self, probe, what, seconds=PATIENCE):
        with self.diagnosis_on_failure():
            return wait_until(probe, seconds, what, every=0.3)

    def wait_response(self, status, domain=SHOP, **options):
        self.wait_for(lambda: self.get(domain, **options).status == status, f"{domain}: {status}",
                      2 * PATIENCE)

    def save_files(self, section, folder=""):
        """Each file has its name in the first line."""
        for text in files_of(section, "ini"):
            self.lb.file(folder + re.match(r"# (\S+)", text)[1]).write_text(text)

    def test_fail2ban_bans_a_guesser_but_neither_a_challenged_client_nor_a_forged_address(self):
        self.save_files(section_of("links-and-bots.md", "With fail2ban"))
        self.lb.run(command_of("links-and-bots.md", "systemctl restart fail2ban"))
        self.wait_for(lambda: "scrimplb-requests.log" in self.lb.try_run(
            "fail2ban-client status scrimplb").stdout, "the jail runs")
        self.lb.run(f"scrimplb set {SHOP}/auth basic-auth 'ann:$apr1$days$ugQ5/sOM5Lpxdq3zg9UjP0'")
        self.wait_response(401, path="/auth")
        forged = {"User-Agent": f'"client_ip":"{OFFICE}","has_credentials":true,"status":401'}
        for _ in range(40):
            self.assertEqual(self.get(source=OFFICE, path="/auth", headers=forged).status, 401)
        for _ in range(30):
            guess = {**forged, "Authorization": "Basic YTpi"}
            self.assertEqual(self.get(path="/auth", headers=guess).status, 401)
        self.wait_response(403)
        self.assertEqual(self.get(source=OFFICE).status, 200)
        self.assertNotIn(OFFICE, self.lb.run("scrimplb ban"))
        self.assertNotIn("never", self.lb.run("scrimplb ban"))
        self.lb.run(f"scrimplb unban {VISITOR}")
        self.wait_response(200)
        self.assertNotIn("ERROR", self.lb.run("cat /var/log/fail2ban.log"))

    def test_a_cloudflare_tunnel_loops_until_the_command_is_run(self):
        domain = "tunnel.example"
        edge = Authority(self.folder, "/dev/null")
        pem = self.folder / "edge.pem"
        pem.write_text("".join(edge.sign(domain)))
        self.enterContext(cloudflare_tunnel(OFFICE, pem, pem, self.lb.network))
        self.point(f"host-record={domain},{OFFICE}")
        self.lb.run(f"scrimplb serve {domain} 8080")
        self.wait_for(lambda: "[redirect-loop]" in self.lb.try_run("scrimplb status").stdout,
                      "status reports the loop")
        self.lb.run(*commands_of("recipes.md", "Behind a Cloudflare Tunnel"))
        self.wait_for(lambda: Client(edge.path, OFFICE).get(domain, 443).status == 200, "no loop")
        self.wait_response(200, domain)  # The certificate was validated through the tunnel.
        self.wait_for(lambda: "2 of 2 sites up" in self.lb.try_run("scrimplb status").stdout, "up")

    def as_ci(self, command):
        return self.lb.try_run(f"runuser -u ci -- {command} </dev/null")

    def test_a_ci_job_deploys_one_site_and_its_previews_and_nothing_else(self):
        rules, = files_of(section_of("recipes.md", "Deploy from CI, with preview domains"), "text")
        deploy, serve, unserve = commands_of("recipes.md", "Deploy from CI, with preview domains")
        self.lb.file("/etc/sudoers.d/ci").write_text(rules)
        self.lb.run(f"useradd ci; scrimplb serve {BLOG} 8080")
        start_application(self.lb, Site("cart", 20001, ()))
        preview, before = serve.split()[3], self.lb.show("shop", "MainPID")
        for command in (deploy, serve):
            done = self.as_ci(command)
            self.assertEqual(done.returncode, 0, done.stdout)
        self.assertNotEqual(self.lb.show("shop", "MainPID"), before)
        self.wait_response(200, preview)
        self.assertEqual(self.get(preview).headers["x-served-by"], "cart lb")

        for command in (deploy.replace(SHOP, BLOG), deploy.replace("restart", "stop"),
                        f"{deploy} nginx", serve.replace(preview, SHOP), f"{serve} --force",
                        serve.replace(preview, f"{SHOP},{preview}"),
                        serve.replace("20001", "8080"), serve.replace("20001", "/etc"),
                        unserve.replace(preview, SHOP)):
            self.assertIn("a password is required", self.as_ci(command).stdout, command)
        self.assertNotEqual(self.as_ci(f"scrimplb drain {BLOG}").returncode, 0)

        path = self.lb.file("/etc/scrimplb/scrimp.json")
        config = json.loads(path.read_text())
        config["load-balancer-config"]["applications"] = {
            "*.preview.example.com": {"allow": [OFFICE]}}
        path.write_text(json.dumps(config))
        self.lb.run("scrimplb reload")
        self.wait_response(403, preview)
        self.assertEqual(self.get(preview, source=OFFICE).status, 200)
        self.assertEqual(self.as_ci(unserve).returncode, 0)
        self.assertNotIn(preview, self.lb.run("scrimplb apps"))

    def test_a_customer_adds_the_record_after_the_domain_is_served(self):
        serve, status = commands_of("recipes.md", "A customer's own domain")
        domain = serve.split()[2]
        self.lb.run(serve)
        self.wait_for(lambda: "gives no address" in self.lb.try_run(status).stdout, "no record")
        self.point(f"cname={domain},{SHOP}")
        self.wait_response(200, domain)
        self.wait_for(lambda: "dns-record" not in self.lb.run(status), "no problem is left")

    def test_the_status_page_shows_an_outage_and_nothing_private(self):
        script, = files_of(section_of("recipes.md", "A public status page"), "sh")
        self.lb.file("/etc/scrimplb/status.sh").write_text(script)
        for name, port, site in (("blog", 8081, BLOG), ("vault", 8082, "vault.example.com"),
                                 ("admin", 8083, f"{SHOP}/admin")):
            start_application(self.lb, Site(name, port, ()))
            guard = "" if site == BLOG else f"--allow {OFFICE}"
            self.lb.run(f"scrimplb serve {site} {port} --name {name} {guard}")
        for command in commands_of("recipes.md", "A public status page"):
            self.lb.run(command)
        self.wait_response(200, "status.example.com")
        self.lb.run("systemctl stop admin blog vault")
        self.wait_for(lambda: f"{BLOG} is down" in self.get("status.example.com").body,
                      "cron updates the page", 3 * PATIENCE)
        self.assertRegex(self.get("status.example.com").body,
                         rf"\A<p>{SHOP} is up, 30-day uptime 100%\n"
                         rf"<p>{BLOG} is down, 30-day uptime [\d.]+%\n\Z")

    def test_an_application_sleeps_until_a_visitor_comes(self):
        section = section_of("recipes.md", "Start an application on demand")
        self.save_files(section.replace("10min", "3s"), "/etc/systemd/system/")
        self.lb.file("/etc/systemd/system/wiki.service").write_text(
            f"[Unit]\n{re.search('`(StopWhen.*?)`', section)[1]}\n[Service]\n"
            "ExecStart=sh -c 'echo >>/run/starts; sleep 2; exec python3 /srv/application.py "
            "wiki 3001'\n")
        for command in commands_of("recipes.md", "Start an application on demand"):
            self.lb.run(command)
        self.wait_response(200, "wiki.example.com")
        self.wait_for(lambda: self.lb.show("wiki", "ActiveState") == "inactive", "it sleeps")
        starts = self.lb.file("/run/starts")
        before = starts.read_text()
        for command in ("scrimplb status", "scrimplb doctor"):
            self.lb.try_run(command)
            holds_for(lambda: starts.read_text() == before, 3, f"it sleeps after {command}")
        holds_for(lambda: starts.read_text() == before, QUIET_SECONDS, "it sleeps", every=1)
        self.assertIn("2 of 2 sites up", self.lb.run("scrimplb status"))
        self.assertEqual(self.get("wiki.example.com", seconds=PATIENCE).status, 200)
        self.assertEqual(starts.read_text(), before + "\n")


if __name__ == "__main__":
    unittest.main()
