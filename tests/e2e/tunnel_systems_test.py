"""The tunnel on systems that differ from Debian: a confined `wg`, an `nft` with a prompt, restarts
of the helper, Docker's nftables backend, and a balancer that is known by a DNS name."""

import json
import threading
import unittest
from functools import partial

from harness.application import Application
from harness.homes import VPS
from harness.installed import InstalledMachine
from harness.machines.network import Network
from harness.pages import command_of
from tunnel_setup_test import PHOTOS, TunnelCase

NAME = "vps.example.com"
MOVED = "203.0.113.9"
STATE = "/var/lib/scrimplb/tunnel.json"

CONFINED_WG = """#!/bin/sh
for word; do
    case $word in /etc/wireguard/*) continue;; esac
    if [ -f "$word" ]; then echo "fopen: Permission denied" >&2; exit 1; fi
done
exec /usr/bin/wg "$@"
"""
"""Like AppArmor's profile on Ubuntu 25.04, it reads pipes but no file outside /etc/wireguard."""

PROMPTING_NFT = """#!/bin/bash
[ "$1" = --interactive ] || exec /usr/sbin/nft "$@"
exec /usr/sbin/nft "$@" > >(while IFS= read -r line; do
    /usr/bin/printf '%s\\nnft> ' "$line"
done) 2>&1
"""
"""Like an nft that is built with readline, it ends each response with a prompt."""

DOCKER_TABLE = """table ip docker-bridges {
    chain filter-forward-in__docker0 {
        ct state established,related counter accept
        iifname "docker0" counter accept comment "ICC"
        counter drop comment "UNPUBLISHED PORT DROP"
    }
    chain filter-forward-out__docker0 {
        ct state established,related counter accept
        counter accept comment "OUTGOING"
    }
    map filter-forward-in-jumps {
        type ifname : verdict
        elements = { "docker0" : jump filter-forward-in__docker0 }
    }
    map filter-forward-out-jumps {
        type ifname : verdict
        elements = { "docker0" : jump filter-forward-out__docker0 }
    }
    chain filter-FORWARD {
        type filter hook forward priority filter; policy accept;
        oifname vmap @filter-forward-in-jumps
        iifname vmap @filter-forward-out-jumps
    }
    chain raw-PREROUTING {
        type filter hook prerouting priority raw; policy accept;
        ip daddr 172.17.0.2 iifname != "docker0" counter drop comment "DROP DIRECT ACCESS"
    }
}
"""
"""The filter chains of Docker 29, as integration/network/bridge/nftablesdoc in the repository
moby/moby lists them."""


def add_program(machine: InstalledMachine, name: str, script: str) -> None:
    path = machine.file(f"/usr/local/bin/{name}")
    path.write_text(script)
    path.chmod(0o755)


def set_dns(address: str, *machines: InstalledMachine) -> None:
    """An empty address makes the lookup fail. No name server is asked."""
    for machine in machines:
        machine.file("/etc/nsswitch.conf").write_text(
            "passwd: files\ngroup: files\nhosts: files\n")
        record = f"{address} {NAME}\n" if address else ""
        machine.file("/etc/hosts").write_text(f"127.0.0.1 localhost\n{record}")


class Short(TunnelCase):
    def test_the_helper_starts_with_other_tools_and_resumes_after_a_restart(self) -> None:
        vps = self.add_machine(VPS, with_nginx=True)
        add_program(vps, "wg", CONFINED_WG)
        add_program(vps, "nft", PROMPTING_NFT)
        self.type(vps, "scrimplb setup balancer --tunnel")
        home = self.add_served_home(vps)
        photos = partial(self.visit, VPS, PHOTOS)

        # Without its node, only the previous helper can tell the new one its peers and ports.
        home.systemctl("kill", "scrimplb")
        home.systemctl("restart", "scrimplb-tunnel")
        self.assertIn("127.0.0.1 . 2283", self.type(home, "nft list map ip scrimplb targets"))
        home.systemctl("start", "scrimplb")
        self.wait_for("the photos", photos)

        # A backend starts a handshake only after 15 s. Here the balancer must do without it.
        vps.root.run("nft", "table ip test { chain input { type filter hook input priority 0; "
                            "udp dport 51820 @th,64,8 1 drop; }; }")
        vps.systemctl("restart", "scrimplb-tunnel")
        self.wait_for("the photos", photos)
        self.assertFalse(vps.file("/run/scrimplb-tunnel.json").exists())


class Long(TunnelCase):
    def set_up_named_balancer(self) -> InstalledMachine:
        vps = self.add_machine(VPS, with_nginx=True)
        command = command_of("tunnel.md", "scrimplb setup balancer --tunnel-endpoint vps.example")
        set_dns("", vps)
        self.is_refused(vps, command, f"cannot resolve {NAME}")
        set_dns(VPS, vps)
        self.assertIn(f"is up at {VPS}:51820", self.type(vps, command))
        return vps

    def wait_endpoint(self, home: InstalledMachine, address: str) -> None:
        self.wait_for(f"{address}:51820", lambda: home.root.run("wg", "show", "scrimplb0",
                                                                "endpoints"))

    def test_homes_follow_a_dns_name_to_a_new_address(self) -> None:
        vps = self.set_up_named_balancer()
        home = self.add_home(1)
        set_dns("", home)
        self.type(home, f"scrimplb setup backend {self.invite(vps)}")
        self.run_application(home, "the photos", "127.0.0.1", 2283, "photos")
        self.type(home, f"scrimplb serve {PHOTOS} 2283")
        invitation = self.invite(vps)

        wrong = self.add_bare_machine("203.0.113.66")
        set_dns(wrong.address, home)
        self.type(vps, f"ip address del {VPS}/24 dev eth0; ip address add {MOVED}/24 dev eth0")
        self.wait_endpoint(home, wrong.address)
        self.assertNotIn(wrong.address, home.file(STATE).read_text())
        set_dns(MOVED, home)
        self.wait_for("the photos", partial(self.visit, MOVED, PHOTOS))
        self.wait_for(MOVED, home.file(STATE).read_text)
        self.assertEqual(json.loads(home.file(STATE).read_text())["version"], 1)

        set_dns("", home)
        home.systemctl("stop", "scrimplb", "scrimplb-tunnel")
        home.file("/run/scrimplb-tunnel.json").unlink()  # A reboot empties /run.
        home.systemctl("start", "scrimplb-tunnel", "scrimplb")
        self.wait_endpoint(home, MOVED)
        self.wait_for("the photos", partial(self.visit, MOVED, PHOTOS))

        # This invitation was made before the move.
        late = self.add_home(2)
        set_dns(MOVED, late, vps)
        self.type(late, f"scrimplb setup backend {invitation}")
        self.wait_endpoint(late, MOVED)
        self.assertIn(f"is up at {MOVED}:51820", self.type(vps, "scrimplb setup balancer"))
        self.type(vps, f"scrimplb setup balancer --tunnel-endpoint {MOVED}")
        self.assertNotIn(NAME, vps.file("/etc/scrimplb/scrimp.json").read_text())

    def test_a_restart_of_either_helper_returns_no_503(self) -> None:
        vps = self.set_up_balancer(VPS, flags="--tunnel")
        home = self.add_served_home(vps)
        statuses: list[str] = []
        done = threading.Event()

        def keep_visiting() -> None:
            while not done.wait(0.05):
                statuses.append(self.curl("curl -sk -o /dev/null -w %{http_code} "
                                          f"--connect-to ::{VPS} https://{PHOTOS}"))

        visitor = threading.Thread(target=keep_visiting)
        visitor.start()
        try:
            for machine in (home, vps, home, vps):
                machine.systemctl("restart", "scrimplb-tunnel")
                count = len(statuses)
                self.wait_for("True", lambda: str(statuses[count:].count("200") > 30))
        finally:
            done.set()
            visitor.join()
        self.assertNotIn("503", statuses)

    def add_container(self, home: InstalledMachine) -> None:
        """A network namespace at 172.17.0.2 behind `docker0`, with an application on port 80."""
        container = Network.create()
        self.addCleanup(container.close)
        home.network.run("ip", "link", "add", "docker0", "type", "veth", "peer", "name", "eth0",
                         "netns", container.path)
        for network, device, number in ((home.network, "docker0", 1), (container, "eth0", 2)):
            network.add_address(f"172.17.0.{number}/16", device)
            network.run("ip", "link", "set", device, "up")
        container.run("ip", "route", "add", "default", "via", "172.17.0.1")
        home.root.run("sysctl", "net.ipv4.ip_forward=1")
        with container.enter():
            self.addCleanup(Application("the wiki", "172.17.0.2", self.folder, 80).stop)

    def test_requests_pass_the_nftables_backend_of_docker(self) -> None:
        vps = self.set_up_balancer(VPS, flags="--tunnel")
        home = self.add_served_home(vps)
        self.add_container(home)
        wiki = partial(self.visit, VPS, "wiki.example.com")
        serve = "scrimplb serve wiki.example.com 172.17.0.2:80"

        # A later version of Docker might rename the chain.
        home.root.run("nft", DOCKER_TABLE.replace("filter-FORWARD", "renamed"))
        self.assertIn("firewall-backend", self.type(home, serve, 1))
        for verb in ("status", "doctor"):
            self.wait_for("docker-blocks-tunnel",
                          lambda: home.root.try_run("scrimplb", verb).stdout)

        # Docker recreates its table whenever it starts.
        for _ in range(2):
            home.root.run("nft", f"delete table ip docker-bridges\n{DOCKER_TABLE}")
            self.wait_for("the wiki", wiki)
        self.type(home, serve)
        listing = "nft list table ip docker-bridges"
        self.assertEqual(self.type(home, listing).count("scrimplb0"), 1)
        router = self.machines[f"router of {home.name}"]
        self.type(router, f"ip route add 172.17.0.0/16 via {home.address}")
        self.assertIn("curl: (28)", self.print_of("curl -m 1 http://172.17.0.2/", router))
        self.type(home, "scrimplb unserve wiki.example.com")
        self.wait_for("False", lambda: str("scrimplb0" in self.type(home, listing)))


if __name__ == "__main__":
    unittest.main()
