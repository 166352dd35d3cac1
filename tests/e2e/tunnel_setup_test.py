"""docs/tunnel.md, in clusters that have a private network too. tunnel_test.py has the rest, under
systemd."""

import concurrent.futures
import json
import select
import shutil
import socket
import ssl
import struct
import threading
import unittest

from harness.application import Application
from harness.browser import DRIVER, Browser
from harness.deployment_load import CLOSED, MixedLoad
from harness.forward import Forward
from harness.homes import VPS, HomesCase
from harness.installed import InstalledMachine
from harness.pages import blocks_of, command_of, files_of, section_of
from harness.released import LATEST_RELEASE, released_program
from harness.setup_case import at_terminal
from harness.site_case import BALANCER, CONFIGURATION, DOMAIN

PHOTOS = "photos.example.com"
RESET = struct.pack("ii", 1, 0)


class TunnelCase(HomesCase):
    def add_served_home(self, vps: InstalledMachine, number: int = 1) -> InstalledMachine:
        """By the page's commands. Its LAN has the addresses of the balancer's private network."""
        _, join, serve = blocks_of("tunnel.md", "Set up the tunnel")[0]
        home = self.add_home(number, lan="10.0.0")
        self.assertIn("is up; this machine is 10.71.", at_terminal(home, join, self.invite(vps)))
        self.run_application(home, "the photos", "127.0.0.1", 2283, "photos")
        shown, = files_of(section_of("tunnel.md", "Set up the tunnel"), "text")
        self.assertIn(shown.partition(" through ")[0], self.type(home, serve))
        return home

    def address_in_tunnel(self, machine: InstalledMachine) -> str:
        status = machine.root.try_run("scrimplb", "status", "--format", "json").stdout
        return str(json.loads(status)["tunnel"]["address"])


class Short(TunnelCase):
    def test_a_running_balancer_adds_it_and_its_backends_stay_without(self) -> None:
        vps = self.set_up_balancer(BALANCER, VPS)
        near = self.set_up_backend(vps)
        self.type(near, f"scrimplb serve {DOMAIN} 8080")
        answers: list[str] = []
        done = threading.Event()

        def keep_visiting() -> None:
            while not done.wait(0.05):
                answers.append(self.curl(
                    f"curl -sSk --http1.1 --connect-to ::{VPS} https://{DOMAIN}").split("\n")[0])

        visitor = threading.Thread(target=keep_visiting)
        visitor.start()
        try:
            said = self.type(vps, blocks_of("tunnel.md", "Set up the tunnel")[0][0])
            self.assertIn(f"is up at {VPS}:51820", said)
            home = self.add_served_home(vps)
        finally:
            done.set()
            visitor.join()
        self.assertEqual(set(answers), {"answered by the shop"})

        later = self.set_up_backend(vps, "10.0.0.7")
        self.assertNotIn("tunnel", later.file(CONFIGURATION).read_text())
        self.run_application(home, "private", port=8081, name="private")
        address = self.address_in_tunnel(home)
        self.assertIn("curl: (28)", self.print_of(f"curl -m 1 http://{address}:8081/", vps))
        self.assertIn("the photos", self.visit(VPS, PHOTOS))
        self.assertRegex(self.type(vps, "scrimplb status"), rf"\({address}\): last handshake")

        self.is_refused(vps, "scrimplb revoke nobody", home.name, address)
        self.is_refused(home, f"scrimplb revoke {vps.name}", "must be run on a balancer")
        revoke = command_of("tunnel.md", "scrimplb revoke").replace("NODE", home.name)
        self.assertIn("is revoked", self.type(vps, revoke))
        self.assertNotIn("the photos", self.visit(VPS, PHOTOS))
        self.assertEqual(self.type(vps, "wg show scrimplb0 peers"), "")

    def test_setup_waits_while_an_outgoing_connection_holds_the_port(self) -> None:
        vps = self.set_up_balancer(VPS)
        with vps.network.enter():
            server = self.enterContext(socket.create_server(("127.0.0.1", 0)))
            held = socket.create_connection(server.getsockname(), source_address=("", 51820))
        self.enterContext(held).setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, RESET)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            setup = pool.submit(self.type, vps, "scrimplb setup balancer --tunnel")
            self.wait_for("[port-in-use]", lambda: vps.try_run("scrimplb status").stdout)
            held.close()
            self.assertIn(f"is up at {VPS}:51820", setup.result())
        self.add_served_home(vps)
        self.assertIn("the photos", self.visit(VPS, PHOTOS))

    def test_a_dry_run_and_a_failed_installation_leave_no_peer(self) -> None:
        vps = self.set_up_balancer(VPS, flags="--tunnel")
        home = self.add_home(1)
        join = f"scrimplb setup backend {self.invite(vps)}"
        self.type(home, "mv /usr/bin/wg /srv/wg; ln -s /bin/false /usr/local/bin/apt-get")
        # The package has started the node, which saves its state a moment later.
        self.wait_for("members.json", lambda: " ".join(home.root.changes()))
        untouched = home.root.changes()
        preview = self.type(home, f"{join} --dry-run")
        self.assertRegex(preview, "would install +wireguard-tools")
        self.assertRegex(preview, r'\+ +"tunnel"')
        self.is_refused(home, join, "install these packages")
        self.assertEqual(home.root.changes(), untouched)

        self.type(home, "mv /srv/wg /usr/bin/wg")
        self.type(home, join)
        self.assertEqual(self.type(vps, "wg show scrimplb0 peers"),
                         self.type(home, "wg show scrimplb0 public-key"))
        self.assertRegex(self.type(home, f"{join} --dry-run"), f"unchanged +{CONFIGURATION}")


class Long(TunnelCase):
    def test_balancers_near_and_far_share_the_homes(self) -> None:
        vps = self.set_up_balancer(BALANCER, VPS)
        self.run_application(vps)
        self.type(vps, f"scrimplb serve {DOMAIN} 8080")
        near = self.add_machine("10.0.0.7", "203.0.113.7", with_nginx=True)
        join = command_of("operations.md", "scrimplb setup balancer --join")
        self.type(near, f"{join} {self.invite(vps)}")
        self.type(vps, "scrimplb setup balancer --tunnel")
        home = self.add_home(1)
        self.type(home, f"scrimplb setup backend {self.invite(vps)}")
        self.wait_for(f"balancer {near.name} is not in the tunnel",
                      lambda: vps.root.try_run("scrimplb", "status").stdout)
        self.type(near, "scrimplb setup balancer --tunnel")
        far = self.add_machine("203.0.113.8", with_nginx=True)
        self.type(far, "nft 'add table ip mine; add chain ip mine in "
                       "{ type filter hook input priority 0; }; "
                       f"add rule ip mine in ip saddr != {{ {VPS}, 203.0.113.7 }} udp dport 51820 "
                       "drop'")
        said = self.type(far, f"{join} {self.invite(near)} --timeout 15s", 3)
        self.assertIn("UDP port 51820 to 203.0.113.8", said)
        self.type(far, "nft delete table ip mine")
        self.type(far, f"{join} {self.invite(near)}")
        self.run_application(home, "the photos", "127.0.0.1", 2283, "photos")
        self.type(home, f"scrimplb serve {PHOTOS} 2283")
        for address in (VPS, "203.0.113.7", "203.0.113.8"):
            self.assertIn("the photos", self.visit(address, PHOTOS))
            self.wait_for("the shop", lambda: self.visit(address))
        self.assertIn("10.0.0.7:9999", self.type(home, "scrimplb members"))
        ask = f"curl -m 1 http://{self.address_in_tunnel(vps)}:8080/"
        self.assertIn("curl: (28)", self.print_of(ask, home))

        self.type(home, f"scrimplb deploy {PHOTOS} -- systemctl restart photos")

        # Its proxy goes on without the guard, so the command must not succeed.
        far.systemctl("kill", "scrimplb")
        self.wait_for("offline", lambda: home.root.try_run("scrimplb", "status").stdout)
        guard = f"scrimplb set {PHOTOS} allow 192.0.2.0/24"
        self.assertIn(far.name, self.type(home, f"{guard} --timeout 15s", 1))
        self.assertIn("is revoked", self.type(vps, f"scrimplb revoke {far.name}"))
        self.wait_for("2 peers", lambda: self.type(
            home, "echo $(wg show scrimplb0 peers | wc -l) peers"))
        self.type(home, guard)

    def test_a_device_at_home_keeps_its_port_and_ipv6_is_refused(self) -> None:
        vps = self.set_up_balancer(VPS, flags="--tunnel")
        home = self.add_served_home(vps)
        with self.machines[f"router of {home.name}"].network.enter():
            self.addCleanup(Application("the router", "10.0.0.1", self.folder, 5000).stop)
        home.network.run("sysctl", "net.ipv4.ip_forward=0")
        serve = "scrimplb serve nas.example.com 10.0.0.1:5000"
        self.type(home, f"{serve} --timeout 5s", 1)
        self.wait_for("net.ipv4.ip_forward=1",
                      lambda: home.root.try_run("scrimplb", "status").stdout)
        self.type(home, command_of("tunnel.md", "sysctl "))
        self.type(home, serve)
        self.assertIn("the router", self.visit(VPS, "nas.example.com"))

        self.run_application(home, "by IPv6", "::1", 3000, "six")
        self.assertIn("listen on 127.0.0.1",
                      self.type(home, "scrimplb serve six.example.com 3000 --timeout 5s", 1))
        self.type(home, "scrimplb unserve six.example.com")

        ports = self.type(home, "nft list map ip scrimplb targets")
        home.systemctl("kill", "scrimplb")
        home.systemctl("restart", "scrimplb-tunnel")
        home.systemctl("start", "scrimplb")
        self.wait_for("the router", lambda: self.visit(VPS, "nas.example.com"))
        self.assertEqual(self.type(home, "nft list map ip scrimplb targets"), ports)

    def test_requests_wait_while_a_home_restarts_its_application(self) -> None:
        vps = self.set_up_balancer(VPS, flags="--tunnel")
        home = self.add_served_home(vps)
        restart = "systemctl stop photos; sleep 2; systemctl start photos"
        with MixedLoad(lambda: self.connect(vps), PHOTOS) as load:
            self.assertIn("new requests wait",
                          self.type(home, f"scrimplb deploy {PHOTOS} -- sh -c '{restart}'"))
        self.assertEqual([cause for cause in load.failed
                          if "kept" not in cause or "status" in cause], [])

    @staticmethod
    def connect(vps: InstalledMachine) -> socket.socket:
        context = ssl.create_default_context()
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        with vps.network.enter():
            connection = socket.create_connection((VPS, 443), timeout=30)
        return context.wrap_socket(connection, server_hostname=PHOTOS)

    def test_a_switch_of_ports_loses_no_request(self) -> None:
        vps = self.set_up_balancer(VPS, flags="--tunnel")
        home = self.add_served_home(vps)
        self.run_application(home, "the new photos", "127.0.0.1", 2284, "green")
        with MixedLoad(lambda: self.connect(vps), PHOTOS) as load:
            self.assertIn("you can stop the old version",
                          self.type(home, f"scrimplb set {PHOTOS} port 2284"))
            home.systemctl("stop", "photos")
        self.assertEqual([cause for cause in load.failed
                          if not cause.endswith(f"kept connection: {CLOSED}")], [])
        self.assertIn("the new photos", self.visit(VPS, PHOTOS))
        self.assertIn("127.0.0.1 . 2283", self.type(home, "nft list map ip scrimplb targets"))
        self.type(home, f"scrimplb unserve {PHOTOS}")
        self.wait_for("False", lambda: str(
            "127.0.0.1" in self.type(home, "nft list map ip scrimplb targets")))

    def test_large_datagrams_reach_only_a_served_port(self) -> None:
        vps = self.set_up_balancer(VPS, flags="--tunnel")
        home = self.add_served_home(vps)
        with home.network.enter():
            served = self.enterContext(socket.socket(type=socket.SOCK_DGRAM))
            private = self.enterContext(socket.socket(type=socket.SOCK_DGRAM))
        with vps.network.enter():
            client = self.enterContext(socket.socket(type=socket.SOCK_DGRAM))
        served.bind(("127.0.0.1", 5300))
        private.bind(("0.0.0.0", 5301))
        home.file("/etc/scrimplb/applications.d/echo.json").write_text(json.dumps({
            "domains": ["echo.example.com"], "protocol": "udp", "listen-port": 5300,
            "application-host": "127.0.0.1", "application-port": 5300}))
        self.wait_for("61001 : 127.0.0.1 . 5300",
                      lambda: home.root.run("nft", "list map ip scrimplb targets"))
        address, datagram = self.address_in_tunnel(home), b"x" * 4000
        client.sendto(datagram, (address, 5301))
        client.sendto(datagram, (address, 61001))
        served.settimeout(60)
        client.settimeout(60)
        served.sendto(*served.recvfrom(len(datagram)))
        self.assertEqual(client.recvfrom(len(datagram)), (datagram, (address, 61001)))
        self.assertEqual(select.select([private], [], [], 0)[0], [])

    @unittest.skipIf(DRIVER is None, "chromium-driver is not installed")
    def test_the_dashboard_shows_the_tunnel_of_a_home_that_is_off(self) -> None:
        vps = self.set_up_balancer(VPS, flags="--tunnel")
        home = self.add_served_home(vps)
        browser = self.enterContext(Browser())
        forward = self.enterContext(Forward(str(vps.file("/run/scrimplb/admin.sock"))))
        browser.open(forward.url)
        browser.wait_text("connected", "#members")
        self.type(home, "ip link set eth0 down")
        browser.wait_text("silent", "#members", 120)
        browser.wait_text("machine-offline", ".problems", 120)
        self.assertEqual(len(browser.find_all(".problems li:not(.note)")), 1)
        self.assertIn(PHOTOS, browser.text(".problems"))

    def test_haproxy_and_caddy_reach_a_home(self) -> None:
        installs = command_of("haproxy.md", "apt install"), command_of("caddy.md", "apt install")
        for number, install in enumerate(installs, 1):
            vps = self.add_bare_machine(f"203.0.113.{number}")
            self.apt_install(vps, install)
            vps.root.run("systemd-tmpfiles", "--create")  # As at a boot.
            self.type(vps, "scrimplb setup balancer --tunnel")
            self.add_served_home(vps, number)
            self.assertIn("the photos", self.visit(vps.address, PHOTOS))

    def test_a_home_follows_a_balancer_to_a_new_address(self) -> None:
        vps = self.set_up_balancer(VPS, flags="--tunnel")
        home = self.add_served_home(vps)
        moved = "203.0.113.9"
        self.type(vps, f"ip address del {VPS}/24 dev eth0; ip address add {moved}/24 dev eth0")
        output = vps.root.try_run("scrimplb", "setup", "balancer", "--timeout", "15s").stdout
        self.assertIn(f"--tunnel-endpoint {moved}", output)
        # The second run changes nothing, so it cannot tell the backend from one that is offline.
        for flags, status in ((f"--tunnel-endpoint {moved}", 3), ("", 0)):
            output = self.type(vps, f"scrimplb setup balancer {flags} --timeout 15s", status)
            self.assertRegex(output, f"{home.name}.*run `scrimplb setup backend` there")
        self.type(home, f"scrimplb setup backend {self.invite(vps)}")
        self.wait_for("the photos", lambda: self.visit(moved, PHOTOS))

    def test_an_offline_backend_does_not_fail_the_setup_of_its_balancer(self) -> None:
        vps = self.set_up_balancer(VPS, flags="--tunnel")
        home = self.add_served_home(vps)
        home.systemctl("stop", "scrimplb")
        self.type(home, "ip link set eth0 down")
        self.type(vps, "ip link delete scrimplb0")  # As after a reboot, no handshake is known.
        vps.systemctl("restart", "scrimplb-tunnel")
        output = self.type(vps, "scrimplb setup balancer --email me@example.com")
        self.assertIn(f"{home.name}, which may be switched off", output)

    def test_a_revoked_backend_joins_again_with_a_new_key(self) -> None:
        vps = self.set_up_balancer(VPS, flags="--tunnel")
        home = self.add_served_home(vps)
        before = self.address_in_tunnel(home)
        self.type(vps, f"scrimplb revoke {home.name}")
        self.type(home, f"scrimplb setup backend --force {self.invite(vps)}")
        self.assertNotEqual(self.address_in_tunnel(home), before)
        self.wait_for("the photos", lambda: self.visit(VPS, PHOTOS))

    def test_a_home_connects_by_ipv6(self) -> None:
        vps = self.add_machine(VPS, with_nginx=True)
        home = self.add_machine("192.168.1.11")
        for number, machine in enumerate((vps, home), 1):
            self.type(machine, f"ip address add 2001:db8::{number}/64 dev eth0 nodad")
        self.type(vps, "scrimplb setup balancer --tunnel-endpoint 2001:db8::1")
        self.type(home, f"scrimplb setup backend {self.invite(vps)}")
        self.run_application(home, "the photos", "127.0.0.1", 2283, "photos")
        self.type(home, f"scrimplb serve {PHOTOS} 2283")
        self.assertIn("the photos", self.visit(VPS, PHOTOS))

    def test_a_backend_of_the_last_release_joins_beside_a_home(self) -> None:
        vps = self.set_up_balancer(BALANCER, VPS, flags="--tunnel")
        self.add_served_home(vps)
        old = self.add_bare_machine("10.0.0.6", packages=("scrimplb",))
        shutil.copy(released_program(LATEST_RELEASE), old.file("/usr/bin/scrimplb"))
        self.run_application(old)
        self.type(old, f"scrimplb setup backend {self.invite(vps)}")
        self.type(old, f"scrimplb serve {DOMAIN} 8080")
        self.assertIn("the shop", self.visit(VPS))
        self.assertIn("the photos", self.visit(VPS, PHOTOS))

    def test_setup_proposes_it_and_refuses_what_cannot_work(self) -> None:
        cloud = self.set_up_balancer(BALANCER)
        home = self.add_home(1, lan="10.0.0")
        self.is_refused(home, f"scrimplb setup backend {self.invite(cloud)}",
                        "scrimplb setup balancer --tunnel")
        near = self.set_up_backend(cloud)
        force = command_of("operations.md", "scrimplb setup backend --tunnel")
        self.is_refused(near, force, "no balancer has offered a tunnel")
        self.is_refused(cloud, "scrimplb setup balancer --tunnel", "--tunnel-endpoint")
        self.is_refused(cloud, "scrimplb setup balancer --tunnel-endpoint vps", "IP address")
        self.type(cloud, f"scrimplb setup balancer --tunnel-endpoint {BALANCER}:4000")
        self.assertIn("unchanged", self.type(cloud, "scrimplb setup balancer --tunnel"))
        self.is_refused(cloud, "scrimplb set tunnel.network 10.9.0.0/16", "scrimplb setup")
        self.type(cloud, command_of("troubleshooting.md", "scrimplb set tunnel.mtu"))
        self.wait_for("mtu 1180", lambda: self.type(cloud, "ip link show scrimplb0"))

        self.type(near, f"scrimplb serve {DOMAIN} 8080")
        near.file("/var/lib/scrimplb/tunnel.json").write_text("{cut off")
        self.type(near, force)
        self.assertEqual(near.file("/var/lib/scrimplb/tunnel.json.damaged").read_text(),
                         "{cut off")
        self.wait_for(f"{self.address_in_tunnel(near)}:8080",
                      lambda: cloud.root.run("scrimplb", "routes", "--format", "json"))
        self.wait_for(f"{near.name} through the tunnel",
                      lambda: cloud.root.run("scrimplb", "explain", DOMAIN))
        self.wait_for("the shop", self.visit)
        self.type(near, "scrimplb setup backend --address eth0")
        self.wait_for("10.0.0.6:8080", lambda: cloud.root.run("scrimplb", "explain", DOMAIN))
        self.wait_for("does not exist", lambda: near.root.run("ip", "link", "show", "scrimplb0"))
        self.assertIn("is still a cluster member at 10.0.0.6",
                      self.type(cloud, f"scrimplb revoke {near.name}"))


if __name__ == "__main__":
    unittest.main()
