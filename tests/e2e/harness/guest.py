"""Runs a command on Debian's own kernel, in a qemu guest with one CPU and no network device.

The guest mounts this machine's root read-only, and keeps its changes in memory. `fetch_kernel` in
scripts/setup.sh unpacks the kernel. qemu uses KVM if that is available, and emulation otherwise.
"""

import lzma
import pathlib
import platform
import re
import shlex
import shutil
import subprocess
import tempfile

from .process import ROOT, Process, run
from .systemd import PATH

KERNEL = pathlib.Path(ROOT, "build", "kernel")
_STATUS = "The command in the guest exited with status"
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
/busybox cp /busybox /main /guest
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
cd {folder}
status=0
/usr/bin/env {command} </dev/null || status=$?
echo "{status} $status"
stty onlcr  # Changing the terminal's settings waits until its output has been sent.
/busybox poweroff -f
"""


def find_kernel() -> pathlib.Path:
    """Returns the kernel image. Fails if it is missing, or cannot run this machine's programs."""
    if platform.machine() != "x86_64":
        raise AssertionError("this test needs an amd64 machine")
    images = list(KERNEL.glob("boot/vmlinuz-*"))
    if not images:
        raise AssertionError(f"no kernel in {KERNEL}; `./dev e2e tunnel_kernel` downloads it")
    return images[0]


def accelerators() -> list[str]:
    """qemu uses the first one that it can open. Some cloud machines have a /dev/kvm without
    hardware virtualization, on which an ordinary kernel hangs."""
    has_hardware = re.search(r"\b(vmx|svm)\b", pathlib.Path("/proc/cpuinfo").read_text())
    return ["-accel", "kvm", "-accel", "tcg"] if has_hardware else ["-accel", "tcg"]


def _write_initramfs(folder: pathlib.Path, version: str, command: list[str],
                     layers: pathlib.Path) -> pathlib.Path:
    tree = folder / "tree"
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
    (tree / "main").write_text(_MAIN.format(
        path=PATH["PATH"], modules=shlex.quote(f"{KERNEL}/lib/modules"),
        options=_MOUNT_OPTIONS, layers=shlex.quote(str(layers)),
        folder=shlex.quote(f"{ROOT}/tests/e2e"), command=shlex.join(command), status=_STATUS))
    run("sh", "-ec", "find . | ./busybox cpio -o -H newc >../initramfs", cwd=tree)
    return folder / "initramfs"


def run_in_guest(kernel: pathlib.Path, command: list[str], layers: pathlib.Path,
                 seconds: float) -> str:
    """Boots `kernel`, runs `command` as root in tests/e2e, and returns the console output.

    The folder `layers` is mounted separately, so that the guest can use its contents as overlay
    layers above the root.
    Fails with the console output unless the guest reports exit status 0 within `seconds`.
    """
    with tempfile.TemporaryDirectory(prefix="scrimp-guest-") as name:
        folder = pathlib.Path(name)
        initramfs = _write_initramfs(folder, kernel.name.removeprefix("vmlinuz-"), command, layers)
        share = "security_model=none,readonly=on,multidevs=remap"
        qemu = Process([
            "qemu-system-x86_64", *accelerators(), "-smp", "1", "-m", "1536",
            "-nodefaults", "-nic", "none", "-display", "none", "-serial", "stdio", "-no-reboot",
            "-virtfs", f"local,path=/,mount_tag=host,{share}",
            "-virtfs", f"local,path={layers},mount_tag=layers,{share}",
            "-kernel", str(kernel), "-initrd", str(initramfs),
            "-append", "console=ttyS0 loglevel=5 panic=-1 mitigations=off"], folder / "console")
        try:
            problem = f"qemu exited with status {qemu.wait(seconds)} before the guest reported"
        except subprocess.TimeoutExpired:
            problem = f"the guest did not report within {seconds:g} s"
        finally:
            qemu.stop()
        console = (folder / "console").read_text(errors="replace")
    if report := re.search(rf"{_STATUS} (\d+)\n", console):
        if report[1] == "0":
            return console
        problem = f"the command in the guest failed with status {report[1]}"
    raise AssertionError(f"{problem}. Console output:\n{console}")
