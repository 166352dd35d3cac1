"""docs/guide.md on machines with our packages, and other systems than Debian as far as they can be
imitated. week_test.py has a real systemd, certbot and ufw."""

import platform
import re
import shutil
import socket
import unittest

from harness.installed import InstalledMachine
from harness.node import SCRIMPLB
from harness.pages import blocks_of, command_of, commands_of, files_of, section_of
from harness.root import run
from harness.setup_case import SetupCase
from harness.site_case import BACKEND, BALANCER, CONFIGURATION, DOMAIN

SERVE = f"scrimplb serve {DOMAIN} 8080"
REQUEST_LOG = "/var/log/nginx/scrimplb-requests.log"
OLD_LIBRARY_FUNCTIONS = set("""
    XML_ErrorString XML_GetErrorCode XML_Parse XML_ParserCreate XML_ParserFree
    XML_SetCharacterDataHandler XML_SetElementHandler XML_SetStartDoctypeDeclHandler XML_SetUserData
    XML_StopParser curl_easy_cleanup curl_easy_getinfo curl_easy_init curl_easy_perform
    curl_easy_reset curl_easy_setopt curl_easy_strerror curl_free curl_getdate curl_global_cleanup
    curl_global_init curl_slist_append curl_slist_free_all curl_url curl_url_cleanup curl_url_get
    curl_url_set psl_free psl_latest psl_registrable_domain
""".split())
"""Functions that libcurl 7.81, expat 2.4.7 and libpsl 0.21.0 export."""


class Guide(SetupCase):
    networks = ("10.0.0", "192.168.1", "203.0.113")

    def start_shop(self) -> InstalledMachine:
        machine: InstalledMachine = self.add_machine(BALANCER, with_nginx=True)
        self.run_application(machine, address="127.0.0.1")
        said = [self.type(machine, command)
                for command in commands_of("guide.md", "Use a single machine")]
        self.assertIn(DOMAIN, said[-1])
        return machine

    def test_changes_keep_comments_and_are_put_back_if_they_fail(self) -> None:
        machine = self.start_shop()
        file = machine.file(CONFIGURATION)
        file.write_text("// Mine.\n" + file.read_text(), encoding="utf-16", newline="\r\n")
        for command in commands_of("guide.md", "Change an option"):
            self.type(machine, f"echo sesame | {command}")
        self.type(machine, "scrimplb set email ops@example.com")
        self.assertIn("401", self.visit(site=f"{DOMAIN}/admin"))
        self.assertIn("the shop", self.visit(site=f"admin:sesame@{DOMAIN}/admin"))
        self.type(machine, "scrimplb set trusted-proxies 173.245.48.0/20 103.21.244.0/22")
        self.assertIn("103.21.244.0/22", self.type(machine, "nginx -T"))
        before = file.read_text()
        self.assertRegex(before, r"(?s)^// Mine(?=.*ops@example.com).*my-secret-topic")
        self.is_refused(machine, "scrimplb set notfy x", "Did you mean 'notify'", status=2)
        self.is_refused(machine, "scrimplb set trusted-proxies cloud", "trusted-proxies", "cloud")
        self.is_refused(machine, "scrimplb set access-log /srv/requests.log", "below /var/log")
        with machine.network.enter(), socket.create_server(("", 8000)):
            self.assertIn("restored", self.type(machine, "scrimplb set http-port 8000", status=1))
        self.assertEqual(file.read_text(), before)
        self.assertIn("the shop", self.visit())

    def test_a_blue_green_deployment(self) -> None:
        machine = self.start_shop()
        machine.install("shop-green", "the new shop", "127.0.0.1", 8081)
        machine.systemctl("stop", "shop")
        self.run_application(machine, address="127.0.0.1", name="shop-blue")
        self.type(machine, f"scrimplb set {DOMAIN} health-check /healthz")
        start, switch, stop = commands_of("deployments.md", "Blue-green deployments")
        self.carry_out(start, machine)
        output = self.type(machine, switch).splitlines()
        shown = files_of(section_of("deployments.md", "Blue-green deployments"), "text")[0]
        for line in shown.splitlines():
            self.assertIn(line.replace("lb1", machine.name), output)
        self.carry_out(stop, machine)
        self.assertIn("the new shop", self.visit())

    def test_logs_find_a_failure_and_stay_small(self) -> None:
        machine = self.start_shop()
        machine.systemctl("stop", "shop")
        self.visit(site=f"{DOMAIN}/cart")
        for command in commands_of("troubleshooting.md", "Look at the logs"):
            self.wait_for("/cart (connect() failed (111: Connection refused)",
                          lambda: machine.root.run("sh", "-c", command), 30)
        log = machine.file(REQUEST_LOG)
        lines = log.read_bytes()
        log.write_bytes(lines * ((40 << 20) // len(lines)))
        self.wait_for("True", lambda: str(log.stat().st_size < 1 << 20))
        self.assertLessEqual(machine.file(f"{REQUEST_LOG}.1").stat().st_size, 32 << 20)
        self.assertIn("/cart", self.type(machine, f"scrimplb logs {DOMAIN}"))
        self.type(machine, command_of("requests.md", "scrimplb unset access-log"))
        self.is_refused(machine, f"scrimplb logs {DOMAIN}", f"set access-log {REQUEST_LOG}")

    def test_files_need_the_rights_of_the_proxy(self) -> None:
        machine = self.set_up_balancer()
        of_folder, of_socket = commands_of("static-sites.md", "Static sites")
        self.is_refused(machine, of_folder, "there is no folder")
        self.type(machine, "mkdir -m 700 /srv/www; cd /srv/www; echo 'a {}' | tee index.html a.css")
        self.is_refused(machine, of_folder, "www-data, who may not read")
        self.type(machine, f"chmod 755 /srv/www; {of_folder}")
        self.assertRegex(self.visit(site="www.example.com/a.css --include"), r"(?s)text/css.*a {}")
        self.is_refused(machine, of_socket, "there is no socket")
        machine.file("/etc/nginx/conf.d/app.conf").write_text(
            'server { listen unix:/run/app/http.sock; return 200 "the socket"; }')
        self.type(machine, "mkdir /run/app; nginx -s reload")
        self.wait_for("answers 200", lambda: machine.root.run("sh", "-c", of_socket))
        self.assertEqual(self.visit(site="app.example.com"), "the socket")

    def test_a_site_of_nginx_moves_with_its_certificate(self) -> None:
        machine = self.set_up_balancer()
        live = "/etc/letsencrypt/live/wiki"
        self.type(machine, f"mkdir -p {live}; chmod 700 {live}/..")
        for name, text in zip(("fullchain.pem", "privkey.pem"), self.certificate):
            machine.file(f"{live}/{name}").write_text(text)
        file = machine.file("/etc/nginx/sites-enabled/wiki")
        file.write_text(f"""server {{ listen 443 ssl; server_name {DOMAIN};
            return 200 "the old way";
            ssl_certificate {live}/fullchain.pem; ssl_certificate_key {live}/privkey.pem; }}""")
        file.chmod(0o600)
        self.run_application(machine, "the new way", port=3000)
        self.is_refused(machine, SERVE, "/etc/nginx/sites-enabled/wiki", "certificate-directory")
        for command, way in zip(commands_of("guide.md", "Move an existing nginx site"),
                                ("old", "old", "new")):
            self.type(machine, command.replace("wiki.example.com", DOMAIN) + "; scrimplb reload")
            self.assertIn(f"the {way} way", self.curl(
                f"curl --cacert {self.trusted} --connect-to ::{BALANCER} https://{DOMAIN}/"))

    def test_a_balancer_moves_only_by_force_and_its_backend_follows(self) -> None:
        balancer = self.set_up_balancer(BALANCER, "192.168.1.5", flags=f"--address {BALANCER}")
        backend = self.add_machine(BACKEND, "192.168.1.6")
        self.run_application(backend)
        invite, serve = commands_of("guide.md", "Add a machine")
        self.carry_out(invite, balancer)
        self.carry_out(serve, balancer)
        (move,) = commands_of("install.md", "Change a balancer's address")
        before = balancer.file(CONFIGURATION).read_text()
        self.is_refused(balancer, move.removesuffix(" --force"), backend.name,
                        "nothing was changed")
        self.assertEqual(balancer.file(CONFIGURATION).read_text(), before)
        self.assertIn("a new invitation", self.type(balancer, move))
        self.carry_out(invite, balancer)
        self.assertNotIn(BALANCER, backend.file(CONFIGURATION).read_text())
        self.assertIn("answers 200", self.carry_out(serve, balancer))

    def test_a_backup_has_the_sites_and_a_purge_leaves_nothing(self) -> None:
        old, new = self.start_shop(), self.add_machine("10.0.0.9", with_nginx=True)
        (backup,), restore = blocks_of("upgrading.md", "Backup and restore")
        self.type(old, backup)
        shutil.copy(old.file("/root/scrimplb.tgz"), new.file("/root"))
        remove, purge, reload = commands_of("upgrading.md", "Uninstall")
        self.type(old, remove)
        old.systemctl("stop", "scrimplb")
        self.type(old, f"{purge} --yes; {reload}; ! ls -d /etc/scrimplb && ! ls {REQUEST_LOG}")
        self.run_application(new, address="127.0.0.1")
        said = [self.carry_out(command, new) for command in restore]
        self.assertIn(f"from {BALANCER}, which this machine does not have", said[-1])
        self.wait_answered(new, "the shop")

    def test_a_backend_behind_nat_is_told_so(self) -> None:
        balancer, backend = self.set_up_balancer(), self.add_machine(BACKEND)
        with balancer.network.enter():
            run("nft", "table ip router { chain input { type nat hook input priority 100;"
                       f" ip saddr {BACKEND} snat to 10.0.0.1; }}; }}")
        before = backend.root.changes()
        self.is_refused(backend, f"scrimplb setup backend {self.invite(balancer)}", "behind NAT",
                        "sees it at 10.0.0.1", "tunnel")
        for path in (CONFIGURATION, "/etc/scrimplb/keyring.json"):
            self.assertEqual(backend.root.changes().get(path), before.get(path))

    def test_a_guard_that_visitors_can_go_around_is_warned_of(self) -> None:
        machine = self.set_up_balancer("203.0.113.5")
        self.run_application(machine)
        self.assertNotIn("bypass the access rules", self.type(machine, SERVE))
        guard = f"scrimplb set {DOMAIN} allow 10.0.0.0/8"
        self.assertIn("listens at 203.0.113.5:8080", self.type(machine, guard))
        self.run_application(machine, address="127.0.0.1")
        self.assertNotIn("bypass the access rules", self.type(machine, guard))


class OtherSystems(SetupCase):
    def test_the_programs_ask_for_no_glibc_after_2_34_and_no_version_of_libcurl(self) -> None:
        asked = run("objdump", "--private-headers",
                    *(SCRIMPLB + name for name in ("", "-activate", "-containers", "-fetch")))
        self.assertNotRegex(asked, "CURL_|GLIBC_ABI|RUNPATH")
        if platform.freedesktop_os_release().get("VERSION_ID") != "12":
            self.skipTest("only a build on Debian 12 starts with an older glibc")
        self.assertEqual(max(map(int, re.findall(r"GLIBC_2\.(\d+)", asked))), 34)

    def test_the_programs_call_only_what_the_libraries_of_ubuntu_22_04_have(self) -> None:
        """Before you add a name here, look up the version that introduced the function."""
        symbols = run("objdump", "--dynamic-syms", *(
            SCRIMPLB + name for name in ("", "-activate", "-containers", "-fetch", "-tunnel")))
        called = set(re.findall(r"\*UND\*.* ((?:curl|XML|psl)_\w+)$", symbols, re.M))
        self.assertIn("curl_easy_perform", called)
        self.assertEqual(called - OLD_LIBRARY_FUNCTIONS, set())

    def serves_from_the_rpms(self, main_block: str, example_name: str) -> InstalledMachine:
        """With Debian's nginx, and its files laid out as on that system."""
        machine = self.add_bare_machine(BALANCER)
        self.type(machine, "cd /etc/nginx; rm -r sites-* modules-* /usr/share/nginx/modules;"
                           "mkdir /usr/share/nginx/modules; useradd --system nginx")
        machine.file("/etc/nginx/nginx.conf").write_text(f"""user nginx; pid /run/nginx.pid;
            error_log /var/log/nginx/error.log notice; {main_block}
            events {{ worker_connections 1024; }}
            http {{ include /etc/nginx/conf.d/*.conf;
                    server {{ listen 80; server_name {example_name}; }} }}""")
        for package in self.built.glob("*.rpm"):
            shutil.copy(package, machine.file("/srv"))
        machine.root.run("sh", "-c", "rpm --install --nodeps /srv/*.rpm")
        self.run_application(machine)
        self.type(machine, f"scrimplb setup balancer; {SERVE}")
        self.assertIn("the shop", self.visit())
        configuration = self.type(machine, "scrimplb setup balancer; nginx -T")
        for line in ("worker_shutdown_timeout 4h;", "worker_connections 4096;",
                     "worker_rlimit_nofile 8192;", "include /var/lib/scrimplb-nginx/.*.main;"):
            self.assertEqual(configuration.count(line), 1, line)
        return machine

    def test_fedoras_nginx(self) -> None:
        machine = self.serves_from_the_rpms("include /usr/share/nginx/modules/*.conf;", "_")
        self.assertNotIn("Added by", machine.file("/etc/nginx/nginx.conf").read_text())

    def test_the_nginx_of_nginx_org(self) -> None:
        self.serves_from_the_rpms("", "localhost")


if __name__ == "__main__":
    unittest.main()
