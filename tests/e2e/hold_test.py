"""While `deploy` restarts a site's only backend, requests wait for the application. SCRIMP_ENGINE
names the proxy."""

import base64
import contextlib
import http.client
import http.server
import json
import os
import socket
import socketserver
import threading
import time
import unittest
from collections.abc import Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any

from harness import haproxy, login
from harness.caddy import CADDY
from harness.case import WEB
from harness.client import Client, Response
from harness.deployment_load import SteadyLoad
from harness.fleet import (APPLICATION_PORT, ENGINE, FAILED, HTTPS_PORT, OFFICE, PATIENCE, VISITOR,
                           WELL, Balancer, Command, FleetCase, Host, Json, site)
from harness.machines.network import Network
from harness.process import Process
from harness.proxy import make_certificate, read
from harness.size import load_text, size
from harness.wait import wait_until

SSO, FILES = "sso.scrimp.test", "files.scrimp.test"
HASH_OF_SECRET = "$2y$05$scrimpscrimpscrimpscruo9c32aOEXmY48BIn3LELRYCXYOUl8Ja"
PASSWORD = {"Authorization": "Basic " + base64.b64encode(b"joe:secret").decode()}
PAGE = "<p>Back soon</p>"
HELD_MAX = 500
RESTARTS, RATE, START_SECONDS = size("RESTARTS", 20, 20), size("RATE", 50, 50), 2


class _EchoHandler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: Any

    def _body(self) -> bytes:
        if "Transfer-Encoding" not in self.headers:
            return self.rfile.read(int(self.headers.get("Content-Length", 0)))
        body = b""
        while length := int(self.rfile.readline(), 16):
            body += self.rfile.read(length + 2)[:-2]
        self.rfile.readline()
        return body

    def _respond(self) -> None:
        echo = self.server.echo
        text = (f"v{echo.version} {self.command} {self.path} {len(self._body())} "
                f"{self.headers.get('Remote-User', '')}").strip().encode()
        if self.path == "/slow":
            echo.is_busy.set()
            echo.may_finish.wait()
        self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(text), text))

    do_GET = do_POST = do_OPTIONS = _respond

    def setup(self) -> None:
        super().setup()
        self.server.echo.connections.append(self.connection)

    def log_message(self, *_: Any) -> None:
        pass


class Echo:
    """Responds with its version, which each start increments, and with the request's method, path,
    body size and user. stop() cuts all connections."""

    def __init__(self, network: Network, address: str | tuple[str, int]) -> None:
        self.version = 0
        self.connections: list[socket.socket] = []
        self.is_busy, self.may_finish = threading.Event(), threading.Event()
        self._network, self._address = network, address
        self._server: Any = None

    def start(self) -> None:
        class Server(socketserver.ThreadingTCPServer):
            address_family = socket.AF_UNIX if isinstance(self._address, str) else socket.AF_INET
            allow_reuse_address = daemon_threads = True
            request_queue_size = 1024
            echo = self

            def handle_error(self, *_: Any) -> None:
                pass  # Proxies and health checks close connections at any time.

        self.version += 1
        with self._network.enter():
            self._server = Server(self._address, _EchoHandler)  # type: ignore[arg-type]
        threading.Thread(target=self._server.serve_forever, args=(0.02,), daemon=True).start()

    def stop(self) -> None:
        server, self._server = self._server, None
        if server is None:
            return
        server.shutdown()
        server.server_close()
        if isinstance(self._address, str):
            os.unlink(self._address)
        while self.connections:
            with contextlib.suppress(OSError):
                self.connections.pop().shutdown(socket.SHUT_RDWR)


class HoldCase(FleetCase):
    def setUp(self) -> None:
        super().setUp()
        self.pool = ThreadPoolExecutor(16)
        self.addCleanup(self.pool.shutdown, wait=False)
        self.done = os.path.join(self.directory, "done")

    def one_machine(self, *others: Json, path: str = "", **options: Any) -> tuple[Balancer, Echo]:
        """A balancer whose own application `web` listens on loopback, or at the socket `path`."""
        web = site(**options, error_page=self.write("page.html", PAGE))
        if path:
            del web["application-port"], web["health-check"]
            web["application-socket"] = path
        else:
            web["application-host"] = "127.0.0.1"
        balancer = self.balancer(config={"backend-config": {"applications": [web, *others]}},
                                 reload_burst=1000)
        balancer.server.stop()
        echo = Echo(balancer.network, path or ("127.0.0.1", APPLICATION_PORT))
        self.addCleanup(echo.stop)
        self.addCleanup(echo.may_finish.set)
        echo.start()
        wait_until(lambda: self.row(balancer)["state"] == "healthy", PATIENCE, "web is healthy")
        # Before the proxy serves the site, a deployment would have no requests to hold.
        wait_until(balancer.node.is_rolled_out, PATIENCE, "the proxy serves web")
        return balancer, echo

    @staticmethod
    def row(balancer: Balancer, name: str = "web") -> Json:
        routes = json.loads(balancer.verb("routes", "--format", "json").stdout)["routes"]
        rows = [route["upstreams"][0] for route in routes if route["application"] == name]
        return rows[0] if rows else {"state": ""}

    def begin_deploy(self, host: Host, *options: str, name: str = "web") -> Command:
        """Its command ends when end_command() is called, or when `deploy` is killed."""
        with contextlib.suppress(FileNotFoundError):
            os.unlink(self.done)
        return self.command(host, "deploy", name, *options, "--", "sh", "-c",
                            'until [ -e "$0" ]; do kill -0 $PPID || exit; sleep 0.05; done; '
                            'exit $(cat "$0")', self.done)

    def deploy(self, host: Host, *options: str, name: str = "web") -> Command:
        command = self.begin_deploy(host, *options, name=name)
        command.wait_output("running the command")
        return command

    def end_command(self, status: int = 0) -> None:
        self.write("done", str(status))

    @staticmethod
    def waiting(balancer: Balancer) -> int:
        """The open connections to the gate."""
        lines = read(f"/proc/{balancer.proxy.pid}/net/unix").splitlines()
        return sum(line.endswith("/hold.sock") and line.split()[5] == "03" for line in lines)

    def hold(self, balancer: Balancer, *arguments: str, **options: Any) -> Future[Response]:
        """Sends a request, and returns when it waits at the gate."""
        before = self.waiting(balancer)
        future = self.pool.submit(balancer.get, *arguments, seconds=PATIENCE, **options)
        wait_until(lambda: future.done() or self.waiting(balancer) > before, PATIENCE,
                   "the request waits")
        self.assertIsNone(future.result() if future.done() else None)
        return future

    def assert_error_page(self, response: Response) -> None:
        self.assertEqual((response.status, response.body), (503, PAGE))


class Short(HoldCase):
    def test_requests_pass_the_guards_and_then_wait_with_their_bodies(self) -> None:
        balancer, echo = self.one_machine(deny=[OFFICE], basic_auth=[f"joe:{HASH_OF_SECRET}"],
                                          body_limit="4m")
        deploy = self.deploy(balancer)
        self.assertIn("new requests wait for up to 30 s", deploy.output())
        echo.stop()
        bodies: list[Any] = [None, b"order", b"x" * 3_000_000, iter([b"in ", b"chunks"])]
        expected = ["v2 GET /a?b 0", "v2 POST /a?b 5", "v2 POST /a?b 3000000", "v2 POST /a?b 9"]
        if ENGINE == "haproxy" and haproxy.version() < (3, 0):  # See docs/haproxy.md.
            chunked = balancer.get(method="POST", headers=PASSWORD, body=bodies.pop())
            self.assertEqual(chunked.status, 411)
            expected.pop()
        held = [self.hold(balancer, WEB, "/a?b", headers=PASSWORD, body=body,
                          method="POST" if body else "GET") for body in bodies]
        self.assertEqual(balancer.get().status, 401)
        self.assertEqual(balancer.get(source=OFFICE, headers=PASSWORD).status, 403)
        self.assertEqual(balancer.get(method="POST", headers={
            **PASSWORD, "Content-Length": "5000000"}).status, 413)
        self.assertEqual(self.waiting(balancer), len(held))
        self.assertIn("new requests wait", balancer.verb("routes").stdout)
        self.assertIn("is being restarted", balancer.verb("status").stdout)

        self.end_command()
        deploy.wait_output("waiting: web is not healthy")
        echo.start()
        self.assertEqual([each.result().body for each in held], expected)
        self.assert_ends(deploy, WELL)
        # Only an HAProxy process that is stopping still asks the gate.
        self.assertEqual([line for line in balancer.proxy.text().splitlines() if "hold.sock" in line
                          and "hold.sock.closing" not in line
                          and not line.endswith(" unless FALSE || !{ stopping }")], [])

    def test_all_sites_of_the_target_wait(self) -> None:
        domains = {name: f"{name}.scrimp.test" for name in ("a", "b", "c")}
        balancer, echo = self.one_machine(*(site(name, domain, application_host="127.0.0.1")
                                            for name, domain in domains.items()))
        wait_until(lambda: all(self.row(balancer, name)["state"] == "healthy" for name in domains)
                   and balancer.node.is_rolled_out(), PATIENCE, "the proxy serves all sites")
        deploy = self.deploy(balancer)
        echo.stop()
        if ENGINE == "nginx":  # Three of them share a server block.
            wait_until(lambda: balancer.proxy.text().count("hold.sock:$scrimp_at_") == 1, PATIENCE,
                       "one location holds them")
        held = [self.hold(balancer, domain, f"/{name}") for name, domain in domains.items()]
        self.end_command()
        echo.start()
        self.assertEqual([each.result().body for each in held],
                         [f"v2 GET /{name} 0" for name in domains])
        self.assert_ends(deploy, WELL)

    def test_an_application_that_never_comes_back_gives_the_error_page(self) -> None:
        balancer, echo = self.one_machine()
        deploy = self.deploy(balancer, "--timeout", "3s")
        echo.stop()
        self.assert_error_page(self.hold(balancer).result())
        wait_until(lambda: self.waiting(balancer) == 0, PATIENCE, "the slot is free")
        last = self.hold(balancer, method="POST", body=b"order")
        self.end_command()
        self.assert_error_page(last.result())
        self.assert_ends(deploy, FAILED, "web is not healthy")
        wait_until(lambda: self.row(balancer)["state"] == "unhealthy", PATIENCE, "the hold ends")
        self.assert_error_page(balancer.get())


class Long(HoldCase):
    def test_requests_go_to_the_old_version_if_the_deployment_fails_or_is_killed(self) -> None:
        balancer = self.balancer(on_all_unhealthy="none")
        (b1,) = self.serving(balancer, 1)
        deploy = self.deploy(b1)
        held = self.hold(balancer, method="POST", body=b"order")
        self.end_command(7)
        self.assert_ends(deploy, FAILED, "status 7")
        self.assertEqual(held.result().status, 200)

        deploy = self.deploy(b1)
        held = self.hold(balancer)
        deploy.process.kill()
        self.assertEqual(held.result().status, 200)

    def test_waiting_requests_end_when_a_node_stops(self) -> None:
        balancer = self.balancer()
        (b1,) = self.serving(balancer, 1)
        deploy = self.deploy(b1, "--timeout", "2m")
        held = self.hold(balancer, method="POST", body=b"order")
        balancer.node.kill()
        self.assertEqual(held.result().status, 200, "the old version is still running")
        self.assertEqual(balancer.get().status, 200)
        b1.server.stop()
        self.assertEqual(balancer.get(method="POST", body=b"order").status, 503)
        self.assertEqual(balancer.get(headers={"Accept": "text/event-stream"}).status, 503)

        balancer.start()
        wait_until(lambda: self.row(balancer)["state"] == "draining", PATIENCE, "it knows again")
        held = self.hold(balancer)
        b1.server.start()
        self.end_command()
        self.assertEqual(held.result().status, 200)
        self.assert_ends(deploy, WELL)

        self.deploy(b1, "--timeout", "2m")
        held = self.hold(balancer)
        b1.node.stop(PATIENCE)
        self.assertEqual(held.result().status, 503)

    def test_a_connection_that_was_idle_before_the_deployment_does_not_get_past_it(self) -> None:
        balancer, echo = self.one_machine()
        balancer.wait_answer(200)
        client = Client(balancer.proxy.chain, balancer.address, VISITOR)
        connection = http.client.HTTPConnection(WEB)
        self.addCleanup(connection.close)
        connection.sock = client.open(WEB, HTTPS_PORT)
        connection.request("GET", "/")
        connection.getresponse().read()
        deploy = self.deploy(balancer)
        echo.stop()
        if ENGINE != "haproxy":  # The other proxies close idle connections at a reload.
            self.assertEqual(connection.sock.recv(1), b"")
            connection.close()
            connection.sock = client.open(WEB, HTTPS_PORT)
        connection.request("POST", "/", b"order")
        wait_until(lambda: self.waiting(balancer) == 1, PATIENCE, "the request waits")
        echo.start()
        self.end_command()
        self.assertEqual(connection.getresponse().read(), b"v2 POST / 5")
        self.assert_ends(deploy, WELL)

    def test_requests_beyond_the_limit_are_rejected_at_once(self) -> None:
        balancer, echo = self.one_machine()
        deploy = self.deploy(balancer, "--timeout", "2m")
        client = Client(balancer.proxy.chain, balancer.address, VISITOR)
        visitors = [self.enterContext(client.open(WEB, HTTPS_PORT)) for _ in range(HELD_MAX)]
        for visitor in visitors:
            visitor.sendall(f"GET / HTTP/1.1\r\nHost: {WEB}\r\n\r\n".encode())
        wait_until(lambda: self.waiting(balancer) == HELD_MAX, PATIENCE, "the gate is full")
        self.assert_error_page(balancer.get())
        if ENGINE != "haproxy":  # It does not notice that a waiting visitor has left.
            visitors.pop().close()
            wait_until(lambda: self.waiting(balancer) < HELD_MAX, PATIENCE, "a slot is free")
            self.hold(balancer)
        echo.stop()
        echo.start()
        self.end_command()
        self.assertEqual({visitor.recv(12) for visitor in visitors}, {b"HTTP/1.1 200"})
        self.assert_ends(deploy, WELL)

    @unittest.skipIf(ENGINE == "haproxy", "HAProxy serves no sockets")
    def test_an_application_at_a_socket_finishes_its_requests_and_is_waited_for(self) -> None:
        balancer, echo = self.one_machine(path=os.path.join(self.directory, "app.sock"))
        balancer.wait_answer(200)
        slow = self.pool.submit(balancer.get, path="/slow", seconds=PATIENCE)
        self.assertTrue(echo.is_busy.wait(PATIENCE))
        deploy = self.begin_deploy(balancer)
        deploy.wait_output("waiting: 1 request under way")
        held = self.hold(balancer, method="POST", body=b"order")
        echo.may_finish.set()
        self.assertEqual(slow.result().body, "v1 GET /slow 0")
        deploy.wait_output("running the command")
        echo.stop()
        self.end_command()
        deploy.wait_output("waiting: nothing listens on")
        echo.start()
        self.assertEqual(held.result().body, "v2 POST / 5")
        self.assert_ends(deploy, WELL)

    def with_authentication(self) -> tuple[Balancer, Echo, Callable[[], login.Login]]:
        """`web` is at /app, and so is a folder at FILES where the proxy serves folders."""
        guard = {"application": "sso", "path": login.PATH, "open-paths": ["/app/open"]}
        others = [{**site("sso", SSO, application_host="127.0.0.1"), "application-port": 9091}]
        if ENGINE != "haproxy":
            others.append({"name": "files", "domains": [FILES], "forward-auth": guard,
                           "folder": os.path.dirname(self.write("files/index.html", "a file"))})
        balancer, echo = self.one_machine(*others, forward_auth=guard, paths=["/app"],
                                          strip_prefix=True)

        def start_service() -> login.Login:
            with balancer.network.enter():
                service = login.Login("127.0.0.1", 9091)
            self.addCleanup(service.close)
            return service

        return balancer, echo, start_service

    def test_a_request_is_authenticated_once_before_it_waits(self) -> None:
        balancer, _, start_service = self.with_authentication()
        service = start_service()
        balancer.wait_answer(302, path="/app/")
        deploy = self.deploy(balancer)
        self.assertEqual(balancer.get(path="/app/").status, 302)
        self.assertEqual(balancer.get(path="/app/", headers={"Cookie": "session=mute"}).status, 403)
        service.asked.clear()
        joe = self.hold(balancer, WEB, "/app/a", method="POST", body=b"order",
                        headers={"Cookie": "session=joe", "Remote-User": "root"})
        renewed = self.hold(balancer, WEB, "/app/b", headers={"Cookie": "session=old"})
        anonymous = self.hold(balancer, WEB, "/app/open", headers={"Remote-User": "root"})
        preflight = self.hold(balancer, WEB, "/app/open", method="OPTIONS", headers={
            "Origin": "https://a.example", "Access-Control-Request-Method": "PUT"})
        self.end_command()
        self.assertEqual(joe.result().body, "v1 POST /a 5 joe")
        self.assertIn("session=new", renewed.result().headers["set-cookie"])
        self.assertEqual(anonymous.result().body, "v1 GET /open 0")
        self.assertEqual(preflight.result().body, "v1 OPTIONS /open 0")
        self.assertEqual(sum(each.get("cookie") == "session=old" for each in service.asked), 1)
        self.assert_ends(deploy, WELL)

    def test_sites_wait_for_their_authentication_service(self) -> None:
        balancer, _, start_service = self.with_authentication()
        service = start_service()
        balancer.wait_answer(302, path="/app/")
        wait_until(lambda: self.row(balancer, "sso")["state"] == "healthy", PATIENCE, "sso is up")
        deploy = self.deploy(balancer, name="sso")
        service.close()
        session = {"Cookie": "session=joe"}
        joe = self.hold(balancer, WEB, "/app/a", method="POST", body=b"order", headers=session)
        rejected = [self.hold(balancer, WEB, "/app/a", headers={"Remote-User": "root"})]
        if ENGINE != "haproxy":
            file = self.hold(balancer, FILES, headers=session)
            rejected.append(self.hold(balancer, FILES))
        self.assertEqual(balancer.get(path="/app/open").body, "v1 GET /open 0")
        start_service()
        self.end_command()
        self.assertEqual(joe.result().body, "v1 POST /a 5 joe")
        self.assertEqual({each.result().status for each in rejected}, {302})
        if ENGINE != "haproxy":
            self.assertEqual(file.result().body, "a file")
        self.assert_ends(deploy, WELL)

    def test_a_standby_is_not_used_and_can_be_deployed(self) -> None:
        balancer = self.balancer()
        (b1,) = self.serving(balancer, 1)
        spare = self.backend("spare", site(standby=True))
        wait_until(lambda: balancer.upstreams().get("spare", {}).get("state") == "healthy",
                   PATIENCE, "the standby is healthy")
        deploy = self.deploy(b1)
        held = self.hold(balancer, WEB, "/order")
        self.end_command()
        self.assertEqual(held.result().backend, "b1")
        self.assert_ends(deploy, WELL)
        self.assert_ends(self.command(spare, "deploy", "web", "--", "true"), WELL, "in reserve")
        self.assertEqual(spare.server.count("/order"), 0)


class Measurement(HoldCase):
    """The application is stopped at once, and listens again after START_SECONDS."""

    @contextlib.contextmanager
    def load(self, name: str, chain: str, address: str) -> Iterator[SteadyLoad]:
        with SteadyLoad(chain, WEB, HTTPS_PORT, address, RATE) as load:
            yield load
        print(f"\n{name}, {RESTARTS} restarts: {load.summary()}; {load_text()}")

    def test_twenty_restarts(self) -> None:
        balancer, echo = self.one_machine()
        balancer.wait_answer(200)
        with self.load(f"scrimplb with {ENGINE}", balancer.proxy.chain, balancer.address) as load:
            for _ in range(RESTARTS):
                deploy = self.deploy(balancer)
                echo.stop()
                self.end_command()
                time.sleep(START_SECONDS)
                echo.start()
                self.assert_ends(deploy, WELL)
                self.assertNotIn("warning", deploy.output())
                time.sleep(1)
        # Caddy may reset a new connection when it loads a configuration (docs/caddy.md).
        self.assertEqual([cause for cause in load.failed
                          if ENGINE != "caddy" or "ConnectionResetError" not in cause], [])

    @unittest.skipUnless(ENGINE == "caddy", "this test is about Caddy")
    def test_twenty_restarts_behind_plain_caddy(self) -> None:
        chain, key = make_certificate(self.directory)
        network = Network()
        self.addCleanup(network.close)
        echo = Echo(network, ("127.0.0.1", APPLICATION_PORT))
        self.addCleanup(echo.stop)
        echo.start()
        caddyfile = self.write("Caddyfile", f"""{{
            admin off
            auto_https off
        }}
        {WEB} {{
            tls {json.dumps(chain)} {json.dumps(key)}
            reverse_proxy 127.0.0.1:{APPLICATION_PORT} {{
                lb_try_duration 30s
            }}
        }}""")
        log = os.path.join(self.directory, "caddy.log")
        caddy = Process([CADDY, "run", "--config", caddyfile], log, env={
            **os.environ, "XDG_DATA_HOME": self.directory, "XDG_CONFIG_HOME": self.directory})
        self.addCleanup(caddy.kill)
        wait_until(lambda: Client(chain).get(WEB, HTTPS_PORT).status == 200, PATIENCE, "Caddy runs")
        with self.load("Caddy with lb_try_duration", chain, "127.0.0.1"):
            for _ in range(RESTARTS):
                time.sleep(3)
                echo.stop()
                time.sleep(START_SECONDS)
                echo.start()
        self.assertEqual(Client(chain).get(WEB, HTTPS_PORT).body, f"v{RESTARTS + 1} GET / 0")


if __name__ == "__main__":
    unittest.main()
