"""Under real systemd, an upgrade of the package replaces the node without draining its sites."""

import re
import unittest

from harness.booted import PACKAGES, BootedCase, debian_image
from harness.fleet import ENGINE, OFFICE, PATIENCE, VISITOR
from harness.process import run
from harness.released import build_released_packages
from harness.unattended.world import HOME, start_application
from harness.wait import wait_until

# This step of the maintainer script then takes longer than the unit's RestartSec.
SLOW_HELPER = '#!/bin/sh\nsleep 5\nexec /usr/bin/deb-systemd-invoke.real "$@"\n'


class Upgrade(BootedCase):
    @classmethod
    def make_image(cls):
        """The latest release is built with the preset `quick`, which needs the shared libfmt."""
        return debian_image((*PACKAGES, "libfmt-dev"))

    def test_the_node_does_not_leave_the_cluster_even_on_a_slow_machine(self):
        machine = self.boot_balancer(self.packages)
        start_application(machine, HOME)
        machine.run(f"scrimplb serve http://{HOME.domain} {HOME.port}")
        self.upgrade(machine)
        machine.run("cp /usr/bin/deb-systemd-invoke /usr/bin/deb-systemd-invoke.real")
        machine.file("/usr/bin/deb-systemd-invoke").write_text(SLOW_HELPER)
        self.upgrade(machine)

    def test_the_node_is_not_restarted_while_the_new_version_rejects_a_file(self):
        machine = self.boot_balancer(self.packages)
        start_application(machine, HOME)
        machine.run(f"scrimplb serve http://{HOME.domain} {HOME.port}")
        pid = machine.show("scrimplb", "MainPID")
        machine.run("sed -i '1i # Version 0.5.0 accepts this.' /etc/scrimplb/applications.d/*.json")
        with self.assertRaisesRegex(AssertionError, r"(?s)\.json: line 1.*//.*dpkg --configure -a"):
            machine.install(self.packages, "scrimplb")
        self.assertEqual(machine.show("scrimplb", "MainPID"), pid)
        self.assert_served(machine)
        machine.run("sed -i 's|^#|//|' /etc/scrimplb/applications.d/*.json; dpkg --configure -a")
        self.assertNotEqual(machine.show("scrimplb", "MainPID"), pid)
        self.assert_served(machine)

    def test_a_guard_between_comments_applies_after_an_upgrade_from_the_latest_release(self):
        old = self.folder / "released"
        build_released_packages(old)
        machine = self.boot_balancer(old)
        start_application(machine, HOME)
        machine.file("/etc/scrimplb/applications.d/office.json").write_text(f"""{{
            "domains": ["office.example.com"], "listen-port": 80,
            /** Only the office **/
            "allow": ["{OFFICE}"],
            /* The application */
            "application-port": {HOME.port}}}""")
        machine.run(f"scrimplb serve http://{HOME.domain} {HOME.port}")

        machine.run("mkdir -p /srv/www/family; cd /srv/www; touch index.html family/index.html;"
                    "echo 'Options -Indexes' >.htaccess;"
                    "echo 'Require valid-user' >family/.htaccess;"
                    "scrimplb serve http://www.example.com /srv/www")

        def folder_statuses():
            return [run("curl", "-so/dev/null", "-w%{http_code}", "--connect-to",
                        f"::{machine.address}", f"http://www.example.com{path}")
                    for path in ("/", "/family/")]

        def statuses():
            return [run("curl", "-so/dev/null", "-w%{http_code}", "--interface", source,
                        "--connect-to", f"::{machine.address}", "http://office.example.com/")
                    for source in (OFFICE, VISITOR)]

        output = machine.install(self.packages, "scrimplb", f"scrimplb-{ENGINE}")
        wait_until(lambda: statuses() == ["200", "403"], PATIENCE, "only the office is allowed")
        self.assertEqual(folder_statuses(), ["200", "403"])
        machine.run(re.search("family/.htaccess, line 1.*`(scrimplb .* publish .*)`", output)[1])
        wait_until(lambda: folder_statuses() == ["200", "200"], PATIENCE, "the folder is open")
        self.assertEqual(machine.show("scrimplb", "LimitNOFILESoft"), "16384")
        self.assert_served(machine)

    def upgrade(self, machine):
        pid = machine.show("scrimplb", "MainPID")
        since = machine.run("date +%s.%6N").strip()
        machine.install(self.packages, "scrimplb")
        self.assertEqual(machine.show("scrimplb", "SubState"), "running")
        self.assertNotEqual(machine.show("scrimplb", "MainPID"), pid)
        journal = machine.run(f"journalctl --sync; journalctl --unit scrimplb --since @{since}")
        self.assertIn("starts as", journal)
        self.assertNotIn("leaving the cluster", journal)
        self.assert_served(machine)

    def assert_served(self, machine):
        self.assertIn("home lb", machine.run(
            f"curl --include --connect-to ::127.0.0.1 http://{HOME.domain}/"))


if __name__ == "__main__":
    unittest.main()
