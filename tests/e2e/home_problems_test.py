"""Stages the problems of a VPS with a home server behind the tunnel, with the packages installed.

Each test checks that the root cause is the only problem on each machine, applies the fix that the
machine prints, and waits until the problem is gone.
"""

import json
import re
import socket
import unittest
from collections.abc import Callable
from functools import partial

from harness.application import Application
from harness.fleet import DEGRADED, FAILED, Json
from harness.homes import VPS
from harness.https_case import SERVE, HttpsCase
from harness.installed import InstalledMachine
from harness.problems import wait_codes, wait_only
from harness.site_case import BALANCER
from harness.wait import wait_until
from tunnel_setup_test import PHOTOS, TunnelCase

SECONDS = 120

INTERNALS = re.compile(r"10\.71\.\d+\.\d+:\d+|port 9999|\b[0-9a-f]{16}")
"""A forwarded port in the tunnel, the gossip port, or the hash of a configuration."""


def status_of(machine: InstalledMachine) -> Callable[[], Json]:
    return lambda: json.loads(machine.root.try_run("scrimplb", "status", "--format", "json").stdout)


def status_without_dns(machine: InstalledMachine) -> Callable[[], Json]:
    """Leaves out the missing DNS records: the tests of the tunnel have no name server."""
    def status() -> Json:
        problems = status_of(machine)()["problems"]
        return {"problems": [each for each in problems if each["code"] != "dns-record-wrong"]}
    return status


class Homes(TunnelCase):
    def setUp(self) -> None:
        super().setUp()
        self.vps = self.set_up_balancer(VPS, flags="--tunnel")
        self.home = self.add_served_home(self.vps)
        self.router = self.machines[f"router of {self.home.name}"]

    def wait_well(self) -> None:
        for machine in (self.vps, self.home):
            wait_codes(status_without_dns(machine), seconds=SECONDS)
        self.wait_for("the photos", partial(self.visit, VPS, PHOTOS))

    def wait_problem(self, machine: InstalledMachine, code: str, fix: str = "") -> Json:
        """Also checks that internals appear only in the details that `status` prints last."""
        problem = wait_only(status_without_dns(machine), code, fix, SECONDS)
        for verb in ("status", f"explain {PHOTOS}"):
            output = self.type(machine, f"scrimplb {verb} || true")
            self.assertNotRegex(output.partition("\nnode ")[0], INTERNALS)
        return problem

    def test_the_line_of_the_home_is_down(self) -> None:
        """To the balancer, this looks the same as a home server without power."""
        self.type(self.home, "scrimplb serve wiki.example.com 2283")
        self.router.network.run("ip", "link", "set", "eth0", "down")
        self.wait_problem(self.home, "no-balancer", "internet connection")
        self.assertIn("0 of 2 sites up", self.type(self.home, "scrimplb status", DEGRADED))
        offline = self.wait_problem(self.vps, "machine-offline", "switched on")
        self.assertEqual(offline["subject"], self.home.name)
        self.router.network.run("ip", "link", "set", "eth0", "up")
        self.wait_well()

    def test_the_home_is_shut_down(self) -> None:
        self.home.systemctl("stop", "scrimplb", "scrimplb-tunnel")
        self.wait_problem(self.vps, "machine-left", "`systemctl start scrimplb`")
        self.wait_for("it is silent", lambda: self.type(self.vps, "scrimplb status", DEGRADED))
        self.assertNotIn("firewall", self.type(self.vps, "scrimplb status", DEGRADED))
        self.home.systemctl("start", "scrimplb-tunnel", "scrimplb")
        self.wait_well()

    def test_the_tunnel_service_is_stopped(self) -> None:
        for machine in (self.home, self.vps):
            machine.systemctl("stop", "scrimplb-tunnel")
            self.wait_problem(machine, "tunnel-down", "`systemctl start scrimplb-tunnel`")
            machine.systemctl("start", "scrimplb-tunnel")
            self.wait_well()

    def test_the_port_of_the_tunnel_is_blocked(self) -> None:
        self.vps.root.run("nft", "table ip test { chain input { type filter hook input priority 0; "
                                 "udp dport 51820 drop; }; }")
        self.wait_problem(self.home, "no-balancer", f"UDP port 51820 to {VPS}")
        self.vps.root.run("nft", "delete table ip test")
        self.wait_well()

    def test_a_device_in_the_lan_without_ip_forwarding(self) -> None:
        with self.router.network.enter():
            self.addCleanup(Application("the router", "10.0.0.1", self.folder, 5000).stop)
        self.home.network.run("sysctl", "net.ipv4.ip_forward=0")
        output = self.type(self.home, "scrimplb serve nas.example.com 10.0.0.1:5000", FAILED)
        self.assertIn("IP forwarding is off", output)
        self.assertNotIn("firewall", output)
        self.wait_problem(self.home, "ip-forwarding-off", "net.ipv4.ip_forward=1")
        self.home.network.run("sysctl", "net.ipv4.ip_forward=1")
        self.wait_well()

    def test_a_udp_port_is_in_use_on_the_balancer(self) -> None:
        with self.vps.network.enter():
            self.enterContext(socket.socket(type=socket.SOCK_DGRAM)).bind(("0.0.0.0", 5353))
        output = self.type(self.home, "scrimplb serve udp://dns.example.com:5353 5354", FAILED)
        self.assertIn(f"UDP port 5353 is already in use on {self.vps.name}", output)
        self.assertNotRegex(output, INTERNALS)
        for machine in (self.vps, self.home):
            self.wait_problem(machine, "port-in-use", "another port")
        self.type(self.home, "scrimplb unserve dns.example.com")
        self.wait_well()

    def add_second_balancer(self) -> InstalledMachine:
        far = self.add_machine("203.0.113.7", with_nginx=True)
        self.type(far, f"scrimplb setup balancer --join {self.invite(self.vps)}")
        self.wait_for("the photos", partial(self.visit, far.address, PHOTOS))
        self.wait_well()
        return far

    def test_one_of_two_balancers_is_blocked_in_one_direction(self) -> None:
        far = self.add_second_balancer()
        home = status_of(self.home)()["tunnel"]["address"]
        far.root.run("nft", "table ip test { chain input { type filter hook input priority 0; "
                            f"ip saddr {home} icmp type echo-request counter; }}; }}")
        # Before the first echo reply, only an overdue handshake would reveal the block.
        list_rules = partial(far.root.try_run, "nft", "list table ip test")
        wait_until(lambda: re.search("packets [1-9]", list_rules().stdout), SECONDS, "an echo")
        far.root.run("nft", "add rule ip test input ip saddr 203.0.113.101 drop")
        self.wait_problem(self.home, "tunnel-silent", "UDP port 51820 to 203.0.113.7")
        far.root.run("nft", "delete table ip test")
        self.wait_well()

    def test_the_route_to_one_of_two_balancers_is_lost(self) -> None:
        far = self.add_second_balancer()
        far.root.run("nft", "table ip test { chain input { type filter hook input priority 0; "
                            "ip saddr 203.0.113.101 drop; }; "
                            "chain output { type filter hook output priority 0; "
                            "ip daddr 203.0.113.101 drop; }; }")
        self.wait_problem(self.home, "tunnel-silent", "UDP port 51820 to 203.0.113.7")
        far.root.run("nft", "delete table ip test")
        self.wait_well()

    def test_a_home_that_has_lost_the_state_of_its_tunnel(self) -> None:
        self.home.systemctl("stop", "scrimplb")
        self.home.file("/var/lib/scrimplb/tunnel.json").unlink()
        self.home.systemctl("start", "scrimplb")
        self.wait_problem(self.home, "tunnel-not-joined", "`scrimplb setup backend`")
        self.type(self.home, f"scrimplb setup backend {self.invite(self.vps)}")
        self.wait_well()


class PrivateNetwork(TunnelCase):
    def test_a_balancer_outside_the_tunnel(self) -> None:
        vps = self.set_up_balancer(BALANCER, VPS)
        self.run_application(vps)
        self.type(vps, "scrimplb serve shop.example.com 8080")
        near = self.add_machine("10.0.0.7", "203.0.113.7", with_nginx=True)
        self.type(near, f"scrimplb setup balancer --join {self.invite(vps)}")
        self.type(vps, "scrimplb setup balancer --tunnel")
        home = self.add_home(1)
        self.type(home, f"scrimplb setup backend {self.invite(vps)}")
        wait_only(status_without_dns(vps), "balancer-outside-tunnel",
                  f"`scrimplb setup balancer --tunnel` on {near.name}", SECONDS)
        self.type(near, "scrimplb setup balancer --tunnel")
        wait_codes(status_without_dns(vps), seconds=SECONDS)


class Certificates(HttpsCase):
    def test_the_steps_of_an_order(self) -> None:
        balancer = self.add_https_balancer()
        status = status_of(balancer)
        self.front.may_validate.clear()
        self.type(balancer, SERVE)
        wait_only(status, "dns-record-wrong", "DNS record", SECONDS)
        self.point(BALANCER)
        wait_only(status, "certificate-pending", seconds=SECONDS)
        self.front.may_validate.set()
        wait_codes(status, seconds=SECONDS)

        self.front.is_limited = True
        self.type(balancer, "scrimplb serve blog.scrimp.test 8080", DEGRADED)
        failure = wait_only(status, "certificate-order-failed", seconds=SECONDS)
        self.assertIn("rateLimited", failure["cause"])


if __name__ == "__main__":
    unittest.main()
