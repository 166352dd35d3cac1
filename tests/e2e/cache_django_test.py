"""Debian's Django under gunicorn, with logged-in users and in Chromium, behind the cache."""

import os
import unittest

from harness.cached_logins import APPLICATIONS, USERS, CachedEdits, CachedLogins
from harness.cached_visits import CachedVisits
from harness.case import ClusterCase
from harness.process import run


class Blog:
    def start_application(self, port):
        environment = {**os.environ, "DATABASE": f"{self.cluster.directory}/blog.sqlite",
                       "PYTHONDONTWRITEBYTECODE": "1"}
        run("/usr/bin/python3", APPLICATIONS / "django_blog.py", *USERS, env=environment)
        return self.run_server(
            ["/usr/bin/gunicorn", "--workers=2", f"--bind={self.cluster.balancer.address}:{port}",
             "django_blog"], env=environment, cwd=APPLICATIONS)

    def log_in(self, browser, name):
        browser.visit("/login")
        browser.visit("/login", {"username": name, "password": name,
                                 "csrfmiddlewaretoken": browser.cookies["csrftoken"]})

    def edit(self, browser, title):
        browser.visit("/", {"title": title, "csrfmiddlewaretoken": browser.cookies["csrftoken"]})


class Django(Blog, CachedLogins, CachedEdits, ClusterCase):
    pass


class DjangoInChromium(Blog, CachedVisits, ClusterCase):
    pass


if __name__ == "__main__":
    unittest.main()
