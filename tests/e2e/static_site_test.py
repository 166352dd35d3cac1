"""A served folder behaves like a static host. SCRIMP_ENGINE names the proxy.

guard_matrix_test.py covers the guards of each file's URLs, and vite_test.py a real build.
"""

import gzip
import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import unittest

from harness import login
from harness.case import WEB
from harness.client import Response
from harness.fleet import DEGRADED, ENGINE, OFFICE, PATIENCE, WELL, Balancer
from harness.pages import command_of, commands_of
from harness.wait import wait_until
from one_machine_test import OTHER, USAGE, OneMachine

NAVIGATION = {"Accept": "text/html,application/xhtml+xml,*/*;q=0.8"}
YEAR = "public, max-age=31536000, immutable"
EXPIRES = "Thu, 31 Dec 2037 23:55:55 GMT"
HTML = "text/html; charset=utf-8"
SITES = ((WEB, ""), (OTHER, "/docs"))
"""Each domain with the prefix at which it serves the folder."""


class FolderCase(OneMachine):
    lb: Balancer

    def setUp(self) -> None:
        if ENGINE == "haproxy":
            self.skipTest("haproxy lacks folders")
        super().setUp()
        self.lb = self.start(reload_interval="10ms")

    def build(self, *names: str, folder: str = "www") -> str:
        """Each file contains its own name."""
        for name in names:
            self.write(f"{folder}/{name}", name)
        return os.path.join(self.directory, folder)

    def change(self, *words: str) -> None:
        self.type(self.lb, *words)
        self.lb.wait_for_old_workers()

    def expect(self, url: str, status: int, body: str | None = None,
               headers: dict[str, str] | None = None, method: str = "GET") -> Response:
        domain, slash, path = url.partition("/")
        response = self.lb.get(domain, slash + path, headers=headers, method=method)
        self.assertEqual(response.status, status, f"{url}: {response}")
        if body is not None:
            self.assertEqual(response.body, body, url)
        return response


class Exports(FolderCase):
    def test_a_guard_covers_the_data_files_of_its_page(self) -> None:
        def data_files(page: str) -> list[str]:
            return [f"{page}.txt", f"{page}.txt.gz", f"{page}.data", f"{page}/__next._full.txt",
                    f"{page}/_payload.json", f"{page}/__data.json", f"_next/data/k3/{page}.json",
                    f"page-data/{page}/page-data.json", f"_nuxt/static/17/{page}/payload.js"]

        secret = data_files("a") + data_files("a/deep") + data_files("b")
        public = data_files("about") + data_files("b/deep") + ["_next/static/a.js"]
        folder = self.build("index.html", *secret, *public)
        for domain, prefix in SITES:
            self.change("serve", site := domain + prefix, folder, "--drop-guards")
            self.change("set", f"{site}/a", "allow", OFFICE)
            self.change("set", f"{site}/b.html", "allow", OFFICE)
            self.change("set", f"{site}/_next", "response-headers", f"Cache-Control={YEAR}")
            for name in secret:
                self.expect(f"{site}/{name}?_rsc=1", 403)
                response = self.lb.get(domain, f"{prefix}/{name}", OFFICE)
                self.assertEqual((response.body, response.headers["cache-control"]),
                                 (name, "private, no-cache"))
            for name in public:
                self.expect(f"{site}/{name}", 200, name)
            self.change("unset", f"{site}/a", "allow")
            self.expect(f"{site}/a.txt", 200)

    def test_a_deep_link_gets_200_html_unless_that_is_missing_or_guarded(self) -> None:
        self.change("serve", WEB, self.build("index.html"), "--spa")
        self.expect(f"{WEB}/item/7", 200, "index.html")
        self.build("200.html")
        self.expect(f"{WEB}/item/7", 200, "200.html")
        self.expect(f"{WEB}/", 200, "index.html")
        self.change("set", f"{WEB}/200.html", "allow", OFFICE)
        self.expect(f"{WEB}/item/7", 200, "index.html")

    def test_the_owner_sets_the_content_type_of_a_path(self) -> None:
        apple = ".well-known/apple-app-site-association"
        self.change("serve", WEB, self.build("index.html", "404.html", apple, "raw/a.js",
                                             "raw/a.html"))
        command = command_of("static-sites.md", "scrimplb set www.example.com/.well-known")
        self.change(*shlex.split(command.replace("www.example.com", WEB))[1:])
        latin = "text/plain; charset=iso-8859-1"
        self.change("set", f"{WEB}/raw", "response-headers", f"content-type={latin}")
        for path, status, expected in (
                (apple, 200, "application/json"), ("raw/a.js", 200, latin), ("raw/a", 200, latin),
                ("raw/a.html", 200, latin), ("raw/missing", 404, HTML), ("", 200, HTML)):
            self.assertEqual(self.expect(f"{WEB}/{path}", status).headers["content-type"], expected)


class Pages(FolderCase):
    def test_pages_have_clean_urls_and_errors_have_the_sites_page(self) -> None:
        folder = self.build("index.html", "about.html", "404.html", "posts.html", "posts/one.html",
                            "both.html", "both/index.html", "only/index.html", "bare/a.txt",
                            "v1.2.html", "plain", "plain.html", "50% a?b+ü.html", ".hidden.html",
                            "config.php", "../www.html")
        for domain, prefix in SITES:
            self.change("serve", site := domain + prefix, folder)
            for path, name in (("/about", "about.html"), ("/about?a=1", "about.html"),
                               ("/about.html", "about.html"), ("/posts", "posts.html"),
                               ("/posts/one", "posts/one.html"), ("/both", "both.html"),
                               ("/both/", "both/index.html"), ("/both/index", "both/index.html"),
                               ("/v1.2", "v1.2.html"), ("/", "index.html"),
                               ("/50%25%20a%3Fb+%C3%BC", "50% a?b+ü.html")):
                response = self.expect(site + path, 200, name)
                self.assertEqual(response.headers["content-type"], HTML, path)
                self.assertEqual(response.headers["x-content-type-options"], "nosniff", path)
            self.expect(site + "/plain", 200, "plain")
            self.assertRegex(self.lb.get(domain, prefix + "/only").headers["location"],
                             f"{prefix}/only/$")
            for path in ("/typo", "/typo/", "/a.js", "/about/", "/posts/", "/bare", "/bare/",
                         "/.hidden", "/config.php", "/abou%5Ct"):
                for headers in ({}, {"Range": "bytes=0-1"}, {"If-None-Match": "*"}):
                    response = self.expect(site + path, 404, "404.html", headers)
                    self.assertEqual(response.headers["content-type"], HTML, path)
            # Newer versions of Caddy reject a path below a file as malformed.
            self.assertIn(self.lb.get(domain, prefix + "/about.html/x").status, (400, 404))
            self.expect(site + "/typo", 404, "", method="HEAD")
            self.expect(site + "/typo", 404, method="POST")
        self.assertNotIn("www.html", self.lb.get(OTHER, "/docs").body)
        os.remove(f"{folder}/404.html")
        self.expect(WEB + "/typo", 404)

    def test_a_single_page_application_gets_its_deep_links(self) -> None:
        folder = self.build("index.html", "about.html", "assets/app.js", "users/avatar.png", ".env",
                            "config.php")
        self.assertIn("spa: ", self.type(self.lb, "serve", WEB, "8080", "--spa", status=USAGE))
        for domain, prefix in SITES:
            self.change("serve", site := domain + prefix, folder, "--spa")
            for path in ("/settings/profile", "/settings/", "/users", "/v1.2/notes?from=a.b"):
                response = self.expect(site + path, 200, "index.html")
                self.assertEqual(response.headers["content-type"], HTML)
                self.assertEqual(response.headers["cache-control"], "no-cache")
            self.expect(site + "/users/jane.doe", 200, "index.html", NAVIGATION)
            self.expect(site + "/about", 200, "about.html", NAVIGATION)
            self.expect(site + "/assets/app.js", 200, "assets/app.js", NAVIGATION)
            self.expect(site + "/assets/gone.js", 404, headers={"Accept": "*/*"})
            self.expect(site + "/settings", 404, method="POST")
            for path in ("/.env", "/config.php"):
                self.assertNotIn(path[1:], self.expect(site + path, 404, None, NAVIGATION).body)
        self.change("set", WEB + "/admin", "allow", OFFICE)
        self.expect(WEB + "/admin/users", 403)
        self.assertEqual(self.lb.get(WEB, "/admin/users", OFFICE).body, "index.html")
        self.change("set", WEB + "/api", "spa", "false")
        self.expect(WEB + "/api/users", 404)
        self.change("set", OTHER + "/docs", "port", str(self.run_application(self.lb).port))
        self.assertEqual(self.lb.get(OTHER, "/docs/settings").backend, "local")

    def test_files_have_current_media_types_and_compressed_copies(self) -> None:
        types = {"a.mjs": "text/javascript; charset=utf-8", "a.css": "text/css; charset=utf-8",
                 "A.JS": "text/javascript; charset=utf-8", "a.txt": "text/plain; charset=utf-8",
                 "a.wasm": "application/wasm", "a.webmanifest": "application/manifest+json",
                 "a.avif": "image/avif", "a.woff2": "font/woff2", "a.js.map": "application/json",
                 "a.svg": "image/svg+xml", "a.html": HTML}
        folder = self.build(*types, "a b?.unknown")
        self.write("www/large.mjs", "export {};" * 1000)
        self.change("serve", WEB, folder)
        for name, media_type in types.items():
            self.assertEqual(self.expect(f"{WEB}/{name}", 200).headers["content-type"], media_type)
        self.expect(WEB + "/a%20b%3F.unknown", 200, "a b?.unknown")
        self.expect(WEB + "/a.txt", 206, "a.", {"Range": "bytes=0-1"})
        response = self.expect(WEB + "/large.mjs", 200, headers={"Accept-Encoding": "gzip"})
        self.assertEqual(response.headers["content-encoding"], "gzip")
        copies = {"gzip": "gz"} | ({"br": "br", "zstd": "zst"} if ENGINE == "caddy" else {})
        for name, path in (("a.mjs", "/a.mjs"), ("a.html", "/a")):
            for encoding, suffix in copies.items():
                # No proxy looks into the copy.
                self.build(f"{name}.{suffix}")
                response = self.expect(WEB + path, 200, f"{name}.{suffix}",
                                       {"Accept-Encoding": encoding})
                self.assertEqual(response.headers["content-encoding"], encoding)
                self.assertEqual(response.headers["content-type"], types[name])
                self.assertIn("Accept-Encoding", response.headers["vary"])
            self.assertIn("Accept-Encoding", self.expect(WEB + path, 200, name).headers["vary"])
        pathlib.Path(folder, "config.php.gz").write_bytes(gzip.compress(b"<?php"))
        for path in ("/config.php", "/config.php.gz"):
            self.expect(WEB + path, 404, headers={"Accept-Encoding": "gzip"})

    def test_an_emptied_folder_is_reported_after_a_restart_until_it_is_served_again(self) -> None:
        folder = self.build("index.html")
        self.change("serve", WEB, folder)
        checks = pathlib.Path(self.lb.node.config["state-dir"], f"{self.lb.name}.checks.json")

        def is_stored() -> bool:
            return checks.exists() and folder in checks.read_text(encoding="utf-8")

        wait_until(is_stored, PATIENCE, "the node has seen the index")
        self.lb.stop()
        os.remove(f"{folder}/index.html")
        self.lb.start()
        self.lb.wait_problem("folder-missing", folder, "has lost its files")
        self.change("unserve", WEB)
        wait_until(lambda: not is_stored(), PATIENCE, "the node forgets the folder")
        self.change("serve", WEB, self.build("files/report.pdf"))
        self.lb.wait_status(WELL, "1 of 1 site up")

    def test_status_reports_a_folder_until_it_is_back(self) -> None:
        os.symlink(self.build("index.html"), link := os.path.join(self.directory, "current"))
        self.change("serve", WEB, link)
        self.change("set", WEB + "/admin", "allow", OFFICE)
        traffic = self.lb.status()["traffic"]
        for count in ("applications", "upstreams", "in_rotation", "serving"):
            self.assertEqual(traffic[count], 1, count)
        shutil.rmtree(os.path.realpath(link))
        self.lb.wait_problem("folder-missing", link, f"scrimplb set {WEB} folder PATH")
        self.lb.wait_status(DEGRADED, "0 of 1 site up")
        self.build("index.html")
        self.lb.wait_status(WELL, "1 of 1 site up")
        self.assertNotIn("folder-missing", self.lb.codes())
        os.remove(link)
        self.lb.wait_problem("folder-missing", link)
        other = os.path.dirname(self.write("other/index.html", "other"))
        fix = command_of("troubleshooting.md", "scrimplb set SITE folder")
        self.change(*fix.replace("SITE", WEB).replace("PATH", other).split()[1:])
        self.expect(WEB + "/", 200, "other")
        self.lb.wait_status(WELL, "1 of 1 site up")


class Caching(FolderCase):
    def revisit(self, path: str, earlier: Response) -> Response:
        conditions = {"If-None-Match": earlier.headers.get("etag"),
                      "If-Modified-Since": earlier.headers.get("last-modified")}
        return self.lb.get(WEB, path, headers={k: v for k, v in conditions.items() if v})

    def test_a_returning_visitor_gets_a_new_build_and_a_rollback(self) -> None:
        current = os.path.join(self.directory, "current")

        def release(name: str, modified: int) -> None:
            for file in ("index.html", "about.html", "style.css"):
                os.utime(self.write(f"{name}/{file}", name), (modified, modified))
            os.symlink(name, current + ".new")
            os.replace(current + ".new", current)

        release("v2", 1_700_000_200)
        self.change("serve", WEB, current, "--spa")
        pages = ["/", "/index.html", "/about", "/deep/link"]
        seen = {path: self.expect(WEB + path, 200, "v2") for path in (*pages, "/style.css")}
        for path, response in seen.items():
            self.assertEqual(response.headers["cache-control"], "no-cache", path)
        self.assertEqual(self.revisit("/style.css", seen["/style.css"]).status, 304)
        release("v3", 1_700_000_200)  # A reproducible build has the same size and time.
        for path in pages:
            self.assertEqual(self.revisit(path, seen[path]).body, "v3", path)
        release("v1", 1_700_000_100)
        for path, response in seen.items():
            self.assertEqual(self.revisit(path, response).body, "v1", path)
            since = {"If-Modified-Since": response.headers["last-modified"]}
            self.expect(WEB + path, 200, "v1", since)

    def test_the_commands_of_the_guide_deploy_a_build(self) -> None:
        serve, switch, cache = (
            command.replace("app.example.com", WEB).replace("/srv/app", self.directory)
            for command in commands_of("static-sites.md", "Single-page applications"))
        os.symlink(self.build("index.html", folder="v1"), f"{self.directory}/current")
        self.change(*shlex.split(serve)[1:])
        self.expect(WEB + "/assets/app.js", 404)
        self.build("index.html", "assets/app.js", folder="v2")
        subprocess.run(switch, shell=True, check=True)
        self.change(*shlex.split(cache)[1:])
        response = self.expect(WEB + "/assets/app.js", 200)
        self.assertEqual(response.headers["cache-control"], "max-age=31536000, immutable")

    def test_a_lifetime_is_not_sent_with_a_fallback_or_an_error(self) -> None:
        self.change("serve", WEB, self.build("index.html", "404.html", "assets/app.js"), "--spa")
        self.change("set", WEB + "/assets", "response-headers", f"Cache-Control={YEAR}")
        for path, headers, status, caching in (("/", {}, 200, "no-cache"),
                                               ("/assets/app.js", {}, 200, YEAR),
                                               ("/assets/gone.js", {}, 404, "no-store"),
                                               ("/assets/gone.js", NAVIGATION, 200, "no-cache")):
            response = self.expect(WEB + path, status, headers=headers)
            self.assertEqual(response.headers["cache-control"], caching, path)
            self.assertNotIn("scrimp-fallback", response.headers)


class ProxiedCaching(OneMachine):
    def test_a_lifetime_is_not_sent_with_an_applications_error(self) -> None:
        balancer = self.start()
        self.type(balancer, "serve", WEB, str(self.run_application(balancer).port),
                  "--response-headers", json.dumps({"cache-control": YEAR, "expires": EXPIRES}))
        for status, wanted in ((200, (YEAR, EXPIRES)), (404, ("no-store", None)),
                               (500, ("no-store", None))):
            headers = balancer.get(path=f"/status/{status}").headers
            self.assertEqual((headers.get("cache-control"), headers.get("expires")), wanted, status)


class Guards(FolderCase):
    """The cases with more than one rule."""

    def assert_withheld(self, *paths: str, source: str | None = None) -> None:
        for path in paths:
            response = self.lb.get(WEB, path, source) if source else self.lb.get(WEB, path)
            self.assertIn(response.status, (302, 403, 404), path)
            self.assertNotIn(".html", response.body, path)

    def test_an_open_path_serves_no_other_file_of_a_guarded_site(self) -> None:
        folder = self.build("index.html", "404.html", "public.html", "public/a.html")
        self.change("serve", WEB, folder, "--spa", "--allow", OFFICE)
        self.change("set", WEB + "/public", "allow", "0.0.0.0/0", "--force")
        self.expect(WEB + "/public/a", 200, "public/a.html")
        self.assert_withheld("/public", "/public.html", "/public/typo", "/public/typo.js")

    def test_the_open_paths_of_a_login_serve_no_other_file(self) -> None:
        with self.lb.network.enter():
            service = login.Login("127.0.0.1")
        self.addCleanup(service.close)
        self.change("serve", OTHER, str(service.server_port), "--name", "sso")
        rule = {"application": "sso", "path": login.PATH, "open-paths": ["/public"]}
        folder = self.build("index.html", "404.html", "public.html", "public/a.html")
        self.change("serve", WEB, folder, "--spa", "--forward-auth", json.dumps(rule))
        self.expect(WEB + "/public/a", 200, "public/a.html")
        self.assert_withheld("/public", "/public/typo", "/public/typo.js", "/typo", "/.env")
        response = self.expect(WEB + "/deep/link", 200, "index.html", {"Cookie": "session=old"})
        self.assertEqual(response.headers["set-cookie"], login.RENEWED["old"][0])

    def test_a_page_whose_url_belongs_to_another_application_is_not_served(self) -> None:
        self.change("serve", WEB, self.build("index.html", "secret.html"))
        self.change("serve", WEB + "/secret.html", str(self.run_application(self.lb).port),
                    "--name", "app", "--allow", OFFICE)
        self.assert_withheld("/secret", "/secret.html")
        self.lb.must("maintenance", "on", "app")
        self.lb.wait_answer(503, path="/secret")

    def test_explain_names_the_rule_that_the_proxy_applies(self) -> None:
        self.change("serve", WEB, self.build("index.html", "a.html", "b.html", "c/index.html"))
        for rule in ("/a.html", "/b", "/c/index.html"):
            self.change("set", WEB + rule, "allow", OFFICE)
        for path, rule in (("/a", "/a.html"), ("/A.html.gz", "/a.html"), ("/a/", ""),
                           ("/b.html", "/b"), ("/%62", "/b"), ("/bb", ""),
                           ("/c", "/c/index.html"), ("/c/", "/c/index.html"), ("/c/d", "")):
            self.expect(WEB + path, 403 if rule else 404)
            output = self.lb.must("explain", f"https://{WEB}{path}")
            self.assertEqual(re.findall(f"the rules of {WEB}(/.*) apply", output),
                             [rule] if rule else [], output)

    def test_a_second_rule_for_a_page_keeps_the_guard_of_the_first(self) -> None:
        self.change("serve", WEB, self.build("index.html", "secret.html"))
        self.change("set", WEB + "/secret", "allow", OFFICE)
        self.change("set", WEB + "/secret.html", "response-headers", "X-Robots-Tag=none")
        self.assert_withheld("/secret", "/secret.html")
        self.assertEqual(self.lb.get(WEB, "/secret", OFFICE).body, "secret.html")


if __name__ == "__main__":
    unittest.main()
