"""One backend of three fails or hangs, and nginx's visitors lose no GET."""

import collections
import unittest
from concurrent.futures import ThreadPoolExecutor

from harness.fleet import PATIENCE, FleetCase, site
from harness.wait import wait_until

HTTP_CHECK = {"path": "/health", "interval": "1s", "timeout": "1s", "rise": 1, "fall": 2}


class BadBackendCase(FleetCase):
    def serve(self, count=3, **options):
        self.lb = self.balancer(outlier_detection=False, capabilities=("CAP_NET_ADMIN",))
        self.servers = [each.server for each in self.serving(self.lb, count, site(**options))]

    def received(self, path):
        return sum(each.count(path) for each in self.servers)


class Errors(BadBackendCase):
    def statuses(self, path, **request):
        return collections.Counter(self.lb.get(path=path, **request).status for _ in range(12))

    def test_only_a_get_is_retried_on_another_backend(self):
        self.serve()
        self.servers[0].status = 500
        for method in ("POST", "MOVE", "PUT", "DELETE"):
            self.assertIn(500, self.statuses(f"/{method}", method=method))
            self.assertEqual(self.received(f"/{method}"), 12)
        for accept in ("text/html", "*/*"):
            self.assertEqual(self.statuses("/", headers={"Accept": accept}), {200: 12})


class Hung(BadBackendCase):
    def test_its_gets_are_retried_and_its_writes_are_not(self):
        self.serve(2, health_check=HTTP_CHECK, balance="round-robin")
        hung = self.servers[0]
        hung.is_frozen = True
        with ThreadPoolExecutor(24) as threads:
            gets = [threads.submit(self.lb.get, path="/get", seconds=PATIENCE) for _ in range(12)]
            wait_until(lambda: self.received("/get") == 12, PATIENCE, "the GETs arrive")
            posts = [threads.submit(self.lb.get, path="/post", method=method, seconds=PATIENCE)
                     for method in 4 * ("POST",) + 4 * ("PUT",) + 4 * ("DELETE",)]
        self.assertTrue(hung.count("/get"))
        self.assertEqual([each.result().status for each in gets], 12 * [200])
        self.assertEqual([each.result().status for each in posts].count(503), hung.count("/post"))
        self.assertEqual(self.received("/post"), 12)

    def test_the_requests_of_the_last_backend_keep_waiting(self):
        self.serve(1, health_check=HTTP_CHECK)
        hung, = self.servers
        hung.is_frozen = True
        with ThreadPoolExecutor(1) as threads:
            waiting = threads.submit(self.lb.get, path="/get", seconds=PATIENCE)
            checks = hung.count("/health")
            wait_until(lambda: hung.count("/health") > checks + 6, PATIENCE, "the checks fail")
            hung.thaw()
        self.assertEqual((waiting.result().status, hung.count("/get")), (200, 1))


if __name__ == "__main__":
    unittest.main()
