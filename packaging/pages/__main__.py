"""python3 packaging/pages PROGRAMS FOLDER: writes the man pages and completions into FOLDER, from the
help of the programs in the folder PROGRAMS and from docs/configuration.md. The date on the pages is
SOURCE_DATE_EPOCH's, so that the same sources make the same pages."""

import datetime
import os
import pathlib
import subprocess
import sys

import completion
import manual
from commands import parse, read_commands

ROOT = pathlib.Path(__file__).resolve().parents[2]


def pages_of(programs, date):
    program = str(programs / "scrimplb")
    version = subprocess.check_output([program, "--version"], text=True).split()[-1]
    root = read_commands(program, whole_help="--help-all")
    helper = subprocess.check_output([programs / "scrimplb-activate", "--help"], text=True)
    markdown = (ROOT / "docs" / "configuration.md").read_text(encoding="utf-8")
    return {"scrimplb.1": manual.program_page(root, date, version),
            "scrimp.json.5": manual.configuration_page(markdown, date, version),
            "scrimplb-activate.8": manual.activation_page(parse((), helper), date, version),
            "scrimplb.bash": completion.bash(root),
            "_scrimplb": completion.zsh(root),
            "scrimplb.fish": completion.fish(root)}


def main():
    programs, folder = pathlib.Path(sys.argv[1]).resolve(), pathlib.Path(sys.argv[2])
    epoch = int(os.environ.get("SOURCE_DATE_EPOCH", "0"))
    date = datetime.datetime.fromtimestamp(epoch, datetime.timezone.utc).date().isoformat()
    folder.mkdir(parents=True, exist_ok=True)
    for name, text in pages_of(programs, date).items():
        (folder / name).write_text(text, encoding="utf-8")


if __name__ == "__main__":
    main()
