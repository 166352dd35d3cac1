"""The access log names the application and the backend of each request, in one format behind every
proxy, and no secret. SCRIMP_ENGINE names the proxy."""

import json
import os
import re
import signal
import socket
import stat
import subprocess
import tempfile
import threading
import unittest

from harness.proxy import version_of
from harness.request_case import CLIENT, ENGINE, OPEN, SITE, RequestCase
from harness.wait import wait_until

AGENT = 'Mozilla/5.0 "quoted" \\ %[src] $host {http.request.host}'
SECRETS = {"Authorization": "Bearer hush-1", "Cookie": "session=hush-2", "X-Api-Key": "hush-3",
           "Proxy-Authorization": "Basic hush-4"}
URI = "/below/x?q=%22a%22&r=[b]"


class LogDaemon:
    """Has the lines that come to a socket, as `journalctl -o cat` shows them."""

    def __init__(self, path):
        self.text = ""
        self._socket = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self._socket.bind(path)
        threading.Thread(target=self._listen, daemon=True).start()

    def _listen(self):
        while True:
            line = self._socket.recv(65536).decode()
            self.text += re.sub(r"^<\d+>.*?: ", "", line).rstrip("\n") + "\n"


class AccessLog(RequestCase):
    APPLICATIONS = {"guarded": {"allow": ["203.0.113.0/24"]}, "hasty": {"read-timeout": "300ms"}}

    @classmethod
    def setUpClass(cls):
        cls.path = os.path.join(cls.enterClassContext(tempfile.TemporaryDirectory()), "access.log")
        cls.daemon = LogDaemon(cls.path) if ENGINE == "haproxy" else None
        cls.SETTINGS = {"access-log": cls.path, "traffic-metrics": True}
        super().setUpClass()

    def text(self):
        if self.daemon:
            return self.daemon.text
        with open(self.path, encoding="utf-8") as log:
            return log.read()

    def entry(self, uri):
        """The line about the only request for this URI."""
        wait_until(lambda: f'"{uri}"' in self.text().replace("\\/", "/").replace('\\"', '"'), 10,
                   f"a line about {uri}")
        lines = [json.loads(line) for line in self.text().splitlines()]
        found = [line for line in lines if line["request"]["uri"] == uri]
        self.assertEqual(len(found), 1, found)
        return found[0]

    def test_a_request_has_its_application_and_backend_and_no_secret(self):
        answer = self.get(URI, headers={**SECRETS, "User-Agent": AGENT,
                                        "Referer": "https://a.test/\\"}, method="DELETE")
        self.assertEqual(answer.status, 200)
        line = self.entry(URI)
        self.assertRegex(line["upstream"], rf"^site/127\.[0-9.]+:{self.server.port}$")
        self.assertEqual(line["status"], 200)
        self.assertGreater(line["size"], 0)
        self.assertGreaterEqual(line["duration"], 0)
        request = line["request"]
        self.assertEqual((request["remote_ip"], request["method"]), (CLIENT, "DELETE"))
        self.assertEqual(request["host"].partition(":")[0], SITE)
        if ENGINE != "caddy":
            self.assertEqual(request["headers"],
                             {"User-Agent": [AGENT], "Referer": ["https://a.test/\\"]})
        if ENGINE == "nginx":
            self.assertIs(line["has_credentials"], True)
        self.assertNotIn("hush", self.text())

    def test_a_refused_request_has_its_application_and_one_for_nobody_has_none(self):
        self.assertEqual(self.get("/refused", host="guarded.scrimp.test").status, 403)
        line = self.entry("/refused")
        self.assertEqual((line["status"], line["upstream"].partition("/")[0]), (403, "guarded"))
        self.assertEqual(self.get("/nobody", host="nobody.scrimp.test").status, 503)
        self.assertIn(self.entry("/nobody")["upstream"].partition("/")[0], ("", "-"))
        self.assertEqual(self.get_plain(OPEN, "/redirected")[0], 301)
        self.assertEqual(self.entry("/redirected")["status"], 301)

    def test_goaccess_reads_every_line_also_after_a_reload(self):
        self.cluster.nginx.reload()
        self.cluster.wait_quiet(0.5)
        self.assertEqual(self.get("/never", host="hasty.scrimp.test", seconds=20).status, 504)
        self.entry("/never")
        text = self.text()
        if "client_ip" not in text and version_of("goaccess", "-V") >= (1, 9):
            text = text.replace("remote_ip", "client_ip")
        report = json.loads(subprocess.run(
            ["goaccess", "--log-format=CADDY", "--no-global-config", "-o", "json", "-"], input=text,
            capture_output=True, text=True, check=True).stdout)
        self.assertEqual(report["general"]["valid_requests"], len(text.splitlines()))
        late = next(row for row in report["requests"]["data"] if row["data"] == "/never")
        self.assertGreater(late["maxts"], 200_000, "microseconds, of a timeout of 300 ms")

    @unittest.skipUnless(ENGINE == "nginx", "Caddy rotates its log itself, HAProxy has no file")
    def test_logrotate_can_move_the_log_of_nginx(self):
        self.assertEqual(stat.S_IMODE(os.stat(self.path).st_mode), 0o640)
        self.get("/before")
        self.entry("/before")
        os.rename(self.path, f"{self.path}.1")
        os.kill(self.cluster.nginx.pid, signal.SIGUSR1)
        wait_until(lambda: os.path.exists(self.path), 10, "nginx has a new log")

        def has_line():
            self.get("/after")
            return "/after" in self.text()
        wait_until(has_line, 10, "a line in the new log")


if __name__ == "__main__":
    unittest.main()
