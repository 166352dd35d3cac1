"""scrimplb::cluster as other projects take it: from an installed tree, and from a git URL by a
project with a standard, warnings and folders of its own. Both times the example programs meet each
other and a member on Go's memberlist."""

import os
import shutil
import subprocess
import tempfile
import unittest

from harness.mixed import GoPeer, peer_for_module
from harness.network import Addresses
from harness.node import SCRIMPLB
from harness.process import ROOT, Process
from harness.wait import wait_until

EXAMPLES = os.path.join(ROOT, "examples", "cluster")
PEER = None


def setUpModule():
    global PEER  # pylint: disable=global-statement
    PEER = peer_for_module()


def run(*command, **more):
    done = subprocess.run(command, capture_output=True, text=True, check=False, **more)
    if done.returncode != 0:
        raise AssertionError(f"{' '.join(command)}\n{done.stdout}{done.stderr}")
    return done.stdout


def read(path):
    with open(path, encoding="utf-8") as file:
        return file.read()


class Members:
    """What the programs do, wherever their library comes from."""

    @classmethod
    def setUpClass(cls):
        cls.directory = tempfile.mkdtemp(prefix="scrimp-cluster-")
        cls.addClassCleanup(shutil.rmtree, cls.directory)
        cls.build = os.path.join(cls.directory, "build")
        cls.build_examples()

    def start(self, program, name, address, *seeds):
        log = os.path.join(self.directory, f"{name}.log")
        process = Process([os.path.join(self.build, program), name, address, *seeds], log)
        self.addCleanup(lambda: process.alive and process.kill())
        return process, log

    def hear(self, log, text):
        wait_until(lambda: text in read(log), 30, f"'{text}' in {os.path.basename(log)}")

    def test_members_find_each_other_and_talk(self):
        addresses = Addresses()
        _, ann = self.start("greeter", "ann", addresses.take())
        self.hear(ann, "listening on ")
        seed = read(ann).splitlines()[0].removeprefix("listening on ")
        bob, bobs = self.start("greeter", "bob", addresses.take(), seed)
        self.hear(ann, "joined bob ")
        self.hear(ann, ", a greeter")
        self.hear(bobs, "hello from ann")

        gopher = GoPeer(PEER, "gopher", addresses.take(), os.path.join(self.directory, "go.log"),
                        meta=b"a gopher")
        self.addCleanup(gopher.kill)
        gopher.ask("join", addresses=[seed])
        self.hear(bobs, f"joined gopher {gopher.address}:{gopher.port}, a gopher")
        wait_until(lambda: {b"hello from ann", b"hello from bob"} <= set(gopher.messages()), 30,
                   "Go hears both")
        gopher.ask("send", to="bob", message=b"hello from Go".hex(), reliable=True)
        self.hear(bobs, "hello from Go")

        watch, loads = self.start("load_watch", "watch", addresses.take(), seed)
        self.hear(ann, "updated watch ")
        self.hear(loads, "joined gopher ")
        for process, name in ((watch, "watch"), (bob, "bob")):
            self.assertEqual(process.stop(), 0)
            self.hear(ann, f"left {name} ")


class FromAnInstalledTree(Members, unittest.TestCase):
    @classmethod
    def build_examples(cls):
        prefix = os.path.join(cls.directory, "prefix")
        run("cmake", "--install", os.path.dirname(SCRIMPLB), "--prefix", prefix)
        run("cmake", "-S", EXAMPLES, "-B", cls.build, "-G", "Ninja",
            f"-DCMAKE_PREFIX_PATH={prefix}")
        run("cmake", "--build", cls.build)


class FromAGitURL(Members, unittest.TestCase):
    @classmethod
    def build_examples(cls):
        url = cls.publish()
        # A header of the other project that has the name of one of ours.
        own = os.path.join(cls.directory, "own", "base")
        os.makedirs(own)
        with open(os.path.join(own, "result.h"), "w", encoding="ascii") as header:
            header.write("#error this is the other project's\n")
        run("cmake", "-S", EXAMPLES, "-B", cls.build, "-G", "Ninja", f"-DSCRIMPLB_URL={url}",
            "-DFETCHCONTENT_TRY_FIND_PACKAGE_MODE=NEVER", "-DCMAKE_CXX_STANDARD=23",
            f"-DCMAKE_CXX_FLAGS=-Wall -Wextra -Wconversion -Werror -I{os.path.dirname(own)}")
        run("cmake", "--build", cls.build)

    @classmethod
    def publish(cls):
        """The tree as it stands, committed or not, as a repository; its URL."""
        cls.repository = repository = os.path.join(cls.directory, "repository")
        listed = run("git", "ls-files", "-z", "--cached", "--others", "--exclude-standard",
                     cwd=ROOT)
        for name in filter(None, listed.split("\0")):
            source, copy = os.path.join(ROOT, name), os.path.join(repository, name)
            if os.path.isfile(source):
                os.makedirs(os.path.dirname(copy), exist_ok=True)
                shutil.copy(source, copy)
        run("git", "init", "-q", "-b", "main", repository)
        run("git", "add", "-A", "-f", cwd=repository)
        run("git", "-c", "user.name=tests", "-c", "user.email=tests@localhost", "commit", "-q",
            "-m", "the tree", cwd=repository)
        return f"file://{repository}"

    def test_the_other_project_builds_and_installs_nothing_else(self):
        # The fetched source has scripts with the same name as the program.
        source = os.path.join(self.build, "_deps", "scrimplb-src")
        built = [name for folder, _, names in os.walk(self.build) if not folder.startswith(source)
                 for name in names
                 if name.endswith(".a") or name in ("scrimplb", "scrimplb-fetch", "cluster_test")]
        self.assertIn("libscrimplb-cluster.a", built)
        for other in ("libscrimplb.a", "scrimplb", "scrimplb-fetch", "cluster_test"):
            self.assertNotIn(other, built)
        prefix = os.path.join(self.directory, "prefix")
        run("cmake", "--install", self.build, "--prefix", prefix)
        self.assertFalse(os.path.exists(prefix))

    def test_a_folder_of_another_project_gives_the_whole_library_too(self):
        project = os.path.join(self.directory, "project")
        os.mkdir(project)
        shutil.copy(os.path.join(ROOT, "examples", "library", "domain_map.cc"), project)
        with open(os.path.join(project, "CMakeLists.txt"), "w", encoding="ascii") as lists:
            lists.write(f"""cmake_minimum_required(VERSION 3.25)
                project(other LANGUAGES CXX)
                add_subdirectory({self.repository} scrimplb)
                add_executable(domain_map domain_map.cc)
                target_link_libraries(domain_map PRIVATE scrimplb::scrimplb)
                """)
        build = os.path.join(project, "build")
        run("cmake", "-S", project, "-B", build, "-G", "Ninja")
        run("ninja", "-C", build)
        usage = subprocess.run([os.path.join(build, "domain_map")], capture_output=True, text=True,
                               check=False)
        self.assertIn("usage: domain_map", usage.stderr)


if __name__ == "__main__":
    unittest.main()
