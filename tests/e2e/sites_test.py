"""A site is a domain on a port. It is listed until it is withdrawn or released, the operator's
latest change of its rules wins, and the absence of a machine opens nothing. SCRIMP_ENGINE names the
proxy."""

import base64
import json
import os
import re

from harness.case import WEB
from harness.fleet import (DEGRADED, FAILED, OFFICE, PATIENCE, VISITOR, WELL, Balancer, FleetCase,
                           Host, site)
from harness.node import scrimplb
from harness.proxy import read
from harness.size import slow
from harness.wait import holds_for, wait_until

BLOG = "blog.scrimp.test"
ONLY_OFFICE = [f"{OFFICE}/32"]

HASHES = {"old": "$5$scrimpscrimp$.cjEW/DRFZvWJ9mxt7IzvYxMMWy9f1nSggxTSD45VH0",
          "new": "$5$scrimpscrimp$ips2Fsti59KTXdZzsftRPjioKqgnp/9EXRFBa5ucTnA"}
"""By password, from `openssl passwd -5`."""


def login(password: str) -> dict[str, str]:
    return {"Authorization": "Basic " + base64.b64encode(f"joe:{password}".encode()).decode()}


def assert_stays(balancer: Balancer, *statuses: int) -> None:
    """For what must not happen, and has no event to wait for."""
    holds_for(lambda: balancer.get().status in statuses, 1, f"{balancer.name} answers {statuses}")


class WithoutBackend(FleetCase):
    def test_a_site_whose_last_backend_stops_in_order_is_down_until_it_is_released(self):
        balancer = self.balancer()
        self.backend("b2", site("blog", BLOG))
        (b1,) = self.serving(balancer, 1)
        balancer.wait_status(WELL, "2 of 2 sites up")
        b1.stop()
        balancer.wait_status(DEGRADED, "1 of 2 sites up", "[machine-left]", WEB, "b1",
                             "scrimplb release web")
        balancer.wait_answer(503)
        self.assertIn("is down", balancer.must("explain", WEB, status=DEGRADED))
        balancer.stop()
        balancer.start()
        balancer.wait_status(DEGRADED, "1 of 2 sites up", "scrimplb release web")
        balancer.must("release", "blog", status=FAILED)
        balancer.must("release", WEB)
        balancer.wait_status(WELL, "1 of 1 site up")

    def test_force_leave_removes_the_route_that_is_kept_for_the_only_backend(self):
        balancer = self.balancer()
        (b1,) = self.serving(balancer, 1, site(allow=[f"{VISITOR}/32"]), site("blog", BLOG))
        b1.node.kill()  # Its applications keep responding, so the balancer keeps their routes.
        balancer.wait_offline("b1")
        self.assertIn("`scrimplb force-leave b1`", balancer.must("release", "web", status=FAILED))
        balancer.wait_answered_by(b1)
        balancer.must("force-leave", "b1")
        self.assertEqual(balancer.get().status, 503)
        balancer.wait_status(DEGRADED, "0 of 1 site up", "scrimplb release web")
        balancer.must("release", "web")
        balancer.stop()
        balancer.start()
        balancer.wait_status(DEGRADED, "no site is announced yet", "[no-backend]")

    def test_a_balancer_keeps_its_members_on_disk_before_it_has_an_address(self):
        balancer = self.balancer()
        self.serving(balancer, 1, site(allow=[f"{VISITOR}/32"]))
        balancer.stop()
        balancer.config |= {"bind-address": "0.0.0.0", "resolver": "exec",
                            "resolver-config": {"command": ["false"]}}
        balancer.start()
        balancer.stop()
        stored = json.loads(read(os.path.join(balancer.config["state-dir"], "lb1.members.json")))
        self.assertEqual([member["name"] for member in stored["members"]], ["b1"])

    def test_force_leave_of_a_backend_that_is_still_routed_keeps_its_guard(self):
        self.force_leave_guarded_backend(restarts=False)

    def test_force_leave_right_after_a_restart_of_the_balancer_keeps_the_guard(self):
        self.force_leave_guarded_backend(restarts=True)

    def force_leave_guarded_backend(self, restarts):
        balancer = self.balancer(agent_grace="1h")
        guarded = self.backend("b1", site(allow=ONLY_OFFICE))
        self.backend("b2")
        wait_until(lambda: len(balancer.proxy.servers()) == 2, PATIENCE, "both are routed")
        self.wait_together()
        guarded.node.kill()
        balancer.wait_offline("b1")
        if restarts:
            balancer.stop()
            balancer.start()
        self.assertEqual(len(balancer.proxy.servers()), 2)
        balancer.must("force-leave", "b1")
        self.assertEqual(len(balancer.proxy.servers()), 1)
        assert_stays(balancer, 403)
        balancer.stop()
        balancer.start()
        assert_stays(balancer, 403)

    def test_a_site_that_its_living_backend_withdraws_is_not_missed(self):
        balancer = self.balancer()
        (b1,) = self.serving(balancer, 1, site(), site("blog", BLOG))
        balancer.wait_status(WELL, "2 of 2 sites up")
        b1.announce(site())
        balancer.wait_status(WELL, "1 of 1 site up")

    def test_the_maintenance_page_outlasts_the_restart_of_the_machine(self):
        balancer = self.balancer()
        page = self.write("page.html", "<p>back at noon</p>")
        (b1,) = self.serving(balancer, 1, site(maintenance_page=page))
        b1.must("maintenance", "on", "--reason", "new kernel")
        wait_until(lambda: "back at noon" in balancer.get().body, PATIENCE, "the page is served")
        b1.stop()
        wait_until(lambda: balancer.members() == ["lb1"], PATIENCE, "b1 has left")
        holds_for(lambda: "back at noon" in balancer.get().body, 1, "the page is served")
        self.assertEqual(balancer.status()["sites"] | {"troubled": []},
                         {"up": 0, "degraded": 0, "down": 0, "planned": 1, "troubled": []})
        b1.start()
        balancer.wait_status(WELL, "1 in maintenance")
        self.assertIn("back at noon", balancer.get().body)
        b1.must("maintenance", "off")
        balancer.wait_answered_by(b1)

    @slow
    def test_a_machine_that_was_replaced_is_listed_and_no_problem(self):
        balancer = self.balancer()
        b1, b2 = self.serving(balancer, 2)
        b2.crash()
        balancer.wait_status(DEGRADED, "1 machine offline", "scrimplb force-leave b2")
        balancer.wait_answered_by(b1, self.backend("b3"))
        balancer.wait_status(WELL, "1 of 1 site up", "b2", "has been replaced")


class Rules(FleetCase):
    def test_a_rule_by_name_stays_with_its_domain_when_the_application_is_renamed(self):
        balancer = self.balancer(applications={"web": {"allow": ONLY_OFFICE}})
        b1 = self.backend("b1")
        balancer.wait_answer(403)
        b1.announce(site("store"))
        wait_until(lambda: balancer.proxy.routes().get("store"), PATIENCE, "the new name is routed")
        assert_stays(balancer, 403, 503)
        balancer.wait_answer(200, source=OFFICE)
        balancer.wait_status(WELL, "1 of 1 site up")
        balancer.stop()
        balancer.start()
        self.wait_together()
        assert_stays(balancer, 403, 503)
        balancer.configure(applications={})
        balancer.wait_answer(200)

    def test_a_rule_may_name_a_domain_and_one_that_matches_nothing_is_reported(self):
        balancer = self.balancer(applications={WEB: {"allow": ONLY_OFFICE}})
        self.backend("b1", site("anything"), site("blog", BLOG))
        balancer.wait_answer(403)
        balancer.wait_answer(200, source=OFFICE)
        balancer.wait_answer(200, BLOG)
        balancer.wait_status(WELL, "2 of 2 sites up")
        balancer.configure(applications={WEB: {"allow": ONLY_OFFICE},
                                         "blgo": {"allow": ONLY_OFFICE}})
        balancer.wait_status(DEGRADED, "matches 'blgo'")
        self.assertIn("guard-unused", balancer.node.codes())

    def test_a_departed_host_does_not_outvote_the_removal_of_allow(self):
        balancer = self.balancer()
        b1, b2 = (self.backend(name, site(allow=ONLY_OFFICE)) for name in ("b1", "b2"))
        wait_until(lambda: len(balancer.proxy.servers()) == 2, PATIENCE, "both are routed")
        balancer.wait_answer(403)
        b2.stop()
        self.assertIn("is in force", b1.announce(site()))
        balancer.wait_answer(200)

    def test_a_departed_host_does_not_outvote_a_new_password(self):
        balancer = self.balancer()
        b1, b2 = (self.backend(name, site(basic_auth=[f"joe:{HASHES['old']}"]))
                  for name in ("b1", "b2"))
        wait_until(lambda: len(balancer.proxy.servers()) == 2, PATIENCE, "both are routed")
        balancer.wait_answer(200, headers=login("old"))
        b2.stop()
        b1.announce(site(basic_auth=[f"joe:{HASHES['new']}"]))
        balancer.wait_answer(200, headers=login("new"))
        balancer.wait_answer(401, headers=login("old"))
        balancer.wait_answer(401)

    @slow
    def test_the_absence_of_the_host_with_the_rule_opens_nothing_until_the_release(self):
        balancer = self.balancer()
        guarded = self.backend("b1", site(allow=ONLY_OFFICE))
        without = self.backend("b2")
        wait_until(lambda: len(balancer.proxy.servers()) == 2, PATIENCE, "both are routed")
        balancer.wait_answer(403)
        without.wait_status(DEGRADED, "[guards-differ]", "b1 announces")
        self.wait_together()
        guarded.crash()
        balancer.wait_offline("b1")
        without.wait_status(DEGRADED, "[guards-differ]", "no longer serves")
        assert_stays(balancer, 403)
        balancer.must("force-leave", "b1")
        assert_stays(balancer, 403)
        balancer.must("release", "web")
        balancer.wait_answer(200)

    def test_a_backend_is_told_that_its_application_is_refused(self):
        balancer = self.balancer(admission=[{"domains": [WEB]}])
        b1 = self.backend("b1", site(), site("blog", BLOG))
        b1.wait_status(DEGRADED, "[site-not-allowed]", "lb1 rejects blog")
        balancer.configure(admission=[{"domains": [WEB, BLOG]}])
        balancer.wait_answer(200, BLOG)
        b1.wait_status(WELL)


class TwoBalancers(FleetCase):
    def start(self, *applications: dict, **of_second: object) -> tuple[Balancer, Balancer, Host]:
        """Both serve the site of b1, and a blog on another machine."""
        first, second = self.balancer(), self.balancer("lb2", **of_second)
        b1 = self.backend("b1", *applications)
        self.backend("blogger", site("blog", BLOG))
        for balancer in (first, second):
            balancer.wait_answer(200, source=OFFICE)
            balancer.wait_answer(200, BLOG)
        self.wait_together()
        return first, second, b1

    def test_a_release_reaches_a_balancer_that_was_away(self):
        first, second, b1 = self.start()
        b1.stop()
        for balancer in (first, second):
            balancer.wait_status(DEGRADED, "1 of 2 sites up")
        second.stop()
        first.must("release", "web")
        second.start()
        for balancer in (first, second):
            balancer.wait_status(WELL, "1 of 1 site up")

    @slow
    def test_a_rule_that_was_withdrawn_meanwhile_ends_on_a_balancer_that_was_away(self):
        first, second, b1 = self.start(site(allow=ONLY_OFFICE))
        second.wait_answer(403)
        second.stop()
        b1.config["backend-config"]["applications"] = [site()]
        b1.node.write_config()
        self.assertIn("lb2 is offline", b1.must("reload", status=FAILED))
        first.wait_answer(200)
        first.wait_answered_by(b1, self.backend("b2"))
        b1.stop()
        second.start()
        second.wait_answer(200, source=VISITOR)
        second.wait_status(WELL, "2 of 2 sites up")
        self.assertEqual(first.get().status, 200)

    @slow
    def test_force_leave_reaches_every_node_also_one_that_was_away(self):
        first, second, b1 = self.start()
        b2 = self.backend("b2")
        self.wait_together()
        b2.crash()
        for host in (first, second, b1):
            host.wait_offline("b2")
        second.stop()
        first.must("force-leave", "b2")
        self.assertEqual(first.offline(), [])
        second.start()
        for host in (first, second, b1):
            host.wait_offline()
            host.wait_status(WELL)

    @slow
    def test_maintenance_for_all_balancers_reaches_one_that_was_away(self):
        first, second, b1 = self.start()
        b2 = self.backend("b2")
        second.wait_answered_by(b1, b2)
        second.stop()
        first.must("maintenance", "on", "--node", "b2", "--all-balancers", "--reason", "slow disk")
        second.start()
        wait_until(lambda: second.upstreams().get("b2", {}).get("state") == "maintenance", PATIENCE,
                   "lb2 has heard of it")
        second.wait_status(WELL, "slow disk")
        self.wait_together()
        second.must("maintenance", "off", "--node", "b2", "--all-balancers")
        for balancer in (first, second):
            balancer.wait_answered_by(b1, b2)

    @slow
    def test_a_machine_that_is_offline_returns_into_maintenance_on_all_balancers(self):
        first, second, _ = self.start()
        b2 = self.backend("b2")
        self.wait_together()
        b2.crash()
        for balancer in (first, second):
            balancer.wait_offline("b2")
        first.must("maintenance", "on", "--node", "b22", "--all-balancers", status=FAILED)
        first.must("maintenance", "on", "--node", "b2", "--all-balancers")
        b2.start()
        self.wait_together()
        for balancer in (first, second):
            wait_until(lambda at=balancer: "b2" in at.upstreams(), PATIENCE, "b2 is listed")
            self.assertEqual(balancer.upstreams()["b2"]["state"], "maintenance")
            self.assertEqual({balancer.get().backend for _ in range(6)}, {"b1"})

    def test_a_balancer_that_admission_does_not_allow_is_not_believed(self):
        first, second, b1 = self.start(admission=[{"nodes": ["b*"]}])
        refusal = "admission rules or permits on lb2 do not allow"
        self.assertIn(refusal, first.must("maintenance", "on", "--node", "b1", "--all-balancers",
                                          status=FAILED))
        self.assertEqual(second.upstreams()["b1"]["state"], "healthy")
        first.must("maintenance", "off", "--node", "b1")
        b1.stop()
        for balancer in (first, second):
            balancer.wait_status(DEGRADED, "1 of 2 sites up")
        self.assertIn(refusal, first.must("release", "web", status=FAILED))
        self.assertIn("1 of 2 sites up", second.must("status", status=DEGRADED))


class Configuration(FleetCase):
    @slow
    def test_a_machine_with_other_seeds_does_not_merge_its_two_clusters(self):
        production, staging = self.balancer(), self.balancer("stage", "staging.json")
        b1 = self.backend("b1")
        stays, moves = (self.backend(name, seeds="staging.json",
                                     config={"gossip-config": {"reconnect-interval": "1s"}})
                        for name in ("stays", "moves"))
        staging.wait_answered_by(stays, moves)
        wait_until(lambda: len(moves.members()) == 3, PATIENCE, "staging is whole")
        moves.stop()
        moves.config["provider-config"] = b1.config["provider-config"]
        moves.start()
        production.wait_answered_by(b1, moves)
        holds_for(lambda: production.members() == ["b1", "lb1", "moves"]
                  and staging.members() == ["stage", "stays"], 12, "the clusters are apart")
        moves.wait_status(WELL)

    def test_a_node_starts_with_its_good_files_and_reports_the_bad_one(self):
        balancer = self.balancer()
        folder = os.path.dirname(self.write("apps/web.json", site()))
        self.write("apps/blog.json", site("blog", BLOG, allow=ONLY_OFFICE))
        self.backend("b2", site("others", "*.scrimp.test"))
        b1 = self.backend("b1", config={"backend-config": {"application-config-dir": folder}})
        balancer.wait_answer(403, BLOG)
        self.wait_together()
        self.write("apps/blog.json", '{"name": "blog",, }')
        b1.stop()
        b1.start()
        b1.wait_status(DEGRADED, "blog.json")
        balancer.wait_answered_by(b1)
        holds_for(lambda: balancer.get(BLOG).status in (403, 503), 1, "the blog stays closed")
        self.write("apps/blog.json", site("blog", BLOG))
        b1.must("reload")
        balancer.wait_answered_by(b1, domain=BLOG)
        b1.wait_status(WELL)

    def test_a_reload_that_needs_a_restart_fails(self):
        balancer = self.balancer()
        self.serving(balancer, 1)
        balancer.settings["tls-profile"] = "modern"
        balancer.node.write_config()
        said = balancer.must("reload", status=FAILED)
        self.assertRegex(said, "needs a restart to change .*tls-profile")
        self.assertNotIn("read again, and is in force", said)
        self.assertIn("needs a restart", balancer.must("status", status=DEGRADED))
        self.assertIn("restart-needed", balancer.node.codes())
        del balancer.settings["tls-profile"]
        self.assertIn("is in force", balancer.configure())

    @slow
    def test_a_key_is_not_on_every_machine_while_one_is_offline(self):
        ring = os.path.join(self.directory, "keyring.json")
        self.assertEqual(scrimplb("keygen", "--output", ring).returncode, 0)
        sealed = {"gossip-config": {"keyring-file": ring}}
        balancer = self.balancer(config=sealed)
        _, b2 = (self.backend(name, config=sealed) for name in ("b1", "b2"))
        self.wait_together()
        key = re.findall(r"\b[0-9a-f]{8}\b", scrimplb("keyring", "list", "--file", ring).stdout)[-1]
        balancer.wait_says(["keyring", "status", key], WELL)
        b2.crash()
        balancer.wait_offline("b2")
        self.assertIn("offline, so its keys are not known: b2",
                      balancer.must("keyring", "status", key, status=FAILED))
        balancer.must("force-leave", "b2")
        balancer.wait_says(["keyring", "status", key], WELL)
