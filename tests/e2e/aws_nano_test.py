"""Boots a backend of the AWS module through cloud-init, in a qemu guest with 512 MB."""

import shlex
import time
import unittest

from harness.aws_account import FIXTURES, INTERNET
from harness.aws_cloud import CloudCase
from harness.aws_scaling import PENDING, Member
from harness.machines.qemu import SmallServer
from harness.pages import files_of, section_of
from harness.process import run

SEED = "var/lib/cloud/seed/nocloud"
# Without KVM, the guest is many times slower than an instance.
EMULATION_SECONDS = 2400


class Nano(CloudCase):
    def boot(self, member: Member, subnet: str, user_data: str, files: dict[str, str]) -> None:
        if member.group.role == "balancer":
            return super().boot(member, subnet, user_data, files)
        member.group.hooks[PENDING]["HeartbeatTimeout"] = str(EMULATION_SECONDS)
        files |= {f"{SEED}/meta-data": f"instance-id: {member.id}\n",
                  "etc/resolv.conf": f"nameserver {INTERNET}\n",
                  "etc/cloud/cloud.cfg.d/99-test.cfg":
                      "datasource_list: [NoCloud]\nnetwork: {config: disabled}\n"
                      "cloud_init_modules: [bootcmd]\ncloud_config_modules: [runcmd]\n"
                      "cloud_final_modules: [scripts_user]\n",
                  "etc/systemd/journald.conf": "[Journal]\nForwardToConsole=yes\n"}
        prepare = ["rm -f /etc/apt/sources.list /etc/apt/sources.list.d/* /etc/apt/apt.conf.d/99*",
                   *(f"mkdir -p $(dirname /{path}); printf %s {shlex.quote(text)} >/{path}"
                     for path, text in files.items()),
                   f"echo {user_data} | base64 -d >/{SEED}/user-data"]
        with self.vpc.router.enter():
            self.guest = SmallServer(self.folder, self.scratch, member.address, [],
                                     "\n".join(prepare), FIXTURES / "root", subnet,
                                     f"via {self.vpc.subnets[subnet][1]}")
        self.addCleanup(self.guest.close)

    def print_journals(self) -> None:
        super().print_journals()
        print(self.guest.run("journalctl --lines 100"))

    def test_the_first_boot_with_variables_that_were_saved_on_windows(self) -> None:
        self.scratch = self.folder / "scratch"
        self.scratch.mkdir()
        run("mount", "-t", "tmpfs", "tmpfs", self.scratch)
        self.addCleanup(run, "umount", "--lazy", self.scratch)
        (self.module / "terraform.tfvars").write_text(
            files_of(section_of("aws.md", "Deploy"), "hcl")[0], "utf-8-sig", newline="\r\n")
        for path in [*self.module.glob("*.tf"), *self.module.glob("boot/*")]:
            path.write_text(path.read_text(), newline="\r\n")
        del self.variables["replace_after_seconds"]
        self.limit_deployments(EMULATION_SECONDS)
        began = time.monotonic()
        self.apply(backend_count=1)
        print(f"\nThe apply took {time.monotonic() - began:.0f} s.\n{self.guest.run('free -m')}")
        self.assertEqual(self.visit(), "Hello\n")
        self.assertIn("/swapfile", self.guest.run("cat /proc/swaps"))
        self.assertEqual(self.guest.run("grep oom_kill /proc/vmstat"), "oom_kill 0")


if __name__ == "__main__":
    unittest.main()
