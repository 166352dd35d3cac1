"""Loads that count the requests that fail during deployments.

SteadyLoad keeps sending while earlier requests wait, which tests a restart. MixedLoad has slow
requests and never repeats one, which tests a switch.
"""

import abc
import collections
import contextlib
import dataclasses
import http.client
import select
import socket
import ssl
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any, Self

from .load import Load
from .wait import join

SLOW_SECONDS = 1.5
CLOSED = "closed before a response"
_BODY = b"x" * 2000


class DeploymentLoad(abc.ABC):
    """Sends requests within a `with` block. Read the results after the block."""

    def __init__(self) -> None:
        self.total = 0
        self.failed: collections.Counter[str] = collections.Counter()
        """The number of failures by visitor and cause, such as {"slow POST: status 502": 1}."""
        self._stack = contextlib.ExitStack()

    @abc.abstractmethod
    def _running(self) -> contextlib.AbstractContextManager[None]:
        """Sends requests, and calls _record() for each visitor at the end."""

    def _record(self, visitor: str, sent: int, causes: list[str]) -> None:
        self.total += sent
        self.failed.update(f"{visitor}: {cause}" for cause in causes)

    def __enter__(self) -> Self:
        self._stack.enter_context(self._running())
        return self

    def __exit__(self, *_: Any) -> None:
        self._stack.close()

    def summary(self) -> str:
        return f"{self.failed.total()} of {self.total} requests failed {dict(self.failed)}"


class SteadyLoad(DeploymentLoad):
    """Half of the `rate` requests a second are POSTs, and half of each kind use kept-alive
    connections."""

    def __init__(self, certificate: str, host: str, port: int, address: str, rate: int) -> None:
        super().__init__()
        self._loads = {
            method: Load(certificate, host, port, rate / 2, address=address, body_bytes=body_bytes)
            for method, body_bytes in (("GET", 0), ("POST", len(_BODY)))}

    @contextlib.contextmanager
    def _running(self) -> Iterator[None]:
        with contextlib.ExitStack() as stack:
            for load in self._loads.values():
                stack.enter_context(load)
            yield
        for method, load in self._loads.items():
            self._record(method, load.report["sent"], [cause for _, cause in load.failed])

    def summary(self) -> str:
        """Also counts the requests that were sent again, as browsers do, because the proxy closed
        an idle connection at the same moment."""
        return super().summary() + "".join(
            f"; {method}: {load.report['resent']} resent, "
            f"slowest {load.report['slowest_ms'] / 1000:.1f} s"
            for method, load in self._loads.items())


@dataclasses.dataclass(frozen=True)
class Visitor:
    method: str
    keeps_connection: bool
    path: str = "/"
    uploads_slowly: bool = False


MIXED = {
    "GET": Visitor("GET", keeps_connection=False),
    "POST": Visitor("POST", keeps_connection=False),
    "GET on a kept connection": Visitor("GET", keeps_connection=True),
    "POST on a kept connection": Visitor("POST", keeps_connection=True),
    "slow GET": Visitor("GET", False, f"/slow?seconds={SLOW_SECONDS}"),
    "slow POST": Visitor("POST", False, f"/slow?seconds={SLOW_SECONDS}"),
    "slow upload": Visitor("POST", False, uploads_slowly=True),
}


class MixedLoad(DeploymentLoad):
    """Runs `threads` of each visitor in MIXED. Each thread sends at most `rate` requests a second.
    `connect` returns a new TLS connection to the proxy. The application must be that of
    application_server.py, which has the path /slow."""

    def __init__(self, connect: Callable[[], socket.socket], host: str, threads: int = 2,
                 rate: float = 10) -> None:
        super().__init__()
        self._connect, self._host, self._pause = connect, host, 1 / rate
        self._results: dict[str, list[str]] = {name: [] for name in MIXED}
        self._ends = threading.Event()
        self._threads = [threading.Thread(target=self._run, args=(name,), daemon=True)
                         for name in MIXED for _ in range(threads)]

    @contextlib.contextmanager
    def _running(self) -> Iterator[None]:
        for thread in self._threads:
            thread.start()
        yield
        self._ends.set()
        for thread in self._threads:
            join(thread)
        for name, results in self._results.items():
            self._record(name, len(results), [failure for failure in results if failure])

    def _run(self, name: str) -> None:
        visitor = MIXED[name]
        connection = http.client.HTTPConnection(self._host)
        while not self._ends.wait(self._pause):
            # Like a browser, the visitor notices that the proxy has closed an idle connection.
            if connection.sock and select.select([connection.sock], [], [], 0)[0]:
                connection.close()
            try:
                connection.sock = connection.sock or self._connect()
                failure = _request(connection, visitor)
            except (ConnectionError, ssl.SSLEOFError, ssl.SSLZeroReturnError):
                failure = CLOSED
            except (OSError, http.client.HTTPException) as error:
                failure = type(error).__name__
            self._results[name].append(failure)
            if failure or not visitor.keeps_connection:
                connection.close()
        connection.close()


def _request(connection: http.client.HTTPConnection, visitor: Visitor) -> str:
    """Returns why the request has failed, or an empty string."""
    body = _BODY if visitor.method == "POST" else b""
    connection.putrequest(visitor.method, visitor.path)
    if body:
        connection.putheader("Content-Length", str(len(body)))
    if visitor.uploads_slowly:
        connection.endheaders(body[:1000])
        time.sleep(SLOW_SECONDS)
        connection.send(body[1000:])
    else:
        connection.endheaders(body)
    response = connection.getresponse()
    try:
        response.read()
    except (OSError, http.client.HTTPException):
        return "incomplete response"
    return "" if response.status == 200 else f"status {response.status}"
