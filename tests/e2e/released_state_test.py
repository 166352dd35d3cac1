"""The files that each release has stored open with today's program, and lose nothing."""

import os
import unittest

from harness.node import SCRIMPLB
from harness.released import LATEST_RELEASE
from harness.state_sample import (BANNED, HOME, PATIENCE, VISITORS, read_expected, sample_cluster,
                                  site)
from harness.wait import wait_until

RELEASES = ("827065c", "7621034", "e4facd10", "7391f01e", "e421096a", "763afd76", "a00b5273",
            LATEST_RELEASE)


@unittest.skipUnless(os.geteuid() == 0, "needs root, or sudo without a password")
class ReleasedState(unittest.TestCase):
    def test_keeps_its_pin_history_guards_and_maintenance(self):
        for release in RELEASES:
            with self.subTest(release), sample_cluster(SCRIMPLB, release) as cluster:
                self.check(cluster, read_expected(), remembers_guards=release != RELEASES[0])

    def check(self, cluster, expected, remembers_guards):
        balancer = cluster.start("lb")
        for name in ("shop", "later"):
            cluster.start_backend(name)
        self.assertIn("config-pinned", balancer.codes())
        cluster.wait_allowed("blog", ["user"])
        self.assertEqual(cluster.access(), expected["access"] | {"later": []})
        for generation in expected["generations"]:
            self.assertIn(generation, cluster.type("lb", "config", "render", generation))

        cluster.type("lb", "config", "unpin")
        wait_until(lambda: cluster.access() == expected["access"], PATIENCE,
                   f"the sites allow {expected['access']}")
        if key := expected.get("link"):
            self.assertEqual([cluster.status_with_link(each) for each in (key, "")], [200, 403])
            self.assertIn(BANNED, cluster.type("lb", "ban"))
            wait_until(lambda: list(HOME.glob(f"nginx/conf.d/.*.bans/{BANNED}")), PATIENCE,
                       "the ban has its file")
        if remembers_guards:
            # This backend announces the site of the offline backend without its guard.
            cluster.start_backend("stranger", site("vault"), site("stranger"))
            cluster.wait_allowed("stranger", list(VISITORS))
            self.assertNotIn("anybody", cluster.allowed("vault"))
        for node in cluster.nodes.values():
            self.assertFalse(node.codes() & {"state-file-damaged", "guards-lost", "config-invalid"})
            self.assertEqual(node.log_lines("Z warning ", "/state-"), [])
            for path in HOME.glob(f"state-{node.name}/**/*.json"):
                self.assertEqual(path.stat().st_mode & 0o007, 0, path)


if __name__ == "__main__":
    unittest.main()
