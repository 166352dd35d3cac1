"""Damages each file that a node has stored. No guard may open, and no loss may be silent."""

import itertools
import os
import pathlib
import re
import shutil
import unittest

from harness.capabilities import as_packaged
from harness.case import WEB
from harness.fleet import FAILED, OFFICE, PATIENCE, WELL, site
from harness.wait import wait_until
from shared_options_test import PASSWORDS, SharedCase, login, user

DAMAGES = {
    "empty": lambda path: os.truncate(path, 0),
    "truncated": lambda path: os.truncate(path, path.stat().st_size // 2),
    "deleted": os.unlink,
    "foreign": lambda path: (os.chown(path, 1234, 1234), os.chmod(path, 0o600)),
    "too new": lambda path: path.write_text(
        re.sub(r'("version": ?|^version )1\b', r"\g<1>2", path.read_text())),
}
# This inventory has no content of its own, and a missing hour is shown as unknown.
DELETED_WITHOUT_A_WARNING = r"\.files\.json$|\.uptime/"
COPIES = "certificates"  # The node makes them again from their originals.
READS_EVERYTHING = "dac_read_search" in "".join(as_packaged())


def contents_of(folder):
    return {path: path.read_bytes() for path in folder.rglob("*") if path.is_file()}


class RevokedCase(SharedCase):
    """Only the balancer knows that the password was replaced and that an allow list was added. The
    site's backend has the original file."""

    def setUp(self):
        super().setUp()
        self.state = pathlib.Path(self.lb.config["state-dir"])
        first = self.join("b1")
        self.scrimplb(first, "set", WEB, "basic-auth", user("new"))
        self.scrimplb(first, "set", WEB, "allow", OFFICE)
        first.stop()
        self.b2 = self.backend("b2", config=self.own_folder("b2"))
        self.wait_together()
        self.write(f"apps-b2/{WEB}.json", {"domains": [WEB], "application-port": 8080,
                                           "basic-auth": [user("old")]})
        self.b2.must("reload")
        wait_until(lambda: self.lb.get(source=OFFICE, headers=login("new")).backend == "b2",
                   PATIENCE, "b2 serves the site")

    def admitted(self):
        """Returns the passwords that work from the office. Nobody else may get in."""
        self.lb.wait_for_old_workers()
        self.assertEqual(self.accepted(), [])
        return [each for each in (*PASSWORDS, "")
                if self.lb.get(source=OFFICE, headers=login(each)).status == 200]

    def forget_on_backend(self):
        """The balancer must be stopped."""
        self.b2.crash()
        shutil.rmtree(self.b2.config["state-dir"])
        os.mkdir(self.b2.config["state-dir"])

    def wait_rolled_out(self):
        self.wait_together()
        wait_until(lambda: self.lb.verb("reload").returncode == WELL, PATIENCE, "a rollout")
        wait_until(self.lb.upstreams, PATIENCE, "the routes")
        self.lb.must("reload")


class EveryFile(RevokedCase):
    def stored_files(self, state):
        """Returns the newest file of each kind."""
        files = sorted(contents_of(state), key=lambda path: path.stat().st_mtime_ns)
        return {re.sub("[0-9a-f]{6,}", "", str(path)): path for path in files}.values()

    def start_or_refuse(self, host, state, path):
        """Returns what the node tells about its files."""
        before, logged = contents_of(state), len(host.node.log())
        self.b2.server.start()
        with host.network.enter():
            host.node.start()
        wait_until(lambda: not host.node.alive or host.verb("members").returncode != FAILED,
                   PATIENCE, "the node runs or has ended")
        if not host.node.alive:
            self.assertEqual(contents_of(state), before)
            return host.node.log()[logged:]
        if host is self.lb:
            self.b2.start()
        self.wait_rolled_out()
        commands = [["events", "--since", "30d"], ["config", "history"]] if host is self.lb else []
        said = "".join(host.must(*words) for words in commands)
        if path.suffix == ".conf":
            said += host.verb("config", "render", path.stem).stderr
        return said + host.node.log()[logged:]

    def check_files_of(self, host, expected):
        host.config["admin-listen"] = "127.0.0.1:9990"
        host.stop()
        host.start()
        self.wait_rolled_out()
        host.stop()
        state, saved = pathlib.Path(host.config["state-dir"]), pathlib.Path(self.directory, "saved")
        target = pathlib.Path(self.lb.proxy.target)
        shutil.copytree(state, saved)
        served, files = target.read_bytes(), self.stored_files(state)
        self.assertGreaterEqual(len(files), expected, files)
        for path, (name, damage) in itertools.product(files, DAMAGES.items()):
            with self.subTest(path=path.name, damage=name):
                host.crash()
                if host is self.lb:
                    self.forget_on_backend()
                    target.write_bytes(served)
                shutil.rmtree(state)
                shutil.copytree(saved, state)
                intact = path.read_bytes()
                damage(path)
                if name == "too new" and (path.read_bytes() == intact or path.suffix == ".conf"):
                    continue
                damaged = contents_of(state).get(path)
                told = self.start_or_refuse(host, state, path)
                self.assertIn(self.admitted(), (["new"], []))
                if (name == "foreign" and READS_EVERYTHING) or path.parent.name == COPIES or (
                        name == "deleted" and re.search(DELETED_WITHOUT_A_WARNING, str(path))):
                    continue
                self.assertRegex(told, f"(?m)^(?!.* debug ).*{re.escape(path.name)}")
                if name in ("foreign", "too new") and path.parent == state:
                    self.assertEqual(path.read_bytes(), damaged)
                self.assertNotIn("o+r", told)

    def test_of_a_balancer(self):
        self.lb.must("maintenance", "on", "--node", "b2", "--all-balancers")
        self.lb.must("maintenance", "off", "--node", "b2", "--all-balancers")
        self.check_files_of(self.lb, expected=10)

    def test_of_a_backend(self):
        self.b2.must("weight", WEB, "50")
        self.check_files_of(self.b2, expected=4)


class LostGuards(RevokedCase):
    def lose(self, *patterns):
        self.lb.stop()
        self.forget_on_backend()
        for path in [path for each in patterns for path in self.state.rglob(each)]:
            if path.is_file():
                path.unlink()
        self.lb.start()
        self.b2.start()
        self.wait_together()

    def test_a_weaker_site_is_closed_until_its_guards_are_set_again(self):
        alerts = pathlib.Path(self.directory, "alerts")
        self.lb.settings["notify"] = ["tee", "-a", str(alerts)]
        self.lose("*.members.json")
        self.lb.wait_problem("guards-lost", WEB, "scrimplb config unpin")
        self.b2.wait_problem("guards-lost", "scrimplb config unpin")
        wait_until(lambda: "config unpin" in alerts.read_text(), PATIENCE, "the alert")
        for _ in range(2):
            self.wait_rolled_out()
            self.assertEqual(self.admitted(), [])
            self.assertIn("0 of 1 site up", self.lb.verb("status").stdout)
            self.lb.stop()
            self.lb.start()
        self.wait_rolled_out()
        self.assertIn("Set its other guards again",
                      self.scrimplb(self.b2, "set", WEB, "allow", OFFICE, status=FAILED))
        self.scrimplb(self.b2, "set", WEB, "basic-auth", user("third"))
        self.assertEqual(self.admitted(), ["third"])
        self.assertIn("loss of guards is accepted", self.lb.must("config", "unpin"))
        self.lb.crash()
        self.lb.start()
        self.wait_rolled_out()
        self.assertNotIn("guards-lost", self.lb.codes())
        self.assertEqual(self.admitted(), ["third"])

    def test_unknown_guards_stay_in_the_proxy_until_the_loss_is_accepted(self):
        self.lose("*")
        for _ in range(2):
            self.lb.wait_problem("guards-lost", "keeps its configuration")
            self.assertIn("config unpin", self.b2.must("reload", status=FAILED))
            self.assertEqual(self.admitted(), ["new"])
            self.lb.stop()
            self.lb.start()
            self.wait_together()
        self.lb.must("config", "unpin")
        self.lb.wait_answer(200, source=OFFICE, headers=login("old"))
        self.assertNotIn("guards-lost", self.lb.codes())

    def test_files_of_zeros_give_way_to_a_configuration_that_closes_the_sites(self):
        self.lb.stop()
        self.forget_on_backend()
        target = pathlib.Path(self.lb.proxy.target)
        for path in [target, *target.parent.glob(".*"), *self.state.rglob("*")]:
            if path.is_file():
                path.write_bytes(bytes(path.stat().st_size))
        self.b2.start()
        for _ in range(2):
            self.lb.crash()
            (self.state / "history" / "index.json").write_bytes(bytes(100))
            self.lb.start()
            self.lb.wait_problem("guards-lost", WEB, "scrimplb config unpin")
            self.lb.wait_answer(403, source=OFFICE, headers=login("new"))
            self.assertNotIn(b"\0", target.read_bytes())
            self.assertEqual(self.admitted(), [])
        self.lb.must("config", "unpin")
        self.lb.wait_answer(200, source=OFFICE, headers=login("old"))
        self.assertFalse({"guards-lost", "pin-lost"} & set(self.lb.codes()))

    def test_a_site_without_a_backend_stays_closed(self):
        self.b2.stop()
        self.lb.wait_answer(503)
        self.lose("*")
        self.lb.wait_problem("guards-lost", "keeps its configuration")
        self.assertIn("config unpin", self.b2.must("reload", status=FAILED))
        self.assertEqual(self.admitted(), [])
        self.lb.must("config", "unpin")
        self.lb.wait_answer(200, source=OFFICE, headers=login("old"))

    def test_ending_a_lost_rollback_does_not_accept_lost_guards(self):
        self.lose("*.members.json", "index.json")
        self.lb.wait_problem("pin-lost")
        self.lb.wait_problem("guards-lost", WEB)
        self.assertIn("unpinned", self.lb.must("config", "unpin"))
        self.assertEqual(self.admitted(), [])
        self.assertIn(f"less protected than before: {WEB}", self.lb.must("config", "unpin"))
        self.lb.wait_answer(200, source=OFFICE, headers=login("old"))

    def test_a_second_balancer_returns_the_lost_guards(self):
        self.balancer("lb2").wait_answer(200, source=OFFICE, headers=login("new"))
        self.lose("*.members.json")
        self.lb.wait_answer(200, source=OFFICE, headers=login("new"))
        self.assertEqual(self.admitted(), ["new"])

    def test_a_standby_does_not_open_the_site(self):
        self.lose("*.members.json")
        self.backend("b3", site(standby=True, name=WEB))
        self.wait_together()
        self.b2.stop()
        wait_until(lambda: self.lb.upstreams().get("b3", {}).get("in_rotation"), PATIENCE,
                   "the standby takes over")
        self.lb.must("reload")
        self.assertEqual(self.admitted(), [])

    def test_a_balancer_without_guards_starts_afresh_by_itself(self):
        for key in ("allow", "basic-auth"):
            self.scrimplb(self.b2, "unset", WEB, key)
        self.b2.stop()
        self.lb.wait_answer(503)
        self.lose("*")
        self.wait_rolled_out()
        self.assertNotIn("guards-lost", self.lb.codes())
        self.scrimplb(self.b2, "set", WEB, "allow", OFFICE)
        self.assertEqual(self.lb.get().status, 403)


if __name__ == "__main__":
    unittest.main()
