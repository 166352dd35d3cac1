"""Runs a private nginx, a balancer and three backends on this machine, and shows backends that come
and go while a visitor sends requests.

The demo runs until Ctrl-C. With --once it ends after one round, with status 0 if no request failed.
Gossip uses only the loopback interface. nginx listens on all addresses, on ports that the kernel
chooses. The demo leaves no files or processes behind.
"""

import argparse
import sys

from harness.cluster import Cluster  # type: ignore
from harness.forward import Forward  # type: ignore
from harness.process import tidy_up_on_exit  # type: ignore

from .tour import Tour

PAUSE_SECONDS = 10
"""The time between two changes, in which the user can look at the dashboard."""


def run(once: bool) -> int:
    print("Starting nginx, a balancer and two backends ...", flush=True)
    with (Cluster(workers=1) as cluster, Forward(cluster.balancer.admin_socket) as dashboard,
          Tour(cluster, dashboard.url) as tour):
        while not once:
            tour.print_addresses()
            print("Press Ctrl-C to stop.\n", flush=True)
            tour.play_round(PAUSE_SECONDS)
        tour.print_addresses()
        tour.play_round(pause_seconds=0)
        tour.print_status()
    for failure in tour.failures:
        print(f"demo: a request failed: {failure}", file=sys.stderr)
    return 1 if tour.failures else 0


def main() -> int:
    parser = argparse.ArgumentParser(prog="./dev demo", description=__doc__)
    parser.add_argument("--once", action="store_true", help="end after one round")
    once = parser.parse_args().once
    tidy_up_on_exit()
    try:
        return run(once)
    except KeyboardInterrupt:
        print()
        return 130 if once else 0
    except (AssertionError, OSError) as error:
        print(f"demo: {error}", file=sys.stderr)
        return 1


if __name__ == "__main__":
    sys.exit(main())
