"""What the pages promise is there: where their links lead, the commands that they tell people to
type, and their figures. Commands of the program run on a machine of their own, where no node does;
`./dev` runs with everything that it would start replaced by a recorder."""

import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import unittest

from harness.node import SCRIMPLB
from harness.process import ROOT
from harness.root import Root, base, enter_namespace

PAGES = subprocess.run(["git", "ls-files", "*.md"], cwd=ROOT, capture_output=True, text=True,
                       check=True).stdout.split()
TEXTS = {name: pathlib.Path(ROOT, name).read_text(encoding="utf-8") for name in PAGES}

# Where a line has a command, and what may stand before it.
BEGINNING = r"(?:^|[;&|(]\s*|'|=-?|\b(?:sudo|exec|do) |\bssh \S+ )"
PROGRAM = re.compile(BEGINNING + r"(?:/usr/bin/)?(scrimplb (?=[\w-]).*)")
DEV = re.compile(BEGINNING + r"(\./dev\b.*)")
SHELL = ("", "sh", "ini", "console")
# What stands for an argument, and one that would do.
ARGUMENTS = {"N": "5", "ADDRESS": "127.0.0.1:9", "PATH": "/etc/scrimplb/scrimp.json", "REGEX": ".",
             "NAME": "traffic"}
# Of a command that lacks an argument, as when a sentence only names it.
LACKS = re.compile(r"(is|are) (required|needed)|Requires at least")
SECONDS_MAX = 3

SCRIPTS = "examples/scripts/README.md"
# Figures of the pages that are constants of the program: page, words, file, constant.
FIGURES = (
    ("docs/commands.md", "16 requests at once", "runtime/http/server.h", "http_connections_max"),
    ("docs/commands.md", "8 KiB header", "runtime/http/server.h", "http_head_bytes_max"),
    ("docs/commands.md", "64 KiB body", "runtime/http/server.h", "http_body_bytes_max"),
    ("docs/commands.md", "4 KiB for actions", "app/api/router.h", "admin_body_bytes_max"),
    ("docs/health.md", "500 requests", "service/upstreams/hold_gate.h", "held_requests_max"),
    (SCRIPTS, "last 64 are used", "seed/document.h", "seeds_max"),
    (SCRIPTS, "128 KiB of standard output", "seed/helper_protocol.h",
     "helper_answer_bytes_max"),
    (SCRIPTS, "16 KiB of standard error", "runtime/host/command.h",
     "command_output_bytes_max"),
    (SCRIPTS, "up to 4 KiB", "seed/helper_protocol.h", "helper_state_bytes_max"),
    (SCRIPTS, "up to 500 characters", "seed/helper_protocol.h", "helper_error_chars_max"),
    (SCRIPTS, "at most 64 KiB", "seed/document.h", "document_bytes_max"),
    (SCRIPTS, "newest 64 entries", "seed/document.h", "seeds_max"),
    ("docs/seeds.md", "up to 16 providers", "app/config/seeds.cc", "providers_max"),
    ("docs/metrics.md", "at most 600 rows", "admin/views/metrics.h", "metric_rows_max"),
    ("docs/operations.md", "up to 256 lost nodes", "swim/context.cc", "lost_max"),
    ("docs/operations.md", "ten lines a second", "runtime/host/log.h", "lines_per_second"),
    ("docs/certificates.md", "1,000 certificates", "app/certificates/files.h", "certificates_max"),
    ("docs/certificates.md", "a key 16 kB", "app/certificates/pair.h", "key_bytes_max"),
    ("docs/applications.md", "up to 1,000 keys", "app/config/sections.h",
     "overrides_max"),
    ("docs/nginx.md", "last ten configurations", "app/state/config_history.h",
     "generations_kept_max"),
    ("docs/nginx.md", "up to 16 MB", "app/state/config_history.h", "generations_bytes_max"),
)
# The pages, and their headings, that programs and installed files of released versions name.
RELEASED_REFERENCES = (
    ("guide", "Move an existing nginx site"), ("install", "Without packages"),
    ("tls", "Account and keys"), ("commands", "Over TCP"),
    *((page, "") for page in (
        "applications caddy configuration containers custom dns-providers entrance haproxy health "
        "metrics migration operations recipes requests security seeds troubleshooting tunnel "
        "unattended").split()))
UNITS = {"KiB": 1024, "kB": 1024, "MB": 1024 * 1024}


def links_of(text):
    """Those into the repository."""
    prose = re.sub(r"^ *```.*?^ *```$|``.*?``|`[^`\n]*`", "", text, flags=re.M | re.S)
    return [target for target in re.findall(r"\]\(([^)\s]+)\)", prose)
            if not re.match(r"\w+:", target)]


def anchors_of(text):
    """As GitHub makes them of headings."""
    headings = re.findall(r"^#+ (.*)$", re.sub(r"^```.*?^```$", "", text, flags=re.M | re.S), re.M)
    return {re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-") for heading in headings}


def lines_of(text):
    """What one can copy and type: of blocks, where only lines with a prompt are typed if there are
    any, and what stands in a sentence."""
    text = text.replace("\\\n", " ")
    blocks = [(language, block) for language, block in
              re.findall(r"^ *```(\w*)\n(.*?)^ *```$", text, re.M | re.S) if language in SHELL]
    text = re.sub(r"^ *```.*?^ *```$", "", text, flags=re.M | re.S)
    for _, block in [*blocks, ("", "\n".join(re.findall(r"^    (?! *[-*|]).*$", text, re.M)))]:
        lines = [line.strip() for line in block.splitlines()]
        yield from [line[2:] for line in lines if line.startswith("$ ")] or lines
    yield from re.findall(r"(?<!`)`((?:sudo )?(?:scrimplb|\./dev) [^`]+)`", text)


def words_of(command):
    """Up to where the shell would begin another, without comments; what is optional is given."""
    if command.count("'") % 2:
        command = command.partition("'")[0]
    lexer = shlex.shlex(re.sub(r"[][]|\.\.\.", "", command), posix=True,
                        punctuation_chars="();<>&")
    lexer.whitespace_split = True
    words = []
    for word in lexer:
        if re.fullmatch(r"[();<>&]+|\|", word):
            break
        words.append(word)
    return words


def typed(text, pattern):
    """The commands of a page, as lists of words."""
    for line in lines_of(text):
        for match in pattern.finditer(line):
            yield words_of(match.group(1))


def with_arguments(words):
    return [ARGUMENTS.get(word, word).replace("…", "") for word in words if word != "..."]


class TheProgram:
    """Ours, on a machine of its own: nobody else's node can be asked, and no file is anybody's."""

    def __init__(self, folder):
        enter_namespace(folder)
        self._root = Root(folder, base(folder))
        shutil.copy(SCRIMPLB, self._root.file("/usr/bin/scrimplb"))
        self._root.file("/etc/scrimplb").mkdir(exist_ok=True)
        self._root.run("scrimplb", "keygen", "--output", "/etc/scrimplb/keyring.json")
        shutil.copy(os.path.join(ROOT, "packaging", "scrimp.json"),
                    self._root.file("/etc/scrimplb"))

    def outputs(self, commands):
        """What each command prints, and then a line with its exit status."""
        self._root.run("sh", "-c", "\n".join(
            f"{{ timeout {SECONDS_MAX} {shlex.join(with_arguments(words))}; echo status $?; }}"
            f" </dev/null >/tmp/{number} 2>&1" for number, words in enumerate(commands)))
        return [self._root.file(f"/tmp/{number}").read_text(errors="replace")
                for number in range(len(commands))]

    def complaints(self, commands):
        """What it says to each about its arguments; nothing, if it takes them."""
        for said in self.outputs(commands):
            misused = re.search(r"(^For help, run: |^usage: |there is no ')(?s:.*)^status 2$",
                                said, re.M)
            yield said.splitlines()[0] if misused else ""


class Dev:
    """The script `dev` with recorders in place of all that it calls."""

    recorded = ("scripts/fresh.sh", "packaging/build", "packaging/image", "tests/fuzz/run.sh",
                ".ci/run", "build/storm/scrimplb-sim", "build/storm-clang/scrimplb-sim",
                "build/storm/rollout_bench", "build/quick/scrimplb-reference", "bin/python3",
                "bin/git", "bin/xargs", "packaging/release")
    steps = ("setup", "setup_suite", "build", "configure", "cpp_sources", "env", "run_shards",
             "install_missing", "as_root", "gcovr", "run_job")

    def __init__(self, folder):
        self._folder = pathlib.Path(folder)
        shutil.copy(os.path.join(ROOT, "dev"), folder)
        for name in self.recorded:
            path = self._folder / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(f'#!/bin/sh\necho "{name} $*" >>{folder}/calls\n')
            path.chmod(0o755)
        (self._folder / "build/coverage").mkdir()
        for name in ("setup.sh", "build.sh", "unit.sh", "test.sh", "lint.sh"):
            (self._folder / "scripts" / name).write_text(
                f". {shlex.quote(ROOT)}/scripts/{name}\n" +
                "".join(f"{step}() {{ :; }}\n" for step in self.steps) +
                f'suites() {{ {shlex.join([sys.executable, "-B", f"{ROOT}/scripts/suites.py"])}'
                ' "$@"; }\n')
        for name in ("tests/e2e", "src", "sim", "bench"):
            (self._folder / name).symlink_to(os.path.join(ROOT, name))

    def complaints(self, commands):
        return map(self._complaint, commands)

    def _complaint(self, words):
        calls = self._folder / "calls"
        calls.write_text("")
        done = subprocess.run([self._folder / "dev", *with_arguments(words[1:])], text=True,
                              env={"PATH": f"{self._folder}/bin:/usr/bin:/bin"}, check=False,
                              capture_output=True)
        if done.returncode:
            return done.stderr.splitlines()[0]
        return "; ".join(filter(None, map(self._complaint_of_call, calls.read_text().splitlines())))

    @staticmethod
    def _complaint_of_call(call):
        """Of what it has called: whether that has the options, and a target of this name."""
        program, *words = call.split()
        if program == "bin/python3" and (words[0].endswith(".py") or words[0] == "-m"):
            script = words[:2 if words[0] == "-m" else 1]
            said = subprocess.run([sys.executable, *script, "--help"], cwd=ROOT,
                                  capture_output=True, text=True, check=False).stdout
        elif program == "scripts/fresh.sh":
            said = pathlib.Path(ROOT, program).read_text(encoding="utf-8")
        elif program == "tests/fuzz/run.sh":
            missing = [word for word in words if word.isalpha()
                       and not pathlib.Path(ROOT, "tests", "fuzz", f"{word}_fuzz.cc").exists()]
            return f"no target {missing}" if missing else ""
        else:
            return ""
        unknown = [word for word in words if word.startswith("--") and word not in said]
        return f"{program}: no option {unknown}" if unknown else ""


def value_of(constant, source):
    """A constant's, from its declaration."""
    text = re.search(rf"\b{constant} = ([^;]+);", source).group(1)
    return int(eval(re.sub(r"std::size_t|[{}']", "", text), {"__builtins__": {}}))


def figure_of(words):
    """The number in these words, in its unit."""
    number, unit = re.search(r"(\d[\d,]*|ten)(?: (\w+))?", words).groups()
    return (10 if number == "ten" else int(number.replace(",", ""))) * UNITS.get(unit, 1)


class Links(unittest.TestCase):
    def test_they_lead_somewhere(self):
        count = 0
        for name, text in TEXTS.items():
            for target in links_of(text):
                path, _, anchor = target.partition("#")
                file = pathlib.Path(ROOT, name).parent / path if path else pathlib.Path(ROOT, name)
                with self.subTest(page=name, link=target):
                    self.assertTrue(file.exists())
                    if anchor:
                        self.assertIn(anchor, anchors_of(file.read_text(encoding="utf-8")))
                count += 1
        print(f"\n{count} links in {len(TEXTS)} pages")

    def test_pages_that_released_versions_name_still_exist(self):
        for page, heading in RELEASED_REFERENCES:
            with self.subTest(page=page):
                self.assertIn(f"# {heading}", TEXTS[f"docs/{page}.md"])

    def test_pages_that_the_sources_name_exist(self):
        found = subprocess.run(
            ["git", "grep", "-hoE", r"\b[a-z][a-z-]+\.md(#[a-z0-9-]+)?", "--", "src", "packaging",
             "examples", "deploy", "demo", ":!*.md"],
            cwd=ROOT, capture_output=True, text=True, check=True).stdout.split()
        self.assertGreater(len(found), 50)
        for link in set(found):
            page, _, anchor = link.partition("#")
            with self.subTest(link=link):
                text = TEXTS.get(f"docs/{page}") or TEXTS[f"tests/{page}"]
                self.assertIn(anchor, anchors_of(text) | {""})


class Files(unittest.TestCase):
    def test_those_for_contributors_are_there(self):
        """A path, or its end, below src/ or from the root."""
        tracked = subprocess.run(["git", "ls-files", "--cached", "--others", "--exclude-standard"],
                                 cwd=ROOT, capture_output=True, text=True,
                                 check=True).stdout.split()
        count = 0
        for page in ("ARCHITECTURE.md", "CONTRIBUTING.md"):
            for path in set(re.findall(r"`([\w/]+\.(?:cc|h|py|json|md))`", TEXTS[page])):
                with self.subTest(page=page, file=path):
                    self.assertTrue(any(f"/{each}".endswith(f"/{path}") for each in tracked))
                count += 1
        print(f"\n{count} files of the code")


class Figures(unittest.TestCase):
    def test_they_are_the_program_s(self):
        for page, words, source, constant in FIGURES:
            with self.subTest(page=page, figure=words):
                self.assertIn(words, TEXTS[page])
                text = pathlib.Path(ROOT, "src", source).read_text(encoding="utf-8")
                self.assertEqual(figure_of(words), value_of(constant, text))
        print(f"\n{len(FIGURES)} limits")

    def test_those_of_readme_stand_in_performance(self):
        section = TEXTS["README.md"].partition("\n## Figures\n")[2].partition("\n## ")[0]
        rows = re.findall(r"\| (\d[^|]*?) (?=\|)", section)
        self.assertGreater(len(rows), 4)
        for figure in rows:
            with self.subTest(figure=figure):
                self.assertIn(f"({figure})", TEXTS["docs/performance.md"])
        print(f"\n{len(rows)} measurements")


class Commands(unittest.TestCase):
    def assert_known(self, what, commands, program):
        distinct = {tuple(words): page for page, words in commands}
        for (words, page), complaint in zip(distinct.items(), program.complaints(distinct)):
            with self.subTest(page=page, command=" ".join(words)):
                # A sentence may name a command without its arguments.
                if not all(re.fullmatch(r"[a-z][\w-]*", word) for word in words) or \
                        not LACKS.search(complaint):
                    self.assertEqual(complaint, "")
        print(f"\n{len(distinct)} different commands of {what}")

    @unittest.skipIf(os.geteuid() != 0, "the program runs in a root of its own")
    def test_the_program_takes_them(self):
        program = TheProgram(tempfile.mkdtemp())  # Which goes with its mounts.
        wrong = ("status --colour", "statuses", "check-nginx --colour a", "maint off --reason x")
        for complaint in program.complaints([["scrimplb", *words.split()] for words in wrong]):
            self.assertRegex(complaint, "has no flag|there is no (command|option|')")
        # The Compose service has the same name as the program.
        texts = {page: text.replace("docker compose exec scrimplb ", "")
                 for page, text in TEXTS.items()}
        self.assert_known("scrimplb", [(page, words) for page, text in texts.items()
                                       for words in typed(text, PROGRAM)], program)

    def test_dev_takes_them(self):
        dev = Dev(self.enterContext(tempfile.TemporaryDirectory()))
        wrong = ("tset", "e2e nothing", "bench nobody", "demo --twice", "fuzz 30 nothing",
                 "test --job weekly", "test --all --job aws", "unit nothing",
                 "e2e life --half", "package --arch mips", "lint --none",
                 "release --arch mips", "release --url example.com", "release --sign")
        self.assertTrue(all(dev.complaints([["./dev", *words.split()] for words in wrong])))
        self.assert_known("./dev", [(page, words) for page, text in TEXTS.items()
                                    for words in typed(text, DEV)], dev)


if __name__ == "__main__":
    unittest.main()
