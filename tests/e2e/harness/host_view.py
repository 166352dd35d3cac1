"""This machine's root as if it had only some packages. It stands in for a minimal Debian, which
takes a minute and a network to make. Programs and the state of other packages are hidden;
libraries and settings stay."""

import os
import pathlib
import re
import shutil
import stat
from collections.abc import Iterator

from .process import run

PROGRAM_FOLDERS = ("/usr/bin", "/usr/sbin", "/usr/local/bin", "/usr/local/sbin")
_FIELDS = ("${db:Status-Status}\t${binary:Package}\t${Essential} ${Priority}\t"
           "${Package}, ${Provides}\t${Pre-Depends}, ${Depends}\n")


def _names(field: str) -> list[str]:
    """The packages in a field of dpkg, without versions and architectures."""
    return re.findall(r"(?:^|[,|]) *([a-z0-9][a-z0-9+.-]*)", field)


def _needed_packages(packages: tuple[str, ...]) -> set[str]:
    """The installed ones of these, of every Debian's own, and of their dependencies."""
    wanted = [*packages, "apt"]
    providers: dict[str, list[str]] = {}
    dependencies = {}
    for line in run("dpkg-query", "--show", f"--showformat={_FIELDS}").splitlines():
        status, package, rank, provided, depends = line.split("\t")
        if status in ("not-installed", "config-files"):
            continue
        dependencies[package] = _names(depends)
        for name in _names(provided):
            providers.setdefault(name, []).append(package)
        if {"yes", "required"} & set(rank.split()):
            wanted += _names(package)
    needed = set()
    while wanted:
        for package in providers.pop(wanted.pop(), []):
            needed.add(package)
            wanted += dependencies[package]
    return needed


def _foreign_paths(packages: tuple[str, ...]) -> Iterator[pathlib.Path]:
    listed = run("dpkg-query", "--listfiles", *_needed_packages(packages))
    # A line is a path, or ends with the path that it is diverted to.
    owned = {re.sub(r"^/(?=s?bin/|lib/)", "/usr/", path) for path in re.findall(r"/.*", listed)}
    for folder in PROGRAM_FOLDERS:
        for path in pathlib.Path(folder).glob("*"):
            # No package lists the link of an alternative, such as awk.
            if not {str(path), os.path.realpath(path)} & owned:
                yield path
    for path in pathlib.Path("/var/lib").iterdir():
        # A package's script makes the home of its user.
        if str(path) not in owned and path.name not in packages:
            yield path
    yield from pathlib.Path("/var/lib/apt/lists").glob("*_*")


def host_view(folder: pathlib.Path, packages: tuple[str, ...]) -> str:
    """The lower layers of an overlay. `folder` is made, on another file system than the root."""
    for path in _foreign_paths(packages):
        for parent in reversed(path.parents):
            if not (copy := folder / parent.relative_to("/")).exists():
                copy.mkdir()
                shutil.copymode(parent, copy)
        os.mknod(folder / path.relative_to("/"), stat.S_IFCHR, 0)  # An overlay's word for removed.
    return f"{folder}:/"
