"""The machines of a day, with timers that keep its steps short and disks that can be filled."""

import json
import os
import pathlib

from ..fleet import Balancer, FleetCase, Host, Json, Server, site
from ..login import Login
from ..process import run
from .sites import APPLICATIONS, Site
from .visitors import PAGE_PREFIX

GOSSIP = {"gossip-config": {
    "probe-interval": "250ms", "probe-timeout": "150ms", "gossip-interval": "30ms",
    "suspicion-mult": 5, "suspicion-max-timeout-mult": 1, "reconnect-interval": "1s",
    "push-pull-interval": "2s"}}
LOGIN_PORT = 9091


class Disk:
    """A small tmpfs. The process must have a mount namespace of its own."""

    def __init__(self, case: FleetCase, name: str) -> None:
        self.path = pathlib.Path(case.directory, name)
        self.path.mkdir()
        run("mount", "-t", "tmpfs", "-o", "size=8m,mode=755", "tmpfs", self.path)
        case.addCleanup(run, "umount", "--lazy", self.path)

    def fill(self) -> None:
        with open(self.path / "ballast", "wb", buffering=0) as ballast:
            try:
                while True:
                    ballast.write(bytes(1 << 20))
            except OSError:
                if os.statvfs(self.path).f_bavail > 0:
                    raise

    def free(self) -> None:
        (self.path / "ballast").unlink()


class Machine:
    """A node that serves sites. Each of its applications responds as NAME:TARGET."""

    host: Host
    disk: Disk
    """Contains a backend's application files, or a balancer's state."""

    def __init__(self, case: FleetCase, name: str, folder: pathlib.Path) -> None:
        self.name = name
        self._case = case
        self._folder = folder
        self._config = {"application-config-dir": str(folder), "drain-timeout": "2s"}

    def start_server(self, wanted: Site, port: int, status: int = 200) -> Server:
        """The server outlives the node, so a balancer that wrongly routes to it gets a response."""
        server = Server(f"{self.name}:{wanted.target}", self.host.address, port)
        server.status = status
        server.start()
        self._case.addCleanup(server.stop)
        return server

    def target(self, wanted: Site) -> str:
        """The second argument of `serve`."""
        if wanted.is_folder:
            return os.path.join(self._case.directory, f"www-{self.name}", str(wanted.target))
        return str(wanted.target)

    def _path(self, wanted: Site) -> pathlib.Path | None:
        def has_site(keys: Json) -> bool:
            name = keys["domains"][0] + keys.get("paths", [""])[0].rstrip("/")
            return (name, keys.get("listen-port", 443)) == (wanted.name, wanted.listen_port)

        return next((path for path in self._folder.glob("*.json")
                     if has_site(json.loads(path.read_text()))), None)

    def file(self, wanted: Site) -> Json:
        """The file with the site; empty if there is none."""
        path = self._path(wanted.application)
        return json.loads(path.read_text()) if path else {}

    def stored_options(self, wanted: Site) -> Json:
        """The keys that the file has for exactly this site or path."""
        keys = self.file(wanted)
        if not wanted.parent:
            return keys
        return next((each for each in keys.get("path-options", [])
                     if each["path"] == wanted.path), {})

    def snapshot(self) -> dict[str, bytes]:
        """Every file in the application folder, except for the lock."""
        return {path.name: path.read_bytes() for path in self._folder.iterdir()
                if path.name not in (".lock", "ballast")}

    def changed_since(self, snapshot: dict[str, bytes]) -> list[str]:
        """The names of the files that were added, changed or removed."""
        return sorted({name for name, _ in snapshot.items() ^ self.snapshot().items()})

    def edit(self, wanted: Site, keys: Json) -> None:
        draft = self._folder / ".draft"
        draft.write_text(json.dumps(self.file(wanted) | keys))
        draft.replace(self._path(wanted))

    def application(self, wanted: Site) -> str:
        return str(self.file(wanted).get("name", wanted.domain))


class Backend(Machine):
    """It also runs the authentication service."""

    def __init__(self, case: FleetCase, name: str) -> None:
        self.disk = Disk(case, f"applications-{name}")
        super().__init__(case, name, self.disk.path)
        login = site("login", "login.scrimp.test", application_port=LOGIN_PORT, health_check=False)
        self.host = case.backend(
            name, config=GOSSIP | {"backend-config": self._config | {"applications": [login]}})
        case.addCleanup(Login(self.host.address, LOGIN_PORT).close)
        for each in APPLICATIONS:
            if not each.is_on_balancer and not each.is_plain:
                self.start_server(each, int(each.target))


class BalancerMachine(Machine):
    """It also has folders, and an application of its own."""

    host: Balancer

    def __init__(self, case: FleetCase, name: str) -> None:
        self.disk = Disk(case, f"disk-{name}")
        super().__init__(case, name, pathlib.Path(case.directory, f"applications-{name}"))
        self._folder.mkdir()
        config = GOSSIP | {"state-dir": str(self.disk.path), "backend-config": self._config}
        self.host = case.balancer(name, config=config, agent_grace="0s", damping="0s",
                                  reload_interval="10ms", old_workers_max=0, failback_delay="1s",
                                  device_networks=["10.0.0.0/24"])
        for each in APPLICATIONS:
            if each.is_folder:
                for page in ("index.html", "page.html", "secret/index.html", "secret/page.html"):
                    case.write(f"{self.target(each)}/{page}", f"{PAGE_PREFIX}{name}:{each.target}")
            elif each.is_on_balancer:
                with self.host.network.enter():
                    self.start_server(each, int(each.target))
