"""A Debian system of one's own to install packages in: a view of a folder, or of this machine's own
root, whose changes lie in memory and are gone with this process."""

import atexit
import ctypes
import hashlib
import os
import pathlib
import platform
import stat
import subprocess
import zlib

from .host_view import host_view
from .process import ROOT, run, try_run
from .size import WHOLE

_CLONE_NEWNS = 0x00020000

# What every installation changes, whatever is installed.
NOISE = ("dev", "proc", "run", "tmp", "var/cache", "var/log", "var/lib/apt", "var/lib/dpkg",
         "etc/ld.so.cache", "etc/.pwd.lock", "root")
DEVICES = {"null": 3, "zero": 5, "full": 7, "random": 8, "urandom": 9}
# And of no use without: the certificate that examples/two-machines names.
DEPENDENCIES = ("systemd", "nginx", "libcurl4", "libexpat1", "ssl-cert")
# What other pages have people install or use.
NAMED = ("adduser", "caddy", "certbot", "haproxy", "iproute2", "libnginx-mod-stream", "nftables",
         "procps", "rpm", "wireguard-go", "wireguard-tools")


class CommandFailed(AssertionError):
    """With the command, its exit status and what it printed."""


def enter_namespace(folder):
    """Mounts of our own from here on, and a file system in memory at `folder`."""
    if ctypes.CDLL(None, use_errno=True).unshare(_CLONE_NEWNS) != 0:
        raise OSError(ctypes.get_errno(), "unshare")
    run("mount", "--make-rprivate", "/")
    run("mount", "-t", "tmpfs", "tmpfs", folder)
    # Let go of as a whole: nothing below is removed one by one, through mounts that lead elsewhere.
    atexit.register(try_run, "sh", "-c", f"umount --recursive --lazy {folder} && rmdir {folder}")


def base(scratch):
    """What a root begins as: at full size a minimal Debian with what our packages depend on, which
    dpkg holds us to; else this machine's with no other programs. `scratch` is a folder in memory."""
    if not WHOLE:
        return host_view(pathlib.Path(scratch, "hidden"), DEPENDENCIES + NAMED)
    release = platform.freedesktop_os_release()["VERSION_CODENAME"]
    packages = ",".join(DEPENDENCIES + NAMED)
    folder = pathlib.Path(ROOT, "build", "package-roots",
                          f"{release}-{zlib.crc32(packages.encode()):x}")
    if not folder.exists():
        folder.parent.mkdir(parents=True, exist_ok=True)
        beside = folder.with_suffix(".new")
        run("rm", "-rf", beside)
        run("mmdebstrap", "--variant=minbase", f"--include={packages}", release, beside, seconds=1800)
        beside.rename(folder)
    return folder


class Root:
    """`folder` is on a file system in memory. Commands use the network and host name of `machine`.
    Without a machine, they have only a loopback interface."""

    def __init__(self, folder, lower, machine=None):
        self.path = pathlib.Path(folder, "root")
        self._lower = str(lower)
        self._upper = pathlib.Path(folder, "changes")
        self._machine = machine
        for part in (self.path, self._upper, pathlib.Path(folder, "work")):
            part.mkdir(parents=True)
        run("mount", "-t", "overlay", "overlay", "-o",
            f"lowerdir={lower},upperdir={self._upper},workdir={folder}/work", self.path)
        run("mount", "-t", "proc", "proc", self.path / "proc")
        for part in ("dev", "run", "tmp"):
            run("mount", "-t", "tmpfs", "tmpfs", self.path / part)
        for name, minor in DEVICES.items():  # Never this machine's: what is removed here is its own.
            device = self.path / "dev" / name
            os.mknod(device, 0o666 | stat.S_IFCHR, os.makedev(1, minor))
            device.chmod(0o666)
        (self.path / "dev/net").mkdir()
        os.mknod(self.path / "dev/net/tun", 0o600 | stat.S_IFCHR, os.makedev(10, 200))
        for name, target in {"fd": "", "stdin": "/0", "stdout": "/1", "stderr": "/2"}.items():
            (self.path / "dev" / name).symlink_to(f"/proc/self/fd{target}")

    def freeze(self):
        """Ends it; what others can begin as: `lower` of theirs."""
        run("umount", "--recursive", self.path)
        return f"{self._upper}:{self._lower}"

    def command(self, *words, user=None):
        """argv of what shall run inside."""
        network = ["unshare", "--net", "sh", "-c", 'ip link set lo up; exec "$@"', "sh"]
        if self._machine:
            network = self._machine.enter_namespaces()
        as_user = ["setpriv", f"--reuid={user}", f"--regid={user}", "--init-groups"] if user else []
        return [*network, "chroot", str(self.path), *as_user, *map(str, words)]

    def try_run(self, *words, user=None):
        environment = {"PATH": "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL": "C.UTF-8",
                       "DEBIAN_FRONTEND": "noninteractive", "HOME": "/root"}
        return try_run(*self.command(*words, user=user), env=environment, stderr=subprocess.STDOUT)

    def run(self, *words, user=None):
        """What it printed; it must succeed."""
        done = self.try_run(*words, user=user)
        if done.returncode != 0:
            raise CommandFailed(f"{' '.join(map(str, words))}: {done.returncode}\n{done.stdout}")
        return done.stdout

    def file(self, path):
        return pathlib.Path(self.path, path.lstrip("/"))

    def _began_with_folder(self, path):
        return any(pathlib.Path(layer, path).is_dir() for layer in self._lower.split(":"))

    def changes(self):
        """What differs from the beginning: of each path its kind, rights and content; of folders only
        those that are empty."""
        found = {}
        for folder, folders, files in os.walk(self._upper):
            for name in folders + files:
                path = pathlib.Path(folder, name)
                inside = path.relative_to(self._upper)
                if str(inside).startswith(NOISE) or look(path)[0] == "folder" and (
                        os.listdir(path) or self._began_with_folder(inside)):
                    continue
                found[f"/{inside}"] = look(path)
        return found


def look(path):
    status = os.lstat(path)
    rights = f"{status.st_uid}:{status.st_gid} {stat.S_IMODE(status.st_mode):o}"
    if stat.S_ISDIR(status.st_mode):
        return ("folder", rights, "")
    if stat.S_ISLNK(status.st_mode):
        return ("link", "", os.readlink(path))
    if stat.S_ISCHR(status.st_mode):  # An overlay's word for removed.
        return ("removed", "", "")
    return ("file", rights, hashlib.sha256(path.read_bytes()).hexdigest())
