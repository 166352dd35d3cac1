"""The servers around a product. They run in its network namespace, and are not measured.

nginx serves the small response and the page. As a program, this file is either the application
that accepts uploads and WebSockets, or a TCP relay that simulates a distant client.
"""

import asyncio
import base64
import contextlib
import hashlib
import http.client
import pathlib
import pydoc
import socket
import ssl
import subprocess
import sys
import threading
import time

WEB_PORT, APPLICATION_PORT, RELAY_PORT, HTTPS_PORT = 8080, 8081, 8443, 443
"""Fixed ports cannot conflict, because each product has a network namespace of its own."""
BODY = "x" * 1024
PAGE_PATH = "/page.html"
PAGE_BYTES = 100_000
CHECK_PATH = "/check"
"""The authentication service. It admits any visitor who has a cookie."""
ROUND_TRIP_SECONDS = 0.04
BUFFER_BYTES = 1 << 20
WEBSOCKET_GUID = b"258EAFA5-E914-47DA-95CA-C5AB0DC85B11"


def web_server_command(folder: pathlib.Path) -> list[str]:
    """Writes the files of the web server into the new `folder`."""
    folder.mkdir()
    page = "".join(map(pydoc.html.document, (socket, ssl, subprocess, threading, http.client)))
    (folder / PAGE_PATH.lstrip("/")).write_bytes(page.encode()[:PAGE_BYTES])
    temporary_paths = "".join(f"{kind}_temp_path {folder}/{kind};"
                              for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    (folder / "nginx.conf").write_text(f"""
        daemon off; master_process off; user root; pid {folder}/pid; error_log stderr;
        events {{ worker_connections 1000; }}
        http {{
            access_log off; keepalive_requests 1000000; sendfile on; {temporary_paths}
            server {{
                listen {WEB_PORT};
                location / {{ default_type application/octet-stream; return 200 "{BODY}"; }}
                location = {PAGE_PATH} {{ default_type text/html; root {folder}; }}
                location = {CHECK_PATH} {{
                    if ($http_cookie = '') {{ return 401; }}
                    add_header Remote-User admin; return 200;
                }}
            }}
        }}""")
    return ["/usr/sbin/nginx", "-e", "stderr", "-c", str(folder / "nginx.conf")]


def command_for(role: str) -> list[str]:
    """`role` is "application" or "relay"."""
    return ["prlimit", "--nofile=4096", sys.executable, "-I", __file__, role]


async def serve_application(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    with contextlib.closing(writer), contextlib.suppress(OSError, asyncio.IncompleteReadError):
        while True:
            lines = (await reader.readuntil(b"\r\n\r\n")).split(b"\r\n")
            headers = {name.lower(): value.strip()
                       for name, _, value in (line.partition(b":") for line in lines)}
            if key := headers.get(b"sec-websocket-key"):
                proof = base64.b64encode(hashlib.sha1(key + WEBSOCKET_GUID).digest())
                writer.write(b"HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\n"
                             b"Upgrade: websocket\r\nSec-WebSocket-Accept: %s\r\n\r\n" % proof)
                await reader.read()
                return
            left = int(headers.get(b"content-length", 0))
            while left:
                left -= len(await reader.readexactly(min(left, BUFFER_BYTES)))
            writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s"
                         % (len(BODY), BODY.encode()))


async def forward_delayed(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    """Delays the bytes of one direction by half a round trip, without limiting their rate."""
    chunks: asyncio.Queue[tuple[float, bytes]] = asyncio.Queue()

    async def receive() -> None:
        with contextlib.suppress(OSError):
            while data := await reader.read(BUFFER_BYTES):
                chunks.put_nowait((time.monotonic() + ROUND_TRIP_SECONDS / 2, data))
        chunks.put_nowait((0, b""))

    async def send() -> None:
        while (chunk := await chunks.get())[1] and not writer.is_closing():
            await asyncio.sleep(chunk[0] - time.monotonic())
            writer.write(chunk[1])
        writer.close()

    await asyncio.gather(receive(), send())


async def serve_relay(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    from_product, to_product = await asyncio.open_connection("127.0.0.1", HTTPS_PORT)
    await asyncio.gather(forward_delayed(reader, to_product), forward_delayed(from_product, writer))


async def main(role: str) -> None:
    handler, port = {"application": (serve_application, APPLICATION_PORT),
                     "relay": (serve_relay, RELAY_PORT)}[role]
    server = await asyncio.start_server(handler, "0.0.0.0", port, limit=BUFFER_BYTES)
    await server.serve_forever()


if __name__ == "__main__":
    asyncio.run(main(sys.argv[1]))
