"""Counts the requests that are lost while sites are added, one at a time. It compares Scrimp LB
with and without its nginx module, stock nginx, Traefik if it is on the PATH, and Caddy.

    ./dev bench changes [CHANGES] 100 by default; run it as root on an idle machine

The products run side by side, each as installed. The clients are 40 ms away.
"""

import contextlib
import os
import pathlib
import sys
import time

from ..rivals import origin
from ..rivals.__main__ import create_images
from ..rivals.certificates import Authority
from ..rivals.machines import Images, Network
from ..rivals.products import CERTIFICATES, Caddy, Product, ScrimpLb, Traefik
from ..rivals.report import describe_machine, format_table
from ..rivals.results import CADDY, OURS, TRAEFIK
from ..rivals.sites import Site, numbered_site

from harness.process import tidy_up_on_exit  # type: ignore
from harness.traffic import Hosts, Traffic  # type: ignore
from harness.wait import wait_until  # type: ignore

LOAD = {"rate": 15, "talks": 5, "slow": 1}
PAUSE_SECONDS = 2.5
"""Traefik would combine changes that are less than two seconds apart."""
LOADED = Site("shop.example.com", port=8090)


class WithoutModule(ScrimpLb):
    def start(self, sites: list[Site]) -> None:
        self.shell("rm /var/lib/scrimplb-handover/*.so")
        super().start(sites)


class StockNginx(Product):
    """Debian's package, with a hand-written server block for each site."""

    def start(self, sites: list[Site]) -> None:
        self.reconfigure(sites, [])
        self._write_sites()
        self.machine.start_nginx()

    def add_site(self, site: Site) -> None:
        self.sites.append(site)
        self._write_sites()
        self.shell("nginx -s reload")

    def reconfigure(self, sites: list[Site], spare: list[Site]) -> None:
        self.sites = list(sites)
        self._install_certificates(sites + spare)

    def version(self) -> str:
        return self.shell("nginx -v").split()[-1]

    def _write_sites(self) -> None:
        self._write("/etc/nginx/conf.d/sites.conf", "server_names_hash_bucket_size 128;" + "".join(
            f"""
            server {{
                listen {origin.HTTPS_PORT} ssl http2; server_name {site.domain};
                ssl_certificate {CERTIFICATES}/{site.domain}.pem;
                ssl_certificate_key {CERTIFICATES}/{site.domain}.pem;
                location / {{
                    proxy_pass http://127.0.0.1:{site.port}; proxy_http_version 1.1;
                    proxy_set_header Host $host; proxy_set_header Upgrade $http_upgrade;
                    proxy_set_header Connection $http_connection;
                }}
            }}""" for site in self.sites))


def start(product: Product, added: list[Site], stack: contextlib.ExitStack) -> None:
    with product.network():
        stack.enter_context(Hosts()).application("shop", "127.0.0.1", None, LOADED.port)
    product.start_server(origin.command_for("relay"), origin.RELAY_PORT)
    sites = [LOADED, numbered_site(0)]
    product.start(sites)
    product.reconfigure(sites, added)
    with product.network():
        product.wait_until_served(sites[-1])
        wait_until(lambda: product.get(LOADED).status == 200, 60, f"{product.name} is ready")


def measure(products: list[Product], added: list[Site], trusted: pathlib.Path) -> list[list[str]]:
    loads = [Traffic(str(trusted), LOADED.domain, origin.RELAY_PORT, **LOAD) for _ in products]
    with contextlib.ExitStack() as running:
        for product, load in zip(products, loads):
            with product.network():
                running.enter_context(load)
        for site in added:
            next_at = time.monotonic() + PAUSE_SECONDS
            for product in products:
                with product.network():
                    product.add_site(site)
                    product.wait_until_served(site)
            time.sleep(max(0, next_at - time.monotonic()))
    rows = []
    for product, load in zip(products, loads):
        lost = [each for each in load.failures if each.kind != "talk"]
        for failure in lost[:3]:
            print(f"{product.name}: {failure.text}", file=sys.stderr)
        rows.append([product.name, product.version(), f"{load.sent:,}", str(len(lost)),
                     str(len(load.failures) - len(lost))])
    return rows


def main(changes: int) -> None:
    tidy_up_on_exit()
    os.umask(0o022)
    store = Images()
    images = create_images(store, None)
    authority = Authority(store.folder / "authority")
    added = [numbered_site(number + 1) for number in range(changes)]
    authority.issue_all(site.domain for site in [LOADED, numbered_site(0), *added])
    kinds: list[tuple[type[Product], str, str]] = [
        (ScrimpLb, OURS, OURS), (WithoutModule, f"{OURS} without the module", OURS),
        (StockNginx, "stock nginx", CADDY), (Caddy, CADDY, CADDY), (Traefik, TRAEFIK, TRAEFIK)]
    with contextlib.ExitStack() as stack:
        network = Network(store, stack)
        products = [kind(name, images[image], network, authority)
                    for kind, name, image in kinds if image in images]
        for product in products:
            start(product, added, stack)
        rows = measure(products, added, authority.root)
    print(format_table([f"{changes} changes", "version", "requests", "lost", "WebSockets closed"],
                       rows))
    print(f"\nMachine: {describe_machine()}.")


if __name__ == "__main__":
    main(int(sys.argv[1]) if sys.argv[1:] else 100)
