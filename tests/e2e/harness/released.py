"""The programs of the releases that people run, to be upgraded from."""

import os
import shutil

from .process import ROOT, run

RELEASES = ("827065c", "7621034", "e4facd10")
PROGRAMS = ("scrimplb", "scrimplb-fetch", "scrimplb-activate")
BUILD_SECONDS = 3600


def released_program(commit, programs=PROGRAMS):
    """Its path: what SCRIMPLB_OLD says, or else built from the history."""
    if given := os.environ.get("SCRIMPLB_OLD"):
        return os.path.abspath(given)
    tree = os.path.join(ROOT, "build", f"released-{commit}")
    folder = os.path.join(tree, "build", "release")
    if not all(os.path.exists(os.path.join(folder, name)) for name in programs):
        os.makedirs(tree, exist_ok=True)
        run("sh", "-c", 'git archive "$0" | tar -x -C "$1"', commit, tree, cwd=ROOT)
        print(f"building the release {commit}", flush=True)
        run("cmake", "--preset", "release", cwd=tree)
        run("cmake", "--build", folder, "--target", *programs, seconds=BUILD_SECONDS)
    return os.path.join(folder, "scrimplb")


def build_releases():
    for commit in RELEASES:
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
