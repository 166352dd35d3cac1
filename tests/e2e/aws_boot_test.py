"""Boots the user data that the AWS module has rendered, on Debian under systemd. The instances
use the real AWS CLI against moto, install from a folder made by packaging/release, and order from
Pebble. cloud-init does not run: the test starts the user data, and dummy keys replace the roles."""

import base64
import ipaddress
import json
import os
import socket
import ssl
import sys
import time
import unittest
from typing import Any, Callable

from harness.aws_account import DOMAIN, ELASTIC_IP, FIXTURES, INTERNET, AccountCase
from harness.aws_vpc import Instance, Vpc
from harness.node import SCRIMPLB
from harness.packages import build_packages
from harness.process import ROOT, run, try_run
from harness.wait import NotInTime, wait_until

RELEASE = "https://packages.example.com"
AUTHORITY = "acme-v02.api.letsencrypt.org"
REPLACE_AFTER_SECONDS = 45
# This text must pass through HCL, the user data and the settings file unchanged.
PAGE = "it's \"$HOME\" $(id) `id` ${x} %{y} %h \\n '\\'' é\nEND_OF_SCRIPT\nEND\n"
HEADER = "it's * (and); more"
ACCOUNT_KEY = "/var/lib/scrimplb/acme-account.key"
KEYS = ACCOUNT_KEY + " /var/lib/scrimplb-nginx/.scrimplb-obtained{,/*}"

WEB_SERVER = """
daemon off; pid nginx.pid; user root; events {{}}
http {{
    access_log access.log;
    ssl_certificate web.pem; ssl_certificate_key web.key;
    server {{ listen {address}:80; root {mirror}; }}
    server {{ listen {address}:443 ssl; server_name packages.example.com; root release; }}
    server {{
        listen {address}:443 ssl; server_name {authority};
        proxy_set_header Host {authority};
        location = /directory {{ proxy_pass https://127.0.0.1:14000/dir; }}
        location / {{ proxy_pass https://127.0.0.1:14000; }}
    }}
}}"""


class Boot(AccountCase):
    def setUp(self) -> None:
        super().setUp()
        self.instances: dict[str, Instance] = {}
        self.publish_release()
        self.start_internet()
        self.set_variables(
            domain=DOMAIN, release_url=RELEASE + "/", backend_count=1,
            install_command=f"cat >installed <<'PAGE'\n{PAGE}PAGE",
            start_command=f"cat installed - >index.html <<'PAGE'\n{PAGE}PAGE\n"
                          "python3 -m http.server $PORT",
            serve_options=["--response-headers", f"X-Note={HEADER}"],
            balancer_settings={"email": "admin@example.com"},
            replace_after_seconds=REPLACE_AFTER_SECONDS)
        self.tofu("init")
        self.tofu("apply", "-auto-approve")
        self.state = self.resources()
        self.balancer_address = self.state["aws_network_interface.balancer"]["private_ip"]
        self.vpc = Vpc(self, self.state["aws_subnet.public"]["cidr_block"],
                       self.state["aws_subnet.private"]["cidr_block"], self.balancer_address)

    def publish_release(self) -> None:
        build_packages(ROOT, os.path.dirname(SCRIMPLB), self.folder / "packages")
        run(f"{ROOT}/packaging/release", self.folder / "release", RELEASE, self.folder / "packages",
            "/dev/null", env={"PATH": os.environ["PATH"], "HOME": str(self.folder)})

    def start_internet(self) -> None:
        folder = self.folder
        run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256",
            "-nodes", "-subj", "/CN=test", "-keyout", "web.key", "-out", "web.pem", "-addext",
            f"subjectAltName=DNS:{AUTHORITY},DNS:packages.example.com,IP:127.0.0.1", cwd=folder)
        (folder / "pebble.json").write_text(json.dumps({"pebble": {
            "listenAddress": "127.0.0.1:14000", "managementListenAddress": "127.0.0.1:15000",
            "certificate": "web.pem", "privateKey": "web.key", "httpPort": 80, "tlsPort": 443}}))
        self.start("pebble", "/usr/bin/pebble", "-config", "pebble.json", "-dnsserver",
                   f"{INTERNET}:53", cwd=folder,
                   env={"PEBBLE_VA_NOSLEEP": "1", "PEBBLE_WFE_NONCEREJECT": "0"})
        (folder / "nginx.conf").write_text(WEB_SERVER.format(
            address=INTERNET, mirror=FIXTURES / "mirror", authority=AUTHORITY))
        self.start("nginx", "nginx", "-p", folder, "-c", "nginx.conf", "-e", "stderr")
        (folder / "authority.pem").write_text(wait_until(
            lambda: self.curl("web.pem", "https://127.0.0.1:15000/roots/0"), 120,
            "Pebble starts", 0.3))

    def curl(self, authority: str, *arguments: str) -> str:
        return try_run("curl", "--silent", "--fail", "--noproxy", "*", "--max-time", "5",
                       "--cacert", self.folder / authority, *arguments).stdout

    def launch(self, name: str, subnet: str, address: str, user_data: str,
               identity: str) -> Instance:
        environment = " ".join(map("=".join, self.credentials.items()))
        trusted = (self.folder / "web.pem").read_text()
        instance = self.instances[name] = Instance(self, self.vpc, name, subnet, address, {
            "etc/systemd/system.conf.d/aws.conf": "[Manager]\nDefaultEnvironment="
            f"{environment} AWS_CA_BUNDLE=/etc/ssl/certs/ca-certificates.crt\n",
            "etc/apt/sources.list.d/test.list": "deb [trusted=yes] http://mirror.example.com ./\n",
            "etc/ssl/certs/ca-certificates.crt": trusted,
            "var/lib/cloud/data/instance-id": f"{identity}\n",
            "var/lib/cloud/user-data": user_data})
        instance.boot()
        instance.run("bash /var/lib/cloud/user-data")
        return instance

    def launch_balancer(self, name: str) -> Instance:
        balancer = self.state["aws_instance.balancer"]
        return self.launch(name, "public", self.balancer_address, balancer["user_data"],
                           balancer["id"])

    def launch_backend(self) -> Instance:
        template = self.state["aws_launch_template.backend"]
        subnet = ipaddress.IPv4Network(self.state["aws_subnet.private"]["cidr_block"])
        return self.launch("backend", "private", str(subnet[6]),
                           base64.b64decode(template["user_data"]).decode(),
                           self.group_member()["InstanceId"])

    def group_member(self) -> Any:
        groups = self.aws("autoscaling", "describe_auto_scaling_groups")["AutoScalingGroups"]
        return groups[0]["Instances"][0]

    def wait_for(self, what: str, probe: Callable[[], object]) -> None:
        try:
            wait_until(probe, 300, what, 1)
        except NotInTime:
            for name, instance in self.instances.items():
                if instance.is_on():
                    print(f"== {name}\n{instance.journal('scrimplb*')[-8000:]}", file=sys.stderr)
            raise
        print(f"\n    {what}", end=" ", file=sys.stderr, flush=True)

    def wait_for_site(self, what: str) -> None:
        self.wait_for(what, lambda: self.curl(
            "authority.pem", "--write-out", "%header{x-note}",
            f"https://{DOMAIN}/") == PAGE * 2 + HEADER)

    def wait_until_provisioned(self, name: str) -> None:
        self.wait_for(f"{name} is provisioned", lambda: self.instances[name].try_run(
            "test -e /opt/scrimplb-aws/provision.done").returncode == 0)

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
        backend = self.launch_backend()
        self.wait_for("the backend retries without NAT", lambda: backend.journal(
            "scrimplb-provision").count("step: install_backend") > 1)
        self.assertEqual(self.requests("install.sh"), [])

        balancer = self.launch_balancer("balancer")
        self.wait_for_site("the site is served with a trusted certificate")
        self.wait_until_provisioned("balancer")
        self.wait_until_provisioned("backend")
        self.assertEqual(self.requests("/jq_"), [ELASTIC_IP], "only the backend installs jq")
        self.assertIn("admin@example.com", balancer.run("cat /etc/scrimplb/scrimp.json"))
        self.assertEqual(backend.run("ps -o user= -C python3"), "app\n")
        self.check_reboot(balancer, backend)
        self.check_replacement(balancer, backend)
        self.check_watchdog(backend)

    def check_watchdog(self, backend: Instance) -> None:
        # The balancer's outages restart the watchdog's timer, so this quiet time must outlast it.
        journal = backend.journal("scrimplb-watchdog")
        time.sleep(REPLACE_AFTER_SECONDS + 15)
        self.assertEqual(backend.journal("scrimplb-watchdog"), journal)
        self.assertEqual(self.group_member()["HealthStatus"], "Healthy")

        backend.run("systemctl stop app")
        self.wait_for("the broken application is reported",
                      lambda: self.group_member()["HealthStatus"] == "Unhealthy")

        backend.run("systemctl stop scrimplb-watchdog; systemctl start app")
        self.aws("autoscaling", "set_instance_health", HealthStatus="Healthy",
                 InstanceId=self.group_member()["InstanceId"])
        backend.run("echo damaged >/etc/scrimplb/scrimp.json; systemctl kill -s KILL scrimplb;"
                    "systemctl start scrimplb-watchdog")
        self.wait_for("the node that cannot start is reported",
                      lambda: self.group_member()["HealthStatus"] == "Unhealthy")

    def check_reboot(self, balancer: Instance, backend: Instance) -> None:
        balancer.cut_power()
        balancer.boot()
        self.wait_for("NAT works after a reboot", lambda: backend.try_run(
            f"curl -fsS --max-time 5 {RELEASE}/install.sh").returncode == 0)
        self.wait_for_site("the site is served after a reboot")

    def check_replacement(self, balancer: Instance, backend: Instance) -> None:
        # The first upload after the reboot contains everything.
        self.wait_for("the certificate is backed up", lambda: "saved the" in balancer.run(
            "journalctl _SYSTEMD_INVOCATION_ID=$(systemctl show -P InvocationID scrimplb-backup)"))
        certificate = self.certificate()
        describe_keys = f"stat -c '%n %U %G %a' {KEYS}; sha256sum {ACCOUNT_KEY}"
        keys = balancer.run(describe_keys)
        balancer.cut_power()

        # An application that depends on the Internet fails now. Each round takes at least 5 s.
        backend.run("systemctl stop app")
        self.wait_for("the backend waits for the balancer", lambda: backend.journal(
            "scrimplb-watchdog").count("Waiting.") > REPLACE_AFTER_SECONDS / 5)
        self.assertNotIn("Requesting a replacement", backend.journal("scrimplb-watchdog"))
        backend.run("systemctl start app")

        successor = self.launch_balancer("successor")
        self.wait_for_site("the new balancer serves the site")
        self.wait_until_provisioned("successor")
        self.assertEqual(self.certificate(), certificate)
        self.assertEqual(successor.run(describe_keys), keys)
        self.assertEqual(len(self.requests("POST /order-plz")), 1)


if __name__ == "__main__":
    unittest.main()
