"""Debian's WordPress, DokuWiki and PostfixAdmin, each installed in Chromium after one `serve`. They
run with our packages and Debian's php-fpm under systemd. The node is stopped during the logins and
uploads of the first two.

If SCRIMP_SCREENSHOTS names a folder, the tests save pictures of the pages there."""

import base64
import os
import pathlib
import re
import unittest

from harness.booted import PACKAGES, BootedCase, debian_image
from harness.browser import Browser
from harness.pages import command_of
from harness.process import try_run
from harness.wait import wait_until

APPLICATIONS = ("php-fpm", "php-mysql", "php-xml", "php-gd", "php-sqlite3", "mariadb-server",
                "wordpress", "wordpress-theme-twentytwentythree", "dokuwiki", "postfixadmin")
PHOTO = pathlib.Path(__file__).resolve().parent / "applications" / "blog_files" / "photo.png"
PASSWORD = "correct-horse-battery-42"
WORDPRESS_CONFIG = """<?php
define('DB_NAME', 'blog'); define('DB_USER', 'blog'); define('DB_PASSWORD', 'blog');
define('WP_HTTP_BLOCK_EXTERNAL', true);
"""
LOADED_IMAGES = "return [...document.images].filter((i) => i.naturalWidth).map((i) => i.currentSrc)"


class Applications(BootedCase):
    disk_megabytes = 1024

    @classmethod
    def make_image(cls):
        return debian_image((*PACKAGES, *APPLICATIONS))

    def setUp(self):
        super().setUp()
        self.lb = self.boot_balancer(self.packages)
        self.browser = self.enterContext(Browser(
            "--ignore-certificate-errors", "--window-size=1100,800",
            f"--host-resolver-rules=MAP *.scrimp.test {self.lb.address}, MAP * ~NOTFOUND"))

    def serve(self, name, folder):
        self.domain = f"{name}.scrimp.test"
        command = command_of("php.md", "scrimplb serve blog.example.com /srv/wordpress --php")
        return self.lb.run(
            command.replace("blog.example.com", self.domain).replace("/srv/wordpress", folder))

    def open(self, path):
        self.browser.open(f"https://{self.domain}{path}")

    def submit(self, button, words, **fields):
        for name, value in fields.items():
            self.browser.find(f'[name="{name}"]').fill(value)
        self.browser.find(button).click()
        self.browser.wait_text(words, seconds=60)

    def upload(self, selector):
        wait_until(lambda: self.browser.find_all(selector), 60, "the field for a file")
        self.browser.find_all(selector)[0].type(str(PHOTO))

    def status_of(self, path):
        return try_run("curl", "--silent", "--insecure", "--output", "/dev/null", "--write-out",
                       "%{http_code}", "--connect-to", f"::{self.lb.address}",
                       f"https://{self.domain}{path}").stdout

    def assert_shows_photo(self, name):
        wait_until(lambda: [url for url in self.browser.run(LOADED_IMAGES)
                            if url.startswith(f"https://{self.domain}/") and "photo" in url],
                   60, "the page shows the photo")
        self.save_picture(name)

    def save_picture(self, name):
        if folder := os.environ.get("SCRIMP_SCREENSHOTS"):
            picture = base64.b64decode(self.browser.picture())
            pathlib.Path(folder, f"{name}.png").write_bytes(picture)

    def test_wordpress(self):
        self.lb.run("mariadb -e \"create database blog; "
                    "grant all on blog.* to blog@localhost identified by 'blog'\"")
        self.lb.file("/etc/wordpress/config-default.php").write_text(WORDPRESS_CONFIG)
        self.serve("blog", "/usr/share/wordpress")
        self.open("/")
        if self.browser.find_all("#language-continue"):
            self.submit("#language-continue", "Site Title")
        self.submit("#submit", "Success", weblog_title="Blog", user_name="owner",
                    admin_password=PASSWORD, admin_email="owner@scrimp.test")
        self.assertEqual(self.lb.run("mariadb -Ne \"select option_value from blog.wp_options "
                                     "where option_name = 'siteurl'\""), f"https://{self.domain}")
        self.lb.run("systemctl stop scrimplb")
        self.open("/wp-admin")
        self.submit("#wp-submit", "Dashboard", log="owner", pwd=PASSWORD)
        self.open("/wp-admin/options-permalink.php")
        self.browser.find('input[value="/%postname%/"]').click()
        self.submit("#submit", "updated")
        self.open("/wp-admin/media-new.php?browser-uploader")
        self.upload("#async-upload")
        self.submit("#html-upload", "Media Library")
        self.open("/wp-admin/post-new.php")
        link = self.browser.run("""return wp.apiFetch({path: "/wp/v2/media"}).then(([photo]) =>
            wp.apiFetch({path: "/wp/v2/posts", method: "POST", data: {title: "A hill",
                status: "publish", content: `<img src="${photo.source_url}">`}}))
            .then((post) => post.link)""")
        self.assertEqual(link, f"https://{self.domain}/a-hill/")
        self.browser.open(link)
        self.assert_shows_photo("wordpress")
        self.assertEqual([self.status_of(f"/wp-content/plugins/akismet/{each}")
                          for each in ("readme.txt", "akismet.php", "_inc/akismet.css")],
                         ["403", "403", "200"])

        self.lb.run("systemctl start scrimplb")
        self.lb.run("systemctl stop 'php*-fpm.service'")
        wait_until(lambda: "php-fpm is not running" in self.lb.try_run("scrimplb status").stdout,
                   90, "status names php-fpm", 1)
        status = self.lb.try_run("scrimplb status").stdout
        self.lb.run(re.search("`(systemctl start .*)`", status)[1])
        wait_until(lambda: self.status_of("/a-hill/") == "200", 90, "the post is back", 1)
        self.lb.shut_down()
        self.lb.boot()
        wait_until(lambda: self.status_of("/a-hill/") == "200", 90, "it is back after a reboot", 1)

    def test_dokuwiki(self):
        """The copy has the layout of DokuWiki's own archive, with `data` and `conf` inside."""
        self.lb.run("""cd /srv; cp -rL /usr/share/dokuwiki wiki; cd wiki; rm inc/preload.php
            cp -rL /etc/dokuwiki conf; cp -rL /var/lib/dokuwiki/data .; chmod -R u+w,a+rX .
            rm conf/local.php conf/*.auth.php
            sed -i "s|/var/lib/dokuwiki/data|./data|" conf/dokuwiki.php; chown -R www-data .""")
        self.serve("wiki", "/srv/wiki")
        self.open("/install.php")
        self.submit('[name="submit"]', "finished successfully", **{
            "d[title]": "Wiki", "d[superuser]": "owner", "d[fullname]": "Owner",
            "d[email]": "owner@scrimp.test", "d[password]": PASSWORD, "d[confirm]": PASSWORD})
        self.lb.run("""echo '$conf["userewrite"] = 2;' >>/srv/wiki/conf/local.php""")
        self.lb.run("systemctl stop scrimplb")
        self.open("/doku.php/hill?do=login")
        self.submit("#dw__login button", "Logged in as", u="owner", p=PASSWORD)
        self.open("/lib/exe/mediamanager.php")
        self.upload(".qq-upload-button input")
        self.browser.find("#mediamanager__upload_button").click()
        self.browser.find(".qq-upload-success")
        self.open("/doku.php/hill?do=edit")
        self.submit("#edbtn__save", "Last modified", wikitext="====== A hill ======\n{{photo.png}}")
        self.assertEqual(self.browser.run("return location.pathname"), "/doku.php/hill")
        self.assert_shows_photo("dokuwiki")
        private = ("/data/pages/hill.txt", "/data/media/photo.png", "/conf/users.auth.php",
                   "/conf/mime.conf", "/inc/init.php", "/bin/indexer.php", "/VERSION")
        self.lb.run("cd /srv/wiki; ls " + " ".join(each[1:] for each in private))
        self.assertEqual({self.status_of(each) for each in private}, {"403"})

        self.lb.run("systemctl start scrimplb")
        self.serve("packaged", "/usr/share/dokuwiki")
        self.open("/")
        self.browser.wait_text("Debian DokuWiki")

    def test_postfixadmin(self):
        self.lb.run("install -d -o www-data /srv/mail")
        self.lb.file("/etc/postfixadmin/config.local.php").write_text(f"""<?php
            $CONF = array_merge($CONF, ['configured' => true, 'database_type' => 'sqlite',
                'database_name' => '/srv/mail/db', 'emailcheck_resolve_domain' => 'NO',
                'encrypt' => 'php_crypt',
                'setup_password' => password_hash('{PASSWORD}', null)]);""")
        self.lb.run("install -o www-data /dev/null /srv/mail/db")
        self.assertIn("only /usr/share/postfixadmin/public is published",
                      self.serve("mail", "/usr/share/postfixadmin"))
        self.open("/setup.php")
        self.submit('[name="authenticate"] button', "Add Superadmin", setup_password=PASSWORD)
        self.submit('[name="create_admin"] button', "has been added", setup_password=PASSWORD,
                    username="owner@scrimp.test", password=PASSWORD, password2=PASSWORD)
        self.open("/")
        self.submit('[name="submit"]', "Logged in as", fUsername="owner@scrimp.test",
                    fPassword=PASSWORD)
        self.save_picture("postfixadmin")
        self.assertEqual(self.status_of("/config.local.php"), "404")


if __name__ == "__main__":
    unittest.main()
