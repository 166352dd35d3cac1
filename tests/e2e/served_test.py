"""What the proxy served, as Scrimp LB tells it: requests, errors and latencies by site and backend.
SCRIMP_ENGINE names the proxy."""

import base64
import collections
import unittest

from harness.case import WEB, ClusterCase
from harness.cluster import Cluster
from harness.node import application, scrimplb
from harness.request_case import ENGINE
from harness.socket_client import ask
from harness.wait import wait_until

SHOP = "shop.scrimp.test"
SERVED, DEGRADED = 0, 3
AT_ONCE = 5
TOLD = 30
SECRET_HASH = "$2y$05$scrimpscrimpscrimpscruo9c32aOEXmY48BIn3LELRYCXYOUl8Ja"
MANY = 8000
"""So many that a sample of them is told."""
PIPELINED = 200
"""On one connection."""


class Served(ClusterCase):
    def make_cluster(self):
        cluster = Cluster()
        cluster.balancer.config["load-balancer-config"]["traffic-metrics"] = True
        return cluster

    def start_shop(self, *names, **options):
        """Backends of two applications. Once one is served, so is the other, which nobody has asked
        for anything."""
        for name in names:
            backend = self.cluster.add_backend(name)
            backend.node.config["backend-config"]["applications"].append(
                {**application("shop", self.cluster.nginx.https_port, backend.server.port, [SHOP]),
                 **options})
        self.cluster.start_balancer()
        backends = [self.cluster.backends[name].start() for name in names]
        self.cluster.wait_routed(*backends)
        self.cluster.wait_answered_by(WEB, names)
        self.cluster.wait_quiet()
        return backends

    def shop(self):
        rows = ask(self.cluster.balancer, "/v1/applications").json["applications"]
        rows = [row for row in rows if row["application"] == "shop"]
        return rows[0]["site"]["requests"] if rows else {"total": 0}

    def upstreams(self):
        routes = ask(self.cluster.balancer, "/v1/routes").json["routes"]
        route = next(route for route in routes if route["application"] == "shop")
        return {each["member"]: each["requests"] for each in route["upstreams"]}

    def test_figures_are_those_of_the_requests(self):
        self.start_shop("one", "two")
        self.assertEqual(self.shop()["total"], 0)
        answers = [self.cluster.get(SHOP, path) for path in ["/"] * (AT_ONCE - 1) + ["/status/500"]]
        answered = collections.Counter(answer.backend for answer in answers)
        self.assertEqual([answer.status for answer in answers].count(500), 1)
        total, errors = AT_ONCE, 1
        wait_until(lambda: self.shop()["total"] >= total, TOLD, "the requests are told")
        told = self.shop()
        self.assertEqual((told["total"], told["errors"]), (total, errors), told)
        self.assertGreater(told["per_second"], 0)
        self.assertAlmostEqual(told["error_percent"], 20)
        self.assertGreaterEqual(told["mean_ms"], 0)
        self.assertEqual(sum(told["history"]["requests"]), total)
        self.assertEqual(sum(told["history"]["errors"]), errors)
        by_backend = {name: each["total"] for name, each in self.upstreams().items()}
        # nginx has first tried the failing page on the other backend.
        retried = {"one", "two"} - {answers[-1].backend} if ENGINE == "nginx" else set()
        self.assertEqual(by_backend, dict(answered + collections.Counter(retried)))
        self.assertEqual(sum(each["errors"] for each in self.upstreams().values()),
                         errors + len(retried))

        status = scrimplb("status", "--config-file", self.cluster.balancer.config_path).stdout
        self.assertRegex(status,
                         rf"(?m)^up +{SHOP} .*requests/s, 20% errors, (median|mean) \S+ ms")
        metrics = ask(self.cluster.balancer, "/metrics").text
        self.assertIn(f'scrimplb_application_requests_total{{application="shop"}} {total}',
                      metrics)
        self.assertIn(f'scrimplb_application_request_errors_total{{application="shop"}} {errors}',
                      metrics)

    def test_requests_with_a_password_are_counted(self):
        self.start_shop("one", **{"basic-auth": [f"joe:{SECRET_HASH}"]})
        password = base64.b64encode(b"joe:secret").decode()
        for _ in range(AT_ONCE - 1):
            answer = self.cluster.get(SHOP, headers={"Authorization": f"Basic {password}"})
            self.assertEqual(answer.status, 200)
        self.assertEqual(self.cluster.get(SHOP).status, 401)
        wait_until(lambda: self.shop()["total"] >= AT_ONCE, TOLD, "the requests are told")
        self.assertEqual(self.shop()["errors"], 0)

    def test_a_site_whose_requests_fail_is_down_in_every_view(self):
        self.start_shop("one")
        balancer = self.cluster.balancer

        def told(*words):
            said = scrimplb(*words, "--config-file", balancer.config_path)
            return said.returncode, said.stdout

        for _ in range(2 * AT_ONCE):
            self.assertEqual(self.cluster.get(SHOP, "/status/500").status, 500)
        wait_until(lambda: told("status")[0] == DEGRADED, TOLD, "the site is down")
        reason = "Requests to shop on one fail with a 5xx status."
        status, text = told("explain", SHOP)
        self.assertEqual(status, DEGRADED)
        self.assertIn(f"is down: {reason} [app-errors]", text)
        self.assertEqual(told("explain", "one")[0], SERVED, "the other application is up")
        self.assertIn(reason, told("explain", "one")[1].splitlines()[0])
        for verb, words in (("status", "1 of 2 sites up"), ("apps", " down "),
                            ("routes", "failing"), ("doctor", f"{SHOP} is down")):
            with self.subTest(verb=verb):
                text = told(verb)[1]
                self.assertIn(words, text)
                self.assertIn(reason, text)
        self.assertIn('scrimplb_sites{state="down"} 1', ask(balancer, "/metrics").text)

    def complaints(self):
        return self.cluster.nginx.log().count("syslog")

    def get_in_silence(self):
        """Whether the proxy answers and does not miss the daemon."""
        before = self.complaints()
        for _ in range(AT_ONCE):
            self.assertEqual(self.cluster.get(SHOP).status, 200)
        return self.complaints() == before

    def test_the_proxy_needs_no_daemon_to_tell(self):
        """It serves on while nobody listens, and tells of its requests again."""
        self.start_shop("one")
        balancer = self.cluster.balancer
        for end in (balancer.stop, balancer.kill):
            with self.subTest(end=end.__name__):
                end()
                wait_until(self.get_in_silence, TOLD, "nothing is sent to a daemon that has ended")
                balancer.start()
                wait_until(
                    lambda: self.cluster.get(SHOP).status == 200 and self.shop()["total"] > 0,
                    TOLD, "requests are told again")

    def ask_often(self, count):
        """Asks so many times, as fast as one connection after the other allows."""
        request = f"GET / HTTP/1.1\r\nHost: {SHOP}\r\n\r\n".encode()
        for _ in range(count // PIPELINED):
            with self.cluster.client.open(SHOP, self.cluster.nginx.https_port) as connection:
                connection.sendall(request * PIPELINED)
                answers = b""
                while answers.count(b"HTTP/1.1 200") < PIPELINED:
                    more = connection.recv(65536)
                    self.assertTrue(more, "the connection ended early")
                    answers += more

    def test_of_many_requests_a_sample_is_enough(self):
        self.start_shop("one")
        self.ask_often(MANY // 2)  # The proxy notices within a second that a sample is enough.
        wait_until(lambda: self.shop()["total"] > 0, TOLD, "requests are told")
        before = self.shop()
        self.ask_often(MANY)
        self.assertEqual(self.cluster.get(SHOP, "/status/500").status, 500)
        wait_until(lambda: self.shop()["errors"] > before["errors"], TOLD, "each error is told")
        told = self.shop()["total"] - before["total"]
        self.assertGreater(told, 0.5 * MANY)
        self.assertLess(told, 1.6 * MANY)


if __name__ == "__main__":
    unittest.main()
