"""Links that let a person in, as docs/links-and-bots.md describes them."""

import json
import pathlib
import re
import shlex
import shutil
import time
import unittest

from harness import login as service
from harness.case import WEB
from harness.echo import Echo
from harness.fleet import ENGINE, FAILED, OFFICE, PATIENCE, VISITOR, WELL, site
from harness.pages import command_of, commands_of
from harness.proxy import read
from harness.wait import wait_until
from shared_options_test import SharedCase, login, user

HEADER = "Scrimplb-Key"
USAGE = 2


def key_in(output):
    return re.search(rf"{HEADER}: (\w+)", output)[1]


class LinkCase(SharedCase):
    """The application on port 8081 responds with the request that it has received."""

    def serve(self, name="b1", *flags):
        host = self.backend(name, config=self.own_folder(name))
        host.echo = Echo(name, host.address, port=8081)
        self.addCleanup(host.echo.close)
        self.wait_together()
        self.scrimplb(host, "serve", WEB, "8081", *flags)
        return host

    def share(self, host, name, *flags, at=WEB):
        return key_in(self.scrimplb(host, "share", at, name, "--make-private", *flags))

    def status_with(self, key, path="/", lb=None):
        return (lb or self.lb).get(WEB, path, headers={HEADER: key}).status

    def received(self, path="/", **headers):
        response = self.lb.get(WEB, path, headers=headers)
        self.assertEqual(response.status, 200, response.body)
        return json.loads(response.body)["headers"]

    def type(self, host, command, status=WELL):
        words = re.sub(r"\w+\.example\.com", WEB, command)
        return self.scrimplb(host, *shlex.split(words)[1:], status=status)


class Links(LinkCase):
    def test_the_commands_of_the_manual(self):
        b1 = self.serve()
        first, second, listing, end = commands_of("links-and-bots.md", "Share a site with a link")
        gran, guests = key_in(self.type(b1, first)), key_in(self.type(b1, second))
        self.assertEqual([self.status_with(key, path) for key in (gran, guests)
                          for path in ("/", "/wedding/1")], [200, 200, 403, 200])
        self.assertRegex(self.type(b1, listing), rf"gran {WEB} never guests {WEB}/wedding 20")
        self.assertEqual(self.status_with(self.share(b1, "tom"), "/wedding"), 200)
        self.type(b1, end)
        self.assertEqual([self.status_with(gran, path) for path in ("/", "/wedding")], [403, 403])
        self.assertIn("no link named 'gran'", self.type(b1, end, FAILED))
        self.assertIn("stays closed", self.scrimplb(b1, "unshare", WEB, "tom"))
        self.assertEqual(self.lb.get().status, 403)
        self.type(b1, command_of("links-and-bots.md", "scrimplb unset"))
        self.assertEqual([self.lb.get(WEB, path).status for path in ("/", "/wedding")], [200, 403])

    def test_the_first_link_needs_consent(self):
        b1 = self.serve()
        self.assertIn("--make-private", self.scrimplb(b1, "share", WEB, "gran", status=FAILED))
        self.scrimplb(b1, "share", WEB, "gran", answer="n", status=FAILED)
        planned = self.scrimplb(b1, "share", WEB, "gran", "--dry-run")
        self.assertIn("everybody -> link (gran)", planned)
        self.assertNotIn(HEADER, planned)
        self.assertEqual(self.lb.get().status, 200)
        key = key_in(self.scrimplb(b1, "share", WEB, "gran", answer="y"))
        self.assertRegex(self.lb.must("explain", WEB), r"guards +- +share")
        self.assertIn("This site is private", self.lb.get(WEB, "/a.png").body)
        for answer in (None, "n"):  # Links cannot be typed again, so `serve` keeps them.
            self.scrimplb(b1, "serve", WEB, "8081", "--no-compression", answer=answer)
            self.assertEqual([self.lb.get().status, self.status_with(key)], [403, 200])
        replaced = key_in(self.scrimplb(b1, "share", WEB, "gran"))
        self.assertEqual([self.status_with(key), self.status_with(replaced)], [403, 200])
        self.scrimplb(b1, "serve", f"{WEB}/webhook", "8081", "--drop-guards")
        self.assertEqual([self.lb.get(WEB, path).status for path in ("/", "/webhook")], [403, 200])
        self.assertNotIn("cookie", self.received("/webhook", Cookie=f"scrimplb_share={replaced}."))

    def test_the_key_reaches_nobody_else(self):
        log = pathlib.Path(self.directory, "requests.log")
        self.lb = self.start_balancer("lb2", access_log=str(log))
        b1 = self.serve()
        key = self.share(b1, "admin")
        for query, rest in (("{}", ""), ("a=1&{}", "?a=1"), ("{}&b=2", "?b=2"), ("a&{}&b", "?a&b")):
            opened = self.lb.get(WEB, "/x?" + query.format(f"scrimplb_key={key}"))
            self.assertEqual(opened.headers["location"], f"https://{WEB}:443/x{rest}")
        cookie, flags = opened.headers["set-cookie"].split("; ", 1)
        self.assertEqual(flags, "Path=/; Max-Age=34560000; HttpOnly; SameSite=Lax; Secure")
        for sent, kept in (("{}", None), ("a=1; {}; b=2", "a=1; b=2"), ("{}; b=2", "b=2")):
            got = self.received(Cookie=sent.format(cookie), Authorization="Bearer own",
                                **{"X-Forwarded-Share": "root"})
            self.assertEqual([got.get(name) for name in
                              ("cookie", "x-forwarded-share", "authorization", "remote-user")],
                             [kept, "admin", "Bearer own", None])
        self.assertNotIn(key, str(self.received(**{HEADER: key})))
        self.lb.get(headers={"Referer": f"https://{WEB}/?scrimplb_key={key}", "User-Agent": "last"})
        wait_until(lambda: '"last"' in read(log), PATIENCE, "the log is written")
        self.assertIn('"link":"admin"', read(log))
        secret = key[8:].encode()
        self.assertEqual([path for path in pathlib.Path(self.directory).rglob("*")
                          if path.is_file() and secret in path.read_bytes()], [])
        stored = re.search(r"admin:(\w+)", self.files_of(b1)[f"{WEB}.json"].decode())[1]
        for wrong in (key[:8] + stored, key[:-1], "0" * 8 + key[8:], key[:8] + "0" * 32):
            self.assertEqual(self.status_with(wrong), 403)
            self.assertNotIn("set-cookie", self.lb.get(WEB, f"/?scrimplb_key={wrong}").headers)

    def test_one_cookie_holds_the_keys_of_several_paths(self):
        b1 = self.serve("b1", "--cache", "--cache-lifetime", "1h")
        cookie = ""
        for path in ("/a", "/b", "/a"):
            key = self.share(b1, "gran", at=WEB + path)
            opened = self.lb.get(WEB, f"{path}?scrimplb_key={key}", headers={"Cookie": cookie})
            cookie = opened.headers["set-cookie"].partition(";")[0]
        for path in ("/a", "/b", "/"):
            self.assertNotIn("cookie", self.received(path, Cookie=cookie))
        self.assertEqual([self.lb.get(WEB, path).status for path in ("/a", "/B", "/")],
                         [403, 403, 200])
        self.assertEqual(self.lb.get(headers={"Cookie": cookie}).headers["x-cache-status"], "HIT")

    def test_a_link_passes_some_guards_and_never_the_others(self):
        b1 = self.serve("b1", "--basic-auth", user("old"), "--allow", OFFICE)
        self.scrimplb(b1, "set", f"{WEB}/admin", "basic-auth", user("new"))
        printed = self.scrimplb(b1, "share", WEB, "gran")
        self.assertIn("passes allow, basic-auth", printed)
        self.assertIn(f"does not pass the guard of {WEB}/admin", printed)
        key = key_in(printed)
        self.assertEqual([self.status_with(key), self.status_with(key, "/admin")], [200, 403])
        self.assertEqual(self.lb.get(WEB, "/admin", OFFICE, headers={HEADER: key}).status, 401)
        self.assertEqual([self.lb.get(source=source, headers=headers).status
                          for source in (VISITOR, OFFICE) for headers in ({}, login("old"))],
                         [403, 403, 401, 200])
        self.scrimplb(b1, "set", WEB, "satisfy", "any")
        self.assertEqual([self.status_with(key), self.lb.get().status,
                          self.lb.get(source=OFFICE).status], [200, 401, 200])
        self.lb.must("ban", VISITOR)
        self.assertEqual(self.status_with(key), 403)
        self.lb.must("unban", VISITOR)
        self.scrimplb(b1, "set", WEB, "deny", VISITOR)
        self.assertEqual(self.status_with(key), 403)

    def test_another_guard_opens_what_needed_a_link_only_with_consent(self):
        b1 = self.serve()
        self.share(b1, "bob", at=f"{WEB}/surprise")
        password = ("basic-auth", user("old"))
        for words in (("set", WEB, *password), ("set", WEB, "allow", VISITOR),
                      ("set", f"{WEB}/surprise", *password),
                      ("set", f"{WEB}/surprise/deep", "allow", VISITOR),
                      ("serve", WEB, "8081", "--basic-auth", user("old"))):
            self.assertIn("do not need a link",
                          self.assert_changes_nothing(b1, *words, status=FAILED))
        self.scrimplb(b1, "set", WEB, "deny", OFFICE)
        self.assertEqual(self.lb.get(WEB, "/surprise", headers=login("old")).status, 403)
        self.scrimplb(b1, "set", WEB, *password, "--drop-guards")
        self.assertEqual(self.lb.get(WEB, "/surprise", headers=login("old")).status, 200)

    def test_a_name_is_accepted_as_people_write_it(self):
        b1 = self.serve()
        lost, found = self.share(b1, "Gran"), self.share(b1, "gran")
        self.assertEqual([self.status_with(lost), self.status_with(found)], [403, 200])
        for name in ("Aunt Mary", "José", "Mum & Dad", "O'Brien"):
            self.share(b1, name)
        for name in ("off", "remove", "祖母"):
            self.assert_changes_nothing(b1, "share", WEB, name, status=USAGE)
        self.assertIn("ambiguous", self.scrimplb(b1, "share", WEB, "x", "--for=6M", status=USAGE))
        self.assertIn(f"aunt-mary {WEB}", self.assert_changes_nothing(b1, "share", WEB, "list"))
        self.scrimplb(b1, "unshare", WEB, "GRAN,Aunt Mary")
        listed = json.loads(self.scrimplb(b1, "share", WEB, "--format", "json"))["links"]
        self.assertEqual([each["name"] for each in listed], ["jose", "mum-dad", "obrien"])

    def test_links_that_are_made_and_ended_on_machines_that_do_not_meet(self):
        b1, b2 = self.serve(), self.serve("b2")
        gran, former = self.share(b1, "gran"), self.share(b1, "former")
        wait_until(lambda: "former" in self.scrimplb(b2, "share", WEB), PATIENCE, "b2 has the link")
        b2.node.stop()
        self.scrimplb(b1, "unshare", WEB, "former")
        for host in (b1, self.lb):
            host.node.stop()
        second = self.start_balancer("lb2")
        b2.start()
        self.wait_together()
        for name in ("b1", "lb1"):
            b2.verb("force-leave", name)
        new, guests = self.share(b2, "new"), self.share(b2, "guests", at=f"{WEB}/wedding")
        self.assertEqual(self.status_with(former, "/wedding", second), 200)
        for host in (self.lb, b1):
            host.start()
        self.wait_together()
        for lb in (self.lb, second):
            lb.wait_answer(200, path="/wedding", headers={HEADER: guests})
            lb.wait_answer(403, headers={HEADER: former})
            self.assertEqual([self.status_with(key, path, lb) for key in (gran, new, former)
                              for path in ("/", "/wedding")], [200, 200, 200, 200, 403, 403])
            self.assertNotIn("option-conflict", lb.codes())

    def test_a_link_passes_forward_auth_without_an_identity(self):
        b1 = self.serve()
        sso = service.Login(b1.address, 9091)
        self.addCleanup(sso.close)
        self.scrimplb(b1, "serve", "login.scrimp.test", "9091", "--name", "sso")
        self.scrimplb(b1, "set", WEB, "forward-auth", f"sso{service.PATH}")
        key = key_in(self.scrimplb(b1, "share", WEB, "admin"))
        self.assertNotIn("remote-user", self.received(**{HEADER: key, "Remote-User": "admin"}))
        self.assertEqual(self.lb.get().status, 302)
        self.scrimplb(b1, "unshare", WEB, "admin")
        got = self.received(Cookie=f"scrimplb_share={key}.; session=ann", **{HEADER: key})
        self.assertEqual(got["remote-user"], "ann")
        self.assertNotIn(key, str(sso.asked))

    def test_links_hold_on_both_balancers_and_through_failures(self):
        second = self.start_balancer("lb2")
        b1, b2 = self.serve(), self.serve("b2")
        kept, ended = self.share(b1, "gran"), self.share(b2, "tom")
        backup = pathlib.Path(self.directory, "backup")
        shutil.copytree(second.config["state-dir"], backup,
                        ignore=shutil.ignore_patterns("*.sock*"))
        old_file = self.files_of(b2)[f"{WEB}.json"].decode()
        self.scrimplb(b1, "unshare", WEB, "tom")
        second.crash()
        b1.stop()
        shutil.rmtree(second.config["state-dir"])
        shutil.copytree(backup, second.config["state-dir"])
        self.write(f"apps-b2/{WEB}.json", old_file)
        second.start()
        self.wait_together()
        for lb in (self.lb, second):
            lb.wait_answer(200, headers={HEADER: kept})
            lb.wait_answer(403, headers={HEADER: ended})
            self.assertEqual(lb.get().status, 403)
        brief = self.share(b2, "guest", "--for", "8s")
        ends = time.monotonic() + 9
        self.lb.crash()
        self.assertEqual(self.status_with(brief), 200)
        time.sleep(ends - time.monotonic())
        self.assertEqual([self.status_with(brief), self.status_with(kept)], [403, 200])

    def test_a_container_keeps_its_links(self):
        b1 = self.backend("b1", config=self.own_folder("b1"))
        self.wait_together()
        run_container(self, b1, "first")
        key = self.share(b1, "gran")
        run_container(self, b1, "second")
        self.assertEqual([self.lb.get().status, self.status_with(key)], [403, 200])


def run_container(case, host, identity):
    """Writes what scrimplb-containers would write."""
    case.write(f"apps-{host.name}/containers.json", json.dumps({"containers": [
        {"id": identity, "name": "wiki-web-1", "service": "wiki/web",
         "applications": [site(WEB, WEB)]}]}))
    host.must("reload")


class OtherProxies(LinkCase):
    def test_they_refuse_links_bots_and_bans(self):
        b1 = self.serve()
        for words, reason in ((("share", WEB, "gran", "--make-private"), "cannot check links"),
                              (("set", WEB, "bots", "block"), "use nginx"),
                              (("ban", "203.0.113.7"), "bans need nginx")):
            refusal = self.scrimplb(b1, *words, status=FAILED)
            self.assertIn(reason, refusal)
            self.assertIn(ENGINE, refusal)
        self.assertEqual(self.lb.get().status, 200)
        self.edit(b1, {"share": []})
        self.lb.wait_answer(503)
        self.lb.network.run("ip", "route", "replace", "default", "via", OFFICE)
        self.edit(b1, {"share": None, "allow": ["lan"]})
        self.lb.wait_answer(200)
        self.assertEqual(self.lb.get(source=OFFICE).status, 403)
        self.lb.wait_says(["status"], WELL, "the address of your router")


if __name__ == "__main__":
    unittest.main()
