"""What our request log costs nginx in processor time.

Two balancers serve one site, one of them without a log, and are loaded in turns as in engines.py.

    bench/logs.py [ROUNDS]     5 if none is given
"""

import contextlib
import sys

from engines import WORKERS, Contender, Origin, ratio  # type: ignore

from harness.cluster import Cluster  # type: ignore
from harness.nginx import Nginx  # type: ignore
from harness.node import application  # type: ignore
from harness.process import tidy_up_on_exit  # type: ignore
from harness.wait import wait_until  # type: ignore

PROCESSOR_TIME = 3
"""The column of a contender's rounds."""
NO_LOG = "no log"
LOGS = (NO_LOG, "access-log")


def start(name: str, stack: contextlib.ExitStack) -> Contender:
    cluster = stack.enter_context(Cluster())
    origin = Origin(cluster.directory, ["127.0.0.1"])
    stack.callback(origin.stop)
    proxy = Nginx(f"{cluster.directory}/measured", WORKERS)
    proxy.start()
    stack.callback(proxy.stop)
    balancer = cluster.make_balancer("balancer", proxy)
    if name == NO_LOG:
        del balancer.config["load-balancer-config"]["access-log"]
    balancer.config["backend-config"] = {
        "applications": [application("web", proxy.https_port, origin.port, ["localhost"])]}
    stack.callback(balancer.start().kill)
    wait_until(proxy.servers, 60, "the site is served")
    return Contender(name, proxy)


def main() -> None:
    tidy_up_on_exit()
    with contextlib.ExitStack() as stack:
        contenders = [start(name, stack) for name in LOGS]
        for number in range(int(sys.argv[1]) if len(sys.argv) > 1 else 5):
            for contender in contenders[::-1 if number % 2 else 1]:
                contender.load()
    print(f"{'':24}{'CPU us':>8}{'to no log':>16}")
    for each in contenders:
        print(f"{each.name:24}{each.median(PROCESSOR_TIME):8.1f}"
              f"{ratio(contenders, each.name, NO_LOG, PROCESSOR_TIME):16.2f}")


if __name__ == "__main__":
    main()
