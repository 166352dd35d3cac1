"""A balancer on ports 80 and 443, and machines whose nodes serve containers."""

import json
import os
import pathlib
import time
import unittest
from typing import Any

from .capabilities import as_packaged
from .client import Response
from .cluster import Cluster
from .containers import Engine
from .machines.namespace import NamespaceMachine
from .machines.network import SWITCH_ADDRESS, make_switch
from .network import network_for_module
from .node import SCRIMPLB, Node, scrimplb
from .process import Process
from .wait import wait_until

WATCHER = os.path.join(os.path.dirname(SCRIMPLB), "scrimplb-containers")
BALANCER = SWITCH_ADDRESS


def set_up_network() -> None:
    network_for_module()
    make_switch(SWITCH_ADDRESS)


class Host:
    """A node with an engine and the watcher. Without `address` it is the balancer."""

    def __init__(self, case: type["ContainerCase"], name: str, address: str = "",
                 is_rootless: bool = False, has_node: bool = True) -> None:
        cluster = case.cluster
        folder = pathlib.Path(cluster.directory, name)
        folder.mkdir()
        self.node = cluster.balancer
        enter = []
        if address:
            self.machine = NamespaceMachine(name, cluster.directory, address)
            case.addClassCleanup(self.machine.close)
            enter = self.machine.network.command()
            self.node = Node(name, cluster.directory,
                             {**cluster.node_config(name, BALANCER), "bind-address": address})
        self.node.config["backend-config"] = {"application-config-dir": str(folder)}
        self.node.write_config()
        self.file = folder / "containers.json"
        self.engine = Engine(folder.with_suffix(".engine"), enter, is_rootless)
        case.addClassCleanup(self.engine.close)
        if not has_node:
            return
        if address:
            node = Process([*enter, *as_packaged(), SCRIMPLB, "-config-file",
                            self.node.config_path], self.node.log_path)
            case.addClassCleanup(node.kill)
        self.start_watcher()
        case.addClassCleanup(lambda: self.watcher.kill())

    def start_watcher(self, program: str = WATCHER) -> None:
        flags = [f"--socket={self.engine.socket}", f"--config-file={self.node.config_path}"]
        self.watcher = Process([program, *flags], f"{self.file.parent}.watcher.log")

    def say(self, *words: str) -> str:
        done = scrimplb(*words, "--config-file", self.node.config_path)
        return " ".join((done.stdout + done.stderr).split())

    def containers(self) -> dict[str, str]:
        """Why each is not served; empty if it is."""
        rows = json.loads(self.say("apps", "--format", "json")).get("containers", [])
        return {row["name"]: row.get("why", "") for row in rows}

    def wait_says(self, verb: str, words: str, seconds: float = 20) -> None:
        wait_until(lambda: words in self.say(verb), seconds, f"{verb} says {words}")

    def clear(self) -> None:
        self.engine.remove_all()
        wait_until(
            lambda: all("removed-at" in each
                        for each in json.loads(self.file.read_text())["containers"]), 20,
            "the watcher has seen it")
        self.file.write_text('{"containers": []}')


class ContainerCase(unittest.TestCase):
    cluster: Cluster

    @classmethod
    def setUpClass(cls) -> None:
        cls.cluster = cluster = Cluster()
        os.chmod(cluster.directory, 0o755)
        cluster.nginx.http_port, cluster.nginx.https_port = 80, 443
        cluster.balancer = cluster.make_balancer()
        cluster.balancer.config.update(
            {"bind-address": BALANCER, "resolver-config": {"address": BALANCER}})
        cls.enterClassContext(cluster)

    def get(self, domain: str, path: str = "/", **options: Any) -> Response:
        headers = {"Host": domain, **options.pop("headers", {})}
        answer: Response = self.cluster.client.get("any.scrimp.test", 443, path, headers, **options)
        return answer

    def wait_answered(self, domain: str, *answers: str | int, path: str = "/") -> float:
        """Until exactly these containers answer, or these statuses come. Returns the seconds."""
        def answered() -> bool:
            got = [self.get(domain, path) for _ in range(2 * len(answers))]
            return {each.backend or each.status for each in got} == set(answers)
        began = time.monotonic()
        wait_until(answered, 30, f"{domain}{path} is answered by {answers}")
        return time.monotonic() - began
