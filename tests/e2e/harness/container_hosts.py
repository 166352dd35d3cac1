"""Hosts that run the full image from the shipped Compose files, in a network with a name server,
and with Pebble under the name of Let's Encrypt.

The image is the Dockerfile's last stage with the programs under test. SCRIMP_IMAGE names an archive
from `docker save` to use instead.
"""

import json
import os
import pathlib
import shlex
import shutil
import sys
import tempfile
import unittest

from .acme import Pebble
from .containers import Engine
from .dns_server import DnsServer
from .machines.namespace import NamespaceMachine
from .machines.network import SWITCH_ADDRESS, make_switch
from .network import network_for_module
from .node import SCRIMPLB
from .process import ROOT, Process, run, try_run
from .wait import NotInTime, wait_until

IMAGE = "scrimplb:0.7.0-full"
INTERNET = "203.0.113.2"
VPS = "203.0.113.5"
AUTHORITY = "acme-v02.api.letsencrypt.org"
RELEASE_HOST = "packages.example.com"
"""Serves the folder `release` of the test case."""
AUTHORITY_FRONT = """daemon off; master_process off; pid front.pid; events {{}}
http {{ server {{
    listen {address}:443 ssl; ssl_certificate web.pem; ssl_certificate_key web.key; access_log off;
    proxy_set_header Host $host;
    location = /directory {{ proxy_pass {pebble}/dir; }}
    location /compose/ {{ root release; }}
    location / {{ proxy_pass {pebble}; }}
}} }}"""


def set_up_internet():
    network_for_module()
    make_switch(SWITCH_ADDRESS, INTERNET)


class ComposeHost:
    """A machine with a container engine, on which `file` is the Compose file."""

    def __init__(self, case, name, address, file, gateway=INTERNET):
        self.folder = pathlib.Path(tempfile.mkdtemp(dir=case.folder))
        self.machine = NamespaceMachine(name, self.folder, address)
        case.addCleanup(self.machine.close)
        self.machine.network.run("ip", "route", "add", "default", "via", gateway)
        self.engine = Engine(self.folder / "e", self.machine.network.command())
        case.addCleanup(self.engine.close)
        if "SCRIMP_IMAGE" in os.environ:
            self.engine("load", "--input", os.environ["SCRIMP_IMAGE"])
        else:
            # Podman's default format has no health check.
            self.engine.execute(self.engine.kind, "build", "--tag", f"docker.io/library/{IMAGE}",
                                str(case.folder / "context"), BUILDAH_FORMAT="docker")
        self._files = [pathlib.Path(ROOT, file)]
        self.configure(container_name="scrimplb", volumes=[
            f"{case.folder}/web.pem:/etc/ssl/certs/ca-certificates.crt:ro",
            f"{case.folder}/resolv.conf:/etc/resolv.conf:ro"])

    def override(self, text):
        self._files.append(self.folder / f"override-{len(self._files)}.yaml")
        self._files[-1].write_text(text)

    def configure(self, **service):
        self.override(json.dumps({"services": {"scrimplb": service}}))

    def compose(self, line, **variables):
        """Runs a command line that begins with `docker compose`."""
        words = shlex.split(line.replace(" exec ", " exec -T "))[2:]
        return self.engine.execute(
            "docker-compose", "--project-name=test", *(f"--file={each}" for each in self._files),
            *words, ENGINE_SOCKET=str(self.engine.socket), **variables)

    def try_run(self, script, user="0"):
        return self.engine.try_execute(self.engine.kind, "exec", f"--user={user}", "scrimplb",
                                       "sh", "-ec", f"exec 2>&1; {script}")

    def run(self, script):
        done = self.try_run(script)
        assert done.returncode == 0, f"{script}: {done.stdout}{done.stderr}\n{self.logs()}"
        return done.stdout.strip()

    def logs(self):
        return self.engine.execute("sh", "-c", f"{self.engine.kind} logs scrimplb 2>&1")

    def health(self):
        """Runs the image's health check, which Podman does not do without systemd."""
        container, = json.loads(self.engine("inspect", "--type=container", "scrimplb"))
        return self.try_run(container["Config"]["Healthcheck"]["Test"][-1])

    def wait(self, condition, what, seconds=90):
        try:
            return wait_until(condition, seconds, what, 0.2)
        except NotInTime:
            print(self.logs(), self.try_run("scrimplb status").stdout, file=sys.stderr)
            raise

    def wait_healthy(self):
        self.wait(lambda: self.health().returncode == 0, "the container is healthy")


class ComposeCase(unittest.TestCase):
    """All names below example.com resolve to VPS."""

    @classmethod
    def setUpClass(cls):
        cls.folder = folder = pathlib.Path(tempfile.mkdtemp(prefix="scrimp-"))
        cls.addClassCleanup(shutil.rmtree, folder)
        run(sys.executable, "-B", "-m", "images.full", os.path.dirname(SCRIMPLB),
            folder / "context/image", cwd=f"{ROOT}/packaging")
        text = pathlib.Path(ROOT, "Dockerfile").read_text(encoding="utf-8")
        (folder / "context/Dockerfile").write_text(
            text[text.index("FROM scratch"):].replace("--from=build ", ""))
        names = cls.enterClassContext(DnsServer(INTERNET, folder))
        names.port = 53
        names.start("local=/#/", f"address=/example.com/{VPS}",
                    f"address=/{AUTHORITY}/{RELEASE_HOST}/{INTERNET}")
        (folder / "resolv.conf").write_text(f"nameserver {INTERNET}\n")
        run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256",
            "-nodes", "-subj", "/CN=test", "-keyout", "web.key", "-out", "web.pem", "-addext",
            f"subjectAltName=DNS:{AUTHORITY},DNS:{RELEASE_HOST},IP:127.0.0.1", cwd=folder)
        pebble = cls.enterClassContext(
            Pebble(folder, f"{folder}/web.pem", f"{folder}/web.key", 80, names.name))
        (folder / "root.pem").write_text(pebble.root())
        (folder / "front.conf").write_text(
            AUTHORITY_FRONT.format(address=INTERNET, pebble=pebble.url.removesuffix("/dir")))
        front = Process(["nginx", "-p", folder, "-c", "front.conf", "-e", "stderr"],
                        folder / "front.log")
        cls.addClassCleanup(front.stop)

    def add_home(self, file):
        """Returns a host behind a router with NAT."""
        router = NamespaceMachine("router", tempfile.mkdtemp(dir=self.folder),
                                  "203.0.113.101", "192.168.1.1")
        self.addCleanup(router.close)
        router.run("sysctl net.ipv4.ip_forward=1 net.ipv4.conf.{all,eth0}.send_redirects=0")
        router.network.run("nft", "table ip nat { chain out { type nat hook postrouting "
                           "priority srcnat; ip saddr 192.168.1.0/24 masquerade random; }; }")
        return ComposeHost(self, "home", "192.168.1.10", file, "192.168.1.1")

    def visit(self, name, address=VPS, enter=()):
        """Returns the status of NAME.example.com, or 0 without a trusted certificate."""
        return int(try_run(*enter, "curl", "--silent", "--noproxy", "*", "--max-time", "5",
                           "--cacert", self.folder / "root.pem", "--connect-to", f"::{address}",
                           "--output", os.devnull, "--write-out", "%{http_code}",
                           f"https://{name}.example.com/").stdout)

    def wait_served(self, host, name):
        host.wait(lambda: self.visit(name) == 200, f"{name} is served with a trusted certificate")
