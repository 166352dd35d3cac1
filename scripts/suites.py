"""Reads the table of suites, tests/suites.txt. Its first lines describe the format.

    suites.py ctest BUILD        prints the suites as ctest's tests, for the build folder BUILD
    suites.py needs NAME…        prints what must be installed and built before these suites run
    suites.py file-needs FILE    prints the same for one file of tests/e2e, such as acme_test
    suites.py jobs               prints the names of the jobs
    suites.py parallel           prints the number of suites that run at the same time
"""

import dataclasses
import pathlib
import re
import shlex
import sys
from collections.abc import Iterable, Iterator

ROOT = pathlib.Path(__file__).resolve().parents[1]
TABLE = ROOT / "tests" / "suites.txt"
JOBS = ("main", "ci", "nightly", "compilers", "systems", "aws", "full")
ENGINES = ("nginx", "haproxy", "caddy")
FLAGS = ("alone", "full", "slow", "optimized", "packages", "oldest")
SETTINGS = ("needs", "release", "lock", "shards")
PARALLEL_SUITES = 4
"""Suites mostly wait, so this many share two CPUs well."""
TIMEOUT_SECONDS_MIN = 900
TIMEOUT_FACTOR = 3
"""A suite counts as hung after this multiple of its cost."""


@dataclasses.dataclass(frozen=True)
class Suite:
    name: str
    job: str
    seconds: int
    options: list[str]
    tests: str
    subject: str

    @property
    def is_command(self) -> bool:
        return self.tests.startswith("$ ")

    @property
    def folder(self) -> str:
        """The folder of a Python suite, below tests/."""
        return self.tests.partition(": ")[0] if ": " in self.tests else "e2e"

    @property
    def python_names(self) -> list[str]:
        """The modules and classes of a Python suite."""
        return [] if self.is_command else self.tests.rpartition(": ")[2].split()

    @property
    def runs_daemon(self) -> bool:
        return not self.is_command and self.folder != "house" and not self.programs

    @property
    def programs(self) -> list[str]:
        """The test programs that the suite takes from the build folder."""
        return re.findall(r"@/([\w-]+)", " ".join([self.tests, *self.options]))

    @property
    def is_alone(self) -> bool:
        return "alone" in self.options or "full" in self.options

    @property
    def environment(self) -> list[str]:
        implied = {"full": "SCRIMP_WHOLE=1", "slow": "SCRIMP_ALL=1", "oldest": "SCRIMP_OLDEST=1"}
        words = (implied.get(option, option) for option in self.options)
        return [word for word in words if word[0].isupper()]

    def values(self, setting: str) -> list[str]:
        return [option.partition("=")[2] for option in self.options
                if option.startswith(f"{setting}=")]


def expand(row: Suite) -> Iterator[Suite]:
    """Yields a suite for each value between the braces of the row's name, and for each shard."""
    braces = re.search(r"\{(.+)\}", row.name)
    if braces:
        values = braces[1].split(",")
        if values == ["fuzz-targets"]:
            values = sorted(path.name.removesuffix("_fuzz.cc")
                            for path in ROOT.glob("tests/fuzz/*_fuzz.cc"))
        for value in values:
            engine = [f"SCRIMP_ENGINE={value}"] if value in ENGINES else []
            yield from expand(dataclasses.replace(
                row, name=row.name.replace(braces[0], value), options=row.options + engine,
                tests=row.tests.replace("{}", value)))
    elif row.values("shards"):
        shards = int(row.values("shards")[0])
        for index in range(shards):
            yield dataclasses.replace(row, name=f"{row.name}_{index + 1}", options=[
                *row.options, f"GTEST_TOTAL_SHARDS={shards}", f"GTEST_SHARD_INDEX={index}"])
    else:
        yield row


def parse(text: str) -> Iterator[Suite]:
    """Raises ValueError for an invalid row."""
    for line in text.splitlines():
        if not line.strip() or line.startswith("#"):
            continue
        cells = [cell.strip() for cell in line.split("|")]
        if len(cells) != 6 or not all(cells[:3] + cells[4:]):
            raise ValueError(f"a row needs a name, job, cost, tests and subject: {line}")
        name, job, seconds, options, tests, subject = cells
        if job not in JOBS:
            raise ValueError(f"{name}: unknown job '{job}'")
        for option in options.split():
            key, _, value = option.partition("=")
            if option not in FLAGS and not (value and (key in SETTINGS or key.isupper())):
                raise ValueError(f"{name}: unknown option '{option}'")
        yield from expand(
            Suite(name, job, int(seconds.lstrip("~")), options.split(), tests, subject))


def read_table() -> list[Suite]:
    return list(parse(TABLE.read_text(encoding="utf-8")))


def ctest_entry(suite: Suite, build: str) -> str:
    if suite.is_command:
        # These mostly compute, so they yield the CPU to the suites that use real clocks.
        folder, command = ROOT, ["nice", *shlex.split(suite.tests)[1:]]
    else:
        folder = ROOT / "tests" / suite.folder
        command = [sys.executable, "-B", "-m", "unittest", "-v", *suite.python_names]
        if suite.folder != "house" and (suite.runs_daemon or suite.folder == "e2e"):
            command.insert(0, str(ROOT / "tests/e2e/isolated.sh"))
    # An early suite can run while the test programs and earlier releases are still being built.
    is_early = not suite.programs and not suite.values("release")
    properties = {
        "WORKING_DIRECTORY": folder,
        "ENVIRONMENT": ";".join(["PYTHONDONTWRITEBYTECODE=1", *suite.environment,
                                 *["SCRIMP_PARALLEL=1"] * (not suite.is_alone)]),
        "LABELS": ";".join([f"job-{suite.job}", *["early"] * is_early]),
        "TIMEOUT": max(TIMEOUT_SECONDS_MIN, TIMEOUT_FACTOR * suite.seconds),
        "RUN_SERIAL": suite.is_alone,
        # ctest starts the highest cost first. Suites that run alone leave CPU time for the builds.
        "COST": suite.seconds + 10_000 * suite.is_alone,
        "RESOURCE_LOCK": ";".join(suite.values("lock"))}

    def quoted(words: Iterable[object]) -> str:
        return " ".join(f"[=[{word}]=]".replace("@/", f"{build}/") for word in words)

    settings = (word for pair in properties.items() if pair[1] for word in pair)
    return (f"add_test({quoted([suite.name, *command])})\n"
            f"set_tests_properties({suite.name} PROPERTIES {quoted(settings)})")


def needs_of(suite: Suite) -> Iterator[str]:
    """Yields lines for scripts/test.sh. The first word of a line is the kind of need."""
    if suite.runs_daemon:
        yield "daemon"
    if suite.folder in ("e2e", "interop"):
        for name in suite.python_names:
            yield f"file tests/{suite.folder}/{name.partition('.')[0]}.py"
    if {"optimized", "packages", "full"} & set(suite.options):
        yield "optimized"
    yield from (flag for flag in ("packages", "oldest") if flag in suite.options)
    yield from (f"program {program}" for program in suite.programs)
    yield from (f"release {commit}" for commit in suite.values("release"))
    yield from (f"build {build.replace(':', ' ')}" for build in suite.values("needs"))
    for preset, program in re.findall(r"\bbuild/(\w+)/([\w-]+)", suite.tests):
        yield f"build {preset} {program}"


def main(verb: str = "", *arguments: str) -> None:
    suites = read_table()
    if verb == "ctest":
        lines = [ctest_entry(suite, *arguments) for suite in suites]
    elif verb == "needs":
        lines = [need for suite in suites if suite.name in arguments for need in needs_of(suite)]
    elif verb == "file-needs":
        lines = [need for suite in suites if "full" not in suite.options
                 and {name.partition(".")[0] for name in suite.python_names} & set(arguments)
                 for need in needs_of(suite)]
    elif verb == "jobs":
        lines = list(JOBS)
    elif verb == "parallel":
        lines = [str(PARALLEL_SUITES)]
    else:
        sys.exit(__doc__)
    print(*dict.fromkeys(lines), sep="\n")


if __name__ == "__main__":
    main(*sys.argv[1:])
