"""A site opens only when its operator says so: `serve`, `set` and `unset`, a move to another
machine, and a balancer that restarts with a damaged state. SCRIMP_ENGINE names the proxy."""

import json
import os
import pathlib
import subprocess
from collections.abc import Callable

from harness.case import WEB
from harness.fleet import DEGRADED, FAILED, OFFICE, PATIENCE, WELL, FleetCase, Host
from harness.login import PATH, Login
from harness.node import SCRIMPLB
from harness.proxy import read
from harness.wait import wait_until

USER = "joe:$2y$05$scrimpscrimpscrimpscruo9c32aOEXmY48BIn3LELRYCXYOUl8Ja"
PASSWORD = {"Authorization": "Basic am9lOnNlY3JldA=="}
ADMIN = f"{WEB}/admin"
WRONG_ARGUMENTS = 2


class Openings(FleetCase):
    def setUp(self) -> None:
        super().setUp()
        self.messages = os.path.join(self.directory, "messages")
        self.lb = self.balancer(notify=["tee", "-a", self.messages], reload_burst=100)
        self.b1 = self.machine("b1")

    def machine(self, name: str) -> Host:
        os.mkdir(folder := os.path.join(self.directory, f"apps-{name}"))
        made = self.backend(name, config={"backend-config": {"application-config-dir": folder}})
        self.wait_together()
        return made

    def file_of(self, host: Host, ending: str = "") -> pathlib.Path:
        return pathlib.Path(self.directory, f"apps-{host.name}", f"{WEB}.json{ending}")

    def type(self, host: Host, *words: str, status: int = WELL, answer: str | None = None) -> str:
        """With an answer, at a terminal. Returns all that the verb printed."""
        terminal = subprocess.DEVNULL
        if answer is not None:
            keyboard, terminal = os.openpty()
            self.addCleanup(os.close, keyboard)
            self.addCleanup(os.close, terminal)
            os.write(keyboard, f"{answer}\n".encode())
        done = subprocess.run([SCRIMPLB, *words, "--config-file", host.node.config_path],
                              stdin=terminal, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              text=True, timeout=2 * PATIENCE, check=False)
        self.assertEqual(done.returncode, status, f"{words}: {done.stdout}")
        return done.stdout

    def assert_stranger_gets(self, root: int, admin: int) -> None:
        self.assertEqual([self.lb.get(path=path).status for path in ("/", "/admin")], [root, admin])

    def test_serve_drops_a_guard_only_after_a_question_or_with_a_flag(self) -> None:
        guarded = ("serve", WEB, "8080", "--basic-auth", USER)
        plain = ("serve", WEB, "8080", "--read-timeout", "4h")
        self.type(self.b1, *guarded)
        for host in (self.lb, self.b1):
            self.assertIn("guarded by basic-auth", host.must("status"))
        self.assertIn("scrimplb set", self.type(self.b1, *plain, answer="", status=FAILED))
        self.assert_stranger_gets(401, 401)
        self.assertIn(f"keeps basic-auth of {WEB}", self.type(self.b1, *plain))
        self.assert_stranger_gets(401, 401)
        for flags, answer in (((), "yes"), (("--drop-guards",), ""), (("--drop-guards",), None)):
            self.type(self.b1, *guarded)
            self.assertIn("now open", self.type(self.b1, *plain, *flags, answer=answer))
            self.assert_stranger_gets(200, 200)
            self.assertIn(USER, self.file_of(self.b1, ".before").read_text())
        news = f"{WEB} loses basic-auth by a change on b1"
        self.assertIn(news, self.lb.must("events"))
        wait_until(lambda: news in read(self.messages), PATIENCE, "a message")

    def test_set_keeps_the_rest_and_a_path_follows_its_site(self) -> None:
        self.type(self.b1, "serve", WEB, "8080")
        self.type(self.b1, "set", ADMIN, "allow", OFFICE, "192.0.2.0/24")
        self.assert_stranger_gets(200, 403)
        self.assertEqual(self.lb.get(path="/admin", source=OFFICE).status, 200)
        self.assertIn("1 of 1 site up", self.lb.must("status"))
        self.assertIn("allow at /admin", self.b1.must("apps"))
        self.assertRegex(self.lb.must("apps"), rf" none\n(  at {WEB}\n)?.* allow\n  at {ADMIN}\n")
        self.assertEqual(self.lb.must("explain", ADMIN).count(" is up"), 1)
        self.type(self.b1, "set", WEB, "basic-auth", USER)
        self.type(self.b1, "set", f"https://{WEB.upper()}/", "Read_Timeout=4h")
        self.type(self.b1, "set", WEB, "redirects", '[{"from": "/a", "to": "/b"}]')
        self.assert_stranger_gets(401, 403)
        self.assertEqual(self.lb.get(path="/admin", source=OFFICE).status, 401)
        self.assertEqual(self.lb.get(path="/admin", source=OFFICE, headers=PASSWORD).status, 200)
        self.b1.must("maintenance", "on", WEB)
        self.assert_stranger_gets(503, 503)
        self.b1.must("maintenance", "off", WEB)
        before = self.file_of(self.b1).read_text()
        for words, status, said in (
                (("set", WEB, "alow", OFFICE), WRONG_ARGUMENTS, "'allow'"),
                (("set", WEB, "allow", "nobody"), FAILED, "nobody"),
                (("set", WEB, "port", "8089", "--timeout", "1s"), FAILED, "nothing listens"),
                (("set", "other.scrimp.test", "hsts", "no"), FAILED, "does not serve"),
                (("set", ADMIN, "strip-prefix"), FAILED, "whole site"),
                (("unserve", ADMIN), FAILED, f"scrimplb set {ADMIN} deny 0.0.0.0/0 ::/0"),
                (("unset", ADMIN, "basic-auth"), FAILED, "from its parent site")):
            self.assertIn(said, self.type(self.b1, *words, status=status))
        self.assertEqual(self.file_of(self.b1).read_text(), before)
        self.assertNotIn(" loses ", self.lb.must("events"))
        self.type(self.b1, "unset", WEB, "basic-auth")
        self.assert_stranger_gets(200, 403)
        self.type(self.b1, "unset", ADMIN, "allow")
        self.assert_stranger_gets(200, 200)
        self.type(self.b1, "set", ADMIN, "deny", "0.0.0.0/0", "::/0")
        self.assert_stranger_gets(200, 403)

    def test_set_changes_all_instances_in_a_file_that_a_person_wrote(self) -> None:
        text = "// two instances\n" + json.dumps({"Applications": [
            {"domains": "other.scrimp.test", "application-port": 8080},
            *({"domains": WEB, "application-port": port} for port in (8080, 8081))]})
        self.file_of(self.b1).write_text(text, encoding="utf-16")
        self.type(self.b1, "set", WEB, "allow", OFFICE)
        listed = json.loads(self.file_of(self.b1).read_text())["applications"]
        self.assertEqual(["allow" in each for each in listed], [False, True, True])
        self.assertEqual(self.file_of(self.b1, ".before").read_text(encoding="utf-16"), text)

    def test_another_backend_does_not_outvote_a_change(self) -> None:
        b2 = self.machine("b2")
        for host in (self.b1, b2):
            self.type(host, "serve", WEB, "8080", "--allow", OFFICE)
        for words in (("set", WEB, "read-timeout", "4h"), ("unset", WEB, "allow")):
            self.assert_stranger_gets(403, 403)
            self.type(self.b1, *words)
        self.assert_stranger_gets(200, 200)

    def test_a_site_that_moves_keeps_its_guards(self) -> None:
        b2 = self.machine("b2")
        self.type(self.b1, "serve", WEB, "8080", "--basic-auth", USER)
        self.type(self.b1, "set", ADMIN, "allow", OFFICE)
        self.type(b2, "serve", WEB, "8080")
        self.type(self.b1, "unserve", WEB)
        self.assert_stranger_gets(401, 403)
        self.assertEqual(self.lb.get(path="/admin", source=OFFICE).status, 401)
        self.assertEqual(self.lb.get(path="/admin", source=OFFICE, headers=PASSWORD).status, 200)
        self.type(b2, "unset", WEB, "basic-auth")
        self.assert_stranger_gets(200, 403)
        self.type(b2, "unset", ADMIN, "allow")
        self.assert_stranger_gets(200, 200)

    def test_a_login_may_have_a_query_and_must_refuse_a_stranger(self) -> None:
        self.addCleanup(Login(self.b1.address, 9091).close)
        self.type(self.b1, "serve", "login.scrimp.test", "9091", "--name", "sso")
        self.type(self.b1, "serve", "portal.scrimp.test", "8080", "--name", "portal")
        self.type(self.b1, "serve", WEB, "8080", "--forward-auth", "portal", status=FAILED)
        self.assertFalse(self.file_of(self.b1).exists())
        self.type(self.b1, "serve", WEB, "8080", "--forward-auth", f"sso{PATH}")
        self.type(self.b1, "set", WEB, "forward-auth", "portal/check", status=FAILED)
        self.assert_stranger_gets(302, 302)
        self.type(self.b1, "set", WEB, "forward-auth", "sso/verify?rd=https://login.scrimp.test/")
        self.assertIn("?rd=https://", self.file_of(self.b1).read_text())

    def test_a_damaged_state_opens_nothing_and_is_reported(self) -> None:
        b2 = self.machine("b2")
        self.type(self.b1, "serve", WEB, "8080", "--paths", "/")
        self.type(b2, "serve", WEB, "8080", "--paths", "/", "--allow", OFFICE)
        self.type(b2, "serve", ADMIN, "8080", "--basic-auth", USER, "--drop-guards")
        b2.stop()
        self.lb.wait_answer(503, path="/admin")
        state, = pathlib.Path(self.lb.config["state-dir"]).glob("*.members.json")
        kept = pathlib.Path(f"{state}.damaged")
        damages: list[Callable[[str], str]] = [
            lambda text: text.replace(f"{OFFICE}/32", "office"), lambda text: text[:len(text) // 2]]
        for number, damage in enumerate(damages):
            self.lb.stop()
            state.write_text(damaged := damage(state.read_text()))
            self.lb.start()
            self.wait_together()
            self.type(self.b1, "serve", f"new{number}.scrimp.test", "8080", "--drop-guards")
            self.assert_stranger_gets(403, 503)
            self.assertEqual(self.lb.get(source=OFFICE).status, 200)
            self.assertIn(f"remove {kept}", self.lb.must("status", status=DEGRADED))
            self.assertIn("state-file-damaged", self.lb.node.codes())
            self.assertEqual(kept.read_text(), damaged)
            kept.unlink()
            self.assertNotIn(f"remove {kept}", self.lb.verb("status").stdout)
