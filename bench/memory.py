"""Measures nginx's private memory when every site has the same kind of option.

Each measurement installs the product on a private copy of this machine's Debian, as `./dev bench
rivals` does, so run it as root. Every site has its own certificate, and its own value where real
sites would differ. The change blocks an address at one site, and its peak includes nginx's
configuration check. The environment variable SCRIMPLB selects the program.
"""

import argparse
import contextlib
import hashlib
import os
import pathlib
import sys
import time
from collections.abc import Callable

from rivals import origin, report, usage  # type: ignore
from rivals.certificates import Authority  # type: ignore
from rivals.machines import Images, Network, build_packages  # type: ignore
from rivals.measurements import wait_until_quiet  # type: ignore
from rivals.products import ScrimpLb  # type: ignore
from rivals.results import OURS  # type: ignore
from rivals.sites import LOGIN, Site, numbered_site  # type: ignore

# Importing `rivals` has made the harness importable.
from harness.node import SCRIMPLB  # type: ignore
from harness.process import tidy_up_on_exit  # type: ignore
from harness.wait import wait_until  # type: ignore

Options = dict[str, object]

CHANGED = Site("changed.example.com")
FOLDER = "/srv/files"
SAMPLE_SECONDS = 0.01


def password(number: int, user: str = "admin") -> Options:
    """The hash has the form of bcrypt. Nobody logs in, so it matches no password."""
    digits = hashlib.sha256(f"{user}{number}".encode()).hexdigest()
    return {"basic-auth": [f"{user}:$2b$05${digits[:53]}"]}


def allow_list(number: int) -> Options:
    return {"allow": ["127.0.0.1", f"10.{number // 256}.{number % 256}.0/24"]}


def guarded_path(path: str, number: int, user: str = "admin") -> Options:
    return {"path": path, **password(number, user)}


KINDS: dict[str, Callable[[int], Options]] = {
    "none": lambda _: {},
    "allow": allow_list,
    "basic-auth": password,
    "forward-auth": lambda _: {"forward-auth": LOGIN.domain + origin.CHECK_PATH},
    "rate-limit": lambda number: {"rate-limit": f"{10 + number % 10}/s"},
    "body-limit": lambda number: {"body-limit": f"{10 + number % 10}m"},
    "read-timeout": lambda number: {"read-timeout": f"{2 + number % 10}m"},
    "request-headers": lambda number: {"request-headers": {"X-Tenant": f"tenant{number}"}},
    "response-headers": lambda number: {"response-headers": {"X-Tenant": f"tenant{number}"}},
    "cors-origins": lambda number: {"cors-origins": [f"https://app{number}.example.com"]},
    "redirects": lambda number: {"redirects": [{"from": f"/old{number}", "to": "/new"}]},
    "sticky-cookie": lambda _: {"sticky-cookie": "backend"},
    "cache": lambda _: {"cache": True},
    "folder": lambda number: {"application-port": None, "folder": f"{FOLDER}/{number}"},
    "guarded-path": lambda number: {"path-options": [guarded_path("/admin", number)]},
    "allow-and-two-guarded-paths": lambda number: {**allow_list(number), "path-options": [
        guarded_path("/admin", number), guarded_path("/metrics", number, "ops")]},
}
"""Each function returns the options of the site with that number."""


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./dev bench memory", description=__doc__)
    parser.add_argument("--sites", type=int, nargs="+", default=[30, 300], metavar="COUNT",
                        help="the numbers of sites (default: 30 300)")
    parser.add_argument("--kinds", nargs="+", choices=KINDS, default=KINDS, metavar="KIND",
                        help=f"measure only these kinds: {', '.join(KINDS)}")
    arguments = parser.parse_args()
    if min(arguments.sites) < 1:
        parser.error("--sites must be at least 1")
    if os.geteuid() != 0:
        parser.error("run this as root, because it installs the product in private namespaces")
    return arguments


def nginx_megabytes(product: ScrimpLb) -> float | None:
    """Returns None if a process started or ended meanwhile, which can count a page twice."""
    pids = product.nginx_pids()
    megabytes = usage.private_megabytes(pids)
    return megabytes if pids == product.nginx_pids() else None


def settled_megabytes(product: ScrimpLb) -> float:
    wait_until_quiet(product)
    wait_until(lambda: not product.old_workers(), 120, "the old workers have ended")
    return float(wait_until(lambda: nginx_megabytes(product), 30, "nginx's processes are stable"))


def measure(product: ScrimpLb, kind: str, count: int) -> tuple[float, float, float]:
    """Returns the megabytes at rest, at the peak of a change, and after the change."""
    sites = {numbered_site(number): KINDS[kind](number) for number in range(count)}
    for options in sites.values():
        if "folder" in options:
            product.create_folder(str(options["folder"]))
    product.start_with_files({LOGIN: {}, CHANGED: {}, **sites})
    with product.network():
        for site, options in sites.items():
            status = 401 if "basic-auth" in options else 200
            wait_until(lambda: product.get(site).status == status, 120, f"{site.domain} is served")
    at_rest = peak = settled_megabytes(product)
    change = product.machine.start("scrimplb", "set", CHANGED.domain, "deny", "127.0.0.1",
                                   "--timeout", "2m")
    while change.alive:
        peak = max(peak, nginx_megabytes(product) or 0)
        time.sleep(SAMPLE_SECONDS)
    with product.network():
        wait_until(lambda: product.get(CHANGED).status == 403, 10, "the change is served")
    after = settled_megabytes(product)
    return at_rest, max(peak, after), after


def main() -> None:
    arguments = parse_arguments()
    tidy_up_on_exit()
    os.umask(0o022)
    store = Images()
    image = store.create(build_packages(pathlib.Path(SCRIMPLB).resolve()), [])
    authority = Authority(store.folder / "authority")
    authority.issue_all(numbered_site(number).domain for number in range(max(arguments.sites)))
    rows = []
    for kind in arguments.kinds:
        rows.append([kind])
        for count in arguments.sites:
            with contextlib.ExitStack() as stack:
                product = ScrimpLb(OURS, image, Network(store, stack), authority)
                figures = [report.format_number(each) for each in measure(product, kind, count)]
            print(f"{kind}, {count} sites: {' / '.join(figures)}", file=sys.stderr)
            rows[-1] += figures
    titles = [title for count in arguments.sites
              for title in (f"{count} sites: at rest", "during a change", "after it")]
    print(report.format_table(["nginx's private memory, MB", *titles], rows))
    print(f"\nMachine: {report.describe_machine()}.")


if __name__ == "__main__":
    main()
