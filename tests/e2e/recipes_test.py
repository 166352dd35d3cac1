"""docs/recipes.md to the letter: its files and commands, on machines with our packages and a
network between them. Stand-ins play the applications, systemd, S3, EC2's metadata service, the CDN
and the router's DNS. Of the other proxies only Caddy is asked how it reads its line."""

import base64
import concurrent.futures
import hashlib
import json
import re
import subprocess
import threading
import unittest

from harness.caddy import CADDY
from harness.client import Client
from harness.echo import Echo
from harness.load import Load
from harness.login import Login
from harness.metadata_server import Imds
from harness.network import listen_on
from harness.pages import blocks_of, command_of, commands_of, files_of, section_of
from harness.root import run
from harness.s3_case import SECRET, TOKEN
from harness.s3_server import S3Server
from harness.setup_case import SetupCase
from harness.site_case import BACKEND, BALANCER, DOMAIN, OTHER
from harness.wait import wait_until

SPARE = "10.0.0.8"
WEB_SOCKETS = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"  # RFC 6455, 1.3


class Chat(threading.Thread):
    """An application that takes WebSockets, and says whatever it hears."""

    def __init__(self, machine):
        super().__init__(daemon=True)
        with machine.network.enter():
            self._listener = listen_on("0.0.0.0", 8080)
        self.start()

    def run(self):
        while True:
            connection, _ = self._listener.accept()
            threading.Thread(target=self._talk, args=(connection,), daemon=True).start()

    @staticmethod
    def _talk(connection):
        with connection:
            head = b""
            while not head.endswith(b"\r\n\r\n"):
                if not (byte := connection.recv(1)):
                    return
                head += byte
            found = re.search(rb"(?i)sec-websocket-key: (\S+)", head)
            if not found:
                connection.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
                return
            key = found[1].decode()
            accepted = base64.b64encode(hashlib.sha1((key + WEB_SOCKETS).encode()).digest())
            connection.sendall(b"HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\n"
                               b"Upgrade: websocket\r\nSec-WebSocket-Accept: %s\r\n\r\n" % accepted)
            while heard := connection.recv(4096):
                connection.sendall(heard)


class Recipes(SetupCase):
    networks = ("10.0.0", "192.168.1", "173.245.48")  # The last as if we were the CDN.

    def follow(self, commands, machine):
        """Types them on this machine."""
        for command in commands:
            self.carry_out(command, machine)

    def load(self):
        return Load(self.trusted, DOMAIN, 443, rate=20, address=BALANCER)

    def deploy(self, command, machine):
        """The stand-in for systemd is outside of the machine: the command waits while it works."""
        verb, _, restart = command.partition(" -- ")
        asked = machine.file("/root/asked")
        waits = "sh -c 'touch /root/asked; while [ -e /root/asked ]; do sleep 0.1; done'"
        with concurrent.futures.ThreadPoolExecutor() as threads:
            said = threads.submit(self.carry_out, f"{verb} -- {waits}", machine)
            wait_until(lambda: asked.exists() or said.done(), 60, "the command runs")
            try:
                self.carry_out(restart, machine)
            finally:
                asked.unlink(missing_ok=True)
            return said.result()

    def assert_none_failed(self, load):
        self.assertEqual(load.failed, [], load.summary())
        self.assertGreater(load.report["good"], 0)

    def trust(self, balancer):
        """It gets a certificate that the test trusts."""
        for name, text in zip(("chain", "key"), self.certificate):
            balancer.file(f"/etc/ssl/{name}.pem").write_text(text)
        balancer.systemctl("restart", "scrimplb")
        return balancer

    def two_backends(self):
        """Where the recipes begin."""
        balancer = self.trust(self.add_machine(BALANCER, "173.245.48.5", with_nginx=True))
        self.type(balancer, "scrimplb setup balancer")
        backends = [self.set_up_backend(balancer, address) for address in (BACKEND, OTHER)]
        for backend in backends:
            self.follow(commands_of("deployments.md", "Deployments"), backend)
        return balancer, *backends

    def test_the_cache(self):
        def source(path=""):
            return re.findall(r"x-cache-status: (\w+)", self.curl(
                f"curl --silent --insecure --include --connect-to ::{BALANCER} "
                f"https://blog.example.com/{path}"))

        balancer = self.set_up_balancer()
        backend = self.set_up_backend(balancer)
        self.follow(commands_of("cache.md", "Caching"), backend)
        self.assertEqual([source(), source(), source("api")], [["MISS"], ["HIT"], []])
        self.assertTrue(any(balancer.file("/var/cache/scrimplb-nginx").glob("??/*")))
        self.follow(commands_of("cache.md", "Empty the cache"), backend)
        self.assertEqual([source(), source()], [["MISS"], ["HIT"]])
        self.wait_for("% from the cache", lambda: source() and balancer.root.try_run(
            *command_of("cache.md", "scrimplb status").split()).stdout)

    def test_a_new_version_without_a_lost_request(self):
        balancer, *backends = self.two_backends()
        deploy = commands_of("deployments.md", "Zero-downtime restarts")[0]
        drain, *others = commands_of("deployments.md", "Drain a backend")
        with self.load() as load:
            for backend in backends:
                backend.install("shop", "the new shop")
                self.assertIn("safe to stop 'shop'", self.carry_out(drain, backend))
                for command in others:
                    self.carry_out(command, backend)
                self.wait_served(balancer, 2)
                self.assertIn("gets traffic from", self.deploy(deploy, backend))
        self.assert_none_failed(load)
        self.assertEqual(load.report["backends"].keys(), {"the shop", "the new shop"})

    def test_behind_cloudflare(self):
        balancer, *_ = self.two_backends()
        self.follow(commands_of("recipes.md", "Behind Cloudflare"), balancer)

        def visitor(source):
            """Whom the application sees, if this client speaks of another."""
            answer = Client(self.trusted, BALANCER, source).get(
                DOMAIN, 443, "/headers", {"X-Forwarded-For": "198.51.100.7"})
            return json.loads(answer.body)["x-real-ip"]
        wait_until(lambda: visitor("173.245.48.254") == "198.51.100.7", 120, "the CDN is believed")
        self.assertEqual(visitor("10.0.0.254"), "10.0.0.254")

    def test_web_sockets(self):
        balancer, *backends = self.two_backends()
        for backend in backends:
            backend.systemctl("stop", "shop")
            Chat(backend)
        self.follow(commands_of("recipes.md", "WebSockets"), backends[0])
        self.assertIn("proxy_read_timeout 14400", self.type(balancer, "scrimplb config render"))
        with Client(self.trusted, BALANCER).open(DOMAIN, 443) as talk:
            talk.sendall(f"GET / HTTP/1.1\r\nHost: {DOMAIN}\r\nConnection: Upgrade\r\n"
                         "Upgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
                         "Sec-WebSocket-Key: AAAA\r\n\r\n".encode())
            self.assertIn(b" 101 ", talk.recv(4096))
            self.carry_out("systemctl reload nginx", balancer)
            talk.sendall(b"after a reload")
            self.assertEqual(talk.recv(4096), b"after a reload")

    def test_a_home_lab(self):
        backend = self.set_up_backend(self.set_up_balancer("192.168.1.10"), "192.168.1.11")
        for name, port in (("photos", 2342), ("music", 4533)):
            backend.install(name, f"my {name}", port=port)
            backend.systemctl("start", name)
        names, = files_of(section_of("tls.md", "Disable HTTPS"), "text")
        self.follow(commands_of("tls.md", "Disable HTTPS"), backend)
        hosts = self.folder / "hosts"
        hosts.write_text(names)
        run("mount", "--bind", hosts, "/etc/hosts")  # Of this test alone.
        self.addCleanup(run, "umount", "/etc/hosts")
        look = command_of("tls.md", "curl http://photos")
        self.wait_for("my photos", lambda: self.curl(look))
        self.wait_for("my music", lambda: self.curl(look.replace("photos", "music")))

    def test_a_device_without_a_node(self):
        balancer = self.set_up_balancer(BALANCER, "192.168.1.10", flags=f"--address {BALANCER}")
        for address in ("192.168.1.20", "192.168.1.21"):
            self.run_application(self.add_machine(address), f"at {address}", port=5000)
        self.follow(commands_of("recipes.md", "Serve another device"), balancer)
        self.assertIn("at 192.168.1.20", self.visit(site="nas.example.com"))
        self.type(balancer, command_of("recipes.md", "scrimplb serve old"))
        self.assertIn("location: https://shop.example.com/a?b",
                      self.visit(site="old.example.com/a?b -i"))
        backend = self.set_up_backend(balancer)
        hosts = backend.file("/etc/hosts")
        hosts.write_text("10.0.0.30 printer\n")
        for address in ("10.0.0.30", "10.0.0.31"):
            self.run_application(self.add_machine(address), f"at {address}", port=631)
        serve = "scrimplb serve print.example.com printer:631"
        self.assertIn("not in device-networks", self.type(backend, serve, 1))
        setting, = files_of(section_of("recipes.md", "Serve another device"), "json")
        self.change(balancer, lambda file: file["load-balancer-config"].update(
            json.loads("{%s}" % setting.replace("192.168.1", "10.0.0"))))
        self.type(balancer, "scrimplb reload")
        self.type(backend, serve)
        self.assertIn("at 10.0.0.30", self.visit(site="print.example.com"))
        hosts.write_text("10.0.0.31 printer\n")
        self.wait_for("at 10.0.0.31", lambda: self.visit(site="print.example.com"))

    def test_containers_stay_off_if_the_engine_cannot_be_read(self):
        backend = self.set_up_backend(self.set_up_balancer())
        self.assertFalse(backend.is_running("scrimplb-containers"))
        backend.file("/run/docker.sock").touch()  # containers_test.py has real engines.
        self.is_refused(backend,
                        command_of("containers.md", "scrimplb setup") + " --timeout 2s </dev/null",
                        "the container engine at /run/docker.sock does not answer")
        self.assertFalse(backend.is_running("scrimplb-containers"))

    def test_a_login_in_front(self):
        backend = self.set_up_backend(self.set_up_balancer())
        with backend.network.enter():
            service = Login("0.0.0.0", 9091)
        self.addCleanup(service.close)
        self.type(backend, f"scrimplb serve {DOMAIN} 8080")
        self.follow(commands_of("access-control.md", "Single sign-on"), backend)
        self.assertIn("location: https://login.", self.visit(site=f"{DOMAIN} -i"))
        self.assertIn("the shop", self.visit(site=f"{DOMAIN} -b session=ann"))
        self.type(backend, "scrimplb unserve auth.example.com")
        self.wait_for("unavailable", lambda: self.visit(site=f"{DOMAIN} -b session=ann"))
        self.assertIn("the login service 'authelia' is not served",
                      self.type(backend, "scrimplb status || true"))

    def test_with_oauth2_proxy(self):
        backend = self.set_up_backend(self.set_up_balancer())
        with backend.network.enter():
            servers = [Login("0.0.0.0", 4180, path="/"), Echo("blog", "0.0.0.0", port=8081)]
        for server in servers:
            self.addCleanup(server.close)
        self.follow(commands_of("access-control.md", "With oauth2-proxy"), backend)
        for site, page in (("wiki.example.com", "the shop"), ("blog.example.com", '"blog"')):
            self.assertIn("location: https://login.", self.visit(site=f"{site} -i"))
            self.assertIn(page, self.visit(site=f"{site} -b session=ann"))
            self.assertIn(" 404", self.visit(site=f"{site}/oauth2/start -i"))

    def test_aws_with_s3_and_spot_instances(self):
        balancer = self.trust(self.add_machine(BALANCER, with_nginx=True))
        backends = [self.add_machine(BACKEND), self.add_machine(OTHER)]
        store = self.enterContext(S3Server("10.0.0.254", "my-seeds", "eu-central-1", True))
        for machine, address in zip((balancer, *backends), (BALANCER, BACKEND, OTHER)):
            metadata = self.enterContext(Imds("10.0.0.254", local_ipv4=address))
            roles = "/latest/meta-data/iam/security-credentials/"
            metadata.pages.update({roles: "role", roles + "role": json.dumps(
                {"Code": "Success", "AccessKeyId": "k", "SecretAccessKey": SECRET,
                 "Token": TOKEN})})
            machine.environment = {"AWS_ENDPOINT_URL_S3": store.url,
                                   "AWS_EC2_METADATA_SERVICE_ENDPOINT": metadata.url}
        on_balancer, (join, serve) = blocks_of("cloud-init/", "Spot instances from an image")
        self.follow(on_balancer, balancer)
        for backend in backends:  # The second is what an image of the first would be.
            self.run_application(backend)
            self.follow([f"echo {self.invite(balancer)} | {join}", serve], backend)
            self.assertIn(BALANCER, self.type(backend, "grep -q my-seeds /etc/scrimplb/scrimp.json"
                                                       " && scrimplb members"))
        self.wait_for("2 of 2 backends", lambda: self.carry_out(
            command_of("cloud-init/", "scrimplb explain shop"), balancer))
        with self.load() as load:
            backends[0].systemctl("stop", "scrimplb", "shop")  # In the order of the unit's Before=.
            self.wait_served(balancer, 1)
        self.assert_none_failed(load)

    def test_moving_from_another_proxy(self):
        recipe = section_of("recipes.md", "Migrate from another proxy")
        ask, = commands_of("recipes.md", "Migrate from another proxy")
        rows = [[re.findall(r"`+ ?(.*?) ?`+ \|", cell + " |")[0] for cell in line.split(" | ")]
                for line in re.findall(r"^\| (`.*) \|$", recipe, re.M)]
        _, _, lines, (domain, port, _, paths) = zip(*rows)
        caddyfile = f"{lines[0]}\n {lines[1]}\n}}\n"
        done = subprocess.run([CADDY, "adapt", "--adapter", "caddyfile", "--config", "/dev/stdin"],
                              input=caddyfile, capture_output=True, text=True, check=True)
        self.assertIn(f'"host":["{domain}"]', done.stdout)
        self.assertIn(f'"dial":"{BACKEND}:{port}"', done.stdout)
        self.type(self.set_up_backend(self.set_up_balancer()),
                  f"scrimplb serve {domain} {port} {paths}")
        self.assertIn("the shop", self.curl(ask + "api"))

    def test_when_the_balancer_s_machine_dies(self):
        balancer, *backends = self.two_backends()
        invite, = commands_of("high-availability.md", "Add a second balancer")
        spare = self.add_machine(SPARE, with_nginx=True)
        self.carry_out(invite, balancer)
        self.wait_served(spare, 2)
        balancer.network.unplug()
        self.assertIn("the shop", self.curl(
            f"curl --insecure --connect-to ::{SPARE} https://shop.example.com/"))
        self.wait_for("offline", lambda: backends[0].root.run("scrimplb", "members"))
        backends[0].systemctl("restart", "scrimplb")  # It finds the other one.
        self.wait_served(spare, 2)
        forget = command_of("operations.md", "scrimplb force-leave NODE")
        self.carry_out(forget.replace("NODE", balancer.name), spare)
        for machine in (spare, backends[1]):
            wait_until(lambda machine=machine: "offline" not in machine.root.run(
                "scrimplb", "members"), 60, "nobody waits for it")


if __name__ == "__main__":
    unittest.main()
