"""Events that happen to a neighbour. No other site may lose a request."""

import contextlib
import ssl
import time
from collections.abc import Iterator

from ..fleet import ENGINE
from ..http2 import StalledDownloads
from ..unattended.faults import CROWD
from ..unattended.visitors import Visitor
from ..unattended.world import USER, Site, start_application
from ..wait import wait_until
from .events import Stage, event

TROUBLE_SECONDS = 6
CACHE_PAUSE_SECONDS = 2
"""The node checks the disk twice a second, and nginx remembers the result for a second."""
PHONES = SCRIPTS = 30
PROXY_MEGABYTES_MAX = 300
"""A machine with 512 MB has this much for the proxy."""
_HASH_OF_COST_12 = "$2y$12$orR1rRf7cMM2gNtF3IV1QeU585JbqqLGgDRYDAaYzwO5ev6iHpAbC"


@contextlib.contextmanager
def _neighbour(stage: Stage, site: Site, flags: str = "") -> Iterator[Site]:
    """Serves the site during the block. The judge allows its visits to fail."""
    machine = stage.world.machines[site.machines[0]]
    name = site.domain if site.has_tls else f"http://{site.domain}"
    start_application(machine, site)
    machine.run(f"scrimplb serve {name} {site.port} {flags}")
    with stage.judge.outage([site], back_within=0):
        yield site
        machine.run(f"scrimplb unserve {name}; systemctl stop {site.name}")


@contextlib.contextmanager
def _hung(stage: Stage, site: Site, requests: int, paths: tuple[str, ...]) -> Iterator[None]:
    machine = stage.world.machines[site.machines[0]]
    machine.kill(site.name, "STOP")
    with stage.visitors.crowd(site, requests, paths):
        yield
    machine.kill(site.name, "CONT")


def _plain_site(name: str, port: int) -> Site:
    return Site(name, port, ("b1",), has_tls=False)


def _watch_visits(stage: Stage) -> None:
    stage.judge.watch(TROUBLE_SECONDS)
    stage.judge.wait_for_running_visits()


@event
def neighbour_hangs_on_three_paths(stage: Stage) -> None:
    machine = stage.world.machines["b1"]
    with _neighbour(stage, _plain_site("forum", 8030)) as site:
        machine.run(f"scrimplb set {site.domain}/api cors-origins https://app.scrimp.test;"
                    f"scrimplb set {site.domain}/media response-headers Cache-Control=max-age=60")
        with _hung(stage, site, CROWD, ("/", "/api/posts", "/media/1")):
            _watch_visits(stage)


@event
def three_neighbours_hang(stage: Stage) -> None:
    with contextlib.ExitStack() as stack:
        sites = [stack.enter_context(_neighbour(stage, _plain_site(f"hung{number}", 8031 + number)))
                 for number in range(3)]
        for site in sites:
            stack.enter_context(_hung(stage, site, CROWD // 3, ("/",)))
        _watch_visits(stage)


@event
def crawled_neighbour_has_no_backend(stage: Stage) -> None:
    with _neighbour(stage, _plain_site("old", 8034)) as site:
        stage.world.machines["b1"].run(f"systemctl stop {site.name}")
        with stage.visitors.running(Visitor(site, f"/search?{200 * 'q'}", per_second=50)):
            _watch_visits(stage)


@event
def neighbour_fills_the_disk(stage: Stage) -> None:
    """PHP needs the disk for a large request body. The disk loses all its space at once, so nginx
    also aborts the responses that it stores until the cache pauses (docs/cache.md)."""
    php_sites = stage.sites(lambda feature: "php" in feature.options)
    stage.judge.allow_failures(
        lambda visit: visit.visitor.site in php_sites and visit.visitor.form_bytes > 0)
    cached_sites = stage.sites(lambda feature: "cache" in feature.options)
    stage.world.balancer.fill_disk()
    paused_by = time.monotonic() + CACHE_PAUSE_SECONDS
    stage.judge.allow_failures(lambda visit: visit.visitor.site in cached_sites
                               and visit.visitor.is_anonymous and visit.start < paused_by)
    _watch_visits(stage)
    stage.world.balancer.free_disk()


@event
def neighbour_has_slow_readers(stage: Stage) -> None:
    """A class opens a page with many scripts. The proxy serves all of them in little memory."""
    world = stage.world
    authority = world.case.folder / "authority.pem"
    authority.write_text(ssl.DER_cert_to_PEM_cert(world.tls.get_ca_certs(binary_form=True)[0]))
    with _neighbour(stage, Site("school", 8035, ("b1",))) as site, contextlib.ExitStack() as stack:
        wait_until(lambda: stage.visitors.rush(Visitor(site), 1)[0].succeeded, 60,
                   "the site has its certificate", 0.5)
        for _ in range(PHONES):
            phone = StalledDownloads(str(authority), site.domain, (world.balancer.address, 443))
            stack.callback(phone.close)
            phone.start("/app.js", SCRIPTS)
            if ENGINE != "haproxy":  # It can hold back a response while other streams are stalled.
                assert phone.count_successes(SCRIPTS) == SCRIPTS, "a script was rejected"
        _watch_visits(stage)
        sizes = world.balancer.run(f"ps -o rss= -C {ENGINE}")
        megabytes = sum(map(int, sizes.split())) >> 10
        print(f"    the proxy uses {megabytes} MB", flush=True)
        # Caddy's memory has no limit (docs/caddy.md).
        assert ENGINE == "caddy" or megabytes < PROXY_MEGABYTES_MAX


@event
def neighbours_password_is_guessed(stage: Stage) -> None:
    with _neighbour(stage, _plain_site("admin", 8036),
                    f"--basic-auth '{USER}:{_HASH_OF_COST_12}'") as site:
        with stage.visitors.running(Visitor(site, per_second=30, is_stranger=True, guesses=True)):
            _watch_visits(stage)
