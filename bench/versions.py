"""Two versions of scrimplb, each with a proxy that it configures: processor time and time of a
request. Both proxies are loaded at the same time, and a ratio is the median of the rounds', so what
disturbs one disturbs both.

Processor time is that at full speed. The p99 is that at a rate which leaves the machine half idle:
at full speed it is the wait behind the TLS handshakes of connections that nginx renews all at once.

    bench/versions.py OLD NEW [ROUNDS]     paths of two programs; 10 rounds if none are given

SCRIMP_ENGINE names the proxy; nginx by default.
"""

import concurrent.futures
import contextlib
import os
import sys
import tempfile

from engines import WORKERS, Contender, Origin, ratio  # type: ignore

# pylint: disable=wrong-import-order
from harness import node  # type: ignore
from harness.cluster import Cluster  # type: ignore
from harness.process import tidy_up_on_exit  # type: ignore
from harness.wait import wait_until  # type: ignore

SITE = "localhost"
BACKENDS = 4
PAUSE_MS = 20
"""Between two requests of a connection, for the p99."""


def serve(program: str, stack: contextlib.ExitStack) -> Contender:
    """A proxy that serves the site as this program configures it."""
    node.SCRIMPLB = os.path.abspath(program)
    cluster = stack.enter_context(Cluster(WORKERS))
    cluster.balancer.start()
    addresses = [cluster.addresses.take() for _ in range(BACKENDS)]
    origin = Origin(cluster.directory, addresses)
    stack.callback(origin.stop)
    for number, address in enumerate(addresses):
        config = cluster.node_config(f"backend-{number}", address)
        config["backend-config"] = {"applications": [
            node.application("web", cluster.nginx.https_port, origin.port, [SITE])]}
        backend = node.Node(f"backend-{number}", cluster.directory, config).start()
        stack.callback(backend.kill)
    wait_until(lambda: len(cluster.nginx.servers()) == BACKENDS, 60, "all backends are there")
    wait_until(lambda: cluster.get(SITE).status == 200, 20, "a first answer")
    cluster.wait_quiet()
    return Contender(program, cluster.nginx)


def compare(pair: list[Contender], rounds: int, what: str, column: int, *options: str) -> float:
    """Prints a figure of both, by its place in a round, and returns the new one's over the old."""
    for contender in pair:
        contender.rounds.clear()
    with concurrent.futures.ThreadPoolExecutor() as threads:
        for number in range(rounds):
            order = pair[::-1 if number % 2 else 1]
            for load in [threads.submit(each.load, *options) for each in order]:
                load.result()
    old, new = pair
    share: float = ratio(pair, new.name, old.name, column)
    print(f"{what}: old {old.median(column):.2f} at {old.median(0):.0f} requests/s, "
          f"new {new.median(column):.2f} at {new.median(0):.0f}; new to old {share:.3f}")
    return share


def main() -> int:
    if len(sys.argv) not in (3, 4):
        print(__doc__, file=sys.stderr)
        return 2
    tidy_up_on_exit()
    rounds = int(sys.argv[3]) if len(sys.argv) == 4 else 10
    with contextlib.ExitStack() as stack:
        pair = [serve(program, stack) for program in sys.argv[1:3]]
        pauses = stack.enter_context(tempfile.NamedTemporaryFile("w", suffix=".lua"))
        print(f"function delay() return {PAUSE_MS} end", file=pauses, flush=True)
        shares = [compare(pair, rounds, "processor time a request in us", 3),
                  compare(pair, rounds, "p99 in ms", 2, "-s", pauses.name)]
    return 1 if max(shares) > 1 else 0


if __name__ == "__main__":
    sys.exit(main())
