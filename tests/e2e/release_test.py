"""The release folder and its install.sh, with real apt and rpm on machines without systemd.
release_systemd_test.py continues to a served site."""

import fcntl
import functools
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

from harness.installed import OURS, InstalledCase, InstalledMachine
from harness.pages import commands_of
from harness.process import ROOT
from harness.root import run
from repository_test import NATIVE, PAGE_URL, Bucket

BALANCER, BACKEND = commands_of("unattended.md", "Install from a release")
SOURCES = "/etc/apt/sources.list.d/scrimplb.sources"
RELEASE_URL = "/etc/scrimplb/release-url"
AMAZON_LINUX = 'ID="amzn"\nID_LIKE="fedora"\nPRETTY_NAME="Amazon Linux 2023"\n'


@functools.cache
def build_release(folder: pathlib.Path, packages: pathlib.Path) -> pathlib.Path:
    """Builds a release without an address. A placeholder stands in for the container image."""
    image, release = folder / "image.tar", folder / "release"
    image.write_text("image")
    subprocess.run([f"{ROOT}/packaging/release", release, "", packages, image], umask=0o077,
                   env={"PATH": os.environ["PATH"], "HOME": str(folder)}, capture_output=True,
                   check=True)
    return release


def add_program(machine: InstalledMachine, name: str, script: str) -> pathlib.Path:
    path = machine.file(f"/usr/local/bin/{name}")
    path.write_text(f"#!/bin/sh\n{script}\n")
    path.chmod(0o755)
    return path


class Installer(InstalledCase):
    def setUp(self) -> None:
        super().setUp()
        self.release = pathlib.Path(tempfile.mkdtemp(dir=self.folder), "release")
        shutil.copytree(build_release(self.folder, self.built), self.release)
        self.url = self.enterContext(Bucket(f"10.0.0.{OURS}", self.release)).url
        self.machine = self.add_bare_machine("10.0.0.5")
        self.root = self.machine.root
        self.root.run("sh", "-c", "rm -f /etc/apt/sources.list /etc/apt/*.d/*")
        self.root.file("/var/lib/man-db/auto-update").unlink(missing_ok=True)  # It is slow.
        self.root.file("/etc/apt/apt.conf.d/test").write_text('DPkg::Use-Pty "false";')
        shutil.copy(shutil.which("curl"), self.root.file("/usr/bin"))

    def command(self, command: str) -> list[str]:
        return ["sh", "-c", f"{command.replace(PAGE_URL, self.url)} --url {self.url}/"]

    def install(self, command: str) -> str:
        return self.root.run(*self.command(command))

    def installed(self) -> list[str]:
        return self.root.run("sh", "-c", "dpkg -l | awk '/^ii +scrimplb/ { print $2 }'").split()

    def assert_rejected(self, command: str, message: str, status: int = 1,
                        user: str | None = None) -> None:
        before = self.root.changes()
        done = self.root.try_run(*self.command(command), user=user)
        self.assertIn(message, done.stdout)
        self.assertEqual(done.returncode, status)
        self.assertEqual(self.root.changes(), before)
        self.assertEqual(list(self.root.file("/tmp").glob("tmp.*")), [])

    def set_system(self, description: str) -> None:
        self.root.file("/etc/os-release").unlink()
        self.root.file("/etc/os-release").write_text(description)

    def test_a_backend_becomes_a_balancer_and_a_purge_removes_everything(self) -> None:
        with open(self.root.file("/var/lib/apt/lists/lock"), "wb") as lock:
            fcntl.lockf(lock, fcntl.LOCK_EX)
            with subprocess.Popen(self.root.command(*self.command(BACKEND)), text=True,
                                  env={"PATH": "/usr/sbin:/usr/bin"},
                                  stdout=subprocess.PIPE) as installer:
                self.assertTrue(any("Waiting for another" in line for line in installer.stdout))
                lock.close()
                self.assertIn("Next: scrimplb setup backend", installer.stdout.read())
        self.assertEqual(self.installed(), ["scrimplb"])
        self.assertEqual(self.root.file(RELEASE_URL).read_text(), f"{self.url}\n")
        self.assertNotRegex(self.root.run("apt-get", "update", "--error-on=any"), r"(?m)^[WEN]: ")
        self.assertIn(self.url, self.root.run("apt-cache", "policy", "scrimplb-nginx"))

        self.assertIn("Next: scrimplb setup balancer", self.install(BALANCER))
        self.assertEqual(self.installed(), ["scrimplb", "scrimplb-nginx"])
        self.assert_rejected(f"{BALANCER} --proxy caddy", "scrimplb-nginx is installed")
        self.assert_rejected(BALANCER.replace("|", "| sed 's/^version=.*/version=0.1/' |"),
                             "newer than this release (0.1)")

        self.root.run("dpkg", "--purge", "scrimplb-nginx", "scrimplb")
        self.assertEqual([path for path in self.root.changes() if "scrimp" in path], [])

    def test_an_apt_source_of_the_administrator_is_kept(self) -> None:
        own = self.root.file("/etc/apt/sources.list.d/own.list")
        own.write_text(f"deb [trusted=yes] {self.url}/ stable main\n")
        self.install(f"{BALANCER} --proxy haproxy")
        self.assertEqual(self.installed(), ["scrimplb", "scrimplb-haproxy"])
        self.assertFalse(self.root.file(SOURCES).exists())
        own.rename(self.root.file(SOURCES))
        self.root.run("dpkg", "--purge", "scrimplb-haproxy", "scrimplb")
        self.assertTrue(self.root.file(SOURCES).exists())

    def test_wrong_arguments_and_unsupported_systems_change_nothing(self) -> None:
        for arguments, message in (
                ("", "choose a role"), ("balanser", "unknown argument 'balanser'"),
                ("balancer backend", "only one role"), ("balancer --proxy iis", "unknown proxy"),
                ("backend --proxy nginx", "only to a balancer"), ("backend #", "with --url"),
                ("backend --url #", "needs a value"), ("backend --url example.com #", "https://"),
                ("backend --url 'https://a b' #", "unsupported character")):
            with self.subTest(arguments):
                self.assert_rejected(BALANCER.replace("balancer", arguments), message, status=2)
        self.assert_rejected(BALANCER, "root privileges are required", user="daemon")
        for name, script, message in (
                ("getconf", "echo glibc 2.31", "is too old"),
                ("dpkg", "echo armhf", "for the architecture armhf"),
                ("apt-get", "echo E: No space; exit 100", "apt-get could not install"),
                ("getenforce", "echo Enforcing", "SELinux is enforcing")):
            program = add_program(self.machine, name, script)
            with self.subTest(name):
                self.assert_rejected(BALANCER, message)
            program.unlink()
        self.set_system('ID=alpine\nPRETTY_NAME="Alpine Linux"\n')
        self.assert_rejected(BALANCER, "Alpine Linux is not supported")

    def test_damaged_downloads_change_nothing(self) -> None:
        last, = self.release.glob("pool/*/scrimplb-nginx_*.deb")
        last.write_bytes(last.read_bytes()[:-1])
        self.assert_rejected(BALANCER, "is damaged")
        last.unlink()
        self.assert_rejected(BALANCER, "cannot download")
        script = (self.release / "install.sh").read_bytes().rstrip()
        for length in (len(script) // 2, script.rindex(b"echo"), len(script) - 1):
            (self.release / "install.sh").write_bytes(script[:length])
            self.assert_rejected(BALANCER, "Syntax error", status=2)

    def test_amazon_linux_gets_the_rpms(self) -> None:
        """rpm stands in for dnf, which would not find the RPMs' dependencies on Debian."""
        self.set_system(AMAZON_LINUX)
        add_program(self.machine, "dnf", 'shift 2; rpm --upgrade --replacepkgs --nodeps "$@"')
        self.assert_rejected(f"{BALANCER} --proxy caddy", "no scrimplb-caddy package (rpm)")
        shutil.copytree(self.release, self.root.file("/srv/release"))
        shutil.copy(f"{ROOT}/packaging/try-release", self.root.file("/srv"))
        self.assertIn("run this script again", self.root.run("/srv/try-release", "/srv/release"))
        self.assertFalse(self.root.file(SOURCES).exists())
        self.assertTrue(self.root.file(RELEASE_URL).exists())
        self.root.run("rpm", "--erase", "scrimplb-nginx", "scrimplb")
        self.assertFalse(self.root.file(RELEASE_URL).exists())

    def test_signed_checksums_cover_every_file(self) -> None:
        home = tempfile.mkdtemp(dir=self.folder)
        self.addCleanup(run, "gpgconf", "--homedir", home, "--kill", "gpg-agent")
        for command in commands_of("packaging/README.md", "Verify a download"):
            subprocess.run(command, shell=True, cwd=self.release, capture_output=True, check=True,
                           env={"PATH": os.environ["PATH"], "GNUPGHOME": home})
        files = {str(path.relative_to(self.release)): path.stat().st_mode
                 for path in self.release.rglob("*") if path.is_file()}
        listed = set((self.release / "SHA256SUMS").read_text().split()[1::2])
        self.assertEqual(files.keys() - listed, {"SHA256SUMS", "SHA256SUMS.asc"})
        self.assertIn(f"images/scrimplb-{NATIVE}.tar", listed)
        for name, mode in files.items():
            self.assertRegex(name, r"^[\w./-]+$")
            self.assertTrue(mode & 0o004, name)


class Architectures(unittest.TestCase):
    """packaging/release, with empty packages."""

    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.out = self.folder / "out"

    def build(self, architecture: str, version: str, glibc: str) -> list[pathlib.Path]:
        packages = pathlib.Path(tempfile.mkdtemp(dir=self.folder))
        (packages / "tree/DEBIAN").mkdir(0o755, parents=True)
        (packages / "tree/DEBIAN/control").write_text(
            f"Package: scrimplb\nVersion: {version}\nArchitecture: {architecture}\n"
            f"Depends: libc6 (>= {glibc})\n")
        run("dpkg-deb", "--build", packages / "tree", packages)
        for name in (f"scrimplb-{version}-1.rpm", "image"):
            (packages / name).write_text(architecture)
        return [packages, packages / "image"]

    def release(self, *inputs: pathlib.Path) -> subprocess.CompletedProcess[str]:
        return subprocess.run([f"{ROOT}/packaging/release", self.out, f"{PAGE_URL}/", *inputs],
                              env={"PATH": os.environ["PATH"], "HOME": str(self.folder),
                                   "SCRIMP_PUBLISHED_IMAGE": "registry.example/scrimplb:1-full"},
                              capture_output=True, text=True, check=False)

    def test_one_release_contains_both(self) -> None:
        amd64 = self.build("amd64", "1+git2", "2.34")
        done = self.release(*amd64, *self.build("arm64", "1+git2", "2.38"))
        self.assertIn("Warning: it needs glibc 2.38", done.stderr)
        script = (self.out / "install.sh").read_text()
        self.assertIn(f"url='{PAGE_URL}'\nversion='1+git2'\nglibc='2.38'\n", script)
        for name in ("amd64", "arm64"):
            self.assertRegex(script, rf"deb {name} scrimplb \w{{64}} pool/{name}/scrimplb_")
            self.assertRegex(script, rf"rpm {name} scrimplb \w{{64}} rpm/{name}/scrimplb-1\.git2")
            self.assertEqual((self.out / f"images/scrimplb-{name}.tar").read_text(), name)
        self.assertIn("Architectures: amd64 arm64",
                      (self.out / "dists/stable/InRelease").read_text())
        for role in ("balancer", "backend"):
            self.assertIn(f"image: registry.example/scrimplb:1-full\n    command: {role}\n",
                          (self.out / f"compose/{role}/compose.yaml").read_text())
        self.assertIn("compose/backend/compose.yaml", (self.out / "SHA256SUMS").read_text())

        done = self.release(*amd64, *self.build("arm64", "2", "2.34"))
        self.assertIn("different versions", done.stderr)
        self.assertEqual((self.out / "install.sh").read_text(), script)
        (self.out / "SHA256SUMS").unlink()
        self.assertIn("is not a release folder", self.release(*amd64).stderr)


class Tag(unittest.TestCase):
    """packaging/release-tag, in a copy of the tree whose ./dev only prints its input."""

    def setUp(self) -> None:
        self.tree = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.tree / "packaging").mkdir()
        for name in ("release-tag", "signing_key.sh"):
            shutil.copy(f"{ROOT}/packaging/{name}", self.tree / "packaging")
        (self.tree / "CMakeLists.txt").write_text("project(scrimplb VERSION 1.2.3 LANGUAGES CXX)\n")
        (self.tree / "dev").write_text('#!/bin/sh\necho "$@"; cat "$SCRIMP_REPOSITORY_KEY"\n')
        (self.tree / "dev").chmod(0o755)

    def release(self, tag: str, url: str, key: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            [self.tree / "packaging/release-tag", tag, url], capture_output=True, text=True,
            env={"PATH": os.environ["PATH"], "HOME": str(self.tree), "SCRIMP_SIGNING_KEY": key},
            check=False)

    def test_builds_only_with_a_key_a_matching_tag_and_https(self) -> None:
        run("env", "-u", "SCRIMP_REPOSITORY_KEY", f"XDG_CONFIG_HOME={self.tree}",
            "bash", f"{ROOT}/packaging/signing_key.sh")
        key = (self.tree / "scrimplb/repository-key.asc").read_text()
        self.assertEqual(self.release("v1.2.3", PAGE_URL, key).stdout,
                         f"release --url {PAGE_URL}\n{key}\n")
        for arguments, message in ((("v1.2.3", PAGE_URL, ""), "SCRIMP_SIGNING_KEY is not set"),
                                   (("v1.2.3", PAGE_URL, "text"), "must be an ASCII-armored"),
                                   (("v1.2.4", PAGE_URL, key), "does not match version 1.2.3"),
                                   (("v1.2.3", "http://example.com", key), "does not use HTTPS")):
            done = self.release(*arguments)
            self.assertEqual((done.returncode, done.stdout), (1, ""))
            self.assertIn(message, done.stderr)


if __name__ == "__main__":
    unittest.main()
