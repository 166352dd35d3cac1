"""What an idle node costs beside an agent of Debian's Serf, the other program of memberlist's protocol that
watches machines: memory, processor time, bytes sent. Both clusters are of one size, say as much of
themselves, have a network of their own and run at the same time: whatever else the machine does disturbs
both, and it is the share of one in the other that counts.

    bench/peers.py [--nodes 3,30,200] [--seconds 120] [--settle 60] [--format text|json]

Memory is the kernel's account of every page (/proc/PID/smaps_rollup), processor time the scheduler's of
every thread, bytes are those of the network's loopback, IP headers included. The smallest and the greatest
share of a window of some seconds tell how steady a figure is. The text is a table for bench/README.md. Exits
with 1 if a goal is missed. Needs the right to make network namespaces: root has it.
"""

import argparse
import datetime
import json
import multiprocessing
import os
import pathlib
import re
import shutil
import signal
import sys
import tempfile
import time

from idle import SETTLING_SECONDS, cpu_seconds, loopback_bytes

# pylint: disable=wrong-import-order
from harness.network import Addresses, PrivateNetwork
from harness.process import Process, tidy_up_on_exit
from harness.swarm import Swarm
from harness.wait import wait_until

WINDOW_SECONDS = 15
PATIENCE = 60
"""Seconds until all know all that were started together."""
TOGETHER = 10
"""Agents of Serf that start at a time: each newcomer is news for all, and they are slow to take it in."""

GOAL_NODES = 30
"""The size that the goals are about."""

ROWS = {
    "private": ("private memory, MB", 2, 0.25),
    "cpu": ("processor time a minute, s", 4, 0.5),
    "traffic": ("IP bytes sent a second", 0, 1.0),
}
"""What is measured of a node: its name, digits, and the greatest share of Serf's that meets the goal."""


class Scrimp:
    """A balancer and backends."""

    def __init__(self, count):
        self._swarm = Swarm(1, count - 1)

    def start(self):
        self._swarm.start()
        self._swarm.wait_known(self._swarm.histories(), PATIENCE)

    def end(self):
        self._swarm.__exit__()

    def pids(self):
        return [node.pid for node in self._swarm.nodes]

    def deaths(self):
        """How often somebody was called dead, though all live."""
        return sum(len(node.log_lines("member failed: ")) for node in self._swarm.nodes)


class Serf:
    """Agents whose tags say what the metadata of ours says. None has a handler of events: what it would
    run to configure a proxy is not counted."""

    def __init__(self, count):
        self._directory = tempfile.mkdtemp(prefix="scrimp-serf-")
        self._count = count
        self._agents = []

    def start(self):
        addresses = Addresses()
        first = addresses.take()
        self._add("balancer-0", first, "-tag", "type=load-balancer")
        while len(self._agents) < self._count:
            for _ in range(min(TOGETHER, self._count - len(self._agents))):
                self._add(f"backend-{len(self._agents):03}", addresses.take(), "-tag", "type=backend",
                          "-tag", "web=443 8080 http web.scrimp.test",
                          "-retry-join", first, "-retry-interval", "5s")
            wait_until(lambda: all(map(self._knows_all, self._agents)), PATIENCE,
                       f"{len(self._agents)} agents of Serf know each other", every=0.5)

    def end(self):
        for agent in self._agents:
            agent.signal(signal.SIGKILL)
        for agent in self._agents:
            agent.kill()
        shutil.rmtree(self._directory, ignore_errors=True)

    def _add(self, name, address, *options):
        self._agents.append(Process(
            ["serf", "agent", "-node", name, "-bind", address, "-rpc-addr", f"{address}:7373",
             *options], os.path.join(self._directory, f"{name}.log")))

    def _knows_all(self, agent):
        if not agent.alive:
            raise RuntimeError(f"an agent of Serf ended:\n{self._log(agent)}")
        return len(set(re.findall(r"EventMemberJoin: (\S+)", self._log(agent)))) == len(self._agents)

    @staticmethod
    def _log(agent):
        return pathlib.Path(agent.log_path).read_text(encoding="utf-8", errors="replace")

    def pids(self):
        return [agent.pid for agent in self._agents]

    def deaths(self):
        return sum(self._log(agent).count("EventMemberFailed: ") for agent in self._agents)


def memory(pid):
    """Megabytes that the process alone has and has written: what only its end gives back."""
    rollup = pathlib.Path(f"/proc/{pid}/smaps_rollup").read_text(encoding="ascii")
    return int(re.search(r"^Private_Dirty:\s+(\d+)", rollup, re.M)[1]) / 1024


def keep(kind, count, settle, pipe):
    """Runs a cluster and looks at it as often as the pipe asks. In a process of its own, since a network
    namespace is entered for good."""
    tidy_up_on_exit()
    PrivateNetwork()
    cluster = kind(count)
    try:
        cluster.start()
        time.sleep(settle)
        pids = cluster.pids()
        pipe.send("settled")
        while pipe.recv():
            private = sum(map(memory, pids)) / count
            pipe.send({"at": time.monotonic(), "cpu": sum(map(cpu_seconds, pids)),
                       "traffic": loopback_bytes(), "private": private,
                       "deaths": cluster.deaths()})
    finally:
        cluster.end()


class Keeper:
    """Our end of keep()."""

    def __init__(self, kind, count, settle):
        # A fresh interpreter: a fork would hold the other cluster's pipe open.
        context = multiprocessing.get_context("spawn")
        self._count = count
        self._pipe, theirs = context.Pipe()
        self._process = context.Process(target=keep, args=(kind, count, settle, theirs), daemon=True)
        self._process.start()
        theirs.close()
        self.looks = []

    def hear(self):
        try:
            return self._pipe.recv()
        except EOFError:
            sys.exit("bench/peers.py: a cluster did not come to its end; see above")

    def ask(self, go_on=True):
        self._pipe.send(go_on)

    def end(self):
        self.ask(False)
        self._process.join()

    def spent(self, row, since=0, until=-1):
        """By a node in a second, between two looks."""
        before, after = self.looks[since], self.looks[until]
        return (after[row] - before[row]) / (after["at"] - before["at"]) / self._count


def look(keepers, seconds):
    """At both at once, again and again."""
    windows = max(1, round(seconds / WINDOW_SECONDS))
    for number in range(windows + 1):
        time.sleep(seconds / windows if number else 0)
        for keeper in keepers:
            keeper.ask()
        for keeper in keepers:
            keeper.looks.append(keeper.hear())


def compare(count, seconds, settle):
    """A cluster of each; what there is to say of them."""
    print(f"{count} nodes of each: {settle:.0f} s to settle, {seconds:.0f} s to look", file=sys.stderr)
    keepers = [Keeper(kind, count, settle) for kind in (Scrimp, Serf)]
    for keeper in keepers:
        keeper.hear()
    look(keepers, seconds)
    for keeper in keepers:
        keeper.end()
    rows = {}
    for row, (_, _, goal) in ROWS.items():
        if row in ("cpu", "traffic"):
            scale = 60 if row == "cpu" else 1
            ours, theirs = (scale * keeper.spent(row) for keeper in keepers)
            shares = [keepers[0].spent(row, i, i + 1) / keepers[1].spent(row, i, i + 1)
                      for i in range(len(keepers[0].looks) - 1)]
        else:
            ours, theirs = (keeper.looks[-1][row] for keeper in keepers)
            shares = [mine[row] / his[row] for mine, his in zip(*(each.looks for each in keepers))]
        rows[row] = {"scrimplb": ours, "serf": theirs, "share": ours / theirs,
                     "least": min(shares), "most": max(shares)}
        if count == GOAL_NODES:
            rows[row] |= {"goal": goal, "met": ours / theirs <= goal}
    return {"nodes": count, "load": os.getloadavg()[0], "rows": rows,
            "called_dead": dict(zip(("scrimplb", "serf"), (each.looks[-1]["deaths"] for each in keepers)))}


def print_text(result):
    """As Markdown has tables."""
    heading = f"a node of {result['nodes']}"
    print(f"\n| {heading:36} | scrimplb |   serf | share | in windows  | goal         |")
    print(f"|{'-' * 38}|---------:|-------:|------:|-------------|--------------|")
    for row, figures in result["rows"].items():
        name, digits, _ = ROWS[row]
        verdict = f"{figures['goal']:.2f}, {'met' if figures['met'] else 'MISSED'}" \
            if "goal" in figures else ""
        print(f"| {name:36} | {figures['scrimplb']:8.{digits}f} | {figures['serf']:6.{digits}f} "
              f"| {figures['share']:5.2f} | {figures['least']:.2f} - {figures['most']:.2f} | {verdict:12} |")
    dead = result["called_dead"]
    print(f"| {'living members called dead, in all':36} | {dead['scrimplb']:8} | {dead['serf']:6} "
          f"|       |             |              |\n\nload {result['load']:.1f}")


def machine():
    model = re.search(r"^model name\s*: (.*)", pathlib.Path("/proc/cpuinfo").read_text("ascii"), re.M)
    return f"{os.cpu_count()} cores{f' of {model[1]}' if model else ''}"


def main():
    tidy_up_on_exit()
    parser = argparse.ArgumentParser(description=__doc__.split("\n\n", maxsplit=1)[0])
    parser.add_argument("--nodes", default="3,30", help="sizes of the clusters, 2 to 254 (3,30)")
    parser.add_argument("--seconds", type=float, default=120, help="to look at each (120)")
    parser.add_argument("--settle", type=float, default=SETTLING_SECONDS, help="before that (60)")
    parser.add_argument("--format", choices=("text", "json"), default="text")
    options = parser.parse_args()
    results = [compare(int(count), options.seconds, options.settle)
               for count in options.nodes.split(",")]
    today = datetime.date.today().isoformat()
    if options.format == "json":
        print(json.dumps({"date": today, "machine": machine(), "seconds": options.seconds,
                          "clusters": results}, indent=4))
    else:
        print(f"{today}, {machine()}, {options.seconds:.0f} seconds")
        for result in results:
            print_text(result)
    met = [figures.get("met", True) for result in results for figures in result["rows"].values()]
    return 0 if all(met) else 1


if __name__ == "__main__":
    sys.exit(main())
