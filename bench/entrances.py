"""Three ways to put sites behind TLS, each with the quickest way it has to add one: Scrimp LB with
nginx, Traefik with its file provider, and Caddy by its admin API. All pass requests to one origin.
"""

import abc
import contextlib
import http.client
import json
import os
import time

import engines  # type: ignore

# pylint: disable=wrong-import-order
from harness.caddy import CADDY  # type: ignore
from harness.client import Client  # type: ignore
from harness.cluster import Cluster  # type: ignore
from harness.network import free_port  # type: ignore
from harness.node import Node, application  # type: ignore
from harness.process import Process, children_of  # type: ignore
from harness.wait import wait_until  # type: ignore

STEADY_SECONDS = 0.3
"""After so long with nothing but status 200, a site counts as served to everybody."""


def rename_into(path: str, value: object) -> None:
    """Writes JSON as deployment tools do: beside the directory, and then into it."""
    written = os.path.dirname(path) + ".next"
    with open(written, "w", encoding="utf-8") as file:
        json.dump(value, file)
    os.rename(written, path)


class Entrance(abc.ABC):
    """`origin`: address and port of the application."""

    https_port: int

    def __init__(self, cluster: Cluster, origin: tuple[str, int]) -> None:
        self.cluster = cluster
        self.origin = origin
        self.client = Client(cluster.nginx.chain)

    @abc.abstractmethod
    def add(self, name: str, domain: str) -> None:
        """Begins to serve a site."""

    @abc.abstractmethod
    def pids(self) -> list[int]:
        """Of all its processes on the public machine."""

    @abc.abstractmethod
    def stop(self) -> None:
        """Ends its processes."""

    def answers(self, domain: str) -> bool:
        try:
            return bool(self.client.get(domain, self.https_port).status == 200)
        except OSError:
            return False

    def seconds_to_add(self, name: str, domain: str) -> tuple[float, float]:
        """Until the first status 200, and until every request has it. Each request has a
        connection of its own."""
        began = time.monotonic()
        self.add(name, domain)
        wait_until(lambda: self.answers(domain), 120, f"{domain} answers", every=0.004)
        first = steady = time.monotonic()
        while time.monotonic() < steady + STEADY_SECONDS:
            if not self.answers(domain):
                steady = time.monotonic()
            time.sleep(0.004)
        return first - began, steady - began


class Scrimp(Entrance):
    """The cluster's balancer and proxy, and a backend with a directory of applications."""

    def __init__(self, cluster: Cluster, origin: tuple[str, int]) -> None:
        super().__init__(cluster, origin)
        self.https_port = cluster.nginx.https_port
        self.directory = os.path.join(cluster.directory, "applications")
        os.makedirs(self.directory)
        config = cluster.node_config("backend", origin[0])
        config["backend-config"] = {"application-config-dir": self.directory}
        self.backend = Node("backend", cluster.directory, config)
        for node in (cluster.balancer, self.backend):
            node.config["log-level"] = "info"

    def start(self) -> None:
        self.cluster.balancer.start()
        self.backend.start()

    def add(self, name: str, domain: str) -> None:
        rename_into(os.path.join(self.directory, f"{name}.json"),
                    application(name, self.https_port, self.origin[1], [domain]))

    def pids(self) -> list[int]:
        proxy = self.cluster.nginx.pid
        return [self.cluster.balancer.pid, proxy, *children_of(proxy)]

    def stop(self) -> None:
        self.backend.kill()


class Traefik(Entrance):
    """Without middlewares, logs and metrics, and without its pause of 2 s between changes. `fast`:
    with its experimental proxy for HTTP/1.1 backends."""

    def __init__(self, cluster: Cluster, origin: tuple[str, int], fast: bool) -> None:
        super().__init__(cluster, origin)
        self.https_port = free_port()
        self.directory = os.path.join(cluster.directory, f"traefik-{self.https_port}")
        os.makedirs(self.directory)
        # Without a default certificate Traefik makes a key at each change. JSON is YAML too.
        files = {"certFile": cluster.nginx.chain, "keyFile": cluster.nginx.key}
        rename_into(os.path.join(self.directory, "tls.yml"),
                    {"tls": {"stores": {"default": {"defaultCertificate": files}}}})
        self.process = Process(
            ["traefik", f"--entryPoints.tls.address=127.0.0.1:{self.https_port}",
             f"--providers.file.directory={self.directory}",
             "--providers.providersThrottleDuration=0s", "--global.checkNewVersion=false",
             "--global.sendAnonymousUsage=false", *(["--experimental.fastProxy"] if fast else [])],
            self.directory + ".log")

    def add(self, name: str, domain: str) -> None:
        url = f"http://{self.origin[0]}:{self.origin[1]}"
        rename_into(os.path.join(self.directory, f"{name}.yml"), {"http": {
            "routers": {name: {"rule": f"Host(`{domain}`)", "service": name, "tls": {}}},
            "services": {name: {"loadBalancer": {"servers": [{"url": url}]}}}}})

    def pids(self) -> list[int]:
        return [self.process.pid]

    def stop(self) -> None:
        self.process.kill()


class CaddyByHand(Entrance):
    """A `reverse_proxy` for each site and nothing else."""

    def __init__(self, cluster: Cluster, origin: tuple[str, int]) -> None:
        super().__init__(cluster, origin)
        self.https_port, self.admin_port = free_port(), free_port()
        folder = os.path.join(cluster.directory, "by-hand")
        os.makedirs(folder)
        files = [{"certificate": cluster.nginx.chain, "key": cluster.nginx.key}]
        server = {"listen": [f"127.0.0.1:{self.https_port}"], "protocols": ["h1", "h2"],
                  "automatic_https": {"disable": True}, "tls_connection_policies": [{}],
                  "routes": []}
        path = os.path.join(folder, "caddy.json")
        rename_into(path, {
            "admin": {"listen": f"127.0.0.1:{self.admin_port}", "config": {"persist": False}},
            "apps": {"tls": {"certificates": {"load_files": files}},
                     "http": {"servers": {"tls": server}}}})
        self.process = Process([CADDY, "run", "--config", path], folder + ".log",
                               env={**os.environ, "XDG_DATA_HOME": folder})
        wait_until(lambda: self.client.get("localhost", self.https_port), 10, "Caddy is up")

    def answers(self, domain: str) -> bool:
        """Caddy has an empty answer with status 200 for a site that it does not know."""
        try:
            return bool(self.client.get(domain, self.https_port).body == engines.BODY)
        except OSError:
            return False

    def add(self, name: str, domain: str) -> None:
        route = {"@id": name, "match": [{"host": [domain]}], "terminal": True, "handle": [{
            "handler": "reverse_proxy",
            "upstreams": [{"dial": f"{self.origin[0]}:{self.origin[1]}"}],
            "transport": {"protocol": "http", "compression": False,
                          "keep_alive": {"max_idle_conns_per_host": 2 * engines.CONNECTIONS}}}]}
        # Each change replaces Caddy's admin server, which may close a connection just made.
        wait_until(lambda: self.post_route(route), 10, f"Caddy takes {name}", every=0.002)

    def post_route(self, route: object) -> bool:
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.admin_port)) as admin:
            admin.request("POST", "/config/apps/http/servers/tls/routes", json.dumps(route),
                          {"Content-Type": "application/json"})
            return admin.getresponse().status == 200

    def pids(self) -> list[int]:
        return [self.process.pid]

    def stop(self) -> None:
        self.process.kill()
