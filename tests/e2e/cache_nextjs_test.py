"""A production build of Next.js with the App Router, with logged-in users and in Chromium, behind
the cache. Next.js comes from the npm registry."""

import os
import pathlib
import shutil
import tempfile
import unittest

from harness.cached_logins import APPLICATIONS, FILES, CachedLogins
from harness.cached_visits import CachedVisits
from harness.case import ClusterCase
from harness.process import ROOT, run

INSTALLED = pathlib.Path(ROOT, "build/nextjs")
NEXT = INSTALLED / "node_modules/.bin/next"
ENVIRONMENT = {**os.environ, "NEXT_TELEMETRY_DISABLED": "1"}


class NextJs(CachedLogins, CachedVisits, ClusterCase):
    personal_urls = ("/account", "/api/me")
    prefetched_paths = ("/about", "/pricing", "/account")
    outage_seconds_min = 62  # next/image sends "max-age=60, must-revalidate".

    @classmethod
    def setUpClass(cls):
        # The bundler looks for node_modules in the parent folders, and rejects a link to it.
        folder = tempfile.TemporaryDirectory(dir=INSTALLED)
        cls.project = pathlib.Path(cls.enterClassContext(folder))
        shutil.copytree(APPLICATIONS / "nextjs_blog/app", cls.project / "app")
        shutil.copytree(FILES, cls.project / "public")
        run(NEXT, "build", cwd=cls.project, env=ENVIRONMENT)

    def start_application(self, port):
        return self.run_server(
            [NEXT, "start", "--hostname", self.cluster.balancer.address, "--port", str(port)],
            cwd=self.project, env=ENVIRONMENT)

    def log_in(self, browser, name):
        browser.visit("/login", {"username": name})

    def test_links_work_before_and_during_an_outage(self):
        server, browser = self.serve("1h"), self.chromium()
        cookies = self.logged_in("alice").cookies

        def follow(link, text, own=()):
            browser.become(0, own)
            browser.visit("/?utm_source=mail")
            browser.find(f'a[href="{link}"]').click()
            browser.wait_text(text, "h1")

        follow("/account", "Howdy, alice", cookies)
        follow("/account", "Howdy, guest")
        follow("/about", "About page")
        # The page and its prefetched form are different responses.
        self.assertIn("text/html", browser.visit("/about")[0].response["content-type"])
        server.stop()
        follow("/about", "About page")
        follow("/about", "About page", cookies)


if __name__ == "__main__":
    unittest.main()
