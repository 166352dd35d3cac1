"""A real container engine with all of its files in a folder, and the image `app`.
SCRIMP_CONTAINERS names it: podman, or docker, which ./dev unpacks into build/docker."""

import json
import os
import pathlib
import shutil
import signal
import subprocess
import tarfile
import unittest

from .process import ROOT, Process, run, try_run
from .wait import wait_until

KIND = os.environ.get("SCRIMP_CONTAINERS", "podman")
DOCKER = pathlib.Path(ROOT, "build", "docker", "usr")
NOBODY = 65534
PORTS = (80, 3000, 8000, 8080, 9000, 9091)
"""Where the image listens. It exposes none."""

PODMAN_SETTINGS = """\
[containers]
cgroups = "enabled"
default_ulimits = ["nofile=8192:8192", "nproc=1024:1024"]
[engine]
cgroup_manager = "cgroupfs"
runtime = "runc"
events_logger = "file"
lock_type = "file"
tmp_dir = "{folder}/tmp"
[network]
network_config_dir = "{folder}/networks"
"""
PODMAN_STORAGE = """\
[storage]
driver = "vfs"
graphroot = "{folder}/root"
runroot = "{folder}/run"
rootless_storage_path = "{folder}/root"
[storage.options.vfs]
ignore_chown_errors = "true"
"""


def pack_image(folder: pathlib.Path) -> pathlib.Path:
    source = pathlib.Path(__file__).with_name("container_app.c")
    run("gcc", "-static", "-O", "-s", "-o", folder / "app", source)
    with tarfile.open(folder / "image.tar", "w", dereference=True) as image:
        image.add(folder / "app", "app")
        image.add(shutil.which("busybox") or "busybox", "bin/sh")
        image.add(folder, "tmp", recursive=False)
    return folder / "image.tar"


class Engine:
    """`enter` leads into its machine's network. `is_rootless`: a Podman of the user nobody."""

    def __init__(self, folder: pathlib.Path, enter: list[str], is_rootless: bool = False,
                 socket: pathlib.Path | None = None) -> None:
        folder.mkdir()
        self.socket = socket or folder / "engine.sock"
        self.kind = "podman" if is_rootless else KIND
        self._folder = folder
        self._service: Process | None = None
        self._environment = {
            "PATH": f"{DOCKER}/bin:{DOCKER}/sbin:{os.environ['PATH']}", "HOME": str(folder),
            "XDG_RUNTIME_DIR": str(folder), "DOCKER_HOST": f"unix://{self.socket}",
            "CONTAINERS_CONF": f"{folder}/containers.conf",
            "CONTAINERS_STORAGE_CONF": f"{folder}/storage.conf"
        }
        (folder / "containers.conf").write_text(PODMAN_SETTINGS.format(folder=folder))
        (folder / "storage.conf").write_text(PODMAN_STORAGE.format(folder=folder))
        docker = {"data-root": f"{folder}/root", "exec-root": f"{folder}/run",
                  "pidfile": f"{folder}/pid", "hosts": [f"unix://{self.socket}"],
                  "storage-driver": "vfs", "live-restore": True}
        if any(DOCKER.parent.glob("docker.io_20.*")):  # It would write this file to /etc.
            docker["deprecated-key-path"] = f"{folder}/key.json"
        (folder / "daemon.json").write_text(json.dumps(docker))
        self._enter = enter
        if is_rootless:
            os.chown(folder, NOBODY, NOBODY)
            self._enter = [
                *enter, "setpriv", f"--reuid={NOBODY}", f"--regid={NOBODY}", "--clear-groups"
            ]
        self.start()
        self("import", "--change", f"ENTRYPOINT {json.dumps(['/app', *map(str, PORTS)])}",
             str(pack_image(folder)), "app")
        try:
            self("run", "--rm", "--network=none", "--entrypoint=/bin/sh", "app", "-c", "true")
        except AssertionError as error:
            self.close()
            raise unittest.SkipTest(f"{self.kind} runs no container here: {error}") from error

    def __call__(self, *words: str) -> str:
        """A command of its client."""
        return self.execute(self.kind, *words)

    def command(self, *words: str) -> list[str]:
        """Returns a command of its client, for another program to run."""
        variables = (f"{name}={value}" for name, value in self._environment.items())
        return ["env", "-i", f"--chdir={self._folder}", *variables, *self._enter, self.kind, *words]

    def try_execute(self, *command: str, **variables: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([*self._enter, *command], env=self._environment | variables,
                              text=True, capture_output=True, timeout=120, check=False,
                              cwd=self._folder, stdin=subprocess.DEVNULL)

    def execute(self, *command: str, **variables: str) -> str:
        done = self.try_execute(*command, **variables)
        assert done.returncode == 0, f"{command}: {done.stdout}{done.stderr}"
        return done.stdout.strip()

    def run(self, name: str, labels: dict[str, str], *flags: str) -> None:
        self("run", "--detach", f"--name={name}", f"--env=NAME={name}",
             *(f"--label={key}={value}" for key, value in labels.items()), *flags, "app")

    def start(self) -> None:
        command = {"docker": ["dockerd", f"--config-file={self._folder}/daemon.json"],
                   "podman": ["podman", "system", "service", "--time=0", f"unix://{self.socket}"]}
        self._service = Process([*self._enter, *command[self.kind]], f"{self._folder}.log",
                                self._environment, cwd=self._folder)
        ping = ["curl", "-sf", "--unix-socket", str(self.socket), "http://engine/_ping"]
        wait_until(lambda: try_run(*ping).returncode == 0,
                   60, "the engine answers")

    def signal(self, number: signal.Signals) -> None:
        assert self._service is not None
        self._service.signal(number)

    def stop(self) -> None:
        """Containers go on running."""
        assert self._service is not None
        if self.kind == "podman" and self._service.alive:
            # A rootless Podman runs its service in a child process, and forwards no signal to it.
            os.killpg(self._service.pid, signal.SIGTERM)
        self._service.stop(30)

    def remove_all(self) -> None:
        if containers := self("ps", "--all", "--quiet").split():
            self("rm", "--force", *(["--time=0"] if self.kind == "podman" else []), *containers)

    def close(self) -> None:
        self.remove_all()
        self.stop()
        for pause in self._folder.glob("**/pause.pid"):  # Holds the namespace of a rootless Podman.
            os.kill(int(pause.read_text()), signal.SIGKILL)
        mounts = pathlib.Path("/proc/mounts").read_text(encoding="utf-8").splitlines()
        for place in reversed([line.split()[1] for line in mounts]):
            if place.startswith(f"{self._folder}/"):
                try_run("umount", "--lazy", place)
