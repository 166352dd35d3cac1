"""The 99th percentile of response times while ten of fifty backends die at once, at 1,000 requests
a second. The peer is a minimal nginx that is reloaded once without them, after the same delay.

    bench/failures.py [ROUNDS]     5 by default; the exit status is 1 if the goal is missed
"""

import functools
import pathlib
import statistics
import sys
import tempfile
import time
from collections.abc import Callable
from typing import Any

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tests" / "e2e"))

from harness.case import WEB  # type: ignore  # noqa: E402
from harness.cluster import Cluster  # type: ignore  # noqa: E402
from harness.nginx import Nginx  # type: ignore  # noqa: E402
from harness.process import tidy_up_on_exit  # type: ignore  # noqa: E402
from harness.traffic import Hosts, Traffic  # type: ignore  # noqa: E402
from harness.wait import wait_until  # type: ignore  # noqa: E402

BACKENDS, KILLED, RATE = 50, 10, 1000
WARM_UP_SECONDS, AFTER_RELOAD_SECONDS, PATIENCE = 3, 1, 120
RATIO_MAX = 1.5

MINIMAL = """\
upstream web {{ {servers} keepalive 100; }}
server {{
    listen {nginx.https_port} ssl http2;
    ssl_certificate {nginx.chain};
    ssl_certificate_key {nginx.key};
    location / {{
        proxy_pass http://web;
        proxy_http_version 1.1;
        proxy_set_header Connection "";
    }}
}}
"""


def measure(nginx: Any, victims: list[Any], reload: Callable[[], None]) -> tuple[float, float]:
    """Returns the percentile in milliseconds, and the seconds until `reload` has returned."""
    with Traffic(nginx.chain, WEB, nginx.https_port, RATE) as traffic:
        time.sleep(WARM_UP_SECONDS)
        traffic.mark("during")
        began = time.monotonic()
        for victim in victims:
            victim.server.kill()
        reload()
        seconds = time.monotonic() - began
        time.sleep(AFTER_RELOAD_SECONDS)
        traffic.mark("after")
    return traffic.phase("during")["P99Ms"], seconds


def measure_ours(cluster: Any, victims: list[Any]) -> tuple[float, float]:
    def await_reload() -> None:
        for victim in victims:
            victim.node.kill()
        wait_until(lambda: len(cluster.nginx.servers()) == BACKENDS - KILLED, PATIENCE,
                   "the balancer removes the dead backends", every=0.1)

    return measure(cluster.nginx, victims, await_reload)


def measure_minimal(backends: list[Any], delay_seconds: float) -> float:
    def write(serving: list[Any]) -> None:
        servers = "".join(f"server {each.upstream};" for each in serving)
        pathlib.Path(nginx.target).write_text(MINIMAL.format(nginx=nginx, servers=servers))

    def reload() -> None:
        time.sleep(delay_seconds)
        write(backends[KILLED:])
        nginx.reload()

    with tempfile.TemporaryDirectory() as folder:
        nginx = Nginx(folder, 2, handover=False)
        write(backends)
        nginx.start()
        try:
            return measure(nginx, backends[:KILLED], reload)[0]
        finally:
            nginx.stop()


def main(rounds: int) -> int:
    tidy_up_on_exit()
    ratios = []
    engine = functools.partial(Nginx, handover=True)
    with Hosts() as hosts, Cluster(make_application=hosts.application, engine=engine) as cluster:
        cluster.start_balancer()
        backends = [cluster.add_backend(f"backend-{number}") for number in range(BACKENDS)]
        for _ in range(rounds):
            for backend in backends:
                if not backend.server.alive:
                    backend.server.start()
                if not backend.node.alive:
                    backend.start()
            cluster.wait_routed(*backends, seconds=PATIENCE)
            cluster.wait_quiet(0.5)
            ours, seconds = measure_ours(cluster, backends[:KILLED])
            for backend in backends[:KILLED]:
                backend.server.start()
            minimal = measure_minimal(backends, seconds)
            ratios.append(ours / minimal)
            print(f"Scrimp LB {ours:.1f} ms, minimal nginx {minimal:.1f} ms, reload after "
                  f"{seconds:.1f} s", flush=True)
            backends = backends[KILLED:] + backends[:KILLED]
    ratio = statistics.median(ratios)
    print(f"median ratio {ratio:.2f}; the goal is at most {RATIO_MAX}")
    return int(ratio > RATIO_MAX)


if __name__ == "__main__":
    sys.exit(main(int(sys.argv[1]) if sys.argv[1:] else 5))
