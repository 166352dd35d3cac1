"""A balancer's memory levels off when more machines and domains come and go than it remembers.
Every machine has a new name, address and application. Half of them leave, and the others fail."""

import contextlib
import unittest

from harness import gossip, socket_client
from harness.node import application
from harness.swarm import Swarm
from harness.wait import wait_until

BATCH = 100


class MemoryChurn(unittest.TestCase):
    def setUp(self) -> None:
        swarm = self.enterContext(Swarm(1, 0, **{
            "gossip-config": {"gossip-to-the-dead-time": "1s"}}))
        self.node, = swarm.balancers
        swarm.start()
        self.wait_for_upstreams(0)

    def wait_for_upstreams(self, count: int) -> None:
        def upstreams() -> int:
            routes = socket_client.ask(self.node, "/v1/routes").json["routes"]
            return sum(each["in_rotation"] for route in routes for each in route["upstreams"])
        wait_until(lambda: upstreams() == count, 120, f"{count} upstreams are routed", every=0.1)

    def replace_machines(self, first: int, new_domains: int) -> None:
        balancer = (self.node.address, self.node.port)
        with contextlib.ExitStack() as stack:
            peers = []
            for number in range(first, first + BATCH):
                peer = gossip.Peer(f"spot-instance-{number:06}",
                                   f"127.200.{number // 250}.{number % 250 + 1}")
                peers.append(stack.enter_context(peer))
                domains = [f"d{each}.preview{number:06}.test" for each in range(new_domains)]
                site = application(f"preview{number:06}" if domains else "shop", 443, 8080, domains)
                peer.announce(gossip.backend_metadata(site), balancer)
            self.wait_for_upstreams(BATCH)
            for number, peer in enumerate(peers):
                peer.send(gossip.message(gossip.DEAD, Node=peer.name, Incarnation=1,
                                         From=peer.name if number % 2 else "witness"), balancer)
        self.wait_for_upstreams(0)

    def churn(self, first: int, last: int, new_domains: int) -> tuple[int, int]:
        """Returns the lowest private memory during these machines and the peak so far, in kB. The
        lowest value excludes temporary memory, such as that for writing the state files."""
        samples = []
        for number in range(first, last, BATCH):
            self.replace_machines(number, new_domains)
            samples.append(self.node.private_kb())
        peak = self.node.memory_kb()[1]
        print(f"\n    up to {last:,} machines: {min(samples):,} to {max(samples):,} kB private, "
              f"peak {peak:,} kB resident", end=" ", flush=True)
        return min(samples), peak

    def test_with_new_machines(self) -> None:
        # A node remembers 4,096 machines that have left, and as many that have failed.
        lowest = [self.churn(first, first + 3000, 0)[0] for first in range(0, 21_000, 3000)]
        self.assertLess(lowest[-1], lowest[3] * 1.15)

    def test_with_new_domains(self) -> None:
        # The first 1,000 machines reach the limit of 20,000 sites.
        _, before = self.churn(0, 1500, 20)
        _, after = self.churn(1500, 3000, 20)
        self.assertLess(after, before * 1.1)
        self.assertLess(after, 128 * 1024, "the packaged unit's MemoryMax")


if __name__ == "__main__":
    unittest.main()
