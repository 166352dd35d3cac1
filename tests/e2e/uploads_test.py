"""Large bodies. The speed of an HTTP/2 upload over a long distance depends on the flow control
window, so the tests examine the window instead of the time. SCRIMP_ENGINE names the proxy."""

import base64
import itertools
import json
import os
import pathlib
import re
import shutil
import unittest

from harness.http2 import StalledDownloads, Uploads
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

    def upload(self, host: str, version: str, size: int = 3 * MEGABYTE,
               accept: str = "*/*") -> int:
        """The number of bytes that the application has received."""
        path = os.path.join(self.cluster.directory, "video")
        with open(path, "wb") as file:
            file.write(bytes(size))
        port = self.cluster.nginx.https_port
        response = run("curl", "--silent", "--fail", "--noproxy", "*", version, "--cacert",
                       self.cluster.nginx.chain, "--resolve", f"{host}:{port}:127.0.0.1",
                       "--header", "Expect:", "--header", f"Accept: {accept}",
                       "--upload-file", path, f"https://{host}:{port}/video")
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

    @unittest.skipUnless(ENGINE == "nginx", "the other proxies have no temporary files")
    def test_bodies_need_no_disk(self) -> None:
        for name in ("body", "proxy"):
            folder = pathlib.Path(self.cluster.nginx.prefix, name)
            shutil.rmtree(folder)
            folder.touch()
            self.addCleanup(folder.mkdir)
            self.addCleanup(folder.unlink)
        for host, version, size, accept in itertools.product(
                (OPEN, WITH_OPTIONS), ("--http2", "--http1.1"), (59_999, 60_000, 900_000),
                ("text/html", "application/json, text/event-stream")):
            self.assertEqual(self.upload(host, version, size, accept), size)
        size = 20 * MEGABYTE
        self.server.answers["/buffered"] = (b"HTTP/1.1 200 OK\r\nX-Accel-Buffering: yes\r\n"
                                            b"Content-Length: %d\r\n\r\n" % size + bytes(size))
        self.assertEqual(len(self.get("/buffered").body), size)


@unittest.skipUnless(ENGINE == "nginx", "the figure is nginx's")
class SlowDownloads(RequestCase):
    def worker_kilobytes(self) -> int:
        return sum(int(re.findall(r"RssAnon:\s+(\d+)",
                                  pathlib.Path(f"/proc/{worker}/status").read_text())[0])
                   for worker in self.cluster.nginx.workers())

    def test_a_compressed_response_needs_less_than_290_kilobytes(self) -> None:
        script = base64.b64encode(os.urandom(200_000))
        self.server.answers["/app.js"] = (b"HTTP/1.1 200 OK\r\nContent-Type: text/javascript\r\n"
                                          b"Content-Length: %d\r\n\r\n" % len(script) + script)
        before = self.worker_kilobytes()
        phone = StalledDownloads(self.cluster.nginx.chain, OPEN,
                                 ("127.0.0.1", self.cluster.nginx.https_port))
        self.addCleanup(phone.close)
        phone.start("/app.js", 100)
        self.assertEqual(phone.count_successes(100), 100)
        self.assertLess(self.worker_kilobytes() - before, 100 * 290)


if __name__ == "__main__":
    unittest.main()
