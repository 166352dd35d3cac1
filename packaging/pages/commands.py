"""What the program says of itself, as a tree: `--help` of every command, read back. Man page and
completions come from it, so they know what the program knows."""

import dataclasses
import re
import subprocess

SECTIONS = ("Positionals", "Options", "Subcommands")
LEFT_WIDTH = 15


@dataclasses.dataclass
class Entry:
    """An option, a positional or a subcommand with its line of help."""
    left: str
    text: str
    is_grouped: bool = False

    @property
    def names(self):
        """-h and --help of `-h,--help`."""
        return self.left.split()[0].split(",")

    @property
    def name(self):
        return self.names[-1]

    @property
    def value(self):
        """What follows an option, `FORMAT` of `--format FORMAT:{text,json}=text`; "" of a flag."""
        if self.left.startswith("-") and "=" in self.left.split()[0]:
            return ""
        return " ".join(self.left.split()[1:])

    @property
    def choices(self):
        found = re.search(r"\{([^}]*)\}", self.value)
        return found.group(1).split(",") if found else []

    @property
    def wants_file(self):
        return re.match(r"(PATH|FILE|CANDIDATE|TARGET)\b", self.value) is not None


@dataclasses.dataclass
class Command:
    path: tuple
    summary: str
    usage: str
    positionals: list
    options: list
    commands: list
    footer: str

    def walk(self):
        yield self
        for command in self.commands:
            yield from command.walk()


def read_entries(lines):
    """The lines of a section: `  left  text`, a long left with its text below."""
    entries = []
    for line in lines:
        begun = re.match(r"  (\S.*?)(?: {2,}(\S.*))?$", line)
        if begun:
            entries.append(Entry(begun.group(1), begun.group(2) or ""))
        elif entries:
            entries[-1].text = f"{entries[-1].text} {line.strip()}".strip()
    for entry in entries:
        # A left side that fills its column is followed by only one space.
        if not entry.text and entry.left[LEFT_WIDTH:].startswith(" "):
            entry.left, entry.text = entry.left[:LEFT_WIDTH], entry.left[LEFT_WIDTH + 1:]
    return entries


def parse(path, said):
    """The help of a command as CLI11 lays it out: summary, usage, sections, footer. The program
    itself has its commands in several sections."""
    head, _, rest = said.partition("\nUsage: ")
    usage, _, rest = rest.partition("\n")
    sections, footer = {}, []
    for block in re.split(r"\n\n+", rest.strip("\n")):
        lines = block.split("\n")
        title = lines[0].rstrip(":")
        if not footer and title in SECTIONS:
            sections[title] = read_entries(lines[1:])
        elif not footer and lines[0].endswith(" options:"):
            sections["Options"].extend(dataclasses.replace(entry, is_grouped=True)
                                       for entry in read_entries(lines[1:]))
        elif not footer and not path and lines[0].endswith(":") and title != "Examples":
            sections.setdefault("Subcommands", []).extend(read_entries(lines[1:]))
        else:
            footer.append(block)
    positionals, options, commands = (sections.get(title, []) for title in SECTIONS)
    # What is accepted only to be refused leaves an empty pair in the usage.
    return Command(path, head.strip(), usage.removesuffix(" []"), positionals, options, commands,
                   "\n\n".join(footer).strip("\n"))


def parse_plain(path, said):
    """The help of a command that reads its own words: usage, a paragraph, options, example."""
    first, _, rest = said.partition("\n\n")
    text, options, footer = rest.split("\n\n", 2)
    usage = first.removeprefix("usage: ")
    return Command(path, text.strip(), usage, [], read_entries(options.split("\n")), [],
                   footer.strip("\n"))


def read_commands(program, path=(), summary="", whole_help="--help"):
    done = subprocess.run([program, *path, "--help" if path else whole_help], capture_output=True,
                          text=True, check=True)
    if done.stdout.startswith("usage: "):
        command = parse_plain(path, done.stdout)
        command.summary = f"{summary}. {command.summary}"
        return command
    command = parse(path, done.stdout)
    command.commands = [read_commands(program, (*path, entry.name), entry.text)
                        for entry in command.commands]
    return command
