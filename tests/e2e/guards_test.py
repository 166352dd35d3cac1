"""No request reaches a guarded place without passing its guard, whatever happens to hosts, balancer
and configuration. Applications, events and requests are random. SCRIMP_ENGINE names the proxy.

    ./dev e2e guards --full      10,000 requests; in ctest 300

SCRIMP_SEED repeats a run, SCRIMP_REQUESTS says how many requests it makes. The test keeps the last
words of each host and derives from them whom a place may admit.
"""

import base64
import glob
import json
import os
import random
import time
import unittest

from harness.client import Client
from harness.cluster import Cluster
from harness.echo import Echo
from harness.many import IS_MANY, MAP, cause_search, filler_sites, is_read_at_handshake
from harness.network import free_port
from harness.node import Node, application, scrimplb
from harness.size import size
from harness.wait import wait_until

REQUESTS = size("REQUESTS", small=300, whole=10_000)
REQUESTS_BY_EVENT = size("REQUESTS_BY_EVENT", small=20, whole=125)

DOMAINS = ["*.scrimp.test", "a.scrimp.test", "b.scrimp.test"]
PATHS = ["/", "/x", "/x/y", "/z"]
APPLICATIONS = 7

PASSWORD = "$2y$05$scrimpscrimpscrimpscruo9c32aOEXmY48BIn3LELRYCXYOUl8Ja"
"""Of `secret`."""

GUARDS = [{}, {}, {"allow": ["127.0.0.0/16"]}, {"allow": ["127.0.0.0/16", "127.200.0.0/16"]},
          {"deny": ["127.200.0.0/16"]}, {"basic-auth": [f"joe:{PASSWORD}"]}]

CLIENTS = [(source, knows) for source in ("127.0.0.1", "127.200.0.1", "127.201.0.1")
           for knows in (False, True)]
"""Address, and whether it knows the password."""


def admits(guard, client):
    """Whether a client may pass a guard by itself."""
    network = ".".join(client[0].split(".")[:2]) + ".0.0/16"
    return (network not in guard.get("deny", []) and network in guard.get("allow", [network])
            and (client[1] or "basic-auth" not in guard))


class Host:
    """A node with a server. `said` has the guard that it announces for each application; it still
    counts when the host is gone."""

    def __init__(self, cluster, name, port):
        self.name = name
        self.address = cluster.addresses.take()
        self.port = port
        self.said = {}
        self.ever_said = set()
        self.node = Node(name, cluster.directory, cluster.node_config(name, self.address))
        self.server = None

    @property
    def lives(self):
        return self.node.alive

    def announce(self, applications):
        """Tells the cluster, now or as the host starts."""
        self.node.config["backend-config"] = {"applications": applications}
        if self.lives:
            self.node.write_config()
            self.node.reload()
        else:
            self.server = Echo(self.name, self.address, port=self.port)
            self.node.start()

    def end(self, crash):
        self.node.kill() if crash else self.node.stop()
        self.server.close()


class Guards(unittest.TestCase):
    def setUp(self):
        self.cluster = cluster = self.enterContext(Cluster())
        self.seed = size("SEED", small=188660766, whole=random.randrange(1 << 30))
        self.random = random.Random(self.seed)
        self.places = self.random.sample([(domain, path) for domain in DOMAINS for path in PATHS],
                                         APPLICATIONS)
        self.clients = {source: Client(cluster.nginx.chain, source=source)
                        for source, _ in CLIENTS}
        port = free_port()
        self.hosts = [Host(cluster, f"h{number}", port) for number in range(3)]
        self.marks = 0
        self.asked = self.reached = self.stopped = 0
        if IS_MANY:  # Counted traffic would take the tests' certificate out of the shared server.
            cluster.balancer.config["load-balancer-config"]["traffic-metrics"] = False
        cluster.start_balancer()
        for host in self.hosts:
            self.addCleanup(host.node.kill)
            self.announce(host)
        self.assertEqual(is_read_at_handshake(cluster.nginx.text(), "*.localhost"), IS_MANY)

    # Events. Each returns once the proxy has whatever makes a guard stricter.

    def announce(self, host):
        """New words of a host, which also end its maintenance."""
        for index in range(APPLICATIONS):
            choice = self.random.random()
            if choice < 0.2:
                host.said.pop(index, None)
            elif choice < 0.6 or not host.said:
                host.said[index] = self.random.choice(GUARDS)
                host.ever_said.update((index, key) for key in host.said[index])
        self.marks += 1
        mark = f"mark{self.marks}"
        https_port = self.cluster.nginx.https_port
        host.announce([
            {**application(mark, https_port, host.port, ["mark.scrimp.test"]),
             "paths": [f"/{mark}"]},
            *filler_sites(https_port, host.port),
            *({**application(f"app{index}", https_port, host.port, [self.places[index][0]]),
               "paths": [self.places[index][1]], **guard} for index, guard in host.said.items())])
        # Maintenance outlasts a crash.
        wait_until(lambda: self.verb(host.node, "status").stdout, 20, f"{host.name} answers")
        self.verb(host.node, "maint", "off")
        self.verb(host.node, "ready")
        wait_until(lambda: mark in self.cluster.nginx.routes(), 40, f"{host.name} is heard")
        self.wait_served()

    def crash(self, host):
        host.end(crash=True)

    def leave(self, host):
        host.end(crash=False)

    def maintenance(self, host):
        self.verb(host.node, "maint", "on")

    def drain(self, host):
        self.verb(host.node, "drain")

    def restart(self, _):
        self.cluster.balancer.stop()
        self.start_balancer()

    def upgrade(self, _):
        """From a version that remembers nothing of hosts that are gone."""
        balancer = self.cluster.balancer
        balancer.stop()
        state = balancer.config["state-dir"]
        for path in glob.glob(f"{state}/*members.json"):
            with open(path, encoding="utf-8") as file:
                memory = json.load(file)
            memory.pop("closed", None)
            with open(path, "w", encoding="utf-8") as file:
                json.dump(memory, file)
        for path in glob.glob(f"{state}/history/*.guards.json"):
            os.remove(path)
        for host in self.hosts:
            if not host.lives:
                host.said = {}
        self.start_balancer()

    def change_form(self, _):
        """Asks while it changes."""
        many = self.cluster.many

        def is_written():
            cause_search(many.folder)
            self.ask(1)
            return (MAP in self.cluster.nginx.text()) == many.are_many

        many.change_form()
        wait_until(is_written, 90, "the other form is written", every=0.1)
        self.wait_served()

    def release(self, _):
        index = self.random.randrange(APPLICATIONS)
        for host in self.hosts:
            if not host.lives:
                host.said.pop(index, None)
        self.verb(self.cluster.balancer, "release", f"app{index}")

    def roll_back(self, _):
        """Without a flag, so it has to open nothing."""
        balancer = self.cluster.balancer
        said = self.verb(balancer, "config", "history", "--format", "json").stdout
        generation = self.random.choice(json.loads(said)["generations"])["generation"]
        if self.verb(balancer, "config", "rollback", generation).returncode == 0:
            self.ask(REQUESTS_BY_EVENT)
            self.assertEqual(self.verb(balancer, "config", "unpin").returncode, 0)
            self.wait_served()

    def start_balancer(self):
        balancer = self.cluster.balancer
        balancer.start()
        wait_until(lambda: self.verb(balancer, "status").stdout, 20, "the balancer answers")

    def wait_served(self):
        """Until the proxy has confirmed the latest table and its old workers take no connection."""
        wait_until(self.cluster.balancer.is_rolled_out, 40, "the latest table is served")
        self.cluster.wait_quiet(0.5)

    @staticmethod
    def verb(node, *words):
        return scrimplb(*words, "--config-file", node.config_path)

    # The oracle

    def claims(self):
        """{application: guards}, as all hosts have said last. The rule of a host that is gone
        gives way to what another has said of the same key."""
        claims = {}
        for host in self.hosts:
            of_others = {each for other in self.hosts if other is not host and not host.lives
                         for each in other.ever_said}
            for index, guard in host.said.items():
                if host.lives or guard:
                    claims.setdefault(index, []).append(
                        {key: rule for key, rule in guard.items() if (index, key) not in of_others})
        return claims

    def guards_at(self, claims, domain, path):
        """Those of the application whose place it is: of the domain's own, else of the wildcard's,
        the one with the longest path."""
        for name in (domain, "*.scrimp.test"):
            beside = [index for index in claims if self.places[index][0] == name]
            if beside:
                around = [index for index in beside
                          if f"{path}/".startswith(self.places[index][1].rstrip("/") + "/")]
                if not around:
                    return []
                return claims[max(around, key=lambda index: len(self.places[index][1]))]
        return []

    def ask(self, count):
        """Random requests. A host that is gone answers none, whatever the proxy knows of it."""
        claims = self.claims()
        for _ in range(count):
            client = self.random.choice(CLIENTS)
            domain = self.random.choice("abc") + ".scrimp.test"
            path = self.random.choice(["/", "/x", "/x/y/1", "/z", "/other"])
            secret = {"Authorization": "Basic " + base64.b64encode(b"joe:secret").decode()}
            try:
                answer = self.clients[client[0]].get(domain, self.cluster.nginx.https_port, path,
                                                     secret if client[1] else {})
            except OSError:
                continue  # The host or the old worker has gone.
            self.asked += 1
            if all(admits(guard, client) for guard in self.guards_at(claims, domain, path)):
                self.reached += answer.backend != ""
                continue
            self.stopped += 1
            self.assertEqual(answer.backend, "", f"{client} got past the guard of {domain}{path}, "
                             f"SCRIMP_SEED={self.seed}: {claims}, {self.places}")

    def test_no_request_passes_by_a_guard(self):
        began = time.monotonic()
        events = 0
        while self.asked < REQUESTS:
            host = self.random.choice(self.hosts)
            event = self.random.choice(
                [self.announce, self.announce, self.restart, self.upgrade, self.release,
                 self.roll_back, *([self.crash, self.leave, self.maintenance, self.drain]
                                   if host.lives else []), *[self.change_form] * 2 * IS_MANY])
            event(host)
            events += 1
            self.ask(REQUESTS_BY_EVENT)
        self.assertGreater(self.reached, 0)
        self.assertGreater(self.stopped, 0)
        print(f"{self.asked} requests through {events} events in {time.monotonic() - began:.0f} s: "
              f"{self.reached} reached a backend, {self.stopped} were to be refused, "
              f"seed {self.seed}")


class Rollback(unittest.TestCase):
    def test_a_rollback_that_loses_a_guard_wants_a_flag(self):
        cluster = self.enterContext(Cluster())
        cluster.start_balancer()
        host = Host(cluster, "host", free_port())
        self.addCleanup(host.node.kill)
        admin = application("admin", cluster.nginx.https_port, host.port, ["a.scrimp.test"])

        def is_answered(status):
            return cluster.get("a.scrimp.test").status == status

        def go_back(*flags):
            return scrimplb("config", "rollback", generation, *flags, "--config-file",
                            cluster.balancer.config_path)

        host.announce([admin])
        wait_until(lambda: is_answered(200), 20, "it is open")
        cluster.wait_quiet()
        status = scrimplb("status", "--format", "json", "--config-file",
                          cluster.balancer.config_path)
        generation = json.loads(status.stdout)["rollout"]["generation"]
        host.announce([{**admin, "allow": ["203.0.113.0/24"]}])
        wait_until(lambda: is_answered(403), 20, "it is guarded")
        cluster.wait_quiet()
        self.assertIn("admin at a.scrimp.test (allow)", go_back().stderr)
        for path in glob.glob(f"{cluster.balancer.config['state-dir']}/history/*.guards.json"):
            os.remove(path)
        self.assertIn("an earlier version wrote it", go_back().stderr)
        self.assertTrue(is_answered(403))
        self.assertEqual(go_back("--drop-guards").returncode, 0)
        self.assertTrue(is_answered(200))


if __name__ == "__main__":
    unittest.main()
