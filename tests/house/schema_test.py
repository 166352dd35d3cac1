"""The schema that editors check configurations by: valid as a schema, and of one mind with the program
about files that are good and files that are not. The test `reference` checks that it is not stale."""

import copy
import json
import pathlib
import subprocess
import sys
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
SCHEMA = ROOT / "packaging" / "scrimplb.schema.json"
sys.path.append("/usr/lib/python3/dist-packages")  # Debian's modules, for a Python that is not Debian's.

import jsonschema  # noqa: E402

POLICIES = "*-policy.json"
"""Of AWS, beside the examples that need them."""

BACKEND = {"provider": "manual", "provider-config": {"ip": "10.0.0.5"},
           "backend-config": {"applications": [
               {"name": "shop", "listen-port": "443", "application-port": 8080, "protocol": "http",
                "domains": ["shop.example"], "health-check": {"type": "http", "status": [200, "301-302"]}}]}}
BALANCER = {"lb": True, "providers": [{"provider": "S3", "provider-config": {"bucket": "b", "region": "r"}}],
            "resolver": "ec2", "gossip-config": {"probe-interval": "1m30s", "gossip-nodes": 4},
            "load-balancer-config": {"generator": "Nginx", "supported-listen-ports": ["443", "8000-8999"],
                                     "applications": {"admin": {"www": None, "allow": ["10.0.0.0/8"]}}}}


def tracked_files():
    """Every configuration that lies in the repository."""
    listed = subprocess.run(
        ["git", "ls-files", "examples/*.json", "packaging/scrimp.json", "src/app/testdata/*.json"],
        cwd=ROOT, capture_output=True, text=True, check=True).stdout.split()
    return [ROOT / name for name in listed if not pathlib.PurePath(name).match(POLICIES)]


def changed(config, path, value):
    """With another value there; `path` has keys and numbers of entries, the last may be new."""
    made = copy.deepcopy(config)
    inner = made
    for step in path[:-1]:
        inner = inner[step]
    inner[path[-1]] = value
    return made


class TheSchema(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.schema = json.loads(SCHEMA.read_text(encoding="utf-8"))
        cls.validator = jsonschema.Draft7Validator(cls.schema)

    def faults(self, config):
        return [f"{list(error.absolute_path)}: {error.message}"
                for error in self.validator.iter_errors(config)]

    def test_is_a_schema(self):
        jsonschema.Draft7Validator.check_schema(self.schema)

    def test_accepts_every_configuration_of_the_repository(self):
        files = tracked_files()
        self.assertGreater(len(files), 20)
        for file in files:
            with self.subTest(file.relative_to(ROOT)):
                self.assertEqual(self.faults(json.loads(file.read_text(encoding="utf-8"))), [])

    def test_accepts_what_else_is_good(self):
        application = BACKEND["backend-config"]["applications"][0]
        for good in (BACKEND, BALANCER, application, [application], {"applications": [application]},
                     {**BACKEND, "$schema": "x"}, {**application, "$schema": "x"}):
            with self.subTest(good):
                self.assertEqual(self.faults(good), [])

    def test_accepts_values_as_people_type_them(self):
        application = ["backend-config", "applications", 0]
        for config, path, value in (
                (BACKEND, ["lb"], "No"), (BACKEND, ["port"], " 9999"), (BACKEND, ["log-level"], "Info "),
                (BACKEND, ["gossip-config"], {"probe-interval": "30 Seconds", "gossip-nodes": "4"}),
                (BACKEND, ["gossip-config"], {"probe-interval": "1m 30s", "allowed-cidrs": "10.0.0.0/8"}),
                (BACKEND, [*application, "domains"], "shop.example"),
                (BACKEND, [*application, "balance"], "Least_Conn"),
                (BACKEND, [*application, "body-limit"], "10 MiB"),
                (BACKEND, [*application, "compression"], "off"), (BACKEND, [*application, "weight"], "50"),
                (BALANCER, ["lb"], "yes"), (BALANCER, ["load-balancer-config", "tls-profile"], "Modern"),
                (BALANCER, ["load-balancer-config", "unavailable-share-max"], "40 %"),
                (BALANCER, ["load-balancer-config", "reload-command"], "systemctl reload nginx"),
                (BALANCER, ["load-balancer-config", "admission"], {"ports": 443, "nodes": "b*"}),
                (BALANCER, ["load-balancer-config", "supported-listen-ports"], "443, 8000 - 8999")):
            with self.subTest(f"{path}: {value}"):
                self.assertEqual(self.faults(changed(config, path, value)), [])

    def test_refuses_what_is_not(self):
        application = ["backend-config", "applications", 0]
        for config, path, value in (
                (BACKEND, ["prot"], 9999), (BACKEND, ["port"], 70000), (BACKEND, ["lb"], "maybe"),
                (BACKEND, ["log-level"], "loud"), (BACKEND, ["provider"], "manul"),
                (BACKEND, ["provider-config", "bucket"], "b"), (BACKEND, ["provider-config"], {}),
                (BACKEND, ["gossip-config"], {"probe-interval": "5x"}),
                (BACKEND, ["gossip-config"], {"gossip-nodes": 17}),
                (BACKEND, [*application, "protocol"], "gopher"), (BACKEND, [*application, "weight"], 0),
                (BACKEND, [*application, "domains"], 5),
                (BACKEND, [*application, "health-check"], {"type": "ping"}),
                (BALANCER, ["providers", 0, "provider-config"], {"bucket": "b"}),
                (BALANCER, ["load-balancer-config", "applications", "admin", "weight"], 5),
                (BALANCER, ["load-balancer-config", "tls-profile"], "old")):
            with self.subTest(f"{path}: {value}"):
                self.assertTrue(self.faults(changed(config, path, value)))


if __name__ == "__main__":
    unittest.main()
