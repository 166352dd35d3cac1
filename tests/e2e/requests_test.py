"""Where a request goes, and what reaches the application with it. SCRIMP_ENGINE names the proxy."""

import json
import unittest

from harness.case import WEB, ClusterCase


class Requests(ClusterCase):
    def test_names_lead_to_their_backends_and_nowhere_else(self):
        self.cluster.start_balancer()
        one = self.cluster.add_backend("one", domains=[WEB, "*.wild.scrimp.test"]).start()
        other = self.cluster.add_backend("other", "api", ["*.scrimp.test"]).start()
        self.cluster.wait_routed(one, other)
        self.cluster.wait_answered_by(WEB, {"one"})
        self.cluster.wait_quiet()
        for host, name in ((WEB, "one"), (WEB.upper(), "one"), ("a.wild.scrimp.test", "one"),
                           ("b.a.wild.scrimp.test", "one"), ("wild.scrimp.test", "other"),
                           ("x.scrimp.test", "other")):
            asked = self.cluster.get(WEB, headers={"Host": host})
            self.assertEqual(asked.backend, name, host)
        unknown = self.cluster.get(WEB, headers={"Host": "scrimp.test"})
        self.assertEqual(unknown.status, 503)
        self.assertIn("retry-after", unknown.headers)
        # The handshake's name let these in, and no certificate is for them. The last ones are words of
        # what HAProxy looks names up in.
        for host in ("nobody.test", "generation", "#generation"):
            misdirected = self.cluster.get(WEB, headers={"Host": host})
            self.assertIn(misdirected.status, (400, 421, 503), host)

    def test_applications_learn_who_asked_and_for_what(self):
        self.start("one")
        host = f"{WEB}:{self.cluster.nginx.https_port}"
        answer = self.cluster.get(WEB, "/headers")
        seen = json.loads(answer.body)
        self.assertEqual(seen["host"], host)
        self.assertEqual(seen["x-forwarded-proto"], "https")
        self.assertEqual(seen["x-forwarded-for"], "127.0.0.1")
        self.assertIn("strict-transport-security", answer.headers)


if __name__ == "__main__":
    unittest.main()
