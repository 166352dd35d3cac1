"""Commands accept what the product prints, do what was typed, and report what has happened."""

import json
import pathlib
import time
import unittest

from harness.case import WEB
from harness.fleet import FAILED, OFFICE, PATIENCE, VISITOR
from harness.wait import wait_until
from links_test import USAGE, LinkCase


class TypedValues(LinkCase):
    def test_bans_take_lists_and_networks(self):
        b1 = self.serve()
        b1.must("ban", f"{OFFICE},203.0.113.7", "--for", "6 months")
        bans = json.loads(b1.must("ban", "--format", "json"))["bans"]
        self.assertEqual([each["network"] for each in bans], [f"{OFFICE}/32", "203.0.113.7/32"])
        self.assertGreater(bans[0]["expires"], time.time() + 179 * 86400)
        self.assertEqual(self.lb.get(source=OFFICE).status, 403)
        self.assertIn(f"{OFFICE} is not banned any more", b1.must("unban", "10.0.0.0/24"))
        self.assertEqual(self.lb.get(source=OFFICE).status, 200)
        self.assertIn("203.0.113.7", b1.must("ban"))
        for words in (("ban", OFFICE, "--for", "6M"), ("set", WEB, "cache-lifetime", "6M"),
                      ("drain", "--wait", "--timeout", "6M"), ("events", "--since", "6M")):
            self.assertIn("ambiguous", self.scrimplb(b1, *words, status=USAGE))

    def test_logs_take_what_they_print(self):
        self.serve("b1", "--deny", OFFICE)
        self.lb.get(path="/rejected", source=OFFICE)
        self.lb.get(path="/served")
        wait_until(lambda: "/served" in self.lb.must("logs", WEB), PATIENCE, "the log is written")
        line, = self.lb.must("logs", OFFICE).splitlines()
        self.assertIn("/rejected", line)
        stamp = line.split()[0]
        for flags in (("--status", "403,200"), ("--status", "403", "--status", "2xx"),
                      ("--visitor", f"{OFFICE},{VISITOR}"), ("--since", stamp),
                      ("--since", time.strftime("%Y-%m-%d", time.localtime(time.time() - 3600))),
                      ("--since", str(time.time() - 3600))):
            self.assertRegex(self.lb.must("logs", WEB, *flags), r"(?s)/rejected.*/served", flags)
        self.assertNotIn("/served", self.lb.must("logs", WEB, "--status", "403,404"))
        self.assertIn("no numbers", self.lb.must("logs", WEB, "--since", "10", status=USAGE))
        self.assertIn(WEB, self.lb.must("status", WEB, "--since", stamp))
        self.assertIn("b1", self.lb.must("events", "--since", "2026-01-01T00:00:00Z"))

    def test_a_target_is_named_as_serve_and_routes_name_it(self):
        b1 = self.serve()
        self.assertIn(f"{b1.address}:8081", self.lb.must("routes"))
        for target in ("localhost:8081", "http://127.0.0.1:8081", f"{b1.address}:8081", ":8081"):
            b1.must("undrain", WEB, "--target", target)
        self.assertIn("must be one of the targets",
                      b1.must("undrain", WEB, "--target", "192.0.2.9:8081", status=FAILED))

    def test_the_flag_for_tls_equals_the_scheme(self):
        files = [json.loads("{" + self.scrimplb(self.lb, "serve", *words, "--print")
                            .partition("{")[2])
                 for words in ((f"tls://{WEB}:8883", "1883"), (f"{WEB}:8883", "1883", "--tls"))]
        for file in files:
            self.assertEqual([file["protocol"], file["listen-port"]], ["tcp", 8883])
            self.assertIn(file["tls"], (True, "true"))
        self.scrimplb(self.lb, "serve", WEB, "8080", "--tls", status=USAGE)


class Reports(LinkCase):
    def test_commands_wait_for_a_reload_that_takes_longer_than_ten_seconds(self):
        busy = pathlib.Path(self.directory, "busy")
        self.lb.stop()
        self.lb.settings |= {"reload-command": [
            "sh", "-c", f'rm {busy} 2>/dev/null && sleep 12; exec "$@"', "sh",
            *self.lb.settings["reload-command"]]}
        self.lb.start()
        b1 = self.serve("b1", "--cache")
        busy.touch()
        commands = [self.command(b1, "purge", WEB), self.command(b1, "ban", OFFICE)]
        self.assert_ends(commands[0], 0, "is empty")
        self.assert_ends(commands[1], 0, "is banned")
        self.assertFalse(busy.exists())

    def test_a_change_that_is_undone_is_not_reported_as_kept(self):
        b1 = self.serve()
        self.lb.proxy.stop()
        output = self.assert_changes_nothing(b1, "set", WEB, "body-limit", "5m", "--timeout=5s",
                                             status=FAILED)
        self.assertIn("restored", output)
        self.assertNotIn("is kept", output)


if __name__ == "__main__":
    unittest.main()
