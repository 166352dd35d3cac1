"""Visitors who come at a steady rate, do not wait for each other, and never retry a request."""

import base64
import contextlib
import dataclasses
import http.client
import io
import random
import resource
import socket
import threading
import time
from collections.abc import Iterator, Sequence

from ..fleet import OFFICE, VISITOR
from ..wait import join
from .application import MESSAGE, MESSAGE_SECONDS, SLOW_SECONDS
from .world import CHAT, PASSWORD, SHOP, SITES, USER, Site, World

TIMEOUT_SECONDS = 40
"""This is longer than any delay that the judge allows, and shorter than the proxies' timeout."""
_UPGRADE = ("Connection: Upgrade", "Upgrade: websocket", "Sec-WebSocket-Version: 13",
            "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==")


def _credentials(password: str) -> str:
    return f"Authorization: Basic {base64.b64encode(f'{USER}:{password}'.encode()).decode()}"


@dataclasses.dataclass(frozen=True)
class Visitor:
    site: Site
    path: str = "/"
    per_second: float = 2
    usual_seconds: float = 0
    """The time that the application itself takes."""
    is_stranger: bool = False
    """A stranger has no password and comes from an address that the guards reject."""
    rejections: tuple[int, ...] = (401, 403)
    """The statuses that a stranger may receive."""
    is_anonymous: bool = False
    """An anonymous visitor has no password either, and so may receive cached copies."""
    listens_to: str = ""
    """The backend to which this visitor keeps a WebSocket. The visitor sends nothing on it."""
    cookie: str = ""
    agent: str = ""
    stays_on: str = ""
    """The backend that the cookie selects."""
    form_bytes: int = 0
    """The size of the body that this visitor posts."""
    guesses: bool = False
    """True for a stranger who tries another password with each request."""

    def __str__(self) -> str:
        kind = (f"WebSocket to {self.listens_to}" if self.listens_to else
                f"POST of {self.form_bytes} bytes" if self.form_bytes else
                "stranger" if self.is_stranger else "anonymous GET" if self.is_anonymous else "GET")
        return f"{kind} at {self.site.name}{self.path}"


REGULARS = (
    *(Visitor(site) for site in SITES),
    Visitor(SHOP, "/slow", per_second=4, usual_seconds=SLOW_SECONDS),
    *(Visitor(site, site.guarded_path or "/", is_stranger=True) for site in SITES if site.guard),
    *(Visitor(CHAT, "/socket", usual_seconds=MESSAGE_SECONDS, listens_to=name)
      for name in CHAT.machines))


@dataclasses.dataclass
class Visit:
    """A request, or the wait for one WebSocket message. Times are those of time.monotonic()."""

    visitor: Visitor
    start: float
    end: float | None = None
    status: int = 0
    application: str = ""
    backend: str = ""
    error: str = ""
    cookie: str = ""
    is_disconnect: bool = False
    """True if an established WebSocket was closed."""

    @property
    def succeeded(self) -> bool:
        if self.visitor.is_stranger:
            return self.status in self.visitor.rejections
        return self.status in (101, 200) and bool(self.application) and not self.error

    @property
    def delay(self) -> float:
        return (self.end or time.monotonic()) - self.start - self.visitor.usual_seconds

    def __str__(self) -> str:
        clock = time.gmtime(time.time() - time.monotonic() + self.start)
        source = f" from {self.application} on {self.backend}" if self.application else ""
        return (f"{time.strftime('%T', clock)} {self.visitor}: "
                f"{self.error or self.status or 'no response'}{source}, "
                f"{max(0, self.delay):.1f} s late")


class Visitors:
    """Sends visitors to the balancer, and records what they get in `visits`."""

    def __init__(self, world: World) -> None:
        self._world = world
        self.visits: list[Visit] = []

    @contextlib.contextmanager
    def running(self, *visitors: Visitor) -> Iterator[None]:
        done = threading.Event()
        threads = [threading.Thread(target=self._repeat, args=(visitor, done), daemon=True)
                   for visitor in visitors]
        for thread in threads:
            thread.start()
        try:
            yield
        finally:
            done.set()
            for thread in threads:
                join(thread)

    @contextlib.contextmanager
    def crowd(self, site: Site, count: int, paths: Sequence[str] = ("/",)) -> Iterator[None]:
        """Sends `count` requests, and keeps their connections open. They are not recorded."""
        _, files_max = resource.getrlimit(resource.RLIMIT_NOFILE)
        resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))
        with contextlib.ExitStack() as connections:
            for number in range(count):
                with contextlib.suppress(ConnectionError):  # The proxy may reject the excess.
                    connections.enter_context(
                        self._request(Visitor(site, paths[number % len(paths)])))
                if number % 50 == 0:  # The pause keeps the proxy's listen queue from overflowing.
                    time.sleep(0.1)
            yield

    def rush(self, visitor: Visitor, count: int) -> list[Visit]:
        """Sends `count` requests at once, and returns when all have ended."""
        threads = [threading.Thread(target=self._visit, args=(visitor, threading.Event()))
                   for _ in range(count)]
        earlier = len(self.visits)
        for thread in threads:
            thread.start()
        for thread in threads:
            join(thread)
        return [each for each in self.visits[earlier:] if each.visitor is visitor]

    def _repeat(self, visitor: Visitor, done: threading.Event) -> None:
        # Without jitter, round robin could send a visitor to the same backend every time.
        while not done.wait(random.uniform(0.5, 1.5) / visitor.per_second):
            if visitor.listens_to:
                self._visit(visitor, done)
            else:
                threading.Thread(target=self._visit, args=(visitor, done), daemon=True).start()

    @contextlib.contextmanager
    def _request(self, visitor: Visitor) -> Iterator[io.BufferedReader]:
        site = visitor.site
        lines = [f"{'POST' if visitor.form_bytes else 'GET'} {visitor.path} HTTP/1.1",
                 f"Host: {site.domain}",
                 *([] if visitor.is_stranger or visitor.is_anonymous else [_credentials(PASSWORD)]),
                 *([_credentials(str(random.random()))] if visitor.guesses else []),
                 *([f"Content-Length: {visitor.form_bytes}"] if visitor.form_bytes else []),
                 *([f"Cookie: {visitor.cookie}"] if visitor.cookie else []),
                 *([f"Scrimplb-Key: {site.link_key}"]
                   if site.link_key and not visitor.is_stranger else []),
                 *([f"User-Agent: {visitor.agent}"] if visitor.agent else []),
                 *(_UPGRADE if visitor.listens_to else []), "", ""]
        with contextlib.ExitStack() as stack:
            connection = stack.enter_context(socket.create_connection(
                (self._world.balancer.address, site.listen_port), TIMEOUT_SECONDS,
                (VISITOR if visitor.is_stranger else OFFICE, 0)))
            # Keep-alive probes detect a balancer that has lost power. They reach no backend.
            connection.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
            for option in (socket.TCP_KEEPIDLE, socket.TCP_KEEPINTVL):
                connection.setsockopt(socket.IPPROTO_TCP, option, 3)
            if site.has_tls:
                connection = stack.enter_context(
                    self._world.tls.wrap_socket(connection, server_hostname=site.domain))
            connection.sendall("\r\n".join(lines).encode() + bytes(visitor.form_bytes))
            yield stack.enter_context(connection.makefile("rb"))

    @contextlib.contextmanager
    def _recording(self, visit: Visit) -> Iterator[Visit]:
        self.visits.append(visit)
        try:
            yield visit
        except (OSError, ValueError, http.client.HTTPException) as error:
            visit.error = repr(error)
        visit.end = time.monotonic()

    def _visit(self, visitor: Visitor, done: threading.Event) -> None:
        with contextlib.ExitStack() as stack:
            with self._recording(Visit(visitor, time.monotonic())) as visit:
                response = stack.enter_context(self._request(visitor))
                if not (line := response.readline()):
                    raise ConnectionError("closed without a response")
                visit.status = int(line[9:12])
                headers = http.client.parse_headers(response)
                visit.application, visit.backend = headers.get("X-Served-By", " ").split(" ")
                visit.cookie = headers.get("Set-Cookie", "").partition(";")[0]
            while (visit.status == 101 and visit.backend == visitor.listens_to
                   and not visit.error and not done.is_set()):
                visit = dataclasses.replace(visit, start=time.monotonic(), end=None)
                self._receive_message(visit, response)

    def _receive_message(self, visit: Visit, response: io.BufferedReader) -> None:
        with self._recording(visit):
            with contextlib.suppress(ConnectionResetError):
                if response.read(len(MESSAGE)) == MESSAGE:
                    return
            visit.error, visit.is_disconnect = "closed", True
