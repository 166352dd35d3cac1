"""A source means the same in any batch (cmake/batches.cmake). Its private names are visible to the
sources that follow it in the batch, where they could hide or overload another declaration."""

import collections
import re
import unittest

from house_test import layer_of, tracked, without_comments_and_strings
from lint_test import private_names

TYPE = r"^(?:struct|class|enum class|using) (\w+)\b(?![;:]\S|;)"
FUNCTION_OR_CONSTANT = r"^(?:\[\[nodiscard\]\] |inline |void |bool )[^=({\n]*?\b(\w+)(?: =|\(|\{)"


def declared_names(header):
    """Yields (namespace, name) for the header's declarations at namespace scope."""
    for namespace, body in re.findall(r"^namespace ([\w:]+) \{$(.*?)(?=^namespace |\Z)",
                                      without_comments_and_strings(header), re.M | re.S):
        for pattern in (TYPE, FUNCTION_OR_CONSTANT):
            yield from ((namespace, name) for name in re.findall(pattern, body, re.M))


def clashes(sources):
    owners = collections.defaultdict(list)
    for path, text in sources.items():
        if path.endswith(".h"):
            for key in declared_names(text):
                owners[key].append(path)
    for path, text in sources.items():
        if not path.endswith(".cc") or layer_of(path) == "programs":
            continue
        for namespace, name in sorted(private_names(text)):
            for other in {*owners[namespace, name], *owners["scrimp", name]}:
                alias = re.search(rf"^using {name} = .*", text, re.M)
                if alias and alias[0] in sources[other]:
                    continue
                if other.endswith(".h") or layer_of(other) == layer_of(path):
                    yield f"{path}: {other} also declares '{name}'; rename the private one"
            owners[namespace, name].append(path)


class PrivateNames(unittest.TestCase):
    def test_no_two_sources_of_a_layer_share_one(self):
        sources = {path: text for path, text in tracked("src/*.cc", "src/*.h").items()
                   if not path.endswith(("_test.cc", "_test.h"))}
        found = list(clashes(sources))
        self.assertFalse(found, "\n" + "\n".join(found))

    def test_a_repeated_or_hiding_name_is_reported(self):
        source = "namespace scrimp::app {\nnamespace {\nusing Json = int;\n}  // namespace\n"
        header = "namespace scrimp {\nusing Json = long;\n"
        self.assertFalse(list(clashes({"src/app/a.cc": source})))
        self.assertTrue(list(clashes({"src/app/a.cc": source,
                                      "src/app/b.cc": source.replace("int", "long")})))
        self.assertTrue(list(clashes({"src/app/a.cc": source, "src/text/json.h": header})))


if __name__ == "__main__":
    unittest.main()
