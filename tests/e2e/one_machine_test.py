"""Applications on a balancer's own machine: at a loopback address, in a folder or at a socket, and
beside the proxy's own sites; their requests in `logs`. SCRIMP_ENGINE names the proxy."""

import base64
import http.client
import http.server
import os
import socket
import socketserver
import ssl
import subprocess
import threading
import unittest
from typing import Any

from harness import login
from harness.application import Application
from harness.case import WEB
from harness.client import Client
from harness.fleet import (DEGRADED, ENGINE, FAILED, HTTPS_PORT, OFFICE, PATIENCE, VISITOR, WELL,
                           Balancer, FleetCase, Host, Json, Visitors, site)
from harness.node import SCRIMPLB
from harness.proxy import make_certificate, read

OTHER = "other.scrimp.test"
USAGE = 2


class OneMachine(FleetCase):
    def with_folder(self, name: str) -> Json:
        folder = os.path.join(self.directory, f"apps-{name}")
        os.mkdir(folder)
        return {"backend-config": {"application-config-dir": folder}}

    def start(self, name: str = "lb1", **settings: Any) -> Balancer:
        return self.balancer(name, config=self.with_folder(name), **settings)

    def run_application(self, balancer: Balancer, address: str = "127.0.0.1") -> Application:
        with balancer.network.enter():
            made = Application("local", address, self.directory)
        self.addCleanup(made.stop)
        return made

    def attempt(self, host: Host, *words: str, typed: str = "") -> subprocess.CompletedProcess[str]:
        """In the machine's own network, where `serve` sees what listens."""
        network = ["nsenter", f"--net=/proc/{host.node.pid}/ns/net"]
        return subprocess.run([*network, SCRIMPLB, *words, "--config-file", host.node.config_path],
                              input=typed, text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, timeout=2 * PATIENCE, check=False)

    def type(self, host: Host, *words: str, status: int = WELL, typed: str = "") -> str:
        done = self.attempt(host, *words, typed=typed)
        self.assertEqual(done.returncode, status, f"{words}\n{done.stdout}")
        return done.stdout


class LoginService(OneMachine):
    def test_no_command_takes_it_from_its_sites_unasked(self) -> None:
        balancer = self.start()
        with balancer.network.enter():
            service = login.Login("127.0.0.1")
        self.addCleanup(service.close)
        port, check = str(service.server_port), "sso" + login.PATH
        self.type(balancer, "serve", OTHER, port, "--name", "sso")
        self.type(balancer, "serve", WEB, str(self.run_application(balancer).port),
                  "--forward-auth", check)
        loss = f"{WEB} loses its authentication service 'sso'"
        for words in (("serve", OTHER, port, "--name", "id"), ("set", OTHER, "name", "id"),
                      ("serve", "second.scrimp.test", str(self.run_application(balancer).port),
                       "--name", "sso")):
            self.assertIn(loss, " ".join(self.type(balancer, *words, status=FAILED).split()))
            self.assertEqual(balancer.get(WEB).status, 302, words)
        said = self.type(balancer, "serve", OTHER, port, "--name", "id", "--force")
        self.assertIn(loss, " ".join(said.split()))
        self.type(balancer, "set", WEB, "forward-auth", "id" + login.PATH)
        self.assertEqual(balancer.get(WEB).status, 302)
        self.assertIn("loses its authentication service 'id'",
                      " ".join(self.type(balancer, "unserve", OTHER).split()))

    def test_a_site_may_name_itself_only_if_it_rejects_anonymous_visitors(self) -> None:
        balancer = self.start()
        with balancer.network.enter():
            service = login.Login("127.0.0.1")
        self.addCleanup(service.close)
        check = "sso" + login.PATH
        self.type(balancer, "serve", OTHER, str(service.server_port), "--name", "sso",
                  "--forward-auth", check)
        self.assertEqual(balancer.get(OTHER).status, 302)
        wiki = ("serve", WEB, str(self.run_application(balancer).port), "--name", "wiki")
        output = self.type(balancer, *wiki, "--forward-auth", "wiki/", status=FAILED)
        self.assertIn("names its own application", " ".join(output.split()))
        self.type(balancer, *wiki, "--forward-auth", check)
        self.type(balancer, "set", WEB, "forward-auth", "wiki/", status=FAILED)
        self.assertEqual(balancer.get(WEB).status, 302)


class Loopback(OneMachine):
    def test_a_restart_of_the_node_changes_nothing_for_visitors(self) -> None:
        balancer = self.start()
        one, other = self.run_application(balancer), self.run_application(balancer, "::1")
        # As earlier versions wrote it: without the address.
        self.write("apps-lb1/web.json", {"domains": [WEB], "application-port": one.port})
        self.type(balancer, "serve", OTHER, str(other.port))
        balancer.wait_answer(200)
        balancer.wait_status(WELL, "2 of 2 sites up")
        before = balancer.proxy.text()
        with Visitors(balancer.get) as these, Visitors(lambda: balancer.get(OTHER)) as those:
            balancer.node.kill()
            balancer.start()
            self.assertNotIn("maintenance", balancer.wait_status(WELL, "2 of 2 sites up"))
            balancer.must("reload")
        self.assertEqual(these.failed + those.failed, [])
        self.assertEqual(balancer.proxy.text(), before)

    def test_every_verb_of_a_backend_takes_the_site(self) -> None:
        balancer = self.start()
        port = self.run_application(balancer, "::1").port
        self.type(balancer, "serve", WEB, f"[::1]:{port}", "--name", "shop")
        for words, status in ((["maintenance", "on", WEB], 503), (["maintenance", "off", WEB], 200),
                              (["drain", f"https://{WEB}/", "--wait"], 503),
                              (["undrain", WEB.upper(), "--wait"], 200),
                              (["weight", WEB, "7"], 200)):
            balancer.must(*words)
            self.assertEqual(balancer.get().status, status, words)
        self.assertIn("7 (by hand", balancer.must("weight", "shop"))
        balancer.wait_answered_by(self.backend("b1", site("shop")))
        self.assert_ends(self.command(balancer, "deploy", WEB, "--", "true"), WELL,
                         "has not restarted it on b1")

    def test_a_second_balancer_reports_it_until_it_has_its_own(self) -> None:
        first, second = self.start(), self.start("lb2")
        self.wait_together()
        port = self.run_application(first).port
        self.assertIn("Serve the site on that balancer too",
                      self.type(first, "serve", WEB, str(port), status=DEGRADED))
        self.assertEqual([first.get().status, second.get().status], [200, 503])
        for balancer in (first, second):
            balancer.wait_status(DEGRADED, "app-loopback-only")
        self.type(second, "serve", WEB, str(self.run_application(second).port))
        for balancer in (first, second):
            balancer.wait_status(WELL, "1 of 1 site up")
            self.assertEqual({balancer.get().status for _ in range(6)}, {200})
        self.assert_ends(self.command(first, "deploy", WEB, "--", "true"), WELL,
                         "has not restarted it on lb2")
        self.assertNotIn("not drained", self.type(first, "unserve", WEB))
        self.assertEqual(second.get().status, 200)

    def test_a_user_without_a_hash_gets_the_typed_password(self) -> None:
        balancer = self.start()
        words = ["serve", WEB, str(self.run_application(balancer).port), "--basic-auth", "admin"]
        self.assertIn("a password is needed", self.type(balancer, *words, status=2))
        self.type(balancer, *words, typed="zwölf: $x\r\n")
        again = self.type(balancer, "set", WEB.upper(), "basic-auth", "admin", typed="zwölf: $x")
        self.assertIn("unchanged", again, "backends must have equal hashes")
        for password, status in (("zwölf: $x", 200), ("zwölf", 401)):
            login = base64.b64encode(f"admin:{password}".encode()).decode()
            answer = balancer.get(headers={"Authorization": f"Basic {login}"})
            self.assertEqual(answer.status, status)


class SiteCommands(OneMachine):
    def test_an_invalid_path_does_not_select_the_whole_site(self) -> None:
        balancer = self.start()
        self.type(balancer, "serve", WEB, "8080", "--allow", OFFICE)
        for path in ("/*/api", "/*.ics", "/menü"):
            for verb, *words in (("set", "allow", "0.0.0.0/0"), ("unset", "allow"), ("rm",),
                                 ("serve", "8080")):
                self.type(balancer, verb, WEB + path, *words, status=USAGE)
        self.assertEqual(balancer.get().status, 403)

    def test_each_command_makes_the_node_reload_its_files_once(self) -> None:
        balancer = self.start()
        commands = (("serve", WEB, "8080"), ("set", WEB, "allow", OFFICE), ("unserve", WEB))
        for count, words in enumerate(commands, 1):
            self.type(balancer, *words)
            self.assertEqual(len(balancer.node.log_lines("admin: /v1/reload")), count, words)

    def test_a_guard_that_is_set_while_serve_waits_is_kept(self) -> None:
        balancer = self.start()
        self.type(balancer, "serve", WEB, "8080")
        with balancer.network.enter():
            serving = self.command(balancer, "serve", "--config-file", balancer.node.config_path,
                                   WEB, "8099")
        serving.wait_output("nothing listens on port 8099")
        with balancer.network.enter():
            setting = self.command(balancer, "set", "--config-file", balancer.node.config_path,
                                   WEB, "allow", OFFICE)
            setting.wait_output("for another scrimplb command")
            self.addCleanup(Application("new", "0.0.0.0", self.directory, 8099).stop)
        self.assert_ends(serving, WELL)
        self.assert_ends(setting, WELL)
        self.assertEqual(balancer.get().status, 403)
        self.assertEqual(balancer.get(source=OFFICE).backend, "new")


class ClientCertificates(OneMachine):
    def make_identity(self, name: str) -> tuple[str, str]:
        """A self-signed certificate and its key. The certificate is its own authority."""
        os.mkdir(folder := os.path.join(self.directory, name))
        return make_certificate(folder)

    def test_a_session_from_before_a_new_authority_is_not_resumed(self) -> None:
        def visit(context: ssl.SSLContext, session: ssl.SSLSession | None = None) -> Any:
            with socket.create_connection((balancer.address, HTTPS_PORT), PATIENCE) as raw:
                try:
                    with context.wrap_socket(raw, server_hostname=WEB, session=session) as secure:
                        secure.sendall(f"GET / HTTP/1.1\r\nHost: {WEB}\r\n\r\n".encode())
                        response = http.client.HTTPResponse(secure)
                        response.begin()
                        response.read()
                        return response.status, secure.session, secure.session_reused
                except OSError:
                    return None, None, False

        balancer = self.start()
        old, new = self.make_identity("old"), self.make_identity("new")
        self.type(balancer, "serve", WEB, "8080", "--client-ca", old[0])
        sessions = []
        for version in (ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3):
            phone = ssl.create_default_context(cafile=balancer.proxy.chain)
            phone.maximum_version = version
            phone.load_cert_chain(*old)
            status, session, _ = visit(phone)
            self.assertEqual(status, 200)
            status, session, is_resumed = visit(phone, session)
            self.assertEqual((status, is_resumed), (200, True), version)
            sessions.append((phone, session))
        self.type(balancer, "set", WEB, "client-ca", new[0])
        for phone, session in sessions:
            self.assertNotEqual(visit(phone, session)[0], 200, phone.maximum_version)
        laptop = Client(balancer.proxy.chain, balancer.address, identity=new)
        self.assertEqual(laptop.get(WEB, HTTPS_PORT).status, 200)


class _NoContent(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response_only(204)
        self.send_header("Connection", "close")
        self.end_headers()


class Paths(OneMachine):
    def make_folder(self) -> str:
        for name in ("index.html", "a b.css", "sub/index.html", "bare/a", ".env", ".git/config",
                     ".well-known/security.txt", ".well-known/.x", "../outside"):
            self.write(f".my site/{name}", f"file {name}")
        return os.path.join(self.directory, ".my site")

    def is_served(self, balancer: Balancer, *words: str) -> bool:
        if ENGINE == "haproxy":
            self.assertIn("haproxy", self.type(balancer, "serve", *words, status=FAILED))
            return False
        self.type(balancer, "serve", *words)
        return True

    def test_a_folder_is_served_without_its_hidden_files(self) -> None:
        balancer, folder = self.start(), self.make_folder()
        for domain, prefix in ((WEB, ""), (OTHER, "/docs")):
            if not self.is_served(balancer, domain + prefix, folder):
                return
            for path, name in (("/", "index.html"), ("/a%20b.css?v=1", "a b.css"),
                               ("/sub/", "sub/index.html"),
                               ("/.well-known/security.txt", ".well-known/security.txt")):
                self.assertEqual(balancer.get(domain, prefix + path).body, f"file {name}", prefix)
            for path in ("/.env", "/%2eenv", "//.git/config", "/sub/../.env", "/.well-known/.x",
                         "/.well-known/../.env", "/../outside", "/..%2foutside", "/bare/", "/none"):
                self.assertIn(balancer.get(domain, prefix + path).status, (400, 404), prefix + path)
            self.assertRegex(balancer.get(domain, f"{prefix}/sub").headers["location"],
                             f"^(https://{domain}:443)?{prefix}/sub/$")
        self.assertNotIn("file", balancer.get(OTHER, "/docs../outside").body)
        balancer.node.kill()
        balancer.start()
        balancer.wait_status(WELL, "2 of 2 sites up")
        self.assertEqual(balancer.get().body, "file index.html")

    def test_php_source_is_not_sent(self) -> None:
        balancer, folder = self.start(), self.make_folder()
        sources = ("config.php", "sub/db.PHP", "a.php5", "a.phtml", "a.phar", "db.inc",
                   "config.php.bak", "config.php~", "config.php-dist", "a.js.php", "a.php.1")
        assets = ("highlight.php.min.js", "index.php.html", "php", "a.phpx", "a.php.d/notes.txt")
        for name in sources + assets:
            self.write(f".my site/{name}", f"file {name}")
        if ENGINE == "haproxy":
            return self.assertFalse(self.is_served(balancer, WEB, folder))
        for domain, prefix in ((WEB, ""), (OTHER, "/docs")):
            output = self.type(balancer, "serve", domain + prefix, folder)
            self.assertIn("To run them, add --php", " ".join(output.split()))
            for path in (*sources, "config%2Ephp", "config.ph%70?a.js", "config.php/",
                         "config.php/.", "config.php/a.js/..", "sub/../config.php", "/config.php"):
                self.assertIn(balancer.get(domain, f"{prefix}/{path}").status, (400, 404), path)
            for name in assets:
                self.assertEqual(balancer.get(domain, f"{prefix}/{name}").body, f"file {name}")

    def test_guards_hold_for_files(self) -> None:
        balancer = self.start()
        if not self.is_served(balancer, WEB, self.make_folder()):
            return
        self.type(balancer, "set", f"{WEB}/sub", "allow", OFFICE)
        for path in ("/sub", "/sub/", "/sub/index.html", "//sub/", "/%73ub/", "/bare/../sub/",
                     "/sub%2findex.html"):
            self.assertIn(balancer.get(path=path).status, (400, 403), path)
        self.assertEqual(balancer.get(path="/sub/", source=OFFICE).body, "file sub/index.html")
        balancer.must("maintenance", "on", WEB)
        self.assertEqual(balancer.get().status, 503)

    def test_a_socket_gets_the_requests(self) -> None:
        balancer, path = self.start(), os.path.join(self.directory, "app")
        server = self.enterContext(socketserver.ThreadingUnixStreamServer(path, _NoContent))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        if self.is_served(balancer, WEB, path):
            self.assertEqual(balancer.get().status, 204)
            self.type(balancer, "set", WEB, "port", str(self.run_application(balancer).port))
            self.assertEqual(balancer.get().backend, "local")

    def test_no_backend_names_a_path(self) -> None:
        balancer, folder = self.start(), self.make_folder()
        backend = self.backend("b1", config=self.with_folder("b1"))
        self.wait_together()
        self.assertIn("a balancer's own machine",
                      self.type(backend, "serve", WEB, folder, status=FAILED))
        self.write("apps-b1/web.json", {"domains": [WEB], "folder": folder})
        self.assertIn("folder: ", backend.must("reload", status=FAILED))
        self.assertNotIn(folder, balancer.proxy.text())


class Logs(OneMachine):
    """Of the proxies that write files. week_test.py has HAProxy with a journal."""

    def test_a_failure_has_its_cause_and_a_visitors_bytes_stay_text(self) -> None:
        balancer = self.start(access_log=os.path.join(self.directory, "our-requests.log"))
        application = self.run_application(balancer)
        self.type(balancer, "serve", WEB, str(application.port))
        following = self.command(balancer, "logs", WEB, "-f")
        balancer.get(path="/first")
        following.wait_output("/first")
        self.assertRegex(following.output(),
                         rf"Z {VISITOR} 200 127.0.0.1:{application.port} \d+ ms GET {WEB}/first\n")
        with Client(balancer.proxy.chain, balancer.address).open(WEB, HTTPS_PORT) as connection:
            connection.sendall(b"GET /odd\xc2\x9bJ\xff HTTP/1.1\r\nHost: %s\r\n\r\n" % WEB.encode())
            connection.recv(1)
        application.kill()
        self.assertEqual(balancer.get(path="/cart").status, 503)
        following.wait_output("/cart")
        self.assertRegex(following.output(), r"\A[ -~\n]*/odd[ -~\n]*\Z")
        self.assertEqual(following.output().count("/first"), 1)
        cause = r"(?i)503 .*/cart \(.*connection refused"
        self.assertRegex(balancer.must("logs", WEB, "--failures"), rf"{cause}.*\n\Z")
        self.assertRegex(balancer.verb("explain", WEB).stdout, cause)
        self.assertIn("no matching requests", balancer.must("logs", OTHER))
        self.assertIn("only goes back to", balancer.must("logs", OTHER, "--since", "2d"))
        self.assertRegex(balancer.must("logs", "--visitor", VISITOR, "--status", "5xx"),
                         r"\A[^\n]* 503 [^\n]*/cart[^\n]*\n\Z")
        self.assertIn("no matching requests", balancer.must("logs", "--visitor", "192.0.2.0/24"))
        self.assertIn("rollout activated", balancer.must("logs"))


class OwnSitesOfNginx(OneMachine):
    def add_blog(self, balancer: Balancer) -> str:
        proxy = balancer.proxy
        return self.write(f"{proxy.prefix}/conf.d/the-blog.conf", f"""server {{
            listen 443 ssl; server_name {WEB}; ssl_certificate {proxy.chain};
            ssl_certificate_key {proxy.key}; return 200 "the blog"; }}""")

    def test_keep_their_domain_until_their_file_is_gone(self) -> None:
        balancer = self.start()
        file = self.add_blog(balancer)
        self.assertIn(file, self.type(balancer, "serve", f"{WEB}/api", "8080", status=FAILED))
        backend = self.backend("b1", site(domains=[WEB, OTHER]))
        balancer.wait_answered_by(backend, domain=OTHER)
        backend.wait_status(DEGRADED, file)
        self.assertIn(file, balancer.verb("status").stdout)
        self.assertEqual(balancer.get().body, "the blog")
        os.remove(file)
        balancer.must("reload")
        balancer.wait_answered_by(backend)

    def test_get_a_domain_at_once_after_unserve(self) -> None:
        balancer = self.start()
        self.type(balancer, "serve", WEB, "8080")
        self.type(balancer, "unserve", WEB)
        self.assertEqual(balancer.get().status, 503)
        balancer.node.kill()  # The node must not be needed to notice the new file.
        self.add_blog(balancer)
        balancer.proxy.reload()
        balancer.wait_answer(200)
        self.assertEqual(balancer.get().body, "the blog")

    def test_take_no_guarded_domain_but_get_it_from_unserve(self) -> None:
        balancer = self.start()
        self.type(balancer, "serve", WEB, "8080", "--allow", OFFICE)
        file = self.add_blog(balancer)
        balancer.node.kill()
        balancer.start()
        self.type(balancer, "serve", OTHER, "8080", "--drop-guards")
        self.assertEqual(balancer.get().status, 403)
        self.assertIn(f"Scrimp LB and in {file}", self.type(balancer, "doctor", status=FAILED))
        self.type(balancer, "unserve", WEB)
        self.assertEqual(balancer.get().body, "the blog", read(balancer.proxy.target))


if __name__ == "__main__":
    unittest.main()
