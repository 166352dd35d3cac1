"""A guard that `set` gives to a container stays with that container."""

import json
import pathlib
import shutil
import unittest

from harness.case import WEB
from harness.container_case import WATCHER
from harness.fleet import OFFICE, PATIENCE, site
from harness.process import Process
from harness.wait import wait_until
from planning_test import OTHER
from shared_options_test import SharedCase, login, user


class ContainerGuards(SharedCase):
    def setUp(self):
        super().setUp()
        self.b1 = self.backend("b1", config=self.own_folder("b1"))
        self.stored = pathlib.Path(self.directory, "apps-b1", "containers.guards")
        self.wait_together()
        self.run_container(WEB)

    def run_container(self, *domains):
        """Writes what scrimplb-containers would write."""
        self.write("apps-b1/containers.json", json.dumps({"containers": [
            {"id": each, "name": "wiki-web-1", "service": "wiki/web",
             "applications": [site(each, each)]} for each in domains]}))
        self.b1.must("reload")

    def wait_guarded(self, domain):
        """A stranger must not get in at any moment."""
        def is_served():
            try:
                self.assertNotEqual(self.lb.get(domain).status, 200)
                return self.lb.get(domain, headers=login("new")).status == 200
            except OSError:
                return False

        wait_until(is_served, PATIENCE, f"{domain} is served with its password")

    def restart_without_state(self):
        self.b1.stop()
        state = pathlib.Path(self.b1.config["state-dir"])
        shutil.rmtree(state)
        state.mkdir()
        self.b1.start()
        self.wait_together()

    def test_they_follow_a_new_domain_without_the_state_until_they_are_unset(self):
        self.scrimplb(self.b1, "set", WEB, "basic-auth", user("new"))
        self.scrimplb(self.b1, "set", f"{WEB}/admin", "allow", OFFICE)
        self.assertEqual(self.stored.stat().st_mode & 0o777, 0o640)
        self.run_container()
        self.restart_without_state()
        self.run_container(OTHER)
        self.wait_guarded(OTHER)
        self.assertEqual(self.lb.get(OTHER, "/admin", headers=login("new")).status, 403)
        self.scrimplb(self.b1, "unset", OTHER, "basic-auth")
        self.restart_without_state()
        wait_until(lambda: self.lb.get(OTHER).status == 200, PATIENCE, "the site is public")

    def test_unserve_ends_them(self):
        self.scrimplb(self.b1, "set", WEB, "basic-auth", user("new"))
        self.write("apps-b1/containers.json", json.dumps({"containers": [
            {"name": "wiki-web-1", "service": "wiki/web", "removed-at": 1,
             "applications": [site(WEB, WEB) | {"application-port": 9}]}]}))
        self.scrimplb(self.b1, "unserve", WEB)
        self.assertFalse(self.stored.exists())
        self.run_container(OTHER)
        self.assertEqual(self.lb.get(OTHER).status, 200)

    def test_a_damaged_file_closes_the_containers_until_it_is_restored(self):
        self.scrimplb(self.b1, "set", WEB, "basic-auth", user("new"))
        self.run_container()
        intact = self.stored.read_text()
        self.b1.stop()
        self.stored.write_text(intact[:len(intact) // 2])
        self.write("apps-b1/containers.json", json.dumps({"containers": [
            {"name": "wiki-web-1", "service": "wiki/web", "applications": [site(OTHER, OTHER)]}]}))
        self.b1.start()
        self.wait_together()
        self.assertIn("containers.guards", self.b1.verb("status").stdout)
        self.assertNotIn(OTHER, self.b1.verb("apps").stdout)
        self.stored.write_text(intact)
        self.wait_guarded(OTHER)

    def test_the_watcher_saves_a_guard_that_another_machine_has_set(self):
        b2 = self.backend("b2", config=self.own_folder("b2"))
        self.wait_together()
        self.scrimplb(b2, "serve", WEB, "8080")
        self.scrimplb(b2, "set", WEB, "basic-auth", user("new"))
        watcher = Process([WATCHER, f"--socket={self.directory}/no-engine.sock",
                           "--output=other.json", f"--config-file={self.b1.node.config_path}"],
                          f"{self.directory}/watcher.log")
        self.addCleanup(watcher.kill)
        wait_until(self.stored.exists, PATIENCE, "the guard is saved")
        self.assertIn(user("new"), self.stored.read_text())


if __name__ == "__main__":
    unittest.main()
