"""A command opens only what its owner typed or confirmed, `set` edits single entries of a list,
and a typed path means only that path. SCRIMP_ENGINE names the proxy."""

import json
import pathlib
import unittest

from harness import socket_client
from harness.case import WEB
from harness.fleet import FAILED, OFFICE, VISITOR
from planning_test import OTHER, USAGE
from shared_options_test import SharedCase, login, user

PATHS = ("/api", "/v1", "/files")


class ConsentCase(SharedCase):
    def type(self, *words, **options):
        return self.scrimplb(self.lb, *words, **options)

    def rejected(self, *words, status=FAILED, **options):
        return self.assert_changes_nothing(self.lb, *words, status=status, **options)

    def backend_named(self, name):
        host = self.backend(name, config=self.own_folder(name))
        self.wait_together()
        return host

    def by_source(self, path="/"):
        return [self.lb.get(WEB, path, each).status for each in (OFFICE, VISITOR)]


class Consent(ConsentCase):
    def test_a_script_cannot_add_an_unguarded_route(self):
        self.type("serve", WEB, "8080", "--allow", OFFICE)
        for site in (f"http://{WEB}", f"{WEB}/api", OTHER):
            for flags in ([], ["--dry-run"], ["--force"], ["--all-backends"]):
                self.assertIn("--drop-guards", self.rejected("serve", site, "8080", *flags))
        self.assertIn("would ask", self.assert_changes_nothing(
            self.lb, "serve", f"{WEB}/api", "8080", "--dry-run", answer="y"))
        self.assertEqual(self.by_source("/api"), [200, 403])
        self.type("serve", f"{WEB}/api", "8080", answer="y")
        self.assertEqual(self.by_source("/api"), [200, 200])

    def test_a_ban_ends_only_with_consent(self):
        self.type("serve", WEB, "8080", "--deny", VISITOR)
        for answer in (None, ""):
            self.assertIn(f"scrimplb set {WEB} deny --add",
                          self.rejected("set", WEB, "deny", OFFICE, answer=answer))
        self.rejected("serve", WEB, "8080", "--deny", OFFICE, answer="")
        self.type("serve", WEB, "8080", "--deny", OFFICE)
        self.assertEqual(self.by_source(), [403, 403])
        self.type("set", WEB, "deny", OFFICE, answer="y")
        self.assertEqual(self.by_source(), [403, 200])

    def test_a_rollback_asks_before_it_removes_a_guard(self):
        self.type("serve", WEB, "8080")
        earlier = socket_client.ask(self.lb.node, "/v1/status").json["rollout"]["generation"]
        self.type("set", WEB, "allow", OFFICE)
        for answer in (None, ""):
            self.assertIn("--drop-guards",
                          self.rejected("config", "rollback", earlier, answer=answer))
        self.assertEqual(self.by_source(), [200, 403])
        self.type("config", "rollback", earlier, answer="y")
        self.lb.wait_answer(200)

    def test_a_deployment_on_a_new_machine_drops_the_guards_that_it_omits(self):
        """These are the commands of deploy/aws/boot/backend.sh."""
        admin = json.dumps([{"path": "/admin", "allow": [OFFICE]}])
        for name, options, expected in (
                ("b1", ["--deny", OFFICE, "--path-options", admin], [403, 403]),
                ("b2", ["--deny", VISITOR], [200, 403]), ("b3", [], [200, 200])):
            host = self.backend_named(name)
            for flags in (["--dry-run"], []):
                self.scrimplb(host, "serve", WEB, "8080", "--health-check", "/", *options,
                              "--all-backends", *flags)
            self.assertEqual(self.by_source("/admin"), expected)


class Entries(ConsentCase):
    def users(self, path="/"):
        return [name for name in ("ann", "bob")
                if self.lb.get(WEB, path, headers=login("old", name)).status == 200]

    def test_an_edit_starts_from_the_list_in_force_on_any_backend(self):
        b1, b2 = self.join("b1"), self.join("b2")
        self.scrimplb(b1, "set", WEB, "basic-auth", "--add", "bob", answer="old\nold")
        self.assertEqual(self.users(), ["ann", "bob"])
        self.scrimplb(b2, "set", WEB, "basic-auth", "--remove", "ann")
        self.assertEqual(self.users(), ["bob"])
        self.assertIn(f"scrimplb unset {WEB} basic-auth", self.assert_changes_nothing(
            b1, "set", WEB, "basic-auth", "--remove", "bob", status=FAILED))
        self.scrimplb(b1, "set", WEB, "basic-auth", "--add", user("new", "bob"))
        self.assertEqual(self.users(), [])
        self.assertEqual(self.lb.get(headers=login("new", "bob")).status, 200)

    def test_networks_domains_and_headers(self):
        self.type("serve", WEB, "8080", "--response-headers", "X-A=1")
        for address in (OFFICE, VISITOR):
            self.type("set", WEB, "deny", "--add", address)
        self.assertEqual(self.by_source(), [403, 403])
        self.type("set", WEB, "deny", "--remove", OFFICE)
        self.type("set", WEB, "domains", "--add", OTHER)
        self.assertEqual([self.lb.get(OTHER, "/", each).status for each in (OFFICE, VISITOR)],
                         [200, 403])
        self.type("set", WEB, "domains", "--remove", OTHER)
        self.type("set", WEB, "response-headers", "--add", "X-B=2", "X-C=3")
        self.type("set", WEB, "response-headers", "--remove", "x-b")
        headers = self.lb.get(source=OFFICE).headers
        self.assertEqual([headers.get(f"x-{each}") for each in "abc"], ["1", None, "3"])
        self.rejected("set", WEB, "domains", "--remove", WEB)
        self.rejected("set", WEB, "hsts", "--add", "true", status=USAGE)
        self.rejected("set", WEB, "deny", OFFICE, "--add", VISITOR, status=USAGE)

    def test_a_setting_of_the_node(self):
        self.type("set", "device-networks", "192.0.2.0/24")
        self.type("set", "device-networks", "--add", "198.51.100.7")
        self.type("set", "device-networks", "--remove", "192.0.2.0/24")
        self.rejected("set", "device-networks", "--remove", "198.51.100.7")
        stored = json.loads(pathlib.Path(self.lb.node.config_path).read_text())
        self.assertEqual(stored["load-balancer-config"]["device-networks"], ["198.51.100.7/32"])


class Paths(ConsentCase):
    def serve_paths(self, host, *flags):
        self.scrimplb(host, "serve", WEB, "8080", *(f"--paths={each}" for each in PATHS), *flags)

    def by_path(self):
        return [self.lb.get(path=each).status for each in PATHS]

    def test_set_and_unset_change_one_path_on_all_backends(self):
        b1, b2 = self.backend_named("b1"), self.backend_named("b2")
        for host in (b1, b2):
            self.serve_paths(host)
        self.scrimplb(b1, "set", f"{WEB}/files", "allow", OFFICE)
        self.assertEqual(self.by_path(), [200, 200, 403])
        self.scrimplb(b2, "set", f"{WEB}/v1", "basic-auth", user("old"))
        self.scrimplb(b1, "unserve", WEB)
        self.serve_paths(b2)
        self.assertEqual(self.by_path(), [200, 401, 403])
        self.scrimplb(b2, "unset", f"{WEB}/files", "allow")
        self.assertEqual(self.by_path(), [200, 401, 200])

    def test_unset_takes_a_guard_of_all_paths_from_only_one(self):
        b1, b2 = self.backend_named("b1"), self.backend_named("b2")
        for host in (b1, b2):
            self.serve_paths(host, "--allow", OFFICE)
        self.scrimplb(b1, "unset", f"{WEB}/files", "allow")
        self.assertEqual(self.by_path(), [403, 403, 200])
        self.scrimplb(b2, "unset", f"{WEB}/api", "allow")
        self.assertEqual(self.by_path(), [200, 403, 200])

    def test_serve_and_unserve_leave_the_other_paths(self):
        self.serve_paths(self.lb)
        self.type("set", f"{WEB}/files", "allow", OFFICE)
        self.type("serve", f"{WEB}/v1", "8080", "--basic-auth", user("old"))
        self.assertEqual(self.by_path(), [200, 401, 403])
        self.type("unserve", f"{WEB}/api")
        self.assertFalse(self.lb.get(path="/api").backend)
        self.assertEqual(self.by_path()[1:], [401, 403])
        self.assertEqual(self.by_source("/files"), [200, 403])


if __name__ == "__main__":
    unittest.main()
