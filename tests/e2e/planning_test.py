"""`serve`, `set`, `unset` and `unserve` check their plan with the balancers, and open only what
they name. SCRIMP_ENGINE names the proxy."""

import os
import pathlib
import re
import subprocess
import unittest

from harness.application import Application
from harness.case import WEB
from harness.fleet import ENGINE, FAILED, OFFICE, PATIENCE, WELL, FleetCase, Host, site
from harness.node import SCRIMPLB
from harness.pages import command_of, section_of
from harness.process import run

OTHER = "other.scrimp.test"
USER = "ann:$2y$05$kYrD4OLxFT0kkh4jBkYEHO2fo3EhQYxzQ4Hvx0dLyR0SXtcPMpFgS"
USAGE = 2
UNCONFIRMED = 3


class Planning(FleetCase):
    """Each machine has an application on port 8080."""

    def start_balancer(self, name="lb1", **settings):
        return self.balancer(name, config=self.own_folder(name), **settings)

    def own_folder(self, name):
        folder = os.path.join(self.directory, f"apps-{name}")
        os.mkdir(folder)
        return {"backend-config": {"application-config-dir": folder}}

    def files_of(self, host):
        folder = pathlib.Path(self.directory, f"apps-{host.name}")
        return {path.name: path.read_bytes() for path in folder.iterdir()}

    def scrimplb(self, host: Host, *words, status=WELL, answer=None):
        """With an answer, the command runs at a terminal. Returns its output on one line."""
        stdin = subprocess.DEVNULL
        if answer is not None:
            keyboard, stdin = os.openpty()
            self.addCleanup(os.close, keyboard)
            self.addCleanup(os.close, stdin)
            os.write(keyboard, f"{answer}\n".encode())
        with host.network.enter():
            done = subprocess.run([SCRIMPLB, *words, "--config-file", host.node.config_path],
                                  stdin=stdin, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                                  text=True, timeout=2 * PATIENCE, check=False)
        self.assertEqual(done.returncode, status, f"{words}\n{done.stdout}")
        return " ".join(done.stdout.split())

    def assert_changes_nothing(self, host, *words, **options):
        before = self.files_of(host)
        output = self.scrimplb(host, *words, **options)
        self.assertEqual(self.files_of(host), before, output)
        return output


class OneBalancer(Planning):
    def setUp(self):
        super().setUp()
        self.lb = self.start_balancer()

    def add_application(self, address="0.0.0.0"):
        with self.lb.network.enter():
            application = Application("second", address, self.directory)
        self.addCleanup(application.stop)
        return application

    def test_a_mistyped_site_or_a_machine_is_not_reported_as_removed(self):
        self.scrimplb(self.lb, "serve", f"http://{WEB}", "8080")
        self.assertNotIn("Go program", self.lb.must("status"))
        output = self.scrimplb(self.lb, "rm", "wbe.scrimp.test")
        self.assertIn("nothing was removed", output)
        self.assertNotIn("is served", output)
        self.assertIn("is a machine", self.scrimplb(self.lb, "rm", "LB1", status=1))

    def test_a_flag_names_the_argument_that_it_needs(self):
        output = self.scrimplb(self.lb, "logs", "--lines", "20", status=USAGE)
        self.assertIn("--lines requires site", output)

    def test_dry_run_shows_the_difference_that_the_command_then_makes(self):
        for words, difference, status in (
                (("serve", WEB, "8080"), f"{WEB}: not served -> everybody", 200),
                (("set", f"{WEB}/admin", "basic-auth", USER),
                 f"{WEB}/admin: everybody -> basic auth", 401),
                (("unset", f"{WEB}/admin", "basic-auth"),
                 f"{WEB}/admin: basic auth -> everybody", 200),
                (("rm", WEB), f"{WEB}: everybody -> not served", 503)):
            planned = self.assert_changes_nothing(self.lb, *words, "--dry-run")
            self.assertIn(difference, planned)
            self.assertNotIn(USER.partition(":")[2], planned)
            self.assertIn(difference, self.scrimplb(self.lb, *words))
            if status != 503:
                self.assertEqual(self.lb.get(path="/admin").status, status)

    def test_the_manual_shows_the_real_output(self):
        self.scrimplb(self.lb, "serve", WEB, "8080")
        command = command_of("access-control.md",
                             "scrimplb set shop.example.com/admin basic-auth admin")
        shown = re.search("^access .*", section_of("access-control.md", "Basic auth"), re.M)[0]
        words = command.replace("shop.example.com", WEB).split()[1:] + ["--dry-run"]
        self.assertIn(" ".join(shown.replace("shop.example.com", WEB).split()),
                      self.assert_changes_nothing(self.lb, *words, answer="secret\nsecret"))

    def test_set_refuses_to_open_a_domain_that_it_does_not_name(self):
        self.scrimplb(self.lb, "serve", f"{WEB},{OTHER}", "8080", "--allow", OFFICE)
        for words in (("unset", WEB, "allow"), ("set", f"{WEB}/feed", "allow", "0.0.0.0/0")):
            for flags in ((), ("--dry-run",)):
                output = self.assert_changes_nothing(self.lb, *words, *flags, status=FAILED)
                self.assertRegex(output, f"removes protection that you did not specify: {OTHER}")
        self.assertEqual(self.lb.get(OTHER).status, 403)
        self.scrimplb(self.lb, "set", f"{WEB}/feed,{OTHER}/feed", "allow", "0.0.0.0/0")
        self.assertEqual(self.lb.get(OTHER, "/feed").status, 200)
        self.scrimplb(self.lb, "unset", WEB, "allow", "--drop-guards")
        self.assertEqual(self.lb.get(OTHER).status, 200)

    def test_set_refuses_an_unguarded_route_to_a_guarded_backend(self):
        self.scrimplb(self.lb, "serve", WEB, "8080", "--allow", OFFICE)
        self.scrimplb(self.lb, "serve", OTHER, str(self.add_application().port))
        self.assertIn(f"{OTHER} reaches the same application or files as {WEB}",
                      self.assert_changes_nothing(self.lb, "set", OTHER, "port", "8080",
                                                  status=FAILED))

    def test_serve_and_unserve_ask_at_a_terminal_and_fail_in_a_script(self):
        self.scrimplb(self.lb, "serve", "*.scrimp.test", "8080", "--allow", OFFICE)
        port = str(self.add_application().port)
        warning = f"{WEB} is no longer protected by allow"
        self.assertIn(warning, self.assert_changes_nothing(self.lb, "serve", WEB, port, answer="n",
                                                           status=FAILED))
        self.assertIn(warning, self.assert_changes_nothing(self.lb, "serve", WEB, port,
                                                           status=FAILED))
        self.assertEqual(self.lb.get().status, 403)
        self.scrimplb(self.lb, "serve", WEB, port, "--drop-guards")
        self.scrimplb(self.lb, "serve", f"{WEB}/admin", "8080", "--allow", OFFICE)
        for answer in ("", None):
            self.assert_changes_nothing(self.lb, "rm", f"{WEB}/admin", answer=answer, status=FAILED)
        self.assertEqual(self.lb.get(path="/admin").status, 403)
        self.scrimplb(self.lb, "rm", f"{WEB}/admin", answer="y")
        self.assertEqual(self.lb.get(path="/admin").backend, "second")

    def test_a_path_keeps_the_headers_and_bans_of_its_site(self):
        self.scrimplb(self.lb, "serve", WEB, "8080", "--response-headers", "X-Policy=1")
        self.scrimplb(self.lb, "set", f"{WEB}/account", "response-headers", "x-robots-tag=noindex")
        self.scrimplb(self.lb, "set", f"{WEB}/account", "deny", "198.51.100.7")
        self.scrimplb(self.lb, "set", WEB, "deny", OFFICE)
        self.scrimplb(self.lb, "set", WEB, "response-headers", "x-policy=2")
        headers = self.lb.get(path="/account").headers
        self.assertEqual((headers["x-policy"], headers["x-robots-tag"]), ("2", "noindex"))
        self.assertEqual(self.lb.get(path="/account", source=OFFICE).status, 403)

    def test_an_own_address_that_the_node_does_not_announce_is_used(self):
        with self.lb.network.enter():
            run("ip", "addr", "add", "172.17.0.1/32", "dev", "lo")
        port = self.add_application("172.17.0.1").port
        for domain, target in ((WEB, f"http://172.17.0.1:{port}/"), (OTHER, str(port))):
            self.scrimplb(self.lb, "serve", domain, target)
            self.assertEqual(self.lb.get(domain).backend, "second")

    def test_a_flag_that_contradicts_the_site_is_a_usage_error(self):
        self.assertIn("--paths contradicts",
                      self.assert_changes_nothing(self.lb, "serve", f"{WEB}/api", "8080", "--paths",
                                                  "/", status=USAGE))

    def test_nothing_is_written_if_the_balancer_would_reject_it(self):
        self.lb.configure(supported_listen_ports=["443"])
        words = ("serve", f"{WEB}:8443", "8080")
        for flags in ((), ("--dry-run",)):
            self.assertIn("lb1 would reject",
                          self.assert_changes_nothing(self.lb, *words, *flags, status=FAILED))
        self.assertIn('"listen-port"', self.assert_changes_nothing(self.lb, *words, "--print"))
        self.scrimplb(self.lb, *words, "--force", status=FAILED)
        self.assertIn(f"{WEB}-8443.json", self.files_of(self.lb))

    def test_unserve_on_the_balancer_names_the_machine_that_serves_the_site(self):
        self.serving(self.lb, 1, site())
        output = self.scrimplb(self.lb, "rm", WEB, status=FAILED)
        self.assertIn("is served by b1", output)
        self.assertEqual(self.lb.get().status, 200)
        fix = re.search("`scrimplb (maintenance .*)`", output)[1].replace("MACHINE", "b1")
        self.scrimplb(self.lb, *fix.split())
        self.assertEqual(self.lb.get().status, 503)
        self.assertIn("does not serve", self.scrimplb(self.lb, "rm", OTHER))

    def test_one_name_of_a_wildcard_is_closed_by_the_printed_command(self):
        self.scrimplb(self.lb, "serve", "*.scrimp.test", "8080")
        output = self.assert_changes_nothing(self.lb, "rm", WEB, status=FAILED)
        self.scrimplb(self.lb, *re.search("scrimplb (serve .*)", output)[1].split())
        self.assertEqual([self.lb.get(each).status for each in (WEB, OTHER)], [403, 200])

    def test_release_of_one_port_keeps_the_guard_of_another(self):
        guarded = {"allow": [f"{OFFICE}/32"]}
        b1 = self.backend("b1", site(**guarded), site("high", listen_port=8443, **guarded))
        self.lb.wait_answer(403)
        self.lb.wait_status(WELL, "2 of 2 sites up")
        b1.stop()
        self.lb.wait_answer(503)
        self.scrimplb(self.lb, "release", f"{WEB}:8443")
        self.backend("b2", site())
        self.lb.wait_answer(200, source=OFFICE)
        self.assertEqual(self.lb.get().status, 403)

    @unittest.skipUnless(ENGINE == "nginx", f"{ENGINE} lacks udp")
    def test_tcp_and_udp_share_a_port_and_are_named_by_their_scheme(self):
        self.scrimplb(self.lb, "serve", f"tcp://{WEB}:7777", "8080")
        self.scrimplb(self.lb, "serve", f"{WEB}:7777", "8080/udp")
        self.assertEqual(len([name for name in self.files_of(self.lb) if name[0] != "."]), 2)
        self.assertIn(f"udp://{WEB}:7777: everybody -> not served",
                      self.scrimplb(self.lb, "rm", f"udp://{WEB}:7777"))
        self.lb.wait_status(WELL, "1 of 1 site up")


class TwoBalancers(Planning):
    def test_a_command_says_where_they_differ_and_which_one_it_could_not_ask(self):
        self.start_balancer()
        second = self.start_balancer("lb2", applications={WEB: {"allow": [f"{OFFICE}/32"]}})
        b1 = self.backend("b1", config=self.own_folder("b1"))
        self.wait_together()
        output = self.scrimplb(b1, "serve", WEB, "8080")
        self.assertIn(f"{WEB}: not served -> everybody, on lb1", output)
        self.assertIn(f"{WEB}: not served -> IP allow list ({OFFICE}/32), on lb2", output)
        self.assertNotIn("unchecked", output)
        second.node.kill()
        words = ("set", WEB, "basic-auth", USER, "--dry-run", "--timeout=2s")
        self.assertIn("unchecked lb2 has not checked this change",
                      self.scrimplb(b1, *words, status=FAILED))
        b1.stop()
        output = self.assert_changes_nothing(b1, *words, status=FAILED)
        self.assertIn("only this machine's files were compared", output)
        self.assertIn(f"{WEB}: everybody -> basic auth", output)

    @unittest.skipIf(ENGINE == "haproxy", "haproxy lacks folders")
    def test_a_folder_with_a_closed_index_file_is_opened_by_the_printed_command(self):
        first, second = self.start_balancer(), self.start_balancer("lb2")
        folder = os.path.dirname(self.write("public/index.html", "public"))
        self.wait_together()
        self.scrimplb(first, "serve", WEB, folder, status=UNCONFIRMED)
        self.scrimplb(second, "serve", WEB, folder, "--path-options",
                      f'[{{"path": "/index.html", "allow": "{OFFICE}"}}]')
        self.scrimplb(second, "unserve", WEB, "--drop-guards")
        output = self.scrimplb(second, "serve", WEB, folder, "--timeout", "5s", status=FAILED)
        fix = re.search(r"`scrimplb (release \S+)` on (lb\d)", output)
        self.assertIsNotNone(fix, output)
        (first if fix[2] == "lb1" else second).must(*fix[1].split())
        self.scrimplb(second, "serve", WEB, folder)


if __name__ == "__main__":
    unittest.main()
