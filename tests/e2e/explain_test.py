"""Why traffic goes somewhere or does not: what `explain` says in each situation that a cluster can
be brought into, and what `events` tells of the way there."""

import json
import os
import signal
import socket
import subprocess

from harness.case import ClusterCase
from harness.node import SCRIMPLB, application, scrimplb
from harness.wait import wait_until

SERVED, UNKNOWN, UNSERVED = 0, 1, 3
CHECK = {"type": "exec", "interval": "500ms"}


class Explain(ClusterCase):
    def explain(self, subject, node=None):
        node = node or self.cluster.balancer
        return scrimplb("explain", subject, "--config-file", node.config_path)

    def assert_explained(self, subject, status, *words, node=None):
        """Once the balancer has heard of it: the exit status, and each of the words."""
        def as_it_should_be():
            said = self.explain(subject, node)
            text = said.stdout + said.stderr
            return said.returncode == status and all(word in text for word in words)

        try:
            wait_until(as_it_should_be, 15, f"{subject} is explained")
        except AssertionError:
            said = self.explain(subject, node)
            self.fail(f"explain {subject}: {said.returncode}, not {status}, or not all of {words} "
                      f"in:\n{said.stdout}{said.stderr}")

    def settled_generation(self):
        """What the proxy serves, once nothing is under way."""
        rollout = json.loads(scrimplb("status", "--format", "json", "--config-file",
                                      self.cluster.balancer.config_path).stdout)["rollout"]
        return rollout["phase"] == "idle" and rollout["generation"]

    def announce(self, backend, *applications, **settings):
        backend.node.config["backend-config"] = {"applications": list(applications), **settings}
        backend.node.write_config()
        backend.node.reload()

    def test_what_is_said_of_backends(self):
        b1, b2 = self.start("b1", "b2")
        web = b2.node.config["backend-config"]["applications"][0]
        at_b2 = f"b2 at {b2.upstream}"

        self.assert_explained("web.scrimp.test", SERVED, "application web on port",
                              "is up, served by 2 of 2 backends", at_b2)
        self.assert_explained("web", SERVED, "is up, served by 2 of 2 backends")
        self.assert_explained("b2", SERVED, "machine b2 serves 1 of 1 application", "is alive, at")
        self.assert_explained("balancer", SERVED, "is a load balancer: 1 of 1 site up")
        self.assert_explained("wep.scrimp.test", UNKNOWN, "did you mean 'web.scrimp.test'?")
        self.assert_explained("b1", SERVED, "b1 is a backend: 1 of 1 site up", node=b1.node)
        self.assert_explained("web.scrimp.test", SERVED, "web on this machine is up", node=b1.node)
        url = f"https://web.scrimp.test:{self.cluster.nginx.https_port}/cart?a=b"
        self.assert_explained(url, SERVED, "application web on port")
        self.assert_explained(b2.upstream, SERVED, "machine b2 serves 1 of 1")

        scrimplb("maint", "on", "web", "--reason", "new disk", "--config-file",
                 b2.node.config_path)
        self.assert_explained("web", SERVED, "is up, served by 1 of 2 backends: web on b2 is in "
                              "maintenance: new disk", at_b2,
                              "gets no traffic: an operator has taken it out of service: new disk")
        self.assert_explained("b2", UNSERVED, "serves 0 of 1 application: web on b2 is in")
        self.assert_explained("b2", SERVED, "is down as planned", node=b2.node)
        scrimplb("maint", "off", "--config-file", b2.node.config_path)
        scrimplb("drain", "web", "--config-file", b2.node.config_path)
        self.assert_explained("b2", UNSERVED, "it is draining")
        scrimplb("ready", "--config-file", b2.node.config_path)

        well = os.path.join(self.cluster.directory, "well")
        self.announce(b2, {**web, "health-check": {**CHECK, "command": ["test", "-e", well]}})
        self.assert_explained("b2", UNSERVED, "its health check fails", "its check command fails")
        # The last one that is left is tried all the same.
        scrimplb("maint", "on", "web", "--reason", "x", "--config-file", b1.node.config_path)
        self.assert_explained("web", SERVED, "is degraded", "[health-check-failed]",
                              "command of web on b2",
                              "gets traffic, although its health check fails")
        scrimplb("maint", "off", "--config-file", b1.node.config_path)
        self.announce(b2)
        self.assert_explained("b2", UNSERVED, "it announces no application")
        self.announce(b2, web)
        self.assert_explained("b2", SERVED)

        b2.kill()
        self.assert_explained("b2", UNSERVED, "machine b2 is offline", "force-leave b2")
        b1.node.stop()
        self.assert_explained("b1", UNSERVED, "machine b1 has left the cluster")

    def test_what_is_said_of_announcements_and_the_proxy(self):
        self.cluster.balancer = self.cluster.make_balancer(
            admission=[{"nodes": ["b*"], "cidrs": ["127.0.0.0/8"], "domains": ["*.scrimp.test"]}])
        self.start("b1", "b2")
        balancer, b2 = self.cluster.balancer, self.cluster.backends["b2"]
        port = self.cluster.nginx.https_port
        web = b2.node.config["backend-config"]["applications"][0]
        backend_port = int(web["application-port"])

        self.announce(b2, web, application("shop", port, backend_port, ["*.shop.scrimp.test"]))
        self.assert_explained("a.shop.scrimp.test", SERVED, "application shop on port")
        self.announce(b2, web, application("shop", port, backend_port, ["shop.example.org"]))
        self.assert_explained("shop.example.org", UNSERVED,
                              "is down: ", "[site-not-allowed]", "shop on b2",
                              "its announcement is refused: ")
        self.announce(b2, web, application("other", port, backend_port, ["web.scrimp.test"]))
        self.assert_explained("other", UNSERVED, "its announcement is refused: ", "web")
        self.announce(b2, web)
        self.assert_explained("b2", SERVED)

        generation = wait_until(self.settled_generation, 20, "the rollout is over")
        scrimplb("config", "rollback", generation, "--config-file", balancer.config_path)
        self.assert_explained("web", SERVED, f"the proxy is pinned to generation {generation}")
        scrimplb("config", "unpin", "--config-file", balancer.config_path)

        os.kill(b2.node.pid, signal.SIGSTOP)
        self.assert_explained("b2", SERVED, "is offline, and still serves 1 of 1 application",
                              "its agent is dead, but its port answers")
        os.kill(b2.node.pid, signal.SIGCONT)
        self.assert_explained("b2", SERVED)

    def test_events_are_told_and_followed(self):
        _, b2 = self.start("b1", "b2")
        balancer = self.cluster.balancer
        told = scrimplb("logs", "--config-file", balancer.config_path).stdout
        self.assertIn("starts as load balancer balancer", told.splitlines()[0])
        self.assertIn(" member joined: b2 at ", told)
        self.assertIn(" rollout activated: ", told)
        events = json.loads(scrimplb("events", "--format", "json", "--config-file",
                                     balancer.config_path).stdout)["events"]
        self.assertEqual([event["number"] for event in events], list(range(1, len(events) + 1)))
        latest = str(events[-1]["number"])

        with subprocess.Popen([SCRIMPLB, "logs", "--follow", "--since", latest,
                               "--config-file", balancer.config_path],
                              stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as follow, \
                socket.socket(socket.AF_UNIX) as browser:
            browser.connect(os.path.join(balancer.config["state-dir"], "admin.sock"))
            browser.settimeout(20)
            browser.sendall(b"GET /v1/events/follow HTTP/1.1\r\nHost: localhost\r\n"
                            b"Accept: text/event-stream\r\nLast-Event-ID: " + latest.encode() +
                            b"\r\n\r\n")
            scrimplb("maint", "on", "web", "--reason", "new disk", "--config-file",
                     b2.node.config_path)
            reason = next(line for line in follow.stdout if "maintenance" in line)
            self.assertIn("web on b2 is in maintenance: new disk", reason)
            stream = b""
            while b"in maintenance" not in stream:
                stream += browser.recv(65536)
            self.assertIn(b"Content-Type: text/event-stream\r\n", stream)
            event = next(part for part in stream.split(b"\n\n") if b"in maintenance" in part)
            number, data = event.decode().strip().splitlines()[-2:]
            self.assertEqual(number, f"id: {json.loads(data.removeprefix('data: '))['number']}")
            balancer.stop()
            self.assertIn("the node has stopped", follow.stderr.read())
            self.assertEqual(follow.wait(10), 1)
