"""A mock of Cloudflare's edge together with cloudflared, whose service is http://localhost:80.

cloudflared keeps the Host header, does not follow redirects, and adds only its connector's tag
(ingress/origin_proxy.go and proxy/proxy.go in its source). The edge appends the visitor to
X-Forwarded-For after a comma without a space (cloudflared's issue 1426), replaces the other headers
below, and passes on the rest.
"""

import contextlib
import http.client
import http.server
import json
import ssl
import threading
from collections.abc import Iterator
from typing import Any

from .machines.network import Network


class _Edge(http.server.ThreadingHTTPServer):
    scheme: str
    origin: Network

    def handle_error(self, *_: Any) -> None:
        pass  # A backend's probe connects without sending a request.


class _Forwarder(http.server.BaseHTTPRequestHandler):
    server: _Edge

    def _origin_headers(self) -> dict[str, str]:
        visitor = self.client_address[0]
        return {name.title(): value for name, value in self.headers.items()} | {
            "X-Forwarded-For": ",".join([*self.headers.get_all("X-Forwarded-For", []), visitor]),
            "X-Forwarded-Proto": self.server.scheme,
            "Cf-Connecting-Ip": visitor,
            "Cf-Visitor": json.dumps({"scheme": self.server.scheme}, separators=(",", ":")),
            "Cf-Ray": "0123456789abcdef-FRA",
            "Cf-Warp-Tag-Id": "00000000-0000-4000-8000-000000000000",
            "Cdn-Loop": "cloudflare; loops=1",
            "Connection": "keep-alive"}

    def do_GET(self) -> None:
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", timeout=60)) as origin:
            with self.server.origin.enter():
                origin.connect()
            origin.request("GET", self.path, headers=self._origin_headers())
            response = origin.getresponse()
            body = response.read()
        self.send_response_only(response.status)
        for name, value in response.getheaders():
            if name.lower() not in ("connection", "transfer-encoding"):
                self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: Any) -> None:
        pass


@contextlib.contextmanager
def cloudflare_tunnel(address: str, chain: str, key: str, origin: Network) -> Iterator[None]:
    """The edge listens on ports 80 and 443 of `address`, and cloudflared runs in `origin`."""
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(chain, key)
    with contextlib.ExitStack() as stack:
        for scheme, port in (("http", 80), ("https", 443)):
            edge = stack.enter_context(_Edge((address, port), _Forwarder))
            edge.scheme, edge.origin = scheme, origin
            if scheme == "https":
                edge.socket = tls.wrap_socket(edge.socket, server_side=True,
                                              do_handshake_on_connect=False)
            threading.Thread(target=edge.serve_forever, args=(0.02,), daemon=True).start()
            stack.callback(edge.shutdown)
        yield
