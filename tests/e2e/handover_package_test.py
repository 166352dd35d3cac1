"""Under real systemd, scrimplb-nginx loads the handover module only into the nginx that it was
built for. Whatever happens to either package, nginx starts, reloads and serves the site."""

import hashlib
import os
import pathlib
import re
import shutil
import tempfile
import unittest

from harness.booted import BootedCase, debian_image
from harness.fleet import PATIENCE
from harness.process import run
from harness.unattended.world import HOME, start_application
from harness.wait import wait_until

INCLUDE = "/etc/nginx/modules-enabled/00-scrimplb-handover.conf"
UBUNTU = "Ubuntu Developers <ubuntu-devel-discuss@lists.ubuntu.com>"


def download(image, folder, release, *command):
    """Runs apt-get with the packages of `release`, as if on a machine with this image."""
    (folder / "partial").mkdir(parents=True)
    (folder / "lists/partial").mkdir(parents=True)
    sources = (image / "etc/apt/sources.list").read_text()
    (folder / "sources.list").write_text(re.sub("bookworm|trixie", release, sources)
                                         if release else sources)
    options = {"Dir::Etc::sourcelist": folder / "sources.list", "Dir::Cache": folder,
               "Dir::Etc::sourceparts": "/dev/null", "Dir::State::lists": folder / "lists",
               "Dir::Cache::archives": folder, "Dir::State::status": image / "var/lib/dpkg/status",
               "APT::Sandbox::User": "root", "APT::Install-Recommends": "false"}
    apt = ["apt-get", "--yes", *(f"-o{name}={value}" for name, value in options.items())]
    run(*apt, "update", seconds=600)
    run(*apt, *command, cwd=folder, seconds=1800)


class ModuleCase(BootedCase):
    def serve(self):
        self.machine = self.boot_balancer(self.packages)
        start_application(self.machine, HOME)
        self.machine.run(f"scrimplb serve http://{HOME.domain} {HOME.port}")
        self.wait_for_workers(has_module=True)

    def workers(self):
        """Returns the process ID and title of each worker that accepts connections."""
        lines = self.machine.try_run("ps -C nginx -o pid=,args=").stdout.splitlines()
        return dict(line.strip().split(" ", 1) for line in lines
                    if "worker process" in line and "shutting down" not in line)

    def wait_for_workers(self, has_module, former=()):
        title = "nginx: worker process" + (" (handover)" if has_module else "")
        with self.diagnosis_on_failure():
            wait_until(lambda: set((now := self.workers()).values()) == {title}
                       and not now.keys() & set(former), PATIENCE, f"new workers: {title}", 0.1)

    def check(self, has_module, commands=("reload", "restart")):
        for command in commands:
            former = self.workers()
            self.machine.run(f"systemctl {command} nginx")
            self.wait_for_workers(has_module, former)
            self.assertIn("home lb", self.machine.run(
                f"curl --include --connect-to ::127.0.0.1 http://{HOME.domain}/"))
        self.assertNotIn("exited on signal", self.machine.run("cat /var/log/nginx/error.log"))


class Updates(ModuleCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        download(cls.image, cls.folder / "nginx", "", "download", "nginx")

    def copy_update(self, **fields):
        """Makes /srv/nginx.deb: Debian's package with another program, and these control fields."""
        tree = pathlib.Path(tempfile.mkdtemp(dir=self.folder), "tree")
        run("dpkg-deb", "--raw-extract", *(self.folder / "nginx").glob("*.deb"), tree)
        program, sums, control = (tree / name for name in (
            "usr/sbin/nginx", "DEBIAN/md5sums", "DEBIAN/control"))
        self.updates = getattr(self, "updates", 0) + 1
        program.write_bytes(program.read_bytes() + bytes(self.updates))
        sums.write_text(re.sub(r"\w+(?=  usr/sbin/nginx)",
                               hashlib.md5(program.read_bytes()).hexdigest(), sums.read_text()))
        text = control.read_text()
        # The image's nginx-common may be older than this download.
        for name, value in {"Depends": "nginx-common", **fields}.items():
            text = re.sub(rf"(?m)^{name}: (.*)", f"{name}: {value}", text)
        control.write_text(text)
        run("dpkg-deb", "-Znone", "--build", tree, tree.with_name("nginx.deb"))
        shutil.copy(tree.with_name("nginx.deb"), self.machine.file("/srv"))

    def test_it_stays_on_through_a_security_update(self):
        self.serve()
        self.copy_update(Version=r"\1+b1")
        self.machine.run("dpkg --no-triggers --unpack /srv/nginx.deb")
        self.check(True, ["reload"])  # The master is still the former program.
        self.machine.run("dpkg --no-triggers --configure nginx")
        self.wait_for_workers(has_module=False)
        self.check(False)
        self.machine.run("dpkg --triggers-only --pending")
        self.wait_for_workers(has_module=True)
        self.check(True)
        self.copy_update(Version=r"\1+b2")
        self.machine.run("apt-get install --yes /srv/nginx.deb")
        self.wait_for_workers(has_module=True)
        self.assertEqual(self.machine.run("dpkg --audit"), "")

    def test_another_nginx_runs_without_it(self):
        self.serve()
        self.machine.run("dpkg --remove libnginx-mod-stream")  # It needs Debian's ABI.
        for fields in ({"Provides": "nginx-abi-9.9.9-1"}, {"Maintainer": UBUNTU},
                       {"Version": r"\1ubuntu1"}, {"Provides": "httpd"}):
            self.copy_update(**fields)
            self.machine.run("dpkg --install /srv/nginx.deb")
            self.check(False, ["restart", "reload"])

    def test_a_program_that_the_owner_built_runs_without_it(self):
        self.serve()
        self.machine.run("systemctl stop nginx; cp /usr/sbin/nginx /usr/local/sbin;"
                         "/usr/local/sbin/nginx")
        self.wait_for_workers(has_module=False)
        self.machine.run("/usr/local/sbin/nginx -s stop")
        wait_until(lambda: self.machine.try_run("pgrep nginx").returncode, PATIENCE, "it stops")
        self.machine.run("echo >>/usr/sbin/nginx; dpkg-reconfigure scrimplb-nginx")
        self.check(False, ["start", "reload"])

    def test_nginx_outlives_the_removal_and_the_purge(self):
        self.serve()
        self.machine.run("dpkg --remove scrimplb-nginx scrimplb")
        self.check(False)
        self.machine.install(self.packages, "scrimplb", "scrimplb-nginx")
        self.wait_for_workers(has_module=True)
        # A downgrade to a version without the module leaves only the include.
        self.machine.run("rm -r /usr/lib/scrimplb/nginx-module")
        self.check(False)
        self.machine.run("dpkg --purge scrimplb-nginx scrimplb; systemctl reload nginx;"
                         "systemctl restart nginx")
        self.assertEqual(self.machine.run("find /etc /var/lib -name '*handover*'"), "")

    def test_the_owner_can_turn_it_off(self):
        self.serve()
        self.machine.run(f"sed -i 's/^include/#&/' {INCLUDE}")
        self.machine.install(self.packages, "scrimplb", "scrimplb-nginx")
        self.check(False)

    def test_it_stays_off_where_load_module_would_come_too_late(self):
        self.machine = self.boot("lb")
        self.machine.run("dpkg --remove libnginx-mod-stream; cd /etc/nginx;"
                         "sed -i '/modules-enabled/d' nginx.conf;"
                         "echo 'include /etc/nginx/modules-enabled/*.conf;' >>nginx.conf")
        self.assertIn("too late", self.machine.install(self.packages, "scrimplb", "scrimplb-nginx"))
        self.machine.run("systemctl start nginx")
        self.wait_for_workers(has_module=False)


class NextDebian(ModuleCase):
    disk_megabytes = 2048

    @classmethod
    def make_image(cls):
        return debian_image(release="bookworm")

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        download(cls.image, cls.folder / "trixie", "trixie", "--download-only", "dist-upgrade")

    def test_it_is_on_again_after_the_upgrade_from_debian_12_to_13(self):
        self.serve()
        for deb in (self.folder / "trixie").glob("*.deb"):
            shutil.copy(deb, self.machine.file("/srv"))
        run(*self.machine.command("sh", "-c", "apt-get install --yes "
                                  "-o Dpkg::Options::=--force-confold /srv/*.deb"),
            env={**os.environ, "DEBIAN_FRONTEND": "noninteractive"}, seconds=1800)
        self.assertIn("nginx/1.26", self.machine.run("nginx -v"))
        self.wait_for_workers(has_module=True)
        self.check(True)
        self.machine.run(f"scrimplb serve http://other.{HOME.domain} {HOME.port}")


if __name__ == "__main__":
    unittest.main()
