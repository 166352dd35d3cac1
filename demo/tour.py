"""The changes that the demo makes to its cluster, and the visitor who shows their effect."""

import collections
import http.client
import threading
import time
import urllib.request
from typing import Any

from harness.node import scrimplb  # type: ignore
from harness.wait import wait_until  # type: ignore

HOST = "localhost"
REQUESTS_PER_SECOND = 10
RECENT_RESPONSES = 12
"""Every healthy backend has sent one of this many consecutive responses."""
TIMEOUT_SECONDS = 60


class Tour:
    """A context manager. The visitor sends requests while it is open."""

    def __init__(self, cluster: Any, dashboard_url: str) -> None:
        self.failures: list[str] = []
        self._cluster = cluster
        self._dashboard_url = dashboard_url
        self._backends = {name: cluster.add_backend(name, "web", [HOST, "web.scrimp.test"])
                          for name in ("one", "two", "three")}
        self._requests = 0
        self._recent: collections.deque[str] = collections.deque(maxlen=RECENT_RESPONSES)
        self._stopping = threading.Event()
        self._visitor = threading.Thread(target=self._visit, daemon=True)

    def __enter__(self) -> "Tour":
        # A backend that crashes in every round would otherwise be held back (docs/health.md).
        self._cluster.balancer.config["load-balancer-config"]["damping"] = "0s"
        self._cluster.start_balancer()
        self._cluster.wait_routed(self._backends["one"].start(), self._backends["two"].start())
        wait_until(lambda: self._cluster.get(HOST).status == 200, TIMEOUT_SECONDS,
                   "the site responds")
        self._cluster.wait_quiet()
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        direct.open(self._dashboard_url, timeout=TIMEOUT_SECONDS).close()
        self._visitor.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._stopping.set()
        self._visitor.join()

    def print_addresses(self) -> None:
        url = f"https://{HOST}:{self._cluster.nginx.https_port}/"
        print(f"\nSite:       {url}  (accept its self-signed certificate)\n"
              f"            curl --cacert {self._cluster.nginx.chain} {url}\n"
              f"Dashboard:  {self._dashboard_url}\n\n"
              f"A visitor sends {REQUESTS_PER_SECOND} requests a second during these changes.",
              flush=True)

    def print_status(self) -> None:
        done = scrimplb("status", "--socket", self._cluster.balancer.admin_socket)
        print(f"\n$ scrimplb status\n{done.stdout}{done.stderr}", end="", flush=True)

    def play_round(self, pause_seconds: float) -> None:
        """Ends with the same two backends that it starts with."""
        two, three = self._backends["two"], self._backends["three"]
        for event, change, serving in (
                ("Two backends serve the site.", lambda: None, ["one", "two"]),
                ("A third backend joins.", three.start, ["one", "two", "three"]),
                ("Backend two crashes.", two.kill, ["one", "three"]),
                ("Backend two returns.", two.start, ["one", "two", "three"]),
                ("Backend three shuts down.", three.stop, ["one", "two"])):
            print(f"{time.strftime('%T')}  {event:<30}", end="", flush=True)
            change()
            self._wait_served_by(serving)
            print(f"Responses from {', '.join(serving) + '.':<17} {len(self.failures)} of "
                  f"{self._requests} requests failed.", flush=True)
            time.sleep(pause_seconds)

    def _wait_served_by(self, names: list[str]) -> None:
        upstreams = {self._backends[name].upstream for name in names}
        wait_until(lambda: set(self._cluster.nginx.servers()) == upstreams, TIMEOUT_SECONDS,
                   f"nginx is configured with {', '.join(names)}", every=0.1)
        self._recent.clear()
        wait_until(lambda: len(self._recent) == RECENT_RESPONSES
                   and set(self._recent.copy()) == set(names), TIMEOUT_SECONDS,
                   f"responses from {', '.join(names)}", every=0.1)

    def _visit(self) -> None:
        while not self._stopping.wait(1 / REQUESTS_PER_SECOND):
            self._requests += 1
            try:
                response = self._cluster.get(HOST)
            except (OSError, http.client.HTTPException) as error:
                self.failures.append(repr(error))
                continue
            if response.status == 200:
                self._recent.append(response.backend)
            else:
                self.failures.append(f"status {response.status}")
