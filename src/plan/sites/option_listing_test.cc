#include "plan/sites/option_listing.h"

#include <array>

#include "plan/sites/machine_test.h"

namespace scrimp::plan {
namespace {

std::string listing_of(const std::string& file, const std::string& members) {
    const std::array keys{KeySpec{.name = "allow", .shown = Shown::All},
                          KeySpec{.name = "deny", .shown = Shown::All},
                          KeySpec{.name = "basic-auth"}, KeySpec{.name = "request-headers"}};
    const MachineFacts machine =
        tests::machine_with({{file, "{'domains':['a.x']," + members + "}"}});
    return list_options(tests::site_of("a.x"), machine, keys).value();
}

TEST(OptionListing, shows_the_values_of_the_site_and_its_paths_without_secrets) {
    EXPECT_EQ(listing_of("a",
                         "'allow':['10.0.0.0/8','::1/128'],'request-headers':{'x-key':'secret'},"
                         "'path-options':[{'path':'/admin',"
                         "'basic-auth':['ann:$1$salt$0123456789012345678901']}]"),
              "a.x (defined in /d/a.json)\n"
              "  allow                10.0.0.0/8 ::1/128\n"
              "  request-headers      x-key (values hidden)\n"
              "a.x/admin\n"
              "  basic-auth           ann (passwords hidden)\n"
              "\nOther options, which have their default values:\n"
              "  basic-auth deny\n\n"
              "To change an option:  scrimplb set a.x KEY VALUE\n"
              "To remove an option:  scrimplb unset a.x KEY\n"
              "For their meanings:   scrimplb help serve\n");
}

TEST(OptionListing, says_where_to_change_a_site_that_set_cannot_change) {
    for (const auto& [file, place] :
         {std::pair("container", "label scrimplb.KEY"), std::pair("main", "edit /d/main.json")}) {
        const std::string text = listing_of(file, "'deny':['10.0.0.0/8']");
        EXPECT_NE(text.find("deny                 10.0.0.0/8\n"), std::string::npos) << text;
        EXPECT_NE(text.find(place), std::string::npos) << text;
    }
}

}  // namespace
}  // namespace scrimp::plan
