"""docs/security.md to the letter: encryption is turned on in a running cluster and its key
replaced, backends present permits, and a balancer without root is set up by hand."""

import json
import os
import pathlib
import re
import shutil
import unittest

from harness.load import Load
from harness.node import SCRIMPLB
from harness.pages import command_of, commands_of, files_of, section_of
from harness.process import ROOT
from harness.site_case import (BACKEND, BALANCER, CONFIGURATION, DOMAIN, EXAMPLES, KEYRING, OTHER,
                               SiteCase)
from harness.wait import wait_until


class Encryption(SiteCase):
    def test_it_is_turned_on_and_its_key_replaced_without_a_lost_request(self):
        balancer = self.start_balancer(BALANCER, change=lambda each: each.pop("gossip-config"))
        backend = self.add_backend(balancer, BACKEND, change=lambda each: each.pop("gossip-config"))
        self.wait_served(balancer, 1)
        with Load(self.trusted, DOMAIN, 443, rate=20, address=BALANCER) as load:
            self.turn_on(balancer, backend)
            old = self.replace_key(balancer, backend)
            self.wait_served(balancer, 1)
        self.assertEqual(load.failed, [], load.summary())

        stranger = self.add_machine(OTHER)
        stranger.file(KEYRING).write_text(old)
        stranger.root.run("cp", f"{EXAMPLES}/two-machines/backend.json", CONFIGURATION)
        stranger.systemctl("restart", "scrimplb")
        self.wait_for("use a different gossip key", balancer.log)

    def turn_on(self, *machines):
        heading = "Turn it on in a running cluster"
        steps = re.findall(r"^\| \d.* \| `(\w+)` \| `(\w+)` \|",
                           section_of("security.md", heading), re.M)
        self.assertEqual(len(steps), 3)
        follow = command_of("security.md", "systemctl reload scrimplb")
        for incoming, outgoing in steps:
            settings = {"keyring-file": KEYRING, "verify-incoming": json.loads(incoming),
                        "verify-outgoing": json.loads(outgoing)}
            said = ("gossip is "
                    + ("encrypted, " if settings["verify-outgoing"] else "not encrypted yet, ")
                    + ("1 key" if settings["verify-incoming"] else "unencrypted gossip"))
            for machine in machines:
                self.change(machine, lambda each: each.update({"gossip-config": settings}))
                self.carry_out(follow, machine)
            for machine in machines:
                self.wait_for(said, machine.log)

    def replace_key(self, *machines):
        """Returns the old keyring."""
        old = machines[0].file(KEYRING).read_text()
        make, install, use, remove = commands_of("security.md", "Rotate a key")
        self.carry_out(make, machines[0])
        for machine in machines[1:]:
            machine.file("/key").write_bytes(machines[0].file("/key").read_bytes())
        for machine in machines:
            printed = self.carry_out(install, machine)
        former, new = re.search(r"2 keys: (\w+) \(encrypts\), (\w+)", printed).groups()
        everywhere = command_of("security.md", "scrimplb keyring status NEW").replace("NEW", new)
        for command in (use, remove):
            wait_until(lambda: machines[0].try_run(everywhere).returncode == 0,
                       60, "every member has the new key")
            for machine in machines:
                self.carry_out(command.replace("NEW", new).replace("OLD", former), machine)
        for machine in machines:
            self.assertIn(f"1 key: {new} (encrypts)",
                          machine.root.run("scrimplb", "keyring", "list", "--file", KEYRING))
        return old


class Permits(SiteCase):
    networks = ("10.1.0",)

    def test_a_backend_with_one_is_routed_and_another_refused(self):
        balancer = self.start_balancer("10.1.0.5", change=lambda each: each.update(
            {"advertise-address": "10.1.0.5"}))
        keygen, new, show = commands_of("security.md", "Permits")
        public = self.carry_out(keygen, balancer).strip()
        permit = self.carry_out(new, balancer).strip()
        self.assertIn("shop-*", self.carry_out(show.replace("v1.…", permit), balancer))

        def demand(configuration):
            configuration["load-balancer-config"].update(
                {"permit-public-keys": [public], "require-permit": True})
        self.change(balancer, demand)
        balancer.systemctl("reload", "scrimplb")

        def present(configuration):
            configuration.update({"node-name": "shop-1", "provider-config": {"ip": "10.1.0.5"}})
            configuration["backend-config"]["permit"] = permit
        self.add_backend(balancer, "10.1.0.6", change=present)
        self.add_backend(balancer, "10.1.0.7", change=lambda each: each.update(
            {"node-name": "shop-2", "provider-config": {"ip": "10.1.0.5"}}))
        self.wait_served(balancer, 1, backends=2)
        self.wait_for("shop-2", lambda: balancer.root.run(
            "scrimplb", "routes").partition("refused:")[2])


class WithoutRoot(SiteCase):
    def test_the_helper_is_set_up_by_hand(self):
        balancer = self.add_bare_machine(BALANCER)
        useradd = command_of("two-machines/", "useradd")
        close = command_of("two-machines/", "cd /etc/scrimplb")
        enable = command_of("two-machines/",
                            "systemctl enable --now scrimplb-activate.socket scrimplb.service")
        balancer.root.run("rm", "/etc/nginx/sites-enabled/default")
        balancer.start_nginx()

        self.carry_out(useradd, balancer)
        for unit in ("scrimplb.service", "scrimplb-activate.service", "scrimplb-activate.socket"):
            text = pathlib.Path(ROOT, "packaging", "systemd", unit).read_text(encoding="utf-8")
            balancer.file(f"/etc/systemd/system/{unit}").write_text(text)
            for program in re.findall(r"^ExecStart=(\S+)", text, re.M):
                balancer.file(program).parent.mkdir(exist_ok=True)
                shutil.copy(os.path.join(os.path.dirname(SCRIMPLB), os.path.basename(program)),
                            balancer.file(program))
        for command in commands_of("two-machines/", "Without packages")[:-1]:
            self.carry_out(command, balancer)
        shutil.copy(os.path.join(ROOT, "examples", "two-machines", "balancer.json"),
                    balancer.file(CONFIGURATION))
        settings, = files_of(section_of("two-machines/", "The root helper"))
        self.change(balancer, lambda each: each["load-balancer-config"].update(
            json.loads(f"{{{settings}}}")))
        self.carry_out(close, balancer)
        self.carry_out(enable, balancer)
        self.add_backend(balancer, BACKEND)
        self.wait_served(balancer, 1)
        status = command_of("two-machines/", "scrimplb activation status")
        self.assertIn("/etc/nginx/conf.d/scrimplb.conf",
                      balancer.root.run("sh", "-ec", status, user="scrimplb"))


if __name__ == "__main__":
    unittest.main()
