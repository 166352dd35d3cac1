"""The packages under load on a real kernel with 512 MB and no swap. Visitors and the other
machines run outside the guest. An emulated CPU proxies fewer than 500 requests a second, so the
tests of the connection rate use plain HTTP, and most visitors of a guest balancer only connect and
disconnect. The kernel tracks those connections for just as long."""

import asyncio
import collections
import contextlib
import json
import pathlib
import re
import resource
import socket
import ssl
import tempfile
import threading
import time
import unittest

from harness.homes import VPS, HomesCase
from harness.installed import InstalledMachine
from harness.key_exchange import with_quick_key_exchange
from harness.machines.qemu import SmallServer
from harness.process import ROOT, run
from harness.size import size
from harness.wait import wait_until

GUEST = "10.0.0.1"
VISITORS = [f"10.0.0.{number}" for number in range(200, 232)]
SHOP, CHAT = "shop.test", "chat.test"
RATE = 500
SUSTAINED_SECONDS = size("SECONDS", small=200, whole=600)
"""An entry expires after 120 s, and the kernel may need another 60 s to remove it."""
TIMEOUT = "--timeout 120s"
UPGRADE = "Connection: Upgrade\r\nUpgrade: websocket\r\n"
AS_BEFORE = "systemctl mask scrimplb-conntrack"
TLS = with_quick_key_exchange(ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT))
TLS.check_hostname, TLS.verify_mode = False, ssl.CERT_NONE


def respond(connection: socket.socket) -> None:
    """The application echoes on WebSockets, and never responds to /hang."""
    with connection, contextlib.suppress(OSError):
        while request := connection.recv(65536):
            if b"websocket" in request:
                connection.sendall(f"HTTP/1.1 101 Switching Protocols\r\n{UPGRADE}\r\n".encode())
                while message := connection.recv(65536):
                    connection.sendall(message)
            elif not request.startswith(b"GET /hang"):
                connection.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")


def accept_all(listener: socket.socket) -> None:
    with contextlib.suppress(OSError):
        while True:
            threading.Thread(target=respond, args=listener.accept()[:1], daemon=True).start()


async def visit_steadily(balancer: str, seconds: int, every: int) -> collections.Counter[str]:
    """Opens RATE connections a second, and counts the results. One in `every` sends a request.
    A slow emulator must lower the rate and cause no errors, so the open connections are limited:
    a longer queue of requests would exceed the proxy's connect timeout of 2 s."""
    results: collections.Counter[str] = collections.Counter()
    slots = asyncio.Semaphore(min(500, 50 * every))

    async def visit(number: int) -> None:
        source = VISITORS[number % len(VISITORS)]
        try:
            async with asyncio.timeout(20):
                reader, writer = await asyncio.open_connection(balancer, 80, local_addr=(source, 0))
                with contextlib.closing(writer):
                    if number % every:
                        writer.write_eof()
                    else:
                        writer.write(f"GET / HTTP/1.0\r\nHost: {SHOP}\r\n\r\n".encode())
                    status = (await reader.read())[9:12].decode()
                    results["ok" if number % every or status == "200" else status] += 1
        except OSError as error:
            results[type(error).__name__] += 1
        slots.release()

    start = time.monotonic()
    async with asyncio.TaskGroup() as tasks:
        for number in range(RATE * seconds):
            await asyncio.sleep(start + number / RATE - time.monotonic())
            await slots.acquire()
            if results.total() > results["ok"]:
                break
            if number % 20_000 == 10_000:
                print(f"    {number:,} connections after {time.monotonic() - start:.0f} s")
            tasks.create_task(visit(number))
    print(f"    {dict(results)}, {results['ok'] / (time.monotonic() - start):.0f} a second")
    return results


class SmallServerCase(HomesCase):
    def setUp(self) -> None:
        super().setUp()
        resource.setrlimit(resource.RLIMIT_NOFILE, (16384, 16384))
        for address in VISITORS:
            run("ip", "address", "add", f"{address}/24", "dev", "machines")
        print()

    def boot(self, prepare: str = "", address: str = GUEST) -> None:
        disk = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.guest = SmallServer(disk, self.folder, address, self.debs, prepare)
        self.addCleanup(self.guest.close)
        print("   ", *self.guest.run("uname -r; grep -E '(Mem|Swap)Total' /proc/meminfo").split())

    def tearDown(self) -> None:
        self.assertIn("oom_kill 0", self.guest.run("grep oom_kill /proc/vmstat"))

    def serve_from(self, backend: InstalledMachine, site: str) -> InstalledMachine:
        with backend.network.enter():
            listener = self.enterContext(socket.create_server(("", 8080), backlog=4096))
        self.addCleanup(listener.shutdown, socket.SHUT_RDWR)
        threading.Thread(target=accept_all, args=(listener,), daemon=True).start()
        invitation = self.guest.run("scrimplb invite --print")
        self.type(backend, f"scrimplb setup backend {invitation} {TIMEOUT}")
        self.type(backend, f"scrimplb serve {site} 8080 {TIMEOUT}")
        return backend


class TrackingCase(SmallServerCase):
    request_every = 20

    def table(self, name: str) -> int:
        return int(self.guest.run(f"sysctl -n net.netfilter.nf_conntrack_{name}"))

    def problem(self) -> dict[str, str] | None:
        status = json.loads(self.guest.run("scrimplb status --format json || [ $? = 3 ]"))
        return {each["code"]: each for each in status["problems"]}.get("conntrack-table-full")

    def load(self, balancer: str, seconds: int) -> tuple[collections.Counter[str], int]:
        """Returns the visitors' results, and how often the kernel has reported an overflow."""
        before = self.guest.available_megabytes()
        results = asyncio.run(visit_steadily(balancer, seconds, self.request_every))
        names, values = map(str.split, self.guest.run("cat /proc/net/stat/nf_conntrack")
                            .splitlines())
        counters = {name: int(value, 16) for name, value in zip(names, values) if int(value, 16)}
        print(f"    limit {self.table('max')}, {counters}; available: {before:.0f} MB, "
              f"then {self.guest.available_megabytes():.0f} MB")
        # The counter `drop` also includes packets that are dropped while the table has room.
        messages = self.guest.run("dmesg --level=warn").count("table full")
        return results, messages + counters.get("chainlength", 0)

    def check_overflow(self, balancer: str) -> str:
        """Returns the command that the status suggests."""
        self.assertIsNone(self.problem())
        self.assertGreater(self.load(balancer, 12)[1], 0)
        problem = self.problem()
        self.assertIn(f"{self.table('max')} entries", problem["cause"])
        self.guest.run("systemctl unmask scrimplb-conntrack")
        return problem["fix"].split("`")[1]

    def check_sustained(self, balancer: str) -> None:
        self.wait_for("200 OK", lambda: self.curl(f"curl -si -m 5 -H 'Host: {SHOP}' {balancer}"))
        self.assertEqual(self.load(balancer, SUSTAINED_SECONDS),
                         ({"ok": RATE * SUSTAINED_SECONDS}, 0))
        self.assertGreater(self.table("count"), 4096)
        self.assertIsNone(self.problem())


class AwsBalancer(TrackingCase):
    def test_the_aws_balancer_after_an_upgrade_and_a_reboot(self) -> None:
        script = pathlib.Path(ROOT, "deploy/aws/boot/balancer.sh").read_text()
        enable_nat = re.search(r"(?s)enable_nat\(\) \{.*?\n\}\n\n", script)[0]
        self.boot(AS_BEFORE)
        self.guest.run(f"{enable_nat}install_packages() {{ :; }}\n"
                       f"private_subnet=10.0.1.0/24 balancer_address={GUEST} enable_nat\n"
                       f"scrimplb setup balancer {TIMEOUT}")
        self.serve_from(self.add_machine("10.0.0.2"), f"http://{SHOP}")
        self.assertEqual(self.load(GUEST, 12), ({"ok": RATE * 12}, 0), "visitors are not tracked")
        # A balancer that version 0.3.0 has deployed tracks every connection.
        self.guest.run("sed -i /notrack/d /etc/nftables.conf; systemctl restart nftables")
        self.check_overflow(GUEST)
        self.guest.run("dpkg --force-confold --install /srv/*.deb")
        wait_until(lambda: self.problem() is None, 120, "the upgrade enlarges the table", 1)
        self.guest.reboot()
        self.check_sustained(GUEST)
        self.guest.run("sysctl net.netfilter.nf_conntrack_max=300000\n"
                       "systemctl start scrimplb-conntrack")
        self.assertEqual(self.table("max"), 300000, "a larger limit is kept")


class TunnelBackend(TrackingCase):
    def test_a_tunnel_backend_after_the_suggested_fix_and_a_reboot(self) -> None:
        self.request_every = 1
        vps = self.set_up_balancer(VPS, flags="--tunnel")
        vps.network.run("ip", "route", "replace", "default", "dev", "eth0")
        # This application closes every connection, so each visitor needs a new one in the tunnel.
        self.boot(f"{AS_BEFORE}; dpkg --purge scrimplb-nginx; echo 'server {{ listen "
                  "127.0.0.1:8080; keepalive_timeout 0; return 200; }' >/etc/nginx/conf.d/app.conf")
        self.guest.run(f"scrimplb setup backend {self.invite(vps)} {TIMEOUT}\n"
                       f"scrimplb serve http://{SHOP} 8080 {TIMEOUT}")
        self.guest.run(self.check_overflow(VPS))
        self.assertIsNone(self.problem())
        self.guest.run("rm /etc/sysctl.d/zz-conntrack.conf")
        self.guest.reboot()
        self.check_sustained(VPS)


class TunnelBalancer(TrackingCase):
    def test_a_tunnel_balancer_whose_firewall_is_turned_on_later(self) -> None:
        self.boot(address=VPS)
        self.guest.run(f"scrimplb setup balancer --tunnel {TIMEOUT}")
        self.serve_from(self.add_home(1), f"http://{SHOP}")
        self.assertEqual(self.table("count"), 0, "nothing is tracked without a firewall")
        self.guest.run("ufw allow 80/tcp; ufw allow 51820; ufw allow in on scrimplb0\n"
                       "ufw --force enable")
        self.check_sustained(VPS)
        self.assertRaises(TimeoutError, socket.create_connection, (VPS, 443), 3)


class OpenConnections(SmallServerCase):
    def test_websockets_changes_and_a_hung_site(self) -> None:
        self.boot()
        self.guest.run(f"scrimplb setup balancer {TIMEOUT}")
        self.serve_from(self.add_machine("10.0.0.2"), CHAT)
        self.shop = self.serve_from(self.add_machine("10.0.0.3"), SHOP)
        for check in (self.check_hung_site, self.check_1500_websockets, self.check_changes):
            self.guest.run("systemctl restart nginx")
            self.report("idle")
            with self.subTest(check.__name__), contextlib.ExitStack() as self.connections:
                check()

    def report(self, moment: str) -> None:
        print(f"    {moment}: {self.guest.available_megabytes():.1f} MB available")

    def send(self, site: str, path: str = "/", headers: str = "") -> ssl.SSLSocket:
        plain = socket.create_connection((GUEST, 443), 120)
        plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        connection = self.connections.enter_context(TLS.wrap_socket(plain, server_hostname=site))
        connection.sendall(f"GET {path} HTTP/1.1\r\nHost: {site}\r\n{headers}\r\n".encode())
        return connection

    def status_of(self, site: str) -> int:
        with self.send(site) as connection:
            return int(connection.recv(4096)[9:12])

    def echo(self, websockets: list[ssl.SSLSocket], length: int) -> None:
        for connection in websockets:
            connection.sendall(b"x" * length)
            with connection.makefile("rb") as stream:
                self.assertEqual(len(stream.read(length)), length)

    def open_websockets(self, count: int, message_size: int) -> list[ssl.SSLSocket]:
        websockets = []
        for _ in range(count):
            websockets.append(self.send(CHAT, headers=UPGRADE))
            self.assertIn(b" 101 ", websockets[-1].recv(4096), f"WebSocket {len(websockets)}")
        self.echo(websockets, message_size)
        self.report(f"{count} WebSockets")
        return websockets

    def check_changes(self) -> None:
        websockets = self.open_websockets(900, 60_000)
        self.guest.run("systemd-run --unit sampler sh -c "
                       "'while sleep 0.1; do grep MemAvailable /proc/meminfo; done >/run/samples'")
        self.shop.systemctl("stop", "scrimplb")
        self.shop.network.unplug()
        successor = self.serve_from(self.add_machine("10.0.0.4"), SHOP)
        wait_until(lambda: self.status_of(SHOP) == 200, 120, "the new backend is served", 0.5)
        self.report("after the backend's replacement")
        self.type(successor, f"scrimplb set {SHOP} deny 10.0.0.254/32 {TIMEOUT}")
        wait_until(lambda: self.status_of(SHOP) == 403, 120, "the guard is served", 0.5)
        self.report("after the new guard")
        lowest = self.guest.run("systemctl stop sampler; sort -nk2 /run/samples | head -n 1")
        print(f"    lowest during the reloads: {int(lowest.split()[1]) / 1024:.1f} MB available")
        self.echo(websockets, 10)

    def check_1500_websockets(self) -> None:
        self.open_websockets(1500, 100)
        self.assertEqual([self.status_of(SHOP), self.status_of(CHAT)], [200, 200])

    def check_hung_site(self) -> None:
        # The first request must still be waiting when the emulator has accepted the last.
        self.type(self.shop, f"scrimplb set {SHOP} read-timeout 30m {TIMEOUT}")
        requests = [self.send(SHOP, "/hang") for _ in range(2400)]
        self.assertEqual([self.status_of(CHAT) for _ in range(20)], [200] * 20)
        results: collections.Counter[str] = collections.Counter()
        for connection in requests:
            connection.setblocking(False)
            try:
                results[connection.recv(4096)[9:12].decode()] += 1
            except ssl.SSLWantReadError:
                results["waiting"] += 1
        self.report(str(dict(results)))
        self.assertEqual(set(results), {"waiting", "503"})


if __name__ == "__main__":
    unittest.main()
