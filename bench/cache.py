"""A rush for one slow page through Scrimp LB's cache, beside Traefik, Caddy and Varnish.

The page has 20 kB and a lifetime of 5 s, and takes 50 ms on each of two workers. Traefik, if it is
on the PATH, and Caddy have no cache. Varnish runs behind nginx for TLS, and may serve expired pages
for three days. At the end, the applications are stopped.

    bench/cache.py [ROUNDS]     5 if none is given
"""

import contextlib
import dataclasses
import json
import os
import pathlib
import shutil
import statistics
import sys
import time
from collections.abc import Callable

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tests" / "e2e"))

from harness.cluster import Cluster  # type: ignore  # noqa: E402
from harness.network import free_port  # type: ignore  # noqa: E402
from harness.node import application  # type: ignore  # noqa: E402
from harness.process import Process, run, tidy_up_on_exit  # type: ignore  # noqa: E402
from harness.wait import wait_until  # type: ignore  # noqa: E402

HOST = "blog.scrimp.test"
SECONDS, CONNECTIONS, LIFETIME_SECONDS, OUTAGE_VISITORS = 9, 64, 5, 100
"""h2load never ends if connections close exactly at its end, and ours last ten seconds."""
OURS, TRAEFIK, CADDY, VARNISH = "Scrimp LB", "Traefik", "Caddy", "Varnish"
GOALS = {TRAEFIK: 100, VARNISH: 1}
"""Our rate divided by the rival's."""
APPLICATION = f"""
import time
def application(environment, start_response):
    if environment["PATH_INFO"] == "/page":
        with open("requests", "a") as requests:
            requests.write("x")
        time.sleep(0.05)
    start_response("200 OK", [("Content-Type", "text/html"), ("Content-Length", "20000"),
                              ("Cache-Control", "public, max-age={LIFETIME_SECONDS}")])
    return [20000 * b"x"]
"""


@dataclasses.dataclass
class Round:
    rate: float
    p99_ms: float
    forwarded: int


class Product:
    """A proxy with an application of its own."""

    def __init__(self, name: str, cluster: Cluster, stack: contextlib.ExitStack) -> None:
        self.name, self.cluster, self._stack = name, cluster, stack
        self.folder = pathlib.Path(cluster.directory, name.replace(" ", ""))
        self.folder.mkdir()
        (self.folder / "blog.py").write_text(APPLICATION)
        (self.folder / "requests").touch()
        self.port, self.application_port = free_port(), free_port()
        self.application = self.spawn("/usr/bin/gunicorn", "--workers=2", "blog",
                                      f"--bind=127.0.0.1:{self.application_port}")
        self.rounds: list[Round] = []

    def spawn(self, *command: str) -> Process:
        home = str(self.folder)
        environment = {**os.environ, "XDG_DATA_HOME": home, "XDG_CONFIG_HOME": home}
        process = Process(command, self.folder / "log", env=environment, cwd=self.folder)
        self._stack.callback(process.stop)
        return process

    def has_page(self) -> bool:
        response = self.cluster.client.get(HOST, self.port, "/page", seconds=30)
        return bool(response.status == 200 and len(response.body) == 20000)

    def measure(self) -> None:
        log, counter = self.folder / "latencies", self.folder / "requests"
        log.unlink(missing_ok=True)
        before = counter.stat().st_size
        run("h2load", "--h1", f"--clients={CONNECTIONS}", f"--duration={SECONDS}",
            f"--log-file={log}", f"--connect-to=127.0.0.1:{self.port}", "-HAccept: text/html",
            f"https://{HOST}:{self.port}/page")
        rows = [line.split() for line in log.read_text().splitlines()]
        if failed := sum(status != "200" for _, status, _ in rows):
            raise RuntimeError(f"{self.name}: {failed} of {len(rows)} requests failed")
        p99 = statistics.quantiles((int(row[2]) for row in rows), n=100)[-1] / 1000
        self.rounds.append(Round(len(rows) / SECONDS, p99, counter.stat().st_size - before))
        time.sleep(2)  # An application may still work on the requests of the last connections.


def start_ours(product: Product) -> None:
    cluster = product.cluster
    product.port = cluster.nginx.https_port
    config = cluster.balancer.config
    config["load-balancer-config"]["traffic-metrics"] = True
    config["backend-config"] = {"applications": [
        {**application("blog", product.port, product.application_port, [HOST]), "cache": True}]}
    cluster.start_balancer()


def start_traefik(product: Product) -> None:
    proxy = product.cluster.nginx
    (product.folder / "blog.yml").write_text(json.dumps({
        "tls": {"certificates": [{"certFile": proxy.chain, "keyFile": proxy.key}]},
        "http": {"routers": {"blog": {"rule": f"Host(`{HOST}`)", "service": "blog", "tls": {}}},
                 "services": {"blog": {"loadBalancer": {
                     "servers": [{"url": f"http://127.0.0.1:{product.application_port}"}]}}}}}))
    product.spawn("traefik", f"--entryPoints.websecure.address=127.0.0.1:{product.port}",
                  "--providers.file.filename=blog.yml", "--global.checkNewVersion=false")


def start_caddy(product: Product) -> None:
    proxy = product.cluster.nginx
    (product.folder / "Caddyfile").write_text(
        f"{{\nadmin off\nauto_https off\n}}\n{HOST}:{product.port} {{\nbind 127.0.0.1\n"
        f"tls {proxy.chain} {proxy.key}\nreverse_proxy 127.0.0.1:{product.application_port}\n}}\n")
    product.spawn("caddy", "run")


def start_varnish(product: Product) -> None:
    proxy, folder, port = product.cluster.nginx, product.folder, free_port()
    product.spawn("/usr/sbin/varnishd", "-F", "-j", "none", "-T", "none", "-n", f"{folder}/state",
                  "-a", f"127.0.0.1:{port}", "-b", f"127.0.0.1:{product.application_port}",
                  "-p", "default_grace=259200")
    paths = "".join(f"{kind}_temp_path {folder}/{kind};"
                    for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    (folder / "nginx.conf").write_text(f"""
        daemon off; worker_processes 2; pid {folder}/pid; events {{}}
        http {{
            access_log {folder}/access.log; keepalive_requests 1000000; {paths}
            upstream varnish {{ server 127.0.0.1:{port}; keepalive {CONNECTIONS}; }}
            server {{
                listen 127.0.0.1:{product.port} ssl; ssl_protocols TLSv1.3;
                ssl_certificate {proxy.chain}; ssl_certificate_key {proxy.key};
                location / {{
                    proxy_pass http://varnish; proxy_http_version 1.1;
                    proxy_set_header Connection '';
                }}
            }}
        }}""")
    product.spawn("/usr/sbin/nginx", "-e", "stderr", "-c", f"{folder}/nginx.conf")


STARTERS: dict[str, Callable[[Product], None]] = {
    OURS: start_ours, TRAEFIK: start_traefik, CADDY: start_caddy, VARNISH: start_varnish}


def report(products: list[Product]) -> bool:
    """Prints the medians and the visitors of the outage. Returns whether the goals are met."""
    print("| | requests/s | our rate divided by it | p99 | requests to the application "
          f"| of {OUTAGE_VISITORS} visitors in an outage |\n|---|---:|---:|---:|---:|---:|")
    are_met = True
    for product in products:
        rate, p99, forwarded = map(
            statistics.median, zip(*map(dataclasses.astuple, product.rounds)))
        ratio = statistics.median(
            ours.rate / each.rate for ours, each in zip(products[0].rounds, product.rounds))
        are_met = are_met and ratio >= GOALS.get(product.name, 0)
        served = sum(product.has_page() for _ in range(OUTAGE_VISITORS))
        print(f"| {product.name} | {rate:,.0f} | {ratio:.2f} | {p99:,.0f} ms | {forwarded:.0f} "
              f"| {served} |")
    return are_met


def main(rounds: int) -> int:
    tidy_up_on_exit()
    with contextlib.ExitStack() as stack:
        cluster = stack.enter_context(Cluster())
        products = [Product(name, cluster, stack) for name in STARTERS
                    if name != TRAEFIK or shutil.which("traefik")]
        for product in products:
            STARTERS[product.name](product)
            wait_until(product.has_page, 60, f"{product.name} serves the page")
        cluster.wait_quiet()
        for _ in range(rounds):
            for product in products:
                product.measure()
        for product in products:
            product.application.stop()
        time.sleep(4 * LIFETIME_SECONDS)
        are_met = report(products)
    return 0 if are_met else 1


if __name__ == "__main__":
    sys.exit(main(int(sys.argv[1]) if len(sys.argv) > 1 else 5))
