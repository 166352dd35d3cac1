"""An application in threads of the test that responds to every GET with the same secret."""

import http.server
import socketserver
import threading
import unittest

SECRET = "Zx81k"


class _Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response_only(200)
        self.send_header("Content-Length", str(len(SECRET)))
        self.end_headers()
        self.wfile.write(SECRET.encode())

    def log_message(self, *_: object) -> None:
        pass


def _run(case: unittest.TestCase, server: socketserver.BaseServer) -> None:
    case.addCleanup(server.server_close)
    threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
    case.addCleanup(server.shutdown)


def serve_on_port(case: unittest.TestCase) -> str:
    """Listens on 127.0.0.1 until the test ends. Returns the port."""
    server = socketserver.ThreadingTCPServer(("127.0.0.1", 0), _Handler)
    _run(case, server)
    return str(server.server_address[1])


def serve_on_socket(case: unittest.TestCase, path: str) -> str:
    """Listens on a Unix socket until the test ends. Returns the path."""
    _run(case, socketserver.ThreadingUnixStreamServer(path, _Handler))
    return path
