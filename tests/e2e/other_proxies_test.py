"""docs/haproxy.md and docs/caddy.md to the letter: Debian's HAProxy and Caddy, with their own units
and configuration, follow a daemon from the packages, and one that is root. The test writes what
`systemctl edit` leaves."""

import json
import re
import unittest

from harness.pages import command_of, files_of, section_of
from harness.setup_case import SetupCase
from harness.site_case import BACKEND, BALANCER, CONFIGURATION, EXAMPLES, OTHER

SPARE = "10.0.0.8"
BY_HAND = "two-machines/"


class OtherProxies(SetupCase):
    def put_certificate(self, balancer):
        """Where the pages have it."""
        for name, text in zip(("chain", "key"), self.certificate):
            balancer.file(f"/etc/ssl/{name}.pem").write_text(text)
        balancer.file("/etc/ssl/key.pem").chmod(0o600)

    def start_from_packages(self, install, prepare_key):
        """With these two commands of a proxy's page: first with the placeholder, then with a
        certificate."""
        proxy = re.search(r"scrimplb-(\w+)_", install)[1]
        balancer = self.add_bare_machine(BALANCER)
        self.apt_install(balancer, install)
        balancer.root.run("systemd-tmpfiles", "--create")  # As at a boot.
        self.assertNotIn("warn", self.type(balancer, "scrimplb setup balancer && scrimplb events")
                         .replace("browsers warn", ""))
        self.run_application(balancer, address="127.0.0.1")
        self.assertIn("answers 200", self.type(balancer, "scrimplb serve blog.example.com 8080"))
        self.put_certificate(balancer)
        self.carry_out(prepare_key, balancer)
        key = prepare_key.split()[-1]
        self.change(balancer, lambda each: each["load-balancer-config"].update(
            {"tls-chain-location": "/etc/ssl/chain.pem", "tls-key-location": key}))
        self.assertNotIn("self-signed", self.type(balancer, "scrimplb setup balancer"))
        self.add_backend(balancer, BACKEND)
        self.wait_served(balancer, 1)
        owner = balancer.root.run("stat", "-c", "%U", "/run/scrimplb/admin.sock")
        self.assertEqual(owner, "scrimplb\n")
        for right in (("-r", "/etc/ssl/key.pem"), ("-w", f"/run/{proxy}/admin.sock")):
            balancer.root.run("test", *right)
            self.assertEqual(balancer.root.try_run("test", *right, user="scrimplb").returncode, 1)
        return balancer

    def test_haproxy_from_the_packages_follows_without_a_reload(self):
        self.follows_without_a_reload(self.start_from_packages(
            command_of("haproxy.md", "apt install"), command_of("haproxy.md", "ln -s key.pem")))

    def test_caddy_from_the_packages_restarts_with_what_it_served(self):
        balancer = self.start_from_packages(command_of("caddy.md", "apt install"),
                                            command_of("caddy.md", "chgrp caddy"))
        self.assertIn("net.ipv4.tcp_migrate_req = 1", self.type(
            balancer, "sysctl --load /usr/lib/sysctl.d/60-scrimplb-caddy.conf"))
        target = "/var/lib/scrimplb-caddy/scrimplb.json"
        balancer.root.run("test", "-r", target, user="caddy")
        self.assertEqual(balancer.root.try_run("test", "-r", target, user="nobody").returncode, 1)
        balancer.systemctl("stop", "scrimplb")
        balancer.systemctl("restart", "caddy")
        self.wait_answered(balancer, "the old shop")

    def follows_without_a_reload(self, balancer):
        reloads = balancer.log().count("Reloading HAProxy")
        self.add_backend(balancer, OTHER)
        self.wait_served(balancer, 2)
        self.assertEqual(balancer.log().count("Reloading HAProxy"), reloads)

    def add_balancer_as_root(self, proxy):
        """Not started."""
        balancer = self.add_machine(BALANCER)
        self.put_certificate(balancer)
        settings, = files_of(section_of(BY_HAND, proxy))
        balancer.root.run("cp", f"{EXAMPLES}/two-machines/balancer.json", CONFIGURATION)
        self.change(balancer, lambda each: each.update(json.loads(f"{{{settings}}}")))
        unit, = files_of(section_of(BY_HAND, "A node as root"), "ini")
        balancer.file("/etc/systemd/system/scrimplb.service").write_text(unit)
        return balancer

    def restart(self, balancer):
        self.carry_out(command_of("two-machines/", "systemctl daemon-reload"), balancer)

    def test_debian_s_haproxy_follows_without_a_reload(self):
        balancer = self.add_balancer_as_root("HAProxy")
        balancer.root.run("systemd-tmpfiles", "--create", "haproxy.conf")  # As at a boot.
        balancer.systemctl("start", "haproxy")
        self.carry_out(command_of("two-machines/", "mkdir /etc/haproxy/conf.d"), balancer)
        options, = files_of(section_of(BY_HAND, "HAProxy"), "ini")
        with open(balancer.file("/etc/default/haproxy"), "a", encoding="utf-8") as defaults:
            defaults.write(options)
        self.carry_out(command_of("haproxy.md", "ln -s key.pem"), balancer)
        main = balancer.file("/etc/haproxy/haproxy.cfg")
        limit = re.search(r"`(hard-stop-after \w+)`", section_of(BY_HAND, "HAProxy"))[1]
        main.write_text(main.read_text().replace("global\n", f"global\n    {limit}\n", 1))
        self.restart(balancer)
        self.carry_out(command_of("two-machines/", "systemctl restart haproxy"), balancer)
        self.add_backend(balancer, BACKEND)
        self.wait_served(balancer, 1)
        self.follows_without_a_reload(balancer)

    def test_a_separate_haproxy(self):
        balancer = self.add_machine(SPARE)
        folder = balancer.file("/srv/lb")
        (folder / "conf.d").mkdir(parents=True)
        settings = re.search(r"`(stats socket [^`]+)`",
                             section_of(BY_HAND, "A separate HAProxy"))[1]
        (folder / "haproxy.cfg").write_text(f"global\n    {settings}\n")
        for name, text in zip(("chain.pem", "chain.pem.key"), self.certificate):
            (folder / name).write_text(text)
        balancer.root.run("cp", "/etc/scrimplb/keyring.json", "/srv/lb")
        balancer.file("/srv/scrimplb").mkdir()
        balancer.root.run("cp", f"{EXAMPLES}/private-haproxy.json", CONFIGURATION)
        haproxy = command_of("two-machines/", "haproxy -W")
        balancer.start("sh", "-ec", f"exec {haproxy}")
        balancer.systemctl("stop", "scrimplb")
        balancer.start("scrimplb", "-config-file", CONFIGURATION)
        self.add_backend(balancer, BACKEND, change=lambda each: each.update(
            {"provider-config": {"ip": SPARE}}))
        self.wait_answered(balancer, "the old shop")

    def test_debian_s_caddy(self):
        balancer = self.add_balancer_as_root("Caddy")
        balancer.systemctl("start", "caddy")
        self.carry_out(command_of("caddy.md", "chgrp caddy"), balancer)
        self.restart(balancer)
        drop_in = balancer.file("/etc/systemd/system/caddy.service.d/override.conf")
        drop_in.parent.mkdir()
        drop_in.write_text(files_of(section_of(BY_HAND, "Caddy"), "ini")[0])
        self.add_backend(balancer, BACKEND, change=lambda each: each["backend-config"][
            "applications"][0].update(name="web"))
        look = command_of("two-machines/", "curl localhost:2019")
        self.wait_for(f'"dial":"{BACKEND}:8080"', lambda: self.carry_out(look, balancer))
        balancer.systemctl("restart", "caddy")
        self.wait_answered(balancer, "the old shop")


if __name__ == "__main__":
    unittest.main()
