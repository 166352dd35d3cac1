"""Each product gets a balancer and three backends of its own, and checks /health."""

import json
import sys
from typing import Any

from harness.process import Process  # type: ignore

from ..rivals.machines import ENVIRONMENT, Network
from . import application
from .client import DOMAIN

BACKENDS = 3

HAPROXY = """\
global
    maxconn 4000
defaults
    mode http
    timeout connect 1s
    timeout client 30s
    timeout queue 30s
    timeout server 5s
listen shop
    bind :80
    balance leastconn
    retries 3
    option redispatch 1
    retry-on all-retryable-errors
    http-request disable-l7-retry if METH_POST
    option httpchk GET /health
    default-server check inter 2s fastinter 500ms fall 2 rise 2 observe layer7 maxconn 8
"""

CADDYFILE = """\
:80 {
    reverse_proxy %s {
        health_uri /health
        health_interval 5s
        health_timeout 2s
        lb_try_duration 5s
        fail_duration 10s
    }
}
"""


def _shell(machine: Any, command: str) -> str:
    variables = (f"{name}={value}" for name, value in ENVIRONMENT.items())
    return str(machine.root.run("env", *variables, "bash", "-ec", command))


class Cluster:
    def __init__(self, network: Network, balancer_image: str, backend_image: str) -> None:
        self.balancer = network.add_machine(balancer_image)
        self.backends = [network.add_machine(backend_image) for _ in range(BACKENDS)]
        self.applications = []
        for each in self.backends:
            with each.network.enter():
                process = Process([sys.executable, "-I", application.__file__, each.address],
                                  each.log_path)
            network.addCleanup(process.kill)
            self.applications.append(process)
        self._targets = [f"{each.address}:{application.PORT}" for each in self.backends]

    def start_scrimplb(self, flags: str = "") -> None:
        self.balancer.systemctl("start", "scrimplb", "nginx", "scrimplb-activate.socket")
        _shell(self.balancer, "scrimplb setup balancer")
        for each in self.backends:
            _shell(self.balancer, "scrimplb invite --print >/srv/invitation")
            each.file("/srv/invitation").write_text(
                self.balancer.file("/srv/invitation").read_text())
            each.systemctl("start", "scrimplb")
            _shell(each, "scrimplb setup backend </srv/invitation; scrimplb serve "
                         f"http://{DOMAIN} {application.PORT} --health-check /health {flags}")

    def start_traefik(self) -> None:
        self.balancer.file("/etc/shop.yml").write_text(json.dumps({"http": {
            "routers": {"shop": {"rule": f"Host(`{DOMAIN}`)", "service": "shop",
                                 "middlewares": ["retry"]}},
            "middlewares": {"retry": {"retry": {"attempts": BACKENDS}}},
            "services": {"shop": {"loadBalancer": {
                "servers": [{"url": f"http://{each}"} for each in self._targets],
                "healthCheck": {"path": "/health", "interval": "5s", "timeout": "2s"}}}}}}))
        self.balancer.start("traefik", "--entryPoints.web.address=:80",
                            "--providers.file.filename=/etc/shop.yml",
                            "--global.checkNewVersion=false")

    def start_caddy(self) -> None:
        self.balancer.file("/etc/caddy/Caddyfile").write_text(
            CADDYFILE % " ".join(self._targets))
        self.balancer.systemctl("start", "caddy")

    def start_haproxy(self) -> None:
        self.balancer.file("/etc/shop.cfg").write_text(HAPROXY + "".join(
            f"    server s{number} {each}\n" for number, each in enumerate(self._targets)))
        self.balancer.start("haproxy", "-db", "-f", "/etc/shop.cfg")
