"""PHP applications, as docs/php.md describes them. php_applications_test.py has real ones."""

import base64
import json
import os
import pathlib
import re
import shlex
import subprocess
import unittest

from harness import login
from harness.case import WEB
from harness.fleet import DEGRADED, FAILED, OFFICE, PATIENCE, VISITOR, WELL
from harness.pages import command_of
from harness.php import PhpFpm
from harness.proxy import read
from harness.wait import wait_until
from one_machine_test import OTHER, USAGE, OneMachine

SCRIPT = """<?php // SOURCE
if (isset($_GET['status'])) http_response_code((int) $_GET['status']);
if (isset($_GET['public'])) header('Cache-Control: max-age=3600');
if (isset($_GET['large'])) exit(str_repeat('x', 8000000));
if (isset($_GET['hang'])) while (!file_exists(__DIR__ . '/go')) { usleep(10000); clearstatcache(); }
if (isset($_GET['stream'])) {
    header($_GET['stream']);
    while (ob_get_level()) ob_end_flush();
    echo "data: first\\n"; flush();
    while (!file_exists(__DIR__ . '/go')) { usleep(10000); clearstatcache(); }
    exit("last\\n");
}
echo json_encode(['ran' => basename(__FILE__), 'body' => strlen(file_get_contents('php://input')),
                  'file' => $_FILES['file']['size'] ?? 0, ...$_SERVER]);
"""
DENY = "<IfModule mod_authz_core.c>\r\n  Require all denied\r\n</IfModule>\r\n"
BROWSER = {"Accept": "text/html", "Sec-Fetch-Dest": "document"}


class PhpCase(OneMachine):
    def setUp(self):
        super().setUp()
        self.log = pathlib.Path(self.directory, "requests.log")
        self.lb = self.start(reload_interval="10ms", access_log=str(self.log))
        self.php = self.start_php(f"{self.directory}/php.sock")
        self.root = self.build("index.php")

    def start_php(self, listen):
        php = PhpFpm(self.directory, listen, prefix=self.lb.network.command())
        self.addCleanup(php.stop)
        return php

    def build(self, *names, folder="app"):
        """A file that is not a script contains its own name."""
        for name in names:
            self.write(f"{folder}/{name}", SCRIPT if ".php" in name.lower() else name)
        return os.path.join(self.directory, folder)

    def change(self, *words, **options):
        output = self.type(self.lb, *words, **options)
        self.lb.wait_for_old_workers()
        return " ".join(output.split())

    def serve(self, *flags, site=WEB, root="", **options):
        return self.change("serve", site, root or self.root, "--php-fpm", self.php.listen, *flags,
                           **options)

    def seen(self, path, domain=WEB, **request):
        response = self.lb.get(domain, path, **request)
        self.assertEqual(response.status, 200, f"{path}: {response}")
        return json.loads(response.body)

    def expect(self, status, *paths, domain=WEB, **request):
        for path in paths:
            response = self.lb.get(domain, path, **request)
            self.assertEqual(response.status, status, f"{path}: {response}")
            self.assertNotIn("SOURCE", response.body, path)

    def curl(self, path, *flags):
        return ["curl", "--silent", "--insecure", "--max-time", str(PATIENCE), "--connect-to",
                f"::{self.lb.address}", *flags, f"https://{WEB}{path}"]


class Requests(PhpCase):
    def test_each_url_reaches_its_file(self):
        self.build("api.php", "blog/index.php", "docs/index.html", "a.mjs", "a.zip", "x.jpg",
                   "img/index.php")
        for domain, prefix in ((WEB, ""), (OTHER, "/wiki")):
            self.serve(site=domain + prefix)
            for url, script, info in (
                    ("/", "/index.php", None), ("/2027/hello/?a=1", "/index.php", None),
                    ("/api.php/v1/x.php", "/api.php", "/v1/x.php"),
                    ("/wiki/.NET", "/index.php", None), ("/api", "/api.php", None),
                    ("/blog/2027/hello", "/blog/index.php", None),
                    ("/img/gone.png", "/index.php", None),
                    ("/blog/", "/blog/index.php", None), ("/index.php/.a", "/index.php", "/.a")):
                seen = self.seen(prefix + url, domain)
                self.assertEqual(
                    [seen.get(name) for name in
                     ("REQUEST_URI", "SCRIPT_NAME", "SCRIPT_FILENAME", "PATH_INFO")],
                    [prefix + url, prefix + script, self.root + script, info])
            for url, body, kind in (("/docs/", "docs/index.html", "text/html"),
                                    ("/a.mjs", "a.mjs", "text/javascript"),
                                    ("/a.zip", "a.zip", "")):
                response = self.lb.get(domain, prefix + url)
                self.assertEqual(response.body, body)
                self.assertIn(kind, response.headers["content-type"])
            self.assertEqual(self.lb.get(domain, f"{prefix}/blog?a=1").headers["location"],
                             f"https://{domain}:443{prefix}/blog/?a=1")
            self.expect(404, *(prefix + each for each in ("/x.jpg/y.php", "/gone.php")),
                        domain=domain)
        self.expect(500, "/?status=500")

    def test_the_application_sees_the_visitor_and_nothing_forged(self):
        self.serve("--request-headers", "X-Env=live", "--response-headers", "X-Own=1")
        forged = dict.fromkeys(("X-Forwarded-For", "X_Real_IP", "Proxy", "X-Env", "X_Env"),
                               "forged")
        seen = self.seen("/", headers={**forged, "Host": f"{WEB}:8443",
                                       "Authorization": "Bearer a"})
        self.assertNotIn("forged", seen.values())
        self.assertEqual([seen[name] for name in (
            "HTTPS", "SERVER_NAME", "SERVER_PORT", "HTTP_HOST", "REMOTE_ADDR", "HTTP_X_ENV",
            "HTTP_AUTHORIZATION")], ["on", WEB, "8443", f"{WEB}:8443", VISITOR, "live", "Bearer a"])
        headers = self.lb.get().headers
        self.assertEqual((headers["x-own"], headers.get("cache-control")), ("1", None))
        self.assertIn("strict-transport-security", headers)
        self.serve(site=f"http://{OTHER}")
        plain = json.loads(subprocess.check_output(
            ["curl", "--silent", "--connect-to", f"::{self.lb.address}", f"http://{OTHER}/"]))
        self.assertEqual((plain.get("HTTPS"), plain["SERVER_PORT"]), (None, "80"))
        wait_until(lambda: f'/unix:{self.php.listen}"' in read(self.log), PATIENCE, "it is logged")

    def test_uploads_and_streams(self):
        self.serve()
        command = command_of("php.md", "printf").replace("/srv/wordpress", self.root)
        subprocess.run(command, shell=True, check=True)
        self.php.stop()  # PHP remembers for five minutes that the file was missing.
        self.php.start()
        photo = self.write("photo", 20_000_000 * "x")
        for flags in (["--http2"], ["--http1.1"], ["--http1.1", "-HTransfer-Encoding: chunked"]):
            seen = json.loads(subprocess.check_output(self.curl("/", *flags, f"-Ffile=@{photo}")))
            self.assertEqual(seen["file"], 20_000_000, flags)
        unknown_length = subprocess.check_output(self.curl("/a", "-T-"), input=bytes(70_000))
        self.assertEqual(json.loads(unknown_length)["body"], 70_000)
        events = "Content-Type:text/event-stream"
        for header, *flags in ((events, "--http2"), ("X-Accel-Buffering:no", "--http1.1"),
                               (events, "--http1.1", "-HAccept: text/event-stream")):
            command = self.curl(f"/?stream={header}", *flags, "--no-buffer", "--compressed")
            with subprocess.Popen(command, stdout=subprocess.PIPE) as stream:
                self.assertEqual(stream.stdout.readline(), b"data: first\n", command)
                self.build("go")
                self.assertEqual(stream.stdout.read(), b"last\n")
            os.remove(f"{self.root}/go")
        self.expect(413, "/", method="POST", headers={"Content-Length": str(101 << 20)})
        self.change("set", WEB, "body-limit", "1k")
        self.expect(413, "/", method="POST", body=bytes(2000))

    def begin(self, head, domain=WEB):
        connection = self.enterContext(self.lb.connect())
        connection.sendall(f"{head}\r\nHost: {domain}\r\n\r\n".encode())
        return connection

    def test_slow_visitors_take_neither_the_workers_nor_the_disk(self):
        self.serve()
        self.change("serve", OTHER, str(self.run_application(self.lb).port), "--buffer-uploads")
        for _ in range(5):
            self.assertIn(b" 200 ", self.begin("GET /?large HTTP/1.1").recv(100))
        upload = "POST / HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: {}"
        large = "POST / HTTP/1.1\r\nContent-Length: 99000000"
        for length in 2 * [99_000_000] + 40 * [12_000_000]:
            self.assertIn(b" 100 ", self.begin(upload.format(length)).recv(100))
        self.assertIn(b" 503 ", self.begin(large).recv(100))
        self.expect(200, "/", method="POST", body=bytes(2_000_000))
        for _ in range(2):
            self.assertIn(b" 100 ", self.begin(upload.format(99_000_000), OTHER).recv(100))
        self.assertIn(b" 503 ", self.begin(large, OTHER).recv(100))

    def test_a_deployment_by_link_runs_the_new_code_at_once(self):
        link = pathlib.Path(self.directory, "current")
        link.symlink_to(self.root)
        self.serve(root=str(link))
        link.unlink()
        link.symlink_to(new := self.build("index.php", folder="v2"))
        self.assertEqual(self.seen("/")["SCRIPT_FILENAME"], f"{new}/index.php")


class PrivateFiles(PhpCase):
    def test_source_and_data_are_never_sent(self):
        private = (".env", ".git/config", "a/.b/c.php", "c.php.bak", "c.php~", "c.PHP", "c.php5",
                   "c.phtml", "c.inc", "c.php.gz", "debug.log", "db.sqlite", "dump.sql.gz", "a\nb",
                   "db.sqlite-wal", "debug.log.1", "a.log-20270101.gz", "error_log", "dump.sql.xz")
        self.build(*private, ".well-known/security.txt")
        self.serve()
        self.expect(404, *(f"/{each}".replace("\n", "%0A") for each in private), "/c.PHP/x")
        self.expect(200, "/.well-known/security.txt", "/index.php/", "/index.php%2F", "//index.php")
        self.expect(404, "/index.php%20", "/index.php.", "/index.php%0A", "/INDEX.PHP")

    def test_a_new_htaccess_closes_its_folder_until_it_is_read(self):
        deep = "a/" * 14
        self.build("data/a.txt", "data/x.php", "data/index.html", "data/b/c/d.png", "up/a.png",
                   "up/x.php", f"{deep}b/a.png", "app.yml", "open.yml", "données/é +?.txt",
                   "b/a.pdf")
        self.write("app/data/b/.htaccess", "Options -Indexes\n")
        self.serve("--cache")
        denied = ("/data/a.txt", "/data/x.php", "/data/x.php/y", "/data/", "/data/b/c/d.png",
                  "//data//a.txt", "/data/page", "/up/x.php", "/up/x", f"/{deep}b/a.png",
                  "/donn%C3%A9es/%C3%A9%20+%3F.txt")
        self.expect(200, *denied)
        self.lb.node.kill()
        for folder in ("data", deep, "données"):
            self.write(f"app/{folder}/.htaccess", DENY)
        self.write("app/up/.htaccess", "<Files *.php>\ndeny from all\n</Files>\n")
        uncached = {"Cookie": "session=1"}
        self.expect(503, *denied, "/up/a.png", headers=uncached)
        self.expect(503, *denied, method="POST", body=b"a")
        self.expect(200, "/", "/app.yml")
        self.write("app/.htaccess", 'RewriteRule ^(b/|admin) - [F]\n'
                   '<FilesMatch "^app\\.(?:yml|twig)$">\nRequire all denied\n</FilesMatch>\n')
        self.expect(503, "/", "/app.yml", headers=uncached)
        self.lb.start()
        self.lb.wait_answer(403, path=f"/{deep}b/a.png")
        self.lb.wait_status(WELL)
        self.lb.node.kill()
        for request in ({}, {"headers": uncached}, {"method": "PUT", "body": b"a"}):
            self.expect(403, *denied, "/app.yml", "/b/a.pdf", "/admin/users", **request)
        self.build("up/new.png", "up/new.php")
        self.expect(200, "/up/a.png", "/up/new.png", "/open.yml", "/", "/page/app.yml")
        self.expect(403, "/up/new.php")

    def run_fix(self, problem, number, **options):
        command = re.findall("`scrimplb (.*?)`", problem["fix"])[number]
        return self.change(*shlex.split(command), **options)

    def test_a_password_closes_its_part_until_a_guard_or_consent_replaces_it(self):
        rules = "AuthType Basic\nRequire valid-user\n<Files *.csv>\nRequire all denied\n</Files>\n"
        password = {"Authorization": "Basic " + base64.b64encode(b"USER:correct horse").decode()}
        for site, flags in ((WEB, ("--php-fpm", self.php.listen)), (f"{OTHER}/wiki", ())):
            domain, _, prefix = site.partition("/")
            root = self.build("index.html", "a/index.html", "a/x.csv", "b/index.html", "b/x.csv",
                              folder=domain)
            for folder in "ab":
                self.write(f"{domain}/{folder}/.htaccess", rules)
            self.assertIn(f"{root}/a/.htaccess, line 2", self.change("serve", site, root, *flags))
            a, b = (f"/{prefix}/{each}/".replace("//", "/") for each in "ab")
            self.change("set", site, "allow", f"{OFFICE},{VISITOR}")
            self.expect(403, a, b, domain=domain)
            self.run_fix(self.lb.wait_problem("htaccess-closes", f"{root}/a/"), 0,
                         typed="correct horse\n")
            self.run_fix(self.lb.wait_problem("htaccess-closes", f"{root}/b/"), 1)
            self.expect(401, a, domain=domain)
            self.expect(200, a, b, domain=domain, headers=password)
            self.expect(403, f"{a}x.csv", f"{b}x.csv", domain=domain, headers=password)
            self.lb.wait_status(WELL)

    def test_the_manuals_commands_open_a_folder_with_a_password(self):
        self.build("wp-admin/index.php", "family/index.html")
        for folder in ("wp-admin", "family"):
            self.write(f"app/{folder}/.htaccess", "Require valid-user\n")
        self.serve()
        self.expect(403, "/wp-admin/", "/family/")
        for command in (command_of("php.md", "scrimplb set blog.example.com/wp-admin"),
                        command_of("requests.md", "scrimplb set www.example.com publish")):
            self.change(*re.sub(r"\w+\.example\.com", WEB, command).split()[1:], typed="a horse\n")
        self.expect(401, "/wp-admin/")
        self.expect(200, "/family/")
        self.assertIn("such as /family", self.attempt(self.lb, "set", WEB, "publish", "/a").stdout)
        self.expect(200, "/family/")
        other = self.build("index.php", "family/index.html", folder="other")
        self.write("other/family/.htaccess", "Require valid-user\n")
        self.change("set", WEB, "folder", other)
        self.expect(403, "/family/")

    def test_a_root_never_widens_without_consent(self):
        root = self.build("auth.json", "public/index.php", folder="laravel")
        self.serve(root=root)
        os.remove(f"{root}/public/index.php")
        self.expect(404, "/auth.json")
        self.lb.wait_problem("folder-closed", "public/index.php is missing")
        self.lb.node.stop()
        self.lb.start()
        problem = self.lb.wait_problem("folder-closed", "public/index.php is missing")
        self.expect(404, "/auth.json")
        self.run_fix(problem, 0)
        self.expect(200, "/auth.json")

    def test_a_folder_that_becomes_a_project_is_closed(self):
        root = self.build("index.html", "auth.json", folder="site")
        self.change("serve", WEB, root)
        self.write("site/drafts/.htaccess", DENY)
        self.lb.wait_problem("htaccess-note", f"{root}/drafts/.htaccess, line 2")
        self.build("public/index.php", folder="site")
        self.lb.wait_problem("folder-closed", "is a PHP application")
        self.lb.wait_answer(403, path="/auth.json")
        self.change("serve", WEB, root, "--force")
        self.expect(200, "/auth.json")
        self.expect(403, "/drafts/")

    def test_a_rush_for_new_files_is_served(self):
        self.build(*(f"{n}.png" for n in range(300)))
        self.write("app/.htaccess", 20 * "RewriteRule ^(cache|vendor)/.*[.](json|lock)$ - [F]\n")
        self.serve()
        command = self.curl("/[0-299].png", "--parallel", "--parallel-max", "300", "--output",
                            "/dev/null", "--write-out", "%{http_code} ")
        statuses = subprocess.run(command, capture_output=True, text=True).stdout.split()
        self.assertEqual(statuses, 300 * ["200"])

    def test_a_project_is_never_published(self):
        laravel = self.build("composer.json", "storage/a.txt", "public/index.php", "public/a.txt",
                             folder="laravel")
        self.assertIn(f"only {laravel}/public is published", self.serve(root=laravel))
        self.assertEqual(self.lb.get(WEB, "/a.txt").body, "public/a.txt")
        for url in ("/composer.json", "/storage/a.txt", "/public/../composer.json"):
            self.assertEqual(self.seen(url)["SCRIPT_FILENAME"], f"{laravel}/public/index.php")
        for words in (("serve", WEB, laravel), ("unset", WEB, "php-fpm")):
            self.assertIn("Add --php", self.change(*words, status=FAILED))
        drupal = self.build("composer.json", "web/index.php", folder="drupal")
        self.assertIn(f"Serve {drupal}/web", self.serve(root=drupal, status=FAILED))
        self.write("app/data/.htaccess", DENY)
        self.assertIn("Add --php", self.change("serve", WEB, self.root, status=FAILED))
        self.write("app/.htaccess", "AuthType Basic\nRequire valid-user\n")
        for flags in ((), ("--deny", OFFICE)):
            self.assertIn("Add a guard", self.serve(*flags, status=FAILED))
        self.serve("--allow", OFFICE)
        self.build("a.css")
        self.expect(200, "/a.css", source=OFFICE)
        self.expect(403, "/a.css")


class Features(PhpCase):
    def test_a_guard_covers_every_url_of_its_page(self):
        for domain, prefix in ((WEB, ""), (OTHER, "/wiki")):
            self.serve(site=domain + prefix, root=self.build(
                "index.php", "admin.php", "admin/index.php", "admin/a.png", folder=domain))
            self.change("set", f"{domain}{prefix}/admin", "allow", OFFICE)
            urls = [prefix + each for each in (
                "/admin/", "/admin/users", "/admin.php", "/admin/a.png", "/index.php/admin",
                "/index.php//Admin/x", "/index.php/index.php/admin", "/index.php/admin.json")]
            self.expect(403, *urls, f"{prefix}/INDEX.PHP/admin", domain=domain)
            self.expect(200, *urls, domain=domain, source=OFFICE)
            self.expect(200, f"{prefix}/index.php/administrator", domain=domain)
            self.expect(404, f"{prefix}/index.phpadmin", f"{prefix}/x/index.php/admin",
                        domain=domain)
            self.assertIn("allow", self.change("explain", f"{domain}{prefix}/index.php/admin"))
        self.build("login.php", "shop/index.php", folder=WEB)
        for path in ("login.php", "shop/orders"):
            self.change("set", f"{WEB}/{path}", "allow", OFFICE)
        self.expect(403, "/login.php", "/login", "/shop/orders", "/shop/index.php/orders")
        self.expect(200, "/shop/index.php/cart")
        self.assertIn("Leave out that part",
                      self.change("set", f"{WEB}/index.php/users", "allow", OFFICE, status=FAILED))

    def test_passwords_links_and_single_sign_on(self):
        self.build("a.png", "data/a.txt")
        self.write("app/data/.htaccess", DENY)
        self.serve("--basic-auth", "ann", typed="correct horse battery\n")
        credentials = base64.b64encode(b"ann:correct horse battery").decode()
        password = {"Authorization": "Basic " + credentials}
        self.expect(401, "/", "/a.png", "/index.php")
        self.expect(200, "/", "/a.png", headers=password)
        self.expect(403, "/data/a.txt", headers=password)
        key = re.search(r"Scrimplb-Key: (\w+)", self.change("share", WEB, "gran"))[1]
        seen = self.seen("/", headers={"Scrimplb-Key": key})
        self.assertEqual(seen["HTTP_X_FORWARDED_SHARE"], "gran")
        self.assertNotIn(key, str(seen))
        with self.lb.network.enter():
            service = login.Login("127.0.0.1")
        self.addCleanup(service.close)
        self.change("serve", OTHER, str(service.server_port), "--name", "sso")
        self.serve("--forward-auth", "sso" + login.PATH, "--skip-auth-preflight", "--drop-guards")
        self.expect(302, "/", "/a.png")
        self.assertEqual(self.seen("/", headers={"Cookie": "session=bo"})["HTTP_REMOTE_USER"], "bo")
        preflight = self.seen("/", method="OPTIONS", headers={
            "Origin": "https://a.example", "Access-Control-Request-Method": "PUT",
            "Remote-User": "root"})
        self.assertNotIn("HTTP_REMOTE_USER", preflight)

    def test_limits_maintenance_and_a_deployment(self):
        self.serve("--concurrency-limit", "1")
        self.assert_ends(self.command(self.lb, "deploy", WEB, "--", "true"), WELL)
        self.assertEqual(self.seen("/", method="POST", body=bytes(100_000))["body"], 100_000)
        self.change("maintenance", "on", WEB)
        self.lb.wait_answer(503)
        self.change("maintenance", "off", WEB)
        self.lb.wait_answer(200)
        self.change("set", WEB, "rate-limit", "2/m")
        self.assertIn(429, [self.lb.get().status for _ in range(5)])

    def test_status_counts_the_applications_errors(self):
        self.serve()
        self.expect(500, *20 * ["/?status=500"])
        self.lb.wait_problem("app-errors")

    def test_status_reports_that_every_worker_hangs(self):
        self.serve()
        self.start_php("127.0.0.1:9000")
        self.change("serve", OTHER, self.root, "--php-fpm", "9000")
        for domain in 5 * [WEB, OTHER]:
            self.enterContext(self.lb.connect()).sendall(
                f"GET /?hang HTTP/1.1\r\nHost: {domain}\r\n\r\n".encode())
        self.lb.wait_status(DEGRADED, "0 of 2 sites up", "php-hangs")
        self.build("go")
        self.lb.wait_status(WELL)

    def test_status_names_a_stopped_php_fpm_and_the_cache_stands_in(self):
        self.serve("--cache")
        responses = [self.lb.get(WEB, "/?public", headers=BROWSER) for _ in range(2)]
        self.assertEqual([each.headers["x-cache-status"] for each in responses], ["MISS", "HIT"])
        seen = json.loads(responses[1].body)
        self.assertEqual([seen[name] for name in ("HTTPS", "SERVER_NAME", "SERVER_PORT")],
                         ["on", WEB, "443"])
        self.lb.wait_status(WELL)
        self.php.stop()
        self.expect(503, "/other")
        self.lb.wait_problem("app-not-listening", f"php-fpm is not running at {self.php.listen}")
        self.lb.wait_status(DEGRADED, "Start php-fpm")
        wait_until(self.lb.node.is_rolled_out, PATIENCE, "the proxy knows of the outage")
        self.lb.wait_for_old_workers()
        self.expect(200, "/?public", headers=BROWSER)
        self.php.start()
        self.lb.wait_answer(200, path="/other")


class Serve(PhpCase):
    def test_a_port_works_like_a_socket(self):
        words = shlex.split(command_of("php.md", "scrimplb serve wiki"))[1:]
        words[1:3] = WEB, self.root
        self.assertIn("php-fpm is not running at 127.0.0.1:9000",
                      self.change(*words, status=FAILED))
        self.start_php("127.0.0.1:9000")
        self.change(*words)
        self.assertEqual(self.seen("/")["ran"], "index.php")

    def test_it_changes_nothing_unless_the_front_page_runs(self):
        missing = self.change("serve", WEB, self.root, "--php-fpm", "/run/none.sock", status=FAILED)
        self.assertIn("apt install php-fpm", missing)
        port = str(self.run_application(self.lb).port)
        self.assertIn("fails a test request",
                      self.change("serve", WEB, self.root, "--php-fpm", port, status=FAILED))
        self.assertIn("folder as its target",
                      self.change("serve", WEB, port, "--php", status=USAGE))
        # Like a container without the volume, this php-fpm sees an empty folder.
        blind = PhpFpm(self.directory, f"{self.directory}/blind.sock", prefix=(
            "unshare", "--mount", "sh", "-c", f'mount -t tmpfs none {self.root}; exec "$@"', "sh"))
        self.addCleanup(blind.stop)
        self.assertIn(f"cannot read {self.root}/index.php", self.change(
            "serve", WEB, self.root, "--php-fpm", blind.listen, status=FAILED))
        self.write("app/index.php", "<?php nonsense(")
        self.assertIn("status 500", self.serve("--allow", OFFICE, status=FAILED))
        self.assertEqual(os.listdir(f"{self.directory}/apps-lb1"), [])

    def test_another_balancer_learns_no_path(self):
        self.build("data/a.txt")
        self.write("app/data/.htaccess", DENY)
        self.serve("--allow", OFFICE)
        other = self.start("lb2")
        self.wait_together()
        other.wait_status(DEGRADED, "only reachable from its own machine")
        self.assertNotIn(self.directory, other.verb("members", "--format", "json").stdout)
        self.type(other, "serve", WEB, self.root, "--php-fpm", self.php.listen, "--allow", OFFICE)
        for balancer in (self.lb, other):
            balancer.wait_answer(200, source=OFFICE)
            balancer.wait_answer(403)
            balancer.wait_answer(403, path="/data/a.txt", source=OFFICE)


class OtherProxies(PhpCase):
    def test_a_static_folder_keeps_its_password_or_is_refused(self):
        root = self.build("index.html", "fämily/index.html", folder="site")
        self.write("site/fämily/.htaccess", "Require valid-user\n")
        result = self.attempt(self.lb, "serve", WEB, root)
        if "haproxy serves no files" in result.stdout:
            return self.assertEqual(result.returncode, FAILED)
        self.assertIn(".htaccess, line 1", result.stdout)
        self.expect(200, "/")
        self.expect(403, "/f%C3%A4mily/", "//f%C3%A4mily/index.html")

    def test_php_and_tls_are_refused(self):
        self.assertRegex(self.serve(status=FAILED), "php: .*use nginx")
        port = self.run_application(self.lb).port
        self.assertRegex(self.change("serve", f"tls://{WEB}:8883", str(port), status=FAILED),
                         "tls: .*use nginx|caddy 2.6 can proxy only HTTP")


if __name__ == "__main__":
    unittest.main()
