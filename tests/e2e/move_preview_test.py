"""The preview of a move, its fixes and `--confirm`, with a real engine and stopped old proxies."""

import os
import pathlib
import re
import shutil
import subprocess
import unittest

from harness.container_case import BALANCER, ContainerCase, Host, set_up_network
from harness.container_move import (PASSWORD, PREVIEW, USER, WEB_PORTS, Headers, confirm,
                                    create_old_proxy, preview, status_of, type_command, wait_status,
                                    wait_watching)
from harness.network import free_port
from harness.node import SCRIMPLB
from harness.pages import command_of
from harness.process import try_run
from harness.wait import wait_until

NGINX_PROXY = "docker.io/nginxproxy/nginx-proxy"
LOOPBACK = "127.0.0.1"
STATIC_FILE = """\
providers:
  docker: {}
entryPoints:
  websecure:
    address: ":443"
    http:
      tls: {}
      middlewares: [staff@docker]
"""


def setUpModule() -> None:
    set_up_network()


class Preview(ContainerCase):
    host: Host

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.host = Host(cls, "own", has_node=False)
        cls.cluster.start_balancer()

    def setUp(self) -> None:
        self.folder = pathlib.Path(self.cluster.directory, self._testMethodName)
        self.folder.mkdir()
        self.addCleanup(self.forget_containers)

    def forget_containers(self) -> None:
        self.host.engine.remove_all()
        for path in self.host.file.parent.iterdir():
            path.unlink()

    def start_watcher(self) -> None:
        self.host.start_watcher()
        self.addCleanup(self.host.watcher.kill)

    def expect(self, done: subprocess.CompletedProcess[str], status: int, *patterns: str) -> None:
        output = done.stdout + done.stderr
        self.assertEqual(done.returncode, status, output)
        for pattern in patterns:
            self.assertRegex(output, pattern)

    def printed(self, pattern: str, text: str) -> str:
        found = re.search(pattern, text)
        assert found, text
        return found[1]

    def wait_open(self, url: str, headers: Headers, source: str = BALANCER) -> None:
        """Also waits for the proxy's old workers, which accept requests briefly after a reload."""
        wait_status(200, url, headers, source)
        self.cluster.wait_quiet(0.5)

    def assert_closed(self, name: str, url: str) -> None:
        """Checks it once the watcher and the node have seen the container."""
        wait_watching(self.host)
        wait_until(lambda: "confirm" in self.host.containers().get(name, ""), 30,
                   f"apps says that {name} needs a confirmation")
        self.cluster.wait_quiet(0.3)
        self.assertEqual(status_of(url, PASSWORD), 503)

    def test_a_site_behind_a_custom_image_is_closed_until_it_is_confirmed(self) -> None:
        host, url = self.host, "https://wiki.scrimp.test/"
        wiki = ("--expose=80", "--env=VIRTUAL_HOST=wiki.scrimp.test")
        (self.folder / "wiki.scrimp.test").write_text(USER + "\n")
        create_old_proxy(host, "front", "example.test/our-front", *WEB_PORTS,
                         "--env=NGINX_PROXY_VERSION=1.6.0",
                         f"--volume={self.folder}:/etc/nginx/htpasswd:ro")
        host.engine.run("wiki", {}, *wiki)
        self.expect(preview(host), 1, "closed +wiki", "wiki.scrimp.test/, basic-auth",
                    "unknown +for wiki: front was built from a custom image",
                    "--confirm wiki", "not ready")
        self.start_watcher()
        self.assert_closed("wiki", url)

        host.engine("rm", "front")
        shutil.rmtree(self.folder)
        host.watcher.stop()
        self.start_watcher()
        self.assert_closed("wiki", url)
        self.expect(confirm(host, "wiki", "wikki"), 1, "wikki.*nothing was confirmed")
        self.expect(preview(host), 1, "closed +wiki")
        self.assert_closed("wiki", url)

        self.expect(confirm(host, "wiki"), 0, "served +wiki", "ready for the move")
        self.assertNotIn("confirm", host.file.read_text())
        self.wait_open(url, PASSWORD)
        self.assertEqual(status_of(url, {}), 401)

        host.engine.remove_all()
        wait_status(503, url, PASSWORD)
        host.engine.run("wiki", {}, *wiki)
        self.wait_open(url, PASSWORD)
        self.assertEqual(status_of(url, {}), 401)

    def test_a_proxy_on_loopback_keeps_its_site_private(self) -> None:
        host, url = self.host, "http://tool.example/"
        tool = ("--expose=80", "--env=VIRTUAL_HOST=tool.example")
        create_old_proxy(host, "front", NGINX_PROXY, f"--publish={LOOPBACK}:80:80")
        host.engine.run("tool", {}, *tool)
        self.expect(preview(host), 1, f"listens only on {LOOPBACK}.*label scrimplb.allow")
        self.start_watcher()
        self.wait_open(url, {}, LOOPBACK)
        self.assertEqual(status_of(url, {}), 403)

        host.engine("stop", "tool")
        host.engine("rm", "tool")
        host.engine.run("tool", {"scrimplb.allow": "10.0.0.0/24"}, *tool)
        self.expect(preview(host), 0, "served +tool")
        self.wait_open(url, {})
        self.assertEqual(status_of(url, {}, LOOPBACK), 403)

    def test_a_static_file_inside_traefik_is_noticed_and_can_be_copied(self) -> None:
        host, url = self.host, "https://git.scrimp.test/"
        create_old_proxy(host, "traefik", "docker.io/library/traefik", *WEB_PORTS,
                         f"--label=traefik.http.middlewares.staff.basicauth.users={USER}",
                         arguments=("--providers.docker", "--entrypoints.websecure.address=:443"))
        static = self.folder / "etc" / "traefik" / "traefik.yml"
        static.parent.mkdir(parents=True)
        static.write_text(STATIC_FILE)
        host.engine("cp", str(self.folder / "etc"), "traefik:/")
        host.engine.run("git", {"traefik.http.routers.git.rule": "Host(`git.scrimp.test`)"},
                        "--expose=80")
        told = preview(host)
        self.expect(told, 1, "closed +git")
        self.start_watcher()
        self.assert_closed("git", url)

        given = pathlib.Path(host.node.config_path).with_name("traefik")
        given.mkdir()
        self.addCleanup(shutil.rmtree, given)
        inner = self.printed(r"such as (\S+)\. If there is one, copy it to /etc/scrimplb/traefik/",
                             told.stdout)
        host.engine(command_of("container-labels.md", "docker cp").split()[1], f"traefik:{inner}",
                    str(given))
        self.expect(preview(host), 0, "served +git", "git.scrimp.test/, basic-auth")
        host.watcher.stop()  # It would read the file within a minute.
        self.start_watcher()
        self.wait_open(url, PASSWORD)
        self.assertEqual(status_of(url, {}), 401)

    def test_the_printed_command_and_label_serve_a_container_without_labels(self) -> None:
        host = self.host
        host.engine.run("blog", {}, f"--publish={LOOPBACK}:{free_port()}:80")
        told = preview(host)
        self.expect(told, 0, "no site +blog", "nothing to move")
        self.expect(type_command(host, self.printed("or run: (.*)", told.stdout)), 0)
        self.wait_answered("blog.example.com", "blog")
        self.expect(type_command(host, "scrimplb unserve blog.example.com"), 0)
        self.wait_answered("blog.example.com", 503)

        host.engine.remove_all()
        host.engine.run("blog", {}, "--expose=80",
                        "--label=" + self.printed(r"add the label ([^\s,]+)", told.stdout))
        self.start_watcher()
        self.wait_answered("blog.example.com", "blog")

    def test_the_preview_needs_no_node_and_no_configuration_file(self) -> None:
        create_old_proxy(self.host, "front", NGINX_PROXY, *WEB_PORTS)
        self.host.engine.run("shop", {}, "--expose=80", "--env=VIRTUAL_HOST=shop.example")
        done = try_run("unshare", "--mount", "sh", "-ec", 'mount -t tmpfs tmpfs /etc; exec "$@"',
                       "sh", SCRIMPLB, *PREVIEW.split()[1:],
                       env={**os.environ, "DOCKER_HOST": f"unix://{self.host.engine.socket}"})
        self.expect(done, 0, "old proxy +front", "served +shop", "ready for the move")
        self.assertEqual(done.stderr, "")

    def test_status_warns_about_the_published_port_of_a_guarded_container(self) -> None:
        host = self.host
        labels = {"scrimplb.domains": "ops.example", "scrimplb.allow": "192.0.2.0/24"}
        host.engine.run("ops", labels, f"--publish={free_port()}:80")
        self.start_watcher()
        wait_until(lambda: "guard-bypassed" in host.node.codes(), 30, "status warns")
        self.assertRegex(type_command(host, "scrimplb status").stdout,
                         r"container\s+ops\s+publishes\s+a\s+port")

        host.engine.remove_all()
        host.engine.run("ops", labels, "--expose=80")
        wait_until(lambda: "guard-bypassed" not in host.node.codes(), 30, "the warning ends")
        wait_status(403, "https://ops.example/", {})


if __name__ == "__main__":
    unittest.main()
