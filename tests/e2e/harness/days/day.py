"""The steps of an operator, and how they are drawn."""

import collections
import functools
import itertools
import random
from collections.abc import Callable, Iterator

from ..fleet import FleetCase
from . import rules, spelling, typos
from .full_disks import change_on_full_disks
from .machines import Machine
from .races import race
from .samples import NEEDS, option_keys, samples
from .sites import APP, APPLICATIONS, BLOG, FILES, GUARDS, SITES, STATIC, Options, Site, twin_of
from .vault import Vault
from .world import World

Step = Callable[[], object]

REQUIRED_KINDS = ("folder", "guard in a folder", "twin", "guard with a twin", "odd spelling",
                  "mistyped site", "two commands", "full disk", "restart of both balancers",
                  "broken nginx")
"""Every other step prefers those of these kinds that the day has not drawn yet."""
BALANCER_OFF_STEPS_MAX = 5
"""No change succeeds while a balancer is off, so a longer outage would test little."""


class Day:
    def __init__(self, case: FleetCase, seed: int) -> None:
        self.kinds = collections.Counter[str]()
        self._random = random.Random(seed)
        self._folder = case.directory
        keys = [key for key in option_keys() if key not in GUARDS]
        # The order has its own generator, so that a new option does not change a seed's steps.
        self._keys = itertools.cycle(random.Random(seed).sample(keys, len(keys)))
        self._steps_without_balancer = 0
        self._world = World(case)
        self._model, self._verbs = self._world.model, self._world.verbs
        self.terminal = self._world.terminal
        self._spells_oddly = False
        self._world.settle()
        self._vault = Vault(self._world, seed)

    def take_step(self) -> None:
        self.terminal.step += 1
        possible = [each for each in self._possible_steps() if each[2]]
        overdue = [each for each in possible
                   if each[0] in REQUIRED_KINDS and not self.kinds[each[0]]]
        if overdue and self.terminal.step % 2 == 0:
            possible = overdue
        off = [each for each in self._world.balancers if each.name in self._model.off]
        self._steps_without_balancer = self._steps_without_balancer + 1 if off else 0
        if self._steps_without_balancer > BALANCER_OFF_STEPS_MAX:
            possible = [("start", 1, [functools.partial(self._world.outages.switch_on, off[0])])]
        kind, _, steps = self._random.choices(possible, [each[1] for each in possible])[0]
        self.kinds[kind] += 1
        self._spells_oddly = kind == "odd spelling"
        self._random.choice(steps)()
        self._world.settle()
        self._vault.settle()
        if self.terminal.step % 3 == 0:
            self.kinds[self._vault.take_step()] += 1
            self._vault.settle()
            self._world.settle()

    def _possible_steps(self) -> Iterator[tuple[str, int, list[Step]]]:
        """Each kind, with its weight and its steps."""
        world, model, verbs, step = self._world, self._model, self._verbs, functools.partial
        machines = [each for each in world.machines if each.name not in model.off]
        backends = [each for each in world.backends if each in machines]
        balancers = [each for each in world.balancers if each in machines]
        places = [(machine, site) for machine in machines for site in SITES
                  if site.application in model.files[machine.name]]
        served = [(machine, site) for machine, site in places if not site.parent]
        on_backends = [(machine, site) for machine, site in served if machine in backends]
        twinned = [(machine, site) for machine, site in places
                   if rules.served_twin(model.files[machine.name], site)]
        basic = [site for site in APPLICATIONS if not site.is_plain and not site.is_on_balancer]
        # Only a full disk or the second command may hinder these.
        calm = [(machine, site) for machine, site in places
                if machine in backends and not model.is_hindered(site)]

        serves = [step(self._serve_anew, each, site) for each in backends for site in basic]
        sets = [step(self._set, *place) for place in places]
        unsets = [step(self._unset, machine, site, key) for machine, site in places
                  for key in model.files[machine.name].get(site, {})]
        unserves = [step(self._unserve, *place) for place in served]
        yield "serve a vacant site", 8, [step(self._serve_anew, each, site) for each in backends
                                         for site in basic if not model.running(site)]
        yield "serve", 5, serves
        yield "set", 8, sets
        yield "unset", 4, unsets
        yield "unserve", 5, unserves
        yield "release", 1, [step(verbs.release, lb, *place) for lb in balancers for place in served
                             if model.inherited(place[1])]
        yield "move", 4, [step(self._move, old, site, new) for old, site in on_backends
                          for new in backends if site not in model.files[new.name]]
        yield "edit", 3, [step(self._edit, *place) for place in served]
        yield "rename", 2, [step(self._rename, *place) for place in on_backends]
        yield "deploy", 2, [step(verbs.deploy, *place) for place in on_backends]

        yield "odd spelling", 6, [*serves, *sets, *unsets, *unserves]
        yield "mistyped site", 2, [step(typos.mistype, world, self._random, *place)
                                   for place in served]
        yield "unserve on a balancer", 1, [step(typos.unserve_on_balancer, world, lb, site)
                                           for lb in balancers for _, site in on_backends]
        yield "twin", 3, [step(self._serve_anew, machine, twin) for machine, site in on_backends
                          if (twin := twin_of(site))]
        yield "guard with a twin", 3, [step(self._set_guard, machine, site)
                                       for machine, site in twinned if not site.is_plain]
        # Only one machine has APP, since `serve` cannot give `paths` to another machine's file.
        yield "folder", 3, [step(self._serve_folder, lb, site) for lb in balancers
                            for site in (FILES, STATIC) if site == FILES or lb.name == "lb1"]
        yield "guard in a folder", 3, [step(self._set_guard, lb, site) for lb, site in places
                                       if site.is_folder and site.parent]
        yield "two commands", 3, [step(self._race, *place) for place in calm
                                  if place not in twinned and self._absent_guards(place[1])]
        yield "full disk", 2, [step(self._change_on_full_disks, *place) for place in calm]

        yield "backend off", 2, [step(self._switch_off, each) for each in backends]
        yield "balancer off", 1, [step(self._switch_off, each) for each in balancers
                                  if len(balancers) > 1]
        yield "start", 10, [step(world.outages.switch_on, each) for each in world.machines
                            if each.name in model.off]
        yield "restart", 2, [step(self._restart, each) for each in machines]
        yield "restart of both balancers", 3, [step(self._restart, *balancers)]
        yield "broken nginx", 2, [step(world.outages.break_nginx, each) for each in balancers
                                  if not model.broken]
        yield "fixed nginx", 25, [step(world.outages.fix_nginx, each) for each in balancers
                                  if each.name in model.broken]

    @staticmethod
    def _guards(site: Site) -> list[str]:
        """`client-ca` cannot be combined with paths. The authentication service runs on the
        backends, and a balancer's own sites must also work while both backends are off."""
        return sorted(GUARDS - (set() if site == BLOG else {"client-ca"})
                      - ({"forward-auth"} if site.is_on_balancer else set()))

    def _absent_guards(self, site: Site) -> list[str]:
        return [key for key in self._guards(site) if key not in self._model.announced(site)]

    def _other_keys(self, site: Site, count: int) -> list[str]:
        """Most options do not apply to a folder."""
        return [] if site.is_on_balancer else list(itertools.islice(self._keys, count))

    def _values(self, machine: Machine, *keys: str) -> Options:
        values = samples(self._folder, machine.host.address, self.terminal.step)
        return {each: values[each] for key in keys for each in (key, *NEEDS.get(key, ()))}

    def _spell(self, machine: Machine, site: Site, takes_star: bool = False) -> spelling.Spelling:
        """For `serve` and `unserve`, DOMAIN/* means only the root, unlike DOMAIN."""
        files = self._model.files[machine.name]
        twin = rules.served_twin(files, site)
        # Sites that differ in `application-host` may or may not have the same target.
        names_port = bool(twin) and any(
            "application-host" in files.get(each.application, {}) for each in (site, twin or site))
        if self._spells_oddly:
            return spelling.odd(site, self._random, names_port, takes_star or len(site.path) > 1)
        return spelling.usual(site, names_port or (bool(twin) and self._random.random() < 0.2))

    def _draw_serve(self, machine: Machine, site: Site) -> Callable[[], bool]:
        guards = self._random.choices(self._guards(site), k=self._random.choice((0, 1, 2, 2)))
        options = self._values(machine, "response-headers", *guards, *self._other_keys(site, 2))
        flags = ["--drop-guards"] if self._random.random() < 0.15 else []
        return functools.partial(self._verbs.serve, machine, site, self._spell(machine, site),
                                 options, *flags)

    def _draw_set(self, machine: Machine, site: Site, keys: list[str]) -> Callable[[], bool]:
        key = self._random.choice(keys)
        return functools.partial(self._verbs.set_option, machine, site,
                                 self._spell(machine, site, takes_star=True), key,
                                 self._values(machine, key)[key])

    def _serve_anew(self, machine: Machine, site: Site) -> None:
        self._draw_serve(machine, site)()

    def _serve_folder(self, lb: Machine, site: Site) -> None:
        """The folder at a path usually joins an application that has the whole domain."""
        if site == STATIC and not self._model.running(APP) and self._random.random() < 0.8:
            self._serve_anew(lb, APP)
            self._world.settle()
        self._serve_anew(lb, site)

    def _rename(self, backend: Machine, site: Site) -> None:
        options = self._model.files[backend.name][site] | self._values(backend, "response-headers")
        self._verbs.serve(backend, site, self._spell(backend, site), options,
                          f"--name=name{self.terminal.step}")

    def _move(self, old: Machine, site: Site, new: Machine) -> None:
        if self._verbs.serve(new, site, self._spell(new, site), {}):
            self._unserve(old, site)

    def _set(self, machine: Machine, site: Site) -> None:
        if self._random.random() < 0.5:
            self._set_guard(machine, site)
        else:
            keys = self._other_keys(site, self._random.choice((0, 1)))
            self._draw_set(machine, site, keys or ["response-headers"])()

    def _set_guard(self, machine: Machine, site: Site) -> None:
        self._draw_set(machine, site, self._guards(site))()

    def _unset(self, machine: Machine, site: Site, key: str) -> None:
        self._verbs.unset_option(machine, site, self._spell(machine, site, takes_star=True), key)

    def _unserve(self, machine: Machine, site: Site) -> None:
        self._verbs.unserve(machine, site, self._spell(machine, site))

    def _edit(self, machine: Machine, site: Site) -> None:
        key = self._random.choice(("allow", "deny", "basic-auth"))
        self._verbs.edit(machine, site, self._values(machine, key))

    def _race(self, backend: Machine, site: Site) -> None:
        key = self._random.choice(self._absent_guards(site))
        race(self._world, self._random, backend, site, key, self._values(backend, key)[key])

    def _change_on_full_disks(self, backend: Machine, site: Site) -> None:
        step, typed = functools.partial, self._spell(backend, site)
        changes = [self._draw_set(backend, site, self._absent_guards(site) or ["allow"])] * 4
        options = self._model.files[backend.name].get(site, {})
        changes += [step(self._verbs.unset_option, backend, site, typed, key)
                    for key in options if key in GUARDS]
        if not site.parent:
            changes += [self._draw_serve(backend, site),
                        step(self._verbs.unserve, backend, site, typed)]
        balancers = self._world.balancers
        full = self._random.choice(([backend], balancers, [self._random.choice(balancers)]))
        change_on_full_disks(self._world, full, backend, site, self._random.choice(changes))

    def _switch_off(self, machine: Machine) -> None:
        self._world.outages.switch_off(machine, kills=self._random.random() < 0.5)

    def _restart(self, *machines: Machine) -> None:
        """All are off at once, so none can remind another."""
        for machine in machines:
            self._switch_off(machine)
        for machine in machines:
            self._world.outages.switch_on(machine)
