"""Machines with our packages and a network between them, on which documents are followed to the
letter. Each has a Debian of its own; what stands for ssh, scp and systemd there is here."""

import os
import re
import shlex
import subprocess
import tempfile

from .application import Application
from .machines import PATH
from .machines.namespace import NamespaceMachine
from .machines.network import Network, make_switch, new_network
from .packages import PackageCase
from .process import Process
from .root import CommandFailed, Root
from .systemd import STOP_SECONDS, SUCCESS, SYSTEMCTL, Service, Unit, listen, serve_systemctl
from .wait import wait_until

OURS = "254"
"""The last number of our own address in each network of the machines."""
_VERBS = ("daemon-reload", "enable", "kill", "reload", "restart", "start", "stop")
_OPTIONS = ("--now", "-s", "KILL")


class InstalledMachine(NamespaceMachine):
    """A machine whose file system, `root`, is a Debian with our `packages` installed. `addresses`
    are IPv4 addresses in the case's networks. `environment` is passed to its services."""

    def __init__(self, case, addresses, packages):
        name = f"scrimp-{os.getpid()}-{addresses[0].rpartition('.')[2]}"
        super().__init__(name, case.folder, *addresses, switch=case.switch)
        case.addCleanup(self.close)
        self.environment = {}
        self._case = case
        self._applications = {}
        self._running = {}
        self.root = case.installed_root(self, packages)
        self.file("/usr/bin/systemctl").unlink(missing_ok=True)
        self.file("/usr/bin/systemctl").write_text(SYSTEMCTL)
        self.file("/usr/bin/systemctl").chmod(0o755)
        serve_systemctl(self)

    def command(self, *words):
        return self.root.command(*words)

    def file(self, path):
        return self.root.file(path)

    def try_run(self, script):
        """Uses sh, because the manual's commands must not need Bash."""
        return self.root.try_run("sh", "-ec", script)

    def start(self, *words, **environment):
        process = Process(self.command(*words), self.log_path,
                          env={**PATH, **environment, **self.environment})
        self._case.addCleanup(process.stop)
        return process

    def start_nginx(self):
        """With the certificate that ssl-cert makes."""
        if not self.file("/etc/ssl/certs/ssl-cert-snakeoil.pem").exists():
            self.root.run("make-ssl-cert", "generate-default-snakeoil")
        self._running["nginx"] = self.start("nginx", "-g", "daemon off;")
        wait_until(lambda: self.file("/run/nginx.pid").read_text(), 60, "nginx runs")

    def is_running(self, name):
        return name in self._running

    def install(self, name, answer, address="0.0.0.0", port=8080):
        """An application, by the name of its unit: from its next start on it gives this answer."""
        self._applications[name] = answer, address, port

    def systemctl(self, verb, *names):
        """What systemd would do, if pages ask for it."""
        self._case.assertIn(verb, _VERBS)
        for name in (name.removesuffix(".service") for name in names if name not in _OPTIONS):
            if name == "nginx" and verb == "start":
                self.start_nginx()
            elif name == "nginx":
                self._case.assertEqual(verb, "reload")
                self.root.run("nginx", "-s", "reload")
            elif name.endswith(".socket"):
                listen(self, name.removesuffix(".socket"))
                self._running[name] = None
            elif verb == "kill":
                self._running.pop(name).kill()
            elif verb == "reload":
                self._running[name].reload()
            else:
                self._stop(name)
                if verb != "stop":
                    self._running[name] = self._begin(name)
        return ""

    def _stop(self, name):
        if name in self._running:
            for command in Unit(self.root, f"{name}.service").all("ExecStop"):
                self.run(command)
            self._case.assertIn(self._running.pop(name).stop(STOP_SECONDS), SUCCESS, name)

    def _begin(self, name):
        if name not in self._applications:
            service = Service(self, name)
            self._case.addCleanup(service.kill)
            return service
        answer, address, port = self._applications[name]
        with self.network.enter():
            application = Application(answer, address, self._case.folder, port)
        self._case.addCleanup(application.stop)
        for command in Unit(self.root, f"{name}.service").all("ExecStartPost"):
            self.run(command.lstrip("-"))
        return application


class InstalledCase(PackageCase):
    """A switch that machines are plugged into. So is the test: it is a client there."""

    networks = ("10.0.0",)
    _installed = {}

    def setUp(self):
        self.machines = {}
        self.enterContext(new_network())
        make_switch(*(f"{network}.{OURS}" for network in self.networks))
        self.switch = Network()
        self.addCleanup(self.switch.close)

    def add_machine(self, *addresses, with_nginx=False):
        """With our packages; as after their installation, its node runs alone."""
        packages = ("scrimplb", "scrimplb-nginx") if with_nginx else ("scrimplb",)
        machine = self.add_bare_machine(*addresses, packages=packages)
        machine.systemctl("start", "scrimplb")
        if with_nginx:
            machine.start_nginx()
            machine.systemctl("start", "scrimplb-activate.socket")
        return machine

    def add_bare_machine(self, *addresses, packages=()):
        """Nothing of ours runs there."""
        machine = InstalledMachine(self, addresses, packages)
        self.machines.update(dict.fromkeys(addresses, machine))
        return machine

    @classmethod
    def installed_root(cls, machine, packages):
        """The packages are installed once, and each machine begins as that has ended."""
        if packages not in cls._installed:
            first = cls.new_root()
            if packages:
                cls.install(first, *(next(cls.built.glob(f"{name}_*.deb")) for name in packages))
            cls._installed[packages] = first.freeze()
        return Root(tempfile.mkdtemp(dir=cls.folder), cls._installed[packages], machine)

    def carry_out(self, command, machine):
        """A command of a page, as root types it on this machine; what it printed."""
        words = command.split()
        here, pipe, there = command.partition(" | ssh ")
        if pipe:
            address, _, there = there.partition(" ")
            printed = machine.root.run("sh", "-ec", f"{here} 2>/dev/null")
            return self.carry_out(f"echo {shlex.quote(printed)} | {there}", self.machines[address])
        if words[0] == "ssh":
            return self.carry_out(" ".join(words[2:]), self.machines[words[1]])
        if words[0] == "scp":
            address, _, target = words[2].partition(":")
            # Into the file that is there, as sftp does: its owner and mode stay.
            content = machine.file(words[1]).read_bytes()
            return self.machines[address].file(target).write_bytes(content)
        if words[0] == "systemctl":
            return "".join(machine.systemctl(*each.split()[1:]) for each in command.split(";"))
        if words[0] in ("curl", "jq"):
            return self.print_of(command, machine)
        return machine.root.run("sh", "-ec", command)

    @staticmethod
    def print_of(command, machine):
        """On this machine, but by the test's programs: a small Debian has neither curl nor jq."""
        mapped = re.sub(r"(?<![\w/.])/(?=(run|etc|var)/)", f"{machine.root.path}/", command)
        with machine.network.enter():
            return InstalledCase.curl(mapped)

    @staticmethod
    def curl(command):
        """What this command, typed by a client, prints."""
        return subprocess.run(["sh", "-ec", command], env=PATH, text=True, check=False, timeout=60,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT).stdout

    def wait_for(self, words, look, seconds=120):
        """Until look() prints these words, in whatever its command ends; else the machines' logs
        are told. It must print them twice in a row: for a tenth of a second after a reload, nginx's
        old workers take requests beside the new ones."""
        def seen():
            try:
                return look()
            except CommandFailed as failure:
                return str(failure)

        found = []

        def is_lasting():
            found.append(words in seen())
            return found[-2:] == [True, True]

        try:
            return wait_until(is_lasting, seconds, f"'{words}'", every=0.3)
        except AssertionError as error:
            logs = [machine.log() for machine in set(self.machines.values())]
            raise AssertionError("\n".join([str(error), seen(), *logs])) from error
