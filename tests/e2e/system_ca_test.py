"""`verify-backend` with the system's CA certificates. nginx reads them one by one from their
directory, unless that would trust other certificates than the bundle does."""

import os
import pathlib
import shutil
import tempfile
import unittest

from harness.authority import Authority
from harness.case import ClusterCase
from harness.cluster import Cluster
from harness.echo import Echo
from harness.nginx import Nginx
from harness.node import application
from harness.process import run
from harness.proxy import make_certificate, read
from harness.root import enter_namespace
from harness.wait import wait_until

BUNDLE = pathlib.Path("/etc/ssl/certs/ca-certificates.crt")


@unittest.skipUnless(os.geteuid() == 0, "needs root, or sudo without a password")
class SystemAuthorities(ClusterCase):
    """The test has its own /etc/ssl/certs, with the authority `trusted` and one more."""

    @classmethod
    def setUpClass(cls):
        enter_namespace(tempfile.mkdtemp(prefix="scrimp-ca-"))

    def make_cluster(self):
        return Cluster(engine=Nginx)

    def setUp(self):
        super().setUp()
        run("mount", "-t", "tmpfs", "tmpfs", BUNDLE.parent)
        self.addCleanup(run, "umount", "--lazy", BUNDLE.parent)
        self.folder = pathlib.Path(self.cluster.directory)
        self.authority = Authority(self.folder / "trusted", self.cluster.nginx.chain)
        self.other, _ = self.self_signed("other")
        for name, source in (("a.pem", self.authority.certificate), ("b.pem", self.other)):
            shutil.copy(source, BUNDLE.with_name(name))
        run("openssl", "rehash", BUNDLE.parent)
        BUNDLE.write_text(read(self.authority.certificate) + read(self.other))
        self.stranger = self.self_signed("stranger")

    def self_signed(self, name):
        (self.folder / name).mkdir()
        return make_certificate(self.folder / name)

    def signed(self, name, domain):
        paths = self.folder / f"{name}.crt", self.folder / f"{name}.key"
        for path, text in zip(paths, self.authority.sign(domain)):
            path.write_text(text)
        return paths

    def statuses(self):
        """Serves a site for each kind of backend certificate, and returns the visitor's status."""
        cluster = self.cluster
        certificates = {"trusted": self.signed("trusted", "trusted.scrimp.test"),
                        "misnamed": self.signed("misnamed", "elsewhere.scrimp.test"),
                        "stranger": self.stranger,
                        "fallback": (cluster.nginx.chain, cluster.nginx.key)}
        backend = cluster.add_backend("one")
        sites = backend.node.config["backend-config"]["applications"]
        for name, certificate in certificates.items():
            server = Echo(name, backend.node.address, certificate)
            self.addCleanup(server.close)
            sites.append({**application(name, cluster.nginx.https_port, server.port,
                                        protocol="https"), "verify-backend": True})
        cluster.start_balancer()
        backend.start()
        wait_until(lambda: certificates.keys() <= cluster.nginx.routes().keys()
                   and cluster.balancer.is_rolled_out(), 20, "the sites are served")
        cluster.wait_quiet()
        return {name: cluster.get(f"{name}.scrimp.test").status for name in certificates}

    def test_only_the_systems_authorities_are_trusted_and_the_bundle_is_not_loaded(self):
        self.assertEqual(self.statuses(),
                         {"trusted": 200, "misnamed": 503, "stranger": 503, "fallback": 503})
        self.assertNotIn(BUNDLE.name, read(self.cluster.nginx.target))

    def test_a_certificate_that_was_appended_to_the_bundle_is_trusted(self):
        BUNDLE.write_text(read(self.authority.certificate) + read(self.stranger[0]))
        self.assertEqual(self.statuses(),
                         {"trusted": 200, "misnamed": 503, "stranger": 200, "fallback": 503})

    def test_a_certificate_that_was_removed_from_the_bundle_is_not_trusted(self):
        BUNDLE.write_text(read(self.other))
        self.assertEqual(set(self.statuses().values()), {503})
