#include "admin/views/lists.h"

#include <gtest/gtest.h>

#include "text/json.h"

namespace scrimp::admin {
namespace {

TEST(Seeds, are_a_table_and_a_list) {
    using std::chrono::seconds;
    const SeedsView view{{{"file", "10.0.0.5:9999", seconds{0}},
                          {"file", "10.0.0.6:9999", seconds{7200}, true},
                          {"dns", "[fd00::7]:9999"}},
                         {{"s3", "no such bucket"}}};
    EXPECT_EQ(seeds_text(view),
              "PROVIDER  ADDRESS         AGE  STATE\n"
              "file      10.0.0.5:9999   0 s  good\n"
              "file      10.0.0.6:9999   2 h  expired\n"
              "dns       [fd00::7]:9999  -    good\n");
    const Json json = parse_json(seeds_json(view)).value();
    EXPECT_EQ(json["seeds"][1]["age_seconds"], 7200);
    EXPECT_EQ(json["seeds"][1]["expired"], true);
    EXPECT_FALSE(json["seeds"][2].contains("age_seconds"));
    EXPECT_EQ(json["faults"][0]["provider"], "s3");
    EXPECT_EQ(seeds_text({}), "no seed is published\n");
}

}  // namespace
}  // namespace scrimp::admin
