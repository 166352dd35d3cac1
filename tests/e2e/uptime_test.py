"""A balancer records outages, deployments, access changes and requests, and shows them later."""

import json
import pathlib
import shlex
import unittest

from harness import socket_client
from harness.browser import Browser
from harness.case import WEB
from harness.fleet import DEGRADED, FAILED, OFFICE, PATIENCE, VISITOR, WELL, Server
from harness.forward import Forward
from harness.pages import command_of
from harness.sample_history import HOURS, write_month
from harness.wait import wait_until
from planning_test import Planning


class UptimeCase(Planning):
    def setUp(self):
        super().setUp()
        self.lb = self.start_balancer(traffic_metrics=True)
        self.store = pathlib.Path(self.lb.config["state-dir"], "lb1.uptime")
        self.b1 = self.backend("b1", config=self.own_folder("b1"))
        self.wait_together()
        self.scrimplb(self.b1, "serve", WEB, "8080")
        wait_until(lambda: self.total().get("up_seconds"), PATIENCE, "the site is recorded")

    def history(self):
        return socket_client.ask(self.lb.node, "/v1/history").json

    def total(self):
        return next((each["total"] for each in self.history()["sites"]), {})

    def stored_text(self):
        return "".join(path.read_text(errors="replace") for path in self.store.glob("*[0-9]"))


class Requests(UptimeCase):
    def test_they_are_counted_once_across_a_restart(self):
        # HAProxy's counters are polled, and count from the first poll.
        wait_until(lambda: self.lb.get().status and self.total()["requests"], PATIENCE, "counts", 1)
        for status in (404, 404, 404, 500, 200):
            self.b1.server.status = status
            self.assertEqual(self.lb.get().status, status)
        wait_until(lambda: (self.total()["status_4xx"], self.total()["status_5xx"]) == (3, 1),
                   PATIENCE, "all are counted", 0.5)
        self.lb.node.stop()
        self.lb.start()
        self.lb.wait_says(["status", WEB], WELL, "3 4xx, 1 5xx", "unknown for", "none recorded")
        self.assertLessEqual(self.total()["requests"], len(self.b1.server.requests))
        self.assertGreater(self.total()["requests"], 5)
        self.assertNotIn(VISITOR, self.stored_text())


class Events(UptimeCase):
    def test_they_survive_a_crash(self):
        second = Server("second", self.b1.address, 8081)
        second.start()
        self.addCleanup(second.stop)
        self.assert_ends(self.command(self.b1, "deploy", WEB, "--", "true"), WELL)
        self.scrimplb(self.b1, "set", WEB, "port", "8081")
        self.scrimplb(self.b1, "set", f"{WEB}/admin", "deny", OFFICE)
        self.scrimplb(self.b1, "unset", f"{WEB}/admin", "deny")
        before = self.total()["up_seconds"]
        wait_until(lambda: self.total()["up_seconds"] > before + 3, PATIENCE, "it is up again", 0.2)
        self.lb.proxy.stop()
        self.lb.wait_says(["status", f"HTTPS://{WEB.upper()}/cart"], DEGRADED, "down since")
        wait_until(lambda: "proxy-not-running" in self.stored_text(), PATIENCE, "it is stored")
        self.lb.node.kill()
        self.lb.start_proxy()
        self.lb.start()
        self.lb.wait_says(["status", WEB, "--since", "7d"], WELL, "down for", "is not responding")
        self.assertRegex(self.lb.must("events", "--since", "2d"),
                         "(?s)succeeded on b1.*from port 8080 to port 8081.*/admin: deny was added"
                         ".*deny was removed.*was down for.*starts as")
        events = json.loads(self.lb.must("events", "--since=1d", "--format=json"))["events"]
        self.assertEqual(events[0]["kind"], "deployment")
        self.assertNotIn(OFFICE, self.stored_text())
        for command in (command_of("monitoring.md", "scrimplb status"),
                        command_of("monitoring.md", "scrimplb events")):
            words = shlex.split(command, comments=True)[1:]
            self.assertIn("down for", self.lb.must(*(
                word.replace("shop.example.com", WEB) for word in words)))
        self.assertIn("on a balancer", self.b1.verb("status", WEB).stdout)
        self.assertIn("knows no site", self.lb.must("status", "other.example", status=FAILED))
        self.assertIn("at most 30d", self.lb.verb("status", WEB, "--since", "90d").stderr)
        self.assertEqual(socket_client.ask(self.lb.node, "/v1/history?since=31d").status, 400)
        self.assertIn("only 30 days", self.lb.verb("events", "--since", "90d").stderr)
        for path in self.store.glob("*[0-9]"):
            path.unlink()
            path.mkdir()
        recent = self.lb.verb("events", "--since", "2d")
        self.assertRegex(recent.stdout, "The history of .* is incomplete: .* is a folder")
        self.assertIn("starts as", recent.stdout)


class Outage(UptimeCase):
    def wait_down_for(self, seconds):
        wait_until(lambda: self.total()["down_seconds"] >= seconds, PATIENCE + seconds,
                   "the outage is recorded", 1)

    def test_it_stays_one_outage_across_a_crash_and_a_restart(self):
        self.b1.server.stop()
        self.wait_down_for(25)
        self.lb.node.kill()
        self.lb.start()
        # A young outage is stored every ten seconds.
        wait_until(self.total, PATIENCE, "the history is read")
        self.assertGreaterEqual(self.total()["down_seconds"], 14)
        self.lb.node.stop()
        self.lb.start()
        self.wait_down_for(self.total().get("down_seconds", 25) + 3)
        down = self.total()["down_seconds"]
        self.b1.server.start()
        wait_until(lambda: "was down for" in self.lb.must("events", "--since", "2d"), PATIENCE,
                   "the outage ends", 1)
        self.assertEqual(self.lb.must("events", "--since", "2d").count("down for"), 1)
        self.assertGreaterEqual(self.total()["down_seconds"], down)


class UnmanagedProxy(UptimeCase):
    def test_its_sites_are_down_only_while_nothing_listens(self):
        self.lb.node.stop()
        self.lb.config["load-balancer-config"]["reload-command"] = []
        self.lb.start()
        self.lb.wait_says(["status"], WELL, "1 of 1 site up")
        self.lb.proxy.stop()
        self.lb.wait_says(["status"], DEGRADED, "0 of 1 site up")

    def test_a_store_that_cannot_be_written_loses_nothing_and_harms_nothing(self):
        self.store.write_text("not a folder")
        self.scrimplb(self.b1, "set", WEB, "deny", OFFICE)
        self.lb.node.wait_log("history is not stored", seconds=PATIENCE)
        self.lb.wait_status(WELL)
        self.store.unlink()
        write_month(self.store, [f"{WEB}:443"])
        for name in (*range(100), "5.new"):
            (self.store / str(name)).write_bytes(b"\0\xff")
        self.lb.node.stop()
        self.assertIn("deny was added", self.stored_text())
        self.assertEqual(len(list(self.store.iterdir())), HOURS)

    def test_the_dashboard_shows_a_month(self):
        write_month(self.store, [f"{WEB}:443"])
        with Browser() as browser, Forward(self.lb.node.admin_socket) as page:
            browser.resize(390, 800)
            browser.open(page.url)
            browser.wait_text("was down for 7 min", "#traffic", PATIENCE)
            self.assertEqual(len(browser.find_all(".uptime .bad")), 1)
            browser.click("Warnings")
            browser.wait_text("was down for 7 min", "#events")
            browser.click("Month")
            browser.wait_text("estimated from a sample", "#traffic", PATIENCE)
            self.assertIn("99.91 %", browser.text("#sites"))
            self.assertEqual([len(browser.find_all(f".chart .{each}"))
                              for each in ("outage", "deployment")], [3 * 3, 3 * 6])
            self.assertTrue(browser.find_all(".chart .unknown"))
            self.assertLessEqual(browser.run("return document.body.scrollWidth"), 390)
            self.assertEqual(browser.console(), [])


if __name__ == "__main__":
    unittest.main()
