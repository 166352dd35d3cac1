"""A standby receives requests only while no regular backend is healthy. SCRIMP_ENGINE names the
proxy. `./dev e2e standby --full` measures how soon it takes over."""

import contextlib
import os
import random
import shutil
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from harness.case import WEB
from harness.fleet import (APPLICATION_PORT, DEGRADED, FAILED, HTTPS_PORT, OFFICE, PATIENCE,
                           VISITOR, WELL, Balancer, FleetCase, Host, Visitors, site)
from harness.http_service import HttpService, Reply, Request
from harness.machines.namespace import NamespaceMachine
from harness.node import application
from harness.pages import command_of, commands_of
from harness.process import run
from harness.proxy import read
from harness.size import load_text, size, spread_text
from harness.wait import holds_for, wait_until

RUNS = size("RUNS", small=2, whole=10)
SETTLE_SECONDS = 11
"""A little more than a standby must be healthy before it replaces a missing primary."""


class Restarter(HttpService):
    """Restarts an application on request, more slowly than its health check takes to fail."""

    def __init__(self, host: Host) -> None:
        super().__init__("127.0.0.1")
        self._host = host

    def answer(self, request: Request) -> Reply:
        self._host.server.stop()
        time.sleep(2)
        self._host.start_server()
        return Reply(200)


class StandbyCase(FleetCase):
    def wired(self, name: str, *applications: dict[str, Any]) -> Host:
        """Returns a backend in its own network, which the test can unplug."""
        host = Host(name, self._next_address(), self.directory, "seeds.json", NamespaceMachine)
        host.config["backend-config"] = {"applications": list(applications)}
        self.hosts.append(host)
        host.start()
        return host

    def pair(self, *balancers: Balancer, is_shared: bool = True,
             **options: Any) -> tuple[Host, Host]:
        """Starts a primary with `options`, and a standby."""
        primary = self.wired("primary", site(**options))
        standby = self.wired("standby", site(standby=True, shared_data=is_shared))
        self.wait_together()
        for balancer in balancers:
            balancer.wait_answered_by(primary)
            self.wait_in_reserve(balancer)
        return primary, standby

    def wait_in_reserve(self, balancer: Balancer) -> None:
        def is_in_reserve() -> bool:
            rows = balancer.upstreams()
            return (len(rows) == 2 and rows["primary"]["in_rotation"]
                    and all(row["state"] == "healthy" for row in rows.values()))

        wait_until(is_in_reserve, PATIENCE, f"{balancer.name} has a standby in reserve", every=0.05)

    @contextlib.contextmanager
    def without_failover(self, balancer: Balancer, standby: Host) -> Iterator[None]:
        before = len(standby.server.requests)
        with Visitors(lambda: balancer.get(seconds=PATIENCE), threads=4, rate=20) as visitors:
            yield
        self.assertEqual(standby.server.requests[before:], [])
        self.assertEqual(visitors.failed, [])
        self.assertTrue(visitors.results)
        print(f"\n0 of {len(visitors.results)} requests failed or reached the standby")

    def restart_node(self, host: Host, balancer: Balancer, pause: float = 0) -> None:
        host.node.stop(PATIENCE)
        time.sleep(pause)
        host.start()
        self.wait_together()
        self.wait_in_reserve(balancer)


class Short(StandbyCase):
    def test_the_standby_serves_only_while_the_primary_has_failed(self) -> None:
        balancer = self.balancer(failback_delay="1h")
        primary, standby = self.pair(balancer)
        for host in (balancer, primary, standby):
            host.wait_status(WELL, "1 of 1 site up")
        with self.without_failover(balancer, standby):
            self.restart_node(primary, balancer, pause=1)
        primary.server.stop()
        balancer.wait_answered_by(standby)
        balancer.wait_problem("standby-active", "standby on standby", "primary")
        primary.start_server()
        balancer.wait_problem("standby-active", "failback-delay")
        self.assertEqual({balancer.get().backend for _ in range(10)}, {"standby"})
        standby.server.stop()
        balancer.wait_answered_by(primary)
        balancer.wait_problem("standby-down", "Start the application")
        balancer.wait_status(DEGRADED, "failback: web uses its primary")
        standby.start_server()
        wait_until(lambda: "standby-down" not in balancer.codes(), PATIENCE, "the standby is up")

    def test_a_site_stays_on_a_standby_with_a_write_until_the_command(self) -> None:
        balancer = self.balancer(failback_delay="0s", damping="0s")
        primary, standby = self.pair(balancer, is_shared=False)
        failback = command_of("high-availability.md", "scrimplb failback")
        words = failback.replace("shop.example.com", WEB).split()[1:]
        primary.must("maintenance", "on")
        balancer.wait_answered_by(standby)
        self.assertEqual(balancer.get(method="POST", body="note").backend, "standby")
        self.assertIn("no primary is healthy", primary.must(*words, status=FAILED))
        primary.must("maintenance", "off")
        balancer.wait_problem("failback-needed", "scrimplb failback web")
        self.assertEqual(balancer.get().backend, "standby")
        standby.server.stop()
        balancer.wait_problem("failback-needed", "Start the standby")
        self.assertEqual(balancer.get().status, 503)
        self.assertIn("is served by its primary", primary.must(*words))
        self.assertEqual(balancer.get().backend, "primary")
        self.assertIn("has no standby", balancer.must("failback", "other", status=FAILED))


class Commands(StandbyCase):
    def test_the_example_of_the_manual(self) -> None:
        balancer = self.balancer()
        hosts = []
        for name, command in zip(("primary", "standby"),
                                 commands_of("high-availability.md", "Use a standby")):
            host = self.wired(name)
            host.config["backend-config"] = {"application-config-dir": f"{self.directory}/{name}.d"}
            os.mkdir(f"{self.directory}/{name}.d")
            host.node.stop(PATIENCE)
            host.start()
            self.wait_together()
            words = command.replace("shop.example.com", WEB).split()[1:]
            self.assertIn(str(APPLICATION_PORT), words)
            with host.network.enter():
                said = host.must(*words, "--config-file", host.node.config_path)
            hosts.append(host)
        primary, standby = hosts
        self.assertIn("only while no regular backend is healthy", said)
        self.assertIn("standby, in reserve", balancer.must("routes"))
        self.assertIn("1 of 2 (1 standby)", balancer.must("apps"))
        self.assertIn("standby, in reserve", balancer.must("explain", WEB))
        self.assertIn("as a standby in reserve", balancer.must("explain", "standby"))
        self.assertIn("100, standby", standby.must("apps"))
        standby.must("drain", WEB, "--wait")
        self.assertIn("in reserve", standby.must("undrain", WEB, "--wait"))
        self.assert_ends(self.command(standby, "deploy", WEB, "--", "true"), WELL, "in reserve")
        self.assertEqual(set(standby.server.requests), {("/", "scrimplb-health")})

        here = ("--config-file", standby.node.config_path)
        standby.must("unset", WEB, "standby", *here)
        balancer.wait_answered_by(primary, standby)
        command = command_of("health.md", "scrimplb set SITE standby")
        standby.must(*command.replace("SITE", WEB).split()[1:], *here)
        self.assertFalse(balancer.upstreams()["standby"]["in_rotation"])

        primary.must("maintenance", "on")
        balancer.wait_answered_by(standby)
        self.assertEqual(balancer.get(method="POST").backend, "standby")
        primary.must("maintenance", "off")
        balancer.wait_problem("failback-needed")
        command = command_of("troubleshooting.md", "scrimplb set SITE shared-data")
        standby.must(*command.replace("SITE", WEB).split()[1:], *here)
        balancer.wait_answered_by(primary)

    def test_only_a_standby_without_a_write_is_left_automatically(self) -> None:
        """Sends few requests, because a burst would count as a possible loss of their reports."""
        messages = os.path.join(self.directory, "messages")
        balancer = self.balancer(notify=["tee", "-a", messages], config={"notify-delay": "1s"})
        primary, standby = self.pair(balancer, is_shared=False)

        def maintain(word: str, serving: Host) -> None:
            primary.must("maintenance", word)
            wait_until(lambda: balancer.upstreams()[serving.name]["in_rotation"]
                       and balancer.status()["rollout"]["phase"] == "idle",
                       PATIENCE, f"{serving.name} serves")
            balancer.wait_for_old_workers()

        maintain("on", standby)
        self.assertEqual(balancer.get().backend, "standby")
        maintain("off", primary)
        maintain("on", standby)
        with ThreadPoolExecutor(1) as threads:
            order = threads.submit(balancer.get, path="/hold", method="POST", seconds=PATIENCE)
            wait_until(lambda: standby.server.count("/hold"), PATIENCE, "the order runs")
            primary.must("maintenance", "off")
            holds_for(lambda: balancer.upstreams()["standby"]["in_rotation"], 2, "it stays")
            standby.server.thaw()
        self.assertEqual(order.result().status, 200)
        wait_until(lambda: "scrimplb failback web" in read(messages), PATIENCE, "the alert")
        command = command_of("troubleshooting.md", "scrimplb failback")
        balancer.must(*command.replace("SITE", WEB).split()[1:])
        self.assertEqual(balancer.get().backend, "primary")

    def test_a_deployment_holds_requests_but_a_drain_uses_the_standby(self) -> None:
        balancer = self.balancer()
        primary, standby = self.pair(balancer)
        with Restarter(primary) as restarter, self.without_failover(balancer, standby):
            restart = ("curl", "--fail", "--silent", "--noproxy", "*", restarter.url)
            self.assert_ends(self.command(primary, "deploy", "web", "--", *restart), WELL)
        with Visitors(balancer.get) as visitors:
            self.assertNotIn("503", primary.must("drain", "web", "--wait"))
            balancer.wait_answered_by(standby)
            primary.must("undrain", "web", "--wait")
            balancer.wait_answered_by(primary)
            primary.must("maintenance", "on")
            balancer.wait_answered_by(standby)
            primary.must("maintenance", "off")
            balancer.wait_answered_by(primary)
        self.assertEqual(visitors.failed, [])


class Long(StandbyCase):
    def test_no_restart_of_a_node_reaches_the_standby(self) -> None:
        balancer = self.balancer()
        primary, standby = self.pair(balancer)
        with self.without_failover(balancer, standby):
            time.sleep(SETTLE_SECONDS)
            for run_number in range(RUNS):
                for host in (primary, standby, balancer):
                    self.restart_node(host, balancer, pause=3 * (run_number % 2))
                primary.node.kill()
                self.restart_node(primary, balancer, pause=3)
                balancer.node.stop(PATIENCE)
                shutil.rmtree(balancer.config["state-dir"])
                os.mkdir(balancer.config["state-dir"])
                self.restart_node(balancer, balancer)
                time.sleep(SETTLE_SECONDS)

    def test_nodes_that_are_balancer_and_backend_restart_without_a_failover(self) -> None:
        machines = [self.balancer(name) for name in ("primary", "standby")]
        for machine in machines:
            machine.node.stop(PATIENCE)
            machine.config["backend-config"] = {
                "applications": [site(standby=machine.name == "standby")]}
            machine.start()
        primary, standby = machines
        for machine in machines:
            machine.wait_answered_by(primary)
            self.wait_in_reserve(machine)
        with self.without_failover(primary, standby), self.without_failover(standby, standby):
            time.sleep(SETTLE_SECONDS)
            for machine in machines * RUNS:
                self.restart_node(machine, primary, pause=1)
                self.wait_in_reserve(standby)
            self.assert_ends(self.command(primary, "deploy", "web", "--", "sleep", "1"), WELL)

    def test_a_balancer_without_state_that_hears_the_standby_first_waits(self) -> None:
        balancer = self.balancer()
        standby = self.wired("standby", site(standby=True))
        wait_until(balancer.upstreams, PATIENCE, "the standby is known")
        with Visitors(balancer.get):
            balancer.wait_answered_by(self.wired("primary", site()))
        self.assertEqual(standby.server.requests, [])

    def test_a_reboot_fails_over_keeps_the_guards_and_is_notified(self) -> None:
        messages = os.path.join(self.directory, "messages")
        balancer = self.balancer(notify=["tee", "-a", messages], failback_delay="5s")
        primary, standby = self.pair(balancer, allow=[VISITOR])

        def wait_message(text: str) -> None:
            wait_until(lambda: text in read(messages), PATIENCE, f"the message '{text}'")

        time.sleep(SETTLE_SECONDS)
        primary.stop()
        balancer.wait_answered_by(standby)
        wait_message("has switched to its standby")
        self.assertEqual(balancer.get(source=OFFICE).status, 403)
        with Visitors(balancer.get) as visitors:
            for host in (balancer, standby):
                host.node.stop(PATIENCE)
                host.start()
                self.wait_together()
        self.assertEqual(visitors.failed, [])
        self.assertEqual(balancer.get(source=OFFICE).status, 403)
        time.sleep(SETTLE_SECONDS)  # The restarted balancer repeats its message.
        primary.start()
        balancer.wait_answered_by(primary)
        wait_message("is served by its primary again")
        standby.stop()
        balancer.wait_problem("standby-down", "scrimplb release web")
        wait_message("The standby of web is down")
        balancer.must("release", "web")
        wait_until(lambda: "standby-down" not in balancer.codes(), PATIENCE, "it is forgotten")

    def test_two_balancers_switch_together(self) -> None:
        # Behind Caddy, a balancer sees failing requests only with traffic-metrics.
        balancers = [self.balancer(name, failback_delay="3s", traffic_metrics=True)
                     for name in ("lb1", "lb2")]
        primary, standby = self.pair(*balancers)
        time.sleep(SETTLE_SECONDS)
        rule = ("add table ip cut; add chain ip cut input { type filter hook input priority 0; };"
                f" add rule ip cut input ip saddr {balancers[0].address}"
                f" tcp dport {APPLICATION_PORT} reject with tcp reset")
        with primary.network.enter():
            run("nft", rule)
        balancers[0].wait_answered_by(standby)
        balancers[1].wait_answered_by(standby)
        self.assertIn("because lb1 cannot use it", balancers[1].must("routes"))
        holds_for(lambda: balancers[1].get().backend == "standby", 5, "lb2 uses the standby")
        with primary.network.enter():
            run("nft", "delete table ip cut")
        for balancer in balancers:
            balancer.wait_answered_by(primary)

    def test_a_write_through_one_balancer_keeps_both_on_the_standby(self) -> None:
        balancers = [self.balancer(name, failback_delay="0s") for name in ("lb1", "lb2")]
        primary, standby = self.pair(*balancers, is_shared=False)
        primary.server.stop()
        for balancer in balancers:
            balancer.wait_answered_by(standby)
        self.assertEqual(balancers[1].get(method="POST").backend, "standby")
        primary.start_server()
        balancers[0].wait_problem("failback-needed")
        balancers[1].node.stop(PATIENCE)
        self.assertIn("lb2 does not respond", standby.wait_says(["failback", WEB], FAILED, "lb2"))
        self.assertEqual(balancers[0].get().backend, "primary")
        balancers[1].start()
        balancers[1].wait_answered_by(primary)
        holds_for(lambda: balancers[0].get().backend == "primary", 3, "the command still counts")

    def measure(self, what: str, fail: Callable[[Host], None],
                repair: Callable[[Host], None], others: int = 0) -> None:
        """With the default health check. `others`: further applications of the primary."""
        balancer = self.balancer(failback_delay="1s", damping="0s")
        web = application("web", HTTPS_PORT, APPLICATION_PORT, [WEB])
        primary = self.wired("primary", web, *(site(f"a{n}", f"a{n}.test") for n in range(others)))
        standby = self.wired("standby", {**web, "standby": True, "shared-data": True})
        balancer.wait_answered_by(primary)
        time.sleep(SETTLE_SECONDS)
        seconds = []
        for _ in range(RUNS):
            self.wait_together()
            with Visitors(lambda: balancer.get(seconds=0.5), threads=8, rate=3):
                time.sleep(2 + random.random())
                standby.server.requests.clear()
                began = time.monotonic()
                fail(primary)
                wait_until(lambda: standby.server.requests, PATIENCE, "the standby serves")
                seconds.append(time.monotonic() - began)
            balancer.wait_status(DEGRADED, "standby-active")
            repair(primary)
            balancer.wait_answered_by(primary)
        print(f"\n{what}, until the standby serves: {spread_text(seconds)}; {load_text()}")

    def test_the_standby_takes_over_from_a_killed_application(self) -> None:
        self.measure("the application is killed", lambda host: host.server.stop(),
                     Host.start_server)

    def test_the_standby_takes_over_from_a_machine_that_has_most_applications(self) -> None:
        self.measure("the machine vanishes", lambda host: host.network.unplug(),
                     lambda host: host.network.plug_in(), others=2)
