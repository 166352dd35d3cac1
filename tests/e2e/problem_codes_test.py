"""Stages the problems of sites, machines and settings that docs/troubleshooting.md lists.

Each test checks that the root cause is the node's only problem, applies the fix that the node
prints, and waits until the problem is gone. proxy_problems_test.py covers the reverse proxy, and
home_problems_test.py covers the tunnel and automatic certificates.
"""

import json
import os
import pathlib
import resource
import unittest

from harness import socket_client
from harness.authority import Authority
from harness.container_case import ContainerCase
from harness.container_case import Host as ContainerHost
from harness.fleet import (DEGRADED, PATIENCE, QUICK_CHECK, VISITOR, WEB, FleetCase, Host, Json,
                           Visitors, site)
from harness.machines.network import make_switch, new_network
from harness.node import scrimplb
from harness.problems import wait_codes, wait_only
from harness.process import run
from harness.proxy import read
from harness.receiver import Receiver
from harness.wait import wait_until

OTHER = "other.scrimp.test"
OFFICE_ONLY = ["10.0.0.253/32"]


class PairCase(FleetCase):
    """A balancer and a backend that serves one site."""

    def start_pair(self, config: Json | None = None, **settings: object) -> None:
        self.lb = self.balancer("lb1", "seeds.json", config, reload_burst=1000, damping="0s",
                                **settings)
        self.b1, = self.serving(self.lb, 1)
        self.wait_well()

    def wait_well(self) -> None:
        for host in self.hosts:
            if host.node.alive:
                wait_codes(host.status)

    def wait_both(self, code: str, fix: str = "") -> None:
        for host in (self.lb, self.b1):
            wait_only(host.status, code, fix)

    def announce(self, *applications: Json, host: Host | None = None) -> None:
        """Unlike Host.announce(), this allows the balancer to reject the change."""
        host = host or self.b1
        host.config["backend-config"]["applications"] = list(applications)
        self.reload(host)

    @staticmethod
    def reload(host: Host) -> None:
        host.node.write_config()
        host.verb("reload")

    @staticmethod
    def restart(host: Host) -> None:
        host.node.stop(PATIENCE)
        host.start()


class Short(PairCase):
    def test_every_reader_shows_the_same_code(self) -> None:
        receiver = self.enterContext(Receiver())
        self.start_pair({"notify": f"{receiver.url}/hook"})
        self.b1.server.stop()
        code = "app-not-listening"
        wait_only(self.b1.status, code, "Start the application")
        problem = wait_only(self.lb.status, code, "Start the application")
        printed = json.loads(self.lb.verb("status", "--format", "json").stdout)["problems"]
        self.assertIn(code, [each["code"] for each in printed])
        node = ["--config-file", self.lb.node.config_path]
        for words in (["status"], ["doctor"], ["explain", WEB]):
            with self.subTest(words[0]):
                text = " ".join(scrimplb(*words, *node, seconds=PATIENCE).stdout.split())
                self.assertIn(problem["cause"].rstrip("."), text)
                self.assertEqual(text.count(f"[{code}]"), 1, text)
        for host in (self.lb, self.b1):
            self.assertRegex(socket_client.ask(host.node, "/metrics").text,
                             rf'(?m)^scrimplb_problems{{[^}}]*code="{code}"[^}}]*}} 1$')
        receiver.wait_messages(1)
        alerts = json.loads(receiver.requests[0].body)["alerts"]
        self.assertEqual([alert["code"] for alert in alerts], [code])

        self.b1.server.start()
        self.wait_well()
        self.assertNotRegex(socket_client.ask(self.lb.node, "/metrics").text,
                            rf'(?m)^scrimplb_problems{{[^}}]*code="{code}"[^}}]*}} [^0]')

    def test_applications(self) -> None:
        self.start_pair()
        http_check = {**QUICK_CHECK, "type": "http", "path": "/health"}
        server = self.b1.server

        self.announce(site(health_check=http_check))
        server.status = 500
        self.wait_both("health-check-failed", "log")
        server.status = 200
        self.wait_well()

        server.is_frozen = True
        self.wait_both("app-timeout", "restart it")
        server.thaw()
        self.wait_well()

        self.announce(site(protocol="https", health_check={**http_check, "type": "https"}))
        self.wait_both("app-tls-failed", "`protocol`")
        self.announce(site())
        self.wait_well()

        ready = os.path.join(self.directory, "ready")
        slow_check = {"type": "exec", "timeout": "1m", "interval": "1m", "rise": 1,
                      "command": ["sh", "-c", f"until [ -e {ready} ]; do sleep 0.1; done"]}
        self.announce(site(), site("other", OTHER, health_check=slow_check))
        self.wait_both("app-starting", "Wait")
        self.write("ready", "")
        self.wait_well()

        # A withdrawn site stays closed only while a machine that is gone has a guard for it.
        guarded = site("other", OTHER, allow=OFFICE_ONLY)
        self.announce(site(), guarded)
        b2 = self.backend("b2", guarded)
        wait_until(lambda: "b2" in self.lb.upstreams(), PATIENCE, "b2 serves the site too")
        b2.stop()
        self.announce(site())
        wait_only(self.lb.status, "site-without-backend", "`scrimplb release other`")
        self.lb.must("release", "other")
        self.wait_well()

    def test_a_health_check_without_free_file_descriptors(self) -> None:
        self.start_pair()
        limits = resource.prlimit(self.b1.node.pid, resource.RLIMIT_NOFILE)
        check = {**QUICK_CHECK, "type": "exec", "command": ["true"]}
        self.announce(site(health_check=check))
        self.wait_well()
        # Two are enough for a request to the admin socket, but not for the pipes of a command.
        used = {int(name) for name in os.listdir(f"/proc/{self.b1.node.pid}/fd")}
        free = [number for number in range(max(used) + 4) if number not in used]
        resource.prlimit(self.b1.node.pid, resource.RLIMIT_NOFILE, (free[2], limits[1]))
        wait_only(self.b1.status, "health-check-not-run")
        self.assertEqual(self.lb.get().status, 200)
        resource.prlimit(self.b1.node.pid, resource.RLIMIT_NOFILE, limits)
        self.wait_well()

    def test_sites_that_the_balancer_does_not_accept(self) -> None:
        self.start_pair()
        self.lb.configure(admission=[{"domains": [WEB]}])
        self.announce(site(), site("other", OTHER))
        self.wait_both("site-not-allowed", "admission rules")
        self.lb.configure(admission=[{"domains": [WEB, OTHER]}])
        self.wait_well()

        self.lb.configure(supported_protocols=["http"])
        self.announce(site(), site("other", OTHER, protocol="https"))
        self.wait_both("site-rejected")
        self.announce(site(), site("other", OTHER))
        self.wait_well()

        b2 = self.backend("b2", site("rival"))
        for host in (self.lb, b2):
            wait_only(host.status, "site-conflict", "another domain")
        self.announce(site(), host=b2)
        self.wait_well()

        self.announce(site(allow=OFFICE_ONLY), host=b2)
        self.wait_both("guards-differ", "the same access rules")
        self.announce(site(allow=OFFICE_ONLY), site("other", OTHER))
        self.wait_well()

    def test_access_rules(self) -> None:
        self.start_pair()
        self.announce(site(allow=OFFICE_ONLY))
        self.lb.configure(applications={"web": {"allow": ["10.0.0.0/8"]}})
        wait_only(self.b1.status, "guard-overridden", "`load-balancer-config.applications` on lb1")
        self.lb.configure(applications={})
        self.wait_well()

        self.announce(site(forward_auth="other"), site("other", OTHER))
        self.wait_both("auth-allows-everyone", "`forward-auth`")
        self.announce(site(allow=OFFICE_ONLY), site("other", OTHER))
        self.wait_well()

    def test_a_published_container_port_that_bypasses_a_guard(self) -> None:
        folders = {name: pathlib.Path(self.directory, f"apps-{name}") for name in ("lb1", "b1")}

        def publish(name: str, address: str) -> Json:
            guarded = site(name, f"{name}.scrimp.test", allow=OFFICE_ONLY)
            container = {"name": "wiki-1", "applications": [guarded], "published": [
                {"application": name, "address": address, "port": 8080}]}
            folders[name].mkdir(exist_ok=True)
            (folders[name] / "containers.json").write_text(json.dumps({"containers": [container]}))
            return {"backend-config": {"application-config-dir": str(folders[name])}}

        balancer = self.balancer("lb1", config=publish("lb1", ""))
        balancer.start_server()
        backend = self.backend("b1", config=publish("b1", "10.0.0.2"))
        wait_until(lambda: balancer.status()["sites"].get("up") == 2, PATIENCE, "both sites are up")
        for host, address, fix in ((balancer, "0.0.0.0", "Remove the published port"),
                                   (backend, "203.0.113.6", f"-p {backend.address}:8080:")):
            domain = f"{host.name}.scrimp.test"
            if host is backend:  # The balancer reports the backend's port too.
                publish("b1", address)
                backend.must("reload")
            balancer.wait_answer(403, domain)
            problem = wait_only(host.status, "guard-bypassed", fix)
            self.assertEqual(problem["severity"], "error")
            for part in ("wiki-1", domain, f"{address}:8080"):
                self.assertIn(part, problem["cause"])
            self.assertNotIn("down", host.must("status", status=DEGRADED))
            publish(host.name, host.address)
            host.must("reload")
            wait_codes(host.status)

    def test_settings(self) -> None:
        self.start_pair()
        self.lb.configure(applications={"wbe": {"body-limit": "1m"}})
        wait_only(self.lb.status, "config-warning", "`scrimplb reload`")
        self.lb.configure(applications={"web": {"body-limit": "1m"}})
        self.wait_well()

        self.b1.config["log-level"] = "loud"
        self.reload(self.b1)
        wait_only(self.b1.status, "config-invalid", "`scrimplb reload`")
        self.b1.config["log-level"] = "debug"
        self.reload(self.b1)
        self.wait_well()

        # The state of a balancer that had members in public networks before its upgrade.
        self.lb.node.stop(PATIENCE)
        decision, = pathlib.Path(self.lb.config["state-dir"]).glob("*public-members")
        decision.write_text("accepted\n")
        self.lb.start()
        wait_only(self.lb.status, "gossip-unencrypted", "`gossip-config.allowed-cidrs`")
        self.lb.config["gossip-config"] = {"allowed-cidrs": ["10.0.0.0/24"]}
        self.restart(self.lb)
        self.wait_well()

    def test_a_lost_rollback(self) -> None:
        self.start_pair()
        self.lb.must("config", "rollback", self.lb.status()["rollout"]["generation"])
        self.lb.node.stop(PATIENCE)
        self.write("state-lb1/history/index.json", "{")
        self.lb.start()
        wait_only(self.lb.status, "pin-lost", "`scrimplb config unpin`")
        self.lb.must("config", "unpin")
        self.wait_well()

    def test_certificate_files(self) -> None:
        folder = os.path.dirname(self.write("certificates/.keep", ""))
        self.start_pair(certificate_directory=folder)
        authority = Authority(self.directory, self.lb.proxy.chain)
        self.announce(site(), site("shop", "shop.example.org"))
        self.lb.wait_problem("certificate-untrusted", "shop.example.org")

        self.write("certificates/shop.pem",
                   "".join(authority.sign("shop.example.org", age=30, days=-1)))
        problem = wait_only(self.lb.status, "certificate-expired")
        self.assertIn("shop.example.org", problem["cause"])
        certificate, key = authority.sign("shop.example.org")
        self.write("certificates/shop.pem", certificate + read(authority.certificate) + key)
        wait_until(lambda: "shop.example.org" not in json.dumps(self.lb.status()["problems"]),
                   PATIENCE, "the site has a valid certificate")

    def test_machines_that_come_and_go(self) -> None:
        self.lb = self.balancer()
        wait_only(self.lb.status, "no-backend", "`scrimplb invite`")
        self.b1, = self.serving(self.lb, 1)
        self.wait_well()

        self.b1.stop()
        wait_only(self.lb.status, "machine-left", "`systemctl start scrimplb`")
        self.b1.start()
        self.wait_well()

    def test_a_backend_with_another_gossip_key(self) -> None:
        ours, theirs = ({"keyring-file": self.write(name, scrimplb("keygen").stdout)}
                        for name in ("ours.key", "theirs.key"))
        for keyring in (ours, theirs):
            os.chmod(keyring["keyring-file"], 0o600)
        self.lb = self.balancer(config={"gossip-config": ours})
        self.b1 = self.backend("b1", config={"gossip-config": theirs})
        wait_only(self.lb.status, "gossip-unreadable", "key")
        self.b1.config["gossip-config"] = ours
        self.restart(self.b1)
        self.wait_well()

    def test_a_failing_address_resolver(self) -> None:
        self.start_pair()
        self.b1.node.stop(PATIENCE)
        del self.b1.config["bind-address"]
        self.b1.config |= {"resolver": "interface", "resolver-config": {"interface": "missing0"}}
        self.b1.start()
        wait_only(self.b1.status, "address-unknown", "`advertise-address`")
        del self.b1.config["resolver"], self.b1.config["resolver-config"]
        self.b1.config["advertise-address"] = self.b1.address
        self.restart(self.b1)
        self.wait_well()

    def test_a_seed_store_that_cannot_be_written(self) -> None:
        self.start_pair()
        self.lb.node.stop(PATIENCE)
        self.lb.config["provider-config"]["path"] = self.write("store", "") + "/seeds.json"
        self.lb.start()
        wait_only(self.lb.status, "seed-store-failing", "`scrimplb doctor`")
        os.remove(os.path.join(self.directory, "store"))
        os.mkdir(os.path.join(self.directory, "store"))
        self.wait_well()


class Long(PairCase):
    def test_a_node_that_crashed_beside_its_application(self) -> None:
        self.start_pair()
        self.b1.node.kill()
        wait_only(self.lb.status, "node-not-running", "`systemctl start scrimplb` on b1")
        self.b1.start()
        self.wait_well()

    def test_a_balancer_that_loses_its_network(self) -> None:
        self.lb = self.balancer()
        self.serving(self.lb, 4)
        run("ip", "link", "set", "lb1", "nomaster")
        wait_codes(self.lb.status, "backends-unreachable", *["machine-offline"] * 4)
        run("ip", "link", "set", "lb1", "master", "machines")
        self.wait_well()

    def test_a_firewall_that_rejects_the_balancer(self) -> None:
        self.start_pair()
        run("nft", "table ip test { chain input { type filter hook input priority 0; ip saddr "
                   f"{self.lb.address} tcp dport 8080 reject with icmp host-prohibited; }}; }}")
        with Visitors(self.lb.get, threads=1):
            self.wait_both("app-unreachable", "Allow port 8080")
        run("nft", "delete table ip test")
        with Visitors(self.lb.get, threads=2):
            self.wait_well()

    def test_an_application_that_responds_with_errors(self) -> None:
        self.start_pair()
        self.b1.server.status = 500
        with Visitors(self.lb.get, threads=1):
            wait_only(self.lb.status, "app-errors", "log")
        self.b1.server.status = 200
        wait_codes(self.lb.status, seconds=3 * PATIENCE)

    def test_a_backend_that_keeps_failing_is_held_back(self) -> None:
        self.lb = self.balancer(damping="30s")
        flapping, _ = self.serving(self.lb, 2, site(health_check={**QUICK_CHECK, "fall": 1}))

        def is_held_back_after_a_failure() -> bool:
            flapping.server.stop()
            self.lb.wait_problem("app-not-listening")
            flapping.server.start()
            wait_until(lambda: "app-not-listening" not in self.lb.codes(), PATIENCE, "it listens")
            return "app-held-back" in self.lb.codes()

        wait_until(is_held_back_after_a_failure, 2 * PATIENCE, "the backend is held back")
        for host in (self.lb, flapping):
            wait_only(host.status, "app-held-back", "log")
        wait_codes(self.lb.status, seconds=3 * PATIENCE)

    def test_a_crash_loop_of_the_only_backend(self) -> None:
        self.lb = self.balancer(damping="10s")
        only, = self.serving(self.lb, 1, site(health_check={**QUICK_CHECK, "fall": 1}))

        def is_unstable_after_a_failure() -> bool:
            only.server.stop()
            self.lb.wait_problem("app-not-listening")
            only.server.start()
            wait_until(lambda: "app-not-listening" not in self.lb.codes(), PATIENCE, "it listens")
            return "app-unstable" in self.lb.codes()

        self.assertFalse(is_unstable_after_a_failure())
        wait_until(is_unstable_after_a_failure, 2 * PATIENCE, "the crash loop is reported")
        wait_only(self.lb.status, "app-unstable", "log")
        self.lb.wait_answer(200)
        wait_codes(self.lb.status, seconds=3 * PATIENCE)

    def test_a_drain_that_was_forgotten(self) -> None:
        self.start_pair()
        self.b1.must("drain", "web")
        wait_only(self.lb.status, "site-drained", "`scrimplb undrain web` on b1", 2 * PATIENCE)
        self.b1.must("undrain", "web")
        self.wait_well()

    def test_a_machine_in_several_networks(self) -> None:
        run("ip", "link", "add", "eth1", "up", "type", "bridge")
        run("ip", "addr", "add", "192.168.7.7/24", "dev", "eth1")
        self.b1 = self.backend("b1", site(health_check=False), config={"bind-address": "0.0.0.0"})
        problems = wait_codes(self.b1.status, "address-ambiguous", "no-balancer")
        self.assertIn("`advertise-address`", json.dumps(problems))
        self.b1.config["advertise-address"] = self.b1.address
        self.restart(self.b1)
        self.balancer()
        self.wait_well()


class Containers(ContainerCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.enterClassContext(new_network())
        make_switch(VISITOR)
        super().setUpClass()

    def test_a_mistyped_label_and_a_stopped_container(self) -> None:
        host = ContainerHost(type(self), "own")
        self.cluster.start_balancer()

        def status() -> Json:
            return dict(socket_client.ask(host.node, "/v1/status").json)

        labels = {"scrimplb.domains": WEB, "scrimplb.port": "8080"}
        host.engine.run("web", labels)
        self.wait_answered(WEB, "web")
        wait_codes(status)
        host.engine("kill", "web")
        wait_only(status, "container-not-ready")
        host.engine("start", "web")
        wait_codes(status)

        labels["scrimplb.domains"] = OTHER
        host.engine.run("other", {**labels, "scrimplb.alow": "10.0.0.0/8"})
        wait_only(status, "container-not-served", "labels")
        host.engine("kill", "other")
        host.engine("rm", "other")
        host.engine.run("other", {**labels, "scrimplb.allow": "10.0.0.0/8"})
        wait_codes(status)

        host.engine.run("tool", {}, "--env=VIRTUAL_HOST=tool.example")
        wait_only(status, "container-approval", "scrimplb.enable=false")
        host.engine("kill", "tool")
        host.engine("rm", "tool")
        host.engine.run("tool", {"scrimplb.enable": "false"}, "--env=VIRTUAL_HOST=tool.example")
        wait_codes(status)


if __name__ == "__main__":
    unittest.main()
