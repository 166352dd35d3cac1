"""Debian's Django under gunicorn, with logged-in users, behind the cache."""

import os
import pathlib
import unittest

from harness.cached_logins import USERS, CachedLogins
from harness.case import ClusterCase
from harness.process import run

CODE = pathlib.Path(__file__).with_name("applications")


class Django(CachedLogins, ClusterCase):
    def start_application(self, port):
        environment = {**os.environ, "DATABASE": f"{self.cluster.directory}/blog.sqlite",
                       "PYTHONDONTWRITEBYTECODE": "1"}
        run("/usr/bin/python3", CODE / "django_blog.py", *USERS, env=environment)
        return self.run_server(
            ["/usr/bin/gunicorn", "--workers=2", f"--bind={self.cluster.balancer.address}:{port}",
             "django_blog"], env=environment, cwd=CODE)

    def log_in(self, browser, name):
        browser.visit("/login")
        browser.visit("/login", {"username": name, "password": name,
                                 "csrfmiddlewaretoken": browser.cookies["csrftoken"]})

    def edit(self, browser, title):
        browser.visit("/", {"title": title, "csrfmiddlewaretoken": browser.cookies["csrftoken"]})


if __name__ == "__main__":
    unittest.main()
