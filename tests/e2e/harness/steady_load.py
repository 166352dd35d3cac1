"""GETs and POSTs at a steady rate. New requests keep arriving while earlier ones wait."""

import collections
import contextlib
from typing import Any

from .load import Load

BODY_BYTES = 2000


class SteadyLoad:
    """Use as a context manager. Half of the `rate` requests a second are POSTs, and half of each
    kind use kept-alive connections."""

    def __init__(self, certificate: str, host: str, port: int, address: str, rate: int) -> None:
        self._loads = {
            kind: Load(certificate, host, port, rate / 2, address=address, body_bytes=body_bytes)
            for kind, body_bytes in (("GETs", 0), ("POSTs", BODY_BYTES))}
        self._running = contextlib.ExitStack()

    def __enter__(self) -> "SteadyLoad":
        with contextlib.ExitStack() as stack:
            for load in self._loads.values():
                stack.enter_context(load)
            self._running = stack.pop_all()
        return self

    def __exit__(self, *_: Any) -> None:
        self._running.close()

    @property
    def failed(self) -> list[Any]:
        return [failure for load in self._loads.values() for failure in load.failed]

    def summary(self) -> str:
        """Also counts the requests that were sent again, as browsers do, because the proxy closed
        an idle connection at the same moment."""
        return "; ".join(
            f"{len(load.failed)} of {load.report['sent']} {kind} failed "
            f"{dict(collections.Counter(reason for _, reason in load.failed))}, "
            f"{load.report['resent']} resent, slowest {load.report['slowest_ms'] / 1000:.1f} s"
            for kind, load in self._loads.items())
