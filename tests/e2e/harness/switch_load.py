"""Visitors who count the requests that fail during deployments. They never repeat a request.

The application must be that of application_server.py, which has the path /slow.
"""

import collections
import dataclasses
import http.client
import select
import socket
import ssl
import threading
import time
from collections.abc import Callable
from typing import Any

from .wait import join

SLOW_SECONDS = 1.5
CLOSED = "closed before a response"
_BODY = b"x" * 2000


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


class MixedLoad:
    """Runs `threads` of each visitor in MIXED within a `with` block. Each thread sends at most
    `rate` requests a second. `connect` returns a new TLS connection to the proxy."""

    def __init__(self, connect: Callable[[], socket.socket], host: str, threads: int = 2,
                 rate: float = 10) -> None:
        self._connect, self._host, self._pause = connect, host, 1 / rate
        self._results: list[tuple[str, str]] = []
        self._ends = threading.Event()
        self._threads = [threading.Thread(target=self._run, args=(name,), daemon=True)
                         for name in MIXED for _ in range(threads)]

    def __enter__(self) -> "MixedLoad":
        for thread in self._threads:
            thread.start()
        return self

    def __exit__(self, *_: Any) -> None:
        self._ends.set()
        for thread in self._threads:
            join(thread)

    @property
    def total(self) -> int:
        return len(self._results)

    @property
    def failed(self) -> dict[str, int]:
        """The number of failures by visitor and cause, such as {"slow POST: status 502": 1}."""
        return dict(collections.Counter(
            f"{name}: {failure}" for name, failure in list(self._results) if failure))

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
            self._results.append((name, failure))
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
