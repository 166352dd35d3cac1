"""What a real balancer and a real backend tell Prometheus: it finds no fault in it, each metric is
documented, and alerts and dashboard ask for nothing else."""

import json
import os
import re
import subprocess
import unittest

from harness.cluster import Cluster
from harness.process import ROOT
from harness.prometheus import FOLDER, Prometheus
from harness.socket_client import ask
from harness.wait import wait_until

NAME = re.compile(r"\b(?:scrimplb|process)_[a-z_]+\b")


def read(*path):
    with open(os.path.join(*path), encoding="utf-8") as file:
        return file.read()


def promtool(*words, **options):
    return subprocess.run(["promtool", *words], cwd=FOLDER, capture_output=True, text=True,
                          check=False, **options)


def queries(dashboard):
    """(title of the panel, expression)."""
    return [(panel["title"], target["expr"])
            for panel in dashboard["panels"] for target in panel.get("targets", [])]


def asked_now(expression):
    """As Grafana fills it in, for a Prometheus that looks every second."""
    return expression.replace("$instance", ".*").replace("$__rate_interval", "5s")


class Monitoring(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster())
        cls.cluster.start_balancer()
        backend = cls.cluster.add_backend("b1").start()
        # The certificate lacks this domain, which gives `scrimplb_problems` a sample.
        other = cls.cluster.add_backend("b2", "shop", ["shop.example.org"]).start()
        cls.cluster.wait_routed(backend, other)
        cls.nodes = [cls.cluster.balancer, backend.node]
        wait_until(lambda: "scrimplb_rollout_revisions_behind 0" in cls.metrics(cls.nodes[0]), 20,
                   "the backend is served")
        note = 'scrimplb_problems{code="certificate-untrusted",severity="note"} 1'
        wait_until(lambda: note in cls.metrics(cls.nodes[0]), 20, "the note is counted")

    @staticmethod
    def metrics(node):
        answer = ask(node, "/metrics")
        assert answer.status == 200, answer.body
        return answer.text

    def told(self):
        """The names of all families that have a sample, with their kinds."""
        kinds, sampled = {}, set()
        for node in self.nodes:
            text = self.metrics(node)
            kinds.update(re.findall(r"^# TYPE (\w+) (\w+)$", text, re.M))
            sampled.update(re.findall(r"^(\w+)[ {]", text, re.M))
        samples = {f"{name}{part}" for name, kind in kinds.items()
                   for part in (("_sum", "_count") if kind == "summary" else ("",))}
        self.assertEqual(samples, sampled)
        return kinds

    def test_promtool_finds_no_fault(self):
        for node in self.nodes:
            done = promtool("check", "metrics", input=self.metrics(node))
            self.assertEqual((done.returncode, done.stdout + done.stderr), (0, ""))
        for words in (("check", "rules", "alerts.yml"), ("test", "rules", "alerts_test.yml"),
                      ("check", "config", "--syntax-only", "prometheus.yml")):
            done = promtool(*words)
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_every_metric_is_documented_and_no_other(self):
        rows = re.findall(r"^\| (`.*?`) \| (counter|gauge|summary) \|",
                          read(FOLDER, "README.md"), re.M)
        documented = {name: kind for names, kind in rows for name in re.findall(r"`(\w+)`", names)}
        self.assertEqual(documented, self.told())

    def test_alerts_and_dashboard_ask_for_what_there_is(self):
        told = set(self.told())
        for name in ("alerts.yml", "alerts_test.yml", "grafana.json"):
            wanted = set(NAME.findall(read(FOLDER, name)))
            self.assertGreater(len(wanted), 15)
            self.assertEqual(wanted - told, set(), name)

    def test_every_panel_shows_something_and_no_alert_is_raised(self):
        dashboard = json.loads(read(FOLDER, "grafana.json"))
        with Prometheus(self.cluster.directory, self.nodes) as prometheus:
            for title, expression in queries(dashboard):
                with self.subTest(title):
                    self.assertTrue(prometheus.query(asked_now(expression)), expression)
            rules = wait_until(
                lambda: all(rule["health"] != "unknown" for rule in prometheus.rules())
                and prometheus.rules(), 10, "every rule is evaluated")
            for rule in rules:
                self.assertEqual((rule["health"], rule["state"]), ("ok", "inactive"), rule)


if __name__ == "__main__":
    unittest.main()
