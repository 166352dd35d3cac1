"""After random operations, once things are quiet, two balancers give each request the same answer,
and `status` says up exactly for the sites that answer. SCRIMP_SEED plays another sequence.

src/admin/judgement/any_cluster_test.cc checks the same on a model, with many more sequences.
"""

import random
import re
import time

from harness.fleet import (FAILED, OFFICE, PATIENCE, VISITOR, WELL, Balancer, FleetCase, Host,
                           Json, site)
from harness.size import size
from harness.wait import wait_until

SEED = size("SEED", 1, 1)
ROUNDS = size("ROUNDS", 10, 30)
OPERATIONS_PER_ROUND = 3
QUIET_SECONDS = 2

DOMAINS = [f"{name}.scrimp.test" for name in ("shop", "blog", "wiki")]
RULES = [{}, {"allow": [f"{OFFICE}/32"]}, {"deny": [f"{VISITOR}/32"]}]
"""The office passes each of them, so it sees whether a site answers."""


def answers_of(balancer: Balancer) -> dict[tuple[str, str], int]:
    return {(domain, source): balancer.get(domain, source=source).status
            for domain in DOMAINS for source in (OFFICE, VISITOR)}


def said_to_be_up(balancer: Balancer) -> set[str]:
    lines = re.findall(r"^\W*(?:up|degraded) +(\S+)", balancer.verb("status").stdout, re.M)
    return set(lines) & set(DOMAINS)


class AnyCluster(FleetCase):
    def setUp(self) -> None:
        super().setUp()
        self.random = random.Random(SEED)
        self.history: list[str] = []
        self.names = {domain: domain.partition(".")[0] for domain in DOMAINS}
        self.rules: dict[str, Json] = {domain: {} for domain in DOMAINS}
        self.balancers = [self.balancer(), self.balancer("lb2")]
        shop, blog, wiki = DOMAINS
        self.domains = {"b1": [shop, blog], "b2": [shop], "b3": [blog, wiki]}
        self.backends = [self.backend(name, *self.sites_of(name)) for name in self.domains]
        self.wait_together()

    def sites_of(self, name: str) -> list[Json]:
        return [site(self.names[domain], domain, **self.rules[domain])
                for domain in self.domains[name]]

    def running(self) -> list[Host]:
        return [backend for backend in self.backends if backend.node.alive]

    def roll_out(self, domain: str, is_renamed: bool = False) -> None:
        """To the machines that run; the others get it when they start."""
        backends = [each for each in self.running() if domain in self.domains[each.name]]
        for backend in backends:
            backend.config["backend-config"]["applications"] = self.sites_of(backend.name)
            backend.node.write_config()
            done = backend.verb("reload")
            # `reload` may fail only for one of these reasons, and then keeps the change.
            obstacles = [f"{each.name} is offline" for each in self.balancers
                         if not each.node.alive]
            if is_renamed and backend is not backends[-1]:
                obstacles.append(f"'{domain}' on port 443 is held by")
            if done.returncode == FAILED and obstacles:
                self.assertRegex(done.stderr, f"({'|'.join(obstacles)}).*Your change is kept")
            else:
                self.assertEqual(done.returncode, WELL, (done.stdout, done.stderr, self.history))

    def operate(self) -> str:
        backend = self.random.choice(self.backends)
        balancer = self.random.choice(self.balancers)
        domain = self.random.choice(self.domains[backend.name])
        kind = self.random.choice(["deploy", "rename", "rules", "rules", "stop", "crash", "away"])
        if not backend.node.alive:
            backend.config["backend-config"]["applications"] = self.sites_of(backend.name)
            backend.start()
            return f"start {backend.name}"
        if kind == "deploy":
            command = self.command(backend, "deploy", self.names[domain], "--timeout", "3s", "--",
                                   "true")
            return f"deploy {domain} on {backend.name}: status {command.process.wait(PATIENCE)}"
        if kind == "rename":
            self.names[domain] = f"app{len(self.history)}"
            self.roll_out(domain, is_renamed=True)
            return f"rename {domain} to {self.names[domain]}"
        if kind == "rules":
            self.rules[domain] = self.random.choice(RULES)
            self.roll_out(domain)
            return f"rules of {domain}: {self.rules[domain]}"
        if kind == "away":
            if not all(each.node.alive for each in self.balancers):
                return "nothing"
            how = self.random.choice([balancer.stop, balancer.crash])
            how()
            return f"{how.__name__} {balancer.name} until the end of the round"
        getattr(backend, kind)()
        return f"{kind} {backend.name}"

    def disagreement(self) -> str:
        """Empty if all is as it should be."""
        first, second = answers = [answers_of(balancer) for balancer in self.balancers]
        if first != second:
            return f"lb1 answers {first}, lb2 {second}"
        served = {domain for backend in self.running() for domain in self.domains[backend.name]}
        for balancer, got in zip(self.balancers, answers):
            answering = {domain for domain in DOMAINS if got[domain, OFFICE] == 200}
            if answering != served:
                return f"{served} have a backend, and {balancer.name} answers {got}"
            if said_to_be_up(balancer) != answering:
                return f"{answering} answer at {balancer.name}:\n{balancer.verb('status').stdout}"
        opened = [each for each in served if self.rules[each] and first[each, VISITOR] != 403]
        return f"{opened} have a rule and are open" if opened else ""

    def wait_agreement(self) -> None:
        latest, since = "", time.monotonic()

        def has_lasted() -> bool:
            nonlocal latest, since
            try:
                found = self.disagreement()
            except OSError as error:
                found = repr(error)
            if found:
                latest, since = found, time.monotonic()
            return not found and time.monotonic() - since >= QUIET_SECONDS

        try:
            wait_until(has_lasted, 2 * PATIENCE, "agreement", every=0.3)
        except AssertionError:
            self.fail("\n".join([latest, f"after, with SCRIMP_SEED={SEED}:", *self.history]))

    def test_both_balancers_answer_alike_and_status_tells_the_truth(self):
        self.wait_agreement()
        for _ in range(ROUNDS):
            for _ in range(OPERATIONS_PER_ROUND):
                self.history.append(self.operate())
            for balancer in self.balancers:
                if not balancer.node.alive:
                    balancer.start()
            self.wait_together()
            self.wait_agreement()
            self.history.append("(agreed)")
