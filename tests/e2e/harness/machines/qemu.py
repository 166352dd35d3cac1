"""Machines with their own kernel and one CPU. qemu uses KVM if it can, and emulation otherwise."""

import base64
import lzma
import pathlib
import platform
import re
import shlex
import shutil
import socket
import subprocess
import tempfile

from ..process import ROOT, Process, run
from ..root import Root
from ..wait import wait_until
from . import PATH, Machine
from .network import SWITCH

KERNEL = pathlib.Path(ROOT, "build", "kernel")
"""`fetch_kernel` in scripts/setup.sh unpacks Debian's kernel here."""
SERVER_IMAGE = pathlib.Path(ROOT, "build", "server-image")
"""`fetch_server_image` in scripts/setup.sh downloads Debian with its cloud kernel to here."""

# Commands use a serial port, because they must work while the kernel drops new connections.
_AGENT = """
exec <>/dev/ttyS1 >&0
stty raw -echo
echo ready
while read -r script; do
    output=$(bash -ec "$(base64 -d <<<"$script")" </dev/null 2>&1)
    echo "$? $(base64 -w0 <<<"$output")"
done
"""
_AGENT_UNIT = "[Service]\nExecStart=/bin/bash /agent\n[Install]\nWantedBy=multi-user.target\n"

_MOUNT_OPTIONS = "ro,trans=virtio,version=9p2000.L,cache=loose,msize=512000"
_BOOT_MODULES = ("virtio_pci", "9pnet_virtio", "9p", "overlay")
"""The modules that mount the root. The kernel loads all others on demand, as on any server."""
# If a step fails, the kernel panics, which ends qemu.
_INIT = """\
#!/busybox sh
set -e
for module in /modules/*; do /busybox insmod "$module"; done
/busybox mkdir /host /memory /guest
/busybox mount -t 9p -o {options} host /host
/busybox mount -t tmpfs -o mode=755 tmpfs /memory
/busybox mkdir /memory/changes /memory/work
/busybox mount -t overlay -o lowerdir=/host,upperdir=/memory/changes,workdir=/memory/work \\
    overlay /guest
/busybox cp /main /agent /guest
exec /busybox switch_root /guest /bin/sh /main
"""
_MAIN = """\
set -e
export PATH={path} LC_ALL=C.UTF-8 PYTHONDONTWRITEBYTECODE=1
mount -t proc proc /proc
mount -t sysfs sysfs /sys
mount -t devtmpfs devtmpfs /dev
mkdir -p /dev/pts /lib/modules
mount -t devpts devpts /dev/pts
mount -t tmpfs tmpfs /run
mount --bind {modules} /lib/modules
mount -t 9p -o {options} layers {layers}
cd {tests}
bash /agent
"""


def _accelerators() -> list[str]:
    """qemu uses the first one that it can open. Some cloud machines have a /dev/kvm without
    hardware virtualization, on which an ordinary kernel hangs."""
    has_hardware = re.search(r"\b(vmx|svm)\b", pathlib.Path("/proc/cpuinfo").read_text())
    return ["-accel", "kvm", "-accel", "tcg"] if has_hardware else ["-accel", "tcg"]


class QemuMachine(Machine):
    """A subclass prepares a system that runs _AGENT, and then calls _boot(). The boot and each
    command fail with the console output if qemu exits, or if they take more than `seconds`."""

    def __init__(self, name: str, folder: pathlib.Path, address: str, seconds: float) -> None:
        super().__init__(name, folder, address)
        self._folder, self._seconds = folder, seconds

    def try_run(self, script: str) -> subprocess.CompletedProcess[str]:
        self._send(script)
        status, output = self._read_line().split()
        return subprocess.CompletedProcess(script, int(status), base64.b64decode(output).decode())

    def close(self) -> None:
        self._qemu.kill()
        self._lines.close()
        self._socket.close()

    def _boot(self, kernel_options: str, *options: str) -> None:
        agent = self._folder / "agent.sock"
        with socket.create_server(str(agent), family=socket.AF_UNIX) as listener:
            listener.setblocking(False)
            self._qemu = Process([
                "qemu-system-x86_64", *_accelerators(), "-smp", "1", "-nodefaults",
                "-display", "none", "-serial", "stdio", "-serial", f"unix:{agent}", *options,
                "-append", f"console=ttyS0 mitigations=off {kernel_options}"], self.log_path)
            self._socket = wait_until(listener.accept, 60, "qemu connects to the agent's socket")[0]
        self._socket.settimeout(self._seconds)
        self._lines = self._socket.makefile("rb")
        self._wait_ready()

    def _wait_ready(self) -> None:
        while not self._read_line().endswith(b"ready\n"):
            pass

    def _send(self, script: str) -> None:
        self._socket.sendall(base64.b64encode(script.encode()) + b"\n")

    def _read_line(self) -> bytes:
        try:
            if (line := self._lines.readline()).endswith(b"\n"):
                return line
            problem = f"qemu exited with status {self._qemu.wait(60)} before the guest reported"
        except TimeoutError:
            problem = f"the guest did not report within {self._seconds:g} s"
        self.close()
        raise AssertionError(f"{problem}. Console output:\n{self.log()}")


def find_kernel() -> pathlib.Path:
    """Returns the kernel image. Fails if it is missing, or cannot run this machine's programs."""
    if platform.machine() != "x86_64":
        raise AssertionError("this test needs an amd64 machine")
    images = list(KERNEL.glob("boot/vmlinuz-*"))
    if not images:
        raise AssertionError(f"no kernel in {KERNEL}; `./dev e2e tunnel_kernel` downloads it")
    return images[0]


class KernelGuest(QemuMachine):
    """Boots `kernel` without a network device. The guest mounts this machine's root read-only,
    keeps its changes in memory, and runs commands in tests/e2e. `folder` is mounted separately, so
    that the guest can use its contents as overlay layers above the root."""

    def __init__(self, kernel: pathlib.Path, folder: pathlib.Path, seconds: float) -> None:
        super().__init__("guest", folder, "", seconds)
        share = "security_model=none,readonly=on,multidevs=remap"
        initramfs = self._write_initramfs(kernel.name.removeprefix("vmlinuz-"))
        self._boot("loglevel=5 panic=-1", "-m", "1536", "-nic", "none", "-no-reboot",
                   "-virtfs", f"local,path=/,mount_tag=host,{share}",
                   "-virtfs", f"local,path={folder},mount_tag=layers,{share}",
                   "-kernel", str(kernel), "-initrd", str(initramfs))

    def _write_initramfs(self, version: str) -> pathlib.Path:
        tree = self._folder / "tree"
        (tree / "modules").mkdir(parents=True)
        listing = run("modprobe", "--dirname", KERNEL, "--set-version", version, "--show-depends",
                      "--all", *_BOOT_MODULES, env=PATH)
        # The numbers preserve the order in which the modules must be loaded.
        for number, path in enumerate(dict.fromkeys(re.findall(r"insmod (.*\.ko\S*)", listing))):
            module = pathlib.Path(path).read_bytes()
            (tree / f"modules/{number:02}.ko").write_bytes(
                lzma.decompress(module) if path.endswith(".xz") else module)
        shutil.copy("/bin/busybox", tree)
        (tree / "init").write_text(_INIT.format(options=_MOUNT_OPTIONS))
        (tree / "init").chmod(0o755)
        (tree / "agent").write_text(_AGENT)
        (tree / "main").write_text(_MAIN.format(
            path=PATH["PATH"], modules=shlex.quote(f"{KERNEL}/lib/modules"), options=_MOUNT_OPTIONS,
            layers=shlex.quote(str(self._folder)), tests=shlex.quote(f"{ROOT}/tests/e2e")))
        run("sh", "-ec", "find . | ./busybox cpio -o -H newc >../initramfs", cwd=tree)
        return self._folder / "initramfs"


class SmallServer(QemuMachine):
    """Boots systemd from a disk in `folder`, with 512 MB and no swap. Its network card is connected
    to `bridge` in the caller's network.

    The `packages` are installed, and are kept in /srv. `prepare` is a shell script that changes the
    disk before the first boot. `scratch` is a folder in a private mount namespace."""

    def __init__(self, folder: pathlib.Path, scratch: pathlib.Path, address: str,
                 packages: list[pathlib.Path], prepare: str = "",
                 image: pathlib.Path = SERVER_IMAGE, bridge: str = SWITCH,
                 route: str = "dev eth0") -> None:
        super().__init__("nano", folder, address, seconds=600)
        network = (f"ip address add {address}/24 dev eth0; ip link set eth0 up;"
                   f"ip route add default {route}")
        root = Root(tempfile.mkdtemp(dir=scratch), image)
        for path, text in {"/agent": network + _AGENT, "/etc/resolv.conf": "",
                           "/etc/hostname": "nano\n", "/etc/machine-id": "1" * 32 + "\n",
                           "/etc/hosts": "127.0.0.1 localhost nano\n",
                           "/etc/systemd/system/agent.service": _AGENT_UNIT}.items():
            root.file(path).write_text(text)
        for package in packages:
            shutil.copy(package, root.file("/srv"))
        install = "dpkg --install /srv/*.deb" if packages else ":"
        root.run("sh", "-ec", f"{install}; systemctl enable agent\n{prepare}")
        run("umount", *(root.file(each) for each in ("proc", "dev", "run", "tmp")))
        disk = folder / "disk"
        run("mkfs.ext4", "-q", "-d", root.path, disk, "2G" if image == SERVER_IMAGE else "8G")

        run("ip", "tuntap", "add", "guest", "mode", "tap")
        run("ip", "link", "set", "guest", "master", bridge, "up")
        self._boot("root=/dev/vda rw quiet net.ifnames=0 tsc=reliable", "-m", "512",
                   "-nic", "tap,ifname=guest,script=no,downscript=no,model=virtio-net-pci",
                   "-drive", f"file={disk},format=raw,if=virtio,cache=unsafe",
                   "-kernel", f"{image}/vmlinuz", "-initrd", f"{image}/initrd.img")

    def _wait_ready(self) -> None:
        super()._wait_ready()
        self.run("systemctl is-system-running --wait || { systemctl --failed; false; }")

    def reboot(self) -> None:
        self._send("systemctl reboot")
        self._wait_ready()

    def available_megabytes(self) -> float:
        return int(self.run("grep MemAvailable /proc/meminfo").split()[1]) / 1024
