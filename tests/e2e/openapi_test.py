"""The HTTP interface of real nodes is the one that src/admin/http/openapi.json describes: the same routes, and
answers of the described form. The bodies that are posted are the examples of the document, which fit
this cluster: a backend b1 that serves the application shop.

Whoever adds a route adds its description there, with an example of its body.
"""

import json
import unittest

from harness import openapi
from harness.cluster import Cluster
from harness.socket_client import Answer, ask
from harness.wait import wait_until

LEAVING = "/v1/leave"
"""Ends the node, so one is asked that nobody else needs."""


def differences(role, served, described):
    for method, path in sorted(served - described):
        yield f"{method} {path} is served by a {role} and not described in src/admin/http/openapi.json"
    for method, path in sorted(described - served):
        yield f"{method} {path} is described in src/admin/http/openapi.json and not served by a {role}"


class TheInterface(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.description = openapi.load()
        cluster = cls.cluster = cls.enterClassContext(Cluster())
        cluster.start_balancer()
        backend = cluster.add_backend("b1", application_name="shop").start()
        cluster.wait_routed(backend)
        cls.nodes = {"load-balancer": cluster.balancer, "backend": backend.node}
        wait_until(lambda: ask(cluster.balancer, "/v1/status").json["rollout"]["phase"] == "idle",
                   20, "the first rollouts have ended")

    def holds(self, complaints):
        found = list(complaints)
        self.assertFalse(found, "\n" + "\n".join(found))

    def operations(self, method):
        """Each with the role and the node that answer it."""
        return [(role, node, each) for role, node in self.nodes.items()
                for key, each in sorted(self.description.of_role(role).items()) if key[0] == method]

    def test_every_route_is_described_and_no_other(self):
        for role, node in self.nodes.items():
            served = {(row["method"], row["path"]) for row in ask(node, "/v1").json["routes"]}
            with self.subTest(role):
                self.holds(differences(role, served, set(self.description.of_role(role))))

    def test_what_is_of_the_other_role_is_refused_as_described(self):
        for role, node in self.nodes.items():
            for key in sorted(self.description.operations.keys() - self.description.of_role(role)):
                operation = self.description.operations[key]
                body = {} if operation.method == "GET" else operation.example(role) or {}
                answer = ask(node, operation.path, None if operation.method == "GET" else body)
                with self.subTest(f"{operation.name} at a {role}"):
                    self.assertEqual(answer.status, 404)
                    self.holds(operation.faults(answer))

    def test_views_are_as_described(self):
        for _, node, operation in self.operations("GET"):
            with self.subTest(f"{operation.name} at {node.name}"):
                self.assert_view(node, operation)

    def assert_view(self, node, operation):
        is_endless = operation.is_endless()
        answer = ask(node, f"{operation.path}?{operation.query()}", first_line=is_endless)
        self.assertEqual(answer.status, 200, answer.body)
        self.holds(operation.faults(answer))
        if not operation.has("format"):
            return
        text = ask(node, f"{operation.path}?{operation.query(format='text')}", first_line=is_endless)
        self.assertEqual((text.status, text.type), (200, "text/plain"))
        self.holds(operation.faults(text))
        refused = ask(node, f"{operation.path}?{operation.query(format='prose')}")
        self.assertEqual(refused.status, 400)
        self.holds(operation.faults(refused))

    def end_maintenance(self):
        """Or nodes would not be ready for the other tests."""
        operation = self.description.operations[("POST", "/v1/maintenance")]
        for role, node in self.nodes.items():
            answer = ask(node, operation.path, {**operation.example(role), "on": False})
            self.assertTrue(json.loads(answer.text.splitlines()[-1])["done"], answer.text)

    def test_actions_are_as_described(self):
        self.addCleanup(self.end_maintenance)
        balancer = self.nodes["load-balancer"]
        generation = ask(balancer, "/v1/status").json["rollout"]["generation"]
        real = {"/v1/config/rollback": {"generation": generation},
                "/v1/join": {"addresses": [f"{balancer.address}:{balancer.port}"]},
                "/v1/seeds/push": {"address": f"{balancer.address}:{balancer.port}"}}
        for role, node, operation in self.operations("POST"):
            example = operation.example(role)
            if operation.path == LEAVING:
                continue
            with self.subTest(f"{operation.name} at {node.name}"):
                if example is not None:
                    refused = ask(node, operation.path, {"nonsense": True})
                    self.assertEqual(refused.status, 400, refused.body)
                    self.holds(operation.faults(refused))
                answer = ask(node, operation.path, real.get(operation.path, example or {}))
                self.assertEqual(answer.status, 200, answer.body)
                outcome = {"/v1/evaluate": "balancers",
                           "/v1/options": "{}" if node is balancer else '"values"',
                           "/v1/name": "permanent"}.get(operation.path, "done")
                self.assertIn(outcome, answer.text.splitlines()[-1])
                self.holds(operation.faults(answer))

    def test_leaving_is_as_described(self):
        node = self.cluster.add_backend("b2", application_name="shop").start().node
        wait_until(lambda: ask(node, "/v1/status").json["members"]["alive"] >= 3, 20, "b2 is in")
        answer = ask(node, LEAVING, {})
        self.assertIn("done", answer.text.splitlines()[-1])
        self.holds(self.description.operations[("POST", LEAVING)].faults(answer))
        self.assertEqual(node.wait(), 0)

    def test_a_node_describes_itself(self):
        with open(openapi.PATH, "rb") as file:
            document = file.read()
        for node in self.nodes.values():
            self.assertEqual(ask(node, "/v1/openapi.json").body, document)
            for row in ask(node, "/v1").json["routes"]:
                said = self.description.operations[(row["method"], row["path"])].said
                self.assertEqual(row["summary"], said["summary"])


class _Response:
    """As http.client gives it, of JSON."""

    def __init__(self, status):
        self.status = status
        self.headers = self

    @staticmethod
    def get_content_type():
        return "application/json"


class EveryFaultIsFound(unittest.TestCase):
    operation = openapi.Description({
        "components": {"schemas": {"A": {"type": "object", "required": ["a"],
                                         "properties": {"a": {"type": "integer"}}}}},
        "paths": {"/a": {"get": {"responses": {"200": {"content": {"application/json": {
            "schema": {"$ref": "#/components/schemas/A"}}}}}}}}}).operations[("GET", "/a")]

    def faults(self, body, status=200):
        return self.operation.faults(Answer(_Response(status), body))

    def test_in_an_answer(self):
        self.assertEqual(self.faults(b'{"a": 1}'), [])
        self.assertIn("'b' was unexpected", self.faults(b'{"a": 1, "b": 2}')[0])
        self.assertIn("at $.a: '1' is not of type 'integer'", self.faults(b'{"a": "1"}')[0])
        self.assertEqual(self.faults(b"{}", 302), ["GET /a: status 302 is not described"])

    def test_in_the_list_of_routes(self):
        self.assertEqual(
            list(differences("backend", {("GET", "/a"), ("GET", "/b")}, {("GET", "/a"), ("POST", "/a")})),
            ["GET /b is served by a backend and not described in src/admin/http/openapi.json",
             "POST /a is described in src/admin/http/openapi.json and not served by a backend"])


if __name__ == "__main__":
    unittest.main()
