"""Holds a proxy to a table of docs/requests.md. A row without a probe fails, and so does a probe
without a row."""

import os
import unittest
from typing import Any, Callable

MANUAL = os.path.join(os.path.dirname(__file__), "..", "..", "..", "docs")


def rows_of(heading: str, page: str = "requests.md") -> dict[str, str]:
    """{first cell: the others} of the table in this section."""
    with open(os.path.join(MANUAL, page), encoding="utf-8") as file:
        section = file.read().split(f"## {heading}\n")[1].split("\n## ")[0]
    cells = [line.strip("|").split(" | ") for line in section.splitlines()
             if line.startswith("| ")][1:]
    return {row[0].strip(): " | ".join(row[1:]).strip() for row in cells}


def probe_rows(case: unittest.TestCase, heading: str,
               probes: dict[str, Callable[[Any], None]]) -> None:
    case.assertEqual(set(rows_of(heading)), set(probes))
    for row, probe in probes.items():
        with case.subTest(row):
            probe(case)
