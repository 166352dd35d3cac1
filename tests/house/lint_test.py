"""Linters and type checks, for every file that older_files.txt does not list. ./dev lint runs this.

Those files are older than the checks, and keep their style until somebody rewrites them."""

import concurrent.futures
import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import tempfile
import types
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
OLDER = "tests/house/older_files.txt"
BUILD = ROOT / "build" / "lint"
LLVM_VERSIONS = {"clang-format": 19, "clang-tidy": 22}
# A larger batch would still run when the other processor has finished all the rest.
BATCH_FILES_MAX = 400
# Each type has its own visit_fields() and name_of().
OVERLOADED_BY_TYPE = {"visit_fields", "name_of"}


def git(*arguments):
    return subprocess.check_output(["git", *arguments], cwd=ROOT, text=True)


def older_files():
    return set((ROOT / OLDER).read_text(encoding="utf-8").splitlines())


def language_of(name):
    """The ending of a file; for a script without one, what its first line calls for."""
    path = ROOT / name
    if path.suffix:
        return path.suffix
    with open(path, "rb") as file:
        script = re.match(rb"#!.*(python|sh)", file.readline())
    return {b"python": ".py", b"sh": ".sh"}[script[1]] if script else ""


def files(*endings):
    names = git("ls-files", "-z", "--cached", "--others", "--exclude-standard").split("\0")
    return sorted(name for name in names
                  if (ROOT / name).is_file() and language_of(name) in endings)


def new_files(*endings):
    return sorted(set(files(*endings)) - older_files())


def tool(name):
    """Prefers the version that ./dev setup installs."""
    found = shutil.which(f"{name}-{LLVM_VERSIONS.get(name)}") or shutil.which(name)
    if not found:
        raise AssertionError(f"{name} is missing: ./dev setup lint installs it")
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
    """Returns (namespace, name) for each declaration in the source's unnamed namespaces that could
    collide with another source's."""
    namespace = re.search(r"^namespace ([\w:]+) \{$|\Z", text, re.M)[1]
    unnamed = "".join(re.findall(r"^namespace \{$.*?^\}  // namespace$", text, re.M | re.S))
    declaration = r"^(?!namespace )\w[^=({\n]*? (\w+)(?: =|\(| ?\{| :| final)"
    names = re.findall(declaration, unnamed, re.M)
    return {(namespace, name) for name in names if name not in OVERLOADED_BY_TYPE}


def inclusion(number, path):
    """Returns the lines that include a file in a batch. Each fuzz target's entry is renamed."""
    return (f"#define LLVMFuzzerTestOneInput fuzz_target_{number}\n"
            f'#include "{path}"\n#undef LLVMFuzzerTestOneInput\n')


def without_clashes(paths):
    """The paths in groups. Each joins the first group with room and none of its private names."""
    groups = []
    for path in paths:
        text = path.read_text(encoding="utf-8")
        names = private_names(text) | set(re.findall(r"\bint main\(", text))
        group = next((group for group in groups
                      if len(group.paths) < BATCH_FILES_MAX and not names & group.names), None)
        if group is None:
            groups.append(group := types.SimpleNamespace(names=set(), paths=[]))
        group.names |= names
        group.paths.append(path)
    return [group.paths for group in groups]


def batches(sources, folder):
    """Few files that include all the sources, with the flags of all. clang-tidy spends most of its
    time on the headers of others, read again for each file."""
    commands = json.loads((BUILD / "compile_commands.json").read_text())
    paths = {str(ROOT / name) for name in sources}
    flags = dict.fromkeys(word for command in commands if command["file"] in paths
                          for word in shlex.split(command["command"])
                          if word.startswith(("-D", "-I", "-std")))
    # The dev build checks warnings, and the release build checks the product's format strings.
    # The format strings of tests are checked when they run, and by the g++ build.
    flags |= dict.fromkeys(["-w", "-DFMT_CONSTEVAL="])
    flags[f"-I{ROOT}"] = None  # For headers of the simulator.
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir()
    (folder / "compile_flags.txt").write_text("".join(f"{flag}\n" for flag in flags))
    paths = [with_named_helpers(name, folder) if name.endswith("_test.cc") else ROOT / name
             for name in sources]
    made = []
    for number, group in enumerate(without_clashes(paths)):
        made.append(folder / f"batch_{number}.cc")
        made[-1].write_text("".join(inclusion(*each) for each in enumerate(group)))
    return made


def eslint():
    """Returns the command. Debian's ESLint is too old for the dashboard's syntax."""
    folder = ROOT / "build" / "eslint"
    shutil.copytree(ROOT / "tests/house/eslint", folder, dirs_exist_ok=True)
    subprocess.run([tool("npm"), "ci", "--loglevel=error", "--prefer-offline", "--ignore-scripts",
                    "--no-audit", "--no-fund"], cwd=folder, check=True)
    return folder / "node_modules/.bin/eslint", "--config", folder / "eslint.config.js"


def go_findings(name):
    """Returns what gofmt and go vet report for one file. A folder with a main.go is one program,
    and in other folders each file is."""
    path = ROOT / name
    environment = {"GOCACHE": str(ROOT / "build" / "go-cache"), **os.environ, "GO111MODULE": "off",
                   "GOPATH": "/usr/share/gocode", "GOFLAGS": ""}

    def output_of(*command):
        return subprocess.run(command, cwd=path.parent, env=environment, text=True, check=False,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT).stdout

    vetted = output_of(tool("go"), "vet", "." if path.with_name("main.go").exists() else path.name)
    ignored = ("#", *(f"./{(ROOT / each).name}:" for each in older_files()
                      if (ROOT / each).parent == path.parent))
    return output_of(tool("gofmt"), "-d", path.name) + "".join(
        line for line in vetted.splitlines(True) if not line.startswith(ignored))


class OlderFiles(unittest.TestCase):
    def test_all_exist(self):
        self.assertEqual([name for name in older_files() if not (ROOT / name).is_file()], [])

    def test_the_list_only_shrinks(self):
        """As far back as the clone has history. A language's files are listed once, when it
        gets its linter. A file may move to another folder."""
        later = older_files()
        for commit in git("log", "--first-parent", "--format=%H", "--", OLDER).split():
            earlier = set(git("show", f"{commit}:{OLDER}").splitlines())
            unlisted = {".js", ".go"} - {pathlib.Path(name).suffix for name in earlier}
            moved = {pathlib.Path(name).name for name in earlier - later}
            added = {name for name in later - earlier if pathlib.Path(name).suffix not in unlisted
                     and pathlib.Path(name).name not in moved}
            self.assertEqual(added, set(), f"added after {commit}")


class NewFiles(unittest.TestCase):
    def passes(self, names, *command):
        if not names:
            return
        done = subprocess.run([*command, *names], cwd=ROOT, capture_output=True, text=True,
                              check=False)
        self.assertEqual(done.returncode, 0, f"{done.stdout}\n{done.stderr}")

    def test_python_passes_flake8(self):
        self.passes(new_files(".py"), tool("flake8"), "--max-line-length=100")

    def test_python_that_is_no_test_passes_mypy(self):
        sources = [name for name in new_files(".py") if not name.startswith("tests/")]
        self.passes(sources, tool("mypy"), "--strict", "--explicit-package-bases",
                    f"--cache-dir={os.devnull}")

    def test_shell_scripts_pass_shellcheck(self):
        self.passes(new_files(".sh"), tool("shellcheck"), "--external-sources")

    def test_workflows_pass_actionlint(self):
        self.passes(sorted(ROOT.glob(".github/workflows/*.yml")), tool("actionlint"))
        with self.assertRaisesRegex(AssertionError, "runs-on"):
            self.passes([self.sample("bad.yml", "on: push\njobs: {a: {steps: [run: ls]}}\n")],
                        tool("actionlint"))

    def sample(self, name, text):
        (ROOT / "build").mkdir(exist_ok=True)
        folder = self.enterContext(tempfile.TemporaryDirectory(dir=ROOT / "build"))
        path = pathlib.Path(folder, name)
        path.write_text(text, encoding="utf-8")
        return path

    def test_javascript_passes_eslint(self):
        command = eslint()
        self.passes(new_files(".js", ".mjs", ".cjs"), *command)
        with self.assertRaisesRegex(AssertionError, "no-undef"):
            self.passes([self.sample("typo.js", "consol.log(1);\n")], *command)

    def test_go_passes_gofmt_and_vet(self):
        valid = 'package main\n\nimport "fmt"\n\nfunc main() {\n\tfmt.Printf("%d", 1)\n}\n'
        for name in (self.sample("main.go", valid), *new_files(".go")):
            self.assertEqual(go_findings(name), "", name)
        for invalid in (valid.replace("\t", "  "), valid.replace("%d", "%s")):
            self.assertIn("Printf", go_findings(self.sample("main.go", invalid)))

    def test_cpp_is_formatted(self):
        """Older files too: they were formatted from the start."""
        self.passes(files(".cc", ".h"), tool("clang-format"), "--dry-run", "--Werror")

    def test_cpp_passes_clang_tidy(self):
        # The examples need our installed headers, and the nginx module needs those of nginx.
        apart = ("examples/", "nginx-module/")
        checked = [name for name in new_files(".cc", ".h") if not name.startswith(apart)]
        tests = [name for name in checked if name.endswith(("_test.cc", "_test.h"))]
        subprocess.run(["cmake", "-S", ROOT, "-B", BUILD, "-G", "Ninja", "-DSCRIMP_TESTS=ON",
                        "-DSCRIMP_UNITY=OFF", "-DSCRIMP_PRECOMPILE=OFF"],
                       capture_output=True, check=True)
        sources = batches([name for name in checked if name not in tests], BUILD / "sources")
        with concurrent.futures.ThreadPoolExecutor(2) as pool:
            # No test is about its own speed.
            runs = [pool.submit(self.passes_clang_tidy, batch, checked, "-performance-*")
                    for batch in batches(tests, BUILD / "tests")]
            runs += [pool.submit(self.passes_clang_tidy, batch, checked) for batch in sources]
        for run in runs:
            with self.subTest():
                run.result()

    def test_the_nginx_module_passes_clang_tidy(self):
        headers = ROOT / "build/nginx-headers/trixie"
        subprocess.run([ROOT / "nginx-module/headers", headers, "trixie"], check=True)
        flags = ["-std=c++20", *(headers / "flags").read_text(encoding="utf-8").splitlines()]
        self.passes(flags, tool("clang-tidy"), "--quiet", *ROOT.glob("nginx-module/*.cc"), "--")

    def passes_clang_tidy(self, batch, checked, *checks):
        # Each of the first two takes longer than all other checks. ./dev lint --all runs them.
        checks = ",".join(["-clang-analyzer-*", "-performance-unnecessary-value-param",
                           "-bugprone-suspicious-include", *checks])
        new = "|".join(map(re.escape, checked))
        self.passes([batch], tool("clang-tidy"), "--quiet", "-p", str(batch.parent),
                    f"--header-filter=({new})$", f"--checks={checks}")


if __name__ == "__main__":
    unittest.main()
