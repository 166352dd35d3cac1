"""docs/containers.md with a real engine (harness/containers.py), on two backends and on the
balancer's own machine. With --full, the goals of time are asserted too."""

import os
import pathlib
import signal
import stat
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

from harness.container_case import ContainerCase, Host, set_up_network
from harness.containers import KIND
from harness.load import Load
from harness.network import free_port
from harness.node import SCRIMPLB
from harness.pages import command_of
from harness.process import Process
from harness.size import WHOLE, load_text, size, spread_text
from harness.wait import wait_until

SHOP = "shop.scrimp.test"
LABELS = {"scrimplb.domains": SHOP}
PUBLISHED = "--publish=8080"
CONNECT_TIMEOUT = 2
CROWD = size("CROWD", small=5, whole=50)


def setUpModule():
    set_up_network()


class Hosts(ContainerCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.own = Host(cls, "own")
        cls.cluster.start_balancer()
        cls.one = Host(cls, "one", "10.0.0.6")
        cls.cluster.wait_members(["balancer", "one"])

    def setUp(self):
        for host in (self.own, self.one):
            self.addCleanup(host.clear)


class Containers(Hosts):
    def test_the_balancer_follows_start_stop_kill_and_restart(self):
        engine, took = self.one.engine, []
        command = command_of("containers.md", "docker run -d").replace("shop.example.com", SHOP)
        engine(*command.split()[1:-1], "--name=shop", "--env=NAME=shop", "app")
        took.append(self.wait_answered(SHOP, "shop"))
        self.assertEqual(self.one.containers(), {"shop": ""})
        for verb, why in (("stop", "exit code 0"), ("kill", "exit code 137")):
            engine(verb, "shop")
            self.wait_answered(SHOP, 503)
            self.own.wait_says("status", f"the container shop has stopped with {why}")
            engine("start", "shop")
            took.append(self.wait_answered(SHOP, "shop"))
        engine("restart", "shop")
        took.append(self.wait_answered(SHOP, "shop"))
        engine("kill", "--signal=HUP", "shop")
        engine.run("twin", LABELS, PUBLISHED)
        took.append(self.wait_answered(SHOP, "shop", "twin"))
        print(f"\n{KIND}: from a start to the first answer {spread_text(took)}; {load_text()}")
        self.assertLess(max(took), 1 if WHOLE else 30)

    def test_a_removed_container_keeps_its_site_and_guard_until_it_is_replaced(self):
        engine = self.one.engine
        admin = {**LABELS, "scrimplb.paths": "/admin"}
        engine.run("root", LABELS, PUBLISHED)
        engine.run("admin", {**admin, "scrimplb.allow": "192.0.2.0/24"}, PUBLISHED)
        self.wait_answered(SHOP, 403, path="/admin")
        self.assertIn("Remove the container", self.one.say("unserve", f"{SHOP}/admin"))
        engine("stop", "admin")
        engine("rm", "admin")
        self.one.wait_says("apps", "admin was removed")
        self.one.watcher.stop()
        self.one.wait_says("status", "scrimplb-containers is stopped")
        self.one.start_watcher()
        self.wait_answered(SHOP, "root")
        self.assertIn(self.get(SHOP, "/admin").status, (403, 503))
        engine.run("later", admin, PUBLISHED)
        self.wait_answered(SHOP, "later", path="/admin")
        engine("stop", "later")
        engine("rm", "later")
        self.one.wait_says("apps", "later was removed")
        self.assertIn("no longer serves", self.one.say("unserve", f"{SHOP}/admin"))
        self.wait_answered(SHOP, "root", path="/admin")

    def test_each_container_is_served_or_says_why_not(self):
        named = {**LABELS, "scrimplb.port": "8080"}
        self.one.engine.run("hidden", named, "--publish=127.0.0.1::8080")
        self.one.engine.run("typo", {**named, "scrimplb.alow": "10.0.0.0/8"}, PUBLISHED)
        self.one.engine.run("host",
                            {"scrimplb.domains": "host.scrimp.test", "scrimplb.port": "9000"},
                            "--network=host")
        self.one.engine.run("bound", {"scrimplb.domains": "bound.scrimp.test"},
                            "--publish=10.0.0.6::3000")
        for name in ("host", "bound"):
            self.wait_answered(f"{name}.scrimp.test", name)
        said = self.one.containers()
        self.assertIn("publishes no reachable port: add `-p PRIVATE_ADDRESS::8080`",
                      said["hidden"])
        self.assertIn("did you mean 'allow'", said["typo"])
        self.assertEqual(self.get(SHOP).status, 503)
        for name in ("near", "next"):
            self.own.engine.run(name, LABELS, "--expose=8080")
        self.wait_answered(SHOP, "near", "next")
        self.own.engine("pause", "near")
        self.own.wait_says("apps", "near is paused")
        self.own.engine("unpause", "near")

    def test_what_runs_stays_served_while_the_engine_is_away(self):
        self.one.engine.run("shop", LABELS, PUBLISHED)
        self.wait_answered(SHOP, "shop")
        self.one.engine.stop()
        self.one.wait_says("status", "engine.sock does not answer")
        self.assertEqual(self.get(SHOP).backend, "shop")
        self.one.engine.start()
        self.one.engine.run("twin", LABELS, PUBLISHED)
        self.wait_answered(SHOP, "shop", "twin")
        self.assertNotIn("does not answer", self.one.say("status"))


class Long(Hosts):
    def test_the_health_of_the_engine_counts(self):
        engine = self.one.engine

        def check(change):
            """Podman has no timer that repeats checks without systemd."""
            engine("exec", "shop", "sh", "-c", change)
            for _ in range(2 if KIND == "podman" else 0):
                engine.execute("sh", "-c", "podman healthcheck run shop || true")

        engine.run("twin", LABELS, PUBLISHED)
        engine.run("shop", LABELS, PUBLISHED, "--health-cmd=read state </state && test $state = up",
                   "--health-retries=1", "--health-interval=1s")
        for state, answering in (("up", ["shop"]), ("down", []), ("up", ["shop"])):
            check(f"echo {state} >/state")
            self.one.wait_says("apps", "shop yes" if answering else "shop fails its HEALTHCHECK")
            self.wait_answered(SHOP, "twin", *answering)

    def test_status_is_degraded_while_the_only_container_fails_its_check_but_responds(self):
        engine = self.one.engine
        engine.run("shop", LABELS, PUBLISHED, "--health-cmd=exit 1", "--health-retries=1",
                   "--health-interval=1s")
        for _ in range(2 if KIND == "podman" else 0):
            engine.execute("sh", "-c", "podman healthcheck run shop || true")
        for host in (self.one, self.own):
            host.wait_says("status", "shop fails its HEALTHCHECK")
            host.wait_says("status", f"degraded {SHOP}")
        self.wait_answered(SHOP, "shop")
        engine("kill", "shop")
        self.wait_answered(SHOP, 503)
        for host in (self.one, self.own):
            host.wait_says("status", f"down {SHOP}")

    def replace_during_deploy(self, old_port, new_port):
        """Returns the output of `deploy`, and the responses to two requests: one that is sent
        before the old container is removed, and one that is sent while there is no container."""
        host = self.one
        done = host.file.parent.with_name(f"done-{old_port}")
        log = done.with_suffix(".log")
        host.engine.run("old", LABELS, f"--publish={old_port}:8080")
        self.wait_answered(SHOP, "old")
        deploy = Process([SCRIMPLB, "deploy", SHOP, "--timeout=2m", "--config-file",
                          host.node.config_path, "--", "sh", "-c",
                          'until [ -e "$0" ]; do kill -0 $PPID || exit; sleep 0.05; done',
                          str(done)], str(log))
        pool = ThreadPoolExecutor()
        self.addCleanup(pool.shutdown, wait=False)
        self.addCleanup(deploy.kill)
        wait_until(lambda: "running the command" in log.read_text(), 60, "the drain has ended")
        held = [pool.submit(self.get, SHOP, seconds=120)]
        host.engine.remove_all()
        self.own.wait_says("routes", "10.0.0.6:9 ")  # The port of a container that is down.
        self.cluster.wait_quiet(0.5)
        held.append(pool.submit(self.get, SHOP, seconds=120))
        self.cluster.wait_quiet(0.5)
        self.assertEqual([each.result().status for each in held if each.done()], [])
        host.engine.run("new", LABELS, f"--publish={new_port}:8080")
        done.touch()
        self.assertEqual(deploy.wait(120), 0, log.read_text())
        self.wait_answered(SHOP, "new")
        return log.read_text(), [each.result().backend or each.result().status for each in held]

    def free_port(self):
        with self.one.machine.network.enter():
            return free_port()

    def test_requests_wait_while_deploy_replaces_a_container_on_its_port(self):
        port = self.free_port()
        output, responses = self.replace_during_deploy(port, port)
        self.assertEqual(responses, ["new", "new"])
        self.assertNotIn("warning", output)

    def test_deploy_warns_if_the_new_container_has_another_address(self):
        output, responses = self.replace_during_deploy(self.free_port(), self.free_port())
        self.assertEqual(responses, [503, 503])
        self.assertIn("came back at another address", output)

    def test_a_rolling_replacement_on_two_machines_loses_no_request(self):
        two = Host(type(self), "two", "10.0.0.7")
        self.addCleanup(two.clear)
        hosts = {"a": self.one, "b": two}
        for name, host in hosts.items():
            host.engine.run(f"{name}0", LABELS, PUBLISHED, "--env=LINGER=1")
        running = {"a": "a0", "b": "b0"}
        self.wait_answered(SHOP, *running.values())
        with Load(self.cluster.nginx.chain, SHOP, 443, rate=200) as load:
            for version in (1, 2, 3):
                for name, host in hosts.items():
                    host.engine("stop", running[name])
                    host.engine("rm", running[name])
                    running[name] = f"{name}{version}"
                    host.engine.run(running[name], LABELS, PUBLISHED, "--env=LINGER=1")
                    wait_until(lambda new=running[name]: self.get(SHOP).backend == new, 30,
                               "it answers")
                    # nginx's old workers, which do not know it, accept for another 0.1 s.
                    self.cluster.wait_quiet(0.3 if KIND == "docker" else CONNECT_TIMEOUT)
        print(f"\n{KIND}: failed {load.summary()}")
        self.assertEqual(load.failed, [])
        self.assertEqual(len(load.report["backends"]), 8)
        self.assertEqual(
            self.one.node.log_lines("is draining", "is stopping") != [], KIND == "docker")

    def test_a_crowd_leaves_the_watcher_small_and_at_rest(self):
        for number in range(CROWD):
            self.one.engine.run(f"c{number}", {"scrimplb.domains": f"c{number}.scrimp.test"},
                                PUBLISHED)
        last = self.wait_answered(f"c{CROWD - 1}.scrimp.test", f"c{CROWD - 1}")
        for number in range(CROWD):
            self.wait_answered(f"c{number}.scrimp.test", f"c{number}")
        time.sleep(1)
        status = pathlib.Path(f"/proc/{self.one.watcher.pid}/status")
        before = status.read_text(encoding="ascii").partition("\nvoluntary_ctxt_switches")[2]
        time.sleep(5)
        self.assertEqual(
            status.read_text(encoding="ascii").partition("\nvoluntary_ctxt_switches")[2], before)
        kilobytes = self.one.watcher.private_kb()
        took = []
        for name in (f"more{number}" for number in range(5)):
            self.one.engine.run(name, {"scrimplb.domains": f"{name}.scrimp.test"}, PUBLISHED)
            took.append(self.wait_answered(f"{name}.scrimp.test", name))
        print(f"\n{KIND}, {CROWD} containers: the last in a row after {last:.2f} s, further ones "
              f"{spread_text(took)}; the watcher has {kilobytes} kB")
        self.assertLess(kilobytes, 1000)
        self.assertLess(max(took), 1 if WHOLE else 30)
        self.assertLess(last, 2 if WHOLE else 30)  # It may wait for reload-interval.

    def test_a_rootless_engine(self):
        host = Host(type(self), "user", "10.0.0.8", is_rootless=True)
        self.addCleanup(host.clear)
        can_publish = os.stat("/dev/net/tun").st_mode & stat.S_IWOTH
        if not can_publish:
            print("\nusers may not open /dev/net/tun here, so the container has the host's network")
        host.engine.run("shop", {**LABELS, "scrimplb.port": "8080"},
                        PUBLISHED if can_publish else "--network=host")
        self.wait_answered(SHOP, "shop")
        host.engine("stop", "shop")
        host.wait_says("apps", "shop has stopped")

    def test_status_says_that_the_engine_hangs(self):
        self.one.engine.run("shop", LABELS, PUBLISHED)
        self.wait_answered(SHOP, "shop")
        self.one.engine.signal(signal.SIGSTOP)
        try:
            self.one.wait_says("status", "engine.sock does not answer", 120)
            self.assertEqual(self.get(SHOP).backend, "shop")
        finally:
            self.one.engine.signal(signal.SIGCONT)
        wait_until(lambda: "does not answer" not in self.one.say("status"), 30, "it is back")


if __name__ == "__main__":
    unittest.main()
