"""A wrong command line gets a hint, changes nothing and exits with 2. The commands of the hints
work when they are pasted into a shell."""

import itertools
import json
import os
import pathlib
import re
import shlex
import subprocess
import tempfile
import unittest

from harness.case import WEB
from harness.fleet import FAILED, OFFICE, PATIENCE, VISITOR, WELL
from harness.node import SCRIMPLB
from harness.pages import command_of
from harness.process import ROOT
from manual_test import TheProgram
from one_machine_test import OTHER, USAGE, OneMachine


def commands_in(hint: str) -> list[str]:
    return re.findall(r"^  (scrimplb .*)", hint, re.M)


class Followed(OneMachine):
    def setUp(self) -> None:
        super().setUp()
        self.lb = self.start()
        self.port = self.run_application(self.lb).port

    def files(self) -> dict[str, bytes]:
        paths = [*pathlib.Path(self.directory, "apps-lb1").glob("*.json"),
                 pathlib.Path(self.lb.node.config_path)]
        return {path.name: path.read_bytes() for path in paths}

    def paste(self, command: str, typed: str = "", status: int = WELL) -> str:
        search_path = f"{os.path.dirname(SCRIMPLB)}:{os.environ['PATH']}"
        done = subprocess.run(
            ["nsenter", f"--net=/proc/{self.lb.node.pid}/ns/net", "bash", "-c", command],
            env={**os.environ, "PATH": search_path}, input=typed, text=True, check=False,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=2 * PATIENCE)
        self.assertEqual(done.returncode, status, f"{command}\n{done.stdout}")
        return done.stdout

    def follow(self, guess: str, index: int = 0, typed: str = "", status: int = WELL) -> str:
        """Types the guess, pastes a command of its hint, and returns that command's output."""
        before = self.files()
        hint = self.type(self.lb, *shlex.split(guess), status=USAGE)
        self.assertEqual(self.files(), before, guess)
        self.assertGreater(len(commands_in(hint)), index, f"{guess}\n{hint}")
        return self.paste(commands_in(hint)[index], typed, status)

    def test_commands_that_add_and_remove_a_site(self) -> None:
        port = self.port
        for add, remove in (
                (f"reverse-proxy --from {WEB} --to localhost:{port}", f"delete {WEB}"),
                (f"site add {WEB} {port} --ssl --websockets", f"serve {WEB} off"),
                (f"serve {port} {WEB}", f"app remove {WEB}"),
                (f"serve {WEB}:{port}", f"REMOVE {WEB}"),
                (f"serve {WEB} {port}:80", f"unsevre {WEB}")):
            self.follow(add)
            self.assertEqual(self.lb.get().status, 200, add)
            self.follow(remove)
            self.assertEqual(self.files().keys(), {os.path.basename(self.lb.node.config_path)})
        self.assertIn("would write", self.follow(f"add {WEB} {port} --dry-run"))
        self.follow(f"serve {WEB},{OTHER} {port} --password secret", typed="secret")
        self.assertEqual([self.lb.get(each).status for each in (WEB, OTHER)], [401, 401])
        self.follow(f"redirect old.scrimp.test {WEB}")
        self.assertEqual(self.lb.get("old.scrimp.test").status // 100, 3)
        # The application runs on the balancer, so the proxy cannot listen on the same port.
        preview = self.follow(f"serve game.scrimp.test {port} --tcp --dry-run --drop-guards",
                              status=FAILED)
        self.assertIn(f"tcp://game.scrimp.test:{port}", preview)
        self.assertIn(f"TCP port {port} is already in use", preview)

    def test_commands_of_the_troubleshooting_page(self) -> None:
        self.type(self.lb, "serve", WEB, str(self.port))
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

    def test_commands_that_change_a_site(self) -> None:
        self.type(self.lb, "serve", WEB, str(self.port), "--name", "shop")
        for guess, index, status in (
                (f"disable {WEB}", 0, 503), (f"enable {WEB}", 0, 200),
                ("maintenance shop on", 0, 503), (f"set {WEB} maintenance off", 0, 200),
                (f"block {VISITOR} {WEB}", 0, 403), (f"unblock {VISITOR} {WEB}", 1, 200),
                (f"set {WEB} whitelist {OFFICE}", 0, 403), (f"set {WEB} allow off", 0, 200),
                (f"passwd {WEB} ann", 0, 401), (f"set {WEB} basic-auth off", 0, 200),
                (f"set deny {VISITOR} {WEB}", 0, 403), (f"unset {WEB} blacklist", 0, 200),
                (f"set {WEB} websocket on", 0, 200), (f"set {WEB} gzip off", 0, 200),
                (f"set {WEB} --body-limit 50m", 0, 200), (f"set {WEB} caching on", 0, 200),
                (f"""set {WEB} add_header X-Note "it's *; (a) & more" """, 0, 200)):
            self.follow(guess, index, typed="secret")
            self.assertEqual(self.lb.get().status, status, guess)
        self.assertIn("it's *; (a) & more", b"".join(self.files().values()).decode())
        self.type(self.lb, "set", f"{WEB}/admin", "basic-auth", "ann", typed="secret")
        listing = self.type(self.lb, "set", "shop")
        for line in ("body-limit +50m", "compression +false", "read-timeout +1h",
                     rf"{WEB}/admin\n +basic-auth +ann \(passwords hidden\)", " rate-limit "):
            self.assertRegex(listing, line)
        self.assertIn("scrimplb unserve " + WEB, self.type(self.lb, "rm", "shop", status=FAILED))

    def test_a_stray_word_gets_no_meaning(self) -> None:
        before = self.files()
        for stray in ("--hsts 3600", "--listen-port 8443 443", "admin", "users.txt",
                      "basic-auth ann", "10.0.0.0/8"):
            hint = self.type(self.lb, "serve", WEB, str(self.port), *stray.split(), status=USAGE)
            self.assertNotIn("  scrimplb serve", hint, stray)
        hint = self.type(self.lb, "https", WEB, str(self.port), "--allow", OFFICE, status=USAGE)
        self.assertFalse([each for each in commands_in(hint)
                          if each.startswith("scrimplb serve") and "--allow" not in each])
        self.assertIn("belongs to the proxy", self.type(
            self.lb, "serve", WEB, "443", str(self.port), status=1))
        self.assertEqual(self.files(), before)
        self.type(self.lb, "serve", WEB, str(self.port), "\u2014allow", f"\u201c{OFFICE}\u201d",
                  "\u2013timeout", "1 minute")
        self.assertEqual(self.lb.get().status, 403)

    def test_commands_that_show_something(self) -> None:
        self.type(self.lb, "serve", WEB, str(self.port))
        for guess, shown in (
                ("certs", "CERTIFICATE"), (f"renew {WEB}", "certificate"), ("ps", WEB),
                (f"certs renew --cert-name {WEB}", "certificate"), ("serve status", WEB),
                ("tunnel status", "1 of 1 site up"), (f"routes {WEB}", "gets traffic"),
                ("node ls", "lb1"), ("status --json", '"sites"'), (f"edit {WEB}", "Other options"),
                (f"app logs {WEB} --tail 5", ""), ("config show", WEB), ("-s reload", ""),
                ("rollback", ""), ("netcheck", "")):
            self.assertIn(shown, self.follow(guess), guess)


def texts_of(table: str, helpers: str) -> list[str]:
    """The first argument of each row in one of the tables, which C++ may split into parts."""
    source = pathlib.Path(ROOT, "src/plan/hints", table).read_text(encoding="utf-8")
    source = re.sub(r'"\s+"', "", source)
    return re.findall(rf'\b(?:{helpers})\(\s*"([^"]+)"', source)


@unittest.skipIf(os.geteuid() != 0, "the program runs in a root of its own")
class EveryRow(unittest.TestCase):
    """Some hints need root or another machine, so this only checks that the parser accepts them."""

    def test_the_program_accepts_the_commands_of_all_hints(self) -> None:
        guesses = []
        for row in texts_of("foreign_commands.cc", "advice|synonym"):
            choices = [each.split("|") for each in row.split()]
            for pick, arguments in itertools.product((0, -1), ([], [WEB], [WEB, "8080"])):
                guesses.append([*(each[pick] for each in choices), *arguments])
        for row in texts_of("foreign_options.cc", "renamed|fixed_to|scheme|dropped"):
            name = row.split("|")[0]
            guesses += [["serve", WEB, "8080", f"--{name}"], ["set", WEB, name, "on"],
                        ["set", WEB, name, "off"], ["setup", "balancer", f"--{name}"]]
        self.assertGreater(len(guesses), 500)
        program = TheProgram(tempfile.mkdtemp())
        outputs = program.outputs([["scrimplb", *words] for words in guesses])
        for words, output in zip(guesses, outputs):
            if len(words) == 2 and words[1] != WEB:
                self.assertNotRegex(output, rf"(?m)^  scrimplb (set|unserve|explain) {words[1]}$",
                                    "an earlier row takes the second word for a site")
        commands = sorted({command for output in outputs for command in commands_in(output)})
        self.assertGreater(len(commands), 100)
        filled = {"SITE": WEB, "KEY": "notify"}
        pasted = [[filled.get(word, word) for word in shlex.split(each)] for each in commands]
        for words in pasted:
            if words[1] == "setup":  # Otherwise it would change the machine, which takes long.
                words.append("--print")
        for command, output in zip(commands, program.outputs(pasted)):
            with self.subTest(command=command):
                self.assertNotRegex(output, "there is no '|not expected|Use this command|"
                                            "is not an? (option|setting)|is required")
