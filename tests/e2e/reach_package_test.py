"""Firewalls, folders and failed starts are diagnosed under systemd, with the packages' rights."""

import json
import re
import unittest

from harness.booted import BootedCase
from harness.problems import wait_codes, wait_only
from harness.wait import wait_until


class Packaged(BootedCase):
    def test_the_node_notices_a_firewall_and_an_unreadable_folder(self):
        lb = self.boot_balancer(self.packages)

        def status():
            return json.loads(lb.try_run("scrimplb status --format json").stdout)

        lb.run("mkdir -p /srv/releases/1; echo home >/srv/releases/1/index.html;"
               "ln -s releases/1 /srv/www; scrimplb serve http://www.scrimp.test /srv/www")
        for path in ("/srv/releases", "/srv/www/index.html"):
            lb.run(f"chmod o= {path}")
            lb.run(re.search("`(.*)`", wait_only(status, "folder-unreadable", path)["fix"])[1])
            wait_codes(status)
        lb.run("chgrp -R www-data /srv/releases; chmod -R o= /srv/releases")
        wait_until(lambda: "no firewall rule" in lb.try_run("scrimplb doctor").stdout, 60, "rules")
        lb.run("nft 'add table inet filter; add chain inet filter input { type filter hook input "
               "priority 0; policy drop; }; add rule inet filter input iif lo accept;"
               "add rule inet filter input ct state established,related accept'")
        rule = re.search("'(.*)'", wait_only(status, "firewall-blocks-port")["fix"])[1]
        lb.run(f"nft add rule inet filter input {rule}")
        wait_codes(status)

    def test_setup_quotes_the_last_line_of_a_failed_start(self):
        lb = self.boot_balancer(self.packages)
        folder = lb.file("/run/systemd/system/scrimplb.service.d")
        folder.mkdir()
        (folder / "fail.conf").write_text(
            "[Service]\nExecStartPre=sh -c 'echo the cause; sleep 1; false'\n")
        lb.run("systemctl stop scrimplb; systemctl daemon-reload")
        self.assertIn("it last logged: the cause;", lb.try_run("scrimplb setup balancer").stdout)


if __name__ == "__main__":
    unittest.main()
