"""Compose files, started by Compose on a real engine. Those in `compose` are written in the styles
that self-hosted projects publish. Their lines that begin with `#:` say what is meant:

    URL STATUS [SERVICE PORT [WORDS]]    who answers; the words are in the answer
    served SERVICE                       `scrimplb apps` says so
    refused SERVICE WORDS                it gives this reason
    confirm SERVICE                      the operator confirms it before the next line
    application NAME MEMBER              a member of its object in the watcher's file
"""

import base64
import concurrent.futures
import http.client
import json
import os
import pathlib
import re
import shlex
import subprocess
import unittest
import urllib.parse

from harness.container_case import ContainerCase, Host, set_up_network
from harness.containers import KIND, pack_image
from harness.load import Load
from harness.node import SCRIMPLB, scrimplb
from harness.pages import command_of, commands_of, files_of, section_of
from harness.process import ROOT
from harness.wait import wait_until

FILES = sorted(pathlib.Path(ROOT, "tests", "e2e", "compose").glob("*.yaml"))
EXAMPLES = pathlib.Path(ROOT, "examples", "containers")
SHOP = "shop.scrimp.test"


def setUpModule():
    set_up_network()


def compose(host, file, *words, **variables):
    return host.engine.execute("docker-compose", "--project-name", file.stem, "--file", str(file),
                               *words, **variables)


class Labels(ContainerCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.host = Host(cls, "own", has_node=False)
        # The services are approved as by a migration, but no old proxy changes their meaning.
        services = [f"{file.stem}/{name}" for file in FILES
                    for name in re.findall(r"(?m)^  ([\w-]+):$", file.read_text())]
        cls.host.file.with_name(".containers.json.move").write_text(json.dumps(
            {"confirmed": [], "unconfirmed": [],
             "first-run": {"migrated": services, "upgraded": [], "known": services}}))
        cls.host.start_watcher()
        cls.addClassCleanup(cls.host.watcher.kill)
        cls.cluster.start_balancer()

    def visit(self, url):
        """Status, service and port, and all of the answer."""
        parts = urllib.parse.urlsplit(url)
        connection = http.client.HTTPConnection("127.0.0.1", timeout=10)
        if parts.scheme == "https":
            connection.sock = self.cluster.client.open("any.scrimp.test", 443, 10)
        user = base64.b64encode(parts.netloc.rpartition("@")[0].encode()).decode()
        connection.request("GET", parts.path,
                           headers={"Host": parts.hostname, "Authorization": f"Basic {user}"})
        with connection.getresponse() as answer:
            who = [
                str(answer.status), *filter(None, map(answer.getheader, ("X-Backend", "X-Port")))
            ]
            whole = str(answer.headers) + answer.read().decode()
        connection.close()
        return who, whole.lower()

    def holds(self, claim):
        subject, name, *rest = claim.split()
        if subject in ("served", "refused"):
            return any(name in container.replace("-", "_").split("_")[-2:] and " ".join(rest) in why
                       and bool(why) == bool(rest)
                       for container, why in self.host.containers().items())
        if subject == "confirm":
            scrimplb("containers", "balancer", "--confirm", name, "--config-file",
                     self.host.node.config_path, env={"DOCKER_HOST": str(self.host.engine.socket)})
            return self.holds(f"served {name}")
        if subject == "application":
            return any(each["name"] == name and " ".join(rest) in json.dumps(each, sort_keys=True)
                       for container in json.loads(self.host.file.read_text())["containers"]
                       for each in container["applications"])
        who, whole = self.visit(subject)
        return who == [name, *rest[:2]] and " ".join(rest[2:]).lower() in whole

    def test_each_is_served_as_its_author_means_or_refused_with_the_reason(self):
        self.assertEqual(len(FILES), 21)
        for file in FILES:
            compose(self.host, file, "up", "--detach")
        self.cluster.wait_quiet()
        for file in FILES:
            for line in file.read_text().splitlines():
                if not line.startswith("#: "):
                    continue
                with self.subTest(file.name, claim=line):
                    wait_until(lambda claim=line[3:]: self.holds(claim), 5,
                               str(self.host.containers()))


def guide_yaml(heading):
    """The Compose text in a section of the guide, with a domain that the test certificate has."""
    (text,) = files_of(section_of("containers.md", heading), "yaml")
    return text.replace("shop.example.com", SHOP)


class Guide(ContainerCase):
    """The guide's Compose file, deployed with the steps that docker-rollout performs."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.own = Host(cls, "own")
        cls.cluster.start_balancer()
        cls.backend = Host(cls, "backend", "10.0.0.6")
        cls.cluster.wait_members(["balancer", "backend"])
        cls.file = pathlib.Path(cls.cluster.directory, "compose.yaml")
        cls.image = pack_image(pathlib.Path(cls.cluster.directory))

    def setUp(self):
        for host in (self.own, self.backend):
            self.addCleanup(host.clear)

    def build(self, host, version):
        """Makes the image `shop`, whose responses name the version."""
        host.engine("import", "--change", 'ENTRYPOINT ["/app", "8080"]',
                    "--change", f"ENV NAME={version}", str(self.image), version)
        host.engine("tag", version, "shop")

    def start(self, host, text):
        """Starts the version v1, and returns the output of `scrimplb apps` once it is listed."""
        up, apps = (line.split() for line in commands_of("containers.md", "Serve a container"))
        self.build(host, "v1")
        self.file.write_text(text)
        compose(host, self.file, *up[2:])
        wait_until(host.containers, 30, "the container is listed")
        return host.say(*apps[1:])

    def wait_health(self, host, container, status):
        def has_status():
            if KIND == "podman":  # Without systemd, Podman does not run health checks by itself.
                host.engine.execute("sh", "-c", f"podman healthcheck run {container} || true")
            return host.engine("inspect", "--format={{.State.Health.Status}}", container) == status

        wait_until(has_status, 60, f"the container is {status}", every=0.5)

    def roll_out(self, host, text):
        """Replaces v1 with v2 under load, and checks that no request fails."""
        command = command_of("containers.md", "docker rollout")
        _, _, service, flag, hook = shlex.split(command)
        self.assertEqual(flag, "--pre-stop-hook")
        self.start(host, text + guide_yaml("Zero-downtime deployments"))
        (old,) = host.engine("ps", "--quiet").split()
        self.wait_health(host, old, "healthy")
        self.wait_answered(SHOP, "v1")
        self.build(host, "v2")
        with Load(self.cluster.nginx.chain, SHOP, 443, rate=50) as load:
            compose(host, self.file, "up", "--detach", "--no-recreate", f"--scale={service}=2")
            (new,) = set(host.engine("ps", "--quiet").split()) - {old}
            self.wait_health(host, new, "healthy")
            with concurrent.futures.ThreadPoolExecutor() as pool:
                running_hook = pool.submit(host.engine, "exec", old, "sh", "-c", hook)
                self.wait_health(host, old, "unhealthy")
                self.wait_answered(SHOP, "v2")
                running_hook.result()
            host.engine("stop", old)
            host.engine("rm", old)
            wait_until(lambda: list(host.containers().values()) == [""], 30,
                       "only the new container is listed")
            self.cluster.wait_quiet()
        print(f"\n{KIND}: failed {load.summary()}")
        self.assertEqual(load.failed, [])
        self.assertEqual(load.report["backends"].keys(), {"v1", "v2"})

    def test_one_label_serves_a_container_on_the_balancer_without_a_published_port(self):
        self.start(self.own, guide_yaml("Serve a container"))
        self.wait_answered(SHOP, "v1")
        shown, = files_of(section_of("containers.md", "Serve a container"), "text")
        shown = " ".join(shown.replace("shop.example.com", SHOP).split())
        wait_until(lambda: shown in self.own.say("apps"), 30, "the page's output is printed")
        self.assertEqual(self.own.engine("port", self.own.engine("ps", "--quiet")), "")

    def test_a_backend_without_the_tunnel_asks_for_a_published_port(self):
        self.assertIn("publishes no reachable port",
                      self.start(self.backend, guide_yaml("Serve a container")))

    def test_a_rollout_on_the_balancer_loses_no_request(self):
        self.roll_out(self.own, guide_yaml("Serve a container"))

    def test_a_rollout_on_a_backend_with_a_published_port_loses_no_request(self):
        self.roll_out(self.backend, guide_yaml("Serve a container") + guide_yaml("Ports"))


class Examples(ContainerCase):
    def test_a_backend_of_containers_only_serves_what_has_moved(self):
        keyring = os.path.join(self.cluster.directory, "keyring.json")
        scrimplb("keygen", "--output", keyring)
        self.cluster.balancer.config.update({
            "gossip-config": {"keyring-file": keyring}, "provider": "dummy", "provider-config": {}
        })
        self.cluster.start_balancer()
        host = Host(type(self), "bare", "10.0.0.6", has_node=False)
        image = os.path.join(self.cluster.directory, "image.tar")
        subprocess.run([os.path.join(ROOT, "packaging", "image"),
                        os.path.dirname(SCRIMPLB), image], check=True)
        host.engine("load", "--input", image)
        invitation = scrimplb("invite", "--print", "--config-file",
                              self.cluster.balancer.config_path).stdout.strip()
        assignment, *command = command_of("containers/", "SCRIMPLB_INVITATION").split()
        file, socket = EXAMPLES / command[3], str(host.engine.socket)
        compose(host, file, *command[4:], ENGINE_SOCKET=socket,
                **{assignment.partition("=")[0]: invitation})
        for name, example in (("shop", "traefik-after.yaml"), ("blog", "nginx-proxy-after.yaml")):
            host.engine("tag", "app", name)
            compose(host, EXAMPLES / example, "up", "--detach", PRIVATE_ADDRESS="10.0.0.6")

        def statuses():
            return [
                self.get(domain, path).status
                for domain, path in (("shop.example.com", "/"), ("shop.example.com", "/admin"),
                                     ("blog.example.com", "/"), ("www.blog.example.com", "/"))
            ]

        self.assertEqual(statuses(), [421] * 4)
        confirmation = command_of("containers/", "docker compose -f backend.yaml exec").split()
        self.assertRegex(compose(host, file, *confirmation[4:], ENGINE_SOCKET=socket),
                         "--confirm .*blog")
        wait_until(lambda: statuses() == [200, 403, 421, 421], 30, "the blog awaits a confirmation")
        compose(host, file, *confirmation[4:-1], "blog", ENGINE_SOCKET=socket)
        wait_until(lambda: statuses() == [200, 403, 200, 301], 30, "both are served")
        compose(host, file, "down", ENGINE_SOCKET=socket)
        wait_until(lambda: set(statuses()) == {503}, 30, "the node has left")
        compose(host, file, *command[4:], ENGINE_SOCKET=socket)
        wait_until(lambda: statuses() == [200, 403, 200, 301], 30,
                   "it is back without an invitation")


if __name__ == "__main__":
    unittest.main()
