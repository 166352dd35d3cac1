"""A site with several targets on one machine. SCRIMP_ENGINE names the proxy."""

import pathlib
import unittest

import switch_test
from harness.case import WEB
from harness.fleet import ENGINE, FAILED, OFFICE, PATIENCE, VISITOR, Server
from harness.pages import command_of
from harness.wait import wait_until

USAGE = 2


class Targets(switch_test.SwitchCase):
    def setUp(self):
        super().setUp()
        self.lb = self.one_machine()
        self.second = self.version(self.lb)

    def wait_served_by(self, *servers):
        names = {each.name for each in servers}
        wait_until(lambda: {self.lb.get().backend for _ in range(12)} == names, PATIENCE,
                   f"exactly {names} serve")

    def test_each_target_has_its_own_health_and_all_share_the_options(self):
        device = Server("device", VISITOR)
        device.start()
        self.addCleanup(device.stop)
        self.type(self.lb, "serve", WEB, "8080", "8081", f"{VISITOR}:8080",
                  "--health-check", '{"path": "/health", "interval": "1s"}')
        self.wait_served_by(self.lb.server, self.second, device)
        device.status = 500
        self.wait_served_by(self.lb.server, self.second)
        device.status, self.lb.server.status = 200, 500
        self.wait_served_by(self.second, device)
        self.lb.server.status = 200
        self.type(self.lb, "set", WEB, "deny", OFFICE)
        self.lb.stop()
        self.lb.start()
        self.wait_served_by(self.lb.server, self.second, device)
        self.assertEqual(self.lb.get(source=OFFICE).status, 403)
        self.type(self.lb, "unserve", WEB)
        self.lb.wait_answer(503)

    def test_set_replaces_the_targets_and_checks_each_new_one(self):
        command = command_of("recipes.md", "scrimplb serve shop.example.com 8080 8081")
        self.type(self.lb, *command.replace("shop.example.com", WEB).split()[1:])
        third = self.version(self.lb, 8082, status=500)
        self.assertIn("port 8082 fails", self.type(
            self.lb, "set", WEB, "port", "8081", "8082", "--timeout", "1s", status=FAILED))
        self.assertIn("listed twice",
                      self.type(self.lb, "serve", WEB, "8080", "8080", status=USAGE))
        third.status = 200
        self.assertIn("port 8080 has no more requests",
                      self.type(self.lb, "set", WEB, "port", "8081,8082"))
        self.wait_served_by(self.second, third)
        self.type(self.lb, "set", WEB, "port", "8082")
        self.wait_served_by(third)

    def test_one_target_is_drained_and_deployed_by_itself(self):
        self.type(self.lb, "serve", WEB, "8080", "8081", "--name", "shop")
        self.assertIn("8080, 8081", self.lb.must("drain", "shop", "--target", "9", status=FAILED))
        self.assertNotIn("warning", self.lb.must("drain", WEB, "--target", "8081", "--wait"))
        self.wait_served_by(self.lb.server)
        self.lb.must("undrain", "shop", "--wait")
        self.wait_served_by(self.lb.server, self.second)

        command = command_of("deployments.md", "scrimplb deploy shop --target 8080")
        gate = pathlib.Path(self.directory, "restarted")
        deployment = self.command(self.lb, *command.split()[1:6],
                                  "sh", "-c", f"until [ -e {gate} ]; do sleep 0.1; done")
        deployment.wait_output("running the command")
        self.lb.server.stop()
        self.assertEqual({self.lb.get().backend for _ in range(12)}, {self.second.name})
        self.lb.start_server()
        gate.touch()
        self.assert_ends(deployment, 0, "shop:8080 is healthy")
        self.assertNotIn("only backend", deployment.output())
        self.wait_served_by(self.lb.server, self.second)

    def test_a_busy_target_is_avoided_unless_round_robin_is_requested(self):
        flags = () if ENGINE == "nginx" else ("--balance", "least-conn")
        self.type(self.lb, "serve", WEB, "8080", "8081", *flags)
        self.wait_served_by(self.lb.server, self.second)
        self.lb.wait_for_old_workers()
        self.addCleanup(self.second.thaw)
        self.assertEqual(len(self.serving_beside_a_held_request()), 1)
        self.type(self.lb, "set", WEB, "balance", "round-robin")
        self.lb.wait_for_old_workers()
        self.assertEqual(len(self.serving_beside_a_held_request()), 2)

    def serving_beside_a_held_request(self):
        def held():
            return self.lb.server.count("/hold") + self.second.count("/hold")

        before = held()
        with self.lb.connect() as connection:
            connection.sendall(f"GET /hold HTTP/1.1\r\nHost: {WEB}\r\n\r\n".encode())
            wait_until(lambda: held() > before, PATIENCE, "the request has arrived")
            return {self.lb.get().backend for _ in range(10)}


if __name__ == "__main__":
    unittest.main()
