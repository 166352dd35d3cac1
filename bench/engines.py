"""One application on fifty backends behind nginx, HAProxy and Caddy as scrimplb configures them, behind
the same three configured by hand (bench/engines, with the reasons in the files), and behind nginx as the
original configures it. By hand there are two of each: one gives the same service, and one, called bare,
passes requests on and does nothing else. All stand side by side and are loaded in turns, several rounds;
then backends leave under a steady load.

Requests a second, and the time of one (median, 99 %), are wrk's: as many kept connections as CONNECTIONS
over TLS ask as fast as they are answered. A machine that is shared moves the figures; the ratios of one
run are what counts. Processor time is that of the proxy's processes for a request, and memory their share
(PSS), after the load.

    bench/engines.py [ROUNDS]     5 if none is given
"""

import json
import os
import pathlib
import re
import statistics
import string
import subprocess
import sys
import time
import typing

ROOT = pathlib.Path(__file__).resolve().parent.parent
HERE = ROOT / "bench" / "engines"
sys.path[:0] = [str(ROOT / "tests" / "e2e")]

# pylint: disable=wrong-import-position
from idle import cpu_seconds  # noqa: E402

from harness.caddy import Caddy  # noqa: E402
from harness.cluster import Cluster  # noqa: E402
from harness.haproxy import Haproxy  # noqa: E402
from harness.load import Load  # noqa: E402
from harness.network import free_port  # noqa: E402
from harness.nginx import Nginx  # noqa: E402
from harness.node import Node, application  # noqa: E402
from harness.process import Process, children_of, tidy_up_on_exit  # noqa: E402
from harness.wait import wait_until  # noqa: E402

BACKENDS = 50
WORKERS = 2
"""Of each proxy: as many as the smallest machine that has more than one processor."""
CONNECTIONS = 32
SECONDS = 4
"""Of load, per contender and round: some ten thousand requests and more."""
RATE = 500
"""Requests a second while a backend leaves."""
BODY = "x" * 1024
CHANGES = 3
"""Backends that leave each contender, one after the other."""

OURS = [("nginx, scrimplb's", Nginx), ("haproxy, scrimplb's", Haproxy), ("caddy, scrimplb's", Caddy)]
BY_HAND = [("nginx, by hand", Nginx, "by_hand.nginx.conf"),
           ("haproxy, by hand", Haproxy, "by_hand.haproxy.cfg"),
           ("caddy, by hand", Caddy, "by_hand.Caddyfile"),
           ("nginx, bare", Nginx, "bare.nginx.conf"),
           ("haproxy, bare", Haproxy, "bare.haproxy.cfg"),
           ("caddy, bare", Caddy, "bare.Caddyfile"),
           ("nginx, the original's", Nginx, "original.nginx.conf")]


def filled(name, **values):
    return string.Template((HERE / name).read_text(encoding="utf-8")).substitute(values)


class Origin:
    """Fifty addresses, one process."""

    def __init__(self, directory, addresses):
        self.port = free_port()
        path = os.path.join(directory, "origin.conf")
        listens = " ".join(f"listen {address}:{self.port};" for address in addresses)
        with open(path, "w", encoding="utf-8") as file:
            user = "user root;\n" if os.geteuid() == 0 else ""
            file.write(user + filled("origin.nginx.conf", directory=directory, listens=listens,
                                     body=BODY))
        self._process = Process(["/usr/sbin/nginx", "-c", path, "-e",
                                 os.path.join(directory, "origin.log")],
                                os.path.join(directory, "origin.output"))

    def stop(self):
        self._process.stop()


class Contender:
    """A proxy, and how it came to its configuration. `change` takes so many backends out by hand;
    where it is None, the cluster does."""

    def __init__(self, name, proxy, change=None):
        self.name = name
        self.proxy = proxy
        self.change = change
        self.rounds = []
        self.megabytes = 0.0
        self.seconds = 0.0
        self.loss = ""

    def load(self, *options):
        """One round. `options` are further ones of wrk."""
        before = self._cpu_seconds()
        answered = run_wrk(self.name, self.proxy.https_port, *options)
        self.rounds.append((answered.rate, answered.median_milliseconds, answered.slow_milliseconds,
                            (self._cpu_seconds() - before) / answered.requests * 1e6))
        self.megabytes = megabytes_of([self.proxy.pid, *children_of(self.proxy.pid)])

    def _cpu_seconds(self):
        return sum(cpu_seconds(each) for each in [self.proxy.pid, *children_of(self.proxy.pid)])

    def median(self, column):
        return statistics.median(each[column] for each in self.rounds)


class Answered(typing.NamedTuple):
    requests: int
    rate: float
    median_milliseconds: float
    slow_milliseconds: float


def run_wrk(name, port, *options):
    out = subprocess.run(
        ["wrk", "-t1", f"-c{CONNECTIONS}", f"-d{SECONDS}s", "--latency", *options,
         f"https://localhost:{port}/"], stdout=subprocess.PIPE, text=True, check=True,
        env={**os.environ, "OPENSSL_CONF": str(HERE / "client.cnf")}).stdout
    if re.search(r"Non-2xx|Socket errors", out):
        raise RuntimeError(f"{name} did not answer every request:\n{out}")
    return Answered(int(re.search(r"(\d+) requests in", out)[1]),
                    float(re.search(r"Requests/sec:\s*([\d.]+)", out)[1]),
                    milliseconds(out, "50%"), milliseconds(out, "99%"))


def milliseconds(out, percent):
    number, unit = re.search(rf"\s{percent}\s+([\d.]+)(us|ms|s)\b", out).groups()
    return float(number) * {"us": 0.001, "ms": 1, "s": 1000}[unit]


def megabytes_of(pids):
    kilobytes = 0
    for each in pids:
        rollup = pathlib.Path(f"/proc/{each}/smaps_rollup").read_text(encoding="ascii")
        kilobytes += int(re.search(r"^Pss:\s+(\d+)", rollup, re.M)[1])
    return kilobytes / 1024


def seconds_until_served(balancer, change):
    """From the call of `change` until the proxy has confirmed a new configuration."""
    before = len(balancer.log_lines("rollout activated"))
    started = time.monotonic()
    change()
    wait_until(lambda: len(balancer.log_lines("rollout activated")) > before, 60, "a rollout",
               every=0.003)
    return time.monotonic() - started


class Bench:
    def __init__(self, cluster):
        self.cluster = cluster
        self.addresses = [cluster.addresses.take() for _ in range(BACKENDS)]
        self.spare = [cluster.addresses.take() for _ in range(CHANGES * len(OURS))]
        self.origin = Origin(cluster.directory, self.addresses + self.spare)
        self.contenders = []
        self.balancers = []
        self.backends = []

    def folder(self, name):
        path = os.path.join(self.cluster.directory, name)
        os.makedirs(path)
        return path

    def start_ours(self):
        """Every backend announces an application per engine, each on that engine's port; each balancer
        takes its own."""
        proxies = [make(self.folder(f"ours-{number}"), WORKERS)
                   for number, (_, make) in enumerate(OURS)]
        for number, proxy in enumerate(proxies):
            proxy.start()
            self.contenders.append(Contender(OURS[number][0], proxy))
            balancer = self.cluster.make_balancer(
                f"balancer-{number}", proxy, **{"supported-listen-ports": [str(proxy.https_port)]})
            balancer.config["log-level"] = "info"
            self.balancers.append(balancer.start())
        for address in self.addresses:
            self.start_backend(address, proxies)
        for proxy in proxies:
            wait_until(lambda proxy=proxy: len(proxy.servers()) == BACKENDS, 60,
                       f"{proxy.generator} has all backends")

    def start_backend(self, address, proxies):
        name = f"backend-{len(self.backends)}"
        config = {**self.cluster.node_config(name, address), "log-level": "info"}
        config["backend-config"] = {"applications": [
            application(f"web-{proxy.generator}", proxy.https_port, self.origin.port, ["localhost"])
            for proxy in proxies]}
        self.backends.append(Node(name, self.cluster.directory, config).start())

    def start_by_hand(self):
        for name, make, template in BY_HAND:
            proxy = make(self.folder(template), WORKERS)
            by_hand = ByHand(proxy, template, self.origin.port)
            by_hand.write(self.addresses)
            proxy.start()
            by_hand.wait_served()
            restart = name.endswith("original's")
            self.contenders.append(Contender(
                name, proxy, lambda gone, by_hand=by_hand, restart=restart: by_hand.take_out(
                    self.addresses[gone:], restart)))

    def change(self, contender):
        """Backends leave under load: how long until the proxy runs without one, and what it cost.
        By hand the clock starts when the file is written; a cluster has to notice first."""
        proxy = contender.proxy
        times = []
        with Load(proxy.chain, "localhost", proxy.https_port, rate=RATE) as load:
            for gone in range(1, CHANGES + 1):
                time.sleep(1.5)
                if contender.change:
                    started = time.monotonic()
                    contender.change(gone)
                    times.append(time.monotonic() - started)
                    continue
                # It serves behind this proxy alone, so the others do not take the processors.
                balancer = self.balancers[self.contenders.index(contender)]
                seconds_until_served(balancer, lambda: self.start_backend(self.spare.pop(), [proxy]))
                time.sleep(1.5)
                times.append(seconds_until_served(balancer, self.backends[-1].terminate))
            time.sleep(1.5)
        contender.seconds = statistics.median(times)
        contender.loss = f"{len(load.failed)} of {load.report['sent']}"

    def stop(self):
        for node in self.backends + self.balancers:
            if node.alive:
                node.kill()
        for contender in self.contenders:
            contender.proxy.stop()
        self.origin.stop()


class ByHand:
    """A configuration of bench/engines in a proxy's place for generated ones."""

    def __init__(self, proxy, template, port):
        self._proxy = proxy
        self._template = template
        self._port = port

    def _line(self, number, address):
        place = f"{address}:{self._port}"
        return {"nginx": f"server {place};", "haproxy": f"server s{number} {place}",
                "caddy": f"http://{place}"}[self._proxy.generator]

    def _text(self, addresses):
        lines = [self._line(number, address) for number, address in enumerate(addresses)]
        separator = " " if self._proxy.generator == "caddy" else "\n    "
        proxy = self._proxy
        return filled(self._template, servers=separator.join(lines), port=proxy.https_port,
                      chain=proxy.chain, key=proxy.key, socket=getattr(proxy, "socket", ""))

    def write(self, addresses):
        text = self._text(addresses)
        if self._proxy.generator == "caddy":
            adapted = subprocess.run(
                ["caddy", "adapt", "--adapter", "caddyfile", "--config", "/dev/stdin"], input=text,
                stdout=subprocess.PIPE, text=True, check=True).stdout
            text = json.dumps(json.loads(adapted))
        with open(self._proxy.target, "w", encoding="utf-8") as target:
            target.write(text)

    def wait_served(self):
        wait_until(self._answers, 10, f"{self._template} is served")

    def _answers(self):
        return subprocess.run(
            ["curl", "-sfk", "-o", "/dev/null", f"https://localhost:{self._proxy.https_port}/"],
            check=False).returncode == 0

    def take_out(self, addresses, restart):
        """Without those that are not among `addresses`; the original restarts, others reload."""
        self.write(addresses)
        if restart:
            self._proxy.stop()
            self._proxy.start()
        else:
            self._proxy.reload()
        wait_until(self._answers, 10, "served again", every=0.002)


def print_table(contenders):
    print(f"{'':24}{'requests/s':>11}{'p50 ms':>8}{'p99 ms':>8}{'CPU us':>8}{'PSS MB':>8}"
          f"{'one leaves: s':>15}{'failed':>14}")
    for each in contenders:
        print(f"{each.name:24}{each.median(0):11.0f}{each.median(1):8.2f}{each.median(2):8.2f}"
              f"{each.median(3):8.1f}{each.megabytes:8.1f}{each.seconds:15.3f}{each.loss:>14}")


def ratio(contenders, ours, theirs, column):
    """The median of the rounds' ratios: what disturbs a round disturbs both."""
    one, other = (next(each for each in contenders if each.name == name) for name in (ours, theirs))
    return statistics.median(a[column] / b[column]
                             for a, b in zip(one.rounds, other.rounds, strict=True))


def print_goal(what, value, goal, is_least=False):
    """Returns whether it was met."""
    is_met = value >= goal if is_least else value <= goal
    print(f"{what:62}{value:7.3f}  goal {'>=' if is_least else '<='} {goal:<6}"
          f"{'ok' if is_met else 'MISSED'}")
    return is_met


def print_ratios(contenders):
    """Whether all goals were met. What our rules for requests cost has no goal."""
    print()
    for ours, make in OURS:
        for theirs in (f"{make.generator}, bare", f"{make.generator}, by hand"):
            print(f"{ours} to {theirs}: requests/s {ratio(contenders, ours, theirs, 0):.2f}, "
                  f"p99 {ratio(contenders, ours, theirs, 2):.2f}")
    ours, theirs = "nginx, scrimplb's", "nginx, the original's"
    goals = [(f"{ours} to {theirs}: requests/s", ratio(contenders, ours, theirs, 0), 1.2, True),
             (f"{ours} to {theirs}: p99", ratio(contenders, ours, theirs, 2), 1.0)]
    goals += [(f"{each.name}: a backend leaves, s", each.seconds, 0.1)
              for each in contenders if not each.change]
    verdicts = [print_goal(*goal) for goal in goals]
    return all(verdicts)


def main():
    tidy_up_on_exit()
    rounds = int(sys.argv[1]) if len(sys.argv) > 1 else 5
    with Cluster() as cluster:
        bench = Bench(cluster)
        try:
            bench.start_ours()
            bench.start_by_hand()
            for number in range(rounds):
                print(f"round {number + 1} of {rounds}", file=sys.stderr)
                # Back and forth, so that nobody always comes after the same other.
                for contender in bench.contenders[::-1 if number % 2 else 1]:
                    contender.load()
            for contender in bench.contenders:
                bench.change(contender)
        finally:
            bench.stop()
        print_table(bench.contenders)
        return 0 if print_ratios(bench.contenders) else 1


if __name__ == "__main__":
    sys.exit(main())
