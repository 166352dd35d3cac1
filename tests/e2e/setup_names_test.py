"""`scrimplb setup` on a machine whose host name is already in the cluster."""

import json
import re

from harness.homes import VPS, HomesCase
from harness.installed import InstalledMachine
from harness.pages import command_of
from harness.setup_case import at_terminal
from harness.site_case import BALANCER, CONFIGURATION, DOMAIN

PHOTOS = "photos.example.com"


class NamesCase(HomesCase):
    def join(self, machine: InstalledMachine, balancer: InstalledMachine, flags: str = "") -> str:
        """Returns the name that `setup` prints."""
        output = self.type(machine, f"scrimplb setup backend {self.invite(balancer)} {flags}")
        return re.findall(r"(?m)^joined .* as (\S+)$", output)[0]

    def serve_photos(self, machine: InstalledMachine) -> None:
        self.run_application(machine, "the photos", name="photos")
        self.assertIn("answers 200", self.type(machine, f"scrimplb serve {PHOTOS} 8080"))


class Short(NamesCase):
    def test_namesakes_in_a_private_network(self) -> None:
        balancer = self.set_up_balancer()
        first = self.set_up_backend(balancer)
        self.type(first, f"scrimplb serve {DOMAIN} 8080")
        second = self.add_machine("10.0.0.7")
        second.host_name = first.name
        name = self.join(second, balancer)
        self.assertRegex(name, f"^{first.name}-.....$")
        self.serve_photos(second)
        self.assertIn("the shop", self.visit())
        self.assertEqual(self.join(second, balancer), name)
        self.is_refused(second, "scrimplb setup backend --replace", "online")

        twin = self.add_machine("10.0.0.8")
        twin.host_name = balancer.name
        self.assertRegex(self.join(twin, balancer), f"^{balancer.name}-.....$")

        file = twin.file(CONFIGURATION)
        file.write_text(json.dumps({**json.loads(file.read_text()), "node-name": first.name}))
        self.is_refused(twin, "scrimplb setup backend", first.address, "node-name", CONFIGURATION)
        self.assertIn("the shop", self.visit())

    def test_a_home_that_is_switched_off_keeps_its_name_until_it_is_replaced(self) -> None:
        vps = self.set_up_balancer(VPS, flags="--tunnel")
        first, second = self.add_home(1), self.add_home(2)
        second.host_name = first.name
        self.assertEqual(self.join(first, vps), first.name)
        self.run_application(first)
        self.type(first, f"scrimplb serve {DOMAIN} 8080")
        first.systemctl("stop", "scrimplb")
        self.assertNotEqual(self.join(second, vps), first.name)
        self.serve_photos(second)
        self.assertIn(DOMAIN, vps.root.try_run("scrimplb", "ls").stdout)
        first.systemctl("start", "scrimplb")
        self.wait_for("the shop", lambda: self.visit(VPS))
        self.assertNotIn("this node uses the name", first.log() + second.log())

        first.systemctl("stop", "scrimplb")
        output = self.type(second, command_of("install.md", "scrimplb setup backend --replace"))
        self.assertIn(f" as {first.name}\n", output)
        self.type(vps, re.findall("scrimplb revoke .*", output)[0])
        self.wait_for("the photos", lambda: self.visit(VPS, PHOTOS))


class Long(NamesCase):
    def test_a_reinstalled_machine_takes_its_name_back(self) -> None:
        balancer = self.set_up_balancer()
        first = self.set_up_backend(balancer)
        self.type(first, f"scrimplb serve {DOMAIN} 8080")
        first.systemctl("stop", "scrimplb")
        self.type(first, f"rm -r {CONFIGURATION} /etc/scrimplb/keyring.json /var/lib/scrimplb/*")
        self.assertEqual(self.join(first, balancer), first.name)

        first.systemctl("stop", "scrimplb")
        moved = self.add_machine("10.0.0.7")
        moved.host_name = first.name
        output = at_terminal(moved, f"scrimplb setup backend {self.invite(balancer)}", "y")
        self.assertIn(f" as {first.name}\n", output)
        self.serve_photos(moved)

    def test_without_an_invitation_setup_waits_until_the_node_has_renamed_itself(self) -> None:
        balancer = self.set_up_balancer()
        first = self.set_up_backend(balancer)
        self.type(first, f"scrimplb serve {DOMAIN} 8080")
        second = self.add_machine("10.0.0.7")
        second.host_name = first.name
        keyring = "/etc/scrimplb/keyring.json"
        second.file(keyring).write_text(first.file(keyring).read_text())
        # As behind the tunnel, the two cannot reach each other.
        self.type(second, "nft 'table ip apart { chain in { type filter hook input priority 0; "
                          f"ip saddr {first.address} drop; }}; }}'")
        output = self.type(second, f"scrimplb setup backend --seeds {BALANCER}")
        self.assertRegex(output, f" as {first.name}-.....\n")
        self.serve_photos(second)
        self.assertIn("the shop", self.visit())
