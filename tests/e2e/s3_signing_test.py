"""Seeds in S3: signatures, and where the keys for them come from. The helper speaks to a small
server that verifies."""

import configparser
import json
import os
import shutil
import tempfile
import unittest

from harness.metadata_server import Imds, MetadataServer
from harness.network import Addresses, has_ipv6
from harness.s3_case import ENVIRONMENT, SECRET, TOKEN, S3Case
from harness.s3_server import S3Server


class Signatures(S3Case):
    """The store verifies each, whatever the key and the endpoint."""

    def push_and_find(self, store, **settings):
        """By both ways to share a store, with lists of several pages: their queries have keys."""
        store.page = 1
        config = {"bucket": "seeds", "region": "here", "endpoint": store.url, **settings}
        for port, mode in enumerate(("conditional", "prefix", "prefix"), 1):
            self.publish({**config, "mode": mode}, port)
        self.assertEqual(sorted(self.seeds(config)), [f"10.0.0.5:{port}" for port in (1, 2, 3)])

    def test_a_key_may_have_any_letters(self):
        for key in ("a+b", "a b", "100%", "%2B", "~a_b-c.d", "ü/ß", "../a/./b", "a//b", "=a&b?c#d",
                    "!*'();:@$,[]\"<>\\^`{|}"):
            with self.subTest(key), S3Server(Addresses().take()) as store:
                self.push_and_find(store, key=key)
                self.assertEqual({name.partition(".d/10.0.0.5-")[0] for name in store.objects},
                                 {key})

    def test_a_store_may_be_at_a_name(self):
        with S3Server("127.0.0.1") as store:
            self.push_and_find(store, endpoint=f"http://localhost:{store.port}")

    @unittest.skipUnless(has_ipv6(), "there is no IPv6 loopback")
    def test_a_store_may_be_at_an_ipv6_address(self):
        with S3Server("::1") as store:
            self.push_and_find(store)


class Credentials(S3Case):
    """The server sees in the signature which key was used."""

    def setUp(self):
        addresses = Addresses()
        self.store = self.enterContext(S3Server(addresses.take()))
        self.address = addresses.take()
        self.directory = tempfile.mkdtemp(prefix="scrimp-")
        self.addCleanup(shutil.rmtree, self.directory)
        self.config = {"bucket": "seeds", "region": "here", "endpoint": self.store.url}

    def signed_by(self, environment, **settings):
        self.store.requests.clear()
        self.seeds({**self.config, **settings}, environment=environment)
        return self.store.requests[0].headers["Authorization"].split("Credential=")[1].split("/")[0]

    def write(self, name, text):
        path = os.path.join(self.directory, name)
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)
        return path

    def test_a_profile_of_the_shared_file(self):
        path = self.write("credentials", "[default]\naws_access_key_id=first\n"
                          f"aws_secret_access_key={SECRET}\n[other]\naws_access_key_id=second\n"
                          f"aws_secret_access_key={SECRET}\naws_session_token={TOKEN}\n")
        variables = {"AWS_SHARED_CREDENTIALS_FILE": path}
        self.assertEqual(self.signed_by(variables), "first")
        self.assertNotIn("x-amz-security-token", self.store.requests[0].headers)
        self.assertEqual(self.signed_by(variables | {"AWS_PROFILE": "other"}), "second")
        self.assertEqual(self.store.requests[0].headers["x-amz-security-token"], TOKEN)
        self.assertEqual(self.signed_by(variables | ENVIRONMENT), "AKIATESTKEY")
        configured = {"credentials-file": path, "profile": "other"}
        self.assertEqual(self.signed_by(ENVIRONMENT, **configured), "second")

    def test_the_shared_file_means_what_pythons_configparser_reads(self):
        """AWS's command line reads it by that module."""
        keys = f"aws_access_key_id = mine\naws_secret_access_key = {SECRET}\n"
        for text in (f"[default] # of the balancer\n{keys}",
                     f"[default]; mine\n{keys}",
                     f"; [other]\n# [other]\n[default]\n\n{keys}",
                     "[default]\n" + keys.replace("aws_", "AWS_"),
                     "[default]\n" + keys.replace(" = ", ": "),
                     "[default]\n" + keys.replace(" = ", "\t:"),
                     "[default]\n" + "".join(f"   {line}\n" for line in keys.splitlines()),
                     f"[default]\ns3 =\n  aws_access_key_id = nested\n{keys}",
                     f"[default]\n{keys}s3 =\n\n  aws_access_key_id = nested\n",
                     f"[other]\naws_access_key_id = other\n  [default]\n[default]\n{keys}"):
            with self.subTest(text):
                parser = configparser.RawConfigParser(default_section=None)
                parser.read_string(text)
                self.assertEqual(parser["default"]["aws_access_key_id"], "mine")
                variables = {"AWS_SHARED_CREDENTIALS_FILE": self.write("credentials", text)}
                self.assertEqual(self.signed_by(variables), "mine")

    def test_other_files_that_can_mean_one_thing(self):
        keys = f"aws_access_key_id = mine\naws_secret_access_key = {SECRET}\n"
        for text in (f"[profile default]\n{keys}",
                     "[default]\n" + keys.replace(" = ", " = \u201c").replace("\n", "\u201d\n")):
            with self.subTest(text):
                variables = {"AWS_SHARED_CREDENTIALS_FILE": self.write("credentials", text)}
                self.assertEqual(self.signed_by(variables), "mine")

    def test_variables_with_the_quotes_of_a_file(self):
        """Docker's --env-file leaves them."""
        quoted = {name: f'"{value}"\r' for name, value in ENVIRONMENT.items()}
        self.assertEqual(self.signed_by(quoted), "AKIATESTKEY")

    def test_a_container_service(self):
        service = self.enterContext(MetadataServer(self.address))
        service.pages["/v1/role"] = json.dumps(
            {"AccessKeyId": "container", "SecretAccessKey": SECRET, "Token": TOKEN})
        variables = {"AWS_CONTAINER_CREDENTIALS_FULL_URI": service.url + "/v1/role",
                     "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": self.write("token", "told\n")}
        self.assertEqual(self.signed_by(variables), "container")
        self.assertEqual(service.requests[0].headers["Authorization"], "told")

    def test_an_instance_role(self):
        roles = "/latest/meta-data/iam/security-credentials/"
        imds = self.enterContext(Imds(self.address))
        imds.pages[roles] = "balancer"
        imds.pages[roles + "balancer"] = json.dumps(
            {"Code": "Success", "AccessKeyId": "instance", "SecretAccessKey": SECRET,
             "Token": TOKEN})
        variables = {"AWS_EC2_METADATA_SERVICE_ENDPOINT": imds.url}
        self.assertEqual(self.signed_by(variables), "instance")
        del imds.pages[roles]
        self.refused("fetch", self.config, "no credentials; environment: AWS_ACCESS_KEY_ID is not "
                     "set", "instance role:", "answered 404 when asked for a role; attach one",
                     environment=variables)
        imds.stop()
        self.refused("fetch", self.config, "instance role: no connection to",
                     environment=variables)


if __name__ == "__main__":
    unittest.main()
