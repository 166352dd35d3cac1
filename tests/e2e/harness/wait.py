"""Polling until something holds: the only way this suite waits for the daemon."""

import os
import sys
import threading
import time
import traceback
from collections.abc import Callable

POLL_SECONDS_MIN = 0.01
POLL_SECONDS_MAX = 0.1 if os.environ.get("SCRIMP_PARALLEL") else POLL_SECONDS_MIN
"""Many probes start a process, so a suite that shares the CPUs polls less often in a long wait."""


RELOAD_SECONDS_MAX = 2
"""Bounds the wait for the end of a reload, because a test may have stopped an old worker."""

reload_probes: list[Callable[[], bool]] = []
"""One for each running proxy. It is true while the workers of two configurations accept."""


class NotInTime(AssertionError):
    """What was waited for did not come; says what, for how long, and what was there instead."""


def _wait_for_reloads() -> None:
    deadline = time.monotonic() + RELOAD_SECONDS_MAX
    while any(probe() for probe in list(reload_probes)) and time.monotonic() < deadline:
        time.sleep(POLL_SECONDS_MIN)


def wait_until(probe, seconds, what, every=None):
    """Calls probe() until it returns something true, and returns that.

    `seconds` only bounds a hang, and is never extended. A passing test does not wait that long.
    An OSError in probe() counts as "not yet". If a new worker has made the probe true, the next
    request does not reach an old one.
    """
    began = time.monotonic()
    last = None
    while True:
        try:
            last = probe()
            if last:
                _wait_for_reloads()
                return last
        except OSError as error:
            last = error
        waited = time.monotonic() - began
        if waited >= seconds:
            raise NotInTime(f"{what}: not within {seconds:g} s (last: {last!r})")
        time.sleep(every or min(max(waited / 5, POLL_SECONDS_MIN), POLL_SECONDS_MAX))


def join(thread: threading.Thread, seconds: float = 300) -> None:
    """Waits for the thread's end; else says where it hangs."""
    thread.join(seconds)
    if thread.is_alive() and (frame := sys._current_frames().get(thread.ident)):
        raise NotInTime(f"{thread.name}: no end within {seconds:g} s\n"
                        + "".join(traceback.format_stack(frame)))


def holds_for(probe, seconds, what, every=0.05):
    """Asserts that probe() stays true all the time."""
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        if not probe():
            raise AssertionError(f"{what}: no longer so")
        time.sleep(every)
