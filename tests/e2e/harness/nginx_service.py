"""Debian's nginx as a service of a Machine: `systemctl restart nginx` and `systemctl reload nginx` do
there what they do where systemd runs nginx.service, so that programs which call them run as they are.

A restart is that of the unit: nginx is told to finish what it has begun (SIGQUIT), has 5 s for that, in
which nobody listens, then its configuration is tested and it starts.
"""

import os
import signal
import stat
import subprocess
import threading
import time

from .distribution import WORKER_CONNECTIONS
from .wait import join, wait_until

STOP_SECONDS = 5
START_SECONDS = 10

FOLDER = "/etc/nginx/service"
SYSTEMCTL = f"""\
#!/bin/sh
echo "$@" >{FOLDER}/asked
read answer <{FOLDER}/answer
exit "$answer"
"""


class NginxService:
    """Use as a context manager; in `environment` programs of the machine find `systemctl`."""

    environment = {"PATH": f"{FOLDER}:{os.environ['PATH']}"}

    def __init__(self, machine):
        self._machine = machine
        self._folder = machine.file("/etc/nginx/service")
        os.mkdir(self._folder)
        self._keep_to_itself(machine.file("/etc/nginx/nginx.conf"))
        command = os.path.join(self._folder, "systemctl")
        with open(command, "w", encoding="ascii") as file:
            file.write(SYSTEMCTL)
        os.chmod(command, stat.S_IRWXU)
        self.restarts = []
        """(began, ended) of each, comparable with time.time()."""
        self._asked, self._answer = (self._pipe(name) for name in ("asked", "answer"))
        self._nginx = None
        self._manager = threading.Thread(target=self._manage, daemon=True)

    @staticmethod
    def _keep_to_itself(main):
        """Machines share /run and /var. The connection limit is that of `scrimplb setup`."""
        with open(main, encoding="utf-8") as file:
            text = file.read()
        text = text.replace("/run/nginx.pid", f"{FOLDER}/pid").replace("/var/log/nginx", FOLDER)
        text = text.replace("worker_connections 768", f"worker_connections {WORKER_CONNECTIONS}")
        with open(main, "w", encoding="utf-8") as file:
            file.write(text)

    def _pipe(self, name):
        """Open for both directions, so that neither end ever waits for the other to open it."""
        path = os.path.join(self._folder, name)
        os.mkfifo(path)
        return os.open(path, os.O_RDWR)

    def __enter__(self):
        self._manager.start()
        return self

    def __exit__(self, *_):
        os.write(self._asked, b"end\n")
        join(self._manager)
        os.close(self._asked)
        os.close(self._answer)

    def _manage(self):
        """All in one thread, since the kernel ends a child with the thread that started it."""
        self._start()
        with os.fdopen(os.dup(self._asked), encoding="ascii") as asked:
            for line in asked:
                verb = line.split()[0]
                if verb == "end":
                    break
                done = {"restart": self._restart, "reload": self._reload}[verb]()
                os.write(self._answer, b"0\n" if done else b"1\n")
        self._nginx.stop()

    def _restart(self):
        began = time.time()
        self._nginx.signal(signal.SIGQUIT)
        try:
            self._nginx.wait(STOP_SECONDS)
        except subprocess.TimeoutExpired:
            self._nginx.stop()
        started = self._machine.start("nginx", "-t", "-q").wait(START_SECONDS) == 0 and self._start()
        self.restarts.append((began, time.time()))
        return started

    def _start(self):
        self._nginx = self._machine.start("nginx", "-g", "daemon off;")
        wait_until(lambda: not self._nginx.alive or self._listens(), START_SECONDS, "nginx is up")
        return self._nginx.alive

    def _listens(self):
        """It writes its number when it does. A test of the configuration leaves an empty file."""
        with open(os.path.join(self._folder, "pid"), encoding="ascii") as pid:
            return pid.read().strip() == str(self._nginx.pid)

    def _reload(self):
        self._nginx.signal(signal.SIGHUP)
        return self._nginx.alive
