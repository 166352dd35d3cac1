"""Two users and a stranger visit a real application behind the cache."""

import http.client
import http.cookies
import pathlib
import socket
import urllib.parse

from .cached_site import BLOG, CachedSiteCase
from .network import free_port
from .node import application
from .process import ROOT, Process
from .wait import wait_until

APPLICATIONS = pathlib.Path(ROOT, "tests/e2e/applications")
FILES = APPLICATIONS / "blog_files"
USERS = ("alice", "bob")
ANALYTICS = "_ga=GA1.1.1.1700000000"
TOKEN_COOKIES = ("token", "_gateway_session")
TOKEN_HEADERS = ("X-Api-Key", "Auth-Token", "Cf-Access-Jwt-Assertion", "Sec-Token", "Accept-Token",
                 "Next-Token", "K")


class Browser:
    """Keeps its cookies."""

    def __init__(self, cluster):
        self._cluster = cluster
        self.cookies = {}
        self.source = ""

    def visit(self, url, form=None):
        port = self._cluster.nginx.https_port
        headers = {"Accept": "text/html", "Referer": f"https://{BLOG}:{port}/"}
        if self.cookies:
            headers["Cookie"] = "; ".join(map("=".join, self.cookies.items()))
        if form:
            headers["Content-Type"] = "application/x-www-form-urlencoded"
        connection = http.client.HTTPConnection(BLOG, port)
        with self._cluster.client.open(BLOG, port) as connection.sock:
            connection.request("POST" if form else "GET", url,
                               form and urllib.parse.urlencode(form), headers)
            response = connection.getresponse()
            for line in response.headers.get_all("Set-Cookie", []):
                for name, cookie in http.cookies.SimpleCookie(line).items():
                    self.cookies[name] = cookie.coded_value
            self.source = response.getheader("X-Cache-Status")
            return response.read().decode()


def greeted(text):
    """Returns the users that a page greets."""
    return [name for name in USERS if name in text.partition("Howdy")[2][:60]]


def token_headers(name):
    """Returns one request's headers for each way in which a script may send this user's token."""
    token = f"token-of-{name}"
    return [{"Authorization": f"Bearer {token}"},
            *({"Cookie": f"{ANALYTICS}; {cookie}={token}"} for cookie in TOKEN_COOKIES),
            *({header: token} for header in TOKEN_HEADERS)]


class CachedApplication:
    """A mixin for a ClusterCase. A subclass implements start_application() and log_in(). The
    application's front page says "First title". Its personal URLs greet the user who has logged
    in, or whose token is in any header."""

    personal_urls = ("/",)

    def run_server(self, command, **options):
        server = Process(command, f"{self.cluster.directory}/servers.log", **options)
        self.addCleanup(server.stop)
        return server

    def serve(self, lifetime):
        """Starts the application and the balancer. Returns the application's process."""
        cluster, port = self.cluster, free_port()
        server = self.start_application(port)
        wait_until(lambda: socket.create_connection((cluster.balancer.address, port)).close()
                   or True, 60, "the application listens")
        site = application("blog", cluster.nginx.https_port, port, [BLOG])
        cluster.balancer.config["backend-config"] = {
            "applications": [{**site, "cache": True, "cache-lifetime": lifetime}]}
        cluster.start_balancer()
        wait_until(lambda: "First title" in Browser(cluster).visit("/"), 60, "the blog is served")
        cluster.wait_quiet()
        return server

    def logged_in(self, name):
        browser = Browser(self.cluster)
        self.log_in(browser, name)
        return browser


class CachedLogins(CachedApplication):
    def test_nobody_sees_the_page_of_another(self):
        server = self.serve("1h")
        users = {name: self.logged_in(name) for name in USERS}
        stranger = Browser(self.cluster)
        for personal in self.personal_urls:
            # A user is the first to request each new URL.
            for url in (personal, f"{personal}?new", f"{personal}?other&utm_source=mail"):
                for _ in range(2):
                    for name, browser in users.items():
                        self.assertEqual(greeted(browser.visit(url)), [name], url)
                    self.assertEqual(greeted(stranger.visit(url)), [], url)
            for number, ways in enumerate(zip(*map(token_headers, USERS))):
                url = f"{personal}?way={number}"
                for _ in range(2):
                    for name, headers in zip(USERS, ways):
                        self.assertEqual(greeted(self.fetch(url, headers).body), [name], headers)
                    self.assertEqual(greeted(stranger.visit(url)), [], ways)
        self.assertEqual(stranger.cookies, {})

        server.stop()
        for browser in (*users.values(), stranger):
            self.assertIn("First title", browser.visit("/"))
            for url in self.personal_urls:
                self.assertEqual(greeted(browser.visit(url)), [], url)
        for url in ("/", *self.personal_urls):
            for headers in token_headers(USERS[0]):
                self.assertIn(self.fetch(url, headers).status, (502, 503), headers)

    def fetch(self, url, headers):
        return self.cluster.get(BLOG, url, headers={"Accept": "*/*", **headers}, seconds=60)


class CachedEdits(CachedApplication):
    """A subclass also implements edit()."""

    def test_the_author_sees_an_edit_at_once_and_a_stranger_after_a_purge(self):
        self.serve("1h")
        author, stranger = self.logged_in(USERS[0]), Browser(self.cluster)
        stranger.visit("/")
        self.edit(author, "Second title")
        self.assertIn("Second title", author.visit("/"))
        self.assertIn("First title", stranger.visit("/"))
        self.assertEqual((author.source, stranger.source), ("BYPASS", "HIT"))
        CachedSiteCase.run_on(self, self.cluster.balancer, "purge", BLOG)
        self.assertIn("Second title", stranger.visit("/"))
