"""Our Debian packages, and systems to install them on."""

import os
import pathlib
import shutil
import tempfile
import unittest

from .node import SCRIMPLB
from .process import ROOT
from .root import Root, base, enter_namespace, run


def build_packages(programs, folder):
    """This tree's packages are copied from SCRIMP_PACKAGES, where ./dev has built them once."""
    if built := os.environ.get("SCRIMP_PACKAGES"):
        shutil.copytree(built, folder, ignore=shutil.ignore_patterns("tree"), dirs_exist_ok=True)
        return
    run(f"{ROOT}/packaging/build", programs, folder)


class PackageCase(unittest.TestCase):
    """Packages that are built once for all suites of a process, and roots to install them in."""

    @classmethod
    def setUpClass(cls):
        if os.geteuid() != 0:
            raise unittest.SkipTest("packages are installed by root, here in a root of its own")
        if hasattr(PackageCase, "debs"):
            return
        PackageCase.folder = pathlib.Path(tempfile.mkdtemp(prefix="scrimp-package-"))
        enter_namespace(cls.folder)
        PackageCase.built = cls.folder / "built"
        build_packages(os.path.dirname(SCRIMPLB), cls.built)
        PackageCase.debs = cls.debs_for("nginx")
        PackageCase.lower = base(cls.folder)

    @classmethod
    def debs_for(cls, proxy):
        """Those of a balancer with this proxy."""
        return sorted([*cls.built.glob(f"scrimplb-{proxy}_*.deb"),
                       *cls.built.glob("scrimplb_*.deb")])

    @classmethod
    def new_root(cls):
        root = Root(tempfile.mkdtemp(dir=cls.folder), cls.lower)
        for setting in root.file("/etc/dpkg/dpkg.cfg.d").glob("*"):
            setting.unlink()  # Images for containers leave documents out that way.
        site = root.file("/etc/nginx/sites-enabled/default")
        if not site.is_symlink():  # As a fresh installation of nginx has it.
            site.symlink_to("/etc/nginx/sites-available/default")
        root.run("nginx", "-t")  # Which makes the folders of its own that it lacks.
        return root

    @staticmethod
    def install(root, *debs):
        for deb in debs:
            shutil.copy(deb, root.file("/tmp"))
        # Triggers are other packages' work, and take longer than all of ours.
        return root.run("dpkg", "--force-confdef", "--force-confold", "--no-triggers", "--install",
                        *(f"/tmp/{deb.name}" for deb in debs))
