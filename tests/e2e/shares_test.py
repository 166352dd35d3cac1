"""Which backend of several gets a request, as the application and the operator want it: proven by
counting answers. SCRIMP_ENGINE names the proxy."""

import collections
import unittest

from harness.client import Client, SlowRequest
from harness.cluster import Cluster
from harness.node import application

REQUESTS = 140
FRONT_PROXY = "127.200.0.1"


def host_of(name):
    return f"{name}.scrimp.test"


class Shares(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        # With one worker nobody else counts too.
        cls.cluster = cluster = cls.enterClassContext(Cluster(workers=1))
        settings = cluster.balancer.config["load-balancer-config"]
        settings["applications"] = {"weighed": {"weight": {"new-2": 25}}}
        settings["trusted-proxies"] = [f"{FRONT_PROXY}/32"]
        cluster.start_balancer()
        backends = []
        for name, weight in (("old", 100), ("new-1", 50), ("new-2", 100)):
            backend = cluster.add_backend(name)

            def app(name, server=backend.server, **options):
                return {**application(name, cluster.nginx.https_port, server.port, [host_of(name)]),
                        **options}

            backend.node.config["backend-config"]["applications"] += [
                app("weighed", weight=weight),
                app("canary", label=name[:3], canary={"label": "new", "share": 10}),
                app("drawn", label=name[:3], canary={"label": "new", "share": 10},
                    balance="random-two"),
                app("least", balance="least-conn"), app("hashed", balance="ip-hash")]
            backends.append(backend.start())
        cluster.wait_routed(*backends)
        cluster.wait_quiet()

    def asked(self, name, times=REQUESTS, client=None):
        """{backend: requests it answered}"""
        client = client or self.cluster.client
        return collections.Counter(
            client.get(host_of(name), self.cluster.nginx.https_port).backend for _ in range(times))

    def assert_shares(self, name, wanted):
        answered = self.asked(name)
        for backend, share in wanted.items():
            self.assertAlmostEqual(answered[backend] / REQUESTS, share, delta=0.03, msg=answered)

    def test_weights_are_the_announced_ones_but_for_those_the_operator_gives(self):
        self.assert_shares("weighed", {"old": 100 / 175, "new-1": 50 / 175, "new-2": 25 / 175})

    def test_canaries_have_their_share_together(self):
        self.assert_shares("canary", {"old": 0.9, "new-1": 0.05, "new-2": 0.05})

    def test_canaries_that_are_drawn_by_lot_are_few(self):
        self.assertLess(self.asked("drawn")["old"], REQUESTS)
        self.assertGreater(self.asked("drawn")["old"] / REQUESTS, 0.75)

    def test_who_is_busy_gets_less_where_connections_count(self):
        port = self.cluster.nginx.https_port
        slow = SlowRequest(self.cluster.client, host_of("least"), port, 6)
        answered = self.asked("least", 24)
        # Not none: the first of them may be there before the slow one is.
        self.assertLess(answered[slow.response().backend], 4, "a third would be 8")

    def test_an_address_leads_to_one_backend_where_it_is_hashed(self):
        chain = self.cluster.nginx.chain
        found = [self.asked("hashed", 4, Client(chain, source=f"127.{i * 7}.{i}.{i}"))
                 for i in range(1, 16)]
        self.assertEqual([len(each) for each in found], [1] * len(found))
        self.assertGreater(len(sum(found, collections.Counter())), 1)

    def test_behind_a_front_proxy_the_address_of_the_client_is_hashed(self):
        front = Client(self.cluster.nginx.chain, source=FRONT_PROXY)
        found = [{front.get(host_of("hashed"), self.cluster.nginx.https_port,
                            headers={"X-Forwarded-For": f"{i * 7}.0.{i}.{i}"}).backend
                  for _ in range(4)} for i in range(1, 31)]
        self.assertEqual([len(each) for each in found], [1] * len(found))
        self.assertGreater(len(set.union(*found)), 1)


if __name__ == "__main__":
    unittest.main()
