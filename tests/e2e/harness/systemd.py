"""What stands for systemd on a machine of installed.py: it reads units with their drop-ins, and
starts, reloads and stops what they say. Of a unit's limits only the user holds."""

import os
import pathlib
import re
import select
import shlex
import socket
import threading

from .machines import PATH
from .process import Process
from .wait import NotInTime, wait_until

FOLDERS = ("/etc/systemd/system", "/usr/lib/systemd/system")
START_SECONDS = 60
STOP_SECONDS = 60
SUCCESS = (0, 143)
"""What a service may end with: haproxy.service counts the second, too."""

SYSTEMCTL = """\
#!/bin/sh
case "$*" in
"reload nginx") exec nginx -s reload ;;
"kill --kill-who=main --signal=HUP nginx") kill -HUP "$(cat /run/nginx.pid)" && exit ;;
"reload haproxy" | "kill --kill-who=main --signal=USR2 haproxy")
    kill -USR2 "$(head -n 1 /run/haproxy.pid)" && exit ;;
enable\\ *) exit 0 ;;
start\\ * | stop\\ * | restart\\ *)
    mkfifo /run/systemctl.$$ && echo "$$ $*" >/run/systemctl && exit "$(cat /run/systemctl.$$)" ;;
esac
exit 1
"""
"""What programs on such a machine find in its place: the commands of a balancer and of `setup`."""


def serve_systemctl(machine):
    """Carries out what SYSTEMCTL passes on. Services end with the thread that has started them, so
    it stays."""
    path = machine.file("/run/systemctl")
    os.mkfifo(path)

    def serve():
        with open(os.open(path, os.O_RDWR), encoding="ascii") as requests:
            for process, verb, name in map(str.split, requests):
                status = 0
                try:
                    if verb != "start" or not machine.is_running(name):
                        machine.systemctl(verb, name)
                except (AssertionError, OSError):
                    status = 1
                machine.file(f"/run/systemctl.{process}").write_text(str(status))

    threading.Thread(target=serve, daemon=True).start()


class Unit:
    """The settings of a unit and its drop-ins, each a list; an empty value ends those before it."""

    def __init__(self, root, name):
        self._root = root
        self._settings = {}
        files = [root.file(f"{folder}/{name}") for folder in FOLDERS]
        files = list(filter(pathlib.Path.exists, files))[:1]
        drop_ins = [file for folder in FOLDERS
                    for file in root.file(f"{folder}/{name}.d").glob("*.conf")]
        files += sorted(drop_ins, key=lambda file: file.name)
        for file in files:
            for key, value in re.findall(r"^(\w+)=(.*)$", file.read_text(), re.M):
                self._settings[key] = [*self.all(key), value] if value else []

    def all(self, key):
        return self._settings.get(key, [])

    def last(self, key, default=""):
        return (self.all(key) or [default])[-1]

    def environment(self):
        """What it sets, and then its files, those that are there."""
        words = [word for value in self.all("Environment") for word in shlex.split(value)]
        for path in self.all("EnvironmentFile"):
            file = self._root.file(path.lstrip("-"))
            if file.exists():
                words += shlex.split(file.read_text(), comments=True)
        return dict(word.split("=", 1) for word in words)


class Service:
    """A running unit of a machine."""

    def __init__(self, machine, name):
        """It has started when it says so, as its type asks."""
        self._machine = machine
        self._unit = unit = Unit(machine.root, f"{name}.service")
        user = unit.last("User", "root")
        environment = unit.environment()
        if unit.all("User"):
            environment["HOME"] = f"/var/lib/{user}"
        rights = ",".join(f"+{name.removeprefix('CAP_').lower()}"
                          for name in unit.last("AmbientCapabilities").split())
        as_user = ["setpriv", f"--reuid={user}", f"--regid={user}", "--init-groups"]
        if rights:
            as_user += [f"--inh-caps={rights}", f"--ambient-caps={rights}"]
        for paths in unit.all("BindReadOnlyPaths"):
            if "/dev/log" in paths:  # No journal runs here.
                continue
            as_user = ["unshare", "--mount", "sh", "-ec",
                       'mkdir -p "$2"; mount --bind "$1" "$2"; shift 2; exec "$@"', "sh",
                       *paths.lstrip("-").split(":"), *as_user]
        for key, parent in (("StateDirectory", "/var/lib"), ("RuntimeDirectory", "/run")):
            for folder in unit.all(key):
                machine.root.run("install", "--directory", f"--owner={user}", f"--group={user}",
                                 f"{parent}/{folder}")
        if unit.all("StateDirectory"):
            environment["STATE_DIRECTORY"] = f"/var/lib/{unit.last('StateDirectory')}"
        for command in unit.all("ExecStartPre"):
            if command.startswith("-+") and machine.file(command[2:]).exists():
                machine.root.run(command[2:])
        path = f"/run/{name}.notify"
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as ready:
            machine.file(path).unlink(missing_ok=True)
            ready.bind(str(machine.file(path)))
            machine.file(path).chmod(0o666)
            ready.settimeout(START_SECONDS)
            earlier = len(machine.log())
            self._process = machine.start(
                *as_user, "sh", "-c", f"exec {unit.last('ExecStart')}", NOTIFY_SOCKET=path,
                **environment)
            try:
                wait_until(lambda: b"READY=1" in ready.recv(4096).splitlines(), START_SECONDS,
                           f"{name} is ready")
            except NotInTime as late:
                raise NotInTime(f"{late}; exit code {self._process.exit_code}\n"
                                f"{machine.log()[earlier:]}") from None

    def reload(self):
        self._machine.root.run("env", f"MAINPID={self._process.pid}", "sh", "-ec",
                               self._unit.last("ExecReload"))

    def stop(self, seconds):
        return self._process.stop(seconds)

    def kill(self):
        """At the end of a test nobody needs a drain."""
        self._process.kill()


def listen(machine, name):
    """A socket's unit: its service starts when somebody asks, and again after it has ended."""
    unit = Unit(machine.root, f"{name}.socket")
    path = unit.last("ListenStream")
    listener = socket.socket(socket.AF_UNIX)
    listener.bind(str(machine.file(path)))
    listener.listen()
    machine.root.run("chgrp", unit.last("SocketGroup"), path)
    machine.root.run("chmod", unit.last("SocketMode"), path)
    command = Unit(machine.root, f"{name}.service").last("ExecStart")
    threading.Thread(target=_activate, args=(machine, listener, command), daemon=True).start()


def _activate(machine, listener, command):
    file = listener.fileno()
    while select.select([listener], [], []):
        launch = f"exec 3<&{file} {file}<&-; LISTEN_PID=$$ LISTEN_FDS=1 exec {command}"
        Process(machine.command("bash", "-c", launch), machine.log_path, env=PATH,
                pass_fds=(file,)).wait(None)
