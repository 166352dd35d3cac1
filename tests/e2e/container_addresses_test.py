"""A private container receives the address of a public one, while one of our processes is stopped,
frozen or cut off from the engine. Podman's client works without its service, so containers change
while the watcher cannot see them."""

import contextlib
import ctypes
import json
import os
import pathlib
import signal
import threading
import unittest
from collections.abc import Iterator

from harness.activator import Activator
from harness.container_case import WATCHER, ContainerCase, Host, set_up_network
from harness.container_move import wait_watching
from harness.load import Load
from harness.network import free_port
from harness.process import Process, run
from harness.wait import holds_for, wait_until

SHOP = "shop.scrimp.test"
BLOG = "blog.scrimp.test"
ADDRESS = "10.79.0.9"
CLONE_NEWNS = 0x20000
AS_IN_THE_IMAGE = """\
mount -t tmpfs tmpfs /run
mkdir -p /run/engine/host/podman
touch /run/engine/engine.sock
mount --bind "$1" /run/engine/engine.sock
mount --bind "${1%/*}" /run/engine/host/podman
shift
ENGINE_SOCKET=/var/run/podman/engine.sock DOCKER_HOST=unix:///run/engine/engine.sock exec "$@"
"""


def setUpModule() -> None:
    set_up_network()
    # /sys lists the interfaces of the network namespace in which it was mounted.
    assert ctypes.CDLL(None).unshare(CLONE_NEWNS) == 0
    run("sh", "-ec", """mount --make-rprivate /; mount -t sysfs sysfs /mnt
        for folder in class/net devices/virtual/net; do mount --bind /mnt/$folder /sys/$folder; done
        umount /mnt""")


class AddressCase(ContainerCase):
    host: Host

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.host = Host(cls, "own", has_node=False)
        cls.host.engine("network", "create", "--subnet=10.79.0.0/24", "web")
        cls.start_helper()
        cls.cluster.start_balancer()
        cls.start_watcher()
        cls.addClassCleanup(lambda: cls.host.watcher.kill())
        cls.host.engine.run("blog", {"scrimplb.domains": BLOG}, "--expose=80")

    @classmethod
    def start_helper(cls) -> None:
        """Starts it whenever a request is waiting, as systemd does."""
        node = cls.cluster.balancer
        helper = Activator(cls.cluster.directory, node.config_path, "root")
        node.config["load-balancer-config"]["activation-socket"] = helper.path
        node.write_config()
        cls.addClassCleanup(helper.start().stop)
        has_ended = threading.Event()

        def activate() -> None:
            while not has_ended.wait(0.05):
                if not helper.alive and helper.is_asked(0):
                    helper.start()

        thread = threading.Thread(target=activate)
        thread.start()
        cls.addClassCleanup(thread.join)
        cls.addClassCleanup(has_ended.set)

    @classmethod
    def start_watcher(cls) -> None:
        cls.host.start_watcher()

    @contextlib.contextmanager
    def engine_stopped(self) -> Iterator[None]:
        self.host.engine.stop()
        self.host.wait_says("status", "does not answer")
        yield
        self.host.engine.start()

    @contextlib.contextmanager
    def watcher_killed(self) -> Iterator[None]:
        self.host.watcher.kill()
        yield
        self.start_watcher()

    @contextlib.contextmanager
    def node_stopped(self) -> Iterator[None]:
        self.host.node.stop()
        yield
        self.cluster.start_balancer()

    @contextlib.contextmanager
    def frozen(self, process_id: int) -> Iterator[None]:
        os.kill(process_id, signal.SIGSTOP)
        try:
            yield
        finally:
            os.kill(process_id, signal.SIGCONT)

    def evidence(self) -> list[list[dict[str, str]]]:
        return [each.get("evidence", [])
                for each in json.loads(self.host.file.read_text())["containers"]]

    def check_handover(self, *outages: contextlib.AbstractContextManager[None],
                       port: int = 0) -> None:
        """With `port`, the containers publish that port instead of having the same address."""
        engine, target = self.host.engine, pathlib.Path(self.cluster.nginx.target)
        place = [f"--publish={port}:80"] if port else ["--network=web", f"--ip={ADDRESS}"]
        upstream = f":{port}" if port else f"{ADDRESS}:80"
        self.addCleanup(engine, "rm", "--force", "--ignore", "--time=0", "shop", "private")
        engine.run("shop", {"scrimplb.domains": SHOP}, "--expose=80", *place)
        self.wait_answered(SHOP, "shop")
        self.wait_answered(BLOG, "blog")
        self.assertIn(upstream, target.read_text())
        wait_until(lambda: all(self.evidence()), 30, "the watcher has found evidence")
        with contextlib.ExitStack() as stack:
            for outage in outages:
                stack.enter_context(outage)
            engine("rm", "--force", "--time=0", "shop")
            engine.run("private", {}, *place)
            wait_until(lambda: upstream not in target.read_text(), 30, "the address is withdrawn")
            self.cluster.wait_quiet(0.5)
            holds_for(lambda: not self.get(SHOP).backend, 0.5, "the shop is down")
            holds_for(lambda: self.get(BLOG).backend == "blog", 0.5, "the blog is served")
            engine.run("shop", {"scrimplb.domains": SHOP}, "--expose=80")
        self.wait_answered(SHOP, "shop")


class WithPackages(AddressCase):
    def test_while_the_engines_socket_is_gone(self) -> None:
        self.check_handover(self.engine_stopped())

    def test_a_published_port_while_the_watcher_is_dead(self) -> None:
        self.check_handover(self.watcher_killed(), port=free_port())

    def test_while_the_watcher_is_frozen(self) -> None:
        self.check_handover(self.frozen(self.host.watcher.pid))

    def test_while_the_node_is_stopped(self) -> None:
        self.check_handover(self.node_stopped())

    def test_while_the_node_is_frozen(self) -> None:
        self.check_handover(self.frozen(self.host.node.pid))

    def test_a_published_port_while_both_are_stopped(self) -> None:
        self.check_handover(self.node_stopped(), self.watcher_killed(), port=free_port())

    def test_a_disconnected_network_while_the_watcher_is_dead(self) -> None:
        engine, target = self.host.engine, pathlib.Path(self.cluster.nginx.target)
        self.addCleanup(engine, "rm", "--force", "--time=0", "shop")
        engine.run("shop", {"scrimplb.domains": SHOP}, "--expose=80", "--network=web",
                   f"--ip={ADDRESS}")
        self.wait_answered(SHOP, "shop")
        with self.watcher_killed():
            engine("network", "disconnect", "web", "shop")
            wait_until(lambda: ADDRESS not in target.read_text(), 30, "the address is withdrawn")

    def test_restarts_lose_no_request(self) -> None:
        self.wait_answered(BLOG, "blog")
        self.cluster.wait_quiet(0.5)
        with Load(self.cluster.nginx.chain, BLOG, 443, rate=50) as load:
            for outage in (self.engine_stopped, self.watcher_killed, self.node_stopped):
                with outage():
                    holds_for(lambda: self.get(BLOG).backend == "blog", 1, "the blog is served")
                wait_watching(self.host)
        self.assertEqual(load.failed, [])


class AsInTheImage(AddressCase):
    """The watcher cannot see the containers' processes, and has the mounts of compose.yaml."""

    @classmethod
    def start_watcher(cls) -> None:
        host = cls.host
        host.watcher = Process(
            ["unshare", "--pid", "--kill-child", "--mount-proc", "sh", "-ec", AS_IN_THE_IMAGE, "sh",
             str(host.engine.socket), WATCHER, f"--config-file={host.node.config_path}"],
            f"{host.file.parent}.watcher.log")

    def test_while_the_engine_replaces_its_socket(self) -> None:
        self.check_handover(self.engine_stopped())
        self.assertRegex(self.evidence()[0][0]["path"], "^/sys/class/net/veth")


if __name__ == "__main__":
    unittest.main()
