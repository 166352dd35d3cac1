"""Blue-green deployments with `set` and `serve`: the new target is checked first, and the command
says when the old one can be stopped. SCRIMP_ENGINE names the proxy."""

import concurrent.futures
import contextlib
import json
import os
import socket
import socketserver
import subprocess
import threading
import time
import unittest
from collections.abc import Callable, Iterator

from harness.application import Application
from harness.caddy import CADDY
from harness.case import WEB
from harness.client import Client
from harness.deployment_load import CLOSED, MixedLoad
from harness.fleet import (DEGRADED, ENGINE, FAILED, HTTPS_PORT, OFFICE, PATIENCE, VISITOR, WELL,
                           Balancer, Command, FleetCase, Host, Server, Visitors)
from harness.machines.network import Network
from harness.process import Process, run
from harness.proxy import make_certificate, read
from harness.wait import wait_until

OTHER = "other.scrimp.test"
CAN_STOP = "so you can stop the old version"
SWITCHES = 20


class SwitchCase(FleetCase):
    def folder_config(self, name: str) -> dict[str, object]:
        folder = os.path.join(self.directory, f"apps-{name}")
        os.mkdir(folder)
        return {"backend-config": {"application-config-dir": folder}}

    def one_machine(self, **settings: object) -> Balancer:
        """Its Server listens on port 8080."""
        return self.balancer("lb1", "seeds.json", self.folder_config("lb1"), **settings)

    def begin(self, host: Host, verb: str, *words: str) -> Command:
        with host.network.enter():
            return self.command(host, verb, "--config-file", host.node.config_path, *words)

    def type(self, host: Host, *words: str, status: int = WELL) -> str:
        command = self.begin(host, *words)
        self.assert_ends(command, status)
        return " ".join(command.output().split())

    def version(self, host: Host, port: int = 8081, status: int = 200, address: str = "") -> Server:
        server = Server(f"at {port}", address or host.address, port)
        server.status = status
        with host.network.enter():
            server.start()
        self.addCleanup(server.stop)
        return server

    @contextlib.contextmanager
    def held_request(self, balancer: Balancer, server: Server) -> Iterator[None]:
        """The server keeps a request until the block ends, and the visitor then gets status 200."""
        with concurrent.futures.ThreadPoolExecutor() as pool:
            request = pool.submit(balancer.get, path="/hold", seconds=PATIENCE)
            try:
                wait_until(lambda: server.count("/hold"), PATIENCE, "the request has arrived")
                yield
            finally:
                server.thaw()
            self.assertEqual(request.result().status, 200)


class Checks(SwitchCase):
    def test_a_broken_version_gets_no_visitor(self) -> None:
        balancer = self.one_machine()
        self.type(balancer, "serve", WEB, "8080", "--health-check", "/healthz")
        broken = self.version(balancer, status=500)
        file = os.path.join(self.directory, "apps-lb1", f"{WEB}.json")
        before = read(file)
        self.type(balancer, "set", WEB, "port", "8081", "--print")
        self.assertEqual(broken.requests, [])
        cause = "port 8081 fails the health check (GET /healthz): it responds with status 500"
        with Visitors(balancer.get) as visitors:
            self.assertIn(cause, self.type(balancer, "set", WEB, "port", "8081", "--dry-run",
                                           status=FAILED))
            for words, expected in (
                    (("set", WEB, "port", "8081"), cause),
                    (("serve", WEB, "8081"), "fails a test request (GET /)"),
                    (("set", WEB, "application-host", "127.0.0.1"), "nothing listens on port 8080"),
                    (("serve", WEB, "8081", "--health-check", '{"command": ["false"]}'),
                     "fails the health check (exec)")):
                output = self.type(balancer, *words, "--timeout", "1s", status=FAILED)
                self.assertRegex(output, "Nothing was changed.*--force")
                self.assertIn(expected, output)
                self.assertEqual(read(file), before)
        self.assertEqual(visitors.failed, [])
        self.begin(balancer, "set", WEB, "port", "8081", "--force", "--timeout", "2s").wait_output(
            "because you specified --force")
        balancer.wait_answer(500)

    def test_a_starting_version_is_awaited_and_takes_the_health_check_along(self) -> None:
        balancer = self.one_machine(on_all_unhealthy="none")
        self.type(balancer, "serve", WEB, "8080", "--health-check",
                  '{"path": "/healthz", "port": 8080}')
        self.type(balancer, "serve", OTHER, "8080")
        with Visitors(balancer.get) as visitors:
            switch = self.begin(balancer, "set", WEB, "port", "8081")
            switch.wait_output("nothing listens on port 8081")
            new = self.version(balancer, address="127.0.0.1")
            self.assert_ends(switch, WELL, f"port 8080 still serves {OTHER}")
        self.assertEqual(visitors.failed, [])
        self.assertEqual(balancer.get().backend, new.name)
        self.assertGreater(new.count("/healthz"), 1)


class Drains(SwitchCase):
    def test_no_request_fails_if_the_old_version_is_killed_at_once(self) -> None:
        balancer = self.one_machine()
        load = switch_under_load(self, balancer, 1)
        self.assertEqual(lost_by_switches(load), {})
        if ENGINE == "haproxy":
            reloads = balancer.proxy.reloads()
            self.type(balancer, "set", WEB, "port", "8080")
            self.assertEqual(balancer.proxy.reloads(), reloads)

    def test_a_backend_waits_for_the_requests_of_every_balancer(self) -> None:
        first, second = self.balancer(), self.balancer("lb2")
        backend = self.backend("b1", config=self.folder_config("b1"))
        self.wait_together()
        self.type(backend, "serve", WEB, "8080")
        new = self.version(backend)
        with self.held_request(second, backend.server):
            switch = self.begin(backend, "serve", WEB, "8081")
            switch.wait_output("port 8080 still has 1 open connection")
            self.assertEqual({first.get().backend, second.get().backend}, {new.name})
            # The lock is free during the wait.
            self.type(backend, "set", WEB, "body-limit", "5m")
            self.assertNotIn(CAN_STOP, switch.output())
        self.assert_ends(switch, WELL, CAN_STOP)


class LongDrains(SwitchCase):
    def test_a_connection_that_outlasts_the_timeout_is_reported(self) -> None:
        balancer = self.one_machine()
        self.type(balancer, "serve", WEB, "8080")
        self.version(balancer)
        with self.held_request(balancer, balancer.server):
            output = self.type(balancer, "set", WEB, "port", "8081", "--timeout", "6s",
                               status=DEGRADED)
        self.assertIn("port 8080 still has 1 open connection after 6 s", output)
        self.assertNotIn(CAN_STOP, output)

    def test_a_port_that_a_firewall_blocks_is_rejected(self) -> None:
        balancer = self.balancer()
        backend = self.backend("b1", config=self.folder_config("b1"))
        self.wait_together()
        self.type(backend, "serve", WEB, "8080")
        self.version(backend)
        run("nft", "add table ip test; add chain ip test in { type filter hook input priority 0; };"
                   f"add rule ip test in ip saddr {balancer.address} tcp dport 8081 drop")
        self.assertIn("lb1 cannot connect to port 8081", self.type(
            backend, "set", WEB, "port", "8081", "--timeout", "1s", status=FAILED))
        self.assertEqual(balancer.get().backend, "b1")

    def test_a_device_that_the_balancer_cannot_reach_is_rejected(self) -> None:
        balancer = self.balancer(device_networks=["10.0.0.0/24"])
        backend = self.backend("b1", config=self.folder_config("b1"))
        self.wait_together()
        self.type(backend, "serve", WEB, "8080")
        self.version(backend, address=OFFICE)
        run("nft", "add table ip test; add chain ip test in { type filter hook input priority 0; };"
                   f"add rule ip test in ip saddr {balancer.address} ip daddr {OFFICE} drop")
        output = self.type(backend, "serve", WEB, f"{OFFICE}:8081", "--timeout", "1s",
                           status=FAILED)
        self.assertRegex(output, f"lb1 cannot connect to {OFFICE}:8081.*Nothing was changed")

    @unittest.skipIf(ENGINE == "haproxy", "HAProxy serves no socket")
    def test_the_requests_to_a_socket_are_awaited(self) -> None:
        balancer, path = self.one_machine(), os.path.join(self.directory, "blue.sock")
        arrived, may_respond = threading.Event(), threading.Event()
        self.addCleanup(may_respond.set)

        class Handler(socketserver.StreamRequestHandler):
            def handle(self) -> None:
                if b"/hold" in self.request.recv(4096):
                    arrived.set()
                    may_respond.wait()
                with contextlib.suppress(OSError):
                    self.wfile.write(b"HTTP/1.0 200 OK\r\nContent-Length: 0\r\n\r\n")

        server = socketserver.ThreadingUnixStreamServer(path, Handler)
        server.daemon_threads = True
        self.addCleanup(server.server_close)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        self.type(balancer, "serve", WEB, "8080")
        with socket.socket(socket.AF_UNIX) as stale:
            stale.bind(path + ".stale")
        self.assertIn("cannot connect to", self.type(
            balancer, "set", WEB, "application-socket", path + ".stale", "--timeout", "1s",
            status=FAILED))
        self.assertIn(CAN_STOP, self.type(balancer, "set", WEB, "application-socket", path))
        with concurrent.futures.ThreadPoolExecutor() as pool:
            request = pool.submit(balancer.get, path="/hold", seconds=PATIENCE)
            self.assertTrue(arrived.wait(PATIENCE))
            switch = self.begin(balancer, "set", WEB, "port", "8080")
            switch.wait_output(f"{path} still has 1 open connection")
            may_respond.set()
            self.assertEqual(request.result().status, 200)
        self.assert_ends(switch, WELL, CAN_STOP)


def alternate(case: SwitchCase, network: Network | None, connect: Callable[[], socket.socket],
              count: int, switch_to: Callable[[int], None]) -> MixedLoad:
    """Starts a version, switches to it and kills the previous one, `count` times under load."""
    def start(number: int) -> Application:
        with contextlib.nullcontext() if network is None else network.enter():
            version = Application(f"v{number}", "127.0.0.1", case.directory)
        case.addCleanup(version.stop)
        return version

    old = start(0)
    switch_to(old.port)
    with MixedLoad(connect, WEB) as load:
        for number in range(1, count + 1):
            new = start(number)
            time.sleep(1)  # Slow requests reach the old version.
            switch_to(new.port)
            old.kill()
            old = new
    return load


def switch_under_load(case: SwitchCase, balancer: Balancer, count: int) -> MixedLoad:
    is_served = False

    def switch_to(port: int) -> None:
        nonlocal is_served
        if is_served:
            case.assertIn(CAN_STOP, case.type(balancer, "set", WEB, "port", str(port)))
        else:
            case.type(balancer, "serve", WEB, str(port), "--health-check", "/healthz")
        is_served = True

    client = Client(balancer.proxy.chain, balancer.address, VISITOR)
    return alternate(case, balancer.network, lambda: client.open(WEB, HTTPS_PORT), count, switch_to)


def lost_by_switches(load: MixedLoad) -> dict[str, int]:
    """At every reload, nginx and Caddy close idle connections, and a visitor may be sending on one
    at that moment. Clients repeat such a request (RFC 9112, 9.3.1), but MixedLoad does not."""
    return {cause: count for cause, count in load.failed.items()
            if ENGINE == "haproxy" or not cause.endswith(f"kept connection: {CLOSED}")}


class Measurement(SwitchCase):
    @staticmethod
    def report(name: str, load: MixedLoad) -> None:
        print(f"\n{name}, {SWITCHES} switches: {load.summary()}")

    def test_twenty_switches(self) -> None:
        balancer = self.one_machine()
        load = switch_under_load(self, balancer, SWITCHES)
        self.report(f"scrimplb with {ENGINE}", load)
        self.assertEqual(lost_by_switches(load), {})

    @unittest.skipUnless(ENGINE == "caddy", "this test is about Caddy")
    def test_twenty_reloads_of_plain_caddy(self) -> None:
        chain, key = make_certificate(self.directory)
        environment = {**os.environ, "XDG_DATA_HOME": self.directory,
                       "XDG_CONFIG_HOME": self.directory}
        admin = os.path.join(self.directory, "admin.sock")

        def configure(port: int) -> list[str]:
            return ["--config", self.write("Caddyfile", f"""{{
                admin unix/{admin}
                auto_https off
            }}
            {WEB} {{
                tls {json.dumps(chain)} {json.dumps(key)}
                reverse_proxy 127.0.0.1:{port} {{
                    lb_try_duration 30s
                }}
            }}""")]

        def switch_to(port: int) -> None:
            subprocess.run([CADDY, "reload", *configure(port)], env=environment, check=True,
                           capture_output=True, timeout=PATIENCE)

        caddy = Process([CADDY, "run", *configure(9)], os.path.join(self.directory, "caddy.log"),
                        env=environment)
        self.addCleanup(caddy.kill)
        wait_until(lambda: os.path.exists(admin), PATIENCE, "Caddy has started")
        client = Client(chain)
        load = alternate(self, None, lambda: client.open(WEB, HTTPS_PORT), SWITCHES, switch_to)
        self.report("Caddy with lb_try_duration", load)
        self.assertGreater(load.total, sum(load.failed.values()))
