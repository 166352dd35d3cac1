"""The house rules that a machine can check. Each rule is a function from sources to complaints, so
that each is also shown to catch a planted violation."""

import pathlib
import re
import subprocess
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]

# What a module that only decides cannot use: time, chance, files, sockets, threads, logs, processes.
BANNED_IN_PURE_MODULES = re.compile(
    r"\b(?:steady_clock|system_clock|high_resolution_clock|random_device|mt19937\w*|srand|getrandom"
    r"|ifstream|ofstream|fstream|fopen|std::thread|std::jthread|std::mutex|std::async|sleep_for"
    r"|usleep|nanosleep|getenv|recvfrom|sendto|posix_spawn|gettimeofday|clock_gettime"
    r"|std::cout|std::cerr|std::cin)\b|(?<![\w.>:])(?:rand|time|socket|system|fork)\("
    r"|(?:std::time|(?<!\w)::open)\("
    r"|#include <(?:thread|mutex|fstream|iostream|random|future|condition_variable|sys/socket\.h"
    r"|unistd\.h|fcntl\.h|boost/(?!json/|url/|algorithm/|locale/encoding_utf)[^>]*)>")
ENGINE = "nginx|haproxy|caddy"
# The one place that prints: the last words of a process that found its own bug.
MAY_PRINT = {"src/base/assert.cc"}
PRINTING = re.compile(r"\b(?:std::)?(?:f?printf|puts|abort)\(")


def tracked(*patterns):
    listed = subprocess.run(
        ["git", "ls-files", "--cached", "--others", "--exclude-standard", "--", *patterns],
        cwd=ROOT, capture_output=True, text=True, check=True).stdout.split("\n")
    return {name: (ROOT / name).read_text(encoding="utf-8")
            for name in sorted(set(listed)) if name and (ROOT / name).is_file()}


def modules_of(cmake, settings):
    """What each module may include, itself among it, and which modules do I/O, from the same lines
    that link them."""
    allowed, with_io = {}, set()
    io_layers = re.search(r"set\(asio_layers ([^)]*)\)", settings).group(1).split() + ["helpers"]
    for folder, arguments in re.findall(r"scrimp_module\(([\w/]+)([^)]*)\)", cmake):
        lower = arguments.partition("WITH")[0].partition("LINKS")[2].split()
        allowed[folder] = {folder}.union(*(allowed[module] for module in lower))
        if folder.split("/")[0] in io_layers:
            with_io.add(folder)
    return allowed, with_io


def without_comments_and_strings(text):
    text = re.sub(r'R"(\w*)\((?:.|\n)*?\)\1"', '""', text)
    return re.sub(r'//[^\n]*|/\*(?:.|\n)*?\*/|"(?:\\.|[^"\\\n])*"|\'(?:\\.|[^\'\\\n])*\'',
                  lambda m: "\n" * m.group().count("\n") or '""', text)


def module_of(name):
    parts = name.split("/")
    return "/".join(parts[1:-1]) if parts[0] == "src" else None


def layer_of(name):
    return (module_of(name) or "").split("/")[0]


def includes_that_look_up(sources, allowed, with_io):
    for name, text in sources.items():
        module = module_of(name)
        if name.endswith(("_test.cc", "_test.h")):
            # The tests of a layer are one program, which links all of its modules.
            own = {each for each in allowed if each.split("/")[0] == layer_of(name)}
            below = own.union(*(allowed[each] for each in own))
        else:
            below = allowed.get(module)
        for target in re.findall(r'^#include "([\w/]+)/\w+\.h"', text, re.M):
            if below and target in allowed and target not in below:
                yield f"{name}: module '{module}' includes '{target}', which it does not link"
            if name.startswith("sim/") and target in with_io:
                yield f"{name}: the simulator includes '{target}', which does I/O"


def world_reached_from_pure_modules(sources, allowed, with_io):
    for name, text in sources.items():
        module = module_of(name)
        if module not in allowed or module in with_io or name.endswith(("_test.cc", "_test.h")):
            continue
        code = without_comments_and_strings(text)
        for match in BANNED_IN_PURE_MODULES.finditer(code):
            yield f"{name}: '{match.group()}' in a module without I/O"
        if name not in MAY_PRINT:
            for match in PRINTING.finditer(code):
                yield f"{name}: '{match.group()}' in a module without I/O"


def dead_headers(sources):
    """Headers that only their own source file includes."""
    included = set()
    for name, text in sources.items():
        for target in re.findall(r'^#include "([^"]+)"', text, re.M):
            beside = f"{name.rpartition('/')[0]}/{target}"
            header = next((h for h in (f"src/{target}", target, beside) if h in sources), None)
            if header and name != f"{header[:-2]}.cc":
                included.add(header)
    for name in sources:
        if name.endswith(".h") and name not in included and not name.startswith("cmake/"):
            yield f"{name}: no other file includes it"


def headers_without_essay(sources):
    for name, text in sources.items():
        if name.endswith(".h") and (not text.startswith("//") or "#pragma once" not in text):
            yield f"{name}: a header starts with what it is, and with #pragma once"


def fixtures_of_one_name(sources):
    """The tests of a layer are one program, several files at a time in one translation unit: a fixture,
    or a suite without one, of a name that is a fixture's elsewhere is another class to the linker."""
    suites = {}
    for name, text in sources.items():
        if name.endswith("_test.cc"):
            here = set(re.findall(r"^(?:class|struct) (\w+)[^;{]*\bTest\b[^;{]*\{", text, re.M))
            plain = set(re.findall(r"^TEST\((\w+),", text, re.M))
            for suite in here | plain:
                suites.setdefault((layer_of(name), suite), []).append((name, suite in here))
    for (_, suite), places in suites.items():
        if len(places) > 1 and any(is_fixture for _, is_fixture in places):
            yield f"{suite}: {' and '.join(name for name, _ in places)} each mean their own by it"


def engines_named_elsewhere(sources):
    """Only the engines' folders and the two tables know them by name. Comments may give examples."""
    for name, text in sources.items():
        if not name.startswith("src/") or name.endswith(("_test.cc", "_test.h", "/engines.cc")):
            continue
        if "/containers/" in name:  # They read the labels and files of other programs.
            continue
        code = re.sub(r'("(?:\\.|[^"\\\n])*")|//[^\n]*', lambda match: match[1] or "", text)
        found = re.search(ENGINE, code.replace("CURLOPT_HAPROXYPROTOCOL", "").lower())
        if found and not re.search(f"/({ENGINE})/", name):
            yield f"{name}: names {found[0]}; ask proxy::Generator or app::Engine instead"


def unfinished_work(sources):
    for name, text in sources.items():
        for match in re.finditer(r"\b(?:TODO|FIXME|XXX|HACK)\b", text):
            line = text.count("\n", 0, match.start()) + 1
            yield f"{name}:{line}: {match.group()}"


def unstaged_problem_codes(kinds, tests):
    """Each code of the catalogue must appear in an end-to-end test, in quotes or brackets."""
    staged = set(re.findall(r'["[]([a-z-]+)(?=\\*["\]])', "\n".join(tests.values())))
    for name, text in kinds.items():
        for code in re.findall(r'ProblemKind \w+\{\s*"([^"]+)"', text):
            if code not in staged:
                yield f"{name}: no end-to-end test stages the problem {code}"


class Sources(unittest.TestCase):
    def setUp(self):
        self.sources = tracked("*.cc", "*.h")
        self.allowed, self.with_io = modules_of((ROOT / "CMakeLists.txt").read_text(),
                                                (ROOT / "cmake" / "modules.cmake").read_text())

    def holds(self, complaints):
        found = list(complaints)
        self.assertFalse(found, "\n" + "\n".join(found))

    def test_knows_every_module(self):
        self.assertEqual(self.allowed.keys() | {"programs"},
                         {module_of(name) for name in self.sources if module_of(name)})
        self.assertTrue({"runtime/loop", "providers", "app/cli"} <= self.with_io)
        self.assertFalse({"wire", "service/routing"} & self.with_io)

    def test_a_module_includes_only_what_it_links(self):
        self.holds(includes_that_look_up(self.sources, self.allowed, self.with_io))

    def test_only_some_modules_do_io(self):
        self.holds(world_reached_from_pure_modules(self.sources, self.allowed, self.with_io))

    def test_no_header_is_dead(self):
        self.holds(dead_headers(self.sources))

    def test_every_header_says_what_it_is(self):
        self.holds(headers_without_essay(self.sources))

    def test_a_fixture_has_a_name_of_its_own(self):
        self.holds(fixtures_of_one_name(self.sources))

    def test_no_engine_is_known_by_name(self):
        self.holds(engines_named_elsewhere(self.sources))

    def test_every_problem_code_is_staged(self):
        self.holds(unstaged_problem_codes(tracked("src/problems/*.h", "src/problems/*.cc"),
                                          tracked("tests/e2e/*_test.py", "scripts/fresh_*.sh")))

    def test_nothing_is_left_half_done(self):
        own = pathlib.Path(__file__).resolve().relative_to(ROOT).as_posix()
        everything = tracked("*.cc", "*.h", "*.py", "*.go", "*.sh", "*.js", "*.css", "dev",
                             "*.cmake", "*.txt")
        self.holds(unfinished_work({n: t for n, t in everything.items() if n != own}))


class EveryRuleCanFail(unittest.TestCase):
    """A rule that finds nothing in a planted violation is no rule."""

    allowed = {"wire": {"wire", "base"}, "base": {"base"}, "swim": {"swim"}, "app/cli": {"app/cli"}}

    def test_an_include_that_looks_up(self):
        planted = {"src/wire/a.cc": '#include "swim/node.h"\n', "sim/a.cc": '#include "app/cli/a.h"\n'}
        self.assertEqual(len(list(includes_that_look_up(planted, self.allowed, {"app/cli"}))), 2)

    def test_a_clock_in_a_pure_module(self):
        planted = {"src/wire/a.cc": "auto t = std::chrono::steady_clock::now();\n",
                   "src/wire/b.cc": "#include <thread>\n", "src/wire/c.cc": 'std::printf("");\n',
                   "src/wire/d.cc": '// steady_clock\nauto s = "socket(";\n',
                   "src/app/cli/e.cc": "#include <thread>\n"}
        found = list(world_reached_from_pure_modules(planted, self.allowed, {"app/cli"}))
        self.assertEqual([c.split(":")[0] for c in found],
                         ["src/wire/a.cc", "src/wire/b.cc", "src/wire/c.cc"])

    def test_a_dead_header_and_one_without_words(self):
        planted = {"src/wire/zz.h": "#pragma once\n", "src/wire/zz.cc": '#include "wire/zz.h"\n'}
        self.assertTrue(list(dead_headers(planted)))
        self.assertTrue(list(headers_without_essay(planted)))

    def test_two_fixtures_of_one_name(self):
        fixture, plain = "struct Files : testing::Test {\n};\n", "TEST(Files, are_there) {}\n"
        self.assertTrue(list(fixtures_of_one_name(
            {"src/app/a_test.cc": fixture, "src/app/b_test.cc": fixture})))
        self.assertTrue(list(fixtures_of_one_name(
            {"src/app/a_test.cc": fixture, "src/app/b_test.cc": plain})))
        self.assertFalse(list(fixtures_of_one_name(
            {"src/app/a_test.cc": plain, "src/app/b_test.cc": plain, "src/wire/a_test.cc": fixture})))

    def test_an_engine_that_is_named_elsewhere(self):
        planted = {"src/app/a.cc": 'if (name == "Caddy") f();\n', "src/app/b.cc": "// As nginx.\n",
                   "src/proxy/nginx/c.cc": "nginx_quoted(x);\n"}
        self.assertEqual([c.split(":")[0] for c in engines_named_elsewhere(planted)], ["src/app/a.cc"])

    def test_a_problem_code_without_a_test(self):
        kinds = {"a.h": 'ProblemKind a{\n    "is-staged", x};\nProblemKind b{"is-not", x};\n'}
        tests = {"a_test.py": 'wait_problem("is-staged")  # is-not\n'}
        self.assertEqual([c.split()[-1] for c in unstaged_problem_codes(kinds, tests)], ["is-not"])

    def test_unfinished_work(self):
        self.assertTrue(list(unfinished_work({"a.cc": "// TODO later\n"})))


if __name__ == "__main__":
    unittest.main()
