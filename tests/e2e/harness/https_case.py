"""Balancers from the packages, a name server, and pebble as their certificate authority."""

import base64
import pathlib
import re
import shutil
import tempfile

from .acme import Pebble
from .acme_front import AcmeFront
from .authority import Authority
from .dns_server import DnsServer
from .installed import OURS, InstalledMachine
from .process import run
from .setup_case import SetupCase
from .site_case import BALANCER

SITE = "shop.scrimp.test"
SERVE = f"scrimplb serve {SITE} 8080"
HERE = f"10.0.0.{OURS}"
ISSUED = "is issued, and will be renewed in time"


class HttpsCase(SetupCase):
    """The machines do not trust `root`, the file of pebble's root certificate."""

    pebble_settings: dict[str, object] = {}

    def setUp(self) -> None:
        super().setUp()
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.start_name_server(folder)
        chain, key = str(folder / "pebble.pem"), str(folder / "pebble.key")
        run("openssl", "req", "-x509", "-nodes", "-newkey", "rsa:2048", "-subj", "/CN=pebble",
            "-addext", f"subjectAltName=IP:127.0.0.1,IP:{HERE},DNS:ca.example.org",
            "-out", chain, "-keyout", key)
        self.pebble = self.enterContext(Pebble(str(folder), chain, key, 80, f"{HERE}:53",
                                               self.pebble_settings, PEBBLE_WFE_NONCEREJECT="10",
                                               PEBBLE_AUTHZREUSE="0"))
        self.front = self.enterContext(AcmeFront(self.pebble, HERE, chain, key))
        self.root = folder / "root.pem"
        self.root.write_text(self.pebble.root())
        self.own_authority = Authority(str(folder), str(self.root))

    def start_name_server(self, folder: pathlib.Path) -> None:
        self.names = self.enterContext(DnsServer(HERE, str(folder)))
        self.names.port = 53
        self.point()

    def point(self, *addresses: str) -> None:
        """All names under scrimp.test lead there."""
        self.names.start(*(f"address=/scrimp.test/{each}" for each in addresses))

    def add_https_balancer(self, proxy: str = "nginx", address: str = BALANCER,
                           joins: InstalledMachine | None = None,
                           **settings: object) -> InstalledMachine:
        """With an application on port 8080, which is not served yet."""
        if proxy == "nginx":
            balancer: InstalledMachine = self.add_machine(address, with_nginx=True)
        else:
            balancer = self.add_bare_machine(address)
            self.apt_install(balancer, f"apt install ./scrimplb-{proxy}_*.deb ./scrimplb_*.deb")
            balancer.root.run("systemd-tmpfiles", "--create")  # As at a boot.
        balancer.file("/etc/resolv.conf").unlink(missing_ok=True)
        balancer.file("/etc/resolv.conf").write_text(f"nameserver {HERE}\n")
        shutil.copy(self.pebble.chain, balancer.file("/etc/pebble.pem"))
        invitation = self.invite(joins) if joins else ""
        self.type(balancer, f"scrimplb setup balancer {invitation} --email ops@scrimp.test")

        def use_pebble(file: dict[str, dict[str, dict[str, object]]]) -> None:
            file["load-balancer-config"]["automatic-https"].update({
                "directory": f"https://{HERE}:{self.front.server_port}/dir",
                "ca-location": "/etc/pebble.pem"})
            file["load-balancer-config"].update(settings)  # type: ignore[arg-type]

        self.change(balancer, use_pebble)
        balancer.systemctl("restart", "scrimplb")
        self.run_application(balancer)
        return balancer

    def visit_trusting(self, balancer: InstalledMachine, site: str = SITE) -> str:
        """Trusts pebble and `own_authority`."""
        return str(self.curl(f"curl --silent --show-error --cacert {self.own_authority.path} "
                             f"--connect-to ::{balancer.address} https://{site}"))

    def renewal_id(self, balancer: InstalledMachine, site: str = SITE) -> str:
        """Of the certificate that it presents, as RFC 9773 makes it."""
        text = self.curl(
            f"openssl s_client -connect {balancer.address}:443 -servername {site} 2>/dev/null | "
            "openssl x509 -noout -ext authorityKeyIdentifier -serial")
        key, serial = (bytes.fromhex(each.replace(":", ""))
                       for each in re.findall(r"[0-9A-F:]{12,}", text.replace("keyid:", "")))
        parts = key, (b"\0" if serial[0] > 127 else b"") + serial
        return ".".join(base64.urlsafe_b64encode(each).decode().rstrip("=") for each in parts)
