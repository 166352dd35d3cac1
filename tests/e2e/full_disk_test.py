"""A balancer whose disk is full: it can neither write the proxy's configuration nor what it remembers."""

import ctypes
import errno
import json
import os
import pathlib
import shutil
import subprocess
import unittest

from harness.case import WEB, ClusterCase
from harness.fleet import DEGRADED, FAILED, PATIENCE, WELL, Balancer, FleetCase, Host, site
from harness.node import SCRIMPLB, scrimplb
from harness.process import Process
from harness.proxy import read
from harness.wait import wait_until

DISK = "256k"
USER = "joe:$2y$05$scrimpscrimpscrimpscruo9c32aOEXmY48BIn3LELRYCXYOUl8Ja"
_CLONE_NEWNS = 0x00020000


def setUpModule():
    if ctypes.CDLL(None, use_errno=True).unshare(_CLONE_NEWNS) != 0:
        raise unittest.SkipTest("no right to mount a small disk")
    subprocess.run(["mount", "--make-rprivate", "/"], check=True)


def mount(case: unittest.TestCase, folder: str, *arguments: str) -> None:
    subprocess.run(["mount", *arguments, folder], check=True)
    case.addCleanup(subprocess.run, ["umount", "--lazy", folder], check=True)


def fill(case: unittest.TestCase, folder: str) -> None:
    with open(os.path.join(folder, "ballast"), "ab", buffering=0) as ballast, \
            case.assertRaises(OSError) as full:
        while True:
            ballast.write(bytes(512))
    case.assertEqual(full.exception.errno, errno.ENOSPC)


def wg(*words: str, stdin: str = "") -> str:
    return subprocess.run(["wg", *words], input=stdin, capture_output=True, text=True,
                          check=False).stdout.strip()


class FullDisk(ClusterCase):
    def setUp(self):
        super().setUp()
        self.folders = [os.path.dirname(self.cluster.nginx.target),
                        self.cluster.balancer.config["state-dir"]]
        for folder in self.folders:
            mount(self, folder, "-t", "tmpfs", "-o", f"size={DISK}", "tmpfs")

    def fill(self):
        for folder in self.folders:
            fill(self, folder)

    def status(self):
        return scrimplb("status", "--config-file", self.cluster.balancer.config_path)

    def test_what_is_served_stays_and_is_followed_again_when_there_is_room(self):
        first, second = self.start("b1", "b2")
        served = self.cluster.nginx.text()
        self.fill()
        with self.cluster.load(WEB) as load:
            second.kill()
            self.cluster.balancer.wait_log("rollout write failed", "No space left on device")
            self.cluster.balancer.wait_log("members.json", "the write is retried")
            status = self.status()
        self.assertEqual(status.returncode, 3)
        self.assertIn("No space left on device", status.stdout)
        self.assertEqual(self.cluster.nginx.text(), served)
        self.assert_none_failed(load)

        for folder in self.folders:
            os.remove(os.path.join(folder, "ballast"))
        self.cluster.wait_out(second)
        self.assertEqual(self.cluster.nginx.servers(), [first.upstream])
        # The machine is offline until the operator gives it up.
        scrimplb("force-leave", "b2", "--config-file", self.cluster.balancer.config_path)
        wait_until(lambda: self.status().returncode == 0, 10, "the balancer is well")


class FullStateDirectory(FleetCase):
    """Only the state directory is full, so a change is served but cannot be stored."""

    def fill_disk(self, host: Host) -> None:
        """Moves the state directory to a small disk first, while the node is stopped."""
        state = host.config["state-dir"]
        host.node.stop(PATIENCE)
        shutil.copytree(state, f"{state}.copy")
        mount(self, state, "-t", "tmpfs", "-o", f"size={DISK}", "tmpfs")
        shutil.copytree(f"{state}.copy", state, dirs_exist_ok=True)
        host.start()
        self.wait_together()
        self.refill(host)

    def refill(self, host: Host) -> None:
        """Repeats the filling, because a write in progress frees blocks when it ends."""
        state = pathlib.Path(host.config["state-dir"])

        def stays_full() -> bool:
            fill(self, str(state))
            is_writing = any(read(str(draft)) for draft in state.rglob("*.new"))
            size = (state / "ballast").stat().st_size
            fill(self, str(state))
            return not is_writing and (state / "ballast").stat().st_size == size

        wait_until(stays_full, PATIENCE, "the disk is full")

    def make_room(self, host: Host) -> None:
        os.remove(os.path.join(host.config["state-dir"], "ballast"))

    def assert_fails_until_there_is_room(self, full: Host, host: Host, *words: str) -> None:
        for _ in range(2):
            output = host.must(*words, status=FAILED)
            self.assertIn("No space left on device", output)
            self.assertIn("repeat the command", output)
        full.wait_status(DEGRADED, "No space left on device", "the write is retried")
        self.assertIn("disk-failing", full.node.codes())
        self.make_room(full)
        host.must(*words)

    def restart(self, host: Host) -> None:
        """After a crash, so that nothing is written at the shutdown."""
        host.node.kill()
        host.start()

    def test_a_new_guard_fails_until_it_is_stored_and_then_survives_a_restart(self) -> None:
        balancer = self.balancer()
        folder = os.path.dirname(self.write("apps/web.json", site()))
        backend = self.backend("b1", config={"backend-config": {"application-config-dir": folder}})
        balancer.wait_answered_by(backend)
        self.fill_disk(balancer)
        self.assert_fails_until_there_is_room(
            balancer, backend, "set", WEB, "basic-auth", USER, "--config-file",
            backend.node.config_path)
        backend.node.kill()
        self.restart(balancer)
        unguarded = self.backend("b2")
        wait_until(lambda: unguarded.address in str(balancer.proxy.servers()), PATIENCE,
                   "b2 is routed")
        unguarded.must("reload")
        self.assertEqual(balancer.get().status, 401)

    def test_a_start_logs_one_warning_about_the_disk(self) -> None:
        balancer = self.balancer()
        self.fill_disk(balancer)
        balancer.node.kill()
        self.refill(balancer)
        earlier = len(balancer.node.log())
        balancer.start()
        balancer.wait_answered_by(self.backend("b1", site()))
        wait_until(lambda: all(each in balancer.node.log()[earlier:]
                               for each in ("is not kept", "members.json.new")),
                   PATIENCE, "several writes have failed")
        self.assertEqual(len([line for line in balancer.node.log()[earlier:].splitlines()
                              if " warning " in line and "No space left" in line]), 1)

    def test_unsaved_members_do_not_fail_a_command_that_changes_no_guard(self) -> None:
        balancer = self.balancer()
        guarded = site(basic_auth=[USER])
        backend = self.backend("b1", guarded)
        balancer.wait_answer(401)
        self.fill_disk(balancer)
        self.backend("b2", guarded)
        balancer.wait_status(DEGRADED, "members.json", "No space left on device")
        backend.announce(guarded, site("blog", "blog.scrimp.test"))
        self.assertEqual(balancer.get("blog.scrimp.test").status, 200)
        self.make_room(balancer)
        balancer.wait_status(WELL)

    def test_maintenance_on_a_balancer_can_be_repeated(self) -> None:
        balancer = self.balancer()
        self.serving(balancer, 2)
        self.fill_disk(balancer)
        for word in ("on", "off"):
            self.refill(balancer)
            self.assert_fails_until_there_is_room(
                balancer, balancer, "maintenance", word, "--node", "b1", "--all-balancers")
            stored = read(os.path.join(balancer.config["state-dir"], "lb1.maintenance.json"))
            self.assertEqual('"b1"' in stored, word == "on")
        balancer.must("maintenance", "off", "--node", "b1", status=FAILED)

    def test_maintenance_and_weight_on_a_backend_can_be_repeated(self) -> None:
        backend, _ = self.serving(self.balancer(), 2)
        self.fill_disk(backend)
        self.assert_fails_until_there_is_room(backend, backend, "weight", "web", "30")
        self.refill(backend)
        self.assert_fails_until_there_is_room(backend, backend, "maintenance", "on")
        stored = json.loads(read(os.path.join(backend.config["state-dir"], "b1.maintenance.json")))
        self.assertEqual((len(stored["maintenance"]), stored["weights"][0]["weight"]), (1, 30))

    def test_release_and_force_leave_can_be_repeated_and_survive_a_restart(self) -> None:
        balancer = self.balancer()
        gone = self.backend("b2", site("blog", "blog.scrimp.test"))
        self.serving(balancer, 1)
        self.fill_disk(balancer)
        self.make_room(balancer)
        gone.crash()
        balancer.wait_offline("b2")
        # The balancer keeps an offline backend until it has found the application's port closed.
        wait_until(lambda: "b2" not in balancer.upstreams(), PATIENCE, "b2 is no longer routed")
        balancer.wait_answer(503, "blog.scrimp.test")
        for words in (("release", "blog"), ("force-leave", "b2")):
            self.refill(balancer)
            self.assert_fails_until_there_is_room(balancer, balancer, *words)
        self.restart(balancer)
        balancer.wait_status(WELL, "1 of 1 site up")

    def start_tunnel(self, balancer: Balancer) -> str:
        """Gives the stopped balancer a tunnel with the peer home1, and returns that peer's key."""
        etc = shutil.copytree("/etc", os.path.join(self.directory, "etc"), symlinks=True)
        mount(self, "/etc", "--bind", etc)
        mount(self, "/run", "-t", "tmpfs", "tmpfs")
        subprocess.run("id scrimplb || useradd --system --no-log-init scrimplb", shell=True,
                       check=True, capture_output=True)
        secret, peer = wg("genkey"), wg("pubkey", stdin=wg("genkey"))
        keyring = os.path.join(self.directory, "keyring.json")
        scrimplb("keygen", "--output", keyring)
        balancer.config |= {"gossip-config": {"keyring-file": keyring}, "tunnel": {
            "public-key": wg("pubkey", stdin=secret), "network": "10.71.0.0/16",
            "endpoint": "203.0.113.5:51820"}}
        self.write("etc/scrimplb/scrimp.json", balancer.config)
        os.chmod(self.write("etc/scrimplb/tunnel.key", secret), 0o600)
        self.write("state-lb1/tunnel.json",
                   {"version": 1, "peers": [{"key": peer, "name": "home1", "version": 1}]})
        log = os.path.join(self.directory, "tunnel.log")
        with balancer.network.enter():
            self.addCleanup(self.stop_tunnel, balancer, Process([f"{SCRIMPLB}-tunnel"], log))
        wait_until(lambda: "is up" in read(log), PATIENCE, "the tunnel is up")
        return peer

    def stop_tunnel(self, balancer: Balancer, helper: Process) -> None:
        helper.kill()
        with balancer.network.enter():  # Deleting the interface ends wireguard-go.
            subprocess.run(["ip", "link", "delete", "scrimplb0"], check=False)

    @unittest.skipUnless(shutil.which("wg") and shutil.which("nft"), "needs wg and nft")
    def test_revoke_can_be_repeated_and_survives_a_restart(self) -> None:
        def peers() -> str:
            with balancer.network.enter():
                return wg("show", "scrimplb0", "peers")

        balancer = self.balancer()
        balancer.node.stop(PATIENCE)
        peer = self.start_tunnel(balancer)
        balancer.start()
        self.fill_disk(balancer)
        wait_until(lambda: peer in peers(), PATIENCE, "home1 is a peer")
        self.assert_fails_until_there_is_room(balancer, balancer, "revoke", "home1")
        self.restart(balancer)
        self.assertEqual(balancer.status()["tunnel"]["peers"], [])
        self.assertNotIn(peer, peers())


if __name__ == "__main__":
    unittest.main()
