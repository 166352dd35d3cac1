"""A mock account whose scaling groups boot the module's user data on Debian under systemd. The
instances use the real AWS CLI with their roles, install from a folder made by packaging/release,
and order certificates from Pebble."""

import contextlib
import json
import os
import sys
import time
from collections.abc import Iterator
from typing import Any, Callable

from .aws_account import DOMAIN, ELASTIC_IP, FIXTURES, INTERNET, AccountCase, decode_user_data
from .aws_gateway import Gateway, MemberMetadata
from .aws_scaling import IN_SERVICE, Member, Scaling
from .aws_vpc import Vpc
from .http_service import HttpService, Reply, Request
from .load import Load
from .node import SCRIMPLB
from .packages import build_packages
from .process import ROOT, run, try_run
from .wait import NotInTime, wait_until

RELEASE = "https://packages.example.com"
AUTHORITY = "acme-v02.api.letsencrypt.org"
REPLACE_AFTER_SECONDS = 45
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


class Inbox(HttpService):
    def answer(self, request: Request) -> Reply:
        return Reply(200)

    def text(self) -> str:
        return "\n".join(json.loads(each.body)["text"] for each in self.requests)


class CloudCase(AccountCase):
    def setUp(self) -> None:
        super().setUp()
        self.publish_release()
        self.start_internet()
        self.vpc: Any = None
        self.inbox = self.enterContext(Inbox(INTERNET))
        self.scaling = self.enterContext(Scaling(self.launch))
        self.gateway = self.enterContext(Gateway(self, self.scaling))
        self.environment["AWS_ENDPOINT_URL_AUTO_SCALING"] = self.gateway.url
        self.variables = {"domain": DOMAIN, "release_url": RELEASE + "/",
                          "notify": f"{self.inbox.url}/private-topic",
                          "replace_after_seconds": REPLACE_AFTER_SECONDS}
        self.tofu("init")

    def tearDown(self) -> None:
        self.scaling.is_launching = False
        self.assertEqual(self.gateway.denied, [])
        self.assertEqual(self.scaling.expired_hooks, [])

    def publish_release(self) -> None:
        build_packages(os.path.dirname(SCRIMPLB), self.folder / "packages")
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

    def describe(self, operation: str, key: str, value: str) -> Any:
        """Returns the only EC2 resource that matches the filter."""
        response = self.aws("ec2", operation, Filters=[{"Name": key, "Values": [value]}])
        found, = next(each for each in response.values() if isinstance(each, list))
        return found

    def update_network(self) -> None:
        if not self.vpc:
            self.balancer_address = self.describe(
                "describe_network_interfaces", "tag:Name", "scrimplb-balancer")["PrivateIpAddress"]
            public, private = (self.describe("describe_subnets", "tag:Name", f"scrimplb-{each}")
                               ["CidrBlock"] for each in ("public", "private"))
            self.vpc = Vpc(self, public, private, self.balancer_address)
        source, group = (self.describe("describe_security_groups", "group-name", f"scrimplb-{each}")
                         for each in ("balancer", "backend"))
        self.vpc.filter_backends([rule for rule in group["IpPermissions"]
                                  if source["GroupId"] in str(rule["UserIdGroupPairs"])])

    def launch(self, member: Member) -> None:
        self.update_network()
        template = self.aws(
            "ec2", "describe_launch_template_versions", Versions=[member.group.setting(".Version")],
            LaunchTemplateId=member.group.setting(".LaunchTemplateId"),
        )["LaunchTemplateVersions"][0]["LaunchTemplateData"]
        profile = template["IamInstanceProfile"]["Arn"].split("/")[-1]
        member.iam_role = self.aws("iam", "get_instance_profile", InstanceProfileName=profile)[
            "InstanceProfile"]["Roles"][0]["RoleName"]
        subnet = "public" if template.get("NetworkInterfaces") else "private"
        hosts = self.vpc.subnets[subnet]
        member.address = (self.balancer_address if subnet == "public" else
                          str(hosts[5 + len(self.scaling.launched)]))
        has_tags = template["MetadataOptions"].get("InstanceMetadataTags") == "enabled"
        with self.vpc.router.enter():
            server = self.enterContext(MemberMetadata(str(hosts[1]), member, has_tags))
        self.vpc.route_metadata(member.address, f"{server.address}:{server.port}")
        self.boot(member, subnet, template["UserData"], {
            "etc/systemd/system.conf.d/aws.conf":
                f"[Manager]\nDefaultEnvironment=AWS_ENDPOINT_URL={self.gateway.url}\n",
            "etc/apt/sources.list.d/test.list": "deb [trusted=yes] http://mirror.example.com ./\n",
            "etc/ssl/certs/ca-certificates.crt": (self.folder / "web.pem").read_text()})

    def boot(self, member: Member, subnet: str, user_data: str, files: dict[str, str]) -> None:
        """Does the work of cloud-init, which runs only in aws_nano_test.py."""
        machine = self.vpc.add_instance(member.id, subnet, member.address, files | {
            "etc/cloud/cloud-init.disabled": "", "var/lib/cloud/data/instance-id": member.id,
            "var/lib/cloud/user-data": decode_user_data(user_data)})
        machine.boot()
        machine.run("rm -f /etc/apt/sources.list /etc/apt/sources.list.d/debian.sources "
                    "/etc/apt/apt.conf.d/99mmdebstrap")
        machine.run("env -i PATH=$PATH bash /var/lib/cloud/user-data")
        member.machine = machine

    def apply(self, status: int = 0, **variables: Any) -> str:
        self.variables |= variables
        self.set_variables(**self.variables)
        done = self.try_tofu("apply", "-auto-approve")
        if done.returncode != status:
            self.print_journals()
        self.assertEqual(done.returncode, status, done.stdout[-1000:] + done.stderr)
        return done.stderr

    def machines(self, role: str) -> list[Any]:
        return [each.machine for each in self.scaling.members(role)]

    def print_journals(self) -> None:
        for member in self.scaling.launched:
            if member.machine and member.machine.is_on:
                print(f"== {member}\n{member.machine.journal('scrimplb*')[-6000:]}",
                      file=sys.stderr)

    def wait_for(self, what: str, probe: Callable[[], object]) -> None:
        try:
            wait_until(probe, 600, what, 1)
        except NotInTime:
            self.print_journals()
            raise

    def wait_for_replacement(self, old: Member) -> None:
        def is_replaced() -> bool:
            members = self.scaling.members(old.group.role)
            return (old not in members and
                    [each.state for each in members] == [IN_SERVICE] * old.group.capacity)

        self.wait_for(f"the {old.group.role} is replaced", is_replaced)

    def visit(self, path: str = "/", *options: str) -> str:
        return self.curl("authority.pem", *options, f"https://{DOMAIN}{path}")

    def error_report(self, role: str) -> str:
        bucket = self.tofu("output", "-raw", "bucket")
        return self.aws("s3", "get_object", Bucket=bucket, Key=f"errors/{role}.txt")["Body"]

    @contextlib.contextmanager
    def under_load(self, what: str, may_fail: bool = False) -> Iterator[None]:
        """Sends 20 requests a second during the block, and prints the result."""
        began = time.monotonic()
        with Load(str(self.folder / "authority.pem"), DOMAIN, 443, 20, address=ELASTIC_IP) as load:
            yield
        print(f"\n    {what}: {time.monotonic() - began:.0f} s, failed {load.summary()}",
              end=" ", file=sys.stderr, flush=True)
        self.assertTrue(may_fail or not load.failed, load.summary())
