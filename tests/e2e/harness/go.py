"""Programs of the tests that are written in Go. Debian's packages carry the sources of what they use, so
nothing is fetched. What was compiled for one, memberlist above all, is kept in build/ for the others."""

import os
import shutil
import tempfile
import unittest

from .process import ROOT, run

CACHE = os.path.join(ROOT, "build", "go-cache")


def build(program, sources):
    """Makes `program` of a file, or of all in a folder."""
    folder, what = (sources, ".") if os.path.isdir(sources) else os.path.split(sources)
    environment = {"GOCACHE": CACHE, **os.environ, "GO111MODULE": "off",
                   "GOPATH": "/usr/share/gocode", "GOFLAGS": ""}
    run("go", "build", "-o", program, what, cwd=folder, env=environment, seconds=800)


def program_for_module(sources):
    """For setUpModule(): the program's path; it is gone with the module."""
    directory = tempfile.mkdtemp(prefix="scrimp-go-")
    unittest.addModuleCleanup(shutil.rmtree, directory, ignore_errors=True)
    program = os.path.join(directory, "program")
    build(program, sources)
    return program
