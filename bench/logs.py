"""What our request log costs nginx in processor time, beside nginx's default log.

Four balancers serve one site, each with other logs, and are loaded in turns as in engines.py.

    bench/logs.py [ROUNDS]     5 if none is given
"""

import contextlib
import pathlib
import re
import sys

from engines import WORKERS, Contender, Origin, ratio  # type: ignore

from harness.cluster import Cluster  # type: ignore
from harness.nginx import Nginx  # type: ignore
from harness.node import application  # type: ignore
from harness.process import tidy_up_on_exit  # type: ignore
from harness.wait import wait_until  # type: ignore

PROCESSOR_TIME = 3
"""The column of a contender's rounds."""
DEFAULT = "nginx's default log"
LOGS = {"no log": (False, False), DEFAULT: (True, False), "ours": (False, True),
        "both, as after setup": (True, True)}


def start(name: str, stack: contextlib.ExitStack) -> Contender:
    has_default, has_ours = LOGS[name]
    cluster = stack.enter_context(Cluster())
    origin = Origin(cluster.directory, ["127.0.0.1"])
    stack.callback(origin.stop)
    proxy = Nginx(f"{cluster.directory}/measured", WORKERS)
    main_file = pathlib.Path(proxy.main)
    if not has_default:
        # The log of failed requests stays: without any line nginx would write its default log.
        main_file.write_text(re.sub(r"access_log \S+;", "", main_file.read_text()))
    proxy.start()
    stack.callback(proxy.stop)
    balancer = cluster.make_balancer("balancer", proxy)
    if not has_ours:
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
    print(f"{'':24}{'CPU us':>8}{'to the default':>16}")
    for each in contenders:
        print(f"{each.name:24}{each.median(PROCESSOR_TIME):8.1f}"
              f"{ratio(contenders, each.name, DEFAULT, PROCESSOR_TIME):16.2f}")


if __name__ == "__main__":
    main()
