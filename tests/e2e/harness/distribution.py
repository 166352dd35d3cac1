"""The proxy configuration of this machine's distribution, and what `scrimplb setup` changes in it.

Tests and benchmarks start from these settings. tests/README.md lists the remaining differences."""

import pathlib
import re

WORKER_CONNECTIONS = 4096
SHUTDOWN_SECONDS = 4 * 3600

Directive = tuple[str, str]
"""The top-level block of an nginx directive, or "" for the main block, and its words."""


def nginx_directives(text: str) -> list[Directive]:
    """The simple directives in the main block and in top-level blocks. Servers are left out."""
    found: list[Directive] = []
    blocks: list[str] = []
    for words, end in re.findall(r"""((?:"[^"]*"|'[^']*'|[^;{}"'])*)([;{}])""",
                                 re.sub(r"(?m)(^|\s)#.*", "", text)):
        if end == "{":
            blocks.append(words.strip())
        elif end == "}":
            blocks.pop()
        elif len(blocks) <= 1:
            found.append(("".join(blocks), " ".join(words.split())))
    return found


def nginx_settings(block: str, replaced: set[str]) -> str:
    """The distribution's directives of a block, except those whose names are in `replaced`."""
    text = pathlib.Path("/etc/nginx/nginx.conf").read_text(encoding="utf-8")
    return "".join(f"{words};\n" for within, words in nginx_directives(text) if within == block
                   and (words.split()[0] not in replaced or words.endswith("/mime.types")))


def haproxy_settings(section: str, replaced: set[str]) -> str:
    """The distribution's lines of a section, except those whose first words are in `replaced`."""
    text = pathlib.Path("/etc/haproxy/haproxy.cfg").read_text(encoding="utf-8")
    body = re.search(rf"(?m)^{section}[ \t]*\n((?:(?:[ \t#].*)?\n)*)", text)
    lines = [line.split() for line in (body[1] if body else "").splitlines()]
    return "".join(f"    {' '.join(words)}\n" for words in lines
                   if words and not {words[0], " ".join(words[:2])} & replaced)
