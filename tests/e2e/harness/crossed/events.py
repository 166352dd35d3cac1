"""The events. Each one happens to the sites of all features at the same time, and spares QUIET.

To add an event, write a function with the decorator @event. It tells the judge what the event may
cost, causes the event, and restores the sites.
"""

import dataclasses
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from ..fleet import ENGINE
from ..unattended.application import SLOW_SECONDS
from ..unattended.faults import PROXY_SECONDS, RECOVERY_SECONDS
from ..unattended.judge import PROMPT_SECONDS, Judge
from ..unattended.visitors import Visitor, Visitors
from ..unattended.world import Site
from .features import LIMIT, QUIET, Container, CrossedWorld, Feature, Folder, Limit, Standby, Tcp

QUEUE_SECONDS = 10
HUNG_SECONDS = 15
"""The time in which the GETs of a hung backend are retried on another one."""
DEPLOY_SECONDS = 15


@dataclasses.dataclass
class Stage:
    world: CrossedWorld
    visitors: Visitors
    judge: Judge

    @property
    def processes(self) -> list[Feature]:
        return [each for each in self.world.features if each.has_process]

    def sites(self, applies: Callable[[Feature], bool]) -> list[Site]:
        return [each.site for each in self.world.features if applies(each)]

    def for_each(self, features: list[Feature], action: Callable[[Feature], object]) -> None:
        """Runs the action for all features at once, while the judge keeps watching."""
        with ThreadPoolExecutor(len(features) or 1) as threads:
            running = [threads.submit(action, each) for each in features]
            while not all(each.done() for each in running):
                self.judge.watch(0.2)
        for each in running:
            each.result()


Event = Callable[[Stage], None]
EVENTS: dict[str, Event] = {}


def event(function: Event) -> Event:
    EVENTS[function.__name__] = function
    return function


@event
def crashed_worker(stage: Stage) -> None:
    """The worker, which serves all sites, dies while the limited site is full."""
    with stage.judge.outage([*stage.world.sites, QUIET], back_within=PROXY_SECONDS):
        with stage.visitors.running(*(Visitor(site, "/slow", per_second=LIMIT) for site in
                                      stage.sites(lambda each: isinstance(each, Limit)))):
            stage.judge.watch(SLOW_SECONDS)
            stage.world.balancer.kill_workers(ENGINE)


@event
def dead_backend(stage: Stage) -> None:
    def die(feature: Feature) -> None:
        feature.signal("KILL")
        feature.stop()

    stage.judge.allow_delays(stage.world.sites, PROMPT_SECONDS + SLOW_SECONDS)
    with stage.judge.outage(stage.sites(lambda each: each.has_process and not each.has_spare),
                            back_within=RECOVERY_SECONDS):
        stage.for_each(stage.processes, die)
        stage.judge.watch(8)
        stage.for_each(stage.processes, lambda each: each.start())


@event
def hung_backend(stage: Stage) -> None:
    """No request fails. The requests of a site without a spare wait until the backend is back."""
    seconds = HUNG_SECONDS + 5
    has_retries = ENGINE == "nginx"
    stage.judge.allow_delays(stage.world.sites, HUNG_SECONDS + SLOW_SECONDS)
    stage.judge.allow_delays(stage.sites(lambda each: not (each.has_spare and has_retries)),
                             seconds + 10)
    stage.for_each(stage.processes, lambda each: each.signal("STOP"))
    stage.judge.watch(seconds)
    stage.for_each(stage.processes, lambda each: each.signal("CONT"))


@event
def rush(stage: Stage) -> None:
    stage.judge.allow_delays(stage.sites(lambda each: isinstance(each, Limit)), QUEUE_SECONDS)
    for site in stage.world.sites:
        stage.visitors.rush(Visitor(site, "/slow", usual_seconds=SLOW_SECONDS), 2 * LIMIT)
        stage.judge.watch(0.1)


@event
def deploy(stage: Stage) -> None:
    stage.judge.allow_delays(stage.world.sites, DEPLOY_SECONDS)
    stage.for_each(stage.world.features, lambda each: each.deploy())


@event
def port_switch(stage: Stage) -> None:
    # Podman reports that a container stops only when it has stopped (docs/container-labels.md).
    stage.judge.allow_delays(stage.sites(lambda each: isinstance(each, Container)),
                             PROMPT_SECONDS + SLOW_SECONDS)
    for feature in stage.world.features:  # Commands that change sites run one at a time.
        stage.for_each([feature], lambda each: each.switch())


@event
def drain(stage: Stage) -> None:
    def restart_drained(feature: Feature) -> None:
        feature.machine.run(f"scrimplb drain {feature.selector} --wait")
        time.sleep(SLOW_SECONDS)
        if not isinstance(feature, Folder):
            feature.stop()
            feature.start()
        feature.machine.run(f"scrimplb undrain {feature.selector} --wait")

    alone = stage.sites(lambda each: not each.has_spare and not isinstance(each, (Standby, Tcp)))
    with stage.judge.outage(alone, back_within=PROMPT_SECONDS):
        stage.for_each(stage.world.features, restart_drained)


@event
def node_restart(stage: Stage) -> None:
    for machine in stage.world.machines.values():
        machine.kill("scrimplb")
        stage.judge.watch(5)


@event
def reload_for_another_site(stage: Stage) -> None:
    for command in 2 * ("serve http://other.scrimp.test --redirect-to example.com",
                        "unserve http://other.scrimp.test"):
        stage.world.balancer.run(f"scrimplb {command}")
        stage.judge.watch(1)
