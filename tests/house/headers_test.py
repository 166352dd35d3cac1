"""Only the documented headers are installed, with the headers that they include."""

import pathlib
import re
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]


def installed_headers():
    """Returns the texts of the headers by their installed paths."""
    with tempfile.TemporaryDirectory() as folder:
        script = pathlib.Path(folder, "write.cmake")
        script.write_text(f'include("{ROOT}/cmake/headers.cmake")\n'
                          f'scrimp_write_headers("{ROOT}/src" "{folder}")\n', encoding="utf-8")
        subprocess.run(["cmake", "-P", script], check=True)
        return {path.relative_to(folder).as_posix(): path.read_text(encoding="utf-8")
                for path in pathlib.Path(folder).rglob("*.h")}


def includes(text):
    return set(re.findall(r"^#include <scrimplb/([^>]+)>", text, re.M))


class InstalledHeaders(unittest.TestCase):
    readme = (ROOT / "examples" / "library" / "README.md").read_text(encoding="utf-8")
    documented = set(re.findall(r"`(\w+/[\w/]+\.h)`", readme))

    def test_are_the_documented_headers_and_what_they_include(self):
        headers = installed_headers()
        self.assertEqual({path for path in headers if not path.startswith("detail/")},
                         self.documented)
        self.assertEqual(self.documented.union(*map(includes, headers.values())), headers.keys())

    def test_examples_include_only_documented_headers(self):
        for example in (ROOT / "examples").rglob("*.cc"):
            self.assertLessEqual(includes(example.read_text(encoding="utf-8")), self.documented,
                                 example)


if __name__ == "__main__":
    unittest.main()
