"""The page in each situation of src/admin/views/situations_test.cc: the first screen has the site
or machine, the cause and the remedy, in the words of `scrimplb status`. The answers of the node
come from that test, so no cluster is needed."""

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

TEST = os.path.join(ROOT, "build", "release", "admin_test")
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

FIRST_SCREEN = """
    const isSeen = (element) => {
        const {top, bottom, height} = element.getBoundingClientRect();
        return height > 0 && top >= 0 && bottom <= innerHeight;
    };
    return [...document.querySelectorAll("h1, main p, .site .name")].filter(isSeen)
        .map((element) => element.innerText.replace(/\\s+/g, " ")).join("\\n");"""


def situations():
    """What the C++ test recorded: the page, and the answers and words of each situation by name."""
    with tempfile.TemporaryDirectory() as folder:
        path = os.path.join(folder, "told.json")
        subprocess.run([TEST, "--gtest_filter=Situations.*", f"--gtest_output=json:{path}"],
                       check=True, stdout=subprocess.DEVNULL)
        with open(path, encoding="utf-8") as file:
            tests = json.load(file)["testsuites"][0]["testsuite"]
    told = {key: value for test in tests for key, value in test.items()}
    names = [key.removesuffix(".told") for key in told if key.endswith(".told")]
    page = told["page"].encode("latin-1").decode()  # Googletest escapes bytes, not characters.
    staged = {name: (json.loads(told[name]), json.loads(told[f"{name}.told"])) for name in names}
    large = {name: json.loads(told[name]) for name in ("large_and_well", "large_and_troubled")}
    return page, staged, large


class Answers(http.server.BaseHTTPRequestHandler):
    """Answers as the node of the situation that the server has."""

    def do_GET(self):  # pylint: disable=invalid-name
        path = self.path.split("?")[0]
        if path == "/":
            self.answer(200, "text/html; charset=utf-8", self.server.page)
        elif path == "/v1/events/follow":
            self.answer(200, "text/event-stream", None)
            self.server.over.wait()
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
        for name, (answers, told) in self.staged.items():
            for size in (DESK, PHONE):
                with self.subTest(situation=name, width=size[0]):
                    self.open(answers, size)
                    seen = self.browser.run(FIRST_SCREEN).lower()
                    for words in (part for line in told for part in re.split(" {2,}", line)):
                        if words not in LABELS:
                            self.assertIn(words.lower(), seen)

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
