"""The application behind every site. It runs on the machines: application.py NAME PORT

Each response has the header `X-Served-By: NAME HOST`. /slow responds after SLOW_SECONDS, /crash
drops the connection, /auth requires credentials, and /socket is a WebSocket that sends a message
every MESSAGE_SECONDS. /app.js is a script that hardly shrinks when compressed. The files
/run/PORT.broken, /run/PORT.busy and /run/PORT.starts-slowly make it misbehave. The broken version
forces HTTPS, so only requests with X-Forwarded-Proto see its error.
"""

import asyncio
import base64
import contextlib
import hashlib
import os
import re
import signal
import socket
import sys
import time

SLOW_SECONDS = 2.0
MESSAGE_SECONDS = 0.5
STARTING_SECONDS = 3
_READY_AT = time.monotonic() + STARTING_SECONDS
MESSAGE = b"\x81\x04tick"
_WEBSOCKET_GUID = b"258EAFA5-E914-47DA-95CA-C5AB0DC85B11"
_SCRIPT = base64.b64encode(os.urandom(200_000))
_BACKLOG = 4096
"""While the process is stopped, the kernel must still accept a whole crowd's connections."""


def _has_mode(mode: str) -> bool:
    return os.path.exists(f"/run/{sys.argv[2]}.{mode}")


def _status_for(request: bytes) -> bytes:
    if request.startswith(b"GET /auth ") and b"authorization:" not in request.lower():
        return b"401 Unauthorized"
    if not _has_mode("broken"):
        return b"200 OK"
    if b"x-forwarded-proto:" not in request.lower():
        return b"301 Moved Permanently"
    return b"500 Internal Server Error"


async def _send_messages(request: bytes, identity: bytes, writer: asyncio.StreamWriter) -> None:
    key, = re.findall(rb"(?i)sec-websocket-key: (\S+)", request)
    proof = base64.b64encode(hashlib.sha1(key + _WEBSOCKET_GUID).digest())
    writer.write(b"HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\n"
                 b"Upgrade: websocket\r\nSec-WebSocket-Accept: %s\r\n%s\r\n" % (proof, identity))
    while True:
        await asyncio.sleep(MESSAGE_SECONDS)
        writer.write(MESSAGE)
        await writer.drain()


async def _serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    identity = f"X-Served-By: {sys.argv[1]} {socket.gethostname()}\r\n".encode()
    with (contextlib.closing(writer),
          contextlib.suppress(ConnectionError, EOFError, asyncio.CancelledError)):
        while time.monotonic() > _READY_AT or not _has_mode("starts-slowly"):
            request = await reader.readuntil(b"\r\n\r\n")
            if length := re.search(rb"(?i)\ncontent-length: (\d+)", request):
                await reader.readexactly(int(length[1]))
            match request.split()[1]:
                case b"/app.js":
                    writer.write(b"HTTP/1.1 200 OK\r\nContent-Type: text/javascript\r\n"
                                 b"Content-Length: %d\r\n\r\n%s" % (len(_SCRIPT), _SCRIPT))
                    continue
                case b"/crash":
                    return
                case b"/socket":
                    await _send_messages(request, identity, writer)
                case b"/slow":
                    await asyncio.sleep(SLOW_SECONDS)
                case b"/health" if _has_mode("busy"):
                    await asyncio.sleep(5 * SLOW_SECONDS)
            writer.write(b"HTTP/1.1 %s\r\nContent-Length: 0\r\n%s\r\n"
                         % (_status_for(request), b"" if b" /auth " in request else identity))


async def _main() -> None:
    server = await asyncio.start_server(_serve, "0.0.0.0", int(sys.argv[2]), backlog=_BACKLOG)
    is_stopping = asyncio.Event()
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, is_stopping.set)
    await is_stopping.wait()
    # docs/health.md requires an application to finish its running requests before it exits.
    server.close()
    await asyncio.sleep(SLOW_SECONDS)


if __name__ == "__main__":
    asyncio.run(_main())
