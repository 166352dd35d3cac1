"""Chromium without a window, driven by ChromeDriver over WebDriver (w3.org/TR/webdriver2).

Only what the tests of our own page need. Whatever the page says in its console and whatever it asks
the network for is kept: a test can say that there was no error, and that nobody else was asked.
"""

import http.client
import json
import os
import shutil
import signal
import tempfile
import urllib.parse

from .network import free_port
from .process import Process, children_of
from .wait import wait_until

DRIVER = shutil.which("chromedriver")
_ELEMENT = "element-6066-11e4-a52e-4f735466cecf"
"""The key of an element's reference, by the standard."""


class Stale(AssertionError):
    """The page has put something else in the place of an element."""


class Browser:
    """Use as a context manager. `flags` are added to Chromium's command line."""

    def __init__(self, *flags):
        if DRIVER is None:
            raise FileNotFoundError("no chromedriver: ./dev setup installs chromium-driver")
        self._directory = tempfile.mkdtemp(prefix="scrimp-browser-")
        self._port = free_port("127.0.0.1")
        self._driver = Process([DRIVER, f"--port={self._port}"],
                               os.path.join(self._directory, "driver.log"))
        try:
            wait_until(lambda: self._ask("GET", "/status")["ready"], 20, "chromedriver is ready")
            self._session = f"/session/{self._start(flags)}"
        except BaseException:
            self._end()
            raise

    def __enter__(self):
        return self

    def __exit__(self, *_):
        try:
            self._ask("DELETE", self._session)
        finally:
            self._end()

    def _end(self):
        """The driver leaves a browser alone that it has not ended, or not yet begun to drive."""
        browsers = children_of(self._driver.pid)
        self._driver.stop()
        for browser in browsers:
            try:
                os.kill(browser, signal.SIGKILL)
            except ProcessLookupError:
                pass  # It has ended by itself.
        shutil.rmtree(self._directory, ignore_errors=True)

    def _start(self, more_flags):
        flags = ["--headless", "--disable-gpu", "--disable-background-networking",
                 "--disable-dev-shm-usage",
                 "--force-prefers-reduced-motion",  # What scrolls smoothly is missed by a click.
                 f"--user-data-dir={self._directory}/profile", *more_flags]
        if os.getuid() == 0:
            flags.append("--no-sandbox")  # Chromium refuses to run as root with it.
        return self._ask("POST", "/session", {"capabilities": {"alwaysMatch": {
            "browserName": "chrome", "goog:chromeOptions": {"args": flags},
            "goog:loggingPrefs": {"browser": "ALL", "performance": "ALL"}}}})["sessionId"]

    def open(self, url):
        self._do("url", {"url": url})

    def run(self, script, *arguments):
        """What the body of a function returns; a promise is waited for."""
        return self._do("execute/sync", {"script": script, "args": list(arguments)})

    def devtools(self, command, **parameters):
        """A command of the Chrome DevTools protocol."""
        return self._do("goog/cdp/execute", {"cmd": command, "params": parameters})

    def find(self, selector):
        """The first element that is there and to be seen, waited for."""
        return self._wait_on_page(lambda: next(
            (e for e in self.find_all(selector) if e.is_displayed()), None), selector)

    def find_all(self, selector):
        found = self._do("elements", {"using": "css selector", "value": selector})
        return [Element(self, each[_ELEMENT]) for each in found]

    def click(self, words, within="body"):
        """The first button that says, or is labelled, `words`, waited for."""
        def probe():
            for button in self.find_all(f"{within} button"):
                if words in button.label() and button.is_displayed():
                    button.click()
                    return True
            return False
        self._wait_on_page(probe, f"a button '{words}'")

    @staticmethod
    def _wait_on_page(probe, what):
        """What the probe returns once it is true; the page may change under its hands."""
        def patient():
            try:
                return probe()
            except Stale:
                return None
        return wait_until(patient, 10, f"{what} on the page")

    def text(self, selector="body"):
        """As it is to be seen: empty where there is no such element."""
        return self.run("return document.querySelector(arguments[0])?.innerText ?? ''", selector)

    def wait_text(self, words, selector="body", seconds=20):
        return wait_until(lambda: words in (text := self.text(selector)) and text, seconds,
                          f"'{words}' in {selector}")

    def press(self, *keys):
        """One after the other, where the focus is; "\\ue004" is Tab, "\\ue00c" Escape."""
        strokes = [{"type": kind, "value": key} for key in keys for kind in ("keyDown", "keyUp")]
        self._do("actions", {"actions": [{"type": "key", "id": "keys", "actions": strokes}]})

    def resize(self, width, height):
        """Of the page itself; narrower than a window can be, as on a phone."""
        self.devtools("Emulation.setDeviceMetricsOverride", width=width, height=height,
                      deviceScaleFactor=1, mobile=False)

    def prefer(self, **features):
        """Media features of the page, with _ for -: prefers_color_scheme="dark"."""
        self.devtools("Emulation.setEmulatedMedia", features=[
            {"name": name.replace("_", "-"), "value": value} for name, value in features.items()])

    def picture(self):
        """What is to be seen: a PNG in Base64."""
        return self._do("screenshot")

    def console(self):
        """What the page, or Chromium about it, has said since this was last asked."""
        return [f"{line['level']}: {line['message']}"
                for line in self._do("se/log", {"type": "browser"})
                if not line["message"].startswith("chrome://")]  # The tab that it starts with.

    def events(self):
        """Returns the DevTools events since the last call, each with its method and params."""
        return [json.loads(line["message"])["message"]
                for line in self._do("se/log", {"type": "performance"})]

    def asked(self):
        """The addresses on the network that were asked since this was last asked."""
        urls = [message["params"]["request"]["url"] for message in self.events()
                if message["method"] == "Network.requestWillBeSent"]
        return [url for url in urls if url.startswith(("http", "ws"))]

    def _do(self, command, body=None):
        return self._ask("GET" if command == "screenshot" else "POST",
                         f"{self._session}/{command}", body)

    def _ask(self, method, path, body=None):
        connection = http.client.HTTPConnection("127.0.0.1", self._port, timeout=60)
        try:
            connection.request(method, path, json.dumps(body or {}) if method == "POST" else None)
            value = json.load(connection.getresponse())["value"]
        finally:
            connection.close()
        if isinstance(value, dict) and "error" in value:
            kind = Stale if value["error"] == "stale element reference" else AssertionError
            raise kind(f"{path}: {value['error']}: {value['message'].splitlines()[0]}")
        return value


class Element:
    def __init__(self, browser, reference):
        self._browser = browser
        self._path = f"element/{urllib.parse.quote(reference)}"
        self._reference = {_ELEMENT: reference}

    def click(self):
        # Into the middle: at the edge something that sticks there may lie above it.
        self._browser.run("arguments[0].scrollIntoView({block: 'center'})", self._reference)
        self._browser._do(f"{self._path}/click")

    def fill(self, text):
        """Of a field: this, and nothing of what was in it."""
        self._browser._do(f"{self._path}/clear")
        self.type(text)

    def type(self, text):
        """For a file input, `text` is the path of the file."""
        self._browser._do(f"{self._path}/value", {"text": text})

    def label(self):
        return self._browser.run("return arguments[0].getAttribute('aria-label') || "
                                 "arguments[0].textContent", self._reference)

    def is_displayed(self):
        return self._browser.run("return arguments[0].checkVisibility()", self._reference)
