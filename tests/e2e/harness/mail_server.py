"""A mail server with TLS and a password, which keeps the messages that it receives."""

import base64
import socketserver
import ssl


class MailServer(socketserver.ThreadingTCPServer):
    """Listens on port 465. Each entry of `messages` has the login and the text of one message."""

    allow_reuse_address = daemon_threads = True

    def __init__(self, address: str, tls: ssl.SSLContext) -> None:
        super().__init__((address, 465), _Session)
        self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.messages: list[tuple[bytes, bytes]] = []


class _Session(socketserver.StreamRequestHandler):
    server: MailServer

    def _ask(self, reply: str) -> bytes:
        self.wfile.write(f"{reply}\r\n".encode())
        return self.rfile.readline()

    def handle(self) -> None:
        login = b""
        line = self._ask("220 ready")
        while line and not line.startswith(b"QUIT"):
            reply = "250 OK"
            if line.startswith(b"EHLO"):
                reply = "250-hello\r\n250 AUTH PLAIN"
            elif line.startswith(b"AUTH"):
                login, reply = base64.b64decode(self._ask("334 ")), "235 accepted"
            elif line.startswith(b"DATA"):
                text = self._ask("354 go on")
                while (more := self.rfile.readline()) not in (b".\r\n", b""):
                    text += more
                self.server.messages.append((login, text))
            line = self._ask(reply)
        self.wfile.write(b"221 bye\r\n")
