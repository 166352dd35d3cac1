"""`--dry-run` changes nothing, and succeeds or fails like the command that follows it."""

import socket
import unittest

from harness import socket_client
from harness.case import WEB
from harness.fleet import FAILED, OFFICE, WELL, Server
from planning_test import OTHER, UNCONFIRMED, USER, Planning

SOON = "--timeout=2s"


class DryRun(Planning):
    def setUp(self):
        super().setUp()
        self.lb = self.start_balancer(reload_interval="10ms")

    def both(self, host, *words, status=FAILED, cause=""):
        """Runs the dry run and the command. The dry run must mention `cause`."""
        self.assertIn(cause, self.assert_changes_nothing(host, *words, "--dry-run", status=status))
        self.scrimplb(host, *words, status=status)

    def start_backend(self, name):
        backend = self.backend(name, config=self.own_folder(name))
        self.wait_together()
        self.both(backend, "serve", WEB, "8080", status=WELL, cause="unchecked")
        return backend

    def test_a_target_that_does_not_work(self):
        lb, broken = self.lb, Server("broken", "0.0.0.0", 8081)
        broken.status = 500
        with lb.network.enter():
            broken.start()
        self.addCleanup(broken.stop)
        self.both(lb, "serve", WEB, "8080", status=WELL)
        self.both(lb, "set", WEB, "port", "8081", SOON, cause="status 500")
        self.both(lb, "set", WEB, "port", "8082", "--force", SOON, cause="nothing listens")
        # The guard responds to the test request, so the command does not see the error.
        self.both(lb, "serve", OTHER, "8081", "--basic-auth", USER, status=WELL)
        self.both(lb, "serve", OTHER, "8081", "--drop-guards", SOON, cause="status 500")
        self.both(lb, "serve", "new.scrimp.test", "8082", SOON, cause="nothing listens")
        self.both(lb, "serve", "new.scrimp.test", "8082", "--allow-pending", SOON,
                  status=UNCONFIRMED)

    def test_a_site_that_the_balancer_cannot_serve(self):
        lb = self.lb
        with lb.network.enter():
            self.enterContext(socket.create_server(("0.0.0.0", 8443)))
        self.both(lb, "serve", OTHER, "8080", "--forward-auth", "missing/check", SOON)
        for flags in (["--force"], []):
            self.both(lb, "serve", WEB, "8080", "--proxy-protocol", *flags, cause="would reject")
        self.both(lb, "unset", WEB, "proxy-protocol", status=WELL)
        self.both(lb, "serve", f"{OTHER}:8443", "8080", SOON, cause="already in use")

    def test_a_site_that_is_out_of_service(self):
        b1 = self.start_backend("b1")
        self.scrimplb(self.lb, "serve", OTHER, "8080")
        for host, domain in ((b1, WEB), (self.lb, OTHER)):
            host.must("drain", domain)
            self.both(host, "serve", domain, "8080", status=WELL)
            host.must("maintenance", "on", domain)
            self.both(host, "serve", domain, "8080", SOON, cause="maintenance")

    def test_a_pinned_proxy(self):
        b1 = self.start_backend("b1")
        earlier = socket_client.ask(self.lb.node, "/v1/status").json["rollout"]["generation"]
        self.both(b1, "set", WEB, "body-limit", "1m", status=WELL)
        self.lb.must("config", "rollback", earlier)
        for words in (("set", WEB, "basic-auth", USER), ("serve", OTHER, "8080", "--drop-guards"),
                      ("unserve", OTHER), ("set", "log-level", "info")):
            self.both(b1, *words, cause="pinned")
        self.lb.must("config", "unpin")
        self.both(b1, "unset", WEB, "basic-auth", status=WELL)

    def test_a_stopped_node(self):
        b1 = self.start_backend("b1")
        self.lb.node.stop()
        self.both(b1, "set", WEB, "allow", OFFICE, SOON, cause="lb1")
        b1.stop()
        for words in (("set", WEB, "hsts", "off"), ("serve", OTHER, "8080"), ("unserve", WEB)):
            self.both(b1, *words)

    def test_a_backend_that_has_never_met_a_balancer(self):
        alone = self.backend("b1", seeds="nobody.json", config=self.own_folder("b1"))
        self.both(alone, "serve", WEB, "8080", SOON, cause="no balancer")

    def test_backends_that_differ(self):
        b1, b2, b3 = map(self.start_backend, ("b1", "b2", "b3"))
        page = self.write("error.html", "<p>Sorry</p>")
        for option in (("body-limit", "1m"), ("error-page", page), ("allow", OFFICE)):
            for backend in (b1, b2):
                self.both(backend, "set", WEB, *option, status=WELL)
        self.both(b3, "serve", WEB, "8080", "--drop-guards", cause="was changed on b2")
        self.both(b3, "unset", WEB, "allow", status=WELL, cause="-> everybody")

    def test_a_final_slash_that_opens_a_path(self):
        admin = Server("admin", "0.0.0.0", 8081)
        with self.lb.network.enter():
            admin.start()
        self.addCleanup(admin.stop)
        self.scrimplb(self.lb, "serve", WEB, "8080")
        self.scrimplb(self.lb, "serve", f"{WEB}/admin", "8081", "--basic-auth", USER)
        self.both(self.lb, "set", f"{WEB}/admin", "paths", "/admin/",
                  cause=f"{WEB}/admin: basic auth -> everybody")
        self.assertEqual(self.lb.get(path="/admin").status, 401)


if __name__ == "__main__":
    unittest.main()
