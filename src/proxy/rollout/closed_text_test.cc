// What each engine makes of places that are closed (service/table/places.h); that a
// request for one is answered with 503 the end-to-end tests prove.
#include <gtest/gtest.h>

#include "proxy/custom/template.h"
#include "proxy/engines.h"
#include "proxy/nginx/verify.h"
#include "proxy/rollout/fake_proxy_test.h"

namespace scrimp::proxy {
namespace {

service::Application application(std::string_view name, std::uint16_t port, std::string_view domain,
                                 std::vector<std::string> paths = {}) {
    return {.name = *service::Name::parse(name),
            .listen_port = port,
            .application_port = 8080,
            .domains = {*service::Domain::parse(domain)},
            .options = service::SharedOptions(service::Options{.paths = std::move(paths)})};
}

service::RoutingTable table(std::vector<service::Application> closed) {
    service::RoutingTable made{.revision = 1, .routes = {}, .closed = std::move(closed)};
    for (auto each : {application("all", 443, "*.apps.example"),
                      application("shop", 443, "shop.example", {"/"}),
                      application("whole", 443, "whole.example")}) {
        made.routes.push_back(
            {.application = std::move(each),
             .upstreams = {{.member_name = "b1", .endpoint = *parse_ip("10.0.0.1", 80)}}});
    }
    return made;
}

/// Each within something that is routed; the last where all is sent on to HTTPS.
std::vector<service::Application> within() {
    return {application("admin", 443, "shop.example", {"/admin"}),
            application("one", 443, "one.apps.example"),
            application("part", 443, "whole.example", {"/part"}),
            application("plain", 80, "shop.example")};
}

RenderOptions options() {
    return {.tls_chain_path = "/c", .tls_key_path = "/c", .target_path = "/lb"};
}

TEST(ClosedText, is_that_of_a_table_without_where_nothing_surrounds_a_closed_place) {
    const std::vector<service::Application> alone = {
        application("away", 443, "away.example"), application("port", 8443, "one.apps.example"),
        application("shop2", 443, "shop.example", {"/"})};
    for (const char* engine : {"nginx", "haproxy", "caddy"}) {
        const auto* const generator = find_generator(engine);
        const auto with = generator->render(table(alone), options());
        ASSERT_TRUE(with) << with.error().message;
        EXPECT_EQ(*with, *generator->render(table({}), options())) << engine;
        EXPECT_NE(*generator->render(table(within()), options()), *with) << engine;
    }
}

TEST(ClosedText, of_nginx_is_accepted_by_who_runs_as_root) {
    const auto text = find_generator("nginx")->render(table(within()), options())->text;
    const auto checked = check_nginx_rendering(text, options());
    EXPECT_TRUE(checked) << checked.error().message;
    std::string other = text;
    other.replace(other.find("+admin("), 6, "+other");
    EXPECT_FALSE(check_nginx_rendering(other, options()));
}

TEST(ClosedText, of_a_template_has_closed_applications_that_nobody_serves) {
    RenderOptions custom = options();
    custom.template_text =
        "{{#applications}}{{#places}}{{name}}{{#closed}}!{{/closed}} "
        "{{domain}}{{#path}}{{.}}{{/path}}"
        " {{priority}} {{#upstreams}}{{endpoint}}{{/upstreams}}\n{{/places}}{{/applications}}";
    EXPECT_EQ(render_custom(table({application("admin", 443, "shop.example", {"/admin"}),
                                   application("shop", 443, "one.apps.example")}),
                            custom)
                  ->text,
              "admin! shop.example/admin 1000006 127.0.0.1:1\n"
              "all *.apps.example 14000 10.0.0.1:80\n"
              "shop shop.example 1000000 10.0.0.1:80\n"
              "shop_2! one.apps.example 1000000 127.0.0.1:1\n"
              "whole whole.example 1000000 10.0.0.1:80\n");
}

Result<Rendered> render_closed(const service::RoutingTable& table, const RenderOptions&) {
    std::string names;
    for (const auto& route : table.routes) names += route.application.name.text() + ",";
    for (const auto& each : table.closed) names += "!" + each.name.text().substr(1) + ",";
    return Rendered{.text = "begin " + names + " end", .generation = "of " + names};
}

TEST(ClosedText, has_the_places_of_an_application_that_the_proxy_refuses) {
    Generator generator = rollout_world::asked;
    generator.render = render_closed;
    rollout_world::Stage stage(rollout_world::config(), generator);
    stage.give(rollout_world::table(1, {"a", "bad"}));
    stage.run_for(std::chrono::seconds{1});
    EXPECT_EQ(stage.world.loaded, "begin a,!ad, end");
}

}  // namespace
}  // namespace scrimp::proxy
