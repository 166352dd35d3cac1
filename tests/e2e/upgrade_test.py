"""A cluster of the latest release becomes one of today's, node by node and in any order, while
clients ask 200 times a second. No request may fail.

    ./dev e2e upgrade      builds that release, unless SCRIMPLB_OLD names a program

SCRIMP_ENGINE names the proxy.
"""

import os
import unittest

from harness.network import network_for_module
from harness.node import SCRIMPLB, application
from harness.released import LATEST_RELEASE, install, released_program
from harness.traffic_case import PATIENCE, TrafficCase
from harness.wait import wait_until

LONG_LIST = 30
"""Applications that do not fit into metadata: balancers ask for them."""

BACKENDS = ("b1", "b2", "b3", "b4")


def setUpModule():
    network_for_module().hand_connections_on()


class Upgrade(TrafficCase):
    load = {"rate": 200}

    def setUp(self):
        super().setUp()
        self.old = released_program(LATEST_RELEASE)
        self.nodes = {"balancer": self.cluster.balancer}
        self.upgrade("balancer", self.old, starts=False)
        self.cluster.start_balancer()
        for name in BACKENDS:
            self.add(name)
        self.wait_whole()

    def add(self, name):
        """All serve `web`; the last two also `long0` and more, and an administrators' path."""
        backend = self.cluster.add_backend(name)
        port = self.cluster.nginx.https_port
        served = backend.node.config["backend-config"]["applications"]
        served[0]["health-check"] = {"type": "http", "path": "/", "interval": "1s"}
        if name in BACKENDS[2:]:
            own = backend.server.port
            served += [application(f"long{i}", port, own) for i in range(LONG_LIST)]
            served.append({**application("admin", port, own, ["long0.scrimp.test"]),
                           "paths": ["/admin"], "allow": ["203.0.113.0/24"]})
            served[1]["paths"] = ["/"]
        self.nodes[name] = backend.node
        self.upgrade(name, self.old, starts=False)
        backend.start()

    def upgrade(self, name, program=SCRIMPLB, starts=True):
        """As a package does it: new files, then a restart. The node's application runs on."""
        node = self.nodes[name]
        node.program = install(program, os.path.join(self.cluster.directory, f"bin-{name}"))
        if not starts:
            return
        self.assertEqual(node.stop(PATIENCE), 0)
        node.start()
        self.wait_whole()

    def wait_whole(self):
        """All know each other, and each application is served by all that announce it."""
        for node in self.nodes.values():
            self.cluster.wait_members(self.nodes, node, PATIENCE)
        wanted = {name: sorted(backend.upstream for backend in self.cluster.backends.values()
                               if name == "web" or backend.name in BACKENDS[2:])
                  for name in ("web", "admin", *(f"long{i}" for i in range(LONG_LIST)))}

        def is_served():
            routes = self.cluster.nginx.routes()
            return {name: routes.get(name) for name in wanted} == wanted
        wait_until(is_served, PATIENCE, "every application is served by all that announce it")
        self.cluster.wait_quiet()

    def replace(self, *steps):
        """Each step names a node that gets the new program, or with a `-` the old one again."""
        with self.row(" ".join(steps), len(steps)):
            for step in steps:
                self.upgrade(step.removeprefix("-"), self.old if step.startswith("-") else SCRIMPLB)
                self.assertEqual(self.cluster.get("long0.scrimp.test").status, 200, step)
                self.assertEqual(self.cluster.get("long0.scrimp.test", "/admin").status, 403, step)
        self.print_rows()
        self.assert_nothing_lost()
        for node in self.nodes.values():
            self.assertEqual(node.log_lines("Z error "), [])

    def test_the_balancer_first_and_once_back(self):
        self.replace("balancer", "b1", "-balancer", "b2", "balancer", "b3", "b4")

    def test_the_balancer_last_and_a_backend_once_back(self):
        self.replace("b4", "b3", "-b4", "b2", "b1", "b4", "balancer")

    def test_the_balancer_between_its_backends(self):
        self.replace("b3", "b1", "balancer", "-b3", "b4", "b2", "b3")

    def test_a_balancer_of_the_release_never_opens_a_guarded_path(self):
        backend = self.cluster.backends["b1"]
        backend.node.config["backend-config"]["applications"].append(
            {**application("vault", self.cluster.nginx.https_port, backend.server.port),
             "path-options": [{"path": "/admin", "allow": ["203.0.113.0/24"]}]})
        self.upgrade("b1")
        self.assertEqual([self.cluster.get("vault.scrimp.test", path).status
                          for path in ("/", "/admin")], [200, 403])


if __name__ == "__main__":
    unittest.main()
