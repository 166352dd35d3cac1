"""The scripts of examples/cloud-init, on two bare machines. The test's servers stand for the
repository and S3, and a script for the AWS command line. cloud-init itself does not run."""

import pathlib
import shutil
import textwrap
import unittest

from harness.installed import OURS, Machine
from harness.process import ROOT
from harness.s3_case import ENVIRONMENT
from harness.s3_server import S3Server
from harness.site_case import BACKEND, BALANCER, DOMAIN, KEYRING
from repository_test import PAGE_URL, RepositoryCase

STORED_KEYRING = '["c2NyaW1wLWNsb3VkLWluaXQtdGVzdC1rZXktMDEyMzQ="]\n'
AWS = f"""\
#!/bin/sh
case "$*" in
"ssm get-parameter "*"--name /scrimplb/keyring --with-decryption "*) printf %s '{STORED_KEYRING}' ;;
*) exit 254 ;;
esac
"""


class CloudInit(RepositoryCase):
    def add_instance(self, address: str, store: S3Server) -> Machine:
        """With what `packages` installs. Keys in the environment stand for the instance's role."""
        machine = self.add_client(address)
        machine.environment = {**ENVIRONMENT, "AWS_ENDPOINT_URL_S3": store.url,
                               "AWS_EC2_METADATA_DISABLED": "true"}
        shutil.copy("/usr/bin/curl", machine.root.file("/usr/bin"))
        aws = machine.root.file("/usr/local/bin/aws")
        aws.unlink(missing_ok=True)
        aws.write_text(AWS)
        aws.chmod(0o755)
        return machine

    def boot(self, machine: Machine, name: str) -> None:
        """Runs `runcmd`, which is the file's last key and has one entry."""
        text = pathlib.Path(ROOT, "examples", "cloud-init", name).read_text(encoding="utf-8")
        script = textwrap.dedent(text.split("\nruncmd:\n  - |\n")[1]).replace(PAGE_URL, self.url)
        machine.root.run("env", *map("=".join, machine.environment.items()), "sh", "-c", script)
        self.assertEqual(machine.root.file(KEYRING).read_text(), STORED_KEYRING)
        self.assertEqual(machine.root.run("stat", "-c", "%U %a", KEYRING), "scrimplb 600\n")

    def test_a_spot_backend_is_served_by_the_balancer(self) -> None:
        self.publish(self.built, url=self.url)
        store = self.enterContext(
            S3Server(f"10.0.0.{OURS}", "my-seeds", "eu-west-1", conditional=True))
        balancer, backend = (self.add_instance(address, store) for address in (BALANCER, BACKEND))
        balancer.start_nginx()  # As its package would.
        self.boot(balancer, "balancer.yaml")
        backend.install("shop", "the shop")
        backend.systemctl("start", "shop")
        self.boot(backend, "spot-backend.yaml")
        self.wait_for("the shop", lambda: self.curl(
            f"curl --insecure --connect-to ::{BALANCER} https://{DOMAIN}/"))
        self.assertIn(BALANCER.encode(), store.objects["scrimplb"][0])


if __name__ == "__main__":
    unittest.main()
