"""A command succeeds only when its change is served.

Each verb runs against a balancer that is well, slow, pinned, refused by its proxy, or silent.
As soon as it ends, a visitor asks for the site that it was to change.
"""

import concurrent.futures
import dataclasses
import os
import signal
from collections.abc import Callable

from harness.fleet import (APPLICATION_PORT, DEGRADED, ENGINE, FAILED, OFFICE, PATIENCE, WELL,
                           Balancer, FleetCase, Host, Json, site)
from harness.proxy import read
from harness.wait import holds_for, wait_until

OPEN, FORBIDDEN, CLOSED, UNKNOWN = 200, 403, 503, 308
WILDCARD = {"name": "others", "domains": ["*.scrimp.test"], "redirect-to": "elsewhere.test"}
"""It answers for a domain that is unknown, and so tells that from a closed one."""
TYPO = "gzipp"
SITES = ("serve", "set", "unset", "unserve", "reload", "drain", "ready", "deploy", "out", "back")


def domain(name: str) -> str:
    return f"{name}.scrimp.test"


def visit(balancer: Balancer, name: str) -> int:
    status = balancer.get(domain(name)).status
    return UNKNOWN if status // 100 == 3 else status


@dataclasses.dataclass
class Change:
    host: Host
    words: list[str]
    site: str
    wanted: int
    """What a visitor gets once it is served."""

    def run(self, status: int) -> str:
        """In the network of its machine, where `serve` looks for the application."""
        with self.host.network.enter():
            return self.host.must(*self.words, status=status)


class DeliveryCase(FleetCase):
    def start_balancer(self, name: str = "lb1", config: Json | None = None) -> Balancer:
        """The files NAME.slow and NAME.broken delay its reloads and fail its checks."""
        balancer = self.balancer(name, config=config, reload_burst=1000)
        balancer.node.stop()
        flag = os.path.join(self.directory, name)
        settings = balancer.settings
        settings["reload-command"][:0] = [
            "sh", "-c", f'[ -e {flag}.slow ] && sleep 1; exec "$@"', "sh"]
        if ENGINE == "caddy":  # It reads no file but ours.
            settings["check-command"][:1] = [
                "sh", "-c", f'[ -s {flag}.broken ] && echo {TYPO} && exit 1; exec "$@"', "sh",
                balancer.node.program]
        balancer.start()
        return balancer

    def break_proxy(self, balancer: Balancer) -> Callable[[], object]:
        """Puts a typo into a file of the operator's. The result corrects it."""
        path = f"{balancer.name}.broken" if ENGINE == "caddy" else balancer.proxy.main
        before = read(os.path.join(self.directory, path))
        self.write(path, f"{before}{TYPO} on;\n")
        return lambda: self.write(path, before)

    def generation(self, balancer: Balancer) -> str:
        return str(balancer.status()["rollout"]["generation"])

    def pin(self, balancer: Balancer) -> None:
        balancer.must("config", "rollback", self.generation(balancer))

    def write_site(self, name: str, **options: object) -> None:
        self.write(f"apps/{name}.json", site(name, domain(name), **options))

    def with_sites(self) -> Json:
        for name in SITES:
            self.write_site(name)
        self.write("apps/others.json", WILDCARD)
        return {"backend-config": {"application-config-dir": os.path.join(self.directory, "apps")}}

    def maintenance(self, host: Host, word: str, name: str) -> list[str]:
        node = ["--node", host.name] if isinstance(host, Balancer) else []
        return ["maintenance", word, name, *node]

    def start(self, on_one_machine: bool = False) -> tuple[Balancer, Host]:
        balancer = self.start_balancer(config=self.with_sites() if on_one_machine else None)
        host = balancer if on_one_machine else self.backend("b1", config=self.with_sites())
        for name in SITES:
            balancer.wait_answer(OPEN, domain(name))
        self.wait_together()
        host.must("set", domain("unset"), "allow", OFFICE, "--config-file", host.node.config_path)
        host.must("drain", "ready")
        host.must(*self.maintenance(host, "on", "back"))
        return balancer, host

    def changes(self, host: Host) -> list[Change]:
        """The first is to a file, which is written now."""
        self.write_site("reload", allow=[OFFICE])
        here = ["--config-file", host.node.config_path]
        port = str(APPLICATION_PORT)
        return [
            Change(host, ["reload"], "reload", FORBIDDEN),
            Change(host, ["serve", domain("new"), port, "--drop-guards", *here], "new", OPEN),
            Change(host, ["serve", domain("serve"), port, "--allow", OFFICE, "--force", *here],
                   "serve", FORBIDDEN),
            Change(host, ["set", domain("set"), "allow", OFFICE, *here], "set", FORBIDDEN),
            Change(host, ["unset", domain("unset"), "allow", *here], "unset", OPEN),
            Change(host, ["unserve", domain("unserve"), *here], "unserve", UNKNOWN),
            Change(host, ["drain", "drain", "--wait"], "drain", CLOSED),
            Change(host, ["ready", "ready", "--wait"], "ready", OPEN),
            Change(host, self.maintenance(host, "on", "out"), "out", CLOSED),
            Change(host, self.maintenance(host, "off", "back"), "back", OPEN)]

    def assert_served(self, balancer: Balancer, change: Change) -> None:
        said = change.run(WELL)
        seen = {visit(balancer, change.site) for _ in range(4)}
        self.assertEqual(seen, {change.wanted}, f"{change.words}: {said}")

    def assert_fails(self, balancer: Balancer, change: Change, reason: str) -> None:
        self.assertRegex(change.run(FAILED), reason)
        self.assertNotEqual(visit(balancer, change.site), change.wanted, change.words)

    def assert_deploys(self, balancer: Balancer, host: Host) -> None:
        done = os.path.join(self.directory, "done")
        deploy = self.command(host, "deploy", "deploy", "--", "sh", "-c",
                              f"until [ -e {done} ]; do sleep 0.05; done")
        deploy.wait_output("running the command")
        with self.assertRaises(TimeoutError, msg="the request waits for the application"):
            balancer.get(domain("deploy"), seconds=0.5)
        self.write(done, "")
        self.assert_ends(deploy, WELL)
        self.assertEqual(visit(balancer, "deploy"), OPEN)

    def assert_all_served(self, balancer: Balancer, host: Host) -> None:
        for change in self.changes(host):
            self.assert_served(balancer, change)
        self.assert_deploys(balancer, host)
        host.must("weight", "deploy", "10")
        self.assertNotIn("change-pending", host.node.codes())

    def assert_all_fail(self, balancer: Balancer, host: Host, reason: str) -> list[Change]:
        """Each twice: the second time, its file is already as wanted."""
        changes = self.changes(host)
        with concurrent.futures.ThreadPoolExecutor(len(changes)) as pool:
            for _ in range(2):
                list(pool.map(lambda change: self.assert_fails(balancer, change, reason), changes))
        deploy = self.command(host, "deploy", "deploy", "--timeout", "4s", "--", "true")
        self.assert_ends(deploy, FAILED, "nothing was run")
        self.assertRegex(deploy.output(), reason)
        self.assertRegex(host.must("weight", "deploy", "10", status=FAILED), reason)
        self.assertRegex(host.must("status", status=DEGRADED), reason)
        self.assertRegex(host.must("apps"), reason)
        return changes

    def assert_recovers(self, balancer: Balancer, changes: list[Change], reason: str) -> None:
        for change in changes:
            self.assert_served(balancer, change)
        self.assertNotRegex(changes[0].host.must("apps"), reason)

    def check_slow(self, balancer: Balancer, host: Host) -> None:
        self.write("lb1.slow", "")
        self.assert_all_served(balancer, host)

    def check_pinned(self, balancer: Balancer, host: Host) -> None:
        self.pin(balancer)
        host.wait_status(DEGRADED, "config unpin")
        changes = self.assert_all_fail(balancer, host, "pinned to generation")
        self.assert_served(balancer, Change(balancer, ["config", "unpin"], "reload", FORBIDDEN))
        self.assert_recovers(balancer, changes, "pinned to generation")

    def check_refused(self, balancer: Balancer, host: Host) -> None:
        correct = self.break_proxy(balancer)
        changes = self.assert_all_fail(balancer, host, TYPO)
        correct()
        self.assert_recovers(balancer, changes, TYPO)

    def start_two(self) -> tuple[Balancer, Balancer, list[Change]]:
        """With changes that are made on the first balancer, and hold for both."""
        first, second = self.start_balancer(), self.start_balancer("lb2")
        self.backend("b1", site("out", domain("out")), site("own", domain("own")), WILDCARD)
        gone = [self.backend(name, site(name, domain(name))) for name in ("released", "forgotten")]
        for balancer in (first, second):
            for name in ("out", "released", "forgotten"):
                balancer.wait_answer(OPEN, domain(name))
        self.wait_together()
        for host in gone:
            host.stop()
        for balancer in (first, second):
            balancer.wait_says(["status"], DEGRADED, "release released", "release forgotten")
            balancer.must("reload")
        return first, second, [
            Change(first, ["release", "released"], "released", UNKNOWN),
            Change(first, ["force-leave", "forgotten"], "forgotten", UNKNOWN),
            Change(first, ["maintenance", "on", "out", "--node", "b1", "--all-balancers"],
                   "out", CLOSED)]

    def own_rule(self, balancer: Balancer) -> Change:
        balancer.settings["applications"] = {"own": {"allow": [OFFICE]}}
        balancer.node.write_config()
        return Change(balancer, ["reload"], "own", FORBIDDEN)

    def check_both_serve(self, first: Balancer, second: Balancer, changes: list[Change]) -> None:
        earlier = self.generation(first)
        for change in changes:
            self.assert_served(second, change)
            self.assertEqual(visit(first, change.site), change.wanted)
        self.assert_served(first, Change(first, ["config", "rollback", earlier], "out", OPEN))
        self.assert_served(first, Change(first, ["config", "unpin"], "out", CLOSED))
        self.assert_served(first, self.own_rule(first))


class Short(DeliveryCase):
    def test_a_balancer_that_is_well(self) -> None:
        self.assert_all_served(*self.start())

    def test_a_backend_that_has_not_joined_does_not_claim_that_a_change_is_served(self) -> None:
        backend = self.backend("b1", config=self.with_sites())
        output = backend.must("set", domain("set"), "allow", OFFICE,
                              "--config-file", backend.node.config_path)
        self.assertIn("the change is not served yet; no balancer is known yet", output)
        self.assertIn("read again; no balancer is known yet", backend.must("reload"))

    def test_a_slow_balancer(self) -> None:
        self.check_slow(*self.start())

    def test_a_pinned_balancer(self) -> None:
        self.check_pinned(*self.start())

    def test_a_balancer_whose_proxy_refuses_every_change(self) -> None:
        self.check_refused(*self.start())

    def test_a_silent_balancer(self) -> None:
        balancer, host = self.start()
        os.kill(balancer.node.pid, signal.SIGSTOP)
        self.assert_all_fail(balancer, host,
                             "lb1( does not (answer|respond)| is offline|, which did not)"
                             "|cannot reach the balancer lb1")

    def test_a_command_is_not_failed_by_an_attempt_that_began_before_it(self) -> None:
        balancer = self.balancer(config={"backend-config": {"applications": [site()]}})
        balancer.wait_answer(OPEN)
        balancer.node.stop()
        flag = os.path.join(self.directory, "reload")
        balancer.settings["reload-command"][:0] = [
            "sh", "-c", f'[ -e {flag}.fails ] || exec "$@"; '
            f'while [ -e {flag}.hangs ]; do touch {flag}.waits; sleep 0.05; done; exit 1', "sh"]
        balancer.start()
        self.write("reload.fails", "")
        balancer.config["backend-config"]["applications"] = [site(allow=[OFFICE])]
        balancer.node.write_config()
        balancer.must("reload", status=FAILED)
        self.write("reload.hangs", "")
        wait_until(lambda: os.path.exists(f"{flag}.waits"), PATIENCE, "a retry is running")
        os.remove(f"{flag}.fails")
        command = self.command(balancer, "reload")
        holds_for(lambda: command.process.alive, 1, "the command waits")
        os.remove(f"{flag}.hangs")
        self.assert_ends(command, WELL)
        self.assertEqual(balancer.get().status, FORBIDDEN)

    def test_a_refusing_proxy_on_the_same_machine(self) -> None:
        self.check_refused(*self.start(on_one_machine=True))

    def test_verbs_of_a_balancer_name_each_that_is_stuck(self) -> None:
        first, second, changes = self.start_two()
        earlier = self.generation(first)
        first.must("maintenance", "on", "own", "--node", "b1")
        self.break_proxy(first)
        self.pin(second)
        for change in changes:
            self.assert_fails(second, change, f"(?=.*on lb1.*{TYPO})(?=.*lb2.*pinned)")
            self.assertNotEqual(visit(first, change.site), change.wanted)
        self.assert_fails(second, self.own_rule(second), "pinned")
        self.assert_fails(first, Change(first, ["config", "rollback", earlier], "own", OPEN), TYPO)
        self.assert_fails(first, Change(first, ["config", "unpin"], "out", CLOSED), TYPO)


class Long(DeliveryCase):
    def test_a_balancer_that_is_well_on_the_same_machine(self) -> None:
        self.assert_all_served(*self.start(on_one_machine=True))

    def test_a_slow_balancer_on_the_same_machine(self) -> None:
        self.check_slow(*self.start(on_one_machine=True))

    def test_a_pinned_balancer_on_the_same_machine(self) -> None:
        self.check_pinned(*self.start(on_one_machine=True))

    def test_verbs_of_balancers_that_are_well(self) -> None:
        self.check_both_serve(*self.start_two())

    def test_verbs_of_slow_balancers(self) -> None:
        first, second, changes = self.start_two()
        for name in ("lb1", "lb2"):
            self.write(f"{name}.slow", "")
        self.check_both_serve(first, second, changes)

    def test_verbs_of_a_balancer_beside_a_silent_one(self) -> None:
        _, second, changes = self.start_two()
        os.kill(second.node.pid, signal.SIGSTOP)
        with concurrent.futures.ThreadPoolExecutor(len(changes)) as pool:
            list(pool.map(lambda change: self.assert_fails(second, change, "lb2"), changes))

    def test_an_offline_balancer_counts_while_its_proxy_runs(self) -> None:
        second = self.start_balancer("lb2")
        first, host = self.start()
        second.node.stop()
        reload = self.changes(host)[0]
        self.assert_fails(second, reload, "lb2 is offline, and its proxy still runs")
        second.proxy.stop()
        self.assert_served(first, reload)

    def test_a_crashed_balancer_still_counts_after_a_restart_of_the_backend(self) -> None:
        second = self.start_balancer("lb2")
        first, host = self.start()
        second.node.kill()
        host.wait_status(DEGRADED, "force-leave lb2")
        host.node.stop()
        host.start()
        reload = self.changes(host)[0]
        self.assert_fails(second, reload, "lb2 is offline, and its proxy still runs")
        host.must("force-leave", "lb2")
        self.assert_served(first, reload)

    def test_a_balancer_that_left_still_counts_after_restarts_of_the_backend(self) -> None:
        second = self.start_balancer("lb2")
        first, host = self.start()
        second.node.stop()
        for _ in range(2):
            wait_until(lambda: "lb2" not in host.members(), 60, "lb2 has left")
            host.node.stop()
            host.start()
        reload = self.changes(host)[0]
        self.assert_fails(second, reload, "lb2 is offline, and its proxy still runs")
        host.must("force-leave", "lb2")
        self.assert_served(first, reload)

    def test_a_stopped_proxy_shows_on_the_backend(self) -> None:
        balancer, host = self.start()
        balancer.proxy.stop()
        host.wait_status(DEGRADED, "on lb1 is not responding")
        host.must("reload", status=FAILED)
        balancer.start_proxy()
        host.wait_status(WELL)

    def test_a_refused_application_fails_only_the_commands_about_it(self) -> None:
        balancer, host = self.start()
        self.write_site("greedy", listen_port=balancer.node.port)
        self.assertIn("the balancer itself listens", host.must("reload", status=FAILED))
        for change in self.changes(host)[1:]:
            self.assert_served(balancer, change)
