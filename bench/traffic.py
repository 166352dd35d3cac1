"""The processor time of `traffic-metrics`: two proxies of one kind, one with figures of its
requests and one without, stand side by side and are loaded at the same time. Counted is the time
of the proxy's processes and of the balancer's node, for a request.

    bench/traffic.py nginx|haproxy|caddy [PAIRS [RATE]]     15 pairs if none are given

Without a rate, requests come as fast as they are answered, else so many in a second.
"""

import concurrent.futures
import os
import re
import statistics
import subprocess
import sys

import engines  # type: ignore

# pylint: disable=wrong-import-order
from harness.cluster import ENGINES, Cluster  # type: ignore
from harness.node import Node, application  # type: ignore
from harness.process import children_of, tidy_up_on_exit  # type: ignore
from harness.wait import wait_until  # type: ignore

PAIRS = 15
SECONDS = 2
"""Of load for a pair: what disturbs the machine disturbs both. As long a load comes
before, since nginx tells of each request until there are many."""


def nanoseconds(pid: int) -> int:
    """Of all threads, more exact than the clock ticks of `stat`."""
    total = 0
    for thread in os.listdir(f"/proc/{pid}/task"):
        with open(f"/proc/{pid}/task/{thread}/schedstat", encoding="ascii") as file:
            total += int(file.read().split()[0])
    return total


class Side:
    """A proxy and its balancer."""

    def __init__(self, cluster: Cluster, engine: str, counts: bool, rate: int) -> None:
        self.wrk = ["wrk", "-t1", "-c16", f"-d{SECONDS}s"]
        if rate > 0:
            pauses = os.path.join(cluster.directory, "pauses.lua")
            with open(pauses, "w", encoding="ascii") as file:
                file.write(f"function delay() return {1000 // rate} end")
            self.wrk = ["wrk", "-t1", "-c1", f"-d{SECONDS}s", "-s", pauses]
        self.name = "counting" if counts else "plain"
        folder = os.path.join(cluster.directory, self.name)
        os.makedirs(folder)
        self.proxy = ENGINES[engine](folder, engines.WORKERS)
        self.proxy.start()
        self.balancer = cluster.make_balancer(
            self.name, self.proxy, **{"supported-listen-ports": [str(self.proxy.https_port)],
                                      "traffic-metrics": counts})
        self.balancer.start()

    def answers(self) -> bool:
        return subprocess.run(["curl", "-sfk", "-o", "/dev/null",
                               f"https://localhost:{self.proxy.https_port}/"],
                              check=False).returncode == 0

    def microseconds(self) -> float:
        """For a request under load."""
        self.load()
        pids = [self.proxy.pid, *children_of(self.proxy.pid), self.balancer.pid]
        before = sum(map(nanoseconds, pids))
        requests = self.load()
        return (sum(map(nanoseconds, pids)) - before) / requests / 1000

    def load(self) -> int:
        """Returns how many requests were answered."""
        said = subprocess.run([*self.wrk, f"https://localhost:{self.proxy.https_port}/"],
                              stdout=subprocess.PIPE, text=True, check=True).stdout
        found = re.search(r"(\d+) requests in", said)
        if re.search(r"Non-2xx|Socket errors", said) or found is None or found[1] == "0":
            raise RuntimeError(f"{self.name} did not answer every request:\n{said}")
        return int(found[1])


def main() -> None:
    tidy_up_on_exit()
    engine = sys.argv[1]
    pairs = int(sys.argv[2]) if len(sys.argv) > 2 else PAIRS
    rate = int(sys.argv[3]) if len(sys.argv) > 3 else 0
    with Cluster(workers=1) as cluster:
        sides = [Side(cluster, engine, counts, rate) for counts in (False, True)]
        address = cluster.addresses.take()
        origin = engines.Origin(cluster.directory, [address])
        config = cluster.node_config("backend", address)
        config["backend-config"] = {"applications": [
            application(side.name, side.proxy.https_port, origin.port, ["localhost"])
            for side in sides]}
        backend = Node("backend", cluster.directory, config).start()
        try:
            for side in sides:
                wait_until(side.answers, 60, "the backend is served")
            found = []
            with concurrent.futures.ThreadPoolExecutor() as threads:
                for number in range(pairs):
                    order = sides if number % 2 else sides[::-1]
                    taken = {side.name: threads.submit(side.microseconds) for side in order}
                    found.append((taken["plain"].result(), taken["counting"].result()))
        finally:
            for node in (backend, *(side.balancer for side in sides)):
                node.kill()
            for side in sides:
                side.proxy.stop()
            origin.stop()
    plain, counting = (statistics.median(column) for column in zip(*found, strict=True))
    ratio = statistics.median(one / other for other, one in found)
    print(f"{engine}: {plain:.1f} us a request, {counting:.1f} us with figures; "
          f"median of {pairs} pairs: {100 * (ratio - 1):+.1f}%")


if __name__ == "__main__":
    main()
