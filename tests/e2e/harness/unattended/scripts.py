"""Faults that involve commands, as a deployment script or an automatic upgrade runs them. Each
one restores the sites' settings at its end."""

import time

from .application import STARTING_SECONDS
from .faults import RECOVERY_SECONDS, Fault, Scene
from .visitors import Visitor
from .world import BLOG, HOME, SHOP, Site, start_application


def _backends_during(scene: Scene, site: Site, seconds: float) -> set[str]:
    start = time.monotonic()
    scene.judge.watch(seconds)
    return {each.backend for each in scene.visitors.visits
            if each.start > start and each.application == site.name}


def switch_to_broken_version(scene: Scene) -> None:
    balancer = scene.world.balancer
    balancer.run("touch /run/9000.broken;"
                 f"systemd-run --unit=broken python3 /srv/application.py {HOME.name} 9000")
    done = balancer.try_run(f"scrimplb set {HOME.domain} port 9000 --timeout 5s")
    assert done.returncode == 1 and "Nothing" in done.stdout, done.stdout
    balancer.run("systemctl stop broken")


def deploy_shared_process(scene: Scene) -> None:
    """The process has two sites and a WebSocket, and opens its port before it can respond."""
    balancer = scene.world.balancer
    balancer.run(f"scrimplb serve {HOME.domain}/api {HOME.port} --name api")
    scene.judge.allow_disconnects(balancer.name)
    scene.judge.allow_delays([HOME], STARTING_SECONDS + 12)
    with scene.visitors.running(Visitor(HOME, "/api"),
                                Visitor(HOME, "/socket", listens_to=balancer.name)):
        scene.judge.watch(2)
        output = balancer.run(f"touch /run/{HOME.port}.starts-slowly;"
                              f"scrimplb deploy api -- systemctl restart {HOME.name}")
    assert HOME.domain in output, output
    scene.judge.wait_for_running_visits()
    balancer.run(f"rm /run/{HOME.port}.starts-slowly; scrimplb unserve {HOME.domain}/api")


def time_out_checks(scene: Scene) -> None:
    backend = scene.any_backend()
    backend.run(f"scrimplb set {SHOP.domain} health-check /health; touch /run/{SHOP.port}.busy")
    scene.judge.watch(15)
    routes = scene.world.balancer.try_run("scrimplb routes").stdout
    assert "still completes requests" in routes, routes
    assert backend.name in _backends_during(scene, SHOP, 5), "a working backend was removed"
    backend.run(f"rm /run/{SHOP.port}.busy; scrimplb unset {SHOP.domain} health-check")


def restart_node_of_active_standby(scene: Scene) -> None:
    balancer, primary = scene.world.balancer, scene.world.machines[BLOG.machines[0]]
    start_application(balancer, BLOG)
    balancer.run(f"scrimplb serve http://{BLOG.domain} {BLOG.port} --standby")
    with scene.judge.outage([BLOG], back_within=0):
        primary.run(f"systemctl stop {BLOG.name}")
        assert balancer.name in _backends_during(scene, BLOG, RECOVERY_SECONDS)
    primary.run(f"systemctl start {BLOG.name}")
    scene.judge.watch(15)
    balancer.run("systemctl restart --no-block scrimplb")
    assert _backends_during(scene, BLOG, 15) == {balancer.name}, "the primary came back early"
    balancer.run(f"scrimplb failback {BLOG.domain}")
    balancer.run(f"scrimplb unserve http://{BLOG.domain}; systemctl disable --now {BLOG.name}")


SCRIPTED_FAULTS: dict[str, Fault] = {each.__name__: each for each in (
    switch_to_broken_version, deploy_shared_process, time_out_checks,
    restart_node_of_active_standby)}
