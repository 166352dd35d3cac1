"""Man pages and completions, which are made of what the program says of itself: nothing is missing in
them, and shells complete what --help lists."""

import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

from harness.node import SCRIMPLB, scrimplb
from harness.process import ROOT

# Sets what bash sets, and prints what it would offer.
COMPLETE = """
source "$1"; shift
COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1))
_scrimplb
printf '%s\\n' "${COMPREPLY[@]}"
"""


def listed(help_text, section):
    """Names in a section of --help, read without the program under test."""
    body = re.search(rf"^{section}:\n((?:  .*\n)+)", help_text, re.M)
    return {entry.split(",")[-1] for entry in re.findall(r"^  (\S+)", body.group(1), re.M)} \
        if body else set()


def commands_of(path=()):
    """Every command that --help leads to, with what it lists."""
    said = scrimplb(*path, "--help" if path else "--help-all").stdout
    if said.startswith("usage: "):
        yield path, set(), set(re.findall(r"^  (--\w+)", said, re.M))
        return
    titles = ["Subcommands"] if path else \
        set(re.findall(r"^(\S.*):$", said, re.M)) - {"Options", "Examples"}
    commands = set().union(*(listed(said, title) for title in titles))
    groups = re.findall(r"^(Options|\S.* options):$", said, re.M)
    options = set().union(*(listed(said, title) for title in groups))
    yield path, commands, options
    for name in sorted(commands):
        yield from commands_of((*path, name))


class Pages(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="scrimp-")))
        subprocess.run([sys.executable, os.path.join(ROOT, "packaging", "pages"),
                        os.path.dirname(SCRIMPLB), cls.folder], check=True)
        cls.commands = list(commands_of())

    def read(self, name):
        return (self.folder / name).read_text(encoding="utf-8")

    def complete(self, *words):
        done = subprocess.run(["bash", "-c", COMPLETE, "bash", self.folder / "scrimplb.bash", *words],
                              capture_output=True, text=True, check=True, cwd=self.folder)
        return set(done.stdout.split())

    def test_there_is_something_to_compare(self):
        paths = {path for path, _, _ in self.commands}
        self.assertTrue({(), ("status",), ("config", "rollback"), ("check-nginx",)} <= paths)

    def test_bash_offers_what_help_lists(self):
        for path, commands, options in self.commands:
            with self.subTest(path):
                self.assertEqual(self.complete("scrimplb", *path, "-"), options)
                offered = self.complete("scrimplb", *path, "")
                self.assertTrue(commands <= offered, offered)
        self.assertEqual(self.complete("scrimplb", "status", "--format", ""), {"text", "json"})
        self.assertEqual(self.complete("scrimplb", "status", "--format", "j"), {"json"})
        self.assertEqual(self.complete("scrimplb", "validate", "scrimp"),
                         {"scrimplb.1", "scrimp.json.5", "scrimplb-activate.8", "scrimplb.bash",
                          "scrimplb.fish"})
        self.assertEqual(self.complete("scrimplb", "maintenance", "on", "--reason", ""), set())

    def test_zsh_and_fish_know_every_command_and_option(self):
        zsh, fish = self.read("_scrimplb"), self.read("scrimplb.fish")
        for path, commands, options in self.commands:
            at = " ".join(path)
            offered = re.search(rf"^        '{at}'\) listed=\((.*?)\)(?:;.*)? ;;$", zsh, re.M).group(1)
            self.assertEqual(set(re.findall(r"'([\w-]+):", offered)), commands | options, at)
            lines = [line for line in fish.splitlines() if f"'{f'__scrimplb_at {at}'.strip()}'" in line]
            for name in commands:
                self.assertTrue(any(f"-a {name} -d" in line for line in lines), (at, name))
            for option in options:
                self.assertTrue(any(f"-l {option[2:]} " in line for line in lines), (at, option))

    def test_the_page_has_every_command_and_option(self):
        page = self.read("scrimplb.1").replace("\\-", "-")
        for path, _, options in self.commands:
            if path:
                heading = rf'\.SS "scrimplb {" ".join(path)}[ "]'
                section = re.split(heading, page, maxsplit=1)[1].partition("\n.S")[0]
                for option in options - {"--help"}:
                    self.assertRegex(section, rf"\\fB(-\w,)?{option}", path)

    def test_the_page_of_the_configuration_has_every_key(self):
        page = self.read("scrimp.json.5").replace("\\-", "-")
        document = pathlib.Path(ROOT, "docs", "configuration.md").read_text(encoding="utf-8")
        keys = re.findall(r"^\| `([a-z-]+)` \|", document, re.M)
        self.assertGreater(len(keys), 70)
        for key in keys:
            self.assertIn(f".TP\n\\fB{key}\\fR\n", page)

    def test_the_manual_lists_the_commands_as_the_help_does(self):
        subprocess.run([sys.executable, os.path.join(ROOT, "packaging", "pages", "reference.py"),
                        SCRIMPLB, "--check"], check=True)
        page = pathlib.Path(ROOT, "docs", "commands.md").read_text(encoding="utf-8")
        internal = re.search(r"internal commands (.*)", page)[1]
        for path, _, _ in self.commands:
            if len(path) == 1 and f"`{path[0]}`" not in internal:
                self.assertRegex(page, rf"(?m)^\| `{path[0]}\b[^`]*` \| \w")

    def test_man_has_nothing_to_say_to_them(self):
        for name in ("scrimplb.1", "scrimp.json.5", "scrimplb-activate.8"):
            done = subprocess.run(["man", "--warnings", "-E", "UTF-8", "-l", "-Tutf8", "-Z", name],
                                  cwd=self.folder, capture_output=True, text=True, check=False,
                                  env={**os.environ, "LC_ALL": "C.UTF-8", "MANWIDTH": "80"})
            self.assertEqual((done.returncode, done.stderr), (0, ""), name)


if __name__ == "__main__":
    unittest.main()
