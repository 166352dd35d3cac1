"""Stands before pebble, and adds what Debian 12's lacks: renewal information (RFC 9773), rate
limits, a profile, replicas that lag, and requests that hang."""

import base64
import http.client
import http.server
import json
import ssl
import threading
import urllib.parse
from typing import Any

from .acme import Pebble

WINDOWS = "/renewal-info/"
PAST = {"start": "2020-01-01T00:00:00.5Z", "end": "2020-01-02T02:00:00+02:00"}
FUTURE = {"start": "2099-01-01T00:00:00Z", "end": "2099-01-02T00:00:00Z"}


class AcmeFront(http.server.ThreadingHTTPServer):
    """Use as a context manager. `chain` and `key` are its own TLS files."""

    def __init__(self, pebble: Pebble, address: str, chain: str, key: str) -> None:
        super().__init__((address, 0), _Handler)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(chain, key)
        self.socket = context.wrap_socket(self.socket, server_side=True)
        self.pebble = pebble
        self.orders: list[dict[str, Any]] = []
        """What each new order has asked for."""
        self.asked: list[str] = []
        """The certificates whose window was asked for."""
        self.due: set[str] = set()
        """Those whose window has passed."""
        self.is_limited = False
        self.lags = False
        """The first request for each object gets 404."""
        self.seen: set[str] = set()
        self.may_validate = threading.Event()
        self.may_validate.set()
        self.finalizing = threading.Event()
        self.may_answer_finalize = threading.Event()
        self.may_answer_finalize.set()

    def __enter__(self) -> "AcmeFront":
        threading.Thread(target=self.serve_forever, daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self.may_validate.set()
        self.may_answer_finalize.set()
        self.shutdown()
        self.server_close()

    def handle_error(self, *_: object) -> None:
        """Tests kill its clients."""


class _Handler(http.server.BaseHTTPRequestHandler):
    server: AcmeFront
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def log_message(self, *_: object) -> None:
        pass

    def answer(self, status: int, headers: list[tuple[str, str]], body: bytes) -> None:
        self.send_response_only(status)
        for name, value in headers:
            if name.lower() not in ("content-length", "transfer-encoding"):
                self.send_header(name, value)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_POST(self) -> None:
        front = self.server
        sent = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.path.startswith(WINDOWS):
            front.asked.append(self.path.removeprefix(WINDOWS))
            window = PAST if front.asked[-1] in front.due else FUTURE
            return self.answer(200, [], json.dumps({"suggestedWindow": window}).encode())
        if self.path == "/order-plz" and front.is_limited:
            front.orders.append({})
            return self.answer(429, [("Retry-After", "7200")], json.dumps({
                "type": "urn:ietf:params:acme:error:rateLimited", "detail": "too many"}).encode())
        if front.lags and self.path.count("/") > 1 and self.path not in front.seen:
            front.seen.add(self.path)
            return self.answer(404, [], json.dumps({
                "type": "urn:ietf:params:acme:error:malformed", "detail": "not found"}).encode())
        if self.path.startswith("/chalZ"):
            front.may_validate.wait()
        behind = http.client.HTTPSConnection(
            urllib.parse.urlsplit(front.pebble.url).netloc,
            context=ssl.create_default_context(cafile=front.pebble.chain))
        behind.request(self.command, self.path, sent or None, dict(self.headers))
        answer = behind.getresponse()
        body = answer.read()
        behind.close()
        if self.path == "/dir":
            windows = f"https://{self.headers['Host']}{WINDOWS}"
            directory = json.loads(body)
            directory["meta"].setdefault("profiles", {"default": "the only one"})
            body = json.dumps({**directory, "renewalInfo": windows}).encode()
        if self.path == "/order-plz" and answer.status == 201:
            payload = base64.urlsafe_b64decode(json.loads(sent)["payload"] + "==")
            front.orders.append(json.loads(payload))
        if self.path.startswith("/finalize") and answer.status == 200:
            front.finalizing.set()
            front.may_answer_finalize.wait()
        return self.answer(answer.status, answer.getheaders(), body)

    do_GET = do_HEAD = do_POST
