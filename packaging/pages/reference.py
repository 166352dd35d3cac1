"""Writes the list of commands in docs/commands.md from the program's help."""

import argparse
import pathlib
import re
import sys

from commands import Command, read_commands  # type: ignore

PAGE = pathlib.Path(__file__).resolve().parents[2] / "docs" / "commands.md"
MARKER = "<!-- ./dev reference generates the commands from here. -->\n"
COMMON_OPTIONS = {"--help", "--socket", "--config-file", "--format", "--watch"}
"""The page describes these options once, above the list."""
WRITING_OPTIONS = {"--dry-run", "--print", "--timeout"}
"""The page also describes these once, but only for commands that have all of them."""
INTERNAL_COMMANDS = {"wire", "check-nginx", "check-haproxy", "check-caddy", "activation"}
"""The page only names these commands. The man page describes them."""


def own_flags(command: Command) -> list[str]:
    """Returns the flags except the common ones and those of a site."""
    names = [option.name for option in command.options if not option.is_grouped]
    writes_files = WRITING_OPTIONS <= set(names)
    described = COMMON_OPTIONS | WRITING_OPTIONS if writes_files else COMMON_OPTIONS
    return [name for name in names if name not in described]


def row_of(command: Command) -> str:
    arguments: str = re.split(r"\[(?:OPTIONS|--[^]]*)\]", command.usage)[-1]
    if command.commands:
        arguments = " " + "\\|".join(inner.path[-1] for inner in command.commands)
    elif command.positionals:
        arguments = arguments.upper()
    flags = dict.fromkeys(flag for each in command.commands or [command]
                          for flag in own_flags(each))
    summary = " ".join(command.summary.split()).rstrip(".")
    listed = ", ".join(f"`{flag}`" for flag in flags)
    return f"| `{command.path[0]}{arguments}` | {summary} | {listed} |\n"


def page_for(program: str, page: str) -> str:
    before, marker, rest = page.partition(MARKER)
    if not marker:
        sys.exit(f"{PAGE} has no list of commands")
    root = read_commands(program, whole_help="--help-all")
    rows = "".join(row_of(command) for command in root.commands
                   if command.path[0] not in INTERNAL_COMMANDS)
    following = rest[rest.index("\n## "):]
    return f"{before}{marker}| Command | Purpose | Flags |\n|---|---|---|\n{rows}{following}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, allow_abbrev=False)
    parser.add_argument("program", help="the scrimplb executable")
    parser.add_argument("--check", action="store_true",
                        help="change nothing, and fail if the page is out of date")
    arguments = parser.parse_args()
    page = PAGE.read_text(encoding="utf-8")
    current = page_for(arguments.program, page)
    if current == page:
        return
    if arguments.check:
        sys.exit(f"{PAGE} is stale: run ./dev reference")
    PAGE.write_text(current, encoding="utf-8")


if __name__ == "__main__":
    main()
