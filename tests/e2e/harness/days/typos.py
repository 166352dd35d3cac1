"""Commands that name a site which does not exist, or which the machine does not serve."""

import random

from . import spelling
from .machines import Machine
from .sites import GUARDS, Site, keys_at
from .world import World


def mistype(world: World, dice: random.Random, machine: Machine, site: Site) -> None:
    """Each command would open or remove `site` if its verb ignored a part of the typed text."""
    guards = sorted(keys_at(world.model.files[machine.name], site) & GUARDS)
    changes = [["set", "allow", "0.0.0.0/0"], ["unset", dice.choice(guards or ["allow"])]]
    others = [["unserve"], ["serve", machine.target(site), "--force"]]
    for text in spelling.unrepresentable(site):
        for verb, *rest in (dice.choice(changes), dice.choice(others)):
            world.verbs.expect_rejection(machine, [verb, text, *rest])
    text = spelling.with_wrong_port(site)
    for verb, *rest in changes:
        world.verbs.expect_rejection(machine, [verb, text, *rest])
    # Removing a site that no machine serves is not an error.
    world.verbs.expect_no_change(machine, ["unserve", text])


def unserve_on_balancer(world: World, lb: Machine, site: Site) -> None:
    """A backend serves the site, so it stays public and the command must fail."""
    world.verbs.expect_rejection(lb, ["unserve", str(site)])
