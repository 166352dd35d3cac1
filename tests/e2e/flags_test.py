"""Every flag of every command is understood or rejected with its cause. A rejected command changes
nothing, and its message does not suggest another command to paste."""

import json
import os
import pathlib
import shlex
import subprocess
import sys
import unittest

from harness.case import WEB
from harness.fleet import FAILED, OFFICE, PATIENCE, WELL
from harness.node import SCRIMPLB
from harness.pages import command_of
from harness.process import ROOT, try_run
from one_machine_test import OTHER, USAGE, OneMachine

sys.path.append(f"{ROOT}/packaging/pages")
from commands import read_commands  # noqa: E402

JUNK = "?junk\x01"
ARGUMENTS = {"serve": f"{OTHER} 8080", "set": f"{WEB} hsts off", "unset": f"{WEB} hsts",
             "deploy": f"{WEB} -- true", "weight": f"{WEB} 50", "close-port": "8080",
             "containers": "balancer", "join": "127.0.0.9", "challenge add": "token token.key",
             "challenge certbot": "add", "seed push": "127.0.0.9", "drain": WEB, "undrain": WEB,
             "logs": WEB, "status": WEB, "token new": "--key key --node n"}
"""Other required arguments receive the site's domain."""
ANY_TEXT = {"--reason", "--label", "--node", "--confirm", "--output", "--file", "--socket",
            "--config-file"}
"""These accept any note, name or path."""
OWN_PARSERS = {"check-nginx", "check-haproxy", "check-caddy", "activation"}
"""Only the node runs these commands."""
LISTS = {"--seeds", "--key", "--add", "--remove", "--confirm", "--domains", "--ports", "--cidrs"}


class Flags(OneMachine):
    def setUp(self) -> None:
        super().setUp()
        self.lb = self.start()
        self.port = self.run_application(self.lb).port
        self.type(self.lb, "serve", WEB, str(self.port))

    def files(self) -> dict[str, bytes]:
        paths = [*pathlib.Path(self.directory, "apps-lb1").glob("*.json"),
                 pathlib.Path(self.lb.node.config_path)]
        return {path.name: path.read_bytes() for path in paths}

    def paste(self, command: str) -> str:
        search_path = f"{os.path.dirname(SCRIMPLB)}:{os.environ['PATH']}"
        done = subprocess.run(
            ["nsenter", f"--net=/proc/{self.lb.node.pid}/ns/net", "bash", "-c", command],
            env={**os.environ, "PATH": search_path}, text=True, check=False,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=2 * PATIENCE)
        self.assertEqual(done.returncode, WELL, f"{command}\n{done.stdout}")
        return done.stdout

    def assert_rejected(self, command, flags, *causes):
        name = " ".join(command.path)
        required = [WEB] * sum("REQUIRED" in each.value for each in command.positionals)
        arguments = shlex.split(ARGUMENTS[name]) if name in ARGUMENTS else required
        names = {each.name for each in command.options}
        common = ["--print"] * (command.path[0] == "setup" and "--print" not in flags[0])
        if "--config-file" in names and "--config-file" not in flags:
            common += ["--config-file", self.lb.node.config_path]
        if flags[0] in arguments:
            at = arguments.index(flags[0])
            del arguments[at:at + 2]
        end = arguments.index("--") if "--" in arguments else len(arguments)
        words = [*command.path, *common, *arguments[:end], *flags, *arguments[end:]]
        with self.subTest(shlex.join(words)):
            done = try_run(SCRIMPLB, *words, cwd=self.directory, stderr=subprocess.STDOUT)
            self.assertIn(done.returncode, (FAILED, USAGE), done.stdout)
            self.assertTrue(any(each in done.stdout for each in causes), done.stdout)

    def test_every_flag_rejects_an_unexpected_value_and_a_contradiction(self):
        before, count = self.files(), 0
        for command in read_commands(SCRIMPLB, whole_help="--help-all").walk():
            if command.commands or command.path[0] in OWN_PARSERS:
                continue
            for option in command.options:
                flag = option.name
                key = flag.removeprefix("--").removeprefix("no-")
                count += 1
                if not option.value or option.value.startswith(("Excludes:", "Needs:")):
                    self.assert_rejected(command, [f"{flag}=junk"], f"{flag} is a switch")
                    self.assert_rejected(command, [flag, f"{flag}=false"], "given twice")
                    continue
                self.assert_rejected(command, [flag, "--help"], f"{flag} needs a value")
                # setup reads its values only where it is installed, so setup_test.py tries them.
                if flag not in ANY_TEXT and command.path[0] != "setup":
                    self.assert_rejected(command, [flag, JUNK], "junk", key)
                if flag not in LISTS:
                    # For a site's list, either the values are invalid, or both apply.
                    self.assert_rejected(command, [flag, JUNK, flag, JUNK + "2"], key)
        self.assertGreater(count, 300)
        self.assertEqual(self.files(), before)

    def test_a_switch_takes_its_value_even_if_the_help_hides_it(self):
        for key in ("hsts", "compression", "cache"):
            for flag, value in ((f"--{key}=off", False), (f"--no-{key}=0", True)):
                printed = self.type(self.lb, "serve", OTHER, str(self.port), flag, "--print")
                self.assertIn(f'"{key}": {json.dumps(value)}', printed, flag)

    def test_a_repeated_flag_of_a_list_adds_its_value(self):
        self.type(self.lb, "serve", WEB, str(self.port), "--allow", OFFICE, "--allow", "192.0.2.1")
        self.assertRegex(self.type(self.lb, "set", WEB), f"allow +{OFFICE}/32 192.0.2.1/32")

    def test_words_of_other_tools_lead_to_help_and_not_to_a_command(self):
        before, site = self.files(), f"{OTHER} {self.port}"
        for typed in (f"reverse-proxy --from {OTHER} --to localhost:{self.port}", site,
                      f"serve {site} --tls", f"serve {site} --password secret", "purge --all",
                      f"serve {site} --hsts 3600", f"serve {site} basic-auth ann",
                      f"serve {site} --basic-auth ann:secret", f"serve {site} \u2014allow ::1",
                      f"serve {self.port} {OTHER}", f"set {WEB} whitelist {OFFICE}",
                      f"set {WEB} basic-auth off", "set notify off"):
            message = self.type(self.lb, *typed.split(), status=USAGE)
            self.assertNotRegex(message, r"(?m)^ +(scrimplb|apt) |secret", typed)
        for targets in (["80"], ["443"], ["443", str(self.port)]):
            self.assertIn("belongs to the proxy",
                          self.type(self.lb, "serve", OTHER, *targets, status=FAILED))
        self.assertEqual(self.files(), before)

    def test_commands_of_the_troubleshooting_page(self) -> None:
        other_port = str(self.run_application(self.lb).port)
        node = f" --config-file {shlex.quote(self.lb.node.config_path)}"
        for command in (command_of("troubleshooting.md", "scrimplb set SITE port"),
                        command_of("troubleshooting.md", "scrimplb set SITE protocol")):
            self.paste(command.replace("SITE", WEB).replace("PORT", other_port) + node)
        self.assertEqual(self.lb.get().status, 200)
        self.assertIn(other_port.encode(), b"".join(self.files().values()))
        status = self.paste(command_of("troubleshooting.md", "scrimplb status --format") + node)
        severities = {each["severity"] for each in json.loads(status)["problems"]}
        self.assertLessEqual(severities, {"note"})


if __name__ == "__main__":
    unittest.main()
