#include "proxy/nginx/verify.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "proxy/engines.h"
#include "proxy/generator/input_note.h"
#include "proxy/nginx/nginx.h"

namespace scrimp::proxy {
namespace {

RenderOptions options() {
    return {.tls_chain_path = "/etc/ssl/chain.pem", .tls_key_path = "/etc/ssl/key.pem"};
}

service::Route route(std::string_view name, std::uint16_t port,
                     const std::vector<std::string>& domains,
                     service::Protocol protocol = service::Protocol::Http) {
    service::Route made{.application = {.name = *service::Name::parse(name),
                                        .listen_port = port,
                                        .application_port = 8080,
                                        .protocol = protocol,
                                        .domains = {}},
                        .upstreams = {}};
    for (const std::string& domain : domains) {
        made.application.domains.push_back(*service::Domain::parse(domain));
    }
    std::ranges::sort(made.application.domains);
    for (const char* endpoint : {"10.0.0.1:80", "[fd00::7]:8080"}) {
        service::Upstream upstream;
        upstream.endpoint = *parse_endpoint(endpoint);
        made.upstreams.push_back(upstream);
    }
    return made;
}

const std::string long_label(60, 'l');

/// All that makes the generator take another way.
service::RoutingTable table() {
    return {
        .revision = 3,
        .routes = {route("Api", 443, {"*.api.example", "api.example", "default"}),
                   route("plain", 80, {"plain.example", "p." + long_label + ".example"}),
                   route("shop", 8443, {long_label + ".example", "x.y"}, service::Protocol::Https),
                   route("web_2", 443, {"*." + long_label + ".x", "a." + long_label + ".x"})}};
}

std::string text_of(const service::RoutingTable& table, const RenderOptions& with = options()) {
    return render_nginx(table, with)->text;
}

TEST(NginxReading, accepts_what_the_generator_writes) {
    for (const bool ipv6 : {true, false}) {
        for (const std::uint16_t http_port : std::initializer_list<std::uint16_t>{80, 8080, 0}) {
            RenderOptions with = options();
            with.ipv6 = ipv6;
            with.http_port = http_port;
            for (const auto& each : {table(), service::RoutingTable()}) {
                const auto checked = check_nginx_rendering(text_of(each, with), with);
                EXPECT_TRUE(checked) << checked.error().message;
            }
        }
    }
}

TEST(NginxReading, accepts_logins_and_tls_that_is_passed_on) {
    const auto with_options = [](service::Route made, service::Options asked) {
        made.application.options = service::SharedOptions(std::move(asked));
        return made;
    };
    const std::string pem = "-----BEGIN CERTIFICATE-----\nMAA=\n-----END CERTIFICATE-----\n";
    service::RoutingTable all = {
        .routes = {route("login", 443, {"a." + long_label + ".example", "login.example"}),
                   with_options(route("moved", 443, {"moved.example"}),
                                {.redirect_to = "https://a.example"}),
                   with_options(route("staff", 443, {"staff.example"}), {.client_ca = pem}),
                   with_options(route("vault", 443, {"*.example"}, service::Protocol::Https),
                                {.tls_passthrough = true}),
                   with_options(route("wiki", 443, {"wiki.example"}),
                                {.paths = {"/wiki"},
                                 .allow = {*parse_network("10.0.0.0/8")},
                                 .forward_auth = service::ForwardAuth{.application = "login"},
                                 .satisfy = service::Satisfy::Any,
                                 .strip_prefix = true})}};
    RenderOptions with = options();
    with.stream_target_path = "/etc/nginx/streams";
    const auto checked = check_nginx_rendering(text_of(all, with), with);
    EXPECT_TRUE(checked) << checked.error().message;
    all.routes.insert(all.routes.begin(), route("login", 443, {"namesake.example"}));
    all.routes.back().login_upstreams = all.routes[1].upstreams;
    for (auto& each : all.routes) each.login_headers = std::vector<std::string>{"x-a", "x-b"};
    const auto noted = check_nginx_rendering(text_of(all, with), with);
    EXPECT_TRUE(noted) << noted.error().message;
    all.routes[0].login_headers->emplace_back("x y");
    EXPECT_FALSE(check_nginx_rendering(text_of(all, with), with));
}

TEST(NginxReading, hides_the_header_values_of_a_php_site) {
    service::RoutingTable all = {.routes = {route("blog", 443, {"blog.example"})}};
    all.routes[0].application.options = service::SharedOptions(service::Options{
        .request_headers = {{"x-token", "s3cret"}}, .folder = "/srv/blog", .php = true});
    const std::string text = text_of(all);
    EXPECT_NE(text.find("fastcgi_param HTTP_X_TOKEN \"s3cret\""), std::string::npos);
    EXPECT_EQ(without_secrets(text).find("s3cret"), std::string::npos);
    EXPECT_FALSE(shows_guards("nginx", text));
}

TEST(NginxReading, accepts_links_bots_and_bans) {
    service::RoutingTable all = {
        .routes = {route("blog", 443, {"blog.example"}), route("photos", 443, {"photos.example"})},
        .bans = service::Shared(std::vector{*parse_network("203.0.113.0/24")})};
    all.routes[1].application.options = service::SharedOptions(service::Options{
        .share = std::vector<service::ShareLink>{{"gran", std::string(32, 'a'), 1'800'000'000}},
        .bots = service::Bots::Challenge});
    all.routes[1].receives_share_keys = true;
    const std::string text = text_of(all);
    const auto checked = check_nginx_rendering(text, options());
    EXPECT_TRUE(checked) << checked.error().message;
    const std::string hash = "qqqqqqqqqqqqqqqqqqqqqg";
    EXPECT_NE(text.find(hash), std::string::npos);
    EXPECT_EQ(without_secrets(text).find(hash), std::string::npos);
    EXPECT_EQ(without_secrets(text).find(std::string(32, 'a')), std::string::npos);
    EXPECT_TRUE(shows_guards("nginx", text));
    all.routes.pop_back();
    EXPECT_FALSE(shows_guards("nginx", text_of(all)));
}

TEST(NginxReading, accepts_either_way_to_an_upstream_and_what_the_operator_sets) {
    for (const NginxHttp& http : {NginxHttp{}, NginxHttp{.limits_bodies = true},
                                  NginxHttp{.limits_bodies = true, .sizes_buckets = true}}) {
        RenderOptions with = options();
        with.learned = nginx_http_sentence(http);
        const service::RoutingTable few = {
            .revision = 3,
            .routes = {route("plain", 80, {"plain.example"}), route("web", 443, {"x.y"})}};
        for (const auto& each : {table(), few}) {
            const auto checked = check_nginx_rendering(text_of(each, with), options());
            EXPECT_TRUE(checked) << checked.error().message;
        }
    }
}

TEST(NginxReading, accepts_kept_connections_for_one_tls_name_and_none_for_several) {
    using Domains = std::vector<std::string>;
    for (const auto& [domains, kept] :
         {std::pair(Domains{"x.y"}, true), std::pair(Domains{long_label + ".x"}, true),
          std::pair(Domains{"a.y", "b.y"}, false), std::pair(Domains{"*.y"}, false)}) {
        const std::string text =
            text_of({.routes = {route("shop", 443, domains, service::Protocol::Https)}});
        const auto checked = check_nginx_rendering(text, options());
        EXPECT_TRUE(checked) << checked.error().message;
        EXPECT_EQ(text.find("keepalive_requests 1;") == std::string::npos, kept) << domains[0];
    }
}

TEST(NginxReading, accepts_a_place_for_challenges_and_none) {
    RenderOptions with = options();
    with.challenge_socket = "/run/scrimplb/challenges.sock";
    for (const RenderOptions& rendered : {with, options()}) {
        const auto checked = check_nginx_rendering(text_of(table(), rendered), with);
        EXPECT_TRUE(checked) << checked.error().message;
    }
    EXPECT_FALSE(check_nginx_rendering(text_of(table(), with), options()));
}

TEST(NginxReading, accepts_weights) {
    service::RoutingTable weighted = table();
    weighted.routes[0].upstreams[0].weight = 25;
    const auto checked = check_nginx_rendering(text_of(weighted), options());
    EXPECT_TRUE(checked) << checked.error().message;
}

TEST(NginxReading, refuses_a_line_more_a_line_less_and_any_other_byte) {
    const std::string text = text_of(table());
    for (std::size_t at = 0; at < text.size(); at = text.find('\n', at) + 1) {
        const std::size_t end = text.find('\n', at) + 1;
        const std::string line = text.substr(at, end - at);
        EXPECT_FALSE(check_nginx_rendering(text.substr(0, at) + text.substr(end), options()))
            << "without " << line;
        EXPECT_FALSE(check_nginx_rendering(
            text.substr(0, at) + "include /etc/shadow;\n" + text.substr(at), options()));
        std::string other = text;
        other[at + line.size() / 2] ^= 1;
        EXPECT_FALSE(check_nginx_rendering(other, options())) << "changed " << line;
    }
}

TEST(NginxReading, refuses_other_paths_and_ports_than_its_own) {
    const std::string text = text_of(table());
    RenderOptions other = options();
    other.tls_key_path = "/etc/shadow";
    EXPECT_FALSE(check_nginx_rendering(text, other));
    other = options();
    other.https_port = 444;
    EXPECT_FALSE(check_nginx_rendering(text, other));
}

service::RoutingTable table_that_asks() {
    service::Options much;
    much.balance = service::Balance::IpHash;
    much.sticky_cookie = "seat";
    much.body_limit_bytes = 0;
    much.read_timeout = std::chrono::milliseconds{1500};
    much.allow = {*parse_network("10.0.0.0/8")};
    much.basic_auth = {{"anna", "$5$salt$" + std::string(43, 'a')},
                       {"joe", "$apr1$salt$" + std::string(22, 'j')}};
    much.www = service::Www::Add;
    much.redirects = {{"/old", "/new", 308}};
    // More than a line of a note holds.
    const std::string longest(500, 'x');
    much.response_headers = {{"x-long", longest}, {"x-longer", longest}, {"x-short", ""}};
    much.skip_auth_preflight = true;
    much.error_page = "<p class=\"a\">$host\nupstream scrimp_x {\n\\</p>" + std::string(5000, 'x');
    much.rate_limit = service::RateLimit{10, std::chrono::seconds{1}, 20};
    service::Options api;
    api.paths = {"/api"};
    service::RoutingTable asks = table();
    asks.routes[0].application.options = service::SharedOptions(much);
    asks.routes[0].upstreams[0].weight = 25;
    asks.routes.push_back(route("root", 443, {"both.example"}));
    asks.routes.push_back(route("v1", 443, {"both.example", "one.example"}));
    asks.routes.back().application.options = service::SharedOptions(api);
    asks.routes.push_back(route("rpc", 443, {"rpc.example"}, service::Protocol::Grpc));
    return asks;
}

TEST(NginxReading, accepts_the_operators_page_and_those_of_closed_places) {
    service::RoutingTable closed = table();
    service::Options away;
    away.error_page = "away";
    closed.closed = {route("away", 443, {"away.example"}).application};
    closed.closed[0].options = service::SharedOptions(away);
    RenderOptions with_page = options();
    with_page.error_page = "<p>" + std::string(9000, '$') + "</p>\n";
    const auto rendered = render_nginx(closed, with_page);
    ASSERT_TRUE(rendered);
    const auto checked = check_nginx_rendering(rendered->text, options());
    EXPECT_TRUE(checked) << checked.error().message;
}

TEST(NginxReading, accepts_what_an_application_asks) {
    const auto checked = check_nginx_rendering(text_of(table_that_asks()), options());
    EXPECT_TRUE(checked) << checked.error().message;
}

TEST(NginxReading, refuses_what_is_not_as_it_was_asked) {
    const std::string text = text_of(table_that_asks());
    const auto changed = [&text](std::string_view from, std::string_view to) {
        std::string other = text;
        const auto at = other.find(from);
        EXPECT_NE(at, std::string::npos) << from;
        return other.replace(at, from.size(), to);
    };
    EXPECT_FALSE(check_nginx_rendering(changed("10.0.0.0/8 1;", "0.0.0.0/0 1;"), options()));
    EXPECT_FALSE(check_nginx_rendering(changed("\"seat\"", "\"neat\""), options()));
    EXPECT_FALSE(check_nginx_rendering(changed("#: ", "#: {"), options()));
    EXPECT_FALSE(
        check_nginx_rendering(changed("hash $remote_addr", "hash $remote_user"), options()));
}

/// Each would be rendered with all that is said of the name.
TEST(NginxReading, refuses_an_upstream_that_is_there_already) {
    const std::string text = text_of(table());
    const auto at = text.find("upstream scrimp_plain {");
    ASSERT_NE(at, std::string::npos);
    const std::string block = text.substr(at, text.find("}\n", at) + 2 - at);
    std::string many;
    for (int i = 0; i < 10'000; ++i) many += block;
    EXPECT_FALSE(check_nginx_rendering(text.substr(0, at) + many + text.substr(at), options()));
}

TEST(NginxReading, names_the_line_that_is_not_the_generators) {
    std::string text = text_of({});
    const auto at = text.find("geo $scrimp_local");
    text.insert(at, "load_module evil.so;\n");
    const auto checked = check_nginx_rendering(text, options());
    ASSERT_FALSE(checked);
    EXPECT_NE(checked.error().message.find("'load_module evil.so;'"), std::string::npos)
        << checked.error().message;
    EXPECT_FALSE(check_nginx_rendering("", options()));
}

TEST(NginxInputNote, reads_the_domain_conditions_of_earlier_versions) {
    const std::string_view text =
        "\ngeo $scrimp_local {\n}\nserver {\n    set $scrimp_on_8443 '';\n"
        "    if ($host = a.example) {\n        set $scrimp_on_8443 http://scrimp_web;\n    }\n}\n"
        "upstream scrimp_web {\n    server 10.0.0.1:80 max_fails=3 fail_timeout=1s;\n}\n";
    RenderOptions settings = options();
    const auto routes = read_input_note(nginx_input_note(text), settings).value().routes;
    EXPECT_EQ(routes.at(0).application.listen_port, 8443);
    EXPECT_EQ(routes.at(0).application.domains.at(0).text(), "a.example");
}

}  // namespace
}  // namespace scrimp::proxy
