"""What an operator does to running nodes: by the command line, and the same by HTTP on the admin socket."""

import http.client
import json
import os
import pathlib
import shutil
import signal
import socket
import subprocess
import unittest

from harness import gossip
from harness.case import WEB, ClusterCase
from harness.distribution import SHUTDOWN_SECONDS
from harness.node import application, scrimplb
from harness.wait import wait_until

DONE, FAILED, MISUSED, DEGRADED = 0, 1, 2, 3


def ask(node, *words):
    return scrimplb(*words, "--config-file", node.config_path)


def told(node, *words):
    """What a verb tells to programs."""
    result = ask(node, *words, "--format", "json")
    assert result.returncode in (DONE, DEGRADED), result.stderr
    return json.loads(result.stdout)


def post(node, path, body):
    """Status, and the lines of the answer or the problem."""
    client = http.client.HTTPConnection("localhost", timeout=30)
    client.sock = socket.socket(socket.AF_UNIX)
    client.sock.connect(os.path.join(node.config["state-dir"], "admin.sock"))
    client.request("POST", path, json.dumps(body))
    answer = client.getresponse()
    lines = [json.loads(line) for line in answer.read().splitlines()]
    client.close()
    return answer.status, lines


class Operator(ClusterCase):
    def assert_says(self, node, status, *words, containing=""):
        """One of the node's verbs ends so, and its last word contains that."""
        said = ask(node, *words)
        self.assertEqual(said.returncode, status, (words, said.stdout, said.stderr))
        self.assertIn(containing, said.stderr if status else said.stdout)
        return said

    def route(self, name="web"):
        """What the balancer tells of the backends of an application: {member: row}."""
        for route in told(self.cluster.balancer, "routes")["routes"]:
            if route["application"] == name:
                return {row["member"]: row for row in route["upstreams"]}
        return {}

    def start_other_nginx_with_an_old_worker(self):
        """Imitates the processes of an nginx in a container, which the balancer must ignore."""
        program = pathlib.Path(self.cluster.directory, "nginx-other")
        program.symlink_to(shutil.which("sleep"))
        script = ('(exec -a "nginx: worker process is shutting down" "$0" 300) & '
                  'exec -a "nginx: master process" "$0" 300')
        other = subprocess.Popen(["unshare", "--map-root-user", "--net", "bash", "-c", script, program],
                                 start_new_session=True)
        self.addCleanup(other.wait)
        self.addCleanup(os.killpg, other.pid, signal.SIGKILL)

    def test_status_warns_before_nginx_ends_what_outlives_a_reload(self):
        main = pathlib.Path(self.cluster.nginx.main)
        main.write_text(main.read_text().replace(f" {SHUTDOWN_SECONDS}s;", " 60s;"))
        self.start("b1")
        self.start_other_nginx_with_an_old_worker()
        remedy = "Set `worker_shutdown_timeout 4h;` in " + self.cluster.nginx.main

        def warns():
            return remedy in str(told(self.cluster.balancer, "status")["problems"])
        held = self.cluster.held_request(WEB)
        self.cluster.wait_routed(self.cluster.add_backend("b2").start())
        wait_until(warns, 30, "the warning", every=0.2)
        self.assertIn("proxy-limitation", self.cluster.balancer.codes())
        self.assertEqual(held.response().status, 200)
        wait_until(lambda: not warns(), 30, "no old worker is left", every=0.2)

    def test_a_balancers_operator_takes_backends_out_and_brings_them_back(self):
        b1, b2 = self.start("b1", "b2")
        balancer = self.cluster.balancer
        with self.cluster.load(WEB, rate=50) as load:
            self.assert_says(balancer, DONE, "maint", "on", "--node", "b2", "--reason", "new disk",
                             containing="b2 gets no new requests from this load balancer\n")
            # Not a moment later than this is said.
            self.assertEqual(list(self.cluster.nginx.servers()), [b1.upstream])
        self.assert_none_failed(load)
        row = self.route()["b2"]
        self.assertEqual((row["state"], row["reason"]),
                         ("maintenance", "Target.Maintenance: new disk"))
        self.assertIn("set on this balancer", row["note"])
        self.assertIn("maintenance   b2: new disk", ask(balancer, "status").stdout)
        self.assertIn("gets no traffic: an operator has taken it out of service",
                      ask(balancer, "explain", "b2").stdout)
        self.assertEqual(told(b2.node, "apps")["applications"][0]["state"], "healthy")
        (web,) = told(balancer, "apps")["applications"]
        self.assertEqual((web["state"], web["in_rotation"], web["backends"]), ("served", 1, 2))

        # The last one, by HTTP.
        status, lines = post(balancer, "/v1/maintenance",
                             {"on": True, "node": "b1", "application": "web"})
        self.assertEqual(status, 200)
        self.assertEqual(lines[0], {"progress": "maintenance of 'web' on b1 is on"})
        self.assertTrue(lines[-1]["done"], lines)
        self.assertIn("no backend is left for web", lines[-1]["detail"])
        # Workers from before the reload take connections until they are told to quit.
        wait_until(lambda: self.cluster.get(WEB).status == 503, 20, "nobody serves it")

        balancer.stop()
        balancer.start()
        self.cluster.wait_members(["b1", "b2", "balancer"])
        wait_until(lambda: self.route().get("b1", {}).get("state") == "maintenance", 20, "it is kept")
        self.assert_says(balancer, DONE, "maint", "off", "--node", "b1")
        self.cluster.wait_routed(b1)
        self.assertNotIn(b2.upstream, self.cluster.nginx.servers())
        self.assert_says(b2.node, DONE, "maint", "on")
        said = self.assert_says(balancer, DONE, "maint", "off", "--node", "b2")
        self.assertIn("still on at b2 itself", said.stderr)
        self.assert_says(b2.node, DONE, "undrain", containing="maintenance is still on")
        self.assert_says(b2.node, DONE, "drain")
        self.assert_says(b2.node, DONE, "maint", "off", containing="a drain continues")
        self.assert_says(b2.node, DONE, "undrain")
        self.cluster.wait_routed(b1, b2)

        self.assert_says(balancer, FAILED, "maint", "off", "--node", "b2", containing="no maintenance")
        self.assert_says(balancer, FAILED, "maint", "on", "--node", "b3", containing="did you mean")
        self.assert_says(balancer, FAILED, "maint", "on", containing="must name a backend")
        self.assert_says(b1.node, FAILED, "maint", "on", "--node", "b1",
                         containing="is only valid on a load balancer")
        self.assert_nginx_whole()

    def test_a_backend_says_what_share_it_wants_and_what_its_applications_do(self):
        _, b2 = self.start("b1", "b2")
        web = b2.node.config["backend-config"]["applications"][0]
        b2.node.config["backend-config"]["applications"] = [
            {**web, "health-check": {"type": "tcp", "interval": "500ms"}}]
        b2.node.write_config()
        said = self.assert_says(b2.node, DONE, "reload", containing="is in force")
        self.assertIn("changed web", said.stderr)

        def own():
            return told(b2.node, "apps")["applications"][0]

        check = wait_until(lambda: own()["check"] if "found" in own()["check"] else None, 10, "a check")
        self.assertEqual((check["type"], check["found"]), ("tcp", "well"))
        self.assertRegex(ask(b2.node, "apps").stdout, r"tcp: [0-9.]+ m?s")

        self.assert_says(b2.node, DONE, "weight", "web", "10", containing="weight of 'web' is 10")
        wait_until(lambda: self.route()["b2"]["weight"] == 10, 20, "it is announced")
        wait_until(lambda: f"{b2.upstream} weight=10" in self.cluster.nginx.text(), 20, "and rendered")
        b2.node.stop()
        b2.node.start()
        wait_until(lambda: self.route().get("b2", {}).get("weight") == 10, 20, "it is kept")
        self.assertEqual((own()["weight"], own()["configured_weight"]), (10, 100))
        status, lines = post(b2.node, "/v1/weight", {"application": "web"})
        self.assertEqual((status, lines[-1]["done"]), (200, True), lines)
        wait_until(lambda: self.route()["b2"]["weight"] == 100, 20, "the configured one is back")

        self.assert_says(b2.node, MISUSED, "weight", "web", "101", containing="from 1 to 100")
        self.assert_says(b2.node, FAILED, "weight", "wep", "5", containing="did you mean 'web'")
        self.assert_says(self.cluster.balancer, FAILED, "weight", "web", "5", containing="backend")

        b2.node.config["prot"] = 1
        b2.node.write_config()
        said = ask(b2.node, "reload", "--socket", os.path.join(b2.node.config["state-dir"], "admin.sock"))
        self.assertEqual(said.returncode, FAILED)
        self.assertIn("prot: unknown key", said.stderr)
        self.assertIn("The previous configuration is still in use", said.stderr)

    def test_nodes_are_joined_leave_and_are_declared_gone(self):
        b1, b2 = self.start("b1", "b2")
        balancer = self.cluster.balancer
        # One whom no seed leads anywhere.
        lone = self.cluster.add_backend("lone")
        lone.node.config["provider"] = "dummy"
        del lone.node.config["provider-config"]
        lone.start()
        lone.node.wait_log("listening on")
        silent = f"{lone.node.address}:9"
        said = self.assert_says(lone.node, DONE, "join", f"{balancer.address}:{balancer.port}", silent,
                                containing="1 of 2 answered")
        self.assertIn(f"{silent}: connection refused", said.stdout)
        self.cluster.wait_routed(lone)
        self.assert_says(lone.node, FAILED, "join", silent, containing="0 of 1 answered")
        self.assert_says(lone.node, FAILED, "join", "lb.example",
                         containing="is not a node's address")

        said = self.assert_says(lone.node, DONE, "leave", containing="safe to stop every application")
        self.assertIn("draining: waiting for balancer", said.stderr)
        self.assertNotIn(lone.upstream, self.cluster.nginx.servers())
        self.assertEqual(lone.node.wait(), 0)
        self.assertEqual(gossip.members(balancer.address, balancer.port)["lone"]["state"], "left")

        self.assert_says(balancer, FAILED, "force-leave", "b1", containing="b1 is running")
        self.assert_says(balancer, FAILED, "force-leave", "b9", containing="did you mean 'b1'")
        b2.kill()
        wait_until(lambda: gossip.members(b1.node.address, b1.node.port)["b2"]["state"] == "dead", 30,
                   "its death is known")
        self.assert_says(balancer, DONE, "force-leave", "b2", containing="b2 is forgotten")
        wait_until(lambda: gossip.members(b1.node.address, b1.node.port)["b2"]["state"] == "left", 20,
                   "the others hear it")
        b2.start()
        self.cluster.wait_routed(b1, b2)
        self.assert_says(balancer, DONE, "leave", containing="has left the cluster")
        self.assertEqual(balancer.wait(), 0)

    def test_seeds_are_looked_at_without_the_node(self):
        self.cluster.start_balancer()
        balancer = self.cluster.balancer
        address = f"{balancer.address}:{balancer.port}"
        wait_until(lambda: told(balancer, "seed", "list")["seeds"], 20, "the balancer is published")
        self.assert_says(balancer, DONE, "seed", "get", containing=address)
        self.assert_says(balancer, DONE, "seed", "push", "127.9.9.9",
                         containing=f"127.9.9.9:{balancer.port} is published with file")
        listed = told(balancer, "seed", "list")["seeds"]
        self.assertEqual([(seed["address"], seed["expired"]) for seed in listed],
                         [(f"127.9.9.9:{balancer.port}", False), (address, False)])
        # Nobody is at the newest; the next one is found all the same.
        said = self.assert_says(balancer, DONE, "seed", "get", containing=address)
        self.assertIn(f"127.9.9.9:{balancer.port}: ", said.stderr)
        balancer.stop()
        self.assertIn(address, ask(balancer, "seed", "list").stdout)
        self.assert_says(balancer, FAILED, "seed", "get", containing="no seed answers")

        backend = self.cluster.add_backend("b1", application_name="shop").node
        backend.config["backend-config"]["applications"] = [application("shop", 443, 8080)]
        backend.config.update({"provider": "manual", "provider-config": {"ip": "127.9.9.9"}})
        backend.write_config()
        self.assert_says(backend, FAILED, "seed", "push", "127.0.0.1", containing="manual cannot publish")
        self.assert_says(backend, MISUSED, "seed", "push", "here", containing="not an address")
        backend.config.update({"provider": "file", "provider-config": {"path": "/none/seeds.json"}})
        backend.write_config()
        said = self.assert_says(backend, FAILED, "seed", "list", containing="there is no directory")
        self.assertEqual(said.stdout, "", "whether there are any cannot be told")


if __name__ == "__main__":
    unittest.main()
