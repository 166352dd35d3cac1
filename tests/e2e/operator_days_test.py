"""Random days of an operator, with two balancers behind nginx and two backends. He serves, changes,
moves, renames and deploys sites, while nodes die and restart and an nginx breaks.

No site loses a guard unless a step asked for that. Exit status 0 means that the change is served.
`status` and `apps` agree with what visitors get.

SCRIMP_SEED and SCRIMP_STEPS choose the day. Several can run at once, each in its own network.
"""

import os
import sys
import unittest

from harness.days.day import Day
from harness.days.samples import option_keys, samples
from harness.fleet import ENGINE, FleetCase

SEEDS = [int(seed) for seed in os.environ.get("SCRIMP_SEED", "1,3").split(",")]
"""Day 1 restarts both balancers with a login in their files. Day 3 meets a broken nginx."""
STEPS = int(os.environ.get("SCRIMP_STEPS", 25))


class Samples(unittest.TestCase):
    def test_each_option_of_the_schema_has_one(self) -> None:
        self.assertCountEqual(samples("", "", 0), option_keys())


@unittest.skipUnless(ENGINE == "nginx", "the samples and the typo are for nginx")
class Days(FleetCase):
    seed = SEEDS[0]

    def test_a_site_opens_only_when_its_operator_says_so(self) -> None:
        day = Day(self, self.seed)
        try:
            for _ in range(STEPS):
                day.take_step()
            self.assertGreater(day.outcomes["succeeded"], day.outcomes["failed"] / 2)
        except BaseException:
            print(f"\nSCRIMP_SEED={self.seed} SCRIMP_STEPS={STEPS}", *day.diary, sep="\n",
                  file=sys.stderr)
            raise
        print(f"seed {self.seed}: {STEPS} steps; verbs: {dict(day.outcomes)}")


def load_tests(loader: unittest.TestLoader, tests: unittest.TestSuite,
               _pattern: str) -> unittest.TestSuite:
    for seed in SEEDS[1:]:
        tests.addTests(loader.loadTestsFromTestCase(type("Days", (Days,), {"seed": seed})))
    return tests


if __name__ == "__main__":
    unittest.main()
