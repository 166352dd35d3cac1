"""What one change costs as a cluster grows: a new site among 20, 200 and 1,000 that have a
certificate each, and a backend that joins 5, 50 and 500. SCRIMP_ENGINE selects the proxy.

The time lasts until a visitor gets status 200 from the new site, or the proxy has confirmed the
new backend. Gossip is what all nodes together send from the change on, for WINDOW_SECONDS, less
what they send in as long at rest. The file is the proxy's configuration.

    bench/growth.py [ROUNDS]     5 if none is given
"""

import contextlib
import dataclasses
import functools
import os
import re
import statistics
import sys
import time
from collections.abc import Callable

import engines  # type: ignore
import entrances  # type: ignore

# pylint: disable=wrong-import-order
from harness.cluster import Cluster  # type: ignore
from harness.node import Node, application  # type: ignore
from harness.process import tidy_up_on_exit  # type: ignore
from harness.socket_client import ask  # type: ignore
from harness.wait import wait_until  # type: ignore

SITES = (20, 200, 1000)
BACKENDS = (5, 50, 500)
ROUNDS = 5
WINDOW_SECONDS = 5


@dataclasses.dataclass
class Cost:
    size: int
    seconds: float
    gossip_bytes: float
    file_bytes: int


def bytes_sent(nodes: list[Node]) -> float:
    pattern = r'^scrimplb_gossip_bytes_total\{direction="sent"\} (\S+)'
    return sum(float(re.findall(pattern, ask(node, "/metrics").text, re.M)[0]) for node in nodes)


def measure(cluster: Cluster, nodes: list[Node], change: Callable[[], float]) -> tuple[float, ...]:
    """Seconds, as `change` returns them, and bytes. `change` may add to `nodes`."""
    def window(during: Callable[[], float]) -> tuple[float, float]:
        end = time.monotonic() + WINDOW_SECONDS
        before = bytes_sent(nodes)
        seconds = during()
        time.sleep(max(0.0, end - time.monotonic()))
        return seconds, bytes_sent(nodes) - before

    cluster.wait_quiet(WINDOW_SECONDS, at_most=300)
    at_rest = window(lambda: 0.0)[1]
    seconds, sent = window(change)
    return seconds, sent - at_rest


def cost_of(size: int, cluster: Cluster, rounds: list[tuple[float, ...]]) -> Cost:
    seconds, sent = (statistics.median(column) for column in zip(*rounds, strict=True))
    return Cost(size, seconds, sent, len(cluster.nginx.text()))


def new_site(sites: int, rounds: int, cluster: Cluster, stack: contextlib.ExitStack) -> Cost:
    """The last round makes them `sites`. Certificates are there before their sites."""
    origin = entrances.Origin(cluster)
    stack.callback(origin.server.stop)
    names = [(f"site{number}", f"site{number}.example") for number in range(sites)]
    entrance = entrances.Scrimp(cluster, origin)
    entrance.certify([domain for _, domain in names])
    for each in names[rounds:]:
        entrance.add(*each)
    entrance.start()
    stack.callback(entrance.stop)
    wait_until(lambda: entrance.answers(names[-1][1]), 300, "the sites answer", every=0.2)
    waiting = names[:rounds]
    return cost_of(sites, cluster, [
        measure(cluster, [cluster.balancer, entrance.backend],
                lambda: float(entrance.seconds_to_add(*waiting.pop()))) for _ in range(rounds)])


def new_backend(backends: int, rounds: int, cluster: Cluster, stack: contextlib.ExitStack) -> Cost:
    """In each round the last of `backends` joins, and leaves afterwards."""
    addresses = [f"127.{200 + number // 250}.{os.getpid() % 256}.{number % 250 + 1}"
                 for number in range(backends + rounds)]
    origin = engines.Origin(cluster.directory, addresses)
    stack.callback(origin.stop)
    cluster.balancer.config["log-level"] = "info"
    cluster.start_balancer()
    nodes = [cluster.balancer]

    def start() -> None:
        name = f"backend-{len(addresses)}"
        config = cluster.node_config(name, addresses.pop())
        config["log-level"] = "info"
        config["backend-config"] = {
            "applications": [application("web", cluster.nginx.https_port, origin.port)]}
        nodes.append(Node(name, cluster.directory, config).start())
        stack.callback(nodes[-1].kill)

    for _ in range(backends - 1):
        start()
        time.sleep(0.05)
    wait_until(lambda: len(cluster.nginx.servers()) == backends - 1, 300, "all serve", every=0.2)
    found = []
    for _ in range(rounds):
        found.append(measure(cluster, nodes, functools.partial(
            engines.seconds_until_served, cluster.balancer, start)))
        nodes.pop().stop()
    return cost_of(backends, cluster, found)


def print_costs(title: str, costs: list[Cost]) -> bool:
    """Whether no cost has grown faster than the size."""
    print(f"{title:24}{'seconds':>10}{'gossip, kB':>12}{'file, kB':>10}")
    for each in costs:
        print(f"{each.size:24}{each.seconds:10.3f}{each.gossip_bytes / 1000:12.1f}"
              f"{each.file_bytes / 1000:10.1f}")
    small, large = costs[0], costs[-1]
    verdicts = [engines.print_goal(f"{title} {large.size} to {small.size}: {field}",
                                   getattr(large, field) / getattr(small, field),
                                   large.size / small.size)
                for field in ("seconds", "gossip_bytes", "file_bytes")]
    return all(verdicts)


def main() -> int:
    tidy_up_on_exit()
    rounds = int(sys.argv[1]) if len(sys.argv) > 1 else ROUNDS
    verdicts = []
    for title, change, sizes in (("a new site among", new_site, SITES),
                                 ("a new backend among", new_backend, BACKENDS)):
        costs = []
        for size in sizes:
            print(f"{title} {size}", file=sys.stderr)
            with Cluster(workers=engines.WORKERS) as cluster, contextlib.ExitStack() as stack:
                costs.append(change(size, rounds, cluster, stack))
        verdicts.append(print_costs(title, costs))
    return 0 if all(verdicts) else 1


if __name__ == "__main__":
    sys.exit(main())
