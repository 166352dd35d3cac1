"""Machines are destroyed, and others get their addresses at once and serve something else there.
Visitors of the old application must not be led to the new one.

    ./dev e2e replaced --full     200 machines under load; none is asked wrongly 2 s later
"""

import os
import signal
import time

from harness.application import Application
from harness.case import WEB, ClusterCase
from harness.node import Node, application
from harness.size import WHOLE, load_text, size, spread_text
from harness.wait import wait_until

REPLACED = size("REPLACED", small=6, whole=200)
MACHINES = size("MACHINES", small=4, whole=16)
"""At a time: two cores have room for so many nodes with their applications."""
PAUSE = float(os.environ.get("SCRIMP_PAUSE", 1))
"""Seconds from one replacement to the next."""
KINDS = ("shop", "payroll")
LONGEST = 2.0
"""Seconds for which visitors may be led astray."""


class Machine:
    """An address with its ports. Who lives there changes."""

    def __init__(self, cluster, number):
        self.cluster = cluster
        self.config = cluster.node_config(f"m{number}")
        self.node = self.server = None
        self.port = 0
        self.begun = 0.0

    def begin(self, number):
        """Another machine is here, and serves the other kind of application than the one before."""
        kind = KINDS[1] if self.server and self.server.name.startswith(KINDS[0]) else KINDS[0]
        name = f"{kind}-{number}"
        self.begun = time.time()
        self.server = Application(name, self.config["bind-address"], self.cluster.directory,
                                  self.port)
        self.port = self.server.port
        state = os.path.join(self.cluster.directory, f"state-{name}")
        os.mkdir(state)
        self.node = Node(name, self.cluster.directory, {
            **self.config, "node-name": name, "state-dir": state, "backend-config": {
                "applications": [application(kind, self.cluster.nginx.https_port, self.port)]}})
        self.node.start()

    def end(self):
        """Without a goodbye."""
        self.node.kill()
        self.server.kill()


class Replaced(ClusterCase):
    def wait_answered(self, machine):
        kind = machine.server.name.partition("-")[0]
        name = machine.server.name
        wait_until(lambda: self.cluster.is_answered_by(f"{kind}.scrimp.test", [name]), 60,
                   f"{name} answers")

    def replace_in_turns(self, machines):
        """When the latest inhabitant of each address came, by its name."""
        begun = {}
        start = time.monotonic()
        for number in range(REPLACED):
            time.sleep(max(0.0, start + number * PAUSE - time.monotonic()))
            machine = machines[number % MACHINES]
            machine.end()
            machine.begin(MACHINES + number)
            begun[machine.server.name] = machine.begun
        print(f"\n{REPLACED} machines replaced in {time.monotonic() - start:.0f} s", end="")
        return begun

    def test_nobody_is_shown_what_another_machine_serves_at_the_same_address(self):
        self.cluster.start_balancer()
        machines = [Machine(self.cluster, number) for number in range(MACHINES)]
        for number, machine in enumerate(machines):
            machine.begin(number)
            self.addCleanup(machine.end)
        for machine in machines[::2]:  # Both kinds are there.
            machine.end()
            machine.begin(f"{machines.index(machine)}b")
        for machine in machines:
            self.wait_answered(machine)
        reloads = self.cluster.nginx.reloads()
        hosts = [f"{kind}.scrimp.test" for kind in KINDS]
        with self.cluster.load(hosts, rate=100 if WHOLE else 50) as load:
            begun = self.replace_in_turns(machines)
            for machine in machines:
                self.wait_answered(machine)
        late = {name: latest - begun[name]
                for host, answers in load.report["latest"].items()
                for name, latest in answers.items()
                if name in begun and not host.startswith(name.partition("-")[0])}
        print(f" behind {self.cluster.nginx.generator}, with "
              f"{self.cluster.nginx.reloads() - reloads} reloads, and {len(load.failed)} of "
              f"{load.report['sent']} requests failed; {len(late)} were shown to others' visitors, "
              f"{spread_text(list(late.values())) if late else ''}; {load_text()}")
        self.assertGreater(load.report["good"], 0)
        for machine in machines:  # In the end nobody is.
            kind = machine.server.name.partition("-")[0]
            answers = {self.cluster.get(f"{kind}.scrimp.test").backend for _ in range(20)}
            self.assertEqual({name for name in answers if not name.startswith(kind)}, set())
        if WHOLE:
            self.assertEqual({name: took for name, took in late.items() if took > LONGEST}, {})


class TakenByAStranger(ClusterCase):
    """The next machine at the address of the only backend is no member, and has the same port."""

    def setUp(self):
        super().setUp()
        self.cluster.balancer.config["load-balancer-config"]["agent-grace"] = "2s"
        self.backend, = self.start("one")

    def replace(self):
        self.backend.kill()
        stranger = Application("stranger", self.backend.node.config["bind-address"],
                               self.cluster.directory, self.backend.server.port)
        self.addCleanup(stranger.kill)
        wait_until(stranger.answers, 20, "the stranger is up")

    def wait_closed(self):
        self.cluster.wait_out(self.backend, seconds=60)
        wait_until(lambda: self.cluster.get(WEB).status == 503, 20, "visitors get the 503 page")

    def test_the_site_is_closed(self):
        # The balancer must not see the port closed in between: that alone would end the route.
        os.kill(self.cluster.balancer.pid, signal.SIGSTOP)
        self.replace()
        os.kill(self.cluster.balancer.pid, signal.SIGCONT)
        self.wait_closed()

    def test_the_site_is_closed_by_a_balancer_that_was_away_and_meets_nobody(self):
        state = self.cluster.balancer.config["state-dir"]
        self.cluster.balancer.stop()
        self.assertIn("balancer.members.json", os.listdir(state))
        self.replace()
        self.cluster.balancer.start()
        self.wait_closed()
