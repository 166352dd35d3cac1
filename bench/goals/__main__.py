"""Measures reaction times, lost requests and memory in a small cluster behind nginx. The exit
status is 1 if a request fails, or if a figure is far from its goal."""

import argparse
import json
import sys

from harness.process import tidy_up_on_exit  # type: ignore

from . import story, table


def main() -> int:
    parser = argparse.ArgumentParser(prog="./dev bench goals", description=__doc__)
    parser.add_argument("--repeat", type=int, default=3, metavar="N",
                        help="measure each step N times (default: %(default)s)")
    parser.add_argument("--format", choices=("text", "json"), default="text")
    parser.add_argument("--allowance", type=int, default=table.allowance, metavar="N",
                        help="fail if a time exceeds N times its goal (default: %(default)s)")
    arguments = parser.parse_args()
    if arguments.repeat < 1:
        parser.error("--repeat must be at least 1")
    table.allowance = arguments.allowance
    tidy_up_on_exit()
    rows = story.play(arguments.repeat)
    if arguments.format == "json":
        print(json.dumps([row.as_json() for row in rows], indent=4))
    else:
        print(table.render(rows))
    return 0 if all(row.held for row in rows) else 1


if __name__ == "__main__":
    sys.exit(main())
