"""Measures reaction times, lost requests and memory in a small cluster, beside their goals.

    __main__  options and output
    story     the events and their measurements
    table     goals, verdicts and the printed table
"""

from .. import rivals as rivals  # noqa: F401  (It makes the test harness importable.)
