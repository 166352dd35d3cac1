"""On the packages under systemd: `status` and the alerts say what visitors get, and the manual's
recipes for alerts work. SCRIMP_SHOW=1 prints the output of the most used commands."""

import dataclasses
import json
import os
import pathlib
import re
import shutil
import ssl
import threading
import unittest

from harness.authority import Authority
from harness.booted import BootedCase
from harness.fleet import VISITOR
from harness.machines.systemd import SystemdMachine
from harness.mail_server import MailServer
from harness.pages import command_of, commands_of, files_of, section_of
from harness.problems import wait_codes, wait_only
from harness.process import ROOT
from harness.receiver import Receiver
from harness.unattended.world import PASSWORD, World
from harness.wait import holds_for, wait_until

PAGE = {"*": (200, {})}
PATIENCE = 150


def redirect(location: str, **headers: str) -> tuple[int, dict[str, str]]:
    return 302, {"Location": location, **headers}


@dataclasses.dataclass
class Case:
    name: str
    pages: dict
    """How the application responds. If the case has `words`, it does so only after an update."""
    words: str = ""
    flags: str = ""
    state: str = "down"

    @property
    def domain(self) -> str:
        return f"{self.name}.scrimp.test"


BREAKAGES = [
    Case("loop", {"*": redirect("/")}, "endless redirect"),
    Case("downgrade", {"*": redirect("http://downgrade.scrimp.test/")}, "endless redirect"),
    Case("apex", {"*": redirect("https://apex.scrimp.test/")}, "endless redirect",
         "--www add"),
    Case("host", {"*": (400, {})}, "status 400"),
    Case("empty", {"*": (404, {})}, "status 404"),
    Case("guarded", {"*": (500, {})}, "status 500", f"--basic-auth owner <<<{PASSWORD}"),
    Case("closing", {"*": (0, {})}, "no valid response"),
    Case("signin", {"/": redirect("/login"), "*": (503, {})}, "status 503"),
    Case("half", {"*": redirect("/")}, "endless redirect", state="degraded"),
]
"""The tenth breakage is a typo in the owner's nginx file."""
HEALTHY = [
    Case("api", {"*": (404, {})}, flags="--rate-limit 1/m"),
    Case("sso", {"*": redirect("https://sso.example.net/")}),
    Case("cookie", {"cookie": (200, {}), "*": redirect("/", **{"Set-Cookie": "seen=1"})}),
    Case("slow", {"*": (200, {"delay": 4})}),
    Case("socket", {"*": (400, {})}),
    Case("unchecked", {"*": (200, {})}, flags="--health-check false"),
]
PORTS = {case.name: 8100 + number for number, case in enumerate(BREAKAGES + HEALTHY)}
SECOND_PORT = 8099
COMMANDS = ("status", "status loop.scrimp.test", "ls", "events", "members", "routes", "doctor",
            "explain loop.scrimp.test", "config history", "set loop.scrimp.test", "reload")


def respond(machine: SystemdMachine, port: int, pages: dict) -> None:
    machine.file("/srv/new").write_text(json.dumps(pages))
    machine.file("/srv/new").rename(machine.file(f"/srv/{port}"))


def status_of(machine: SystemdMachine) -> dict:
    return json.loads(machine.try_run("scrimplb status --format json").stdout)


def troubled(machine: SystemdMachine) -> dict[str, dict]:
    return {site["application"]: site for site in status_of(machine)["sites"]["troubled"]}


class Verdicts(BootedCase):
    def test_ten_breakages_are_reported_and_six_healthy_sites_are_not(self):
        with self.diagnosis_on_failure():
            self.world = World(self, ())
            self.lb, self.b1 = self.world.balancer, self.world.backends[0]
            self.serve_all()
            self.check_output()
            self.break_applications()
            self.check_output()
            self.repair_during_a_restart()
            self.break_nginx()

    def serve_all(self):
        respond(self.b1, SECOND_PORT, PAGE)
        for case in BREAKAGES + HEALTHY:
            respond(self.b1, PORTS[case.name], PAGE if case.words else case.pages)
        shutil.copy(pathlib.Path(ROOT, "tests/e2e/applications/pages.py"), self.b1.file("/srv"))
        ports = " ".join(map(str, [SECOND_PORT, *PORTS.values()]))
        self.b1.run(f"systemd-run python3 /srv/pages.py {ports}")
        for case in BREAKAGES + HEALTHY:
            domains = case.domain + (f",www.{case.domain}" if case.name == "apex" else "")
            second = SECOND_PORT if case.name == "half" else ""
            self.b1.run(f"scrimplb serve {domains} {PORTS[case.name]} {second} {case.flags}")
        wait_codes(lambda: status_of(self.lb), seconds=PATIENCE)

    def break_applications(self):
        """No visitor comes, so only the balancer's own visits can notice the updates. They go on
        after a crash that is too short for the backend to notice."""
        self.lb.run("systemctl kill --signal=KILL scrimplb; systemctl restart scrimplb")
        wait_codes(lambda: status_of(self.lb), seconds=PATIENCE)
        for case in BREAKAGES:
            respond(self.b1, PORTS[case.name], case.pages)
        broken = {case.domain for case in BREAKAGES}
        for machine in (self.lb, self.b1):
            wait_until(lambda: set(troubled(machine)) == broken, PATIENCE,
                       f"{machine.name} reports the broken sites", every=1)
        wait_until(lambda: len(self.world.alerts()) == len(broken) - 1, PATIENCE, "the alerts")
        sites = troubled(self.lb)
        for case in BREAKAGES:
            self.assertEqual(sites[case.domain]["state"], case.state)
            self.assertIn(case.words, sites[case.domain]["reason"])
        self.assertEqual(sites["loop.scrimp.test"]["code"], "page-broken")
        self.assertFalse(self.b1.file(f"/srv/{PORTS['unchecked']}.visits").exists())
        self.assertEqual(set(self.b1.file(f"/srv/{PORTS['sso']}.visits").read_text().split()),
                         {"/"})
        self.assertNotIn("scrimplb-visit", self.lb.run("cat /var/log/nginx/*.log"))
        self.assertIn("down since", self.lb.try_run("scrimplb status loop.scrimp.test").stdout)

    def repair_during_a_restart(self):
        down = {alert["subject"] for alert in self.world.alerts()}
        self.lb.run("systemctl restart scrimplb")
        holds_for(lambda: len(self.world.alerts()) == len(down), 25, "no alert is repeated")
        stop_visits = command_of("troubleshooting.md", "scrimplb set SITE health-check")
        self.b1.run(stop_visits.replace("SITE", "empty.scrimp.test"))
        wait_until(lambda: "empty.scrimp.test" not in troubled(self.lb), PATIENCE,
                   "the site is no longer judged by visits", every=1)
        self.lb.run("systemctl stop scrimplb")
        for case in BREAKAGES:
            respond(self.b1, PORTS[case.name], PAGE)
        self.lb.run("systemctl start scrimplb")
        wait_until(lambda: len(self.world.alerts()) >= 2 * len(down), PATIENCE, "the all-clear")
        self.assertCountEqual([(each["subject"], each["state"]) for each in self.world.alerts()],
                              [(each, state) for each in down for state in ("down", "up")])

    def break_nginx(self):
        self.lb.file("/etc/nginx/sites-enabled/wiki").write_text("server { listen 8888 }\n")
        self.lb.try_run("systemctl restart nginx")
        wait_until(lambda: "sites-enabled/wiki:1" in json.dumps(status_of(self.lb)["problems"]),
                   PATIENCE, "status names the file and the line", every=1)
        fix = wait_only(lambda: status_of(self.lb), "proxy-not-running", "Correct that")["fix"]
        self.lb.run("rm /etc/nginx/sites-enabled/wiki;" + re.search("`(.*)`", fix)[1])
        wait_codes(lambda: status_of(self.lb), seconds=PATIENCE)

    def check_output(self):
        for machine in (self.lb, self.b1):
            for command in COMMANDS:
                output = machine.try_run(f"scrimplb {command}").stdout
                if os.environ.get("SCRIMP_SHOW"):
                    print(f"{machine.name}# scrimplb {command}\n{output}", flush=True)
                self.assertNotRegex(output, r"Target\.[A-Z]|(?i:rollout|revision)", command)
                if command == "ls":
                    self.assertLessEqual(max(map(len, output.splitlines())), 80, output)


class Recipes(BootedCase):
    def stand_in(self, lb: SystemdMachine, *domains: str) -> ssl.SSLContext:
        """Makes the balancer find and trust this test under the domains."""
        authority = Authority(self.folder, "/dev/null")
        pem = self.folder / "stand-in.pem"
        pem.write_text("".join(authority.sign(*domains)))
        shutil.copy(authority.path, lb.file("/usr/local/share/ca-certificates/tests.crt"))
        lb.run(f"update-ca-certificates; echo {VISITOR} {' '.join(domains)} >>/etc/hosts")
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(pem)
        return tls

    def test_the_recipes_for_telegram_and_email_deliver_a_message(self):
        telegram, = commands_of("operations.md", "Telegram")
        script, = files_of(section_of("operations.md", "Email"), "sh")
        mail = "\n".join(commands_of("operations.md", "Email"))
        lb = self.boot_balancer(self.packages)
        tls = self.stand_in(lb, "api.telegram.org", "smtp.example.com")
        self.assertIn("was not delivered", lb.run(telegram))
        wait_only(lambda: status_of(lb), "alerts-undelivered", "set notify")

        bot = Receiver()
        bot.port, bot.tls = 443, tls
        self.enterContext(bot)
        self.assertNotIn("test message", lb.run(f"{telegram} --force"))
        self.assertEqual(bot.requests, [])
        self.assertIn("a test message was accepted", lb.run(telegram))
        wait_codes(lambda: status_of(lb))
        self.assertEqual(bot.requests[0].path, "/botTOKEN/sendMessage?chat_id=CHAT&parse_mode=HTML")
        self.assertIn("test message", json.loads(bot.requests[0].body)["text"])

        server = self.enterContext(MailServer(VISITOR, tls))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        lb.file("/usr/local/bin/mail-alert").write_text(script)
        self.assertIn("a test message was accepted", lb.run(mail))
        (login, text), = server.messages
        self.assertTrue(login.endswith(b"alerts@example.com\0PASSWORD"))
        self.assertRegex(text, rb"\nMessage-ID: <\d+\.alerts@example\.com>\r\n")
        self.assertRegex(text, b"(?s)Subject: Scrimp LB alert\r\n.*\r\n\r\nThis is a test message")


if __name__ == "__main__":
    unittest.main()
