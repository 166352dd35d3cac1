"""A backend with the default health check freezes, or is busy. SCRIMP_ENGINE names the proxy."""

import time
import unittest
from concurrent.futures import ThreadPoolExecutor

from harness.fleet import PATIENCE, FleetCase, site
from harness.wait import wait_until

RELEASE_SECONDS = 200
"""More than the balancer needs to remove a frozen backend, and then to close its connections."""
BUSY_SECONDS = 65


class Frozen(FleetCase):
    def setUp(self) -> None:
        super().setUp()
        self.lb = self.balancer(capabilities=("CAP_NET_ADMIN",))
        hosts = self.serving(self.lb, 2, site(balance="round-robin"))
        self.frozen, self.working = (each.server for each in hosts)
        self.frozen.is_frozen = True
        self.threads = self.enterContext(ThreadPoolExecutor(24))
        self.addCleanup(self.frozen.thaw)

    def send(self, method: str) -> list:
        """Returns the futures of requests of which the frozen backend has received one."""
        path, sent = f"/{method}", []
        while not self.frozen.count(path):
            sent.append(self.threads.submit(self.lb.get, path=path, method=method,
                                            seconds=RELEASE_SECONDS))
            wait_until(lambda: self.received(path) == len(sent), PATIENCE, f"the {method} arrives")
        return sent

    def received(self, path: str) -> int:
        return self.frozen.count(path) + self.working.count(path)

    def test_its_gets_go_to_the_working_backend_and_its_writes_do_not(self) -> None:
        sent = {method: self.send(method) for method in ("GET", "POST", "PUT", "DELETE")}
        self.assertEqual({each.result().backend for each in sent.pop("GET")}, {self.working.name})
        self.assertFalse(self.lb.upstreams()[self.frozen.name]["in_rotation"])
        for method, requests in sent.items():
            self.assertGreaterEqual(max(each.result().status for each in requests), 500, method)
            self.assertEqual(self.received(f"/{method}"), len(requests), method)

    def test_a_long_request_of_a_single_worker_runs_to_its_end(self) -> None:
        sent = self.send("POST")
        time.sleep(BUSY_SECONDS)
        self.frozen.thaw()
        self.assertEqual({each.result().status for each in sent}, {200})


if __name__ == "__main__":
    unittest.main()
