"""Sends generated URLs through the real proxy, and compares the application and the status with
the route index, which `explain` reports. SCRIMP_ENGINE names the proxy.

SCRIMP_SEED selects the sites and URLs. `--full` uses 15 balancers instead of one.
"""

import collections
import contextlib
import http.client
import os
import random
import unittest
import urllib.parse
from dataclasses import dataclass

from guard_matrix_test import PASSWORD, USER
from harness import socket_client
from harness.case import WEB
from harness.fleet import (APPLICATION_PORT, ENGINE, OFFICE, PATIENCE, VISITOR, Balancer, Json,
                           site)
from harness.size import size
from harness.wait import wait_until
from one_machine_test import OneMachine

SEED = int(os.environ.get("SCRIMP_SEED", 1))
DOMAINS = ("*.scrimp.test", *(f"h{number}.scrimp.test" for number in range(7)))
PATHS = ("/a", "/A", "/ab", "/a/b", "/A/b", "/a/B", "/a.html", "/a.txt", "/a/index.html",
         "/index.html", "/b.html", "/b", "/_next", "/page-data")
STARTS = ("", "", "", "", "/", "/_next/data/7", "/page-data")
ENDINGS = ("", "", "", "/", "/x", "x", ".html", ".html.gz", ".txt", ".json", "/index",
           "/_payload.json", "/page-data.json", "?q=/a", ";x", ";x/b", ".csv/b", "\\b")
RESTRICTIONS: list[tuple[Json, int | None]] = [
    ({}, None), ({}, None), ({"allow": [OFFICE]}, 403), ({"basic-auth": [USER]}, 401),
    *([] if ENGINE == "caddy" else [({"rate-limit": "1000/s"}, None)])]
"""Each has the status that a stranger receives."""
UNUSED_PORT = 8099


@dataclass
class Route:
    application: Json
    status: int
    """The status for an entitled visitor. The folder is empty, so it responds with 404."""
    rejection: int | None


def random_routes(dice: random.Random, folder: str) -> dict[str, Route]:
    routes: dict[str, Route] = {}
    for number, domain in enumerate(DOMAINS):
        paths = [each + "/" * (dice.random() < 0.2) for each in dice.sample(PATHS, 6)]
        for path in paths + ["/"] * (number != 2):
            name = f"app{len(routes)}"
            options, rejection = dice.choice(RESTRICTIONS)
            application = {"name": name, "domains": [domain], "paths": [path],
                           "response-headers": {"X-Application": name}, **options}
            if path != "/" and dice.random() < 0.15:
                routes[name] = Route(application | {"application-port": UNUSED_PORT}, 503, None)
            elif ENGINE != "haproxy" and number % 2 and dice.random() < 0.9:
                routes[name] = Route(application | {"folder": folder}, 404, rejection)
            else:
                routes[name] = Route(application | {"application-port": APPLICATION_PORT}, 200,
                                     rejection)
    return routes


def random_url(dice: random.Random) -> tuple[str, str]:
    path = dice.choice(STARTS) + dice.choice(("/", *PATHS)) + dice.choice(ENDINGS)
    spellings = (path, path, path, path.upper(), path.replace("a", "%61"), path.replace("/", "//"))
    return dice.choice(DOMAINS).replace("*", "any"), dice.choice(spellings)


def indexed_application(balancer: Balancer, domain: str, path: str) -> str | None:
    subject = urllib.parse.quote(domain + path, safe="")
    found, = socket_client.ask(balancer.node, f"/v1/explain?of={subject}").json["explanations"]
    kind, _, rest = found["about"].partition(" ")
    return rest.split()[0] if kind == "application" else None


class Routes(OneMachine):
    def compare(self, seed: int) -> collections.Counter[int]:
        dice = random.Random(seed)
        routes = random_routes(dice, os.path.dirname(self.write("www/unused", "")))
        applications = [route.application for route in routes.values()]
        lb = self.balancer(f"lb{seed}", f"seeds{seed}.json",
                           {"backend-config": {"applications": applications}},
                           on_all_unhealthy="none")
        for name, route in routes.items():
            domain = route.application["domains"][0].replace("*", "any")
            path = route.application["paths"][0].rstrip("/") + "/ready"
            if route.status != 503 and indexed_application(lb, domain, path) == name:
                lb.wait_answer(route.status, domain, path, source=OFFICE, headers=PASSWORD)
        wait_until(lambda: lb.status()["rollout"]["phase"] == "idle", PATIENCE, "no rollout")
        lb.must("reload")
        lb.wait_for_old_workers()
        statuses = collections.Counter[int]()
        for _ in range(size("URLS", small=250, whole=400)):
            domain, path = random_url(dice)
            name = indexed_application(lb, domain, path)
            route = routes[name] if name else Route({}, 503, None)
            if "/;x/" in path.lower():  # A servlet container would drop the whole segment.
                name, route = None, Route({}, 400, None)
            entitled = lb.get(domain, path, OFFICE, headers=PASSWORD)
            stranger = lb.get(domain, path)
            self.assertEqual(
                (entitled.headers.get("x-application"), entitled.status, stranger.status),
                (name if route.status != 503 else None, route.status,
                 route.rejection or route.status),
                f"SCRIMP_SEED={seed}: {domain}{path} among " + str(
                    [each for each in applications
                     if each["domains"] == [domain.replace("any", "*")]]))
            statuses[stranger.status] += 1
        lb.stop()
        return statuses

    def test_the_proxy_agrees_with_the_index(self) -> None:
        seeds = range(SEED, SEED + size("TABLES", small=1, whole=15))
        statuses = sum(map(self.compare, seeds), collections.Counter[int]())
        print(f"{statuses.total()} URLs; strangers received {dict(statuses)}")
        self.assertLessEqual({200, 401, 403, 503}, statuses.keys())

    def test_guards_and_redirects_have_the_documented_order(self) -> None:
        plain = site(listen_port=80, domains=[WEB, f"www.{WEB}"], www="add", paths=["/app"],
                     strip_prefix=True, allow=[OFFICE], basic_auth=[USER], cors_origins=["*"],
                     redirects=[{"from": "/app/old", "to": "/app/new", "status": 307}])
        lb = self.balancer(config={"backend-config": {"applications": [plain]}})

        def status(host: str, path: str, source: str, headers: Json, method: str = "GET") -> int:
            connection = http.client.HTTPConnection(lb.address, 80, PATIENCE, (source, 0))
            with contextlib.closing(connection):
                connection.request(method, path, headers={"Host": host, **headers})
                return connection.getresponse().status

        www, page = f"www.{WEB}", {"Accept": "text/html"}
        wait_until(lambda: status(www, "/app/", OFFICE, PASSWORD) == 200, PATIENCE, "it is served")
        lb.wait_for_old_workers()
        preflight = {"Origin": "https://a.test", "Access-Control-Request-Method": "PUT"}
        self.assertEqual(
            [status(WEB, "/app", VISITOR, preflight, "OPTIONS"),
             status(WEB, "/app", VISITOR, page), status(www, "/app", VISITOR, page),
             status(WEB, "/app", OFFICE, page), status(www, "/app", OFFICE, page),
             status(www, "/app/old", OFFICE, page), status(www, "/app/old", OFFICE, PASSWORD)],
            [200, 403, 403, 301, 302, 401, 307])


if __name__ == "__main__":
    unittest.main()
