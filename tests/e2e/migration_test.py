"""A running cluster of the original becomes one of ours, node by node, in the two orders that
docs/migration.md tells, while clients ask 200 times a second. The original is played by a stand-in
(original_member.go). Every node is a machine with a host name, an /etc and maybe an nginx of its own, and
keeps its file when its program changes.

Lost may be what meets a restart of nginx, which is how the original follows its backends: such requests
are counted. Every other one must be answered.
"""

import contextlib
import json
import os
import re
import shutil
import sys
import tempfile
import time
import unittest

from harness import gossip
from harness.go import program_for_module
from harness.load import Load
from harness.machines.namespace import NamespaceMachine
from harness.machines.network import SWITCH_ADDRESS, make_switch
from harness.network import network_for_module
from harness.nginx import routes_of
from harness.nginx_service import NginxService
from harness.node import SCRIMPLB, application
from harness.pages import command_of
from harness.proxy import make_certificate, read
from harness.size import load_text
from harness.wait import wait_until

DOMAIN = "web.scrimp.test"
TARGET = "/etc/nginx/conf.d/scrimp.conf"
FILE = "/etc/scrimplb/scrimp.json"
PATIENCE = 30

RESTART_SLACK = 0.2
"""Seconds before and after a restart in which a request is its victim: it was on its way, or the clocks of
two busy processes were read a moment apart."""

APPLICATION = """\
import os, socket, sys
name, address, server = sys.argv[1:]
listener = socket.create_server((address, 8080), backlog=511)
listener.set_inheritable(True)
os.execv(sys.executable, [sys.executable, "-S", "-E", server, name, str(listener.fileno())])
"""
"""application_server.py, with a socket of the machine that it runs on."""
HERE = os.path.dirname(os.path.abspath(__file__))
SERVER = os.path.join(HERE, "harness", "application_server.py")


def setUpModule():
    global ORIGINAL
    network_for_module()
    make_switch(SWITCH_ADDRESS)
    ORIGINAL = program_for_module(os.path.join(HERE, "original_member.go"))


class Host:
    """A machine and its member of the cluster, which is the original or ours."""

    def __init__(self, case, name, number, config):
        self.name = name
        self.address = f"10.0.0.{number}"
        self.machine = NamespaceMachine(name, case.directory, self.address, f"fd00::{number}")
        case.addCleanup(self.machine.close)
        self.config = config
        self.environment = {}
        self._agent = None
        self.machine.file("/etc/scrimplb").mkdir()
        case.addCleanup(self.kill)

    def path(self, path):
        """Where a file of its /etc is for us."""
        return str(self.machine.file(path))

    def run(self, program):
        with open(self.path(FILE), "w", encoding="utf-8") as file:
            json.dump(self.config, file)
        self._agent = self.machine.start(program, "-config-file", FILE, **self.environment)

    def kill(self):
        """The original has no goodbye: this is how it ends, whatever it is told."""
        if self._agent:
            self._agent.kill()

    def stop(self):
        """As systemd does it; the exit code."""
        return self._agent.stop(PATIENCE)

    def replace(self, program=SCRIMPLB):
        self.kill()
        self.run(program)

    def wait_log(self, text):
        wait_until(lambda: text in self.machine.log(), PATIENCE, f"{self.name} logs '{text}'")


class Balancer(Host):
    """With an nginx of its own, and one certificate for all, as they stand for one name."""

    def __init__(self, case, name, number, **config):
        super().__init__(case, name, number, {"lb": True, **config, "load-balancer-config": {
            "generator": "nginx", "generator-target": TARGET}})
        os.remove(self.path("/etc/nginx/sites-enabled/default"))
        for file in ("chain.pem", "key.pem"):
            shutil.copy(os.path.join(case.directory, file), self.path("/etc/ssl"))
        self.nginx = case.enterContext(NginxService(self.machine))
        self.environment = self.nginx.environment

    def servers(self):
        """Those of `web` in its nginx's configuration, whoever of the two wrote it."""
        text = read(self.path(TARGET)).replace("upstream web ", "upstream scrimp_web ")
        return routes_of(text).get("web", [])

    def metadata_of(self, backend):
        return gossip.members(self.address, 9999, PATIENCE)[backend.name]["meta"]

    def load(self):
        return Load(self.path("/etc/ssl/chain.pem"), DOMAIN, 443, address=self.address)

    def wait_serving(self):
        """Until nobody is turned away any more: workers from before the latest reload take connections
        until they are told to quit."""
        def turns_nobody_away():
            with contextlib.suppress(RuntimeError):  # The first request was.
                with self.load() as load:
                    time.sleep(0.3)
                return not load.failed
        wait_until(turns_nobody_away, PATIENCE, f"{self.name} serves")


class Backend(Host):
    """Its application lives on whatever becomes of the agent."""

    def __init__(self, case, name, number):
        super().__init__(case, name, number, {
            "provider": "manual", "provider-config": {"ip": "10.0.0.1"},
            "backend-config": {"applications": [application("web", 443, 8080, [DOMAIN])]}})
        server = self.machine.start(sys.executable, "-c", APPLICATION, name, self.address, SERVER)
        case.addCleanup(server.kill)


class Migration(unittest.TestCase):
    def setUp(self):
        self.directory = tempfile.mkdtemp(prefix="scrimp-migration-")
        self.addCleanup(shutil.rmtree, self.directory)
        make_certificate(self.directory)
        # The original takes no notice of the address to advertise: it is there for its successor.
        self.old = Balancer(self, "old", 1, provider="dummy", resolver="ipv6",
                            **{"advertise-address": "10.0.0.1"})
        self.backends = [Backend(self, "one", 11), Backend(self, "two", 12)]
        self.old.run(ORIGINAL)
        wait_until(lambda: self.old.nginx.restarts, PATIENCE, "the original is up")
        for backend in self.backends:
            backend.run(ORIGINAL)
        self.wait_routed(self.old, *self.backends)
        written = os.stat(self.old.path(TARGET)).st_mtime
        wait_until(lambda: self.old.nginx.restarts[-1][0] >= written, PATIENCE, "nginx serves it")

    @staticmethod
    def wait_routed(balancer, *backends):
        wanted = [f"{backend.address}:8080" for backend in backends]
        wait_until(lambda: balancer.servers() == wanted, PATIENCE, f"{balancer.name} has {wanted}")

    def assert_lost_by_restarts_alone(self, load, balancer):
        def is_victim(moment):
            return any(began - RESTART_SLACK <= moment <= ended + RESTART_SLACK
                       for began, ended in balancer.nginx.restarts)
        began = load.report["began"]
        others = [failure for failure in load.failed if not is_victim(began + failure[0])]
        self.assertEqual(others, [], load.summary())
        self.assertGreater(load.report["good"], 0)

    def test_a_second_balancer_first_loses_nothing(self):
        new = Balancer(self, "new", 2, provider="manual", resolver="ipv4",
                       **{"provider-config": {"ip": "10.0.0.1"}})
        restarts = len(self.old.nginx.restarts)
        clients = self.enterContext(contextlib.ExitStack())
        before = clients.enter_context(self.old.load())
        new.run(SCRIMPLB)
        self.wait_routed(new, *self.backends)
        new.wait_serving()
        look = command_of("migration.md", "curl --connect-to").replace("shop.example.com", DOMAIN)
        client = new.machine.start(*look.split(), CURL_CA_BUNDLE="/etc/ssl/chain.pem")
        self.assertEqual(client.wait(PATIENCE), 0, new.machine.log())
        with new.load() as after:
            clients.close()
            self.assertEqual(before.failed, [], before.summary())
            self.assertEqual(len(self.old.nginx.restarts), restarts, "a balancer is no backend")
            self.old.kill()
            # One goes back as well, as an operator may who is not content yet.
            there, and_back = [SCRIMPLB], [SCRIMPLB, ORIGINAL, SCRIMPLB]
            for backend, programs in zip(self.backends, (there, and_back)):
                backend.config["provider-config"]["ip"] = new.address
                for program in programs:
                    before = new.metadata_of(backend)
                    backend.replace(program)
                    wait_until(lambda b=backend, old=before: new.metadata_of(b) != old, PATIENCE,
                               f"the balancer knows {backend.name}'s new program", every=0.1)
                # The balancer may have declared the backend failed before its program started.
                lines = f"(?s)joined: {backend.name} .*member (updated|joined): {backend.name} "
                wait_until(lambda x=lines: re.search(x, new.machine.log()), PATIENCE, lines)
            # Now everybody understands it: one says that it stops, and is let go.
            self.assertEqual(self.backends[0].stop(), 0)
            self.wait_routed(new, self.backends[1])
        self.assertEqual(after.failed, [], after.summary())

    def test_the_original_serves_no_guarded_site(self):
        backend = self.backends[0]
        backend.config["backend-config"]["applications"] += [
            {**application(name, 443, 8080, [f"{name}.scrimp.test"]), **guard} for name, guard in (
                ("near", {"allow": ["192.0.2.0/24"]}), ("wiki", {"forward-auth": "web/check"}),
                ("open", {}))]
        backend.replace()
        wait_until(lambda: "open.scrimp.test" in read(self.old.path(TARGET)), PATIENCE, "the news")
        self.assertNotRegex(read(self.old.path(TARGET)), "near|wiki")
        backend.wait_log("the balancer old runs the original Scrimp LB and does not serve 'near' "
                         "(allow), 'wiki' (forward-auth)")

    def test_backends_first_and_the_balancer_last_loses_what_restarts_lose(self):
        with self.old.load() as load:
            restarts = len(self.old.nginx.restarts)
            for number, backend in enumerate(self.backends, 1):
                backend.replace()
                wait_until(lambda n=number: len(self.old.nginx.restarts) >= restarts + n, PATIENCE,
                           f"the original hears what {backend.name}'s new program says")
            self.assertEqual(len(self.old.servers()), len(self.backends))
            self.old.replace()
            self.old.wait_log("rollout activated")
            self.assertEqual(self.backends[0].stop(), 0)
            self.wait_routed(self.old, self.backends[1])
        self.assert_lost_by_restarts_alone(load, self.old)
        seconds = sum(ended - began for began, ended in self.old.nginx.restarts[restarts:])
        print(f"\nlost {len(load.failed)} of {load.report['sent']}, all while the original restarted nginx: "
              f"{len(self.old.nginx.restarts) - restarts} times, {seconds:.2f} s in all; {load_text()}")


if __name__ == "__main__":
    unittest.main()
