"""examples/two-machines to the letter: two machines with a network, on each a Debian of its
own; the packages, the two files and the three commands of the page; then a request. And the same by
hand, without packages, with nginx as docs/nginx.md has it.

systemd, ssh and scp are played by harness/installed.py."""

import json
import os
import pathlib
import re
import shutil
import unittest

from harness.node import SCRIMPLB
from harness.pages import command_of, commands_of, files_of, section_of
from harness.process import ROOT
from harness.site_case import BACKEND, BALANCER, CONFIGURATION, DOMAIN, SiteCase

DOCUMENT = section_of("two-machines/", "Two files")
*COMMANDS, ASK = commands_of("two-machines/", "Three commands")
BLOG = "blog.example.com"
COMMANDS_MAX, FILE_LINES_MAX = 3, 10


class Document(unittest.TestCase):
    def test_asks_for_no_more_than_is_promised(self):
        self.assertEqual(len(files_of(DOCUMENT)), 2)
        for text in files_of(DOCUMENT):
            self.assertLessEqual(len(text.splitlines()), FILE_LINES_MAX)
        self.assertLessEqual(len(COMMANDS), COMMANDS_MAX)

    def test_shows_the_example(self):
        for name, text in zip(("balancer", "backend"), files_of(DOCUMENT)):
            example = pathlib.Path(ROOT, "examples", "two-machines", f"{name}.json")
            self.assertEqual(example.read_text(encoding="utf-8"), text)

    def test_quotes_what_the_program_says(self):
        """The remedies are found by these words."""
        section = section_of("two-machines/", "If the site does not respond")
        rows = re.findall(r"^\| ([^|]*`[^|]*) \|", section, re.M)[1:]
        told = [phrase for row in rows for phrase in re.findall(r"`([^`]+)`", row)]
        self.assertGreaterEqual(len(told), 6)
        sources = "".join(path.read_text(encoding="utf-8")
                          for path in pathlib.Path(ROOT, "src").rglob("*.cc"))
        for phrase in told:
            self.assertIn(phrase, sources)


class TwoMachines(SiteCase):
    def test_the_application_answers(self):
        balancer = self.add_machine(BALANCER, with_nginx=True)
        backend = self.add_machine(BACKEND)
        backend.install("shop", "the shop")
        backend.systemctl("start", "shop")
        for machine, text in zip((balancer, backend), files_of(DOCUMENT)):
            machine.file(CONFIGURATION).write_text(text)
            self.carry_out(command_of("two-machines/", "scrimplb validate"), machine)
            canonical = command_of("configuration.md", "scrimplb validate --fix PATH")
            self.assertEqual(json.loads(self.carry_out(
                canonical.replace("PATH", CONFIGURATION), machine)).keys(), json.loads(text).keys())
        for command in COMMANDS:
            self.carry_out(command, balancer)
        self.wait_for("the shop", lambda: self.curl(ASK))
        for look, words in ((command_of("two-machines/", "scrimplb status"), "1 of 1 site up"),
                            (command_of("two-machines/", "scrimplb members"), backend.name),
                            (command_of("two-machines/", "scrimplb routes"), f"443: {DOMAIN}")):
            self.assertIn(words, self.carry_out(look, balancer))
        self.assertIn("gossip is encrypted", backend.log())
        self.goes_on(balancer, backend)

    def goes_on(self, balancer, backend):
        """What the page has after its commands, and finds faults with."""
        self.carry_out(command_of("two-machines/", "rm /etc/nginx/sites-enabled/default"), balancer)
        self.change(balancer, lambda each: each["load-balancer-config"].pop("http-port"))
        self.carry_out("systemctl restart scrimplb", balancer)
        self.wait_for("301 Moved", lambda: self.curl(
            f"curl --include --connect-to ::{BALANCER} http://{DOMAIN}/"))

        def add_another(configuration):
            applications = configuration["backend-config"]["applications"]
            applications.append({**applications[0], "name": "blog", "domains": [BLOG]})
        self.change(backend, add_another)
        self.carry_out(command_of("two-machines/", "scrimplb reload"), backend)
        self.wait_for("the shop", lambda: self.curl(ASK.replace(DOMAIN, BLOG)))

        keys = command_of("two-machines/", "scrimplb keyring list")
        self.assertEqual(self.carry_out(keys, balancer), self.carry_out(keys, backend))
        reachability = command_of("two-machines/", "scrimplb reachability")
        self.wait_for(backend.name, lambda: self.carry_out(reachability, balancer))


class ByHand(SiteCase):
    def test_the_application_answers_without_packages(self):
        balancer, backend = self.add_bare_machine(BALANCER), self.add_bare_machine(BACKEND)
        *prepare, run = commands_of("two-machines/", "Without packages")
        for machine in (balancer, backend):
            for program in ("scrimplb", "scrimplb-fetch"):
                shutil.copy(os.path.join(os.path.dirname(SCRIMPLB), program),
                            machine.file("/usr/local/bin"))
            for command in prepare:
                self.carry_out(command, machine)
        self.copy_key(balancer, backend)
        backend.install("shop", "the shop")
        backend.systemctl("start", "shop")
        of_balancer, of_backend = map(json.loads, files_of(DOCUMENT))
        backend.file(CONFIGURATION).write_text(json.dumps(
            {**of_backend, "state-dir": "/var/lib/scrimplb"}))
        backend.start("sh", "-ec", f"exec {run}")

        self.set_up_nginx(balancer)
        example = balancer.start("sh", "-ec", f"exec {run}")
        self.wait_for("the shop", lambda: self.curl(ASK))
        seeds = command_of("seeds.md", "scrimplb seed list --config-file")
        self.assertIn(BALANCER, self.carry_out(seeds, balancer))
        example.stop()

        target = balancer.file("/etc/nginx/conf.d/scrimplb.conf")
        target.unlink()
        del of_balancer["load-balancer-config"]["activation-socket"]
        of_balancer["load-balancer-config"]["generator-target"] = "/etc/nginx/conf.d/scrimplb.conf"
        balancer.file(CONFIGURATION).write_text(json.dumps(of_balancer))
        balancer.start("sh", "-ec", f"exec {run}")
        self.wait_for("ssl-cert-snakeoil", target.read_text)
        self.wait_for("the shop", lambda: self.curl(ASK))

    def set_up_nginx(self, balancer):
        """The steps for nginx, but for the connection limit and the start."""
        self.carry_out(command_of("two-machines/", "rm /etc/nginx/sites-enabled/default"), balancer)
        main = balancer.file("/etc/nginx/nginx.conf")
        limit = re.search(r"`(worker_shutdown_timeout .+;)`", section_of("two-machines/", "nginx"))
        main.write_text(f"{limit[1]}\n{main.read_text()}")
        for name, text in zip(("chain", "key"), self.certificate):
            balancer.file(f"/etc/ssl/{name}.pem").write_text(text)
        balancer.file("/srv/scrimplb").mkdir()
        shutil.copy(os.path.join(ROOT, "examples", "balancer.json"),
                    balancer.file(CONFIGURATION))
        balancer.start_nginx()


if __name__ == "__main__":
    unittest.main()
