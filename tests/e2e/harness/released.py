"""The programs of the release that people run, to be upgraded from."""

import os
import shutil
import subprocess

from .process import ROOT

RELEASED = "827065c"
PROGRAMS = ("scrimplb", "scrimplb-fetch", "scrimplb-activate")
_TREE = os.path.join(ROOT, "build", f"released-{RELEASED}")


def released_program():
    """Its path: what SCRIMPLB_OLD says, or else built from the history."""
    if given := os.environ.get("SCRIMPLB_OLD"):
        return os.path.abspath(given)
    folder = os.path.join(_TREE, "build", "release")
    if not all(os.path.exists(os.path.join(folder, name)) for name in PROGRAMS):
        os.makedirs(_TREE, exist_ok=True)
        sources = subprocess.check_output(["git", "archive", RELEASED], cwd=ROOT)
        subprocess.run(["tar", "-x"], cwd=_TREE, input=sources, check=True)
        subprocess.run(["cmake", "--preset", "release"], cwd=_TREE, check=True)
        subprocess.run(["cmake", "--build", folder, "--target", *PROGRAMS], check=True)
    return os.path.join(folder, "scrimplb")


def install(program, folder):
    """Puts the program and its helpers into `folder`, as a package manager does: what runs from
    there runs on, and starts the new helpers. Returns the installed program's path."""
    os.makedirs(folder, exist_ok=True)
    for name in PROGRAMS:
        place = os.path.join(folder, name)
        shutil.copy(os.path.join(os.path.dirname(program), name), place + ".new")
        os.replace(place + ".new", place)
    return os.path.join(folder, "scrimplb")
