"""A node reports members whose version it no longer supports, and problems of a newer version."""

import http.server
import json
import socketserver
import threading
import unittest

from harness import gossip
from harness.case import ClusterCase
from harness.node import scrimplb
from harness.socket_client import ask
from harness.wait import wait_until


class Member(gossip.Peer):
    """Responds to a balancer's survey with `version`."""

    version = "0.5.0"

    def __init__(self, address, balancer):
        self.balancer = (balancer.address, balancer.port)
        super().__init__("old", address)

    def hear(self, part):
        if part[:1] == bytes([gossip.USER]) and b'"survey?"' in part:
            self.send(bytes([gossip.USER]) + json.dumps(
                {"scrimplb": 1, "message": "survey", "member": self.name, "number": 0, "clock": 1,
                 "asked-by": "packet", "by": "packet", "version": self.version, "keys": [],
                 "seals": False}).encode(), self.balancer)


def upgrade_requests(node):
    return [each["fix"] for each in ask(node, "/v1/status").json["problems"]
            if each["code"] == "node-outdated"]


class Versions(ClusterCase):
    def join(self, announced):
        self.cluster.start_balancer()
        member = self.enterContext(Member(self.cluster.addresses.take(), self.cluster.balancer))
        member.announce(gossip.metadata(announced), member.balancer)
        return member

    def wait_requests(self, node, expected):
        wait_until(lambda: upgrade_requests(node) == expected, 30, f"{node.name} says {expected}")

    def test_a_balancer_asks_for_the_upgrade_of_an_old_backend(self):
        member = self.join({"type": "backend"})
        self.wait_requests(self.cluster.balancer, ["Upgrade Scrimp LB on old."])
        member.version = "0.6.0"
        self.wait_requests(self.cluster.balancer, [])

    def test_every_node_asks_for_the_upgrade_of_an_old_balancer(self):
        member = self.join({"type": "load-balancer", "scrimplb": 8})
        backend = self.cluster.add_backend("b1").start()
        self.cluster.wait_routed(backend)
        for node in (self.cluster.balancer, backend.node):
            self.wait_requests(node, ["Upgrade Scrimp LB on old."])
        member.leave(member.balancer)
        for node in (self.cluster.balancer, backend.node):
            self.wait_requests(node, [])

    def test_doctor_shows_a_problem_whose_code_it_does_not_know(self):
        class NewerNode(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (
                    len(status), status))

        problem = {"code": "new", "severity": "error", "cause": "It is new.", "fix": "Wait."}
        status = json.dumps({"version": "9.0.0", "address": "", "warnings": [],
                             "problems": [problem]}).encode()
        node = self.cluster.balancer
        node.write_config()
        server = self.enterContext(socketserver.UnixStreamServer(node.admin_socket, NewerNode))
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.shutdown)
        report = json.loads(
            scrimplb("doctor", "--format", "json", "--config-file", node.config_path).stdout)
        self.assertIn("It is new.", json.dumps(
            [check for check in report["checks"] if check.get("code") == "unclassified"]))


if __name__ == "__main__":
    unittest.main()
