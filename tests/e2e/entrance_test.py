"""Two balancers keep a name's records in Knot, or a floating address, while machines are unplugged
and stopped. Times are printed; the limits hold on virtual time, in src/service/entrance."""

import itertools
import os
import signal
import time
import unittest

from harness.case import WEB
from harness.client import Client, Response
from harness.fleet import (DEGRADED, HTTPS_PORT, PATIENCE, VISITOR, WELL, Balancer, FleetCase,
                           Visitors)
from harness.knot import Knot
from harness.pages import files_of, section_of
from harness.process import Process, run
from harness.proxy import read
from harness.size import slow
from harness.wait import wait_until

NAME = "lb.example.test"
TTL = 2
FLOATING = "10.0.0.100"


def cut_off(balancer: Balancer, address: str) -> None:
    with balancer.network.enter():
        run("nft", "add table ip cut; add chain ip cut in { type filter hook input priority 0; }; "
            f"add rule ip cut in ip saddr {address} drop")


class EntranceCase(FleetCase):
    def client(self, address: str) -> Client:
        """It trusts every balancer."""
        chains = [read(each.proxy.chain) for each in self.hosts if isinstance(each, Balancer)]
        return Client(self.write("chains.pem", "".join(chains)), address)


def visit(client: Client) -> Response:
    return client.get(WEB, HTTPS_PORT, seconds=2)


class Records(EntranceCase):
    def setUp(self) -> None:
        super().setUp()
        self.knot = self.enterContext(Knot(VISITOR, self.directory))
        self._turns = itertools.count()
        self._cached: tuple[float, list[str]] = (0, [])

    def keeper(self, name: str, *names: str) -> Balancer:
        return self.balancer(name, public_dns=self.knot.public_dns(NAME, *names, ttl=f"{TTL}s",
                                                                   address="eth0"))

    def two(self) -> tuple[Balancer, Balancer]:
        first = self.keeper("lb1")
        backend, = self.serving(first, 1)
        self.wait_records(first.address)
        second = self.keeper("lb2")
        self.wait_records(first.address, second.address)
        self.assertEqual(second.get().backend, backend.name, "it was added before it could serve")
        return first, second

    def wait_records(self, *addresses: str, name: str = NAME) -> float:
        began = time.monotonic()
        wait_until(lambda: self.knot.values(name) == set(addresses), 2 * PATIENCE,
                   f"{name} has {addresses}", every=0.2)
        return time.monotonic() - began

    def visitors(self) -> Visitors:
        """They keep the name's addresses for the TTL, and try one for each request."""
        clients = {each.address: self.client(each.address) for each in self.hosts}

        def by_name() -> Response:
            if time.monotonic() >= self._cached[0]:
                self._cached = time.monotonic() + TTL, sorted(self.knot.values(NAME))
            addresses = self._cached[1]
            return visit(clients[addresses[next(self._turns) % len(addresses)]])

        return Visitors(by_name, threads=2)

    def test_a_machine_is_unplugged_returns_restarts_and_stops(self) -> None:
        first, second = self.two()
        first.wait_status(WELL, f"{NAME}: {first.address} (lb1) answers, {second.address} (lb2) a")
        with self.visitors() as visitors:
            second.network.unplug()
            gone = self.wait_records(first.address)
            wait_until(lambda: visitors.results[-60:] == [200] * 60, PATIENCE, "all are served")
        self.assertNotEqual(visitors.failed, [])
        with self.visitors() as visitors:
            second.network.plug_in()
            back = self.wait_records(first.address, second.address)
            print(f"\nthe record was gone after {gone:.1f} s, and back after {back:.1f} s")
            self.wait_together()
            os.kill(second.node.pid, signal.SIGINT)
            self.assertEqual(second.node.wait(PATIENCE), 0)
            second.start()
            self.wait_together()
            self.assertEqual(second.node.log_lines(f"{NAME}: removed"), [])
            self.assertEqual(second.node.stop(PATIENCE), 0)
            second.network.unplug()
            done = len(visitors.results)
            wait_until(lambda: len(visitors.results) > done + 40, PATIENCE, "more visitors")
        print(f"return, restart and stop: {len(visitors.failed)} of {len(visitors.results)} failed")
        self.assertEqual(visitors.failed, [])
        self.assertEqual(first.node.stop(PATIENCE), 0)
        self.assertEqual(self.knot.values(NAME), {first.address})

    @slow
    def test_a_working_proxy_stays_without_its_daemon_and_goes_without_its_proxy(self) -> None:
        first, second = self.two()
        second.node.kill()
        first.wait_offline("lb2")
        time.sleep(15)
        self.assertEqual(self.knot.values(NAME), {first.address, second.address})
        second.start()
        self.wait_together()
        second.proxy.stop()
        self.wait_records(first.address)
        second.wait_status(DEGRADED, f"{NAME} does not point to this balancer, because its proxy")
        self.assertIn("failover-limited", second.node.codes())

    @slow
    def test_a_balancer_that_is_cut_off_from_the_backends_leaves_and_returns(self) -> None:
        first, second = self.two()
        backend, = set(self.hosts) - {first, second}
        cut_off(second, backend.address)
        with self.visitors():
            self.wait_records(first.address)
        second.wait_status(DEGRADED, "not point to this balancer, because it reaches no backend")
        with second.network.enter():
            run("nft", "delete table ip cut")
        self.wait_records(first.address, second.address)

    @slow
    def test_alone_it_follows_its_address_and_leaves_other_records(self) -> None:
        self.knot.update(f"add {NAME}. 300 A 10.0.0.99", f'add _scrimplb.{NAME}. 60 TXT "mine"')
        balancer = self.keeper("lb1", "example.test")
        self.serving(balancer, 1)
        self.wait_records(balancer.address, "10.0.0.99")
        balancer.wait_status(DEGRADED, f"{NAME} also points to 10.0.0.99", "has a TTL of 300 s")
        self.assertLessEqual({"failover-address-dead", "failover-limited"}, balancer.node.codes())
        with balancer.network.enter():
            run("ip", "addr", "add", "10.0.0.50/24", "dev", "eth0")
        balancer.settings["public-dns"]["address"] = "10.0.0.50"
        balancer.node.kill()
        balancer.start()
        self.wait_records("10.0.0.50", "10.0.0.99")
        self.wait_records("10.0.0.50", name="example.test")
        self.assertIn("mine", self.knot.values(f"_scrimplb.{NAME}", "TXT"))

    @slow
    def test_status_has_the_words_of_a_provider_that_fails(self) -> None:
        self.knot.stop()
        balancer = self.keeper("lb1")
        self.serving(balancer, 1)
        balancer.wait_status(DEGRADED, f"{NAME} cannot be updated: ", self.knot.server)
        self.assertIn("failover-update-failed", balancer.node.codes())
        self.knot.start()
        self.wait_records(balancer.address)
        balancer.wait_status(WELL)


class Floating(EntranceCase):
    def holder(self, balancers: list[Balancer]) -> Balancer:
        """The one whose proxy gets the visitors."""
        def find() -> list[Balancer]:
            holders = [each for each in balancers if self.has_address(each)]
            return holders if len(holders) == 1 and visit(self.client(FLOATING)).backend else []

        return wait_until(find, 2 * PATIENCE, "one balancer serves the address", every=0.2)[0]

    @staticmethod
    def has_address(balancer: Balancer) -> bool:
        with balancer.network.enter():
            return FLOATING in read("/proc/thread-self/net/fib_trie")

    def moved_by_command(self, name: str) -> Balancer:
        """The command does what a cloud does: it fails if the machine is unplugged, takes the
        address from its holder, and tells the network."""
        script = self.write("take", f"""set -e
            ip link show eth0 | grep -q LOWER_UP
            for other in {self.directory}/*.network; do
                nsenter --net=$other ip addr del {FLOATING}/24 dev eth0 || true
                nsenter --net=$other ip neigh flush to {FLOATING}
            done
            ip addr add {FLOATING}/24 dev eth0
            nsenter --net=/proc/{os.getpid()}/ns/net ip neigh flush to {FLOATING}""")
        made = self.balancer(name, floating_address={"address": FLOATING,
                                                     "command": ["sh", script]},
                             capabilities=("CAP_NET_ADMIN", "CAP_SYS_ADMIN", "CAP_SYS_PTRACE"))
        os.symlink(made.network.path, f"{self.directory}/{name}.network")
        return made

    @slow
    def test_the_command_runs_when_the_holder_is_gone_or_stops(self) -> None:
        first = self.moved_by_command("lb1")
        self.serving(first, 1)
        self.holder([first])
        second = self.moved_by_command("lb2")
        second.wait_status(WELL, f"floating-address: {FLOATING} (lb1) answers")
        client = self.client(FLOATING)
        with Visitors(lambda: visit(client), threads=1) as visitors:
            self.assertEqual(first.node.stop(PATIENCE), 0)
        self.assertIs(self.holder([first, second]), second)
        print(f"\na planned stop: {len(visitors.failed)} of {len(visitors.results)} failed")
        first.start()
        first.wait_status(WELL, f"floating-address: {FLOATING} (lb2) answers")
        began = time.monotonic()
        second.network.unplug()
        self.holder([first])
        print(f"the address was taken after {time.monotonic() - began:.1f} s")
        self.assertEqual(len(first.node.log_lines("has taken the floating address")), 2)

    @slow
    def test_the_address_leaves_a_balancer_that_is_cut_off_from_the_backends(self) -> None:
        first = self.moved_by_command("lb1")
        self.serving(first, 1)
        self.holder([first])
        second = self.moved_by_command("lb2")
        second.wait_status(WELL, f"floating-address: {FLOATING} (lb1) answers")
        backend, = set(self.hosts) - {first, second}
        cut_off(first, backend.address)
        client = self.client(FLOATING)
        with Visitors(lambda: visit(client), threads=1):
            wait_until(lambda: self.has_address(second), 3 * PATIENCE, "lb2 takes the address",
                       every=0.2)
        self.assertIs(self.holder([first, second]), second)

    @slow
    def test_keepalived_follows_readiness(self) -> None:
        recipe, = files_of(section_of("high-availability.md", "On a LAN: keepalived"), "text")
        balancers = [self.balancer("lb1"), self.balancer("lb2")]
        self.serving(balancers[0], 1)
        for each in balancers:
            file = self.write(f"{each.name}.conf",
                              recipe.replace("/run/scrimplb/admin.sock", each.node.admin_socket))
            with each.network.enter():
                self.addCleanup(Process(
                    ["/usr/sbin/keepalived", "-nlP", "-f", file, "-p", f"{file}.pid",
                     "-r", f"{file}.vrrp"], f"{file}.log").stop)
        holder = self.holder(balancers)
        other, = set(balancers) - {holder}
        holder.proxy.stop()
        self.holder([other])
        holder.start_proxy()
        holder.wait_status(WELL)
        self.assertIs(self.holder(balancers), other)
        began = time.monotonic()
        other.network.unplug()
        self.holder([holder])
        print(f"\nkeepalived moved the address after {time.monotonic() - began:.1f} s")


if __name__ == "__main__":
    unittest.main()
