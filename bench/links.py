"""nginx's CPU time for a request with links, `bots` or bans, divided by that without them.

Each variant has its own balancer, with the access log and the traffic counts. The application is
another nginx that responds with two bytes, so the checks weigh as much as they ever can.

    bench/links.py [ROUNDS]     60 if none is given
"""

import contextlib
import hashlib
import pathlib
import statistics
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tests" / "e2e"))

from harness.cluster import Cluster  # type: ignore  # noqa: E402
from harness.network import free_port  # type: ignore  # noqa: E402
from harness.node import application, scrimplb  # type: ignore  # noqa: E402
from harness.process import Process, run, tidy_up_on_exit  # type: ignore  # noqa: E402
from harness.wait import wait_until  # type: ignore  # noqa: E402

HOST, REQUESTS, GOAL = "photos.scrimp.test", 5000, 1.2
CHROME = ("Mozilla/5.0 (Linux; Android 10; K) AppleWebKit/537.36 (KHTML, like Gecko) "
          "Chrome/131.0.0.0 Mobile Safari/537.36")
GOOGLEBOT = f"{CHROME} (compatible; Googlebot/2.1; +http://www.google.com/bot.html)"
SECRETS = [f"{number:032x}" for number in range(100)]
HASHES = [hashlib.md5(each.encode()).hexdigest() for each in SECRETS]
LINKS = [f"user{number:02}:{each}" for number, each in enumerate(HASHES)]
COOKIES = f"session={'s' * 40}; scrimplb_share={HASHES[-1][:8]}{SECRETS[-1]}.; scrimplb_browser=1"
"""Every request has the same cookies. The key is that of the last link."""


class Variant:
    def __init__(self, stack: contextlib.ExitStack, port: int, options: dict[str, object],
                 agent: str = CHROME, bans: int = 0) -> None:
        self.cluster = cluster = stack.enter_context(Cluster(workers=1))
        self.headers = {"User-Agent": agent, "Cookie": COOKIES, "Referer": f"https://{HOST}/album"}
        cluster.balancer.config["load-balancer-config"] |= {
            "traffic-metrics": True, "access-log": f"{cluster.directory}/requests.log"}
        cluster.balancer.config["backend-config"] = {"applications": [
            application("photos", cluster.nginx.https_port, port, [HOST]) | options]}
        cluster.start_balancer()
        wait_until(lambda: cluster.get(HOST, headers=self.headers).status == 200, 60, "a response")
        addresses = [f"198.18.{each // 250}.{each % 250}" for each in range(bans)]
        for first in range(0, bans, 1000):
            scrimplb("ban", "--socket", cluster.balancer.admin_socket,
                     *addresses[first:first + 1000], seconds=120)
        listed = scrimplb("ban", "--socket", cluster.balancer.admin_socket).stdout
        assert listed.count("198.18.") == bans, "not all addresses are banned"
        cluster.wait_quiet()
        self.microseconds: list[float] = []

    def cpu_nanoseconds(self) -> int:
        return sum(int(pathlib.Path(f"/proc/{each}/schedstat").read_text().split()[0])
                   for each in self.cluster.nginx.workers())

    def measure(self) -> None:
        port, before = self.cluster.nginx.https_port, self.cpu_nanoseconds()
        output = run("h2load", "--clients=16", f"--requests={REQUESTS}",
                     *(f"-H{name}: {value}" for name, value in self.headers.items()),
                     f"--connect-to=127.0.0.1:{port}", f"https://{HOST}:{port}/photo?size=2")
        if f"{REQUESTS} 2xx" not in output:
            raise RuntimeError(output)
        self.microseconds.append((self.cpu_nanoseconds() - before) / REQUESTS / 1000)


def start_application(stack: contextlib.ExitStack) -> int:
    folder, port = pathlib.Path(stack.enter_context(Cluster()).directory), free_port()
    (folder / "application.conf").write_text(
        f"daemon off; pid {folder}/application.pid; events {{}} http {{ access_log off; "
        f"keepalive_requests 1000000; server {{ listen {port}; return 200 ok; }} }}")
    stack.callback(Process(["/usr/sbin/nginx", "-e", "stderr", "-c", f"{folder}/application.conf"],
                           folder / "application.log").stop)
    return int(port)


def main(rounds: int) -> int:
    tidy_up_on_exit()
    with contextlib.ExitStack() as stack:
        port = start_application(stack)
        variants = {"none": Variant(stack, port, {}),
                    "1 link": Variant(stack, port, {"share": LINKS[-1:]}),
                    "100 links": Variant(stack, port, {"share": LINKS}),
                    "`bots block`": Variant(stack, port, {"bots": "block"}),
                    "`bots challenge`": Variant(stack, port, {"bots": "challenge"}),
                    "the same, Googlebot": Variant(stack, port, {"bots": "challenge"}, GOOGLEBOT),
                    "10,000 bans": Variant(stack, port, {}, bans=10_000)}
        for _ in range(rounds):
            for variant in variants.values():
                variant.measure()
    print("| | µs per request | ratio |\n|---|---:|---:|")
    ratios = []
    for name, variant in variants.items():
        ratios.append(statistics.median(
            own / base for own, base in zip(variant.microseconds, variants["none"].microseconds)))
        print(f"| {name} | {statistics.median(variant.microseconds):.1f} | {ratios[-1]:.2f} |")
    return 0 if max(ratios) <= GOAL else 1


if __name__ == "__main__":
    sys.exit(main(int(sys.argv[1]) if len(sys.argv) > 1 else 60))
