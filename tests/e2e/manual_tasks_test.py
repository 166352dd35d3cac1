"""The examples of the manual's task pages and of its option reference, as `setup` installs it."""

import json
import re
import unittest

from harness.authority import Authority
from harness.echo import Echo
from harness.installed import InstalledMachine
from harness.pages import commands_of, files_of, page_of, section_of
from harness.setup_case import SetupCase
from harness.site_case import BACKEND, BALANCER, DOMAIN


class TaskCase(SetupCase):
    networks = ("10.0.0", "192.168.1")

    def run_echo(self, machine: InstalledMachine, name: str, port: int) -> None:
        with machine.network.enter():
            self.addCleanup(Echo(name, "127.0.0.1", port=port).close)

    def start_shop(self) -> InstalledMachine:
        machine = self.set_up_balancer(BALANCER, "192.168.1.10", flags=f"--address {BALANCER}")
        self.run_echo(machine, "shop", 8080)
        self.type(machine, f"scrimplb serve {DOMAIN} 8080")
        return machine

    def follow(self, machine: InstalledMachine, commands: list[str]) -> str:
        return "".join(self.type(machine, f"echo sesame | {command}") for command in commands)

    def status_of(self, site: str, balancer: str = BALANCER) -> int:
        return int(self.visit(balancer, f"{site} -o /dev/null -w '%{{http_code}}'"))


class Recipes(TaskCase):
    def test_paths_headers_limits_and_load_balancing(self) -> None:
        machine = self.start_shop()
        self.run_echo(machine, "api", 3000)
        self.follow(machine, commands_of("recipes.md", "Route by path"))
        echo = json.loads(self.visit(site=f"{DOMAIN}/api/orders"))
        self.assertEqual((echo["name"], echo["path"]), ("api", "/orders"))

        self.follow(machine, commands_of("recipes.md", "Add or remove headers"))
        self.assertEqual(json.loads(self.visit())["headers"]["x-env"], "live")
        self.follow(machine, commands_of("recipes.md", "Uploads and timeouts"))
        self.follow(machine, commands_of("recipes.md", "Load balancing and sticky sessions"))
        self.assertRegex(self.visit(site=f"{DOMAIN} -i"),
                         r"(?s)(?=.*x-robots-tag: none).*set-cookie: backend=")
        configuration = self.type(machine, "scrimplb config render")
        for directive in ("proxy_hide_header x-powered-by", "client_max_body_size 2147483648",
                          "proxy_read_timeout 600", "least_conn"):
            self.assertIn(directive, configuration.lower())

    def test_only_an_identity_proxy_names_the_user(self) -> None:
        machine = self.start_shop()
        self.follow(machine, commands_of("requests.md", "Identity headers"))
        visit = f"curl -sk -H 'Remote-User: ann' --connect-to ::{BALANCER} https://{DOMAIN}/"
        self.assertEqual(
            [json.loads(self.print_of(visit, self.add_machine(each)))["headers"].get("remote-user")
             for each in ("10.0.0.7", "10.0.0.8")], ["ann", None])

    def test_redirects(self) -> None:
        machine = self.start_shop()
        self.follow(machine, commands_of("recipes.md", "Redirect"))
        for site, location in ((f"www.{DOMAIN}/a", f"https://{DOMAIN}/a"),
                               ("old.example.com/a", f"https://{DOMAIN}/a"),
                               (f"{DOMAIN}/sale", "/offers")):
            self.assertRegex(self.visit(site=f"{site} -i"), rf"location: \S*{location}\s")

    def test_an_https_backend_and_a_certificate_of_one_s_own(self) -> None:
        machine = self.start_shop()
        self.type(machine, "mkdir /etc/ssl/sites")
        for name, text in zip(("shop.crt", "shop.key"), self.certificate):
            machine.file(f"/etc/ssl/sites/{name}").write_text(text)
        self.follow(machine, commands_of("tls.md", "Use your own certificate"))
        self.wait_for('"shop"', lambda: self.curl(
            f"curl --cacert {self.trusted} --connect-to ::{BALANCER} https://{DOMAIN}/"))

        machine.file("/etc/nginx/conf.d/pve.conf").write_text(
            'server { listen 8006 ssl; include snippets/snakeoil.conf; return 200 "Proxmox"; }')
        for name, text in zip(("certs/ssl-cert-snakeoil.pem", "private/ssl-cert-snakeoil.key"),
                              self.certificate):
            machine.file(f"/etc/ssl/{name}").write_text(text)
        self.type(machine, "nginx -s reload")
        self.follow(machine, commands_of("recipes.md", "HTTPS and gRPC backends"))
        self.assertEqual(self.visit(site="pve.example.com"), "Proxmox")

    def test_a_wildcard(self) -> None:
        """dns_challenge_test.py obtains the certificate from a real name server."""
        machine = self.start_shop()
        setup, serve = commands_of("tls.md", "Wildcard certificates and private networks")
        self.assertIn('"zone": "example.com"', self.type(machine, f"{setup} --print"))
        self.type(machine, serve)
        self.assertEqual(self.status_of("wiki.example.com"), 200)


class AccessControl(TaskCase):
    def test_a_path_is_excluded_from_basic_auth(self) -> None:
        machine = self.start_shop()
        self.follow(machine, commands_of("access-control.md", "Exclude a path"))
        self.assertEqual([self.status_of(site) for site in
                          (DOMAIN, f"admin:sesame@{DOMAIN}", f"{DOMAIN}/webhook")], [401, 200, 200])

    def test_one_user_is_added_and_another_is_removed(self) -> None:
        machine = self.start_shop()
        self.follow(machine, commands_of("access-control.md", "Basic auth"))
        self.follow(machine, commands_of("access-control.md", "Add or remove a user"))
        self.assertEqual([self.status_of(f"{name}:sesame@{DOMAIN}/admin")
                          for name in ("admin", "bob")], [401, 200])

    def test_rate_limits_and_address_lists(self) -> None:
        machine = self.start_shop()
        self.follow(machine, commands_of("access-control.md", "Rate limiting"))
        self.assertIn(429, [self.status_of(f"{DOMAIN}/login") for _ in range(15)])
        self.assertEqual(self.status_of(DOMAIN), 200)
        self.follow(machine, commands_of("access-control.md", "IP allow lists and block lists"))
        self.assertEqual([self.status_of(DOMAIN), self.status_of(DOMAIN, "192.168.1.10")],
                         [403, 200])
        self.assertIn("403", self.print_of(
            f"curl -sk --connect-to ::192.168.1.10 https://{DOMAIN}/",
            self.add_machine("192.168.1.66")))

    def test_client_certificates(self) -> None:
        machine = self.start_shop()
        devices = Authority(str(self.folder), "/dev/null")
        with open(devices.path, encoding="ascii") as certificate:
            machine.file("/etc/ssl/devices.pem").write_text(certificate.read())
        self.follow(machine, commands_of("access-control.md", "Client certificates (mTLS)"))
        self.assertIn(self.status_of(DOMAIN), (400, 403))


class Output(TaskCase):
    def assert_shown(self, output: str, balancer: InstalledMachine, section: str) -> None:
        shown, = files_of(section, "text")
        for line in shown.splitlines():
            self.assertIn(line.replace("lb1", balancer.name), output.splitlines())

    def test_serve_prints_what_the_pages_show(self) -> None:
        balancer = self.start_shop()
        self.type(balancer, "mkdir /srv/www; echo Hello >/srv/www/index.html")
        self.run_echo(balancer, "game", 8081)
        backend = self.set_up_backend(balancer, BACKEND)
        folder, _ = commands_of("static-sites.md", "Static sites")
        game, _ = commands_of("tcp-udp.md", "TCP and UDP")
        _, standby = commands_of("high-availability.md", "Use a standby")
        for machine, command, section in (
                (balancer, folder, section_of("static-sites.md", "Static sites")),
                (balancer, game.replace("//25565", "//8081"),
                 section_of("tcp-udp.md", "TCP and UDP")),
                (backend, standby, section_of("high-availability.md", "Use a standby"))):
            self.assert_shown(self.type(machine, command), balancer, section)

    def test_deploy_prints_what_the_page_shows(self) -> None:
        machine = self.set_up_balancer()
        self.run_application(machine)
        self.follow(machine, commands_of("deployments.md", "Deployments"))
        deploy = commands_of("deployments.md", "Zero-downtime restarts")[0]
        output = self.type(machine, deploy.replace("systemctl restart shop", "true"))
        self.assert_shown(output, machine, section_of("deployments.md", "Zero-downtime restarts"))

    def test_status_prints_what_the_page_shows(self) -> None:
        balancer = self.set_up_balancer()
        for name, text in zip(("chain", "key"), self.certificate):
            balancer.file(f"/etc/ssl/{name}.pem").write_text(text)
        balancer.systemctl("restart", "scrimplb")
        backend = self.set_up_backend(balancer, BACKEND)
        self.type(backend, f"scrimplb serve {DOMAIN} 8080")
        backend.systemctl("stop", "shop")

        def output() -> str:
            printed = balancer.root.try_run("scrimplb", "status").stdout
            without_figures = re.sub(r"; .* requests/s.*", "", printed)
            return re.sub(r"\(\d+ s\)", "(4 s)", without_figures.replace(backend.name, "b1"))

        shown, = files_of(section_of("troubleshooting.md", "Troubleshooting"), "text")
        self.wait_for(shown, output)


class OptionReference(TaskCase):
    def test_every_option_has_an_example_that_serve_accepts(self) -> None:
        machine = self.start_shop()
        self.type(machine, "mkdir /srv/www /run/app; echo '<p>Sorry' >/srv/www/error.html")
        with open(self.trusted, encoding="ascii") as certificate:
            machine.file("/etc/ssl/devices.pem").write_text(certificate.read())
        machine.file("/etc/nginx/conf.d/app.conf").write_text(
            "server { listen unix:/run/app/http.sock; return 204; }")
        self.type(machine, "nginx -s reload")
        examples = dict(re.findall(r"(?m)^- \*\*`([\w-]+)`\*\*.* Example: `(.*)`$",
                                   page_of("applications.md")))
        flags = self.type(machine, "scrimplb help serve").partition(" options:")[2]
        self.assertEqual(set(examples), set(re.findall(r"(?m)^  --(?:no-)?([\w-]+)", flags)))
        for key, example in examples.items():
            has_target = re.search("--(folder|application-socket|redirect-to)", example)
            domains = "a.example.com,www.a.example.com" if key == "www" else "a.example.com"
            with self.subTest(key):
                self.assertIn(f'"{key}"', self.type(
                    machine, f"echo sesame | scrimplb serve {domains} "
                             f"{'' if has_target else 8080} {example} --print"))


if __name__ == "__main__":
    unittest.main()
