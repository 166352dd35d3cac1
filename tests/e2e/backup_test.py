"""Follows the manual's backup and restore with cp, tar and rsync, for the packages."""

import re
import unittest

from harness.homes import VPS
from harness.pages import blocks_of, command_of, section_of
from harness.process import run
from harness.site_case import BALANCER, DOMAIN
from tunnel_setup_test import PHOTOS, TunnelCase


class Packages(TunnelCase):
    def run_on(self, machine, command):
        """The machines have no rsync, so the test's own runs on their files."""
        if not command.startswith("rsync"):
            return self.carry_out(command, machine)
        root = machine.root.path
        mapped = re.sub(r" /(?=etc|var)", f" {root}/./", command)
        return run("sh", "-ec", re.sub(r" /(?=root|$)", f" {root}/", mapped))

    def identity_of(self, machine):
        return (self.type(machine, "wg show scrimplb0 public-key"),
                self.type(machine, "cat /var/lib/scrimplb-nginx/.scrimplb-certificates/*"))

    def restore_on_a_new_machine(self, backup, restore, change="true", then=None):
        old = self.set_up_balancer(BALANCER, VPS, flags="--tunnel")
        home = self.add_served_home(old)
        self.run_application(old, address="127.0.0.1")
        self.type(old, f"scrimplb serve {DOMAIN} 8080")
        self.type(old, f"echo sesame | scrimplb set {DOMAIN} basic-auth ann")
        identity = self.identity_of(old)
        old.systemctl("restart", "scrimplb")
        self.type(old, command_of("upgrading.md", "mkdir"))
        self.run_on(old, backup)
        old.network.unplug()
        for name in ("scrimplb", "scrimplb-tunnel"):
            old.systemctl("kill", name)

        new = self.add_machine("10.0.0.9", VPS, with_nginx=True)
        new.host_name = old.host_name
        for name in ("backup", "scrimplb.tgz"):
            if old.file(f"/root/{name}").exists():
                run("cp", "-a", old.file(f"/root/{name}"), new.file("/root"))
        self.run_application(new, address="127.0.0.1")
        stop, _, set_up = blocks_of("upgrading.md", "Backup and restore")[1]
        for command in (stop, restore, change, set_up):
            self.run_on(new, command)
        if then:
            then(new, home)
        self.wait_for("the shop", lambda: self.visit(VPS, f"ann:sesame@{DOMAIN}"))
        self.assertIn("401", self.visit(VPS))
        self.wait_for("the photos", lambda: self.visit(VPS, PHOTOS))
        self.assertEqual(self.identity_of(new), identity)
        self.assertIn("basic-auth was added", self.type(new, "scrimplb events --since 30d"))
        self.assertNotRegex(new.root.try_run("scrimplb", "status").stdout, "damaged|guards-lost")
        return new

    @staticmethod
    def commands_with(tool):
        section = section_of("upgrading.md", "Backup and restore")
        return re.search(f"`({tool} .*)` . `({tool} .*)`", section).groups()

    def test_tar(self):
        (backup,), (_, restore, _) = blocks_of("upgrading.md", "Backup and restore")
        self.restore_on_a_new_machine(backup, restore)

    def test_the_backend_joins_at_the_balancers_new_private_address(self):
        """The firewall keeps the balancer from joining the backend. It also rejects the backend's
        joins for as long as the tunnel still translates the old address."""
        reject = "; ".join(
            f"add chain ip mine {hook} {{ type filter hook {hook} priority -1; }}; "
            f"add rule ip mine {hook} tcp dport 9999 reject with tcp reset"
            for hook in ("input", "output"))

        def allow_joins(new, home):
            stored = home.file("/var/lib/scrimplb/tunnel.json")
            self.wait_for("10.0.0.9:9999", stored.read_text)
            self.type(new, "nft flush chain ip mine input")

        (backup,), (_, restore, _) = blocks_of("upgrading.md", "Backup and restore")
        self.restore_on_a_new_machine(backup, restore, f"nft 'add table ip mine; {reject}'",
                                      allow_joins)

    def test_cp(self):
        self.restore_on_a_new_machine(command_of("upgrading.md", "cp -r --parents"),
                                      command_of("upgrading.md", "cp -r /root"))

    def test_rsync_of_a_copy_that_another_user_owns(self):
        folders = "/etc/scrimplb /var/lib/scrimplb*"
        lose_owners = f"chown -hR 1234:1234 {folders}; chmod -R go= {folders}"
        new = self.restore_on_a_new_machine(*self.commands_with("rsync"), lose_owners)

        # A start repairs the files without `setup`, and does not follow a link.
        new.systemctl("stop", "scrimplb")
        self.type(new, f"ln -s /etc/shadow /etc /var/lib/scrimplb; {lose_owners}")
        before = self.type(new, "stat -c '%u %g %a' /etc /etc/shadow")
        new.systemctl("start", "scrimplb")
        self.assertEqual(self.type(new, "stat -c '%u %g %a' /etc /etc/shadow"), before)
        self.type(new, f"scrimplb set {DOMAIN} hsts true")
        self.assertIn("the shop", self.visit(VPS, f"ann:sesame@{DOMAIN}"))


if __name__ == "__main__":
    unittest.main()
