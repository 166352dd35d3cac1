"""A stalled disk costs nginx's log lines, and no requests. A healthy one costs neither."""

import collections
import concurrent.futures
import contextlib
import ctypes
import fcntl
import http.client
import json
import os
import pathlib
import re
import subprocess
import unittest

from harness.case import ClusterCase
from harness.cluster import Cluster
from harness.node import application, unchecked
from harness.packaged import Packaged, add_helper, with_packaged_workers
from harness.socket_client import ask
from harness.wait import wait_until

SHOP, GONE, ADMIN = (f"{name}.scrimp.test" for name in ("shop", "gone", "admin"))
HASH = "$apr1$scrimplb$kbHASNkRv2hyWKDlCDk861"
LONG = "x" * 6000
CLONE_NEWNS = 0x20000


def setUpModule():
    """Gives the tests a /run in memory, as on a server."""
    if ctypes.CDLL(None).unshare(CLONE_NEWNS) != 0:
        raise unittest.SkipTest("needs the right to mount")
    subprocess.run("mount --make-rprivate / && mount -t tmpfs -o mode=755 tmpfs /run", shell=True,
                   check=True)


class LogRelay(ClusterCase):
    def make_cluster(self):
        cluster = with_packaged_workers(Cluster())
        main = pathlib.Path(cluster.nginx.main)  # The servers' log has Debian's level.
        main.write_text(main.read_text().replace(
            "http {\n", f"http {{\nerror_log {cluster.nginx.error_log};\n"))
        return cluster

    def setUp(self):
        super().setUp()
        cluster, self.nginx = self.cluster, self.cluster.nginx
        self.requests = pathlib.Path(self.nginx.prefix, "requests.log")
        self.errors = pathlib.Path(self.nginx.error_log)
        self.packaged = Packaged(cluster, add_helper(cluster))
        self.addCleanup(self.packaged.stop)
        backend = cluster.add_backend("one")
        http, port = self.nginx.http_port, backend.server.port
        backend.node.config["backend-config"]["applications"] = [
            application("shop", http, port, [SHOP]),
            unchecked(application("gone", http, 1, [GONE])),
            {**application("admin", self.nginx.https_port, port, [ADMIN]),
             "basic-auth": [f"ann:{HASH}"]}]
        backend.start()
        wait_until(lambda: self.visit(SHOP, ["/"]) == {200} and self.visit(GONE, ["/"]) == {503},
                   30, "the sites are served")
        cluster.wait_quiet(0.5)
        self.wait_diverted()

    def wait_diverted(self):
        def writes_spool(worker):
            return any(os.readlink(each).startswith("/run/scrimplb-")
                       for each in pathlib.Path(f"/proc/{worker}/fd").iterdir())

        wait_until(lambda: sum(map(writes_spool, self.nginx.workers())) >= 2, 20,
                   "the workers write to memory")

    def visit(self, host, paths):
        """Returns the statuses."""
        connection = http.client.HTTPConnection("127.0.0.1", self.nginx.http_port, 20)
        statuses = set()
        for path in paths:
            connection.request("GET", path, headers={"Host": host})
            response = connection.getresponse()
            response.read()
            statuses.add(response.status)
        connection.close()
        return statuses

    def logged(self, prefix):
        lines = self.requests.read_text().splitlines(keepends=True)
        uris = (json.loads(line)["request"]["uri"] for line in lines if line.endswith("\n"))
        return collections.Counter(uri for uri in uris if uri.startswith(prefix))

    def lost(self):
        metrics = ask(self.cluster.balancer, "/metrics").text
        return int(re.search(r"^scrimplb_proxy_log_lines_lost_total (\d+)", metrics, re.M)[1])

    def stall(self, log):
        """Replaces the log with a full pipe, and returns its reading end."""
        os.mkfifo(f"{log}.pipe")
        pipe = os.open(f"{log}.pipe", os.O_RDWR | os.O_NONBLOCK)
        self.addCleanup(os.close, pipe)
        os.write(pipe, b"\n" * fcntl.fcntl(pipe, fcntl.F_SETPIPE_SZ, 4096))
        os.rename(f"{log}.pipe", log)
        # nginx's master would hang when it opens the pipe again, and then leave its workers behind.
        self.addCleanup(log.unlink, missing_ok=True)
        return pipe

    def test_every_line_arrives_once_during_a_restart_and_errors_keep_their_form(self):
        sent, is_done = [], False

        def send():
            while not is_done:
                paths = [f"/n{len(sent) + i}?{LONG * (i == 0)}" for i in range(20)]
                self.assertEqual(self.visit(SHOP, paths), {200})
                sent.extend(paths)

        with concurrent.futures.ThreadPoolExecutor() as pool:
            sending = pool.submit(send)
            try:
                with self.packaged.daemon_stopped():
                    self.visit(SHOP, ["/stopped"])
                    wait_until(lambda: self.logged("/stopped"), 10, "nginx writes the log itself")
                self.wait_diverted()
            finally:
                is_done = True
            sending.result()
        wait_until(lambda: len(self.logged("/n")) == len(sent), 10, "all lines are in the log")
        self.assertEqual(self.logged("/n"), collections.Counter(sent))
        self.assertEqual(self.lost(), 0)
        self.assertNotIn("disk-failing", self.cluster.balancer.codes())

        self.visit(GONE, ["/refused"])
        wrong = self.cluster.get(ADMIN, headers={"Authorization": "Basic YW5uOndyb25n"})
        self.assertEqual(wrong.status, 401)
        pattern = (r'^\d{4}/\d\d/\d\d [\d:]{8} \[error\] \d+#\d+: \*\d+ user "ann": '
                   r"password mismatch, client: 127\.")
        wait_until(lambda: re.search(pattern, self.nginx.log(), re.M), 10, "fail2ban's line")
        wait_until(lambda: "GET /refused" in self.nginx.log(), 10, "the refusal is logged")
        self.assertEqual(self.nginx.log().count("GET /refused"), 2, "the tries of one request")

    def test_a_stalled_disk_loses_counted_lines_and_no_request(self):
        pipes = [self.stall(self.requests), self.stall(self.errors)]
        self.addCleanup(self.errors.unlink)
        paths = [f"/n{i}?{LONG}" for i in range(1200)]
        self.assertEqual(self.visit(GONE, paths), {503})
        wait_until(self.lost, 20, "lines are counted as lost")
        self.assertEqual(self.visit(SHOP, ["/"]), {200})
        self.assertIn("disk-failing", self.cluster.balancer.codes())
        wait_until(lambda: sum(spool.stat().st_blocks * 512 for spool in
                               pathlib.Path("/run").glob("scrimplb-*")) < 9 << 20,
                   10, "the spools keep 4 MB each")

        texts = dict.fromkeys(pipes, b"")

        def read_logs():
            """Returns how often each request is in each log, once the last one is there."""
            for pipe in pipes:
                fcntl.fcntl(pipe, fcntl.F_SETPIPE_SZ, 1 << 20)
                with contextlib.suppress(BlockingIOError):
                    texts[pipe] += os.read(pipe, 1 << 20)
            found = [collections.Counter(re.findall(rb"/n(\d+)\?", text))
                     for text in texts.values()]
            return [each[b"1199"] for each in found] == [1, 2] and found

        requests, errors = wait_until(read_logs, 20, "the latest lines arrive after the stall")
        self.assertEqual((max(requests.values()), max(errors.values())), (1, 2))
        missing = 3 * len(paths) - requests.total() - errors.total()
        self.assertGreater(missing, 0)
        self.assertIn(self.lost() - missing, range(20), "the node's own visits are logged too")


if __name__ == "__main__":
    unittest.main()
