"""Several balancers with a proxy each, and backends whose applications misbehave as told.

Each test has a private network. In it every balancer has a network of its own, so all proxies
listen on port 443, and visitors come from another address than the balancer's.
"""

import contextlib
import http.server
import json
import os
import shutil
import socket
import subprocess
import sys
import tempfile
import threading
import time
import unittest
from collections.abc import Callable
from typing import Any

from . import socket_client
from .case import LOG_LINES_SHOWN, WEB
from .client import Client, Response
from .cluster import ENGINES
from .machines.namespace import NamespaceMachine
from .machines.network import SWITCH, SWITCH_ADDRESS, make_switch, new_network
from .machines.process import ProcessMachine
from .network import PrivateNetwork
from .node import SCRIMPLB, Node, application, scrimplb
from .process import Process, run
from .proxy import read
from .wait import join, wait_until

Json = dict[str, Any]

PATIENCE = 60
"""Seconds that any wait may take. A test that passes is no slower for it."""

WELL, FAILED, DEGRADED = 0, 1, 3
"""Exit statuses of the verbs."""

VISITOR, OFFICE = SWITCH_ADDRESS, "10.0.0.253"
HTTPS_PORT, APPLICATION_PORT = 443, 8080

QUICK_CHECK = {"interval": "1s", "timeout": "1s", "rise": 1, "fall": 2}

ENGINE = os.environ.get("SCRIMP_ENGINE", "nginx")


def site(name: str = "web", domain: str = WEB, **options: Any) -> Json:
    """An application; `basic_auth=…` stands for the key `basic-auth`."""
    return {**application(name, HTTPS_PORT, APPLICATION_PORT, [domain]),
            "health-check": QUICK_CHECK, **_dashed(options)}


def _dashed(options: Json) -> Json:
    return {key.replace("_", "-"): value for key, value in options.items()}


class Server:
    """An application in threads of the test. It answers with `status`. While it is frozen, and at
    /hold, it takes requests and does not answer until thaw(). stop() cuts all connections."""

    def __init__(self, name: str, address: str, port: int = APPLICATION_PORT) -> None:
        self.name = name
        self.address = address
        self.port = port
        self.status = 200
        self.is_frozen = False
        self.thawed = threading.Event()
        self.requests: list[tuple[str, str]] = []
        """Path and User-Agent, except of the balancer's own visits."""
        self.visits = 0
        """The balancer's own visits that have received a response."""
        self.connections: set[socket.socket] = set()
        self._listener: _Listener | None = None

    @property
    def alive(self) -> bool:
        return self._listener is not None

    def start(self) -> None:
        if self._listener is None:
            self._listener = _Listener(self)
            threading.Thread(target=self._listener.serve_forever, args=(0.02,), daemon=True).start()

    def stop(self) -> None:
        listener, self._listener = self._listener, None
        if listener is None:
            return
        listener.shutdown()
        listener.server_close()
        for connection in list(self.connections):
            with contextlib.suppress(OSError):
                connection.shutdown(socket.SHUT_RDWR)

    def thaw(self) -> None:
        self.is_frozen = False
        self.thawed.set()

    def count(self, path: str) -> int:
        return sum(asked == path for asked, _ in list(self.requests))


class _Listener(http.server.ThreadingHTTPServer):
    block_on_close = False
    request_queue_size = 511

    def __init__(self, owner: Server) -> None:
        self.owner = owner
        super().__init__((owner.address, owner.port), _Handler)

    def server_bind(self) -> None:
        """Without the base class's question to the name service."""
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        self.socket.bind(self.server_address)

    def process_request(self, request: Any, client_address: Any) -> None:
        self.owner.connections.add(request)
        super().process_request(request, client_address)

    def close_request(self, request: Any) -> None:
        self.owner.connections.discard(request)
        super().close_request(request)

    def handle_error(self, *_: Any) -> None:
        pass  # Visitors hang up on purpose.


class _Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: _Listener

    def handle(self) -> None:
        if self.connection.recv(1, socket.MSG_PEEK) == b"\x16":  # TLS, refused as web servers do.
            self.connection.sendall(b"HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n")
        else:
            super().handle()

    def _answer(self) -> None:
        owner = self.server.owner
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if (agent := self.headers.get("User-Agent", "")) != "scrimplb-visit":
            owner.requests.append((self.path, agent))
        if owner.is_frozen or self.path == "/hold":
            owner.thawed.wait()
        self.send_response(owner.status)
        self.send_header("X-Backend", owner.name)
        self.send_header("Content-Length", "0")
        self.end_headers()
        owner.visits += agent == "scrimplb-visit"

    do_GET = do_POST = do_PUT = do_DELETE = do_MOVE = _answer

    def log_message(self, *_: Any) -> None:
        pass


class Host:
    """A machine with a node, and with a server for all its applications."""

    def __init__(self, name: str, address: str, directory: str, seeds: str,
                 kind: type[ProcessMachine] = ProcessMachine) -> None:
        self.name = name
        self.address = address
        self.machine = kind(name, directory, address)
        self.network = self.machine.network
        self.server = Server(name, address)
        state = os.path.join(directory, f"state-{name}")
        os.mkdir(state)
        self.config: Json = {
            "node-name": name, "bind-address": address, "port": "9999", "log-level": "debug",
            "state-dir": state, "provider": "file",
            "provider-config": {"path": os.path.join(directory, seeds)}}
        self.node = Node(name, directory, self.config)

    def start(self) -> None:
        """Returns when the node answers verbs."""
        if "backend-config" in self.config:
            self.start_server()
        with self.network.enter():
            self.node.start()
        wait_until(self.status, PATIENCE, f"{self.name} answers")

    def start_server(self) -> None:
        with self.network.enter():
            self.server.start()

    def stop(self) -> None:
        """In order: the node leaves, then the application ends."""
        self.node.stop(PATIENCE)
        self.server.stop()

    def crash(self) -> None:
        if self.node.alive:
            self.node.kill()
        self.server.stop()

    def verb(self, *words: str) -> subprocess.CompletedProcess[str]:
        return scrimplb(*words, "--socket", self.node.admin_socket, seconds=2 * PATIENCE)

    def must(self, *words: str, status: int = WELL) -> str:
        """Runs a verb that has to exit with `status`; returns all that it printed."""
        done = self.verb(*words)
        if done.returncode != status:
            raise AssertionError(f"'{' '.join(words)}' on {self.name} exits with {done.returncode},"
                                 f" not {status}:\n{done.stdout}{done.stderr}")
        return done.stdout + done.stderr

    def wait_says(self, words: list[str], status: int, *parts: str) -> str:
        """Until the verb exits with `status` and prints all of `parts`."""
        said = ""

        def says() -> bool:
            nonlocal said
            done = self.verb(*words)
            said = f"{done.stdout}{done.stderr}exit status {done.returncode}"
            return done.returncode == status and all(part in said for part in parts)

        try:
            wait_until(says, PATIENCE, f"{words} on {self.name}: {status}, {parts}", every=0.1)
        except AssertionError as error:
            raise AssertionError(f"{error}\n{said}") from None
        return said

    def wait_status(self, status: int, *parts: str) -> str:
        return self.wait_says(["status"], status, *parts)

    def status(self) -> Json:
        return socket_client.ask(self.node, "/v1/status").json

    def codes(self) -> set[str]:
        """The codes of the problems in the node's status."""
        return {problem["code"] for problem in self.status()["problems"]}

    def wait_problem(self, code: str, *parts: str, seconds: float = PATIENCE) -> Json:
        """Waits for a problem with this code that mentions each of `parts`, and returns it."""
        def matching() -> list[Json]:
            return [each for each in self.status()["problems"] if each["code"] == code
                    and all(part in " ".join(map(str, each.values())) for part in parts)]
        try:
            wait_until(matching, seconds, f"{self.name} reports {code} with {parts}", every=0.1)
        except AssertionError as error:
            raise AssertionError(f"{error}; it reports {self.status()['problems']}") from None
        return matching()[0]

    def members(self) -> list[str]:
        rows = socket_client.ask(self.node, "/v1/members").json["members"]
        return sorted(row["name"] for row in rows if row["state"] == "alive")

    def offline(self) -> list[str]:
        return [machine["name"] for machine in self.status()["offline"]]

    def wait_offline(self, *names: str) -> None:
        wait_until(lambda: sorted(self.offline()) == sorted(names), PATIENCE,
                   f"{self.name} lists {names} as offline", every=0.1)

    def announce(self, *applications: Json) -> str:
        """Changes the file and reloads; returns what `reload` printed."""
        self.config["backend-config"]["applications"] = list(applications)
        self.node.write_config()
        return self.must("reload")


class Balancer(Host):
    def __init__(self, name: str, address: str, directory: str, seeds: str, settings: Json) -> None:
        super().__init__(name, address, directory, seeds, NamespaceMachine)
        if ENGINE == "caddy":
            with self.network.enter():
                PrivateNetwork.hand_connections_on()
        self.proxy = proxy = ENGINES[ENGINE](os.path.join(directory, name), 1)
        self.settings: Json = {
            "generator": proxy.generator, "generator-target": proxy.target,
            "tls-chain-location": proxy.chain, "tls-key-location": proxy.key,
            "check-command": proxy.check_command(), "reload-command": proxy.reload_command(),
            **proxy.settings(), **settings}
        self.config |= {"lb": True, "resolver": "static", "resolver-config": {"address": address},
                        "load-balancer-config": self.settings}
        self._clients = {source: Client(proxy.chain, address, source)
                         for source in (VISITOR, OFFICE)}

    def start_proxy(self) -> None:
        with self.network.enter():
            self.proxy.start()

    def get(self, domain: str = WEB, path: str = "/", source: str = VISITOR,
            **options: Any) -> Response:
        return self._clients[source].get(domain, HTTPS_PORT, path, **options)

    def connect(self) -> socket.socket:
        connection: socket.socket = self._clients[VISITOR].open(WEB, HTTPS_PORT)
        return connection

    def wait_answer(self, status: int, domain: str = WEB, path: str = "/", **options: Any) -> None:
        seen: list[int] = []

        def answers() -> bool:
            seen[:] = [self.get(domain, path, **options).status]
            return seen == [status]

        try:
            wait_until(answers, PATIENCE, f"{status} for {domain}{path} at {self.name}", every=0.05)
        except AssertionError as error:
            raise AssertionError(f"{error}; got {seen}\n{self.verb('status').stdout}") from None
        self.wait_for_old_workers()

    def wait_for_old_workers(self) -> None:
        self.proxy.wait_for_old_workers(PATIENCE)

    def wait_answered_by(self, *hosts: Host, domain: str = WEB) -> None:
        """Until each of them has answered a visitor, and the balancer has nothing left to do."""
        missing = {host.name for host in hosts}

        def have_answered() -> bool:
            missing.discard(self.get(domain).backend)
            return not missing

        wait_until(have_answered, PATIENCE, f"{self.name} sends visitors to {sorted(missing)}")
        wait_until(lambda: self.status()["rollout"]["phase"] == "idle", PATIENCE, "no rollout")
        self.wait_for_old_workers()

    def upstreams(self) -> dict[str, Json]:
        """The rows of `routes`, by member."""
        routes = socket_client.ask(self.node, "/v1/routes").json["routes"]
        return {row["member"]: row for route in routes for row in route["upstreams"]}

    def configure(self, **settings: Any) -> str:
        """Changes load-balancer-config and reloads; returns what `reload` printed."""
        self.settings |= _dashed(settings)
        self.node.write_config()
        return self.must("reload")


class Command:
    """A verb that runs while the test goes on."""

    def __init__(self, host: Host, verb: str, *words: str) -> None:
        descriptor, self._log = tempfile.mkstemp(dir=os.path.dirname(host.node.log_path))
        os.close(descriptor)
        self.process = Process([SCRIMPLB, verb, "--socket", host.node.admin_socket, *words],
                               self._log)

    def output(self) -> str:
        return read(self._log)

    def wait_output(self, part: str) -> None:
        wait_until(lambda: part in self.output() or not self.process.alive, PATIENCE, repr(part))
        if part not in self.output():
            raise AssertionError(f"it has ended without {part!r}:\n{self.output()}")


class FleetCase(unittest.TestCase):
    """Nothing runs until the test adds it. Logs are shown if it fails."""

    _logs: list[tuple[str, list[str]]] = []

    def setUp(self) -> None:
        self.enterContext(new_network())
        make_switch(VISITOR, OFFICE)
        self.directory = tempfile.mkdtemp(prefix="scrimp-")
        self.hosts: list[Host] = []
        self.addCleanup(self._take_down)

    def _take_down(self) -> None:
        self._logs = [(host.name, host.node.log().splitlines()[-LOG_LINES_SHOWN:])
                      for host in self.hosts]
        for host in self.hosts:
            host.server.thaw()
            host.crash()
            if isinstance(host, Balancer):
                host.proxy.stop()
            host.machine.close()
        if os.environ.get("SCRIMP_KEEP"):
            print(f"kept: {self.directory}")
        else:
            shutil.rmtree(self.directory, ignore_errors=True)

    def run(self, result: Any = None) -> Any:
        before = len(result.failures + result.errors) if result else 0
        super().run(result)
        if result and len(result.failures + result.errors) > before:
            for name, lines in self._logs[:4]:
                print(f"--- log of {name}", *lines, sep="\n    ", file=sys.stderr)
        return result

    def _next_address(self) -> str:
        return f"10.0.0.{len(self.hosts) + 1}"

    def balancer(self, name: str = "lb1", seeds: str = "seeds.json", config: Json | None = None,
                 capabilities: tuple[str, ...] = (), **settings: Any) -> Balancer:
        """Started, and published in the file `seeds`. `settings` go into load-balancer-config."""
        made = Balancer(name, self._next_address(), self.directory, seeds, _dashed(settings))
        made.config |= config or {}
        made.node.capabilities += capabilities
        self.hosts.append(made)
        made.start_proxy()
        made.start()
        wait_until(lambda: made.address in read(os.path.join(self.directory, seeds)), PATIENCE,
                   f"{name} has published its address")
        return made

    def backend(self, name: str, *applications: Json, seeds: str = "seeds.json",
                config: Json | None = None) -> Host:
        """Started; by default with site()."""
        made = Host(name, self._next_address(), self.directory, seeds)
        run("ip", "addr", "add", f"{made.address}/24", "dev", SWITCH)
        made.config |= {"backend-config": {"applications": list(applications or [site()])},
                        **(config or {})}
        self.hosts.append(made)
        made.start()
        return made

    def serving(self, balancer: Balancer, count: int, *applications: Json) -> list[Host]:
        """So many backends, b1 and on, which all get visitors."""
        backends = [self.backend(f"b{n + 1}", *applications) for n in range(count)]
        balancer.wait_answered_by(*backends)
        self.wait_together()
        return backends

    def wait_together(self) -> None:
        living = [host for host in self.hosts if host.node.alive]
        names = sorted(host.name for host in living)
        wait_until(lambda: all(host.members() == names for host in living), PATIENCE,
                   f"{names} know each other", every=0.05)

    def command(self, host: Host, verb: str, *words: str) -> Command:
        made = Command(host, verb, *words)
        self.addCleanup(made.process.kill)
        return made

    def assert_ends(self, command: Command, status: int, *parts: str) -> None:
        self.assertEqual(command.process.wait(4 * PATIENCE), status, command.output())
        for part in parts:
            self.assertIn(part, command.output())

    def write(self, name: str, content: str | Json) -> str:
        """A file in the test's directory, put in place at once; returns its path."""
        path = os.path.join(self.directory, name)
        os.makedirs(os.path.dirname(path), exist_ok=True)
        draft = os.path.join(self.directory, "draft")
        with open(draft, "w", encoding="utf-8") as file:
            file.write(content if isinstance(content, str) else json.dumps(content))
        os.replace(draft, path)
        return path


class Visitors:
    """Threads that each call `visit` about `rate` times a second, within a `with` block. `results`
    has the statuses, and the text of each error. On a busy machine they ask less often."""

    def __init__(self, visit: Callable[[], Response], threads: int = 4, rate: float = 10) -> None:
        self.results: list[int | str] = []
        self._ends = threading.Event()
        self._threads = [threading.Thread(target=self._run, args=(visit, 1 / rate), daemon=True)
                         for _ in range(threads)]

    def _run(self, visit: Callable[[], Response], pause: float) -> None:
        due = time.monotonic()
        while not self._ends.wait(max(0, due - time.monotonic())):
            due = max(due + pause, time.monotonic())
            try:
                self.results.append(visit().status)
            except OSError as error:
                self.results.append(repr(error))

    def __enter__(self) -> "Visitors":
        for thread in self._threads:
            thread.start()
        return self

    def __exit__(self, *_: Any) -> None:
        self._ends.set()
        for thread in self._threads:
            join(thread)

    @property
    def failed(self) -> list[int | str]:
        return [result for result in self.results if result != 200]
