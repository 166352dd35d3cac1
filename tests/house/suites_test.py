"""Every test, fault and event has a job in tests/suites.txt, and every job fits into its time."""

import ast
import importlib
import json
import os
import pathlib
import re
import subprocess
import sys
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
FOLDERS = ("e2e", "house", "interop", "nginx")
sys.path[:0] = [str(ROOT / "scripts"), *(str(ROOT / "tests" / folder) for folder in FOLDERS)]

import suites  # noqa: E402

TABLE = suites.read_table()
CI_RUN_SECONDS = 50 * 60
JOB_SECONDS_MAX = 4 * 60 * 60
RUN_BY_LINT = {"lint_test"}


def modules():
    return {path.stem: path for folder in FOLDERS
            for path in (ROOT / "tests" / folder).glob("*_test.py")}


def classes_in(tests):
    """Yields "module.Class" for each test of a unittest suite."""
    for test in tests:
        if isinstance(test, unittest.TestSuite):
            yield from classes_in(test)
        else:
            yield test.id().rpartition(".")[0]


def classes_of(name):
    importlib.import_module(name.partition(".")[0])  # The loader would hide an import error.
    return set(classes_in(unittest.defaultTestLoader.loadTestsFromName(name)))


def classes_without_job(table):
    existing = set().union(*map(classes_of, modules().keys() - RUN_BY_LINT))
    return sorted(existing.difference(*(classes_of(name) for suite in table
                                        for name in suite.python_names)))


def programs_without_job(table):
    layers = {path.relative_to(ROOT / "src").parts[0] for path in ROOT.glob("src/**/*_test.cc")}
    cmake = (ROOT / "tests/CMakeLists.txt").read_text()
    tools = re.findall(r"^scrimp_test_tool\((\w+)", cmake, re.M)
    return sorted({"sim_test", *tools, *(f"{layer}_test" for layer in layers)}.difference(
        *(suite.programs for suite in table)))


def rows_of(table, module):
    return [suite for suite in table
            if module in {name.partition(".")[0] for name in suite.python_names}]


def forms_without_job(table):
    """Yields the modules that have a full form or slow tests, if no row selects those."""
    for module, path in modules().items():
        imported = re.search(r"^from harness\.size import (.*)", path.read_text(), re.M)
        names = set(imported[1].split(", ")) if imported else set()
        options = {option for suite in rows_of(table, module) for option in suite.options}
        if names & {"WHOLE", "size"} and "full" not in options:
            yield f"{module} --full"
        if "slow" in names and not options & {"slow", "full"}:
            yield f"{module} (slow)"


def planned_by(table, module, expression):
    """Evaluates the expression in the module for each of its rows, and returns the union."""
    planned = set()
    clean = {name: value for name, value in os.environ.items() if not name.startswith("SCRIMP_")}
    for settings in {tuple(suite.environment) for suite in rows_of(table, module)}:
        script = f"import json; from {module} import *; print(json.dumps({expression}))"
        planned.update(json.loads(subprocess.check_output(
            ["env", *settings, sys.executable, "-B", "-c", script], cwd=ROOT / "tests/e2e",
            env=clean)))
    return planned


def functions_with(parameters, *files):
    """Returns the public functions that have exactly these parameters."""
    return {node.name for file in files
            for node in ast.walk(ast.parse((ROOT / "tests/e2e" / file).read_text()))
            if isinstance(node, ast.FunctionDef) and not node.name.startswith("_")
            and [each.arg for each in node.args.args] == parameters}


def events_without_job(table):
    return (functions_with(["self", "event"], "zero_loss_test.py")
            - planned_by(table, "zero_loss_test", "[EVENTS[row] for row in PLANNED]"))


def faults_without_job(table):
    return (functions_with(["scene"], *ROOT.glob("tests/e2e/harness/unattended/*.py"))
            - planned_by(table, "unattended_test", "PLANNED"))


def seconds_of(table, job):
    rows = [suite for suite in table if suite.job == job]
    shared = [suite.seconds for suite in rows if not suite.is_alone]
    return (sum(suite.seconds for suite in rows if suite.is_alone)
            + max(sum(shared) / suites.PARALLEL_SUITES, *shared, 0))


class Jobs(unittest.TestCase):
    def test_every_test_class_and_program_has_a_job(self):
        self.assertEqual(classes_without_job(TABLE) + programs_without_job(TABLE), [])

    def test_every_full_form_and_slow_test_has_a_job(self):
        self.assertEqual(list(forms_without_job(TABLE)), [])

    def test_every_event_and_fault_has_a_job(self):
        self.assertEqual(events_without_job(TABLE) | faults_without_job(TABLE), set())

    def test_every_site_option_is_crossed_with_the_events(self):
        options = importlib.import_module("harness.crossed.options")
        schema = json.loads((ROOT / "packaging/scrimplb.schema.json").read_text())
        self.assertCountEqual([*options.CROSSED, *options.OLDER_THAN_THE_TABLE],
                              schema["definitions"]["application"]["properties"])

    def test_names_are_unique(self):
        names = [suite.name for suite in TABLE]
        self.assertEqual({name for name in names if names.count(name) > 1}, set())

    def test_ci_runs_no_full_form(self):
        self.assertEqual([suite.name for suite in TABLE
                          if "full" in suite.options and suite.job in ("main", "ci")], [])

    def test_ci_and_the_nightly_job_take_four_hours_at_most(self):
        self.assertLessEqual(CI_RUN_SECONDS + seconds_of(TABLE, "nightly"), JOB_SECONDS_MAX)

    def test_each_job_fits_on_one_runner_and_is_in_the_workflow(self):
        workflow = (ROOT / ".github/workflows/ci.yml").read_text()
        for job in suites.JOBS[2:]:
            self.assertLessEqual(seconds_of(TABLE, job), JOB_SECONDS_MAX, job)
            self.assertIn(f'"{job}"', workflow)

    def test_ci_upgrades_from_the_latest_release(self):
        latest = importlib.import_module("harness.released").LATEST_RELEASE
        self.assertIn([latest], [suite.values("release") for suite in rows_of(TABLE, "upgrade_test")
                                 if suite.job == "ci"])


class EveryRuleCanFail(unittest.TestCase):
    SHORT = [suite for suite in TABLE if not {"full", "slow"} & set(suite.options)]

    def test_a_missing_row_is_reported(self):
        table = [suite for suite in TABLE if suite.name not in ("e2e_notify", "bounds")]
        self.assertEqual(classes_without_job(table), ["notify_test.Notify"])
        self.assertEqual(programs_without_job(table), ["bounds"])

    def test_missing_full_forms_are_reported(self):
        self.assertLessEqual({"crowd_test --full", "sites_test (slow)"},
                             set(forms_without_job(self.SHORT)))
        self.assertIn("vanished", events_without_job(self.SHORT))
        self.assertIn("cut_all_power", faults_without_job(self.SHORT))

    def test_an_invalid_row_is_rejected(self):
        for row, error in (("a | | 1 | | a_test | subject", "needs a name, job"),
                           ("a | weekly | 1 | | a_test | subject", "unknown job"),
                           ("a | ci | 1 | lonely | a_test | subject", "unknown option")):
            with self.assertRaisesRegex(ValueError, error):
                list(suites.parse(row))


class Sanitizers(unittest.TestCase):
    def test_a_report_fails_a_suite_that_otherwise_passes(self):
        for script, status in (('echo planted >"${ASAN_OPTIONS#log_path=}.1"', 1), ("true", 0)):
            done = subprocess.run([ROOT / "tests/e2e/isolated.sh", "sh", "-c", script], text=True,
                                  capture_output=True, check=False)
            self.assertEqual((done.returncode, "planted" in done.stderr), (status, bool(status)))


if __name__ == "__main__":
    unittest.main()
