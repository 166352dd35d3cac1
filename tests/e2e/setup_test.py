"""`setup`, `invite`, `serve` and `unserve` on machines with our packages: the session of the
manual, and each wrong turn with its remedy."""

import json
import re
import unittest

from harness.dns_fakes import TOKEN, ZONE, Cloudflare
from harness.installed import InstalledMachine
from harness.network import listen_on
from harness.pages import blocks_of, command_of, commands_of, files_of, section_of
from harness.root import run
from harness.setup_case import SetupCase, at_terminal
from harness.site_case import BACKEND, BALANCER, CONFIGURATION, DOMAIN, KEYRING, OTHER

APPLICATIONS = "/etc/scrimplb/applications.d"
SITE_FILE = f"{APPLICATIONS}/{DOMAIN}.json"
SERVE = f"scrimplb serve {DOMAIN} 8080"
SPARE = "10.0.0.8"


def set_firewall(machine: InstalledMachine, rules: str) -> None:
    with machine.network.enter():
        run("nft", f"flush ruleset; table inet wall {{ chain input {{ {rules} }}; }}")


def block(machine: InstalledMachine, match: str) -> None:
    set_firewall(machine, f"type filter hook input priority 0; {match} drop;")


class Manual(SetupCase):
    def test_five_commands_lead_to_the_site_and_print_what_the_page_shows(self) -> None:
        balancer, backend = self.add_bare_machine(BALANCER), self.add_bare_machine(BACKEND)
        (install_here, set_up), (install_there, join, serve) = blocks_of(
            "guide.md", "Set up two machines")
        self.run_application(backend)
        self.apt_install(balancer, install_here)
        on_balancer = at_terminal(balancer, set_up)
        invitation = on_balancer.split()[-1]
        self.apt_install(backend, install_there)
        on_backend = at_terminal(backend, join, invitation) + at_terminal(backend, serve)
        self.assertEqual(self.visit(), "answered by the shop\n")

        shown = (on_balancer + on_backend).replace(balancer.name, "lb1").replace(backend.name, "b1")
        page = "".join(files_of(section_of("guide.md", "Set up two machines"), ""))
        self.assertEqual(
            [line.strip() for line in shown.replace(invitation, "scrimp_…").splitlines()
             if not line.startswith("waiting")],
            [line for line in page.splitlines() if not line.startswith("$ ")])
        self.assertLessEqual(len(balancer.file(CONFIGURATION).read_text().splitlines()), 9)
        self.assertEqual(json.loads(backend.file(SITE_FILE).read_text()),
                         {"domains": [DOMAIN], "application-port": 8080})
        self.assertIn("gossip is encrypted", backend.log())
        self.assertIn(f"invitation: {BACKEND} is accepted", balancer.log())
        for machine in (balancer, backend):
            self.assertIn("1 of 1 site up", self.type(machine, "scrimplb status"))

        unserve = f"scrimplb unserve {DOMAIN}"
        self.type(backend, command_of("recipes.md", "scrimplb serve shop.example.com,www"))
        self.assertIn("301", self.curl(
            f"curl --insecure --include --connect-to ::{BALANCER} https://www.{DOMAIN}/"))
        for change, status in ((f"set {DOMAIN} body-limit 50m", " 200"),
                               (f"set {DOMAIN}/admin allow 192.168.1.0/24", " 403"),
                               (f"unset {DOMAIN}/admin allow", " 200")):
            self.type(backend, f"scrimplb {change}")
            self.assertIn(status, self.curl(
                f"curl --insecure --include --connect-to ::{BALANCER} https://{DOMAIN}/admin"))
        self.is_refused(backend, f"scrimplb unserve www.{DOMAIN}", "has other domains too")
        self.assertIn("drained", self.type(backend, unserve))
        self.assertIn("does not serve", self.type(backend, unserve))
        self.assertEqual([file.name for file in backend.file(APPLICATIONS).iterdir()],
                         [f"{DOMAIN}.json.before"], "`unset` keeps the file that had the guard")
        self.wait_for("no application", lambda: self.type(balancer, "scrimplb apps"))

    def test_one_machine_and_then_more(self) -> None:
        balancer, backend = self.add_machine(BALANCER, with_nginx=True), self.add_machine(OTHER)
        self.run_application(balancer, address="127.0.0.1")
        self.run_application(backend)
        (set_up, serve), (_, _, serve_there) = blocks_of("README.md", "Serve a site")
        self.is_refused(balancer, serve, "not set up yet", "scrimplb setup balancer")
        self.assertNotIn("scrimp_", self.type(balancer, set_up), "a log gets no invitation")
        self.type(balancer, "scrimplb status")
        self.assertIn(f"https://{DOMAIN}/ answers 200", self.type(balancer, serve))
        self.assertIn("the shop", self.visit())

        invite = command_of("guide.md", "scrimplb invite | ssh")
        self.carry_out(invite.replace(BACKEND, OTHER), balancer)
        self.type(backend, serve_there)
        self.assertIn("2 of 2 backends",
                      self.type(balancer, command_of("README.md", "scrimplb explain")))
        deploy, _, _ = command_of("README.md", "scrimplb deploy").partition(" -- ")
        self.type(backend, f"{deploy} -- true")

        spare = self.add_machine(SPARE, with_nginx=True)
        before = backend.file(CONFIGURATION).read_text()
        self.carry_out(commands_of("high-availability.md", "Add a second balancer")[0], balancer)
        self.assertIn(f"through {spare.name}", self.type(backend, serve_there))
        backend.systemctl("stop", "scrimplb")
        balancer.systemctl("kill", "scrimplb")
        balancer.root.run("nginx", "-s", "stop")
        backend.systemctl("start", "scrimplb")
        self.wait_for(f"through {spare.name}", lambda: backend.root.run(*serve_there.split()))
        self.assertEqual(backend.file(CONFIGURATION).read_text(), before)

    def test_public_dns_copies_the_secret_and_proves_it(self) -> None:
        balancer = self.add_machine(BALANCER, with_nginx=True)
        (command,) = commands_of("dns-providers.md", "Set up")
        self.assertIn('"token-file": "/etc/scrimplb/dns-token"',
                      self.type(balancer, f"{command} --print"))
        self.is_refused(balancer, command, "--dns-token-file")
        with balancer.network.enter():
            fake = self.enterContext(Cloudflare("127.0.0.1"))
        command = (f"scrimplb setup balancer --public-dns "
                   f"'cloudflare://{ZONE}/lb?endpoint={fake.url}&address={BALANCER}'")
        balancer.file("/srv/token").write_text("another\n")
        self.is_refused(balancer, f"{command} --dns-token-file /srv/token",
                        "Cloudflare answers 403")
        balancer.file("/srv/token").write_text(TOKEN + "\r\n")
        said = self.type(balancer, "scrimplb setup balancer --dns-token-file /srv/token")
        self.assertIn(f"added and removed a TXT record at _scrimplb.lb.{ZONE}", said)
        self.assertIn(f"visitors are sent to {BALANCER}", said)
        self.assertEqual(self.type(balancer, "stat -c '%U %a' /etc/scrimplb/dns-token"),
                         "scrimplb 600\n")
        self.assertIn("unchanged", self.type(balancer, command))
        self.is_refused(balancer, command.replace("cloudflare", "hetzner"), "--dns-token-file")

    def test_the_short_files_need_no_setup(self) -> None:
        balancer, backend = self.add_machine(BALANCER, with_nginx=True), self.add_machine(BACKEND)
        *nodes, application = files_of(section_of("configuration.md", "The packaged layout"))
        self.copy_key(balancer, backend)
        self.run_application(backend)
        backend.file(f"{APPLICATIONS}/a.json").write_text(application)
        balancer.file(f"{APPLICATIONS}/broken.json").write_text("{")
        balancer.file("/etc/nginx/sites-enabled/default").unlink()
        for machine, text in zip((balancer, backend), nodes):
            machine.file(CONFIGURATION).write_text(text)
            machine.systemctl("restart", "scrimplb")
        self.wait_answered(balancer, "the shop")


class WrongTurns(SetupCase):
    networks = ("10.0.0", "192.168.1", "203.0.113")

    def test_a_person_is_asked_about_containers_where_podman_is_installed(self) -> None:
        machine = self.add_machine(BALANCER, with_nginx=True)
        machine.file("/usr/bin/podman").touch(exist_ok=False)  # The host's is hidden.
        shown = at_terminal(machine, "scrimplb setup balancer", "n")
        self.assertIn("Serve the containers of Podman by their labels?", shown)
        self.assertIn("of Podman are not served", shown)

    def test_of_setup_balancer(self) -> None:
        command = "scrimplb setup balancer"
        self.is_refused(self.add_machine(BACKEND), command, "apt install scrimplb-nginx")
        machine = self.add_bare_machine(BALANCER, "192.168.1.5",
                                        packages=("scrimplb", "scrimplb-nginx"))
        untouched = machine.root.changes()
        self.is_refused(machine, f"{command} --proxy caddy", "apt install scrimplb-caddy")
        self.is_refused(machine, f"setpriv --reuid=nobody {command}", "as root")
        self.is_refused(machine, command, f"{BALANCER} (eth0), 192.168.1.5 (eth0)", "--address")
        self.is_refused(machine, f"{command} --address {OTHER}",
                        "not an address or interface")
        self.assertIn('"192.168.1.5"', at_terminal(machine, f"{command} --print", "192.168.1.5"))
        command += f" --address {BALANCER}"
        for flag in ("--proxy", "--tunnel-endpoint", "--email", "--public-dns", "--dns-token-file",
                     "--seeds", "--timeout"):
            rejected = self.type(machine, f"! {command} --print {flag} '?junk'")
            self.assertRegex(rejected, f"junk|{flag[2:]}")
        printed = self.type(machine, f"{command} --print 2>/dev/null")
        for port in (443, 9999):
            with machine.network.enter(), listen_on("0.0.0.0", port):
                for flag in ("", "--dry-run"):
                    self.is_refused(machine, f"{command} {flag}", f"port {port} is used by python")
        preview = self.type(machine, f"{command} --dry-run")
        self.assertRegex(preview, rf'would write +{CONFIGURATION}\n(.*\n)*\+ +"bind-address"')
        self.assertRegex(preview, "would remove +/etc/nginx/sites-enabled/default")
        self.type(machine, f"{command} --dry-run --print", status=2)
        self.assertEqual(machine.root.changes(), untouched)

        site = machine.file("/etc/nginx/sites-available/default")
        site.write_text(site.read_text() + "# Mine.\n")
        self.is_refused(machine, command, "sites-enabled/default", "take out default_server")
        site.write_text(site.read_text().replace(" default_server", ""))
        rules = "type filter hook input priority 0; policy drop; iif lo accept;"
        set_firewall(machine, rules)
        self.assertIn("add 'tcp dport 443 accept'", self.type(machine, command, status=3))
        set_firewall(machine, rules + " tcp dport { 80, 443 } accept;")
        starts = machine.log().count(" starts as ")
        self.assertIn("add 'udp dport 9999 accept'", self.type(machine, command))
        self.assertEqual(machine.file(CONFIGURATION).read_text(), printed)
        self.assertEqual(machine.log().count(" starts as "), starts, "no second restart")
        self.is_edited_and_set_up_again(machine)

    def is_edited_and_set_up_again(self, machine: InstalledMachine) -> None:
        self.change(machine, lambda each: each.update({"node-name": "mine"}))
        self.type(machine, "scrimplb setup balancer")
        self.assertIn("mine (this node)", self.type(machine, "scrimplb members"))
        edited = machine.file(CONFIGURATION).read_text()
        move = "scrimplb setup balancer --address 192.168.1.5"
        self.assertRegex(self.type(machine, move, status=1),
                         r"(?s)edited by hand.*--force.*\n\+.*192.168.1.5")
        self.is_refused(machine, "scrimplb setup backend", "is set up as a balancer", "--force")
        self.assertEqual(machine.file(CONFIGURATION).read_text(), edited)
        self.type(machine, f"{move} --force")
        self.assertRegex(self.type(machine, "scrimplb members"), r"mine .* 192.168.1.5")
        self.assertEqual(machine.file(f"{CONFIGURATION}.before").read_text(), edited)

    def test_a_machine_without_a_private_address(self) -> None:
        balancer = self.set_up_balancer("203.0.113.5")
        self.run_application(balancer)
        self.type(balancer, SERVE)
        self.assertIn("the shop", self.visit("203.0.113.5"))
        self.is_refused(balancer, "scrimplb invite", "127.0.0.1 only", "--address")
        self.assertIn("it is public", self.type(balancer, "scrimplb setup balancer --address eth0"))
        self.type(self.set_up_backend(balancer, "203.0.113.6"), SERVE)

    def test_of_invitations(self) -> None:
        balancer, backend = self.set_up_balancer(), self.add_machine(BACKEND)
        expiring, invitation = self.invite(balancer, "--for 1s"), self.invite(balancer)
        own_key = backend.file(KEYRING).read_text()
        join = "scrimplb setup backend"
        self.is_refused(backend, join, "an invitation is needed", "scrimplb invite")
        self.is_refused(backend, f"{join} {invitation[:-5]}", "a part of the invitation is missing")
        self.is_refused(backend, f"{join} {BALANCER}", "is not an invitation")
        self.is_refused(balancer, f"{join} {invitation}", "run this on another machine")
        set_firewall(balancer, "type filter hook input priority 0; tcp dport 9999 reject;")
        self.is_refused(backend, f"{join} {invitation}", "cannot be reached", "open port 9999")
        block(balancer, "udp dport 9999")
        self.wait_for("expired", lambda: backend.root.run(*join.split(), "--print", expiring), 9)
        self.is_refused(backend, f"{join} {expiring}", "expired", "run `scrimplb invite`")
        self.assertEqual(backend.file(KEYRING).read_text(), own_key)

        wrapped = f"Use this:\r\n {invitation[:40]}\r\n {invitation[40:].upper()}\r\nAll the best"
        backend.file("/root/mail").write_bytes(wrapped.encode("utf-16"))
        self.fails_with(backend, f"{join} file:/root/mail", "gossip is blocked", "open port 9999")
        block(balancer, "udp dport 1")
        self.assertIn("not needed", self.type(backend, f"SCRIMPLB_INVITATION={expiring} {join}"))
        self.assertIn("unchanged", self.type(backend, join))
        self.is_refused(backend, "scrimplb invite", "is a backend", balancer.name)

        stranger = self.set_up_balancer(SPARE)
        self.is_refused(backend, f"echo {self.invite(stranger)} | {join}", "gossip key differs")
        self.assertIn(stranger.name, self.type(backend, f"{join} --force {self.invite(stranger)}"))
        self.assertIn(balancer.file(KEYRING).read_text().strip(),
                      backend.file(f"{KEYRING}.before").read_text())
        self.copy_key(stranger, balancer)
        self.type(balancer, "scrimplb reload")
        self.is_refused(backend, f"{join} {invitation}", "does not know the invitation")

    def test_of_serve(self) -> None:
        balancer = self.set_up_balancer()
        one, other = self.set_up_backend(balancer), self.set_up_backend(balancer, OTHER)
        for wrong, words in ((f"8080 {DOMAIN}", "the domain comes first"),
                             (f"{DOMAIN} http", "'http': name the port"),
                             (DOMAIN, "name the port"),
                             (f"{DOMAIN} 8080 --allow nobody", "--allow: ")):
            self.is_refused(one, f"scrimplb serve {wrong}", words, status=2)
        serve = f"{SERVE} --name shop"
        one.systemctl("stop", "shop")
        self.fails_with(one, serve, "shop on this machine is not listening on port 8080",
                        "Start the application")
        self.run_application(one, address="127.0.0.1")
        self.fails_with(one, serve, "listens only on 127.0.0.1", "0.0.0.0")
        self.run_application(one)
        self.type(one, serve)

        self.is_refused(other, f"{SERVE} --name blog", "belongs to the application 'shop'",
                        one.name)
        self.is_refused(other, f"{SERVE} --protocol https", "speaks http")
        self.is_refused(other, f"scrimplb serve {DOMAIN}/api 8080", f"set {DOMAIN} paths /")
        self.assertEqual(list(other.file(APPLICATIONS).iterdir()), [])
        set_firewall(other, "type filter hook input priority 0; iif eth0 tcp dport 8080 reject;")
        self.type(other, f"{SERVE} --timeout 3s", status=1)  # Although the other backend answers.
        self.fails_with(other, SERVE, "8080", "firewall")
        block(other, "udp dport 1")
        self.assertIn("application  shop\n", self.type(other, SERVE))
        block(balancer, f"ip saddr {OTHER} tcp dport 443")
        self.assertIn("cannot be reached from here", self.type(other, SERVE, status=3))
        block(balancer, "udp dport 1")
        self.type(other, f"scrimplb unserve {DOMAIN}")

        self.type(one, f"scrimplb set {DOMAIN} paths /")
        self.run_application(other, "the api")
        self.assertIn(f"{DOMAIN}/api is routed",
                      self.type(other, f"scrimplb serve {DOMAIN}/api 8080"))
        self.assertIn("the api", self.visit(site=f"{DOMAIN}/api/x"))
        self.keeps_a_working_site(one)

    def fails_with(self, machine: InstalledMachine, command: str, reason: str, remedy: str) -> None:
        """A busy machine may need more than one timeout to find the reason."""
        command += " --timeout 1s"
        self.wait_for(reason, lambda: self.type(machine, command, status=1), 30)
        self.is_refused(machine, command, reason, remedy)

    def keeps_a_working_site(self, machine: InstalledMachine) -> None:
        file = machine.file(SITE_FILE)
        before = file.read_text()
        self.is_refused(machine, f"scrimplb serve {DOMAIN} 8081 --timeout 1s", "port 8081")
        self.assertIn("restored", self.type(
            machine, f"{SERVE} --health-check /status/500 --timeout 1s", status=1))
        self.assertEqual(file.read_text(), before)
        self.wait_answered(self.machines[BALANCER], "the shop")

        edited = json.dumps({**json.loads(before), "deny": ["10.0.0.0/24"],
                             "request-headers": {"x-key": "a-secret-value"}})
        file.write_text(edited)
        self.assertIn("answers 403", self.type(machine, SERVE))
        difference = self.type(machine, f"{SERVE} --no-hsts", status=1)
        self.assertTrue(re.search(r'(?m)^\+.*"deny"', difference), difference)
        self.assertTrue(re.search(r'(?m)^-.*"deny"', difference), difference)
        self.assertNotIn("a-secret-value", difference)
        self.assertEqual(file.read_text(), edited)
        self.type(machine, f"scrimplb unserve {DOMAIN}")
        self.assertEqual(machine.file(f"{SITE_FILE}.before").read_text(), edited)


class ClusterOfFiles(SetupCase):
    def test_it_goes_on_and_invites(self) -> None:
        def labelled(configuration: dict) -> None:
            configuration["gossip-config"]["label"] = "ours"

        def guarded(configuration: dict) -> None:
            labelled(configuration)
            section = configuration.setdefault("load-balancer-config", {})
            section["applications"] = {"shop": {"deny": [SPARE]}}

        balancer = self.start_balancer(BALANCER, change=guarded)
        old = self.add_backend(balancer, BACKEND, change=labelled)
        self.wait_served(balancer, 1)
        self.assertIn("edited by hand", self.type(balancer, "scrimplb setup balancer", status=1))
        self.is_refused(old, SERVE, '"application-config-dir"')
        self.type(self.set_up_backend(balancer, OTHER), SERVE)
        self.wait_served(balancer, 2)

        spare = self.add_machine(SPARE, with_nginx=True)
        join = f"scrimplb setup balancer {self.invite(balancer)}"
        self.assertIn("copied from the `applications` setting", self.type(spare, join))
        self.assertRegex(self.type(spare, f"cat {CONFIGURATION}"), rf'"deny": \[\s*"{SPARE}')
        self.wait_served(spare, 2)


if __name__ == "__main__":
    unittest.main()
