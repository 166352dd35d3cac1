"""The parts of the comparison. Each part measures products that already serve the same sites."""

import contextlib
import dataclasses
import functools
import itertools
import os
import pathlib
import random
import time
from collections.abc import Callable, Iterator, Sequence
from typing import TypeVar

from harness.wait import wait_until  # type: ignore

from . import clients, origin, usage
from .products import AUTHORIZATION, Product, ScrimpLb
from .results import Results, Row
from .sites import (APPLICATION, COMPRESSED, DOMAINS_MAX, MIXED, PROTECTED, SHOP, STAGING, Site,
                    numbered_site)

QUIET_SECONDS, QUIET_SHARE = 0.25, 0.1
"""A product is quiet when it uses less than this share of a core for this long."""
POLL_SECONDS = 0.005
RELOADS = 4
UPLOAD_BYTES = 4_000_000
WEBSOCKETS = 1000
PAGE_REQUESTS = 51

AnyProduct = TypeVar("AnyProduct", bound=Product)


@dataclasses.dataclass(frozen=True)
class Effort:
    """How long and how often the parts measure."""

    rounds: int = 3
    load_seconds: float = 2
    handshakes: int = 100
    zipf_handshakes: int = 400
    earlier_requests: int = 100_000
    """At h2load's rate the node counts one request in a hundred, so a ranking needs this many."""
    pages: int = 200
    idle_seconds: float = 180
    """Some checks run once a minute, so a shorter time would miss or overstate them."""
    pause_seconds: float = 3
    """The least time between two changes. Traefik throttles changes for 2 s, and ours for 1 s."""

    @property
    def changes(self) -> int:
        """The time for a new site varies more than the other figures, so it has more samples."""
        return 2 * self.rounds - 1


QUICK = Effort(rounds=1, load_seconds=0.3, handshakes=10, zipf_handshakes=40,
               earlier_requests=1000, pages=20, idle_seconds=1)


def cpu_clock(product: Product) -> Callable[[], float]:
    """Returns a cheap function that reads the CPU time of the product's current processes."""
    return functools.partial(usage.cpu_seconds, product.pids())


def wait_until_quiet(product: Product) -> None:
    def is_quiet() -> bool:
        before = usage.cpu_seconds(product.pids())
        time.sleep(QUIET_SECONDS)
        return abs(usage.cpu_seconds(product.pids()) - before) < QUIET_SECONDS * QUIET_SHARE

    wait_until(is_quiet, 300, f"{product.name} is quiet")


@dataclasses.dataclass
class Comparison:
    products: list[Product]
    size: int
    effort: Effort
    results: Results
    folder: pathlib.Path
    trusted: pathlib.Path
    spare_count: int
    """How many sites the parts will add."""

    @property
    def plain(self) -> Site:
        """The site that receives the load. The rivals try their routes one by one, so it is in the
        middle of the list, and its name has the same length as the others."""
        return numbered_site(max(len(MIXED), self.size // 2))

    @property
    def ours(self) -> list[ScrimpLb]:
        return [product for product in self.products if isinstance(product, ScrimpLb)]

    def record(self, row: Row, product: Product, value: float) -> None:
        self.results.add(row, self.size, product.name, value)

    def turns(self, products: Sequence[AnyProduct], rounds: int | None = None,
              pause_seconds: float = 0) -> Iterator[tuple[int, AnyProduct]]:
        """Yields each round's number with each product, and runs the loop's body in the product's
        network. The order rotates from round to round, unless that would lengthen the pauses."""
        ready_at = dict.fromkeys(products, time.monotonic() + pause_seconds)
        for number in range(rounds or self.effort.rounds):
            first = 0 if pause_seconds else number % len(products)
            for product in [*products[first:], *products[:first]]:
                time.sleep(max(0, ready_at[product] - time.monotonic()))
                with product.network():
                    yield number, product
                ready_at[product] = time.monotonic() + pause_seconds

    @functools.cached_property
    def spare_sites(self) -> Iterator[Site]:
        """The sites that the parts add. The first use installs their certificates, and removes as
        many existing sites as the node's limits require."""
        spare = [numbered_site(self.size + index) for index in range(self.spare_count)]
        for product in self.products:
            product.reconfigure(product.sites[:DOMAINS_MAX - len(spare)], spare)
        for product in self.products:
            product.wait_for_certificates(spare)
        for product in self.products:
            wait_until_quiet(product)
        return iter(spare)


def measure_load(run: Comparison) -> None:
    """Requests for 1 kB on kept connections, and the memory after each round."""
    seconds = run.effort.load_seconds
    for _, product in run.turns(run.products):
        http1, http2 = ["--h1", "-c32"], ["-c8", "-m8"]
        for site, options, rate, cpu in ((run.plain, http1, Row.HTTP1_RATE, Row.HTTP1_CPU),
                                         (run.plain, http2, Row.HTTP2_RATE, Row.HTTP2_CPU),
                                         (SHOP, http2, Row.SHOP_RATE, Row.SHOP_CPU)):
            load = clients.run_h2load(site.url(), options + clients.for_seconds(seconds),
                                      cpu_clock(product))
            run.record(rate, product, load.requests / seconds)
            run.record(cpu, product, load.cpu_seconds / load.requests * 1e6)
        memory = usage.memory_of(product.pids())
        run.record(Row.PRIVATE_MEMORY, product, memory.private_megabytes)
        run.record(Row.TOTAL_MEMORY, product, memory.total_megabytes)
        if isinstance(product, ScrimpLb):
            memory = usage.memory_of(product.nginx_pids())
            run.record(Row.NGINX_PRIVATE_MEMORY, product, memory.private_megabytes)
            run.record(Row.NGINX_MEMORY, product, memory.total_megabytes)


def measure_handshakes(run: Comparison) -> None:
    """Each connection carries one request."""
    for _, product in run.turns(run.products):
        client, clock = clients.TlsClient(run.plain.domain), cpu_clock(product)
        for row, resume in ((Row.FULL_HANDSHAKE_CPU, False), (Row.RESUMED_HANDSHAKE_CPU, True)):
            before = clock()
            for _ in range(run.effort.handshakes):
                client.visit(resume)
            run.record(row, product, (clock() - before) / run.effort.handshakes * 1000)


def zipf_counts(sites: list[Site], total: int) -> dict[Site, int]:
    """The n-th busiest site has 1/n of the busiest site's count. The sites without options are the
    busiest, in reverse alphabetical order. Sites whose count would be zero are left out."""
    harmonic = sum(1 / rank for rank in range(1, len(sites) + 1))
    counts = {site: round(total / harmonic / rank) for rank, site in enumerate(reversed(sites), 1)}
    return {site: count for site, count in counts.items() if count}


def credentials(site: Site) -> list[str]:
    return [f"Authorization: {AUTHORIZATION}"] if site.basic_auth else []


def measure_zipf_handshakes(run: Comparison) -> None:
    """Scrimp LB chooses its busy certificates at a reload, so it first receives such traffic and a
    change to one site. Each measured connection carries one request."""
    for _, version in run.turns(run.ours, rounds=1):
        for site, count in zipf_counts(version.sites, run.effort.earlier_requests).items():
            headers = [f"-H{header}" for header in credentials(site)]
            clients.run_h2load(site.url(), [f"-n{count}", "-m8", *headers], cpu_clock(version))
        version.shell(f"scrimplb set {STAGING.domain} body-limit 2m --timeout 2m")
        wait_until_quiet(version)
        wait_until(lambda: not version.old_workers(), 60, f"{version.name} has no old workers")
    for _, product in run.turns(run.products):
        counts = zipf_counts(product.sites, run.effort.zipf_handshakes)
        visitors = [client for site, count in counts.items()
                    for client in [clients.TlsClient(site.domain, credentials(site))] * count]
        random.Random(0).shuffle(visitors)
        clock = cpu_clock(product)
        before = clock()
        for client in visitors:
            client.visit(resume=False)
        run.record(Row.ZIPF_HANDSHAKE_CPU, product, (clock() - before) / len(visitors) * 1000)


def measure_rest(run: Comparison) -> None:
    """Scrimp LB runs its default health checks. The rivals have none by default."""
    for product in run.products:
        wait_until_quiet(product)
    before = {product: usage.cpu_seconds(product.pids()) for product in run.products}
    time.sleep(run.effort.idle_seconds)
    for product in run.products:
        used = usage.cpu_seconds(product.pids()) - before[product]
        run.record(Row.IDLE_CPU, product, used / run.effort.idle_seconds * 100)


def measure_reloads(run: Comparison) -> None:
    """One unfinished request keeps a worker alive across each of four changes of a site."""
    site = run.plain
    for _, product in run.turns(run.ours, rounds=1):
        with contextlib.ExitStack() as requests:
            for number in range(1, RELOADS + 1):
                requests.callback(product.client.hold(site.domain, origin.HTTPS_PORT).response)
                product.write_site(site, {"response-headers": {"X-Revision": str(number)}})
                wait_until(lambda: product.get(site).headers.get("x-revision") == str(number), 60,
                           f"{product.name} serves the change", every=0.05)
                wait_until_quiet(product)
                wait_until(lambda: product.old_workers() == number, 30,
                           f"{product.name} has {number} old workers", every=0.05)
            memory = usage.memory_of(product.nginx_pids())
        run.record(Row.RELOADED_PRIVATE_MEMORY, product, memory.private_megabytes)
        run.record(Row.RELOADED_MEMORY, product, memory.total_megabytes)
        product.write_site(site, {})
        wait_until(lambda: "x-revision" not in product.get(site).headers, 60,
                   f"{product.name} serves the original site", every=0.05)
        wait_until_quiet(product)


def measure_compression(run: Comparison) -> None:
    pages = run.effort.pages
    for _, product in run.turns(run.products):
        for encodings, size, cpu in (
                ("gzip", Row.GZIP_SIZE, Row.GZIP_CPU),
                (clients.BROWSER_ENCODINGS, Row.BROWSER_SIZE, Row.BROWSER_CPU)):
            load = clients.run_h2load(COMPRESSED.url(origin.PAGE_PATH),
                                      [f"-n{pages}", "-c4"], cpu_clock(product), encodings)
            run.record(size, product, load.body_bytes / pages / 1000)
            run.record(cpu, product, load.cpu_seconds / pages * 1000)


def measure_upload(run: Comparison) -> None:
    file = run.folder / "upload"
    file.write_bytes(os.urandom(UPLOAD_BYTES))
    for product in run.products:
        product.start_server(origin.command_for("relay"), origin.RELAY_PORT)
    for _, product in run.turns(run.products):
        rate = clients.upload_through_relay(APPLICATION.domain, file, run.trusted)
        run.record(Row.UPLOAD_RATE, product, rate / 1e6)


def measure_basic_auth(run: Comparison) -> None:
    """The visitor has logged in before, so a product that caches passwords can use its cache."""
    options = [f"-n{PAGE_REQUESTS}", "-c1", f"-m{PAGE_REQUESTS}",
               f"-HAuthorization: {AUTHORIZATION}"]
    for _, product in run.turns(run.products):
        product.wait_until_served(PROTECTED)
        clock, started = cpu_clock(product), time.monotonic()
        load = clients.run_h2load(PROTECTED.url(), options, clock)
        run.record(Row.BASIC_AUTH_TIME, product, (time.monotonic() - started) * 1000)
        run.record(Row.BASIC_AUTH_CPU, product, load.cpu_seconds * 1000)


def measure_new_site(run: Comparison) -> None:
    sites = list(itertools.islice(run.spare_sites, run.effort.changes))
    for number, product in run.turns(run.products, len(sites), run.effort.pause_seconds):
        started = time.monotonic()
        product.add_site(sites[number])
        product.wait_until_served(sites[number], every=POLL_SECONDS)
        run.record(Row.NEW_SITE, product, (time.monotonic() - started) * 1000)
        wait_until_quiet(product)


def measure_command(run: Comparison, product: ScrimpLb, command: str, own: Row, total: Row) -> None:
    """Counts the CPU time until the command ends for `own`, and until the product is quiet for
    `total`. Only `total` includes nginx's configuration check and reload."""
    daemons = set(product.pids()) - set(product.nginx_pids())
    total_before = usage.cpu_seconds(product.pids())
    own_before = usage.cpu_seconds(daemons, with_children=False)
    output = product.shell(f"TIMEFORMAT='%3U %3S'; time scrimplb {command}")
    own_seconds = usage.cpu_seconds(daemons, with_children=False) - own_before
    wait_until_quiet(product)
    total_seconds = usage.cpu_seconds(product.pids()) - total_before
    command_seconds = sum(map(float, output.split()[-2:]))
    run.record(own, product, (command_seconds + own_seconds) * 1000)
    run.record(total, product, (command_seconds + total_seconds) * 1000)


def measure_commands(run: Comparison) -> None:
    sites = list(itertools.islice(run.spare_sites, run.effort.rounds))
    for number, product in run.turns(run.ours, len(sites), run.effort.pause_seconds):
        site = sites[number]
        # The guarded sites have the same application, so `serve` asks for this confirmation.
        measure_command(run, product, f"serve {site.domain} {site.port} --drop-guards",
                        Row.SERVE_CPU, Row.SERVE_TOTAL_CPU)
        measure_command(run, product, f"set {site.domain} body-limit 2m",
                        Row.SET_CPU, Row.SET_TOTAL_CPU)


def measure_websockets(run: Comparison) -> None:
    for _, product in run.turns(run.products, rounds=1):
        with clients.TlsClient(APPLICATION.domain).websockets(WEBSOCKETS) as opened:
            run.record(Row.WEBSOCKETS, product, opened)
            memory = usage.memory_of(product.pids())
            run.record(Row.WEBSOCKET_MEMORY, product, memory.total_megabytes)
        wait_until_quiet(product)


@dataclasses.dataclass(frozen=True)
class Part:
    measure: Callable[[Comparison], None]
    default_sizes: tuple[int, ...]
    added_sites: Callable[[Effort], int] = lambda _: 0


PARTS = {
    "zipf": Part(measure_zipf_handshakes, (20,)),
    "load": Part(measure_load, (10, 20, 200, 1000)),
    "handshakes": Part(measure_handshakes, (10, 20, 200, 1000)),
    "rest": Part(measure_rest, (1000,)),
    "reloads": Part(measure_reloads, (10, 20, 200, 1000)),
    "websockets": Part(measure_websockets, (10,)),
    "compression": Part(measure_compression, (10,)),
    "upload": Part(measure_upload, (10,)),
    "basic-auth": Part(measure_basic_auth, (10,)),
    "new-site": Part(measure_new_site, (20, 200, 1000), lambda effort: effort.changes),
    "commands": Part(measure_commands, (10, 1000), lambda effort: effort.rounds),
}
"""In the order of a run. The parts that measure memory come before those that would inflate it.
"zipf" is first, so that only its traffic decides the busy certificates, and their memory counts."""
