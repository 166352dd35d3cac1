"""An application in this process that behaves as popular ones do, by the path of a request."""

import collections
import contextlib
import http.server
import json
import socket
import threading
import time
import urllib.parse

TEXT = b"".join(b'{"line": %d}\n' % number for number in range(5000))
"""Worth compressing."""

FILM_MEGABYTES = 32
"""More than the buffers between an application and its client hold."""


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: "StandIn"
    answered_at = float("inf")
    """On this connection."""

    def __getattr__(self, name: str) -> object:
        if name.startswith("do_"):
            return self.dispatch
        raise AttributeError(name)

    def dispatch(self) -> None:
        self.server.runs[self.path] += 1
        self.server.idle_longest = max(self.server.idle_longest,
                                       time.monotonic() - self.answered_at)
        with contextlib.suppress(OSError):
            getattr(self, f"serve_{self.path.split('/')[1]}", self.serve_echo)()
        self.answered_at = time.monotonic()

    def log_message(self, *_: object) -> None:
        pass

    def begin(self, status: int, headers: dict[str, object]) -> None:
        self.send_response(status)
        for name, value in headers.items():
            self.send_header(name, str(value))
        self.end_headers()

    def read_body(self) -> int:
        if "chunked" not in self.headers.get("Transfer-Encoding", ""):
            return len(self.rfile.read(int(self.headers.get("Content-Length", 0))))
        total = 0
        while size := int(self.rfile.readline().strip() or b"0", 16):
            total += len(self.rfile.read(size + 2)) - 2
        self.rfile.readline()
        return total

    def serve_echo(self) -> None:
        body = json.dumps({"bytes": self.read_body(), "headers": {
            name.lower(): value for name, value in self.headers.items()}}).encode()
        self.begin(200, {"Content-Length": len(body)})
        self.wfile.write(body)

    def serve_together(self) -> None:
        """Answers when `crowd` requests are there, each on a connection of its own."""
        self.server.crowd.wait(20)
        self.serve_echo()

    def serve_crash(self) -> None:
        self.read_body()
        self.close_connection = True

    def serve_broken(self) -> None:
        """Begins a response that no proxy accepts."""
        self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Le\0")
        self.close_connection = True

    def serve_error(self) -> None:
        """/error/STATUS/…"""
        self.read_body()
        self.begin(int(self.path.split("/")[2]), {"Content-Length": 4})
        self.wfile.write(b"ours")

    def serve_quiet(self) -> None:
        """/quiet/SECONDS is an event stream whose only event comes late."""
        self.read_body()
        self.begin(200, {"Content-Type": "text/event-stream", "Transfer-Encoding": "chunked"})
        time.sleep(int(self.path.split("/")[2]))
        self.wfile.write(b"c\r\ndata: late\n\n\r\n0\r\n\r\n")

    def serve_never(self) -> None:
        self.rfile.read()
        self.close_connection = True

    def serve_socket(self) -> None:
        self.begin(101, {"Upgrade": "websocket", "Connection": "Upgrade",
                         "Sec-WebSocket-Accept": "s3pPLMBiTxaQ9kYGzzhZRbK+xOo="})
        self.serve_never()

    def serve_login(self) -> None:
        """Refuses by the head, as frameworks do before they read the body."""
        self.begin(401, {"Content-Length": 0, "Connection": "close"})
        self.connection.shutdown(socket.SHUT_WR)
        self.serve_never()

    def serve_text(self) -> None:
        body = TEXT[10000:30000] if "Range" in self.headers else TEXT
        headers: dict[str, object] = {"Content-Type": "application/json",
                                      "Content-Length": len(body)}
        if "Range" in self.headers:
            headers["Content-Range"] = f"bytes 10000-29999/{len(TEXT)}"
        if self.path.endswith("/exact"):
            headers["Cache-Control"] = "private, no-transform"
        self.begin(206 if "Range" in self.headers else 200, headers)
        if self.command != "HEAD":
            self.wfile.write(body)

    def serve_document(self) -> None:
        """/document/ETAG/BYTES compares tags as texts, as many applications do."""
        tag, size = map(urllib.parse.unquote, self.path.split("/")[2:])
        self.read_body()
        if self.command == "PUT":
            is_current = self.headers.get("If-Match") == tag
            self.begin(200 if is_current else 412, {"Content-Length": 0})
        elif self.headers.get("If-None-Match") == tag:
            self.begin(304, {"ETag": tag})
        else:
            self.begin(200, {"Content-Type": "application/json; charset=utf-8", "ETag": tag,
                             "Content-Length": size})
            self.wfile.write(TEXT[:int(size)])

    def serve_cookie(self) -> None:
        """/cookie/?HEADER"""
        self.begin(200, {"Set-Cookie": urllib.parse.unquote(self.path.split("?")[1]),
                         "Content-Length": 0})

    def serve_pieces(self) -> None:
        """Each piece follows when the test has seen the one before."""
        self.begin(200, {"Content-Type": "text/html", "Transfer-Encoding": "chunked"})
        for number, size in enumerate((10, 3000, 10)):
            piece = TEXT[:size] + b"<%d>" % number
            self.wfile.write(b"%x\r\n%s\r\n" % (len(piece), piece))
            self.server.seen.acquire(timeout=30)
        self.wfile.write(b"0\r\n\r\n")

    def serve_film(self) -> None:
        self.begin(200, {"Content-Type": "video/mp4", "Content-Length": FILM_MEGABYTES << 20})
        for _ in range(FILM_MEGABYTES):
            self.wfile.write(bytes(1 << 20))


class StandIn(http.server.ThreadingHTTPServer):
    request_queue_size = 128

    def __init__(self, address: str) -> None:
        super().__init__((address, 0), Handler)
        self.runs: collections.Counter[str] = collections.Counter()
        """By path."""
        self.idle_longest = 0.0
        """Seconds for which a connection was idle before a request came on it."""
        self.crowd = threading.Barrier(1)
        self.seen = threading.Semaphore(0)
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def handle_error(self, request: object, client_address: object) -> None:
        """Proxies close connections at any time."""

    def close(self) -> None:
        self.shutdown()
        self.server_close()
