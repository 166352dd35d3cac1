"""Instances of one application differ in their ports, hosts and domains, and all are served."""

import collections
import random

from harness.case import WEB
from harness.network import network_for_module
from harness.node import application
from harness.size import WHOLE, size
from harness.traffic_case import TrafficCase
from harness.wait import wait_until


def setUpModule():
    network_for_module().hand_connections_on()


class Instances(TrafficCase):
    load = {"rate": 200 if WHOLE else 50}
    quiet = 0.3

    def answers(self, host=WEB, requests=40):
        """The names of those that answer `host`."""
        answers = [self.cluster.get(host) for _ in range(requests)]
        return {answer.backend for answer in answers if answer.status == 200}

    def run_application(self, name, address):
        """An application on a port of its own."""
        server = self.hosts.application(name, address, self.cluster.directory)
        self.addCleanup(server.kill)
        return server

    def wait_answered(self, names, host=WEB):
        wait_until(lambda: self.answers(host) == set(names), 20,
                   f"{host} is answered by {sorted(names)}")

    def test_each_backend_has_its_own_port(self):
        one, = self.start("one")
        two = self.cluster.add_backend("two")
        server = self.run_application("elsewhere", two.node.address)
        two.node.config["backend-config"]["applications"][0]["application-port"] = server.port
        two.node.start()
        self.wait_answered(["one", "elsewhere"])
        self.assertNotEqual(one.server.port, server.port)

    def test_one_backend_has_several_instances_and_one_of_them_stops(self):
        self.cluster.start_balancer()
        backend = self.cluster.add_backend("one")
        servers = [self.run_application(name, backend.node.address) for name in ("a", "b", "c")]
        backend.node.config["backend-config"]["applications"] = [
            application("web", self.cluster.nginx.https_port, server.port) for server in servers]
        backend.start()
        self.wait_answered(["a", "b", "c"])
        servers[1].stop()
        self.wait_answered(["a", "c"])

    def test_instances_that_restart_on_other_ports_lose_no_request(self):
        self.cluster.start_balancer()
        hosts = [self.cluster.add_backend(name) for name in ("a", "b", "c", "d")]
        servers = {host: [self.run_application(f"{host.name}{number}-0", host.node.address)
                          for number in range(5)] for host in hosts}

        def write(host):
            host.node.config["backend-config"]["applications"] = [
                application("web", self.cluster.nginx.https_port, server.port)
                for server in servers[host]]
            host.node.write_config()

        for host in hosts:
            write(host)
            host.node.start()

        def every():
            return {server.name for of_host in servers.values() for server in of_host}
        wait_until(lambda: self.answers(requests=200) == every(), 30, "every instance answers")
        chance = random.Random(7)
        # A reload restarts the round-robin, so only the quiet phases are sure to reach all 20.
        self.quiet = 1
        restarts = size("RESTARTS", small=5, whole=300)
        with self.row("instances that restart on another port", restarts) as traffic:
            for restart in range(1, restarts + 1):
                host = chance.choice(hosts)
                number = chance.randrange(5)
                old = servers[host][number]
                name = f"{host.name}{number}-{restart}"
                servers[host][number] = self.run_application(name, host.node.address)
                write(host)
                host.node.reload()
                gone = f"{old.address}:{old.port}"
                wait_until(lambda at=gone: at not in self.cluster.nginx.servers(), 20,
                           f"{gone} is out of the configuration")
                wait_until(self.balancer.is_rolled_out, 20, "the proxy has loaded it")
                self.cluster.nginx.wait_for_old_workers(20)
                old.stop()
        wait_until(lambda: self.answers(requests=200) == every(), 30, "every instance answers")
        shares = collections.Counter()
        for name, count in traffic.report["Backends"].items():
            shares[name.partition("-")[0]] += count
        self.print_rows()
        print(f"{min(shares.values())} to {max(shares.values())} requests an instance")
        self.assert_nothing_lost()
        self.assertEqual(len(shares), 20)
        if WHOLE:
            self.assertGreater(min(shares.values()), sum(shares.values()) / len(shares) / 2)

    def test_a_domain_is_added_on_one_host_first(self):
        one, two = self.start("one", "two")
        served = two.node.config["backend-config"]["applications"][0]
        served["domains"] = [WEB, "new.scrimp.test"]
        two.node.write_config()
        two.node.reload()
        self.wait_answered(["two"], "new.scrimp.test")
        self.wait_answered(["one", "two"])
        one.node.config["backend-config"]["applications"][0]["domains"] = served["domains"]
        one.node.write_config()
        one.node.reload()
        self.wait_answered(["one", "two"], "new.scrimp.test")

    def test_a_balancer_serves_applications_of_its_own_machine(self):
        balancer = self.cluster.balancer
        server = self.run_application("own", balancer.address)
        local = self.run_application("local", "127.0.0.1")
        port = self.cluster.nginx.https_port
        balancer.config["backend-config"] = {"applications": [
            application("web", port, server.port), application("inner", port, local.port)]}
        balancer.start()
        self.wait_answered(["own"])
        self.wait_answered(["local"], "inner.scrimp.test")
        another = self.cluster.add_backend("another").start()
        self.wait_answered(["own", "another"])
        self.assertEqual(balancer.stop(), 0)
        self.assertEqual(self.answers(), {"own", "another"}, "the proxy goes on")
        balancer.start()
        self.wait_answered(["own", "another"])
        another.stop()
        self.wait_answered(["own"])

    def test_a_backend_begins_without_an_application(self):
        self.cluster.start_balancer()
        backend = self.cluster.add_backend("one")
        applications = backend.node.config["backend-config"].pop("applications")
        backend.start()
        self.cluster.wait_members(["balancer", "one"])
        backend.node.config["backend-config"]["applications"] = applications
        backend.node.write_config()
        backend.node.reload()
        self.wait_answered(["one"])

    def serve(self, backend, *served):
        """The backend announces these (name, domains, options) from now on, at its one port."""
        backend.node.config["backend-config"]["applications"] = [
            {**application(name, self.cluster.nginx.https_port, backend.server.port, domains),
             **options} for name, domains, options in served]
        backend.node.write_config()
        backend.node.reload()

    def test_an_application_is_renamed_host_by_host_and_loses_no_request(self):
        backends = self.start("one", "two", "three")
        with self.row("an application is renamed", 1):
            for backend in backends:
                self.serve(backend, ("store", [WEB], {}))
                backend.node.wait_log(backend.node.config_path, "was read again", seconds=30)
                self.cluster.wait_quiet()
            self.wait_answered(["one", "two", "three"])
        self.assert_nothing_lost()
        self.assertEqual(set(self.cluster.nginx.routes()), {"store"})

    def test_a_domain_moves_to_another_application_and_loses_no_request(self):
        """The new one announces it first, and has it once the old one lets go."""
        moved = "moved.scrimp.test"
        old, new = self.start("old", "new")
        self.serve(old, ("web", [WEB, moved], {}))
        self.serve(new, ("next", ["next.scrimp.test"], {}))
        self.wait_answered(["old"], moved)
        self.wait_answered(["new"], "next.scrimp.test")
        with self.row("a domain moves", 1, [WEB, moved, "next.scrimp.test"]):
            self.serve(new, ("next", ["next.scrimp.test", moved], {}))
            self.cluster.balancer.wait_log("refused: new", moved)
            self.assertEqual(self.answers(moved), {"old"})
            self.serve(old, ("web", [WEB], {}))
            self.wait_answered(["new"], moved)
        self.assert_nothing_lost()

    def test_an_instance_with_a_path_more_serves_it_alone(self):
        one, two = self.start("one", "two")
        self.serve(one, ("web", [WEB], {"paths": ["/"]}))
        self.serve(two, ("web", [WEB], {"paths": ["/"]}), ("api", [WEB], {"paths": ["/api"]}))
        self.wait_answered(["one", "two"])
        wait_until(lambda: {self.cluster.get(WEB, "/api/x").backend for _ in range(20)} == {"two"},
                   20, "the path is served by the one that has it")
