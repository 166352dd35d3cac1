"""A real Vite build in Chromium: a deep link, a new build and a rollback. SCRIMP_ENGINE names the
proxy. Vite comes from the npm registry."""

import os
import pathlib
import subprocess
import tempfile
import unittest

from harness.browser import Browser
from one_machine_test import OneMachine

VITE = "vite@6.3.5"
SITE = "app.localhost"
"""Chromium resolves this name to the loopback address by itself."""
SOURCES = {
    "index.html": '<!doctype html><link rel="icon" href="data:,"><p></p>'
                  '<script type="module" src="/main.js"></script>',
    "main.js": 'import("./page.js").then((page) => page.show());',
    "page.js": 'export const show = () => document.querySelector("p").textContent = '
               '`${import.meta.env.VITE_VERSION} für ${location.pathname}`;'}
BUILT_AT = 1_700_000_000
"""Every file has this time, as in a reproducible build."""


class ViteBuild(OneMachine):
    builds: pathlib.Path

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.builds = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.builds.chmod(0o755)
        for name, text in SOURCES.items():
            (cls.builds / name).write_text(text, encoding="utf-8")
        subprocess.run(["npm", "install", "--silent", "--ignore-scripts", "--no-audit", "--no-fund",
                        "--prefix", cls.builds, VITE], check=True, timeout=300)
        for version in ("v1", "v2"):
            subprocess.run(["node_modules/.bin/vite", "build", "--logLevel", "error", "--outDir",
                            version], cwd=cls.builds, env={**os.environ, "VITE_VERSION": version},
                           check=True, timeout=120)
            for path in (cls.builds / version).rglob("*"):
                os.utime(path, (BUILT_AT, BUILT_AT))

    def release(self, version: str) -> None:
        (self.builds / "next").symlink_to(version)
        (self.builds / "next").replace(self.builds / "current")

    def test_a_returning_browser_runs_the_current_build(self) -> None:
        balancer = self.start()
        self.release("v1")
        self.type(balancer, "serve", f"http://{SITE}", str(self.builds / "current"), "--spa")
        self.type(balancer, "set", f"http://{SITE}/assets", "response-headers",
                  "Cache-Control=public, max-age=31536000, immutable")
        balancer.wait_for_old_workers()
        script = next((self.builds / "v2/assets").glob("index-*.js")).name
        with balancer.network.enter(), Browser() as browser:
            browser.open(f"http://{SITE}/")
            # The browser must not keep this 404, since the next build has the script.
            self.assertEqual(browser.run("return fetch(arguments[0]).then((r) => r.status)",
                                         f"/assets/{script}"), 404)
            browser.console()
            for version in ("v1", "v2", "v1"):
                self.release(version)
                for path in ("/", "/settings/profile", "/users/jane.doe"):
                    browser.open("about:blank")  # Opening the same URL again would reload it.
                    browser.open(f"http://{SITE}{path}")
                    browser.wait_text(f"{version} für {path}")
            self.assertEqual(browser.console(), [])


if __name__ == "__main__":
    unittest.main()
