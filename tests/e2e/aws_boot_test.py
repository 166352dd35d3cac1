"""Boots a cluster from the AWS module, and then breaks its instances."""

import socket
import ssl
import time
import unittest

from harness.aws_account import DOMAIN, ELASTIC_IP
from harness.aws_cloud import RELEASE, REPLACE_AFTER_SECONDS, CloudCase
from harness.aws_scaling import GONE

# This text must pass through HCL, the user data and the settings file unchanged.
PAGE = "it's \"$HOME\" $(id) `id` ${x} %{y} %h \\n '\\'' é\nEND_OF_SCRIPT\nEND\n"
HEADER = "it's * (and); more"
ACCOUNT_KEY = "/var/lib/scrimplb/acme-account.key"
KEYS = ACCOUNT_KEY + " /var/lib/scrimplb-nginx/.scrimplb-obtained{,/*}"


class Boot(CloudCase):
    def is_served(self) -> bool:
        return self.visit("/", "--write-out", "%header{x-note}") == PAGE * 2 + HEADER

    def certificate(self) -> bytes | None:
        context = ssl.create_default_context(cafile=self.folder / "authority.pem")
        with socket.create_connection((DOMAIN, 443), 30) as connection:
            with context.wrap_socket(connection, server_hostname=DOMAIN) as session:
                return session.getpeercert(binary_form=True)

    def requests(self, text: str) -> list[str]:
        """The client addresses of the requests to the test's web server that contain the text."""
        lines = (self.folder / "access.log").read_text().splitlines()
        return [line.split()[0] for line in lines if text in line]

    def test_the_life_of_a_cluster(self) -> None:
        self.apply(install_command=f"cat >installed <<'PAGE'\n{PAGE}PAGE",
                   start_command=f"cat installed - >index.html <<'PAGE'\n{PAGE}PAGE\n"
                                 "python3 -m http.server $PORT",
                   serve_options=["--response-headers", f"X-Note={HEADER}"], backend_count=1,
                   balancer_settings={"email": "admin@example.com"})
        self.assertTrue(self.is_served())
        balancer, backend = self.machines("balancer") + self.machines("backend")
        self.assertEqual(self.requests("/jq_"), [ELASTIC_IP], "only the backend installs jq")
        self.assertIn("admin@example.com", balancer.run("cat /etc/scrimplb/scrimp.json"))
        self.assertEqual(backend.run("ps -o user= -C python3"), "app")
        for machine in (balancer, backend):
            self.assertIn("Debian-Security", machine.run(
                "systemctl is-active apt-daily-upgrade.timer;"
                "unattended-upgrade --dry-run -v 2>&1"))
        self.check_reboot()
        self.check_terminated_balancer()
        self.check_broken_backend("systemctl stop app")
        self.check_broken_backend("echo damaged >/etc/scrimplb/scrimp.json;"
                                  "systemctl kill -s KILL scrimplb")
        self.check_wrong_release()
        self.assertEqual(len(self.requests("POST /order-plz")), 1)

    def check_reboot(self) -> None:
        balancer, backend = self.machines("balancer") + self.machines("backend")
        balancer.cut_power()
        balancer.boot()
        self.wait_for("NAT works after a reboot", lambda: backend.try_run(
            f"curl -fsS --max-time 5 {RELEASE}/install.sh").returncode == 0)
        self.wait_for("the site is served after a reboot", self.is_served)
        # The first upload after the reboot contains everything.
        self.wait_for("the certificate is backed up", lambda: "saved the" in balancer.run(
            "journalctl _SYSTEMD_INVOCATION_ID=$(systemctl show -P InvocationID scrimplb-backup)"))

    def check_terminated_balancer(self) -> None:
        old, backend = self.scaling.members("balancer") + self.scaling.members("backend")
        describe_keys = f"stat -c '%n %U %G %a' {KEYS}; sha256sum {ACCOUNT_KEY}"
        certificate, keys = self.certificate(), old.machine.run(describe_keys)
        with self.under_load("a terminated balancer", may_fail=True):
            old.enter(GONE)
            self.wait_for("the site is down", lambda: not self.is_served())
            self.wait_for("the new balancer serves the site", self.is_served)
        self.wait_for_replacement(old)
        successor, = self.scaling.members("balancer")
        self.assertEqual(self.certificate(), certificate)
        self.assertEqual(successor.machine.run(describe_keys), keys)

        # An application that depends on the Internet fails for as long as there is no balancer.
        self.scaling.is_launching = False
        successor.enter(GONE)
        backend.machine.run("systemctl stop app")
        time.sleep(REPLACE_AFTER_SECONDS + 30)
        self.assertIn("Waiting.", backend.machine.journal("scrimplb-watchdog"))
        backend.machine.run("systemctl start app")
        self.scaling.is_launching = True
        self.wait_for_replacement(successor)
        self.wait_for("the site is served", self.is_served)
        self.assertNotIn("Requesting a replacement", backend.machine.journal("scrimplb-watchdog"))

    def check_broken_backend(self, damage: str) -> None:
        old, = self.scaling.members("backend")
        old.machine.run(damage)
        self.wait_for_replacement(old)
        self.assertTrue(self.is_served())
        for text in (self.inbox.text(), self.error_report("backend")):
            self.assertIn(f"{old.id}: The backend has not been healthy", text)

    def check_wrong_release(self) -> None:
        backends = self.scaling.members("backend")
        self.limit_deployments(45)
        self.apply(status=1, release_url=f"{RELEASE}/typo")
        self.wait_for("the site is served", self.is_served)
        self.assertIn("the previous release is installed", self.error_report("balancer"))
        self.wait_for("the rollback", lambda: self.scaling.members("backend") == backends)
        self.assertIn("error: 404", self.error_report("backend"))


if __name__ == "__main__":
    unittest.main()
