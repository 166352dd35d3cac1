"""Crosses site features with events, on the packages under systemd. Each feature is a site with
steady visitors. Every visit must succeed unless the event states otherwise, no guard may open, and
`status` must agree with the visits. A quiet site, which the events spare, must not lose a request.

`--full` runs every pair and enforces the stated times exactly. The short form runs a part that
SCRIMP_SEED selects. SCRIMP_FEATURES=limit,tcp and SCRIMP_EVENTS=rush,drain select others.
"""

import os
import pathlib
import random
import unittest

from harness.booted import PACKAGES, BootedCase, debian_image
from harness.crossed import neighbours  # noqa: F401 (it adds events)
from harness.crossed.events import EVENTS, Stage
from harness.crossed.features import FEATURES, QUIET, QUIET_VISITORS, CrossedWorld
from harness.fleet import DEGRADED, WELL
from harness.size import WHOLE, load_text
from harness.unattended.faults import RECOVERY_SECONDS
from harness.unattended.judge import Judge
from harness.unattended.quiet import wait_for_status
from harness.unattended.truth import Truth
from harness.unattended.visitors import Visitors
from unattended_test import SEED, report


def chosen(kind: str, names: list[str], count: int) -> list[str]:
    if named := os.environ.get(f"SCRIMP_{kind}"):
        return named.split(",")
    return names if WHOLE else random.Random(SEED).sample(names, count)


FEATURE_NAMES = chosen("FEATURES", list(FEATURES), 4)


class Crossed(BootedCase):
    @classmethod
    def make_image(cls) -> pathlib.Path:
        """Only the feature `php` needs a larger image."""
        return debian_image((*PACKAGES, "php-fpm") if "php" in FEATURE_NAMES else PACKAGES)

    def test_every_feature_survives_every_event(self) -> None:
        features, events = FEATURE_NAMES, chosen("EVENTS", list(EVENTS), 3)
        report(f"{features} with {events}; {load_text()}")
        with self.diagnosis_on_failure():
            world = CrossedWorld(self, features)
            regulars = [visitor for feature in world.features
                        for visitor in feature.visitors(Visitors(world))] + list(QUIET_VISITORS)
        visitors = Visitors(world)
        judge = Judge(visitors.visits, regulars)
        with visitors.running(*regulars), self.diagnosis_on_failure():
            with judge.outage([*world.sites, QUIET], back_within=RECOVERY_SECONDS):
                report("the sites are set up")  # The last certificate may still be on its way.
            judge.settle()
            truth = Truth(world, visitors.visits)
            with truth.watching():
                for name in events:
                    report(name)
                    EVENTS[name](Stage(world, visitors, judge))
                    wait_for_status(world, judge, WELL, DEGRADED)
                    print(f"    {judge.settle()}", flush=True)
            report(truth.check())


if __name__ == "__main__":
    unittest.main()
