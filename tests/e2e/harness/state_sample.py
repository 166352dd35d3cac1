"""A small cluster whose files are kept in tests/e2e/released_state, one sample for each release.

To add the sample of a release, run this as root in tests/e2e:

    ./isolated.sh python3 -m harness.state_sample PATH_OF_ITS_SCRIMPLB COMMIT
"""

import contextlib
import ctypes
import json
import os
import pathlib
import re
import sys
import tarfile
import time
from collections.abc import Iterator
from typing import Any

from .application import Application
from .client import Client
from .container_move import PASSWORD, USER
from .nginx import Nginx
from .node import Node, application
from .process import ROOT, run, try_run
from .wait import wait_until

SAMPLES = pathlib.Path(ROOT, "tests/e2e/released_state")
HOME = pathlib.Path("/mnt")
"""Stored configurations contain paths, so every sample runs in this folder."""
KEPT = ("*.json", "state-*/**/*", "apps-*/*", "nginx/conf.d/*", "nginx/streams.conf")
ADDRESSES = {"lb": "127.0.1.1", "shop": "127.0.1.2", "vault": "127.0.1.3", "later": "127.0.1.4",
             "stranger": "127.0.1.5"}
HTTP_PORT, HTTPS_PORT, APPLICATION_PORT = 8080, 8443, 3000
OFFICE = "127.0.9.0/24"
BANNED = "203.0.113.7"
VISITORS = {"office": ("127.0.9.1", {}), "user": ("127.0.0.1", PASSWORD),
            "anybody": ("127.0.0.1", {})}
SITES = ("shop", "blog", "paused", "vault", "wiki", "later")
PATIENCE = 60


class SampleCluster:
    """Runs `program` with the files in HOME."""

    def __init__(self, program: str, stack: contextlib.ExitStack) -> None:
        self.program = program
        self.stack = stack
        self.nginx = Nginx(str(HOME), workers=1)
        self.nodes: dict[str, Node] = {}

    def start(self, name: str, **config: Any) -> Node:
        """Starts a node with its stored configuration file, or else with `config`."""
        path = HOME / f"{name}.json"
        (HOME / f"state-{name}").mkdir(exist_ok=True)
        config |= {"node-name": name, "bind-address": ADDRESSES[name], "port": "9999",
                   "state-dir": f"{HOME}/state-{name}"}
        if path.exists():
            config = json.loads(path.read_text())
        node = self.nodes[name] = Node(name, str(HOME), config)
        node.program = self.program
        if name != "lb":
            self.stack.callback(Application(name, node.address, str(HOME), APPLICATION_PORT).kill)
        self.stack.callback(lambda: node.alive and node.kill())
        node.start()
        wait_until(lambda: self.try_type(name, "members").returncode == 0, PATIENCE, f"{name} runs")
        return node

    def start_backend(self, name: str, *sites: dict[str, Any]) -> Node:
        (HOME / f"apps-{name}").mkdir(exist_ok=True)
        return self.start(name, **{
            "provider": "manual", "provider-config": {"ip": ADDRESSES["lb"], "port": "9999"},
            "backend-config": {"applications": list(sites),
                               "application-config-dir": f"{HOME}/apps-{name}"}})

    def try_type(self, name: str, *words: str) -> Any:
        return try_run(self.program, *words, "--config-file", HOME / f"{name}.json")

    def type(self, name: str, *words: str) -> str:
        return run(self.program, *words, "--config-file", HOME / f"{name}.json")

    def allowed(self, site: str) -> list[str]:
        """Returns the visitors whose requests reach the site's application."""
        return [name for name, (source, headers) in VISITORS.items()
                if Client(self.nginx.chain, source=source).get(
                    f"{site}.scrimp.test", HTTPS_PORT, headers=headers).status == 200]

    def status_with_link(self, key: str) -> int:
        return Client(self.nginx.chain).get(
            "photos.scrimp.test", HTTPS_PORT, headers={"Scrimplb-Key": key}).status

    def access(self) -> dict[str, list[str]]:
        return {site: self.allowed(site) for site in SITES}

    def wait_allowed(self, site: str, visitors: list[str]) -> None:
        def has_these_visitors() -> bool:
            with contextlib.suppress(OSError):
                return self.allowed(site) == visitors
            return False

        wait_until(has_these_visitors, PATIENCE, f"{site} allows {visitors}")


def site(name: str, **options: Any) -> dict[str, Any]:
    return application(name, HTTPS_PORT, APPLICATION_PORT) | options


@contextlib.contextmanager
def sample_cluster(program: str, commit: str = "") -> Iterator[SampleCluster]:
    """Unpacks the sample of `commit`, if one is given.

    Needs root, because HOME is an empty file system in a new mount namespace."""
    new_mount_namespace = 0x20000
    if ctypes.CDLL(None).unshare(new_mount_namespace) != 0:
        raise PermissionError("cannot create a mount namespace")
    run("mount", "--make-rprivate", "/")
    run("mount", "-t", "tmpfs", "-o", "mode=755", "sample", HOME)
    with contextlib.ExitStack() as stack:
        stack.callback(run, "umount", "--lazy", HOME)
        cluster = SampleCluster(program, stack)
        if commit:
            run("tar", "-xf", SAMPLES / f"{commit}.tar.xz", "-C", HOME)
            renew_times()
        cluster.nginx.start()
        stack.callback(cluster.nginx.stop)
        yield cluster


def read_expected() -> Any:
    return json.loads((HOME / "expected.json").read_text())


def renew_times() -> None:
    """A balancer forgets offline backends after some days, so the sample's times become recent.
    They are in Unix seconds, or in milliseconds for a version."""
    age = int(time.time()) - read_expected()["at"]
    for path in HOME.glob("state-*/*.json"):
        path.write_text(re.sub(r'("(?:at|since|version)": ?)(\d{10})',
                               lambda found: f"{found[1]}{int(found[2]) + age}", path.read_text()))


def operate(cluster: SampleCluster) -> dict[str, Any]:
    """Makes the release store what it can, and returns what the next start must restore."""
    nginx = cluster.nginx
    balancer = cluster.start("lb", **{"lb": True, "resolver": "ipv4", "load-balancer-config": {
        "generator": "nginx", "generator-target": nginx.target,
        "tls-chain-location": nginx.chain, "tls-key-location": nginx.key,
        "http-port": HTTP_PORT, "https-port": HTTPS_PORT, "stream-target": nginx.stream_target,
        "check-command": nginx.check_command(), "reload-command": nginx.reload_command()}})
    cluster.start_backend("shop", site("shop"), site("blog", **{"basic-auth": [USER]}),
                          site("paused"))
    vault = cluster.start_backend("vault", site("vault", allow=[OFFICE]))
    cluster.wait_allowed("paused", list(VISITORS))
    cluster.wait_allowed("vault", ["office"])
    cluster.type("shop", "maint", "on", "paused")
    cluster.wait_allowed("paused", [])
    for name in ("wiki", "photos"):
        cluster.type("shop", "serve", f"{name}.scrimp.test:{HTTPS_PORT}", str(APPLICATION_PORT),
                     "--drop-guards")
    cluster.type("shop", "set", "wiki.scrimp.test", "allow", OFFICE)
    cluster.wait_allowed("wiki", ["office"])
    shared = cluster.type("shop", "share", "photos.scrimp.test", "Gran", "--make-private")
    cluster.type("lb", "ban", BANNED)
    pinned = re.findall(r"Generation (\w+)", nginx.text())[0]
    cluster.start_backend("later", site("later"))
    cluster.wait_allowed("later", list(VISITORS))
    vault.kill()
    wait_until(lambda: vault.address not in nginx.text(), PATIENCE, "vault is offline")
    access = cluster.access() | {"vault": []}
    generations = sorted(path.stem for path in HOME.glob("state-lb/history/*.conf"))
    cluster.type("lb", "config", "rollback", pinned)
    cluster.wait_allowed("later", [])
    balancer.stop()
    for name in ("shop", "later"):
        cluster.nodes[name].stop()
    return {"at": int(time.time()), "generations": generations,
            "access": access, "link": re.findall(r"Scrimplb-Key: (\w+)", shared)[0]}


def record(program: str, commit: str) -> None:
    with sample_cluster(program) as cluster:
        (HOME / "expected.json").write_text(json.dumps(operate(cluster)) + "\n")
        with tarfile.open(SAMPLES / f"{commit}.tar.xz", "w:xz") as archive:
            for path in sorted(each for pattern in KEPT for each in HOME.glob(pattern)):
                if path.is_file() and b"PRIVATE KEY" not in path.read_bytes():
                    archive.add(path, path.relative_to(HOME))


if __name__ == "__main__":
    record(os.path.abspath(sys.argv[1]), sys.argv[2])
