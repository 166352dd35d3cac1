"""Linters and type checks for the files that came after them. A file that is older, or was made of
older ones, keeps its style until somebody rewrites it."""

import functools
import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import types
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
FIRST_LINTED = "827065cb18"
"""The last commit whose files were written without these linters."""
BUILD = ROOT / "build" / "lint"

NEW_SHARE = 0.6
"""A file is new if so much of it stood nowhere before."""


def git(*arguments, given=None):
    done = subprocess.run(["git", *arguments], cwd=ROOT, capture_output=True, text=True,
                          errors="replace", check=False, input=given)
    if done.returncode != 0:
        raise AssertionError(f"git {' '.join(arguments)}: {done.stderr.strip()}\n"
                             "a shallow clone lacks the history: git fetch --unshallow")
    return done.stdout


def lines_of(text):
    """Without comments, and without those that say nothing: a brace, an empty line."""
    return [line.strip() for line in text.splitlines()
            if len(line.strip()) > 8 and not line.lstrip().startswith(("//", "#"))]


@functools.cache
def older_lines():
    names = [name for name in git("ls-tree", "-r", "--name-only", FIRST_LINTED).splitlines()
             if name.endswith((".cc", ".h", ".py"))]
    return set(lines_of(git("cat-file", "--batch",
                            given="".join(f"{FIRST_LINTED}:{name}\n" for name in names))))


def is_new(path):
    lines = lines_of(path.read_text(encoding="utf-8"))
    return sum(line not in older_lines() for line in lines) > NEW_SHARE * len(lines)


def new_files(*endings):
    added = set(git("diff", "--name-only", "--diff-filter=A", "--no-renames",
                    FIRST_LINTED).splitlines())
    added |= set(git("ls-files", "--others", "--exclude-standard").splitlines())
    return sorted(name for name in added if name.endswith(endings) and (ROOT / name).is_file()
                  and is_new(ROOT / name))


def tool(name):
    """Its newest version that ./dev setup installs, whatever the distribution calls it."""
    found = shutil.which(f"{name}-19") or shutil.which(name)
    if not found:
        raise AssertionError(f"{name} is missing: ./dev setup installs it")
    return found


def with_named_helpers(name, folder):
    """A test's copy. Tests of one layer have helpers of the same name, each in its unnamed
    namespace: in the copy that is called like the test, as in cmake/batch.cmake."""
    text = (ROOT / name).read_text(encoding="utf-8")
    if text.rfind("\n}  // namespace\n") > text.rfind("\nTEST"):
        text = text.replace("\nnamespace {\n", f"\nnamespace {re.sub('[/.]', '_', name)} {{\n")
    copy = folder / name
    copy.parent.mkdir(parents=True, exist_ok=True)
    copy.write_text(text, encoding="utf-8")
    return copy


def private_names(text):
    """The names that a source declares in its unnamed namespaces."""
    unnamed = "".join(re.findall(r"^namespace \{$.*?^\}  // namespace$", text, re.M | re.S))
    return set(re.findall(r"^\w[^=({\n]*? (\w+)(?: =|\(| ?\{| :| final)", unnamed, re.M))


def without_clashes(paths):
    """The paths in groups. Each joins the first group that has none of its private names."""
    groups = []
    for path in paths:
        names = private_names(path.read_text(encoding="utf-8"))
        group = next((group for group in groups if not names & group.names), None)
        if group is None:
            groups.append(group := types.SimpleNamespace(names=set(), paths=[]))
        group.names |= names
        group.paths.append(path)
    return [group.paths for group in groups]


def batches(sources, folder):
    """Few files that include all the sources, with the flags of all. clang-tidy spends most of its
    time on the headers of others, read again for each file."""
    commands = {command["file"]: shlex.split(command["command"])
                for command in json.loads((BUILD / "compile_commands.json").read_text())}
    flags = dict.fromkeys(word for name in sources for word in commands[str(ROOT / name)]
                          if word.startswith(("-D", "-I", "-W", "-std")))
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir()
    (folder / "compile_flags.txt").write_text("".join(f"{flag}\n" for flag in flags))
    paths = [with_named_helpers(name, folder) if name.endswith("_test.cc") else ROOT / name
             for name in sources]
    made = []
    for number, group in enumerate(without_clashes(paths)):
        made.append(folder / f"batch_{number}.cc")
        made[-1].write_text("".join(f'#include "{path}"\n' for path in group))
    return made


class NewFiles(unittest.TestCase):
    def passes(self, files, *command):
        if not files:
            return
        done = subprocess.run([*command, *files], cwd=ROOT, capture_output=True, text=True,
                              check=False)
        self.assertEqual(done.returncode, 0, f"{done.stdout}\n{done.stderr}")

    def test_python_passes_flake8(self):
        self.passes(new_files(".py"), tool("flake8"), "--max-line-length=100")

    def test_python_that_is_no_test_passes_mypy(self):
        sources = [name for name in new_files(".py") if not name.startswith("tests/")]
        self.passes(sources, tool("mypy"), "--strict", "--explicit-package-bases",
                    f"--cache-dir={os.devnull}")

    def test_cpp_is_formatted(self):
        self.passes(new_files(".cc", ".h"), tool("clang-format"), "--dry-run", "--Werror")

    def test_cpp_passes_clang_tidy(self):
        # Examples are projects of their own, on headers that are not there before an installation.
        sources = [name for name in new_files(".cc") if not name.startswith("examples/")]
        tests = [name for name in sources if name.endswith("_test.cc")]
        subprocess.run(["cmake", "-S", ROOT, "-B", BUILD, "-G", "Ninja"], capture_output=True,
                       check=True)
        self.passes_clang_tidy([name for name in sources if name not in tests], BUILD / "sources")
        # No test is about its own speed.
        self.passes_clang_tidy(tests, BUILD / "tests", "-performance-*")

    def passes_clang_tidy(self, sources, folder, *checks):
        # The analyzer takes more than half of the time; ./dev lint runs it.
        checks = ",".join(["-clang-analyzer-*", "-bugprone-suspicious-include", *checks])
        new = "|".join(map(re.escape, new_files(".h", ".cc")))
        # libstdc++ 12 deprecates what its own stable_sort uses. Joined sources shadow each other.
        self.passes(batches(sources, folder), tool("clang-tidy"), "--quiet", "-p", str(folder),
                    f"--header-filter=({new})$", "--extra-arg=-Wno-deprecated-declarations",
                    "--extra-arg=-Wno-shadow", f"--checks={checks}")


if __name__ == "__main__":
    unittest.main()
