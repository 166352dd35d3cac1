"""A balancer and two backends that serve a site as in examples/two-machines; most pages begin
there."""

import json
import tempfile

from .authority import Authority
from .installed import InstalledCase

BALANCER, BACKEND, OTHER = "10.0.0.5", "10.0.0.6", "10.0.0.7"
CONFIGURATION, KEYRING = "/etc/scrimplb/scrimp.json", "/etc/scrimplb/keyring.json"
EXAMPLES = "/usr/share/doc/scrimplb/examples"
DOMAIN = "shop.example.com"


class SiteCase(InstalledCase):
    """The certificate of its balancers is signed by `trusted`."""

    def setUp(self):
        super().setUp()
        authority = Authority(self.enterContext(tempfile.TemporaryDirectory()), "/dev/null")
        self.trusted, self.certificate = authority.path, authority.sign(DOMAIN)

    def copy_key(self, source, *machines):
        for machine in machines:
            machine.file(KEYRING).write_bytes(source.file(KEYRING).read_bytes())

    def change(self, machine, change):
        """`change` gets the configuration's object."""
        path = machine.file(CONFIGURATION)
        configuration = json.loads(path.read_text())
        change(configuration)
        path.write_text(json.dumps(configuration))

    def add_balancer(self, *addresses):
        """With a certificate that is trusted."""
        balancer = self.add_machine(*addresses, with_nginx=True)
        for name, text in zip(("certs/ssl-cert-snakeoil.pem", "private/ssl-cert-snakeoil.key"),
                              self.certificate):
            balancer.file(f"/etc/ssl/{name}").write_text(text)
        return balancer

    def two_backends(self):
        """What that example leads to, with `shop` on both: balancer and backends."""
        balancer = self.start_balancer(BALANCER, "173.245.48.5")
        backends = [self.add_backend(balancer, address) for address in (BACKEND, OTHER)]
        self.wait_served(balancer, 2)
        return balancer, *backends

    def start_balancer(self, *addresses, change=lambda configuration: None):
        """As the example has it, but for what `change` makes of the configuration."""
        balancer = self.add_balancer(*addresses)
        balancer.root.run("cp", f"{EXAMPLES}/two-machines/balancer.json", CONFIGURATION)
        self.change(balancer, change)
        balancer.systemctl("restart", "scrimplb")
        return balancer

    def add_backend(self, balancer, *addresses, change=lambda configuration: None):
        """The same of a backend with `shop`."""
        backend = self.add_machine(*addresses)
        self.copy_key(balancer, backend)
        backend.root.run("cp", f"{EXAMPLES}/two-machines/backend.json", CONFIGURATION)
        self.change(backend, change)
        backend.install("shop", "the old shop")
        backend.systemctl("start", "shop")
        backend.systemctl("restart", "scrimplb")
        return backend

    def wait_served(self, balancer, count, backends=None):
        """By `count` of its backends; by all, if not given."""
        self.wait_for(f"served by {count} of {backends or count} backend",
                      lambda: balancer.root.try_run("scrimplb", "explain", "shop").stdout)
        self.wait_answered(balancer, "shop")  # The proxy has been told, too.

    def wait_answered(self, balancer, words):
        self.wait_for(words, lambda: self.curl(
            f"curl --insecure --connect-to ::{balancer.address} https://{DOMAIN}/"))
