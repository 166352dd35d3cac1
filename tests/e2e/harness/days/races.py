"""Two commands at once: a colleague adds a guard while the operator moves a site to another port.

If the colleague's `set` exits with status 0, the guard must hold afterwards, unless the output of
the operator's command says that it drops the guard.
"""

import random
import re

from ..fleet import PATIENCE
from . import rules
from .checks import expect
from .machines import Machine
from .sites import Site
from .terminal import SHORT_TIMEOUT, Command
from .verbs import serve_words
from .world import World

NEW_PORT = 8099


def _reports_dropping(command: Command, key: str) -> bool:
    return re.search(rf"drop.*\b{key}\b", command.output) is not None


def race(world: World, dice: random.Random, machine: Machine, site: Site, key: str,
         value: str) -> None:
    """`site` lacks the guard `key`. The new port either starts to listen late, or responds with
    status 500, so that the operator's command fails and restores the earlier file."""
    model, terminal, application = world.model, world.terminal, site.application
    files = model.files[machine.name]
    is_slow = dice.random() < 0.5
    if dice.random() < 0.6:
        words = serve_words(machine, application, str(application), files[application],
                            str(NEW_PORT))
        moved = rules.after_serve(files, application, files[application],
                                  model.in_force(machine.name))
    else:
        words, moved = ["set", str(application), "port", str(NEW_PORT)], files
    model.shared[site].add(key)
    model.typed[site].add(key)
    model.ask(machine.name, moved, application)

    terminal.note(f"{machine.name}: port {NEW_PORT} {'starts late' if is_slow else 'returns 500'}")
    server = None if is_slow else machine.start_server(application, NEW_PORT, status=500)
    move = terminal.start(machine.host, words, PATIENCE if is_slow else SHORT_TIMEOUT)
    terminal.let_run(move, 2, until=lambda: server.requests if server else move.output)
    guard = terminal.start(machine.host, ["set", str(site), key, value], PATIENCE)
    terminal.let_run(guard, 2, until=lambda: "waiting" in guard.output)
    server = server or machine.start_server(application, NEW_PORT)
    terminal.finish(move, may_fail=not is_slow)
    is_shared = model.running(application) != [machine.name]
    # While the move fails, the site may be down when `set` checks it.
    is_set = terminal.finish(guard, is_shared or site in model.lenient or not is_slow
                             or model.may_be_closed(machine.name, site))

    has_moved = machine.file(site)["application-port"] == NEW_PORT
    files = moved if has_moved else files
    if key in machine.stored_options(site):
        files = rules.after_set(files, site, key, value, names_port=True)
    else:
        expect(not is_set or _reports_dropping(move, key),
               f"`set` has exited with 0, but {site} has lost {key} without a word:\n{move.output}")
    model.write(machine.name, files)
    if is_set:
        world.checks.is_guarded(machine.name, site)
    if has_moved:
        terminal.run(machine.host, ["set", str(application), "port", str(site.target)], False)
    server.stop()
