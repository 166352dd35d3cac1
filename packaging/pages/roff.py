"""Markdown as our documents use it, as the roff of man(7): headings, paragraphs, lists, code blocks,
and tables, of which each row becomes a paragraph with the first cell as its tag."""

import re


def escape(text):
    """Plain text for a line of roff, wherever it stands in it."""
    return text.replace("\\", "\\e").replace("-", "\\-").replace("'", "\\(aq")


def inline(text):
    """**bold**, *italic*, `code` and [links](…): code and bold are bold, of a link its words stay."""
    text = re.sub(r"\[([^]]*)\]\([^)]*\)", r"\1", text)
    # Code first, out of reach of the other marks.
    parts = re.split(r"(`[^`]*`)", text)
    out = []
    for part in parts:
        if part.startswith("`") and part.endswith("`") and len(part) > 1:
            out.append(f"\\fB{escape(part[1:-1])}\\fR")
            continue
        part = escape(part)
        part = re.sub(r"\*\*([^*]+)\*\*", r"\\fB\1\\fR", part)
        out.append(re.sub(r"(?<![\w*])\*([^*\s][^*]*)\*", r"\\fI\1\\fR", part))
    return "".join(out)


def line(text):
    """A line that begins no request."""
    return f"\\&{text}" if text.startswith((".", "'")) else text


def literal(text):
    """Lines as they stand, indented."""
    body = "\n".join(line(escape(each)) for each in text.split("\n"))
    return f".PP\n.RS 4\n.EX\n{body}\n.EE\n.RE"


def tagged(tag, text):
    return f".TP\n{line(tag)}\n{line(text)}"


def cells(row):
    """`\\|` within a cell is no border."""
    return [cell.strip().replace("\\|", "|") for cell in re.split(r"(?<!\\)\|", row.strip())[1:-1]]


def table(rows):
    """First cell, then those between as "header: cell", then the last."""
    header, body = cells(rows[0]), [cells(row) for row in rows[2:]]
    out = []
    for row in body:
        between = "; ".join(cell if name == "type" else f"{name} {cell}"
                            for name, cell in zip(header[1:-1], row[1:-1]) if cell)
        meaning = row[-1][:1].upper() + row[-1][1:]
        said = ". ".join(part for part in (inline(between), inline(meaning)) if part)
        out.append(tagged(inline(row[0]) if row[0].startswith("`") else f"\\fB{inline(row[0])}\\fR",
                          said if said.endswith(".") else said + "."))
    return "\n".join(out)


def block_of(lines):
    first = lines[0]
    heading = re.match(r"(#+) (.*)", first)
    if heading:
        title = escape(re.sub(r"[`*]", "", heading.group(2)))
        return f'.SH "{title.upper()}"' if len(heading.group(1)) == 2 else f'.SS "{title}"'
    if first.startswith("```"):
        return literal("\n".join(lines[1:-1]))
    if first.startswith("|"):
        return table(lines)
    if re.match(r"(-|\d+\.) ", first):
        items = re.split(r"\n(?:-|\d+\.) ", "\n" + "\n".join(lines))[1:]
        return "\n".join(f".IP \\(bu 2\n{line(inline(' '.join(item.split())))}" for item in items)
    return ".PP\n" + line(inline(" ".join(part.strip() for part in lines)))


def blocks(markdown):
    """Groups of lines: up to an empty one, a heading alone, and a fence as a whole."""
    group, fenced = [], False
    for text in [*markdown.split("\n"), ""]:
        fence = text.startswith("```")
        if fence and not fenced and group:
            yield group
            group = []
        if (text.strip() or fenced) and not (text.startswith("#") and not fenced):
            group.append(text)
        elif group:
            yield group
            group = []
        if text.startswith("#") and not fenced:
            yield [text]
        if fence:
            fenced = not fenced
            if not fenced:
                yield group
                group = []


def from_markdown(markdown):
    """A document without its first heading, which is the page's title."""
    body = re.sub(r"\A# .*\n|^<!--.*-->\n", "", markdown, flags=re.M)
    return "\n".join(block_of(group) for group in blocks(body))
