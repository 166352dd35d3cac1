"""A balancer notices when visitors can no longer reach a site, and raises no false alarm."""

import contextlib
import ctypes
import http.client
import http.server
import json
import os
import re
import threading
import time
import unittest

from harness import socket_client
from harness.dns_server import DnsServer
from harness.fleet import DEGRADED, ENGINE, OFFICE, PATIENCE, VISITOR, WELL, Server, site
from harness.node import scrimplb
from harness.problems import wait_codes, wait_only
from harness.process import run
from harness.wait import wait_until
from planning_test import Planning

PUBLIC, CDN, STRANGER = "203.0.113.7", "203.0.113.50", "203.0.113.60"
_CLONE_NEWNS = 0x00020000


class Cdn(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        with contextlib.closing(http.client.HTTPConnection("10.0.0.1")) as origin:
            origin.request("GET", self.path, headers={"Host": self.headers["Host"]})
            response = origin.getresponse()
            self.send_response_only(response.status)
            self.end_headers()
            self.wfile.write(response.read())


class WithDns(Planning):
    """A balancer with a public address, and a DNS server for the sites."""

    @classmethod
    def setUpClass(cls):
        if ctypes.CDLL(None).unshare(_CLONE_NEWNS) != 0:
            raise unittest.SkipTest("no right to mount another resolv.conf")
        run("mount", "--make-rprivate", "/")

    def setUp(self):
        super().setUp()
        os.chmod(self.directory, 0o755)
        run("mount", "--bind", self.write("resolv.conf", f"nameserver {VISITOR}\n"),
            "/etc/resolv.conf")
        self.addCleanup(run, "umount", "/etc/resolv.conf")
        self.dns = self.enterContext(DnsServer(VISITOR, self.directory))
        self.dns.port = 53
        self.point(web=PUBLIC)
        self.lb = self.start_balancer(traffic_metrics=True)
        self.on_balancer(f"ip addr add {PUBLIC}/24 dev eth0")
        for address in (CDN, STRANGER):
            run("ip", "addr", "add", f"{address}/24", "dev", "machines")

    def point(self, **records):
        self.dns.start(*(f"host-record={name}.scrimp.test,{to}" for name, to in records.items()))

    def on_balancer(self, command):
        with self.lb.network.enter():
            run("sh", "-ec", command)

    def listen(self, address):
        server = Server("other", address, 80)
        server.start()
        self.addCleanup(server.stop)
        return server

    def status(self):
        return json.loads(self.lb.verb("status", "--format=json").stdout)

    def checks(self):
        return {each["check"]: each
                for each in socket_client.ask(self.lb.node, "/v1/checks").json["checks"]}

    def wait_check(self, name, verdict="ok", part=""):
        wait_until(lambda: (found := self.checks().get(name)) and found["verdict"] == verdict
                   and part in found["text"], PATIENCE, f"{name} is {verdict}", every=0.5)


class Reach(WithDns):
    def test_a_firewall_that_is_enabled_later(self):
        b1, = self.serving(self.lb, 1)
        self.wait_check("visitor-ports", "unknown", "not permitted")
        self.lb.node.stop()
        self.lb.node.capabilities = ["CAP_NET_ADMIN"]
        self.lb.start()
        self.wait_check("visitor-ports")
        self.on_balancer("iptables -A INPUT -i lo -j ACCEPT;"
                         "iptables -A INPUT -s 10.0.0.0/24 -j ACCEPT; iptables -P INPUT DROP")
        fix = wait_only(self.status, "firewall-blocks-port")["fix"]
        b1.wait_status(DEGRADED, "0 of 1 site up", "blocks TCP port 443")
        self.assertIn("blocks TCP port 443",
                      scrimplb("doctor", "--config-file", self.lb.node.config_path).stdout)
        self.on_balancer(re.search(r"iptables -I [^;]*", fix)[0])
        wait_codes(self.status)
        b1.wait_status(WELL)

    def test_a_provider_closes_the_port_and_no_check_counts_as_traffic(self):
        b1 = self.backend("b1", site(**({} if ENGINE == "caddy" else {"rate_limit": "1/m"})))
        self.wait_check("outside")
        run("iptables", "-A", "OUTPUT", "-d", PUBLIC, "-p", "tcp", "--dport", "443", "-j", "DROP")
        self.assertIn("b1 can no longer", wait_only(self.status, "port-unreachable")["cause"])
        run("iptables", "-F", "OUTPUT")
        wait_codes(self.status)
        row, = socket_client.ask(self.lb.node, "/v1/history").json["sites"]
        self.assertEqual((row["total"]["requests"], b1.server.requests), (0, []))
        self.assertEqual(self.lb.get().status, 200)

    def test_a_record_is_changed_and_then_deleted_while_the_node_is_stopped(self):
        self.serving(self.lb, 1)
        self.wait_check("dns")
        self.listen(STRANGER)
        self.point(web=STRANGER)
        self.assertIn(STRANGER, wait_only(self.status, "dns-record-lost", PUBLIC)["cause"])
        self.lb.node.stop()
        self.point()
        self.lb.start()
        self.lb.wait_problem("dns-record-lost", "no longer has a DNS record")
        self.point(web=PUBLIC)
        wait_codes(self.status)

    def test_six_unusual_setups_and_a_failed_resolver_raise_no_alarm(self):
        cdn = self.enterContext(http.server.ThreadingHTTPServer((CDN, 80), Cdn))
        threading.Thread(target=cdn.serve_forever, daemon=True).start()
        self.addCleanup(cdn.shutdown)
        self.listen(OFFICE)
        self.point(web=PUBLIC, cdn=PUBLIC, split=PUBLIC, router="198.51.100.1", team="10.0.0.1")
        self.serving(self.lb, 1, site("team", "team.scrimp.test", allow=[OFFICE]), *(
            site(name, f"{name}.scrimp.test") for name in ("web", "cdn", "split", "router", "lan")))
        self.wait_check("outside")
        self.point(web=PUBLIC, cdn=CDN, split=OFFICE, router="198.51.100.2", team="10.0.0.1")
        # The backend loses the Internet, and a firewall repeats the allow list.
        for rule in ((PUBLIC, "--syn"), ("10.0.0.1", "--dport", "443")):
            run("iptables", "-A", "OUTPUT", "-p", "tcp", "-d", *rule, "-j", "REJECT")
        self.wait_check("dns", "unknown", "not checked for lan.scrimp.test, router.scrimp.test, "
                        "split.scrimp.test, which")
        self.wait_check("outside", "unknown", "not checked")
        for _ in range(10):  # This outlasts the confirmation of a failure.
            self.lb.must("status")
            time.sleep(1)
        self.dns.stop()
        self.wait_check("dns", "unknown", "not checked: ")
        self.assertIn("6 of 6 sites up", self.lb.must("status"))
        self.assertEqual(self.lb.node.log_lines(" down"), [])

    def test_another_program_responds_in_place_of_the_proxy(self):
        self.serving(self.lb, 1)
        self.lb.proxy.stop()
        with self.lb.network.enter():
            other = wait_until(lambda: self.listen("0.0.0.0"), PATIENCE, "port 80 is free")
        wait_only(self.status, "proxy-replaced", f"systemctl restart {ENGINE}")
        other.stop()
        wait_only(self.status, "proxy-not-running")
        self.lb.start_proxy()
        wait_codes(self.status)


if __name__ == "__main__":
    unittest.main()
