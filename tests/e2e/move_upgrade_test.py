"""A machine that moved from other proxies with version 0.2.0 serves the same sites after an
upgrade, and needs no confirmation. That release has written the sample for this test's containers.
"""

import pathlib
import unittest

from harness.container_case import BALANCER, ContainerCase, Host, set_up_network
from harness.container_move import (PASSWORD, USER, WEB_PORTS, confirm, create_old_proxy, preview,
                                    status_of, wait_status, wait_watching)
from harness.process import run
from harness.state_sample import SAMPLES
from harness.wait import wait_until

STRANGER = "127.0.0.9"
DYNAMIC_FILE = """\
http:
  middlewares:
    office:
      ipAllowList:
        sourceRange: [10.0.0.0/24]
"""
CADDYFILE = """\
(office) {
    @outside not remote_ip 10.0.0.0/24
    abort @outside
}
"""
STATUSES = [
    (200, "https://cloud.example/", {}, BALANCER), (403, "https://cloud.example/", {}, STRANGER),
    (401, "https://cloud.example/admin/users", {}, BALANCER),
    (200, "https://cloud.example/admin/users", PASSWORD, BALANCER),
    (403, "https://cloud.example/admin/users", PASSWORD, STRANGER),
    (401, "https://git.example/", {}, BALANCER), (200, "https://git.example/", PASSWORD, STRANGER),
    (401, "https://wiki.example/", {}, BALANCER),
    (200, "https://wiki.example/", PASSWORD, STRANGER),
    (200, "https://mail.example/", {}, BALANCER), (403, "https://mail.example/", {}, STRANGER)]


def setUpModule() -> None:
    set_up_network()


def router(name: str, rule: str, middlewares: str) -> dict[str, str]:
    settings = {"rule": rule, "middlewares": middlewares, "entrypoints": "websecure", "tls": "true"}
    return {f"traefik.http.routers.{name}.{key}": value for key, value in settings.items()}


class WithStoppedProxies(ContainerCase):
    removes_proxies = False

    def create_proxies(self, host: Host, folder: pathlib.Path) -> None:
        (folder / "htpasswd").mkdir(parents=True)
        (folder / "htpasswd" / "wiki.example").write_text(USER + "\n")
        (folder / "dynamic.yml").write_text(DYNAMIC_FILE)
        (folder / "Caddyfile").write_text(CADDYFILE)
        create_old_proxy(host, "traefik", "docker.io/library/traefik", *WEB_PORTS,
                         f"--volume={folder}/dynamic.yml:/dynamic.yml",
                         f"--label=traefik.http.middlewares.staff.basicauth.users={USER}",
                         arguments=("--providers.docker", "--providers.file.filename=/dynamic.yml",
                                    "--entrypoints.websecure.address=:443"))
        create_old_proxy(host, "nginx-proxy", "docker.io/nginxproxy/nginx-proxy", *WEB_PORTS,
                         f"--volume={folder}/htpasswd:/etc/nginx/htpasswd")
        create_old_proxy(host, "caddy", "docker.io/lucaslorentz/caddy-docker-proxy", *WEB_PORTS,
                         f"--volume={folder}/Caddyfile:/Caddyfile",
                         "--env=CADDY_DOCKER_CADDYFILE_PATH=/Caddyfile")

    def run_applications(self, host: Host, suffix: str = "") -> None:
        cloud = f"Host(`cloud.example{suffix}`)"
        host.engine.run(
            f"cloud{suffix}",
            router(f"cloud{suffix}", cloud, "office@file") |
            router(f"admin{suffix}", f"{cloud} && PathPrefix(`/admin`)", "office@file,staff"),
            "--expose=80")
        host.engine.run(f"mail{suffix}",
                        {"caddy": f"mail.example{suffix}", "caddy.import": "office",
                         "caddy.reverse_proxy": "{{upstreams 80}}"})
        host.engine.run(f"git{suffix}",
                        router(f"git{suffix}", f"Host(`git.example{suffix}`)", "staff@docker"),
                        "--expose=80")
        host.engine.run(f"wiki{suffix}", {}, "--expose=80",
                        f"--env=VIRTUAL_HOST=wiki.example{suffix}")

    def statuses(self) -> dict[tuple[str, bool, str], int]:
        """Also those of plain HTTP."""
        return {(each, bool(headers), source): status_of(each, headers, source)
                for _, url, headers, source in STATUSES
                for each in (url, url.replace("https:", "http:"))}

    def wait_served(self, host: Host) -> None:
        wait_watching(host)
        self.cluster.wait_quiet()
        for status, url, headers, source in STATUSES:
            wait_status(status, url, headers, source)
        self.cluster.wait_quiet()

    def test_every_site_has_the_same_statuses_after_the_upgrade(self) -> None:
        host = Host(type(self), "own", has_node=False)
        if not self.removes_proxies:
            self.create_proxies(host, pathlib.Path(self.cluster.directory, "stack"))
        self.run_applications(host)
        run("tar", "-xf", SAMPLES / "7391f01e-containers.tar.xz", "-C", host.file.parent)
        host.start_watcher()
        self.addCleanup(host.watcher.kill)
        self.cluster.start_balancer()
        self.wait_served(host)
        before = self.statuses()
        self.assertNotRegex(preview(host).stdout, "(?m)^(closed|unknown|refused) ")

        self.run_applications(host, "2")
        added = [f"{name}2" for name in ("cloud", "mail", "git", "wiki")]
        wait_until(lambda: all("--confirm" in host.containers().get(name, "") for name in added),
                   30, "containers that are added later await a confirmation")
        self.assertEqual(self.get("wiki.example2").status, 421)
        confirm(host, *added)
        for status, url, headers, source in STATUSES:
            if "wiki" not in url:
                wait_status(status, url.replace(".example", ".example2"), headers, source)
        wait_status(200, "https://wiki.example2/", {})  # No htpasswd file has this name.
        self.assertEqual(self.statuses(), before, "with more containers")


class WithRemovedProxies(WithStoppedProxies):
    removes_proxies = True


if __name__ == "__main__":
    unittest.main()
