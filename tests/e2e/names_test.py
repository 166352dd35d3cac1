"""Machines made from one image have one host name and no node-name: all of them serve. A name that
two files give is an error on both machines."""

import os
import shutil
import socket

from harness import gossip
from harness.case import WEB, ClusterCase
from harness.network import free_port
from harness.wait import wait_until

HOST = socket.gethostname()
TAKES_OTHER_NAME = "this node uses the name"


class Names(ClusterCase):
    def add(self, *names, node_name=None):
        """Backends without a node-name, or all with this one. The names are the test's own."""
        backends = [self.cluster.add_backend(name) for name in names]
        for backend in backends:
            del backend.node.config["node-name"]
            if node_name:
                backend.node.config["node-name"] = node_name
        return backends

    def members(self):
        return [name for name in self.cluster.members() if name != "balancer"]

    def port_of(self, name):
        balancer = self.cluster.balancer
        return gossip.members(balancer.address, balancer.port)[name]["port"]

    def wait_served(self, *backends):
        """Each is routed, answers, and has a name of its own."""
        self.cluster.wait_routed(*backends)
        names = {backend.name for backend in backends}

        def answering():
            return {self.cluster.get(WEB).backend for _ in range(10 * len(names))}
        wait_until(lambda: answering() == names, 20, f"{sorted(names)} answer")
        wait_until(lambda: len(self.members()) == len(names), 30, "each has a name of its own")

    def test_the_second_machine_of_an_image_takes_another_name_and_keeps_it(self):
        self.cluster.start_balancer()
        first, second = self.add("first", "second")
        first.start()
        self.wait_served(first)
        second.start()
        self.wait_served(first, second)
        self.assertEqual(first.node.log_lines(TAKES_OTHER_NAME), [])
        self.assertEqual(len(second.node.log_lines(TAKES_OTHER_NAME)), 1)
        self.assertEqual(self.cluster.balancer.log_lines("name conflict"), [])
        names = self.members()
        self.assertIn(HOST, names)

        self.assertEqual(second.node.stop(), 0)
        second.node.start()
        self.wait_served(first, second)
        self.assertEqual(self.members(), names)
        self.assertEqual(len(second.node.log_lines(TAKES_OTHER_NAME)), 1)

        # A disk copied from the second has the name that it made.
        third, = self.add("third")
        for backend in (second, third):
            os.makedirs(backend.node.config["state-dir"], exist_ok=True)
        shutil.copy(os.path.join(second.node.config["state-dir"], "node-name"),
                    third.node.config["state-dir"])
        third.start()
        self.wait_served(first, second, third)
        self.assertEqual(len(third.node.log_lines(TAKES_OTHER_NAME)), 1)

    def test_machines_that_start_at_once_all_serve(self):
        self.cluster.start_balancer()
        backends = self.add("a", "b", "c")
        for backend in backends:
            backend.start()
        self.wait_served(*backends)

    def test_a_balancer_may_be_of_the_same_image(self):
        del self.cluster.balancer.config["node-name"]
        backends = self.add("a", "b")
        for backend in backends:
            backend.start()
        self.cluster.balancer.start()
        self.cluster.wait_routed(*backends)
        self.cluster.wait_answered_by(WEB, ["a", "b"])
        wait_until(lambda: len(self.cluster.members()) == 3, 30, "each has a name of its own")

    def test_one_that_was_away_comes_back_beside_the_one_that_took_its_name(self):
        self.cluster.start_balancer()
        first, second = self.add("first", "second")
        first.start()
        self.wait_served(first)
        first.node.kill()
        second.start()
        wait_until(lambda: self.port_of(HOST) == second.node.port, 60, "the second has the name")
        first.node.start()
        self.wait_served(first, second)
        self.assertEqual(len(first.node.log_lines(TAKES_OTHER_NAME)), 1)
        self.assertEqual(second.node.log_lines(TAKES_OTHER_NAME), [])

    def test_a_machine_with_another_address_keeps_its_name(self):
        self.cluster.start_balancer()
        first, = self.add("first")
        first.start()
        self.wait_served(first)
        first.kill()
        config = first.node.config
        config["bind-address"] = first.server.address = self.cluster.addresses.take()
        config["port"] = str(free_port(config["bind-address"], udp=True))
        first.start()
        self.wait_served(first)
        self.assertEqual(self.members(), [HOST])
        self.assertEqual(first.node.log_lines(TAKES_OTHER_NAME), [])

    def test_a_name_given_twice_is_an_error_on_both_machines(self):
        self.cluster.start_balancer()
        one, two = self.add("one", "two", node_name="twin")
        one.start()
        self.wait_served(one)
        two.start()

        for backend, other in ((one, two), (two, one)):
            at = f"{other.node.address}:{other.node.port}"
            backend.node.wait_log("error", "name conflict", at, seconds=30)
            self.assertIn("name-conflict", backend.node.codes())
