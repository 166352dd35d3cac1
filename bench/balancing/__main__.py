"""Compares the balancing of Scrimp LB with Traefik, which must be on the PATH, Caddy and HAProxy.

All products receive the same requests at the same time. Run the benchmark as root. The environment
variable SCRIMPLB selects the program. The exit status is 1 if a goal is missed.
"""

import argparse
import asyncio
import collections
import contextlib
import gc
import os
import pathlib
import random
import resource
import shutil
import statistics
import sys
import time

from harness.node import SCRIMPLB  # type: ignore
from harness.process import tidy_up_on_exit  # type: ignore

from ..rivals.machines import Images, Network, build_packages
from ..rivals.results import CADDY, OURS, TRAEFIK
from .application import REQUEST_SECONDS
from .client import Outcome, arrivals, send
from .clusters import BACKENDS, Cluster
from .situations import SITUATIONS, USUAL_RATE

ROUND_ROBIN, HAPROXY = "with round-robin", "tuned HAProxy"
SETTLE_SECONDS_MAX = 300

Rounds = dict[str, list[list[Outcome]]]
"""The outcomes of one situation, by product and round."""


def start_clusters(images: Images, network: Network, traefik: str) -> dict[str, Cluster]:
    packages = build_packages(pathlib.Path(SCRIMPLB).resolve())
    ours = images.create(packages, []), images.create(packages[:1], [])
    plain = images.create([], [pathlib.Path(traefik)])
    clusters = {name: Cluster(network, *ours) for name in (OURS, ROUND_ROBIN)}
    clusters |= {name: Cluster(network, plain, plain) for name in (TRAEFIK, CADDY, HAPROXY)}
    clusters[OURS].start_scrimplb()
    clusters[ROUND_ROBIN].start_scrimplb("--balance round-robin")
    clusters[TRAEFIK].start_traefik()
    clusters[CADDY].start_caddy()
    clusters[HAPROXY].start_haproxy()
    return clusters


async def send_to_all(clusters: dict[str, Cluster],
                      schedule: list[float]) -> dict[str, list[Outcome]]:
    return dict(zip(clusters, await asyncio.gather(
        *(send(each.balancer.address, schedule) for each in clusters.values()))))


def is_affected(outcome: Outcome) -> bool:
    return not outcome.backend or outcome.seconds > 5 * REQUEST_SECONDS


async def settle(clusters: dict[str, Cluster], chance: random.Random) -> None:
    """Waits until all backends serve. The random length keeps faults out of step with checks."""
    deadline = time.monotonic() + SETTLE_SECONDS_MAX
    while time.monotonic() < deadline:
        sent = await send_to_all(clusters, arrivals(chance, USUAL_RATE, 0, chance.uniform(2, 7)))
        unsettled = [name for name, outcomes in sent.items() if any(map(is_affected, outcomes))
                     or len({each.backend for each in outcomes}) < BACKENDS]
        if not unsettled:
            return
    raise TimeoutError(f"these products do not serve from all backends: {unsettled}")


async def measure(clusters: dict[str, Cluster], names: list[str]) -> dict[str, Rounds]:
    chance = random.Random(1)
    results: dict[str, Rounds] = {name: collections.defaultdict(list) for name in names}
    for number, name in enumerate(names):
        await settle(clusters, chance)
        print(time.strftime("%T"), name, file=sys.stderr)
        situation, victim = SITUATIONS[name], number % BACKENDS
        for cluster in clusters.values():
            situation.begin(cluster, victim)
        for product, outcomes in (await send_to_all(clusters, situation.schedule(chance))).items():
            results[name][product].append(outcomes)
            situation.end(clusters[product], victim)
    return results


def report(name: str, results: Rounds) -> list[str]:
    """Prints the rows of one situation, and returns the goals that it misses."""
    failed, failed_gets, mean = {}, {}, {}
    for product, rounds in results.items():
        outcomes = [each for outcomes in rounds for each in outcomes]
        seconds = [each.seconds for each in outcomes]
        failed[product] = sum(not each.backend for each in outcomes)
        failed_gets[product] = sum(not each.backend for each in outcomes if each.method == "GET")
        mean[product] = statistics.mean(seconds)
        last_affected = statistics.median(
            max((each.sent_at for each in one if is_affected(each)), default=0) for one in rounds)
        print(f"| {name} | {product} | {len(outcomes)} | {failed_gets[product]} "
              f"| {failed[product] - failed_gets[product]} | {mean[product]:.2f} "
              f"| {statistics.quantiles(seconds, n=20)[-1]:.2f} "
              f"| {max(0, last_affected - SITUATIONS[name].spike_seconds):.1f} |")
    best = min((TRAEFIK, CADDY, HAPROXY), key=failed.__getitem__)
    misses = []
    if failed[OURS] > failed[best]:
        misses.append(f"{name}: {failed[OURS]} failures, and {best} has {failed[best]}")
    if name == "hung" and failed_gets[OURS]:
        misses.append(f"hung: {failed_gets[OURS]} GETs have failed")
    if name == "slow" and mean[OURS] > mean[TRAEFIK] / 2:
        misses.append(f"slow: the mean latency is {mean[OURS] / mean[TRAEFIK]:.2f} of Traefik's")
    return misses


def main() -> int:
    parser = argparse.ArgumentParser(prog="./dev bench balancing", description=__doc__)
    parser.add_argument("rounds", type=int, nargs="?", default=3, choices=range(1, 11))
    parser.add_argument("--situations", nargs="+", choices=SITUATIONS, default=list(SITUATIONS))
    arguments = parser.parse_args()
    traefik = shutil.which("traefik")
    if os.geteuid() != 0 or not traefik:
        parser.error("run this as root, with traefik on the PATH")
    tidy_up_on_exit()
    os.umask(0o022)
    _, files_max = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))
    images = Images()
    with contextlib.ExitStack() as stack:
        network = Network(images, stack)
        clusters = start_clusters(images, network, traefik)
        # One client serves all products, and must keep its schedule while they are overloaded.
        os.nice(-10)
        gc.set_threshold(100_000)
        with network.add_machine(images.create([], [])).network.enter():
            results = asyncio.run(measure(clusters, arguments.situations * arguments.rounds))
    print("| situation | product | requests | failed GETs | failed POSTs | mean, s | p95, s "
          "| recovery, s |")
    print("|---|---|---:|---:|---:|---:|---:|---:|")
    misses = [miss for name, rounds in results.items() for miss in report(name, rounds)]
    print("".join(f"\nMissed goal: {each}" for each in misses) or "\nAll goals are met.")
    return 1 if misses else 0


if __name__ == "__main__":
    sys.exit(main())
