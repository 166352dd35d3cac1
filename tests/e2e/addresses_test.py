"""An address is no identity: many machines have the same behind their own walls, and one that is
gone leaves its own to the next. Visitors are shown what was announced, and nothing that merely
answers there."""

import json
import os
import shutil
import tempfile
import unittest

from harness.capabilities import as_packaged
from harness.case import WEB, ClusterCase
from harness.machines.namespace import NamespaceMachine
from harness.machines.network import SWITCH_ADDRESS, make_switch
from harness.network import network_for_module
from harness.node import SCRIMPLB, application, scrimplb
from harness.wait import holds_for, wait_until

BALANCER = "10.0.0.5"
CONTAINERS = "172.17.0.1"
"""The address of Docker's bridge on every machine that has one."""


def setUpModule():
    network_for_module()
    make_switch(SWITCH_ADDRESS)


class Machines(unittest.TestCase):
    """A balancer without a proxy, which tells what it would route."""

    def setUp(self):
        self.directory = tempfile.mkdtemp(prefix="scrimp-addresses-")
        self.addCleanup(shutil.rmtree, self.directory)
        self.balancer = self.machine("lb", BALANCER)
        self.node(self.balancer, "lb", lb=True, provider="dummy", **{"advertise-address": BALANCER})

    def machine(self, name, *addresses):
        machine = NamespaceMachine(name, self.directory, *addresses)
        self.addCleanup(machine.close)
        return machine

    def node(self, machine, name, **config):
        path = os.path.join(self.directory, f"{name}.json")
        state = os.path.join(self.directory, f"state-{name}")
        with open(path, "w", encoding="utf-8") as file:
            json.dump({"node-name": name, "state-dir": state, **config}, file)
        process = machine.start(*as_packaged(), SCRIMPLB, "-config-file", path)
        self.addCleanup(lambda: process.alive and process.kill())
        return process

    def backend(self, machine, name, **config):
        return self.node(machine, name, provider="manual", **{
            "provider-config": {"ip": BALANCER},
            "backend-config": {"applications": [application(name, 443, 8080)]}, **config})

    def ask(self, *question):
        """A verb of the balancer's operator: what it prints, and its status."""
        said = scrimplb(*question, "--socket",
                        os.path.join(self.directory, "state-lb", "admin.sock"))
        return said.stdout + said.stderr

    def upstreams(self):
        """Those in rotation."""
        said = self.ask("routes", "--format", "json")
        if not said.startswith("{"):
            return []
        return [upstream["endpoint"] for route in json.loads(said)["routes"]
                for upstream in route["upstreams"] if upstream["in_rotation"]]

    def test_a_node_that_boots_before_its_network_is_served_once_it_has_an_address(self):
        machine = self.machine("early")
        self.backend(machine, "early")
        wait_until(lambda: "no interface has an address that others can reach" in machine.log(), 10,
                   "it says what it lacks")
        machine.network.add_address("10.0.0.6")
        wait_until(lambda: self.upstreams() == ["10.0.0.6:8080"], 20, "it is served")
        self.assertNotIn("127.0.0.1", machine.log().replace("bind-address to 127.0.0.1", ""))

    def test_a_node_follows_its_machine_to_another_address(self):
        machine = self.machine("moved", "10.0.0.6")
        self.backend(machine, "moved")
        wait_until(lambda: self.upstreams() == ["10.0.0.6:8080"], 20, "it is served")
        machine.network.remove_address("10.0.0.6")
        machine.network.add_address("10.0.0.33")
        wait_until(lambda: self.upstreams() == ["10.0.0.33:8080"], 20, "it is served again")

    def test_in_several_networks_the_route_to_the_balancer_decides(self):
        machine = self.machine("both", "192.168.7.7", "10.0.0.6")
        self.backend(machine, "both")
        wait_until(lambda: self.upstreams() == ["10.0.0.6:8080"], 20, "it is served")
        self.assertIn(f"which has the route to {BALANCER}", machine.log())

    def test_the_balancers_own_addresses_are_for_nodes_on_its_machine(self):
        for machine in (self.balancer, other := self.machine("other", "10.0.0.6")):
            machine.network.add_address(CONTAINERS, "lo")
        self.backend(other, "elsewhere", **{"advertise-address": CONTAINERS})
        self.backend(other, "lost", port="9998", **{"advertise-address": "127.0.0.1"})
        self.backend(self.balancer, "here", port="9998", **{"advertise-address": BALANCER})
        wait_until(lambda: self.upstreams() == [f"{BALANCER}:8080"], 20, "only the one here is in")
        for name, reason in (("elsewhere", f"{CONTAINERS} belongs to this balancer's own machine"),
                             ("lost", "at 127.0.0.1 this balancer would reach its own machine")):
            # Nobody reaches them, so they come and go.
            for verb in (["explain", name], ["routes"]):
                wait_until(lambda: reason in self.ask(*verb), 20, f"{verb} tells why")
            self.assertIn(reason, self.balancer.log())
        self.assertEqual(self.upstreams(), [f"{BALANCER}:8080"])


class Replaced(ClusterCase):
    def replace(self, old, name):
        """The next machine has the address and the ports of `old`, and serves `name`."""
        old.kill()
        new = self.cluster.add_backend(name, address=old.node.address)
        new.node.config["port"] = old.node.config["port"]
        new.node.config["backend-config"]["applications"] = [
            application(name, self.cluster.nginx.https_port, old.server.port)]
        return new.start()

    def test_no_request_reaches_an_application_that_did_not_announce_its_domain(self):
        machine, other = self.start("old", "other")
        gone = []
        for name in ("payroll", "wiki", "mail"):
            machine = self.replace(machine, name)
            domain = f"{name}.scrimp.test"
            wait_until(lambda d=domain, n=name: self.cluster.is_answered_by(d, [n]), 20,
                       "the newcomer serves its own")

            def only_those_who_announced_it():
                web = {self.cluster.get(WEB).backend for _ in range(20)}
                return web == {other.name} and all(
                    self.cluster.get(each).status == 503 for each in gone)
            wait_until(only_those_who_announced_it, 10, "nobody else is shown")
            holds_for(only_those_who_announced_it, 2, "nor later")
            gone.append(domain)


if __name__ == "__main__":
    unittest.main()
