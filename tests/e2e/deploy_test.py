"""`scrimplb deploy`, and the recipe of three commands that it replaces: a slow starter is
restarted on every machine, and no visitor notices. SCRIMP_ENGINE names the proxy."""

import contextlib
import os
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

from harness.case import WEB
from harness.fleet import (FAILED, HTTPS_PORT, PATIENCE, WELL, Balancer, Command, FleetCase, Host,
                           Visitors, site)
from harness.http_service import HttpService, Reply, Request
from harness.load import Load
from harness.size import load_text, size, slow
from harness.wait import wait_until

MACHINES = size("MACHINES", 3, 5)
START_SECONDS = size("START_SECONDS", 2, 12)
GETS = 40
"""A second. Load keeps its rate, so with more it falls behind for good on a busy machine."""


def plain_site() -> dict:
    """With the default health check, as most people have it."""
    return {key: value for key, value in site().items() if key != "health-check"}


class ServiceManager(HttpService):
    """Restarts applications as `systemctl restart` does: it cuts what is under way, and returns
    before the application listens again. With `start_seconds` None, the test starts it."""

    def __init__(self, hosts: list[Host]) -> None:
        super().__init__("127.0.0.1")
        self.start_seconds: float | None = None
        self.restarted: list[str] = []
        self.most_down = 0
        self._hosts = hosts
        self._timers: list[threading.Timer] = []

    def command(self, host: Host) -> list[str]:
        return ["curl", "--fail", "--silent", "--noproxy", "*", f"{self.url}/{host.name}"]

    def restart(self, host: Host) -> None:
        host.server.stop()
        self.restarted.append(host.name)
        down = [each for each in self._hosts
                if each.name in self.restarted and not each.server.alive]
        self.most_down = max(self.most_down, len(down))
        if self.start_seconds is not None:
            self._timers.append(threading.Timer(self.start_seconds, host.server.start))
            self._timers[-1].start()

    def answer(self, request: Request) -> Reply:
        self.restart(next(host for host in self._hosts if request.path == f"/{host.name}"))
        return Reply(200)

    def stop(self) -> None:
        for timer in self._timers:
            timer.cancel()
        super().stop()


class Deploy(FleetCase):
    def setUp(self) -> None:
        super().setUp()
        self.manager = self.enterContext(ServiceManager(self.hosts))

    def deploy(self, host: Host, *options: str) -> Command:
        return self.command(host, "deploy", "web", *options, "--", *self.manager.command(host))

    @contextlib.contextmanager
    def losing_nothing(self, balancer: Balancer, what: str, rate: int = 60) -> Iterator[None]:
        """Of `rate` requests a second, the rest are POSTs, which no proxy sends a second time."""
        began = time.monotonic()
        with Load(balancer.proxy.chain, WEB, HTTPS_PORT, GETS, address=balancer.address) as gets, \
                Visitors(lambda: balancer.get(method="POST", body=b"order", seconds=10),
                         threads=16, rate=(rate - GETS) / 16) as posts:
            yield
            seconds = time.monotonic() - began
        sent = gets.report["sent"] + len(posts.results)
        print(f"\n{what}: {seconds:.1f} s, {sent / seconds:.0f} requests/s; failed: "
              f"{gets.summary()} GETs, {len(posts.failed)} of {len(posts.results)} POSTs; "
              f"at most {self.manager.most_down} down at once; {load_text()}")
        self.assertEqual((gets.failed, posts.failed), ([], []))

    def test_started_on_all_machines_at_once_it_takes_them_one_by_one_and_loses_nothing(self):
        balancer = self.balancer()
        backends = self.serving(balancer, MACHINES, plain_site())
        self.manager.start_seconds = START_SECONDS
        with self.losing_nothing(balancer, f"deploy on {MACHINES} machines that start in "
                                 f"{START_SECONDS} s", size("RATE", 60, 210)):
            for command in [self.deploy(backend) for backend in backends]:
                self.assert_ends(command, WELL, "it is this machine's turn", "draining web",
                                 "running the command", "web is healthy and gets traffic from lb1")
        self.assertCountEqual(self.manager.restarted, [backend.name for backend in backends])
        self.assertEqual(self.manager.most_down, 1)
        balancer.wait_answered_by(*backends)

    @slow
    def test_two_balancers_both_grant_the_turn(self):
        first, second = self.balancer(), self.balancer("lb2")
        backends = self.serving(first, 3)
        second.wait_answered_by(*backends)
        self.manager.start_seconds = 1
        with self.losing_nothing(first, "at lb1"), self.losing_nothing(second, "at lb2"):
            for command in [self.deploy(backend) for backend in backends]:
                self.assert_ends(command, WELL, "gets traffic from lb1", "lb2")
        self.assertEqual(self.manager.most_down, 1)

    @slow
    def test_it_stops_at_the_first_machine_that_stays_unhealthy(self):
        balancer = self.balancer()
        b1, b2 = self.serving(balancer, 2)
        gate = os.path.join(self.directory, "gate")
        first = self.command(b1, "deploy", "web", "--timeout", "4s", "--", "sh", "-c",
                             'until [ -e "$0" ]; do sleep 0.05; done; exec "$@"', gate,
                             *self.manager.command(b1))
        first.wait_output("running the command")
        second = self.deploy(b2)
        second.wait_output("another deployment is in progress on b1")
        self.write("gate", "")
        self.assert_ends(first, FAILED, "web is not healthy", "on other machines stop")
        self.assert_ends(second, FAILED, "failed on b1, so nothing was run here")
        self.assertEqual(self.manager.restarted, ["b1"])
        self.assertEqual({balancer.get().backend for _ in range(6)}, {"b2"})

    @slow
    def test_a_command_that_fails_or_is_killed_leaves_no_drain(self):
        balancer = self.balancer()
        b1, b2 = self.serving(balancer, 2)
        self.assert_ends(self.command(b1, "deploy", "web", "--", "sh", "-c", "exit 7"), FAILED,
                         "the command failed with status 7")
        balancer.wait_answered_by(b1, b2)
        self.assert_ends(self.command(b1, "deploy", "web", "--", "no-such-program"), FAILED,
                         "the command could not be started")
        balancer.wait_answered_by(b1, b2)

        killed = self.command(b1, "deploy", "web", "--", "sh", "-c",
                              "while kill -0 $PPID; do sleep 0.1; done")
        killed.wait_output("running the command")
        self.assertEqual(balancer.upstreams()["b1"]["state"], "draining")
        killed.process.kill()
        balancer.wait_answered_by(b1, b2)
        self.assert_ends(self.command(b2, "deploy", "web", "--", "true"), WELL)

    @slow
    def test_the_only_backend_is_told_what_visitors_get(self):
        balancer = self.balancer()
        (b1,) = self.serving(balancer, 1)
        self.manager.start_seconds = 0.2
        self.assert_ends(self.deploy(b1), WELL, "this is the only backend of web", "requests wait")
        balancer.wait_answer(200)
        self.assertIn("visitors get an error (503)", b1.must("drain", "web", "--wait"))
        balancer.wait_answer(503)

    def test_it_waits_for_a_request_under_way(self):
        balancer = self.balancer()
        backends = self.serving(balancer, 2)
        self.manager.start_seconds = 0.2
        with ThreadPoolExecutor() as pool:
            held = pool.submit(balancer.get, path="/hold", method="POST", seconds=PATIENCE)
            wait_until(lambda: held.done() or any(each.server.count("/hold") for each in backends),
                       PATIENCE, "the request has arrived")
            self.assertIsNone(held.result() if held.done() else None)
            (busy,) = (each for each in backends if each.server.count("/hold"))
            command = self.deploy(busy)
            try:
                command.wait_output("waiting: 1 request under way")
                self.assertEqual(self.manager.restarted, [])
            finally:
                busy.server.thaw()
            self.assertEqual(held.result().status, 200)
        self.assert_ends(command, WELL)
        self.assertNotIn("warning", command.output())

    @slow
    def test_without_a_grant_nothing_is_run(self):
        balancer = self.balancer()
        b1, b2 = self.serving(balancer, 2)
        b2.server.stop()
        wait_until(lambda: balancer.upstreams()["b2"]["state"] == "unhealthy", PATIENCE, "b2 fails")
        self.assert_ends(self.deploy(b1, "--timeout", "1s"), FAILED, "nothing was run")
        balancer.crash()
        self.assert_ends(self.deploy(b1, "--timeout", "1s"), FAILED, "nothing was run")
        self.assertEqual(self.manager.restarted, [])
        self.assertEqual(b1.status()["withheld"], [])

    def test_the_recipe_of_three_commands_loses_nothing_with_a_slow_starter(self):
        balancer = self.balancer()
        backends = self.serving(balancer, 2, plain_site())
        self.manager.start_seconds = START_SECONDS
        with self.losing_nothing(balancer, "drain --wait, restart, undrain"):
            for backend in backends:
                backend.must("drain", "web", "--wait")
                self.manager.restart(backend)
                backend.must("undrain", "web")
            balancer.wait_answered_by(*backends)
        self.assertEqual(self.manager.most_down, 1)

    def test_undrain_waits_for_traffic_if_asked_to(self):
        balancer = self.balancer()
        b1, _ = self.serving(balancer, 2)
        b1.must("drain", "web", "--wait")
        b1.server.stop()
        self.assertIn("web is not healthy",
                      b1.must("undrain", "web", "--wait", "--timeout", "1s", status=FAILED))
        command = self.command(b1, "undrain", "web", "--wait")
        command.wait_output("waiting: web is not healthy")
        b1.server.start()
        self.assert_ends(command, WELL, "gets traffic from lb1")
        self.assertEqual(balancer.upstreams()["b1"]["state"], "healthy")
        self.assertIn(f"{b1.address}:8080", balancer.proxy.servers())

    def test_a_balancer_deploys_its_own_application(self):
        # The harness would set drain-wait to 0; this is the default.
        own = {"applications": [site()], "drain-wait": "5s"}
        balancer = self.balancer(config={"backend-config": own})
        (b1,) = self.serving(balancer, 1)
        balancer.wait_answered_by(balancer, b1)
        with self.losing_nothing(balancer, "deploy on a balancer"):
            command = self.deploy(balancer)
            command.wait_output("waiting: web is not healthy")
            balancer.start_server()
            self.assert_ends(command, WELL, "gets traffic from lb1")
        balancer.wait_answered_by(balancer, b1)
