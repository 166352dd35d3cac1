"""A guarded application that also listens on a public address: the problem, its alert, and each of
its fixes. The Internet is a second network namespace, and commands get an /etc of their own."""

import contextlib
import json
import os
import pathlib
import pty
import re
import shutil
import socket
import subprocess
import unittest
from collections.abc import Iterator

from harness.fleet import (APPLICATION_PORT, DEGRADED, OFFICE, PATIENCE, WEB, Balancer, FleetCase,
                           Host, site)
from harness.machines.network import Network
from harness.node import SCRIMPLB
from harness.pages import command_of
from harness.problems import wait_codes, wait_only
from harness.process import run
from harness.receiver import Receiver

PUBLIC, PUBLIC6 = "203.0.113.6", "2001:db8::6"
STRANGER, STRANGER6 = "203.0.113.99", "2001:db8::99"
CLOSE = command_of("security.md", "scrimplb close-port").split()[1:]
DISMISS = command_of("security.md", "scrimplb set firewalled-ports").split()[1:]
OFFICE_ONLY = [f"{OFFICE}/32"]
UNIT = "scrimplb-closed-ports.service"


class PublicPorts(FleetCase):
    """The backend runs in the test's network, which has a public interface."""

    def setUp(self) -> None:
        super().setUp()
        self.internet = Network.create()
        self.addCleanup(self.internet.close)
        run("ip", "link", "add", "wan", "type", "veth", "peer", "name", "wan",
            "netns", self.internet.path)
        self.add_addresses(PUBLIC, PUBLIC6)
        with self.internet.enter():
            self.add_addresses(STRANGER, STRANGER6)
        self.etc = pathlib.Path(self.directory, "etc")
        (self.etc / "systemd/system").mkdir(parents=True)
        for name in ("passwd", "group", "protocols", "services"):
            with contextlib.suppress(FileNotFoundError):
                shutil.copy(f"/etc/{name}", self.etc)

    @staticmethod
    def add_addresses(ipv4: str, ipv6: str) -> None:
        run("ip", "addr", "add", f"{ipv4}/24", "dev", "wan")
        run("ip", "addr", "add", f"{ipv6}/64", "dev", "wan", "nodad")
        run("ip", "link", "set", "wan", "up")

    def start_backend(self, *applications: dict[str, object]) -> Host:
        """The applications are in a file, so that `set` can change them."""
        folder = os.path.dirname(self.write("apps/web.json", json.dumps(applications or [site()])))
        backend = self.backend("b1", config={"backend-config": {"application-config-dir": folder}})
        self.wait_together()
        return backend

    @staticmethod
    def listen_everywhere(backend: Host) -> None:
        backend.server.stop()
        backend.server.address = "0.0.0.0"
        backend.server.start()

    def type(self, host: Host, *words: str, reply: str | None = None, status: int = 0) -> str:
        """Runs a command as root. With `reply`, its input is a terminal."""
        with contextlib.ExitStack() as stack:
            terminal = subprocess.DEVNULL
            if reply is not None:
                keyboard, terminal = pty.openpty()
                stack.callback(os.close, keyboard)
                stack.callback(os.close, terminal)
                os.write(keyboard, f"{reply}\n".encode())
            done = subprocess.run(
                ["unshare", "--mount", "sh", "-c", 'mount --bind "$0" /etc && exec "$@"', self.etc,
                 SCRIMPLB, *words, "--config-file", host.node.config_path],
                stdin=terminal, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                env={**os.environ, "SYSTEMD_OFFLINE": "1"}, timeout=2 * PATIENCE, check=False)
        self.assertEqual(done.returncode, status, done.stdout)
        return done.stdout

    @contextlib.contextmanager
    def stranger(self, address: str, kind: int) -> Iterator[socket.socket]:
        with self.internet.enter():
            client = socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, kind)
        with client:
            client.settimeout(1)
            yield client

    def connects(self, address: str = PUBLIC, port: int = APPLICATION_PORT) -> bool:
        with self.stranger(address, socket.SOCK_STREAM) as client:
            return client.connect_ex((address, port)) == 0

    def test_a_later_guard_is_reported_and_the_port_is_closed_only_after_a_yes(self) -> None:
        receiver = self.enterContext(Receiver())
        balancer = self.balancer(notify=f"{receiver.url}/hook")
        backend = self.start_backend()
        self.listen_everywhere(backend)
        balancer.wait_answered_by(backend)
        self.assertNotIn("bypass", self.type(backend, "set", WEB, "body-limit", "1m"))
        wait_codes(backend.status)

        guard = ("set", WEB, "allow", *OFFICE_ONLY)
        for reply in (None, "", "n"):
            self.assertIn(f"{PUBLIC}:8080 on b1", self.type(backend, *guard, reply=reply))
        self.assertEqual(run("nft", "list", "ruleset").strip(), "")
        self.assertTrue(self.connects())
        balancer.wait_answer(403)
        for host in (backend, balancer):
            problem = wait_only(host.status, "guard-bypassed", "close-port 8080")
            self.assertEqual(problem["severity"], "error")
            host.must("status", status=DEGRADED)
        receiver.wait_messages(1)
        self.assertIn(f"{PUBLIC}:8080", json.dumps(json.loads(receiver.requests[0].body)))

        self.assertRegex(self.type(backend, *guard, reply="y"), "closed +port 8080/tcp")
        self.assertFalse(self.connects())
        self.assertEqual(balancer.get(source=OFFICE).status, 200)
        for host in (backend, balancer):
            wait_codes(host.status)

        # A reboot empties the rules, and then runs the enabled unit.
        run("nft", "flush", "ruleset")
        backend.must("reload")  # The node then checks at once.
        wait_only(backend.status, "guard-bypassed")
        self.assertTrue((self.etc / "systemd/system/multi-user.target.wants" / UNIT).is_symlink())
        unit = (self.etc / "systemd/system" / UNIT).read_text()
        run(*re.findall("^ExecStart=(.*)", unit, re.M)[0].replace("/etc", str(self.etc)).split())
        self.assertFalse(self.connects())
        backend.must("reload")
        wait_codes(backend.status)

        self.type(backend, "close-port", "8080/tcp", "--undo")
        self.assertTrue(self.connects())
        self.assertIn("guard-bypassed", backend.codes())
        self.assertFalse((self.etc / "systemd/system" / UNIT).exists())

        self.type(backend, *DISMISS)
        for host in (backend, balancer):
            wait_codes(host.status)

    def test_a_guard_of_the_balancer_counts_and_a_private_address_is_safe(self) -> None:
        balancer = self.balancer(applications={"web": {"allow": OFFICE_ONLY}})
        backend = self.start_backend()
        balancer.wait_answer(403)
        self.assertIn("no application", self.type(backend, "close-port", "8080", status=1))
        self.assertIn("lock you out", self.type(backend, "close-port", "22", status=1))
        wait_codes(backend.status)
        self.listen_everywhere(backend)
        backend.must("reload")
        wait_only(backend.status, "guard-bypassed", f"listen only on {backend.address}")

    def test_balancers_with_public_addresses_keep_their_access(self) -> None:
        def reaches(balancer: Balancer) -> bool:
            with balancer.network.enter(), socket.socket() as client:
                client.settimeout(1)
                return client.connect_ex((backend.address, APPLICATION_PORT)) == 0

        self._next_address = lambda: f"198.51.100.{len(self.hosts) + 1}"
        first = self.balancer()
        backend = self.start_backend(site(allow=OFFICE_ONLY))
        self.assertIn("port 8080/udp", self.type(backend, "close-port", "8080/udp", status=1))
        self.type(backend, "close-port", "8080/tcp")
        self.assertTrue(reaches(first))
        second = self.balancer("lb2")
        self.wait_together()
        self.assertFalse(reaches(second))
        backend.verb("reload")
        backend.wait_problem("config-warning", "lb2", "close-port 8080")
        self.type(backend, *CLOSE)
        self.assertTrue(reaches(first) and reaches(second))
        self.assertFalse({"config-warning", "guard-bypassed"} & backend.codes())

    def test_udp_over_ipv6(self) -> None:
        self.balancer()
        with socket.socket(socket.AF_INET6, socket.SOCK_DGRAM) as server:
            server.bind(("::", 7777))
            server.settimeout(2)
            backend = self.start_backend({
                "name": "game", "domains": ["game.scrimp.test"], "protocol": "udp",
                "listen-port": 7000, "application-port": 7777, "allow": OFFICE_ONLY})

            def arrives() -> bool:
                with self.stranger(PUBLIC6, socket.SOCK_DGRAM) as client:
                    client.sendto(b"stranger", (PUBLIC6, 7777))
                with contextlib.suppress(TimeoutError):
                    while server.recv(64) != b"stranger":
                        pass
                    return True
                return False

            backend.wait_problem("guard-bypassed", ":7777 (UDP)")
            self.assertTrue(arrives())
            self.type(backend, "close-port", "7777")
            self.assertFalse(arrives())
            self.assertNotIn("guard-bypassed", backend.codes())

    def test_a_published_port_is_closed_before_it_is_forwarded(self) -> None:
        self.balancer()
        container = {"name": "wiki-1", "applications": [site(allow=OFFICE_ONLY)],
                     "published": [{"application": "web", "address": "", "port": 8888}]}
        folder = os.path.dirname(self.write("apps/containers.json", {"containers": [container]}))
        backend = self.backend("b1", config={"backend-config": {"application-config-dir": folder}})
        self.wait_together()
        run("nft", "table ip engine { chain published { type nat hook prerouting priority -100; "
                   f"tcp dport 8888 dnat to {backend.address}:{APPLICATION_PORT}; }}; }}")
        backend.wait_problem("guard-bypassed", "wiki-1", f"{PUBLIC}:8888")
        self.assertTrue(self.connects(port=8888))
        self.type(backend, "close-port", "8888")
        self.assertFalse(self.connects(port=8888))
        self.assertNotIn("guard-bypassed", backend.codes())


if __name__ == "__main__":
    unittest.main()
