"""A site on two backends and a standby, whose passwords are replaced throughout the day.

Once a balancer has rejected a revoked password, it must never accept that password again.
"""

import base64
import random
from collections.abc import Callable, Iterator

from .. import socket_client
from ..fleet import PATIENCE, WELL
from ..process import run
from ..wait import NotInTime, wait_until
from .checks import expect
from .machines import BalancerMachine, Machine
from .sites import VAULT
from .world import World

VAULT_KINDS = ("new password", "edited password", "rollback", "old serve line", "failover")


def _credential(number: int) -> str:
    return "ann:" + run("openssl", "passwd", "-apr1", "-salt", "days", f"secret{number}").strip()


class Vault:
    def __init__(self, world: World, seed: int) -> None:
        self._world = world
        self._random = random.Random(seed)
        self._standby = world.balancers[1]
        self._machines: list[Machine] = [*world.backends, self._standby]
        self._current = 0
        self._in_files = {each.name: 0 for each in self._machines}
        self._applied = {lb.name: 0 for lb in world.balancers}
        """Each balancer has rejected all passwords below this number."""
        self._generations: dict[str, dict[str, int]] = {lb.name: {} for lb in world.balancers}
        self._kinds: list[str] = []
        for machine in world.backends:
            machine.start_server(VAULT, int(VAULT.target))
        with self._standby.host.network.enter():
            self._standby.start_server(VAULT, int(VAULT.target))
        for machine in self._machines:
            self._serve(machine)
        world.checks.invariants.append(self._check_revoked)
        self._set(self._machines[0])

    def take_step(self) -> str:
        """Takes the kinds in a random order, and returns the kind. Some need a healthy cluster."""
        model = self._world.model
        self._kinds = self._kinds or self._random.sample(VAULT_KINDS, len(VAULT_KINDS))
        steps: dict[str, Callable[[Machine], None]] = {
            "new password": self._set, "edited password": self._edit}
        if not model.broken:
            steps["rollback"] = self._roll_back
        if not model.is_hindered(VAULT) and not model.off:
            steps |= {"old serve line": self._serve_again, "failover": self._fail_over}
        kind = next((each for each in self._kinds if each in steps), "new password")
        if not self._running():
            return "no backend of the vault"
        self._kinds = [each for each in self._kinds if each != kind]
        steps[kind](self._random.choice(self._running()))
        return kind

    def settle(self) -> None:
        def is_settled() -> bool:
            self._check_revoked()
            return next(self._differences(), None) is None

        if not self._running():
            return
        try:
            wait_until(is_settled, PATIENCE, "the vault settles", every=0.2)
        except NotInTime as late:
            raise NotInTime("\n".join([str(late), *self._differences()])) from None
        for lb in self._working():
            self._applied[lb.name] = self._current
            rollout = lb.host.status()["rollout"]
            if rollout["phase"] == "idle":
                self._generations[lb.name][rollout["generation"]] = self._current

    def _running(self) -> list[Machine]:
        return [each for each in self._machines if each.name not in self._world.model.off]

    def _working(self) -> list[BalancerMachine]:
        model = self._world.model
        return [lb for lb in self._world.balancers if lb.name not in model.off | model.broken]

    def _backend_for(self, lb: BalancerMachine, password: int) -> str:
        token = base64.b64encode(f"ann:secret{password}".encode()).decode()
        return str(self._world.visitors.visit(lb.host, VAULT, set(),
                                              headers={"Authorization": f"Basic {token}"}).backend)

    def _check_revoked(self) -> None:
        """Tries the passwords that some file still contains, and the latest revoked one."""
        for lb in self._world.balancers:
            applied = self._applied[lb.name]
            for password in {*self._in_files.values(), applied - 1}:
                expect(password >= applied or not self._backend_for(lb, password),
                       f"the revoked password {password} works again on {lb.name}")

    def _differences(self) -> Iterator[str]:
        for lb in self._working():
            if not self._backend_for(lb, self._current):
                yield f"{lb.name} rejects the current password {self._current}"
            elif self._applied[lb.name] != self._current:
                lb.host.wait_for_old_workers()

    def _serve(self, machine: Machine) -> None:
        role = ["--standby", "--shared-data"] if machine is self._standby else []
        self._in_files[machine.name] = 0
        self._world.terminal.run(machine.host, ["serve", VAULT.domain, str(VAULT.target), *role,
                                                "--basic-auth", _credential(0)], False)

    def _next_password(self, machine: Machine) -> str:
        self._current += 1
        self._in_files[machine.name] = self._current
        return _credential(self._current)

    def _set(self, machine: Machine) -> None:
        """A new password is kept even if a balancer cannot confirm it."""
        words = ["set", VAULT.domain, "basic-auth", self._next_password(machine)]
        if self._world.terminal.run(machine.host, words, self._world.model.is_hindered(VAULT)):
            self._applied |= {lb.name: self._current for lb in self._working()}
            self._check_revoked()

    def _edit(self, machine: Machine) -> None:
        self._world.terminal.note(f"{machine.name}: an editor replaces the vault's password")
        machine.edit(VAULT, {"basic-auth": [self._next_password(machine)]})

    def _serve_again(self, machine: Machine) -> None:
        self._world.terminal.run(machine.host, ["unserve", VAULT.domain], False)
        self._serve(machine)

    def _fail_over(self, _machine: Machine) -> None:
        self._world.terminal.note("the vault's regular backends are taken out for a moment")
        for each in self._world.backends:
            each.host.must("maintenance", "on", VAULT.domain)
        wait_until(lambda: all(self._backend_for(lb, self._current).startswith(self._standby.name)
                               for lb in self._working()), PATIENCE, "the standby serves")
        self._check_revoked()
        for each in self._world.backends:
            each.host.must("maintenance", "off", VAULT.domain)

    def _roll_back(self, _machine: Machine) -> None:
        lb = self._random.choice(self._working())
        history = socket_client.ask(lb.host.node, "/v1/config/history").json["generations"]
        name = self._random.choice(history[:6])["generation"]
        self._world.terminal.note(f"{lb.name}$ scrimplb config rollback {name}")
        planned, done = (lb.host.verb("config", "rollback", name, *flags)
                         for flags in (["--dry-run"], []))
        expect(planned.returncode == done.returncode, f"the dry run differs:\n{planned}\n{done}")
        self._world.checks.nothing_has_opened()
        self._world.terminal.outcomes[f"rollback with status {done.returncode}"] += 1
        if done.returncode == WELL:
            expect(self._generations[lb.name].get(name, self._current) == self._current,
                   "it has rolled back to a revoked password")
            lb.host.must("config", "unpin")
