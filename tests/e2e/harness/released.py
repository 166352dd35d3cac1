"""The programs of the latest release, to be upgraded from."""

import fcntl
import os
import pathlib
import shutil
import sys

from .process import ROOT, run

LATEST_RELEASE = "2a9a426e"
"""CI builds this release on every new machine, so it is compiled with the preset `quick`."""
PROGRAMS = ("scrimplb", "scrimplb-fetch", "scrimplb-activate")
BUILD_SECONDS = 3600


def released_program(commit, programs=PROGRAMS):
    """Returns SCRIMPLB_OLD, or else the path of the program that is built from the history. The
    builds are kept in the folder SCRIMP_RELEASES, by default build/."""
    if given := os.environ.get("SCRIMPLB_OLD"):
        return os.path.abspath(given)
    tree = pathlib.Path(os.environ.get("SCRIMP_RELEASES", f"{ROOT}/build"), f"released-{commit}")
    tree.parent.mkdir(parents=True, exist_ok=True)
    # Tests that run in parallel share the tree.
    with open(f"{tree}.lock", "w", encoding="utf-8") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        return str(build_once(commit, programs, tree) / "scrimplb")


def build_once(commit, programs, tree):
    """Returns the folder with the programs. A marker file records each program whose build has
    finished. A tree without any marker is left from an interrupted build, and is replaced."""
    folder = tree / "build" / "release"
    markers = [tree / f"{name}.built" for name in programs]
    if all(marker.exists() for marker in markers):
        return folder
    print(f"building the release {commit}", flush=True)
    if not any(tree.glob("*.built")):
        if tree.exists():
            shutil.rmtree(tree)
        tree.mkdir()
        run("sh", "-c", 'git archive "$0" | tar -x -C "$1"', commit, str(tree), cwd=ROOT)
        run("cmake", "--preset", "quick", "-B", folder, "-DSCRIMP_TESTS=OFF",
            "-DSCRIMP_BATCH_FACTOR=4", cwd=tree)
    run("cmake", "--build", str(folder), "--parallel", str(len(os.sched_getaffinity(0))),
        "--target", *programs, seconds=BUILD_SECONDS)
    for marker in markers:
        marker.touch()
    return folder


def build_released_packages(folder):
    """Builds the packages of the latest release into `folder`, with that release's own script."""
    programs = (*PROGRAMS, "scrimplb-containers", "scrimplb-tunnel")
    built = pathlib.Path(released_program(LATEST_RELEASE, programs)).parent
    # The script takes its version from git, and the release's tree may be outside the clone.
    git = {"GIT_DIR": f"{ROOT}/.git", "GIT_INDEX_FILE": f"{folder}.empty-index"}
    run(built.parents[1] / "packaging/build", built, folder, env={**os.environ, **git},
        seconds=BUILD_SECONDS)


def install(program, folder):
    """Puts the program and its helpers into `folder`, as a package manager does: what runs from
    there runs on, and starts the new helpers. Returns the installed program's path."""
    os.makedirs(folder, exist_ok=True)
    for name in PROGRAMS:
        place = os.path.join(folder, name)
        shutil.copy(os.path.join(os.path.dirname(program), name), place + ".new")
        os.replace(place + ".new", place)
    return os.path.join(folder, "scrimplb")


if __name__ == "__main__":
    for release in sys.argv[1:]:
        released_program(release)
