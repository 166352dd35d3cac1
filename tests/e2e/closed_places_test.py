"""An application that is out of service, or gone, leaves its place to nobody else: 503 instead of
the one around it, which knows nothing of its guard. SCRIMP_ENGINE names the proxy.
"""

import http.client
import json
import os
import unittest

from harness.cluster import Cluster
from harness.echo import Echo
from harness.node import Node, application, scrimplb
from harness.pages import command_of
from harness.wait import wait_until

ENGINE = os.environ.get("SCRIMP_ENGINE", "nginx")

LACKING = {"nginx": {"proxy-protocol": True}, "haproxy": {"send-timeout": "5s"},
           "caddy": {"proxy-protocol": True}}
"""What each engine cannot do."""

SITE, ONE, ALL, OTHER = (f"{name}.scrimp.test" for name in ("site", "one", "*", "other"))


class ClosedPlaces(unittest.TestCase):
    def setUp(self):
        self.cluster = cluster = self.enterContext(Cluster())
        self.servers = {}
        self.addCleanup(self.close_servers)
        self.ports = cluster.nginx.https_port, cluster.nginx.http_port
        cluster.start_balancer()
        self.start_node("open", [self.app("site", SITE, paths=["/"]), self.app("all", ALL)])
        guard = {"allow": ["203.0.113.0/24"]}
        self.guarded = self.start_node("guarded", [
            self.app("admin", SITE, paths=["/admin"], **guard), self.app("one", ONE, **guard),
            self.app("plain", SITE, port=self.ports[1], **guard),
            self.app("lacking", SITE, paths=["/lacking"], **guard, **LACKING[ENGINE])])
        self.wait_status(403, "/admin")
        self.wait_status(403, "/", ONE)
        self.wait_status(200, "/")
        self.wait_status(200, "/", OTHER)

    def start_node(self, name, applications):
        address = self.cluster.addresses.take()
        server = Echo(name, address)
        self.servers[name] = server
        for each in applications:
            each["application-port"] = str(server.port)
        config = self.cluster.node_config(name, address)
        config["backend-config"] = {"applications": applications}
        node = Node(name, self.cluster.directory, config)
        node.start()
        self.addCleanup(node.kill)
        return node

    def close_servers(self):
        for server in self.servers.values():
            server.close()

    def app(self, name, domain, port=None, **options):
        return {**application(name, port or self.ports[0], 1, [domain]), **options}

    def wait_status(self, status, path, host=SITE):
        wait_until(lambda: self.cluster.get(host, path).status == status, 20,
                   f"{status} at {host}{path}")

    def assert_closed(self, *places):
        self.cluster.wait_quiet(0.3)  # An old worker may still answer.
        for host, path in places:
            answer = self.cluster.get(host, path)
            self.assertEqual(answer.status, 503, f"{host}{path}: {answer}")
        self.assertEqual(self.cluster.get(SITE, "/").backend, "open")
        self.assertEqual(self.cluster.get(SITE, "/administrator").backend, "open")
        self.assertEqual(self.cluster.get(OTHER, "/").backend, "open")

    def verb(self, node, *words):
        return scrimplb(*words, "--config-file", node.config_path)

    def plain_status(self):
        connection = http.client.HTTPConnection("127.0.0.1", self.ports[1], timeout=5)
        self.addCleanup(connection.close)
        connection.request("GET", "/", headers={"Host": SITE})
        return connection.getresponse().status

    def closed(self):
        routes = json.loads(self.verb(self.cluster.balancer, "routes", "--format", "json").stdout)
        return {row["application"]: row for row in routes["closed"]}

    def test_maintenance_opens_nothing(self):
        self.assert_closed((SITE, "/lacking"))
        self.assertEqual(self.verb(self.guarded, "maint", "on").returncode, 0)
        self.wait_status(503, "/admin")
        self.wait_status(503, "/", ONE)
        self.assert_closed((SITE, "/admin"), (SITE, "/admin/x"), (SITE, "/lacking"), (ONE, "/"))
        self.assertIn("no backend of it is in service", self.closed()["admin"]["why"])
        self.assertEqual(self.plain_status(), 503, "browsers would remember a way to HTTPS")
        self.assertEqual(self.verb(self.guarded, "maint", "off").returncode, 0)
        self.wait_status(403, "/admin")
        self.wait_status(403, "/", ONE)

    def test_a_crash_opens_nothing_until_the_operator_says_so(self):
        balancer = self.cluster.balancer
        self.guarded.kill()
        self.servers.pop("guarded").close()
        wait_until(lambda: "has gone" in self.closed().get("admin", {"why": ""})["why"], 40,
                   "the balancer knows that nobody announces it")
        self.wait_status(503, "/admin")
        self.wait_status(503, "/", ONE)
        self.assert_closed((SITE, "/admin"), (ONE, "/"))
        balancer.stop()
        balancer.start()
        wait_until(lambda: os.path.exists(balancer.admin_socket) and self.closed(), 20,
                   "the balancer is back")
        self.cluster.wait_quiet()
        self.assert_closed((SITE, "/admin"), (ONE, "/"))
        release = command_of("applications.md", "scrimplb release APP").replace("APP", "admin")
        said = self.verb(balancer, *release.split()[1:])
        self.assertEqual(said.returncode, 0, said.stdout + said.stderr)
        # nginx's old workers still accept connections for 0.1 s after a reload.
        wait_until(lambda: self.cluster.get(SITE, "/admin").backend == "open", 5, "it is open")
        self.assertEqual(self.cluster.get(ONE, "/").status, 503)
        self.assertIn("is not a site that has lost its backends",
                      self.verb(balancer, "release", "admin").stderr)


if __name__ == "__main__":
    unittest.main()
