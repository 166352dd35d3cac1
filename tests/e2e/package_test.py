"""The Debian packages, from their installation to their purge: in a root of their own, without
systemd as its first process, so units are checked as files and started by what stands in them."""

import json
import os
import pathlib
import platform
import re
import socket
import subprocess
import unittest

from harness.node import SCRIMPLB
from harness.packages import PackageCase
from harness.process import ROOT, Process
from harness.root import run
from harness.size import slow
from harness.wait import wait_until

NEEDRESTART = "/etc/needrestart/conf.d/scrimplb-tunnel.conf"
# All that an installation adds, beside the documents.
PROGRAM_FILES = {
    "/etc/scrimplb/scrimp.json", "/usr/bin/scrimplb", "/usr/lib/scrimplb/scrimplb-activate",
    "/usr/lib/scrimplb/scrimplb-fetch", "/etc/scrimplb/applications.d", "/etc/scrimplb/traefik",
    "/usr/lib/systemd/system/scrimplb.service", "/usr/lib/scrimplb/scrimplb-containers",
    "/usr/lib/scrimplb/scrimplb-tunnel", "/usr/lib/systemd/system/scrimplb-tunnel.service",
    "/usr/lib/systemd/system/scrimplb-containers.service", "/usr/lib/scrimplb/scrimplb-lexicon",
    "/usr/lib/scrimplb/scrimplb-boot", "/usr/lib/systemd/system/scrimplb-boot.service",
    "/usr/lib/scrimplb/scrimplb-conntrack", "/usr/lib/systemd/system/scrimplb-conntrack.service",
    "/usr/lib/systemd/system/scrimplb.service.d/50-conntrack.conf",
    "/usr/lib/scrimplb/scrimplb-permissions",
    *(f"/usr/lib/scrimplb/nginx-module/{name}" for name in ("enable", "loader.so", "module.load")),
    "/usr/lib/sysusers.d/scrimplb.conf", "/usr/lib/tmpfiles.d/scrimplb.conf", NEEDRESTART,
    "/usr/share/bash-completion/completions/scrimplb",
    "/usr/share/fish/vendor_completions.d/scrimplb.fish", "/usr/share/lintian/overrides/scrimplb",
    "/usr/share/man/man1/scrimplb.1.gz", "/usr/share/man/man5/scrimp.json.5.gz",
    "/usr/share/man/man8/scrimplb-activate.8.gz", "/usr/share/zsh/vendor-completions/_scrimplb"}
NGINX_FILES = {
    "/etc/nginx/conf.d/scrimplb.conf", "/usr/lib/systemd/system/scrimplb-activate.service",
    "/usr/lib/systemd/system/scrimplb-activate.socket", "/var/lib/scrimplb-nginx",
    "/etc/nginx/modules-enabled/zz-scrimplb.conf",
    "/usr/lib/systemd/system/nginx.service.d/50-scrimplb.conf"}
# What is no package's file: made by its scripts, and gone with a purge.
MADE = {
    "/etc/scrimplb/keyring.json", "/var/lib/scrimplb",
    "/etc/nginx/modules-enabled/00-scrimplb-handover.conf",
    "/etc/systemd/system/multi-user.target.wants/scrimplb.service",
    "/etc/systemd/system/multi-user.target.wants/scrimplb-boot.service",
    "/etc/systemd/system/sockets.target.wants/scrimplb-activate.socket"}
# A user is never taken away: files may be its own.
ACCOUNTS = {"/etc/passwd", "/etc/passwd-", "/etc/group", "/etc/group-", "/etc/shadow",
            "/etc/shadow-", "/etc/gshadow", "/etc/gshadow-"}
CONFIG = "/etc/scrimplb/scrimp.json"
KEYRING = "/etc/scrimplb/keyring.json"
EXAMPLE_LINES_MAX = 10
EXPOSURE = 15
"""The most that `systemd-analyze security` may say of the daemon, in tenths."""


def names(changes):
    """Paths that are neither documents nor systemd's notes about what is enabled."""
    return {path for path in changes if not path.startswith(
        ("/usr/share/doc/", "/var/lib/systemd/deb-systemd-helper-enabled"))}


def bumped(deb, version, folder):
    """The same package with another version and other contents of its configuration files."""
    tree = pathlib.Path(folder, deb.name.split("_")[0])
    run("dpkg-deb", "--raw-extract", deb, tree)
    control = tree / "DEBIAN" / "control"
    old = re.search(r"^Version: (.*)$", control.read_text(), re.M).group(1)
    control.write_text(control.read_text().replace(old, version))
    for path in (tree / "DEBIAN" / "conffiles").read_text().split():
        with open(tree / path.lstrip("/"), "a", encoding="utf-8") as conffile:
            conffile.write("\n")
    new = pathlib.Path(folder, f"{tree.name}_{version}.deb")
    run("dpkg-deb", "-Zgzip", "-z1", "--build", tree, new)
    return new


class Life(PackageCase):
    def test_installation_upgrade_removal_and_purge(self):
        self.root = self.new_root()
        self.before = self.root.changes()
        self.installs()
        key = self.root.file(KEYRING).read_text()
        self.upgrades()
        self.runs_its_scripts_again()
        self.removes()
        self.assertEqual(self.root.file(KEYRING).read_text(), key, "only a purge takes the key")
        self.purges()

    def added(self):
        return names(self.root.changes().keys() - self.before.keys()) - ACCOUNTS

    def installs(self):
        self.assertIn("Next: scrimplb setup balancer", self.install(self.root, *self.debs))
        # The module's builds and their link are named after the current versions of nginx.
        versioned = {path for path in self.added() if re.search(r"\d\.so$", path)}
        self.assertEqual(sorted(map(os.path.dirname, versioned)),
                         ["/usr/lib/scrimplb/nginx-module"] * 2 + ["/var/lib/scrimplb-handover"])
        self.assertEqual(self.added() - versioned, PROGRAM_FILES | NGINX_FILES | MADE)
        changed = {path for path, seen in self.before.items()
                   if seen[0] != "folder" and seen != self.root.changes().get(path)}
        self.assertEqual(changed - ACCOUNTS, set(), "nobody else's file is touched")
        self.has_a_user_and_a_key()

    def upgrades(self):
        mine = '{"lb": true, "bind-address": "127.0.0.1"}\n'
        self.root.file(CONFIG).write_text(mine)
        self.install(self.root, *(bumped(deb, "1:1.0", self.folder) for deb in self.debs))
        self.assertEqual(self.root.file(CONFIG).read_text(), mine, "a changed conffile is kept")
        include = self.root.file("/etc/nginx/conf.d/scrimplb.conf").read_text()
        self.assertTrue(include.endswith("\n\n"), "an unchanged one is the new version's")

    def runs_its_scripts_again(self):
        """As dpkg does after somebody pulled the plug."""
        for package in ("scrimplb", "scrimplb-nginx"):
            self.root.run(f"/var/lib/dpkg/info/{package}.postinst", "configure", "1:1.0")

    def removes(self):
        generated = "/var/lib/scrimplb-nginx/scrimplb.conf"
        self.root.file(generated).write_text("# generated\n")
        self.root.run("dpkg", "--remove", "scrimplb-nginx", "scrimplb")
        self.assertEqual(self.added(), {
            CONFIG, f"{CONFIG}.dpkg-dist", KEYRING, "/etc/nginx/conf.d/scrimplb.conf", generated,
            "/etc/nginx/modules-enabled/zz-scrimplb.conf", NEEDRESTART,
            "/var/lib/scrimplb", *(path for path in MADE if ".wants/" in path)})
        self.root.run("nginx", "-t")

    def purges(self):
        included = self.root.file("/etc/nginx/snippets/my limits.conf")
        included.write_text(
            "events { worker_connections 4096; # Was 768 before scrimplb setup.\n}\nstream {\n"
            "    include /var/lib/scrimplb-nginx/scrimplb.stream*; # Added by scrimplb setup.\n}\n")
        self.root.run("dpkg", "--purge", "scrimplb-nginx", "scrimplb")
        self.assertEqual(included.read_text(), "events { worker_connections 768;\n}\nstream {\n}\n")
        included.unlink()
        after = self.root.changes()
        self.assertEqual(after.keys() - self.before.keys() - ACCOUNTS, set())
        gone = {path for path, seen in self.before.items() if after.get(path) != seen}
        self.assertEqual(gone - ACCOUNTS, set())
        self.assertIn("scrimplb", self.root.run("id", "scrimplb"))

    def has_a_user_and_a_key(self):
        account = self.root.run("getent", "passwd", "scrimplb")
        self.assertIn("/var/lib/scrimplb:/usr/sbin/nologin", account)
        owned = self.root.run("stat", "-c", "%U:%G %a %n", KEYRING, "/var/lib/scrimplb", CONFIG,
                              "/etc/scrimplb", "/var/lib/scrimplb-nginx").splitlines()
        self.assertEqual(owned, [
            f"scrimplb:scrimplb 600 {KEYRING}", "scrimplb:scrimplb 750 /var/lib/scrimplb",
            f"root:root 644 {CONFIG}", "root:root 755 /etc/scrimplb",
            "root:root 755 /var/lib/scrimplb-nginx"])
        listed = self.root.run("scrimplb", "keyring", "list", "--file", KEYRING, user="scrimplb")
        self.assertRegex(listed, r"1 key: [0-9a-f]{8} \(encrypts\)")


class OtherProxies(PackageCase):
    def test_their_packages_exclude_each_other_and_leave_nothing(self):
        for proxy in ("haproxy", "caddy"):
            root = self.new_root()
            before = root.changes()
            self.assertNotIn("Caddyfile", self.install(root, *self.debs_for(proxy)))
            self.assertIn(f"/usr/lib/systemd/system/{proxy}.service.d/50-scrimplb.conf", root.changes())
            with self.assertRaisesRegex(AssertionError, "conflicts with scrimplb-proxy"):
                self.install(root, *self.debs)
            root.run("dpkg", "--purge", f"scrimplb-{proxy}", "scrimplb")
            self.assertEqual(root.changes().keys() - before.keys() - ACCOUNTS, set())

    def test_the_owner_of_a_caddyfile_is_told_that_it_is_replaced(self):
        root = self.new_root()
        root.file("/etc/caddy/Caddyfile").write_text("mine.example\n")
        self.assertIn("Caddy does not read /etc/caddy/Caddyfile", self.install(root, *self.debs_for("caddy")))


class OtherRelease(PackageCase):
    def test_debian_13_takes_the_package_of_12_and_12_refuses_that_of_13_before_it_installs(self):
        here = platform.freedesktop_os_release().get("VERSION_CODENAME")
        if here not in ("bookworm", "trixie"):
            self.skipTest("packages are built for Debian 12 and 13")
        other = "trixie" if here == "bookworm" else "bookworm"
        program = next(deb for deb in self.debs if "nginx" not in deb.name)
        plan = subprocess.run(["mmdebstrap", "--simulate", "--variant=apt", f"--include={program}",
                               other, "/dev/null"], capture_output=True, text=True, check=False)
        if other == "trixie":
            self.assertEqual(plan.returncode, 0, plan.stderr)
        else:
            self.assertNotEqual(plan.returncode, 0)
            self.assertRegex(plan.stderr, r"scrimplb : Depends: lib\S+ .* but ")


class Installed(PackageCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.root = cls.new_root()
        cls.install(cls.root, *cls.debs)

    def test_the_default_configuration_runs_by_what_stands_in_the_unit(self):
        self.root.run("scrimplb", "validate", CONFIG)
        unit = self.root.file("/lib/systemd/system/scrimplb.service").read_text()
        start = re.search(r"^ExecStart=(.*)$", unit, re.M).group(1).split()
        user = re.search(r"^User=(.*)$", unit, re.M).group(1)
        self.assertIn("\nType=notify\n", unit)
        notices = self.enterContext(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM))
        notices.bind(str(self.root.file("/tmp/notify")))
        os.chmod(self.root.file("/tmp/notify"), 0o777)
        notices.settimeout(20)
        self.root.run("systemd-tmpfiles", "--create", "scrimplb.conf")
        daemon = Process(self.root.command(*start, user=user), self.folder / "daemon.log",
                         env={"PATH": "/usr/bin:/bin:/usr/sbin:/sbin", "NOTIFY_SOCKET": "/tmp/notify",
                              "STATE_DIRECTORY": "/var/lib/scrimplb"})
        self.addCleanup(daemon.stop)
        wait_until(lambda: b"READY=1" in notices.recv(4096), 20, "the daemon is ready")
        status = self.root.try_run("scrimplb", "status", "--format", "json")
        self.assertEqual(status.returncode, 3, status.stdout)
        told = json.loads(status.stdout)
        self.assertIn("no-backend", [problem["code"] for problem in told["problems"]])
        self.assertEqual(daemon.stop(), 0)
        log = (self.folder / "daemon.log").read_text()
        self.assertIn("listening on 127.0.0.1:9999", log, "a fresh node is on loopback only")
        self.assertIn("gossip is encrypted", log)

    def test_units_are_in_order_and_expose_little(self):
        units = [f"/lib/systemd/system/{name}" for name in (
            "scrimplb.service", "scrimplb-activate.service", "scrimplb-activate.socket")]
        self.assertEqual(self.root.run("systemd-analyze", "verify", "--man=no", *units).strip(), "")
        told = self.root.run("systemd-analyze", "security", "--offline=yes",
                             f"--threshold={EXPOSURE}", units[0])
        print(told.splitlines()[-1])

    def test_the_examples_are_short_and_well_configured(self):
        for folder in ("two-machines", "aws-s3", "vps-dns", "home-lab"):
            for name in ("balancer.json", "backend.json"):
                text = pathlib.Path(ROOT, "examples", folder, name).read_text(encoding="utf-8")
                self.assertLessEqual(len(text.splitlines()), EXAMPLE_LINES_MAX, f"{folder}/{name}")
                self.root.run("scrimplb", "validate",
                              f"/usr/share/doc/scrimplb/examples/{folder}/{name}")

    def test_a_policy_of_the_example_allows_a_backend_to_read_and_a_balancer_more(self):
        balancer, backend = (json.loads(pathlib.Path(
            ROOT, "examples", "aws-s3", f"{role}-policy.json").read_text(encoding="utf-8"))
            for role in ("balancer", "backend"))
        listing, objects, keyring = backend["Statement"]
        self.assertEqual(keyring, balancer["Statement"][2])
        self.assertEqual(keyring["Action"], "ssm:GetParameter")
        self.assertEqual(listing, balancer["Statement"][0])
        self.assertEqual(objects["Action"], ["s3:GetObject"])
        self.assertLess(set(objects["Resource"]), set(balancer["Statement"][1]["Resource"]))

    def test_nginx_accepts_the_include_and_what_it_includes(self):
        self.root.run("nginx", "-t")
        self.root.file("/var/lib/scrimplb-nginx/scrimplb.conf").write_text("no_such_directive;\n")
        self.addCleanup(self.root.file("/var/lib/scrimplb-nginx/scrimplb.conf").unlink)
        refused = self.root.try_run("nginx", "-t")
        self.assertIn("/var/lib/scrimplb-nginx/scrimplb.conf", refused.stdout)

    def test_lintian_has_nothing_to_say(self):
        changes = next(self.built.glob("*.changes"))
        done = subprocess.run(["lintian", "--allow-root", "--fail-on", "error,warning", changes],
                              capture_output=True, text=True, check=False)
        self.assertEqual((done.returncode, done.stdout), (0, ""), done.stderr)

    @slow
    def test_the_same_commit_makes_the_same_packages(self):
        # The packages that the suites share have a faster compression than those of a release.
        first, again = self.folder / "first", self.folder / "again"
        for folder in (first, again):
            run(f"{ROOT}/packaging/build", os.path.dirname(SCRIMPLB), folder)
        self.assertEqual(len(list(first.glob("*.deb"))), len(list(self.built.glob("*.deb"))))
        for deb in first.glob("*.deb"):
            self.assertEqual(deb.read_bytes(), (again / deb.name).read_bytes(), deb.name)


if __name__ == "__main__":
    unittest.main()
