"""What members answer about the ways between them: `rtt`, `reachability` and `keyring status` on a
cluster where all is well, where UDP is blocked one way, where a clock is wrong and where a key is
missing. Members of other kinds are made by hand here; real ones are in tests/interop."""

import json
import os
import time
import unittest

from harness import gossip
from harness.mixed import PATIENCE, Table, metadata, wait_together
from harness.network import network_for_module
from harness.node import Node, application, scrimplb
from harness.wait import wait_until

WAYS = ("udp_to", "udp_from", "tcp_to", "tcp_from")
WEB = application("web", 443, 8080)


def setUpModule():
    global NETWORK
    NETWORK = network_for_module()


def ask(node, *words):
    return scrimplb(*words, "--config-file", node.config_path)


def survey(node):
    """What `reachability` tells programs: {name: row}, the whole, and its exit status."""
    result = ask(node, "reachability", "--format", "json")
    if result.returncode not in (0, 3):
        raise OSError(result.stderr)
    told = json.loads(result.stdout)
    return {row["name"]: row for row in told["members"]}, told, result.returncode


class Late(gossip.Peer):
    """Answers questions by packet alone, with a clock that is behind."""

    BEHIND = 300

    def __init__(self, name, address, asker):
        super().__init__(name, address)
        self._asker = asker

    def hear(self, part):
        question = json.loads(part[1:]) if part[:1] == bytes([gossip.USER]) else {}
        if question.get("message") != "survey?":
            return
        self.send(bytes([gossip.USER]) + json.dumps({
            "scrimplb": 1, "message": "survey", "member": self.name, "number": question["number"],
            "asked-by": question["by"], "by": "packet",
            "clock": int((time.time() - self.BEHIND) * 1e6), "version": "0.0.1", "keys": [],
            "seals": False}).encode(), (self._asker.address, self._asker.port))


class Survey(unittest.TestCase):
    def setUp(self):
        self.addCleanup(NETWORK.mend)
        self.table = self.enterContext(Table(None))

    def start(self, *names):
        balancer = self.table.balancer("balancer")
        backends = [self.table.backend(name, seed=balancer, applications=()) for name in names]
        wait_together(balancer, *backends)
        return balancer, *backends

    def wait_survey(self, node, holds, what):
        """Surveys until `holds` is true of the answer; that answer."""
        return wait_until(lambda: holds(*(told := survey(node))) and told, PATIENCE, what, every=0.2)

    def test_all_is_well_and_a_peer_of_another_kind_is_told_as_what_it_is(self):
        balancer, b1, b2 = self.start("b1", "b2")
        members, told, _ = self.wait_survey(balancer, lambda *told: told[2] == 0, "all is well")
        self.assertEqual(told["hints"], [])
        version = scrimplb("--version").stdout.split()[1]
        for name in ("b1", "b2"):
            row = members[name]
            self.assertEqual(row["ways"], dict.fromkeys(WAYS, True))
            self.assertEqual(row["version"], version)
            self.assertGreater(row["rtt_ms"], 0)
            self.assertLess(abs(row["clock_offset_ms"]), 1000, "they share a clock")
        self.assertTrue(members["balancer"]["self"])
        self.wait_survey(b1, lambda *told: told[2] == 0, "backends ask, too")

        stranger = self.enterContext(gossip.Peer("go", self.table.take_address()))
        stranger.announce(metadata("backend"), (balancer.address, balancer.port))
        members, told, status = self.wait_survey(
            balancer, lambda members, *_: members.get("go", {}).get("rtt_ms"), "it was pinged")
        self.assertEqual((status, told["hints"]), (0, []))
        self.assertFalse(members["go"]["answered"])
        self.assertIn("another program", members["go"]["note"])
        self.assertEqual(members["go"]["ways"],
                         {"udp_to": True, "udp_from": True, "tcp_to": None, "tcp_from": None})
        self.assertIn("another program", ask(balancer, "reachability").stdout)

        result = ask(balancer, "rtt")
        self.assertEqual(result.returncode, 0, result.stderr)
        rows = [line.split() for line in result.stdout.splitlines()[1:]]
        self.assertEqual(sorted(row[0] for row in rows), ["b1", "b2", "go"])
        times = [float(row[2]) for row in rows]
        self.assertEqual(times, sorted(times))
        self.assertEqual(len(ask(balancer, "rtt", "b2").stdout.splitlines()), 2)
        unknown = ask(balancer, "rtt", "b3")
        self.assertEqual(unknown.returncode, 1)
        self.assertIn("b3", unknown.stderr)
        self.assertIn("not encrypted", ask(balancer, "keyring", "status").stdout)

    def test_udp_that_is_blocked_one_way_is_told_on_both_sides(self):
        balancer, b1, b2 = self.start("b1", "b2")
        NETWORK.block_udp_to(b2.address)
        members, told, status = self.wait_survey(
            balancer, lambda members, *_: members["b2"]["ways"]["udp_to"] is False, "it is blocked")
        self.assertEqual(status, 3)
        self.assertEqual(members["b2"]["ways"], {**dict.fromkeys(WAYS, True), "udp_to": False})
        self.assertEqual(members["b1"]["ways"], dict.fromkeys(WAYS, True))
        (hint,) = told["hints"]
        self.assertEqual(hint["about"], "b2")
        self.assertIn(f"open UDP port {b2.port} in the firewall or the security group of b2",
                      hint["sentence"])

        members, told, _ = self.wait_survey(
            b2, lambda members, *_: all(members[name]["ways"]["udp_from"] is False
                                        for name in ("balancer", "b1")), "the other side")
        for name in ("balancer", "b1"):
            self.assertEqual(members[name]["ways"], {**dict.fromkeys(WAYS, True), "udp_from": False})
        self.assertEqual({hint["about"] for hint in told["hints"]}, {"balancer", "b1"})
        self.assertIn(f"open UDP port {b2.port} in the firewall or the security group of this node",
                      told["hints"][0]["sentence"])
        self.assertIn("BLOCKED", ask(b2, "reachability").stdout)

        NETWORK.mend()
        self.wait_survey(balancer, lambda _, told, status: status == 0, "all is well again")

    def test_a_clock_that_is_behind_and_a_port_that_is_shut_are_told(self):
        balancer, _ = self.start("b1")
        late = self.enterContext(Late("late", self.table.take_address(), balancer))
        late.announce(metadata("backend"), (balancer.address, balancer.port))
        members, told, status = self.wait_survey(
            balancer, lambda members, *_: members.get("late", {}).get("answered"), "its answer")
        self.assertEqual(status, 3)
        self.assertAlmostEqual(members["late"]["clock_offset_ms"], -1000 * late.BEHIND, delta=5000)
        self.assertEqual(members["late"]["ways"], {"udp_to": True, "udp_from": True,
                                                   "tcp_to": False, "tcp_from": False})
        ways, clock = (hint["sentence"] for hint in told["hints"] if hint["about"] == "late")
        self.assertIn("TCP is blocked both ways", ways)
        self.assertIn("behind that of this node", clock)


class Keys(unittest.TestCase):
    """Three backends whose gossip is sealed."""

    def setUp(self):
        self.table = self.enterContext(Table(None))
        made = scrimplb("keygen", "--output", self.keyring("one"))
        self.assertEqual(made.returncode, 0, made.stderr)
        self.nodes = {}
        for name in ("one", "two", "three"):
            if name != "one":
                with open(self.keyring("one"), "rb") as keys, \
                        open(os.open(self.keyring(name), os.O_CREAT | os.O_WRONLY, 0o600), "wb") as copy:
                    copy.write(keys.read())
            node = self.table.scrimp(
                name, self.nodes.get("one"), **{
                    "backend-config": {"applications": [WEB]},
                    "gossip-config": {"keyring-file": self.keyring(name)}})
            # Not Scrimp.start: nobody answers a plain question here.
            Node.start(node)
            self.nodes[name] = node
        for node in self.nodes.values():
            wait_until(lambda: len(survey(node)[0]) == 3, PATIENCE, "all are there", every=0.1)

    def keyring(self, name):
        return os.path.join(self.table.directory, f"{name}-keyring.json")

    def change_keys(self, name, verb, *words, **options):
        result = scrimplb("keyring", verb, "--file", self.keyring(name), *words, **options)
        self.assertEqual(result.returncode, 0, result.stderr)

    def wait_keys(self, node, status, *lines, key=()):
        """Until `keyring status` exits so and has lines that begin with these words."""
        def holds():
            result = ask(self.nodes[node], "keyring", "status", *key)
            said = [" ".join(line.split()) for line in result.stdout.splitlines()]
            return result.returncode == status and all(
                any(each.startswith(line) for each in said) for line in lines)

        wait_until(holds, PATIENCE, f"keyring status exits with {status}", every=0.2)

    def test_a_key_is_counted_before_and_while_it_is_used(self):
        old = scrimplb("keyring", "list", "--file", self.keyring("one")).stdout.split()[-2]
        self.wait_keys("one", 0, f"{old} 3 of 3 3 of 3")
        key = scrimplb("keygen").stdout
        self.change_keys("three", "install", input=key)
        new = scrimplb("keyring", "list", "--file", self.keyring("three")).stdout.split()[-1]
        self.wait_keys("one", 0, f"{old} 3 of 3 3 of 3", f"{new} 1 of 3 0 of 3 one, two")
        self.wait_keys("one", 1, key=(new,))

        # Too early: the others cannot open what it says now.
        self.change_keys("three", "use", new)
        self.wait_keys("one", 1, "not understood: three: ")
        _, told, status = survey(self.nodes["one"])
        self.assertEqual(status, 3)
        (row,) = {row["member"]: row for row in told["unreadable"]}.values()
        self.assertEqual((row["member"], row["reason"]), ("three", "undecryptable"))
        self.assertTrue(row["address"].startswith(self.nodes["three"].address))
        self.assertIn("different gossip key", " ".join(h["sentence"] for h in told["hints"]))

        for name in ("one", "two"):
            self.change_keys(name, "install", input=key)
        self.wait_keys("one", 0, f"{old} 3 of 3 2 of 3", f"{new} 3 of 3 1 of 3")
        self.wait_keys("one", 0, key=(new,))
