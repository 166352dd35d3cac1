"""The apt repository of ./dev package, as packaging/README.md uses it. Real apt installs from a web
server on the test's network, which reads paths as S3 does."""

import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest
import urllib.parse

from harness.http_service import HttpService, Reply, Request
from harness.installed import OURS, InstalledCase, InstalledMachine
from harness.pages import command_of, commands_of
from harness.process import ROOT
from harness.root import CommandFailed, run

PAGE_URL = "https://packages.example.com"
ADD, INSTALL = commands_of("packaging/README.md", "Use only the apt repository")
NATIVE = run("dpkg", "--print-architecture").strip()
LATER = "99.0+git1~2"


class Bucket(HttpService):
    """Serves a folder. As in S3, + is a space, and neither ./ nor // is simplified."""

    def __init__(self, address: str, folder: pathlib.Path) -> None:
        super().__init__(address)
        self._folder = folder

    def answer(self, request: Request) -> Reply:
        files = {f"/{path.relative_to(self._folder)}": path
                 for path in self._folder.rglob("*") if path.is_file()}
        path = files.get(urllib.parse.unquote_plus(request.path))
        return Reply(200, path.read_bytes()) if path else Reply(404)


class RepositoryCase(InstalledCase):
    """`repository` is served at `url`; `home` is that of the user who makes it."""

    def setUp(self) -> None:
        super().setUp()
        self.home = pathlib.Path(tempfile.mkdtemp(dir=self.folder))
        self.repository = self.home / "repository"
        self.url = self.enterContext(Bucket(f"10.0.0.{OURS}", self.repository)).url

    def publish(self, packages: pathlib.Path, architecture: str = NATIVE, url: str = "",
                **environment: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            [f"{ROOT}/packaging/repository", packages, self.repository, architecture, url],
            env={"PATH": os.environ["PATH"], "HOME": str(self.home), **environment}, umask=0o077,
            capture_output=True, text=True, check=True)

    def add_client(self, address: str = "10.0.0.5") -> InstalledMachine:
        """A machine whose apt knows no repository, and asks no questions."""
        machine = self.add_bare_machine(address)
        machine.root.run("sh", "-c", "rm -f /etc/apt/sources.list /etc/apt/*.d/*")
        machine.file("/var/lib/man-db/auto-update").unlink(missing_ok=True)  # It is slow.
        machine.file("/etc/apt/apt.conf.d/test").write_text(
            'APT::Get::Assume-Yes "true"; DPkg::Use-Pty "false";')
        return machine

    def follow(self, machine: InstalledMachine, *commands: str) -> str:
        return "".join(self.carry_out(command.replace(PAGE_URL, self.url), machine)
                       for command in commands)


class Repository(RepositoryCase):
    def repacked(self, version: str, architecture: str = NATIVE) -> pathlib.Path:
        """A folder with a balancer's packages, as another build would make them."""
        folder = pathlib.Path(tempfile.mkdtemp(dir=self.folder))
        for deb in self.debs:
            tree = folder / deb.name.partition("_")[0]
            run("dpkg-deb", "--raw-extract", deb, tree)
            control = tree / "DEBIAN" / "control"
            text = control.read_text().replace(run("dpkg-deb", "-f", deb, "Version")[:-1], version)
            control.write_text(text.replace(f": {NATIVE}\n", f": {architecture}\n"))
            run("dpkg-deb", "-Znone", "--build", tree, folder)
        return folder

    def test_a_machine_installs_and_upgrades_from_a_later_build(self) -> None:
        self.assertIn(ADD.replace(PAGE_URL, self.url),
                      self.publish(self.built, url=self.url).stdout)
        machine = self.add_client()
        self.assertNotRegex(self.follow(machine, ADD, INSTALL), r"(?m)^[WEN]: ")
        machine.root.run("scrimplb", "validate", "/etc/scrimplb/scrimp.json")

        shutil.rmtree(self.repository)
        self.publish(self.repacked(LATER))
        self.follow(machine, command_of("upgrading.md", "apt update && apt upgrade"))
        self.assertEqual(machine.root.run("dpkg-query", "-Wf", "${db:Status-Status} ${Version}\n",
                                          "scrimplb", "scrimplb-nginx"), f"installed {LATER}\n" * 2)

    def test_each_architecture_gets_the_packages_of_its_own_build(self) -> None:
        self.publish(self.repacked("1", "arm64"), "arm64")
        self.publish(self.repacked("2", "amd64"), "amd64")
        machine = self.add_client()
        self.follow(machine, *commands_of("packaging/README.md", "An apt repository alone"))
        for architecture, version in (("arm64", 1), ("amd64", 2)):
            apt = f"apt -o APT::Architecture={architecture} -o APT::Architectures={architecture}"
            self.follow(machine, f"cd /tmp; {apt} update; {apt} download scrimplb scrimplb-nginx")
            for name in (f"scrimplb_{version}_{architecture}", f"scrimplb-nginx_{version}_all"):
                self.assertTrue(machine.file(f"/tmp/{name}.deb").exists(), name)

    def test_apt_refuses_changed_files_and_another_key(self) -> None:
        self.publish(self.built, url=self.url)
        machine = self.add_client()
        self.follow(machine, ADD)
        for pattern, old, new, reason in (
                ("InRelease", b"Origin: s", b"Origin: S", "is not signed"),
                ("Packages", b"cheap", b"Cheap", "Hash Sum mismatch"),
                ("scrimplb_*.deb", b"100644", b"100666", "Hash Sum mismatch")):
            path, = self.repository.rglob(pattern)
            original = path.read_bytes()
            path.write_bytes(original.replace(old, new, 1))
            with self.subTest(pattern), self.assertRaisesRegex(CommandFailed, reason):
                self.follow(machine, INSTALL)
            path.write_bytes(original)

        self.publish(self.built, XDG_CONFIG_HOME=str(self.home / "stranger"))
        with self.assertRaisesRegex(CommandFailed, "NO_PUBKEY|Missing key"):
            self.follow(machine, "apt update --error-on=any")
        self.assertFalse(machine.file("/usr/bin/scrimplb").exists())
        self.follow(machine, ADD, "apt update --error-on=any")  # The remedy of the page.

    def test_the_secret_key_is_private_and_the_repository_readable(self) -> None:
        key = self.home / ".config/scrimplb/repository-key.asc"
        self.assertIn(str(key), self.publish(self.built).stdout)
        self.assertEqual(key.stat().st_mode & 0o777, 0o600)
        for path in self.repository.rglob("*"):
            self.assertTrue(path.stat().st_mode & 0o004, path)
            self.assertTrue(re.fullmatch(r"[\w.-]+", path.name), path)
            self.assertFalse(path.is_file() and b"PRIVATE KEY" in path.read_bytes(), path)

    def test_the_environment_names_a_key_file_or_a_key_of_the_keyring(self) -> None:
        public = self.repository / "scrimplb.asc"
        self.publish(self.built)
        expected = public.read_text()
        key = (self.home / ".config/scrimplb/repository-key.asc").rename(self.home / "own.asc")
        keyring = self.home / ".gnupg"
        keyring.mkdir(0o700)
        self.addCleanup(run, "gpgconf", "--homedir", keyring, "--kill", "gpg-agent")
        run("gpg", "--homedir", keyring, "--batch", "--import", key)
        for name in (str(key), "Scrimp LB repository"):
            public.unlink()
            self.publish(self.built, SCRIMP_REPOSITORY_KEY=name)
            self.assertEqual(public.read_text(), expected)
        for name in (str(public), str(self.home / "missing.asc")):
            with self.assertRaises(subprocess.CalledProcessError) as failure:
                self.publish(self.built, SCRIMP_REPOSITORY_KEY=name)
            self.assertIn(f"'{name}' is not a secret key", failure.exception.stderr)


if __name__ == "__main__":
    unittest.main()
