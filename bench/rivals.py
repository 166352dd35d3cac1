"""Twenty sites with TLS behind Scrimp LB with nginx, behind Traefik if it is on the PATH, and
behind Caddy by hand (entrances.py). All stand side by side and are loaded in turns by wrk, as in
engines.py. Then each gets new sites: one at a time, and ten that come 0.1 s apart.

nginx runs with two workers, and with one as on a machine with one processor. Scrimp LB gives its
default service: security headers, compression, request ids, figures of the traffic. The rivals only
pass requests on. Memory is the share (PSS) of all processes on the public machine, after the load.

    bench/rivals.py [ROUNDS]     5 if none is given
"""

import contextlib
import dataclasses
import shutil
import statistics
import sys
import time

import engines  # type: ignore
import entrances  # type: ignore

# pylint: disable=wrong-import-order
from harness.cluster import Cluster  # type: ignore
from harness.process import tidy_up_on_exit  # type: ignore
from harness.wait import wait_until  # type: ignore

SITES = 20
ROUNDS = 5

REST_SECONDS = 10
"""Before new sites come, so that no limit on the rate of changes remembers the last ones."""

RATE = "requests a second"
SLOW = "99 % of requests within, ms"
MEMORY = "memory (PSS), MB"
FIRST = "a new site: first 200, s"
STEADY = "... nothing but 200, s"
TENTH = "the last of ten: first 200, s"


@dataclasses.dataclass
class Rival:
    name: str
    entrance: entrances.Entrance
    figures: dict[str, list[float]] = dataclasses.field(default_factory=dict)
    sites: int = 0

    def note(self, row: str, value: float) -> None:
        self.figures.setdefault(row, []).append(value)

    def next_site(self) -> tuple[str, str]:
        self.sites += 1
        return f"site{self.sites}", f"site{self.sites}.scrimp.test"

    def fill(self) -> None:
        for _ in range(SITES - 1):
            self.entrance.add(*self.next_site())
        self.entrance.add("loaded", "localhost")

    def load(self) -> None:
        answered = engines.run_wrk(self.name, self.entrance.https_port)
        self.note(RATE, answered.rate)
        self.note(SLOW, answered.slow_milliseconds)
        self.note(MEMORY, engines.megabytes_of(self.entrance.pids()))

    def add_one(self) -> None:
        first, steady = self.entrance.seconds_to_add(*self.next_site())
        self.note(FIRST, first)
        self.note(STEADY, steady)

    def add_ten(self) -> None:
        began = time.monotonic()
        for number in range(1, 10):
            self.entrance.add(*self.next_site())
            time.sleep(max(0.0, began + number / 10 - time.monotonic()))
        self.note(TENTH, self.entrance.seconds_to_add(*self.next_site())[0])


def start(cluster: Cluster, stack: contextlib.ExitStack) -> list[Rival]:
    address = cluster.addresses.take()
    origin = engines.Origin(cluster.directory, [address])
    stack.callback(origin.stop)
    place = (address, origin.port)
    ours = [entrances.Scrimp(each, place)
            for each in (cluster, stack.enter_context(Cluster(workers=1)))]
    rivals = [Rival("Scrimp LB, nginx", ours[0]), Rival("... with one worker", ours[1])]
    if shutil.which("traefik"):
        rivals += [Rival("Traefik", entrances.Traefik(cluster, place, fast=False)),
                   Rival("Traefik, fastProxy", entrances.Traefik(cluster, place, fast=True))]
    else:
        print("traefik is not on the PATH, so it is left out", file=sys.stderr)
    rivals.append(Rival("Caddy by hand", entrances.CaddyByHand(cluster, place)))
    for rival in rivals:
        rival.fill()
    for entrance in ours:
        entrance.start()
    for rival in rivals:
        stack.callback(rival.entrance.stop)
    wait_until(lambda: all(each.entrance.answers("localhost") for each in rivals), 30, "all answer")
    time.sleep(1)  # Old workers of nginx still accept connections.
    return rivals


def ratio(ours: Rival, theirs: Rival, row: str) -> float:
    """The median of the rounds' ratios: what disturbs a round disturbs both."""
    pairs = zip(ours.figures[row], theirs.figures[row], strict=True)
    return statistics.median(one / other for one, other in pairs)


def print_table(rivals: list[Rival]) -> None:
    print(f"{'':30}" + "".join(f"{each.name:>20}" for each in rivals))
    for row, digits in ((RATE, 0), (SLOW, 1), (MEMORY, 0), (FIRST, 3), (STEADY, 3), (TENTH, 3)):
        cells = [f"{statistics.median(each.figures[row]):.{digits}f}" +
                 ("" if each in rivals[:2] else f" ({ratio(rivals[0], each, row):.2f})")
                 for each in rivals]
        print(f"{row:30}" + "".join(f"{cell:>20}" for cell in cells))
    print("\nMedians. In brackets: the first figure divided by theirs.")


def print_goals(ours: Rival, traefik: Rival | None) -> bool:
    """Whether all were met."""
    goals = [(row, statistics.median(ours.figures[row]), most, False)
             for row, most in ((FIRST, 0.08), (TENTH, 0.15))]
    if traefik:
        goals += [(f"{row}, beside Traefik", ratio(ours, traefik, row), goal, row == RATE)
                  for row, goal in ((RATE, 2.0), (SLOW, 1.0), (MEMORY, 0.25))]
    verdicts = [engines.print_goal(*goal) for goal in goals]
    return all(verdicts)


def main() -> int:
    tidy_up_on_exit()
    rounds = int(sys.argv[1]) if len(sys.argv) > 1 else ROUNDS
    with Cluster(workers=engines.WORKERS) as cluster, contextlib.ExitStack() as stack:
        rivals = start(cluster, stack)
        for number in range(rounds):
            print(f"load, round {number + 1} of {rounds}", file=sys.stderr)
            for rival in rivals[::-1 if number % 2 else 1]:
                rival.load()
        for number in range(rounds):
            print(f"new sites, round {number + 1} of {rounds}", file=sys.stderr)
            rested = time.monotonic() + REST_SECONDS
            for rival in rivals:
                rival.add_one()
                time.sleep(1)
                rival.add_ten()
            time.sleep(max(0.0, rested - time.monotonic()))
    print_table(rivals)
    traefik = next((each for each in rivals if each.name == "Traefik"), None)
    return 0 if print_goals(rivals[0], traefik) else 1


if __name__ == "__main__":
    sys.exit(main())
