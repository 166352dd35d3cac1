"""The move that docs/containers.md describes, with real containers that docker-compose starts. The
old proxy is real Traefik, from the PATH or from build/traefik."""

import os
import pathlib
import shutil
import tarfile
import unittest

from harness.container_case import WATCHER, ContainerCase, Host, set_up_network
from harness.container_move import PASSWORD, answer_of, confirm, preview, status_of, type_command
from harness.network import free_port
from harness.process import ROOT, Process, run
from harness.wait import wait_until

STACK = pathlib.Path(ROOT, "tests", "e2e", "move")
FETCHED_TRAEFIK = pathlib.Path(ROOT, "build", "traefik", "bin")
STATUSES = [
    (200, "https://wiki.example/", PASSWORD), (401, "https://wiki.example/", {}),
    (200, "https://cloud.example/", {}), (301, "https://cloud.example/.well-known/caldav", {}),
    (301, "https://www.cloud.example/a?b", {}), (403, "https://cloud.example/admin/users", {}),
    (200, "http://notes.lan/", {})]
PREFLIGHT = {"Origin": "https://b.example", "Access-Control-Request-Method": "PUT"}


def setUpModule() -> None:
    set_up_network()


def compose(host: Host, folder: pathlib.Path, *words: str) -> None:
    host.engine.execute("env", "--chdir", str(folder), "docker-compose", *words,
                        ENGINE_SOCKET=str(host.engine.socket))


class FromTraefik(ContainerCase):
    def import_traefik(self, host: Host, program: str) -> None:
        path = os.path.join(self.cluster.directory, "traefik.tar")
        with tarfile.open(path, "w", dereference=True) as image:
            image.add(program, "traefik")
            for word in run("ldd", "/bin/sh").split():  # The C library and its loader.
                if word.startswith("/"):
                    image.add(word)
        host.engine("import", "--change", 'ENTRYPOINT ["/traefik"]', path, "traefik")

    def has_the_same_statuses(self, when: str) -> None:
        for status, url, headers in STATUSES:
            wait_until(lambda: status_of(url, headers) == status, 60, f"{when}: {url} {status}")
        self.assertEqual(status_of("https://cloud.example/", {}, "127.0.0.9"), 403, when)
        asked = answer_of("https://wiki.example/", PREFLIGHT, method="OPTIONS")
        self.assertEqual((asked.status, asked.headers["Access-Control-Allow-Origin"],
                          asked.headers["Access-Control-Allow-Methods"]),
                         (200, "https://b.example", "GET,PUT"), when)
        self.assertNotEqual(status_of("http://hidden.lan/", {}), 200, when)

    def test_requests_get_the_same_statuses_before_after_and_when_traefik_is_gone(self) -> None:
        program = shutil.which("traefik") or shutil.which("traefik", path=FETCHED_TRAEFIK)
        if not program:
            self.skipTest("traefik is missing; install it, or micromamba so that ./dev fetches it")
        host = Host(type(self), "own", has_node=False)
        folder = shutil.copytree(STACK, pathlib.Path(self.cluster.directory, "stack"))
        self.import_traefik(host, program)
        compose(host, folder, "up", "--detach")
        self.has_the_same_statuses("before")
        told = preview(host, "balancer")
        self.assertEqual(told.returncode, 1)
        self.assertRegex(told.stdout, "refused +stack.hidden.1: .*exposedByDefault=false")
        self.assertRegex(told.stdout, "closed +stack.cloud.1")
        self.assertRegex(told.stdout, "unknown +for stack.cloud.1: .*/admin.php")
        self.assertRegex(confirm(host, "cloud").stdout, "served +stack.cloud.1")
        compose(host, folder, "stop", "traefik")
        self.cluster.start_balancer()
        host.start_watcher()
        self.addCleanup(lambda: host.watcher.kill())
        self.has_the_same_statuses("after")
        compose(host, folder, "rm", "--force", "traefik")
        (folder / "dynamic.yml").unlink()
        host.watcher.stop()
        host.start_watcher()
        compose(host, folder, "up", "--detach", "--force-recreate", "wiki", "cloud")
        self.has_the_same_statuses("without Traefik")


class ToABackend(ContainerCase):
    def test_the_printed_override_serves_the_site(self) -> None:
        self.cluster.start_balancer()
        host = Host(type(self), "one", "10.0.0.6")
        folder = shutil.copytree(STACK, pathlib.Path(self.cluster.directory, "stack"))
        compose(host, folder, "up", "--detach", "notes")
        told = preview(host, "backend")
        self.assertEqual(told.returncode, 1, told.stdout)
        (folder / "compose.override.yaml").write_text(told.stdout.partition("\n\n")[2])
        (folder / ".env").write_text("PRIVATE_ADDRESS=10.0.0.6\n")
        compose(host, folder, "up", "--detach", "notes")
        self.assertRegex(preview(host, "backend").stdout, "closed +stack.notes.1")
        confirmed = type_command(host, "scrimplb containers backend --confirm notes")
        self.assertEqual(confirmed.returncode, 0)
        wait_until(lambda: status_of("http://notes.lan/", {}) == 200, 60, "it is served")


class Addresses(ContainerCase):
    """The watcher reaches the engine through a socket proxy."""

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.host = host = Host(cls, "own", has_node=False)
        cls.cluster.start_balancer()
        port, log = free_port(), f"{cls.cluster.directory}/watcher.log"
        cls.addClassCleanup(Process(
            ["socat", f"TCP-LISTEN:{port},bind=127.0.0.1,reuseaddr,fork",
             f"UNIX:{host.engine.socket}"], log).kill)
        cls.addClassCleanup(Process([WATCHER, "--config-file", host.node.config_path], log,
                                    {"DOCKER_HOST": f"tcp://127.0.0.1:{port}"}).kill)

    def test_of_two_networks_the_one_that_answers_is_taken(self) -> None:
        engine = self.host.engine
        engine("network", "create", "--subnet=10.77.0.0/24", "apart")
        run("ip", "route", "add", "unreachable", "10.77.0.2")
        engine.run("two", {"scrimplb.domains": "two.scrimp.test"}, "--network=apart", "--expose=80")
        engine("network", "connect", "bridge", "two")
        self.wait_answered("two.scrimp.test", "two")

    def test_a_container_with_ipv6_only_is_served(self) -> None:
        """Docker before 28 has no network without IPv4, so that address is made unreachable."""
        engine = self.host.engine
        engine("network", "create", "--ipv6", "--subnet=fd77::/64", "--subnet=10.78.0.0/24", "six")
        run("ip", "route", "add", "unreachable", "10.78.0.2")
        engine.run("six", {"scrimplb.domains": "six.scrimp.test"}, "--network=six", "--expose=80",
                   "--env=IPV6=1")
        self.wait_answered("six.scrimp.test", "six")

    def test_a_port_proxy_is_not_taken_for_the_application(self) -> None:
        for name, port in (("all", "81"), ("local", "127.0.0.1::81")):
            self.host.engine.run(name, {"scrimplb.domains": f"{name}.scrimp.test"}, "-p", port)
            wait_until(lambda: "is not listening" in self.host.containers().get(name, ""), 60,
                       f"{name} is not served")


if __name__ == "__main__":
    unittest.main()
