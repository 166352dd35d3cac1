"""The programs of the releases that people run, to be upgraded from."""

import fcntl
import os
import pathlib
import shutil

from .process import ROOT, run

RELEASES = ("827065c", "7621034", "e4facd10")
"""These are version 0.1.0, and stand for old nodes in many tests."""
RELEASE_0_2 = "7391f01e"
RELEASE_0_3 = "e421096a"
PROGRAMS = ("scrimplb", "scrimplb-fetch", "scrimplb-activate")
BUILD_SECONDS = 3600


def released_program(commit, programs=PROGRAMS):
    """Its path: what SCRIMPLB_OLD says, or else built from the history."""
    if given := os.environ.get("SCRIMPLB_OLD"):
        return os.path.abspath(given)
    tree = pathlib.Path(ROOT, "build", f"released-{commit}")
    tree.parent.mkdir(exist_ok=True)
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
        run("cmake", "--preset", "release", cwd=tree)
    run("cmake", "--build", str(folder), "--target", *programs, seconds=BUILD_SECONDS)
    for marker in markers:
        marker.touch()
    return folder


def build_releases():
    for commit in (*RELEASES, RELEASE_0_2, RELEASE_0_3):
        released_program(commit)


def install(program, folder):
    """Puts the program and its helpers into `folder`, as a package manager does: what runs from
    there runs on, and starts the new helpers. Returns the installed program's path."""
    os.makedirs(folder, exist_ok=True)
    for name in PROGRAMS:
        place = os.path.join(folder, name)
        shutil.copy(os.path.join(os.path.dirname(program), name), place + ".new")
        os.replace(place + ".new", place)
    return os.path.join(folder, "scrimplb")
