"""Private files stay private, in printed fixes and behind a symbolic link."""

import os
import pathlib
import shutil
import subprocess
import unittest

from harness.fleet import OFFICE, PATIENCE, WEB, FleetCase
from harness.node import SCRIMPLB, scrimplb

NOBODY = 65534


class PrivateFiles(FleetCase):
    def test_another_user_is_not_told_to_take_the_keyring(self) -> None:
        keyring = os.path.join(self.directory, "keyring.json")
        scrimplb("keygen", "--output", keyring)
        balancer = self.balancer(config={"gossip-config": {"keyring-file": keyring}})
        os.chmod(self.directory, 0o755)
        os.chmod(balancer.node.config_path, 0o644)
        done = subprocess.run(
            [shutil.copy(SCRIMPLB, self.directory), "serve", WEB, "8080", "--config-file",
             balancer.node.config_path], user=NOBODY, group=NOBODY, extra_groups=[],
            stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=PATIENCE, check=False)
        self.assertNotEqual(done.returncode, 0)
        self.assertRegex(done.stderr, "keyring.json may not be read .* with sudo")
        self.assertNotRegex(done.stderr, "chown|chgrp|chmod")

    def test_a_link_to_a_guarded_folder_counts_as_that_folder(self) -> None:
        applications = pathlib.Path(self.directory, "apps")
        applications.mkdir()
        balancer = self.balancer(
            config={"backend-config": {"application-config-dir": str(applications)}})
        private = os.path.dirname(self.write("releases/1/index.html", "private"))
        link = os.path.join(self.directory, "current")
        os.symlink(private, link)

        def serve(*words: str) -> str:
            done = scrimplb("serve", *words, "--config-file", balancer.node.config_path,
                            seconds=PATIENCE)
            return str(done.stdout + done.stderr)

        serve(WEB, link, "--allow", f"{OFFICE}/32")
        balancer.wait_answer(403)
        self.assertIn(f"the same application or files as {WEB}",
                      serve("open.scrimp.test", private, "--dry-run"))


if __name__ == "__main__":
    unittest.main()
