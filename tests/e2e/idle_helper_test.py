"""The root helper exits while no certificate changes, and is started again for a renewal."""

import os
import pathlib
import unittest

from activation_test import HelperCase
from harness.authority import Authority
from harness.cluster import Cluster
from harness.wait import wait_until

DOMAIN = "web.scrimp.test"


class IdleHelper(HelperCase):
    def make_cluster(self) -> Cluster:
        cluster = Cluster()
        self.folder = pathlib.Path(cluster.directory, "certificates")
        self.folder.mkdir()
        cluster.balancer = cluster.make_balancer(**{"certificate-directory": str(self.folder)})
        return cluster

    def test_exits_until_a_certificate_changes(self) -> None:
        authority = Authority(self.cluster.directory, self.cluster.nginx.chain)
        # The link's target is outside the watched directory, so only the periodic check sees it.
        certificate = pathlib.Path(self.cluster.directory, "web.pem")
        certificate.write_text("".join(authority.sign(DOMAIN)))
        os.symlink(certificate, self.folder / "web.pem")
        self.start_unprivileged()
        self.cluster.wait_routed(self.cluster.add_backend("one").start())

        wait_until(lambda: not self.activator.alive, 300, "the helper has exited")
        self.assertFalse(self.activator.is_asked(35), "the daemon asks although nothing changed")

        before = self.target()
        certificate.write_text("".join(authority.sign(DOMAIN)))
        self.assertTrue(self.activator.is_asked(120), "the daemon has not noticed the renewal")
        self.activator.start()
        wait_until(lambda: self.target() != before, 60, "the new certificate is configured")


if __name__ == "__main__":
    unittest.main()
