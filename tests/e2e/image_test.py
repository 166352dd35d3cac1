"""The container image, unpacked as an engine would unpack it, and entered."""

import hashlib
import io
import json
import os
import pathlib
import subprocess
import tarfile
import tempfile
import unittest

from harness.node import SCRIMPLB, application, scrimplb
from harness.process import ROOT
from harness.size import slow

BUILD = os.path.dirname(SCRIMPLB)
PACK = os.path.join(ROOT, "packaging", "image")


def pack(path):
    subprocess.run([PACK, BUILD, path], check=True, capture_output=True)


class Image(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = cls.enterClassContext(tempfile.TemporaryDirectory(prefix="scrimp-image-"))
        cls.path = os.path.join(cls.folder, "image.tar")
        pack(cls.path)
        with tarfile.open(cls.path) as image:
            cls.files = {entry.name: image.extractfile(entry).read()
                         for entry in image if entry.isfile()}
        docker = json.loads(cls.files["manifest.json"])[0]
        cls.config = json.loads(cls.files[docker["Config"]])
        cls.layer = cls.files[docker["Layers"][0]]
        cls.root = pathlib.Path(cls.folder, "root")
        with tarfile.open(fileobj=io.BytesIO(cls.layer)) as layer:
            cls.entries = {entry.name: entry for entry in layer}
            layer.extractall(cls.root, numeric_owner=True)

    def test_both_indices_lead_to_what_they_say(self):
        for name, content in self.files.items():
            if name.startswith("blobs/sha256/"):
                self.assertEqual(hashlib.sha256(content).hexdigest(), name.rpartition("/")[2])
        blob = lambda entry: self.files["blobs/" + entry["digest"].replace(":", "/")]
        index = json.loads(self.files["index.json"])
        manifest = json.loads(blob(index["manifests"][0]))
        self.assertEqual(json.loads(blob(manifest["config"])), self.config)
        self.assertEqual(blob(manifest["layers"][0]), self.layer)
        self.assertEqual(self.config["rootfs"]["diff_ids"],
                         ["sha256:" + hashlib.sha256(self.layer).hexdigest()])

    def test_containerd_gets_the_name_that_docker_looks_for(self):
        tag, = json.loads(self.files["manifest.json"])[0]["RepoTags"]
        manifest, = json.loads(self.files["index.json"])["manifests"]
        self.assertEqual(manifest["annotations"]["io.containerd.image.name"],
                         f"docker.io/library/{tag}")

    def test_the_daemon_loads_no_library_of_cpp(self):
        """The linker falls back on libfmt.so for what src/text/format_library.cc lacks."""
        self.assertNotRegex(subprocess.check_output(["ldd", SCRIMPLB], text=True),
                            r"libfmt|libstdc\+\+")

    def test_has_no_shell_and_nothing_that_grants_rights(self):
        programs = [name for name, entry in self.entries.items()
                    if entry.isfile() and "bin/" in name]
        self.assertEqual(programs, ["usr/bin/scrimplb"])
        self.assertFalse([name for name, entry in self.entries.items()
                          if entry.mode & 0o6000 or entry.mode & 0o002 and not entry.issym()
                          and name != "tmp"])
        self.assertEqual(self.config["config"]["User"], "65532:65532")

    @unittest.skipUnless(os.geteuid() == 0, "chroot needs root")
    def test_its_programs_run_inside(self):
        inside = ["chroot", "--userspec=65532:65532", self.root]
        version = subprocess.check_output([*inside, *self.config["config"]["Entrypoint"], "--version"],
                                          text=True)
        self.assertEqual(version, scrimplb("--version").stdout)
        node = {"provider": "http", "provider-config": {"url": "https://localhost/seeds"},
                "backend-config": {"applications": [
                    application("a", 443, 8080, ["münchen.example"])]}}
        (self.root / "etc/scrimplb/scrimp.json").write_text(json.dumps(node), encoding="utf-8")
        fixed = subprocess.check_output(
            [*inside, "/usr/bin/scrimplb", "validate", "--fix", "/etc/scrimplb/scrimp.json"])
        served = json.loads(fixed)["backend-config"]["applications"][0]["domains"]
        self.assertEqual(served, ["xn--mnchen-3ya.example"])
        fetched = subprocess.run(
            [*inside, "/usr/lib/scrimplb/scrimplb-fetch"], text=True, check=False, capture_output=True,
            input='{"version":1,"action":"fetch","provider":"dns","config":{"name":"localhost"}}\n')
        self.assertIn('"version":1', fetched.stdout, fetched.stderr)

    @slow
    def test_the_same_commit_makes_the_same_image(self):
        again = os.path.join(self.folder, "again.tar")
        pack(again)
        self.assertEqual(pathlib.Path(again).read_bytes(), pathlib.Path(self.path).read_bytes())


if __name__ == "__main__":
    unittest.main()
