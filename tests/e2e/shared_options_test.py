"""`set` and `unset` change a site for the whole cluster, and no failure undoes that."""

import base64
import contextlib
import functools
import json
import os
import pathlib
import shutil
import time
import unittest

from harness.case import WEB
from harness.fleet import DEGRADED, ENGINE, FAILED, OFFICE, PATIENCE, VISITOR, WELL, Visitors, site
from harness.node import SCRIMPLB
from harness.process import run, try_run
from harness.released import LATEST_RELEASE, released_program
from harness.wait import wait_until
from planning_test import OTHER, UNCONFIRMED, Planning

SOON = "--timeout=2s"
PASSWORDS = ("old", "new", "third")


def user(password, name="ann"):
    if ENGINE != "nginx":  # bcrypt is the only hash that both of the others accept.
        salt = "$2y$05$" + "e" * 22
        return f"{name}:" + run("perl", "-e", "print crypt $ARGV[0], $ARGV[1]", password, salt)
    return f"{name}:" + run("openssl", "passwd", "-apr1", "-salt", "tests", password).strip()


def login(password, name="ann"):
    return {"Authorization": "Basic " + base64.b64encode(f"{name}:{password}".encode()).decode()}


class SharedCase(Planning):
    def setUp(self):
        super().setUp()
        self.lb = self.start_balancer(reload_interval="10ms", damping="0s")

    def join(self, name, *flags, domains=WEB):
        """Starts a backend with the site's original `serve` line."""
        host = self.backend(name, config=self.own_folder(name))
        self.wait_together()
        host.output = self.scrimplb(host, "serve", domains, "8080", "--basic-auth", user("old"),
                                    *flags)
        return host

    def accepted(self, domain=WEB, lb=None):
        return [each for each in PASSWORDS
                if (lb or self.lb).get(domain, headers=login(each)).status == 200]

    def wait_served_by(self, host, password):
        """The old password must not work at any moment."""
        def is_served():
            try:
                self.assertNotIn("old", self.accepted())
                return self.lb.get(headers=login(password)).backend == host.name
            except OSError:
                return False

        wait_until(is_served, PATIENCE, f"{host.name} serves the site")
        self.lb.wait_for_old_workers()

    def restart(self, host, program):
        host.node.stop()
        host.node.program = program
        host.start()
        self.wait_together()

    def edit(self, host, keys):
        path = pathlib.Path(self.directory, f"apps-{host.name}", f"{WEB}.json")
        path.with_suffix(".tmp").write_text(json.dumps(json.loads(path.read_text()) | keys))
        path.with_suffix(".tmp").replace(path)


class Changes(SharedCase):
    def test_serve_can_replace_the_options_of_all_backends(self):
        admin = json.dumps([{"path": "/admin", "deny": [VISITOR]}])
        self.join("b1", "--allow", OFFICE)
        self.join("b2", "--all-backends", "--path-options", admin)
        self.lb.node.wait_log("loses allow by a change on b2", seconds=PATIENCE)
        self.assertEqual(self.accepted(), ["old"])
        self.assertEqual(self.lb.get(WEB, "/admin", headers=login("old")).status, 403)
        b3 = self.join("b3", "--all-backends")
        self.assertEqual(self.lb.get(WEB, "/admin", headers=login("old")).status, 200)
        b4 = self.join("b4", "--all-backends")
        self.assertNotIn("on b4 at", self.scrimplb(b4, "set", WEB))
        serve = ("serve", WEB, "8080", "--all-backends", "--allow", OFFICE)
        self.assertIn("keeps basic-auth", self.scrimplb(b3, *serve))
        self.scrimplb(b3, *serve, "--drop-guards")
        self.assertEqual([self.lb.get(source=each).status for each in (OFFICE, VISITOR)],
                         [200, 403])
        self.assertNotIn("option-conflict", self.lb.codes())

    def test_one_command_changes_both_backends(self):
        b1, b2 = self.join("b1", "--allow", VISITOR), self.join("b2", "--allow", VISITOR)
        files = self.files_of(b2)
        self.scrimplb(b1, "set", WEB, "balance", "least-conn")
        self.scrimplb(b1, "unset", WEB, "basic-auth")
        self.scrimplb(b1, "set", WEB, "weight", "50")
        self.assertNotIn("nobody", self.scrimplb(b1, "set", WEB, "allow", OFFICE))
        self.assertEqual([self.lb.get(source=each).status for each in (OFFICE, VISITOR)],
                         [200, 403])
        self.assertEqual(self.lb.upstreams()["b2"]["weight"], 100)
        self.assertEqual(self.files_of(b2), files)
        listing = self.scrimplb(b2, "set", WEB)
        self.assertRegex(listing, r"balance least-conn # set on b1 at 20\S+Z; supersedes")
        self.assertIn("basic-auth (not set) # unset on b1", listing)
        b2.wait_problem("option-superseded", "allow (changed on b1")
        self.assertNotIn("option-superseded", b1.codes())
        for host in self.hosts:
            host.wait_status(WELL)
        self.scrimplb(b2, "set", WEB, "allow", OFFICE)

    def test_a_standby_takes_over_with_the_new_password_and_a_guarded_path(self):
        b1, b2 = self.join("b1"), self.join("b2", "--standby")
        self.scrimplb(b1, "set", WEB, "basic-auth", user("new"))
        self.scrimplb(b1, "set", f"{WEB}/admin", "allow", OFFICE)
        b1.stop()
        self.wait_served_by(b2, "new")
        self.assertEqual([self.lb.get(WEB, "/admin", each, headers=login("new")).status
                          for each in (OFFICE, VISITOR)], [200, 403])
        self.scrimplb(b2, "set", WEB, "basic-auth", user("third"))
        self.assertEqual(self.accepted(), ["third"])
        self.scrimplb(b2, "unset", f"{WEB}/admin", "allow")
        self.scrimplb(b2, "unset", WEB, "basic-auth")
        self.assertEqual(self.lb.get(path="/admin").status, 200)

    def test_replaced_machines_do_not_bring_back_the_old_password(self):
        b1, b2 = self.join("b1"), self.join("b2")
        self.scrimplb(b1, "set", WEB, "basic-auth", user("new"))
        b2.wait_problem("option-superseded")
        for host in (b1, b2, self.lb):
            host.stop()
        state = pathlib.Path(self.lb.node.config["state-dir"])
        shutil.rmtree(state / "history")
        for path in state.glob("lb1.*.json"):
            path.unlink()
        self.lb.start()
        b2.start()
        self.lb.wait_problem("guards-lost")
        self.lb.must("config", "unpin")
        self.wait_served_by(b2, "new")
        b2.stop()
        b3 = self.join("b3", domains=f"{WEB},{OTHER}")
        self.assertIn(f"basic-auth of {WEB} was changed on b1", b3.output)
        self.assertEqual([self.accepted(), self.accepted(OTHER)], [["new"], ["new"]])

    def test_an_edited_file_changes_only_the_edited_option(self):
        b1, b2 = self.join("b1"), self.join("b2")
        self.scrimplb(b1, "set", WEB, "basic-auth", user("new"))
        b2.wait_problem("option-superseded")
        self.edit(b2, {"weight": 10})
        self.assertIn("superseded", b2.must("reload"))
        self.assertEqual(self.accepted(), ["new"])
        b2.stop()
        self.edit(b2, {"basic-auth": [user("third")]})
        b2.start()
        self.wait_served_by(b2, "third")
        b1.wait_problem("option-superseded", "changed on b2")

    def test_an_unchanged_file_does_not_bring_back_a_replaced_password(self):
        b1 = self.join("b1")
        self.scrimplb(b1, "set", WEB, "basic-auth", user("new"))
        self.edit(b1, {"basic-auth": [user("old")]})
        self.assertIn("superseded", b1.must("reload"))
        self.assertEqual(self.accepted(), ["new"])
        self.scrimplb(b1, "set", WEB, "basic-auth", user("old"))
        self.assertEqual(self.accepted(), ["old"])

    def test_a_repeated_serve_writes_the_password_in_force(self):
        b1 = self.join("b1")
        self.scrimplb(b1, "set", WEB, "basic-auth", user("new"))
        for flags in ([], ["--all-backends"]):
            self.assertIn("superseded", self.scrimplb(
                b1, "serve", WEB, "8080", "--basic-auth", user("old"), "--force", *flags))
            self.assertEqual(self.accepted(), ["new"])
            self.assertIn(user("new"),
                          pathlib.Path(self.directory, "apps-b1", f"{WEB}.json").read_text())

    def test_a_header_of_the_site_reaches_a_path_whose_headers_were_set_elsewhere(self):
        b1, b2 = self.join("b1"), self.join("b2")
        self.scrimplb(b1, "set", f"{WEB}/admin", "response-headers", '{"x-path": "1"}')
        self.scrimplb(b2, "set", WEB, "response-headers", '{"x-site": "2"}')
        headers = self.lb.get(WEB, "/admin", headers=login("old")).headers
        self.assertEqual([headers.get("x-path"), headers.get("x-site")], ["1", "2"])

    def test_a_removed_guard_is_remembered_only_against_its_value(self):
        b1, b2 = self.join("b1"), self.backend("b2", config=self.own_folder("b2"))
        self.wait_together()
        self.scrimplb(b1, "unset", WEB, "basic-auth")
        serve = ("serve", WEB, "8080", "--basic-auth")
        self.assertIn(f"scrimplb set {WEB} basic-auth",
                      self.scrimplb(b2, *serve, user("old"), status=DEGRADED))
        self.assertEqual(self.lb.get().status, 200)
        self.scrimplb(b2, *serve, user("new"))
        self.assertEqual(self.accepted(), ["new"])

    def test_a_script_does_not_drop_a_guard_that_set_has_added(self):
        b1 = self.join("b1")
        self.scrimplb(b1, "set", WEB, "allow", OFFICE)
        serve = ("serve", WEB, "8080", "--basic-auth", user("old"))
        self.assertNotIn("dropped", self.scrimplb(b1, *serve))
        self.assertEqual(self.accepted(), [])
        self.scrimplb(b1, "set", WEB, "allow", OFFICE)
        self.scrimplb(b1, *serve, "--drop-guards")
        self.assertEqual(self.accepted(), ["old"])

    def test_a_ban_of_the_site_applies_to_a_path_until_it_is_lifted(self):
        b1 = self.join("b1", "--deny", VISITOR)
        self.scrimplb(b1, "set", f"{WEB}/admin", "deny", OFFICE)

        def statuses():
            return [self.lb.get(WEB, "/admin", each, headers=login("old")).status
                    for each in (VISITOR, OFFICE)]

        self.assertEqual(statuses(), [403, 403])
        self.assertIn(f"{WEB}/admin keeps its own deny", self.scrimplb(b1, "unset", WEB, "deny"))
        self.assertEqual(statuses(), [200, 403])

    def test_set_changes_the_site_of_a_container(self):
        b1 = self.backend("b1", config=self.own_folder("b1"))
        self.wait_together()
        labelled = site(WEB, WEB) | {"basic-auth": [user("old")]}
        self.write("apps-b1/containers.json", json.dumps(
            {"containers": [{"id": "1", "name": "wiki", "applications": [labelled]}]}))
        b1.must("reload")
        self.scrimplb(b1, "set", WEB, "basic-auth", user("new"))
        self.scrimplb(b1, "set", f"{WEB}/admin", "allow", OFFICE)
        self.assertEqual(self.accepted(), ["new"])
        self.assertEqual(self.lb.get(WEB, "/admin", headers=login("new")).status, 403)
        self.scrimplb(b1, "unset", f"{WEB}/admin", "allow")
        self.scrimplb(b1, "unset", WEB, "basic-auth")
        self.assertEqual(self.lb.get(path="/admin").status, 200)

    def test_an_offline_balancer_undoes_a_removal_but_not_a_new_password(self):
        lb2 = self.start_balancer("lb2")
        b1, b2 = self.join("b1"), self.join("b2")
        lb2.node.stop()
        self.assertIn("kept", self.scrimplb(b1, "set", WEB, "basic-auth", user("new"), SOON,
                                            status=FAILED))
        self.assertIn("restored", self.scrimplb(b2, "unset", WEB, "basic-auth", SOON,
                                                status=FAILED))
        lb2.start()
        wait_until(lambda: self.accepted(lb=lb2) == self.accepted() == ["new"], PATIENCE,
                   "both balancers ask for the new password")

    def test_concurrent_removals_both_apply(self):
        others = [word for name in ("bob", "eve") for word in ("--basic-auth", user("old", name))]
        b1, b2 = self.join("b1", *others), self.join("b2", *others)
        self.lb.node.stop()
        for host, kept in ((b1, "bob"), (b2, "eve")):
            self.scrimplb(host, "set", WEB, "basic-auth", user("old"), user("old", kept),
                          "--timeout=1s", status=FAILED)
        self.lb.start()
        self.lb.wait_problem("option-conflict", "b1, b2")
        for name, status in (("bob", 401), ("eve", 401), ("ann", 200)):
            self.lb.wait_answer(status, headers=login("old", name))
        self.scrimplb(b2, "set", WEB, "basic-auth", user("new"))
        self.assertNotIn("option-conflict", self.lb.codes())

    def test_a_conflict_that_leaves_no_user_closes_the_site_until_the_next_change(self):
        flags = ("--basic-auth", user("old", "bob"), "--allow", VISITOR)
        b1, b2 = self.join("b1", *flags), self.join("b2", *flags)
        self.lb.node.stop()
        for host, kept in ((b1, "ann"), (b2, "bob")):
            self.scrimplb(host, "set", WEB, "basic-auth", user("old", kept), "--timeout=1s",
                          status=FAILED)
        self.lb.start()
        self.lb.wait_answer(403, headers=login("old"))
        b2.wait_problem("option-conflict")
        self.assertIn("0 of 1 site up", self.lb.verb("status").stdout)
        b1.stop()
        self.scrimplb(b2, "set", WEB, "basic-auth", user("new"))
        self.assertEqual(self.accepted(), ["new"])
        self.assertEqual(self.lb.get(source=OFFICE, headers=login("new")).status, 403)

    def test_a_guarded_path_belongs_to_the_nearest_site(self):
        b1, b2 = self.join("b1", "--paths=/"), self.join("b2", "--paths=/")
        for each in (b1, b2):
            self.scrimplb(each, "serve", f"{WEB}/api", "8080", "--drop-guards")
        self.scrimplb(b1, "set", f"{WEB}/api/admin", "allow", OFFICE)
        self.scrimplb(b1, "set", WEB, "body-limit", "5m")
        self.scrimplb(b2, "set", f"{WEB}/api/other", "allow", OFFICE)
        self.assertNotIn("/api/admin", str(self.files_of(b2)))
        self.scrimplb(b1, "unserve", f"{WEB}/api")
        self.assertEqual([self.lb.get(path="/api/admin", source=each).status
                          for each in (OFFICE, VISITOR)], [200, 403])

    def test_a_change_of_a_path_does_not_let_serve_remove_the_guard_around_it(self):
        b1, b2 = self.join("b1"), self.join("b2")
        self.scrimplb(b1, "set", WEB, "allow", OFFICE)
        b2.wait_problem("option-superseded")
        self.scrimplb(b2, "set", f"{WEB}/admin", "allow", "192.0.2.1")
        self.scrimplb(b2, "serve", WEB, "8080", "--basic-auth", user("old"), "--force")
        self.assertEqual(self.lb.get(headers=login("old")).status, 403)

    @unittest.skipIf(ENGINE == "haproxy", "HAProxy serves no folders")
    def test_a_header_does_not_change_who_can_read_a_data_file(self):
        os.chmod(self.directory, 0o755)
        self.write("www/members.txt", "private")
        folder = os.path.dirname(self.write("www/index.html", "home"))
        self.scrimplb(self.lb, "serve", WEB, folder, "--basic-auth", user("old"))
        self.scrimplb(self.lb, "set", f"{WEB}/members", "basic-auth", user("new"))
        self.scrimplb(self.lb, "set", f"{WEB}/members.txt", "response-headers", "X-A=b")
        self.assertEqual([self.lb.get(path="/members.txt", headers=login(each)).status
                          for each in ("old", "new")], [401, 200])

    @unittest.skipIf(ENGINE == "haproxy", "HAProxy serves no folders")
    def test_a_page_with_a_wider_allow_list_than_its_site_accepts_a_ban(self):
        os.chmod(self.directory, 0o755)
        folder = os.path.dirname(self.write("www/index.html", "home"))
        self.scrimplb(self.lb, "serve", WEB, folder, "--allow", OFFICE)
        self.scrimplb(self.lb, "set", f"{WEB}/index.html", "allow", OFFICE, VISITOR)
        self.scrimplb(self.lb, "set", f"{WEB}/index.html", "deny", OFFICE)
        self.assertEqual(self.lb.get(path="/index", source=OFFICE).status, 403)
        self.assertEqual(self.lb.get(path="/other").status, 403)

    def test_unset_on_a_path_names_the_site_whose_rule_remains(self):
        b1, b2 = self.join("b1", "--allow", OFFICE), self.join("b2")
        self.scrimplb(b1, "unserve", WEB)
        self.scrimplb(b2, "set", f"{WEB}/private", "compression", "false")
        self.scrimplb(b2, "set", f"{WEB}/private", "allow", OFFICE)
        unset = ("unset", f"{WEB}/private", "allow")
        self.assertRegex(self.scrimplb(b2, *unset, status=FAILED),
                         f"`scrimplb release {WEB}/`.* Then repeat this command")
        self.assertEqual(self.lb.get(path="/private", headers=login("old")).status, 403)
        self.scrimplb(self.lb, "release", f"{WEB}/")
        self.scrimplb(b2, *unset)
        wait_until(lambda: self.lb.get(path="/private", headers=login("old")).status == 200,
                   PATIENCE, "the path opens")

    def test_serving_again_after_an_unconfirmed_unserve_removes_no_guard(self):
        b1, _ = self.join("b1"), self.join("b2")
        self.scrimplb(b1, "set", WEB, "allow", OFFICE)
        self.lb.node.kill()
        self.scrimplb(b1, "unserve", WEB, SOON, status=FAILED)
        self.lb.start()
        self.wait_together()
        self.scrimplb(b1, "serve", WEB, "8080", "--basic-auth", user("old"), "--force")
        self.assertEqual(self.lb.get(headers=login("old")).status, 403)

    def test_a_site_that_has_ended_starts_afresh(self):
        b1 = self.join("b1")
        self.scrimplb(b1, "unset", WEB, "basic-auth")
        self.scrimplb(b1, "unserve", WEB)
        b2 = self.join("b2")
        self.assertEqual(self.accepted(), ["old"])
        self.scrimplb(b2, "set", WEB, "basic-auth", user("new"))
        b2.stop()
        self.lb.wait_says(["release", WEB], WELL)
        b3 = self.join("b3")
        self.assertEqual(self.accepted(), ["old"])
        self.scrimplb(b3, "set", WEB, "basic-auth", user("third"))
        self.scrimplb(b3, "set", WEB, "domains", OTHER)
        self.join("b4", "--name", "second")
        self.assertEqual([self.accepted(), self.accepted(OTHER)], [["old"], ["third"]])

    def test_a_balancer_has_the_last_word_and_reports_a_peer_without_its_guard(self):
        lb2, b1 = self.start_balancer("lb2"), self.join("b1")
        rule = {WEB: {"allow": [OFFICE]}}
        self.assertIn(f"access: {WEB}: basic auth -> IP allow list",
                      self.lb.configure(applications=rule))
        self.assertIn("has its own rule", self.scrimplb(b1, "unset", WEB, "allow", status=FAILED))
        self.assertIn("Not in force as shown", self.scrimplb(b1, "set", WEB))
        self.assertEqual(self.lb.get().status, 403)
        for balancer in (self.lb, lb2):
            balancer.wait_problem("balancers-differ", f"allow of {WEB}")
            balancer.wait_status(DEGRADED)
        for fix in (rule, {WEB: {"allow": None}}):
            lb2.configure(applications=fix)
            for balancer in (self.lb, lb2):
                balancer.wait_status(WELL)


class GoingBack(SharedCase):
    def test_validate_fails_for_a_guard_that_is_not_in_force(self):
        b1 = self.backend("b1", config=self.own_folder("b1"))
        self.wait_together()
        self.scrimplb(b1, "serve", WEB, "8080", "--allow", OFFICE)
        reverted = pathlib.Path(self.directory, f"{WEB}.json")
        shutil.copy(pathlib.Path(self.directory, "apps-b1", reverted.name), reverted)
        self.scrimplb(b1, "set", WEB, "allow", VISITOR)
        said = self.scrimplb(b1, "validate", reverted, status=DEGRADED)
        self.assertIn(f"run: scrimplb set {WEB} allow {OFFICE}", said)
        self.scrimplb(b1, "set", WEB, "allow", OFFICE)
        self.scrimplb(b1, "validate", reverted)
        self.lb.wait_answer(200, source=OFFICE)

    def test_a_value_that_is_typed_at_a_terminal_applies(self):
        b1 = self.join("b1", "--body-limit", "1k")
        line = ("serve", WEB, "8080", "--body-limit", "1k", "--basic-auth")
        self.scrimplb(b1, "set", WEB, "body-limit", "1g")
        self.assertNotIn("Go on?", self.scrimplb(b1, *line, user("old"), answer="n"))
        self.assertRegex(self.scrimplb(b1, "set", WEB), r"body-limit\W+1k")
        self.scrimplb(b1, "set", WEB, "basic-auth", user("new"))
        said = self.assert_changes_nothing(b1, *line, user("old"), answer="n", status=FAILED)
        self.assertIn("whom `scrimplb set` has locked out", said)
        self.assertEqual(self.accepted(), ["new"])
        self.scrimplb(b1, *line, user("old"), answer="y")
        self.lb.wait_for_old_workers()
        self.assertEqual(self.accepted(), ["old"])


class StoredChanges(SharedCase):
    def test_those_of_the_latest_release_apply_during_and_after_an_upgrade(self):
        old = released_program(LATEST_RELEASE)
        self.restart(self.lb, old)
        b1, b2 = (self.backend(name, config=self.own_folder(name)) for name in ("b1", "b2"))
        for host, password, status in ((b1, "old", WELL), (b2, "third", UNCONFIRMED)):
            self.restart(host, old)
            served = try_run(old, "serve", WEB, "8080", "--basic-auth", user(password),
                             "--deny", VISITOR, "--config-file", host.node.config_path)
            self.assertEqual(served.returncode, status, served.stdout)
        for words in (("set", WEB, "basic-auth", user("new")), ("unset", WEB, "deny"),
                      ("set", f"{WEB}/admin", "allow", OFFICE)):
            run(old, *words, "--config-file", b1.node.config_path)
        self.lb.wait_for_old_workers()
        rejected = (("/", "old"), ("/", "third"), ("/admin", "new"))
        with contextlib.ExitStack() as stack:
            users, *strangers = (
                stack.enter_context(Visitors(
                    functools.partial(self.lb.get, WEB, path, headers=login(password)), 1))
                for path, password in (("/", "new"), *rejected))
            for host in (b2, self.lb, b1):
                self.restart(host, SCRIMPLB)
                self.wait_served_by(b1, "new")
                self.wait_served_by(b2, "new")
            b1.stop()
            self.wait_served_by(b2, "new")
        self.assertEqual(set(users.results), {200})
        self.assertEqual([set(each.results) for each in strangers], [{401}, {401}, {403}])
        self.edit(b2, {"basic-auth": [user("fourth")]})
        self.lb.wait_answer(200, headers=login("fourth"))

    def test_balancers_of_both_versions_agree_on_the_guards_of_paths(self):
        second = self.balancer("lb2", reload_interval="10ms", damping="0s")
        self.restart(second, released_program(LATEST_RELEASE))
        b1, b2 = self.join("b1"), self.join("b2")
        header = {"response-headers": {"X-Part": "yes"}}
        self.edit(b1, {"path-options": [{"path": "/docs", **header},
                                        {"path": "/admin", "allow": [OFFICE]}]})
        second.wait_answer(403, path="/admin", headers=login("old"))

        def versions():
            return [[rule["version"] for rule in json.loads(path.read_text())["rules"]]
                    for path in sorted(pathlib.Path(self.directory).glob("*/lb*.members.json"))]

        def is_at_rest():
            before = versions()
            time.sleep(3)  # Balancers that disagree replace each other's rules within a second.
            return len(before) == 2 and versions() == before

        self.scrimplb(b2, "set", WEB, "basic-auth", user("new"))
        wait_until(is_at_rest, PATIENCE, "the balancers keep their rules")
        self.restart(second, SCRIMPLB)
        b1.stop()
        self.scrimplb(b2, "set", WEB, "basic-auth", user("third"))
        for lb in (self.lb, second):
            lb.wait_answer(200, path="/docs", headers=login("third"))
            lb.wait_for_old_workers()
            self.assertEqual(lb.get(path="/docs", headers=login("new")).status, 401)
            self.assertIn(lb.get(path="/admin", headers=login("third")).status, (403, 503))


if __name__ == "__main__":
    unittest.main()
