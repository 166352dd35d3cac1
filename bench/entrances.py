"""Scrimp LB in a test cluster, with sites that have a certificate each, for growth.py. All sites
forward to one origin, and a site's certificate is loaded before the site is added.
"""

import json
import os
import pathlib
import shutil
import time

import engines  # type: ignore

# pylint: disable=wrong-import-order
from harness.authority import Authority  # type: ignore
from harness.client import Client  # type: ignore
from harness.cluster import Cluster  # type: ignore
from harness.node import Node, application  # type: ignore
from harness.packaged import Packaged, add_helper  # type: ignore
from harness.wait import wait_until  # type: ignore


def rename_into(path: str, value: object) -> None:
    """Writes JSON as deployment tools do: beside the directory, and then into it."""
    written = os.path.dirname(path) + ".next"
    with open(written, "w", encoding="utf-8") as file:
        json.dump(value, file)
    os.rename(written, path)


class Origin:
    """The application, and the authority of its sites' certificates."""

    def __init__(self, cluster: Cluster) -> None:
        self.address = cluster.addresses.take()
        self.server = engines.Origin(cluster.directory, [self.address])
        self.authority = Authority(cluster.directory, cluster.nginx.chain)
        self._folder = pathlib.Path(cluster.directory, "issued")
        self._folder.mkdir()

    def certificate(self, domain: str) -> pathlib.Path:
        """Chain and key in one file."""
        path = self._folder / f"{domain}.pem"
        if not path.exists():
            path.write_text("".join(self.authority.sign(domain)), encoding="ascii")
        return path


class Scrimp:
    """The cluster's balancer and proxy, and a backend with a directory of applications. Run by
    root, the balancer has the root helper, as with the packages."""

    def __init__(self, cluster: Cluster, origin: Origin) -> None:
        self.cluster = cluster
        self.origin = origin
        self.client = Client(origin.authority.path)
        self.https_port = cluster.nginx.https_port
        self.directory = os.path.join(cluster.directory, "applications")
        os.makedirs(self.directory)
        os.chmod(cluster.directory, 0o755)  # Else workers could not read certificates.
        self.certificates = pathlib.Path(cluster.directory, "certificates")
        self.certificates.mkdir()
        settings = cluster.balancer.config["load-balancer-config"]
        settings["certificate-directory"] = str(self.certificates)
        self.packaged: Packaged | None = None
        cluster.balancer.config["log-level"] = "info"
        self.helper = add_helper(cluster) if os.geteuid() == 0 else None
        config = cluster.node_config("backend", origin.address)
        config["backend-config"] = {"application-config-dir": self.directory}
        config["log-level"] = "info"
        self.backend = Node("backend", cluster.directory, config)

    def start(self) -> None:
        if self.helper:
            self.packaged = Packaged(self.cluster, self.helper)
        else:
            self.cluster.balancer.start()
        self.backend.start()

    def certify(self, domains: list[str]) -> None:
        for domain in domains:
            shutil.copy(self.origin.certificate(domain), self.certificates)

    def add(self, name: str, domain: str) -> None:
        rename_into(os.path.join(self.directory, f"{name}.json"),
                    application(name, self.https_port, self.origin.server.port, [domain]))

    def answers(self, domain: str) -> bool:
        try:
            return bool(self.client.get(domain, self.https_port).status == 200)
        except OSError:
            return False

    def seconds_to_add(self, name: str, domain: str) -> float:
        """Returns the time until the new site first responds with status 200."""
        began = time.monotonic()
        self.add(name, domain)
        wait_until(lambda: self.answers(domain), 120, f"{domain} answers", every=0.004)
        return time.monotonic() - began

    def stop(self) -> None:
        self.backend.kill()
        if self.packaged:
            self.packaged.stop()
