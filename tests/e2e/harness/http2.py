"""A minimal HTTP/2 client that starts uploads and reports their flow control windows."""

import socket
import ssl
import struct

_PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
_HEADERS, _RESET, _SETTINGS, _PING, _GOAWAY, _WINDOW_UPDATE = 1, 3, 4, 6, 7, 8
_ACK, _END_HEADERS = 1, 4
_INITIAL_WINDOW_SIZE = 4


class Uploads:
    """Requests on one connection whose bodies are never sent."""

    def __init__(self, certificate: str, host: str, port: int) -> None:
        context = ssl.create_default_context(cafile=certificate)
        context.set_alpn_protocols(["h2"])
        self._host = host
        self._socket = context.wrap_socket(socket.create_connection(("127.0.0.1", port), 60),
                                           server_hostname=host)
        self._input = self._socket.makefile("rb")
        self._initial_window = 65_535
        self._updates: dict[int, int] = {}
        self._socket.sendall(_PREFACE)
        self._send(_SETTINGS, 0, 0, b"")
        self.windows()

    def close(self) -> None:
        self._input.close()
        self._socket.close()

    def start(self, path: str, length: int) -> None:
        fields = {":method": "PUT", ":scheme": "https", ":authority": self._host, ":path": path,
                  "content-length": str(length)}
        # Literal header fields without indexing (RFC 7541, section 6.2.2).
        block = b"".join(b"\0" + bytes([len(name)]) + name.encode() + bytes([len(value)])
                         + value.encode() for name, value in fields.items())
        stream = 2 * len(self._updates) + 1
        self._updates[stream] = 0
        self._send(_HEADERS, _END_HEADERS, stream, block)

    def windows(self) -> list[int]:
        """How many bytes each upload may send, after a round trip to the server."""
        self._send(_PING, 0, 0, bytes(8))
        while True:
            length, kind, flags, stream = struct.unpack(">IBBI", b"\0" + self._input.read(9))
            payload = self._input.read(length)
            assert kind not in (_RESET, _GOAWAY), payload
            if kind == _SETTINGS and not flags & _ACK:
                settings = dict(struct.iter_unpack(">HI", payload))
                self._initial_window = settings.get(_INITIAL_WINDOW_SIZE, self._initial_window)
                self._send(_SETTINGS, _ACK, 0, b"")
            elif kind == _WINDOW_UPDATE and stream:
                self._updates[stream] += int.from_bytes(payload, "big")
            elif kind == _PING and flags & _ACK:
                return [self._initial_window + update for update in self._updates.values()]

    def _send(self, kind: int, flags: int, stream: int, payload: bytes) -> None:
        self._socket.sendall(struct.pack(">IBBI", len(payload), kind, flags, stream)[1:] + payload)
