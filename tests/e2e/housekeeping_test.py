"""What the root helper does for an installed balancer, under systemd and with the packaged
privileges. SCRIMP_ENGINE selects the proxy."""

import json
import socket
import unittest

from harness.booted import BootedCase
from harness.fleet import ENGINE, PATIENCE
from harness.unattended.world import HOME, start_application
from harness.wait import holds_for, wait_until

BLOG = "blog.example.com"
CONTAINERS = "/etc/scrimplb/applications.d/containers.json"
TCP_PORT = 2222
only_nginx = unittest.skipUnless(ENGINE == "nginx", "these mechanisms exist only in nginx")


class Housekeeping(BootedCase):
    def setUp(self):
        super().setUp()
        self.machine = self.boot_balancer(self.packages)
        start_application(self.machine, HOME)
        self.machine.run(f"scrimplb serve http://{HOME.domain} {HOME.port}")

    def visit(self, domain, port=80):
        """Returns the status, or "000" if the connection fails."""
        return self.machine.try_run("curl --silent --output /dev/null --write-out '%{http_code}' "
                                    f"--connect-to ::127.0.0.1 http://{domain}:{port}/").stdout

    def wait_status(self, domain, status):
        with self.diagnosis_on_failure():
            wait_until(lambda: self.visit(domain) == status, PATIENCE, f"{domain}: {status}", 0.2)

    def confirm_container(self):
        """Writes the file as the watcher does. The application stands in for the container."""
        target = {"domains": [BLOG], "application-host": self.machine.address,
                  "application-port": HOME.port}
        sites = [{"name": "blog", "listen-port": 80, **target}]
        if ENGINE != "caddy":
            sites.append({"name": "ssh", "listen-port": TCP_PORT, "protocol": "tcp", **target})
        self.machine.file(CONTAINERS).write_text(json.dumps({
            "boot": self.machine.run("cat /proc/sys/kernel/random/boot_id").strip(),
            "containers": [{"id": "1", "name": "blog", "applications": sites}]}))
        self.wait_status(BLOG, "200")
        self.assertEqual(self.visit(BLOG, TCP_PORT), "000" if ENGINE == "caddy" else "200")

    def test_a_containers_address_is_not_used_after_a_reboot_until_it_is_confirmed(self):
        self.machine.run(f"scrimplb set http://{HOME.domain} application-host 127.0.0.1")
        self.confirm_container()
        self.machine.run(f"systemctl disable scrimplb; systemctl restart {ENGINE}")
        self.assertEqual(self.visit(BLOG), "200", "a restart of the proxy withdraws nothing")
        self.machine.cut_power()
        self.machine.boot()
        self.wait_status(HOME.domain, "200")
        self.assertEqual([self.visit(BLOG), self.visit(BLOG, TCP_PORT)], ["503", "000"])
        # The kernel has not really restarted, so the file must be made older than its boot.
        self.machine.run(f"touch --date 2020-01-01 {CONTAINERS}; systemctl start scrimplb")
        holds_for(lambda: self.visit(BLOG) != "200", 4, "the node does not use the old address")
        self.confirm_container()
        self.machine.file(CONTAINERS).unlink()
        wait_until(lambda: not self.machine.run("find /var/lib/scrimplb-* -name '*.at-boot*'"),
                   PATIENCE, "no file is left for the next boot", 0.2)

    def test_a_boot_keeps_a_configuration_that_something_else_has_written(self):
        self.confirm_container()
        target = self.machine.run("systemctl stop scrimplb;"
                                  "head -qn1 /var/lib/scrimplb-*/.*.at-boot-for").split()[0]
        self.machine.file(target).write_text("newer")
        self.machine.run("/usr/lib/scrimplb/scrimplb-boot")
        self.assertEqual(self.machine.file(target).read_text(), "newer")
        self.assertEqual(self.machine.run("find /var/lib/scrimplb-* -name '*.at-boot*'"), "")

    def open_websocket(self):
        client = self.enterContext(socket.create_connection((self.machine.address, 80), PATIENCE))
        client.sendall(f"GET /socket HTTP/1.1\r\nHost: {HOME.domain}\r\nConnection: Upgrade\r\n"
                       "Upgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
                       "Sec-WebSocket-Key: c2NyaW1wIHNjcmltcCBsYg==\r\n\r\n".encode())
        self.assertIn(b" 101 ", client.recv(4096))
        return client

    def wait_closed(self, websocket):
        wait_until(lambda: not websocket.recv(4096), PATIENCE, "the WebSocket is closed")

    def disconnect(self, address, port):
        return int(self.machine.run(
            f"echo {address}:{port} >/run/to; scrimplb activation disconnect /run/to"))

    def test_it_closes_only_the_proxys_connections_to_upstreams(self):
        visitor = self.open_websocket()
        self.assertEqual(self.disconnect(*visitor.getsockname()), 0)
        with socket.create_server((visitor.getsockname()[0], 0)) as server:
            self.machine.run("systemd-run curl http://%s:%d" % server.getsockname())
            self.enterContext(server.accept()[0])
            self.assertEqual(self.disconnect(*server.getsockname()), 0)
        self.assertGreater(sum(self.disconnect(address, HOME.port)
                               for address in (self.machine.address, "127.0.0.1")), 0)
        self.wait_closed(visitor)

    @only_nginx
    def test_old_workers_end_only_if_a_new_guard_lacks_memory(self):
        # A ban on the WebSocket's own site would close it in any case.
        self.machine.run("mkdir -p /srv/blog; echo hello >/srv/blog/index.html;"
                         f"scrimplb serve http://{BLOG} /srv/blog")
        visitor = self.open_websocket()
        self.machine.run(f"scrimplb set http://{BLOG} deny 192.0.2.1")
        self.machine.run("scrimplb activation reclaim")
        self.assertIn("old-workers 1 1", self.machine.run("scrimplb activation status"))
        self.machine.run("echo 'MemAvailable: 1000 kB' >/run/meminfo; for unit in scrimplb "
                         "scrimplb-activate; do nsenter --mount --target "
                         "$(systemctl show --value --property MainPID $unit) "
                         "mount --bind /run/meminfo /proc/meminfo; done")
        self.machine.run(f"scrimplb set http://{BLOG} deny 192.0.2.1,127.0.0.1 --timeout 60s")
        self.assertEqual(self.visit(BLOG), "403")
        self.wait_closed(visitor)

    @only_nginx
    def test_only_the_operators_own_log_is_left_to_logrotate(self):
        logs = [self.machine.file(f"/var/log/nginx/{name}.log")
                for name in ("scrimplb-requests", "access", "error")]

        def wait_rotated(expected):
            wait_until(lambda: [log.stat().st_size < 1 << 20 for log in logs] == expected,
                       PATIENCE, f"the rotated logs are {expected}", 0.2)

        self.machine.run("touch /usr/sbin/logrotate; truncate --size 33M /var/log/nginx/*.log")
        wait_rotated([True, False, True])
        self.machine.run("rm /usr/sbin/logrotate")
        wait_rotated([True, True, True])
        self.visit(HOME.domain)
        wait_until(lambda: "curl" in logs[0].read_text(), PATIENCE, "nginx writes the new log")

        def open_files():
            return self.machine.run("ls -l /proc/$(cat /run/nginx.pid)/fd")

        wait_until(lambda: "/run/scrimplb-" in open_files(), PATIENCE, "nginx writes to spools")
        self.machine.run("systemctl kill --signal=KILL scrimplb; systemctl stop scrimplb")
        wait_until(lambda: "/run/scrimplb-" not in open_files(), PATIENCE, "nginx leaves them")


if __name__ == "__main__":
    unittest.main()
