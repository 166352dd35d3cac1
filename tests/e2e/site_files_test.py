"""Files, restarts and rollbacks pass the same comparison of access as the commands."""

import json
import os
import subprocess
import unittest

from harness.case import WEB
from harness.fleet import DEGRADED, FAILED, OFFICE, PATIENCE, WELL, Server
from harness.login import PATH, Login
from harness.node import SCRIMPLB
from harness.pages import section_of
from harness.wait import wait_until
from planning_test import OTHER, USAGE, USER, Planning
from shared_options_test import SOON, login, user


def entry(domain=WEB, port=8080, **keys):
    return {"domains": [domain], "application-port": port,
            **{key.replace("_", "-"): value for key, value in keys.items()}}


class SiteFiles(Planning):
    def setUp(self):
        super().setUp()
        self.lb = self.start_balancer(reload_interval="10ms")
        self.second = Server("second", "0.0.0.0", 8081)
        with self.lb.network.enter():
            self.second.start()
        self.addCleanup(self.second.stop)

    def draft(self, *entries, name="sites"):
        return self.write(f"sites/{name}.json", json.dumps(entries))

    def install(self, *entries, name="sites", status=WELL):
        os.rename(self.draft(*entries, name=name), f"{self.directory}/apps-lb1/{name}.json")
        return self.scrimplb(self.lb, "reload", status=status)

    def offline(self, *words, status):
        done = subprocess.run([SCRIMPLB, "validate", *words], capture_output=True, text=True,
                              cwd="/", check=False)
        self.assertEqual(done.returncode, status, done)
        return done.stdout + done.stderr

    def test_validate_compares_files_with_each_other(self):
        guarded = self.draft(entry(basic_auth=[USER]), name="guarded")
        for other, status, message in (
                (entry(OTHER, 8081), WELL, "2 applications, well configured"),
                (entry(OTHER), DEGRADED, f"{OTHER} reaches the same application"),
                (entry(OTHER, 8081, allow=None), WELL, f"allow of {OTHER} is empty"),
                (entry(OTHER, 8081, path_options=[{"path": "/a", "basic-auth": None}]), WELL,
                 f"basic-auth of {OTHER}/a is empty"),
                (entry(port=8081, name="rival"), DEGRADED, "would reject"),
                (entry(OTHER, 8081, forward_auth="sso/check"), WELL, "returns 503 unless"),
                (entry(), USAGE, "is ignored")):
            self.assertIn(message, self.offline(guarded, self.draft(other), status=status))
        self.offline(guarded, self.draft(entry(OTHER)), "--drop-guards", status=WELL)
        self.assertIn("does not exist", self.offline(guarded, "missing.json", status=USAGE))

    def test_validate_rejects_more_files_than_a_node_reads(self):
        files = [self.draft(entry(f"s{each}.{WEB}"), name=f"s{each}") for each in range(1001)]
        self.offline(*files[1:], status=WELL)
        self.assertIn("more than 1000", self.offline(*files, status=USAGE))

    def test_validate_and_reload_compare_files_with_the_cluster(self):
        guarded = entry(basic_auth=[USER])
        self.assertIn(f"access: {WEB}: not served -> basic auth", self.install(guarded))
        for entries, status, message in (
                ([guarded], WELL, "access does not change"),
                ([entry(basic_auth=[user("new")])], WELL, "(changed)"),
                ([entry()], DEGRADED, "basic auth -> everybody"),
                ([entry(basic_auth=None)], DEGRADED, "basic auth -> everybody"),
                ([guarded, entry(OTHER, 8081, forward_auth="sso/check")], WELL, "would reject"),
                ([guarded, entry(OTHER)], DEGRADED, "reaches the same application"),
                ([guarded, entry(OTHER, 8081, plain_http=True)], DEGRADED, "would reject"),
                ([guarded, entry(port=8081, name="rival")], DEGRADED, "would reject"),
                ([guarded | {"forward-auth": "sso/check"}], DEGRADED, "would return 503")):
            for name in ("sites", "temporary"):
                self.assertIn(message, self.assert_changes_nothing(
                    self.lb, "validate", self.draft(*entries, name=name), status=status))
        self.assertIn(f"warning: {OTHER} reaches the same", self.install(guarded, entry(OTHER)))
        self.assertNotIn("access", self.scrimplb(self.lb, "reload"))

    def test_the_recipe_for_git(self):
        script = section_of("recipes.md", "Keep sites in git").split("```")[1].removeprefix("sh")
        script = script.replace("/etc/scrimplb/applications.d", f"{self.directory}/apps-lb1")
        script = script.replace("-g scrimplb", "")
        shell = f'scrimplb() {{ {SCRIMPLB} "$@" --config-file {self.lb.node.config_path}; }}\n'
        for keys, status in (({"allow": [OFFICE]}, WELL), ({}, DEGRADED),
                             ({"allow": ["0.0.0.0/0"]}, DEGRADED)):
            self.draft(entry(**keys))
            done = subprocess.run(["sh", "-c", shell + script], cwd=self.directory,
                                  capture_output=True, check=False)
            self.assertEqual((done.returncode, self.lb.get().status), (status, 403), done)

    def test_a_copy_of_a_file_never_opens_its_site(self):
        self.install(entry(basic_auth=[user("new")]))
        for copy, status in ((entry(), 401), (entry(basic_auth=[user("old")]), 503)):
            self.install(copy, name="sites-old", status=FAILED)
            self.lb.node.stop()
            self.lb.start()
            self.lb.wait_problem("config-invalid", "sites-old.json")
            wait_until(lambda: "rollout " in self.lb.node.log().rpartition("has left")[2], PATIENCE,
                       "the first rollout after the restart")
            self.lb.wait_answer(status, headers=login("old"))
        os.remove(f"{self.directory}/apps-lb1/sites-old.json")
        self.lb.wait_answer(200, headers=login("new"))

    def test_a_rollback_does_not_publish_a_former_domain(self):
        self.scrimplb(self.lb, "serve", OTHER, "8080")
        rollback = ("config", "rollback", self.lb.status()["rollout"]["generation"])
        self.scrimplb(self.lb, "set", OTHER, "domains", WEB)
        self.assertIn(f"{OTHER}: not served -> everybody",
                      self.scrimplb(self.lb, *rollback, "--dry-run"))
        self.scrimplb(self.lb, "set", WEB, "basic-auth", USER)
        for flags in (["--dry-run"], []):
            self.assertIn(f"{OTHER} would reach the application of {WEB} (basic-auth)",
                          self.scrimplb(self.lb, *rollback, *flags, status=FAILED))
        self.scrimplb(self.lb, *rollback, "--drop-guards")
        self.assertEqual(self.lb.get(OTHER).status, 200)

    def test_a_path_with_its_own_target_is_not_a_replica(self):
        def backends(domain, path):
            return {self.lb.get(domain, path, OFFICE).backend for _ in range(10)}

        self.install(entry(paths=["/"]), entry(port=8081, paths=["/api"]))
        self.assertEqual([backends(WEB, "/"), backends(WEB, "/api")], [{"lb1"}, {"second"}])
        self.scrimplb(self.lb, "serve", OTHER, "8080", "--name", "shop")
        self.scrimplb(self.lb, "set", f"{OTHER}/admin", "allow", OFFICE)
        self.scrimplb(self.lb, "serve", f"{OTHER}/admin", "8081")
        self.assertEqual(backends(OTHER, "/admin"), {"second"})
        self.assertEqual(self.lb.get(OTHER, "/admin").status, 403)
        self.lb.wait_status(WELL)
        self.scrimplb(self.lb, "unset", f"{OTHER}/admin", "allow")
        self.assertEqual({self.lb.get(OTHER, "/admin").backend for _ in range(10)}, {"second"})

    def test_commands_name_the_other_routes_to_a_site(self):
        b1 = self.backend("b1", config=self.own_folder("b1"))
        self.wait_together()
        self.scrimplb(self.lb, "serve", WEB, "8080", "--paths", "/")
        self.scrimplb(self.lb, "serve", f"http://{WEB}", "8080")
        self.scrimplb(b1, "serve", f"{WEB}/api", "8080")
        self.assertIn(f"http://{WEB} keeps the previous target",
                      self.scrimplb(self.lb, "set", WEB, "port", "8081"))
        output = self.scrimplb(self.lb, "set", WEB, "allow", OFFICE)
        for route in (f"http://{WEB}", f"{WEB}/api"):
            self.assertIn(f"{route} has another target than {WEB}", output)
        self.scrimplb(b1, "set", f"{WEB}/api", "allow", OFFICE)
        self.assertNotIn("/api has", self.scrimplb(self.lb, "set", WEB, "allow", OFFICE))
        self.assertIn(f"{OTHER}/api reaches the same application",
                      self.scrimplb(self.lb, "serve", OTHER, f"{b1.address}:8080", status=FAILED))

    def test_an_authentication_service_moves_only_to_a_port_that_rejects_strangers(self):
        with self.lb.network.enter():
            for port in (9091, 9092):
                self.addCleanup(Login(self.lb.address, port).close)
        self.scrimplb(self.lb, "serve", OTHER, "9091", "--name", "sso")
        self.scrimplb(self.lb, "serve", WEB, "8080", "--forward-auth", f"sso{PATH}")
        self.assertIn(f"rejects anonymous visitors of {WEB}", self.assert_changes_nothing(
            self.lb, "set", OTHER, "port", "8081", SOON, status=FAILED))
        self.assertIn(f"also authenticates the visitors of {WEB}",
                      self.scrimplb(self.lb, "set", OTHER, "port", "9092"))


if __name__ == "__main__":
    unittest.main()
