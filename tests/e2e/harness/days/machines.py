"""The machines of a day, with timers that keep its steps short."""

import json
import pathlib

from ..fleet import Balancer, FleetCase, Json, Server, site
from ..login import Login
from .model import APPLICATIONS, Site

GOSSIP = {"gossip-config": {
    "probe-interval": "250ms", "probe-timeout": "150ms", "gossip-interval": "30ms",
    "suspicion-mult": 5, "suspicion-max-timeout-mult": 1, "reconnect-interval": "1s",
    "push-pull-interval": "2s"}}
LOGIN_PORT = 9091


def add_balancer(case: FleetCase, name: str) -> Balancer:
    return case.balancer(name, config=GOSSIP, agent_grace="0s", damping="0s",
                         reload_interval="10ms", old_workers_max=0, device_networks=["10.0.0.0/24"])


class Backend:
    """It has the login service, and an application for each site that answers as NAME:PORT."""

    def __init__(self, case: FleetCase, name: str) -> None:
        self.name = name
        self._folder = pathlib.Path(case.directory, f"applications-{name}")
        self._folder.mkdir()
        login = site("login", "login.scrimp.test", application_port=LOGIN_PORT, health_check=False)
        self.host = case.backend(name, config=GOSSIP | {"backend-config": {
            "applications": [login], "application-config-dir": str(self._folder),
            "drain-timeout": "2s"}})
        case.addCleanup(Login(self.host.address, LOGIN_PORT).close)
        # They outlive the node, so a balancer that wrongly routes to them gets an answer.
        for each in APPLICATIONS:
            server = Server(f"{name}:{each.port}", self.host.address, each.port)
            server.start()
            case.addCleanup(server.stop)

    def _path(self, wanted: Site) -> pathlib.Path | None:
        return next((path for path in self._folder.glob("*.json")
                     if json.loads(path.read_text())["application-port"] == wanted.port), None)

    def file(self, wanted: Site) -> Json:
        """The file with the site; empty if there is none."""
        path = self._path(wanted)
        return json.loads(path.read_text()) if path else {}

    def edit(self, wanted: Site, keys: Json) -> None:
        draft = self._folder.with_name("draft")
        draft.write_text(json.dumps(self.file(wanted) | keys))
        draft.replace(self._path(wanted))

    def application(self, wanted: Site) -> str:
        return str(self.file(wanted).get("name", wanted.domain))
