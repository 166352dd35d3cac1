"""What the commands say about a site's cache."""

import json
import unittest

from harness.cached_site import BLOG, CachedSiteCase, page
from harness.wait import wait_until

LIFETIME = {"cache": True, "cache-lifetime": "1h"}
COPIES = "Visitors receive cached copies"


class Commands(CachedSiteCase):
    def test_purge_empties_the_site_that_serves_an_address(self):
        self.serve(**LIFETIME, domains=[BLOG, "*.apps.scrimp.test"])
        for typed, site in ((f"https://{BLOG}/post/1?page=2#top", BLOG),
                            ("one.apps.scrimp.test", "*.apps.scrimp.test")):
            url = self.stored()
            self.assertEqual(self.origin(url), "HIT")
            self.assertIn(f"the whole site {site} is empty",
                          self.run_on(self.backend, "purge", typed))
            self.assertEqual(self.origin(url), "MISS")
        self.assertIn("domain or URL", self.run_on(self.backend, "purge", "/post/1", status=1))

    def test_a_command_says_what_it_does_to_the_cache(self):
        self.serve(**LIFETIME)
        site = f"{BLOG}:{self.cluster.nginx.https_port}"

        def run(*words):
            return self.run_on(self.backend, *words)

        self.assertNotIn("the cache of", run("set", BLOG, "cache", "true", "--dry-run"))
        self.assertIn(f"turns off the cache of {site}/admin, and empties the cache of {site}",
                      run("set", BLOG + "/admin", "allow", "10.0.0.0/8", "--dry-run"))
        self.assertIn(f"empties the cache of {BLOG}", run("deploy", BLOG, "--", "true"))
        self.assertIn(f"the cache of {site} is emptied", run("drain", BLOG))
        run("undrain", BLOG, "--wait")
        self.assertIn(f"turns off the cache of {BLOG}", run("unset", BLOG, "cache"))
        wait_until(lambda: self.origin(page()) is None, 20, "the site has no cache")
        self.assertNotIn("the cache of", run("drain", BLOG))


class Reasons(CachedSiteCase):
    def test_the_owner_learns_why_nothing_is_cached(self):
        balancer = self.cluster.balancer
        balancer.config["load-balancer-config"]["traffic-metrics"] = True
        self.serve(cache=True)
        url, cause = page("Cache-Control: private"), "sends `Cache-Control: private`"

        def status(*site):
            return self.run_on(balancer, "status", *site, status=None)

        wait_until(lambda: all(self.get(url) for _ in range(10)) and cause in status(), 30,
                   "status names the cause")
        self.assertIn(cause, status(BLOG))
        self.assertIn(cause, self.run_on(balancer, "explain", BLOG))
        self.assertIn(f"this page is not cached, because the application {cause}", self.run_on(
            balancer, "explain", f"https://{BLOG}:{self.cluster.nginx.https_port}{url}"))
        (row,) = json.loads(self.run_on(balancer, "apps", "--format=json"))["applications"]
        self.assertEqual((row["site"]["state"], row["site"]["reason"]), ("up", ""))
        wait_until(lambda: ", 0% from the cache" in status(BLOG), 30, "the share is shown", 0.5)
        kept = self.stored()
        self.blog.stop()
        wait_until(lambda: self.get(url) and status(BLOG).startswith("down"), 60,
                   "the site is down", 0.2)
        self.assertNotIn(COPIES, status(BLOG))
        wait_until(lambda: self.get(kept) and COPIES in status(BLOG), 30,
                   "status mentions the copies")


if __name__ == "__main__":
    unittest.main()
