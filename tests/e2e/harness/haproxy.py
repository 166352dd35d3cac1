"""A private HAProxy: one main file with the operator's `global`, and a folder that is loaded after it,
where the generated file goes; its stats socket is in the cluster's folder.

Reloads are counted in the master's output.
"""

import os
import re
import resource
import socket

from .proxy import SHUTDOWN_SECONDS, Proxy, version_of

HAPROXY = os.environ.get("HAPROXY", "/usr/sbin/haproxy")

OTHER_FILES = 100
"""Of HAProxy, beside connections: what it listens on, and what it logs to."""

MAIN = """\
global
    stats socket {socket} mode 600 level admin
    hard-stop-after {shutdown}s
    maxconn {connections}
    nbthread {threads}

defaults operators_own
    mode tcp
    timeout connect 1s
    timeout client 1s
    timeout server 1s
"""


def version():
    """(2, 6) of Debian 12's."""
    return version_of(HAPROXY, "-v")


class Haproxy(Proxy):
    generator = "haproxy"

    def __init__(self, directory, workers, connections=2048):
        super().__init__(directory, "conf.d")
        self.main = os.path.join(self.prefix, "haproxy.cfg")
        self.folder = os.path.join(self.prefix, "conf.d")
        self.target = os.path.join(self.folder, "scrimplb.cfg")
        self.socket = os.path.join(self.prefix, "admin.sock")
        self._pid_file = os.path.join(self.prefix, "haproxy.pid")
        # It wants two files a connection, and does not start if it may not open them.
        files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
        connections = min(connections, files // 2 - OTHER_FILES)
        os.rename(self.key, self.chain + ".key")
        self.key = self.chain + ".key"
        with open(self.main, "w", encoding="utf-8") as main:
            main.write(MAIN.format(socket=self.socket, shutdown=SHUTDOWN_SECONDS, threads=workers,
                                   connections=connections))

    def command(self):
        """With nothing generated yet it has a socket, and listens nowhere else."""
        return [HAPROXY, "-W", "-f", self.main, "-f", self.folder, "-p", self._pid_file]

    def is_up(self):
        return os.path.exists(self.socket) and self.workers()

    def settings(self):
        return {"runtime-socket": self.socket}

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
