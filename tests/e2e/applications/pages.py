"""Serves one port for each argument. The file /srv/PORT says how that port responds, as JSON that
maps a path, or "*", to a status and headers. Visits are counted in /srv/PORT.visits."""

import http.server
import json
import pathlib
import sys
import threading
import time


class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        rules = pathlib.Path(f"/srv/{self.server.server_port}")
        if self.headers.get("User-Agent") == "scrimplb-visit":
            with rules.with_suffix(".visits").open("a") as visits:
                print(self.path, file=visits)
        pages = json.loads(rules.read_text())
        key = "cookie" if "Cookie" in self.headers else self.path
        status, headers = pages.get(key, pages["*"])
        time.sleep(headers.pop("delay", 0))
        if not status:
            return
        self.send_response(status)
        for name, value in {**headers, "Content-Length": "0"}.items():
            self.send_header(name, value)
        self.end_headers()

    def log_message(self, *_):
        pass


for port in sys.argv[1:]:
    server = http.server.ThreadingHTTPServer(("", int(port)), Page)
    threading.Thread(target=server.serve_forever).start()
