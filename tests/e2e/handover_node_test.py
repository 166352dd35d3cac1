"""What the node does with and without the nginx module of nginx-module/."""

import contextlib
import functools
import glob
import os
import pathlib
import re
import signal
import tempfile
import unittest
from unittest import mock

from harness.case import WEB
from harness.cluster import ENGINES
from harness.fleet import PATIENCE, VISITOR, WELL, site
from harness.nginx import Nginx
from harness.process import run
from harness.proxy import read
from harness.root import enter_namespace
from harness.wait import wait_until
from hold_test import HoldCase

LATE = f"GET /late HTTP/1.1\r\nHost: {WEB}\r\n\r\n".encode()
FORMER_GUARD = "on lb1, connections that were already open can pass the former guard for up to 85"


def titled(balancer, word):
    return [pid for pid in balancer.proxy.workers() if word in read(f"/proc/{pid}/cmdline")]


class HandoverCase(HoldCase):
    has_module = True

    def setUp(self):
        super().setUp()
        self.enterContext(
            mock.patch.dict(ENGINES, nginx=functools.partial(Nginx, handover=self.has_module)))

    def unused_connection(self, balancer):
        return self.enterContext(balancer.connect())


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
        wait_until(lambda: titled(balancer, "(leaving)"), PATIENCE, "the old worker is leaving")
        balancer.wait_for_old_workers()
        self.assertEqual(balancer.get().body, "v1 GET / 0")
        kept.sendall(LATE)
        self.assertIn(b"200 OK", kept.recv(4096))

        deploy.wait_output("running the command")
        self.assertFalse(titled(balancer, "(leaving)"))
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


class LongConnections(HandoverCase):
    """libfaketime lets the test move nginx's clock."""

    @classmethod
    def setUpClass(cls):
        enter_namespace(tempfile.mkdtemp())  # The test replaces /proc/meminfo.

    def start_with_clock(self):
        library, = glob.glob("/usr/lib/*/faketime/libfaketime.so.1")
        settings = {"LD_PRELOAD": library, "FAKETIME_NO_CACHE": "1",
                    "FAKETIME_TIMESTAMP_FILE": self.write("clock", "+0")}
        balancer = self.balancer(capabilities=("CAP_SYS_PTRACE",))
        balancer.proxy.stop()
        with open(balancer.proxy.main, "a", encoding="utf-8") as main:
            main.writelines(f"env {name};\n" for name in settings)
        with mock.patch.dict(os.environ, settings):
            balancer.start_proxy()
        return balancer

    def test_old_workers_delay_no_backend_and_the_oldest_make_room(self):
        balancer = self.start_with_clock()
        backend, = self.serving(balancer, 1, site(read_timeout="24h"))
        old = []
        for number in range(1, 41):
            self.unused_connection(balancer).sendall(LATE.replace(b"late", b"hold"))
            wait_until(lambda: backend.server.count("/hold") == number, PATIENCE, "a long request")
            old += titled(balancer, "(handover)")
            balancer.proxy.reload()
            wait_until(lambda: old[-1] not in titled(balancer, "(handover)"), PATIENCE, "a reload")
        wait_until(lambda: len(titled(balancer, "(done)")) == len(old), PATIENCE, "the handovers")
        self.write("clock", "+5h")
        os.kill(balancer.proxy.pid, signal.SIGUSR1)  # This wakes the workers.
        wait_until(lambda: sorted(titled(balancer, "(overdue)")) == sorted(old), PATIENCE,
                   "every old worker is overdue", every=0.1)

        balancer.wait_answered_by(self.backend("b2", site(read_timeout="24h")))
        self.assertEqual(balancer.node.log_lines("a change waits"), [])
        self.assertCountEqual(titled(balancer, "(overdue)"), old)

        used = sum(int(re.search(r"RssAnon:\s+(\d+)", read(f"/proc/{pid}/status"))[1])
                   for pid in old)
        memory = re.sub(r"MemTotal:.*", f"MemTotal: {used * 9} kB", read("/proc/meminfo"))
        run("mount", "--bind", self.write("meminfo", memory), "/proc/meminfo")
        self.addCleanup(run, "umount", "--lazy", "/proc/meminfo")
        wait_until(lambda: balancer.node.log_lines("oldest workers"), PATIENCE, "workers are ended")
        left = titled(balancer, "(overdue)")
        self.assertTrue(30 <= len(left) < 40, left)
        self.assertCountEqual(left, old[-len(left):])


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
