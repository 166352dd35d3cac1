"""Every command that README and the pages in docs tell people to type is typed by a test, or stands
with the reason in the table of tests/README.md. Those of ./dev are tried by manual_test.py.

    python3 tests/e2e/typed_test.py      lists them, each with the tests that type it
"""

import ast
import pathlib
import re
import unittest

from harness import pages
from harness.process import ROOT

TESTS = pathlib.Path(ROOT, "tests", "e2e")
PAGES = ["README.md", "deploy/aws/README.md", "packaging/README.md",
         "cloud-init/", "containers/", "two-machines/",
         *sorted(path.name for path in pathlib.Path(ROOT, "docs").glob("*.md"))]
TAKING = ("blocks_of", "command_of", "commands_of")


def taken_in(path):
    """The commands that a test takes from pages: all that calls of these functions return."""
    text = path.read_text(encoding="utf-8")
    if "harness.pages import" not in text and "from .pages import" not in text:
        return
    for node in ast.walk(ast.parse(text)):
        if isinstance(node, ast.Call) and getattr(node.func, "id", "") in TAKING:
            taken = getattr(pages, node.func.id)(*(word.value for word in node.args))
            blocks = taken if node.func.id == "blocks_of" else [taken]
            for block in blocks:
                yield from [block] if isinstance(block, str) else block


def names(command, typed):
    """Whether it is what is typed, or its beginning, as when a sentence only names a command. A
    word in capitals stands for any."""
    words = command.split()
    return any(len(words) <= len(part.split()) and
               all(word == other or re.fullmatch(r"[A-Z]+", word) for word, other in
                   zip(words, part.split()))
               for part in (typed, *typed.split(";")))


def typed():
    """{command: names of the tests}"""
    found = {}
    for path in sorted(TESTS.rglob("*.py")):
        for command in taken_in(path):
            found.setdefault(command, set()).add(path.stem)
    return found


def told():
    """{command: the pages that have it}"""
    found = {}
    for page in PAGES:
        for heading in pages.sections_of(page):
            for command in pages.all_commands_of(page, heading):
                if not command.startswith("./dev "):
                    found.setdefault(command, set()).add(page)
    return found


def excused():
    """Those of the table."""
    text = pathlib.Path(ROOT, "tests", "README.md").read_text(encoding="utf-8")
    table = text.partition("\n## Commands that no test types\n")[2].partition("\n## ")[0]
    return {command for cell in re.findall(r"^\| (`.*?) \| ", table, re.M)
            for command in re.findall(r"`([^`]+)`", cell)}


class Typed(unittest.TestCase):
    def test_every_command_is_typed_or_excused(self):
        commands, by_tests, by_table = told(), typed(), excused()
        left = {command: where for command, where in commands.items() if command not in by_table and
                not any(names(command, other) for other in by_tests)}
        self.assertEqual(left, {}, "neither a test types these, nor does the table name them")
        self.assertEqual(by_table - commands.keys(), set(), "no page has these any more")
        self.assertEqual(by_table & by_tests.keys(), set(), "tests type these")
        print(f"\n{len(commands)} commands in {len(PAGES)} pages, {len(by_table)} not typed")

    def test_one_that_nobody_types_is_found(self):
        self.assertFalse(any(names("scrimplb status --colour", other) for other in typed()))
        self.assertTrue(names("scrimplb explain APP", "scrimplb explain shop"))


if __name__ == "__main__":
    for each, tests in ((each, [name for other, names_ in typed().items() if names(each, other)
                                for name in names_]) for each in told()):
        print(f"{each}\n    {', '.join(sorted(set(tests))) or 'nobody'}")
