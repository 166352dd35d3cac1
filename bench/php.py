"""WordPress's front page through Scrimp LB and through Caddy's php_fastcgi, on one php-fpm.

    bench/php.py [ROUNDS]     5 if none is given
"""

import contextlib
import dataclasses
import getpass
import os
import pathlib
import statistics
import sys
import time
from collections.abc import Callable

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tests" / "e2e"))

from harness.cluster import Cluster  # type: ignore  # noqa: E402
from harness.network import free_port  # type: ignore  # noqa: E402
from harness.php import PhpFpm  # type: ignore  # noqa: E402
from harness.process import Process, children_of, run, tidy_up_on_exit  # type: ignore  # noqa: E402
from harness.wait import wait_until  # type: ignore  # noqa: E402

SECONDS, CONNECTIONS = 9, 16
"""h2load never ends if connections close exactly at its end, and ours last ten seconds."""
OUR_SITES: dict[str, dict[str, object]] = {
    "plain": {}, "cache": {"cache": True}, "lifetime": {"cache-lifetime": "10s"}}
GOALS = {"plain": 1, "lifetime": 50}
"""Our rate divided by Caddy's."""
CONFIGURATION = """<?php
define('DB_NAME', 'blog'); define('DB_USER', 'root'); define('DB_PASSWORD', '');
define('DB_HOST', 'localhost:{socket}'); define('WP_HOME', 'https://' . $_SERVER['HTTP_HOST']);
define('WP_SITEURL', WP_HOME); define('WP_HTTP_BLOCK_EXTERNAL', true);
define('DISABLE_WP_CRON', true); $table_prefix = 'wp_';
if (!defined('ABSPATH')) define('ABSPATH', __DIR__ . '/');
require_once ABSPATH . 'wp-settings.php';
"""
INSTALLATION = """
define('WP_INSTALLING', true); function wp_mail() {} $_SERVER['HTTP_HOST'] = 'scrimp.test';
require 'wp-load.php'; require 'wp-admin/includes/upgrade.php';
add_filter('pre_http_request', fn() => new WP_Error('offline'));
wp_install('Blog', 'owner', 'owner@scrimp.test', true, '', 'owner');
"""


@dataclasses.dataclass
class Contender:
    name: str
    port: int
    pids: Callable[[], list[int]]
    rates: list[float] = dataclasses.field(default_factory=list)
    megabytes: list[float] = dataclasses.field(default_factory=list)

    @property
    def host(self) -> str:
        return f"{self.name}.scrimp.test"

    def measure(self, log: pathlib.Path) -> None:
        log.unlink(missing_ok=True)
        run("h2load", "--h1", f"--clients={CONNECTIONS}", f"--duration={SECONDS}",
            f"--log-file={log}", f"--connect-to=127.0.0.1:{self.port}", "-HAccept: text/html",
            "-HAccept-Encoding: gzip", f"https://{self.host}:{self.port}/")
        self.megabytes.append(sum(map(proportional_kb, self.pids())) / 1024)
        statuses = [line.split()[1] for line in log.read_text().splitlines()]
        if set(statuses) != {"200"}:
            raise RuntimeError(f"{self.name} responds with {set(statuses)}")
        self.rates.append(len(statuses) / SECONDS)
        time.sleep(2)  # PHP may still work on the requests of the last connections.


def proportional_kb(pid: int) -> int:
    rollup = pathlib.Path(f"/proc/{pid}/smaps_rollup").read_text()
    return int(rollup.partition("\nPss:")[2].split()[0])


def install_wordpress(folder: pathlib.Path, stack: contextlib.ExitStack) -> pathlib.Path:
    socket, code = folder / "database.sock", folder / "wordpress"
    database = ["--no-defaults", f"--datadir={folder}/database", f"--user={getpass.getuser()}"]
    run("mariadb-install-db", *database)
    stack.callback(Process(["/usr/sbin/mariadbd", *database, f"--socket={socket}",
                            "--skip-networking", "--skip-grant-tables"], folder / "db.log").stop)
    wait_until(socket.exists, 60, "the database listens")
    run("mariadb", "--no-defaults", f"--socket={socket}", "--execute=create database blog")
    run("cp", "--recursive", "--dereference", "/usr/share/wordpress", code)
    (code / "wp-config.php").write_text(CONFIGURATION.format(socket=socket))
    run("php", "-r", INSTALLATION, cwd=code)
    return code


def start_caddy(cluster: Cluster, code: pathlib.Path, php: str,
                stack: contextlib.ExitStack) -> Contender:
    port, folder, proxy = free_port(), code.parent, cluster.nginx
    (folder / "Caddyfile").write_text(
        f"{{\nadmin off\nauto_https off\n}}\ncaddy.scrimp.test:{port} {{\nbind 127.0.0.1\n"
        f"tls {proxy.chain} {proxy.key}\nroot * {code}\nencode gzip\nphp_fastcgi unix/{php}\n"
        "file_server\n}\n")
    caddy = Process(["caddy", "run"], folder / "caddy.log", cwd=folder, env={
        **os.environ, "XDG_DATA_HOME": str(folder), "XDG_CONFIG_HOME": str(folder)})
    stack.callback(caddy.stop)
    return Contender("caddy", port, lambda: [caddy.pid])


def start_ours(cluster: Cluster, code: pathlib.Path, php: str) -> list[Contender]:
    port, config = cluster.nginx.https_port, cluster.balancer.config
    config["load-balancer-config"]["traffic-metrics"] = True
    config["backend-config"] = {"applications": [
        {"name": name, "domains": [f"{name}.scrimp.test"], "listen-port": port,
         "folder": str(code), "php-fpm": php, **options} for name, options in OUR_SITES.items()]}
    cluster.start_balancer()
    return [Contender(name, port, lambda: [cluster.balancer.pid, cluster.nginx.pid,
                                           *children_of(cluster.nginx.pid)]) for name in OUR_SITES]


def main(rounds: int) -> int:
    tidy_up_on_exit()
    with contextlib.ExitStack() as stack:
        cluster = stack.enter_context(Cluster())
        folder = pathlib.Path(cluster.directory)
        code = install_wordpress(folder, stack)
        php = PhpFpm(folder, folder / "php.sock", workers=5)
        stack.callback(php.stop)
        caddy = start_caddy(cluster, code, php.listen, stack)
        contenders = [caddy, *start_ours(cluster, code, php.listen)]
        for each in contenders:
            wait_until(lambda: "Hello world" in cluster.client.get(each.host, each.port).body, 60,
                       f"{each.name} serves the page")
        cluster.wait_quiet()
        for _ in range(rounds):
            for each in contenders:
                each.measure(folder / "latencies")
    print("| | requests/s | divided by Caddy's | its range | MB |\n|---|---:|---:|---:|---:|")
    are_met = True
    for each in contenders:
        ratios = [ours / theirs for ours, theirs in zip(each.rates, caddy.rates)]
        are_met = are_met and statistics.median(ratios) >= GOALS.get(each.name, 0)
        print(f"| {each.name} | {statistics.median(each.rates):,.1f} "
              f"| {statistics.median(ratios):.2f} | {min(ratios):.2f} to {max(ratios):.2f} "
              f"| {statistics.median(each.megabytes):.1f} |")
    return 0 if are_met else 1


if __name__ == "__main__":
    sys.exit(main(int(sys.argv[1]) if len(sys.argv) > 1 else 5))
