#include "proxy/custom/template.h"

#include <gtest/gtest.h>

namespace scrimp::proxy {
namespace {

service::RoutingTable two_backends() {
    service::Options said;
    said.request_headers = {{.name = "X-A", .value = "a&b<c>"}};
    service::Application web{.name = *service::Name::parse("web"),
                             .listen_port = 443,
                             .application_port = 8080,
                             .protocol = service::Protocol::Http,
                             .domains = {*service::Domain::parse("*.a.example")},
                             .options = service::SharedOptions(std::move(said))};
    return {
        .revision = 1,
        .routes = {
            {.application = std::move(web),
             .upstreams = {{.member_name = "b1", .endpoint = *parse_endpoint("10.0.0.1:8080")},
                           {.member_name = "b2", .endpoint = *parse_endpoint("[fd00::7]:8080")}}}}};
}

RenderOptions with(std::string text) {
    return {.tls_chain_path = "/c", .tls_key_path = "/k", .template_text = std::move(text)};
}

Result<Rendered> made_by(std::string text) {
    return render_custom(two_backends(), with(std::move(text)));
}

std::string text_by(std::string text) {
    const auto made = made_by(std::move(text));
    return made ? made->text : made.error().message;
}

TEST(CustomGenerator, fills_a_template_with_applications_and_who_serves_them) {
    EXPECT_EQ(text_by("{{#applications}}{{name}} on {{listen_port}}:"
                      "{{#upstreams}} {{endpoint}}{{^last}},{{/last}}{{/upstreams}}"
                      "{{#domains}} {{domain}}{{#wildcard}} below {{suffix}}{{/wildcard}}"
                      "{{/domains}}{{/applications}}"),
              "web on 443: 10.0.0.1:8080, [fd00::7]:8080 *.a.example below a.example");
    EXPECT_EQ(text_by("{{#ports}}{{port}}{{#tls}} tls{{/tls}}{{/ports}}"), "443 tls");
}

TEST(CustomGenerator, prints_values_as_they_are) {
    EXPECT_EQ(text_by("{{#applications}}{{#request_headers}}{{value}}{{/request_headers}}"
                      "{{/applications}}"),
              "a&b<c>");
}

TEST(CustomGenerator, passes_over_what_is_not_said) {
    EXPECT_EQ(text_by("{{#applications}}{{#body_limit}}limit {{.}}{{/body_limit}}"
                      "{{^body_limit}}none{{/body_limit}}{{/applications}}"),
              "none");
}

TEST(CustomGenerator, names_a_text_by_a_generation_that_may_stand_in_it) {
    const auto made = made_by("# {{generation}}\n");
    ASSERT_TRUE(made);
    EXPECT_EQ(made->text, "# " + made->generation + "\n");
    EXPECT_EQ(*made_by("# {{generation}}\n"), *made);
    EXPECT_NE(made_by("## {{generation}}\n")->generation, made->generation);
}

TEST(CustomGenerator, says_what_is_wrong_with_a_template) {
    EXPECT_TRUE(text_by("").starts_with("template: the custom generator needs"));
    EXPECT_TRUE(text_by("{{#applications}}").starts_with("template: Unclosed section"));
    EXPECT_TRUE(text_by("{{aplications}}")
                    .starts_with("template: there is no 'aplications' (did you mean "
                                 "'applications'?)"));
    EXPECT_TRUE(text_by("{{> more}}").starts_with("template: has the partial 'more'"));
    EXPECT_TRUE(text_by(std::string(template_bytes_max + 1, ' ')).starts_with("template: is long"));
}

TEST(CustomGenerator, ends_a_template_whose_lists_multiply) {
    std::string text(8192, 'x');
    for (int i = 0; i < 40; ++i) text = "{{#upstreams}}" + text + "{{/upstreams}}";
    EXPECT_NE(text_by("{{#applications}}" + text + "{{/applications}}").find("sections are nested"),
              std::string::npos);
}

TEST(CustomGenerator, finds_a_mistake_in_a_section_that_no_table_of_today_enters) {
    const RenderOptions options = with("{{#applications}}{{nme}}{{/applications}}");
    EXPECT_TRUE(render_custom({}, options));
    EXPECT_FALSE(check_template(options));
    EXPECT_TRUE(check_template(with("{{#applications}}{{name}}{{/applications}}")));
}

TEST(CustomGenerator, finds_a_mistake_in_the_section_of_any_option) {
    for (const std::string section : {"#rate_limit", "#error_page", "^body_limit"}) {
        const std::string text = "{{" + section + "}}{{nme}}{{/" + section.substr(1) + "}}";
        EXPECT_FALSE(check_template(with("{{#applications}}" + text + "{{/applications}}")));
    }
}

TEST(CustomGenerator, gives_each_type_of_option_its_form) {
    const auto made = render_custom(
        example_table(),
        with("{{#applications}}{{^closed}}{{balance}} {{www}} {{sticky_cookie}} {{body_limit}} "
             "{{read_timeout_ms}} {{error_page}} {{#hsts}}hsts{{/hsts}} "
             "{{#paths}}{{path}}{{/paths}} {{#rate_limit}}{{period_seconds}}{{/rate_limit}}"
             "{{/closed}}{{/applications}}"));
    ASSERT_TRUE(made);
    EXPECT_EQ(made->text, "round-robin add c 1 1000 PHA+ hsts /a 1");
    EXPECT_EQ(text_by("{{#applications}}{{balance}}{{/applications}}"), "round-robin");
    EXPECT_FALSE(is_custom_name("maintenance_page"));
}

TEST(CustomGenerator, knows_the_guards_of_which_a_template_never_asks) {
    using Keys = std::vector<std::string_view>;
    EXPECT_EQ(
        check_template(with("{{name}}")),
        (Keys{"verify-backend", "allow", "deny", "basic-auth", "forward-auth", "strip-prefix",
              "redirect-to", "tls-passthrough", "client-ca", "folder", "application-socket"}));
    EXPECT_EQ(
        check_template(with("{{#applications}}{{#allow}}{{network}}{{/allow}}{{^deny}}{{/deny}}"
                            "{{! basic_auth }}{{#verify_backend}}{{/verify_backend}}"
                            "{{#forward_auth}}{{name}}{{/forward_auth}}{{client_ca}}{{redirect_to}}"
                            "{{/applications}}")),
        (Keys{"basic-auth", "strip-prefix", "tls-passthrough", "folder", "application-socket"}));
}

TEST(CustomGenerator, prints_names_of_members_that_need_no_quotes_and_are_still_their_own) {
    auto table = two_backends();
    table.routes[0].upstreams[0].member_name = "a \"b\"_c";
    const auto made = render_custom(
        table, with("{{#applications}}{{#upstreams}}{{member}} {{/upstreams}}{{/applications}}"));
    EXPECT_EQ(made->text, "a_20_22b_22_5fc b2 ");
}

}  // namespace
}  // namespace scrimp::proxy
