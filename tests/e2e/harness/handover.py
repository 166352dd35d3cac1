"""Builds the nginx module of nginx-module/ for this machine's nginx."""

import functools
import os
import pathlib
import platform

from .process import ROOT, run


@functools.cache
def build_module():
    """Returns the path for load_module. SCRIMP_MODULE names another build."""
    if other := os.environ.get("SCRIMP_MODULE"):
        return other
    release = platform.freedesktop_os_release()["VERSION_CODENAME"]
    out = pathlib.Path(ROOT, "build/nginx-module")
    run(f"{ROOT}/nginx-module/build", out, "", release)
    abi = pathlib.Path(ROOT, "build/nginx-headers", release, "abi").read_text(encoding="utf-8")
    return str(out / f"{abi.strip()}.so")
