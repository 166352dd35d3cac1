"""The problems that the backends get, and the requests that arrive meanwhile."""

import dataclasses
import random
import signal
from collections.abc import Callable

from .application import FAILING, REQUEST_SECONDS, SLOW, WORKERS
from .client import arrivals
from .clusters import BACKENDS, Cluster

CAPACITY = BACKENDS * WORKERS / REQUEST_SECONDS
USUAL_RATE = CAPACITY / 4

Action = Callable[[Cluster, int], object]
"""The second argument selects the backend."""


@dataclasses.dataclass(frozen=True)
class Situation:
    begin: Action = lambda cluster, victim: None
    end: Action = lambda cluster, victim: None
    seconds: float = 20
    spike_seconds: float = 0

    def schedule(self, chance: random.Random) -> list[float]:
        return (arrivals(chance, 2 * CAPACITY, 0, self.spike_seconds)
                + arrivals(chance, USUAL_RATE, self.spike_seconds, self.seconds))


def _sending(number: signal.Signals) -> Action:
    return lambda cluster, victim: cluster.applications[victim].signal(number)


SITUATIONS = {
    "slow": Situation(_sending(SLOW), _sending(SLOW)),
    "hung": Situation(_sending(signal.SIGSTOP), _sending(signal.SIGCONT)),
    "power": Situation(lambda cluster, victim: cluster.backends[victim].network.unplug(),
                       lambda cluster, victim: cluster.backends[victim].network.plug_in()),
    "errors": Situation(_sending(FAILING), _sending(FAILING)),
    "spike": Situation(seconds=35, spike_seconds=10),
}
