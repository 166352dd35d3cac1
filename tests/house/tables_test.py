"""Tables in the documentation that point at code stay true: what they name is there."""

import pathlib
import re
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]


def rows(text):
    """The cells of each row of each table, headings left out."""
    for line in text.split("\n"):
        cells = [cell.strip() for cell in line.strip("|").split("|")]
        if line.startswith("|") and not set("".join(cells)) <= {"-"}:
            yield cells


def last_name(qualified):
    """`Keeper` of `seed::Keeper`, `operator<=>` and the like as they stand."""
    return qualified.split("::")[-1]


def names_not_in_their_headers(text, read):
    moved = dict(re.findall(r"(?m)^([\w/.]+)=(.+)$", read_file("cmake/public_headers.txt")))
    for cells in rows(text):
        headers = re.findall(r"`([\w/]+\.h)`", cells[-1])
        if not headers:
            continue
        contents = "\n".join(read(f"src/{moved.get(header, header)}") for header in headers)
        for name in re.findall(r"`(\w+::[\w:<=>]+)`", cells[1]):
            if last_name(name) not in contents:
                yield f"{cells[0]}: no '{name}' in {', '.join(headers)}"


def tests_that_are_not_there(text, read):
    """A proof is written `FILE: NAME`, NAME a test function or `Suite.name` as ctest lists it."""
    for line in text.split("\n"):
        for file, name in re.findall(r"`([\w/]+\.(?:py|cc)): ([\w.]+)`", line):
            suite, _, test = name.rpartition(".")
            contents = read(file)
            planted = f"TEST({suite}, {test})" if file.endswith(".cc") else f"def {test}("
            fixture = f"TEST_F({suite}, {test})"
            if not re.sub(r"\s+", " ", contents).replace("( ", "(").count(planted) and \
                    fixture not in contents:
                yield f"no test '{name}' in {file}"


def rows_without_proof(text):
    for cells in rows(text):
        if cells[-1] != "shown by" and not re.search(r"`[^`]+`", cells[-1]):
            yield cells[0]


def capabilities_not_listed(text, sources):
    """A capability that a test grants to a node needs a row that also names the test's file."""
    for name, source in sources.items():
        for capability in re.findall(r'"(CAP_[A-Z_]+)"', source):
            if not re.search(rf"^\|.*`{re.escape(name)}`.*`{capability}`", text, re.M):
                yield f"{name}: tests/README.md does not list its exception {capability}"


def alerts_not_as_documented(text, rules, tests):
    """Each alert has a row with its severity, and a test that it can be raised."""
    told = {cells[0].strip("`"): cells[1] for cells in rows(text) if len(cells) == 3
            and cells[0].startswith("`Scrimplb")}
    there = dict(re.findall(r"- alert: (\w+)\n(?:.*\n)*?        labels: \{severity: (\w+)\}", rules))
    for name in sorted(told.keys() | there.keys()):
        if told.get(name) != there.get(name):
            yield f"{name}: documented as {told.get(name)}, and is {there.get(name)}"
        if name not in tests:
            yield f"{name}: nothing tests it"


def reasons_not_as_documented(text, header):
    """Each word that a problem may have as its reason has one row, and no other has."""
    reasons = re.findall(r'string_view \w+ = "([^"]+)"', header)
    told = [cells[1].strip("`") for cells in rows(text)
            if len(cells) == 3 and re.fullmatch(r"[45]\d\d", cells[0])]
    for reason in sorted(set(reasons) ^ set(told)):
        yield f"'{reason}' is " + ("not documented" if reason in reasons else "no reason")
    for reason in sorted(set(told)):
        if told.count(reason) > 1:
            yield f"'{reason}' has several rows"


def read_file(path):
    file = ROOT / path
    return file.read_text(encoding="utf-8") if file.is_file() else ""


class TheTables(unittest.TestCase):
    def holds(self, complaints):
        found = list(complaints)
        self.assertFalse(found, "\n" + "\n".join(found))

    def test_the_library_has_every_name_that_its_table_promises(self):
        text = read_file("tests/library.md")
        self.assertGreater(len(list(rows(text))), 25)
        self.holds(names_not_in_their_headers(text, read_file))

    def test_every_promise_of_the_original_names_tests_that_are_there(self):
        text = read_file("tests/original.md")
        self.assertGreater(len(list(rows(text))), 60)
        self.holds(rows_without_proof(text))
        self.holds(tests_that_are_not_there(text, read_file))

    def test_what_other_pages_claim_names_tests_that_are_there(self):
        text = read_file("tests/README.md")
        self.assertGreater(text.count("_test.py: "), 15)
        self.holds(tests_that_are_not_there(text, read_file))

    def test_every_reason_of_a_problem_is_documented_and_no_other(self):
        header = read_file("src/admin/http/http.h").partition("namespace scrimp::admin::reason")[2]
        self.assertGreater(header.count("string_view"), 15)
        self.holds(reasons_not_as_documented(read_file("docs/commands.md"), header))

    def test_every_capability_of_a_tested_node_is_listed(self):
        for path in (ROOT / "tests").rglob("*.py"):
            if path.parent.name != "house":
                self.holds(capabilities_not_listed(
                    read_file("tests/README.md"), {path.name: path.read_text(encoding="utf-8")}))

    def test_every_alert_is_documented_and_tested(self):
        rules = read_file("packaging/monitoring/alerts.yml")
        self.assertGreater(rules.count("- alert: "), 10)
        self.holds(alerts_not_as_documented(
            read_file("packaging/monitoring/README.md"), rules,
            read_file("packaging/monitoring/alerts_test.yml")))


class EveryRuleCanFail(unittest.TestCase):
    def test_a_capability_that_is_not_listed(self):
        row = "| `a_test.py` | `CAP_KILL` | a reason |"
        self.assertFalse(list(capabilities_not_listed(row, {"a_test.py": '"CAP_KILL"'})))
        self.assertTrue(list(capabilities_not_listed(row, {"b_test.py": '"CAP_KILL"'})))

    def test_a_name_that_is_gone(self):
        row = "| `Seed` | `seed::Seed` | `seed/document.h` |"
        self.assertTrue(list(names_not_in_their_headers(row, lambda _: "struct Other {}")))
        self.assertFalse(list(names_not_in_their_headers(row, lambda _: "struct Seed {}")))

    def test_a_test_that_is_gone_and_a_row_without_any(self):
        row = "| a promise | `tests/e2e/a_test.py: test_b` |"
        self.assertTrue(list(tests_that_are_not_there(row, lambda _: "def test_c(self):")))
        self.assertFalse(list(tests_that_are_not_there(row, lambda _: "def test_b(self):")))
        self.assertTrue(list(rows_without_proof("| a promise | trust us |")))

    def test_an_alert_that_is_not_told_or_not_tested(self):
        text = "| `ScrimplbA` | warning | a |\n| `ScrimplbB` | warning | a |\n"
        rules = "".join(f"- alert: Scrimplb{name}\n        expr: a\n        labels: {{severity: warning}}\n"
                        for name in "AC")
        self.assertEqual(list(alerts_not_as_documented(text, rules, "ScrimplbA ScrimplbB")),
                         ["ScrimplbB: documented as warning, and is None",
                          "ScrimplbC: documented as None, and is warning",
                          "ScrimplbC: nothing tests it"])

    def test_a_reason_that_is_not_told_and_one_that_is_not_there(self):
        header = 'inline constexpr std::string_view busy = "busy";\n'
        row = "| 503 | `busy` | it has to do |\n"
        self.assertFalse(list(reasons_not_as_documented(row, header)))
        self.assertEqual(list(reasons_not_as_documented(row * 2, header)), ["'busy' has several rows"])
        self.assertEqual(list(reasons_not_as_documented("| 404 | `gone` | x |", header)),
                         ["'busy' is not documented", "'gone' is no reason"])


if __name__ == "__main__":
    unittest.main()
