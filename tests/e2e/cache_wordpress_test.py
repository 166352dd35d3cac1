"""Debian's WordPress with MariaDB, with logged-in users and in Chromium, behind the cache."""

import getpass
import pathlib
import re
import shutil
import unittest

from harness.cached_logins import FILES, USERS, CachedEdits, CachedLogins
from harness.cached_site import BLOG
from harness.cached_visits import CachedVisits
from harness.case import ClusterCase
from harness.process import run
from harness.wait import wait_until

CONFIGURATION = """<?php
define('DB_NAME', 'blog'); define('DB_USER', 'root'); define('DB_PASSWORD', '');
define('DB_HOST', 'localhost:{socket}'); define('WP_HOME', '{url}'); define('WP_SITEURL', '{url}');
define('WP_HTTP_BLOCK_EXTERNAL', true); define('DISABLE_WP_CRON', true);
$_SERVER['HTTPS'] = 'on';
$table_prefix = 'wp_';
if (!defined('ABSPATH')) define('ABSPATH', __DIR__ . '/');
require_once ABSPATH . 'wp-settings.php';
"""
INSTALLATION = """
define('WP_INSTALLING', true);
function wp_mail() {{}}
require 'wp-load.php'; require 'wp-admin/includes/upgrade.php';
add_filter('pre_http_request', fn() => new WP_Error('offline'));
wp_install('Blog', '{0}', '{0}@scrimp.test', true, '', '{0}');
wp_create_user('{1}', '{1}', '{1}@scrimp.test');
wp_update_post(['ID' => 1, 'post_title' => 'First title']);
wp_insert_post(['post_title' => 'A hill', 'post_status' => 'publish', 'post_author' => 1,
                'post_excerpt' => 'With a photo.', 'meta_input' => ['_thumbnail_id' =>
                wp_insert_attachment(['post_mime_type' => 'image/png'], 'photo.png')]]);
update_option('show_avatars', 0);
"""
# Like the plugins for JWT or single sign-on, this one accepts a token in a header.
PLUGIN = """<?php
add_filter('determine_current_user', fn($id) =>
    preg_match('/token-of-([a-z]+)/', implode(' ', getallheaders()), $token)
        ? get_user_by('login', $token[1])->ID : $id, 30);
"""


class WordPress(CachedLogins, CachedEdits, CachedVisits, ClusterCase):
    def start_application(self, port):
        folder = pathlib.Path(self.cluster.directory)
        socket, code = folder / "database.sock", folder / "wordpress"
        database = ["--no-defaults", f"--datadir={folder}/database", f"--user={getpass.getuser()}"]
        run("mariadb-install-db", *database)
        self.run_server(["/usr/sbin/mariadbd", *database, f"--socket={socket}", "--skip-networking",
                         "--skip-grant-tables"])
        wait_until(socket.exists, 60, "the database listens")
        run("mariadb", "--no-defaults", f"--socket={socket}", "--execute=create database blog")
        run("cp", "--recursive", "--dereference", "/usr/share/wordpress", code)
        (code / "wp-config.php").write_text(CONFIGURATION.format(
            socket=socket, url=f"https://{BLOG}:{self.cluster.nginx.https_port}"))
        run("php", "-r", INSTALLATION.format(*USERS), cwd=code)
        for name in ("mu-plugins", "uploads"):
            (code / "wp-content" / name).mkdir(exist_ok=True)
        (code / "wp-content/mu-plugins/tokens.php").write_text(PLUGIN)
        shutil.copy(FILES / "photo.png", code / "wp-content/uploads")
        return self.run_server(["php", "-S", f"{self.cluster.balancer.address}:{port}"], cwd=code)

    def log_in(self, browser, name):
        browser.visit("/wp-login.php")
        browser.visit("/wp-login.php", {"log": name, "pwd": name})

    def edit(self, browser, title):
        posts = browser.visit("/wp-admin/edit.php")
        nonce, = re.findall(r'name="_inline_edit" value="(\w+)"', posts)
        browser.visit("/wp-admin/admin-ajax.php", {
            "action": "inline-save", "_inline_edit": nonce, "post_ID": 1, "post_type": "post",
            "post_title": title, "_status": "publish", "screen": "edit-post", "post_view": "list"})


if __name__ == "__main__":
    unittest.main()
