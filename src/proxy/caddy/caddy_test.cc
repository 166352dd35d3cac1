#include "proxy/caddy/caddy.h"

#include <gtest/gtest.h>

#include <regex>

#include <nlohmann/json.hpp>

#include "proxy/caddy/route.h"

namespace scrimp::proxy {
namespace {

using Json = nlohmann::json;

service::Application application(std::string_view name, std::uint16_t listen_port,
                                 std::vector<std::string_view> domains,
                                 service::Options options = {}) {
    service::Application result{.name = *service::Name::parse(name),
                                .listen_port = listen_port,
                                .application_port = 8080,
                                .protocol = service::Protocol::Http,
                                .domains = {},
                                .options = service::SharedOptions(std::move(options))};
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

Rendered render(std::vector<service::Route> routes) {
    const RenderOptions options{.tls_chain_path = "/etc/ssl/chain.pem",
                                .tls_key_path = "/etc/ssl/key.pem"};
    const auto rendered = render_caddy({.revision = 1, .routes = std::move(routes)}, options);
    EXPECT_TRUE(rendered) << rendered.error().message;
    return rendered.value_or(Rendered{});
}

/// But for the first four, which no server lacks. They remove upgrades to HTTP/2 and a final dot of
/// the host, adapt Destination, and remove headers that only the balancer may set.
Json routes_on(const Rendered& rendered, const std::string& server) {
    Json routes = Json::parse(rendered.text)["apps"]["http"]["servers"][server]["routes"];
    EXPECT_TRUE(routes[0]["match"][0].contains("header_regexp"));
    EXPECT_TRUE(routes[1]["match"][0]["header"].contains("Host"));
    EXPECT_TRUE(routes[2]["match"][0]["header"].contains("Destination"));
    EXPECT_TRUE(routes[3]["handle"][0]["request"].contains("delete"));
    routes.erase(routes.begin(), routes.begin() + 4);
    return routes;
}

/// The last handler of a route: the proxy, or the first one if it has a last resort.
Json proxy_of(const Json& route) {
    const Json& last = route["handle"].back();
    return last.contains("errors") ? last["routes"][0]["handle"].back() : last;
}

std::vector<std::string> names_of(const Json& routes) {
    std::vector<std::string> names;
    for (const Json& each : routes) {
        if (each.contains("@id")) names.push_back(each["@id"]);
    }
    return names;
}

TEST(CaddyGenerator, names_every_text_by_a_generation_that_stands_in_it) {
    const Rendered nothing = render({});
    const Rendered web = render({route(application("web", 443, {"a.example"}), {"10.0.0.1:80"})});
    EXPECT_NE(nothing.generation, web.generation);
    EXPECT_EQ(render({}), nothing);
    EXPECT_EQ(generation_in_caddy(web.text), web.generation);
    EXPECT_EQ(routes_on(web, "scrimp_80")[0]["handle"][1]["body"], web.generation + "\n");
    EXPECT_EQ(generation_in_caddy("{}\n"), "");
    EXPECT_EQ(generation_in_caddy(web.text.substr(0, 30)), "");
}

TEST(CaddyGenerator, takes_no_applications_name_for_the_generation) {
    const Rendered rendered = render(
        {route(application("generation-0000000000000000", 443, {"a.example"}), {"10.0.0.1:80"})});
    EXPECT_EQ(names_of(routes_on(rendered, "scrimp_443")),
              std::vector<std::string>{"scrimp_generation-0000000000000000"});
}

TEST(CaddyGenerator, asks_own_names_before_wildcards_and_long_ones_of_both_first) {
    service::Options api;
    api.paths = {"/api"};
    const Rendered rendered =
        render({route(application("any", 443, {"*.example"}), {"10.0.0.1:80"}),
                route(application("below", 443, {"*.a.example"}), {"10.0.0.1:80"}),
                route(application("web", 443, {"a.example"}), {"10.0.0.1:80"}),
                route(application("api", 443, {"a.example"}, api), {"[fd00::7]:80"})});
    const Json routes = routes_on(rendered, "scrimp_443");
    EXPECT_EQ(names_of(routes),
              (std::vector<std::string>{"scrimp_api", "scrimp_web", "scrimp_below", "scrimp_any"}));
    EXPECT_EQ(routes[0]["match"][0]["host"], Json::array({"a.example"}))
        << "where paths divide a name, one of two meanings is refused first";
    EXPECT_EQ(routes[1]["match"][0]["path_regexp"]["pattern"], "^/api(/|$)");
    EXPECT_EQ(proxy_of(routes[1])["upstreams"][0]["dial"], "[fd00::7]:80");
    EXPECT_EQ(routes[3]["match"][0]["vars_regexp"]["{http.request.host}"]["pattern"],
              R"((?i)^.+\.a\.example$)");
}

TEST(CaddyGenerator, says_what_caddy_would_leave_out) {
    service::Options options;
    options.sticky_cookie = "stick";
    options.body_limit_bytes = 10;
    options.request_headers = {{.name = "user-agent", .value = ""}, {.name = "x-a", .value = ""}};
    const std::string text =
        render({route(application("a", 443, {"a.example"}, std::move(options)), {"10.0.0.1:80"})})
            .text;
    for (const char* said : {"> 10\"}", "\"replace\": \"$1; HttpOnly; SameSite=Lax; Secure\"",
                             "\"User-Agent\": [\"\"]", "\"delete\": [\"x-a\"]"}) {
        EXPECT_NE(text.find(said), std::string::npos) << said;
    }
}

TEST(CaddyGenerator, asks_backends_for_the_name_that_the_client_asked_for) {
    const auto told = [](service::Protocol protocol) {
        service::Application app = application("a", 443, {"a.example"});
        app.protocol = protocol;
        const Json routes = routes_on(render({route(app, {"10.0.0.1:80"})}), "scrimp_443");
        const Json set = proxy_of(routes[0])["headers"]["request"]["set"];
        return set.contains("Host") ? set["Host"][0].get<std::string>() : std::string();
    };
    EXPECT_EQ(told(service::Protocol::Https), "{http.request.hostport}");
    EXPECT_EQ(told(service::Protocol::Grpcs), "{http.request.hostport}");
    EXPECT_EQ(told(service::Protocol::Http), "") << "there Caddy leaves it as it comes";
}

TEST(CaddyGenerator, wraps_every_request_body_so_that_a_fast_response_is_not_truncated) {
    const Json config =
        Json::parse(render({route(application("a", 8443, {"a.example"}), {"10.0.0.1:80"})}).text);
    const Json& servers = config["apps"]["http"]["servers"];
    ASSERT_TRUE(servers.contains("scrimp_8443"));
    for (const Json& server : servers) {
        const Json& common = server["routes"][3];
        EXPECT_FALSE(common.contains("match"));
        EXPECT_EQ(common["handle"].back()["handler"], "request_body");
        EXPECT_GE(common["handle"].back()["max_size"], std::uint64_t{1} << 50U);
    }
}

TEST(CaddyGenerator, writes_for_its_version_of_caddy) {
    service::Application app = application("a", 443, {"a.example"}, {.verify_backend = true});
    app.protocol = service::Protocol::Https;
    const auto proxy_for = [&](std::uint32_t version) {
        const auto rendered = render_caddy({.revision = 1, .routes = {route(app, {"10.0.0.1:80"})}},
                                           {.tls_chain_path = "/c",
                                            .tls_key_path = "/k",
                                            .backend_ca_path = "/ca",
                                            .proxy_version = version});
        EXPECT_TRUE(rendered);
        return proxy_of(routes_on(rendered.value_or(Rendered{}), "scrimp_443")[0]);
    };
    const Json before = proxy_for(2'006'002);
    const Json later = proxy_for(2'008'000);
    EXPECT_EQ(before["transport"]["tls"]["root_ca_pem_files"], Json::array({"/ca"}));
    EXPECT_EQ(later["transport"]["tls"]["ca"],
              Json::parse(R"({"provider": "file", "pem_files": ["/ca"]})"));
    EXPECT_FALSE(later["transport"]["tls"].contains("root_ca_pem_files"));
    EXPECT_FALSE(before.contains("stream_close_delay"));
    EXPECT_EQ(later["stream_close_delay"], "1h");
}

/// `Set-Cookie` as Caddy 2.6 and 2.11 have it.
TEST(CaddyGenerator, gives_the_sticky_cookie_its_own_attributes_whatever_caddys_are) {
    const Json routes =
        routes_on(render({route(application("a", 443, {"a.example"}, {.sticky_cookie = "stick"}),
                                {"10.0.0.1:80"})}),
                  "scrimp_443");
    const Json change = routes[0]["handle"][0]["response"]["replace"]["Set-Cookie"][0];
    const std::regex pattern(change["search_regexp"].get<std::string>());
    for (const char* given : {"stick=0a9f; Path=/", "stick=0a9f; Path=/; Secure; SameSite=None"}) {
        EXPECT_EQ(std::regex_replace(given, pattern, change["replace"].get<std::string>()),
                  "stick=0a9f; Path=/; HttpOnly; SameSite=Lax; Secure");
    }
    EXPECT_FALSE(std::regex_match("stick=mine; Path=/", pattern));
    EXPECT_FALSE(std::regex_match("stick=0a9f; Path=/app; Secure", pattern));
}

TEST(CaddyGenerator, leads_a_path_that_nobody_has_of_an_own_name_to_no_wildcard) {
    service::Options api;
    api.paths = {"/api"};
    const Json routes =
        routes_on(render({route(application("any", 443, {"*.example"}), {"10.0.0.1:80"}),
                          route(application("api", 443, {"a.example"}, api), {"10.0.0.1:80"})}),
                  "scrimp_443");
    EXPECT_EQ(routes[2]["match"][0]["host"], Json::array({"a.example"}));
    EXPECT_EQ(routes[2]["handle"][0]["status_code"], 503);
}

TEST(CaddyGenerator, puts_many_routes_behind_groups_of_names) {
    std::vector<service::Route> many;
    for (int i = 0; i < 300; ++i) {
        const std::string name = "a" + std::to_string(i);
        many.push_back(route(application(name, 443, {name + ".example"}), {"10.0.0.1:80"}));
    }
    const Json routes = routes_on(render(std::move(many)), "scrimp_443");
    ASSERT_EQ(routes.size(), 4u) << "three groups and the page";
    ASSERT_EQ(routes[0]["match"].size(), 2u);
    EXPECT_EQ(routes[0]["match"][0]["host"].size(), 100u);
    EXPECT_EQ(routes[0]["match"][1]["host"].size(), 28u);
    EXPECT_EQ(routes[2]["handle"][0]["routes"].size(), 300u - 256u);
}

TEST(CaddyGenerator, gives_a_backend_of_more_weight_more_places_spread_evenly) {
    std::vector<service::Route> table = {
        route(application("web", 443, {"a.example"}), {"10.0.0.1:80", "10.0.0.2:80"})};
    table[0].upstreams[0].weight = 75;
    table[0].upstreams[1].weight = 25;
    std::vector<std::string> dialed;
    const Json routes = routes_on(render(std::move(table)), "scrimp_443");
    const Json proxy = proxy_of(routes[0]);
    for (const Json& each : proxy["upstreams"]) dialed.push_back(each["dial"]);
    EXPECT_EQ(dialed, (std::vector<std::string>{"10.0.0.1:80", "10.0.0.1:80", "10.0.0.2:80",
                                                "10.0.0.1:80"}));
}

TEST(CaddyGenerator, serves_an_application_on_the_redirect_port_in_plain_http) {
    const Rendered rendered = render({route(application("a", 80, {"a.example"}), {"10.0.0.1:80"})});
    const Json server = Json::parse(rendered.text)["apps"]["http"]["servers"]["scrimp_80"];
    EXPECT_FALSE(server.contains("tls_connection_policies"));
    EXPECT_EQ(names_of(server["routes"]), std::vector<std::string>{"scrimp_a"});
    const Json redirects = server["routes"].back()["handle"];
    EXPECT_EQ(redirects.at(1)["routes"][0]["handle"][0]["status_code"], 301);
    EXPECT_EQ(redirects.at(2)["status_code"], 308);
}

/// Caddy 2.8 has no `forwarded` any more, and earlier ones know no `client_ip`.
TEST(CaddyGenerator, finds_the_client_behind_trusted_proxies_as_its_version_can) {
    const auto text_for = [](std::uint32_t version) {
        const service::Options guard{.allow = {*parse_network("203.0.113.0/24")}};
        const auto rendered = render_caddy(
            {.revision = 1,
             .routes = {route(application("a", 443, {"a.example"}, guard), {"10.0.0.1:80"})}},
            {.tls_chain_path = "/c",
             .tls_key_path = "/k",
             .trusted_proxies = {*parse_network("10.0.0.0/8")},
             .proxy_version = version});
        return rendered.value_or(Rendered{}).text;
    };
    const std::string before = text_for(2'006'002);
    const std::string later = text_for(2'008'000);
    EXPECT_NE(before.find(R"("ranges": ["203.0.113.0/24"], "forwarded": true)"), std::string::npos);
    EXPECT_EQ(before.find(R"({"client_ip")"), std::string::npos);
    EXPECT_NE(later.find(R"({"client_ip": {"ranges": ["203.0.113.0/24"]}})"), std::string::npos);
    EXPECT_NE(later.find(R"("trusted_proxies_strict": 1)"), std::string::npos);
    EXPECT_EQ(later.find(R"("forwarded": true)"), std::string::npos);
    for (const std::string& text : {before, later}) {
        const Json http = Json::parse(text)["apps"]["http"];
        EXPECT_EQ(http["http_port"], 80);
        EXPECT_EQ(http["servers"]["scrimp_443"]["listen"], Json::array({":443", ":80"}));
        EXPECT_EQ(http["servers"].size(), 1u);
    }
}

TEST(CaddyGenerator, shows_each_name_its_certificate_and_rejects_others) {
    const auto domains = [](std::string_view name) {
        return std::vector{*service::Domain::parse(name)};
    };
    const Certificate wild{.name = "wild",
                           .chain_path = "/w/chain",
                           .key_path = "/w/key",
                           .fingerprint = "0123456789abcdef",
                           .domains = domains("*.example")};
    const Certificate own{.name = "own",
                          .chain_path = "/o/chain",
                          .key_path = "/o/key",
                          .fingerprint = "fedcba9876543210",
                          .domains = domains("a.example")};
    const RenderOptions options{
        .tls_chain_path = "/c",
        .tls_key_path = "/k",
        .tls_profile = TlsProfile::Modern,
        .certificates = std::make_shared<const Certificates>(std::vector{wild, own})};
    const auto rendered = render_caddy(
        {.revision = 1, .routes = {route(application("b", 443, {"b.other"}), {"10.0.0.1:80"})}},
        options);
    ASSERT_TRUE(rendered);
    const Json apps = Json::parse(rendered->text)["apps"];
    EXPECT_EQ(apps["tls"]["certificates"]["load_files"].size(), 3u);
    const Json policies = apps["http"]["servers"]["scrimp_443"]["tls_connection_policies"];
    ASSERT_EQ(policies.size(), 3u);
    EXPECT_EQ(policies[0]["match"]["sni"], Json::array({"b.other"}));
    EXPECT_EQ(policies[1]["match"]["sni"], Json::array({"a.example"}));
    EXPECT_EQ(policies[1]["certificate_selection"]["any_tag"],
              Json::array({"scrimp-own-fedcba9876543210"}));
    EXPECT_EQ(policies[2]["match"]["sni"], Json::array({"*.example"}));
    EXPECT_EQ(policies[2]["protocol_min"], "tls1.3");
    EXPECT_EQ(policies[2]["curves"][0], "x25519");
    RenderOptions later = options;
    later.knows_hybrid_keys = true;
    EXPECT_EQ(render_caddy({}, later)->text.find("\"curves\""), std::string::npos);
}

TEST(CaddyGenerator, has_caddy_get_certificates_for_exactly_the_names_that_have_none) {
    const auto domain = [](std::string_view text) { return *service::Domain::parse(text); };
    const Certificate own{.name = "own",
                          .chain_path = "/o/chain",
                          .key_path = "/o/key",
                          .fingerprint = "fedcba9876543210",
                          .domains = {domain("a.test")}};
    const Certificate fallback{.name = "",
                               .chain_path = "/c",
                               .key_path = "/k",
                               .fingerprint = "f",
                               .domains = {domain("*.f.test")}};
    RenderOptions options{
        .tls_chain_path = "/c",
        .tls_key_path = "/k",
        .http_port = 8080,
        .certificates = std::make_shared<const Certificates>(std::vector{own}, fallback),
        .automatic_https = AutomaticHttps{"https://acme.test/dir", "me@a.test", "/roots.pem"}};
    const auto apps = [&](std::vector<std::string_view> names) {
        const auto rendered = render_caddy(
            {.revision = 1,
             .routes = {route(application("one", 443, std::move(names)), {"10.0.0.1:80"}),
                        route(application("plain", 8080, {"plain.test"}), {"10.0.0.1:80"})}},
            options);
        EXPECT_TRUE(rendered);
        return Json::parse(rendered.value_or(Rendered{}).text)["apps"];
    };
    const Json some = apps({"a.test", "x.f.test", "*.wild.test", "z.test", "b.test"});
    const Json names = Json::array({"b.test", "z.test"});
    EXPECT_EQ(some["tls"]["certificates"]["automate"], names);
    const Json policies = some["tls"]["automation"]["policies"];
    ASSERT_EQ(policies.size(), 1u);
    EXPECT_EQ(policies[0]["subjects"], names);
    EXPECT_EQ(policies[0]["issuers"],
              Json::parse(R"([{"module": "acme", "ca": "https://acme.test/dir",
                  "email": "me@a.test", "trusted_roots_pem_files": ["/roots.pem"], "challenges":
                  {"tls-alpn": {"disabled": true}, "http": {"alternate_port": 8080}}}])"));
    const Json shown = some["http"]["servers"]["scrimp_443"]["tls_connection_policies"];
    EXPECT_EQ(shown[0]["match"]["sni"], names);
    EXPECT_EQ(shown[0]["certificate_selection"], Json::object());
    // Without names there is nothing to ask for; without a look at files, for all.
    EXPECT_FALSE(apps({"a.test"})["tls"].contains("automation"));
    options.certificates = nullptr;
    EXPECT_EQ(apps({"a.test"})["tls"]["certificates"]["automate"], Json::array({"a.test"}));
    EXPECT_EQ(apps({"a.test"})["http"]["servers"]["scrimp_443"]["tls_connection_policies"].size(),
              2u);
}

TEST(CaddyGenerator, refuses_what_it_cannot_spell) {
    const auto said = [](const RenderOptions& options) {
        const auto rendered = render_caddy({}, options);
        return rendered ? std::string() : rendered.error().message;
    };
    EXPECT_TRUE(said({.tls_chain_path = "", .tls_key_path = "/k"}).starts_with("tls-chain"));
    EXPECT_TRUE(said({.tls_chain_path = "/c", .tls_key_path = "/{k}"}).starts_with("tls-key"));
    EXPECT_NE(said({.tls_chain_path = "/c", .tls_key_path = "/k", .http_port = 443}), "");
}

TEST(CaddyLacks, says_in_words_what_caddy_cannot_do) {
    const auto lacks = [](service::Options options) {
        return lacks_caddy(application("a", 443, {"a.example"}, std::move(options)));
    };
    EXPECT_FALSE(lacks({}));
    service::Options told;
    told.proxy_protocol = true;
    EXPECT_EQ(lacks(told), "proxy-protocol: caddy 2.6 cannot send it");
    told = {};
    told.sticky_cookie = "stick";
    EXPECT_FALSE(lacks(told));
    told.response_headers = {{.name = "set-cookie", .value = ""}};
    EXPECT_EQ(lacks(told), "response-headers: caddy sends the sticky cookie in 'Set-Cookie'");
    told = {};
    told.basic_auth = {{.user = "joe", .hash = "$6$salt$hash"}};
    EXPECT_TRUE(lacks(told)->starts_with("basic-auth: "));
    told.basic_auth[0].hash = "$2y$05$abc";
    EXPECT_FALSE(lacks(told));
    told.canary = {.label = "new", .share = 5};
    EXPECT_FALSE(lacks(told));
    told.balance = service::Balance::IpHash;
    EXPECT_TRUE(lacks(told)->starts_with("canary: "));
}

}  // namespace
}  // namespace scrimp::proxy
