"""Containers with only another proxy's labels are not served until the operator approves them."""

import json
import re
import unittest

from harness.container_case import ContainerCase, Host, set_up_network
from harness.container_move import USER, WEB_PORTS, create_old_proxy, type_command, wait_watching
from harness.wait import wait_until

SHOP = "shop.scrimp.test"
NO_SITE = 421


def setUpModule() -> None:
    set_up_network()


def router(host: str, project: str) -> dict[str, str]:
    return {"traefik.http.routers.web.rule": f"Host(`{host}`)",
            "traefik.http.routers.web.tls": "true",
            "com.docker.compose.project": project, "com.docker.compose.service": "web"}


class Approval(ContainerCase):
    host: Host

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.host = Host(cls, "own", has_node=False)
        cls.cluster.start_balancer()

    def tearDown(self) -> None:
        self.host.watcher.kill()
        self.host.engine.remove_all()
        for path in self.host.file.parent.iterdir():
            path.unlink()

    def start_watcher(self) -> None:
        self.host.start_watcher()
        wait_until(self.host.file.exists, 30, "the watcher has started")
        wait_watching(self.host)

    def wait_unapproved(self, name: str) -> str:
        """Returns the command that `apps` prints for the container."""
        wait_until(lambda: "--confirm" in self.host.containers().get(name, ""), 30,
                   f"{name} awaits approval")
        self.cluster.wait_quiet(0.3)
        return self.host.containers()[name].partition("run: ")[2]

    def test_a_downloaded_project_is_private_until_it_is_approved_once(self) -> None:
        host = self.host
        pihole = ("pihole", {}, "--expose=80", "--env=VIRTUAL_HOST=pi.hole")
        host.engine.run(*pihole)
        self.start_watcher()
        command = self.wait_unapproved("pihole")
        self.assertEqual(self.get("pi.hole").status, NO_SITE)
        self.assertIn("container-approval", host.node.codes())
        status = type_command(host, "scrimplb status")
        self.assertEqual(status.returncode, 0)
        self.assertIn(command, " ".join(status.stdout.split()))

        self.assertEqual(type_command(host, command).returncode, 0)
        self.wait_answered("pi.hole", "pihole")
        self.assertNotIn("container-approval", host.node.codes())

        host.watcher.stop()
        host.engine.remove_all()
        host.file.write_text('{"containers": [], "fault": "stopped"}')  # As after 72 hours.
        wait_until(lambda: not self.get("pi.hole").backend, 30, "the site has ended")
        host.engine.run(*pihole)
        self.start_watcher()
        self.wait_answered("pi.hole", "pihole")

    def test_a_migration_approves_no_later_project_and_that_closes_no_other_site(self) -> None:
        host = self.host
        create_old_proxy(host, "traefik", "docker.io/library/traefik", *WEB_PORTS,
                         arguments=("--entrypoints.websecure.address=:443",))
        host.engine.run("wiki", router("wiki.example", "wiki"), "--expose=80")
        host.engine.run("shop", {"scrimplb.domains": SHOP}, "--expose=80")
        self.start_watcher()
        self.wait_answered("wiki.example", "wiki")

        host.engine.run("tool", router("tool.example", "tool"), "--expose=80")
        host.engine.run("rival", router(SHOP, "tool") | {
            "com.docker.compose.service": "rival", "traefik.http.routers.web.middlewares": "auth",
            "traefik.http.middlewares.auth.basicauth.users": USER}, "--expose=80")
        host.engine("run", "--detach", "--name=proxy", "--label=com.docker.compose.project=tool",
                    "docker.io/library/traefik", "--providers.docker.exposedByDefault=false")
        host.engine.run("last", router("last.example", "last"), "--expose=80")
        for name in ("tool", "rival", "last"):
            self.wait_unapproved(name)
        self.assertEqual([self.get(each).backend or self.get(each).status
                          for each in ("wiki.example", SHOP, "tool.example")],
                         ["wiki", "shop", NO_SITE])

    def test_a_guard_with_a_mistyped_prefix_closes_the_site(self) -> None:
        self.start_watcher()
        self.host.engine.run("ops", {"scrimplb.domains": "ops.example",
                                     "scrimlb.allow": "192.0.2.0/24"}, "--expose=80")
        self.host.wait_says("status", "did you mean the label scrimplb.allow?")
        self.assertEqual(self.get("ops.example").status, NO_SITE)

    def test_an_upgrade_approves_and_lists_what_was_served(self) -> None:
        host = self.host
        host.engine.run("wiki", router("wiki.example", "wiki"), "--expose=80")
        site = {"name": "wiki.example", "domains": ["wiki.example"], "application-port": 9}
        host.file.write_text(json.dumps(
            {"moved-unchecked": False, "fault": "stopped",
             "containers": [{"service": "wiki/web", "applications": [site]}]}))
        self.start_watcher()
        self.wait_answered("wiki.example", "wiki")
        self.assertTrue(re.search("upgrade has approved .*: wiki/web", host.say("status")))
        host.engine.run("tool", router("tool.example", "tool"), "--expose=80")
        self.wait_unapproved("tool")
        self.assertEqual(self.get("tool.example").status, NO_SITE)


if __name__ == "__main__":
    unittest.main()
