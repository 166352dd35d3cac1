"""`scrimplb doctor` on a set-up that is sound and on staged faults, each found and told in words; and
`scrimplb debug`, whose archive is searched for secrets that were planted wherever one can stand."""

import json
import os
import socket
import stat
import subprocess
import tarfile
import unittest

from harness.case import WEB, ClusterCase
from harness.network import listen_on
from harness.node import SCRIMPLB, scrimplb
from harness.proxy import make_certificate
from harness.shared_program import open_to_all
from harness.wait import wait_until

OF_THE_NODE = {"configuration", "node", "address", "seeds", "gossip-port", "state-dir", "keyring"}
OF_THE_PROXY = {"http-port", "https-port", "target", "certificate", "proxy", "include"}
"""Checks whose outcome is ours. What else there is (clock, memory, service, …) is the machine's."""

EXIT_STATUS = {"ok": 0, "unknown": 0, "warning": 3, "problem": 1}


def examined(node):
    """Each check by its name; of several of one name the heaviest."""
    node.write_config()
    result = scrimplb("doctor", "--config-file", node.config_path, "--format", "json", seconds=60)
    told = json.loads(result.stdout)
    assert result.returncode == EXIT_STATUS[told["verdict"]], (result.returncode, told)
    checks = {}
    for check in told["checks"]:
        before = checks.get(check["check"])
        if before is None or list(EXIT_STATUS).index(check["verdict"]) > list(EXIT_STATUS).index(
                before["verdict"]):
            checks[check["check"]] = check
    return checks


class Doctor(ClusterCase):
    def assert_sound(self, checks, names):
        found = {name: checks.get(name, {"verdict": "missing"}) for name in names}
        self.assertEqual([], [check for check in found.values() if check["verdict"] != "ok"])

    def assert_found(self, node, check, *words, verdict="problem"):
        found = examined(node)[check]
        self.assertEqual(found["verdict"], verdict, found)
        for word in words:
            self.assertIn(word, found["found"] + found["remedy"])

    def test_a_sound_set_up_before_it_starts_and_while_it_runs(self):
        balancer = self.cluster.balancer
        checks = examined(balancer)
        self.assert_sound(checks, OF_THE_NODE | OF_THE_PROXY)
        self.assertIn("is free", checks["gossip-port"]["found"])
        self.assertIn("no node runs", checks["node"]["found"])

        (b1,) = self.start("b1")
        wait_until(lambda: scrimplb("status", "--config-file", balancer.config_path).returncode == 0, 10,
                   "the balancer is well")
        checks = examined(balancer)
        self.assert_sound(checks, OF_THE_NODE | OF_THE_PROXY)
        self.assertIn("this node's address, published", checks["seeds"]["found"])
        self.assertIn("nginx", checks["https-port"]["found"])
        checks = examined(b1.node)
        self.assert_sound(checks, OF_THE_NODE)
        self.assertFalse(OF_THE_PROXY & checks.keys(), "a backend has no proxy")

        told = scrimplb("doctor", "--config-file", balancer.config_path).stdout
        self.assertIn("gossip-port", told)
        self.assertRegex(told.splitlines()[-1], r"^\d+ problems?, \d+ warnings?, \d+ ok")
        balancer.kill()
        self.assert_found(balancer, "node", "was killed", verdict="warning")

    def test_a_site_that_is_down_is_a_problem_and_maintenance_is_not(self):
        balancer = self.cluster.balancer
        (b1,) = self.start("b1")
        status = ("status", "--config-file", balancer.config_path)
        where = ("--config-file", b1.node.config_path)
        self.assertEqual(scrimplb("maintenance", "on", "--reason", "Müller", *where).returncode, 0)
        wait_until(lambda: "Müller" in scrimplb(*status).stdout, 10, "the reason is readable")
        self.assertIn("Müller", scrimplb("routes", *status[1:], "--format", "json").stdout)
        self.assertNotIn("site", examined(balancer))
        self.assertEqual(scrimplb("maintenance", "off", *where).returncode, 0)
        self.assertEqual(scrimplb("undrain", "--wait", *where).returncode, 0)
        b1.kill()
        wait_until(lambda: "site" in examined(balancer), 30, "doctor reports the site")
        self.assert_found(balancer, "site", f"{WEB} is down", "b1")
        self.assertEqual(examined(balancer)["site"]["code"], "machine-offline")

    def test_ports_that_others_hold(self):
        balancer = self.cluster.balancer
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as taken:
            taken.bind((balancer.address, balancer.port))
            self.assert_found(balancer, "gossip-port", f"UDP at {balancer.address}:{balancer.port}",
                              f"(process {os.getpid()})")
        with listen_on("0.0.0.0", self.cluster.nginx.http_port):
            self.assert_found(balancer, "http-port", f"port {self.cluster.nginx.http_port} is held by",
                              f"(process {os.getpid()})", "http-port")

    def test_an_nginx_that_does_not_fit(self):
        balancer = self.cluster.balancer
        site = os.path.join(os.path.dirname(self.cluster.nginx.target), "default.conf")
        with open(site, "w", encoding="utf-8") as file:
            file.write(f"server {{ listen {self.cluster.nginx.http_port} default_server; }}\n")
        self.assert_found(balancer, "default-site", site, "default_server")
        os.remove(site)
        elsewhere = os.path.join(self.cluster.directory, "elsewhere.conf")
        balancer.config["load-balancer-config"]["generator-target"] = elsewhere
        self.assert_found(balancer, "include", "does not read", f"include {elsewhere};")
        balancer.config["load-balancer-config"]["check-command"][2:2] = ["--nginx", "/no/such/nginx"]
        self.assert_found(balancer, "proxy", "is not installed")

    def test_files_that_are_not_as_they_should_be(self):
        balancer = self.cluster.balancer
        keyring = os.path.join(self.cluster.directory, "keyring.json")
        self.assertEqual(scrimplb("keygen", "--output", keyring).returncode, 0)
        balancer.config["gossip-config"] = {"keyring-file": keyring}
        self.assert_sound(examined(balancer), {"keyring"})
        os.chmod(keyring, 0o644)
        self.assert_found(balancer, "keyring", keyring, "chmod 600")
        self.assert_sound(examined(balancer), {"configuration", "seeds"})

        other = os.path.join(self.cluster.directory, "other")
        os.mkdir(other)
        _, stranger = make_certificate(other)
        balancer.config["load-balancer-config"]["tls-key-location"] = stranger
        self.assert_found(balancer, "certificate", self.cluster.nginx.chain, "key")
        os.remove(stranger)
        self.assert_found(balancer, "certificate", f"{stranger} is not there")

        balancer.config["state-dir"] = "/no/such/folder"
        self.assert_found(balancer, "state-dir", "/no/such/folder is not there")

    def test_seeds_and_mistakes(self):
        balancer = self.cluster.balancer
        with open(self.cluster.seeds_path, "w", encoding="utf-8") as file:
            file.write("no seeds")
        self.assert_found(balancer, "seeds", "provider file cannot be read", self.cluster.seeds_path)
        balancer.config["resolver"] = "exec"
        balancer.config["resolver-config"] = {"command": ["/bin/sh", "-c", "echo no idea >&2; exit 1"]}
        self.assert_found(balancer, "address", "resolver exec", "no idea")
        balancer.config["prot"] = 1
        self.assert_found(balancer, "configuration", "prot: unknown key; did you mean 'port'?")

    @unittest.skipIf(os.geteuid(), "only root can run a node as somebody else")
    def test_what_the_nodes_own_user_may_not(self):
        balancer = self.cluster.balancer
        balancer.write_config()
        os.chmod(self.cluster.directory, 0o755)
        state = balancer.config["state-dir"]
        os.chown(state, 65534, 65534)
        with subprocess.Popen(
                ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups",
                 open_to_all(SCRIMPLB), "-config-file", balancer.config_path],
                stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as node:
            try:
                wait_until(lambda: os.path.exists(os.path.join(state, "admin.sock")), 10, "it runs")
                checks = examined(balancer)
                self.assertEqual(checks["state-dir"]["verdict"], "ok")
                self.assertEqual(checks["target"]["verdict"], "problem")
                self.assertIn("may not write in", checks["target"]["found"])
                self.assertIn("nobody (the node's user) may not read",
                              checks["certificate"]["found"])
            finally:
                node.terminate()


class Debug(ClusterCase):
    def archive_of(self, node):
        """What is in it, by name."""
        output = os.path.join(self.cluster.directory, f"{node.name}.tar.gz")
        result = scrimplb("debug", "--config-file", node.config_path, "--output", output, seconds=60)
        self.assertEqual(result.returncode, 0, result.stderr)
        self.assertIn("Read it before you send it", result.stdout)
        self.assertEqual(stat.S_IMODE(os.stat(output).st_mode), 0o600)
        self.assertEqual(scrimplb("debug", "--config-file", node.config_path, "--output",
                                  output).returncode, 1, "what is there is not written over")
        with tarfile.open(output) as archive:
            files = {file.name.partition("/")[2]: archive.extractfile(file).read().decode()
                     for file in archive}
        for name in files:
            self.assertIn(name, result.stdout)
        return files

    def test_an_archive_has_what_helps_and_no_secret(self):
        secrets = {name: f"planted{name}{os.urandom(9).hex()}" for name in (
            "argument", "setting", "request", "response", "query", "check", "override", "header")}
        keyring = os.path.join(self.cluster.directory, "keyring.json")
        scrimplb("keygen", "--output", keyring)
        with open(keyring, encoding="utf-8") as file:
            (secrets["key"],) = json.load(file)
        hashes = [subprocess.run(["openssl", "passwd", "-6", name], capture_output=True, text=True,
                                 check=True).stdout.strip() for name in ("one", "two")]
        secrets.update(hash=hashes[0], other=hashes[1].split("$")[3])
        token_file = os.path.join(self.cluster.directory, "token")
        secrets["token"] = f"planted{os.urandom(12).hex()}"
        with open(token_file, "w", encoding="utf-8") as file:
            file.write(secrets["token"] + "\n")

        self.cluster.balancer = self.cluster.make_balancer(applications={
            "other": {"basic-auth": [f"joe:{hashes[1]}"],
                      "response-headers": {"x-override": secrets["override"]}}})
        balancer = self.cluster.balancer
        script = "echo '{\"version\":1,\"seeds\":[]}'"
        balancer.config["providers"] = [
            {"provider": balancer.config.pop("provider"),
             "provider-config": balancer.config.pop("provider-config")},
            {"provider": "exec", "provider-config": {
                "command": ["/bin/sh", "-c", script, secrets["argument"]],
                "config": {"password": secrets["setting"]}}},
            {"provider": "http", "provider-config": {
                "url": f"http://127.0.0.1:1/{secrets['query']}", "token-file": token_file,
                "headers": {"x-key": secrets["header"]}}}]
        balancer.config["gossip-config"] = {"keyring-file": keyring}
        self.cluster.start_balancer()
        backend = self.cluster.add_backend("b1")
        backend.node.config["gossip-config"] = {"keyring-file": keyring}
        backend.node.config["backend-config"]["applications"][0].update({
            "basic-auth": [f"ann:{hashes[0]}"],
            "request-headers": {"authorization": f"Bearer {secrets['request']}"},
            "response-headers": {"x-answer": secrets["response"]},
            "health-check": {"type": "exec", "command": ["/bin/true", secrets["check"]]}})
        backend.start()
        self.cluster.wait_routed(backend)

        archives = {}
        for node, wanted in ((balancer, {"routes.json", "config-now.txt", "proxy.txt"}),
                             (backend.node, set())):
            files = archives[node] = self.archive_of(node)
            self.assertLessEqual(wanted | {"configuration.json", "status.json", "members.json",
                                           "events.txt", "doctor.txt", "system.txt", "limits.txt"},
                                 files.keys())
            self.assertIn("b1", files["members.json"])
            self.assertEqual(json.loads(files["configuration.json"])["port"], node.config["port"])
            for name, text in files.items():
                for what, secret in secrets.items():
                    self.assertNotIn(secret, text, f"the {what} is in {name} of {node.name}")
        rendered = archives[balancer]["config-now.txt"]
        self.assertIn(backend.upstream, rendered)
        self.assertIn("x-answer", rendered.lower(), "which headers there are may be seen")


if __name__ == "__main__":
    unittest.main()
