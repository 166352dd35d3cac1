"""`verify-backend` with the system's CA certificates. nginx reads them one by one from their
directory, unless that would trust other certificates than the bundle does."""

import os
import pathlib
import re
import shutil
import tempfile
import unittest

from harness.authority import NEW_EC, Authority
from harness.case import ClusterCase
from harness.cluster import Cluster
from harness.echo import Echo
from harness.nginx import Nginx
from harness.node import application, scrimplb
from harness.packaged import Packaged, add_helper
from harness.process import run
from harness.proxy import make_certificate, read
from harness.root import enter_namespace
from harness.wait import wait_until

BUNDLE = pathlib.Path("/etc/ssl/certs/ca-certificates.crt")
ONLY_TRUSTED = {"trusted": 200, "misnamed": 503, "stranger": 503, "fallback": 503}


@unittest.skipUnless(os.geteuid() == 0, "needs root, or sudo without a password")
class SystemAuthorities(ClusterCase):
    """The test has its own /etc/ssl/certs, with the authority `trusted` and one more. The
    balancer runs as the packages run it, with the root helper."""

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
        helper = add_helper(cluster)
        backend = cluster.add_backend("one")
        sites = backend.node.config["backend-config"]["applications"]
        for name, certificate in certificates.items():
            server = Echo(name, backend.node.address, certificate)
            self.addCleanup(server.close)
            sites.append({**application(name, cluster.nginx.https_port, server.port,
                                        protocol="https"), "verify-backend": True})
        self.packaged = Packaged(cluster, helper)
        self.addCleanup(self.packaged.stop)
        backend.start()
        wait_until(lambda: certificates.keys() <= cluster.nginx.routes().keys()
                   and cluster.balancer.is_rolled_out(), 20, "the sites are served")
        cluster.wait_quiet()
        return {name: cluster.get(f"{name}.scrimp.test").status for name in certificates}

    def add_snakeoil(self, host):
        """Adds a certificate as Debian's ssl-cert does, and gives it to the stranger."""
        self.stranger = BUNDLE.with_name("ssl-cert-snakeoil.pem"), self.folder / "snakeoil.key"
        run("openssl", "req", "-x509", "-nodes", *NEW_EC, "-config", os.devnull,
            "-subj", f"/CN={host}", "-addext", f"subjectAltName=DNS:{host}",
            "-addext", "basicConstraints=CA:FALSE",
            "-out", self.stranger[0], "-keyout", self.stranger[1])
        run("openssl", "rehash", BUNDLE.parent)

    def wait_until_distrusted(self):
        wait_until(lambda: self.cluster.get("trusted.scrimp.test").status == 503, 60,
                   "the backend is rejected", every=0.2)

    def test_only_the_systems_authorities_are_trusted_and_the_bundle_is_not_loaded(self):
        self.add_snakeoil("vps")
        self.assertEqual(self.statuses(), ONLY_TRUSTED)
        self.assertNotIn(BUNDLE.name, read(self.cluster.nginx.target))

    def test_a_restart_keeps_the_directory_unless_the_bundle_has_changed_meanwhile(self):
        cluster = self.cluster
        self.assertEqual(self.statuses(), ONLY_TRUSTED)
        with self.packaged.daemon_stopped():
            rollouts = len(cluster.balancer.log_lines(" rollout ", "generation"))
        wait_until(lambda: len(cluster.balancer.log_lines(" rollout ", "generation")) > rollouts,
                   30, "the first rollout after the restart")
        self.assertNotIn(BUNDLE.name, read(cluster.nginx.target))
        with self.packaged.daemon_stopped():
            BUNDLE.write_text(read(self.other))
        self.wait_until_distrusted()

    def test_a_certificate_that_was_appended_to_the_bundle_is_trusted(self):
        BUNDLE.write_text(read(self.authority.certificate) + read(self.stranger[0]))
        self.assertEqual(self.statuses(), {**ONLY_TRUSTED, "stranger": 200})

    def test_a_certificate_that_was_removed_from_the_bundle_is_not_trusted(self):
        self.assertEqual(self.statuses(), ONLY_TRUSTED)
        BUNDLE.write_text(read(self.other))
        self.wait_until_distrusted()

    def test_the_snakeoil_certificate_is_not_trusted_for_its_own_name(self):
        self.add_snakeoil("stranger.scrimp.test")
        self.assertEqual(self.statuses(), ONLY_TRUSTED)

    def test_a_revocation_list_applies_even_if_only_root_can_read_the_setting(self):
        self.assertEqual(self.statuses(), ONLY_TRUSTED)
        revoked = self.authority.revoke(self.folder / "trusted.crt")
        own = pathlib.Path(self.cluster.nginx.target).with_name("own.conf")
        own.touch(0o600)
        own.write_text(f"proxy_ssl_crl {revoked};\n")
        self.wait_until_distrusted()
        wait_until(lambda: "certificate revoked" in self.cluster.nginx.log(), 10, "a logged error")

    def test_a_rollback_uses_the_bundle(self):
        cluster = self.cluster
        self.assertEqual(self.statuses(), ONLY_TRUSTED)
        generation = re.search(r"# Generation (\w+)", read(cluster.nginx.target))[1]
        done = scrimplb("config", "rollback", generation,
                        "--config-file", cluster.balancer.config_path)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertNotIn("VerifyCAPath", read(cluster.nginx.target))
        self.assertEqual({name: cluster.get(f"{name}.scrimp.test").status
                          for name in ONLY_TRUSTED}, ONLY_TRUSTED)
