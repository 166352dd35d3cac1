"""Streams that are held open for as long as a test likes: WebSockets and gRPC calls with a word five
times a second, and uploads and downloads that are spread over so many seconds and do not end before
they may. The Go program in tests/e2e/traffic is their client; what it speaks to are its Hosts.
"""

import json
import subprocess
from typing import NamedTuple

from .process import first_line
from .traffic import FINISH_SECONDS_MAX, NUMBERS_EACH, traffic_program

NUMBERS_FROM = 20 * NUMBERS_EACH
"""Above those of any Traffic in the same test."""


class Ending(NamedTuple):
    moment: float
    """Comparable with time.time()."""
    reason: str


class Stream(NamedTuple):
    kind: str
    protocol: str
    endings: list
    """Each one too early. WebSockets and calls were opened again."""
    words: int
    bytes: int
    """0 if they were not all there, or not those that were sent."""

    @property
    def name(self):
        return f"{self.kind} over {self.protocol}"


class Streams:
    """Use as a context manager; `report` is there after the block, a Stream for each. `count` is how many
    WebSockets and calls there are; uploads and downloads of `size` bytes are one a protocol each.
    `application` is who answers `host`, and gRPC under the name `calls`."""

    def __init__(self, certificates, application, port, host, calls, count, size, seconds,
                 address="127.0.0.1"):
        self._application = application
        self._options = {"Certificates": certificates, "Hosts": [host], "Address": address,
                         "Port": port, "First": NUMBERS_FROM, "Calls": calls, "Count": count,
                         "Bytes": size, "Seconds": seconds}
        self._child = None
        self.report = []

    def __enter__(self):
        """All have begun."""
        self._child = subprocess.Popen(
            [traffic_program(), "hold", json.dumps(self._options)], stdin=subprocess.PIPE,
            stdout=subprocess.PIPE, text=True, start_new_session=True)
        if first_line(self._child) != "ready":
            self._child.kill()
            raise RuntimeError("not all streams could be opened")
        return self

    def __exit__(self, *_):
        try:
            self._application.release()
            output, _ = self._child.communicate(timeout=FINISH_SECONDS_MAX)
            self.report = [
                Stream(each["Kind"], each["Protocol"],
                       [Ending(one["Moment"], one["Reason"]) for one in each["Breaks"]],
                       each["Words"], each["Bytes"]) for each in json.loads(output)]
        finally:
            self._child.kill()
            self._child.wait(10)
