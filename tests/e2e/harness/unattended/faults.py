"""The faults. To add one, write a function with the decorator @fault.

The function tells the judge what the fault may cost, causes the fault, and ends its cause: the
power returns, or the disk has space again. It never starts a service or runs a Scrimp LB command.
"""

import dataclasses
import math
import random
import time
from collections.abc import Callable

from ..fleet import ENGINE
from ..machines.systemd import SystemdMachine
from .application import SLOW_SECONDS
from .judge import PROMPT_SECONDS, Judge
from .visitors import Visitor, Visitors
from .world import BLOG, CHAT, SHOP, SITES, World, sites_only_on

PROXY_SECONDS = 5
"""The time from a proxy's crash until its sites are back."""
FAILOVER_SECONDS = 10
"""The time in which a lost backend's GETs are retried and its WebSockets are closed."""
RECOVERY_SECONDS = 20
"""The time from the return of a machine or an application until its sites are back."""
CROWD = 2400
"""Each request uses two connections, and nginx has 4,096 after `setup`."""


@dataclasses.dataclass
class Scene:
    world: World
    visitors: Visitors
    judge: Judge
    chance: random.Random

    def any_backend(self) -> SystemdMachine:
        backend = self.chance.choice(self.world.backends)
        print(f"    on {backend.name}", flush=True)
        return backend

    def pause(self) -> None:
        """Lets a fault last long enough for the cluster to react."""
        self.judge.watch(self.chance.uniform(6, 12))


Fault = Callable[[Scene], None]
FAULTS: dict[str, Fault] = {}
LONG_FAULTS: dict[str, Fault] = {}


def fault(function: Fault) -> Fault:
    FAULTS[function.__name__] = function
    return function


def long_fault(function: Fault) -> Fault:
    """Registers a fault for which only the full run has time."""
    LONG_FAULTS[function.__name__] = function
    return function


@fault
def kill_proxy(scene: Scene) -> None:
    with scene.judge.outage(SITES, back_within=PROXY_SECONDS):
        scene.world.balancer.kill(ENGINE)


@long_fault
def kill_proxy_workers(scene: Scene) -> None:
    with scene.judge.outage(SITES, back_within=PROXY_SECONDS):
        scene.world.balancer.kill_workers(ENGINE)


@fault
def kill_nodes(scene: Scene) -> None:
    scene.world.balancer.kill("scrimplb")
    scene.any_backend().kill("scrimplb")
    scene.pause()


@long_fault
def hang_balancer_node(scene: Scene) -> None:
    scene.world.balancer.kill("scrimplb", "STOP")
    scene.judge.watch(40)  # systemd's watchdog restarts the node after 30 seconds.


@fault
def kill_applications(scene: Scene) -> None:
    backend = scene.any_backend()
    scene.judge.allow_disconnects(backend.name)
    sites = [site for site in SITES if backend.name in site.machines]
    scene.judge.allow_delays([SHOP], PROMPT_SECONDS + SLOW_SECONDS)  # A slow GET starts again.
    exited = math.inf
    if ENGINE == "nginx":  # Its only retry of a running GET can reach the same dying process.
        scene.judge.allow_failures(lambda visit: visit.visitor.site in sites
                                   and visit.status == 503 and visit.start < exited)
    with scene.judge.outage(sites_only_on(backend), back_within=RECOVERY_SECONDS):
        backend.kill(" ".join(site.name for site in sites))
    exited = time.monotonic() + 1


@fault
def hang_crowded_application(scene: Scene) -> None:
    backend = scene.world.machines[BLOG.machines[0]]
    with scene.judge.outage([BLOG], back_within=RECOVERY_SECONDS):
        backend.kill(BLOG.name, "STOP")
        with scene.visitors.crowd(BLOG, CROWD):
            scene.pause()
            scene.judge.wait_for_running_visits()
        backend.kill(BLOG.name, "CONT")


@fault
def crawl_crashing_page(scene: Scene) -> None:
    crawler = Visitor(SHOP, "/crash", per_second=8)
    scene.judge.allow_failures(lambda visit: visit.visitor == crawler)
    with scene.visitors.running(crawler):
        scene.pause()


@fault
def cut_backend_power(scene: Scene) -> None:
    backend = scene.any_backend()
    scene.judge.allow_disconnects(backend.name)
    scene.judge.allow_delays([SHOP, CHAT], FAILOVER_SECONDS)
    with scene.judge.outage(sites_only_on(backend), back_within=RECOVERY_SECONDS):
        backend.cut_power()
        scene.judge.wait_for_running_visits()
        scene.pause()
        backend.power_on()


@fault
def reboot_backend(scene: Scene) -> None:
    backend = scene.any_backend()
    scene.judge.allow_disconnects(backend.name)
    with scene.judge.outage(sites_only_on(backend), back_within=RECOVERY_SECONDS):
        backend.shut_down()
        backend.power_on()


@fault
def reboot_balancer(scene: Scene) -> None:
    with scene.judge.outage(SITES, back_within=RECOVERY_SECONDS):
        scene.world.balancer.shut_down()
        scene.world.balancer.power_on()


@long_fault
def cut_all_power(scene: Scene) -> None:
    machines = list(scene.world.machines.values())
    scene.chance.shuffle(machines)
    with scene.judge.outage(SITES, back_within=RECOVERY_SECONDS):
        for machine in machines:
            machine.cut_power()
        for machine in machines:
            scene.pause()
            machine.power_on()


@fault
def fill_disks(scene: Scene) -> None:
    """A full disk alone must cost nothing, even if the node has to start on it."""
    machines = scene.world.balancer, scene.any_backend()
    for machine in machines:
        machine.fill_disk()
    scene.chance.choice(machines).kill("scrimplb")
    scene.pause()
    for machine in machines:
        machine.free_disk()


@long_fault
def kill_proxy_on_full_disk(scene: Scene) -> None:
    balancer = scene.world.balancer
    balancer.fill_disk()
    with scene.judge.outage(SITES, back_within=PROXY_SECONDS):
        balancer.kill(ENGINE)
        scene.pause()
        balancer.free_disk()
