"""A ClusterCase whose applications all live in one process, and traffic through whatever happens."""

import contextlib
import os
import signal
import threading
import time

from . import loss
from .case import WEB, ClusterCase
from .cluster import Cluster
from .proxy import SHORT_SHUTDOWN_SECONDS
from .size import load_text
from .traffic import Hosts, Traffic
from .wait import join

PATIENCE = 120
"""Liveness only."""

RATE_MIN = 100


class TrafficCase(ClusterCase):
    """`load` are Traffic's rate, talks, slow and slow_seconds; `quiet` the seconds before an event, to
    compare with, and after it, for what it left behind."""

    load = {"rate": 1000}
    quiet = 3
    unannounced = None
    """As in loss.account."""
    maxDiff = None

    def setUp(self):
        self.rows = []
        self.dead = []
        self.hosts = self.enterContext(Hosts())
        super().setUp()
        self.nginx, self.balancer = self.cluster.nginx, self.cluster.balancer
        self.trusted = self.nginx.chain

    def make_cluster(self):
        """With the nginx module, old workers keep their WebSockets as they do after `setup`."""
        limits = {} if loss.HAS_HANDOVER else {"shutdown_seconds": SHORT_SHUTDOWN_SECONDS}
        return Cluster(make_application=self.hosts.application, **limits)

    def lower_load(self):
        """Lowers the rate until the traffic alone needs at most half of the machine's cores."""
        while True:
            with Traffic(self.trusted, WEB, self.nginx.https_port, **self.load):
                time.sleep(1)
                share = _busy_share(3)
            print(f"{self.load['rate']} requests a second need {share:.0%} of the cores", flush=True)
            if share <= 0.5 or self.load["rate"] <= RATE_MIN:
                return
            self.load = {**self.load, "rate": self.load["rate"] * 9 // 10}

    @contextlib.contextmanager
    def row(self, event, times, host=WEB):
        """Traffic around the block, in which the event takes place `times` times; a loss.Row is
        appended to rows. Yields the Traffic."""
        self.cluster.wait_quiet(0.5)
        failed_before, reloads = len(self.nginx.failed_requests()), self.nginx.reloads()
        traffic = Traffic(self.trusted, host, self.nginx.https_port, **self.load)
        with traffic:
            traffic.mark("quiet")
            time.sleep(self.quiet)
            traffic.mark("during")
            began = time.monotonic()
            yield traffic
            seconds = time.monotonic() - began
            traffic.mark("after")
            time.sleep(self.quiet)
        said = loss.account(traffic.failures, self.dead, self.nginx, failed_before, self.hosts.saw,
                            self.unannounced)
        self.rows.append(loss.Row(
            event, times, seconds, traffic.sent, *said, traffic.report["Resent"],
            traffic.report["TalksMoved"], traffic.phase("quiet"), traffic.phase("during"),
            self.nginx.reloads() - reloads))

    def print_rows(self):
        print("\n" + ", ".join(f"{key} {value}" for key, value in self.load.items()) +
              f"; milliseconds; {time.strftime('%F %H:%M')}, {load_text()}")
        print(loss.table(self.rows), flush=True)

    def assert_nothing_lost(self):
        for row in self.rows:
            with self.subTest(row.event):
                self.assertEqual([failure.text for failure in row.failures[:20]], [])
                self.assertLessEqual(row.unpromised_requests,
                                     row.requests * loss.UNPROMISED_SHARE_MAX)
        self.assertEqual(self.nginx.failed_reloads(), [])
        self.assertNotIn("worker_connections are not enough", self.nginx.log())

    def add(self, prefix, count):
        """Backends whose applications run and whose nodes are not started."""
        return [self.cluster.add_backend(f"{prefix}{i}") for i in range(count)]

    def start_all(self, backends):
        for backend in backends:
            backend.start()
        self.cluster.wait_routed(*backends, seconds=PATIENCE)
        names = [backend.name for backend in self.cluster.backends.values()]
        self.cluster.wait_answered_by(WEB, names)

    def kill(self, *backends):
        """Their hosts are gone, all in the same moment."""
        self.dead.extend(backends)
        for backend in backends:
            os.kill(backend.node.pid, signal.SIGKILL)
            backend.server.kill()
        for backend in backends:
            backend.kill()  # Waits for what was told.

    def vanish(self, network, backend):
        """As when its host loses its power; the moment at which it did."""
        network.vanish(backend.node.address)
        moment = time.monotonic()
        backend.server.vanish()
        self.dead.append(backend)
        return moment

    def leave(self, backends, pause):
        """As service managers do it: a node is told to go, and once it says that it is safe, the
        application ends."""
        ends = []
        for backend in backends:
            backend.node.terminate()
            ends.append(threading.Thread(target=_end, args=(backend,)))
            ends[-1].start()
            time.sleep(pause)
        for end in ends:
            join(end)

    def forget(self, backends):
        """Their hosts are given up."""
        for backend in backends:
            backend.kill()
            del self.cluster.backends[backend.name]


def _busy_share(seconds):
    def idle_seconds():
        with open("/proc/uptime", encoding="ascii") as file:
            return float(file.read().split()[1])

    before = idle_seconds()
    time.sleep(seconds)
    return 1 - (idle_seconds() - before) / seconds / os.cpu_count()


def _end(backend):
    backend.node.wait(PATIENCE)
    backend.server.stop()
