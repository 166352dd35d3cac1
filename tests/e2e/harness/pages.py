"""The manual's pages: their files, and the commands that they tell people to type.

A test takes commands from here by a page and a heading, or a beginning, that stand in the call
itself: typed_test.py finds these calls, and with them the commands that no test types.
"""

import functools
import pathlib
import re

from .process import ROOT

PROGRAMS = frozenset(
    "./dev adduser apt apt-get bench/traffic.py cd certbot chgrp chmod chown cp curl docker "
    "etcdctl haproxy jq journalctl ln mkdir openssl podman rm scp scrimplb sed ssh sysctl "
    "systemctl timedatectl useradd".split())
"""Code in a sentence is a command if it begins with one of these, and something follows."""

_BLOCK = r"^ *```(\w*)\n(.*?)^ *```$"


def page_of(page):
    """A README.md is named by its path from the top. The one of an example is named by its folder,
    with a final slash. All other pages are in docs/."""
    if page.endswith("/"):
        page = f"examples/{page}README.md"
    folder = pathlib.Path(ROOT) if page.endswith("README.md") else pathlib.Path(ROOT, "docs")
    return (folder / page).read_text(encoding="utf-8")


@functools.cache
def sections_of(page):
    """{heading: text}, each up to the next heading of whatever level."""
    text = page_of(page)
    # Blocks are passed over: in them # begins a comment.
    marks = re.finditer(rf"{_BLOCK}|^#+ ([^\n]*)$", text, re.M | re.S)
    headings = [found for found in marks if found[3]]
    ends = [found.start() for found in headings[1:]] + [len(text)]
    return {found[3]: text[found.end():end] for found, end in zip(headings, ends)}


def section_of(page, heading):
    if heading not in sections_of(page):
        raise AssertionError(f"{page}: there is no section '{heading}'")
    return sections_of(page)[heading]


def files_of(text, language="json"):
    """The blocks in this language."""
    return [block for named, block in re.findall(_BLOCK, text, re.M | re.S) if named == language]


def blocks_of(page, heading):
    """Of each block that names no language its commands, without comments; of one with prompts,
    only what follows these."""
    return [_commands_in(block) for block in files_of(section_of(page, heading), "")]


def commands_of(page, heading):
    """Those of all blocks of a section."""
    return [command for block in blocks_of(page, heading) for command in block]


def all_commands_of(page, heading):
    """And those in its sentences."""
    prose = re.sub(_BLOCK, "", section_of(page, heading), flags=re.M | re.S)
    codes = re.findall(r"(?<!`)`([^`\n]+)`(?!`)", prose)
    return commands_of(page, heading) + [
        code for code in codes if code.split()[0] in PROGRAMS and " " in code]


def command_of(page, beginning):
    """The one command of a page, in a block or a sentence, that begins like this."""
    found = {command for heading in sections_of(page)
             for command in all_commands_of(page, heading) if command.startswith(beginning)}
    if len(found) != 1:
        raise AssertionError(f"{page}: '{beginning}' begins {len(found)} commands: {sorted(found)}")
    return found.pop()


def _commands_in(block):
    lines = [line.strip() for line in re.sub(r"\\\n *", "", block).splitlines()]
    lines = [line[2:] for line in lines if line.startswith("$ ")] or lines
    return [re.sub(r"\s+# .*", "", line) for line in lines if line and not line.startswith("#")]
