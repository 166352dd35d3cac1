#include "problems/problem.h"

#include <gtest/gtest.h>

#include <set>

#include "problems/catalogue.h"
#include "problems/cluster_kinds.h"
#include "text/struct_fields.h"

namespace scrimp::problems {
namespace {

const Problem offline{&machine_offline, "home", "home is offline.", "Switch it on."};

TEST(Problem, joins_cause_and_fix) {
    EXPECT_EQ(offline.text(), "home is offline. Switch it on.");
}

TEST(Problem, survives_a_message_to_another_node) {
    EXPECT_EQ(read_struct<Problem>(struct_json(offline)), offline);
    EXPECT_EQ(read_struct<Problem>(struct_json(Problem{})), Problem{});
}

TEST(Problem, keeps_the_texts_of_a_code_from_a_newer_version) {
    const auto read =
        read_struct<Problem>({{"code", "new-thing"}, {"cause", "A\x1b[2J."}, {"fix", "B."}});
    ASSERT_TRUE(read);
    EXPECT_EQ(read->code(), "unclassified");
    EXPECT_EQ(read->cause.find('\x1b'), std::string::npos);
    EXPECT_EQ(read->fix, "B.");
}

TEST(Catalogue, has_unique_codes_that_are_valid_anchors_and_label_values) {
    std::set<std::string_view> codes;
    for (const Area& area : catalogue()) {
        for (const ProblemKind* const kind : area.kinds) {
            EXPECT_TRUE(codes.insert(kind->code).second) << kind->code;
            EXPECT_EQ(kind->code.find_first_not_of("abcdefghijklmnopqrstuvwxyz-"),
                      std::string_view::npos);
            EXPECT_EQ(&kind_with_code(kind->code), kind);
            EXPECT_TRUE(kind->help.ends_with('.')) << kind->code;
        }
    }
}

}  // namespace
}  // namespace scrimp::problems
