"""A minimal HTTP/2 client, for tests that depend on single frames."""

import socket
import ssl
import struct

_PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
_DATA, _HEADERS, _RESET, _SETTINGS, _PING, _GOAWAY, _WINDOW_UPDATE = 0, 1, 3, 4, 6, 7, 8
_CONTINUATION = 9
_ACK, _END_STREAM, _END_HEADERS = 1, 1, 4
_INITIAL_WINDOW_SIZE = 4
_STATUS_200 = 0x88


class _Connection:
    def __init__(self, certificate: str, host: str, tcp: socket.socket) -> None:
        context = ssl.create_default_context(cafile=certificate)
        context.set_alpn_protocols(["h2"])
        self._host = host
        self._socket = context.wrap_socket(tcp, server_hostname=host)
        self._input = self._socket.makefile("rb")
        self._next_stream = 1
        self._socket.sendall(_PREFACE)
        self._send(_SETTINGS, 0, 0, b"")

    def close(self) -> None:
        self._input.close()
        self._socket.close()

    def _request(self, method: str, path: str, flags: int, headers: dict[str, str],
                 end_headers: int = _END_HEADERS) -> int:
        fields = {":method": method, ":scheme": "https", ":authority": self._host, ":path": path,
                  **headers}
        # Literal header fields without indexing (RFC 7541, section 6.2.2).
        block = b"".join(b"\0" + bytes([len(name)]) + name.encode() + bytes([len(value)])
                         + value.encode() for name, value in fields.items())
        stream, self._next_stream = self._next_stream, self._next_stream + 2
        self._send(_HEADERS, end_headers | flags, stream, block)
        return stream

    def _receive(self) -> tuple[int, int, int, bytes]:
        """Returns the next frame's type, flags, stream and payload."""
        length, kind, flags, stream = struct.unpack(">IBBI", b"\0" + self._input.read(9))
        if kind == _SETTINGS and not flags & _ACK:
            self._send(_SETTINGS, _ACK, 0, b"")
        return kind, flags, stream, self._input.read(length)

    def _send(self, kind: int, flags: int, stream: int, payload: bytes) -> None:
        self._socket.sendall(struct.pack(">IBBI", len(payload), kind, flags, stream)[1:] + payload)


class Uploads(_Connection):
    """Requests on one connection whose bodies are never sent."""

    def __init__(self, certificate: str, host: str, port: int) -> None:
        super().__init__(certificate, host, socket.create_connection(("127.0.0.1", port), 60))
        self._initial_window = 65_535
        self._updates: dict[int, int] = {}
        self.windows()

    def start(self, path: str, length: int) -> None:
        self._updates[self._request("PUT", path, 0, {"content-length": str(length)})] = 0

    def windows(self) -> list[int]:
        """How many bytes each upload may send, after a round trip to the server."""
        self._send(_PING, 0, 0, bytes(8))
        while True:
            kind, flags, stream, payload = self._receive()
            assert kind not in (_RESET, _GOAWAY), payload
            if kind == _SETTINGS and not flags & _ACK:
                settings = dict(struct.iter_unpack(">HI", payload))
                self._initial_window = settings.get(_INITIAL_WINDOW_SIZE, self._initial_window)
            elif kind == _WINDOW_UPDATE and stream:
                self._updates[stream] += int.from_bytes(payload, "big")
            elif kind == _PING and flags & _ACK:
                return [self._initial_window + update for update in self._updates.values()]


class StalledDownloads(_Connection):
    """Requests on one connection of which each response stops after its first 64 kB."""

    def __init__(self, certificate: str, host: str, address: tuple[str, int]) -> None:
        super().__init__(certificate, host, socket.create_connection(address, 60))
        self._send(_WINDOW_UPDATE, 0, 0, struct.pack(">I", 1 << 30))

    def start(self, path: str, count: int) -> None:
        for _ in range(count):
            self._request("GET", path, _END_STREAM, {"accept-encoding": "gzip"})

    def count_successes(self, count: int) -> int:
        """Waits for the headers of `count` responses, and returns how many have status 200."""
        statuses = []
        while len(statuses) < count:
            kind, _, _, payload = self._receive()
            assert kind != _GOAWAY, payload
            if kind == _HEADERS:
                statuses.append(payload[0])
        return statuses.count(_STATUS_200)


class Visits(_Connection):
    """Requests that follow each other on one connection, until the server asks for a new one."""

    has_ended = False

    def get(self, path: str) -> bytes:
        """Returns the response's body, which is empty if the server did not accept the request."""
        own, body = self._request("GET", path, _END_STREAM, {}), b""
        while True:
            kind, flags, stream, payload = self._receive()
            assert kind != _RESET, payload
            if kind == _GOAWAY:
                self.has_ended = True
                if int.from_bytes(payload[:4], "big") < own:
                    return body
            elif stream == own and kind in (_HEADERS, _DATA):
                body += payload if kind == _DATA else b""
                if flags & _END_STREAM:
                    return body


class Steps(_Connection):
    """Requests that a test sends in parts, whether or not the server has sent a GOAWAY."""

    def __init__(self, certificate: str, host: str, port: int) -> None:
        super().__init__(certificate, host, socket.create_connection(("127.0.0.1", port), 60))
        self._bodies: dict[int, bytes] = {}
        self._ended: set[int] = set()
        self._last_streams: list[int] = []

    def start(self, method: str, path: str) -> int:
        """Sends the headers, and returns the stream."""
        return self._request(method, path, 0, {})

    def finish(self, stream: int, body: bytes = b"") -> int:
        self._send(_DATA, _END_STREAM, stream, body)
        return stream

    def start_headers(self, path: str) -> int:
        """Sends a GET request whose header block is still open."""
        return self._request("GET", path, _END_STREAM, {}, end_headers=0)

    def finish_headers(self, stream: int) -> None:
        self._send(_CONTINUATION, _END_HEADERS, stream, b"\0\6accept\3*/*")

    def body(self, stream: int) -> bytes:
        """Reads until the server ends or resets the stream."""
        while stream not in self._ended:
            self._take_frame()
        return self._bodies.get(stream, b"")

    def next_goaway(self) -> int:
        """Returns the highest stream that the server's next GOAWAY accepts."""
        while not self._last_streams:
            self._take_frame()
        return self._last_streams.pop(0)

    def _take_frame(self) -> None:
        kind, flags, stream, payload = self._receive()
        if kind == _GOAWAY:
            self._last_streams.append(int.from_bytes(payload[:4], "big"))
        if kind == _DATA:
            self._bodies[stream] = self._bodies.get(stream, b"") + payload
        if kind == _RESET or kind in (_HEADERS, _DATA) and flags & _END_STREAM:
            self._ended.add(stream)
