"""Nodes stop, crash and start, and an nginx breaks."""

import pathlib

from ..fleet import PATIENCE, WELL
from .checks import expect
from .machines import BalancerMachine, Machine
from .model import Model
from .terminal import Terminal


class Outages:
    def __init__(self, model: Model, terminal: Terminal) -> None:
        self._model = model
        self._note = terminal.note

    def switch_off(self, machine: Machine, kills: bool) -> None:
        self._note(f"{machine.name} {'is killed' if kills else 'stops'}")
        self._model.switch_off(machine.name)
        if kills:
            machine.host.node.kill()
        else:
            expect(machine.host.node.stop(PATIENCE) == WELL, "it has not stopped in order")

    def switch_on(self, machine: Machine) -> None:
        self._note(f"{machine.name} starts")
        machine.host.start()
        self._model.switch_on(machine.name)

    def break_nginx(self, lb: BalancerMachine) -> None:
        self._note(f"{lb.name}: a file of nginx gets a typo")
        pathlib.Path(lb.host.proxy.target).with_name("own.conf").write_text("gzipp on;\n")
        self._model.broken.add(lb.name)

    def fix_nginx(self, lb: BalancerMachine) -> None:
        self._note(f"{lb.name}: the typo is removed; scrimplb reload")
        pathlib.Path(lb.host.proxy.target).with_name("own.conf").unlink()
        lb.host.verb("reload")
        self._model.broken.remove(lb.name)

    def fill_disk(self, machine: Machine) -> None:
        self._note(f"{machine.name}: the disk is full")
        machine.disk.fill()
        self._model.full.add(machine.name)

    def free_disk(self, machine: Machine) -> None:
        self._note(f"{machine.name}: the disk has room again")
        machine.disk.free()
        self._model.full.remove(machine.name)
