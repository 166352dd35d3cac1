"""The installed headers: each path and class name of a release still works, and only the public
list adds paths. Needs no compiler; tests/e2e/library_test.py compiles the same names."""

import pathlib
import re
import subprocess
import tempfile
import unittest
from collections.abc import Iterable, Iterator

ROOT = pathlib.Path(__file__).resolve().parents[2]
# The number of paths in cmake/kept_headers.txt. It never changes.
KEPT_PATHS = 616

Headers = dict[str, str]  # Texts by installed path.

DECLARATION = re.compile(
    r"^namespace ([\w:]+) \{$|^(\})(?:  // namespace [\w:]+)?$"
    r"|^(?:class|struct|enum class|enum) (?:\[\[\w+\]\] )?(\w+)(?: final)?(?: :[^:]| \{)"
    r"|^using (\w+) =", re.M)


def rows(name: str) -> dict[str, list[str]]:
    """The lines of a list in cmake/, by their first word."""
    found: dict[str, list[str]] = {}
    for line in (ROOT / "cmake" / name).read_text(encoding="utf-8").splitlines():
        if line and not line.startswith("#"):
            path, *words = line.split()
            found.setdefault(path, []).extend(words)
    return found


def installed_headers() -> Headers:
    with tempfile.TemporaryDirectory() as folder:
        script = pathlib.Path(folder, "write.cmake")
        script.write_text(f'include("{ROOT}/cmake/headers.cmake")\n'
                          f'scrimp_write_headers("{ROOT}/src" "{folder}")\n', encoding="utf-8")
        subprocess.run(["cmake", "-P", script], check=True)
        return {path.relative_to(folder).as_posix(): path.read_text(encoding="utf-8")
                for path in pathlib.Path(folder).rglob("*.h")}


def declared_types(text: str) -> set[str]:
    """The classes, enumerations and aliases at namespace scope, without the namespace scrimp."""
    names, scopes = set(), []
    for match in DECLARATION.finditer(text):
        opened, closed, defined, alias = match.groups()
        if opened:
            scopes.append(opened)
        elif closed:
            # A brace alone ends a function, or a namespace with a single declaration.
            is_short = re.search(r"\nnamespace [\w:]+ \{\n[^\n]+\n\Z", text[:match.start()])
            if "namespace" in match.group() or is_short:
                scopes.pop()
        else:
            names.add("::".join([*scopes, defined or alias]).removeprefix("scrimp::"))
    return names


def includes(text: str) -> list[str]:
    return re.findall(r"^#include <scrimplb/([^>]+)>", text, re.M)


def broken_promises(kept: dict[str, list[str]], headers: Headers) -> Iterator[str]:
    types = {path: declared_types(text) for path, text in headers.items()}
    included = {path: includes(text) for path, text in headers.items()}
    for path, names in kept.items():
        reached, waiting = set(), [path]
        while waiting:
            if (each := waiting.pop()) not in reached:
                reached.add(each)
                waiting += included.get(each, [])
        for missing in sorted(reached - headers.keys()):
            yield f"{path}: {missing} is not installed"
        for name in sorted(set(names).difference(*(types.get(each, ()) for each in reached))):
            yield f"{path} no longer gives {name}: add it to cmake/moved_headers.txt"


def paths_outside(lists: Iterable[str], paths: Iterable[str]) -> list[str]:
    return sorted(path for path in set(paths).difference(lists) if not path.startswith("detail/"))


class InstalledHeaders(unittest.TestCase):
    headers: Headers
    kept = rows("kept_headers.txt")
    public = rows("public_headers.txt")
    maxDiff = None

    @classmethod
    def setUpClass(cls) -> None:
        cls.headers = installed_headers()

    def test_each_released_path_gives_its_classes(self) -> None:
        self.assertEqual(list(broken_promises(self.public | self.kept, self.headers)), [])

    def test_each_old_name_stands_for_a_class_that_exists(self) -> None:
        new_names = {path: [word.partition("=")[2] for word in words if "=" in word]
                     for path, words in rows("moved_headers.txt").items()}
        # Of a nested class only the outer one is at namespace scope.
        outer = {path: [re.sub(r"([A-Z]\w*)::.*", r"\1", name) for name in names]
                 for path, names in new_names.items()}
        self.assertEqual(list(broken_promises(outer, self.headers)), [])

    def test_only_the_public_list_adds_paths(self) -> None:
        self.assertEqual(len(self.kept), KEPT_PATHS)
        self.assertEqual(paths_outside(self.kept | self.public, self.headers), [])

    def test_the_readme_names_each_public_header(self) -> None:
        readme = (ROOT / "examples" / "library" / "README.md").read_text(encoding="utf-8")
        self.assertEqual(set(re.findall(r"`(\w+/[\w/]+\.h)`", readme)), self.public.keys())

    def test_examples_include_only_public_headers(self) -> None:
        for example in (ROOT / "examples").rglob("*.cc"):
            self.assertLessEqual(set(includes(example.read_text(encoding="utf-8"))),
                                 self.public.keys(), example)


class EveryRuleCanFail(unittest.TestCase):
    def test_a_lost_path_or_class_is_reported(self) -> None:
        headers = {"a.h": "#include <scrimplb/detail/b.h>\n",
                   "detail/b.h": "namespace scrimp::b {\nclass Here {\n};\nclass Gone;\n"}
        self.assertFalse(list(broken_promises({"a.h": ["b::Here"]}, headers)))
        for promise in ({"a.h": ["b::Gone"]}, {"a.h": ["a::Here"]}, {"c.h": ["b::Here"]}):
            self.assertTrue(list(broken_promises(promise, headers)), promise)

    def test_a_forward_declaration_does_not_open_a_scope(self) -> None:
        text = "\nnamespace CLI {\nclass App;\n}\nnamespace scrimp::app {\nstruct Verb {\n"
        self.assertEqual(declared_types(text), {"app::Verb"})

    def test_a_new_path_is_reported_unless_it_is_below_detail(self) -> None:
        self.assertEqual(paths_outside(["a.h"], ["a.h", "b.h", "detail/c.h"]), ["b.h"])


if __name__ == "__main__":
    unittest.main()
