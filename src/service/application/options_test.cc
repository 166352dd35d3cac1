#include <gtest/gtest.h>

#include <map>

#include "service/application/option_values.h"
#include "service/application/options_json.h"
#include "service/routing/registry_fixture_test.h"
#include "text/json.h"

namespace scrimp::service {
namespace {

constexpr std::string_view everything =
    R"(,"balance":"least-conn","sticky-cookie":"SHOP","paths":["/api","/v2/"],"body-limit":"10m",)"
    R"("connect-timeout":"1500ms","read-timeout":"60s","send-timeout":"90s","verify-backend":true,)"
    R"("proxy-protocol":false,"allow":["10.0.0.0/8"],"deny":["10.1.0.0/16","fd00::/8"],)"
    R"("basic-auth":["joe:$2y$05$scrimpscrimpscrimpscruo9c32aOEXmY48BIn3LELRYCXYOUl8Ja"],)"
    R"("skip-auth-preflight":true,"www":"add",)"
    R"("redirects":[{"from":"/a","to":"/b"},{"from":"/c","to":"https://x.example/?q=1","status":308}],)"
    R"("request-headers":{"x-a":"b; c='d'","x-b":null},"response-headers":{"cache-control":"no-store"},)"
    R"("compression":false,"hsts":true,"security-headers":false,"canary":{"label":"new","share":5},)"
    R"("error-page":"PGI+YTwvYj4=","rate-limit":{"rate":"10/s","burst":50},)"
    R"("maintenance-page":"PGI+YjwvYj4=","application-host":"192.0.2.1","forward-auth":)"
    R"({"application":"login","path":"/check?a","headers":["x-team"],"open-paths":["/*/api","/public"]},)"
    R"("satisfy":"any","strip-prefix":true,"redirect-to":"https://b.example/c",)"
    R"("host-header":"localhost:1","tls-passthrough":false,"client-ca":"MAA= MAE=","buffer-uploads":true)";

Json object_of(std::string_view members) {
    const auto json = parse_json("{\"name\":\"shop\"" + std::string(members) + "}");
    return json ? *json : Json();
}

TEST(OpenPaths, have_one_star_in_a_segment_and_never_open_all) {
    const auto fault_of = [](const std::string& path) {
        const auto read = parse_options(
            {{"forward-auth", {{"application", "sso"}, {"open-paths", Json::array({path})}}}});
        return read ? "" : read.error().message;
    };
    EXPECT_EQ(fault_of("/v*/*/a.css"), "");
    for (const std::string path : {"/", "/*", "/*/*/"}) {
        EXPECT_EQ(fault_of(path), "forward-auth: open-paths: '" + path +
                                      "' would exempt every path from authentication");
    }
    EXPECT_EQ(fault_of("/**/api"),
              "forward-auth: open-paths: '/**/api' has two stars in one segment; write one, as in "
              "/*/api");
    EXPECT_NE(fault_of("/*/../a"), "");
}

std::string refusal(std::string_view members) {
    const auto options = parse_options(object_of(members));
    return options ? "accepted" : options.error().message;
}

Application shop(const std::string& extras) {
    const auto json =
        parse_json(R"({"name":"shop","listen-port":443,"application-port":8080,"protocol":"http",)"
                   R"("domains":["shop.example"])" +
                   extras + "}");
    return *parse_application(*json);
}

Bytes metadata_of(const Application& application) {
    return encode_metadata(Role::Backend, {application})->bytes;
}

/// "b1:100 b2:50", of the first route.
std::string weights(const Hearing& hearing) {
    std::string text;
    for (const Upstream& each : hearing.registry.table().routes.front().upstreams) {
        text += (text.empty() ? "" : " ") + each.member_name + ":" + std::to_string(each.weight);
    }
    return text;
}

TEST(Options, are_written_as_they_are_read) {
    const std::string with_paths =
        std::string(everything) +
        R"(,"folder":"/srv/www","application-socket":"/run/a")"
        R"(,"plain-http":true,"cors-origins":["https://b.example"])"
        R"(,"spa":true,"standby":true,"concurrency-limit":20)"
        R"(,"backend-keepalive":false,"underscore-headers":true)"
        R"(,"cache":true,"cache-lifetime":"10s")"
        R"(,"auth-check":"/admin","shared-data":true)"
        R"(,"share":["gran:0123456789abcdef0123456789abcdef:1800000000"],"bots":"block")"
        R"(,"php":true,"php-fpm":"127.0.0.1:9000","tls":true,"publish":["/a/.htaccess"])";
    const auto options = parse_options(object_of(with_paths));
    ASSERT_TRUE(options) << options.error().message;
    EXPECT_EQ(render_options(*options), with_paths);
    EXPECT_EQ(said_keys(*options).size(), option_keys().size());
    EXPECT_EQ(render_options(Options{}), "");
    EXPECT_EQ(*parse_options(object_of("")), Options{});
}

TEST(Options, may_have_long_values_which_the_previous_release_announces_apart) {
    const std::string policy(response_value_chars_max, 'x');
    const std::string headers =
        R"("a":"b","content-security-policy":")" + policy + R"(","x-frame-options":null)";
    const Application application = shop(R"(,"response-headers":{)" + headers + "}");
    const std::string list = render_list({application});
    EXPECT_EQ(shop(R"(,"response-headers":{"a":"b","x-frame-options":null},)"
                   R"("long-response-headers":{"content-security-policy":")" +
                   policy + "\"}"),
              application);
    EXPECT_EQ(parse_list(list)->applications, std::vector{application});
    EXPECT_EQ(render_options(*application.options), R"(,"response-headers":{)" + headers + "}");
    EXPECT_NE(refusal(R"(,"response-headers":{"a":")" + policy + "x\"}"), "accepted");
    EXPECT_NE(refusal(R"(,"request-headers":{"a":")" + policy + "\"}"), "accepted");
    EXPECT_EQ(refusal(R"(,"response-headers":{"a":"b"},"long-response-headers":{"a":"c"})"),
              "long-response-headers: 'a' has two values");
}

TEST(Options, travel_in_metadata_and_in_lists) {
    const Application application = shop(R"(,"weight":7,"label":"new")" + std::string(everything));
    const auto told = parse_announcement(render_announcement(Role::Backend, {application}));
    ASSERT_TRUE(told) << told.error().message;
    EXPECT_EQ(told->applications, std::vector{application});
    EXPECT_EQ(application.weight, 7);
    EXPECT_EQ(*application.label, "new");
    const auto list = parse_list(render_list({application}));
    ASSERT_TRUE(list) << list.error().message;
    EXPECT_EQ(list->applications, std::vector{application});
    EXPECT_EQ(render_list({shop("")}),
              R"([{"name":"shop","listen-port":"443","application-port":"8080",)"
              R"("protocol":"http","domains":["shop.example"]}])");
}

TEST(Metadata, keeps_protocols_of_ours_from_balancers_of_the_original) {
    Application tcp = shop("");
    tcp.protocol = Protocol::Tcp;
    const std::string text = render_announcement(Role::Backend, {tcp});
    EXPECT_EQ(text.find("\"applications\""), std::string::npos) << text;
    const auto told = decode_metadata(metadata_of(tcp));
    ASSERT_TRUE(told);
    EXPECT_EQ(told->applications, std::vector{tcp});
    EXPECT_TRUE(told->conditions.empty());
    EXPECT_TRUE(told->rejections.empty());
}

TEST(Options, at_fault_cost_their_application_only) {
    std::string text = render_list({shop("")});
    text.insert(text.size() - 1, R"(,{"name":"bad","listen-port":"443","application-port":"1",)"
                                 R"("protocol":"http","domains":["b.example"],"paths":["/a;"]})");
    const auto list = parse_list(text);
    ASSERT_TRUE(list);
    EXPECT_EQ(list->applications.size(), 1u);
    ASSERT_EQ(list->rejections.size(), 1u);
    EXPECT_EQ(list->rejections[0].application, "bad");
    EXPECT_TRUE(list->rejections[0].reason.starts_with("paths: '/a;' is not a valid path"));
}

TEST(Options, hold_nothing_that_means_something_to_a_proxy) {
    for (const char* path : {"api", "/a b", "/a$b", "/a//b", "/../a", "/a/..", "/./", "/a;", "/a{",
                             "/%41", "/a\\\\b", "/a'b", ""}) {
        EXPECT_NE(refusal(",\"paths\":[\"" + std::string(path) + "\"]"), "accepted") << path;
    }
    for (const char* value :
         {"", " a", "a ", "a$b", "a%b", "a{b", "a`b", "a\\\"b", "a\\\\b", "a\\nb", "b\\u00fc"}) {
        EXPECT_NE(refusal(R"(,"response-headers":{"x-a":")" + std::string(value) + "\"}"),
                  "accepted")
            << value;
    }
    for (const char* name :
         {"host", "Connection", "transfer-encoding", "x-forwarded-for", "a b", "a_b", "a:b", ""}) {
        EXPECT_NE(refusal(",\"request-headers\":{\"" + std::string(name) + "\":\"b\"}"), "accepted")
            << name;
    }
    for (const char* target : {"b", "//evil.example", "javascript:x", "/a b", "/a\\\"", "/$a"}) {
        EXPECT_NE(refusal(R"(,"redirects":[{"from":"/a","to":")" + std::string(target) + "\"}]"),
                  "accepted")
            << target;
    }
    for (const char* cookie : {"a b", "a;b", "a=b", "a$b"}) {
        EXPECT_NE(refusal(",\"sticky-cookie\":\"" + std::string(cookie) + "\""), "accepted")
            << cookie;
    }
}

TEST(Options, say_what_is_wrong_and_what_would_do) {
    EXPECT_EQ(refusal(R"(,"balance":"random")"),
              "balance: 'random' is not one of round-robin, least-conn, ip-hash, random-two");
    EXPECT_EQ(refusal(R"(,"body-limit":"10x")"),
              "body-limit: '10x' is not a size: a number of bytes, or of k, m or g, at most 1024g");
    EXPECT_EQ(refusal(R"(,"connect-timeout":"2m")"), "connect-timeout: must be from 1ms to 60s");
    EXPECT_EQ(refusal(R"(,"canary":{"label":"new","share":100})"),
              "canary: share must be a number of percent from 1 to 99");
    EXPECT_EQ(refusal(R"(,"redirects":[{"from":"/a","to":"/b","status":303}])"),
              "redirects: status must be 301, 302, 307 or 308");
    EXPECT_EQ(refusal(R"(,"redirects":[{"from":"/a","to":"/b"},{"from":"/a","to":"/c"}])"),
              "redirects: '/a' has more than one target");
    EXPECT_EQ(refusal(R"(,"request-headers":{"Host":"x"})"),
              "request-headers: 'host' is set by the proxy; leave it out");
    EXPECT_EQ(refusal(R"(,"request-headers":{"X-Forwarded-Proto":"https"})"),
              "request-headers: 'x-forwarded-proto' is set by the proxy; leave it out, and list "
              "any proxy in front of the balancer in trusted-proxies");
}

TEST(Options, have_rates_of_whole_requests) {
    const auto limit = parse_rate("100/m");
    ASSERT_TRUE(limit);
    EXPECT_EQ(*limit, (RateLimit{100, std::chrono::minutes{1}, 100}));
    for (const char* rate : {"", "10", "/s", "0/s", "-1/s", "010/s", "1.5/s", "10/h", "10001/s"}) {
        EXPECT_FALSE(parse_rate(rate)) << rate;
    }
    EXPECT_NE(refusal(R"(,"rate-limit":{"rate":"10/s","burst":0})"), "accepted");
}

TEST(Options, show_no_password_that_stands_in_place_of_its_hash) {
    const std::string reason = refusal(R"(,"basic-auth":["joe:secret"])");
    EXPECT_TRUE(reason.starts_with("basic-auth: 'joe' needs a complete password hash")) << reason;
    EXPECT_EQ(reason.find("secret"), std::string::npos);
}

TEST(Options, that_let_nobody_in_are_not_taken_for_none) {
    EXPECT_EQ(refusal(R"(,"allow":[])"),
              "allow: is empty; leave it out, or name networks, 0.0.0.0/0 and ::/0 for all");
    EXPECT_EQ(refusal(R"(,"basic-auth":[])"),
              "basic-auth: is empty; leave it out, or list the allowed users");
}

TEST(Options, are_bounded) {
    std::string many;
    for (std::size_t i = 0; i <= paths_max; ++i) {
        many += (i == 0 ? "\"/" : ",\"/") + std::to_string(i) + "\"";
    }
    EXPECT_EQ(refusal(",\"paths\":[" + many + "]"),
              "paths: has 17 entries, at most 16 are allowed");
}

TEST(Options, of_the_operator_win_one_by_one) {
    const Options announced{.balance = Balance::IpHash, .hsts = true};
    const OptionsOverride wanted{.said = {.sticky_cookie = "A", .hsts = false}};
    EXPECT_EQ(apply(wanted, announced),
              (Options{.balance = Balance::IpHash, .sticky_cookie = "A", .hsts = false}));
}

TEST(Options, are_taken_away_by_an_operator_who_says_nothing_in_their_place) {
    const auto wanted =
        parse_override(object_of(R"(,"hsts":null,"redirects":[],"www":"add","canary":null)"));
    ASSERT_TRUE(wanted) << wanted.error().message;
    EXPECT_EQ(wanted->said, (Options{.www = Www::Add}));
    const Options announced{
        .balance = Balance::IpHash, .redirects = {{.from = "/a", .to = "/b"}}, .hsts = false};
    EXPECT_EQ(apply(*wanted, announced), (Options{.balance = Balance::IpHash, .www = Www::Add}));
    EXPECT_FALSE(parse_override(object_of(R"(,"allow":[])"))) << "nobody, or everybody?";
}

TEST(Registry, pools_backends_whose_options_differ_and_takes_those_of_the_most) {
    Hearing hearing;
    hearing.tell(Change::Joined, "b1", metadata_of(shop("")));
    hearing.tell(Change::Joined, "b2", metadata_of(shop(R"(,"body-limit":"5m")")));
    ASSERT_EQ(hearing.routes(), 1u);
    const auto& route = hearing.registry.table().routes.front();
    EXPECT_EQ(route.upstreams.size(), 2u);
    EXPECT_FALSE(route.application.options);
    hearing.tell(Change::Joined, "b3", metadata_of(shop(R"(,"body-limit":"5m")")));
    EXPECT_EQ(hearing.registry.table().routes.front().upstreams.size(), 3u);
    EXPECT_EQ(hearing.registry.table().routes.front().application.options->body_limit_bytes,
              5u << 20);
    for (const UpstreamStatus& status : hearing.registry.plan().upstreams) {
        EXPECT_TRUE(status.in_rotation) << status.member_name;
    }
}

TEST(Registry, weighs_each_backend_as_it_announces) {
    Hearing hearing;
    hearing.tell(Change::Joined, "b1", metadata_of(shop(R"(,"weight":25)")));
    hearing.tell(Change::Joined, "b2", metadata_of(shop("")));
    EXPECT_EQ(weights(hearing), "b1:25 b2:100");
}

TEST(Registry, gives_a_canary_its_share_of_the_traffic) {
    const std::string canary = R"(,"canary":{"label":"new","share":20})";
    Hearing hearing;
    hearing.tell(Change::Joined, "b1", metadata_of(shop(canary)));
    hearing.tell(Change::Joined, "b2", metadata_of(shop(canary)));
    EXPECT_EQ(weights(hearing), "b1:100 b2:100");
    hearing.tell(Change::Joined, "b3", metadata_of(shop(R"(,"label":"new")" + canary)));
    EXPECT_EQ(weights(hearing), "b1:256 b2:256 b3:128");  // 128 of 640
    hearing.tell(Change::Left, "b3", {});
    EXPECT_EQ(weights(hearing), "b1:100 b2:100");
}

TEST(Registry, lets_applications_share_a_domain_by_paths) {
    Hearing hearing;
    Application api = shop(R"(,"paths":["/api"])");
    api.name = *Name::parse("api");
    Application other = api;
    other.name = *Name::parse("other");
    hearing.tell(Change::Joined, "b1", metadata_of(shop(R"(,"paths":["/"])")));
    hearing.tell(Change::Joined, "b2", metadata_of(api));
    EXPECT_EQ(hearing.routes(), 2u);
    hearing.tell(Change::Joined, "b3", metadata_of(other));
    EXPECT_EQ(hearing.routes(), 2u);
    EXPECT_EQ(hearing.refusals(), (Texts{"b3 other paths: '/api' of 'shop.example' on port 443 is "
                                         "held by 'api'"}));
}

TEST(Registry, gives_nobody_a_part_of_what_is_held_whole) {
    Hearing hearing;
    Application api = shop(R"(,"paths":["/login"])");
    api.name = *Name::parse("api");
    hearing.tell(Change::Joined, "b1", metadata_of(shop("")));
    hearing.tell(Change::Joined, "b2", metadata_of(api));
    EXPECT_EQ(hearing.routes(), 1u);
    EXPECT_EQ(
        hearing.refusals(),
        (Texts{"b2 api paths: 'shop.example' on port 443 is held by 'shop' as a whole; to share "
               "the domain, set paths on that application (\"/\" matches all other paths)"}));
    hearing.tell(Change::Joined, "b3", metadata_of(api));
    EXPECT_EQ(
        hearing.refusals(),
        (Texts{
            "b1 shop domains: 'shop.example' on port 443 is held by 'api', which routes by path; "
            "to share the domain, set paths on this application (\"/\" matches all other paths)"}));
}

TEST(Registry, takes_a_path_with_and_without_a_slash_at_its_end_for_one) {
    Hearing hearing;
    Application other = shop(R"(,"paths":["/api/"])");
    other.name = *Name::parse("other");
    hearing.tell(Change::Joined, "b1", metadata_of(shop(R"(,"paths":["/api"])")));
    hearing.tell(Change::Joined, "b2", metadata_of(other));
    EXPECT_EQ(hearing.refusals(), (Texts{"b2 other paths: '/api/' of 'shop.example' on port 443 is "
                                         "held by 'shop'"}));
}

TEST(Registry, serves_a_path_by_the_backends_that_have_it_or_one_around_it) {
    Hearing hearing;
    hearing.tell(Change::Joined, "b1", metadata_of(shop("")));
    hearing.tell(Change::Joined, "b2", metadata_of(shop(R"(,"paths":["/api"])")));
    EXPECT_EQ(hearing.refusals(), Texts{});
    std::map<std::string, std::size_t> upstreams;
    for (const Route& route : hearing.registry.table().routes) {
        for (const std::string& path : route.application.options->paths) {
            upstreams[path] = route.upstreams.size();
        }
    }
    EXPECT_EQ(upstreams, (std::map<std::string, std::size_t>{{"/", 1}, {"/api", 2}}));
}

TEST(Registry, keeps_a_guard_against_backends_that_come_without) {
    Hearing hearing;
    hearing.tell(Change::Joined, "b2", metadata_of(shop("")));
    hearing.tell(Change::Joined, "b3", metadata_of(shop("")));
    hearing.tell(Change::Joined, "b1", metadata_of(shop(R"(,"deny":["10.0.0.0/8"])")));
    const Options& options = *hearing.registry.table().routes.front().application.options;
    EXPECT_EQ(options, (Options{.deny = {*parse_network("10.0.0.0/8")}}));
}

TEST(Registry, gives_tcp_its_port_alone_and_udp_another) {
    Hearing hearing({.protocols = {}, .listen_ports = {}, .http_ports = {80, 443}});
    Application tcp = shop("");
    tcp.name = *Name::parse("tcp");
    tcp.protocol = Protocol::Tcp;
    tcp.listen_port = 5432;
    Application udp = tcp;
    udp.name = *Name::parse("udp");
    udp.protocol = Protocol::Udp;
    Application web = shop("");
    web.listen_port = 5432;
    Application on_http = tcp;
    on_http.name = *Name::parse("on-http");
    on_http.listen_port = 443;
    hearing.tell(Change::Joined, "b1", metadata_of(tcp));
    hearing.tell(Change::Joined, "b2", metadata_of(udp));
    hearing.tell(Change::Joined, "b3", metadata_of(web));
    hearing.tell(Change::Joined, "b4", metadata_of(on_http));
    EXPECT_EQ(hearing.routes(), 2u);
    EXPECT_EQ(hearing.refusals(),
              (Texts{"b3 shop listen-port: 5432 is held by 'tcp', and tcp cannot share a port",
                     "b4 on-http listen-port: 443 is used for HTTP on this balancer; tcp needs "
                     "another port"}));
}

TEST(Registry, heeds_the_operators_options_over_announced_ones) {
    Hearing hearing;
    hearing.tell(Change::Joined, "b1",
                 metadata_of(shop(R"(,"hsts":true,"compression":false,"paths":["/a"])")));
    hearing.now += 1s;
    hearing.registry.configure(hearing.now, [&](RoutingSettings& settings) {
        settings.policy = {.protocols = {},
                           .listen_ports = {},
                           .overrides = {{"shop", {.said = {.hsts = false}, .unsaid = {"paths"}}}}};
    });
    hearing.settle();
    const Options& options = *hearing.registry.table().routes.front().application.options;
    EXPECT_EQ(options, (Options{.compression = false, .hsts = false}));
    EXPECT_TRUE(hearing.registry.plan().upstreams.front().in_rotation);
}

TEST(Registry, refuses_what_the_proxy_lacks_in_its_words) {
    Hearing hearing({.protocols = {},
                     .listen_ports = {},
                     .lacks = [](const Application& application) -> std::optional<std::string> {
                         if (application.options->sticky_cookie.empty()) return std::nullopt;
                         return "sticky-cookie: this proxy has none";
                     }});
    hearing.tell(Change::Joined, "b1", metadata_of(shop(R"(,"sticky-cookie":"A")")));
    EXPECT_EQ(hearing.routes(), 0u);
    EXPECT_EQ(hearing.refusals(), (Texts{"b1 shop sticky-cookie: this proxy has none"}));
}

}  // namespace
}  // namespace scrimp::service
