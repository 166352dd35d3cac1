"""Writes the list of commands in docs/commands.md from the program's help."""

import argparse
import pathlib
import re
import sys

from commands import Command, Entry, read_commands  # type: ignore

PAGE = pathlib.Path(__file__).resolve().parents[2] / "docs" / "commands.md"
MARKER = "<!-- ./dev reference generates the commands from here. -->\n"
COMMON_OPTIONS = {"--help", "--socket", "--config-file", "--format", "--watch"}
"""The page describes these options once, above the list."""
WRITING_OPTIONS = {"--dry-run", "--print", "--timeout"}
"""The page also describes these once, but only for commands that have all of them."""
INTERNAL_COMMANDS = {"wire", "check-nginx", "check-haproxy", "check-caddy", "activation"}
"""The page only names these commands. The man page describes them."""


def option_line(option: Entry) -> str:
    value = option.value.split(" ")[0].partition(":{")[0].partition("=")[0]
    value = "" if value == "Needs:" else value
    flag = f"{option.name} {value}" if value else option.name
    return f"- `{flag}`: {option.text}"


def own_options(command: Command) -> list[str]:
    """Returns a line for each option, except the common ones and those of a site."""
    writes_files = WRITING_OPTIONS <= {option.name for option in command.options}
    described = COMMON_OPTIONS | WRITING_OPTIONS if writes_files else COMMON_OPTIONS
    return [option_line(option) for option in command.options
            if option.name not in described and not option.is_grouped]


def arguments_of(command: Command) -> str:
    """Returns what follows the options in the usage line, such as ` APP -- COMMAND...`."""
    arguments: str = re.split(r"\[(?:OPTIONS|--[^]]*)\]", command.usage)[-1]
    return arguments.upper() if command.positionals else arguments


def usage_of(command: Command) -> str:
    return " ".join(command.path) + arguments_of(command)


def split_footer(command: Command) -> tuple[str, str]:
    """Returns the description at the end of the help, and the examples that follow it."""
    text, *examples = re.split(r"^Examples?:\n", command.footer, flags=re.M)
    return " ".join(text.split()), "".join(examples)


def subcommand_lines(command: Command) -> list[str]:
    """Lists the subcommands with their options, followed by the options that they all share."""
    options = [own_options(inner) for inner in command.commands]
    shared = [line for line in options[0]
              if len(options) > 1 and all(line in each for each in options)]
    lines = []
    for inner, own in zip(command.commands, options):
        # A subcommand without a footer of its own inherits its parent's.
        details = split_footer(inner)[0] if inner.footer != command.footer else ""
        text = f"{inner.summary}. {details}" if details else inner.summary
        lines.append(f"- `{usage_of(inner)}`: {text}")
        lines += [f"  {line}" for line in own if line not in shared]
    return lines + shared


def section_of(command: Command) -> str:
    text, examples = split_footer(command)
    summary = " ".join(command.summary.split()).rstrip(".")
    lines = subcommand_lines(command) if command.commands else own_options(command)
    has_arguments = command.positionals or (arguments_of(command) and not command.commands)
    usage = f"`{usage_of(command)}`: " if has_arguments else ""
    # The task pages show the other examples in context.
    example = examples.strip().partition("\n")[0]
    paragraphs = [f"### {command.path[0]}", f"{usage}{summary}.", text,
                  "\n".join(lines), f"```sh\n{example}\n```"]
    return "\n\n".join(filter(None, paragraphs))


def page_for(program: str, page: str) -> str:
    before, marker, rest = page.partition(MARKER)
    if not marker:
        sys.exit(f"{PAGE} has no list of commands")
    root = read_commands(program, whole_help="--help-all")
    sections = "\n\n".join(section_of(command) for command in root.commands
                           if command.path[0] not in INTERNAL_COMMANDS)
    following = rest[rest.index("\n## "):]
    return f"{before}{marker}\n{sections}\n{following}"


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
