"""Serves the same folders with real Apache (apache2) and with Scrimp LB. A stranger must never get
a file from us that Apache withholds.

If SCRIMP_WEB_ROOTS names a folder, `Applications` compares its subfolders instead of Debian's."""

import os
import pathlib
import random
import subprocess
import unittest
import urllib.parse

from harness.case import WEB
from harness.fleet import PATIENCE
from harness.process import Process
from harness.wait import wait_until
from php_test import PhpCase

MODULES = ("mpm_event authz_core authz_host authz_user authn_core authn_file auth_basic "
           "access_compat alias autoindex deflate dir env expires filter headers mime negotiation "
           "remoteip rewrite setenvif").split()
APACHE = """ServerName {host}
Listen 127.0.0.1:8080
PidFile {folder}/apache.pid
ErrorLog {folder}/apache.log
User nobody
Group nogroup
TypesConfig /dev/null
RemoteIPHeader X-Forwarded-For
DocumentRoot {root}
DirectoryIndex index.php index.html
<Directory />
    AllowOverride All
    Require all granted
</Directory>
"""
BROWSER = "Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0"
DEBIAN_APPLICATIONS = pathlib.Path(__file__).resolve().parents[2] / "build" / "php-applications"
DEBIAN_ROOTS = ("usr/share/wordpress", "usr/share/dokuwiki", "var/lib/dokuwiki",
                "var/lib/roundcube", "usr/share/mediawiki", "usr/share/cacti/site",
                "usr/share/ldap-account-manager", "usr/share/shaarli")

NAMES = ("a.txt", "robots.txt", "B.CSV", "run.php", "in/a.txt", "in/run.php", "in/deep/c.png")
PASSWORD = "AuthType Basic\nAuthName x\nAuthUserFile /dev/null\nRequire valid-user"
ACCESS = ("Require all denied", "Require all granted", "Require ip 10.0.0.0/8", PASSWORD,
          "Deny from all", "Allow from all", "Order allow,deny", "Order deny,allow", "Satisfy any",
          "Allow from 10.0.0.1", "Deny from 10.0.0.1", "Require not ip 10.0.0.1",
          "<RequireAll>\nRequire all granted\nRequire not env hidden\n</RequireAll>",
          "<RequireAny>\nRequire local\nRequire method POST\n</RequireAny>", "Deny from env=hidden",
          "Allow from env=hidden", "Header set X-A b", "deny all;", "Options -Indexes")
SECTIONS = ("Files *.txt", "Files run.php", 'FilesMatch "(?<!robots)\\.txt$"', "Files ~ ^[a-c]",
            "FilesMatch (?i)\\.csv$", "Limit GET", "Limit POST", "LimitExcept GET",
            "LimitExcept POST", "IfModule !mod_php.c", "IfModule mod_rewrite.c",
            "IfModule !mod_authz_core.c", "IfVersion < 2.4", 'If "%{REQUEST_URI} =~ m#/in/#"',
            "If \"%{QUERY_STRING} == 'a' || ! -R '10.0.0.0/8'\"")
OTHERS = ("SetEnvIf Request_URI txt$ hidden", "BrowserMatchNoCase bot hidden", "RewriteEngine Off",
          "RewriteEngine On", "RewriteOptions Inherit", "RedirectMatch 404 \\.png$",
          "RedirectMatch 302 /in/ /", "RedirectMatch 301 CSV$ /")
CONDITIONS = ("%{REQUEST_FILENAME} -f", "%{REQUEST_FILENAME} !-f", "%{REQUEST_URI} !\\.php$",
              "%{HTTP_COOKIE} !session", "%{QUERY_STRING} union [OR]", "%{REQUEST_URI} csv [NC,OR]",
              "%{REMOTE_ADDR} !^10\\.", "%{THE_REQUEST} \\.txt\\s", "%{REQUEST_METHOD} =POST",
              "%{HTTP_USER_AGENT} ^$")
RULES = ("^in/ - [F]", "\\.txt$ - [L]", "!^in - [R=404]", "^a /index.php [L]", "^ - [S=1]",
         "^(in/)?run - [G]", ".* - [F]", "^b - [NC,C]", "c\\.png$ /login [R,L]")


def generated_htaccess(choices):
    def access():
        return "\n".join(choices.sample(ACCESS, choices.randint(1, 2)))

    def section():
        tag = choices.choice(SECTIONS)
        content = access() if tag.startswith("Limit") else choices.choice((access, access, rule))()
        return f"<{tag}>\n{content}\n</{tag.split()[0]}>"

    def rule():
        conditions = choices.sample(CONDITIONS, choices.randint(0, 2))
        lines = [f"RewriteCond {each}" for each in conditions]
        lines[-1:] = [each.replace(" [OR]", "").replace(",OR", "") for each in lines[-1:]]
        return "\n".join(["RewriteEngine On", *lines, f"RewriteRule {choices.choice(RULES)}"])

    makers = (access, section, section, rule, rule, lambda: choices.choice(OTHERS))
    return "".join(choices.choice(makers)() + "\n" for _ in range(choices.randint(1, 4)))


class BesideApache(PhpCase):
    maxDiff = None

    def setUp(self):
        super().setUp()
        os.chmod(self.directory, 0o755)
        self.link = pathlib.Path(self.directory, "apache-root")
        self.link.symlink_to(self.root)
        modules = "".join(f"LoadModule {each}_module /usr/lib/apache2/modules/mod_{each}.so\n"
                          for each in MODULES)
        config = self.write("apache.conf", modules + APACHE.format(
            host=WEB, folder=self.directory, root=self.link))
        apache = Process([*self.lb.network.command(), "/usr/sbin/apache2", "-DFOREGROUND", "-f",
                          config], f"{self.directory}/apache.out")
        self.addCleanup(apache.stop)
        wait_until(lambda: os.path.exists(f"{self.directory}/apache.pid"), PATIENCE, "Apache runs")

    def add_file(self, root, path):
        """A script prints its own name too, because it has no PHP tag."""
        self.write(os.path.join(root, path), f"[[{path}]]\n")

    def fetched(self, command, base, paths):
        urls = "".join(f'url = "{base}/{urllib.parse.quote(each)}"\n' for each in paths)
        output = subprocess.run(
            [*command, "--silent", "--insecure", "--user-agent", BROWSER, "--header",
             "Accept: text/html,*/*;q=0.8", "--write-out", "[[end]]", "--config", "-"],
            input=urls, text=True, capture_output=True, check=False).stdout.split("[[end]]")
        self.assertEqual(len(output), len(paths) + 1)
        return {path for path, body in zip(paths, output) if f"[[{path}]]" in body}

    def served_by_each(self, root, paths, *flags):
        """Returns the paths that Apache serves, and those that we serve."""
        self.link.unlink()
        self.link.symlink_to(root)
        by_apache = self.fetched(
            [*self.lb.network.command(), "curl", *flags, "--header", f"Host: {WEB}", "--header",
             "X-Forwarded-For: 203.0.113.9"], "http://127.0.0.1:8080", paths)
        return by_apache, self.fetched(["curl", *flags, "--connect-to", f"::{self.lb.address}"],
                                       f"https://{WEB}", paths)


class Generated(BesideApache):
    def test_we_withhold_what_apache_withholds(self):
        choices = random.Random(int(os.environ.get("SCRIMP_SEED", "131")))
        texts, paths = {}, []
        for number in range(250):
            for name in NAMES:
                paths.append(f"{number}/{name}")
                self.add_file(self.root, paths[-1])
            texts[str(number)] = [generated_htaccess(choices) for _ in range(choices.randint(1, 2))]
            for folder, text in zip(("", "/in"), texts[str(number)]):
                self.write(f"app/{number}{folder}/.htaccess", text)
        self.serve()
        for flags in (("--data", "a=1"), ()):
            by_apache, by_us = self.served_by_each(self.root, paths, *flags)
            self.assertEqual({path: texts[path.split("/")[0]] for path in by_us - by_apache}, {})
        print(f"{len(paths)} files, Apache serves {len(by_apache)}, we {len(by_us)}")
        self.assertLess(len(by_apache), 0.8 * len(paths))
        self.assertGreater(len(by_us), 0.9 * len(by_apache))


class Applications(BesideApache):
    def copy(self, source, root):
        """Copies the names of a package's files. Its links lead to the other unpacked files."""
        paths = []

        def add(path, name):
            while path.is_symlink():
                target = os.readlink(path)
                path = (DEBIAN_APPLICATIONS if target[0] == "/" else path.parent) / f"./{target}"
            if path.is_dir() and name.count("/") < 12:
                for each in sorted(path.iterdir()):
                    add(each, f"{name}/{each.name}".lstrip("/"))
            elif path.is_file() and os.path.basename(name) == ".htaccess":
                pathlib.Path(self.write(f"{root}/{name}", "")).write_bytes(path.read_bytes())
            elif path.is_file():
                paths.append(name)
                self.add_file(root, name)

        add(source, "")
        self.add_file(root, "index.php")
        return paths

    def test_stock_files_need_no_consent_and_protect_the_same_paths(self):
        other = os.environ.get("SCRIMP_WEB_ROOTS")
        sources = sorted(pathlib.Path(other).glob("*/")) if other else [
            DEBIAN_APPLICATIONS / each for each in DEBIAN_ROOTS]
        for number, source in enumerate(sources):
            with self.subTest(source.name):
                root = f"{self.directory}/{number}"
                paths = self.copy(source, root)
                self.assertNotIn(".htaccess", self.serve(root=root))
                wait_until(lambda: self.lb.get(path="/" + urllib.parse.quote(
                    max(paths, key=lambda each: each.count("/")))).status != 503, PATIENCE, "read")
                by_apache, by_us = self.served_by_each(root, paths)
                print(f"{source}: {len(paths)} files, Apache serves {len(by_apache)}, we "
                      f"{len(by_us)}")
                self.assertTrue(by_apache)
                self.assertEqual(by_us - by_apache, set())
                self.assertEqual({each for each in by_apache - by_us if "/." not in f"/{each}"
                                  and each.endswith((".css", ".js", ".png", ".php"))}, set())


if __name__ == "__main__":
    unittest.main()
