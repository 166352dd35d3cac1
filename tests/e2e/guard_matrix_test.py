"""Every guard on every kind of site, set with `serve` and `set`. In each cell a stranger is
rejected at every URL that leads to the content and an entitled visitor gets it, or the command
fails with a reason. SCRIMP_ENGINE names the proxy.

The guards are read from the option rows, so a new guard fails here until it has a sample.
"""

import base64
import hashlib
import http.client
import os
import pathlib
import re
import unittest
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field

from harness import login
from harness.client import Client, Response
from harness.fleet import ENGINE, FAILED, HTTPS_PORT, OFFICE, VISITOR, WELL
from harness.process import ROOT
from harness.proxy import make_certificate, read
from harness.secret_server import SECRET, serve_on_port, serve_on_socket
from one_machine_test import OTHER, USAGE, OneMachine

USER = "joe:$2y$05$scrimpscrimpscrimpscruo9c32aOEXmY48BIn3LELRYCXYOUl8Ja"
PASSWORD = {"Authorization": "Basic " + base64.b64encode(b"joe:secret").decode()}
SHARE_LINK = f"https://cloud.example.net/s/{SECRET}"
LINK_SECRET = "5" * 32
LINK_HASH = hashlib.md5(LINK_SECRET.encode()).hexdigest()
TCP_PORT = 5000
NO_RESPONSE = 0
"""The status of a connection that was closed."""

FOLDERS = ("folder", "folder-path", "index", "root-index", "prefixed-path", "prefixed-index",
           "page", "clean-url", "shell", "not-found")
KINDS = ("proxied", "socket", "redirect", "redirects", "path", *FOLDERS, "twin", "twin-path", "tcp")
TWINS = ("twin", "twin-path")


def guard_keys() -> list[str]:
    """The options whose rows have a guard rule, and rate-limit."""
    rows = read(os.path.join(ROOT, "src/service/application/option_rows.h")).split("OptionRow{")
    names = [re.split(r"[,\s]+", row.strip())[0] for row in rows[1:] if "guard_rule::" in row]
    return [name.removeprefix("option_key::").strip('"').replace("_", "-")
            for name in names] + ["rate-limit"]


def refusal_of(guard: str, kind: str) -> str:
    """A pattern for the reason if this cell must be refused, and otherwise an empty string."""
    reasons = {
        "client certificate requires TLS": guard == "client-ca" and kind in TWINS,
        guard: ((guard == "client-ca" and kind in ("path", *FOLDERS[1:])) or
                (kind == "tcp" and guard not in ("allow", "deny")) or
                (ENGINE == "caddy" and guard == "rate-limit") or
                (ENGINE != "nginx" and guard == "share")),
        ENGINE: ((ENGINE == "haproxy" and kind in (*FOLDERS, "socket")) or
                 (ENGINE == "caddy" and kind == "tcp"))}
    return "|".join(word for word, applies in reasons.items() if applies)


@dataclass
class Guard:
    value: str
    rejections: tuple[int, ...]
    """The statuses that a stranger may get."""
    headers: dict[str, str] = field(default_factory=dict)
    """Sent by the entitled visitor, who also comes from OFFICE and may have `identity`."""
    identity: tuple[str, str] | None = None


@dataclass
class Site:
    commands: list[list[str]]
    """The last one is completed with the guard."""
    paths: list[str]
    """These lead to the secret."""
    odd_paths: list[str] = field(default_factory=list)
    """Other spellings, which a proxy may also reject as malformed or missing."""
    open_paths: list[str] = field(default_factory=list)
    """These are outside of the guarded path."""
    ports: tuple[int, ...] = (HTTPS_PORT,)
    missing_paths: list[str] = field(default_factory=list)
    """These are outside of the guarded path, and must not fall back to the guarded file."""


class Row:
    """The cells of one guard, on a balancer of their own."""

    def __init__(self, case: OneMachine, key: str, guard: Guard) -> None:
        self.case, self.key, self.guard = case, key, guard
        self.lb = case.start(key, seeds=f"seeds-{key}.json", reload_interval="10ms")

    def port(self) -> str:
        with self.lb.network.enter():
            return serve_on_port(self.case)

    def folder(self, domain: str, *more_secrets: str) -> str:
        folder = pathlib.Path(self.case.directory, domain)
        (folder / "admin").mkdir(parents=True)
        for name in ("index.html", "admin/index.html", "admin/notes.txt", "admin.html",
                     "secret.html", "secret.html.gz", "secret.html.br", "secret.html.zst",
                     *more_secrets):
            (folder / name).write_text(SECRET)
        (folder / "public.txt").write_text("public")
        return str(folder)

    def site(self, kind: str, domain: str) -> Site:
        """Each site has its own application, so that no other site leads to its content."""
        def whole(*target: str, paths: tuple[str, ...] = ("/", "/admin/notes.txt")) -> Site:
            return Site([["serve", domain, *target]], list(paths), ["//"])

        def part(target: str, prefix: str, path: str, *paths: str) -> Site:
            full = [prefix + each for each in paths]
            odd = [spelling for each in full for spelling in (
                each.upper(), each.replace("/", "//"), "/x/.." + each, each.replace("i", "%69"),
                each.rstrip("/") or "/?", each + "/.")]
            return Site([["serve", domain + prefix, target], ["set", domain + prefix + path]],
                        full, odd, [prefix + "/public.txt"])

        def page(prefix: str, path: str) -> Site:
            site = part(self.folder(domain), prefix, path, "/secret", "/secret.html",
                        "/secret.html.gz", "/secret.html.br", "/secret.html.zst")
            site.odd_paths += [f"{prefix}/secre{end}" for end in ("%5Ct", "*", "t%2Ehtml")]
            return site

        def fallback(site: Site, *options: str) -> Site:
            site.commands[0] += options
            site.missing_paths = ["/typo", "/typo/"]
            return site

        def with_twin(site: Site) -> Site:
            serve, *rest = site.commands
            site.commands = [serve, ["serve", f"http://{domain}", serve[2]],
                             *(rest or [["set", domain]])]
            site.ports = (HTTPS_PORT, 80)
            return site

        def tcp() -> Site:
            site = whole(self.port(), "--protocol", "tcp", "--listen-port", str(TCP_PORT))
            site.ports = (TCP_PORT,)
            return site

        admin = ("/admin", "/admin/notes.txt", "/admin/")
        makers: dict[str, Callable[[], Site]] = {
            "proxied": lambda: whole(self.port()),
            "folder": lambda: whole(self.folder(domain)),
            "socket": lambda: whole(serve_on_socket(self.case, f"{self.case.directory}/{domain}")),
            "redirect": lambda: whole("--redirect-to", SHARE_LINK),
            "redirects": lambda: whole(self.port(), "--redirects", f"/album={SHARE_LINK}-album",
                                       paths=("/album", "/album?x", "/%61lbum")),
            "path": lambda: part(self.port(), "", *admin),
            "folder-path": lambda: part(self.folder(domain), "", *admin, "/admin.html"),
            "index": lambda: part(self.folder(domain), "", "/admin/index.html", "/admin/",
                                  "/admin/index.html", "/admin/index"),
            "root-index": lambda: part(self.folder(domain), "", "/index.html", "/", "/?x",
                                       "/index"),
            "page": lambda: page("", "/secret.html"),
            "clean-url": lambda: page("/docs", "/secret"),
            "shell": lambda: fallback(part(self.folder(domain), "", "/index", "/"), "--spa"),
            "not-found": lambda: fallback(part(self.folder(domain, "404.html"), "", "/404.html",
                                               "/404")),
            "prefixed-path": lambda: part(self.folder(domain), "/docs", *admin),
            "prefixed-index": lambda: part(self.folder(domain), "/docs", "/index.html", "/"),
            "twin": lambda: with_twin(whole(self.port())),
            "twin-path": lambda: with_twin(part(self.port(), "", *admin)),
            "tcp": tcp}
        return makers[kind]()

    def visit(self, domain: str, port: int, path: str, guard: Guard | None = None) -> Response:
        """As a stranger, or as the visitor whom `guard` allows."""
        source, headers = (OFFICE, guard.headers) if guard else (VISITOR, {})
        plain = http.client.HTTPConnection(self.lb.address, port, 10, (source, 0))
        try:
            if port == HTTPS_PORT:
                client = Client(self.lb.proxy.chain, self.lb.address, source,
                                identity=guard.identity if guard else None)
                return client.get(domain, port, path, headers, seconds=10)
            plain.request("GET", path, headers={"Host": domain, **headers})
            response = plain.getresponse()
            return Response(response.status, response.read().decode(),
                            {name.lower(): value for name, value in response.getheaders()})
        except OSError:
            return Response(NO_RESPONSE, "")
        finally:
            plain.close()

    def check_cell(self, kind: str) -> None:
        case, key, guard = self.case, self.key, self.guard
        domain = f"{key}-{kind}.scrimp.test"
        site = self.site(kind, domain)
        last = site.commands[-1]
        last += [key if last[0] == "set" else f"--{key}", guard.value]
        if reason := refusal_of(key, kind):
            results = (case.attempt(self.lb, *words) for words in site.commands)
            failed = next((each for each in results if each.returncode != WELL), None)
            assert failed is not None, "the commands succeeded"
            lacks_flag = (key, kind) == ("client-ca", "tcp")  # It needs --tls; see tcp_tls_test.py.
            case.assertEqual(failed.returncode, USAGE if lacks_flag else FAILED, failed.stdout)
            case.assertRegex(failed.stdout.replace(domain, "SITE"), reason)
            return
        is_limit = key == "rate-limit"
        for words in site.commands:
            case.type(self.lb, *words)
        self.lb.wait_for_old_workers()
        rejections = (NO_RESPONSE,) if kind == "tcp" else guard.rejections
        for port in site.ports:
            if is_limit:
                self.visit(domain, port, site.paths[0])  # The stranger's one request a minute.
            for path in site.paths + site.odd_paths:
                response = self.visit(domain, port, path)
                case.assertNotIn(SECRET, repr(response), (port, path))
                case.assertIn(response.status,
                              rejections + (() if path in site.paths else (400, 404)), (port, path))
            for path in site.paths[:1] if is_limit else site.paths:
                response = self.visit(domain, port, path, guard)
                expected = f"{SECRET}-album" if kind == "redirects" else SECRET
                case.assertIn(expected, repr(response), (port, path))
            for path in site.open_paths:
                case.assertEqual(self.visit(domain, port, path).status, 200, (port, path))
            for path in site.missing_paths:
                response = self.visit(domain, port, path)
                case.assertNotIn(SECRET, repr(response), (port, path))
                case.assertEqual(response.status, 404, (port, path))


class GuardMatrix(OneMachine):
    def test_every_guard_rejects_strangers_on_every_kind_of_site(self) -> None:
        os.mkdir(laptop := os.path.join(self.directory, "laptop"))
        identity = make_certificate(laptop)
        guards = {"allow": Guard(OFFICE, (403,)),
                  "deny": Guard(VISITOR, (403,)),
                  "basic-auth": Guard(USER, (401,), PASSWORD),
                  "forward-auth": Guard("sso" + login.PATH, (302,), {"Cookie": "session=ann"}),
                  "client-ca": Guard(identity[0], (403, NO_RESPONSE), identity=identity),
                  "share": Guard(f"gran:{LINK_HASH}", (403,),
                                 {"Scrimplb-Key": LINK_HASH[:8] + LINK_SECRET}),
                  "rate-limit": Guard("1/m", (429,))}
        self.assertCountEqual(guard_keys(), guards, "each guard needs a sample")
        rows = {key: Row(self, key, guard) for key, guard in guards.items()}
        with rows["forward-auth"].lb.network.enter():
            service = login.Login("127.0.0.1")
        self.addCleanup(service.close)
        self.type(rows["forward-auth"].lb, "serve", OTHER, str(service.server_port),
                  "--name", "sso")
        # Commands mostly wait for the proxy, so the rows run in parallel, each in one thread.
        cells = {}
        for key, row in rows.items():
            thread = self.enterContext(ThreadPoolExecutor(1))
            cells |= {(key, kind): thread.submit(row.check_cell, kind) for kind in KINDS}
        for (key, kind), cell in cells.items():
            with self.subTest(guard=key, kind=kind):
                cell.result()


if __name__ == "__main__":
    unittest.main()
