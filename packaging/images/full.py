"""Assembles the file system of the full image.

    PYTHONPATH=packaging python3 -m images.full BUILD OUT

BUILD contains our programs. The others come from this machine, after `./dev setup image`.
"""

import glob
import pathlib
import platform
import shutil
import subprocess
import sys
import tempfile

from .files import AUTHORITIES, GROUP, PASSWD, libraries_of, licences_of

SOURCES = pathlib.Path(__file__).resolve().parents[1]
TOOLS = ("nginx", "curl", "ip", "nft", "wg", "wireguard-go", "xtables-nft-multi",
         "xtables-legacy-multi", "s6-svscan", "s6-svscanctl", "s6-supervise", "s6-svc", "s6-svok",
         "s6-svstat", "s6-applyuidgid", "s6-ipcserver-socketbinder")
LINKS = {
    "bin": "usr/bin", "sbin": "usr/bin", "usr/sbin": "bin", "lib": "usr/lib", "lib64": "usr/lib64",
    "var/run": "/run", "etc/scrimplb": "/data/config", "var/lib/scrimplb": "/data/state",
    "var/lib/scrimplb-nginx": "/data/nginx", "var/log/nginx": "/data/log",
    "usr/bin/systemctl": "../lib/scrimplb/container/systemctl",
    "usr/local/bin/scrimplb": "../../lib/scrimplb/container/scrimplb",
    "usr/bin/iptables": "../lib/scrimplb/container/iptables",
    **{f"usr/lib/scrimplb/scrimplb-{name}": "../../bin/scrimplb"
       for name in ("activate", "containers", "tunnel")},
}


def find_tool(name: str) -> str:
    return (shutil.which(name, path="/usr/sbin:/usr/bin:/sbin:/bin")
            or sys.exit(f"{name} is missing. Run: ./dev setup image"))


def copy(root: pathlib.Path, source: str | pathlib.Path, path: str) -> None:
    target = root / path.lstrip("/")
    target.parent.mkdir(parents=True, exist_ok=True)
    shutil.copy(source, target)


def add_layout(root: pathlib.Path) -> None:
    for folder in ("usr/bin", "usr/lib/scrimplb", "usr/lib64", "etc", "run/engine", "tmp",
                   "var/cache", "var/log", "var/lib/nginx", "usr/local/bin", "data"):
        (root / folder).mkdir(parents=True)
    for path, target in LINKS.items():
        (root / path).symlink_to(target)
    (root / "etc/passwd").write_text(f"{PASSWD}www-data:x:33:33::/nonexistent:/sbin/nologin\n")
    (root / "etc/group").write_text(f"{GROUP}www-data:x:33:\n")
    (root / "etc/nsswitch.conf").write_text("hosts: files dns\n")


def add_programs(root: pathlib.Path, build: str) -> None:
    own = {"usr/bin/scrimplb": f"{build}/scrimplb-combined",
           "usr/lib/scrimplb/scrimplb-fetch": f"{build}/scrimplb-fetch"}
    tools = {f"usr/bin/{name}": find_tool(name) for name in TOOLS}
    busybox = find_tool("busybox")
    for path, source in {**own, **tools, "usr/bin/busybox": busybox}.items():
        copy(root, source, path)
    for name in subprocess.check_output([busybox, "--list"], text=True).split():
        if not (root / "usr/bin" / name).exists():
            (root / "usr/bin" / name).symlink_to("busybox")
    files = [*libraries_of([*own.values(), *tools.values()]), *glob.glob("/usr/lib/*/xtables/*"),
             "/usr/lib/nginx/modules/ngx_stream_module.so", "/etc/nginx/mime.types", AUTHORITIES]
    for path in (*files, *licences_of([*files, *tools.values(), busybox])):
        copy(root, path, path)


def add_handover_module(root: pathlib.Path) -> None:
    """The image's nginx never changes, so it needs no loader."""
    release = platform.freedesktop_os_release()["VERSION_CODENAME"]
    provided = subprocess.check_output(["dpkg-query", "-Wf", "${Provides}", "nginx"], text=True)
    with tempfile.TemporaryDirectory() as out:
        subprocess.run([SOURCES / "../nginx-module/build", out, "", release], check=True)
        module, = pathlib.Path(out).glob("nginx-abi-*.so")
        if module.stem not in provided.split(", "):
            sys.exit(f"This machine's nginx does not provide {module.stem}. Upgrade nginx, and "
                     "remove build/nginx-headers.")
        copy(root, module, "usr/lib/nginx/modules/ngx_scrimplb_handover_module.so")


def add_hashed_authorities(root: pathlib.Path) -> None:
    """Lets nginx read single CA certificates instead of the whole bundle for `verify-backend`."""
    bundle = pathlib.Path(AUTHORITIES)
    bundled = bundle.read_bytes()
    for link in bundle.parent.glob("????????.[0-9]"):
        if link.exists() and link.read_bytes().strip() in bundled:
            copy(root, link, str(link))


def add_scripts(root: pathlib.Path) -> None:
    shutil.copytree(SOURCES / "container", root / "usr/lib/scrimplb/container",
                    ignore=shutil.ignore_patterns("README.md", "nginx.conf"))
    for source, path in {"scrimplb-boot": "usr/lib/scrimplb/scrimplb-boot",
                         "scrimplb-permissions": "usr/lib/scrimplb/scrimplb-permissions",
                         "container/nginx.conf": "etc/nginx/nginx.conf",
                         "../LICENSE": "usr/share/doc/scrimplb/copyright"}.items():
        copy(root, SOURCES / source, path)
    for page in (SOURCES / "../docs").glob("*.md"):  # Messages name these pages.
        copy(root, page, f"usr/share/doc/scrimplb/{page.name}")


def main(build: str, out: str) -> None:
    root = pathlib.Path(out)
    add_layout(root)
    add_programs(root, build)
    add_handover_module(root)
    add_hashed_authorities(root)
    add_scripts(root)
    # The modes must not depend on the umask with which the sources were checked out.
    subprocess.run(["chmod", "-R", "u=rwX,go=rX", root], check=True)
    (root / "tmp").chmod(0o1777)


if __name__ == "__main__":
    main(*sys.argv[1:])
