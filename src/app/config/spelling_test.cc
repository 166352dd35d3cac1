// Values as people type them, in every place where they can stand: what they mean, and what the
// program says where it cannot know.
#include "app/config/application_files.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <set>
#include <utility>

#include "app/config/config.h"

namespace scrimp::app {
namespace {

Result<Config> read(const Json& file) {
    return parse_config(file.dump(), "f",
                        {.host_name = "h", .state_directory = "/s", .read_directory = {}});
}

Json backend() {
    return {{"provider", "manual"},
            {"provider-config", {{"ip", "10.0.0.5"}}},
            {"node-name", "b1"},
            {"backend-config",
             {{"applications", Json::array({{{"name", "shop"},
                                             {"listen-port", 443},
                                             {"application-port", 8080},
                                             {"protocol", "http"},
                                             {"domains", {"shop.example"}}}})},
              {"drain-timeout", "1m30s"}}}};
}

Json balancer() {
    return {
        {"lb", true},
        {"node-name", "lb1"},
        {"provider", "dummy"},
        {"resolver", "ipv4"},
        {"log-level", "warning"},
        {"gossip-config", {{"allowed-cidrs", {"10.0.0.0/8", "192.0.2.7/32"}}}},
        {"load-balancer-config",
         {{"push-period", "60s"},
          {"tls-profile", "modern"},
          {"http-port", 8080},
          {"unavailable-share-max", 40},
          {"supported-protocols", {"http", "https"}},
          {"supported-listen-ports", {"443", "8000-8999"}},
          {"reload-command", {"systemctl", "reload", "nginx"}},
          {"applications",
           {{"shop", {{"body-limit", "50m"}, {"read-timeout", "2m"}, {"deny", {"192.0.2.0/24"}}}}}},
          {"admission", Json::array({{{"nodes", {"b*"}}, {"ports", {"443"}}}})}}}};
}

Json& application(Json& file) {
    return file["backend-config"]["applications"][0];
}

/// What the file with another value in its application means, or why it means nothing.
std::string with_value(const char* key, const Json& value) {
    Json file = backend();
    application(file)[key] = value;
    const auto config = read(file);
    if (!config) return config.error().message;
    return config->warnings.empty() ? "as well" : config->warnings.front();
}

std::string domains_of(const Json& typed) {
    Json file = backend();
    application(file)["domains"] = typed;
    const auto config = read(file);
    if (!config) return config.error().message;
    std::string all;
    for (const service::Domain& domain : config->applications.at(0).domains) {
        all.append(all.empty() ? "" : " ").append(domain.text());
    }
    return all;
}

TEST(Spelling, of_domains_is_that_of_browsers_and_web_pages) {
    for (const char* typed : {"shop.example", "Shop.Example", "shop.example.", " shop.example ",
                              "https://shop.example/", "http://shop.example", "shop.example:443",
                              "https://shop.example:443/", "shop.example/"}) {
        EXPECT_EQ(domains_of(typed), "shop.example") << typed;
        EXPECT_EQ(domains_of(Json::array({typed})), "shop.example") << typed;
    }
    for (const char* typed :
         {"<https://shop.example>", "[shop.example](https://shop.example/)", "`shop.example`",
          "Host(`shop.example`)", "shop.example,", "//shop.example", "shop.example/*"}) {
        EXPECT_EQ(domains_of(typed), "shop.example") << typed;
    }
    EXPECT_EQ(domains_of("a.example, b.example"), "a.example b.example");
    EXPECT_EQ(domains_of("a.example\nb.example\n"), "a.example b.example");
    EXPECT_EQ(domains_of("B\u00fccher.example"), "xn--bcher-kva.example");
    EXPECT_EQ(domains_of("*.b\u00fccher.example"), "*.xn--bcher-kva.example");
    EXPECT_EQ(domains_of("r3---a.stra\u00dfe.\u2603.example"),
              "r3---a.xn--strae-oqa.xn--n3h.example");
    EXPECT_EQ(domains_of("xn--bcher-kva.example"), "xn--bcher-kva.example");
}

TEST(Spelling, of_domains_is_refused_where_it_says_more_or_two_things) {
    const std::string place = "f: backend-config.applications[0].domains: ";
    EXPECT_EQ(domains_of("https://shop.example/cart"),
              place +
                  "'https://shop.example/cart' has a path; write shop.example here, and the "
                  "path in 'paths'");
    EXPECT_EQ(domains_of("shop.example:8443"),
              place +
                  "'shop.example:8443' names port 8443, and listen-port is 443; correct one of "
                  "them");
    EXPECT_EQ(domains_of(".shop.example"), place +
                                               "'.shop.example' is ambiguous; write "
                                               "shop.example, *.shop.example or both");
    EXPECT_EQ(domains_of("*"),
              place + "'*' is not a domain: there is no catch-all; name each domain");
    EXPECT_EQ(domains_of("~^(www\\.)?shop\\.example$"),
              place +
                  "'~^(www\\.)?shop\\.example$' is not a domain, and the only pattern is "
                  "*.shop.example; name each domain");
    EXPECT_EQ(
        domains_of("a.example b.example"),
        place + "'a.example b.example' has a space in it; write each domain as a separate string");
}

TEST(Spelling, of_an_applications_values_is_free) {
    const std::string hash = "$2y$05$scrimpscrimpscrimpscruo9c32aOEXmY48BIn3LELRYCXYOUl8Ja";
    const std::string doubled = "$$2y$$05$$" + hash.substr(7);  // As Compose has it.
    const std::vector<std::pair<const char*, std::vector<Json>>> good = {
        {"compression", {"false", "No", "off", " FALSE "}},
        {"weight", {"50", 50.0, " 50"}},
        {"balance", {"Least-Conn", "least_conn", "LEASTCONN"}},
        {"read-timeout", {"PT1M30S", "30 s", "30S", "30 seconds", "0.5 min", "1m 30s", "1h"}},
        {"body-limit", {"10MB", "10 MiB", "10m", 500}},
        {"protocol", {"HTTP", "Https", " http "}},
        {"listen-port", {"443", 443.0, " 443"}},
        {"allow", {"10.0.0.5", "10.0.0.0/8, 192.0.2.0/24", "10.0.0.0/255.0.0.0"}},
        {"redirects", {{{"from", "/a"}, {"to", "/b"}, {"status", "302"}}}},
        {"canary", {{{"label", "new"}, {"share", "10 %"}}}},
        {"paths", {"/api", "/api, /v1", "api", "/api/*"}},
        {"basic-auth",
         {"joe:" + hash, "joe:" + doubled, Json{{"joe", hash}}, Json::array({"joe:" + hash})}},
        {"redirects", {Json{{"/old", "/new"}}}},
        {"response-headers", {"X-A: b", Json::array({"X-A: b", "X-C:d:e"})}},
        {"name", {" shop "}}};
    for (const auto& [key, forms] : good) {
        for (const Json& typed : forms) EXPECT_EQ(with_value(key, typed), "as well") << typed;
    }
}

TEST(Spelling, is_refused_in_words_that_its_author_reads) {
    const std::string place = "f: backend-config.applications[0].";
    EXPECT_EQ(with_value("read-timeout", 30),
              place + R"(read-timeout: 30 has no unit; write "30s" or "30ms")");
    EXPECT_EQ(with_value("name", "k\u00e4se"),
              place +
                  "name: 'k\u00e4se' has characters other than letters from a to z, digits, "
                  "'.', '_' and '-'");
    // Nothing of a guard is guessed.
    for (const Json& typed : {Json(""), Json::array(), Json("10.0.0.5/8"), Json("all"),
                              Json("10.0.0.0/8 192.0.2.0/24"), Json("10.0.0"), Json(true)}) {
        EXPECT_NE(with_value("allow", typed), "as well") << typed;
        EXPECT_NE(with_value("deny", typed), "as well") << typed;
    }
}

TEST(Spelling, of_an_address_may_name_its_port) {
    const auto with = [](const char* key, const char* value) {
        Json file = backend();
        (std::string_view(key) == "ip" ? file["provider-config"] : file)[key] = value;
        return read(file);
    };
    EXPECT_EQ(with("bind-address", "10.0.0.1:9998")->bind.text(), "10.0.0.1:9998");
    EXPECT_EQ(with("bind-address", "*")->bind.text(), "0.0.0.0:9999");
    EXPECT_EQ(with("ip", "10.0.0.5:9998")->providers.at(0).config.dump(),
              R"({"ip":"10.0.0.5","port":9998})");
    EXPECT_EQ(with("ip", "lb.example:9998")->providers.at(0).config.dump(),
              R"({"ip":"lb.example","port":9998})");
    Json file = backend();
    file["port"] = 9999;
    file["bind-address"] = "10.0.0.1:9998";
    EXPECT_EQ(read(file).error().message, "f: bind-address: '10.0.0.1:9998' is not an IP address");
}

TEST(Spelling, that_is_probably_a_mistake_is_told) {
    EXPECT_NE(with_value("domains", "_").find("there is no catch-all"), std::string::npos);
    const auto doubt = [](const char* key, const char* value) {
        Json file = backend();
        file[key] = value;
        const auto config = read(file);
        if (!config) return config.error().message;
        return config->doubts.empty() ? "none" : config->doubts.front();
    };
    EXPECT_EQ(doubt("node-name", "$HOSTNAME"),
              "node-name: '$HOSTNAME' is used literally: variables are not expanded; omit "
              "node-name to use the host name");
    EXPECT_EQ(doubt("node-name", "a$1"), "none");
    EXPECT_EQ(doubt("state-dir", "~/state"),
              "state-dir: '~/state' is used literally: '~' is not expanded; write the whole "
              "path");
    EXPECT_NE(doubt("state-dir", "${STATE}/a"), "none");
    EXPECT_NE(doubt("state-dir", "/a "), "none");
    EXPECT_EQ(doubt("advertise-address", "fd00::7:9999"),
              "advertise-address: 'fd00::7:9999' is taken as one address; for port 9999 write "
              "[fd00::7]:9999");
    EXPECT_EQ(doubt("advertise-address", "fd00::7"), "none");
}

TEST(Spelling, of_an_unknown_key_leads_to_the_right_one) {
    const auto advice = [](Json file, const char* section, const char* key) {
        (section == nullptr ? file : file[section])[key] = 1;
        const auto config = read(file);
        const std::string all = config ? "" : config.error().message;
        const std::size_t start = all.find("unknown key");
        return start == std::string::npos ? all : all.substr(start, all.find('\n') - start);
    };
    EXPECT_EQ(advice(backend(), nullptr, "generator"),
              "unknown key; it belongs in load-balancer-config");
    EXPECT_EQ(advice(balancer(), "load-balancer-config", "resolver-config"),
              "unknown key; it belongs at the top level of the file");
    EXPECT_EQ(advice(backend(), nullptr, "nodeName"), "unknown key; did you mean 'node-name'?");
    EXPECT_EQ(advice(backend(), nullptr, "bind_address"),
              "unknown key; did you mean 'bind-address'?");
    EXPECT_EQ(advice(balancer(), "load-balancer-config", "upstream"),
              "unknown key; backends announce what they serve, each in its own backend-config");
    EXPECT_EQ(advice(backend(), nullptr, "server_name"),
              "unknown key; did you mean 'domains' in backend-config.applications?");
    for (const auto& [theirs, ours] :
         {std::pair("server_name", "domains"), std::pair("hosts", "domains"),
          std::pair("domain", "domains"), std::pair("path", "paths"),
          std::pair("gzip", "compression"), std::pair("listenPort", "listen-port"),
          std::pair("whitelist", "allow")}) {
        EXPECT_TRUE(with_value(theirs, 1).ends_with(": unknown key; did you mean '" +
                                                    std::string(ours) + "'?"))
            << with_value(theirs, 1);
    }
}

/// One value of a file, and other ways to type it.
struct Typed {
    Json::json_pointer place;
    std::vector<Json> forms;
};

const std::vector<Typed> backend_forms = {
    {"/provider"_json_pointer, {"Manual", " manual"}},
    {"/provider-config/ip"_json_pointer, {" 10.0.0.5 "}},
    {"/backend-config/drain-timeout"_json_pointer,
     {"90s", "90 s", "1m 30s", "1.5 min", "1 Minute 30 Seconds", "1M30S"}},
    {"/backend-config/applications/0/name"_json_pointer, {" shop"}},
    {"/backend-config/applications/0/listen-port"_json_pointer, {"443", " 443 ", 443.0}},
    {"/backend-config/applications/0/application-port"_json_pointer, {"8080", ":8080"}},
    {"/backend-config/applications/0/protocol"_json_pointer, {"HTTP", "Http "}},
    {"/backend-config/applications/0/domains"_json_pointer,
     {"shop.example", "SHOP.example.", "https://shop.example/", Json::array({"Shop.Example"})}}};

const std::vector<Typed> balancer_forms = {
    {"/lb"_json_pointer, {"true", "Yes", "on"}},
    {"/resolver"_json_pointer, {"IPv4", " ipv4"}},
    {"/log-level"_json_pointer, {"Warning", "WARN"}},
    {"/gossip-config/allowed-cidrs"_json_pointer,
     {"10.0.0.0/8, 192.0.2.7", {"10.0.0.0/255.0.0.0", "192.0.2.7"}}},
    {"/load-balancer-config/push-period"_json_pointer, {"1m", "60 sec", "1 minute", "60S"}},
    {"/load-balancer-config/tls-profile"_json_pointer, {"Modern", "MODERN "}},
    {"/load-balancer-config/http-port"_json_pointer, {"8080", 8080.0}},
    {"/load-balancer-config/unavailable-share-max"_json_pointer, {"40", "40%", "40 %"}},
    {"/load-balancer-config/supported-protocols"_json_pointer, {"http, https", {"HTTP", "Https"}}},
    {"/load-balancer-config/supported-listen-ports"_json_pointer,
     {"443, 8000-8999", {443, "8000 - 8999"}, {"443", "8000\u20138999"}}},
    {"/load-balancer-config/reload-command"_json_pointer, {"systemctl reload nginx"}},
    {"/load-balancer-config/applications/shop/body-limit"_json_pointer,
     {"50M", "50 MB", "50MiB", 52428800}},
    {"/load-balancer-config/applications/shop/read-timeout"_json_pointer, {"120s", "2 min"}},
    {"/load-balancer-config/applications/shop/deny"_json_pointer,
     {"192.0.2.0/24", "192.0.2.0/255.255.255.0"}},
    {"/load-balancer-config/admission/0/nodes"_json_pointer, {"b*"}},
    {"/load-balancer-config/admission/0/ports"_json_pointer, {443, "443", Json::array({443})}}};

void expect_same(const Config& a, const Config& b, const std::string& text) {
    EXPECT_EQ(static_cast<const LiveSettings&>(a), static_cast<const LiveSettings&>(b)) << text;
    const LoadBalancerConfig& one = a.load_balancer_config;
    const LoadBalancerConfig& other = b.load_balancer_config;
    EXPECT_EQ(static_cast<const LiveBalancerSettings&>(one),
              static_cast<const LiveBalancerSettings&>(other))
        << text;
    EXPECT_EQ(a.load_balancer, b.load_balancer) << text;
    EXPECT_EQ(a.resolver, b.resolver) << text;
    EXPECT_EQ(a.providers.at(0).name, b.providers.at(0).name) << text;
    EXPECT_EQ(a.providers.at(0).config, b.providers.at(0).config) << text;
    EXPECT_EQ(a.gossip.allowed_networks, b.gossip.allowed_networks) << text;
    EXPECT_EQ(one.push_period, other.push_period) << text;
    EXPECT_EQ(one.render.tls_profile, other.render.tls_profile) << text;
    EXPECT_EQ(one.render.http_port, other.render.http_port) << text;
    EXPECT_EQ(one.reload_command, other.reload_command) << text;
    EXPECT_EQ(a.warnings, b.warnings) << text;
}

TEST(Spelling, leaves_the_meaning_of_a_file_as_it_is) {
    std::mt19937 random(1);
    const Environment environment{.host_name = "h", .state_directory = "/s", .read_directory = {}};
    std::set<std::string> tried;
    for (const auto& [file, values] :
         {std::pair(backend(), backend_forms), std::pair(balancer(), balancer_forms)}) {
        const auto meant = read(file);
        ASSERT_TRUE(meant) << meant.error().message;
        for (int i = 0; i < 600; ++i) {
            Json typed = file;
            for (const Typed& value : values) {
                const std::size_t form = random() % (value.forms.size() + 1);
                if (form < value.forms.size()) typed[value.place] = value.forms[form];
            }
            const std::string text = typed.dump(1);
            if (!tried.insert(text).second) continue;
            const auto config = read(typed);
            ASSERT_TRUE(config) << config.error().message << "\n" << text;
            expect_same(*config, *meant, text);
            // Written as we would, it means the same, and there is nothing left to change.
            const auto fixed = canonical_config(text, "f", environment);
            ASSERT_TRUE(fixed) << fixed.error().message;
            const auto again = parse_config(*fixed, "f", environment);
            ASSERT_TRUE(again) << again.error().message << "\n" << *fixed;
            expect_same(*again, *meant, *fixed);
            EXPECT_EQ(canonical_config(*fixed, "f", environment), fixed);
        }
    }
    EXPECT_GT(tried.size(), 1000U) << "forms";
}

}  // namespace
}  // namespace scrimp::app
