"""A private Caddy: its admin API is on a Unix socket in the cluster's folder.

It starts with the configuration that it needs to be told another. Reloads are counted by a line of
the reload command's, since Caddy's own log tells of each load in many.
"""

import json
import os

from .proxy import Proxy, version_of

CADDY = os.environ.get("CADDY", "/usr/bin/caddy")


def version():
    """(2, 6) of Debian 12's."""
    return version_of(CADDY, "version")


class Caddy(Proxy):
    generator = "caddy"

    def __init__(self, directory, workers, connections=None, shutdown_seconds=None):
        """Caddy is one process with as many threads as there are cores, and its connections are
        limited by the files that it may open: it takes none of these numbers."""
        del workers, connections, shutdown_seconds
        super().__init__(directory)
        self.first = os.path.join(self.prefix, "first.json")
        self.target = os.path.join(self.prefix, "scrimplb.json")
        self.socket = os.path.join(self.prefix, "admin.sock")
        self._environment = {**os.environ, "XDG_DATA_HOME": self.prefix,
                             "XDG_CONFIG_HOME": self.prefix}
        with open(self.first, "w", encoding="utf-8") as first:
            json.dump({"admin": {"listen": f"unix/{self.socket}", "config": {"persist": False}}},
                      first)

    def command(self):
        """With nothing generated yet it has a socket, and listens nowhere else."""
        begin = self.target if os.path.exists(self.target) else self.first
        return [CADDY, "run", "--config", begin]

    def is_up(self):
        return os.path.exists(self.socket)

    def workers(self):
        """It has none: old configurations end inside the one process."""
        return [self.pid]

    def settings(self):
        return {"runtime-socket": self.socket,
                "access-log": os.path.join(self.prefix, "requests.log")}

    def reload_command(self):
        """Its moment is kept."""
        return ["sh", "-c", f"date +%s >>{self._moments}; "
                            f"exec {CADDY} reload --force --config {self.target}"]

    def check_command(self):
        return ["scrimplb", "check-caddy", "--caddy", CADDY, "{candidate}", "{target}"]

    def test_command(self):
        return [CADDY, "validate", "--config", self.target]

    def failed_reloads(self):
        return [line for line in self.log().splitlines()
                if '"logger":"admin.api"' in line and '"level":"error"' in line]

    def end_of_last_load(self):
        """The time.time() from which new connections reach the latest configuration."""
        return max(json.loads(line)["ts"] for line in self.log().splitlines()
                   if '"msg":"load complete"' in line or '"msg":"server shutdown"' in line)

    def failed_requests(self):
        return "".join(line + "\n" for line in self.log().splitlines()
                       if '"logger":"http.log.error' in line)

    def routes(self):
        text = self.text()
        routes = {}
        for route in _objects(json.loads(text) if text else {}):
            name, handlers = route.get("@id", ""), route.get("handle", [])
            if name.startswith("scrimp_") and handlers:
                routes[name.removeprefix("scrimp_")] = sorted(
                    {each["dial"] for each in _objects(handlers[-1]) if "dial" in each})
        return routes


def _objects(value):
    """The value's objects, however deep."""
    if isinstance(value, dict):
        yield value
    inner = value.values() if isinstance(value, dict) else value if isinstance(value, list) else []
    for each in inner:
        yield from _objects(each)
