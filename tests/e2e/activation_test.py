"""A daemon without any rights, and the helper that has them: applications are served, and whatever
is asked of the helper by whomever, nothing reaches the proxy but what the generator writes."""

import contextlib
import json
import os
import pathlib
import pwd
import re
import socket
import threading
import time
import unittest

from harness.activator import Activator
from harness.caddy import Caddy
from harness.case import ClusterCase
from harness.cluster import Cluster
from harness.haproxy import Haproxy
from harness.http2 import Visits
from harness.node import scrimplb
from harness.packaged import DAEMON, add_helper, start_daemon
from harness.shared_program import open_to_all
from harness.socket_client import ask
from harness.wait import wait_until

USER = DAEMON
STRANGER = "daemon"

HOSTILE_HEADS = [
    b"", b"\n", b"check", b"scrimplb 1 check", b"scrimplb 1 check x\n", b"scrimplb 1 check -5\n",
    b"scrimplb 2 check 0\n", b"scrimplb 1 reload 0\n", b"scrimplb 1 check 99999999999999999999\n",
    b"scrimplb 1 check 16777217\n", b"scrimplb 1 activate 10\nshort", b"scrimplb 1 status 5\n12345",
    b"GET / HTTP/1.1\r\nHost: x\r\n\r\n", b"\x00" * 4096, b"a" * 100000,
    b"scrimplb 1 check 0 ; reboot\n", b"scrimplb 1 activate 7\n../../x\n"]


@unittest.skipUnless(os.geteuid() == 0, "takes another user's rights, and the helper has root's")
class HelperCase(ClusterCase):
    def setUp(self):
        super().setUp()
        self.account = pwd.getpwnam(USER)
        self.balancer = self.cluster.balancer
        self.activator = add_helper(self.cluster).start()
        self.addCleanup(self.activator.stop)

    def start_unprivileged(self):
        process = start_daemon(self.cluster)
        self.addCleanup(process.stop)
        return process

    def target(self):
        return pathlib.Path(self.cluster.nginx.target).read_bytes()

    def breaks_the_certificate(self):
        self.start_unprivileged()
        one = self.cluster.add_backend("one").start()
        self.cluster.wait_routed(one)
        wait_until(lambda: self.cluster.is_answered_by("web.scrimp.test", {"one"}), 10,
                   "the application is served")
        chain = pathlib.Path(self.cluster.nginx.chain)
        good = chain.read_text(encoding="ascii")
        chain.write_text("nonsense", encoding="ascii")
        two = self.cluster.add_backend("two").start()
        self.cluster.wait_routed(one, two)
        wait_until(lambda: self.cluster.is_answered_by("web.scrimp.test", {"two"}), 10,
                   "the change is served")
        self.balancer.wait_log("tls-chain-location", "the previous one stays in use")
        self.assertIn(".scrimplb-certificates", self.target().decode())
        chain.write_text(good, encoding="ascii")
        three = self.cluster.add_backend("three").start()
        self.cluster.wait_routed(one, two, three)
        self.assertNotIn(".scrimplb-certificates", self.target().decode())
        self.assertFalse(self.cluster.nginx.failed_reloads())

    def serves_with_the_table_in_a_note(self):
        """Returns the daemon's process."""
        own_copy = pathlib.Path(self.balancer.config["state-dir"], "proxy.conf")
        process = self.start_unprivileged()
        one = self.cluster.add_backend("one").start()
        self.cluster.wait_routed(one)
        self.wait_answered("one")
        good = own_copy.read_bytes()
        self.assertTrue(good.startswith(self.target() + b"\n#:: input\n"))
        self.assertEqual(self.run_verb("config", "render", "--secrets").encode(), self.target())
        chain = self.cluster.nginx.chain.encode()
        for name, text in {"another key": good.replace(chain, b"/etc/shadow"),
                           "another server": good.replace(one.upstream.encode(), b"10.9.9.9:1", 1),
                           "no note": self.target().replace(one.upstream.encode(), b"10.9.9.9:1"),
                           "half of the note": good[:-200], "nothing": b""}.items():
            for verb in ("check", "activate", "patch"):
                fate, said = self.activator.ask(verb, text, user=USER)
                self.assertEqual(fate, "refused", f"{name}: {said}")
        first = self.activator.ask("status", user=USER)[1].split()[3]
        two = self.cluster.add_backend("two").start()
        self.cluster.wait_routed(one, two)
        self.wait_answered("two")
        self.run_verb("config", "rollback", first)
        self.assertEqual(self.cluster.nginx.servers(), [one.upstream])
        self.run_verb("config", "unpin")
        self.cluster.wait_routed(one, two)
        self.wait_answered("two")
        return process

    def run_verb(self, *words):
        done = scrimplb(*words, "--config-file", self.balancer.config_path)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def wait_answered(self, name):
        wait_until(lambda: self.cluster.is_answered_by("web.scrimp.test", {name}), 20,
                   f"{name} answers")


class BehindHaproxy(HelperCase):
    def make_cluster(self):
        return Cluster(engine=Haproxy)

    def test_servers_change_without_a_reload_and_requests_are_counted(self):
        self.serves_with_the_table_in_a_note()
        self.cluster.wait_quiet()
        reloads = self.cluster.nginx.reloads()
        self.cluster.add_backend("three").start()
        self.wait_answered("three")
        self.assertEqual(self.cluster.nginx.reloads(), reloads, self.balancer.log())
        counted = re.compile(r'^scrimplb_application_requests_total{application="web"} [1-9]', re.M)
        wait_until(lambda: self.cluster.get("web.scrimp.test") and counted.search(self.metrics()), 30,
                   "requests are counted", every=0.5)

    def metrics(self):
        return ask(self.balancer, "/metrics").text

    def test_a_certificate_that_breaks_stops_no_change(self):
        self.breaks_the_certificate()


class BehindCaddy(HelperCase):
    def make_cluster(self):
        return Cluster(engine=Caddy)

    def test_a_daemon_that_has_lost_its_copy_goes_on_with_the_installed_text(self):
        self.serves_with_the_table_in_a_note().kill()
        for copy in pathlib.Path(self.balancer.config["state-dir"]).glob("*proxy.conf*"):
            copy.unlink()
        self.start_unprivileged()
        self.balancer.wait_log("keeping the configuration in")
        self.cluster.add_backend("three").start()
        self.wait_answered("three")


class WithoutRoot(HelperCase):
    def test_a_certificate_that_breaks_stops_no_change(self):
        self.breaks_the_certificate()

    def test_a_short_keepalive_time_stays_in_force_after_the_operator_removes_it(self):
        nginx = self.cluster.nginx
        main = pathlib.Path(nginx.main)
        original = main.read_text(encoding="utf-8")
        main.write_text(original.replace("http {", "http { keepalive_time 1s;"), encoding="utf-8")
        self.start_unprivileged()
        self.cluster.wait_routed(self.cluster.add_backend("one").start())
        self.wait_answered("one")
        self.assertIn(b"    keepalive_time 1000ms;\n", self.target())

        main.write_text(original, encoding="utf-8")
        nginx.reload()
        self.cluster.wait_quiet()
        tcp = socket.create_connection(("127.0.0.1", nginx.https_port), 20)
        kept = self.enterContext(contextlib.closing(Visits(nginx.chain, "web.scrimp.test", tcp)))
        wait_until(lambda: kept.get("/") and kept.has_ended, 20, "the connection ends", every=0.2)

        self.cluster.add_backend("two").start()
        self.wait_answered("two")
        self.assertIn(b"    keepalive_time 10s;\n", self.target())

    def test_a_generation_that_was_stored_without_a_note_can_be_rolled_back_to(self):
        socket_path = self.balancer.config["load-balancer-config"].pop("activation-socket")
        self.balancer.capabilities.append("CAP_DAC_OVERRIDE")  # Its state belongs to USER.
        self.cluster.start_balancer()
        one = self.cluster.add_backend("one").start()
        self.cluster.wait_routed(one)
        self.cluster.wait_quiet()
        stored = self.target()
        two = self.cluster.add_backend("two").start()
        self.cluster.wait_routed(one, two)
        self.balancer.stop()
        self.balancer.config["load-balancer-config"]["activation-socket"] = socket_path
        self.balancer.write_config()
        self.activator.stop()  # It would end at the change of the configuration.
        os.unlink(socket_path)
        self.activator = Activator(self.cluster.directory, self.balancer.config_path, USER).start()
        self.addCleanup(self.activator.stop)
        self.balancer.start()
        self.cluster.wait_routed(one, two, self.cluster.add_backend("three").start())
        self.assertEqual(self.activator.ask("check", stored, user=USER)[0], "refused")
        self.run_verb("config", "rollback", re.search(r"# Generation (\w+)", stored.decode())[1])
        self.assertEqual(self.target(), stored)

    def test_only_a_text_that_follows_from_its_note_is_installed(self):
        self.serves_with_the_table_in_a_note()

    def test_installs_single_page_applications_with_a_guarded_page(self):
        folder, apps = (pathlib.Path(self.cluster.directory, name) for name in ("www", "apps"))
        for each in (folder, apps):
            each.mkdir()
        (folder / "index.html").write_text("shell", encoding="ascii")
        common = {"folder": str(folder), "spa": True,
                  "response-headers": {"cache-control": "max-age=60"}}
        # The first two share a server block.
        sites = {"a": {}, "b": {}, "c": {"path-options": [{"path": "/x.html", "allow": "::1"}]}}
        for name, own in sites.items():
            site = {"name": name, "domains": [f"{name}.scrimp.test"],
                    "listen-port": self.cluster.nginx.https_port, **common, **own}
            (apps / f"{name}.json").write_text(json.dumps(site), encoding="ascii")
        self.balancer.config["backend-config"] = {"application-config-dir": str(apps)}
        self.balancer.write_config()
        self.start_unprivileged()
        for name in sites:
            wait_until(lambda: self.cluster.get(f"{name}.scrimp.test", "/deep").body == "shell", 10,
                       f"{name} is served")
        self.assertEqual(self.cluster.get("c.scrimp.test", "/x").status, 403)

    def test_serves_and_goes_on_after_a_kill(self):
        process = self.start_unprivileged()
        one = self.cluster.add_backend("one").start()
        self.cluster.wait_routed(one)
        wait_until(lambda: self.cluster.is_answered_by("web.scrimp.test", {"one"}), 10,
                   "the application is served")
        with open(f"/proc/{process.pid}/status", encoding="ascii") as status:
            self.assertIn(f"Uid:\t{self.account.pw_uid}\t{self.account.pw_uid}", status.read())
        self.assertEqual(os.stat(self.cluster.nginx.target).st_uid, 0)
        fate, said = self.activator.ask("status", user=USER)
        self.assertEqual(fate, "done", said)
        self.assertRegex(said, r"generation [0-9a-f]{16}\nold-workers \d+ \d+\n")
        self.counts_old_workers()
        process.kill()
        reloads = self.cluster.nginx.reloads()
        self.start_unprivileged()
        two = self.cluster.add_backend("two").start()
        self.cluster.wait_routed(one, two)
        self.assertLessEqual(self.cluster.nginx.reloads() - reloads, 2)
        self.assertFalse(self.cluster.nginx.failed_reloads())
        self.refuses_whatever_is_not_the_generators()
        # Somebody tidies up, and half a minute later the proxy is asked whether all is well.
        os.remove(self.cluster.nginx.target)
        self.cluster.nginx.reload()
        wait_until(self.is_refused, 10, "nobody listens any more")
        wait_until(lambda: self.cluster.is_answered_by("web.scrimp.test", {"one", "two"}), 60,
                   "the configuration is back")

    def is_refused(self):
        with socket.socket() as client:
            return client.connect_ex(("127.0.0.1", self.cluster.nginx.https_port)) != 0

    def counts_old_workers(self):
        """Each reload leaves the worker behind that has a request under way, and none other."""
        def old():
            words = self.activator.ask("status", user=USER)[1].split()
            return tuple(int(word) for word in words[words.index("old-workers") + 1:][:2])
        # Those of the generation before have gone: until then they take connections too.
        time.sleep(0.3)  # They count as old only 0.1 s after the reload.
        wait_until(lambda: old() == (0, 0), 10, "the workers of the first generation have ended")
        held = []
        for generation in (1, 2):
            held.append(self.cluster.held_request("web.scrimp.test"))
            time.sleep(0.3)  # Until the worker that took the connection has read from it.
            self.cluster.nginx.reload()
            wait_until(lambda: old() == (generation, generation), 5,
                       f"{generation} generations of old workers")
        for request in held:
            self.assertEqual(request.response().status, 200)
        wait_until(lambda: old() == (0, 0), 10, "they have ended")

    def refuses_whatever_is_not_the_generators(self):
        good = self.target()
        for head in HOSTILE_HEADS:
            answer = self.activator.ask_raw(head, user=None)
            self.assertIn(b"scrimplb 1 refused", answer, head)
        note = pathlib.Path(self.balancer.config["state-dir"], "proxy.conf").read_bytes()[len(good):]
        generation = good.index(b"location = /.well-known")
        for name, text in {
                "an include": good + b"include /etc/shadow;\n",
                "a module": b"load_module /tmp/evil.so;\n" + good,
                "a file server": good.replace(b"gzip on;", b"root /; gzip on;", 1),
                "another key": good.replace(self.cluster.nginx.key.encode(), b"/etc/shadow", 1),
                "a log": good.replace(b"access_log off;", b"access_log /etc/cron.d/x;"),
                "half of it": good[:generation],
                "nothing": b"",
                "noise": os.urandom(65536),
                "a comment": good + b"# " + b"x" * 70000 + b"\n",
                "a lua block": good + b"init_by_lua_block { os.execute('id') }\n"}.items():
            for verb in ("check", "activate"):
                fate, said = self.activator.ask(verb, text + note, user=None)
                self.assertEqual(fate, "refused", f"{name}: {said}")
        fate, said = self.activator.ask("activate", good, user=STRANGER)
        self.assertEqual((fate, "may not use" in said), ("refused", True), said)
        self.assertEqual(self.target(), good)
        self.assertTrue(self.activator.alive)
        fate, said = self.activator.ask("check", good, user=USER)
        self.assertEqual(fate, "done", said)

    def test_runs_for_nobody_whose_configuration_others_may_write(self):
        self.activator.stop()
        os.chmod(self.balancer.config_path, 0o666)
        os.unlink(self.activator.path)
        lax = Activator(self.cluster.directory, self.balancer.config_path, USER).start()
        self.addCleanup(lax.stop)
        fate, said = lax.ask("status", user=USER)
        self.assertEqual(fate, "failed")
        self.assertIn("is writable by users other than root", said)
        wait_until(lambda: not lax.alive, 10, "it ends")
        self.assertIn("is writable by users other than root", lax.log())

    def test_writes_into_no_folder_that_others_may_write_to(self):
        folder = os.path.dirname(self.cluster.nginx.target)
        os.chmod(folder, 0o777)
        self.addCleanup(os.chmod, folder, 0o755)
        self.activator.stop()
        os.unlink(self.activator.path)
        lax = Activator(self.cluster.directory, self.balancer.config_path, USER).start()
        self.addCleanup(lax.stop)
        fate, said = lax.ask("status", user=USER)
        self.assertEqual(fate, "failed")
        self.assertIn(f"chmod go-w {folder}", said)

    def test_leaves_who_asks_after_a_change_to_its_successor(self):
        self.assertEqual(self.activator.ask("status", user=USER)[0], "done")
        os.utime(self.balancer.config_path)
        asked = threading.Thread(target=self.ask_patiently, daemon=True)
        asked.start()
        wait_until(lambda: not self.activator.alive, 10, "it ends")
        self.activator.start()  # As systemd would.
        asked.join(timeout=15)
        self.assertEqual(self.said, b"done")

    def ask_patiently(self):
        answer = self.activator.ask_raw(b"scrimplb 1 status 0\n")
        self.said = answer.split()[2]

    def test_says_how_to_reach_a_helper_that_is_not_there(self):
        asked = scrimplb("activation", "--socket", "/nowhere/activate.sock", "status")
        self.assertEqual(asked.returncode, 1)
        self.assertIn("scrimplb-activate.socket is started", asked.stderr)


if __name__ == "__main__":
    unittest.main()
