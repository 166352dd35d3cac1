"""A private HAProxy with the distribution's settings, changed as `scrimplb setup` changes them. The
generated file is in a folder that is loaded after the main file.

Reloads are counted in the master's output.
"""

import collections
import os
import re
import resource
import socket
import threading

from .distribution import SHUTDOWN_SECONDS, haproxy_settings
from .proxy import Proxy, version_of

HAPROXY = os.environ.get("HAPROXY", "/usr/sbin/haproxy")

SYSTEMD_FILES = 524_288
"""The limit of open files under systemd, from which HAProxy derives its limit of connections."""

REPLACED = {"log", "chroot", "stats socket", "user", "group", "daemon", "hard-stop-after", "nbthread"}
"""Lines of the global section that are not taken from the distribution's file."""

MAIN = """\
global
{settings}    log {log} local0
    stats socket {socket} mode 600 level admin
    hard-stop-after {shutdown}s
    fd-hard-limit {files}
    nbthread {threads}

defaults
{defaults}
defaults operators_own
    mode tcp
    timeout connect 1s
    timeout client 1s
    timeout server 1s
"""


def version():
    """(2, 6) of Debian 12's."""
    return version_of(HAPROXY, "-v")


def _bound(path):
    made = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    made.bind(path)
    return made


def _receive(log, lines):
    """Receives log lines in place of the journal."""
    while True:
        lines.append(log.recv(4096))


class Haproxy(Proxy):
    generator = "haproxy"

    def __init__(self, directory, workers, connections=None, shutdown_seconds=SHUTDOWN_SECONDS):
        """The number of connections is limited only by the files that HAProxy may open."""
        del connections
        super().__init__(directory, "conf.d")
        self.main = os.path.join(self.prefix, "haproxy.cfg")
        self.folder = os.path.join(self.prefix, "conf.d")
        self.target = os.path.join(self.folder, "scrimplb.cfg")
        self.socket = os.path.join(self.prefix, "admin.sock")
        self._pid_file = os.path.join(self.prefix, "haproxy.pid")
        self._log_path = os.path.join(self.prefix, "log.sock")
        self._journal = None
        self.journal = collections.deque(maxlen=100)
        files = min(SYSTEMD_FILES, resource.getrlimit(resource.RLIMIT_NOFILE)[1])
        os.rename(self.key, self.chain + ".key")
        self.key = self.chain + ".key"
        with open(self.main, "w", encoding="utf-8") as main:
            main.write(MAIN.format(
                socket=self.socket, shutdown=shutdown_seconds, threads=workers, files=files,
                log=self._log_path, settings=haproxy_settings("global", REPLACED),
                defaults=haproxy_settings("defaults", set())))

    def start(self):
        if not self._journal:
            self._journal = threading.Thread(target=_receive, daemon=True,
                                             args=[_bound(self._log_path), self.journal])
            self._journal.start()
        super().start()

    def command(self):
        """With nothing generated yet it has a socket, and listens nowhere else."""
        return [HAPROXY, "-W", "-f", self.main, "-f", self.folder, "-p", self._pid_file]

    def is_up(self):
        return os.path.exists(self.socket) and self.workers()

    def settings(self):
        return {"runtime-socket": self.socket, "access-log": self._log_path}

    def reload_command(self):
        """Its moment is kept: haproxy says none."""
        return ["sh", "-c", f"date +%s >>{self._moments}; kill -USR2 $(head -n 1 {self._pid_file})"]

    def check_command(self):
        return ["scrimplb", "check-haproxy", "--main", self.main, "{candidate}", "{target}"]

    def test_command(self):
        return [HAPROXY, "-c", "-f", self.main, "-f", self.folder]

    def ask(self, line):
        """What the running process answers on its stats socket."""
        with socket.socket(socket.AF_UNIX) as asked:
            asked.settimeout(5)
            asked.connect(self.socket)
            asked.sendall(line.encode() + b"\n")
            answer = b""
            while chunk := asked.recv(65536):
                answer += chunk
        return answer.decode()

    def running(self, name):
        """The servers of an application that are on in the running process, sorted."""
        fields = [line.split() for line in
                  self.ask(f"show servers state scrimp_{name}").splitlines()[2:] if line]
        return sorted(f"{each[4]}:{each[18]}" for each in fields if not int(each[6]) & 1)

    def process(self):
        """Who serves: another after a reload, once it has begun to."""
        return re.search(r"^Pid: (\d+)$", self.ask("show info"), re.M)[1]

    def reloads(self):
        """Times the master followed, whoever told it."""
        return len(re.findall(r"Reloading HAProxy", self.log()))

    def failed_reloads(self):
        return re.findall(r".*\[ALERT\].*(?:config|parsing|Failed to load).*", self.log())

    def routes(self):
        routes = {}
        for name, body in re.findall(r"^backend scrimp_(\S+) .*\n((?:    .*\n)*)", self.text(), re.M):
            # "stream_2": a section of another kind is called scrimp_stream.
            routes[name.removesuffix("_2")] = sorted(
                re.findall(r"^    server s\d+ (\S+)", body, re.M))
        return routes
