"""The connection tracking table's status and size, with files in place of the kernel's settings.
small_server_test.py fills the table of a real kernel."""

import os
import pathlib
import tempfile
import unittest

from harness import socket_client
from harness.process import ROOT, run
from harness.root import enter_namespace
from harness.swarm import Swarm
from harness.wait import wait_until

CODE = "conntrack-table-full"
SCRIPT = f"{ROOT}/packaging/scrimplb-conntrack"


@unittest.skipUnless(os.geteuid() == 0, "needs root, or sudo without a password")
class ConnectionTracking(unittest.TestCase):
    def setUp(self) -> None:
        enter_namespace(tempfile.mkdtemp(prefix="scrimp-conntrack-"))
        for folder in ("/proc/sys/net/netfilter", "/etc/sysctl.d"):
            run("mount", "-t", "tmpfs", "tmpfs", folder)
            self.addCleanup(run, "umount", folder)

    @staticmethod
    def setting(name: str) -> pathlib.Path:
        return pathlib.Path(f"/proc/sys/net/netfilter/nf_conntrack_{name}")

    def write(self, **values: int) -> None:
        for name, value in values.items():
            self.setting(name).write_text(f"{value}\n")

    def test_every_node_reports_a_full_table_until_the_fix_is_applied(self) -> None:
        swarm = self.enterContext(Swarm(1, 1))
        swarm.start()

        def fixes() -> list[str]:
            return [each["fix"] for node in swarm.nodes
                    for each in socket_client.ask(node, "/v1/status").json["problems"]
                    if each["code"] == CODE]

        wait_until(lambda: fixes() == [], 60, "the nodes are quiet without the kernel's module")
        for count, limit, reports in ((3000, 4096, 0), (3000, 0, 0), (3900, 4096, 2),
                                      (131072, 131072, 2)):
            self.write(count=count, max=limit, buckets=4096)
            self.assertEqual(len(fixes()), reports, f"{count} of {limit}")
        command, _, unit = fixes()[0].split("`")[1].partition(" && systemctl start ")
        self.assertEqual(unit, "scrimplb-conntrack")
        run("sh", "-ec", command)
        run(SCRIPT)
        self.assertEqual(fixes(), [])

    def test_the_table_only_grows_and_follows_the_operators_setting(self) -> None:
        for size, configured, expected in (
                (4096, "", (131072, 65536)),
                (262144, "", (262144, 262144)),
                (4096, "# net.netfilter.nf_conntrack_max=1", (131072, 65536)),
                (4096, "net.netfilter.nf_conntrack_max = 20000", (20000, 10000)),
                (4096, "-net/nf_conntrack_max=500000", (500000, 250000)),
                (262144, "net.netfilter.nf_conntrack_max=20000", (262144, 262144))):
            self.write(max=size, buckets=size)
            pathlib.Path("/etc/sysctl.d/own.conf").write_text(f"{configured}\n")
            run(SCRIPT)
            found = tuple(int(self.setting(name).read_text()) for name in ("max", "buckets"))
            self.assertEqual(found, expected, configured)


if __name__ == "__main__":
    unittest.main()
