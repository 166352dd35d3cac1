"""The man pages: of the program from its own help, of the configuration from docs/configuration.md."""

import roff

FILES = """.SH FILES
.TP
\\fI/etc/scrimplb/scrimp.json\\fR
What the node is, see \\fBscrimp.json\\fR(5).
.TP
\\fI/etc/scrimplb/keyring.json\\fR
The keys that gossip is encrypted with. All nodes of a cluster have the same.
.TP
\\fI/var/lib/scrimplb\\fR
What the node remembers over a restart.
.TP
\\fI/run/scrimplb/admin.sock\\fR
Where the node answers to the commands that ask it."""


def header(name, section, date, version):
    return f'.TH {name.upper()} {section} {date} "scrimplb {version}" "Scrimp LB"'


def name_section(name, what):
    return f".SH NAME\n{roff.escape(name)} \\- {roff.escape(what)}"


def see_also(*pages):
    return ".SH SEE ALSO\n" + ",\n".join(f"\\fB{roff.escape(name)}\\fR({section})"
                                         for name, section in pages)


def entries(listed):
    return [roff.tagged(f"\\fB{roff.escape(entry.left)}\\fR", roff.escape(entry.text))
            for entry in listed if "--help" not in entry.names]


def command_section(command, common_footer):
    """A command: usage, what it does, its options, and its own last words."""
    out = [f'.SS "{roff.escape(command.usage)}"', ".PP", roff.line(roff.escape(command.summary))]
    out += entries(command.positionals) + entries(command.options)
    if command.footer and command.footer != common_footer:
        out.append(roff.literal(command.footer))
    return "\n".join(out)


def leading(command, ancestors_footer):
    """Each command once; a footer that a command inherits is printed with its ancestor only."""
    yield command_section(command, ancestors_footer)
    for inner in command.commands:
        yield from leading(inner, command.footer)


def program_page(root, date, version):
    paragraphs = " ".join(root.summary.split())
    parts = [header("scrimplb", 1, date, version),
             name_section("scrimplb", "a cheap load balancer: nodes that gossip configure a proxy"),
             ".SH SYNOPSIS\n.B scrimplb\n[\\fB\\-\\-config\\-file\\fR \\fIPATH\\fR]\n.br\n"
             ".B scrimplb\n\\fICOMMAND\\fR \\fI...\\fR",
             f".SH DESCRIPTION\n{roff.line(roff.escape(paragraphs))}",
             "\n".join([".SH OPTIONS", *entries(root.options)]), ".SH COMMANDS"]
    for command in root.commands:
        parts += leading(command, root.footer)
    parts += [".SH EXAMPLES AND EXIT STATUS", roff.literal(root.footer), FILES,
              see_also(("scrimp.json", 5), ("scrimplb-activate", 8))]
    return "\n".join(parts) + "\n"


def activation_page(command, date, version):
    """Of the helper, a program of its own; the command is its `--help`."""
    what = "check and activate a proxy's configuration, for a daemon without rights"
    parts = [header("scrimplb-activate", 8, date, version), name_section("scrimplb-activate", what),
             ".SH SYNOPSIS\n.B /usr/lib/scrimplb/scrimplb\\-activate\n\\fIOPTIONS\\fR",
             f".SH DESCRIPTION\n{roff.line(roff.escape(' '.join(command.summary.split())))}",
             roff.line(roff.escape("systemd starts it when the daemon asks on "
                                   "/run/scrimplb-activate.sock; it ends a minute after the last "
                                   "request. It is no command for people: scrimplb activation asks "
                                   "it.")),
             "\n".join([".SH OPTIONS", *entries(command.options)]), FILES,
             see_also(("scrimplb", 1), ("scrimp.json", 5))]
    return "\n".join(parts) + "\n"


def configuration_page(markdown, date, version):
    parts = [header("scrimp.json", 5, date, version),
             name_section("scrimp.json", "configuration of scrimplb"),
             ".SH DESCRIPTION\n" + roff.from_markdown(markdown),
             ".SH FILES\n.TP\n\\fI/usr/share/doc/scrimplb\\fR\nThe documents that are named above.",
             see_also(("scrimplb", 1), ("scrimplb-activate", 8))]
    return "\n".join(parts) + "\n"
