"""A steady load: N requests a second, and what became of each.

The generator (load_generator.py) is a process of its own, so that the harness's work does not
disturb its rhythm.
"""

import json
import os
import subprocess
import sys

from .process import first_line

_GENERATOR = os.path.join(os.path.dirname(os.path.abspath(__file__)), "load_generator.py")

FINISH_SECONDS_MAX = 20
"""Above the generator's own limit on one request."""


class Load:
    """Use as a context manager; `report` is there after the block. `host` may be several, which
    are asked in turn. With `body_bytes`, the requests are POSTs with a body of that size.

    report: began (comparable with time.time()), sent, good, resent, failed (list of [seconds since
    then, reason]), backends ({name: answers}), latest ({host: {backend: the moment of its latest
    answer}}), slowest_ms.
    """

    def __init__(self, certificate, host, port, rate=200, path="/", address="127.0.0.1",
                 body_bytes=0):
        hosts = [host] if isinstance(host, str) else list(host)
        self._options = {"certificate": certificate, "host": hosts, "port": port, "rate": rate,
                         "path": path, "address": address, "body_bytes": body_bytes}
        self._child = None
        self.report = None

    def __enter__(self):
        self._child = subprocess.Popen(
            [sys.executable, "-B", "-E", _GENERATOR, json.dumps(self._options)],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, start_new_session=True)
        said = first_line(self._child)
        if said != "ready":
            self._child.kill()
            raise RuntimeError(f"the load generator's first request was not answered: {said}")
        return self

    def __exit__(self, *_):
        try:
            output, _ = self._child.communicate(timeout=FINISH_SECONDS_MAX)
            self.report = json.loads(output)
        finally:
            self._child.kill()
            self._child.wait(10)

    @property
    def failed(self):
        return self.report["failed"]

    def summary(self):
        """`0 of 1234`, with the first reasons if any failed."""
        reasons = "".join(f"; {reason} at {at:.2f} s" for at, reason in self.failed[:3])
        return f"{len(self.failed)} of {self.report['sent']}{reasons}"
