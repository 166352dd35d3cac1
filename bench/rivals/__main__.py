"""Compares Scrimp LB and nginx with Traefik, if it is on the PATH, and with Debian's Caddy.

Each product runs as its installation leaves it, on a private copy of this machine's Debian. Run
the benchmark as root on an idle machine. The environment variable SCRIMPLB selects the program.
The exit status is 1 if a goal is missed.
"""

import argparse
import concurrent.futures
import contextlib
import dataclasses
import json
import os
import pathlib
import resource
import shutil
import sys
import time

from harness.node import SCRIMPLB  # type: ignore
from harness.process import tidy_up_on_exit  # type: ignore

from . import report
from .certificates import Authority
from .goals import GOALS
from .machines import Images, Network, build_packages
from .measurements import PARTS, QUICK, Comparison, Effort, wait_until_quiet
from .products import Caddy, Product, ScrimpLb, Traefik
from .results import CADDY, OTHER, OURS, TRAEFIK, Results
from .sites import SITES_MAX, SITES_MIN, initial_sites

OPEN_FILES = 1024
"""The soft limit that systemd gives to services. The products inherit it from this process."""
STARTED = time.monotonic()


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./dev bench rivals", description=__doc__)
    parser.add_argument("rounds", type=int, nargs="?",
                        help=f"how often the products take turns (default: {Effort.rounds})")
    parser.add_argument("--sites", type=int, nargs="+", metavar="COUNT",
                        help="run each part with these numbers of sites instead of its own")
    parser.add_argument("--parts", nargs="+", choices=PARTS, default=PARTS, metavar="PART",
                        help=f"run only these parts: {', '.join(PARTS)}")
    parser.add_argument("--beside", type=pathlib.Path, metavar="PROGRAM",
                        help="also measure this scrimplb, for example that of another version")
    parser.add_argument("--json", type=pathlib.Path, metavar="FILE",
                        help="also write the results, with every sample, to this file")
    parser.add_argument("--quick", action="store_true",
                        help="only check that the benchmark works: one short round with 10 sites")
    arguments = parser.parse_args()
    if arguments.rounds is not None and arguments.rounds < 1:
        parser.error("the number of rounds must be at least 1")
    if not all(SITES_MIN <= count <= SITES_MAX for count in arguments.sites or []):
        parser.error(f"--sites must be between {SITES_MIN} and {SITES_MAX}")
    if arguments.beside and not arguments.beside.is_file():
        parser.error(f"--beside: {arguments.beside} is not a file")
    if arguments.json and not arguments.json.parent.is_dir():
        parser.error(f"--json: the folder {arguments.json.parent} does not exist")
    if os.geteuid() != 0:
        parser.error("run this as root, because it installs the products in private namespaces")
    return arguments


def log(message: str) -> None:
    print(f"{time.monotonic() - STARTED:4.0f} s  {message}", file=sys.stderr)


def plan_parts(arguments: argparse.Namespace) -> dict[int, list[str]]:
    """Returns the parts to run for each number of sites."""
    sizes = set(arguments.sites or ([10] if arguments.quick else []))
    plan: dict[int, list[str]] = {}
    for name, part in PARTS.items():
        if name in arguments.parts:
            for size in sizes or part.default_sizes:
                plan.setdefault(size, []).append(name)
    return dict(sorted(plan.items()))


def create_images(images: Images, beside: pathlib.Path | None) -> dict[str, str]:
    """Returns the image of each product, in the order of the report's columns."""
    programs = {OURS: pathlib.Path(SCRIMPLB), **({OTHER: beside} if beside else {})}
    with concurrent.futures.ThreadPoolExecutor() as pool:
        packages = list(pool.map(build_packages, map(pathlib.Path.resolve, programs.values())))
    created = {name: images.create(debs, []) for name, debs in zip(programs, packages)}
    if traefik := shutil.which("traefik"):
        created[TRAEFIK] = images.create([], [pathlib.Path(traefik)])
    else:
        log("traefik is not on the PATH, so it is left out")
    created[CADDY] = images.create([], [])
    return created


def start_products(images: dict[str, str], network: Network, authority: Authority,
                   size: int) -> list[Product]:
    """Returns when each product has served each site with its own certificate."""
    sites = initial_sites(size)
    authority.issue_all(site.domain for site in sites)
    ours = [ScrimpLb(name, images[name], network, authority)
            for name in (OURS, OTHER) if name in images]
    rivals = [kind(name, images[name], network, authority)
              for name, kind in ((TRAEFIK, Traefik), (CADDY, Caddy)) if name in images]
    for version in ours:
        version.start(sites)
    for rival in rivals:
        rival.password_hash = ours[0].password_hash
        rival.start(sites)
    products: list[Product] = [*ours, *rivals]
    for product in products:
        with product.network():
            for site in sites:
                product.wait_until_served(site)
                product.check_options(site)
    for product in products:
        wait_until_quiet(product)
    return products


def main() -> int:
    arguments = parse_arguments()
    effort = QUICK if arguments.quick else Effort()
    effort = dataclasses.replace(effort, rounds=arguments.rounds or effort.rounds)
    tidy_up_on_exit()
    os.umask(0o022)
    resource.setrlimit(resource.RLIMIT_NOFILE,
                       (OPEN_FILES, resource.getrlimit(resource.RLIMIT_NOFILE)[1]))
    log("building and installing the packages")
    store = Images()
    images = create_images(store, arguments.beside)
    authority = Authority(store.folder / "authority")
    results = Results()
    versions: dict[str, str] = {}
    for size, parts in plan_parts(arguments).items():
        with contextlib.ExitStack() as stack:
            log(f"{size} sites: starting")
            network = Network(store, stack)
            products = start_products(images, network, authority, size)
            versions = versions or {product.name: product.version() for product in products}
            comparison = Comparison(products, size, effort, results, network.folder, authority.root,
                                    sum(PARTS[name].added_sites(effort) for name in parts))
            for name in parts:
                log(f"{size} sites: {name}")
                PARTS[name].measure(comparison)
    log("done")
    print(report.as_markdown(results, versions))
    if arguments.json:
        arguments.json.write_text(json.dumps(report.as_json(results, versions), indent=2) + "\n")
    values = ((goal, goal.value(results, OURS)) for goal in GOALS)
    return 0 if all(value is None or goal.is_met(value) for goal, value in values) else 1


if __name__ == "__main__":
    sys.exit(main())
