"""What `scrimplb setup` makes of the distribution's nginx, on machines with our packages."""

import contextlib
import pathlib
import resource
import shutil
import socket
import ssl
import tempfile
import threading
import unittest

from harness.distribution import nginx_directives
from harness.installed import InstalledMachine
from harness.nginx import Nginx
from harness.pages import blocks_of, command_of
from harness.setup_case import SetupCase
from harness.site_case import BALANCER, CONFIGURATION, DOMAIN
from harness.wait import wait_until

MAIN = "/etc/nginx/nginx.conf"
OURS = "/etc/nginx/modules-enabled/90-scrimplb.conf"
MODULE = "/etc/nginx/modules-enabled/50-mod-stream.conf"
CHAT = "chat.example.com"
GAME_PORT = 25565


def accept_websockets(listener: socket.socket, accepted: list[socket.socket]) -> None:
    with contextlib.suppress(OSError):
        while True:
            connection = listener.accept()[0]
            accepted.append(connection)
            is_upgrade = b"websocket" in connection.recv(4096)
            connection.sendall(
                b"HTTP/1.1 101 OK\r\nConnection: upgrade\r\nUpgrade: websocket\r\n\r\n"
                if is_upgrade else b"HTTP/1.1 204 OK\r\nConnection: close\r\n\r\n")


class DefaultsCase(SetupCase):
    def start_shop(self) -> InstalledMachine:
        """A balancer with one worker, as on a machine with one CPU."""
        machine = self.add_bare_machine(BALANCER, packages=("scrimplb", "scrimplb-nginx"))
        main = machine.file(MAIN)
        main.write_text(main.read_text().replace("worker_processes auto;", "worker_processes 1;"))
        self.original = main.read_text()
        self.type(machine, "scrimplb setup balancer")
        self.run_application(machine, address="127.0.0.1")
        self.type(machine, f"scrimplb serve {DOMAIN} 8080")
        return machine


class Connections(DefaultsCase):
    def serve_chat(self, machine: InstalledMachine) -> None:
        most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
        resource.setrlimit(resource.RLIMIT_NOFILE, (min(most, 8192), most))
        with machine.network.enter():
            listener = self.enterContext(socket.create_server(("127.0.0.1", 8081), backlog=1024))
        accepted: list[socket.socket] = []
        self.addCleanup(lambda: [each.close() for each in accepted])
        threading.Thread(target=accept_websockets, args=(listener, accepted), daemon=True).start()
        self.type(machine, f"scrimplb serve {CHAT} 8081")

    def open_websockets(self, count: int) -> list[ssl.SSLSocket]:
        """Stops at the first one that fails."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        opened = []
        with contextlib.suppress(OSError):
            while len(opened) < count:
                raw = socket.create_connection((BALANCER, 443), 30)
                raw.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                client = self.enterContext(context.wrap_socket(raw, server_hostname=CHAT))
                client.sendall(f"GET / HTTP/1.1\r\nHost: {CHAT}\r\nConnection: upgrade\r\n"
                               "Upgrade: websocket\r\n\r\n".encode())
                if not client.recv(4096).startswith(b"HTTP/1.1 101"):
                    break
                opened.append(client)
        return opened

    def wait_status(self, machine: InstalledMachine, words: str) -> None:
        self.wait_for(words, lambda: " ".join(
            machine.root.try_run("scrimplb", "status").stdout.split()))

    def test_a_thousand_websockets_leave_other_sites_alone_and_a_purge_restores_nginx(self) -> None:
        machine = self.start_shop()
        self.serve_chat(machine)
        self.assertEqual(len(self.open_websockets(1000)), 1000)
        self.assertIn("the shop", self.visit())
        self.assertNotIn("worker_connections", self.type(machine, "scrimplb status"))
        self.assertNotIn("wrote", self.type(machine, "scrimplb setup balancer"))
        self.type(machine, command_of("nginx.md", "apt purge") + " --yes; nginx -t")
        self.assertEqual(machine.file(MAIN).read_text(), self.original)

    def test_an_earlier_installation_is_told_the_fix_and_status_names_the_limit(self) -> None:
        machine = self.start_shop()
        machine.file(MAIN).write_text(self.original)
        machine.file(OURS).write_text("worker_shutdown_timeout 4h;\n")
        self.assertIn("run: scrimplb setup balancer", machine.root.run(
            "/var/lib/dpkg/info/scrimplb-nginx.postinst", "configure", "0.1.0"))
        self.serve_chat(machine)
        self.wait_status(machine, "worker_connections is 768")
        self.wait_status(machine, "[connection-limit-low]")
        self.assertIn("worker_connections", machine.root.try_run("scrimplb", "doctor").stdout)
        opened = self.open_websockets(1000)
        self.assertIn("the shop", self.visit())
        self.wait_status(machine, "[site-overloaded]")
        # Only a limit above its default share lets the chat use all connections.
        self.type(machine, f"scrimplb set {CHAT} concurrency-limit 1000")
        opened = self.open_websockets(1000)

        def is_visitor_rejected() -> bool:
            if "the shop" not in self.visit():
                return True
            # An earlier connection, such as a probe, has closed and freed its slot.
            opened.extend(self.open_websockets(1000))
            return False

        for _ in range(10):
            wait_until(is_visitor_rejected, 120, "nginx has no connection left")
        self.assertLess(len(opened), 400)
        self.wait_status(machine, "limit of 768 connections (worker_connections)")
        status = self.type(machine, "scrimplb status", 3)
        self.assertIn("[connection-limit-reached]", status)
        self.assertNotIn("[app-errors]", status)
        self.type(machine, "scrimplb setup balancer")
        self.assertEqual(len(self.open_websockets(500)), 500)
        self.assertNotIn("worker_connections", self.type(machine, "scrimplb status"))

    def test_the_private_nginx_of_the_tests_differs_only_as_their_readme_says(self) -> None:
        machine = self.start_shop()
        installed = self.original_with_ours(machine)
        private = Nginx(self.enterContext(tempfile.TemporaryDirectory()), workers=1)
        different = {words.split()[0] for _, words in installed ^ set(nginx_directives(
            pathlib.Path(private.main).read_text().replace("14400s", "4h")))}
        self.assertEqual(
            {name for name in different if not name.endswith(("_temp_path", "_cpu_affinity"))},
            {"user", "daemon", "pid", "load_module", "include", "error_log", "access_log"})
        self.assertIn("access-log", machine.file(CONFIGURATION).read_text())
        self.assertIn("access-log", private.settings())

    @staticmethod
    def original_with_ours(machine: InstalledMachine) -> set[tuple[str, str]]:
        return {each for path in (MAIN, OURS)
                for each in nginx_directives(machine.file(path).read_text())}


class LostBackend(SetupCase):
    def test_force_leave_removes_its_route_right_after_a_restart_of_the_balancer(self) -> None:
        balancer = self.set_up_balancer()
        backend = self.set_up_backend(balancer)
        self.type(backend, f"scrimplb serve {DOMAIN} 8080")
        # The application keeps responding, so the balancer keeps its route.
        backend.systemctl("kill", "scrimplb")
        release = f"scrimplb release {DOMAIN}"
        self.wait_for("is offline", lambda: self.type(balancer, release, status=1))
        advised_command = self.type(balancer, release, status=1).split("`")[1]
        balancer.systemctl("restart", "scrimplb")
        self.assertIn("the shop", self.visit())
        self.type(balancer, advised_command)
        self.assertNotIn("the shop", self.visit())
        balancer.systemctl("restart", "scrimplb")
        self.assertNotIn("the shop", self.visit())
        self.assertNotIn(DOMAIN, balancer.root.try_run("scrimplb", "status").stdout)


class Streams(DefaultsCase):
    def serve_game(self, machine: InstalledMachine, status: int = 0) -> str:
        """The shop's application stands in for the game."""
        command = command_of("tcp-udp.md", "scrimplb serve game").replace("//25565", "//8080")
        return " ".join(self.type(machine, command, status).split())

    def assert_all_is_served(self, machine: InstalledMachine) -> None:
        self.type(machine, "nginx -t")
        self.wait_for("the shop", lambda: self.curl(
            f"curl --silent http://{machine.address}:{GAME_PORT}/"))
        self.assertIn("the shop", self.visit(machine.address))

    def test_tcp_and_udp_work_after_setup_and_after_a_restore(self) -> None:
        machine = self.start_shop()
        self.assertIn(f"allow TCP port {GAME_PORT} on {machine.name}", self.serve_game(machine))
        self.assert_all_is_served(machine)
        with machine.network.enter():
            server = self.enterContext(socket.socket(type=socket.SOCK_DGRAM))
            server.bind(("127.0.0.1", 5353))
        self.assertIn("allow UDP port 53",
                      self.type(machine, command_of("tcp-udp.md", "scrimplb serve dns")))
        client = self.enterContext(socket.socket(type=socket.SOCK_DGRAM))
        client.sendto(b"question", (BALANCER, 53))
        server.settimeout(30)
        self.assertEqual(server.recv(100), b"question")

        (backup,), restore = blocks_of("upgrading.md", "Backup and restore")
        self.type(machine, backup)
        machine.systemctl("stop", "scrimplb")
        new = self.add_machine("10.0.0.9", with_nginx=True)
        shutil.copy(machine.file("/root/scrimplb.tgz"), new.file("/root"))
        self.run_application(new, address="127.0.0.1")
        for command in restore:
            self.carry_out(command, new)
        self.assert_all_is_served(new)

    def test_a_missing_module_rejects_only_the_tcp_port(self) -> None:
        machine = self.start_shop()
        self.type(machine, f"mv {MODULE} /root")
        self.assertIn("libnginx-mod-stream", self.serve_game(machine, status=1))
        self.type(machine, "nginx -t")
        self.assertIn("the shop", self.visit())
        self.type(machine, f"mv /root/*.conf {MODULE}")
        self.serve_game(machine)
        self.assert_all_is_served(machine)

    def test_a_stream_block_of_the_operator_is_shared(self) -> None:
        machine = self.start_shop()
        main = machine.file(MAIN)
        main.write_text(main.read_text() + 'stream { server { listen 7000; return "mine"; } }\n')
        self.type(machine, "nginx -t")
        self.assertIn("run `scrimplb setup balancer`", self.serve_game(machine, status=1))
        self.type(machine, "scrimplb setup balancer")
        self.serve_game(machine)
        self.assert_all_is_served(machine)
        with socket.create_connection((BALANCER, 7000), 30) as client:
            self.assertEqual(client.recv(100), b"mine")


if __name__ == "__main__":
    unittest.main()
