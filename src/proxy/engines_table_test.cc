// docs/applications.md tells what each engine can do; here it is held to what each says that it
// lacks.
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <map>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "proxy/engines.h"
#include "proxy/generator/generator.h"
#include "service/application/access_control.h"
#include "service/application/options_json.h"
#include "text/json.h"

namespace scrimp::proxy {
namespace {

using service::Application;
using Texts = std::vector<std::string>;

/// What may be asked under a key, each a way in which an engine might fail it.
const std::map<std::string_view, Texts>& ways_to_ask() {
    using namespace service::option_key;
    static const Texts times = {R"("1500ms")"};
    static const Texts networks = {R"(["10.0.0.0/8","fd00::/8"])"};
    static const Texts unless_said = {"true", "false"};
    static const Texts headers = {R"({"x-a":"b","x-b":null})", R"({"server":"x"})",
                                  R"({"date":"x"})"};
    static const std::map<std::string_view, Texts> ways = {
        {service::weight_key, {"1", "99"}},
        {balance, {R"("round-robin")", R"("least-conn")", R"("ip-hash")", R"("random-two")"}},
        {sticky_cookie, {R"("SHOP")"}},
        {paths, {R"(["/api"])"}},
        {body_limit, {R"("10m")", R"("0")"}},
        {connect_timeout, times},
        {read_timeout, times},
        {send_timeout, times},
        {verify_backend, {"true"}},
        {proxy_protocol, {"true"}},
        {allow, networks},
        {deny, networks},
        {basic_auth,
         {R"(["joe:$2y$05$scrimpscrimpscrimpscruo9c32aOEXmY48BIn3LELRYCXYOUl8Ja"])",
          R"(["joe:$6$salt$wZU8LXJfJJqoagopbB7RuK6JEotEMZ0CQDy0phpPAuLMYQFcmf6L6BdAbs/Q7w7o1qsZ9pFqFVY4yuUSWgaYt1"])"}},
        {share, {R"(["gran:0123456789abcdef0123456789abcdef"])", "[]"}},
        {bots, {R"("block")", R"("challenge")"}},
        {skip_auth_preflight, {"true"}},
        {www, {R"("add")", R"("remove")"}},
        {redirects, {R"([{"from":"/a","to":"https://b.example/?c","status":308}])"}},
        {request_headers, headers},
        {response_headers, headers},
        {compression, unless_said},
        {hsts, unless_said},
        {security_headers, unless_said},
        {canary,
         {R"({"label":"new","share":5})", R"({"label":"new","share":5},"balance":"least-conn")",
          R"({"label":"new","share":5},"balance":"ip-hash")",
          R"({"label":"new","share":5},"balance":"random-two")"}},
        {error_page, {R"("PGI+YTwvYj4=")"}},
        {maintenance_page, {R"("PGI+YTwvYj4=")"}},
        {rate_limit, {R"("10/s")", R"({"rate":"100/m","burst":5})"}},
        {application_host, {R"("192.0.2.1")"}},
        {forward_auth, {R"({"application":"login","path":"/check"})"}},
        {satisfy, {R"("any")"}},
        {strip_prefix, {"true"}},
        {redirect_to, {R"("https://b.example")"}},
        {host_header, {R"("localhost:11434")"}},
        {tls_passthrough, {"true"}},
        {client_ca, {R"("MAA=")"}},
        {buffer_uploads, {"true"}},
        {folder, {R"("/srv/www")"}},
        {spa, {R"(true,"folder":"/srv/www")"}},
        {php, {R"(true,"folder":"/srv/www")"}},
        {php_fpm, {R"("9000","folder":"/srv/www")"}},
        {publish, {R"(["/"],"folder":"/srv/www")"}},
        {tls, {"true"}},
        {application_socket, {R"("/run/app.sock")"}},
        {plain_http, {"true"}},
        {standby, {"true"}},
        {shared_data, {"true"}},
        {concurrency_limit, {"20"}},
        {backend_keepalive, {"false"}},
        {underscore_headers, {"true"}},
        {auth_check, {R"("/admin")", R"("off")"}},
        {cache, {"true"}},
        {cache_lifetime, {R"("10s")"}},
        {cors_origins, {R"(["https://b.example"])", R"(["*"])"}},
    };
    return ways;
}

Application asking(const std::string& protocol, const std::string& members) {
    const auto json =
        parse_json(R"({"name":"shop","listen-port":443,"application-port":8080,"protocol":")" +
                   protocol + R"(","domains":["shop.example"])" + members + "}");
    return service::parse_application(json.value()).value();
}

/// A row's first cell names options, or protocols beside or without the key `protocol`.
std::vector<Application> asked_by(const Texts& names) {
    std::vector<Application> asked;
    for (const std::string& name : names) {
        if (const auto ways = ways_to_ask().find(name); ways != ways_to_ask().end()) {
            for (const std::string& value : ways->second) {
                for (const char* protocol : {"http", "https", "grpc", "grpcs"}) {
                    asked.push_back(
                        asking(name == "tls" ? "tcp" : protocol, ",\"" + name + "\":" + value));
                }
            }
        } else if (service::parse_protocol(name)) {
            asked.push_back(asking(name, ""));
        }
    }
    return asked;
}

/// "yes", "refused", or "in part" of what is asked.
std::string_view answer_of(const Generator& engine, const std::vector<Application>& asked) {
    if (engine.lacks == nullptr) return "yes";
    // The table describes the packages, which have a file for TCP and UDP.
    const auto lacks =
        engine.lacks_with_streams != nullptr ? engine.lacks_with_streams : engine.lacks;
    const auto refused =
        std::ranges::count_if(asked, [lacks](const auto& each) { return lacks(each).has_value(); });
    if (refused == 0) return "yes";
    return std::cmp_equal(refused, asked.size()) ? "refused" : "in part";
}

std::string_view answer_in(std::string_view cell) {
    if (cell.starts_with("yes")) return "yes";
    return cell.starts_with("refused") ? "refused" : "in part";
}

/// The cells of a line of a table; empty if it is none.
Texts cells_of(const std::string& line) {
    Texts cells;
    if (!line.starts_with('|')) return cells;
    std::istringstream rest(line.substr(1));
    for (std::string cell; std::getline(rest, cell, '|');) {
        cells.push_back(cell.substr(1, cell.size() - 2));  // Without the space on either side.
    }
    return cells;
}

Texts names_in(const std::string& cell) {
    Texts names;
    std::istringstream parts(cell);
    bool is_code = false;
    for (std::string part; std::getline(parts, part, '`'); is_code = !is_code) {
        if (is_code) names.push_back(part);
    }
    return names;
}

TEST(Engines, show_a_guard_in_their_text_only_if_they_enforce_one) {
    for (const char* const name : {"nginx", "haproxy", "caddy"}) {
        const Generator& engine = *find_generator(name);
        std::size_t guarded = 0;
        for (const auto& [key, values] : ways_to_ask()) {
            for (const Application& application : asked_by({std::string(key)})) {
                if (engine.lacks(application)) continue;
                const service::Route route{application, {{"b1", *parse_endpoint("10.0.0.2:80")}}};
                const auto rendered = engine.render(
                    {.routes = {route}},
                    {.tls_chain_path = "/c.pem", .tls_key_path = "/c.pem", .target_path = "/t"});
                ASSERT_TRUE(rendered) << name << " " << key << ": " << rendered.error().message;
                const bool has_guard = service::has_guard(*application.options);
                EXPECT_EQ(shows_guards(name, rendered->text), has_guard) << name << " " << key;
                guarded += has_guard ? 1U : 0U;
            }
        }
        EXPECT_GE(guarded, 5U) << name;
        const auto closed = engine.render(
            {.routes = {}, .has_closed_guards = true},
            {.tls_chain_path = "/c.pem", .tls_key_path = "/c.pem", .target_path = "/t"});
        EXPECT_TRUE(shows_guards(name, closed.value().text)) << name;
    }
}

TEST(Engines, can_do_what_their_table_says_and_refuse_the_rest) {
    std::ifstream file(SCRIMP_SOURCE_DIR "/docs/applications.md");
    std::vector<const Generator*> engines;  // Of each column but the first.
    std::map<std::string, int> told;
    for (std::string line; std::getline(file, line);) {
        const Texts cells = cells_of(line);
        if (cells.empty() && !engines.empty()) break;  // The first table has ended.
        if (cells.empty()) continue;
        if (engines.empty()) {
            for (std::size_t i = 1; i < cells.size(); ++i) {
                engines.push_back(find_generator(cells[i].substr(0, cells[i].find(' '))));
                ASSERT_NE(engines.back(), nullptr) << "no engine is named " << cells[i];
            }
            continue;
        }
        const Texts names = names_in(cells.front());
        const auto asked = asked_by(names);
        if (asked.empty()) continue;  // Of what is no option.
        for (const std::string& name : names) ++told[name];
        ASSERT_EQ(cells.size(), engines.size() + 1) << line;
        for (std::size_t i = 0; i < engines.size(); ++i) {
            EXPECT_EQ(answer_in(cells[i + 1]), answer_of(*engines[i], asked))
                << "docs/applications.md, " << cells.front() << ", " << engines[i]->name
                << ": the cell begins with 'yes' where its `lacks` refuses nothing, with 'refused' "
                   "where it refuses all that may be asked, and with neither otherwise";
        }
    }
    EXPECT_EQ(engines.size(), 4u);
    for (const auto& [key, ways] : ways_to_ask()) EXPECT_EQ(told[std::string(key)], 1) << key;
    for (const std::string_view key : service::option_keys()) {
        EXPECT_EQ(ways_to_ask().count(key), 1u) << key << " is asked of no engine";
    }
    for (const char* protocol : {"http", "https", "grpc", "grpcs", "tcp", "udp"}) {
        EXPECT_EQ(told[protocol], 1) << protocol;
    }
}

}  // namespace
}  // namespace scrimp::proxy
