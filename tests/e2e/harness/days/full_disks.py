"""A command runs while a backend cannot write its files, or balancers cannot store their state.

If the command fails, it must succeed once there is room. After it has succeeded, its change must
survive a crash of every machine that knows about it.
"""

from collections.abc import Callable, Sequence

from . import spelling
from .checks import expect
from .machines import Machine
from .sites import Site
from .world import World


def change_on_full_disks(world: World, full: Sequence[Machine], backend: Machine, site: Site,
                         change: Callable[[], bool]) -> None:
    before = backend.snapshot()
    for machine in full:
        world.outages.fill_disk(machine)
    has_succeeded = change()
    if not has_succeeded:
        changed = backend.changed_since(before) if backend in full else []
        expect(not changed, f"it has failed on a full disk, but has changed {changed}")
        for machine in full:
            world.outages.free_disk(machine)
        world.verbs.end_step()
        has_succeeded = change()
    if has_succeeded:
        _crash_and_recover(world, backend, site)


def _crash_and_recover(world: World, backend: Machine, site: Site) -> None:
    """The balancers return first. If they have forgotten a guard, the other backend opens the site
    by serving it without options."""
    model, application = world.model, site.application
    world.verbs.end_step()
    model.confirm(backend.name, site)
    for machine in (backend, *world.balancers):
        world.outages.switch_off(machine, kills=True)
    for machine in world.machines:
        if machine.name in model.full:
            world.outages.free_disk(machine)
    for machine in world.balancers:
        world.outages.switch_on(machine)
    for other in world.backends:
        if model.wanted[site] and other.name not in model.off:
            world.settle()
            if application not in model.files[other.name]:
                world.verbs.serve(other, application, spelling.usual(application), {})
    world.outages.switch_on(backend)
