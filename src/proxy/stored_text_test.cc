#include "proxy/generator/stored_text.h"

#include <string>

#include <gtest/gtest.h>

#include "base/replace.h"
#include "proxy/engines.h"
#include "proxy/generator/input_note.h"
#include "proxy/generator/verify.h"
#include "service/application/metadata.h"
#include "service/table/guard_record.h"
#include "text/json.h"

namespace scrimp::proxy {
namespace {

class StoredText : public testing::TestWithParam<const char*> {
  protected:
    void SetUp() override {
        const auto application = service::parse_application(*parse_json(
            R"({"name": "wiki", "listen-port": "443", "application-port": "8080",
                "protocol": "http", "domains": ["wiki.example"], "allow": ["192.0.2.0/24"]})"));
        ASSERT_TRUE(application);
        table.routes.push_back(
            {*application, {{.member_name = "", .endpoint = *parse_endpoint("10.0.0.6:8080")}}});
        const auto rendered = generator.render(table, options);
        ASSERT_TRUE(rendered) << rendered.error().message;
        text = rendered->text;
        note = input_note(table, options);
    }

    const Generator& generator = *find_generator(GetParam());
    RenderOptions options{.tls_chain_path = "/etc/ssl/chain.pem",
                          .tls_key_path = "/etc/ssl/chain.pem",
                          .target_path = "/lb/proxy.conf"};
    service::RoutingTable table;
    std::string text;
    std::string note;
};

TEST_P(StoredText, is_kept_if_the_helper_accepts_it_or_it_has_no_note) {
    options.away = {*service::Domain::parse("gone.example")};
    for (const std::string& stored : {text + note, "of another version\n" + text}) {
        const auto again = render_if_outdated(generator, stored, options, "");
        ASSERT_TRUE(again) << again.error().message;
        EXPECT_FALSE(*again);
    }
}

TEST_P(StoredText, of_another_version_is_rendered_again_with_its_access_rules) {
    const auto again = render_if_outdated(generator, "of another version\n" + text + note, options,
                                          service::render_guard_record(table));
    ASSERT_TRUE(again && *again);
    EXPECT_EQ((*again)->text, text + note);
    EXPECT_NE(without_input_note((*again)->text).find("192.0.2.0/24"), std::string::npos);
}

TEST_P(StoredText, that_uses_the_ca_directory_is_rendered_again_with_the_bundle) {
    options.uses_ca_directory = true;
    const std::string stored = text + input_note(table, options);
    ASSERT_NE(stored, text + note);
    const auto again = render_if_outdated(generator, stored, options, "");
    ASSERT_TRUE(again && *again);
    EXPECT_EQ((*again)->text, text + note);
}

TEST_P(StoredText, follows_a_setting_that_has_changed) {
    options.tls_profile = TlsProfile::Modern;
    const auto again = render_if_outdated(generator, text + note, options, "");
    ASSERT_TRUE(again && *again);
    const auto verified = check_rendering(generator, (*again)->text, options);
    EXPECT_TRUE(verified) << verified.error().message;
}

TEST_P(StoredText, with_a_damaged_access_rule_is_rejected) {
    replace_all(note, "192.0.2.0/24", "192.0.2.0/99");
    EXPECT_FALSE(render_if_outdated(generator, text + note, options, ""));
}

TEST_P(StoredText, with_a_weaker_access_rule_than_its_guard_record_is_rejected) {
    replace_all(note, "192.0.2.0/24", "192.0.0.0/16");
    const auto again =
        render_if_outdated(generator, text + note, options, service::render_guard_record(table));
    ASSERT_FALSE(again);
    EXPECT_NE(again.error().message.find("access rules of wiki.example"), std::string::npos);
}

INSTANTIATE_TEST_SUITE_P(Proxies, StoredText, testing::Values("nginx", "haproxy", "caddy"));

}  // namespace
}  // namespace scrimp::proxy
