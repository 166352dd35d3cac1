"""A balancer of the latest release with 20 certificates is upgraded under load, and then rolled
back to a generation that the release has stored. It runs as the packages run it."""

import os
import pathlib
import re
import unittest

from harness.activator import Activator
from harness.authority import Authority
from harness.case import ClusterCase
from harness.client import Client
from harness.cluster import Cluster
from harness.load import Load
from harness.node import SCRIMPLB, scrimplb
from harness.packaged import DAEMON, Packaged, add_helper, start_daemon, with_packaged_workers
from harness.released import LATEST_RELEASE, install, released_program
from harness.wait import wait_until

SITES = [f"d{number}.upgrade.example" for number in range(20)]
GUARDED, LATER = SITES[-2:]
OPEN = SITES[:-2]


@unittest.skipUnless(os.geteuid() == 0, "takes another user's rights, and the helper has root's")
class TwentyCertificates(ClusterCase):
    def make_cluster(self) -> Cluster:
        cluster = with_packaged_workers(Cluster())
        self.folder = pathlib.Path(cluster.directory, "certificates")
        self.folder.mkdir(mode=0o700)
        cluster.balancer = cluster.make_balancer(**{"certificate-directory": str(self.folder)})
        return cluster

    def setUp(self) -> None:
        super().setUp()
        cluster = self.cluster
        self.authority = Authority(cluster.directory, cluster.nginx.chain)
        for domain in SITES:
            (self.folder / f"{domain}.pem").write_text("".join(self.authority.sign(domain)))
        self.programs = os.path.join(cluster.directory, "programs")
        cluster.balancer.program = install(released_program(LATEST_RELEASE), self.programs)
        self.helper_program = cluster.balancer.program + "-activate"
        self.running = Packaged(cluster, add_helper(cluster, program=self.helper_program))
        self.addCleanup(lambda: self.running.stop())

    def restart(self) -> None:
        self.running.stop()
        os.unlink(os.path.join(self.cluster.directory, "activate.sock"))
        self.running = Packaged(self.cluster, Activator(
            self.cluster.directory, self.cluster.balancer.config_path, DAEMON, self.helper_program))

    def status_of(self, domain: str) -> int:
        return Client(self.authority.path).get(domain, self.cluster.nginx.https_port).status

    def config(self, *words: str) -> str:
        done = scrimplb("config", *words, "--config-file", self.cluster.balancer.config_path)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def wait_rendered_again(self) -> None:
        """The release's generator writes another text, so its generations have other names."""
        wait_until(lambda: self.generation() not in self.stored, 60, "the text is rendered again")

    def generation(self) -> str:
        return re.search(r"# Generation (\w+)", self.cluster.nginx.text())[1]

    def wait_statuses(self, later: int) -> None:
        expected = [*[200] * len(OPEN), 403, later]
        wait_until(lambda: [self.status_of(domain) for domain in SITES] == expected, 60,
                   f"the sites respond with {expected}")
        self.cluster.wait_quiet()

    def serve_with_the_old_version(self) -> str:
        """Returns the generation from before the last site was added."""
        cluster = self.cluster
        cluster.add_backend("open", domains=OPEN).start()
        guarded = cluster.add_backend("guarded", application_name="guarded", domains=[GUARDED])
        guarded.node.config["backend-config"]["applications"][0]["allow"] = ["203.0.113.0/24"]
        guarded.start()
        self.wait_statuses(later=503)
        stored = self.generation()
        cluster.add_backend("later", application_name="later", domains=[LATER]).start()
        self.wait_statuses(later=200)
        self.stored = (stored, self.generation())
        return stored

    def test_a_generation_that_was_pinned_before_the_upgrade_is_rendered_again(self) -> None:
        self.config("rollback", self.serve_with_the_old_version())
        install(SCRIMPLB, self.programs)
        self.restart()
        self.wait_rendered_again()
        self.wait_statuses(later=503)
        self.config("unpin")
        self.wait_statuses(later=200)

    def test_a_pinned_generation_is_rendered_only_once_the_certificates_are_read(self) -> None:
        cluster = self.cluster
        stored = self.serve_with_the_old_version()
        self.config("rollback", stored)
        install(SCRIMPLB, self.programs)
        self.running.stop()
        os.unlink(os.path.join(cluster.directory, "activate.sock"))
        # Without its helper, the daemon cannot read the certificates.
        self.addCleanup(start_daemon(cluster).stop)
        rollback = ("config", "rollback", stored, "--config-file", cluster.balancer.config_path)
        wait_until(lambda: "the certificates have not been read" in scrimplb(*rollback).stderr, 60,
                   "a rollback is rejected")
        helper = Activator(cluster.directory, cluster.balancer.config_path, DAEMON,
                           self.helper_program).start()
        self.addCleanup(helper.stop)
        self.wait_rendered_again()
        self.wait_statuses(later=503)

    def test_no_request_is_lost_and_an_old_generation_keeps_its_guards(self) -> None:
        cluster = self.cluster
        stored = self.serve_with_the_old_version()
        with Load(self.authority.path, OPEN, cluster.nginx.https_port, rate=200) as load:
            install(SCRIMPLB, self.programs)
            self.restart()
            self.wait_rendered_again()
            self.wait_statuses(later=200)

            self.assertIn("is served and pinned", self.config("rollback", stored))
            self.wait_statuses(later=503)
            self.restart()
            self.wait_statuses(later=503)
            self.assertIn(stored, self.config("history"))

            self.config("unpin")
            self.wait_statuses(later=200)
        print(f"{load.report['good']} of {load.report['sent']} requests succeeded, "
              f"{load.report['resent']} after a retry")
        self.assertEqual(load.failed, [])
        self.assertFalse(cluster.nginx.failed_reloads())


if __name__ == "__main__":
    unittest.main()
