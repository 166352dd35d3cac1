"""The OpenTofu module of deploy/aws against moto, with the commands and variables of docs/aws.md.
No instance boots here; aws_boot_test.py and aws_deploy_test.py do that."""

import base64
import json
import random
import shutil
import unittest
from typing import Any

from harness.aws_account import DOMAIN, MODULE, REGION, AccountCase, decode_user_data
from harness.aws_gateway import Gateway, is_allowed
from harness.aws_scaling import GONE, IN_SERVICE, PENDING, Member, Scaling
from harness.pages import command_of, files_of, section_of
from harness.process import ROOT, run

BAD_VARIABLES: list[dict[str, Any]] = [
    {"domain": "https://shop.example.com", "release_url": "http://packages.example.com",
     "start_command": " \n", "port": 9999, "health_check_path": "healthz", "name": "Shop",
     "replace_after_seconds": 0, "backend_count": -1, "backend_instance_types": [],
     "ssh_cidrs": ["198.51.100.7"], "vpc_cidr": "198.18.0.0/16",
     "balancer_settings": {"--force": "yes"}, "app_version": "1 2",
     "backend_on_demand_count": 0.5},
    {"domain": "shop.example.com\n", "release_url": "https://packages.example.com/install.sh",
     "port": 80.5, "health_check_path": "/a b", "vpc_cidr": "10.0.0.0/28", "notify": "ntfy.sh/a"},
]


def replaced(before: dict[str, Any], after: dict[str, Any]) -> set[str]:
    return {address for address, values in before.items() if not address.startswith("data.") and
            values["id"] != after.get(address, {}).get("id")}


class Module(AccountCase):
    def setUp(self) -> None:
        super().setUp()
        variables = files_of(section_of("aws.md", "Deploy"), "hcl")[0]
        (self.module / "terraform.tfvars").write_text(variables)
        self.module = self.folder / command_of("aws.md", "cd ").removeprefix("cd ")
        self.type(command_of("aws.md", "tofu init"))

    def type(self, command: str, *more: str) -> str:
        return self.tofu(*command.split()[1:], *more)

    def rejection(self, **variables: Any) -> str:
        self.set_variables(**variables)
        plan = self.try_tofu("plan", "-input=false")
        self.assertEqual(plan.returncode, 1, plan.stdout)
        return " ".join(plan.stderr.split())

    def test_the_module_is_valid_and_rejects_bad_variables(self) -> None:
        self.tofu("fmt", "-check", "-diff")
        self.assertNotIn("Warning", self.tofu("validate"))
        for variables in BAD_VARIABLES:
            errors = self.rejection(**variables)
            for name in variables:
                self.assertIn(f"{name} must", errors)
        self.assertIn("must not also", self.rejection(
            notify="https://ntfy.sh/a", balancer_settings={"notify": "https://ntfy.sh/b"}))
        self.assertIn("must not mix",
                      self.rejection(backend_instance_types=["t4g.nano", "t3.nano"]))

    def test_apply_replace_and_destroy(self) -> None:
        zone = self.aws("route53", "create_hosted_zone", Name="example.com",
                        CallerReference="test")["HostedZone"]["Id"].split("/")[-1]
        self.set_variables(route53_zone_id=zone)
        self.tofu("apply", "-auto-approve")
        before = self.resources()
        keyring = self.check_keyring(before)
        self.check_network(before)
        self.check_firewall(before)
        self.check_backends(before)
        self.check_roles(before)
        records = self.aws("route53", "list_resource_record_sets", HostedZoneId=zone)
        self.assertEqual([(record["Name"], record["ResourceRecords"])
                          for record in records["ResourceRecordSets"] if record["Type"] == "A"],
                         [(f"{DOMAIN}.", [{"Value": before["aws_eip.balancer"]["public_ip"]}])])

        self.type(command_of("deploy/aws/README.md", "tofu apply -replace"), "-auto-approve")
        after = self.resources()
        self.assertEqual(replaced(before, after),
                         {"aws_autoscaling_group.balancer", "aws_launch_template.balancer"})
        self.check_network(after)
        self.assertEqual(self.check_keyring(after), keyring)
        self.assertIn("limit of 16 KB", self.rejection(
            install_command=base64.b64encode(random.Random(1).randbytes(12000)).decode()))

        self.set_variables(route53_zone_id=zone)
        self.aws("s3", "put_object", Bucket=after["aws_s3_bucket.cluster"]["id"], Key="scrimplb")
        self.type(command_of("aws.md", "tofu destroy"), "-auto-approve")
        self.assertEqual(self.tofu("state", "list"), "")
        self.assertEqual(self.aws("s3", "list_buckets")["Buckets"], [])
        self.assertEqual(self.aws("ec2", "describe_addresses")["Addresses"], [])

    def test_only_a_change_of_meaning_replaces_a_machine(self) -> None:
        def replacements(**variables: Any) -> set[str]:
            self.set_variables(**variables)
            return {each["name"] for each in self.planned_changes()
                    if "delete" in each["change"]["actions"]}

        # Another version of OpenTofu compresses to other bytes, as this stand-in does.
        override = self.module / "override.tf"
        override.write_text('locals {\n user_data = { for role, text in local.user_scripts : '
                            'role => base64gzip("${text}\\n") }\n}\n')
        self.tofu("apply", "-auto-approve")
        before = self.resources()
        override.unlink()
        with (self.module / "boot/common.sh").open("a") as script:
            script.write("# A new comment.\n")
        self.set_variables(backend_on_demand_count=1)
        self.tofu("apply", "-auto-approve")
        after = self.resources()
        self.assertEqual(replaced(before, after), set())
        self.assertRegex(after["aws_autoscaling_group.backends"]["name_prefix"], r"\.20\d{12}$")
        self.assertEqual(after["aws_launch_template.balancer"]["latest_version"], 2)
        self.assertEqual(replacements(app_version="2"), {"deployment", "backends"})
        self.assertEqual(replacements(balancer_instance_type="t4g.micro"), {"balancer"})
        self.assertEqual(replacements(ssh_key_name="mine"), {"balancer", "deployment", "backends"})

    def test_a_module_can_use_a_zone_that_the_same_plan_creates(self) -> None:
        source, self.module = self.module, self.folder / "site"
        self.module.mkdir()
        for zone, count in (("aws_route53_zone.own.zone_id", 1), ("tostring(null)", 0)):
            (self.module / "main.tf").write_text(f"""
                resource "aws_route53_zone" "own" {{ name = "example.com" }}
                module "site" {{
                  source = "../deploy/aws"
                  route53_zone_id = {zone}
                  backend_on_demand_count = 1
                  {(source / "terraform.tfvars").read_text()}
                }}""")
            self.tofu("init")
            planned = self.planned_changes()
            self.assertEqual(sum(each["type"] == "aws_route53_record" for each in planned), count)
        group, = (each["change"]["after"] for each in planned if each["name"] == "backends")
        self.assertEqual(group["mixed_instances_policy"][0]["instances_distribution"][0]
                         ["on_demand_base_capacity"], 1)

    def planned_changes(self) -> Any:
        self.tofu("plan", "-out=plan")
        return json.loads(self.tofu("show", "-json", "plan"))["resource_changes"]

    def test_the_state_of_version_0_3_keeps_its_address_bucket_and_key(self) -> None:
        self.check_upgrade("e421096a", "aws_instance.balancer")

    def test_the_state_of_version_0_4_keeps_its_address_bucket_and_key(self) -> None:
        self.check_upgrade("763afd76", "aws_autoscaling_group.balancer")

    def check_upgrade(self, release: str, balancer: str) -> None:
        for path in self.module.glob("*.tf"):
            path.unlink()
        run("sh", "-c", 'git archive "$0" deploy/aws | tar -x -C "$1"', release, self.folder,
            cwd=ROOT)
        # Version 0.3 had room for a script of about this size.
        self.set_variables(
            install_command=base64.b64encode(random.Random(1).randbytes(4400)).decode())
        self.tofu("apply", "-auto-approve")
        before, outputs = self.resources(), self.tofu("output")
        keyring = self.aws("ssm", "get_parameter", Name="/scrimplb/scrimplb/keyring",
                           WithDecryption=True)["Parameter"]["Value"]
        backup = {"Bucket": before["aws_s3_bucket.cluster"]["id"],
                  "Key": "balancer/certificates.tar.gz"}
        self.aws("s3", "put_object", Body="certificates", **backup)
        for path in [*MODULE.glob("*.tf"), *MODULE.glob("boot/*")]:
            shutil.copy(path, self.module / path.relative_to(MODULE))
        self.tofu("apply", "-auto-approve")
        after = self.resources()
        self.assertEqual({each for each in replaced(before, after) if "ingress_rule" not in each},
                         {balancer, "aws_autoscaling_group.backends"})
        self.assertEqual(self.aws("s3", "get_object", **backup)["Body"], "certificates")
        self.assertEqual(self.tofu("output"), outputs)
        self.assertIn(self.check_keyring(after), keyring)
        self.check_network(after)

    def test_the_working_group_outlasts_several_failed_deployments(self) -> None:
        def launch(member: Member) -> None:
            member.group.hooks = {PENDING: member.group.hooks[PENDING] | {"HeartbeatTimeout": "2"}}
            member.enter(IN_SERVICE if works else PENDING)

        scaling = self.enterContext(Scaling(launch))
        self.environment["AWS_ENDPOINT_URL_AUTO_SCALING"] = self.enterContext(
            Gateway(self, scaling)).url
        working = []
        for version, works in (("1", True), ("2", False), ("2", False), ("3", False), ("1", True)):
            self.limit_deployments(300 if works else 5)
            self.set_variables(app_version=version)
            done = self.try_tofu("apply", "-auto-approve")
            self.assertEqual(done.returncode == 0, works, done.stderr)
            for member in working:
                self.assertEqual(member.state, GONE if works else IN_SERVICE, version)
            working = [each for each in scaling.members("backend") if each.state == IN_SERVICE]
            live = self.aws("ssm", "get_parameter", Name="/scrimplb/scrimplb/live-group")
            self.assertEqual([each.group.name for each in working],
                             [live["Parameter"]["Value"]] * 2)
        self.assertEqual(len(scaling.groups), 2)

    def check_keyring(self, resources: dict[str, Any]) -> str:
        parameter = self.aws("ssm", "get_parameter", Name="/scrimplb/scrimplb/keyring",
                             WithDecryption=True)["Parameter"]
        self.assertEqual(parameter["Type"], "SecureString")
        key: str = json.loads(parameter["Value"])[0]
        self.assertEqual(len(base64.b64decode(key)), 32)
        self.assertNotIn(key, (self.module / "terraform.tfstate").read_text())
        for role in ("balancer", "backend"):
            script = decode_user_data(resources[f"aws_launch_template.{role}"]["user_data"])
            settings = base64.b64decode(script.split("echo '")[1].split("'")[0]).decode()
            self.assertIn("keyring_parameter=", settings)
            self.assertNotIn(key, script + settings)
        return key

    def check_network(self, resources: dict[str, Any]) -> None:
        balancer = resources["aws_launch_template.balancer"]
        interface = resources["aws_network_interface.balancer"]
        self.assertEqual(balancer["instance_type"], "t4g.nano")
        self.assertEqual(balancer["metadata_options"][0]["http_tokens"], "required")
        self.assertEqual(balancer["network_interfaces"][0]["network_interface_id"], interface["id"])
        self.assertFalse(resources["aws_autoscaling_group.balancer"]["vpc_zone_identifier"])
        self.assertFalse(interface["source_dest_check"])
        address, = self.aws("ec2", "describe_addresses")["Addresses"]
        self.assertEqual(address["NetworkInterfaceId"], interface["id"])
        table, = self.aws("ec2", "describe_route_tables", Filters=[{
            "Name": "association.subnet-id",
            "Values": [resources["aws_subnet.private"]["id"]]}])["RouteTables"]
        self.assertEqual([route.get("NetworkInterfaceId") for route in table["Routes"]
                          if route.get("DestinationCidrBlock") == "0.0.0.0/0"], [interface["id"]])
        self.assertFalse(resources["aws_subnet.private"]["map_public_ip_on_launch"])

    def check_firewall(self, resources: dict[str, Any]) -> None:
        groups = {resources[f'aws_security_group.node["{role}"]']["id"]: role
                  for role in ("balancer", "backend")}
        self.assertEqual(
            {(groups[rule["security_group_id"]], rule["cidr_ipv4"], rule["from_port"])
             for address, rule in resources.items()
             if "ingress_rule" in address and rule["cidr_ipv4"]},
            {("balancer", "0.0.0.0/0", 80), ("balancer", "0.0.0.0/0", 443),
             ("balancer", resources["aws_subnet.private"]["cidr_block"], None)})

    def check_backends(self, resources: dict[str, Any]) -> None:
        group, = self.aws("autoscaling", "describe_auto_scaling_groups", AutoScalingGroupNames=[
            resources["aws_autoscaling_group.backends"]["name"]])["AutoScalingGroups"]
        self.assertEqual(len(group["Instances"]), 2)
        self.assertEqual(group["VPCZoneIdentifier"], resources["aws_subnet.private"]["id"])
        self.assertEqual(group["MixedInstancesPolicy"]["InstancesDistribution"]
                         ["OnDemandPercentageAboveBaseCapacity"], 0)
        self.assertEqual(resources["aws_launch_template.backend"]["metadata_options"][0]
                         ["http_tokens"], "required")

    def check_roles(self, resources: dict[str, Any]) -> None:
        bucket = resources["aws_s3_bucket.cluster"]
        block = self.aws("s3", "get_public_access_block", Bucket=bucket["id"])
        self.assertEqual(list(block["PublicAccessBlockConfiguration"].values()), [True] * 4)

        def allowed(role: str, resource: str) -> set[str]:
            policy = json.loads(resources[f'aws_iam_role_policy.node["{role}"]']["policy"])
            name = resources[f'aws_iam_role.node["{role}"]']["name"]
            return {action for statement in policy["Statement"] for action in statement["Action"]
                    if is_allowed(self, name, action, resource)}

        backup = f"{bucket['arn']}/balancer/certificates.tar.gz"
        self.assertEqual(allowed("balancer", backup), {"s3:GetObject", "s3:PutObject"})
        self.assertEqual(allowed("backend", backup), set())
        self.assertEqual(allowed("backend", f"{bucket['arn']}/scrimplb"), {"s3:GetObject"})
        group = resources["aws_autoscaling_group.backends"]["arn"]
        self.assertEqual(allowed("backend", group), {
            "autoscaling:SetInstanceHealth", "autoscaling:CompleteLifecycleAction",
            "autoscaling:RecordLifecycleActionHeartbeat"})
        self.assertEqual(allowed("balancer", group), set())
        for other in (group.replace("-backends.", "-backends-backends."),
                      resources["aws_autoscaling_group.balancer"]["arn"],
                      f"{bucket['arn']}/balancer/release-url"):
            self.assertEqual(allowed("backend", other), set())
        for role in ("balancer", "backend"):
            self.assertEqual(allowed(role, resources["aws_ssm_parameter.keyring"]["arn"]),
                             {"ssm:GetParameter"})
            self.assertEqual(allowed(role, f"arn:aws:ssm:{REGION}:123456789012:parameter/other"),
                             set())


if __name__ == "__main__":
    unittest.main()
