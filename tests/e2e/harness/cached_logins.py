"""Two users and a stranger visit a real application behind the cache."""

import http.client
import http.cookies
import urllib.parse

from .cached_site import BLOG, CachedSiteCase
from .network import free_port
from .node import application
from .process import Process
from .wait import wait_until

USERS = ("alice", "bob")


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


class CachedLogins:
    """A mixin for a ClusterCase. A subclass starts the application, whose front page says
    "First title" and greets each user. It also implements log_in() and edit()."""

    def run_server(self, command, **options):
        server = Process(command, f"{self.cluster.directory}/servers.log", **options)
        self.addCleanup(server.stop)
        return server

    def test_nobody_sees_the_page_of_another(self):
        cluster, port = self.cluster, free_port()
        server = self.start_application(port)
        site = application("blog", cluster.nginx.https_port, port, [BLOG])
        cluster.balancer.config["backend-config"] = {
            "applications": [{**site, "cache-lifetime": "1h"}]}
        cluster.start_balancer()
        wait_until(lambda: "First title" in Browser(cluster).visit("/"), 60, "the blog is served")
        cluster.wait_quiet()
        browsers = {name: Browser(cluster) for name in (*USERS, "")}
        for name in USERS:
            self.log_in(browsers[name], name)
        for name, browser in 3 * list(browsers.items()):
            for url in ("/", "/?new"):  # A user is the first to request the second one.
                greeting = browser.visit(url).partition("Howdy")[2][:60]
                self.assertEqual([each for each in USERS if each in greeting],
                                 [name] if name else [])
        author, stranger = browsers[USERS[0]], browsers[""]
        self.assertEqual((author.source, stranger.source, stranger.cookies), ("MISS", "HIT", {}))
        self.edit(author, "Second title")
        self.assertIn("Second title", author.visit("/"))
        self.assertIn("First title", stranger.visit("/"))
        CachedSiteCase.run_on(self, cluster.balancer, "purge", BLOG)
        self.assertIn("Second title", stranger.visit("/"))
        server.stop()
        self.assertIn("Second title", stranger.visit("/"))
        self.assertNotIn("Second title", author.visit("/"))
