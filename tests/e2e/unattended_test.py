"""A cluster that nobody watches: the packages under systemd after `setup`, with a balancer, two
backends, six sites and steady visitors. Faults happen in a random order, and nobody repairs them.

Unaffected sites must keep working, affected sites must return in the time that
harness/unattended/faults.py states, and no guard may open. In the quiet phases, nothing may
restart, reload or notify. `status` and the recorded history must agree with the visits.

The short form causes most faults once. `--full` runs for 30 minutes and enforces the stated times
exactly. SCRIMP_SEED selects the schedule, and SCRIMP_ENGINE the proxy.
SCRIMP_FAULTS=kill_proxy,fill_disks runs only those faults, without the quiet phases.
"""

import os
import random
import time
import unittest

from harness.booted import BootedCase
from harness.fleet import DEGRADED, ENGINE, WELL
from harness.size import WHOLE, load_text
from harness.unattended.faults import FAULTS, LONG_FAULTS, RECOVERY_SECONDS, Scene
from harness.unattended.judge import SLACK_SECONDS, Judge
from harness.unattended.quiet import assert_quiet, wait_for_status
from harness.unattended.scripts import SCRIPTED_FAULTS
from harness.unattended.truth import Truth
from harness.unattended.visitors import REGULARS, Visit, Visitor, Visitors
from harness.unattended.world import BLOG, CHAT, SHOP, SITES, WIKI, World

SEED = int(os.environ.get("SCRIMP_SEED", 1))
ALL_FAULTS = FAULTS | LONG_FAULTS | SCRIPTED_FAULTS
PLANNED = list(ALL_FAULTS if WHOLE else FAULTS)
FULL_SECONDS = 30 * 60
FIRST_QUIET_SECONDS = 65
"""This outlasts the watchdog, `agent-grace`, the check for drift and the helper's idle minute."""
LAST_QUIET_SECONDS = 11 * 60
"""This outlasts `notify-delay`, an outlier's ejection, and the ten-minute certificate timers."""


def report(text: str) -> None:
    print(time.strftime("%T", time.gmtime()), text, flush=True)


class Unattended(BootedCase):
    def test_the_sites_survive_without_an_operator(self) -> None:
        report(f"SCRIMP_SEED={SEED} SCRIMP_ENGINE={ENGINE}; {load_text()}")
        with self.diagnosis_on_failure():
            world = World(self)
        visitors = Visitors(world)
        self.scene = Scene(world, visitors, Judge(visitors.visits), random.Random(SEED))
        with visitors.running(*REGULARS), self.diagnosis_on_failure():
            # The last certificate may still be on its way.
            with self.scene.judge.outage(SITES, back_within=RECOVERY_SECONDS):
                report("the sites are set up")
            self.settle()
            truth = Truth(world, visitors.visits)
            with truth.watching():
                if chosen := os.environ.get("SCRIMP_FAULTS"):
                    for name in chosen.split(","):
                        self.cause(name)
                else:
                    self.run_schedule()
            wait_for_status(world, self.scene.judge, WELL)
            report(truth.check())
        report(f"{len(visitors.visits)} visits, {len(world.alerts())} alerts; {load_text()}")

    def run_schedule(self) -> None:
        faults_end = time.monotonic() + FULL_SECONDS - LAST_QUIET_SECONDS
        self.stay_quiet(FIRST_QUIET_SECONDS)
        for name in self.scene.chance.sample(PLANNED, len(PLANNED)):
            self.cause(name)
        self.assertTrue(self.scene.world.alerts(), "no outage caused a notification")
        if WHOLE:
            while time.monotonic() < faults_end:
                self.cause(self.scene.chance.choice(PLANNED))
            self.stay_quiet(LAST_QUIET_SECONDS)

    def cause(self, name: str) -> None:
        report(name)
        if ENGINE == "caddy":  # Caddy 2.6 closes all WebSockets at every reload: docs/caddy.md.
            self.scene.judge.allow_disconnects(*CHAT.machines)
        ALL_FAULTS[name](self.scene)
        self.settle()

    def stay_quiet(self, seconds: float) -> None:
        wait_for_status(self.scene.world, self.scene.judge, WELL)
        report(f"quiet for {seconds} s")
        assert_quiet(self.scene.world, self.scene.judge, seconds)
        self.settle()

    def settle(self) -> None:
        wait_for_status(self.scene.world, self.scene.judge, WELL, DEGRADED)  # All nodes respond.
        print(f"    {self.scene.judge.settle()}", flush=True)


class Rules(unittest.TestCase):
    """Shows that each of the judge's rules can fail."""

    def setUp(self) -> None:
        self.visits: list[Visit] = []
        self.judge = Judge(self.visits)

    def visit(self, visitor: Visitor, status: int, application: str = "", after: float = 0) -> None:
        moment = time.monotonic() + after
        self.visits.append(Visit(visitor, moment, moment, status, application))
        self.judge.wait_for_running_visits()

    def test_an_outage_excuses_only_its_own_sites_for_the_stated_time(self) -> None:
        with self.judge.outage([BLOG], back_within=5):
            self.visit(Visitor(BLOG), 503)
            with self.assertRaisesRegex(AssertionError, "failed: .* shop"):
                self.visit(Visitor(SHOP), 503)
        with self.assertRaisesRegex(AssertionError, "failed: .* blog"):
            self.visit(Visitor(BLOG), 503, after=6 + SLACK_SECONDS)

    def test_an_outage_excuses_no_open_guard_and_no_wrong_application(self) -> None:
        with self.judge.outage(SITES, back_within=5):
            with self.assertRaisesRegex(AssertionError, "GUARD IS OPEN"):
                self.visit(Visitor(WIKI, is_stranger=True), 200, "wiki")
            with self.assertRaisesRegex(AssertionError, "WRONG APPLICATION"):
                self.visit(Visitor(BLOG), 200, "wiki")

    def test_a_visit_that_may_fail_must_not_hang(self) -> None:
        self.judge.allow_failures(lambda _: True)
        self.visits.append(Visit(Visitor(SHOP), time.monotonic() - 60))
        with self.assertRaisesRegex(AssertionError, "too slow"):
            self.judge.wait_for_running_visits()


if __name__ == "__main__":
    unittest.main()
