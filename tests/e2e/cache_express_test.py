"""Express with sessions and express.static, with logged-in users and in Chromium, behind the
cache. Express comes from the npm registry."""

import unittest

from harness import javascript
from harness.cached_logins import FILES, CachedEdits, CachedLogins
from harness.cached_visits import CachedVisits
from harness.case import ClusterCase


class Express(CachedLogins, CachedEdits, CachedVisits, ClusterCase):
    def start_application(self, port):
        address = self.cluster.balancer.address
        return self.run_server(["node", javascript.program("blog.js"), address, str(port), FILES],
                               env=javascript.ENVIRONMENT)

    def log_in(self, browser, name):
        browser.visit("/login", {"username": name})

    def edit(self, browser, title):
        browser.visit("/", {"title": title})


if __name__ == "__main__":
    unittest.main()
