"""The requests that Scrimp LB sends by itself have no effect on an application, and need no
response from one that has never given any. SCRIMP_ENGINE names the proxy."""

import contextlib
import json
import os
import re
import socketserver
import threading
import unittest

from harness import socket_client
from harness.case import WEB
from harness.fleet import ENGINE, FAILED, PATIENCE, WELL, Balancer
from harness.wait import wait_until
from switch_test import SwitchCase


class Handler(socketserver.StreamRequestHandler):
    """Responds with the server's `status`, or closes the connection if that is 0. It always
    responds to /socket, which stands for a WebSocket."""

    def handle(self):
        with contextlib.suppress(OSError):
            head = b""
            while (line := self.rfile.readline()).strip():
                head += line
            if not head:
                return
            status = 200 if b" /socket " in head else self.server.status
            agent = re.search(rb"(?i)user-agent: (\S*)", head)
            self.server.requests.append((head.split()[1].decode(), agent and agent[1].decode()))
            if status:
                self.wfile.write(b"HTTP/1.0 %d Status\r\nContent-Length: 0\r\n\r\n" % status)


def count(server, agent: str) -> int:
    return sum(each == agent for _, each in list(server.requests))


def requests_of(balancer: Balancer) -> dict:
    (row,) = json.loads(balancer.verb("apps", "--format=json").stdout)["applications"]
    return row["site"].get("requests") or {}


class OwnRequests(SwitchCase):
    def target(self, balancer: Balancer, place: int | str, status: int):
        with balancer.network.enter():
            server = (socketserver.ThreadingUnixStreamServer(place, Handler)
                      if isinstance(place, str)
                      else socketserver.ThreadingTCPServer(("", place), Handler))
        server.daemon_threads, server.status, server.requests = True, status, []
        self.addCleanup(server.server_close)
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        self.addCleanup(server.shutdown)
        return server

    def deploy(self, balancer: Balancer):
        return self.command(balancer, "deploy", "web", "--", "true")

    def test_a_webhook_is_never_called(self):
        balancer = self.one_machine()
        old, new = self.target(balancer, 9000, 404), self.target(balancer, 9001, 404)
        self.type(balancer, "serve", f"{WEB}/hook", "9000", "--name", "web")
        self.type(balancer, "set", f"{WEB}/hook", "port", "9001")
        self.assert_ends(self.deploy(balancer), WELL)
        wait_until(lambda: count(new, "scrimplb-visit"), PATIENCE, "the balancer has visited")
        self.assertGreater(count(new, "scrimplb-health"), 0)
        self.assertEqual({path for path, _ in old.requests + new.requests}, {"/"})

    def test_only_a_target_that_has_responded_must_respond(self):
        balancer = self.one_machine()
        server = self.target(balancer, 9000, 0)
        self.assertIn("does not respond to GET",
                      self.type(balancer, "serve", WEB, "9000", "--name", "web"))
        self.assert_ends(self.deploy(balancer), WELL)
        balancer.wait_status(WELL, "1 of 1 site up")

        server.status = 200
        wait_until(lambda: "responding" in socket_client.ask(
            balancer.node, f"/v1/site?domain={WEB}").json, PATIENCE, "a visit succeeds", every=0.2)
        server.status = 0
        checks = count(server, "scrimplb-health")
        deploy = self.deploy(balancer)
        wait_until(lambda: count(server, "scrimplb-health") >= checks + 3, PATIENCE,
                   "the deployment waits for a response")
        server.status = 200
        self.assert_ends(deploy, WELL)

    def test_a_crawler_raises_no_alarm_about_a_websocket_server(self):
        balancer = self.one_machine(traffic_metrics=True)
        self.target(balancer, 9000, 0)
        self.type(balancer, "serve", WEB, "9000")

        def is_well_in_spite_of_errors() -> bool:
            for path in ["/socket"] + ["/"] * 9:
                balancer.get(path=path)
            requests = requests_of(balancer)
            return (requests.get("errors", 0) >= 9 and requests["error_percent"] >= 50
                    and balancer.verb("status").returncode == WELL)

        wait_until(is_well_in_spite_of_errors, PATIENCE, "the site is up", every=0.2)

    @unittest.skipIf(ENGINE == "haproxy", "HAProxy serves no socket")
    def test_a_socket_is_tested_like_a_port(self):
        balancer, path = self.one_machine(), os.path.join(self.directory, "app.sock")
        self.type(balancer, "serve", WEB, "8080")
        server = self.target(balancer, path, 500)
        for server.status, cause in ((500, "status 500"), (0, "without an answer")):
            output = self.type(balancer, "set", WEB, "application-socket", path, "--timeout", "1s",
                               status=FAILED)
            self.assertRegex(output, f"fails a test request.*{cause}.*Nothing was changed")

    def test_a_failed_test_is_not_counted_as_a_visitor(self):
        balancer = self.one_machine(traffic_metrics=True)
        server = self.target(balancer, 9000, 500)
        serve = self.begin(balancer, "serve", WEB, "9000")
        wait_until(lambda: count(server, "scrimplb-serve") >= 3, PATIENCE, "it tries again")
        if ENGINE == "nginx":
            self.assertIn("status 500", balancer.verb("explain", f"https://{WEB}/").stdout)
        server.status = 200
        self.assert_ends(serve, WELL)

        def traffic() -> dict:
            balancer.get()
            return requests_of(balancer)

        wait_until(lambda: traffic().get("total"), PATIENCE, "a visitor is counted", every=0.2)
        self.assertEqual(traffic()["errors"], 0)


if __name__ == "__main__":
    unittest.main()
