"""A target with a host name is verified once it has presented a trusted certificate.
SCRIMP_ENGINE names the proxy."""

import json
import os
import pathlib
import tempfile
import unittest

from harness import login
from harness.authority import Authority
from harness.echo import Echo
from harness.fleet import PATIENCE, FleetCase, Json, site
from harness.pages import command_of
from harness.process import run
from harness.proxy import make_certificate
from harness.root import enter_namespace
from harness.wait import wait_until

NAME, ADDRESS = "app.hosting.test", "10.0.0.80"
PORTS = {"web": 8441, "rpc": 8442, "sso": 8443, "own": 8444, "by-domain": 8445}


def hosted(name: str, protocol: str = "https") -> Json:
    return site(name, f"{name}.scrimp.test", application_host=NAME, application_port=PORTS[name],
                protocol=protocol, request_headers={"X-Key": "secret"})


@unittest.skipUnless(os.geteuid() == 0, "needs root, or sudo without a password")
class TrustedTargets(FleetCase):
    @classmethod
    def setUpClass(cls) -> None:
        folder = tempfile.mkdtemp(prefix="scrimp-hosts-")
        enter_namespace(folder)
        hosts = pathlib.Path(folder, "hosts")
        hosts.write_text(f"127.0.0.1 localhost\n{ADDRESS} {NAME}\n")
        run("mount", "--bind", hosts, "/etc/hosts")
        cls.addClassCleanup(run, "umount", "/etc/hosts")

    def signed(self, name: str) -> tuple[str, str]:
        chain, key = self.authority.sign(name)
        return self.write(f"{name}.crt", chain), self.write(f"{name}.key", key)

    def test_an_impostor_receives_no_request(self) -> None:
        run("ip", "addr", "add", f"{ADDRESS}/24", "dev", "machines")
        self_signed = make_certificate(self.directory)
        unrelated = make_certificate(tempfile.mkdtemp(dir=self.directory))
        self.authority = Authority(self.directory, unrelated[0])
        trusted = self.signed(NAME)
        real = [Echo("web", ADDRESS, trusted, port=PORTS["web"]),
                Echo("rpc", ADDRESS, trusted, alpn=["h2"], port=PORTS["rpc"]),
                login.Login(ADDRESS, PORTS["sso"], trusted)]
        for name, certificate in (("own", self_signed),
                                  ("by-domain", self.signed("by-domain.scrimp.test"))):
            self.addCleanup(Echo(name, ADDRESS, certificate, port=PORTS[name]).close)
        balancer = self.balancer(backend_ca_location=self.authority.certificate,
                                 device_networks=["10.0.0.0/24"])
        backend = self.backend(
            "b1", hosted("web"), hosted("rpc", "grpcs"), hosted("sso"), hosted("own"),
            hosted("by-domain"), site("wiki", "wiki.scrimp.test", forward_auth="sso" + login.PATH))
        for name, tls_name in (("web", NAME), ("own", "own.scrimp.test"),
                               ("by-domain", "by-domain.scrimp.test")):
            balancer.wait_answer(200, f"{name}.scrimp.test")
            seen = json.loads(balancer.get(f"{name}.scrimp.test").body)
            self.assertEqual((seen["tls_name"], seen["headers"]["host"]),
                             (tls_name, f"{name}.scrimp.test:443"))
        balancer.wait_answer(302, "wiki.scrimp.test")

        balancer.node.stop()
        impostors = {}
        for server, name in zip(real, PORTS):
            server.close()
            impostors[name] = Echo("impostor", ADDRESS, self_signed, port=PORTS[name])
            self.addCleanup(impostors[name].close)
        balancer.start()
        for name in impostors:
            balancer.wait_problem("app-untrusted", f"certificate of {name} at", "self-signed")
        backend.wait_problem("app-untrusted", "self-signed")
        balancer.must("reload")
        # The proxy may still have an idle connection to the real authentication service.
        wait_until(lambda: balancer.get("wiki.scrimp.test").status != 302, PATIENCE, "it is closed",
                   every=2)
        for name in ("web", "rpc", "wiki"):
            self.assertGreaterEqual(balancer.get(f"{name}.scrimp.test").status, 500, name)
        self.assertEqual([each.asked for each in impostors.values()], [{}] * 3)
        self.assertEqual(balancer.get("own.scrimp.test").status, 200)

        *_, key, value = command_of("troubleshooting.md", "scrimplb set SITE verify-").split()
        backend.announce(hosted("web") | {key: json.loads(value)})
        balancer.wait_answer(200)


if __name__ == "__main__":
    unittest.main()
