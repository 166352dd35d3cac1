"""README leads where install.md does, and ./dev fresh takes its commands from there. The commands
of docs/commands.md are typed on machines with our packages, and the HTTP interface is asked."""

import json
import pathlib
import re
import subprocess
import tarfile
import unittest

from harness.pages import command_of, commands_of, section_of
from harness.process import ROOT
from harness.root import CommandFailed
from harness.site_case import BACKEND, BALANCER, DOMAIN, KEYRING, SiteCase


class Commands(SiteCase):
    def test_the_node_is_asked_by_its_user_and_by_http(self):
        balancer = self.start_balancer(BALANCER)
        backend = self.add_backend(balancer, BACKEND)
        self.wait_served(balancer, 1)
        self.is_asked_by_an_operator(balancer)
        self.examines_itself(balancer)

        status, drain = commands_of("commands.md", "HTTP API")
        self.assertIn(f'"{DOMAIN}"', self.carry_out(status, balancer))
        metrics, = commands_of("metrics.md", "Metrics and alerts")
        self.assertIn('scrimplb_sites{state="up"} 1', self.carry_out(metrics, balancer))
        self.assertIn('{"done":true', self.carry_out(drain, backend))

        key, value = re.search(r'`"([\w-]+)": "([\w.:]+)"`',
                               section_of("commands.md", "Over TCP")).groups()
        self.change(balancer, lambda each: each.update({key: value}))
        balancer.systemctl("restart", "scrimplb")
        typed = "\n".join(commands_of("commands.md", "Over TCP"))
        self.wait_for(f'"{DOMAIN}"', lambda: self.print_of(typed, balancer))

    def is_asked_by_an_operator(self, balancer):
        """Who is no member of the group is refused."""
        balancer.root.run("useradd", "ann")
        with self.assertRaises(CommandFailed):
            balancer.root.run("scrimplb", "status", user="ann")
        self.carry_out(command_of("guide.md", "adduser NAME").replace("NAME", "ann"), balancer)
        self.assertIn("1 of 1 site up", balancer.root.run("scrimplb", "status", user="ann"))

    def examines_itself(self, balancer):
        found = balancer.root.try_run("sh", "-ec",
                                      command_of("troubleshooting.md", "scrimplb doctor"))
        self.assertNotEqual(found.returncode, 1, found.stdout)  # Which means problems.
        self.assertIn("gossip", found.stdout)
        self.assertIn("2 of 2", self.carry_out(
            command_of("security.md", "scrimplb keyring status").removesuffix(" NEW"), balancer))
        self.assertIn("member joined", self.carry_out(
            command_of("migration.md", "scrimplb logs"), balancer))
        self.carry_out(command_of("troubleshooting.md", "scrimplb debug"), balancer)
        archive, = balancer.root.path.glob("*.tar.gz")
        with tarfile.open(archive) as files:
            text = "".join(files.extractfile(each).read().decode()
                           for each in files if each.isfile())
        key, = json.loads(balancer.file(KEYRING).read_text())
        self.assertIn(DOMAIN, text)
        self.assertNotIn(key, text)


class FirstScreen(unittest.TestCase):
    """README's, which ./dev fresh follows on a bare Debian."""

    def test_leads_where_the_page_about_installing_does(self):
        commands = commands_of("README.md", "Try it")
        commands += commands_of("README.md", "Install the packages")
        self.assertEqual(commands[:3], ["./dev demo", "./dev test", "./dev package"])
        shown = set(commands[3:] + commands_of("README.md", "Serve a site")) - {"scrimplb invite"}
        self.assertEqual(shown, set(commands_of("guide.md", "Set up two machines")))

    def test_dev_fresh_takes_its_commands_from_there(self):
        scripts = "".join(pathlib.Path(ROOT, "scripts", name).read_text(encoding="utf-8")
                          for name in ("fresh.sh", "fresh_machines.sh"))
        function = re.search(r"^manual_command\(\) \{\n.*?^\}\n", scripts, re.M | re.S).group()
        found = [subprocess.run(["bash", "-c",
                                 f'{function} here=scripts; manual_command "$0"', words],
                                cwd=ROOT, capture_output=True, text=True, check=True).stdout.strip()
                 for words in re.findall(r"(?:\$\(manual_command|type_on \S+) '([^']+)'", scripts)]
        self.assertEqual(set(found), {
            *commands_of("README.md", "Try it"), *commands_of("README.md", "Install the packages"),
            *commands_of("README.md", "Serve a site")})


if __name__ == "__main__":
    unittest.main()
