"""Machines that are set up by `scrimplb setup`, and what their commands print."""

import contextlib
import os
import pty
import re
import shutil
import signal
import subprocess
import time
from select import select

from .installed import InstalledMachine
from .machines import PATH
from .site_case import BACKEND, BALANCER, DOMAIN, KEYRING, SiteCase
from .wait import NotInTime


def at_terminal(machine: InstalledMachine, command: str, typed: str = "",
                seconds: float = 120) -> str:
    """What a command shows to a person, who types `typed` at its first prompt. It must succeed."""
    ours, theirs = pty.openpty()
    words = ["setsid", "--ctty", "--wait", *machine.command("sh", "-ec", command)]
    deadline = time.monotonic() + seconds
    with subprocess.Popen(words, env=PATH, stdin=theirs, stdout=theirs, stderr=theirs) as process:
        os.close(theirs)
        shown = b""
        with contextlib.suppress(OSError):  # The last process has closed the terminal.
            while (left := deadline - time.monotonic()) > 0 and select([ours], [], [], left)[0]:
                shown += os.read(ours, 4096)
                if typed and re.search(rb"[:?\]] +\Z", shown):
                    os.write(ours, f"{typed}\n".encode())
                    typed = ""
        text = shown.decode().replace("\r", "")
        try:
            status = process.wait(max(0, deadline - time.monotonic()))
        except subprocess.TimeoutExpired:
            os.killpg(process.pid, signal.SIGKILL)
            raise NotInTime(f"{command}: no end within {seconds:g} s\n{text}") from None
        finally:
            os.close(ours)
    if status != 0:
        raise AssertionError(f"{command}: {status}\n{text}")
    return text


class SetupCase(SiteCase):
    def add_bare_machine(self, *addresses: str, packages: tuple[str, ...] = ()) -> InstalledMachine:
        """With a key of its own, although the packages are installed once for all."""
        machine: InstalledMachine = super().add_bare_machine(*addresses, packages=packages)
        if packages:
            machine.file(KEYRING).write_text(machine.root.run("scrimplb", "keygen"))
        return machine

    def type(self, machine: InstalledMachine, command: str, status: int = 0) -> str:
        """What it prints without a terminal."""
        done = machine.try_run(command)
        self.assertEqual(done.returncode, status, f"{command}\n{done.stdout}\n{machine.log()}")
        return str(done.stdout)

    def is_refused(self, machine: InstalledMachine, command: str, *words: str,
                   status: int = 1) -> None:
        """Its last line, apart from a suggested command, has the reason, with these words."""
        output = self.type(machine, command, status)
        reason = output.partition("\nUse this command:\n")[0].splitlines()[-1]
        self.assertTrue(reason.startswith("scrimplb: "), reason)
        for each in words:
            self.assertIn(each, reason)

    def invite(self, balancer: InstalledMachine, flags: str = "") -> str:
        return self.type(balancer, f"scrimplb invite --print {flags}").strip()

    def apt_install(self, machine: InstalledMachine, command: str) -> str:
        """`command` names files of our packages."""
        for deb in self.built.glob("*.deb"):
            shutil.copy(deb, machine.file("/srv"))
        machine.file("/etc/apt/apt.conf.d/yes").write_text('APT::Get::Assume-Yes "true";\n')
        return str(self.carry_out(f"cd /srv && {command}", machine))

    def set_up_balancer(self, *addresses: str, flags: str = "") -> InstalledMachine:
        balancer: InstalledMachine = self.add_machine(*addresses or [BALANCER], with_nginx=True)
        self.type(balancer, f"scrimplb setup balancer {flags}")
        return balancer

    def set_up_backend(self, balancer: InstalledMachine,
                       address: str = BACKEND) -> InstalledMachine:
        """With an application on port 8080, which is not served yet."""
        backend: InstalledMachine = self.add_machine(address)
        self.type(backend, f"echo {self.invite(balancer)} | scrimplb setup backend")
        self.run_application(backend)
        return backend

    @staticmethod
    def run_application(machine: InstalledMachine, answer: str = "the shop",
                        address: str = "0.0.0.0", port: int = 8080, name: str = "shop") -> None:
        machine.install(name, answer, address, port)
        machine.systemctl("restart", name)

    def visit(self, balancer: str = BALANCER, site: str = DOMAIN) -> str:
        return str(self.curl(f"curl --silent --insecure --connect-to ::{balancer} https://{site}"))
