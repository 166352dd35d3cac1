"""A private nginx with the distribution's settings, changed as `scrimplb setup` changes them.

Reloads are counted in nginx's own error log, worker generations by process id.
"""

import datetime
import json
import os
import pathlib
import re
import resource

from .distribution import SHUTDOWN_SECONDS, WORKER_CONNECTIONS, nginx_settings
from .handover import build_module
from .proxy import Proxy, read, version_of
from .wait import reload_probes, wait_until

NGINX = os.environ.pop("NGINX", "/usr/sbin/nginx")  # nginx has a use of its own for it.
if os.environ.get("SCRIMP_OLDEST"):
    NGINX = str(pathlib.Path(__file__).resolve().parents[3] / "build/oldest-nginx/usr/bin/nginx")
    os.environ["PATH"] = f"{os.path.dirname(NGINX)}:{os.environ['PATH']}"

STREAM_MODULE = os.path.normpath(f"{NGINX}/../../lib/nginx/modules/ngx_stream_module.so")
"""Debian's, of the package libnginx-mod-stream, or conda-forge's; others build it in."""

MAIN = """\
{modules}{user}daemon off;
{main}worker_processes {workers};
worker_shutdown_timeout {shutdown}s;
worker_rlimit_nofile {files};
pid {prefix}/nginx.pid;
error_log {prefix}/error.log notice;
include {prefix}/conf.d/.*.main;
events {{
{events}worker_connections {connections};
}}
http {{
{http}access_log {prefix}/access.log;
client_body_temp_path {prefix}/body;
proxy_temp_path {prefix}/proxy;
fastcgi_temp_path {prefix}/fastcgi;
uwsgi_temp_path {prefix}/uwsgi;
scgi_temp_path {prefix}/scgi;
include {prefix}/conf.d/*.conf;
}}
"""

REPLACED = {"load_module", "user", "daemon", "worker_processes", "worker_cpu_affinity",
            "worker_shutdown_timeout", "worker_rlimit_nofile", "worker_connections", "pid",
            "error_log", "access_log", "include",
            *(f"{kind}_temp_path" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))}
"""Directives that are not taken from the distribution's file."""

_RELOAD = re.compile(r"^(\S+ \S+) .*signal 1 \(SIGHUP\) received.*reconfiguring", re.M)


def version():
    """(1, 22) of Debian 12's."""
    return version_of(NGINX, "-v")


def log_option(path):
    """nginx before 1.19.5 lacks this option, and reports errors at its start to standard error."""
    return ["-e", path] if version() > (1, 19) else []


class Nginx(Proxy):
    """With `handover`, or SCRIMP_HANDOVER=1 in the environment, nginx loads our module."""

    generator = "nginx"

    def __init__(self, directory, workers, connections=WORKER_CONNECTIONS,
                 shutdown_seconds=SHUTDOWN_SECONDS,
                 handover=bool(os.environ.get("SCRIMP_HANDOVER"))):
        super().__init__(directory, "conf.d")
        self._worker_count = workers
        self.main = os.path.join(self.prefix, "nginx.conf")
        self.target = os.path.join(self.prefix, "conf.d", "scrimplb.conf")
        self.stream_target = os.path.join(self.prefix, "streams.conf")
        self.error_log = os.path.join(self.prefix, "error.log")
        self.failures = {}
        # Started by root, workers would otherwise be a user who may not enter our prefix.
        user = "user root;\n" if os.geteuid() == 0 else ""
        modules = f"load_module {STREAM_MODULE};\n" if os.path.exists(STREAM_MODULE) else ""
        if handover:
            modules += f"load_module {build_module()};\n"
        files = min(2 * connections, resource.getrlimit(resource.RLIMIT_NOFILE)[1])
        with open(self.main, "w", encoding="utf-8") as main:
            main.write(MAIN.format(
                user=user, modules=modules, prefix=self.prefix, workers=workers, files=files,
                connections=connections, shutdown=shutdown_seconds,
                main=nginx_settings("", REPLACED), events=nginx_settings("events", REPLACED),
                http=nginx_settings("http", REPLACED)))

    def settings(self):
        return {"access-log": os.path.join(self.prefix, "requests.log"),
                "stream-target": self.stream_target}

    def command(self):
        return [NGINX, "-p", self.prefix, "-c", self.main, *log_option(self.error_log)]

    def is_up(self):
        return os.path.exists(os.path.join(self.prefix, "nginx.pid")) and self.workers()

    def start(self):
        super().start()
        reload_probes.append(self._has_old_workers)

    def stop(self):
        if self._has_old_workers in reload_probes:
            reload_probes.remove(self._has_old_workers)
        super().stop()

    def _accepting_workers(self):
        """For a tenth of a second, old workers accept connections beside the new ones."""
        titles = (read(f"/proc/{worker}/cmdline") for worker in self.workers())
        return sum(bool(title) and "shutting down" not in title and "cache" not in title
                   for title in titles)

    def _has_old_workers(self):
        return self._accepting_workers() > self._worker_count

    def wait_for_old_workers(self, seconds):
        wait_until(lambda: self._accepting_workers() == self._worker_count, seconds,
                   "only new workers accept")

    def reload_command(self):
        return ["sh", "-c", f"kill -HUP $(cat {self.prefix}/nginx.pid)"]

    def check_command(self):
        return ["scrimplb", "check-nginx", "--main", self.main, "--prefix", self.prefix,
                "{candidate}", "{target}"]

    def test_command(self):
        return [NGINX, "-t", "-p", self.prefix, "-c", self.main, *log_option("stderr")]

    def log(self):
        return read(self.error_log)

    def reload_moments(self):
        return [datetime.datetime.strptime(said, "%Y/%m/%d %H:%M:%S").timestamp()
                for said in _RELOAD.findall(self.log())]

    def failed_reloads(self):
        return re.findall(r".*\[emerg\].*", self.log())

    def failed_requests(self):
        """Status, place and the upstreams that were tried, in the order of the request log. Lines
        stay in the result after the log's rotation."""
        for name in ("requests.log.1", "requests.log"):
            text = read(os.path.join(self.prefix, name))
            self.failures.update(dict.fromkeys(re.findall(r'^.*"status":[45]\d\d}$', text, re.M)))
        entries = map(json.loads, self.failures)
        return "".join(f"{each['status']} {each['request']['uri']} "
                       f"{each['upstream'].partition('/')[2] or '-'}\n" for each in entries)

    def routes(self):
        return routes_of(self.text())


def routes_of(text):
    """{application: sorted servers} as a generated configuration has them, those of TCP and UDP too,
    which stand in it as comments."""
    text = text.replace("\n#| ", "\n")
    routes = {}
    upstream = re.compile(r"^\s*upstream\s+scrimp_([^\s+]+)\+*\s*\{(.*?)\}", re.M | re.S)
    for name, body in upstream.findall(text):
        routes[name] = sorted(re.findall(r"^\s*server\s+(?!\S+ backup)([^\s;]+)", body, re.M))
    return routes
