#include "seed/document.h"

#include <gtest/gtest.h>

namespace scrimp::seed {
namespace {

std::vector<std::string> seeds_in(std::string_view text) {
    const auto read = parse_edited_seeds(text);
    EXPECT_TRUE(read) << read.error().message;
    std::vector<std::string> told;
    for (const Seed& each : read ? read->seeds : std::vector<Seed>()) {
        told.push_back(each.endpoint.text());
    }
    if (read) told.insert(told.end(), read->skipped.begin(), read->skipped.end());
    return told;
}

using Told = std::vector<std::string>;

TEST(EditedSeeds, may_lack_the_port_or_have_it_in_the_address) {
    const Told one{"10.0.0.5:9999"};
    for (const char* const text :
         {R"({"seeds":[{"address":"10.0.0.5"}]})", R"({"seeds":["10.0.0.5:9999"]})",
          R"({"seeds":[{"address":"10.0.0.5:9999"}]})", R"({"seeds":"10.0.0.5"})",
          R"(["10.0.0.5"])", R"({"seeds":[{"address":"10.0.0.5:9999","port":9999}]})",
          R"({"Seeds":[{"Address":" 10.0.0.5 ","Port":"9999"},], // ours
             })"}) {
        EXPECT_EQ(seeds_in(text), one) << text;
    }
    EXPECT_EQ(seeds_in(R"({"seeds":["[fd00::7]:80","fd00::7","fd00::7:1"]})"),
              (Told{"[fd00::7]:80", "[fd00::7]:9999", "[fd00::7:1]:9999"}));
}

TEST(EditedSeeds, may_have_an_address_on_each_line) {
    const Told two{"10.0.0.5:9999", "[fd00::7]:80"};
    for (const char* const text :
         {"10.0.0.5\n[fd00::7]:80\n", "# ours\r\n10.0.0.5:9999 # first\r\n\r\n[fd00::7]:80",
          "- 10.0.0.5\n- [fd00::7]:80"}) {
        EXPECT_EQ(seeds_in(text), two) << text;
    }
    EXPECT_FALSE(parse_edited_seeds("10.0.0.5\nlb.example.com\n"));
}

TEST(EditedSeeds, keep_what_balancers_wrote) {
    const std::vector<Seed> seeds{{*parse_endpoint("10.0.0.1:9999"), 1'700'000'000},
                                  {*parse_endpoint("[fd00::7:9999]:80")}};
    const auto read = parse_edited_seeds(render_seeds(seeds));
    ASSERT_TRUE(read);
    EXPECT_EQ(read->seeds, seeds);
    EXPECT_TRUE(parse_edited_seeds(R"({"seeds":null})")->seeds.empty());
}

TEST(EditedSeeds, are_named_where_they_cannot_be_read) {
    const std::string host_name =
        "seeds[0]: 'lb.example.com' is not an IP address; write the address, or use the provider "
        "dns "
        "for a host name";
    const std::string two_readings =
        "seeds[2]: 'fd00::7:9999' is ambiguous: the last part could be a port; write it as "
        "\"address\" and \"port\"";
    EXPECT_EQ(
        seeds_in(R"({"seeds":["lb.example.com", "10.0.0.5", "fd00::7:9999", 7, {"port":"1"},
                     {"address":"10.0.0.1:1","port":2}, {"address":"10.0.0.1","port":0},
                     "0.0.0.0"]})"),
        (Told{"10.0.0.5:9999", host_name, two_readings,
              "seeds[3]: must be an object with \"address\" and \"port\", not a number",
              "seeds[4]: has no \"address\"",
              "seeds[5]: '10.0.0.1:1' contains a port that differs from \"port\"; keep one of them",
              "seeds[6]: port: '0' is not a port from 1 to 65535",
              "seeds[7]: '0.0.0.0' is a wildcard address; use a specific IP address"}));
    EXPECT_EQ(
        parse_edited_seeds("seeds: none\n").error().message,
        "not a seeds document: line 1, column 1: invalid JSON: the text must begin with { or [");
    EXPECT_EQ(parse_edited_seeds("{}").error().message,
              "not a seeds document: the key 'seeds' is missing");
}

}  // namespace
}  // namespace scrimp::seed
