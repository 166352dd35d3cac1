"""The Route 53 provider chooses between AWS's two endpoints. The test runs in its own network
namespace, where a hosts file maps both names to loopback addresses of fake servers."""

import json
import os
import pathlib
import ssl
import subprocess
import tempfile
import unittest
from typing import Any

from harness.authority import Authority
from harness.dns_fakes import ZONE, Route53
from harness.helper import FETCH
from harness.machines.network import new_network
from harness.root import run
from harness.s3_case import SECRET

IPV4_ONLY, DUAL_STACK = "route53.amazonaws.com", "route53.global.api.aws"
NAME, ADDRESS = f"lb.{ZONE}", "2001:db8::1"


class Endpoints(unittest.TestCase):
    def setUp(self) -> None:
        if os.geteuid() != 0:
            self.skipTest("only root can create network and mount namespaces")
        self.enterContext(new_network())
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.authority = Authority(self.folder, "/dev/null")
        (self.folder / "server.pem").write_text("".join(self.authority.sign(IPV4_ONLY, DUAL_STACK)))
        (self.folder / "hosts").write_text(f"127.0.0.1 {IPV4_ONLY}\n::1 {DUAL_STACK}\n")
        (self.folder / "credentials").write_text(
            f"[default]\naws_access_key_id = AKIAOURS\naws_secret_access_key = {SECRET}\n")

    def start_fake(self, address: str) -> Route53:
        fake = Route53(address)
        fake.port = 443
        self.enterContext(fake)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.folder / "server.pem")
        fake._server.socket = context.wrap_socket(fake._server.socket, server_side=True)
        return fake

    def add_record(self, **settings: str) -> Any:
        config = {"credentials-file": f"{self.folder}/credentials", "ca-file": self.authority.path,
                  **settings}
        request = {"zone": {"provider": "route53", "name": ZONE, "config": config}, "reads": [],
                   "changes": [{"name": NAME, "type": "AAAA", "ttl": 60, "add": [ADDRESS]}]}
        return json.loads(subprocess.run(
            ["unshare", "--mount", "sh", "-ec", 'mount --bind "$1" /etc/hosts; exec "$2" records',
             "sh", self.folder / "hosts", FETCH], env={"PATH": os.environ["PATH"]},
            input=json.dumps(request), text=True, capture_output=True, check=True,
            timeout=60).stdout)

    def test_uses_the_dual_stack_endpoint_without_ipv4(self) -> None:
        run("ip", "addr", "delete", "127.0.0.1/8", "dev", "lo")
        fake = self.start_fake("::1")
        result = self.add_record()
        self.assertEqual(fake.values(NAME, "AAAA"), {ADDRESS}, result)
        self.assertEqual({request.headers["Host"] for request in fake.requests}, {DUAL_STACK})

    def test_prefers_the_ipv4_endpoint(self) -> None:
        usual, other = self.start_fake("127.0.0.1"), self.start_fake("::1")
        result = self.add_record()
        self.assertEqual(usual.values(NAME, "AAAA"), {ADDRESS}, result)
        self.assertEqual(other.requests, [])

    def test_never_replaces_a_configured_endpoint(self) -> None:
        fake = self.start_fake("::1")
        self.assertIn(IPV4_ONLY, self.add_record(endpoint=f"https://{IPV4_ONLY}")["reason"])
        self.assertEqual(fake.requests, [])

    def test_names_both_endpoints_if_neither_is_reachable(self) -> None:
        self.assertRegex(self.add_record()["reason"], f"{IPV4_ONLY}.*{DUAL_STACK}")


if __name__ == "__main__":
    unittest.main()
