"""Under real systemd, the packages restart a proxy that has crashed, but not one that the operator
has stopped. SCRIMP_ENGINE selects the proxy."""

import os
import pathlib
import re
import tempfile
import time
import unittest

from harness.booted import BootedCase
from harness.fleet import ENGINE, PATIENCE
from harness.process import run
from harness.size import WHOLE, spread_text
from harness.unattended.faults import PROXY_SECONDS
from harness.unattended.world import HOME, start_application
from harness.wait import holds_for, wait_until

FAILURES = 12
"""By default, systemd gives up after five starts in ten seconds."""
HELPER = "scrimplb-activate.service"
STOP_COMMANDS = {"nginx": ["nginx -s stop", "nginx -s quit"],
                 "caddy": ["caddy stop --address unix//run/caddy/admin.sock"]}


class Restarts(BootedCase):
    def serve(self, packages: pathlib.Path) -> None:
        self.machine = self.boot_balancer(packages)
        start_application(self.machine, HOME)
        self.machine.run(f"scrimplb serve http://{HOME.domain} {HOME.port}")
        self.wait_served()

    def is_served(self) -> bool:
        return "home lb" in self.machine.try_run(
            f"curl --include --max-time 2 --connect-to ::127.0.0.1 http://{HOME.domain}/").stdout

    def wait_served(self) -> float:
        start = time.monotonic()
        with self.diagnosis_on_failure():
            wait_until(lambda: self.machine.show(ENGINE, "SubState") == "running"
                       and self.is_served(), PROXY_SECONDS if WHOLE else PATIENCE,
                       "the site is served", 0.1)
        return time.monotonic() - start

    def crash(self, signal: str = "KILL") -> float:
        """Returns the seconds until the site is back."""
        pid = self.machine.show(ENGINE, "MainPID")
        self.machine.kill(ENGINE, signal)
        wait_until(lambda: self.machine.show(ENGINE, "MainPID") != pid, PATIENCE, "the proxy dies")
        return self.wait_served()

    def block_starts(self, unit: str) -> pathlib.Path:
        """The unit's starts fail until the returned file is removed. Each adds a line to it."""
        folder = self.machine.file(f"/run/systemd/system/{unit}.d")
        folder.mkdir()
        (folder / "block.conf").write_text(
            "[Service]\nExecStartPre=+sh -c '! { test -e /run/block && echo >>/run/block; }'\n")
        self.machine.run("touch /run/block; systemctl daemon-reload")
        return self.machine.file("/run/block")

    def policy(self) -> list[str]:
        return [self.machine.show(ENGINE, name)
                for name in ("Restart", "RestartUSec", "OOMPolicy", "StartLimitIntervalUSec")]

    def old_packages(self) -> pathlib.Path:
        """Returns SCRIMP_OLD_PACKAGES, or else our packages with a lower version and without the
        proxy's restart policy, as in version 0.3.0."""
        if given := os.environ.get("SCRIMP_OLD_PACKAGES"):
            return pathlib.Path(given)
        folder = pathlib.Path(tempfile.mkdtemp(dir=self.folder))
        for name in ("scrimplb", f"scrimplb-{ENGINE}"):
            deb, = self.packages.glob(f"{name}_*.deb")
            run("dpkg-deb", "--raw-extract", deb, folder / name)
            version = run("dpkg-deb", "--field", deb, "Version").strip()
            control = folder / name / "DEBIAN/control"
            control.write_text(control.read_text().replace(version, "0.1"))
            for file in (folder / name).rglob("50-scrimplb.conf"):
                file.write_text(re.sub(r"(?m)^(Restart|OOM|StartLimit).*", "", file.read_text()))
            run("dpkg-deb", "-Znone", "--build", folder / name, folder)
        return folder

    def test_the_proxy_returns_after_every_crash(self) -> None:
        self.serve(self.packages)
        seconds = [self.crash(signal) for signal in ("KILL", "SEGV") * (FAILURES // 2)]
        print(f"\n{ENGINE} is back after {spread_text(seconds)}")
        self.machine.kill_workers(ENGINE)
        self.wait_served()

    def test_the_proxy_returns_after_its_starts_have_failed_for_a_while(self) -> None:
        self.serve(self.packages)
        block = self.block_starts(f"{ENGINE}.service")
        self.machine.kill(ENGINE)
        wait_until(lambda: len(block.read_text()) >= FAILURES, PATIENCE, "systemd keeps trying")
        block.unlink()
        self.wait_served()

    def test_the_helper_returns_after_its_starts_have_failed_for_a_while(self) -> None:
        self.serve(self.packages)
        block = self.block_starts(HELPER)
        self.machine.run(f"systemctl stop {HELPER}; systemd-run scrimplb activation status")
        wait_until(block.read_text, PATIENCE, "a start fails")
        holds_for(lambda: self.machine.show("scrimplb-activate.socket", "ActiveState") == "active",
                  10, "the helper's socket is open", 0.5)
        self.assertLess(len(block.read_text()), 150, "systemd must pause between the attempts")
        block.unlink()
        self.machine.run(f"scrimplb serve http://new.scrimp.test {HOME.port}")

    def test_a_proxy_that_the_operator_has_stopped_stays_stopped(self) -> None:
        def is_stopped() -> bool:
            return self.machine.show(ENGINE, "ActiveState") == "inactive"

        self.serve(self.packages)
        for command in (f"systemctl stop {ENGINE}", *STOP_COMMANDS.get(ENGINE, [])):
            self.machine.run(f"systemctl start {ENGINE}")
            self.wait_served()
            self.machine.run(command)
            wait_until(is_stopped, PATIENCE, f"`{command}` stops the proxy", 0.1)
            holds_for(is_stopped, PROXY_SECONDS, f"stopped after `{command}`", 0.5)
        self.machine.install(self.packages, "scrimplb", f"scrimplb-{ENGINE}")
        holds_for(is_stopped, PROXY_SECONDS, "stopped after an upgrade", 0.5)

    def test_an_upgrade_adds_the_policy_without_a_restart_and_a_purge_removes_it(self) -> None:
        self.serve(self.old_packages())
        original, pid = self.policy(), self.machine.show(ENGINE, "MainPID")
        self.machine.install(self.packages, "scrimplb")
        # The helper now runs the new program with the privileges of the old unit.
        self.machine.run("scrimplb activation status")
        helper = self.machine.show(HELPER, "MainPID")
        self.machine.install(self.packages, f"scrimplb-{ENGINE}")
        self.assertNotEqual(self.machine.show(HELPER, "MainPID"), helper)
        self.assertEqual(self.machine.show(ENGINE, "MainPID"), pid)
        self.assertEqual(self.policy()[1:], ["1s", "continue", "0"])
        self.crash()
        self.machine.run(f"dpkg --purge scrimplb-{ENGINE} scrimplb")
        self.assertEqual(self.policy(), original)
        self.assertEqual(self.machine.show(ENGINE, "DropInPaths"), "")


if __name__ == "__main__":
    unittest.main()
