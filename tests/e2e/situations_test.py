"""The page in each situation of src/admin/views/situations_test.cc: the first screen has the site
or machine, the cause and the remedy, in the words of `scrimplb status`. The answers of the node
come from that test, so no cluster is needed."""

import copy
import http.server
import json
import os
import re
import subprocess
import tempfile
import threading
import unittest

from harness import axe
from harness.browser import DRIVER, Browser
from harness.process import ROOT

TEST = os.environ.get("SCRIMP_ADMIN_TEST", os.path.join(ROOT, "build", "quick", "admin_test"))
NOW = "Mon, 23 Nov 2026 18:12:31 GMT"
"""The time of all situations."""
DESK, PHONE = (1280, 800), (390, 844)
LABELS = {"down", "degraded", "up", "maintenance", "offline", "problem", "note"}
"""The first column of a status, for which the page has signs."""
WITHOUT_NEWS = {"/v1/config/history": {"generations": []},
                "/v1/requests": {"requests": [], "position": ""},
                "/v1/survey": {"members": [], "hints": []}}
"""What the node answers in each situation."""
SCREENS = 2.5
"""So long is the page of twelve machines with thirty sites, at most."""
TUNNEL_STATES = (
    ("home", {}, {"handshake_age_seconds": 12}, "connected handshake 12 s ago"),
    ("attic", {"state": "dead", "offline": True}, {"handshake_age_seconds": 600, "silent": True},
     "silent handshake 10 min ago"),
    ("cabin", {}, {"handshake_age_seconds": 5, "loses_large_packets": True},
     "loses large packets handshake 5 s ago"),
    ("invited", None, {"silent": True}, "not connected no handshake yet"),
    ("nearby", {"address": "10.0.0.7:9999"}, None, ""),
    ("lb2", {"address": "10.0.0.2:9999"}, None, "not in the tunnel"),
    ("lb3", {"address": "10.0.0.3:9999"}, {"gossip": "10.0.0.3:9999", "handshake_age_seconds": 3},
     "connected handshake 3 s ago"))
"""A machine's name, its member and peer records (None if it has none), and its tunnel cell."""

FIRST_SCREEN = """
    const isSeen = (element) => {
        const {top, bottom, height} = element.getBoundingClientRect();
        return height > 0 && top >= 0 && bottom <= innerHeight;
    };
    return [...document.querySelectorAll("h1, main p, .site .name")].filter(isSeen)
        .map((element) => element.innerText.replace(/\\s+/g, " ")).join("\\n");"""


def situations():
    """What the C++ test recorded: the page, and each situation's responses, words and codes."""
    with tempfile.TemporaryDirectory() as folder:
        path = os.path.join(folder, "told.json")
        subprocess.run([TEST, "--gtest_filter=Situations.*", f"--gtest_output=json:{path}"],
                       check=True, stdout=subprocess.DEVNULL)
        with open(path, encoding="utf-8") as file:
            tests = json.load(file)["testsuites"][0]["testsuite"]
    told = {key: value for test in tests for key, value in test.items()}
    names = [key.removesuffix(".told") for key in told if key.endswith(".told")]
    page = told["page"].encode("latin-1").decode()  # Googletest escapes bytes, not characters.
    staged = {name: [json.loads(told[name + suffix]) for suffix in ("", ".told", ".codes")]
              for name in names}
    large = {name: json.loads(told[name]) for name in ("large_and_well", "large_and_troubled")}
    return page, staged, large


def quiet_day(answers):
    """Returns a history in which each site of the situation was up for 24 hours."""
    hour = {"up_seconds": 3600, "down_seconds": 0, "planned_seconds": 0, "requests": 100}
    total = {key: 24 * value for key, value in hour.items()}
    return {"from": "2026-11-22T19:00:00Z", "segment_seconds": 3600, "counts_requests": True,
            "current": [], "hours": [hour] * 24, "events": [], "omitted_events": 0,
            "sites": [{"place": each["site"]["place"], "uptime_percent": 100, "total": total,
                       "segments": [[3600, 0, 0]] * 24}
                      for each in answers["/v1/applications"]["applications"]]}


class Answers(http.server.BaseHTTPRequestHandler):
    """Answers as the node of the situation that the server has."""

    def do_GET(self):  # pylint: disable=invalid-name
        path = self.path.split("?")[0]
        if path == "/":
            self.answer(200, "text/html; charset=utf-8", self.server.page)
        elif path == "/v1/events/follow":
            self.answer(200, "text/event-stream", None)
            self.server.over.wait()
        elif path == "/v1/history":
            self.answer(200, "application/json", json.dumps(quiet_day(self.server.answers)))
        elif path in self.server.answers:
            self.answer(200, "application/json", json.dumps(self.server.answers[path]))
        else:
            self.answer(404, "application/problem+json", "{}")

    def answer(self, status, kind, body):
        self.send_response(status)
        self.send_header("Content-Type", kind)
        if body is not None:
            self.send_header("Content-Length", str(len(body.encode())))
        self.end_headers()
        self.wfile.write((body or "").encode())
        self.wfile.flush()

    def date_time_string(self, timestamp=None):
        return NOW

    def log_message(self, *_):
        pass


class Node(http.server.ThreadingHTTPServer):
    daemon_threads = True

    def __init__(self, page):
        super().__init__(("127.0.0.1", 0), Answers)
        self.page = page
        self.answers = {}
        self.over = threading.Event()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def handle_error(self, request, client_address):
        """The browser drops what it asked for when it opens the page anew."""

    def stop(self):
        self.over.set()
        self.shutdown()
        self.server_close()


@unittest.skipIf(DRIVER is None, "chromium-driver is not installed")
class Situations(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        page, cls.staged, cls.large = situations()
        cls.browser = cls.enterClassContext(Browser())
        cls.node = Node(page)
        cls.addClassCleanup(cls.node.stop)

    def open(self, answers, size):
        self.node.answers = {**WITHOUT_NEWS, **answers}
        self.browser.resize(*size)
        self.browser.open(f"http://127.0.0.1:{self.node.server_port}/")
        headline = answers["/v1/status"]["headline"]
        self.browser.wait_text(headline[0].upper() + headline[1:], "h1")

    def test_the_first_screen_has_cause_and_remedy(self):
        self.assertGreaterEqual(len(self.staged), 30)
        for name, (answers, told, codes) in self.staged.items():
            for size in (DESK, PHONE):
                with self.subTest(situation=name, width=size[0]):
                    self.open(answers, size)
                    seen = self.browser.run(FIRST_SCREEN).lower()
                    self.assertEqual(set(self.texts(".problem-code")), set(codes))
                    fixes = self.texts(".remedy")
                    self.assertEqual(len(fixes), len(set(fixes)), fixes)
                    for words in (part for line in told for part in re.split(" {2,}", line)):
                        if words not in LABELS:
                            # The page shows commands without backticks, codes without brackets.
                            shown = re.sub(r"`|\[([a-z-]+)\]", r"\1", words)
                            self.assertIn(shown.lower(), seen)

    def texts(self, selector):
        return self.browser.run(
            "return [...document.querySelectorAll(arguments[0])]"
            ".map((element) => element.innerText.replace(/\\s+/g, ' '))", selector)

    def test_a_fix_is_shown_as_text_with_its_commands_as_code(self):
        answers = copy.deepcopy(self.large["large_and_troubled"])
        answers["/v1/status"]["problems"][0].update(
            cause="<i>It</i> says `rm -r x`.",
            fix="Run `echo <u>x</u>`, or set `key`. One ` stays.")
        self.open(answers, DESK)
        first = ".problems li:first-child"
        self.assertEqual(self.texts(f"{first} b"), ["<i>It</i> says rm -r x."])
        self.assertEqual(self.texts(f"{first} .remedy code"), ["echo <u>x</u>", "key"])
        self.assertEqual(self.texts(f"{first} .command code"), ["echo <u>x</u>"])
        self.assertIn("One ` stays.", self.browser.text(first))

    def test_each_machine_shows_its_tunnel_state(self):
        answers = copy.deepcopy(self.large["large_and_well"])
        members = answers["/v1/members"]["members"]
        members[:] = [member for member in members if member["self"]]
        tunnel = {"address": "10.71.0.1", "peers": [], "outside": ["lb2"]}
        answers["/v1/status"]["tunnel"] = tunnel
        expected = {members[0]["name"]: "interface up"}
        for number, (name, member, peer, shown) in enumerate(TUNNEL_STATES, 2):
            address = f"10.71.0.{number}"
            if member is not None:
                members.append({**members[0], "name": name, "self": False,
                                "address": f"{address}:9999", **member})
            if peer is not None:
                tunnel["peers"].append({"name": name, "address": address, "silent": False,
                                        "loses_large_packets": False, **peer})
            expected[name] = shown

        def states():
            names = [text.split()[0] for text in self.texts("#members tbody th")]
            return dict(zip(names, self.texts("#members td.tunnel")))

        script = axe.source()
        for size in (DESK, PHONE):
            self.open(answers, size)
            self.assertEqual(states(), expected)
            self.assertLessEqual(self.browser.run("return document.body.scrollWidth"), size[0])
            if script is not None:
                self.assertEqual(axe.violations(self.browser, script), [])

        tunnel["problem"] = {"code": "tunnel-down"}
        self.open(answers, DESK)
        self.assertEqual(states()[members[0]["name"]], "interface down")
        self.assertEqual(states()["home"], "unknown")

    def test_a_large_cluster_takes_two_screens(self):
        script = axe.source()
        for name, answers in self.large.items():
            for scheme, size in (("light", DESK), ("dark", PHONE)):
                with self.subTest(cluster=name, width=size[0]):
                    self.browser.prefer(prefers_color_scheme=scheme)
                    self.open(answers, size)
                    height = self.browser.run("return document.documentElement.scrollHeight")
                    if size == DESK:
                        self.assertLess(height / size[1], SCREENS)
                    width = self.browser.run("return document.body.scrollWidth")
                    self.assertLessEqual(width, size[0])
                    if script is not None:
                        self.assertEqual(axe.violations(self.browser, script), [])
        self.assertEqual(self.browser.console(), [])


if __name__ == "__main__":
    unittest.main()
