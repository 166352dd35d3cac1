"""Large uploads over HTTP/2. Their speed over a long distance depends on the flow control window,
so the tests examine the window instead of the time. SCRIMP_ENGINE names the proxy."""

import json
import os
import unittest

from harness.http2 import Uploads
from harness.process import run
from harness.request_case import ENGINE, OPEN, RequestCase
from harness.wait import wait_until

MEGABYTE = 1 << 20
WITH_OPTIONS = "files.scrimp.test"
LARGE_BUFFERS_MAX = 32


class Http2Uploads(RequestCase):
    APPLICATIONS = {"files": {"body-limit": "1g", "allow": ["127.0.0.0/8"]}}

    def start_uploads(self, host: str, count: int) -> Uploads:
        """Returns when the application has received the headers of all of them."""
        uploads = Uploads(self.cluster.nginx.chain, host, self.cluster.nginx.https_port)
        self.addCleanup(uploads.close)
        path = f"/{self._testMethodName}/{host}"
        for _ in range(count):
            uploads.start(path, 100 * MEGABYTE)
        if ENGINE == "nginx":
            wait_until(lambda: self.server.asked[path] == count, 20, "all uploads have begun")
        return uploads

    def upload(self, host: str, version: str) -> int:
        """The number of bytes that the application has received."""
        path = os.path.join(self.cluster.directory, "video")
        with open(path, "wb") as file:
            file.write(bytes(3 * MEGABYTE))
        port = self.cluster.nginx.https_port
        response = run("curl", "--silent", "--fail", "--noproxy", "*", version, "--cacert",
                       self.cluster.nginx.chain, "--resolve", f"{host}:{port}:127.0.0.1",
                       "--header", "Expect:", "--upload-file", path, f"https://{host}:{port}/video")
        return int(json.loads(response)["bytes"])

    def test_a_client_may_send_a_megabyte_without_waiting(self) -> None:
        for host in (OPEN, WITH_OPTIONS):
            self.assertGreaterEqual(self.start_uploads(host, 1).windows()[0], MEGABYTE, host)

    def test_many_uploads_share_a_limited_number_of_large_buffers(self) -> None:
        windows = [window for host in (OPEN, WITH_OPTIONS)
                   for window in self.start_uploads(host, 25).windows()]
        if ENGINE == "nginx":  # The other proxies do not allocate the window in advance.
            self.assertIn(sum(window >= MEGABYTE for window in windows),
                          range(LARGE_BUFFERS_MAX - 2, LARGE_BUFFERS_MAX + 1))
        for host in (OPEN, WITH_OPTIONS):
            for version in ("--http2", "--http1.1"):
                self.assertEqual(self.upload(host, version), 3 * MEGABYTE, (host, version))


if __name__ == "__main__":
    unittest.main()
