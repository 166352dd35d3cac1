"""A balancer, two backends and their sites. All settings are those of `setup`, except that Pebble
issues the certificates and notifications go to the test."""

import dataclasses
import json
import shutil
import ssl
import tempfile

from ..acme import Pebble
from ..acme_front import AcmeFront
from ..booted import BootedCase
from ..dns_server import DnsServer
from ..fleet import OFFICE, VISITOR
from ..key_exchange import with_quick_key_exchange
from ..machines.systemd import SystemdMachine
from ..process import run
from ..receiver import Receiver
from . import application

USER, PASSWORD = "owner", "correct-horse-battery-staple"

# The order relative to the node is the one that docs/health.md recommends.
_UNIT = """\
[Unit]
Before=scrimplb.service
[Service]
ExecStart=python3 /srv/application.py {name} {port}
Restart=always
RestartSec=2
LimitNOFILE=8192
[Install]
WantedBy=multi-user.target
"""


@dataclasses.dataclass(frozen=True)
class Site:
    name: str
    """The first label of the domain, and the name of the application's unit."""
    port: int
    machines: tuple[str, ...]
    has_tls: bool = True
    guard: str = ""
    """The arguments of `scrimplb set` that protect `guarded_path`."""
    guarded_path: str = ""
    tcp_port: int = 0
    """The balancer's port, if it forwards the site as TCP."""
    link_key: str = ""
    """Every visitor but a stranger sends this key of a link."""

    @property
    def listen_port(self) -> int:
        return self.tcp_port or (443 if self.has_tls else 80)

    @property
    def domain(self) -> str:
        return f"{self.name}.scrimp.test"


SHOP = Site("shop", 8081, ("b1", "b2"), guard=f"allow {OFFICE}", guarded_path="/admin")
CHAT = Site("chat", 8082, ("b1", "b2"))
BLOG = Site("blog", 8083, ("b1",), has_tls=False)
FILES = Site("files", 8084, ("b1",), guard=f"deny {VISITOR}")
WIKI = Site("wiki", 8085, ("b2",), guard=f"basic-auth {USER}")
HOME = Site("home", 8086, ("lb",))
SITES = (SHOP, CHAT, BLOG, FILES, WIKI, HOME)


def sites_only_on(machine: SystemdMachine) -> list[Site]:
    return [site for site in SITES if site.machines == (machine.name,)]


def start_application(machine: SystemdMachine, site: Site, unit: str = "") -> None:
    unit = unit or site.name
    shutil.copy(application.__file__, machine.file("/srv"))
    machine.file(f"/etc/systemd/system/{unit}.service").write_text(
        _UNIT.format(name=site.name, port=site.port))
    machine.run(f"systemctl enable --now {unit}; curl --silent --show-error --retry 60 "
                f"--retry-delay 1 --retry-connrefused http://127.0.0.1:{site.port}/")


def start_authority(case: BootedCase, balancer: SystemdMachine) -> tuple[DnsServer, Pebble]:
    """Points the test's domains to the balancer, and makes Pebble its certificate authority."""
    names = case.enterContext(DnsServer(VISITOR, case.folder))
    names.port = 53
    names.start(f"address=/scrimp.test/{balancer.address}")
    folder = tempfile.mkdtemp(dir=case.folder)
    chain, key = f"{folder}/pebble.pem", f"{folder}/pebble.key"
    run("openssl", "req", "-x509", "-nodes", "-newkey", "rsa:2048", "-subj", "/CN=pebble",
        "-addext", f"subjectAltName=IP:127.0.0.1,IP:{VISITOR}", "-out", chain, "-keyout", key)
    pebble = case.enterContext(Pebble(folder, chain, key, 80, names.name))
    front = case.enterContext(AcmeFront(pebble, VISITOR, chain, key))
    shutil.copy(chain, balancer.file("/etc/pebble.pem"))
    balancer.run(
        "scrimplb set automatic-https.ca-location /etc/pebble.pem;"
        f"scrimplb set automatic-https.directory https://{VISITOR}:{front.server_port}/dir")
    return names, pebble


class World:
    """All sites are served when the constructor returns. `case` stops everything at its end."""

    def __init__(self, case: BootedCase, sites: tuple[Site, ...] = SITES) -> None:
        self.case, self.sites = case, sites
        self.receiver = case.enterContext(Receiver())
        self.balancer = case.boot_balancer(case.packages)
        _, pebble = start_authority(case, self.balancer)
        self.tls = with_quick_key_exchange(ssl.create_default_context(cadata=pebble.root()))
        self.backends = [self.join(name) for name in ("b1", "b2")]
        self.machines = {machine.name: machine for machine in case.machines}
        for site in sites:
            self._serve(site)
        for machine in case.machines:
            machine.run(f"scrimplb set notify {self.receiver.url}")

    def join(self, name: str) -> SystemdMachine:
        machine = self.case.boot(name)
        self.set_up_backend(machine)
        return machine

    def set_up_backend(self, machine: SystemdMachine, flags: str = "") -> None:
        machine.install(self.case.packages, "scrimplb")
        self.balancer.run("scrimplb invite --print >/srv/invitation")
        shutil.copy(self.balancer.file("/srv/invitation"), machine.file("/srv"))
        machine.run(f"scrimplb setup backend {flags} </srv/invitation")

    def _serve(self, site: Site) -> None:
        name = site.domain if site.has_tls else f"http://{site.domain}"
        machines = [self.machines[each] for each in site.machines]
        for machine in machines:
            start_application(machine, site)
            machine.run(f"scrimplb serve {name} {site.port}")
        for machine in machines if site.guard else ():
            machine.run(f"scrimplb set {name}{site.guarded_path} {site.guard} <<<{PASSWORD}")

    def alerts(self) -> list[dict[str, str]]:
        """Returns the alerts of all notifications so far, oldest first."""
        return [alert for request in list(self.receiver.requests)
                for alert in json.loads(request.body)["alerts"]]
