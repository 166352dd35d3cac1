"""The table `In front of an application` in docs/requests.md, through the real proxy. SCRIMP_ENGINE
names it. The login service is a stand-in, and also oauth2-proxy if that is on the PATH."""

import base64
import contextlib
import hashlib
import http.client
import json
import os
import pathlib
import shutil
import socket
import ssl
import subprocess
import unittest
import urllib.parse

from harness import login
from harness.authority import Authority
from harness.contract import probe_rows
from harness.echo import Echo
from harness.network import free_port
from harness.nginx import NGINX, version
from harness.node import application, scrimplb
from harness.request_case import CLIENT, ENGINE, SITE, STRANGER, RequestCase
from harness.stand_in import StandIn
from harness.wait import wait_until

LOGIN_CHECK = "Mozilla/5.0 (compatible; scrimplb-login-check)"
"""Bot challenges only stop clients that claim to be browsers."""

JOE = "joe:" + {"caddy": "$2y$05$scrimpscrimpscrimpscruo9c32aOEXmY48BIn3LELRYCXYOUl8Ja",
                "haproxy": subprocess.getoutput("openssl passwd -6 secret"),
                "nginx": subprocess.getoutput("openssl passwd -apr1 secret")}[ENGINE]
PASSWORD = {"Authorization": "Basic " + base64.b64encode(b"joe:secret").decode()}
SESSION = {"Cookie": "session=ann"}
FORGED = {"Remote-User": "root", "Remote_User": "root", "Remote-Email": "root", "X-Team": "root",
          "X-Auth-Request-User": "root", "X-Forwarded-Client-Subject": "CN=root"}
LOGIN = {"application": "login", "path": login.PATH}
TRUSTED = [f"{CLIENT}/32"]
OAUTH2_PROXY = shutil.which("oauth2-proxy")
PASSES_TLS = ENGINE == "haproxy" or ENGINE == "nginx" and all(
    module in subprocess.getoutput(f"{NGINX} -V") for module in ("ssl_preread", "stream_realip"))


def host_of(name):
    return f"{name}.scrimp.test"


class FrontContract(RequestCase):
    SETTINGS = {"outlier-detection": False, "device-networks": ["127.91.0.0/16", "0.0.0.0/0"]}
    if ENGINE == "nginx" and not PASSES_TLS:
        SETTINGS["stream-target"] = ""
    REFUSED = {"far", "orphan", *([] if ENGINE == "nginx" else ["php"]),
               *([] if PASSES_TLS else ["vault", "vaults"])}

    @classmethod
    def further_applications(cls, address):
        folder = cls.cluster.directory
        cls.address, cls.plain_port = address, free_port()
        cls.authorities = {name: Authority(os.path.join(folder, name), os.devnull)
                           for name in ("staff", "guests")}
        cls.authorities["team"] = Authority(os.path.join(folder, "team"), os.devnull,
                                            cls.authorities["staff"])
        cls.logins = [login.Login(address) for _ in range(2)]
        cls.device = Echo("device", "127.91.0.7")
        cls.app = StandIn(address)
        cls.ollama = Echo("ollama", address, (cls.cluster.nginx.chain, cls.cluster.nginx.key))
        vault = Echo("vault", address, cls.issue("vault.scrimp.test", "*.vaults.test"))
        modern = Echo("modern", "127.91.0.8", cls.issue("nas.test"), ["http/1.1", "h2"],
                      least=ssl.TLSVersion.TLSv1_3)
        secure = cls.secure_login = login.Login(address, certificate=cls.issue("login.test"))
        for server in (*cls.logins, secure, cls.device, cls.app, cls.ollama, vault, modern):
            cls.addClassCleanup(server.close)

        def app(name, port=cls.server.port, domains=None, **options):
            named = {key.replace("_", "-"): value for key, value in options.items()}
            served = application(name, cls.cluster.nginx.https_port, port, domains)
            return {**served, "health-check": False, **named}

        moved = [app("moved", redirect_to="new.example/base"),
                 app("folder", redirect_to="new.example/base/"),
                 app("cv", domains=[SITE], paths=["/cv"], redirect_to="new.example/cv.pdf"),
                 app("old", domains=[SITE], paths=["/old"], redirect_to="new.example/v1.0"),
                 app("me", domains=[SITE], paths=["/me"], redirect_to="new.example/ann",
                     strip_prefix=True)]
        for each in moved:
            del each["application-port"], each["health-check"]
        passed = {"protocol": "https", "tls_passthrough": True}
        return [
            app("device", cls.device.port, application_host="127.91.0.7"),
            *(app(name, modern.port, application_host="127.91.0.8", protocol="https", **options)
              for name, options in (("modern", {}), ("modern-own", {"body_limit": "1m"}))),
            app("device-named", cls.device.port, application_host="127.91.0.7", host_header="nas"),
            app("far", application_host="127.92.0.7"),
            *(app("login", port)
              for port in (free_port(), *(each.server_port for each in cls.logins))),
            app("wiki", forward_auth={**LOGIN, "headers": ["X-Team"],
                                      "open-paths": ["/public", "/*/api", "/v*/hook.json"]},
                deny=[f"{STRANGER}/32"], skip_auth_preflight=True),
            app("secure-login", secure.server_port, protocol="https"),
            app("by-tls", forward_auth={**LOGIN, "application": "secure-login"}),
            app("forged-login", secure.server_port, protocol="https", verify_backend=True),
            app("by-forged", forward_auth={**LOGIN, "application": "forged-login"}),
            app("gone", free_port()),
            app("waits", forward_auth="gone/check"),
            app("orphan", forward_auth="nobody/check"),
            app("either", allow=TRUSTED, basic_auth=[JOE], satisfy="any"),
            app("either-login", allow=TRUSTED, forward_auth=LOGIN, satisfy="any"),
            app("both", allow=TRUSTED, basic_auth=[JOE], forward_auth=LOGIN),
            app("grafana", domains=[SITE], paths=["/grafana", "/tools/v1.0/"], strip_prefix=True),
            app("kibana", domains=[SITE], paths=["/kibana"], strip_prefix=True, forward_auth=LOGIN),
            *moved,
            *({**app(name, plain_http=True, **options), "listen-port": cls.plain_port}
              for name, options in (("office", {}), ("lab", {"paths": ["/a"], "allow": TRUSTED}))),
            app("api", basic_auth=[JOE], cors_origins=["https://a.example", "http://b.example:81"],
                response_headers={"access-control-allow-methods": "GET, PUT"}),
            app("public-api", cors_origins=["*"]),
            app("named", host_header="localhost:11434"),
            app("ollama", cls.ollama.port, protocol="https", host_header="inner.example"),
            app("vault", vault.port, **passed, deny=[f"{STRANGER}/32"]),
            app("vaults", vault.port, ["*.vaults.test"], **passed),
            *(app(name, client_ca=each.path) for name, each in cls.authorities.items()),
            app("php", cls.app.server_port, buffer_uploads=True, body_limit="3m"),
            *cls.start_oauth2_proxy(address, app)]

    @classmethod
    def issue(cls, *domains, authority="staff"):
        """The files of a certificate."""
        paths = [pathlib.Path(cls.cluster.directory, domains[0] + end) for end in (".pem", ".key")]
        for path, text in zip(paths, cls.authorities[authority].sign(*domains)):
            path.write_text(text)
        return paths

    @classmethod
    def start_oauth2_proxy(cls, address, app):
        """With the options of the recipe, but for a provider: it takes a password instead."""
        if not OAUTH2_PROXY:
            return []
        port = free_port()
        users = pathlib.Path(cls.cluster.directory, "htpasswd")
        users.write_text("joe:{SHA}" +
                         base64.b64encode(hashlib.sha1(b"open sesame").digest()).decode())
        service = subprocess.Popen(
            [OAUTH2_PROXY, f"--http-address={address}:{port}", "--reverse-proxy",
             "--set-xauthrequest", "--upstream=static://202", "--email-domain=*", "--client-id=a",
             "--client-secret=b", "--cookie-secret=" + 32 * "c", f"--htpasswd-file={users}"],
            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        cls.addClassCleanup(service.wait)
        cls.addClassCleanup(service.kill)
        return [app("oauth2", port, [host_of("real")], paths=["/oauth2"]),
                app("real", paths=["/"], forward_auth="oauth2/")]

    def ask(self, name, path="/", headers=None, **options):
        return self.get(path, headers, host=host_of(name), **options)

    def reached(self, name, path="/", headers=None, **options):
        """What the application has got."""
        answer = self.ask(name, path, headers, **options)
        self.assertEqual(answer.status, 200, (name, path, answer))
        return json.loads(answer.body)

    def assert_refused(self, name, words):
        routes = scrimplb("routes", "--config-file", self.cluster.balancer.config_path).stdout
        self.assertRegex(" ".join(routes.split()), f"{name}.*{words}")

    def probe_device(self):
        self.assertEqual(self.ask("device").backend, "device")
        for name in ("modern", "modern-own"):
            self.assertEqual(self.ask(name).backend, "modern", "it speaks only TLS 1.3")
        own = f"127.91.0.7:{self.device.port}"
        for name, said, shown in (("device", f"http://{own}/a?b", "/a?b"),
                                  ("device", f"https://{own}/", "/"),
                                  ("device", "http://127.91.0.7/a", "http://127.91.0.7/a"),
                                  ("device", f"http://{own}0/a", f"http://{own}0/a"),
                                  ("device-named", f"http://{own}/a", "/a")):
            got = self.redirect_of(name, "/moves", said, self.device)
            self.assertEqual(got.removeprefix(f"https://{host_of(name)}"), shown)
        self.assertEqual(self.ask("far").status, 503, "no network of all includes loopback")
        self.assert_refused("far", "127.92.0.7 is not in device-networks")

    def probe_login(self):
        for method in ("GET", "POST"):
            answer = self.ask("wiki", "/a%20b?c=d", FORGED, method=method, body=b"text")
            self.assertEqual((answer.status, answer.headers["set-cookie"]), (302, "state=1"))
            self.assertEqual(urllib.parse.unquote(answer.headers["location"]),
                             login.PORTAL + "https://wiki.scrimp.test/a%20b?c=d")
        banned = self.ask("wiki", headers={"Cookie": "session=banned"})
        self.assertEqual((banned.status, banned.body), (403, "Not for you"))
        if ENGINE == "nginx":
            self.assertEqual(banned.headers["x-content-type-options"], "nosniff")
        self.assertEqual(self.ask("wiki", headers=SESSION, source=STRANGER).status, 403)
        for each in self.logins:
            each.asked.clear()
        claims = {**SESSION, **FORGED, "X-Forwarded-Uri": "/public", "X-Forwarded-Method": "GET",
                  "Connection": "close, Remote-User"}
        for more, body in 2 * (({}, b"text"), ({}, bytes(2_000_000)),
                               ({"Accept": "text/event-stream"}, b"")):
            got = self.reached("wiki", "/x?y", {**claims, **more}, method="PUT", body=body)
            self.assertEqual((got["path"], got["bytes"]), ("/x?y", len(body)))
            self.assertEqual({name: value for name, value in got["headers"].items()
                              if value in ("ann", "dev,ops", "blue", "no") or "root" in value},
                             {"remote-user": "ann", "remote-groups": "dev,ops", "x-team": "blue"})
            self.assertNotIn("remote-email", got["headers"])
        for each in self.logins:
            self.assertEqual(
                {(asked["x-forwarded-method"], asked["x-forwarded-uri"], asked["x-forwarded-for"],
                  asked["x-original-url"])
                 for asked in each.asked if asked.get("user-agent") != LOGIN_CHECK},
                {("PUT", "/x?y", CLIENT, "https://wiki.scrimp.test/x?y")})
        self.assertEqual(self.ask("wiki", headers={"Accept": "text/event-stream"}).status, 302)
        preflight = {
            **FORGED, "Origin": "https://a.example", "Access-Control-Request-Method": "PUT"
        }
        for got in (self.reached("wiki", "/public/a.css?b=/../", FORGED),
                    *(self.reached("wiki", path, FORGED)
                      for path in ("/public", "/tv/api", "/tv/api/x?y", "/v2/hook.json")),
                    self.reached("wiki", headers=preflight, method="OPTIONS")):
            self.assertNotIn("root", json.dumps(got))
        for path in ("/publicity", "/public/../x", "/public/%2e%2e/x", "/public/..;/x",
                     "/x?/public", "/public/..%2fx", "/public/..\\x", "/public/%252e%252e/x",
                     "/x/../public", "/api", "//api", "/a/b/api", "/tv/apis", "/x?/api", "/../api",
                     "/%2e%2e/api", "/admin;/api", "/a%2fb/api", "/v/hook.json", "/v2/hookxjson"):
            self.assertIn(self.ask("wiki", path).status, (302, 400), path)
        for name in ("waits", "orphan"):
            self.assertEqual(self.ask(name, headers=SESSION, seconds=20).status, 503, name)
        self.assert_refused("orphan", "the login service 'nobody' is not served")

    def probe_satisfy(self):
        for name, proof, refusal in (("either", PASSWORD, 401), ("either-login", SESSION, 302)):
            self.assertEqual([self.ask(name, headers=headers, source=source).status
                              for source in (CLIENT, STRANGER) for headers in ({}, proof)],
                             [200, 200, refusal, 200], name)
        self.assertNotIn("remote-user", self.reached("either-login", headers=FORGED)["headers"])
        self.assertEqual([
            self.ask("both", headers=headers, source=source).status
            for headers, source in ((SESSION, CLIENT), (PASSWORD, CLIENT),
                                    ({**SESSION, **PASSWORD}, STRANGER),
                                    ({**SESSION, **PASSWORD}, CLIENT))
        ], [401, 302, 403, 200])

    def redirect_of(self, name, path, location, server=None):
        (server or self.server).answers["/moves"] = (
            f"HTTP/1.1 302 Found\r\nLocation: {location}\r\nContent-Length: 0\r\n\r\n").encode()
        return self.ask(name, path).headers["location"]

    def probe_prefix(self):
        for path, told, prefix in (("/grafana/x?a=/b", "/x?a=/b", "/grafana"),
                                   ("/grafana", "/", "/grafana"),
                                   ("/grafana?a", "/?a", "/grafana"),
                                   ("/grafana/a%2Fb%20c", "/a%2Fb%20c", "/grafana"),
                                   ("/grafana/grafana/", "/grafana/", "/grafana"),
                                   ("/tools/v1.0/x", "/x", "/tools/v1.0"),
                                   ("/Kibana/x", "/x", "/kibana"),
                                   ("/grafanas", "/grafanas", None)):
            for more in ({}, {"Accept": "text/event-stream"}):
                got = self.reached("site", path, {**SESSION, "X-Forwarded-Prefix": "/own", **more})
                self.assertEqual((got["path"], got["headers"].get("x-forwarded-prefix")),
                                 (told, prefix))
        page = {"Accept": "text/html,*/*"}
        for path, target in (("/grafana", "/grafana/"), ("/grafana?a=b&c", "/grafana/?a=b&c"),
                             ("/Kibana", "/kibana/")):
            answer = self.ask("site", path, page)
            self.assertEqual((answer.status, answer.headers["location"]), (302, target))
        self.reached("site", "/grafana/", page)
        self.reached("site", "/grafana/x?/grafana", page)
        self.reached("site", "/grafana", page, method="POST")
        self.assertTrue(self.ask("site", "/kibana/x").headers["location"].endswith("%2Fkibana%2Fx"))
        elsewhere = f"https://other.example/?to=https://{SITE}/x"
        for said, shown in (("/login?a", "/grafana/login?a"), ("/", "/grafana/"),
                            ("/grafana/login", "/grafana/login"),
                            ("/grafanas", "/grafana/grafanas"), (f"https://{SITE}/a", "/grafana/a"),
                            (f"http://{SITE}/grafana/a", "/grafana/a"),
                            (f"http://{SITE}:{self.server.port}/a", "/grafana/a"),
                            (f"http://{self.address}:{self.server.port}/a", "/grafana/a"),
                            ("//other.example/", "//other.example/"), ("a", "a"),
                            (elsewhere, elsewhere)):
            self.assertEqual(self.redirect_of("site", "/grafana/moves", said), shown)

    def probe_redirect(self):
        for method, status in (("GET", 301), ("HEAD", 301), ("POST", 308)):
            answer = self.ask("moved", "/a%20b/?c=d&e", method=method)
            self.assertEqual((answer.status, answer.headers["location"]),
                             (status, "https://new.example/base/a%20b/?c=d&e"))
        for name, path, target in (("moved", "/", "/base"), ("moved", "/?a=b", "/base?a=b"),
                                   ("folder", "/", "/base/"), ("folder", "/a", "/base/a"),
                                   ("site", "/cv", "/cv.pdf"), ("site", "/cv/?a", "/cv.pdf?a"),
                                   ("site", "/old", "/v1.0/old"), ("site", "/me", "/ann"),
                                   ("site", "/me/a", "/ann/a")):
            for method, status in (("GET", 301), ("POST", 308)):
                answer = self.ask(name, path, method=method)
                self.assertEqual((answer.status, answer.headers["location"]),
                                 (status, "https://new.example" + target))
        apps = scrimplb("apps", "--config-file", self.cluster.balancer.config_path).stdout
        self.assertRegex(apps, r"\nmoved +\d+ +up ")

    def probe_host(self):
        headers = self.reached("named")["headers"]
        self.assertEqual((headers["host"], headers["x-forwarded-host"]),
                         ("localhost:11434", host_of("named")))
        self.assertEqual(self.redirect_of("named", "/moves", "http://localhost:11434/a"), "/a")
        got = self.reached("ollama")
        self.assertEqual((got["tls_name"], got["headers"]["host"]), ("inner.example",) * 2)

    def shake_hands(self, context, name, host=None, source=CLIENT, session=None):
        """Status and body of a request, and the session of its connection."""
        raw = socket.create_connection(("127.0.0.1", self.cluster.nginx.https_port), 5, (source, 0))
        with raw, context.wrap_socket(raw, server_hostname=name, session=session) as secure:
            connection = http.client.HTTPConnection(host or name)
            connection.sock = secure
            connection.request("GET", "/", headers=FORGED)
            session_of = secure.session
            answer = connection.getresponse()
            with contextlib.suppress(ValueError):
                session_of = secure.session or session_of
            return answer.status, answer.read(), session_of

    def probe_passthrough(self):
        if not PASSES_TLS:
            return self.assert_refused("vault", f"tls-passthrough: {ENGINE}")
        theirs = ssl.create_default_context(cafile=self.authorities["staff"].path)
        for name in ("vault.scrimp.test", "VAULT.scrimp.test", "a.vaults.test"):
            self.assertEqual(json.loads(self.shake_hands(theirs, name)[1])["name"], "vault")
        with self.assertRaises(OSError):
            self.shake_hands(theirs, "vault.scrimp.test", source=STRANGER)
        self.assertEqual(self.ask("vault").status, 421, "after a handshake for another site")
        self.assertEqual(self.reached("open")["headers"]["x-forwarded-for"], CLIENT)
        wait_until(lambda: "certificate of vault.scrimp.test also covers *.vaults.test" in " ".join(
            scrimplb("status", "--config-file", self.cluster.balancer.config_path).stdout.split()),
            20, "the warning")
        self.assertIn("certificate-too-wide", self.cluster.balancer.codes())
        self.assertEqual(self.get_plain("vault.scrimp.test")[0], 301)

    def probe_client_certificates(self):
        def status(context, name, host=None, session=None):
            with contextlib.suppress(OSError):  # The handshake may fail instead.
                return self.shake_hands(context, host_of(name), host and host_of(host),
                                        session=session)[0]

        nobody, ann, bob = (ssl.create_default_context(cafile=self.cluster.nginx.chain)
                            for _ in range(3))
        bob.load_cert_chain(*self.issue("bob.test", authority="team"))
        ann.load_cert_chain(*self.issue("ann.test"))
        _, body, session = self.shake_hands(ann, host_of("staff"))
        self.assertEqual(json.loads(body)["headers"]["x-forwarded-client-subject"], "CN=x")
        self.assertEqual(status(nobody, "staff"), 403)
        self.assertEqual(status(bob, "team"), 200, "by the intermediate authority")
        self.assertIn(status(ann, "team"), (None, 400, 403), "by its root")
        self.assertEqual((status(ann, "open", "staff"), status(ann, "staff", "guests")), (421, 421))
        for resumed in (None, session):
            self.assertIn(status(ann, "guests", session=resumed), (None, 400, 403))
        self.assertNotIn(b"subject", self.shake_hands(ann, host_of("open"))[1])

    def probe_whole_uploads(self):
        if ENGINE != "nginx":
            return self.assert_refused("php", f"buffer-uploads: {ENGINE}")
        got = self.reached("php", method="POST", body=iter(2 * [bytes(1 << 20)]))
        self.assertEqual((got["bytes"], got["headers"]["content-length"]), (2 << 20, str(2 << 20)))
        self.assertNotIn("transfer-encoding", got["headers"])
        with contextlib.suppress(OSError):  # The refusal may end the upload.
            answer = self.ask("php", "/long/", method="POST", body=iter([bytes((3 << 20) + 1)]))
            self.assertEqual(answer.status, 413)
        self.assertEqual(self.app.runs["/long/"], 0)
        self.ask("php", "/crash/", method="PUT", body=iter([b"text"]))
        self.assertEqual(self.app.runs["/crash/"], 2)

    def probe_cors(self):
        self.server.answers["/own"] = (b"HTTP/1.1 200 OK\r\nAccess-Control-Allow-Origin: *\r\n"
                                       b"Content-Length: 0\r\n\r\n")
        for name, origin, allowed in (("api", "https://a.example", "https://a.example"),
                                      ("api", "http://b.example:81", "http://b.example:81"),
                                      ("api", "https://a.example.evil", None),
                                      ("api", "https://axexample", None),
                                      ("public-api", "https://a.example", "*")):
            asking = {"Origin": origin, "Access-Control-Request-Method": "PUT"}
            preflight = self.ask(name, "/preflight", asking, method="OPTIONS")
            for answer in (preflight, self.ask(name, "/own", {**asking, **PASSWORD})):
                self.assertEqual((answer.status, answer.headers.get("access-control-allow-origin")),
                                 (200, allowed), origin)
                if name == "api":
                    self.assertEqual(answer.headers["access-control-allow-methods"], "GET, PUT")
                    self.assertIn("Origin", answer.headers["vary"])
        self.assertEqual(self.server.asked["/preflight"], 0)
        self.assertEqual(self.ask("api", headers={"Origin": "https://a.example"},
                                  method="OPTIONS").status, 401)

    PROBES = {
        "`application-host`": probe_device,
        "`forward-auth`": probe_login,
        "`satisfy`": probe_satisfy,
        "`strip-prefix`": probe_prefix,
        "`redirect-to`": probe_redirect,
        "`host-header`": probe_host,
        "`tls-passthrough`": probe_passthrough,
        "`client-ca`": probe_client_certificates,
        "`cors-origins`": probe_cors,
        "`buffer-uploads`": probe_whole_uploads,
    }

    def test_every_row_of_the_manual_holds(self):
        probe_rows(self, "In front of an application", self.PROBES)

    def test_a_further_port_has_plain_http(self):
        def ask(name, path="/", source=CLIENT):
            with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.plain_port, 5,
                                                               (source, 0))) as connection:
                connection.request("GET", path,
                                   headers={"Host": f"{host_of(name)}:{self.plain_port}"})
                answer = connection.getresponse()
                return answer.status, answer.getheader("Strict-Transport-Security"), answer.read()

        for name, path in (("office", "/"), ("lab", "/a")):
            status, hsts, body = ask(name, path)
            told = json.loads(body)["headers"]
            self.assertEqual((status, hsts, told["x-forwarded-proto"], told["x-forwarded-port"]),
                             (200, None, "http", str(self.plain_port)))
        self.assertEqual([ask("lab", "/a", STRANGER)[0], ask("lab")[0], ask("open")[0]],
                         [403, 503, 503])

    def visit(self, session, path="/"):
        """The answer, with all of its headers, and how often the login service was asked."""
        def questions():
            return sum(asked.get("user-agent") != LOGIN_CHECK
                       for each in self.logins for asked in each.asked)

        before = questions()
        context = ssl.create_default_context(cafile=self.cluster.nginx.chain)
        raw = socket.create_connection(("127.0.0.1", self.cluster.nginx.https_port), 5)
        with context.wrap_socket(raw, server_hostname=host_of("wiki")) as secure:
            connection = http.client.HTTPConnection(host_of("wiki"))
            connection.sock = secure
            connection.request("GET", path, headers={"Cookie": f"session={session}"})
            answer = connection.getresponse()
            answer.read()
        return answer, questions() - before

    def test_cookies_of_an_admission_reach_the_client_beside_the_applications(self):
        self.server.answers["/cart"] = (b"HTTP/1.1 200 OK\r\nSet-Cookie: cart=1\r\n"
                                        b"Content-Length: 60000\r\n\r\n" + bytes(60000))
        for session, cookies in (*login.RENEWED.items(), ("ann", [])):
            answer, _ = self.visit(session, "/cart")
            self.assertEqual((answer.status, sorted(answer.headers.get_all("Set-Cookie"))),
                             (200, sorted([*cookies, "cart=1"])))

    def test_a_refusal_without_a_page_costs_one_question(self):
        for session, status, name, value in (("", 302, "Set-Cookie", ["state=1"]),
                                             ("robot", 401, "WWW-Authenticate",
                                              ['Basic realm="sso"']),
                                             ("mute", 403, "Set-Cookie", None)):
            answer, questions = self.visit(session, "/?code=once")
            # nginx 1.18 cannot tell one cookie from several (docs/nginx.md).
            asks_again = status == 302 and ENGINE == "nginx" and version() < (1, 19)
            self.assertEqual((answer.status, answer.headers.get_all(name), questions),
                             (status, value, 1 + asks_again), session)

    def test_a_login_service_is_asked_by_tls_and_verified_if_it_says_so(self):
        self.assertEqual(self.reached("by-tls", headers=SESSION)["headers"]["remote-user"], "ann")
        self.assertEqual(urllib.parse.unquote(self.ask("by-tls").headers["location"]),
                         login.PORTAL + "https://by-tls.scrimp.test/")
        self.assertEqual(self.secure_login.asked[-1]["host"].replace("forged", "secure"),
                         host_of("secure-login"))
        self.assertEqual(self.ask("by-forged", headers=SESSION, seconds=20).status, 503)

    def test_a_refusal_keeps_all_its_cookies(self):
        answer, _ = self.visit("expired")
        self.assertEqual(
            (answer.status, answer.headers["Location"], answer.headers.get_all("Set-Cookie")),
            (302, "/start", login.RESTART))

    @unittest.skipUnless(OAUTH2_PROXY, "oauth2-proxy is not on the PATH; ./dev proxies has it")
    def test_a_login_at_oauth2_proxy(self):
        page = wait_until(
            lambda: (answer := self.ask("real", "/a?b", FORGED)).status == 403 and answer, 20,
            "its page")
        self.assertIn('action="/oauth2/sign_in"', page.body)
        self.assertIn('value="/a?b"', page.body.replace("https://real.scrimp.test", ""))
        signed = self.ask("real", "/oauth2/sign_in",
                          {"Content-Type": "application/x-www-form-urlencoded"}, method="POST",
                          body="username=joe&password=open+sesame&rd=/a")
        self.assertEqual((signed.status, signed.headers["location"]), (302, "/a"))
        got = self.reached("real", "/a",
                           {**FORGED, "Cookie": signed.headers["set-cookie"].split(";")[0]})
        self.assertEqual(got["headers"]["x-auth-request-user"], "joe")


if __name__ == "__main__":
    unittest.main()
