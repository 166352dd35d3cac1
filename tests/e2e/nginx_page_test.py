"""docs/nginx.md to the letter, on machines with our packages: going back to an earlier
configuration, and TCP; beside it the commands that read the access log and make a password."""

import json
import re
import subprocess
import unittest

from harness.pages import command_of, section_of
from harness.root import CommandFailed
from harness.site_case import BACKEND, BALANCER, DOMAIN, SiteCase
from harness.wait import wait_until

PASSWORD = "correct horse"


class NginxPage(SiteCase):
    def setUp(self):
        super().setUp()
        self.balancer = self.start_balancer(BALANCER)
        self.backend = self.add_backend(self.balancer, BACKEND)
        self.wait_served(self.balancer, 1)

    def reload_backend(self, change):
        """`change` gets the applications."""
        self.change(self.backend, lambda each: change(each["backend-config"]["applications"]))
        self.backend.root.run("scrimplb", "reload")

    def ask(self, domain, path="/", options=""):
        return self.curl(f"curl --insecure --silent --max-time 10 --connect-to ::{BALANCER} "
                         f"{options} https://{domain}{path}")

    def test_an_earlier_configuration_is_kept_until_the_cluster_is_followed_again(self):
        def add_domain(name):
            self.reload_backend(lambda applications: applications[0]["domains"].append(name))
            self.wait_for(name, lambda: self.balancer.root.run("scrimplb", "routes"))

        history = command_of("nginx.md", "scrimplb config history")
        kept = wait_until(lambda: re.search(r"^(\w{4})\w+ .* served ", self.carry_out(
            history, self.balancer), re.M), 60, "the latest generation is served")[1]
        add_domain("new.example.com")
        self.wait_for("the old shop", lambda: self.ask("new.example.com"))
        difference = command_of("nginx.md", "scrimplb config diff 3f9a").replace("3f9a", kept)
        self.assertRegex(self.carry_out(difference, self.balancer), r"(?m)^\+.*new\.example\.com")

        back = command_of("nginx.md", "scrimplb config rollback 3f9a").replace("3f9a", kept)
        self.assertIn("is served and pinned", self.carry_out(back, self.balancer))
        wait_until(lambda: "the old shop" not in self.ask("new.example.com"), 60, "it is gone")
        with self.assertRaisesRegex(CommandFailed, "is pinned to generation"):
            add_domain("later.example.com")
        self.balancer.systemctl("restart", "scrimplb")
        self.wait_for("later.example.com", lambda: self.balancer.root.run("scrimplb", "routes"))
        self.assertRegex(self.carry_out(history, self.balancer), rf"(?m)^{kept}.* pinned ")
        self.assertNotIn("the old shop", self.ask("later.example.com"))
        self.assertIn("the old shop", self.ask(DOMAIN))

        self.carry_out(command_of("nginx.md", "scrimplb config unpin"), self.balancer)
        self.wait_for("the old shop", lambda: self.ask("later.example.com"))

    def test_tcp_is_forwarded_and_the_log_names_the_backend_that_failed(self):
        streams = section_of("nginx.md", "TCP and UDP")
        self.carry_out(command_of("nginx.md", "apt-get install libnginx-mod-stream"), self.balancer)
        main = self.balancer.file("/etc/nginx/nginx.conf")
        main.write_text(f"{main.read_text()}\n{re.search('`(stream {.*})`', streams)[1]}\n")
        target = json.loads(f"{{{re.search('`(.stream-target.: .*?)`', streams)[1]}}}")
        look = command_of("requests.md", "jq ")
        self.change(self.balancer, lambda each: each["load-balancer-config"].update(
            {**target, "access-log": look.split()[-1]}))
        self.balancer.systemctl("restart", "scrimplb")

        self.reload_backend(lambda applications: applications.append(
            {**applications[0], "name": "raw", "protocol": "tcp", "listen-port": "7000"}))
        self.wait_for("the old shop", lambda: self.curl(f"curl --silent http://{BALANCER}:7000/"))

        def logged_failures():
            self.ask(DOMAIN, "/status/500")
            return self.carry_out(look, self.balancer)
        self.wait_for(f"shop/{BACKEND}:8080\n", logged_failures)

    def test_clients_need_the_password_whose_hash_is_announced(self):
        hashed = subprocess.run(  # Nobody sits at a terminal: it reads what is typed from here.
            command_of("applications.md", "openssl passwd -6").split(), input=f"{PASSWORD}\n" * 2,
            text=True, capture_output=True, check=True, timeout=60, start_new_session=True).stdout
        self.reload_backend(lambda applications: applications[0].update(
            {"basic-auth": [f"ann:{hashed.strip()}"]}))
        self.wait_for("401 Authorization Required", lambda: self.ask(DOMAIN))
        self.assertIn("the old shop", self.ask(DOMAIN, options=f"--user 'ann:{PASSWORD}'"))
        with_secrets = command_of("security.md", "scrimplb config render")
        self.assertIn(hashed.strip(), self.carry_out(with_secrets, self.balancer))
        without = with_secrets.removesuffix(" --secrets")
        self.assertNotIn(hashed.strip(), self.carry_out(without, self.balancer))


if __name__ == "__main__":
    unittest.main()
