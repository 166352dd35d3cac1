"""The option `cache`: what is stored, who receives it, and when it ends."""

import contextlib
import email.utils
import gzip
import http.client
import itertools
import json
import os
import pathlib
import re
import subprocess
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

from harness.cached_site import (ALICE, BLOG, BOB, BROWSER, HOUR, SECOND, CachedSiteCase,
                                 outlast_a_second, page)
from harness.cluster import ENGINES, Cluster
from harness.node import application
from harness.wait import wait_until

PUBLIC = "Cache-Control: public, max-age=3600"
COPIES = "Visitors receive cached copies"


def expires(seconds):
    return "Expires: " + email.utils.formatdate(time.time() + seconds, usegmt=True)


class Responses(CachedSiteCase):
    def test_the_application_decides_what_is_stored(self):
        self.serve(cache=True)
        json_type, year = "Content-Type: application/json", 365 * 86400
        # EXPIRED means that the copy is kept only for outages.
        for headers, query, source, reason in (
                ([HOUR], {}, "HIT", None), ([HOUR], {"status": 404}, "HIT", None),
                (["Cache-Control: max-age=0, s-maxage=60"], {}, "HIT", None),
                ([expires(year)], {}, "HIT", None), ([expires(-year)], {}, "MISS", "no-cache"),
                (["Expires: 0"], {}, "MISS", "no-cache"),
                ([], {}, "EXPIRED", "no-lifetime"), ([json_type], {}, "MISS", "no-lifetime"),
                ([json_type, "Cache-Control: max-age=0"], {}, "EXPIRED", "no-lifetime"),
                (["Cache-Control: max-age=60, s-maxage=0"], {}, "MISS", "no-cache"),
                ([HOUR, "Cache-Control: private"], {}, "MISS", "private"),
                (["Cache-Control: No-Store, max-age=60"], {}, "MISS", "no-store"),
                (["Cache-Control: no-cache", expires(year)], {}, "MISS", "no-cache"),
                ([PUBLIC, "Set-Cookie: a=b"], {}, "MISS", "set-cookie"),
                (["Cache-Control: private", "X-Accel-Expires: 60"], {}, "MISS", "private"),
                ([HOUR, "Vary: *"], {}, "MISS", "vary"),
                ([HOUR, "Vary: X-Real-IP"], {}, "MISS", "vary"),
                ([HOUR, "Vary: Accept"], {"status": 404}, "MISS", "vary"),
                ([HOUR, "Age: 5"], {}, "MISS", "age"), ([HOUR], {"status": 403}, "MISS", "status"),
                ([HOUR, "X-Accel-Buffering: no"], {}, "MISS", "size"),
                ([HOUR], {"size": 10_000_000}, "MISS", "size")):
            with self.subTest(headers=headers, query=query):
                url = self.stored(*headers, **query)
                second = self.get(url)
                self.assertEqual([second.headers.get(f"x-cache-{each}")
                                  for each in ("status", "reason")], [source, reason])
                sent = [each.split(": ")[1] for each in headers if each.startswith("Cache-Control")]
                self.assertEqual(second.headers.get("cache-control", ""), ", ".join(sent))
                self.assertEqual([name for name in second.headers if "scrimp" in name], [])
                self.assertEqual(second.headers["x-content-type-options"], "nosniff")
        url = self.stored(HOUR, "Vary: Cookie, Accept-Language")
        self.assertEqual([self.origin(url, {"Accept-Language": each})
                          for each in ("de", "fr", "de")],
                         ["MISS", "MISS", "HIT"])
        uncached = page("Cache-Control: no-cache")
        self.assertEqual(self.get(uncached, {"If-None-Match": '"v1"'}).status, 304)
        self.assert_nginx_whole()
        self.assertNotRegex(self.cluster.nginx.log(), r"\[warn\]|invalid header")

    def test_an_updated_copy_has_a_new_date(self):
        self.serve(cache=True)
        url = page(SECOND, 'ETag: "v1"')

        def date():
            return email.utils.parsedate_to_datetime(self.get(url).headers["date"])

        first = date()
        outlast_a_second()
        self.assertEqual(self.get(url, {"If-None-Match": '"v1"'}).status, 304)
        wait_until(lambda: date() > first, 20, "the copy has a new date")

    def test_only_an_immutable_file_or_the_owner_gets_more_than_30_seconds(self):
        self.serve(**{"cache-lifetime": "1h"})
        for headers in ([HOUR], ["Cache-Control: s-maxage=29"], [f"{HOUR}, immutable"], []):
            self.stored(*headers, path="/timed")

        def lifetimes():
            texts = map(pathlib.Path.read_bytes, self.cache_folder().glob("??/" + 32 * "?"))
            return sorted(int(re.search(rb"X-Accel-Expires: (\d+)", each)[1])
                          for each in texts if b"/timed" in each)

        wait_until(lambda: len(lifetimes()) == 4, 20, "the copies are stored")
        self.assertEqual(lifetimes(), [29, 30, 3600, 3600])

    def test_the_owners_lifetime_applies_only_to_public_pages_without_one(self):
        self.serve(**{"cache-lifetime": "1h"})
        for headers in ([], ["Cache-Control: public, max-age=0"]):
            self.assertEqual(self.origin(self.stored(*headers)), "HIT")
        for headers, query in ((["Cache-Control: private"], {}), (["Set-Cookie: a=b"], {}),
                               (["Cache-Control: max-age=0, must-revalidate"], {}),
                               (["Pragma: no-cache"], {}),
                               (["Expires: Thu, 19 Nov 1981 08:52:00 GMT"], {}),
                               ([], {"status": 302}), ([], {"status": 403}), ([], {"status": 500})):
            self.assertEqual(self.origin(self.stored(*headers, **query)), "MISS", (headers, query))

    def test_an_identified_visitor_neither_reads_nor_fills_the_cache(self):
        self.serve(**{"cache-lifetime": "1h"})
        for name, value in (("Authorization", "a"), *(("Cookie", each) for each in (
                "s=1", "_ga=1; s=1", "s=1; _ga=1", "_ga=1,s=1", "_ga=1 s=1", "_gateway=1"))):
            url = page(PUBLIC)
            responses = [self.get(url, each) for each in ({name: value}, {}, {name: value})]
            self.assertEqual([each.body for each in responses],
                             [f"v1 for {value}", "v1 for anybody", f"v1 for {value}"])
            self.assertEqual(responses[0].headers["x-cache-reason"],
                             "cookie" if name == "Cookie" else "header")

    def vary_names(self, url, *headers):
        with self.send(url, *headers) as connection:
            response = http.client.HTTPResponse(connection)
            response.begin()
            return set(re.findall(r"[^ ,]+", response.getheader("Vary")))

    def test_visitors_receive_every_vary_line(self):
        self.serve(cache=True)
        names = {"Accept-Encoding", "Cookie", "X-Theme"}
        lines = [f"Vary: {each}" for each in sorted(names)]
        url = page(HOUR, *lines)
        for _ in ("MISS", "HIT"):
            self.assertLessEqual(names, self.vary_names(url))
        self.assertEqual(len(self.blog.received(url)), 1)
        self.assertEqual(self.vary_names(page("Cache-Control: private", *lines)), names)
        self.assertEqual(self.origin(self.stored(HOUR, "Vary: Cookie", "Vary: *")), "MISS")

    def test_a_copy_follows_every_vary_line(self):
        self.serve(cache=True)
        for name, *values in (("Accept-Language", "de", "fr"), ("User-Agent", "phone", "laptop"),
                              ("Accept", "text/html", "application/json")):
            for names in itertools.permutations(("Accept-Encoding", "Cookie", name)):
                url = page(HOUR, *(f"Vary: {each}" for each in names))
                self.assertEqual([self.origin(url, {name: each}) for each in 2 * values],
                                 ["MISS", "MISS", "HIT", "HIT"], names)
        for headers in ([], ["Server: Apache/2.4", "Vary: Accept-Encoding"],
                        ["X-Powered-By: Express", "Vary: Accept-Encoding"]):
            other = {"User-Agent": "phone", "Accept-Language": "de", "Accept-Encoding": "br"}
            self.assertEqual(self.origin(self.stored(HOUR, *headers), other), "HIT", headers)

    def test_analytics_and_tracking_do_not_prevent_a_hit(self):
        self.serve(cache=True)
        url = page(HOUR, "Vary: Cookie")
        responses = [self.get(f"{url}&utm_source=news&fbclid={each}", {
            "Cookie": f"_ga=GA1.1.{each}; _ga_AB12=GS1.{each}",
            "Referer": f"https://{BLOG}/reset/token{each}"}) for each in range(2)]
        self.assertEqual([each.headers["x-cache-status"] for each in responses], ["MISS", "HIT"])
        self.assertIn("Cookie", self.vary_names(url))
        received, = self.blog.received(url)
        self.assertEqual((received["Cookie"], received["Referer"]), (None, f"https://{BLOG}/"))
        self.assertEqual(self.origin(f"{url}&fbclid=1&id=2"), "MISS")

    def test_the_links_of_next_js_have_their_own_copies(self):
        self.serve(cache=True)
        url = self.stored(HOUR, "Vary: rsc, next-router-state-tree, next-router-prefetch")
        self.assertEqual([self.origin(url, {"RSC": "1", "Next-Url": each}) for each in "aba"],
                         ["MISS", "MISS", "HIT"])
        self.assertEqual([each["Next-Url"] for each in self.blog.received(url)], [None, "a", "b"])

    def test_a_request_with_an_unknown_header_neither_reads_nor_fills_the_cache(self):
        self.serve(**{"cache-lifetime": "1h"})
        for name in ("X-Api-Key", "X-Session", "Token", "X-Requested-With", "Accept", "DNT",
                     "Accept-Language", "Sec-Fetch-Site", "Sec-Purpose", "CF-IPCountry"):
            url, token = page(PUBLIC), {name: "token-of-alice"}
            sources = [self.origin(url, each) for each in (token, {}, token, {})]
            self.assertEqual(sources, ["BYPASS", "MISS", "BYPASS", "HIT"], name)
            self.assertEqual(self.get(url, token).headers["x-cache-reason"], "header")
        self.assertEqual(self.origin(url, {
            "Accept": "text/html,application/xml;q=0.9,application/signed-exchange;v=b3;q=0.7",
            "Accept-Language": "zh-Hant-TW, es-419;q=0.8,*;q=0.5", "User-Agent": "a", "DNT": "1",
            "Sec-CH-UA-Mobile": "?0", "Sec-Fetch-Dest": "document", "Sec-Fetch-Mode": "navigate",
            "Sec-Fetch-Site": "cross-site", "Sec-Purpose": "prefetch;prerender", "TE": "trailers",
            "X-Requested-With": "com.example.app", "CF-IPCountry": "T1"}), "HIT")

    def test_response_headers_do_not_make_a_private_page_public(self):
        self.serve(cache=True, **{"response-headers": {"Cache-Control": "public, max-age=60"}})
        self.assertEqual(self.origin(self.stored()), "HIT")
        self.assertEqual(self.origin(self.stored("Cache-Control: private")), "MISS")
        url = page()
        self.assertEqual([self.get(url, each).body for each in (ALICE, BOB)],
                         ["v1 for session=alice", "v1 for session=bob"])

    def test_a_request_cannot_poison_a_page(self):
        self.serve(cache=True)
        forged = {name: "evil.example" for name in (
            "X-Forwarded-Host", "X-Original-Host", "X-Forwarded-Proto", "X-Forwarded-Port",
            "X-Real-IP", "X-Forwarded-For", "X-Original-URL", "Forwarded", "X_Forwarded_Host",
            "Scrimp-Cache")}
        host = f"{BLOG}:{self.cluster.nginx.https_port}"
        for name, value in forged.items():
            url = page(HOUR)
            source = self.origin(url, {name: value})
            received, = self.blog.received(url)
            if name == "Scrimp-Cache":
                self.assertEqual(source, "BYPASS")
                continue
            self.assertNotRegex(str(received), "(?i)evil|scrimp-cache|original")
            self.assertEqual([received[name] for name in (
                "Host", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Forwarded-For")],
                [host, host, "https", "127.0.0.1"])
        for request in ({"headers": {"Host": f"{BLOG}:1337"}}, {"body": b"q=evil"},
                        {"headers": {"Origin": "https://evil.example"}}, {"method": "HEAD"},
                        {"headers": {"X-HTTP-Method-Override": "DELETE"}},
                        {"headers": {"If-None-Match": '"v1"'}},
                        {"headers": {"Range": "bytes=0-1"}}):
            url = page(HOUR)
            self.get(url, **request)
            self.assertEqual(self.origin(url), "MISS", request)
        self.assertEqual(self.origin(url, {"Host": host.upper()}), "HIT")

    def test_one_copy_serves_clients_with_and_without_compression(self):
        self.serve(cache=True)
        for first in ("gzip, br", "identity"):
            url = page(HOUR, "Vary: Accept-Encoding", size=5000)
            self.get(url, {"Accept-Encoding": first})
            self.assertEqual(self.get(url).body.strip(), "v1 for anybody")
            with self.send(url, "Accept-Encoding: gzip") as connection:
                response = http.client.HTTPResponse(connection)
                response.begin()
                self.assertEqual(len(gzip.decompress(response.read())), 5000)
                self.assertIn("Accept-Encoding", response.getheader("Vary"))
            self.assertEqual(len(self.blog.received(url)), 1)

    def test_streams_and_uploads_pass(self):
        self.serve(**{"cache-lifetime": "1h"})
        for kind, accept in (("text/event-stream", "text/event-stream"), ("text/plain", "*/*"),
                             ("text/event-stream", "*/*"), ("application/json", "*/*")):
            url = page(f"Content-Type: {kind}", chunked=1)
            with self.send(url, f"Accept: {accept}") as connection:
                response = http.client.HTTPResponse(connection)
                response.begin()
                self.assertEqual(response.read(14), b"v1 for anybody")  # The stream is still open.
        self.assertEqual(self.origin(self.stored(), method="POST", body=bytes(3_000_000)), "BYPASS")

    def test_an_image_of_unknown_length_is_stored_only_as_part_of_a_page(self):
        self.serve(cache=True)
        self.blog.ends_streams.set()
        url = page(HOUR, "Content-Type: image/png", chunked=1)
        self.assertEqual(self.get(url).headers["x-cache-reason"], "size")
        self.assertEqual([self.origin(url, {"Accept": "image/webp,*/*"}) for _ in range(2)],
                         ["MISS", "HIT"])

    def rush(self, url):
        with ThreadPoolExecutor(30) as threads:
            self.assertEqual(set(threads.map(lambda _: self.get(url).body, range(30))),
                             {"v1 for anybody"})

    def test_a_rush_reaches_the_application_once_for_each_lifetime(self):
        self.serve(cache=True)
        url = page("Cache-Control: max-age=5", delay=0.5)
        self.rush(url)
        self.assertEqual(len(self.blog.received(url)), 1)
        time.sleep(6)
        self.rush(url)
        self.assertEqual(len(self.blog.received(url)), 2)
        private = page("Cache-Control: private", delay=0.2)
        self.rush(private)
        self.assertEqual(self.origin(private), "BYPASS")

    def test_other_options_apply_to_copies(self):
        self.serve(**{"cache": True, "sticky-cookie": "backend", "concurrency-limit": 2,
                      "cors-origins": ["https://app.example"], "paths": ["/", "/shop"],
                      "strip-prefix": True, "rate-limit": {"rate": "1/m", "burst": 100},
                      "response-headers": {"Cache-Control": "max-age=60", "X-Frame-Options": None},
                      "redirects": [{"from": "/old", "to": "/new"}]})
        url = page(path="/shop/cart")
        first, second = (self.get(url, {"Origin": "https://app.example"}) for _ in range(2))
        for response, status in ((first, "MISS"), (second, "HIT")):
            self.assertEqual([response.headers.get(name) for name in (
                "x-cache-status", "cache-control", "access-control-allow-origin", "set-cookie",
                "x-frame-options")], [status, "max-age=60", "https://app.example", None, None])
        self.assertEqual(len(self.blog.received(url.removeprefix("/shop"))), 1)
        self.assertIn("backend=", self.get(page(status=403)).headers["set-cookie"])
        self.assertEqual(self.get("/old").headers["location"], "/new")
        moved = page(f"Location: http://{BLOG}:{self.blog.port}/in", path="/shop/out", status=302)
        self.assertEqual(self.get(moved).headers["location"], "/shop/in")
        self.assertIn(429, {self.get(url).status for _ in range(110)})


class Settings(CachedSiteCase):
    def test_a_trusted_proxy_names_the_visitor_and_the_host(self):
        self.cluster.balancer.config["load-balancer-config"]["trusted-proxies"] = ["127.0.0.1"]
        self.serve(cache=True)
        url = page(HOUR)
        forwarded = {"X-Forwarded-For": "203.0.113.7", "X-Forwarded-Host": "cdn.example"}
        self.assertEqual([self.origin(url, each) for each in (forwarded, forwarded, None)],
                         ["MISS", "HIT", "MISS"])
        self.assertLessEqual(forwarded.items(), dict(self.blog.received(url)[0]).items())
        local = {**forwarded, "X-Forwarded-For": "192.168.1.9"}
        self.assertEqual([self.origin(url, local) for _ in range(2)], ["MISS", "HIT"])

    def test_the_operators_own_cache_settings_do_not_apply(self):
        main = pathlib.Path(self.cluster.nginx.main)
        main.write_text(main.read_text().replace("http {", """http {
            variables_hash_max_size 4096; proxy_cache_valid any 1h; proxy_cache_min_uses 5;
            underscores_in_headers on;
            proxy_ignore_headers Set-Cookie Vary Cache-Control X-Accel-Expires;"""))
        self.serve(cache=True)
        self.assertEqual(self.origin(self.stored(HOUR)), "HIT")
        self.assertEqual(self.origin(self.stored(HOUR, "Set-Cookie: a=b")), "MISS")
        self.assertEqual(self.origin(self.stored(HOUR, "Vary: DNT"), {"DNT": "1"}), "MISS")
        url = page(HOUR)
        forged = {"X_Original_Host": "evil.example", "x_forwarded-host": "evil.example"}
        self.assertEqual([self.origin(url, forged), self.origin(url)], ["BYPASS", "MISS"])

    def test_a_limit_without_a_queue_applies_to_a_page_that_skips_the_cache(self):
        main = pathlib.Path(self.cluster.nginx.main)
        main.write_text(main.read_text().replace(
            "http {", "http { limit_conn_zone $remote_addr zone=own:1m; limit_conn own 100;"))
        self.serve(**{"cache": True, "concurrency-limit": 2})
        url = page("Cache-Control: private", delay=0.3)

        def rush():
            with ThreadPoolExecutor(20) as threads:
                return {(each.status, each.headers.get("x-cache-status"))
                        for each in threads.map(self.get, 20 * [url])}

        wait_until(lambda: (200, "BYPASS") in rush(), 30, "the page skips the cache")
        wait_until(lambda: (503, "BYPASS") in rush(), 30, "the limit applies")

    def test_a_local_program_cannot_guess_the_origin(self):
        self.serve(cache=True)
        text = pathlib.Path(self.cluster.nginx.target).read_text()
        epoch = int(re.search(r"server_name _(\d+)0000[.]", text)[1])
        self.assertGreater(epoch, 2 ** 51)
        address = re.search(r"listen (127[.]85[.]\S+) default_server", text)[1]
        for guess, status in ((epoch, 200), (epoch + 1, 590)):
            with contextlib.closing(http.client.HTTPConnection(address)) as origin:
                origin.request("GET", "/", headers={"Host": f"_{guess}0000.{BLOG}"})
                self.assertEqual(origin.getresponse().status, status)

    def test_no_request_fails_when_the_cache_is_switched_or_emptied(self):
        self.serve()
        url, is_done = page(SECOND), threading.Event()

        def visit(_):
            return {self.get(url).status for _ in iter(is_done.is_set, True)}

        with ThreadPoolExecutor(4) as threads:
            statuses = threads.map(visit, range(4))
            try:
                for command in 3 * (("set", BLOG, "cache", "true"), ("purge", BLOG),
                                    ("unset", BLOG, "cache")):
                    self.run_on(self.backend, *command)
                    self.assertNotEqual(self.origin(url), "BYPASS")
            finally:
                is_done.set()
        self.assertEqual(list(statuses), 4 * [{200}])


class Ends(CachedSiteCase):
    def test_a_new_version_replaces_the_copies(self):
        self.serve(cache=True)
        url = self.stored(HOUR)
        self.blog.version = "v2"
        self.assertEqual(self.get(url).body, "v1 for anybody")
        self.run_on(self.backend, "deploy", "blog", "--", "true")
        self.assertEqual(self.get(url).body, "v2 for anybody")
        for node, version in ((self.backend, "v3"), (self.cluster.balancer, "v4")):
            self.blog.version = version
            self.assertIn("is empty", self.run_on(node, "purge", BLOG))
            self.assertEqual(self.get(url).body, f"{version} for anybody")
        self.assertIn("No balancer caches", self.run_on(self.backend, "purge", "shop", status=1))
        self.blog = self.start_blog("v5")
        self.announce(cache=True)
        self.run_on(self.backend, "reload")
        self.assertEqual(self.get(url).body, "v5 for anybody")
        self.blog.stop()
        self.announce("other", cache=True)
        self.run_on(self.backend, "reload", status=None)
        self.assertEqual(self.get(url).status, 503)

    def test_a_guard_hides_the_copies_for_good(self):
        self.serve(cache=True)
        for site in (BLOG + "/admin", BLOG + "/staff", BLOG):
            url = self.stored(HOUR, path=site.removeprefix(BLOG) + "/x")
            self.run_on(self.backend, "set", site, "allow", "10.0.0.0/8")
            self.assertEqual(self.get(url).status, 403)
            self.assertEqual(self.get(page(HOUR, f"X-Accel-Redirect: {url}")).status, 403)
            self.run_on(self.backend, "set", site, "allow", "127.0.0.1")
            self.assertEqual([self.origin(url) for _ in range(2)], [None, None])
            status = self.run_on(self.cluster.balancer, "status")
            self.assertEqual("behind a guard" in " ".join(status.split()), site == BLOG)
            self.run_on(self.backend, "unset", site, "allow")
            self.assertEqual([self.origin(url) for _ in range(2)], ["MISS", "HIT"])

    def test_the_copies_are_deleted_with_the_last_cache(self):
        self.serve(cache=True)
        url = self.stored(HOUR)
        wait_until(lambda: self.origin(url) == "HIT", 20, "the copy is stored")
        self.assertTrue(any(self.cache_folder().glob("??/*")))
        self.run_on(self.backend, "unset", BLOG, "cache")
        copies = self.cache_folder().glob("??/*")
        self.assertEqual([each for each in copies if url.encode() in each.read_bytes()], [])

    def test_maintenance_and_removal_end_the_copies(self):
        notice = pathlib.Path(self.cluster.directory, "maintenance.html")
        notice.write_text("<p>Back soon</p>")
        self.serve(**{"cache": True, "maintenance-page": str(notice)})
        url = self.stored(HOUR)
        self.run_on(self.backend, "maintenance on")
        self.assertIn("Back soon", self.get(url).body)
        self.run_on(self.backend, "maintenance off")
        self.assertEqual([self.origin(url) for _ in range(2)], ["MISS", "HIT"])
        self.site_file.unlink()
        self.run_on(self.backend, "reload")
        self.assertEqual(self.get(url).status, 503)


class Outages(CachedSiteCase):
    def prepare(self):
        self.serve(cache=True)
        self.url = self.stored(SECOND)
        self.files = [self.stored(f"Content-Type: {kind}", f"Cache-Control: {control}")
                      for kind, control in (("text/html", "public, max-age=0"),
                                            ("text/html", "s-maxage=1, stale-while-revalidate"),
                                            ("text/css", "no-cache"),
                                            ("image/png", "max-age=1, must-revalidate"))]
        self.forbidden = [self.stored(f"{SECOND}, {each}") for each in (
            "must-revalidate", "proxy-revalidate", "no-store", "private")]
        outlast_a_second()

    def assert_copies(self, status=503):
        # An identified browser receives the application's own errors.
        for visitor in (None, *([{**ALICE, **BROWSER}] if status == 503 else [])):
            for url in (self.url, *self.files):
                copy = self.get(url, visitor)
                self.assertEqual((copy.status, copy.body, copy.headers.get("x-cache-status")),
                                 (200, "v1 for anybody", "STALE"))
                self.assertEqual(copy.headers["cache-control"] == "no-store", bool(visitor))
            self.assertEqual([self.get(url, visitor).status
                              for url in (*self.forbidden, page(HOUR))], 5 * [status])
        for script in (ALICE, {"Token": "a", "Accept": "text/html", "Sec-Fetch-Dest": "empty"}):
            self.assertEqual(self.get(self.url, script).status, status)
        self.assertEqual(self.get(self.url, BROWSER, method="POST", body=b"a").status, status)

    def test_a_withdrawn_page_never_comes_back(self):
        self.serve(cache=True)
        changes = ((404, ["Cache-Control: no-cache, must-revalidate, max-age=0"]), (410, []),
                   (403, []), (404, [HOUR, "Vary: Accept-Language"]), (302, ["Location: /login"]),
                   (200, ["Set-Cookie: s=1"]), (200, ["Cache-Control: private"]))
        urls = [self.stored(SECOND, "Vary: Accept-Language") for _ in changes]
        german = {"Accept-Language": "de"}
        self.assertEqual({self.origin(url, german) for url in urls}, {"MISS"})
        outlast_a_second()
        self.blog.version = "v2"
        for url, (self.blog.status, self.blog.headers) in zip(urls, changes):
            response = self.get(url, german)
            self.assertEqual((response.status, response.body), (self.blog.status, "v2 for anybody"))
        self.blog.stop()
        for visitor in (None, german, {**ALICE, **BROWSER}):
            self.assertEqual([self.get(url, visitor).status for url in urls], len(urls) * [503])

    def test_copies_are_served_while_the_application_fails(self):
        self.prepare()
        self.blog.status = 500
        self.assert_copies(500)
        self.blog.stop()
        self.assert_copies()
        self.wait_status("down", COPIES, visited=self.url)
        self.blog.status, self.blog.version = 0, "v2"
        self.blog.start()
        wait_until(lambda: self.get(self.url).body == "v2 for anybody", 30, "the page is updated")

    def test_a_hung_application_does_not_hold_up_the_copies(self):
        self.serve(**{"cache": True, "health-check": {
            "type": "http", "path": "/", "interval": "1s", "timeout": "500ms"}})
        url = self.stored(SECOND)
        self.blog.is_running.clear()
        self.wait_status("down")
        self.cluster.wait_quiet()
        self.assertEqual(self.origin(url), "STALE")  # The usual timeout is an hour.
        self.assertEqual(self.origin(url, {**ALICE, "Sec-Fetch-Dest": "script"}), "STALE")
        self.wait_status("down", COPIES, visited=url)

    def test_copies_outlast_the_backend_and_a_reboot_of_the_balancer(self):
        self.prepare()
        self.backend.kill()
        self.blog.stop()
        wait_until(lambda: str(self.blog.port) not in " ".join(self.cluster.nginx.servers()), 60,
                   "the backend has left")
        self.cluster.wait_quiet()
        self.assert_copies()
        self.cluster.balancer.stop()
        self.cluster.nginx.stop()
        self.cluster.nginx.start()
        self.assert_copies()
        self.cluster.balancer.start()
        self.wait_status("down", COPIES, visited=self.url)
        self.cluster.wait_quiet()
        self.assert_copies()
        self.run_on(self.cluster.balancer, "purge", BLOG)
        self.assertEqual(self.get(self.url).status, 503)
        self.assertNotIn(COPIES, self.run_on(self.cluster.balancer, "status", status=None))

    def test_restarts_of_the_nodes_keep_the_copies(self):
        self.serve(**{"cache": True, "path-options": [{"path": "/admin", "allow": ["::2"]}]})
        url = self.stored(HOUR)
        for node in (self.backend, self.cluster.balancer):
            node.stop()
            self.assertEqual(self.origin(url), "HIT")
            self.assertIn(self.get("/admin").status, (403, 503))
            node.start()
            self.wait_status("1 of 1 site up")
            wait_until(lambda: self.get("/").status == 200, 30, "the blog is back")
            self.cluster.wait_quiet()
            self.assertEqual(self.origin(url), "HIT")


class FullDisk(CachedSiteCase):
    def test_a_full_disk_costs_only_the_cache(self):
        if os.geteuid() != 0:
            self.skipTest("only root may mount a file system")
        folder = self.cache_folder(slot=1)
        folder.mkdir()
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=300m", "none", folder], check=True)
        self.addCleanup(subprocess.run, ["umount", "--lazy", folder], check=True)
        self.serve()
        # This site takes the first folder, which is on another disk.
        first = application("a", self.cluster.nginx.https_port, self.blog.port, ["a.scrimp.test"])
        self.site_file.with_name("a.json").write_text(json.dumps({**first, "cache": True}))
        self.run_on(self.backend, "reload")
        self.run_on(self.backend, "set", BLOG, "cache", "true")
        self.cluster.wait_quiet()
        self.assertEqual(self.origin(self.stored(HOUR)), "HIT")
        self.assertNotIn("nearly full", self.run_on(self.cluster.balancer, "status"))
        subprocess.run(["mount", "-o", "remount,size=8k", folder], check=True)
        self.wait_status("nearly full")
        time.sleep(2)  # nginx remembers for a second whether a file exists.
        url = page(HOUR, size=1_000_000)
        self.assertEqual([len(self.get(url).body) for _ in range(2)], 2 * [1_000_000])
        subprocess.run(["mount", "-o", "remount,size=300m", folder], check=True)
        wait_until(lambda: self.origin(url) == "HIT", 20, "the cache works again")


class Figures(CachedSiteCase):
    def test_each_request_counts_once_and_the_log_names_its_source(self):
        log = pathlib.Path(self.cluster.directory, "requests.log")
        self.cluster.balancer.config["load-balancer-config"].update(
            {"access-log": str(log), "traffic-metrics": True})
        self.serve(cache=True)

        def figures():
            (site,), (route,) = (
                json.loads(self.run_on(self.cluster.balancer, verb, "--format=json"))[key]
                for verb, key in (("apps", "applications"), ("routes", "routes")))
            return (site["site"]["requests"]["total"], site["site"]["requests"].get("cached", 0),
                    route["upstreams"][0]["requests"]["total"])

        wait_until(lambda: self.get("/") and figures()[0], 20, "requests are counted")
        time.sleep(0.5)
        before = figures()
        url = self.stored(HOUR)
        for _ in range(3):
            self.get(url)
        wait_until(lambda: [a - b for a, b in zip(figures(), before)] == [4, 3, 1], 20,
                   "four requests, of which three are cached")
        wait_until(lambda: [line["upstream"]
                            for line in map(json.loads, log.read_text().splitlines())
                            if line["request"]["uri"] == url]
                   == [f"blog/{self.blog.address}:{self.blog.port}", *3 * ["blog/cache"]],
                   20, "the log has each request once")
        wait_until(lambda: "% from the cache" in self.run_on(self.cluster.balancer, "status", BLOG),
                   30, "the history shows the share", 0.5)
        self.blog.stop()
        self.get(page(path="/lost"))
        wait_until(lambda: "refused" in self.run_on(self.cluster.balancer, "logs", BLOG), 20,
                   "the log names the cause", 0.5)


class Haproxy(CachedSiteCase):
    engine = "haproxy"

    def make_cluster(self):
        return Cluster(engine=ENGINES[self.engine])

    def test_the_site_is_served_without_a_cache(self):
        self.serve(cache=True)
        url = page(HOUR)
        self.assertEqual([self.origin(url) for _ in range(2)], [None, None])
        self.assertEqual(len(self.blog.received(url)), 2)
        self.wait_status("'blog'", "without a cache")


class Caddy(Haproxy):
    engine = "caddy"


if __name__ == "__main__":
    unittest.main()
