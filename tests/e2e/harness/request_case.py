"""A cluster with four applications for requests of every kind: `site` has an administrators' path,
`plain` has no TLS. SCRIMP_ENGINE names the proxy."""

import http.client
import json
import os
import unittest

from .client import Client
from .cluster import Cluster
from .echo import Echo
from .many import IS_MANY, filler_sites, is_read_at_handshake, with_twins
from .node import Node, application
from .proxy import make_site_certificate
from .wait import wait_until

ENGINE = os.environ.get("SCRIMP_ENGINE", "nginx")

SITE, PLAIN, OPEN = (f"{name}.scrimp.test" for name in ("site", "plain", "open"))

HAS_SINGLE_SITE = ENGINE == "nginx" and not IS_MANY
"""OPEN then has its own certificate, as after ACME, and therefore its own server block."""

CLIENT, FRONT, STRANGER = "127.90.0.1", "127.77.0.1", "127.78.0.1"
"""Addresses of clients. Only the second is a trusted proxy."""


class RequestCase(unittest.TestCase):
    """One cluster for all tests of a class. `SETTINGS` go into load-balancer-config, `APPLICATIONS`
    are further ones: their options, by names. The balancer refuses those in `REFUSED`."""

    SETTINGS = {}
    APPLICATIONS = {}
    REFUSED = set()

    @classmethod
    def further_applications(cls, address):
        """Those with servers of their own, at the backend's `address`."""
        return []

    @classmethod
    def setUpClass(cls):
        cls.cluster = cluster = cls.enterClassContext(Cluster())
        settings = cluster.balancer.config["load-balancer-config"]
        settings.update(cls.SETTINGS)
        if HAS_SINGLE_SITE:
            settings["certificate-directory"] = make_site_certificate(cluster.nginx, OPEN)
        cluster.start_balancer()
        address = cluster.addresses.take()
        cls.server = server = Echo("site", address)
        cls.addClassCleanup(server.close)
        https, plain = cluster.nginx.https_port, cluster.nginx.http_port

        def app(name, domain, port=https, **options):
            return {**application(name, port, server.port, [domain]), **options}

        config = cluster.node_config("backend", address)
        config["backend-config"] = {"applications": with_twins([
            app("site", SITE, paths=["/", "/below"]), app("plain", PLAIN, plain),
            app("open", OPEN),
            app("admin", SITE, paths=["/admin"], allow=["203.0.113.0/24"]),
            *(app(name, f"{name}.scrimp.test", **options)
              for name, options in cls.APPLICATIONS.items()),
            *cls.further_applications(address)], cls.REFUSED) + filler_sites(https, server.port)}
        cls.node = node = Node("backend", cluster.directory, config)
        node.start()
        cls.addClassCleanup(node.kill)
        wanted = {each["name"] for each in config["backend-config"]["applications"]} - cls.REFUSED
        wait_until(lambda: set(cluster.nginx.routes()) >= wanted, 120,
                   "all applications in the configuration")
        # The file comes before the reload, which ends the event streams of Caddy.
        wait_until(lambda: cluster.balancer.log_lines("rollout activated", f" {len(wanted)} appl"),
                   120, "all applications are served")
        wait_until(lambda: cluster.get(SITE).status == 200, 120, "a first answer")
        cluster.wait_quiet(0.5)
        assert is_read_at_handshake(cluster.nginx.text(), OPEN) == IS_MANY
        assert (f"\n# Sites: {OPEN}\nserver {{" in cluster.nginx.text()) == HAS_SINGLE_SITE

    def get(self, path="/", headers=None, source=CLIENT, host=SITE, **options):
        """By TLS."""
        client = Client(self.cluster.nginx.chain, source=source)
        return client.get(SITE, self.cluster.nginx.https_port, path,
                          headers={"Host": host, **(headers or {})}, **options)

    def told(self, headers, **options):
        """The headers that the application gets."""
        answer = self.get(headers=headers, **options)
        self.assertEqual(answer.status, 200, answer)
        return json.loads(answer.body)["headers"]

    def get_plain(self, host, path="/", headers=None, source=CLIENT, method="GET"):
        connection = http.client.HTTPConnection("127.0.0.1", self.cluster.nginx.http_port, 5,
                                                (source, 0))
        try:
            connection.request(method, path, headers={"Host": host, **(headers or {})})
            answer = connection.getresponse()
            return answer.status, answer.getheader("Location"), answer.read().decode()
        finally:
            connection.close()
