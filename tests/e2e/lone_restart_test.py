"""A balancer with the package's rights restarts while all of its backends are offline."""

import os
import pathlib
import unittest

from harness.case import WEB, ClusterCase
from harness.client import Client
from harness.packaged import add_helper, start_daemon
from harness.proxy import make_certificate
from harness.wait import holds_for, wait_until


@unittest.skipUnless(os.geteuid() == 0, "takes another user's rights, and the helper has root's")
class LoneRestart(ClusterCase):
    def setUp(self):
        super().setUp()
        cluster = self.cluster
        self.addCleanup(add_helper(cluster).start().stop)
        daemon = self.start_daemon()
        backend = cluster.add_backend("one").start()
        cluster.wait_routed(backend)
        backend.stop()
        cluster.wait_out(backend)
        cluster.wait_quiet()
        wait_until(cluster.balancer.is_rolled_out, 40, "the proxy has no backends")
        daemon.stop()
        _, key = make_certificate(os.path.dirname(cluster.nginx.chain))
        os.replace(key, cluster.nginx.key)

    def start_daemon(self):
        daemon = start_daemon(self.cluster)
        self.addCleanup(daemon.stop)
        return daemon

    def test_it_loads_a_renewed_certificate_even_after_an_edit_of_the_file(self):
        proxy = self.cluster.nginx
        pathlib.Path(proxy.target).write_text(proxy.text() + "\n")
        self.start_daemon()
        self.cluster.balancer.wait_log("keeping the configuration in", "for a few seconds")
        client = Client(proxy.chain)
        wait_until(lambda: client.get(WEB, proxy.https_port).status == 503, 60,
                   "the error page has the new certificate", every=0.2)

    def test_it_keeps_a_file_that_another_program_wrote_until_a_backend_joins(self):
        cluster = self.cluster
        pathlib.Path(cluster.nginx.target).write_text("# Written by the Go program.\n")
        self.start_daemon()
        holds_for(lambda: "Go program" in cluster.nginx.text(), 15, "the file is kept", every=0.2)
        cluster.add_backend("two").start()
        client = Client(cluster.nginx.chain)
        wait_until(lambda: client.get(WEB, cluster.nginx.https_port).backend == "two", 60,
                   "the new backend is served", every=0.2)


if __name__ == "__main__":
    unittest.main()
