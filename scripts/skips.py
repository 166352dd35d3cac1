"""Lists the tests that a run has skipped, with their reasons.

    skips.py [--strict] LOG

LOG is ctest's log of the run. With --strict, a reason that tests/expected_skips.txt does not have
gives exit status 1."""

import argparse
import collections
import fnmatch
import pathlib
import re
import sys

EXPECTED = pathlib.Path(__file__).resolve().parents[1] / "tests" / "expected_skips.txt"
SUITE = re.compile(r"^\d+/\d+ Test: (\S+)$", re.M)
# As unittest and GoogleTest report a skip.
SKIP = re.compile(r"""(?:^|\.\.\. )skipped ['"](.*)['"]$|:\d+: Skipped\n(.*)""", re.M)


def skips_in(log: str) -> dict[str, collections.Counter[str]]:
    """For each reason, how often each suite gave it."""
    skips: dict[str, collections.Counter[str]] = collections.defaultdict(collections.Counter)
    parts = SUITE.split(log)
    for suite, output in zip(parts[1::2], parts[2::2]):
        for reasons in SKIP.findall(output):
            skips["".join(reasons)][suite] += 1
    return skips


def is_expected(reason: str) -> bool:
    lines = EXPECTED.read_text(encoding="utf-8").splitlines()
    return any(fnmatch.fnmatchcase(reason, line) for line in lines if line and line[0] != "#")


def main() -> int:
    parser = argparse.ArgumentParser()
    parser.add_argument("--strict", action="store_true")
    parser.add_argument("log", type=pathlib.Path)
    arguments = parser.parse_args()
    skips = skips_in(arguments.log.read_text(encoding="utf-8", errors="replace"))
    unexpected = [reason for reason in skips if not is_expected(reason)]
    print("Skipped:" if skips else "No test was skipped.")
    for reason, suites in sorted(skips.items()):
        where = ", ".join(f"{count} in {suite}" for suite, count in sorted(suites.items()))
        print(f"  {'NOT EXPECTED: ' if reason in unexpected else ''}{reason} ({where})")
    return int(arguments.strict and bool(unexpected))


if __name__ == "__main__":
    sys.exit(main())
