"""A cached site stays within its share of the connections and the disk."""

import contextlib
import http.client
import json
import pathlib
import re
import unittest

from harness.cached_site import HOUR, SECOND, CachedSiteCase, page
from harness.node import application
from harness.wait import wait_until

MANUAL = "manual.scrimp.test"


class Shares(CachedSiteCase):
    def test_abandoned_requests_leave_room_for_hits_and_misses(self):
        self.serve(cache=True)
        front = self.stored(f"{HOUR}, immutable")
        hung = page(hangs=1)
        for urls in (500 * [hung], [page(hangs=1) for _ in range(700)]):
            for start in range(0, len(urls), 50):
                with contextlib.ExitStack() as connections:
                    for url in urls[start:start + 50]:
                        connections.enter_context(self.send(url))
                    self.assertEqual(self.origin(front), "HIT")
        for visitor in (None, {"Accept": "text/html"}, {"Cookie": "s=1"}):
            wait_until(lambda: self.get(page(), visitor).status == 200, 60, "new pages are served")
        wait_until(lambda: self.origin(page(HOUR), {"Accept": "text/html"}) == "MISS", 60,
                   "new pages are stored")

    def test_a_crawler_does_not_displace_the_copies_of_another_site(self):
        self.serve(cache=True)
        port = self.cluster.nginx.https_port
        # With this many sites, each has only 32 MB.
        for name in ("manual", *(f"other{each}" for each in range(14))):
            site = application(name, port, self.blog.port, [f"{name}.scrimp.test"])
            self.site_file.with_name(f"{name}.json").write_text(json.dumps({**site, "cache": True}))
        self.run_on(self.backend, "reload")
        self.cluster.wait_quiet()
        text = pathlib.Path(self.cluster.nginx.target).read_text()
        self.assertEqual(len(re.findall(r"listen 127[.]85[.]", text)), 3, "one origin serves all")
        url = page(SECOND)
        self.assertEqual(self.cluster.get(MANUAL, url).headers["x-cache-status"], "MISS")
        for _ in range(40):
            self.stored(HOUR, size=1_000_000)
        wait_until(lambda: 0 < len(list(self.cache_folder().glob("??/*"))) < 40, 60,
                   "the blog's oldest copies are deleted")
        self.blog.stop()
        self.assertEqual(self.cluster.get(MANUAL, url).body, "v1 for anybody")

    def test_an_endless_response_does_not_fill_the_disk(self):
        self.serve(cache=True)

        def megabytes():
            return sum(each.stat().st_size for each in self.cache_folder().glob("??/*.*")) >> 20

        endless = {"chunked": 1, "endless": 1, "size": 100_000}
        for download in ("Content-Type: application/json", "Content-Type: image/tiff",
                         "Content-Disposition: attachment; filename=all.html"):
            with self.send(page(HOUR, download, **endless)) as connection:
                response = http.client.HTTPResponse(connection)
                response.begin()
                self.assertEqual(len(response.read(50_000_000)), 50_000_000)
                self.assertEqual(megabytes(), 0)
        with self.send(page(HOUR, **endless)) as connection:
            self.assertIn(b" 200 ", connection.recv(100))
        wait_until(lambda: megabytes() >= 31, 60, "the page is being stored")
        self.cluster.wait_quiet()
        self.assertLessEqual(megabytes(), 32)


if __name__ == "__main__":
    unittest.main()
