"""`bots`, bans and the word `lan`, as the manual describes them."""

import functools
import re
import socket
import unittest

from harness import socket_client
from harness.browser import Browser
from harness.case import WEB
from harness.client import Client
from harness.fleet import FAILED, HTTPS_PORT, OFFICE, PATIENCE, VISITOR, WELL
from harness.machines.network import SWITCH
from harness.pages import commands_of
from harness.process import run
from harness.wait import wait_until
from links_test import USAGE, LinkCase

CHROME = ("Mozilla/5.0 (Linux; Android 10; K) AppleWebKit/537.36 (KHTML, like Gecko) "
          "Chrome/131.0.0.0 Mobile Safari/537.36")
BROWSERS = (CHROME, "Mozilla/5.0 (X11; Linux x86_64; rv:133.0) Gecko/20100101 Firefox/133.0",
            CHROME.replace("; K)", "; CUBOT (X30))") + " OPR/85.0")
CRAWLERS = ("Mozilla/5.0 AppleWebKit/537.36 (KHTML, like Gecko; compatible; GPTBot/1.2)",
            f"{CHROME} (compatible; Bytespider; spider-feedback@bytedance.com)",
            "meta-externalagent/1.1", "CCBot/2.0", "Scrapy/2.11.2", "meta-webindexer/1.1",
            *(f"Mozilla/5.0 (compatible; {name}/1.0)" for name in (
                "Amzn-SearchBot", "MistralAI-Training", "KimiBot", "QwenBot", "GrokBot",
                "Gemini-Deep-Research")))
WELCOME = (f"{CHROME} (compatible; Googlebot/2.1; +http://www.google.com/bot.html)",
           "Mozilla/5.0 (compatible; bingbot/2.0)", "Mozilla/5.0 (compatible; Miniflux/2.2.4)",
           "Feedly/1.0", "GitHub-Hookshot/a1b2c3", "WhatsApp/2.24", "curl/8.5.0", "",
           "facebookexternalhit/1.1", "Mozilla/5.0 (compatible; Applebot/0.1)",
           "Mozilla/5.0 (Linux) mirall/3.16.0 (Nextcloud, debian-6.12)",
           "Mozilla/5.0 (Android) Nextcloud-android/3.31.0",
           "Mozilla/5.0 (Windows NT 5.1; rv:11.0) Gecko Firefox/11.0 (via ggpht.com "
           "GoogleImageProxy)")


class Bots(LinkCase):
    def statuses(self, agents, path="/", method="GET", **headers):
        return {self.lb.get(WEB, path, method=method,
                            headers={"User-Agent": each, **headers}).status
                for each in agents}

    def test_the_commands_of_the_manual(self):
        b1 = self.serve("b1", "--cache", "--cache-lifetime", "1h")
        block, challenge = commands_of("links-and-bots.md", "Block bots")
        for command, for_browsers in ((block, 200), (challenge, 403)):
            self.type(b1, command)
            self.assertEqual([self.statuses(each) for each in (CRAWLERS, BROWSERS, WELCOME)],
                             [{403}, {for_browsers}, {200}])
        for path in ("/robots.txt", "/.well-known/security.txt"):
            self.assertEqual(self.statuses(CRAWLERS + BROWSERS, path), {200})
        for request in ({"method": "POST"}, {"Accept": "application/json"}, {"path": "/feed/"},
                        {"Authorization": "Bearer x"}, {"Sec-Fetch-Dest": "image"},
                        {"path": "/api/items"}, {"path": "/index.xml"},
                        {"path": "/logo.png", "Accept": "*/*"}):
            self.assertEqual(self.statuses(BROWSERS, **request), {200}, request)
        for request in ({"path": "/a.php", "Accept": "*/*"}, {"Sec-Fetch-Dest": "document"},
                        {"path": "/src/main.c", "Accept": "text/html,*/*"}):
            self.assertEqual(self.statuses(BROWSERS, **request), {403}, request)
        self.assertEqual(self.statuses(CRAWLERS, Cookie="scrimplb_browser=1"), {403})
        passed = self.lb.get(headers={"User-Agent": CHROME, "Cookie": "scrimplb_browser=1"})
        self.assertEqual(passed.headers["x-cache-status"], "HIT")
        self.scrimplb(b1, "set", WEB, "bots", "off")
        self.assertEqual(self.statuses(CRAWLERS + BROWSERS), {200})

    def test_turned_away_requests_are_counted_apart(self):
        self.serve("b1", "--bots", "block")
        for _ in range(12):
            self.statuses(CRAWLERS[:5])
        shown = self.lb.wait_says(["status", WEB], WELL, "60 requests turned away")
        self.assertNotRegex(shown, r"[1-9]\d* 4xx|down for")
        self.lb.must("status")

    def test_chromium_passes_the_challenge_and_opens_a_link(self):
        b1 = self.serve("b1", "--bots", "challenge")
        printed = self.scrimplb(b1, "share", WEB, "gran", "--make-private")
        link, = re.findall(r"https://\S+", printed)
        with Browser("--ignore-certificate-errors",
                     f"--host-resolver-rules=MAP {WEB} {self.lb.address}") as browser:
            browser.resize(375, 667)
            browser.open(f"https://{WEB}/")
            browser.wait_text("This site is private")
            browser.devtools("Network.clearBrowserCookies")
            browser.open(link)
            browser.wait_text('"x-forwarded-share": "gran"')
            self.assertEqual(browser.run("return [location.href, document.cookie]"),
                             [f"https://{WEB}/", "scrimplb_browser=1"])
            self.assertNotIn(link[-32:], browser.text())


def rejects_office(lb):
    try:
        return lb.get(source=OFFICE).status == 403
    except OSError:  # A new ban closes the connection.
        return False


class Bans(LinkCase):
    def test_the_commands_of_the_manual_reach_every_site_and_balancer(self):
        second = self.start_balancer("lb2")
        b1 = self.serve("b1", "--cache", "--cache-lifetime", "1h")
        self.scrimplb(b1, "serve", "plain.scrimp.test", "8080")
        self.scrimplb(b1, "serve", "tcp://raw.scrimp.test:2222", "8080")

        def is_served(source):
            with socket.create_connection((second.address, 2222), 5, (source, 0)) as raw:
                try:
                    raw.sendall(b"GET / HTTP/1.0\r\n\r\n")
                    over_tcp = bool(raw.recv(10))
                except ConnectionError:
                    over_tcp = False
            return {over_tcp, *(lb.get(domain, source=source).status == 200
                                for lb in (self.lb, second)
                                for domain in (WEB, "plain.scrimp.test"))}

        ban, listing, unban = (each.replace("203.0.113.7", OFFICE)
                               for each in commands_of("links-and-bots.md", "Ban an address"))
        self.assertIn("banned until", self.type(b1, ban))
        self.assertEqual([is_served(OFFICE), is_served(VISITOR)], [{False}, {True}])
        self.assertEqual(self.lb.get().headers["x-cache-status"], "HIT")
        self.assertIn(OFFICE, self.type(second, listing))
        self.type(self.lb, unban)
        self.assertEqual(is_served(OFFICE), {True})
        b1.must("ban", OFFICE, "--for", "2s")
        wait_until(lambda: is_served(OFFICE) == {True}, PATIENCE, "the ban has ended", 0.5)

    def test_bans_outlast_a_restart_and_an_absence(self):
        second = self.start_balancer("lb2")
        self.serve()
        self.lb.must("ban", VISITOR)
        second.stop()
        self.lb.must("unban", VISITOR)
        self.assertIn("lb2 is offline", self.lb.must("ban", OFFICE))
        self.lb.stop()
        for lb in (self.lb, second):
            lb.start()
            lb.wait_answer(200)
            wait_until(functools.partial(rejects_office, lb), PATIENCE, "the ban applies", 0.05)

    def test_a_confirmed_ban_outlasts_a_crash(self):
        self.serve()
        for number in range(8):
            self.lb.must("ban", f"203.0.113.{number}")
        self.lb.node.kill()
        self.lb.start()
        self.assertEqual(len(self.lb.must("ban").splitlines()), 9)

    def test_a_balancer_whose_proxy_is_down_passes_a_ban_on(self):
        second = self.start_balancer("lb2")
        self.serve()
        self.lb.proxy.stop()
        self.assertIn("lb1: the change is stored",
                      self.lb.must("ban", OFFICE, "198.51.100.0/24", status=FAILED))
        self.assertEqual(second.get(source=OFFICE).status, 403)

    def test_proxies_and_members_cannot_be_banned(self):
        b1 = self.serve()
        proxied = self.start_balancer("lb2", trusted_proxies=[OFFICE])
        self.wait_together()
        for address, reason in ((b1.address, "member b1"), ("10.0.0.0/8", "includes"),
                                ("127.0.0.1", "this balancer"), (OFFICE, "a trusted proxy")):
            self.assertIn(reason, proxied.must("ban", "203.0.113.9", address, status=FAILED))
        many = [f"2001:1db8:aaaa:bbbb:cccc:dddd:eeee:{each}" for each in range(1000, 2000)]
        self.assertIn("member b1", b1.must("ban", *many[1:], b1.address, status=FAILED))
        self.assertIn("at most 1000", b1.must("ban", *many, "203.0.113.9", status=USAGE))
        self.assertIn("No address is banned", b1.must("ban"))
        proxied.must("ban", "203.0.113.0/24")
        self.assertIn("would stay banned", b1.must("unban", "203.0.113.9", status=FAILED))
        self.assertEqual([proxied.get(source=OFFICE, headers={"X-Forwarded-For": each}).status
                          for each in ("203.0.113.9", "198.51.100.9")], [403, 200])

    def test_a_burst_causes_few_reloads(self):
        self.serve()
        before = self.lb.node.log().count("rollout activated")
        for number in range(200):
            addresses = [f"198.18.{number}.{each}" for each in range(49)]
            addresses.append(f"198.19.{number}.0/24")
            socket_client.ask(self.lb.node, "/v1/ban", {"addresses": addresses})
        self.lb.must("ban", OFFICE)
        wait_until(functools.partial(rejects_office, self.lb), PATIENCE, "the ban applies", 0.05)
        self.assertEqual(len(self.lb.must("ban").splitlines()), 10_002)
        self.assertLess(self.lb.node.log().count("rollout activated") - before, 12)


class LocalNetwork(LinkCase):
    def set_prefix(self, prefix):
        """Returns a function that requests the site from a neighbor with that prefix."""
        run("ip", "addr", "add", f"{prefix}::99/64", "dev", SWITCH, "nodad")
        self.lb.network.run("ip", "addr", "add", f"{prefix}::1/64", "dev", "eth0", "nodad")
        client = Client(self.lb.proxy.chain, f"{prefix}::1", f"{prefix}::99")
        return lambda: client.get(WEB, HTTPS_PORT).status

    def test_lan_covers_both_families_and_follows_the_prefix(self):
        self.lb.network.run("ip", "route", "replace", "default", "via", OFFICE)
        b1 = self.serve("b1", "--allow", "10.0.0.0/24")
        self.assertNotIn("lan-rejected", self.lb.codes())
        phone = self.set_prefix("2001:db8:1")
        self.lb.wait_problem("lan-rejected", "2001:db8:1::/64", f"set {WEB} allow --add lan")
        self.assertEqual(phone(), 403)
        self.type(b1, *commands_of("access-control.md", "The local network"))
        self.assertEqual([phone(), self.lb.get().status], [200, 200])
        self.assertNotIn("lan-rejected", self.lb.codes())
        moved = self.set_prefix("2001:db8:2")
        wait_until(lambda: moved() == 200, PATIENCE, "the new prefix is allowed")

        self.lb.network.run("ip", "addr", "add", "203.0.113.5/24", "dev", "eth0")  # Like a VPS.
        self.lb.wait_problem("lan-rejected", "matches nobody")
        self.lb.wait_answer(403)
        self.assertEqual(moved(), 403)

    def test_lan_omits_the_router_and_says_so_once_that_has_been_rejected(self):
        self.lb.network.run("ip", "route", "replace", "default", "via", OFFICE)
        b1 = self.serve("b1", "--allow", "lan")
        self.assertEqual(self.lb.get().status, 200)
        self.assertNotIn("router", self.lb.must("status") + self.lb.must("explain", WEB))
        self.assertEqual(self.lb.get(source=OFFICE).status, 403)
        fix = f"scrimplb set {WEB} allow --add {OFFICE}"
        for words in (["status"], ["explain", WEB]):
            self.lb.wait_says(words, WELL, "your router", fix, "opens the site to the Internet")
        self.lb.stop()
        del self.lb.settings["access-log"]
        self.lb.start()
        self.lb.wait_says(["status"], WELL, f"rejects requests from {OFFICE}", fix)
        self.type(b1, fix)
        self.assertEqual(self.lb.get(source=OFFICE).status, 200)
        self.assertNotIn("router", self.lb.must("status"))


if __name__ == "__main__":
    unittest.main()
