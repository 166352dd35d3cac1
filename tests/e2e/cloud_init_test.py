"""The scripts of examples/cloud-init, on two bare machines. The test's servers stand for the
repository and S3, and a script for the AWS command line. cloud-init itself does not run.
The other suites cover what such scripts use: --allow-pending, and the printed install command."""

import pathlib
import shutil
import textwrap
import unittest

from harness.installed import OURS, InstalledMachine
from harness.process import ROOT
from harness.s3_case import ENVIRONMENT
from harness.s3_server import S3Server
from harness.setup_case import SetupCase
from harness.site_case import BACKEND, BALANCER, DOMAIN, KEYRING
from repository_test import PAGE_URL, RepositoryCase

STORED_KEYRING = '["c2NyaW1wLWNsb3VkLWluaXQtdGVzdC1rZXktMDEyMzQ="]\n'
PENDING = r"(?m)^pending "
SERVE = f"scrimplb serve {DOMAIN} 8080"
AWS = f"""\
#!/bin/sh
case "$*" in
"ssm get-parameter "*"--name /scrimplb/keyring --with-decryption "*) printf %s '{STORED_KEYRING}' ;;
*) exit 254 ;;
esac
"""


class CloudInit(RepositoryCase):
    def add_instance(self, address: str, store: S3Server) -> InstalledMachine:
        """With what `packages` installs. Keys in the environment stand for the instance's role."""
        machine = self.add_client(address)
        machine.environment = {**ENVIRONMENT, "AWS_ENDPOINT_URL_S3": store.url,
                               "AWS_EC2_METADATA_DISABLED": "true"}
        shutil.copy("/usr/bin/curl", machine.file("/usr/bin"))
        aws = machine.file("/usr/local/bin/aws")
        aws.unlink(missing_ok=True)
        aws.write_text(AWS)
        aws.chmod(0o755)
        return machine

    def boot(self, machine: InstalledMachine, name: str, timeout: str = "30s") -> str:
        """Runs `runcmd`, which is the file's last key and has one entry. Returns the output."""
        text = pathlib.Path(ROOT, "examples", "cloud-init", name).read_text(encoding="utf-8")
        script = textwrap.dedent(text.split("\nruncmd:\n  - |\n")[1]).replace(PAGE_URL, self.url)
        script = script.replace("--allow-pending", f"--allow-pending --timeout {timeout}")
        output: str = machine.root.run(
            "env", *map("=".join, machine.environment.items()), "sh", "-c", script)
        self.assertEqual(machine.file(KEYRING).read_text(), STORED_KEYRING)
        self.assertEqual(machine.root.run("stat", "-c", "%U %a", KEYRING), "scrimplb 600\n")
        return output

    def test_a_spot_backend_is_served_by_the_balancer(self) -> None:
        self.publish(self.built, url=self.url)
        store = self.enterContext(
            S3Server(f"10.0.0.{OURS}", "my-seeds", "eu-west-1", conditional=True))
        balancer, backend = (self.add_instance(address, store) for address in (BALANCER, BACKEND))
        balancer.start_nginx()  # As its package would.
        self.assertNotRegex(self.boot(balancer, "balancer.yaml"), PENDING)
        backend.install("shop", "the shop")
        backend.systemctl("start", "shop")
        self.assertNotRegex(self.boot(backend, "spot-backend.yaml"), PENDING)
        self.wait_for("the shop", lambda: self.curl(
            f"curl --insecure --connect-to ::{BALANCER} https://{DOMAIN}/"))
        self.assertIn(BALANCER.encode(), store.objects["scrimplb"][0])

    def test_the_backend_boots_before_the_store_the_balancer_and_the_application(self) -> None:
        self.publish(self.built, url=self.url)
        store = self.enterContext(
            S3Server(f"10.0.0.{OURS}", "my-seeds", "eu-west-1", conditional=True))
        balancer, backend = (self.add_instance(address, store) for address in (BALANCER, BACKEND))
        store.stop()
        self.assertRegex(self.boot(backend, "spot-backend.yaml", "1s"), PENDING)
        balancer.start_nginx()
        self.assertRegex(self.boot(balancer, "balancer.yaml", "1s"), PENDING)
        store.start()
        self.wait_for(BACKEND, lambda: balancer.root.run("scrimplb", "members"))
        backend.install("shop", "the shop")
        backend.systemctl("start", "shop")
        self.wait_for("the shop", lambda: self.curl(
            f"curl --insecure --connect-to ::{BALANCER} https://{DOMAIN}/"))


class AllowPending(SetupCase):
    def test_a_backend_whose_seed_is_dead_is_served_when_a_balancer_starts_there(self) -> None:
        backend = self.add_machine(BACKEND)
        self.run_application(backend)
        setup = f"scrimplb setup backend --seeds {BALANCER} --timeout 1s"
        self.is_refused(backend, setup, "has not found a balancer")
        for command in (setup, f"{SERVE} --timeout 1s"):
            self.assertRegex(self.type(backend, f"{command} --allow-pending", 3), PENDING)
        self.type(backend, f"{SERVE} --timeout 1s", 1)
        self.is_refused(backend, f"scrimplb serve {DOMAIN} 8081 --allow-pending --timeout 1s",
                        "Nothing was changed")

        balancer = self.add_machine(BALANCER, with_nginx=True)
        self.copy_key(backend, balancer)
        balancer.systemctl("stop", "scrimplb")
        self.type(balancer, "scrimplb setup balancer")
        self.wait_for("the shop", self.visit)
        self.assertNotRegex(self.type(backend, f"{SERVE} --allow-pending"), PENDING)

        late = "scrimplb serve late.example.com 8081 --allow-pending --timeout 1s"
        self.assertRegex(self.type(backend, late, 3), PENDING)
        self.run_application(backend, "the late one", port=8081, name="late")
        self.wait_for("the late one", lambda: self.visit(site="late.example.com"))

        self.type(balancer, "scrimplb set supported-listen-ports 443")
        rejected = self.type(
            backend, "scrimplb serve other.example.com:8443 8080 --allow-pending", 1)
        self.assertIn("8443", rejected)
        self.assertNotRegex(rejected, PENDING)

        balancer.systemctl("kill", "scrimplb")
        self.assertRegex(
            self.type(backend, f"{SERVE} --body-limit 5m --allow-pending --timeout 1s", 3), PENDING)
        self.assertIn("body-limit", self.type(backend, f"scrimplb set {DOMAIN}"))
        backend.systemctl("stop", "scrimplb")
        self.type(backend, f"{SERVE} --allow-pending", 1)


class InstallCommand(SetupCase):
    def test_an_invitation_comes_with_the_command_that_installs_a_backend(self) -> None:
        balancer = self.set_up_balancer()
        self.assertNotIn("install", self.type(balancer, "scrimplb invite"))
        release_url = balancer.file("/etc/scrimplb/release-url")
        release_url.write_text("https://example.com/scrimp_lb\n")
        line = ("curl -fsSL https://example.com/scrimp_lb/install.sh | sh -s -- backend"
                " --url https://example.com/scrimp_lb\n")
        for command in ("scrimplb setup balancer", "scrimplb invite"):
            self.assertIn(line, self.type(balancer, command))
        for command in ("scrimplb invite --print", "scrimplb invite 2>/dev/null"):
            self.assertRegex(self.type(balancer, command), r"\Ascrimp_\w+\n\Z")

        release_url.write_text("https://example.com/; reboot\n")
        output = self.type(balancer, "scrimplb invite")
        self.assertRegex(output, r"(?s)release-url must contain only the URL.*\nscrimp_")
        self.assertNotIn("reboot", output)


if __name__ == "__main__":
    unittest.main()
