"""Logins that admit everybody, identity headers on the rest of a domain, and a machine that
announces the login service's name. SCRIMP_ENGINE names the proxy."""

import json
import pathlib
import unittest

from harness import login
from harness.cluster import Cluster
from harness.echo import Echo
from harness.network import free_port
from harness.node import Node, application, scrimplb
from harness.socket_client import ask
from harness.wait import wait_until

LOGIN = {"application": "sso", "path": login.PATH}
FORGED = {name: "root" for name in ("Remote-User", "remote_user", "Remote.User", "X-Team", "X_Team",
                                    "X-Auth_Request-User")}


class Logins(unittest.TestCase):
    def setUp(self) -> None:
        self.cluster = self.enterContext(Cluster())
        self.cluster.balancer.config["load-balancer-config"]["admission"] = [
            {"nodes": ["guest"], "domains": ["guest.scrimp.test", "sso.scrimp.test"]},
            {"nodes": ["*"]}]
        self.port = free_port()
        self.cluster.start_balancer()
        self.sso = self.start("sso", self.site("sso"))

    def site(self, name: str, host: str = "", **options: object) -> dict[str, object]:
        served = application(name, self.cluster.nginx.https_port, self.port,
                             [f"{host or name}.scrimp.test"])
        return {**served, "health-check": False,
                **{key.replace("_", "-"): value for key, value in options.items()}}

    def start(self, name: str, *applications: dict[str, object]) -> Node:
        """A backend. The server of `sso` is a login service; the others answer 200 to all."""
        config = self.cluster.node_config(name)
        address = config["bind-address"]
        server = (login.Login(address, self.port) if name == "sso"
                  else Echo(name, address, port=self.port))
        self.addCleanup(server.close)
        config["backend-config"] = {"applications": list(applications)}
        node = Node(name, self.cluster.directory, config)
        node.start()
        self.addCleanup(lambda: node.alive and node.kill())
        return node

    def wait_status(self, host: str, status: int, path: str = "/") -> None:
        wait_until(lambda: self.cluster.get(f"{host}.scrimp.test", path).status == status, 20,
                   f"{host}{path} answers {status}")

    def test_status_reports_only_the_login_that_admits_everybody(self) -> None:
        either = {"allow": ["127.0.0.0/8"], "satisfy": "any"}
        node = self.start(
            "web", self.site("portal"), self.site("wide", forward_auth="portal"),
            self.site("home", forward_auth=LOGIN, **either),
            self.site("hook", paths=["/hook"],
                      forward_auth={"application": "portal", "open-paths": ["/hook"]}))
        self.wait_status("home", 200)
        for each in (self.cluster.balancer, node):
            def reported() -> list[str]:
                rows = ask(each, "/v1/applications").json["applications"]
                return [row["application"] for row in rows
                        if "auth-allows-everyone" in json.dumps(row)]
            wait_until(lambda: reported() == ["wide"], 20, f"{each.name} reports the login")
            status = scrimplb("status", "--config-file", each.config_path)
            self.assertNotEqual(status.returncode, 0)
            self.assertIn("portal/ accepts an anonymous request", " ".join(status.stdout.split()))
        guest = self.start("guest", self.site("guest"))
        self.wait_status("guest", 200)
        for asking, service, answered, admits in (
                (node, "portal", True, True), (node, f"sso&service_path={login.PATH}", True, False),
                (self.cluster.balancer, "portal", True, True),
                (node, "nobody", False, False), (guest, "portal", False, False)):
            answer = ask(asking, f"/v1/login?application=new&domain=new.example&service={service}")
            self.assertEqual(answer.json, {"answered": answered, "admits": admits},
                             (asking.name, service))

    def test_a_service_guards_its_own_site(self) -> None:
        self.sso.stop()
        self.sso.config["backend-config"] = {"applications": [self.site("sso", forward_auth=LOGIN)]}
        self.sso.write_config()
        self.sso.start()
        self.start("web", self.site("wiki", forward_auth=LOGIN))
        self.wait_status("sso", 302)
        self.wait_status("wiki", 302)
        self.cluster.wait_quiet(0.5)
        # The service responds with 404 to an authenticated visitor of its own site.
        for host, allowed in (("wiki", 200), ("sso", 404)):
            for user, status in (("", 302), ("robot", 401), ("banned", 403), ("ann", allowed)):
                answer = self.cluster.get(f"{host}.scrimp.test",
                                          headers={"Cookie": f"session={user}"})
                self.assertEqual(answer.status, status, (host, user))
        status = ask(self.cluster.balancer, "/v1/status").json
        self.assertEqual([each for each in status["problems"] if each["severity"] != "note"], [])

        # An ordinary application that names itself by mistake allows everyone.
        self.start("typo", self.site("blog", forward_auth="blog"))
        wait_until(lambda: any(
            each["code"] == "auth-allows-everyone" and "its own application" in each["fix"]
            for each in ask(self.cluster.balancer, "/v1/status").json["problems"]),
            20, "the balancer reports the open site")

    def forged_at(self, host: str, path: str = "/", port: int = 0) -> set[str]:
        """The forged headers that reach the application."""
        passed = set()
        for accept in ("*/*", "text/event-stream"):
            answer = self.cluster.client.get(f"{host}.scrimp.test",
                                             port or self.cluster.nginx.https_port, path,
                                             headers={**FORGED, "Accept": accept})
            self.assertEqual(answer.status, 200, (host, path))
            passed |= {name for name, value in json.loads(answer.body)["headers"].items()
                       if "root" in value}
        return passed

    def test_identity_headers_are_removed_on_the_whole_domain(self) -> None:
        if self.cluster.nginx.generator == "nginx":
            main = pathlib.Path(self.cluster.nginx.main)
            main.write_text(main.read_text().replace("http {", "http { underscores_in_headers on;"))
        port, wild_port = free_port(), free_port()
        self.start(
            "web", self.site("git", paths=["/"]), self.site("other"),
            self.site("admin", "git", paths=["/admin"],
                      forward_auth={**LOGIN, "headers": ["X-Team"]}),
            self.site("wiki", "git", paths=["/wiki"],
                      forward_auth={**LOGIN, "open-paths": ["/wiki/open"]}),
            self.site("api", "git", listen_port=port), self.site("all", "*", listen_port=wild_port))
        self.wait_status("git", 302, "/admin")
        self.cluster.wait_quiet(0.5)
        self.assertIn("x-team", self.forged_at("other"))
        self.assertNotIn("remote-user", self.forged_at("other"))
        for place in (("/", 0), ("/wiki/open", 0), ("/", port), ("/", wild_port)):
            self.assertEqual(self.forged_at("git", *place), set(), place)
        self.sso.stop()
        self.wait_status("git", 503, "/admin")
        self.cluster.wait_quiet(0.5)
        self.assertEqual(self.forged_at("git"), set())

    def test_what_needs_no_login_is_served_while_the_login_is_away(self) -> None:
        team = {**LOGIN, "headers": ["X-Team"]}
        self.start("web", self.site("hooks", forward_auth={**team, "open-paths": ["/hook"]}),
                   self.site("home", forward_auth=team, allow=["127.0.0.0/8"], satisfy="any"),
                   self.site("far", forward_auth=LOGIN, allow=["10.0.0.0/8"], satisfy="any"))
        self.wait_status("hooks", 302)
        self.start("guest", self.site("sso", domains=["guest.scrimp.test"]))
        self.wait_status("guest", 200)
        self.sso.stop()
        for restarts in (False, True):
            if restarts:
                self.cluster.balancer.stop()
                self.cluster.balancer.start()
            self.wait_status("hooks", 503)
            self.cluster.wait_quiet(0.5)
            self.assertEqual(self.forged_at("hooks", "/hook") | self.forged_at("home"), set())
            for host, path in (("hooks", "/"), ("hooks", "/hook/../x"), ("far", "/")):
                answer = self.cluster.get(f"{host}.scrimp.test", path,
                                          headers={"Cookie": "session=ann"})
                self.assertEqual(answer.status, 503, (host, path))
        self.sso.start()
        self.wait_status("hooks", 302)

    def test_explain_names_a_login_service_that_is_down(self) -> None:
        self.start("web", self.site("dead", application_port=free_port(), health_check=True),
                   self.site("shop", forward_auth="dead/check"),
                   self.site("wiki", forward_auth=LOGIN))
        self.wait_status("wiki", 302)
        self.sso.stop()
        for site, service, code in (("shop", "dead", "app-not-listening"),
                                    ("wiki", "sso", "machine-left")):
            def is_explained() -> bool:
                text = scrimplb("explain", f"{site}.scrimp.test", "--config-file",
                                self.cluster.balancer.config_path).stdout
                return (f"is down: Its authentication service {service} " in text
                        and f"[{code}]" in text)
            wait_until(is_explained, 20, f"{code} for {site}")

    def test_a_machine_of_other_domains_is_not_the_login(self) -> None:
        def assert_answers(status: int) -> None:
            self.wait_status("shop", status)
            self.cluster.wait_quiet(0.5)
            self.assertEqual({self.cluster.get("shop.scrimp.test").status for _ in range(8)},
                             {status})

        self.start("web", self.site("shop", forward_auth=LOGIN))
        guest = self.start("guest",
                           self.site("sso", domains=["guest.scrimp.test", "sso.scrimp.test"]))
        self.wait_status("guest", 200)
        assert_answers(302)
        answer = self.cluster.get("shop.scrimp.test", headers={"Cookie": "session=ann"})
        self.assertEqual(json.loads(answer.body)["headers"]["remote-user"], "ann")
        self.sso.stop()
        assert_answers(503)
        self.cluster.balancer.stop()
        self.cluster.balancer.start()
        self.start("late", self.site("late"))
        self.wait_status("late", 200)
        assert_answers(503)
        self.sso.start()
        assert_answers(302)
        guest.stop()
        assert_answers(302)


if __name__ == "__main__":
    unittest.main()
