"""The clients of the measurements. They connect to 127.0.0.1 in the caller's network namespace."""

import contextlib
import dataclasses
import pathlib
import re
import resource
import socket
import ssl
import subprocess
from collections.abc import Callable, Iterator, Sequence

from harness.process import run  # type: ignore

from .origin import HTTPS_PORT, RELAY_PORT

WARM_UP = "250ms"
"""h2load opens its connections during this time, which is not measured."""
WEBSOCKET_FAILURES_MAX = 3
TIMEOUT_SECONDS = 3
BROWSER_HEADERS = (
    "User-Agent: Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) "
    "Chrome/140.0.0.0 Safari/537.36",
    "Accept: text/html,application/xhtml+xml,application/xml;q=0.9,image/avif,image/webp,*/*;q=0.8",
    "Accept-Language: en-GB,en;q=0.9",
    "Referer: https://www.example.com/",
    "Sec-Fetch-Site: same-origin",
    "Sec-Fetch-Mode: navigate",
    "Sec-Fetch-Dest: document",
    "Cookie: session=" + "a" * 200,
)
BROWSER_ENCODINGS = "gzip, deflate, br, zstd"


def browser_headers(encodings: str = BROWSER_ENCODINGS) -> list[str]:
    return [*BROWSER_HEADERS, f"Accept-Encoding: {encodings}"]


@dataclasses.dataclass(frozen=True)
class Load:
    requests: int
    body_bytes: int
    cpu_seconds: float


def run_h2load(url: str, options: list[str], cpu_clock: Callable[[], float],
               encodings: str = BROWSER_ENCODINGS) -> Load:
    """Every request must succeed. `cpu_clock` returns the server's CPU time so far."""
    # A timed h2load may never end if the server closes a connection at the end of the duration.
    command = ["timeout", "60", "h2load", f"--connect-to=127.0.0.1:{HTTPS_PORT}", *options,
               *(f"-H{header}" for header in browser_headers(encodings)), url]
    output, before = "", cpu_clock()
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
        for line in process.stdout or ():
            if line.startswith("Main benchmark duration is started"):
                before = cpu_clock()
            output += line
    cpu_seconds = cpu_clock() - before
    found = re.search(r" ([1-9]\d*) succeeded, 0 failed, 0 errored, 0 timeout\n"
                      r"status codes: \d+ 2xx, 0 3xx, 0 4xx, 0 5xx\n.*\((\d+)\) data", output)
    protocol = "http/1.1" if "--h1" in options else "h2"
    if not found or f"Application protocol: {protocol}" not in output:
        raise RuntimeError(f"Not all requests succeeded over {protocol}: {command}\n{output}")
    return Load(int(found[1]), int(found[2]), cpu_seconds)


def for_seconds(seconds: float) -> list[str]:
    """Returns the options of h2load for a load of this duration."""
    return [f"--duration={seconds * 1000:.0f}ms", f"--warm-up-time={WARM_UP}"]


def upload_through_relay(domain: str, file: pathlib.Path, trusted: pathlib.Path) -> float:
    """Uploads over HTTP/2, and returns the bytes per second after the TLS handshake."""
    status, version, size, total, connected = run(
        "curl", "--silent", "--show-error", "--noproxy", "*", "--http2", "--cacert", trusted,
        "--connect-to", f"::127.0.0.1:{RELAY_PORT}", "--upload-file", file, "--output", "/dev/null",
        "--write-out",
        "%{http_code} %{http_version} %{size_upload} %{time_total} %{time_appconnect}",
        f"https://{domain}/upload").split()
    if (status, version) != ("200", "2"):
        raise RuntimeError(f"The upload received status {status} over HTTP/{version}")
    return int(size) / (float(total) - float(connected))


class TlsClient:
    """Opens connections to one site. To stay cheap, it does not verify the certificate."""

    def __init__(self, domain: str, headers: Sequence[str] = ()) -> None:
        self._domain = domain
        self._headers = [*browser_headers(), *headers]
        self._context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        self._context.check_hostname, self._context.verify_mode = False, ssl.CERT_NONE
        self._session: ssl.SSLSession | None = None

    def visit(self, resume: bool) -> None:
        """Sends one request on a new connection. `resume` uses the previous visit's session."""
        with self._request("Connection: close", 200, self._session if resume else None) as secure:
            while secure.recv(4096):
                pass
            if resume and not secure.session_reused:
                raise RuntimeError("The server did not resume the TLS session")
            self._session = secure.session

    @contextlib.contextmanager
    def websockets(self, count: int) -> Iterator[int]:
        """Keeps up to `count` WebSockets open, and yields how many the server has accepted."""
        headers = ("Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
                   "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==")
        limits = resource.getrlimit(resource.RLIMIT_NOFILE)
        with contextlib.ExitStack() as stack:
            resource.setrlimit(resource.RLIMIT_NOFILE, (limits[1], limits[1]))
            stack.callback(resource.setrlimit, resource.RLIMIT_NOFILE, limits)
            opened = failures = 0
            while opened < count and failures < WEBSOCKET_FAILURES_MAX:
                try:
                    stack.enter_context(self._request(headers, 101))
                    opened += 1
                except OSError:
                    failures += 1
            yield opened

    def _request(self, headers: str, status: int,
                 session: ssl.SSLSession | None = None) -> ssl.SSLSocket:
        with contextlib.ExitStack() as on_failure:
            raw = on_failure.enter_context(
                socket.create_connection(("127.0.0.1", HTTPS_PORT), TIMEOUT_SECONDS))
            raw.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            secure = on_failure.enter_context(
                self._context.wrap_socket(raw, server_hostname=self._domain, session=session))
            lines = ["GET / HTTP/1.1", f"Host: {self._domain}", *self._headers, headers, "", ""]
            secure.sendall("\r\n".join(lines).encode())
            if not (response := secure.recv(4096)).startswith(b"HTTP/1.1 %d " % status):
                raise OSError(f"Expected status {status}, but received {response[:40]!r}")
            on_failure.pop_all()
        return secure
