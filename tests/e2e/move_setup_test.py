"""A move on a machine with our packages, whose operator runs `setup` without the preview."""

import pathlib
import unittest

from harness.container_move import CONFIRM, PREVIEW, WEB_PORTS
from harness.containers import Engine
from harness.installed import InstalledMachine
from harness.process import run
from harness.setup_case import SetupCase
from harness.site_case import BALANCER

SETUP = "scrimplb setup balancer --containers"
APPLICATIONS = "/etc/scrimplb/applications.d"


class WithoutThePreview(SetupCase):
    def assert_setup_stops(self, machine: InstalledMachine, cause: str) -> None:
        self.is_refused(machine, SETUP, "scrimplb-containers was not started", cause,
                        f"then run: {SETUP}")
        self.assertFalse(machine.file(f"{APPLICATIONS}/containers.json").exists())

    def test_setup_names_the_closed_container_and_a_confirmation_opens_it(self) -> None:
        machine = self.add_machine(BALANCER, with_nginx=True)
        engine = Engine(pathlib.Path(self.folder, "engine"), machine.network.command())
        self.addCleanup(engine.close)
        socket = machine.file("/run/docker.sock")
        socket.touch()
        self.assert_setup_stops(machine, "does not answer")
        run("mount", "--bind", engine.socket, socket)
        engine("create", "--name=front", "--env=NGINX_PROXY_VERSION=1.6.0", *WEB_PORTS, "app")
        engine.run("wiki", {}, "--expose=80", "--env=VIRTUAL_HOST=wiki.example")
        engine.run("shop", {"scrimplb.domains": "shop.example"}, "--expose=80")

        # A mount point cannot be replaced, even by root.
        record = machine.file(f"{APPLICATIONS}/.containers.json.move")
        record.write_text('{"confirmed": [], "unconfirmed": []}')
        run("mount", "--bind", record, record)
        self.assert_setup_stops(machine, ".containers.json.move")
        run("umount", record)

        output = self.type(machine, SETUP)
        self.assertRegex(" ".join(output.split()), f"are closed: wiki\\. .* run: {PREVIEW}")
        self.wait_for("GET / HTTP", lambda: self.visit(site="shop.example"))
        self.assertNotIn("GET / HTTP", self.visit(site="wiki.example"))
        self.assertRegex(self.type(machine, PREVIEW, 1), "closed +wiki")
        self.assertRegex(self.type(machine, CONFIRM), "served +wiki")
        self.wait_for("GET / HTTP", lambda: self.visit(site="wiki.example"))


if __name__ == "__main__":
    unittest.main()
