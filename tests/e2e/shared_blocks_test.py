"""Sites that differ only in values share one of nginx's server blocks, and each keeps its own."""

import os
import unittest

from harness.case import WEB
from nginx_passwords_test import GUESSER, OWNER, PasswordCase, user
from one_machine_test import OTHER


class SharedBlocks(PasswordCase):
    def test_each_site_keeps_its_guards(self):
        for domain, name, client in ((WEB, "ann", OWNER), (OTHER, "bob", GUESSER)):
            self.serve(self.lb, domain, "--allow", client, "--request-headers", f"X-Owner={name}")
            self.type(self.lb, "set", f"{domain}/admin", "basic-auth", user(name, "secret"))
            self.type(self.lb, "set", f"{domain}/files", "basic-auth", user(name, "files"))
        self.lb.wait_for_old_workers()
        self.assertEqual(self.lb.proxy.text().count("location @scrimp_allowed"), 1)
        tried = ("ann:secret", "ann:files", "bob:secret", "")
        # These headers send a request to each named location.
        for headers in ({}, {"Accept": "text/html"}, {"Accept": "text/event-stream"},
                        {"Accept": "a, text/event-stream"}, {"Transfer-Encoding": "chunked"}):
            for place, expected in (
                    ({"path": "/"}, [200] * 4), ({"path": "/admin"}, [200, 401, 401, 401]),
                    ({"path": "/files"}, [401, 200, 401, 401]),
                    ({"path": "/admin", "client": GUESSER}, [403] * 4),
                    ({"path": "/admin", "domain": OTHER}, [403] * 4),
                    ({"path": "/admin", "domain": OTHER, "client": GUESSER}, [401, 401, 200, 401])):
                self.assertEqual(self.statuses(*tried, **place, **headers), expected,
                                 (place, headers))

    def test_each_site_keeps_its_headers_redirects_and_folder(self):
        for name in "ab":
            origin = f"https://{name}.example"
            self.serve(self.lb, f"app-{name}.scrimp.test", "--response-headers", f"X-Site={name} 1",
                       "--cors-origins", origin, "--sticky-cookie", name,
                       "--redirects", f"/old-{name}=/new-{name}?a=1",
                       "--basic-auth", user(name, "secret"), "--allow", OWNER, "--satisfy", "any")
            self.type(self.lb, "serve", f"old-{name}.scrimp.test", "--redirect-to", origin)
            folder = os.path.dirname(self.write(f"files {name}/index.html", name))
            self.type(self.lb, "serve", f"files-{name}.scrimp.test", folder)
        self.lb.wait_for_old_workers()
        self.assertEqual(self.lb.proxy.text().count("if ($scrimp_at_443_1 = '')"), 3)
        self.assertNotIn("[warn]", self.lb.proxy.log())
        for name, other in ("ab", "ba"):
            app, origin = f"app-{name}.scrimp.test", f"https://{name}.example"
            headers = self.get("", domain=app, Origin=origin).headers
            self.assertEqual((headers["x-site"], headers["access-control-allow-origin"]),
                             (f"{name} 1", origin))
            self.assertRegex(headers["set-cookie"], f"^{name}=")
            self.assertNotIn("access-control-allow-origin",
                             self.get("", domain=app, Origin=f"https://{other}.example").headers)
            self.assertEqual(self.get("", domain=app, path=f"/old-{name}").headers["location"],
                             f"/new-{name}?a=1")
            self.assertEqual(self.get("", domain=app, path=f"/old-{other}").status, 200)
            self.assertEqual(self.statuses(f"{name}:secret", f"{other}:secret", client=GUESSER,
                                           domain=app), [200, 401])
            moved = self.get("", domain=f"old-{name}.scrimp.test", path="/x?y")
            self.assertEqual(moved.headers["location"], f"{origin}/x?y")
            self.assertEqual(self.get("", domain=f"files-{name}.scrimp.test").body, name)


if __name__ == "__main__":
    unittest.main()
