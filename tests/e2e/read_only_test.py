"""Every read-only command and GET route, on a node with every site option and every setting.

The node must survive, and no redacted output may contain a secret. The commands come from the
program's help, the routes from the node's index, the options from the manual's generated reference,
and the settings from the JSON schema. A new one is therefore tested without a change here.
"""

import concurrent.futures
import gzip
import hashlib
import itertools
import json
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import unittest
import urllib.parse
from base64 import urlsafe_b64encode

from harness import socket_client
from harness.case import WEB
from harness.every_setting import GOSSIP_KEY, SECRET, Settings, choices
from harness.fleet import ENGINE, FAILED, OFFICE, PATIENCE, WELL
from harness.node import SCRIMPLB
from harness.pages import page_of
from harness.process import ROOT, run, try_run
from harness.size import slow
from harness.wait import wait_until
from planning_test import Planning
from shared_options_test import user

sys.path.append(f"{ROOT}/packaging/pages")
from commands import read_commands  # noqa: E402

CHANGING = {
    "setup", "invite", "close-port", "unban", "deploy", "drain", "undrain", "maintenance", "purge",
    "failback", "config unpin", "release", "challenge", "join", "leave", "force-leave", "revoke",
    "reload", "seed push", "keygen", "keyring install", "keyring use", "keyring remove",
    "token keygen", "token new", "activation"}
"""Every other command is run. One with --dry-run is run with that flag."""
LISTING = {"set", "share", "ban", "weight"}
"""These commands are read-only without their optional arguments."""
SKIPPED_FLAGS = {"--help", "--socket", "--config-file", "--watch", "--follow", "--fix", "--confirm",
                 "--output", "--secrets"}
"""These flags do not end, change something, or show secrets on purpose."""
UNREDACTED = re.compile(r"/v1/config/(render|diff)(?!.*redacted=true)")

PASSWORD = user("sesame")
LINK_HASH = hashlib.md5(SECRET.encode()).digest()
SECRETS = (SECRET, SECRET.lower(), PASSWORD[-22:], LINK_HASH.hex()[8:], GOSSIP_KEY,
           urlsafe_b64encode(LINK_HASH).decode()[:22])
SECRET_VALUES = {
    "--basic-auth admin": f"--basic-auth '{PASSWORD}'", "=live": f"={SECRET}-request",
    "Cache-Control=no-store": f"X-Token={SECRET}-response", "/healthz": f"/healthz?key={SECRET}",
    "authz/forward-auth": f"authz?key={SECRET}",
    "0123456789abcdef0123456789abcdef": LINK_HASH.hex()}
"""Replacements for parts of the manual's examples."""


def words_of(command, values):
    """Yields the command with its required arguments, with all of them, and with each flag."""
    name, flags = " ".join(command.path), {each.name: each for each in command.options}

    def value_of(entry):
        return entry.choices or [values.get(entry.name) or values[entry.value.split()[0]]]

    def arguments(entries):
        return [*command.path, *(value_of(each)[0] for each in entries)]

    def with_flag(words, flag):
        if not flag.value or flag.value.startswith("Needs"):
            return [[*words, flag.name]]
        return [[*words, flag.name, each] for each in value_of(flag)]

    common = [*(["--config-file", values["PATH"]] if "--config-file" in flags else []),
              *(["--output", "-"] if "--output" in flags else [])]
    required = [each for each in command.positionals if "REQUIRED" in each.left]
    if name in LISTING:
        for site in values["sites"] if required else [""]:
            yield [*command.path, *([site] if required else []), *common]
        if "--format" in flags:
            yield from with_flag(arguments(required) + common, flags["--format"])
    if "--dry-run" in flags:
        # A dry run waits for the proxy, which some of the settings leave without its helper.
        common += ["--timeout", "3s"] if "--timeout" in flags else []
        yield [*arguments(command.positionals[:max(2, len(required))]), "--dry-run", *common]
    elif name not in LISTING:
        yield arguments(required) + common
        for flag in flags.values():
            if flag.name not in SKIPPED_FLAGS:
                yield from with_flag(arguments(command.positionals) + common, flag)


def targets_of(path, description, values):
    """Yields the route with its required parameters, and with each value of each parameter."""
    parameters = [description["components"]["parameters"][each["$ref"].split("/")[-1]]
                  if "$ref" in each else each
                  for each in description["paths"][path]["get"].get("parameters", [])]
    given = {}
    for each in parameters:
        schema = each["schema"]
        usual = "true" if schema.get("type") == "boolean" else each.get("example", 1)
        given[each["name"]] = schema.get("enum") or [values.get(each["name"], usual)]
        if given[each["name"]] == [WEB]:
            given[each["name"]] += values["sites"]
    required = {each["name"]: given[each["name"]][0] for each in parameters if "required" in each}
    queries = [required, {name: each[0] for name, each in given.items()}]
    queries += [required | {name: value} for name, each in given.items() for value in each]
    yield from sorted({f"{path}?{urllib.parse.urlencode(each)}" for each in queries})


def readable(output):
    return (gzip.decompress(output) if output.startswith(b"\x1f\x8b") else output).decode("latin-1")


class ReadOnly(Planning):
    commands = []
    sites = {}
    """The file of a site for each option, by the site's domain."""

    @classmethod
    def setUpClass(cls):
        cls.commands = [
            each for each in read_commands(SCRIMPLB, whole_help="--help-all").walk()
            if not each.commands and not CHANGING & {each.path[0], " ".join(each.path)}]
        cls.files = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.files.chmod(0o755)
        for name in ("error.html", "index.html", "index.php"):
            (cls.files / name).write_text("<p>Hello")

    def setUp(self):
        super().setUp()
        self.lb = self.start_balancer(reload_interval="10ms")
        folder = pathlib.Path(self.directory, "settings")
        folder.mkdir()
        self.settings = Settings(self.lb, folder)
        self.sites.update(self.sites or self.site_for_each_option())
        self.scrimplb(self.lb, "serve", WEB, "8080", "--request-headers", f"X-A={SECRET}-former")
        self.scrimplb(self.lb, "set", WEB, "request-headers", f"X-A={SECRET}-changed")
        self.scrimplb(self.lb, "set", f"{WEB}/admin", "basic-auth", PASSWORD)
        if ENGINE == "nginx":
            self.scrimplb(self.lb, "set", WEB, "share", f"tom:{LINK_HASH.hex()}")
        self.lb.must("ban", "203.0.113.7", status=WELL if ENGINE == "nginx" else FAILED)
        self.lb.get()
        for domain, site in self.sites.items():
            self.write(f"apps-lb1/{domain}.json", site)

    def site_for_each_option(self):
        shutil.copy(self.lb.proxy.chain, self.files / "devices.pem")
        local = {"/srv/www": self.files, "/srv/wordpress": self.files, "/run/app": self.files,
                 "/etc/ssl": self.files, "192.168.1.20": OFFICE}
        examples = dict(re.findall(r"(?m)^- \*\*`([\w-]+)`\*\*.* Example: `(.*)`$",
                                   page_of("applications.md")))
        self.assertIn("share", examples)
        sites = {}
        for key, example in examples.items():
            for old, new in (SECRET_VALUES | local).items():
                example = example.replace(old, str(new))
            domain = f"{key}.scrimp.test"
            has_target = re.search("--(folder|application-socket|redirect-to)", example)
            printed = run(SCRIMPLB, "serve", f"{domain},www.{domain}" if key == "www" else domain,
                          *([] if has_target else ["8080"]), *shlex.split(example), "--print",
                          "--drop-guards", "--force", "--config-file", self.lb.node.config_path)
            sites[domain], _ = json.JSONDecoder().raw_decode(printed[printed.index("{\n"):])
        return sites

    def restart_with(self, config):
        self.lb.node.stop()
        self.lb.node.config = config
        self.lb.node.write_config()
        checked = try_run(SCRIMPLB, "validate", self.lb.node.config_path)
        self.assertNotIn(f"{self.lb.node.config_path}: ", checked.stderr)
        self.lb.start()

    def values(self):
        """Returns the values of arguments, flags and query parameters, by their name or type."""
        stored = socket_client.ask(self.lb.node, "/v1/config/history").json["generations"]
        oldest = stored[-1]["generation"] if stored else "0"
        return {
            **dict.fromkeys(("SITE", "DOMAIN", "APP", "SUBJECT", "site", "of", "domain",
                             "application"), WEB),
            **dict.fromkeys(("generation", "from", "to"), oldest),
            **dict.fromkeys(("NODE", "node"), self.lb.name),
            **dict.fromkeys(("TIME", "since"), "1h"), "NAME": "tom", "KEY": "cache", "N": "5",
            "ADDRESS": OFFICE, "CODE": "4xx", "PORT": "8080", "FINGERPRINT": "0", "HEX": "00" * 16,
            "TEXT": "ours", "PERMIT": self.settings.permit, "PATH": self.lb.node.config_path,
            "FILE": self.settings.values["keyring-file"], "sites": [WEB, *self.sites]}

    def run_command(self, words):
        done = subprocess.run([SCRIMPLB, *words], input=b"", capture_output=True, check=False,
                              timeout=PATIENCE)
        return " ".join(words), done.returncode, readable(done.stdout) + readable(done.stderr)

    def ask(self, target):
        answer = socket_client.ask(self.lb.node, target, first_line="/follow" in target)
        return target, answer.status, readable(answer.body)

    def look_at_everything(self):
        values = self.values()
        description = socket_client.ask(self.lb.node, "/v1/openapi.json").json
        paths = [each["path"] for each in socket_client.ask(self.lb.node, "/v1").json["routes"]
                 if each["method"] == "GET"]
        self.assertIn("/v1/config/redacted", paths)
        # The node runs only two of the routes that start a process at a time.
        with concurrent.futures.ThreadPoolExecutor(2) as pool:
            commands = pool.map(self.run_command, [words for each in self.commands
                                                   for words in words_of(each, values)])
            routes = pool.map(self.ask, [target for each in paths
                                         for target in targets_of(each, description, values)])
            for results, statuses in ((commands, range(4)), (routes, set(range(200, 600)) - {500})):
                for request, status, output in results:
                    self.assertTrue(self.lb.node.alive, f"the node has ended at: {request}")
                    with self.subTest(request):
                        self.assertIn(status, statuses, output)
                        if not UNREDACTED.match(request):
                            self.assertEqual([line for line in output.splitlines()
                                              if any(each in line for each in SECRETS)], [])
        self.assertEqual(self.lb.node.log_lines("a bug"), [])

    def test_with_every_option_and_setting(self):
        self.restart_with(self.settings.working())
        self.lb.wait_says(["config", "render", "--secrets"], WELL, f"{SECRET}-request",
                          f"{SECRET}-rule", *(["secure_link"] if ENGINE == "nginx" else []))
        wait_until(lambda: f"{SECRET}-request" in self.lb.proxy.text(), PATIENCE, "it is served")
        self.look_at_everything()

    def test_with_the_settings_that_exclude_those(self):
        for config in (self.settings.remaining(), self.settings.with_template()):
            self.restart_with(config)
            self.look_at_everything()

    @slow
    def test_with_every_resolver_and_dns_provider(self):
        self.sites = {}
        for resolver, dns in zip(choices("resolver"), itertools.cycle(choices("dns"))):
            self.restart_with(self.settings.working(resolver, dns))
            self.look_at_everything()


if __name__ == "__main__":
    unittest.main()
