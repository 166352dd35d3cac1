#include "app/config/sections.h"

#include <fstream>

#include <gtest/gtest.h>

#include "app/config/config.h"
#include "base/scratch_directory_test.h"

namespace scrimp::app {
namespace {

class ConfigCustom : public testing::Test {
  protected:
    Result<Config> read(const std::string& members) const {
        return parse_config(
            R"({"lb":true,"provider":"dummy","resolver":"dummy","load-balancer-config":{)" +
                members + R"(,"generator-target":"/etc/proxy.conf"}})",
            "scrimp.json", {.host_name = "lb1", .state_directory = "", .read_directory = {}});
    }
    /// With a template of that text.
    Result<Config> filled(const std::string& text, const std::string& more = "") const {
        std::ofstream(file_) << text;
        return read(R"("generator":"custom","template":")" + file_ + '"' + more);
    }
    std::string refusal(const Result<Config>& config) const {
        return config ? "" : config.error().message;
    }

    ScratchDirectory scratch_;
    std::string file_ = (scratch_.path() / "own.mustache").string();
    const std::string place_ = "scrimp.json: load-balancer-config.template: ";
};

TEST_F(ConfigCustom, reads_a_template_and_warns_of_commands_that_nobody_named) {
    const auto config = filled("{{#applications}}{{name}}{{/applications}}");
    ASSERT_TRUE(config) << config.error().message;
    EXPECT_EQ(config->load_balancer_config.render.template_text,
              "{{#applications}}{{name}}{{/applications}}");
    ASSERT_EQ(config->warnings.size(), 2u);
    EXPECT_NE(config->warnings[0].find("no reload-command"), std::string::npos);
    EXPECT_NE(config->warnings[1].find("no check-command"), std::string::npos);
    EXPECT_TRUE(filled("{{name}}", R"(,"check-command":[],"reload-command":[])")->warnings.empty());
}

TEST_F(ConfigCustom, names_a_template_that_is_not_there_or_holds_nothing) {
    EXPECT_TRUE(refusal(filled("")).starts_with(place_ + "there is nothing in " + file_));
    EXPECT_TRUE(refusal(read(R"("generator":"custom","template":"/nowhere")"))
                    .starts_with(place_ + "there is no file /nowhere"));
    EXPECT_TRUE(
        refusal(read(R"("generator":"custom")")).starts_with(place_ + "the custom generator"));
}

TEST_F(ConfigCustom, finds_mistakes_in_a_template) {
    EXPECT_TRUE(refusal(filled("{{#applications}}{{nme}}{{/applications}}"))
                    .starts_with(place_ + "there is no 'nme' (did you mean 'name'?)"));
    EXPECT_TRUE(refusal(filled("{{#applications}}")).starts_with(place_ + "Unclosed"));
}

TEST_F(ConfigCustom, wants_no_template_beside_another_generator) {
    std::ofstream(file_) << "text";
    EXPECT_EQ(refusal(read(R"("generator":"nginx","template":")" + file_ + '"')),
              place_ + "is for the generator custom only, but the generator is 'nginx'");
}

TEST_F(ConfigCustom, keeps_out_who_is_guarded_in_a_way_that_the_template_does_not_know) {
    const auto config = filled("{{#applications}}{{#allow}}{{network}}{{/allow}}{{/applications}}");
    EXPECT_EQ(config->load_balancer_config.policy.unheeded,
              (std::vector<std::string_view>{"verify-backend", "deny", "basic-auth", "forward-auth",
                                             "strip-prefix", "redirect-to", "tls-passthrough",
                                             "client-ca", "folder", "application-socket"}));
}

TEST_F(ConfigCustom, takes_another_text_for_a_change_that_needs_a_restart) {
    const auto before = filled("one")->fixed;
    EXPECT_EQ(filled("one")->fixed, before);
    EXPECT_NE(filled("two")->fixed, before);
}

}  // namespace
}  // namespace scrimp::app
