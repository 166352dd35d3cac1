"""A site is up only if the running proxy serves it and a backend answers this balancer. Backends
that fail visitors are taken out, and others are left alone. SCRIMP_ENGINE names the proxy."""

import json
import time

from harness import socket_client
from harness.case import WEB
from harness.fleet import DEGRADED, PATIENCE, WELL, Balancer, FleetCase, Host, Visitors, site
from harness.size import WHOLE
from harness.wait import holds_for, wait_until

URL = f"https://{WEB}/"


def readiness(balancer: Balancer) -> socket_client.Answer:
    return socket_client.ask(balancer.node, "/readyz")


def is_routed(balancer: Balancer, backend: Host) -> bool:
    return f"{backend.address}:8080" in balancer.proxy.servers()


class Proxy(FleetCase):
    def test_a_proxy_that_is_stopped_takes_its_sites_down(self):
        balancer = self.balancer()
        self.serving(balancer, 1)
        balancer.wait_status(WELL, "1 of 1 site up")
        wait_until(lambda: readiness(balancer).status == 200, PATIENCE, "it is ready")
        balancer.proxy.stop()
        began = time.monotonic()
        silent = "[proxy-not-running]"
        balancer.wait_status(DEGRADED, "0 of 1 site up", silent,
                             f"systemctl restart {balancer.proxy.generator}")
        print(f"\na stopped proxy shows after {time.monotonic() - began:.1f} s")
        said = balancer.must("explain", URL, status=DEGRADED)
        self.assertIn(silent, said)
        self.assertIn("through the proxy: connection refused", said)
        self.assertNotIn("gets traffic", said)
        self.assertEqual(readiness(balancer).status, 503)
        self.assertIn("the proxy does not answer", readiness(balancer).text)
        balancer.start_proxy()
        balancer.wait_status(WELL, "1 of 1 site up")
        wait_until(lambda: readiness(balancer).status == 200, PATIENCE, "it is ready again")

    def test_no_site_is_up_while_the_first_configuration_is_refused(self):
        mended = f"{self.directory}/mended"
        balancer = self.balancer(check_command=[
            "sh", "-c", f"test -e {mended} || {{ echo a module is missing; exit 1; }}"])
        self.backend("b1")
        wait_until(lambda: balancer.upstreams().get("b1", {}).get("state") == "healthy", PATIENCE,
                   "b1 is healthy")
        self.assertIn("0 of 1 site up", balancer.must("status", status=DEGRADED))
        balancer.wait_status(DEGRADED, "0 of 1 site up", "[proxy-check-failed]",
                             "a module is missing")
        self.assertNotIn("gets traffic", balancer.must("explain", WEB, status=DEGRADED))
        self.assertEqual(readiness(balancer).status, 503)
        self.write("mended", "")
        balancer.wait_answer(200)
        balancer.wait_status(WELL, "1 of 1 site up")


class Backends(FleetCase):
    def wait_out(self, balancer: Balancer, backend: Host, what: str) -> None:
        began = time.monotonic()
        wait_until(lambda: not is_routed(balancer, backend), PATIENCE, f"{backend.name} is out")
        print(f"\n{what} is out after {time.monotonic() - began:.1f} s")
        wait_until(lambda: all(balancer.get(seconds=2).status == 200 for _ in range(12)), PATIENCE,
                   "all visitors are served")

    def test_a_frozen_backend_is_taken_out(self):
        balancer = self.balancer()
        _, frozen = self.serving(balancer, 2)
        frozen.server.is_frozen = True
        with Visitors(lambda: balancer.get(seconds=2)):
            self.wait_out(balancer, frozen, "a frozen backend")
        balancer.wait_status(DEGRADED, "web on b2", "[app-timeout]", "if it hangs")

    def test_a_site_whose_only_backend_is_frozen_is_down_and_keeps_it(self):
        balancer = self.balancer()
        (frozen,) = self.serving(balancer, 1)
        frozen.server.is_frozen = True
        with Visitors(lambda: balancer.get(seconds=2)):
            balancer.wait_status(DEGRADED, "0 of 1 site up", "[app-timeout]", "if it hangs")
            self.assertTrue(is_routed(balancer, frozen))
            frozen.server.thaw()
            balancer.wait_answer(200)

    def test_a_backend_that_answers_only_500_is_taken_out_and_tried_again(self):
        balancer = self.balancer()
        _, _, broken = self.serving(balancer, 3)
        broken.server.status = 500
        with Visitors(balancer.get):
            self.wait_out(balancer, broken, "a backend that answers 500")
        balancer.wait_status(DEGRADED, "1 of 1 site up", "[app-errors]", "web on b3", "status 500")
        if not WHOLE:  # It is out for half a minute.
            return
        broken.server.status = 200
        wait_until(lambda: is_routed(balancer, broken), 2 * PATIENCE, "it is back", every=0.2)
        balancer.wait_answered_by(broken)

    def test_without_outlier_detection_it_is_reported_and_stays(self):
        balancer = self.balancer(outlier_detection=False)
        _, broken = self.serving(balancer, 2)
        broken.server.status = 500
        with Visitors(balancer.get):
            balancer.wait_says(["explain", "web"], WELL, "outlier-detection is off")
            balancer.wait_status(DEGRADED, "b2")
            holds_for(lambda: is_routed(balancer, broken), 1, "it keeps its traffic")
            balancer.configure(outlier_detection=True)
            self.wait_out(balancer, broken, "after the reload, it")

    def test_long_polls_that_visitors_abandon_take_nobody_out(self):
        balancer = self.balancer()
        backends = self.serving(balancer, 2)

        def is_untouched() -> bool:
            states = {row["state"] for row in balancer.upstreams().values()}
            return states == {"healthy"} and all(is_routed(balancer, each) for each in backends)

        with Visitors(lambda: balancer.get(path="/hold", seconds=0.5), threads=8):
            wait_until(lambda: all(each.server.count("/hold") >= 10 for each in backends), PATIENCE,
                       "both have left many unanswered")
            holds_for(is_untouched, 12, "both keep their traffic", every=0.2)
        balancer.wait_status(WELL, "1 of 1 site up")

    def test_https_against_plain_http_names_the_handshake(self):
        balancer = self.balancer()
        b1 = self.backend("b1", site(protocol="https"))
        balancer.wait_status(DEGRADED, "0 of 1 site up", "[app-tls-failed]", "web on b1",
                             "`protocol` to `http`")
        b1.wait_status(DEGRADED, "0 of 1 site up", "[app-tls-failed]", "web on this machine")
        for node in (balancer, b1):
            self.assertIn("TLS handshake with web on b1", node.verb("reachability").stdout)
        b1.announce(site())
        balancer.wait_answer(200)
        for node in (balancer, b1):
            node.wait_status(WELL, "1 of 1 site up")

    def test_a_healthy_site_gets_no_requests_but_those_of_visitors(self):
        balancer = self.balancer()
        backends = self.serving(balancer, 2)

        def is_left_alone() -> bool:
            balancer.get(path="/visit")
            for words in (["status"], ["explain", WEB], ["routes"]):
                balancer.verb(*words)
            # Our visitors send no User-Agent, and ask for "/" only at the start.
            return not any(agent for each in backends for _, agent in each.server.requests) and \
                sum(each.server.count("/") for each in backends) == at_the_start

        at_the_start = sum(each.server.count("/") for each in backends)
        holds_for(is_left_alone, 6, "only visitors ask", every=0.5)

    def test_explain_of_a_url_sends_one_request_and_shows_the_answer(self):
        balancer = self.balancer()
        (b1,) = self.serving(balancer, 1)
        self.assertIn(f"GET {URL}cart?id=1 through the proxy: status 200",
                      balancer.must("explain", f"{URL}cart?id=1"))
        self.assertEqual([each for each in b1.server.requests if each != ("/", "")],
                         [("/cart?id=1", "scrimplb-explain")])
        b1.server.status = 500
        said = balancer.must("explain", f"{URL}pay", "--format", "json", status=DEGRADED)
        self.assertEqual(json.loads(said)["request"]["status"], 500)
        self.assertEqual(b1.server.count("/pay"), 1)
