#include "proxy/engines.h"

#include <algorithm>

#include <gtest/gtest.h>

#include "proxy/generator/boot_text.h"
#include "proxy/generator/generator.h"
#include "proxy/generator/input_note.h"
#include "proxy/generator/verify.h"
#include "proxy/nginx/nginx.h"
#include "proxy/nginx/upstream_names.h"

namespace scrimp::proxy {
namespace {

service::Application application(std::string_view name, std::uint16_t listen_port,
                                 std::vector<std::string_view> domains,
                                 service::Protocol protocol = service::Protocol::Http) {
    service::Application result{.name = *service::Name::parse(name),
                                .listen_port = listen_port,
                                .application_port = 8080,
                                .protocol = protocol,
                                .domains = {}};
    for (const auto domain : domains) result.domains.push_back(*service::Domain::parse(domain));
    return result;
}

service::Route route(service::Application app, std::vector<std::string_view> endpoints) {
    service::Route result{.application = std::move(app), .upstreams = {}};
    for (const auto endpoint : endpoints) {
        result.upstreams.push_back(
            {.member_name = "member", .endpoint = *parse_endpoint(endpoint)});
    }
    return result;
}

RenderOptions options() {
    return {.tls_chain_path = "/etc/ssl/chain.pem", .tls_key_path = "/etc/ssl/key.pem"};
}

Rendered render(const service::RoutingTable& table, const RenderOptions& with = options()) {
    const auto rendered = find_generator("nginx")->render(table, with);
    EXPECT_TRUE(rendered) << rendered.error().message;
    return rendered.value_or(Rendered{});
}

TEST(BootText, has_no_address_of_a_local_container_and_keeps_all_other_upstreams) {
    service::RoutingTable table{
        .routes = {
            route(application("blog", 443, {"blog.example"}), {"172.17.0.2:80"}),
            route(application("shop", 443, {"shop.example"}), {"172.17.0.3:80", "10.0.0.2:80"}),
            route(application("wiki", 443, {"wiki.example"}), {"10.0.0.1:8080"})}};
    table.routes[1].upstreams[1].member_name = "other";
    RenderOptions with = options();
    with.tls_key_path = with.tls_chain_path;
    with.target_path = "/var/lib/proxy/target";
    with.container_endpoints = container_endpoints(table, "member", {"blog", "shop"}, {});
    EXPECT_EQ(container_endpoints(table, "member", {}, with.container_endpoints),
              with.container_endpoints);
    EXPECT_TRUE(container_endpoints({}, "member", {}, with.container_endpoints).empty());
    for (const char* const name : {"nginx", "haproxy", "caddy"}) {
        const std::string text = render_for_boot(*find_generator(name), table, with).value().text;
        EXPECT_EQ(text.find("172.17."), std::string::npos) << name;
        for (const char* const kept : {"blog.example", "10.0.0.2:80", "10.0.0.1:8080"})
            EXPECT_NE(text.find(kept), std::string::npos) << name << " " << kept;
    }
}

/// The line of a domain in the map of its port.
std::string leads(std::string_view domain, std::string_view to) {
    return std::string("    ").append(domain).append(" ").append(to).append(";\n");
}

std::size_t count(const std::string& text, std::string_view part) {
    std::size_t found = 0;
    for (auto at = text.find(part); at != std::string::npos; at = text.find(part, at + 1)) ++found;
    return found;
}

TEST(Engines, the_root_helper_takes_a_text_with_any_identity_of_digits) {
    const service::RoutingTable table{
        .routes = {route(application("web", 443, {"a.example"}), {"10.0.0.1:8080"})}};
    for (const char* name : {"nginx", "haproxy", "caddy"}) {
        const Generator& generator = *find_generator(name);
        for (const std::string identity : {"0123456789abcdef", "0123456789abcde;"}) {
            const RenderOptions configured{
                .tls_chain_path = "/c.pem", .tls_key_path = "/c.pem", .target_path = "/etc/lb"};
            RenderOptions with = configured;
            with.identity = identity;
            std::string text = generator.render(table, with).value().text;
            EXPECT_NE(text.find(identity_path), std::string::npos) << name;
            text += input_note(table, with);
            EXPECT_EQ(check_rendering(generator, text, configured).has_value(),
                      is_identity(identity))
                << name;
        }
    }
}

TEST(Generators, are_found_in_any_case) {
    ASSERT_NE(find_generator("Nginx"), nullptr);
    EXPECT_EQ(find_generator("Nginx")->name, "nginx");
    EXPECT_EQ(find_generator("DUMMY")->name, "dummy");
    EXPECT_EQ(find_generator("ngin"), nullptr);
    EXPECT_EQ(find_generator("nginxx"), nullptr);
    EXPECT_EQ(find_generator(""), nullptr);
}

TEST(DummyGenerator, gives_the_same_text_whatever_the_table) {
    const auto* dummy = find_generator("dummy");
    const service::RoutingTable table{
        .revision = 1, .routes = {route(application("web", 443, {"a.example"}), {"10.0.0.1:80"})}};
    EXPECT_EQ(dummy->render({}, options()), dummy->render(table, {}));
    EXPECT_FALSE(dummy->serves_generation);
    EXPECT_TRUE(dummy->default_check_command.empty());
    EXPECT_TRUE(dummy->default_reload_command.empty());
}

TEST(NginxGenerator, gives_equal_bytes_for_equal_tables_whatever_their_revision) {
    service::RoutingTable table{
        .revision = 1, .routes = {route(application("web", 443, {"a.example"}), {"10.0.0.1:80"})}};
    const Rendered first = render(table);
    table.revision = 2;
    EXPECT_EQ(render(table), first);
}

TEST(NginxGenerator, names_every_text_by_a_generation_that_stands_in_it) {
    const Rendered nothing = render({});
    const Rendered something =
        render({.revision = 1,
                .routes = {route(application("web", 443, {"a.example"}), {"10.0.0.1:80"})}});
    EXPECT_NE(nothing.generation, something.generation);
    EXPECT_EQ(nothing.generation.size(), 16u);
    EXPECT_NE(nothing.text.find("return 200 \"" + nothing.generation), std::string::npos);
    EXPECT_NE(nothing.text.find(std::string(generation_path)), std::string::npos);
}

TEST(NginxGenerator, finds_the_generation_in_a_text_of_its_own_only) {
    const Rendered rendered = render({});
    const auto generation_in = find_generator("nginx")->generation_in;
    EXPECT_EQ(generation_in(rendered.text), rendered.generation);
    EXPECT_EQ(generation_in("server {}\n"), "");
    EXPECT_EQ(generation_in("# Generation of the config"), "");
    EXPECT_EQ(generation_in("# Generation 0123"), "");
}

TEST(NginxGenerator, redirects_and_says_503_when_nobody_serves_anything) {
    const std::string text = render({}).text;
    EXPECT_EQ(count(text, "server {"), 2u);
    EXPECT_NE(text.find("listen 80 default_server;"), std::string::npos);
    EXPECT_NE(text.find("listen [::]:443 ssl http2 default_server;"), std::string::npos);
    EXPECT_NE(text.find("return 301 https://$host$request_uri;"), std::string::npos);
    EXPECT_NE(text.find("return 503 '"), std::string::npos);
    EXPECT_EQ(text.find("upstream scrimp_"), std::string::npos);
}

TEST(NginxGenerator, puts_ipv6_backends_in_brackets) {
    const std::string text =
        render({.revision = 1,
                .routes = {route(application("web", 443, {"a.example"}, service::Protocol::Https),
                                 {"10.0.0.1:8080", "[fd00::7]:8080"})}})
            .text;
    EXPECT_NE(text.find("server 10.0.0.1:8080 max_fails"), std::string::npos);
    EXPECT_NE(text.find("server [fd00::7]:8080 max_fails"), std::string::npos);
    EXPECT_NE(text.find(leads("a.example", "https://scrimp_web")), std::string::npos);
}

TEST(NginxGenerator, tells_weights_where_they_differ) {
    service::RoutingTable table{
        .revision = 1,
        .routes = {route(application("web", 443, {"a.example"}), {"10.0.0.1:80", "10.0.0.2:80"})}};
    for (auto& upstream : table.routes[0].upstreams) upstream.weight = 25;
    EXPECT_EQ(render(table).text.find("weight="), std::string::npos);
    table.routes[0].upstreams[1].weight = 100;
    const std::string text = render(table).text;
    EXPECT_NE(text.find("server 10.0.0.1:80 weight=25 max_fails"), std::string::npos);
    EXPECT_NE(text.find("server 10.0.0.2:80 weight=100 max_fails"), std::string::npos);
}

TEST(NginxGenerator, listens_on_no_ipv6_where_the_host_has_none) {
    RenderOptions without = options();
    without.ipv6 = false;
    EXPECT_EQ(render({}, without).text.find("listen [::]"), std::string::npos);
}

TEST(NginxGenerator, claims_a_default_server_on_every_port_in_use_once) {
    const std::string text =
        render({.revision = 1,
                .routes = {route(application("a", 8443, {"a.example"}), {"10.0.0.1:80"}),
                           route(application("b", 8443, {"b.example"}), {"10.0.0.1:80"}),
                           route(application("c", 443, {"c.example"}), {"10.0.0.1:80"})}})
            .text;
    EXPECT_EQ(count(text, "listen 8443 ssl http2 default_server;"), 1u);
    EXPECT_EQ(count(text, "listen 443 ssl http2 default_server;"), 1u);
    EXPECT_EQ(count(text, "_pass $scrimp_on_8443;"), 4u) << "also for pages, uploads and writes";
    EXPECT_EQ(count(text, "$scrimp_first $scrimp_on_8443;"), 2u) << "streams and other uploads";
    EXPECT_NE(text.find("    server_name a.example;\n    server_name b.example;\n"),
              std::string::npos);
    EXPECT_NE(
        text.find("$scrimp_on_8443 {\n    hostnames;\n    default '';\n" +
                  leads("a.example", "http://scrimp_a") + leads("b.example", "http://scrimp_b")),
        std::string::npos);
}

TEST(NginxGenerator, varies_the_lengths_of_many_similar_upstream_names) {
    service::RoutingTable table;
    for (int i = 1000; i < 2000; ++i) {
        const std::string name = "site" + std::to_string(i);
        table.routes.push_back(route(application(name, 443, {name + ".example"}), {"10.0.0.1:80"}));
    }
    std::map<std::size_t, int> lengths;
    for (const std::string& name : nginx_upstream_names(routes_of(table))) ++lengths[name.size()];
    for (const auto& [length, names] : lengths) EXPECT_LT(names, 50) << length;
    table.routes.erase(table.routes.begin() + 100, table.routes.end());
    EXPECT_EQ(nginx_upstream_names(routes_of(table)).back(), "scrimp_site1099");
}

TEST(NginxGenerator, needs_no_more_maps_or_conditions_for_more_domains) {
    const auto text_for = [](const std::vector<std::string_view>& domains) {
        return render({.revision = 1,
                       .routes = {route(application("a", 443, domains), {"10.0.0.1:80"})}})
            .text;
    };
    const std::string one = text_for({"a.example"});
    const std::string three = text_for({"a.example", "b.example", "*.a.example"});
    EXPECT_EQ(count(one, "\nmap "), 14U) << "each costs 2 ms of a reload";
    EXPECT_EQ(count(three, "\nmap "), count(one, "\nmap "));
    EXPECT_EQ(count(three, " if ("), count(one, " if ("));
}

TEST(NginxGenerator, sets_no_limit_of_bodies_unless_the_operator_has_one) {
    const service::RoutingTable table{
        .revision = 1, .routes = {route(application("a", 443, {"a.example"}), {"10.0.0.1:80"})}};
    RenderOptions with = options();
    EXPECT_NE(render(table, with).text.find("    client_max_body_size 0;\n"), std::string::npos);
    const auto* nginx = find_generator("nginx");
    EXPECT_FALSE(nginx->learn("The http block of nginx sets: nothing for us\n", with));
    EXPECT_FALSE(nginx->learn("nginx: The http block of nginx sets: client_max_body_size", with));
    EXPECT_TRUE(
        nginx->learn("a warning\nThe http block of nginx sets: client_max_body_size\n", with));
    EXPECT_EQ(render(table, with).text.find("client_max_body_size 0"), std::string::npos);
    EXPECT_TRUE(nginx->learn("The http block of nginx sets: nothing for us", with));
    EXPECT_EQ(nginx_http(with), NginxHttp{});
}

TEST(NginxGenerator, serves_an_application_on_the_redirect_port_in_plain_http) {
    const std::string text =
        render({.revision = 1,
                .routes = {route(application("a", 80, {"localhost"}), {"10.0.0.1:80"})}})
            .text;
    EXPECT_EQ(count(text, "listen 80 default_server;"), 1u);
    EXPECT_EQ(text.find("listen 80 ssl"), std::string::npos);
    EXPECT_NE(text.find(leads("localhost", "http://scrimp_a")), std::string::npos);
    EXPECT_NE(text.find("proxy_pass $scrimp_on_80;"), std::string::npos);
    EXPECT_EQ(count(text, "server_name localhost;"), 1u) << "not by TLS";
    EXPECT_EQ(count(text, "add_header Strict-Transport-Security"), 1u);
}

TEST(NginxGenerator, gives_a_domain_claimed_twice_on_a_port_to_the_first) {
    const std::string text =
        render({.revision = 1,
                .routes = {route(application("a", 443, {"x.example"}), {"10.0.0.1:80"}),
                           route(application("b", 443, {"x.example"}), {"10.0.0.1:80"}),
                           route(application("c", 444, {"x.example"}), {"10.0.0.1:80"})}})
            .text;
    EXPECT_EQ(count(text, leads("x.example", "http://scrimp_a")), 1u);
    EXPECT_EQ(count(text, leads("x.example", "http://scrimp_c")), 1u);
    EXPECT_EQ(text.find("http://scrimp_b;"), std::string::npos);
}

TEST(NginxGenerator, escapes_domains_that_are_words_of_nginx_in_a_map) {
    const std::string text =
        render({.revision = 1,
                .routes = {route(application("a", 443, {"*.a.example", "default", "include"}),
                                 {"10.0.0.1:80"})}})
            .text;
    EXPECT_NE(text.find(R"(\default http://scrimp_a;)"), std::string::npos);
    EXPECT_NE(text.find(R"(\include http://scrimp_a;)"), std::string::npos);
}

TEST(NginxGenerator, gives_long_domains_a_server_of_their_own) {
    const std::string length_47(47, 'a');
    const std::string text =
        render(
            {.revision = 1,
             .routes = {route(application("a", 443, {length_47, "a.example"}), {"10.0.0.1:80"})}})
            .text;
    EXPECT_NE(text.find("server_name " + length_47 + ";"), std::string::npos);
    EXPECT_NE(text.find("proxy_pass http://scrimp_a;"), std::string::npos);
    EXPECT_NE(text.find(leads("a.example", "http://scrimp_a")), std::string::npos);
    EXPECT_EQ(count(text, length_47), 3u) << "in server_name, the comment above it, and the note";
}

TEST(NginxGenerator, redirects_to_an_https_port_of_ones_own) {
    RenderOptions ports = options();
    ports.http_port = 8080;
    ports.https_port = 8443;
    const std::string text = render({}, ports).text;
    EXPECT_NE(text.find("return 301 https://$host:8443$request_uri;"), std::string::npos);
    EXPECT_EQ(text.find("443 ssl http2 default_server;\n    listen [::]:443"), std::string::npos);
}

TEST(NginxGenerator, leaves_the_redirect_out_when_there_is_no_port_for_it) {
    RenderOptions ports = options();
    ports.http_port = 0;
    EXPECT_EQ(render({}, ports).text.find("listen 80 "), std::string::npos);
}

TEST(NginxGenerator, names_upstreams_apart_that_nginx_would_take_for_one) {
    const std::string text =
        render({.revision = 1,
                .routes = {route(application("WEB", 443, {"a.example"}), {"10.0.0.1:80"}),
                           route(application("web", 443, {"b.example"}), {"10.0.0.1:80"}),
                           route(application("web", 444, {"c.example"}), {"10.0.0.1:80"}),
                           route(application("web_2", 445, {"d.example"}), {"10.0.0.1:80"})}})
            .text;
    EXPECT_EQ(count(text, "upstream scrimp_web {"), 1u);
    EXPECT_EQ(count(text, "upstream scrimp_web_2 {"), 1u);
    EXPECT_EQ(count(text, "upstream scrimp_web_3 {"), 1u);
    EXPECT_EQ(count(text, "upstream scrimp_web_2_2 {"), 1u);
}

TEST(NginxGenerator, keeps_two_idle_connections_for_each_backend_within_bounds) {
    for (const auto& [backends, kept] :
         {std::pair(1, 64), std::pair(50, 100), std::pair(200, 256)}) {
        service::Route web = route(application("web", 443, {"a.example"}), {});
        for (int i = 1; i <= backends; ++i) {
            web.upstreams.push_back(
                {.member_name = "b" + std::to_string(i),
                 .endpoint = *parse_endpoint("10.0.0." + std::to_string(i) + ":80")});
        }
        const std::string text = render({.revision = 1, .routes = {web}}).text;
        EXPECT_EQ(count(text, "keepalive " + std::to_string(kept) + ";"), 1u) << backends;
    }
}

TEST(NginxGenerator, keeps_enough_idle_connections_among_hundreds_of_applications) {
    for (const unsigned applications : {4U, 200U}) {
        service::RoutingTable table;
        for (unsigned i = 0; i < applications; ++i) {
            const std::string name = "web" + std::to_string(100 + i);
            table.routes.push_back(
                route(application(name, 443, {name + ".example"}), {"10.0.0.1:80"}));
        }
        EXPECT_EQ(count(render(table).text, "keepalive 64;"), applications);
    }
}

TEST(NginxGenerator, asks_for_a_larger_hash_bucket_only_for_long_names) {
    const std::string label(50, 'a');
    const std::string longest = std::string(63, 'a') + "." + std::string(63, 'b') + "." +
                                std::string(63, 'c') + "." + std::string(61, 'd');
    const auto of = [](std::string_view domain) {
        return render({.revision = 1,
                       .routes = {route(application("web", 443, {domain}), {"10.0.0.1:80"})}})
            .text;
    };
    EXPECT_EQ(of("a.example").find("server_names_hash"), std::string::npos);
    EXPECT_NE(of(label).find("server_names_hash_bucket_size 128;"), std::string::npos);
    EXPECT_NE(of(longest).find("server_names_hash_bucket_size 512;"), std::string::npos);
    RenderOptions set_already = options();
    set_already.learned = nginx_http_sentence({.sizes_buckets = true});
    const service::RoutingTable table{
        .revision = 1, .routes = {route(application("web", 443, {label}), {"10.0.0.1:80"})}};
    EXPECT_EQ(render(table, set_already).text.find("\nserver_names_hash"), std::string::npos);
}

TEST(NginxGenerator, escapes_what_a_path_may_hold_and_refuses_what_it_cannot_spell) {
    const auto* nginx = find_generator("nginx");
    RenderOptions paths = options();
    paths.tls_chain_path = "/etc/my ssl;/\"quoted\"\\{chain}.pem";
    const auto rendered = nginx->render({}, paths);
    ASSERT_TRUE(rendered);
    EXPECT_NE(rendered->text.find(R"(ssl_certificate "/etc/my ssl;/\"quoted\"\\{chain}.pem";)"),
              std::string::npos);
    for (const std::string_view bad : {"", "/a$b", "/a\nb", "data:x", "engine:x:y"}) {
        paths.tls_chain_path = bad;
        EXPECT_FALSE(nginx->render({}, paths)) << bad;
    }
    paths.tls_chain_path = std::string(5000, 'a');
    EXPECT_FALSE(nginx->render({}, paths));
}

TEST(NginxGenerator, refuses_one_port_for_both_redirect_and_tls) {
    RenderOptions ports = options();
    ports.http_port = 443;
    EXPECT_FALSE(find_generator("nginx")->render({}, ports));
    ports.https_port = 0;
    EXPECT_FALSE(find_generator("nginx")->render({}, ports));
}

TEST(NginxGenerator, gives_locations_of_its_own_only_to_who_asks_for_more) {
    service::Options asked;
    asked.balance = service::Balance::LeastConnections;
    asked.compression = true;
    auto balanced = application("balanced", 443, {"balanced.example"});
    balanced.options = service::SharedOptions(asked);
    asked.compression = false;
    auto other = application("other", 443, {"other.example"});
    other.options = service::SharedOptions(asked);
    const auto text =
        render({.revision = 1,
                .routes = {route(balanced, {"10.0.0.1:80"}), route(other, {"10.0.0.2:80"})}})
            .text;
    EXPECT_EQ(count(text, leads("balanced.example", "http://scrimp_balanced")), 1U);
    EXPECT_EQ(count(text, "proxy_pass http://scrimp_balanced;"), 0U);
    EXPECT_EQ(count(text, leads("other.example", "http://scrimp_other")), 0U);
    EXPECT_EQ(count(text, "server_name other.example;"), 1U);
    EXPECT_EQ(count(text, "least_conn;\n"), 6U) << "also for retries and WebSockets";
}

TEST(NginxGenerator, matches_guarded_paths_without_case_after_those_that_are_claimed_as_written) {
    const auto at = [](std::string_view name, std::string_view path, service::Options options) {
        auto app = application(name, 443, {"a.example"});
        options.paths = {std::string(path)};
        app.options = service::SharedOptions(std::move(options));
        return route(app, {"10.0.0.1:80"});
    };
    const service::Options guard{.allow = {*parse_network("10.0.0.0/8")}};
    const std::string text = render({.revision = 1,
                                     .routes = {at("guarded", "/Api", guard),
                                                at("open", "/api", {}), at("root", "/", {})}})
                                 .text;
    const auto open = text.find("location ~ \"^/api(/|$)\"");
    const auto guarded = text.find(R"(location ~* "^(?:;[^/\x5c]*)?[/\x5c]+Api()");
    ASSERT_NE(open, std::string::npos) << text;
    ASSERT_NE(guarded, std::string::npos) << text;
    EXPECT_LT(open, guarded);
}

TEST(NginxGenerator, takes_the_clients_address_from_one_place_only) {
    RenderOptions both = options();
    both.trusted_proxies = {*parse_network("10.0.0.0/8")};
    const std::string text = render({}, both).text;
    EXPECT_NE(text.find("    set_real_ip_from 10.0.0.0/8;\n    real_ip_header X-Forwarded-For;\n"
                        "    real_ip_recursive on;\n"),
              std::string::npos);
    both.proxy_protocol_from = both.trusted_proxies;
    EXPECT_FALSE(find_generator("nginx")->render({}, both));
}

TEST(NginxGenerator, tells_a_consistent_hash_of_weights_in_sixteenths) {
    service::Options asked;
    asked.balance = service::Balance::IpHash;
    auto web = application("web", 443, {"web.example"});
    web.options = service::SharedOptions(asked);
    auto weighted = route(web, {"10.0.0.1:80", "10.0.0.2:80", "10.0.0.3:80"});
    weighted.upstreams[1].weight = 25;
    weighted.upstreams[2].weight = 1;
    const auto text = render({.revision = 1, .routes = {weighted}}).text;
    EXPECT_NE(text.find("10.0.0.1:80 weight=16 "), std::string::npos);
    EXPECT_NE(text.find("10.0.0.2:80 weight=4 "), std::string::npos);
    EXPECT_NE(text.find("10.0.0.3:80 weight=1 "), std::string::npos);
}

TEST(NginxGenerator, leads_by_cookies_whatever_the_name_and_to_each_endpoint_once) {
    auto sticky = route(application(std::string(63, 'n'), 443, {"web.example"}),
                        {"10.0.0.1:80", "10.0.0.2:80", "10.0.0.1:80"});
    service::Options options;
    options.sticky_cookie = "seat";
    sticky.application.options = service::SharedOptions(options);
    const auto text = render({.revision = 1, .routes = {sticky}}).text;
    const std::size_t group = text.find("(?<scrimp_said_") + 3;
    EXPECT_LE(text.find('>', group) - group, 32U);
    const std::size_t map = text.find("map $scrimp_answered ");
    const std::string answered = text.substr(map, text.find('}', map) - map);
    EXPECT_EQ(answered.find("10.0.0.1:80"), answered.rfind("10.0.0.1:80"));
    EXPECT_NE(answered.find("10.0.0.2:80"), std::string::npos);
}

TEST(NginxLacks, names_what_is_asked_in_vain) {
    const auto lacks = [](const service::Options& asked,
                          service::Protocol protocol = service::Protocol::Http) {
        auto web = application("web", 443, {"web.example"}, protocol);
        web.options = service::SharedOptions(asked);
        const std::string words = lacks_nginx(web).value_or("");
        return words.substr(0, words.find(':'));
    };
    service::Options asked;
    asked.sticky_cookie = "seat";
    asked.basic_auth = {{"anna", "$2y$05$x"}};
    asked.canary = service::Canary{.label = "new", .share = 5};
    asked.response_headers = {{"X-Frame-Options", ""}};
    EXPECT_EQ(lacks(asked), "");
    EXPECT_EQ(lacks(asked, service::Protocol::Grpcs), "");
    EXPECT_EQ(lacks({}, service::Protocol::Udp), "protocol");
    asked.response_headers.push_back({"server", "mine"});
    EXPECT_EQ(lacks(asked), "response-headers");
    asked.proxy_protocol = true;
    EXPECT_EQ(lacks(asked), "proxy-protocol");
}

}  // namespace
}  // namespace scrimp::proxy
