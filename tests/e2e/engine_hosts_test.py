"""The commands of README and docs/docker.md, typed unchanged on booted Debian 13 hosts with Docker
or Podman: both roles, an upgrade and a reboot, from a clone and from a release.

The real Dockerfile runs on a stand-in for Debian, whose compiler and apt only record that they ran.
"""

import pathlib
import shutil
import tempfile
import time
import unittest

from harness.booted import debian_image
from harness.container_hosts import INTERNET, RELEASE_HOST, VPS, ComposeCase, set_up_internet
from harness.machines.systemd import SystemdMachine
from harness.pages import blocks_of, command_of, commands_of, files_of, section_of
from harness.process import ROOT, Process, run
from harness.root import enter_namespace
from harness.wait import wait_until

PACKAGES = ("systemd-sysv", "dbus", "iproute2", "procps", "curl", "ca-certificates", "busybox",
            "iptables", "nftables", "docker.io", "docker-cli", "docker-buildx", "docker-compose",
            "docker-registry", "podman", "netavark")
DISABLED = ("docker", "docker.socket", "containerd", "docker-registry", "podman.socket",
            "podman-restart")
BASE = "docker.io/library/debian:13-slim"
PUBLISHED = f"{RELEASE_HOST}:5000/scrimplb:latest-full"
STAND_INS = {
    "apt-get": "cat /proc/sys/kernel/random/uuid >/tmp/updated",
    "python3": "cp -a /assembled /image && cp /tmp/compiled /tmp/updated /image/etc"}
COMPILER = "cat /proc/sys/kernel/random/uuid >/tmp/compiled"
# A booted machine's disk is an overlay, and its limits cannot be raised.
SETTINGS = {
    "/etc/containers/storage.conf": '[storage]\ndriver="vfs"\nrunroot="/run/containers/storage"\n'
                                    'graphroot="/var/lib/containers/storage"',
    "/etc/containers/containers.conf":
        '[containers]\ndefault_ulimits=["nofile=8192:8192","nproc=1024:1024"]\npids_limit=0\n'
        '[engine]\nruntime="runc"',
    "/etc/resolv.conf": f"nameserver {INTERNET}",
    "/etc/systemd/system/app.service":
        "[Service]\nExecStart=busybox httpd -f -p 8080 -h /srv\n"
        "[Install]\nWantedBy=multi-user.target",
    "/srv/index.html": "hello"}
REGISTRY = """version: 0.1
storage: {inmemory: {}}
http: {addr: "%s:5000", tls: {certificate: web.pem, key: web.key}}
"""


def engine_image():
    return debian_image(PACKAGES, DISABLED, "trixie")


def setUpModule():
    engine_image()  # The first call downloads it, which the test's own network does not allow.
    set_up_internet()


def write_script(path, text):
    path.unlink(missing_ok=True)
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)


class Docker(ComposeCase):
    engine = "docker"

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.image = engine_image()
        cls.disks = pathlib.Path(tempfile.mkdtemp(prefix="scrimp-engines-"))
        enter_namespace(cls.disks)
        assembled, base = cls.folder / "context/image", cls.folder / "base"
        shutil.copy(cls.folder / "web.pem", assembled / "etc/ssl/certs/ca-certificates.crt")
        run("cp", "-a", assembled, base)
        run("cp", "-a", assembled, base / "assembled")
        for name, text in STAND_INS.items():
            write_script(base / "usr/bin" / name, text)
        run("tar", "-cf", cls.folder / "base.tar", "-C", base, ".")
        # As Git for Windows does by default, the clone converts line ends where it may.
        clone = cls.folder / "clone"
        run("git", "-c", "core.autocrlf=true", "checkout-index", "--all", f"--prefix={clone}/",
            cwd=ROOT)
        assert b"\r" not in (clone / "dev").read_bytes()
        write_script(clone / "dev", COMPILER)
        run(f"{ROOT}/packaging/compose-files", PUBLISHED, cls.folder / "release/compose")
        (cls.folder / "registry.yaml").write_text(REGISTRY % INTERNET)
        registry = Process(
            ["env", "--chdir", cls.folder, cls.image / "usr/bin/docker-registry", "serve",
             "registry.yaml"], cls.folder / "registry.log")
        cls.addClassCleanup(registry.stop)

    def boot(self, name, address):
        host = SystemdMachine(name, pathlib.Path(tempfile.mkdtemp(dir=self.disks)), address,
                              self.image, megabytes=8000)
        self.addCleanup(host.close)
        host.boot()
        for path, text in SETTINGS.items():
            host.file(path).write_text(f"{text}\n")
        run("cp", "-a", self.folder / "clone", self.folder / "base.tar", self.folder / "web.pem",
            host.file("/srv"))
        host.run("cat /srv/web.pem >>/etc/ssl/certs/ca-certificates.crt")
        host.run("systemctl enable --now app")
        self.enter(host, "/srv/clone")
        self.type(host, f"docker import /srv/base.tar {BASE}")
        return host

    def enter(self, host, folder):
        """Makes `folder` the one in which the host's commands are typed."""
        host.folder = folder
        host.run(f"mkdir -p {folder}")
        self.prepare_engine(host)

    def prepare_engine(self, host):
        host.run("systemctl enable --now docker")

    def type(self, host, *commands, invitation=""):
        lines = [each.replace("docker ", f"{self.engine} ").replace("=INVITATION", f"={invitation}")
                 for each in commands]
        return host.run("\n".join([f"export HOME=/root; cd {host.folder}", *lines]))

    def wait_for_sites(self, host, *names):
        try:
            wait_until(lambda: {self.visit(name) for name in names} == {200}, 120,
                       f"{names} are served with trusted certificates", 0.1)
        except AssertionError:
            print(self.type(host, "docker compose logs"))
            raise

    def join(self, vps, home, backend_commands):
        override, = files_of(section_of("docker.md", "Add a backend"), "yaml")
        vps.file(f"{vps.folder}/compose.override.yaml").write_text(override)
        up, invite = blocks_of("docker.md", "Add a backend")[0]
        self.type(vps, up)
        self.wait_healthy(vps)
        self.type(vps, f"{invite} >/srv/invitation")
        self.type(home, *backend_commands, invitation=vps.run("cat /srv/invitation"))
        self.wait_healthy(home)
        self.type(home, "docker compose exec scrimplb scrimplb serve blog.example.com 8080")
        self.wait_for_sites(vps, "shop", "blog")

    def wait_healthy(self, host):
        check = "docker compose exec scrimplb /usr/lib/scrimplb/container/health"
        wait_until(lambda: self.type(host, f"{check} && echo healthy || true").endswith("healthy"),
                   120, f"the container on {host.name} is healthy", 0.5)

    def reboot(self, host):
        try:
            host.shut_down()
        except AssertionError:
            print(host.try_run("systemctl list-jobs; ps -ef --forest").stdout, host.diagnosis())
            raise
        host.boot()

    def versions(self, host):
        return self.type(
            host, "docker compose exec scrimplb cat /etc/compiled /etc/updated").split()[-2:]

    def test_both_roles_from_a_clone_and_from_a_release(self):
        vps, home = self.boot("vps", VPS), self.boot("home", "203.0.113.6")
        self.check_clone(vps, home)
        self.check_release(vps, home)

    def copy_image(self, laptop, server):
        platform = f"linux/{laptop.run('dpkg --print-architecture')}"
        self.type(laptop, *(each.replace("linux/amd64", platform)
                            for each in commands_of("docker.md", "Build on another computer")))
        shutil.move(laptop.file("/srv/clone/scrimplb.tar"), server.file("/srv/clone"))
        self.type(server, command_of("docker.md", "docker load --input"))

    def check_clone(self, vps, home):
        self.type(vps, *commands_of("README.md", "Run it with Docker"))
        self.wait_for_sites(vps, "shop")
        self.assertRegex(self.type(vps, "docker compose exec scrimplb cat /proc/1/status"),
                         r"NoNewPrivs:\s+1")
        self.copy_image(vps, home)
        self.join(vps, home, blocks_of("docker.md", "Add a backend")[1])
        self.assertEqual(self.versions(home), self.versions(vps), "it runs the copied image")
        for host in (vps, home):
            # The copied image was not built from the cache that Compose uses.
            self.type(host, "docker compose up -d --build")
            compiled, updated = self.versions(host)
            self.type(host, *commands_of("docker.md", "Upgrades and backups"))
            after = self.versions(host)
            self.assertEqual((after[0] == compiled, after[1] == updated), (True, False))
            self.type(host, "docker compose up -d --build")
            self.assertEqual(self.versions(host), after, "a rebuild keeps the updates")
        self.assertNotIn("balancer", self.type(home, "docker ps --no-trunc"))
        self.wait_for_sites(vps, "shop", "blog")
        for host in (vps, home):
            self.reboot(host)
        self.wait_for_sites(vps, "shop", "blog")

    def publish(self, builder):
        self.type(builder, f"docker tag scrimplb:0.7.0-full {PUBLISHED}",
                  f"docker push {PUBLISHED}", f"docker rmi {PUBLISHED}")

    def check_release(self, vps, home):
        self.publish(home)
        for host in (vps, home):
            self.type(host, "docker compose down --volumes")
            self.enter(host, "/srv/downloaded")
        # The balancer must have none of the image's layers.
        self.type(vps, "docker system prune --all --force")
        (download, up), backend_commands = blocks_of("docker.md", "Pull the image instead")
        self.type(vps, download)
        started = time.monotonic()
        self.type(vps, up, commands_of("docker.md", "Start a balancer")[1])
        self.wait_for_sites(vps, "shop")
        print(f"\n{self.engine}: trusted HTTPS after {time.monotonic() - started:.1f} s")
        self.join(vps, home, backend_commands)
        before = self.versions(vps)
        home.folder = "/srv/clone"
        self.type(home, "echo UPDATED=next >>.env", "docker compose build")
        self.publish(home)
        self.type(vps, command_of("docker.md", "docker compose pull"))
        upgrade = command_of("docker.md", "docker compose run --rm")
        broken = "/data/config/applications.d/broken.json"
        self.type(vps, f"docker compose exec scrimplb sh -c 'echo \"# a note\" >{broken}'")
        self.assertIn("broken.json: line 1", self.type(vps, f"{{ {upgrade}; }} 2>&1 || true"))
        self.assertEqual(self.versions(vps), before, "the container was not replaced")
        self.type(vps, f"docker compose exec scrimplb rm {broken}", upgrade)
        self.assertNotEqual(self.versions(vps), before)
        self.wait_for_sites(vps, "shop", "blog")


class Podman(Docker):
    engine = "podman"

    def prepare_engine(self, host):
        self.type(host, *commands_of("docker.md", "With Podman"))


if __name__ == "__main__":
    unittest.main()
