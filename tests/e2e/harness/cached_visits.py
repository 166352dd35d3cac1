"""Chromium visits a real application behind the cache, in a rush and in an outage.

If SCRIMP_SCREENSHOTS names a folder, the tests save pictures of the pages there."""

import base64
import collections
import concurrent.futures
import dataclasses
import os
import pathlib
import time
import urllib.parse

from .browser import Browser
from .cached_logins import USERS, CachedApplication, greeted
from .cached_site import BLOG
from .wait import wait_until

LIFETIME = "30s"
"""Each file misses once per lifetime. With a shorter one, a slow machine would not make a rush."""
BROWSERS, VISITS_PER_BROWSER = 3, 20
COPIES = {"HIT", "UPDATING", "STALE"}
IS_IDLE = """return new Promise((done) => requestIdleCallback(() => done(
    document.readyState == "complete" && [...document.images].every((image) => image.complete))))"""
BROKEN_IMAGES = "return [...document.images].filter((i) => !i.naturalWidth).map((i) => i.src)"


@dataclasses.dataclass
class Exchange:
    """A request and its response, as Chromium reports them."""

    url: str = ""
    kind: str = ""
    status: int = 0
    request: dict = dataclasses.field(default_factory=dict)
    response: dict = dataclasses.field(default_factory=dict)
    has_ended: bool = False

    @property
    def path(self):
        return urllib.parse.urlsplit(self.url).path

    @property
    def is_file(self):
        """True for the page and its files, but not for prefetches and the tab's icon."""
        return self.kind not in ("Fetch", "Other")

    @property
    def source(self):
        return self.response.get("x-cache-status")

    def record(self, method, details):
        headers = {name.lower(): value for name, value in details.get("headers", {}).items()}
        if method == "Network.requestWillBeSent":
            self.url, self.kind = details["request"]["url"], details["type"]
        elif method == "Network.requestWillBeSentExtraInfo":
            self.request = headers
        elif method == "Network.responseReceivedExtraInfo":
            self.status, self.response = details["statusCode"], headers
        elif method == "Network.responseReceived" and self.kind == "Fetch":
            self.has_ended = True  # A script need not read the body.
        elif method in ("Network.loadingFinished", "Network.loadingFailed"):
            self.has_ended = True


class Chromium(Browser):
    def __init__(self, cluster, prefetched_paths):
        super().__init__("--ignore-certificate-errors", "--window-size=1000,900",
                         f"--host-resolver-rules=MAP {BLOG} 127.0.0.1, MAP * ~NOTFOUND")
        self.site = f"https://{BLOG}:{cluster.nginx.https_port}"
        self._prefetched_paths = set(prefetched_paths)

    def become(self, number, cookies=()):
        """Becomes a new visitor with an empty browser cache and its own analytics cookies."""
        self.open("about:blank")
        self.devtools("Network.clearBrowserCache")
        self.devtools("Network.clearBrowserCookies")
        analytics = {"_ga": f"GA1.1.{number}.1700000000",
                     "_ga_K7Q2M4X9ZP": f"GS2.1.s{number}$o1$g0$t1700000000$j60$l0$h0"}
        for name, value in {**analytics, **dict(cookies)}.items():
            self.devtools("Network.setCookie", url=self.site, name=name, value=value)

    def visit(self, url):
        """Loads a page with its files and prefetches, and returns their exchanges."""
        exchanges = collections.defaultdict(Exchange)
        self.events()
        self.open(self.site + url)

        def loaded():
            is_idle, events = self.run(IS_IDLE), self.events()
            for event in events:
                if number := event["params"].get("requestId"):
                    exchanges[number].record(event["method"], event["params"])
            ours = [each for each in exchanges.values() if each.url.startswith(self.site)]
            is_whole = all(each.status == 200 for each in ours if each.kind == "Script")
            # A page whose scripts are missing does not prefetch.
            awaited = self._prefetched_paths if is_whole and ours[0].status == 200 else set()
            return (is_idle and not events and all(each.has_ended for each in ours)
                    and awaited <= {each.path for each in ours} and ours)
        return wait_until(loaded, 60, f"{url} is loaded")


def files_of(exchanges):
    return {each.path for each in exchanges if each.is_file}


def describe(exchanges):
    """Returns one line for each kind of exchange, with its count and its last example."""
    groups = collections.defaultdict(list)
    for each in exchanges:
        groups[each.path, each.kind, each.source].append(each)
    return "".join(f"\n{len(group)} times {group[-1]}" for group in groups.values())


class CachedVisits(CachedApplication):
    prefetched_paths = ()
    outage_seconds_min = 0

    def chromium(self):
        return self.enterContext(Chromium(self.cluster, self.prefetched_paths))

    def save_picture(self, browser, name):
        if folder := os.environ.get("SCRIMP_SCREENSHOTS"):
            pathlib.Path(folder, f"{type(self).__name__}-{name}.png").write_bytes(
                base64.b64decode(browser.picture()))

    def assert_guests_page(self, browser, exchanges):
        failed = [each for each in exchanges if each.is_file and each.status != 200]
        self.assertFalse(failed, describe(failed))
        self.assertEqual(browser.run(BROKEN_IMAGES), [])
        self.assertIn("First title", browser.text())
        self.assertEqual(greeted(browser.text()), [])

    def test_nine_of_ten_requests_in_a_rush_get_a_copy(self):
        self.serve(LIFETIME)
        browsers = [self.chromium() for _ in range(BROWSERS)]

        def send_visitors(first, browser):
            visits = []
            for number in range(first, BROWSERS * VISITS_PER_BROWSER, BROWSERS):
                browser.become(number)
                visits.append(browser.visit(f"/?fbclid=IwAR{number}_aem-x" if number % 2 else
                                            f"/?utm_source=mail{number}&utm_medium=email"))
                self.assert_guests_page(browser, visits[-1])
            return visits

        with concurrent.futures.ThreadPoolExecutor(BROWSERS) as pool:
            visits = sum(pool.map(send_visitors, range(BROWSERS), browsers), [])
        self.save_picture(browsers[0], "rush")
        exchanges = sum(visits, [])
        misses = [each for each in exchanges if each.source not in COPIES]
        print(f"{len(exchanges) - len(misses)} of {len(exchanges)} requests got a copy")
        self.assertLessEqual(len(misses), len(exchanges) / 10, describe(misses))

    def test_the_whole_page_arrives_in_an_outage(self):
        server, browser = self.serve(LIFETIME), self.chromium()
        cookies = {name: self.logged_in(name).cookies for name in USERS} | {"stranger": {}}
        browser.become(0)
        files = files_of(browser.visit("/?utm_source=mail"))
        self.assertGreater(len(files), 4)
        for number, (name, own) in enumerate(cookies.items(), 1):
            browser.become(number, own)
            browser.visit(self.personal_urls[0])
            self.assertEqual(greeted(browser.text()), [name] if own else [])
            self.save_picture(browser, f"before-{name}")
        server.stop()
        earliest_end = time.monotonic() + self.outage_seconds_min

        def has_only_expired_copies():
            fresh, may_end = [], time.monotonic() >= earliest_end
            for number, (name, own) in enumerate(cookies.items(), 10):
                browser.become(number, own)
                exchanges = browser.visit(f"/?fbclid=IwAR{number}")
                self.save_picture(browser, f"outage-{name}")
                self.assert_guests_page(browser, exchanges)
                self.assertEqual(files_of(exchanges), files)
                fresh += [each for each in exchanges if each.source == "HIT" and each.is_file
                          and "immutable" not in each.response.get("cache-control", "")]
            return may_end and not fresh

        wait_until(has_only_expired_copies, 300, "the copies have expired", every=5)
        browser.become(20, cookies[USERS[0]])
        browser.visit("/")
        for headers in ({}, {"Authorization": "Bearer token-of-bob"}, {"X-Key": "token-of-bob"}):
            for url in ("/", *self.personal_urls):
                self.assertIn(browser.run(
                    "return fetch(arguments[0], arguments[1]).then((r) => r.status)",
                    url, {"headers": headers, "credentials": "omit" if headers else "include"}),
                    (502, 503), (url, headers))
