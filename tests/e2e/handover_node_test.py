"""What the node does with and without the nginx module of nginx-module/."""

import contextlib
import functools
import pathlib
import re
import unittest
from unittest import mock

from harness.case import WEB
from harness.cluster import ENGINES
from harness.fleet import PATIENCE, VISITOR, WELL, site
from harness.nginx import Nginx
from harness.proxy import read
from harness.wait import wait_until
from hold_test import HoldCase

LATE = f"GET /late HTTP/1.1\r\nHost: {WEB}\r\n\r\n".encode()
FORMER_GUARD = "on lb1, connections that were already open can pass the former guard for up to 85"


class HandoverCase(HoldCase):
    has_module = True

    def setUp(self):
        super().setUp()
        self.enterContext(
            mock.patch.dict(ENGINES, nginx=functools.partial(Nginx, handover=self.has_module)))

    def unused_connection(self, balancer):
        return self.enterContext(balancer.connect())

    @staticmethod
    def is_leaving(balancer):
        return any("(leaving)" in read(f"/proc/{pid}/cmdline") for pid in balancer.proxy.workers())


class WithModule(HandoverCase):
    def test_a_guard_is_confirmed_only_when_no_old_worker_takes_a_request(self):
        balancer = self.balancer()
        backend, = self.serving(balancer, 1)
        connection = self.unused_connection(balancer)
        self.assertNotIn("former guard", backend.announce(site(deny=[VISITOR])))
        with contextlib.suppress(OSError):
            connection.sendall(LATE)
            self.assertEqual(connection.recv(100), b"")
        self.assertEqual(backend.server.count("/late"), 0)
        self.assertEqual(backend.codes(), set())

    def test_a_deployment_outlasts_kept_connections_and_holds_nobody_meanwhile(self):
        balancer, echo = self.one_machine()
        kept, idle = self.unused_connection(balancer), self.unused_connection(balancer)
        deploy = self.begin_deploy(balancer)
        wait_until(lambda: self.is_leaving(balancer), PATIENCE, "the old worker is leaving")
        balancer.wait_for_old_workers()
        self.assertEqual(balancer.get().body, "v1 GET / 0")
        kept.sendall(LATE)
        self.assertIn(b"200 OK", kept.recv(4096))

        deploy.wait_output("running the command")
        self.assertFalse(self.is_leaving(balancer))
        self.assertEqual(idle.recv(100), b"")
        echo.stop()
        held = self.hold(balancer)
        echo.start()
        self.end_command()
        self.assertEqual(held.result().body, "v2 GET / 0")
        self.assert_ends(deploy, WELL)

    def test_losing_the_module_restores_the_lifetime_of_connections(self):
        balancer, _ = self.one_machine()
        self.assertNotRegex(balancer.proxy.text(), "keepalive_time |scrimp_closing_file")
        main = pathlib.Path(balancer.proxy.main)
        main.write_text(re.sub(r"load_module .*nginx-abi.*\n", "", main.read_text()))
        balancer.proxy.reload()
        wait_until(lambda: "keepalive_time 10s;" in balancer.proxy.text(), PATIENCE, "the lifetime")


class WithoutModule(HandoverCase):
    has_module = False

    def test_only_a_tightened_guard_names_the_time_of_late_requests(self):
        balancer = self.balancer()
        backend, = self.serving(balancer, 1)
        self.unused_connection(balancer)
        self.assertNotIn("former guard", backend.announce(site(body_limit="2m")))
        self.assertIn(FORMER_GUARD, backend.announce(site(deny=[VISITOR])))
        self.assertNotIn("former guard", backend.announce(site()))


if __name__ == "__main__":
    unittest.main()
