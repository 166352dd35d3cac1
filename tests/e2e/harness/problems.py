"""Assertions about the list of problems in a node's status."""

from collections.abc import Callable

from .fleet import PATIENCE, Json
from .wait import wait_until

Status = Callable[[], Json]
"""Returns the current status of a node."""

AMBIENT = ("certificate-untrusted", "connection-limit-low", "proxy-limitation")
"""Notes that a balancer with default settings reports in every test."""


def wait_codes(status: Status, *codes: str, seconds: float = PATIENCE) -> list[Json]:
    """Waits until the node reports exactly these codes, each as often as it is listed. A duplicate
    or a consequence therefore fails the test. Without codes, it waits until all is well."""
    problems: list[Json] = []

    def matches() -> bool:
        problems[:] = [each for each in status()["problems"]
                       if each["code"] in codes or each["code"] not in AMBIENT]
        return sorted(each["code"] for each in problems) == sorted(codes)

    try:
        wait_until(matches, seconds, f"the node reports exactly {list(codes)}", every=0.2)
    except AssertionError as error:
        raise AssertionError(f"{error}; it reports {problems}") from None
    return problems


def wait_only(status: Status, code: str, fix: str = "", seconds: float = PATIENCE) -> Json:
    """Waits until `code` is the node's only problem, and checks that its fix contains `fix`."""
    problem, = wait_codes(status, code, seconds=seconds)
    if fix not in problem.get("fix", ""):
        raise AssertionError(f"the fix does not contain {fix!r}: {problem}")
    return problem
